//! Stores objects in chunks that clones share until one of them writes, and collects garbage.
//!
//! The first write to a chunk in an event takes it out of its `Arc`, and [`Arena::seal`] puts it back. Other reads and writes
//! need no atomic operation.

use std::sync::Arc;

use super::{Handle, Object, Value};
use crate::limits::ITEM_BYTES;

const CHUNK_OBJECTS: usize = 32;

#[derive(Clone, Debug, Default)]
struct Chunk {
    sealed: Arc<Vec<Object>>,
    /// The objects while the chunk is being written. Otherwise empty.
    open: Vec<Object>,
    /// Whether the chunk has been written since [`Arena::make_permanent`].
    is_changed: bool,
    permanent_bytes: u64,
}

impl Chunk {
    #[inline]
    fn objects(&self) -> &[Object] {
        if self.open.is_empty() { &self.sealed } else { &self.open }
    }

    fn bytes(&self) -> u64 {
        self.objects().iter().map(Object::bytes).sum()
    }
}

#[derive(Clone, Debug, Default)]
pub struct Arena {
    chunks: Vec<Chunk>,
    open_chunks: Vec<usize>,
    free: Option<Handle>,
    /// The objects in this many chunks are never collected, and have the same address in every clone.
    permanent_chunks: usize,
    /// What a collection has to scan besides live objects, in bytes: changed permanent chunks and vacant addresses.
    pub overhead_bytes: u64,
}

impl Arena {
    #[inline]
    pub fn get(&self, handle: Handle) -> &Object {
        &self.chunks[handle.index() / CHUNK_OBJECTS].objects()[handle.index() % CHUNK_OBJECTS]
    }

    #[inline]
    pub fn get_mut(&mut self, handle: Handle) -> &mut Object {
        let chunk = handle.index() / CHUNK_OBJECTS;
        if self.chunks[chunk].open.is_empty() {
            self.open(chunk);
        }
        &mut self.chunks[chunk].open[handle.index() % CHUNK_OBJECTS]
    }

    #[cold]
    fn open(&mut self, index: usize) {
        let chunk = &mut self.chunks[index];
        chunk.open = std::mem::take(Arc::make_mut(&mut chunk.sealed));
        chunk.is_changed = true;
        self.open_chunks.push(index);
    }

    /// Makes the arena cheap to clone.
    pub fn seal(&mut self) {
        for index in self.open_chunks.drain(..) {
            let chunk = &mut self.chunks[index];
            *Arc::make_mut(&mut chunk.sealed) = std::mem::take(&mut chunk.open);
        }
    }

    pub fn insert(&mut self, object: Object) -> Handle {
        let handle = self.free.unwrap_or_else(|| self.add_chunk());
        if let Object::Vacant(next) = std::mem::replace(self.get_mut(handle), object) {
            self.free = next;
        }
        handle
    }

    #[cold]
    fn add_chunk(&mut self) -> Handle {
        let first = self.chunks.len() * CHUNK_OBJECTS;
        let link = |next| Object::Vacant((next < CHUNK_OBJECTS).then_some(Handle((first + next) as u32)));
        self.chunks
            .push(Chunk { sealed: Arc::new((1..=CHUNK_OBJECTS).map(link).collect()), ..Chunk::default() });
        Handle(first as u32)
    }

    pub fn is_permanent(&self, handle: Handle) -> bool {
        handle.index() / CHUNK_OBJECTS < self.permanent_chunks
    }

    pub fn make_permanent(&mut self) {
        self.seal();
        for chunk in &mut self.chunks {
            (chunk.is_changed, chunk.permanent_bytes) = (false, chunk.bytes());
        }
        (self.free, self.permanent_chunks, self.overhead_bytes) = (None, self.chunks.len(), 0);
    }

    /// Frees what neither `roots` nor a permanent object reaches. Returns by how many bytes the heap has outgrown its
    /// permanent part.
    pub fn collect(&mut self, roots: &[Value]) -> u64 {
        let first = self.permanent_chunks * CHUNK_OBJECTS;
        let mut reached = vec![false; self.chunks.len() * CHUNK_OBJECTS - first];
        let roots = Object::Tuple(roots.to_vec());
        let mut pending = vec![&roots];
        let mut live_bytes = 0;
        self.overhead_bytes = 0;
        for chunk in self.chunks[..self.permanent_chunks].iter().filter(|chunk| chunk.is_changed) {
            live_bytes += chunk.bytes().saturating_sub(chunk.permanent_bytes);
            self.overhead_bytes += chunk.permanent_bytes;
            pending.extend(chunk.objects());
        }
        while let Some(object) = pending.pop() {
            object.visit_handles(&mut |&handle| {
                if handle.index() >= first && !std::mem::replace(&mut reached[handle.index() - first], true) {
                    live_bytes += self.get(handle).bytes();
                    pending.push(self.get(handle));
                }
            });
        }
        self.sweep(first, &reached);
        live_bytes
    }

    /// Rebuilds the free list in address order, without writing to chunks that need no change.
    fn sweep(&mut self, first: usize, reached: &[bool]) {
        let kept_chunks =
            reached.iter().rposition(|&is_reached| is_reached).map_or(0, |last| last / CHUNK_OBJECTS + 1);
        self.seal();
        self.chunks.truncate(self.permanent_chunks + kept_chunks);
        self.overhead_bytes += (kept_chunks * CHUNK_OBJECTS + self.permanent_chunks) as u64 * ITEM_BYTES;
        self.free = None;
        for (offset, &is_reached) in reached[..kept_chunks * CHUNK_OBJECTS].iter().enumerate().rev() {
            let handle = Handle((first + offset) as u32);
            if !is_reached {
                let next = self.free.replace(handle);
                if !matches!(self.get(handle), Object::Vacant(linked) if *linked == next) {
                    *self.get_mut(handle) = Object::Vacant(next);
                }
            }
        }
    }
}
