//! The coordinator's side of a put or get (§4.5, §4.6, §5).
//!
//! A request has one [`ReplicaRequest`] for each of the key's N replicas, called *owners* here. A put creates a version, sends it to all of
//! them, and is acknowledged once W have stored it. A get queries all of them, and merges and returns the first R responses. An
//! owner that does not respond is replaced by the next node in the preference list, which stores the version as a hint for that
//! owner. A sloppy quorum counts such a fallback's response and a strict quorum does not (`Node::counts_towards_quorum`).

use super::display::narrate;
use super::message::{KeyOperation, KeyRequest, StoreReason, format_read_values};
use super::node::DeferredAction;
use super::replica::StoreOptions;
use super::ring::key_ring_position;
use super::settings::{CoordinatorSelection, ReadRepair};
use super::version::{ConflictResolution, TOMBSTONE_TEXT};
use super::{ClientResponse, Context, DiskRecord, Dot, Fact, Key, Message, Node, Timer, Version, VersionSet};
use sim::prelude::*;
use smallvec::SmallVec;

pub use super::in_flight::{CoordinatedRequest, QuorumOperation, ReplicaRequest, RequestDeduplicationEntry};

/// The sub-requests of one client request, one for each replica of the key.
type ReplicaRequests = SmallVec<ReplicaRequest, 3>;
type SharedVersionSet = Arc<VersionSet>;

impl ReplicaRequest {
    fn record_response_from(&mut self, node: ActorId) {
        if self.owner == node {
            self.owner_responded = true;
        } else {
            self.fallback_responded = true;
        }
    }

    /// Returns true if the node that was asked may be missing a version in `merged`, the read's result. A node is known to be up
    /// to date only if its response had everything, or if it has acknowledged a read repair.
    fn is_stale(&self, merged: &VersionSet, context: &Context<'_>) -> bool {
        let lacks = |entry: &VersionSet| entry.would_change_by_merging(merged, context.settings().conflicts);
        !self.is_repair_acked && self.returned_versions.as_deref().is_none_or(lacks)
    }

    fn has_response(&self) -> bool {
        self.owner_responded || self.fallback_responded
    }
}

impl CoordinatedRequest {
    fn new(
        client: ActorId,
        ask: &KeyRequest,
        operation: QuorumOperation,
        replica_requests: ReplicaRequests,
    ) -> Self {
        let (request_id, key, label) = (ask.number, Arc::clone(&ask.key), ask.label().into());
        Self { client, request_id, key, label, operation, replica_requests, has_replied_to_client: false }
    }

    /// Returns true if the client has its response and every replica, or its fallback, has responded.
    fn is_complete(&self) -> bool {
        self.has_replied_to_client && self.replica_requests.iter().all(ReplicaRequest::has_response)
    }

    fn replica_request_mut(&mut self, node: ActorId) -> Option<&mut ReplicaRequest> {
        self.replica_requests.iter_mut().find(|leg| leg.owner == node || leg.node == node)
    }
}

impl Node {
    // --- routing ---

    /// Handles a client's request. A node that is not a replica of the key normally forwards it to the first replica that it does
    /// not suspect of having failed (§4.5). If it suspects them all, it coordinates the request itself instead of refusing the
    /// write.
    pub(super) fn on_request(
        &mut self,
        client: ActorId,
        request: KeyRequest,
        is_forwarded: bool,
        context: &mut Context<'_>,
    ) {
        let request_id = request.number;
        // A retry gets the cached response, if there is one yet, instead of starting a second quorum.
        if let Some(latest) = self.latest_requests.get(&client).filter(|it| it.request_id >= request_id) {
            if let Some(answer) = latest.response.as_ref().filter(|_| latest.request_id == request_id) {
                context.send(client, Message::Reply { number: request_id, answer: answer.clone() });
            }
            return;
        }
        let owners = self.replicas_of(&request.key, context);
        let needs_owner = context.settings().coordinator == CoordinatorSelection::Replica;
        if !is_forwarded && needs_owner && !owners.contains(&self.id) {
            if let Some(owner) = owners.iter().find(|owner| !self.suspected_peers.contains(owner)) {
                context.rule("route", narrate::forwards(*owner, &request, &owners));
                return context.send(*owner, Message::Forward { client, request });
            }
            context.rule("route", narrate::coordinates_itself(&request, &owners));
        }
        self.latest_requests.insert(client, RequestDeduplicationEntry { request_id, response: None });
        match request.ask {
            KeyOperation::Get => self.coordinate_get(client, &request, context),
            KeyOperation::Put { .. } => self.coordinate_put(client, &request, context),
        }
    }

    // --- put ---

    /// The paper's `put(key, context, object)`: creates a version, stores it locally and sends it to the
    /// other replicas (§4.5). `read` is the paper's context.
    fn coordinate_put(&mut self, client: ActorId, request: &KeyRequest, context: &mut Context<'_>) {
        let KeyOperation::Put { value, name, past: read } = &request.ask else { return };
        let (value, name) = (value.clone(), *name);
        let key = Arc::clone(&request.key);
        let potholes = context.settings().potholes;
        // Pothole: the coordinator assigns the ID, so a write retried elsewhere becomes a different write.
        let new_write_counter = (potholes.non_idempotent_retries || potholes.no_dots)
            .then(|| self.durable.issued.get(&key).copied().unwrap_or(0) + 1);
        let dot = new_write_counter.map_or(name, |count| Dot { who: self.id, count });
        // The new version supersedes exactly what its writer had read (§4.4). Every other version is
        // concurrent, and must survive as a sibling.
        let mut past = read.clone();
        // Pothole: with one counter per coordinator, the new version appears to supersede all earlier writes
        // through this node.
        if potholes.no_dots {
            past.fill_gaps_before(dot);
        }
        let text: Arc<str> = value.clone().unwrap_or_else(|| TOMBSTONE_TEXT.into());
        let stamp = context.wall_clock();
        let by = (client, request.number);
        context.report_fact(Fact::VersionCreated {
            key: Arc::clone(&key),
            text,
            dot,
            read: read.clone(),
            past: past.clone(),
            timestamp: (context.settings().conflicts == ConflictResolution::Cassandra).then_some(stamp),
        });
        context.rule("put", narrate::creates_version(client, request, dot, read, &past, new_write_counter));
        context.concerns(&(client, &key, dot));
        let entry = Arc::new(VersionSet::from(Version { dot, past, value, stamp, by }));
        let (id, legs) = (self.next_message_id(), self.plan_replica_requests(&key, context));
        let own_leg_owner = legs.iter().find(|leg| leg.node == self.id).map(|leg| leg.owner);
        if let Some(owner) = own_leg_owner {
            let options = StoreOptions { hint_owner: (owner != self.id).then_some(owner), new_write_counter };
            self.store_if_merge_changes(&key, &entry, options, context);
        } else if let Some(count) = new_write_counter {
            self.apply_and_persist(DiskRecord::Issued { key: Arc::clone(&key), count }, context);
        }
        self.start_fsync(context);
        // The version goes to all N replicas. W only says how many of them the client waits for (§4.5).
        let me = self.id;
        for leg in legs.iter().filter(|leg| leg.node != me) {
            self.store_on_replica(id, leg.node, leg.owner, &key, &entry, context);
        }
        let pending = CoordinatedRequest::new(client, request, QuorumOperation::Put { dot, entry }, legs);
        self.track_request(id, pending, context);
        // The coordinator's copy counts towards W like any other, so it too must be durable first.
        if own_leg_owner.is_some() {
            self.defer_until_synced(DeferredAction::AckLocalReplicaWrite(id), context);
        }
    }

    /// Asks `node` to store a put's version, as a hint if it is standing in for `owner`.
    fn store_on_replica(
        &mut self,
        id: u64,
        node: ActorId,
        owner: ActorId,
        key: &Key,
        entry: &Arc<VersionSet>,
        context: &mut Context<'_>,
    ) {
        // The hint tells a fallback where the version belongs. Without it, the version would stay on a node
        // that reads no longer ask once the replica is back (§4.6).
        let hint_owner = (node != owner).then_some(owner);
        if node == self.id {
            let options = StoreOptions { hint_owner, new_write_counter: None };
            self.store_if_merge_changes(key, entry, options, context);
            self.start_fsync(context);
            return self.defer_until_synced(DeferredAction::AckLocalReplicaWrite(id), context);
        }
        let (key, entry, why) = (Arc::clone(key), Arc::clone(entry), StoreReason::ClientWrite);
        self.send_after_sync(node, Message::Store { id, key, entry, hint: hint_owner, why }, context);
    }

    /// Handles a node's acknowledgement of a put, a read repair or a handoff.
    pub(super) fn on_store_ack(&mut self, from: ActorId, id: u64, context: &mut Context<'_>) {
        let pending = self.in_flight_requests.get_mut(&id);
        let Some(pending) = pending else { return self.on_handoff_ack(from, id, context) };
        let writes = matches!(pending.operation, QuorumOperation::Put { .. });
        let Some(leg) = pending.replica_request_mut(from) else { return };
        if writes {
            leg.record_response_from(from);
            self.check_write_quorum(id, context);
        } else {
            leg.is_repair_acked = true;
            self.check_read_quorum(id, context);
        }
    }

    fn check_write_quorum(&mut self, id: u64, context: &mut Context<'_>) {
        let Some(pending) = self.in_flight_requests.get(&id) else { return };
        let QuorumOperation::Put { dot, .. } = pending.operation else { return };
        let (counted, needed) =
            (Self::quorum_responders(pending, context), Self::quorum_size(pending, context));
        // W acknowledgements are enough, so a slow replica does not delay the write. If R + W > N, every read
        // quorum includes one of these nodes (§4.5), unless either quorum counts a fallback.
        if !pending.has_replied_to_client && counted.len() >= usize::from(needed) {
            let (client, key, text) = (pending.client, Arc::clone(&pending.key), Arc::clone(&pending.label));
            context.rule("quorum", narrate::write_quorum(pending, &counted, needed, context));
            context.concerns(&(client, &key, dot));
            context.report_fact(Fact::Acknowledged { client, key, text, by: counted });
            self.reply(id, ClientResponse::Stored { dot }, context);
        }
        // The put outlives its response, because a silent replica still needs a retry or a hint (§4.6).
        if self.in_flight_requests.get(&id).is_some_and(CoordinatedRequest::is_complete) {
            self.forget_request(id, context);
        }
    }

    fn reply(&mut self, id: u64, answer: ClientResponse, context: &mut Context<'_>) {
        let Some(pending) = self.in_flight_requests.get_mut(&id) else { return };
        pending.has_replied_to_client = true;
        let (client, number) = (pending.client, pending.request_id);
        if let Some(recent) = self.latest_requests.get_mut(&client).filter(|it| it.request_id == number) {
            recent.response = Some(answer.clone());
        }
        context.send(client, Message::Reply { number, answer });
    }

    // --- get ---

    /// The paper's `get(key)`: asks all N replicas for their versions, so that the fastest R can answer
    /// (§4.5).
    fn coordinate_get(&mut self, client: ActorId, request: &KeyRequest, context: &mut Context<'_>) {
        let (id, legs) = (self.next_message_id(), self.plan_replica_requests(&request.key, context));
        let asked: SmallVec<ActorId, 3> = legs.iter().map(|leg| leg.node).collect();
        let kind = QuorumOperation::Get { found: VersionSet::default(), repairing: false };
        self.track_request(id, CoordinatedRequest::new(client, request, kind, legs), context);
        asked.into_iter().for_each(|node| self.fetch_from_replica(id, node, &request.key, context));
    }

    fn fetch_from_replica(&mut self, id: u64, node: ActorId, key: &Key, context: &mut Context<'_>) {
        if node == self.id {
            let entry = Arc::new(self.durable.versions_including_hints(key, context.settings().conflicts));
            self.defer_until_synced(DeferredAction::DeliverLocalReplicaRead(id, entry), context);
        } else {
            context.send(node, Message::Fetch { id, key: Arc::clone(key) });
        }
    }

    pub(super) fn on_fetch_reply(
        &mut self,
        from: ActorId,
        id: u64,
        entry: SharedVersionSet,
        context: &mut Context<'_>,
    ) {
        let Some(pending) = self.in_flight_requests.get_mut(&id) else { return };
        let QuorumOperation::Get { found, repairing } = &mut pending.operation else { return };
        // A response that arrives during read repair is left out of the result, because the repaired replicas would lack it.
        if !*repairing {
            found.merge(&entry, context.settings().conflicts);
        }
        let leg = pending.replica_request_mut(from);
        if let Some(leg) = leg.filter(|leg| leg.returned_versions.is_none() || leg.owner == from) {
            leg.node = from;
            leg.record_response_from(from);
            leg.returned_versions = Some(entry);
        }
        self.check_read_quorum(id, context);
    }

    /// Responds to a get once R nodes have responded. With blocking read repair, it also waits until W nodes have the result.
    fn check_read_quorum(&mut self, id: u64, context: &mut Context<'_>) {
        let Some(pending) = self.in_flight_requests.get_mut(&id) else { return };
        let needed = usize::from(Self::quorum_size(pending, context));
        let counted = Self::quorum_responders(pending, context);
        let QuorumOperation::Get { repairing, .. } = &mut pending.operation else { return };
        // Any one replica may have missed a write, so the result merges R responses (§4.5).
        if !pending.has_replied_to_client && counted.len() >= needed {
            // Blocking read repair is not in the paper. Without it, one read can return a partly replicated
            // write that the next read misses.
            if context.settings().read_repair == ReadRepair::Before {
                *repairing = true;
                let (have, wanted) = Self::repaired_vs_required_replica_counts(pending, context);
                if have < usize::from(wanted) {
                    return self.send_read_repairs(id, context);
                }
            }
            context.rule("quorum", narrate::read_quorum(pending, &counted, needed, context));
            context.concerns(&(pending.client, &pending.key));
            self.reply_to_get(id, counted, context);
        }
        if self.in_flight_requests.get(&id).is_some_and(CoordinatedRequest::is_complete) {
            self.finish_get_and_read_repair(id, context);
        }
    }

    fn reply_to_get(&mut self, id: u64, responders: SmallVec<ActorId, 3>, context: &mut Context<'_>) {
        let Some(pending) = self.in_flight_requests.get(&id) else { return };
        let QuorumOperation::Get { found, .. } = &pending.operation else { return };
        // Only the application knows how to reconcile siblings. The clock covers them all, so a put that uses
        // it as its context supersedes them all (§4.4).
        let values: Arc<[Arc<str>]> = found.visible_values(context.settings().conflicts).into();
        let answer = ClientResponse::Found { values: Arc::clone(&values), clock: found.combined_clock() };
        let (key, text) = (Arc::clone(&pending.key), format_read_values(&values).into());
        context.report_fact(Fact::Read { client: pending.client, key, text, by: responders });
        self.reply(id, answer, context);
    }

    /// Finishes a read after the client has its response: merges all the replicas' responses, sends read repairs to the stale
    /// replicas (§5), and forgets the request.
    fn finish_get_and_read_repair(&mut self, id: u64, context: &mut Context<'_>) {
        let Some(pending) = self.in_flight_requests.get_mut(&id) else { return };
        let QuorumOperation::Get { found, .. } = &mut pending.operation else { return };
        for response in pending.replica_requests.iter().filter_map(|leg| leg.returned_versions.as_ref()) {
            found.merge(response, context.settings().conflicts);
        }
        self.send_read_repairs(id, context);
        self.forget_request(id, context);
    }

    /// Returns the progress of a blocking read repair as `(up to date, required)`. The first is how many nodes in the quorum have
    /// the read's merged result. The client gets its response once that reaches the second, which is W capped at the number of
    /// replicas.
    fn repaired_vs_required_replica_counts(get: &CoordinatedRequest, context: &Context<'_>) -> (usize, u16) {
        let QuorumOperation::Get { found, .. } = &get.operation else { return (0, 0) };
        let counted = get.replica_requests.iter().filter(|leg| Self::counts_towards_quorum(leg, context));
        let legs = u16::try_from(get.replica_requests.len()).unwrap_or(u16::MAX);
        (counted.filter(|leg| !leg.is_stale(found, context)).count(), context.settings().w.min(legs))
    }

    /// Read repair: sends the merged result to the owners whose responses lacked part of it.
    fn send_read_repairs(&mut self, id: u64, context: &mut Context<'_>) {
        let Some(pending) = self.in_flight_requests.get_mut(&id) else { return };
        let QuorumOperation::Get { found, .. } = &pending.operation else { return };
        if context.settings().read_repair == ReadRepair::Off {
            let mut legs = pending.replica_requests.iter();
            if let Some(leg) = legs.find(|leg| leg.owner_responded && leg.is_stale(found, context)) {
                context.rule("read-repair", narrate::skips_read_repair(leg.owner, &pending.key));
                context.concerns(&(leg.owner, &pending.key));
            }
            return;
        }
        let (key, entry) = (Arc::clone(&pending.key), Arc::new(found.clone()));
        let mut behind: SmallVec<ActorId, 3> = SmallVec::new();
        for leg in &mut pending.replica_requests {
            if leg.owner_responded && !leg.is_repair_sent && leg.is_stale(&entry, context) {
                leg.is_repair_sent = true;
                behind.push(leg.owner);
            }
        }
        for node in behind {
            context.report_fact(Fact::Repaired { key: Arc::clone(&key), node });
            context.rule("read-repair", narrate::repairs(node, &entry));
            if node == self.id {
                self.store_on_replica(id, node, node, &key, &entry, context);
            } else {
                let (key, entry, why) = (Arc::clone(&key), Arc::clone(&entry), StoreReason::ReadRepair);
                context.send(node, Message::Store { id, key, entry, hint: None, why });
            }
        }
    }

    // --- timeouts ---

    /// Handles the replica timeout: suspects the nodes that have not responded, and tries the next nodes in the preference list.
    pub(super) fn on_replica_timeout(&mut self, id: u64, context: &mut Context<'_>) {
        let Some(pending) = self.in_flight_requests.get(&id).cloned() else { return };
        // A crash and a partition look the same from here, and need the same remedy: use another node
        // (§4.8.3).
        let silent = pending.replica_requests.iter().filter(|leg| !leg.has_response());
        silent.for_each(|leg| self.mark_suspected(leg.node, context));
        let writes = matches!(pending.operation, QuorumOperation::Put { .. });
        if pending.has_replied_to_client && !writes {
            return self.finish_get_and_read_repair(id, context);
        }
        context.set_timer(Timer::ReplicaTimeout(id), context.settings().replica_timeout);
        let counts_fallbacks = context.settings().counts_fallbacks_in_quorum();
        let (mut legs, mut asked) = (pending.replica_requests, SmallVec::<(ActorId, ActorId), 4>::new());
        for index in 0..legs.len() {
            if Self::counts_towards_quorum(&legs[index], context) {
                continue;
            }
            // A write leaves a hint even if it does not count towards the quorum. A read has no use for such a response.
            if !legs[index].fallback_responded
                && (writes || counts_fallbacks)
                && let Some(fallback) = self.pick_fallback_node(&pending.key, &legs, context)
            {
                legs[index].node = fallback;
                asked.push((legs[index].owner, fallback));
            }
            if legs[index].node == legs[index].owner || !counts_fallbacks {
                asked.push((legs[index].owner, legs[index].owner));
            }
        }
        if let Some(pending) = self.in_flight_requests.get_mut(&id) {
            // Resend unacknowledged read repairs.
            legs.iter_mut().for_each(|leg| leg.is_repair_sent = false);
            pending.replica_requests = legs;
        }
        for (owner, node) in asked {
            context.rule("fallback", narrate::retries_replica(node, owner));
            if let QuorumOperation::Put { entry, .. } = &pending.operation {
                self.store_on_replica(id, node, owner, &pending.key, entry, context);
            } else {
                self.fetch_from_replica(id, node, &pending.key, context);
            }
        }
        if matches!(pending.operation, QuorumOperation::Get { repairing: true, .. }) {
            self.send_read_repairs(id, context);
        }
    }

    /// Handles the quorum timeout by failing the request. A write may still have reached some nodes, and is not rolled back.
    pub(super) fn on_quorum_timeout(&mut self, id: u64, context: &mut Context<'_>) {
        let Some(pending) = self.in_flight_requests.get(&id) else { return };
        if !pending.has_replied_to_client {
            // R nodes may have responded while their merged result is not yet on W nodes.
            let (had, needed) = match pending.operation {
                QuorumOperation::Get { repairing: true, .. } => {
                    Self::repaired_vs_required_replica_counts(pending, context)
                }
                _ => (Self::quorum_responders(pending, context).len(), Self::quorum_size(pending, context)),
            };
            let had = u16::try_from(had).unwrap_or(u16::MAX);
            let (client, text) = (pending.client, Arc::clone(&pending.label));
            context.report_fact(Fact::Unavailable { client, text, had, needed });
            context.rule("quorum", narrate::no_quorum(had, needed));
            self.reply(id, ClientResponse::Unavailable { had, needed }, context);
            // Execute a retry afresh. A write keeps its identity, because the client assigned its ID.
            self.latest_requests.remove(&client);
        } else if matches!(pending.operation, QuorumOperation::Put { .. }) {
            context.rule("fallback", narrate::gives_up(pending));
        }
        self.forget_request(id, context);
    }

    // --- replicas and quorums ---

    /// Creates one `ReplicaRequest` for each replica of `key`. A fallback is a later node in the preference list that stands in
    /// for a replica. If fallbacks count towards the quorum, the request for a replica that is suspected of having failed goes
    /// straight to one.
    fn plan_replica_requests(&self, key: &Key, context: &Context<'_>) -> ReplicaRequests {
        let counts_fallbacks = context.settings().counts_fallbacks_in_quorum();
        let mut legs = ReplicaRequests::new();
        for owner in self.replicas_of(key, context) {
            let skips = self.suspected_peers.contains(&owner) && counts_fallbacks;
            let fallback = if skips { self.pick_fallback_node(key, &legs, context) } else { None };
            legs.push(ReplicaRequest {
                owner,
                node: fallback.unwrap_or(owner),
                owner_responded: false,
                fallback_responded: false,
                returned_versions: None,
                is_repair_sent: false,
                is_repair_acked: false,
            });
        }
        legs
    }

    /// Picks the next fallback node for `key`: the first node after the key's replicas in the preference list that is neither
    /// suspected nor the target of one of `legs`.
    fn pick_fallback_node(
        &self,
        key: &Key,
        legs: &[ReplicaRequest],
        context: &Context<'_>,
    ) -> Option<ActorId> {
        let preference_list = self.ring.preference_list(key_ring_position(key));
        let mut candidates = preference_list.into_iter().skip(usize::from(context.settings().n));
        candidates.find(|it| !self.suspected_peers.contains(it) && legs.iter().all(|leg| leg.node != *it))
    }

    fn track_request(&mut self, id: u64, pending: CoordinatedRequest, context: &mut Context<'_>) {
        self.in_flight_requests.insert(id, pending);
        context.set_timer(Timer::ReplicaTimeout(id), context.settings().replica_timeout);
        context.set_timer(Timer::QuorumTimeout(id), context.settings().quorum_timeout);
    }

    fn forget_request(&mut self, id: u64, context: &mut Context<'_>) {
        self.in_flight_requests.remove(&id);
        context.cancel_timer(Timer::ReplicaTimeout(id));
        context.cancel_timer(Timer::QuorumTimeout(id));
    }

    /// Returns true if `request`, which went to one replica, has a response that counts towards the quorum: one from the replica
    /// itself or, if the settings allow it, from a fallback node.
    fn counts_towards_quorum(request: &ReplicaRequest, context: &Context<'_>) -> bool {
        // A sloppy quorum stays available while replicas are down (§4.6). The price is that a read and a
        // write can reach disjoint sets of nodes, even if R + W > N.
        request.owner_responded
            || (request.fallback_responded && context.settings().counts_fallbacks_in_quorum())
    }

    fn quorum_responders(pending: &CoordinatedRequest, context: &Context<'_>) -> SmallVec<ActorId, 3> {
        let counted = pending.replica_requests.iter().filter(|leg| Self::counts_towards_quorum(leg, context));
        counted.map(|leg| if leg.owner_responded { leg.owner } else { leg.node }).collect()
    }

    /// Returns the quorum size: R or W, capped at the key's number of owners.
    fn quorum_size(pending: &CoordinatedRequest, context: &Context<'_>) -> u16 {
        let writes = matches!(pending.operation, QuorumOperation::Put { .. });
        let wanted = if writes { context.settings().w } else { context.settings().r };
        wanted.min(u16::try_from(pending.replica_requests.len()).unwrap_or(u16::MAX)).max(1)
    }
}
