//! The lab's settings and potholes, and the values derived from them.

use super::Invariant::*;
use sim::lab::relation::Relation;
use sim::{ActorId, Parameters, Span};

/// The node that writes and signs the log.
pub const LOG_OPERATOR: ActorId = ActorId::node(1);

/// The kind of ledger that records payments.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum LedgerKind {
    /// A proof-of-work blockchain that every miner may extend.
    Chain,
    /// An append-only log that one operator signs and witnesses check.
    Log,
}

/// The settings of a run.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// How payments are recorded: “chain” is a proof-of-work blockchain that every miner can extend, and “log” is a log
    /// that n1 signs and witnesses check.
    #[choice]
    pub ledger: LedgerKind,
    /// The number of nodes that store the ledger. The shop is one additional node.
    #[count(6, 2..=12, "nodes")]
    pub nodes: u16,
    /// The number of clients that buy from the shop.
    #[count(2, 0..=12, "clients")]
    pub clients: u16,
    /// n1's share of the total hash rate. The other miners split the rest equally.
    #[count(17, 1..=90, "%")]
    pub hash_rate: u64,
    /// The average time between blocks.
    #[span(250ms, 50ms..=600s)]
    pub block_time: Span,
    /// How many confirmations the shop waits for before it delivers. The block that contains the payment counts as the
    /// first.
    #[count(6, 1..=100, "blocks")]
    #[live]
    pub confirmations: u64,
    /// Mining gets harder when blocks arrive too quickly, and easier when they arrive too slowly.
    #[switch(off)]
    pub retarget: bool,
    /// If a reorganisation removes a payment after delivery, the shop resends it to the miners until it is confirmed again, as
    /// Bitcoin Core's wallet does. When off, the payment is lost if the miners that hold it restart.
    #[switch(on)]
    pub rebroadcast: bool,
    /// How often a node announces its chain tip to a peer, or polls the log for new entries.
    #[span(200ms, 10ms..=60s)]
    pub status_interval: Span,
    #[common(4ms)]
    pub latency_min: Span,
    #[common(12ms)]
    pub latency_max: Span,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[common(500ms)]
    pub think_time: Span,
    #[common(1s)]
    pub timeout: Span,
    #[common(6s)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// Nodes follow the chain with the most blocks instead of the most work, so easy blocks count as much as hard ones.
    #[breaks("Longest chain instead of most work", MostWork, Convergent)]
    pub count_blocks: bool,
    /// When a node abandons a block, it discards the block's payments instead of returning them to its mempool.
    #[breaks("Payments lost in a reorganisation", PaymentsSurvive, PaymentFinality)]
    pub forget_reorged_payments: bool,
    /// Every third miner rejects blocks with more than one payment, although the other miners accept them.
    #[breaks("Inconsistent validation rules", Convergent)]
    pub inconsistent_rules: bool,
    /// The shop delivers as soon as the payment appears in a block.
    #[breaks("Deliver after one confirmation", PaymentFinality)]
    pub deliver_too_soon: bool,
    /// A miner keeps only the last eight peers that connected to it, so an attacker with eight identities can eclipse it.
    #[breaks("Peer table open to an eclipse attack", PaymentFinality, Convergent)]
    pub unfiltered_peers: bool,
    /// The log's operator signs entries before they are durable on its disk.
    #[breaks("Sign before fsync", LogConsistency)]
    pub sign_before_fsync: bool,
    /// The shop trusts the operator's signature and does not compare its log with any witness.
    #[breaks("Log not checked with witnesses", PaymentFinality)]
    pub no_witnesses: bool,
}

impl Potholes {
    /// Returns whether an enabled bug does harm only when a miner tries to spend a coin twice. If so, the run must allow such an
    /// attacker.
    fn only_show_under_attack(self) -> bool {
        self.deliver_too_soon || self.unfiltered_peers
    }
}

impl Settings {
    /// Builds the settings from `parameters`, then overrides any that would prevent an enabled pothole (injected bug) from
    /// occurring. For example, a bug in mining sets the ledger to a blockchain.
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        let potholes = settings.potholes;
        let affects_mining =
            potholes.count_blocks || potholes.forget_reorged_payments || potholes.inconsistent_rules;
        if potholes.sign_before_fsync || potholes.no_witnesses {
            settings.ledger = LedgerKind::Log;
        } else if potholes.only_show_under_attack() || affects_mining {
            settings.ledger = LedgerKind::Chain;
        }
        settings.retarget |= potholes.count_blocks;
        if potholes.deliver_too_soon {
            settings.confirmations = 1;
        }
        settings
    }

    pub fn shop_id(&self) -> ActorId {
        ActorId::node(self.nodes + 1)
    }

    /// Returns the IDs of all nodes in ascending order. The last one is the shop.
    pub fn node_ids(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        (1..=self.nodes + 1).map(ActorId::node)
    }

    /// The witnesses: all nodes except the operator and the shop.
    pub fn witness_ids(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        (2..=self.nodes).map(ActorId::node)
    }

    /// The number of witnesses that form a majority.
    pub fn witness_majority_size(&self) -> usize {
        usize::from(self.nodes - 1) / 2 + 1
    }

    /// A node's share of the hash rate, in ten-thousandths. The shop's share is 0.
    pub fn hash_rate_basis_points(&self, node: ActorId) -> u64 {
        let first = self.hash_rate * 100;
        match node {
            LOG_OPERATOR => first,
            _ if node == self.shop_id() => 0,
            _ => (10_000 - first) / u64::from(self.nodes - 1),
        }
    }

    /// Whether nodes process messages fast enough to keep up with the traffic from all other actors.
    pub fn can_keep_up_with_load(&self) -> bool {
        self.load_relations().iter().all(Relation::holds)
    }

    pub(super) fn load_relations(&self) -> [Relation; 2] {
        let burst = self.processing_time * (16 * u64::from(self.nodes + self.clients + 1));
        [
            Relation::at_least(
                "status_interval",
                self.status_interval,
                "the time to process a burst of messages",
                burst,
            ),
            Relation::at_least(
                "block_time",
                self.block_time,
                "the time to process a burst of messages",
                burst,
            ),
        ]
    }

    /// An upper bound on the time for a block to reach every node. It holds even if the broadcast is lost, because each node
    /// announces its tip to every peer in turn.
    pub fn max_propagation_time(&self) -> Span {
        self.status_interval * (2 * u64::from(self.nodes + 3)) + self.latency_max * 8 + Span::millis(50)
    }

    /// Returns a generous upper bound on the time to mine `block_count` blocks. Mining is random, so about one run in
    /// ten billion exceeds it.
    fn max_time_to_mine(&self, block_count: u64) -> Span {
        self.block_time * (2 * block_count + 24)
    }

    /// An upper bound on the time for a client to get a response after all faults have healed.
    pub fn recovery_time_bound(&self) -> Span {
        let asked =
            self.timeout * 2 + self.think_time * 2 + self.max_propagation_time() * 2 + self.sync_max * 8;
        match self.ledger {
            LedgerKind::Chain => asked + self.max_time_to_mine(self.confirmations + 1),
            LedgerKind::Log => asked + self.latency_max * 12,
        }
    }

    /// Whether the settings meet the lab's timing assumptions. Nodes must keep up with their load, and clients must not give up
    /// before an order can complete. A blockchain also needs a fixed difficulty, and blocks that propagate much faster than they
    /// are mined.
    pub fn timing_assumptions_hold(&self) -> bool {
        !(self.ledger == LedgerKind::Chain && self.retarget)
            && self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> Vec<Relation> {
        let hop_time = self.latency_max + self.processing_time * 4;
        let mut relations = self.load_relations().to_vec();
        let takes = match self.ledger {
            LedgerKind::Chain => {
                relations.push(Relation::at_least(
                    "block_time",
                    self.block_time,
                    "16 message delays",
                    hop_time * 16,
                ));
                self.block_time * (2 * self.confirmations + 8)
            }
            LedgerKind::Log => self.status_interval + self.sync_max * 4,
        };
        relations.push(Relation::at_least(
            "client_deadline",
            self.client_deadline,
            "the time to confirm a payment",
            takes + hop_time * 8,
        ));
        relations
    }

    /// Whether the shop is safe from double spending: it waits for at least twelve confirmations, and no miner has more than a
    /// tenth of the hash rate. The risk is then below one in a million.
    pub fn shop_resists_double_spending(&self) -> bool {
        let max_share = self.node_ids().map(|node| self.hash_rate_basis_points(node)).max();
        self.confirmations >= 12 && max_share <= Some(1_000) && self.timing_assumptions_hold()
    }

    /// Returns whether random fault injection may make a node Byzantine. This is always allowed if the ledger is a signed log.
    /// With a blockchain, an attacker could double-spend even against correct code, so one is allowed only if the settings make
    /// that very unlikely, or if an enabled pothole (injected bug) needs one.
    pub fn allows_byzantine_nodes(&self) -> bool {
        let allows_thief = self.potholes.only_show_under_attack() || self.shop_resists_double_spending();
        self.ledger == LedgerKind::Log || allows_thief
    }
}
