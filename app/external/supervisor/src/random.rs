//! The seeded generator (SplitMix64) behind every choice that the supervisor or the WASI host makes.

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

/// What a generator is used for. Each purpose has its own sequence, so an extra value for one does not shift the others.
#[derive(Clone, Copy)]
pub enum RngPurpose {
    Entropy = 1,
    Scheduling,
    ClockTickJitter,
    ProcessIds,
}

pub struct Random(SplitMix64);

impl Random {
    pub fn new(seed: u64, purpose: RngPurpose) -> Self {
        let mix = |value| SplitMix64::seed_from_u64(value).next_u64();
        Self(SplitMix64::seed_from_u64(mix(mix(seed) ^ purpose as u64)))
    }

    /// A number in `0..bound`. The bound must be positive.
    pub fn next_below(&mut self, bound: u64) -> u64 {
        self.0.next_u64() % bound
    }

    pub fn bytes(&mut self, count: usize) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(count + 8);
        while bytes.len() < count {
            bytes.extend_from_slice(&self.0.next_u64().to_le_bytes());
        }
        bytes.truncate(count);
        bytes
    }
}
