//! The wait-for graph, merged from all participants, with any deadlock marked.

use super::colour_of;
use super::lock_history::{Claim, LockHistory, Status, Wait};
use crate::two_phase::settings::DeadlockPolicy;
use crate::two_phase::{Settings, TransactionId};
use crate::whiteboard_helpers::{diagram_time_range, has_path};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Plain, SeriesColour, Violation};

pub(super) const ID: &str = "wait-for";

/// How long an ended wait stays in view, except in a scene, which shows all of its period.
const ENDED_WAIT_IN_VIEW: Span = Span::millis(500);
const MAX_TRANSACTIONS: usize = 4;

pub(super) fn panel(settings: &Settings, past: &TraceSoFar<'_>, history: &LockHistory) -> Panel {
    let recently = Time(diagram_time_range(past).1.0.saturating_sub(ENDED_WAIT_IN_VIEW.0));
    let start = past.scene_start().unwrap_or(recently);
    let waits = history.claims.iter().rev().filter_map(|claim| Some((claim, claim.wait.as_ref()?)));
    let mut waits =
        Vec::from_iter(waits.filter(|(claim, _)| claim.wait_ended().is_none_or(|end| end >= start)));

    let open = waits.iter().filter(|(claim, _)| claim.wait_ended().is_none());
    let open_edges = Vec::from_iter(
        open.flat_map(|(claim, wait)| wait.blockers.iter().map(|blocker| (claim.id, *blocker))),
    );
    let is_deadlocked = |claim: &Claim, blocker: TransactionId| {
        claim.wait_ended().is_none() && has_path(&open_edges, blocker, claim.id)
    };

    // If there is no room for all, deadlocks come first, then the other open waits.
    waits.sort_by_cached_key(|(claim, wait)| {
        (!wait.blockers.iter().any(|blocker| is_deadlocked(claim, *blocker)), claim.wait_ended().is_some())
    });
    let ids = choose_transactions(&waits, history, past.scene_start());

    let mut graph = Graph { layout: GraphLayout::Ring, ..Graph::default() };
    let shows_age = settings.deadlocks == DeadlockPolicy::WaitDie;
    graph.cards.extend(ids.iter().map(|id| card(*id, history, shows_age.then_some(&ids[..]))));
    if ids.is_empty() {
        graph.cards.push(GraphCard::new(DiagramItem::new("no transaction waits", Faint)));
    }

    let mut deadlocked = SortedSet::new();
    for (claim, wait) in &waits {
        for blocker in &wait.blockers {
            let index_of = |id: TransactionId| ids.iter().position(|other| *other == id);
            let Some((from, to)) = index_of(claim.id).zip(index_of(*blocker)) else { continue };
            if graph.edges.iter().any(|edge| (edge.from_card, edge.to_card) == (from, to)) {
                continue;
            }

            let is_in_cycle = is_deadlocked(claim, *blocker);
            deadlocked.extend(is_in_cycle.then_some(claim.id));
            graph.add_edge(from, to, edge_label(claim, wait, is_in_cycle));
        }
    }

    let mut panel = Panel::new("Wait-for graph", Diagram::Graph(graph)).with_id(ID);
    if !deadlocked.is_empty() {
        panel.add_note(&format!("Deadlock: {} wait in a cycle.", join_as_prose_list(&deadlocked)), Plain);
    }
    panel
}

/// The transactions that take part in `waits`, and in a scene also the others of its period, in order of ID.
fn choose_transactions(
    waits: &[(&Claim, &Wait)],
    history: &LockHistory,
    scene_start: Option<Time>,
) -> Vec<TransactionId> {
    let mut ids = SortedSet::new();
    for (claim, wait) in waits {
        for pair in wait.blockers.iter().map(|blocker| [claim.id, *blocker]) {
            if ids.len() + pair.iter().filter(|id| !ids.contains(*id)).count() <= MAX_TRANSACTIONS {
                ids.extend(pair);
            }
        }
    }

    for (id, transaction) in &history.transactions {
        if scene_start.is_some_and(|start| transaction.began >= start) && ids.len() < MAX_TRANSACTIONS {
            ids.insert(*id);
        }
    }
    ids.into_iter().collect()
}

/// A transaction's box. If `peers` is given, it also says how old the transaction is among them.
fn card(id: TransactionId, history: &LockHistory, peers: Option<&[TransactionId]>) -> GraphCard {
    let style = SeriesColour(colour_of(id));
    let Some(transaction) = history.transactions.get(&id) else {
        return GraphCard::new(DiagramItem::new(&id.to_string(), style));
    };
    let heading = DiagramItem::new(&format!("{id}\n{}", transaction.describe()), style);
    let mut card = GraphCard::new(heading.tooltip(&transaction.request.label()).with_words("transaction"));

    if let Some(peers) = peers.filter(|peers| peers.len() > 1) {
        let starts = peers.iter().filter_map(|peer| Some((history.transactions.get(peer)?.began, *peer)));
        let age = match (starts.filter(|start| *start < (transaction.began, id)).count(), peers.len()) {
            (0, 2) => "older".to_owned(),
            (_, 2) => "younger".to_owned(),
            _ => format!("began at {}", transaction.began),
        };
        card.lines.push(DiagramItem::new(&age, Plain));
    }

    card.lines.push(match transaction.status {
        Status::Running => held_locks_line(id, history),
        Status::InDoubt => DiagramItem::new("in doubt", InTransition),
        Status::Committed | Status::Reported(..) => {
            DiagramItem::new("committed", Plain).with_icon(ItemIcon::Yes)
        }
        Status::Aborted | Status::TimedOut(_) => DiagramItem::new("aborted", Plain).with_icon(ItemIcon::No),
    });
    card
}

fn held_locks_line(id: TransactionId, history: &LockHistory) -> DiagramItem {
    let is_held = |claim: &&Claim| claim.id == id && claim.acquired.is_some() && claim.ended.is_none();
    let accounts = Vec::from_iter(history.claims.iter().filter(is_held).map(|claim| claim.account));

    let locks = match accounts.len() {
        0 => return DiagramItem::new("holds no lock", Faint),
        1 | 2 => join_with(accounts, ", "),
        count => format!("{count} locks"),
    };
    DiagramItem::new(&format!("holds {locks}"), Plain).with_icon(ItemIcon::Lock)
}

fn edge_label(claim: &Claim, wait: &Wait, is_in_cycle: bool) -> DiagramItem {
    let (verb, style) = match (wait.is_refused, claim.wait_ended()) {
        (true, _) => ("may not wait", Down),
        (false, Some(_)) => ("waited", Plain),
        (false, None) => ("waits", if is_in_cycle { Violation } else { Plain }),
    };
    let item = DiagramItem::new(&format!("{verb} for {}", claim.account), style);
    let tooltip = format!("Transaction {} {verb} for the lock on account “{}”.", claim.id, claim.account);
    item.tooltip(&tooltip).with_words("arrow").for_event(wait.since.1)
}
