//! Seven schemes for assigning keys to nodes, behind one interface.
//!
//! | scheme | balance | keys moved when the n-th node joins |
//! |-|-|-|
//! | [`PlacementScheme::Range`]: contiguous ranges of equal size | depends on the keys | half, if the ranges are split again evenly |
//! | [`PlacementScheme::Modulo`]: hash mod n | even | nearly all: 1 − 1/n |
//! | [`ring`]: consistent hashing | ± 1/√(virtual nodes) | 1/n, only to the new node |
//! | [`rendezvous`]: highest random weight | as balls in bins | 1/n, only to the new node |
//! | [`jump`] | as balls in bins | 1/n, only to the new node; only the last node can leave |
//! | [`maglev`]: a lookup table filled in turns | equal, ± one slot | slightly more than 1/n |
//! | [`bounded`]: a ring that skips full nodes | at most c times the average | a few times 1/n |

pub(crate) mod bounded;
pub(crate) mod figures;
pub(crate) mod hash;
pub(crate) mod jump;
pub(crate) mod maglev;
pub(crate) mod rendezvous;
pub(crate) mod ring;

use hash::splitmix;
use ring::HashRing;

/// A scheme for assigning shards to nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum PlacementScheme {
    /// Contiguous ranges of nearly equal size.
    Range,
    Ring,
    Rendezvous,
    Jump,
    Maglev,
    Bounded,
    /// The hash modulo the number of nodes.
    Modulo,
}

impl PlacementScheme {
    /// All schemes in display order, simplest first.
    pub const DISPLAY_ORDER: [PlacementScheme; 7] =
        [Self::Range, Self::Modulo, Self::Ring, Self::Rendezvous, Self::Jump, Self::Maglev, Self::Bounded];

    pub const fn name(self) -> &'static str {
        Self::WORDS[self as usize]
    }

    /// Whether this scheme guarantees that, when a node joins, shards move only to that node and never between existing nodes.
    pub fn minimizes_moves_on_join(self) -> bool {
        matches!(self, Self::Range | Self::Ring | Self::Rendezvous | Self::Jump)
    }

    /// Returns true if only the departing node's shards move when any node leaves.
    pub fn minimizes_moves_on_leave(self) -> bool {
        matches!(self, Self::Range | Self::Ring | Self::Rendezvous)
    }
}

/// The parameters of the placement schemes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlacementParameters {
    /// The number of virtual nodes per node on a ring.
    pub points: u32,
    /// For consistent hashing with bounded loads: the most that one node may hold, as a percentage of the average load. 125 means
    /// 1.25 times the average.
    pub percent: u32,
    /// The size of Maglev's lookup table. It should be a prime above a hundred times the number of nodes.
    pub slots: u32,
}

/// Assigns `shard_count` shards to `nodes` and returns each shard's owner, or an empty list if there are no nodes.
///
/// Modulo and jump hashing depend on the order of `nodes`. Append a node when it joins. When one leaves, move the last node into
/// its place, as `swap_remove` does.
pub fn assign_shards(
    scheme: PlacementScheme,
    shard_count: u32,
    nodes: &[u32],
    tuning: PlacementParameters,
) -> Vec<u32> {
    use PlacementScheme::*;
    let (count, shards) = (nodes.len() as u64, u64::from(shard_count));
    if count == 0 {
        return Vec::new();
    }
    let node_at = |index: u64| nodes[index as usize];
    let keys = (0..shards).map(splitmix);
    match scheme {
        Range => (0..shards).map(|shard| node_at(shard * count / shards)).collect(),
        Modulo => keys.map(|key| node_at(key % count)).collect(),
        Ring => {
            let ring = HashRing::new(nodes.iter().copied(), tuning.points);
            keys.map(|key| ring.owner(key).unwrap_or_default()).collect()
        }
        Rendezvous => {
            keys.filter_map(|key| rendezvous::rendezvous_owner(key, nodes.iter().copied())).collect()
        }
        Jump => keys.map(|key| node_at(jump::jump_consistent_hash(key, count as u32).into())).collect(),
        Maglev => {
            let table = maglev::build_lookup_table(nodes, tuning.slots);
            keys.map(|key| table[(key % u64::from(tuning.slots)) as usize]).collect()
        }
        Bounded => {
            let ring = HashRing::new(nodes.iter().copied(), tuning.points);
            let positions: Vec<u64> = keys.collect();
            let capacity = bounded::bin_capacity(shard_count, count as u32, tuning.percent);
            bounded::assign_with_bounded_loads(&ring, &positions, capacity)
                .into_iter()
                .map(|(node, _)| node)
                .collect()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const TUNING: PlacementParameters = PlacementParameters { points: 16, percent: 125, slots: 2_039 };

    proptest! {
        /// Every shard has a member as its owner, and joins and leaves move only the minimum where the scheme guarantees that.
        #[test]
        fn placements_use_members_and_move_minimally(shards in 0u32..200, count in 1u32..12, out in 0usize..12) {
            let nodes: Vec<u32> = (1..=count).collect();
            let more: Vec<u32> = (1..=count + 1).collect();
            let mut fewer = nodes.clone();
            let gone = fewer.swap_remove(out % nodes.len());
            for scheme in PlacementScheme::DISPLAY_ORDER {
                let now = assign_shards(scheme, shards, &nodes, TUNING);
                prop_assert_eq!(now.len(), shards as usize);
                prop_assert!(now.iter().all(|node| nodes.contains(node)), "{:?}", scheme);
                if scheme == PlacementScheme::Range {
                    continue;
                }
                let joined = assign_shards(scheme, shards, &more, TUNING);
                if scheme.minimizes_moves_on_join() {
                    prop_assert!(now.iter().zip(&joined).all(|(a, b)| a == b || *b == count + 1), "{:?}", scheme);
                }
                let left = assign_shards(scheme, shards, &fewer, TUNING);
                if scheme.minimizes_moves_on_leave() && !fewer.is_empty() {
                    prop_assert!(now.iter().zip(&left).all(|(a, b)| a == b || *a == gone), "{:?}", scheme);
                }
            }
        }
    }

    #[test]
    fn placement_without_nodes_is_empty() {
        assert!(assign_shards(PlacementScheme::Ring, 5, &[], TUNING).is_empty());
    }
}
