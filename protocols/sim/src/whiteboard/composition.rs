//! What groups the parts of a picture: outlines round items, diagrams side by side, and sets within sets.

use super::{Diagram, DiagramItem};

/// One of several diagrams that are shown side by side, such as one moment of a run, or one node's view.
#[derive(Clone, Debug, PartialEq)]
pub struct Frame {
    /// The line above the diagram.
    pub caption: DiagramItem,
    /// Any kind of diagram other than more frames.
    pub diagram: Diagram,
}

/// One of a series of sets, each of which contains the next.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NestedSet {
    /// The set's name and colour. A second line says what its members have in common.
    pub heading: DiagramItem,
    /// What is in this set, but not in the next one.
    pub members: Vec<DiagramItem>,
}

/// A labelled line round some items of a panel, such as a majority, a quorum or one side of a partition.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Outline {
    /// The outline's label, which may be empty, and its colour.
    pub label: DiagramItem,
    /// The outline surrounds the items that have this word; see [`DiagramItem::with_words`].
    pub word: String,
}

/// A small picture before an item's label.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ItemIcon {
    /// A leader's crown.
    Leader,
    /// The hollow crown of a leader that has been replaced.
    StaleLeader,
    /// Something that is stored durably.
    Disk,
    /// A lock that is held.
    Lock,
    /// Something that waits, or a timer.
    Clock,
    /// A tick.
    Yes,
    /// A cross.
    No,
    /// The icon of a kind of actor.
    Actor(crate::lab::roster::ActorIcon),
}
