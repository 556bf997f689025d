//! Deferred checks for guarantees that are too expensive to check after every event.
//!
//! The whole history is examined when there is idle time. If that finds a violation, bisection over prefixes finds
//! the violating event.

use std::sync::Arc;

use crate::consistency::{self, ConsistencyOptions, ConsistencyResult};
use crate::explanation::ViolationExplanation;
use crate::history::{History, Operation};
use crate::isolation::{self, HistoryFormatAssumptions, Model as Level, ModelVerdict, RequestedModels};
use crate::linearizability_monitor::LinearizabilityVerdict;
use crate::names::{DataModelName, Guarantee};
use crate::txn;

/// A history with at most this many events is rechecked whenever it has grown. A longer one is rechecked only when the run is
/// idle or the history has doubled in length.
const MAX_EVENTS_FOR_EAGER_RECHECKING: usize = 100;
/// The maximum number of search steps for checking an isolation level on one prefix of the history.
const ISOLATION_STEP_BUDGET: u64 = 200_000_000;

/// An unfinished check of one guarantee on a prefix of the history, together with a copy of that prefix.
enum RunningPrefixCheck {
    /// Checks sequential consistency.
    SequentialConsistency(Box<consistency::ConsistencyCheck>, History),
    Isolation(Box<isolation::IsolationCheck>, Level, History),
}

/// The result of checking one guarantee on a prefix of the history.
enum PrefixCheckResult {
    Holds,
    Violated(Option<ViolationExplanation>),
    Undecided(String),
}

/// Checks a guarantee that is too expensive to check after every event, such as sequential consistency. It checks the whole
/// history from time to time, and bisects over prefixes to locate a violation.
pub(super) struct DeferredGuaranteeCheck {
    pub(super) guarantee: Guarantee,
    model: DataModelName,
    /// The number of events in the longest prefix of the history that is known to satisfy the guarantee.
    longest_satisfying_prefix_len: usize,
    /// The number of events in the shortest prefix of the history known to violate the guarantee, and the explanation of that
    /// violation, if there is one.
    shortest_violating_prefix: Option<(usize, Option<ViolationExplanation>)>,
    /// The number of events in the last prefix of the history whose check was inconclusive, and the reason.
    undecided_prefix: Option<(usize, String)>,
    running_prefix_check: Option<(usize, RunningPrefixCheck)>,
}

impl DeferredGuaranteeCheck {
    /// Creates a periodic check of `guarantee`, or returns `None` if that guarantee is not checked this way for `model`.
    /// Transactional models support isolation levels, and all other models support sequential consistency. A bank also supports
    /// serializability, with or without session order.
    pub(super) fn new(model: DataModelName, guarantee: Guarantee) -> Option<Self> {
        let is_known = match model {
            _ if model.is_transactional() => isolation_level_for(guarantee).is_some(),
            // Transfers and audits are transactions on one object, so serializability means one total order of them
            // all.
            DataModelName::Bank => matches!(
                guarantee,
                Guarantee::Sequential | Guarantee::StrongSessionSerializable | Guarantee::Serializable
            ),
            _ => guarantee == Guarantee::Sequential,
        };
        let (
            longest_satisfying_prefix_len,
            shortest_violating_prefix,
            undecided_prefix,
            running_prefix_check,
        ) = (0, None, None, None);
        is_known.then_some(Self {
            guarantee,
            model,
            longest_satisfying_prefix_len,
            shortest_violating_prefix,
            undecided_prefix,
            running_prefix_check,
        })
    }

    /// Runs the check for about `steps` steps. `event_positions` lists the positions of the history's events, and
    /// `is_history_unchanged` is true if no event was added since the last call. Returns the number of unused steps, which is
    /// zero if work remains.
    pub(super) fn advance(
        &mut self,
        history: &History,
        event_positions: &[u64],
        is_history_unchanged: bool,
        steps: u64,
    ) -> u64 {
        let mut left = steps;
        while left > 0 {
            let Some((events, mut running)) = self.running_prefix_check.take() else {
                let tried = self
                    .undecided_prefix
                    .as_ref()
                    .map_or(self.longest_satisfying_prefix_len, |(events, _)| {
                        self.longest_satisfying_prefix_len.max(*events)
                    });
                let next = match &self.shortest_violating_prefix {
                    Some((broken, _))
                        if broken - self.longest_satisfying_prefix_len <= 1
                            || tried > self.longest_satisfying_prefix_len =>
                    {
                        return left;
                    }
                    Some((broken, _)) => (self.longest_satisfying_prefix_len + broken) / 2,
                    None if tried == event_positions.len() => return left,
                    // Restarting means re-examining everything, so wait until the run is idle or the history has
                    // doubled.
                    None if !is_history_unchanged
                        && event_positions.len() > MAX_EVENTS_FOR_EAGER_RECHECKING
                        && tried * 2 >= event_positions.len() =>
                    {
                        return 0;
                    }
                    None => event_positions.len(),
                };
                match self.start_prefix_check(history, event_positions[next - 1]) {
                    Ok(running) => self.running_prefix_check = Some((next, running)),
                    Err(why) => self.undecided_prefix = Some((next, why)),
                }
                left -= 1;
                continue;
            };
            match running.advance(left) {
                None => {
                    self.running_prefix_check = Some((events, running));
                    return 0;
                }
                Some(PrefixCheckResult::Holds) => self.longest_satisfying_prefix_len = events,
                Some(PrefixCheckResult::Violated(story)) => {
                    self.shortest_violating_prefix = Some((events, story))
                }
                Some(PrefixCheckResult::Undecided(why)) => self.undecided_prefix = Some((events, why)),
            }
            left -= 1;
        }
        0
    }

    fn start_prefix_check(&self, history: &History, position: u64) -> Result<RunningPrefixCheck, String> {
        let mut then = history.as_of_position(position).with_rejected_txns_as_reads();
        if !self.guarantee.depends_on_session_order() {
            // If session order is irrelevant, give each operation its own process.
            let apart = |one: &Operation| Operation { process: one.id, ..one.clone() };
            let operations = then.operations().iter().map(apart).collect();
            then = History::from_operations(operations).map_err(|wrong| wrong.to_string())?;
        }
        if let Some(level) = isolation_level_for(self.guarantee).filter(|_| self.model.is_transactional()) {
            // The additional anomalies of repeatable read are only found when all levels are examined.
            let goal = if level == Level::RepeatableRead {
                RequestedModels::All
            } else {
                RequestedModels::One(level)
            };
            let transactions =
                Arc::new(txn::to_transaction_history(&then, self.model).map_err(|wrong| wrong.to_string())?);
            let examination = isolation::IsolationCheck::new(transactions, goal, ISOLATION_STEP_BUDGET);
            return Ok(RunningPrefixCheck::Isolation(Box::new(examination), level, then));
        }
        let asked = [Guarantee::Sequential];
        let examination =
            consistency::ConsistencyCheck::new(&then, self.model, &asked, &ConsistencyOptions::default());
        Ok(RunningPrefixCheck::SequentialConsistency(Box::new(examination), then))
    }

    /// Returns the verdict on the history up to and including the event at `position`. `event_positions` lists the positions of
    /// all events, in order.
    pub(super) fn verdict_at(&self, event_positions: &[u64], position: u64) -> LinearizabilityVerdict {
        let events = event_positions.partition_point(|other| *other <= position);
        match &self.shortest_violating_prefix {
            Some((broken, _)) if broken - self.longest_satisfying_prefix_len <= 1 && events >= *broken => {
                LinearizabilityVerdict::Broken { at: event_positions[broken - 1], key: None }
            }
            _ if events <= self.longest_satisfying_prefix_len => LinearizabilityVerdict::Holds,
            _ => LinearizabilityVerdict::NotDecided,
        }
    }

    /// Why the guarantee is undecided, if a check gave up on a prefix of the history that is not yet known to satisfy it.
    pub(super) fn undecided_reason(&self) -> Option<&str> {
        self.undecided_prefix
            .as_ref()
            .filter(|(events, _)| *events > self.longest_satisfying_prefix_len)
            .map(|(_, why)| &**why)
    }

    /// The explanation of the violation, if one was found.
    pub(super) fn violation_explanation(&self) -> Option<&ViolationExplanation> {
        self.shortest_violating_prefix.as_ref()?.1.as_ref()
    }
}

impl RunningPrefixCheck {
    /// Runs for about `steps` steps, and returns the result once there is one.
    fn advance(&mut self, steps: u64) -> Option<PrefixCheckResult> {
        match self {
            RunningPrefixCheck::SequentialConsistency(examination, history) => {
                let done = examination.advance(history, steps);
                done.then(|| match examination.result_for(Guarantee::Sequential) {
                    ConsistencyResult::Holds(_) => PrefixCheckResult::Holds,
                    ConsistencyResult::Broken(proof) => {
                        PrefixCheckResult::Violated(proof.map(|proof| proof.explain()))
                    }
                    ConsistencyResult::Undecided(why) => PrefixCheckResult::Undecided(why),
                })
            }
            RunningPrefixCheck::Isolation(examination, level, history) => {
                examination.advance(steps);
                Some(match examination.report()?.verdict_for(*level) {
                    ModelVerdict::Holds(_) => PrefixCheckResult::Holds,
                    ModelVerdict::Broken(finding) => {
                        let mut story = isolation::explain_finding(examination.history(), &finding);
                        for part in &mut story.proof {
                            let operation = &history.operations()[part.id as usize];
                            (part.id, part.lane) = (operation.id, operation.lane);
                            // The explanation refers to transactions by these names.
                            part.label =
                                format!("{} {}", part.name.as_deref().unwrap_or_default(), part.label);
                        }
                        PrefixCheckResult::Violated(Some(story))
                    }
                    ModelVerdict::Undecided(reason) => PrefixCheckResult::Undecided(reason.to_string()),
                })
            }
        }
    }
}

fn isolation_level_for(guarantee: Guarantee) -> Option<Level> {
    Level::from_guarantee_name(guarantee.name(), &HistoryFormatAssumptions::jepsen())
}
