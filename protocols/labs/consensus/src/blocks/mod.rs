//! Two ways to record payments among parties that do not trust each other: a proof-of-work blockchain that anyone may extend
//! (Nakamoto, “Bitcoin”, 2008, “the paper”), and a log that one operator signs and witnesses check (RFC 6962, “Certificate
//! Transparency”).
//!
//! A payment in a blockchain is never final, but each confirmation makes a reversal less likely. A signed log is final at once,
//! but its operator can show different readers different logs, which they detect only by comparing them.
//!
//! # The chain ([`block`], [`miner`]; the paper, sections 3 to 6)
//! - A miner broadcasts each block that it mines. The time to mine a block is random and depends on the miner's hash rate.
//! - Every node follows the branch with the most total work. On a tie, it stays with the branch that it saw first.
//! - When a node abandons a block, the block's payments return to its mempool.
//! - The shop delivers once a payment has `depth` confirmations, counting the payment's own block (section 11).
//! - If a reorganisation removes a payment after the shop has delivered, the shop's wallet rebroadcasts the payment until it is
//!   confirmed again, as Bitcoin Core's wallet does. Miners do not persist their mempools.
//!
//! # Attacks ([`byzantine`])
//! A Byzantine miner mines selfishly (Eyal and Sirer, “Majority is not Enough”, 2014) or double-spends (section 11). The
//! paper's attacker has no head start: it begins its secret branch only once it has paid. This attacker already has one secret
//! block when it pays.
//!
//! # The log ([`merkle_log`], [`log_node`]; RFC 6962, sections 2.1 and 5)
//! The operator signs the root of a Merkle tree. Like the RFC's monitors, every reader receives every entry and checks that
//! each version of the log extends the previous one. Before the shop delivers, it asks the witnesses whether they see the same
//! log. The RFC leaves open how logs are compared (section 5.4 mentions auditors and gossip).
//!
//! # Left out
//! `card.md` lists the differences from Bitcoin and from Certificate Transparency.

pub(crate) mod block;
mod block_tree_diagram;
pub(crate) mod byzantine;
mod client;
mod confirmation;
mod fact;
mod figures;
pub mod invariants;
mod lab;
pub(crate) mod log_node;
mod measure;
pub(crate) mod merkle_log;
pub(crate) mod message;
pub(crate) mod miner;
pub(crate) mod monitor;
mod names;
mod notes;
pub(crate) mod payment;
mod scan;
pub(crate) mod settings;
pub(crate) mod shop;
mod view;
mod whiteboard;

use block::{Block, BlockId, BlockTree};
use client::Buyer;
pub use fact::Fact;
use invariants::Invariant;
use log_node::SignedLogNode;
use merkle_log::SignedTreeHead;
use message::{Message, OrderOutcome};
use miner::Miner;
use payment::{Coin, Payment};
use settings::{LOG_OPERATOR, LedgerKind, Settings};
use shop::Shop;
use sim::prelude::*;

/// The protocol of this lab: payments recorded in a blockchain or in a signed log.
#[derive(Clone, Debug)]
pub struct LedgerProtocol;

#[derive(Clone, Debug, Serialize, sim::Actor)]
#[nodes(stop_on_disk_failure, work)]
pub enum Actor {
    /// A node that stores the blockchain: a miner or the shop.
    Miner(Box<Miner>),
    /// A node that stores the signed log: the operator, a witness or the shop.
    Reader(Box<SignedLogNode>),
    Client(Box<Client<Buyer>>),
}

/// The state that a node persists and recovers after a restart.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Durable {
    /// The node's main chain.
    pub blocks: ChunkedVec<Arc<Block>>,
    /// The payments in this node's copy of the signed log, oldest first.
    pub entries: ChunkedVec<Payment>,
    /// The last signed tree head (the log's size and Merkle root) that the node verified, if any.
    pub head: Option<SignedTreeHead>,
    /// At the shop: the coins that paid for the goods that it has delivered, kept so that a retried order is not
    /// delivered twice.
    pub delivered: Arc<SortedSet<Coin>>,
    /// The payments for which the shop has delivered goods, kept so that it can resend any that a reorganisation removes from the
    /// chain. Only the shop's node fills this list, and only if the `ledger` setting selects the blockchain.
    pub payments_for_delivered_goods: ChunkedVec<Payment>,
}

#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// Replaces the part of the chain above height `above` with `blocks`.
    Blocks {
        above: u64,
        blocks: Arc<[Arc<Block>]>,
    },
    Entries {
        entries: Arc<[Payment]>,
        head: Option<SignedTreeHead>,
    },
    /// Records that the shop has delivered the goods that this coin paid for. It is written only if the ledger is a signed log;
    /// with a blockchain, the shop writes `SaleRecorded` instead.
    Delivered(Coin),
    /// Records that the shop has delivered the goods for this payment, and keeps the payment so that the shop can
    /// resend it if it drops out of the blockchain.
    SaleRecorded(Payment),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Timer)]
pub enum Timer {
    /// Fires when a miner has mined its next block.
    Block,
    /// Fires periodically. With a blockchain, the node announces its chain tip to one peer. With a signed log, every node but the
    /// operator asks the operator for new entries.
    Status,
    /// Fires when a buyer's pause between orders ends.
    Think,
    Retry,
    GiveUp,
}

#[sim::protocol(
    standard_layout,
    relations = lab::relations,
    without(arrangement),
    nodes = settings.nodes + 1,
    lies = byzantine::BYZANTINE_STRATEGY_IDS,
    cast = view::actor_roles,
    parse_verb = Buyer::read
)]
impl Protocol for LedgerProtocol {
    type Durable = Durable;
    type Write = DiskRecord;

    fn apply_write(durable: &mut Durable, write: &DiskRecord) {
        match write {
            DiskRecord::Blocks { above, blocks } => {
                durable.blocks.truncate(*above);
                blocks.iter().for_each(|block| durable.blocks.push(Arc::clone(block)));
            }
            DiskRecord::Entries { entries, head } => {
                entries.iter().for_each(|entry| durable.entries.push(entry.clone()));
                durable.head = *head;
            }
            DiskRecord::Delivered(coin) => drop(Arc::make_mut(&mut durable.delivered).insert(*coin)),
            DiskRecord::SaleRecorded(payment) => {
                Arc::make_mut(&mut durable.delivered).insert(payment.coin);
                durable.payments_for_delivered_goods.push(payment.clone());
            }
        }
    }

    fn fixed_by_start(old: &Settings, new: &Settings) -> Option<&'static str> {
        (old.ledger != new.ledger).then_some("the kind of ledger")
    }

    fn start(durable: &Durable, _: RecoveryInfo, context: &mut Context<'_>) -> Actor {
        if context.me().is_client() {
            return Actor::Client(Box::new(Client::start(Buyer::default(), context)));
        }
        match context.settings().ledger {
            LedgerKind::Chain => Actor::Miner(Box::new(Miner::start(durable, context))),
            LedgerKind::Log => Actor::Reader(Box::new(SignedLogNode::start(durable, context))),
        }
    }
}
