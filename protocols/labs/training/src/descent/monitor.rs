//! Checks the invariants incrementally during a run.

use super::message::format_step_count;
use super::model::loss;
use super::reference::ReferenceTrainer;
use super::{Actor, DistributedTraining, Fact, Invariant, Model, ServerResponse, Settings, Weights};
use sim::kit::monitor::keep_highest_keys;
use sim::prelude::*;

/// The number of recent training steps for which the monitor remembers which worker used which samples. The limit bounds its
/// memory.
const MAX_TRACKED_STEPS: usize = 16;

/// One attempt at a training step. A step is attempted again if a new set of workers (generation) restarts from before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct StepAttempt {
    generation: u32,
    step: u64,
}

/// A training step as the subject of a violation or a rule. The field must have the same name as in the facts.
#[derive(Serialize)]
pub(super) struct StepNumber {
    pub step: u64,
}

/// A set of training samples from one batch. Bit i stands for the batch's sample i.
type SampleBitSet = u64;

/// Checks the lab's invariants during a run: checkpoints hold the right weights and survive crashes, and no two workers use the
/// same sample in a training step.
#[derive(Clone, Debug)]
pub struct Monitor {
    settings: Settings,
    /// Plain gradient descent on one machine, which gives the weights that each checkpoint is compared with.
    single_machine_reference: ReferenceTrainer,
    /// A single-machine trainer that imitates the workers' stale gradients, or `None` if the `staleness` setting is 0. It applies
    /// each gradient `staleness` steps after computing it. The monitor checks that each checkpoint has this trainer's weights.
    delayed_gradient_reference: Option<ReferenceTrainer>,
    /// The number of training steps in the checkpoint that the server last saved or restarted from.
    newest_checkpoint_step: u64,
    /// Which samples each worker used in each recent attempt at a training step.
    used_samples_by_attempt: SortedMap<StepAttempt, SortedMap<ActorId, SampleBitSet>>,
    /// The highest step that any client has been told is saved.
    max_acknowledged_step: u64,
    /// The first client that was told that `max_acknowledged_step` is saved.
    acknowledged_client: Option<ActorId>,
    /// The highest training step that any worker has finished since the set of workers last changed. If the next set
    /// starts below it, steps are redone.
    max_finished_step: u64,
}

impl sim::Monitor<DistributedTraining> for Monitor {
    fn new(settings: &Settings, _: &Parameters) -> Self {
        let staleness = settings.staleness;
        Self {
            settings: settings.clone(),
            single_machine_reference: ReferenceTrainer::new(0),
            delayed_gradient_reference: (staleness > 0).then(|| ReferenceTrainer::new(staleness)),
            newest_checkpoint_step: 0,
            used_samples_by_attempt: SortedMap::new(),
            max_acknowledged_step: 0,
            acknowledged_client: None,
            max_finished_step: 0,
        }
    }

    fn on_fact(&mut self, _: Time, id: ActorId, fact: &Fact, _: Option<&Actor>, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::ServerStarts { step } => {
                self.newest_checkpoint_step = *step;
                self.check_acknowledged_steps_saved(report);
            }
            Fact::Begins { step, .. } => {
                report.goal_reached_if(self.max_finished_step > *step, Invariant::StepsRepeatedAfterFailure);
                self.max_finished_step = *step;
            }
            Fact::Learns { step, .. } => self.max_finished_step = self.max_finished_step.max(*step),
            Fact::Computes { step, generation, share, .. } => {
                let attempt = StepAttempt { generation: *generation, step: *step };
                self.check_workers_share_no_samples(id, attempt, *share, report);
            }
            Fact::Saves { model } => self.check_checkpoint_weights(model, report),
            Fact::ResponseReceived { step, answer, .. } => {
                if *step > self.max_acknowledged_step {
                    (self.max_acknowledged_step, self.acknowledged_client) = (*step, Some(id));
                }
                // The reply may have been in flight while the server restarted.
                self.check_acknowledged_steps_saved(report);
                let is_rejection = **answer == ServerResponse::TooManyPendingSteps.detail();
                report.goal_reached_if(is_rejection, Invariant::RequestRejected);
            }
            _ => {}
        }
    }
}

impl Monitor {
    /// Records the samples that `worker` used in one attempt at a training step, and reports a violation if another worker used
    /// any of them.
    fn check_workers_share_no_samples(
        &mut self,
        worker: ActorId,
        attempt: StepAttempt,
        samples: SampleBitSet,
        report: &mut MonitorReport,
    ) {
        report.goal_reached_if(samples == 0, Invariant::WorkerWithoutSamples);
        let shares = self.used_samples_by_attempt.entry(attempt).or_default();
        // A restarted worker may compute the same share again.
        shares.insert(worker, samples);
        let overlap = shares.iter().find(|(other, theirs)| **other != worker && **theirs & samples != 0);
        if let Some((other, _)) = overlap {
            let sentence =
                format!("{worker} and {other} processed the same samples in step {}", attempt.step + 1);
            report.violation(Invariant::NoDuplicateSamples, sentence);
            report.concerns(&(worker, other, StepNumber { step: attempt.step }));
        }
        keep_highest_keys(&mut self.used_samples_by_attempt, MAX_TRACKED_STEPS);
    }

    fn check_acknowledged_steps_saved(&self, report: &mut MonitorReport) {
        let (told, saved) = (self.max_acknowledged_step, self.newest_checkpoint_step);
        report.violation_if(saved < told, Invariant::CheckpointDurability, || {
            let saved = format_step_count(saved);
            format!(
                "a client was told that step {told} was saved, but the server's checkpoint has only {saved}"
            )
        });
        let steps = [told, saved].map(|step| StepNumber { step });
        report.concerns(&(self.acknowledged_client, Settings::SERVER_NODE, steps));
    }

    fn check_checkpoint_weights(&mut self, model: &Model, report: &mut MonitorReport) {
        self.newest_checkpoint_step = model.step;
        let mut compare = |reference: &mut ReferenceTrainer, name, invariant: Invariant| {
            let expected = reference.weights_after(model.step, &self.settings);
            let describe = || describe_weight_mismatch(model, &expected, name);
            // The step is not named, because the weights may have diverged in any earlier step.
            report.violation_if(*model.weights() != expected, invariant, describe);
        };
        compare(&mut self.single_machine_reference, "a single machine", Invariant::SingleMachineEquivalence);
        if let Some(delayed) = &mut self.delayed_gradient_reference {
            compare(
                delayed,
                "a single machine with delayed gradients",
                Invariant::DelayedGradientEquivalence,
            );
        }
    }
}

/// Returns a sentence that compares the loss of `model` with that of `expected`, the weights that it should have.
/// `name` says where those were trained, such as “a single machine”.
fn describe_weight_mismatch(model: &Model, expected: &Weights, name: &str) -> String {
    let (steps, actual, expected) = (format_step_count(model.step), model.loss(), loss(expected));
    if actual == expected {
        return format!("after {steps}, the weights differ from those on {name}");
    }
    format!("after {steps}, the loss is {actual}, but it would be {expected} on {name}")
}
