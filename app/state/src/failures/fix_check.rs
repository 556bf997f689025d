//! Replays a story's fix before it is offered side by side.
//!
//! A story shows only that its own failure goes away. The run may still fail in another way, or the change may merely withdraw the
//! guarantee, so that nothing checks it.

use actions::ComparisonVariation;
use run::Run;
use run::report::RunExecution;
use run::story::Harm;
use run::verdict::guarantee_status::GuaranteeOfferStatus;
use sim::{Span, Time};

use super::comparison::derive_compared_run;
use super::story::STORY_EVENTS_PER_FRAME;
use crate::State;

/// How far beyond the failure the fixed run is replayed. This covers the whole of a run of the default length.
const HORIZON: Span = Span::secs(30);
const CHECKER_STEPS_PER_FRAME: u64 = 20 * STORY_EVENTS_PER_FRAME;
/// After this many frames, the checkers' verdicts are taken as they are.
const MAX_CHECKER_FRAMES: u32 = 50;

#[derive(Clone, Debug, PartialEq)]
pub enum FixOutcome {
    Fixes,
    /// The changed run has the anomaly with this name.
    StillFails {
        anomaly: String,
        at: Time,
    },
    /// The lab does not offer the violated guarantee after the change.
    WithdrawsGuarantee,
    Undecided,
}

pub(super) struct FixCheck {
    run: Run,
    fix: ComparisonVariation,
    harm: Harm,
    progress: Progress,
}

enum Progress {
    Replaying { execution: Box<RunExecution>, checker_frames: u32 },
    Done(FixOutcome),
}

impl FixCheck {
    fn new(run: &Run, fix: ComparisonVariation, harm: &Harm) -> Self {
        let progress = match derive_compared_run(run, &fix) {
            Ok((fixed, _)) => {
                let mut execution = Box::new(RunExecution::new(&fixed));
                // An outage has no first moment to move, so only the moment of its story counts.
                execution.stop_at(if harm.guarantee().is_some() { harm.at + HORIZON } else { harm.at });
                Progress::Replaying { execution, checker_frames: 0 }
            }
            Err(_) => Progress::Done(FixOutcome::Undecided),
        };
        Self { run: run.clone(), fix, harm: harm.clone(), progress }
    }

    fn is_about(&self, run: &Run, fix: &ComparisonVariation) -> bool {
        self.fix == *fix && self.run == *run
    }

    /// Does one frame's work. Returns whether there was any.
    fn advance(&mut self) -> bool {
        let Progress::Replaying { execution, checker_frames } = &mut self.progress else { return false };
        if execution.poll_run_ended(2 * STORY_EVENTS_PER_FRAME) {
            *checker_frames += 1;
            if execution.poll_checkers_done(CHECKER_STEPS_PER_FRAME) || *checker_frames == MAX_CHECKER_FRAMES
            {
                self.progress = Progress::Done(judge(&self.harm, execution));
            }
        }
        true
    }
}

/// Compares the `fixed` run with the harm that it should prevent.
fn judge(original: &Harm, fixed: &RunExecution) -> FixOutcome {
    let is_unfixed = |harm: &Harm| {
        let is_failure = harm.guarantee().is_some() && harm.is_failure();
        is_failure || harm.guarantee() == original.guarantee()
    };
    if let Some(harm) = fixed.harm().filter(is_unfixed) {
        return FixOutcome::StillFails { anomaly: harm.name, at: harm.at };
    }

    let statuses = fixed.guarantee_statuses();
    match statuses.iter().find(|status| Some(status.guarantee) == original.guarantee()) {
        Some(status) if original.is_failure() && matches!(status.promised, GuaranteeOfferStatus::No(_)) => {
            FixOutcome::WithdrawsGuarantee
        }
        Some(status) if status.is_offered() && status.holds.is_none() => FixOutcome::Undecided,
        _ if fixed.stop_reason().is_some() => FixOutcome::Undecided,
        _ => FixOutcome::Fixes,
    }
}

impl State {
    /// What the story's fix does to the open run, once that is known.
    pub fn fix_outcome(&self) -> Option<&FixOutcome> {
        let fix = self.fix_variation()?;
        let check = self.alternative_runs.fix_check.as_ref()?;
        match &check.progress {
            Progress::Done(outcome) if check.is_about(self.playback.run(), &fix) => Some(outcome),
            _ => None,
        }
    }

    /// Does one frame's work on the fix of the open run's story. Returns whether another frame is needed.
    pub(super) fn continue_fix_check(&mut self) -> bool {
        let Some((story, fix)) = self.story().zip(self.fix_variation()) else { return false };
        let run = self.playback.run();
        if !self.alternative_runs.fix_check.as_ref().is_some_and(|check| check.is_about(run, &fix)) {
            self.alternative_runs.fix_check = Some(FixCheck::new(run, fix, story.harm()));
        }
        self.alternative_runs.fix_check.as_mut().is_some_and(FixCheck::advance)
    }
}
