//! The lab's invariants, which must always hold, and its coverage goals (`Sometimes…`), which some run should reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Once a new leader has acknowledged a write, no earlier leader acknowledges any more writes.
    #[always("one leader says ok")]
    DeposedLeaderNeverAcks,
    /// Every later leader has every acknowledged write, unless writes are replicated asynchronously
    /// (placement=standby).
    #[always("an acknowledged write survives", only_claimed)]
    AckedWriteSurvives,
    /// No replica, key or backup of an EU-only row is stored outside Europe, although requests may pass through other
    /// regions.
    #[always("bound rows stay at home")]
    DataResidency,
    /// A node in another region becomes the leader after the home region fails or is partitioned.
    #[sometimes("another region takes over")]
    SometimesCrossRegionFailover,
    /// Leadership returns to the home region once a voter there has caught up.
    #[sometimes("somebody at home leads again")]
    SometimesLeaderFailback,
    /// A leader stops serving requests because its lease has expired.
    #[sometimes("a leader stops answering", when = Fact::NoLease { .. })]
    SometimesLeaderLeaseExpiry,
    /// A node rejects a read because its replica is too stale and it cannot reach a leader.
    #[sometimes("a read is refused as too old", when = Fact::TooOld { .. })]
    SometimesStaleReadRejection,
    /// A replica discards writes that never reached the new leader.
    #[sometimes("a copy throws writes away")]
    SometimesDivergentWritesDiscarded,
    /// A leader recognises a retried request and does not execute it again.
    #[sometimes("a repeated request is recognised", when = Fact::Recognised { .. })]
    SometimesDuplicateRequestDetected,
    /// A client gives up on a request without learning its outcome.
    #[sometimes("a client gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
}
