//! The parameters, the mistakes that can be put in, and what follows from them.

use super::invariants::Invariant;
use sim::rand::RngExt;
use sim::random::Draw;
use sim::{ActorId, Span, Time};

/// A lab run's parameters.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Nodes that serve, each with a cache of its own.
    #[count(2, 1..=6, "nodes")]
    pub services: u16,
    /// Clients, each with devices that ask.
    #[count(3, 0..=8, "clients")]
    pub clients: u16,
    /// Devices of each client.
    #[count(24, 1..=100, "devices")]
    pub devices: u16,
    /// How often a device asks, on average.
    #[span(3s, 50ms..=600s)]
    pub period: Span,
    /// What the shop has, and devices ask for.
    #[count(8, 1..=64, "things")]
    pub keys: u16,
    /// How long a device waits for its answer, all retries included. What comes later is of no use.
    #[span(1200ms, 20ms..=60s)]
    pub deadline: Span,
    /// How long a device waits for one attempt.
    #[span(500ms, 5ms..=60s)]
    pub timeout: Span,
    /// How long the front waits for one attempt; counted anew when it asks a second service as well.
    #[span(400ms, 5ms..=60s)]
    pub front_timeout: Span,
    /// How long a service waits for one attempt at the store.
    #[span(1s, 5ms..=60s)]
    pub store_timeout: Span,
    /// Of each call, wherever calls are tried again.
    #[count(3, 1..=10, "attempts")]
    #[live]
    pub attempts: u32,
    /// Who tries again: every layer (their attempts multiply), or devices alone.
    #[choice]
    pub retrying: Retrying,
    /// Retries and hedges in a hundred calls: what a caller may add to the load. A few more are there at the start.
    #[count(10, 0..=1000, "%")]
    pub budget: u64,
    /// Before the first retry; twice as long with each.
    #[span(50ms, 1ms..=10s)]
    pub backoff: Span,
    /// The longest wait before a retry.
    #[span(1s, 1ms..=60s)]
    pub backoff_max: Span,
    /// After which the front asks another service as well, and takes the first answer. Zero is never.
    #[span(250ms, 0s..=10s)]
    #[live]
    pub hedge: Span,
    /// What keeps a caller from asking who does not answer: a circuit breaker, or asking less the more is refused.
    // What in fact does is [`Settings::guards`].
    #[choice]
    pub guard: Guard,
    /// How long a breaker stays open before it tries again.
    #[span(500ms, 10ms..=60s)]
    pub open_for: Span,
    /// How many may wait at a service before others are turned away; at the front four times as many.
    #[count(256, 1..=10000, "requests")]
    pub queue: u32,
    /// Who is served first: the first to come, or the last.
    #[choice]
    #[live]
    pub order: Order,
    /// Reads of the store that a service has on their way at once: its bulkhead.
    #[count(2, 1..=100, "reads")]
    #[live]
    pub fetches: u32,
    /// How long a cached value lives, on average.
    #[span(12s, 10ms..=600s)]
    pub cached: Span,
    /// What a request takes at the front.
    #[span(2ms, 0s..=1s)]
    pub front_work: Span,
    /// What a request takes at a service.
    #[span(50ms, 0s..=1s)]
    pub work: Span,
    /// What turning a request away takes at a service.
    #[span(10ms, 0s..=1s)]
    pub refusal: Span,
    /// What a read takes at the store.
    #[span(100ms, 0s..=1s)]
    pub store_work: Span,
    #[common(5ms)]
    pub latency_min: Span,
    #[common(15ms)]
    pub latency_max: Span,
    /// Devices ask of their own accord.
    #[switch(on)]
    pub load: bool,
    #[potholes]
    pub potholes: Potholes,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Retrying {
    Everywhere,
    Devices,
}

/// What keeps a caller from asking those who do not answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Guard {
    /// A circuit breaker: after many failures nobody is asked for a while.
    Breaker,
    /// Client-side throttling: the more is refused, the fewer are asked.
    Throttle,
    Off,
}

/// Which of those that wait is served next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Order {
    /// First come, first served.
    Fifo,
    /// The last to come is served first: it has the most time left.
    Lifo,
}

/// The mistakes that can be put in.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// Nobody counts: each layer tries again until it is answered, or its attempts or its time are used up, and no breaker
    /// opens. That does no harm until something does: let both services be slow for two seconds.
    #[breaks("retries without a budget", Invariant::Goodput, "progress", Invariant::Budget)]
    pub retry_without_budget: bool,
    /// Whoever waits (to retry, to connect again, to ask again, to forget) waits exactly as long as everybody else.
    #[breaks("no jitter", Invariant::Goodput, "progress")]
    pub no_jitter: bool,
    /// Who calls does not say how much time is left: whoever is called takes its own time.
    #[breaks("the deadline is not passed on", Invariant::Goodput, "progress", Invariant::Gone)]
    pub deadline_not_passed: bool,
    /// Who is called does not look at how much time is left: it serves also those who have gone.
    #[breaks("stale work is still served", Invariant::Goodput, "progress", Invariant::Gone)]
    pub stale_work_served: bool,
    /// Every request that finds nothing in the cache reads the store for itself, all at once.
    #[breaks(
        "a cold cache lets everybody through",
        Invariant::Goodput,
        "progress",
        Invariant::Single,
        Invariant::Bulkhead
    )]
    pub cold_cache_open: bool,
    /// An open breaker closes on any good answer, also on a late one to what was asked before it opened.
    #[breaks("a late answer closes the breaker", Invariant::Open)]
    pub stragglers_close: bool,
}

/// The front: the one node that devices know.
pub const FRONT: ActorId = ActorId::node(1);
/// How much time a request has of which nobody says how much it has.
pub const UNTOLD: Span = Span::secs(10);
/// How many retries may be saved up.
pub const BURST: u64 = 5;

impl Settings {
    /// Services, in order.
    pub fn services(&self) -> impl DoubleEndedIterator<Item = ActorId> + use<> {
        (2..2 + self.services).map(ActorId::node)
    }

    /// The node that keeps everything for good.
    pub fn store(&self) -> ActorId {
        ActorId::node(2 + self.services)
    }

    /// What may be asked of the nodes that `who` calls: the first one's number, and how many there are.
    pub fn targets(&self, who: ActorId) -> (u16, u16) {
        match who {
            who if who.is_client() => (1, 1),
            FRONT => (2, self.services),
            _ => (2 + self.services, 1),
        }
    }

    /// How many attempts `who` makes of a call.
    pub fn attempts(&self, who: ActorId) -> u32 {
        if self.retrying == Retrying::Devices && who.is_node() { 1 } else { self.attempts }
    }

    /// How long `who` waits for one attempt.
    pub fn attempt(&self, who: ActorId) -> Span {
        match who {
            who if who.is_client() => self.timeout,
            FRONT => self.front_timeout,
            _ => self.store_timeout,
        }
    }

    /// What keeps callers from asking those who do not answer: who does not count retries does not count failures either.
    /// A mistake, and no choice: what was promised of the guard that was chosen is still owed.
    pub fn guards(&self) -> Guard {
        if self.potholes.retry_without_budget { Guard::Off } else { self.guard }
    }

    /// A wait that many have in common, spread so that they do not all end at once: evenly from half of it to one and a
    /// half.
    pub fn around(&self, wait: Span, draw: &mut Draw) -> Span {
        if self.potholes.no_jitter { wait } else { Span(wait.0 / 2 + draw.random_range(0..=wait.0)) }
    }

    /// What is waited before the retry that follows so many attempts: “full jitter”, evenly from nothing to the whole.
    pub fn back_off(&self, attempts: u32, draw: &mut Draw) -> Span {
        let doubled = self.backoff * (1 << attempts.saturating_sub(1).min(20));
        let most = doubled.min(self.backoff_max);
        if self.potholes.no_jitter { most } else { Span(draw.random_range(0..=most.0)) }
    }

    /// When who has lost its connection connects again: spread over the time in which it would have asked anyway.
    pub fn reconnect(&self, draw: &mut Draw) -> Span {
        if self.potholes.no_jitter { self.backoff } else { Span(draw.random_range(0..=self.period.0)) }
    }

    /// Requests a second, in thousandths.
    pub fn asked(&self) -> u64 {
        let devices = u64::from(self.clients) * u64::from(self.devices);
        devices * 1_000_000_000_000 / self.period.0.max(1)
    }

    /// Whether there is enough of everything for what is asked when all is well: only then is goodput promised. Services
    /// are busy for at most two thirds of the time, the front for a third, the store for half with what caches forget; a
    /// cache can be filled within the wait for it; and a deadline is no shorter than some turns and one read. Breakers must
    /// be there: without them a few runs take longer, and a throttle that has closed opens too slowly where so little is
    /// asked.
    pub fn suffices(&self) -> bool {
        let busy = |work: Span, asked: u64| work.0 / 1_000 * asked / 1_000_000; // thousandths
        let services = u64::from(self.services);
        let forgets = u64::from(self.keys) * services * 1_000_000_000_000 / self.cached.0.max(1);
        let ways = self.latency_max * 6;
        let answered = self.front_work + self.work * 6 + self.store_work * 2 + ways;
        self.load
            && self.guard == Guard::Breaker
            && self.asked() > 0
            && busy(self.work, self.asked() / services) <= 660
            && busy(self.front_work, self.asked()) <= 330
            && busy(self.store_work, forgets) <= 500
            && self.deadline >= answered
            && self.deadline <= Span::secs(2)
            && self.timeout >= self.front_timeout
            && self.front_timeout >= ways + self.work * 4
            && self.store_timeout >= ways + self.store_work * (u64::from(self.fetches) + 2) * services
            && self.store_timeout <= Span::secs(2)
            && self.keys <= 16
            && self.budget <= 20
            && self.queue >= 32
            && self.refusal <= Span(self.work.0 / 4)
            && self.backoff <= self.timeout
    }

    /// Within how long after all is mended goodput is back: breakers have tried again, and once more where that was just
    /// before; then those of devices, which the front had turned away until its own were closed; caches are full, and whoever
    /// was asked in vain meanwhile is asked again.
    pub fn recovery(&self) -> Span {
        let fill = self.store_work * u64::from(self.keys) * u64::from(self.services);
        self.open_for * 3 + fill + self.front_timeout
    }

    /// Within how long each client is answered again. Its own breaker stands before the front, and may have tried just
    /// before the services were back: it tries once more when it may and when a device asks. No device pauses for longer
    /// than one and a half periods; where a client has many, one of them asks within eight mean gaps but for a chance of
    /// one in three thousand.
    pub fn recovery_of_each(&self) -> Span {
        let gap = Span(self.period.0 * 8 / u64::from(self.devices.max(1)));
        self.recovery() + gap.min(Span(self.period.0 / 2 * 3))
    }
}

/// The time `left` before `due`.
pub fn left(now: Time, due: Time) -> Span {
    due.since(now)
}
