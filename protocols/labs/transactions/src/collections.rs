//! A map query that the labs share.

use sim::prelude::*;

/// The keys whose values pass `test`, in ascending order. They are copied, so the caller may change the map.
pub(crate) fn keys_where<K: Ord + Clone, V>(map: &SortedMap<K, V>, test: impl Fn(&V) -> bool) -> Vec<K> {
    map.iter().filter(|(_, value)| test(value)).map(|(key, _)| key.clone()).collect()
}
