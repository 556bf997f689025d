//! A transaction's identity, its lock set, and its part in one group.

use crate::bank::Coins;
use crate::household::Account;
use sim::prelude::*;

/// Identifies one attempt at a transaction. The ordering is the wound-wait priority: a smaller value is older
/// and wins.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display, sim::ToValue)]
#[display("{what}")]
#[value(self.what)]
pub struct TransactionAttempt {
    /// When the first attempt began, on the client's clock. Retries keep this time, so that they cannot
    /// starve.
    pub since: Time,
    pub client: ActorId,
    /// The attempt's sequence number. Each client counts its attempts across all of its transactions, including retries.
    pub number: u64,
    /// The transaction's display name. Transactions are named after purchases, such as “milk”.
    pub what: Arc<str>,
}

/// The locks that a transaction needs in one group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LockSet {
    /// The read set, which needs at least shared locks.
    pub looks: Arc<[Account]>,
    /// The write set, which is a subset of the read set and needs exclusive locks.
    pub books: Arc<[Account]>,
}

impl LockSet {
    /// Whether either lock set writes an account that the other reads. This also covers two writes to one account, because every
    /// written account is in the read set too.
    pub fn conflicts_with(&self, other: &Self) -> bool {
        let changes = |one: &Self, other: &Self| one.books.iter().any(|it| other.looks.contains(it));
        changes(self, other) || changes(other, self)
    }
}

/// A transaction's writes in one group: the amount to add to each account.
pub type BalanceChanges = Arc<[(Account, Coins)]>;

/// What a participant group stores about a transaction that it has prepared, so that it can commit or abort it as the coordinator
/// decides.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PreparedParticipantState {
    /// The locks that the transaction holds in this group.
    pub claim: LockSet,
    /// The writes to apply if the transaction commits.
    pub books: BalanceChanges,
    /// An account that identifies the coordinator: the group that stores it coordinates the transaction and knows the outcome.
    pub primary: Account,
    /// The prepare timestamp, which is a lower bound on the commit timestamp.
    pub at: Time,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn readers_conflict_only_with_writers() {
        let claim = |looks: &[u32], books: &[u32]| {
            let accounts = |of: &[u32]| of.iter().copied().map(Account).collect();
            LockSet { looks: accounts(looks), books: accounts(books) }
        };
        let (reads, writes, other) = (claim(&[0, 1], &[]), claim(&[0], &[0]), claim(&[1], &[1]));
        assert!(
            !reads.conflicts_with(&reads) && reads.conflicts_with(&writes) && writes.conflicts_with(&reads)
        );
        assert!(writes.conflicts_with(&writes) && !writes.conflicts_with(&other));
    }
}
