//! Consistent hashing (Karger et al., STOC 1997), with virtual nodes as in Chord and Dynamo.
//!
//! Each node has several points on a ring of hash values, and a key belongs to the first point clockwise from its position. A
//! node that joins takes over the arcs that end at its points, and a node that leaves passes its arcs to their successors;
//! nothing else moves. With one point per node the arcs vary widely, and with k points the shares deviate by about 1/√k.

use super::hash::{hash_pair, splitmix};

/// A consistent-hashing ring with 2⁶⁴ positions, stored as a sorted list of virtual nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HashRing {
    virtual_nodes: Vec<(u64, u32)>,
}

impl HashRing {
    /// Builds a ring with `virtual_nodes_per_node` virtual nodes for each node.
    pub fn new(nodes: impl IntoIterator<Item = u32>, virtual_nodes_per_node: u32) -> Self {
        let indices = 0..virtual_nodes_per_node.max(1);
        let points_of = |node| indices.clone().map(move |index| (virtual_node_position(node, index), node));
        let mut virtual_nodes: Vec<(u64, u32)> = nodes.into_iter().flat_map(points_of).collect();
        virtual_nodes.sort_unstable();
        Self { virtual_nodes }
    }

    /// The ring's virtual nodes as (ring position, owning node), sorted by position.
    pub fn virtual_nodes(&self) -> &[(u64, u32)] {
        &self.virtual_nodes
    }

    /// The index in [`HashRing::virtual_nodes`] of the first virtual node clockwise at or after `position`, or `None` if the ring
    /// is empty.
    pub fn successor_index(&self, position: u64) -> Option<usize> {
        let index = self.virtual_nodes.partition_point(|(point, _)| *point < position);
        (!self.virtual_nodes.is_empty()).then_some(if index == self.virtual_nodes.len() { 0 } else { index })
    }

    /// The node that owns `position`, or `None` if the ring is empty.
    pub fn owner(&self, position: u64) -> Option<u32> {
        self.successor_index(position).map(|index| self.virtual_nodes[index].1)
    }

    /// Walks once around the ring, clockwise from `position`, and yields the owner of each virtual node. A node appears once for
    /// each of its virtual nodes.
    pub fn owners_clockwise_from(&self, position: u64) -> impl Iterator<Item = u32> {
        let from = self.successor_index(position).unwrap_or_default();
        self.virtual_nodes[from..].iter().chain(&self.virtual_nodes[..from]).map(|(_, node)| *node)
    }

    /// The fraction of the ring that each node in `0..node_count` owns, indexed by node. It is computed from the arc lengths
    /// rather than by sampling.
    pub fn ownership_fractions(&self, node_count: u32) -> Vec<f64> {
        let mut shares = vec![0.0; node_count as usize];
        let mut before = self.virtual_nodes.last().map_or(0, |(position, _)| *position);
        for (position, node) in &self.virtual_nodes {
            if let Some(share) = shares.get_mut(*node as usize) {
                *share += position.wrapping_sub(before) as f64 / 18_446_744_073_709_551_616.0;
            }
            before = *position;
        }
        shares
    }
}

/// The ring position of a node's virtual node number `virtual_node_index`.
pub const fn virtual_node_position(node: u32, virtual_node_index: u32) -> u64 {
    hash_pair(splitmix(node as u64), virtual_node_index as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_belongs_to_the_next_point_clockwise() {
        let ring = HashRing { virtual_nodes: vec![(10, 1), (20, 2), (30, 1)] };
        for (place, owner) in [(0, 1), (10, 1), (11, 2), (20, 2), (21, 1), (30, 1), (31, 1), (u64::MAX, 1)] {
            assert_eq!(ring.owner(place), Some(owner), "{place}");
        }
        assert_eq!(ring.owners_clockwise_from(15).collect::<Vec<_>>(), [2, 1, 1]);
        assert_eq!(HashRing::default().owner(3), None);
        assert_eq!(HashRing::default().owners_clockwise_from(3).count(), 0);
    }

    #[test]
    fn keys_move_only_to_a_joining_node() {
        let (before, after) = (HashRing::new(0..10, 100), HashRing::new(0..11, 100));
        let mut moved = 0;
        for key in (0..50_000).map(splitmix) {
            let (old, new) = (before.owner(key), after.owner(key));
            moved += u32::from(old != new);
            assert!(old == new || new == Some(10), "moved from {old:?} to {new:?}");
        }
        // About 1/11 of the keys, depending on the new node's arcs.
        assert!((3_700..5_400).contains(&moved), "{moved}");
    }

    #[test]
    fn shares_follow_the_beta_distribution() {
        let n = 200u32;
        for k in [1u32, 10, 100] {
            let mut squares = 0.0;
            let rings = 10;
            for ring in 0..rings {
                let nodes = ring * n..(ring + 1) * n;
                let ring = HashRing::new(nodes.clone(), k);
                let shares = ring.ownership_fractions((nodes.end).max(n));
                let mine = &shares[nodes.start as usize..];
                assert!((mine.iter().sum::<f64>() - 1.0).abs() < 1e-9);
                squares +=
                    mine.iter().map(|s| (s * f64::from(n) - 1.0) * (s * f64::from(n) - 1.0)).sum::<f64>();
            }
            let deviation = (squares / f64::from(n * rings)).sqrt();
            let law = (f64::from(n - 1) / f64::from(n * k + 1)).sqrt();
            assert!((deviation / law - 1.0).abs() < 0.12, "{k} points: {deviation}, not {law}");
        }
    }
}
