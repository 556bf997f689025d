//! A replicated log that a lab can embed when it needs consensus but is about something else, such as a lock service or
//! a shard map. It is the core of Raft (Ongaro and Ousterhout 2014, figure 2) with a fixed set of members.
//!
//! All members see the same commands in the same order, despite crashes, partitions, and lost, duplicated or reordered
//! messages. Commands commit while a majority can communicate. The log has no snapshots or membership changes, does not
//! tolerate a wiped disk, and does not deduplicate a command that is proposed twice.
//!
//! To embed it, implement [`LogHost`], keep a [`DurableState`] in the node's durable state, and pass the log its messages, its timer
//! and every `Event::Synced`. After each event, drain [`ReplicatedLog::take_next_committed`] into the state machine. If the disk
//! fails, stop the node with [`abort_on_disk_failure`](super::abort_on_disk_failure).
//! `tests/sketches/replicated_log.rs` is a complete example.

use super::UnsyncedWrites;
use crate::chunked_vec::ChunkedVec;
use crate::context::Context;
use crate::ids::{ActorId, SyncId};
use crate::ordered::{SortedMap, SortedSet};
use crate::protocol::Protocol;
use crate::time::Span;
use serde::Serialize;
use std::sync::Arc;

/// The maximum number of entries in one message.
const MAX_ENTRIES_PER_MESSAGE: u64 = 64;
/// The number of heartbeats that a leader sends per election timeout.
const HEARTBEATS_PER_ELECTION_TIMEOUT: u64 = 4;

/// A protocol whose nodes embed a [`ReplicatedLog`] of commands of type `C`. It supplies the timer, message and disk write types
/// through which the log works.
pub trait LogHost<C>: Protocol {
    /// The timer that the log uses for elections and heartbeats.
    const TIMER: Self::Timer;

    /// The minimum election timeout, which should be several round trips. Each wait is 1 to 2 times as long.
    fn election_timeout(settings: &Self::Settings) -> Span;

    /// Wraps one of the log's messages in the protocol's message type.
    fn wrap_message(message: Message<C>) -> Self::Message;

    /// Wraps a disk write of the [`ReplicatedLog`] in the protocol's own write type.
    fn wrap_write(write: DurableWrite<C>) -> Self::Write;
}

#[derive(Clone, Debug, Serialize)]
struct LogEntry<C> {
    term: u64,
    /// The entry's command, or `None` for the no-op that a new leader appends in order to commit the entries of earlier terms.
    command: Option<C>,
}

/// A message between two members. Pass it to [`ReplicatedLog::on_message`].
#[derive(Clone, Debug, Serialize)]
pub struct Message<C> {
    term: u64,
    body: MessageBody<C>,
}

/// A Raft request or reply, without the term that every message carries. Log indexes start at 1, so an index is also the length
/// of the log up to that entry.
#[derive(Clone, Debug, Serialize)]
enum MessageBody<C> {
    RequestVote { last_term: u64, last_index: u64 },
    VoteGranted,
    AppendEntries { prev_index: u64, prev_term: u64, entries: Arc<[LogEntry<C>]>, commit_index: u64 },
    AppendAccepted { match_index: u64 },
    AppendRejected { retry_after_index: u64 },
}

/// A member's write to its disk. Pass it to [`DurableState::apply`].
#[derive(Clone, Debug, Serialize)]
pub struct DurableWrite<C>(DurableChange<C>);

#[derive(Clone, Debug, Serialize)]
enum DurableChange<C> {
    TermAndVote {
        term: u64,
        voted_for: Option<ActorId>,
    },
    /// Replaces everything from `index` onwards with `entry`.
    Entry {
        index: u64,
        entry: LogEntry<C>,
    },
}

/// The state that a member must recover after a crash.
#[derive(Clone, Debug, Serialize)]
pub struct DurableState<C: Clone> {
    term: u64,
    voted_for: Option<ActorId>,
    entries: ChunkedVec<LogEntry<C>>,
}

impl<C: Clone> Default for DurableState<C> {
    fn default() -> Self {
        Self { term: 0, voted_for: None, entries: ChunkedVec::new() }
    }
}

impl<C: Clone> DurableState<C> {
    /// Applies a write. Call this from [`Protocol::apply_write`].
    pub fn apply(&mut self, DurableWrite(change): &DurableWrite<C>) {
        match change {
            DurableChange::TermAndVote { term, voted_for } => {
                (self.term, self.voted_for) = (*term, *voted_for)
            }
            DurableChange::Entry { index, entry } => {
                self.entries.truncate(index - 1);
                self.entries.push(entry.clone());
            }
        }
    }

    /// The term of the entry at `index`, or 0 if there is none.
    fn term_at(&self, index: u64) -> u64 {
        index.checked_sub(1).and_then(|offset| self.entries.get(offset)).map_or(0, |entry| entry.term)
    }

    /// The term and index of the last entry. The log with the greater pair is more up to date.
    fn last_term_and_index(&self) -> (u64, u64) {
        (self.term_at(self.entries.len()), self.entries.len())
    }
}

/// What a leader knows about one follower's log.
#[derive(Clone, Copy, Debug, Serialize)]
struct FollowerProgress {
    /// The next message carries the entries after this index.
    prev_index: u64,
    /// The follower's log is durable and equal to the leader's up to this index.
    match_index: u64,
}

#[derive(Clone, Debug, Serialize)]
enum Role {
    Follower { leader: Option<ActorId> },
    Candidate { votes: SortedSet<ActorId> },
    Leader { followers: SortedMap<ActorId, FollowerProgress> },
}

/// The error for a proposal to a member that is not the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NotLeader {
    /// The member to redirect the client to, if one is known.
    pub leader: Option<ActorId>,
}

/// One member's replica of a Raft log of commands of type `C`.
#[derive(Clone, Debug, Serialize)]
pub struct ReplicatedLog<C: Clone> {
    peers: Arc<[ActorId]>,
    durable: DurableState<C>,
    /// Tracks the disk writes that are not yet durable, so that each outgoing message can wait for the writes issued before it.
    writes_awaiting_sync: UnsyncedWrites,
    role: Role,
    commit_index: u64,
    last_applied: u64,
}

impl<C: Clone> ReplicatedLog<C> {
    /// Starts or restarts a member as a follower. All members must pass the same `members`, including themselves.
    pub fn start<P: LogHost<C>>(
        members: &[ActorId],
        disk: &DurableState<C>,
        context: &mut Context<'_, P>,
    ) -> Self {
        Self::reset_election_timer(context);
        Self {
            peers: members.iter().copied().filter(|member| *member != context.me()).collect(),
            durable: disk.clone(),
            writes_awaiting_sync: UnsyncedWrites::default(),
            role: Role::Follower { leader: None },
            commit_index: 0,
            last_applied: 0,
        }
    }

    /// Appends a command and returns its index. If the leader is deposed, another command may commit at that index, so
    /// acknowledge a command only when [`Self::take_next_committed`] returns it.
    ///
    /// # Errors
    /// Fails if this member is not the leader.
    pub fn propose<P: LogHost<C>>(
        &mut self,
        command: C,
        context: &mut Context<'_, P>,
    ) -> Result<u64, NotLeader> {
        match self.role {
            Role::Leader { .. } => Ok(self.append_to_own_log(Some(command), context)),
            Role::Follower { leader } => Err(NotLeader { leader }),
            Role::Candidate { .. } => Err(NotLeader { leader: None }),
        }
    }

    /// Returns the next committed command and its index. After a restart, it begins again with the first command. Indexes
    /// have gaps, because each leader adds an entry without a command.
    pub fn take_next_committed(&mut self) -> Option<(u64, C)> {
        while self.last_applied < self.commit_index {
            let command = self.durable.entries.get(self.last_applied)?.command.clone();
            self.last_applied += 1;
            if let Some(command) = command {
                return Some((self.last_applied, command));
            }
        }
        None
    }

    /// Handles [`LogHost::TIMER`]: a leader sends heartbeats, and any other member starts an election.
    pub fn on_timer<P: LogHost<C>>(&mut self, context: &mut Context<'_, P>) {
        if let Role::Leader { .. } = self.role {
            return self.replicate_to_all(context);
        }
        self.persist_change(
            DurableChange::TermAndVote { term: self.durable.term + 1, voted_for: Some(context.me()) },
            context,
        );
        self.role = Role::Candidate { votes: SortedSet::new() };
        Self::reset_election_timer(context);
        let (last_term, last_index) = self.durable.last_term_and_index();
        for peer in self.peers.iter() {
            self.send(*peer, MessageBody::RequestVote { last_term, last_index }, context);
        }
        self.on_vote(context.me(), context);
    }

    /// Handles `Event::Synced`. Syncs that the log did not start are ignored.
    pub fn on_synced(&mut self, sync: SyncId) {
        self.writes_awaiting_sync.on_synced(sync);
        self.advance_commit_index();
    }

    /// Handles a message from another member.
    pub fn on_message<P: LogHost<C>>(
        &mut self,
        from: ActorId,
        message: Message<C>,
        context: &mut Context<'_, P>,
    ) {
        if message.term < self.durable.term {
            // The reply carries this member's term, which makes a stale leader step down.
            if let MessageBody::AppendEntries { prev_index, .. } = message.body {
                self.send(from, MessageBody::AppendRejected { retry_after_index: prev_index }, context);
            }
            return;
        }
        if message.term > self.durable.term {
            self.persist_change(DurableChange::TermAndVote { term: message.term, voted_for: None }, context);
            if let Role::Leader { .. } = std::mem::replace(&mut self.role, Role::Follower { leader: None }) {
                Self::reset_election_timer(context);
            }
        }
        match message.body {
            MessageBody::RequestVote { last_term, last_index } => {
                let is_free = self.durable.voted_for.is_none_or(|candidate| candidate == from);
                if is_free && (last_term, last_index) >= self.durable.last_term_and_index() {
                    self.persist_change(
                        DurableChange::TermAndVote { term: message.term, voted_for: Some(from) },
                        context,
                    );
                    Self::reset_election_timer(context);
                    self.send(from, MessageBody::VoteGranted, context);
                }
            }
            MessageBody::VoteGranted => self.on_vote(from, context),
            MessageBody::AppendEntries { prev_index, prev_term, entries, commit_index } => {
                self.role = Role::Follower { leader: Some(from) };
                Self::reset_election_timer(context);
                let reply = self.on_append((prev_index, prev_term), &entries, commit_index, context);
                self.send(from, reply, context);
            }
            MessageBody::AppendAccepted { match_index } => {
                let Some(progress) =
                    self.follower_progress_mut(from).filter(|it| it.match_index < match_index)
                else {
                    return;
                };
                *progress = FollowerProgress { prev_index: match_index, match_index };
                self.advance_commit_index();
                if match_index < self.durable.entries.len() {
                    self.send_append_entries(from, context);
                }
            }
            MessageBody::AppendRejected { retry_after_index } => {
                let Some(progress) =
                    self.follower_progress_mut(from).filter(|it| retry_after_index < it.prev_index)
                else {
                    return;
                };
                progress.prev_index = retry_after_index.max(progress.match_index);
                self.send_append_entries(from, context);
            }
        }
    }

    fn on_vote<P: LogHost<C>>(&mut self, voter: ActorId, context: &mut Context<'_, P>) {
        let Role::Candidate { votes } = &mut self.role else { return };
        votes.insert(voter);
        if votes.len() >= self.majority_size() {
            let progress = FollowerProgress { prev_index: self.durable.entries.len(), match_index: 0 };
            self.role = Role::Leader { followers: self.peers.iter().map(|peer| (*peer, progress)).collect() };
            self.append_to_own_log(None, context);
        }
    }

    /// Stores the leader's entries if the logs match at `prev_index`, and returns the reply.
    fn on_append<P: LogHost<C>>(
        &mut self,
        (prev_index, prev_term): (u64, u64),
        entries: &[LogEntry<C>],
        commit_index: u64,
        context: &mut Context<'_, P>,
    ) -> MessageBody<C> {
        if self.durable.term_at(prev_index) != prev_term {
            return MessageBody::AppendRejected {
                retry_after_index: prev_index.saturating_sub(1).min(self.durable.entries.len()),
            };
        }
        for (index, entry) in (prev_index + 1..).zip(entries) {
            // Only a conflict may truncate the log. This message may be an old one, and later entries may be committed.
            if self.durable.term_at(index) != entry.term {
                self.persist_change(DurableChange::Entry { index, entry: entry.clone() }, context);
            }
        }
        let match_index = prev_index + entries.len() as u64;
        self.commit_index = self.commit_index.max(commit_index.min(match_index));
        MessageBody::AppendAccepted { match_index }
    }

    /// Advances the commit index to the highest index that a majority has stored, if that entry is from the current term (Raft
    /// paper, section 5.4.2).
    fn advance_commit_index(&mut self) {
        let Role::Leader { followers } = &self.role else { return };
        // The leader sends only durable entries, so it has stored whatever a follower has. Alone, it must wait for its disk.
        if followers.is_empty() && self.writes_awaiting_sync.pending_sync().is_some() {
            return;
        }
        let mut stored: Vec<u64> = followers.values().map(|progress| progress.match_index).collect();
        stored.push(self.durable.entries.len());
        stored.sort_unstable();
        let index = stored[stored.len() - self.majority_size()];
        if self.durable.term_at(index) == self.durable.term {
            self.commit_index = self.commit_index.max(index);
        }
    }

    fn append_to_own_log<P: LogHost<C>>(&mut self, command: Option<C>, context: &mut Context<'_, P>) -> u64 {
        let index = self.durable.entries.len() + 1;
        self.persist_change(
            DurableChange::Entry { index, entry: LogEntry { term: self.durable.term, command } },
            context,
        );
        self.replicate_to_all(context);
        index
    }

    fn replicate_to_all<P: LogHost<C>>(&self, context: &mut Context<'_, P>) {
        self.peers.iter().for_each(|peer| self.send_append_entries(*peer, context));
        let Span(timeout) = P::election_timeout(context.settings());
        context.set_timer(P::TIMER, Span(timeout / HEARTBEATS_PER_ELECTION_TIMEOUT));
    }

    fn send_append_entries<P: LogHost<C>>(&self, follower: ActorId, context: &mut Context<'_, P>) {
        let Role::Leader { followers } = &self.role else { return };
        let Some(&FollowerProgress { prev_index, .. }) = followers.get(&follower) else { return };
        let end = self.durable.entries.len().min(prev_index + MAX_ENTRIES_PER_MESSAGE);
        let entries = self.durable.entries.range(prev_index, end).cloned().collect();
        let (prev_term, commit_index) = (self.durable.term_at(prev_index), self.commit_index);
        self.send(
            follower,
            MessageBody::AppendEntries { prev_index, prev_term, entries, commit_index },
            context,
        );
    }

    fn follower_progress_mut(&mut self, follower: ActorId) -> Option<&mut FollowerProgress> {
        let Role::Leader { followers } = &mut self.role else { return None };
        followers.get_mut(&follower)
    }

    fn majority_size(&self) -> usize {
        let members = self.peers.len() + 1;
        members / 2 + 1
    }

    fn persist_change<P: LogHost<C>>(&mut self, change: DurableChange<C>, context: &mut Context<'_, P>) {
        let write = DurableWrite(change);
        self.durable.apply(&write);
        self.writes_awaiting_sync.write_and_sync(P::wrap_write(write), context);
    }

    fn send<P: LogHost<C>>(&self, to: ActorId, body: MessageBody<C>, context: &mut Context<'_, P>) {
        self.writes_awaiting_sync.send_after_sync(
            to,
            P::wrap_message(Message { term: self.durable.term, body }),
            context,
        );
    }

    fn reset_election_timer<P: LogHost<C>>(context: &mut Context<'_, P>) {
        let Span(timeout) = P::election_timeout(context.settings());
        let wait = Span(timeout + context.new_rng().random_below(timeout));
        context.set_timer(P::TIMER, wait);
    }
}
