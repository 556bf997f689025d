//! Consistent hashing with bounded loads (Mirrokni, Thorup and Zadimoghaddam, SODA 2018; arXiv 1608.01350).
//!
//! Keys are balls and nodes are bins on a hash ring, and no bin may hold more than c times the average. A ball whose bin is full
//! moves clockwise to the next bin with room. No bin therefore exceeds ⌈c·m/n⌉, and for any c above 1 the expected number of
//! balls that move when a bin or ball is added or removed is bounded in terms of c alone. The result depends on the insertion
//! order, which here is by ball number.

use super::ring::HashRing;

/// The maximum number of keys ("balls") that one node ("bin") may hold: `load_factor_percent` percent of the average, rounded up.
/// A factor below 100 is treated as 100.
pub fn bin_capacity(balls: u32, bins: u32, load_factor_percent: u32) -> u32 {
    let scaled_load = u64::from(balls) * u64::from(load_factor_percent.max(100));
    u32::try_from(scaled_load.div_ceil(100 * u64::from(bins.max(1)))).unwrap_or(u32::MAX)
}

/// Assigns keys ("balls") at the given ring positions, in order, each to the first node ("bin") clockwise that holds fewer than
/// `capacity` keys. Returns (node, number of full virtual nodes skipped) for each key. A key that fits nowhere goes to node 0.
pub fn assign_with_bounded_loads(ring: &HashRing, positions: &[u64], capacity: u32) -> Vec<(u32, u32)> {
    let bins = ring.virtual_nodes().iter().map(|(_, bin)| *bin + 1).max().unwrap_or(0);
    let mut load = vec![0u32; bins as usize];
    let mut put = |position: &u64| {
        for (skipped, bin) in ring.owners_clockwise_from(*position).enumerate() {
            let load = &mut load[bin as usize];
            if *load < capacity {
                *load += 1;
                return (bin, skipped as u32);
            }
        }
        (0, 0)
    };
    positions.iter().map(&mut put).collect()
}

#[cfg(test)]
mod tests {
    use super::super::hash::splitmix;
    use super::*;

    #[test]
    fn no_bin_exceeds_its_capacity() {
        let positions: Vec<u64> = (0..20_000).map(splitmix).collect();
        for percent in [100, 110, 125, 150, 200, 300] {
            let most = bin_capacity(20_000, 200, percent);
            assert_eq!(most, percent);
            let mut load = [0u32; 200];
            let mut skipped = 0;
            for (bin, hops) in assign_with_bounded_loads(&HashRing::new(0..200, 1), &positions, most) {
                load[bin as usize] += 1;
                skipped += hops;
            }
            assert!(load.iter().all(|load| *load <= most), "{percent} %");
            assert_eq!(load.iter().sum::<u32>(), 20_000);
            // Without spare capacity, balls skip many full bins.
            assert!(percent > 100 || skipped > 20_000);
        }
    }

    #[test]
    fn capacity_is_rounded_up() {
        assert_eq!((bin_capacity(10, 4, 100), bin_capacity(10, 4, 125), bin_capacity(0, 3, 200)), (3, 4, 0));
        assert_eq!(bin_capacity(7, 0, 100), 7);
        assert_eq!(assign_with_bounded_loads(&HashRing::default(), &[1, 2], 3), [(0, 0), (0, 0)]);
    }
}
