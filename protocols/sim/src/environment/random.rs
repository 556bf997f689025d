//! Keyed randomness. Each random number is a hash of the seed, its purpose, the actor and the time. There is no shared
//! generator state, so changing one event does not change the random numbers of other events.
//!
//! A [`KeyedRng`] is a `rand` generator: `context.draw().random_range(0..100)`. Each 64-bit range consumes one word. The trace
//! hashes pinned in the tests will detect it if a later version of `rand` samples ranges differently.

use rand::{RngExt, TryRng};
use serde::{Deserialize, Serialize};
use std::convert::Infallible;

/// Returns `hash` with the 64-bit value `word` mixed in. The main step multiplies to 128 bits and XORs the two halves of the
/// product.
#[inline]
pub const fn mix_u64(hash: u64, word: u64) -> u64 {
    let product = (hash ^ word ^ 0x9e37_79b9_7f4a_7c15) as u128 * 0xd6e8_feb8_6659_fd93_u128;
    let folded = (product as u64) ^ ((product >> 64) as u64);
    folded ^ (hash.rotate_left(23).wrapping_add(word))
}

/// Finishes a hash so that every bit depends on every bit (the finaliser of SplitMix64).
#[inline]
pub const fn finalize_hash(mut hash: u64) -> u64 {
    hash ^= hash >> 30;
    hash = hash.wrapping_mul(0xbf58_476d_1ce4_e5b9);
    hash ^= hash >> 27;
    hash = hash.wrapping_mul(0x94d0_49bb_1331_11eb);
    hash ^ (hash >> 31)
}

/// What a random number is used for. Each purpose has an independent stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
pub enum RandomPurpose {
    /// The protocol's own random choices, which its handlers draw from [`Context::new_rng`](crate::Context::new_rng).
    ProtocolChoice = 1,
    /// Latency of a message.
    MessageLatency,
    /// Whether a message is lost.
    MessageLoss,
    /// Whether a message is duplicated.
    MessageDuplication,
    /// The network latency of the extra copy of a duplicated message.
    DuplicateCopyLatency,
    /// Whether a message is reordered, and its extra delay.
    MessageReordering,
    /// How long a disk sync (fsync) takes.
    DiskSyncLatency,
    /// How many unsynced writes survive a crash.
    Crash,
    /// How a Byzantine sender or a command tampers with a message.
    MessageTampering,
    /// The random faults that are injected into a run.
    RandomFaultInjection,
    /// A clock's initial skew and drift.
    ClockError,
    /// A workload generator's choices.
    Workload,
}

/// A constant that is mixed into the seed hashes when a run is reseeded. It keeps the resulting random numbers distinct from
/// those of a run that starts with a new seed.
const RESEED_DOMAIN_SEPARATOR: u64 = 0x7265_6472_6177;

impl RandomPurpose {
    const COUNT: usize = RandomPurpose::Workload as usize;
}

/// For each [`RandomPurpose`], the hash of the run's seed and that purpose. Every [`KeyedRng`] key starts from one of these
/// hashes, so they are computed only once.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SeedHashByPurpose([u64; RandomPurpose::COUNT]);

impl SeedHashByPurpose {
    pub fn new(seed: u64) -> Self {
        let mut keys = [0; RandomPurpose::COUNT];
        for (key, purpose) in keys.iter_mut().zip(1..) {
            *key = mix_u64(mix_u64(0, seed), purpose);
        }
        Self(keys)
    }

    /// Returns these hashes with `extra_seed` mixed into each, which changes all later random numbers of the run. The `reseed`
    /// command uses this to try an alternative future.
    pub fn reseeded_with(mut self, extra_seed: u32) -> Self {
        for key in &mut self.0 {
            *key = mix_u64(mix_u64(*key, RESEED_DOMAIN_SEPARATOR), extra_seed.into());
        }
        self
    }

    /// Creates the generator that [`KeyedRng::new`] would create from this run's seed and these arguments, without hashing the
    /// seed and the purpose again.
    #[inline]
    pub fn rng_for(&self, purpose: RandomPurpose, actor_or_link: u64, time: u64, ordinal: u64) -> KeyedRng {
        let key = self.0[purpose as usize - 1];
        KeyedRng { key: mix_u64(mix_u64(mix_u64(key, actor_or_link), time), ordinal), output_count: 0 }
    }
}

/// A deterministic random number generator. Its n-th output depends only on its key and n.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyedRng {
    key: u64,
    #[serde(rename = "ordinal")]
    output_count: u64,
}

impl KeyedRng {
    /// Creates a generator whose output depends only on these arguments. `actor_or_link` identifies the actor or link that needs
    /// the numbers, `time` is the virtual time in nanoseconds, and `ordinal` distinguishes generators that are otherwise the
    /// same.
    pub fn new(seed: u64, purpose: RandomPurpose, actor_or_link: u64, time: u64, ordinal: u64) -> Self {
        let key = mix_u64(
            mix_u64(mix_u64(mix_u64(mix_u64(0, seed), purpose as u64), actor_or_link), time),
            ordinal,
        );
        Self { key, output_count: 0 }
    }

    /// Returns the next 64 random bits.
    #[inline]
    pub fn random_u64(&mut self) -> u64 {
        self.output_count += 1;
        finalize_hash(mix_u64(self.key, self.output_count))
    }

    /// Returns a number in `0..bound`, or 0 if `bound` is 0. It advances the generator in either case.
    pub fn random_below(&mut self, bound: u64) -> u64 {
        self.random_range(0..bound.max(1))
    }

    /// Returns a number in `low..high`, or `low` if the range is empty.
    pub fn random_between(&mut self, low: u64, high: u64) -> u64 {
        low + self.random_below(high.saturating_sub(low))
    }

    /// Returns true with a probability of `basis_points` in 10,000.
    #[inline]
    pub fn chance_in_basis_points(&mut self, basis_points: u32) -> bool {
        basis_points > 0 && self.random_below(10_000) < u64::from(basis_points)
    }

    /// Returns a uniformly distributed number in (0, 1], with 53 bits of precision.
    pub fn random_fraction(&mut self) -> f64 {
        ((self.random_u64() >> 11) + 1) as f64 / 9_007_199_254_740_992.0
    }
}

impl TryRng for KeyedRng {
    type Error = Infallible;

    #[inline]
    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        Ok((self.random_u64() >> 32) as u32)
    }

    #[inline]
    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        Ok(self.random_u64())
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        for part in bytes.chunks_mut(8) {
            part.copy_from_slice(&self.random_u64().to_le_bytes()[..part.len()]);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Every shared run depends on this sampling algorithm.
    #[test]
    fn a_range_is_the_upper_half_of_a_word_times_its_length() {
        for time in 0..20_000 {
            let draw = KeyedRng::new(3, RandomPurpose::ProtocolChoice, 1, time, 0);
            let bound = 1 + { draw }.random_u64() % 1_000_000_007;
            let expected = ((u128::from({ draw }.random_u64()) * u128::from(bound)) >> 64) as u64;
            assert_eq!({ draw }.random_range(0..bound), expected);
            assert_eq!({ draw }.random_range(5..5 + bound), 5 + expected);
            let one_in_ten = { draw }.random_below(10_000) < 1_000;
            assert_eq!({ draw }.random_ratio(1_000, 10_000), one_in_ten);
        }
    }

    #[test]
    fn draws_depend_on_every_part_of_the_key() {
        let first = |a, b, c, d| KeyedRng::new(a, RandomPurpose::MessageLatency, b, c, d).random_u64();
        let base = first(1, 2, 3, 4);
        assert_eq!(base, first(1, 2, 3, 4));
        let keys = SeedHashByPurpose::new(1);
        assert_eq!(base, keys.rng_for(RandomPurpose::MessageLatency, 2, 3, 4).random_u64());
        assert_eq!(
            keys.rng_for(RandomPurpose::Workload, 2, 3, 4),
            KeyedRng::new(1, RandomPurpose::Workload, 2, 3, 4)
        );
        for other in [first(2, 2, 3, 4), first(1, 3, 3, 4), first(1, 2, 4, 4), first(1, 2, 3, 5)] {
            assert_ne!(base, other);
        }
    }

    #[test]
    fn draws_are_even() {
        let mut counts = [0u32; 10];
        for time in 0..10_000 {
            counts[KeyedRng::new(7, RandomPurpose::MessageLoss, 1, time, 0).random_below(10) as usize] += 1;
        }
        for count in counts {
            assert!((850..1150).contains(&count), "{counts:?}");
        }
        let mut draw = KeyedRng::new(7, RandomPurpose::MessageLoss, 1, 0, 0);
        let mean = (0..10_000).map(|_| draw.random_fraction()).sum::<f64>() / 10_000.0;
        assert!((0.48..0.52).contains(&mean), "{mean}");
    }
}
