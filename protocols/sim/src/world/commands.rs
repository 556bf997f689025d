//! Executes commands. Protocol-dependent commands are handled here, and the rest in [`crate::kernel::faults`].

use super::World;
use super::moves::timer_kinds;
use crate::Time;
use crate::command::moves::{self, ModeCommand};
use crate::command::progress::Delivery;
use crate::command::{ActorSelector, Command, LinkSelector, MessageSelector, built_in_program_refusal};
use crate::environment::random::RandomPurpose;
use crate::ids::EventId;
use crate::kernel::ActorIndex;
use crate::kernel::faults::ProtocolDependentEffect;
use crate::kernel::state::{IssuedLabCommand, QueuedActorInput};
use crate::kernel::step::ActorInputAdmission;
use crate::protocol::{Monitor as _, MonitorEvent, Protocol, Timer};
use crate::trace::coverage::FaultKind;
use crate::trace::timeline_data::ExecutedCommand;
use crate::trace::{EventKind, TraceRecorder};
use crate::view::ActorStatus;
use std::sync::Arc;

impl<P: Protocol> World<P> {
    pub(super) fn execute_command(
        &mut self,
        by_chaos: bool,
        command_index: u32,
        recorder: &mut TraceRecorder<'_>,
    ) {
        let list = if by_chaos { &self.kernel.chaos_commands } else { &self.kernel.scripted_commands };
        let Some(mut timed) = list.get(command_index as usize).cloned() else { return };
        if timed.disabled {
            return;
        }
        crate::protocol::display_names_under::<P>(&self.parameters).update_names(&mut timed.command);
        let expanded_commands = self.resolve_sites_and_roles(&timed.command);
        let mark = recorder.trace.as_deref().map_or(0, |trace| trace.timeline.marks.len() as u32);
        let mut content = 0;
        crate::trace::digest::mix_without_text(&mut content, &timed.command);
        let event = self.kernel.begin_event(None, EventKind::Command(mark), None, content, recorder);
        if let Some(trace) = recorder.trace.as_deref_mut() {
            let executed = ExecutedCommand::new(self.kernel.now(), event, timed.command.clone());
            trace.timeline.marks.push(ExecutedCommand { by_chaos, ..executed });
        }
        let as_move = self.kernel.assess_move(&expanded_commands, &timer_kinds::<P>(&self.actors));
        if let Some((record, trace)) = as_move.as_ref().zip(recorder.trace.as_deref_mut()) {
            trace.facts.annotations.push((event, Arc::new(record.clone())));
        }
        let is_late = as_move.as_ref().is_some_and(|record| record.lateness.is_some());
        if let Some(mode) = &mut self.kernel.move_mode {
            mode.has_been_late |= is_late;
        }
        let mut done = false;
        for order in &expanded_commands {
            done |= self.try_execute_resolved_command(order, event, recorder);
        }
        if by_chaos {
            self.kernel.resume_random_faults();
        }
        let is_fault = done
            && timed.command.is_fault()
            && !(as_move.is_some() && moves::only_chooses_order(&timed.command));
        if is_fault && let Some(kind) = FaultKind::injected_by(&timed.command) {
            self.kernel.coverage.faults.insert(kind);
        }
        if is_fault || is_late {
            self.has_unhealed_fault = true;
            self.notify_monitor(0, event, &MonitorEvent::Disturbed, recorder);
        }
        if !done && let Some(trace) = recorder.trace.as_deref_mut() {
            let why = self.explain_no_effect(&timed.command, &expanded_commands);
            if let Some(mark) = trace.timeline.marks.get_mut(mark as usize) {
                (mark.nothing_to_do, mark.why) = (true, why.into());
            }
        }
        // Some faults are instantaneous, such as dropping a message or firing a timer.
        self.mark_healed_if_faults_ended(event, recorder);
        self.report_majority();
    }

    fn try_execute_resolved_command(
        &mut self,
        command: &Command,
        event: EventId,
        recorder: &mut TraceRecorder<'_>,
    ) -> bool {
        let is_move = self.kernel.move_mode.is_some() || ModeCommand::of(command).is_some();
        match command {
            _ if is_move && moves::only_chooses_order(command) => {
                let was_on = self.kernel.move_mode.is_some();
                let has_effect = self.kernel.apply_ordering_move(command, &timer_kinds::<P>(&self.actors));
                if !was_on && self.kernel.move_mode.is_some() {
                    self.begin_moves(event);
                }
                has_effect
            }
            _ if self.monitor.refusal(self.kernel.now(), command).is_some() => false,
            Command::Fire { who, timer } => self.try_fire_timer(who, timer, recorder),
            Command::Set { parameter, value } => self.try_set_live_parameter(parameter, value),
            Command::Tamper { which, how } => self.try_tamper_with_message(which, how),
            Command::LabCommand { verb, who, words } => {
                built_in_program_refusal::<P>(&self.parameters, verb, words).is_none()
                    && self.try_issue_lab_command(verb, who, words, event, recorder)
            }
            // In move mode every message is held, which must not make `release c1` mean something else.
            _ if self.kernel.move_mode.is_some() && self.try_release_as_request(command, event, recorder) => {
                true
            }
            other => {
                let (done, effects) = self.kernel.apply_command(other, event, recorder);
                for effect in effects {
                    self.apply_command_effect(effect, event, recorder);
                }
                done || self.try_release_as_request(other, event, recorder)
            }
        }
    }

    /// Carries out `release c1` as the lab's request of that name, if it has one. The parser cannot tell that request from the
    /// command that releases held messages.
    fn try_release_as_request(
        &mut self,
        command: &Command,
        event: EventId,
        recorder: &mut TraceRecorder<'_>,
    ) -> bool {
        let Command::Release(LinkSelector::Of(who @ ActorSelector::Actor(actor))) = command else {
            return false;
        };
        let request =
            Command::LabCommand { verb: "release".into(), who: who.clone(), words: Default::default() };
        actor.is_client()
            && crate::command::validate_command::<P>(&request, &self.parameters).is_ok()
            && self.try_execute_resolved_command(&request, event, recorder)
    }

    fn apply_command_effect(
        &mut self,
        effect: ProtocolDependentEffect,
        event: EventId,
        recorder: &mut TraceRecorder<'_>,
    ) {
        match effect {
            ProtocolDependentEffect::CrashActor { actor_index, surviving_writes, has_torn_write } => {
                let sentence = format!("{} crashes", self.kernel.actor_id(actor_index));
                self.kernel.record_kernel_fact(actor_index, event, "crashed", sentence, recorder);
                self.crash_actor(actor_index, event, surviving_writes, has_torn_write, recorder);
            }
            ProtocolDependentEffect::StartActor(actor_index) => {
                // A heal restarts nodes too.
                let restart = Command::Restart(ActorSelector::Actor(self.kernel.actor_id(actor_index)));
                if self.monitor.refusal(self.kernel.now(), &restart).is_none() {
                    self.start_actor(actor_index, recorder);
                }
            }
            ProtocolDependentEffect::WipeDisk(actor_index) => {
                self.messages_and_disks.disk_mut(actor_index).wipe();
                self.kernel.actor_mut(actor_index).disk.was_wiped = true;
                let sentence = format!("{}'s disk is wiped", self.kernel.actor_id(actor_index));
                self.kernel.record_kernel_fact(actor_index, event, "wiped", sentence, recorder);
            }
            ProtocolDependentEffect::CopyMessagePayload { from_handle, duplicate_handle: to_handle } => {
                self.clone_message_payload(from_handle, to_handle)
            }
            // A partial heal must not start the deadlines that apply after a heal.
            ProtocolDependentEffect::NotifyMonitorOfHeal { is_whole_cluster: false } => {
                self.notify_monitor(0, event, &MonitorEvent::Disturbed, recorder)
            }
            ProtocolDependentEffect::NotifyMonitorOfHeal { is_whole_cluster: true } => {
                self.notify_monitor_of_healing(event, recorder)
            }
        }
    }

    fn notify_monitor_of_healing(&mut self, event: EventId, recorder: &mut TraceRecorder<'_>) {
        self.has_unhealed_fault = false;
        for slot in self.kernel.actor_indices() {
            self.notify_monitor(slot, event, &MonitorEvent::Healed, recorder);
        }
    }

    /// Records that the cluster has healed, if all its faults have now expired or been repaired one by one. It notes the time in
    /// the trace and notifies the monitor. Does nothing if no fault was injected since the cluster last healed.
    pub(super) fn mark_healed_if_faults_ended(&mut self, event: EventId, recorder: &mut TraceRecorder<'_>) {
        if !self.has_unhealed_fault || !self.kernel.is_cluster_fault_free() {
            return;
        }
        let now = self.kernel.now();
        if let Some(trace) = recorder.trace.as_deref_mut() {
            trace.timeline.whole.push((event, now));
        }
        self.notify_monitor_of_healing(event, recorder);
    }

    fn try_fire_timer(
        &mut self,
        selector: &ActorSelector,
        timer: &str,
        recorder: &mut TraceRecorder<'_>,
    ) -> bool {
        let Some(slot) = self.kernel.resolve_actor(selector) else { return false };
        let (name, number) = moves::split_timer(timer);
        let timers = &self.kernel.actor(slot).timers;
        let mut named = timers
            .oldest_first()
            .into_iter()
            .filter(|timer| P::Timer::unpack(timer.packed_timer_id).name() == name);
        let of_program =
            || timers.get(P::find_program_timer(self.actors[usize::from(slot)].as_ref()?, timer)?.pack());
        let set = named.nth((number as usize).saturating_sub(1)).or_else(of_program).copied();
        let Some(timer) = set else { return false };
        self.handle_or_enqueue_input(
            slot,
            QueuedActorInput::TimerFired {
                packed_timer_id: timer.packed_timer_id,
                generation: timer.generation,
            },
            recorder,
        );
        true
    }

    /// Lets an actor handle an event now, or queues it until the actor is idle.
    pub(super) fn handle_or_enqueue_input(
        &mut self,
        slot: ActorIndex,
        input: QueuedActorInput,
        recorder: &mut TraceRecorder<'_>,
    ) {
        if let ActorInputAdmission::HandleNow = self.kernel.queue_input_unless_idle(slot, input) {
            self.dispatch_input(slot, input, recorder);
        }
    }

    /// What this assignment would change that cannot change once the run is under way.
    pub(super) fn fixed_by_start(&self, parameter: &str, value: &str) -> Option<&'static str> {
        let mut parameters = self.parameters.clone();
        parameters.set(parameter, value).ok()?;
        P::fixed_by_start(&self.settings, &P::settings(&parameters))
            .filter(|_| self.kernel.now() > Time::ZERO)
    }

    pub(super) fn try_set_live_parameter(&mut self, parameter: &str, value: &str) -> bool {
        if self.fixed_by_start(parameter, value).is_some() {
            return false;
        }
        let before = self.parameters.clone();
        let live = self.parameters.find(parameter).is_ok_and(|(_, spec)| spec.live);
        if !live || self.parameters.set(parameter, value).is_err() || self.parameters == before {
            return false;
        }
        let mut settings = P::settings(&self.parameters);
        P::adapt_settings(&mut settings, &self.cluster());
        self.settings = settings;
        self.monitor.set(&self.settings);
        self.kernel.network = P::network(&self.settings).into();
        true
    }

    fn try_tamper_with_message(&mut self, selector: &MessageSelector, behaviour: &str) -> bool {
        let Some(at) = self.kernel.resolve_message_handle(selector) else { return false };
        let flight = *self.kernel.in_flight_messages.get(at);
        let draw = self.kernel.actor_rng(flight.from, RandomPurpose::MessageTampering).random_u64();
        let to = self.kernel.actor_id(flight.to);
        match self
            .messages_and_disks
            .get_message(at)
            .and_then(|message| P::bend(message, behaviour, to, draw))
        {
            None => false,
            Some(bent) => {
                self.messages_and_disks.store_message_at_handle(at, bent);
                true
            }
        }
    }

    fn try_issue_lab_command(
        &mut self,
        verb: &Arc<str>,
        selector: &ActorSelector,
        args: &[Arc<str>],
        event: EventId,
        recorder: &mut TraceRecorder<'_>,
    ) -> bool {
        let Some(named) = self.kernel.resolve_actor(selector) else { return false };
        let id = self.kernel.actor_id(named);
        let target = P::addressee(verb, id, &self.cluster());
        let target: Option<ActorIndex> = target.and_then(|id| self.kernel.actor_index_of(id));
        let Some(slot) = target.filter(|slot| self.kernel.is_running(*slot)) else { return false };
        let args = crate::command::resolve_roles_in_args(args, &|selector| self.resolve_actor(selector));
        if P::switches_on(verb) && self.kernel.actor(named).status == ActorStatus::NotStarted {
            self.start_actor(named, recorder);
        }
        // Another node may handle the verb (the leader handles `add n6`), so pass the target's ID as an argument.
        let mut all: Vec<Arc<str>> = Vec::with_capacity(args.len() + 1);
        if id.is_node() {
            all.push(id.to_string().into());
        }
        all.extend(args);
        let asked =
            IssuedLabCommand { command_name: Arc::clone(verb), args: all.into(), triggering_event: event };
        let input = self.kernel.store_lab_command(asked);
        if let Some(trace) = recorder.trace.as_deref_mut() {
            let actor = self.kernel.actor_id(slot);
            trace.add_goal(
                event,
                actor,
                Arc::new(Delivery(event)),
                format!("{actor} has not handled the command"),
            );
        }
        self.handle_or_enqueue_input(slot, input, recorder);
        true
    }
}
