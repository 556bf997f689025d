//! A server, which stores a replica and forwards writes. Reads are handled in [`super::reads`].
//!
//! The head or primary assigns each write a log position and forwards it (`Server::on_put`). A follower accepts only the write
//! that directly follows its last one, only in its current configuration, and only from its upstream server
//! (`Server::on_updates`). The tail or primary decides which writes are committed, replies to their clients, and informs the
//! other replicas (`Server::advance_commit_to`).
//!
//! At the start of each configuration, followers report their log positions. A follower whose log matches continues from there,
//! and any other follower receives a snapshot.

use super::manager::Promotion;
use super::message::ClientOperation::{Get, Put};
use super::reads::PendingRead;
use super::write_log::MAX_RETAINED_LOG_ENTRIES;
use super::{ChainConfig, ClientResponse, Context, DiskRecord, Durable, Event, Fact, LogEntry, Message};
use super::{ReplicaRole, StandbyAckPolicy, Timer, Topology, WriteId, WriteLog};
use crate::caller::ReplyTo;
use sim::command::GoalOutcome;
use sim::prelude::*;
use std::cmp::Ordering;

/// A follower's replication progress, as seen by its upstream server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
struct FollowerProgress {
    acked_position: u64,
    /// The last log position sent to the follower. Some of those entries may have been lost.
    sent_position: u64,
    /// The commit position last sent to the follower.
    sent_commit_position: u64,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Server {
    /// The current state, including writes that are not yet durable.
    state_including_unsynced_writes: Durable,
    unsynced_writes: UnsyncedWrites,
    /// The server's role in its current configuration.
    role: ReplicaRole,
    /// The highest log position known to be committed.
    pub(super) commit_position: u64,
    /// The end of the log when the server took on its role. An earlier leader may have acknowledged writes up to here, so the
    /// tail or primary serves no reads until they are committed.
    pub(super) log_end_at_role_change: u64,
    followers: SortedMap<ActorId, FollowerProgress>,
    /// When the read lease expires, on the server's clock. The manager does not remove the server before then.
    pub(super) lease_expires_at: Time,
    pub(super) pending_reads: Vec<PendingRead>,
    /// The ID of this server's latest query for the commit position (a "version query" in CRAQ). The server sends these queries
    /// to the tail or primary in order to answer pending reads.
    pub(super) last_version_query_id: u64,
}

impl Server {
    pub fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let mut server = Self { state_including_unsynced_writes: durable.clone(), ..Self::default() };
        server.commit_position = durable.history.last_compacted().place;
        server.last_version_query_id = recovery.first_request_number();
        if durable.config.number == 0 {
            let config = context.settings().initial_config();
            server.apply_and_persist(DiskRecord::Config { config, whole: true }, context);
            if recovery.starts == 0 {
                // The manager's failure timeout also runs from the start.
                server.lease_expires_at = context.monotonic_time() + context.settings().read_lease_duration();
            }
        }
        let leads = server.config().head_or_primary() == Some(context.me());
        if leads && context.settings().potholes.primary_restarts_empty && recovery.starts > 0 {
            server.apply_and_persist(DiskRecord::Copy(Arc::default()), context);
            server.commit_position = 0;
            context.rule("resync", || match durable.history.last_write_id().place {
                0 => "resumes its role with an empty log".to_owned(),
                last => {
                    format!("resumes its role with an empty log, instead of recovering up to write {last}")
                }
            });
        }
        server.assume_role(context);
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat_interval);
        server
    }

    pub fn config(&self) -> &ChainConfig {
        &self.state_including_unsynced_writes.config
    }

    pub fn log(&self) -> &WriteLog {
        &self.state_including_unsynced_writes.history
    }

    pub fn role(&self) -> ReplicaRole {
        self.role
    }

    pub fn commit_position(&self) -> u64 {
        self.commit_position
    }

    /// Returns true if the server has every committed write, which a rejoining server may not.
    pub fn is_caught_up(&self) -> bool {
        self.state_including_unsynced_writes.whole
    }

    fn apply_and_persist(&mut self, write: DiskRecord, context: &mut Context<'_>) {
        self.state_including_unsynced_writes.apply(&write);
        self.unsynced_writes.write_and_sync(write, context);
    }

    /// Sends `message` once all earlier disk writes are durable.
    pub(super) fn send_after_sync(&self, to: ActorId, message: Message, context: &mut Context<'_>) {
        self.unsynced_writes.send_after_sync(to, message, context);
    }

    pub(super) fn reply_to_client(&self, caller: ReplyTo, answer: ClientResponse, context: &mut Context<'_>) {
        self.send_after_sync(caller.client, Message::Reply { number: caller.request_id, answer }, context);
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::Heartbeat) => self.on_heartbeat_timer(context),
            Event::Synced(sync) => self.unsynced_writes.on_synced(sync),
            _ => {}
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        let mine = self.config().number;
        let topology = context.settings().topology;
        let is_from_upstream = self.config().upstream_of(context.me(), topology) == Some(from);
        let caller = |request_id| ReplyTo { client: from, request_id };
        match message {
            Message::Request { number, ask } => match ask {
                Put { key, value } => self.on_put(caller(number), key, value, context),
                Get { key } => self.on_get(caller(number), key, context),
            },
            Message::Members { config, since } => self.on_config(config, since, context),
            // Ignore messages from other configurations, because the sender may have been removed.
            Message::Updates { config, .. }
            | Message::Ack { config, .. }
            | Message::Snapshot { config, .. }
            | Message::VersionQuery { config, .. }
            | Message::Committed { config, .. }
                if config != mine =>
            {
                context.rule("replicate", || format!("ignores a message from {from} for configuration {config}, because it is in configuration {mine}"));
            }
            Message::Updates { .. } if is_from_upstream => self.on_updates(from, message, context),
            Message::Snapshot { history, committed, .. } if is_from_upstream => {
                self.on_snapshot(from, history, committed, context);
            }
            Message::Ack { .. } => self.on_follower_ack(from, message, context),
            Message::VersionQuery { ticket, .. } => self.on_version_query(from, ticket, context),
            Message::Committed { ticket, place, .. } => self.complete_pending_reads(ticket, place, context),
            _ => {}
        }
    }

    // --- configurations ---

    fn on_config(&mut self, config: ChainConfig, heartbeat_sent_at: Option<Time>, context: &mut Context<'_>) {
        let me = context.me();
        if config.number > self.config().number {
            let whole = self.is_caught_up() && config.has_member(me) && config.fresh != Some(me);
            self.apply_and_persist(DiskRecord::Config { config: config.clone(), whole }, context);
            self.assume_role(context);
        }
        let is_member = config.number == self.config().number && config.has_member(me);
        if let Some(sent) = heartbeat_sent_at.filter(|_| is_member) {
            let expiry = sent + context.settings().read_lease_duration();
            self.lease_expires_at = self.lease_expires_at.max(expiry);
        }
    }

    /// Derives this server's role from its configuration, reports it, and starts resynchronizing logs with its neighbours. Runs
    /// at startup and after each configuration change.
    fn assume_role(&mut self, context: &mut Context<'_>) {
        let me = context.me();
        let topology = context.settings().topology;
        self.role = self.config().role_of(me, topology);
        let (config, last) = (self.config().number, self.log().last_write_id());
        context.report_fact(Fact::RoleAssigned { post: self.role, config, last });
        context.settle_goals(|goal: &Promotion| {
            (goal.0 == me && self.role.is_leader()).then_some(GoalOutcome::Reached)
        });
        if !self.is_caught_up() {
            self.pending_reads.clear();
        }
        if config > 1 {
            context.rule("resync", || format!("compares logs with its neighbours in configuration {config}, starting from its position {}", last.place));
        }
        self.ack_upstream(true, context);
        self.restart_replication(context);
        self.send_version_query(context);
    }

    /// Forgets each follower's progress and asks it to report its log position again. Also records the current end of the log in
    /// `log_end_at_role_change`, and commits what it can.
    fn restart_replication(&mut self, context: &mut Context<'_>) {
        self.log_end_at_role_change = self.log().last_write_id().place;
        self.followers = SortedMap::new();
        let followers = self.follower_ids(context);
        followers.into_iter().for_each(|follower| self.send_updates(follower, true, context));
        self.try_commit(context);
    }

    fn follower_ids(&self, context: &Context<'_>) -> Vec<ActorId> {
        self.config().downstream_of(context.me(), context.settings().topology).to_vec()
    }

    /// Returns the log position that each follower is known to have reached.
    fn follower_positions(&self, context: &Context<'_>) -> impl Iterator<Item = u64> {
        let followers = self.follower_ids(context).into_iter();
        followers.map(|follower| self.followers.get(&follower).map_or(0, |progress| progress.acked_position))
    }

    /// Returns true if this server decides what is committed: it is the tail or primary, and is up to date.
    fn is_ready_tail_or_primary(&self, context: &Context<'_>) -> bool {
        self.is_caught_up()
            && self.config().tail_or_primary(context.settings().topology) == Some(context.me())
    }

    /// Returns true if no acknowledged write can lie beyond this server's commit position. The server must be the tail or primary
    /// and have caught up. It must also have committed everything that was in its log when it took on that role, because its
    /// predecessor may have acknowledged those writes.
    pub(super) fn has_authoritative_commit_position(&self, context: &Context<'_>) -> bool {
        self.is_ready_tail_or_primary(context) && self.commit_position >= self.log_end_at_role_change
    }

    fn on_heartbeat_timer(&mut self, context: &mut Context<'_>) {
        let (config, has) = (self.config().number, self.log().last_write_id().place);
        let (whole, sent, committed) = (self.is_caught_up(), context.monotonic_time(), self.commit_position);
        let manager = context.settings().manager_id();
        self.send_after_sync(manager, Message::Heartbeat { config, has, whole, sent }, context);
        let is_done =
            |it: &FollowerProgress| it.acked_position >= has && it.sent_commit_position >= committed;
        for follower in self.follower_ids(context) {
            if let Some(progress) = self.followers.get_mut(&follower)
                && progress.acked_position + (MAX_RETAINED_LOG_ENTRIES as u64) < has
            {
                // Resending a long backlog at every heartbeat would take quadratic time. The follower gets only the last
                // write; if it is up, it notices the gap and asks for the rest.
                progress.sent_position = has - 1;
                self.send_updates(follower, false, context);
            } else if committed < has || !self.followers.get(&follower).is_some_and(is_done) {
                self.send_updates(follower, true, context);
            }
        }
        if !self.state_including_unsynced_writes.fits {
            self.ack_upstream(true, context);
        }
        self.send_version_query(context);
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat_interval);
    }

    // --- writes ---

    fn on_put(&mut self, caller: ReplyTo, key: Arc<str>, value: Arc<str>, context: &mut Context<'_>) {
        let ReplyTo { client, request_id } = caller;
        let leader = self.config().head_or_primary();
        if leader != Some(context.me()) {
            return self.reply_to_client(caller, ClientResponse::Elsewhere(leader), context);
        }
        match self.log().last_request_id_with_position(client) {
            Some((newest, _)) if newest > request_id => {
                return context.rule("write", || {
                    format!("ignores an old request, because {client} has since sent request {newest}")
                });
            }
            Some((newest, at)) if newest == request_id => {
                context.report_fact(Fact::DuplicateDetected { client, number: request_id });
                context.rule("write", || {
                    format!("does not repeat the request, because it is already in the log as write {at}")
                });
                // Otherwise the tail or primary replies when the write commits.
                if let Some(id) = self.log().write_id_at(at).filter(|_| at <= self.commit_position) {
                    self.reply_to_client(caller, ClientResponse::Done { id }, context);
                }
                return;
            }
            _ => {}
        }
        context.simulate_processing_time(context.settings().write_time);
        let id = WriteId { place: self.log().last_write_id().place + 1, config: self.config().number };
        context.report_fact(Fact::Appended { id, text: Arc::clone(&value), from: None });
        let entry = LogEntry { id, client, number: request_id, key, value };
        self.apply_and_persist(DiskRecord::Take([entry].into()), context);
        let acks_early = context.settings().potholes.ack_before_replication;
        context.rule("write", || {
            if acks_early {
                format!("acknowledges write {} to {client} without waiting for any other replica", id.place)
            } else {
                format!("holds back the acknowledgement of write {} until it is committed", id.place)
            }
        });
        context.concerns(&(client, id));
        if acks_early {
            self.reply_to_client(caller, ClientResponse::Done { id }, context);
        }
        // If no replica is waited for, the write commits now, so the followers get the new commit position with it.
        self.try_commit(context);
        self.forward_writes(context);
    }

    /// Sends each follower the writes that it has not been sent yet. Skips followers whose log is not yet known to be a prefix of
    /// this server's log.
    fn forward_writes(&mut self, context: &mut Context<'_>) {
        let mut followers = self.follower_ids(context);
        followers.retain(|follower| self.followers.contains_key(follower));
        followers.into_iter().for_each(|follower| self.send_updates(follower, false, context));
    }

    /// Sends `follower` the writes that it has not been sent yet, or all that it has not acknowledged if `resend_unacked` is
    /// true. Sends a snapshot instead if those writes have been compacted. If the follower's log position is unknown, sends an
    /// empty update, which prompts it to report that position.
    fn send_updates(&mut self, follower: ActorId, resend_unacked: bool, context: &mut Context<'_>) {
        let (config, committed) = (self.config().number, self.commit_position);
        let (last, mut from) = (self.log().last_write_id(), None);
        if let Some(it) = self.followers.get_mut(&follower) {
            from = Some(it.acked_position.max(if resend_unacked { 0 } else { it.sent_position }));
            (it.sent_position, it.sent_commit_position) = (last.place, committed);
        }
        let after = from.and_then(|position| self.log().write_id_at(position)).unwrap_or(last);
        if resend_unacked && after.place < last.place {
            context.rule("replicate", || {
                format!(
                    "resends the writes after position {} to {follower}, having no ack for them",
                    after.place
                )
            });
            context.concerns(&follower);
        }
        let message = match self.log().entries_after(after.place) {
            Some(updates) => Message::Updates { config, after, updates, committed },
            None => self.snapshot_message(),
        };
        self.send_after_sync(follower, message, context);
    }

    fn snapshot_message(&self) -> Message {
        let history = Arc::new(self.log().clone());
        Message::Snapshot { config: self.config().number, history, committed: self.commit_position }
    }

    fn on_updates(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Updates { after, updates, committed, .. } = message else { return };
        let last = self.log().last_write_id();
        if !self.state_including_unsynced_writes.fits && after != last {
            return self.ack_upstream(true, context);
        }
        let unchecked = context.settings().potholes.no_deduplication;
        let at = last.place;
        let new: Arc<[_]> = updates.iter().filter(|it| unchecked || it.id.place > at).cloned().collect();
        if !unchecked && new.first().is_some_and(|first| first.id.place != at + 1) {
            context.rule("replicate", || {
                format!("finds a gap between its log position, {at}, and the writes that it received")
            });
            return self.ack_upstream(true, context);
        }
        for LogEntry { id, value, .. } in new.iter() {
            context.simulate_processing_time(context.settings().replay_time);
            context.report_fact(Fact::Appended { id: *id, text: Arc::clone(value), from: Some(from) });
        }
        let nothing_new = new.is_empty();
        if let Some(first) = new.first() {
            context.rule("replicate", || {
                let why = match first.id.place.cmp(&(at + 1)) {
                    Ordering::Less => "although its log already ends with write",
                    Ordering::Equal => "because it directly follows its last write,",
                    Ordering::Greater => "although that leaves a gap after position",
                };
                format!("accepts write {}, {why} {at}", first.id.place)
            });
            context.concerns(&(from, first.id));
            self.apply_and_persist(DiskRecord::Take(new), context);
        }
        if !self.state_including_unsynced_writes.fits {
            self.apply_and_persist(DiskRecord::Fits, context);
        }
        self.forward_writes(context);
        let before = self.commit_position;
        let is_chain = context.settings().topology == Topology::Chain;
        if is_chain {
            self.try_commit(context)
        } else {
            self.advance_commit_to(committed, context)
        }
        // In a chain, advancing the commit position has already sent an acknowledgement upstream.
        if !is_chain || (nothing_new && self.commit_position <= before) {
            self.ack_upstream(false, context);
        }
    }

    fn on_snapshot(&mut self, from: ActorId, log: Arc<WriteLog>, committed: u64, context: &mut Context<'_>) {
        let (own, has) = (self.log().last_write_id().place, log.last_write_id().place);
        let accepts_older = context.settings().potholes.primary_restarts_empty;
        if self.state_including_unsynced_writes.fits && has <= own && !accepts_older {
            context.rule("resync", || {
                format!(
                    "ignores a snapshot at position {has}, because its own log is already at position {own}"
                )
            });
            return self.ack_upstream(false, context);
        }
        context.simulate_processing_time(context.settings().replay_time);
        context.report_fact(Fact::Copied { from, has, dropped: self.log().count_writes_not_in(&log) });
        self.apply_and_persist(DiskRecord::Copy(log), context);
        self.commit_position = committed.min(has);
        self.restart_replication(context);
        self.ack_upstream(false, context);
    }

    /// Sends the upstream server this server's last write ID and commit position. If `wants_missing_writes` is true, also asks it to
    /// send all later writes.
    fn ack_upstream(&self, wants_missing_writes: bool, context: &mut Context<'_>) {
        let (config, last) = (self.config(), self.log().last_write_id());
        let Some(source) = config.upstream_of(context.me(), context.settings().topology) else { return };
        let committed = self.commit_position;
        let ack = Message::Ack { config: config.number, last, committed, lacks: wants_missing_writes };
        self.send_after_sync(source, ack, context);
    }

    fn on_follower_ack(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Ack { last, committed, lacks, .. } = message else { return };
        if !self.follower_ids(context).contains(&from) {
            return;
        }
        if self.log().write_id_at(last.place) == Some(last) {
            let progress = self.followers.entry(from).or_default();
            if lacks {
                // A follower that requests writes may have lost some, so its earlier position no longer counts.
                progress.acked_position = last.place;
                self.send_updates(from, true, context);
            } else {
                progress.acked_position = progress.acked_position.max(last.place);
            }
            match context.settings().topology {
                Topology::Chain => self.advance_commit_to(committed, context),
                Topology::Primary => self.try_commit(context),
            }
        } else if lacks || last.place > self.log().last_write_id().place {
            context.rule("resync", || {
                format!("sends {from} a snapshot, because their logs differ at write {}", last.place)
            });
            self.send_after_sync(from, self.snapshot_message(), context);
        }
    }

    // --- commitment ---

    /// If this server is the tail or primary, commits the writes that enough replicas have.
    fn try_commit(&mut self, context: &mut Context<'_>) {
        if !self.is_ready_tail_or_primary(context) {
            return;
        }
        let topology = context.settings().topology;
        let wait = context.settings().sync_standbys;
        let last = self.log().last_write_id().place;
        let position = match (topology, wait) {
            (Topology::Chain, _) | (_, StandbyAckPolicy::NoStandby) => last,
            (_, StandbyAckPolicy::All) => self.follower_positions(context).min().unwrap_or(last),
            (_, StandbyAckPolicy::One) => self.follower_positions(context).max().unwrap_or(0),
            (_, StandbyAckPolicy::SemiSync) => self.follower_positions(context).max().unwrap_or(last),
        };
        if position.min(last) > self.commit_position {
            context.rule("commit", || {
                let reason = match (topology, wait) {
                    (Topology::Chain, _) => "it is the tail, so every replica has them",
                    (_, StandbyAckPolicy::NoStandby) => "it does not wait for standbys",
                    _ if self.config().members.len() == 1 => "it has no standby to wait for",
                    (_, StandbyAckPolicy::All) => "every standby has them",
                    _ => "one standby has them",
                };
                format!("commits the writes up to position {position}, because {reason}")
            });
        }
        self.advance_commit_to(position, context);
    }

    /// Advances the commit position to `position`. The tail or primary also replies to the clients that were waiting for it.
    fn advance_commit_to(&mut self, position: u64, context: &mut Context<'_>) {
        let (before, position) = (self.commit_position, position.min(self.log().last_write_id().place));
        let decides_commits = self.is_ready_tail_or_primary(context);
        if position > before {
            self.commit_position = position;
            context.report_fact(Fact::Committed { place: position });
            if decides_commits && !context.settings().potholes.ack_before_replication {
                let log = self.log();
                for &LogEntry { id, client, number: request_id, .. } in log.entries() {
                    let is_new = id.place > before && id.place <= position;
                    if is_new && log.last_request_id_with_position(client) == Some((request_id, id.place)) {
                        let caller = ReplyTo { client, request_id };
                        self.reply_to_client(caller, ClientResponse::Done { id }, context);
                    }
                }
            }
            if context.settings().topology == Topology::Chain {
                self.ack_upstream(false, context);
            }
            self.compact_log(context);
        }
        if self.has_authoritative_commit_position(context) {
            self.complete_pending_reads(self.last_version_query_id, self.commit_position, context);
        }
    }

    /// Compacts the committed entries that every follower has. A follower that lags too far is not waited for, and gets a
    /// snapshot.
    fn compact_log(&mut self, context: &mut Context<'_>) {
        let needed = self.follower_positions(context).min().unwrap_or(self.commit_position);
        if let Some(upto) = self.log().compaction_point(self.commit_position, needed) {
            self.apply_and_persist(DiskRecord::Fold(upto), context);
        }
    }
}
