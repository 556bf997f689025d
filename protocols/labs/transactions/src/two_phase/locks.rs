//! Strict two-phase locking of accounts (Bernstein, Hadzilacos and Goodman 1987, chapter 3). Locks are
//! acquired during execution and released only when the transaction ends.
//!
//! # Deadlock
//!
//! Under wait-die (Rosenkrantz, Stearns and Lewis 1978), a transaction may wait only for younger
//! transactions, and aborts if an older one is in its way. The waits-for graph therefore has no cycle, even
//! across shards. With [`DeadlockPolicy::Timeout`], all transactions wait in arrival order, and the coordinator
//! aborts one that takes too long. Neither policy helps against an in-doubt transaction, which holds its
//! locks until it learns the outcome.

use super::settings::DeadlockPolicy;
use super::{TransactionId, WaitDiePriority};
use crate::bank::Account;
use sim::prelude::*;

/// Whether a lock is shared (for reading) or exclusive (for writing).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum LockMode {
    /// A read lock, compatible with other read locks.
    Shared,
    /// A write lock, compatible with no other lock.
    Exclusive,
}

impl LockMode {
    fn conflicts_with(self, other: LockMode) -> bool {
        self == LockMode::Exclusive || other == LockMode::Exclusive
    }
}

/// A transaction's request for a lock, whether granted or waiting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct LockRequest {
    /// The requesting transaction's wait-die priority, which consists of its start time and its ID.
    pub age: WaitDiePriority,
    /// The mode requested or held.
    pub mode: LockMode,
}

/// The holders of, and the wait queue for, one account's lock.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Lock {
    /// Any number of shared holders, or one exclusive holder.
    pub holders: Vec<LockRequest>,
    /// The wait queue: oldest first under wait-die, otherwise in arrival order.
    pub waiters: Vec<LockRequest>,
}

/// The result of trying to acquire a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AcquireResult {
    /// The lock was granted.
    Granted,
    /// The request must wait. It is queued behind the given transaction, and possibly behind others.
    Waits(TransactionId),
    /// The requester must abort, because it is younger than this conflicting transaction (wait-die).
    Dies(TransactionId),
}

/// One shard's lock table. It is volatile, so recovery reacquires the locks of in-doubt transactions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct LockTable {
    locks: SortedMap<Account, Lock>,
}

impl LockTable {
    /// Tries to lock an account. A transaction that is already waiting keeps its position in the queue.
    pub fn acquire(&mut self, account: Account, claim: LockRequest, policy: DeadlockPolicy) -> AcquireResult {
        let lock = self.locks.entry(account).or_default();
        if lock.holders.iter().any(|holder| holder.age.id == claim.age.id) {
            return AcquireResult::Granted;
        }
        let queued = || lock.waiters.iter().position(|waiter| waiter.age.id == claim.age.id);
        let position = match policy {
            DeadlockPolicy::WaitDie => lock.waiters.partition_point(|waiter| waiter.age < claim.age),
            DeadlockPolicy::Timeout => queued().unwrap_or(lock.waiters.len()),
        };
        let ahead = lock.holders.iter().chain(&lock.waiters[..position]);
        let mut conflicting = ahead.filter(|it| it.mode.conflicts_with(claim.mode)).map(|it| it.age);
        let older = conflicting.clone().find(|age| policy == DeadlockPolicy::WaitDie && *age < claim.age);
        let attempt = match (older, conflicting.next()) {
            (Some(older), _) => AcquireResult::Dies(older.id),
            (None, Some(first)) => AcquireResult::Waits(first.id),
            (None, None) => AcquireResult::Granted,
        };
        let was_waiting = lock.waiters.get(position).is_some_and(|waiter| waiter.age.id == claim.age.id);
        match (was_waiting, attempt) {
            (false, AcquireResult::Waits(_)) => lock.waiters.insert(position, claim),
            (true, AcquireResult::Granted | AcquireResult::Dies(_)) => _ = lock.waiters.remove(position),
            _ => {}
        }
        if attempt == AcquireResult::Granted {
            lock.holders.push(claim);
        }
        attempt
    }

    /// Grants a lock without checking for conflicts. Used during recovery, before any other request can
    /// arrive.
    pub fn grant_without_conflict_check(&mut self, account: Account, request: LockRequest) {
        self.locks.entry(account).or_default().holders.push(request);
    }

    /// Releases all of a transaction's locks and removes it from every wait queue.
    pub fn release_all(&mut self, id: TransactionId) {
        self.locks.retain(|_, lock| {
            lock.holders.retain(|claim| claim.age.id != id);
            lock.waiters.retain(|claim| claim.age.id != id);
            !lock.holders.is_empty() || !lock.waiters.is_empty()
        });
    }

    /// The lock on an account, or `None` if no transaction holds it or waits for it.
    pub fn get(&self, account: Account) -> Option<&Lock> {
        self.locks.get(&account)
    }

    /// Iterates over the locks that have a holder or a waiter.
    pub fn iter(&self) -> impl Iterator<Item = (Account, &Lock)> {
        self.locks.iter().map(|(account, lock)| (*account, lock))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use sim::{ActorId, Time};

    fn claim(number: u32, mode: LockMode) -> LockRequest {
        let id = TransactionId { coordinator: ActorId::node(1), life: 1, number };
        LockRequest { age: WaitDiePriority { began: Time(u64::from(number)), id }, mode }
    }

    fn id(number: u32) -> TransactionId {
        claim(number, LockMode::Shared).age.id
    }

    const A: Account = Account(0);
    use AcquireResult::{Dies, Granted, Waits};
    use LockMode::{Exclusive, Shared};

    #[test]
    fn the_older_waits_and_the_younger_dies() {
        let mut locks = LockTable::default();
        let mut at = |number, mode| locks.acquire(A, claim(number, mode), DeadlockPolicy::WaitDie);
        assert_eq!(at(5, Exclusive), Granted);
        assert_eq!(at(7, Exclusive), Dies(id(5)));
        assert_eq!(at(3, Exclusive), Waits(id(5)));
        // Transaction 4 would have to wait for the older transaction 3, even though 3 is only a waiter.
        assert_eq!(at(4, Shared), Dies(id(3)));
        assert_eq!(at(2, Shared), Waits(id(5)));
        locks.release_all(id(5));
        let mut at = |number, mode| locks.acquire(A, claim(number, mode), DeadlockPolicy::WaitDie);
        assert_eq!(at(2, Shared), Granted);
        assert_eq!(at(3, Exclusive), Dies(id(2)));
    }

    #[test]
    fn readers_share_and_writers_do_not() {
        let mut locks = LockTable::default();
        let mut at = |number, mode| locks.acquire(A, claim(number, mode), DeadlockPolicy::Timeout);
        assert_eq!((at(1, Shared), at(2, Shared)), (Granted, Granted));
        assert_eq!(at(3, Exclusive), Waits(id(1)));
        // A reader does not overtake a writer that arrived earlier.
        assert_eq!(at(4, Shared), Waits(id(3)));
        locks.release_all(id(1));
        locks.release_all(id(2));
        let mut at = |number, mode| locks.acquire(A, claim(number, mode), DeadlockPolicy::Timeout);
        assert_eq!((at(4, Shared), at(3, Exclusive)), (Waits(id(3)), Granted));
        locks.release_all(id(3));
        assert_eq!(locks.acquire(A, claim(4, Shared), DeadlockPolicy::Timeout), Granted);
    }

    proptest! {
        /// Conflicting locks are never held together, and only wait-die makes a transaction abort.
        #[test]
        fn conflicting_locks_are_never_held_together(steps in prop::collection::vec((0u32..8, 0u8..3, 0u8..4, any::<bool>()), 1..80)) {
            for deadlocks in [DeadlockPolicy::WaitDie, DeadlockPolicy::Timeout] {
                let mut locks = LockTable::default();
                for (number, account, action, exclusive) in &steps {
                    let mode = if *exclusive { Exclusive } else { Shared };
                    if *action == 0 {
                        locks.release_all(id(*number));
                    } else if let Dies(_) = locks.acquire(Account(*account), claim(*number, mode), deadlocks) {
                        prop_assert_eq!(deadlocks, DeadlockPolicy::WaitDie);
                        locks.release_all(id(*number));
                    }
                    for (_, lock) in locks.iter() {
                        for (at, one) in lock.holders.iter().enumerate() {
                            for other in &lock.holders[at + 1..] {
                                prop_assert!(!one.mode.conflicts_with(other.mode));
                            }
                        }
                    }
                }
            }
        }
    }
}
