//! The invariants, and the coverage goals that a sweep must reach.

use super::{Fact, RejectionReason};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Once the store has served a lock holder, it never serves an earlier holder (Burrows 2006, section 2.4).
    #[always(only_claimed)]
    Fencing,
    /// The lock is never granted to a client whose request is so old that the lease has already expired.
    #[always]
    NoExpiredGrants,
    /// A lock is released only by its holder, or by expiring.
    #[always]
    OnlyHolderUnlocks,
    /// While one client's lease is valid by its own clock, no other client acquires the lock.
    #[always(only_claimed)]
    MutualExclusion,
    /// A client with a read-only token cannot write, and the store never accepts a fencing token that was not issued.
    #[always(only_claimed)]
    Authorisation,
    /// A client acquires the lock before the previous holder has noticed that its own lease has expired.
    #[sometimes]
    TwoClientsClaimLock,
    /// The store rejects a request from a former lock holder because its fencing token is stale.
    #[sometimes(when = Fact::Refused { why: RejectionReason::Newer(_), .. })]
    StaleHolderFencedOff,
    /// A lease expires before its holder releases the lock.
    #[sometimes(when = Fact::Expired { .. })]
    LeaseExpires,
    /// A client is queued because another client holds the lock.
    #[sometimes(when = Fact::Queued { .. })]
    ClientWaitsForLock,
    /// The lock service drops a queued client that it has not heard from for a whole lease duration.
    #[sometimes(when = Fact::RequestExpired { .. })]
    QueuedRequestExpires,
    /// The store recognises a retried write as a duplicate.
    #[sometimes(when = Fact::Duplicate { .. })]
    DuplicateWriteDetected,
    /// A client gives up on a request without knowing its outcome.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
}
