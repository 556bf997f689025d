//! The invariants, and the coverage goals that a sweep must reach. Isolation levels are checked separately,
//! from the client history.

use super::{AbortReason, Fact, Timestamp};
use crate::bank::ClientFact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// No transaction is committed on one account and rolled back on another.
    #[always("atomic")]
    Atomicity,
    /// The combined balance of a household's two accounts is never negative, which only serializable isolation
    /// guarantees.
    #[always("no household is overdrawn", only_claimed)]
    NoHouseholdOverdrawn,
    /// A reader finds a leftover lock of a committed transaction and rolls it forward (Peng and Dabek 2010, section
    /// 2.2).
    #[sometimes("a reader finishes what another left", when = Fact::Finishes { .. })]
    SometimesLockRollForward,
    /// A reader finds a leftover lock of a transaction that never committed and rolls it back (Peng and Dabek 2010,
    /// section 2.2).
    #[sometimes("a reader rolls back what another left", when = Fact::Clears { .. })]
    SometimesReaderRollsBackLock,
    /// A slow worker finds that another transaction has rolled back its locks.
    #[sometimes("a live worker finds its lock gone", when = Fact::Anew { why: AbortReason::RolledBackByReader, .. })]
    SometimesSlowWorkerRolledBack,
    /// A transaction aborts, for example because of a write conflict, and its worker retries it.
    #[sometimes("a transaction begins anew", when = Fact::Anew { .. })]
    SometimesTransactionRetry,
    /// The timestamp oracle rejects a commit that could make the history non-serializable.
    #[sometimes("write skew is refused", when = Fact::Refuses { .. })]
    SometimesWriteSkewRejection,
    /// A withdrawal or transfer is declined because the household has insufficient funds.
    #[sometimes("there is not enough money", when = Fact::TooLittle { .. })]
    SometimesInsufficientFunds,
    /// The timestamp oracle restarts and continues above every timestamp that it has issued.
    #[sometimes("the oracle starts again", when = Fact::Tells { above: Timestamp(2..) })]
    SometimesOracleRestart,
    /// A client gives up on a request without learning its outcome.
    #[sometimes("a client gives up", when = Fact::Client(ClientFact::GaveUp { .. }))]
    SometimesClientGivesUp,
}
