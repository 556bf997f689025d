//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// A client is charged exactly what its order costs.
    #[always("charged once")]
    ChargedExactlyOnce,
    /// A finished order is either fully reserved, charged and recorded, or leaves no effects at all.
    #[always("all of an order or nothing")]
    OrderIsAtomic,
    /// All servers are in the same state after applying the same log entries.
    #[always("servers agree")]
    ReplicasAgree,
    /// A client never sees an older order than one that it has already seen or completed itself.
    #[always("nobody goes back in time")]
    MonotonicReads,
    /// In the absence of faults, most orders complete within the latency target, which for the monolith is two
    /// replication rounds.
    #[always("in time", after_healing)]
    LatencyTargetMet,
    /// In the absence of faults, adding a server never makes a client give up on an order.
    #[always("growth stops nobody", after_healing)]
    ScaleOutDropsNoOrders,
    /// Order throughput falls after a server is added, because the leader has one more follower to replicate to.
    #[sometimes("one server more, and fewer orders")]
    SometimesScaleOutSlowdown,
    /// Writes that arrive while the disk is busy share the next fsync (group commit).
    #[sometimes("several orders share a sync", when = Fact::Shares { .. })]
    SometimesGroupCommit,
    /// A server delays a read because it is behind what the client has already seen.
    #[sometimes("a read waits for its server", when = Fact::Parks { .. })]
    SometimesReadWaitsForCatchUp,
    /// The leader restarts and recovers its log from disk.
    #[sometimes("the leader goes on from its log", when = Fact::Returns { .. })]
    SometimesLeaderLogRecovery,
    /// A follower discards uncommitted entries that the leader lost in a crash.
    #[sometimes("what the leader has lost is dropped", when = Fact::Drops { .. })]
    SometimesLogTruncation,
    /// A client gives up on a request without knowing its outcome.
    #[sometimes("a client gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
}
