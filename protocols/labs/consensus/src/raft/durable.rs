//! A node's persistent state (figure 2): its term, vote, log and snapshot, built by applying a sequence of typed writes.
//!
//! A node applies each write both to its disk and to its in-memory [`Durable`] with the same function, so the two cannot
//! diverge.

use super::{Configuration, Entry, EntryId, EntryPayload, Log, LogIndex, Term};
use crate::store::KeyValueStore;
use sim::prelude::*;
use smallvec::SmallVec;

/// The state machine's contents after applying the log up to some entry. It replaces all entries up to and including that one
/// (§7).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Snapshot {
    /// The last log entry that the snapshot includes.
    pub last: EntryId,
    /// The cluster configuration as of the last log entry that the snapshot includes.
    pub members: Configuration,
    pub store: KeyValueStore,
}

/// One write to the disk.
#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// Stores a new current term and clears the stored vote.
    Term(Term),
    Vote(ActorId),
    /// Appends entries to the log.
    Append(Arc<[Entry]>),
    /// Deletes the entry at this index and all later entries.
    Truncate(LogIndex),
    /// Stores a snapshot and discards the entries that it covers.
    Snapshot(Arc<Snapshot>),
    /// Stores a snapshot, but discards log entries only up to the given `EntryId`, which may be earlier than the snapshot's last
    /// entry. The rest are kept for lagging followers.
    SnapshotAfter(Arc<Snapshot>, EntryId),
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Durable {
    /// The newest term this node has seen.
    pub term: Term,
    /// The candidate that this node has voted for in `term`, if any.
    pub vote: Option<ActorId>,
    /// The log entries after the snapshot. It may also keep the last few entries that the snapshot includes, for lagging
    /// followers.
    pub log: Log,
    pub snapshot: Option<Arc<Snapshot>>,
    /// Configurations in the log, oldest first.
    configurations_by_index: SmallVec<(LogIndex, Configuration), 2>,
}

impl Durable {
    pub fn apply(&mut self, write: &DiskRecord) {
        match write {
            DiskRecord::Term(term) => (self.term, self.vote) = (*term, None),
            DiskRecord::Vote(candidate) => self.vote = Some(*candidate),
            DiskRecord::Append(entries) => {
                let first = self.log.last_entry_id().index;
                for (at, entry) in (1..).zip(entries.iter()) {
                    if let EntryPayload::Members(members) = &entry.payload {
                        self.configurations_by_index.push((first.plus(at), members.clone()));
                    }
                }
                self.log.append(entries);
            }
            DiskRecord::Truncate(from) => {
                self.log.truncate(*from);
                self.configurations_by_index.retain(|(index, _)| *index < *from);
            }
            DiskRecord::Snapshot(snapshot) => self.install_snapshot(snapshot, snapshot.last),
            DiskRecord::SnapshotAfter(snapshot, base) => self.install_snapshot(snapshot, *base),
        }
    }

    /// Stores `snapshot` and discards the log entries up to and including `base`. `base` must not be later than the snapshot's
    /// last entry.
    fn install_snapshot(&mut self, snapshot: &Arc<Snapshot>, base: EntryId) {
        let keeps_suffix = self.log.contains(snapshot.last);
        self.configurations_by_index.retain(|(index, _)| keeps_suffix && *index > snapshot.last.index);
        self.log.compact_up_to(base);
        self.snapshot = Some(Arc::clone(snapshot));
    }

    /// The index of the last entry that the snapshot covers. All entries up to it are committed and applied.
    pub fn snapshot_index(&self) -> LogIndex {
        self.snapshot.as_ref().map_or(LogIndex(0), |snapshot| snapshot.last.index)
    }

    /// The current configuration and its index: the latest in the log, committed or not, or else the snapshot's. Returns `None`
    /// if neither has one.
    pub fn latest_configuration(&self) -> Option<(LogIndex, &Configuration)> {
        let newest = self.configurations_by_index.last().map(|(index, members)| (*index, members));
        newest.or_else(|| self.snapshot.as_ref().map(|s| (s.last.index, &s.members)))
    }

    pub fn configuration_at(&self, index: LogIndex) -> Option<&Configuration> {
        let newest = self.configurations_by_index.iter().rfind(|(at, _)| *at <= index);
        newest.map(|(_, members)| members).or_else(|| self.snapshot.as_ref().map(|s| &s.members))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_truncated_configuration_rolls_back() {
        let entry = |payload| Entry { term: Term(1), payload };
        let mut disk = Durable::default();
        let (five, six) = (Configuration::with_voter_count(5), Configuration::with_voter_count(6));
        let entries =
            [EntryPayload::NoOp, EntryPayload::Members(five.clone()), EntryPayload::Members(six.clone())]
                .map(entry);
        disk.apply(&DiskRecord::Append(entries.into()));
        assert_eq!(disk.latest_configuration(), Some((LogIndex(3), &six)));
        assert_eq!(disk.configuration_at(LogIndex(2)), Some(&five));
        disk.apply(&DiskRecord::Truncate(LogIndex(3)));
        assert_eq!(disk.latest_configuration(), Some((LogIndex(2), &five)));
        let snapshot =
            Snapshot { last: EntryId::new(2, 1), members: five.clone(), store: KeyValueStore::default() };
        disk.apply(&DiskRecord::Snapshot(Arc::new(snapshot)));
        assert_eq!(disk.latest_configuration(), Some((LogIndex(2), &five)));
        assert_eq!(disk.log.last_entry_id(), EntryId::new(2, 1));
    }

    #[test]
    fn trailing_entries_are_kept_without_affecting_the_configuration() {
        let entry = |payload| Entry { term: Term(1), payload };
        let (five, four) = (Configuration::with_voter_count(5), Configuration::with_voter_count(4));
        let changes = [
            EntryPayload::NoOp,
            EntryPayload::Members(four.clone()),
            EntryPayload::Members(five.clone()),
            EntryPayload::NoOp,
        ];
        let mut disk = Durable::default();
        disk.apply(&DiskRecord::Append(changes.map(entry).into()));
        let snapshot =
            Snapshot { last: EntryId::new(3, 1), members: five.clone(), store: KeyValueStore::default() };
        disk.apply(&DiskRecord::SnapshotAfter(Arc::new(snapshot), EntryId::new(1, 1)));
        assert_eq!(
            (disk.snapshot_index(), disk.log.last_compacted(), disk.log.len()),
            (LogIndex(3), EntryId::new(1, 1), 3)
        );
        assert_eq!(disk.latest_configuration(), Some((LogIndex(3), &five)));
        assert_eq!(disk.log.last_entry_id(), EntryId::new(4, 1));
    }

    #[test]
    fn a_new_term_forgets_the_vote() {
        let mut disk = Durable::default();
        disk.apply(&DiskRecord::Term(Term(2)));
        disk.apply(&DiskRecord::Vote(ActorId::node(3)));
        assert_eq!((disk.term, disk.vote), (Term(2), Some(ActorId::node(3))));
        disk.apply(&DiskRecord::Term(Term(3)));
        assert_eq!((disk.term, disk.vote), (Term(3), None));
    }
}
