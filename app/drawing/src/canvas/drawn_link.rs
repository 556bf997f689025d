//! A link between two actors, with the state that decides how it is painted.

use super::link_path::LinkPath;
use super::partition::ActorPair;

/// A fault on a link, other than a partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LinkFault {
    /// The link drops, delays or duplicates messages.
    Degraded,
    /// The link holds messages until the user releases them.
    HoldsMessages,
}

/// A link as it is drawn, from one actor's rim to the other's.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct DrawnLink {
    /// The two actors that the link connects, lower ID first.
    pub pair: ActorPair,
    pub route: LinkPath,
    /// Whether a partition blocks the link in each direction: `[pair.0 to pair.1, pair.1 to pair.0]`.
    pub cut: [bool; 2],
    /// The link's fault, if it has one other than a partition.
    pub trouble: Option<LinkFault>,
    /// Whether the link or one of its actors is selected.
    pub selected: bool,
    /// Whether a message is in flight on the link.
    pub busy: bool,
}
