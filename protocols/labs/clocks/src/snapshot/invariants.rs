//! The invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// For each channel, a snapshot records exactly the messages sent before the sender recorded its state and received
    /// after the receiver recorded its own (Chandy and Lamport 1985, section 3.1).
    #[always("consistent-cut")]
    ConsistentCut,
    /// The total in a snapshot equals the total amount of money in the system.
    #[always("conservation")]
    MoneyConserved,
    /// A snapshot records the state of every node and every channel.
    #[sometimes("a snapshot is taken")]
    SometimesSnapshotCompletion,
    /// A snapshot records money in flight on a channel.
    #[sometimes("money is on its way")]
    SometimesInFlightMoney,
    /// A snapshot starts while another snapshot is still in progress.
    #[sometimes("two snapshots at once")]
    SometimesConcurrentSnapshots,
    /// A snapshot records a combination of balances that could have occurred, but never existed at any one instant
    /// (Chandy and Lamport 1985, section 4).
    #[sometimes("the recorded state never was")]
    SometimesSnapshotOfUnvisitedState,
    /// A message arrives ahead of an earlier message that was lost or delayed.
    #[sometimes("a message is taken late", when = Fact::Waited { .. })]
    SometimesOutOfOrderArrival,
    /// A node declines a transfer because its balance is too low.
    #[sometimes("there is too little to send", when = Fact::Short { .. })]
    SometimesInsufficientBalance,
    /// A node recognises a retried request as a duplicate.
    #[sometimes("a request is known by its number", when = Fact::Recognised { .. })]
    SometimesDuplicateRequest,
    /// A client gives up on a request without knowing its outcome.
    #[sometimes("a client gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
}
