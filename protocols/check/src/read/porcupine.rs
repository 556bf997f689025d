//! Reads Go `porcupine.Operation` values marshalled as JSON, either one per line or in one list:
//!
//! ```text
//! {"ClientId": 0, "Input": {"Op": 1, "Key": "x", "Value": "a"}, "Call": 1, "Output": {"Value": ""}, "Return": 5}
//! ```
//!
//! `Input` and `Output` are user-defined, so this reader supports the shapes in Porcupine's own examples. `Op` is a
//! number (0 get, 1 put, 2 append), a word, or for a keyless register a Boolean (`false` is a write). An empty string
//! means that the key is absent. As in Porcupine, a call at the same time as another's return overlaps it.
//!
//! With `Version` in the inputs and `Err` in the outputs, the operations are those of a [versioned store](crate::versioned).

use std::collections::BTreeMap;
use std::sync::Arc;

use smallvec::SmallVec;

use crate::history::{Operation, Outcome};
use crate::value::{Value, Values};
use crate::versioned;
use text::shorten;

use super::error::{ReadError, ReadErrorCause};
use super::format::Format;
use super::imported::ImportedHistory;
use super::model_inference;
use super::origin::OperationFileMetadata;
use super::outcome_fields::{Meaning, Understood};
use super::source::{ByteSource, LineColumn};
use super::syntax::{InputSyntax, StreamingParser};
use super::value_arena::{ParsedValueKind, ParsedValueRef};
use super::values::ValueInterner;
use super::{HistoryReadOptions, MAX_OPERATIONS};

const OPERATION_SYNTAX_HINT: &str = "a Porcupine operation such as {\"ClientId\": 0, \"Input\": {\"Op\": 1, \"Key\": \"x\", \"Value\": \"a\"}, \
     \"Call\": 1, \"Output\": {\"Value\": \"\"}, \"Return\": 5}, where Op is 0 or get, 1 or put, 2 or append";

const OUTCOME_ADVICE: &str = "Leave out operations that had no effect, and give \"Return\": null to those whose outcome is unknown \
     (6.5840's versioned store needs Version in Input and Err in Output)";

const VALUE_FIELDS: [&str; 3] = ["value", "val", "arg"];
const ERROR_FIELDS: [&str; 2] = ["err", "error"];

/// One operation of the file, before it is known whether the store is versioned.
pub(super) struct Record {
    pub line: u64,
    /// The `ClientId`, which Porcupine does not require.
    pub client: Option<Value>,
    /// The operation as a plain store would have it, with timestamps in `invoked` and `completed`.
    pub operation: Operation,
    /// The version that a put sent or a get returned.
    pub version: Option<Value>,
    /// The version in a put's reply.
    pub put_reply_version: Option<i64>,
    /// The reply's `Err`.
    pub error: Value,
    /// Whether this operation shows that the store is versioned.
    pub is_versioned: bool,
}

impl Record {
    fn into_versioned_operation(self) -> Result<Operation, ReadError> {
        let Record { line, mut operation, mut version, put_reply_version, error, .. } = self;
        let wrong = |message: String| Err(ReadError::on_line(line, ReadErrorCause::BadDocument(message)));
        if operation.function == "append" {
            return wrong(
                "a versioned store has no append; record only gets and puts, or remove Version".to_owned(),
            );
        }
        if let Some(version) = version.as_ref().filter(|version| !matches!(version, Value::Int(0..))) {
            return wrong(format!("Version is {version}, but it must be a whole number from 0 to 2^63 - 1"));
        }
        let is_get = operation.input.is_empty();
        operation.function = if is_get { versioned::GET } else { versioned::PUT }.into();
        if is_get && operation.outcome == Outcome::Ok && error == Value::from("ErrNoKey") {
            let has_value = operation.output.first().is_some_and(|value| *value != Value::Nil);
            if has_value || *version.get_or_insert(Value::Int(0)) != Value::Int(0) {
                return wrong(
                    "Err is ErrNoKey, but the get also returns a value or a version; record only what the \
                              store replied"
                        .to_owned(),
                );
            }
        }
        let sent = if let Some(Value::Int(sent)) = version { sent } else { 0 };
        if let Some(returned) =
            put_reply_version.filter(|returned| ![0, sent, sent.saturating_add(1)].contains(returned))
            && error == Value::from("OK")
        {
            return wrong(format!(
                "a put with version {sent} cannot succeed with version {returned}; record only what the store replied"
            ));
        }

        // With `omitempty`, Go leaves out a version of 0 and an empty value.
        if !is_get {
            operation.input.push(version.unwrap_or(Value::Int(0)));
        } else if operation.outcome == Outcome::Ok {
            operation.output.resize(1, Value::Nil);
            operation.output.extend(version);
        }
        let is_empty = error == Value::Nil || error == Value::from("");
        let reply = if is_empty { "empty".to_owned() } else { shorten::after(&error.to_string(), 40) };
        operation.outcome = match (is_get, reply.as_str()) {
            _ if operation.outcome != Outcome::Ok || is_get && is_empty => return Ok(operation),
            (_, "OK" | "Ok" | "ok") | (true, "ErrNoKey") => return Ok(operation),
            (false, "ErrVersion" | "ErrNoKey") => Outcome::Failed,
            (false, "ErrMaybe") => Outcome::Unknown,
            _ => {
                let allowed = if is_get {
                    "get returns OK or ErrNoKey"
                } else {
                    "put returns OK, ErrVersion, ErrNoKey or ErrMaybe"
                };
                return wrong(format!(
                    "Err is {reply}, but a versioned store's {allowed}; make the client retry until it can return one of these"
                ));
            }
        };
        operation.output.push(error);
        Ok(operation)
    }
}

/// Whether `map`, the text at the start of a JSON object, looks like a Porcupine operation: it has `Input`, `Call` and `Return`
/// fields, in any letter case.
pub(super) fn is_porcupine_operation(map: &[u8]) -> bool {
    let has = |word: &[u8]| map.windows(word.len()).any(|window| window.eq_ignore_ascii_case(word));
    has(b"\"input\"") && has(b"\"call\"") && has(b"\"return\"")
}

/// Reads a whole list of Porcupine operations.
pub(super) fn read_porcupine_operations(
    source: &mut ByteSource<'_>,
    options: &HistoryReadOptions,
) -> Result<ImportedHistory, ReadError> {
    let mut reader = StreamingParser::new(source, InputSyntax::Json);
    let mut interner = ValueInterner::default();
    let mut records = Vec::new();
    let mut plain_store_error = None;
    while let Some((tape, location)) = reader.next_event()? {
        let Some(root) = tape.root() else { continue };
        if records.len() as u64 >= MAX_OPERATIONS {
            return Err(ReadError::on_line(location.line, ReadErrorCause::TooMany(MAX_OPERATIONS)));
        }
        let record = parse_record(root, location, &mut interner)?;
        check_unknown_fields(root, &record, true)?;
        if plain_store_error.is_none() {
            plain_store_error = check_unknown_fields(root, &record, false).err();
        }
        records.push(record);
    }
    if records.is_empty() {
        return Err(source
            .take_io_error()
            .unwrap_or_else(|| ReadError::for_whole_file(ReadErrorCause::NoOperations)));
    }
    match plain_store_error {
        Some(error) if !records.iter().any(|record| record.is_versioned) => Err(error),
        _ => build_history(records, options),
    }
}

/// Checks the fields that a plain or a versioned store does not interpret.
fn check_unknown_fields(
    root: ParsedValueRef<'_>,
    record: &Record,
    is_versioned: bool,
) -> Result<(), ReadError> {
    let (input, output) = (find_field(root, &["input"]), find_field(root, &["output"]));
    let is_get = record.operation.input.is_empty();
    let value = if is_get { output } else { input }.and_then(|map| find_field(map, &VALUE_FIELDS));
    let understood =
        Understood { line: record.line, outcome: record.operation.outcome, value, advice: OUTCOME_ADVICE };
    understood.check_fields(root, &["input", "output"])?;
    let known: &[&str] = match is_versioned {
        true => &["key", "type", "value", "val", "arg", "version", "err", "error"],
        false => &["key", "type", "value", "val", "arg"],
    };
    input.into_iter().chain(output).try_for_each(|map| understood.check_fields(map, known))?;
    match output.filter(|output| !is_get && output.kind() != ParsedValueKind::Map) {
        Some(output) => understood.check_field("Output", Meaning::Remark, output),
        None => Ok(()),
    }
}

/// Builds a history from operations in any order.
pub(super) fn build_history(
    records: Vec<Record>,
    options: &HistoryReadOptions,
) -> Result<ImportedHistory, ReadError> {
    let is_versioned = records.iter().any(|record| record.is_versioned);
    let mut timed_operations: Vec<(Operation, OperationFileMetadata)> = Vec::new();
    let mut lanes: Vec<Arc<str>> = Vec::new();
    let mut clients: BTreeMap<Value, u32> = BTreeMap::new();
    let has_client_ids = records.iter().any(|record| record.client.is_some());
    for record in records {
        let line = record.line;
        // With `omitempty`, Go leaves out client 0.
        let client = record.client.clone().unwrap_or(Value::Int(0));
        let operation = if is_versioned { record.into_versioned_operation()? } else { record.operation };
        let lane = *clients.entry(client).or_insert_with_key(|client| {
            lanes.push(Arc::from(format!("client {client}")));
            lanes.len() as u32 - 1
        });
        let (call, returned_at) =
            (operation.invoked as i64, operation.completed.map(|returned_at| returned_at as i64));
        let mut origin = OperationFileMetadata::new(line, None, Some(call));
        origin.record_completion(line, returned_at);
        origin.has_input_field = true;
        origin.has_output_field = true;
        timed_operations.push((Operation { lane, process: u64::from(lane), ..operation }, origin));
    }
    let (mut operations, origins) = assign_event_positions(timed_operations);

    let nameless = !has_client_ids || has_overlapping_calls_of_one_client(&origins, &operations);
    if nameless {
        operations.iter_mut().for_each(|operation| operation.process = operation.id);
    }

    let model = match options.model {
        Some(model) => model,
        None => model_inference::infer_model(&operations)?,
    };
    let format = Format::PorcupineOperations;
    let imported =
        ImportedHistory::from_operations(format, options.model, model, operations, origins, lanes)?;
    Ok(ImportedHistory { nameless, ..imported })
}

/// Whether some client makes a call before its previous one has returned. The IDs then do not identify sequential clients.
fn has_overlapping_calls_of_one_client(origins: &[OperationFileMetadata], operations: &[Operation]) -> bool {
    let mut last_return = BTreeMap::new();
    operations.iter().zip(origins).any(|(operation, origin)| {
        let returned = origin.completed_nanos().filter(|_| operation.outcome == Outcome::Ok);
        origin.invoked_nanos() < last_return.insert(operation.lane, returned).flatten()
    })
}

/// Replaces the timestamps in each operation's `invoked` and `completed` with positions in the order of all events, and sorts the
/// operations by invocation. At equal times, invocations come before completions.
fn assign_event_positions(
    timed_operations: Vec<(Operation, OperationFileMetadata)>,
) -> (Vec<Operation>, Vec<OperationFileMetadata>) {
    let time = |at: u64| at as i64;
    let mut events: Vec<(i64, bool, usize)> = Vec::with_capacity(2 * timed_operations.len());
    for (number, (operation, _)) in timed_operations.iter().enumerate() {
        events.push((time(operation.invoked), false, number));
        events.extend(operation.completed.map(|returned_at| (time(returned_at), true, number)));
    }
    events.sort_unstable();
    let mut places = vec![(0_u64, None); timed_operations.len()];
    for (position, (_, returns, number)) in (0..).zip(events) {
        if returns {
            places[number].1 = Some(position);
        } else {
            places[number].0 = position;
        }
    }
    let mut placed: Vec<(Operation, OperationFileMetadata)> = timed_operations
        .into_iter()
        .zip(places)
        .map(|((operation, origin), (invoked, completed))| {
            (Operation { id: invoked, invoked, completed, ..operation }, origin)
        })
        .collect();
    placed.sort_unstable_by_key(|(operation, _)| operation.invoked);
    placed.into_iter().unzip()
}

/// Parses one Porcupine operation.
fn parse_record(
    root: ParsedValueRef<'_>,
    location: LineColumn,
    interner: &mut ValueInterner,
) -> Result<Record, ReadError> {
    let wrong = |item: ParsedValueRef<'_>| {
        let cause =
            ReadErrorCause::BadLine { expected: OPERATION_SYNTAX_HINT, found: item.excerpt_for_error() };
        Err(ReadError::at_location(location, cause))
    };
    let (Some(input), Some(call)) =
        (find_field(root, &["input"]), find_field(root, &["call"]).and_then(ParsedValueRef::as_int))
    else {
        return wrong(root);
    };
    let client =
        find_field(root, &["clientid", "client"]).filter(|id| !id.is_nil()).map(|id| interner.intern_key(id));
    let returned_at = find_field(root, &["return"]).filter(|returned_at| !returned_at.is_nil());
    let returned_at = match returned_at.map(ParsedValueRef::as_int) {
        None => None,
        Some(Some(returned_at)) if returned_at >= call => Some(returned_at),
        Some(_) => return wrong(root),
    };
    let key = find_field(input, &["key"]).filter(|key| !key.is_nil()).map(|key| {
        let value = interner.intern_value(key);
        interner.key_to_string(&value)
    });
    let value = find_field(input, &VALUE_FIELDS).map(|value| parse_register_value(interner, value));
    let sent_version = find_field(input, &["version"]).filter(|version| !version.is_nil());
    let (function, input): (&'static str, Values) = match (
        find_field(input, &["op", "type", "f"]).map(|op| (op.as_int(), op.as_keyword_name())),
        value,
    ) {
        (Some((Some(0), _) | (_, Some("get" | "Get" | "read" | "Read" | "true"))), _) => {
            (if key.is_some() { "get" } else { "read" }, SmallVec::new())
        }
        (Some((Some(1), _) | (_, Some("put" | "Put" | "write" | "Write" | "false"))), Some(value)) => {
            (if key.is_some() { "put" } else { "write" }, SmallVec::from([value]))
        }
        (Some((Some(2), _) | (_, Some("append" | "Append"))), Some(value)) => {
            ("append", SmallVec::from([value]))
        }
        _ => return wrong(input),
    };
    let output = find_field(root, &["output"]).filter(|output| !output.is_nil());
    let unknown =
        output.and_then(|output| find_field(output, &["unknown"])).and_then(ParsedValueRef::as_keyword_name)
            == Some("true");
    let seen = match output {
        Some(output) if output.kind() == ParsedValueKind::Map => find_field(output, &["value", "val"]),
        other => other,
    };
    let outcome = match returned_at {
        None => Outcome::Pending,
        Some(_) if unknown => Outcome::Unknown,
        Some(_) => Outcome::Ok,
    };
    let reads = input.is_empty() && outcome == Outcome::Ok;
    let operation = Operation {
        id: 0,
        lane: 0,
        process: 0,
        function: function.into(),
        key,
        input,
        output: seen.filter(|_| reads).map(|seen| parse_register_value(interner, seen)).into_iter().collect(),
        invoked: call as u64,
        completed: returned_at.map(|returned_at| returned_at as u64),
        outcome,
    };
    let reply = |names: &[&str]| find_field(output?, names).filter(|item| !item.is_nil());
    let error = reply(&ERROR_FIELDS).map_or(Value::Nil, |error| parse_register_value(interner, error));
    let version = if operation.input.is_empty() { reply(&["version"]) } else { sent_version };
    let version = version.map(|version| interner.intern_key(version));
    let is_versioned = sent_version.is_some_and(|version| version.as_int() != Some(0) || error != Value::Nil);
    let put_reply_version =
        reply(&["version"]).and_then(ParsedValueRef::as_int).filter(|_| !operation.input.is_empty());
    Ok(Record { line: location.line, client, operation, version, put_reply_version, error, is_versioned })
}

/// Returns the value of the first field of `map` whose name is in `names`. Case is ignored, because Go programs capitalise their
/// JSON field names in different ways.
pub(super) fn find_field<'t>(map: ParsedValueRef<'t>, names: &[&str]) -> Option<ParsedValueRef<'t>> {
    let is = |name: ParsedValueRef<'t>| {
        name.as_text().is_some_and(|text| names.iter().any(|one| text.eq_ignore_ascii_case(one)))
    };
    map.map_entries().find(|(name, _)| is(*name)).map(|(_, item)| item)
}

/// Converts a value that an operation wrote or read. The empty string, which stands for an absent key, becomes nil.
fn parse_register_value(interner: &mut ValueInterner, item: ParsedValueRef<'_>) -> Value {
    match interner.intern_value(item) {
        Value::Text(text) if text.is_empty() => Value::Nil,
        value => value,
    }
}
