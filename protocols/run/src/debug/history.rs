//! Lists the changes of a value.

use super::scan::{Reading, Scan};
use super::{Location, Position, Query, Recording, Root, SourceLine, Tree, TreeWriter, value_after};
use sim::{ActorId, EventId, MessageId, Running, Time};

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
    Box::new(HistoryQuery { location, scan })
}

struct HistoryQuery {
    location: Location,
    scan: Scan,
}

impl HistoryQuery {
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
        self.scan.advance(recording, max_events, &mut |simulation: &dyn Running, _, previous| {
            let mut writer = TreeWriter::new(path, previous);
            simulation.write_value(*root, &mut writer);
            Some(Reading { cost: writer.part_count() / PARTS_PER_EVENT, value: writer.finish() })
        })
    }

    fn answer(&self) -> &History {
        &self.scan.history
    }

    fn progress(&self) -> f32 {
        if self.location.root.actor().is_some() { self.scan.progress() } else { 1.0 }
    }
}
