//! The lab's invariants and coverage goals.

use crate::log::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Every later leader of a partition has every record that was acknowledged to a producer.
    #[always]
    Durability,
    /// Any two brokers hold the same record at each offset below their high watermarks (Vanlightly, Kafka replication
    /// protocol, section 6.6).
    #[always]
    LogMatching,
    /// Each record appears in the committed log only once, after its producer's earlier records, however often it is
    /// retried.
    #[always]
    IdempotentWrites,
    /// Each send, and each poll that returns a record, appears to take effect on a single log at one instant between
    /// its request and its response.
    #[always]
    Linearizable,
    /// Either all of a transaction's records take effect or none does, every partition agrees with the producer on the
    /// outcome, and readers never see uncommitted records.
    #[always]
    TransactionAtomicity,
    /// The consumer group never moves past a record that none of its members has processed.
    #[always]
    AtLeastOnce,
    /// With acks=all, a record or a transaction's commit is acknowledged only after min_insync brokers have stored it.
    #[always]
    MinimumReplication,
    /// The consumer group never processes a record twice, which is not guaranteed if it commits offsets after
    /// processing.
    #[always(only_claimed)]
    AtMostOnce,
    /// The set of in-sync replicas shrinks to one, because all the other replicas are slow or down.
    #[sometimes]
    OnlyOneReplicaInSync,
    /// A follower truncates records that its leader does not have.
    #[sometimes]
    LogTruncated,
    /// A follower catches up and rejoins the in-sync replicas.
    #[sometimes]
    FollowerBackInSync,
    /// A leader recognises a record that a producer has resent after a lost or late acknowledgement.
    #[sometimes(when = Fact::DuplicateDetected { .. })]
    DuplicateRecordDetected,
    /// A new leader starts with a lower high watermark than an earlier leader had.
    #[sometimes]
    NewLeaderHighWatermarkLags,
    /// A partition goes offline because none of its in-sync replicas is available.
    #[sometimes(when = Fact::Leaderless { .. })]
    PartitionHasNoLeader,
    /// A leader rejects a record because fewer than min_insync replicas are in sync.
    #[sometimes(when = Fact::NotEnoughReplicas { .. })]
    TooFewReplicasInSync,
    /// A transaction is aborted, so its records stay in the log but readers skip them.
    #[sometimes]
    TransactionAborted,
    /// A rebalance moves a partition to another consumer, which resumes processing it.
    #[sometimes]
    ConsumerTakesOver,
    /// The coordinator rejects an offset commit from a consumer that has missed a rebalance.
    #[sometimes(when = Fact::Outdated { .. })]
    StaleOffsetCommitRejected,
    /// A client gives up on a request without learning its outcome.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
}
