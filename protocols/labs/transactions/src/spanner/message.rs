//! The messages between clients and leaders, between groups, and within a group.

use super::{BalanceChanges, Ballot, LockSet, LogRecord, TransactionAttempt};
use crate::household::{Account, LedgerEntries, format_account};
use sim::prelude::*;

pub type LedgerEntriesByAccount = Arc<[(Account, LedgerEntries)]>;

/// A response to one attempt at a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum AttemptResponse {
    /// The locks are granted for as long as the leader of ballot `held` leads. `cells` holds the accounts'
    /// current values.
    #[says("{}", format_values(cells))]
    #[detail("locks granted; {}", format_values(cells))]
    Locked { held: Ballot, cells: LedgerEntriesByAccount },
    /// The result of a snapshot read.
    #[says("{}", format_values(cells))]
    Seen { cells: LedgerEntriesByAccount },
    /// Confirms a `Release` request. The transaction held its locks the whole time, so its reads were consistent.
    #[says("locks released")]
    #[detail("the locks are now released, and the transaction had not lost any of them")]
    #[named("held")]
    LocksReleased,
    #[says("ok")]
    #[detail("committed at timestamp {at}")]
    Committed { at: Time },
    /// An older transaction took the locks before this one asked to commit.
    #[says("wounded")]
    #[detail("aborted because an older transaction needs the locks; the client must retry")]
    Wounded,
    /// The transaction had lost a lock when it asked to commit or release, so it is aborted.
    #[says("aborted")]
    #[detail("aborted because the transaction no longer holds all of its locks")]
    Aborted,
}

/// A client's commit request to one group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CommitRequest {
    pub txn: TransactionAttempt,
    /// The ballot in which this group's leader granted the locks.
    pub held: Ballot,
    /// The amount to add to each of this group's accounts.
    pub books: BalanceChanges,
    /// An account that identifies the coordinator: the group that stores it coordinates the transaction.
    pub primary: Account,
    /// The participating groups, with the coordinator first.
    pub groups: Arc<[u16]>,
    /// The node that the client believes to lead the coordinator group. Participant groups send their votes to it.
    pub to: ActorId,
}

#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    /// A client asks a leader to lock accounts and return their values.
    #[says("lock {}", join_with(claim.looks.iter(), ", "))]
    #[detail("lock and read {} for transaction “{txn}” ({})", format_accounts(&claim.looks), describe_lock_modes(claim))]
    #[asks]
    Read { txn: TransactionAttempt, claim: LockSet },
    /// A client asks to commit, after it has finished reading.
    #[says("commit")]
    #[detail("commit transaction “{}” ({}) with {} as the coordinator", it.txn, format_writes(&it.books), it.to)]
    #[asks]
    Commit(CommitRequest),
    /// A client ends a transaction without writing and releases its locks. The response says whether the transaction still held
    /// the locks that were granted in ballot `held`.
    #[says("release locks")]
    #[detail("release the locks of transaction “{txn}”")]
    #[asks]
    Release { txn: TransactionAttempt, held: Ballot },
    /// A client asks to read `accounts` as of timestamp `at`. Any replica may serve this snapshot read. `number` is the attempt's
    /// sequence number at the client.
    #[says("snapshot read")]
    #[detail("read {} at timestamp {at}", format_accounts(accounts))]
    #[asks]
    SnapshotRead { number: u64, at: Time, accounts: Arc<[Account]> },
    #[says("{}", answer.label())]
    #[detail("{}", answer.detail())]
    Reply { number: u64, answer: AttemptResponse },

    /// A participant group's vote, which its leader `by` sends to the coordinator group. `at` is the prepare timestamp, or `None`
    /// for a no vote. `primary` is an account that the coordinator group stores.
    #[says("{}", if at.is_some() { "prepared" } else { "vote no" })]
    #[detail("{}", describe_prepare_vote(txn, *at))]
    #[asks]
    Prepared { txn: TransactionAttempt, primary: Account, by: ActorId, at: Option<Time> },
    #[says("{}", if at.is_some() { "commit" } else { "abort" })]
    #[detail("{}", describe_decision(txn, *at))]
    Decision { txn: TransactionAttempt, at: Option<Time> },

    /// A candidate requests a vote in `ballot`, and the voter's log from index `from`. `holds` is the candidate's current ballot
    /// if it is already the leader and is only moving to a higher one. Voters then need not wait for its lease to expire.
    #[says("request vote")]
    #[detail("requests a vote in ballot {ballot}")]
    #[asks]
    RequestVote { ballot: Ballot, holds: Option<Ballot>, from: u64 },
    #[says("vote")]
    #[detail(
        "grants a vote in ballot {ballot}; the voter's log has {}{}",
        pluralize(*length, "record"),
        accepted.leader().map_or_else(String::new, |_| format!(" from ballot {accepted}"))
    )]
    Vote { ballot: Ballot, accepted: Ballot, length: u64, records: Arc<[LogRecord]> },
    /// Refuses a vote, because a lease granted to another leader lasts until `until`.
    #[says("lease active")]
    #[detail("cannot vote until {until}, when another leader's lease expires")]
    LeaseActive { until: Time },
    /// Rejects a message, because the replica has promised the higher ballot `promised`. `accepted` is the ballot of the last
    /// leader whose log the replica accepted.
    #[says("stale ballot")]
    #[detail("rejected because the replica has promised ballot {promised}")]
    StaleBallot { promised: Ballot, accepted: Ballot },

    /// The leader of `ballot` asks a follower to append `records` after the first `from` records of its log. `chosen` is the
    /// commit index, and a follower that has applied that many records may serve reads at timestamps up to `safe`. `sent` is the
    /// leader's `TT.now().earliest` when sending, which is where the renewed lease starts.
    #[says("{}", records.last().map_or_else(|| "heartbeat".to_owned(), LogRecord::label))]
    #[detail("the leader sends {}; the commit index is {chosen} and the safe time is {safe}", format_records(records, *from))]
    #[asks]
    #[routine(records.is_empty())]
    Append { ballot: Ballot, from: u64, records: Arc<[LogRecord]>, chosen: u64, safe: Time, sent: Time },
    /// A follower acknowledges that its log holds `length` records. This also renews the leader's lease from `sent`, which is
    /// copied from the `Append` being acknowledged. `idle` is true for a reply to a heartbeat that changed nothing.
    #[says("ack")]
    #[detail("acknowledges {} and extends the leader's lease", pluralize(*length, "log record"))]
    #[routine(*idle)]
    Ack { ballot: Ballot, length: u64, sent: Time, idle: bool },
    #[says("missing records")]
    #[detail("requests the log records after index {from}")]
    #[asks]
    CatchUp { ballot: Ballot, from: u64 },
}

fn describe_prepare_vote(txn: &TransactionAttempt, prepare_timestamp: Option<Time>) -> String {
    match prepare_timestamp {
        Some(at) => format!("prepared transaction “{txn}” with prepare timestamp {at}"),
        None => format!("cannot prepare transaction “{txn}” because its locks are not held"),
    }
}

fn describe_decision(txn: &TransactionAttempt, commit_timestamp: Option<Time>) -> String {
    match commit_timestamp {
        Some(at) => format!("commit transaction “{txn}” at timestamp {at}"),
        None => format!("abort transaction “{txn}”"),
    }
}

/// Formats log records as a list such as `record 3 (commit milk)`. `from` is the number of records that precede them in the log.
fn format_records(records: &[LogRecord], from: u64) -> String {
    let numbered = (from + 1..).zip(records).map(|(index, it)| format!("record {index} ({})", it.label()));
    join_or_fallback(numbered, ", ", "no new records")
}

/// Formats accounts as `ann and bob`.
pub(super) fn format_accounts(accounts: &[Account]) -> String {
    if accounts.is_empty() { "no accounts".to_owned() } else { sim::kit::join_as_prose_list(accounts) }
}

fn describe_lock_modes(locks: &LockSet) -> String {
    match &*locks.books {
        [] => "shared locks only".to_owned(),
        books => format!("exclusive locks on {}", format_accounts(books)),
    }
}

fn format_values(values: &LedgerEntriesByAccount) -> String {
    join_with(values.iter().map(|(account, cell)| format_account(*account, cell)), "; ")
}

/// Formats writes as a comma-separated list of accounts and signed amounts, such as `ann -60, bob +60`.
fn format_writes(changes: &BalanceChanges) -> String {
    let writes = changes.iter().map(|(account, amount)| format!("{account} {:+}", amount.0));
    join_or_fallback(writes, ", ", "no writes in this group")
}
