//! The lab's settings and potholes, and the values derived from them.

use super::Invariant::*;
use sim::lab::relation::Relation;
use sim::{ActorId, ParameterValue, Span};

/// The workflow service's node.
pub const WORKFLOW_SERVICE_NODE: ActorId = ActorId::node(1);

/// The user-adjustable settings of the durable execution lab.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of stateless workers that run workflows and their activities.
    #[count(2, 1..=6, "nodes")]
    pub workers: u16,
    /// The number of clients, each with one order in progress at a time.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// How many emails each workflow sends: first to the customer, then to the store, then to other recipients.
    #[count(2, 1..=8, "emails")]
    pub emails: u8,
    /// The maximum number of activities that a worker runs at once.
    #[count(16, 1..=64, "activities")]
    pub worker_slots: u32,
    /// How long the model takes to make a decision or write an email.
    #[span(100ms, 0s..=60s)]
    #[live]
    pub model_latency: Span,
    /// The percentage of orders that the model decides to postpone.
    #[count(25, 0..=100, "%")]
    #[live]
    pub postponed_share: u64,
    /// How long a postponed order's workflow sleeps.
    #[span(300ms, 0s..=600s)]
    pub postpone_time: Span,
    /// How long a delivered task stays hidden from other workers, unless its worker extends that time with a heartbeat.
    #[span(400ms, 1ms..=600s)]
    pub visibility_timeout: Span,
    /// The backoff before a task is redelivered. It doubles each time the task times out. Temporal's default is 1 s.
    #[span(50ms, 0s..=60s)]
    pub backoff: Span,
    /// The maximum backoff before a task is redelivered. Temporal's default is 100 s.
    #[span(400ms, 0s..=600s)]
    #[once(&[(3, ParameterValue::Span(Span::secs(2)))])]
    pub backoff_max: Span,
    /// How often the tasks of a started workflow are retried: “unlimited” retries forever, as Temporal does by default,
    /// and “limited” stops after max_deliveries. With a limit, a workflow can be dead-lettered after it has taken its
    /// payment.
    #[choice]
    #[once(&[(3, ParameterValue::Choice(RetryPolicy::Limited as u8))])]
    pub retries: RetryPolicy,
    /// What happens when a replay does not match the workflow's history. With “retry”, only the task fails, as in
    /// Temporal, so rolling back the code rescues the workflow. With “fail”, the workflow is dead-lettered.
    #[choice]
    #[once(&[(3, ParameterValue::Choice(ReplayMismatchPolicy::Fail as u8))])]
    pub on_mismatch: ReplayMismatchPolicy,
    /// How many deliveries of a task may time out before its workflow is dead-lettered. With unlimited retries, this
    /// applies only to a workflow's first task, before any payment. Temporal has no such limit.
    #[count(3, 1..=1000, "times")]
    #[live]
    pub max_deliveries: u32,
    /// How long a worker waits for the payment or email service before it retries.
    #[span(200ms, 5ms..=60s)]
    pub call_timeout: Span,
    /// How long a worker process takes to restart after it crashes.
    #[span(200ms, 1ms..=60s)]
    #[live]
    pub restart_time: Span,
    #[common(5ms)]
    pub latency_min: Span,
    #[common(10ms)]
    pub latency_max: Span,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[common(600ms)]
    pub think_time: Span,
    #[common(30)]
    pub reads_share: u64,
    #[common]
    pub timeout: Span,
    #[common(8s)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// Whether a task that keeps timing out is redelivered forever, or only up to the delivery limit. Under either policy, the limit
/// applies to a workflow's first task, which comes before any payment and so is safe to abandon.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum RetryPolicy {
    Unlimited,
    Limited,
}

/// What the workflow service does when replaying a workflow's code does not match its recorded history: retry the replay later,
/// or dead-letter the workflow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum ReplayMismatchPolicy {
    Retry,
    Fail,
}

/// Switches for the deliberate bugs ("potholes") that a user can turn on in the durable execution lab.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The worker generates a new idempotency key for each attempt, so the payment service cannot recognise a retry.
    #[breaks("New idempotency key per attempt", AtMostOncePayment, "linearizable")]
    pub key_per_attempt: bool,
    /// A worker acknowledges a task as soon as it receives it, so the task is lost if the worker crashes before
    /// finishing.
    #[breaks("Acknowledge before processing", Termination, AtLeastOnceEmail, "progress")]
    pub ack_first: bool,
    /// The visibility timeout is half the model's latency and heartbeats do not extend it, so tasks are redelivered
    /// while they are still running.
    #[breaks("Visibility timeout too short", NoNeedlessDuplicates)]
    pub short_visibility: bool,
    /// The workflow code iterates over a hash map of email recipients, so each replay can call the activities in a
    /// different order.
    #[breaks("Iterate over a hash map", DeterministicReplay, Termination, AtLeastOnceEmail, "progress")]
    pub map_order: bool,
    /// A deployment also switches running workflows to the new code, which may not match their histories.
    #[breaks("Deploy without versioning", DeterministicReplay, Termination, AtLeastOnceEmail, "progress")]
    pub no_versioning: bool,
    /// A poison task is redelivered immediately and forever, however many workers it crashes.
    #[breaks("No dead-letter queue", PoisonIsolation, Termination, AtLeastOnceEmail, "progress")]
    pub no_dead_letter_queue: bool,
}

impl Settings {
    /// The total number of nodes: the workflow service, the workers and two external services.
    pub fn node_count(&self) -> u16 {
        self.workers + 3
    }

    pub fn worker_ids(&self) -> impl DoubleEndedIterator<Item = ActorId> + use<> {
        (2..2 + self.workers).map(ActorId::node)
    }

    pub fn is_worker(&self, actor: ActorId) -> bool {
        actor.is_node() && (2..2 + self.workers).contains(&actor.number())
    }

    /// Returns the node ID of the payment service if `is_payment`, and otherwise that of the email service.
    pub fn external_service_node(&self, is_payment: bool) -> ActorId {
        ActorId::node(2 + self.workers + u16::from(!is_payment))
    }

    /// The visibility timeout that the service actually uses: the configured one, unless the `short_visibility` pothole (an
    /// injected bug) overrides it.
    pub fn effective_visibility_timeout(&self) -> Span {
        let too_short = Span((self.model_latency.0 / 2).max(1_000_000));
        if self.potholes.short_visibility { too_short } else { self.visibility_timeout }
    }

    /// The heartbeat interval: a quarter of the visibility timeout, so that some heartbeats can be lost.
    pub fn heartbeat_interval(&self) -> Span {
        Span((self.visibility_timeout.0 / 4).max(1_000_000))
    }

    /// Returns how long to wait before redelivering a task that has been delivered `delivery_count` times. The delay doubles with
    /// each delivery, up to the configured maximum.
    pub fn redelivery_backoff(&self, delivery_count: u32) -> Span {
        (self.backoff * (1 << delivery_count.saturating_sub(1).min(20))).min(self.backoff_max)
    }

    /// An upper bound on how long a message waits for a node to process it when all other actors send to that node at once.
    fn max_queueing_delay(&self) -> Span {
        self.processing_time * (8 + 8 * u64::from(self.clients))
    }

    /// An upper bound on a fault-free round trip, including an fsync at each end.
    fn max_round_trip(&self) -> Span {
        (self.latency_max + self.sync_max + self.max_queueing_delay()) * 2
    }

    /// An upper bound on a workflow's fault-free duration, including a replay before each activity.
    fn max_fault_free_job_duration(&self) -> Span {
        let steps = 2 + u64::from(self.emails);
        (self.max_round_trip() * 3 + self.model_latency) * steps
            + self.postpone_time
            + self.max_round_trip() * 3
    }

    /// An upper bound on the time that a task can spend being redelivered if it keeps timing out or crashing its workers. It adds
    /// up the visibility timeouts, worker restarts and backoffs of all allowed deliveries.
    fn max_redelivery_time(&self) -> Span {
        // Count at least one backoff even if `max_deliveries` is 1, because a returned task also waits for one.
        let backoffs = (1..self.max_deliveries.max(2)).map(|given| self.redelivery_backoff(given).0).sum();
        // Without a limit on retries, a long outage can leave a task with the longest backoff.
        let is_unlimited = self.retries == RetryPolicy::Unlimited;
        let backoff = if is_unlimited { self.redelivery_backoff(u32::MAX) } else { Span::ZERO };
        (self.visibility_timeout + self.restart_time) * u64::from(self.max_deliveries)
            + Span(backoffs)
            + backoff
    }

    /// The time within which a client must get a response after all faults heal. It allows for tasks that were delivered to
    /// failed workers to time out. It also allows for an fsync that began during a disk fault and takes 100 times as long as
    /// usual.
    pub fn max_client_recovery_time(&self) -> Span {
        let slowest_sync = Span::millis(500).max(self.sync_max * 100);
        let timeouts = self.timeout + self.call_timeout;
        self.max_redelivery_time() + self.max_fault_free_job_duration() + timeouts + slowest_sync
    }

    /// Whether these settings let every workflow end within [`Self::max_client_recovery_time`] once faults have healed. The timeouts
    /// must be long enough never to expire for a healthy worker. There must also be enough workers for the load and for an
    /// occasional task that crashes its worker.
    pub fn can_guarantee_completion(&self) -> bool {
        self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> [Relation; 6] {
        let workers = u64::from(self.workers);
        [
            Relation::at_least(
                "client_deadline",
                self.client_deadline,
                "the longest recovery time",
                self.max_client_recovery_time(),
            ),
            Relation::at_least(
                "visibility_timeout",
                self.visibility_timeout,
                "four round trips",
                self.max_round_trip() * 4,
            ),
            Relation::at_least(
                "call_timeout",
                self.call_timeout,
                "two round trips",
                self.max_round_trip() * 2,
            ),
            Relation::at_least(
                "visibility_timeout",
                self.visibility_timeout,
                "eight times the queueing delay",
                self.max_queueing_delay() * 8,
            ),
            Relation::at_least(
                "workers × worker_slots",
                workers * u64::from(self.worker_slots),
                "4 × clients",
                4 * u64::from(self.clients),
            ),
            Relation::at_least(
                "400 ms × workers",
                Span::millis(400) * workers,
                "restart_time × max_deliveries",
                self.restart_time * u64::from(self.max_deliveries),
            ),
        ]
    }
}
