//! Merkle trees (§4.7), which let two replicas find their differences without sending the data that they share.
//!
//! There is one tree for each arc of the ring that both nodes own. The arc is halved [`TREE_DEPTH`] times; a leaf hashes the keys in
//! its range, and an inner node hashes its two children. The nodes compare roots first and descend level by level only where
//! hashes differ, then exchange the keys under the differing leaves. If two nodes agree, that takes one message however much data
//! they hold.

use super::ring::key_ring_position;
use super::{Key, RingRange, Version, VersionSet};
use sim::environment::random::{finalize_hash, mix_u64};
use sim::prelude::*;

/// The depth of a Merkle tree: how many times the root's range of the ring is halved to reach a leaf.
pub const TREE_DEPTH: u8 = 4;

/// A Merkle tree node: the hash of all keys in one range of the ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct MerkleNode {
    /// The range of ring positions that the hash covers.
    pub arc: RingRange,
    /// The depth in the tree, where 0 is the root.
    pub level: u8,
    /// The hash, which is 0 if the range has no keys.
    pub hash: u64,
}

/// A Merkle tree over a node's keys, whose hashes are computed on demand. It stores only `(ring position, hash of the key and its
/// versions)` for each key, sorted by position.
pub struct MerkleTree(Vec<(u32, u64)>);

impl MerkleTree {
    /// Hashes all of a node's entries.
    pub fn from_entries(entries: &SortedMap<Key, Arc<VersionSet>>) -> Self {
        let mut leaves: Vec<(u32, u64)> =
            entries.iter().map(|(key, entry)| (key_ring_position(key), hash_entry(key, entry))).collect();
        leaves.sort_unstable();
        Self(leaves)
    }

    /// Returns the tree node that covers `range` at depth `level`.
    pub fn node_for_range(&self, range: RingRange, level: u8) -> MerkleNode {
        MerkleNode { arc: range, level, hash: self.compute_subtree_hash(range, level) }
    }

    fn compute_subtree_hash(&self, range: RingRange, level: u8) -> u64 {
        let mut inside = self.0.iter().filter(|(at, _)| range.contains(*at)).peekable();
        // An empty range hashes to 0 at every level.
        if inside.peek().is_none() {
            return 0;
        }
        match range.split_in_half().filter(|_| level < TREE_DEPTH) {
            Some(halves) => {
                let [low, high] = halves.map(|half| self.compute_subtree_hash(half, level + 1));
                finalize_hash(mix_u64(mix_u64(u64::from(level), low), high))
            }
            None => finalize_hash(inside.fold(1, |hash, (_, leaf)| mix_u64(hash, *leaf))),
        }
    }

    /// Compares a peer's tree nodes with this tree. Returns the children of the inner nodes that differ, to be sent back, and the
    /// ranges of the leaves that differ.
    pub fn find_differences(&self, peer_nodes: &[MerkleNode]) -> (Vec<MerkleNode>, Vec<RingRange>) {
        let (mut below, mut leaves) = (Vec::new(), Vec::new());
        for branch in peer_nodes.iter().filter(|it| self.compute_subtree_hash(it.arc, it.level) != it.hash) {
            match branch.arc.split_in_half().filter(|_| branch.level < TREE_DEPTH) {
                Some(halves) => below.extend(halves.map(|half| self.node_for_range(half, branch.level + 1))),
                None => leaves.push(branch.arc),
            }
        }
        (below, leaves)
    }
}

/// Hashes a key with the ID and timestamp of each of its versions. Values are left out, because an ID determines its value.
/// Timestamps are included, because a write that was executed twice can have different ones on different replicas.
fn hash_entry(key: &Key, entry: &VersionSet) -> u64 {
    let one = |hash, version: &Arc<Version>| {
        let name = mix_u64(mix_u64(hash, u64::from(version.dot.who.raw())), version.dot.count);
        mix_u64(name, version.stamp.signed_nanos() as u64)
    };
    let named = entry.versions().iter().fold(u64::from(key_ring_position(key)), one);
    key.bytes().fold(named, |hash, byte| mix_u64(hash, u64::from(byte)))
}

#[cfg(test)]
mod tests {
    use super::super::clock::{Dot, VectorClock};
    use super::super::version::Version;
    use super::*;
    use proptest::prelude::*;
    use sim::{ActorId, Time};

    fn entries(held: &SortedMap<u8, u64>) -> SortedMap<Key, Arc<VersionSet>> {
        let one = |(key, count): (&u8, &u64)| {
            let dot = Dot { who: ActorId::node(1), count: *count };
            let version = Version {
                dot,
                past: VectorClock::new(),
                value: Some("v".into()),
                stamp: Time::ZERO,
                by: (ActorId::client(1), 1),
            };
            (format!("key{key}").into(), Arc::new(version.into()))
        };
        held.iter().map(one).collect()
    }

    /// Runs the comparison protocol between two trees. Returns the ranges that differ and the number of tree nodes sent.
    fn parts_that_differ(one: &MerkleTree, two: &MerkleTree, arcs: &[RingRange]) -> (Vec<RingRange>, usize) {
        let mut sent: Vec<MerkleNode> = arcs.iter().map(|arc| one.node_for_range(*arc, 0)).collect();
        let (mut found, mut count, mut twos_turn) = (Vec::new(), 0, true);
        while !sent.is_empty() {
            count += sent.len();
            let (below, leaves) =
                if twos_turn { two.find_differences(&sent) } else { one.find_differences(&sent) };
            found.extend(leaves);
            sent = below;
            twos_turn = !twos_turn;
        }
        (found, count)
    }

    const WHOLE: RingRange = RingRange { after: 17, upto: 17 };

    #[test]
    fn equal_trees_cost_one_hash_and_one_difference_costs_one_path() {
        let held: SortedMap<u8, u64> = (0..100).map(|key| (key, 1)).collect();
        let one = MerkleTree::from_entries(&entries(&held));
        assert_eq!(
            parts_that_differ(&one, &MerkleTree::from_entries(&entries(&held)), &[WHOLE]),
            (vec![], 1)
        );
        let mut other = held;
        other.insert(42, 2);
        let (parts, sent) = parts_that_differ(&one, &MerkleTree::from_entries(&entries(&other)), &[WHOLE]);
        assert_eq!((parts.len(), sent), (1, 1 + 2 * usize::from(TREE_DEPTH)));
        assert!(parts[0].contains(key_ring_position("key42")));
    }

    #[test]
    fn an_empty_tree_hashes_to_zero_and_differs_from_a_non_empty_one() {
        let nothing = MerkleTree::from_entries(&SortedMap::new());
        assert_eq!(nothing.node_for_range(WHOLE, 0).hash, 0);
        let one = MerkleTree::from_entries(&entries(&[(1, 1)].into()));
        assert_eq!(parts_that_differ(&nothing, &one, &[WHOLE]).0.len(), 1);
    }

    proptest! {
        #[test]
        fn exactly_the_parts_with_differences_are_found(
            one in prop::collection::btree_map(0u8..30, 1u64..3, 0..30),
            two in prop::collection::btree_map(0u8..30, 1u64..3, 0..30),
        ) {
            let (one, two) = (SortedMap::from_iter(one), SortedMap::from_iter(two));
            let (parts, _) = parts_that_differ(&MerkleTree::from_entries(&entries(&one)), &MerkleTree::from_entries(&entries(&two)), &[WHOLE]);
            for key in 0u8..30 {
                let at = key_ring_position(&format!("key{key}"));
                if one.get(&key) != two.get(&key) {
                    prop_assert!(parts.iter().any(|part| part.contains(at)), "key{} differs", key);
                }
            }
            for part in parts {
                let differs = |key: &u8| one.get(key) != two.get(key) && part.contains(key_ring_position(&format!("key{key}")));
                prop_assert!((0..30).any(|key| differs(&key)), "a part without a difference");
            }
        }
    }
}
