//! Checks the invariants incrementally during a run.

use super::message::format_step_count;
use super::model::loss;
use super::reference::ReferenceTrainer;
use super::{Actor, DistributedTraining, Fact, Invariant, Model, ServerResponse, Settings};
use sim::kit::monitor::keep_highest_keys;
use sim::prelude::*;

/// The number of recent steps whose sample assignments are remembered.
const MAX_TRACKED_TRAINING_STEPS: usize = 16;

#[derive(Clone, Debug)]
pub struct Monitor {
    settings: Settings,
    /// The single-machine reference, advanced as far as the latest checkpoint.
    single_machine_reference: ReferenceTrainer,
    /// A second reference that applies delayed gradients, if the run has stale gradients.
    stale_reference_trainer: Option<ReferenceTrainer>,
    /// The steps in the server's newest checkpoint.
    newest_checkpoint_step: u64,
    /// The samples that each worker used, as a bit mask, by generation and step.
    sample_masks_by_step: SortedMap<(u32, u64), SortedMap<ActorId, u64>>,
    /// The highest step that any client has been told is saved.
    max_acknowledged_step: u64,
    /// The highest step that any worker has finished in this generation.
    max_finished_step: u64,
}

impl sim::Monitor<DistributedTraining> for Monitor {
    fn new(settings: &Settings, _: &Parameters) -> Self {
        Self {
            settings: settings.clone(),
            single_machine_reference: ReferenceTrainer::new(0),
            stale_reference_trainer: (settings.staleness > 0)
                .then(|| ReferenceTrainer::new(settings.staleness)),
            newest_checkpoint_step: 0,
            sample_masks_by_step: SortedMap::new(),
            max_acknowledged_step: 0,
            max_finished_step: 0,
        }
    }

    fn on_fact(
        &mut self,
        _: Time,
        actor: ActorId,
        fact: &Fact,
        _: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::Opens { step } => {
                self.newest_checkpoint_step = *step;
                self.check_acked_steps_saved(report);
            }
            Fact::Begins { step, .. } => {
                report.goal_reached_if(self.max_finished_step > *step, Invariant::RedoneStepsObserved);
                self.max_finished_step = *step;
            }
            Fact::Learns { step, .. } => self.max_finished_step = self.max_finished_step.max(*step),
            Fact::Computes { step, generation, share: sample_mask, .. } => {
                self.check_samples_disjoint(actor, (*generation, *step), *sample_mask, report);
            }
            Fact::Saves { model } => self.check_checkpoint(model, report),
            Fact::Answered { step, answer, .. } => {
                self.max_acknowledged_step = self.max_acknowledged_step.max(*step);
                // The reply may have been in flight while the server restarted.
                self.check_acked_steps_saved(report);
                report.goal_reached_if(
                    **answer == ServerResponse::TooManyPendingSteps.stable_trace_text(),
                    Invariant::TrainRejectionObserved,
                );
            }
            _ => {}
        }
    }
}

impl Monitor {
    fn check_samples_disjoint(
        &mut self,
        worker: ActorId,
        step: (u32, u64),
        sample_mask: u64,
        report: &mut MonitorReport,
    ) {
        report.goal_reached_if(sample_mask == 0, Invariant::EmptyBatchShareObserved);
        let shares = self.sample_masks_by_step.entry(step).or_default();
        // A restarted worker may compute the same share again.
        shares.insert(worker, sample_mask);
        let twice = shares.iter().find(|(other, theirs)| **other != worker && **theirs & sample_mask != 0);
        if let Some((other, _)) = twice {
            let sentence = format!("{worker} and {other} processed the same samples in step {}", step.1 + 1);
            report.violation(Invariant::SampleProcessedOncePerStep, sentence);
        }
        keep_highest_keys(&mut self.sample_masks_by_step, MAX_TRACKED_TRAINING_STEPS);
    }

    fn check_acked_steps_saved(&self, report: &mut MonitorReport) {
        let (told, saved) = (self.max_acknowledged_step, self.newest_checkpoint_step);
        report.violation_if(saved < told, Invariant::CheckpointSurvivesCrash, || {
            format!(
                "a client was told that step {told} was saved, but the server's checkpoint has only {}",
                format_step_count(saved)
            )
        });
    }

    fn check_checkpoint(&mut self, model: &Model, report: &mut MonitorReport) {
        self.newest_checkpoint_step = model.step;
        if let Some(sentence) =
            describe_divergence(model, &mut self.single_machine_reference, "a single machine", &self.settings)
        {
            report.violation(Invariant::WeightsMatchSingleMachine, sentence);
        }
        if let Some(delayed) = &mut self.stale_reference_trainer
            && let Some(sentence) =
                describe_divergence(model, delayed, "a single machine with delayed gradients", &self.settings)
        {
            report.violation(Invariant::WeightsMatchDelayedSgd, sentence);
        }
    }
}

/// Describes how a model differs from the reference after the same number of steps, if it does.
fn describe_divergence(
    model: &Model,
    reference: &mut ReferenceTrainer,
    name: &str,
    settings: &Settings,
) -> Option<String> {
    let expected = reference.weights_after(model.step, settings);
    if *model.weights() == expected {
        return None;
    }
    let (step, actual, expected) = (model.step, model.loss(), loss(&expected));
    Some(if actual == expected {
        format!("after {}, the weights differ from those on {name}", format_step_count(step))
    } else {
        format!(
            "after {}, the loss is {actual}, but it would be {expected} on {name}",
            format_step_count(step)
        )
    })
}
