//! Ordered maps and sets, stored as sorted vectors.
//!
//! Protocol states hold small maps of dozens of types. Instantiating a B-tree for each would add half a megabyte to the web
//! app's download. A sorted vector needs a fraction of the code, iterates in the same order, and is faster up to a few
//! hundred keys. Insertion takes linear time, so use `std` for tens of thousands of keys that arrive in random order.
//!
//! Names and behaviour match `std::collections::{BTreeMap, BTreeSet}`, which a property test checks. Hashing, `Debug` output
//! and serialisation match too.

mod map;
mod set;

pub use map::{Entry, OccupiedEntry, SortedMap, VacantEntry};
pub use set::SortedSet;

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::ops::{Bound, Range, RangeBounds};

/// Returns the index range of the items whose keys are within `bounds`.
fn index_range_for_key_bounds<T, Q: Ord + ?Sized>(
    items: &[T],
    key: impl Fn(&T) -> &Q,
    bounds: &impl RangeBounds<Q>,
) -> Range<usize> {
    let start = match bounds.start_bound() {
        Bound::Unbounded => 0,
        Bound::Included(low) => items.partition_point(|item| key(item).cmp(low) == Ordering::Less),
        Bound::Excluded(low) => items.partition_point(|item| key(item).cmp(low) != Ordering::Greater),
    };
    let end = match bounds.end_bound() {
        Bound::Unbounded => items.len(),
        Bound::Included(high) => items.partition_point(|item| key(item).cmp(high) != Ordering::Greater),
        Bound::Excluded(high) => items.partition_point(|item| key(item).cmp(high) == Ordering::Less),
    };
    start..end.max(start)
}

/// Borrows a stored key as the lookup type.
fn borrow_as_lookup_key<K: Borrow<Q>, Q: ?Sized>(key: &K) -> &Q {
    key.borrow()
}
