//! The protocol-independent core of the simulator: event order, clocks, timers, links, queues, syncs and faults. It works
//! with handles; the payloads, disks and actor states are in [`crate::world`]. It is compiled once for all labs.
//!
//! An actor handles one event at a time. Events for a busy or paused actor wait in its own FIFO queue.
//!
//! | module | contents |
//! |-|-|
//! | `mod` | IDs, time, ordinals and randomness; hashing and recording events |
//! | `queue` | the priority queue of scheduled events |
//! | `step` | choosing the next event and dispatching or queueing it |
//! | `state` | the kernel's state for each actor, disk and fault |
//! | `transmission`, `links`, `in_flight` | message transmission, link state, messages in flight |
//! | `timers` | scheduling timers and disk syncs |
//! | `pending_timers` | the pending timers of one actor |
//! | `faults`, `partitions`, `heal` | applying commands |
//! | `overrides` | the lifetimes of overlapping faults |
//! | `majority` | which nodes form a connected majority |
//! | `select` | resolving the selectors in commands |
//! | `moves`, `waiting` | move mode, in which every event waits for a command |
//! | `isolation` | a kernel for one actor's move at a time |
//! | `records` | recording an actor's operations, facts and roles |

#[cfg(test)]
mod fault_model_tests;
pub(crate) mod faults;
mod heal;
pub(crate) mod in_flight;
mod isolation;
pub(crate) mod links;
mod majority;
mod moves;
mod overrides;
pub(crate) mod partitions;
pub(crate) mod pending_timers;
mod queue;
mod records;
pub(crate) mod select;
pub(crate) mod state;
pub(crate) mod step;
mod timers;
pub(crate) mod transmission;
pub(crate) mod waiting;

use crate::command::syntax::TimedCommand;
use crate::environment::clock::{Clock, InherentClockError};
use crate::environment::network::Network;
use crate::environment::random::{KeyedRng, RandomPurpose, SeedHashByPurpose, mix_u64};
use crate::environment::sites::Sites;
use crate::ids::{ActorId, EventId, MessageId};
use crate::lab::LabError;
use crate::lab::info::ActorCounts;
use crate::time::{RunPosition, Span, Time};
use crate::trace::coverage::Coverage;
use crate::trace::{EventKind, EventRecord, TraceRecorder};
use crate::view::ActorStatus;
use in_flight::InFlightMessages;
use links::LinkTable;
use moves::MoveMode;
use overrides::{FaultId, Lifetime};
use pending_timers::PendingTimers;
use queue::{EventQueue, EventQueueKey, ScheduledEvent};
use state::{ActorFaults, ActorState, DiskState, FaultTarget, IssuedLabCommand, QueuedActorInput};
use std::collections::VecDeque;
use std::sync::Arc;
use step::NextCommand;

/// An actor's index in the cluster. The initial nodes come first, then the spare nodes (which start switched off), then the
/// clients.
pub(crate) type ActorIndex = u16;

/// The maximum number of events at one simulated time. A run that reaches it is stopped, because its events keep triggering each
/// other without time advancing.
pub(crate) const MAX_EVENTS_PER_INSTANT: u32 = 1_000_000;

/// The maximum number of messages in flight. A run that exceeds it is stopped, so that messages piling up behind a `hold` or a
/// long delay cannot exhaust memory.
pub(crate) const MAX_MESSAGES_IN_FLIGHT: usize = 100_000;

/// The protocol-independent state of one run.
#[derive(Clone)]
pub struct Kernel {
    rng_key_prefixes: SeedHashByPurpose,
    now: Time,
    /// The number of events processed since simulated time last advanced, excluding commands.
    event_count_at_current_instant: u32,
    event_count: u64,
    /// The extra CPU cost that handlers have reported during the current call to `advance`, in units of one typical event. It
    /// counts towards that call's event limit, so the call returns sooner, but it never affects the run.
    pub(crate) extra_cpu_event_equivalents: u64,
    /// Why a handler has halted the run, if one has.
    pub(crate) halt_reason: Option<Arc<str>>,
    /// A record of each protocol rule that an actor applied, used to explain events to the user. It is collected only while
    /// events are replayed for that purpose, and is otherwise `None`.
    pub(crate) rule_firings: Option<Vec<crate::rules::RuleFiring>>,
    /// What programs have printed, while a replay is collecting that.
    pub(crate) output: Option<Vec<crate::debug::Printed>>,
    pub(crate) probe: crate::debug::ProbeSlot,
    /// The remaining balance of each resource budget. A budget is a token bucket, shared by all nodes, that limits what the
    /// user-written programs on them may consume.
    pub(crate) remaining_program_budgets: crate::environment::budget::TokenBuckets,
    pub(crate) trace_hash: u64,
    pub(crate) coverage: Coverage,
    pub(crate) actor_counts: ActorCounts,
    /// The number of nodes, including spare nodes, which are switched off when the run begins.
    node_count: u16,
    pub(crate) network: Arc<Network>,
    pub(crate) disk_sync_latency_range: (Span, Span),
    pub(crate) max_actor_queue_len: u32,
    event_queue: EventQueue,
    pub(crate) actors: Vec<ActorState>,
    pub(crate) in_flight_messages: InFlightMessages,
    pub(crate) links: LinkTable,
    pub(crate) sites: Arc<Sites>,
    /// The target of each temporary fault so far, indexed by [`FaultId`].
    fault_targets: Vec<FaultTarget>,
    last_allocated_generation: u32,
    allocated_message_id_count: u64,
    invoked_operation_count: u64,
    next_history_process_id: u64,
    pub(crate) scripted_commands: Arc<[TimedCommand]>,
    next_scripted_command_index: u32,
    /// How many of the run's first commands have run and are no longer in `scripted_commands`.
    dropped_scripted_command_count: u32,
    pub(crate) chaos_commands: Arc<[TimedCommand]>,
    next_chaos_command_index: u32,
    /// The command that is due next, whether it comes from the run's script or from the randomly generated faults.
    next_scripted_or_chaos_command: Option<NextCommand>,
    /// The timer expiry, disk notification or lab command that the next `KernelStep::HandleInput` passes to its actor. Messages
    /// use `KernelStep::DeliverMessage` instead.
    pub(crate) input_awaiting_dispatch: QueuedActorInput,
    /// All lab-specific commands, such as `put x=1`, that have been issued to actors so far.
    issued_lab_commands: Arc<Vec<IssuedLabCommand>>,
    /// Whether a `heal` command has stopped the run's random fault injection (`chaos_commands`).
    is_chaos_stopped: bool,
    /// When a `heal` command last ended the faults of the whole cluster. `None` if none has.
    pub(crate) cluster_healed_at: Option<Time>,
    /// `Some` between `moves on` and `moves off`.
    pub(crate) move_mode: Option<Box<MoveMode>>,
    /// The virtual time that passed in move mode, up to the last `moves off`.
    pub(crate) time_in_move_mode: Span,
}

impl Kernel {
    /// Stops the run after `event`, unless it is already stopping.
    #[cold]
    pub(crate) fn halt_for(&mut self, error: LabError, event: EventId, recorder: &mut TraceRecorder<'_>) {
        if self.halt_reason.is_some() {
            return;
        }
        self.halt_reason = Some(error.description.as_str().into());
        if let Some(trace) = recorder.trace.as_deref_mut() {
            trace.facts.lab_error = Some((event, error));
        }
    }

    pub(crate) fn new(
        seed: u64,
        actor_counts: ActorCounts,
        network: Network,
        disk_sync_latency_range: (Span, Span),
        max_actor_queue_len: u32,
        scripted_commands: Arc<[TimedCommand]>,
        chaos_commands: Arc<[TimedCommand]>,
    ) -> Self {
        let node_count = actor_counts.nodes + actor_counts.spares;
        let ids = (1..=node_count).map(ActorId::node).chain((1..=actor_counts.clients).map(ActorId::client));
        let actors: Vec<ActorState> = ids
            .enumerate()
            .map(|(at, id)| ActorState {
                id,
                status: ActorStatus::NotStarted,
                faults: ActorFaults::default(),
                clock: Clock::default(),
                inherent_clock_error: InherentClockError::default(),
                total_clock_step_nanos: 0,
                timers: PendingTimers::default(),
                busy_until: Time::ZERO,
                is_wakeup_scheduled: false,
                queued_inputs: VecDeque::new(),
                instant_counters_reset_at_nanos: 0,
                sequence_number_this_instant: 0,
                rng_count_this_instant: 0,
                last_event: EventId(u64::MAX),
                boot_count: 0,
                incarnation: 0,
                disk: DiskState::default(),
                abort_reason: None,
                role: None,
                history_process_id: at as u64,
                bytes_sent: 0,
            })
            .collect();
        let count = actors.len();
        let mut kernel = Self {
            rng_key_prefixes: SeedHashByPurpose::new(seed),
            now: Time::ZERO,
            event_count_at_current_instant: 0,
            event_count: 0,
            extra_cpu_event_equivalents: 0,
            halt_reason: None,
            rule_firings: None,
            output: None,
            probe: crate::debug::ProbeSlot::default(),
            remaining_program_budgets: crate::environment::budget::TokenBuckets::default(),
            trace_hash: mix_u64(0, seed),
            coverage: Coverage::default(),
            actor_counts,
            node_count,
            network: Arc::new(network),
            disk_sync_latency_range,
            max_actor_queue_len,
            event_queue: EventQueue::default(),
            actors,
            in_flight_messages: InFlightMessages::default(),
            links: LinkTable::new(count),
            sites: Arc::default(),
            fault_targets: Vec::new(),
            last_allocated_generation: 0,
            allocated_message_id_count: 0,
            invoked_operation_count: 0,
            next_history_process_id: count as u64,
            scripted_commands,
            next_scripted_command_index: 0,
            dropped_scripted_command_count: 0,
            chaos_commands,
            next_chaos_command_index: 0,
            next_scripted_or_chaos_command: None,
            input_awaiting_dispatch: QueuedActorInput::LabCommand(u32::MAX),
            issued_lab_commands: Arc::default(),
            is_chaos_stopped: false,
            cluster_healed_at: None,
            move_mode: None,
            time_in_move_mode: Span::ZERO,
        };
        kernel.update_next_command();
        for actor_index in 0..count as u16 {
            let id = kernel.actor_id(actor_index);
            if id.is_client() || id.number() <= actor_counts.nodes {
                kernel.schedule_event(
                    Time::ZERO,
                    actor_index,
                    actor_index,
                    ScheduledEvent::Boot { actor_index },
                );
            }
        }
        kernel
    }

    // --- actors and time ---

    #[inline]
    pub(crate) fn now(&self) -> Time {
        self.now
    }

    #[inline]
    pub(crate) fn run_position(&self) -> RunPosition {
        RunPosition { at: self.now, after: self.event_count_at_current_instant }
    }

    #[inline]
    pub(crate) fn event_count(&self) -> EventId {
        EventId(self.event_count)
    }

    #[inline]
    pub(crate) fn actor_id(&self, actor_index: ActorIndex) -> ActorId {
        match actor_index.checked_sub(self.node_count) {
            None => ActorId::node(actor_index + 1),
            Some(client) => ActorId::client(client + 1),
        }
    }

    #[inline]
    pub(crate) fn actor_index_of(&self, id: ActorId) -> Option<ActorIndex> {
        let nodes = self.node_count();
        let number = id.number();
        if id.is_client() {
            (number >= 1 && number <= self.actor_counts.clients).then(|| nodes + number - 1)
        } else {
            (number >= 1 && number <= nodes).then(|| number - 1)
        }
    }

    pub(crate) fn actor_indices(&self) -> std::ops::Range<ActorIndex> {
        0..self.actors.len() as ActorIndex
    }

    #[inline]
    pub(crate) fn actor(&self, actor_index: ActorIndex) -> &ActorState {
        &self.actors[usize::from(actor_index)]
    }

    #[inline]
    pub(crate) fn actor_mut(&mut self, actor_index: ActorIndex) -> &mut ActorState {
        &mut self.actors[usize::from(actor_index)]
    }

    #[inline]
    pub(crate) fn node_count(&self) -> u16 {
        self.node_count
    }

    #[inline]
    pub(crate) fn is_running(&self, actor_index: ActorIndex) -> bool {
        matches!(self.actor(actor_index).status, ActorStatus::Up | ActorStatus::Paused)
    }

    /// Gives each actor's clock the offset and drift that it has without any injected fault. Called at the start of the run.
    pub(crate) fn init_clock_inaccuracies(
        &mut self,
        mut error_for_actor: impl FnMut(ActorId, &mut KeyedRng) -> InherentClockError,
    ) {
        for actor_index in 0..self.actors.len() as ActorIndex {
            let id = self.actor_id(actor_index);
            let mut draw =
                self.rng_key_prefixes.rng_for(RandomPurpose::ClockError, u64::from(id.raw()), 0, 0);
            let crystal = error_for_actor(id, &mut draw);
            let actor = self.actor_mut(actor_index);
            actor.clock = Clock::with_inherent_error(crystal);
            actor.inherent_clock_error = InherentClockError { drift: actor.clock.drift_ppb(), ..crystal };
        }
    }

    pub(crate) fn monotonic_time(&self, actor_index: ActorIndex) -> Time {
        self.actor(actor_index).clock.monotonic_time(self.now)
    }

    pub(crate) fn wall_clock(&self, actor_index: ActorIndex) -> Time {
        self.actor(actor_index).clock.wall_clock(self.now)
    }

    // --- order and randomness ---

    /// Increments and returns an actor's sequence number, which restarts from 1 whenever simulated time advances. It orders the
    /// events that the actor schedules at one instant.
    #[inline]
    pub(crate) fn allocate_tie_break_sequence(&mut self, actor_index: ActorIndex) -> u32 {
        let now = self.now.0;
        let actor = self.actor_mut(actor_index);
        if actor.instant_counters_reset_at_nanos != now {
            (
                actor.instant_counters_reset_at_nanos,
                actor.sequence_number_this_instant,
                actor.rng_count_this_instant,
            ) = (now, 0, 0);
        }
        actor.sequence_number_this_instant += 1;
        actor.sequence_number_this_instant
    }

    pub(crate) fn actor_rng(&mut self, actor_index: ActorIndex, purpose: RandomPurpose) -> KeyedRng {
        let (now, who) = (self.now.0, u64::from(self.actor_id(actor_index).raw()));
        let actor = self.actor_mut(actor_index);
        if actor.instant_counters_reset_at_nanos != now {
            (
                actor.instant_counters_reset_at_nanos,
                actor.sequence_number_this_instant,
                actor.rng_count_this_instant,
            ) = (now, 0, 0);
        }
        actor.rng_count_this_instant += 1;
        let ordinal = u64::from(actor.rng_count_this_instant);
        self.rng_key_prefixes.rng_for(purpose, who, now, ordinal)
    }

    #[inline]
    pub(crate) fn allocate_schedule_generation(&mut self) -> u32 {
        self.last_allocated_generation = self.last_allocated_generation.wrapping_add(1);
        self.last_allocated_generation
    }

    #[inline]
    fn enqueue(&mut self, key: EventQueueKey, event_to_schedule: ScheduledEvent) {
        self.event_queue.push(key, event_to_schedule);
    }

    /// Schedules an event to happen at `time` on the actor `target`, and returns its queue key. `origin` is the actor that caused
    /// it; the two actors break ties between simultaneous events.
    #[inline]
    pub(crate) fn schedule_event(
        &mut self,
        time: Time,
        target: ActorIndex,
        origin: ActorIndex,
        event_to_schedule: ScheduledEvent,
    ) -> EventQueueKey {
        let ordinal = self.allocate_tie_break_sequence(origin);
        let key = EventQueueKey::new(
            time,
            self.actor_id(target).raw(),
            self.actor_id(origin).raw(),
            ordinal,
            self.now,
        );
        self.enqueue(key, event_to_schedule);
        key
    }

    /// Returns the lifetime of a fault that starts now and lasts for `span`, and schedules its end.
    fn start_lifetime(&mut self, span: Option<Span>, target: FaultTarget) -> Lifetime {
        let Some(span) = span else { return Lifetime::Permanent };
        let (end, id) = (self.now + span, self.fault_targets.len() as FaultId);
        self.fault_targets.push(target);
        self.enqueue(EventQueueKey::new(end, 0, 0, id, self.now), ScheduledEvent::FaultEnd(id));
        Lifetime::Until(end, id)
    }

    // --- events ---

    /// Starts an event: assigns its ID, mixes it into the trace hash and records it. Returns the ID. Always inlined, because on
    /// the hot paths many of the arguments are constants.
    #[inline(always)]
    pub(super) fn begin_event_inlined(
        &mut self,
        actor_index: Option<ActorIndex>,
        kind: EventKind,
        trigger: Option<EventId>,
        content_hash: u64,
        trace: &mut TraceRecorder<'_>,
    ) -> EventId {
        let event = EventId(self.event_count);
        self.event_count += 1;
        let who = actor_index.map_or(0, |actor_index| self.actor_id(actor_index).raw());
        let tag = kind.stable_variant_tag();
        if !matches!(kind, EventKind::Command(_)) {
            self.event_count_at_current_instant += 1;
        }
        self.trace_hash =
            mix_u64(mix_u64(mix_u64(self.trace_hash, self.now.0), u64::from(who) << 8 | tag), content_hash);
        let previous = match actor_index {
            Some(actor_index) => std::mem::replace(&mut self.actor_mut(actor_index).last_event, event),
            None => event,
        };
        if let Some(trace) = trace.trace.as_deref_mut() {
            let previous = if previous.0 == u64::MAX { event } else { previous };
            trace.events.push(EventRecord {
                at: self.now,
                actor: actor_index.map(|actor_index| self.actor_id(actor_index)),
                kind,
                trigger: trigger.unwrap_or(event),
                previous,
            });
            trace.timeline.end = self.now;
        }
        event
    }

    /// Starts an event: assigns its ID, mixes it into the trace hash and records it. Returns the ID. This is
    /// [`Kernel::begin_event_inlined`] without the forced inlining.
    pub(crate) fn begin_event(
        &mut self,
        actor_index: Option<ActorIndex>,
        kind: EventKind,
        trigger: Option<EventId>,
        content_hash: u64,
        trace: &mut TraceRecorder<'_>,
    ) -> EventId {
        self.begin_event_inlined(actor_index, kind, trigger, content_hash, trace)
    }

    // --- commands ---

    pub(crate) fn set_commands(&mut self, commands: Arc<[TimedCommand]>) {
        self.scripted_commands = commands;
        self.next_scripted_command_index += std::mem::take(&mut self.dropped_scripted_command_count);
        self.update_next_command();
    }

    /// Merges `added` into the pending commands. Executed commands are discarded, so later calls do not copy them.
    pub(crate) fn add_commands(&mut self, added: &[TimedCommand]) {
        let executed = std::mem::take(&mut self.next_scripted_command_index);
        let mut pending =
            Vec::from_iter(self.scripted_commands.iter().skip(executed as usize).chain(added).cloned());
        TimedCommand::sort(&mut pending);
        self.scripted_commands = pending.into();
        self.dropped_scripted_command_count += executed;
        self.update_next_command();
    }

    pub(crate) fn next_scripted_command(&self) -> Option<&TimedCommand> {
        self.scripted_commands.get(self.next_scripted_command_index as usize)
    }

    /// Stores a lab-specific command, and returns the input that refers to it for the target actor to handle. Stored commands are
    /// never freed, because their number is bounded by the number of commands in the run.
    pub(crate) fn store_lab_command(&mut self, command: IssuedLabCommand) -> QueuedActorInput {
        let all = Arc::make_mut(&mut self.issued_lab_commands);
        all.push(command);
        QueuedActorInput::LabCommand(all.len() as u32 - 1)
    }

    pub(crate) fn issued_lab_command(&self, index: u32) -> Option<&IssuedLabCommand> {
        self.issued_lab_commands.get(index as usize)
    }

    #[inline]
    pub(crate) fn next_message_id(&self) -> MessageId {
        MessageId(self.allocated_message_id_count)
    }

    #[inline]
    pub(crate) fn allocate_message_id(&mut self) -> MessageId {
        let id = MessageId(self.allocated_message_id_count);
        self.allocated_message_id_count += 1;
        id
    }

    /// Returns the position in the run at which to schedule a command that the user issues now. Among the times from now until
    /// just before the next event, it picks the one with the fewest digits, such as 1.2 s rather than 1.1873 s. If the next event
    /// is due immediately, it returns the current position.
    pub(crate) fn position_for_user_command(&mut self) -> RunPosition {
        let now = self.run_position();
        if self.move_mode.is_some() {
            return now;
        }
        match self.peek_next_time_and_actor() {
            Some((next, _)) if next == self.now => now,
            next => {
                let high = next.map_or(Time(self.now.0.saturating_add(1_000_000_000)), |(time, _)| time);
                let low = if now.after == 0 { self.now.0 } else { self.now.0 + 1 };
                if low >= high.0 {
                    return now;
                }
                RunPosition::at(Time(number_with_most_trailing_zeros(low, high.0)))
            }
        }
    }
}

/// Returns the roundest number in `low..high`: the one with the most trailing decimal zeros (counting at most 12), or the
/// smallest such number if there are several. For example, `1_187..1_350` gives 1,200.
pub(crate) fn number_with_most_trailing_zeros(low: u64, high: u64) -> u64 {
    let mut unit = 1_000_000_000_000_u64;
    while unit > 1 {
        let candidate = low.div_ceil(unit).saturating_mul(unit);
        if candidate >= low && candidate < high {
            return candidate;
        }
        unit /= 10;
    }
    low
}
