//! A replica of the monolith. It stores the log, applies committed entries and serves reads. The first server is the permanent
//! leader, which appends orders to the log and replicates them (Ongaro 2014, chapter 10).
//!
//! An entry is committed once it is durable on a majority that includes the leader. There is no failover, so the leader could
//! never recover an entry that it had lost. A restarted leader therefore holds every acknowledged order.

use super::log::{EntryPayload, Log, LogEntry};
use super::{
    Architecture, ClientResponse, Context, DiskWrite, DurableState, Event, Fact, GroupCommitJournal, Message,
    NodeRole, Order, OrderId, OrderStep, ReadPolicy, ServerSet, Settings, ShopState, Timer, UtilisationMeter,
};
use sim::command::GoalOutcome;
use sim::prelude::*;

/// The goal of an `add` command: this server catches up with the leader.
struct CatchUp(ActorId);

pub use super::settings::MAX_ENTRIES_APPLIED_PER_BATCH;

/// A server reports its state checksum every this many entries.
const ENTRIES_PER_CHECKSUM: u64 = 16;
/// A server writes a checkpoint every this many entries, so that a restart need not replay the whole log.
const ENTRIES_PER_CHECKPOINT: u64 = 512;

/// A client's read, which the server can answer once it has applied its log up to `min_applied_index`.
#[derive(Clone, Copy, Debug, Serialize)]
struct PendingRead {
    client: ActorId,
    request_id: u64,
    customer: ActorId,
    min_applied_index: u64,
}

/// The leader's replication state for one follower.
#[derive(Clone, Copy, Debug, Default, Serialize)]
struct FollowerProgress {
    /// The index of the next entry to send (Raft's `nextIndex`). It advances on sending, without waiting for a response.
    next_index: u64,
    /// The index that `next_index` is reset to after a timeout.
    resend_from_index: u64,
    /// The highest index known to be durable on the follower (Raft's `matchIndex`).
    match_index: u64,
    /// The number of append messages sent to this follower and not yet acknowledged.
    appends_in_flight: u64,
    /// Whether any entries were sent since the last heartbeat.
    has_sent_since_heartbeat: bool,
    /// The commit index that was last sent.
    sent_commit_index: u64,
    /// Whether the follower counts towards the quorum. A new server counts only once it has caught up.
    counts_towards_quorum: bool,
}

impl FollowerProgress {
    fn new(next_index: u64, counts_towards_quorum: bool) -> Self {
        Self { next_index, resend_from_index: next_index, counts_towards_quorum, ..Self::default() }
    }
}

#[derive(Clone, Debug, Serialize)]
struct LeaderState {
    incarnation: u32,
    followers: SortedMap<ActorId, FollowerProgress>,
    /// The ID of each client's latest request in the log, for deduplication.
    latest_request_by_client: SortedMap<ActorId, u64>,
}

#[derive(Clone, Debug, Serialize)]
pub struct Server {
    journal: GroupCommitJournal,
    log: Log,
    shop_state: ShopState,
    /// The index of the last applied entry.
    applied_index: u64,
    commit_index: u64,
    /// The length of the log when the server started.
    recovered_log_length: u64,
    pending_reads: Vec<PendingRead>,
    leader_state: Option<LeaderState>,
    utilisation_meter: UtilisationMeter,
}

impl Server {
    /// Recovers the server's state from its disk.
    pub fn start(disk: &DurableState, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        context.assert_or_abort(!recovery.corrupt, || "a record in its log is corrupt".to_owned());
        let (me, recovered_log_length) = (context.me(), disk.log.last_index());
        let is_leader = me == Settings::ORDER_ENTRY_NODE;
        let leader_state = is_leader.then(|| {
            let first = ServerSet::first_n_nodes(context.settings().nodes);
            let members = disk.log.joined.iter().fold(first, ServerSet::with_server);
            let peers = members.iter().filter(|id| *id != me);
            let progress = |id| (id, FollowerProgress::new(recovered_log_length + 1, first.contains(id)));
            let (incarnation, followers) = (recovery.starts + 1, peers.map(progress).collect());
            LeaderState { incarnation, followers, latest_request_by_client: SortedMap::new() }
        });
        let part = if is_leader { NodeRole::Leader } else { NodeRole::Follower };
        context.report_fact(Fact::Serves { part });
        if is_leader {
            if recovered_log_length > 0 {
                context.report_fact(Fact::Recovered { entries: recovered_log_length });
            }
            context.set_timer(Timer::Heartbeat, Span::ZERO);
        }
        Self {
            journal: GroupCommitJournal::new(recovered_log_length),
            log: disk.log.clone(),
            shop_state: disk.books.clone(),
            applied_index: disk.carried_out,
            commit_index: disk.carried_out,
            recovered_log_length,
            pending_reads: Vec::new(),
            leader_state,
            utilisation_meter: UtilisationMeter::start(context),
        }
    }

    pub fn utilisation_meter(&self) -> &UtilisationMeter {
        &self.utilisation_meter
    }

    pub fn shop_state(&self) -> &ShopState {
        &self.shop_state
    }

    pub fn is_leader(&self) -> bool {
        self.leader_state.is_some()
    }

    /// How many log entries the server has applied to the shop's state.
    pub fn applied_index(&self) -> u64 {
        self.applied_index
    }

    /// Returns the length of the log and the commit index that this server knows.
    pub fn log_length_and_commit_index(&self) -> (u64, u64) {
        (self.log.last_index(), self.commit_index)
    }

    /// The cluster's members according to this server's log: the first `nodes` servers, and those added later.
    pub(super) fn cluster_members(&self, nodes: u16) -> ServerSet {
        self.log.joined.iter().fold(ServerSet::first_n_nodes(nodes), ServerSet::with_server)
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::Batch) => self.flush_pending_log_work(context),
            Event::Timer(Timer::Heartbeat) => self.on_heartbeat(context),
            Event::Timer(Timer::Retransmit(peer)) => self.on_append_timeout(ActorId::node(peer), context),
            Event::Timer(Timer::Metrics) => self.utilisation_meter.on_second_elapsed(context),
            Event::Synced(sync) => {
                self.journal.on_synced(sync, context);
                self.advance_commit_index(context);
            }
            Event::LabCommand { words, .. }
                if let Some(Ok(server)) = words.first().map(|word| word.parse()) =>
            {
                self.add_server(server, context)
            }
            _ => {}
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Buy { .. } | Message::Lookup { .. } if self.is_over_thread_limit(context) => {}
            Message::Buy { number, order } => self.on_order(from, number, order, context),
            Message::Lookup { number: request_id, whom: customer, seen: min_applied_index } => {
                self.on_read(PendingRead { client: from, request_id, customer, min_applied_index }, context);
            }
            Message::Append { life, after, before, entries, committed } => {
                self.utilisation_meter.spend_cpu_on_peer_messages(2, context);
                let (upto, fits) = self.on_append(life, after, before, &entries, context);
                context.rule("append", || match fits {
                    true => format!(
                        "matches the leader's log up to index {upto}, and acknowledges once that is durable"
                    ),
                    false => format!(
                        "rejects the entries after index {after}, and asks for those after index {upto}"
                    ),
                });
                if fits {
                    self.commit_index = self.commit_index.max(committed.min(upto));
                }
                self.journal.send_when_durable(from, Message::Ack { life, upto, fits }, context);
                self.schedule_log_work_flush(context);
            }
            Message::Ack { life, upto, fits } => self.on_ack(from, life, upto, fits, context),
            _ => {}
        }
    }

    /// Returns true if the server exceeds its thread limit. This models the Kinesis outage of November 2020, in which each server
    /// ran one thread per peer and hit the operating system's limit.
    fn is_over_thread_limit(&self, context: &mut Context<'_>) -> bool {
        let settings = context.settings();
        let (needed, most) = (self.cluster_members(settings.nodes).count(), settings.max_threads);
        let lacks = settings.potholes.thread_per_peer && needed > most;
        if lacks {
            context.rule("accept", || {
                format!("drops the request, because it needs {needed} threads and is limited to {most}")
            });
            context.report_fact(Fact::ThreadLimit { needed, most });
        }
        lacks
    }

    // --- client requests ---

    fn on_order(&mut self, client: ActorId, number: u64, order: Order, context: &mut Context<'_>) {
        let Some(leader) = &mut self.leader_state else {
            return context
                .rule("accept", || "ignores the order because only the leader accepts orders".to_owned());
        };
        let recorded = self.shop_state.latest_recorded_request_id(client);
        if recorded >= number {
            context.rule("accept", || {
                format!("recognises order {number} from {client} as a duplicate of a completed order")
            });
            if recorded == number {
                self.reply_to_client(client, number, ClientResponse::OrderCompleted, context);
            }
        } else if leader.latest_request_by_client.get(&client).is_some_and(|taken| *taken >= number) {
            context.rule("accept", || {
                format!("ignores the retry of order {number} from {client}, which is still being replicated")
            });
        } else {
            leader.latest_request_by_client.insert(client, number);
            context.rule("accept", || {
                format!("appends {client}'s order to its log at index {}", self.log.last_index() + 1)
            });
            self.append_to_log(EntryPayload::Order(OrderId { client, number }, order), context);
        }
    }

    fn append_to_log(&mut self, payload: EntryPayload, context: &mut Context<'_>) {
        let Some(leader) = &self.leader_state else { return };
        let entry = LogEntry { life: leader.incarnation, what: payload };
        self.log.push(entry);
        self.journal.write(DiskWrite::Add(entry), self.log.last_index(), context);
        self.schedule_log_work_flush(context);
    }

    fn add_server(&mut self, server: ActorId, context: &mut Context<'_>) {
        let Some(leader) = &mut self.leader_state else { return };
        if server == context.me() || leader.followers.contains_key(&server) {
            context.refuse_command(&format!("{server} is already in the cluster"));
            return context
                .rule("join", || format!("does not add {server}, which is already in the cluster"));
        }
        leader.followers.insert(server, FollowerProgress::new(1, false));
        context.rule("join", || {
            format!(
                "starts replicating to {server}, which will not count towards the quorum until it catches up"
            )
        });
        context.report_fact(Fact::Joins { who: server });
        context.settle_goals(|earlier: &CatchUp| {
            (earlier.0 == server)
                .then(|| GoalOutcome::Failed("the leader lost the change in a crash".to_owned()))
        });
        context.await_goal(CatchUp(server), format!("{server} has not caught up with the leader"));
        self.append_to_log(EntryPayload::Joins(server), context);
    }

    /// Serves or delays a read, which may be stale but never older than what its client has seen. A restarted leader first
    /// applies its whole recovered log, because it may have acknowledged any of those entries.
    fn on_read(&mut self, read: PendingRead, context: &mut Context<'_>) {
        if !self.is_leader() && context.settings().reads == ReadPolicy::Leader {
            return context
                .rule("read", || "ignores the read because only the leader serves reads".to_owned());
        }
        let recovered = if self.is_leader() { self.recovered_log_length } else { 0 };
        let (min_index, applied) = (read.min_applied_index.max(recovered), self.applied_index);
        let read = PendingRead { min_applied_index: min_index, ..read };
        self.pending_reads.retain(|other| other.client != read.client);
        context.rule("read", || {
            let verb = if applied >= min_index { "serves" } else { "delays" };
            format!("{verb} {}'s read, because it has applied its log up to index {applied} and the read needs index {min_index}", read.client)
        });
        if applied >= min_index {
            return self.serve_read(read, context);
        }
        context.report_fact(Fact::ReadDelayed { client: read.client });
        self.pending_reads.push(read);
    }

    fn serve_read(&mut self, read: PendingRead, context: &mut Context<'_>) {
        self.utilisation_meter.spend_cpu_on_client_work(context.settings().read_time, context);
        self.utilisation_meter.record_read();
        let found = self.shop_state.latest_order(read.customer).copied();
        self.reply_to_client(read.client, read.request_id, ClientResponse::Found(found), context);
    }

    fn reply_to_client(&self, to: ActorId, number: u64, answer: ClientResponse, context: &mut Context<'_>) {
        let servers = self.cluster_members(context.settings().nodes);
        context.send(to, Message::Reply { number, answer, at: self.applied_index, servers });
    }

    // --- replication ---

    /// Schedules a call to `flush_pending_log_work` with a zero-delay timer, unless one is already scheduled. Messages that have
    /// already arrived are handled first, so their work joins the same batch.
    fn schedule_log_work_flush(&self, context: &mut Context<'_>) {
        if !context.is_timer_set(Timer::Batch) {
            context.set_timer(Timer::Batch, Span::ZERO);
        }
    }

    fn flush_pending_log_work(&mut self, context: &mut Context<'_>) {
        self.journal.start_sync_if_idle(context);
        let followers = self.leader_state.iter().flat_map(|leader| leader.followers.keys().copied());
        for peer in followers.collect::<Vec<_>>() {
            self.replicate_to(peer, context);
        }
        self.apply_committed(context);
    }

    /// Sends a follower its unsent entries, as far as the pipeline window allows.
    fn replicate_to(&mut self, server: ActorId, context: &mut Context<'_>) {
        let (batch, window, resend) = context.settings().batch_window_timeout();
        let Some(leader) = &mut self.leader_state else { return };
        let (life, committed) = (leader.incarnation, self.commit_index);
        let Some(peer) = leader.followers.get_mut(&server) else { return };
        while peer.appends_in_flight < window && peer.next_index <= self.log.last_index() {
            let after = peer.next_index - 1;
            let entries: Arc<[LogEntry]> = self.log.entries_after(after, batch).copied().collect();
            peer.next_index += entries.len() as u64;
            peer.appends_in_flight += 1;
            context.rule("replicate", || {
                let (batch, first) = (pluralize(entries.len() as u64, "entry"), after + 1);
                let open = peer.appends_in_flight;
                let unsent = self.log.last_index() + 1 - peer.next_index;
                let backlog = match open == window && unsent > 0 {
                    true => format!(", so {} must wait for an acknowledgement", pluralize(unsent, "entry")),
                    false => String::new(),
                };
                format!("sends {server} a batch of {batch} from index {first} ({open} of {window} messages in flight){backlog}")
            });
            context.concerns(&server);
            (peer.has_sent_since_heartbeat, peer.sent_commit_index) = (true, committed);
            self.utilisation_meter.spend_cpu_on_peer_messages(1, context);
            let before = self.log.leader_incarnation_at(after);
            context.send(server, Message::Append { life, after, before, entries, committed });
            context.set_timer(Timer::Retransmit(server.number()), resend);
        }
    }

    /// Sends a heartbeat (an empty append) to each follower that was sent no entries since the last heartbeat, or has not been
    /// sent the current commit index. Followers with appends in flight are skipped.
    fn on_heartbeat(&mut self, context: &mut Context<'_>) {
        let Some(leader) = &mut self.leader_state else { return };
        let (life, committed) = (leader.incarnation, self.commit_index);
        for (server, peer) in leader.followers.iter_mut() {
            let was_sent = std::mem::take(&mut peer.has_sent_since_heartbeat);
            if !(was_sent && peer.sent_commit_index == committed) && peer.appends_in_flight == 0 {
                let after = peer.next_index - 1;
                let before = self.log.leader_incarnation_at(after);
                (peer.appends_in_flight, peer.sent_commit_index) = (1, committed);
                self.utilisation_meter.spend_cpu_on_peer_messages(1, context);
                context.send(*server, Message::Append { life, after, before, entries: [].into(), committed });
                context.set_timer(Timer::Retransmit(server.number()), context.settings().retransmit_timeout);
            }
        }
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat_interval);
    }

    /// Resends from the follower's last confirmed index after a timeout.
    fn on_append_timeout(&mut self, server: ActorId, context: &mut Context<'_>) {
        let Some(leader) = &mut self.leader_state else { return };
        let Some(peer) = leader.followers.get_mut(&server) else { return };
        context.rule("replicate", || {
            format!("times out waiting for {server} and goes back to index {}", peer.resend_from_index)
        });
        (peer.next_index, peer.appends_in_flight) = (peer.resend_from_index, 0);
        self.replicate_to(server, context);
    }

    /// Handles a follower's response to an append that this leader sent in its incarnation `incarnation`. If `accepted`, the
    /// follower's durable log matches the leader's up to `index`. Otherwise the leader must resend the entries after `index`.
    fn on_ack(
        &mut self,
        server: ActorId,
        incarnation: u32,
        index: u64,
        accepted: bool,
        context: &mut Context<'_>,
    ) {
        let committed = self.commit_index;
        let leader = self.leader_state.as_mut().filter(|leader| leader.incarnation == incarnation);
        let Some(peer) = leader.and_then(|leader| leader.followers.get_mut(&server)) else { return };
        self.utilisation_meter.spend_cpu_on_peer_messages(1, context);
        peer.appends_in_flight = peer.appends_in_flight.saturating_sub(1);
        if accepted {
            peer.match_index = peer.match_index.max(index);
            peer.resend_from_index = peer.resend_from_index.max(peer.match_index + 1);
            peer.next_index = peer.next_index.max(peer.resend_from_index);
            context.settle_goals(|goal: &CatchUp| {
                (goal.0 == server && peer.match_index >= committed).then_some(GoalOutcome::Reached)
            });
            if !peer.counts_towards_quorum && peer.match_index >= committed {
                peer.counts_towards_quorum = true;
                context.rule("join", || format!("counts {server} towards the quorum, because its log ({}) has reached the commit index ({committed})", peer.match_index));
                context.report_fact(Fact::CaughtUp { who: server });
            }
        } else {
            peer.resend_from_index = index.max(peer.match_index) + 1;
            peer.next_index = peer.resend_from_index;
        }
        if peer.appends_in_flight == 0 {
            context.cancel_timer(Timer::Retransmit(server.number()));
        }
        self.advance_commit_index(context);
        self.schedule_log_work_flush(context);
    }

    /// Advances the commit index to the highest entry that is durable on a majority that includes the leader.
    fn advance_commit_index(&mut self, context: &mut Context<'_>) {
        let Some(leader) = &self.leader_state else { return };
        let voters = leader.followers.values().filter(|peer| peer.counts_towards_quorum);
        let mut match_indices: Vec<u64> = voters.map(|peer| peer.match_index).collect();
        match_indices.sort_unstable_by(|one, other| other.cmp(one));
        let others = match_indices.len().div_ceil(2);
        let copied = others.checked_sub(1).map_or(u64::MAX, |last| match_indices[last]);
        let committed = self.journal.durable_log_length().min(copied);
        if committed > self.commit_index {
            context.rule("commit", || {
                let local = format!("commits index {committed}, which is durable on its own disk");
                let followers = pluralize(match_indices.len() as u64, "follower");
                match (others, self.journal.durable_log_length()) {
                    (0, _) => local,
                    (_, durable) if durable > committed => format!(
                        "commits only index {committed}, because replication lags behind its own disk, which is durable up to index {durable}"
                    ),
                    _ => format!("{local} and on at least {others} of its {followers}"),
                }
            });
            self.commit_index = committed;
            self.schedule_log_work_flush(context);
        }
    }

    /// Appends the leader's entries after `prev_index`, deleting any local entries that conflict. On success, returns `(index,
    /// true)`, where the logs now match up to `index`. On rejection, returns `(index, false)`, and the leader must resend the
    /// entries after `index`.
    fn on_append(
        &mut self,
        incarnation: u32,
        prev_index: u64,
        prev_incarnation: u32,
        entries: &[LogEntry],
        context: &mut Context<'_>,
    ) -> (u64, bool) {
        if incarnation < self.log.leader_incarnation_at(self.log.last_index()) {
            context.rule("append", || {
                "rejects a stale message that the leader sent before it restarted".to_owned()
            });
            return (self.commit_index, false);
        }
        if prev_index > self.log.last_index() {
            return (self.log.last_index(), false);
        }
        let other = self.log.leader_incarnation_at(prev_index);
        if other != prev_incarnation {
            // All entries from that incarnation may conflict, so the leader should resend from before them.
            let mut earlier = (self.commit_index..prev_index).rev();
            let first = earlier.find(|number| self.log.leader_incarnation_at(*number) != other);
            return (first.unwrap_or(self.commit_index), false);
        }
        for (number, entry) in (prev_index + 1..).zip(entries) {
            if let Some(existing) = self.log.get(number) {
                if existing.life == entry.life {
                    continue;
                }
                let reason = || "the leader has lost committed entries".to_owned();
                if !context.assert_or_abort(number > self.applied_index, reason) {
                    return (prev_index, false);
                }
                context.report_fact(Fact::Truncated { upto: number - 1 });
                self.log.truncate(number - 1);
                self.journal.write(DiskWrite::Cut(number - 1), number - 1, context);
            }
            self.log.push(*entry);
            self.journal.write(DiskWrite::Add(*entry), number, context);
        }
        (prev_index + entries.len() as u64, true)
    }

    /// Applies a batch of committed entries, then serves the reads that were waiting for them. Each new order uses simulated CPU
    /// time, but entries that were recovered from disk after a restart use none.
    fn apply_committed(&mut self, context: &mut Context<'_>) {
        let twice = context.settings().runs_old_code_version(Architecture::Monolith, context.me());
        let mut left = MAX_ENTRIES_APPLIED_PER_BATCH;
        while self.applied_index < self.commit_index && left > 0 {
            self.applied_index += 1;
            let Some(entry) = self.log.get(self.applied_index).copied() else { break };
            let is_new = self.applied_index > self.recovered_log_length;
            left -= u64::from(is_new);
            if let EntryPayload::Order(id, order) = entry.what {
                if is_new {
                    let cpu_time = context.settings().order_processing_time();
                    self.utilisation_meter.spend_cpu_on_client_work(cpu_time, context);
                    self.utilisation_meter.record_order();
                }
                self.shop_state.apply_all_order_steps(id, &order, twice);
                context.rule("apply", || {
                    let charge = self.shop_state.progress_of(id.client, OrderStep::ChargeClient);
                    let coins = charge.map_or(0, |mark| mark.coins);
                    let version = if twice { " with the old code" } else { "" };
                    format!(
                        "applies entry {}{version}, and charges {} {coins} coins for {} × {}",
                        self.applied_index, id.client, order.pieces, order.good
                    )
                });
                context.concerns(&id);
                if let Some((coins, owed)) = self.shop_state.charged_vs_owed_if_different(id, &order) {
                    context.report_fact(Fact::Overcharges { client: id.client, coins, owed });
                }
                if is_new && self.is_leader() {
                    self.reply_to_client(id.client, id.number, ClientResponse::OrderCompleted, context);
                }
            }
            if self.applied_index.is_multiple_of(ENTRIES_PER_CHECKSUM) {
                context.report_fact(Fact::Checksum {
                    upto: self.applied_index,
                    sum: self.shop_state.checksum(),
                });
            }
            if self.applied_index.is_multiple_of(ENTRIES_PER_CHECKPOINT) {
                let write = DiskWrite::CarriedOut { upto: self.applied_index, twice };
                self.journal.write(write, self.log.last_index(), context);
            }
        }
        let ready = self.pending_reads.extract_if(.., |read| read.min_applied_index <= self.applied_index);
        for read in ready.collect::<Vec<_>>() {
            self.serve_read(read, context);
        }
        if self.applied_index < self.commit_index {
            self.schedule_log_work_flush(context);
        }
    }
}
