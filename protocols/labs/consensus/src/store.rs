//! The replicated state machine: a key-value store, with client sessions that make each request take effect only once (Ongaro
//! and Ousterhout 2014, §8; Ongaro 2014, §6.3).
//!
//! A client numbers its requests and has one outstanding at a time, so a session needs only the latest sequence number and its
//! response. Sessions are part of the state machine, so every node filters out the same duplicates and snapshots include them.
//! Sessions never expire, because clients are few and never restart.

use sim::prelude::*;
use std::borrow::Cow;

/// The key that a command uses if it names none. The examples store a shopping list under it, with items such as `milk`. Labels
/// of writes omit this key.
pub const DEFAULT_KEY: &str = "list";

/// How an absent value is written in commands and labels.
pub const ABSENT_VALUE_TEXT: &str = "nothing";

/// The space that precedes each item of a list stored as a string. Adding an item is then an ordinary string append, for both the
/// store and the consistency checkers. Client values contain no spaces, so a list splits unambiguously.
pub const LIST_ITEM_SEPARATOR: char = ' ';

/// An operation on the store.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum Operation {
    #[says("{}", if &**key == DEFAULT_KEY { "read".to_owned() } else { format!("read {key}") })]
    Get { key: Arc<str> },
    #[says("write {}", self.short_label())]
    Put { key: Arc<str>, value: Arc<str> },
    /// Compare-and-set: writes `to` if the key's value is `from`. `None` means that the key is absent.
    #[says("swap {}", self.short_label())]
    Cas { key: Arc<str>, from: Option<Arc<str>>, to: Arc<str> },
    /// Appends text, or the next item of a list, to a key's value.
    #[says("{} {}", if value.starts_with(LIST_ITEM_SEPARATOR) { "add" } else { "append" }, self.short_label())]
    AppendRequest { key: Arc<str>, value: Arc<str> },
}

impl Operation {
    pub fn key(&self) -> &Arc<str> {
        use Operation::*;
        let (Get { key } | Put { key, .. } | Cas { key, .. } | AppendRequest { key, .. }) = self;
        key
    }

    /// The name under which this operation is recorded in the history that consistency checkers read: `read`, `write`, `cas` or
    /// `append`.
    pub fn name_in_history(&self) -> &'static str {
        match self {
            Operation::Get { .. } => "read",
            Operation::Put { .. } => "write",
            Operation::Cas { .. } => "cas",
            Operation::AppendRequest { .. } => "append",
        }
    }

    pub fn is_read(&self) -> bool {
        matches!(self, Operation::Get { .. })
    }

    /// The arguments recorded for this operation in the history that consistency checkers read: none for a get, the value for a
    /// put or append, and the expected and new values for a compare-and-set.
    pub fn arguments_in_history(&self) -> Vec<Value> {
        match self {
            Operation::Get { .. } => Vec::new(),
            Operation::Put { value, .. } | Operation::AppendRequest { value, .. } => vec![value.to_value()],
            Operation::Cas { from, to, .. } => vec![from.to_value(), to.to_value()],
        }
    }

    /// A short label for the operation: the key for a get, the new value for a write (`milk`), or the change for a
    /// compare-and-set (`milk→tea`). A value or change is prefixed with its key, as in `x=1`, unless the key is [`DEFAULT_KEY`].
    pub fn short_label(&self) -> String {
        let prefix = if &**self.key() == DEFAULT_KEY { String::new() } else { format!("{}=", self.key()) };
        match self {
            Operation::Get { key } => key.to_string(),
            Operation::Put { value, .. } => format!("{prefix}{value}"),
            Operation::AppendRequest { value, .. } => match value.strip_prefix(LIST_ITEM_SEPARATOR) {
                Some(word) => format!("{prefix}{word}"),
                None => format!("{prefix}…{value}"),
            },
            Operation::Cas { from, to, .. } => format!("{prefix}{}→{to}", format_optional_value(from)),
        }
    }
}

/// Formats an optional value for display. A list is shown with commas, as in `rice, milk`.
pub fn format_optional_value(value: &Option<Arc<str>>) -> Cow<'_, str> {
    value.as_deref().map_or(Cow::Borrowed(ABSENT_VALUE_TEXT), format_value)
}

/// Formats a stored value for display. A list is shown with commas, as in `rice, milk`.
pub fn format_value(value: &str) -> Cow<'_, str> {
    if value.contains(LIST_ITEM_SEPARATOR) {
        value.trim_start_matches(LIST_ITEM_SEPARATOR).replace(LIST_ITEM_SEPARATOR, ", ").into()
    } else {
        value.into()
    }
}

/// A client request as it is stored in the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ClientCommand {
    pub client: ActorId,
    /// The client's sequence number for the request. A retry has the same number.
    pub sequence: u64,
    pub operation: Operation,
}

/// The store's response to an operation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum Response {
    #[says("ok")]
    Done,
    /// The value that was read, or `None` if the key is absent.
    #[says("{}", format_optional_value(it))]
    Value(Option<Arc<str>>),
    /// A compare-and-set found this value instead of the expected one, and changed nothing.
    #[says("mismatch: {}", format_optional_value(it))]
    #[detail("failed, the value is {}", format_optional_value(it))]
    Mismatch(Option<Arc<str>>),
    /// The client's session has already applied a later request, so this one will not be applied.
    #[says("superseded")]
    #[named("late")]
    Superseded,
}

impl Response {
    /// The response in as few words as possible, such as `ok` or `too late`.
    pub(crate) fn summary(&self) -> String {
        match self {
            Response::Done => "ok".to_owned(),
            Response::Value(value) => format_optional_value(value).into_owned(),
            Response::Mismatch(value) => format!("no: {}", format_optional_value(value)),
            Response::Superseded => "too late".to_owned(),
        }
    }
}

/// A client's latest applied request and its response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ClientSession {
    pub sequence: u64,
    pub response: Response,
}

/// The key-value store with its sessions. Cloning is cheap, because clones share their maps until one is modified.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct KeyValueStore {
    values: Arc<SortedMap<Arc<str>, Arc<str>>>,
    sessions: Arc<SortedMap<ActorId, ClientSession>>,
    /// For each key, the sequence number of the request that last wrote it. Empty unless the protocol calls
    /// [`KeyValueStore::record_write_sequence_number`].
    #[serde(skip_serializing_if = "SortedMap::is_empty")]
    write_sequence_number_by_key: Arc<SortedMap<Arc<str>, u64>>,
}

impl KeyValueStore {
    pub fn get(&self, key: &str) -> Option<&Arc<str>> {
        self.values.get(key)
    }

    pub fn values(&self) -> impl Iterator<Item = (&Arc<str>, &Arc<str>)> {
        self.values.iter()
    }

    /// Formats the values for the inspector: `x=1 y=rice, milk`, or `none`.
    pub(crate) fn describe_values(&self) -> String {
        join_or_fallback(
            self.values().map(|(key, value)| format!("{key}={}", format_value(value))),
            " ",
            "none",
        )
    }

    /// The number of stored keys plus the number of client sessions, as a measure of the store's size.
    pub fn entry_count(&self) -> usize {
        self.values.len() + self.sessions.len()
    }

    pub fn sessions(&self) -> impl Iterator<Item = (&ActorId, &ClientSession)> {
        self.sessions.iter()
    }

    /// Returns the response to give if request `sequence` from `client` is a duplicate, or `None` if it is new. A repeat of the
    /// client's last applied request gets the saved response, and an older request gets [`Response::Superseded`].
    pub fn cached_response(&self, client: ActorId, sequence: u64) -> Option<Response> {
        let session = self.sessions.get(&client)?;
        match sequence.cmp(&session.sequence) {
            std::cmp::Ordering::Less => Some(Response::Superseded),
            std::cmp::Ordering::Equal => Some(session.response.clone()),
            std::cmp::Ordering::Greater => None,
        }
    }

    /// The sequence number of the last write to `key`, as recorded by [`KeyValueStore::record_write_sequence_number`], or 0 if there is
    /// none.
    pub fn write_sequence_number(&self, key: &str) -> u64 {
        self.write_sequence_number_by_key.get(key).copied().unwrap_or_default()
    }

    /// Iterates over the keys, each with the sequence number of its last write, as recorded by
    /// [`KeyValueStore::record_write_sequence_number`].
    pub fn last_write_sequence_numbers(&self) -> impl Iterator<Item = (&Arc<str>, &u64)> {
        self.write_sequence_number_by_key.iter()
    }

    /// Records `number` as the sequence number of the last request that wrote `key`.
    pub fn record_write_sequence_number(&mut self, key: &Arc<str>, number: u64) {
        Arc::make_mut(&mut self.write_sequence_number_by_key).insert(Arc::clone(key), number);
    }

    /// Applies a command and saves its response in the client's session. Does not check for duplicates.
    pub fn apply(&mut self, command: &ClientCommand) -> Response {
        let response = self.execute_operation(&command.operation);
        let session = ClientSession { sequence: command.sequence, response: response.clone() };
        Arc::make_mut(&mut self.sessions).insert(command.client, session);
        response
    }

    fn execute_operation(&mut self, operation: &Operation) -> Response {
        let new_value = match operation {
            Operation::Get { key } => return Response::Value(self.get(key).cloned()),
            Operation::Put { value, .. } => Arc::clone(value),
            Operation::AppendRequest { key, value } => match self.get(key) {
                Some(old) => format!("{old}{value}").into(),
                None => Arc::clone(value),
            },
            Operation::Cas { key, from, to } if self.get(key) == from.as_ref() => Arc::clone(to),
            Operation::Cas { key, .. } => return Response::Mismatch(self.get(key).cloned()),
        };
        Arc::make_mut(&mut self.values).insert(Arc::clone(operation.key()), new_value);
        Response::Done
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn command(sequence: u64, operation: Operation) -> ClientCommand {
        ClientCommand { client: ActorId::client(1), sequence, operation }
    }

    #[test]
    fn a_session_remembers_the_newest_request_and_its_answer() {
        let mut store = KeyValueStore::default();
        let swap = |from: Option<&str>, to: &str| Operation::Cas {
            key: "x".into(),
            from: from.map(Into::into),
            to: to.into(),
        };
        let client = ActorId::client(1);
        assert_eq!(store.cached_response(client, 1), None);
        assert_eq!(store.apply(&command(1, swap(None, "a"))), Response::Done);
        assert_eq!(store.cached_response(client, 1), Some(Response::Done));
        let mismatch = Response::Mismatch(Some("a".into()));
        assert_eq!(store.apply(&command(2, swap(Some("b"), "c"))), mismatch);
        assert_eq!(store.cached_response(client, 2), Some(mismatch));
        assert_eq!(store.cached_response(client, 1), Some(Response::Superseded));
        assert_eq!(store.cached_response(client, 3), None);
    }

    #[test]
    fn operations_have_readable_labels() {
        let put = |key: &str| Operation::Put { key: key.into(), value: "milk".into() };
        assert_eq!(put(DEFAULT_KEY).label(), "write milk");
        assert_eq!(put("x").short_label(), "x=milk");
        let swap = Operation::Cas { key: DEFAULT_KEY.into(), from: None, to: "tea".into() };
        assert_eq!(swap.label(), "swap nothing→tea");
        let append = |value: &str| Operation::AppendRequest { key: DEFAULT_KEY.into(), value: value.into() };
        assert_eq!((append("s").label(), append(" tea").label()), ("append …s".into(), "add tea".into()));
    }

    #[test]
    fn appends_extend_a_value() {
        let mut store = KeyValueStore::default();
        for (sequence, value) in [(1, "a"), (2, "b")] {
            let operation = Operation::AppendRequest { key: "x".into(), value: value.into() };
            assert_eq!(store.apply(&command(sequence, operation)), Response::Done);
        }
        assert_eq!(store.get("x").map(|v| &**v), Some("ab"));
    }

    #[test]
    fn words_are_added_to_a_list() {
        let mut store = KeyValueStore::default();
        for (sequence, value) in [(1, " rice"), (2, " milk")] {
            let operation = Operation::AppendRequest { key: DEFAULT_KEY.into(), value: value.into() };
            assert_eq!(store.apply(&command(sequence, operation)), Response::Done);
        }
        assert_eq!(format_optional_value(&store.get(DEFAULT_KEY).cloned()), "rice, milk");
        assert_eq!(
            (format_optional_value(&None), format_optional_value(&Some("tea".into()))),
            ("nothing".into(), "tea".into())
        );
    }
}
