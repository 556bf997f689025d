//! The invariants, and the coverage goals that a sweep must reach. Isolation levels are checked separately,
//! from the client history.

use super::{Ballot, Fact};
use crate::bank::ClientFact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// No transaction is committed in one group and aborted in another.
    #[always("atomic")]
    Atomicity,
    /// Once an account has been read at a timestamp, no write to it commits at or before that timestamp (Corbett et al.
    /// 2012, section 4.1.3).
    #[always("snapshots stay")]
    SnapshotReadsAreRepeatable,
    /// Successive writes to an account get increasing timestamps, even across leader changes (Corbett et al. 2012,
    /// section 4.1.2).
    #[always("times rise")]
    WriteTimestampsIncrease,
    /// A read waits because its timestamp is later than the replica's safe time.
    #[sometimes("a read waits for safe time", when = Fact::Later { .. })]
    SometimesSafeTimeWait,
    /// A new leader finds a prepared transaction in the log and asks the coordinator for the outcome.
    #[sometimes("a prepared transaction outlives its leader", when = Fact::Inherits { .. })]
    SometimesLeaderInheritsPreparedTransaction,
    /// An older transaction aborts a younger one that holds a lock it needs (wound-wait).
    #[sometimes("an older transaction takes a lock away", when = Fact::Wounds { .. })]
    SometimesWoundWaitAbort,
    /// A group that has prepared a transaction learns that the transaction was aborted.
    #[sometimes("a transaction is aborted in a group that was prepared", when = Fact::Drops { .. })]
    SometimesPreparedTransactionAborts,
    /// A replica group holds a second leader election.
    #[sometimes("a group gets another leader", when = Fact::Leads { ballot: Ballot { round: 2.., .. }, .. })]
    SometimesLeaderReelection,
    /// A client gives up on a request without learning its outcome.
    #[sometimes("a client gives up", when = Fact::Client(ClientFact::GaveUp { .. }))]
    SometimesClientGivesUp,
}
