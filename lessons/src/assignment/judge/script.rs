//! Judges one run of a named test's script.

use super::test_result::{TestFailure, TestOutcome};
use super::unmet;
use crate::assignment::format::scenarios::Requirement;
use run::Playback;
use sim::lab::InvariantMode;
use sim::trace::Violation;

/// Whether an invariant has already failed the run, so that the rest need not be played.
pub(crate) fn has_failed(playback: &Playback) -> bool {
    violated_invariant(playback).is_some()
}

/// Judges a run that has reached its end or has failed. A violation takes precedence over an unmet requirement.
pub(crate) fn judge(playback: &Playback, requirements: &[Requirement]) -> TestOutcome {
    let run = playback.run();
    if let Some((id, violation)) = violated_invariant(playback) {
        TestOutcome::Failed(TestFailure::violation(run, id, &violation.sentence, violation.at))
    } else if let Some((status, violation)) = playback.first_violated_guarantee() {
        TestOutcome::Failed(TestFailure::violation(run, status.guarantee, &violation.sentence, violation.at))
    } else if let Some(reason) = playback.stop_reason() {
        TestOutcome::Undecided(format!("the run with seed {} did not finish: {reason}", run.seed))
    } else {
        unmet::check(requirements, playback)
    }
}

/// The first violation of an invariant that fails the run, with that invariant's ID.
fn violated_invariant(playback: &Playback) -> Option<(&'static str, &Violation)> {
    playback.trace().violations.iter().find_map(|violation| {
        let invariant = playback.lab().invariants().get(violation.invariant)?;
        let counts = invariant.mode == InvariantMode::Always
            && playback.violation_counts_as_failure(invariant.name, violation.event);
        counts.then_some((invariant.name, violation))
    })
}
