//! Checks a finished run against its requirements, and explains one that is not met.

use super::replay::guarantee_holds;
use super::scenarios::{Requirement, RequirementTest, with_unit};
use super::test_result::{FailureReason, TestFailure, TestOutcome};
use crate::condition::ConditionEventWindow;
use run::Playback;
use sim::names::NameKind;

/// Judges the run in `playback`, which has reached its end.
pub(super) fn check(requirements: &[Requirement], playback: &Playback) -> TestOutcome {
    let run = playback.run();
        let mut statuses = playback.guarantee_statuses().iter();
        let mut undecided =
            statuses.find(|it| it.counts_toward_run_failure() && it.holds.is_none()).map(|it| it.guarantee);
        for Requirement { text, test } in requirements {
            let measured = match test {
                RequirementTest::Condition(it) if it.holds(playback, ConditionEventWindow::default()) => {
                    continue;
                }
                RequirementTest::Condition(condition) => condition.describe_measurements(playback),
                RequirementTest::Limit(limit) => {
                    let (measure, value) = playback.measure_values()[limit.index];
                    if limit.excess(value) <= 0.0 {
                        continue;
                    }
                    let name = run.lab().names().alias_or_id(NameKind::Measure, measure.id);
                    let amount = with_unit(&((value * 100.0).round() / 100.0), measure.unit);
                    Some(format!(
                        "{name} is {}",
                        if value.is_finite() { amount.as_str() } else { "undefined" }
                    ))
                }
                RequirementTest::Guarantee(id) => match guarantee_holds(playback, id) {
                    Ok(Some(true)) => continue,
                    Ok(Some(false)) => None,
                    Ok(None) => {
                        undecided = Some(*id);
                        continue;
                    }
                    Err(reason) => Some(reason),
                },
            };
            let reason = FailureReason::Requirement { text: text.clone(), measured };
            return TestOutcome::Failed(TestFailure::new(reason, run, run.end));
        }
        undecided.map_or(TestOutcome::Passed, |id| {
            let title = run::guarantees::describe_guarantee(run.lab(), id).title;
            TestOutcome::Undecided(format!(
                "the checker could not tell whether “{title}” holds with seed {}",
                run.seed
            ))
        })
}
