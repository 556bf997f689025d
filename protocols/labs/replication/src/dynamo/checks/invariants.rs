//! The lab's invariants and coverage goals.

use crate::dynamo::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// An acknowledged write stays on some node until a write that has seen it replaces it (or, under last-write-wins,
    /// any later write).
    #[always]
    Durability,
    /// A node that has seen a version overwritten or deleted never stores it again, unless the node has since lost the
    /// key in a crash or handed it off.
    #[always]
    NoResurrection,
    /// Within a bounded time after all faults heal, every write that is on any node reaches all N replicas of its key
    /// (§4.7).
    #[always(after_healing)]
    ReplicaConvergence,
    /// With R + W > N, no faults and no membership changes, a read reflects every write that was acknowledged before it
    /// began.
    #[always]
    FreshReadsWithoutFaults,
    /// With a strict quorum, R + W > N and no membership changes, a read reflects every write that was acknowledged
    /// before it began, despite faults.
    #[always(only_claimed)]
    FreshReads,
    /// With a strict quorum, R + W > N, blocking read repair and no membership changes, a read reflects everything that
    /// earlier reads returned.
    #[always(only_claimed)]
    MonotonicQuorumReads,
    /// Once an overwrite or deletion is acknowledged, the old value is not returned by any read that has seen the new
    /// write or that begins after the replicas have had time to converge.
    #[always]
    NoResurrectedReads,
    /// Two concurrent writes to a key are both kept, as siblings (§4.4).
    #[sometimes]
    ConcurrentWritesCreateSiblings,
    /// A client reads siblings and writes back their union.
    #[sometimes(when = Fact::Reconciled { .. })]
    ClientReconcilesSiblings,
    /// A node outside the first N of the preference list counts towards a sloppy quorum (§4.6).
    #[sometimes]
    FallbackCounted,
    /// A replica that was unreachable receives the writes that another node held for it (§4.6).
    #[sometimes]
    HintDelivered,
    /// A coordinator finds a stale replica during a read and updates it (§5).
    #[sometimes(when = Fact::Repaired { .. })]
    ReadRepairUpdatesReplica,
    /// Two replicas compare their Merkle trees and find a leaf that differs (§4.7).
    #[sometimes(when = Fact::Differs { .. })]
    AntiEntropyFindsDifference,
    /// An operator adds a node to the ring, and the change spreads by gossip (§4.8.1).
    #[sometimes]
    NodeJoinsRing,
    /// An operator removes a node from the ring, and the change spreads by gossip (§4.8.1).
    #[sometimes]
    NodeLeavesRing,
    /// A node drops a key after transferring it to the key's new replicas (§4.9).
    #[sometimes]
    KeyMovesToNewReplicas,
    /// A coordinator fails a request because it cannot reach a quorum in time.
    #[sometimes(when = Fact::Unavailable { .. })]
    QuorumUnavailable,
    /// A read misses an acknowledged write, which a sloppy quorum allows.
    #[sometimes]
    StaleRead,
    /// A node that was suspected because it was slow, partitioned or down responds again (§4.8.3).
    #[sometimes(when = Fact::Trusted { .. })]
    SuspectedNodeRespondsAgain,
    /// Two coordinators execute the same retried put, which still creates only one version.
    #[sometimes]
    WriteExecutedTwice,
    /// A node restarts without a write that it had not yet synced to disk.
    #[sometimes]
    UnsyncedWriteLost,
    /// A client gives up on a request without learning its outcome.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
}
