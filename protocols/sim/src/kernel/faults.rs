//! Injects and ends faults in nodes, links, messages, disks and clocks.
//!
//! [`Kernel::apply_command`] does the protocol-independent work, and returns the rest as [`ProtocolDependentEffect`]s.

use super::in_flight::{DeliveryStage, PlannedDeliveryOutcome};
use super::links::{Partition, PendingMessageDrops};
use super::state::{ByzantineFault, ExpiringFault, QueuedActorInput};
use super::{ActorIndex, Kernel};
use crate::command::syntax::{
    ActorSelector, ClockChange, Command, DiskFaultOrRepair, LinkQualityOverrides, LinkSelector,
    MessageSelector,
};
use crate::ids::{ActorId, EventId};
use crate::sites::Sites;
use crate::time::{Span, Time};
use crate::timeline_data::{MessageOutcome, TimelineActorState};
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

/// The maximum number of simultaneous partitions; adding more has no effect. The limit is needed because healing only some nodes
/// of a large cluster can split one many-sided partition into a great many partitions.
const MAX_PARTITIONS: usize = 256;

const PAUSE_FAULT_INDEX: usize = 0;
const SLOWDOWN_FAULT_INDEX: usize = 1;
const DRIFT_FAULT_INDEX: usize = 2;
const BYZANTINE_FAULT_INDEX: usize = 3;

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
            Command::Cut { groups, span } => self.partition_into_groups(groups, *span),
            Command::CutOneWay { from, to, span } => {
                let sides = vec![self.resolve_actors(from), self.resolve_actors(to)];
                self.add_partition(sides, true, *span)
            }
            Command::Mend(which) => self.remove_partitions(which.as_deref()),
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
            Command::Pause { who, span } => self.apply_to_selected_actor(who, |k, actor_index| {
                k.pause_actor(actor_index, *span, event, trace)
            }),
            Command::Resume(who) => self.apply_to_selected_actor(who, |k, actor_index| {
                k.resume_paused_actor(actor_index, event, trace)
            }),
            Command::Slow { who, factor, span } => self
                .apply_to_selected_actor(who, |k, actor_index| k.set_slowdown(actor_index, *factor, *span)),
            Command::Clock { who, change, span } => self.apply_to_selected_actor(who, |k, actor_index| {
                k.apply_clock_change(actor_index, change, *span)
            }),
            Command::Disk { who, change, span } => self.apply_to_selected_node(who, |k, actor_index| {
                k.apply_disk_change(actor_index, change, *span, &mut effects)
            }),
            Command::Lie { who, how, to, span } => {
                let to = self.resolve_actors(to);
                self.apply_to_selected_actor(who, |k, actor_index| {
                    k.set_byzantine_behaviour(actor_index, how, &to, *span)
                })
            }
            Command::Link { links, quality, span } => self.set_link_quality(links, quality.as_ref(), *span),
            Command::Hold(links) => self.hold_messages_on_links(links),
            Command::Release(links) => self.stop_holding_messages(links),
            Command::Redraw(number) => {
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
                    let arrives =
                        self.in_flight_messages.get(at).arrives_at.max(self.now()) + Span::millis(1);
                    let copy = self.duplicate_message(at, arrives, trace);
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
            Command::Fire { .. } | Command::Set { .. } | Command::Verb { .. } | Command::Bend { .. } => false,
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

    fn apply_to_selected_actor(
        &mut self,
        selector: &ActorSelector,
        act: impl FnOnce(&mut Self, ActorIndex) -> bool,
    ) -> bool {
        match self.resolve_actor(selector) {
            Some(actor_index) => act(self, actor_index),
            None => false,
        }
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

    // --- partitions ---

    fn partition_into_groups(&mut self, groups: &[Vec<ActorSelector>], span: Option<Span>) -> bool {
        let sides = self.resolve_partition_sides(groups);
        self.add_partition(sides, false, span)
    }

    /// Resolves each group of selectors to the actors on one side of a partition. If there is only one group, all other nodes
    /// form the second side.
    pub(crate) fn resolve_partition_sides(&self, groups: &[Vec<ActorSelector>]) -> Vec<Vec<ActorIndex>> {
        let mut sides: Vec<Vec<ActorIndex>> = groups.iter().map(|group| self.resolve_actors(group)).collect();
        if let [only] = &sides[..] {
            let rest = self
                .actor_indices()
                .filter(|actor_index| self.actor_id(*actor_index).is_node() && !only.contains(actor_index));
            sides.push(rest.collect());
        }
        sides
    }

    fn add_partition(&mut self, sides: Vec<Vec<ActorIndex>>, is_one_way: bool, span: Option<Span>) -> bool {
        if sides.len() < 2 || sides.iter().filter(|side| !side.is_empty()).count() < 2 {
            return false;
        }
        let stand = &self.links.partitions;
        if stand.len() >= MAX_PARTITIONS
            || stand.iter().any(|cut| cut.sides == sides && cut.is_one_way == is_one_way)
        {
            return false;
        }
        let cut = Partition { fault_generation: self.allocate_schedule_generation(), sides, is_one_way };
        self.links.set_partition_links_blocked(&cut, true);
        self.schedule_fault_end(span, ExpiringFault::Partition(cut.fault_generation));
        self.links.partitions.push(cut);
        true
    }

    fn remove_partitions(&mut self, partition: Option<&Command>) -> bool {
        let (sides, one_way) = match partition {
            None => {
                let cuts = std::mem::take(&mut self.links.partitions);
                cuts.iter().for_each(|cut| self.links.set_partition_links_blocked(cut, false));
                return !cuts.is_empty();
            }
            Some(Command::Cut { groups, .. }) => (self.resolve_partition_sides(groups), false),
            Some(Command::CutOneWay { from, to, .. }) => {
                (vec![self.resolve_actors(from), self.resolve_actors(to)], true)
            }
            Some(_) => return false,
        };
        match self.links.partitions.iter().position(|cut| cut.sides == sides && cut.is_one_way == one_way) {
            None => false,
            Some(at) => {
                let cut = self.links.partitions.remove(at);
                self.links.set_partition_links_blocked(&cut, false);
                true
            }
        }
    }

    // --- pauses, slowdowns, clocks and Byzantine faults ---

    fn supersede_actor_fault(&mut self, actor_index: ActorIndex, fault_kind_index: usize) -> u32 {
        let generation = self.allocate_schedule_generation();
        self.actor_mut(actor_index).latest_generation_by_fault_kind[fault_kind_index] = generation;
        generation
    }

    fn pause_actor(
        &mut self,
        actor_index: ActorIndex,
        span: Option<Span>,
        event: EventId,
        trace: &mut TraceRecorder<'_>,
    ) -> bool {
        if !self.is_running(actor_index) {
            return false;
        }
        let generation = self.supersede_actor_fault(actor_index, PAUSE_FAULT_INDEX);
        if self.actor(actor_index).status == ActorStatus::Up {
            self.actor_mut(actor_index).status = ActorStatus::Paused;
            self.record_actor_state_change(actor_index, TimelineActorState::Paused, event, trace);
        }
        self.schedule_fault_end(span, ExpiringFault::Pause(actor_index, generation));
        true
    }

    fn resume_paused_actor(
        &mut self,
        actor_index: ActorIndex,
        event: EventId,
        trace: &mut TraceRecorder<'_>,
    ) -> bool {
        if self.actor(actor_index).status != ActorStatus::Paused {
            return false;
        }
        self.supersede_actor_fault(actor_index, PAUSE_FAULT_INDEX);
        self.actor_mut(actor_index).status = ActorStatus::Up;
        let state = self.actor(actor_index).role.map_or(TimelineActorState::Up, TimelineActorState::Role);
        self.record_actor_state_change(actor_index, state, event, trace);
        self.schedule_wakeup_if_needed(actor_index);
        true
    }

    fn set_slowdown(&mut self, actor_index: ActorIndex, factor: u32, span: Option<Span>) -> bool {
        let generation = self.supersede_actor_fault(actor_index, SLOWDOWN_FAULT_INDEX);
        let before = std::mem::replace(&mut self.actor_mut(actor_index).slowdown_factor, factor.max(1));
        self.schedule_fault_end(span, ExpiringFault::Slowdown(actor_index, generation));
        before != factor
    }

    fn apply_clock_change(
        &mut self,
        actor_index: ActorIndex,
        change: &ClockChange,
        duration: Option<Span>,
    ) -> bool {
        match change {
            ClockChange::Step(nanos) => {
                let actor = self.actor_mut(actor_index);
                actor.clock.step_wall_clock(*nanos);
                actor.total_clock_step_nanos = actor.total_clock_step_nanos.saturating_add(*nanos);
                *nanos != 0
            }
            ClockChange::Drift(ppb) => {
                let generation = self.supersede_actor_fault(actor_index, DRIFT_FAULT_INDEX);
                self.set_clock_drift(actor_index, *ppb);
                self.schedule_fault_end(duration, ExpiringFault::ClockDrift(actor_index, generation));
                true
            }
        }
    }

    fn set_clock_drift(&mut self, actor_index: ActorIndex, ppb: i64) {
        let now = self.now();
        self.actor_mut(actor_index).clock.set_drift(now, ppb);
        self.reschedule_timers_after_drift(actor_index);
    }

    fn set_byzantine_behaviour(
        &mut self,
        actor_index: ActorIndex,
        behaviour: &Arc<str>,
        targets: &[ActorIndex],
        span: Option<Span>,
    ) -> bool {
        let generation = self.supersede_actor_fault(actor_index, BYZANTINE_FAULT_INDEX);
        let lie = (behaviour.as_ref() != "off")
            .then(|| ByzantineFault { behaviour: Arc::clone(behaviour), targets: targets.into() });
        let before = std::mem::replace(&mut self.actor_mut(actor_index).byzantine_fault, lie);
        self.schedule_fault_end(span, ExpiringFault::Byzantine(actor_index, generation));
        before.is_some() || behaviour.as_ref() != "off"
    }

    /// Returns the Byzantine behaviour that applies to messages from `from` to `to`, if any.
    #[inline]
    pub(crate) fn byzantine_behaviour_towards(&self, from: ActorIndex, to: ActorIndex) -> Option<Arc<str>> {
        let lie = self.actor(from).byzantine_fault.as_ref()?;
        (lie.targets.is_empty() || lie.targets.contains(&to)).then(|| Arc::clone(&lie.behaviour))
    }

    /// Returns the ID of an actor's Byzantine behaviour, or `None` if the actor is honest. The behaviour is returned even if it
    /// applies only towards some actors.
    #[inline]
    pub(crate) fn byzantine_behaviour_of(&self, actor_index: ActorIndex) -> Option<&str> {
        self.actor(actor_index).byzantine_fault.as_ref().map(|lie| &*lie.behaviour)
    }

    /// Whether `client` is a victim of `byzantine_node`, assuming that the node's behaviour is to censor clients. The victims are
    /// the clients named in the `lie` command that made it Byzantine, or `c1` if it names none.
    pub(crate) fn is_censoring_client(&self, byzantine_node: ActorIndex, client: ActorId) -> bool {
        let Some(lie) = &self.actor(byzantine_node).byzantine_fault else { return false };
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
    ) -> bool {
        let generation = self.allocate_schedule_generation();
        let runs = self.is_running(actor_index);
        let disk = &mut self.actor_mut(actor_index).disk;
        // Wiping and corrupting are instantaneous, and must not cancel the scheduled end of another disk fault.
        if !matches!(change, DiskFaultOrRepair::Wipe | DiskFaultOrRepair::CorruptLatestDurableWrite) {
            disk.active_fault_generation = generation;
        }
        match change {
            DiskFaultOrRepair::Slow(factor) => disk.slowdown_factor = (*factor).max(1),
            DiskFaultOrRepair::FailWritesAndSyncs => disk.is_failing = true,
            DiskFaultOrRepair::Full => disk.is_full = true,
            DiskFaultOrRepair::Healthy => {
                (disk.slowdown_factor, disk.is_failing, disk.is_full) = (1, false, false)
            }
            DiskFaultOrRepair::CorruptLatestDurableWrite => {
                disk.is_corrupt = true;
                return true;
            }
            DiskFaultOrRepair::Wipe => {
                if runs {
                    effects.push(ProtocolDependentEffect::CrashActor {
                        actor_index,
                        surviving_writes: Some(0),
                        has_torn_write: false,
                    });
                }
                effects.push(ProtocolDependentEffect::WipeDisk(actor_index));
                return true;
            }
        }
        self.schedule_fault_end(span, ExpiringFault::Disk(actor_index, generation));
        true
    }

    // --- links and messages ---

    fn set_link_quality(
        &mut self,
        links: &LinkSelector,
        quality: Option<&LinkQualityOverrides>,
        span: Option<Span>,
    ) -> bool {
        let generation = self.allocate_schedule_generation();
        let directions = self.resolve_links(links);
        for (from, to) in &directions {
            let quality = quality.map_or_else(LinkQualityOverrides::default, |q| {
                let old = self.links.quality(*from, *to);
                LinkQualityOverrides {
                    delay: q.delay.or(old.delay),
                    loss: q.loss.or(old.loss),
                    duplicate: q.duplicate.or(old.duplicate),
                    reorder: q.reorder.or(old.reorder),
                    bandwidth: q.bandwidth.or(old.bandwidth),
                }
            });
            self.links.set_quality(*from, *to, quality, generation);
        }
        self.schedule_fault_end(span, ExpiringFault::LinkQualityOverride(generation));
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
    fn deliver_held_messages(&mut self, directions: &[(ActorIndex, ActorIndex)]) -> bool {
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

    pub(crate) fn is_expiring_fault_still_active(&self, fault: ExpiringFault) -> bool {
        match fault {
            ExpiringFault::Partition(generation) => {
                self.links.partitions.iter().any(|cut| cut.fault_generation == generation)
            }
            ExpiringFault::Pause(actor_index, generation) => {
                self.actor(actor_index).latest_generation_by_fault_kind[PAUSE_FAULT_INDEX] == generation
            }
            ExpiringFault::Slowdown(actor_index, generation) => {
                self.actor(actor_index).latest_generation_by_fault_kind[SLOWDOWN_FAULT_INDEX] == generation
            }
            ExpiringFault::ClockDrift(actor_index, generation) => {
                self.actor(actor_index).latest_generation_by_fault_kind[DRIFT_FAULT_INDEX] == generation
            }
            ExpiringFault::Byzantine(actor_index, generation) => {
                self.actor(actor_index).latest_generation_by_fault_kind[BYZANTINE_FAULT_INDEX] == generation
            }
            ExpiringFault::Disk(actor_index, generation) => {
                self.actor(actor_index).disk.active_fault_generation == generation
            }
            ExpiringFault::LinkQualityOverride(generation) => {
                !self.links.links_overridden_by_fault(generation).is_empty()
            }
        }
    }

    /// Ends a fault whose duration has elapsed, and returns the resulting event.
    pub(crate) fn end_fault(&mut self, ending: ExpiringFault, trace: &mut TraceRecorder<'_>) -> EventId {
        let actor_index = match ending {
            ExpiringFault::Pause(actor_index, _)
            | ExpiringFault::Slowdown(actor_index, _)
            | ExpiringFault::ClockDrift(actor_index, _)
            | ExpiringFault::Byzantine(actor_index, _)
            | ExpiringFault::Disk(actor_index, _) => Some(actor_index),
            ExpiringFault::Partition(_) | ExpiringFault::LinkQualityOverride(_) => None,
        };
        let event = self.begin_event(actor_index, EventKind::FaultEnded, None, 0, trace);
        match ending {
            ExpiringFault::Partition(generation) => {
                if let Some(at) =
                    self.links.partitions.iter().position(|cut| cut.fault_generation == generation)
                {
                    let cut = self.links.partitions.remove(at);
                    self.links.set_partition_links_blocked(&cut, false);
                }
            }
            ExpiringFault::Pause(actor_index, _) => {
                self.resume_paused_actor(actor_index, event, trace);
            }
            ExpiringFault::Slowdown(actor_index, _) => self.actor_mut(actor_index).slowdown_factor = 1,
            ExpiringFault::ClockDrift(actor_index, _) => {
                self.set_clock_drift(actor_index, self.actor(actor_index).inherent_clock_error.drift)
            }
            ExpiringFault::Byzantine(actor_index, _) => self.actor_mut(actor_index).byzantine_fault = None,
            ExpiringFault::Disk(actor_index, _) => {
                let disk = &mut self.actor_mut(actor_index).disk;
                (disk.slowdown_factor, disk.is_failing, disk.is_full) = (1, false, false);
            }
            ExpiringFault::LinkQualityOverride(generation) => {
                for (from, to) in self.links.links_overridden_by_fault(generation) {
                    self.links.set_quality(from, to, LinkQualityOverrides::default(), generation);
                }
            }
        }
        event
    }

    // --- heal ---

    /// Resumes random fault injection, which every `heal` stops. Called after each randomly generated command, so that a
    /// generated `heal` does not cancel the Byzantine faults planned after it. A user's `heal` stops random faults permanently.
    pub(crate) fn resume_random_faults(&mut self) {
        if std::mem::take(&mut self.is_chaos_stopped) {
            self.update_next_command();
        }
    }

    /// Carries out a `heal` command: stops random fault injection, ends the active faults and restarts crashed nodes. That covers
    /// partitions, degraded or held links, pauses, slowdowns, clock drift, Byzantine behaviour and disk faults. Lost data and
    /// clock offsets remain. If `selectors` is not empty, only the selected nodes, the clients and the links among them are
    /// healed.
    ///
    /// A node with an unreported disk failure would abort later, and nothing would restart it, so it is crashed and restarted
    /// now.
    fn heal_faults(
        &mut self,
        selectors: &[ActorSelector],
        event: EventId,
        trace: &mut TraceRecorder<'_>,
        effects: &mut Vec<ProtocolDependentEffect>,
    ) {
        let is_whole_cluster = selectors.is_empty();
        let chosen = self.resolve_actors(selectors);
        let healed: Vec<ActorIndex> = self
            .actor_indices()
            .filter(|s| is_whole_cluster || self.actor_id(*s).is_client() || chosen.contains(s))
            .collect();
        self.is_chaos_stopped = true;
        self.update_next_command();
        if is_whole_cluster {
            self.cluster_healed_at = Some(self.now());
            self.remove_partitions(None);
            self.links.pending_message_drops.clear();
        } else {
            self.heal_partitions_among(&healed);
        }
        let directions: Vec<(ActorIndex, ActorIndex)> = healed
            .iter()
            .flat_map(|a| healed.iter().map(move |b| (*a, *b)))
            .filter(|(a, b)| a != b)
            .collect();
        for (from, to) in &directions {
            if self.links.get(*from, *to).is_holding_messages {
                self.links.get_mut(*from, *to).is_holding_messages = false;
            }
            self.links.set_quality(*from, *to, LinkQualityOverrides::default(), 0);
        }
        self.deliver_held_messages(&directions);
        for actor_index in healed {
            self.resume_paused_actor(actor_index, event, trace);
            let actor = self.actor_mut(actor_index);
            actor.slowdown_factor = 1;
            actor.byzantine_fault = None;
            (actor.disk.slowdown_factor, actor.disk.is_failing, actor.disk.is_full) = (1, false, false);
            let natural = self.actor(actor_index).inherent_clock_error.drift;
            if self.actor(actor_index).clock.drift_ppb() != natural {
                self.set_clock_drift(actor_index, natural);
            }
            // The node would abort when its disk failure is reported.
            let doomed = self.actor(actor_index).disk.has_unreported_failure;
            if doomed {
                effects.push(ProtocolDependentEffect::CrashActor {
                    actor_index,
                    surviving_writes: None,
                    has_torn_write: false,
                });
            }
            if doomed || self.actor(actor_index).status == ActorStatus::Down {
                effects.push(ProtocolDependentEffect::StartActor(actor_index));
            }
        }
        effects.push(ProtocolDependentEffect::NotifyMonitorOfHeal { is_whole_cluster });
    }

    /// Whether no fault is active and random fault injection is off or has been stopped by `heal`. It does not matter whether
    /// earlier faults were healed or ended by themselves.
    pub fn is_cluster_fault_free(&self) -> bool {
        let is_well = |actor_index: ActorIndex| {
            let actor = self.actor(actor_index);
            matches!(actor.status, ActorStatus::Up | ActorStatus::NotStarted)
                && actor.slowdown_factor <= 1
                && actor.byzantine_fault.is_none()
                && actor.disk.slowdown_factor <= 1
                && !actor.disk.is_failing
                && !actor.disk.is_full
                && !actor.disk.has_unreported_failure
                && actor.clock.drift_ppb() == actor.inherent_clock_error.drift
        };
        (self.is_chaos_stopped || self.chaos_commands.is_empty())
            && self.links.are_all_links_healthy()
            && self.actor_indices().all(is_well)
    }

    /// Reconnects the `healed` actors with each other. A healed actor that was cut off from an actor outside that list stays cut
    /// off from it, so one partition may be split into several.
    fn heal_partitions_among(&mut self, healed: &[ActorIndex]) {
        let cuts = std::mem::take(&mut self.links.partitions);
        for cut in cuts {
            self.links.set_partition_links_blocked(&cut, false);
            let inside: Vec<Vec<ActorIndex>> = cut
                .sides
                .iter()
                .map(|side| side.iter().copied().filter(|actor_index| healed.contains(actor_index)).collect())
                .collect();
            let touched = inside.iter().filter(|side| !side.is_empty()).count() > 1;
            if !touched {
                self.links.set_partition_links_blocked(&cut, true);
                self.links.partitions.push(cut);
                continue;
            }
            let outside: Vec<Vec<ActorIndex>> = cut
                .sides
                .iter()
                .map(|side| {
                    side.iter().copied().filter(|actor_index| !healed.contains(actor_index)).collect()
                })
                .collect();
            let mut pieces: Vec<(Vec<Vec<ActorIndex>>, bool)> = Vec::new();
            for (a, from) in outside.iter().enumerate() {
                for (b, to) in inside.iter().enumerate().filter(|(b, _)| *b != a) {
                    if cut.is_one_way {
                        let (left, right) = if a < b { (from, to) } else { (to, from) };
                        pieces.push((vec![left.clone(), right.clone()], true));
                    } else {
                        pieces.push((vec![from.clone(), to.clone()], false));
                    }
                }
            }
            pieces.push((outside.clone(), cut.is_one_way));
            for (sides, one_way) in pieces {
                self.add_partition(sides, one_way, None);
            }
        }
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
