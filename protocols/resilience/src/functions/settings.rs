//! The parameters, the mistakes that can be put in, and what follows from them.

use super::invariants::Invariant;
use sim::{ActorId, ParameterValue, Span};

/// A lab run's parameters.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// How many instances there may be at once: copies of the function, each of which serves one request at a time.
    #[count(10, 1..=24, "instances")]
    pub instances: u16,
    /// Clients. The last one is the office: it needs no function, and asks the database itself.
    #[count(4, 2..=8, "clients")]
    pub clients: u16,
    /// Between two requests of a client, on average, whether it is answered or not.
    #[span(250ms, 10ms..=600s)]
    pub period: Span,
    /// Of the orders that clients make of their own accord, those that no function can read.
    #[count(4, 0..=100, "%")]
    pub bad: u64,
    /// When instances are started: for each request that finds none free, or as an autoscaler has measured.
    // What in fact does is [`Settings::is_scaled`].
    #[choice]
    pub scaling: Scaling,
    /// How often the autoscaler measures.
    #[span(250ms, 10ms..=60s)]
    pub sample: Span,
    /// How much of the instances' time the autoscaler wants to be in use.
    #[count(70, 10..=90, "%")]
    pub target: u64,
    /// What a cold start takes, on average.
    #[span(400ms, 0s..=10s)]
    pub cold: Span,
    /// After which an instance without work is taken away.
    #[span(5s, 10ms..=600s)]
    pub idle: Span,
    /// What a function computes for each request, and for each order.
    #[span(60ms, 0s..=1s)]
    pub compute: Span,
    /// After which a function is stopped. Then it has failed.
    #[span(3s, 10ms..=60s)]
    pub limit: Span,
    /// How many orders a function is given at once, at most.
    #[count(10, 1..=100, "orders")]
    pub batch: u32,
    /// How long orders gather before they are given to a function together.
    #[span(200ms, 0s..=10s)]
    pub gather: Span,
    /// After how many runs that failed an order is set aside.
    #[count(3, 1..=10, "runs")]
    pub runs: u32,
    /// Before an order that failed is run again; twice as long each time.
    #[span(1s, 10ms..=60s)]
    pub again: Span,
    /// Whether a run that exceeds its time limit counts as a failed run. If it does, an outage of the database sets good orders
    /// aside. With SQS it always counts.
    #[switch(off)]
    #[once(&[(2, ParameterValue::Switch(true))])]
    pub count_timeouts: bool,
    /// How the queue retries. “backoff” retries only the orders that failed. “sqs” is AWS's default for Lambda with SQS: one
    /// failure returns the whole batch after the visibility timeout, and every delivery counts. “sqs-partial” adds partial batch
    /// responses (ReportBatchItemFailures).
    #[choice]
    pub queue: Queue,
    /// How long SQS hides an order after delivering it: the visibility timeout (AWS: 30 s).
    #[span(4s, 10ms..=600s)]
    pub visibility: Span,
    /// How many connections the database allows.
    #[count(60, 20..=400, "connections")]
    pub slots: u32,
    /// How many of them all functions share.
    #[count(4, 1..=10, "connections")]
    pub pool: u32,
    /// For how long a query has its connection.
    #[span(20ms, 0s..=1s)]
    pub query: Span,
    #[common]
    pub latency_min: Span,
    #[common]
    pub latency_max: Span,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub load: bool,
    #[common]
    pub timeout: Span,
    #[common]
    pub give_up: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// Who starts instances.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Scaling {
    /// One for each request that finds none free.
    Requests,
    /// As many as were measured to be needed; requests wait.
    Autoscaler,
}

/// How the queue retries orders.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Queue {
    /// Each failed order is retried with exponential backoff. A delivery that no function answered does not count.
    Backoff,
    /// A failure returns the whole batch after the visibility timeout. Every delivery counts.
    Sqs,
    /// As [`Queue::Sqs`], but the function reports which orders failed.
    SqsPartial,
}

/// The mistakes that can be put in.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// Each instance has ten connections of its own, and keeps them while it is frozen.
    #[breaks("ten connections for each instance", Invariant::SlotLeft, Invariant::GoodOnes, "progress")]
    pub pool_per_instance: bool,
    /// A function catches what goes wrong with an order, and reports that nothing failed.
    #[breaks("errors are swallowed", "no-lost-write", "linearizable")]
    pub swallowed_error: bool,
    /// One order that cannot be read makes the function fail, and all that it was given with it.
    #[breaks("the batch fails as a whole", Invariant::GoodOnes)]
    pub whole_batch: bool,
    /// That no instance was free for an order counts as a run that failed.
    #[breaks("being turned away counts as a run", Invariant::OnlyAfterRun, Invariant::GoodOnes)]
    pub throttled_is_tried: bool,
    /// There is an autoscaler, and it goes by how much is computed: who waits for the database looks idle.
    #[breaks("scaled by computing alone", Invariant::FollowsLoad)]
    pub scale_on_cpu: bool,
    /// There is an autoscaler. What it measures of instances that are ready it multiplies with all, also with those that start.
    #[breaks("starting instances are multiplied", Invariant::FollowsLoad)]
    pub count_starting: bool,
}

/// Takes requests and orders, and starts instances.
pub const PLATFORM: ActorId = ActorId::node(1);
pub const DATABASE: ActorId = ActorId::node(2);
/// The node of the first instance.
const FIRST: u16 = 3;
/// Connections that an instance opens where it has its own: what libraries do unless they are told.
pub const OWN: u32 = 10;
/// So many times as often as usual clients ask in a surge that chaos makes.
const SURGE: u64 = 10;

/// The node of an instance, by its place among them.
pub fn instance(seat: u16) -> ActorId {
    ActorId::node(FIRST + seat)
}

impl Settings {
    /// The nodes of instances.
    pub fn seats(&self) -> impl Iterator<Item = ActorId> + use<> {
        (0..self.instances).map(instance)
    }

    /// The client that asks the database itself.
    pub fn office(&self) -> ActorId {
        ActorId::client(self.clients)
    }

    /// Whether an autoscaler starts instances: the mistakes that one can make with it bring it along.
    pub fn is_scaled(&self) -> bool {
        self.scaling == Scaling::Autoscaler || self.potholes.scale_on_cpu || self.potholes.count_starting
    }

    /// Whether the queue retries as SQS does.
    pub fn uses_sqs(&self) -> bool {
        self.queue != Queue::Backoff
    }

    /// Whether a run that exceeds its time limit counts towards setting its orders aside.
    pub fn timeouts_count(&self) -> bool {
        self.count_timeouts || self.uses_sqs()
    }

    /// What the database computes when a query comes, and when it goes: a tenth of the time that it takes.
    pub fn handling(&self) -> Span {
        Span(self.query.0 / 10)
    }

    /// How long the platform waits for a word of an instance that it has called: until a function would have been stopped. That
    /// comes after what it computes just then.
    pub fn silence(&self) -> Span {
        let rest = self.compute.max(Span::millis(100));
        self.cold * 2 + self.limit + self.latency_max * 4 + self.sync_max * 4 + rest
    }

    /// What an order takes, from its turn on.
    fn order(&self) -> Span {
        let line = self.query * u64::from(u32::from(self.instances).div_ceil(self.pool));
        self.compute + line + self.latency_max * 2 + self.sync_max
    }

    /// Whether a function has time enough for all that it is given, and the database for all that clients ask in a surge.
    pub fn suffices(&self) -> bool {
        let asked = SURGE * u64::from(self.clients) * self.query.0;
        self.limit >= self.order() * (2 * u64::from(self.batch))
            && asked * 5 <= self.period.0 * 4 * u64::from(self.pool)
    }

    /// Whether clients ask often enough, and wait for long enough, to be answered.
    pub fn is_patient(&self) -> bool {
        let answer = self.latency_max * 2 + self.sync_max + self.query * 2;
        self.timeout >= answer && self.give_up >= self.timeout * 3 && self.period <= Span::secs(1)
    }

    /// Within how long after all is mended each client is answered: the platform has missed what it had called before.
    pub fn recovery(&self) -> Span {
        self.silence() + self.timeout * 3 + self.period * 4
    }
}
