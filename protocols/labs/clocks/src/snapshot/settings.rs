//! The lab's settings, its injectable bugs, and the time bounds derived from them.

use super::Invariant;
use sim::lab::relation::Relation;
use sim::{ActorId, Span};

/// The settings of a run.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of bank branches, each with one account.
    #[count(4, 1..=8, "nodes")]
    pub nodes: u16,
    /// The number of clients that transfer money and request snapshots.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// The balance of each account at the start of the run.
    #[count(100, 0..=100_000, "coins")]
    pub opening_balance: u64,
    /// How long a node waits for an acknowledgement before it retransmits a message.
    #[span(150ms, 5ms..=60s)]
    pub retransmit_timeout: Span,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(40ms)]
    pub latency_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[common(80ms)]
    pub think_time: Span,
    /// The percentage of background requests that take a snapshot.
    #[count(10, 0..=100, "%")]
    pub snapshots: u64,
    #[common(600ms)]
    pub timeout: Span,
    #[common(5s)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The initiator sends no markers. It asks every node for its balance and adds up the responses.
    #[breaks("Query balances without markers", Invariant::ConsistentCut, Invariant::Conservation)]
    pub no_markers: bool,
    /// A snapshot records each node's balance but not the money in flight between nodes.
    #[breaks("Ignore channel state", Invariant::ConsistentCut, Invariant::Conservation)]
    pub ignore_channels: bool,
    /// After recording its state, a node keeps sending money for a while before it sends its markers.
    #[breaks("Send markers late", Invariant::ConsistentCut, Invariant::Conservation)]
    pub late_markers: bool,
    /// A node delivers each message as soon as it arrives, so messages and markers can overtake each other.
    #[breaks("Non-FIFO channels", Invariant::ConsistentCut, Invariant::Conservation)]
    pub non_fifo: bool,
}

impl Settings {
    pub fn node_ids(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        (1..=self.nodes).map(ActorId::node)
    }

    /// The total amount of money in the system.
    pub fn total_money(&self) -> u64 {
        self.opening_balance * u64::from(self.nodes)
    }

    /// How long the `late_markers` bug postpones markers.
    pub fn late_markers_bug_delay(&self) -> Span {
        self.latency_max * 2 + Span::millis(20)
    }

    /// Whether clients wait long enough for a response: a round trip to a node, plus three hops between nodes
    /// for a snapshot.
    pub fn timeouts_allow_progress(&self) -> bool {
        self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> [Relation; 1] {
        [Relation::above(
            "client_deadline",
            self.client_deadline,
            "the longest response time",
            self.latency_max * 6 + self.processing_time * 12,
        )]
    }

    /// Whether a node can handle the messages from all other nodes and clients before they are retransmitted.
    pub fn nodes_can_keep_up(&self) -> bool {
        self.load_relations().iter().all(Relation::holds)
    }

    pub(super) fn load_relations(&self) -> [Relation; 1] {
        [Relation::at_least(
            "retransmit_timeout",
            self.retransmit_timeout,
            "the time to process a burst of messages",
            self.processing_time * (8 * u64::from(self.nodes + self.clients)),
        )]
    }

    /// The longest that a client should have to wait for a response after all faults have healed. This covers retransmission,
    /// clearing the backlog, and three more message hops for a snapshot.
    pub fn recovery_time_bound(&self) -> Span {
        self.retransmit_timeout * 12
            + self.latency_max * 12
            + self.timeout * 4
            + self.think_time * 2
            + Span::secs(1)
    }
}
