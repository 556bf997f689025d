//! The invariants, and the coverage goals that a sweep must reach. Isolation levels are checked separately,
//! from the client history.

use super::{AbortReason, Fact, Timestamp};
use crate::bank::ClientFact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// No transaction is committed on one account and rolled back on another.
    #[always]
    Atomic,
    /// The combined balance of a household's two accounts is never negative, which only serializable isolation
    /// guarantees.
    #[always(only_claimed)]
    NoOverdraft,
    /// A reader finds a leftover lock of a committed transaction and rolls it forward (Peng and Dabek 2010, section
    /// 2.2).
    #[sometimes(when = Fact::RollsForward { .. })]
    RollForward,
    /// A reader finds a leftover lock of a transaction that never committed and rolls it back (Peng and Dabek 2010,
    /// section 2.2).
    #[sometimes(when = Fact::Clears { .. })]
    RollBack,
    /// A slow worker finds that another transaction has rolled back its locks.
    #[sometimes(when = Fact::AttemptAborted { why: AbortReason::RolledBackByReader, .. })]
    LockLost,
    /// A transaction aborts, for example because of a write conflict, and its worker retries it.
    #[sometimes(when = Fact::AttemptAborted { .. })]
    TransactionRetry,
    /// The timestamp oracle rejects a commit that could make the history non-serializable.
    #[sometimes(when = Fact::Refuses { .. })]
    WriteSkewPrevented,
    /// A withdrawal or transfer is declined because the household has insufficient funds.
    #[sometimes(when = Fact::InsufficientFunds { .. })]
    InsufficientFunds,
    /// The timestamp oracle restarts and continues above every timestamp that it has issued.
    #[sometimes(when = Fact::OracleStarted { above: Timestamp(2..) })]
    OracleRestart,
    /// A client gives up on a request without learning its outcome.
    #[sometimes(when = Fact::Client(ClientFact::GaveUp { .. }))]
    ClientGivesUp,
}
