//! Parses operations on Kafka logs, in the formats that Jepsen's and Maelstrom's clients log and in that of the raw
//! RPCs.
//!
//! | operation | request | response |
//! |-|-|-|
//! | `send`, `poll`, `txn` | `[[:send log msg] [:poll]]` | `[[:send log [offset msg]] [:poll {log [[offset msg] ..]}]]` |
//! | `send` | `{key log, msg message}` | `{offset number}` |
//! | `poll` | `{offsets {log offset}}`, the starting offsets | `{msgs {log [[offset message] ..]}}` |
//! | `send` with a log as key | message | offset |
//! | `poll` with a log as key | starting offset | message, its offset |
//! | `assign`, `subscribe` | `[log ..]` | |
//!
//! Committed offsets (`commit_offsets`, `list_committed_offsets`) only tell clients where to resume, so their effect
//! shows up in polls. Unknown offsets are nil or omitted.

use std::sync::Arc;

use crate::history::{Operation, Outcome};
use crate::read::error::{ReadError, ReadErrorCause};
use crate::read::origin::OperationFileMetadata;
use crate::value::{Value, as_pair};
use text::shorten;

/// A message in a log, with its offset if known.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct LogEntry {
    pub log_name: Arc<str>,
    pub offset: Option<i64>,
    pub message: Value,
}

/// The effect of an operation on the logs.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum KafkaOperation {
    /// The operation sends messages, polls them, or both.
    SendsAndPolls {
        /// The messages sent, in order.
        sends: Vec<LogEntry>,
        /// The messages polled, in order.
        polls: Vec<LogEntry>,
        /// The starting offsets that the poll requested, if any.
        requested_start_offsets: Vec<(Arc<str>, i64)>,
        /// The logs that were assigned to or revoked from the client during the operation (a rebalance).
        rebalanced_logs: Vec<Arc<str>>,
    },
    /// The operation changes which logs the client polls (`assign` or `subscribe`).
    AssignLogs {
        /// The newly assigned logs.
        newly_assigned_logs: Vec<Arc<str>>,
        /// Whether the client seeks to the beginning of each log.
        from_beginning: bool,
    },
    /// The operation has no effect that the checker can observe, such as `commit_offsets`.
    NoObservableEffect,
}

/// The functions that a Kafka history may contain.
pub(crate) const KAFKA_FUNCTION_NAMES: [&str; 9] = [
    "send",
    "poll",
    "txn",
    "assign",
    "subscribe",
    "commit_offsets",
    "list_committed_offsets",
    "crash",
    "debug-topic-partitions",
];

/// Whether the operations form a Kafka history: all use Kafka functions, and at least one sends or polls a message.
pub(crate) fn is_kafka_history(operations: &[Operation]) -> bool {
    let sends = |op: &Operation| matches!(parse_kafka_operation(op), Some(KafkaOperation::SendsAndPolls { sends, polls, .. }) if !(sends.is_empty() && polls.is_empty()));
    operations.iter().all(|one| KAFKA_FUNCTION_NAMES.contains(&&*one.function))
        && operations.iter().any(sends)
}

/// Whether `name` is `send` or `poll`, the micro-operations that only Kafka transactions contain.
pub(crate) fn is_kafka_micro_op(name: &str) -> bool {
    matches!(name, "send" | "poll")
}

/// Checks that an operation is a well-formed Kafka operation whose response matches its request.
///
/// # Errors
/// If it is not. The error gives the line.
pub(crate) fn validate_operation(
    operation: &Operation,
    origin: &OperationFileMetadata,
) -> Result<(), ReadError> {
    let function = operation.function.to_string();
    if !KAFKA_FUNCTION_NAMES.contains(&&*function) {
        let known = "send, poll, txn, assign, subscribe, commit_offsets, list_committed_offsets";
        let found = format!("`{function}`");
        return Err(ReadError::on_line(
            origin.invocation_line(),
            ReadErrorCause::NotOfModel { model: "kafka", found, known },
        ));
    }
    let Some(KafkaOperation::SendsAndPolls { sends: response, .. }) = parse_kafka_operation(operation) else {
        if parse_kafka_operation(operation).is_some() {
            return Ok(());
        }
        let found = operation
            .output
            .first()
            .or(operation.input.first())
            .map_or_else(String::new, ToString::to_string);
        let takes = "steps such as [[:send log message]] or [[:poll]], with results such as [[:send log [offset \
             message]]] or [[:poll {log [[offset message]]}]]";
        return Err(ReadError::on_line(
            origin.invocation_line(),
            ReadErrorCause::BadArguments { function, takes, found: shorten::after(&found, 60) },
        ));
    };
    let open = Operation { output: Default::default(), outcome: Outcome::Pending, ..operation.clone() };
    let Some(KafkaOperation::SendsAndPolls { sends: request, .. }) = parse_kafka_operation(&open) else {
        return Ok(());
    };
    let same = |(one, other): (&LogEntry, &LogEntry)| {
        (&one.log_name, &one.message) == (&other.log_name, &other.message)
    };
    let fits = request.len() == response.len() && request.iter().zip(&response).all(same);
    if operation.outcome != Outcome::Ok || operation.input.is_empty() || fits {
        return Ok(());
    }
    let listed = |sends: &[LogEntry]| match sends {
        [] => "nothing".to_owned(),
        some => some
            .iter()
            .map(|one| format!("message {} to log {}", one.message, one.log_name))
            .collect::<Vec<_>>()
            .join(", "),
    };
    let because = format!(
        "the request sends {}, but the response reports sending {}",
        listed(&request),
        listed(&response)
    );
    let line = origin.completion_line().unwrap_or(origin.invocation_line());
    Err(ReadError::on_line(line, ReadErrorCause::OtherAnswer { since: origin.invocation_line(), because }))
}

/// Parses an operation's effect, using its response if there is one. Returns `None` if it is malformed.
pub(super) fn parse_kafka_operation(operation: &Operation) -> Option<KafkaOperation> {
    if let Some(log) = &operation.key {
        return parse_single_log_operation(operation, log);
    }
    let (request, response) = (operation.input.first(), operation.output.first());
    let beside = operation.output.get(1).or(operation.input.get(1));
    match &*operation.function {
        "send" | "poll" | "txn" => {
            let (mut sends, mut polls) = (Vec::new(), Vec::new());
            let answered = match response {
                Some(response) => parse_micro_ops(operation, response, true, &mut sends, &mut polls),
                None => None,
            };
            // The output of a failure may be an error message instead.
            if answered.is_none() {
                if response.is_some_and(|response| *response != Value::Nil)
                    && operation.outcome == Outcome::Ok
                {
                    return None;
                }
                (sends, polls) = (Vec::new(), Vec::new());
                request.map_or(Some(()), |request| {
                    parse_micro_ops(operation, request, false, &mut sends, &mut polls)
                })?;
            }
            let requested_start_offsets = match request.and_then(|request| get_map_field(request, "offsets"))
            {
                Some(Value::Map(pairs)) => pairs
                    .iter()
                    .filter_map(|(log, at)| Some((value_to_name_string(log), as_int(at)?)))
                    .collect(),
                _ => Vec::new(),
            };
            let rebalanced_logs = match beside {
                Some(Value::List(events)) => {
                    let keys =
                        events.iter().filter_map(|event| parse_log_names(get_map_field(event, "keys")?));
                    keys.flatten().collect()
                }
                _ => Vec::new(),
            };
            Some(KafkaOperation::SendsAndPolls { sends, polls, requested_start_offsets, rebalanced_logs })
        }
        "assign" | "subscribe" => {
            let newly_assigned_logs =
                response.and_then(parse_log_names).or_else(|| request.and_then(parse_log_names))?;
            Some(KafkaOperation::AssignLogs {
                newly_assigned_logs,
                from_beginning: beside
                    .is_some_and(|from_beginning| value_to_name_string(from_beginning).as_ref() == "true"),
            })
        }
        _ => Some(KafkaOperation::NoObservableEffect),
    }
}

/// The logs that a completed poll names in its request or response, even if they returned no message.
pub(super) fn logs_named_in_poll(operation: &Operation) -> Vec<Arc<str>> {
    let keys = |value: &Value| match value {
        Value::Map(pairs) => pairs.iter().map(|(log, _)| value_to_name_string(log)).collect(),
        _ => Vec::new(),
    };
    let of_step = |step: &Value| match as_pair(step) {
        Some((function, logs)) if *value_to_name_string(function) == *"poll" => keys(logs),
        _ => Vec::new(),
    };
    let mut logs =
        operation.input.first().and_then(|call| get_map_field(call, "offsets")).map_or_else(Vec::new, keys);
    match (&operation.key, operation.output.first()) {
        (Some(log), _) => logs.extend((operation.function == "poll").then(|| Arc::clone(log))),
        (None, Some(answer @ Value::List(steps))) => {
            logs.extend(steps.iter().chain([answer]).flat_map(of_step));
        }
        (None, Some(answer)) if operation.function == "poll" => {
            logs.extend(keys(get_map_field(answer, "msgs").unwrap_or(answer)));
        }
        _ => {}
    }
    logs
}

/// Parses a `send` or `poll` that names its one log in the operation's key instead of in its arguments. Returns `None` if it is
/// malformed.
fn parse_single_log_operation(operation: &Operation, log: &Arc<str>) -> Option<KafkaOperation> {
    let (mut sends, mut polls) = (Vec::new(), Vec::new());
    let (request, response) = (operation.input.first(), &operation.output[..]);
    let entry = |offset: Option<&Value>, message: &Value| LogEntry {
        log_name: Arc::clone(log),
        offset: offset.and_then(as_int),
        message: message.clone(),
    };
    let requested_start_offsets = match &*operation.function {
        "send" => {
            sends.push(entry(response.first(), request?));
            None
        }
        "poll" => {
            polls.extend(response.first().map(|message| entry(response.get(1), message)));
            request.and_then(as_int)
        }
        _ => return None,
    };
    let requested_start_offsets =
        requested_start_offsets.map(|offset| (Arc::clone(log), offset)).into_iter().collect();
    Some(KafkaOperation::SendsAndPolls { sends, polls, requested_start_offsets, rebalanced_logs: Vec::new() })
}

/// Parses `value`, the request or response of `operation`, and appends the messages in it to `sends` and `polls`. Returns `None`
/// if it is malformed.
fn parse_micro_ops(
    operation: &Operation,
    value: &Value,
    is_response: bool,
    sends: &mut Vec<LogEntry>,
    polls: &mut Vec<LogEntry>,
) -> Option<()> {
    if let Value::List(items) = value {
        let is_one = |items: &[Value]| matches!(items.first(), Some(Value::Text(_) | Value::Word(_)));
        if is_one(items) {
            return parse_micro_op(items, is_response, sends, polls);
        }
        return items.iter().try_for_each(|item| match item {
            Value::List(parts) if is_one(parts) => parse_micro_op(parts, is_response, sends, polls),
            _ => None,
        });
    }
    // A raw RPC request or response.
    let call = operation.input.first();
    match (&*operation.function, value) {
        ("send", Value::Map(_)) => {
            let of = |name: &str| get_map_field(value, name).or_else(|| get_map_field(call?, name));
            let message = of("msg")?.clone();
            sends.push(LogEntry {
                log_name: value_to_name_string(of("key")?),
                offset: get_map_field(value, "offset").and_then(as_int),
                message,
            });
        }
        ("poll", Value::Nil) => {}
        ("poll", Value::Map(_)) if is_response => {
            parse_poll_result(get_map_field(value, "msgs").unwrap_or(value), polls)?
        }
        ("poll", Value::Map(_)) => {}
        _ => return None,
    }
    Some(())
}

fn parse_micro_op(
    parts: &[Value],
    is_response: bool,
    sends: &mut Vec<LogEntry>,
    polls: &mut Vec<LogEntry>,
) -> Option<()> {
    match (&*value_to_name_string(parts.first()?), &parts[1..]) {
        ("poll", [] | [Value::Nil]) => {}
        ("poll", [logs]) => parse_poll_result(logs, polls)?,
        ("send", [log, sent]) => {
            let (offset, message) = match as_pair(sent).filter(|_| is_response) {
                Some((offset @ (Value::Int(_) | Value::Nil), message)) => (as_int(offset), message),
                _ => (None, sent),
            };
            sends.push(LogEntry { log_name: value_to_name_string(log), offset, message: message.clone() });
        }
        _ => return None,
    }
    Some(())
}

/// Parses a poll's result, a map from each log to (offset, message) pairs, and appends the messages.
fn parse_poll_result(logs: &Value, polls: &mut Vec<LogEntry>) -> Option<()> {
    let Value::Map(logs) = logs else { return None };
    for (log, messages) in logs.iter() {
        let Value::List(messages) = messages else { return None };
        for message in messages.iter() {
            let (offset, message) = as_pair(message)?;
            polls.push(LogEntry {
                log_name: value_to_name_string(log),
                offset: as_int(offset),
                message: message.clone(),
            });
        }
    }
    Some(())
}

fn as_int(value: &Value) -> Option<i64> {
    if let Value::Int(number) = value { Some(*number) } else { None }
}

/// Parses a list of log names.
fn parse_log_names(value: &Value) -> Option<Vec<Arc<str>>> {
    match value {
        Value::List(items) => Some(items.iter().map(value_to_name_string).collect()),
        _ => None,
    }
}

/// Converts a log, field or function name to a string, dropping a keyword's leading colon. `7` and `"7"` give the same name,
/// because JSON map keys are always strings.
fn value_to_name_string(value: &Value) -> Arc<str> {
    match value {
        Value::Text(text) => Arc::clone(text),
        Value::Word(word) => word.strip_prefix(':').map_or_else(|| Arc::clone(word), Arc::from),
        other => Arc::from(other.to_string()),
    }
}

/// Returns the value of the field `field_name` if `map` is a map. The key may be a string or a keyword, such as `"msg"` or
/// `:msg`.
fn get_map_field<'v>(map: &'v Value, field_name: &str) -> Option<&'v Value> {
    let Value::Map(pairs) = map else { return None };
    pairs.iter().find(|(key, _)| *value_to_name_string(key) == *field_name).map(|(_, value)| value)
}
