//! The whiteboard: a household's versions and locks by timestamp, above the snapshots and commits of its
//! transactions, and the dependencies between those. Scenes can also ask for their schedule.

mod attempts;
mod dependencies;
mod schedule;

use super::{AbortReason, AccountRow, Actor, Fact, Percolator, Timestamp};
use crate::bank::{ClientFact, Coins};
use crate::household::history::{ClientTransaction, ShownTransactions};
use crate::household::{Account, balance, transaction_name};
use crate::whiteboard_helpers::{add_violation_note, diagram_time_range, newest_timestamps};
use attempts::Transaction;
use sim::EventId;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Leader, Pending, Plain, Violation};

/// How many of the latest transactions the diagram shows when there is no violation to explain.
const SHOWN_TRANSACTION_COUNT: usize = 3;
/// The maximum number of columns in the diagram of accounts and transactions by timestamp. Each timestamp has a column, and the
/// oldest are dropped.
const MAX_TIMESTAMP_GRID_COLUMNS: usize = 24;
/// The most columns for which the timestamp diagram scrolls when it is too wide for the screen. A diagram with more columns does
/// not scroll, but drops the oldest ones that do not fit.
const MAX_GRID_COLUMNS_WITH_SCROLLING: usize = 7;

type TimestampedFacts<'a> = [(Time, ActorId, EventId, &'a Fact)];

/// One account's or one transaction's row in the diagram that has a column per timestamp. Timestamp 0 stands for the "earlier"
/// column, which covers everything before the transactions shown.
#[derive(Default)]
struct TimestampRow {
    heading: DiagramItem,
    cells: Vec<(Timestamp, DiagramItem)>,
    /// The start and commit timestamps of the row's transaction. It is `None` for an account's row, or if no commit was recorded.
    execution_interval: Option<(Timestamp, Timestamp)>,
}

pub(super) fn draw(cluster: &Cluster<'_, Percolator>, past: &TraceSoFar<'_>) -> Whiteboard {
    let facts: Vec<_> = past.facts_with_events::<Fact>(diagram_time_range(past)).collect();
    let opening = cluster.settings.initial_balance;
    let is_recent = past.shown_violation().is_some();
    let mut at_violation = facts.iter().rev().filter(|(at, ..)| is_recent && *at == past.time_in_view());
    let last_change = at_violation.find_map(|(.., fact)| match fact {
        Fact::Commits { account, start, what, .. } | Fact::RollsBack { account, start, what } => {
            Some((*account, *start, what))
        }
        _ => None,
    });
    let suspect = last_change.map(|(account, ..)| account);
    let selection = ShownTransactions::select(past, suspect, SHOWN_TRANSACTION_COUNT, transaction_name);
    let row = |transaction| transaction_row(transaction, &facts, opening);
    let transactions: Vec<_> = selection.transactions.iter().map(row).collect();
    let stamps = || transactions.iter().flat_map(|line| &line.cells).map(|(stamp, _)| *stamp);
    // A transaction's row has no commit timestamp until its worker is done, but the shards may have its versions already.
    let are_all_done = transactions.iter().all(|row| row.execution_interval.is_some());
    let last = stamps()
        .max()
        .filter(|_| is_recent && (are_all_done || past.now() > past.time_in_view() + Span::secs(1)))
        .unwrap_or(Timestamp(u64::MAX));
    let range = (stamps().min().unwrap_or(last), last);
    let split = last_change.and_then(|(_, start, what)| find_partial_commit(&facts, start, what));

    let accounts = selection.household_accounts();
    let versions = accounts.iter().map(|it| account_versions_row(cluster, *it, range, split.as_ref()));
    let lines = versions.chain(transactions).collect();
    let oracle = cluster.settings.node_layout().oracle();
    let state = if cluster.actor_state(oracle).is_some() { "" } else { ", down" };
    let title = format!("Versions, locks and snapshots (timestamp oracle {oracle}{state})");
    let mut panel = Panel::new(&title, Diagram::Grid(timestamp_grid(lines))).with_id("versions");
    let mut problems: Vec<_> = split.map(|it| it.description).into_iter().chain(selection.anomaly).collect();
    problems.extend(describe_reissued_timestamps(&facts).filter(|_| is_recent));
    let overdraft = accounts.chunks(2).find_map(|both| describe_overdraft(cluster, both));
    problems.extend(overdraft.filter(|_| past.violation().is_some()));
    add_violation_note(&mut panel, Some(&*problems.join(" ")).filter(|text| !text.is_empty()), past);
    panel.add_note("Transactions read a snapshot at their start timestamp and write at their commit timestamp. A pair of accounts may spend its combined balance.", Faint);

    let begun =
        selection.transactions.iter().filter_map(|request| Transaction::find(cluster, request, &facts));
    let begun = Vec::from_iter(begun);
    let mut panels = vec![panel, dependencies::panel(past, &begun, opening)];
    if past.is_requested(schedule::ID) {
        panels.push(schedule::panel(cluster, past, &begun, &accounts));
    }
    Whiteboard { panels }
}

/// An account's row in its shard's memory, or on the disk of a shard that is down.
fn account_row<'a>(cluster: &'a Cluster<'_, Percolator>, account: Account) -> Option<&'a AccountRow> {
    cluster.latest_durable_state(cluster.settings.node_layout().shard_of(account), Actor::store)?.row(account)
}

/// Builds an account's row in the diagram that has a column per timestamp. It shows the account's lock, and its versions and
/// rollback records between `from` and `to`. If `partial_commit` was rolled back on this account, that rollback is highlighted as
/// a violation.
fn account_versions_row(
    cluster: &Cluster<'_, Percolator>,
    account: Account,
    (from, to): (Timestamp, Timestamp),
    partial_commit: Option<&PartialCommit>,
) -> TimestampRow {
    let (opening, shard) =
        (cluster.settings.initial_balance, cluster.settings.node_layout().shard_of(account));
    let style = if cluster.actor_state(shard).is_some() { Plain } else { Down };
    let heading = DiagramItem::new(&format!("account {account}\non shard {shard}"), style).selecting(shard);
    let mut cells = vec![(Timestamp(0), DiagramItem::new(&format!("{opening}\ninitial"), Plain))];
    let Some(row) = account_row(cluster, account) else {
        return TimestampRow { heading, cells, execution_interval: None };
    };
    for (index, version) in row.versions.iter().enumerate().filter(|(_, version)| version.at <= to) {
        let (balance, what) = (balance(&version.cell, opening), transaction_name(&version.what));
        let is_lost = row.versions.get(index + 1).is_some_and(|next| !next.cell.starts_with(&version.cell));
        let (text, style) = match is_lost {
            true => (format!("{balance}\n{what} lost"), Violation),
            false => (format!("{balance}\nby {what}"), Leader),
        };
        if version.at < from {
            cells[0].1 = DiagramItem::new(&text, Plain);
        } else {
            cells.push((version.at, DiagramItem::new(&text, style)));
        }
    }
    let rolled_back = row.rolled_back.iter().filter(|start| (from..=to).contains(start));
    cells.extend(rolled_back.map(|start| (*start, DiagramItem::new("rolled back", Faint))));
    let partial_commit = partial_commit.filter(|it| it.rolled_back_account == account);
    cells.extend(partial_commit.map(|it| (it.start, DiagramItem::new("rolled back", Violation))));
    if let Some(lock) = row.lock.as_ref().filter(|lock| lock.start <= to) {
        let kind = if lock.primary == account { "primary lock" } else { "secondary lock" };
        let text =
            format!("{kind}\n{} by {}", self::balance(&lock.cell, opening), transaction_name(&lock.what));
        cells.push((lock.start, DiagramItem::new(&text, InTransition)));
    }
    TimestampRow { heading, cells, execution_interval: None }
}

/// Builds a transaction's row in the diagram that has a column per timestamp. The row has a cell at each attempt's start
/// timestamp and one at the commit timestamp. `initial_balance` is the balance that every account starts with.
fn transaction_row(
    transaction: &ClientTransaction,
    facts: &TimestampedFacts<'_>,
    initial_balance: Coins,
) -> TimestampRow {
    let operation = &transaction.operation;
    let (name, worker) = find_name_and_worker(transaction, facts);
    let mut line = TimestampRow::default();
    let period = operation.invoked..=transaction.completed_at();
    for &(.., fact) in facts.iter().filter(|(at, ..)| period.contains(at)) {
        match fact {
            Fact::Begins { what, start, .. } if name == Some(&**what) => {
                line.cells.push((*start, DiagramItem::new("snapshot", Pending)));
            }
            Fact::AttemptAborted { what, why } if name == Some(&**what) => {
                let Some((_, attempt)) = line.cells.last_mut() else { continue };
                let text = format!("aborted\n{}", abort_reason_label(*why));
                *attempt = DiagramItem::new(&text, Down).tooltip(&why.to_string());
            }
            Fact::Done { what, start, at } if name == Some(&**what) => {
                line.execution_interval = Some((*start, *at))
            }
            _ => {}
        }
    }
    let balances = transaction.format_balances_read(initial_balance);
    if let (Some((_, attempt)), [first, rest @ ..]) = (line.cells.last_mut(), &balances[..]) {
        let rest = if rest.is_empty() { String::new() } else { format!("\nand {}", rest.join(", ")) };
        let style = if transaction.is_part_of_anomaly { Violation } else { Plain };
        *attempt = DiagramItem::new(&format!("reads {first}{rest}"), style);
    }
    line.cells.extend(line.execution_interval.map(|(_, at)| (at, DiagramItem::new("commits", Leader))));
    let client = operation.client;
    let worker = worker.map(|worker| format!(", worker {worker}")).unwrap_or_default();
    let name = name.map(|name| format!("{}: ", transaction_name(name))).unwrap_or_default();
    let failed = if operation.outcome == OperationOutcome::Failed { " (failed)" } else { "" };
    let text = format!("{}{failed}\n{name}client {client}{worker}", operation.label);
    line.heading = DiagramItem::new(&text, Plain).selecting(client);
    line
}

/// The purchase that identifies a transaction in facts, and the worker that its client asked.
fn find_name_and_worker<'a>(
    transaction: &'a ClientTransaction,
    facts: &TimestampedFacts<'a>,
) -> (Option<&'a str>, Option<ActorId>) {
    let period = transaction.operation.invoked..=transaction.completed_at();
    let mut facts = facts.iter().filter(|(at, ..)| period.contains(at));
    let asked = facts.find_map(|&(_, actor, _, fact)| match fact {
        Fact::Client(ClientFact::RequestSent { text, node }) if actor == transaction.operation.client => {
            Some((*node, text))
        }
        _ => None,
    });

    // The history has no name for a read-only transaction, so it is taken from the worker.
    let name = transaction.recorded_transaction_name().or_else(|| {
        facts.find_map(|&(_, actor, _, fact)| match fact {
            Fact::Begins { what, text, .. } if asked == Some((actor, text)) => Some(&**what),
            _ => None,
        })
    });
    (name, asked.map(|(worker, _)| worker))
}

fn abort_reason_label(reason: AbortReason) -> &'static str {
    match reason {
        AbortReason::WriteConflict => "write conflict",
        AbortReason::LockConflict => "lock conflict",
        AbortReason::RolledBackByReader => "rolled back",
        AbortReason::NotSerializable => "not serializable",
        AbortReason::TooOldToCertify => "too old",
    }
}

/// Lays out the rows in a grid that has one column for each timestamp that they use.
fn timestamp_grid(lines: Vec<TimestampRow>) -> Grid {
    let used = lines.iter().flat_map(|line| &line.cells).map(|(stamp, _)| *stamp);
    let stamps = newest_timestamps(used, MAX_TIMESTAMP_GRID_COLUMNS);
    let heading = |stamp: &Timestamp| if stamp.0 == 0 { "earlier".to_owned() } else { stamp.to_string() };
    let mut grid = Grid::with_columns("timestamp", stamps.iter().map(heading));
    grid.focused_column = (stamps.len() > MAX_GRID_COLUMNS_WITH_SCROLLING).then(|| stamps.len() - 1);
    for TimestampRow { heading: head, cells, execution_interval } in lines {
        let cell = |stamp: &Timestamp| {
            let runs = execution_interval.is_some_and(|(start, end)| start < *stamp && *stamp < end);
            let own = cells.iter().rfind(|(at, _)| at == stamp).map(|(_, item)| item.clone());
            own.or(runs.then(|| DiagramItem::new("running", Faint)))
        };
        grid.push_row(head, stamps.iter().map(cell));
    }
    grid
}

/// A transaction that was committed on one account and rolled back on another.
struct PartialCommit {
    start: Timestamp,
    /// The account on which the transaction was rolled back.
    rolled_back_account: Account,
    description: String,
}

/// Finds out whether the transaction that began at `start` committed on one account and was rolled back on another.
fn find_partial_commit(
    facts: &TimestampedFacts<'_>,
    start: Timestamp,
    purchase: &str,
) -> Option<PartialCommit> {
    let (mut committed, mut rolled_back) = (None, None);
    for (.., fact) in facts {
        match fact {
            Fact::Commits { account, start: its, .. } if *its == start => committed = Some(account),
            Fact::RollsBack { account, start: its, .. } if *its == start => rolled_back = Some(account),
            _ => {}
        }
    }
    let (committed, rolled_back) = (committed?, *rolled_back?);
    let description = format!(
        "Partial commit: {} committed on {committed} but was rolled back on {rolled_back}.",
        transaction_name(purchase)
    );
    Some(PartialCommit { start, rolled_back_account: rolled_back, description })
}

/// Returns a sentence that reports the problem if `facts` show that the oracle restarted at or below a timestamp that it had
/// already issued.
fn describe_reissued_timestamps(facts: &TimestampedFacts<'_>) -> Option<String> {
    let mut highest = Timestamp(0);
    for (.., fact) in facts {
        match fact {
            Fact::Begins { start: stamp, .. } | Fact::Done { at: stamp, .. } => highest = highest.max(*stamp),
            Fact::OracleStarted { above } if *above <= highest => {
                return Some(format!(
                    "The oracle restarted at timestamp {above}, although it had already issued {highest}."
                ));
            }
            _ => {}
        }
    }
    None
}

/// Returns a sentence that reports the overdraft if the accounts in `household` have a negative combined balance. Returns `None`
/// if any of them is locked, because a transfer may be only half applied.
fn describe_overdraft(cluster: &Cluster<'_, Percolator>, household: &[Account]) -> Option<String> {
    let opening = cluster.settings.initial_balance;
    let mut sum = Coins(0);
    for row in household.iter().map(|account| account_row(cluster, *account)) {
        if row.is_some_and(|row| row.lock.is_some()) {
            return None;
        }
        sum += row.and_then(|row| row.versions.last()).map_or(opening, |it| balance(&it.cell, opening));
    }
    let names = || join_as_prose_list(household);
    (sum < Coins(0))
        .then(|| format!("The combined balance of {} is {sum}, and must not be negative.", names()))
}
