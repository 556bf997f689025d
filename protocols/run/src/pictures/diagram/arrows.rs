//! Chooses the lanes and the messages to draw, folds repeats and finds fans.

use sim::collections::ordered::{SortedMap, SortedSet};
use sim::ids::{ActorId, EventId, MessageId};
use sim::trace::EventKind;
use sim::trace::subject::MessageContents;
use sim::trace::timeline_data::{MessageArrow, MessageOutcome};

use super::labels;
use super::points::{Annotations, MIN_BREAK};
use super::{Arrow, Colouring, HiddenReason, Lane, MessageDiagram, Source, Tint};
use crate::explain::causal_cone::direct_causes;

/// The limit on lanes that the spec does not name.
const MAX_LANES: usize = 10;
const MAX_ARROWS: usize = 160;
/// The oldest arrows are dropped this many at a time, so that the rest seldom move.
const ARROWS_DROPPED_AT_ONCE: usize = 40;
/// How many messages of the marks' causal past are kept, nearest first. Labels begin to collide at about 30 arrows.
const MAX_CAUSES: usize = 20;
const MAX_LOSSES: usize = 8;
/// How many causes are followed to find the actor that began an exchange.
const MAX_EXCHANGE_LENGTH: usize = 24;

/// Equal for messages with the same ends and contents.
type Identity = (ActorId, ActorId, u64);

struct Message<'a> {
    id: MessageId,
    /// As it was at the end of the diagram's period.
    record: MessageArrow,
    contents: Option<&'a MessageContents>,
    mark: Option<usize>,
    folded: Vec<MessageId>,
}

impl Message<'_> {
    fn ended_by(&self) -> Option<EventId> {
        (self.record.end != MessageOutcome::InFlight).then_some(self.record.end_event)
    }

    fn identity(&self, source: &Source<'_>) -> Option<Identity> {
        // In move mode, each repeat is a move of its own.
        let contents = self.contents.filter(|_| !source.spells.has_held(&self.record))?;
        let digest = if source.is_among(&self.record, &source.spec.folded_kinds) {
            sim::trace::digest::hash_of(&format!(
                "{:?}",
                (&contents.label, &contents.subjects, &contents.body)
            ))
        } else {
            contents.digest
        };
        Some((self.record.from, self.record.to, digest))
    }
}

/// Adds the lanes, the arrows and the tally. Returns the first event that there is room for.
pub(super) fn add(source: &Source<'_>, annotations: &Annotations, diagram: &mut MessageDiagram) -> EventId {
    let tally = &mut diagram.tally;
    let mut messages = Vec::new();
    for id in source.replay.messages() {
        tally.total += 1;
        let Some(mut record) = source.trace.timeline.arrow(id) else { continue };
        if record.end_event >= source.window.end {
            record.end = MessageOutcome::InFlight;
        }
        let contents = source.replay.contents.get(&id);
        let message = Message { id, record, contents, mark: source.mark_of(id), folded: Vec::new() };
        match reason_to_hide(source, &message) {
            Some(reason) => tally.hide(reason, 1),
            None => messages.push(message),
        }
    }

    if source.is_limited() && source.spec.messages.is_empty() {
        let count = messages.len();
        keep_what_marks_need(source, &mut messages);
        tally.hide(HiddenReason::Unmarked, (count - messages.len()) as u64);
    }

    let actors = choose_actors(source, &messages);
    let count = messages.len();
    messages.retain(|message| actors.contains(&message.record.from) && actors.contains(&message.record.to));
    tally.hide(HiddenReason::OtherActors, (count - messages.len()) as u64);

    if !source.shows_all {
        messages = fold(source, annotations, messages);
    }

    // The oldest messages give way to the latest, unless they are marked.
    let excess = messages.len().saturating_sub(MAX_ARROWS).next_multiple_of(ARROWS_DROPPED_AT_ONCE);
    let first_kept = messages.get(excess).filter(|_| excess > 0);
    let first_event = first_kept.map_or(source.window.start, |message| message.record.sent_by);
    let recent = messages.split_off(excess);
    let (mut messages, dropped): (Vec<_>, Vec<_>) =
        messages.into_iter().partition(|message| message.mark.is_some());
    messages.extend(recent);
    tally.hide(HiddenReason::Earlier, dropped.iter().map(|message| 1 + message.folded.len() as u64).sum());

    tally.drawn = messages.len() as u64;
    tally.folded = messages.iter().map(|message| message.folded.len() as u64).sum();

    diagram.lanes = lanes(source, &actors);
    diagram.arrows = arrows(source, &actors, messages);
    first_event.max(source.window.start)
}

fn reason_to_hide(source: &Source<'_>, message: &Message<'_>) -> Option<HiddenReason> {
    let spec = source.spec;
    let record = &message.record;
    if source.shows_all {
        return None;
    }
    if !spec.actors.is_empty() && ![record.from, record.to].iter().all(|end| spec.actors.contains(end)) {
        let is_routine = record.routine && spec.only.is_empty();
        return Some(if is_routine { HiddenReason::Routine } else { HiddenReason::OtherActors });
    }
    if message.mark.is_some() || spec.messages.contains(&message.id) {
        return None;
    }
    if !spec.messages.is_empty() {
        return Some(if record.routine { HiddenReason::Routine } else { HiddenReason::Unmarked });
    }

    let is_among = |kinds: &[String]| source.is_among(record, kinds);
    // A prompt response to something that happened before the diagram would only be a loose end.
    let is_loose_end = record.sent_by < source.window.start
        && !record.is_request
        && record.ended.since(record.sent) < MIN_BREAK;

    // The learner has to deal with whatever is in an inbox, however dull.
    let is_in_play = source.spells.has_held(record);

    if record.routine && !is_among(&spec.only) && !is_in_play {
        Some(HiddenReason::Routine)
    } else if is_among(&spec.except) || !(spec.only.is_empty() || is_among(&spec.only)) {
        Some(HiddenReason::OtherKinds)
    } else if !(spec.receivers.is_empty() || spec.receivers.contains(&record.to)) {
        Some(HiddenReason::OtherActors)
    } else if message.contents.is_some_and(|contents| !spec.admits(&contents.subjects)) {
        Some(HiddenReason::OtherSubjects)
    } else if is_in_play {
        None
    } else if is_loose_end {
        Some(HiddenReason::Earlier)
    } else {
        (record.from == record.to).then_some(HiddenReason::ToItself)
    }
}

/// Keeps the marked messages, what marked events send, the nearest part of the marks' causal past, and the nearest losses.
fn keep_what_marks_need(source: &Source<'_>, messages: &mut Vec<Message<'_>>) {
    let marked_events: SortedSet<EventId> = source.marked_events().collect();
    let marked_sends = messages.iter().filter(|message| message.mark.is_some());
    let mut seeds = marked_events.clone();
    seeds.extend(marked_sends.map(|message| message.record.sent_by));
    let distances = distances_to(source, &seeds);
    let distance = |message: &Message<'_>| {
        let delivery = message.ended_by().filter(|_| message.record.end == MessageOutcome::Delivered)?;
        *distances.get(delivery.0.checked_sub(source.window.start.0)? as usize)?
    };

    // Messages at the same distance are kept or dropped together, so that a fan stays whole.
    let mut nearest: Vec<u32> = messages.iter().filter_map(distance).collect();
    nearest.sort_unstable();
    let too_far = nearest.get(MAX_CAUSES).copied().unwrap_or(u32::MAX);

    let gap = |message: &Message<'_>| {
        let gaps = seeds.iter().map(|seed| seed.0.abs_diff(message.record.end_event.0));
        message.record.end.is_lost().then(|| gaps.min()).flatten()
    };
    let mut gaps: Vec<u64> = messages.iter().filter_map(gap).collect();
    gaps.sort_unstable();
    let too_wide = gaps.get(MAX_LOSSES).copied().unwrap_or(u64::MAX);

    messages.retain(|message| {
        let sent_by = message.record.sent_by;
        message.mark.is_some()
            || marked_events.contains(&sent_by)
            || marked_events.contains(&source.deciding_event(sent_by))
            || distance(message).is_some_and(|distance| distance < too_far)
            || gap(message).is_some_and(|gap| gap < too_wide)
    });
}

/// For each event of the window that is in the causal past of a seed, the number of steps to the nearest one.
fn distances_to(source: &Source<'_>, seeds: &SortedSet<EventId>) -> Vec<Option<u32>> {
    let start = source.window.start.0;
    let mut distances = vec![None; (source.window.end.0 - start) as usize];
    for index in (0..distances.len()).rev() {
        let event = EventId(start + index as u64);
        if seeds.contains(&event) {
            distances[index] = Some(0);
        }
        let (Some(distance), Some(record)) = (distances[index], source.trace.event(event)) else { continue };

        // What triggered an event explains more than what its actor happened to do before it.
        let [trigger, previous, _] = direct_causes(source.trace, event, record);
        for (cause, steps) in [(trigger, 1), (previous, 3)] {
            if let Some(index) = cause.and_then(|cause| cause.0.checked_sub(start)) {
                let known: &mut Option<u32> = &mut distances[index as usize];
                *known = Some(known.unwrap_or(u32::MAX).min(distance + steps));
            }
        }
    }
    distances
}

fn choose_actors(source: &Source<'_>, messages: &[Message<'_>]) -> Vec<ActorId> {
    let mut actors = source.spec.actors.clone();
    if !actors.is_empty() && !source.shows_all {
        return actors;
    }

    // If there are too many, the marked actors come first.
    let ends = |message: &Message<'_>| [message.record.from, message.record.to];
    let marked = source.marks.iter().flat_map(|target| target.actors.iter().copied());
    let marked = marked
        .chain(source.marked_events().filter_map(|event| source.trace.event(event)?.actor))
        .chain(source.marked_events().flat_map(|event| super::periods::actors_stopped_by(source, event)))
        .chain(messages.iter().filter(|message| message.mark.is_some()).flat_map(ends));

    // In a small cluster every node has a lane from the start, so that the lanes stay where they are.
    let started = source.trace.timeline.lanes.iter().filter(|lane| {
        lane.actor.is_node() && lane.bands.first().is_some_and(|band| band.event < source.window.end)
    });
    let mut nodes: Vec<ActorId> = started.map(|lane| lane.actor).collect();
    if !messages.is_empty() && (source.is_limited() || nodes.len() > MAX_LANES * 2 / 3) {
        nodes.clear();
    }

    let named = actors.len();
    for actor in marked.chain(nodes).chain(messages.iter().flat_map(ends)) {
        if actors.len() < MAX_LANES && !actors.contains(&actor) {
            actors.push(actor);
        }
    }
    actors[named..].sort_by_key(|actor| (actor.is_node(), *actor));
    actors
}

fn lanes(source: &Source<'_>, actors: &[ActorId]) -> Vec<Lane> {
    let first_value = |actor: &ActorId| {
        source.replay.first_values.get(actor)?.iter().find(|value| !value.is_empty()).cloned()
    };
    let has_one_value = actors.iter().filter_map(first_value).count() == 1;
    let kind = |actor: &ActorId| match source.spec.captions.iter().find(|(other, _)| other == actor) {
        Some((_, caption)) => caption.clone(),
        None => source.playback.actor_roles().kind_of(*actor).name.to_owned(),
    };
    let lane = |actor: &ActorId| Lane {
        actor: *actor,
        kind: kind(actor),
        first_value: first_value(actor).filter(|_| has_one_value),
    };
    actors.iter().map(lane).collect()
}

/// Folds a message into the previous one on its link if it is identical, meets the same fate and changes nothing in the diagram.
fn fold<'a>(source: &Source<'_>, annotations: &Annotations, messages: Vec<Message<'a>>) -> Vec<Message<'a>> {
    let mut eventful: SortedSet<EventId> =
        annotations.keys().copied().chain(source.marked_events()).collect();
    let identities: Vec<_> = messages.iter().map(|message| message.identity(source)).collect();
    let mut seen = std::collections::BTreeSet::new();
    for (message, identity) in messages.iter().zip(&identities) {
        if identity.is_none_or(|identity| seen.insert(identity)) {
            eventful.insert(source.deciding_event(message.record.sent_by));
        }
    }

    let mut kept: Vec<Message<'a>> = Vec::new();
    // The latest arrow between each two actors, in either direction: a retry that follows a response is not a mere repeat.
    let mut latest: SortedMap<(ActorId, ActorId), (usize, Option<Identity>)> = SortedMap::new();
    for (message, identity) in messages.into_iter().zip(identities) {
        let MessageArrow { from, to, end, end_event, .. } = message.record;
        let pair = (from.min(to), from.max(to));
        let twin = latest
            .get(&pair)
            .filter(|(_, other)| identity.is_some() && *other == identity)
            .map(|(index, _)| *index);
        let original = twin.map(|index| &mut kept[index]).filter(|original| {
            original.record.end == end
                && (message.mark.is_none() || message.mark == original.mark)
                && !(end == MessageOutcome::Delivered && eventful.contains(&end_event))
        });
        match original {
            Some(original) => original.folded.push(message.id),
            None => {
                latest.insert(pair, (kept.len(), identity));
                kept.push(message);
            }
        }
    }
    kept
}

fn arrows(source: &Source<'_>, actors: &[ActorId], messages: Vec<Message<'_>>) -> Vec<Arrow> {
    let lane = |actor: ActorId| actors.iter().position(|other| *other == actor).unwrap_or_default();
    let flights = &source.playback.view().in_flight;
    let mut coloured_values = Vec::new();
    let mut arrows: Vec<Arrow> = Vec::new();
    for message in messages {
        let is_held = || flights.iter().any(|flight| flight.id == message.id && flight.held);
        let was_held =
            source.replay.held.contains(&message.id) || (message.ended_by().is_none() && is_held());
        let mut arrow = Arrow {
            message: message.id,
            from: lane(message.record.from),
            to: lane(message.record.to),
            sent_by: message.record.sent_by,
            ended_by: message.ended_by(),
            fate: message.record.end,
            label: labels::label(source, message.id, &message.record),
            tint: tint(source, actors, &message, &mut coloured_values),
            is_dashed: source.is_among(&message.record, &source.spec.dashed_kinds),
            was_held: was_held && !source.spells.has_held(&message.record),
            is_waiting: message.ended_by().is_none() && source.spells.is_open(),
            folded: message.folded,
            fan: arrows.len(),
        };
        arrow.fan = fan_to_join(&arrows, &arrow).unwrap_or(arrow.fan);
        arrows.push(arrow);
    }
    arrows
}

/// A fan is a wave of like messages on different links: a broadcast, or the responses to one. Each waiting message has its own label.
fn fan_to_join(arrows: &[Arrow], arrow: &Arrow) -> Option<usize> {
    let is_alike = |other: &&Arrow| {
        other.label == arrow.label
            && other.tint == arrow.tint
            && other.folded.len() == arrow.folded.len()
            && !(other.is_waiting || arrow.is_waiting)
    };
    let fan = arrows.iter().rev().find(is_alike)?.fan;

    let members = || arrows[fan..].iter().filter(|other| other.fan == fan);
    let is_under_way = members().any(|other| other.ended_by.is_none_or(|end| end > arrow.sent_by));
    let repeats_link = members().any(|other| (other.from, other.to) == (arrow.from, arrow.to));
    (is_under_way && !repeats_link).then_some(fan)
}

fn tint(source: &Source<'_>, actors: &[ActorId], message: &Message<'_>, values: &mut Vec<String>) -> Tint {
    match &source.spec.colouring {
        Colouring::None => Tint::Plain,
        Colouring::Sender => Tint::Actor(message.record.from),
        Colouring::Origin => Tint::Actor(origin(source, actors, &message.record)),
        Colouring::Subject(_) => {
            let Some(value) = source.replay.colours.get(&message.id) else { return Tint::Plain };
            if !values.contains(value) {
                values.push(value.clone());
            }
            Tint::Value(values.iter().position(|known| known == value).unwrap_or_default())
        }
    }
}

/// The actor with a lane that began the exchange to which a message belongs.
fn origin(source: &Source<'_>, actors: &[ActorId], message: &MessageArrow) -> ActorId {
    if let Some(client) = [message.from, message.to].into_iter().find(|end| end.is_client()) {
        return client;
    }

    let mut origin = message.from;
    let mut event = message.sent_by;
    for _ in 0..MAX_EXCHANGE_LENGTH {
        let Some(record) = source.trace.event(event) else { break };
        let Some(actor) = record.actor.filter(|actor| actors.contains(actor)) else { break };
        origin = actor;
        if actor.is_client() || !matches!(record.kind, EventKind::Deliver(_) | EventKind::DiskSynced) {
            break;
        }
        event = record.trigger;
    }
    origin
}
