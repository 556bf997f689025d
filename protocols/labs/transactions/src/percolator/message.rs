//! The messages between clients and workers, workers and the oracle, and workers and shards (Peng and Dabek
//! 2010, figure 6).

use super::Timestamp;
use crate::bank::Coins;
use crate::household::{
    Account, LedgerEntries, TransactionRequest, format_account, insufficient_funds_text, transaction_name,
    with_transaction_names,
};
use sim::prelude::*;

/// A worker's response to a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum WorkerResponse {
    /// The transaction succeeded. `seen` holds the values that it read.
    #[says("ok")]
    Done { seen: Arc<[(Account, LedgerEntries)]> },
    /// The transaction was declined for insufficient funds, and wrote nothing. `seen` holds the values that it read, and `left`
    /// is the combined balance of the household (pair of accounts) that it would have overdrawn.
    #[says("low balance")]
    #[detail("{}", insufficient_funds_text(*left))]
    NotEnough { left: Coins, seen: Arc<[(Account, LedgerEntries)]> },
    #[says("conflict")]
    #[detail("the last attempt failed because {}", why.in_retrospect())]
    Beaten { why: AbortReason },
    /// The request was addressed to an earlier incarnation of the worker, which may have executed it, so its outcome is unknown.
    /// `life` is the worker's current incarnation number.
    #[says("outcome unknown")]
    #[detail("the worker has restarted and cannot tell whether it already executed the request")]
    New { life: u32 },
}

/// Why a transaction attempt aborted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
pub enum AbortReason {
    /// A write-write conflict: the account has a write record later than the start timestamp.
    #[display("a concurrent transaction wrote to the same account")]
    WriteConflict,
    /// Another transaction holds the account's lock.
    #[display("another transaction holds the lock")]
    LockConflict,
    /// Another transaction presumed that the worker had crashed, and rolled the attempt back.
    #[display("another transaction presumed that the worker had crashed and rolled the attempt back")]
    RolledBackByReader,
    /// Committing could make the history non-serializable.
    #[display("committing could violate serializability")]
    NotSerializable,
    /// The oracle cannot check for conflicts, because it has restarted or discarded commits since the
    /// transaction began.
    #[display("the oracle no longer has enough commit history to check for conflicts")]
    TooOldToCertify,
}

impl AbortReason {
    /// The reason in the past tense, for a transaction that has been abandoned.
    fn in_retrospect(self) -> &'static str {
        match self {
            Self::WriteConflict => "a concurrent transaction wrote to the same account",
            Self::LockConflict => "another transaction held the lock",
            Self::RolledBackByReader => "another transaction rolled it back",
            Self::NotSerializable => "committing could have violated serializability",
            Self::TooOldToCertify => "the oracle no longer had enough commit history to check for conflicts",
        }
    }
}

/// A transaction's status, as determined by its primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
pub enum TransactionStatus {
    #[display("committed at timestamp {it}")]
    Committed(Timestamp),
    #[display("rolled back")]
    RolledBack,
    /// The primary is still locked, and the lock has not expired.
    #[display("still running")]
    StillRunning,
}

/// A protocol message. A `ticket` is a worker's ID for one transaction attempt, and responses echo it.
#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    /// A client request to run the transaction named `what`. A retry has the same `number`, and `life` is the
    /// worker incarnation that it is addressed to.
    #[says("{order}")]
    #[detail("request {number}: run transaction {what} ({order})", what = transaction_name(what))]
    #[asks]
    Request { number: u64, life: u32, what: Arc<str>, order: TransactionRequest },
    #[says("{}", answer.label())]
    #[detail("response to request {number}: {}", answer.detail())]
    Reply { number: u64, answer: WorkerResponse },
    /// A worker tells every client that it has restarted. `life` is its new incarnation number. The message is not resent, so a
    /// client that misses it finds out when the worker refuses its next transaction that writes.
    #[says("restarted")]
    #[detail("the worker has restarted and has no memory of earlier requests")]
    Restarted { life: u32 },

    /// Asks the oracle for a start timestamp for the transaction attempt whose ID is `ticket`.
    #[says("get timestamp")]
    #[detail("requests a start timestamp")]
    #[asks]
    GetStartTs { ticket: u64 },
    #[says("timestamp {at}")]
    #[detail("the start timestamp is {at}")]
    StartTs { ticket: u64, at: Timestamp },
    /// Asks the oracle for a commit timestamp for the transaction attempt with ID `ticket`. Under serializable isolation, `looks`
    /// is its read set and `wrote` is its write set. Under snapshot isolation, both are empty.
    #[says("get commit time")]
    #[detail("requests a commit timestamp for transaction {what}, which started at timestamp {start}", what = transaction_name(what))]
    #[asks]
    GetCommitTs {
        ticket: u64,
        what: Arc<str>,
        start: Timestamp,
        looks: Arc<[Account]>,
        wrote: Arc<[Account]>,
    },
    #[says("{}", at.map_or_else(|_| "rejected".to_owned(), |at| format!("timestamp {at}")))]
    #[detail(
        "{}",
        at.map_or_else(|_| "the transaction may not commit".to_owned(), |at| format!("the commit timestamp is {at}"))
    )]
    CommitTs { ticket: u64, at: Result<Timestamp, AbortReason> },

    #[says("read {account}")]
    #[detail("read account “{account}” as of timestamp {start}")]
    #[asks]
    Read { ticket: u64, start: Timestamp, account: Account },
    #[says("{}", if cell.is_empty() { format!("{account} unchanged") } else { format_account(*account, &with_transaction_names(cell)) })]
    ReadResult { ticket: u64, account: Account, cell: LedgerEntries },
    /// A shard cannot serve a read yet, because `account` is locked by a transaction that may commit before the reader's
    /// snapshot. The other fields describe that transaction: `what` is its name, `by` is its start timestamp, and `primary` is
    /// the account with its primary lock. `ticket` identifies the reader's attempt.
    #[says("locked")]
    #[detail(
        "account “{account}” is locked by transaction {what} (start timestamp {by}, primary lock on \
         account “{primary}”)", what = transaction_name(what))]
    Busy { ticket: u64, account: Account, what: Arc<str>, by: Timestamp, primary: Account },

    /// A prewrite: locks `account` for the transaction that began at `start`, and stores `cell` as the account's uncommitted new
    /// value.
    #[says("prewrite {account}")]
    #[detail("prewrite {} at timestamp {start}, with the primary lock on account “{primary}”", format_account(*account, &with_transaction_names(cell)))]
    #[asks]
    Prewrite { ticket: u64, start: Timestamp, primary: Account, account: Account, cell: LedgerEntries },
    #[says("{}", if refused.is_none() { "prewritten" } else { "conflict" })]
    #[detail(
        "the prewrite of account “{account}” {}",
        refused.map_or_else(|| "succeeded".to_owned(), |why| format!("failed because {why}"))
    )]
    PrewriteResult { ticket: u64, account: Account, refused: Option<AbortReason> },
    #[says("commit {account}")]
    #[detail("commit the prewrite of account “{account}” (start timestamp {start}) at timestamp {at}")]
    #[asks]
    Commit { ticket: u64, start: Timestamp, account: Account, at: Timestamp },
    #[says("{}", if *done { "committed" } else { "lock lost" })]
    #[detail(
        "the write to account “{account}” {}",
        if *done { "is committed" } else { "cannot commit because its lock is gone" }
    )]
    Committed { ticket: u64, account: Account, done: bool },

    /// Asks the shard of the `primary` account for the status of the transaction that has locked `account`. That transaction has
    /// the name `what` and the start timestamp `of`.
    #[says("check status")]
    #[detail(
        "asks for the status of transaction {what} (start timestamp {of}), which has locked account \
         “{account}”", what = transaction_name(what))]
    #[asks]
    CheckStatus { ticket: u64, account: Account, what: Arc<str>, of: Timestamp, primary: Account },
    #[says("{}", if matches!(fate, TransactionStatus::Committed(_)) { "committed".to_owned() } else { fate.to_string() })]
    #[detail("transaction {what} is {fate}", what = transaction_name(what))]
    Status { ticket: u64, account: Account, what: Arc<str>, of: Timestamp, fate: TransactionStatus },
    /// Resolves the lock on `account` held by the transaction with start timestamp `of`: commits it or rolls it back, according
    /// to the status in `fate`.
    #[says("{}", if matches!(fate, TransactionStatus::Committed(_)) { "roll forward" } else { "roll back" })]
    #[detail("resolve the lock on account “{account}”, because transaction {what} is {fate}", what = transaction_name(what))]
    #[asks]
    ResolveLock { account: Account, what: Arc<str>, of: Timestamp, fate: TransactionStatus },
}
