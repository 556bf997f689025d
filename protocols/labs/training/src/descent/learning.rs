//! The update rule of gradient descent: which weights a gradient is computed from, and how it changes the model.

use super::model::{MAX_WEIGHT_MAGNITUDE, gradient};
use super::{Model, Settings, Weights};

impl Model {
    /// Returns the weights from which the gradient of training step `step` is computed: those of `settings.staleness`
    /// steps earlier. Returns `None` if the model has not reached them yet, or no longer keeps them.
    pub fn weights_for_step(&self, step: u64, settings: &Settings) -> Option<&Weights> {
        let back = self.step.checked_sub(step.saturating_sub(settings.staleness))?;
        let index = self.weights_of_recent_steps.len().checked_sub(usize::try_from(back).ok()? + 1)?;
        self.weights_of_recent_steps.get(index)
    }

    /// Applies one update: subtracts the learning rate times the mean gradient. The mean is always over the full batch size, so
    /// that a short final batch counts for less and cannot make the model overshoot.
    pub fn apply_gradient(&mut self, sum: &Weights, settings: &Settings) {
        let (divisor, rate) = (100 * i64::from(settings.batch), i64::from(settings.learning_rate));
        let mut weights = *self.weights();
        for (weight, sum) in weights.iter_mut().zip(sum) {
            let change = divide_and_round(sum * rate, divisor);
            *weight = (*weight - change).clamp(-MAX_WEIGHT_MAGNITUDE, MAX_WEIGHT_MAGNITUDE);
        }
        let recent = &mut self.weights_of_recent_steps;
        recent.push_back(weights);
        recent.drain(..recent.len().saturating_sub(settings.staleness as usize + 1));
        self.step += 1;
    }

    /// Trains the model for one step on the whole batch, as a single machine would. The gradient is computed from the weights of
    /// `settings.staleness` steps earlier.
    pub fn train_single_machine_step(&mut self, settings: &Settings) {
        let weights = *self.weights_for_step(self.step, settings).unwrap_or(self.weights());
        let sum = gradient(&weights, settings.sample_range_for_step(self.step));
        self.apply_gradient(&sum, settings);
    }
}

/// Returns `dividend / divisor`, rounded to the nearest integer, with halves rounded away from zero.
fn divide_and_round(dividend: i64, divisor: i64) -> i64 {
    (dividend + dividend.signum() * divisor / 2) / divisor
}

#[cfg(test)]
mod tests {
    use super::super::model::{FIXED_POINT_SCALE, GROUND_TRUTH_WEIGHTS};
    use super::*;
    use sim::Parameters;

    fn settings(set: &[&str]) -> Settings {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        set.iter().for_each(|set| parameters.assign(set).unwrap());
        Settings::read(&parameters)
    }

    #[test]
    fn prices_are_learned() {
        let settings = settings(&[]);
        let mut model = Model::default();
        let start = model.loss();
        (0..40).for_each(|_| model.train_single_machine_step(&settings));
        assert!(start > 300 && model.loss() < 8, "{start}, then {}", model.loss());
        for (weight, right) in model.weights().iter().zip(GROUND_TRUTH_WEIGHTS) {
            assert!(
                (weight - right * FIXED_POINT_SCALE).abs() < 3 * FIXED_POINT_SCALE,
                "{weight} for {right}"
            );
        }
    }

    #[test]
    fn stale_gradients_need_a_lower_learning_rate() {
        for (late, rate, learns) in
            [(0, 150, true), (1, 150, false), (1, 80, true), (3, 80, false), (3, 40, true)]
        {
            let settings = settings(&[
                &format!("staleness={late}"),
                &format!("learning_rate={rate}"),
                "batch=32",
                "samples=64",
            ]);
            let mut model = Model::default();
            (0..200).for_each(|_| model.train_single_machine_step(&settings));
            assert_eq!(model.loss() < 20, learns, "{late} steps late, {rate}: off by {}", model.loss());
        }
    }

    #[test]
    fn diverging_weights_do_not_overflow() {
        let settings = settings(&["learning_rate=400", "staleness=4", "batch=64"]);
        let mut model = Model::default();
        (0..500).for_each(|_| model.train_single_machine_step(&settings));
        assert!(model.loss() > 1_000_000);
    }
}
