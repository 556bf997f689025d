//! The entry point for checking a complete history against the weaker single-object guarantees: see [`ConsistencyCheck`].

use std::collections::VecDeque;

use super::appends::{
    AMBIGUOUS_APPEND_VISIBILITY_REASON, AppendSessionViolations, MAX_PRAM_SEARCH_OPERATIONS, PramOrderSearch,
    SESSION_GUARANTEES_CHECKABLE_ON_APPENDS, UNSUPPORTED_ON_APPENDS_REASON, has_appends,
};
use super::causal::is_causal_consistency_variant;
use super::incremental::{
    GuaranteeStatus, HistoryReplayer, IncrementalConsistencyChecker, REAL_TIME_GUARANTEES,
    SESSION_ORDER_GUARANTEES, incrementally_checkable_guarantees,
};
use super::normalize::{NormalizedHistory, normalize_history};
use super::proof::CounterexampleSearch;
use super::reorder::{ReorderedHistory, reorder_by_reads_from};
use super::sequential::{self, OrderSearchStatus, ResumableOrderSearch};
use super::{ConsistencyOptions, CounterexampleCandidates, ViolationProof};
use crate::explanation;
use crate::history::History;
use crate::names::{DataModelName, Guarantee};
use crate::proof::ExpectedReadTotals;

/// The guarantees weaker than linearizability that can be checked for `model`.
pub fn supported_guarantees(model: DataModelName) -> Vec<Guarantee> {
    if model.is_transactional() {
        return Vec::new();
    }
    let mut known = vec![Guarantee::Sequential];
    known.extend(incrementally_checkable_guarantees(model));
    known
}

/// The justification for a guarantee that holds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ConsistencyWitness {
    /// A legal total order as operation IDs, if the guarantee requires one.
    pub order: Option<Vec<u64>>,
    /// A sentence with measurements, such as how stale the reads were.
    pub figures: Option<String>,
}

/// The result for one guarantee.
#[derive(Clone, Debug, PartialEq)]
pub enum ConsistencyResult {
    /// The guarantee holds.
    Holds(ConsistencyWitness),
    /// The guarantee is violated. Contains the counterexample if one was requested and has been found.
    Broken(Option<ViolationProof>),
    /// The guarantee is undecided, for the given reason.
    Undecided(String),
}

/// A resumable check of one history against several guarantees.
///
/// ```
/// use check::consistency::{ConsistencyCheck, ConsistencyOptions, ConsistencyResult};
/// use check::names::{Guarantee, DataModelName};
/// use check::{History, Invocation, Outcome, Value};
/// use smallvec::SmallVec;
///
/// let mut history = History::new();
/// history.record_invocation(0, Invocation::write(1, 0, None, "milk"))?;
/// history.record_completion(1, 1, Outcome::Ok, SmallVec::new())?;
/// history.record_invocation(2, Invocation::read(2, 0, None))?;
/// history.record_completion(3, 2, Outcome::Ok, SmallVec::from([Value::Nil]))?;
/// let guarantees = [Guarantee::ReadYourWrites, Guarantee::MonotonicReads];
/// let mut checker = ConsistencyCheck::new(&history, DataModelName::Register, &guarantees, &ConsistencyOptions::default());
/// while !checker.advance(&history, 1000) {}
/// let ConsistencyResult::Broken(Some(proof)) = checker.result_for(Guarantee::ReadYourWrites) else { panic!() };
/// assert_eq!(proof.explain().headline, "c0 found no value after its own write of milk had been acknowledged.");
/// assert!(matches!(checker.result_for(Guarantee::MonotonicReads), ConsistencyResult::Holds(_)));
/// # Ok::<(), check::HistoryError>(())
/// ```
pub struct ConsistencyCheck {
    model: DataModelName,
    options: ConsistencyOptions,
    normalized_history: NormalizedHistory,
    real_time_order_replay: Option<GuaranteeCheckByReplay>,
    /// The reordered history and the check that runs on it, for the guarantees that ignore real time. It is `None` if no such
    /// guarantee needs checking, or if [`reorder_by_reads_from`] had nothing to report.
    reordered_history_replay: Option<(ReorderedHistory, GuaranteeCheckByReplay)>,
    sequential_search: Option<Box<dyn ResumableOrderSearch>>,
    /// The extra checks for what the incremental checkers cannot decide, such as a history with appends or a causal cycle.
    non_incremental_checks: NonIncrementalChecks,
    /// Violated guarantees that do not have a counterexample yet.
    violations_awaiting_counterexample: VecDeque<Guarantee>,
    counterexample_search: Option<CounterexampleSearch>,
    wants_counterexamples: bool,
    results_by_guarantee: Vec<(Guarantee, Option<ConsistencyResult>)>,
}

/// The checks for PRAM and the session guarantees on histories that the incremental checkers cannot decide: those with appends,
/// causal cycles or reads whose writer is ambiguous.
#[derive(Default)]
struct NonIncrementalChecks {
    /// The guarantees that cannot be checked incrementally because the history has appends.
    non_incremental_guarantees: Vec<Guarantee>,
    /// The result of checking the session guarantees on a history with appends. It is `None` until that check has run, and
    /// `Some(None)` if the check was inconclusive.
    append_session_check_result: Option<Option<AppendSessionViolations>>,
    pram_search: Option<PramOrderSearch>,
}

/// Checks a group of guarantees by feeding a complete history, event by event, to one incremental checker.
struct GuaranteeCheckByReplay {
    guarantees: Vec<Guarantee>,
    replayer: HistoryReplayer,
}

impl GuaranteeCheckByReplay {
    fn new(
        history: &History,
        model: DataModelName,
        guarantees: Vec<Guarantee>,
        options: &ConsistencyOptions,
    ) -> Self {
        let watch = IncrementalConsistencyChecker::new(model, &guarantees, options);
        Self { replayer: HistoryReplayer::new(watch, history), guarantees }
    }
}

impl ConsistencyCheck {
    /// Prepares to check a history whose operations are valid for `model`. Guarantees that do not apply to the model
    /// stay undecided.
    pub fn new(
        history: &History,
        model: DataModelName,
        requested: &[Guarantee],
        options: &ConsistencyOptions,
    ) -> Self {
        let normalized_history = normalize_history(history, model, options);
        let effective = normalized_history.history_if_changed.as_ref().unwrap_or(history);
        let mut live: Vec<Guarantee> = requested
            .iter()
            .copied()
            .filter(|one| incrementally_checkable_guarantees(model).contains(one))
            .collect();
        let mut reordered_history_replay = None;
        let mut fallback = NonIncrementalChecks::default();
        if has_appends(history, model) {
            let is_grown = |one: &mut Guarantee| {
                SESSION_ORDER_GUARANTEES.contains(one) || REAL_TIME_GUARANTEES.contains(one)
            };
            fallback.non_incremental_guarantees = live.extract_if(.., is_grown).collect();
            // A synthetic initial write would have to come first in every session's view.
            if fallback.non_incremental_guarantees.contains(&Guarantee::Pram)
                && options.synthetic_operations == 0
            {
                fallback.pram_search = Some(PramOrderSearch::new(history, options));
            }
        }
        if live.iter().any(|one| SESSION_ORDER_GUARANTEES.contains(one))
            && let Some(reordering) = reorder_by_reads_from(effective, model)
        {
            let without_time = live.extract_if(.., |one| SESSION_ORDER_GUARANTEES.contains(one)).collect();
            let mut watched = GuaranteeCheckByReplay::new(
                reordering.history_if_changed.as_ref().unwrap_or(effective),
                model,
                without_time,
                options,
            );
            watched.replayer.checker =
                watched.replayer.checker.with_precomputed_ambiguous_writers(&reordering.ambiguous_writers);
            if reordering.has_causal_cycle {
                watched.replayer.skip_remaining_events();
                if model.is_register_like() && watched.guarantees.contains(&Guarantee::Pram) {
                    fallback.pram_search = Some(PramOrderSearch::new(effective, options));
                }
            }
            reordered_history_replay = Some((reordering, watched));
        }
        let real_time_order_replay =
            (!live.is_empty()).then(|| GuaranteeCheckByReplay::new(effective, model, live, options));
        let is_known = |one: &Guarantee| supported_guarantees(model).contains(one);
        let unknown = |one: &Guarantee| {
            (!is_known(one))
                .then(|| ConsistencyResult::Undecided(format!("{one} does not apply to the {model} model")))
        };
        Self {
            model,
            options: options.clone(),
            real_time_order_replay,
            reordered_history_replay,
            sequential_search: None,
            non_incremental_checks: fallback,
            violations_awaiting_counterexample: VecDeque::new(),
            counterexample_search: None,
            wants_counterexamples: true,
            results_by_guarantee: requested.iter().map(|one| (*one, unknown(one))).collect(),
            normalized_history,
        }
    }

    /// Disables the search for counterexamples, for callers that need only verdicts.
    pub fn without_counterexamples(mut self) -> Self {
        self.wants_counterexamples = false;
        self
    }

    /// The result so far for one guarantee.
    pub fn result_for(&self, guarantee: Guarantee) -> ConsistencyResult {
        let found = self.results_by_guarantee.iter().find(|(one, _)| *one == guarantee);
        match found {
            Some((_, Some(finding))) => finding.clone(),
            Some((Guarantee::Sequential, None)) if self.sequential_search.is_some() => {
                ConsistencyResult::Undecided("the search for an order of the operations timed out; allow more time or use a shorter history".to_string())
            }
            Some((_, None)) => ConsistencyResult::Undecided("time ran out before this guarantee was checked; allow more time".to_string()),
            None => ConsistencyResult::Undecided("this guarantee was not requested".to_string()),
        }
    }

    /// Whether some read so far missed an acknowledged write.
    pub(crate) fn has_stale_read(&self) -> bool {
        let stalest = self
            .real_time_order_replay
            .as_ref()
            .and_then(|replay| replay.replayer.checker.stalest_read_per_metric());
        stalest.is_some_and(|(by_versions, _)| by_versions.versions > 0)
    }

    /// Runs for about `steps` steps. `history` must be the one passed to [`Self::new`]. Returns true when finished.
    pub fn advance(&mut self, history: &History, steps: u64) -> bool {
        let mut steps_left = steps.max(1);
        while steps_left > 0 {
            if self.has_unreplayed_events() {
                self.replay_history_into_checkers(history, &mut steps_left);
            } else if self.non_incremental_checks.append_session_check_result.is_none()
                && self
                    .non_incremental_checks
                    .non_incremental_guarantees
                    .iter()
                    .any(|one| SESSION_GUARANTEES_CHECKABLE_ON_APPENDS.contains(one))
            {
                steps_left = steps_left.saturating_sub(history.operations().len() as u64);
                self.non_incremental_checks.append_session_check_result =
                    Some(AppendSessionViolations::check_history(history));
            } else if self
                .results_by_guarantee
                .iter()
                .any(|(one, found)| self.is_result_ready_to_record(*one, found))
            {
                self.record_replay_results(history);
            } else if let Some(guarantee) = self.violations_awaiting_counterexample.front().copied() {
                self.advance_counterexample_search(history, guarantee, &mut steps_left);
            } else if let Some(pram) = self
                .non_incremental_checks
                .pram_search
                .as_mut()
                .filter(|pram| *pram.answer() == OrderSearchStatus::Running)
            {
                pram.work(&mut steps_left);
            } else if self.results_by_guarantee.iter().any(|(_, found)| found.is_none()) {
                self.advance_sequential_search(history, &mut steps_left);
            } else {
                return true;
            }
        }
        self.violations_awaiting_counterexample.is_empty()
            && self.results_by_guarantee.iter().all(|(_, found)| found.is_some())
    }

    fn normalized_or_original<'a>(&'a self, history: &'a History) -> &'a History {
        self.normalized_history.history_if_changed.as_ref().unwrap_or(history)
    }

    fn has_unreplayed_events(&self) -> bool {
        let fallback = self.reordered_history_replay.as_ref().map(|(_, watched)| watched);
        self.real_time_order_replay.iter().chain(fallback).any(|watched| !watched.replayer.is_finished())
    }

    fn replay_history_into_checkers(&mut self, history: &History, steps_left: &mut u64) {
        let Self { normalized_history, real_time_order_replay, reordered_history_replay, .. } = self;
        let effective = normalized_history.history_if_changed.as_ref().unwrap_or(history);
        if let Some(watched) = real_time_order_replay {
            watched.replayer.advance(effective, steps_left);
        }
        if let Some((reordering, watched)) = reordered_history_replay {
            watched.replayer.advance(reordering.history_if_changed.as_ref().unwrap_or(effective), steps_left);
        }
    }

    /// The status of `guarantee` once the incremental checkers have been fed the whole history. It does not cover sequential
    /// consistency, which has its own search.
    fn status_after_history_replay(&self, guarantee: Guarantee) -> GuaranteeStatus {
        if let Some(pram) = self.non_incremental_checks.pram_search.as_ref().filter(|pram| {
            let is_known = *pram.answer() != OrderSearchStatus::Unsupported
                || !self.non_incremental_checks.non_incremental_guarantees.is_empty();
            guarantee == Guarantee::Pram && is_known
        }) {
            return match pram.answer() {
                OrderSearchStatus::Holds(_) => GuaranteeStatus::Holds,
                OrderSearchStatus::Violated => GuaranteeStatus::Broken { at: u64::MAX },
                OrderSearchStatus::Unsupported => {
                    GuaranteeStatus::Undecided(UNSUPPORTED_ON_APPENDS_REASON.to_string())
                }
                OrderSearchStatus::Running | OrderSearchStatus::LimitExceeded => GuaranteeStatus::Undecided(
                    "the search for an order for each session timed out; use a shorter history".to_string(),
                ),
            };
        }
        if self.non_incremental_checks.non_incremental_guarantees.contains(&guarantee) {
            if !SESSION_GUARANTEES_CHECKABLE_ON_APPENDS.contains(&guarantee) {
                return GuaranteeStatus::Undecided(UNSUPPORTED_ON_APPENDS_REASON.to_string());
            }
            let visible =
                self.non_incremental_checks.append_session_check_result.as_ref().and_then(Option::as_ref);
            return match visible.map(|visible| visible.violations.iter().any(|(one, _)| *one == guarantee)) {
                Some(true) => GuaranteeStatus::Broken { at: u64::MAX },
                Some(false) => GuaranteeStatus::Holds,
                None => GuaranteeStatus::Undecided(AMBIGUOUS_APPEND_VISIBILITY_REASON.to_string()),
            };
        }
        if let Some((reordering, watched)) = &self.reordered_history_replay
            && watched.guarantees.contains(&guarantee)
        {
            return match reordering.has_causal_cycle {
                true if is_causal_consistency_variant(guarantee) => GuaranteeStatus::Broken { at: u64::MAX },
                true => GuaranteeStatus::Undecided(CAUSAL_CYCLE_REASON.to_string()),
                false => watched.replayer.checker.status_at(guarantee, u64::MAX),
            };
        }
        match &self.real_time_order_replay {
            Some(watched) => watched.replayer.checker.status_at(guarantee, u64::MAX),
            None => GuaranteeStatus::Undecided(
                "this guarantee is not checked for this kind of history".to_string(),
            ),
        }
    }

    /// Stores the verdicts once the incremental checkers have been fed the whole history, and queues the violated guarantees for
    /// a counterexample search. Guarantees that are waiting for an order search are skipped. If PRAM is undecided, starts an
    /// order search for it instead, where that is feasible.
    fn record_replay_results(&mut self, history: &History) {
        let mut found = Vec::new();
        let mut search = false;
        for (guarantee, _) in self
            .results_by_guarantee
            .iter()
            .filter(|(one, found)| self.is_result_ready_to_record(*one, found))
        {
            let finding = match self.status_after_history_replay(*guarantee) {
                GuaranteeStatus::Undecided(_)
                    if *guarantee == Guarantee::Pram && self.can_start_pram_search(history) =>
                {
                    search = true;
                    continue;
                }
                GuaranteeStatus::Holds => ConsistencyResult::Holds(ConsistencyWitness {
                    order: None,
                    figures: self.describe_staleness_or_convergence_time(*guarantee),
                }),
                GuaranteeStatus::Undecided(why) => ConsistencyResult::Undecided(why),
                GuaranteeStatus::Broken { .. }
                    if !self.non_incremental_checks.non_incremental_guarantees.contains(guarantee)
                        && self.could_violation_be_spurious(*guarantee) =>
                {
                    ConsistencyResult::Undecided(AMBIGUOUS_APPENDS_REASON.to_string())
                }
                GuaranteeStatus::Broken { .. } => ConsistencyResult::Broken(None),
            };
            found.push((*guarantee, finding));
        }
        if search {
            self.non_incremental_checks.pram_search =
                Some(PramOrderSearch::new(self.normalized_or_original(history), &self.options));
        }
        for (guarantee, finding) in found {
            if self.wants_counterexamples && matches!(finding, ConsistencyResult::Broken(_)) {
                self.violations_awaiting_counterexample.push_back(guarantee);
            }
            self.set_result(guarantee, finding);
        }
    }

    /// Whether PRAM can be checked by a search after the incremental checker left it undecided. That requires a short enough
    /// register history without appends, on which no such search has been started yet.
    fn can_start_pram_search(&self, history: &History) -> bool {
        let is_cell = self.model.is_register_like();
        let is_small = history.operations().len() <= MAX_PRAM_SEARCH_OPERATIONS;
        is_cell
            && is_small
            && self.non_incremental_checks.pram_search.is_none()
            && self.non_incremental_checks.non_incremental_guarantees.is_empty()
    }

    /// Whether `guarantee` still needs a result and can be given one now. `result` is what has been recorded for it so far. This
    /// is always false for sequential consistency, which has its own search, and false for PRAM while its search is running.
    fn is_result_ready_to_record(&self, guarantee: Guarantee, result: &Option<ConsistencyResult>) -> bool {
        let searched = || {
            self.non_incremental_checks
                .pram_search
                .as_ref()
                .is_some_and(|pram| *pram.answer() == OrderSearchStatus::Running)
        };
        let waits = guarantee == Guarantee::Sequential || (guarantee == Guarantee::Pram && searched());
        result.is_none() && !waits
    }

    /// Whether a violation of `guarantee` might be a false alarm. That can happen if the same value was appended to a key more
    /// than once, because [`normalize_history`] then has to guess which append each read saw.
    fn could_violation_be_spurious(&self, guarantee: Guarantee) -> bool {
        let counted = matches!(guarantee, Guarantee::CounterWithinBounds | Guarantee::BalanceConservation);
        self.normalized_history.has_guessed_append_visibility && !counted
    }

    fn set_result(&mut self, guarantee: Guarantee, finding: ConsistencyResult) {
        for (one, found) in &mut self.results_by_guarantee {
            if *one == guarantee {
                *found = Some(finding.clone());
            }
        }
    }

    /// A sentence that reports what was measured while checking `guarantee`: how stale the reads were, or how long they took to
    /// converge. Returns `None` if there is nothing to report.
    fn describe_staleness_or_convergence_time(&self, guarantee: Guarantee) -> Option<String> {
        let watch = &self.real_time_order_replay.as_ref()?.replayer.checker;
        match guarantee {
            Guarantee::BoundedStaleness => {
                let (versions, time) = watch.stalest_read_per_metric()?;
                Some(explanation::describe_staleness(
                    versions.versions,
                    time.time,
                    self.options.times.has_timestamps(),
                ))
            }
            Guarantee::Convergent => {
                let took = watch.longest_divergence_time().filter(|took| *took > 0)?;
                let time = explanation::format_duration(took, self.options.times.has_timestamps());
                Some(format!("Reads last disagreed {time} after the writes stopped."))
            }
            _ => None,
        }
    }

    fn advance_counterexample_search(
        &mut self,
        history: &History,
        guarantee: Guarantee,
        steps_left: &mut u64,
    ) {
        if self.counterexample_search.is_none() {
            self.counterexample_search = Some(self.start_counterexample_search(history, guarantee));
        }
        let Some(explain) = &mut self.counterexample_search else { return };
        if explain.advance_with_budget(steps_left) {
            let proof = explain.proof(history);
            self.set_result(guarantee, ConsistencyResult::Broken(Some(proof)));
            self.counterexample_search = None;
            self.violations_awaiting_counterexample.pop_front();
        }
    }

    fn start_counterexample_search(&self, history: &History, guarantee: Guarantee) -> CounterexampleSearch {
        let effective = self.normalized_or_original(history);
        let whole = |effective: &History| {
            let (all, figures) =
                (CounterexampleCandidates::ShrinkFromAllOperations, ExpectedReadTotals::default());
            CounterexampleSearch::new(
                guarantee,
                self.model,
                &self.options,
                effective,
                u64::MAX,
                &all,
                figures,
            )
        };
        if guarantee == Guarantee::Pram && self.non_incremental_checks.pram_search.is_some() {
            // Use the original history if it has appends, and otherwise the one without the synthetic initial writes.
            let effective = if self.non_incremental_checks.non_incremental_guarantees.is_empty() {
                effective
            } else {
                history
            };
            return whole(effective).with_pram_checked_by_search();
        }
        if self.non_incremental_checks.non_incremental_guarantees.contains(&guarantee) {
            let visible =
                self.non_incremental_checks.append_session_check_result.as_ref().and_then(Option::as_ref);
            let broken =
                visible.iter().flat_map(|visible| &visible.violations).find(|(one, _)| *one == guarantee);
            let suspects = broken
                .map_or(CounterexampleCandidates::ShrinkFromAllOperations, |(_, suspects)| suspects.clone());
            let figures = ExpectedReadTotals::default();
            return CounterexampleSearch::new(
                guarantee,
                self.model,
                &self.options,
                history,
                u64::MAX,
                &suspects,
                figures,
            );
        }
        if let Some((reordering, watched)) = &self.reordered_history_replay
            && watched.guarantees.contains(&guarantee)
        {
            let effective = reordering
                .history_if_changed
                .as_ref()
                .filter(|_| !reordering.has_causal_cycle)
                .unwrap_or(effective);
            let watched =
                watched.replayer.checker.start_counterexample_search(effective, guarantee, u64::MAX);
            return watched.unwrap_or_else(|| whole(effective)).ignoring_real_time();
        }
        let watched = self.real_time_order_replay.as_ref().and_then(|watched| {
            watched.replayer.checker.start_counterexample_search(effective, guarantee, u64::MAX)
        });
        watched.unwrap_or_else(|| whole(effective))
    }

    fn advance_sequential_search(&mut self, history: &History, steps_left: &mut u64) {
        if self.sequential_search.is_none() {
            let decider = sequential::choose_sequential_consistency_search(
                self.model,
                self.normalized_or_original(history),
                &self.options,
            );
            self.sequential_search = Some(decider);
        }
        let Some(decider) = &mut self.sequential_search else { return };
        decider.work(steps_left);
        let answer = decider.answer().clone();
        let finding = match answer {
            OrderSearchStatus::Running => return,
            OrderSearchStatus::Holds(op_indexes) => {
                let operations = self.normalized_or_original(history).operations();
                let order = op_indexes.iter().map(|op_index| operations[*op_index as usize].id).collect();
                ConsistencyResult::Holds(ConsistencyWitness { order: Some(order), figures: None })
            }
            OrderSearchStatus::Violated if self.could_violation_be_spurious(Guarantee::Sequential) => {
                // Search the original history, whose appends need no matching.
                self.normalized_history = NormalizedHistory { history_if_changed: None, has_guessed_append_visibility: false };
                self.sequential_search = Some(sequential::new_depth_first_order_search(self.model, history, &self.options));
                return;
            }
            OrderSearchStatus::Violated => {
                self.violations_awaiting_counterexample.extend(self.wants_counterexamples.then_some(Guarantee::Sequential));
                ConsistencyResult::Broken(None)
            }
            OrderSearchStatus::LimitExceeded => ConsistencyResult::Undecided(
                "the history has too many operations and processes for the search to fit in memory; use a shorter \
                 history or fewer keys".to_string(),
            ),
            OrderSearchStatus::Unsupported => ConsistencyResult::Undecided(
                "a process has two operations in flight at once, or continues after an operation with an unknown \
                 outcome, so its operations have no session order"
                    .to_string(),
            ),
        };
        self.set_result(Guarantee::Sequential, finding);
    }
}

const CAUSAL_CYCLE_REASON: &str = "some reads depend on writes that causally follow them; this cycle violates causal consistency, so the weaker \
     guarantees were not checked";

const AMBIGUOUS_APPENDS_REASON: &str = "the same value was appended more than once; one way of matching reads to those appends violates this \
     guarantee, but another might not";
