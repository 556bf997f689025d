//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// No two servers own the same key at the same time.
    #[always("one server a shard")]
    SingleOwnerPerKey,
    /// A server only serves requests for keys in the shards that it owns.
    #[always("only who keeps a shard answers for it")]
    ServesOnlyOwnedShards,
    /// The shard map assigns every key to exactly one shard.
    #[always("the map has a place for every key")]
    MapCoversAllKeys,
    /// When a server joins, shards move only to that server.
    #[always("who joins takes, and nothing else moves")]
    JoinMovesOnlyNecessaryShards,
    /// When a server leaves, only its own shards move.
    #[always("who leaves leaves its own, and nothing else moves")]
    LeaveMovesOnlyNecessaryShards,
    /// In a healthy cluster, a hot range with more than one key is split within a bounded time, unless there are
    /// already 64 shards or a load window has fewer than 12 requests.
    #[always("a hot range is split")]
    HotRangeEventuallySplit,
    /// A server rejects a request because the client's shard map is stale.
    #[sometimes("a stale map is found out")]
    SometimesStaleMapRejection,
    /// The metadata service adds a server to the cluster.
    #[sometimes("a server joins")]
    SometimesServerJoin,
    /// The metadata service removes a server from the cluster.
    #[sometimes("a server leaves")]
    SometimesServerLeave,
    /// A shard finishes moving to its new owner.
    #[sometimes("a shard moves", when = Fact::Moved { .. })]
    SometimesShardMove,
    /// A range is split into two shards.
    #[sometimes("a range is split", when = Fact::Split { .. })]
    SometimesRangeSplit,
    /// A server receives a duplicate or outdated handoff of a shard.
    #[sometimes("a hand-over comes twice", when = Fact::Late { .. })]
    SometimesDuplicateHandoff,
    /// A server restarts and finds an unfinished handoff on its disk.
    #[sometimes("a hand-over survives a crash", when = Fact::Serves { handing: true, .. })]
    SometimesHandoffRecovery,
    /// The metadata service restarts and finds unfinished shard moves on its disk.
    #[sometimes("the plan survives a crash")]
    SometimesShardMoveCrashRecovery,
    /// A server recognises a retried write and does not apply it again.
    #[sometimes("a retry is recognised")]
    SometimesWriteDeduplication,
    /// A client gives up on a request without learning its outcome.
    #[sometimes("a client gives up")]
    SometimesClientGivesUp,
}
