//! The coordinator's data: what it stores in its log about the consumer group and transactions, and what it keeps in memory.

use sim::prelude::*;

/// The partition number of the internal log that stores consumer group and transaction state. The broker that leads this
/// partition is the coordinator.
pub const COORDINATOR_PARTITION: u16 = 0;

/// The replicated state of the group and transaction coordinator. Each record in the coordinator's log holds one complete
/// snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct CoordinatorSnapshot {
    pub group: ConsumerGroup,
    /// Each producer's latest transaction.
    pub transactions: SortedMap<ActorId, Transaction>,
}

/// The state that the group and transaction coordinator keeps only in memory. It is reset whenever the coordinator's internal log
/// (partition 0) gets a new leader.
#[derive(Clone, Debug, Default, Serialize)]
pub struct VolatileCoordinatorState {
    pub members: MemberSessions,
    /// Which partitions have confirmed each transaction's commit or abort marker, and when each open transaction's timeout
    /// started.
    pub marking: TransactionMarkerProgress,
}

/// The consumer group's generation, members and committed offsets, as stored in the coordinator's replicated log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ConsumerGroup {
    /// The group's generation number, which each completed rebalance increments. It is 0 before the first one.
    pub generation: u64,
    /// Each member, with the ID of its JoinGroup request so that retries can be recognised.
    pub members: SortedMap<ActorId, u64>,
    /// The committed offset of each partition. All earlier records have been processed.
    pub offsets: SortedMap<u16, u64>,
}

/// What the coordinator keeps in memory about the consumer group's members: when it last heard from each, and the progress of any
/// rebalance.
#[derive(Clone, Debug, Default, Serialize)]
pub struct MemberSessions {
    pub(super) last_heard_time_by_member: SortedMap<ActorId, Time>,
    /// The consumers that have asked to join the next generation, with their request IDs.
    pub(super) join_request_id_by_consumer: SortedMap<ActorId, u64>,
    /// When the current rebalance began, if one is in progress.
    pub(super) rebalance_started_at: Option<Time>,
}

/// The coordinator's record of a producer's latest transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Transaction {
    /// The ID of the producer's request that began the transaction.
    pub(super) begin_request_id: u64,
    pub epoch: u64,
    /// The epoch that the producer will use for its next transaction. It equals `epoch` while this transaction is open.
    pub(super) next_producer_epoch: u64,
    /// `Some(true)` if committed, `Some(false)` if aborted, and `None` while open.
    pub end: Option<bool>,
    /// True once every partition has confirmed that it wrote the transaction's commit or abort marker.
    pub marked: bool,
}

/// What the transaction coordinator keeps in memory: which partitions have confirmed each commit or abort marker, and when it
/// first saw each open transaction.
#[derive(Clone, Debug, Default, Serialize)]
pub struct TransactionMarkerProgress {
    /// For each producer with a decided transaction, the partitions that have confirmed its marker.
    pub(super) confirmed_partitions: SortedMap<ActorId, SortedSet<u16>>,
    /// For each producer, the ID of the request that began its latest transaction, and when this coordinator first saw that
    /// transaction. The transaction's timeout counts from that time.
    pub(super) transaction_timeout_starts: SortedMap<ActorId, (u64, Time)>,
}

/// A transaction marker, which tells a partition the outcome of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct TransactionMarker {
    pub producer: ActorId,
    /// The producer epoch of the transaction.
    pub epoch: u64,
    /// The epoch that the producer will use for its next transaction. The partition rejects its later transactional records if
    /// they have a lower epoch.
    pub next: u64,
    pub committed: bool,
}
