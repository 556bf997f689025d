//! Validates and interprets responses. As in Maelstrom, the schema is closed: a missing, extra or mistyped field is an error
//! in the program.
//!
//! The simulator hashes the error texts, so they must never change. [`crate::wording`] translates them for display.

use serde::Serialize;
use serde_json::Value;

use crate::{Workload, WorkloadRequest};
use text::shorten;

/// The outcome of a request.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub enum RequestOutcome {
    /// The request succeeded, with these results.
    Ok(Vec<Value>),
    /// The request definitely took no effect. Holds the error's code and text.
    Failed(u32, String),
    /// The request may have taken effect, or may still do so. Holds the error's code and text.
    Unknown(u32, String),
}

/// The fields that any response may have.
const RESPONSE_ENVELOPE_FIELDS: [&str; 3] = ["type", "in_reply_to", "msg_id"];
/// The maximum number of characters quoted from a response.
const MAX_QUOTED_CHARS: usize = 160;

/// Interprets the response `body` to `request` as a success, a definite failure or an unknown outcome. Returns an explanation as
/// `Err` if the response is malformed or does not match the request.
pub(crate) fn interpret_response(
    workload: Workload,
    request: &WorkloadRequest,
    body: &Value,
) -> Result<RequestOutcome, String> {
    let request_type = request.body["type"].as_str().unwrap_or_default();
    let shown = || shorten::after(&body.to_string(), MAX_QUOTED_CHARS);
    let Some(fields) = body.as_object() else {
        return Err(format!("a reply's body is an object, not {}", shown()));
    };
    let Some(kind) = body["type"].as_str() else {
        return Err(format!("a reply's body has a type, a text; this one has none: {}", shown()));
    };
    if kind == "error" {
        let code = body["code"].as_u64().and_then(|code| u32::try_from(code).ok());
        let code = code
            .ok_or_else(|| format!("an error has a code, a whole number; this one has none: {}", shown()))?;
        let text = body["text"].as_str().unwrap_or(crate::error_code(code).name);
        // A read of a missing key succeeds with null.
        let is_absent = code == 20 && request.function == "read";
        return Ok(if is_absent {
            RequestOutcome::Ok(vec![Value::Null])
        } else {
            request.error_outcome(code, text.to_owned())
        });
    }
    if kind.strip_suffix("_ok") != Some(request_type) {
        return Err(format!(
            "{request_type} is answered by {request_type}_ok or error, not by {}",
            shorten::after(kind, 40)
        ));
    }
    if request_type == "leader" {
        return parse_leader_response(fields).ok_or_else(|| {
            format!("leader_ok has “leader”, a node or null, and “term”, a whole number: {}", shown())
        });
    }
    let field = response_payload_field_name(workload, request_type);
    if let Some(other) = fields
        .keys()
        .find(|name| !RESPONSE_ENVELOPE_FIELDS.contains(&name.as_str()) && Some(name.as_str()) != field)
    {
        let has = field.map_or_else(|| "nothing but its type".to_owned(), |field| format!("“{field}”"));
        return Err(format!("{kind} has {has}, and no “{}”: {}", shorten::after(other, 40), shown()));
    }
    let Some(field) = field else { return Ok(RequestOutcome::Ok(Vec::new())) };
    let value =
        fields.get(field).ok_or_else(|| format!("{kind} has “{field}”; this one has not: {}", shown()))?;
    let wrong = |expected: &str| {
        Err(format!(
            "“{field}” in {kind} is {expected}, not {}",
            shorten::after(&value.to_string(), MAX_QUOTED_CHARS)
        ))
    };
    let output = match request_type {
        "echo" if Some(value) != request.input.first() => {
            let words = request.input.first().map(ToString::to_string).unwrap_or_default();
            return Err(format!(
                "{} was to be echoed, {} came back",
                shorten::after(&words, 80),
                shorten::after(&value.to_string(), 80)
            ));
        }
        // Some languages serialise an empty list as null, and Maelstrom accepts that.
        "read" if workload.checker_model_name() == "set" && value.is_null() => serde_json::json!([]),
        "read" if workload.checker_model_name() == "set" => {
            match value.as_array().map(Vec::as_slice).map(find_duplicate_integer) {
                None => return wrong("a list"),
                Some(Some(twice)) => return Err(format!("“{field}” in {kind} has {twice} more than once")),
                Some(None) => value.clone(),
            }
        }
        "read" if workload.checker_model_name() == "counter" && !value.is_i64() => {
            return wrong("a whole number");
        }
        "send" => {
            let Some(offset) = value.as_i64() else { return wrong("a whole number") };
            let (log, message) = (&request.body["key"], &request.body["msg"]);
            serde_json::json!([["send", log, [offset, message]]])
        }
        "poll" if !is_valid_poll_result(value) => {
            return wrong("an object that has, of each log, pairs of an offset and a message");
        }
        "poll" => {
            let logs = value.as_object().into_iter().flatten();
            let full: serde_json::Map<String, Value> = logs
                .filter(|(_, log)| !log.is_null())
                .map(|(name, log)| (name.clone(), log.clone()))
                .collect();
            serde_json::json!([["poll", full]])
        }
        "list_committed_offsets" => {
            let are_offsets = value.as_object().is_some_and(|offsets| offsets.values().all(Value::is_i64));
            return if are_offsets {
                Ok(RequestOutcome::Ok(request.input.clone()))
            } else {
                wrong("an object of whole numbers")
            };
        }
        "txn" => {
            let Some(steps) = value.as_array() else { return wrong("a list of steps") };
            return match describe_txn_mismatch(workload, &request.input, steps) {
                Some(because) => Err(because),
                None => Ok(RequestOutcome::Ok(steps.clone())),
            };
        }
        _ => value.clone(),
    };
    Ok(RequestOutcome::Ok(vec![output]))
}

/// Parses the leader and the term from a `leader_ok` response.
fn parse_leader_response(fields: &serde_json::Map<String, Value>) -> Option<RequestOutcome> {
    let (leader, term) = (fields.get("leader")?, fields.get("term")?);
    let others = fields.keys().filter(|name| !RESPONSE_ENVELOPE_FIELDS.contains(&name.as_str())).count();
    let fits = others == 2 && (leader.is_null() || leader.is_string()) && term.is_i64();
    fits.then(|| RequestOutcome::Ok(vec![leader.clone(), term.clone()]))
}

/// Returns the name of the payload field in the response to this type of request, if it has one.
fn response_payload_field_name(workload: Workload, request_type: &str) -> Option<&'static str> {
    Some(match request_type {
        "echo" => "echo",
        "generate" => "id",
        "read" if workload == Workload::Broadcast => "messages",
        "read" => "value",
        "send" => "offset",
        "poll" => "msgs",
        "list_committed_offsets" => "offsets",
        "txn" => "txn",
        _ => return None,
    })
}

/// Returns an integer that occurs more than once in `items`.
fn find_duplicate_integer(items: &[Value]) -> Option<i64> {
    let mut numbers: Vec<i64> = items.iter().filter_map(Value::as_i64).collect();
    numbers.sort_unstable();
    numbers.windows(2).find(|pair| pair[0] == pair[1]).map(|pair| pair[0])
}

fn is_valid_poll_result(value: &Value) -> bool {
    let is_message =
        |pair: &Value| matches!(pair.as_array().map(Vec::as_slice), Some([offset, _]) if offset.is_i64());
    let is_log =
        |log: &Value| log.is_null() || log.as_array().is_some_and(|pairs| pairs.iter().all(is_message));
    value.as_object().is_some_and(|logs| logs.values().all(is_log))
}

/// Describes the first mismatch between a transaction's requested and returned micro-operations, if any.
fn describe_txn_mismatch(workload: Workload, requested: &[Value], returned: &[Value]) -> Option<String> {
    if requested.len() != returned.len() {
        return Some(format!("{} steps were asked for, {} are answered", requested.len(), returned.len()));
    }
    let fits = |(requested, returned): &(&Value, &Value)| {
        let three = returned.as_array().is_some_and(|parts| parts.len() == 3);
        let is_read = requested[0] == "r";
        let is_seen = workload != Workload::TxnListAppend || returned[2].is_array() || returned[2].is_null();
        three
            && requested[0] == returned[0]
            && requested[1] == returned[1]
            && if is_read { is_seen } else { requested[2] == returned[2] }
    };
    let (requested, returned) = requested.iter().zip(returned).find(|pair| !fits(pair))?;
    Some(format!(
        "the step {requested} is answered by {}",
        shorten::after(&returned.to_string(), MAX_QUOTED_CHARS)
    ))
}
