//! Handles operations that take an argument and also return a result.
//!
//! A Jepsen event has a single value. For most writes the completion repeats the argument, but these operations put
//! their result there: a fencing token, a log offset, the answer to `contains`, or the values read in a transaction.

use std::sync::Arc;

use smallvec::SmallVec;

use crate::history::{Operation, Outcome};
use crate::isolation::{MicroOp, ReadResult};
use crate::names::DataModelName;
use crate::value::{Value, as_pair};

use super::imported::{HistoryContents, ImportedHistory};
use super::origin::OperationFileMetadata;

/// Extracts the argument and the result of an operation whose Jepsen `:value` means different things in its two events. For
/// example, a log append is invoked with an element but completes with an offset. Returns true if it rewrote the operation's
/// `input` and `output`; any other operation is left unchanged. `nil_is_absent` says whether a transaction's read of nil means an
/// absent key rather than an unknown result.
pub(super) fn try_split_jepsen_value(
    operation: &mut Operation,
    origin: &OperationFileMetadata,
    model: DataModelName,
    nil_is_absent: bool,
) -> bool {
    if origin.has_input_field || origin.has_output_field {
        return false;
    }
    let argument = operation.input.first().filter(|value| **value != Value::Nil);
    let result = operation.output.first().filter(|_| operation.outcome == Outcome::Ok);
    let (input, output) = match (model, &*operation.function) {
        (DataModelName::Lock, "acquire" | "lock") => (None, granted_fencing_token(operation).map(Value::Int)),
        (DataModelName::Lock, "release" | "unlock") => (
            argument.and_then(parse_fencing_token).or_else(|| parse_fencing_token(result?)).map(Value::Int),
            None,
        ),
        (DataModelName::Log, "append" | "send") => {
            let Some((argument, result)) = argument.zip(result).filter(|(one, other)| one != other) else {
                return false;
            };
            let offset =
                as_pair(result).filter(|(_, value)| *value == argument).map_or(result, |both| both.0);
            let Value::Int(_) = offset else { return false };
            (Some(argument.clone()), Some(offset.clone()))
        }
        (DataModelName::Set, "contains") => {
            let Some((argument, result)) = argument.zip(result) else { return false };
            let answer =
                as_pair(result).filter(|(value, _)| *value == argument).map_or(result, |both| both.1);
            if !matches!(answer, Value::Word(word) if matches!(&**word, "true" | "false")) {
                return false;
            }
            (Some(argument.clone()), Some(answer.clone()))
        }
        (DataModelName::MultiRegister, _) => {
            let result = result.filter(|result| is_micro_op_list(result));
            let argument = argument.filter(|argument| is_micro_op_list(argument));
            let argument = match (argument, result) {
                // The caller refuses a completion that contradicts its invocation.
                (Some(argument), Some(result)) if !differs_only_in_read_values(result, argument) => {
                    return false;
                }
                (Some(argument), _) | (None, Some(argument)) => argument,
                (None, None) => return false,
            };
            let key = operation.key.take();
            let input = normalize_micro_ops(argument, key.as_deref(), false);
            let output = result.map(|result| normalize_micro_ops(result, key.as_deref(), nil_is_absent));
            operation.function = "txn".into();
            (Some(input), output)
        }
        _ => return false,
    };
    operation.input = input.into_iter().collect();
    operation.output = output.map_or_else(Default::default, |output| SmallVec::from([output]));
    true
}

/// The fencing token that a successful `acquire` or `lock` returned. Returns `None` if there is none, or if the completion merely
/// repeats the invocation's argument.
pub(super) fn granted_fencing_token(operation: &Operation) -> Option<i64> {
    let is_granted = operation.outcome == Outcome::Ok && matches!(&*operation.function, "acquire" | "lock");
    parse_fencing_token(
        operation.output.first().filter(|result| is_granted && operation.input.first() != Some(*result))?,
    )
}

/// The fencing token in a value: a number, or the `fence` or `token` entry of a map.
fn parse_fencing_token(value: &Value) -> Option<i64> {
    match value {
        Value::Int(token) => Some(*token),
        Value::Map(pairs) => pairs.iter().find_map(|(key, value)| match (keyword_text(key)?, value) {
            // Jepsen's Hazelcast tests log 0 or -1 when there is no fence.
            ("fence", Value::Int(token @ 1..)) | ("token", Value::Int(token)) => Some(*token),
            _ => None,
        }),
        _ => None,
    }
}

/// The text of a keyword, symbol or string without any leading colon, so `:read` gives `read`. Returns `None` for a number, nil
/// or collection.
fn keyword_text(value: &Value) -> Option<&str> {
    match value {
        Value::Text(word) | Value::Word(word) => Some(word.trim_start_matches(':')),
        _ => None,
    }
}

fn list_items(value: &Value) -> &[Value] {
    if let Value::List(items) = value { items } else { &[] }
}

fn is_read_micro_op(step: &Value) -> bool {
    matches!(list_items(step).first().and_then(keyword_text), Some("r" | "read"))
}

/// Whether a value is a non-empty list of a transaction's reads, writes and appends (micro-operations), such as `[[:read :x nil]
/// [:write :y 2]]`.
pub(super) fn is_micro_op_list(value: &Value) -> bool {
    let is_step = |step: &Value| {
        let writes =
            matches!(list_items(step).first().and_then(keyword_text), Some("w" | "write" | "append"));
        (2..=3).contains(&list_items(step).len()) && (writes || is_read_micro_op(step))
    };
    !list_items(value).is_empty() && list_items(value).iter().all(is_step)
}

/// Whether a transaction's steps in its completion (`result`) equal those in its invocation (`argument`), ignoring the values
/// that reads returned.
fn differs_only_in_read_values(result: &Value, argument: &Value) -> bool {
    let same = |(one, other): (&Value, &Value)| {
        one == other
            || is_read_micro_op(one)
                && is_read_micro_op(other)
                && list_items(one).get(1) == list_items(other).get(1)
    };
    list_items(result).len() == list_items(argument).len()
        && list_items(result).iter().zip(list_items(argument)).all(same)
}

/// Converts a transaction's list of reads and writes to the form that the multi-register model expects. If the transaction ran on
/// one of several independent objects, each register is renamed to `object/register`. Unless `nil_is_absent` is set, `[:read :x
/// nil]` becomes `[:read :x]`, which means that the result is unknown.
fn normalize_micro_ops(steps: &Value, object: Option<&str>, nil_is_absent: bool) -> Value {
    let step = |step: &Value| {
        let mut parts = list_items(step).to_vec();
        if let (Some(object), Some(register)) = (object, parts.get_mut(1)) {
            *register = Value::Text(Arc::from(format!("{object}/{register}")));
        }
        if is_read_micro_op(step) && !nil_is_absent && parts.get(2) == Some(&Value::Nil) {
            parts.truncate(2);
        }
        Value::from(parts)
    };
    Value::List(list_items(steps).iter().map(step).collect())
}

/// The line of the first successful read whose result is unknown.
pub(super) fn first_response_without_result(imported: &ImportedHistory) -> Option<u64> {
    let index = match &imported.subject {
        HistoryContents::Objects(_) if imported.model == DataModelName::Kafka => return None,
        HistoryContents::Objects(history) => {
            // In a store with keys, a request without one, such as a count of the keys, reads none of the checked objects.
            let operations = history.operations();
            let has_keys = imported.model == DataModelName::Kv
                && operations.iter().any(|operation| operation.key.is_some());
            operations.iter().position(|operation| {
                operation.outcome == Outcome::Ok
                    && (operation.key.is_some() || !has_keys)
                    && lacks_result(operation)
            })
        }
        HistoryContents::Transactions(history) => (0..history.len()).position(|index| {
            history.outcome_of(index) == Outcome::Ok
                && history
                    .micro_ops(index)
                    .any(|step| matches!(step, MicroOp::Read { seen: ReadResult::Unknown, .. }))
        }),
    };
    imported.origins.get(index?)?.completion_line()
}

fn lacks_result(operation: &Operation) -> bool {
    match &*operation.function {
        "read" | "get" | "contains" | "dequeue" | "drain" | "generate" => operation.output.is_empty(),
        "txn" if operation.output.is_empty() => {
            operation.input.iter().flat_map(list_items).any(is_read_micro_op)
        }
        "txn" => {
            let mut steps = operation.output.iter().flat_map(list_items);
            steps.any(|step| is_read_micro_op(step) && list_items(step).len() == 2)
        }
        _ => false,
    }
}
