//! Requests, both as message bodies and as operations in a history.

use std::collections::BTreeMap;

use serde::Serialize;
use serde_json::{Value, json};

use crate::{RequestOutcome, Workload};
use text::shorten;

/// The maximum number of arguments in a request that the user types.
const MAX_USER_REQUEST_ARGUMENTS: u16 = 200;

/// A client request.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct WorkloadRequest {
    /// The operation's name, such as `read` or `cas`, as the consistency models in the `check` crate know it.
    pub function: &'static str,
    /// The key that the request operates on. Empty if the workload has only one object, or if the keys are part of `input`.
    pub key: String,
    /// The operation's arguments as the consistency checker sees them, such as the value of a write.
    pub input: Vec<Value>,
    /// The message's body, without `msg_id`.
    pub body: Value,
}

/// Lists the requests that a user can type for `workload`, for use in an error message.
fn usage_text(workload: Workload) -> &'static str {
    match workload {
        Workload::Echo => "echo WORDS",
        Workload::UniqueIds => "generate",
        Workload::Broadcast => "broadcast MESSAGE, read",
        Workload::GSet => "add ELEMENT, read",
        Workload::PnCounter | Workload::GCounter => "add NUMBER, read",
        Workload::LinKv => "read KEY, write KEY VALUE, cas KEY FROM TO",
        Workload::Kafka => {
            "send KEY MESSAGE, poll KEY OFFSET ..., commit_offsets KEY OFFSET ..., list_committed_offsets KEY ..."
        }
        Workload::Lock => "acquire, release",
        Workload::Election => "leader",
        Workload::TxnListAppend => "txn followed by operations (r KEY or append KEY VALUE)",
        Workload::TxnRwRegister => "txn followed by operations (r KEY or w KEY VALUE)",
    }
}

impl WorkloadRequest {
    /// Parses a request that the user typed, such as `write` with the arguments `1` and `2`. An argument that is not valid JSON
    /// is read as a string.
    ///
    /// # Errors
    /// If the request is invalid for the workload. The error lists the valid requests.
    pub fn parse(workload: Workload, function: &str, arguments: &[&str]) -> Result<WorkloadRequest, String> {
        use Workload as W;
        let wrong = || {
            let words: Vec<&str> = std::iter::once(function).chain(arguments.iter().copied()).collect();
            let asked = shorten::after(&words.join(" "), 60);
            format!(
                "“{asked}” is not a valid request for the {workload} workload, which accepts {}",
                usage_text(workload)
            )
        };
        if arguments.len() > usize::from(MAX_USER_REQUEST_ARGUMENTS) {
            return Err(format!(
                "a request can have at most {MAX_USER_REQUEST_ARGUMENTS} arguments, but this request has {}",
                arguments.len()
            ));
        }
        Ok(match (workload, function, arguments) {
            (W::Echo, "echo", [_, ..]) => Self::echo_request(arguments.join(" ").into()),
            (W::UniqueIds, "generate", []) => Self::generate_id(),
            (W::Broadcast, "broadcast" | "add", [message]) => {
                Self::add_to_set_or_counter(workload, parse_value(message))
            }
            (W::GSet, "add", [element]) => Self::add_to_set_or_counter(workload, parse_value(element)),
            (W::PnCounter | W::GCounter, "add", [delta]) => {
                let delta = delta.parse::<i64>().ok().filter(|delta| workload == W::PnCounter || *delta >= 0);
                Self::add_to_set_or_counter(workload, delta.ok_or_else(wrong)?.into())
            }
            (W::Broadcast | W::GSet | W::PnCounter | W::GCounter, "read", []) => Self::read_whole_object(),
            (W::LinKv, "read", [key]) => Self::read_key(parse_value(key)),
            (W::LinKv, "write", [key, new]) => Self::write(parse_value(key), parse_value(new)),
            (W::LinKv, "cas", [key, from, to]) => {
                Self::cas(parse_value(key), parse_value(from), parse_value(to))
            }
            (W::Kafka, "send", [log, message]) => Self::send_to_log((*log).to_owned(), parse_value(message)),
            (W::Kafka, "poll", [_, ..]) => Self::poll_logs(&parse_offsets(arguments).ok_or_else(wrong)?),
            (W::Kafka, "commit_offsets", [_, ..]) => {
                Self::commit_offsets(&parse_offsets(arguments).ok_or_else(wrong)?)
            }
            (W::Kafka, "list_committed_offsets", [_, ..]) => {
                Self::assign_logs(arguments.iter().map(|log| (*log).to_owned()).collect())
            }
            (W::Lock, "acquire", []) => Self::acquire_lock(),
            (W::Lock, "release", []) => Self::release_lock(),
            (W::Election, "leader", []) => Self::query_leader(),
            (W::TxnListAppend | W::TxnRwRegister, "txn", [_, ..]) => {
                let writes = if workload == W::TxnListAppend { "append" } else { "w" };
                let mut words = arguments.iter();
                let mut steps = Vec::new();
                while let Some(step) = words.next() {
                    let key = parse_value(words.next().ok_or_else(wrong)?);
                    steps.push(match *step {
                        "r" => json!(["r", key, null]),
                        step if step == writes => {
                            json!([step, key, parse_value(words.next().ok_or_else(wrong)?)])
                        }
                        _ => return Err(wrong()),
                    });
                }
                Self::txn(steps)
            }
            _ => return Err(wrong()),
        })
    }

    /// Whether the request is read-only, so that it does not matter whether it took effect.
    pub fn is_read_only(&self) -> bool {
        matches!(self.function, "echo" | "read" | "leader" | "poll" | "assign")
    }

    /// Returns the outcome to record if this request times out: `Failed` if it is read-only, and otherwise `Unknown`.
    pub fn timeout_outcome(&self) -> RequestOutcome {
        self.error_outcome(0, "the request timed out".to_owned())
    }

    /// Returns the outcome of an error: failed if the error is definite or the request is read-only, and otherwise unknown.
    pub fn error_outcome(&self, code: u32, text: String) -> RequestOutcome {
        if crate::error_code(code).definite || self.is_read_only() {
            RequestOutcome::Failed(code, text)
        } else {
            RequestOutcome::Unknown(code, text)
        }
    }

    fn new(function: &'static str, input: Vec<Value>, body: Value) -> Self {
        Self { function, key: String::new(), input, body }
    }

    pub(crate) fn echo_request(payload: Value) -> Self {
        Self::new("echo", vec![payload.clone()], json!({"type": "echo", "echo": payload}))
    }

    pub(crate) fn acquire_lock() -> Self {
        Self::new("acquire", Vec::new(), json!({"type": "acquire"}))
    }

    pub(crate) fn release_lock() -> Self {
        Self::new("release", Vec::new(), json!({"type": "release"}))
    }

    pub(crate) fn query_leader() -> Self {
        Self::new("leader", Vec::new(), json!({"type": "leader"}))
    }

    pub(crate) fn generate_id() -> Self {
        Self::new("generate", Vec::new(), json!({"type": "generate"}))
    }

    /// Creates a request that adds `value` to the workload's set or counter. In the broadcast workload, it is a `broadcast`
    /// request.
    pub(crate) fn add_to_set_or_counter(workload: Workload, value: Value) -> Self {
        let body = match workload {
            Workload::Broadcast => json!({"type": "broadcast", "message": value}),
            Workload::GSet => json!({"type": "add", "element": value}),
            _ => json!({"type": "add", "delta": value}),
        };
        Self::new("add", vec![value], body)
    }

    pub(crate) fn read_whole_object() -> Self {
        Self::new("read", Vec::new(), json!({"type": "read"}))
    }

    pub(crate) fn read_key(key: Value) -> Self {
        Self::new("read", Vec::new(), json!({"type": "read", "key": key})).with_key(&key)
    }

    pub(crate) fn write(key: Value, value: Value) -> Self {
        let body = json!({"type": "write", "key": key, "value": value});
        Self::new("write", vec![value], body).with_key(&key)
    }

    pub(crate) fn cas(key: Value, from: Value, to: Value) -> Self {
        let body = json!({"type": "cas", "key": key, "from": from, "to": to});
        Self::new("cas", vec![from, to], body).with_key(&key)
    }

    fn with_key(self, key: &Value) -> Self {
        Self { key: key.as_str().map_or_else(|| key.to_string(), str::to_owned), ..self }
    }

    pub(crate) fn send_to_log(log: String, message: Value) -> Self {
        let body = json!({"type": "send", "key": log, "msg": message});
        Self::new("send", vec![json!([["send", log, message]])], body)
    }

    pub(crate) fn poll_logs(offsets: &BTreeMap<String, i64>) -> Self {
        Self::new("poll", vec![json!([["poll"]])], json!({"type": "poll", "offsets": offsets}))
    }

    pub(crate) fn commit_offsets(offsets: &BTreeMap<String, i64>) -> Self {
        Self::new(
            "commit_offsets",
            vec![json!(offsets)],
            json!({"type": "commit_offsets", "offsets": offsets}),
        )
    }

    /// Creates the Kafka workload's `assign` request, with which a client switches to polling the logs whose keys are `logs`. The
    /// node receives it as a `list_committed_offsets` message.
    pub(crate) fn assign_logs(logs: Vec<String>) -> Self {
        Self::new("assign", vec![json!(logs)], json!({"type": "list_committed_offsets", "keys": logs}))
    }

    pub(crate) fn txn(steps: Vec<Value>) -> Self {
        let body = json!({"type": "txn", "txn": steps});
        Self::new("txn", steps, body)
    }
}

/// Parses a command argument as JSON. An argument that is not valid JSON becomes a string.
fn parse_value(word: &str) -> Value {
    serde_json::from_str(word).unwrap_or_else(|_| word.into())
}

/// Parses `KEY OFFSET KEY OFFSET ...`.
fn parse_offsets(words: &[&str]) -> Option<BTreeMap<String, i64>> {
    let pairs = words.chunks(2).map(|pair| match pair {
        [log, offset] => Some(((*log).to_owned(), offset.parse().ok()?)),
        _ => None,
    });
    pairs.collect()
}
