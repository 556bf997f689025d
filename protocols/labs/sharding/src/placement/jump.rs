//! Jump consistent hash (Lamping and Veach, “A Fast, Minimal Memory, Consistent Hash Algorithm”, 2014).
//!
//! It needs no table. As buckets are added one by one, a key jumps to the n-th bucket with probability 1/n. Instead of testing
//! every bucket, the function computes the next jump directly, which takes about ln n steps in all. Keys are spread as evenly as
//! possible, but buckets are numbered consecutively, so only the last one can be removed.

/// Returns the key's bucket in `0..buckets`, or 0 if there are no buckets.
///
/// It uses floating point, as the paper does. One division and one multiplication give identical results on every platform.
pub fn jump_consistent_hash(mut key: u64, buckets: u32) -> u32 {
    let (mut bucket, mut next) = (0i64, 0i64);
    while next < i64::from(buckets) {
        bucket = next;
        key = key.wrapping_mul(2_862_933_555_777_941_757).wrapping_add(1);
        let divisor = ((key >> 33) + 1) as f64;
        next = ((bucket + 1) as f64 * ((1u64 << 31) as f64 / divisor)) as i64;
    }
    u32::try_from(bucket).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::environment::random::finalize_hash;

    #[test]
    fn buckets_are_as_published() {
        // From the test suites of the Go and Python packages named jump-consistent-hash, plus more values from the same
        // algorithm.
        for (key, buckets, bucket) in [
            (1, 1, 0),
            (42, 57, 43),
            (0xDEAD_10CC, 1, 0),
            (0xDEAD_10CC, 666, 361),
            (256, 1024, 520),
            (0, 10, 0),
            (1, 10, 6),
            (2, 10, 6),
            (10, 1_000_000, 32_509),
            (5, 1024, 231),
            (0xDEAD_BEEF, 100, 87),
            (u64::MAX, 1024, 313),
        ] {
            assert_eq!(jump_consistent_hash(key, buckets), bucket, "{key} in {buckets}");
        }
        let first: Vec<u32> = (0..16).map(|key| jump_consistent_hash(key, 8)).collect();
        assert_eq!(first, [0, 6, 6, 3, 1, 4, 5, 0, 4, 7, 7, 5, 1, 0, 5, 7]);
        assert_eq!(jump_consistent_hash(7, 0), 0);
    }

    #[test]
    fn a_minimal_share_of_keys_moves_and_only_to_new_buckets() {
        for (before, after, percent) in
            [(9, 10, 10.019), (10, 11, 9.105), (10, 12, 16.698), (99, 100, 1.0145)]
        {
            let mut moved = 0;
            // Each key is SplitMix64's first output for one seed.
            for key in (0..200_000u64).map(|seed| finalize_hash(seed.wrapping_add(0x9e37_79b9_7f4a_7c15))) {
                let (old, new) = (jump_consistent_hash(key, before), jump_consistent_hash(key, after));
                if old != new {
                    moved += 1;
                    assert!(new >= before, "{key} moved from {old} to {new}, which was there before");
                }
            }
            let share = f64::from(moved) / 2_000.0;
            assert!((share - percent).abs() < 0.001, "{before} to {after}: {share} %, not {percent} %");
        }
    }
}
