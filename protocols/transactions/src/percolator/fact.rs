//! What becomes so at the oracle, workers, shards and clients: feeds monitors, bands, measures, lesson conditions.

use super::message::Why;
use super::stamp::Stamp;
use crate::bank::{ClientFact, Coins};
use crate::household::Account;
use serde::Serialize;
use sim::story::{Rank, Role};
use std::sync::Arc;

pub(super) const ORACLE: Role = Role { rank: Rank::Leader, label: "oracle", version: 0 };
pub(super) const WORKER: Role = Role { rank: Rank::Learner, label: "worker", version: 0 };
pub(super) const SHARD: Role = Role { rank: Rank::Follower, label: "shard", version: 0 };

/// Transactions are called by what their money is for: “milk”.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} tells the time, from {above} on")]
    #[role(ORACLE)]
    Tells { above: Stamp },
    #[says("{me} runs transactions{}", if *life > 1 { ", and remembers none from before" } else { "" })]
    #[role(WORKER)]
    Runs { life: u32 },
    #[says("{me} keeps accounts{}", found(*locked))]
    #[role(SHARD)]
    Keeps { locked: u64 },

    #[says("{me} begins “{what}” at {start}: {text}")]
    #[values(what, start, text)]
    Begins { what: Arc<str>, start: Stamp, text: Arc<str> },
    /// What it wants to read may yet change before its own time.
    #[says("“{what}” waits for {account}, which “{holder}” has locked")]
    #[matters]
    Waits { what: Arc<str>, account: Account, holder: Arc<str> },
    /// The mistake: the lock hides what will be there at the reader's time.
    #[says("{me} answers what {account} was before “{holder}”, which has it locked")]
    #[matters]
    PassesBy { account: Account, holder: Arc<str> },
    /// Who reads a lock whose primary has committed does what its worker has not done.
    #[says("{me} finds that “{holder}” has committed, and has it finished in {account}")]
    #[matters]
    Finishes { account: Account, holder: Arc<str> },
    #[says("{me} finds that “{holder}” is dead, and has it rolled back in {account}")]
    #[matters]
    Clears { account: Account, holder: Arc<str> },
    #[says("{me} finds too little for “{what}”: the household has only {left}")]
    TooLittle { what: Arc<str>, left: Coins },
    /// From here on it happened.
    #[says("{me} has committed “{what}”, from {start} to {at}")]
    #[matters]
    Done { what: Arc<str>, start: Stamp, at: Stamp },
    #[says("{me} has to begin “{what}” anew: {why}")]
    #[values(what, why.to_string())]
    #[matters]
    Anew { what: Arc<str>, why: Why },

    #[says("{me} locks {account} for “{what}”")]
    Locks { account: Account, what: Arc<str>, start: Stamp, holds: Coins },
    #[says("{me} commits “{what}” in {account}, at {at}")]
    #[values(account, what, at)]
    Commits { account: Account, what: Arc<str>, start: Stamp, at: Stamp },
    #[says("{me} rolls “{what}” back in {account}")]
    #[values(account, what)]
    RollsBack { account: Account, what: Arc<str>, start: Stamp },

    /// One has missed what another wrote, and its own was missed: by the same one (`both`), or by a third.
    #[says("{me} does not let “{what}” commit: {}", crossed(what, pivot, *both))]
    #[values(what, pivot)]
    #[matters]
    Refuses { what: Arc<str>, pivot: Arc<str>, both: bool },

    #[transparent]
    Client(ClientFact),
}

fn crossed(what: &str, pivot: &str, both: bool) -> String {
    match both {
        true => format!("it and “{pivot}” have not seen each other"),
        false if what == pivot => "it has missed what one wrote, and another has missed it".to_owned(),
        false => format!("“{pivot}” has missed what one wrote, and another has missed “{pivot}”"),
    }
}

fn found(locked: u64) -> String {
    if locked == 0 { String::new() } else { format!(", {locked} of them locked") }
}
