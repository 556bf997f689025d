//! The invariants, and what a sweep must have reached.

#[derive(Clone, Copy, Debug, sim::Invariants)]
pub enum Invariant {
    /// Who suspects another, or counts it dead, was awake all the time that it says it waited.
    #[always("evidence")]
    Evidence,
    /// Who was told that a member died under a number never counts it alive under a lower one. With SWIM, only a higher
    /// number revives it.
    #[always("no-way-back")]
    NoWayBack,
    /// Who is awake counts a member dead that went down so many periods ago (section 3, completeness).
    #[always("the-dead-are-found", only_claimed)]
    DeadFound,
    /// Once everything was mended for a while, nobody counts a member dead that is there.
    #[always("the-living-return", once_mended, only_claimed)]
    LivingReturn,
    /// Who says that it is there has done the work that it was given before it was asked. Under disk faults this holds only
    /// with `check_disk`.
    #[always("alive-means-working", only_claimed)]
    AliveWorks,
    /// It is down, and somebody counts it dead.
    #[sometimes("a dead member is found")]
    Found,
    /// It is up: asleep, cut off, or its messages were lost.
    #[sometimes("a living member is buried")]
    BuriedAlive,
    /// Somebody who counted it dead counts it alive.
    #[sometimes("a member returns")]
    Returned,
    /// It raises its number.
    #[sometimes("an accused member answers")]
    Refuted,
    /// Somebody else's ping was answered where its own was not.
    #[sometimes("others reach a member")]
    Helped,
    /// It judges nobody then.
    #[sometimes("a member notices that it slept")]
    Slept,
    /// It does not know what became of its request.
    #[sometimes("a client gives up")]
    GaveUp,
}
