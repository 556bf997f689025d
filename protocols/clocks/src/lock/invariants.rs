//! The invariants, and what a sweep must have reached.

#[derive(Clone, Copy, Debug, sim::Invariants)]
pub enum Invariant {
    /// Once the store has done something for a holder of the lock, it does nothing for an earlier one (Burrows 2006,
    /// section 2.4).
    #[always("newest-holder-wins", only_claimed)]
    NewestWins,
    /// Who is given the lock has asked for it less than a lease ago: it has time left.
    #[always("grants-are-live")]
    GrantsLive,
    /// The lock is freed by whoever holds it, or runs out.
    #[always("only-its-holder-frees-it")]
    HolderFrees,
    /// While a client holds the lock by its own clock, nobody else is told that it does.
    #[always("a-lease-lasts", only_claimed)]
    LeaseLasts,
    /// A client with a read-only token changes nothing, and no client is served with a lock number that was never granted.
    #[always("nothing-beyond-its-token", only_claimed)]
    WithinToken,
    /// Whoever had it sleeps, and has not noticed that it ran out.
    #[sometimes("two believe that they have it")]
    TwoBelieve,
    /// Somebody comes to the store who held the lock once, and believes that it still does.
    #[sometimes("an old holder is turned away")]
    TurnedAway,
    /// Its holder did not give it back in time.
    #[sometimes("the lock runs out")]
    RanOut,
    /// Somebody else has it.
    #[sometimes("a client waits for its turn")]
    Waits,
    /// It has not been heard of for as long as a lease lasts.
    #[sometimes("who waited is forgotten")]
    Forgotten,
    /// It had arrived, and its answer had not.
    #[sometimes("a write is known by its number")]
    Known,
    /// It does not know what became of its request.
    #[sometimes("a client gives up")]
    GaveUp,
}
