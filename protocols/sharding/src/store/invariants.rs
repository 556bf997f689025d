//! The invariants, and what a sweep must have reached.

#[derive(Clone, Copy, Debug, sim::Invariants)]
pub enum Invariant {
    /// No two servers keep, and answer for, the same key.
    #[always("one server a shard")]
    OneServer,
    /// A server answers for the keys of shards that it keeps, and for no others.
    #[always("only who keeps a shard answers for it")]
    OnlyItsOwn,
    /// The keeper's map has every key in one shard, and no key in two.
    #[always("the map has a place for every key")]
    WholeMap,
    /// When a server joins, shards move to it, and none between the others.
    #[always("who joins takes, and nothing else moves")]
    QuietJoin,
    /// When a server leaves, its shards move, and none between the others.
    #[always("who leaves leaves its own, and nothing else moves")]
    QuietLeave,
    /// As long as nothing is broken, a range of several keys that takes more than its share is split before long, unless there
    /// are 64 already, or a window has fewer than 12 requests.
    #[always("a hot range is split")]
    HotIsSplit,
    /// A client asks by an old map, and is told “not here”.
    #[sometimes("a stale map is found out")]
    StaleMap,
    /// The keeper takes a server in.
    #[sometimes("a server joins")]
    Joined,
    /// The keeper lets a server go.
    #[sometimes("a server leaves")]
    Left,
    /// It has arrived where it was to go.
    #[sometimes("a shard moves")]
    Moved,
    /// It was hot, and is two.
    #[sometimes("a range is split")]
    Split,
    /// A server is sent a shard of an epoch that it knows already.
    #[sometimes("a hand-over comes twice")]
    HandOverTwice,
    /// A server finds on its disk that it was handing a shard over.
    #[sometimes("a hand-over survives a crash")]
    HandOverSurvives,
    /// The keeper finds shards on its disk that are on the move.
    #[sometimes("the plan survives a crash")]
    PlanSurvives,
    /// A write that was done before comes again.
    #[sometimes("a retry is recognised")]
    Recognised,
    /// It does not know what became of its request.
    #[sometimes("a client gives up")]
    GaveUp,
}
