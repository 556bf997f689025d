//! Asks the checkers whether the history so far satisfies a consistency model.

use check::consistency::{ConsistencyCheck, ConsistencyOptions, ConsistencyResult};
use check::names::{DataModelName, Guarantee};
use check::{LinearizabilityMonitor, LinearizabilityVerdict, SingleValueModel, ViolationProof};
use sim::collections::ordered::SortedSet;
use sim::trace::HistoryStep;

use crate::Playback;
use crate::format::history;

/// A longer history is not judged again, because a figure is redrawn as the run plays.
const MAX_HISTORY_EVENTS: usize = 200;
const MAX_CHECKER_STEPS: u64 = 50_000;

/// Operations are given by their IDs.
pub(super) enum Verdict {
    /// The model holds. If it requires one order of the operations, this is such an order.
    Holds(Vec<u64>),
    /// These operations, in the order in which they ended, violate the model.
    Violated(Vec<u64>),
    Undecided,
}

impl Verdict {
    pub fn of(playback: &Playback, model: Guarantee) -> Self {
        let verdict = record(playback).and_then(|mut monitor| match model {
            Guarantee::Linearizable => Self::of_linearizability(&mut monitor),
            _ => Self::of_weaker_model(monitor.history(), model),
        });
        verdict.or_else(|| Self::of_live_check(playback, model)).unwrap_or(Self::Undecided)
    }

    /// The violation that the run's own checker has found, if any.
    fn of_live_check(playback: &Playback, model: Guarantee) -> Option<Self> {
        let status = playback.guarantee_statuses().iter().find(|status| status.guarantee == model.name())?;
        let ids = status.broken.as_ref()?.operations.iter();
        let ends =
            ids.filter_map(|id| Some((history::find_operation(playback.trace(), *id)?.completed_by?, id.0)));
        Some(Self::Violated(in_order_of_ending(ends)))
    }

    fn of_linearizability(monitor: &mut LinearizabilityMonitor) -> Option<Self> {
        monitor.advance_searches(MAX_CHECKER_STEPS);
        if monitor.verdict() == LinearizabilityVerdict::Holds {
            return monitor.linearization().map(Self::Holds);
        }

        let mut search = monitor.start_counterexample_search()?;
        search.advance(MAX_CHECKER_STEPS);
        Some(Self::violated_by(search.evidence()))
    }

    fn of_weaker_model(history: &check::History, model: Guarantee) -> Option<Self> {
        let mut checker =
            ConsistencyCheck::new(history, DataModelName::Kv, &[model], &ConsistencyOptions::default());
        checker.advance(history, MAX_CHECKER_STEPS);
        match checker.result_for(model) {
            ConsistencyResult::Holds(witness) => Some(Self::Holds(witness.order.unwrap_or_default())),
            ConsistencyResult::Broken(proof) => Some(Self::violated_by(proof.as_ref())),
            ConsistencyResult::Undecided(_) => None,
        }
    }

    fn violated_by(proof: Option<&ViolationProof>) -> Self {
        let operations = proof.into_iter().flat_map(ViolationProof::necessary_operations);
        let ends = operations.filter_map(|operation| Some((operation.completed?, operation.id)));
        Self::Violated(in_order_of_ending(ends))
    }
}

/// The IDs from pairs of an operation's end and its ID.
fn in_order_of_ending<End: Ord>(ends: impl Iterator<Item = (End, u64)>) -> Vec<u64> {
    SortedSet::from_iter(ends).into_iter().map(|(_, id)| id).collect()
}

pub(super) fn is_short_enough(playback: &Playback) -> bool {
    history::history_event_count(playback.trace(), playback.shown_event_count()) <= MAX_HISTORY_EVENTS
}

/// Gives a checker the history up to the moment shown. Returns `None` if it is too long, or is not that of a key-value store.
fn record(playback: &Playback) -> Option<LinearizabilityMonitor> {
    let trace = playback.trace();
    let length = history::history_event_count(trace, playback.shown_event_count());
    if length > MAX_HISTORY_EVENTS {
        return None;
    }

    let mut monitor = LinearizabilityMonitor::new(SingleValueModel::KeyValue);
    for (position, (_, step)) in (0..).zip(trace.history.iter().take(length)) {
        let (HistoryStep::Invoked(id) | HistoryStep::Completed(id)) = *step;
        let operation = history::find_operation(trace, id)?;
        if history::is_administrative(operation) {
            continue;
        }

        if let HistoryStep::Invoked(_) = step {
            let mut invocation = history::to_checker_invocation(operation);
            // A store that keeps siblings also lists the values that a write replaces.
            if matches!(operation.function, "put" | "delete") {
                invocation.input.truncate(usize::from(operation.function == "put"));
            }
            monitor.record_invocation(position, invocation).ok()?;
        } else {
            let outcome = history::to_checker_outcome(operation.outcome);
            let output = history::to_checker_values(&operation.output);
            monitor.record_completion(position, id.0, outcome, output).ok()?;
        }
    }
    Some(monitor)
}
