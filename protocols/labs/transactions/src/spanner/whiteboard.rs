//! The whiteboard: transactions, their timestamps and commit wait against true time, beside a household's
//! versions and locks.

mod logs;
mod safe_time;

use super::transaction_manager::TransactionPhase;
use super::view::most_caught_up_replica_state;
use super::{Actor, Fact, Replica, Settings, Spanner};
use crate::household::history::{ClientTransaction, ShownTransactions};
use crate::household::{Account, balance};
use crate::whiteboard_helpers::*;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, InTransition, Leader, Pending, Plain, Violation};

/// The maximum number of recent transactions on the timeline diagram. After a violation, the diagram shows the transactions
/// involved instead, and may show one more.
const SHOWN_TRANSACTION_COUNT: usize = 3;
/// How many versions of an account are shown.
const SHOWN_VERSION_COUNT: usize = 4;
/// The longest that a transaction may have ended before the newest one began and still be shown on the timeline. Older ones would
/// stretch the time axis too far.
const MAX_GAP_BETWEEN_SHOWN_TRANSACTIONS: Span = Span::millis(1_500);

type TimedTraceFacts<'a> = [(Time, ActorId, &'a Fact)];

pub(super) fn draw(cluster: &Cluster<'_, Spanner>, past: &TraceSoFar<'_>) -> Whiteboard {
    let facts: Vec<_> = past.facts::<Fact>(diagram_time_range(past)).collect();
    let is_recent = past.shown_violation().is_some();
    let find_misplaced =
        || find_misordered_write(&facts, past.time_in_view()).or_else(|| find_duplicate_write(&facts));
    let misplaced = is_recent.then(find_misplaced).flatten();
    let suspect = misplaced.as_ref().map(|(account, ..)| *account);
    let mut selection =
        ShownTransactions::select(past, suspect, SHOWN_TRANSACTION_COUNT, |purchase| format!("“{purchase}”"));
    if selection.anomaly.is_none() {
        let newest = selection.transactions.last().map_or(Time::ZERO, |it| it.operation.invoked);
        let gap = |it: &ClientTransaction| newest.since(it.completed_at().min(newest));
        selection.transactions.retain(|it| gap(it) <= MAX_GAP_BETWEEN_SHOWN_TRANSACTIONS);
    }
    let accounts = selection.household_accounts();
    let mut timeline = timeline_panel(cluster, past, &facts, &selection, &accounts);
    let stall = past.shown_violation().filter(|violation| violation.id == "progress");
    let stalled =
        stall.and_then(|_| describe_stalled_read(&facts, selection.transactions.last()?.operation.client));
    let explanation = explain_stale_read(&facts, &selection.transactions).unwrap_or_default();
    let stale = selection.anomaly.as_ref().map(|text| format!("{text}{explanation}"));
    let wrong = misplaced.as_ref().map(|(_, at, _)| *at);
    let diagnosis = misplaced.map(|(.., text)| text).or(stale).or(stalled);
    add_violation_note(&mut timeline, diagnosis.as_deref(), past);
    let mut newest_first = selection.transactions.iter().rev();
    let read = newest_first.find_map(|it| Some((it.operation.client, snapshot_read_timestamp(it, &facts)?)));
    let until = if is_recent { past.time_in_view() } else { past.now() };

    let mut panels = vec![timeline, versions_panel(cluster, past, &accounts, until, read, wrong)];
    panels.extend(past.is_requested(logs::ID).then(|| logs::panel(cluster)));
    panels.extend(past.is_requested(safe_time::ID).then(|| safe_time::panel(cluster, past)));
    Whiteboard { panels }
}

/// The timestamp at which a read-only transaction read.
fn snapshot_read_timestamp(transaction: &ClientTransaction, facts: &TimedTraceFacts<'_>) -> Option<Time> {
    let (reader, start) = (transaction.operation.client, transaction.operation.invoked);
    let during = facts.iter().rev().filter(|(at, ..)| (start..=transaction.completed_at()).contains(at));
    during.filter(|_| transaction.recorded_transaction_name().is_none()).find_map(|(.., fact)| match fact {
        Fact::ReadServed { client, at, .. } | Fact::ReadDelayed { client, at, .. } if *client == reader => {
            Some(*at)
        }
        _ => None,
    })
}

/// The timing of one transaction's commit at the leader of its coordinator group, for drawing on the timeline.
struct CommitTiming {
    leader: ActorId,
    timestamp: Time,
    /// When the leader chose the timestamp.
    timestamp_chosen_at: Time,
    /// When the leader acknowledged the commit.
    acknowledged_at: Option<Time>,
}

impl CommitTiming {
    /// The label and style of the timeline bar for commit wait, which runs from when the leader chose the commit timestamp until
    /// it acknowledged the commit.
    fn commit_wait_bar(&self, settings: &Settings, past: &TraceSoFar<'_>) -> DiagramItem {
        if past.violation().is_some()
            && self.acknowledged_at.is_some_and(|at| at.on_wall_clock() < self.timestamp)
        {
            return DiagramItem::new("acknowledged before its timestamp", Violation);
        }
        let text = if settings.potholes.no_commit_wait { "no commit wait" } else { "commit wait" };
        DiagramItem::new(text, InTransition)
    }
}

/// The most recent attempt in `facts` to commit `transaction`, or `None` if it is read-only or no leader has chosen a commit
/// timestamp for it.
fn latest_commit_attempt_timing(
    transaction: &ClientTransaction,
    facts: &TimedTraceFacts<'_>,
) -> Option<CommitTiming> {
    let (name, mut commit) = (transaction.recorded_transaction_name()?, None);
    for &(time, leader, fact) in facts {
        match (fact, &mut commit) {
            (Fact::Timestamped { txn, at }, _) if *txn.what == *name => {
                let (timestamp, timestamp_chosen_at) = (*at, time);
                commit = Some(CommitTiming { leader, timestamp, timestamp_chosen_at, acknowledged_at: None });
            }
            (Fact::Acknowledged { txn, .. }, Some(it)) if *txn.what == *name => {
                it.acknowledged_at = Some(time)
            }
            _ => {}
        }
    }
    commit
}

/// The running replica that leads Paxos group `group`, with its ID. If several believe that they lead, returns the one with the
/// highest ballot.
fn group_leader<'a>(cluster: &'a Cluster<'_, Spanner>, group: u16) -> Option<(ActorId, &'a Replica)> {
    let groups = cluster.settings.group_layout();
    let members = cluster.running(Actor::replica).filter(|(node, _)| groups.group_of_node(*node) == group);
    let leaders = members.filter(|(_, replica)| replica.as_leader().is_some());
    leaders.max_by_key(|(_, replica)| replica.core().disk.accepted)
}

/// Builds the timeline of the selected transactions, with one lane for each client and each Paxos group. Read and commit
/// timestamps are marked at their positions on the true-time axis.
fn timeline_panel(
    cluster: &Cluster<'_, Spanner>,
    past: &TraceSoFar<'_>,
    facts: &TimedTraceFacts<'_>,
    selection: &ShownTransactions,
    accounts: &[Account],
) -> Panel {
    let (settings, now) = (cluster.settings, diagram_time_range(past).1);
    let mut clients: Vec<(ActorId, Lane)> = Vec::new();
    let mut groups: Vec<(u16, Lane)> = Vec::new();
    for group in accounts.iter().map(|account| settings.group_layout().group_storing(*account)) {
        let leader_id = group_leader(cluster, group).map(|(id, _)| id);
        let leader = leader_id.map_or("no leader".into(), |id| format!("leader {id}"));
        if groups.iter().all(|(other, _)| *other != group) {
            let mut heading = DiagramItem::new(&format!("Paxos group {}\n{leader}", group + 1), Plain);
            heading.click_action = leader_id.map_or(ClickAction::Nothing, ClickAction::SelectActor);
            groups.push((group, Lane::new(heading)));
        }
    }
    let (mut from, mut to) = (now, Time::ZERO);
    for transaction in &selection.transactions {
        let (client, end) = (transaction.operation.client, transaction.completed_at().min(now));
        if clients.iter().all(|(other, _)| *other != client) {
            let heading = DiagramItem::new(&format!("client {client}"), Plain).selecting(client);
            clients.push((client, Lane::new(heading)));
        }
        let Some((_, lane)) = clients.iter_mut().find(|(other, _)| *other == client) else { continue };
        lane.add_bar(transaction.operation.invoked, end, request_bar(transaction, cluster));
        (from, to) = (from.min(transaction.operation.invoked), to.max(end));
        if let Some(at) = snapshot_read_timestamp(transaction, facts) {
            let (item, at) = (DiagramItem::new(&format!("read timestamp {at}"), Plain), at.to_virtual());
            lane.points.push((at, item));
            (from, to) = (from.min(at), to.max(at));
        }
        let Some(commit) = latest_commit_attempt_timing(transaction, facts) else { continue };
        let CommitTiming { leader, timestamp, timestamp_chosen_at, acknowledged_at } = commit;
        let group = settings.group_layout().group_of_node(leader);
        let Some((_, lane)) = groups.iter_mut().find(|(other, _)| *other == group) else { continue };
        let wait_end = acknowledged_at.unwrap_or(end);
        let name = transaction.recorded_transaction_name();
        let wait = commit.commit_wait_bar(settings, past).with_words(name.unwrap_or_default());
        lane.add_bar(timestamp_chosen_at, wait_end, wait.with_words("waiting"));
        let text = format!("“{}” timestamp {timestamp}", name.unwrap_or_default());
        lane.points.push((timestamp.to_virtual(), DiagramItem::new(&text, Leader).with_words("chosen")));
        to = to.max(timestamp.to_virtual());
    }
    let mut lanes = Swimlanes::new(padded_time_axis(from, to));
    lanes.lanes =
        clients.into_iter().map(|(_, lane)| lane).chain(groups.into_iter().map(|(_, lane)| lane)).collect();
    let claimed = settings.truetime_interval(now).latest.since(now);
    let mut title = format!("Transactions, with TrueTime at ±{claimed}");
    if claimed < settings.uncertainty {
        title += &format!(" (really ±{})", settings.uncertainty);
    }
    Panel::new(&title, Diagram::Lanes(lanes)).with_id("transactions")
}

/// The label and style of the timeline bar for a client's transaction. A completed read is labelled with the balances that it
/// returned.
fn request_bar(transaction: &ClientTransaction, cluster: &Cluster<'_, Spanner>) -> DiagramItem {
    let operation = &transaction.operation;
    let balances = transaction.format_balances_read(cluster.settings.initial_balance);
    let text = match transaction.recorded_transaction_name() {
        Some(name) => format!("{} (“{name}”)", operation.label),
        None if balances.is_empty() => operation.label.to_string(),
        None => format!("reads {}", balances.join(", ")),
    };
    let style = match operation.outcome {
        _ if transaction.is_part_of_anomaly => Violation,
        OperationOutcome::Ok => Plain,
        OperationOutcome::Pending => Pending,
        _ => Faint,
    };
    DiagramItem::new(&text, style).with_words("request")
}

/// Builds a grid with a row for each of `accounts`, showing its newest versions, its lock and its safe time. Versions from
/// transactions that began after `until` are left out. The grid marks `read`, given as `(client, snapshot timestamp)`, and
/// highlights the version at `violating_timestamp`.
fn versions_panel(
    cluster: &Cluster<'_, Spanner>,
    past: &TraceSoFar<'_>,
    accounts: &[Account],
    until: Time,
    read: Option<(ActorId, Time)>,
    violating_timestamp: Option<Time>,
) -> Panel {
    let (settings, groups) = (cluster.settings, cluster.settings.group_layout());
    let of = |account: Account| {
        let all = most_caught_up_replica_state(cluster, groups.group_storing(account))
            .map_or(&[][..], |disk| disk.store.versions(account));
        &all[..all
            .iter()
            .rposition(|it| it.txn.since <= until.on_wall_clock() + settings.uncertainty)
            .map_or(0, |last| last + 1)]
    };
    let written = accounts.iter().flat_map(|account| of(*account).iter().rev().take(SHOWN_VERSION_COUNT));
    let stamps = newest_timestamps(written.map(|version| version.at), SHOWN_VERSION_COUNT);
    let shows_locks = past.subject("locks") != Some("off");
    let mut grid = Grid::with_columns("timestamp", ["earlier"]);
    grid.focused_column = Some(stamps.len());
    grid.column_headings
        .extend(stamps.iter().map(Time::to_string).chain(shows_locks.then(|| "lock".to_owned())));
    let column = |time: Time| 1 + stamps.partition_point(|stamp| *stamp <= time);
    for &account in accounts {
        let group = groups.group_storing(account);
        let heading = DiagramItem::new(&format!("account {account}\ngroup {}", group + 1), Plain);
        let mut row = GridRow { cells: vec![None; grid.column_headings.len()], ..GridRow::new(heading) };
        row.cells[0] = Some(DiagramItem::new(&settings.initial_balance.to_string(), Plain));
        for version in of(account) {
            let index = column(version.at) - 1;
            let usual = if index == 0 { Plain } else { Leader };
            let style = if violating_timestamp == Some(version.at) { Violation } else { usual };
            let text = format!("{}\n“{}”", balance(&version.cell, settings.initial_balance), version.txn);
            row.cells[index] = Some(DiagramItem::new(&text, style));
        }
        if let Some((_, replica)) =
            group_leader(cluster, group).filter(|_| shows_locks && until == cluster.now)
        {
            row.cells[stamps.len() + 1] = lock_holder_cell(replica, account);
            let safe = replica.core().safe;
            row.column_pointers.push((column(safe), DiagramItem::new(&format!("safe time {safe}"), Faint)));
        }
        grid.rows.push(row);
    }
    let marker = |(client, at)| (column(at), DiagramItem::new(&format!("{client}'s snapshot"), InTransition));
    grid.column_markers.extend(read.map(marker));
    let commit_wait =
        "Commit wait: a leader acknowledges a commit only once its timestamp is certainly in the past.";
    let panel = Panel::new("Versions and locks", Diagram::Grid(grid))
        .with_id("versions")
        .with_subject("locks", &if shows_locks { "on" } else { "off" })
        .with_note("A read sees the versions to the left of its snapshot.", Faint);
    if shows_locks { panel.with_note(commit_wait, Faint) } else { panel }
}

/// The grid cell that names a transaction holding a lock on `account`, or `None` if the account is unlocked or `replica` is not a
/// leader.
fn lock_holder_cell(replica: &Replica, account: Account) -> Option<DiagramItem> {
    let prepared = replica.core().disk.store.prepared.iter().map(|(txn, it)| (txn, &it.claim, "prepared"));
    let open = replica.as_leader()?.transaction_manager().open_transactions();
    let open = open.filter(|(_, open)| open.phase != TransactionPhase::WaitingForLocks);
    let mut holders = prepared.chain(open.map(|(txn, open)| (txn, open.lock_set(), "locked")));
    let (txn, _, state) = holders.find(|(_, claim, _)| claim.looks.contains(&account))?;
    Some(DiagramItem::new(&format!("{state}\n“{txn}”"), InTransition))
}

/// Explains a stale read by comparing two timestamps: the commit of the first transaction in `shown` and the read of the last.
/// Returns `None` unless the commit timestamp is later. The sentence starts with a space, so that it can be appended to another.
fn explain_stale_read(facts: &TimedTraceFacts<'_>, shown: &[ClientTransaction]) -> Option<String> {
    let [writer, .., reader] = shown else { return None };
    let (written, read) =
        (latest_commit_attempt_timing(writer, facts)?.timestamp, snapshot_read_timestamp(reader, facts)?);
    (written > read).then(|| format!(" The write's timestamp, {written}, is later than the read's, {read}."))
}

/// Finds a write that was applied out of timestamp order at simulated time `time`. Its commit timestamp is no later than that of
/// a read or write that the account had already seen. Returns `(account, commit timestamp, description)`.
fn find_misordered_write(facts: &TimedTraceFacts<'_>, time: Time) -> Option<(Account, Time, String)> {
    facts.iter().enumerate().filter(|(_, (at, ..))| *at == time).find_map(|(index, (.., fact))| {
        let Fact::Applied { account, txn, at, .. } = fact else { return None };
        let earlier = facts[..index].iter().rev().find_map(|(.., fact)| match fact {
            Fact::ReadServed { account: its, client, at: read } if its == account && read >= at => {
                Some(format!("{client} had already read it at timestamp {read}"))
            }
            Fact::Applied { account: its, txn: other, at: written, .. }
                if its == account && other != txn && written >= at =>
            {
                Some(format!("“{other}” had already written it at timestamp {written}"))
            }
            _ => None,
        })?;
        Some((*account, *at, format!("“{txn}” wrote {account} at timestamp {at}, although {earlier}.")))
    })
}

/// Finds the most recent write that was committed twice, by two attempts at the same transaction. Returns `(account, timestamp of
/// the later attempt's write, description)`.
fn find_duplicate_write(facts: &TimedTraceFacts<'_>) -> Option<(Account, Time, String)> {
    const MAX_SEARCHED_WRITES: usize = 30;
    let writes = facts.iter().rev().filter_map(|(.., fact)| match fact {
        Fact::Applied { account, txn, at, .. } => Some((*account, txn, *at)),
        _ => None,
    });
    let writes: Vec<_> = writes.take(MAX_SEARCHED_WRITES).collect();
    writes.iter().find_map(|&(account, txn, at)| {
        let (.., first) =
            writes.iter().find(|it| it.0 == account && it.1.what == txn.what && it.1.number < txn.number)?;
        Some((account, at, format!("“{txn}” committed twice on {account}, at timestamps {first} and {at}.")))
    })
}

/// A sentence about the most recent read by client `reader` that had to wait for a replica's safe time, or `None` if none had to
/// wait.
fn describe_stalled_read(facts: &TimedTraceFacts<'_>, reader: ActorId) -> Option<String> {
    facts.iter().rev().find_map(|(_, node, fact)| match fact {
        Fact::ReadDelayed { client, at, safe } if *client == reader => {
            Some(format!("Reads are stuck: {client} reads at timestamp {at}, but the safe time of replica {node} stays at {safe}."))
        }
        _ => None,
    })
}
