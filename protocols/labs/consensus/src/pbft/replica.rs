//! A replica's state, roles and event dispatch. A replica signs its votes and sends them only once the state behind them is
//! durable.

use super::byzantine::explain_misbehaviour;
use super::message::ReplicaStatus;
use super::signature_schemes::SignatureScheme;
use super::signed_messages::ViewChange;
use super::{
    Context, Digest, DiskRecord, Durable, Event, Fact, Message, RejectionReason, Request, SequenceNumber,
    Timer, View, Vote, VotePhase, keys,
};
use crate::store::KeyValueStore;
use sim::command::GoalOutcome;
use sim::prelude::*;
use smallvec::SmallVec;

/// A replica's role, with the state that only that role needs.
#[derive(Clone, Debug, Serialize)]
pub enum Role {
    /// The replica assigns sequence numbers to requests.
    Primary(PrimaryState),
    /// The replica votes on the primary's pre-prepares.
    Backup,
    /// The replica has asked for a view change. It takes part in no view until the new view starts.
    Changing,
}

/// The state that only the primary keeps, in order to assign sequence numbers to requests.
#[derive(Clone, Debug, Serialize)]
pub struct PrimaryState {
    /// The next sequence number to assign.
    pub next: SequenceNumber,
    /// For each client, the timestamp of its latest request that has been assigned a sequence number in this view.
    pub proposed: SortedMap<ActorId, u64>,
}

/// The PREPARE and COMMIT votes received for one sequence number. In each phase, only a replica's vote from the highest view is
/// kept. A replica counts its own vote only once that vote is durable.
#[derive(Clone, Debug, Default, Serialize)]
pub struct SlotVotes {
    pub prepares: SortedMap<ActorId, Vote>,
    pub commits: SortedMap<ActorId, Vote>,
    /// The view and digest of the committed request, once known.
    pub committed: Option<(View, Digest)>,
}

/// A request that is waiting to be executed.
#[derive(Clone, Debug, Serialize)]
pub struct PendingRequest {
    /// The position in the queue. A request that replaces an older one from the same client inherits its position, because the
    /// client has been waiting since then.
    pub place: u64,
    pub request: Arc<Request>,
}

/// An fsync that is in progress.
#[derive(Clone, Debug, Serialize)]
struct PendingSync {
    id: SyncId,
    /// The replica's own votes that are waiting for this fsync. They count towards a quorum only once it completes.
    own_votes: SmallVec<Vote, 2>,
}

#[derive(Clone, Debug, Serialize)]
pub struct Replica {
    pub(super) id: ActorId,
    pub(super) durable_state: Durable,
    pub(super) role: Role,
    pub(super) votes_by_slot: SortedMap<SequenceNumber, SlotVotes>,
    pub(super) last_executed: SequenceNumber,
    /// The state that results from the executed requests.
    pub(super) store: KeyValueStore,
    /// CHECKPOINT messages for sequence numbers above the stable checkpoint.
    pub(super) checkpoint_votes: SortedMap<(SequenceNumber, ActorId), Vote>,
    /// Pre-prepares that arrived before the NEW-VIEW of their view.
    pub(super) early_pre_prepares: SortedMap<SequenceNumber, (Vote, Arc<Request>)>,
    /// Requests that have been received but not executed, at most one per client.
    pub(super) pending_requests: SortedMap<ActorId, PendingRequest>,
    /// The position in the queue of pending requests that the next new request will get. Positions record the order of arrival.
    pub(super) next_request_arrival_number: u64,
    /// Identifies the pending request that the view-change timer is waiting for, by its position in the queue of pending
    /// requests.
    pub(super) timed_request_arrival_number: Option<u64>,
    /// The latest VIEW-CHANGE from each replica.
    pub(super) view_change_by_sender: SortedMap<ActorId, Arc<ViewChange>>,
    /// The current view-change timeout. It starts at the configured value (the paper's T) and doubles after each view in which no
    /// request was executed.
    pub(super) view_change_timeout: Span,
    /// Whether a request has been executed since the replica last started a view change.
    pub(super) has_executed_since_view_change: bool,
    /// A round-robin counter that picks the replica to ask for a state transfer.
    pub(super) state_transfer_peer_cursor: u16,
    /// How far the replica had got when it last set the status timer. If the replica has got further when the timer fires, it
    /// does not ask for retransmissions.
    pub(super) progress_at_status_timer_start: Option<ReplicaStatus>,
    /// How many status messages the replica has sent since it last made progress.
    pub(super) status_count_since_progress: u32,
    /// Whether the replica has just restarted, and so does not know what it missed.
    pub(super) just_restarted: bool,
    /// Whether this node is left out of the replica group. That happens only with the deliberate bug `three_f`, which uses 3f of
    /// the 3f+1 nodes.
    is_outside_replica_group: bool,
    pending_syncs: VecDeque<PendingSync>,
    /// Whether anything has been written since the last fsync was requested.
    has_unsynced_writes: bool,
}

impl Replica {
    /// Starts a replica from its persistent state.
    pub fn start(disk: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let newest = disk.latest_snapshot();
        let mut replica = Self {
            id: context.me(),
            role: Role::Changing,
            votes_by_slot: SortedMap::new(),
            last_executed: newest.map_or(SequenceNumber(0), |snapshot| snapshot.number),
            store: newest.map(|snapshot| snapshot.store.clone()).unwrap_or_default(),
            checkpoint_votes: SortedMap::new(),
            early_pre_prepares: SortedMap::new(),
            pending_requests: SortedMap::new(),
            next_request_arrival_number: 0,
            timed_request_arrival_number: None,
            view_change_by_sender: SortedMap::new(),
            view_change_timeout: context.settings().view_change_timeout,
            has_executed_since_view_change: true,
            state_transfer_peer_cursor: 0,
            progress_at_status_timer_start: None,
            status_count_since_progress: 0,
            just_restarted: recovery.starts > 0,
            durable_state: disk.clone(),
            is_outside_replica_group: !context.settings().is_member(context.me()),
            pending_syncs: VecDeque::new(),
            has_unsynced_writes: false,
        };
        context.assert_or_abort(!recovery.corrupt, || "a record on its disk is corrupt".to_owned());
        if recovery.starts > 0 {
            context.report_fact(Fact::Recovered { number: replica.last_executed, torn: recovery.torn });
        }
        replica.restore_own_votes(context);
        replica.become_primary_or_backup(context);
        replica.arm_status_timer(context);
        replica
    }

    /// Recreates the votes that the replica cast before it crashed.
    fn restore_own_votes(&mut self, context: &mut Context<'_>) {
        let (view, changing) = (self.view(), self.durable_state.changing);
        for (number, order) in Arc::clone(&self.durable_state.accepted).iter() {
            if !changing && order.view == view && order.by != self.id {
                self.record_vote(self.sign_vote(VotePhase::Prepare, *number, order.digest, context));
            }
        }
        for (number, certificate) in Arc::clone(&self.durable_state.prepared).iter() {
            let order = &certificate.pre_prepare;
            if !changing && order.view == view {
                certificate.prepares.iter().for_each(|vote| self.record_vote(vote.clone()));
                self.record_vote(self.sign_vote(VotePhase::Commit, *number, order.digest, context));
            }
        }
        let unstable = self.durable_state.snapshots.range(self.stable_checkpoint().next()..);
        for (number, state) in unstable {
            let vote = self.sign_vote(VotePhase::Checkpoint, *number, state.digest, context);
            self.checkpoint_votes.insert((*number, self.id), vote);
        }
        if changing {
            self.view_change_by_sender.insert(self.id, Arc::new(self.build_view_change(context)));
        }
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        context.simulate_processing_time(context.settings().processing_time);
        // The user may have raised the timeout during the run.
        self.view_change_timeout = self.view_change_timeout.max(context.settings().view_change_timeout);
        self.is_outside_replica_group = !context.settings().is_member(self.id);
        if self.is_outside_replica_group {
            if let Event::LabCommand { verb, .. } = &event {
                context.refuse_command(&format!("{} is left out of the cluster", self.id));
                context.note_decision(|| format!("ignores the command “{verb}”, because it is left out of the cluster, which has only 3f replicas"));
            }
            return;
        }
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::ViewChange) => self.on_view_change_timeout(context),
            Event::Timer(Timer::Status) => self.on_status_timer(context),
            Event::LabCommand { verb, .. } if &*verb == "suspect" => self.on_suspect_primary_command(context),
            Event::Timer(_) | Event::LabCommand { .. } => {}
            Event::Synced(id) => self.on_synced(id, context),
            Event::DiskFailed { full } => sim::kit::abort_on_disk_failure(full, context),
        }
        self.arm_status_timer(context);
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Request(request) => self.on_request(from, request, context),
            Message::PrePrepare { vote, request } => self.on_pre_prepare(from, vote, Some(&request), context),
            Message::Vote(vote) => self.on_vote(from, vote, context),
            Message::ViewChange(change) => self.on_view_change(from, change, context),
            Message::NewView(new) => self.on_new_view(from, &new, context),
            Message::Status(status) => self.on_status(from, status, context),
            Message::Relay(slots) => self.on_resent_slots(from, &slots, context),
            Message::Proof(proof) => self.on_checkpoint_proof(from, proof, context),
            Message::Fetch(number) => self.on_state_transfer_request(from, number, context),
            Message::State { proof, snapshot } => self.on_state_transfer(from, &proof, &snapshot, context),
            Message::Reply(_) => {}
        }
    }

    // --- roles ---

    /// Becomes primary or backup, as the current view dictates, unless a view change is in progress.
    pub(super) fn become_primary_or_backup(&mut self, context: &mut Context<'_>) {
        let view = self.view();
        let led = matches!(self.role, Role::Primary(_));
        if self.durable_state.changing {
            self.role = Role::Changing;
        } else if context.settings().primary(view) == self.id {
            self.role = Role::Primary(self.recover_primary_state());
            context.report_fact(Fact::Primary { view });
            context.settle_goals(|wanted: &View| (*wanted <= view).then_some(GoalOutcome::Reached));
        } else {
            self.role = Role::Backup;
            context.report_fact(Fact::Backup { view, led });
        }
    }

    /// Rebuilds the primary's state from the pre-prepares on disk. The next sequence number is higher than any that this replica
    /// has accepted, checkpointed or executed.
    fn recover_primary_state(&self) -> PrimaryState {
        let disk = &self.durable_state;
        let last = disk.accepted.last_key_value().map_or(SequenceNumber(0), |(number, _)| *number);
        let mut proposed = SortedMap::new();
        for request in disk.accepted.values().filter_map(|order| disk.request_with_digest(order.digest)) {
            let newest: &mut u64 = proposed.entry(request.client).or_default();
            *newest = request.timestamp.max(*newest);
        }
        PrimaryState { next: last.max(self.stable_checkpoint()).max(self.last_executed).next(), proposed }
    }

    // --- incoming votes ---

    /// Whether the vote was signed by the replica that it names. An invalid signature is reported.
    pub(super) fn verify_or_reject_vote(from: ActorId, vote: &Vote, context: &mut Context<'_>) -> bool {
        let genuine = context.settings().is_signed_by_member(vote);
        if !genuine {
            Self::report_invalid_message(RejectionReason::InvalidSignature, from, vote.by, context);
        } else {
            Self::report_other_algorithm(from, vote, context);
        }
        genuine
    }

    /// Says so if a vote that was accepted is not signed with the configured algorithm.
    pub(super) fn report_other_algorithm(from: ActorId, vote: &Vote, context: &mut Context<'_>) {
        if vote.signature.scheme() != context.settings().signers.scheme() {
            context.rule("verify", || {
                let algorithm = match vote.signature.scheme() {
                    SignatureScheme::Keyed => "a keyed hash, which anyone can compute",
                    SignatureScheme::Ed25519 | SignatureScheme::Tags => "Ed25519",
                    _ => "another algorithm",
                };
                format!(
                    "accepts a message from {from} as {}'s, although it is signed with {algorithm}, not with the configured \
                     algorithm",
                    vote.by
                )
            });
            context.concerns(&(vote.by, vote.number));
        }
    }

    /// Reports that `from` has sent an invalid message in the name of `claimed_signer`.
    pub(super) fn report_invalid_message(
        reason: RejectionReason,
        from: ActorId,
        claimed_signer: ActorId,
        context: &mut Context<'_>,
    ) {
        if reason == RejectionReason::InvalidSignature {
            context.rule("verify", || {
                format!(
                    "discards a message from {from}, because it lacks a valid signature of {claimed_signer}"
                )
            });
        }
        context.report_fact(Fact::Rejected { what: reason, from, named: claimed_signer });
    }

    /// Stores a PREPARE or COMMIT vote. It replaces the sender's earlier vote for the same phase and sequence number only if it
    /// is from a higher view.
    pub(super) fn record_vote(&mut self, vote: Vote) {
        let slot = self.votes_by_slot.entry(vote.number).or_default();
        let votes = match vote.phase {
            VotePhase::Prepare => &mut slot.prepares,
            VotePhase::Commit => &mut slot.commits,
            VotePhase::PrePrepare | VotePhase::Checkpoint => return,
        };
        if votes.get(&vote.by).is_none_or(|known| known.view < vote.view) {
            votes.insert(vote.by, vote);
        }
    }

    // --- outgoing messages ---

    /// Creates a vote signed by this replica.
    pub(super) fn sign_vote(
        &self,
        phase: VotePhase,
        number: SequenceNumber,
        digest: Digest,
        context: &Context<'_>,
    ) -> Vote {
        let view = if phase == VotePhase::Checkpoint { View(0) } else { self.view() };
        let signature = keys::sign(&Vote::statement_to_sign(phase, view, number, digest), context);
        Vote { phase, view, number, digest, by: self.id, signature }
    }

    /// Broadcasts this replica's vote and counts it towards the replica's own quorum. Both steps wait until all earlier disk
    /// writes are durable.
    pub(super) fn broadcast_vote(&mut self, vote: Vote, context: &mut Context<'_>) {
        self.broadcast(&Message::Vote(vote.clone()), context);
        match self.pending_syncs.back_mut() {
            Some(sync) => sync.own_votes.push(vote),
            None => self.process_verified_vote(vote, context),
        }
    }

    /// Counts a verified PREPARE, COMMIT or CHECKPOINT, and acts on any quorum that it completes.
    pub(super) fn process_verified_vote(&mut self, vote: Vote, context: &mut Context<'_>) {
        if vote.phase == VotePhase::Checkpoint {
            self.on_checkpoint_vote(vote, context);
        } else if vote.number > self.stable_checkpoint() {
            let number = vote.number;
            self.record_vote(vote);
            self.try_commit_and_execute(number, context);
        }
    }

    /// Sends to all other replicas once all earlier writes are durable, so that no message reveals state that a crash could
    /// undo.
    pub(super) fn broadcast(&mut self, message: &Message, context: &mut Context<'_>) {
        let sync = self.sync_pending_writes(context);
        explain_misbehaviour(message, context.settings().replica_ids(), context);
        for to in context.settings().replica_ids().filter(|to| *to != self.id) {
            context.send_when_synced(sync, to, message.clone());
        }
    }

    /// Sends to one actor once all earlier writes are durable.
    pub(super) fn send_when_durable(&mut self, to: ActorId, message: Message, context: &mut Context<'_>) {
        let sync = self.sync_pending_writes(context);
        explain_misbehaviour(&message, std::iter::once(to), context);
        context.send_when_synced(sync, to, message);
    }

    // --- the disk ---

    /// Writes to disk and applies the same write to the in-memory copy.
    pub(super) fn persist(&mut self, write: DiskRecord, context: &mut Context<'_>) {
        self.durable_state.apply(&write);
        let forgets = context.settings().potholes.votes_not_persisted
            && matches!(write, DiskRecord::Accept { .. } | DiskRecord::Prepared(_));
        if !forgets {
            context.write(write);
            self.has_unsynced_writes = true;
        }
    }

    /// Starts an fsync if there are new writes. Returns the fsync after which all writes are durable, or `None` if they already
    /// are.
    fn sync_pending_writes(&mut self, context: &mut Context<'_>) -> Option<SyncId> {
        if std::mem::take(&mut self.has_unsynced_writes) {
            self.pending_syncs.push_back(PendingSync { id: context.sync(), own_votes: SmallVec::new() });
        }
        self.pending_syncs.back().map(|sync| sync.id)
    }

    fn on_synced(&mut self, id: SyncId, context: &mut Context<'_>) {
        while let Some(sync) = self.pending_syncs.pop_front_if(|sync| sync.id <= id) {
            for vote in sync.own_votes {
                self.process_verified_vote(vote, context);
            }
        }
    }

    // --- accessors ---

    pub fn id(&self) -> ActorId {
        self.id
    }

    /// The view that the replica is in or is changing to.
    pub fn view(&self) -> View {
        self.durable_state.view()
    }

    pub fn role(&self) -> &Role {
        &self.role
    }

    /// Whether this node is left out of the replica group. That happens only with the `three_f` pothole, a deliberate bug that
    /// uses 3f replicas instead of 3f+1.
    pub fn is_outside_replica_group(&self) -> bool {
        self.is_outside_replica_group
    }

    /// The in-memory copy of the state on disk. It includes writes that have not been fsynced yet.
    pub fn durable_state(&self) -> &Durable {
        &self.durable_state
    }

    /// The votes received for each sequence number above the stable checkpoint.
    pub fn votes_by_slot(&self) -> &SortedMap<SequenceNumber, SlotVotes> {
        &self.votes_by_slot
    }

    /// The last sequence number executed.
    pub fn last_executed(&self) -> SequenceNumber {
        self.last_executed
    }

    /// The sequence number of the last stable checkpoint.
    pub fn stable_checkpoint(&self) -> SequenceNumber {
        self.durable_state.stable_checkpoint_number()
    }

    /// The replica's copy of the key-value store.
    pub fn store(&self) -> &KeyValueStore {
        &self.store
    }

    /// The requests that have been received but not executed.
    pub fn pending_requests(&self) -> impl Iterator<Item = &Arc<Request>> {
        self.pending_requests.values().map(|waiting| &waiting.request)
    }

    /// The latest VIEW-CHANGE from each replica.
    pub fn view_changes(&self) -> impl Iterator<Item = &Arc<ViewChange>> {
        self.view_change_by_sender.values()
    }

    /// The current view-change timeout.
    pub fn view_change_timeout(&self) -> Span {
        self.view_change_timeout
    }

    /// The digest of the request committed at `number`, if known.
    pub fn committed_digest(&self, number: SequenceNumber) -> Option<Digest> {
        self.votes_by_slot.get(&number)?.committed.map(|(_, digest)| digest)
    }
    /// Whether the replica has entered `view` or moved beyond it.
    pub(super) fn has_entered_view(&self, view: View) -> bool {
        view < self.view() || (view == self.view() && !self.durable_state.changing)
    }

    pub(super) fn is_within_watermarks(&self, number: SequenceNumber, context: &Context<'_>) -> bool {
        context.settings().is_within_watermarks(self.stable_checkpoint(), number)
    }

    /// Whether the replica has the request with this digest. It always has the null request.
    pub(super) fn has_request(&self, digest: Digest) -> bool {
        digest == Digest::NULL || self.durable_state.request_with_digest(digest).is_some()
    }
}
