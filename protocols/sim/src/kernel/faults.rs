//! Injects and ends faults in nodes, links, messages, disks and clocks.
//!
//! [`Kernel::apply_command`] does the protocol-independent work, and returns the rest as [`ProtocolDependentEffect`]s.

use super::in_flight::{DeliveryStage, PlannedDeliveryOutcome};
use super::links::PendingMessageDrops;
use super::overrides::{Expires, FaultId, Lifetime};
use super::state::{ActorFaults, ByzantineFault, FaultTarget, QueuedActorInput};
use super::{ActorIndex, Kernel};
use crate::command::syntax::{
    ActorSelector, ClockChange, Command, DiskFaultOrRepair, LinkQualityOverrides, LinkSelector,
    MessageSelector,
};
use crate::environment::clock::MAX_DRIFT_PPB;
use crate::environment::sites::Sites;
use crate::ids::{ActorId, EventId};
use crate::time::{Span, Time};
use crate::trace::timeline_data::{MessageOutcome, TimelineActorState};
use crate::trace::{EventKind, TraceRecorder};
use crate::view::ActorStatus;
use std::sync::Arc;

/// The part of a command that the kernel cannot carry out because it depends on the protocol. [`crate::world`], which owns the
/// actors, disks and message payloads, carries it out.
#[derive(Clone, Debug)]
pub(crate) enum ProtocolDependentEffect {
    /// Crash the node, keeping the first `surviving_writes` of its unsynced writes (a random number if `None`). If
    /// `has_torn_write` is set and a write is lost, recovery reports a torn write.
    CrashActor { actor_index: ActorIndex, surviving_writes: Option<u32>, has_torn_write: bool },
    /// Start this actor.
    StartActor(ActorIndex),
    /// Erase the disk of the stopped node.
    WipeDisk(ActorIndex),
    /// Copy the payload of the message `from_handle` to its duplicate, `duplicate_handle`.
    CopyMessagePayload { from_handle: u32, duplicate_handle: u32 },
    /// Tell the lab's monitor, which checks its guarantees, that a `heal` command has ended the faults. `is_whole_cluster` is
    /// false if the command covered only some nodes.
    NotifyMonitorOfHeal { is_whole_cluster: bool },
}

impl Kernel {
    /// Applies the protocol-independent part of a command. Returns whether the command had any effect, and the protocol-dependent
    /// work that the caller must still carry out.
    pub(crate) fn apply_command(
        &mut self,
        command: &Command,
        event: EventId,
        trace: &mut TraceRecorder<'_>,
    ) -> (bool, Vec<ProtocolDependentEffect>) {
        let mut effects = Vec::new();
        let done = match command {
            Command::Partition { span, .. } | Command::PartitionOneWay { span, .. } => {
                let lifetime = self.start_lifetime(*span, FaultTarget::Partition);
                self.start_partition(command, lifetime)
            }
            Command::Reconnect(which) => self.reconnect(which.as_deref()),
            Command::Crash { who, keep, torn } => self.apply_to_selected_node(who, |kernel, actor_index| {
                let runs = kernel.is_running(actor_index);
                if runs {
                    effects.push(ProtocolDependentEffect::CrashActor {
                        actor_index,
                        surviving_writes: *keep,
                        has_torn_write: *torn,
                    });
                }
                runs
            }),
            Command::Restart(who) => self.apply_to_selected_node(who, |kernel, actor_index| {
                let runs = kernel.is_running(actor_index);
                if !runs {
                    effects.push(ProtocolDependentEffect::StartActor(actor_index));
                }
                !runs
            }),
            Command::Pause { who, span } => {
                self.resolve_actor(who).is_some_and(|actor_index| self.is_running(actor_index))
                    && self.change_faults(who, *span, event, trace, |faults, lifetime| {
                        faults.pause.add(lifetime, ());
                        true
                    })
            }
            Command::Resume(who) => {
                self.change_faults(who, None, event, trace, |faults, _| faults.pause.clear())
            }
            Command::Slow { who, factor, span } => {
                self.change_faults(who, *span, event, trace, |faults, lifetime| {
                    faults.slowdown.add_or_repair(lifetime, (*factor).max(1), 1)
                })
            }
            Command::Clock { who, change: ClockChange::Step(nanos), .. } => {
                self.resolve_actor(who).is_some_and(|actor_index| {
                    let actor = self.actor_mut(actor_index);
                    actor.clock.step_wall_clock(*nanos);
                    actor.total_clock_step_nanos = actor.total_clock_step_nanos.saturating_add(*nanos);
                    *nanos != 0
                })
            }
            Command::Clock { who, change: ClockChange::Drift(ppb), span } => {
                self.resolve_actor(who).is_some_and(|actor_index| {
                    let normal = self.actor(actor_index).inherent_clock_error.drift;
                    self.change_faults(who, *span, event, trace, |faults, lifetime| {
                        faults.drift.add_or_repair(
                            lifetime,
                            (*ppb).clamp(-MAX_DRIFT_PPB, MAX_DRIFT_PPB),
                            normal,
                        );
                        true
                    })
                })
            }
            Command::Disk { who, change, span } => self.apply_to_selected_node(who, |kernel, actor_index| {
                kernel.apply_disk_change(actor_index, change, *span, &mut effects);
                true
            }),
            Command::Byzantine { who, how, to, span } => {
                let fault = (&**how != "off").then(|| ByzantineFault {
                    behaviour: Arc::clone(how),
                    targets: self.resolve_actors(to).into(),
                });
                self.change_faults(who, *span, event, trace, |faults, lifetime| {
                    let starts = fault.is_some();
                    faults.byzantine.add_or_repair(lifetime, fault, None) || starts
                })
            }
            Command::Link { links, quality, span } => self.set_link_quality(links, quality.as_ref(), *span),
            Command::Hold(links) => self.hold_messages_on_links(links),
            Command::Release(links) => self.stop_holding_messages(links),
            Command::Reseed(number) => {
                self.rng_key_prefixes = self.rng_key_prefixes.reseeded_with(*number);
                true
            }
            Command::Drop(which) => match self.resolve_message_handle(which) {
                None => false,
                Some(at) => {
                    self.lose_message(at, MessageOutcome::DroppedByCommand, trace);
                    true
                }
            },
            Command::DropNext { count, which } => self.drop_next_messages(*count, which),
            Command::Delay { which, by } => match self.resolve_message_handle(which) {
                None => false,
                Some(at) => {
                    let flight = *self.in_flight_messages.get(at);
                    let arrives = if flight.stage == DeliveryStage::HeldOnLink {
                        self.now()
                    } else {
                        flight.arrives_at
                    };
                    self.reschedule_arrival(at, arrives + *by, flight.planned_outcome);
                    true
                }
            },
            Command::Deliver(which) => match self.resolve_message_handle(which) {
                None => false,
                Some(at) => {
                    self.deliver_message_now(at);
                    true
                }
            },
            Command::Duplicate(which) => match self.resolve_message_handle(which) {
                None => false,
                Some(at) => {
                    let copy = self.duplicate_by_command(at, trace);
                    effects.push(ProtocolDependentEffect::CopyMessagePayload {
                        from_handle: at,
                        duplicate_handle: copy,
                    });
                    true
                }
            },
            Command::Site { name, who } => {
                let here: Vec<ActorId> =
                    who.iter().copied().filter(|id| self.actor_index_of(*id).is_some()).collect();
                self.update_sites(|sites| sites.set_members(name, &here))
            }
            Command::Apart { sites: names, by } => {
                self.update_sites(|sites| sites.set_latency_between(names, *by))
            }
            Command::Fire { .. }
            | Command::Set { .. }
            | Command::LabCommand { .. }
            | Command::Moves(_)
            | Command::Tamper { .. } => false,
            Command::Heal(who) => {
                self.heal_faults(who, event, trace, &mut effects);
                true
            }
        };
        (done, effects)
    }

    /// Sets the run's initial sites (groups of actors in one location, such as a data centre) and the latencies between them.
    pub(crate) fn init_sites(&mut self, initial_sites: Sites) {
        self.update_sites(|sites| {
            *sites = initial_sites;
            !sites.is_empty()
        });
    }

    /// Applies `change` to the sites and recomputes the inter-site latency of every link. Returns whether anything changed.
    fn update_sites(&mut self, change: impl FnOnce(&mut Sites) -> bool) -> bool {
        if !change(Arc::make_mut(&mut self.sites)) {
            return false;
        }
        let site = |actor_index: ActorIndex| self.sites.site_of(self.actor_id(actor_index));
        let far = |(from, to)| match (site(from), site(to)) {
            (Some(from), Some(to)) if from != to => self.sites.latency_between(from, to),
            _ => Span::ZERO,
        };
        let pairs = self.actor_indices().flat_map(|from| self.actor_indices().map(move |to| (from, to)));
        let all: Vec<Span> = pairs.map(far).collect();
        let apart = all.iter().any(|by| *by > Span::ZERO);
        self.links.inter_site_latencies = if apart { all.into() } else { Arc::default() };
        true
    }

    fn apply_to_selected_node(
        &mut self,
        selector: &ActorSelector,
        act: impl FnOnce(&mut Self, ActorIndex) -> bool,
    ) -> bool {
        match self.resolve_actor(selector) {
            Some(actor_index) if self.actor_id(actor_index).is_node() => act(self, actor_index),
            _ => false,
        }
    }

    // --- pauses, slowdowns, clocks and Byzantine faults ---

    /// Lets `change` edit the selected actor's faults, given the lifetime of a fault that lasts for `span`. Returns what `change`
    /// returns, or false if no actor is selected.
    fn change_faults(
        &mut self,
        selector: &ActorSelector,
        span: Option<Span>,
        event: EventId,
        trace: &mut TraceRecorder<'_>,
        change: impl FnOnce(&mut ActorFaults, Lifetime) -> bool,
    ) -> bool {
        let Some(actor_index) = self.resolve_actor(selector) else { return false };
        let lifetime = self.start_lifetime(span, FaultTarget::Actor(actor_index));
        let done = change(&mut self.actor_mut(actor_index).faults, lifetime);
        self.follow_faults(actor_index, event, trace);
        done
    }

    /// Brings an actor's status and clock into line with its faults, after they have changed.
    pub(super) fn follow_faults(
        &mut self,
        actor_index: ActorIndex,
        event: EventId,
        trace: &mut TraceRecorder<'_>,
    ) {
        let now = self.now();
        let actor = self.actor_mut(actor_index);
        match (actor.status, actor.faults.pause.is_active()) {
            (ActorStatus::Up, true) => {
                actor.status = ActorStatus::Paused;
                self.record_actor_state_change(actor_index, TimelineActorState::Paused, event, trace);
            }
            (ActorStatus::Paused, false) => {
                actor.status = ActorStatus::Up;
                let state = actor.role.map_or(TimelineActorState::Up, TimelineActorState::Role);
                self.record_actor_state_change(actor_index, state, event, trace);
                self.schedule_wakeup_if_needed(actor_index);
            }
            _ => {}
        }
        let actor = self.actor_mut(actor_index);
        let drift = actor.faults.drift.get().copied().unwrap_or(actor.inherent_clock_error.drift);
        if actor.clock.drift_ppb() != drift {
            actor.clock.set_drift(now, drift);
            self.reschedule_timers_after_drift(actor_index);
        }
    }

    /// Returns the Byzantine behaviour that applies to messages from `from` to `to`, if any.
    #[inline]
    pub(crate) fn byzantine_behaviour_towards(&self, from: ActorIndex, to: ActorIndex) -> Option<Arc<str>> {
        let lie = self.actor(from).faults.byzantine_fault()?;
        (lie.targets.is_empty() || lie.targets.contains(&to)).then(|| Arc::clone(&lie.behaviour))
    }

    /// Returns the ID of an actor's Byzantine behaviour, or `None` if the actor is honest. The behaviour is returned even if it
    /// applies only towards some actors.
    #[inline]
    pub(crate) fn byzantine_behaviour_of(&self, actor_index: ActorIndex) -> Option<&str> {
        self.actor(actor_index).faults.byzantine_fault().map(|lie| &*lie.behaviour)
    }

    /// Whether `client` is a victim of `byzantine_node`, assuming that the node's behaviour is to censor clients. The victims are
    /// the clients named in the `byzantine` command that made it Byzantine, or `c1` if it names none.
    pub(crate) fn is_censoring_client(&self, byzantine_node: ActorIndex, client: ActorId) -> bool {
        let Some(lie) = self.actor(byzantine_node).faults.byzantine_fault() else { return false };
        let mut named = lie
            .targets
            .iter()
            .map(|actor_index| self.actor_id(*actor_index))
            .filter(|id| id.is_client())
            .peekable();
        if named.peek().is_none() { client == ActorId::client(1) } else { named.any(|id| id == client) }
    }

    // --- disks ---

    fn apply_disk_change(
        &mut self,
        actor_index: ActorIndex,
        change: &DiskFaultOrRepair,
        span: Option<Span>,
        effects: &mut Vec<ProtocolDependentEffect>,
    ) {
        let lifetime = self.start_lifetime(span, FaultTarget::Actor(actor_index));
        let runs = self.is_running(actor_index);
        let actor = self.actor_mut(actor_index);
        let ActorFaults { disk_slowdown, disk_failing, disk_full, .. } = &mut actor.faults;
        match change {
            DiskFaultOrRepair::Slow(factor) => _ = disk_slowdown.add_or_repair(lifetime, (*factor).max(1), 1),
            DiskFaultOrRepair::FailWritesAndSyncs => _ = disk_failing.add(lifetime, ()),
            DiskFaultOrRepair::Full => _ = disk_full.add(lifetime, ()),
            DiskFaultOrRepair::Healthy => (*disk_slowdown, *disk_failing, *disk_full) = Default::default(),
            DiskFaultOrRepair::CorruptLatestDurableWrite => actor.disk.is_corrupt = true,
            DiskFaultOrRepair::Wipe => {
                if runs {
                    effects.push(ProtocolDependentEffect::CrashActor {
                        actor_index,
                        surviving_writes: Some(0),
                        has_torn_write: false,
                    });
                }
                effects.push(ProtocolDependentEffect::WipeDisk(actor_index));
            }
        }
    }

    // --- links and messages ---

    fn set_link_quality(
        &mut self,
        links: &LinkSelector,
        quality: Option<&LinkQualityOverrides>,
        span: Option<Span>,
    ) -> bool {
        let lifetime = self.start_lifetime(span, FaultTarget::Links);
        let directions = self.resolve_links(links);
        for &(from, to) in &directions {
            match quality {
                Some(quality) => self.links.degrade(from, to, lifetime, quality),
                None => self.links.restore(from, to),
            }
        }
        !directions.is_empty()
    }

    fn hold_messages_on_links(&mut self, links: &LinkSelector) -> bool {
        let directions = self.resolve_links(links);
        for (from, to) in &directions {
            self.links.get_mut(*from, *to).is_holding_messages = true;
        }
        !directions.is_empty()
    }

    fn stop_holding_messages(&mut self, links: &LinkSelector) -> bool {
        let directions = self.resolve_links(links);
        let mut any = false;
        for (from, to) in &directions {
            any |= std::mem::take(&mut self.links.get_mut(*from, *to).is_holding_messages);
        }
        self.deliver_held_messages(&directions) || any
    }

    /// Delivers the messages that a `hold` command stopped on these links. They arrive from now on, one nanosecond apart, in
    /// their original arrival order. Returns whether there were any.
    pub(super) fn deliver_held_messages(&mut self, directions: &[(ActorIndex, ActorIndex)]) -> bool {
        let mut held: Vec<u32> = self.in_flight_messages.matching_handles(|flight| {
            flight.stage == DeliveryStage::HeldOnLink && directions.contains(&(flight.from, flight.to))
        });
        held.sort_by_key(|at| {
            let flight = self.in_flight_messages.get(*at);
            (flight.arrives_at, flight.id)
        });
        for (later, at) in held.iter().enumerate() {
            self.reschedule_arrival(*at, self.now() + Span(later as u64), PlannedDeliveryOutcome::Deliver);
        }
        !held.is_empty()
    }

    /// Delivers a message now, even if a `hold` command is blocking its link.
    fn deliver_message_now(&mut self, handle: u32) {
        let flight = *self.in_flight_messages.get(handle);
        self.reschedule_arrival(handle, self.now(), PlannedDeliveryOutcome::Deliver);
        // Exempt only this message from the hold.
        if self.links.get(flight.from, flight.to).is_holding_messages {
            self.in_flight_messages.get_mut(handle).may_cross_held_link = true;
        }
    }

    fn drop_next_messages(&mut self, count: u32, selector: &MessageSelector) -> bool {
        let from = selector.from.as_ref().map(|who| self.resolve_actor(who));
        let to = selector.to.as_ref().map(|who| self.resolve_actor(who));
        if from == Some(None) || to == Some(None) {
            return false;
        }
        if count == 0 {
            // A count of 0 cancels the pending drops.
            let before = self.links.pending_message_drops.len();
            let same = |drop: &PendingMessageDrops| {
                (drop.from, drop.to, &drop.message_kind) == (from.flatten(), to.flatten(), &selector.kind)
            };
            self.links.pending_message_drops.retain(|drop| !same(drop));
            return self.links.pending_message_drops.len() < before;
        }
        let drop = PendingMessageDrops {
            drops_remaining: count,
            from: from.flatten(),
            to: to.flatten(),
            message_kind: selector.kind.clone(),
        };
        self.links.pending_message_drops.push(drop);
        true
    }

    // --- fault expiry ---

    /// Whether a temporary fault, which is the next one due to expire, has not been repaired or superseded.
    pub(super) fn is_fault_active(&self, fault: FaultId) -> bool {
        match self.fault_targets[fault as usize] {
            FaultTarget::Actor(actor_index) => self.actor(actor_index).faults.has(fault),
            FaultTarget::Partition => self.links.partitions.iter().any(|it| it.lifetime.is_of(fault)),
            FaultTarget::Links => self.links.has_override(fault),
        }
    }

    /// Ends a fault whose duration has elapsed, and returns the resulting event.
    pub(super) fn expire_fault(&mut self, fault: FaultId, trace: &mut TraceRecorder<'_>) -> EventId {
        let target = self.fault_targets[fault as usize];
        let actor_index = if let FaultTarget::Actor(actor_index) = target { Some(actor_index) } else { None };
        let event = self.begin_event(actor_index, EventKind::FaultEnded, None, 0, trace);
        match target {
            FaultTarget::Actor(actor_index) => {
                self.actor_mut(actor_index).faults.expire(fault);
                self.follow_faults(actor_index, event, trace);
            }
            FaultTarget::Partition => _ = self.remove_partitions(|it| it.lifetime.is_of(fault)),
            FaultTarget::Links => self.links.expire_override(fault),
        }
        event
    }

    /// Crashes a node, discarding its volatile state. Messages still in flight to it will find it down.
    pub(crate) fn crash_actor(
        &mut self,
        actor_index: ActorIndex,
        event: EventId,
        trace: &mut TraceRecorder<'_>,
    ) {
        let waiting = std::mem::take(&mut self.actor_mut(actor_index).queued_inputs);
        for item in waiting {
            if let QueuedActorInput::Message(at) = item {
                self.lose_message(at, MessageOutcome::ReceiverDown, trace);
            }
        }
        while let Some((_, at)) = self.actor_mut(actor_index).disk.messages_awaiting_sync.pop_front() {
            self.in_flight_messages.remove(at);
        }
        let actor = self.actor_mut(actor_index);
        actor.status = ActorStatus::Down;
        // A pause freezes the process, which is now gone. The other faults belong to the machine.
        actor.faults.pause.clear();
        actor.incarnation += 1;
        actor.timers.clear();
        actor.is_wakeup_scheduled = false;
        actor.busy_until = Time::ZERO;
        actor.role = None;
        actor.disk.pending_syncs.clear();
        actor.disk.completed_sync_count = actor.disk.next_sync_id;
        actor.disk.has_unreported_failure = false;
        actor.disk.last_sync_completes_at = Time::ZERO;
        self.record_actor_state_change(actor_index, TimelineActorState::Down, event, trace);
    }
}
