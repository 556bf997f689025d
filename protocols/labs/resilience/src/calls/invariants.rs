//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Shortly after all faults have healed and any surge has ended, at least 80 % of new calls complete before their
    /// deadline.
    #[always("goodput", after_healing)]
    GoodputRecovers,
    /// The number of requests waiting at a node never exceeds its queue limit.
    #[always("a queue has an end")]
    QueueBounded,
    /// A service has at most one store read in flight for each key.
    #[always("one read of a key")]
    SingleFlightPerKey,
    /// A service never has more store reads in flight than its bulkhead allows.
    #[always("the bulkhead holds")]
    BulkheadRespected,
    /// A caller never sends more retries and hedged requests than its retry budget allows.
    #[always("retries stay in their budget")]
    RetriesWithinBudget,
    /// Neither the front end nor a service starts work on a request whose deadline has passed, or that has been queued
    /// for longer than a device's deadline.
    #[always("nobody serves who has gone")]
    NoExpiredRequestServed,
    /// Once a circuit breaker opens, it blocks calls and does not close until breaker_open_time has passed.
    #[always("a breaker stays open")]
    BreakerHonoursCooldown,
    /// Most calls fail for a while, and later most succeed again.
    #[sometimes("goodput is lost and returns")]
    SometimesGoodputRecovery,
    /// A node sheds a request because its queue is full or the request could not meet its deadline.
    #[sometimes("a request is turned away", when = Fact::TurnedAway { .. })]
    SometimesLoadShedding,
    /// A node drops a queued request because it can no longer meet its deadline.
    #[sometimes("a request is passed over", when = Fact::ExpiredRequestDropped)]
    SometimesExpiredRequestDrop,
    /// A call succeeds on a retry.
    #[sometimes("a retry is answered", when = Fact::Helped { hedged: false, .. })]
    SometimesSuccessfulRetry,
    /// A hedged request gets its response before the original request does.
    #[sometimes("a hedge is answered first", when = Fact::Helped { hedged: true, .. })]
    SometimesHedgedRequestWins,
    /// A caller skips a retry because its retry budget is exhausted.
    #[sometimes("there is no budget for a retry", when = Fact::RetryBudgetExhausted)]
    SometimesRetryBudgetExhausted,
    /// A circuit breaker opens after repeated failures.
    #[sometimes("a breaker opens", when = Fact::Breaker { open: true, .. })]
    SometimesBreakerOpens,
    /// A circuit breaker closes again after a call succeeds.
    #[sometimes("a breaker closes", when = Fact::Breaker { open: false, .. })]
    SometimesBreakerCloses,
    /// Several cache misses for the same key share one read from the store.
    #[sometimes("several wait for one read", when = Fact::Shares { .. })]
    SometimesCacheMissCoalescing,
    /// A service loses its cache because of a restart or a flush.
    #[sometimes("a cache is lost")]
    SometimesCacheLoss,
    /// Devices reconnect after the front end restarts.
    #[sometimes("devices connect again", when = Fact::DevicesReconnecting)]
    SometimesDeviceReconnection,
}
