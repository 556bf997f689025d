//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::{Fact, InstanceState};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Function instances never take all of the database's connections, so other clients can always connect.
    #[always("others get a connection")]
    ConnectionsNeverExhausted,
    /// A valid order is never moved to the dead-letter queue, even during an outage.
    #[always("good orders are not set aside")]
    NoValidOrderDeadLettered,
    /// An order is dead-lettered only after a function has attempted it at least once.
    #[always("set aside only after a run")]
    TriedBeforeDeadLetter,
    /// The autoscaler asks for at least half as many instances as there are concurrent requests, and at most about 1.5
    /// times as many as the recent peak load needs.
    #[always("instances follow the load")]
    InstanceCountTracksLoad,
    /// The platform cold-starts a new instance.
    #[sometimes("a cold start", when = Fact::Is { life: InstanceState::ColdStarting })]
    SometimesColdStart,
    /// A request is throttled because every instance is busy and the concurrency limit has been reached.
    #[sometimes("a request is turned away", when = Fact::TurnedAway { full: true })]
    SometimesThrottling,
    /// The platform retries an order that failed or timed out.
    #[sometimes("an order runs twice")]
    SometimesOrderRetried,
    /// A malformed order is moved to the dead-letter queue.
    #[sometimes("a bad order is set aside")]
    SometimesDeadLetter,
    /// A function waits because every connection in the shared pool is in use.
    #[sometimes("a function waits for a connection", when = Fact::Waits { .. })]
    SometimesConnectionWait,
    /// The platform times out waiting for an instance that has crashed or is unreachable.
    #[sometimes("nothing is heard of an instance", when = Fact::Silent { .. })]
    SometimesHungInstance,
    /// A client gives up on a request without knowing its outcome.
    #[sometimes("a client gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
}
