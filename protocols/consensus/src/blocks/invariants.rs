//! The invariants, and what a sweep must have reached.

#[derive(Clone, Copy, Debug, sim::Invariants)]
pub enum Invariant {
    /// The shop is paid for what it delivers. On a chain, the coin never goes to anybody else, and a payment that a
    /// reorganisation removes is confirmed again once all faults are over. In a signed log, no witness sees a conflicting
    /// payment unless a majority of the witnesses sees the shop's.
    #[always("delivered-is-paid")]
    DeliveredIsPaid,
    /// A payment in a block that a node drops is in its new branch, too, or waits for another block; unless its coin went
    /// elsewhere there.
    #[always("payments-survive")]
    PaymentsSurvive,
    /// Nobody goes over to a branch with less work behind it (Nakamoto 2008, section 5).
    #[always("work-never-shrinks")]
    WorkNeverShrinks,
    /// An operator that tells the truth never signs two logs of which neither is the beginning of the other.
    #[always("one-log", only_claimed)]
    OneLog,
    /// Once everything is mended, all soon follow a chain with as much work as anybody's.
    #[always("convergent", once_mended, only_claimed)]
    Convergent,
    /// Two were found at about the same time, or apart.
    #[sometimes("a block is dropped")]
    Dropped,
    /// They were found apart.
    #[sometimes("six blocks are dropped at once")]
    SixDropped,
    /// Its block was dropped, and the new branch does not have it.
    #[sometimes("a payment waits for another block")]
    Returned,
    /// It was paused while it looked for a block.
    #[sometimes("a sleeper finds nothing")]
    Slept,
    /// The shop knows its order by the coin.
    #[sometimes("a client asks again")]
    Again,
    /// Too many miners were down or cut off.
    #[sometimes("a client gives up")]
    GaveUp,
}
