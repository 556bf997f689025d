//! The workflow code and its replay. The code is an ordinary function that is rerun from the start each time. Completed
//! activities return their recorded results, and the first new call suspends the code until a worker has run that activity
//! (Burckhardt and others 2021, section 6.2).
//!
//! The code must therefore make the same calls in the same order every time (section 3.5). Anything non-deterministic, such as
//! the model's answer, is an activity, so that its result is recorded.

use super::{Activity, ActivityResult, RecordedActivity};
use serde::Serialize;
use std::slice::Iter;

/// What the workflow code did when it was rerun against its recorded history: it called a new activity, ran to completion, or
/// made a call that differs from the history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
pub enum ReplayOutcome {
    /// The code called an activity that has not run yet.
    #[display("calls “{it}” next")]
    Do(Activity),
    #[display("has run to completion")]
    Completed,
    /// The workflow code called the activity `asks` where its history has the activity `recorded`. Replay stops, because the
    /// remaining recorded results belong to a different sequence of calls.
    #[display("calls “{asks}” where its history has “{recorded}”")]
    Stop { recorded: Activity, asks: Activity },
}

/// An iterator over a workflow's history of completed activities. While the workflow code is replayed, each call takes its result
/// from the next entry.
struct ReplayCursor<'a>(Iter<'a, RecordedActivity>);

impl ReplayCursor<'_> {
    fn replay_activity(&mut self, called: Activity) -> Result<ActivityResult, ReplayOutcome> {
        match self.0.next() {
            None => Err(ReplayOutcome::Do(called)),
            Some((recorded, answer)) if *recorded == called => Ok(*answer),
            Some((recorded, _)) => Err(ReplayOutcome::Stop { recorded: *recorded, asks: called }),
        }
    }
}

/// Replays this version of the workflow code against `recorded`, and returns what the code does next.
pub fn replay_workflow(recorded: &[RecordedActivity], code_version: u32, recipients: &[u8]) -> ReplayOutcome {
    let result = purchase_workflow(&mut ReplayCursor(recorded.iter()), code_version, recipients);
    result.err().unwrap_or(ReplayOutcome::Completed)
}

/// The workflow code for one order: asks an AI model whether the purchase can wait, sleeps if so, pays, and emails each
/// recipient. With an even `code_version`, the first email is sent before paying. Returns `Err` to stop the replay at the first
/// call that is not yet in the history or differs from it.
fn purchase_workflow(
    cursor: &mut ReplayCursor<'_>,
    code_version: u32,
    recipients: &[u8],
) -> Result<(), ReplayOutcome> {
    if cursor.replay_activity(Activity::AskAiModel)? == ActivityResult::BuyLater {
        cursor.replay_activity(Activity::Sleep)?;
    }
    let pays_first = code_version % 2 == 1;
    if pays_first {
        cursor.replay_activity(Activity::Pay)?;
    }
    for (index, recipient) in recipients.iter().enumerate() {
        cursor.replay_activity(Activity::Mail(*recipient))?;
        if index == 0 && !pays_first {
            cursor.replay_activity(Activity::Pay)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const BOTH: &[u8] = &[0, 1];

    /// Runs the workflow to completion and returns its recorded activities.
    fn run_to_completion(version: u32, answer: ActivityResult) -> Vec<RecordedActivity> {
        let mut recorded = Vec::new();
        while let ReplayOutcome::Do(call) = replay_workflow(&recorded, version, BOTH) {
            recorded
                .push((call, if call == Activity::AskAiModel { answer } else { ActivityResult::Succeeded }));
        }
        assert_eq!(replay_workflow(&recorded, version, BOTH), ReplayOutcome::Completed);
        recorded
    }

    #[test]
    fn replay_resumes_on_the_recorded_branch() {
        let calls =
            |steps: Vec<RecordedActivity>| steps.into_iter().map(|(call, _)| call).collect::<Vec<_>>();
        let now = [Activity::AskAiModel, Activity::Pay, Activity::Mail(0), Activity::Mail(1)];
        assert_eq!(calls(run_to_completion(1, ActivityResult::BuyNow)), now);
        assert_eq!(calls(run_to_completion(1, ActivityResult::BuyLater))[1], Activity::Sleep);
        assert_eq!(
            calls(run_to_completion(2, ActivityResult::BuyNow)),
            [Activity::AskAiModel, Activity::Mail(0), Activity::Pay, Activity::Mail(1)]
        );
    }

    #[test]
    fn a_different_version_or_call_order_is_a_mismatch() {
        let paid = &run_to_completion(1, ActivityResult::BuyNow)[..2];
        let stop = ReplayOutcome::Stop { recorded: Activity::Pay, asks: Activity::Mail(0) };
        assert_eq!(replay_workflow(paid, 2, BOTH), stop);
        let mailed = &run_to_completion(1, ActivityResult::BuyNow)[..3];
        assert!(matches!(replay_workflow(mailed, 1, &[1, 0]), ReplayOutcome::Stop { .. }));
    }
}
