//! Judges the histories that a search reaches with the checkers that judge a run.

use crate::verdict::live_checker::{LiveChecker, LiveVerdict};
use sim::ids::{EventId, OperationId};
use sim::lab::Lab;
use sim::lab::every_order::{HistoryChecker, Refusal};
use sim::lab::parameter::Parameters;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord};
use sim::trace::{HistoryStep, Trace};

/// The histories are tiny, unless the check starts late in a long run.
pub(super) const MAX_CHECKER_STEPS: u64 = 10_000_000;

/// Returns a checker of the `guarantees`, for histories that continue the one in `past`.
pub(super) fn checker(
    lab: &'static dyn Lab,
    parameters: Parameters,
    past: Trace,
    guarantees: Vec<&'static str>,
) -> HistoryChecker {
    let mut checked = LiveChecker::new(lab, &parameters).checked_guarantees().to_vec();
    checked.retain(|guarantee| guarantees.contains(&guarantee.name()));

    Box::new(move |events| {
        if checked.is_empty() {
            return Ok(None);
        }
        let mut trace = past.clone();
        events.iter().for_each(|operation| append(&mut trace, operation));

        let mut checker = LiveChecker::new(lab, &parameters);
        checker.feed_new_history_steps(&trace);
        checker.run_checkers_within_budget(MAX_CHECKER_STEPS);
        for &guarantee in &checked {
            match checker.verdict_on(guarantee, &trace, EventId(u64::MAX)) {
                LiveVerdict::Holds { .. } => {}
                LiveVerdict::Broken { .. } => return Ok(Some(guarantee.name())),
                LiveVerdict::NotDecided { .. } => {
                    let reason =
                        checker.undecided_reason(guarantee).unwrap_or_else(|| "it is too long".to_owned());
                    return Err(Refusal::new(format!(
                        "The clients' history cannot be judged in one of the orders: {reason}. Change the requests, or start \
                         earlier in the run."
                    )));
                }
            }
        }
        Ok(None)
    })
}

/// Adds the invocation or the completion of `operation` to the history.
fn append(trace: &mut Trace, operation: &OperationRecord) {
    let event = trace.history.last().map_or(EventId(0), |(event, _)| EventId(event.0 + 1));
    let operations = &mut trace.timeline.operations;
    let previous = operations.iter().rposition(|earlier| earlier.client == operation.client);

    if operation.outcome != OperationOutcome::Pending {
        let Some(pending) = previous.map(|index| &mut operations[index]) else { return };
        pending.outcome = operation.outcome;
        pending.output.clone_from(&operation.output);
        pending.answered_by = operation.answered_by;
        pending.completed_by = Some(event);
        trace.history.push((event, HistoryStep::Completed(pending.id)));
        return;
    }

    // After an unknown outcome, a client goes on as a new process.
    let id = OperationId(operations.len() as u64);
    let process = match previous.map(|index| &operations[index]) {
        Some(earlier) if earlier.outcome != OperationOutcome::Unknown => earlier.process,
        _ => operations.iter().map(|earlier| earlier.process + 1).max().unwrap_or(0),
    };
    operations.push(OperationRecord { id, process, invoked_by: event, ..operation.clone() });
    trace.history.push((event, HistoryStep::Invoked(id)));
}
