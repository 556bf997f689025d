//! The model, and how it learns: the price of a flat from eight facts about it, by gradient descent.
//!
//! Numbers are whole, in parts of [`ONE`]: so a sum comes out the same in whatever order machines add it up, and a model that was
//! learned together can be held against one that was learned alone, bit by bit.

use super::settings::Settings;
use serde::Serialize;
use std::collections::VecDeque;

/// How many weights the model has: what a flat costs in any case, and what each fact adds or takes.
pub const WEIGHTS: usize = 8;
/// What each weight is for.
pub const NAMES: [&str; WEIGHTS] = ["base", "lift", "balcony", "noise", "garden", "view", "attic", "new"];
/// The prices that samples are made of, in thousands.
pub const RIGHT: [i64; WEIGHTS] = [300, 45, 30, -25, 20, 12, -15, 6];
/// 1, which is a thousand.
pub const ONE: i64 = 1 << 16;
/// Weights that explode stay below this: sums of them still fit.
pub(super) const MOST: i64 = 1 << 40;

pub type Weights = [i64; WEIGHTS];

/// A flat: for each fact +1 or −1, and its price. Facts come in eight combinations, of which each eight flats in a row have one
/// each: then no fact can be taken for another, and each weight is learned as quickly as the others.
pub(super) fn sample(number: u64) -> (Weights, i64) {
    let kind = usize::try_from(number % 8).unwrap_or_default();
    let mut facts = [1; WEIGHTS];
    for (place, fact) in facts.iter_mut().enumerate() {
        if (place & kind).count_ones() % 2 == 1 {
            *fact = -1;
        }
    }
    let price: i64 = facts.iter().zip(RIGHT).map(|(fact, right)| fact * right).sum();
    // What no fact explains: up to 8 thousand more or less.
    let luck = number.wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 60;
    (facts, (price * 2 + i64::try_from(luck).unwrap_or_default() * 2 - 15) * ONE / 2)
}

/// By how much the model is wrong about a flat.
fn error(weights: &Weights, facts: &Weights, price: i64) -> i64 {
    weights.iter().zip(facts).map(|(weight, fact)| weight * fact).sum::<i64>() - price
}

/// What these samples say: for each weight how much it is too large, added up.
pub fn gradient(weights: &Weights, samples: impl Iterator<Item = u64>) -> Weights {
    let mut sum = [0; WEIGHTS];
    for (facts, price) in samples.map(sample) {
        let error = error(weights, &facts, price);
        sum.iter_mut().zip(facts).for_each(|(sum, fact)| *sum += error * fact);
    }
    sum
}

/// By how much the model is off, as a rule, in thousands: the root of the mean square, over eight flats of each kind.
pub(super) fn off(weights: &Weights) -> u64 {
    const FLATS: u64 = 64;
    let squares = (0..FLATS).map(sample).map(|(facts, price)| {
        let error = error(weights, &facts, price) as f64 / ONE as f64;
        error * error
    });
    (squares.sum::<f64>() / FLATS as f64).sqrt().round() as u64
}

/// Rounded to the nearest.
fn divided(sum: i64, by: i64) -> i64 {
    (sum + sum.signum() * by / 2) / by
}

/// A model after some steps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Model {
    /// How many steps it has learned.
    pub step: u64,
    /// Its weights after the last steps, the newest last: as many as gradients may be late, and one.
    pub(super) past: VecDeque<Weights>,
}

impl Default for Model {
    fn default() -> Self {
        Self { step: 0, past: VecDeque::from([[0; WEIGHTS]]) }
    }
}

impl Model {
    pub fn weights(&self) -> &Weights {
        self.past.back().unwrap_or(&[0; WEIGHTS])
    }

    pub fn off(&self) -> u64 {
        off(self.weights())
    }

    /// The weights with which that step is worked out, which lack the updates of the last `staleness` steps; none where they
    /// are not known yet.
    pub fn for_step(&self, step: u64, settings: &Settings) -> Option<&Weights> {
        let back = self.step.checked_sub(step.saturating_sub(settings.staleness))?;
        let place = self.past.len().checked_sub(usize::try_from(back).ok()? + 1)?;
        self.past.get(place)
    }

    /// Takes a step: each weight goes down by how much it is too large on average, times the step size. Where the last step has fewer
    /// samples than the others, it counts for less: the average of two flats would lead too far.
    pub fn learn(&mut self, sum: &Weights, settings: &Settings) {
        let by = 100 * i64::from(settings.batch);
        let rate = i64::from(settings.rate);
        let mut weights = *self.weights();
        for (weight, sum) in weights.iter_mut().zip(sum) {
            *weight = (*weight - divided(sum * rate, by)).clamp(-MOST, MOST);
        }
        self.past.push_back(weights);
        while self.past.len() as u64 > settings.staleness + 1 {
            self.past.pop_front();
        }
        self.step += 1;
    }

    /// Takes a step over the whole batch, with a gradient that is as stale as the settings allow.
    pub fn learn_alone(&mut self, settings: &Settings) {
        let weights = *self.for_step(self.step, settings).unwrap_or(self.weights());
        let sum = gradient(&weights, settings.samples_of(self.step));
        self.learn(&sum, settings);
    }
}

#[cfg(test)]
mod tests {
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
        let start = model.off();
        (0..40).for_each(|_| model.learn_alone(&settings));
        assert!(start > 300 && model.off() < 8, "{start}, then {}", model.off());
        for (weight, right) in model.weights().iter().zip(RIGHT) {
            assert!((weight - right * ONE).abs() < 3 * ONE, "{weight} for {right}");
        }
    }

    #[test]
    fn late_gradients_need_small_steps() {
        for (late, rate, learns) in
            [(0, 150, true), (1, 150, false), (1, 80, true), (3, 80, false), (3, 40, true)]
        {
            let settings =
                settings(&[&format!("staleness={late}"), &format!("rate={rate}"), "batch=32", "samples=64"]);
            let mut model = Model::default();
            (0..200).for_each(|_| model.learn_alone(&settings));
            assert_eq!(model.off() < 20, learns, "{late} steps late, {rate}: off by {}", model.off());
        }
    }

    #[test]
    fn weights_that_explode_still_fit() {
        let settings = settings(&["rate=400", "staleness=4", "batch=64"]);
        let mut model = Model::default();
        (0..500).for_each(|_| model.learn_alone(&settings));
        assert!(model.off() > 1_000_000);
    }
}
