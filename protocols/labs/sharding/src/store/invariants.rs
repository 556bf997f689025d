//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// No two servers own the same key at the same time.
    #[always]
    SingleOwner,
    /// A server only serves requests for keys in the shards that it owns.
    #[always]
    OnlyOwnerServes,
    /// The shard map assigns every key to exactly one shard.
    #[always]
    CompleteMap,
    /// When a server joins, shards move only to that server.
    #[always]
    MinimalMovementJoin,
    /// When a server leaves, only its own shards move.
    #[always]
    MinimalMovementLeave,
    /// In a healthy cluster, a hot range with more than one key is split within a bounded time, unless there are
    /// already 64 shards or a load window has fewer than 12 requests.
    #[always]
    HotRangeSplit,
    /// A server rejects a request because the client's shard map is stale.
    #[sometimes]
    StaleMap,
    /// The metadata service adds a server to the cluster.
    #[sometimes]
    ServerJoins,
    /// The metadata service removes a server from the cluster.
    #[sometimes]
    ServerLeaves,
    /// A shard finishes moving to its new owner.
    #[sometimes(when = Fact::Moved { .. })]
    ShardMoves,
    /// A range is split into two shards.
    #[sometimes(when = Fact::Split { .. })]
    RangeSplit,
    /// A server receives a duplicate or outdated handoff of a shard.
    #[sometimes(when = Fact::Late { .. })]
    DuplicateHandoff,
    /// A server restarts and finds an unfinished handoff on its disk.
    #[sometimes(when = Fact::ServerStarted { handing: true, .. })]
    HandoffRecovery,
    /// The metadata service restarts and finds unfinished shard moves on its disk.
    #[sometimes]
    PlanRecovery,
    /// A server recognises a retried write and does not apply it again.
    #[sometimes]
    RetryRecognised,
    /// A client gives up on a request without learning its outcome.
    #[sometimes]
    ClientGivesUp,
}
