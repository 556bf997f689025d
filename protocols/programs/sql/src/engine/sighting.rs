//! Why a query that has just completed saw one version of a row and not another.

use super::{Database, TransactionId, TransactionStatus, Version};
use crate::observation::{Completion, ConnectionId};
use crate::syntax::{Action, Query, Scope};
use crate::workload::ADMINISTRATOR;

/// A write that a query saw or missed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sighting {
    pub reason: Reason,
    pub writer: ConnectionId,
    /// The index of the table, and the number of the row.
    pub row: (u32, u32),
}

/// From the most surprising to the least.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reason {
    /// The query saw a write that is not committed, which takes a pothole.
    SawUncommitted,
    /// It waited for the row, and then ignored the new version, which takes a pothole.
    SkippedRecheck,
    /// It waited for the row, and then used the new version.
    Rechecked,
    /// The statement waited for a row, and then found that the row was deleted or no longer matched.
    NoLongerMatches,
    MissedCommittedLater,
    MissedUncommitted,
    SawCommitted,
    SawOwnWrite,
}

impl Database {
    /// The write that best explains a successful query's result, whether the query saw it or missed it. Initial rows do not count.
    pub fn sighting(&self, query: &Query, completion: &Completion) -> Option<Sighting> {
        let reader = self.latest_transaction(completion.connection)?;
        let table_index = self.storage.find_table(&query.table).ok()?;
        let table = &self.tables()[table_index as usize];
        if completion.result.is_err() || matches!(query.action, Action::Insert { .. }) {
            return None;
        }

        let matches = |version: &Version| {
            let scope = Scope { columns: &table.schema.columns, row: &version.values, group: &[] };
            query.filter.evaluate(scope).is_ok_and(|value| value.is_true())
        };
        let takes_locks = !matches!(query.action, Action::Select { for_update: false, .. });

        let sightings = (0..).zip(&table.versions).filter_map(|(number, version)| {
            let access = completion.accesses.iter().find(|access| access.row == version.row);
            let (reason, writer) = match access.and_then(|access| access.read.as_ref()) {
                Some(read) if read.number == number => self.why_read(reader, version, takes_locks),
                None if matches(version) => self.why_not_read(reader, version)?,
                _ => return None,
            };
            Some(Sighting {
                reason,
                writer: self.transaction(writer).connection,
                row: (table_index, version.row),
            })
        });
        sightings.filter(|sighting| sighting.writer != ADMINISTRATOR).min_by_key(|sighting| sighting.reason)
    }

    fn why_read(
        &self,
        reader: TransactionId,
        version: &Version,
        takes_locks: bool,
    ) -> (Reason, TransactionId) {
        let creator = version.creator;
        let missed = version.deleter.and_then(|deleter| Some((self.why_missed(reader, deleter)?, deleter)));

        match (self.why_missed(reader, creator), missed) {
            (Some(Reason::MissedCommittedLater), _) if takes_locks => (Reason::Rechecked, creator),
            (Some(_), _) => (Reason::SawUncommitted, creator),
            (None, Some((Reason::MissedCommittedLater, deleter)))
                if takes_locks && self.storage.potholes.skip_recheck =>
            {
                (Reason::SkippedRecheck, deleter)
            }
            (None, Some(missed)) => missed,
            (None, None) if creator == reader => (Reason::SawOwnWrite, creator),
            (None, None) => (Reason::SawCommitted, creator),
        }
    }

    /// `version` matches the query, which has not read its row.
    fn why_not_read(&self, reader: TransactionId, version: &Version) -> Option<(Reason, TransactionId)> {
        if self.is_visible(reader, version) {
            return Some((Reason::NoLongerMatches, version.deleter?));
        }
        if !self.storage.sees(reader, version.creator) {
            return Some((self.why_missed(reader, version.creator)?, version.creator));
        }

        // The snapshot has the write after which the row stopped matching.
        let deleter = version.deleter?;
        Some((if deleter == reader { Reason::SawOwnWrite } else { Reason::SawCommitted }, deleter))
    }

    /// Returns `None` if there is nothing to miss, because the snapshot has the writer or it has aborted.
    fn why_missed(&self, reader: TransactionId, writer: TransactionId) -> Option<Reason> {
        match self.transaction(writer).status {
            _ if self.storage.sees(reader, writer) => None,
            TransactionStatus::Active => Some(Reason::MissedUncommitted),
            TransactionStatus::Committed(_) => Some(Reason::MissedCommittedLater),
            TransactionStatus::Aborted => None,
        }
    }
}
