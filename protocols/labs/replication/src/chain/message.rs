//! Messages between clients and servers, between replicas, and between servers and the manager.

use super::{ChainConfig, LogEntry, WriteId, WriteLog};
use sim::prelude::*;

/// The operation that a client requests.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum ClientOperation {
    #[says("read")]
    Get { key: Arc<str> },
    #[says("write {value}")]
    Put { key: Arc<str>, value: Arc<str> },
}

impl ClientOperation {
    pub fn key(&self) -> &Arc<str> {
        let (Self::Get { key } | Self::Put { key, .. }) = self;
        key
    }
}

/// A server's response to a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum ClientResponse {
    /// The write is acknowledged as the log entry `id`.
    #[says("ok")]
    Done { id: WriteId },
    #[says("{}", it.as_deref().unwrap_or("nothing"))]
    Found(Option<Arc<str>>),
    /// This server cannot handle the request. Holds the server that the client should try instead, or `None` if it knows of none.
    #[says("{}", it.map_or_else(|| "unavailable".to_owned(), |node| format!("try {node}")))]
    Elsewhere(Option<ActorId>),
}

#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    #[named(ask.kind())]
    #[says("{}", ask.label())]
    #[detail("request {number}: {} (key “{}”)", ask.label(), ask.key())]
    #[asks]
    Request { number: u64, ask: ClientOperation },
    #[says("{}", answer.label())]
    #[detail("response to request {number}: {}", answer.label())]
    Reply { number: u64, answer: ClientResponse },

    /// Replicates `updates`, which follow the entry `after`, to a follower. `committed` is the sender's commit position.
    #[says("{}", summarize_written_values(updates))]
    #[detail("carries {} after log position {}; the commit position is {committed}", describe_updates(updates), after.place)]
    #[asks]
    #[routine(updates.is_empty())]
    Updates { config: u64, after: WriteId, updates: Arc<[LogEntry]>, committed: u64 },
    /// A follower's acknowledgement, with its last write and its commit position. If `lacks` is true, it also asks for all writes
    /// after `last`.
    #[says("ack {}", last.place)]
    #[detail("the sender's log position is {}, and its commit position is {committed}{}", last.place, if *lacks { "; the sender requests the writes that it is missing" } else { "" })]
    Ack { config: u64, last: WriteId, committed: u64, lacks: bool },
    /// A snapshot of the sender's entire log, including the compacted values, for a follower that has diverged or needs writes
    /// that were compacted.
    #[says("snapshot at {}", history.last_write_id().place)]
    #[detail("a full copy of the data, up to log position {}", history.last_write_id().place)]
    #[asks]
    #[bytes(2_000)]
    Snapshot { config: u64, history: Arc<WriteLog>, committed: u64 },

    /// Asks the tail or primary for its commit position (a "version query" in CRAQ). A replica sends this when it must read a key
    /// whose newest value may be uncommitted. `ticket` is the query's ID, which the response echoes.
    #[says("version query")]
    #[detail("asks which writes are committed")]
    #[asks]
    VersionQuery { config: u64, ticket: u64 },
    #[says("committed: {place}")]
    #[detail("the commit position is {place}")]
    Committed { config: u64, ticket: u64, place: u64 },

    /// A server's heartbeat to the manager, with its configuration number, its last log position (`has`) and whether it has every
    /// committed write (`whole`). `sent` is the send time on the server's clock.
    #[says("heartbeat")]
    #[detail("heartbeat in configuration {config}, at log position {has}")]
    #[asks]
    #[routine]
    Heartbeat { config: u64, has: u64, whole: bool, sent: Time },
    /// The manager's current configuration. In response to a heartbeat, `since` echoes its send time, from which the read lease
    /// runs.
    #[says("{config}")]
    #[detail("configuration {} consists of {}", config.number, sim::kit::join_as_prose_list(config.members.iter()))]
    #[routine(since.is_some())]
    Members { config: ChainConfig, since: Option<Time> },
}

pub(crate) fn summarize_written_values(updates: &[LogEntry]) -> String {
    match updates {
        [] => "no new writes".to_owned(),
        [one] => one.value.to_string(),
        [.., last] => format!("{} and {} more", last.value, updates.len() - 1),
    }
}

/// Describes the writes in a replication message: `2 writes (tea and 1 more)`.
pub(crate) fn describe_updates(updates: &[LogEntry]) -> String {
    let values = summarize_written_values(updates);
    if updates.is_empty() {
        values
    } else {
        format!("{} ({values})", pluralize(updates.len() as u64, "write"))
    }
}
