//! The changes of one value or expression, which are found a slice at a time.

use std::cell::Cell;
use std::ops::Range;
use std::sync::Arc;

use run::Playback;
use run::debug::{self, History, HistoryQuery, Location, Query, WatchError, Watched};
use sim::ActorId;

/// The work that a history gets in each frame, in events.
const EVENTS_PER_FRAME: u64 = 1_000;

/// What a history is about.
#[derive(Clone, Debug, PartialEq)]
pub enum Topic {
    Value(Location),
    /// An expression on one node, or on all.
    Watch {
        expression: Arc<str>,
        node: Option<ActorId>,
    },
}

impl Topic {
    /// The whole value at the playhead, with one line for each node if there are several.
    pub(super) fn current_text(&self, playback: &Playback) -> Option<String> {
        let events = playback.shown_event_count();
        match self {
            Self::Value(location) => Some(debug::value_after(playback, location, events)?.to_string()),
            Self::Watch { expression, node } => {
                let readings = super::watches::readings(playback, expression, events).ok()?;
                match node {
                    Some(node) => Some(readings.iter().find(|(actor, _)| actor == node)?.1.to_string()),
                    None => Some(readings.iter().map(|(node, value)| format!("{node}: {value}\n")).collect()),
                }
            }
        }
    }
}

enum Search {
    Value(Box<HistoryQuery>),
    Watch(Box<dyn Query<Answer = Watched>>),
}

pub struct ValueHistory {
    pub topic: Topic,
    /// It is `None` until the first slice, so that the web app's first load does not need the queries.
    search: Option<Search>,
    /// The share of the run that has been searched for changes, while there is more.
    pub progress: Option<f32>,
    /// The first row on the screen, and the one after the last. Only their lines are looked for.
    shown_rows: Cell<(usize, usize)>,
}

impl ValueHistory {
    pub(super) fn new(topic: Topic) -> Self {
        Self { topic, search: None, progress: Some(0.0), shown_rows: Cell::default() }
    }

    /// Asks for the lines of these changes. Returns whether they differ from the last ones, so that another frame is needed.
    pub fn set_shown_rows(&self, rows: Range<usize>) -> bool {
        self.shown_rows.replace((rows.start, rows.end)) != (rows.start, rows.end)
    }

    /// Does one frame's work. Returns whether the history covers all that has been simulated, and the rows on the screen
    /// have their lines.
    pub(super) fn advance(&mut self, playback: &Playback) -> bool {
        let search = self.search.get_or_insert_with(|| match &self.topic {
            Topic::Value(location) => Search::Value(debug::history(location.clone())),
            Topic::Watch { expression, node } => Search::Watch(debug::watch(expression, *node)),
        });
        let (is_complete, progress) = match search {
            Search::Value(query) => {
                let (first, end) = self.shown_rows.get();
                query.find_lines_of(first..end);
                (query.advance(playback, EVENTS_PER_FRAME), query.progress())
            }
            Search::Watch(query) => (query.advance(playback, EVENTS_PER_FRAME), query.progress()),
        };
        self.progress = (!is_complete && progress < 1.0).then_some(progress);
        is_complete
    }

    /// The changes that have been found so far.
    pub fn answer(&self) -> Option<Result<&History, &WatchError>> {
        match self.search.as_ref()? {
            Search::Value(query) => Some(Ok(query.answer())),
            Search::Watch(query) => Some(query.answer().as_ref()),
        }
    }
}
