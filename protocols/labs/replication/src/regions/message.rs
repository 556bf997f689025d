//! Messages for client requests and their forwarding, log replication, and leader election.

use super::RangeId;
use crate::chain::message::{ClientOperation, summarize_written_values};
use crate::chain::write_log::{LogEntry, WriteId, WriteLog};
use sim::prelude::*;

/// The result of a client's request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum ClientResponse {
    /// The write was committed as the log entry `id`.
    #[says("ok")]
    Done { id: WriteId },
    #[says("{}", it.as_deref().unwrap_or("nothing"))]
    Found(Option<Arc<str>>),
    /// The replica is too stale to serve the read and knows of no live leader.
    #[says("too stale")]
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
    /// The log position as of which follower reads are served. The entries up to it include every write acknowledged before
    /// `since`.
    pub place: u64,
    /// The closed timestamp itself, on the receiving replica's clock. The replica may lack writes acknowledged since this time,
    /// but none from before it.
    pub since: Time,
}

#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    #[named(ask.kind())]
    #[says("{}", ask.label())]
    #[detail("request {} from {}: {} (key “{}”)", asker.number, asker.client, ask.label(), ask.key())]
    #[asks]
    Request { asker: RequestOrigin, ask: ClientOperation, hops: u8 },
    #[says("{}", answer.label())]
    #[detail("{node}'s response to request {} from {}: {}", asker.number, asker.client, answer.label())]
    Reply { asker: RequestOrigin, answer: ClientResponse, node: ActorId },

    /// A leader sends a follower the log entries `updates` of the range `rows`, which follow the entry `after`. With no entries,
    /// it is a heartbeat. `committed` is the leader's commit position, `sent` is the send time on its clock, and `closed` is the
    /// closed timestamp for follower reads, if one is ready.
    #[says("{}", summarize_written_values(updates))]
    #[detail("carries {} for the {} rows after log position {}; the commit position is {committed}", crate::chain::message::describe_updates(updates), rows.display_name(), after.place)]
    #[asks]
    #[routine(updates.is_empty())]
    Updates {
        rows: RangeId,
        epoch: u64,
        after: WriteId,
        updates: Arc<[LogEntry]>,
        committed: u64,
        sent: Time,
        closed: Option<ClosedTimestamp>,
    },
    /// The leader sends `history`, a snapshot of its whole log of the range `rows`, to a follower that has diverged or lags far
    /// behind. `committed` is the leader's commit position, and `sent` is the send time on its clock.
    #[says("snapshot at {}", history.last_write_id().place)]
    #[detail("a full copy of the {} rows, up to log position {}", rows.display_name(), history.last_write_id().place)]
    #[asks]
    #[bytes(2_000)]
    Snapshot { rows: RangeId, epoch: u64, history: Arc<WriteLog>, committed: u64, sent: Time },
    /// A follower acknowledges the leader's log entries, snapshot or heartbeat, and reports where its own log ends.
    #[says("ack {}", last.place)]
    #[detail("the sender's log position for the {} rows is {}{}", rows.display_name(), last.place, if *wants { "; the sender requests the writes after that position" } else { "" })]
    #[routine(!*took)]
    Ack {
        rows: RangeId,
        epoch: u64,
        /// The last entry in the follower's log.
        last: WriteId,
        /// True if the follower's log is known to match the leader's up to `last`.
        fits: bool,
        /// True if the follower asks the leader to send the entries after `last`.
        wants: bool,
        /// True if the acknowledged message brought new entries or a snapshot.
        took: bool,
        /// True if the follower can reach a majority of the voters, and so could lead.
        able: bool,
        /// When the leader sent the acknowledged message, on the leader's clock.
        answers: Time,
        /// When the follower sent this acknowledgement, on the follower's clock.
        spoke: Time,
    },

    /// A pre-vote request, which asks whether the receiver would vote for the sender, without starting an election.
    /// `asked` is the send time on the sender's clock, which the response echoes.
    #[says("pre-vote")]
    #[detail("asks whether the receiver would vote for the sender as leader of the {} range", rows.display_name())]
    #[asks]
    #[routine]
    PreVote { rows: RangeId, asked: Time },
    #[says("{}", if *free { "pre-vote: yes" } else { "pre-vote: no" })]
    #[detail("the pre-vote for the {} range is {granted_or_refused}", rows.display_name(), granted_or_refused = if *free { "granted" } else { "refused, because the current leader may still hold its lease" })]
    #[routine]
    PreVoteResponse { rows: RangeId, epoch: u64, asked: Time, free: bool },
    /// A candidate requests a vote to lead the range `rows` in `epoch`. In a leadership transfer, `released` is the outgoing
    /// leader's epoch, so the voter need not wait for that leader's lease to expire. In an ordinary election it is 0.
    #[says("vote request")]
    #[detail("requests a vote to lead the {} range in epoch {epoch}", rows.display_name())]
    #[asks]
    VoteRequest { rows: RangeId, epoch: u64, released: u64 },
    /// A vote for the receiver to lead `epoch`. It carries the voter's log, `history`, and the latest epoch in which
    /// that log matched a leader's, `fits`, so that the winner can adopt the most recent log.
    #[says("vote")]
    #[detail("votes for the receiver to lead the {} range in epoch {epoch}; the voter's log position is {}", rows.display_name(), history.last_write_id().place)]
    #[bytes(2_000)]
    Vote { rows: RangeId, epoch: u64, fits: u64, history: Arc<WriteLog> },
    /// Rejects a message from a leader or candidate whose epoch is out of date. `epoch` is the sender's current epoch
    /// for the range `rows`.
    #[says("stale epoch")]
    #[detail("rejects a message, because the {} rows are already in epoch {epoch}", rows.display_name())]
    Outdated { rows: RangeId, epoch: u64 },
    /// The leader of `epoch` steps down and asks the receiver to start an election at once. The receiver has every
    /// committed write and is in the region where the leader of the range `rows` should be.
    #[says("take over as leader")]
    #[detail("the leader of the {} range steps down and asks the receiver to take over", rows.display_name())]
    #[asks]
    TakeOver { rows: RangeId, epoch: u64 },

    /// Tells a node to list the key of an EU-only row in its copy of the row directory, the global metadata that lists each row's
    /// region. Only the injected bug `keys_in_global_metadata` sends this.
    #[says("{key} is in Europe")]
    #[detail("global metadata update saying that row {key} is stored in Europe")]
    Metadata { key: Arc<str> },
}

impl Message {
    /// Returns the range that a replica-to-replica message concerns, or `None` for other messages.
    pub fn range_id(&self) -> Option<RangeId> {
        use Message::*;
        match self {
            Updates { rows, .. } | Snapshot { rows, .. } | Ack { rows, .. } => Some(*rows),
            PreVote { rows, .. }
            | PreVoteResponse { rows, .. }
            | VoteRequest { rows, .. }
            | Vote { rows, .. } => Some(*rows),
            Outdated { rows, .. } | TakeOver { rows, .. } => Some(*rows),
            Request { .. } | Reply { .. } | Metadata { .. } => None,
        }
    }
}
