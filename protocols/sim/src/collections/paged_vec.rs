//! Paged storage for the long, append-only lists of a trace.
//!
//! A vector that doubles its capacity wastes about half as much again as it needs, and copies everything when it grows. Pages
//! avoid both costs. Some lists store their items in a packed form ([`crate::trace::EventLog`], [`crate::trace::timeline_data::MessageArrows`],
//! [`crate::trace::facts::FactLog`]), so they return items by value, through [`Iter`] and the methods that `list!` generates.

use std::iter::FusedIterator;
use std::ops::{Bound, Range, RangeBounds};

/// The number of entries per page.
const ENTRIES_PER_PAGE: usize = 1024;

/// A list stored in fixed-size pages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PagedVec<T> {
    /// The entries, in pages of `ENTRIES_PER_PAGE`. All pages but the last are full.
    pages: Vec<Vec<T>>,
}

impl<T> Default for PagedVec<T> {
    fn default() -> Self {
        Self { pages: Vec::new() }
    }
}

impl<T> PagedVec<T> {
    #[inline]
    pub fn len(&self) -> usize {
        self.pages.last().map_or(0, |last| (self.pages.len() - 1) * ENTRIES_PER_PAGE + last.len())
    }

    #[inline]
    pub fn get(&self, index: usize) -> Option<&T> {
        self.pages.get(index / ENTRIES_PER_PAGE)?.get(index % ENTRIES_PER_PAGE)
    }

    /// Returns up to `max_len` entries starting at index `from`, stopping at the end of the page.
    #[inline]
    pub fn slice_within_page(&self, from: usize, max_len: usize) -> &[T] {
        let page = self.pages.get(from / ENTRIES_PER_PAGE).map_or(&[][..], |page| page);
        let start = (from % ENTRIES_PER_PAGE).min(page.len());
        &page[start..page.len().min(start + max_len)]
    }

    #[inline]
    pub fn get_mut(&mut self, index: usize) -> Option<&mut T> {
        self.pages.get_mut(index / ENTRIES_PER_PAGE)?.get_mut(index % ENTRIES_PER_PAGE)
    }

    #[inline]
    pub fn push(&mut self, entry: T) {
        if self.pages.last().is_none_or(|page| page.len() >= ENTRIES_PER_PAGE) {
            self.add_page();
        }
        if let Some(page) = self.pages.last_mut() {
            page.push(entry);
        }
    }

    #[cold]
    fn add_page(&mut self) {
        // Let the first page grow on demand, because most lists in a short run are short.
        let initial_capacity = if self.pages.is_empty() { 0 } else { ENTRIES_PER_PAGE };
        self.pages.push(Vec::with_capacity(initial_capacity));
    }

    /// Keeps the first `len` entries.
    pub fn truncate(&mut self, len: usize) {
        self.pages.truncate(len.div_ceil(ENTRIES_PER_PAGE));
        if let Some(full) = self.pages.len().checked_sub(1) {
            self.pages[full].truncate(len - full * ENTRIES_PER_PAGE);
        }
    }

    /// The allocated memory, in bytes.
    pub fn size_bytes(&self) -> u64 {
        self.pages.iter().map(|page| (page.capacity() * size_of::<T>()) as u64).sum()
    }
}

/// An indexable list that returns its items by value.
pub trait List {
    /// The type of the returned items.
    type Item<'a>
    where
        Self: 'a;
    /// Returns the number of items.
    fn count(&self) -> usize;
    /// Returns the item at an index, which must be less than [`List::count`].
    fn at(&self, index: usize) -> Self::Item<'_>;
}

impl<T: Copy> List for PagedVec<T> {
    type Item<'a>
        = T
    where
        T: 'a;

    #[inline]
    fn count(&self) -> usize {
        self.len()
    }

    #[inline]
    fn at(&self, index: usize) -> T {
        self.pages[index / ENTRIES_PER_PAGE][index % ENTRIES_PER_PAGE]
    }
}

/// A double-ended iterator over a range of a [`List`]. Skipping takes constant time.
#[derive(Debug)]
pub struct Iter<'a, L> {
    list: &'a L,
    indices: Range<usize>,
}

impl<L> Clone for Iter<'_, L> {
    fn clone(&self) -> Self {
        Self { list: self.list, indices: self.indices.clone() }
    }
}

impl<'a, L: List> Iter<'a, L> {
    /// Iterates over an index range, clamped to the list's length.
    pub(crate) fn over_range(list: &'a L, range: impl RangeBounds<usize>) -> Self {
        let count = list.count();
        let start = match range.start_bound() {
            Bound::Included(start) => *start,
            Bound::Excluded(before) => before.saturating_add(1),
            Bound::Unbounded => 0,
        };
        let end = match range.end_bound() {
            Bound::Included(last) => last.saturating_add(1),
            Bound::Excluded(end) => *end,
            Bound::Unbounded => count,
        };
        let end = end.min(count);
        Self { list, indices: start.min(end)..end }
    }
}

impl<'a, L: List> Iterator for Iter<'a, L> {
    type Item = L::Item<'a>;

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        self.indices.next().map(|index| self.list.at(index))
    }

    #[inline]
    fn nth(&mut self, n: usize) -> Option<Self::Item> {
        self.indices.nth(n).map(|index| self.list.at(index))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.indices.size_hint()
    }
}

impl<L: List> DoubleEndedIterator for Iter<'_, L> {
    #[inline]
    fn next_back(&mut self) -> Option<Self::Item> {
        self.indices.next_back().map(|index| self.list.at(index))
    }

    #[inline]
    fn nth_back(&mut self, n: usize) -> Option<Self::Item> {
        self.indices.nth_back(n).map(|index| self.list.at(index))
    }
}

impl<L: List> ExactSizeIterator for Iter<'_, L> {}
impl<L: List> FusedIterator for Iter<'_, L> {}

/// Returns the index of the first item that does not satisfy `predicate`, like [`slice::partition_point`].
pub(crate) fn partition_point<'a, L: List>(
    list: &'a L,
    mut predicate: impl FnMut(L::Item<'a>) -> bool,
) -> usize {
    let (mut low, mut high) = (0, list.count());
    while low < high {
        let middle = low + (high - low) / 2;
        if predicate(list.at(middle)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    low
}

/// Generates slice-like methods for a [`List`].
macro_rules! list {
    ($list:ty, $item:ty) => {
        impl $list {
            /// Returns the number of items.
            pub fn len(&self) -> usize {
                $crate::collections::paged_vec::List::count(self)
            }

            /// Returns true if there are no items.
            pub fn is_empty(&self) -> bool {
                self.len() == 0
            }

            /// Returns the item at an index, or `None` if it is out of bounds.
            pub fn get(&self, index: usize) -> Option<$item> {
                (index < self.len()).then(|| $crate::collections::paged_vec::List::at(self, index))
            }

            /// Returns the first item.
            pub fn first(&self) -> Option<$item> {
                self.get(0)
            }

            /// Returns the last item.
            pub fn last(&self) -> Option<$item> {
                self.get(self.len().checked_sub(1)?)
            }

            /// Iterates over the items in order.
            pub fn iter(&self) -> $crate::collections::paged_vec::Iter<'_, Self> {
                self.range(..)
            }

            /// Iterates over an index range, clamped to the list's length.
            pub fn range(
                &self,
                indices: impl std::ops::RangeBounds<usize>,
            ) -> $crate::collections::paged_vec::Iter<'_, Self> {
                $crate::collections::paged_vec::Iter::over_range(self, indices)
            }

            /// Returns the index of the first item that does not satisfy `fits`, by binary search. All items that do must
            /// come first.
            pub fn partition_point(&self, fits: impl FnMut($item) -> bool) -> usize {
                $crate::collections::paged_vec::partition_point(self, fits)
            }
        }

        impl<'a> IntoIterator for &'a $list {
            type Item = <$list as $crate::collections::paged_vec::List>::Item<'a>;
            type IntoIter = $crate::collections::paged_vec::Iter<'a, $list>;
            fn into_iter(self) -> Self::IntoIter {
                self.iter()
            }
        }
    };
}
pub(crate) use list;

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn it_is_a_vector(steps in prop::collection::vec((any::<bool>(), 0usize..3000), 0..12)) {
            let mut model: Vec<u32> = Vec::new();
            let mut pages: PagedVec<u32> = PagedVec::default();
            for (grow, n) in steps {
                if grow {
                    for i in 0..n as u32 {
                        model.push(i);
                        pages.push(i);
                    }
                } else {
                    model.truncate(n);
                    pages.truncate(n);
                }
                prop_assert_eq!(pages.len(), model.len());
                prop_assert_eq!(pages.get(n), model.get(n));
                if let (Some(a), Some(b)) = (pages.get_mut(n / 2), model.get_mut(n / 2)) {
                    (*a, *b) = (9, 9);
                }
                let all = Iter::over_range(&pages, ..);
                prop_assert_eq!(all.len(), model.len());
                prop_assert!(all.clone().eq(model.iter().copied()));
                prop_assert!(all.rev().eq(model.iter().rev().copied()));
                let some = Iter::over_range(&pages, n / 3..n / 2);
                prop_assert!(some.eq(model.iter().copied().take(n / 2).skip(n / 3)));
                let half = model.len() / 2;
                let bound = model.get(half).copied().unwrap_or(0);
                model.sort_unstable();
                pages.truncate(0);
                model.iter().for_each(|n| pages.push(*n));
                let below = |n: u32| n < bound;
                prop_assert_eq!(partition_point(&pages, below), model.partition_point(|n| below(*n)));
            }
        }
    }
}
