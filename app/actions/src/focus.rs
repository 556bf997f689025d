//! The time range and the actors that the timeline shows by default.

use sim::{ActorId, Time};

/// The time range and the actors that the timeline fits into view, unless the user has chosen what to show.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TimelineAutoFitTarget {
    /// The start and end of the simulated time range that the timeline should fit into view. With `None`, it keeps its current
    /// range.
    pub range: Option<(Time, Time)>,
    /// The nodes and clients whose rows of the timeline should be in view, most important first.
    pub actors: Vec<ActorId>,
}
