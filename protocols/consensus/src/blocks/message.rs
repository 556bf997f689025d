//! What travels: payments and blocks between miners; entries and signed heads between the operator of a log and its readers.

use super::block::{Block, BlockId};
use super::history::Head;
use super::payment::Payment;
use serde::Serialize;
use std::sync::Arc;

/// What the shop answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum Answer {
    #[says("delivered")]
    Delivered,
    /// The coin that was to pay for it went to somebody else.
    #[says("not paid")]
    NotPaid,
    /// The log's operator was caught.
    #[says("the log lies")]
    LogLies,
}

#[derive(Clone, Debug, Serialize, sim::Message)]
#[bytes(64)]
pub enum Message {
    /// To the shop, with the payment.
    #[says("order {}", payment.text)]
    #[detail("request {number}: {payment}")]
    #[asks]
    Order { number: u64, payment: Payment },
    #[says("{}", answer.label())]
    #[detail("reply to {number}: {}", answer.label())]
    Reply { number: u64, answer: Answer },
    /// To those who keep the payments.
    #[says("pay {}", it.text)]
    #[detail("{it}")]
    #[asks]
    Payment(Payment),

    /// In order, each on top of the one before.
    #[named("block")]
    #[says("{}", numbers(it))]
    #[detail("{}", listed(it))]
    #[bytes(200 * u32::try_from(it.len()).unwrap_or(u32::MAX / 200))]
    Blocks(Arc<[Arc<Block>]>),
    /// How its sender's chain ends, and how much work is behind it.
    #[says("at {}", tip.height)]
    #[detail("my chain has {} blocks, with {total} of work behind them", tip.height)]
    #[routine]
    Tip { tip: BlockId, total: u64 },
    /// What comes after the first of these that you have?
    #[named("which-blocks")]
    #[says("after {}?", known.first().map_or(0, |last| last.height))]
    #[detail("I know block {}: what comes after it, or after the last that we both have?", known.first().map_or(0, |last| last.height))]
    #[asks]
    WhichBlocks { known: Arc<[BlockId]> },
    /// Hello, from so many who are all the same one.
    #[says("{names} callers")]
    #[detail("hello, from {names} names that are all mine")]
    Call { names: u8 },

    /// I have so many entries of the log: what is new?
    #[says("after {size}?")]
    #[routine]
    News { size: u64 },
    /// Entries from a place on, and what is signed with them.
    #[says("log {}", head.size)]
    #[detail("signed up to entry {}; new: {}", head.size, texts(entries))]
    Entries { head: Head, first: u64, entries: Arc<[Payment]> },
    /// I was shown this. Were you?
    #[says("same {}?", it.size)]
    #[detail("this was signed for me up to entry {}. Is yours the same?", it.size)]
    #[asks]
    Same(Head),
    #[says("same")]
    #[detail("mine is the same up to entry {}", head.size)]
    Agree { head: Head },
    /// These two were signed by the same operator, and no log has both.
    #[says("another log!")]
    #[detail("this was signed as well, up to entries {} and {}, and is another log", heads[0].size, heads[1].size)]
    Differ { heads: [Head; 2] },

    /// From the shop's wallet to a miner: payments that a reorganisation removed from the chain.
    #[says("rebroadcast {}", it.len())]
    #[detail("please confirm these payments again: {}", texts(it))]
    #[asks]
    Rebroadcast(Arc<[Payment]>),
}

fn numbers(blocks: &[Arc<Block>]) -> String {
    match blocks {
        [] => "no block".to_owned(),
        [one] => format!("block {}", one.id.height),
        [first, .., last] => format!("blocks {}–{}", first.id.height, last.id.height),
    }
}

fn texts(payments: &[Payment]) -> String {
    payments.iter().map(|payment| &*payment.text).collect::<Vec<_>>().join(", ")
}

fn listed(blocks: &[Arc<Block>]) -> String {
    let told = |block: &Arc<Block>| {
        let with = if block.payments.is_empty() { "nothing".to_owned() } else { texts(&block.payments) };
        format!("block {} of {}, with {with}", block.id.height, block.miner)
    };
    let more = blocks.len().saturating_sub(6);
    let mut all: Vec<String> = blocks.iter().take(6).map(told).collect();
    if more > 0 {
        all.push(format!("and {more} more"));
    }
    all.join("; ")
}
