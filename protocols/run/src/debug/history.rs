//! Lists the changes of a value.

use super::probing::Captor;
use super::scan::{Reading, Scan};
use super::{Anchor, Location, Position, Query, Recording, Root, SourceLine, Tree, TreeWriter, value_after};
use sim::{ActorId, EventId, MessageId, Simulation, Time};
use std::ops::Range;
use std::task::{Poll, ready};

/// Comparing this many parts of a value takes about as long as a typical event.
const PARTS_PER_EVENT: u64 = 16;

/// An event after which a value was different. If the value is long, the event has one change for each part that it changed.
#[derive(Clone, Debug, PartialEq)]
pub struct Change {
    pub actor: ActorId,
    pub at: Time,
    /// The event, and for a Python program the step that made the change.
    pub position: Position,
    /// The new value, or `None` if it no longer exists. A long value is kept as the part that changed; see `path`.
    pub value: Option<Tree>,
    /// The part of the value that `value` stands for. It is empty for the whole.
    pub path: super::Path,
    pub cause: Cause,
}

/// What made a change.
#[derive(Clone, Debug, PartialEq)]
pub enum Cause {
    Line(SourceLine),
    /// A rule of the lab's card, with its ID and its account of what the actor did. If the event applied several rules, this has
    /// the first one's ID and all their accounts.
    Rule {
        id: &'static str,
        explanation: String,
    },
    /// The actor started, and no line is known.
    Start,
    Crash,
    /// Only the event is known.
    Event,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct History {
    /// The changes, oldest first.
    pub changes: Vec<Change>,
    /// The number of further changes that were left out to bound memory.
    pub omitted: u64,
}

/// Finds every change of the value at `location` in the part of the run that has been simulated.
pub fn history(location: Location) -> Box<HistoryQuery> {
    let scan = Scan::new(location.root.actor()).of_root(location.root);
    let (wanted, captor) = (0..usize::MAX, Captor::default());
    Box::new(HistoryQuery { location, scan, wanted, is_located: Vec::new(), captor })
}

/// Finds the changes in one replay, and then their lines in a second one. Tracing an event is costly, and only its end shows whether
/// it changes the value. Its progress is that of the first replay.
pub struct HistoryQuery {
    location: Location,
    scan: Scan,
    /// The indices of the changes whose lines are still wanted.
    wanted: Range<usize>,
    /// For each change, whether its line has been looked for.
    is_located: Vec<bool>,
    captor: Captor,
}

impl HistoryQuery {
    /// From now on, finds the steps and lines of only the changes with these indices, such as those on the screen, and not of all.
    /// The query must then be advanced again.
    pub fn find_lines_of(&mut self, changes: Range<usize>) {
        self.wanted = changes;
    }

    /// Adds the step and the line to each wanted change that a Python program made.
    fn locate_changes(&mut self, recording: &dyn Recording, mut budget: u64) -> Poll<()> {
        let changes = &mut self.scan.history.changes;
        let is_python = |node| recording.checkpoint_before(EventId(0)).debuggee(node).is_some();
        let anchor = match self.location.root {
            Root::State(node) if is_python(node) => Anchor::State,
            Root::Disk(node) if is_python(node) => Anchor::Disk,
            _ => return Poll::Ready(()),
        };
        self.is_located.resize(changes.len(), false);
        let end = self.wanted.end.min(changes.len());
        while let Some(first) = (self.wanted.start..end).find(|index| !self.is_located[*index]) {
            self.wanted.start = first;
            // One trace serves all the changes of an event.
            let event = changes[first].position.event;
            let indices = changes.partition_point(|it| it.position.event < event)
                ..changes.partition_point(|it| it.position.event <= event);
            let group = &mut changes[indices.clone()];
            if budget == 0 {
                return Poll::Pending;
            }
            if group[0].cause != Cause::Crash
                && let Some(debuggee) = ready!(self.captor.capture(recording, event, &mut budget))
            {
                let paths =
                    Vec::from_iter(group.iter().map(|it| [&self.location.path[..], &it.path].concat()));
                for (change, write) in group.iter_mut().zip(debuggee.last_changes(&anchor, &paths)) {
                    if let Some((step, line)) = write {
                        (change.position.step, change.cause) = (Some(step), Cause::Line(line));
                    }
                }
                budget = budget.saturating_sub(debuggee.cost());
            }
            self.is_located[indices].fill(true);
        }
        Poll::Ready(())
    }

    /// A message's only change is that it is sent.
    fn sending(&self, recording: &dyn Recording, id: MessageId) -> Option<Change> {
        let arrow = recording.trace().timeline.arrow(id)?;
        Some(Change {
            actor: arrow.from,
            at: arrow.sent,
            position: Position { event: arrow.sent_by, step: None },
            value: Some(value_after(recording, &self.location, EventId(0))?),
            path: Vec::new(),
            cause: Cause::Event,
        })
    }
}

impl Query for HistoryQuery {
    type Answer = History;

    fn advance(&mut self, recording: &dyn Recording, max_events: u64) -> bool {
        let Location { root, path } = &self.location;
        if let Root::Message(id) = *root {
            if self.scan.history.changes.is_empty() {
                self.scan.history.changes = Vec::from_iter(self.sending(recording, id));
            }
            return true;
        }
        let mut read = |simulation: &dyn Simulation, _, previous: Option<&Tree>| {
            let mut writer = TreeWriter::new(path, previous);
            simulation.write_value(*root, &mut writer);
            Some(Reading { cost: writer.part_count() / PARTS_PER_EVENT, value: writer.finish() })
        };
        self.scan.advance(recording, max_events, &mut read)
            && self.locate_changes(recording, max_events.max(1)).is_ready()
    }

    fn answer(&self) -> &History {
        &self.scan.history
    }

    fn progress(&self) -> f32 {
        if self.location.root.actor().is_some() { self.scan.progress() } else { 1.0 }
    }
}
