//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::{Fact, InstanceState};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Function instances never take all of the database's connections, so other clients can always connect.
    #[always]
    NoConnectionExhaustion,
    /// A valid order is never moved to the dead-letter queue, even during an outage.
    #[always]
    NoValidDeadLetters,
    /// An order is dead-lettered only after a function has attempted it at least once.
    #[always]
    AttemptBeforeDeadLetter,
    /// The autoscaler asks for at least half as many instances as there are concurrent requests, and at most about 1.5
    /// times as many as the recent peak load needs.
    #[always]
    ScalingTracksLoad,
    /// The platform cold-starts a new instance.
    #[sometimes(when = Fact::InstanceState { life: InstanceState::ColdStarting })]
    ColdStartOccurs,
    /// A request is throttled because every instance is busy and the concurrency limit has been reached.
    #[sometimes(when = Fact::Error { full: true })]
    RequestThrottled,
    /// The platform retries an order that failed or timed out.
    #[sometimes]
    OrderRunsTwice,
    /// A malformed order is moved to the dead-letter queue.
    #[sometimes]
    MalformedOrderDeadLettered,
    /// A function waits because every connection in the shared pool is in use.
    #[sometimes(when = Fact::Waits { .. })]
    FunctionWaitsForConnection,
    /// The platform times out waiting for an instance that has crashed or is unreachable.
    #[sometimes(when = Fact::Unresponsive { .. })]
    InstanceStopsResponding,
    /// A client gives up on a request without knowing its outcome.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
}
