//! Applies the initial value given by `--initial`, and suggests that option if the history seems to need it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use smallvec::SmallVec;

use crate::history::{History, Operation, Outcome};
use crate::isolation::{InitialValue, KeyDataType, MicroOp, ReadResult, TransactionHistory};
use crate::models::{
    CounterCall, CounterModel, MultiRegisterModel, RegisterCall, SingleValueModel, to_call_ignoring_outcome,
    to_call_unless_failed,
};
use crate::names::DataModelName;
use crate::value::Value;

use super::error::{ReadError, ReadErrorCause};
use super::event_order::other_reading;
use super::imported::{HistoryContents, ImportedHistory};
use super::origin::OperationFileMetadata;

/// Makes every key start with `initial`, the value of the `--initial` option, by prepending writes to a non-transactional
/// history. Without that option, it adds a note that suggests it if some reads returned a value that nothing wrote.
///
/// # Errors
/// If the model cannot take an initial value.
pub(super) fn apply_or_suggest_initial(
    mut imported: ImportedHistory,
    initial: Option<&Value>,
) -> Result<ImportedHistory, ReadError> {
    match initial {
        None if is_knossos_test(&imported) => {
            imported.notes.push("every key is assumed to have the initial value 0".to_owned());
            prepend_initial_value_writes(imported, &Value::Int(0))
        }
        None => {
            // A read that seems to precede its write may only be on the wrong line.
            let other = other_reading(&imported);
            let hint = suggest_initial_value_flag(other.as_ref().map_or(&imported, |(other, _)| other));
            imported.notes.extend(hint);
            Ok(imported)
        }
        Some(Value::Nil) => Ok(imported),
        Some(value) => prepend_initial_value_writes(imported, value),
    }
}

/// Whether a history in Knossos's spelling (`:read` and `:write`) starts as Knossos's multi-register tests do, with 0 in every
/// key. Those histories do not record that, but they read 0 and never find a key empty.
pub(super) fn starts_at_zero(values_read: impl Iterator<Item = Value>) -> bool {
    let values = BTreeSet::from_iter(values_read);
    values.contains(&Value::Int(0)) && !values.contains(&Value::Nil)
}

/// Whether the history is of Knossos's multi-register test. See [`starts_at_zero`].
fn is_knossos_test(imported: &ImportedHistory) -> bool {
    fn is_named(value: &Value) -> bool {
        let Value::List(items) = value else { return false };
        matches!(items.first(), Some(Value::Word(name)) if matches!(&**name, ":read" | ":write"))
            || items.iter().any(is_named)
    }
    let (DataModelName::MultiRegister, HistoryContents::Objects(history)) =
        (imported.model, &imported.subject)
    else {
        return false;
    };

    let operations = || history.operations().iter();
    let accesses = operations().flat_map(|operation| key_accesses(imported.model, operation));
    operations().flat_map(|operation| &operation.input).any(is_named)
        && starts_at_zero(accesses.filter_map(|access| access.observed_value))
}

/// One read or update of a single key by an operation. A compare-and-set is both.
struct KeyAccess {
    key: Option<Arc<str>>,
    /// The value that the operation read from the key. `None` if it did not read the key or the result is unknown.
    observed_value: Option<Value>,
    /// Whether the operation may have changed the key's value. False for a plain read.
    may_modify: bool,
    /// The value that the operation wrote to the key. `None` for a read, and for an update whose result depends on the previous
    /// value, such as an append.
    newly_stored_value: Option<Value>,
}

/// Returns the reads and writes of individual keys that `operation` performs, in order. The list is empty for models that do not
/// support an initial value.
fn key_accesses(model: DataModelName, operation: &Operation) -> Vec<KeyAccess> {
    let answered = matches!(operation.outcome, Outcome::Ok | Outcome::Failed);
    let of_cell = |key: Option<Arc<str>>, call: &RegisterCall| KeyAccess {
        key,
        observed_value: call.observed_value().filter(|_| answered).cloned(),
        may_modify: call.written_value().is_some() || matches!(call, RegisterCall::Append(_)),
        newly_stored_value: call.written_value().cloned(),
    };
    let key = operation.key.clone();
    match model {
        DataModelName::MultiRegister => {
            let call = to_call_unless_failed(&MultiRegisterModel::default(), operation);
            let steps = call.iter().flat_map(|call| call.0.iter());
            steps.map(|(key, call)| of_cell(Some(Arc::clone(key)), call)).collect()
        }
        DataModelName::Counter => match to_call_unless_failed(&CounterModel, operation) {
            Some(CounterCall::Add(_)) => {
                vec![KeyAccess { key, observed_value: None, may_modify: true, newly_stored_value: None }]
            }
            Some(CounterCall::Read(seen)) => {
                let observed_value = seen.map(|seen| if seen == 0 { Value::Nil } else { Value::Int(seen) });
                vec![KeyAccess { key, observed_value, may_modify: false, newly_stored_value: None }]
            }
            None => Vec::new(),
        },
        _ if model.is_register_like() => {
            let cell = &SingleValueModel::KeyValue;
            let call = if answered {
                to_call_unless_failed(cell, operation)
            } else {
                to_call_ignoring_outcome(cell, operation)
            };
            call.iter().map(|call| of_cell(key.clone(), call)).collect()
        }
        _ => Vec::new(),
    }
}

/// Prepends one synthetic operation per key that sets the key to `value`. These operations belong to an extra client called
/// `initially`. A history of transactions is returned unchanged, because its parser has already applied the initial value.
fn prepend_initial_value_writes(
    imported: ImportedHistory,
    value: &Value,
) -> Result<ImportedHistory, ReadError> {
    let HistoryContents::Objects(history) = &imported.subject else { return Ok(imported) };
    let (model, operations) = (imported.model, history.operations());
    let function = match model {
        _ if crate::versioned::is_versioned(history) => {
            return Err(ReadError::for_whole_file(ReadErrorCause::Refused {
                what: "--initial does not apply to a versioned store, whose keys start empty at version 0",
                instead: "record the puts that created the keys instead",
            }));
        }
        DataModelName::Counter => "add",
        _ if model.is_register_like() || model == DataModelName::MultiRegister => "write",
        _ => {
            return Err(ReadError::for_whole_file(ReadErrorCause::BadDocument(format!(
                "--initial does not apply to the {model} model; it applies to registers, key-value stores, counters and transactions"
            ))));
        }
    };
    let all = || operations.iter().flat_map(|operation| key_accesses(model, operation));
    // The command line has one spelling for 0 and "0", and for true and "true". The history shows which is meant.
    let mut alike: BTreeSet<Value> = all().filter_map(|access| access.observed_value).collect();
    alike.retain(|read| {
        format_initial_value_argument(read)
            .is_some_and(|read| Some(read) == format_initial_value_argument(value))
    });
    let value = if alike.contains(value) { value } else { alike.first().unwrap_or(value) };
    let keys: BTreeSet<Option<Arc<str>>> = match model {
        DataModelName::MultiRegister => all().map(|access| access.key).collect(),
        _ => operations.iter().map(|operation| operation.key.clone()).collect(),
    };
    let values = keys.into_iter().map(|key| (key, value.clone())).collect();
    prepend_writes(imported, function, values)
}

/// Prepends one operation per key that calls `function` with that key's value.
fn prepend_writes(
    mut imported: ImportedHistory,
    function: &'static str,
    values: BTreeMap<Option<Arc<str>>, Value>,
) -> Result<ImportedHistory, ReadError> {
    let HistoryContents::Objects(history) = &imported.subject else { return Ok(imported) };
    let (operations, count) = (history.operations(), values.len());
    let shift = 2 * count as u64;
    let process = operations.iter().map(|operation| operation.process + 1).max().unwrap_or(0);
    let write = |(at, (key, value)): (u64, (Option<Arc<str>>, Value))| Operation {
        id: 2 * at,
        lane: imported.lanes.len() as u32,
        process,
        function: function.into(),
        key,
        input: SmallVec::from([value]),
        output: SmallVec::new(),
        invoked: 2 * at,
        completed: Some(2 * at + 1),
        outcome: Outcome::Ok,
    };
    let shifted = |operation: &Operation| Operation {
        id: operation.id + shift,
        invoked: operation.invoked + shift,
        completed: operation.completed.map(|at| at + shift),
        ..operation.clone()
    };
    let operations = (0..).zip(values).map(write).chain(operations.iter().map(shifted)).collect();
    let history = History::from_operations(operations)
        .map_err(|wrong| ReadError::for_whole_file(ReadErrorCause::BadDocument(wrong.to_string())))?;
    imported.subject = HistoryContents::Objects(history);
    imported.synthetic_operations = count as u32;
    imported.origins.splice(0..0, std::iter::repeat_n(OperationFileMetadata::new(0, None, None), count));
    imported.marks.iter_mut().for_each(|mark| mark.position += shift);
    imported.lanes.push(Arc::from("initially"));
    Ok(imported)
}

/// Returns `value` as the user would type it after `--initial`, without shell quoting. Returns `None` for nil, lists and maps.
fn format_initial_value_argument(value: &Value) -> Option<String> {
    match value {
        Value::Int(number) => Some(number.to_string()),
        Value::Text(text) | Value::Word(text) => Some(text.to_string()),
        Value::Nil | Value::List(_) | Value::Map(_) => None,
    }
}

/// Returns a note for the user that suggests `--initial VALUE`, if some reads returned a value that no write accounts for and
/// they all returned the same one.
fn suggest_initial_value_flag(imported: &ImportedHistory) -> Option<String> {
    let reads = match &imported.subject {
        HistoryContents::Objects(history) => {
            let early = find_reads_of_initial_value(imported.model, history);
            if early.is_empty() { find_reads_of_unwritten_zero(imported.model, history) } else { early }
        }
        HistoryContents::Transactions(history) => find_reads_of_unwritten_values(history),
    };
    let (value, op_index) = reads.first()?;
    if reads.iter().any(|(other, _)| other != value) {
        return None;
    }
    let mut argument = format_initial_value_argument(value)?;
    let is_plain = |c: char| c.is_alphanumeric() || "-_.:/+".contains(c);
    if argument.is_empty() || !argument.chars().all(is_plain) {
        argument = format!("'{}'", argument.replace('\'', "'\\''"));
    }
    let origin = imported.origins.get(*op_index as usize)?;
    let line = origin.completion_line().unwrap_or(origin.invocation_line());
    Some(format!(
        "line {line} observes {value} before any operation writes it; if that is the initial value, pass --initial {argument}"
    ))
}

/// Finds the reads that show that a key started with a non-nil value, and returns `(value, operation index)`. Such a
/// read began before any write to its key was acknowledged. Its value also cannot have come from any write that was invoked
/// before the read ended.
fn find_reads_of_initial_value(model: DataModelName, history: &History) -> Vec<(Value, u32)> {
    // For each object, the first acknowledgement of a write.
    let mut overwritten: BTreeMap<Option<Arc<str>>, u64> = BTreeMap::new();
    let (mut reads, mut last_end) = (Vec::new(), 0);
    // For each object and value, the first invocation that stores it. `None` stands for appends and increments.
    let mut stored: BTreeMap<(Option<Arc<str>>, Option<Value>), u64> = BTreeMap::new();
    for (op_index, operation) in (0_u32..).zip(history.operations()) {
        for access in key_accesses(model, operation) {
            let is_early = overwritten.get(&access.key).is_none_or(|at| operation.invoked < *at);
            if let Some(value) = access.observed_value.filter(|value| is_early && *value != Value::Nil) {
                let ended = operation.completed.unwrap_or(u64::MAX);
                last_end = ended.max(last_end);
                reads.push((access.key.clone(), value, op_index, ended));
            }
            if !access.may_modify {
                continue;
            }
            if let Some(at) = operation.completed.filter(|_| operation.outcome == Outcome::Ok) {
                let first = overwritten.entry(access.key.clone()).or_insert(at);
                *first = at.min(*first);
            }
            // A write that begins after all early reads have ended explains none of them.
            if is_early || operation.invoked < last_end {
                stored.entry((access.key, access.newly_stored_value)).or_insert(operation.invoked);
            }
        }
    }
    reads.retain(|(key, value, _, ended)| {
        let begun = |value| stored.get(&(key.clone(), value)).is_some_and(|at| at < ended);
        !begun(Some(value.clone())) && !begun(None)
    });
    reads.into_iter().map(|(_, value, op_index, _)| (value, op_index)).collect()
}

/// Finds the reads of 0, false or an empty string from a register to which nothing writes that value, as `(value, operation
/// index)` pairs. Variables often start that way, and weak consistency lets a read see that value after a write.
fn find_reads_of_unwritten_zero(model: DataModelName, history: &History) -> Vec<(Value, u32)> {
    if model == DataModelName::Counter {
        return Vec::new();
    }
    let is_zero = |value: &Value| match value {
        Value::Text(text) => text.is_empty(),
        Value::Word(word) => **word == *"false",
        _ => *value == Value::Int(0),
    };

    let mut written = BTreeSet::new();
    let mut reads = Vec::new();
    for (op_index, operation) in (0_u32..).zip(history.operations()) {
        // A read of a failed write is a violation, whatever the initial value.
        if operation.outcome == Outcome::Failed && operation.input.last().is_some_and(is_zero) {
            written.insert(operation.key.clone());
        }
        for access in key_accesses(model, operation) {
            reads.extend(
                access.observed_value.filter(is_zero).map(|value| (access.key.clone(), value, op_index)),
            );
            written.extend(access.newly_stored_value.filter(is_zero).map(|_| access.key));
        }
    }
    reads
        .into_iter()
        .filter(|(key, ..)| !written.contains(key))
        .map(|(_, value, op_index)| (value, op_index))
        .collect()
}

/// Finds the reads that returned a non-nil value that no transaction writes, as `(value, transaction index)` pairs. The result is
/// empty if keys hold lists, or if the history already allows for non-nil initial values.
fn find_reads_of_unwritten_values(history: &TransactionHistory) -> Vec<(Value, u32)> {
    if history.data_type() != KeyDataType::Registers || history.conventions().initial != InitialValue::Empty {
        return Vec::new();
    }
    let steps = || {
        (0..history.len()).flat_map(|op_index| history.micro_ops(op_index).map(move |step| (op_index, step)))
    };
    let mut written = vec![false; history.version_count() as usize];
    steps()
        .filter_map(|(_, step)| step.written_version())
        .for_each(|version| written[version as usize] = true);
    let unwritten = |(op_index, step): (u32, MicroOp)| match step {
        MicroOp::Read { seen: ReadResult::Version(version), .. } if !written[version as usize] => {
            Some((history.version_value(version).clone(), op_index)).filter(|(value, _)| *value != Value::Nil)
        }
        _ => None,
    };
    steps().filter_map(unwritten).collect()
}
