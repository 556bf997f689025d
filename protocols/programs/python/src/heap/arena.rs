//! Stores objects in chunks that clones share until one of them writes, and collects garbage.

// Unlike the standard `Arc`, this one has no weak references, so a write needs no atomic operation to see that it is the only owner.
use triomphe::Arc;

use super::{Handle, Object, Value};
use crate::limits::ITEM_BYTES;

const CHUNK_OBJECTS: usize = 32;
const MAX_YOUNG_OBJECTS: usize = 32;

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
    /// The objects made since the last [`Arena::end_event`]. Recording stops once `is_dirty` is set.
    young: Vec<Handle>,
    /// Whether an older object may have been modified since then, and so may refer to a young one. It is also set when `young` is full.
    pub is_dirty: bool,
    /// Dropped at the first write that may change one of its dictionaries.
    pub globals: Option<Arc<GlobalCache>>,
}

/// What each interned name means in each of the learner's files, as the top level left it. Few programs assign to a global later.
#[derive(Debug)]
pub struct GlobalCache {
    /// The dictionaries of the built-ins and of the files.
    sources: Vec<Handle>,
    /// A part for each file, indexed by the name's handle. An undefined name is unset.
    pub values: Vec<Value>,
}

impl Arena {
    #[inline(always)]
    pub fn get(&self, handle: Handle) -> &Object {
        &self.chunks[handle.index() / CHUNK_OBJECTS][handle.index() % CHUNK_OBJECTS]
    }

    /// Whether there is an object at an address, which may come from another time in the life of the heap.
    pub fn contains(&self, handle: Handle) -> bool {
        handle.index() / CHUNK_OBJECTS < self.chunks.len() && !matches!(self.get(handle), Object::Vacant(_))
    }

    #[inline]
    pub fn get_mut(&mut self, handle: Handle) -> &mut Object {
        self.is_dirty = self.is_dirty || !self.young.iter().rev().any(|&young| young == handle);
        self.slot_mut(handle)
    }

    #[inline(always)]
    fn slot_mut(&mut self, handle: Handle) -> &mut Object {
        let index = handle.index() / CHUNK_OBJECTS;
        let chunk = &mut self.chunks[index];
        if !chunk.is_unique() {
            unshare(chunk, index, &mut self.globals);
        }
        &mut Arc::get_mut(chunk).expect("the chunk has no other owner")[handle.index() % CHUNK_OBJECTS]
    }

    /// Inlined, so that the object is built in its slot.
    #[inline(always)]
    pub fn insert(&mut self, object: Object) -> Handle {
        let (handle, slot) = self.claim_slot();
        // A vacancy owns nothing, and dropping it would cost a call.
        std::mem::forget(std::mem::replace(slot, object));
        handle
    }

    fn claim_slot(&mut self) -> (Handle, &mut Object) {
        let handle = self.free.unwrap_or_else(|| self.add_chunk());
        if let Object::Vacant(next) = *self.get(handle) {
            self.free = next;
        }
        if !self.is_dirty {
            self.young.push(handle);
            self.is_dirty = self.young.len() == MAX_YOUNG_OBJECTS;
        }
        (handle, self.slot_mut(handle))
    }

    /// Frees everything that the event made if nothing can refer to it, and returns whether it did. Many events, such as
    /// heartbeats, change no state, and reusing their memory at once keeps it in the CPU's cache.
    pub fn end_event(&mut self, roots: &[Value]) -> bool {
        let is_young = |root: &Value| matches!(root, Value::Object(handle) if self.young.contains(handle));
        let is_garbage = !std::mem::take(&mut self.is_dirty) && !roots.iter().any(is_young);
        while is_garbage && let Some(handle) = self.young.pop() {
            *self.slot_mut(handle) = Object::Vacant(self.free.replace(handle));
        }
        self.young.clear();
        is_garbage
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

    /// Returns an object as it was when it was made permanent.
    pub fn original(&self, handle: Handle) -> &Object {
        &self.permanent()[handle.index() / CHUNK_OBJECTS].0[handle.index() % CHUNK_OBJECTS]
    }

    pub fn handles(&self) -> impl Iterator<Item = Handle> {
        (0..(self.chunks.len() * CHUNK_OBJECTS) as u32).map(Handle)
    }

    /// The first address after the last chunk.
    pub fn end(&self) -> usize {
        self.chunks.len() * CHUNK_OBJECTS
    }

    /// The start of a chunk that the arena will reach once it has grown by an eighth.
    pub fn address_beyond_end(&self) -> usize {
        self.end() + (self.chunks.len() / 8 + 1) * CHUNK_OBJECTS
    }

    /// Makes a clone put its new objects in new chunks, at `first` and after it, so that only a real write copies a shared chunk.
    /// It also stops using the cache of globals.
    pub fn allocate_from(&mut self, first: usize) {
        (self.free, self.globals) = (None, None);
        if first > self.end() {
            let vacant = Arc::new(std::array::from_fn(|_| Object::Vacant(None)));
            self.chunks.resize(first / CHUNK_OBJECTS, vacant);
        }
    }

    /// The addresses in the chunks that this clone no longer shares with `original`.
    pub fn unshared_with<'a>(&'a self, original: &'a Self) -> impl Iterator<Item = Handle> + 'a {
        let pairs = self.chunks.iter().zip(&original.chunks).enumerate();
        (pairs.filter(|(_, (chunk, other))| !Arc::ptr_eq(chunk, other)))
            .flat_map(|(index, _)| index * CHUNK_OBJECTS..(index + 1) * CHUNK_OBJECTS)
            .map(|address| Handle(address as u32))
    }

    /// The addresses in the permanent chunks that have been written to.
    pub fn maybe_changed(&self) -> impl Iterator<Item = Handle> {
        let pairs = self.chunks.iter().zip(self.permanent()).enumerate();
        (pairs.filter(|(_, (chunk, (original, _)))| !Arc::ptr_eq(chunk, original)))
            .flat_map(|(index, _)| index * CHUNK_OBJECTS..(index + 1) * CHUNK_OBJECTS)
            .map(|address| Handle(address as u32))
    }

    /// The nominal size of the list of chunks, and of the chunks that this clone does not share with `parent`.
    pub fn bytes_apart_from(&self, parent: &Self) -> u64 {
        let own_bytes = |(index, chunk): (usize, &Chunk)| match parent.chunks.get(index) {
            Some(other) if Arc::ptr_eq(chunk, other) => 0,
            _ => bytes_of(chunk),
        };
        self.chunks.len() as u64 * ITEM_BYTES + self.chunks.iter().enumerate().map(own_bytes).sum::<u64>()
    }

    /// The nominal size of every chunk but the unchanged permanent ones, including garbage and vacant addresses.
    pub fn footprint_bytes(&self) -> u64 {
        let own_bytes = |(index, chunk): (usize, &Chunk)| match self.permanent().get(index) {
            Some((original, _)) if Arc::ptr_eq(chunk, original) => 0,
            _ => bytes_of(chunk),
        };
        self.chunks.len() as u64 * ITEM_BYTES + self.chunks.iter().enumerate().map(own_bytes).sum::<u64>()
    }

    pub fn is_permanent(&self, handle: Handle) -> bool {
        handle.index() / CHUNK_OBJECTS < self.permanent().len()
    }

    pub fn make_permanent(&mut self) {
        let chunks = self.chunks.iter().map(|chunk| (chunk.clone(), bytes_of(chunk)));
        (self.free, self.permanent, self.overhead_bytes) = (None, Some(Arc::new(chunks.collect())), 0);
    }

    /// Caches the `values` that some dictionaries hold. All must have just become permanent, so that a write has to copy its chunk.
    pub fn cache_globals(&mut self, sources: Vec<Handle>, values: Vec<Value>) {
        self.globals = Some(Arc::new(GlobalCache { sources, values }));
    }

    /// Frees what neither `roots` nor a permanent object reaches. Returns by how many bytes the heap has outgrown its
    /// permanent part.
    pub fn collect(&mut self, roots: &[Value]) -> u64 {
        self.young.clear();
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
                    *self.slot_mut(handle) = Object::Vacant(next);
                }
            }
        }
    }
}

#[cold]
#[inline(never)]
fn unshare(chunk: &mut Chunk, index: usize, globals: &mut Option<Arc<GlobalCache>>) {
    globals.take_if(|cache| cache.sources.iter().any(|dict| dict.index() / CHUNK_OBJECTS == index));
    *chunk = Arc::new((**chunk).clone());
}
