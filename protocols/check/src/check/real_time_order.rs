//! Searches for a total order that respects real time: linearizability, and strict serializability of register
//! transactions, with the whole database treated as one object.
//!
//! A dependency graph needs to know which write each read observed, which is ambiguous when values repeat. This
//! search needs only real-time order, so it takes over when the isolation checker leaves levels undecided. An order
//! that it finds implies every other level.

use crate::sorting::SharedSort;
use std::sync::Arc;

use smallvec::SmallVec;

use crate::append_rewrite::rewrite_appends_as_cas;
use crate::history::{History, Operation, Outcome, events_sorted_by_position};
use crate::isolation::{MicroOp, ReadResult, TransactionHistory};
use crate::linearizability_monitor::{
    LinearizabilityChecker, LinearizabilityVerdict, OfflineCheckOptions, checker_for_model_name,
    new_linearizability_checker,
};
use crate::models::{Any, MultiRegisterModel};
use crate::names::{DataModelName, Guarantee};
use crate::proof::{Explains, ViolationProof};
use crate::read::{HistoryContents, ImportedHistory, OperationFileMetadata};
use crate::value::{Value, Values};

use super::drains::expand_drains_into_dequeues;
use super::{
    CheckJob, Counterexample, CounterexampleOperation, DEFAULT_MEMORY_LIMIT_BYTES, DEFAULT_STEP_BUDGET,
    GuaranteeResult, GuaranteeWitness, HistoryCheckError, HistoryCheckOptions,
    counterexample_from_explanation, objects,
};

/// The step budget is divided by this number to give the limit for finding a counterexample. The limit keeps that search from
/// delaying the verdict.
const STEP_BUDGET_TO_COUNTEREXAMPLE_RATIO: u64 = 400;

/// The steps that the search for a linearization has left, and its memory limit.
#[derive(Clone, Copy)]
struct RemainingSearchBudget {
    /// The steps left for reaching a verdict.
    verdict_steps_left: u64,
    /// The steps left for finding a counterexample after a violation.
    counterexample_steps_left: u64,
    /// The memory limit for the whole check, in bytes. This search gets only half of it if other guarantees are checked at the
    /// same time.
    memory_limit_bytes: u64,
}

/// The job that checks linearizability or strict serializability.
pub(super) struct RealTimeOrderCheckJob {
    /// The history that the checker sees, if it differs from the original. Appends become compare-and-sets or writes, a queue's
    /// `drain` becomes a series of dequeues, and each transaction becomes one operation.
    history_rewritten_for_search: Option<History>,
    /// The factor by which the rewritten history's operation IDs and event positions were multiplied. A queue's `drain` operation
    /// is rewritten as many dequeues, and multiplying leaves unused numbers for them. It is 1 if the history has no `drain`.
    drain_expansion_id_multiplier: u64,
    /// The keys whose appends could be rewritten in several ways, none of them linearizable, so that the first was picked. See
    /// [`crate::append_rewrite`]. It is `None` if no appends were rewritten.
    keys_with_ambiguous_appends: Option<Vec<Option<Arc<str>>>>,
    /// The invocations and completions to feed to the checker, in history order. Each is (position among the history's events,
    /// operation index, `true` for a completion).
    events_to_replay: Vec<(u64, u32, bool)>,
    replayed_event_count: usize,
    checker: Box<dyn LinearizabilityChecker>,
    counterexample_search: Option<Box<dyn Explains>>,
    remaining_budget: RemainingSearchBudget,
    is_finished: bool,
}

impl RealTimeOrderCheckJob {
    /// Creates the job that checks a history of single-object operations for linearizability. If other guarantees are requested
    /// too, the job gets half of the step and memory budgets. Returns `None` if the data model has no linearizability checker or
    /// linearizability was not requested. If there is a checker, an operation that the data model does not support is an error,
    /// whatever was requested.
    pub(super) fn for_single_object_history(
        imported: &ImportedHistory,
        history: &History,
        requested: &[Guarantee],
        request: &HistoryCheckOptions,
    ) -> Result<Option<Self>, HistoryCheckError> {
        // The other guarantees are checked at the same time and get the other half.
        let share =
            if requested.len() > 1 { memory_limit_bytes(request) / 2 } else { memory_limit_bytes(request) };
        let Some(checker) =
            checker_for_model_name(imported.model, Some(OfflineCheckOptions { max_memory_bytes: share }))
        else {
            return Ok(None);
        };
        let drained = if objects::is_queue(imported.model) {
            expand_drains_into_dequeues(history, true).ok().flatten()
        } else {
            None
        };
        let (mut rewritten, drain_expansion_id_multiplier) = drained
            .map_or((None, 1), |(rewritten, drain_expansion_id_multiplier)| {
                (Some(rewritten), drain_expansion_id_multiplier)
            });
        for operation in rewritten.as_ref().unwrap_or(history).operations() {
            let origin = || {
                imported.origins.get(history.index_of(operation.id / drain_expansion_id_multiplier)? as usize)
            };
            let wrong = |error| {
                // The fault is in the response if the request alone is valid.
                let request = operation.as_of_position(operation.invoked);
                let is_in_response = request.is_some_and(|request| checker.check(&request).is_ok());
                let response_line =
                    origin().and_then(OperationFileMetadata::completion_line).filter(|_| is_in_response);
                HistoryCheckError::Model {
                    line: response_line.or(origin().map(OperationFileMetadata::invocation_line)),
                    error,
                }
            };
            checker.check(operation).map_err(wrong)?;
        }
        if !requested.contains(&Guarantee::Linearizable) {
            return Ok(None);
        }
        let mut keys_with_ambiguous_appends = None;
        if let Some(unfolded) =
            rewrite_appends_as_cas(history).ok().flatten().filter(|_| imported.model == DataModelName::Kv)
        {
            (rewritten, keys_with_ambiguous_appends) = (Some(unfolded.history), Some(unfolded.ambiguous));
        }
        let events = events_sorted_by_position(rewritten.as_ref().unwrap_or(history).operations());
        let limits =
            if requested.len() == 1 { u64::MAX } else { request.steps.unwrap_or(DEFAULT_STEP_BUDGET) / 2 };
        Ok(Some(Self {
            drain_expansion_id_multiplier,
            keys_with_ambiguous_appends,
            ..Self::new(checker, rewritten, events, request, limits)
        }))
    }

    /// Creates the job that checks transactions on read-write registers for strict serializability. It treats each transaction as
    /// one operation on the whole database. Returns `None` if those operations, with their start and end positions, do not form a
    /// valid [`History`].
    pub(super) fn for_transactions(
        history: &TransactionHistory,
        request: &HistoryCheckOptions,
    ) -> Option<Self> {
        let mut operations: Vec<Operation> =
            (0..history.len()).map(|op_index| transaction_as_operation(history, op_index)).collect();
        operations.order_by(|operation| operation.invoked);
        let rewritten = History::from_operations(operations).ok()?;
        let registers = Any::Registers(MultiRegisterModel { initial: history.conventions().initial.clone() });
        let checker = new_linearizability_checker(
            registers,
            Some(OfflineCheckOptions { max_memory_bytes: memory_limit_bytes(request) }),
        );
        let events = events_sorted_by_position(rewritten.operations());
        Some(Self::new(checker, Some(rewritten), events, request, u64::MAX))
    }

    fn new(
        checker: Box<dyn LinearizabilityChecker>,
        history_rewritten_for_search: Option<History>,
        events_to_replay: Vec<(u64, u32, bool)>,
        request: &HistoryCheckOptions,
        verdict_steps_left: u64,
    ) -> Self {
        let counterexample_steps_left =
            request.steps.unwrap_or(DEFAULT_STEP_BUDGET) / STEP_BUDGET_TO_COUNTEREXAMPLE_RATIO;
        Self {
            history_rewritten_for_search,
            drain_expansion_id_multiplier: 1,
            keys_with_ambiguous_appends: None,
            events_to_replay,
            replayed_event_count: 0,
            checker,
            counterexample_search: None,
            remaining_budget: RemainingSearchBudget {
                verdict_steps_left,
                counterexample_steps_left,
                memory_limit_bytes: memory_limit_bytes(request),
            },
            is_finished: false,
        }
    }

    /// Converts the checker's proof of a violation into a counterexample for display. The proof may refer to the rewritten
    /// history, but the counterexample refers to the original operations.
    fn counterexample_from_proof(
        &self,
        imported: &ImportedHistory,
        proof: &ViolationProof,
    ) -> Counterexample {
        let HistoryContents::Objects(history) = &imported.subject else {
            return counterexample_from_explanation(
                imported,
                proof.explain_with_client_names(&|lane| super::client_name(imported, lane)),
            );
        };
        let mut proof =
            objects::map_proof_to_original_history(history, proof, self.drain_expansion_id_multiplier);
        let places = self.keys_with_ambiguous_appends.is_some()
            && objects::complete_proof_with_append_readers(history, &mut proof);
        let mut evidence = objects::counterexample_from_proof(imported, history, &proof);
        let because = &mut evidence.because;
        if places {
            because.push(
                "The order of the appends is inferred from the reads that returned them, so the proof includes \
                 those reads."
                    .to_owned(),
            );
        }
        if self.keys_with_ambiguous_appends.as_ref().is_some_and(|keys| keys.contains(&proof.key)) {
            because.push(
                "Some values were appended more than once. No way of matching them to their appends gives a valid \
                 order; this proof shows one such matching."
                    .to_owned(),
            );
        }
        evidence
    }

    /// Builds a fallback counterexample that contains only the operation whose response violated the guarantee.
    /// `violation_position` is the position of that response among the history's events. It is used when the search for a minimal
    /// counterexample has not found one within its step budget.
    fn counterexample_of_violating_operation(
        &self,
        imported: &ImportedHistory,
        history: &History,
        violation_position: u64,
    ) -> Counterexample {
        let reader = history.operations().iter().find(|one| one.completed == Some(violation_position));
        let op_index = reader.and_then(|reader| {
            super::history_index_of_id(imported, reader.id / self.drain_expansion_id_multiplier)
        });
        let Some(op_index) = op_index else { return Counterexample::default() };
        let shown = CounterexampleOperation::from_history_index(imported, op_index);
        let line = shown.completed_line.map_or_else(String::new, |line| format!(" (line {line})"));
        let sentence = format!(
            "No order of the operations explains the response that {} received{line}. Time ran out before a \
             minimal proof was found.",
            shown.client
        );
        Counterexample { sentence, operations: vec![shown], because: Vec::new() }
    }

    fn result_for(&self, imported: &ImportedHistory, guarantee: Guarantee) -> GuaranteeResult {
        let history = match (&self.history_rewritten_for_search, &imported.subject) {
            (Some(history), _) | (None, HistoryContents::Objects(history)) => history,
            (None, HistoryContents::Transactions(_)) => {
                return GuaranteeResult::undecided_because(
                    guarantee,
                    "this guarantee is not checked for this kind of history",
                );
            }
        };
        match self.checker.verdict_at(u64::MAX) {
            LinearizabilityVerdict::Broken { at, .. } => {
                let found = self.counterexample_search.as_ref().and_then(|explain| explain.evidence());
                let evidence = found.map(|found| self.counterexample_from_proof(imported, found));
                GuaranteeResult::violated(
                    guarantee,
                    evidence
                        .unwrap_or_else(|| self.counterexample_of_violating_operation(imported, history, at)),
                )
            }
            LinearizabilityVerdict::Holds if self.is_finished => {
                let op_index = |id: &u64| {
                    super::history_index_of_id(imported, *id / self.drain_expansion_id_multiplier)
                        .map(u64::from)
                };
                let order = self.checker.witness(history).iter().flatten().filter_map(op_index).collect();
                let sentence = match imported.subject {
                    HistoryContents::Objects(_) => {
                        "An order that respects real time explains every response."
                    }
                    HistoryContents::Transactions(_) => {
                        "A serial order that respects real time explains every read."
                    }
                };
                GuaranteeResult::satisfied_with_witness(
                    guarantee,
                    GuaranteeWitness { sentence: sentence.to_owned(), order },
                )
            }
            _ if self.checker.is_full() => GuaranteeResult::undecided_because(
                guarantee,
                format!(
                    "the search for an order of the operations needs more than {} MB; allow more memory or use a \
                     shorter history",
                    self.remaining_budget.memory_limit_bytes / 1_000_000
                ),
            ),
            _ => GuaranteeResult::undecided_because(
                guarantee,
                "the search for an order of the operations timed out; allow more time or use a shorter history",
            ),
        }
    }
}

fn memory_limit_bytes(request: &HistoryCheckOptions) -> u64 {
    request.memory.unwrap_or(DEFAULT_MEMORY_LIMIT_BYTES)
}

/// Converts a transaction into one multi-register operation. Reads with unknown results are omitted.
fn transaction_as_operation(history: &TransactionHistory, op_index: u32) -> Operation {
    let transaction = history.get(op_index);
    let (mut asked, mut saw) = (Vec::new(), Vec::new());
    for mop in history.micro_ops(op_index) {
        // A numeric key and the equivalent string stay distinct, because the string is quoted.
        let key = Value::from(history.key_name(mop.key()).to_string().as_str());
        let step = |word: &str, value: Value| Value::from(vec![Value::from(word), key.clone(), value]);
        match mop {
            MicroOp::Write { version, .. } | MicroOp::Append { version, .. } => {
                asked.push(step("w", history.version_value(version).clone()));
                saw.push(step("w", Value::Nil));
            }
            MicroOp::Read { seen: ReadResult::Version(version), .. } => {
                asked.push(step("r", Value::Nil));
                saw.push(step("r", history.version_value(version).clone()));
            }
            MicroOp::Read { .. } => {}
        }
    }
    let is_ok = transaction.outcome == Outcome::Ok;
    Operation {
        id: u64::from(op_index),
        lane: transaction.process,
        process: u64::from(transaction.process),
        function: "txn".into(),
        key: None,
        input: SmallVec::from([Value::from(asked)]),
        output: if is_ok { SmallVec::from([Value::from(saw)]) } else { Values::new() },
        invoked: transaction.began.map_or(0, |began| began.at),
        completed: transaction.ended.map(|ended| ended.at),
        outcome: transaction.outcome,
    }
}

impl CheckJob for RealTimeOrderCheckJob {
    fn skip_already_decided_checks(
        &mut self,
        imported: &ImportedHistory,
        known_claims: &[GuaranteeResult],
    ) -> bool {
        match imported.subject {
            // Any other violation is left to the search, which often gives a simpler counterexample.
            HistoryContents::Objects(_) => !known_claims
                .iter()
                .any(|claim| claim.guarantee == Guarantee::BalanceConservation && claim.holds == Some(false)),
            HistoryContents::Transactions(_) => known_claims.iter().any(|claim| claim.holds.is_none()),
        }
    }

    fn advance(&mut self, imported: &ImportedHistory, steps: u64) -> bool {
        let history = match (&self.history_rewritten_for_search, &imported.subject) {
            (Some(history), _) | (None, HistoryContents::Objects(history)) => history,
            (None, HistoryContents::Transactions(_)) => return true,
        };
        let mut left = steps;
        while left > 0
            && let Some((_, op_index, completes)) =
                self.events_to_replay.get(self.replayed_event_count).copied()
        {
            self.replayed_event_count += 1;
            left -= 1;
            if completes {
                self.checker.complete(history, op_index);
            } else {
                self.checker.invoke(history, op_index);
            }
            if let LinearizabilityVerdict::Broken { .. } = self.checker.verdict_at(u64::MAX) {
                self.replayed_event_count = self.events_to_replay.len();
            }
        }
        if self.replayed_event_count < self.events_to_replay.len() {
            return false;
        }
        // One violation decides the check, so the other keys need no search.
        if self.checker.verdict_at(u64::MAX) == LinearizabilityVerdict::NotDecided {
            left = self.checker.work(left);
        }
        match self.checker.verdict_at(u64::MAX) {
            LinearizabilityVerdict::Holds => self.is_finished = true,
            LinearizabilityVerdict::NotDecided => {
                self.remaining_budget.verdict_steps_left =
                    self.remaining_budget.verdict_steps_left.saturating_sub(steps);
                return self.remaining_budget.verdict_steps_left == 0 || self.checker.is_full();
            }
            LinearizabilityVerdict::Broken { .. } => {
                if self.counterexample_search.is_none() {
                    self.counterexample_search = self.checker.explain(history);
                }
                let found =
                    self.counterexample_search.as_mut().is_none_or(|explain| explain.advance(left.max(1)));
                self.remaining_budget.counterexample_steps_left =
                    self.remaining_budget.counterexample_steps_left.saturating_sub(left);
                self.is_finished = found || self.remaining_budget.counterexample_steps_left == 0;
            }
        }
        self.is_finished
    }

    fn guarantee_results(&self, imported: &ImportedHistory) -> Vec<GuaranteeResult> {
        let guarantees: &[Guarantee] = match imported.subject {
            HistoryContents::Objects(_) => &[Guarantee::Linearizable],
            HistoryContents::Transactions(_) => &[Guarantee::StrictSerializable, Guarantee::Linearizable],
        };
        guarantees.iter().map(|guarantee| self.result_for(imported, *guarantee)).collect()
    }
}
