//! The state machine that a group's log drives: every version of each account, and the prepared transactions
//! that await a decision.

use super::{BalanceChanges, LogRecord, PreparedParticipantState, TransactionAttempt};
use crate::household::{Account, LedgerEntries, LedgerEntry};
use sim::prelude::*;

/// An account's value from timestamp `at` onwards.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Version {
    pub txn: TransactionAttempt,
    /// The commit timestamp.
    pub at: Time,
    /// The account's value in this version. It is stored as the list of all deposits and withdrawals so far, oldest first.
    pub cell: LedgerEntries,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct MultiVersionStore {
    /// Each account's versions, in the order in which they were written.
    versions_by_account: SortedMap<Account, Arc<Vec<Version>>>,
    /// The transactions that are prepared in this group and await a decision.
    pub prepared: SortedMap<TransactionAttempt, Arc<PreparedParticipantState>>,
}

impl MultiVersionStore {
    pub fn versions_by_account(&self) -> impl DoubleEndedIterator<Item = (Account, &[Version])> {
        self.versions_by_account.iter().map(|(account, versions)| (*account, &versions[..]))
    }

    pub fn versions(&self, account: Account) -> &[Version] {
        self.versions_by_account.get(&account).map_or(&[], |versions| versions)
    }

    /// Reads the snapshot of these accounts at `time`.
    pub fn snapshot_at(&self, time: Time, accounts: &[Account]) -> Arc<[(Account, LedgerEntries)]> {
        let cell = |account: &Account| {
            let version = self.versions(*account).iter().rev().find(|version| version.at <= time);
            (*account, version.map_or_else(LedgerEntries::default, |version| Arc::clone(&version.cell)))
        };
        accounts.iter().map(cell).collect()
    }

    pub fn apply(&mut self, record: &LogRecord) {
        match record {
            LogRecord::Prepare { txn, part } => _ = self.prepared.insert(txn.clone(), Arc::new(part.clone())),
            LogRecord::Commit { txn, books, at } => self.add_versions(txn, books, *at),
            LogRecord::Settle { txn, at } => {
                if let (Some(part), Some(at)) = (self.prepared.remove(txn), at) {
                    self.add_versions(txn, &part.books, *at);
                }
            }
        }
    }

    fn add_versions(&mut self, txn: &TransactionAttempt, writes: &BalanceChanges, at: Time) {
        for (account, amount) in writes.iter() {
            let versions = Arc::make_mut(self.versions_by_account.entry(*account).or_default());
            let before = versions.last().map_or(&[][..], |version| &version.cell);
            let booking = LedgerEntry { what: Arc::clone(&txn.what), amount: *amount };
            let cell = before.iter().cloned().chain([booking]).collect();
            versions.push(Version { txn: txn.clone(), at, cell });
        }
    }
}
