//! Partial sums of gradients, with checksums.

use super::{WEIGHT_COUNT, Weights};
use serde::Serialize;
use std::ops::Range;

/// The range of weight indices in chunk number `chunk_index`, when the gradient is split into `chunk_count` chunks.
pub fn weight_range_of_chunk(chunk_index: usize, chunk_count: usize) -> Range<usize> {
    chunk_index * WEIGHT_COUNT / chunk_count..(chunk_index + 1) * WEIGHT_COUNT / chunk_count
}

/// A partial sum of gradients, for all weights or for one chunk of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct GradientSum {
    pub values: Vec<i64>,
    /// The checksum, which should equal the total of `values`. Adding two gradients adds their checksums instead of recomputing
    /// the total, so a corrupted value still shows as a mismatch afterwards.
    pub check: i64,
    /// The number of workers whose gradients are included.
    pub of: u16,
}

impl GradientSum {
    /// Wraps one worker's gradient values as a sum with one contributor, and computes its checksum.
    pub fn new(values: &[i64]) -> Self {
        Self { values: values.to_vec(), check: values.iter().sum(), of: 1 }
    }

    /// Returns true if the values match the checksum.
    pub fn has_valid_checksum(&self) -> bool {
        self.values.iter().sum::<i64>() == self.check
    }

    pub fn add(&mut self, other: &GradientSum) {
        self.values.iter_mut().zip(&other.values).for_each(|(value, other)| *value += other);
        self.check += other.check;
        self.of += other.of;
    }

    /// A corrupted copy with one bit flipped, as a faulty adder would produce.
    pub fn with_flipped_bit(&self) -> Self {
        let mut corrupted = self.clone();
        if let Some(first) = corrupted.values.first_mut() {
            *first ^= 1 << 28;
        }
        corrupted
    }

    pub fn to_gradient_array(&self) -> Weights {
        std::array::from_fn(|index| self.values.get(index).copied().unwrap_or(0))
    }
}
