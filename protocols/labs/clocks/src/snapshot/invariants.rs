//! The invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// For each channel, a snapshot records exactly the messages sent before the sender recorded its state and received
    /// after the receiver recorded its own (Chandy and Lamport 1985, section 3.1).
    #[always]
    ConsistentCut,
    /// The total in a snapshot equals the total amount of money in the system.
    #[always]
    Conservation,
    /// A snapshot records the state of every node and every channel.
    #[sometimes]
    SnapshotCompletes,
    /// A snapshot records money in flight on a channel.
    #[sometimes]
    MoneyInFlight,
    /// A snapshot starts while another snapshot is still in progress.
    #[sometimes]
    TwoSnapshotsOverlap,
    /// A snapshot records a combination of balances that could have occurred, but never existed at any one instant
    /// (Chandy and Lamport 1985, section 4).
    #[sometimes]
    RecordedStateNeverExisted,
    /// A message arrives ahead of an earlier message that was lost or delayed.
    #[sometimes(when = Fact::OutOfOrder { .. })]
    MessageArrivesOutOfOrder,
    /// A node declines a transfer because its balance is too low.
    #[sometimes(when = Fact::InsufficientFunds { .. })]
    TransferDeclined,
    /// A node recognises a retried request as a duplicate.
    #[sometimes(when = Fact::Duplicate { .. })]
    DuplicateRequestDetected,
    /// A client gives up on a request without knowing its outcome.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
}
