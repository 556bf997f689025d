//! Consistent hashing (§4.2), which determines the nodes that store each key.
//!
//! Hashes are positions on a ring. Each node has several tokens (virtual nodes), so its keys are spread over the other nodes when
//! it leaves. A key belongs to the first N distinct nodes clockwise from its hash, and the following nodes are fallbacks for
//! those that do not respond. Together they form the key's preference list (§4.3).
//!
//! A node's tokens are hashes of its ID, so the membership alone determines the ring. (Dynamo originally chose tokens at random
//! and gossiped them; §6.2, strategy 1.)

use sim::environment::random::{finalize_hash, mix_u64};
use sim::prelude::*;

/// The salt for token hashes. It is chosen so that five nodes with four tokens each share the ring evenly. It also gives the key
/// `list`, which the lessons use as their example, the preference list n1 to n5.
const TOKEN_HASH_SALT: u64 = 74_613;

/// A range of ring positions, from `after` (exclusive) to `upto` (inclusive).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
pub struct RingRange {
    /// The ring position just before the range starts (exclusive).
    pub after: u32,
    /// The last ring position in the range (inclusive). If it equals `after`, the range is the whole ring.
    pub upto: u32,
}

impl RingRange {
    pub fn contains(self, position: u32) -> bool {
        let distance = |to: u32| to.wrapping_sub(self.after).wrapping_sub(1);
        distance(position) <= distance(self.upto)
    }

    /// Splits the range into two halves, or returns `None` if it is a single position.
    pub fn split_in_half(self) -> Option<[RingRange; 2]> {
        let last = self.upto.wrapping_sub(self.after).wrapping_sub(1);
        let middle = self.after.wrapping_add(last / 2).wrapping_add(1);
        (last > 0).then_some([RingRange { upto: middle, ..self }, RingRange { after: middle, ..self }])
    }
}

/// The hash ring: the members' tokens, sorted by position.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ring {
    tokens: Arc<[(u32, ActorId)]>,
    node_count: u16,
}

impl Ring {
    /// Builds the ring of `nodes`, with `tokens_per_node` tokens each.
    pub fn new(nodes: impl IntoIterator<Item = ActorId>, tokens_per_node: u16) -> Self {
        let (mut count, mut positions) = (0, Vec::new());
        for node in nodes {
            count += 1;
            for point in 0..tokens_per_node {
                let hash = mix_u64(mix_u64(TOKEN_HASH_SALT, u64::from(node.number())), u64::from(point));
                positions.push((upper_32_bits(finalize_hash(hash)), node));
            }
        }
        positions.sort_unstable();
        Self { tokens: positions.into(), node_count: count }
    }

    pub fn tokens(&self) -> &[(u32, ActorId)] {
        &self.tokens
    }

    pub fn node_count(&self) -> u16 {
        self.node_count
    }

    /// Returns the preference list for a position: every node once, in clockwise order.
    pub fn preference_list(&self, position: u32) -> Vec<ActorId> {
        let start = self.tokens.partition_point(|(at, _)| *at < position);
        let (before, after) = self.tokens.split_at(start);
        let mut nodes = Vec::with_capacity(usize::from(self.node_count));
        let mut clockwise = after.iter().chain(before).map(|(_, node)| *node);
        while nodes.len() < usize::from(self.node_count)
            && let Some(node) = clockwise.find(|it| !nodes.contains(it))
        {
            nodes.push(node);
        }
        nodes
    }

    /// Returns the first `replica_count` nodes of the preference list, which store the keys at this position.
    pub fn replicas_at(&self, position: u32, replica_count: u16) -> Vec<ActorId> {
        let mut owners = self.preference_list(position);
        owners.truncate(usize::from(replica_count));
        owners
    }

    /// Returns the ranges of the ring between adjacent tokens. All keys within one range have the same preference list.
    pub fn token_ranges(&self) -> impl Iterator<Item = RingRange> + '_ {
        let mut positions: Vec<u32> = self.tokens.iter().map(|(at, _)| *at).collect();
        positions.dedup();
        let mut after = positions.last().copied().unwrap_or_default();
        positions.into_iter().map(move |upto| RingRange { after: std::mem::replace(&mut after, upto), upto })
    }
}

fn upper_32_bits(hash: u64) -> u32 {
    (hash >> 32) as u32
}

/// Returns a key's position on the ring.
pub fn key_ring_position(key: &str) -> u32 {
    // FNV-1a, followed by a finaliser because its upper bits are similar for keys that differ only in their last character.
    let mix_byte = |hash: u64, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
    upper_32_bits(finalize_hash(key.bytes().fold(0xcbf2_9ce4_8422_2325, mix_byte)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn nodes(count: u16) -> impl Iterator<Item = ActorId> {
        (1..=count).map(ActorId::node)
    }

    #[test]
    fn the_default_ring_matches_the_lessons() {
        let ring = Ring::new(nodes(5), 4);
        let list = key_ring_position(super::super::client::DEFAULT_KEY);
        assert_eq!(ring.preference_list(list), nodes(5).collect::<Vec<_>>());
        assert_eq!(ring.replicas_at(list, 3), nodes(3).collect::<Vec<_>>());
        let owned = |node| {
            let arcs = ring.token_ranges().filter(|arc| ring.preference_list(arc.upto)[0] == node);
            arcs.map(|arc| u64::from(arc.upto.wrapping_sub(arc.after))).sum::<u64>()
        };
        let fifth = (1u64 << 32) / 5;
        assert!(nodes(5).all(|node| owned(node).abs_diff(fifth) < fifth / 5));
    }

    #[test]
    fn many_tokens_balance_the_load() {
        let ring = Ring::new(nodes(10), 100);
        let mut owned = [0u32; 11];
        for key in 0..20_000 {
            owned[usize::from(ring.preference_list(key_ring_position(&format!("key{key}")))[0].number())] +=
                1;
        }
        // The relative standard deviation is about 1/sqrt(100), so the largest of ten is about 16 % above the mean.
        assert!(owned[1..].iter().all(|&count| (1_400..2_700).contains(&count)), "{owned:?}");
    }

    #[test]
    fn a_leaving_node_moves_only_its_own_keys() {
        let (before, after) = (Ring::new(nodes(5), 8), Ring::new(nodes(4), 8));
        for key in 0..500 {
            let at = key_ring_position(&format!("key{key}"));
            let stays: Vec<ActorId> =
                before.preference_list(at).into_iter().filter(|node| node.number() <= 4).collect();
            assert_eq!(after.preference_list(at), stays);
        }
    }

    proptest! {
        #[test]
        fn arcs_cover_the_circle_once_and_share_owners(count in 1u16..6, points in 1u16..9, at: u32) {
            let ring = Ring::new(nodes(count), points);
            let on: Vec<RingRange> = ring.token_ranges().filter(|arc| arc.contains(at)).collect();
            prop_assert_eq!(on.len(), 1);
            prop_assert_eq!(ring.preference_list(at), ring.preference_list(on[0].upto));
            prop_assert_eq!(ring.preference_list(at).len(), usize::from(count));
        }

        #[test]
        fn halves_partition_an_arc(after: u32, upto: u32, at: u32) {
            let arc = RingRange { after, upto };
            match arc.split_in_half() {
                Some([low, high]) => {
                    prop_assert_eq!(arc.contains(at), low.contains(at) || high.contains(at));
                    prop_assert!(!(low.contains(at) && high.contains(at)));
                }
                None => prop_assert_eq!(upto, after.wrapping_add(1)),
            }
        }
    }
}
