//! Stores objects in chunks that clones share until one of them writes, and collects garbage.

// Unlike the standard `Arc`, this one has no weak references, so a write needs no atomic operation to see that it is the only owner.
use triomphe::Arc;

use super::{Handle, Object, Value};
use crate::limits::ITEM_BYTES;

const CHUNK_OBJECTS: usize = 32;

type Chunk = Arc<[Object; CHUNK_OBJECTS]>;

fn bytes_of(chunk: &Chunk) -> u64 {
    chunk.iter().map(Object::bytes).sum()
}

#[derive(Clone, Debug, Default)]
pub struct Arena {
    chunks: Vec<Chunk>,
    free: Option<Handle>,
    /// The first chunks as [`Arena::make_permanent`] left them, with their sizes. Their objects are never collected, and have the
    /// same address in every clone.
    permanent: Option<Arc<Vec<(Chunk, u64)>>>,
    /// What a collection has to scan besides live objects, in bytes: changed permanent chunks and vacant addresses.
    pub overhead_bytes: u64,
}

impl Arena {
    #[inline(always)]
    pub fn get(&self, handle: Handle) -> &Object {
        &self.chunks[handle.index() / CHUNK_OBJECTS][handle.index() % CHUNK_OBJECTS]
    }

    #[inline]
    pub fn get_mut(&mut self, handle: Handle) -> &mut Object {
        let chunk = &mut self.chunks[handle.index() / CHUNK_OBJECTS];
        if !chunk.is_unique() {
            unshare(chunk);
        }
        &mut Arc::get_mut(chunk).expect("the chunk has no other owner")[handle.index() % CHUNK_OBJECTS]
    }

    #[inline]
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
        self.chunks.push(Arc::new(std::array::from_fn(|index| link(index + 1))));
        Handle(first as u32)
    }

    fn permanent(&self) -> &[(Chunk, u64)] {
        self.permanent.as_deref().map_or(&[], Vec::as_slice)
    }

    pub fn is_permanent(&self, handle: Handle) -> bool {
        handle.index() / CHUNK_OBJECTS < self.permanent().len()
    }

    pub fn make_permanent(&mut self) {
        let chunks = self.chunks.iter().map(|chunk| (chunk.clone(), bytes_of(chunk)));
        (self.free, self.permanent, self.overhead_bytes) = (None, Some(Arc::new(chunks.collect())), 0);
    }

    /// Frees what neither `roots` nor a permanent object reaches. Returns by how many bytes the heap has outgrown its
    /// permanent part.
    pub fn collect(&mut self, roots: &[Value]) -> u64 {
        let first = self.permanent().len() * CHUNK_OBJECTS;
        let mut reached = vec![false; self.chunks.len() * CHUNK_OBJECTS - first];
        let roots = Object::Tuple(roots.to_vec());
        let mut pending = vec![&roots];
        let (mut live_bytes, mut overhead_bytes) = (0, 0);
        for (chunk, (original, original_bytes)) in self.chunks.iter().zip(self.permanent()) {
            if !Arc::ptr_eq(chunk, original) {
                live_bytes += bytes_of(chunk).saturating_sub(*original_bytes);
                overhead_bytes += original_bytes;
                pending.extend(chunk.iter());
            }
        }
        while let Some(object) = pending.pop() {
            object.visit_handles(&mut |&handle| {
                if handle.index() >= first && !std::mem::replace(&mut reached[handle.index() - first], true) {
                    live_bytes += self.get(handle).bytes();
                    pending.push(self.get(handle));
                }
            });
        }
        self.overhead_bytes = overhead_bytes;
        self.sweep(first, &reached);
        live_bytes
    }

    /// Rebuilds the free list in address order, without writing to chunks that need no change.
    fn sweep(&mut self, first: usize, reached: &[bool]) {
        let kept_chunks =
            reached.iter().rposition(|&is_reached| is_reached).map_or(0, |last| last / CHUNK_OBJECTS + 1);
        let permanent_chunks = first / CHUNK_OBJECTS;
        self.chunks.truncate(permanent_chunks + kept_chunks);
        self.overhead_bytes += (kept_chunks * CHUNK_OBJECTS + permanent_chunks) as u64 * ITEM_BYTES;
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

#[cold]
#[inline(never)]
fn unshare(chunk: &mut Chunk) {
    *chunk = Arc::new((**chunk).clone());
}
