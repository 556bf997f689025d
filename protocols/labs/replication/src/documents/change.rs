//! Changes to the document, their IDs, and version vectors.

use sim::prelude::*;

/// The maximum number of devices that can share a document.
pub const MAX_DEVICES: usize = 8;

/// A change's unique ID: its author and that device's sequence number. Generating it needs no coordination.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display)]
#[display("n{device}:{number}")]
pub struct ChangeId {
    device: u16,
    /// The change's sequence number on its device, counted from 1.
    pub number: u64,
}

impl ChangeId {
    pub fn new(device: ActorId, sequence: u64) -> Self {
        Self { device: device.number(), number: sequence }
    }

    pub fn device(self) -> ActorId {
        ActorId::node(self.device)
    }

    /// Returns the ID of the same device's previous change.
    pub fn previous(self) -> Self {
        Self { number: self.number.saturating_sub(1), ..self }
    }
}

/// A version vector: for each device, the sequence number up to which all its changes are included.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct VersionVector([u64; MAX_DEVICES]);

impl VersionVector {
    /// Returns the sequence number of the latest included change from `device`.
    pub fn sequence_of(&self, device: ActorId) -> u64 {
        self.0.get(device_index(device)).copied().unwrap_or_default()
    }

    pub fn contains(&self, id: ChangeId) -> bool {
        id.number <= self.sequence_of(id.device())
    }

    pub fn dominates(&self, other: &Self) -> bool {
        self.0.iter().zip(&other.0).all(|(mine, theirs)| mine >= theirs)
    }

    pub fn mark_included(&mut self, id: ChangeId) {
        let Some(last) = self.0.get_mut(device_index(id.device())) else { return };
        *last = id.number.max(*last);
    }

    /// Returns the union of the two vectors (their element-wise maximum).
    #[must_use]
    pub fn union(mut self, other: &Self) -> Self {
        self.0.iter_mut().zip(&other.0).for_each(|(mine, theirs)| *mine = (*mine).max(*theirs));
        self
    }

    /// Returns the intersection of the two vectors (their element-wise minimum).
    #[must_use]
    pub fn intersection(mut self, other: &Self) -> Self {
        self.0.iter_mut().zip(&other.0).for_each(|(mine, theirs)| *mine = (*mine).min(*theirs));
        self
    }

    /// Returns how many changes this vector includes that `other` lacks.
    pub fn count_changes_not_in(&self, other: &Self) -> u64 {
        self.0.iter().zip(&other.0).map(|(mine, theirs)| mine.saturating_sub(*theirs)).sum()
    }

    pub fn change_count(&self) -> u64 {
        self.0.iter().sum()
    }
}

fn device_index(device: ActorId) -> usize {
    usize::from(device.number()).wrapping_sub(1)
}

/// Whether a list item is a left or a right child of its parent. The list CRDT stores its items in a tree, whose in-order
/// traversal is the list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum ChildSide {
    Left,
    Right,
}

/// An item's position in the tree that stores the list CRDT, given as its parent item and side. If `parent` is `None`, the item
/// is a right child of the root.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct TreePosition {
    pub parent: Option<ChangeId>,
    pub side: ChildSide,
    /// True if items with the same parent are ordered newest first, as in the RGA list CRDT. Otherwise they are ordered by their
    /// author's device ID, as in Fugue.
    pub newest_first: bool,
}

/// An operation on the shared CRDT document, which holds a list, last-write-wins registers, a set of tags and a counter.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum Edit {
    /// Inserts `text` into the list, at position `spot` in the tree that stores it. `goes_on` is true if the new item is next to
    /// the one that its author had just inserted. That flag is used to detect when a merge interleaves two users' insertions.
    Insert { text: Arc<str>, spot: TreePosition, goes_on: bool },
    /// Deletes the list item with the ID `item` and the given `text`, leaving a tombstone.
    Delete { item: ChangeId, text: Arc<str> },
    /// Sets a last-write-wins register. The value with the greatest `stamp` wins.
    Put { key: Arc<str>, value: Arc<str>, stamp: u64 },
    /// Adds a tag. The change's ID uniquely identifies this addition.
    Tag { tag: Arc<str> },
    /// Removes a tag. `marks` holds the IDs of the additions that the author had observed.
    Untag { tag: Arc<str>, marks: Arc<[ChangeId]> },
    /// Increments the document's shared counter by `by`. Each device's increments are summed separately.
    Count { by: u64 },
}

impl Edit {
    /// Returns a short label for the edit, such as `add milk`, for use in diagrams and in explanations to the user.
    pub(super) fn label(&self) -> String {
        match self {
            Edit::Insert { text, .. } => format!("add {text}"),
            Edit::Delete { text, .. } => format!("delete {text}"),
            Edit::Put { key, value, .. } => format!("set {key}={value}"),
            Edit::Tag { tag } => format!("tag {tag}"),
            Edit::Untag { tag, .. } => format!("untag {tag}"),
            Edit::Count { by } => format!("count +{by}"),
        }
    }

    /// Describes the edit as a verb phrase that can follow the author's name, such as `adds milk to the list`.
    pub(super) fn describe_action(&self) -> String {
        match self {
            Edit::Insert { text, .. } => format!("adds {text} to the list"),
            Edit::Delete { text, .. } => format!("deletes {text} from the list"),
            Edit::Put { key, value, .. } => format!("sets the key “{key}” to {value}"),
            Edit::Tag { tag } => format!("adds the tag “{tag}”"),
            Edit::Untag { tag, .. } => format!("removes the tag “{tag}”"),
            Edit::Count { by } => format!("increments the counter by {by}"),
        }
    }

    /// Returns the text that represents this edit in the trace, such as `adds milk`. Conditions in lessons and scripts can depend
    /// on this exact wording.
    pub fn to_trace_text(&self) -> String {
        match self {
            Edit::Insert { text, .. } => format!("adds {text}"),
            Edit::Delete { text, .. } => format!("deletes {text}"),
            Edit::Put { key, value, .. } => format!("sets {key} to {value}"),
            Edit::Tag { tag } => format!("tags {tag}"),
            Edit::Untag { tag, .. } => format!("untags {tag}"),
            Edit::Count { by } => format!("counts {by} more"),
        }
    }
}

/// One edit, with the metadata that devices need to replicate it in causal order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Change {
    pub id: ChangeId,
    /// The change's causal dependencies: everything its author had applied, including the author's own earlier changes.
    pub seen: VersionVector,
    /// The Lamport timestamp, which is greater than that of every change the author had seen.
    pub time: u64,
    /// The time on the author's wall clock.
    pub wall: Time,
    /// The ID of the client request that caused the change.
    pub request: u64,
    pub edit: Edit,
}
