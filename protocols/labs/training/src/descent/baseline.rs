//! The loss curve of a single machine, for a stretch of steps, at a cost that does not grow with the length of the run.

use super::{Model, Settings};
use std::ops::RangeInclusive;

/// The most training steps that [`single_machine_losses`] runs to reach the loss chart's first step when it has no checkpoint to
/// start from. The limit bounds the time that it takes to draw the chart in a long run.
const MAX_STEPS_BEFORE_CHART: u64 = 400;

/// Returns the loss that training on a single machine reaches at each of `steps`, as (step, loss) pairs. That machine never uses
/// stale gradients. Training resumes from `checkpoint`, which must equal its model at or before the first of `steps`.
///
/// Without a checkpoint, it starts from the initial weights and skips all but [`MAX_STEPS_BEFORE_CHART`] of the earlier steps.
/// Skipping changes the losses only at the lowest learning rates, where the model needs more steps to converge.
pub(super) fn single_machine_losses(
    steps: RangeInclusive<u64>,
    checkpoint: Option<&Model>,
    settings: &Settings,
) -> Vec<(u64, u64)> {
    let settings = Settings { staleness: 0, ..settings.clone() };
    let initial = || Model { step: steps.start().saturating_sub(MAX_STEPS_BEFORE_CHART), ..Model::default() };
    let mut model = checkpoint.cloned().unwrap_or_else(initial);
    let loss = |step| {
        (model.step..step).for_each(|_| model.train_single_machine_step(&settings));
        (step, model.loss())
    };
    steps.map(loss).collect()
}

#[cfg(test)]
mod tests {
    use super::super::model::loss;
    use super::super::reference::ReferenceTrainer;
    use super::*;
    use sim::Parameters;

    #[test]
    fn a_late_stretch_matches_a_computation_from_the_first_step() {
        for set in [
            "learning_rate=50",
            "learning_rate=3",
            "learning_rate=180",
            "batch=8",
            "samples=1000",
            "staleness=3",
        ] {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            parameters.assign(set).unwrap();
            let (settings, mut reference) = (Settings::read(&parameters), ReferenceTrainer::new(0));
            for (step, loss) in
                [0..=20, 1_500..=1_520].into_iter().flat_map(|it| single_machine_losses(it, None, &settings))
            {
                assert_eq!(loss, self::loss(&reference.weights_after(step, &settings)), "{set}, step {step}");
            }
        }
    }
}
