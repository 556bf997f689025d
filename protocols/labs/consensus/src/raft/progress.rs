//! The leader's record of each follower: nextIndex and matchIndex (figure 2), and two optimisations.
//!
//! Flow control (Ongaro 2014, §10.2.2) decides when to send. The leader *probes* with one AppendEntries at a
//! time until it finds where the logs match, and then *pipelines* entries without waiting for replies.
//! Conflict hints (end of §5.3) shorten the probing. Both affect only nextIndex, so safety depends on neither.

use self::ReplicationMode::{Pipelining, Probe};
use super::message::AppendEntriesRejected;
use super::node::Role;
use super::{Context, Entry, Log, LogIndex, MessageBody, RaftNode, Settings, Term};
use sim::prelude::*;

/// The maximum number of batches in flight to one follower before the leader waits for a response.
const MAX_BATCHES_IN_FLIGHT: u64 = 8;

/// The leader's record of one follower's replication progress.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct FollowerProgress {
    /// The paper's matchIndex: the follower's log is known to match up to here.
    pub matched: LogIndex,
    /// The paper's nextIndex: the next entry to send. It is a guess, and need not equal `matched + 1`.
    pub next: LogIndex,
    /// How the leader currently sends entries to the follower.
    pub flow: ReplicationMode,
    /// When the follower last responded, on the leader's clock.
    pub heard: Time,
    /// The number of the latest heartbeat round that the follower has answered.
    pub round: u64,
}

/// The flow-control state for one follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ReplicationMode {
    /// The leader does not know where the logs match, so it sends one AppendEntries at a time.
    Probe {
        /// Whether a probe is in flight.
        waiting: bool,
    },
    /// The logs match, so the leader pipelines entries without waiting for responses.
    Pipelining,
    /// A snapshot is in flight.
    Snapshot {
        /// When the snapshot was sent, on the leader's clock.
        since: Time,
    },
}

impl FollowerProgress {
    /// The record of a follower whose log is unknown. It counts as last heard from at `now`.
    pub(super) fn new(next_index: LogIndex, now: Time) -> Self {
        Self { matched: LogIndex(0), next: next_index, flow: Probe { waiting: false }, heard: now, round: 0 }
    }

    pub(super) fn match_index(&self) -> LogIndex {
        self.matched
    }

    pub(super) fn next_index(&self) -> LogIndex {
        self.next
    }

    /// How many entries the next AppendEntries may carry. It is 0 while too many are unacknowledged, so that
    /// a slow follower is not flooded.
    pub(super) fn batch_limit(&self, settings: &Settings) -> u64 {
        let in_flight = self.next.0.saturating_sub(self.matched.0 + 1);
        let is_full = self.flow == Pipelining && in_flight >= MAX_BATCHES_IN_FLIGHT * settings.batch;
        if is_full { 0 } else { settings.batch }
    }

    /// Records that an AppendEntries with `entries` is in flight.
    pub(super) fn record_sent(&mut self, entries: &[Entry]) {
        match &mut self.flow {
            Probe { waiting } => *waiting = true,
            // Assume that the entries will arrive, so that the next batch need not wait for a round trip. If
            // they are lost, the follower rejects the next request.
            Pipelining => self.next = self.next.plus(entries.len() as u64),
            ReplicationMode::Snapshot { .. } => {}
        }
    }

    /// Records a reply to heartbeat round `round`, for reads and the quorum check. Even a rejection counts,
    /// because it shows that the follower is still in this term.
    pub(super) fn record_contact(&mut self, round: u64, now: Time) {
        self.heard = now;
        self.round = self.round.max(round);
    }

    /// Records that the follower's log matches the leader's up to `index`.
    pub(super) fn advance_to(&mut self, index: LogIndex) {
        // Replies can arrive out of order, so an older one must not move matchIndex or nextIndex back.
        let has_advanced = index > self.matched;
        self.matched = self.matched.max(index);
        self.next = self.next.max(self.matched.next());

        // Every log matches at index 0, so such a reply ends only a probe of that very index.
        let found_match = index > LogIndex(0) || self.next == LogIndex(1);
        match self.flow {
            Probe { .. } if found_match => {
                self.flow = Pipelining;
                self.next = self.matched.next();
            }
            ReplicationMode::Snapshot { .. } if has_advanced => self.flow = Probe { waiting: false },
            _ => {}
        }
    }

    /// Whether an AppendEntries with this prevLogIndex is still outstanding.
    pub(super) fn is_awaiting_reply(&self, prev_log_index: LogIndex) -> bool {
        match self.flow {
            Probe { .. } => prev_log_index == self.next.previous(),
            Pipelining => self.matched < prev_log_index && prev_log_index < self.next,
            ReplicationMode::Snapshot { .. } => false,
        }
    }

    /// Moves nextIndex back, and probes from there.
    pub(super) fn back_up_to(&mut self, next_index: LogIndex) {
        self.next = next_index;
        self.flow = Probe { waiting: false };
    }

    /// Moves nextIndex back to just after matchIndex, and leaves the probe to the next heartbeat.
    pub(super) fn retry_at_next_heartbeat(&mut self) {
        self.next = self.matched.next();
        self.flow = Probe { waiting: true };
    }
}

impl RaftNode {
    /// Whether to send `follower` entries now. With the `eager_replication` setting off, they all wait for a heartbeat.
    pub(super) fn is_ready_for_entries(&self, follower: ActorId, context: &Context<'_>) -> bool {
        let Role::Leader(leader) = &self.role else { return false };
        let Some(progress) = leader.progress.get(&follower) else { return false };
        let is_ready = match progress.flow {
            // While nextIndex is only a guess, further requests would probably be rejected too.
            Probe { waiting } => !waiting,
            Pipelining => self.last_log_index() >= progress.next_index(),
            ReplicationMode::Snapshot { .. } => false,
        };
        is_ready && context.settings().eager_replication
    }
}

/// What a follower says about its log when it rejects an AppendEntries (end of §5.3).
#[derive(Clone, Copy)]
pub(super) struct ConflictHint {
    /// The term of the follower's entry at prevLogIndex, or `None` if its log is too short.
    pub(super) term: Option<Term>,
    /// The follower's first index with that term or, if its log is too short, its first free index.
    pub(super) first_index: LogIndex,
}

impl ConflictHint {
    /// The hint of a follower whose `log` fails the consistency check at `prev_log_index`.
    pub(super) fn at(prev_log_index: LogIndex, log: &Log) -> Self {
        match log.term_at(prev_log_index) {
            None => Self::end_of(log),
            term => Self { term, first_index: log.first_index_with_same_term(prev_log_index) },
        }
    }

    /// A hint that says only where `log` ends.
    pub(super) fn end_of(log: &Log) -> Self {
        Self { term: None, first_index: log.last_entry_id().index.next() }
    }

    pub(super) fn into_rejection(self, prev_log_index: LogIndex, round: u64) -> MessageBody {
        AppendEntriesRejected { previous: prev_log_index, term: self.term, first: self.first_index, round }
    }

    /// Where the leader should resume: after its own last entry of the conflicting term or, if it has none,
    /// where that term begins in the follower's log.
    pub(super) fn next_index(self, prev_log_index: LogIndex, leader_log: &Log) -> LogIndex {
        let last_shared = self.term.and_then(|term| leader_log.last_index_of_term(term, prev_log_index));
        last_shared.map_or(self.first_index, LogIndex::next)
    }
}
