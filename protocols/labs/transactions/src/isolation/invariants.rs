//! The guarantees, and the coverage goals that a sweep must reach.

use super::Fact;
use sql::checker::AnomalyKind;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
#[expect(clippy::enum_variant_names, reason = "a variant's name is its ID in lessons and links")]
pub enum Invariant {
    /// No transaction reads or overwrites a write that is not committed (Adya's G0 and G1).
    #[always]
    NoDirtyReads,
    /// A statement that locks or writes a row works on its newest version, and no other transaction changes the row until this one
    /// ends (Berenson et al. 1995, P4C).
    #[always]
    CursorStability,
    /// No transaction replaces a value that another wrote after it had read the row (P4).
    #[always(only_claimed)]
    NoLostUpdates,
    /// No transaction sees one row both before and after another transaction's write.
    #[always(only_claimed)]
    RepeatableReads,
    /// No transaction sees some of another transaction's writes and misses others (G-single).
    #[always(only_claimed)]
    NoReadSkew,
    /// The rows that match a transaction's WHERE clauses do not change while it runs, unless it changes them (PMP).
    #[always(only_claimed)]
    NoPhantoms,
    /// No transactions commit after each has missed a write of the next, in a cycle (G2-item and G2).
    #[always(only_claimed)]
    NoWriteSkew,
    /// The transactions could have run one at a time, with the same results.
    #[always(only_claimed)]
    SerialOrder,
    /// The script's own invariant is true once every connection has finished.
    #[always(only_claimed)]
    ScriptInvariant,
    /// A connection receives a response.
    #[sometimes(when = Fact::Receives { .. })]
    StatementCompletes,
    /// A statement waits for another transaction to end.
    #[sometimes(when = Fact::Waits { .. })]
    StatementWaits,
    /// The server rolls back a transaction because its connection has ended.
    #[sometimes(when = Fact::RollsBack { .. })]
    TransactionAbandoned,
}

impl Invariant {
    /// The weakest guarantee that rules out `anomaly`.
    pub fn against(anomaly: AnomalyKind) -> Self {
        match anomaly {
            AnomalyKind::DirtyRead => Self::NoDirtyReads,
            AnomalyKind::BrokenLock => Self::CursorStability,
            AnomalyKind::LostUpdate => Self::NoLostUpdates,
            AnomalyKind::NonRepeatableRead => Self::RepeatableReads,
            AnomalyKind::ReadSkew => Self::NoReadSkew,
            AnomalyKind::Phantom => Self::NoPhantoms,
            AnomalyKind::WriteSkew | AnomalyKind::PhantomWriteSkew => Self::NoWriteSkew,
            AnomalyKind::KeyBeyondSnapshot => Self::SerialOrder,
        }
    }
}
