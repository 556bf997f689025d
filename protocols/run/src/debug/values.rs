//! Reads states, disks, messages and output at one moment.

use super::replay::event_count;
use super::{Key, Path, Printed, Recording, Replay, Root, Tree, read};
use sim::trace::EventKind;
use sim::trace::timeline_data::MessageOutcome;
use sim::{ActorId, EventId, MessageId, Simulation};

/// A part of a state, a disk or a message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Location {
    pub root: Root,
    pub path: Path,
}

/// One actor's values at one moment.
#[derive(Clone, Debug, PartialEq)]
pub struct ActorValues {
    pub actor: ActorId,
    /// It is `None` while the actor is down.
    pub state: Option<Tree>,
    pub disk: Tree,
    /// What a crash would be certain to leave of `disk`.
    pub durable: Tree,
}

/// The values of every actor after the first `events` events, nodes first.
pub fn values_after(recording: &dyn Recording, events: EventId) -> Vec<ActorValues> {
    let simulation = Replay::after(recording, events).simulation;
    let values = |actor| {
        let disk = read(&*simulation, Root::Disk(actor), &[], None);
        let durable = read(&*simulation, Root::Durable(actor), &[], disk.as_ref()).unwrap_or(Tree::Null);
        let state = read(&*simulation, Root::State(actor), &[], None);
        ActorValues { actor, state, disk: disk.unwrap_or(Tree::Null), durable }
    };
    recording.trace().timeline.lanes.iter().map(|lane| values(lane.actor)).collect()
}

/// The value at `location` after the first `events` events, if there is one. A message is the same at any time.
pub fn value_after(recording: &dyn Recording, location: &Location, events: EventId) -> Option<Tree> {
    match location.root {
        Root::Message(id) => message_part(recording, id, &location.path),
        root => read(&*Replay::after(recording, events).simulation, root, &location.path, None),
    }
}

/// A message, whether it is in flight, delivered or lost.
#[derive(Clone, Debug, PartialEq)]
pub struct MessageValue {
    pub id: MessageId,
    pub from: ActorId,
    pub to: ActorId,
    pub body: Tree,
}

/// The message as it arrived or was lost, which differs from what was sent if a command tampered with it.
pub fn message(recording: &dyn Recording, id: MessageId) -> Option<MessageValue> {
    let arrow = recording.trace().timeline.arrow(id)?;
    Some(MessageValue { id, from: arrow.from, to: arrow.to, body: message_part(recording, id, &[])? })
}

fn message_part(recording: &dyn Recording, id: MessageId, path: &[Key]) -> Option<Tree> {
    let arrow = recording.trace().timeline.arrow(id)?;
    let end = if arrow.end == MessageOutcome::InFlight { event_count(recording) } else { arrow.end_event };
    read(&*Replay::before(recording, end).simulation, Root::Message(id), path, None)
}

/// The message that `event` received or lost, if any, and those that it sent. A message that waits for a disk sync is sent by the
/// event in which the sync completes.
pub fn messages_of(recording: &dyn Recording, event: EventId) -> (Option<MessageValue>, Vec<MessageValue>) {
    let trace = recording.trace();
    let Some(record) = trace.event(event) else { return (None, Vec::new()) };
    let in_flight = |simulation: &dyn Simulation, id| {
        let (arrow, body) = (trace.timeline.arrow(id)?, read(simulation, Root::Message(id), &[], None)?);
        Some(MessageValue { id, from: arrow.from, to: arrow.to, body })
    };
    let mut replay = Replay::before(recording, event);
    let received = match record.kind {
        EventKind::Deliver(id) | EventKind::Lost(id) => in_flight(&*replay.simulation, id),
        _ => None,
    };
    let first = replay.simulation.messages();
    replay.step();
    let sent = (first.0..replay.simulation.messages().0)
        .map(MessageId)
        .filter(|id| trace.timeline.arrow(*id).is_some_and(|arrow| arrow.sent_by == event));
    (received, sent.filter_map(|id| in_flight(&*replay.simulation, id)).collect())
}

/// Everything that a program printed during `event`, whole. The trace has only the start of each long line.
pub fn output_of(recording: &dyn Recording, event: EventId) -> Vec<Printed> {
    if event >= event_count(recording) {
        return Vec::new();
    }
    let mut output = Replay::before(recording, event).simulation.advance_collecting_output(Replay::END, 1);
    output.retain(|printed| printed.event == event);
    output
}
