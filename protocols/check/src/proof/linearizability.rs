//! Finds a minimal counterexample to linearizability.
//!
//! If the zone checker found the violation, there are only a few suspects and this is immediate. If the general
//! search found it, each shrinking step is a search of its own.
//!
//! In a long register history with repeated values, explaining why a read of 22 is illegal would involve every write
//! of 22. So the first phase finds the shortest suffix that is not linearizable from any possible starting state. The
//! operations that completed before that suffix can then be left out.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{
    ExpectedReadTotals, Explains, OrderingConstraintReason, ProofCandidateOperations,
    ProofOrderingConstraint, ProofShrinker, ViolationProof,
};
use crate::history::{Operation, Outcome, events_sorted_by_position};
use crate::linearizable::search::{LinearizabilitySearch, LinearizabilitySearchStatus};
use crate::models::{CallsMadeLegal, Model};
use crate::names::Guarantee;

/// A counterexample with at most this many operations is accepted without retrying on a longer suffix of the history.
const MAX_PROOF_OPS_WITHOUT_RETRY: usize = 3;

/// A history with at most this many operations is shrunk directly. For a longer one, the search may first look for the shortest
/// suffix that is not linearizable.
const MAX_OPS_TO_SHRINK_DIRECTLY: usize = 32;

/// The total number of search steps that may be spent on shrinking one counterexample. Each step is charged with a weight that
/// grows with the number of candidate operations, up to a limit. A trial is abandoned once it has used an eighth of the remaining
/// budget, so that hard trials neither keep the user waiting nor starve the easy ones.
const SHRINK_STEP_BUDGET: u64 = 2_400_000;

/// The default and maximum memory limit, in bytes, of each linearizability check that is run while shrinking a counterexample.
const MAX_SHRINK_TRIAL_MEMORY_BYTES: u64 = 500_000_000;

/// A resumable search for a counterexample to linearizability.
#[derive(Clone, Debug)]
pub(crate) struct LinearizabilityProofSearch<M: Model> {
    violation_position: u64,
    key: Option<Arc<str>>,
    has_several_keys: bool,
    total_operation_count: u64,
    /// The operations suspected of causing the violation, plus those that could help make them legal, such as the writes of
    /// values that they read.
    candidate_operations: ProofCandidateOperations<M>,
    shrinker: ProofShrinker,
    /// The state of the search for the shortest non-linearizable suffix, or `None` if that search is not running.
    ///
    /// The tuple is `(violating_start, linearizable_start, step)`. The suffix from operation index `violating_start` is known to
    /// violate linearizability, and no violation was found in the one from `linearizable_start`. The next trial starts at most
    /// `step` operations before `linearizable_start`.
    shortest_violating_suffix_search: Option<(usize, usize, usize)>,
    running_trial: Option<(Box<LinearizabilitySearch<M>>, u64)>,
    /// The number of search steps that remain of [`SHRINK_STEP_BUDGET`].
    steps_left: u64,
    /// The memory limit, in bytes, of each linearizability check that is run while shrinking the counterexample.
    max_trial_memory_bytes: u64,
    /// The first counterexample found, kept in case the retry with a longer suffix of the history does not find a smaller one.
    fallback_proof: Option<ViolationProof>,
    has_retried_with_more_history: bool,
    final_proof: Option<ViolationProof>,
}

impl<M: Model> Explains for LinearizabilityProofSearch<M> {
    fn evidence(&self) -> Option<&ViolationProof> {
        self.final_proof.as_ref()
    }

    fn advance(&mut self, steps: u64) -> bool {
        let mut left = steps;
        while self.final_proof.is_none() && left > 0 {
            left -= 1;
            let Some((mut search, spent)) = self.running_trial.take() else {
                if let Some(since) = self.shortest_violating_suffix_search {
                    self.start_suffix_trial(since);
                    continue;
                }
                match self
                    .shrinker
                    .next_subset_to_try(|keep| self.candidate_operations.proof_operation_count(keep))
                {
                    None => self.finish_shrinking(),
                    Some(keep) => {
                        left = left.saturating_sub(self.candidate_operations.operations.len() as u64);
                        self.running_trial = Some((Box::new(self.build_trial_search(&keep)), 0));
                    }
                }
                continue;
            };
            let before = left;
            search.advance_with_budget(&mut left);
            let spent = spent
                + (before - left)
                    * (1 + self.candidate_operations.operations.len().min(MAX_OPS_TO_SHRINK_DIRECTLY * 4)
                        as u64
                        / 8);
            let broken = match search.status() {
                LinearizabilitySearchStatus::NotDecided
                    if spent < self.steps_left / 8 && !search.is_over_memory_limit() =>
                {
                    self.running_trial = Some((search, spent));
                    continue;
                }
                LinearizabilitySearchStatus::NotDecided => None,
                LinearizabilitySearchStatus::Holds => Some(false),
                LinearizabilitySearchStatus::Broken { .. } => Some(true),
            };
            self.steps_left = self.steps_left.saturating_sub(spent);
            match self.shortest_violating_suffix_search {
                Some(since) => self.record_suffix_trial_result(since, broken == Some(true)),
                None => self.shrinker.record_removal_trial_result(broken),
            }
        }
        self.final_proof.is_some()
    }
}

impl<M: Model> LinearizabilityProofSearch<M> {
    pub(crate) fn new(
        model: M,
        position: u64,
        key: Option<Arc<str>>,
        has_several_keys: bool,
        operations: Vec<Operation>,
        suspects: Option<Vec<u32>>,
    ) -> Self {
        let total_operation_count = operations.len() as u64;
        let mut keep = vec![suspects.is_none(); operations.len()];
        suspects.into_iter().flatten().for_each(|suspect| keep[suspect as usize] = true);
        let mut candidate_operations = ProofCandidateOperations::new(model, operations);
        // Also keep the possible writers of the values that the suspects observed. A failed write of such a value
        // becomes a suspect too, because it could take effect if it were forgotten.
        let helps = loop {
            let helps = candidate_operations.find_ops_justifying_kept_ops(&keep, true);
            let failed = |position: &usize| {
                helps[*position] && candidate_operations.operations[*position].outcome == Outcome::Failed
            };
            let failed: Vec<usize> = (0..keep.len()).filter(failed).collect();
            if failed.is_empty() {
                break helps;
            }
            failed.into_iter().for_each(|position| keep[position] = true);
        };
        let stays: Vec<bool> = keep.iter().zip(helps).map(|(keep, helps)| *keep || helps).collect();
        candidate_operations.retain(&stays);
        let keep = keep.into_iter().zip(stays).filter(|(_, stays)| *stays).map(|(keep, _)| keep).collect();
        let shrinker = ProofShrinker::new(keep, |position| candidate_operations.is_read_only(position));
        let length = candidate_operations.operations.len();
        let mut explain = Self {
            violation_position: position,
            key,
            has_several_keys,
            total_operation_count,
            candidate_operations,
            shrinker,
            shortest_violating_suffix_search: None,
            running_trial: None,
            steps_left: SHRINK_STEP_BUDGET,
            max_trial_memory_bytes: MAX_SHRINK_TRIAL_MEMORY_BYTES,
            fallback_proof: None,
            has_retried_with_more_history: false,
            final_proof: None,
        };
        if length > MAX_OPS_TO_SHRINK_DIRECTLY
            && explain.shrinker.is_operation_kept.iter().all(|keep| *keep)
            && explain.possible_states_before(length).is_some()
        {
            explain.shortest_violating_suffix_search = Some((0, length, 1));
        }
        explain
    }

    /// Sets the memory limit of each trial to `bytes`, capped at [`MAX_SHRINK_TRIAL_MEMORY_BYTES`]. A trial is a linearizability
    /// check of a subset of the operations.
    pub(crate) fn with_memory_limit(self, bytes: u64) -> Self {
        Self { max_trial_memory_bytes: bytes.min(MAX_SHRINK_TRIAL_MEMORY_BYTES), ..self }
    }

    /// Returns the states that the register could be in when the operation at `op_index` is invoked. Written values that no later
    /// operation observes are interchangeable, so only one of them is included. Returns `None` if the state after some earlier
    /// update depends on the state before it, as with an append.
    fn possible_states_before(&self, op_index: usize) -> Option<Vec<M::State>> {
        let ProofCandidateOperations { model, operations, calls_with_results, calls_without_results, .. } =
            &self.candidate_operations;
        let wanted: BTreeSet<u64> =
            calls_with_results.iter().skip(op_index).flatten().filter_map(|call| model.needs(call)).collect();
        let (mut states, mut seen) = (vec![model.initial()], BTreeSet::new());
        let began = (0..op_index).filter(|at| {
            !self.candidate_operations.is_read_only(*at) && operations[*at].outcome != Outcome::Failed
        });
        for call in began.filter_map(|at| calls_without_results[at].as_ref()) {
            let state = model.left_by(call)?;
            let token = match model.offers(call) {
                CallsMadeLegal::Token(token) if wanted.contains(&token) => Some(token),
                _ => None,
            };
            if seen.insert(token) {
                states.push(state);
            }
        }
        Some(states)
    }

    /// Restarts shrinking with only the operations from index `start_index` onwards.
    fn restrict_to_suffix(&mut self, start_index: usize) {
        let begun =
            self.candidate_operations.operations.get(start_index).map_or(u64::MAX, |first| first.invoked);
        self.candidate_operations.start_suffix_at(begun);
        let keep = (0..self.candidate_operations.operations.len()).map(|at| at >= start_index).collect();
        self.shrinker = ProofShrinker::new(keep, |at| self.candidate_operations.is_read_only(at));
    }

    /// Starts the next trial in the search for the shortest non-linearizable suffix of the history. The trial's suffix starts
    /// `step` operations before index `linearizable_start`, but no more than halfway back to `violating_start`. Once those two
    /// indexes are adjacent, the search is over and shrinking starts instead.
    fn start_suffix_trial(&mut self, (violating_start, linearizable_start, step): (usize, usize, usize)) {
        if linearizable_start - violating_start <= 1 {
            self.shortest_violating_suffix_search = None;
            self.restrict_to_suffix(violating_start);
            return;
        }
        let since = linearizable_start.saturating_sub(step).max((violating_start + linearizable_start) / 2);
        self.restrict_to_suffix(since);
        let keep = self.shrinker.is_operation_kept.clone();
        self.running_trial = Some((Box::new(self.build_trial_search(&keep)), 0));
    }

    /// Narrows the search for the shortest non-linearizable suffix after one suffix has been checked. The tuple is the current
    /// value of `shortest_violating_suffix_search`. The suffix's start index replaces `violating_start` if `is_violated`;
    /// otherwise it replaces `linearizable_start`, and `step` doubles.
    fn record_suffix_trial_result(
        &mut self,
        (violating_start, linearizable_start, step): (usize, usize, usize),
        is_violated: bool,
    ) {
        let since = linearizable_start.saturating_sub(step).max((violating_start + linearizable_start) / 2);
        self.shortest_violating_suffix_search = Some(if is_violated {
            (since, linearizable_start, step)
        } else {
            (violating_start, since, step * 2)
        });
    }

    /// Creates a linearizability check in which only the operations marked in `is_kept` keep their timing and results. The others
    /// may take effect at any time or never, and are omitted if they cannot help make a kept operation legal.
    fn build_trial_search(&self, is_kept: &[bool]) -> LinearizabilitySearch<M> {
        let ProofCandidateOperations { operations, calls_with_results, calls_without_results, .. } =
            &self.candidate_operations;
        let mut search = LinearizabilitySearch::new_offline(self.candidate_operations.model.clone())
            .with_memory_limit(self.max_trial_memory_bytes);
        if let Some(since) = self.candidate_operations.suffix_start_index() {
            search = search.with_initial_states(self.possible_states_before(since).unwrap_or_default());
        }
        let helps = self.candidate_operations.find_ops_justifying_kept_ops(is_kept, false);
        for at in (0..is_kept.len()).filter(|at| helps[*at]) {
            let forgotten = search.record_invocation(calls_without_results[at].clone());
            search.record_completion(forgotten, 0, Outcome::Unknown, None);
        }
        let kept: Vec<usize> = (0..is_kept.len()).filter(|at| is_kept[*at]).collect();
        let mut numbers = vec![0; kept.len()];
        for (at, number, completes) in events_sorted_by_position(kept.iter().map(|at| &operations[*at])) {
            let op_index = kept[number as usize];
            if completes {
                let outcome = operations[op_index].outcome;
                search.record_completion(
                    numbers[number as usize],
                    at,
                    outcome,
                    calls_with_results[op_index].clone(),
                );
            } else {
                numbers[number as usize] = search.record_invocation(calls_without_results[op_index].clone());
            }
        }
        search
    }

    /// Builds the counterexample from the operations that shrinking kept. If it is large and came from a suffix of the history,
    /// shrinking is retried once on a slightly longer suffix, and the smaller result is used.
    fn finish_shrinking(&mut self) {
        let proof = self.proof_from_kept_operations();
        let shorter =
            self.fallback_proof.take().filter(|first| first.operations.len() <= proof.operations.len());
        match self.candidate_operations.suffix_start_index() {
            Some(begun)
                if shorter.is_none()
                    && proof.operations.len() > MAX_PROOF_OPS_WITHOUT_RETRY
                    && !self.has_retried_with_more_history =>
            {
                self.has_retried_with_more_history = true;
                self.fallback_proof = Some(proof);
                self.restrict_to_suffix(begun.saturating_sub(MAX_OPS_TO_SHRINK_DIRECTLY / 2));
            }
            _ => self.final_proof = Some(shorter.unwrap_or(proof)),
        }
    }

    fn proof_from_kept_operations(&self) -> ViolationProof {
        let Self { candidate_operations, shrinker, .. } = self;
        let needed: Vec<usize> =
            (0..shrinker.is_operation_kept.len()).filter(|at| shrinker.is_operation_kept[*at]).collect();
        let sources = candidate_operations.writers_of_observed_values(&needed);
        let op_indexes: BTreeSet<usize> = needed.into_iter().chain(sources.iter().copied()).collect();
        let op_indexes: Vec<usize> = op_indexes.into_iter().collect();
        ViolationProof {
            guarantee: Guarantee::Linearizable,
            at: self.violation_position,
            key: self.key.clone(),
            several_keys: self.has_several_keys,
            operations: op_indexes.iter().map(|at| candidate_operations.operations[*at].clone()).collect(),
            sources: sources.iter().map(|at| candidate_operations.operations[*at].id).collect(),
            of: self.total_operation_count,
            minimal: shrinker.is_minimal,
            whys: self.ordering_constraints(&op_indexes),
            expected_aggregates: ExpectedReadTotals::default(),
            model: candidate_operations.model.known_as(),
        }
    }

    fn ordering_constraints(&self, op_indexes: &[usize]) -> Vec<ProofOrderingConstraint> {
        let mut whys = Vec::new();
        let of = |at: &usize| &self.candidate_operations.operations[*at];
        for later in op_indexes {
            let op = of(later);
            let before: Vec<&Operation> =
                op_indexes.iter().map(of).filter(|earlier| earlier.precedes_in_real_time(op)).collect();
            for earlier in &before {
                if !before.iter().any(|between| earlier.precedes_in_real_time(between)) {
                    whys.push(ProofOrderingConstraint {
                        earlier: Some(earlier.id),
                        later: op.id,
                        because: OrderingConstraintReason::RealTimeOrder,
                    });
                }
            }
            whys.extend(self.explain_source_of_observed_value(op_indexes, *later));
        }
        whys
    }

    /// Explains where the operation at index `reader` got its result. The explanation is that it observed a write among
    /// `op_indexes`, observed the initial value, observed a value that was never written, or failed. Returns `None` if the
    /// operation depends on no particular value, or if none of these applies.
    fn explain_source_of_observed_value(
        &self,
        op_indexes: &[usize],
        reader: usize,
    ) -> Option<ProofOrderingConstraint> {
        let ProofCandidateOperations { model, operations, calls_with_results, calls_without_results, .. } =
            &self.candidate_operations;
        let because = |because, earlier| {
            Some(ProofOrderingConstraint { earlier, later: operations[reader].id, because })
        };
        let Some(call) = &calls_with_results[reader] else {
            return because(OrderingConstraintReason::OperationFailed, None);
        };
        model.needs(call)?;
        if let Some(writer) =
            op_indexes.iter().find(|writer| self.candidate_operations.wrote_value_read_by(**writer, reader))
        {
            let replaced = if model.uses_up(call) {
                OrderingConstraintReason::CasReplacedValue
            } else {
                OrderingConstraintReason::ReadsFrom
            };
            return because(replaced, Some(operations[*writer].id));
        }
        if model.step(&model.initial(), call).is_some() {
            return because(OrderingConstraintReason::LaterOpReadInitialValue, None);
        }
        let feeds = |writer: usize| {
            let happened = writer != reader && operations[writer].outcome != Outcome::Failed;
            happened && calls_without_results[writer].as_ref().is_some_and(|writer| model.feeds(writer, call))
        };
        if (0..operations.len()).any(feeds) {
            None
        } else {
            because(OrderingConstraintReason::ValueNeverWritten, None)
        }
    }
}
