//! The lab's invariants, and the coverage goals that a sweep must reach.

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// The shop is paid for everything it delivers: the coin is never double-spent, and the payment ends up in the chain or
    /// in the log that most witnesses see.
    #[always]
    PaymentFinality,
    /// When a node abandons a block, each payment in it is in the new branch or returns to the mempool, unless its coin was
    /// spent there.
    #[always]
    PaymentsSurvive,
    /// A node never switches to a branch with less total work (Nakamoto 2008, section 5).
    #[always]
    MostWork,
    /// An honest operator never signs two logs unless one is a prefix of the other.
    #[always(only_claimed)]
    LogConsistency,
    /// Soon after all faults have healed, every node follows a chain with the most work.
    #[always(after_healing, only_claimed)]
    Convergent,
    /// A node abandons a block because a competing branch has more work.
    #[sometimes]
    ReorganisationAbandonsBlock,
    /// A node abandons six or more blocks in one reorganisation.
    #[sometimes]
    DeepReorganisation,
    /// A payment returns to the mempool because its block was abandoned and the new branch does not contain it.
    #[sometimes]
    PaymentReturnsToMempool,
    /// A miner misses a block that it would have mined, because it is paused.
    #[sometimes]
    PausedMiner,
    /// A client retries an order, which the shop identifies by its coin.
    #[sometimes]
    ClientRetries,
    /// A client gives up on an order, for example because too many miners are down or partitioned.
    #[sometimes]
    ClientGivesUp,
}
