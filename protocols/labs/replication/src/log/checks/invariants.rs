//! The lab's invariants and coverage goals.

use crate::log::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Every later leader of a partition has every record that was acknowledged to a producer.
    #[always("ok survives")]
    AckedRecordSurvives,
    /// Any two brokers hold the same record at each offset below their high watermarks (Vanlightly, Kafka replication
    /// protocol, section 6.6).
    #[always("logs agree")]
    CommittedLogsAgree,
    /// Each record appears in the committed log only once, after its producer's earlier records, however often it is
    /// retried.
    #[always("once")]
    RecordsAppendedOnce,
    /// Each send, and each poll that returns a record, appears to take effect on a single log at one instant between
    /// its request and its response.
    #[always("linearizable")]
    Linearizable,
    /// Either all of a transaction's records take effect or none does, every partition agrees with the producer on the
    /// outcome, and readers never see uncommitted records.
    #[always("whole transactions")]
    TransactionsAtomic,
    /// The consumer group never moves past a record that none of its members has processed.
    #[always("nothing skipped")]
    NoRecordSkipped,
    /// With acks=all, a record or a transaction's commit is acknowledged only after min_insync brokers have stored it.
    #[always("replicated before acknowledged")]
    ReplicatedBeforeAck,
    /// The consumer group never processes a record twice, which is not guaranteed if it commits offsets after
    /// processing.
    #[always("processed once", only_claimed)]
    RecordProcessedAtMostOnce,
    /// The set of in-sync replicas shrinks to one, because all the other replicas are slow or down.
    #[sometimes("one copy is in sync")]
    SometimesSingleMemberIsr,
    /// A follower truncates records that its leader does not have.
    #[sometimes("a log is cut")]
    SometimesLogTruncation,
    /// A follower catches up and rejoins the in-sync replicas.
    #[sometimes("a follower is in sync again")]
    SometimesFollowerRejoinsIsr,
    /// A leader recognises a record that a producer has resent after a lost or late acknowledgement.
    #[sometimes("a record that is sent again is known", when = Fact::Known { .. })]
    SometimesDuplicateRecordDetected,
    /// A new leader starts with a lower high watermark than an earlier leader had.
    #[sometimes("a new leader's watermark lags")]
    SometimesWatermarkLag,
    /// A partition goes offline because none of its in-sync replicas is available.
    #[sometimes("nobody can lead", when = Fact::Leaderless { .. })]
    SometimesLeaderlessPartition,
    /// A leader rejects a record because fewer than min_insync replicas are in sync.
    #[sometimes("too few are in sync", when = Fact::TooFew { .. })]
    SometimesMinInsyncRejection,
    /// A transaction is aborted, so its records stay in the log but readers skip them.
    #[sometimes("a transaction is aborted")]
    SometimesTransactionAbort,
    /// A rebalance moves a partition to another consumer, which resumes processing it.
    #[sometimes("another consumer goes on")]
    SometimesPartitionReassigned,
    /// The coordinator rejects an offset commit from a consumer that has missed a rebalance.
    #[sometimes("a commit of an old generation is refused", when = Fact::Outdated { .. })]
    SometimesStaleGenerationRejected,
    /// A client gives up on a request without learning its outcome.
    #[sometimes("a client gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
}
