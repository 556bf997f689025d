//! What waits for a [move](crate::command::moves), how a command selects it, and what a move makes late.

use super::in_flight::{InFlightMessage, SubtypeHash};
use super::moves::Ready;
use super::pending_timers::PendingTimer;
use super::{ActorIndex, Kernel};
use crate::command::is_valid_name;
use crate::command::moves::{
    Lateness, ModeCommand, MoveRecord, Obstacle, Waiting, WaitingMessage, WaitingTimer, split_timer,
};
use crate::command::syntax::{ActorSelector, Command, MessageSelector};
use crate::names::{DisplayNames, NameKind};
use crate::time::{RunPosition, Span, Time};
use crate::view::ActorStatus;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Moves take time only so that their order is visible. So a move that fires no timer is late only if something is overdue by
/// this much.
const MAX_TIMELY_WAIT: Span = Span::millis(100);

/// What only the protocol knows about a timer.
pub(crate) struct TimerKind {
    pub id: &'static str,
    /// The name that a learner's program gave it.
    pub program_name: Option<Arc<str>>,
    pub is_load: bool,
}

impl TimerKind {
    fn is_named(&self, name: &str) -> bool {
        self.id == name || self.program_name.as_deref() == Some(name)
    }
}

/// Looks up an actor's packed timer.
pub(crate) type TimerKinds<'a> = &'a dyn Fn(ActorIndex, u64) -> TimerKind;

/// The message and the timer that have the best claim to go next.
struct MostUrgent {
    /// When the oldest deliverable message was sent.
    message: Option<(Time, Lateness)>,
    /// The earliest deadline. A sync that waits is already due.
    actor: Option<(Time, Lateness)>,
}

impl MostUrgent {
    /// What is late if a timer that is due at `deadline` fires first.
    fn overtaken_by_timer(&self, deadline: Time) -> Option<Lateness> {
        self.message.or(self.actor.filter(|(due, _)| *due < deadline)).map(|(_, lateness)| lateness)
    }

    fn long_overdue(&self, at: Time) -> Option<Lateness> {
        let mut both = self.message.into_iter().chain(self.actor);
        both.find(|(since, _)| at.since(*since) > MAX_TIMELY_WAIT).map(|(_, lateness)| lateness)
    }
}

impl Kernel {
    pub(crate) fn waiting(&self, names: DisplayNames, kinds: TimerKinds<'_>) -> Option<Waiting> {
        let granularity = self.move_mode.as_ref()?.granularity;
        let urgent = self.most_urgent(kinds);
        let timers = self.actor_indices().flat_map(|index| self.waiting_timers(index, &urgent, names, kinds));
        let syncing = self.actors.iter().filter(|actor| !actor.disk.pending_syncs.is_empty());
        Some(Waiting {
            messages: self.waiting_messages(names),
            timers: timers.collect(),
            syncs: syncing.map(|actor| actor.id).collect(),
            granularity,
        })
    }

    /// The messages in flight, oldest first, each with its handle and obstacle.
    fn messages_with_obstacles(&self) -> impl Iterator<Item = (u32, &InFlightMessage, Option<Obstacle>)> {
        let flights = &self.in_flight_messages;
        let heads = self.first_of_each_link(flights.handles_in_link_order());
        flights.handles_oldest_first().into_iter().map(move |handle| {
            let flight = flights.get(handle);
            (handle, flight, self.obstacle(flight, heads.contains(&handle)))
        })
    }

    fn first_of_each_link(&self, handles: Vec<u32>) -> BTreeSet<u32> {
        let mut used_links = BTreeSet::new();
        let is_first = |handle: &u32| {
            let flight = self.in_flight_messages.get(*handle);
            used_links.insert((flight.from, flight.to))
        };
        handles.into_iter().filter(is_first).collect()
    }

    fn obstacle(&self, flight: &InFlightMessage, is_first_on_link: bool) -> Option<Obstacle> {
        let is_cut = self.links.get(flight.from, flight.to).blocking_partition_count > 0;
        match self.actor(flight.to).status {
            _ if !is_first_on_link && self.is_on_fifo_link(flight) => Some(Obstacle::BehindOlderMessage),
            _ if self.can_receive_by_move(flight.to) => is_cut.then_some(Obstacle::Partition),
            ActorStatus::Paused => Some(Obstacle::ReceiverPaused),
            _ => Some(Obstacle::ReceiverDown),
        }
    }

    /// Why the message that `selector` selects cannot be delivered by a move. A stored move may deliver the oldest message on a
    /// FIFO link ahead of an earlier message's copy, although that move is not on offer.
    pub(crate) fn obstacle_to(&self, selector: &MessageSelector) -> Option<Obstacle> {
        let selected = self.resolve_message_handle(selector)?;
        let flights = &self.in_flight_messages;
        let orders = [flights.handles_in_link_order(), flights.handles_oldest_first()];
        let is_first = orders.into_iter().any(|order| self.first_of_each_link(order).contains(&selected));
        self.obstacle(flights.get(selected), is_first)
    }

    fn waiting_messages(&self, names: DisplayNames) -> Vec<WaitingMessage> {
        let mut counts: BTreeMap<_, u32> = BTreeMap::new();
        let describe = |(_, flight, obstacle): (u32, &InFlightMessage, _)| {
            let mut count_as = |name: Option<SubtypeHash>| {
                let count = counts.entry((flight.from, flight.to, name)).or_default();
                *count += 1;
                *count
            };
            let kind_hash = Some(SubtypeHash::of(flight.kind));
            let number_on_link = count_as(None);
            let number_of_kind = count_as(kind_hash);
            if flight.subtype.is_some() && flight.subtype != kind_hash {
                count_as(flight.subtype);
            }

            let has_name = can_be_typed(names, NameKind::Message, flight.kind);
            let selector = MessageSelector {
                from: Some(ActorSelector::Actor(self.actor_id(flight.from))),
                to: Some(ActorSelector::Actor(self.actor_id(flight.to))),
                kind: has_name.then(|| flight.kind.into()),
                number: if has_name { number_of_kind } else { number_on_link },
            };
            WaitingMessage { id: flight.id, selector, obstacle, lateness: self.lateness_of_delivery(flight) }
        };
        self.messages_with_obstacles().map(describe).collect()
    }

    fn waiting_timers(
        &self,
        actor_index: ActorIndex,
        urgent: &MostUrgent,
        names: DisplayNames,
        kinds: TimerKinds<'_>,
    ) -> Vec<WaitingTimer> {
        let mut counts: BTreeMap<Arc<str>, u32> = BTreeMap::new();
        let describe = |timer: &PendingTimer| {
            let TimerKind { id, program_name, is_load } = kinds(actor_index, timer.packed_timer_id);
            let program_name =
                program_name.filter(|name| &**name != id && can_be_typed(names, NameKind::Timer, name));
            for name in program_name.iter().cloned().chain([id.into()]) {
                *counts.entry(name).or_default() += 1;
            }

            let kind = program_name.unwrap_or_else(|| id.into());
            let due = timer.event_queue_key.due_time();
            WaitingTimer {
                actor: self.actor_id(actor_index),
                number: counts.get(&kind).copied().unwrap_or(1),
                kind,
                is_load,
                due,
                lateness: urgent.overtaken_by_timer(due).filter(|_| !is_load),
            }
        };
        self.timers_on_offer(actor_index).into_iter().map(describe).collect()
    }

    fn timers_on_offer(&self, actor_index: ActorIndex) -> Vec<&PendingTimer> {
        let actor = self.actor(actor_index);
        if actor.status == ActorStatus::Up { actor.timers.oldest_first() } else { Vec::new() }
    }

    /// The timer that `command` would fire as a move.
    fn timer_fired_by(&self, command: &Command, kinds: TimerKinds<'_>) -> Option<(ActorIndex, PendingTimer)> {
        let Command::Fire { who, timer } = command else { return None };
        let actor_index = self.resolve_actor(who)?;
        let (name, number) = split_timer(timer);
        let timers = self.timers_on_offer(actor_index).into_iter();
        let mut named = timers.filter(|timer| kinds(actor_index, timer.packed_timer_id).is_named(name));
        Some((actor_index, *named.nth((number as usize).checked_sub(1)?)?))
    }

    /// The deadline that `command` waits for. The background load has none, because a request may start at any time.
    fn deadline_awaited_by(&self, command: &Command, kinds: TimerKinds<'_>) -> Option<Time> {
        let (actor_index, timer) = self.timer_fired_by(command, kinds)?;
        (!kinds(actor_index, timer.packed_timer_id).is_load).then(|| timer.event_queue_key.due_time())
    }

    /// When a move happens that expands to the `resolved` commands.
    pub(crate) fn position_for_move(&self, resolved: &[Command], kinds: TimerKinds<'_>) -> RunPosition {
        let deadlines = resolved.iter().filter_map(|command| self.deadline_awaited_by(command, kinds));
        RunPosition::at(deadlines.fold(self.next_move_time(), Time::max))
    }

    /// Begins the next scripted command as a move at `at`, and returns its index.
    pub(crate) fn begin_move(&mut self, at: Time) -> u32 {
        self.advance_time_to(at);
        if self.messages_to_self().is_empty()
            && let Some(mode) = &mut self.move_mode
        {
            mode.burst_start = at;
        }

        let command_index = self.next_scripted_command_index;
        self.next_scripted_command_index += 1;
        self.update_next_command();
        command_index
    }

    // --- lateness ---

    fn most_urgent(&self, kinds: TimerKinds<'_>) -> MostUrgent {
        let deliverable = self.messages_with_obstacles().find(|(.., obstacle)| obstacle.is_none());
        let message = deliverable.map(|(_, flight, _)| (flight.sent_at, self.late_message(flight)));

        let deadline = |actor_index: ActorIndex| {
            let actor = self.actor(actor_index);
            // No protocol relies on a client's retrying or giving up in time.
            let matters = |timer: &&PendingTimer| {
                let kind = kinds(actor_index, timer.packed_timer_id);
                !(kind.is_load || actor.id.is_client() && matches!(kind.id, "retry" | "give-up"))
            };
            let timers = actor.timers.iter().filter(matters).map(|timer| timer.event_queue_key.due_time());
            let sync = actor.disk.pending_syncs.front().map(|_| actor.disk.last_sync_completes_at);
            let due = timers.chain(sync).min().filter(|_| actor.status == ActorStatus::Up)?;
            Some((due, Lateness::Actor(actor.id)))
        };
        MostUrgent { message, actor: self.actor_indices().filter_map(deadline).min_by_key(|(due, _)| *due) }
    }

    fn late_message(&self, flight: &InFlightMessage) -> Lateness {
        Lateness::Message { from: self.actor_id(flight.from), to: self.actor_id(flight.to) }
    }

    /// A message is late if a timer has overtaken it.
    fn lateness_of_delivery(&self, flight: &InFlightMessage) -> Option<Lateness> {
        (flight.sent_at < self.move_mode.as_ref()?.last_timeout_at).then(|| self.late_message(flight))
    }

    /// Describes the move that has just begun, before it has any effect. Returns `None` outside the mode.
    pub(crate) fn assess_move(&self, resolved: &[Command], kinds: TimerKinds<'_>) -> Option<MoveRecord> {
        let has_been_late = self.move_mode.as_ref()?.has_been_late;
        let urgent = self.most_urgent(kinds);
        let flight = match resolved.first() {
            Some(Command::Deliver(which) | Command::Drop(which) | Command::Duplicate(which)) => {
                self.resolve_message_handle(which).map(|handle| self.in_flight_messages.get(handle))
            }
            _ => None,
        };

        let lateness_of = |command: &Command| match command {
            Command::Fire { .. } => urgent.overtaken_by_timer(self.deadline_awaited_by(command, kinds)?),
            Command::Deliver(_) => self.lateness_of_delivery(flight?),
            // Leaving postpones the timers that are overdue.
            Command::Moves(ModeCommand::Off) => {
                urgent.actor.filter(|(due, _)| *due < self.now).map(|(_, lateness)| lateness)
            }
            _ => None,
        };
        let long_overdue = || urgent.long_overdue(self.now).filter(|_| !has_been_late);
        let lateness = resolved.iter().find_map(lateness_of).or_else(long_overdue);
        Some(MoveRecord { message: flight.map(|flight| flight.id), lateness })
    }

    // --- carrying out moves ---

    /// Carries out a command that [only chooses the order](crate::command::moves::only_chooses_order), and returns whether it had an effect.
    pub(crate) fn apply_ordering_move(&mut self, command: &Command, kinds: TimerKinds<'_>) -> bool {
        let ready = match command {
            Command::Moves(ModeCommand::On(granularity)) => return self.enter_move_mode(*granularity),
            Command::Moves(ModeCommand::Off) => return self.leave_move_mode(),
            _ if self.move_mode.is_none() => None,
            Command::Moves(ModeCommand::Sync(node)) => {
                let is_syncing = |index: &ActorIndex| !self.actor(*index).disk.pending_syncs.is_empty();
                self.actor_index_of(*node).filter(is_syncing).map(Ready::Sync)
            }
            Command::Deliver(which) => {
                let handle = self.resolve_message_handle(which).filter(|_| self.obstacle_to(which).is_none());
                handle.map(|handle| Ready::Message { handle, id: self.in_flight_messages.get(handle).id })
            }
            _ => {
                let fired = self.timer_fired_by(command, kinds);
                fired.map(|(actor_index, timer)| Ready::Timer(actor_index, timer.packed_timer_id))
            }
        };
        let Some(ready) = ready else { return false };

        if self.deadline_awaited_by(command, kinds).is_some()
            && let Some(mode) = &mut self.move_mode
        {
            mode.last_timeout_at = self.now;
        }
        self.choose(ready);
        true
    }
}

/// Whether a command can select something by this name, which a learner's program may have made up.
fn can_be_typed(names: DisplayNames, kind: NameKind, name: &str) -> bool {
    is_valid_name(name) && names.current_id(kind, name) == name
}
