//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Shortly after all faults have healed and any surge has ended, at least 80 % of new calls complete before their
    /// deadline.
    #[always(after_healing)]
    Goodput,
    /// The number of requests waiting at a node never exceeds its queue limit.
    #[always]
    BoundedQueues,
    /// A service has at most one store read in flight for each key.
    #[always]
    RequestCoalescing,
    /// A service never has more store reads in flight than its bulkhead allows.
    #[always]
    Bulkhead,
    /// A caller never sends more retries and hedged requests than its retry budget allows.
    #[always]
    RetryBudget,
    /// Neither the front end nor a service starts work on a request whose deadline has passed, or that has been queued
    /// for longer than a device's deadline.
    #[always]
    NoExpiredWork,
    /// Once a circuit breaker opens, it blocks calls and does not close until breaker_open_time has passed.
    #[always]
    BreakerStaysOpen,
    /// Most calls fail for a while, and later most succeed again.
    #[sometimes]
    GoodputCollapsesAndRecovers,
    /// A node sheds a request because its queue is full or the request could not meet its deadline.
    #[sometimes(when = Fact::Shed { .. })]
    RequestShed,
    /// A node drops a queued request because it can no longer meet its deadline.
    #[sometimes(when = Fact::Expired)]
    QueuedRequestExpires,
    /// A call succeeds on a retry.
    #[sometimes(when = Fact::AttemptSucceeded { hedged: false, .. })]
    RetrySucceeds,
    /// A hedged request gets its response before the original request does.
    #[sometimes(when = Fact::AttemptSucceeded { hedged: true, .. })]
    HedgedRequestWins,
    /// A caller skips a retry because its retry budget is exhausted.
    #[sometimes(when = Fact::BudgetExhausted)]
    RetryBudgetRunsOut,
    /// A circuit breaker opens after repeated failures.
    #[sometimes(when = Fact::Breaker { open: true, .. })]
    CircuitBreakerOpens,
    /// A circuit breaker closes again after a call succeeds.
    #[sometimes(when = Fact::Breaker { open: false, .. })]
    CircuitBreakerCloses,
    /// Several cache misses for the same key share one read from the store.
    #[sometimes(when = Fact::Coalesced { .. })]
    CacheMissesCoalesced,
    /// A service loses its cache because of a restart or a flush.
    #[sometimes]
    CacheLosesContents,
    /// Devices reconnect after the front end restarts.
    #[sometimes(when = Fact::Reconnects)]
    DevicesReconnect,
}
