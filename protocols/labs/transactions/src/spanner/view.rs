//! The inspector fields of each replica, and three strips: TrueTime intervals and commit timestamps relative
//! to true time, the latest transactions in timestamp order, and the accounts.
//!
//! Conditions can refer to these fields. A replica has `safe` (in milliseconds), `log`, `open` and one field
//! per account. A client has `asks`, `waits` and `queue`.

use super::fact::{LEADER_ROLE, REPLICA_ROLE};
use super::groups::LeaderCache;
use super::transaction_manager::TransactionPhase::{self, *};
use super::{Actor, DurableState, Replica, Spanner, TransactionAttempt};
use crate::bank::Coins;
use crate::household::view::{ShownAccount, ShownLock};
use crate::household::{self, Account, balance, format_entries};
use clocks::sync::signed_difference_nanos;
use sim::kit::inspector::*;
use sim::view::{ClockOffsetChart, ClockOffsetRow, ClockReading};
use std::sync::Arc;

/// The maximum number of accounts listed in a replica's state view. If there are more, the newest are shown.
const MAX_SHOWN_ACCOUNTS: usize = 8;
const MAX_SHOWN_TRANSACTIONS: usize = 8;

pub(super) fn describe_actor(_: ActorId, state: Option<&Actor>, disk: &DurableState, view: &mut ActorView) {
    match state {
        Some(Actor::Replica(replica)) => describe_replica(replica, view),
        Some(Actor::Client(client)) => client.fill_view(view, |request| request.ask.to_string()),
        None => describe_disk(disk, view),
    }
}

fn describe_replica(replica: &Replica, view: &mut ActorView) {
    let base = replica.core();
    let group = format!("group {}", replica.group + 1);
    if let Some(leader) = replica.as_leader() {
        view.set_heading(LEADER_ROLE, &format!("Leader of {group}"));
        let open = leader.transaction_manager().open_transactions();
        let open: Vec<String> = open.map(|(txn, open)| describe_phase(txn, &open.phase)).collect();
        view.subline = join_or_fallback(&open, "; ", "No open transactions");
        view.add_field("open", "open transactions", open.len(), "timestamped");
        view.add_field("last", "last timestamp", base.last, "timestamped");
        view.add_field("lease", "lease expiry", leader.lease_expiry(), "leads");
    } else {
        view.set_heading(REPLICA_ROLE, &format!("Replica in {group}"));
        let leader = base.disk.accepted.leader();
        view.subline = leader.map_or("No known leader".to_owned(), |it| format!("Following {it}"));
    }
    view.add_field("safe", "safe time", base.safe, "");
    if base.pending_read_count() > 0 {
        view.add_field("readers", "reads waiting for safe time", base.pending_read_count(), "read-delayed");
    }
    describe_disk(&base.disk, view);
}

fn describe_phase(txn: &TransactionAttempt, phase: &TransactionPhase) -> String {
    match phase {
        WaitingForLocks => format!("“{txn}” is waiting for a lock"),
        HoldingLocks => format!("“{txn}” holds its locks"),
        Decides { .. } => format!("“{txn}” is waiting for other groups to prepare"),
        Prepares { .. } => format!("“{txn}” is preparing"),
        Commits { at, .. } => format!("“{txn}” is in commit wait until {at}"),
    }
}

fn describe_disk(disk: &DurableState, view: &mut ActorView) {
    view.add_field("log", "log records", disk.log.len(), "applied");
    let prepared: Vec<String> = disk.store.prepared.keys().map(|txn| format!("“{txn}”")).collect();
    if !prepared.is_empty() {
        view.add_field("prepared", "prepared transactions", prepared.join(", "), "prepared");
    }
    for (account, versions) in disk.store.versions_by_account().rev().take(MAX_SHOWN_ACCOUNTS) {
        let bookings = versions.last().map_or(&[][..], |version| &version.cell);
        let name = account.holder_name_without_number();
        view.add_field(name, name, format_entries(bookings), "applied");
    }
}

// --- strips ---

pub(super) fn state_panels(cluster: &Cluster<'_, Spanner>) -> Vec<StatePanel> {
    vec![clocks_panel(cluster), transactions_panel(cluster), accounts_panel(cluster)]
}

/// Builds a chart with one row per running replica, which shows its TrueTime interval and the timestamps of its transactions in
/// commit wait, as offsets from true time.
fn clocks_panel(cluster: &Cluster<'_, Spanner>) -> StatePanel {
    let row = |(actor, replica): (ActorId, &Replica)| {
        let wall = cluster.clock(actor)?.wall_clock(cluster.now);
        let now = cluster.settings.truetime_interval(wall);
        let offset = |time: Time| signed_difference_nanos(time, cluster.now);
        let mark = |time, name: Arc<str>, tone| ClockReading { at: offset(time), name, tone };
        let open =
            replica.as_leader().into_iter().flat_map(|it| it.transaction_manager().open_transactions());
        let given = open.filter_map(|(txn, open)| match open.phase {
            Commits { at, .. } => Some(mark(at, Arc::clone(&txn.what), Emphasis::InTransition)),
            _ => None,
        });
        let marks = [mark(wall, "clock".into(), Emphasis::Plain)].into_iter().chain(given).collect();
        Some(ClockOffsetRow { actor, marks, uncertainty: Some((offset(now.earliest), offset(now.latest))) })
    };
    let rows = cluster.running(Actor::replica).filter_map(row).collect();
    StatePanel {
        title: "Clocks around true time",
        legend: "Each bar is a node's TrueTime interval. Commit wait ends when the whole bar has passed the \
             commit timestamp.",
        body: StatePanelBody::Scale(ClockOffsetChart { rows }),
    }
}

/// A table of the latest committed transactions, in descending timestamp order.
fn transactions_panel(cluster: &Cluster<'_, Spanner>) -> StatePanel {
    // Each transaction's commit timestamp, and the amount that it added to each account.
    let mut committed: SortedMap<&TransactionAttempt, (Time, Vec<_>)> = SortedMap::new();
    let stores = cluster.running(Actor::replica).map(|(_, replica)| &replica.core().disk.store);
    for (account, versions) in stores.flat_map(|store| store.versions_by_account()) {
        for version in versions {
            let (_, writes) = committed.entry(&version.txn).or_insert((version.at, Vec::new()));
            if writes.iter().all(|(written, _)| *written != account) {
                writes.extend(version.cell.last().map(|entry| (account, entry.amount)));
            }
        }
    }
    let mut committed: Vec<_> = committed.into_iter().collect();
    committed.sort_by_key(|(_, (at, _))| std::cmp::Reverse(*at));
    let rows = committed.iter().take(MAX_SHOWN_TRANSACTIONS).map(|(txn, (at, writes))| {
        let writes = writes.iter().map(|(account, amount)| format!("{account} {:+}", amount.0));
        let tone = if *at > cluster.now.on_wall_clock() { Emphasis::InTransition } else { Emphasis::Plain };
        let entries =
            [TableEntry::new(at.to_string()).emphasised(tone), TableEntry::new(join_with(writes, ", "))];
        TableRow::with_label(Some(txn.client), &txn.what, entries)
    });
    let legend = "The newest transaction is first. A coloured timestamp is still in the future.";
    StatePanel::table("Transactions by their times", legend, ["timestamp", "writes"], rows)
}

/// The state of a group's replica that has applied the most records.
pub(super) fn most_caught_up_replica_state<'a>(
    cluster: &Cluster<'a, Spanner>,
    group: u16,
) -> Option<&'a DurableState> {
    let members = cluster.settings.group_layout().members(group);
    let disks =
        members.filter_map(|id| cluster.latest_durable_state(id, |it| Some(&it.replica()?.core().disk)));
    disks.max_by_key(|disk| disk.applied)
}

/// A table of the accounts, according to the most up-to-date replica of each group.
fn accounts_panel(cluster: &Cluster<'_, Spanner>) -> StatePanel {
    let (groups, opening) = (cluster.settings.group_layout(), cluster.settings.initial_balance);
    let mut shown: SortedMap<Account, ShownAccount> = SortedMap::new();
    let mut leaders = LeaderCache::default();
    for disk in (0..groups.groups).filter_map(|group| most_caught_up_replica_state(cluster, group)) {
        for (account, versions) in disk.store.versions_by_account() {
            let Some(version) = versions.last() else { continue };
            shown.entry(account).or_default().cell = Arc::clone(&version.cell);
        }
        for (txn, part) in &disk.store.prepared {
            for account in part.claim.looks.iter() {
                let one = shown.entry(*account).or_default();
                let amount = part.books.iter().filter(|(it, _)| it == account).map(|(_, amount)| *amount);
                let would = Some(balance(&one.cell, opening) + amount.sum::<Coins>());
                let detail =
                    format!("prepared; the group that stores account “{}” decides the outcome", part.primary);
                one.lock = Some(ShownLock { what: Arc::clone(&txn.what), would, detail });
            }
        }
    }
    for (id, replica) in cluster.running(Actor::replica) {
        let Some(leader) = replica.as_leader() else { continue };
        leaders.record_leader(id, groups);
        let open = leader.transaction_manager().open_transactions();
        for (txn, open) in open.filter(|(_, open)| open.phase != WaitingForLocks) {
            for account in open.lock_set().looks.iter() {
                let detail = describe_phase(txn, &open.phase);
                let lock = ShownLock { what: Arc::clone(&txn.what), would: None, detail };
                shown.entry(*account).or_default().lock.get_or_insert(lock);
            }
        }
    }
    let leader_of = |account| leaders.leader(groups.group_storing(account), groups);
    household::view::accounts_table_panel(&shown, leader_of, opening)
}
