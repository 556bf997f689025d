//! The invariants, and what a sweep must have reached.

#[derive(Clone, Copy, Debug, sim::Invariants)]
pub enum Invariant {
    /// A record for which its producer heard ok is in the log of whoever leads later.
    #[always("ok survives")]
    Survives,
    /// What two brokers know to be committed is the same record at the same offset (Vanlightly's description of Kafka's
    /// replication, 6.6: log matching).
    #[always("logs agree")]
    Agree,
    /// Idempotent writes: a record appears in the committed log once, after its producer's earlier records. Whether consumers
    /// process it once is a separate guarantee, “processed once”.
    #[always("once")]
    Once,
    /// What clients are told of a partition fits one log, in which every request happened at one moment between question and
    /// answer. An empty poll is not judged: as in Kafka, a stale or newly elected leader may not show a committed record yet.
    #[always("linearizable")]
    Linearizable,
    /// A transaction's records count all or not at all: no partition has one behind its transaction's end, and all have the
    /// same end, which is the one that the producer hears. Readers see no record of an uncommitted transaction.
    #[always("whole transactions")]
    Whole,
    /// At-least-once delivery: the consumer group never moves past a record that none of its members has processed.
    #[always("nothing skipped")]
    Skipped,
    /// With acks=all, a record or a transaction's commit is acknowledged only after min_insync brokers have stored it.
    #[always("replicated before acknowledged")]
    Replicated,
    /// At-most-once delivery: the consumer group processes no record twice. A group that commits its offsets after processing
    /// does not guarantee this, because a rebalance redelivers the records that were processed but not yet committed.
    #[always("processed once", only_claimed)]
    ProcessedOnce,
    /// All others were too slow, or dead.
    #[sometimes("one copy is in sync")]
    OneInSync,
    /// What its leader does not have goes.
    #[sometimes("a log is cut")]
    Cut,
    /// It has caught up.
    #[sometimes("a follower is in sync again")]
    Again,
    /// Its ok was lost, or late.
    #[sometimes("a record that is sent again is known")]
    Known,
    /// An earlier leader knew more to be committed.
    #[sometimes("a new leader's watermark lags")]
    Lags,
    /// Nobody in sync is there: what was acknowledged is kept, and nobody can read it.
    #[sometimes("nobody can lead")]
    Leaderless,
    /// A record is refused.
    #[sometimes("too few are in sync")]
    TooFew,
    /// Its records stand in a log, and nobody reads them.
    #[sometimes("a transaction is aborted")]
    Aborted,
    /// Whoever had it is gone, or shares with more.
    #[sometimes("another consumer goes on")]
    GoesOn,
    /// It was taken for dead, and does not know it.
    #[sometimes("a commit of an old generation is refused")]
    Outdated,
    /// It does not know what became of its request.
    #[sometimes("a client gives up")]
    GaveUp,
}
