//! The write-ahead log, and the state that recovery rebuilds from it.
//!
//! Coordinators and participants use the same log type, and each writes only the records of its role. The
//! same code applies records in memory and on disk, so the two cannot diverge.

use super::{TransactionId, WaitDiePriority};
use crate::bank::{Account, Coins, Fold};
use sim::prelude::*;

/// A transaction's update to one account. As in R*, both the old and the new value are logged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct BalanceChange {
    pub account: Account,
    pub before: Coins,
    pub after: Coins,
}

impl BalanceChange {
    /// The amount that is added to the account, which is negative for a debit.
    pub(super) fn delta(&self) -> Coins {
        self.after - self.before
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Display)]
pub enum LogRecord {
    /// A coordinator started or restarted with this incarnation number. The record is synced to disk before the coordinator
    /// accepts requests.
    #[display("incarnation {it}")]
    Life(u32),
    /// A coordinator decided to commit request `number` from `client`. The record is synced to disk before the decision is sent
    /// to `writers`, the participants whose accounts change.
    #[display("commit {id}")]
    Commit { id: TransactionId, client: ActorId, number: u64, writers: Arc<[ActorId]> },
    /// A coordinator decided to abort. It does not wait for this record to reach the disk, because a missing record also means
    /// abort.
    #[display("abort {it}")]
    Abort(TransactionId),
    /// The coordinator is done with this transaction, because every participant that wrote has acknowledged the commit. The
    /// coordinator does not wait for this record to reach the disk.
    #[display("end {it}")]
    End(TransactionId),
    /// A participant has prepared transaction `id`. The record holds the balance `changes`, so that the participant can commit
    /// them even after a crash. It is synced to disk before the participant votes yes.
    #[display("prepare {id}")]
    Prepare {
        id: TransactionId,
        /// The transaction's wait-die priority, which its locks need again after recovery.
        age: WaitDiePriority,
        /// The participants whose accounts the transaction changes. An in-doubt participant can ask them for the outcome if the
        /// coordinator does not respond.
        writers: Arc<[ActorId]>,
        changes: Arc<[BalanceChange]>,
        /// The coordinator's low-water mark. All of its transactions with a smaller ID have finished at every participant.
        settled: TransactionId,
    },
    /// A participant committed this transaction. The record is synced to disk before the participant acknowledges the commit.
    #[display("commit {it}")]
    Committed(TransactionId),
    /// A participant aborted this transaction. It neither waits for the record to reach the disk nor acknowledges the abort to
    /// the coordinator.
    #[display("abort {it}")]
    Aborted(TransactionId),
}

impl LogRecord {
    /// Whether a transaction's next message waits for this record to reach the disk.
    pub(super) fn is_forced_for_transaction(&self) -> bool {
        matches!(self, Self::Prepare { .. } | Self::Commit { .. } | Self::Committed(_))
    }

    pub fn transaction_id(&self) -> Option<TransactionId> {
        use LogRecord::*;
        match self {
            Life(_) => None,
            Commit { id, .. } | Abort(id) | End(id) => Some(*id),
            Prepare { id, .. } | Committed(id) | Aborted(id) => Some(*id),
        }
    }
}

/// A transaction that the coordinator has committed, and whose commit some of the participants that wrote have yet to
/// acknowledge.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct UnacknowledgedCommit {
    pub client: ActorId,
    /// The client's request number.
    pub number: u64,
    /// The participants that must acknowledge the commit.
    pub writers: Arc<[ActorId]>,
}

/// A transaction that a participant has prepared and whose outcome it does not know.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PreparedTransaction {
    /// The transaction's wait-die priority.
    pub age: WaitDiePriority,
    /// The participants that write, including this one.
    pub writers: Arc<[ActorId]>,
    pub changes: Arc<[BalanceChange]>,
}

/// A node's log records, and the state derived from them.
#[derive(Clone, Debug, Default, Serialize)]
pub struct TransactionLog {
    records: ChunkedVec<LogRecord>,
    /// The coordinator's latest incarnation number.
    pub life: u32,
    /// The transactions that have a commit record but no end record.
    pub unfinished: SortedMap<TransactionId, UnacknowledgedCommit>,
    /// The number of each client's latest committed request.
    pub answered: SortedMap<ActorId, u64>,
    /// The committed balances of the accounts that have been written.
    balances: SortedMap<Account, Coins>,
    /// The transactions that are prepared and have no outcome yet.
    pub prepared: SortedMap<TransactionId, PreparedTransaction>,
    /// The committed transactions that may not have finished everywhere, and that a peer may still ask about.
    pub committed: SortedSet<TransactionId>,
    /// The low-water mark of each coordinator. All of that coordinator's transactions with a smaller ID have finished at every
    /// participant.
    pub settled: SortedMap<ActorId, TransactionId>,
}

impl Fold for TransactionLog {
    type Record = LogRecord;

    fn written(&self) -> u64 {
        self.records.len()
    }

    fn apply(&mut self, record: &LogRecord) {
        self.records.push(record.clone());
        match record {
            LogRecord::Life(life) => self.life = *life,
            LogRecord::Commit { id, client, number, writers } => {
                let newest = self.answered.entry(*client).or_default();
                *newest = (*newest).max(*number);
                let (client, number, writers) = (*client, *number, Arc::clone(writers));
                self.unfinished.insert(*id, UnacknowledgedCommit { client, number, writers });
            }
            LogRecord::End(id) => drop(self.unfinished.remove(id)),
            LogRecord::Prepare { id, age, writers, changes, settled } => {
                let (writers, changes) = (Arc::clone(writers), Arc::clone(changes));
                self.prepared.insert(*id, PreparedTransaction { age: *age, writers, changes });
                self.advance_low_water_mark(*settled);
            }
            LogRecord::Committed(id) => {
                let changes = self.prepared.remove(id).map(|it| it.changes).unwrap_or_default();
                self.balances.extend(changes.iter().map(|change| (change.account, change.after)));
                self.committed.insert(*id);
            }
            LogRecord::Aborted(id) => drop(self.prepared.remove(id)),
            LogRecord::Abort(_) => {}
        }
    }
}

impl TransactionLog {
    /// Records that all of a coordinator's transactions with an ID below `new_mark` have finished everywhere. Removes them from
    /// `committed`, because no peer will ask about them. The mark never moves backwards.
    fn advance_low_water_mark(&mut self, new_mark: TransactionId) {
        let mark = self.settled.entry(new_mark.coordinator).or_insert(new_mark);
        *mark = (*mark).max(new_mark);
        let mark = *mark;
        self.committed.retain(|id| id.coordinator != mark.coordinator || *id >= mark);
    }

    /// Whether a transaction is known to have finished at every participant.
    pub fn is_finished_everywhere(&self, id: TransactionId) -> bool {
        self.settled.get(&id.coordinator).is_some_and(|mark| id < *mark)
    }

    /// An account's committed balance, or `initial_balance` if it has never been written.
    pub fn balance(&self, account: Account, initial_balance: Coins) -> Coins {
        self.balances.get(&account).copied().unwrap_or(initial_balance)
    }

    /// The accounts that have been written, with their committed balances.
    pub fn written_balances(&self) -> impl Iterator<Item = (Account, Coins)> {
        self.balances.iter().map(|(account, coins)| (*account, *coins))
    }

    pub fn records(&self) -> &ChunkedVec<LogRecord> {
        &self.records
    }
}
