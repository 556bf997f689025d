//! The lab's invariants, and the coverage goals that a sweep must reach.

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// The shop is paid for everything it delivers: the coin is never double-spent, and the payment ends up in the chain or
    /// in the log that most witnesses see.
    #[always("delivered-is-paid")]
    DeliveredGoodsArePaid,
    /// When a node abandons a block, each payment in it is in the new branch or returns to the mempool, unless its coin was
    /// spent there.
    #[always("payments-survive")]
    PaymentsSurviveReorg,
    /// A node never switches to a branch with less total work (Nakamoto 2008, section 5).
    #[always("work-never-shrinks")]
    ChainWorkNeverDecreases,
    /// An honest operator never signs two logs unless one is a prefix of the other.
    #[always("one-log", only_claimed)]
    OperatorNeverEquivocates,
    /// Soon after all faults have healed, every node follows a chain with the most work.
    #[always("convergent", after_healing, only_claimed)]
    ChainsConverge,
    /// A node abandons a block because a competing branch has more work.
    #[sometimes("a block is dropped")]
    SometimesAbandonedBlock,
    /// A node abandons six or more blocks in one reorganisation.
    #[sometimes("six blocks are dropped at once")]
    SometimesSixBlockReorg,
    /// A payment returns to the mempool because its block was abandoned and the new branch does not contain it.
    #[sometimes("a payment waits for another block")]
    SometimesReturnToMempool,
    /// A miner misses a block that it would have mined, because it is paused.
    #[sometimes("a sleeper finds nothing")]
    SometimesPauseFaultPreventsMining,
    /// A client retries an order, which the shop identifies by its coin.
    #[sometimes("a client asks again")]
    SometimesClientRetry,
    /// A client gives up on an order, for example because too many miners are down or partitioned.
    #[sometimes("a client gives up")]
    SometimesClientGivesUp,
}
