//! The whiteboard: a sequence diagram of one transaction's two phases, beside the participants' accounts and
//! locks and the wait-for graph. Scenes can also ask for the transaction's log records, and for a timeline of the locks.

mod lock_history;
mod locks;
mod logs;
mod wait_for;

use super::fact::{AbortCause, format_changes};
use super::locks::{Lock, LockMode, LockRequest};
use super::{Actor, BalanceChange, Fact, Invariant, Settings, TransactionId, TransactionLog};
use super::{TwoPhaseCommit, Vote};
use crate::bank::response::total_balance;
use crate::bank::{Account, Coins, views_and_metrics};
use crate::whiteboard_helpers::{
    SequenceDiagram, add_violation_note, diagram_time_range, transaction_colour,
};
use lock_history::LockHistory;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Leader, Pending, Plain, Violation};

type RecordedFacts<'a> = [(Time, ActorId, &'a Fact)];

/// A transaction with an incorrect result, such as a partial commit or a lost update, for the diagram to highlight.
struct Anomaly {
    id: TransactionId,
    /// The node at which the anomaly occurred.
    node: ActorId,
    /// When the anomaly occurred, so that the diagram can highlight that instant. `None` if the anomaly is a participant that
    /// aborted after voting yes.
    occurred_at: Option<Time>,
    description: String,
}

pub(super) fn draw(cluster: &Cluster<'_, TwoPhaseCommit>, past: &TraceSoFar<'_>) -> Whiteboard {
    let facts: Vec<_> = past.facts::<Fact>(diagram_time_range(past)).collect();
    let logs = views_and_metrics::node_logs(cluster, Actor::log_with_durable_len);
    let logs: Vec<_> = logs.map(|(node, log, _)| (node, log)).collect();
    let votes = logs.iter().flat_map(|(node, log)| log.prepared.iter().map(|(id, it)| (it.age, *id, *node)));
    let in_doubt = votes.min().map(|(_, id, node)| (id, node));
    let anomaly = past.violation().and_then(|violation| {
        let stuck = in_doubt.filter(|_| violation.id == Invariant::Termination.name());
        find_first_anomaly(&facts, cluster.settings).or(stuck.map(|(id, node)| {
            let description =
                format!("Participant {node} is stuck in doubt about transaction {id}, and keeps its locks.");
            Anomaly { id, node, occurred_at: None, description }
        }))
    });
    let transaction = anomaly.as_ref().map(|it| it.id).or(in_doubt.map(|(id, _)| id));
    let transaction = transaction.or_else(|| newest_transaction(&facts, cluster.settings.load));
    let transaction = past.subject("transaction").map_or(transaction, |name| find_transaction(&facts, name));
    let anomaly = anomaly.filter(|anomaly| Some(anomaly.id) == transaction);
    let mut phases = sequence_panel(cluster, past, &facts, &logs, transaction, anomaly.as_ref());
    add_violation_note(&mut phases, anomaly.as_ref().map(|it| &*it.description), past);

    let history = LockHistory::of(cluster.settings, past);
    let mut panels =
        vec![phases, accounts_panel(cluster, &logs), wait_for::panel(cluster.settings, past, &history)];
    if past.is_requested(logs::ID) {
        panels.push(logs::panel(cluster, past, transaction));
    }
    if past.is_requested(locks::ID) {
        panels.push(locks::panel(cluster, past, &history));
    }
    Whiteboard { panels }
}

/// The transaction that has this name, if it has begun.
fn find_transaction(facts: &RecordedFacts<'_>, name: &str) -> Option<TransactionId> {
    facts.iter().rev().find_map(|(.., fact)| match fact {
        Fact::Begun { id, .. } if id.to_string() == name => Some(*id),
        _ => None,
    })
}

/// The name of the transaction in the picture. A scene may name one that has not begun, and so has no `id`.
fn shown_name(past: &TraceSoFar<'_>, id: Option<TransactionId>) -> String {
    match (past.subject("transaction"), id) {
        (Some(name), _) => name.to_owned(),
        (None, Some(id)) => id.to_string(),
        (None, None) => "T1".to_owned(),
    }
}

/// A transaction's series colour. Those of T1 and T2 are the colours of their usual clients, c1 and c2.
fn colour_of(id: TransactionId) -> u8 {
    transaction_colour(u64::from(id.coordinator.number()) + 2 * u64::from(id.number) + 1)
}

/// An account's committed balance, in its participant's memory or, if that node is down, on its disk.
fn balance_of(cluster: &Cluster<'_, TwoPhaseCommit>, account: Account) -> Coins {
    let placement = cluster.settings.account_placement();
    let mut logs = views_and_metrics::node_logs(cluster, Actor::log_with_durable_len);
    let log = logs.find(|(node, ..)| *node == placement.shard_of(account));
    log.map_or(placement.opening, |(_, log, _)| log.balance(account, placement.opening))
}

/// The ID of the transaction that began last. If `is_under_load` is set, a recent transaction that already has a yes vote is
/// preferred, because its sequence diagram is more complete.
fn newest_transaction(facts: &RecordedFacts<'_>, is_under_load: bool) -> Option<TransactionId> {
    let newest_first = || facts.iter().rev().map(|(.., fact)| *fact);
    let voted = newest_first().take(100).find(|fact| is_under_load && matches!(fact, Fact::Prepared { .. }));
    transaction_of_fact(voted.or_else(|| newest_first().find(|fact| matches!(fact, Fact::Begun { .. })))?)
}

/// A participant's yes vote that has no outcome yet.
struct YesVote<'a> {
    id: TransactionId,
    node: ActorId,
    changes: &'a [BalanceChange],
    /// When the participant voted yes, or when it last recovered the prepare record from its log after a restart.
    prepared_since: Time,
}

/// Searches `facts` for an incorrect transaction to show in the diagram. It looks first for a participant that wrongly aborted
/// after voting yes. If there is none, it returns the earliest lost prepare record, lost update or audit with a wrong total.
fn find_first_anomaly(facts: &RecordedFacts<'_>, settings: &Settings) -> Option<Anomaly> {
    let total = settings.account_placement().total_money();
    let tells_early = settings.potholes.announce_before_logging;
    let (mut votes, mut commits, mut aborts): (Vec<YesVote<'_>>, _, _) = (Vec::new(), Vec::new(), Vec::new());
    let (mut written, mut first) = (Vec::new(), None);
    for &(at, node, fact) in facts {
        let index =
            votes.iter().position(|vote| vote.node == node && Some(vote.id) == transaction_of_fact(fact));
        let vote = |id, changes| YesVote { id, node, changes, prepared_since: at };
        let mut found = None;
        match (fact, index) {
            (Fact::Prepared { id, changes }, None) => votes.push(vote(*id, &changes[..])),
            (Fact::Recovered { id }, None) => votes.push(vote(*id, &[])),
            (Fact::Recovered { .. }, Some(index)) => votes[index].prepared_since = at,
            // A decision binds once it is durable, or once anybody has been told.
            (Fact::Decided { id, commit: true, .. }, _) if tells_early => commits.push((*id, node)),
            (Fact::Logged { id }, _) => commits.push((*id, node)),
            (Fact::Committed { id, .. }, _) => {
                commits.push((*id, node));
                let changes = index.map_or(&[][..], |index| votes.swap_remove(index).changes);
                found = check_commit_for_lost_update(*id, changes, &mut written).map(|text| (*id, text));
            }
            (Fact::Aborted { id, why }, Some(index)) => {
                votes.swap_remove(index);
                aborts.push((*id, node, *why));
            }
            (Fact::ParticipantStarted { .. }, _) => {
                let lost = votes.iter().find(|vote| vote.node == node && vote.prepared_since != at);
                let describe = |id| {
                    format!("Participant {node} voted yes on {id}, then lost its prepare record in a crash.")
                };
                found = lost.map(|vote| (vote.id, describe(vote.id)));
            }
            (Fact::Read { id, balances }, _) if total_balance(balances) != total => {
                let read = total_balance(balances);
                found = Some((*id, format!("Audit {id} read a total of {read} instead of {total}.")));
            }
            _ => {}
        }
        first =
            first.or(found.map(|(id, description)| Anomaly { id, node, occurred_at: Some(at), description }));
    }
    aborts.iter().find_map(|&(id, node, why)| find_unsafe_abort_after_vote(id, node, why, &commits)).or(first)
}

/// Returns a description of a lost update if transaction `id` caused one. That is the case if one of its `changes` starts from a
/// different balance than the previous commit left. `last_changes` holds the latest committed change to each account, and is
/// updated with `changes`.
fn check_commit_for_lost_update(
    id: TransactionId,
    changes: &[BalanceChange],
    last_changes: &mut Vec<(TransactionId, BalanceChange)>,
) -> Option<String> {
    let mut text = None;
    for change @ BalanceChange { account, before, after } in changes {
        let index = last_changes.iter().position(|(_, last)| last.account == *account);
        let previous = index.map(|index| last_changes.swap_remove(index));
        if let Some((other, last)) = previous.filter(|(_, last)| last.after != *before) {
            text = Some(format!(
                "Lost update: {other} set {account} to {}, but {id} had read {before} and overwrote it with {after}.",
                last.after
            ));
        }
        last_changes.push((id, *change));
    }
    text
}

/// Returns an anomaly if participant `node` was wrong to abort transaction `id` after voting yes. It was wrong if another node
/// committed the transaction, or if it aborted on its own after a timeout. `commits` lists the `(transaction, node)` pairs that
/// committed or decided to commit.
fn find_unsafe_abort_after_vote(
    id: TransactionId,
    node: ActorId,
    why: AbortCause,
    commits: &[(TransactionId, ActorId)],
) -> Option<Anomaly> {
    let committed = commits.iter().rfind(|(other, by)| *other == id && *by != node).map(|(_, by)| *by);
    let cause = match why {
        AbortCause::AbortReceivedFrom(by) if by == id.coordinator => "when the coordinator answered ABORT",
        AbortCause::TimedOutInDoubt => "on its own after voting yes",
        _ => "when another participant answered ABORT",
    };
    let aborted = || format!("participant {node} aborted it {cause}");
    let description = match committed {
        Some(by) if by == id.coordinator => {
            format!("Coordinator {by} decided to commit {id}, but {}.", aborted())
        }
        Some(by) => format!("Partial commit: participant {by} committed {id}, but {}.", aborted()),
        None if why == AbortCause::TimedOutInDoubt => format!("Participant {node} aborted {id} {cause}."),
        None => return None,
    };
    Some(Anomaly { id, node, occurred_at: None, description })
}

/// Builds the panel with the sequence diagram of transaction `id`, highlighting `anomaly` if there is one. If `id` is `None`, the
/// diagram shows no transaction.
fn sequence_panel(
    cluster: &Cluster<'_, TwoPhaseCommit>,
    past: &TraceSoFar<'_>,
    facts: &RecordedFacts<'_>,
    logs: &[(ActorId, &TransactionLog)],
    id: Option<TransactionId>,
    anomaly: Option<&Anomaly>,
) -> Panel {
    let mut sequence = SequenceDiagram::new(past);
    let mut title = "Two-phase commit".to_owned();
    let own = || facts.iter().filter(|(.., fact)| id.is_some() && transaction_of_fact(fact) == id);
    if let Some((.., Fact::Begun { id, client, text, reads })) = own().next() {
        title = format!("{title} of {id}: {}{text}", if *reads { "" } else { "transfer " });
        sequence.add_lane(*client, &format!("client {client}"));
    }
    let coordinator = id.map_or(ActorId::node(1), |id| id.coordinator);
    sequence.add_lane(coordinator, &format!("coordinator {coordinator}"));
    let mut open = false;
    for (node, log) in logs.iter().filter(|(node, _)| cluster.settings.account_placement().is_shard(*node)) {
        let prepared = id.and_then(|id| log.prepared.get(&id));
        let voted = own().find_map(|(_, actor, fact)| match fact {
            Fact::Prepared { changes, .. } if actor == node => Some(changes),
            _ => None,
        });
        if let Some(changes) = voted.or(prepared.map(|it| &it.changes)) {
            sequence.add_lane(*node, &format!("participant {node}\n{}", format_changes(changes)));
        } else if id.is_none() || own().any(|(_, actor, _)| actor == node) {
            sequence.add_lane(*node, &format!("participant {node}"));
        }
        if prepared.is_some() && voted.is_none() && !own().any(|(.., it)| matches!(it, Fact::Begun { .. })) {
            sequence.enter_state(diagram_time_range(past).0, *node, "in doubt", InTransition);
        }
        open |= prepared.is_some();
    }
    open |= id.is_some_and(|id| !draw_node_states_for_transaction(&mut sequence, facts, id, anomaly));
    let lanes = sequence.into_lane_diagram(open && anomaly.is_none(), label_for_message_kind);
    Panel::new(&title, Diagram::Lanes(lanes))
        .with_id("phases")
        .with_subject("transaction", &shown_name(past, id))
}

/// Draws the states that each node went through in transaction `id`, highlighting `anomaly`. Returns true if the coordinator is
/// no longer deciding. That is so once it has aborted, made its commit durable, finished a read-only audit or lost the
/// transaction in a crash.
fn draw_node_states_for_transaction(
    sequence: &mut SequenceDiagram<'_>,
    facts: &RecordedFacts<'_>,
    id: TransactionId,
    anomaly: Option<&Anomaly>,
) -> bool {
    // Whether the coordinator holds the transaction only in memory.
    let mut volatile = false;
    let mut is_over = false;
    for &(at, node, fact) in facts {
        let here = anomaly.filter(|it| it.node == node);
        let is_now = here.is_some_and(|it| it.occurred_at == Some(at));
        let blamed = |style| if here.is_some() { Violation } else { style };
        let (text, style) = match fact {
            Fact::CoordinatorStarted { .. } if node == id.coordinator && volatile => ("record lost", Faint),
            Fact::ParticipantStarted { .. } if is_now => ("vote lost", Violation),
            _ if transaction_of_fact(fact) != Some(id) => continue,
            Fact::Begun { .. } => ("executing", Faint),
            Fact::PrepareSent { .. } => ("voting", Plain),
            Fact::Decided { commit: true, .. } => ("logging commit", Pending),
            Fact::Logged { .. } => ("decision: commit", Leader),
            Fact::Decided { .. } => ("decision: abort", Plain),
            Fact::Read { .. } => ("audit done", blamed(Plain)),
            Fact::Waits { .. } => ("waits for a lock", Pending),
            Fact::Executed { locked, .. } => (if *locked { "locked" } else { "no locks" }, Faint),
            Fact::Voted { vote: Vote::ReadOnly, .. } => ("read-only", Plain),
            Fact::Prepared { .. } | Fact::Recovered { .. } => ("in doubt", InTransition),
            Fact::Committed { .. } if is_now => ("overwrote a commit", Violation),
            Fact::Committed { .. } => ("committed", Leader),
            Fact::Died { .. } | Fact::Aborted { .. } => ("aborted", blamed(Plain)),
            _ => {
                sequence.record_actor_activity(at, node);
                continue;
            }
        };
        if node == id.coordinator {
            let undecided = matches!(fact, Fact::Begun { .. } | Fact::PrepareSent { .. });
            volatile = undecided || matches!(fact, Fact::Decided { commit: true, .. });
            is_over = !volatile;
        }
        sequence.enter_state(at, node, text, style);
        if let Some(record) = forced_record(fact) {
            sequence.add_point(at, node, DiagramItem::new(&format!("logs {record}"), Plain));
        }
    }
    is_over
}

/// The kind of record that a node forces to its log along with `fact`.
fn forced_record(fact: &Fact) -> Option<&'static str> {
    match fact {
        Fact::Prepared { .. } => Some("prepare"),
        Fact::Logged { .. } | Fact::Committed { .. } => Some("commit"),
        _ => None,
    }
}

/// The transaction that a fact is about.
fn transaction_of_fact(fact: &Fact) -> Option<TransactionId> {
    use Fact::*;
    match fact {
        Begun { id, .. } | PrepareSent { id } | Decided { id, .. } | Logged { id } | Read { id, .. } => {
            Some(*id)
        }
        Executed { id, .. } | Waits { id, .. } | Died { id, .. } | Voted { id, .. } => Some(*id),
        Prepared { id, .. } | Committed { id, .. } | Aborted { id, .. } | Recovered { id } => Some(*id),
        Inquires { id } | Presumed { id, .. } | Helped { id, .. } => Some(*id),
        _ => None,
    }
}

fn label_for_message_kind(kind: &'static str) -> Option<&'static str> {
    match kind {
        "prepare" => Some("PREPARE"),
        "commit" => Some("COMMIT"),
        "abort" => Some("ABORT"),
        "inquiry" => Some("inquiry"),
        "read" => Some("audit"),
        "vote" | "transfer" | "reply" => Some(kind),
        _ => None,
    }
}

/// Each participant's committed balances, with the holders of their locks and the queues for them.
fn accounts_panel(cluster: &Cluster<'_, TwoPhaseCommit>, logs: &[(ActorId, &TransactionLog)]) -> Panel {
    let branches = cluster.settings.account_placement();
    // Two columns leave enough room for the row headings.
    let mut grid = Grid::with_columns("", ["", ""]);
    for (node, log) in logs.iter().filter(|(node, _)| branches.is_shard(*node)) {
        let shard = cluster.actor_state(*node).and_then(Actor::shard);
        let cell = |account: Account| {
            let lock = shard.and_then(|shard| shard.locks().get(account));
            let balance = log.balance(account, branches.opening);
            let mut changes = log.prepared.values().flat_map(|prepared| prepared.changes.iter());
            let (balance, style) = match changes.find(|change| change.account == account) {
                Some(change) => (format!("{balance} or {}?", change.after), InTransition),
                None if shard.is_none() => (balance.to_string(), Down),
                None => (balance.to_string(), if lock.is_some() { Pending } else { Plain }),
            };
            let state = match lock {
                Some(lock) => describe_lock(lock),
                None if shard.is_none() => "on disk".to_owned(),
                None => "unlocked".to_owned(),
            };
            Some(DiagramItem::new(&format!("{account} {balance}\n{state}"), style))
        };
        let style = if shard.is_some() { Plain } else { Down };
        let cells: Vec<_> = branches.accounts_on(*node).map(cell).collect();
        grid.column_headings.resize(grid.column_headings.len().max(cells.len()), String::new());
        grid.push_row(DiagramItem::new(&format!("participant {node}"), style).selecting(*node), cells);
    }
    let note =
        "A participant that has voted yes is in doubt, and keeps its locks until it learns the decision.";
    Panel::new("Account balances and locks", Diagram::Grid(grid)).with_id("accounts").with_note(note, Faint)
}

/// Names a lock's holder and the head of its queue, as in `T1 holds, T2 waits`.
fn describe_lock(lock: &Lock) -> String {
    let describe = |requests: &[LockRequest], singular: &str, plural: &str| match requests {
        [] => None,
        [only] => Some(format!("{} {singular}", only.age.id)),
        several => Some(format!("{} {plural}", several.len())),
    };
    let is_shared = lock.holders.iter().all(|holder| holder.mode == LockMode::Shared);
    let holders = describe(&lock.holders, if is_shared { "reads" } else { "holds" }, "read");
    join_with(holders.into_iter().chain(describe(&lock.waiters, "waits", "wait")), ", ")
}
