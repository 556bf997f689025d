//! Validates and interprets responses. As in Maelstrom, the schema is closed: a missing, extra or mistyped field is an error
//! in the program.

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
        return Err(format!("the body must be a JSON object, but it is {}", shown()));
    };
    let Some(kind) = body["type"].as_str() else {
        return Err(format!("the body {} needs a “type” field that holds a string", shown()));
    };
    if kind == "error" {
        let code = body["code"].as_u64().and_then(|code| u32::try_from(code).ok());
        let code =
            code.ok_or_else(|| format!("the error {} needs a “code” field that holds an integer", shown()))?;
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
            "the type must be “{request_type}_ok” or “error”, but it is “{}”",
            shorten::after(kind, 40)
        ));
    }
    if request_type == "leader" {
        return parse_leader_response(fields).ok_or_else(|| {
            format!("leader_ok must have exactly two fields, “leader” (a node ID or null) and “term” (an integer), \
                 but the body is {}", shown())
        });
    }
    let field = response_payload_field_name(workload, request_type);
    if let Some(other) = fields
        .keys()
        .find(|name| !RESPONSE_ENVELOPE_FIELDS.contains(&name.as_str()) && Some(name.as_str()) != field)
    {
        let allowed =
            field.map_or_else(|| "no extra fields".to_owned(), |field| format!("only the field “{field}”"));
        let (body, other) = (shown(), shorten::after(other, 40));
        return Err(format!(
            "a response of type {kind} takes {allowed}, but {body} has the unexpected field “{other}”"
        ));
    }
    let Some(field) = field else { return Ok(RequestOutcome::Ok(Vec::new())) };
    let value = fields
        .get(field)
        .ok_or_else(|| format!("{kind} needs the field “{field}”, which is missing from {}", shown()))?;
    let wrong = |expected: &str| {
        Err(format!(
            "“{field}” in {kind} must {expected}, but it is {}",
            shorten::after(&value.to_string(), MAX_QUOTED_CHARS)
        ))
    };
    let output = match request_type {
        "echo" if Some(value) != request.input.first() => {
            let words = request.input.first().map(ToString::to_string).unwrap_or_default();
            return Err(format!(
                "the response must echo {}, but it contains {}",
                shorten::after(&words, 80),
                shorten::after(&value.to_string(), 80)
            ));
        }
        // Some languages serialise an empty list as null, and Maelstrom accepts that.
        "read" if workload.checker_model_name() == "set" && value.is_null() => serde_json::json!([]),
        "read" if workload.checker_model_name() == "set" => {
            match value.as_array().map(Vec::as_slice).map(find_duplicate_integer) {
                None => return wrong("be an array"),
                Some(Some(twice)) => {
                    return Err(format!("“{field}” in {kind} contains {twice} more than once"));
                }
                Some(None) => value.clone(),
            }
        }
        "read" if workload.checker_model_name() == "counter" && !value.is_i64() => {
            return wrong("be an integer");
        }
        "send" => {
            let Some(offset) = value.as_i64() else { return wrong("be an integer") };
            let (log, message) = (&request.body["key"], &request.body["msg"]);
            serde_json::json!([["send", log, [offset, message]]])
        }
        "poll" if !is_valid_poll_result(value) => {
            return wrong("map each log to an array of [offset, message] pairs");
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
                wrong("map each log to an integer offset")
            };
        }
        "txn" => {
            let Some(steps) = value.as_array() else { return wrong("be an array of operations") };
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
        return Some(format!(
            "“txn” must have the same number of operations as the request ({}), but it has {}",
            requested.len(),
            returned.len()
        ));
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
        "the result {} does not match the requested operation {requested}",
        shorten::after(&returned.to_string(), MAX_QUOTED_CHARS)
    ))
}
