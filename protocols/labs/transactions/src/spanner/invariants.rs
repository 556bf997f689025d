//! The invariants, and the coverage goals that a sweep must reach. Isolation levels are checked separately,
//! from the client history.

use super::{Ballot, Fact};
use crate::bank::ClientFact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// No transaction is committed in one group and aborted in another.
    #[always]
    Atomic,
    /// Once an account has been read at a timestamp, no write to it commits at or before that timestamp (Corbett et al.
    /// 2012, section 4.1.3).
    #[always]
    StableSnapshots,
    /// Successive writes to an account get increasing timestamps, even across leader changes (Corbett et al. 2012,
    /// section 4.1.2).
    #[always]
    MonotonicTimestamps,
    /// A read waits because its timestamp is later than the replica's safe time.
    #[sometimes(when = Fact::ReadDelayed { .. })]
    ReadWaitsForSafeTime,
    /// A new leader finds a prepared transaction in the log and asks the coordinator for the outcome.
    #[sometimes(when = Fact::Inherits { .. })]
    PreparedOutlivesLeader,
    /// An older transaction aborts a younger one that holds a lock it needs (wound-wait).
    #[sometimes(when = Fact::Wounds { .. })]
    WoundWaitAbort,
    /// A group that has prepared a transaction learns that the transaction was aborted.
    #[sometimes(when = Fact::Drops { .. })]
    AbortAfterPrepare,
    /// A replica group holds a second leader election.
    #[sometimes(when = Fact::Leads { ballot: Ballot { round: 2.., .. }, .. })]
    LeaderChange,
    /// A client gives up on a request without learning its outcome.
    #[sometimes(when = Fact::Client(ClientFact::GaveUp { .. }))]
    ClientGivesUp,
}
