//! The durable state: a shard's rows, each with data, lock and write records (Peng and Dabek 2010, figure 5),
//! and the oracle's timestamp limit.

use super::Timestamp;
use crate::household::{Account, LedgerEntries};
use sim::prelude::*;

/// A transaction's lock on an account, with the uncommitted value that it has prewritten. The transaction's outcome is decided by
/// its primary lock, on the account `primary`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Lock {
    /// The name of the transaction that holds the lock, such as “milk”.
    pub what: Arc<str>,
    /// The transaction's start timestamp.
    pub start: Timestamp,
    /// The account that holds the transaction's primary lock.
    pub primary: Account,
    /// The ledger entries that the account will hold if the transaction commits.
    pub cell: LedgerEntries,
}

/// A committed version: a write record, and the data that it makes visible from timestamp `at`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Version {
    /// The name of the transaction that wrote this version. Transactions are named after purchases, such as “milk”.
    pub what: Arc<str>,
    /// The start timestamp of the transaction that wrote this version.
    pub start: Timestamp,
    /// The commit timestamp.
    pub at: Timestamp,
    /// The ledger entries that the account holds in this version.
    pub cell: LedgerEntries,
}

/// One account's versions, lock and rollback records.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct AccountRow {
    /// The committed versions, oldest first.
    pub versions: Vec<Version>,
    pub lock: Option<Lock>,
    /// The start timestamps of transactions that were rolled back here. Their late prewrites are rejected.
    pub rolled_back: Vec<Timestamp>,
}

impl AccountRow {
    /// The version that is visible in the snapshot at `time`.
    pub fn version_at(&self, time: Timestamp) -> Option<&Version> {
        self.versions.iter().rev().find(|version| version.at <= time)
    }

    /// The commit timestamp of the transaction that began at `start`, if it has committed on this row.
    pub fn commit_timestamp_of(&self, start: Timestamp) -> Option<Timestamp> {
        self.versions.iter().rev().find(|version| version.start == start).map(|version| version.at)
    }

    /// The row's lock, if the transaction that began at `start` holds it.
    pub fn lock_held_by(&self, start: Timestamp) -> Option<&Lock> {
        self.lock.as_ref().filter(|lock| lock.start == start)
    }
}

/// One disk write by a shard or the timestamp oracle. Each row update is atomic, which is all that Percolator needs from its
/// store (section 2.2 of the paper).
#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// The oracle's timestamp limit. It issues nothing higher until it has written a new limit.
    Bound(Timestamp),
    Lock(Account, Lock),
    /// Replaces a lock with a write record. The fields are the account, the start timestamp and the commit
    /// timestamp.
    Commit(Account, Timestamp, Timestamp),
    /// Removes the lock on `account` held by the transaction that began at `start`. If `remember` is set, it also leaves a
    /// rollback record, which rejects that transaction's late prewrites.
    RollBack {
        account: Account,
        start: Timestamp,
        remember: bool,
    },
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct DurableState {
    /// The highest timestamp that the oracle may have issued.
    pub bound: Timestamp,
    rows: SortedMap<Account, Arc<AccountRow>>,
}

impl DurableState {
    pub fn row(&self, account: Account) -> Option<&AccountRow> {
        self.rows.get(&account).map(|row| &**row)
    }

    pub fn rows(&self) -> impl DoubleEndedIterator<Item = (Account, &AccountRow)> {
        self.rows.iter().map(|(account, row)| (*account, &**row))
    }

    fn row_mut(&mut self, account: Account) -> &mut AccountRow {
        Arc::make_mut(self.rows.entry(account).or_default())
    }

    pub fn apply(&mut self, write: &DiskRecord) {
        match write {
            DiskRecord::Bound(bound) => self.bound = *bound,
            DiskRecord::Lock(account, lock) => self.row_mut(*account).lock = Some(lock.clone()),
            DiskRecord::Commit(account, start, at) => {
                let row = self.row_mut(*account);
                if let Some(Lock { what, start, cell, .. }) = row.lock.take_if(|lock| lock.start == *start) {
                    let index = row.versions.partition_point(|version| version.at < *at);
                    row.versions.insert(index, Version { what, start, at: *at, cell });
                }
            }
            DiskRecord::RollBack { account, start, remember } => {
                let row = self.row_mut(*account);
                row.lock.take_if(|lock| lock.start == *start);
                if *remember && !row.rolled_back.contains(start) {
                    row.rolled_back.push(*start);
                }
            }
        }
    }
}
