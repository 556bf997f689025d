//! Gradient descent on one machine: the reference that the monitor compares checkpoints with.
//!
//! It shares only the training data with the workers. Batching, gradients, the update and the choice of weights are written
//! again here, so that a bug in the workers' versions cannot cancel out.

use super::model::{MAX_WEIGHT_MAGNITUDE, sample_features_and_label};
use super::{Settings, WEIGHT_COUNT, Weights};
use std::collections::VecDeque;

#[derive(Clone, Debug, Default)]
pub(super) struct ReferenceTrainer {
    /// How many of the latest updates are missing from the weights that each gradient is computed from. Plain gradient
    /// descent has 0.
    staleness_steps: u64,
    steps_taken: u64,
    /// The index in the training set at which the next batch starts. It returns to 0 after each epoch.
    next_sample_number: u64,
    weights: Weights,
    /// The weights for the next `staleness_steps` gradients, oldest first.
    stale_weights: VecDeque<Weights>,
}

impl ReferenceTrainer {
    pub(super) fn new(staleness: u64) -> Self {
        let stale_weights = (0..staleness).map(|_| [0; WEIGHT_COUNT]).collect();
        Self { staleness_steps: staleness, stale_weights, ..Self::default() }
    }

    /// Trains until `steps` steps are done in total, and returns the weights. Starts over if it is already past that.
    pub(super) fn weights_after(&mut self, steps: u64, settings: &Settings) -> Weights {
        if steps < self.steps_taken {
            *self = Self::new(self.staleness_steps);
        }
        (self.steps_taken..steps).for_each(|_| self.train_step(settings));
        self.weights
    }

    fn train_step(&mut self, settings: &Settings) {
        self.stale_weights.push_back(self.weights);
        let basis = self.stale_weights.pop_front().unwrap_or(self.weights);
        let end = settings.samples.min(self.next_sample_number + u64::from(settings.batch));
        let mut gradient = [0; WEIGHT_COUNT];
        for (features, price) in (self.next_sample_number..end).map(sample_features_and_label) {
            let predicted: i64 = (0..WEIGHT_COUNT).map(|index| basis[index] * features[index]).sum();
            for (sum, feature) in gradient.iter_mut().zip(features) {
                *sum += (predicted - price) * feature;
            }
        }
        let divisor = 100 * i64::from(settings.batch);
        for (weight, sum) in self.weights.iter_mut().zip(gradient) {
            // Rounds half away from zero.
            let change = (sum.abs() * i64::from(settings.rate) + divisor / 2) / divisor;
            *weight = (*weight - sum.signum() * change).clamp(-MAX_WEIGHT_MAGNITUDE, MAX_WEIGHT_MAGNITUDE);
        }
        self.next_sample_number = end % settings.samples;
        self.steps_taken += 1;
    }
}
