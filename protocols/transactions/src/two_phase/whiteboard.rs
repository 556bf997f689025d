//! The whiteboard: a sequence diagram of one transaction's two phases, beside the participants' accounts and
//! locks.

use super::fact::{AbortCause, format_changes};
use super::{
    Actor, BalanceChange, Fact, Invariant, Settings, TransactionId, TransactionLog, TwoPhaseCommit, Vote,
};
use crate::bank::response::total_balance;
use crate::bank::{Account, views_and_metrics};
use crate::whiteboard_helpers::{self, SequenceDiagram};
use sim::prelude::drawing::*;

type RecordedFacts<'a> = [(Time, ActorId, &'a Fact)];

/// A transaction that went wrong.
struct Anomaly {
    transaction: TransactionId,
    /// The node at which the anomaly occurred.
    node: ActorId,
    /// When the node restarted without its vote, or overwrote a commit.
    occurred_at: Option<Time>,
    description: String,
}

pub(super) fn draw(cluster: &Cluster<'_, TwoPhaseCommit>, past: &TraceSoFar<'_>) -> Whiteboard {
    let facts: Vec<_> = past.facts::<Fact>(whiteboard_helpers::diagram_time_range(past)).collect();
    let logs: Vec<(ActorId, &TransactionLog)> =
        views_and_metrics::node_logs(cluster, Actor::log_and_durable_count)
            .map(|(node, log, _)| (node, log))
            .collect();
    let in_doubt = logs.iter().flat_map(|(node, log)| {
        log.prepared.iter().map(move |(transaction, it)| (it.age, *transaction, *node))
    });
    let in_doubt = in_doubt.min().map(|(_, transaction, node)| (transaction, node));
    let anomaly = past.violation().and_then(|violation| {
        let stuck = in_doubt.filter(|_| violation.id == Invariant::InDoubtResolved.name());
        find_first_anomaly(&facts, cluster.settings).or(stuck.map(|(transaction, node)| {
            let description = format!(
                "Participant {node} is stuck in doubt about transaction {transaction}, and keeps its locks."
            );
            Anomaly { transaction, node, occurred_at: None, description }
        }))
    });
    let transaction =
        anomaly.as_ref().map(|it| it.transaction).or(in_doubt.map(|(transaction, _)| transaction));
    let transaction = transaction.or_else(|| newest_transaction(&facts, cluster.settings.load));
    let mut phases = sequence_panel(cluster, past, &facts, &logs, transaction, anomaly.as_ref());
    whiteboard_helpers::add_violation_note(&mut phases, anomaly.as_ref().map(|it| &*it.description), past);
    Whiteboard { panels: vec![phases, accounts_panel(cluster, &logs)] }
}

/// The newest transaction. Under load, one that has reached its vote is preferred, because most of its diagram is there.
fn newest_transaction(facts: &RecordedFacts<'_>, is_under_load: bool) -> Option<TransactionId> {
    let newest_first = || facts.iter().rev().map(|(.., fact)| *fact);
    let voted = newest_first().take(100).find(|fact| is_under_load && matches!(fact, Fact::Prepared { .. }));
    transaction_of_fact(voted.or_else(|| newest_first().find(|fact| matches!(fact, Fact::Begun { .. })))?)
}

/// A participant's yes vote that has no outcome yet.
struct YesVote<'a> {
    transaction: TransactionId,
    participant: ActorId,
    changes: &'a [BalanceChange],
    /// When the participant voted, or last found the vote in its log.
    prepared_since: Time,
}

/// The first transaction in these facts that was split, lost or overwritten, or that saw a wrong total.
fn find_first_anomaly(facts: &RecordedFacts<'_>, settings: &Settings) -> Option<Anomaly> {
    let (total, announces_before_logging) =
        (settings.account_placement().total_money(), settings.potholes.tell_before_logging);
    let (mut votes, mut commits, mut aborts): (Vec<YesVote<'_>>, _, _) = (Vec::new(), Vec::new(), Vec::new());
    let (mut written, mut first) = (Vec::new(), None);
    for &(prepared_since, participant, fact) in facts {
        let index = votes.iter().position(|vote| {
            vote.participant == participant && Some(vote.transaction) == transaction_of_fact(fact)
        });
        let mut found = None;
        match (fact, index) {
            (Fact::Prepared { id: transaction, changes }, None) => {
                votes.push(YesVote { transaction: *transaction, participant, changes, prepared_since })
            }
            (Fact::Recovered { id: transaction }, None) => {
                votes.push(YesVote { transaction: *transaction, participant, changes: &[], prepared_since })
            }
            (Fact::Recovered { .. }, Some(index)) => votes[index].prepared_since = prepared_since,
            // A decision binds once it is durable, or once anybody has been told.
            (Fact::Decided { id: transaction, commit: true, .. }, _) if announces_before_logging => {
                commits.push((*transaction, participant))
            }
            (Fact::Logged { id: transaction }, _) => commits.push((*transaction, participant)),
            (Fact::Committed { id: transaction, .. }, _) => {
                commits.push((*transaction, participant));
                let changes = index.map_or(&[][..], |index| votes.swap_remove(index).changes);
                found = track_lost_update(*transaction, changes, &mut written)
                    .map(|description| (*transaction, description));
            }
            (Fact::Aborted { why, .. }, Some(index)) => {
                aborts.push((votes.swap_remove(index).transaction, participant, *why))
            }
            (Fact::Keeps { .. }, _) => {
                found = votes.iter().find(|vote| vote.participant == participant && vote.prepared_since != prepared_since).map(|YesVote { transaction, .. }| {
                    (*transaction, format!("Participant {participant} voted yes on {transaction}, then lost its prepare record in a crash."))
                });
            }
            (Fact::Read { id: transaction, balances }, _) if total_balance(balances) != total => {
                found = Some((
                    *transaction,
                    format!(
                        "Audit {transaction} read a total of {} instead of {total}.",
                        total_balance(balances)
                    ),
                ));
            }
            _ => {}
        }
        first = first.or(found.map(|(transaction, description)| Anomaly {
            transaction,
            node: participant,
            occurred_at: Some(prepared_since),
            description,
        }));
    }
    aborts
        .iter()
        .find_map(|(transaction, participant, why)| {
            find_partial_commit(*transaction, *participant, *why, &commits)
        })
        .or(first)
}

/// Records a commit in `last_changes`, the last change of each account, and describes any earlier commit that it overwrote.
fn track_lost_update(
    id: TransactionId,
    changes: &[BalanceChange],
    last_changes: &mut Vec<(TransactionId, BalanceChange)>,
) -> Option<String> {
    let mut text = None;
    for change @ BalanceChange { account, before, after } in changes {
        let index = last_changes.iter().position(|(_, last)| last.account == *account);
        if let Some((other, last)) =
            index.map(|it| last_changes.swap_remove(it)).filter(|it| it.1.after != *before)
        {
            text = Some(format!(
                "Lost update: {other} set {account} to {}, but {id} had read {before} and overwrote it with {after}.",
                last.after
            ));
        }
        last_changes.push((id, *change));
    }
    text
}

/// What is wrong with a participant's abort after its yes vote, if anything.
fn find_partial_commit(
    transaction: TransactionId,
    node: ActorId,
    abort_cause: AbortCause,
    commits: &[(TransactionId, ActorId)],
) -> Option<Anomaly> {
    let committed =
        commits.iter().rfind(|(other, by)| *other == transaction && *by != node).map(|(_, by)| *by);
    let cause = match abort_cause {
        AbortCause::AbortReceivedFrom(by) if by == transaction.coordinator => {
            "when the coordinator answered ABORT"
        }
        AbortCause::TimedOutInDoubt => "on its own after voting yes",
        _ => "when another participant answered ABORT",
    };
    let description = match committed {
        Some(by) if by != transaction.coordinator => format!(
            "Partial commit: participant {by} committed {transaction}, but participant {node} aborted it {cause}."
        ),
        Some(by) => {
            format!(
                "Coordinator {by} decided to commit {transaction}, but participant {node} aborted it {cause}."
            )
        }
        None if abort_cause == AbortCause::TimedOutInDoubt => {
            format!("Participant {node} aborted {transaction} {cause}.")
        }
        None => return None,
    };
    Some(Anomaly { transaction, node, occurred_at: None, description })
}

/// The sequence diagram of a transaction.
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
    let own: Vec<_> =
        facts.iter().filter(|(.., fact)| id.is_some() && transaction_of_fact(fact) == id).collect();
    let own = || own.iter().copied();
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
        match voted.or(prepared.map(|it| &it.changes)) {
            Some(changes) => {
                sequence.add_lane(*node, &format!("participant {node}\n{}", format_changes(changes)))
            }
            None if id.is_none() || own().any(|(_, actor, _)| actor == node) => {
                sequence.add_lane(*node, &format!("participant {node}"));
            }
            None => {}
        }
        if prepared.is_some()
            && voted.is_none()
            && own().all(|(.., fact)| !matches!(fact, Fact::Begun { .. }))
        {
            sequence.enter_state(
                whiteboard_helpers::diagram_time_range(past).0,
                *node,
                "in doubt",
                ItemStyle::InTransition,
            );
        }
        open |= prepared.is_some();
    }
    if let Some(id) = id {
        open |= !add_node_states(&mut sequence, facts, id, anomaly);
    }
    Panel::new(&title, Diagram::Lanes(sequence.into_lane_diagram(open && anomaly.is_none(), arrow_label)))
}

/// Adds each node's states in a transaction. Returns whether the coordinator has decided or forgotten it.
fn add_node_states(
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
        let blamed = |style| if here.is_some() { ItemStyle::Violation } else { style };
        let (text, style) = match fact {
            Fact::Coordinates { .. } if node == id.coordinator && volatile => {
                ("record lost", ItemStyle::Faint)
            }
            Fact::Keeps { .. } if is_now => ("vote lost", ItemStyle::Violation),
            _ if transaction_of_fact(fact) != Some(id) => continue,
            Fact::Begun { .. } => ("executing", ItemStyle::Faint),
            Fact::Asks { .. } => ("voting", ItemStyle::Plain),
            Fact::Decided { commit: true, .. } => ("logging commit", ItemStyle::Pending),
            Fact::Logged { .. } => ("decision: commit", ItemStyle::Leader),
            Fact::Decided { .. } => ("decision: abort", ItemStyle::Plain),
            Fact::Read { .. } => ("audit done", blamed(ItemStyle::Plain)),
            Fact::Waits { .. } => ("waits for a lock", ItemStyle::Pending),
            Fact::Worked { locked, .. } => (if *locked { "locked" } else { "no locks" }, ItemStyle::Faint),
            Fact::Voted { vote: Vote::ReadOnly, .. } => ("read-only", ItemStyle::Plain),
            Fact::Prepared { .. } | Fact::Recovered { .. } => ("in doubt", ItemStyle::InTransition),
            Fact::Committed { .. } if is_now => ("overwrote a commit", ItemStyle::Violation),
            Fact::Committed { .. } => ("committed", ItemStyle::Leader),
            Fact::Died { .. } | Fact::Aborted { .. } => ("aborted", blamed(ItemStyle::Plain)),
            _ => {
                sequence.record_actor_activity(at, node);
                continue;
            }
        };
        if node == id.coordinator {
            let undecided = matches!(fact, Fact::Begun { .. } | Fact::Asks { .. });
            volatile = undecided || matches!(fact, Fact::Decided { commit: true, .. });
            is_over = !volatile;
        }
        sequence.enter_state(at, node, text, style);
    }
    is_over
}

/// The transaction that a fact is about.
fn transaction_of_fact(fact: &Fact) -> Option<TransactionId> {
    match fact {
        Fact::Begun { id, .. }
        | Fact::Worked { id, .. }
        | Fact::Waits { id, .. }
        | Fact::Died { id, .. }
        | Fact::Asks { id }
        | Fact::Voted { id, .. }
        | Fact::Prepared { id, .. }
        | Fact::Decided { id, .. }
        | Fact::Logged { id }
        | Fact::Read { id, .. }
        | Fact::Committed { id, .. }
        | Fact::Aborted { id, .. }
        | Fact::Recovered { id }
        | Fact::Inquires { id }
        | Fact::Presumed { id, .. }
        | Fact::Helped { id, .. } => Some(*id),
        _ => None,
    }
}

fn arrow_label(kind: &'static str) -> Option<&'static str> {
    match kind {
        "prepare" => Some("PREPARE"),
        "commit" => Some("COMMIT"),
        "abort" => Some("ABORT"),
        "inquire" => Some("inquiry"),
        "read" => Some("audit"),
        "vote" | "transfer" | "reply" => Some(kind),
        _ => None,
    }
}

/// Each participant's committed balances, and which of them are locked or in doubt.
fn accounts_panel(cluster: &Cluster<'_, TwoPhaseCommit>, logs: &[(ActorId, &TransactionLog)]) -> Panel {
    let branches = cluster.settings.account_placement();
    // Two columns leave enough room for the row headings.
    let mut grid = Grid::with_columns("", ["", ""]);
    for (node, log) in logs.iter().filter(|(node, _)| branches.is_shard(*node)) {
        let shard = cluster.actor_state(*node).and_then(Actor::shard);
        let cell = |account: Account| {
            let balance = log.balance(account, branches.opening);
            let mut changes = log.prepared.values().flat_map(|prepared| prepared.changes.iter());
            let (state, style) = match changes.find(|change| change.account == account) {
                Some(change) => (format!("{} if it commits", change.after), ItemStyle::InTransition),
                None if shard.is_none() => ("on disk".to_owned(), ItemStyle::Down),
                None if shard.is_some_and(|it| it.locks().get(account).is_some()) => {
                    ("locked".to_owned(), ItemStyle::Pending)
                }
                None => ("unlocked".to_owned(), ItemStyle::Plain),
            };
            Some(DiagramItem::new(&format!("{account} {balance}\n{state}"), style))
        };
        let style = if shard.is_some() { ItemStyle::Plain } else { ItemStyle::Down };
        let cells: Vec<_> = branches.accounts_on(*node).map(cell).collect();
        grid.column_headings.resize(grid.column_headings.len().max(cells.len()), String::new());
        grid.push_row(DiagramItem::new(&format!("participant {node}"), style).selecting(*node), cells);
    }
    let note =
        "A participant that has voted yes is in doubt, and keeps its locks until it learns the decision.";
    Panel::new("Account balances and locks", Diagram::Grid(grid)).with_note(note, ItemStyle::Faint)
}
