//! Row versions, transactions and snapshots. A write never changes a version's values: it marks that version as deleted, and appends
//! another. A snapshot decides which versions a statement sees.

use super::Potholes;
use super::serializable::Conflicts;
use crate::observation::ConnectionId;
use crate::syntax::{IsolationLevel, Schema};
use crate::{Row, SqlError, SqlState};
use serde::Serialize;
use std::sync::Arc;

/// Transactions are numbered from 0, in the order in which they begin.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct TransactionId(pub u32);

/// A number of commits. A snapshot sees exactly that many of the first.
pub type Timestamp = u32;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum TransactionStatus {
    Active,
    /// With its position among the commits, counted from 1.
    Committed(u32),
    Aborted,
}

#[derive(Clone, Debug, Serialize)]
pub struct Transaction {
    pub connection: ConnectionId,
    pub level: IsolationLevel,
    pub status: TransactionStatus,
    /// The snapshot of its latest query. Above read committed, that is the snapshot of its first.
    pub snapshot: Option<Timestamp>,
    pub has_written: bool,
    /// Whether it must fail at its next step, to keep the history serializable.
    pub is_doomed: bool,
    /// If it was aborted at serializable, the anti-dependencies that it had, each from a reader to a writer.
    pub conflicts: Vec<(TransactionId, TransactionId)>,
}

#[derive(Clone, Debug, Serialize)]
pub struct Table {
    #[serde(rename = "name", serialize_with = "serialize_name")]
    pub schema: Arc<Schema>,
    /// In the order in which they were written, which is also the order of a scan.
    pub versions: Vec<Version>,
}

#[derive(Clone, Debug, Serialize)]
pub struct Version {
    /// The index of the row's first version.
    pub row: u32,
    pub values: Row,
    /// PostgreSQL's `xmin`.
    pub creator: TransactionId,
    /// The last transaction to have updated or deleted it, which may have aborted. This is PostgreSQL's `xmax`.
    pub deleter: Option<TransactionId>,
    /// The last transaction to have locked it, which holds the lock until it ends.
    pub locker: Option<TransactionId>,
    /// The index of the version that `deleter` put in its place, if it updated the row.
    pub successor: Option<u32>,
    /// How many of the table's keys have been checked for duplicates. Until then, other writers do not see it under that key.
    pub(super) checked_keys: u8,
}

#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct Storage {
    pub tables: Vec<Table>,
    transactions: Vec<Transaction>,
    commits: Timestamp,
    pub conflicts: Conflicts,
    pub potholes: Potholes,
}

fn serialize_name<S: serde::Serializer>(schema: &Schema, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&schema.name)
}

impl Storage {
    pub fn find_table(&self, name: &str) -> Result<u32, SqlError> {
        let index = self.tables.iter().position(|table| *table.schema.name == *name);
        index
            .map(|index| index as u32)
            .ok_or_else(|| SqlState::UndefinedTable.error(format!("table “{name}” does not exist")))
    }

    pub fn transaction(&self, id: TransactionId) -> &Transaction {
        &self.transactions[id.0 as usize]
    }

    pub fn transactions(&self) -> impl DoubleEndedIterator<Item = (TransactionId, &Transaction)> {
        self.transactions
            .iter()
            .enumerate()
            .map(|(index, transaction)| (TransactionId(index as u32), transaction))
    }

    pub fn transaction_mut(&mut self, id: TransactionId) -> &mut Transaction {
        &mut self.transactions[id.0 as usize]
    }

    pub fn status(&self, id: TransactionId) -> TransactionStatus {
        self.transaction(id).status
    }

    pub fn is_active(&self, id: TransactionId) -> bool {
        self.status(id) == TransactionStatus::Active
    }

    pub fn commit_time(&self, id: TransactionId) -> Option<Timestamp> {
        match self.status(id) {
            TransactionStatus::Committed(time) => Some(time),
            _ => None,
        }
    }

    pub fn begin(&mut self, connection: ConnectionId, level: IsolationLevel) -> TransactionId {
        let status = TransactionStatus::Active;
        self.transactions.push(Transaction {
            connection,
            level,
            status,
            snapshot: None,
            has_written: false,
            is_doomed: false,
            conflicts: Vec::new(),
        });
        TransactionId(self.transactions.len() as u32 - 1)
    }

    pub fn set_level(&mut self, id: TransactionId, level: IsolationLevel) -> Result<(), SqlError> {
        let transaction = self.transaction_mut(id);
        if transaction.snapshot.is_some() && transaction.level != level {
            return Err(SqlState::ActiveTransaction
                .error("SET TRANSACTION ISOLATION LEVEL must be called before any query"));
        }
        transaction.level = level;
        Ok(())
    }

    /// At read committed, every query gets a new snapshot. Otherwise the first query fixes it, and BEGIN does not.
    pub fn take_snapshot(&mut self, id: TransactionId) {
        let now = self.commits;
        let transaction = self.transaction_mut(id);
        if transaction.level == IsolationLevel::ReadCommitted || transaction.snapshot.is_none() {
            transaction.snapshot = Some(now);
        }
    }

    /// Whether the snapshot of `reader` has the writes of `writer`.
    pub fn sees(&self, reader: TransactionId, writer: TransactionId) -> bool {
        reader == writer
            || self.commit_time(writer).is_some_and(|time| Some(time) <= self.transaction(reader).snapshot)
    }

    pub fn is_visible(&self, reader: TransactionId, version: &Version) -> bool {
        self.sees(reader, version.creator)
            && !version.deleter.is_some_and(|deleter| self.sees(reader, deleter))
    }

    /// Whether `version` is the newest of its row, among those of transactions that have not aborted.
    pub fn is_latest(&self, version: &Version) -> bool {
        self.has_effect(version.creator) && !version.deleter.is_some_and(|deleter| self.has_effect(deleter))
    }

    fn has_effect(&self, id: TransactionId) -> bool {
        self.status(id) != TransactionStatus::Aborted
    }

    /// A transaction that cannot commit is aborted.
    pub fn commit(&mut self, id: TransactionId) -> Result<(), SqlError> {
        self.check_commit(id).inspect_err(|_| self.abort(id))?;
        self.commits += 1;
        self.transaction_mut(id).status = TransactionStatus::Committed(self.commits);
        Ok(())
    }

    /// Nothing needs to be undone, because no snapshot sees an aborted transaction.
    pub fn abort(&mut self, id: TransactionId) {
        self.transaction_mut(id).status = TransactionStatus::Aborted;
        let conflicts = self.conflicts.forget(id);
        self.transaction_mut(id).conflicts.extend(conflicts);
    }
}
