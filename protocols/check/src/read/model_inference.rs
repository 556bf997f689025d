//! Infers a history's model and interprets the values of its operations.
//!
//! # The model
//! The model is inferred from the functions in the file. If they fit several models, the read results decide: `add`
//! with numeric reads is a counter, and `add` with collections is a set.
//!
//! # Values
//! Each Jepsen event has one value, whose meaning depends on the function:
//! - For a read, it is the result. `nil` means that the object was empty.
//! - For a write, it is the argument, which the completion may repeat but must not contradict.
//! - For a compare-and-set, it holds the expected and new values. A failed one simply had no effect. In the etcd logs
//!   it also found a different value, and an `output` field may say which.
//! - If all values are `[key value]`, the operations are on independent objects (Jepsen's `independent`). Other
//!   values can be pairs too, so this is assumed only if most invocations indicate it, for example by reads of `[key
//!   nil]`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use smallvec::SmallVec;

use crate::history::{Operation, Outcome};
use crate::kafka;
use crate::names::DataModelName;
use crate::value::{Value, as_pair};
use crate::versioned;
use text::shorten;

use super::error::{ReadError, ReadErrorCause};
use super::origin::OperationFileMetadata;
use super::results;
use super::values::ValueInterner;

/// A file format's conventions for interpreting values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ResultInterpretationRules {
    /// A read of nil means that the key was absent, not that the result is unknown.
    pub nil_means_key_absent: bool,
    /// Whether a failed compare-and-set implies that the register did not hold the expected value. If false, the failure alone
    /// says nothing about the register.
    pub failed_cas_means_value_mismatch: bool,
    /// An empty string means that the key is absent.
    pub empty_string_is_absent: bool,
}

/// The statistics about one function, such as `read`, that are used to infer the model: how many of its successful operations
/// returned each type of value, and how many of its operations had a key.
#[derive(Clone, Debug, Default)]
struct ModelInferenceCounts {
    returned_integer_count: u64,
    returned_list_count: u64,
    returned_map_count: u64,
    returned_text_count: u64,
    keyed_operation_count: u64,
}

/// Returns the statistics used to infer the data model, for each operation name such as `read`. They count the operations that
/// have a key, and the successful ones that returned an integer, list, map or text.
fn inference_counts_by_function(operations: &[Operation]) -> BTreeMap<&str, ModelInferenceCounts> {
    let mut functions: BTreeMap<&str, ModelInferenceCounts> = BTreeMap::new();
    for operation in operations {
        let seen = functions.entry(&operation.function).or_default();
        seen.keyed_operation_count += u64::from(operation.key.is_some());
        if operation.outcome != Outcome::Ok {
            continue;
        }
        match operation.output.first() {
            Some(Value::Int(_)) => seen.returned_integer_count += 1,
            Some(Value::List(_)) => seen.returned_list_count += 1,
            Some(Value::Map(_)) => seen.returned_map_count += 1,
            Some(Value::Text(_) | Value::Word(_)) => seen.returned_text_count += 1,
            Some(Value::Nil) | None => {}
        }
    }
    functions
}

/// Infers the data model, such as register, set or queue, from the operations' names and values.
///
/// # Errors
/// If no model fits, or the choice is ambiguous.
pub(crate) fn infer_model(operations: &[Operation]) -> Result<DataModelName, ReadError> {
    let seen = inference_counts_by_function(operations);
    let has = |name: &str| seen.contains_key(name);
    let only = |names: &[&str]| seen.keys().all(|name| names.contains(name));
    let read = seen.get("read").or_else(|| seen.get("get")).cloned().unwrap_or_default();
    let model = if kafka::is_kafka_history(operations) {
        Some(DataModelName::Kafka)
    } else if has(versioned::GET) || has(versioned::PUT) {
        Some(DataModelName::Kv)
    } else if only(&["acquire", "release", "lock", "unlock"]) {
        // Numbers that change from one acquisition to the next are fencing tokens. One that never changes may be a stuck
        // token or a status.
        let tokens: Vec<i64> = operations.iter().filter_map(results::granted_fencing_token).collect();
        match tokens.as_slice() {
            [] | [_] => Some(DataModelName::Mutex),
            [first, rest @ ..] => rest.iter().any(|token| token != first).then_some(DataModelName::Lock),
        }
    } else if only(&["enqueue", "dequeue", "drain"]) {
        Some(DataModelName::Queue)
    } else if has("transfer") && only(&["transfer", "read"]) || only(&["read"]) && read.returned_map_count > 0
    {
        Some(DataModelName::Bank)
    } else if only(&["add", "inc", "increment", "dec", "decrement", "read"]) && !only(&["read"]) {
        match (read.returned_integer_count, read.returned_list_count) {
            (_, 0) if only(&["inc", "increment", "dec", "decrement", "read"]) => Some(DataModelName::Counter),
            (1.., 0) => Some(DataModelName::Counter),
            (0, 1..) => Some(DataModelName::Set),
            // No read returned anything, so only the additions tell.
            (0, 0) if adds_look_like_counter_deltas(operations) || !only(&["add", "read"]) => {
                Some(DataModelName::Counter)
            }
            (0, 0) if read.returned_text_count + read.returned_map_count == 0 => Some(DataModelName::Set),
            _ => None,
        }
    } else if only(&["generate"]) {
        Some(DataModelName::UniqueIds)
    } else if only(&["broadcast", "read"]) && has("broadcast") {
        // Maelstrom's broadcast workload: a read returns all messages that were broadcast.
        Some(DataModelName::Set)
    } else if only(&["add", "remove", "contains", "read"]) && (has("remove") || has("contains")) {
        Some(DataModelName::Set)
    } else if only(&["append", "read"])
        && has("append")
        && read.returned_list_count > 0
        && (read.keyed_operation_count == 0 || are_all_appends_strings(operations))
    {
        Some(DataModelName::Log)
    } else if only(&["read", "write"])
        && read.returned_list_count > 0
        && read.returned_integer_count + read.returned_text_count == 0
        && writes_only_single_elements(operations)
    {
        // Jepsen's comments test: each comment is inserted once, and a read returns them all.
        Some(DataModelName::Set)
    } else if only(&["read", "write"]) {
        Some(DataModelName::Register)
    } else if only(&["read", "write", "cas", "compare-and-set"]) {
        Some(DataModelName::CasRegister)
    } else if only(&["read", "get", "write", "put", "append", "delete", "cas", "compare-and-set"]) {
        Some(DataModelName::Kv)
    } else {
        None
    };
    model.ok_or_else(|| {
        let names: Vec<String> = seen.keys().take(8).map(|name| format!("`{name}`")).collect();
        let functions = names.join(", ");
        let fits = |model: &&DataModelName| only(functions_of_model(**model));
        let fitting: Vec<&str> = DataModelName::ALL.iter().filter(fits).map(|model| model.name()).collect();
        ReadError::for_whole_file(ReadErrorCause::NoModel { functions, known: fitting.join(", ") })
    })
}

/// The operation names that a file may use with this data model, including synonyms such as `read` and `get`.
fn functions_of_model(model: DataModelName) -> &'static [&'static str] {
    match model {
        DataModelName::Register => &["read", "get", "r", "write", "put", "w"],
        DataModelName::CasRegister => &["read", "get", "r", "write", "put", "w", "cas", "compare-and-set"],
        DataModelName::Kv => &["read", "get", "write", "put", "append", "delete", "cas", "compare-and-set"],
        DataModelName::MultiRegister => {
            &["txn", "read", "get", "write", "put", "append", "delete", "cas", "compare-and-set"]
        }
        DataModelName::MvRegister => &["read", "get", "write", "put", "delete"],
        DataModelName::Counter => &["read", "get", "add", "inc", "increment", "dec", "decrement"],
        DataModelName::Set => {
            &["read", "contains", "add", "insert", "write", "broadcast", "remove", "delete"]
        }
        DataModelName::Queue | DataModelName::UnorderedQueue => &["enqueue", "dequeue", "drain"],
        DataModelName::Log => &["read", "get", "poll", "append", "send"],
        DataModelName::Kafka => &kafka::KAFKA_FUNCTION_NAMES,
        DataModelName::Mutex | DataModelName::Lock => &["acquire", "lock", "release", "unlock"],
        DataModelName::Bank => &["read", "transfer"],
        DataModelName::UniqueIds => &["generate"],
        DataModelName::ListAppend | DataModelName::RwRegister => &["txn"],
    }
}

/// Whether every `append` has a string argument. This helps to tell a log from a key-value store: the store concatenates appended
/// strings, so its reads would not return lists.
fn are_all_appends_strings(operations: &[Operation]) -> bool {
    let mut appends = operations.iter().filter(|operation| operation.function == "append");
    appends.all(|append| matches!(append.input.first(), Some(Value::Text(_))))
}

/// Whether there is at least one write and no write's argument is a list. This helps to tell a set from a register: if reads
/// still return lists, each write must be adding one element.
fn writes_only_single_elements(operations: &[Operation]) -> bool {
    let mut writes = operations.iter().filter(|operation| operation.function == "write").peekable();
    writes.peek().is_some() && writes.all(|write| !matches!(write.input.first(), Some(Value::List(_))))
}

/// Whether the `add` operations suggest a counter rather than a set: all arguments are integers, and at least one is negative or
/// is repeated on the same key. A set workload adds each element only once.
fn adds_look_like_counter_deltas(operations: &[Operation]) -> bool {
    let (mut seen, mut is_delta) = (BTreeSet::new(), false);
    for operation in operations.iter().filter(|operation| operation.function == "add") {
        let Some(Value::Int(delta)) = operation.input.first().or(operation.output.first()) else {
            return false;
        };
        is_delta |= *delta < 0 || !seen.insert((&operation.key, *delta));
    }
    is_delta
}

/// Whether the operations' values look like the `[key value]` pairs of `jepsen.independent`. The decision is made by a majority
/// of the invocations, so that one odd event does not change the meaning of the others.
pub(crate) fn has_key_value_tuples(operations: &[Operation], origins: &[OperationFileMetadata]) -> bool {
    let (mut with, mut without) = (0_u64, 0_u64);
    // Count the read results that are pairs. If most are not, the requests were not keyed either.
    let (mut pairs, mut others) = (0_u64, 0_u64);
    for (operation, origin) in operations.iter().zip(origins) {
        if operation.key.is_some() || origin.has_input_field || origin.has_output_field {
            return false;
        }
        let given = operation.input.first();
        let lone = || operation.output.first().filter(|_| operation.outcome == Outcome::Ok);
        let Some(value) = given.or_else(lone) else { continue };
        let keyed =
            as_pair(value).filter(|(key, _)| !matches!(key, Value::Nil | Value::List(_) | Value::Map(_)));
        match (&*operation.function, keyed) {
            (_, None) => without += 1,
            (_, Some((_, steps))) if results::is_micro_op_list(steps) => with += 1,
            // Only a keyed read is invoked with `[key nil]`.
            ("read" | "dequeue" | "get" | "acquire" | "lock", Some((_, asked))) if given.is_some() => {
                if let Some(brought) = lone().filter(|value| **value != Value::Nil) {
                    pairs += u64::from(as_pair(brought).is_some());
                    others += u64::from(as_pair(brought).is_none());
                }
                with += u64::from(*asked == Value::Nil);
                without += u64::from(*asked != Value::Nil);
            }
            ("cas" | "compare-and-set", Some((_, swap))) => {
                with += u64::from(as_pair(swap).is_some());
                without += u64::from(as_pair(swap).is_none());
            }
            // Any other value could be a pair by coincidence.
            _ => {}
        }
    }
    with > without && pairs >= others
}

/// Splits the `[key value]` pairs of a `jepsen.independent` history into each operation's key and value. Returns a note for the
/// user about completions that omit the key.
///
/// # Errors
/// If a value is not such a pair, or a completion has a different key than its invocation.
pub(crate) fn split_independent_keys(
    operations: &mut [Operation],
    origins: &[OperationFileMetadata],
    interner: &mut ValueInterner,
) -> Result<Option<String>, ReadError> {
    let mut bare: Vec<u64> = Vec::new();
    for (operation, origin) in operations.iter_mut().zip(origins) {
        let function = operation.function.to_string();
        let wrong = |line: u64, value: &Value| {
            let takes = "[key value] in a history of independent objects";
            let cause =
                ReadErrorCause::BadArguments { function: function.clone(), takes, found: value.to_string() };
            Err(ReadError::on_line(line, cause))
        };
        if let Some(value) = operation.input.first() {
            let Some((key, value)) = as_pair(value) else { return wrong(origin.invocation_line(), value) };
            operation.key = Some(interner.key_to_string(key));
            operation.input = SmallVec::from([value.clone()]);
        }
        let Some(value) = operation.output.first() else { continue };
        let line = origin.completion_line().unwrap_or(origin.invocation_line());
        match (as_pair(value), operation.outcome == Outcome::Ok) {
            (Some((key, value)), ok) => {
                let told = interner.key_to_string(key);
                let value = value.clone();
                match &operation.key {
                    Some(asked) if *asked != told && ok => {
                        let because =
                            format!("the request is for key {asked}, but the response is for key {told}");
                        return Err(ReadError::on_line(
                            line,
                            ReadErrorCause::OtherAnswer { since: origin.invocation_line(), because },
                        ));
                    }
                    // This is an error message, not a value.
                    Some(asked) if *asked != told => operation.output.clear(),
                    _ => {
                        operation.key = Some(told);
                        operation.output = SmallVec::from([value]);
                    }
                }
            }
            // The value of a failure can be anything.
            (None, false) => operation.output.clear(),
            // It is not a pair, so it must be the bare value.
            (None, true) if operation.key.is_some() => bare.push(line),
            (None, true) => return wrong(line, value),
        }
    }
    Ok(bare.first().map(|first| match bare.len() {
        1 => format!("the response at line {first} omits the key, so the request's key is used"),
        more => {
            format!("{more} responses, starting at line {first}, omit the key, so the request's key is used")
        }
    }))
}

/// Converts each operation's values from the file's representation to the one that `model` expects, with the arguments in `input`
/// and the results in `output`. `origins` has one entry per operation.
///
/// # Errors
/// If the values do not suit their function.
pub(crate) fn normalize_values_for_model(
    operations: &mut [Operation],
    origins: &[OperationFileMetadata],
    model: DataModelName,
    conventions: ResultInterpretationRules,
) -> Result<(), ReadError> {
    for (operation, origin) in operations.iter_mut().zip(origins) {
        if model == DataModelName::Kafka {
            // Kafka values are interpreted later, so only validate them.
            kafka::validate_operation(operation, origin)?;
            continue;
        }
        resolve_function_alias(operation, model);
        check_success_is_not_false(operation, origin)?;
        if results::try_split_jepsen_value(operation, origin, model, conventions.nil_means_key_absent) {
            continue;
        }
        normalize_operation(operation, origin, conventions)?;
        if model == DataModelName::UniqueIds {
            // Each ID is a separate object.
            operation.key = operation.output.first().map(|id| Arc::from(id.to_string()));
        }
    }
    Ok(())
}

/// The error for a response that contradicts its request.
fn mismatch_error(origin: &OperationFileMetadata, because: String) -> ReadError {
    let since = origin.invocation_line();
    ReadError::on_line(
        origin.completion_line().unwrap_or(since),
        ReadErrorCause::OtherAnswer { since, because },
    )
}

/// Refuses a conditional operation that is recorded as `ok` although it returned false.
fn check_success_is_not_false(
    operation: &Operation,
    origin: &OperationFileMetadata,
) -> Result<(), ReadError> {
    let is_conditional =
        matches!(&*operation.function, "cas" | "compare-and-set" | "acquire" | "lock" | "release" | "unlock");
    let is_false = matches!(operation.output.as_slice(), [Value::Word(word)] if **word == *"false");
    if is_conditional && is_false && operation.outcome == Outcome::Ok && operation.output != operation.input {
        let because = format!(
            "the {} is ok, but returned false. If it had no effect, record it as fail",
            operation.function
        );
        return Err(mismatch_error(origin, because));
    }
    Ok(())
}

/// Replaces an alternative name for the operation with the name that `model` uses. For example, `insert` on a set becomes `add`.
/// Names that the model already understands are left alone.
fn resolve_function_alias(operation: &mut Operation, model: DataModelName) {
    let name: &'static str = match (model, &*operation.function) {
        (DataModelName::Set, "write" | "insert" | "broadcast") => "add",
        (DataModelName::Register | DataModelName::CasRegister, "get" | "r") => "read",
        (DataModelName::Register | DataModelName::CasRegister, "put" | "w") => "write",
        (DataModelName::Log, "poll") => "read",
        _ => return,
    };
    operation.function = name.into();
}

fn normalize_operation(
    operation: &mut Operation,
    origin: &OperationFileMetadata,
    conventions: ResultInterpretationRules,
) -> Result<(), ReadError> {
    let answered = operation.outcome == Outcome::Ok;
    match &*operation.function {
        "read" | "get" | "dequeue" | "drain" | "generate" => {
            if !origin.has_input_field {
                operation.input.clear();
            }
            if !answered {
                operation.output.clear();
            } else if !origin.has_output_field {
                normalize_read_result(operation, conventions);
            }
        }
        "cas" | "compare-and-set" => return normalize_cas(operation, origin, conventions),
        "transfer" => {
            let echo = (!origin.has_output_field).then_some(&mut operation.output);
            for values in echo.into_iter().chain([&mut operation.input]) {
                if let [value @ Value::Map(_)] = values.as_slice() {
                    let part = |name: &str| {
                        let word = Value::Word(Arc::from(format!(":{name}")));
                        value.get(&word).or_else(|| value.get(&name.into())).cloned().unwrap_or_default()
                    };
                    *values = SmallVec::from([part("from"), part("to"), part("amount")]);
                }
            }
            use_echoed_value_as_argument(operation, origin)?;
            check_arity(operation, origin, 3, "{:from account, :to account, :amount number}")?;
        }
        "inc" | "increment" | "dec" | "decrement" => {
            use_echoed_value_as_argument(operation, origin)?;
            if !origin.has_input_field && operation.input.as_slice() == [Value::Nil] {
                operation.input.clear();
            }
        }
        "acquire" | "release" | "lock" | "unlock" | "delete" => {
            if !origin.has_input_field {
                operation.input.clear();
            }
            if !origin.has_output_field {
                operation.output.clear();
            }
        }
        "write" | "put" | "append" | "send" | "add" | "remove" | "contains" | "enqueue" => {
            use_echoed_value_as_argument(operation, origin)?;
            // In a multi-value register, the value is followed by the writer's context.
            let with_context = matches!(operation.input.as_slice(), [_, Value::List(_), Value::List(_)]);
            if !(with_context && origin.has_input_field) {
                check_arity(operation, origin, 1, "one value")?;
            }
            let empty = matches!(&operation.input[0], Value::Text(text) if text.is_empty());
            if conventions.empty_string_is_absent && empty {
                operation.input[0] = Value::Nil;
            }
        }
        _ => use_echoed_value_as_argument(operation, origin)?,
    }
    Ok(())
}

/// Rewrites a read's result according to the file format's `conventions`: nil is dropped if it means "unknown", and an empty
/// string becomes nil if it means "absent". A dequeue always keeps its nil, which means that the queue was empty.
fn normalize_read_result(operation: &mut Operation, conventions: ResultInterpretationRules) {
    match operation.output.first() {
        None => {}
        // A dequeue that returns nil found the queue empty.
        Some(Value::Nil) if &*operation.function == "dequeue" => {}
        Some(Value::Nil) if !conventions.nil_means_key_absent || operation.function == "generate" => {
            operation.output.clear()
        }
        Some(Value::Text(text)) if text.is_empty() && conventions.empty_string_is_absent => {
            operation.output = SmallVec::from([Value::Nil]);
        }
        Some(_) => {}
    }
}

/// Clears the `output` of an operation that returns nothing, such as a write, because Jepsen's completion only repeats the
/// argument or acknowledges it. That copy becomes `input` if the invocation had no argument. Values from the file's explicit
/// `input` and `output` fields are left alone.
///
/// # Errors
/// If a successful completion has a different value.
fn use_echoed_value_as_argument(
    operation: &mut Operation,
    origin: &OperationFileMetadata,
) -> Result<(), ReadError> {
    if origin.has_output_field {
        return Ok(());
    }
    let output = std::mem::take(&mut operation.output);
    if origin.has_input_field {
        return Ok(());
    }

    let is_acknowledgement = match output.as_slice() {
        [] | [Value::Nil] => true,
        [Value::Word(text) | Value::Text(text)] => {
            matches!(text.trim_start_matches(':'), "true" | "ok" | "OK")
        }
        _ => false,
    };
    let is_told = operation.outcome == Outcome::Ok && !is_acknowledgement;
    match operation.input.as_slice() {
        [] => operation.input = output,
        input if is_told && (input == [Value::Nil] || origin.is_pairing_guessed) => operation.input = output,
        _ if is_told && operation.input != output => {
            let because = format!(
                "the request's value is {}, but the response's is {}. Repeat the request's value, or leave it out",
                excerpt(&operation.input),
                excerpt(&output)
            );
            return Err(mismatch_error(origin, because));
        }
        _ => {}
    }
    Ok(())
}

fn normalize_cas(
    operation: &mut Operation,
    origin: &OperationFileMetadata,
    conventions: ResultInterpretationRules,
) -> Result<(), ReadError> {
    if !origin.has_output_field && operation.output.first().is_some_and(|value| as_pair(value).is_none()) {
        // This is a status or an error message, not its arguments.
        operation.output.clear();
    }
    use_echoed_value_as_argument(operation, origin)?;
    if let [value] = operation.input.as_slice()
        && let Some((from, to)) = as_pair(value)
    {
        operation.input = SmallVec::from([from.clone(), to.clone()]);
    }
    check_arity(operation, origin, 2, "[expected new]")?;
    if conventions.failed_cas_means_value_mismatch {
        // For this function name, failure means that a different value was found.
        operation.function = "compare-and-set".into();
    }
    Ok(())
}

fn check_arity(
    operation: &Operation,
    origin: &OperationFileMetadata,
    count: usize,
    expected_description: &'static str,
) -> Result<(), ReadError> {
    if operation.input.len() == count {
        return Ok(());
    }
    let cause = ReadErrorCause::BadArguments {
        function: operation.function.to_string(),
        takes: expected_description,
        found: excerpt(&operation.input),
    };
    Err(ReadError::on_line(origin.invocation_line(), cause))
}

/// Formats values for an error message.
fn excerpt(values: &[Value]) -> String {
    match values {
        [] => "nothing".to_owned(),
        values => shorten::after(&values.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "), 60),
    }
}
