//! Messages for client requests and their forwarding, log replication, and leader election.

use super::RowRange;
use crate::chain::message::{ClientOperation, summarize_values};
use crate::chain::write_log::{LogEntry, WriteId, WriteLog};
use sim::prelude::*;
use std::sync::Arc;

/// The result of a client's request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum ClientResponse {
    /// The write was committed as the log entry `id`.
    #[says("ok")]
    Done { id: WriteId },
    #[says("{}", it.as_deref().unwrap_or("nothing"))]
    Found(Option<Arc<str>>),
    /// The replica is too stale to serve the read and knows of no live leader.
    #[says("too old")]
    #[named("too-old")]
    ReplicaTooStale,
}

/// Which client sent a request and through which node, so that the response can return the same way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct RequestOrigin {
    pub client: ActorId,
    /// The request's sequence number at its client. A retry reuses it, so that the leader can detect duplicate writes.
    pub number: u64,
    /// The gateway node that the client contacted, if that node forwarded the request.
    pub through: Option<ActorId>,
}

/// The leader's guarantee to a replica that the log up to position `place` contains every write acknowledged before
/// `since`, on that replica's clock. It tells the replica how stale a read from its own data can be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ClosedTimestamp {
    /// The log position that covers every write acknowledged before `since`.
    pub place: u64,
    /// The time, on the receiving replica's clock, before which every acknowledged write is in the log up to `place`.
    pub since: Time,
}

#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    #[named(ask.kind())]
    #[says("{}", ask.label())]
    #[detail("request {} from {}: {} (key “{}”)", asker.number, asker.client, ask.label(), ask.key())]
    #[asks]
    Request { asker: RequestOrigin, ask: ClientOperation, hops: u8 },
    #[says("{}", super::names::current_wording(&answer.label()))]
    #[detail("{node}'s response to request {} from {}: {}", asker.number, asker.client, super::names::current_wording(&answer.label()))]
    Reply { asker: RequestOrigin, answer: ClientResponse, node: ActorId },

    /// A leader sends a follower the log entries `updates` of the range `rows`, which follow the entry `after`. With no
    /// entries, it is a heartbeat. `committed` is the leader's commit position, `sent` is the send time on its clock,
    /// and `closed` says up to which position the follower may serve reads.
    #[says("{}", summarize_values(updates))]
    #[detail("carries {} for the {} rows after log position {}; the commit position is {committed}", crate::chain::message::describe_updates(updates), rows.display_name(), after.place)]
    #[asks]
    #[routine(updates.is_empty())]
    Updates {
        rows: RowRange,
        epoch: u64,
        after: WriteId,
        updates: Arc<[LogEntry]>,
        committed: u64,
        sent: Time,
        closed: Option<ClosedTimestamp>,
    },
    /// A snapshot of the whole history, for a follower that has diverged or lags far behind.
    #[says("snapshot at {}", history.last_write_id().place)]
    #[detail("a full copy of the {} rows, up to log position {}", rows.display_name(), history.last_write_id().place)]
    #[asks]
    #[bytes(2_000)]
    Copy { rows: RowRange, epoch: u64, history: Arc<WriteLog>, committed: u64, sent: Time },
    /// A follower acknowledges entries, a snapshot or a heartbeat. `last` is its last log entry, and `fits` is true if
    /// its log matches the leader's up to there. `wants` requests the following entries, `took` says that it received
    /// new data, and `able` that it can reach a majority. `answers` echoes the leader's send time, and `spoke` is the
    /// send time on the follower's clock.
    #[says("ack {}", last.place)]
    #[detail("the sender's log position for the {} rows is {}{}", rows.display_name(), last.place, if *wants { "; the sender requests the writes after that position" } else { "" })]
    #[routine(!*took)]
    Has {
        rows: RowRange,
        epoch: u64,
        last: WriteId,
        fits: bool,
        wants: bool,
        took: bool,
        able: bool,
        answers: Time,
        spoke: Time,
    },

    /// A pre-vote request, which asks whether the receiver would vote for the sender, without starting an election.
    /// `asked` is the send time on the sender's clock, which the response echoes.
    #[says("pre-vote")]
    #[detail("asks whether the receiver would vote for the sender as leader of the {} range", rows.display_name())]
    #[asks]
    #[routine]
    Poll { rows: RowRange, asked: Time },
    #[says("{}", if *free { "pre-vote: yes" } else { "pre-vote: no" })]
    #[detail("the pre-vote for the {} range is {granted_or_refused}", rows.display_name(), granted_or_refused = if *free { "granted" } else { "refused, because the current leader may still hold its lease" })]
    #[routine]
    Polled { rows: RowRange, epoch: u64, asked: Time, free: bool },
    /// A request for a vote to lead the range `rows` in `epoch`. `released` is 0, unless a leader is handing over: then
    /// it is that leader's epoch, which tells the voter not to wait for its lease to expire.
    #[says("vote request")]
    #[detail("requests a vote to lead the {} range in epoch {epoch}", rows.display_name())]
    #[asks]
    Bid { rows: RowRange, epoch: u64, released: u64 },
    /// A vote for the receiver to lead `epoch`. It carries the voter's log, `history`, and the latest epoch in which
    /// that log matched a leader's, `fits`, so that the winner can adopt the most recent log.
    #[says("vote")]
    #[detail("votes for the receiver to lead the {} range in epoch {epoch}; the voter's log position is {}", rows.display_name(), history.last_write_id().place)]
    #[bytes(2_000)]
    Promise { rows: RowRange, epoch: u64, fits: u64, history: Arc<WriteLog> },
    /// Rejects a message from a leader or candidate whose epoch is out of date. `epoch` is the sender's current epoch
    /// for the range `rows`.
    #[says("stale epoch")]
    #[detail("rejects a message, because the {} rows are already in epoch {epoch}", rows.display_name())]
    Outdated { rows: RowRange, epoch: u64 },
    /// The leader of `epoch` steps down and asks the receiver to start an election at once. The receiver has every
    /// committed write and is in the region where the leader of the range `rows` should be.
    #[says("take over as leader")]
    #[detail("the leader of the {} range steps down and asks the receiver to take over", rows.display_name())]
    #[asks]
    TakeOver { rows: RowRange, epoch: u64 },

    /// Tells a node to add an EU-only key to its copy of the metadata that says where rows are stored. Only the
    /// `keys_in_global_map` pothole sends this.
    #[says("{key} is in Europe")]
    #[detail("global metadata update saying that row {key} is stored in Europe")]
    Lists { key: Arc<str> },
}

impl Message {
    /// Returns the range that a replica-to-replica message concerns, or `None` for other messages.
    pub fn row_range(&self) -> Option<RowRange> {
        use Message::*;
        match self {
            Updates { rows, .. } | Copy { rows, .. } | Has { rows, .. } => Some(*rows),
            Poll { rows, .. } | Polled { rows, .. } | Bid { rows, .. } | Promise { rows, .. } => Some(*rows),
            Outdated { rows, .. } | TakeOver { rows, .. } => Some(*rows),
            Request { .. } | Reply { .. } | Lists { .. } => None,
        }
    }
}

crate::deprecated::aliases!(regions::message);
