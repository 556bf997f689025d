//! Rendezvous hashing, also called highest random weight (Thaler and Ravishankar, “Using name-based mappings to increase hit
//! rates”, IEEE/ACM ToN 1998).
//!
//! Each (key, node) pair is hashed to a weight, and the node with the highest weight owns the key. The only state needed is the
//! list of nodes. When a node leaves, only its keys move, and they spread over all remaining nodes. A lookup computes one hash
//! per node.

use super::hash::{hash_pair, splitmix};

/// Returns the node that owns `key`, or `None` if there are no nodes. The smaller node number wins a tie.
pub fn rendezvous_owner(key: u64, nodes: impl IntoIterator<Item = u32>) -> Option<u32> {
    let weight = |node: u32| hash_pair(key, splitmix(u64::from(node)));
    nodes.into_iter().max_by_key(|&node| (weight(node), std::cmp::Reverse(node)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_removed_nodes_keys_move_and_they_spread_evenly() {
        let mut taken = [0u32; 10];
        for key in 0..50_000 {
            let before = rendezvous_owner(key, 0..10);
            let after = rendezvous_owner(key, (0..10).filter(|node| *node != 3));
            if before == Some(3) {
                taken[after.unwrap() as usize] += 1;
            } else {
                assert_eq!(before, after);
            }
        }
        assert_eq!(taken[3], 0);
        for (node, taken) in taken.iter().enumerate().filter(|(node, _)| *node != 3) {
            // Each node should take a ninth of a tenth of the keys: 556, with a standard deviation of 23.
            assert!((450..660).contains(taken), "{node} took over {taken}");
        }
        assert_eq!(rendezvous_owner(1, []), None);
    }

    #[test]
    fn load_is_binomial() {
        let mut load = [0.0f64; 50];
        (0..100_000).for_each(|key| load[rendezvous_owner(key, 0..50).unwrap() as usize] += 1.0);
        let mean = 2_000.0;
        let deviation = (load.iter().map(|l| (l - mean) * (l - mean)).sum::<f64>() / 50.0).sqrt() / mean;
        let law = (49.0f64 / 100_000.0).sqrt();
        assert!((0.7..1.3).contains(&(deviation / law)), "{deviation}, not {law}");
    }
}
