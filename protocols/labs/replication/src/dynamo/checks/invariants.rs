//! The lab's invariants and coverage goals.

use crate::dynamo::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// An acknowledged write stays on some node until a write that has seen it replaces it (or, under last-write-wins,
    /// any later write).
    #[always("an acknowledged write survives")]
    AckedWriteSurvives,
    /// A node that has seen a version overwritten or deleted never stores it again, unless the node has since lost the
    /// key in a crash or handed it off.
    #[always("what is replaced or deleted stays gone")]
    NoResurrectedVersion,
    /// Within a bounded time after all faults heal, every write that is on any node reaches all N replicas of its key
    /// (§4.7).
    #[always("the owners of a key become alike", after_healing)]
    ReplicasConverge,
    /// With R + W > N, no faults and no membership changes, a read reflects every write that was acknowledged before it
    /// began.
    #[always("while nothing fails, a read covers all acknowledged before it")]
    FaultFreeReadsFresh,
    /// With a strict quorum, R + W > N and no membership changes, a read reflects every write that was acknowledged
    /// before it began, despite faults.
    #[always("a read covers all acknowledged before it", only_claimed)]
    FreshReadsDespiteFaults,
    /// With a strict quorum, R + W > N, blocking read repair and no membership changes, a read reflects everything that
    /// earlier reads returned.
    #[always("a read covers all that was read before it", only_claimed)]
    MonotonicReads,
    /// Once an overwrite or deletion is acknowledged, the old value is not returned by any read that has seen the new
    /// write or that begins after the replicas have had time to converge.
    #[always("what a client replaced or deleted is not read again")]
    NoReadOfOverwrittenValue,
    /// Two concurrent writes to a key are both kept, as siblings (§4.4).
    #[sometimes("siblings are kept")]
    SometimesSiblings,
    /// A client reads siblings and writes back their union.
    #[sometimes("siblings are reconciled", when = Fact::Reconciled { .. })]
    SometimesSiblingsReconciled,
    /// A node outside the first N of the preference list counts towards a sloppy quorum (§4.6).
    #[sometimes("a fallback is counted")]
    SometimesFallbackInQuorum,
    /// A replica that was unreachable receives the writes that another node held for it (§4.6).
    #[sometimes("a hint is delivered")]
    SometimesHintDelivery,
    /// A coordinator finds a stale replica during a read and updates it (§5).
    #[sometimes("a read repairs a replica", when = Fact::Repaired { .. })]
    SometimesReadRepair,
    /// Two replicas compare their Merkle trees and find a leaf that differs (§4.7).
    #[sometimes("replicas are found to differ", when = Fact::Differs { .. })]
    SometimesMerkleMismatch,
    /// An operator adds a node to the ring, and the change spreads by gossip (§4.8.1).
    #[sometimes("a node joins")]
    SometimesNodeJoin,
    /// An operator removes a node from the ring, and the change spreads by gossip (§4.8.1).
    #[sometimes("a node leaves")]
    SometimesNodeLeave,
    /// A node drops a key after transferring it to the key's new replicas (§4.9).
    #[sometimes("a key is handed over")]
    SometimesKeyHandoff,
    /// A coordinator fails a request because it cannot reach a quorum in time.
    #[sometimes("a key is unavailable", when = Fact::Unavailable { .. })]
    SometimesQuorumUnavailable,
    /// A read misses an acknowledged write, which a sloppy quorum allows.
    #[sometimes("a read misses an acknowledged write")]
    SometimesStaleRead,
    /// A node that was suspected because it was slow, partitioned or down responds again (§4.8.3).
    #[sometimes("a suspected node is heard again", when = Fact::Trusted { .. })]
    SometimesSuspectedNodeRecovers,
    /// Two coordinators execute the same retried put, which still creates only one version.
    #[sometimes("a retried write is kept twice")]
    SometimesDuplicatePut,
    /// A node restarts without a write that it had not yet synced to disk.
    #[sometimes("an unsynced write is lost")]
    SometimesUnsyncedWriteLoss,
    /// A client gives up on a request without learning its outcome.
    #[sometimes("a client gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
}
