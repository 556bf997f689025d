//! Checks a complete history, such as one read from a file: which guarantees hold, with a counterexample for each
//! that does not.
//!
//! ```
//! use check::check::{HistoryCheckOptions, HistoryCheck};
//! use check::names::Guarantee;
//! use check::read::{HistoryReadOptions, read_history_from_bytes};
//!
//! let file = b"{:process 0, :type :invoke, :f :write, :value 3}
//! {:process 0, :type :ok, :f :write, :value 3}
//! {:process 1, :type :invoke, :f :read, :value nil}
//! {:process 1, :type :ok, :f :read, :value 4}";
//! let imported = read_history_from_bytes("history.edn", file, &HistoryReadOptions::default())?;
//! let request = HistoryCheckOptions { guarantees: vec![Guarantee::Linearizable], ..HistoryCheckOptions::default() };
//! let mut history_check = HistoryCheck::new(imported, &request)?;
//! while !history_check.advance(10_000) {}
//! let result = &history_check.guarantee_results()[0];
//! assert_eq!(result.holds, Some(false));
//! let evidence = result.evidence.as_ref().expect("no verdict without its reason");
//! assert!(evidence.sentence.starts_with("process 1 read 4"));
//! assert_eq!(evidence.operations[0].line, Some(3));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Budgets
//! All work is done in bounded steps through [`HistoryCheck::advance`], so the caller decides how long it may take. A
//! guarantee that is still undecided at that point says why. Guarantees implied by one that holds are not checked
//! again.
//!
//! | guarantees | checked by |
//! |-|-|
//! | whether the history could have revealed a violation at all | `vacuity` |
//! | linearizability | `real_time_order` |
//! | unique IDs, overdrawn accounts, the final reads of a counter, a queue's losses | `single_pass`, `counters`, `queues` |
//! | all other single-object guarantees | `objects`, and `final_reads` for a set |
//! | linearizability of a versioned store | `versioned_store` |
//! | Kafka guarantees | `kafka` |
//! | all isolation levels at once | `transactions`, then `real_time_order` if repeated values leave some undecided |
//!
//! Each result is a [`GuaranteeResult`] with a [`GuaranteeWitness`] if the guarantee holds, [`Counterexample`] if it is violated, or a reason
//! if it is undecided. [`model_map`] projects the results onto the hierarchy of consistency models.

mod counters;
mod drains;
mod final_reads;
mod kafka;
pub mod model_map;
mod objects;
mod queues;
mod real_time_order;
mod single_pass;
mod transactions;
mod vacuity;
mod versioned_store;

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::Serialize;
use thiserror::Error;

use crate::consistency::StalenessBound;
use crate::explanation::{ProofOperation, ViolationExplanation, operation_label};
use crate::history::{History, Outcome};
use crate::isolation::HistoryFormatAssumptions;
use crate::isolation::lattice::{Model, OperationGranularity, guarantee_name_in_prose};
use crate::models::ModelError;
use crate::names::{DataModelName, Guarantee};
use crate::read::event_order::other_reading;
use crate::read::{HistoryContents, ImportedHistory, OperationFileMetadata};

use model_map::{CheckedModelResult, ModelStatus, ModelStatusMap};

/// What to check, and with which limits.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HistoryCheckOptions {
    /// The guarantees to check. If empty, all that apply to the model are checked.
    pub guarantees: Vec<Guarantee>,
    /// The approximate number of steps that the caller will allow for the whole check. It is used to divide the work among the
    /// searches in advance. The default is [`DEFAULT_STEP_BUDGET`].
    pub steps: Option<u64>,
    /// The memory limit for all searches together in bytes, excluding the history itself; [`DEFAULT_MEMORY_LIMIT_BYTES`] by default.
    pub memory: Option<u64>,
    /// The limit for bounded staleness. Without one, a stale read leaves that guarantee undecided.
    pub bound: StalenessBound,
    /// How long after the last write reads may still disagree without violating convergence. Like the time limit in
    /// [`Self::bound`], it is in nanoseconds if the history has timestamps, and otherwise in history events.
    pub settle: u64,
}

/// The default memory limit, in bytes.
pub const DEFAULT_MEMORY_LIMIT_BYTES: u64 = 2_000_000_000;

/// How many steps each job may run in its first turn. Jobs take turns, and the turns double in length each round.
const INITIAL_STEPS_PER_TIME_SLICE: u64 = 250_000;

/// The default limit on the work of a whole check, in the steps that [`HistoryCheck::advance`] counts. Using it up takes minutes.
pub const DEFAULT_STEP_BUDGET: u64 = 2_000_000_000;

/// Why a history cannot be checked as requested.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum HistoryCheckError {
    /// The guarantee does not apply to the history's data model, such as a register or a queue. `known` lists the guarantees that
    /// do.
    #[error("{guarantee} does not apply to the {model} model; choose from {known}")]
    NotOfModel { guarantee: Guarantee, model: DataModelName, known: String },
    /// The history lacks the information that the guarantee needs.
    #[error("cannot check {guarantee} on this history, because {because}")]
    NotOfHistory { guarantee: Guarantee, because: &'static str },
    /// The history's data model, such as a register or a queue, does not support one of the operations. `line` is the operation's
    /// line in the file, if known.
    #[error("{}{error}", error_line_prefix(*.line))]
    Model { line: Option<u64>, error: ModelError },
    /// The `txn` operations that a simulated run recorded could not be converted into a transaction history. `because` says why.
    #[error("{because}")]
    NoTransactions { because: String },
}

fn error_line_prefix(line: Option<u64>) -> String {
    line.map_or_else(String::new, |line| format!("line {line}: "))
}

/// The result of checking one guarantee.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct GuaranteeResult {
    /// The guarantee that was checked.
    pub guarantee: Guarantee,
    /// Whether the guarantee holds, or `None` if that is undecided.
    pub holds: Option<bool>,
    /// The justification, if the guarantee holds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub witness: Option<GuaranteeWitness>,
    /// The counterexample, if the guarantee is violated.
    pub evidence: Option<Counterexample>,
    /// Why no verdict was reached, if the guarantee is undecided.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub undecided: Option<String>,
}

impl GuaranteeResult {
    fn satisfied(guarantee: Guarantee) -> Self {
        Self { guarantee, holds: Some(true), witness: None, evidence: None, undecided: None }
    }

    fn satisfied_with_witness(guarantee: Guarantee, witness: GuaranteeWitness) -> Self {
        Self { witness: Some(witness), ..Self::satisfied(guarantee) }
    }

    fn violated(guarantee: Guarantee, evidence: Counterexample) -> Self {
        Self { guarantee, holds: Some(false), witness: None, evidence: Some(evidence), undecided: None }
    }

    fn undecided_because(guarantee: Guarantee, reason: impl Into<String>) -> Self {
        Self { guarantee, holds: None, witness: None, evidence: None, undecided: Some(reason.into()) }
    }

    /// Renumbers the operations in the witness and the counterexample to match the history file. The checked history starts with
    /// `synthetic_count` operations that only set initial values and are not in the file (see [`ImportedHistory::synthetic_operations`]). They
    /// are removed, and later indexes shift down.
    pub fn renumbered_to_match_file(mut self, synthetic_count: u32) -> Self {
        let synthetic_count = u64::from(synthetic_count);
        if synthetic_count == 0 {
            return self;
        }
        if let Some(witness) = &mut self.witness {
            witness.order =
                witness.order.iter().filter_map(|op_index| op_index.checked_sub(synthetic_count)).collect();
        }
        if let Some(evidence) = &mut self.evidence {
            let before = evidence.operations.len();
            evidence.operations.retain(|shown| shown.operation >= synthetic_count);
            evidence.operations.iter_mut().for_each(|shown| shown.operation -= synthetic_count);
            if evidence.operations.len() < before {
                evidence.because.push(
                    "The initial value was supplied separately and does not appear in the file.".to_owned(),
                );
            }
        }
        self
    }
}

/// The justification for a guarantee that holds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct GuaranteeWitness {
    /// A sentence that says why the guarantee holds. For example, it may say that a valid order of the operations exists, report
    /// a measurement, or name a stronger guarantee that holds.
    pub sentence: String,
    /// An order of the operations that satisfies the guarantee, as zero-based operation indexes. Empty if there is no such order
    /// to show. Operations that need not have taken effect are omitted. For a model such as snapshot isolation, the order may
    /// list each transaction twice: where it takes its snapshot and where it commits.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub order: Vec<u64>,
}

impl GuaranteeWitness {
    fn from_description(sentence: impl Into<String>) -> Self {
        Self { sentence: sentence.into(), order: Vec::new() }
    }

    fn implied_by(stronger: Guarantee) -> Self {
        Self::from_description(format!("Implied by {}.", guarantee_name_in_prose(stronger)))
    }
}

/// The counterexample to a violated guarantee, ready for display.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Counterexample {
    /// A one-sentence summary of the violation.
    pub sentence: String,
    /// The operations involved.
    pub operations: Vec<CounterexampleOperation>,
    /// The reasoning that shows why these operations violate the guarantee, one step per entry. Where the reasoning splits into
    /// cases, the steps of each case are indented by two spaces.
    pub because: Vec<String>,
}

/// One operation of a counterexample, with its location in the file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CounterexampleOperation {
    /// The operation's name in the explanation, such as `T1`. If `None`, the explanation names its client instead.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The operation's zero-based index in the history.
    pub operation: u64,
    /// The name of the client that invoked the operation, such as `process 3`.
    pub client: String,
    /// A short description, such as `read: milk`.
    pub label: String,
    /// The number of the line in the history file on which the operation is invoked, if known.
    pub line: Option<u64>,
    /// The line of the operation's completion in the file.
    pub completed_line: Option<u64>,
    /// The `:index` field of the operation's invocation in the file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub index: Option<i64>,
    /// When the operation was invoked, in nanoseconds by the file's clock.
    pub invoked: Option<i64>,
    /// When the operation completed, in nanoseconds by the file's clock. `None` if its outcome is unknown.
    pub answered: Option<i64>,
    /// Whether this operation is included only as the source of a value: it wrote what another operation in the counterexample
    /// read.
    pub source: bool,
}

impl CounterexampleOperation {
    /// Describes the operation or transaction at this index of the history.
    fn from_history_index(imported: &ImportedHistory, op_index: u32) -> Self {
        let (of, label, outcome) = match &imported.subject {
            HistoryContents::Objects(history) => {
                let operation = &history.operations()[op_index as usize];
                (operation.lane, operation_label(operation), operation.outcome)
            }
            HistoryContents::Transactions(history) => (
                history.process_of(op_index),
                history.describe_transaction(op_index),
                history.outcome_of(op_index),
            ),
        };
        let origin = imported.origins.get(op_index as usize);
        let answer = origin.filter(|_| matches!(outcome, Outcome::Ok | Outcome::Failed));
        Self {
            name: None,
            operation: u64::from(op_index),
            client: client_name(imported, of),
            label,
            line: origin.map(OperationFileMetadata::invocation_line).filter(|line| *line > 0),
            completed_line: answer.and_then(OperationFileMetadata::completion_line),
            index: origin.and_then(OperationFileMetadata::jepsen_index),
            invoked: origin.and_then(OperationFileMetadata::invoked_nanos),
            answered: answer.and_then(OperationFileMetadata::completed_nanos),
            source: false,
        }
    }
}

/// Converts a history of `txn` operations, as a simulated run records it, into the transaction history that reading it from a
/// file would give. Other histories are returned unchanged.
fn into_transactions(imported: ImportedHistory) -> Result<ImportedHistory, HistoryCheckError> {
    let HistoryContents::Objects(history) = &imported.subject else { return Ok(imported) };
    if !imported.model.is_transactional() {
        return Ok(imported);
    }
    let mut transactions = crate::txn::to_transaction_history(history, imported.model)
        .map_err(|wrong| HistoryCheckError::NoTransactions { because: wrong.to_string() })?;
    let clients =
        history.operations().iter().map(|one| (one.process, client_name(&imported, one.lane).into()));
    transactions.set_process_names(clients.collect());
    Ok(ImportedHistory { subject: HistoryContents::Transactions(Arc::new(transactions)), ..imported })
}

/// The index in the history of the operation or transaction with this ID.
fn history_index_of_id(imported: &ImportedHistory, id: u64) -> Option<u32> {
    match &imported.subject {
        HistoryContents::Objects(history) => history.index_of(id),
        HistoryContents::Transactions(_) => u32::try_from(id).ok(),
    }
}

/// Converts the explanation of a violation into a [`Counterexample`], adding each operation's location in the history file.
fn counterexample_from_explanation(
    imported: &ImportedHistory,
    explanation: ViolationExplanation,
) -> Counterexample {
    let shown = |part: ProofOperation| {
        let mut shown =
            CounterexampleOperation::from_history_index(imported, history_index_of_id(imported, part.id)?);
        (shown.name, shown.source) = (part.name, part.source);
        if let HistoryContents::Objects(_) = imported.subject {
            shown.label = part.label;
        }
        Some(shown)
    };
    let operations = explanation.proof.into_iter().filter_map(shown).collect();
    Counterexample { sentence: explanation.headline, operations, because: explanation.because }
}

/// One resumable analysis, which may decide several guarantees.
trait CheckJob {
    /// Drops the work that the results of the finished jobs have made unnecessary. Returns true if this job still has work to do.
    fn skip_already_decided_checks(
        &mut self,
        _imported: &ImportedHistory,
        _finished: &[GuaranteeResult],
    ) -> bool {
        true
    }

    /// Runs about `steps` more steps of the check. Returns true when the check has finished.
    fn advance(&mut self, imported: &ImportedHistory, steps: u64) -> bool;

    /// Returns the job's results so far for the guarantees that it checks. It may be called before the job has finished.
    fn guarantee_results(&self, imported: &ImportedHistory) -> Vec<GuaranteeResult>;

    /// Returns the job's results for individual consistency models, including models that were not requested.
    fn model_results(&self, _imported: &ImportedHistory) -> Vec<CheckedModelResult> {
        Vec::new()
    }
}

/// A resumable check of one history against a list of guarantees.
pub struct HistoryCheck {
    imported_history: ImportedHistory,
    requested_guarantees: Vec<Guarantee>,
    /// The unfinished jobs; the first one is running. A finished job is dropped, which frees its memory.
    unfinished_jobs: Vec<Box<dyn CheckJob>>,
    /// How many jobs there were at the start.
    initial_job_count: usize,
    /// The steps that the running job has used in its current turn.
    steps_used_in_time_slice: u64,
    /// How many steps a job may use before the next job gets a turn.
    steps_per_time_slice: u64,
    /// The number of time slices that have ended so far. A time slice is one job's turn in the round-robin schedule.
    elapsed_time_slice_count: usize,
    /// Whether jobs take turns. Transaction jobs do not, because each builds on the previous one.
    runs_jobs_round_robin: bool,
    /// The finished jobs' results for the requested guarantees.
    finished_results: Vec<GuaranteeResult>,
    /// The results that the finished jobs reported for consistency models, including models that were not requested.
    model_results_of_finished_jobs: Vec<CheckedModelResult>,
    /// Whether the history has no response that could have revealed a violation.
    is_history_vacuous: bool,
    /// Whether the history's reads are too uninformative to detect a lost write. If so, a guarantee against lost writes is
    /// reported as undecided instead of holding.
    reads_cannot_reveal_lost_write: bool,
    /// If the file leaves the order of its events in doubt, the check of the other order, and the reason to give if the two
    /// checks disagree.
    other_order: Option<(Box<HistoryCheck>, String)>,
}

impl HistoryCheck {
    /// Prepares to check `imported_history`.
    ///
    /// # Errors
    /// If a requested guarantee does not apply, or the history is invalid for its model.
    pub fn new(
        imported_history: ImportedHistory,
        request: &HistoryCheckOptions,
    ) -> Result<Self, HistoryCheckError> {
        let imported_history = into_transactions(imported_history)?;
        let other = other_reading(&imported_history);
        let memory =
            request.memory.unwrap_or(DEFAULT_MEMORY_LIMIT_BYTES) / if other.is_some() { 2 } else { 1 };
        let request = &HistoryCheckOptions { memory: Some(memory), ..request.clone() };

        let mut requested_guarantees = request.guarantees.clone();
        if requested_guarantees.is_empty() {
            requested_guarantees = default_guarantees(&imported_history);
        }
        let mut seen = BTreeSet::new();
        requested_guarantees.retain(|guarantee| seen.insert(*guarantee));

        // A guarantee that cannot be checked is an error if the caller named it, and undecided if the file expects it.
        let mut checkable = Vec::new();
        let mut finished_results = Vec::new();
        for guarantee in &requested_guarantees {
            match validate_guarantee_applies(*guarantee, &imported_history) {
                Ok(()) => checkable.push(*guarantee),
                Err(error) if request.guarantees.is_empty() => {
                    finished_results.push(GuaranteeResult::undecided_because(*guarantee, error.to_string()));
                }
                Err(error) => return Err(error),
            }
        }

        let unfinished_jobs: Vec<Box<dyn CheckJob>> = match &imported_history.subject {
            HistoryContents::Objects(history) => {
                objects::plan_object_jobs(&imported_history, history, &checkable, request)?
            }
            HistoryContents::Transactions(history) => {
                transactions::plan_transaction_jobs(history, &checkable, request)
            }
        };
        let runs_jobs_round_robin = matches!(imported_history.subject, HistoryContents::Objects(_));
        let is_history_vacuous = imported_history.model != DataModelName::Kafka
            && !vacuity::responses_could_reveal_violation(&imported_history);
        let other_order = match other {
            Some((other, reason)) => {
                let request = HistoryCheckOptions { guarantees: checkable, ..request.clone() };
                Some((Box::new(Self::new(other, &request)?), reason))
            }
            None => None,
        };
        Ok(Self {
            reads_cannot_reveal_lost_write: vacuity::reads_cannot_reveal_lost_write(&imported_history),
            imported_history,
            requested_guarantees,
            initial_job_count: unfinished_jobs.len(),
            unfinished_jobs,
            steps_used_in_time_slice: 0,
            steps_per_time_slice: INITIAL_STEPS_PER_TIME_SLICE,
            elapsed_time_slice_count: 0,
            runs_jobs_round_robin,
            finished_results,
            model_results_of_finished_jobs: Vec::new(),
            is_history_vacuous,
            other_order,
        })
    }

    /// Whether `guarantee` can be checked on this history at all.
    pub fn can_check(history: &ImportedHistory, guarantee: Guarantee) -> bool {
        match history.model.is_transactional() {
            true => TRANSACTION_GUARANTEES.contains(&guarantee),
            false => validate_guarantee_applies(guarantee, history).is_ok(),
        }
    }

    /// The history being checked.
    pub fn imported_history(&self) -> &ImportedHistory {
        &self.imported_history
    }

    /// Runs for about `steps` steps. Returns true once all jobs have finished.
    pub fn advance(&mut self, steps: u64) -> bool {
        let is_other_finished = self.other_order.as_mut().is_none_or(|(other, _)| other.advance(steps));
        let Some(job) = self.unfinished_jobs.first_mut() else { return is_other_finished };
        if job.advance(&self.imported_history, steps) {
            self.finished_results.extend(job.guarantee_results(&self.imported_history));
            self.model_results_of_finished_jobs.extend(job.model_results(&self.imported_history));
            self.unfinished_jobs.remove(0);
            self.unfinished_jobs.retain_mut(|job| {
                job.skip_already_decided_checks(&self.imported_history, &self.finished_results)
            });
            self.steps_used_in_time_slice = 0;
        } else if self.runs_jobs_round_robin {
            self.steps_used_in_time_slice = self.steps_used_in_time_slice.saturating_add(steps);
            if self.steps_used_in_time_slice >= self.steps_per_time_slice {
                self.rotate_to_next_job();
            }
        }
        self.unfinished_jobs.is_empty() && is_other_finished
    }

    /// Ends the running job's time slice and switches to the next job, so that a slow job does not starve the fast ones. The
    /// length of a time slice doubles after each round.
    fn rotate_to_next_job(&mut self) {
        self.unfinished_jobs.rotate_left(1);
        self.steps_used_in_time_slice = 0;
        self.elapsed_time_slice_count += 1;
        if self.elapsed_time_slice_count.is_multiple_of(self.unfinished_jobs.len()) {
            self.steps_per_time_slice = self.steps_per_time_slice.saturating_mul(2);
        }
    }

    /// The approximate progress, from 0 to 1.
    pub fn progress_fraction(&self) -> f32 {
        (self.initial_job_count - self.unfinished_jobs.len()) as f32 / self.initial_job_count.max(1) as f32
    }

    /// Returns the result so far for each requested guarantee, in the order requested.
    pub fn guarantee_results(&self) -> Vec<GuaranteeResult> {
        let found = self.job_results_so_far();
        let result = |guarantee: &Guarantee| {
            self.mark_undecided_if_vacuous(infer_guarantee_result(*guarantee, &found), &found)
        };
        let mut results: Vec<GuaranteeResult> = self.requested_guarantees.iter().map(result).collect();

        let Some((other, reason)) = &self.other_order else { return results };
        for other in other.guarantee_results() {
            let differs = |result: &&mut GuaranteeResult| {
                result.guarantee == other.guarantee && result.holds.is_some() && result.holds != other.holds
            };
            if let Some(result) = results.iter_mut().find(differs) {
                *result = GuaranteeResult::undecided_because(
                    other.guarantee,
                    other.undecided.as_ref().unwrap_or(reason),
                );
            }
        }
        results
    }

    /// The results so far of all jobs, finished or not.
    fn job_results_so_far(&self) -> Vec<GuaranteeResult> {
        let unfinished =
            self.unfinished_jobs.iter().flat_map(|job| job.guarantee_results(&self.imported_history));
        self.finished_results.iter().cloned().chain(unfinished).collect()
    }

    /// Returns `result` unchanged, unless it says that a guarantee holds although the history could not have revealed a violation,
    /// for example because nothing was read. Such a result is changed to undecided.
    fn mark_undecided_if_vacuous(
        &self,
        result: GuaranteeResult,
        known_results: &[GuaranteeResult],
    ) -> GuaranteeResult {
        let in_time = |one: &GuaranteeResult| {
            matches!(one.guarantee, Guarantee::Linearizable | Guarantee::StrictSerializable)
                && one.holds == Some(true)
        };
        if result.holds != Some(true) {
            return result;
        }
        if let Some(line) = self.imported_history.result_missing_at {
            let why = format!(
                "the successful response at line {line} has no result; log it as the value, which is nil for an empty object, \
                 or pass --nil unknown to ignore such responses"
            );
            return GuaranteeResult::undecided_because(result.guarantee, why);
        }

        let why = if self.is_history_vacuous
            && !(result.guarantee == Guarantee::CounterWithinBounds
                && vacuity::has_counter_updates_without_reads(&self.imported_history))
        {
            Some(
                "no response could have revealed a violation, because the history has no reads or no completed \
                 operations",
            )
        } else if self.reads_cannot_reveal_lost_write
            && matches!(result.guarantee, Guarantee::NoLostWrite | Guarantee::NoLostOrStaleElement)
        {
            Some(
                "no read returned a written value or began after an acknowledged write, so a lost write would \
                 have gone unnoticed",
            )
        } else if result.guarantee == Guarantee::BalanceConservation
            && vacuity::has_no_totals_to_compare(&self.imported_history)
        {
            Some(
                "only one read succeeded, so there are no totals to compare; read the accounts before and after the transfers",
            )
        } else if self.imported_history.nameless
            && result.guarantee.depends_on_session_order()
            && !known_results.iter().any(in_time)
        {
            Some(
                "this guarantee applies to each client separately, but the file does not say which client issued \
                 each operation",
            )
        } else {
            None
        };
        match why {
            Some(why) => GuaranteeResult::undecided_because(result.guarantee, why),
            None => result,
        }
    }

    /// The status of every model in the hierarchy, given the results so far.
    pub fn consistency_model_statuses(&self) -> ModelStatusMap {
        let (scope, conventions) = history_semantics(&self.imported_history);
        let own = |claim: GuaranteeResult| {
            let model = consistency_model_for_guarantee(claim.guarantee, scope, &conventions)?;
            let (standing, reason) = match claim.holds {
                Some(true) => (ModelStatus::Holds, claim.witness.map(|witness| witness.sentence)),
                Some(false) => {
                    let first = |found: &Counterexample| found.sentence.clone();
                    (ModelStatus::Violated, claim.evidence.as_ref().map(first))
                }
                None => (ModelStatus::Undecided, claim.undecided),
            };
            let reason = reason.unwrap_or_else(|| {
                "This model was checked directly, not inferred from another model.".to_owned()
            });
            Some(CheckedModelResult { model, standing, reason, evidence: claim.evidence.map(Arc::new) })
        };
        let found = self.job_results_so_far();
        let judged = found.iter().map(|claim| claim.guarantee);
        // Guarantees such as conservation are not on the map, but breaking one rules out models that are.
        let off_map = |claim: &&GuaranteeResult| {
            claim.holds == Some(false)
                && consistency_model_for_guarantee(claim.guarantee, scope, &conventions).is_none()
        };
        let ruled_out = found.iter().filter(off_map).flat_map(|broken| {
            Guarantee::ALL.iter().copied().filter(|stronger| guarantee_implies(*stronger, broken.guarantee))
        });
        let mut known = self.model_results_of_finished_jobs.clone();
        let proves_nothing = self.is_history_vacuous || self.imported_history.result_missing_at.is_some();
        known.retain(|known| !(proves_nothing && known.standing == ModelStatus::Holds));
        let is_decided = |guarantee: &Guarantee| {
            found.iter().any(|claim| claim.guarantee == *guarantee && claim.holds.is_some())
        };
        let settled = judged
            .filter(is_decided)
            .chain(ruled_out)
            .map(|guarantee| infer_guarantee_result(guarantee, &found));
        let open = found.iter().filter(|claim| claim.holds.is_none()).cloned();
        known.extend(
            settled.chain(open).map(|claim| self.mark_undecided_if_vacuous(claim, &found)).filter_map(own),
        );
        let mut map = ModelStatusMap::new(known, scope);
        // The map infers it from linearizability, but the history gives no evidence for it.
        let no_loss =
            self.mark_undecided_if_vacuous(GuaranteeResult::satisfied(Guarantee::NoLostWrite), &found);
        let node = map.nodes.iter_mut().find(|node| node.model == Model::NoLostWrite);
        if let Some((node, why)) =
            node.filter(|node| node.standing == ModelStatus::Holds).zip(no_loss.undecided)
        {
            (node.standing, node.reason) = (ModelStatus::Undecided, why);
        }

        if let Some((other, reason)) = &self.other_order {
            for (node, other) in map.nodes.iter_mut().zip(other.consistency_model_statuses().nodes) {
                if node.standing != ModelStatus::Undecided && node.standing != other.standing {
                    (node.standing, node.reason, node.evidence) =
                        (ModelStatus::Undecided, reason.clone(), None);
                }
            }
        }
        map
    }
}

/// Returns whether the history consists of single-object operations or of transactions, and what its file format assumes about
/// initial values and session order.
fn history_semantics(imported: &ImportedHistory) -> (OperationGranularity, HistoryFormatAssumptions) {
    match &imported.subject {
        HistoryContents::Objects(_) => {
            (OperationGranularity::SingleObjectOperations, HistoryFormatAssumptions::jepsen())
        }
        HistoryContents::Transactions(history) => {
            (OperationGranularity::Transactions, history.conventions().clone())
        }
    }
}

/// The consistency model that corresponds to `guarantee`, if any. In a history of transactions, each counts as one operation on
/// the whole database, so linearizability maps to strict serializability.
fn consistency_model_for_guarantee(
    guarantee: Guarantee,
    scope: OperationGranularity,
    conventions: &HistoryFormatAssumptions,
) -> Option<Model> {
    match (scope, guarantee) {
        (OperationGranularity::Transactions, Guarantee::Linearizable) => Some(Model::StrictSerializable),
        (OperationGranularity::Transactions, Guarantee::Sequential) => Some(Model::StrongSessionSerializable),
        _ => model_map::model_for_guarantee_name(guarantee.name(), scope, conventions),
    }
}

/// The result for a guarantee, either found directly or implied by the other results.
fn infer_guarantee_result(guarantee: Guarantee, known_results: &[GuaranteeResult]) -> GuaranteeResult {
    let mut owns = known_results.iter().filter(|claim| claim.guarantee == guarantee);
    let first = owns.clone().next();
    let own = owns.find(|own| own.holds.is_some()).or(first);
    if let Some(own) = own.filter(|own| own.holds == Some(false)) {
        return own.clone();
    }
    // A violation of a weaker guarantee overrides this guarantee's own checker.
    let broken = known_results
        .iter()
        .find(|claim| claim.holds == Some(false) && guarantee_implies(guarantee, claim.guarantee));
    if let Some(broken) = broken {
        return GuaranteeResult { guarantee, ..broken.clone() };
    }
    if let Some(own) = own.filter(|own| own.holds == Some(true)) {
        return own.clone();
    }
    let stronger =
        |claim: &&GuaranteeResult| claim.holds == Some(true) && guarantee_implies(claim.guarantee, guarantee);
    if let Some(stronger) = known_results.iter().find(stronger) {
        return GuaranteeResult::satisfied_with_witness(
            guarantee,
            GuaranteeWitness::implied_by(stronger.guarantee),
        );
    }
    match own {
        Some(own) => own.clone(),
        None => GuaranteeResult::undecided_because(
            guarantee,
            "time ran out before this guarantee was checked; allow more time",
        ),
    }
}

/// The guarantees for transactions, strongest first.
pub const TRANSACTION_GUARANTEES: [Guarantee; 10] = [
    Guarantee::StrictSerializable,
    Guarantee::StrongSessionSerializable,
    Guarantee::StrongSessionSnapshotIsolation,
    Guarantee::Serializable,
    Guarantee::SnapshotIsolation,
    Guarantee::RepeatableRead,
    Guarantee::Causal,
    Guarantee::ReadAtomic,
    Guarantee::ReadCommitted,
    Guarantee::ReadUncommitted,
];

/// The guarantees that apply to a single-object history of this data model, strongest first. `include_extra_kafka_checks` matters only for
/// Kafka histories, where it adds the guarantees that Jepsen would not check.
fn single_object_guarantees(
    model: DataModelName,
    history: &History,
    include_extra_kafka_checks: bool,
) -> Vec<Guarantee> {
    if model == DataModelName::Kafka {
        return crate::kafka::applicable_guarantees(history, include_extra_kafka_checks);
    }
    let mut guarantees = vec![Guarantee::Linearizable];
    guarantees.extend(crate::consistency::supported_guarantees(model));
    for scanned in single_pass::guarantees_decidable_in_one_pass(model) {
        if !guarantees.contains(scanned) {
            guarantees.push(*scanned);
        }
    }
    guarantees
}

/// The guarantees that are checked by default: those that fit the operations, and those that the file expects.
fn default_guarantees(imported: &ImportedHistory) -> Vec<Guarantee> {
    let mut guarantees = match &imported.subject {
        HistoryContents::Transactions(history) => {
            let timed = (0..history.len()).any(|index| history.get(index).began.is_some());
            let needs_time = |guarantee: &Guarantee| *guarantee == Guarantee::StrictSerializable;
            TRANSACTION_GUARANTEES.into_iter().filter(|guarantee| timed || !needs_time(guarantee)).collect()
        }
        HistoryContents::Objects(history) if crate::versioned::is_versioned(history) => {
            vec![Guarantee::Linearizable]
        }
        HistoryContents::Objects(history) => {
            let mut all = single_object_guarantees(imported.model, history, false);
            // Without a final drain, a queue's losses cannot be decided.
            all.retain(|one| {
                *one != Guarantee::NoLostWrite
                    || !objects::is_queue(imported.model)
                    || queues::is_drained(history)
            });
            // By default, one variant of causal consistency is enough.
            all.retain(|one| !matches!(one, Guarantee::WeakCausal | Guarantee::CausalConvergence));
            all
        }
    };
    // No history can show these two.
    let expected = imported
        .asked
        .iter()
        .filter(|one| !matches!(one, Guarantee::Progress | Guarantee::AtomicTransactions));
    guarantees.extend(expected);
    guarantees
}

/// Checks that the guarantee applies to this history.
fn validate_guarantee_applies(
    guarantee: Guarantee,
    imported: &ImportedHistory,
) -> Result<(), HistoryCheckError> {
    let model = imported.model;
    let mut known: Vec<Guarantee> = match &imported.subject {
        HistoryContents::Objects(history) => single_object_guarantees(model, history, true),
        HistoryContents::Transactions(_) => TRANSACTION_GUARANTEES.to_vec(),
    };
    if imported.model.is_transactional() {
        // A transaction counts as one operation on the whole database.
        known.extend([Guarantee::Linearizable, Guarantee::Sequential]);
    }
    let because = match guarantee {
        Guarantee::Progress => Some(
            "liveness can only be checked while a lab runs; a finished history does not show whether pending \
             requests would have completed",
        ),
        Guarantee::AtomicTransactions => Some(
            "a history shows only what the clients saw, not what each participant decided; check read-atomic or \
             serializable instead",
        ),
        _ => None,
    };
    if let Some(because) = because {
        return Err(HistoryCheckError::NotOfHistory { guarantee, because });
    }
    if !known.contains(&guarantee) {
        let names: Vec<&str> = known.iter().map(|one| one.name()).collect();
        return Err(HistoryCheckError::NotOfModel { guarantee, model, known: names.join(", ") });
    }
    if let HistoryContents::Transactions(history) = &imported.subject
        && matches!(guarantee, Guarantee::StrictSerializable | Guarantee::Linearizable)
        && !history.has_real_time()
    {
        return Err(HistoryCheckError::NotOfHistory {
            guarantee,
            because: "the file does not record when every transaction began and ended; check strong-session-serializable \
                 instead",
        });
    }
    Ok(())
}

/// Whether every history that satisfies `stronger` also satisfies `weaker`. This follows the hierarchy of consistency models,
/// plus a few special cases for sets, counters and banks. Nothing implies `no-negative-balance`, because even a linearizable bank
/// may allow overdrafts.
fn guarantee_implies(stronger: Guarantee, weaker: Guarantee) -> bool {
    use Guarantee as G;
    let is_above = |scope: OperationGranularity| {
        let model = |guarantee: G| {
            model_map::model_for_guarantee_name(guarantee.name(), scope, &HistoryFormatAssumptions::jepsen())
        };
        model(stronger)
            .zip(model(weaker))
            .is_some_and(|(stronger, weaker)| stronger.is_at_least_as_strong_as(weaker))
    };
    match (stronger, weaker) {
        (G::Linearizable, G::NoLostOrStaleElement | G::CounterWithinBounds)
        | (G::Linearizable | G::Sequential, G::BalanceConservation)
        | (G::NoLostOrStaleElement, G::NoLostWrite) => true,
        _ => {
            is_above(OperationGranularity::SingleObjectOperations)
                || is_above(OperationGranularity::Transactions)
        }
    }
}

/// The display name of the client with this lane number. Each client has one lane (row) in the timeline.
fn client_name(imported: &ImportedHistory, lane: u32) -> String {
    if let HistoryContents::Transactions(history) = &imported.subject {
        return history.process_display_name(lane);
    }
    imported.lanes.get(lane as usize).map_or_else(|| format!("c{lane}"), ToString::to_string)
}
