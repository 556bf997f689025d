//! The leader's work: proposing, replicating and committing entries (§5.3, §5.4.2). Also applying and compacting the log (§7).

use super::node::ReplicationMode::{self, Pipelining, Probe};
use super::node::{ClockReadings, FollowerProgress, Role, WaitingClient};
use super::phrases::describe_entry;
use super::{
    BecameFollowerReason, ClientResponse, Context, DiskRecord, Entry, EntryId, EntryPayload, Fact, LogIndex,
    Message, MessageBody, RaftNode, ReadMode, Snapshot, Term, Timer,
};
use crate::store::{ClientCommand, Operation, Response, format_optional_value};
use sim::prelude::*;
use smallvec::SmallVec;

/// The maximum number of batches in flight to one follower before the leader waits for a response.
const MAX_BATCHES_IN_FLIGHT: u64 = 8;

impl WaitingClient {
    pub(super) fn reply(self, answer: ClientResponse, context: &mut Context<'_>) {
        let reply = MessageBody::Reply { sequence: self.sequence, answer };
        context.send(self.client, Message::new_without_term(reply));
    }
}

impl RaftNode {
    // --- clients ---

    /// Handles a client request (§8). The leader accepts it, and any other node redirects the client.
    pub(super) fn on_request(&mut self, command: ClientCommand, context: &mut Context<'_>) {
        let ClientCommand { client, sequence, ref operation } = command;
        let waiting = WaitingClient { client, sequence };
        let busy = matches!(&self.role, Role::Leader(leader) if leader.transfer.is_some());
        if !self.is_leader() || busy {
            let leader = self.known_leader().filter(|leader| *leader != self.id);
            context.rule("request", || {
                let reason = if busy { "is transferring its leadership" } else { "is not the leader" };
                format!("turns {client} away, because it {reason}")
            });
            return waiting.reply(ClientResponse::NotLeader { leader }, context);
        }
        if let Operation::Get { key } = operation {
            return self.on_read(waiting, Arc::clone(key), context);
        }
        if let Some(response) = self.cached_response(client, sequence, context) {
            context
                .rule("request", || format!("answers {client}'s request {sequence} from its session table"));
            context.report_fact(Fact::Deduplicated { client, late: response == Response::Superseded });
            return waiting.reply(ClientResponse::Response(response), context);
        }
        let known = matches!(operation, Operation::Put { .. } | Operation::Append { .. });
        let command = Arc::new(command);
        let index = self.propose(EntryPayload::Command(Arc::clone(&command)), context);
        let term = self.term();
        let Role::Leader(leader) = &mut self.role else { return };
        let skips_wait = known && context.settings().potholes.ack_before_majority;
        context.rule("request", || {
            let next = if skips_wait { "acknowledges it without waiting" } else { "waits" };
            format!("appends {client}'s request at index {index} in term {term} and {next} for a majority")
        });
        if skips_wait {
            leader.acknowledged = leader.acknowledged.max(index);
            let text = command.operation.short_label().into();
            context.report_fact(Fact::Acknowledged { client, entry: EntryId { term, index }, text });
            waiting.reply(ClientResponse::Response(Response::Done), context);
        } else {
            leader.waiting.insert(index, waiting);
            self.advance_commit(context);
        }
    }

    /// Looks up the response to an already applied request in the session table.
    fn cached_response(&self, client: ActorId, sequence: u64, context: &Context<'_>) -> Option<Response> {
        let has_sessions = !context.settings().potholes.no_sessions;
        if has_sessions { self.store.cached_response(client, sequence) } else { None }
    }

    // --- replication ---

    /// Appends an entry to the leader's log, sends it to the followers that are ready for it, and returns its index.
    pub(super) fn propose(&mut self, payload: EntryPayload, context: &mut Context<'_>) -> LogIndex {
        self.append_to_log(Arc::from([Entry { term: self.term(), payload }]), context);
        self.sync_pending_writes(context);
        if context.settings().eager {
            for peer in self.replication_targets() {
                self.replicate_to(peer, context);
            }
        }
        self.last_entry_id().index
    }

    /// The nodes that the leader replicates to: the other voters, servers being removed, and a new server that is catching up.
    fn replication_targets(&self) -> SmallVec<[ActorId; 9]> {
        let Role::Leader(leader) = &self.role else { return SmallVec::new() };
        leader.progress.keys().copied().collect()
    }

    /// Sends a follower the entries that it lacks, if flow control allows.
    fn replicate_to(&mut self, to: ActorId, context: &mut Context<'_>) {
        let last = self.last_entry_id().index;
        let Role::Leader(leader) = &self.role else { return };
        let Some(progress) = leader.progress.get(&to) else { return };
        let may_probe = matches!(progress.flow, Probe { waiting: false });
        if may_probe || (progress.flow == Pipelining && progress.next <= last) {
            self.send_append(to, true, context);
        }
    }

    /// Sends one AppendEntries to follower `to`. It carries entries if `with_entries` is set and not too many are already in
    /// flight; otherwise it is a heartbeat. Sends the snapshot instead if the entries that the follower needs have been
    /// compacted.
    fn send_append(&mut self, to: ActorId, with_entries: bool, context: &mut Context<'_>) {
        let (batch, committed) = (context.settings().batch, self.commit_index);
        let Role::Leader(leader) = &mut self.role else { return };
        let (log, round) = (&self.durable_state.log, leader.round);
        let Some(progress) = leader.progress.get_mut(&to) else { return };
        let Some(previous) = log.id_at(progress.next.previous()) else {
            return self.send_snapshot(to, context);
        };
        let in_flight = progress.next.0.saturating_sub(progress.matched.0 + 1);
        let window_is_open = progress.flow != Pipelining || in_flight < MAX_BATCHES_IN_FLIGHT * batch;
        let entries = (with_entries && window_is_open).then(|| log.entries_from(progress.next, batch));
        let entries = entries.unwrap_or_default();
        match &mut progress.flow {
            Probe { waiting } => *waiting = true,
            Pipelining => progress.next = progress.next.plus(entries.len() as u64),
            ReplicationMode::Snapshot { .. } => {}
        }
        self.send(to, MessageBody::Append { previous, entries, committed, round }, context);
    }

    /// Sends the snapshot, because the entries that the follower needs have been compacted (§7).
    fn send_snapshot(&mut self, to: ActorId, context: &mut Context<'_>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let (round, now) = (leader.round, context.monotonic_time());
        let Some(progress) = leader.progress.get_mut(&to) else { return };
        let Some(snapshot) = self.durable_state.snapshot.clone() else { return };
        progress.flow = ReplicationMode::Snapshot { since: now };
        context.rule("snapshot", || {
            let index = snapshot.last.index;
            format!(
                "sends {to} a snapshot up to index {index}, \
                 because the entries that {to} needs have been compacted"
            )
        });
        self.send(to, MessageBody::Snapshot { snapshot, round }, context);
    }

    /// Starts a heartbeat round by sending AppendEntries to every follower, and returns the round's number. A response confirms
    /// that this node was still the leader when the round was sent.
    pub(super) fn start_heartbeat_round(&mut self, context: &mut Context<'_>) -> u64 {
        let (now, timeout) = (context.monotonic_time(), context.settings().election_max);
        let Role::Leader(leader) = &mut self.role else { return 0 };
        leader.round += 1;
        let round = leader.round;
        leader.rounds.push_back((round, ClockReadings { monotonic: now, wall: context.wall_clock() }));
        let started = leader.start <= self.durable_state.log.last_entry_id().index;
        for peer in self.replication_targets() {
            let Role::Leader(leader) = &mut self.role else { return round };
            let Some(progress) = leader.progress.get_mut(&peer) else { continue };
            match progress.flow {
                // Until the snapshot is probably lost, send only a heartbeat that every log matches.
                ReplicationMode::Snapshot { since } if now.since(since) < timeout => {
                    let (previous, entries, committed) = (EntryId::ZERO, Arc::default(), LogIndex(0));
                    self.send(peer, MessageBody::Append { previous, entries, committed, round }, context);
                }
                ReplicationMode::Snapshot { .. } => self.send_snapshot(peer, context),
                Probe { .. } | Pipelining => self.send_append(peer, started, context),
            }
        }
        self.on_heartbeat_round_acked(context);
        round
    }

    pub(super) fn on_heartbeat_timer(&mut self, context: &mut Context<'_>) {
        if !self.is_leader() || self.step_down_if_quorum_lost(context) {
            return;
        }
        self.abandon_stalled_catch_up(context);
        self.start_heartbeat_round(context);
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat);
    }

    /// Steps down if `check_quorum` is on and the leader has not heard from a majority within the maximum election timeout, so
    /// that its clients try other nodes (Ongaro 2014, §6.2). Returns whether it stepped down. Without this check, a leader that
    /// can send but not receive would block every election, because followers deny votes while they hear from a leader (Howard
    /// and Abraham 2020).
    fn step_down_if_quorum_lost(&mut self, context: &mut Context<'_>) -> bool {
        let Role::Leader(leader) = &self.role else { return false };
        let (now, timeout) = (context.monotonic_time(), context.settings().election_max);
        let heard = |node| if node == self.id { now } else { leader.last_heard_at(node) };
        let lost = self.configuration().majority_value(heard).is_none_or(|heard| now.since(heard) > timeout);
        let steps_down = context.settings().check_quorum && lost;
        if steps_down {
            context.rule("check-quorum", || {
                format!("steps down, because it has not heard from a majority for {timeout}")
            });
            self.become_follower(self.term(), BecameFollowerReason::NoQuorum, context);
        }
        steps_down
    }

    // --- responses ---

    /// Records that follower `from` responded to heartbeat round `round` at `now`. Even a rejection counts, because any response
    /// in this term shows that it still accepts the leader. Returns its replication state, or `None` if this node is not
    /// replicating to it.
    fn record_reply(&mut self, from: ActorId, round: u64, now: Time) -> Option<&mut FollowerProgress> {
        let Role::Leader(leader) = &mut self.role else { return None };
        let progress = leader.progress.get_mut(&from)?;
        progress.heard = now;
        progress.round = progress.round.max(round);
        Some(progress)
    }

    /// Handles a successful AppendEntries: the log of `by` matches the leader's up to `index`.
    pub(super) fn on_append_accepted(
        &mut self,
        by: ActorId,
        index: LogIndex,
        round: u64,
        context: &mut Context<'_>,
    ) {
        let last = self.last_entry_id().index;
        let Some(progress) = self.record_reply(by, round, context.monotonic_time()) else { return };
        let sane = context.assert_or_abort(index <= last, || {
            format!(
                "{by} claims to match the leader's log up to index {index}, but that log ends at index {last}"
            )
        });
        if !sane {
            return;
        }
        let grown = index > progress.matched;
        progress.matched = progress.matched.max(index);
        progress.next = progress.next.max(progress.matched.next());
        // A response to a heartbeat at index 0 says nothing about where the logs match.
        let has_match = index.0 > 0 || progress.next == LogIndex(1);
        match progress.flow {
            Probe { .. } if has_match => {
                progress.flow = Pipelining;
                progress.next = progress.matched.next();
            }
            ReplicationMode::Snapshot { .. } if grown => progress.flow = Probe { waiting: false },
            _ => {}
        }
        self.on_heartbeat_round_acked(context);
        self.advance_commit(context);
        if context.settings().eager {
            self.replicate_to(by, context);
        }
        self.on_follower_progress(by, context);
    }

    /// Handles a follower's rejection of the AppendEntries that followed index `previous`. The leader moves the follower's next
    /// index back, using the hints `conflict_term` and `conflict_index` to skip a whole term at a time (§5.3).
    pub(super) fn on_append_rejected(
        &mut self,
        from: ActorId,
        previous: LogIndex,
        conflict_term: Option<Term>,
        conflict_index: LogIndex,
        round: u64,
        context: &mut Context<'_>,
    ) {
        let shared = conflict_term.and_then(|term| self.durable_state.log.last_index_of_term(term, previous));
        let Some(progress) = self.record_reply(from, round, context.monotonic_time()) else { return };
        let current = match progress.flow {
            Probe { .. } => previous == progress.next.previous(),
            Pipelining => previous > progress.matched && previous < progress.next,
            ReplicationMode::Snapshot { .. } => false,
        };
        if current {
            let guess = shared.map_or(conflict_index, LogIndex::next).min(previous);
            let matched = progress.matched;
            progress.next = guess.max(matched.next());
            // The follower has lost entries that it acknowledged, so backing up cannot help. The next heartbeat tries again.
            let lost = guess <= matched;
            progress.flow = Probe { waiting: lost };
            context.rule("back-up", || match lost {
                true => format!("sees {from} reject the entries after index {previous}, although {from} had acknowledged up \
                         to index {matched}"),
                false => format!("retries from index {guess}, because {from}'s log does not match at index {previous}"),
            });
            self.replicate_to(from, context);
        }
        self.on_heartbeat_round_acked(context);
    }

    /// Finds the latest heartbeat round that a majority has acknowledged, and confirms the reads that were waiting for it. With
    /// lease reads, it also extends the leader's lease, counting from the time at which that round was sent.
    fn on_heartbeat_round_acked(&mut self, context: &mut Context<'_>) {
        let Role::Leader(leader) = &self.role else { return };
        let Some(confirmed) = self.majority_value(leader.round, |it| it.round) else { return };
        let Role::Leader(leader) = &mut self.role else { return };
        leader.rounds.drain(..leader.rounds.partition_point(|(round, _)| *round < confirmed));
        if let Some((round, sent)) = leader.rounds.front().copied()
            && context.settings().reads == ReadMode::LeaderLease
            && round == confirmed
            && !leader.lease_given_away
        {
            let lease = context.settings().lease_duration();
            let old = leader.lease.unwrap_or(ClockReadings { monotonic: Time::ZERO, wall: Time::ZERO });
            let monotonic = old.monotonic.max(sent.monotonic + lease);
            leader.lease = Some(ClockReadings { monotonic, wall: old.wall.max(sent.wall + lease) });
        }
        self.confirm_reads(confirmed, context);
    }

    // --- committing ---

    /// The highest value, such as a match index, that a majority of the voters has reached. `leader_value` is the leader's value, and `follower_value`
    /// extracts a follower's from its replication state. Returns `None` if this node is not the leader or there are no voters.
    fn majority_value<T: Ord + Copy + Default>(
        &self,
        leader_value: T,
        follower_value: fn(&FollowerProgress) -> T,
    ) -> Option<T> {
        let Role::Leader(leader) = &self.role else { return None };
        self.configuration().majority_value(|node| match leader.progress.get(&node) {
            Some(progress) => follower_value(progress),
            None if node == self.id => leader_value,
            None => T::default(),
        })
    }

    /// Advances the commit index. Only an entry of the leader's own term is committed by counting replicas, and it commits all
    /// earlier entries with it (§5.4.2).
    pub(super) fn advance_commit(&mut self, context: &mut Context<'_>) {
        let last = self.last_entry_id().index;
        if self.commit_index == last {
            return;
        }
        // Find the highest entry that a majority of the voters hold durably.
        let mine = if context.settings().potholes.ack_before_fsync { last } else { self.durable_index };
        let matched = self.majority_value(mine, |progress| progress.matched);
        let Some(index) = matched.filter(|index| *index > self.commit_index) else { return };
        assert!(index <= last, "a majority at {index}, the log ends at {last}");
        let Some(id) = self.durable_state.log.id_at(index) else { return };
        let term = self.term();
        if id.term == term || context.settings().potholes.commit_old_terms {
            context.rule("commit", || {
                let of_term = if id.term == term { "and it is from" } else { "although it is older than" };
                let entry = describe_entry(id);
                let holders = join_as_prose_list(self.voters_holding(index, mine));
let needs_unsynced = self.majority_value(self.durable_index, |it| it.matched) < Some(index);
let own = if needs_unsynced { ", counting its own copy without waiting for fsync" } else { "" };
let members = self.describe_changed_membership();
format!("commits {entry}, because a majority has it ({holders}{own}), {of_term} the current term, \
                     {term}{members}")
            });
            return self.commit_to(index, true, context);
        }
        context.rule("commit", || {
            let entry = describe_entry(id);
            format!("cannot commit {entry} by counting replicas, because the current term is {term}")
        });
    }

    /// The voters that this leader counts as holding entry `index`, if its own log counts up to `own_index`.
    fn voters_holding(&self, index: LogIndex, own_index: LogIndex) -> Vec<ActorId> {
        let Role::Leader(leader) = &self.role else { return Vec::new() };
        let holds = |node: &ActorId| match leader.progress.get(node) {
            Some(progress) => progress.matched >= index,
            None => *node == self.id && own_index >= index,
        };
        self.configuration().voters().iter().copied().filter(holds).collect()
    }

    /// If a session table would have skipped `command`, which is about to be applied at `index`, reports what it does instead.
    fn explain_missed_duplicate(&self, index: LogIndex, command: &ClientCommand, context: &mut Context<'_>) {
        let ClientCommand { client, sequence, operation } = command;
        let is_copy = |entry: &Entry| matches!(&entry.payload, EntryPayload::Command(it) if **it == *command);
        let first = self.durable_state.log.iter().find(|(id, entry)| id.index < index && is_copy(entry));
        let earlier = match (first, self.store.cached_response(*client, *sequence)) {
            (Some((id, _)), _) => format!("the same request at index {}", id.index),
            (None, Some(Response::Superseded)) => format!("a later request from {client}"),
            (None, Some(_)) => "the same request".to_owned(),
            (None, None) => return,
        };
        context.rule("apply", || {
            let mut store = self.store.clone();
            let response = store.apply(command);
            let [old, new] = [&self.store, &store].map(|it| it.get(operation.key()).cloned());
            let (old, new) = (format_optional_value(&old), format_optional_value(&new));
            let responds = matches!(&self.role, Role::Leader(leader) if leader.waiting.contains_key(&index));
            let effect = match response {
                Response::Mismatch(_) if responds => format!(
                    "this copy fails, because the value is now “{old}”, and that failure is sent to {client}"
                ),
                Response::Mismatch(_) => format!("this copy fails, because the value is now “{old}”"),
                _ if old == new => format!("the value remains “{old}”"),
                _ => format!("the value changes from “{old}” to “{new}”"),
            };
            format!(
                "applies {client}'s request “{}” at index {index}, although it has already applied \
                 {earlier}; {effect}",
                operation.label()
            )
        });
    }

    /// Advances the commit index to `index`, applies the newly committed entries, and responds to the clients waiting for them.
    /// `counted` is true if this node committed them as the leader, by counting the nodes that store them.
    pub(super) fn commit_to(&mut self, index: LogIndex, counted: bool, context: &mut Context<'_>) {
        let before = std::mem::replace(&mut self.commit_index, index);
        let (mine, theirs) = (self.term(), self.durable_state.log.term_at(index));
        let older = theirs.filter(|theirs| counted && *theirs < mine).map(|theirs| (theirs, mine));
        context.report_fact(Fact::Committed { from: before.next(), index, counted, older });
        self.apply_committed(context);
        self.on_config_committed(before, context);
        self.serve_ready_reads(context);
    }

    fn apply_committed(&mut self, context: &mut Context<'_>) {
        while self.last_applied < self.commit_index {
            let index = self.last_applied.next();
            let Some(Entry { term, payload }) = self.durable_state.log.get(index).cloned() else { break };
            self.last_applied = index;
            if let EntryPayload::Command(command) = payload {
                self.apply_command(EntryId { term, index }, &command, context);
            }
        }
        context.report_fact(Fact::Applied { index: self.last_applied });
    }

    /// Applies a command unless it is a duplicate, so that a request takes effect once however often it is in the log (§8).
    /// Then responds to the client that is waiting for the entry, if there is one.
    fn apply_command(&mut self, entry: EntryId, command: &ClientCommand, context: &mut Context<'_>) {
        let ClientCommand { client, sequence, .. } = *command;
        let cached = self.cached_response(client, sequence, context);
        if let Some(response) = &cached {
            context.rule("apply", || {
                format!("skips {client}'s request {sequence}, which its session table already covers")
            });
            context.report_fact(Fact::Deduplicated { client, late: *response == Response::Superseded });
        }
        if context.settings().potholes.no_sessions && context.is_replaying_for_explanation() {
            self.explain_missed_duplicate(entry.index, command, context);
        }
        let is_duplicate = cached.is_some();
        let response = cached.unwrap_or_else(|| self.store.apply(command));
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(waiting) = leader.waiting.remove(&entry.index) else {
            if !is_duplicate && response == Response::Done {
                context.rule("apply", || {
                    let write = command.operation.short_label();
                    format!("applies {}, so {client}'s write “{write}” takes effect", describe_entry(entry))
                });
            }
            return;
        };
        let client = waiting.client;
        leader.acknowledged = leader.acknowledged.max(entry.index);
        context.rule("apply", || format!("applies {} and responds to {client}", describe_entry(entry)));
        if response == Response::Done {
            let text = command.operation.short_label().into();
            context.report_fact(Fact::Acknowledged { client, entry, text });
        }
        waiting.reply(ClientResponse::Response(response), context);
    }

    /// Takes a snapshot and compacts the log once `snapshot_every` entries have been applied since the last snapshot (§7). The
    /// last `trailing` applied entries stay in the log, so that slightly lagging followers do not need the snapshot.
    pub(super) fn compact_log_if_due(&mut self, context: &mut Context<'_>) {
        let (every, trailing) = (context.settings().snapshot_every, context.settings().trailing);
        if every == 0 || self.last_applied.0 - self.durable_state.snapshot_index().0 < every {
            return;
        }
        let log = &self.durable_state.log;
        let Some(last) = log.id_at(self.last_applied) else { return };
        context.rule("snapshot", || {
            let (index, entries) = (last.index, pluralize(every, "entry"));
            format!("compacts its log up to index {index}, because it takes a snapshot every {entries}")
        });
        let members = self.configuration_at(self.last_applied).clone();
        let snapshot = Arc::new(Snapshot { last, members, store: self.store.clone() });
        let base = LogIndex(last.index.0.saturating_sub(trailing)).max(log.last_compacted().index);
        let write = match trailing {
            0 => DiskRecord::Snapshot(snapshot),
            _ => DiskRecord::SnapshotAfter(snapshot, log.id_at(base).unwrap_or(last)),
        };
        self.persist(write, context);
        self.sync_pending_writes(context);
        context.report_fact(Fact::Compacted { last });
    }

    /// The leader's initial replication state for a follower: nothing is known to match, and probing starts just after the
    /// leader's last entry. The follower counts as last heard from at `now`.
    pub(super) fn initial_follower_progress(&self, now: Time) -> FollowerProgress {
        let next = self.last_entry_id().index.next();
        FollowerProgress { matched: LogIndex(0), next, flow: Probe { waiting: false }, heard: now, round: 0 }
    }
}
