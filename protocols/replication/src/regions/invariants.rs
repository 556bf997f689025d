//! The invariants, and what a sweep must have reached.

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Once a new leader has told a client ok, the old one tells nobody ok any more.
    #[always("one leader says ok")]
    OneLeader,
    /// Every later leader has every acknowledged write, to open rows and to bound rows. Not guaranteed with copies=standby,
    /// where writes to open rows are replicated asynchronously.
    #[always("an acknowledged write survives", only_claimed)]
    Survives,
    /// Of a row that is bound to Europe nothing is kept elsewhere: no copy, no key, no backup. Requests that only pass
    /// through a node abroad are not judged.
    #[always("bound rows stay at home")]
    AtHome,
    /// A region was lost, or cut off for long.
    #[sometimes("another region takes over")]
    TakenOver,
    /// Somebody at home has all writes again, and leads.
    #[sometimes("somebody at home leads again")]
    BackHome,
    /// It had not heard from most voters for too long: another one may lead by now.
    #[sometimes("a leader stops answering")]
    Stops,
    /// The copy is older than it may be, and its node hears no leader.
    #[sometimes("a read is refused as too old")]
    Refused,
    /// It had writes that no other one ever got.
    #[sometimes("a copy throws writes away")]
    ThrownAway,
    /// Its client had heard nothing.
    #[sometimes("a repeated request is recognised")]
    Recognised,
    /// It does not know what became of its request.
    #[sometimes("a client gives up")]
    GaveUp,
}
