//! The model and its training: a linear regression that predicts the price of a flat from eight features, by gradient descent.
//!
//! All numbers are fixed-point with the scale [`FIXED_POINT_SCALE`]. Sums therefore do not depend on the order of addition, and a model trained
//! by several workers can be compared bit for bit with one trained on a single machine.

use serde::Serialize;
use std::collections::VecDeque;

/// The number of weights: the base price, and one for each other feature.
pub const WEIGHT_COUNT: usize = 8;
/// The name of each weight's feature.
pub const NAMES: [&str; WEIGHT_COUNT] =
    ["base", "lift", "balcony", "noise", "garden", "view", "attic", "new"];
/// The true weights from which the samples are generated, in thousands.
pub const GROUND_TRUTH_WEIGHTS: [i64; WEIGHT_COUNT] = [300, 45, 30, -25, 20, 12, -15, 6];
/// The factor by which weights and prices are multiplied to store them as integers. A stored value of this size stands
/// for a price of one thousand.
pub const FIXED_POINT_SCALE: i64 = 1 << 16;
/// The magnitude to which weights are clamped, so that sums do not overflow when training diverges.
pub(super) const MAX_WEIGHT_MAGNITUDE: i64 = 1 << 40;

pub type Weights = [i64; WEIGHT_COUNT];

/// The training sample with this number: a flat's features, each +1 or −1, and its price.
///
/// Any eight consecutive samples have mutually orthogonal features, so the features are uncorrelated and all weights converge at
/// the same rate.
pub(super) fn sample_features_and_label(number: u64) -> (Weights, i64) {
    let kind = usize::try_from(number % 8).unwrap_or_default();
    let sign = |index: usize| if (index & kind).count_ones() % 2 == 1 { -1 } else { 1 };
    let features: Weights = std::array::from_fn(sign);
    let price: i64 = features.iter().zip(GROUND_TRUTH_WEIGHTS).map(|(feature, right)| feature * right).sum();
    // Noise of up to 8 thousand in either direction.
    let noise = number.wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 60;
    (features, (price * 2 + i64::try_from(noise).unwrap_or_default() * 2 - 15) * FIXED_POINT_SCALE / 2)
}

/// The predicted price minus the actual price for one sample.
fn prediction_error(weights: &Weights, features: &Weights, price: i64) -> i64 {
    weights.iter().zip(features).map(|(weight, feature)| weight * feature).sum::<i64>() - price
}

/// The gradient of half the squared error, summed over these samples.
pub fn gradient(weights: &Weights, samples: impl Iterator<Item = u64>) -> Weights {
    let mut sum = [0; WEIGHT_COUNT];
    for (features, price) in samples.map(sample_features_and_label) {
        let error = prediction_error(weights, &features, price);
        sum.iter_mut().zip(features).for_each(|(sum, feature)| *sum += error * feature);
    }
    sum
}

/// The root mean square error of the prices that these weights predict for the first 64 samples, in thousands.
pub(super) fn loss(weights: &Weights) -> u64 {
    const SAMPLES_PER_LOSS_EVALUATION: u64 = 64;
    let samples = (0..SAMPLES_PER_LOSS_EVALUATION).map(sample_features_and_label);
    let errors = samples.map(|(features, price)| prediction_error(weights, &features, price) as f64);
    let squares = errors.map(|error| error / FIXED_POINT_SCALE as f64).map(|error| error * error);
    (squares.sum::<f64>() / SAMPLES_PER_LOSS_EVALUATION as f64).sqrt().round() as u64
}

/// A model's weights and training progress.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Model {
    /// How many training steps have updated the weights, which is also the number of the next step, counting from 0.
    pub step: u64,
    /// The weights after each of the last `staleness + 1` steps, newest last.
    pub(super) weights_of_recent_steps: VecDeque<Weights>,
}

impl Default for Model {
    fn default() -> Self {
        Self { step: 0, weights_of_recent_steps: VecDeque::from([[0; WEIGHT_COUNT]]) }
    }
}

impl Model {
    pub fn weights(&self) -> &Weights {
        self.weights_of_recent_steps.back().unwrap_or(&[0; WEIGHT_COUNT])
    }

    /// The loss of the current weights: the root mean square error, in thousands.
    pub fn loss(&self) -> u64 {
        loss(self.weights())
    }
}

crate::deprecated::aliases!(descent::model);
