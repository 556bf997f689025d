//! Finds minimal counterexamples to the weaker guarantees: see [`crate::proof`].
//!
//! In counters and banks every operation contributes to the result. Their counterexample is therefore just the
//! illegal reads, together with the expected totals.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::appends::PramOrderSearch;
use super::causal::is_causal_consistency_variant;
use super::incremental::{HistoryReplayer, IncrementalConsistencyChecker};
use super::reorder::reorder_by_reads_from;
use super::sequential::{self, OrderSearchStatus, ResumableOrderSearch};
use super::{ConsistencyOptions, CounterexampleCandidates, GuaranteeStatus};
use crate::history::{History, Operation, Outcome};
use crate::models::{Any, SingleValueModel};
use crate::names::{DataModelName, Guarantee};
use crate::proof::{ExpectedReadTotals, ProofCandidateOperations, ProofShrinker, ViolationProof};
use crate::value::Values;

/// The maximum number of steps to spend searching for a legal order of one candidate counterexample. After that, the candidate
/// counts as inconclusive.
const MAX_STEPS_PER_SHRINK_TRIAL: u64 = 100_000;

/// A running check of whether a subset of the operations still violates the guarantee.
enum ShrinkTrial {
    IncrementalCheck(Box<(HistoryReplayer, History)>),
    OrderSearch(Box<dyn ResumableOrderSearch>, u64),
}

/// A resumable search for a minimal counterexample.
pub struct CounterexampleSearch {
    guarantee: Guarantee,
    model: DataModelName,
    consistency_options: ConsistencyOptions,
    violation_position: u64,
    has_several_keys: bool,
    expected_aggregates: ExpectedReadTotals,
    candidate_operations: ProofCandidateOperations<Any>,
    shrinker: ProofShrinker,
    running_shrink_trial: Option<ShrinkTrial>,
    /// Whether each candidate subset of the operations is reordered before it is checked, so that every write is invoked before
    /// it is read. See [`super::reorder`].
    reorders_history_before_each_trial: bool,
    /// Whether candidate counterexamples are checked with [`PramOrderSearch`] instead of the incremental checker.
    uses_pram_order_search: bool,
    /// Whether the search has yet to confirm that the operations it started from violate the guarantee on their own. If they do
    /// not, it starts again from all operations.
    is_starting_subset_unconfirmed: bool,
    is_finished: bool,
}

impl CounterexampleSearch {
    /// Creates a search for a minimal counterexample to `guarantee`, starting from the operations in `suspects`. Only events up
    /// to `position`, the history position of the violation, are considered. Pass `u64::MAX` to consider the whole history.
    pub(super) fn new(
        guarantee: Guarantee,
        model: DataModelName,
        options: &ConsistencyOptions,
        history: &History,
        position: u64,
        suspects: &CounterexampleCandidates,
        expected_aggregates: ExpectedReadTotals,
    ) -> Self {
        let candidate_operations: Vec<Operation> =
            history.operations().iter().map_while(|one| one.as_of_position(position)).collect();
        let mut keep =
            vec![*suspects == CounterexampleCandidates::ShrinkFromAllOperations; candidate_operations.len()];
        if let CounterexampleCandidates::ShrinkFromOperations(op_indexes)
        | CounterexampleCandidates::ExactCounterexample(op_indexes) = suspects
        {
            for op_index in op_indexes {
                keep[*op_index as usize] = true;
            }
        }
        let keys: BTreeSet<Option<&Arc<str>>> =
            candidate_operations.iter().map(|one| one.key.as_ref()).collect();
        let has_several_keys = keys.len() > 1;
        let candidate_operations = ProofCandidateOperations::new(
            Any::from_name(model, None).unwrap_or(Any::Cell(SingleValueModel::KeyValue)),
            candidate_operations,
        );
        Self {
            guarantee,
            model,
            consistency_options: options.clone(),
            violation_position: position,
            has_several_keys,
            expected_aggregates,
            shrinker: ProofShrinker::new(keep, |position| candidate_operations.is_read_only(position)),
            candidate_operations,
            running_shrink_trial: None,
            reorders_history_before_each_trial: false,
            uses_pram_order_search: false,
            is_starting_subset_unconfirmed: matches!(
                suspects,
                CounterexampleCandidates::ShrinkFromOperations(_)
            ),
            is_finished: matches!(suspects, CounterexampleCandidates::ExactCounterexample(_)),
        }
    }

    /// Makes the search ignore real-time order: each candidate subset of the operations is reordered by reads-from before it is
    /// checked.
    pub(super) fn ignoring_real_time(self) -> Self {
        Self { reorders_history_before_each_trial: true, ..self }
    }

    /// Makes the search check candidate counterexamples with [`PramOrderSearch`] instead of the incremental checker.
    pub(super) fn with_pram_checked_by_search(self) -> Self {
        Self { uses_pram_order_search: true, ..self }
    }

    /// Runs for about `steps` steps. Returns true once the counterexample has been found.
    pub fn advance(&mut self, steps: u64) -> bool {
        let mut steps_left = steps.max(1);
        self.advance_with_budget(&mut steps_left)
    }

    pub(super) fn advance_with_budget(&mut self, steps_left: &mut u64) -> bool {
        while !self.is_finished && *steps_left > 0 {
            *steps_left = steps_left.saturating_sub(1);
            match self.running_shrink_trial.take() {
                None if self.is_starting_subset_unconfirmed => {
                    self.start_trial(&self.shrinker.is_operation_kept.clone(), steps_left)
                }
                None => {
                    match self.shrinker.next_subset_to_try(|keep| keep.iter().filter(|keep| **keep).count()) {
                        Some(keep) => self.start_trial(&keep, steps_left),
                        None => self.is_finished = true,
                    }
                }
                Some(mut trial) => match advance_shrink_trial(&mut trial, self.guarantee, steps_left) {
                    None => self.running_shrink_trial = Some(trial),
                    Some(is_violated) => self.record_trial_result(is_violated),
                },
            }
        }
        self.is_finished
    }

    /// Records whether the subset of operations that was just checked still violates the guarantee. `None` means that the check
    /// was inconclusive.
    fn record_trial_result(&mut self, is_violated: Option<bool>) {
        if !std::mem::take(&mut self.is_starting_subset_unconfirmed) {
            self.shrinker.record_removal_trial_result(is_violated);
        } else if is_violated != Some(true) {
            // The initial suspects are not enough, so start from all operations.
            let all = vec![true; self.candidate_operations.operations.len()];
            self.shrinker = ProofShrinker::new(all, |index| self.candidate_operations.is_read_only(index));
        }
    }

    /// Starts checking whether the operations marked in `is_operation_kept` still violate the guarantee on their own.
    fn start_trial(&mut self, is_operation_kept: &[bool], steps_left: &mut u64) {
        *steps_left = steps_left.saturating_sub(self.candidate_operations.operations.len() as u64 / 4);
        let Some((history, shift)) = self.build_trial_history(is_operation_kept) else {
            // The result is not a well-formed history, so the trial is inconclusive.
            self.record_trial_result(None);
            return;
        };
        let mut setting = self.consistency_options.clone();
        setting.times = setting.times.with_position_offset(shift);
        setting.synthetic_operations = 0;
        self.running_shrink_trial = Some(if self.guarantee == Guarantee::Sequential {
            ShrinkTrial::OrderSearch(
                sequential::choose_sequential_consistency_search(self.model, &history, &setting),
                0,
            )
        } else if self.uses_pram_order_search {
            ShrinkTrial::OrderSearch(Box::new(PramOrderSearch::new(&history, &setting)), 0)
        } else {
            let mut watch = IncrementalConsistencyChecker::new(self.model, &[self.guarantee], &setting);
            let mut history = history;
            if self.reorders_history_before_each_trial
                && let Some(timeless) = reorder_by_reads_from(&history, self.model)
            {
                if timeless.has_causal_cycle {
                    self.record_trial_result(is_causal_consistency_variant(self.guarantee).then_some(true));
                    return;
                }
                watch = watch.with_precomputed_ambiguous_writers(&timeless.ambiguous_writers);
                history = timeless.history_if_changed.unwrap_or(history);
            }
            ShrinkTrial::IncrementalCheck(Box::new((HistoryReplayer::new(watch, &history), history)))
        });
    }

    /// Builds a history from the operations marked in `is_operation_kept`, to test whether they still violate the guarantee.
    /// Operations that the kept ones may depend on, such as the writes that they read, go first with an unknown outcome. Returns
    /// the history and how far the kept operations' positions moved, or `None` if it is not well formed.
    fn build_trial_history(&self, is_operation_kept: &[bool]) -> Option<(History, u64)> {
        let pool = &self.candidate_operations.operations;
        let helps = self.candidate_operations.find_ops_justifying_kept_ops(is_operation_kept, false);
        let forgotten: Vec<usize> = (0..pool.len()).filter(|index| helps[*index]).collect();
        let shift = forgotten.len() as u64 * 2;
        let mut operations = Vec::new();
        for (number, index) in forgotten.into_iter().enumerate() {
            let mut operation = pool[index].clone();
            operation.process = u64::MAX - number as u64;
            operation.invoked = number as u64 * 2;
            operation.completed = Some(number as u64 * 2 + 1);
            operation.outcome = Outcome::Unknown;
            operation.output = Values::new();
            operations.push(operation);
        }
        for index in (0..pool.len()).filter(|index| is_operation_kept[*index]) {
            let mut operation = pool[index].clone();
            operation.invoked += shift;
            operation.completed = operation.completed.map(|completed| completed + shift);
            operations.push(operation);
        }
        Some((History::from_operations(operations).ok()?, shift))
    }

    /// The counterexample, with its operations taken from `original`. It may not be minimal until the search has
    /// finished.
    pub fn proof(&self, original: &History) -> ViolationProof {
        let pool = &self.candidate_operations.operations;
        let needed: Vec<usize> =
            (0..pool.len()).filter(|index| self.shrinker.is_operation_kept[*index]).collect();
        // For other objects, the explanation is clear without showing the writers.
        let is_cell = matches!(self.candidate_operations.model, Any::Cell(_));
        let sources = if is_cell {
            self.candidate_operations.writers_of_observed_values(&needed)
        } else {
            BTreeSet::new()
        };
        let members: BTreeSet<usize> = needed.into_iter().chain(sources.iter().copied()).collect();
        let until = if self.reorders_history_before_each_trial { u64::MAX } else { self.violation_position };
        let as_in_original = |index: &usize| {
            let original = original.get(pool[*index].id).and_then(|original| original.as_of_position(until));
            original.unwrap_or_else(|| pool[*index].clone())
        };
        ViolationProof {
            guarantee: self.guarantee,
            at: original.last_event_position().map_or(self.violation_position, |end| end.min(until)),
            key: None,
            several_keys: self.has_several_keys,
            operations: members.iter().map(as_in_original).collect(),
            sources: sources.iter().map(|index| pool[*index].id).collect(),
            of: pool.len() as u64,
            minimal: self.shrinker.is_minimal && self.is_finished,
            whys: Vec::new(),
            expected_aggregates: self.expected_aggregates,
            model: Some(self.model),
        }
    }
}

/// Continues checking whether a subset of the operations still violates `guarantee`. Returns `None` if the check has not
/// finished, `Some(Some(is_violated))` if it has a verdict, and `Some(None)` if it gave up.
fn advance_shrink_trial(
    trial: &mut ShrinkTrial,
    guarantee: Guarantee,
    steps_left: &mut u64,
) -> Option<Option<bool>> {
    match trial {
        ShrinkTrial::IncrementalCheck(trial) => {
            let (replay, history) = &mut **trial;
            let is_violated = |replay: &HistoryReplayer| {
                matches!(replay.checker.status_at(guarantee, u64::MAX), GuaranteeStatus::Broken { .. })
            };
            replay.advance(history, steps_left).then(|| Some(is_violated(replay)))
        }
        ShrinkTrial::OrderSearch(decider, spent) => {
            let before = *steps_left;
            decider.work(steps_left);
            *spent += before - *steps_left;
            match decider.answer() {
                OrderSearchStatus::Violated => Some(Some(true)),
                OrderSearchStatus::Holds(_) => Some(Some(false)),
                OrderSearchStatus::Unsupported | OrderSearchStatus::LimitExceeded => Some(None),
                OrderSearchStatus::Running if *spent > MAX_STEPS_PER_SHRINK_TRIAL => Some(None),
                OrderSearchStatus::Running => None,
            }
        }
    }
}
