//! Draws the columns of boxes that a function of the program returns, with an arrow wherever an item moves on to another box.

use super::drawing::Spec;
use super::items::{colour, part, plain, stem};
use super::one_line_label;
use crate::languages::rhai::Value;
use crate::{Actor, UserProgramProtocol};
use sim::prelude::drawing::*;

const MAX_COLUMNS: usize = 6;
const MAX_ROWS: usize = 8;
const MAX_ITEMS_PER_BOX: usize = 6;

/// Returns the diagram with a note if it has nothing to show, or a sentence that says why the function failed.
pub(super) fn draw(
    spec: &Spec,
    cluster: &Cluster<'_, UserProgramProtocol>,
) -> Result<(Diagram, String), String> {
    let columns = columns(spec.text("flow"), cluster)
        .map_err(|reason| format!("This picture cannot be drawn, because {reason}."))?;
    let graph = graph(&columns);
    let note = if graph.cards.is_empty() { "There is nothing to show at this point." } else { "" };
    Ok((Diagram::Graph(graph), note.to_owned()))
}

fn columns(function: &str, cluster: &Cluster<'_, UserProgramProtocol>) -> Result<Value, String> {
    let program = cluster.settings.program.get().ok().and_then(|program| program.python());
    let program = program.ok_or("only a Python program can draw a flow")?;
    let nodes =
        Vec::from_iter(cluster.running(Actor::node).filter_map(|(id, node)| Some((id, node.python()?))));
    if nodes.is_empty() {
        return Ok(Value::Unit);
    }
    program.call_with_cluster(function, &nodes, cluster.settings.nodes, cluster.settings.groups())
}

fn list(value: &Value) -> Vec<&Value> {
    if let Value::Array(items) = value { items.iter().collect() } else { Vec::new() }
}

fn text(record: &Value, key: &str) -> String {
    part(record, key).and_then(Value::as_str).map(one_line_label).unwrap_or_default()
}

fn graph(columns: &Value) -> Graph {
    // Each box with its column and its row. A short column is centred.
    let columns = Vec::from_iter(list(columns).into_iter().take(MAX_COLUMNS));
    let height = |column: &Value| list(column).len().min(MAX_ROWS) as u16;
    let rows = columns.iter().copied().map(height).max().unwrap_or(0);
    let mut boxes = Vec::new();
    for (column, contents) in (0..).zip(columns) {
        let top = (rows - height(contents)) / 2;
        boxes.extend((top..).zip(list(contents)).take(MAX_ROWS).map(|(row, record)| (record, column, row)));
    }

    let names = Vec::from_iter(boxes.iter().map(|(record, ..)| text(record, "name")));
    let own_colour =
        |index: usize| part(boxes[index].0, "colour").or(part(boxes[index].0, "color")).map(colour);
    let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
    for (from, &(record, column, row)) in boxes.iter().enumerate() {
        let mut card = GraphCard::new(heading(record, own_colour(from))).placed_at(column, row);
        let items = part(record, "items").map(list).unwrap_or_default();

        // An item is a text, or a pair of a text and the name of the box that it goes to.
        for &item in items.iter().take(MAX_ITEMS_PER_BOX) {
            let label = one_line_label(&plain(list(item).first().copied().unwrap_or(item)));
            let destination = list(item).get(1).copied().and_then(Value::as_str);
            let to = names.iter().position(|name| Some(name.as_str()) == destination);
            let style = to.and_then(own_colour).unwrap_or_default();
            card.lines.push(DiagramItem::new(&label, style).with_words(stem(&names[from])));

            let is_new =
                |to: &usize| graph.edges.iter().all(|edge| (edge.from_card, edge.to_card) != (from, *to));
            if let Some(to) = to.filter(is_new) {
                let tooltip = format!("From {} to {}", names[from], names[to]);
                graph.add_edge(from, to, DiagramItem::new("", style).tooltip(&tooltip));
            }
        }
        if items.len() > MAX_ITEMS_PER_BOX {
            let rest = format!("and {} more", items.len() - MAX_ITEMS_PER_BOX);
            card.lines.push(DiagramItem::new(&rest, ItemStyle::Faint));
        }
        graph.cards.push(card);
    }
    graph
}

fn heading(record: &Value, colour: Option<ItemStyle>) -> DiagramItem {
    let style = match (text(record, "style").as_str(), colour) {
        ("down", _) => ItemStyle::Down,
        ("pending", Some(ItemStyle::SeriesColour(number))) => ItemStyle::PendingSeriesColour(number),
        ("pending", _) => ItemStyle::Pending,
        _ => colour.unwrap_or_default(),
    };
    let label = format!("{}\n{}", text(record, "name"), text(record, "note"));
    // The word tells a box from the items in it.
    DiagramItem::new(label.trim_end(), style).with_words("box")
}
