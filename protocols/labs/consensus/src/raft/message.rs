//! The messages between nodes (figures 2 and 13; PreVote and TimeoutNow from Ongaro 2014), and between clients and nodes.

use super::display::phrases::{describe_entry, describe_entry_range, describe_log_end};
use super::{Entry, EntryId, LogIndex, Snapshot, Term};
use crate::store::{Operation, Response};
use sim::prelude::*;

pub(super) use MessageBody::{
    AppendEntries, AppendEntriesOk, AppendEntriesRejected, InstallSnapshot, RequestVote, RequestVoteReply,
};

#[derive(Clone, Debug, Serialize)]
pub struct Message {
    /// The sender's term, or 0 in a message from or to a client.
    pub term: Term,
    pub body: MessageBody,
}

#[derive(Clone, Debug, Serialize, sim::Message)]
#[bytes(48)]
pub enum MessageBody {
    /// Asks whether the receiver would vote for the sender in the next term (Ongaro 2014, §9.6).
    #[asks]
    PreVote { last: EntryId },
    /// The response to a `PreVote`. `about` is the term that the pre-vote was for, so that a late response can be ignored.
    #[says("{}", if *granted { "pre-vote granted" } else { "pre-vote denied" })]
    #[detail("pre-vote {} for term {about}", if *granted { "granted" } else { "denied" })]
    PreVoteReply { about: Term, granted: bool },
    /// RequestVote (§5.2).
    #[asks]
    RequestVote {
        /// The paper's lastLogIndex and lastLogTerm: the candidate's last entry.
        last: EntryId,
        /// Whether the leader asked for this election, in which case leader stickiness does not apply.
        transfer: bool,
    },
    /// The response to RequestVote. `granted` is the paper's voteGranted.
    #[says("{}", if *granted { "granted" } else { "denied" })]
    RequestVoteReply { granted: bool },
    /// AppendEntries (§5.3). Without entries, it is a heartbeat.
    #[named(if entries.is_empty() { "heartbeat" } else { "append-entries" })]
    #[says("{}", match &entries[..] {
        [] => "heartbeat".to_owned(),
        [one] => format!("AppendEntries {}", one.payload.short_label()),
        many => format!("AppendEntries ({})", many.len()),
    })]
    #[detail("{}; commit index {committed}", describe_append(*previous, entries))]
    #[asks]
    #[routine(entries.is_empty())]
    #[bytes(wire_size_bytes(48, entries.len()))]
    AppendEntries {
        /// The paper's prevLogIndex and prevLogTerm: the entry just before `entries` in the leader's log.
        previous: EntryId,
        entries: Arc<[Entry]>,
        /// The paper's leaderCommit: the leader's commit index.
        committed: LogIndex,
        /// The number of the leader's current heartbeat round. Followers echo it, so that the leader can confirm its leadership
        /// before it answers a read (§8).
        round: u64,
    },
    /// A successful response to AppendEntries or InstallSnapshot: the follower's log durably matches the
    /// leader's up to `index`.
    #[says("ok")]
    #[detail("success; the follower's log matches up to index {index}")]
    #[routine(*idle)]
    AppendEntriesOk {
        index: LogIndex,
        round: u64,
        /// Whether this is the response to a heartbeat, an AppendEntries without entries.
        idle: bool,
    },
    /// The follower rejects an AppendEntries, because its log has no matching entry at index `previous`. `term` and `first` give
    /// the term of its conflicting entry and that term's first index, so that the leader can skip back a whole term at a time
    /// (§5.3).
    #[says("rejected")]
    #[detail("rejects the entries after index {previous}; {}", match term {
        Some(at) if first == previous => format!("the follower's entry {first} is from term {at}"),
        Some(at) => format!("the follower's entries {first}–{previous} are from term {at}"),
        None => format!("the follower's log ends at index {}", first.previous()),
    })]
    AppendEntriesRejected {
        previous: LogIndex,
        /// The term of the follower's conflicting entry at index `previous`, or `None` if the follower's log ends before that
        /// index.
        term: Option<Term>,
        /// The first index in the follower's log that has the conflicting `term`. If `term` is `None`, the index just after the
        /// follower's last entry.
        first: LogIndex,
        round: u64,
    },
    /// InstallSnapshot (§7), sent as a single message.
    #[says("InstallSnapshot {}", snapshot.last.index)]
    #[detail("InstallSnapshot up to {}", describe_entry(snapshot.last))]
    #[asks]
    #[bytes(wire_size_bytes(128, snapshot.store.values().count()))]
    InstallSnapshot { snapshot: Arc<Snapshot>, round: u64 },
    /// Tells the target of a leadership transfer to start an election at once (Ongaro 2014, §3.10).
    #[says("TimeoutNow")]
    #[detail("TimeoutNow tells the follower to start an election immediately")]
    #[asks]
    TimeoutNow,
    /// An operator command for the leader (Ongaro 2014, figure 4.1).
    #[named(verb.message_kind())]
    #[says("{} {node}", verb.name())]
    #[detail("operator command “{} {node}”", verb.name())]
    #[asks]
    Order { verb: AdminCommand, node: ActorId },
    /// A client request. A retry has the same sequence number.
    #[named(operation.kind())]
    #[says("{}", operation.label())]
    #[detail("request {sequence}: {}", operation.label())]
    #[asks]
    Request { sequence: u64, operation: Operation },
    #[says("{}", answer.label())]
    #[detail("response to request {sequence}: {}", answer.detail())]
    Reply { sequence: u64, answer: ClientResponse },
}

fn wire_size_bytes(header_bytes: usize, value_count: usize) -> u32 {
    u32::try_from(header_bytes + 64 * value_count).unwrap_or(u32::MAX)
}

/// Describes an AppendEntries request: "AppendEntries with entry 2 of term 1, following entry 1 of term 1".
fn describe_append(previous: EntryId, entries: &[Entry]) -> String {
    let position = match previous {
        EntryId::ZERO => "at the start of the log".to_owned(),
        _ => format!("following {}", describe_entry(previous)),
    };
    let (Some(first), Some(last)) = (entries.first(), entries.last()) else {
        return format!("heartbeat (empty AppendEntries) {position}");
    };
    let first = EntryId { term: first.term, index: previous.index.next() };
    let last = EntryId { term: last.term, index: previous.index.plus(entries.len() as u64) };
    format!("AppendEntries with {}, {position}", describe_entry_range(first, last))
}

impl Message {
    /// Wraps a message from or to a client, which carries no term.
    pub fn new_without_term(body: MessageBody) -> Self {
        Self { term: Term(0), body }
    }
}

/// Delegates to the body, except that descriptions of votes also mention the message's term.
impl sim::Message for Message {
    fn kind(&self) -> &'static str {
        self.body.kind()
    }

    fn asks(&self) -> bool {
        self.body.asks()
    }

    fn label(&self) -> String {
        match &self.body {
            MessageBody::PreVote { .. } => format!("PreVote {}", self.term.next()),
            MessageBody::RequestVote { .. } => format!("RequestVote {}", self.term),
            body => body.label(),
        }
    }

    fn detail(&self) -> String {
        let term = self.term;
        match &self.body {
            MessageBody::PreVote { last } => {
                format!("PreVote for term {}; the sender's log {}", term.next(), describe_log_end(*last))
            }
            MessageBody::RequestVote { last, transfer } => {
                let why = if *transfer { " at the leader's request" } else { "" };
                format!("RequestVote for term {term}{why}; the candidate's log {}", describe_log_end(*last))
            }
            MessageBody::RequestVoteReply { granted } => {
                format!("vote {} in term {term}", if *granted { "granted" } else { "denied" })
            }
            body => body.detail(),
        }
    }

    fn bytes(&self) -> u32 {
        self.body.bytes()
    }

    fn routine(&self) -> bool {
        self.body.routine()
    }
}

/// An operator command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum AdminCommand {
    AddServer,
    RemoveServer,
    TransferLeadership,
}

impl AdminCommand {
    fn message_kind(self) -> &'static str {
        match self {
            Self::AddServer => "add-server",
            Self::RemoveServer => "remove-server",
            Self::TransferLeadership => "transfer",
        }
    }

    pub fn name(self) -> &'static str {
        match self {
            AdminCommand::AddServer => "add",
            AdminCommand::RemoveServer => "remove",
            AdminCommand::TransferLeadership => "transfer",
        }
    }

    pub fn from_name(name: &str) -> Option<Self> {
        let all = [Self::AddServer, Self::RemoveServer, Self::TransferLeadership];
        all.into_iter().find(|command| command.name() == name)
    }
}

/// A node's response to a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum ClientResponse {
    #[says("{}", it.label())]
    #[detail("{}", it.detail())]
    Response(Response),
    /// The node is not the leader. `leader` is the node that it believes to be the leader, if any.
    #[says("{}", leader.map_or_else(|| "no leader".to_owned(), |leader| format!("try {leader}")))]
    #[detail("{}", leader.map_or_else(|| "no leader is available".to_owned(), |leader| format!("the leader is {leader}")))]
    NotLeader { leader: Option<ActorId> },
}

#[cfg(test)]
mod tests {
    use super::super::log::EntryPayload;
    use super::*;

    #[test]
    fn messages_read_in_the_notation_of_the_field() {
        let entries = Arc::from([Entry { term: Term(1), payload: EntryPayload::NoOp }]);
        let body = MessageBody::AppendEntries {
            previous: EntryId::new(1, 1),
            entries,
            committed: LogIndex(1),
            round: 3,
        };
        let append = Message { term: Term(3), body };
        assert_eq!(
            append.detail(),
            "AppendEntries with entry 2 of term 1, following entry 1 of term 1; commit index 1"
        );
        assert_eq!((append.label(), append.kind()), ("AppendEntries no-op".to_owned(), "append-entries"));
        let vote = Message {
            term: Term(2),
            body: MessageBody::RequestVote { last: EntryId::ZERO, transfer: false },
        };
        assert_eq!(vote.label(), "RequestVote 2");
        assert!(vote.asks());
    }
}
