//! The lab's settings and potholes, and the values derived from them.

use super::{Invariant::*, ORDER_STEPS, OrderStep};
use sim::lab::relation::Relation;
use sim::prelude::*;

/// The maximum number of entries that a server applies before it handles new messages.
pub const MAX_ENTRIES_APPLIED_PER_BATCH: u64 = 8;

/// The shop's architecture.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Choice)]
pub enum Architecture {
    /// A monolith that performs all steps of an order, with its log replicated on several servers.
    Monolith,
    /// Microservices: a front end that calls four services in series, each on its own node.
    Microservices,
}

/// Which of the monolith's servers serve reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum ReadPolicy {
    /// Only the leader.
    Leader,
    /// Any server. A read may be stale, but never older than what the client has already seen.
    Any,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// How the shop is built: “monolith” is one process whose log is replicated on several servers, and “microservices”
    /// is five services that call each other, on one node each.
    #[choice]
    pub architecture: Architecture,
    /// The initial number of servers that run the monolith, including the leader.
    #[count(3, 1..=13, "nodes")]
    pub nodes: u16,
    /// The number of spare servers that can be added to the monolith during the run.
    #[count(2, 0..=10, "nodes")]
    pub spares: u16,
    /// The number of clients, each with one request in progress at a time.
    #[count(12, 0..=40, "clients")]
    pub clients: u16,
    /// Where the monolith serves reads. With “leader”, every read goes to the leader. With “any”, followers also serve
    /// reads, which may be stale.
    #[choice]
    #[live]
    pub reads: ReadPolicy,
    /// The maximum number of orders in one message from the leader to a follower.
    #[count(64, 1..=1000, "orders")]
    #[live]
    pub batch_size: u64,
    /// The maximum number of unacknowledged messages in flight to each follower. A value of 1 disables pipelining.
    #[count(4, 1..=100, "messages")]
    #[live]
    pub window: u64,
    /// The maximum number of items in one order.
    #[count(12, 1..=100, "items")]
    pub max_items: u32,
    /// The processing time for each of an order's four steps: price, reserve, charge and record.
    #[span(250us, 0s..=1s)]
    pub step_time: Span,
    /// The processing time that a node needs to send a message to another node, or to receive one.
    #[span(1ms, 0s..=1s)]
    pub message_time: Span,
    /// The processing time that a node needs to serve a read.
    #[span(500us, 0s..=1s)]
    pub read_time: Span,
    /// How often the leader sends its commit index to followers that are up to date.
    #[span(50ms, 5ms..=60s)]
    pub heartbeat_interval: Span,
    /// How long a node waits for another node's response before it retransmits.
    #[span(300ms, 5ms..=60s)]
    pub retransmit_timeout: Span,
    /// With microservices, how long an order may take before it is rolled back.
    #[span(1s, 5ms..=60s)]
    pub deadline: Span,
    /// With microservices, the response time of the external partner that supplies one of the items.
    #[span(400ms, 0s..=60s)]
    #[live]
    pub partner_latency: Span,
    /// The maximum number of threads per server. It matters only with thread_per_peer=on.
    #[count(4, 1..=100, "threads")]
    pub max_threads: u32,
    #[common(1ms)]
    pub latency_min: Span,
    #[common(3ms)]
    pub latency_max: Span,
    #[common(10ms)]
    pub sync_min: Span,
    #[common(20ms)]
    pub sync_max: Span,
    #[common]
    pub load: bool,
    #[common(20ms)]
    pub think_time: Span,
    #[common(20)]
    #[live]
    pub reads_share: u64,
    #[common(400ms)]
    pub timeout: Span,
    #[common(1500ms)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The lab's potholes: planted bugs that can be switched on. Enabling `call_per_item` or `single_queue` also switches the
/// architecture to microservices.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// Each order gets its own message and its own fsync, and only one fsync runs at a time.
    #[breaks("No batching", LatencyTarget, "progress")]
    pub no_batching: bool,
    /// Each server runs one thread per peer and one for clients, so one server too many pushes every server over its thread
    /// limit.
    #[breaks("One thread per peer", SafeScaleOut, LatencyTarget, "progress")]
    pub thread_per_peer: bool,
    /// The front end calls a service once per item instead of once per order. This pothole runs the shop as
    /// microservices.
    #[breaks("One call per item", LatencyTarget, "progress")]
    pub call_per_item: bool,
    /// Orders are processed one at a time, so an order that waits for the slow partner blocks all the others
    /// (head-of-line blocking). This pothole runs the shop as microservices.
    #[breaks("One queue for all orders", LatencyTarget, "progress")]
    pub single_queue: bool,
    /// A deployment missed one server. In its old code, the flag that now marks a gift still means “charge again”.
    #[breaks("Incomplete deployment", CorrectCharge, ReplicaAgreement)]
    pub half_deployed: bool,
}

impl Settings {
    /// The node that clients send orders to: the leader or the front end.
    pub const ORDER_ENTRY_NODE: ActorId = ActorId::node(1);

    /// Reads the settings from `parameters`. Forces the microservices architecture if the planted bug `call_per_item` or
    /// `single_queue` is enabled, because they exist only there.
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        if settings.potholes.call_per_item || settings.potholes.single_queue {
            settings.architecture = Architecture::Microservices;
        }
        settings
    }

    /// The node of the microservice that performs `step_time`.
    pub const fn service_node(step: OrderStep) -> ActorId {
        ActorId::node(2 + step as u16)
    }

    /// Returns `(initial nodes, spare nodes)` for the chosen architecture. Spares are servers that can be added during the run,
    /// and only the monolith has them.
    pub fn node_and_spare_counts(&self) -> (u16, u16) {
        match self.architecture {
            Architecture::Monolith => (self.nodes, self.spares),
            Architecture::Microservices => (1 + ORDER_STEPS.len() as u16, 0),
        }
    }

    /// The processing time for all steps of one order.
    pub fn order_processing_time(&self) -> Span {
        self.step_time * ORDER_STEPS.len() as u64
    }

    /// Returns `(maximum entries per append, maximum unacknowledged appends per follower, retransmission timeout)`. The first is
    /// always 1 if the planted bug `no_batching` is enabled.
    pub fn batch_window_timeout(&self) -> (u64, u64, Span) {
        let batch = if self.potholes.no_batching { 1 } else { self.batch_size };
        (batch, self.window, self.retransmit_timeout)
    }

    /// Returns how many of an order's items a service should have handled after the front end's next call to it. Normally one
    /// call handles all `total_items`. With the planted bug `call_per_item`, each call handles just one more than the
    /// `handled_items` done so far.
    pub fn handled_item_target_for_call(&self, handled_items: u32, total_items: u32) -> u32 {
        if self.potholes.call_per_item { handled_items + 1 } else { total_items }
    }

    /// Whether `node` missed the latest deployment, which happens to one node if the planted bug `half_deployed` is enabled. Its
    /// outdated code reads an order's gift flag as "charge again".
    pub fn runs_old_code_version(&self, architecture: Architecture, node: ActorId) -> bool {
        let not_upgraded = match architecture {
            Architecture::Monolith => ActorId::node(self.nodes),
            Architecture::Microservices => Self::service_node(OrderStep::ChargeClient),
        };
        self.potholes.half_deployed && node == not_upgraded
    }

    /// An upper bound on the time that a node needs to work off its backlog when all clients send a request at once, including
    /// the messages that it exchanges with other nodes as a result.
    fn max_queueing_delay(&self) -> Span {
        let clients = u64::from(self.clients);
        let per_client = self.order_processing_time() + self.read_time;
        match self.architecture {
            Architecture::Monolith => {
                let peers = u64::from((self.nodes + self.spares).saturating_sub(1));
                per_client * clients + self.message_time * (peers * 2)
            }
            // The front end sends and receives one message per step.
            Architecture::Microservices => (self.message_time * 8 + per_client) * clients,
        }
    }

    /// The latency target: an upper bound on an order's latency when there are no faults. For the monolith it allows two
    /// replication rounds, because an order may have to wait for the one in progress. For microservices it allows a round trip
    /// and fsyncs for each of the four service calls, plus the front end's own round trips.
    pub fn latency_target(&self) -> Span {
        let (round_trip, queueing) = (self.latency_max * 2, self.max_queueing_delay());
        match self.architecture {
            Architecture::Monolith => (self.sync_max + round_trip + queueing) * 2 + round_trip,
            Architecture::Microservices => (self.sync_max * 2 + round_trip) * 4 + round_trip * 2 + queueing,
        }
    }

    /// The time within which orders must meet the latency target again after all faults heal. It allows for finishing work that
    /// began during a fault: an fsync on a disk slowed 100 times, or a batch on a node slowed 50 times. It then allows for
    /// retransmitting lost messages.
    pub fn max_client_recovery_time(&self) -> Span {
        let messages = self.message_time * u64::from(self.nodes + self.spares);
        let slow = (self.order_processing_time() * MAX_ENTRIES_APPLIED_PER_BATCH + messages) * 50;
        let rounds = if self.architecture == Architecture::Microservices { 2 } else { 1 };
        (self.sync_max * 100).max(slow)
            + self.timeout
            + self.retransmit_timeout
            + self.latency_target() * rounds
    }

    /// Whether, without faults, every order gets a response before its client gives up. This is always true for the monolith.
    /// With microservices, the order's deadline must allow for the slow external supplier. A client must also wait long enough to
    /// retry an order that was ignored because its previous one had not finished.
    pub fn can_answer_every_order(&self) -> bool {
        self.order_relations().iter().all(Relation::holds)
    }

    pub(super) fn order_relations(&self) -> Vec<Relation> {
        let limit = self.latency_target();
        if self.architecture == Architecture::Monolith {
            return Vec::new();
        }
        vec![
            Relation::at_least(
                "deadline",
                self.deadline,
                "partner_latency plus the latency target",
                self.partner_latency + limit,
            ),
            Relation::at_least(
                "client_deadline",
                self.client_deadline,
                "partner_latency plus the latency target",
                self.partner_latency + limit,
            ),
            Relation::at_least(
                "client_deadline",
                self.client_deadline,
                "timeout plus the latency target",
                self.timeout + limit,
            ),
        ]
    }

    /// Whether the settings allow the latency target to be guaranteed. No timeout may be so short that it fires during a
    /// fault-free order. The monolith also needs a batch that can hold all clients' orders, and microservices need a deadline
    /// long enough that no order is rolled back.
    pub fn can_meet_latency_target(&self) -> bool {
        self.latency_relations().iter().all(Relation::holds)
    }

    pub(super) fn latency_relations(&self) -> Vec<Relation> {
        let limit = self.latency_target();
        let mut relations = vec![
            Relation::at_least("timeout", self.timeout, "the latency target", limit),
            Relation::at_least(
                "client_deadline",
                self.client_deadline,
                "three times the latency target",
                limit * 3,
            ),
        ];
        if self.architecture == Architecture::Monolith {
            relations.extend([
                Relation::at_least("batch_size", self.batch_size, "clients", u64::from(self.clients)),
                Relation::at_least(
                    "retransmit_timeout",
                    self.retransmit_timeout,
                    "the latency target",
                    limit,
                ),
                Relation::at_least(
                    "heartbeat_interval",
                    self.heartbeat_interval,
                    "40 × message_time",
                    self.message_time * 40,
                ),
            ]);
        } else {
            relations.extend([
                Relation::at_least("deadline", self.deadline, "twice the latency target", limit * 2),
                Relation::at_least(
                    "2 × retransmit_timeout",
                    self.retransmit_timeout * 2,
                    "the latency target",
                    limit,
                ),
            ]);
        }
        relations
    }
}
