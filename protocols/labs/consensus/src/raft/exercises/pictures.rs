//! The parts of the exercises' pictures: cards of variables, and logs as rows of terms.

use crate::raft::{Log, LogIndex, Term};
use sim::prelude::drawing::*;
use std::fmt::Display;

/// Two cards side by side: a message, and the state of the server that receives it.
pub(super) fn message_and_state(message: GraphCard, state: GraphCard) -> Panel {
    let cards = vec![message, state.placed_at(1, 0)];
    let mut graph = Graph { layout: GraphLayout::FixedGrid, cards, edges: Vec::new() };
    graph.add_edge(0, 1, DiagramItem::default());
    Panel::new("The message and your state", Diagram::Graph(graph))
}

pub(super) fn card(heading: &str, lines: Vec<DiagramItem>) -> GraphCard {
    GraphCard { lines, ..GraphCard::new(DiagramItem::new(heading, ItemStyle::Plain)) }
}

pub(super) fn variable(name: &str, value: impl Display) -> DiagramItem {
    DiagramItem::new(&format!("{name}: {value}"), ItemStyle::Plain).with_words(name)
}

/// A variable that shows its old value too, if it has changed.
pub(super) fn changing_variable<T: Display + PartialEq>(name: &str, old: T, new: T) -> DiagramItem {
    if old == new {
        return variable(name, new);
    }
    DiagramItem::new(&format!("{name}: {old} → {new}"), ItemStyle::InTransition)
}

/// A grid with a column for each index up to `last`.
pub(super) fn log_grid(last: LogIndex) -> Grid {
    Grid::with_columns("log index", 1..=last.0)
}

pub(super) fn heading(text: &str) -> DiagramItem {
    DiagramItem::new(text, ItemStyle::Plain)
}

pub(super) fn entry_cell(term: Term) -> DiagramItem {
    DiagramItem::new(&format!("term {term}"), ItemStyle::series_colour_for(term.0))
}

/// An entry that a message carries or mentions.
pub(super) fn message_cell(term: Term) -> DiagramItem {
    DiagramItem::new(&format!("term {term}"), ItemStyle::PendingSeriesColour((term.0 % 6) as u8))
}

pub(super) fn log_cells(log: &Log) -> Vec<DiagramItem> {
    log.iter().map(|(id, _)| entry_cell(id.term)).collect()
}

/// A row's cells, of which the first is at `index`.
pub(super) fn cells_from(
    index: LogIndex,
    cells: impl IntoIterator<Item = DiagramItem>,
) -> impl Iterator<Item = Option<DiagramItem>> {
    (1..index.0).map(|_| None).chain(cells.into_iter().map(Some))
}

/// Highlights the variables that decide the case, in the cards of [`message_and_state`].
pub(super) fn highlight(cards: &mut Panel, names: &[&str]) {
    let Diagram::Graph(graph) = &mut cards.diagram else { return };
    for line in graph.cards.iter_mut().flat_map(|card| &mut card.lines) {
        if line.words.iter().any(|word| names.contains(&word.as_str())) {
            line.style = ItemStyle::Leader;
        }
    }
}

/// Outlines the entries that decide the case, each given by its row and its index.
pub(super) fn outline(logs: &mut Panel, entries: impl IntoIterator<Item = (usize, LogIndex)>, label: &str) {
    let Diagram::Grid(grid) = &mut logs.diagram else { return };
    for (row, index) in entries {
        let column = (index.0 as usize).checked_sub(1);
        let cell = column.and_then(|column| grid.rows.get_mut(row)?.cells.get_mut(column));
        if let Some(Some(cell)) = cell {
            cell.words.push("compared".to_owned());
        }
    }
    logs.add_outline("compared", DiagramItem::new(label, ItemStyle::Leader));
}
