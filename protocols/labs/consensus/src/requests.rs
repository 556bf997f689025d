//! Client requests to the store: the generated workload, and the commands that a user types.

use crate::store::{ABSENT_VALUE_TEXT, DEFAULT_KEY, LIST_ITEM_SEPARATOR, Operation, Response};
use sim::client::{UniqueValueGenerator, excerpt, strip_target_node_argument};
use sim::prelude::*;
use sim::trace::timeline_data;

/// The maximum length of a key or value, in bytes.
const MAX_KEY_OR_VALUE_BYTES: usize = 200;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct StoreRequest {
    pub operation: Operation,
    /// If set, the request goes only to this node.
    pub only: Option<ActorId>,
}

impl StoreRequest {
    /// Records the invocation of this request in the history.
    pub fn record_invocation<P: sim::Protocol>(&self, context: &mut sim::Context<'_, P>) -> sim::OperationId {
        let (asked, function) = (&self.operation, self.operation.name_in_history());
        context.invoke_operation(function, asked.key(), asked.arguments_in_history(), asked.label())
    }

    pub fn label(&self) -> Arc<str> {
        self.operation.label().into()
    }
}

// --- generated workload ---

/// The parameters from which clients generate random requests: the numbers of clients and keys, and the share of each kind of
/// operation.
#[derive(Clone, Copy, Debug)]
pub struct WorkloadMix {
    pub clients: u16,
    /// The number of distinct keys.
    pub keys: u16,
    /// The percentage of requests that are reads.
    pub reads: u64,
    /// The percentage of requests that are compare-and-sets.
    pub swaps: u64,
}

impl WorkloadMix {
    /// Returns a warning for the user if the percentages of reads and compare-and-sets add up to more than 100.
    pub(crate) fn percentages_over_100_warning(self) -> Option<String> {
        let rest = 100u64.saturating_sub(self.reads);
        (self.swaps > rest).then(|| {
            format!("reads_share and cas_share add up to more than 100%, so the run uses cas_share={rest}.")
        })
    }
}

/// Generates one client's random requests. Every value that it writes is unique, which makes histories easy to check.
#[derive(Clone, Debug, Default, Serialize)]
pub struct WorkloadGenerator {
    value_generator: UniqueValueGenerator,
    /// The last value that the client saw for each key. A compare-and-set expects this value.
    last_seen_values: SortedMap<Arc<str>, Arc<str>>,
}

impl WorkloadGenerator {
    /// Generates a random get, put or compare-and-set for the client `me`, in the proportions given by `mix`. A compare-and-set
    /// becomes a put if the client knows no value for the key.
    pub fn next_request(&mut self, mix: WorkloadMix, me: ActorId, mut rng: KeyedRng) -> StoreRequest {
        let kind = rng.random_range(0..100);
        let key: Arc<str> = key_name(rng.random_range(0..u64::from(mix.keys.max(1))), mix.keys).into();
        let operation = if kind < mix.reads {
            Operation::Get { key }
        } else {
            let to = self.value_generator.next_value(me, mix.clients);
            match self.last_seen_values.get(&key).cloned() {
                Some(from) if kind < mix.reads + mix.swaps => Operation::Cas { key, from: Some(from), to },
                _ => Operation::Put { key, value: to },
            }
        };
        StoreRequest { operation, only: None }
    }

    /// Records the value that a response reveals. Returns the operation's outcome and output for the history.
    pub fn record_response(
        &mut self,
        operation: &Operation,
        response: &Response,
    ) -> (OperationOutcome, Option<Value>) {
        let now = match (operation, response) {
            (_, Response::Value(seen) | Response::Mismatch(seen)) => seen.clone(),
            (Operation::Put { value, .. } | Operation::Cas { to: value, .. }, _) => Some(Arc::clone(value)),
            _ => None,
        };
        let key = operation.key();
        match now {
            Some(value) => self.last_seen_values.insert(Arc::clone(key), value),
            None => self.last_seen_values.remove(key),
        };
        match response {
            Response::Done | Response::Superseded => (OperationOutcome::Ok, None),
            Response::Value(seen) => (OperationOutcome::Ok, Some(seen.to_value())),
            Response::Mismatch(seen) => (OperationOutcome::Failed, Some(seen.to_value())),
        }
    }
}

/// The name of key `index` out of `key_count` keys. If there is only one key, it is [`DEFAULT_KEY`].
fn key_name(index: u64, key_count: u16) -> &'static str {
    const NAMES: [&str; 16] =
        ["x", "y", "z", "a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l", "m"];
    if key_count <= 1 { DEFAULT_KEY } else { NAMES[usize::try_from(index).unwrap_or_default() % NAMES.len()] }
}

// --- user commands ---

pub const PUT_COMMAND: CommandSpec = CommandSpec::request(
    "put",
    "put c1 list=milk [to n1]",
    "The client writes a value. With “to n1”, it sends the request and any retries to that node only.",
);
pub const GET_COMMAND: CommandSpec =
    CommandSpec::request("get", "get c1 [list] [to n1]", "The client reads a key.");
pub const CAS_COMMAND: CommandSpec = CommandSpec::request(
    "cas",
    "cas c1 list=milk→tea [to n1]",
    "The client sends a compare-and-set, which writes the new value only if the key has the expected value.",
);
pub const APPEND_COMMAND: CommandSpec = CommandSpec::request(
    "append",
    "append c1 list=milk [to n1]",
    "The client appends text to the value of a key.",
);
pub const PUSH_COMMAND: CommandSpec = CommandSpec::request(
    "push",
    "push c1 list=milk [to n1]",
    "The client adds an item to the end of a list.",
);

/// Parses a user's `get`, `put`, `append`, `push` or `cas` command into a request. `args` is a key for `get` (`x`), a key and
/// value for a write (`x=1`), or a key with old and new values for `cas` (`x=1→2` or `x 1 2`). A trailing `to n1` sends the
/// request only to that node.
///
/// # Errors
/// Returns a message that shows the expected syntax.
pub fn parse_request(verb: &str, args: &[Arc<str>]) -> Result<StoreRequest, String> {
    let (args, only) = strip_target_node_argument(args)?;
    if let Some(long) = args.iter().find(|word| word.len() > MAX_KEY_OR_VALUE_BYTES) {
        let start = excerpt(long);
        return Err(format!(
            "“{start}…” is too long. Keys and values can have at most {MAX_KEY_OR_VALUE_BYTES} bytes."
        ));
    }
    let operation = match (verb, args) {
        ("get", []) => Operation::Get { key: DEFAULT_KEY.into() },
        ("get", [key]) => Operation::Get { key: require_non_empty(key)? },
        ("put" | "append" | "push", [pair]) => {
            let (key, value) = parse_key_value(pair, &format!("{verb} c1 list=milk"))?;
            match verb {
                "put" => Operation::Put { key, value },
                "append" => Operation::AppendRequest { key, value },
                _ => Operation::AppendRequest { key, value: format!("{LIST_ITEM_SEPARATOR}{value}").into() },
            }
        }
        ("cas", [key, from, to]) => compare_and_set(require_non_empty(key)?, from, to)?,
        ("cas", [change]) => {
            let (key, change) = parse_key_value(change, "cas c1 list=milk→tea")?;
            let halves = change.split_once('→').or_else(|| change.split_once("->"));
            let (from, to) = halves.ok_or("expected a command such as “cas c1 list=milk→tea”")?;
            compare_and_set(key, from, to)?
        }
        ("get", _) => return Err("expected “get c1 list” or “get c1 list to n1”".to_owned()),
        ("put" | "append" | "push", _) => {
            return Err(format!("expected “{verb} c1 list=milk” or “{verb} c1 list=milk to n1”"));
        }
        _ => return Err("expected “cas c1 list=milk→tea” or “cas c1 list milk tea”".to_owned()),
    };
    Ok(StoreRequest { operation, only })
}

/// Returns the command that a user would type to repeat `operation`, such as `put c1 list=milk`, or `None` if there is no such
/// command.
pub fn to_user_command(operation: &timeline_data::OperationRecord) -> Option<String> {
    let OperationRecord { client, key, .. } = operation;
    let given = |at: usize| operation.input.get(at).map(Value::to_string);
    Some(match operation.function {
        "append" => {
            let piece = given(0)?;
            match piece.strip_prefix(LIST_ITEM_SEPARATOR) {
                Some(word) => format!("push {client} {key}={word}"),
                None => format!("append {client} {key}={piece}"),
            }
        }
        "cas" => format!("cas {client} {key} {} {}", given(0)?, given(1)?),
        _ => return sim::client::key_value_operation_to_command(operation),
    })
}

fn require_non_empty(word: &str) -> Result<Arc<str>, String> {
    if word.is_empty() { Err("a key or value is missing".to_owned()) } else { Ok(word.into()) }
}

/// Builds a compare-and-set from a user's arguments. If `from` is empty or the word `nothing`, the key is expected to be absent.
/// Returns an error if `to` is empty.
fn compare_and_set(key: Arc<str>, from: &str, to: &str) -> Result<Operation, String> {
    let from = (from != ABSENT_VALUE_TEXT && !from.is_empty()).then(|| from.into());
    Ok(Operation::Cas { key, from, to: require_non_empty(to)? })
}

fn parse_key_value(argument: &str, usage: &str) -> Result<(Arc<str>, Arc<str>), String> {
    let (key, value) =
        argument.split_once('=').ok_or_else(|| format!("expected a command such as “{usage}”"))?;
    Ok((require_non_empty(key)?, require_non_empty(value)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(verb: &str, words: &str) -> Result<StoreRequest, String> {
        parse_request(verb, &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
    }

    #[test]
    fn user_commands_are_parsed() {
        let put = Operation::Put { key: "x".into(), value: "1".into() };
        assert_eq!(request("put", "x=1"), Ok(StoreRequest { operation: put.clone(), only: None }));
        let n1 = Some(ActorId::node(1));
        for words in ["x=1 to n1", "x=1 @n1", "x=1 @ n1"] {
            assert_eq!(
                request("put", words),
                Ok(StoreRequest { operation: put.clone(), only: n1 }),
                "{words}"
            );
        }
        let cas = Operation::Cas { key: "x".into(), from: Some("1".into()), to: "2".into() };
        for words in ["x=1→2", "x=1->2", "x 1 2"] {
            assert_eq!(request("cas", words).map(|it| it.operation), Ok(cas.clone()), "{words}");
        }
        let absent = Operation::Cas { key: "x".into(), from: None, to: "2".into() };
        assert_eq!(request("cas", "x=nothing→2").map(|it| it.operation), Ok(absent));
        assert_eq!(request("get", "").map(|it| it.operation.label()), Ok("read".to_owned()));
        assert_eq!(
            request("push", "list=tea to n1").map(|it| it.operation.label()),
            Ok("add tea".to_owned())
        );
    }

    #[test]
    fn malformed_commands_are_rejected() {
        let long = format!("x={}", "y".repeat(MAX_KEY_OR_VALUE_BYTES));
        for (verb, words) in [
            ("put", "x"),
            ("put", ""),
            ("put", "=1"),
            ("put", "x="),
            ("get", "x y"),
            ("cas", "x=1"),
            ("put", "x=1 to c1"),
            ("put", "x=1 to nowhere"),
            ("append", "x"),
            ("push", "tea"),
            ("put", long.as_str()),
        ] {
            assert!(request(verb, words).is_err(), "{verb} {words}");
        }
    }
}
