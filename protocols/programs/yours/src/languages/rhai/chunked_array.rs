//! The array type. Copies share all but their last few items, so appending to a log that is also on disk takes constant time.

use super::value::{Value, ValueSize, release_spare_capacity};
use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

/// The number of items in a chunk, the unit in which copies of an array share memory.
const ITEMS_PER_CHUNK: usize = 32;

type Chunk = Arc<[Value]>;

/// An array in the learner's program. It tracks the total size of its items, and is cheap to copy repeatedly.
///
/// A new array is a plain vector. A copy groups the items into reference-counted chunks of [`ITEMS_PER_CHUNK`], and keeps only
/// the remainder in a vector. Copies of that copy share the chunks.
#[derive(Debug, Default)]
pub struct Array {
    shared_prefix: Option<Arc<Vec<Chunk>>>,
    tail: Vec<Value>,
    contents_size: ValueSize,
}

impl Clone for Array {
    fn clone(&self) -> Self {
        let mut shared_prefix = self.shared_prefix.clone();
        let (chunks, rest) = self.tail.as_chunks::<ITEMS_PER_CHUNK>();
        let mut tail = Vec::with_capacity(rest.len() + 1);
        tail.extend_from_slice(rest);
        if !chunks.is_empty() {
            let chunks = chunks.iter().map(|chunk| Chunk::from(chunk.as_slice()));
            Arc::make_mut(shared_prefix.get_or_insert_default()).extend(chunks);
        }
        Self { shared_prefix, tail, contents_size: self.contents_size }
    }
}

impl From<Vec<Value>> for Array {
    fn from(mut tail: Vec<Value>) -> Self {
        release_spare_capacity(&mut tail);
        Self { shared_prefix: None, contents_size: ValueSize::sum_of(&tail), tail }
    }
}

impl std::ops::Index<usize> for Array {
    type Output = Value;

    fn index(&self, index: usize) -> &Value {
        match self.chunks().get(index / ITEMS_PER_CHUNK) {
            Some(chunk) => &chunk[index % ITEMS_PER_CHUNK],
            None => &self.tail[index - self.shared_prefix_len()],
        }
    }
}

impl Array {
    fn chunks(&self) -> &[Chunk] {
        self.shared_prefix.as_deref().map_or(&[], Vec::as_slice)
    }

    fn shared_prefix_len(&self) -> usize {
        self.chunks().len() * ITEMS_PER_CHUNK
    }

    /// The total size of the items.
    pub(super) fn contents_size(&self) -> ValueSize {
        self.contents_size
    }

    pub fn len(&self) -> usize {
        self.shared_prefix_len() + self.tail.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub fn get(&self, index: usize) -> Option<&Value> {
        (index < self.len()).then(|| &self[index])
    }

    pub fn iter(&self) -> impl Iterator<Item = &Value> {
        self.chunks().iter().flat_map(|chunk| chunk.iter()).chain(&self.tail)
    }

    /// Returns copies of the items in `range`. Panics if it is out of bounds.
    pub fn copy_range(&self, range: Range<usize>) -> Vec<Value> {
        range.map(|index| self[index].clone()).collect()
    }

    /// All items as one slice. This may copy them, so use it only where the work is linear anyway.
    pub fn to_contiguous(&self) -> Cow<'_, [Value]> {
        if self.chunks().is_empty() { self.tail[..].into() } else { self.copy_range(0..self.len()).into() }
    }

    pub fn push(&mut self, item: Value) {
        self.contents_size.add_item(item.size());
        self.tail.push(item);
    }

    /// Replaces the items in `range` with `new`, and returns the removed items. Panics if `range` is out of bounds.
    pub fn splice(&mut self, range: Range<usize>, mut new: Vec<Value>) -> Vec<Value> {
        if range.len() == new.len() {
            for (index, new) in range.zip(&mut new) {
                self.update_item_at(index, |old| std::mem::swap(old, new));
            }
            return new;
        }
        let first_chunk = range.start / ITEMS_PER_CHUNK;
        if let Some(prefix) = self.shared_prefix.as_mut().filter(|prefix| first_chunk < prefix.len()) {
            let mut tail = prefix[first_chunk..].concat();
            tail.append(&mut self.tail);
            *prefix = Arc::new(prefix[..first_chunk].to_vec());
            self.tail = tail;
        }
        let offset = self.shared_prefix_len();
        new.iter().for_each(|item| self.contents_size.add_item(item.size()));
        let old: Vec<Value> = self.tail.splice(range.start - offset..range.end - offset, new).collect();
        old.iter().for_each(|item| self.contents_size.remove_item(item.size()));
        release_spare_capacity(&mut self.tail);
        old
    }

    /// Applies `change` to the item at `index`, updates the array's total size, and returns the result of `change`. Panics if
    /// `index` is out of bounds.
    pub fn update_item_at<T>(&mut self, index: usize, change: impl FnOnce(&mut Value) -> T) -> T {
        let offset = self.shared_prefix_len();
        let item = match &mut self.shared_prefix {
            Some(prefix) if index < offset => {
                &mut Arc::make_mut(&mut Arc::make_mut(prefix)[index / ITEMS_PER_CHUNK])
                    [index % ITEMS_PER_CHUNK]
            }
            _ => &mut self.tail[index - offset],
        };
        self.contents_size.mutate_item_tracking_size(item, change)
    }

    /// Returns the indexes at which this array may differ from `other`. It skips the chunks of items that both arrays share in
    /// memory, because those must be equal.
    pub(super) fn possibly_differing_indices<'a>(
        &'a self,
        other: &'a Array,
    ) -> impl Iterator<Item = usize> + 'a {
        let (ours, theirs) = (self.chunks(), other.chunks());
        let candidates = if std::ptr::eq(ours, theirs) { 0 } else { ours.len() };
        (0..candidates)
            .filter(move |at| theirs.get(*at).is_none_or(|chunk| !Arc::ptr_eq(chunk, &ours[*at])))
            .flat_map(|at| at * ITEMS_PER_CHUNK..(at + 1) * ITEMS_PER_CHUNK)
            .chain(self.shared_prefix_len()..self.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::environment::random::{KeyedRng, RandomPurpose};

    fn numbers<'a>(items: impl Iterator<Item = &'a Value>) -> Vec<i64> {
        items.filter_map(Value::as_int).collect()
    }

    #[test]
    fn an_array_and_its_earlier_copies_behave_like_vectors() {
        let mut draw = KeyedRng::new(1, RandomPurpose::ProtocolChoice, 0, 0, 0);
        let (mut array, mut model, mut copies) = (Array::default(), Vec::new(), Vec::new());
        for number in 0..3_000 {
            let index = draw.random_below(model.len() as u64 + 1) as usize;
            match draw.random_below(20) {
                0 => {
                    let range = index..(index + draw.random_below(8) as usize).min(model.len());
                    let old: Vec<i64> = model.splice(range.clone(), [number, -number]).collect();
                    let new = vec![Value::Int(number), Value::Int(-number)];
                    assert_eq!(numbers(array.splice(range, new).iter()), old);
                }
                1 if index < model.len() => {
                    model[index] = number;
                    array.update_item_at(index, |item| *item = Value::Int(number));
                }
                2..5 => {
                    let copy = array.clone();
                    copies.push((std::mem::replace(&mut array, copy), model.clone()));
                }
                _ => {
                    model.push(number);
                    array.push(Value::Int(number));
                }
            }
        }
        for (copy, model) in copies {
            assert_eq!(numbers(copy.iter()), model);
            assert_eq!(numbers(copy.to_contiguous().iter()), model);
            assert_eq!(copy.contents_size().bytes, ValueSize::sum_of(&copy.to_contiguous()).bytes);
        }
    }

    #[test]
    fn appending_to_a_copy_leaves_at_most_two_chunks_to_compare() {
        let mut array = Array::from(vec![Value::Unit; 10_000]).clone();
        for _ in 0..100 {
            let mut longer = array.clone();
            longer.push(Value::Unit);
            assert!(longer.possibly_differing_indices(&array).count() <= 2 * ITEMS_PER_CHUNK);
            array = longer;
        }
    }
}
