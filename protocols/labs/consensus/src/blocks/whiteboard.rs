//! The lab's picture: the block tree, or each node's copy of the transparency log beside its tree head.

use super::merkle_log::PaymentLog;
use super::{
    Actor, LOG_OPERATOR, LedgerKind, LedgerProtocol, Payment, Settings, SignedLogNode, block_tree_diagram,
    view,
};
use crate::whiteboard_helpers::{add_violation_note, empty_log_grid, last_log_positions};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Leader, Pending, Plain, Violation};

/// The maximum number of entries that the diagram shows of each node's log.
const MAX_SHOWN_LOG_ENTRIES: u64 = 10;
/// How many entries before and after the end of the shortest log the diagram searches for a position at which two
/// nodes' logs differ. The limit keeps drawing cheap.
const FORK_SEARCH_RADIUS_ENTRIES: u64 = 100;

/// One row of the log diagram: a node's copy of the log, read from its disk if the node is down.
struct LogDiagramRow<'a> {
    id: ActorId,
    heading: DiagramItem,
    payments: &'a ChunkedVec<Payment>,
    /// The node's state and the log that this row shows, or `None` if the node is down.
    node_and_log: Option<(&'a SignedLogNode, &'a PaymentLog)>,
}

pub(super) fn draw(cluster: &Cluster<'_, LedgerProtocol>, past: &TraceSoFar<'_>) -> Whiteboard {
    if cluster.settings.ledger == LedgerKind::Chain {
        return Whiteboard { panels: vec![block_tree_diagram::block_tree_panel(cluster, past)] };
    }
    let cast = view::actor_roles(cluster.settings);
    let mut rows = Vec::new();
    for (id, reader, durable) in cluster.nodes_with_disks(Actor::reader) {
        let Some(reader) = reader else {
            let heading = DiagramItem::new(&cast.kind_prefixed_id(id), Down).selecting(id);
            rows.push(LogDiagramRow { id, heading, payments: &durable.entries, node_and_log: None });
            continue;
        };
        let mut add = |name: &str, history| {
            let heading =
                DiagramItem::new(name, if id == LOG_OPERATOR { Leader } else { Plain }).selecting(id);
            let (payments, node_and_log) = (PaymentLog::entries(history), Some((reader, history)));
            rows.push(LogDiagramRow { id, heading, payments, node_and_log });
        };
        add(&cast.kind_prefixed_id(id), &reader.history);
        if let Some(other) = &reader.forked_log_shown_to_victims {
            add(&format!("{id}'s second log"), other);
        }
    }
    let mut log = log_entries_panel(cluster.settings, &rows);
    match past.scene_start() {
        // The lesson's text says what went wrong.
        Some(_) => log.notes.clear(),
        None => add_violation_note(&mut log, past),
    }
    Whiteboard { panels: vec![log, tree_heads_panel(cluster.settings, &rows)] }
}

/// Whether any two copies of the log hold different payments at `position`, counting from 1.
fn logs_differ_at(rows: &[LogDiagramRow<'_>], position: u64) -> bool {
    let mut entries = rows.iter().filter_map(|copy| copy.payments.get(position - 1));
    entries.next().is_some_and(|first| entries.any(|other| other != first))
}

fn log_entries_panel(settings: &Settings, rows: &[LogDiagramRow<'_>]) -> Panel {
    let sizes = rows.iter().map(|copy| copy.payments.len());
    let (shortest, last) = (sizes.clone().min().unwrap_or(0), sizes.max().unwrap_or(0));
    let search_end = last.min(shortest + FORK_SEARCH_RADIUS_ENTRIES);
    let conflict =
        last_log_positions(search_end, 2 * FORK_SEARCH_RADIUS_ENTRIES).find(|at| logs_differ_at(rows, *at));
    let focus = conflict.unwrap_or(last);
    let columns = last_log_positions(last.min(focus + MAX_SHOWN_LOG_ENTRIES / 3), MAX_SHOWN_LOG_ENTRIES);
    let mut grid = empty_log_grid("entry", &columns, focus);
    for copy in rows {
        let is_shop = copy.id == settings.shop_id();
        let confirmed =
            |node: &SignedLogNode| node.witness_confirmed_log_size(settings.witness_majority_size());
        let cell = |position: u64| {
            let payment = copy.payments.get(position - 1)?;
            let style = match copy.node_and_log {
                _ if logs_differ_at(rows, position) => {
                    let shown_to_shop = rows.iter().rev().find_map(|copy| copy.payments.get(position - 1));
                    if shown_to_shop == Some(payment) { InTransition } else { Violation }
                }
                None => Down,
                Some((reader, _)) if is_shop && position > confirmed(reader) => Pending,
                Some(_) => Plain,
            };
            Some(DiagramItem::new(&payment.text, style).tooltip(&payment.to_string()))
        };
        grid.push_row(copy.heading.clone(), columns.clone().map(cell));
    }
    let panel = Panel::new("Append-only transparency log of payments", Diagram::Grid(grid)).with_id("log");
    let Some(position) = conflict else {
        return panel.with_note("Dashed: not yet confirmed by a majority of the witnesses.", Faint);
    };
    let text = format!("The log has forked: there are two different versions of entry {position}.");
    panel.with_note(&text, Violation)
}

fn tree_heads_panel(settings: &Settings, rows: &[LogDiagramRow<'_>]) -> Panel {
    let mut grid = Grid::with_columns("", ["size", "Merkle root", "status"]);
    for copy in rows {
        let size = copy.payments.len();
        let root = copy.node_and_log.and_then(|(_, history)| history.merkle_root(size)).filter(|_| size > 0);
        let root = root.map(|root| DiagramItem::new(&format!("{root:?}")[..8], Plain));
        let status = match copy.node_and_log {
            None => DiagramItem::new("down", Down),
            Some((reader, _)) if reader.proof.is_some() => DiagramItem::new("saw conflict", Violation)
                .tooltip("It holds two signed tree heads that contradict each other."),
            _ if copy.id == LOG_OPERATOR => DiagramItem::new("signs", Leader),
            _ if copy.id == settings.shop_id() && settings.potholes.no_witnesses => {
                DiagramItem::new("unwitnessed", InTransition)
            }
            _ => DiagramItem::new("verified", Faint),
        };
        let size = DiagramItem::new(&size.to_string(), Plain);
        grid.push_row(copy.heading.clone(), [Some(size), root, Some(status)]);
    }
    Panel::new("Signed tree heads", Diagram::Grid(grid)).with_id("tree-heads")
}
