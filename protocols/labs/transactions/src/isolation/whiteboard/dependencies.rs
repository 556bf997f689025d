//! Draws the dependency graph of the transactions, including the edges that the open ones would add by committing.

use super::colour_of;
use crate::isolation::wording::Narrator;
use sim::prelude::drawing::*;
use sql::checker::{Dependency, Prospect, Standing, TransactionIndex};
use sql::workload::ADMINISTRATOR;

pub(super) const ID: &str = "dependencies";

const MAX_TRANSACTIONS: usize = 5;

pub(super) fn draw(narrator: &Narrator<'_>) -> Panel {
    let Prospect { mut transactions, edges, cycle } = narrator.history.prospect();
    transactions.retain(|(index, _)| narrator.history.connection_of(*index) != ADMINISTRATOR);

    // The oldest transactions are left out, unless they are in the cycle.
    let total = transactions.len();
    let is_in_cycle = |index: TransactionIndex| cycle.iter().any(|edge| edge.from == index);
    while let Some(oldest) = transactions
        .iter()
        .position(|(index, _)| !is_in_cycle(*index))
        .filter(|_| transactions.len() > MAX_TRANSACTIONS)
    {
        transactions.remove(oldest);
    }

    let cards = transactions.iter().map(|(index, standing)| card(narrator, *index, *standing)).collect();
    let mut graph = Graph { layout: GraphLayout::Ring, cards, edges: Vec::new() };
    let card_of = |index: TransactionIndex| transactions.iter().position(|(other, _)| *other == index);
    let has_committed = |index: TransactionIndex| transactions.contains(&(index, Standing::Committed));
    let is_closed = cycle.iter().all(|edge| has_committed(edge.from));

    // One arrow stands for all the dependencies between two transactions, and the cycle has the first pick.
    for edge in cycle.iter().chain(&edges) {
        let Some((from, to)) = card_of(edge.from).zip(card_of(edge.to)) else { continue };
        if has_arrow(&graph, from, to) {
            continue;
        }

        let style = match () {
            () if !has_committed(edge.from) || !has_committed(edge.to) => ItemStyle::Pending,
            () if is_closed && cycle.contains(edge) => ItemStyle::Violation,
            () => ItemStyle::Plain,
        };
        graph.add_edge(from, to, arrow(narrator, edge, style));
    }

    add_suspected_conflicts(&mut graph, narrator, &transactions);

    let mut panel = Panel::new("Dependencies", Diagram::Graph(graph)).with_id(ID);
    if !is_closed {
        panel.add_note(
            "These arrows would form a cycle if all their transactions committed.",
            ItemStyle::Plain,
        );
    }
    panel.add_note("An arrow leads to the transaction that would have to run later.", ItemStyle::Faint);
    if total > transactions.len() {
        panel.add_note(
            &format!("Not shown: {}.", pluralize((total - transactions.len()) as u64, "earlier transaction")),
            ItemStyle::Faint,
        );
    }
    panel
}

/// The database can abort a transaction for conflicts that are not dependencies, because it tracks reads by table.
fn add_suspected_conflicts(
    graph: &mut Graph,
    narrator: &Narrator<'_>,
    transactions: &[(TransactionIndex, Standing)],
) {
    let Narrator { history, database } = narrator;
    let card_of = |id| {
        let connection = database.transaction(id).connection;
        transactions.iter().rposition(|(index, _)| history.connection_of(*index) == connection)
    };

    let refused = transactions.iter().filter(|(_, standing)| *standing == Standing::Refused);
    let latest = refused.filter_map(|(index, _)| database.latest_transaction(history.connection_of(*index)));
    for (reader, writer) in latest.flat_map(|id| &database.transaction(id).conflicts) {
        let Some((from, to)) = card_of(*reader).zip(card_of(*writer)) else { continue };
        if from != to && !has_arrow(graph, from, to) {
            let [reader, writer] = [from, to].map(|card| narrator.name(transactions[card].0));
            let label = DiagramItem::new(
                &format!("{reader} scanned a table that {writer} wrote"),
                ItemStyle::Pending,
            );
            graph.add_edge(
                from,
                to,
                label
                    .tooltip("The database treats this as a dependency, whichever rows were written")
                    .with_words("arrow"),
            );
        }
    }
}

fn has_arrow(graph: &Graph, from: usize, to: usize) -> bool {
    graph.edges.iter().any(|drawn| (drawn.from_card, drawn.to_card) == (from, to))
}

fn card(narrator: &Narrator<'_>, index: TransactionIndex, standing: Standing) -> GraphCard {
    let connection = narrator.history.connection_of(index);
    let colour = colour_of(connection);
    let (status, style) = match (standing, narrator.database.blocking_connection(connection)) {
        (Standing::Open, Some(holder)) => {
            (format!("waits for T{holder}"), ItemStyle::PendingSeriesColour(colour))
        }
        (Standing::Open, None) => ("open".to_owned(), ItemStyle::PendingSeriesColour(colour)),
        (Standing::Committed, _) => ("committed".to_owned(), ItemStyle::SeriesColour(colour)),
        (Standing::Refused, _) => ("aborted".to_owned(), ItemStyle::Down),
    };

    let heading = DiagramItem::new(&narrator.name(index), style);
    GraphCard { lines: vec![DiagramItem::new(&status, ItemStyle::Plain)], ..GraphCard::new(heading) }
}

fn arrow(narrator: &Narrator<'_>, edge: &Dependency, style: ItemStyle) -> DiagramItem {
    let words = format!("arrow from{}", narrator.name(edge.from));
    DiagramItem::new(&narrator.describe_briefly(edge), style)
        .tooltip(&narrator.describe(edge))
        .with_words(&words)
}
