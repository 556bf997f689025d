//! A stable sort whose code is shared by all element types.
//!
//! Each use of the standard library's sort compiles to about 9 kB of WebAssembly, which counts towards the page's size limit.

use std::cmp::Ordering;

/// Sorting for code that is not hot.
pub trait SharedSort<T> {
    /// Sorts like `sort_by_cached_key`.
    fn order_by<K: Ord>(&mut self, key: impl FnMut(&T) -> K);
    /// Sorts like `sort_by`.
    fn order_with(&mut self, compare: impl Fn(&T, &T) -> Ordering);
}

impl<T> SharedSort<T> for [T] {
    fn order_by<K: Ord>(&mut self, key: impl FnMut(&T) -> K) {
        let keys: Vec<K> = self.iter().map(key).collect();
        for (one, other) in sorting_swaps(keys.len(), &|one, other| keys[one].cmp(&keys[other])) {
            self.swap(one, other);
        }
    }

    fn order_with(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        for (one, other) in sorting_swaps(self.len(), &|one, other| compare(&self[one], &self[other])) {
            self.swap(one, other);
        }
    }
}

/// The swaps that sort `count` items, given a comparison of two items by their original indices.
#[inline(never)]
fn sorting_swaps(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<(usize, usize)> {
    let mut sources: Vec<usize> = (0..count).collect();
    sources.sort_by(|one, other| compare(*one, *other));
    let mut swaps = Vec::new();
    for start in 0..count {
        // Follows one cycle of the permutation, and marks its places as done.
        let mut place = start;
        while sources[place] != start {
            let source = std::mem::replace(&mut sources[place], place);
            swaps.push((place, source));
            place = source;
        }
        sources[place] = place;
    }
    swaps
}

#[cfg(test)]
mod tests {
    use super::SharedSort;

    #[test]
    fn it_agrees_with_the_standard_stable_sort() {
        // Every list of six keys from 0 to 3, so there are ties and cycles of every length.
        for code in 0..4_u32.pow(6) {
            let mut ours: Vec<(u32, u32)> = (0..6).map(|index| (code >> (2 * index) & 3, index)).collect();
            let (mut compared, mut standard) = (ours.clone(), ours.clone());
            compared.order_with(|one, other| one.0.cmp(&other.0));
            ours.order_by(|(key, _)| *key);
            standard.sort_by_key(|(key, _)| *key);
            assert_eq!([&ours, &compared], [&standard; 2]);
        }
    }
}
