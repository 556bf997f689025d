//! The messages: payments and blocks between miners, and log entries and signed tree heads between the operator and its
//! readers.

use super::{Block, BlockId, Payment, SignedTreeHead};
use sim::prelude::*;

/// The shop's response to an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum OrderOutcome {
    #[says("delivered")]
    Delivered,
    /// The coin was spent on another payee.
    #[says("not paid")]
    NotPaid,
    /// The shop declines, because it has proof that the log's operator has signed two conflicting logs.
    #[says("split view found")]
    #[named("log-lies")]
    SplitViewDetected,
}

#[derive(Clone, Debug, Serialize, sim::Message)]
#[bytes(64)]
pub enum Message {
    /// A buyer's order and payment, sent to the shop. `number` identifies the request, so that the buyer can match the reply to
    /// it.
    #[says("order {}", payment.text)]
    #[detail("request {number}: {payment}")]
    #[asks]
    Order { number: u64, payment: Payment },
    #[says("{}", answer.label())]
    #[detail("response to request {number}: {}", answer.label())]
    Reply { number: u64, answer: OrderOutcome },
    /// A payment that the shop forwards to the miners or the log operator.
    #[says("pay {}", it.text)]
    #[detail("{it}")]
    #[asks]
    Payment(Payment),

    /// Consecutive blocks, lowest first.
    #[says("{}", describe_block_heights(it))]
    #[detail("{}", describe_blocks(it))]
    #[bytes(200 * u32::try_from(it.len()).unwrap_or(u32::MAX / 200))]
    Block(Arc<[Arc<Block>]>),
    /// Announces the sender's newest published block, `tip`, and the `total` work of its chain, so that a peer that is
    /// behind can catch up.
    #[says("height {}", tip.height)]
    #[detail("the sender's chain has height {} and total work {total}", tip.height)]
    #[routine]
    Tip { tip: BlockId, total: u64 },
    /// Requests the blocks that the sender lacks. `known` lists a sample of the sender's chain, newest first. The receiver finds
    /// the newest of those blocks in its own chain, and replies with the published blocks that follow it.
    #[says("getblocks {}", known.first().map_or(0, |last| last.height))]
    #[detail(
        "request for the blocks after block {}, or after the last block that both chains share",
        known.first().map_or(0, |last| last.height)
    )]
    #[asks]
    GetBlocks { known: Arc<[BlockId]> },
    /// An attacker connects to a miner under `names` fake (Sybil) identities, to push honest peers out of its peer
    /// table.
    #[says("{names} Sybil peers")]
    #[detail("connection requests from {names} identities that all belong to one attacker")]
    Connect { names: u8 },

    /// A witness or the shop, which has `size` log entries, asks the operator for any newer ones.
    #[says("get entries after {size}")]
    #[detail("request for any log entries after entry {size}")]
    #[routine]
    Poll { size: u64 },
    /// The operator sends a witness or the shop the log entries from index `first` (from 0) on. `head` signs the whole log up to
    /// the last of these entries.
    #[says("tree head {}", head.size)]
    #[detail("signed tree head for the log up to entry {}, with {}", head.size, describe_payments(entries))]
    Entries { head: SignedTreeHead, first: u64, entries: Arc<[Payment]> },
    /// The shop asks a witness whether its log matches this tree head.
    #[says("compare {}", it.size)]
    #[detail("asks a witness whether its log matches this signed tree head, up to entry {}", it.size)]
    #[asks]
    Compare(SignedTreeHead),
    #[says("match")]
    #[detail("the witness's log matches up to entry {}", head.size)]
    Agree { head: SignedTreeHead },
    /// Proof of a split view: two signed tree heads that cannot belong to the same log.
    #[says("conflict")]
    #[detail(
        "proof of a split view: the signed tree heads for sizes {} and {} contradict each other",
        heads[0].size, heads[1].size
    )]
    Conflict { heads: [SignedTreeHead; 2] },

    /// From the shop's wallet to a miner: payments that a reorganisation removed from the chain.
    #[says("rebroadcast {}", it.len())]
    #[detail("rebroadcast of {} after a reorganisation", describe_payments(it))]
    #[asks]
    Rebroadcast(Arc<[Payment]>),
}

fn describe_block_heights(blocks: &[Arc<Block>]) -> String {
    match blocks {
        [] => "no block".to_owned(),
        [one] => format!("block {}", one.id.height),
        [first, .., last] => format!("blocks {}–{}", first.id.height, last.id.height),
    }
}

/// Lists payments by item:
/// "no payments", "the payment for tea", "the payments for tea and milk".
fn describe_payments(payments: &[Payment]) -> String {
    match payments {
        [] => "no payments".to_owned(),
        [one] => format!("the payment for {}", one.text),
        many => format!("the payments for {}", join_as_prose_list(many.iter().map(|it| &it.text))),
    }
}

fn describe_blocks(blocks: &[Arc<Block>]) -> String {
    let describe = |block: &Arc<Block>| {
        let payments = describe_payments(&block.payments);
        format!("block {}, mined by {}, with {payments}", block.id.height, block.miner)
    };
    let more = blocks.len().saturating_sub(6);
    let mut all: Vec<String> = blocks.iter().take(6).map(describe).collect();
    all.extend((more > 0).then(|| format!("and {more} more")));
    all.join("; ")
}
