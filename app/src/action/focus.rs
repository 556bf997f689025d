//! The time range and the actors that the timeline shows by default.

use sim::{ActorId, Time};

/// The time range and the actors that the timeline fits into view, unless the user has chosen what to show.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct TimelineAutoFitTarget {
    /// The start and end of the time range to show. With `None`, the timeline keeps its current range.
    pub range: Option<(Time, Time)>,
    /// The actors whose lanes should be in view, most important first.
    pub actors: Vec<ActorId>,
}
