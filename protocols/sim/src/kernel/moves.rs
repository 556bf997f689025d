//! The kernel in [move mode](crate::command::moves).
//!
//! The code that schedules events knows nothing of the mode. Before each step, whatever it has put in the event queue is taken
//! out again, and either happens at once or waits. Leaving the mode schedules everything that still waits.

use super::in_flight::{DeliveryStage, InFlightMessage, PlannedDeliveryOutcome};
use super::queue::{EventQueueKey, ScheduledEvent};
use super::state::QueuedActorInput;
use super::step::KernelStep;
use super::{ActorIndex, Kernel};
use crate::command::moves::Granularity;
use crate::ids::MessageId;
use crate::time::{RunPosition, Span, Time};
use crate::trace::TraceRecorder;
use crate::trace::timeline_data::MessageOutcome;
use crate::view::ActorStatus;
use std::collections::{BTreeMap, VecDeque};

/// A move happens at the next multiple of this.
const MOVE_INTERVAL: Span = Span::millis(1);

/// After this many events in one move, an actor's syncs and its messages to itself wait too, since they may never end.
const MAX_EVENTS_PER_MOVE: u32 = 1_000;

/// The kernel's state between `moves on` and `moves off`.
#[derive(Clone, Debug, Default)]
pub(crate) struct MoveMode {
    pub granularity: Granularity,
    /// Whether the kernel runs only [one actor's move](crate::world::isolation).
    pub is_isolated: bool,
    /// Whether a move has been late. The cluster then counts as faulty until the mode ends.
    pub has_been_late: bool,
    /// When a move last waited for a timer.
    pub last_timeout_at: Time,
    /// When the last move began before which no actor's message to itself was waiting.
    pub burst_start: Time,
    entered_at: Time,
    /// The rest of the current move.
    ready: VecDeque<Ready>,
    /// How much of its flight each message had left when it began to wait.
    remaining_flights: BTreeMap<MessageId, Span>,
    /// The end of each temporary fault, with the time that the fault had left.
    fault_ends: Vec<(EventQueueKey, ScheduledEvent, Span)>,
}

/// An event that is part of the current move.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Ready {
    Message { handle: u32, id: MessageId },
    Timer(ActorIndex, u64),
    Sync(ActorIndex),
    Boot(ActorIndex),
    DiskFailure { actor_index: ActorIndex, incarnation: u32 },
    QueuedInput(ActorIndex),
}

impl Kernel {
    /// Enters the mode, or changes its granularity. Returns whether anything changed.
    pub(crate) fn enter_move_mode(&mut self, granularity: Granularity) -> bool {
        if let Some(mode) = &mut self.move_mode {
            let previous = std::mem::replace(&mut mode.granularity, granularity);
            if previous == Granularity::All {
                self.messages_to_self().into_iter().for_each(|handle| self.choose_if_part_of_move(handle));
            }
            return previous != granularity;
        }

        let oldest =
            self.messages_to_self().first().map(|handle| self.in_flight_messages.get(*handle).sent_at);
        self.move_mode = Some(Box::new(MoveMode {
            granularity,
            burst_start: oldest.unwrap_or(self.now),
            entered_at: self.now,
            ..MoveMode::default()
        }));
        self.update_next_command();

        // What a busy actor has not handled yet becomes a move again. A queued timer is still pending.
        for actor_index in self.actor_indices() {
            for input in std::mem::take(&mut self.actor_mut(actor_index).queued_inputs) {
                match input {
                    QueuedActorInput::Message(handle) => self.hold_for_move(handle),
                    QueuedActorInput::TimerFired { .. } => {}
                    other => self.actor_mut(actor_index).queued_inputs.push_back(other),
                }
            }
        }
        true
    }

    /// Leaves the mode, and gives whatever waited the time that it had left. Returns false if the mode was off.
    pub(crate) fn leave_move_mode(&mut self) -> bool {
        let Some(mode) = self.move_mode.take() else { return false };
        self.reschedule_waiting_messages(&mode);
        for actor_index in self.actor_indices() {
            self.postpone_overdue_timers(actor_index, mode.entered_at);
            self.reschedule_syncs(actor_index);
        }
        for (key, event, remaining) in mode.fault_ends {
            self.enqueue(key.with_time(self.now + remaining), event);
        }

        let mut chaos = self.chaos_commands.to_vec();
        for timed in chaos.iter_mut().skip(self.next_chaos_command_index as usize) {
            timed.at.at += self.now.since(mode.entered_at);
        }
        self.chaos_commands = chaos.into();
        self.time_in_move_mode = self.time_in_move_mode + self.now.since(mode.entered_at);
        self.update_next_command();
        true
    }

    fn reschedule_waiting_messages(&mut self, mode: &MoveMode) {
        let mut last_arrivals = BTreeMap::new();
        for handle in self.in_flight_messages.handles_in_link_order() {
            let flight = *self.in_flight_messages.get(handle);
            let mut arrives =
                self.now + mode.remaining_flights.get(&flight.id).copied().unwrap_or(Span::ZERO);
            if self.is_on_fifo_link(&flight) {
                let last_arrival = last_arrivals.entry((flight.from, flight.to)).or_insert(self.now);
                arrives = arrives.max(*last_arrival + Span(1));
                *last_arrival = arrives;
                self.links.queue_state_mut(flight.from, flight.to).latest_scheduled_arrival = arrives;
            }
            self.reschedule_arrival(handle, arrives, PlannedDeliveryOutcome::Deliver);
        }
    }

    fn reschedule_syncs(&mut self, actor_index: ActorIndex) {
        let now = self.now;
        let latency = self.disk_sync_latency_range.0;
        let actor = self.actor_mut(actor_index);
        let done = now + latency * u64::from(actor.faults.disk_slowdown_factor());
        actor.disk.last_sync_completes_at = done;

        let event = ScheduledEvent::SyncCompletion { actor_index, incarnation: actor.incarnation };
        for _ in 0..actor.disk.pending_syncs.len() {
            self.schedule_event(done, actor_index, actor_index, event);
        }
    }

    pub(crate) fn is_on_fifo_link(&self, flight: &InFlightMessage) -> bool {
        flight.from == flight.to
            || self.network.link_profile(self.actor_id(flight.from), self.actor_id(flight.to)).stream
    }

    /// The messages in flight from an actor to itself, oldest first.
    pub(crate) fn messages_to_self(&self) -> Vec<u32> {
        let flights = &self.in_flight_messages;
        let mut handles = flights.handles_oldest_first();
        handles.retain(|handle| flights.get(*handle).from == flights.get(*handle).to);
        handles
    }

    pub(crate) fn has_granularity(&self, granularity: Granularity) -> bool {
        self.move_mode.as_ref().is_some_and(|mode| mode.granularity == granularity)
    }

    /// Whether a move can deliver a message to the actor, which loses the message if it is down.
    pub(super) fn can_receive_by_move(&self, actor_index: ActorIndex) -> bool {
        match self.actor(actor_index).status {
            ActorStatus::Up => true,
            ActorStatus::Down => self.has_granularity(Granularity::All),
            ActorStatus::Paused | ActorStatus::NotStarted => false,
        }
    }

    /// When the next move happens, unless it waits for a timer.
    pub(crate) fn next_move_time(&self) -> Time {
        Time(self.now.0 - self.now.0 % MOVE_INTERVAL.0) + MOVE_INTERVAL
    }

    /// Makes an event part of the current move.
    pub(crate) fn choose(&mut self, ready: Ready) {
        if let Some(mode) = &mut self.move_mode {
            mode.ready.push_back(ready);
        }
    }

    fn hold_for_move(&mut self, handle: u32) {
        let flight = self.in_flight_messages.get_mut(handle);
        flight.stage = DeliveryStage::HeldOnLink;
        if let Some(mode) = &mut self.move_mode {
            mode.remaining_flights.insert(flight.id, flight.arrives_at.since(self.now));
        }
    }

    /// Empties the event queue. Each event joins the current move or begins to wait.
    fn sort_out_scheduled_events(&mut self) {
        while let Some((key, event)) = self.event_queue.pop_with_key() {
            match event {
                ScheduledEvent::MessageArrival { message_handle: handle, arrival_generation } => {
                    if self.in_flight_messages.is_scheduled_arrival_current(handle, arrival_generation) {
                        self.hold_for_move(handle);
                        self.choose_if_part_of_move(handle);
                    }
                }
                ScheduledEvent::Boot { actor_index } => self.choose(Ready::Boot(actor_index)),
                ScheduledEvent::DiskFailed { actor_index, incarnation } => {
                    self.choose(Ready::DiskFailure { actor_index, incarnation });
                }
                ScheduledEvent::FaultEnd(_) => {
                    if let Some(mode) = &mut self.move_mode {
                        mode.fault_ends.push((key, event, key.due_time().since(self.now)));
                    }
                }
                // The actor's own state says what is pending.
                ScheduledEvent::Timer { .. }
                | ScheduledEvent::SyncCompletion { .. }
                | ScheduledEvent::ActorBecomesIdle { .. } => {}
            }
        }

        // Processing takes no time in the mode.
        for actor in &mut self.actors {
            (actor.busy_until, actor.is_wakeup_scheduled) = (Time::ZERO, false);
        }
    }

    fn choose_if_part_of_move(&mut self, handle: u32) {
        let flight = self.in_flight_messages.get(handle);
        let is_local = flight.from == flight.to
            && !self.has_granularity(Granularity::All)
            && self.event_count_at_current_instant < MAX_EVENTS_PER_MOVE;
        if is_local || flight.planned_outcome == PlannedDeliveryOutcome::DroppedByCommand {
            self.choose(Ready::Message { handle, id: flight.id });
        }
    }

    /// The actor at which `ready` would happen, or `None` if it no longer can.
    fn actor_of_ready(&self, ready: Ready) -> Option<ActorIndex> {
        let is_up = |actor_index| self.actor(actor_index).status == ActorStatus::Up;
        let (actor_index, is_possible) = match ready {
            Ready::Message { handle, id } => {
                let flight = self.in_flight_messages.get(handle);
                let is_dropped = flight.planned_outcome == PlannedDeliveryOutcome::DroppedByCommand;
                let waits = flight.id == id && flight.stage == DeliveryStage::HeldOnLink;
                (flight.to, waits && (is_dropped || self.can_receive_by_move(flight.to)))
            }
            Ready::Timer(actor_index, packed_id) => {
                (actor_index, is_up(actor_index) && self.is_timer_set(actor_index, packed_id))
            }
            Ready::Sync(actor_index) => (actor_index, !self.actor(actor_index).disk.pending_syncs.is_empty()),
            Ready::Boot(actor_index) => (actor_index, self.actor(actor_index).boot_count == 0),
            Ready::DiskFailure { actor_index, incarnation } => {
                (actor_index, self.actor(actor_index).incarnation == incarnation)
            }
            Ready::QueuedInput(actor_index) => {
                (actor_index, is_up(actor_index) && !self.actor(actor_index).queued_inputs.is_empty())
            }
        };
        is_possible.then_some(actor_index)
    }

    /// The next event of the current move and its actor, or `None` if the move is over.
    pub(crate) fn peek_rest_of_move(&mut self) -> Option<(Ready, ActorIndex)> {
        self.sort_out_scheduled_events();
        while let Some(ready) = self.move_mode.as_ref()?.ready.front().copied() {
            if let Some(actor_index) = self.actor_of_ready(ready) {
                return Some((ready, actor_index));
            }
            self.move_mode.as_mut()?.ready.pop_front();
        }

        let finishes_syncs = self.has_granularity(Granularity::Plain)
            && self.event_count_at_current_instant < MAX_EVENTS_PER_MOVE;
        let inputs = self.actor_indices().map(Ready::QueuedInput);
        let syncs = self.actor_indices().filter(|_| finishes_syncs).map(Ready::Sync);
        inputs.chain(syncs).find_map(|ready| Some((ready, self.actor_of_ready(ready)?)))
    }

    /// Does the work of [`Kernel::step`] in the mode. Time passes only when a move begins.
    #[cold]
    pub(super) fn step_in_move_mode(
        &mut self,
        until: RunPosition,
        trace: &mut TraceRecorder<'_>,
    ) -> KernelStep {
        let Some((ready, actor_index)) = self.peek_rest_of_move() else { return KernelStep::AwaitingMove };
        if self.run_position() >= until {
            return KernelStep::ReachedTargetTime;
        }
        if let Some(mode) = &mut self.move_mode {
            mode.ready.pop_front();
        }

        match ready {
            Ready::Message { handle, .. } => match self.in_flight_messages.get(handle).planned_outcome {
                PlannedDeliveryOutcome::DroppedByCommand => {
                    self.lose_message(handle, MessageOutcome::DroppedByCommand, trace)
                }
                _ if !self.is_running(actor_index) => {
                    self.lose_message(handle, MessageOutcome::ReceiverDown, trace)
                }
                _ => KernelStep::DeliverMessage { actor_index, message_handle: handle },
            },
            Ready::Timer(_, packed_timer_id) => {
                self.input_awaiting_dispatch =
                    QueuedActorInput::TimerFired { packed_timer_id, generation: 0 };
                KernelStep::HandleInput { actor_index }
            }
            Ready::Sync(_) => KernelStep::CompleteSync { actor_index },
            Ready::Boot(_) => KernelStep::BootActor { actor_index },
            Ready::DiskFailure { incarnation, .. } => {
                self.dispatch_slow_path(ScheduledEvent::DiskFailed { actor_index, incarnation }, trace)
            }
            Ready::QueuedInput(_) => self.dispatch_next_queued_input(actor_index),
        }
    }
}
