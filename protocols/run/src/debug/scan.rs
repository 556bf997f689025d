//! Replays a whole run in slices, reads a value after each step that may have changed it, and lists the changes.

use super::replay::event_count;
use super::{Cause, Change, History, Path, Position, Recording, Replay, Root, Tree, changed_paths};
use sim::rules::RuleFiring;
use sim::trace::EventKind;
use sim::trace::timeline_data::TimelineActorState;
use sim::{ActorId, EventId, Simulation, Trace};
use std::ops::Range;

/// The memory that a history may hold, in parts of values. A part takes about 60 bytes.
const MAX_HISTORY_PARTS: usize = 500_000;
/// What a change counts as besides its value.
const PARTS_PER_CHANGE: usize = 8;
/// A value with at most this many parts is kept whole at each change.
const MAX_PARTS_OF_SHORT_VALUE: usize = 24;
/// An event that changes more parts of a long value than this is listed once, with the part that contains them all.
const MAX_CHANGES_PER_EVENT: usize = 8;
/// An event whose rules are collected counts as this many ordinary ones.
const EXPLAINED_EVENT_COST: u64 = 3;

/// A value at one moment.
pub(super) struct Reading {
    /// It is `None` if the value does not exist.
    pub value: Option<Tree>,
    /// The work that reading it took, in typical events.
    pub cost: u64,
}

/// Reads an actor's value, given the previous one. It returns `None` to end the scan.
pub(super) type Reader<'a> = dyn FnMut(&dyn Simulation, ActorId, Option<&Tree>) -> Option<Reading> + 'a;

pub(super) struct Scan {
    pub history: History,
    only_actor: Option<ActorId>,
    /// The root that the value is a part of, if it is stored rather than computed.
    root: Option<Root>,
    /// For a computed value, the root of each actor that has to change for the value to change.
    source: Option<fn(ActorId) -> Root>,
    /// It is `None` until the first slice.
    replay: Option<Replay>,
    actors: Vec<Followed>,
    /// The next event at which to read. No earlier event that is still to be replayed can change the value.
    next: EventId,
    recorded_events: EventId,
    history_parts: usize,
    /// Whether to collect rules. Those of a program say only which handler ran.
    has_rules: bool,
    has_stopped: bool,
}

struct Followed {
    actor: ActorId,
    value: Option<Tree>,
    version: Option<u64>,
}

impl Scan {
    /// Follows a value on `actor`, or on every node.
    pub fn new(actor: Option<ActorId>) -> Self {
        Self {
            history: History::default(),
            only_actor: actor,
            root: None,
            source: None,
            replay: None,
            actors: Vec::new(),
            next: EventId(0),
            recorded_events: EventId(0),
            history_parts: 0,
            has_rules: false,
            has_stopped: false,
        }
    }

    /// Declares that the value depends on nothing but this root of the actor.
    pub fn skipping_unchanged(self, source: fn(ActorId) -> Root) -> Self {
        Self { source: Some(source), ..self }
    }

    /// Declares that the value is a part of `root`.
    pub fn of_root(self, root: Root) -> Self {
        Self { root: Some(root), ..self }
    }

    pub fn progress(&self) -> f32 {
        match self.recorded_events.0 {
            _ if self.has_stopped => 1.0,
            0 => 0.0,
            total => self.next.0 as f32 / total as f32,
        }
    }

    /// Works for about as long as `max_events` events take. Returns whether the scan has reached the end of the trace.
    pub fn advance(&mut self, recording: &dyn Recording, max_events: u64, read: &mut Reader<'_>) -> bool {
        let (trace, mut budget) = (recording.trace(), max_events.max(1));
        self.recorded_events = event_count(recording);
        if self.recorded_events.0 == 0 {
            return true;
        }
        let mut replay = self.replay.take().unwrap_or_else(|| self.start(recording, read));
        let is_complete = loop {
            while self.next < self.recorded_events && !self.may_change_value(trace, self.next) {
                self.next.0 += 1;
            }
            if self.has_stopped || self.next >= self.recorded_events {
                break true;
            }
            if !replay.advance_towards(self.next, &mut budget) || budget == 0 {
                break false;
            }
            budget = budget.saturating_sub(self.step(recording, &mut replay, read));
        };
        self.replay = Some(replay);
        is_complete
    }

    fn start(&mut self, recording: &dyn Recording, read: &mut Reader<'_>) -> Replay {
        let (run, replay) = (recording.run(), Replay::from_checkpoint(recording, EventId(0)));
        self.has_rules = !run.lab().has_node_program(&run.parameters);
        for actor in recording.trace().timeline.lanes.iter().map(|lane| lane.actor) {
            if self.only_actor.map_or(actor.is_node(), |only| only == actor) {
                let value = read(&*replay.simulation, actor, None).and_then(|reading| reading.value);
                self.actors.push(Followed { actor, value, version: None });
            }
        }
        replay
    }

    fn may_change_value(&self, trace: &Trace, event: EventId) -> bool {
        trace.event(event).is_some_and(|record| match record.actor {
            Some(actor) => self.only_actor.map_or(actor.is_node(), |only| only == actor),
            None => matches!(record.kind, EventKind::Command(_)),
        })
    }

    /// Simulates one step, and records what it changed. Returns the cost.
    fn step(&mut self, recording: &dyn Recording, replay: &mut Replay, read: &mut Reader<'_>) -> u64 {
        let (trace, first) = (recording.trace(), replay.simulation.events());
        let (rules, mut cost) = if self.has_rules && self.history.omitted == 0 {
            (replay.simulation.advance_collecting_rules(Replay::END, 1), EXPLAINED_EVENT_COST)
        } else {
            (Vec::new(), replay.step())
        };
        let simulation = &*replay.simulation;
        self.next = simulation.events();
        let Some(record) = trace.event(first).filter(|_| self.next > first) else {
            self.has_stopped = true;
            return cost;
        };
        let is_plain = !matches!(record.kind, EventKind::Command(_) | EventKind::ActorStarted);
        for index in 0..self.actors.len() {
            let followed = &mut self.actors[index];
            let actor = followed.actor;
            if record.actor.is_some_and(|other| other != actor) {
                continue;
            }
            let source = self.root.or(self.source.map(|root| root(actor)));
            let version = source.and_then(|root| simulation.value_version(root));
            // A handler that fails takes its node's unsynced writes with it.
            let is_unchanged = is_plain && version.is_some() && version == followed.version;
            if is_unchanged && simulation.value_version(Root::State(actor)).is_some() {
                continue;
            }
            let Some(reading) = read(simulation, actor, followed.value.as_ref()) else {
                self.has_stopped = true;
                break;
            };
            (cost, followed.version) = (cost.saturating_add(reading.cost), version);
            let old = std::mem::replace(&mut followed.value, reading.value.clone());
            let paths = listed_paths(old.as_ref(), reading.value.as_ref());
            if !paths.is_empty() {
                let (event, cause) = attribute(trace, actor, first.0..self.next.0, &rules);
                let position = Position { event, step: None };
                for path in paths {
                    let value = reading.value.as_ref().and_then(|it| it.get(&path)).cloned();
                    self.record(Change { actor, at: record.at, position, value, path, cause: cause.clone() });
                }
            }
        }
        cost
    }

    fn record(&mut self, change: Change) {
        if self.history_parts < MAX_HISTORY_PARTS {
            let size = change.value.as_ref().map_or(0, |value| count_parts(value, MAX_HISTORY_PARTS));
            self.history_parts += PARTS_PER_CHANGE + size;
            self.history.changes.push(change);
        } else {
            self.history.omitted += 1;
        }
    }
}

/// The parts of a value to list as changed. There are none if the two versions are equal.
fn listed_paths(old: Option<&Tree>, new: Option<&Tree>) -> Vec<Path> {
    let (Some(old), Some(new)) = (old, new) else {
        return if old.is_some() == new.is_some() { Vec::new() } else { vec![Path::new()] };
    };
    let mut paths = changed_paths(old, new, usize::MAX);
    if paths.is_empty() {
        return paths;
    }
    if count_parts(new, MAX_PARTS_OF_SHORT_VALUE + 1) <= MAX_PARTS_OF_SHORT_VALUE {
        return vec![Path::new()];
    }
    if paths.len() > MAX_CHANGES_PER_EVENT {
        // Keep as much detail as fits.
        for length in (0..paths.iter().map(Vec::len).max().unwrap_or_default()).rev() {
            paths.iter_mut().for_each(|path| path.truncate(length));
            paths.dedup();
            if paths.len() <= MAX_CHANGES_PER_EVENT {
                break;
            }
        }
    }
    paths
}

/// The number of parts in `tree` at any depth, or some number of at least `limit` if there are that many.
fn count_parts(tree: &Tree, limit: usize) -> usize {
    let mut count = if let Tree::Text(text) | Tree::Symbol(text) = tree { text.len() / 64 } else { 0 };
    for (_, part) in tree.parts() {
        if count >= limit {
            break;
        }
        count += 1 + count_parts(part, limit - count);
    }
    count
}

/// The event of a step that changed a value of `actor`, and why.
fn attribute(trace: &Trace, actor: ActorId, step: Range<u64>, rules: &[RuleFiring]) -> (EventId, Cause) {
    let periods = trace.timeline.lane(actor).map_or(&[][..], |lane| &lane.bands);
    let latest = periods[..periods.partition_point(|it| it.event.0 < step.end)].last();
    if let Some(crash) =
        latest.filter(|it| it.state == TimelineActorState::Down && step.contains(&it.event.0))
    {
        return (crash.event, Cause::Crash);
    }
    let own = |event| Some((event, trace.event(event).filter(|it| it.actor == Some(actor))?.kind));
    match step.clone().rev().map(EventId).find_map(own) {
        None => (EventId(step.start), Cause::Event),
        Some((event, EventKind::ActorStarted)) => (event, Cause::Start),
        Some((event, _)) => {
            let applied = Vec::from_iter(rules.iter().filter(|rule| rule.event == event));
            let explanation = Vec::from_iter(applied.iter().map(|rule| &*rule.explanation)).join("; ");
            (
                event,
                applied.first().map_or(Cause::Event, |rule| Cause::Rule { id: rule.rule_id, explanation }),
            )
        }
    }
}
