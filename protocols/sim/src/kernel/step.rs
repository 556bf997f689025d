//! Chooses the next event or command, and either dispatches it or queues it at a busy actor.

use super::in_flight::DeliveryStage;
use super::queue::ScheduledEvent;
use super::state::QueuedActorInput;
use super::{ActorIndex, Kernel, MAX_EVENTS_PER_INSTANT, MAX_MESSAGES_IN_FLIGHT};
use crate::command::syntax::TimedCommand;
use crate::ids::EventId;
use crate::time::{RunPosition, Span, Time};
use crate::trace::TraceRecorder;
use crate::view::ActorStatus;

/// The result of [`Kernel::step`]: what the protocol-dependent side of the simulator ([`crate::world`]) must do next. The type is
/// kept small, because every event returns one.
#[derive(Clone, Copy, Debug)]
pub(crate) enum KernelStep {
    /// The run has reached the position `until` that was passed to [`Kernel::step`].
    ReachedTargetTime,
    /// The run is in move mode, and the last move is over.
    AwaitingMove,
    /// No events or commands remain.
    NoMoreEvents,
    /// The run hit a limit; see [`Kernel::describe_exceeded_limit`].
    EventOrMessageLimitHit,
    /// Run the command at `command_index`: in `Kernel::chaos_commands` (randomly generated faults) if `is_from_fault_generator`
    /// is set, and otherwise in `Kernel::scripted_commands`.
    RunCommand { is_from_fault_generator: bool, command_index: u32 },
    /// Deliver a message to an idle actor.
    DeliverMessage { actor_index: ActorIndex, message_handle: u32 },
    /// Let an idle actor handle the input, such as an expired timer, that is stored in [`Kernel::input_awaiting_dispatch`].
    HandleInput { actor_index: ActorIndex },
    /// A sync's latency has elapsed; see [`Kernel::finish_sync`].
    CompleteSync { actor_index: ActorIndex },
    /// An actor starts.
    BootActor { actor_index: ActorIndex },
    /// A temporary fault has ended. Holds the ID of the event that recorded its end.
    FaultEnded(EventId),
    /// The kernel handled the event itself, so the caller has no handler to run. The event may have removed messages from the set
    /// in flight, for example by losing one, so their handles may now be free for reuse.
    HandledByKernel,
}

/// What happens to an input (such as a message or an expired timer) when it reaches an actor.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ActorInputAdmission {
    /// The actor is idle, and the caller must run its handler now.
    HandleNow,
    /// The actor is busy or paused, or has earlier inputs waiting, so the input was added to its queue.
    Queued,
    /// The actor's queue is full, so the message was not added to it.
    ActorQueueFull,
}

/// Identifies the next command to run, and says when it is due. It is either in the run's script or in the list of randomly
/// generated faults.
#[derive(Clone, Copy, Debug)]
pub(super) struct NextCommand {
    is_from_fault_generator: bool,
    command_index: u32,
    at: RunPosition,
}

impl Kernel {
    /// Advances time to the next event or command at or before `until`, and returns what the caller must do next, such as deliver
    /// a message.
    pub(crate) fn step(&mut self, until: RunPosition, trace: &mut TraceRecorder<'_>) -> KernelStep {
        if self.exceeds_event_or_message_limit() {
            return KernelStep::EventOrMessageLimitHit;
        }
        if self.move_mode.is_some() {
            return self.step_in_move_mode(until, trace);
        }
        loop {
            let next = self.event_queue.next_time();
            if let Some(command) = self.due_command(next) {
                return self.advance_to_command(command, until);
            }
            let Some(time) = next else {
                self.skip_idle_time_to(until);
                return KernelStep::NoMoreEvents;
            };
            if time >= until.at {
                let so_far = if time == self.now { self.event_count_at_current_instant } else { 0 };
                if time > until.at || so_far >= until.after {
                    self.skip_idle_time_to(until);
                    return KernelStep::ReachedTargetTime;
                }
            }
            let Some(scheduled) = self.event_queue.pop() else { return KernelStep::NoMoreEvents };
            if let Some(step) = self.dispatch_scheduled_event(scheduled, time, trace) {
                return step;
            }
        }
    }

    fn exceeds_event_or_message_limit(&self) -> bool {
        self.event_count_at_current_instant >= MAX_EVENTS_PER_INSTANT
            || self.in_flight_messages.count() > MAX_MESSAGES_IN_FLIGHT
    }

    /// Explains to the user which limit stopped the run.
    pub(crate) fn describe_exceeded_limit(&self) -> String {
        let now = self.now;
        if self.event_count_at_current_instant >= MAX_EVENTS_PER_INSTANT {
            format!(
                "more than {MAX_EVENTS_PER_INSTANT} events happened at {now}: they keep triggering each other without time \
                 advancing"
            )
        } else {
            format!(
                "more than {MAX_MESSAGES_IN_FLIGHT} messages are in flight at {now}. Rewind, and remove the fault that \
                 holds them up"
            )
        }
    }

    fn skip_idle_time_to(&mut self, until: RunPosition) {
        if until.at > self.now && until.at != Time::MAX {
            self.advance_time_to(until.at);
        }
    }

    #[inline]
    pub(super) fn advance_time_to(&mut self, time: Time) {
        if time > self.now {
            self.now = time;
            self.event_count_at_current_instant = 0;
        }
    }

    // --- commands ---

    /// Recomputes the next command. Call this whenever a command list, a position in one, the mode or `is_chaos_stopped` changes.
    pub(super) fn update_next_command(&mut self) {
        let upcoming = |is_from_chaos, list: &[TimedCommand], command_index: u32| {
            list.get(command_index as usize).map(|timed| NextCommand {
                is_from_fault_generator: is_from_chaos,
                command_index,
                at: timed.at,
            })
        };
        let hand = upcoming(false, &self.scripted_commands, self.next_scripted_command_index);
        let chaos = if self.is_chaos_stopped || self.move_mode.is_some() {
            None
        } else {
            upcoming(true, &self.chaos_commands, self.next_chaos_command_index)
        };
        self.next_scripted_or_chaos_command = match (hand, chaos) {
            (Some(hand), Some(chaos)) if chaos.at <= hand.at => Some(chaos),
            (Some(hand), _) => Some(hand),
            (None, chaos) => chaos,
        };
    }

    /// Returns the next command if it precedes the next event, which is at time `next_event_at`.
    #[inline]
    fn due_command(&self, next_event_at: Option<Time>) -> Option<NextCommand> {
        let upcoming = self.next_scripted_or_chaos_command?;
        if next_event_at.is_some_and(|next_event_at| next_event_at < upcoming.at.at) {
            return None;
        }
        let due = match next_event_at {
            None => true,
            // `at.after` events of this instant precede the command. If there are fewer, it runs after the last one.
            Some(next_event_at) if next_event_at == upcoming.at.at => {
                let so_far = if self.now == upcoming.at.at { self.event_count_at_current_instant } else { 0 };
                so_far >= upcoming.at.after
            }
            Some(next_event_at) => upcoming.at.at < next_event_at,
        };
        due.then_some(upcoming)
    }

    /// Advances time to the given command and returns the step that runs it. If the command is due after `until`, advances only
    /// to `until` and returns [`KernelStep::ReachedTargetTime`].
    fn advance_to_command(
        &mut self,
        NextCommand { is_from_fault_generator, command_index, at }: NextCommand,
        until: RunPosition,
    ) -> KernelStep {
        if at > until {
            self.skip_idle_time_to(until);
            return KernelStep::ReachedTargetTime;
        }
        self.advance_time_to(at.at);
        if is_from_fault_generator {
            self.next_chaos_command_index += 1;
        } else {
            self.next_scripted_command_index += 1;
        }
        self.update_next_command();
        KernelStep::RunCommand { is_from_fault_generator, command_index }
    }

    /// Returns the time of the next event or command and the actor that will handle it (`None` for a command or the end of a
    /// fault). Discards stale entries at the front of the event queue. It must not be called in move mode.
    pub(crate) fn peek_next_time_and_actor(&mut self) -> Option<(Time, Option<ActorIndex>)> {
        while let Some((time, scheduled)) = self.event_queue.peek()
            && !self.is_scheduled_event_still_valid(scheduled)
        {
            self.event_queue.pop();
            // A postponed timer's entry must be requeued, or the timer would never fire.
            if let ScheduledEvent::Timer { actor_index, schedule_generation } = scheduled {
                let gone = self.resolve_due_timer(actor_index, schedule_generation);
                debug_assert!(gone.is_none(), "at {time} a timer of {actor_index} was due");
            }
        }
        let event = self.event_queue.peek().map(|(time, scheduled)| {
            let actor_index = match scheduled {
                ScheduledEvent::MessageArrival { message_handle, .. } => {
                    Some(self.in_flight_messages.get(message_handle).to)
                }
                ScheduledEvent::Timer { actor_index, .. }
                | ScheduledEvent::SyncCompletion { actor_index, .. }
                | ScheduledEvent::DiskFailed { actor_index, .. }
                | ScheduledEvent::ActorBecomesIdle { actor_index, .. }
                | ScheduledEvent::Boot { actor_index } => Some(actor_index),
                ScheduledEvent::FaultEnd(_) => None,
            };
            (time, actor_index)
        });
        match (self.due_command(event.map(|(time, _)| time)), event) {
            (Some(command), _) => Some((command.at.at.max(self.now), None)),
            (None, event) => event,
        }
    }

    // --- scheduled events ---

    /// Whether a queue entry is still valid: not cancelled, rescheduled or invalidated by a crash.
    fn is_scheduled_event_still_valid(&self, scheduled: ScheduledEvent) -> bool {
        match scheduled {
            ScheduledEvent::MessageArrival { message_handle, arrival_generation } => {
                self.in_flight_messages.is_scheduled_arrival_current(message_handle, arrival_generation)
            }
            ScheduledEvent::Timer { actor_index, schedule_generation: arrival_generation } => {
                self.is_queued_timer_current(actor_index, arrival_generation)
            }
            ScheduledEvent::SyncCompletion { actor_index, incarnation }
            | ScheduledEvent::DiskFailed { actor_index, incarnation }
            | ScheduledEvent::ActorBecomesIdle { actor_index, incarnation } => {
                self.actor(actor_index).incarnation == incarnation
            }
            ScheduledEvent::Boot { actor_index } => self.actor(actor_index).boot_count == 0,
            ScheduledEvent::FaultEnd(fault) => self.is_fault_active(fault),
        }
    }

    /// Advances time to `time` and dispatches `scheduled`, which was just taken from the event queue. If the event has been
    /// cancelled or rescheduled since it was queued, returns `None` and leaves time unchanged.
    #[inline]
    fn dispatch_scheduled_event(
        &mut self,
        scheduled: ScheduledEvent,
        time: Time,
        trace: &mut TraceRecorder<'_>,
    ) -> Option<KernelStep> {
        match scheduled {
            ScheduledEvent::MessageArrival { message_handle, arrival_generation } => {
                if !self.in_flight_messages.is_scheduled_arrival_current(message_handle, arrival_generation) {
                    return None;
                }
                self.advance_time_to(time);
                Some(self.on_message_arrival(message_handle, trace))
            }
            ScheduledEvent::Timer { actor_index, schedule_generation: arrival_generation } => {
                let timer = self.resolve_due_timer(actor_index, arrival_generation)?;
                self.advance_time_to(time);
                Some(self.dispatch_or_queue(actor_index, timer))
            }
            other if !self.is_scheduled_event_still_valid(other) => None,
            other => {
                self.advance_time_to(time);
                Some(self.dispatch_slow_path(other, trace))
            }
        }
    }

    pub(super) fn dispatch_slow_path(
        &mut self,
        scheduled: ScheduledEvent,
        trace: &mut TraceRecorder<'_>,
    ) -> KernelStep {
        match scheduled {
            ScheduledEvent::MessageArrival { .. } | ScheduledEvent::Timer { .. } => {
                KernelStep::HandledByKernel
            }
            ScheduledEvent::SyncCompletion { actor_index, .. } => KernelStep::CompleteSync { actor_index },
            ScheduledEvent::DiskFailed { actor_index, .. } => {
                let actor = self.actor(actor_index);
                let (is_disk_full, triggering_event) = (
                    actor.faults.disk_full.is_active() && !actor.faults.disk_failing.is_active(),
                    actor.last_event,
                );
                self.dispatch_or_queue(
                    actor_index,
                    QueuedActorInput::DiskFailed { is_disk_full, triggering_event },
                )
            }
            ScheduledEvent::ActorBecomesIdle { actor_index, .. } => {
                self.dispatch_next_queued_input(actor_index)
            }
            ScheduledEvent::Boot { actor_index } => KernelStep::BootActor { actor_index },
            ScheduledEvent::FaultEnd(fault) => KernelStep::FaultEnded(self.expire_fault(fault, trace)),
        }
    }

    // --- per-actor queues ---

    /// Adds `input` to the actor's queue unless the actor is idle. The result says whether the caller must handle the input now,
    /// it was queued, or the queue was full.
    pub(crate) fn queue_input_unless_idle(
        &mut self,
        actor_index: ActorIndex,
        input: QueuedActorInput,
    ) -> ActorInputAdmission {
        if self.is_idle(actor_index) {
            ActorInputAdmission::HandleNow
        } else {
            self.enqueue_input(actor_index, input)
        }
    }

    #[inline]
    pub(super) fn is_idle(&self, actor_index: ActorIndex) -> bool {
        let actor = self.actor(actor_index);
        actor.status == ActorStatus::Up && actor.queued_inputs.is_empty() && actor.busy_until <= self.now
    }

    fn enqueue_input(&mut self, actor_index: ActorIndex, input: QueuedActorInput) -> ActorInputAdmission {
        if let QueuedActorInput::Message(flight) = input {
            if self.actor(actor_index).queued_inputs.len() >= self.max_actor_queue_len as usize {
                return ActorInputAdmission::ActorQueueFull;
            }
            self.in_flight_messages.get_mut(flight).stage = DeliveryStage::QueuedAtReceiver;
        }
        self.actor_mut(actor_index).queued_inputs.push_back(input);
        self.schedule_wakeup_if_needed(actor_index);
        ActorInputAdmission::Queued
    }

    /// Returns the step that handles `input` if the actor is idle, and otherwise queues the input. Do not pass a message: this
    /// function ignores a full queue, and only messages are subject to the limit on queue length.
    #[inline]
    fn dispatch_or_queue(&mut self, actor_index: ActorIndex, input: QueuedActorInput) -> KernelStep {
        match self.queue_input_unless_idle(actor_index, input) {
            ActorInputAdmission::HandleNow => self.input_to_kernel_step(actor_index, input),
            ActorInputAdmission::Queued | ActorInputAdmission::ActorQueueFull => KernelStep::HandledByKernel,
        }
    }

    #[inline]
    fn input_to_kernel_step(&mut self, actor_index: ActorIndex, input: QueuedActorInput) -> KernelStep {
        match input {
            QueuedActorInput::Message(message_handle) => {
                KernelStep::DeliverMessage { actor_index, message_handle }
            }
            input => {
                self.input_awaiting_dispatch = input;
                KernelStep::HandleInput { actor_index }
            }
        }
    }

    /// Takes the next input from the queue of an actor that has become idle, and returns the step that handles it. A timer expiry
    /// is discarded if the timer has since been cancelled or set again.
    pub(super) fn dispatch_next_queued_input(&mut self, actor_index: ActorIndex) -> KernelStep {
        let now = self.now;
        let actor = self.actor_mut(actor_index);
        actor.is_wakeup_scheduled = false;
        if actor.status != ActorStatus::Up || actor.busy_until > now {
            self.schedule_wakeup_if_needed(actor_index);
            return KernelStep::HandledByKernel;
        }
        let Some(input) = actor.queued_inputs.pop_front() else { return KernelStep::HandledByKernel };
        if let QueuedActorInput::TimerFired { packed_timer_id, generation } = input
            && actor.timers.get(packed_timer_id).is_none_or(|timer| timer.generation != generation)
        {
            self.schedule_wakeup_if_needed(actor_index);
            return KernelStep::HandledByKernel;
        }
        self.input_to_kernel_step(actor_index, input)
    }

    /// If inputs are waiting in the actor's queue, schedules an event to handle the next one when the actor becomes idle. Does
    /// nothing if the actor is not running or that event is already scheduled.
    #[inline]
    pub(crate) fn schedule_wakeup_if_needed(&mut self, actor_index: ActorIndex) {
        let actor = self.actor(actor_index);
        if !actor.queued_inputs.is_empty() && actor.status == ActorStatus::Up && !actor.is_wakeup_scheduled {
            self.schedule_wakeup(actor_index);
        }
    }

    fn schedule_wakeup(&mut self, actor_index: ActorIndex) {
        let now = self.now;
        let actor = self.actor_mut(actor_index);
        actor.is_wakeup_scheduled = true;
        let (at, incarnation) = (actor.busy_until.max(now), actor.incarnation);
        self.schedule_event(
            at,
            actor_index,
            actor_index,
            ScheduledEvent::ActorBecomesIdle { actor_index, incarnation },
        );
    }

    /// Marks an actor as busy for the processing time of the handler that just returned.
    pub(crate) fn finish_handler(&mut self, actor_index: ActorIndex, processing_time: Span) {
        if processing_time > Span::ZERO {
            let until = self.now + processing_time;
            let actor = self.actor_mut(actor_index);
            actor.busy_until = actor.busy_until.max(until);
        }
        self.schedule_wakeup_if_needed(actor_index);
    }

    #[inline]
    pub(crate) fn scale_by_slowdown(&self, actor_index: ActorIndex, span: Span) -> Span {
        span * u64::from(self.actor(actor_index).faults.slowdown_factor())
    }
}
