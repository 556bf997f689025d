//! Makes a [move](crate::command::moves) at one actor, apart from the rest of its cluster, and while time stands still.
//!
//! A move changes only the actor at which it happens. So a search over [every order](crate::lab::every_order) of moves can run each pair
//! of an actor's state and a move once, and reuse the result.

use super::World;
use crate::command::moves::Granularity;
use crate::environment::disk::Disk;
use crate::ids::{ActorId, EventId, MessageId, SyncId};
use crate::kernel::in_flight::InFlightMessage;
use crate::kernel::state::ActorState;
use crate::kernel::step::KernelStep;
use crate::kernel::{ActorIndex, Kernel};
use crate::protocol::context::Context;
use crate::protocol::storage::ProtocolTypedStorage;
use crate::protocol::{Event, Protocol, RecoveryInfo, Timer};
use crate::time::{RunPosition, Span, Time};
use crate::trace::timeline_data::OperationRecord;
use crate::trace::{Trace, TraceRecorder};
use crate::view::ActorStatus;
use smallvec::SmallVec;

/// Everything that belongs to one actor between two moves.
#[derive(Clone)]
pub struct Isolated<P: Protocol> {
    /// `None` while the actor is down.
    pub actor: Option<P::Actor>,
    /// A client's latest operation.
    pub operation: Option<OperationRecord>,
    state: ActorState,
    disk: Disk<P>,
    /// The messages that wait for a sync.
    unsent: Vec<(SyncId, InFlightMessage, P::Message)>,
}

impl<P: Protocol> Isolated<P> {
    pub fn id(&self) -> ActorId {
        self.state.id
    }

    pub fn start_count(&self) -> u32 {
        self.state.boot_count
    }

    /// The pending timers, in the order of [`Waiting::timers`](crate::command::moves::Waiting::timers).
    pub fn timers(&self) -> Vec<P::Timer> {
        let pending = self.state.timers.oldest_first().into_iter();
        pending.map(|timer| P::Timer::unpack(timer.packed_timer_id)).collect()
    }

    pub fn disk(&self) -> &Disk<P> {
        &self.disk
    }

    /// For each unfinished sync, how many of the unsynced writes it covers.
    pub fn syncs(&self) -> impl ExactSizeIterator<Item = u64> {
        let durable = self.disk.total_write_count() - u64::from(self.disk.unsynced_write_count());
        self.state
            .disk
            .pending_syncs
            .iter()
            .map(move |sync| sync.cumulative_writes_covered.saturating_sub(durable))
    }

    /// Each message that waits for a sync, with the position of that sync and the index of the receiver.
    pub fn unsent(&self) -> impl Iterator<Item = (u64, u16, &P::Message)> {
        let completed = self.state.disk.completed_sync_count;
        self.unsent.iter().map(move |(sync, flight, message)| (sync.0 - completed, flight.to, message))
    }
}

/// What begins a move.
pub enum Stimulus<P: Protocol> {
    /// A message, a timer or a request.
    Event(Event<P>),
    /// The oldest sync finishes.
    Sync,
    /// This many of the unsynced writes survive.
    Crash(u32),
    Start,
}

/// The result of a move.
pub struct Effects<P: Protocol> {
    pub after: Isolated<P>,
    /// In the order in which they were sent, each with its receiver.
    pub sent: Vec<(ActorId, P::Message)>,
    /// A client's record of the move, with its operations.
    pub trace: Trace,
    /// Whether the actor handled a message from itself as part of the move.
    pub has_messaged_itself: bool,
    /// The work that the move took, as a number of typical events.
    pub cost: u64,
}

/// Sees the actor after each event of a move, with the facts that it reported.
pub type Observer<'a, P> = &'a mut dyn FnMut(&<P as Protocol>::Actor, &[<P as Protocol>::Fact]);

/// Makes moves under the settings of one cluster.
pub struct Isolator<P: Protocol> {
    idle_kernel: Kernel,
    settings: P::Settings,
}

impl<P: Protocol> Isolator<P> {
    /// The actor at `index`, before it first starts.
    pub fn unstarted(&self, index: u16) -> Isolated<P> {
        let state = self.idle_kernel.actor(index).clone();
        Isolated { actor: None, operation: None, state, disk: Disk::default(), unsent: Vec::new() }
    }

    pub fn make_move(
        &self,
        before: &Isolated<P>,
        stimulus: Stimulus<P>,
        granularity: Granularity,
        observer: Observer<'_, P>,
    ) -> Effects<P> {
        let mut kernel = self.idle_kernel.clone();
        kernel.enter_move_mode(granularity);
        let disks = kernel.actor_indices().map(|_| Disk::default()).collect();
        let mut stage = Stage {
            slot: kernel.actor_index_of(before.id()).expect("the actor comes from this cluster"),
            kernel,
            storage: ProtocolTypedStorage { messages: Vec::new(), disks },
            isolator: self,
            actor: before.actor.clone(),
            trace: Trace::default(),
            observer,
        };

        stage.install(before);
        stage.begin(stimulus);
        let has_messaged_itself = stage.finish_move();
        stage.into_effects(has_messaged_itself)
    }
}

/// A move in progress.
struct Stage<'a, P: Protocol> {
    isolator: &'a Isolator<P>,
    kernel: Kernel,
    storage: ProtocolTypedStorage<P>,
    slot: ActorIndex,
    actor: Option<P::Actor>,
    trace: Trace,
    observer: Observer<'a, P>,
}

impl<P: Protocol> Stage<'_, P> {
    fn install(&mut self, before: &Isolated<P>) {
        *self.storage.disk_mut(self.slot) = before.disk.clone();

        let mut state = before.state.clone();
        state.disk.messages_awaiting_sync.clear();
        for (sync, flight, message) in &before.unsent {
            let handle = self.kernel.in_flight_messages.insert(*flight);
            self.storage.store_message_at_handle(handle, message.clone());
            state.disk.messages_awaiting_sync.push_back((*sync, handle));
        }
        *self.kernel.actor_mut(self.slot) = state;

        // The trace finds an operation by its ID.
        if let Some(operation) = &before.operation {
            self.trace.timeline.operations = vec![operation.clone(); operation.id.0 as usize + 1];
            self.kernel.set_next_operation_id(operation.id.0 + 1);
        }
    }

    fn begin(&mut self, stimulus: Stimulus<P>) {
        match stimulus {
            Stimulus::Event(event) => {
                if let Event::Timer(timer) = &event {
                    self.kernel.cancel_timer(self.slot, timer.pack());
                }
                self.handle(event);
            }
            Stimulus::Sync => self.finish_sync(),
            Stimulus::Crash(surviving_writes) => self.crash(surviving_writes),
            Stimulus::Start => {
                let state = self.kernel.actor_mut(self.slot);
                let recovery = RecoveryInfo { starts: state.boot_count, torn: false, corrupt: false };
                state.status = ActorStatus::Up;
                state.boot_count += 1;

                let durable = self.storage.disk_mut(self.slot).durable().clone();
                self.run(|actor, context| *actor = Some(P::start(&durable, recovery, context)));
            }
        }
    }

    /// Delivers the actor's messages to itself and finishes its syncs, as the mode's rules say. Returns whether it had any such message.
    fn finish_move(&mut self) -> bool {
        let mut has_messaged_itself = false;
        loop {
            match self.kernel.step(RunPosition::end_of(Time::MAX), &mut TraceRecorder::discarding()) {
                KernelStep::DeliverMessage { message_handle, .. } => {
                    has_messaged_itself = true;
                    self.kernel.remove_delivered_message(message_handle);
                    if let Some(message) = self.storage.take_message(message_handle) {
                        self.handle(Event::Message { from: self.kernel.actor_id(self.slot), message });
                    }
                }
                KernelStep::CompleteSync { .. } => self.finish_sync(),
                _ => return has_messaged_itself,
            }
        }
    }

    fn finish_sync(&mut self) {
        let Some(sync) = self.kernel.finish_sync(self.slot) else { return };
        self.storage.disk_mut(self.slot).make_durable_up_to(sync.cumulative_writes_covered);
        self.kernel.send_messages_awaiting_sync(
            self.slot,
            sync.id.0 + 1,
            EventId(0),
            &mut TraceRecorder::discarding(),
        );
        self.handle(Event::Synced(sync.id));
    }

    fn crash(&mut self, surviving_writes: u32) {
        self.kernel.crash_actor(self.slot, EventId(0), &mut TraceRecorder::discarding());
        self.storage.disk_mut(self.slot).crash(surviving_writes);
        self.actor = None;
    }

    fn handle(&mut self, event: Event<P>) {
        self.run(|actor, context| {
            if let Some(actor) = actor {
                P::handle(actor, event, context);
            }
        });
    }

    fn run(&mut self, handler: impl FnOnce(&mut Option<P::Actor>, &mut Context<'_, P>)) {
        let Self { isolator, kernel, storage, slot, .. } = self;
        let kind = crate::trace::EventKind::LabCommand;
        let event = kernel.begin_event(Some(*slot), kind, None, 0, &mut TraceRecorder::discarding());
        let is_client = kernel.actor_id(*slot).is_client();
        let recorder =
            if is_client { TraceRecorder::for_trace(&mut self.trace) } else { TraceRecorder::discarding() };

        let mut facts = SmallVec::new();
        let settings = &isolator.settings;
        let mut context = Context::new(kernel, storage, settings, recorder, *slot, event, &mut facts);
        handler(&mut self.actor, &mut context);
        let (_, abort_reason) = context.into_handler_outcome();

        if let Some(actor) = &self.actor {
            (self.observer)(actor, &facts);
        }
        if abort_reason.is_some() {
            self.crash(0);
        }
    }

    fn into_effects(mut self, has_messaged_itself: bool) -> Effects<P> {
        let mut after = isolate(&self.kernel, &self.storage, self.slot, self.actor);
        after.operation = self.trace.timeline.operations.last().cloned();

        let flights = &self.kernel.in_flight_messages;
        let take =
            |handle| Some((self.kernel.actor_id(flights.get(handle).to), self.storage.take_message(handle)?));
        Effects {
            after,
            sent: flights.handles_oldest_first().into_iter().filter_map(take).collect(),
            trace: self.trace,
            has_messaged_itself,
            cost: self.kernel.event_count().0 + self.kernel.extra_cpu_event_equivalents,
        }
    }
}

fn isolate<P: Protocol>(
    kernel: &Kernel,
    storage: &ProtocolTypedStorage<P>,
    slot: ActorIndex,
    actor: Option<P::Actor>,
) -> Isolated<P> {
    let state = kernel.actor(slot).clone();
    let unsent = state.disk.messages_awaiting_sync.iter().filter_map(|&(sync, handle)| {
        Some((sync, *kernel.in_flight_messages.get(handle), storage.get_message(handle)?.clone()))
    });
    let unsent = unsent.collect();
    Isolated { actor, operation: None, state, disk: storage.disks[usize::from(slot)].clone(), unsent }
}

/// The rules of the link from one actor to another.
#[derive(Clone, Copy)]
pub struct LinkRules {
    pub is_fifo: bool,
    pub is_cut: bool,
}

/// A message that waits for a move.
pub struct WaitingPayload<'a, P: Protocol> {
    pub from: ActorId,
    pub to: ActorId,
    pub message: &'a P::Message,
    /// Sorts the messages on a FIFO link.
    pub position: MessageId,
    /// Whether some actor's message to itself has been waiting ever since this message was sent.
    pub is_recent: bool,
}

impl<P: Protocol> World<P> {
    /// # Errors
    /// Returns a clause that names an active fault, if moves would not be the same without it.
    pub fn isolator(&self) -> Result<Isolator<P>, String> {
        if let Some(fault) = self.kernel.fault_that_changes_moves() {
            return Err(fault);
        }
        let idle_kernel = self.kernel.idle_copy();
        Ok(Isolator { idle_kernel, settings: self.settings.clone() })
    }

    /// A copy of each actor, nodes first. An actor's position in this list is its index.
    pub fn isolated_actors(&self) -> Vec<Isolated<P>> {
        let copy = |slot| {
            isolate(&self.kernel, &self.messages_and_disks, slot, self.actors[usize::from(slot)].clone())
        };
        self.kernel.actor_indices().map(copy).collect()
    }

    /// The contents of each message in [`Waiting::messages`](crate::command::moves::Waiting::messages).
    pub fn waiting_payloads(&self) -> Vec<WaitingPayload<'_, P>> {
        let flights = &self.kernel.in_flight_messages;
        let mode_in_burst =
            self.kernel.move_mode.as_ref().filter(|_| !self.kernel.messages_to_self().is_empty());
        let describe = |handle| {
            let InFlightMessage { from, to, sent_at, .. } = *flights.get(handle);
            Some(WaitingPayload {
                from: self.kernel.actor_id(from),
                to: self.kernel.actor_id(to),
                message: self.messages_and_disks.get_message(handle)?,
                position: flights.position_on_link(handle),
                is_recent: mode_in_burst.is_some_and(|mode| sent_at >= mode.burst_start),
            })
        };
        flights.handles_oldest_first().into_iter().filter_map(describe).collect()
    }

    /// The link between the actors at these indices.
    pub fn link_rules(&self, from: u16, to: u16) -> LinkRules {
        let profile = self.kernel.network.link_profile(self.kernel.actor_id(from), self.kernel.actor_id(to));
        let is_cut = self.kernel.links.get(from, to).blocking_partition_count > 0;
        LinkRules { is_fifo: from == to || profile.stream, is_cut }
    }

    /// The shortest time in which a message can reach another actor.
    pub fn min_latency(&self) -> Span {
        let network = &self.kernel.network;
        network.nodes.latency.minimum().min(network.clients.latency.minimum())
    }

    /// How long the slowest actor takes for `work`.
    pub fn max_processing_time(&self, work: Span) -> Span {
        self.kernel
            .actor_indices()
            .map(|slot| self.kernel.scale_by_slowdown(slot, work))
            .fold(work, Span::max)
    }

    pub fn monitor(&self) -> &P::Monitor {
        &self.monitor
    }
}
