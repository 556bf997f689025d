//! The events that the oracle, workers, shards and clients record. Monitors, timeline bands, measures and
//! lesson conditions all read them.

use super::{AbortReason, Timestamp};
use crate::bank::phrases::request_phrase;
use crate::bank::{ClientFact, Coins};
use crate::household::{Account, transaction_name};
use sim::prelude::*;

pub(super) const ORACLE_ROLE: Role = Role::new(RoleCategory::Leader, "oracle", 0);
pub(super) const WORKER_ROLE: Role = Role::new(RoleCategory::Learner, "worker", 0);
pub(super) const SHARD_ROLE: Role = Role::new(RoleCategory::Follower, "shard", 0);

/// An event in a Percolator run. `what` is the purchase, such as “milk”, that identifies a transaction. People see a
/// name such as T1 instead.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("timestamp oracle {me} starts issuing timestamps from {above}")]
    #[role(ORACLE_ROLE)]
    OracleStarted { above: Timestamp },
    #[says("worker {me} {}", if *life > 1 { "restarts with no memory of its earlier transactions" } else { "starts" })]
    #[role(WORKER_ROLE)]
    WorkerStarted { life: u32 },
    #[says("shard {me} starts{}", locked_accounts_suffix(*locked))]
    #[role(SHARD_ROLE)]
    ShardStarted { locked: u64 },

    #[says(
        "worker {me} begins transaction {what} at timestamp {start}, to {}",
        request_phrase(text), what = transaction_name(what))]
    #[values(what, start, text)]
    Begins { what: Arc<str>, start: Timestamp, text: Arc<str> },
    /// The transaction named `what` must wait to read `account`, which the transaction named `holder` has locked. `holder` may
    /// still commit before the reader's snapshot.
    #[says("transaction {what} waits to read account “{account}”, which transaction {holder} has locked", what = transaction_name(what), holder = transaction_name(holder))]
    #[matters]
    Waits { what: Arc<str>, account: Account, holder: Arc<str> },
    /// The injected `ignore_locks` bug took effect: a shard served a read of `account` although transaction `holder` had locked
    /// it. The read may have missed a write that belongs in its snapshot.
    #[says(
        "shard {me} ignores the lock of transaction {holder} and returns the previous version of \
         account “{account}”", holder = transaction_name(holder))]
    #[matters]
    LockIgnored { account: Account, holder: Arc<str> },
    /// A reader found `account` still locked by the transaction named `holder`, which has already committed. It asks the shard to
    /// commit that write (roll it forward).
    #[says(
        "worker {me} finds that transaction {holder} committed and rolls forward its lock on \
         account “{account}”", holder = transaction_name(holder))]
    #[matters]
    RollsForward { account: Account, holder: Arc<str> },
    #[says(
        "worker {me} finds that transaction {holder} was aborted and rolls back its lock on account \
         “{account}”", holder = transaction_name(holder))]
    #[matters]
    Clears { account: Account, holder: Arc<str> },
    #[says("worker {me} declines transaction {what} because the household's balance is only {left}", what = transaction_name(what))]
    InsufficientFunds { what: Arc<str>, left: Coins },
    /// A worker committed the transaction named `what`, by committing its primary lock. `start` is its start timestamp and `at`
    /// is its commit timestamp.
    #[says("worker {me} commits transaction {what} with start timestamp {start} and commit timestamp {at}", what = transaction_name(what))]
    #[matters]
    Done { what: Arc<str>, start: Timestamp, at: Timestamp },
    #[says("worker {me} aborts its attempt at transaction {what} because {why}", what = transaction_name(what))]
    #[values(what, why.to_string())]
    #[matters]
    AttemptAborted { what: Arc<str>, why: AbortReason },

    #[says("shard {me} prewrites and locks account “{account}” for transaction {what}", what = transaction_name(what))]
    Locks { account: Account, what: Arc<str>, start: Timestamp, holds: Coins },
    #[says("shard {me} commits transaction {what} on account “{account}” at timestamp {at}", what = transaction_name(what))]
    #[values(account, what, at)]
    Commits { account: Account, what: Arc<str>, start: Timestamp, at: Timestamp },
    #[says("shard {me} rolls back transaction {what} on account “{account}”", what = transaction_name(what))]
    #[values(account, what)]
    RollsBack { account: Account, what: Arc<str>, start: Timestamp },

    /// The oracle refused to commit the transaction named `what`, because the result might not be serializable. The transaction
    /// named `pivot` would have had both an incoming and an outgoing read-write conflict. `both` is true if those two conflicts
    /// are with the same transaction.
    #[says("timestamp oracle {me} rejects transaction {what} because {}", describe_read_write_conflict(what, pivot, *both), what = transaction_name(what))]
    #[values(what, pivot)]
    #[matters]
    Refuses { what: Arc<str>, pivot: Arc<str>, both: bool },

    #[transparent]
    Client(ClientFact),
}

fn describe_read_write_conflict(transaction: &str, pivot: &str, is_mutual: bool) -> String {
    const BOTH_CONFLICTS: &str = "both an incoming and an outgoing read-write conflict";
    match is_mutual {
        true => format!(
            "it and transaction {pivot} each wrote data that the other had read",
            pivot = transaction_name(pivot)
        ),
        false if transaction == pivot => format!("it has {BOTH_CONFLICTS}"),
        false => format!("transaction {pivot} would have {BOTH_CONFLICTS}", pivot = transaction_name(pivot)),
    }
}

fn locked_accounts_suffix(count: u64) -> String {
    if count == 0 { String::new() } else { format!(" with {}", pluralize(count, "locked account")) }
}
