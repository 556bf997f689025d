//! The causal past and future of an event, under the happens-before relation.
//!
//! An event has at most three direct causes: its trigger (the event that sent the message or set the timer), the same
//! actor's previous event, and the command that forced it, if it is a restart or a manually fired timer. All causes
//! have smaller IDs. The past therefore takes one backward sweep and the future one forward sweep. Neither is ever
//! revised: a growing run only extends the future ([`CausalCone::extend_causal_future`]). Events in neither set are concurrent with the event
//! (Lamport 1978, "Time, clocks, and the ordering of events in a distributed system").
//!
//! Each actor's events form a chain, so the past holds a prefix of them and the future a suffix, which is what vector
//! clocks count (Mattern 1989, "Virtual Time and Global States of Distributed Systems"). A sweep therefore only needs
//! to follow triggers, and can skip those that lead to no new actor.

use sim::command::{ActorSelector, Command};
use sim::ids::{ActorId, EventId};
use sim::time::Time;
use sim::trace::timeline_data::{MessageArrow, MessageOutcome, OperationRecord};
use sim::trace::{ActorSet, CausalLinks, EventKind, EventRecord, Trace};

/// How many earlier events at the same instant are searched for the command that started an actor or fired its timer. The command
/// may be many events back, because restarting all actors produces one event per actor.
const MAX_TRIGGER_SEARCH_EVENTS: u64 = 128;

/// A set of event IDs, stored as a bitmap.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EventSet {
    bitmap: Vec<u64>,
    count: u64,
}

impl EventSet {
    /// Whether the set contains `event`.
    #[inline]
    pub fn contains(&self, event: EventId) -> bool {
        let word = usize::try_from(event.0 / 64).ok().and_then(|at| self.bitmap.get(at));
        word.is_some_and(|word| word & 1 << (event.0 % 64) != 0)
    }

    /// The number of events in the set.
    pub fn len(&self) -> u64 {
        self.count
    }

    /// Whether the set is empty.
    pub fn is_empty(&self) -> bool {
        self.count == 0
    }

    #[inline]
    fn insert(&mut self, event: EventId) {
        let at = (event.0 / 64) as usize;
        if at >= self.bitmap.len() {
            self.bitmap.resize(at + 1, 0);
        }
        let bit = 1 << (event.0 % 64);
        self.count += u64::from(self.bitmap[at] & bit == 0);
        self.bitmap[at] |= bit;
    }

    /// Iterates over the events in ascending order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = EventId> + '_ {
        let bits = |(at, word): (usize, u64)| {
            (0..64).filter(move |bit| word & 1 << bit != 0).map(move |bit| EventId(at as u64 * 64 + bit))
        };
        self.bitmap.iter().copied().enumerate().filter(|(_, word)| *word != 0).flat_map(bits)
    }
}

/// Returns the up to three direct causes of `event`. The first is the event that sent its message or set its timer, and the
/// second is the same actor's previous event. The third is the command, if any, that restarted the actor or forced the timer to
/// fire.
#[inline]
pub fn direct_causes(trace: &Trace, event: EventId, record: EventRecord) -> [Option<EventId>; 3] {
    let earlier = |cause: EventId| (cause < event).then_some(cause);
    let by_command = match record.kind {
        EventKind::ActorStarted | EventKind::Timer(_) => triggering_command(trace, event, record),
        _ => None,
    };
    [earlier(record.trigger), earlier(record.previous), by_command]
}

/// Returns the event of the command that caused `event`, which is an actor's start or a timer firing, or `None` if no command
/// did. Such a command ran at the same instant, so the search goes back only over other starts and timers at that instant.
fn triggering_command(trace: &Trace, event: EventId, record: EventRecord) -> Option<EventId> {
    let starts = record.kind == EventKind::ActorStarted;
    // Actors that exist from the beginning are not started by a command.
    if starts && record.previous == event && record.at == Time::ZERO {
        return None;
    }
    for back in 1..=MAX_TRIGGER_SEARCH_EVENTS.min(event.0) {
        let id = EventId(event.0 - back);
        let before = trace.event(id).filter(|before| before.at == record.at)?;
        match before.kind {
            EventKind::Command(mark) => {
                return (starts || is_fire_command_for_actor(trace, mark, record.actor)).then_some(id);
            }
            EventKind::ActorStarted | EventKind::Timer(_) => {}
            _ => return None,
        }
    }
    None
}

/// Whether a command forces a timer to fire (`fire`) and may target `actor`. `mark_index` is its index in the trace's list of
/// executed commands, `trace.story.marks`. The check rules out a timer that merely expired at the same instant as a command aimed
/// at another actor.
fn is_fire_command_for_actor(trace: &Trace, mark_index: u32, actor: Option<ActorId>) -> bool {
    let Some(mark) = trace
        .timeline
        .marks
        .get(mark_index as usize)
        .filter(|mark| matches!(mark.command, Some(Command::Fire { .. })))
    else {
        return false;
    };
    match mark.command.as_ref() {
        Some(Command::Fire { who: ActorSelector::Actor(whose), .. }) => actor == Some(*whose),
        Some(Command::Fire { .. }) => true,
        _ => false,
    }
}

/// A map from actor to time, stored as vectors indexed by actor number.
#[derive(Clone, Debug, Default, PartialEq)]
struct EventTimeByActor {
    time_by_node: Vec<Option<Time>>,
    time_by_client: Vec<Option<Time>>,
}

impl EventTimeByActor {
    fn get(&self, actor: ActorId) -> Option<Time> {
        let all = if actor.is_client() { &self.time_by_client } else { &self.time_by_node };
        all.get(usize::from(actor.number())).copied().flatten()
    }

    /// Records `at` for the actor unless it already has a time.
    #[inline]
    fn set_if_absent(&mut self, actor: Option<ActorId>, at: Time) {
        let Some(actor) = actor else { return };
        let all = if actor.is_client() { &mut self.time_by_client } else { &mut self.time_by_node };
        let index = usize::from(actor.number());
        if index >= all.len() {
            all.resize(index + 1, None);
        }
        all[index].get_or_insert(at);
    }
}

/// Returns all events that happen before `event`, excluding the event itself.
pub fn compute_causal_past(trace: &Trace, event: EventId) -> EventSet {
    causal_past_with_frontier_times(trace, event).0
}

/// Returns the causal past of `event`, and the time of each actor's last event in it.
fn causal_past_with_frontier_times(trace: &Trace, event: EventId) -> (EventSet, EventTimeByActor) {
    let mut last_in_past = EventTimeByActor::default();
    if causal_links_of(trace, event).is_none() {
        return (EventSet::default(), last_in_past);
    }
    let mut bitmap = vec![0; (event.0 / 64) as usize + 1];
    mark_event_if_in_past(event, true, &mut bitmap);
    // The actors with an event in the past. All their earlier events are in the past too.
    let mut known_actors = ActorSet::empty_subset_of(trace.timeline.lanes.iter().map(|lane| lane.actor));
    // The time of the previously visited (next later) event if a command may have forced it. Otherwise `NOT_FORCED_BY_COMMAND_SENTINEL`, which
    // no event has.
    const NOT_FORCED_BY_COMMAND_SENTINEL: Time = Time(u64::MAX);
    let mut after = NOT_FORCED_BY_COMMAND_SENTINEL;
    for at in (0..bitmap.len()).rev() {
        let all = trace.events.causal_links_block(at);
        // Fast path: most blocks of 64 events add no actor that is not already known.
        let theirs = all
            .internally_caused_event_mask(&known_actors)
            .filter(|theirs| after == NOT_FORCED_BY_COMMAND_SENTINEL && bitmap[at] & !theirs == 0);
        if let Some(theirs) = theirs {
            bitmap[at] = theirs;
            continue;
        }
        let mut word = 0_u64;
        for (bit, links) in all.iter().enumerate().rev() {
            let id = EventId((at * 64 + bit) as u64);
            if after == links.at {
                mark_triggering_command_in_past(trace, EventId(id.0 + 1), &mut bitmap);
            }
            // Causes have smaller IDs, so every event that could add this one has been visited. The outcome is
            // unpredictable, so branchless code is faster.
            let known = known_actors.is_member(links.actor);
            let within = known | (bitmap[at] >> bit & 1 != 0);
            word |= u64::from(within) << bit;
            mark_event_if_in_past(links.trigger.min(id), within, &mut bitmap);
            if within & !known & links.actor.is_some() {
                links.actor.into_iter().for_each(|actor| known_actors.insert(actor));
                last_in_past.set_if_absent(links.actor, links.at);
            }
            after = if within & links.at_once { links.at } else { NOT_FORCED_BY_COMMAND_SENTINEL };
        }
        bitmap[at] = word;
    }
    bitmap[(event.0 / 64) as usize] &= !(1 << (event.0 % 64));
    let count = bitmap.iter().map(|word| u64::from(word.count_ones())).sum();
    (EventSet { bitmap, count }, last_in_past)
}

#[inline(always)]
fn mark_event_if_in_past(event: EventId, is_in_past: bool, bitmap: &mut [u64]) {
    if let Some(word) = bitmap.get_mut((event.0 / 64) as usize) {
        *word |= u64::from(is_in_past) << (event.0 % 64);
    }
}

/// If a command caused `event`, by restarting an actor or firing a timer, sets the bit of that command's event in `bitmap`.
#[cold]
fn mark_triggering_command_in_past(trace: &Trace, event: EventId, bitmap: &mut [u64]) {
    let Some(record) = trace.event(event) else { return };
    let [.., command] = direct_causes(trace, event, record);
    command.into_iter().for_each(|command| mark_event_if_in_past(command, true, bitmap));
}

fn causal_links_of(trace: &Trace, event: EventId) -> Option<CausalLinks> {
    trace.events.causal_links(usize::try_from(event.0).ok()?)
}

/// How an item (an event, a message or a client operation) is related to the selected event by happens-before.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CausalRelation {
    /// The event, message or operation is the current selection. An operation counts if its invocation or response is the
    /// selected event.
    SelectedEvent,
    /// The event, message or operation happens before the selected event, so it may have influenced that event.
    Past,
    /// The event, message or operation happens after the selected event, which may therefore have influenced it.
    Future,
    /// The event, message or operation is concurrent with the selected event: neither happens before the other.
    Concurrent,
}

/// The causal past and future of an event or a message.
///
/// A message has the past of its send event and the future of its delivery event.
#[derive(Clone, Debug, PartialEq)]
pub struct CausalCone {
    /// The event whose causal past was computed: the selected event, or the send event of the selected message.
    pub first: EventId,
    /// The event whose causal future was computed: the delivery event of the selected message, or the same as `first` if an event
    /// is selected.
    pub last: EventId,
    /// The time of the selected event, or of the selected message's delivery.
    pub at: Time,
    /// The actor that handled the event `self.last`, or `None` if that event is a command.
    pub actor: Option<ActorId>,
    causal_past: EventSet,
    causal_future: EventSet,
    /// The time of each actor's last event in the causal past.
    last_past_event_times: EventTimeByActor,
    /// The time of each actor's first event in the causal future.
    first_future_event_times: EventTimeByActor,
    /// The number of events at the start of the trace that `causal_future` already accounts for. It is `u64::MAX` if only the
    /// causal past is wanted.
    events_scanned_for_future: u64,
}

impl CausalCone {
    /// Computes the causal past and future of `event`.
    pub fn of_event(trace: &Trace, event: EventId) -> Self {
        Self::of_message(trace, event, event)
    }

    /// Computes the cone of a message that was sent in event `send_event` and delivered in event `delivery_event`.
    pub fn of_message(trace: &Trace, send_event: EventId, delivery_event: EventId) -> Self {
        let mut cone = Self {
            events_scanned_for_future: delivery_event.0.saturating_add(1),
            ..Self::with_causal_past_only(trace, send_event)
        };
        cone.last = delivery_event;
        if let Some(record) = trace.event(delivery_event) {
            (cone.at, cone.actor) = (record.at, record.actor);
            cone.first_future_event_times.set_if_absent(record.actor, record.at);
        }
        cone.extend_causal_future(trace);
        cone
    }

    /// Computes only the causal past of an event.
    pub fn with_causal_past_only(trace: &Trace, event: EventId) -> Self {
        let (causal_past, last_past_event_times) = causal_past_with_frontier_times(trace, event);
        let (at, actor) = trace.event(event).map_or((Time::ZERO, None), |record| (record.at, record.actor));
        let (causal_future, first_future_event_times) = (EventSet::default(), EventTimeByActor::default());
        Self {
            first: event,
            last: event,
            at,
            actor,
            causal_past,
            causal_future,
            last_past_event_times,
            first_future_event_times,
            events_scanned_for_future: u64::MAX,
        }
    }

    /// Extends the causal future to cover the events added to `trace` since the last update. If the run has since been changed at
    /// a point before the selected event, create a new cone instead.
    pub fn extend_causal_future(&mut self, trace: &Trace) {
        let events = trace.events.len() as u64;
        if self.events_scanned_for_future >= events {
            return;
        }
        let start = usize::try_from(self.events_scanned_for_future).unwrap_or(usize::MAX);
        for (id, record) in (self.events_scanned_for_future..).map(EventId).zip(trace.events.range(start..)) {
            let is_in_cone = |cause: EventId| cause == self.last || self.causal_future.contains(cause);
            let actor_in_future =
                record.actor.is_some_and(|actor| self.first_future_event_times.get(actor).is_some());
            if actor_in_future || direct_causes(trace, id, record).into_iter().flatten().any(is_in_cone) {
                self.causal_future.insert(id);
                self.first_future_event_times.set_if_absent(record.actor, record.at);
            }
        }
        self.events_scanned_for_future = events;
    }

    /// The events in the causal past.
    pub fn causal_past(&self) -> &EventSet {
        &self.causal_past
    }

    /// The events in the causal future.
    pub fn causal_future(&self) -> &EventSet {
        &self.causal_future
    }

    /// Returns whether `event` is the selected event, is in its causal past or future, or is concurrent with it.
    #[inline]
    pub fn classify_event(&self, event: EventId) -> CausalRelation {
        if event == self.first || event == self.last {
            CausalRelation::SelectedEvent
        } else if self.causal_past.contains(event) {
            CausalRelation::Past
        } else if self.causal_future.contains(event) {
            CausalRelation::Future
        } else {
            CausalRelation::Concurrent
        }
    }

    /// Classifies a message. A message sent in the causal past but not delivered there is concurrent, because it had no
    /// influence. A message sent in the causal future belongs to the future whether or not it is delivered.
    #[inline]
    pub fn classify_arrow(&self, arrow: &MessageArrow) -> CausalRelation {
        let arrived = arrow.end == MessageOutcome::Delivered;
        if self.first != self.last && arrow.sent_by == self.first && arrived && arrow.end_event == self.last {
            return CausalRelation::SelectedEvent;
        }
        let reached = |event: EventId| event == self.first || self.causal_past.contains(event);
        if arrived && reached(arrow.end_event) && self.causal_past.contains(arrow.sent_by) {
            return CausalRelation::Past;
        }
        if arrow.sent_by == self.last || self.causal_future.contains(arrow.sent_by) {
            CausalRelation::Future
        } else {
            CausalRelation::Concurrent
        }
    }

    /// Returns how a client operation is causally related to the selected event. The result is `SelectedEvent` if that event is
    /// the operation's invocation or response. Otherwise it is the relation of the response, or that of the invocation if the
    /// response is missing or concurrent.
    pub fn classify_operation(&self, operation: &OperationRecord) -> CausalRelation {
        let ends = [operation.completed_by, Some(operation.invoked_by)];
        let sides =
            ends.map(|end| end.map_or(CausalRelation::Concurrent, |event| self.classify_event(event)));
        match sides {
            [CausalRelation::SelectedEvent, _] | [_, CausalRelation::SelectedEvent] => {
                CausalRelation::SelectedEvent
            }
            [CausalRelation::Past, _] => CausalRelation::Past,
            [_, CausalRelation::Future] | [CausalRelation::Future, _] => CausalRelation::Future,
            // Invoked in the causal past with a concurrent response: the invocation decides.
            [_, CausalRelation::Past] => CausalRelation::Past,
            _ => CausalRelation::Concurrent,
        }
    }

    /// Returns the times of the actor's last event in the causal past and its first event in the causal future, where
    /// they exist. The actor's events between the two are concurrent with the selected event.
    pub fn concurrent_interval(&self, actor: ActorId) -> (Option<Time>, Option<Time>) {
        (self.last_past_event_times.get(actor), self.first_future_event_times.get(actor))
    }
}
