//! A watched expression's value on each node.

use std::sync::Arc;

use run::Playback;
use run::debug::{self, Tree, WatchError};
use sim::{ActorId, EventId};

use super::Moment;

/// The value on each node that is up. An exception takes the place of the value.
pub(crate) type Readings = Vec<(ActorId, Tree)>;

pub struct Watch {
    pub expression: Arc<str>,
    pub now: Result<Readings, WatchError>,
    /// The values before the marked event.
    pub before: Readings,
    moment: Option<Moment>,
}

impl Watch {
    pub(super) fn new(expression: Arc<str>) -> Self {
        Self { expression, now: Ok(Vec::new()), before: Vec::new(), moment: None }
    }

    pub(super) fn evaluate(&mut self, playback: &Playback, moment: Moment) {
        // An endless expression would use up its whole limit at every step.
        if self.moment.replace(moment) == Some(moment) || self.now == Err(WatchError::Endless) {
            return;
        }
        self.now = readings(playback, &self.expression, moment.events);
        let marked = moment.marked.filter(|_| self.now.is_ok());
        self.before = marked.and_then(|it| readings(playback, &self.expression, it).ok()).unwrap_or_default();
    }
}

/// An expression that raises an exception on every node is an error as a whole.
pub(super) fn readings(
    playback: &Playback,
    expression: &str,
    events: EventId,
) -> Result<Readings, WatchError> {
    let results = debug::evaluate(playback, expression, events)?;
    if let Some((_, Err(error))) = results.first()
        && results.iter().all(|(_, result)| result.is_err())
    {
        return Err(WatchError::AlwaysFails(error.clone()));
    }
    let reading = |(node, result): (ActorId, Result<Tree, String>)| {
        (node, result.unwrap_or_else(|error| Tree::Symbol(error.into())))
    };
    Ok(results.into_iter().map(reading).collect())
}
