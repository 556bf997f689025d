//! The invariants, and what a sweep must have reached.

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Of what devices ask a while after all was mended (or after a surge ended), at least eight of ten are answered in
    /// time: a trouble that is gone leaves none behind.
    #[always("goodput", once_mended)]
    Goodput,
    /// No more wait at a node than may.
    #[always("a queue has an end")]
    Queue,
    /// A service waits for at most one read of a key.
    #[always("one read of a key")]
    Single,
    /// A service waits for no more reads than its bulkhead lets through.
    #[always("the bulkhead holds")]
    Bulkhead,
    /// A caller retries and hedges no more often than its budget lets it.
    #[always("retries stay in their budget")]
    Budget,
    /// Neither the front nor a service starts work on a request whose time is up, or that has waited there for longer than a
    /// device's deadline.
    #[always("nobody serves who has gone")]
    Gone,
    /// A breaker that has opened lets nobody through for as long as `open_for` says, and closes after that at the earliest.
    #[always("a breaker stays open")]
    Open,
    /// Most devices give up, and later most are answered.
    #[sometimes("goodput is lost and returns")]
    Returns,
    /// A queue is full, or a turn would come too late.
    #[sometimes("a request is turned away")]
    TurnedAway,
    /// It was let in, and too little time is left for it when its turn comes.
    #[sometimes("a request is passed over")]
    Expired,
    /// A second attempt helps.
    #[sometimes("a retry is answered")]
    Retried,
    /// Asking two is quicker than waiting for one.
    #[sometimes("a hedge is answered first")]
    Hedged,
    /// Callers leave it at that.
    #[sometimes("there is no budget for a retry")]
    Unaffordable,
    /// Nobody asks one that does not answer.
    #[sometimes("a breaker opens")]
    Opens,
    /// It answers again.
    #[sometimes("a breaker closes")]
    Closes,
    /// They want the same, and the cache has not got it.
    #[sometimes("several wait for one read")]
    Shared,
    /// A service starts anew, or its cache is emptied.
    #[sometimes("a cache is lost")]
    Lost,
    /// The front starts anew.
    #[sometimes("devices connect again")]
    Reconnects,
}
