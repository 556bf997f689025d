//! A server's state, and the rules that it follows in every role (§5.1; figure 2, State and All Servers).
//!
//! A node never blocks. The simulator calls [`RaftNode::handle`] with one event at a time, and the node
//! reacts by sending messages, setting timers and writing to its disk, all through `context`. Each of the
//! paper's RPCs is therefore two messages, either of which may be lost, delayed or duplicated.
//!
//! Read `election.rs` next, and then `log_replication.rs`.

use super::display::narrate;
use super::extensions::reads;
use super::message::{AppendEntries, AppendEntriesOk, AppendEntriesRejected, RequestVote, RequestVoteReply};
use super::persistence::PendingSync;
use super::progress::ConflictHint;
use super::{
    BecameFollowerReason, Configuration, Context, DiskRecord, Durable, Entry, EntryId, Event, Fact, Log,
    LogIndex, Message, MessageBody, Term, Timer,
};
use crate::store::{ClientCommand, KeyValueStore};
use sim::prelude::*;

/// One Raft server.
#[derive(Clone, Debug, Serialize)]
pub struct RaftNode {
    pub(super) id: ActorId,

    // Figure 2's persistent state, which survives a crash.
    /// Holds currentTerm, votedFor and the log. It changes only through `persist`.
    pub(super) durable_state: Durable,

    // Figure 2's volatile state, which a node rebuilds after a crash.
    pub(super) role: Role,
    /// The highest index known to be committed.
    pub(super) commit_index: LogIndex,
    /// The highest index applied to `store`.
    pub(super) last_applied: LogIndex,
    /// The replicated state machine.
    pub(super) store: KeyValueStore,

    // Bookkeeping for the disk and the extensions, which is not in figure 2.
    /// The index of the last log entry that has reached the disk.
    pub(super) durable_index: LogIndex,
    /// When the node last heard from a leader, on its own clock.
    pub(super) last_heard_leader_at: Option<Time>,
    /// The voters, until the log or a snapshot names others.
    pub(super) initial_configuration: Configuration,
    /// The fsyncs in progress, oldest first.
    pub(super) pending_syncs: VecDeque<PendingSync>,
    /// Whether anything has been written since the last fsync was requested.
    pub(super) has_unsynced_writes: bool,
    /// With the `blocking_fsync` setting, the fsync that a leader's messages must wait for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) blocking_fsync_id: Option<SyncId>,
    /// On a leader that is adding a server, the first heartbeat round that it sent to that server.
    #[serde(skip)]
    pub(super) first_catch_up_round: u64,
}

/// A node's role (figure 4), with the state that only that role needs.
#[derive(Clone, Debug, Serialize)]
pub enum Role {
    /// Responds to candidates and to the leader, and sends no RPCs of its own.
    Follower {
        /// The leader of the current term, once the follower has heard from it.
        leader: Option<ActorId>,
    },
    /// Extension: finds out whether it could win, before it becomes a candidate (`pre_vote.rs`).
    PreCandidate(VoteTally),
    /// Collects votes in order to lead the current term.
    Candidate(VoteTally),
    /// Accepts clients' commands and replicates them. It keeps a nextIndex and a matchIndex per follower.
    Leader(Box<LeaderState>),
}

impl RaftNode {
    /// Starts a node from its persistent state. Even a former leader starts as a follower (§5.2).
    pub fn start(disk: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let mut node = Self {
            id: context.me(),
            durable_state: disk.clone(),
            role: Role::Follower { leader: None },
            // Without a snapshot, both indexes are 0 and the store is empty. The node replays its log as
            // soon as a leader tells it how much is committed.
            commit_index: disk.snapshot_index(),
            last_applied: disk.snapshot_index(),
            store: disk.snapshot.as_ref().map(|snapshot| snapshot.store.clone()).unwrap_or_default(),
            durable_index: disk.log.last_entry_id().index,
            last_heard_leader_at: reads::assumed_leader_contact(&recovery, context),
            initial_configuration: Configuration::with_voter_count(context.settings().nodes),
            pending_syncs: VecDeque::new(),
            has_unsynced_writes: false,
            blocking_fsync_id: None,
            first_catch_up_round: reads::NO_ROUND,
        };
        node.check_recovery(&recovery, context);
        let why = BecameFollowerReason::NodeStarted;
        context.report_fact(Fact::Follower { term: node.term(), why, led: false });
        node.reset_election_timer(context);
        node
    }

    /// Handles one event. Everything that a running node does begins here.
    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        self.before_event(context);
        match event {
            Event::Message { from, message } => match message.body {
                MessageBody::Request { sequence, operation } => {
                    self.on_client_request(ClientCommand { client: from, sequence, operation }, context);
                }
                _ => self.on_message(from, message, context),
            },
            Event::Timer(Timer::Election) => self.on_election_timeout(context),
            Event::Timer(Timer::Heartbeat) => self.on_heartbeat_timer(context),
            Event::Synced(id) => self.on_synced(id, context),
            Event::DiskFailed { full } => sim::kit::abort_on_disk_failure(full, context),
            Event::Timer(_) | Event::LabCommand { .. } => self.on_extension_event(event, context),
        }
    }

    /// Compares a message's term with this node's, and then passes the message to its handler.
    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        // Extension: a few messages, such as pre-votes, must not affect the term.
        if self.try_handle_without_term_check(from, &message, context) {
            return;
        }

        // Pothole: the node goes back to the term of an outdated request.
        if message.term < self.term() && context.settings().potholes.obey_old_terms {
            self.return_to_old_term(from, &message, context);
        }

        // The sender has missed an election. Obeying it would let a deposed leader overwrite its
        // successor's entries (§5.1; figure 2, step 1 of both RPCs).
        let current_term = self.term();
        if message.term < current_term {
            context.rule("term", narrate::stale_term(from, message.term, current_term));
            return self.reject_stale_message(from, &message.body, context);
        }

        // This node has missed an election, so any leadership or candidacy of its own is over. It steps
        // down and then handles the message as a follower (§5.1; figure 2, All Servers).
        if message.term > current_term {
            context.rule("term", narrate::adopts_term(from, current_term, &message, context));
            context.concerns(&(from, message.term));
            self.become_follower(message.term, BecameFollowerReason::NewerTerm(from), context);
        }

        // The two terms are now equal, so no handler has to compare them again.
        match message.body {
            // Leader election, in `election.rs`.
            RequestVote { last: last_log, .. } => self.on_request_vote(from, last_log, context),
            RequestVoteReply { granted } => self.on_request_vote_reply(from, granted, context),

            // Log replication, in `log_replication.rs`.
            AppendEntries { previous: prev_log, entries, committed: leader_commit, round } => {
                self.on_append_entries(from, prev_log, &entries, leader_commit, round, context);
            }
            AppendEntriesOk { index, round, .. } => self.on_append_entries_ok(from, index, round, context),
            AppendEntriesRejected { previous: prev_log_index, term, first, round } => {
                let hint = ConflictHint { term, first_index: first };
                self.on_append_entries_rejected(from, prev_log_index, hint, round, context);
            }

            other => self.on_extension_message(from, other, context),
        }
    }

    /// Rejects a request from an older term. Like every message, the reply carries this node's term, which
    /// makes the sender step down (§5.1). A reply from an older term needs no answer.
    fn reject_stale_message(&mut self, from: ActorId, body: &MessageBody, context: &mut Context<'_>) {
        match *body {
            RequestVote { .. } => self.send(from, RequestVoteReply { granted: false }, context),
            AppendEntries { previous: prev_log, .. } => {
                let hint = ConflictHint::end_of(self.log());
                self.send(from, hint.into_rejection(prev_log.index, reads::NO_ROUND), context);
            }
            _ => self.on_stale_extension_message(from, body, context),
        }
    }

    /// Becomes a follower in `term`, which is the current term or a newer one (§5.1).
    pub(super) fn become_follower(
        &mut self,
        term: Term,
        reason: BecameFollowerReason,
        context: &mut Context<'_>,
    ) {
        let was_leader = self.is_leader();
        if term > self.term() {
            // A new term also clears the vote. Within a term the vote must stay, or the node could vote
            // twice.
            self.persist(DiskRecord::Term(term), context);
        }
        self.role = Role::Follower { leader: None };
        context.cancel_timer(Timer::Heartbeat);
        context.cancel_timer(Timer::Transfer); // Extension: leadership transfer.
        context.report_fact(Fact::Follower { term, why: reason, led: was_leader });
        // A running timer keeps running. If every higher term restarted it, a candidate whose log is too old
        // to win could keep the nodes that can win from ever timing out (figure 2, Followers).
        if !context.is_timer_set(Timer::Election) {
            self.reset_election_timer(context);
        }
    }

    // --- accessors ---

    /// Figure 2's currentTerm: the latest term that this node has seen.
    pub fn term(&self) -> Term {
        self.durable_state.term
    }

    /// Figure 2's votedFor: the candidate that has this node's vote in the current term.
    pub(super) fn voted_for(&self) -> Option<ActorId> {
        self.durable_state.vote
    }

    pub(super) fn log(&self) -> &Log {
        &self.durable_state.log
    }

    /// The index and term of the last entry in the log.
    pub fn last_entry_id(&self) -> EntryId {
        self.durable_state.log.last_entry_id()
    }

    pub(super) fn last_log_index(&self) -> LogIndex {
        self.last_entry_id().index
    }

    /// The entry at `index`, if it is in the log.
    pub fn entry(&self, index: LogIndex) -> Option<&Entry> {
        self.durable_state.log.get(index)
    }

    pub fn role(&self) -> &Role {
        &self.role
    }

    pub fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader(_))
    }

    /// The node that this node believes to be the leader.
    pub fn known_leader(&self) -> Option<ActorId> {
        match &self.role {
            Role::Follower { leader } => *leader,
            Role::Leader(_) => Some(self.id),
            Role::PreCandidate(_) | Role::Candidate(_) => None,
        }
    }

    pub fn commit_index(&self) -> LogIndex {
        self.commit_index
    }

    pub fn last_applied(&self) -> LogIndex {
        self.last_applied
    }

    pub fn store(&self) -> &KeyValueStore {
        &self.store
    }

    /// The in-memory copy of the state on disk. It includes writes that have not been fsynced yet.
    pub fn durable_state(&self) -> &Durable {
        &self.durable_state
    }

    pub fn durable_index(&self) -> LogIndex {
        self.durable_index
    }
}

pub use super::election::VoteTally;
pub use super::extensions::admin_commands::JoiningServer;
pub use super::extensions::transfer::LeadershipTransfer;
pub use super::leader_state::{ClockReadings, LeaderState, WaitingClient};
pub use super::progress::{FollowerProgress, ReplicationMode};
