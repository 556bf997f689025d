//! Draws nodes' fields as a table: by field, by the keys of one field, or by the items of one field.

use super::drawing::Spec;
use super::items::{DrawnNode, colour, in_words, item_cell, part, plain};
use super::one_line_label;
use crate::languages::rhai::Value;
use crate::languages::value_conversion::describe_value;
use sim::prelude::drawing::*;
use std::collections::{BTreeMap, BTreeSet};

const MAX_COLUMNS: usize = 10;
const MAX_ITEM_ROWS: usize = 12;
const MAX_ITEMS_READ: usize = 2_000;

/// A key, after its length if it ends in a digit, so that `task9` comes before `task10`.
type Key = (usize, String);

/// Returns the diagram, and a note if some of the data is left out.
pub(super) fn draw(spec: &Spec, nodes: &[DrawnNode]) -> (Diagram, String) {
    let nodes: Vec<&DrawnNode> = nodes.iter().filter(|node| node.is_in(spec)).collect();
    let mut grid = Grid::default();
    let hidden = if !spec.list("columns").is_empty() {
        fill_by_item(&mut grid, spec, &nodes)
    } else if nodes.iter().any(|node| node.field(spec.text("table")).is_some_and(Value::is_container)) {
        fill_by_key(&mut grid, spec, &nodes)
    } else {
        let names = spec.subjects();
        grid.column_headings = names.iter().map(|name| in_words(name)).collect();
        for node in nodes {
            grid.push_row(
                node.heading(spec),
                names.iter().map(|name| Some(cell(node.field(name)?, name, spec))),
            );
        }
        0
    };
    let note = match (hidden, grid.rows.is_empty() || grid.column_headings.is_empty()) {
        (_, true) => "The table is empty.".to_owned(),
        (0, _) => String::new(),
        _ => format!("Not shown: {}.", pluralize(hidden as u64, "earlier item")),
    };
    (Diagram::Grid(grid), note)
}

fn cell(value: &Value, column: &str, spec: &Spec) -> DiagramItem {
    let style = if spec.text("colour") == column { colour(value) } else { ItemStyle::Plain };
    DiagramItem::new(&one_line_label(&plain(value)), style).tooltip(&describe_value(value))
}

/// The items of the table's map or list on one node.
fn items<'a>(node: &'a DrawnNode, spec: &Spec) -> BTreeMap<Key, &'a Value> {
    let key =
        |text: String| (if text.ends_with(|c: char| c.is_ascii_digit()) { text.len() } else { 0 }, text);
    match spec.subjects().into_iter().find_map(|name| node.field(name)) {
        Some(Value::Map(map)) => {
            map.iter().take(MAX_ITEMS_READ).map(|(name, it)| (key(name.to_string()), it)).collect()
        }
        Some(Value::Array(list)) => {
            list.iter().enumerate().take(MAX_ITEMS_READ).map(|(at, it)| (key(at.to_string()), it)).collect()
        }
        _ => BTreeMap::new(),
    }
}

/// Adds a row per node and a column per key. Returns the number of keys that do not fit.
fn fill_by_key(grid: &mut Grid, spec: &Spec, nodes: &[&DrawnNode]) -> usize {
    let rows: Vec<_> = nodes.iter().map(|node| items(node, spec)).collect();
    let keys: BTreeSet<&Key> = rows.iter().flat_map(BTreeMap::keys).collect();
    let hidden = keys.len().saturating_sub(MAX_COLUMNS);
    grid.corner_label = "key".to_owned();
    grid.column_headings = keys.iter().skip(hidden).map(|(_, name)| one_line_label(name)).collect();
    for (node, row) in nodes.iter().zip(&rows) {
        grid.push_row(
            node.heading(spec),
            keys.iter().skip(hidden).map(|key| Some(item_cell(row.get(*key)?, spec))),
        );
    }
    hidden
}

/// Adds a row per item. Returns the number of items that do not fit.
fn fill_by_item(grid: &mut Grid, spec: &Spec, nodes: &[&DrawnNode]) -> usize {
    let columns = spec.list("columns");
    grid.column_headings = columns.iter().map(|name| in_words(name)).collect();
    let owners: Vec<_> =
        nodes.iter().map(|node| (node.id, items(node, spec))).filter(|it| !it.1.is_empty()).collect();
    let mut hidden = 0;
    for (id, items) in &owners {
        let skipped = items.len().saturating_sub(MAX_ITEM_ROWS.div_ceil(owners.len()));
        hidden += skipped;
        for ((_, key), item) in items.iter().skip(skipped) {
            let owner = if owners.len() > 1 { format!(" on {id}") } else { String::new() };
            let heading =
                DiagramItem::new(&(one_line_label(key) + owner.as_str()), ItemStyle::Plain).selecting(*id);
            // The columns name the parts of a tuple in order, and a plain value fills the first column.
            let cells = columns.iter().enumerate().map(|(at, name)| {
                let unnamed = || super::items::values(item).nth(at).filter(|_| item.as_map().is_none());
                Some(cell(part(item, name).or_else(unnamed)?, name, spec))
            });
            grid.push_row(heading, cells);
        }
    }
    if let [(id, _)] = &owners[..] {
        grid.corner_label = format!("on {id}");
    }
    hidden
}
