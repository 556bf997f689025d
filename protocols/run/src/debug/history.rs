//! Lists the changes of a value.

use super::probing::Captor;
use super::scan::{Reading, Scan};
use super::{Anchor, Location, Position, Query, Recording, Root, SourceLine, Tree, TreeWriter, value_after};
use sim::{ActorId, EventId, MessageId, Running, Time};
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
pub fn history(location: Location) -> Box<dyn Query<Answer = History>> {
    let scan = Scan::new(location.root.actor()).of_value(location.clone());
    Box::new(HistoryQuery { location, scan, located: 0, captor: Captor::default() })
}

/// Finds the changes in one replay, and then their lines in a second one. Tracing an event is costly, and only its end shows whether
/// it changes the value.
struct HistoryQuery {
    location: Location,
    scan: Scan,
    /// The number of changes whose lines have been looked for.
    located: usize,
    captor: Captor,
}

impl HistoryQuery {
    /// Adds the step and the line to each new change that a Python program made.
    fn locate_changes(&mut self, recording: &dyn Recording, mut budget: u64) -> Poll<()> {
        let changes = &mut self.scan.history.changes;
        let is_python = |node| recording.checkpoint_before(EventId(0)).debuggee(node).is_some();
        let anchor = match self.location.root {
            Root::State(node) if is_python(node) => Anchor::State,
            Root::Disk(node) if is_python(node) => Anchor::Disk,
            _ => {
                self.located = changes.len();
                return Poll::Ready(());
            }
        };
        while let Some(group) = changes[self.located..].chunk_by_mut(|a, b| a.position == b.position).next() {
            if budget == 0 {
                return Poll::Pending;
            }
            if group[0].cause != Cause::Crash
                && let Some(debuggee) =
                    ready!(self.captor.capture(recording, group[0].position.event, &mut budget))
            {
                let paths =
                    Vec::from_iter(group.iter().map(|it| [&self.location.path[..], &it.path].concat()));
                for (change, write) in group.iter_mut().zip(debuggee.last_changes(&anchor, &paths)) {
                    change.position.step = write.map(|(step, _)| step);
                    if let (Cause::Event, Some((_, line))) = (&change.cause, write) {
                        change.cause = Cause::Line(line);
                    }
                }
                budget = budget.saturating_sub(debuggee.cost());
            }
            self.located += group.len();
        }
        Poll::Ready(())
    }

    /// A message's only change is that it is sent.
    fn sending(&self, recording: &dyn Recording, id: MessageId) -> Option<Change> {
        let arrow = recording.trace().story.arrow(id)?;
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
        let mut read = |simulation: &dyn Running, _, previous: Option<&Tree>| {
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
        if self.location.root.actor().is_none() {
            return 1.0;
        }
        let (scanned, changes) = (self.scan.progress(), self.scan.history.changes.len());
        scanned.midpoint(if changes == 0 { scanned.floor() } else { self.located as f32 / changes as f32 })
    }
}
