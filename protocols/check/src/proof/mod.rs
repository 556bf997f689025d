//! Proofs: minimal counterexamples, that is, small sets of operations that demonstrate a violation.
//!
//! # Minimality
//! To *forget* an operation is to discard its timing, its session order and its result, so that it may have taken
//! effect at any time or never. The needed operations of a [`ViolationProof`] violate the guarantee even if all others are
//! forgotten, and forgetting any one of them removes the violation. Unlike deletion, forgetting keeps observed values
//! explainable: a read of milk is legal if the time of `write milk` is forgotten, but would be a violation on its own
//! if the write were deleted. Forgetting only relaxes constraints, so one pass over the operations finds a minimal
//! set. Two passes are made in different orders, and the smaller result is used.
//!
//! A failure is not forgotten, because readers take it for granted that a failed operation had no effect. It is part
//! of the proof only if no other operation could have written the observed value.
//!
//! The writers of the values that the needed operations observed are added as *sources*. Their timing is irrelevant,
//! but a reader will want to know where each value came from.
//!
//! `LinearizabilityProofSearch` finds counterexamples to linearizability, and [`crate::consistency`] finds those to weaker
//! guarantees. Both run in bounded steps. If a trial takes too long, its operation is kept and [`ViolationProof::minimal`] is
//! false.

mod linearizability;

use crate::sorting::SharedSort;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

pub(crate) use linearizability::LinearizabilityProofSearch;

use crate::history::{Operation, Outcome};
use crate::intern;
use crate::models::{CallsMadeLegal, Model, to_call_ignoring_outcome, to_call_unless_failed};
use crate::names::{DataModelName, Guarantee};

/// The reason for an ordering constraint in a proof, or for an operation being impossible.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OrderingConstraintReason {
    /// The earlier operation completed before the later one was invoked.
    RealTimeOrder,
    /// The later operation read the earlier one's write.
    ReadsFrom,
    /// The later operation is a compare-and-set that replaced the earlier one's write.
    CasReplacedValue,
    /// The operation read the object's initial value. There is no earlier operation.
    LaterOpReadInitialValue,
    /// The operation read a value that was never written. There is no earlier operation.
    ValueNeverWritten,
    /// The operation failed, so it had no effect. There is no earlier operation.
    OperationFailed,
}

/// One step in the explanation of a counterexample: why one operation must follow another, or a fact about a single operation,
/// such as that it read the initial value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProofOrderingConstraint {
    /// The ID of the operation that must come first, if any.
    pub earlier: Option<u64>,
    /// The ID of the operation that must come after `earlier`. If `earlier` is `None`, it is the only operation that the
    /// constraint concerns.
    pub later: u64,
    /// The reason for the constraint.
    pub because: OrderingConstraintReason,
}

/// A counterexample to a guarantee. [`ViolationProof::explain`] explains it in prose.
#[derive(Clone, Debug, PartialEq)]
pub struct ViolationProof {
    /// The violated guarantee.
    pub guarantee: Guarantee,
    /// The history position of the event at which the guarantee was violated. If only the history as a whole can be checked, it
    /// is the position of the last event.
    pub at: u64,
    /// The key with the violation, if keys are checked separately.
    pub key: Option<Arc<str>>,
    /// Whether the history has several keys, so that the explanation must name them.
    pub several_keys: bool,
    /// The operations that make up the counterexample, plus the writes listed in [`Self::sources`], in invocation order. Each has
    /// the outcome that it had at the time of the violation.
    pub operations: Vec<Operation>,
    /// The IDs of the writes in [`Self::operations`] that do not cause the violation, but are included to show where a value that
    /// was read came from.
    pub sources: Vec<u64>,
    /// The size of the history that the counterexample was taken from: the number of operations invoked up to the time of the
    /// violation (on this key, if keys are checked separately).
    pub of: u64,
    /// Whether the counterexample is known to be minimal: each of its operations, apart from the [`Self::sources`], was shown to
    /// be necessary. If false, some may be superfluous.
    pub minimal: bool,
    /// The ordering constraints between the operations, for guarantees that require a total order.
    pub whys: Vec<ProofOrderingConstraint>,
    /// For a counter or bank violation, the allowed range of the read or the expected total balance, which the explanation
    /// quotes.
    pub(crate) expected_aggregates: ExpectedReadTotals,
    /// The data model that the history was checked against, or `None` if it is not a built-in one.
    pub model: Option<DataModelName>,
}

/// The expected figures quoted when a violation is explained: the lowest and highest values that a counter read was allowed to
/// return, or the total that a bank's balances must add up to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ExpectedReadTotals {
    pub counter_read_bounds: Option<(i128, i128)>,
    pub bank_total: Option<i128>,
}

impl ViolationProof {
    /// Iterates over the operations that cause the violation, skipping the writes in [`Self::sources`], which only show where a
    /// value came from.
    pub fn necessary_operations(&self) -> impl Iterator<Item = &Operation> {
        self.operations.iter().filter(|operation| !self.sources.contains(&operation.id))
    }
}

/// A search for a counterexample ([`ViolationProof`]) that runs a bounded number of steps at a time.
pub trait Explains: Send {
    /// Runs for about `steps` steps. Returns true once the proof has been found.
    fn advance(&mut self, steps: u64) -> bool;

    /// The proof, once [`Self::advance`] has returned true.
    fn evidence(&self) -> Option<&ViolationProof>;
}

/// The maximum number of operation pairs that [`ProofCandidateOperations::find_ops_justifying_kept_ops`] compares, so that it
/// stays fast on a long history. Past this limit, it assumes that an operation helps to make a kept one legal, unless the model
/// says that it never helps any call.
const MAX_OPERATION_PAIRS_COMPARED: usize = 10_000_000;

/// The shrinker makes a second pass, in a different order, only if it started with at most this many operations.
const MAX_OPS_FOR_SECOND_PASS: usize = 200;

/// Minimizes a counterexample, as in delta debugging. It proposes trials that each remove a chunk of operations, by ignoring
/// their timing and results. The chunk size doubles if the violation remains, and halves otherwise.
#[derive(Clone, Debug)]
pub(crate) struct ProofShrinker {
    pub(crate) is_operation_kept: Vec<bool>,
    /// The indexes of the operations that may still be part of the counterexample, in the order in which the shrinker tries to
    /// remove them.
    removal_order: Vec<u32>,
    /// The index in `removal_order` of the first operation that the next trial removes.
    chunk_start: usize,
    ops_removed_per_trial: usize,
    /// Whether every kept operation tried so far was shown to be necessary. It becomes false when an attempt to remove a single
    /// operation is inconclusive.
    pub(crate) is_minimal: bool,
    /// A mask of the operations that shrinking started with, saved so that a second pass can start over. `None` if no second pass
    /// is planned or it has already begun.
    second_pass_initial_ops: Option<Vec<bool>>,
    /// The result of the first shrinking pass, saved while the second runs: for each operation whether it was kept, and whether
    /// the kept set is known to be minimal.
    first_pass_result: Option<(Vec<bool>, bool)>,
}

impl ProofShrinker {
    /// Creates a shrinker that starts from the operations marked in `is_kept`. It tries to remove reads before writes, oldest
    /// first, so that the writes near the violation tend to remain. `is_read_only` takes an operation's index.
    pub(crate) fn new(is_kept: Vec<bool>, is_read_only: impl Fn(usize) -> bool) -> Self {
        let mut removal_order: Vec<u32> =
            (0..is_kept.len() as u32).filter(|op_index| is_kept[*op_index as usize]).collect();
        removal_order.order_by(|op_index| (!is_read_only(*op_index as usize), *op_index));
        let second_pass_initial_ops =
            (3..=MAX_OPS_FOR_SECOND_PASS).contains(&removal_order.len()).then(|| is_kept.clone());
        let ops_removed_per_trial = removal_order.len().div_ceil(2);
        Self {
            is_operation_kept: is_kept,
            removal_order,
            chunk_start: 0,
            ops_removed_per_trial,
            is_minimal: true,
            second_pass_initial_ops,
            first_pass_result: None,
        }
    }

    fn current_chunk(&self) -> Range<usize> {
        self.chunk_start..(self.chunk_start + self.ops_removed_per_trial).min(self.removal_order.len())
    }

    /// Returns a mask of the operations to keep in the next attempt to reproduce the violation, or `None` when shrinking is
    /// finished. `count_proof_operations` returns the number of operations that the counterexample would show for a given mask.
    pub(crate) fn next_subset_to_try(
        &mut self,
        count_proof_operations: impl Fn(&[bool]) -> usize,
    ) -> Option<Vec<bool>> {
        if self.chunk_start >= self.removal_order.len() {
            let again = self
                .second_pass_initial_ops
                .take()
                .filter(|_| self.is_minimal && count_proof_operations(&self.is_operation_kept) > 2);
            let Some(all) = again else {
                let first = self.first_pass_result.take();
                let better = first.filter(|(is_kept, _)| {
                    !(self.is_minimal
                        && count_proof_operations(&self.is_operation_kept) < count_proof_operations(is_kept))
                });
                if let Some((is_kept, minimal)) = better {
                    (self.is_operation_kept, self.is_minimal) = (is_kept, minimal);
                }
                return None;
            };
            // The second pass goes newest first, regardless of kind.
            self.removal_order =
                (0..all.len() as u32).rev().filter(|op_index| all[*op_index as usize]).collect();
            self.first_pass_result =
                Some((std::mem::replace(&mut self.is_operation_kept, all), self.is_minimal));
            (self.chunk_start, self.ops_removed_per_trial) = (0, self.removal_order.len().div_ceil(2));
        }
        let mut is_kept = self.is_operation_kept.clone();
        for op_index in &self.removal_order[self.current_chunk()] {
            is_kept[*op_index as usize] = false;
        }
        Some(is_kept)
    }

    /// Records the result of the trial that [`Self::next_subset_to_try`] proposed. `is_violated` says whether the violation
    /// remained without the removed operations, and is `None` if the trial was inconclusive.
    pub(crate) fn record_removal_trial_result(&mut self, is_violated: Option<bool>) {
        if is_violated == Some(true) {
            for op_index in self.removal_order.drain(self.current_chunk()) {
                self.is_operation_kept[op_index as usize] = false;
            }
            self.ops_removed_per_trial *= 2;
        } else if self.current_chunk().len() > 1 {
            self.ops_removed_per_trial = self.current_chunk().len() / 2;
        } else {
            self.is_minimal &= is_violated.is_some();
            self.chunk_start += 1;
            self.ops_removed_per_trial = 1;
        }
    }
}

/// The operations from which a counterexample may be built. Each has two model calls at the same index: one that includes its
/// result (`calls_with_results`) and one that ignores its outcome (`calls_without_results`).
#[derive(Clone, Debug)]
pub(crate) struct ProofCandidateOperations<M: Model> {
    pub(crate) model: M,
    pub(crate) operations: Vec<Operation>,
    pub(crate) calls_with_results: Vec<Option<M::Call>>,
    pub(crate) calls_without_results: Vec<Option<M::Call>>,
    /// For each operation, whether it is a failed write of a value that another, non-failed operation also writes to the same
    /// key. Such a write is never assumed to have taken effect.
    ignored_failed_write_mask: Vec<bool>,
    /// The number of operations invoked before the suffix of the history that the counterexample is restricted to. Zero if it is
    /// not restricted.
    op_count_before_history_suffix: usize,
    /// For each operation, whether it had succeeded or failed before the start of the suffix that the counterexample is
    /// restricted to.
    completed_before_history_suffix: Vec<bool>,
}

impl<M: Model> ProofCandidateOperations<M> {
    pub(crate) fn new(model: M, operations: Vec<Operation>) -> Self {
        let calls_without_results: Vec<_> =
            operations.iter().map(|operation| to_call_ignoring_outcome(&model, operation)).collect();
        let calls_with_results =
            operations.iter().map(|operation| to_call_unless_failed(&model, operation)).collect();
        let leaves = |op_index: usize| match model.offers(calls_without_results[op_index].as_ref()?) {
            CallsMadeLegal::Token(token) => Some((operations[op_index].key.as_ref(), token)),
            _ => None,
        };
        let failed = |op_index: &usize| operations[*op_index].outcome == Outcome::Failed;
        let left: BTreeSet<_> =
            (0..operations.len()).filter(|op_index| !failed(op_index)).filter_map(leaves).collect();
        let is_undone =
            |op_index: usize| failed(&op_index) && leaves(op_index).is_some_and(|by| left.contains(&by));
        let ignored_failed_write_mask = (0..operations.len()).map(is_undone).collect();
        let completed_before_history_suffix = vec![false; operations.len()];
        Self {
            model,
            operations,
            calls_with_results,
            calls_without_results,
            ignored_failed_write_mask,
            op_count_before_history_suffix: 0,
            completed_before_history_suffix,
        }
    }

    /// Restricts the counterexample to the suffix of the history that begins at event position `start_position`. Operations that
    /// had succeeded or failed before then are marked, so that they are left out of later checks.
    fn start_suffix_at(&mut self, start_position: u64) {
        self.op_count_before_history_suffix =
            self.operations.partition_point(|operation| operation.invoked < start_position);
        let answered = |one: &Operation| matches!(one.outcome, Outcome::Ok | Outcome::Failed);
        let over = |one: &Operation| {
            answered(one) && one.completed.is_some_and(|completed| completed < start_position)
        };
        self.completed_before_history_suffix = self.operations.iter().map(over).collect();
    }

    /// The index of the first operation in the suffix of the history that the counterexample is restricted to, or `None` if the
    /// suffix is the whole history.
    fn suffix_start_index(&self) -> Option<usize> {
        (self.op_count_before_history_suffix > 0).then_some(self.op_count_before_history_suffix)
    }

    /// Keeps only the operations marked in `is_retained`.
    pub(crate) fn retain(&mut self, is_retained: &[bool]) {
        fn retain_by_mask<T>(all: &mut Vec<T>, is_retained: &[bool]) {
            let mut is_retained = is_retained.iter();
            all.retain(|_| is_retained.next().copied().unwrap_or(false));
        }
        retain_by_mask(&mut self.operations, is_retained);
        retain_by_mask(&mut self.calls_with_results, is_retained);
        retain_by_mask(&mut self.calls_without_results, is_retained);
        retain_by_mask(&mut self.ignored_failed_write_mask, is_retained);
        retain_by_mask(&mut self.completed_before_history_suffix, is_retained);
    }

    /// Whether the operation at index `op_index` is read-only.
    pub(crate) fn is_read_only(&self, op_index: usize) -> bool {
        self.calls_without_results[op_index].as_ref().is_none_or(|call| self.model.is_pure(call))
    }

    /// Returns a mask of the operations outside `is_kept` that could help make a kept operation legal, directly or transitively.
    /// An example is a write of the value that a kept read returned. If `also_if_result_ignored` is set, each kept operation is
    /// considered twice: with its result and without it.
    pub(crate) fn find_ops_justifying_kept_ops(
        &self,
        is_kept: &[bool],
        also_if_result_ignored: bool,
    ) -> Vec<bool> {
        let mut helps = vec![false; self.operations.len()];
        // One representative is enough for calls that need the same token.
        let mut seen = BTreeSet::new();
        let mut readers: Vec<(Option<&Arc<str>>, &M::Call)> = Vec::new();
        let mut add = |readers: &mut Vec<_>, op_index: usize, call| {
            let key = self.operations[op_index].key.as_ref();
            let need =
                self.model.needs(call).map_or_else(|| (false, intern::hash_of(call)), |need| (true, need));
            if seen.insert((key, need)) {
                readers.push((key, call));
            }
        };
        for op_index in (0..is_kept.len()).filter(|op_index| is_kept[*op_index]) {
            for call in self.calls_with_results[op_index]
                .iter()
                .chain(self.calls_without_results[op_index].iter().filter(|_| also_if_result_ignored))
            {
                add(&mut readers, op_index, call);
            }
        }
        let asked = |op_index: &usize| {
            !is_kept[*op_index]
                && !self.ignored_failed_write_mask[*op_index]
                && !self.completed_before_history_suffix[*op_index]
        };
        // Only operations on the same key can help each other.
        let mut rest: BTreeMap<Option<&Arc<str>>, Vec<usize>> = BTreeMap::new();
        for op_index in (0..is_kept.len()).filter(asked) {
            rest.entry(self.operations[op_index].key.as_ref()).or_default().push(op_index);
        }
        let (mut next, mut compared) = (0, 0);
        while let Some((key, reader)) = readers.get(next).copied() {
            next += 1;
            let Some(rest) = rest.get_mut(&key) else { continue };
            compared += rest.len();
            rest.retain(|op_index| {
                let Some(call) = &self.calls_without_results[*op_index] else { return false };
                // Counting too many as helpers keeps the proof valid, and only makes it harder to shrink.
                helps[*op_index] = match compared > MAX_OPERATION_PAIRS_COMPARED {
                    true => self.model.offers(call) != CallsMadeLegal::MakesNoCallLegal,
                    false => self.model.feeds(call, reader),
                };
                if helps[*op_index] {
                    add(&mut readers, *op_index, call);
                }
                !helps[*op_index] && compared <= MAX_OPERATION_PAIRS_COMPARED
            });
        }
        helps
    }

    /// Whether `reader` observed the value that `writer` wrote.
    pub(crate) fn wrote_value_read_by(&self, writer: usize, reader: usize) -> bool {
        let calls = self.calls_without_results[writer].as_ref().zip(self.calls_with_results[reader].as_ref());
        writer != reader
            && self.operations[writer].outcome != Outcome::Failed
            && self.operations[writer].key == self.operations[reader].key
            && calls.is_some_and(|(writer, reader)| self.model.wrote(writer, reader))
    }

    /// Returns the size of the counterexample formed by the operations marked in `is_kept`: their number, plus the writes added
    /// to show where their observed values came from.
    pub(crate) fn proof_operation_count(&self, is_kept: &[bool]) -> usize {
        let needed: Vec<usize> = (0..is_kept.len()).filter(|op_index| is_kept[*op_index]).collect();
        needed.len() + self.writers_of_observed_values(&needed).len()
    }

    /// Returns the indexes of the writes to add to a counterexample so that it shows where each observed value came from.
    /// `needed` holds the indexes of the operations already in it; a value that one of them wrote needs no further write.
    pub(crate) fn writers_of_observed_values(&self, needed: &[usize]) -> BTreeSet<usize> {
        let mut sources: BTreeSet<usize> = BTreeSet::new();
        for reader in needed {
            if needed.iter().chain(&sources).any(|writer| self.wrote_value_read_by(*writer, *reader)) {
                continue;
            }
            let end = self.operations[*reader].completed.unwrap_or(u64::MAX);
            let wrote = |writer: &usize| self.wrote_value_read_by(*writer, *reader);
            let before = |writer: &usize| self.operations[*writer].invoked < end && wrote(writer);
            let all = || (0..self.operations.len()).rev();
            sources.extend(all().find(before).or_else(|| all().find(wrote)));
        }
        sources
    }
}
