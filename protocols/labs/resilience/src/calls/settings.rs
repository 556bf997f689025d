//! The lab's settings and potholes, and the values derived from them.

use super::Invariant::*;
use sim::lab::relation::Relation;
use sim::prelude::*;

/// The overload lab's settings, such as the cluster size, load, timeouts and retry policy.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of service nodes, each with its own cache.
    #[count(2, 1..=6, "nodes")]
    pub services: u16,
    /// The number of clients, each of which represents many devices.
    #[count(3, 0..=8, "clients")]
    pub clients: u16,
    /// The number of devices behind each client.
    #[count(24, 1..=100, "devices")]
    pub devices: u16,
    /// The mean time between one device's calls.
    #[span(3s, 50ms..=600s)]
    pub request_interval: Span,
    /// The number of different items that devices can request.
    #[count(8, 1..=64, "keys")]
    pub keys: u16,
    /// How long a device waits for a call, including all retries. A later response is useless.
    #[span(1200ms, 20ms..=60s)]
    pub deadline: Span,
    /// How long a device waits for a single attempt.
    #[span(500ms, 5ms..=60s)]
    pub timeout: Span,
    /// How long the front end waits for a single attempt. The timer restarts when it sends a hedged request.
    #[span(400ms, 5ms..=60s)]
    pub front_timeout: Span,
    /// How long a service waits for a single attempt to read from the store.
    #[span(1s, 5ms..=60s)]
    pub store_timeout: Span,
    /// The maximum number of attempts per call, at each layer that retries.
    #[count(3, 1..=10, "attempts")]
    #[live]
    pub max_attempts: u32,
    /// Which layers retry: “everywhere” retries at every layer, so attempts multiply, and “devices” retries only at the
    /// devices.
    #[choice]
    pub retrying: RetryingLayers,
    /// The retries and hedged requests that a caller may send, as a percentage of its calls. It starts with five, and can
    /// save up that many or what 20 calls earn, whichever is more.
    #[count(10, 0..=1000, "%")]
    pub retry_budget: u64,
    /// The backoff before the first retry. It doubles with each further retry, and the caller waits for a random part of it.
    #[span(50ms, 1ms..=10s)]
    pub backoff: Span,
    /// The maximum backoff before a retry.
    #[span(1s, 1ms..=60s)]
    pub backoff_max: Span,
    /// How long the front end waits before it sends a hedged request to a second service and takes the first response.
    /// Zero disables hedging.
    #[span(250ms, 0s..=10s)]
    #[live]
    pub hedge_delay: Span,
    /// How callers stop calling a failing node: “breaker” uses a circuit breaker, “throttle” uses adaptive client-side
    /// throttling, and “off” uses neither.
    // [`Settings::effective_overload_guard`] gives the protection that is actually in effect.
    #[choice]
    pub guard: OverloadGuardKind,
    /// How long a circuit breaker stays open before it lets a trial call through.
    #[span(500ms, 10ms..=60s)]
    pub breaker_open_time: Span,
    /// How many requests may wait at a service before it sheds load. The front end allows four times as many.
    #[count(256, 1..=10000, "requests")]
    pub queue_limit: u32,
    /// Which queued request is served next: “fifo” serves the oldest, and “lifo” serves the newest, which has the most
    /// time left.
    #[choice]
    #[live]
    pub order: QueueDiscipline,
    /// The maximum number of store reads that a service may have in flight.
    #[count(2, 1..=100, "reads")]
    #[live]
    pub bulkhead: u32,
    /// How long a value stays in the cache, on average.
    #[span(12s, 10ms..=600s)]
    pub cache_ttl: Span,
    /// The processing time per request at the front end.
    #[span(2ms, 0s..=1s)]
    pub front_time: Span,
    /// The processing time per request at a service.
    #[span(50ms, 0s..=1s)]
    pub service_time: Span,
    /// The processing time that a service spends on shedding a request.
    #[span(10ms, 0s..=1s)]
    pub shed_time: Span,
    /// The processing time per read at the store.
    #[span(100ms, 0s..=1s)]
    pub store_time: Span,
    #[common(5ms)]
    pub latency_min: Span,
    #[common(15ms)]
    pub latency_max: Span,
    /// Devices make calls automatically.
    #[switch(on)]
    pub load: bool,
    #[potholes]
    pub potholes: Potholes,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum RetryingLayers {
    Everywhere,
    Devices,
}

/// How a caller stops sending requests to a failing node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum OverloadGuardKind {
    /// A circuit breaker, which blocks calls for a while after many failures.
    Breaker,
    /// Adaptive client-side throttling, which drops more calls as more of them fail.
    Throttle,
    Off,
}

/// The queue discipline: which waiting request is served next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum QueueDiscipline {
    /// First come, first served.
    Fifo,
    /// Last in, first out. The newest request has the most time left.
    Lifo,
}

/// The bugs that can be injected into the overload lab. Each field is true if its bug is switched on.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// Every layer retries until it succeeds or runs out of attempts or time, and no circuit breaker opens. This looks
    /// harmless until there is a trigger, such as both services slowing down for two seconds.
    #[breaks("Retry without a budget", Goodput, "progress", RetryBudget)]
    pub retry_without_budget: bool,
    /// Backoffs, reconnections, request intervals and cache expiry are not randomised, so callers act in lockstep.
    #[breaks("No jitter", Goodput, "progress")]
    pub no_jitter: bool,
    /// Callers do not pass their remaining time downstream, so nodes keep working on calls that have already failed.
    #[breaks("No deadline propagation", Goodput, "progress", NoExpiredWork)]
    pub no_deadline_propagation: bool,
    /// Nodes ignore deadlines and serve queued requests whose callers have already given up.
    #[breaks("Serve expired requests", Goodput, "progress", NoExpiredWork)]
    pub serve_expired: bool,
    /// Every cache miss reads from the store at once, with no request coalescing and no bulkhead.
    #[breaks("Cache stampede", Goodput, "progress", RequestCoalescing, Bulkhead)]
    pub cache_stampede: bool,
    /// An open circuit breaker closes on any successful response, even a late response to a request sent before it
    /// opened.
    #[breaks("Late response closes the breaker", BreakerStaysOpen)]
    pub late_response_closes: bool,
}

/// The node ID of the front end, which is the only node that clients call.
pub const FRONT_END_NODE: ActorId = ActorId::node(1);
/// The deadline that a node assumes for a request that carries none.
pub const DEFAULT_DEADLINE: Span = Span::secs(10);
/// The number of retries that a budget starts with, which is also its minimum capacity.
pub const INITIAL_RETRIES_IN_BUDGET: u64 = 5;
/// How many times in a row circuit breakers may stay open. [`Settings::goodput_recovery_time`] explains why.
const BREAKER_PERIODS_PER_RECOVERY: u64 = 3;

impl Settings {
    /// The IDs of the service nodes, in ascending order.
    pub fn service_ids(&self) -> impl DoubleEndedIterator<Item = ActorId> + use<> {
        (2..2 + self.services).map(ActorId::node)
    }

    /// Returns the ID of the backing store, the node that services read from on a cache miss. It is the last node.
    pub fn store_node(&self) -> ActorId {
        ActorId::node(2 + self.services)
    }

    /// Returns the consecutive nodes that `caller` sends requests to, as (first node number, node count). For example, `(2, 3)`
    /// means n2 to n4.
    pub fn first_callee_number_with_count(&self, caller: ActorId) -> (u16, u16) {
        match caller {
            caller if caller.is_client() => (1, 1),
            FRONT_END_NODE => (2, self.services),
            _ => (2 + self.services, 1),
        }
    }

    /// The nodes that `caller` sends its requests to.
    pub(super) fn callees(&self, caller: ActorId) -> impl Iterator<Item = ActorId> + use<> {
        let (first, count) = self.first_callee_number_with_count(caller);
        (first..first + count).map(ActorId::node)
    }

    /// Returns the maximum number of attempts, including the first, that `caller` makes per call. If the settings let only
    /// clients retry, it is 1 for every node.
    pub fn max_attempts_for(&self, caller: ActorId) -> u32 {
        if self.retrying == RetryingLayers::Devices && caller.is_node() { 1 } else { self.max_attempts }
    }

    /// Returns how long `caller` waits for the response to one attempt. Clients, the front end and services each have their own
    /// setting.
    pub fn attempt_timeout(&self, caller: ActorId) -> Span {
        match caller {
            caller if caller.is_client() => self.timeout,
            FRONT_END_NODE => self.front_timeout,
            _ => self.store_timeout,
        }
    }

    /// Returns the overload protection that callers actually use: the `guard` setting, or none if the `retry_without_budget` bug
    /// is injected. The lab's guarantees still follow the `guard` setting, so that the bug shows up as a violation.
    pub fn effective_overload_guard(&self) -> OverloadGuardKind {
        if self.potholes.retry_without_budget { OverloadGuardKind::Off } else { self.guard }
    }

    /// Adds jitter to `wait`, so that callers do not act in lockstep: uniform between 0.5 and 1.5 times `wait`.
    pub fn apply_jitter(&self, wait: Span, rng: &mut KeyedRng) -> Span {
        if self.potholes.no_jitter { wait } else { Span(wait.0 / 2 + rng.random_range(0..=wait.0)) }
    }

    /// The backoff after `max_attempts` attempts, with full jitter: uniform between zero and the capped exponential backoff.
    pub fn jittered_backoff(&self, attempts: u32, rng: &mut KeyedRng) -> Span {
        let doubled = self.backoff * (1 << attempts.saturating_sub(1).min(20));
        let ceiling = doubled.min(self.backoff_max);
        if self.potholes.no_jitter { ceiling } else { Span(rng.random_range(0..=ceiling.0)) }
    }

    /// Returns how long one of a client's simulated end-user devices waits before it reconnects. The delay is uniformly random
    /// between zero and the mean time between a device's calls. The `no_jitter` bug makes it a fixed backoff instead.
    pub fn reconnect_delay(&self, rng: &mut KeyedRng) -> Span {
        if self.potholes.no_jitter {
            self.backoff
        } else {
            Span(rng.random_range(0..=self.request_interval.0))
        }
    }

    /// The total offered load, in thousandths of a request per second.
    pub fn offered_requests_per_kilosecond(&self) -> u64 {
        let devices = u64::from(self.clients) * u64::from(self.devices);
        devices * 1_000_000_000_000 / self.request_interval.0.max(1)
    }

    /// Whether the system has enough capacity for its load when there are no faults. The lab guarantees goodput (calls that
    /// succeed in time) only in that case.
    ///
    /// Utilisation must be at most two thirds for the services and a third for the front end. The reads caused by expiring cache
    /// entries may keep the store at most half busy. A read that fills a cache must fit in its timeout, and a call's deadline
    /// must cover a short queue and a store read.
    ///
    /// Circuit breakers are also required. Without them, a few runs recover too slowly. An adaptive throttle is no substitute,
    /// because it too recovers slowly at such low request rates.
    pub fn can_handle_normal_load(&self) -> bool {
        self.load
            && self.guard == OverloadGuardKind::Breaker
            && self.offered_requests_per_kilosecond() > 0
            && self.deadline.max(self.store_timeout) <= Span::secs(2)
            && self.keys <= 16
            && self.retry_budget <= 20
            && self.queue_limit >= 32
            && self.load_relations().iter().all(Relation::holds)
    }

    pub(super) fn load_relations(&self) -> [Relation; 9] {
        let busy = |work: Span, asked: u64| (work.0 / 1_000).saturating_mul(asked) / 1_000_000; // thousandths
        let services = u64::from(self.services);
        let expiry_rate = u64::from(self.keys) * services * 1_000_000_000_000 / self.cache_ttl.0.max(1);
        let network_time = self.latency_max * 6;
        let response_time = self.front_time + self.service_time * 6 + self.store_time * 2 + network_time;
        let fill_time = network_time + self.store_time * (u64::from(self.bulkhead) + 2) * services;
        [
            Relation::at_least(
                "a service's safe load, in thousandths,",
                660,
                "its normal load",
                busy(self.service_time, self.offered_requests_per_kilosecond() / services),
            ),
            Relation::at_least(
                "the front end's safe load, in thousandths,",
                330,
                "its normal load",
                busy(self.front_time, self.offered_requests_per_kilosecond()),
            ),
            Relation::at_least(
                "the store's safe load, in thousandths,",
                500,
                "its normal load",
                busy(self.store_time, expiry_rate),
            ),
            Relation::at_least("deadline", self.deadline, "the longest response time", response_time),
            Relation::at_least(
                "front_timeout",
                self.front_timeout,
                "a service's response time",
                network_time + self.service_time * 4,
            ),
            Relation::at_least("timeout", self.timeout, "front_timeout", self.front_timeout),
            Relation::at_least("store_timeout", self.store_timeout, "the time to fill the caches", fill_time),
            Relation::at_least("service_time", self.service_time, "4 × shed_time", self.shed_time * 4),
            Relation::at_least("timeout", self.timeout, "backoff", self.backoff),
        ]
    }

    /// The time within which goodput (the rate of calls that succeed in time) must recover after all faults heal.
    ///
    /// It allows for circuit breakers to stay open three times in a row. The nodes' breakers may need two periods, if a trial
    /// call failed just before the faults healed. The clients' breakers may need a third, because the front end rejected their
    /// calls until then. The time to refill the caches and to retry a timed-out attempt is added.
    pub fn goodput_recovery_time(&self) -> Span {
        let fill = self.store_time * u64::from(self.keys) * u64::from(self.services);
        self.breaker_open_time * BREAKER_PERIODS_PER_RECOVERY + fill + self.front_timeout
    }

    /// The time within which every client must get a response after all faults heal.
    ///
    /// This is [`Settings::goodput_recovery_time`] plus the wait for the client's next call. That call is needed because the
    /// client's circuit breaker may have sent its trial call just before the services recovered.
    ///
    /// A client's calls come from many simulated end-user devices, and the wait is the smaller of two bounds. One is 1.5 times
    /// the mean interval between one device's calls, which is never exceeded. The other is eight times the mean gap between all
    /// the client's calls, which with many devices is exceeded with a probability of only 1 in 3,000.
    pub fn max_response_time_after_healing(&self) -> Span {
        let gap = Span(self.request_interval.0 * 8 / u64::from(self.devices.max(1)));
        self.goodput_recovery_time() + gap.min(Span(self.request_interval.0 / 2 * 3))
    }
}

/// Returns the time remaining from `now` until `deadline`, or zero if the deadline has passed.
pub fn time_until(now: Time, deadline: Time) -> Span {
    deadline.since(now)
}
