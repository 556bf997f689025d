//! The inspector fields and strips of this lab.
//!
//! Conditions can refer to these fields. A coordinator has `life`, `open`, `undecided` and `untold` (commits
//! that are not fully acknowledged). A participant has one field per account, plus `in_doubt`, `waiting`,
//! `held` (the locked accounts) and `latest` (its last log record, in words). Both have `forced`, the latest record that they
//! forced to disk. A client has `asks`, `waits` and `queue`.

use super::fact::{COORDINATOR_ROLE, PARTICIPANT_ROLE, format_changes};
use super::locks::{Lock, LockMode, LockRequest};
use super::log::LogRecord;
use super::scan::money_totals;
use super::shard::ParticipantStage;
use super::{Actor, Coordinator, Shard, TransactionId, TransactionLog, TransactionPhase, TwoPhaseCommit};
use crate::bank::views_and_metrics::{log_strip, money_gauge, node_logs};
use crate::bank::{Account, Coins, WriteAheadLog};
use sim::kit::inspector::*;

/// How many of a log's newest records are searched for one that was forced.
const MAX_RECORDS_SEARCHED: usize = 64;

pub(super) fn describe_actor(id: ActorId, state: Option<&Actor>, log: &TransactionLog, view: &mut ActorView) {
    match state {
        Some(Actor::Coordinator(coordinator)) => describe_coordinator(coordinator, view),
        Some(Actor::Shard(shard)) => describe_participant(shard, view),
        Some(Actor::Client(client)) => client.fill_view(view, |request| request.ask.label()),
        None if id.is_client() => {}
        None => describe_crashed_node(log, view),
    }
}

fn describe_coordinator(coordinator: &Coordinator, view: &mut ActorView) {
    view.set_heading(COORDINATOR_ROLE, "Coordinator");
    let open = coordinator.open_transactions();
    let undecided = open.values().filter(|open| open.is_undecided()).count();
    let untold = open.values().filter(|open| matches!(open.phase, TransactionPhase::Telling(_))).count();
    view.subline = match (undecided, untold) {
        (0, 0) => "No open transactions".to_owned(),
        (n, 0) => format!("Deciding {}", pluralize(n as u64, "transaction")),
        (0, n) => format!("Announcing {}", pluralize(n as u64, "commit")),
        (n, m) => format!("{n} undecided, {m} awaiting ACKs"),
    };
    if !open.is_empty() {
        view.badge = format!("{} open", open.len());
    }
    view.add_field("incarnation", "incarnation", coordinator.incarnation(), "coordinator-started");
    let phases = open.iter().map(|(id, open)| match &open.phase {
        TransactionPhase::Executing => format!("{id} executing"),
        TransactionPhase::Voting => format!("{id} collecting votes"),
        TransactionPhase::Logging(_) => format!("{id} decided, not durable"),
        TransactionPhase::Telling(_) => format!("{id} committed, not acknowledged by all"),
    });
    view.add_field("open", "open transactions", join_or_fallback(phases, "; ", "none"), "begun");
    view.add_field("undecided", "undecided transactions", undecided, "decided");
    view.add_field("unacknowledged", "unacknowledged commits", untold, "logged");
    add_transaction_log_fields(coordinator.write_ahead_log().log(), view);
    add_forced_record_field(coordinator.write_ahead_log(), view);
}

fn describe_participant(shard: &Shard, view: &mut ActorView) {
    view.set_heading(PARTICIPANT_ROLE, "Participant");
    let (in_doubt, waiting) = shard.blocked_transaction_counts();
    view.subline = match (in_doubt, waiting) {
        (0, 0) => "No blocked transactions".to_owned(),
        (0, n) => format!("{} waiting for a lock", pluralize(n, "transaction")),
        (n, 0) => format!("{} in doubt", pluralize(n, "transaction")),
        (n, m) => format!("{n} in doubt, {m} waiting for a lock"),
    };
    if in_doubt > 0 {
        view.badge = format!("{in_doubt} in doubt");
    }
    let held = shard.locks().iter().flat_map(|(account, lock)| {
        lock.holders.iter().map(move |claim| format!("{account} by {}", claim.age.id))
    });
    view.add_field("in_doubt", "transactions in doubt", in_doubt, "blocked");
    view.add_field("waiting", "waiting for a lock", waiting, "blocked");
    view.add_field("locks", "locked accounts", join_or_fallback(held, ", ", "none"), "executed");
    for (account, coins) in shard.balances() {
        view.add_field(account.name(), account.name(), coins, "committed");
    }
    add_transaction_log_fields(shard.log(), view);

    let latest = match shard.log().records().last() {
        Some(LogRecord::Prepare { .. }) => "prepared",
        Some(LogRecord::Committed(_)) => "committed",
        Some(LogRecord::Aborted(_)) => "aborted",
        _ => "none",
    };
    view.add_field("latest", "latest logged state", latest, "");
    add_forced_record_field(shard.write_ahead_log(), view);
}

/// Adds the latest prepare or commit record that has reached the disk, if there is one.
fn add_forced_record_field(disk: &WriteAheadLog<TransactionLog>, view: &mut ActorView) {
    let durable = (0..disk.durable_record_count()).rev().take(MAX_RECORDS_SEARCHED);
    let forced = durable
        .filter_map(|index| disk.log().records().get(index))
        .find(|record| record.is_forced_for_transaction());
    if let Some(record) = forced {
        view.add_field("forced", "latest forced record", record, "");
    }
}

/// Fills in the fields of a node that is down, from its disk.
fn describe_crashed_node(log: &TransactionLog, view: &mut ActorView) {
    if log.life > 0 {
        view.add_field("incarnation", "incarnation on disk", log.life, "coordinator-started");
        view.add_field("unacknowledged", "unacknowledged commits", log.unfinished.len(), "logged");
    }
    for (account, coins) in log.written_balances() {
        view.add_field(account.name(), account.name(), coins, "committed");
    }
    add_transaction_log_fields(log, view);
}

fn add_transaction_log_fields(log: &TransactionLog, view: &mut ActorView) {
    for (id, prepared) in &log.prepared {
        let changes = format_changes(&prepared.changes);
        view.add_field("prepared", "prepared transaction", format!("{id} ({changes})"), "prepared");
    }
    view.add_field("records", "log records", log.records().len(), "");
}

// --- strips ---

pub(super) fn state_panels(cluster: &Cluster<'_, TwoPhaseCommit>) -> Vec<StatePanel> {
    vec![accounts_panel(cluster), money_panel(cluster), logs_panel(cluster)]
}

fn money_panel(cluster: &Cluster<'_, TwoPhaseCommit>) -> StatePanel {
    let logs = || node_logs(cluster, Actor::log_with_durable_len);
    let known = |id: &TransactionId| {
        logs().any(|(_, it, _)| it.unfinished.contains_key(id) || it.committed.contains(id))
    };
    let (in_accounts, in_transit) = money_totals(cluster, known);
    let total = cluster.settings.account_placement().total_money();
    let legend = "Money in accounts, plus committed transfers that a participant has not applied yet.";
    StatePanel::gauges("All money", legend, [money_gauge(in_accounts, in_transit, total)])
}

fn logs_panel(cluster: &Cluster<'_, TwoPhaseCommit>) -> StatePanel {
    let logs = node_logs(cluster, Actor::log_with_durable_len);
    log_strip(logs.map(|(node, log, durable_count)| (node, log.records(), durable_count)), |record| {
        (record.transaction_id().map_or(0, TransactionId::log_record_colour_index), record.to_string())
    })
}

fn accounts_panel(cluster: &Cluster<'_, TwoPhaseCommit>) -> StatePanel {
    let branches = cluster.settings.account_placement();
    let shards = cluster.nodes_with_disks(Actor::shard).filter(|(id, ..)| branches.is_shard(*id));
    let rows = shards.map(|(id, shard, disk)| {
        let entry = |account: Account| match branches.shard_of(account) == id {
            true => account_cell(account, shard, shard.map_or(disk, Shard::log), branches.opening),
            false => TableEntry::default(),
        };
        TableRow::for_actor(id, branches.accounts().map(entry))
    });
    let legend = "Coloured accounts are locked. A question mark means that the participant is in doubt.";
    StatePanel::table("Accounts", legend, branches.accounts(), rows)
}

/// An account's table cell: `100`, `100 → 80` while a writer is active, or `100 or 80?` while the writer is
/// in doubt.
fn account_cell(account: Account, shard: Option<&Shard>, log: &TransactionLog, opening: Coins) -> TableEntry {
    let balance = log.balance(account, opening);
    let Some(shard) = shard else { return crashed_account_cell(account, log, balance) };
    let Some(lock) = shard.locks().get(account) else { return TableEntry::new(balance.to_string()) };
    let writer = lock.holders.iter().find(|claim| claim.mode == LockMode::Exclusive);
    let task = writer.and_then(|claim| shard.transactions().get(&claim.age.id));
    let after = task.and_then(|task| {
        let change = task.changes.iter().find(|change| change.account == account)?;
        Some((change.after, task.stage == ParticipantStage::InDoubt))
    });
    let text = match after {
        None => balance.to_string(),
        Some((after, false)) => format!("{balance} → {after}"),
        Some((after, true)) => format!("{balance} or {after}?"),
    };
    let tooltip = describe_lock(lock, after.is_some_and(|(_, in_doubt)| in_doubt));
    TableEntry::new(text).emphasised(Emphasis::InTransition).with_tooltip(tooltip)
}

fn describe_lock(lock: &Lock, in_doubt: bool) -> String {
    let names = |claims: &[LockRequest]| join_as_prose_list(claims.iter().map(|claim| claim.age.id));
    let how = match (in_doubt, lock.holders.first().map(|claim| claim.mode)) {
        (true, _) => " (in doubt)",
        (false, Some(LockMode::Shared)) => " (shared lock)",
        _ => "",
    };
    let waiting = (!lock.waiters.is_empty()).then(|| format!(", with {} waiting", names(&lock.waiters)));
    format!("locked by {}{how}{}", names(&lock.holders), waiting.unwrap_or_default())
}

/// An account's table cell for a participant that is down, showing what it will recover.
fn crashed_account_cell(account: Account, log: &TransactionLog, balance: Coins) -> TableEntry {
    let mut prepared = log.prepared.iter().flat_map(|(id, it)| it.changes.iter().map(move |c| (id, c)));
    match prepared.find(|(_, change)| change.account == account) {
        None => TableEntry::new(balance.to_string()).emphasised(Emphasis::Faint),
        Some((id, change)) => TableEntry::new(format!("{balance} or {}?", change.after))
            .emphasised(Emphasis::InTransition)
            .with_tooltip(format!("transaction {id} is prepared, but the log has no outcome for it")),
    }
}
