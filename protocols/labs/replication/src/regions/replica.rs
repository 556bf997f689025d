//! A replica of one range: following a leader, voting, and running for election. The leader's logic is in [`super::leader`].
//!
//! Each epoch has one leader, which replicates its writes to all replicas. A log that has caught up with the leader's is said to
//! *fit* that epoch. A candidate collects votes and adopts the history that fits the highest epoch, breaking ties by length. It
//! therefore has every write that a majority stored. Viewstamped Replication chooses the same way (Liskov and Cowling,
//! “Viewstamped Replication Revisited”, 2012, section 4.2).
//!
//! After hearing from its leader, a voter refuses to vote for one election timeout. The leader can safely serve requests for
//! slightly less than that time, which is its lease.

use super::durable::{RangeDiskRecord, RangeDurableState};
use super::leader::LeaderState;
use super::message::ClosedTimestamp;
use super::{ClientResponse, Context, DiskRecord, Fact, Message, RangeId, Region, ReplicaRole};
use crate::chain::write_log::{LogEntry, WriteId, WriteLog};
use sim::prelude::*;

/// An entry's position in a log, counted from 1. Position 0 is before the first entry.
pub(super) type LogPosition = u64;
/// The number of a leadership term. Each epoch has at most one leader.
pub(super) type Epoch = u64;
/// A copy of a replica's whole log.
type Snapshot = Arc<WriteLog>;

/// The state of an election in which this replica is the candidate: the epoch that it wants to lead, and its votes.
#[derive(Clone, Debug, Serialize)]
struct ElectionInProgress {
    epoch: u64,
    /// The votes received from other replicas so far, by voter. Each holds the latest epoch in which the voter's log matched a
    /// leader's, and that log, so that the winner can adopt the most recent one.
    votes_received: SortedMap<ActorId, (Epoch, Snapshot)>,
}

#[derive(Clone, Debug, Serialize)]
pub struct Replica {
    pub(super) range: RangeId,
    /// True if this replica votes in elections and counts towards write quorums. A non-voter only receives the log.
    is_voter: bool,
    /// The in-memory copy of the log and epochs that this replica persists. It is ahead of the disk until pending
    /// fsyncs finish.
    pub(super) in_memory_state: RangeDurableState,
    unsynced_writes: UnsyncedWrites,
    /// The fsyncs that have not finished, oldest first, each with the last log position that it will make durable.
    pending_fsyncs: Vec<(SyncId, LogPosition)>,
    pub(super) durable_log_position: u64,
    /// The highest log position known to be committed.
    pub(super) commit_position: u64,
    /// The leader that this replica follows, or `None` if it knows of none. That leader may since have failed.
    known_leader: Option<ActorId>,
    /// When the replica last heard from its leader, on its own clock.
    pub(super) leader_last_heard_at: Time,
    /// When the election timeout expires, on the replica's own clock.
    pub(super) election_deadline: Time,
    pub(super) pre_vote_responses: SortedMap<ActorId, PreVoteResponse>,
    own_election: Option<ElectionInProgress>,
    /// The highest epoch seen in a pre-vote response, a stale-epoch rejection or this replica's own elections. Its next
    /// election uses a higher epoch, so that voters do not reject it as stale.
    pub(super) highest_epoch_seen: u64,
    pub(super) leader_state: Option<LeaderState>,
    pub(super) closed_timestamp: Option<ClosedTimestamp>,
}

impl Replica {
    /// Recovers a replica from its durable state. On the first start, all voters begin in epoch 1 with empty logs.
    pub fn start(
        range: RangeId,
        durable: &RangeDurableState,
        recovery: RecoveryInfo,
        context: &mut Context<'_>,
    ) -> Self {
        let now = context.monotonic_time();
        let mut replica = Self {
            range,
            is_voter: context.settings().voter_nodes(range).contains(&context.me()),
            in_memory_state: durable.clone(),
            unsynced_writes: UnsyncedWrites::default(),
            pending_fsyncs: Vec::new(),
            durable_log_position: durable.history.last_write_id().place,
            commit_position: durable.history.last_compacted().place,
            known_leader: None,
            leader_last_heard_at: now,
            election_deadline: now,
            pre_vote_responses: SortedMap::new(),
            own_election: None,
            highest_epoch_seen: 0,
            leader_state: None,
            closed_timestamp: None,
        };
        replica.reset_election_deadline(context);
        if recovery.starts == 0 {
            replica.apply_and_persist(RangeDiskRecord::Promise(1), context);
            replica.apply_and_persist(RangeDiskRecord::LogMatchesLeader, context);
            if range.leader_of_epoch(context.settings().placement, 1) == context.me() {
                replica.become_leader(context);
                return replica;
            }
        }
        if replica.epoch() > 0 {
            replica.record_role_in_trace(context);
        }
        replica
    }

    pub fn log(&self) -> &WriteLog {
        &self.in_memory_state.history
    }

    /// Returns the position of the last entry in the log, durable or not, or 0 if nothing was ever written.
    pub(super) fn log_end(&self) -> u64 {
        self.in_memory_state.history.last_write_id().place
    }

    pub fn epoch(&self) -> u64 {
        self.in_memory_state.promised
    }

    pub fn commit_position(&self) -> u64 {
        self.commit_position
    }

    pub fn is_leader(&self) -> bool {
        self.leader_state.is_some()
    }

    pub fn closed_timestamp(&self) -> Option<ClosedTimestamp> {
        self.closed_timestamp
    }

    pub fn current_role(&self) -> ReplicaRole {
        match self.leader_state {
            Some(_) => ReplicaRole::Leader,
            None if self.is_voter => ReplicaRole::Voter,
            None => ReplicaRole::NonVoter,
        }
    }

    /// Returns the leader, if this replica has heard from it within the election timeout.
    pub fn recently_heard_leader(&self, context: &Context<'_>) -> Option<ActorId> {
        let silence = context.monotonic_time().since(self.leader_last_heard_at);
        self.known_leader.filter(|_| silence <= context.settings().election_timeout)
    }

    // --- disk and network ---

    pub(super) fn apply_and_persist(&mut self, change: RangeDiskRecord, context: &mut Context<'_>) {
        self.in_memory_state.apply(&change);
        self.unsynced_writes.write_and_sync(DiskRecord::Log(self.range, change), context);
        self.pending_fsyncs.extend(self.unsynced_writes.pending_sync().map(|sync| (sync, self.log_end())));
    }

    /// Sends `message` once all earlier disk writes are durable.
    pub(super) fn send_after_sync(&self, to: ActorId, message: Message, context: &mut Context<'_>) {
        self.unsynced_writes.send_after_sync(to, message, context);
    }

    pub fn on_synced(&mut self, sync: SyncId, context: &mut Context<'_>) {
        self.unsynced_writes.on_synced(sync);
        let done = self.pending_fsyncs.partition_point(|(other, _)| *other <= sync);
        let Some((_, position)) = self.pending_fsyncs.drain(..done).next_back() else { return };
        self.durable_log_position = position;
        self.commit_and_reply_to_clients(context);
    }

    // --- elections ---

    pub(super) fn record_role_in_trace(&self, context: &mut Context<'_>) {
        let (post, last) = (self.current_role(), self.log().last_write_id());
        context.report_fact(Fact::RoleAssigned { rows: self.range, post, epoch: self.epoch(), last });
    }

    /// Restarts a voter's election timeout. Voters earlier in the range's voter list wait less, so that the home region
    /// usually wins, and random jitter breaks ties. Does nothing on a non-voter.
    pub(super) fn reset_election_deadline(&mut self, context: &mut Context<'_>) {
        let election_timeout = context.settings().election_timeout;
        let voters = context.settings().voter_nodes(self.range);
        let Some(rank) = voters.iter().position(|voter| *voter == context.me()) else { return };
        let step = Span(election_timeout.0 / 4);
        let more = Span(context.new_rng().random_below(step.0.max(1)));
        self.election_deadline = context.monotonic_time() + election_timeout + step * rank as u64 + more;
    }

    /// Gives up leadership, if this replica has it, and in any case restarts the election timeout.
    pub(super) fn step_down_to_follower(&mut self, context: &mut Context<'_>) {
        if self.leader_state.take().is_some() {
            self.known_leader = None;
            self.record_role_in_trace(context);
        }
        self.reset_election_deadline(context);
    }

    pub fn on_heartbeat_timer(&mut self, context: &mut Context<'_>) {
        if self.is_leader() {
            self.on_heartbeat_timer_as_leader(context);
        } else if self.is_voter {
            let is_abroad = self.known_leader.is_some_and(|leader| !self.is_in_home_region(leader));
            let wants_failback = is_abroad && self.is_in_home_region(context.me());
            if context.monotonic_time() >= self.election_deadline || wants_failback {
                self.request_pre_votes(context);
            }
        }
    }

    /// Starts an election after the election timeout has expired and a majority has granted the pre-vote.
    pub(super) fn start_election(&mut self, context: &mut Context<'_>) {
        let epoch = self.request_votes(0, context);
        context.report_fact(Fact::ElectionStarted { rows: self.range, epoch });
        let silence = context.monotonic_time().since(self.leader_last_heard_at);
        context.rule("elect", || format!("requests votes, because it has heard from no leader for {} and a majority granted its pre-vote", silence.rounded()));
    }

    /// Asks the other voters to elect this replica, and returns the epoch (leadership term) that it runs for. Epochs are assigned
    /// to the voters in rotation, so it picks the next one that is its own. `outgoing_leader_epoch` is the epoch of a leader that
    /// is handing over, whose lease the voters need not wait out, or 0 in an ordinary election.
    fn request_votes(&mut self, outgoing_leader_epoch: Epoch, context: &mut Context<'_>) -> Epoch {
        let (me, rows, settings) = (context.me(), self.range, context.settings());
        let (copies, voters) = (settings.placement, settings.voter_nodes(self.range));
        let mut epoch = self.epoch().max(self.highest_epoch_seen) + 1;
        while self.range.leader_of_epoch(copies, epoch) != me {
            epoch += 1;
        }
        self.highest_epoch_seen = epoch;
        self.own_election = Some(ElectionInProgress { epoch, votes_received: SortedMap::new() });
        self.reset_election_deadline(context);
        for voter in voters.iter().filter(|voter| **voter != me) {
            let request = Message::VoteRequest { rows, epoch, released: outgoing_leader_epoch };
            self.send_after_sync(*voter, request, context);
        }
        epoch
    }

    /// Returns true if this replica must refuse to vote, because a leader may still be serving requests under a lease:
    /// the replica started or heard from a leader within the last election timeout, or holds a valid lease itself.
    pub(super) fn may_leader_lease_be_active(&self, context: &Context<'_>) -> bool {
        let now = context.monotonic_time();
        now < self.leader_last_heard_at + context.settings().election_timeout
            || self.lease_expires_at(context).is_some_and(|until| now < until)
    }

    /// Returns the epoch that this replica is a candidate for, unless that election has timed out.
    fn campaign_epoch(&self, context: &Context<'_>) -> Option<Epoch> {
        let election = self.own_election.as_ref()?;
        (context.monotonic_time() < self.election_deadline).then_some(election.epoch)
    }

    /// Votes for `candidate` to lead `epoch`, unless that epoch is stale, this replica is a candidate for a newer one, or a
    /// leader may still hold a lease.
    /// `outgoing_leader_epoch` is the epoch of a leader that gave up its lease to hand over to the candidate, or 0 in an ordinary
    /// election.
    pub fn on_vote_request(
        &mut self,
        candidate: ActorId,
        epoch: u64,
        outgoing_leader_epoch: u64,
        context: &mut Context<'_>,
    ) {
        let (mine, has_no_leader) = (self.epoch(), self.known_leader.is_none() && !self.is_leader());
        let again = epoch == mine && has_no_leader && self.in_memory_state.fits < epoch;
        if epoch <= mine && !again {
            context.rule("vote", || {
                format!(
                    "refuses to vote for {candidate}, because epoch {epoch} is not newer than its own, {mine}"
                )
            });
            let rejection = Message::Outdated { rows: self.range, epoch: mine };
            return self.send_after_sync(candidate, rejection, context);
        }
        let is_released = outgoing_leader_epoch > 0 && outgoing_leader_epoch >= mine;
        if !again && !is_released && self.may_leader_lease_be_active(context) {
            return context.rule("vote", || {
                format!("refuses to vote for {candidate}, because it has heard from the leader recently")
            });
        }
        if !again && let Some(own) = self.campaign_epoch(context).filter(|own| *own > epoch) {
            // The rival will vote for the newer epoch, so yielding would end both elections. No rejection is sent, because it
            // would depose a rival that has won without this vote.
            return context.rule("vote", || {
                format!("refuses to vote for {candidate} in epoch {epoch}, because it is a candidate for epoch {own}")
            });
        }
        if !again {
            context.rule("vote", || {
                let reason = match is_released {
                    true => "the leader is handing over",
                    false => "it has not heard from a leader recently",
                };
                format!(
                    "votes for {candidate}, because epoch {epoch} is newer than its own, {mine}, and {reason}"
                )
            });
            self.own_election = None;
            self.step_down_to_follower(context);
            self.known_leader = None;
            self.apply_and_persist(RangeDiskRecord::Promise(epoch), context);
        }
        let (fits, history) = (self.in_memory_state.fits, Arc::new(self.log().clone()));
        self.send_after_sync(candidate, Message::Vote { rows: self.range, epoch, fits, history }, context);
    }

    /// Counts the vote of `voter` for `epoch`. With a majority, this replica adopts the most recent log and becomes the leader.
    /// Logs are compared by `log_epoch`, the latest epoch in which the voter's `log` matched a leader's, and then by length.
    pub fn on_vote(
        &mut self,
        voter: ActorId,
        epoch: u64,
        log_epoch: u64,
        log: Snapshot,
        context: &mut Context<'_>,
    ) {
        let needed = context.settings().majority_size(self.range);
        let Some(bid) = self.own_election.as_mut().filter(|bid| bid.epoch == epoch) else { return };
        bid.votes_received.insert(voter, (log_epoch, log));
        if bid.votes_received.len() + 1 < needed {
            return;
        }
        let promises = self.own_election.take().map(|bid| bid.votes_received).unwrap_or_default();
        context.rule("elect", || {
            let voters = join_as_prose_list(promises.keys());
            let range = self.range.display_name();
            format!("wins epoch {epoch} of the {range} range, because it needs {needed} votes and has its own as well as those of {voters}")
        });
        let recency = |(fits, log): &(Epoch, Snapshot)| (*fits, log.last_write_id().place);
        self.apply_and_persist(RangeDiskRecord::Promise(epoch), context);
        if let Some((from, vote)) = promises.iter().max_by_key(|(_, vote)| recency(vote))
            && recency(vote) > (self.in_memory_state.fits, self.log_end())
        {
            self.install_snapshot(*from, Arc::clone(&vote.1), context);
        }
        self.apply_and_persist(RangeDiskRecord::LogMatchesLeader, context);
        self.become_leader(context);
    }

    pub fn on_stale_epoch_rejection(&mut self, epoch: u64, context: &mut Context<'_>) {
        self.highest_epoch_seen = self.highest_epoch_seen.max(epoch);
        if epoch > self.epoch() {
            self.step_down_to_follower(context);
        }
    }

    pub fn on_leadership_transfer(&mut self, epoch: u64, context: &mut Context<'_>) {
        if epoch == self.epoch() && !self.is_leader() {
            self.request_votes(epoch, context);
        }
    }

    // --- following ---

    /// Accepts `from` as the leader of `epoch`, restarts the election timeout and returns true. If this replica is
    /// already in a later epoch, it tells `from` to step down and returns false.
    fn follow_leader_unless_stale(&mut self, from: ActorId, epoch: u64, context: &mut Context<'_>) -> bool {
        let mine = self.epoch();
        if epoch < mine {
            context.rule("replicate", || {
                format!("tells {from} to step down, because its epoch, {epoch}, is older than epoch {mine}")
            });
            self.send_after_sync(from, Message::Outdated { rows: self.range, epoch: mine }, context);
            return false;
        }
        let is_new = epoch > mine || self.known_leader != Some(from);
        if epoch > mine {
            self.apply_and_persist(RangeDiskRecord::Promise(epoch), context);
        }
        (self.leader_state, self.own_election, self.known_leader) = (None, None, Some(from));
        self.leader_last_heard_at = context.monotonic_time();
        self.reset_election_deadline(context);
        if is_new {
            self.record_role_in_trace(context);
        }
        true
    }

    fn matches_leader_log(&self) -> bool {
        self.in_memory_state.fits == self.epoch()
    }

    #[expect(clippy::too_many_arguments, reason = "what the message has")]
    pub fn on_log_entries(
        &mut self,
        from: ActorId,
        epoch: u64,
        previous_write: WriteId,
        entries: &[LogEntry],
        commit_position: u64,
        sent_at: Time,
        closed_timestamp: Option<ClosedTimestamp>,
        context: &mut Context<'_>,
    ) {
        if !self.follow_leader_unless_stale(from, epoch, context) {
            return;
        }
        let last = self.log().last_write_id();
        if previous_write.place > last.place || !self.matches_leader_log() && previous_write != last {
            context.rule("replicate", || format!("cannot append the writes after position {}, because its log does not yet match the leader's up \
                 to that position", previous_write.place));
            return self.send_ack(from, sent_at, true, false, context);
        }
        let new: Arc<[_]> = entries.iter().filter(|update| update.id.place > last.place).cloned().collect();
        let has_appended = !new.is_empty();
        for LogEntry { id, key, value, .. } in new.iter().cloned() {
            context.report_fact(Fact::Appended { id, key, text: value, from: Some(from) });
        }
        if has_appended {
            let is_abroad = !self.range.may_be_stored_on(context.me());
            context.rule("replicate", || {
                let place = if is_abroad { ", although it is outside Europe" } else { "" };
                let (range, position) = (self.range.display_name(), last.place);
                format!("appends the leader's writes to the {range} rows after position {position}{place}")
            });
            context.concerns(&from);
            self.apply_and_persist(RangeDiskRecord::Take(new), context);
        }
        if !self.matches_leader_log() {
            self.apply_and_persist(RangeDiskRecord::LogMatchesLeader, context);
        }
        self.advance_commit(commit_position, closed_timestamp, context);
        self.send_ack(from, sent_at, false, has_appended, context);
    }

    pub fn on_snapshot(
        &mut self,
        leader: ActorId,
        epoch: u64,
        snapshot: Snapshot,
        commit_position: u64,
        sent_at: Time,
        context: &mut Context<'_>,
    ) {
        if !self.follow_leader_unless_stale(leader, epoch, context) {
            return;
        }
        if !self.matches_leader_log() || snapshot.last_write_id().place > self.log_end() {
            self.install_snapshot(leader, snapshot, context);
            self.advance_commit(commit_position, None, context);
        }
        self.send_ack(leader, sent_at, false, true, context);
    }

    /// Replaces this replica's whole log with `snapshot`, a copy of the log of `from`, and persists it. Local writes
    /// that the copy lacks are discarded.
    fn install_snapshot(&mut self, from: ActorId, snapshot: Snapshot, context: &mut Context<'_>) {
        let (has, dropped) = (snapshot.last_write_id().place, self.log().count_writes_not_in(&snapshot));
        context.report_fact(Fact::Copied { rows: self.range, from, has, dropped });
        // Pending fsyncs belong to the old history, so they make no position of the new one durable.
        self.pending_fsyncs.clear();
        (self.commit_position, self.durable_log_position) = (self.commit_position.min(has), 0);
        self.apply_and_persist(RangeDiskRecord::Copy(snapshot), context);
    }

    fn advance_commit(&mut self, position: u64, closed: Option<ClosedTimestamp>, context: &mut Context<'_>) {
        self.commit_position = self.commit_position.max(position.min(self.log_end()));
        let known = self.closed_timestamp;
        self.closed_timestamp = closed.filter(|new| known.is_none_or(|old| old.since < new.since)).or(known);
        if self.log().has_enough_entries_to_compact(self.commit_position) {
            self.apply_and_persist(RangeDiskRecord::Fold(self.commit_position), context);
        }
    }

    /// Sends `leader` an acknowledgement that says where this replica's log ends, once earlier disk writes are durable.
    ///
    /// `leader_sent_at` is the send time of the leader's message, which the leader needs to renew its lease. `needs_entries` asks
    /// the leader for the entries that follow. `got_new_data` is true if the message brought new entries or a snapshot; the UI
    /// then does not treat the acknowledgement as routine traffic.
    fn send_ack(
        &self,
        leader: ActorId,
        leader_sent_at: Time,
        needs_entries: bool,
        got_new_data: bool,
        context: &mut Context<'_>,
    ) {
        let (rows, epoch, last) = (self.range, self.epoch(), self.log().last_write_id());
        let fits = self.matches_leader_log();
        let (spoke, able) = (context.monotonic_time(), self.can_reach_majority(context));
        let (answers, wants, took) = (leader_sent_at, needs_entries, got_new_data);
        let has = Message::Ack { rows, epoch, last, fits, wants, took, able, answers, spoke };
        self.send_after_sync(leader, has, context);
    }

    /// Reads `key` from this replica's own data as of its closed timestamp, the latest time up to which it is known to have every
    /// write. Returns `None` if it has no closed timestamp, or one older than the staleness limit. With the injected bug
    /// `unbounded_staleness`, it skips both checks and returns its latest committed value.
    pub fn try_follower_read(
        &self,
        client: ActorId,
        key: &str,
        context: &mut Context<'_>,
    ) -> Option<ClientResponse> {
        let age = self.closed_timestamp.map(|closed| context.monotonic_time().since(closed.since));
        let any = context.settings().potholes.unbounded_staleness;
        let bound = context.settings().drift_adjusted_staleness_limit();
        let is_refused = !any && age.is_none_or(|age| age > bound);
        context.rule("follower-read", || {
            let staleness = age.map_or("unknown".to_owned(), |age| age.rounded().to_string());
            let decision = if is_refused { "cannot serve" } else { "serves" };
            if any && age.is_none_or(|age| age > bound) {
let (committed, end) = (self.commit_position, self.log_end());
let staleness = match age { Some(_) => &format!("its staleness, {staleness}, exceeds the bound of {bound}"),
None => "it has no closed timestamp to bound its staleness", };
let unsure = if committed < end { &format!(", and it knows of no commit after position {committed}") } else { "" };
return format!("serves {client}'s read locally, although {staleness}; its log ends at position {end}{unsure}");
}
let limit = format!("the bound, allowing for clock drift, is {bound}");
format!("{decision} {client}'s read locally: its staleness is {staleness}, and {limit}")
        });
        context.concerns(&(client, key));
        if is_refused {
            return None;
        }
        let place = if any { self.commit_position } else { self.closed_timestamp?.place };
        context.report_fact(Fact::LocalRead { client, age_ms: age.map(|age| age.0 / 1_000_000) });
        Some(ClientResponse::Found(self.log().value_as_of(key, place).cloned()))
    }

    /// Returns true if this replica, on node `host_node`, obeys the rule that EU-only rows stay in Europe: its range may be
    /// stored on that node, or its log is empty.
    pub fn respects_residency(&self, host_node: ActorId) -> bool {
        self.range.may_be_stored_on(host_node) || self.log_end() == 0
    }

    /// Returns true if `node` is in the range's home region.
    pub(super) fn is_in_home_region(&self, node: ActorId) -> bool {
        Region::of_actor(node) == self.range.home_region()
    }
}

/// A voter's latest reply to this replica's pre-vote request, which asks whether it would get that voter's vote.
#[derive(Clone, Copy, Debug, Serialize)]
pub(super) struct PreVoteResponse {
    /// When the pre-vote request was sent, on the requester's clock.
    pub requested_at: Time,
    /// True if the voter would vote for this replica. A voter refuses for one election timeout after starting or hearing from a
    /// leader, and while it holds a valid leader lease itself.
    pub is_granted: bool,
}
