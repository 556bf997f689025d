//! A running cluster: the kernel, plus one protocol's messages, disks and actor states.

mod commands;
pub mod isolation;
mod monitoring;
mod moves;
mod no_effect;
mod values;
mod views;

pub use crate::protocol::storage::ProtocolTypedStorage;

use crate::command::chaos;
use crate::command::progress::{Delivery, GoalOutcome};
use crate::command::{ActorSelector, Command, TimedCommand};
use crate::environment::disk::Disk;
use crate::environment::groups::{GroupPart, NodeGroup};
use crate::environment::random::{KeyedRng, RandomPurpose, mix_u64};
use crate::ids::{ActorId, EventId, MessageId};
use crate::kernel::state::{IssuedLabCommand, PendingSync, QueuedActorInput};
use crate::kernel::step::KernelStep;
use crate::kernel::{ActorIndex, Kernel};
use crate::lab::compare::FieldComparison;
use crate::lab::parameter::Parameters;
use crate::lab::{InvariantStatus, NextEvent, RunSetup, Simulation, StopReason};
use crate::protocol::context::Context;
use crate::protocol::{
    Cluster, Event, Message, Monitor, MonitorEvent, MonitorReport, Protocol, RecoveryInfo, Timer,
};
use crate::rules::RuleFiring;
use crate::time::{RunPosition, Span};
use crate::trace::coverage::Coverage;
use crate::trace::subject::{MessageContents, subjects_of};
use crate::trace::timeline_data::{RoleCategory, TimelineActorState, TimelineLane};
use crate::trace::{EventKind, TraceRecorder};
use crate::view::{AbortReason, ActorStatus, ClusterView};
use crate::whiteboard::{TraceSoFar, Whiteboard};
use smallvec::SmallVec;
use std::sync::Arc;

/// A running cluster of one protocol.
#[derive(Clone)]
pub struct World<P: Protocol> {
    setup: RunSetup,
    kernel: Kernel,
    messages_and_disks: ProtocolTypedStorage<P>,
    actors: Vec<Option<P::Actor>>,
    settings: P::Settings,
    parameters: Parameters,
    monitor: P::Monitor,
    invariant_statuses: Vec<InvariantStatus>,
    /// Whether a command has injected a fault since the cluster was last healthy.
    has_unhealed_fault: bool,
}

impl<P: Protocol> World<P> {
    /// Creates a cluster at time zero.
    pub fn new(setup: RunSetup) -> Self {
        let settings = P::settings(&setup.parameters);
        let population = P::population(&settings);
        let faults = P::faults(&setup.parameters);
        let stage =
            chaos::ChaosTargets { population, roles: P::roles(), lies: P::lies_drawn(&setup.parameters) };
        let mut plan = chaos::plan_faults(setup.seed, setup.chaos, &faults, &stage, setup.end);
        let sites = P::sites(&settings);
        let mut rng = KeyedRng::new(setup.seed, RandomPurpose::RandomFaultInjection, 0, 0, 1);
        sites.groups().spread_leader_faults(&mut plan, &mut rng);
        let mut kernel = Kernel::new(
            setup.seed,
            population,
            P::network(&settings),
            P::sync_latency(&settings),
            P::queue_limit(&settings),
            Arc::clone(&setup.commands),
            plan.into(),
        );
        kernel.init_clock_inaccuracies(|who, draw| P::crystal(&settings, who, draw));
        kernel.init_sites(sites);
        let count = kernel.actor_indices().len();
        let invariants = P::variant(&setup.parameters).map_or(P::invariants(), |lab| lab.invariants);
        Self {
            monitor: P::Monitor::new(&settings, &setup.parameters),
            messages_and_disks: ProtocolTypedStorage {
                messages: Vec::new(),
                disks: (0..count).map(|_| Disk::default()).collect(),
            },
            actors: (0..count).map(|_| None).collect(),
            invariant_statuses: vec![InvariantStatus::default(); invariants.len()],
            has_unhealed_fault: false,
            parameters: setup.parameters.clone(),
            settings,
            kernel,
            setup,
        }
    }

    /// Returns a read-only view of the whole cluster: each actor's state, durable state and clock, and the settings.
    pub fn cluster(&self) -> Cluster<'_, P> {
        let actors = self.kernel.actor_indices().map(|slot| {
            let at = usize::from(slot);
            (
                self.kernel.actor_id(slot),
                self.actors[at].as_ref(),
                self.messages_and_disks.disks[at].durable(),
            )
        });
        let clocks = self.kernel.actors.iter().map(|state| (state.id, state.clock)).collect();
        let (now, backlog) = (self.kernel.now(), self.kernel.backlog_bytes_per_link());
        Cluster { now, settings: &self.settings, actors: actors.collect(), clocks, backlog }
    }

    /// Returns an actor's state, or `None` if it is not running.
    pub fn actor(&self, id: ActorId) -> Option<&P::Actor> {
        self.actors[usize::from(self.kernel.actor_index_of(id)?)].as_ref()
    }

    /// The lab's current settings, including any changes made during the run.
    pub fn settings(&self) -> &P::Settings {
        &self.settings
    }

    /// Resolves a selector to a single actor. For a role, the lab picks the best match, within the site if one is given.
    fn resolve_actor(&self, selector: &ActorSelector) -> Option<ActorId> {
        let role = |name: &str| P::roles().iter().copied().find(|role| *role == name);
        match selector {
            ActorSelector::Actor(id) => Some(*id),
            ActorSelector::Role(name) if name.contains('.') || role(name).is_some() => {
                self.resolve_role(name)
            }
            ActorSelector::RoleAt(name, site) => {
                self.who_among(role(name)?, self.kernel.sites.members_of(site))
            }
            ActorSelector::Role(_) | ActorSelector::Site(_) => None,
        }
    }

    /// Resolves a role such as `leader` or `g1.leader`. In a cluster with groups, a plain role is taken from the first group in
    /// which some node has it.
    fn resolve_role(&self, role: &str) -> Option<ActorId> {
        let groups = self.kernel.sites.groups();
        match GroupPart::parse(role) {
            Some((name, part)) => self.resolve_in_group(groups.named(name)?, part),
            None if groups.is_empty() => P::who(role, &self.cluster()),
            None => groups.replicated().find_map(|group| self.who_among(role, &group.members)),
        }
    }

    fn resolve_in_group(&self, group: &NodeGroup, part: GroupPart) -> Option<ActorId> {
        let is_follower = |node: &ActorId| {
            self.kernel.actor_index_of(*node).is_some_and(|slot| {
                self.kernel.is_running(slot)
                    && self.kernel.actor(slot).role.is_none_or(|role| role.rank != RoleCategory::Leader)
            })
        };
        match part {
            GroupPart::Leader => self.who_among("leader", &group.members),
            GroupPart::Follower => group.members.iter().copied().find(is_follower),
            GroupPart::Followers | GroupPart::All => None,
        }
    }

    fn who_among(&self, role: &str, candidates: &[ActorId]) -> Option<ActorId> {
        let mut cluster = self.cluster();
        cluster.actors.retain(|(id, ..)| candidates.contains(id));
        P::who(role, &cluster).filter(|id| candidates.contains(id))
    }

    /// Rewrites a command as commands that name actors by ID. A site (a region or data centre) stands for all its members, and a
    /// role such as `leader` for the actor that currently has it.
    fn resolve_sites_and_roles(&self, command: &Command) -> Vec<Command> {
        let everybody: Vec<ActorId> =
            self.kernel.actor_indices().map(|slot| self.kernel.actor_id(slot)).collect();
        self.kernel.sites.expand_command(command, &everybody, &|who| self.resolve_actor(who))
    }

    #[inline]
    fn step_once(&mut self, until: RunPosition, recorder: &mut TraceRecorder<'_>) -> Option<StopReason> {
        match self.kernel.step(until, recorder) {
            KernelStep::DeliverMessage { actor_index, message_handle } => {
                self.deliver_message(actor_index, message_handle, recorder)
            }
            KernelStep::HandleInput { actor_index } => {
                self.dispatch_input(actor_index, self.kernel.input_awaiting_dispatch, recorder)
            }
            KernelStep::HandledByKernel => {}
            KernelStep::FaultEnded(event) => {
                self.mark_healed_if_faults_ended(event, recorder);
                self.report_majority();
            }
            KernelStep::ReachedTargetTime => return Some(StopReason::ReachedTargetTime),
            KernelStep::NoMoreEvents => return Some(StopReason::NoMoreEvents),
            KernelStep::EventOrMessageLimitHit => {
                return Some(StopReason::Stuck(self.kernel.describe_exceeded_limit().into()));
            }
            KernelStep::RunCommand { is_from_fault_generator, command_index } => {
                // A fault must not excuse a deadline that was missed while the cluster was idle.
                self.check_deadlines_before(self.kernel.now(), recorder);
                if self.kernel.halt_reason.is_none() {
                    self.execute_command(is_from_fault_generator, command_index, recorder);
                }
            }
            KernelStep::AwaitingMove => return self.make_scripted_move(until, recorder),
            KernelStep::BootActor { actor_index } => self.start_actor(actor_index, recorder),
            KernelStep::CompleteSync { actor_index } => {
                if let Some(PendingSync { id, cumulative_writes_covered, triggering_event }) =
                    self.kernel.finish_sync(actor_index)
                {
                    self.messages_and_disks
                        .disk_mut(actor_index)
                        .make_durable_up_to(cumulative_writes_covered);
                    self.handle_or_enqueue_input(
                        actor_index,
                        QueuedActorInput::SyncCompleted { id, triggering_event },
                        recorder,
                    );
                }
            }
        }
        if self.kernel.links.has_spent_drop {
            self.end_spent_drop(recorder);
        }
        None
    }

    #[cold]
    fn end_spent_drop(&mut self, recorder: &mut TraceRecorder<'_>) {
        self.kernel.links.has_spent_drop = false;
        self.mark_healed_if_faults_ended(EventId(self.kernel.event_count().0.saturating_sub(1)), recorder);
        self.report_majority();
    }

    /// Starts an actor, either for the first time or by recovering from its disk.
    fn start_actor(&mut self, slot: ActorIndex, recorder: &mut TraceRecorder<'_>) {
        let state = self.kernel.actor_mut(slot);
        let recovery = RecoveryInfo {
            starts: state.boot_count,
            torn: state.disk.has_torn_write,
            corrupt: state.disk.is_corrupt,
        };
        state.status = ActorStatus::Up;
        state.boot_count += 1;
        state.abort_reason = None;
        (state.disk.has_torn_write, state.disk.is_corrupt) = (false, false);
        let event = self.kernel.begin_event(
            Some(slot),
            EventKind::ActorStarted,
            None,
            u64::from(recovery.starts),
            recorder,
        );
        self.kernel.record_actor_state_change(slot, TimelineActorState::Up, event, recorder);
        if recovery.starts > 0 {
            let sentence = format!("{} restarts and recovers from its disk", self.kernel.actor_id(slot));
            self.kernel.record_kernel_fact(slot, event, "started", sentence, recorder);
        }
        let durable = self.messages_and_disks.disks[usize::from(slot)].durable().clone();
        let mut facts = SmallVec::new();
        let trace =
            TraceRecorder { trace: recorder.trace.as_deref_mut(), notes: recorder.notes.as_deref_mut() };
        let Self { kernel, messages_and_disks, settings, .. } = self;
        let mut context = Context::new(kernel, messages_and_disks, settings, trace, slot, event, &mut facts);
        let actor = P::start(&durable, recovery, &mut context);
        let (processing_time, aborted) = context.into_handler_outcome();
        self.actors[usize::from(slot)] = Some(actor);
        self.notify_monitor(slot, event, &MonitorEvent::Started, recorder);
        self.report_majority();
        self.process_handler_output(slot, event, facts, processing_time, aborted, recorder);
        self.report_state(slot, event, recorder);
        self.report_calm();
    }

    /// Shows the state of the actor at `slot` to the monitor, if the monitor wants it and the actor is running.
    #[inline(always)]
    fn report_state(&mut self, slot: ActorIndex, event: EventId, recorder: &mut TraceRecorder<'_>) {
        if self.monitor.watches_states()
            && let Some(state) = &self.actors[usize::from(slot)]
        {
            let mut report = MonitorReport::default();
            let cost = self.monitor.on_state(
                self.kernel.now(),
                self.kernel.actor_id(slot),
                state,
                &mut self.kernel.coverage,
                &mut report,
            );
            self.kernel.extra_cpu_event_equivalents =
                self.kernel.extra_cpu_event_equivalents.saturating_add(cost);
            self.record_monitor_report(report, event, recorder);
        }
    }

    /// Removes the message with `message_handle` from the network, and passes it to the handler of the actor at `slot`. Does
    /// nothing if that actor is not running.
    #[inline]
    fn deliver_message(&mut self, slot: ActorIndex, message_handle: u32, recorder: &mut TraceRecorder<'_>) {
        if self.actors[usize::from(slot)].is_none() {
            return;
        }
        let (id, sender, sent_by) = self.kernel.remove_delivered_message(message_handle);
        let Some(message) = self.messages_and_disks.take_message(message_handle) else { return };
        let from = self.kernel.actor_id(sender);
        let content = crate::Message::trace_digest(&message, from.raw().into());
        let event = self.kernel.record_delivery(slot, (id, sent_by), content, recorder);
        if let Some(whom) =
            self.kernel.byzantine_behaviour_of(slot).and_then(|how| P::overlooked(&message, how))
            && self.kernel.is_censoring_client(slot, whom)
        {
            let why = || format!("acts maliciously: pretends that it never heard from {whom}");
            return self.run_handler(slot, event, recorder, |_, context| context.note_decision(why));
        }
        self.run_handler(slot, event, recorder, |actor, context| {
            P::handle(actor, Event::Message { from, message }, context);
        });
    }

    /// Records an actor's input, such as a message, a timer or a completed sync, as a trace event, and passes it to the actor's
    /// handler.
    fn dispatch_input(&mut self, slot: ActorIndex, item: QueuedActorInput, recorder: &mut TraceRecorder<'_>) {
        if self.actors[usize::from(slot)].is_none() {
            return;
        }
        let (event, input) = match item {
            QueuedActorInput::Message(flight) => return self.deliver_message(slot, flight, recorder),
            QueuedActorInput::TimerFired { packed_timer_id, .. } => {
                let event = self.kernel.fire_timer(slot, packed_timer_id, recorder);
                (event, Event::Timer(P::Timer::unpack(packed_timer_id)))
            }
            QueuedActorInput::SyncCompleted { id, triggering_event } => {
                let event = self.kernel.begin_event(
                    Some(slot),
                    EventKind::DiskSynced,
                    Some(triggering_event),
                    id.0,
                    recorder,
                );
                for (of, to) in self.kernel.send_messages_awaiting_sync(slot, id.0 + 1, event, recorder) {
                    self.clone_message_payload(of, to);
                }
                (event, Event::Synced(id))
            }
            QueuedActorInput::DiskFailed { is_disk_full, triggering_event } => {
                self.kernel.mark_disk_failure_reported(slot);
                let kind = EventKind::DiskFailed;
                let event = self.kernel.begin_event(
                    Some(slot),
                    kind,
                    Some(triggering_event),
                    u64::from(is_disk_full),
                    recorder,
                );
                (event, Event::DiskFailed { full: is_disk_full })
            }
            QueuedActorInput::LabCommand(at) => {
                let Some(IssuedLabCommand { command_name, args, triggering_event }) =
                    self.kernel.issued_lab_command(at).cloned()
                else {
                    return;
                };
                let mut content = 0;
                crate::trace::digest::mix_into_hash(&mut content, &args);
                let event = self.kernel.begin_event(
                    Some(slot),
                    EventKind::LabCommand,
                    Some(triggering_event),
                    content,
                    recorder,
                );
                if let Some(trace) = recorder.trace.as_deref_mut() {
                    trace.facts.goals.settle(event, self.kernel.now(), |goal: &Delivery| {
                        (goal.0 == triggering_event).then_some(GoalOutcome::Reached)
                    });
                }
                (event, Event::LabCommand { verb: command_name, words: args.to_vec() })
            }
        };
        self.run_handler(slot, event, recorder, |actor, context| P::handle(actor, input, context));
    }

    /// Runs the event handler `handle` on the actor at index `slot`, for an `event` that is already in the trace. The facts that
    /// the handler reports are passed to the monitor. The actor then stays busy for the handler's processing time, or crashes if
    /// the handler aborted.
    #[inline(always)]
    fn run_handler(
        &mut self,
        slot: ActorIndex,
        event: EventId,
        recorder: &mut TraceRecorder<'_>,
        handle: impl FnOnce(&mut P::Actor, &mut Context<'_, P>),
    ) {
        let Self { kernel, messages_and_disks, settings, actors, .. } = self;
        let Some(actor) = &mut actors[usize::from(slot)] else { return };
        let mut facts = SmallVec::new();
        let trace =
            TraceRecorder { trace: recorder.trace.as_deref_mut(), notes: recorder.notes.as_deref_mut() };
        let mut context = Context::new(kernel, messages_and_disks, settings, trace, slot, event, &mut facts);
        handle(actor, &mut context);
        let (processing_time, aborted) = context.into_handler_outcome();
        if facts.is_empty() && aborted.is_none() {
            self.kernel.finish_handler(slot, processing_time);
        } else {
            self.process_handler_output(slot, event, facts, processing_time, aborted, recorder);
        }
        self.report_state(slot, event, recorder);
        self.report_calm();
        if self.monitor.due().is_some_and(|due| due <= self.kernel.now()) {
            let mut report = MonitorReport::with_clocks(self.kernel.monotonic_time(slot), None);
            self.monitor.on_due(self.kernel.now(), &mut report);
            self.record_monitor_report(report, event, recorder);
        }
    }

    fn clone_message_payload(&mut self, from_handle: u32, to_handle: u32) {
        if let Some(message) = self.messages_and_disks.get_message(from_handle).cloned() {
            self.messages_and_disks.store_message_at_handle(to_handle, message);
        }
    }

    fn process_handler_output(
        &mut self,
        slot: ActorIndex,
        event: EventId,
        facts: SmallVec<P::Fact, 4>,
        processing_time: Span,
        aborted: Option<AbortReason>,
        recorder: &mut TraceRecorder<'_>,
    ) {
        for fact in &facts {
            crate::trace::digest::mix_without_text(&mut self.kernel.trace_hash, fact);
            self.notify_monitor(slot, event, &MonitorEvent::Fact(fact), recorder);
        }
        match aborted {
            None => self.kernel.finish_handler(slot, processing_time),
            Some(aborted) => {
                let id = self.kernel.actor_id(slot);
                let sentence = match &aborted.mistake {
                    Some(_) => format!("{id} aborts at {}", aborted.reason),
                    None => format!("{id} aborts: {}", aborted.reason),
                };
                self.kernel.record_kernel_fact(slot, event, "aborted", sentence, recorder);
                self.crash_actor(slot, event, None, false, recorder);
                self.kernel.actor_mut(slot).abort_reason = Some(aborted);
            }
        }
    }

    /// Tells the invariant monitor that `happening` occurred at the actor with index `slot`, during `event`. It then records any
    /// violations and coverage goals that the monitor reports.
    fn notify_monitor(
        &mut self,
        slot: ActorIndex,
        event: EventId,
        happening: &MonitorEvent<'_, P>,
        recorder: &mut TraceRecorder<'_>,
    ) {
        let reference = self.monitor.reference().and_then(|id| self.kernel.actor_index_of(id));
        let clock = |slot| self.kernel.monotonic_time(slot);
        let whole = self.monitor.looks_around() && self.kernel.is_cluster_fault_free();
        let mut report =
            MonitorReport::with_clocks(clock(slot), reference.map(clock)).with_cluster_healthy(whole);
        let (now, id) = (self.kernel.now(), self.kernel.actor_id(slot));
        let state = self.actors[usize::from(slot)].as_ref();
        self.monitor.observe(now, id, happening, state, &mut report);
        self.record_monitor_report(report, event, recorder);
    }

    /// Crashes an actor, which may lose some of its unsynced writes. Its disk keeps the first `surviving_writes` of them, or a
    /// random number if that is `None`.
    ///
    /// If any write is lost, a torn (partial) write may remain on the disk. It always does if `torn` is set. Otherwise it does
    /// half of the time, but only if `surviving_writes` is `None`.
    fn crash_actor(
        &mut self,
        slot: ActorIndex,
        event: EventId,
        surviving_writes: Option<u32>,
        torn: bool,
        recorder: &mut TraceRecorder<'_>,
    ) {
        self.kernel.crash_actor(slot, event, recorder);
        self.actors[usize::from(slot)] = None;
        let mut draw = self.kernel.actor_rng(slot, crate::environment::random::RandomPurpose::Crash);
        let disk = self.messages_and_disks.disk_mut(slot);
        let pending = disk.unsynced_write_count();
        let kept =
            surviving_writes.unwrap_or_else(|| draw.random_below(u64::from(pending) + 1) as u32).min(pending);
        disk.crash(kept);
        let tore =
            kept < pending && (torn || (surviving_writes.is_none() && draw.chance_in_basis_points(5_000)));
        self.kernel.actor_mut(slot).disk.has_torn_write = tore;
        self.kernel.trace_hash = mix_u64(self.kernel.trace_hash, u64::from(kept) << 1 | u64::from(tore));
        self.notify_monitor(slot, event, &MonitorEvent::Crashed, recorder);
        self.report_majority();
    }

    fn report_majority(&mut self) {
        if self.monitor.watches_majority() {
            self.monitor.on_majority(self.kernel.now(), &self.kernel.connected_majority());
        }
        self.report_calm();
    }

    #[inline(always)]
    fn report_calm(&mut self) {
        if self.monitor.awaits_calm()
            && let Some(from) = self.kernel.calm_from()
        {
            self.monitor.on_calm(from);
        }
    }

    fn init_trace_if_empty(&self, recorder: &mut TraceRecorder<'_>) {
        let Some(trace) = recorder.trace.as_deref_mut() else { return };
        if trace.timeline.lanes.is_empty() {
            let ids = self.kernel.actor_indices().map(|slot| self.kernel.actor_id(slot));
            trace.timeline.lanes = ids
                .map(|id| TimelineLane { actor: id, name: id.to_string().into(), bands: Vec::new() })
                .collect();
            trace.facts.display_names = crate::protocol::display_names_under::<P>(&self.parameters);
            trace.timeline.sites = P::sites(&P::settings(&self.setup.parameters));
        }
    }
}

impl<P: Protocol> Simulation for World<P> {
    fn fork(&self) -> Box<dyn Simulation> {
        Box::new(self.clone())
    }

    fn setup(&self) -> &RunSetup {
        &self.setup
    }

    fn moment(&self) -> RunPosition {
        self.kernel.run_position()
    }

    fn events(&self) -> EventId {
        self.kernel.event_count()
    }

    fn messages(&self) -> MessageId {
        self.kernel.next_message_id()
    }

    fn next(&mut self) -> Option<NextEvent> {
        let (at, slot) = match self.kernel.move_mode {
            None => self.kernel.peek_next_time_and_actor()?,
            Some(_) => self.peek_next_in_move_mode()?,
        };
        Some(NextEvent { at, actor: slot.map(|slot| self.kernel.actor_id(slot)) })
    }

    fn advance(
        &mut self,
        until: RunPosition,
        max_events: u64,
        recorder: &mut TraceRecorder<'_>,
    ) -> StopReason {
        self.init_trace_if_empty(recorder);
        self.kernel.extra_cpu_event_equivalents = 0;
        let last = self.kernel.event_count().0.saturating_add(max_events);
        while self.kernel.event_count().0.saturating_add(self.kernel.extra_cpu_event_equivalents) < last {
            let halted = self.kernel.halt_reason.clone().map(StopReason::Stuck);
            if let Some(stop) = halted.or_else(|| self.step_once(until, recorder)) {
                if matches!(stop, StopReason::ReachedTargetTime | StopReason::NoMoreEvents) {
                    self.check_deadlines_after_last_event(recorder);
                }
                if let Some(trace) = recorder.trace.as_deref_mut() {
                    trace.timeline.end = self.kernel.now();
                }
                return self.kernel.halt_reason.clone().map_or(stop, StopReason::Stuck);
            }
        }
        StopReason::EventLimitReached
    }

    fn set_commands(&mut self, commands: Arc<[TimedCommand]>) {
        self.setup.commands = Arc::clone(&commands);
        self.kernel.set_commands(commands);
    }

    fn add_commands(&mut self, added: &[TimedCommand]) {
        self.kernel.add_commands(added);
    }

    fn digest(&self) -> u64 {
        crate::environment::random::finalize_hash(self.kernel.trace_hash)
    }

    fn state_digest(&self) -> u64 {
        let mut hash = self.kernel.trace_hash;
        for (actor, disk) in self.actors.iter().zip(&self.messages_and_disks.disks) {
            crate::trace::digest::mix_into_hash(&mut hash, actor);
            crate::trace::digest::mix_into_hash(&mut hash, disk.durable());
        }
        for at in self.kernel.in_flight_messages.handles_oldest_first() {
            if let Some(message) = self.messages_and_disks.get_message(at) {
                hash = mix_u64(hash, self.kernel.in_flight_messages.get(at).arrives_at.0);
                crate::trace::digest::mix_into_hash(&mut hash, message);
            }
        }
        hash
    }

    fn view(&self) -> ClusterView {
        views::build_view(self)
    }

    fn whiteboard(&self, past: &TraceSoFar<'_>) -> Option<Whiteboard> {
        let sketch = P::WHITEBOARD?;
        Some(sketch(&self.cluster(), past))
    }

    fn advance_collecting_rules(&mut self, until: RunPosition, events: u64) -> Vec<RuleFiring> {
        self.kernel.rule_firings = Some(Vec::new());
        self.advance(until, events, &mut TraceRecorder::for_decision_notes(&mut Vec::new()));
        self.kernel.rule_firings.take().unwrap_or_default()
    }

    fn unsynced_writes(&self, node: ActorId) -> u32 {
        self.kernel
            .actor_index_of(node)
            .map_or(0, |slot| self.messages_and_disks.disks[usize::from(slot)].unsynced_write_count())
    }

    fn compare_nodes(&self, first: ActorId, second: ActorId) -> Option<Vec<(u64, FieldComparison)>> {
        let compare = P::NODE_COMPARATOR?;
        Some(self.actor(first).zip(self.actor(second)).map_or_else(Vec::new, |(a, b)| compare(a, b)))
    }

    fn program_state(&self, node: ActorId) -> Option<String> {
        P::program_state(self.actor(node)?)
    }

    fn actor_state(&self, actor: ActorId) -> Option<&dyn std::any::Any> {
        Some(self.actor(actor)?)
    }

    fn durable_state(&self, actor: ActorId) -> Option<&dyn std::any::Any> {
        Some(self.messages_and_disks.disks[usize::from(self.kernel.actor_index_of(actor)?)].durable())
    }

    fn message_in_flight(&self, message: MessageId) -> Option<&dyn std::any::Any> {
        Some(self.messages_and_disks.get_message(self.kernel.handle_of_message(message)?)?)
    }

    fn compile_expression(&self, source: &str) -> Option<crate::debug::CompiledExpression> {
        P::compile_expression(&self.settings, source)
    }

    fn debuggee(&self, node: ActorId) -> Option<Box<dyn crate::debug::Debuggee>> {
        let slot = usize::from(self.kernel.actor_index_of(node)?);
        P::debuggee(&self.settings, self.actors[slot].as_ref(), self.messages_and_disks.disks[slot].durable())
    }

    fn replace_probe(&mut self, probe: Option<Box<crate::debug::Probe>>) -> Option<Box<crate::debug::Probe>> {
        std::mem::replace(self.kernel.probe.get(), probe)
    }

    fn send_call(&self, message: MessageId) -> Option<crate::debug::SendCall> {
        self.messages_and_disks.get_message(self.kernel.handle_of_message(message)?)?.send_call()
    }

    fn write_value(&self, root: crate::debug::Root, writer: &mut crate::debug::TreeWriter<'_>) {
        self.write_root(root, writer);
    }

    fn value_version(&self, root: crate::debug::Root) -> Option<u64> {
        self.root_version(root)
    }

    fn extra_cost(&self) -> u64 {
        self.kernel.extra_cpu_event_equivalents
    }

    fn advance_collecting_output(&mut self, until: RunPosition, events: u64) -> Vec<crate::debug::Printed> {
        self.kernel.output = Some(Vec::new());
        self.advance(until, events, &mut TraceRecorder::discarding());
        self.kernel.output.take().unwrap_or_default()
    }

    fn sketch(&self, node: ActorId) -> Option<crate::lab::search_support::StateSketch> {
        P::sketch(self.actor(node)?)
    }

    fn coverage(&self) -> &Coverage {
        &self.kernel.coverage
    }

    fn lines_never_reached(&self, reached: &[bool]) -> Option<Vec<u32>> {
        P::lines_never_reached(&self.settings, reached)
    }

    fn actor_view(&self, actor: ActorId) -> Option<crate::view::ActorView> {
        let slot = self.kernel.actor_indices().find(|slot| self.kernel.actor_id(*slot) == actor)?;
        Some(views::build_actor_view(self, slot))
    }

    fn messages_since(&self, first: MessageId) -> Vec<MessageContents> {
        let (flights, sent) = (&self.kernel.in_flight_messages, first..self.messages());
        let contents = |handle| {
            let message = self.messages_and_disks.get_message(handle)?;
            Some(MessageContents {
                id: flights.get(handle).id,
                label: message.label(),
                digest: crate::trace::digest::hash_of(message),
                subjects: subjects_of(message),
                body: message.program_body(),
            })
        };
        flights
            .matching_handles(|flight| sent.contains(&flight.id))
            .into_iter()
            .filter_map(contents)
            .collect()
    }

    fn fork_with_setting(&self, id: &str, value: &str) -> Option<Box<dyn Simulation>> {
        let mut fork = Box::new(self.clone());
        fork.try_set_live_parameter(id, value).then_some(fork)
    }

    fn effect_digest(&self, actor: ActorId) -> u64 {
        let mut hash = self.kernel.trace_hash;
        let Some(slot) = self.kernel.actor_index_of(actor) else { return hash };
        let (state, disk) = (self.kernel.actor(slot), &self.messages_and_disks.disks[usize::from(slot)]);
        crate::trace::digest::mix_into_hash(&mut hash, &self.actors[usize::from(slot)]);
        let timers = state.timers.iter().fold(0, |sum: u64, timer| sum.wrapping_add(timer.deadline.0));
        hash = [timers, disk.total_write_count(), state.disk.messages_awaiting_sync.len() as u64]
            .into_iter()
            .fold(hash, mix_u64);
        for handle in self.kernel.in_flight_messages.matching_handles(|flight| flight.from == slot) {
            let flight = self.kernel.in_flight_messages.get(handle);
            hash = mix_u64(hash, flight.arrives_at.0);
            crate::trace::digest::mix_into_hash(&mut hash, &self.messages_and_disks.get_message(handle));
        }
        hash
    }

    fn interruptible_sends(&self, node: ActorId) -> u32 {
        self.actor(node).map_or(0, P::interruptible_sends)
    }

    fn refuses(&self, command: &Command) -> bool {
        self.monitor.refusal(self.kernel.now(), command).is_some()
    }

    fn is_taking_moves(&self) -> bool {
        self.kernel.move_mode.is_some()
    }

    fn waiting(&self) -> Option<crate::command::moves::Waiting> {
        let names = crate::protocol::display_names_under::<P>(&self.parameters);
        let mut waiting = self.kernel.waiting(names, &moves::timer_kinds::<P>(&self.actors))?;

        // A move names a client's request as its receiver does. A subtype only renames a request, so its number stays the same.
        let flights = &self.kernel.in_flight_messages;
        for (message, handle) in waiting.messages.iter_mut().zip(flights.handles_oldest_first()) {
            if self.kernel.actor_id(flights.get(handle).from).is_client()
                && flights.get(handle).is_request
                && let Some(subtype) =
                    self.messages_and_disks.get_message(handle).and_then(crate::Message::subtype)
            {
                message.selector.kind = Some(subtype.into());
            }
        }
        Some(waiting)
    }

    fn position_for_move(&self, command: &Command) -> Option<RunPosition> {
        self.is_taking_moves().then(|| self.earliest_position_of_move(command))
    }

    fn every_order(&self, task: crate::lab::every_order::Task) -> Option<crate::lab::every_order::Started> {
        P::every_order(self, task)
    }

    fn bytes_sent(&self, actor: ActorId) -> u64 {
        self.kernel.actor_index_of(actor).map_or(0, |slot| self.kernel.actor(slot).bytes_sent)
    }

    fn standings(&self) -> &[InvariantStatus] {
        &self.invariant_statuses
    }

    fn doubts(&self) -> Vec<crate::protocol::Doubt> {
        self.monitor.doubts()
    }

    fn who(&self, role: &str) -> Option<ActorId> {
        self.resolve_role(role)
    }

    fn scan(&self) -> Vec<(&'static str, String)> {
        let named = |(at, sentence)| {
            P::invariants().get(at).map(|invariant: &crate::lab::Invariant| (invariant.name, sentence))
        };
        P::scan(&self.cluster()).into_iter().filter_map(named).collect()
    }

    fn parameters(&self) -> &Parameters {
        &self.parameters
    }

    fn chaos(&self) -> &[TimedCommand] {
        &self.kernel.chaos_commands
    }

    fn preview(&self, command: &Command) -> String {
        views::describe_command_without_executing(self, command)
    }

    fn hand_moment(&mut self) -> RunPosition {
        self.kernel.position_for_user_command()
    }

    fn weight(&self) -> u64 {
        let actors = self.actors.len() as u64;
        let messages = self.messages_and_disks.messages.len() as u64;
        let states = self.actors.iter().zip(&self.messages_and_disks.disks);
        let heap: u64 = states.map(|(actor, disk)| P::heap_bytes(actor.as_ref(), disk.durable())).sum();
        actors * (size_of::<P::Actor>() as u64 + 600)
            + messages * (size_of::<P::Message>() as u64 + 120)
            + heap
            + self.kernel.coverage.reached.len() as u64
            + self.kernel.in_flight_messages.heap_bytes()
    }
}

/// Returns a message's short label for the cluster diagram, and a description of its full contents.
fn message_label_and_detail<M: Message>(message: &M) -> (String, String) {
    (message.label(), message.detail())
}
