//! The invariants, and the coverage goals that a sweep must reach.

use super::{Fact, RejectionReason};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Once the store has served a lock holder, it never serves an earlier holder (Burrows 2006, section 2.4).
    #[always("newest-holder-wins", only_claimed)]
    StaleHolderAlwaysFenced,
    /// The lock is never granted to a client whose request is so old that the lease has already expired.
    #[always("grants-are-live")]
    NoExpiredLeaseGranted,
    /// A lock is released only by its holder, or by expiring.
    #[always("only-its-holder-frees-it")]
    OnlyHolderReleases,
    /// While one client's lease is valid by its own clock, no other client acquires the lock.
    #[always("a-lease-lasts", only_claimed)]
    MutualExclusion,
    /// A client with a read-only token cannot write, and the store never accepts a fencing token that was not issued.
    #[always("nothing-beyond-its-token", only_claimed)]
    TokenPermissionsEnforced,
    /// A client acquires the lock before the previous holder has noticed that its own lease has expired.
    #[sometimes("two believe that they have it")]
    SometimesOverlappingHolders,
    /// The store rejects a request from a former lock holder because its fencing token is stale.
    #[sometimes("an old holder is turned away", when = Fact::Refused { why: RejectionReason::Newer(_), .. })]
    SometimesStaleTokenRejection,
    /// A lease expires before its holder releases the lock.
    #[sometimes("the lock runs out", when = Fact::Expired { .. })]
    SometimesLeaseExpiry,
    /// A client is queued because another client holds the lock.
    #[sometimes("a client waits for its turn", when = Fact::Waits { .. })]
    SometimesClientQueuesForLock,
    /// The lock service drops a queued client that it has not heard from for a whole lease duration.
    #[sometimes("who waited is forgotten", when = Fact::Forgot { .. })]
    SometimesQueuedClientDropped,
    /// The store recognises a retried write as a duplicate.
    #[sometimes("a write is known by its number", when = Fact::Known { .. })]
    SometimesDuplicateWriteDetected,
    /// A client gives up on a request without knowing its outcome.
    #[sometimes("a client gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
}
