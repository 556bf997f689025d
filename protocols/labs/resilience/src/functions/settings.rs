//! The lab's settings and potholes, and the values derived from them.

use super::Invariant::*;
use sim::lab::relation::Relation;
use sim::{ActorId, ParameterValue, Span};

/// The user-adjustable settings of the serverless functions lab.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The maximum number of function instances. Each instance serves one invocation at a time.
    #[count(10, 1..=24, "instances")]
    pub instances: u16,
    /// The number of clients. The last client is the back office, which queries the database directly.
    #[count(4, 2..=8, "clients")]
    pub clients: u16,
    /// The mean time between one client's requests, whether or not earlier requests have completed.
    #[span(250ms, 10ms..=600s)]
    pub request_interval: Span,
    /// The percentage of background orders that are malformed, so that no function can process them.
    #[count(4, 0..=100, "%")]
    pub malformed_share: u64,
    /// When instances start: “requests” starts one whenever a request finds none free, and “autoscaler” starts them
    /// according to the measured load.
    // [`Settings::uses_autoscaler`] gives the mode that is actually in effect.
    #[choice]
    pub scaling: ScalingMode,
    /// How often the autoscaler measures the load.
    #[span(250ms, 10ms..=60s)]
    pub sample_interval: Span,
    /// The instance utilisation that the autoscaler aims for.
    #[count(70, 10..=90, "%")]
    pub target_utilisation: u64,
    /// How long a cold start takes, on average.
    #[span(400ms, 0s..=10s)]
    pub cold_start_time: Span,
    /// How long an idle instance is kept before it is stopped.
    #[span(5s, 10ms..=600s)]
    pub idle_timeout: Span,
    /// The CPU time that a function needs for each request or order.
    #[span(60ms, 0s..=1s)]
    pub compute_time: Span,
    /// How long a function may run before the platform stops it.
    #[span(3s, 10ms..=60s)]
    pub function_timeout: Span,
    /// The maximum number of orders in one invocation.
    #[count(10, 1..=100, "orders")]
    pub batch_size: u32,
    /// How long the platform collects orders before it invokes a function with the batch.
    #[span(200ms, 0s..=10s)]
    pub batch_window: Span,
    /// How many failed attempts move an order to the dead-letter queue.
    #[count(3, 1..=10, "attempts")]
    pub max_attempts: u32,
    /// The backoff before a failed order is retried. It doubles with each further retry.
    #[span(1s, 10ms..=60s)]
    pub backoff: Span,
    /// Whether an invocation that times out counts as a failed attempt. If it does, a database outage sends valid
    /// orders to the dead-letter queue. With SQS, timeouts always count.
    #[switch(off)]
    #[once(&[(2, ParameterValue::Switch(true))])]
    pub count_timeouts: bool,
    /// How the queue retries. “backoff” retries only the orders that failed, and by default does not count a timeout as
    /// an attempt. “sqs” is AWS's default for Lambda: one failure returns the whole batch after the visibility timeout,
    /// and every delivery counts towards dead-lettering. “sqs-partial” counts in the same way, but returns only the
    /// orders that failed (ReportBatchItemFailures).
    #[choice]
    pub queue: QueueRetryPolicy,
    /// How long SQS hides an order after delivering it. AWS's default is 30 s.
    #[span(4s, 10ms..=600s)]
    pub visibility_timeout: Span,
    /// The maximum number of connections that the database allows.
    #[count(60, 20..=400, "connections")]
    pub max_connections: u32,
    /// The number of database connections in the pool that all function instances share.
    #[count(4, 1..=10, "connections")]
    pub pool_size: u32,
    /// How long each query occupies its connection.
    #[span(20ms, 0s..=1s)]
    pub query_time: Span,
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
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// How the platform decides to start instances.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum ScalingMode {
    /// On demand: start an instance whenever a request finds none free.
    Requests,
    /// An autoscaler sets the number of instances from the measured load, and requests queue for them.
    Autoscaler,
}

/// How the platform's queue retries a failed order: after a backoff, or after a visibility timeout as Amazon SQS does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum QueueRetryPolicy {
    /// Each failed order is retried with exponential backoff. A delivery that no function answered does not count towards the
    /// order's attempt limit, at which it is dead-lettered.
    Backoff,
    /// If one order fails, its whole batch is delivered again after the visibility timeout. Every unsuccessful delivery, even one
    /// that no function ran, counts towards an order's attempt limit, at which it is dead-lettered.
    Sqs,
    /// As [`QueueRetryPolicy::Sqs`], but the function reports which orders failed.
    SqsPartial,
}

/// Switches for the deliberate bugs ("potholes") that a user can turn on in the serverless functions lab.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// Each instance opens its own pool of ten database connections and keeps them while it is frozen.
    #[breaks("Connection pool per instance", NoConnectionExhaustion, NoValidDeadLetters, "progress")]
    pub pool_per_instance: bool,
    /// The function catches errors while processing an order and reports success, so the order is never retried.
    #[breaks("Swallow errors", "no-lost-write", "linearizable")]
    pub swallowed_error: bool,
    /// One malformed order fails the whole invocation, so the valid orders in its batch fail too.
    #[breaks("Fail the whole batch", NoValidDeadLetters)]
    pub whole_batch: bool,
    /// An order that is throttled because no instance is free uses up one of its attempts.
    #[breaks("Count throttling as a failure", AttemptBeforeDeadLetter, NoValidDeadLetters)]
    pub count_throttles: bool,
    /// Enables an autoscaler that measures only CPU time, so instances that are waiting for the database look idle.
    #[breaks("Scale on CPU alone", ScalingTracksLoad)]
    pub scale_on_cpu: bool,
    /// Enables an autoscaler that multiplies the utilisation of ready instances by the number of all instances,
    /// including those still starting, so it overshoots.
    #[breaks("Count instances that are starting", ScalingTracksLoad)]
    pub count_starting: bool,
}

/// The platform node, which receives requests and starts instances.
pub const PLATFORM_NODE: ActorId = ActorId::node(1);
pub const DATABASE_NODE: ActorId = ActorId::node(2);
/// The node number of the first function instance. The nodes before it are the platform and the database.
const FIRST_INSTANCE_NODE_NUMBER: u16 = 3;
/// The number of database connections that each instance opens for itself when the `pool_per_instance` bug is injected. Ten is a
/// common default in connection pool libraries.
pub const INSTANCE_POOL_SIZE: u32 = 10;
/// The factor by which a client's request rate rises in the load surges that random fault injection causes.
const CHAOS_SURGE_FACTOR: u64 = 10;

/// Returns the ID of one of the nodes that can each run a function instance. `slot_index` numbers those nodes from 0.
pub fn instance_node(slot_index: u16) -> ActorId {
    ActorId::node(FIRST_INSTANCE_NODE_NUMBER + slot_index)
}

impl Settings {
    /// The IDs of all nodes that can run a function instance, whether or not one is running there.
    pub fn instance_nodes(&self) -> impl Iterator<Item = ActorId> + use<> {
        (0..self.instances).map(instance_node)
    }

    /// The ID of the one client that bypasses the platform and queries the database directly. The UI calls it the "back office".
    pub fn direct_database_client(&self) -> ActorId {
        ActorId::client(self.clients)
    }

    /// Returns true if an autoscaler starts the instances. That is the case if the settings select one, or if an injected
    /// autoscaler bug (`scale_on_cpu` or `count_starting`) is on.
    pub fn uses_autoscaler(&self) -> bool {
        self.scaling == ScalingMode::Autoscaler || self.potholes.scale_on_cpu || self.potholes.count_starting
    }

    /// Whether the platform's queue behaves like Amazon SQS. If so, every delivery counts towards the attempt limit at which an
    /// order is dead-lettered, and a failed order is redelivered after the visibility timeout.
    pub fn uses_sqs(&self) -> bool {
        self.queue != QueueRetryPolicy::Backoff
    }

    /// Whether an invocation that times out counts as a failed attempt for its orders.
    pub fn timeout_counts_as_failure(&self) -> bool {
        self.count_timeouts || self.uses_sqs()
    }

    /// The CPU time that the database spends on receiving a query, and again on completing it. It is a tenth of the time for
    /// which a query occupies its connection.
    pub fn query_cpu_time(&self) -> Span {
        Span(self.query_time.0 / 10)
    }

    /// How long the platform waits for an invocation's result. It covers a cold start, the function timeout, network and disk
    /// delays, and any computation that is under way when the timeout expires.
    pub fn invocation_result_timeout(&self) -> Span {
        let rest = self.compute_time.max(Span::millis(100));
        self.cold_start_time * 2 + self.function_timeout + self.latency_max * 4 + self.sync_max * 4 + rest
    }

    /// An upper estimate of the time to process one order, including the wait for a pooled connection.
    fn max_order_processing_time(&self) -> Span {
        let pool_wait = self.query_time * u64::from(u32::from(self.instances).div_ceil(self.pool_size));
        self.compute_time + pool_wait + self.latency_max * 2 + self.sync_max
    }

    /// Whether the system can keep up during a load surge. The function timeout must be at least twice the time that a full batch
    /// needs. The shared database connections must also be at most 80 % busy when every client sends at `CHAOS_SURGE_FACTOR`
    /// times its normal rate.
    pub fn has_capacity_for_peak_load(&self) -> bool {
        self.load_relations().iter().all(Relation::holds)
    }

    pub(super) fn load_relations(&self) -> [Relation; 2] {
        let asked = CHAOS_SURGE_FACTOR * u64::from(self.clients) * self.query_time.0;
        [
            Relation::at_least(
                "function_timeout",
                self.function_timeout,
                "twice the time for a full batch",
                self.max_order_processing_time() * (2 * u64::from(self.batch_size)),
            ),
            Relation::at_least(
                "4 × request_interval × pool_size",
                self.request_interval * (4 * u64::from(self.pool_size)),
                "five times the query time of a surge",
                Span(asked * 5),
            ),
        ]
    }

    /// Returns true if the lab can guarantee progress with these client timings: the retry timeout covers a round trip,
    /// the deadline allows three attempts, and requests are at most a second apart on average.
    pub fn client_timing_permits_liveness(&self) -> bool {
        self.request_interval <= Span::secs(1) && self.timing_relations().iter().all(Relation::holds)
    }

    pub(super) fn timing_relations(&self) -> [Relation; 2] {
        let answer = self.latency_max * 2 + self.sync_max + self.query_time * 2;
        [
            Relation::at_least("timeout", self.timeout, "the longest response time", answer),
            Relation::at_least("client_deadline", self.client_deadline, "3 × timeout", self.timeout * 3),
        ]
    }

    /// The time within which every client must get a response after all faults heal. It includes the time that the platform needs
    /// to give up on invocations sent during the fault.
    pub fn max_client_recovery_time(&self) -> Span {
        self.invocation_result_timeout() + self.timeout * 3 + self.request_interval * 4
    }
}
