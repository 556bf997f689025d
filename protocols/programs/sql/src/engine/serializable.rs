//! Serializable snapshot isolation (Cahill, Röhm and Fekete, SIGMOD 2008; Ports and Grittner, VLDB 2012, sections 3 and 5).
//!
//! A transaction has an *anti-dependency* on a concurrent one that overwrites what it reads. Every anomaly of snapshot isolation has
//! two of these in a row, `first → pivot → last`, in which `last` commits before the other two. One of those is then aborted, even
//! though the structure may not be part of a cycle.

use super::storage::{Storage, TransactionId, TransactionStatus};
use crate::syntax::IsolationLevel;
use crate::{SqlError, SqlState};

#[derive(Clone, Debug, Default, serde::Serialize)]
pub(super) struct Conflicts {
    /// Which transactions have scanned which tables. These are PostgreSQL's SIREAD locks, which block nobody and outlive a commit.
    scans: Vec<(TransactionId, u32)>,
    /// Each from a reader to a writer.
    anti_dependencies: Vec<(TransactionId, TransactionId)>,
}

impl Conflicts {
    /// Returns the anti-dependencies that the transaction had.
    pub fn forget(&mut self, id: TransactionId) -> Vec<(TransactionId, TransactionId)> {
        self.scans.retain(|(reader, _)| *reader != id);
        self.anti_dependencies.extract_if(.., |(reader, writer)| *reader == id || *writer == id).collect()
    }

    /// The transactions that have missed a write of `writer`.
    fn before(&self, writer: TransactionId) -> impl Iterator<Item = TransactionId> {
        self.anti_dependencies.iter().filter(move |edge| edge.1 == writer).map(|edge| edge.0)
    }

    /// The transactions whose writes `reader` has missed.
    fn after(&self, reader: TransactionId) -> impl Iterator<Item = TransactionId> {
        self.anti_dependencies.iter().filter(move |edge| edge.0 == reader).map(|edge| edge.1)
    }
}

fn failure() -> SqlError {
    SqlState::SerializationFailure
        .error("could not serialize access due to read/write dependencies among transactions")
}

impl Storage {
    fn is_serializable(&self, id: TransactionId) -> bool {
        self.transaction(id).level == IsolationLevel::Serializable
    }

    /// Whether `id` may still end up in the committed history.
    fn is_viable(&self, id: TransactionId) -> bool {
        self.status(id) != TransactionStatus::Aborted && !self.transaction(id).is_doomed
    }

    pub fn fail_if_doomed(&self, id: TransactionId) -> Result<(), SqlError> {
        if self.transaction(id).is_doomed { Err(failure()) } else { Ok(()) }
    }

    /// Records that `reader` scans a table, and the writes that its snapshot misses there.
    pub fn check_scan(&mut self, reader: TransactionId, table: u32) -> Result<(), SqlError> {
        if !self.is_serializable(reader) {
            return Ok(());
        }
        if !self.conflicts.scans.contains(&(reader, table)) {
            self.conflicts.scans.push((reader, table));
        }

        for index in 0..self.tables[table as usize].versions.len() {
            self.fail_if_doomed(reader)?;
            let version = &self.tables[table as usize].versions[index];
            let missed =
                if self.is_visible(reader, version) { version.deleter } else { Some(version.creator) };
            if let Some(writer) =
                missed.filter(|writer| !self.sees(reader, *writer) && self.is_serializable(*writer))
            {
                self.add_anti_dependency(reader, writer, reader)?;
            }
        }
        Ok(())
    }

    /// Records that `writer` changes a table which concurrent transactions have scanned.
    pub fn check_write(&mut self, writer: TransactionId, table: u32) -> Result<(), SqlError> {
        self.transaction_mut(writer).has_written = true;
        if !self.is_serializable(writer) {
            return Ok(());
        }
        self.fail_if_doomed(writer)?;

        for index in 0..self.conflicts.scans.len() {
            let (reader, scanned) = self.conflicts.scans[index];
            if scanned == table && !self.sees(writer, reader) {
                self.add_anti_dependency(reader, writer, writer)?;
            }
        }
        Ok(())
    }

    /// Dooms each pivot for which `last`, which is about to commit, completes a dangerous structure.
    pub fn check_commit(&mut self, last: TransactionId) -> Result<(), SqlError> {
        self.fail_if_doomed(last)?;
        let is_running = |storage: &Self, id| storage.is_active(id) && storage.is_viable(id);

        for pivot in Vec::from_iter(self.conflicts.before(last)) {
            if is_running(self, pivot) && self.conflicts.before(pivot).any(|first| is_running(self, first)) {
                self.transaction_mut(pivot).is_doomed = true;
            }
        }
        Ok(())
    }

    /// `current` is whichever of the two is running a statement.
    fn add_anti_dependency(
        &mut self,
        reader: TransactionId,
        writer: TransactionId,
        current: TransactionId,
    ) -> Result<(), SqlError> {
        let is_known = self.conflicts.anti_dependencies.contains(&(reader, writer));
        if is_known || !self.is_viable(reader) || !self.is_viable(writer) {
            return Ok(());
        }

        let is_dangerous = self.conflicts.after(writer).any(|last| self.is_dangerous(reader, writer, last))
            || self
                .conflicts
                .before(reader)
                .any(|first| self.is_viable(first) && self.is_dangerous(first, reader, writer));
        if is_dangerous {
            // The writer is the better victim, because its retry will not meet the same conflict.
            if writer == current || !self.is_active(writer) {
                return Err(failure());
            }
            self.transaction_mut(writer).is_doomed = true;
        }
        self.conflicts.anti_dependencies.push((reader, writer));
        Ok(())
    }

    /// Whether `last` has committed before the other two. If `first` has turned out to be read-only, `last` must even be in its snapshot.
    fn is_dangerous(&self, first: TransactionId, pivot: TransactionId, last: TransactionId) -> bool {
        let Some(committed) = self.commit_time(last) else { return false };
        let is_later = |id| self.commit_time(id).is_none_or(|time| time >= committed);
        let is_read_only = !self.is_active(first) && !self.transaction(first).has_written;
        is_later(first) && is_later(pivot) && (!is_read_only || self.sees(first, last))
    }
}
