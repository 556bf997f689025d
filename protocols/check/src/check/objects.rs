//! Plans the jobs for single-object histories, checks the guarantees weaker than linearizability, and formats
//! counterexamples.

use crate::consistency::{
    ConsistencyCheck, ConsistencyOptions, ConsistencyResult, EventTimestampsByPosition, StalenessBound,
    supported_guarantees,
};
use crate::explanation::ViolationExplanation;
use crate::history::{History, Operation, Outcome};
use crate::isolation::lattice::guarantee_name_in_prose;
use crate::models::{Model, RegisterCall, SingleValueModel};
use crate::names::{DataModelName, Guarantee};
use crate::proof::ViolationProof;
use crate::read::{HistoryContents, ImportedHistory};
use crate::sorting::SharedSort;
use crate::value::Value;

use super::drains::expand_drains_into_dequeues;
use super::final_reads;
use super::kafka::KafkaHistoryCheckJob;
use super::real_time_order::RealTimeOrderCheckJob;
use super::single_pass::{self, SinglePassCheckJob};
use super::versioned_store::VersionedStoreJob;
use super::{
    CheckJob, Counterexample, DEFAULT_MEMORY_LIMIT_BYTES, GuaranteeResult, GuaranteeWitness,
    HistoryCheckError, HistoryCheckOptions, counterexample_from_explanation, guarantee_implies,
};

/// Creates the jobs that check `guarantees` on a history of single-object operations, in the order in which they should run.
/// Fails if the data model does not support one of the operations.
pub(super) fn plan_object_jobs(
    imported: &ImportedHistory,
    history: &History,
    guarantees: &[Guarantee],
    request: &HistoryCheckOptions,
) -> Result<Vec<Box<dyn CheckJob>>, HistoryCheckError> {
    if imported.model == DataModelName::Kafka {
        return Ok(vec![Box::new(KafkaHistoryCheckJob {
            requested_guarantees: guarantees.to_vec(),
            report: None,
        })]);
    }
    if imported.model == DataModelName::Kv && crate::versioned::is_versioned(history) {
        return Ok(vec![Box::new(VersionedStoreJob::new(imported, history)?)]);
    }
    let scanned = single_pass::guarantees_decidable_in_one_pass(imported.model);
    let searched: Vec<Guarantee> = guarantees.iter().copied().filter(|one| !scanned.contains(one)).collect();
    let in_time = RealTimeOrderCheckJob::for_single_object_history(imported, history, &searched, request)?;
    // Linearizability takes half of the memory, and each of the two examinations a quarter.
    let memory =
        request.memory.unwrap_or(DEFAULT_MEMORY_LIMIT_BYTES) / if searched.len() > 1 { 4 } else { 1 };
    let examination = |guarantees: Vec<Guarantee>| -> Box<dyn CheckJob> {
        let request = HistoryCheckOptions { memory: Some(memory), ..request.clone() };
        Box::new(WeakConsistencyCheckJob {
            requested_guarantees: guarantees,
            request,
            consistency_check: None,
            history_with_drains_as_dequeues: None,
        })
    };
    let mut jobs: Vec<Box<dyn CheckJob>> = Vec::new();
    if searched.len() < guarantees.len() {
        jobs.push(Box::new(SinglePassCheckJob {
            allowed_staleness_nanos: request.settle,
            results: Vec::new(),
        }));
    }
    // The search treats a read that omits accounts as a read of the others. Only the total shows that money is
    // missing, so conservation comes first, whether or not it was requested.
    if imported.model == DataModelName::Bank {
        jobs.push(examination(vec![Guarantee::BalanceConservation]));
    }
    let is_left = |one: &Guarantee| searched.contains(one) && *one != Guarantee::BalanceConservation;
    let weaker = supported_guarantees(imported.model).into_iter().filter(is_left);
    let (sequential, others): (Vec<_>, Vec<_>) = weaker.partition(|one| *one == Guarantee::Sequential);
    let [sequential, others] =
        [sequential, others].map(|guarantees| (!guarantees.is_empty()).then(|| examination(guarantees)));
    let in_time = in_time.map(|job| Box::new(job) as Box<dyn CheckJob>);
    // Sets and counters are often only eventually consistent, and their search is slow, so it must not delay the rest.
    let order = match imported.model {
        DataModelName::Set | DataModelName::Counter => [others, in_time, sequential],
        _ => [in_time, others, sequential],
    };
    jobs.extend(order.into_iter().flatten());
    Ok(jobs)
}

pub(super) fn is_queue(model: DataModelName) -> bool {
    matches!(model, DataModelName::Queue | DataModelName::UnorderedQueue)
}

/// Translates a proof about a rewritten history back to the operations of the original `history`. `id_scale_factor` is the factor
/// by which the rewrite multiplied IDs and positions.
pub(super) fn map_proof_to_original_history(
    history: &History,
    proof: &ViolationProof,
    id_scale_factor: u64,
) -> ViolationProof {
    let (mut proof, at) = (proof.clone(), proof.at / id_scale_factor);
    for operation in &mut proof.operations {
        if let Some(original) =
            history.get(operation.id / id_scale_factor).and_then(|original| original.as_of_position(at))
        {
            *operation = original;
        }
    }
    // Show an expanded drain only once.
    proof.operations.dedup_by_key(|operation| operation.id);
    proof.sources.iter_mut().for_each(|id| *id /= id_scale_factor);
    for why in &mut proof.whys {
        (why.earlier, why.later) = (why.earlier.map(|id| id / id_scale_factor), why.later / id_scale_factor);
    }
    proof.whys.retain(|why| why.earlier != Some(why.later));
    proof.whys.dedup();
    proof
}

/// Converts the proof of a violation into a counterexample for display, with a prose explanation and hints about likely causes.
pub(super) fn counterexample_from_proof(
    imported: &ImportedHistory,
    history: &History,
    proof: &ViolationProof,
) -> Counterexample {
    let mut shown = proof.clone();
    for operation in &mut shown.operations {
        let origin = history.index_of(operation.id).and_then(|index| imported.origins.get(index as usize));
        if origin.is_some_and(|origin| origin.is_broadcast) {
            operation.function = "broadcast".into();
        }
    }
    let mut explanation = shown.explain_with_client_names(&|lane| super::client_name(imported, lane));
    add_type_mismatch_hint(imported, history, &mut explanation);
    if proof.is_unwritten_value_read() {
        add_read_before_write_hint(imported, history, &mut explanation);
    }
    counterexample_from_explanation(imported, explanation)
}

/// A value's text without its type, so that 47 and "47", `:a` and `a`, or a value and its singleton list or map
/// compare equal.
fn value_text_ignoring_type(value: &Value) -> String {
    match value {
        Value::Word(word) => word.strip_prefix(':').unwrap_or(word).to_owned(),
        Value::Text(text) => text.to_string(),
        Value::List(items) if items.len() == 1 => value_text_ignoring_type(&items[0]),
        Value::Map(pairs) if pairs.len() == 1 => value_text_ignoring_type(&pairs[0].1),
        other => other.to_string(),
    }
}

/// Adds a hint if an observed value was never written but matches a written one except for its type. This usually
/// means that the client logs numbers as strings, not that the store is faulty.
fn add_type_mismatch_hint(
    imported: &ImportedHistory,
    history: &History,
    explanation: &mut ViolationExplanation,
) {
    // Other reads return a collection or a sum, which need not have the type of what was written.
    let returns_written_value =
        |reader: &&Operation| imported.model.is_register_like() || reader.function == "dequeue";
    let found = explanation.proof.iter().find_map(|proof| {
        let reader = history
            .get(proof.id)
            .filter(|reader| reader.outcome == Outcome::Ok)
            .filter(returns_written_value)?;
        let seen = reader.output.first()?;
        let on_key = || history.operations().iter().filter(|one| one.key == reader.key);
        if on_key().any(|one| one.function == "append" || one.input.last() == Some(seen)) {
            return None;
        }
        let is_alike = |given: &Value| value_text_ignoring_type(given) == value_text_ignoring_type(seen);
        let writer = on_key().find(|one| one.input.last().is_some_and(is_alike))?;
        Some((seen, writer.input.last()?, history.index_of(writer.id)?))
    });
    let Some((seen, written, op_index)) = found else { return };
    let line = imported
        .origins
        .get(op_index as usize)
        .map_or(0, crate::read::OperationFileMetadata::invocation_line);
    explanation.because.push(format!(
        "Line {line} writes {written}, which differs from {seen} only in its type. Check that the client logs \
         responses without converting them."
    ));
}

/// If the value that a read returned was first written only after the read had completed, says so in `explanation`.
fn add_read_before_write_hint(
    imported: &ImportedHistory,
    history: &History,
    explanation: &mut ViolationExplanation,
) {
    let later = explanation.proof.iter().find_map(|proof| {
        let reader = history.get(proof.id)?;
        let seen = SingleValueModel::KeyValue.call(reader).ok()??.observed_value()?.clone();
        let wrote = |one: &&Operation| {
            let pending =
                Operation { outcome: Outcome::Pending, output: Default::default(), ..(*one).clone() };
            let call = SingleValueModel::KeyValue.call(&pending).ok().flatten();
            one.id != reader.id
                && one.outcome != Outcome::Failed
                && one.key == reader.key
                && call.is_some_and(|call| call.written_value() == Some(&seen))
        };
        let first = history.operations().iter().find(wrote)?;
        (Some(first.invoked) > reader.completed).then_some((first, seen))
    });
    let Some((later, seen)) = later else { return };
    let line = history.index_of(later.id).and_then(|op_index| imported.origins.get(op_index as usize));
    let line = line.map_or_else(String::new, |origin| format!(" (line {})", origin.invocation_line()));
    let client = super::client_name(imported, later.lane);
    let headline = format!("{} yet.", explanation.headline.trim_end_matches('.'));
    explanation
        .because
        .push(format!("The first write of {seen}, by {client}, began only after that response{line}."));
    explanation.headline = headline;
}

/// Adds to `proof` the reads that show where its appends took effect. An append is rewritten as a compare-and-set based on a read
/// that returned its value, so the proof needs one such read for each append. Returns true if any read was added.
pub(super) fn complete_proof_with_append_readers(history: &History, proof: &mut ViolationProof) -> bool {
    let value = |one: &Operation| match SingleValueModel::KeyValue.call(one) {
        Ok(Some(RegisterCall::Read(Some(value)))) if one.outcome == Outcome::Ok => Some(value),
        _ => None,
    };
    let shows = |one: &Operation, piece: &Value| match (value(one), piece) {
        (Some(Value::Text(text)), Value::Text(piece)) => text.contains(&**piece),
        (Some(Value::List(items)), piece) => items.contains(piece),
        _ => false,
    };
    let mut more: Vec<&Operation> = Vec::new();
    for append in proof.necessary_operations().filter(|one| one.function == "append") {
        let Some(piece) = append.input.first() else { continue };
        if proof.operations.iter().chain(more.iter().copied()).any(|one| shows(one, piece)) {
            continue;
        }
        let all = history.operations().iter().filter(|one| one.key == append.key);
        more.extend(all.filter(|one| shows(one, piece)).min_by_key(|one| one.completed));
    }
    let added = !more.is_empty();
    let more: Vec<Operation> = more.into_iter().cloned().collect();
    proof.operations.retain(|one| more.iter().all(|other| other.id != one.id));
    proof.operations.extend(more);
    proof.operations.order_by(|one| one.invoked);
    added
}

/// The job that checks some of the guarantees weaker than linearizability.
struct WeakConsistencyCheckJob {
    requested_guarantees: Vec<Guarantee>,
    /// The caller's options, except that the memory limit is only this job's share of the total for all jobs.
    request: HistoryCheckOptions,
    consistency_check: Option<Box<ConsistencyCheck>>,
    /// The history with each of a queue's `drain` operations replaced by dequeues, and the factor by which its operation IDs were
    /// multiplied to make room for them. `None` if there is no `drain`.
    history_with_drains_as_dequeues: Option<(History, u64)>,
}

/// The timestamps of the history's events. If the file omits any, or they go backwards, the result has no timestamps and measures
/// time in history positions.
fn event_timestamps(imported: &ImportedHistory, history: &History) -> EventTimestampsByPosition {
    let mut clock: Vec<(u64, u64)> = Vec::with_capacity(history.operations().len() * 2);
    for (operation, origin) in
        history.operations().iter().zip(&imported.origins).skip(imported.synthetic_operations as usize)
    {
        let events = [
            (Some(operation.invoked), origin.invoked_nanos()),
            (operation.completed, origin.completed_nanos()),
        ];
        for (position, time) in events {
            let Some(position) = position else { continue };
            let Some(time) = time.and_then(|time| u64::try_from(time).ok()) else {
                return EventTimestampsByPosition::default();
            };
            clock.push((position, time));
        }
    }
    clock.sort_unstable();
    if clock.windows(2).any(|pair| pair[0].1 > pair[1].1) {
        // Timestamps that go backwards are unusable.
        return EventTimestampsByPosition::default();
    }
    EventTimestampsByPosition::from_timestamps(clock)
}

impl CheckJob for WeakConsistencyCheckJob {
    fn skip_already_decided_checks(
        &mut self,
        _imported: &ImportedHistory,
        known_claims: &[GuaranteeResult],
    ) -> bool {
        let is_known = |guarantee: Guarantee| {
            known_claims.iter().any(|claim| match claim.holds {
                Some(true) => guarantee_implies(claim.guarantee, guarantee),
                Some(false) => guarantee_implies(guarantee, claim.guarantee),
                None => false,
            })
        };
        // Keep bounded staleness, because its measurements are of interest even if the verdict is known.
        let before = self.requested_guarantees.len();
        self.requested_guarantees.retain(|one| *one == Guarantee::BoundedStaleness || !is_known(*one));
        if self.requested_guarantees.len() < before {
            self.consistency_check = None;
        }
        !self.requested_guarantees.is_empty()
    }

    fn advance(&mut self, imported: &ImportedHistory, steps: u64) -> bool {
        let HistoryContents::Objects(history) = &imported.subject else { return true };
        if self.consistency_check.is_none() && is_queue(imported.model) {
            self.history_with_drains_as_dequeues = expand_drains_into_dequeues(history, false).ok().flatten();
        }
        let history =
            self.history_with_drains_as_dequeues.as_ref().map_or(history, |(rewritten, _)| rewritten);
        let examination = self.consistency_check.get_or_insert_with(|| {
            let setting = ConsistencyOptions {
                times: event_timestamps(imported, history),
                synthetic_operations: imported.synthetic_operations,
                memory: self.request.memory,
                bound: self.request.bound,
                settle: self.request.settle,
                ..ConsistencyOptions::default()
            };
            Box::new(ConsistencyCheck::new(history, imported.model, &self.requested_guarantees, &setting))
        });
        examination.advance(history, steps)
    }

    fn guarantee_results(&self, imported: &ImportedHistory) -> Vec<GuaranteeResult> {
        let (HistoryContents::Objects(history), Some(examination)) =
            (&imported.subject, &self.consistency_check)
        else {
            return Vec::new();
        };
        let id_scale_factor =
            self.history_with_drains_as_dequeues.as_ref().map_or(1, |(_, id_scale_factor)| *id_scale_factor);
        let claim = |guarantee: &Guarantee| match examination.result_for(*guarantee) {
            ConsistencyResult::Holds(witness)
                if *guarantee == Guarantee::BoundedStaleness
                    && self.request.bound == StalenessBound::default()
                    && examination.has_stale_read() =>
            {
                let reason = format!(
                    "the history states no limit; to set one in a file, add potholes-staleness, in nanoseconds, to its first event. {}",
                    witness.figures.unwrap_or_default()
                );
                GuaranteeResult::undecided_because(*guarantee, reason.trim_end_matches('.'))
            }
            ConsistencyResult::Holds(_)
                if (*guarantee, imported.model) == (Guarantee::NoLostWrite, DataModelName::Set)
                    && let Some(evidence) = final_reads::find_missing_element(imported, history) =>
            {
                GuaranteeResult::violated(*guarantee, evidence)
            }
            ConsistencyResult::Holds(witness) => {
                let op_index = |id: &u64| history.index_of(*id / id_scale_factor).map(u64::from);
                let order: Vec<u64> = witness.order.iter().flatten().filter_map(op_index).collect();
                let sentence = match witness.figures {
                    Some(figures) => figures,
                    None if order.is_empty() => "No response violates this guarantee.".to_owned(),
                    None => "A total order that preserves each client's own order explains every response."
                        .to_owned(),
                };
                GuaranteeResult::satisfied_with_witness(*guarantee, GuaranteeWitness { sentence, order })
            }
            ConsistencyResult::Undecided(why) => GuaranteeResult::undecided_because(*guarantee, why),
            ConsistencyResult::Broken(None) => {
                let sentence = format!(
                    "The history violates {}, but time ran out before a minimal proof was found.",
                    guarantee_name_in_prose(*guarantee)
                );
                GuaranteeResult::violated(
                    *guarantee,
                    Counterexample { sentence, ..Counterexample::default() },
                )
            }
            ConsistencyResult::Broken(Some(proof)) => {
                let proof = if id_scale_factor == 1 {
                    proof
                } else {
                    map_proof_to_original_history(history, &proof, id_scale_factor)
                };
                GuaranteeResult::violated(*guarantee, counterexample_from_proof(imported, history, &proof))
            }
        };
        self.requested_guarantees.iter().map(claim).collect()
    }
}
