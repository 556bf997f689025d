//! Reads clients' transactions back from the history, and explains isolation anomalies among them for the labs' pictures.

use super::{Account, LedgerEntries, LedgerEntry};
use crate::bank::Coins;
use crate::whiteboard_helpers::diagram_time_range;
use sim::prelude::*;
use sim::whiteboard::TraceSoFar;

/// How many of the newest transactions are searched for an anomaly.
const MAX_TRANSACTIONS_SCANNED_FOR_ANOMALIES: usize = 12;

/// Returns what a lab calls the transaction that makes a purchase.
type NameFormat = fn(&str) -> String;

/// A transaction as its client saw it.
#[derive(Clone, Debug)]
pub struct ClientTransaction {
    pub operation: OperationRecord,
    /// The ledger entries that the transaction read from each account, such as `milk-60` for a withdrawal of 60. Empty until the
    /// client has a response.
    reads: Vec<(Account, Vec<Value>)>,
    /// The ledger entry that the transaction appends to each account that it writes. For example, `milk-60` is a withdrawal of 60
    /// by the transaction named “milk”.
    writes: Vec<(Account, Value)>,
    /// The accounts that the transaction reads.
    pub read_set: Vec<Account>,
    /// Whether this transaction's reads are evidence of an isolation anomaly, such as write skew. If so, they are highlighted
    /// when the transaction is drawn.
    pub is_part_of_anomaly: bool,
}

/// Splits a ledger entry into its transaction's name and signed amount: `milk-60` gives `milk` and −60.
fn parse_ledger_entry(entry: &Value) -> Option<(&str, Coins)> {
    let Value::Text(text) = entry else { return None };
    let (name, amount) = text.split_at(text.rfind(['+', '-'])?);
    Some((name, Coins(amount.parse().ok()?)))
}

/// Parses one history operation, such as `["r", "ann", entries]`, into its account and the value read or appended, if present.
/// Returns `None` unless the operation's function is `function_name` (`r` or `append`).
fn parse_history_op<'a>(step: &'a Value, function_name: &str) -> Option<(Account, Option<&'a Value>)> {
    let Value::List(parts) = step else { return None };
    let [Value::Text(function), Value::Text(account), rest @ ..] = &parts[..] else { return None };
    Some((Account::parse(account).ok().filter(|_| **function == *function_name)?, rest.first()))
}

impl ClientTransaction {
    fn new(operation: OperationRecord) -> Self {
        let (mut reads, mut writes, mut read_set) = (Vec::new(), Vec::new(), Vec::new());
        for input in &operation.input {
            read_set.extend(parse_history_op(input, "r").map(|(account, _)| account));
            let append = parse_history_op(input, "append");
            writes.extend(append.and_then(|(account, entry)| Some((account, entry?.clone()))));
        }
        for output in &operation.output {
            if let Some((account, Some(Value::List(entries)))) = parse_history_op(output, "r") {
                reads.push((account, entries.to_vec()));
            }
        }
        Self { operation, reads, writes, read_set, is_part_of_anomaly: false }
    }

    /// The transaction's name, a purchase such as “milk”, taken from the ledger entry that it writes. Returns `None` for a
    /// read-only transaction, whose name the history does not record.
    pub fn recorded_transaction_name(&self) -> Option<&str> {
        parse_ledger_entry(&self.writes.first()?.1).map(|(name, _)| name)
    }

    /// When the client got its response, or [`Time::MAX`] if it is still waiting.
    pub fn completed_at(&self) -> Time {
        self.operation.completed.unwrap_or(Time::MAX)
    }

    /// The balances that the transaction read, each formatted as account name and balance, such as `ann 100`. `initial_balance` is each
    /// account's initial balance.
    pub fn format_balances_read(&self, initial_balance: Coins) -> Vec<String> {
        let booked = |entries: &[Value]| entries.iter().filter_map(parse_ledger_entry).map(|it| it.1).sum();
        let reads = self.reads.iter();
        reads.map(|(account, entries)| format!("{account} {}", initial_balance + booked(entries))).collect()
    }

    /// The entries that the transaction read from `account`, or `None` until the client has a response that says so.
    pub fn entries_read(&self, account: Account) -> Option<LedgerEntries> {
        let (_, entries) = self.reads.iter().find(|(read, _)| *read == account)?;
        let parsed = entries.iter().filter_map(parse_ledger_entry);
        Some(parsed.map(|(what, amount)| LedgerEntry { what: what.into(), amount }).collect())
    }

    /// The amount that the transaction adds to each account that it writes.
    pub fn changes(&self) -> impl Iterator<Item = (Account, Coins)> {
        self.writes.iter().filter_map(|(account, entry)| Some((*account, parse_ledger_entry(entry)?.1)))
    }

    pub fn is_read_only(&self) -> bool {
        self.writes.is_empty()
    }

    /// Finds an account where this transaction saw the write of `other`, or missed it if `has_seen_write` is false. Only accounts
    /// that this transaction read count. Returns `None` if there is none, or if `other` failed or is this same transaction.
    fn find_account_by_write_visibility(&self, other: &Self, has_seen_write: bool) -> Option<Account> {
        let is_meant = |(account, entry): &&(Account, Value)| {
            let mut reads = self.reads.iter();
            reads.any(|(read, entries)| read == account && entries.contains(entry) == has_seen_write)
        };
        let applies =
            other.operation.outcome != OperationOutcome::Failed && other.operation.id != self.operation.id;
        other.writes.iter().find(is_meant).map(|(account, _)| *account).filter(|_| applies)
    }

    /// Returns a copy of this transaction with its `is_part_of_anomaly` flag set to the given value.
    fn with_anomaly_flag(&self, is_part_of_anomaly: bool) -> Self {
        Self { is_part_of_anomaly, ..self.clone() }
    }

    /// The transaction as a noun phrase, such as "c1's read".
    fn describe(&self, format_name: NameFormat) -> String {
        let client = self.operation.client;
        self.recorded_transaction_name()
            .map_or_else(|| format!("{client}'s read"), |name| format!("{client}'s {}", format_name(name)))
    }
}

/// The transactions to draw in a lab's diagram, and any isolation anomaly among them.
pub struct ShownTransactions {
    /// The transactions to draw, oldest first.
    pub transactions: Vec<ClientTransaction>,
    /// A description of the isolation anomaly among these transactions, if there is one.
    pub anomaly: Option<String>,
}

impl ShownTransactions {
    /// Selects the transactions to draw. If the diagram is showing a violation, they are the ones that demonstrate it, provided
    /// that those can be identified. Failing that, they are the newest `max_transactions` that read one household (pair of
    /// accounts). It is the household of `suspect_account` if that is given, and otherwise that of the newest transaction.
    pub fn select(
        past: &TraceSoFar<'_>,
        suspect_account: Option<Account>,
        max_transactions: usize,
        format_name: NameFormat,
    ) -> Self {
        let is_recent = past.shown_violation().is_some();
        let operations = past.operations((diagram_time_range(past).0, past.time_in_view()));
        let newest = operations.into_iter().rev().take(2 * MAX_TRANSACTIONS_SCANNED_FOR_ANOMALIES);
        let mut transactions: Vec<_> = newest.map(ClientTransaction::new).collect();
        let account = suspect_account.or_else(|| transactions.first()?.read_set.first().copied());
        let pair = account.map(Account::household);
        transactions.retain(|it| it.read_set.iter().any(|account| Some(account.household()) == pair));
        transactions.truncate(MAX_TRANSACTIONS_SCANNED_FOR_ANOMALIES);
        transactions.reverse();
        let proof = past.counterexample_operations().into_iter().filter(|_| is_recent);
        let proof: Vec<_> = proof.map(ClientTransaction::new).collect();
        let is_proven = !proof.is_empty();
        let suspects = if is_proven { &proof } else { &transactions };
        let pairs = suspects.iter().flat_map(|one| suspects.iter().map(move |other| [one, other]));
        let found = pairs.filter(|_| is_recent).find_map(|[one, other]| {
            Some((describe_pairwise_anomaly(one, other, format_name)?, [one, other]))
        });
        let flag = |it: &ClientTransaction| it.with_anomaly_flag(true);
        let (anomaly, mut transactions) = match found {
            Some((text, [one, other])) => (Some(text), transactions_in_anomaly(one, other, &transactions)),
            None if is_proven => {
                (describe_dependency_cycle(&proof, format_name), proof.iter().map(flag).collect())
            }
            None => (None, latest_transactions_including_a_writer(transactions, max_transactions)),
        };
        transactions.truncate(max_transactions + 1);
        transactions.sort_by_key(|transaction| transaction.operation.invoked_by);
        Self { transactions, anomaly }
    }

    /// Both accounts of each household that these transactions read, for at most two households. If there are none, returns the
    /// accounts of household 0.
    pub fn household_accounts(&self) -> Vec<Account> {
        let mut accounts = Vec::new();
        for account in self.transactions.iter().flat_map(|transaction| &transaction.read_set) {
            if accounts.len() < 4 && !accounts.contains(account) {
                accounts.extend(Account::of_household(account.household()));
            }
        }
        if accounts.is_empty() { Account::of_household(0).to_vec() } else { accounts }
    }
}

/// Returns the last `count` transactions of `all`, making sure that one of them writes if possible. If they are all read-only,
/// the latest writer before them replaces the oldest. `count` must be at least 1.
fn latest_transactions_including_a_writer(
    mut all: Vec<ClientTransaction>,
    count: usize,
) -> Vec<ClientTransaction> {
    let mut newest = all.split_off(all.len().saturating_sub(count));
    let write = all.into_iter().rfind(|transaction| !transaction.writes.is_empty());
    if let Some(write) = write.filter(|_| newest.iter().all(|transaction| transaction.writes.is_empty())) {
        newest.insert(0, write);
        newest.remove(1);
    }
    newest
}

/// Returns the transactions to draw for an anomaly in which `reader` did not see the write of `missed_writer`. Those two come
/// first. A third follows if `recent` has one that began after `missed_writer` completed and whose write `reader` did see.
fn transactions_in_anomaly(
    reader: &ClientTransaction,
    missed_writer: &ClientTransaction,
    recent: &[ClientTransaction],
) -> Vec<ClientTransaction> {
    let is_mutual = missed_writer.find_account_by_write_visibility(reader, false).is_some()
        && missed_writer.completed_at() > reader.operation.invoked;
    let is_later = |it: &ClientTransaction| it.operation.invoked > missed_writer.completed_at();
    let seen =
        recent.iter().find(|it| is_later(it) && reader.find_account_by_write_visibility(it, true).is_some());
    let pair = [reader.with_anomaly_flag(true), missed_writer.with_anomaly_flag(is_mutual)];
    pair.into_iter().chain(seen.cloned()).collect()
}

/// Names and explains the anomaly (read skew, stale read, lost update or write skew) in which `reading` missed a write by
/// `writing`. Returns `None` if these two transactions alone show no anomaly.
fn describe_pairwise_anomaly(
    reading: &ClientTransaction,
    writing: &ClientTransaction,
    format_name: NameFormat,
) -> Option<String> {
    let account = reading.find_account_by_write_visibility(writing, false)?;
    let both_committed = reading.operation.is_ok() && writing.operation.is_ok();
    let (reader, writer) = (reading.describe(format_name), writing.describe(format_name));
    let shared =
        reading.writes.iter().find(|(account, _)| writing.writes.iter().any(|(its, _)| its == account));
    if let Some(seen) = reading.find_account_by_write_visibility(writing, true) {
        Some(format!(
            "Read skew: {reader} saw the write of {writer} to {seen}, but not its write to {account}."
        ))
    } else if writing.operation.is_ok() && writing.completed_at() < reading.operation.invoked {
        Some(format!(
            "Stale read: {reader} missed the write of {writer} to {account}, which was acknowledged before it began."
        ))
    } else {
        writing.find_account_by_write_visibility(reading, false).filter(|_| both_committed)?;
        Some(match shared {
            Some((account, _)) => format!(
                "Lost update: {reader} and {writer} read the same version of {account}, and both committed a write to it."
            ),
            None => format!(
                "Write skew: {reader} and {writer} each read the account that the other changed, missed that change, and committed."
            ),
        })
    }
}

/// Returns a sentence that explains why the transactions in `proof`, the checker's counterexample, have no serial order. It lists
/// up to four cases in which one of them saw or missed another's write, and is `None` if there are none. It is used when no two
/// transactions show the anomaly on their own.
fn describe_dependency_cycle(proof: &[ClientTransaction], format_name: NameFormat) -> Option<String> {
    let mut edges = Vec::new();
    for (one, other) in proof.iter().flat_map(|one| proof.iter().map(move |other| (one, other))) {
        let missed = one
            .find_account_by_write_visibility(other, false)
            .filter(|_| other.find_account_by_write_visibility(one, true).is_none());
        let edge =
            one.find_account_by_write_visibility(other, true).map(|_| "saw").or(missed.map(|_| "missed"));
        edges.extend(
            edge.map(|verb| format!("{} {verb} {}", one.describe(format_name), other.describe(format_name))),
        );
    }
    edges.truncate(4);
    (!edges.is_empty())
        .then(|| format!("No serial order fits these transactions: {}.", join_as_prose_list(&edges)))
}
