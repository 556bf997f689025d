//! The invariants, and what a sweep must have reached.

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Functions never have all connections that the database allows: who is no function gets one.
    #[always("others get a connection")]
    SlotLeft,
    /// An order that functions can read is never set aside, even during an outage.
    #[always("good orders are not set aside")]
    GoodOnes,
    /// Nobody gives an order up that no function was given.
    #[always("set aside only after a run")]
    OnlyAfterRun,
    /// An autoscaler wants no fewer instances than half of the requests that are there at once, and no more than half as many again
    /// as they take.
    #[always("instances follow the load")]
    FollowsLoad,
    /// A request finds no instance free, and one is started for it.
    #[sometimes("a cold start")]
    Cold,
    /// There are as many instances as there may be, and all are busy.
    #[sometimes("a request is turned away")]
    TurnedAway,
    /// The platform repeats by itself what failed, or what it has heard nothing of.
    #[sometimes("an order runs twice")]
    Twice,
    /// No function can read it.
    #[sometimes("a bad order is set aside")]
    Aside,
    /// All connections that functions share are taken.
    #[sometimes("a function waits for a connection")]
    Waits,
    /// An instance has crashed, or cannot be reached.
    #[sometimes("nothing is heard of an instance")]
    Silent,
    /// A client does not know what became of its request.
    #[sometimes("a client gives up")]
    GaveUp,
}
