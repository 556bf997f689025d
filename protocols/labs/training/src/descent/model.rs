//! The model and its training: a linear regression that predicts the price of an apartment from eight features, by gradient
//! descent.
//!
//! All numbers are fixed-point with the scale [`FIXED_POINT_SCALE`]. Sums therefore do not depend on the order of addition, and a model trained
//! by several workers can be compared bit for bit with one trained on a single machine.

use sim::prelude::*;

/// The number of weights in the model, which predicts the price of an apartment: one for the base price, and one for each
/// feature, such as a balcony.
pub const WEIGHT_COUNT: usize = 8;
/// The label of each weight, in order: the base price of an apartment, then the features that raise or lower its price.
pub const WEIGHT_NAMES: [&str; WEIGHT_COUNT] =
    ["base", "lift", "balcony", "noise", "garden", "view", "attic", "new"];
/// The weights that generate the training data, and that training should find: an apartment's base price, then what each feature
/// adds to it. They are prices in thousands of an unnamed currency (300 means 300,000), not fixed-point.
pub const GROUND_TRUTH_WEIGHTS: [i64; WEIGHT_COUNT] = [300, 45, 30, -25, 20, 12, -15, 6];
/// The factor by which the model's weights and the apartment prices that it predicts are multiplied to store them as integers, so
/// that sums are exact. Both are in thousands of an unnamed currency, so a price of 300,000 is stored as `300 *
/// FIXED_POINT_SCALE`.
pub const FIXED_POINT_SCALE: i64 = 1 << 16;
/// The magnitude to which weights are clamped, so that sums do not overflow when training diverges.
pub(super) const MAX_WEIGHT_MAGNITUDE: i64 = 1 << 40;

/// One fixed-point number per weight of the model. The type also holds a gradient, or a sample's unscaled features.
pub type Weights = [i64; WEIGHT_COUNT];

/// Returns one sample of the data from which the model learns to predict apartment prices, as (features, fixed-point price).
/// There is one feature per weight, such as having a balcony, and each is +1 or −1.
///
/// Any eight consecutive samples have mutually orthogonal features, so all weights converge at the same rate.
pub(super) fn training_sample(sample_index: u64) -> (Weights, i64) {
    let kind = usize::try_from(sample_index % 8).unwrap_or_default();
    let sign = |index: usize| if (index & kind).count_ones() % 2 == 1 { -1 } else { 1 };
    let features: Weights = std::array::from_fn(sign);
    let price: i64 = features.iter().zip(GROUND_TRUTH_WEIGHTS).map(|(feature, right)| feature * right).sum();
    // Noise of up to 7,500 in the price, in either direction.
    let noise = sample_index.wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 60;
    (features, (price * 2 + i64::try_from(noise).unwrap_or_default() * 2 - 15) * FIXED_POINT_SCALE / 2)
}

/// Returns the predicted price minus the actual `price`, for an apartment with these features. Both prices and the result are in
/// thousands, multiplied by [`FIXED_POINT_SCALE`].
fn prediction_error(weights: &Weights, features: &Weights, price: i64) -> i64 {
    weights.iter().zip(features).map(|(weight, feature)| weight * feature).sum::<i64>() - price
}

/// Returns the gradient of half the squared prediction error at `weights`, summed (not averaged) over the training
/// samples whose numbers are in `samples`.
pub fn gradient(weights: &Weights, samples: impl Iterator<Item = u64>) -> Weights {
    let mut sum = [0; WEIGHT_COUNT];
    for (features, price) in samples.map(training_sample) {
        let error = prediction_error(weights, &features, price);
        sum.iter_mut().zip(features).for_each(|(sum, feature)| *sum += error * feature);
    }
    sum
}

/// Returns the root mean square error of the apartment prices that `weights` predict for the first 64 samples, in thousands of an
/// unnamed currency. A loss of 5 means that a typical prediction is off by 5,000.
pub(super) fn loss(weights: &Weights) -> u64 {
    const SAMPLES_PER_LOSS_EVALUATION: u64 = 64;
    let samples = (0..SAMPLES_PER_LOSS_EVALUATION).map(training_sample);
    let errors = samples.map(|(features, price)| prediction_error(weights, &features, price) as f64);
    let squares = errors.map(|error| error / FIXED_POINT_SCALE as f64).map(|error| error * error);
    (squares.sum::<f64>() / SAMPLES_PER_LOSS_EVALUATION as f64).sqrt().round() as u64
}

/// A model's weights and training progress.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Model {
    /// How many training steps have updated the weights, which is also the number of the next step, counting from 0.
    pub step: u64,
    /// The weights after each of the latest training steps, oldest first. The last entry is the current weights. Up to
    /// `Settings::staleness` older entries are kept, because workers may compute gradients from weights that many steps old.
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

    /// Returns the root mean square error of the apartment prices that the model predicts, in thousands of an unnamed currency. A
    /// loss of 5 means that a typical prediction is off by 5,000.
    pub fn loss(&self) -> u64 {
        loss(self.weights())
    }
}
