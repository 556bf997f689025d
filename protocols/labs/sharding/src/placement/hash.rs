//! The hash functions used for placement. They are fully specified here, so they give the same results on every platform.

use sim::environment::random::finalize_hash;

/// The output of SplitMix64 at index `number` for seed 0 (Steele, Lea and Flood 2014), which is a good hash of a small integer.
pub const fn splitmix(number: u64) -> u64 {
    finalize_hash(number.wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15))
}

/// Hashes an ordered pair of numbers, such as a key and a node.
#[inline]
pub const fn hash_pair(first: u64, second: u64) -> u64 {
    finalize_hash(splitmix(first) ^ second.wrapping_add(1).wrapping_mul(0xd6e8_feb8_6659_fd93))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hashes_are_as_published() {
        let first: Vec<u64> = (0..4).map(splitmix).collect();
        let published =
            [0xe220_a839_7b1d_cdaf, 0x6e78_9e6a_a1b9_65f4, 0x06c4_5d18_8009_454f, 0xf88b_b8a8_724c_81ec];
        assert_eq!(first, published);
    }

    #[test]
    fn the_pair_hash_depends_on_argument_order() {
        assert_ne!(hash_pair(1, 2), hash_pair(2, 1));
        assert_ne!(hash_pair(0, 0), hash_pair(0, 1));
    }
}
