//! The invariants (what atomic commitment must be: Bernstein et al., section 7.3; what a bank must be), and what a sweep must
//! have reached.

#[derive(Clone, Copy, Debug, sim::Invariants)]
pub enum Invariant {
    /// No transaction is committed at one shard and aborted or lost at another (AC1).
    #[always("atomic")]
    Atomic,
    /// All money in accounts, and all that a commit has on its way to some, is what there was at the start.
    #[always("conservation")]
    Conservation,
    /// An audit shows the bank as it was at one moment between question and answer, with every transfer whole: transfers take
    /// effect at one moment, the decision, which lies between their question and answer.
    #[always("strict-serializable")]
    Strict,
    /// A shard that has voted yes neither forgets it nor aborts by itself: the others may have committed.
    #[always("a yes is kept")]
    Yes,
    /// A transfer for which a client was told ok is never aborted or lost anywhere.
    #[always("an ok is kept")]
    Ok,
    /// No account holds less than nothing: what is there is looked at under a lock.
    #[always("no account is overdrawn")]
    Overdrawn,
    /// Who holds an account is at work there, or in doubt.
    #[always("locks are held by the living")]
    Locks,
    /// Once all is mended, nobody stays in doubt for long (AC5).
    #[always("doubt ends", once_mended)]
    Ends,
    /// Shards that voted yes are left in doubt.
    #[sometimes("a coordinator goes between the votes and the decision")]
    Gone,
    /// Blocking: the doubt of one holds up others.
    #[sometimes("a request waits for an account in doubt")]
    Blocked,
    /// A shard finds a prepare record without an outcome in its log.
    #[sometimes("doubt survives a crash")]
    DoubtSurvives,
    /// A coordinator finds a commit in its log that it has to tell again.
    #[sometimes("a decision survives a crash")]
    DecisionSurvives,
    /// Who is asked knows nothing of the transaction, and says that it is aborted.
    #[sometimes("an abort is presumed")]
    Presumed,
    /// Cooperative termination helps.
    #[sometimes("a shard hears the outcome from another")]
    Helped,
    /// It is younger than one that holds the account or waits for it.
    #[sometimes("a transaction dies")]
    Died,
    /// Another has the account, and it may wait for that one.
    #[sometimes("a transaction waits")]
    Waited,
    /// A transfer is refused for what it is, not for a fault.
    #[sometimes("there is not enough money")]
    NotEnough,
    /// It was asked to prepare work that it has lost.
    #[sometimes("a shard votes no")]
    No,
    /// A request that was made before comes again.
    #[sometimes("a retry is recognised")]
    Retry,
    /// A node recovers with fewer records than it had written.
    #[sometimes("an unsynced record is lost")]
    LostRecord,
    /// It does not know what became of its request.
    #[sometimes("a client gives up")]
    GaveUp,
    /// All accounts are read under locks.
    #[sometimes("an audit succeeds")]
    Audit,
}
