//! A node's state, roles and event dispatch. Every node is an acceptor and a learner, and becomes a proposer when it has client
//! requests.

use super::{
    AcceptedValue, Ballot, Context, DiskRecord, Durable, Event, Fact, Message, Slot, SlotValue, Timer,
};
use crate::store::{ClientCommand, KeyValueStore};
use sim::prelude::*;

/// Whether a node is only an acceptor, is running phase 1 or is the leader, with the state that this role needs. A node also
/// accepts and learns values in every role.
#[derive(Clone, Debug, Serialize)]
pub enum ProposerRole {
    Acceptor,
    /// Phase 1: the node is collecting promises.
    Preparing(PrepareState),
    /// Phase 2: the node is the leader, because a majority has promised its ballot for all slots at once (“Paxos Made Simple”,
    /// section 3).
    Leading(LeaderState),
}

#[derive(Clone, Debug, Serialize)]
pub struct PrepareState {
    pub ballot: Ballot,
    /// The first slot that the node did not know to be chosen when the ballot started.
    pub from: Slot,
    /// The fsync that must finish before the proposer may count its own promise, or `None` if it is not waiting for one.
    pub own: Option<SyncId>,
    /// The acceptors that have promised this ballot.
    pub promised: SortedSet<ActorId>,
    /// For each slot, the best value that the promises have reported so far: one known to be chosen, or else the one with the
    /// highest ballot. The proposer must adopt it.
    pub found: SortedMap<Slot, AcceptedValue>,
}

#[derive(Clone, Debug, Serialize)]
pub struct LeaderState {
    pub ballot: Ballot,
    /// The next unused slot.
    pub next: Slot,
    /// The proposals that a majority has not accepted yet, by slot.
    pub open: SortedMap<Slot, OpenProposal>,
}

/// A proposal that is not yet known to be chosen.
#[derive(Clone, Debug, Serialize)]
pub struct OpenProposal {
    pub payload: SlotValue,
    /// The acceptors that have accepted the proposal.
    pub accepted: SortedSet<ActorId>,
    /// The fsync that must finish before the leader may count its own vote for this proposal, or `None` if it is not waiting for
    /// one.
    pub own: Option<SyncId>,
    /// Whether the proposal was already waiting for a majority at the last heartbeat. That suggests a lost message, so the next
    /// heartbeat resends the proposal.
    pub late: bool,
}

/// A client request that this node has not applied yet.
#[derive(Clone, Debug, Serialize)]
pub struct PendingRequest {
    pub command: Arc<ClientCommand>,
    /// Whether the client contacted this node, which must then respond. Otherwise the node that forwarded it responds.
    pub mine: bool,
    /// Whether the request has been proposed in the current ballot, or forwarded.
    pub sent: bool,
}

#[derive(Clone, Debug, Serialize)]
pub struct PaxosNode {
    pub(super) id: ActorId,
    pub(super) durable_state: Durable,
    pub(super) unsynced_writes: UnsyncedWrites,
    pub(super) role: ProposerRole,
    /// The highest ballot seen from another node, and when it was last seen on the local monotonic clock.
    pub(super) highest_peer_ballot_seen: Option<(Ballot, Time)>,
    /// The last slot applied. All slots up to it are known to be chosen.
    pub(super) last_applied_slot: Slot,
    pub(super) store: KeyValueStore,
    /// The client requests that this node has received but not yet applied, keyed by client. Each client has at most one.
    pub(super) pending_requests: SortedMap<ActorId, PendingRequest>,
    /// How many times in a row the node was preempted or timed out. It determines the backoff.
    pub(super) failed_ballot_attempts: u32,
    /// What each acceptor has reported for each slot in the current ballot. Only the pothole `most_reported` needs this.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) reports: Vec<(ActorId, Slot, AcceptedValue)>,
}

impl PaxosNode {
    /// Starts a node from its persistent state.
    pub fn start(disk: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let mut node = Self {
            id: context.me(),
            durable_state: disk.clone(),
            unsynced_writes: UnsyncedWrites::default(),
            role: ProposerRole::Acceptor,
            highest_peer_ballot_seen: None,
            last_applied_slot: Slot(0),
            store: KeyValueStore::default(),
            pending_requests: SortedMap::new(),
            failed_ballot_attempts: 0,
            reports: Vec::new(),
        };
        context.assert_or_abort(!recovery.corrupt, || "a record on its disk is corrupt".to_owned());
        context.report_fact(Fact::Starts { promised: disk.promised });
        node.apply_chosen_values(context);
        node
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        context.simulate_processing_time(context.settings().processing_time);
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::Propose) => self.on_backoff_expired(context),
            Event::Timer(Timer::Heartbeat) => self.on_heartbeat_due(context),
            Event::Synced(sync) => self.on_synced(sync, context),
            Event::DiskFailed { full } => sim::kit::abort_on_disk_failure(full, context),
            Event::Timer(_) | Event::LabCommand { .. } => {}
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        use Message::*;
        match message {
            Prepare { ballot, from: slot } => self.on_prepare(from, ballot, slot, context),
            Accept { ballot, slot, payload } => self.on_accept(from, ballot, slot, payload, context),
            Promise { ballot, votes } => self.on_promise(from, ballot, &votes, context),
            Accepted { ballot, slot } => self.on_accepted(from, ballot, slot, context),
            Rejected { ballot, promised } if self.own_ballot() == Some(ballot) => {
                self.on_refused(from, promised, context)
            }
            Chosen { votes } => self.on_chosen(from, &votes, context),
            Heartbeat { ballot, applied } => self.on_heartbeat(from, ballot, applied, context),
            CatchUp { from: slot } => self.on_catch_up_request(from, slot, context),
            Forward(command) => self.on_forwarded_request(command, context),
            Request { sequence, operation } => {
                self.on_request(ClientCommand { client: from, sequence, operation }, context);
            }
            Rejected { .. } | Reply { .. } => {}
        }
    }

    /// Handles the completion of fsync `sync`. If this node is a proposer, its own promise or votes that are now on disk start to
    /// count towards its majority.
    fn on_synced(&mut self, sync: SyncId, context: &mut Context<'_>) {
        self.unsynced_writes.on_synced(sync);
        let is_done = |own: &mut Option<SyncId>| own.take_if(|own| *own <= sync).is_some();
        match &mut self.role {
            ProposerRole::Acceptor => {}
            ProposerRole::Preparing(preparing) => {
                if is_done(&mut preparing.own) {
                    self.count_own_promise(context);
                }
            }
            ProposerRole::Leading(LeaderState { ballot, open, .. }) => {
                let done = open.iter_mut().filter_map(|(slot, it)| is_done(&mut it.own).then_some(*slot));
                let (ballot, done) = (*ballot, done.collect::<Vec<Slot>>());
                done.into_iter().for_each(|slot| self.on_accepted(self.id, ballot, slot, context));
            }
        }
    }

    // --- the disk ---

    /// Writes to disk, applies the same write to the in-memory copy, and starts an fsync.
    pub(super) fn persist(&mut self, write: DiskRecord, context: &mut Context<'_>) {
        self.durable_state.apply(&write);
        self.unsynced_writes.write_and_sync(write, context);
    }

    /// Records a promise to reject ballots below `ballot`.
    pub(super) fn persist_promise(&mut self, ballot: Ballot, context: &mut Context<'_>) {
        // Pothole: the promise is in memory only, so after a crash the node accepts ballots that it had ruled
        // out.
        if context.settings().potholes.forget_promise {
            return self.durable_state.apply(&DiskRecord::Promise(ballot));
        }
        self.persist(DiskRecord::Promise(ballot), context);
    }

    // --- accessors ---

    pub(super) fn peer_ids(&self, context: &Context<'_>) -> impl Iterator<Item = ActorId> + use<> {
        let me = self.id;
        context.settings().node_ids().filter(move |node| *node != me)
    }

    pub fn is_leader(&self) -> bool {
        matches!(self.role, ProposerRole::Leading(_))
    }

    /// The node's own ballot, if it is proposing.
    pub fn own_ballot(&self) -> Option<Ballot> {
        match &self.role {
            ProposerRole::Acceptor => None,
            ProposerRole::Preparing(preparing) => Some(preparing.ballot),
            ProposerRole::Leading(leading) => Some(leading.ballot),
        }
    }

    /// Returns the in-memory copy of the node's persistent state, which includes writes that have not been synced to disk yet.
    pub fn durable_state(&self) -> &Durable {
        &self.durable_state
    }
}
