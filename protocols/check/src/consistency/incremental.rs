//! Incremental checking of the weaker guarantees. Each event is reported once, and the status at every past position
//! stays available.

use std::collections::BTreeMap;
use std::sync::Arc;

use smallvec::SmallVec;

use super::causal::CausalChecker;
use super::convergence::{ConvergenceChecker, ConvergentDataType};
use super::grow_only_set::GrowOnlySetChecker;
use super::proof::CounterexampleSearch;
use super::reads_from::{
    CompletionFinding, OUT_OF_MEMORY_REASON, ReadSource, ReadsFromGraph, VectorClockEntryLimit,
};
use super::recency::{StaleReadChecker, Staleness};
use super::reorder::AmbiguousWriters;
use super::session_views::SessionViewChecker;
use super::sessions::SessionGuaranteeChecker;
use super::sums::{BalanceConservationChecker, CounterBoundsChecker};
use super::{
    AnomalyInterval, ConsistencyOptions, CounterexampleCandidates, EventTimestampsByPosition,
    FirstViolationByGuarantee, OpIndexes,
};
use crate::history::{History, Operation, events_sorted_by_position};
use crate::names::{DataModelName, Guarantee};
use crate::proof::ExpectedReadTotals;

/// The status of a guarantee.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GuaranteeStatus {
    /// The guarantee has held so far.
    Holds,
    /// The guarantee is violated.
    Broken {
        /// Position of the event at which the violation began.
        at: u64,
    },
    /// The guarantee cannot be decided, for the given reason.
    Undecided(String),
}

/// The incremental checkers for a register or key-value history, and the reads-from graph that the session-order checkers share.
#[derive(Clone, Debug)]
struct RegisterCheckers {
    /// Whether any requested guarantee needs the reads-from graph.
    needs_reads_from: bool,
    reads_from: ReadsFromGraph,
    session_checker: SessionGuaranteeChecker,
    causal_checker: Option<CausalChecker>,
    pram_or_causal_memory_checkers: Vec<SessionViewChecker>,
    stale_read_checker: Option<StaleReadChecker>,
}

#[derive(Clone, Debug)]
enum CheckersByDataType {
    Registers(Box<RegisterCheckers>),
    Set(Box<GrowOnlySetChecker>),
    Counter(BTreeMap<Option<Arc<str>>, CounterBoundsChecker>),
    /// The balance checkers for a bank history: one for each key, and an unused one that is cloned for each new key.
    BankCheckersByKey(BTreeMap<Option<Arc<str>>, BalanceConservationChecker>, BalanceConservationChecker),
    Unsupported,
}

/// Checks guarantees weaker than linearizability while a history grows. The caller must report every invocation and completion to
/// it, in order.
#[derive(Clone, Debug)]
pub struct IncrementalConsistencyChecker {
    data_type_checkers: CheckersByDataType,
    convergence_checker: Option<ConvergenceChecker>,
    model: DataModelName,
    options: ConsistencyOptions,
    violations: FirstViolationByGuarantee,
}

/// The guarantees that depend on session order and ignore real time.
pub(super) const SESSION_ORDER_GUARANTEES: [Guarantee; 8] = [
    Guarantee::Causal,
    Guarantee::WeakCausal,
    Guarantee::CausalConvergence,
    Guarantee::Pram,
    Guarantee::ReadYourWrites,
    Guarantee::MonotonicReads,
    Guarantee::MonotonicWrites,
    Guarantee::WritesFollowReads,
];
pub(super) const REAL_TIME_GUARANTEES: [Guarantee; 3] =
    [Guarantee::RegularRegister, Guarantee::BoundedStaleness, Guarantee::NoLostWrite];

/// The guarantees that an [`IncrementalConsistencyChecker`] can check for `model`.
pub(super) fn incrementally_checkable_guarantees(model: DataModelName) -> Vec<Guarantee> {
    let (sessions, recency) = (SESSION_ORDER_GUARANTEES.iter(), REAL_TIME_GUARANTEES.iter());
    match model {
        DataModelName::Register | DataModelName::CasRegister | DataModelName::Kv => {
            sessions.chain(&[Guarantee::Convergent]).chain(recency).copied().collect()
        }
        DataModelName::Set => {
            let own = [Guarantee::Convergent, Guarantee::NoLostWrite, Guarantee::NoLostOrStaleElement];
            sessions.chain(&own).copied().collect()
        }
        DataModelName::Counter => vec![Guarantee::CounterWithinBounds],
        DataModelName::Bank => vec![Guarantee::BalanceConservation],
        _ => Vec::new(),
    }
}

impl IncrementalConsistencyChecker {
    /// Creates a checker for an empty history. Requested guarantees that do not apply to the data model `model` stay undecided.
    pub fn new(model: DataModelName, requested: &[Guarantee], options: &ConsistencyOptions) -> Self {
        let has = |some: &[Guarantee]| requested.iter().any(|one| some.contains(one));
        let mut subject = None;
        let limit = VectorClockEntryLimit::from_memory_bytes(options.memory);
        let data_type_checkers = match model {
            DataModelName::Register | DataModelName::CasRegister | DataModelName::Kv => {
                subject = Some(ConvergentDataType::Registers);
                let of_views = [Guarantee::Pram, Guarantee::Causal];
                CheckersByDataType::Registers(Box::new(RegisterCheckers {
                    needs_reads_from: has(&SESSION_ORDER_GUARANTEES),
                    reads_from: ReadsFromGraph::new(limit),
                    session_checker: SessionGuaranteeChecker::default(),
                    causal_checker: has(&[Guarantee::WeakCausal, Guarantee::CausalConvergence])
                        .then(CausalChecker::default),
                    pram_or_causal_memory_checkers: of_views
                        .into_iter()
                        .filter(|one| has(&[*one]))
                        .map(|one| SessionViewChecker::new(one, limit))
                        .collect(),
                    stale_read_checker: has(&REAL_TIME_GUARANTEES)
                        .then(|| StaleReadChecker::new(options.bound)),
                }))
            }
            DataModelName::Set => {
                subject = Some(ConvergentDataType::Set);
                CheckersByDataType::Set(Box::new(GrowOnlySetChecker::new(limit)))
            }
            DataModelName::Counter => CheckersByDataType::Counter(BTreeMap::new()),
            DataModelName::Bank => CheckersByDataType::BankCheckersByKey(
                BTreeMap::new(),
                BalanceConservationChecker::new(options.accounts.as_ref()),
            ),
            _ => CheckersByDataType::Unsupported,
        };
        let wants_convergence = has(&[Guarantee::Convergent]);
        let convergence = subject.filter(|_| wants_convergence);
        Self {
            data_type_checkers,
            convergence_checker: convergence.map(|subject| ConvergenceChecker::new(subject, options.settle)),
            model,
            options: options.clone(),
            violations: FirstViolationByGuarantee::new(requested),
        }
    }

    /// Tells the checker in advance which values have more than one possible writer. Only a caller that has the complete history
    /// can know this.
    pub(super) fn with_precomputed_ambiguous_writers(mut self, ambiguities: &AmbiguousWriters) -> Self {
        match &mut self.data_type_checkers {
            CheckersByDataType::Registers(cells) => {
                cells.reads_from.set_ops_with_ambiguous_writer(ambiguities.ambiguous_op_indexes.clone())
            }
            CheckersByDataType::Set(elements) => {
                elements.set_repeatedly_added_elements(ambiguities.repeatedly_added_elements.clone())
            }
            CheckersByDataType::Counter(_)
            | CheckersByDataType::BankCheckersByKey(..)
            | CheckersByDataType::Unsupported => {}
        }
        self
    }

    /// Records that the event at `position`, the newest so far, happened at the time `nanos`. Does nothing unless
    /// [`ConsistencyOptions::times`] was created with [`from_timestamps`](super::EventTimestampsByPosition::from_timestamps).
    pub fn record_timestamp(&mut self, position: u64, nanos: u64) {
        self.options.times.push_timestamp(position, nanos);
    }

    /// Updates the checker for the invocation of the operation at this index of the history.
    pub fn on_invoke(&mut self, history: &History, op_index: u32) {
        match &mut self.data_type_checkers {
            CheckersByDataType::Registers(cells) => {
                if cells.needs_reads_from && cells.reads_from.uncheckable_position_and_reason().is_none() {
                    cells.reads_from.on_invoke(history, op_index);
                }
                if let Some(recency) = &mut cells.stale_read_checker {
                    recency.on_invoke(history, op_index);
                }
            }
            CheckersByDataType::Set(elements) => elements.on_invoke(history, op_index),
            CheckersByDataType::Counter(counters) => {
                let key = history.operations()[op_index as usize].key.clone();
                counters.entry(key).or_default().on_invoke(history, op_index);
            }
            CheckersByDataType::BankCheckersByKey(..) | CheckersByDataType::Unsupported => {}
        }
        if let Some(convergence) = &mut self.convergence_checker {
            convergence.on_invoke(history, op_index);
        }
    }

    /// Updates the checker for the completion of the operation at this index of the history.
    pub fn on_complete(&mut self, history: &History, op_index: u32) {
        let Self { data_type_checkers, convergence_checker, options, violations, .. } = self;
        let times = &options.times;
        match data_type_checkers {
            CheckersByDataType::Registers(cells) => cells.on_complete(history, op_index, times, violations),
            CheckersByDataType::Set(elements) => elements.on_complete(history, op_index, violations),
            CheckersByDataType::Counter(counters) => {
                let key = history.operations()[op_index as usize].key.clone();
                counters.entry(key).or_default().on_complete(history, op_index, violations);
            }
            CheckersByDataType::BankCheckersByKey(banks, first) => {
                let key = history.operations()[op_index as usize].key.clone();
                banks.entry(key).or_insert_with(|| first.clone()).on_complete(history, op_index, violations);
            }
            CheckersByDataType::Unsupported => {}
        }
        if let Some(convergence_checker) = convergence_checker {
            convergence_checker.on_complete(history, op_index, times);
        }
    }

    /// Estimates the steps needed to check the completion of `operation`, beyond the one step that every event costs.
    fn estimated_steps_to_check(&self, operation: &Operation) -> u64 {
        match &self.data_type_checkers {
            CheckersByDataType::Set(elements) => elements.estimated_steps_to_check(operation),
            CheckersByDataType::Registers(cells) => cells.reads_from.session_by_process.len() as u64 / 32,
            CheckersByDataType::Counter(_)
            | CheckersByDataType::BankCheckersByKey(..)
            | CheckersByDataType::Unsupported => 0,
        }
    }

    /// The status of a guarantee just after the event at `position`.
    pub fn status_at(&self, guarantee: Guarantee, position: u64) -> GuaranteeStatus {
        if let Some((at, _)) = self.violation_as_of(guarantee, position) {
            return GuaranteeStatus::Broken { at };
        }
        match self.undecided_reason(guarantee, position) {
            Some(why) => GuaranteeStatus::Undecided(why),
            None => GuaranteeStatus::Holds,
        }
    }

    /// Starts the search for a counterexample, if the guarantee was violated as of `position`. `history` must be the
    /// checked history or its prefix up to that position.
    pub fn start_counterexample_search(
        &self,
        history: &History,
        guarantee: Guarantee,
        position: u64,
    ) -> Option<CounterexampleSearch> {
        let (since, suspects) = self.violation_as_of(guarantee, position)?;
        // Later reads can undo these violations, so the counterexample must consider the whole prefix.
        let whole = matches!(guarantee, Guarantee::Convergent | Guarantee::NoLostWrite);
        let at = if whole { position } else { since };
        let mut figures = ExpectedReadTotals::default();
        if let CounterexampleCandidates::ExactCounterexample(op_indexes) = suspects
            && let Some(op_index) = op_indexes.last()
        {
            figures.counter_read_bounds = self.counter_read_bounds(*op_index);
            figures.bank_total = self.expected_bank_total(&history.operations()[*op_index as usize].key);
        }
        Some(CounterexampleSearch::new(guarantee, self.model, &self.options, history, at, suspects, figures))
    }

    /// Returns the two stalest reads so far: the one that missed the most versions, and the one that was out of date for the
    /// longest time. Returns `None` if staleness is not being measured.
    pub fn stalest_read_per_metric(&self) -> Option<(Staleness, Staleness)> {
        let CheckersByDataType::Registers(cells) = &self.data_type_checkers else { return None };
        let recency = cells.stale_read_checker.as_ref()?;
        Some((recency.stalest_read_by_versions, recency.stalest_read_by_time))
    }

    /// The longest time after the last write to a key at which reads of it still disagreed, in the units of
    /// [`ConsistencyOptions::times`]. Returns `None` if convergence is not being checked.
    pub(super) fn longest_divergence_time(&self) -> Option<u64> {
        self.convergence_checker.as_ref().map(|convergence| convergence.longest_time_to_converge)
    }

    /// The lowest and highest values that the counter read at `op_index` was allowed to return, if the checker recorded them.
    fn counter_read_bounds(&self, op_index: u32) -> Option<(i128, i128)> {
        let CheckersByDataType::Counter(counters) = &self.data_type_checkers else { return None };
        counters.values().find_map(|intervals| intervals.bounds_for_read(op_index))
    }

    /// The sum that the balances of the bank stored under `key` must add up to, if it is known.
    fn expected_bank_total(&self, key: &Option<Arc<str>>) -> Option<i128> {
        let CheckersByDataType::BankCheckersByKey(banks, _) = &self.data_type_checkers else {
            return None;
        };
        banks.get(key)?.expected_total()
    }

    /// The ranges of history positions in which `guarantee` was violated. Only convergence and no lost write have them, because
    /// their violations can end. For any other guarantee the result is empty.
    fn violation_intervals(&self, guarantee: Guarantee) -> &[AnomalyInterval] {
        match (guarantee, &self.data_type_checkers, &self.convergence_checker) {
            (Guarantee::Convergent, _, Some(convergence)) => &convergence.divergence_intervals,
            (Guarantee::NoLostWrite, CheckersByDataType::Registers(cells), _) => {
                cells.stale_read_checker.as_ref().map_or(&[], |recency| &recency.lost_write_intervals)
            }
            (Guarantee::NoLostWrite, CheckersByDataType::Set(elements), _) => {
                &elements.lost_element_intervals
            }
            _ => &[],
        }
    }

    /// If `guarantee` is violated as of history position `position`, returns the position at which that violation began and the
    /// operations from which to search for a counterexample.
    fn violation_as_of(
        &self,
        guarantee: Guarantee,
        position: u64,
    ) -> Option<(u64, &CounterexampleCandidates)> {
        let in_spans = matches!(guarantee, Guarantee::Convergent | Guarantee::NoLostWrite);
        if in_spans && self.violations.requested_guarantees.contains(&guarantee) {
            let span = self.violation_intervals(guarantee).iter().find(|span| span.contains(position))?;
            return Some((span.start_position, &span.suspect_operations));
        }
        self.violations.first_violation_of(guarantee).filter(|(at, _)| *at <= position)
    }

    /// The reason why a guarantee is undecided at `position`, if it is.
    fn undecided_reason(&self, guarantee: Guarantee, position: u64) -> Option<String> {
        if !self.violations.requested_guarantees.contains(&guarantee) {
            return Some("this guarantee is not checked for this kind of history".to_string());
        }
        if guarantee == Guarantee::Convergent {
            let compared = self
                .convergence_checker
                .as_ref()
                .map_or(&[][..], |convergence| &convergence.convergence_checkable_intervals);
            let never = !compared.iter().any(|span| span.contains(position));
            return never.then(|| {
                "no two processes read the same key after the writes stopped, so the history does not show \
                 whether they would agree"
                    .to_string()
            });
        }
        match &self.data_type_checkers {
            CheckersByDataType::Registers(cells) => cells.undecided_reason(guarantee, position),
            CheckersByDataType::Set(elements) => elements.undecided_reason(guarantee, position),
            CheckersByDataType::BankCheckersByKey(..) | CheckersByDataType::Counter(_) => None,
            CheckersByDataType::Unsupported => {
                Some("this guarantee does not apply to this kind of object".to_string())
            }
        }
    }
}

impl RegisterCheckers {
    fn on_complete(
        &mut self,
        history: &History,
        op_index: u32,
        times: &EventTimestampsByPosition,
        violations: &mut FirstViolationByGuarantee,
    ) {
        let operation = &history.operations()[op_index as usize];
        let at = operation.completed.unwrap_or(operation.invoked);
        if let Some(recency) = &mut self.stale_read_checker {
            recency.on_complete(history, op_index, times, violations);
        }
        if !self.needs_reads_from || self.reads_from.uncheckable_position_and_reason().is_some() {
            return;
        }
        match self.reads_from.on_complete(history, op_index) {
            Some(CompletionFinding::AccessedKey { session, operation: step }) => {
                if step.read_source == Some(ReadSource::NeverWritten) {
                    let mut found: OpIndexes = SmallVec::from([step.op_index]);
                    if SESSION_ORDER_GUARANTEES.iter().any(|one| violations.is_requested_and_unviolated(*one))
                    {
                        found.extend(self.reads_from.failed_writers_of_value(history, step.op_index));
                        record_all_session_violations(
                            violations,
                            at,
                            &CounterexampleCandidates::ShrinkFromOperations(found),
                        );
                    }
                }
                let reads_from = &self.reads_from;
                self.session_checker.check_operation(reads_from, session, step, at, violations);
                if let Some(causal) = &mut self.causal_checker {
                    causal.check_operation(reads_from, session, step, at, violations);
                }
                for views in &mut self.pram_or_causal_memory_checkers {
                    views.check_operation(reads_from, session, step, at, violations);
                }
            }
            Some(CompletionFinding::WriteFailedAfterBeingRead { op_index, observer_op_index }) => {
                record_all_session_violations(
                    violations,
                    at,
                    &CounterexampleCandidates::ShrinkFromOperations(SmallVec::from([
                        op_index,
                        observer_op_index,
                    ])),
                );
            }
            None => {}
        }
    }

    fn undecided_reason(&self, guarantee: Guarantee, position: u64) -> Option<String> {
        if REAL_TIME_GUARANTEES.contains(&guarantee) {
            let recency = self.stale_read_checker.as_ref()?;
            let by_then = |since: Option<u64>| since.is_some_and(|since| since <= position);
            return if by_then(recency.uncheckable_since_append_at) {
                Some(
                    "the appended values are not all distinct, so it is unclear which appends a read observed"
                        .to_string(),
                )
            } else if guarantee == Guarantee::NoLostWrite && by_then(recency.aborted_read_detected_at) {
                Some(
                    "a read returned a value that a failed write had also tried to write, so it is unclear which \
                     write the read observed"
                        .to_string(),
                )
            } else if guarantee == Guarantee::NoLostWrite
                && recency.missed_write_intervals.iter().any(|span| span.contains(position))
            {
                Some(
                    "the last read missed an acknowledged write; another read is needed to tell whether the write \
                     was lost or the replica was only lagging"
                        .to_string(),
                )
            } else {
                None
            };
        }
        if let Some((_, why)) =
            self.reads_from.uncheckable_position_and_reason().filter(|(since, _)| *since <= position)
        {
            return Some(why.clone());
        }
        let full = self
            .pram_or_causal_memory_checkers
            .iter()
            .find(|views| views.guarantee() == guarantee)
            .and_then(|views| views.limit_exceeded_at_position);
        if full.is_some_and(|since| since <= position) {
            return Some(OUT_OF_MEMORY_REASON.to_string());
        }
        self.reads_from.first_ambiguous_read_at().filter(|since| *since <= position).map(|_| {
            "some values were written more than once, so it is unclear which write a read observed; the other \
             reads show no violation, and unique values would allow a full check"
                .to_string()
        })
    }
}

/// Records a violation of every guarantee that depends on session order. This is the result of reading a value that was never
/// written, or whose write failed.
fn record_all_session_violations(
    violations: &mut FirstViolationByGuarantee,
    position: u64,
    suspects: &CounterexampleCandidates,
) {
    for guarantee in SESSION_ORDER_GUARANTEES {
        violations.record(guarantee, position, suspects.clone());
    }
}

/// Feeds the events of a complete history to an [`IncrementalConsistencyChecker`], a limited number at a time.
pub(super) struct HistoryReplayer {
    pub checker: IncrementalConsistencyChecker,
    events_to_replay: Vec<(u64, u32, bool)>,
    replayed_event_count: usize,
}

impl HistoryReplayer {
    pub(super) fn new(checker: IncrementalConsistencyChecker, history: &History) -> Self {
        Self {
            checker,
            events_to_replay: events_sorted_by_position(history.operations()),
            replayed_event_count: 0,
        }
    }

    /// Replays events until `steps_left` steps are used up. Returns true once all have been replayed.
    pub(super) fn advance(&mut self, history: &History, steps_left: &mut u64) -> bool {
        while *steps_left > 0
            && let Some((_, op_index, completes)) =
                self.events_to_replay.get(self.replayed_event_count).copied()
        {
            self.replayed_event_count += 1;
            *steps_left -= 1;
            if completes {
                self.checker.on_complete(history, op_index);
                *steps_left = steps_left.saturating_sub(
                    self.checker.estimated_steps_to_check(&history.operations()[op_index as usize]),
                );
            } else {
                self.checker.on_invoke(history, op_index);
            }
        }
        self.is_finished()
    }

    pub(super) fn is_finished(&self) -> bool {
        self.replayed_event_count == self.events_to_replay.len()
    }

    /// Discards the events, so that nothing is replayed.
    pub(super) fn skip_remaining_events(&mut self) {
        self.events_to_replay.clear();
    }
}
