//! The replicated log (§5.3), with its terms and indexes.
//!
//! An [`EntryId`] identifies an entry by index and term, and is printed as `2@1`. IDs are ordered by term and then by index, so
//! comparing the last IDs of two logs with `<` says which is more up to date (§5.4.1).

use super::Configuration;
use crate::store::ClientCommand;
use sim::prelude::*;

/// A term, Raft's logical clock (§5.1). Each term has at most one leader.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, sim::ToValue, sim::Display,
)]
#[value(self.0)]
#[display("{it}")]
pub struct Term(pub u64);

/// A position in the log, from 1. Index 0 is before the first entry.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, sim::ToValue, sim::Display,
)]
#[value(self.0)]
#[display("{it}")]
pub struct LogIndex(pub u64);

/// Identifies an entry. Two entries with the same index and term are identical (Log Matching, §5.3).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, sim::Display)]
#[display("{index}@{term}")]
pub struct EntryId {
    /// The entry's term. This field comes first so that the derived ordering compares terms before indexes, which is Raft's rule
    /// for which log is more up to date (§5.4.1).
    pub term: Term,
    pub index: LogIndex,
}

impl Term {
    pub fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

impl LogIndex {
    pub fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// The previous index, saturating at 0.
    pub fn previous(self) -> Self {
        Self(self.0.saturating_sub(1))
    }

    pub fn plus(self, count: u64) -> Self {
        Self(self.0.saturating_add(count))
    }

    /// The indexes from this one to `last`, inclusive.
    pub(super) fn range_through(self, last: Self) -> impl Iterator<Item = Self> {
        (self.0..=last.0).map(Self)
    }
}

impl EntryId {
    /// The position before the first entry of any log.
    pub const ZERO: EntryId = EntryId { term: Term(0), index: LogIndex(0) };

    pub const fn new(index: u64, term: u64) -> Self {
        Self { term: Term(term), index: LogIndex(index) }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum EntryPayload {
    /// The no-op that a leader appends at the start of its term. Committing it commits all earlier entries (§5.4.2, §8).
    NoOp,
    /// A client's request.
    Command(Arc<ClientCommand>),
    /// A configuration, which takes effect as soon as it is appended (Ongaro 2014, §4.1).
    Members(Configuration),
}

impl EntryPayload {
    /// A short label for the entry in the log display: `no-op`, a written value such as `milk` or `x=1`, or a configuration such
    /// as `n1 n2 n3`.
    pub fn short_label(&self) -> Arc<str> {
        match self {
            EntryPayload::NoOp => "no-op".into(),
            EntryPayload::Command(command) => command.operation.short_label().into(),
            EntryPayload::Members(members) => members.to_string().into(),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Entry {
    /// The term of the leader that created the entry.
    pub term: Term,
    pub payload: EntryPayload,
}

/// The entries that have not been compacted. Cloning is cheap, because clones share their older entries.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Log {
    /// The last entry that has been compacted into a snapshot.
    last_compacted: EntryId,
    entries: ChunkedVec<Entry>,
}

impl Log {
    /// The last entry that has been compacted into a snapshot.
    pub fn last_compacted(&self) -> EntryId {
        self.last_compacted
    }

    pub fn last_entry_id(&self) -> EntryId {
        let index = self.last_compacted.index.plus(self.entries.len());
        let term = self.entries.last().map_or(self.last_compacted.term, |entry| entry.term);
        EntryId { term, index }
    }

    pub fn len(&self) -> u64 {
        self.entries.len()
    }

    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The entry at `index`, or `None` if it has been compacted or lies beyond the end.
    pub fn get(&self, index: LogIndex) -> Option<&Entry> {
        self.entries.get(index.0.checked_sub(self.last_compacted.index.0 + 1)?)
    }

    /// The term of the entry at `index`, if that entry is in the log or is the last compacted one.
    pub fn term_at(&self, index: LogIndex) -> Option<Term> {
        let base = self.last_compacted;
        if index == base.index { Some(base.term) } else { self.get(index).map(|entry| entry.term) }
    }

    pub fn id_at(&self, index: LogIndex) -> Option<EntryId> {
        self.term_at(index).map(|term| EntryId { term, index })
    }

    /// Whether the entry with this index and term is in the log or is the last compacted one.
    pub fn contains(&self, id: EntryId) -> bool {
        self.term_at(id.index) == Some(id.term)
    }

    pub fn append(&mut self, entries: &[Entry]) {
        for entry in entries {
            self.entries.push(entry.clone());
        }
    }

    /// Removes the entry at `from` and all after it.
    pub fn truncate(&mut self, from: LogIndex) {
        self.entries.truncate(from.0.saturating_sub(self.last_compacted.index.0 + 1));
    }

    /// Discards the entries up to and including `last`. If the log has no entry with that index and term, all later entries are
    /// discarded too (Raft paper, figure 13, step 6).
    pub fn compact_up_to(&mut self, last: EntryId) {
        if last.index < self.last_compacted.index {
            return;
        }
        let covered = last.index.0 - self.last_compacted.index.0;
        let suffix = self.contains(last).then(|| self.entries.range(covered, u64::MAX).cloned().collect());
        *self = Self { last_compacted: last, entries: suffix.unwrap_or_default() };
    }

    /// Copies up to `limit` consecutive entries, starting at index `from`. If that entry has been compacted, starts at the first
    /// one that has not.
    pub fn entries_from(&self, from: LogIndex, limit: u64) -> Arc<[Entry]> {
        let start = from.0.saturating_sub(self.last_compacted.index.0 + 1);
        if start >= self.entries.len() {
            return Arc::default();
        }
        self.entries.range(start, start.saturating_add(limit)).cloned().collect()
    }

    /// The first index, among the entries not compacted, that has the same term as the entry at `index`.
    pub fn first_index_with_same_term(&self, index: LogIndex) -> LogIndex {
        let Some(term) = self.term_at(index) else { return index };
        let mut first = index;
        while first.previous() > self.last_compacted.index && self.term_at(first.previous()) == Some(term) {
            first = first.previous();
        }
        first
    }

    /// The index of the last entry of `term` that is at or before index `max_index`, if the log has one.
    pub fn last_index_of_term(&self, term: Term, max_index: LogIndex) -> Option<LogIndex> {
        let mut index = max_index.min(self.last_entry_id().index);
        while index > self.last_compacted.index {
            match self.term_at(index) {
                Some(here) if here == term => return Some(index),
                Some(here) if here < term => return None,
                _ => index = index.previous(),
            }
        }
        None
    }

    /// Iterates over the entries in the log, with their IDs.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (EntryId, &Entry)> {
        (0..self.entries.len()).filter_map(|offset| {
            let entry = self.entries.get(offset)?;
            Some((EntryId { term: entry.term, index: self.last_compacted.index.plus(offset + 1) }, entry))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log(terms: &[u64]) -> Log {
        let mut log = Log::default();
        for term in terms {
            log.append(&[Entry { term: Term(*term), payload: EntryPayload::NoOp }]);
        }
        log
    }

    #[test]
    fn a_higher_last_term_beats_a_longer_log() {
        assert!(EntryId::new(1, 2) > EntryId::new(9, 1));
        assert!(EntryId::new(3, 2) > EntryId::new(2, 2));
        assert_eq!(EntryId::new(2, 1).to_string(), "2@1");
    }

    #[test]
    fn compaction_keeps_what_follows_and_forgets_what_conflicts() {
        let mut kept = log(&[1, 1, 2, 2, 3]);
        kept.compact_up_to(EntryId::new(3, 2));
        assert_eq!(
            (kept.last_compacted(), kept.last_entry_id(), kept.len()),
            (EntryId::new(3, 2), EntryId::new(5, 3), 2)
        );
        assert_eq!(kept.term_at(LogIndex(3)), Some(Term(2)));
        assert_eq!(kept.term_at(LogIndex(2)), None);
        kept.compact_up_to(EntryId::new(2, 1));
        assert_eq!(kept.last_compacted(), EntryId::new(3, 2), "an older snapshot changes nothing");
        let mut lost = log(&[1, 1, 2, 2, 3]);
        lost.compact_up_to(EntryId::new(4, 5));
        assert_eq!((lost.last_entry_id(), lost.is_empty()), (EntryId::new(4, 5), true));
    }

    #[test]
    fn terms_are_found_from_either_end() {
        let mut log = log(&[1, 1, 4, 4, 5, 5, 6, 6, 6]);
        assert_eq!(log.first_index_with_same_term(LogIndex(4)), LogIndex(3));
        assert_eq!(log.last_index_of_term(Term(4), LogIndex(9)), Some(LogIndex(4)));
        assert_eq!(log.last_index_of_term(Term(3), LogIndex(9)), None);
        log.truncate(LogIndex(4));
        assert_eq!(log.last_entry_id(), EntryId::new(3, 4));
        assert_eq!(log.entries_from(LogIndex(2), 1).len(), 1);
        assert_eq!(log.entries_from(LogIndex(9), 5).len(), 0);
    }
}
