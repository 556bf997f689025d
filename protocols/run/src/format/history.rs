//! Converts the kernel's operations into the checkers' types, and exports a run's history for other tools.

use sim::collections::ordered::SortedMap;
use std::sync::Arc;

use crate::run::Run;
use crate::verdict::offered_guarantees::{guarantees_after_events, settings_after_each_change};
use check::HistoryError;
use check::check::HistoryCheck;
use check::names::{DataModelName, Guarantee};
use check::read::{HistoryFile, ImportedHistory};
use check::write::{OutputFormat, write_history};
use sim::ids::{ActorId, EventId, OperationId};
use sim::trace::timeline_data;
use sim::trace::{HistoryStep, Trace};

/// Converts a value into the checkers' type.
pub fn to_checker_value(value: &timeline_data::Value) -> check::Value {
    match value {
        timeline_data::Value::Nil => check::Value::Nil,
        timeline_data::Value::Int(n) => check::Value::Int(*n),
        timeline_data::Value::Text(text) => check::Value::Text(text.clone()),
        timeline_data::Value::Actor(id) => check::Value::from(id.to_string().as_str()),
        timeline_data::Value::List(items) => {
            check::Value::List(items.iter().map(self::to_checker_value).collect())
        }
    }
}

/// Converts a list of values into the checkers' type.
pub fn to_checker_values(values: &[timeline_data::Value]) -> check::Values {
    values.iter().map(to_checker_value).collect()
}

/// Returns an operation's output in the checkers' type. If a successful read of a register or a key has no output, its
/// result is nil. Otherwise the checkers would treat the result as unknown, and miss a lost write.
fn to_checker_output(
    operation: &timeline_data::OperationRecord,
    model: Option<DataModelName>,
) -> check::Values {
    let is_read_of_one_value = match model {
        Some(DataModelName::Register | DataModelName::CasRegister) => operation.function == "read",
        Some(DataModelName::Kv) => matches!(operation.function, "read" | "get") && !operation.key.is_empty(),
        _ => false,
    };
    let has_found_nothing = is_read_of_one_value
        && operation.outcome == timeline_data::OperationOutcome::Ok
        && operation.output.is_empty();
    to_checker_values(if has_found_nothing { &[timeline_data::Value::Nil] } else { &operation.output })
}

/// Converts an outcome into the checkers' type.
pub fn to_checker_outcome(outcome: timeline_data::OperationOutcome) -> check::Outcome {
    match outcome {
        timeline_data::OperationOutcome::Pending => check::Outcome::Pending,
        timeline_data::OperationOutcome::Ok => check::Outcome::Ok,
        timeline_data::OperationOutcome::Failed => check::Outcome::Failed,
        timeline_data::OperationOutcome::Unknown => check::Outcome::Unknown,
    }
}

/// Returns an operation's invocation in the checkers' type.
pub fn to_checker_invocation(operation: &timeline_data::OperationRecord) -> check::Invocation {
    check::Invocation {
        id: operation.id.0,
        lane: u32::from(operation.client.number()),
        process: operation.process,
        function: operation.function.into(),
        key: (!operation.key.is_empty()).then(|| operation.key.clone()),
        input: to_checker_values(&operation.input),
    }
}

/// Looks up an operation by ID.
pub fn find_operation(trace: &Trace, id: OperationId) -> Option<&timeline_data::OperationRecord> {
    trace.timeline.operations.get(usize::try_from(id.0).ok()?)
}

/// Whether `operation` is an administrative request, such as one that moves a shard, and so no part of the checked history. A lab that
/// is defined by text records those under this key.
pub(crate) fn is_administrative(operation: &timeline_data::OperationRecord) -> bool {
    &*operation.key == "admin request"
}

fn find_checked_operation(trace: &Trace, id: OperationId) -> Option<&timeline_data::OperationRecord> {
    find_operation(trace, id).filter(|operation| !is_administrative(operation))
}

/// The number of operation invocations and completions that occur within the first `event_count` events.
pub(crate) fn history_event_count(trace: &Trace, event_count: EventId) -> usize {
    trace.history.partition_point(|(event, _)| *event < event_count)
}

/// Gives the checkers the invocation or completion at `trace.history[step_index]`. The checkers refer to it by that index.
///
/// # Errors
/// If the step is inconsistent with the history so far, or is not valid for the data model.
pub fn feed_step_to_checkers(
    checkers: &mut check::LiveCheckers,
    trace: &Trace,
    step_index: usize,
) -> Result<(), check::RejectedEventError> {
    let Some((event, step)) = trace.history.get(step_index) else { return Ok(()) };
    let (HistoryStep::Invoked(id) | HistoryStep::Completed(id)) = *step;
    let Some(operation) = find_checked_operation(trace, id) else { return Ok(()) };
    if checkers.needs_event_timestamps() {
        checkers.record_timestamp(step_index as u64, trace.event(*event).map_or(0, |record| record.at.0));
    }
    match step {
        HistoryStep::Invoked(_) => {
            checkers.record_invocation(step_index as u64, to_checker_invocation(operation))
        }
        HistoryStep::Completed(_) => {
            let output = to_checker_output(operation, Some(checkers.model()));
            checkers.record_completion(step_index as u64, id.0, to_checker_outcome(operation.outcome), output)
        }
    }
}

/// Converts a trace's client operations into a history that can be written to a file. `model` names the data model, such as
/// `kafka`. Each invocation and completion gets its index in the history as its position, and its simulated time as its
/// timestamp.
///
/// # Errors
/// If the history is inconsistent, which never happens with traces from the simulator.
pub fn export_history(trace: &Trace, model: &str) -> Result<ImportedHistory, HistoryError> {
    export_history_until(trace, model, EventId(u64::MAX))
}

/// Like [`export_history`], for the trace of `run`. The result also lists the guarantees that the lab offers in that run, as far as
/// a history can show them, and their time limits. If there are none, it lists only [`Guarantee::Progress`].
///
/// # Errors
/// As for [`export_history`].
pub fn export_run_history(run: &Run, trace: &Trace) -> Result<HistoryFile, HistoryError> {
    let lab = run.lab();
    let mut file = HistoryFile::from(export_history(trace, lab.model(&run.parameters))?);
    let mut offered = guarantees_after_events(lab, &run.parameters, trace, EventId(u64::MAX));
    offered.retain(|term| term.not_guaranteed_reason.is_none());
    let limit = |guarantee: Guarantee| {
        let term = offered.iter().find(|term| term.claimed_by_lab.guarantee == guarantee.name());
        term?.claimed_by_lab.within.map(|span| span.0)
    };
    (file.limits.staleness, file.limits.settle) =
        (limit(Guarantee::BoundedStaleness), limit(Guarantee::Convergent));
    let mut implied = lab.history_guarantees(&run.parameters);
    for parameters in settings_after_each_change(&run.parameters, trace, EventId(u64::MAX)) {
        let still = lab.history_guarantees(&parameters);
        implied.retain(|id| still.contains(id));
    }
    let ids = offered.iter().map(|term| term.claimed_by_lab.guarantee).chain(implied);
    let history = &mut file.history;
    for guarantee in ids.filter_map(|id| id.parse().ok()) {
        if !history.guessed
            && HistoryCheck::can_check(history, guarantee)
            && !history.asked.contains(&guarantee)
        {
            history.asked.push(guarantee);
        }
    }
    if history.asked.is_empty() {
        history.asked.push(Guarantee::Progress);
    }
    Ok(file)
}

/// Like [`export_history`], for the first `event_count` events only.
///
/// # Errors
/// As for [`export_history`].
pub fn export_history_until(
    trace: &Trace,
    model: &str,
    event_count: EventId,
) -> Result<ImportedHistory, HistoryError> {
    let data_model = model.parse().ok();
    let mut history = check::History::new();
    let mut lanes: Vec<Arc<str>> = Vec::new();
    let mut processes = ProcessIdAllocator::for_trace(trace);
    for (at, (_, step)) in trace.history.iter().take_while(|(event, _)| *event < event_count).enumerate() {
        let (HistoryStep::Invoked(id) | HistoryStep::Completed(id)) = *step;
        let Some(operation) = find_checked_operation(trace, id) else { continue };
        let lane = usize::from(operation.client.number());
        for unknown in lanes.len()..=lane {
            lanes.push(Arc::from(format!("c{unknown}")));
        }
        lanes[lane] = Arc::from(operation.client.to_string());
        match step {
            HistoryStep::Invoked(_) => {
                let process = processes.assign_process(operation);
                let mut invocation = check::Invocation { process, ..to_checker_invocation(operation) };
                if model == "kafka" {
                    invocation.input = to_kafka_checker_input(operation.function, invocation.input);
                }
                history.record_invocation(at as u64, invocation)?;
            }
            HistoryStep::Completed(_) => {
                let outcome = to_checker_outcome(operation.outcome);
                let mut output = to_checker_output(operation, data_model);
                if model == "kafka" && operation.function == "poll" {
                    output = output.iter().map(convert_kafka_poll_result).collect();
                }
                processes.release_process_if_outcome_known(operation);
                history.record_completion(at as u64, id.0, outcome, output)?;
            }
        }
    }
    let time = |position: u64| {
        let (event, _) = trace.history.get(usize::try_from(position).ok()?)?;
        i64::try_from(trace.event(*event)?.at.0).ok()
    };
    Ok(ImportedHistory::from_history(data_model, history.with_rejected_txns_as_reads(), lanes, &time))
}

/// Restores a map, which a trace stores as a list of `[key, value]` pairs.
fn pairs_to_map(value: &check::Value) -> check::Value {
    let check::Value::List(pairs) = value else { return value.clone() };
    check::Value::map(pairs.iter().filter_map(|pair| match pair {
        check::Value::List(pair) if pair.len() == 2 => Some((pair[0].clone(), pair[1].clone())),
        _ => None,
    }))
}

/// Converts the arguments of a Kafka request to the form that the checker reads. For example, a poll's become the map `{offsets
/// {log offset}}`.
fn to_kafka_checker_input(function: &str, input: check::Values) -> check::Values {
    let argument = match (function, &input[..]) {
        ("poll", [_, offsets]) => check::Value::map([("offsets".into(), pairs_to_map(offsets))]),
        ("commit_offsets", [offsets]) => pairs_to_map(offsets),
        _ => return input,
    };
    std::iter::once(argument).collect()
}

/// Converts the key-value pairs in the result of a Kafka poll back into a map, giving the form that the checker reads: `[["poll"
/// {log [[offset message]]}]]`.
fn convert_kafka_poll_result(result: &check::Value) -> check::Value {
    let check::Value::List(steps) = result else { return result.clone() };
    let restore = |step: &check::Value| match step {
        check::Value::List(parts) if parts.len() == 2 => {
            vec![parts[0].clone(), pairs_to_map(&parts[1])].into()
        }
        other => other.clone(),
    };
    check::Value::List(steps.iter().map(restore).collect())
}

/// Assigns process IDs so that each process has at most one open operation, as history files require. A client with
/// concurrent operations, such as one that simulates many devices, becomes several processes.
struct ProcessIdAllocator {
    /// The open operation of each busy process.
    open_operation_by_process: SortedMap<u64, OperationId>,
    /// The additional process IDs allocated to each client because its operations overlapped.
    extra_process_ids_by_client: SortedMap<ActorId, Vec<u64>>,
    next_process_id: u64,
}

impl ProcessIdAllocator {
    fn for_trace(trace: &Trace) -> Self {
        let next =
            trace.timeline.operations.iter().map(|operation| operation.process.saturating_add(1)).max();
        Self {
            open_operation_by_process: SortedMap::new(),
            extra_process_ids_by_client: SortedMap::new(),
            next_process_id: next.unwrap_or(0),
        }
    }

    /// Assigns a free process to a new operation and returns its ID.
    fn assign_process(&mut self, operation: &timeline_data::OperationRecord) -> u64 {
        let Self { open_operation_by_process, extra_process_ids_by_client, next_process_id } = self;
        let extra_process_ids_by_client = extra_process_ids_by_client.entry(operation.client).or_default();
        let own = std::iter::once(operation.process).chain(extra_process_ids_by_client.iter().copied());
        let free = own.into_iter().find(|process| !open_operation_by_process.contains_key(process));
        let process = free.unwrap_or_else(|| {
            extra_process_ids_by_client.push(*next_process_id);
            *next_process_id += 1;
            *next_process_id - 1
        });
        open_operation_by_process.insert(process, operation.id);
        process
    }

    /// Frees an operation's process. After an unknown outcome the process stays busy, because the operation may still take
    /// effect.
    fn release_process_if_outcome_known(&mut self, operation: &timeline_data::OperationRecord) {
        if matches!(
            operation.outcome,
            timeline_data::OperationOutcome::Ok | timeline_data::OperationOutcome::Failed
        ) {
            self.open_operation_by_process.retain(|_, id| *id != operation.id);
        }
    }
}

/// Returns the history as JSON Lines in the format of [`mod@check::write`]: one line per invocation or completion, with Jepsen's
/// event types (`invoke`, `ok`, `fail`, `info`).
///
/// # Errors
/// As for [`export_history`].
pub fn to_json_lines(trace: &Trace, model: &str) -> Result<String, HistoryError> {
    let mut bytes = Vec::new();
    // Writing to a Vec cannot fail.
    let _ = write_history(&export_history(trace, model)?, OutputFormat::JsonLines, &mut bytes);
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}
