//! The inspector fields of each node, and two strips: the accounts with their locks, and the latest
//! transactions with their read-write conflicts.
//!
//! Conditions can refer to these fields. A shard has one field per account, plus `locked` (a count). A worker
//! has `open` and `life`. The oracle has `last` and `bound`. A client has `asks`, `waits` and `queue`.

use super::fact::{ORACLE_ROLE, SHARD_ROLE, WORKER_ROLE};
use super::store::Lock;
use super::worker::FinishedTransaction;
use super::worker::TransactionPhase::*;
use super::{AccountRow, Actor, DurableState, Percolator, TimestampOracle, Worker};
use crate::bank::Coins;
use crate::household::view::{ShownAccount, ShownLock};
use crate::household::{
    self, Account, LedgerEntries, balance, format_entries, transaction_name, with_transaction_names,
};
use sim::kit::inspector::*;

/// The maximum number of accounts that the inspector lists for a shard. It lists the highest-numbered ones.
const MAX_SHOWN_ACCOUNTS: usize = 8;
const MAX_SHOWN_TRANSACTIONS: usize = 6;

pub(super) fn describe_actor(_: ActorId, state: Option<&Actor>, disk: &DurableState, view: &mut ActorView) {
    match state {
        Some(Actor::Oracle(oracle)) => describe_oracle(oracle, view),
        Some(Actor::Worker(worker)) => describe_worker(worker, view),
        Some(Actor::Shard(shard)) => {
            view.set_heading(SHARD_ROLE, "Shard");
            describe_rows(shard.store(), Some(shard.opening), view);
        }
        Some(Actor::Client(client)) => client.fill_view(view, |request| request.ask.to_string()),
        None if disk.bound.0 > 0 => {
            view.add_field("bound", "timestamp limit on disk", disk.bound, "oracle-started")
        }
        None => describe_rows(disk, None, view),
    }
}

fn describe_oracle(oracle: &TimestampOracle, view: &mut ActorView) {
    view.set_heading(ORACLE_ROLE, "Timestamp oracle");
    view.badge = format!("timestamp {}", oracle.last_timestamp());
    view.subline = format!("Last issued timestamp {}", oracle.last_timestamp());
    view.add_field("last", "last timestamp", oracle.last_timestamp(), "");
    view.add_field("bound", "timestamp limit on disk", oracle.reserved_timestamp_limit(), "oracle-started");
}

fn describe_worker(worker: &Worker, view: &mut ActorView) {
    view.set_heading(WORKER_ROLE, "Worker");
    let phases = worker.open_transactions().map(|open| {
        let phase = match open.phase {
            BackingOff => "is waiting to retry",
            AwaitingStartTimestamp => "is getting a start timestamp",
            Reading => "is reading",
            Prewriting => "is prewriting",
            AwaitingCommitTimestamp if open.lacks.is_some() => {
                "was declined and is reporting its read set to the oracle"
            }
            AwaitingCommitTimestamp => "is getting a commit timestamp",
            Commits(_) => "is committing its primary key",
            Spreads(_) => "is committing its secondary keys",
        };
        format!("{} {phase}", transaction_name(&open.what))
    });
    view.subline = join_or_fallback(phases, "; ", "No open transactions");
    view.add_field("incarnation", "incarnation", worker.incarnation(), "worker-started");
    view.add_field("open", "open transactions", worker.open_transactions().len(), "begins");
}

/// Adds a shard's locks and accounts to the inspector `view`. Each account shows its balance, computed from
/// `initial_balance`. For a shard that is down, `initial_balance` is `None` and the ledger entries on disk are shown instead.
fn describe_rows(store: &DurableState, initial_balance: Option<Coins>, view: &mut ActorView) {
    let rows = || store.rows().rev().take(MAX_SHOWN_ACCOUNTS);
    let locks = rows().filter_map(|(account, row)| Some((account, row.lock.as_ref()?)));
    let locked: Vec<_> = locks
        .map(|(account, lock)| format!("{account} locked by {}", transaction_name(&lock.what)))
        .collect();
    if store.rows().next().is_none() {
        return;
    }
    view.subline = join_or_fallback(&locked, ", ", "No locks held");
    view.add_field("locked", "locked accounts", locked.len(), "locks");
    for (account, row) in rows() {
        let cell = row.versions.last().map_or(&[][..], |version| &version.cell);
        let holds = initial_balance.map_or_else(|| format_entries(cell), |it| balance(cell, it).to_string());
        let name = account.holder_name_without_number();
        view.add_field(name, name, holds, "commits");
    }
}

// --- strips ---

pub(super) fn state_panels(cluster: &Cluster<'_, Percolator>) -> Vec<StatePanel> {
    vec![accounts_panel(cluster), transactions_panel(cluster)]
}

fn accounts_panel(cluster: &Cluster<'_, Percolator>) -> StatePanel {
    let (opening, nodes) = (cluster.settings.initial_balance, cluster.settings.node_layout());
    let stores = nodes.shards().filter_map(|shard| cluster.latest_durable_state(shard, Actor::store));
    let of_lock = |lock: &Lock| ShownLock {
        what: transaction_name(&lock.what).into(),
        would: Some(balance(&lock.cell, opening)),
        detail: format!("the primary lock is on account “{}”", lock.primary),
    };
    let of_row = |(account, row): (Account, &AccountRow)| {
        let cell = row
            .versions
            .last()
            .map_or_else(LedgerEntries::default, |version| with_transaction_names(&version.cell));
        (account, ShownAccount { cell, lock: row.lock.as_ref().map(of_lock) })
    };
    let shown = stores.flat_map(DurableState::rows).map(of_row).collect();
    household::view::accounts_table_panel(&shown, |account| nodes.shard_of(account), opening)
}

/// Whether `reader` read an account that `writer` wrote, but did not see that write. `writer` must have committed, and must have
/// started before `reader` committed. If `reader` has no commit timestamp, its start timestamp is used instead.
fn has_missed_write(reader: &FinishedTransaction, writer: &FinishedTransaction) -> bool {
    let is_missing =
        |account| reader.seen.get(account).is_some_and(|cell| cell.iter().all(|it| it.what != writer.what));
    let before = !writer.refused && writer.at.is_some() && writer.start < reader.at.unwrap_or(reader.start);
    before && writer.order.books.iter().any(|(account, _)| is_missing(account))
}

/// Whether `reader` missed a write that committed before it began, which violates snapshot isolation.
fn has_missed_earlier_commit(reader: &FinishedTransaction, writer: &FinishedTransaction) -> bool {
    has_missed_write(reader, writer) && writer.at.is_some_and(|at| at <= reader.start)
}

fn transactions_panel(cluster: &Cluster<'_, Percolator>) -> StatePanel {
    let workers = cluster.running(Actor::worker);
    let mut past: Vec<(ActorId, &FinishedTransaction)> =
        workers.flat_map(|(id, worker)| worker.finished_transactions().map(move |past| (id, past))).collect();
    past.sort_unstable_by_key(|(_, past)| (past.at.unwrap_or(past.start), past.start));

    let row = |(worker, one): &(ActorId, &FinishedTransaction)| {
        let others = || past.iter().map(|(_, other)| *other).filter(|other| other.what != one.what);
        let missed = others().filter(|other| has_missed_write(one, other));
        let missed: Vec<String> = missed.map(|other| transaction_name(&other.what)).collect();
        // Every dependency cycle has a pivot with both an incoming and an outgoing conflict (Cahill, Röhm and
        // Fekete).
        let is_pivot = !missed.is_empty() && others().any(|other| has_missed_write(other, one));
        let is_anomalous = is_pivot || others().any(|other| has_missed_earlier_commit(one, other));
        let tone = if is_anomalous { Emphasis::Divergent } else { Emphasis::Plain };
        let entries = vec![
            TableEntry::new(format!("{}{}", one.order, if one.refused { " (declined)" } else { "" })),
            TableEntry::new(one.start.to_string()),
            TableEntry::new(one.at.map_or_else(String::new, |at| at.to_string())),
            TableEntry::new(missed.join(", ")).emphasised(tone),
        ];
        TableRow::with_label(Some(*worker), transaction_name(&one.what), entries)
    };
    let legend = "An outline marks a transaction that missed a write committed before it started, or that has \
                  both incoming and outgoing read-write conflicts.";
    let rows = past.iter().rev().take(MAX_SHOWN_TRANSACTIONS).map(row);
    StatePanel::table("Transactions", legend, ["operation", "start", "commit", "did not see"], rows)
}
