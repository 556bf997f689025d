//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// A client is charged exactly what its order costs.
    #[always]
    CorrectCharge,
    /// A finished order is either fully reserved, charged and recorded, or leaves no effects at all.
    #[always]
    OrderAtomicity,
    /// All servers are in the same state after applying the same log entries.
    #[always]
    ReplicaAgreement,
    /// A client never sees an older order than one that it has already seen or completed itself.
    #[always]
    MonotonicSession,
    /// In the absence of faults, most orders complete within the latency target, which for the monolith is two
    /// replication rounds.
    #[always(after_healing)]
    LatencyTarget,
    /// In the absence of faults, adding a server never makes a client give up on an order.
    #[always(after_healing)]
    SafeScaleOut,
    /// Order throughput falls after a server is added, because the leader has one more follower to replicate to.
    #[sometimes]
    AddingServerLowersThroughput,
    /// Writes that arrive while the disk is busy share the next fsync (group commit).
    #[sometimes(when = Fact::GroupCommit { .. })]
    SeveralOrdersShareFsync,
    /// A server delays a read because it is behind what the client has already seen.
    #[sometimes(when = Fact::ReadDelayed { .. })]
    ReadWaitsForLaggingServer,
    /// The leader restarts and recovers its log from disk.
    #[sometimes(when = Fact::Recovered { .. })]
    LeaderRecoversLog,
    /// A follower discards uncommitted entries that the leader lost in a crash.
    #[sometimes(when = Fact::Truncated { .. })]
    FollowerTruncatesLog,
    /// A client gives up on a request without knowing its outcome.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
}
