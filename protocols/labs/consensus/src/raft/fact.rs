//! The events that nodes and clients report. Monitors, timeline bands, measures and lesson conditions read them.

use super::display::phrases::describe_entry_range;
use super::{Configuration, EntryId, LogIndex, Term};
use sim::prelude::*;

/// Why a node became a follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum BecameFollowerReason {
    NodeStarted,
    /// A message from the given node carried a higher term.
    NewerTerm(ActorId),
    /// The node received a message from this leader of its current term.
    HeardLeader(ActorId),
    /// The node was the leader, but had not heard from a majority in time.
    NoQuorum,
    /// The node was the leader, and its removal from the cluster was committed.
    RemovedFromCluster,
}

/// How a leader confirmed its leadership before it answered a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
pub enum ReadConfirmation {
    /// A majority acknowledged a heartbeat (ReadIndex).
    #[display("after a majority confirms its leadership")]
    ReadIndex,
    /// The leader's lease was still valid.
    #[display("while its leader lease is valid")]
    LeaderLease,
    #[display("without confirming that it is still the leader")]
    Unconfirmed,
}

/// An event reported by a Raft node or client. Fields marked `serde(skip)` can be derived from the rest of the trace, so they are
/// left out of its hash.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{}", describe_became_follower(me, *term, *why, *led))]
    #[values(term)]
    #[role(Role::new(RoleCategory::Follower, "follower", term.0))]
    #[matters(*led)]
    Follower { term: Term, why: BecameFollowerReason, led: bool },
    #[says("{me} times out waiting for a leader and starts a pre-vote for term {}", term.next())]
    #[role(Role::new(RoleCategory::Candidate, "pre-candidate", term.0))]
    #[minor]
    Precandidate { term: Term },
    /// The node has started an election for `term`. `transfer` is true if the leader asked it to, as part of a leadership
    /// transfer.
    #[says("{me} starts an election for term {term}{}", if *transfer { " at the leader's request" } else { "" })]
    #[values(term)]
    #[role(Role::new(RoleCategory::Candidate, "candidate", term.0))]
    Candidate { term: Term, transfer: bool },
    /// The node has been elected leader of `term`. `last` was its last log entry at that moment.
    #[says("{me} becomes the leader of term {term}")]
    #[values(term)]
    #[role(Role::new(RoleCategory::Leader, "leader", term.0))]
    Leader { term: Term, last: EntryId },
    #[says("{me} recognises {leader} as the leader of term {term}")]
    Follows { term: Term, leader: ActorId },
    #[says("{me} votes for {} in term {term}", if me == *candidate { "itself".to_owned() } else { candidate.to_string() })]
    Voted { term: Term, candidate: ActorId },
    /// A candidate has received the vote of `voter`.
    #[says("{}", describe_vote_received(me, *voter, *term))]
    Granted { term: Term, voter: ActorId },
    #[says("{me} refuses to vote for {candidate} in term {term}")]
    Denied { term: Term, candidate: ActorId },
    /// The node appended the entries from index `from` up to and including `last` to its log. `oldest` is the term of the entry
    /// at `from`.
    #[says("{me} appends {} to its log", describe_entry_range(EntryId { term: *oldest, index: *from }, *last))]
    #[values(last.index, last.term, from)]
    Appended {
        from: LogIndex,
        last: EntryId,
        #[serde(skip)]
        oldest: Term,
    },
    #[says("{me} deletes {} from its log{}", describe_entry_range(*from, *last), describe_truncation_reason(*from, *same))]
    #[values(from.index, last.index)]
    #[matters]
    Truncated {
        from: EntryId,
        last: EntryId,
        /// Whether the first deleted entry matched the leader's log, so that deleting it was unnecessary.
        #[serde(skip)]
        same: bool,
    },
    #[says("{me} {}", describe_commit(*index, *counted, *older))]
    #[values(index)]
    #[matters(older.is_some())]
    Committed {
        /// The first newly committed index.
        from: LogIndex,
        index: LogIndex,
        /// True if this node committed the entry at `index` as the leader, by counting the nodes that store it. False if it
        /// learned of the commit from the leader.
        counted: bool,
        /// Set if the leader committed an entry from an earlier term by counting replicas, which is unsafe (§5.4.2). Holds the
        /// entry's term and the leader's term.
        #[serde(skip)]
        older: Option<(Term, Term)>,
    },
    #[says("{me} applies its log up to index {index}")]
    Applied { index: LogIndex },
    #[says("{me} takes a snapshot of its log up to index {}", last.index)]
    #[values(last.index)]
    Compacted { last: EntryId },
    #[says("{me} installs {leader}'s snapshot of the log up to index {}", last.index)]
    #[values(last.index, leader)]
    #[matters]
    Installed { last: EntryId, leader: ActorId },
    #[says("{me} switches to the configuration at index {index}, which consists of {}", sim::kit::join_as_prose_list(members.voters()))]
    #[values(index, members)]
    Members { members: Configuration, index: LogIndex },
    /// The configuration that adds the node is committed.
    #[says("{node} joins the cluster")]
    #[matters]
    Added { node: ActorId },
    /// The configuration that removes the node is committed.
    #[says("{node} leaves the cluster")]
    #[matters]
    Removed { node: ActorId },
    #[says("{me} brings {node}'s log up to date before making it a voter")]
    CatchingUp { node: ActorId },
    #[says("{me} {reason}")]
    #[matters]
    Declined { reason: Arc<str> },
    #[says("{me} starts to transfer leadership to {to}")]
    #[matters]
    Transferring { to: ActorId },
    #[says("{me} remains the leader, because {to} did not take over in time")]
    #[matters]
    TransferFailed { to: ActorId },
    #[says("{me} acknowledges {client}'s write “{text}”")]
    #[values(client, text, entry.index)]
    Acknowledged { client: ActorId, entry: EntryId, text: Arc<str> },
    #[says("{me} {} {sure}", describe_read_response(*client, text))]
    #[values(client, text)]
    Read { client: ActorId, text: Arc<str>, sure: ReadConfirmation },
    /// The node did not apply a request from `client`, because its session table shows that this request or a later one has
    /// already been applied.
    #[says("{me} {}", if *late {
        format!("skips a request from {client}, because it has already applied a later one")
    } else {
        format!("detects a duplicate request from {client} and does not apply it again")
    })]
    #[values(client)]
    #[matters]
    Deduplicated {
        client: ActorId,
        /// Whether a later request from the same client has already been applied, so that the client no longer waits for this
        /// one.
        #[serde(skip)]
        late: bool,
    },
    #[says("{me} recovers its log up to index {}{}", last.index, if *torn { " and discards a torn write" } else { "" })]
    #[values(last.index)]
    Recovered { last: EntryId, torn: bool },
    #[says("{me} sends the request “{text}” to {node}")]
    RequestSent { text: Arc<str>, node: ActorId },
    #[says("{me} retries the request “{text}”, sending it to {node}")]
    Retried { text: Arc<str>, node: ActorId },
    #[says("{node} responds to {me}'s request “{text}” with {}", quote_client_result(answer))]
    #[matters]
    ResponseReceived { text: Arc<str>, answer: Arc<str>, node: ActorId },
    /// The client was told that `node` is not the leader. `text` is the label of its request, and `leader` is the node suggested
    /// instead, if any.
    #[says("{node} {}", match leader {
        Some(leader) => format!("redirects {me}'s request “{text}” to the leader, {leader}"),
        None => format!("rejects {me}'s request “{text}”, because no leader is available"),
    })]
    #[values(text, node)]
    Redirected {
        node: ActorId,
        text: Arc<str>,
        #[serde(skip)]
        leader: Option<ActorId>,
    },
    #[says("{me} gives up on the request “{text}” without knowing whether it took effect")]
    #[matters]
    GaveUp { text: Arc<str> },
}

/// Returns a phrase saying that a node responds to a read from `client`. `text` is the read as recorded in the trace, in the form
/// `REQUEST: VALUE`.
fn describe_read_response(client: ActorId, text: &str) -> String {
    let (request, value) = text.split_once(": ").unwrap_or(("read", text));
    format!("responds to {client}'s request “{request}” with {}", quote_client_result(value))
}

fn describe_truncation_reason(from: EntryId, matched_leader: bool) -> String {
    if matched_leader {
        format!(", although entry {} matches the leader's log", from.index)
    } else {
        " to resolve a conflict with the leader's log".to_owned()
    }
}

fn describe_commit(index: LogIndex, is_decided_as_leader: bool, older: Option<(Term, Term)>) -> String {
    match older {
        Some((theirs, mine)) => format!(
            "commits entry {index} of term {theirs} in term {mine} just by counting replicas, although a later \
             leader could still overwrite it"
        ),
        None if is_decided_as_leader => {
            format!("commits its log up to index {index}, because a majority has stored it")
        }
        None => format!("learns that the log is committed up to index {index}"),
    }
}

fn describe_became_follower(me: ActorId, term: Term, why: BecameFollowerReason, was_leader: bool) -> String {
    use BecameFollowerReason::*;
    let stepped = if was_leader { "steps down" } else { "becomes a follower" };
    match why {
        NodeStarted => format!("{me} starts as a follower in term {term}"),
        NewerTerm(from) if was_leader => {
            format!("{me} steps down, because a message from {from} carries a higher term, {term}")
        }
        NewerTerm(from) => format!("{me} updates its term to {term} after a message from {from}"),
        HeardLeader(leader) => format!("{me} {stepped}, because {leader} is the leader of term {term}"),
        NoQuorum => format!("{me} steps down, because it has not heard from a majority"),
        RemovedFromCluster => format!("{me} steps down, because it has been removed from the cluster"),
    }
}

/// Describes a vote that a candidate counts, which may be its own.
fn describe_vote_received(candidate: ActorId, voter: ActorId, term: Term) -> String {
    if candidate == voter {
        format!("{candidate} counts its own vote in term {term}")
    } else {
        format!("{candidate} receives {voter}'s vote in term {term}")
    }
}
