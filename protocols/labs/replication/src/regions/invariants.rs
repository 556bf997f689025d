//! The lab's invariants, which must always hold, and its coverage goals (`Sometimes…`), which some run should reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Once a new leader has acknowledged a write, no earlier leader acknowledges any more writes.
    #[always]
    SingleActiveLeader,
    /// Every later leader has every acknowledged write, unless writes are replicated asynchronously
    /// (placement=standby).
    #[always(only_claimed)]
    Durability,
    /// No replica, key or backup of an EU-only row is stored outside Europe, although requests may pass through other
    /// regions.
    #[always]
    DataResidency,
    /// A node in another region becomes the leader after the home region fails or is partitioned.
    #[sometimes]
    RegionTakesOver,
    /// Leadership returns to the home region once a voter there has caught up.
    #[sometimes]
    LeadershipReturnsToHomeRegion,
    /// A leader stops serving requests because its lease has expired.
    #[sometimes(when = Fact::NoLease { .. })]
    LeaderLeaseExpires,
    /// A node rejects a read because its replica is too stale and it cannot reach a leader.
    #[sometimes(when = Fact::TooStale { .. })]
    ReadRejectedAsTooStale,
    /// A replica discards writes that never reached the new leader.
    #[sometimes]
    ReplicaDiscardsWrites,
    /// A leader recognises a retried request and does not execute it again.
    #[sometimes(when = Fact::DuplicateDetected { .. })]
    DuplicateRequestDetected,
    /// A client gives up on a request without learning its outcome.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
}
