//! A device's durable state: the document, its version vector, and a log of the changes that other devices may still need.

use super::{Change, ChangeId, Document, Edit, VersionVector};
use sim::prelude::*;

/// A snapshot of the full document, for a device that lacks changes which are no longer in the log.
#[derive(Clone, Debug, Serialize)]
pub struct DocumentSnapshot {
    pub document: Arc<Document>,
    /// The changes that the snapshot reflects.
    pub have: VersionVector,
    /// The changes that are no longer in the sender's log, so that it can send them only as part of a snapshot.
    pub gone: VersionVector,
    /// The sender's Lamport clock.
    pub time: u64,
}

/// How a device combines a received snapshot with its own document.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum MergeStrategy {
    /// Keep the items of both documents, except deleted ones. An item that one side lacks counts as deleted if that side's
    /// version vector includes its insertion.
    UnionRespectingDeletes,
    /// Keep the items of both documents. This resurrects a deleted item if one side has garbage-collected its tombstone and the
    /// other missed the deletion.
    UnionIgnoringDeletes,
    /// Keep only the document that was modified last.
    LastModifiedWins,
}

/// One update to a device's durable state, as it is written to disk.
#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// Applies a local change.
    Make(Arc<Change>),
    /// Applies another device's change.
    Take(Arc<Change>),
    /// Records a request that changed nothing, because it was a no-op or the list was full.
    Heard { request: u64, full: bool },
    /// Marks these changes as stable, meaning that every device has them, and drops them from the log. Items that they deleted
    /// may soon be garbage-collected, so new list items are no longer attached to those items.
    Close(VersionVector),
    /// Garbage-collects the tombstones left by the deletions in this version vector. Normally these are the deletions that every
    /// device has reported as stable (received by all devices).
    Drop(VersionVector),
    /// Combines another device's snapshot with the document.
    Merge(Arc<DocumentSnapshot>, MergeStrategy),
}

/// A device's durable state.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Replica {
    pub document: Arc<Document>,
    /// The version vector of all applied changes.
    pub have: VersionVector,
    /// The changes that are stable, which means that every device is known to have them.
    pub closed: VersionVector,
    /// The Lamport clock: the greatest timestamp of any applied change.
    pub time: u64,
    /// The ID of the latest user request that this device executed.
    pub request: u64,
    /// True if the latest user request was rejected because the list was full.
    pub full: bool,
    /// The list item inserted by the most recently applied change, used to detect that a user is adding items in a row. It is
    /// `None` if that change was not an insertion, or if a snapshot has been merged since.
    pub typed: Option<ChangeId>,
    /// The changes that other devices may lack, in causal order.
    change_log: Arc<Vec<Arc<Change>>>,
    /// The changes that are no longer in the log, and so can be sent only as part of a snapshot.
    pruned_changes: VersionVector,
}

impl Replica {
    pub fn apply(&mut self, write: &DiskRecord) {
        match write {
            DiskRecord::Make(change) => {
                (self.request, self.full) = (change.request, false);
                self.apply_change(change);
            }
            DiskRecord::Take(change) => self.apply_change(change),
            DiskRecord::Heard { request, full } => (self.request, self.full) = (*request, *full),
            DiskRecord::Close(upto) => {
                self.closed = self.closed.union(upto);
                self.pruned_changes = self.pruned_changes.union(upto);
                Arc::make_mut(&mut self.change_log).retain(|change| !upto.contains(change.id));
            }
            DiskRecord::Drop(covered) => Arc::make_mut(&mut self.document).list.remove_tombstones(covered),
            DiskRecord::Merge(snapshot, strategy) => self.merge_snapshot(snapshot, *strategy),
        }
    }

    fn apply_change(&mut self, change: &Arc<Change>) {
        Arc::make_mut(&mut self.document).apply(change);
        self.have.mark_included(change.id);
        self.time = self.time.max(change.time);
        self.typed = matches!(change.edit, Edit::Insert { .. }).then_some(change.id);
        Arc::make_mut(&mut self.change_log).push(Arc::clone(change));
    }

    fn merge_snapshot(&mut self, snapshot: &DocumentSnapshot, strategy: MergeStrategy) {
        use MergeStrategy::*;
        let (own, theirs, nothing) = (&mut self.document, &snapshot.document, VersionVector::default());
        match strategy {
            LastModifiedWins if theirs.edited > own.edited => *own = Arc::clone(theirs),
            LastModifiedWins => {}
            UnionRespectingDeletes => Arc::make_mut(own).merge(theirs, &self.have, &snapshot.have),
            UnionIgnoringDeletes => Arc::make_mut(own).merge(theirs, &nothing, &nothing),
        }
        // Changes received in a snapshot cannot be forwarded individually.
        if !self.have.dominates(&snapshot.have) {
            self.pruned_changes = self.pruned_changes.union(&snapshot.have);
        }
        (self.have, self.time) = (self.have.union(&snapshot.have), self.time.max(snapshot.time));
        self.typed = None;
    }

    pub fn snapshot(&self) -> DocumentSnapshot {
        let document = Arc::clone(&self.document);
        DocumentSnapshot { document, have: self.have, gone: self.pruned_changes, time: self.time }
    }

    /// Returns up to `limit` changes that the version vector `peer` lacks, oldest first, or `None` if some are no longer in the
    /// log.
    pub fn changes_missing_from(&self, peer: &VersionVector, limit: usize) -> Option<Arc<[Arc<Change>]>> {
        if !peer.dominates(&self.pruned_changes) {
            return None;
        }
        // Search from the end, because the missing changes are usually the latest ones.
        let newest_first = self.change_log.iter().rev().filter(|change| !peer.contains(change.id));
        let missing: Vec<_> = newest_first.take(self.have.count_changes_not_in(peer) as usize).collect();
        Some(missing.into_iter().rev().take(limit).cloned().collect())
    }

    /// Returns a different change in the log that has the same ID as `change`, which means that their author reused the ID.
    pub(super) fn conflicting_change(&self, change: &Change) -> Option<&Arc<Change>> {
        self.change_log.iter().find(|it| it.id == change.id && it.edit != change.edit)
    }

    /// Returns the change with this ID, if it is still in the log.
    pub(super) fn logged_change(&self, id: ChangeId) -> Option<&Arc<Change>> {
        self.change_log.iter().find(|it| it.id == id)
    }
}
