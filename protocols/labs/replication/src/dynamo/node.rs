//! A Dynamo node: its state, event dispatch, failure detection and membership.
//!
//! All nodes have the same role. Any node coordinates any request ([`super::coordinator`]), stores the keys that the ring assigns
//! to it (`replica`) and synchronises with the other replicas ([`super::repair`]).

use super::display::narrate;
use super::in_flight::{CoordinatedRequest, Handoff, RequestDeduplicationEntry};
use super::ring::key_ring_position;
use super::{Context, DiskRecord, Durable, Event, Fact, Key, MembershipView, Message, Ring, Settings, Timer};
use DeferredAction::{AckLocalReplicaWrite, DeliverLocalReplicaRead};
use sim::command::GoalOutcome;
use sim::prelude::*;

/// The goal of a `join` or `leave` command: the change spreads beyond the node that accepted it.
struct RingChange {
    node: ActorId,
    joins: bool,
    accepted_by: ActorId,
}

impl RingChange {
    /// The node that must learn of the change, or `None` if any will do. A node can leave without knowing it.
    fn must_reach(&self) -> Option<ActorId> {
        (self.joins && self.node != self.accepted_by).then_some(self.node)
    }
}

/// The interval at which a node checks whether a disabled background task has been enabled.
const TASK_ENABLED_CHECK_INTERVAL: Span = Span::millis(300);

/// A coordinator's action that is deferred until an fsync completes.
#[derive(Clone, Debug, Serialize)]
pub(super) enum DeferredAction {
    /// Counts the coordinator's own copy as a replica's acknowledgement of the write or read repair with this request ID.
    AckLocalReplicaWrite(u64),
    /// Passes the coordinator's own versions of the key to the read with this ID, as if a replica had responded with them.
    DeliverLocalReplicaRead(u64, Arc<super::version::VersionSet>),
}

#[derive(Clone, Debug, Serialize)]
pub struct Node {
    pub(super) id: ActorId,
    pub(super) durable: Durable,
    /// This node's view of the membership.
    pub(super) members: Arc<MembershipView>,
    /// The hash ring built from `members`.
    #[serde(skip)]
    pub(super) ring: Ring,
    /// The peers that this node suspects of having failed. Failure detection is purely local (§4.8.3).
    pub(super) suspected_peers: SortedSet<ActorId>,
    /// The requests that this node is coordinating, by ID.
    pub(super) in_flight_requests: SortedMap<u64, CoordinatedRequest>,
    /// Each client's latest request that this node coordinated, so that a duplicate is executed only once.
    pub(super) latest_requests: SortedMap<ActorId, RequestDeduplicationEntry>,
    /// The handoffs in progress, by `(hint owner, key)`. The hint owner is the replica for which this node holds a hint. It is
    /// `None` if this node is handing off its own data for a key of which it is no longer a replica.
    pub(super) active_handoffs: SortedMap<(Option<ActorId>, Key), Handoff>,
    /// Actions that are waiting for fsyncs, in order.
    pub(super) deferred_actions: VecDeque<(SyncId, DeferredAction)>,
    /// The ID of the most recently started fsync, or `None` once it has completed.
    pub(super) pending_fsync: Option<SyncId>,
    /// The last ID that this node assigned to an outgoing request. IDs are unique across restarts, so old responses cannot be
    /// mistaken for new ones.
    last_message_id: u64,
    gossip_round: u64,
    pub(super) anti_entropy_round: u64,
    /// The peer that has not yet responded to the latest gossip message.
    awaited_gossip_peer: Option<ActorId>,
}

impl Node {
    /// Recovers a node from its durable state.
    pub fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let mut node = Self::with_durable_state(context.me(), durable.clone());
        if durable.members.is_none() {
            node.members = Arc::new(MembershipView::initial(context.settings().nodes));
        }
        let turn = context.new_rng().random_below(16);
        node.last_message_id = recovery.first_request_number();
        (node.gossip_round, node.anti_entropy_round) = (turn, turn);
        node.ring = ring_from_members(&node.members, context.settings().vnodes);
        context.assert_or_abort(!recovery.corrupt, || "a record on its disk is corrupt".to_owned());
        if recovery.starts > 0 {
            let keys = node.durable.entries.len() as u64;
            context.report_fact(Fact::Recovered { keys, torn: recovery.torn });
        }
        node.report_own_membership(context);
        let &Settings { gossip_interval, handoff_interval, anti_entropy_interval, .. } = context.settings();
        let tasks = [
            (Timer::Gossip, gossip_interval),
            (Timer::Handoff, handoff_interval),
            (Timer::AntiEntropy, anti_entropy_interval),
        ];
        for (timer, interval) in tasks {
            // Stagger the timers so that the nodes do not all send at once.
            let first = Span(context.new_rng().random_below(interval.max(Span::micros(1)).0));
            context.set_timer(timer, first.max(Span::micros(1)));
        }
        node
    }

    /// Creates a node from its durable state, with empty volatile state. The hash ring is not built and no timers are set.
    pub(super) fn with_durable_state(id: ActorId, durable: Durable) -> Self {
        Self {
            id,
            members: durable.members.clone().unwrap_or_default(),
            durable,
            ring: Ring::default(),
            suspected_peers: SortedSet::new(),
            in_flight_requests: SortedMap::new(),
            latest_requests: SortedMap::new(),
            active_handoffs: SortedMap::new(),
            deferred_actions: VecDeque::new(),
            pending_fsync: None,
            last_message_id: 0,
            gossip_round: 0,
            anti_entropy_round: 0,
            awaited_gossip_peer: None,
        }
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        context.simulate_processing_time(context.settings().processing_time);
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::ReplicaTimeout(id)) => self.on_replica_timeout(id, context),
            Event::Timer(Timer::QuorumTimeout(id)) => self.on_quorum_timeout(id, context),
            Event::Timer(Timer::Gossip) => self.on_gossip_timer(context),
            Event::Timer(Timer::Handoff) => {
                let interval = context.settings().handoff_interval();
                context.set_timer(Timer::Handoff, interval.unwrap_or(TASK_ENABLED_CHECK_INTERVAL));
                self.purge_tombstones(context);
                if interval.is_some() {
                    self.start_handoffs(context);
                } else if context.settings().potholes.no_repair {
                    // Pothole: hints never reach their replicas.
                    self.explain_skipped_handoffs(context);
                }
            }
            Event::Timer(Timer::AntiEntropy) => {
                let interval = context.settings().anti_entropy_interval();
                context.set_timer(Timer::AntiEntropy, interval.unwrap_or(TASK_ENABLED_CHECK_INTERVAL));
                if interval.is_some() {
                    self.start_anti_entropy(context);
                } else if context.settings().potholes.no_repair {
                    // Pothole: a replica that missed a write is not repaired in the background.
                    context.rule("anti-entropy", narrate::skips_anti_entropy());
                }
            }
            Event::Timer(_) => {}
            Event::Synced(id) => self.on_synced(id, context),
            Event::DiskFailed { full } => sim::kit::abort_on_disk_failure(full, context),
            Event::LabCommand { verb, words: arguments } => {
                self.on_membership_command(&verb, &arguments, context)
            }
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        if matches!(
            message,
            Message::Ack { .. } | Message::FetchResponse { .. } | Message::Gossip { answers: true, .. }
        ) {
            self.mark_alive(from, context);
        }
        match message {
            Message::Request(request) => self.on_request(from, request, false, context),
            Message::Forward { client, request } => self.on_request(client, request, true, context),
            Message::Store { .. } => self.on_store_request(from, &message, context),
            Message::Ack { id } => self.on_store_ack(from, id, context),
            Message::Fetch { id, key } => self.on_fetch(from, id, key, context),
            Message::FetchResponse { id, entry, .. } => self.on_fetch_reply(from, id, entry, context),
            Message::Gossip { members, answers } => self.on_gossip(from, &members, answers, context),
            Message::Compare { branches } => self.on_merkle_hashes(from, &branches, context),
            Message::Exchange { .. } => self.on_anti_entropy_exchange(from, &message, context),
            Message::Reply { .. } => {}
        }
    }

    /// Returns a new message ID.
    pub(super) fn next_message_id(&mut self) -> u64 {
        self.last_message_id += 1;
        self.last_message_id
    }

    // --- storage ---

    pub fn durable(&self) -> &Durable {
        &self.durable
    }

    pub fn members(&self) -> &MembershipView {
        &self.members
    }

    /// Returns the peers that this node suspects of having failed.
    pub fn suspected_peers(&self) -> &SortedSet<ActorId> {
        &self.suspected_peers
    }

    /// Returns the number of requests that this node is currently coordinating.
    pub fn in_flight_count(&self) -> u64 {
        self.in_flight_requests.len() as u64
    }

    pub fn ring(&self) -> &Ring {
        &self.ring
    }

    /// Returns the owners of `key` on this node's ring: the first N nodes in the preference list.
    pub(super) fn replicas_of(&self, key: &str, context: &Context<'_>) -> Vec<ActorId> {
        self.ring.replicas_at(key_ring_position(key), context.settings().n)
    }

    pub(super) fn apply_and_persist(&mut self, write: DiskRecord, context: &mut Context<'_>) {
        self.durable.apply(&write);
        context.write(write);
    }

    /// Starts an fsync of everything written so far.
    pub(super) fn start_fsync(&mut self, context: &mut Context<'_>) {
        self.pending_fsync = Some(context.sync());
    }

    /// Returns the pending fsync, if any, that must complete before this node acknowledges a write or sends its stored data.
    /// Always `None` with the injected bug `ack_before_fsync`.
    fn fsync_to_await(&self, context: &Context<'_>) -> Option<SyncId> {
        // Pothole: nothing waits for the disk, so a crash can erase a copy that counted towards W.
        self.pending_fsync.filter(|_| !context.settings().potholes.ack_before_fsync)
    }

    /// Sends `message` once the pending fsync completes, because anything reported as stored must be durable.
    pub(super) fn send_after_sync(&self, to: ActorId, message: Message, context: &mut Context<'_>) {
        context.send_when_synced(self.fsync_to_await(context), to, message);
    }

    fn on_synced(&mut self, done: SyncId, context: &mut Context<'_>) {
        self.pending_fsync.take_if(|newest| *newest <= done);
        while let Some((_, action)) = self.deferred_actions.pop_front_if(|(sync, _)| *sync <= done) {
            self.run_deferred(action, context);
        }
    }

    /// Runs `action` once the pending fsync completes, or immediately if there is no fsync or `ack_before_fsync` is on.
    pub(super) fn defer_until_synced(&mut self, action: DeferredAction, context: &mut Context<'_>) {
        match self.fsync_to_await(context) {
            Some(sync) => self.deferred_actions.push_back((sync, action)),
            None => self.run_deferred(action, context),
        }
    }

    fn run_deferred(&mut self, action: DeferredAction, context: &mut Context<'_>) {
        match action {
            AckLocalReplicaWrite(id) => self.on_store_ack(self.id, id, context),
            DeliverLocalReplicaRead(id, entry) => self.on_fetch_reply(self.id, id, entry, context),
        }
    }

    // --- failure detection (§4.8.3) ---

    /// Stops suspecting `from`, whose response shows that it is up and reachable in both directions.
    pub(super) fn mark_alive(&mut self, from: ActorId, context: &mut Context<'_>) {
        self.awaited_gossip_peer.take_if(|peer| *peer == from);
        if self.suspected_peers.remove(&from) {
            context.report_fact(Fact::Trusted { node: from });
        }
    }

    /// Suspects `node` after it has failed to respond.
    pub(super) fn mark_suspected(&mut self, node: ActorId, context: &mut Context<'_>) {
        // The ring does not change. Most outages are brief, and do not justify moving keys (§4.8.1).
        if node != self.id && self.suspected_peers.insert(node) {
            context.report_fact(Fact::Suspected { node });
        }
    }

    /// Gossips with the next peer, round-robin. Suspected peers are included, which is how their recovery is detected.
    fn on_gossip_timer(&mut self, context: &mut Context<'_>) {
        context.set_timer(Timer::Gossip, context.settings().gossip_interval);
        if let Some(silent) = self.awaited_gossip_peer.take() {
            self.mark_suspected(silent, context);
        }
        let others: Vec<ActorId> = self.members.all_known_nodes().filter(|node| *node != self.id).collect();
        self.gossip_round += 1;
        if let Some(peer) = pick_round_robin(&others, self.gossip_round) {
            self.awaited_gossip_peer = Some(peer);
            self.send_gossip(peer, false, context);
        }
    }

    fn on_gossip(&mut self, from: ActorId, view: &MembershipView, is_reply: bool, context: &mut Context<'_>) {
        let mut members = MembershipView::clone(&self.members);
        let changed = members.merge(view);
        self.adopt_membership(members, &changed, context);
        context.settle_goals(|change: &RingChange| {
            let is_awaited =
                self.id != change.accepted_by && change.must_reach().is_none_or(|node| node == self.id);
            (is_awaited && self.members.contains(change.node) == change.joins).then_some(GoalOutcome::Reached)
        });
        if !is_reply {
            self.send_gossip(from, true, context);
        }
    }

    /// Sends the membership once it is durable (§4.8.1). Otherwise this node could forget a change that others already act on.
    fn send_gossip(&self, node: ActorId, is_reply: bool, context: &mut Context<'_>) {
        let message = Message::Gossip { members: Arc::clone(&self.members), answers: is_reply };
        self.send_after_sync(node, message, context);
    }

    // --- membership (§4.8.1) ---

    /// Handles an operator's `join` or `leave` command for the node named in `arguments`. A leave is rejected if, in this node's
    /// view of the membership, fewer nodes than the replication factor N would remain.
    fn on_membership_command(&mut self, verb: &str, arguments: &[Arc<str>], context: &mut Context<'_>) {
        let Some(node) = arguments.first().and_then(|word| word.parse::<ActorId>().ok()) else { return };
        let (joins, n) = (verb == "join", context.settings().n);
        if !joins && self.members.contains(node) && self.members.member_count() <= n {
            let reason =
                format!("{node} cannot leave, because the ring would have fewer than N = {n} members");
            return context.report_fact(Fact::Declined { reason: reason.into() });
        }
        let mut members = MembershipView::clone(&self.members);
        if members.try_change_membership(node, joins) {
            context.settle_goals(|earlier: &RingChange| {
                (earlier.node == node && earlier.joins != joins)
                    .then(|| GoalOutcome::Failed("a later command reversed it".to_owned()))
            });
            let change = RingChange { node, joins, accepted_by: self.id };
            let missing = match change.must_reach() {
                Some(node) => format!("{node} has not learned that it is in the ring"),
                None => format!("the change has not spread beyond {}", self.id),
            };
            context.await_goal(change, missing);
            self.adopt_membership(members, &[node], context);
        } else {
            let status = if joins { "is already a member" } else { "is not a member" };
            context.report_fact(Fact::RedundantCommandIgnored(format!("{node} {status}").into()));
        }
    }

    /// Adopts and persists a new membership, and rebuilds the ring. `changed` lists the nodes that joined or left.
    fn adopt_membership(&mut self, members: MembershipView, changed: &[ActorId], context: &mut Context<'_>) {
        if members == *self.members {
            return;
        }
        self.apply_and_persist(DiskRecord::Members(members.clone()), context);
        self.start_fsync(context);
        context.rule("gossip", narrate::rebuilds_ring(&members));
        self.members = Arc::new(members);
        self.ring = ring_from_members(&self.members, context.settings().vnodes);
        for &node in changed {
            let is_member = self.members.contains(node);
            context.report_fact(if is_member { Fact::Joined { node } } else { Fact::Left { node } });
        }
        if changed.contains(&self.id) {
            self.report_own_membership(context);
        }
    }

    fn report_own_membership(&self, context: &mut Context<'_>) {
        context.report_fact(if self.members.contains(self.id) { Fact::InRing } else { Fact::NotInRing });
    }
}

/// Builds the ring of `members`. If concurrent commands have removed every member, all known nodes stay in the ring.
pub(super) fn ring_from_members(members: &MembershipView, tokens_per_node: u16) -> Ring {
    let is_deserted = members.member_count() == 0;
    let nodes = members.all_known_nodes().filter(|node| is_deserted || members.contains(*node));
    Ring::new(nodes, tokens_per_node)
}

pub(super) fn pick_round_robin(nodes: &[ActorId], turn: u64) -> Option<ActorId> {
    let index = turn.checked_rem(nodes.len() as u64)?;
    nodes.get(usize::try_from(index).unwrap_or_default()).copied()
}
