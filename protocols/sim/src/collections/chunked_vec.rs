//! [`ChunkedVec`], an append-mostly vector with structural sharing. Cloning takes constant time. Pushing and truncating copy at
//! most one chunk, plus the list of chunks once after a clone.

use serde::{Serialize, Serializer, ser::SerializeSeq};
use std::sync::Arc;

/// The number of entries per chunk.
const ENTRIES_PER_CHUNK: usize = 64;

/// A vector that is cheap to clone, because clones share their storage in copy-on-write chunks. It has random access, and grows
/// and shrinks at its end.
#[derive(Clone, Debug)]
pub struct ChunkedVec<T> {
    /// The leading entries, in chunks of exactly [`ENTRIES_PER_CHUNK`] that clones of the vector share.
    full_chunks: Arc<Vec<Arc<Vec<T>>>>,
    /// The entries after the last full chunk. There are always fewer than [`ENTRIES_PER_CHUNK`].
    partial_chunk: Arc<Vec<T>>,
}

impl<T> Default for ChunkedVec<T> {
    fn default() -> Self {
        Self { full_chunks: Arc::default(), partial_chunk: Arc::default() }
    }
}

impl<T: Clone> ChunkedVec<T> {
    /// Creates an empty vector.
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the number of entries.
    pub fn len(&self) -> u64 {
        (self.full_chunks.len() * ENTRIES_PER_CHUNK + self.partial_chunk.len()) as u64
    }

    /// Returns true if there are no entries.
    pub fn is_empty(&self) -> bool {
        self.partial_chunk.is_empty() && self.full_chunks.is_empty()
    }

    /// Returns the entry at index `index`.
    pub fn get(&self, index: u64) -> Option<&T> {
        let index = usize::try_from(index).ok()?;
        match self.full_chunks.get(index / ENTRIES_PER_CHUNK) {
            Some(chunk) => chunk.get(index % ENTRIES_PER_CHUNK),
            None => self.partial_chunk.get(index.checked_sub(self.full_chunks.len() * ENTRIES_PER_CHUNK)?),
        }
    }

    /// The last entry.
    pub fn last(&self) -> Option<&T> {
        self.partial_chunk.last().or_else(|| self.full_chunks.last().and_then(|chunk| chunk.last()))
    }

    /// Appends an entry.
    pub fn push(&mut self, entry: T) {
        let tail = Arc::make_mut(&mut self.partial_chunk);
        if tail.capacity() == 0 {
            tail.reserve_exact(ENTRIES_PER_CHUNK);
        }
        tail.push(entry);
        if tail.len() == ENTRIES_PER_CHUNK {
            let full = std::mem::take(&mut self.partial_chunk);
            Arc::make_mut(&mut self.full_chunks).push(full);
        }
    }

    /// Replaces the entry at index `index`. Returns false if the index is out of bounds.
    pub fn set(&mut self, index: u64, entry: T) -> bool {
        let Ok(index) = usize::try_from(index) else { return false };
        let full = self.full_chunks.len() * ENTRIES_PER_CHUNK;
        let slot = if index < full {
            Arc::make_mut(&mut Arc::make_mut(&mut self.full_chunks)[index / ENTRIES_PER_CHUNK])
                .get_mut(index % ENTRIES_PER_CHUNK)
        } else {
            Arc::make_mut(&mut self.partial_chunk).get_mut(index - full)
        };
        match slot {
            Some(slot) => {
                *slot = entry;
                true
            }
            None => false,
        }
    }

    /// Keeps the first `len` entries.
    pub fn truncate(&mut self, len: u64) {
        if len >= self.len() {
            return;
        }
        let len = len as usize;
        let full = self.full_chunks.len() * ENTRIES_PER_CHUNK;
        if len >= full {
            Arc::make_mut(&mut self.partial_chunk).truncate(len - full);
            return;
        }
        let spine = Arc::make_mut(&mut self.full_chunks);
        let mut tail = spine[len / ENTRIES_PER_CHUNK].clone();
        spine.truncate(len / ENTRIES_PER_CHUNK);
        Arc::make_mut(&mut tail).truncate(len % ENTRIES_PER_CHUNK);
        self.partial_chunk = tail;
    }

    /// All entries in order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> {
        self.full_chunks.iter().flat_map(|chunk| chunk.iter()).chain(self.partial_chunk.iter())
    }

    /// Iterates over the entries with indices in `from..to`.
    pub fn range(&self, from: u64, to: u64) -> impl DoubleEndedIterator<Item = &T> {
        (from..to.min(self.len()).max(from)).filter_map(|index| self.get(index))
    }
}

impl<T: Clone + PartialEq> PartialEq for ChunkedVec<T> {
    fn eq(&self, other: &Self) -> bool {
        self.len() == other.len() && self.iter().eq(other.iter())
    }
}

impl<T: Clone + Eq> Eq for ChunkedVec<T> {}

impl<T: Clone> FromIterator<T> for ChunkedVec<T> {
    fn from_iter<I: IntoIterator<Item = T>>(entries: I) -> Self {
        let mut chunks = Self::new();
        for entry in entries {
            chunks.push(entry);
        }
        chunks
    }
}

impl<T: Clone + Serialize> Serialize for ChunkedVec<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut seq = serializer.serialize_seq(Some(self.len() as usize))?;
        for entry in self.iter() {
            seq.serialize_element(entry)?;
        }
        seq.end()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn it_is_a_vector(steps in prop::collection::vec((0u8..4, 0u64..300), 0..400)) {
            let mut model: Vec<u64> = Vec::new();
            let mut chunks: ChunkedVec<u64> = ChunkedVec::new();
            let mut old = chunks.clone();
            let mut old_model = model.clone();
            for (what, n) in steps {
                match what {
                    0 | 1 => for i in 0..n % 40 { model.push(i); chunks.push(i); },
                    2 => { model.truncate(n as usize); chunks.truncate(n); }
                    _ => {
                        prop_assert_eq!(old.iter().copied().collect::<Vec<_>>(), old_model);
                        old = chunks.clone();
                        old_model = model.clone();
                        prop_assert_eq!(chunks.set(n, 7), (n as usize) < model.len());
                        if let Some(slot) = model.get_mut(n as usize) { *slot = 7; }
                    }
                }
                prop_assert_eq!(chunks.len(), model.len() as u64);
                prop_assert_eq!(chunks.get(n), model.get(n as usize));
                prop_assert_eq!(chunks.last(), model.last());
            }
            prop_assert_eq!(chunks.iter().copied().collect::<Vec<_>>(), model);
        }
    }
}
