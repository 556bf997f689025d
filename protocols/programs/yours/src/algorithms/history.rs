//! The kinds of history that a definition can hand to the consistency checkers.

use serde_json::{Map, Value as Json, json};
use text::shorten;
use workload::{RequestOutcome, Workload, WorkloadRequest};

/// The key under which the trace records an administrative request. `run::format::history` leaves such operations out. No real key has a space.
pub(crate) const ADMIN_KEY: &str = "admin request";

const GET: &str = "get key=x | {who} reads list {1} | The client reads a whole list.";
const APPEND: &str =
    "append key=x value=7 | {who} appends {2} to list {1} | The client appends an integer to a list.";
const READ: &str = "read key=1 | {who} reads key {1} | The client reads a key.";
const WRITE: &str = "write key=1 value=7 | {who} writes {2} to key {1} | The client writes a value to a key.";
const CAS: &str = "cas key=1 from=7 to=8 | {who} tries to change key {1} from {2} to {3} | \
    The client changes a key, but only if it has the expected value (compare-and-set).";
const LIST_TXN: &str = "txn steps...=append x 7 r y | {who} runs the transaction “{rest}” | \
    The client runs a transaction, in which “append x 7” appends 7 to list x and “r y” reads list y.";
const REGISTER_TXN: &str = "txn steps...=w x 7 r y | {who} runs the transaction “{rest}” | \
    The client runs a transaction, in which “w x 7” writes 7 to key x and “r y” reads key y.";

/// What the requests mean, as a `history:` line says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum History {
    Maelstrom(Workload),
    /// One list of integers per key, with `get` and `append`.
    Lists,
}

impl History {
    /// The name of the checkers' data model.
    pub fn model(self) -> &'static str {
        match self {
            Self::Maelstrom(workload) => workload.checker_model_name(),
            Self::Lists => "kv",
        }
    }

    /// The `request:` lines that apply if the definition has none.
    pub fn usual_requests(self) -> &'static [&'static str] {
        match self {
            Self::Lists => &[GET, APPEND],
            Self::Maelstrom(Workload::LinKv) => &[READ, WRITE, CAS],
            Self::Maelstrom(Workload::TxnListAppend) => &[LIST_TXN],
            Self::Maelstrom(Workload::TxnRwRegister) => &[REGISTER_TXN],
            Self::Maelstrom(_) => &[],
        }
    }

    pub fn parse_request(self, verb: &'static str, words: &[&str]) -> Result<WorkloadRequest, String> {
        let (key, input) = match (self, verb, words) {
            (Self::Maelstrom(workload), ..) => return WorkloadRequest::parse(workload, verb, words),
            (Self::Lists, "get", [key]) => (key, None),
            (Self::Lists, "append", [key, value]) => {
                let wrong = |_| format!("a list holds integers, not “{}”", sim::client::excerpt(value));
                (key, Some(Json::from(value.parse::<i64>().map_err(wrong)?)))
            }
            (Self::Lists, ..) => return Err("the requests are “get KEY” and “append KEY VALUE”".to_owned()),
        };
        let key = word_to_json(key);
        let mut body = json!({ "type": verb, "key": key });
        if let Some(value) = &input {
            body["value"] = value.clone();
        }
        let key = key.as_str().map_or_else(|| key.to_string(), str::to_owned);
        Ok(WorkloadRequest { function: verb, key, input: Vec::from_iter(input), body })
    }
}

/// A word of a request, as an integer if it is one.
pub(super) fn word_to_json(word: &str) -> Json {
    word.parse::<i64>().map_or_else(|_| Json::from(word), Json::from)
}

/// Interprets a successful response to `get` or `append`.
pub(super) fn read_list_response(verb: &str, body: &Map<String, Json>) -> Result<RequestOutcome, String> {
    let shown = |value: Option<&Json>| shorten::after(&value.unwrap_or(&Json::Null).to_string(), 80);
    if body.get("type").and_then(|kind| kind.as_str()?.strip_suffix("_ok")) != Some(verb) {
        return Err(format!(
            "the type must be “{verb}_ok” or “error”, but it is {}",
            shown(body.get("type"))
        ));
    }
    match body.get("values") {
        _ if verb == "append" => Ok(RequestOutcome::Ok(Vec::new())),
        Some(list @ Json::Array(items)) if items.iter().all(Json::is_i64) => {
            Ok(RequestOutcome::Ok(vec![list.clone()]))
        }
        None => Err("the response needs the field “values”, which is [] for a new key".to_owned()),
        other => Err(format!(
            "“values” must be a list of integers, or [] for a new key, but it is {}",
            shown(other)
        )),
    }
}
