//! Gradient descent on one machine: the reference that the monitor compares checkpoints with.
//!
//! It shares only the training data with the workers. Batching, gradients, the update and the choice of weights are written
//! again here, so that a bug in the workers' versions cannot cancel out.

use super::model::{MAX_WEIGHT_MAGNITUDE, training_sample};
use super::{Settings, WEIGHT_COUNT, Weights};
use std::collections::VecDeque;

#[derive(Clone, Debug, Default)]
pub(super) struct ReferenceTrainer {
    /// How many of the latest updates are missing from the weights that each gradient is computed from. Plain gradient
    /// descent has 0.
    staleness_steps: u64,
    steps_taken: u64,
    /// The index in the training set at which the next batch starts. It returns to 0 after each epoch.
    next_batch_start: u64,
    weights: Weights,
    /// The last `staleness_steps` versions of the weights before the current one, oldest first. Each step computes its gradient
    /// from the oldest, to imitate workers that lag behind. It is empty for plain gradient descent.
    past_weights: VecDeque<Weights>,
}

impl ReferenceTrainer {
    pub(super) fn new(staleness_steps: u64) -> Self {
        let past_weights = (0..staleness_steps).map(|_| [0; WEIGHT_COUNT]).collect();
        Self { staleness_steps, past_weights, ..Self::default() }
    }

    /// Trains until `total_steps` steps are done in total, and returns the weights. Starts over if it is already past that.
    pub(super) fn weights_after(&mut self, total_steps: u64, settings: &Settings) -> Weights {
        if total_steps < self.steps_taken {
            *self = Self::new(self.staleness_steps);
        }
        (self.steps_taken..total_steps).for_each(|_| self.train_one_step(settings));
        self.weights
    }

    fn train_one_step(&mut self, settings: &Settings) {
        self.past_weights.push_back(self.weights);
        let basis = self.past_weights.pop_front().unwrap_or(self.weights);
        let end = settings.samples.min(self.next_batch_start + u64::from(settings.batch));
        let mut gradient = [0; WEIGHT_COUNT];
        for (features, price) in (self.next_batch_start..end).map(training_sample) {
            let predicted: i64 = (0..WEIGHT_COUNT).map(|index| basis[index] * features[index]).sum();
            for (sum, feature) in gradient.iter_mut().zip(features) {
                *sum += (predicted - price) * feature;
            }
        }
        let divisor = 100 * i64::from(settings.batch);
        for (weight, sum) in self.weights.iter_mut().zip(gradient) {
            // Rounds half away from zero.
            let change = (sum.abs() * i64::from(settings.learning_rate) + divisor / 2) / divisor;
            *weight = (*weight - sum.signum() * change).clamp(-MAX_WEIGHT_MAGNITUDE, MAX_WEIGHT_MAGNITUDE);
        }
        self.next_batch_start = end % settings.samples;
        self.steps_taken += 1;
    }
}
