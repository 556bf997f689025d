//! Each device's list as a row of cells, with its tombstones and what decides the items' order.

use super::device_colour_style;
use crate::documents::list::ListItem;
use crate::documents::{ChildSide, DocumentsLab, ListCrdt, view};
use ItemStyle::{Down, Faint, Pending, Plain};
use sim::prelude::drawing::*;

const MAX_ITEMS: usize = 10;

pub(super) fn panel(cluster: &Cluster<'_, DocumentsLab>) -> Panel {
    Panel::new("The list on each device", Diagram::Grid(grid(cluster, false))).with_id("lists")
}

/// The same lists, with what places each item below it.
pub(super) fn order_panel(cluster: &Cluster<'_, DocumentsLab>) -> Panel {
    Panel::new("The order of the items on each device", Diagram::Grid(grid(cluster, true)))
        .with_id("order")
        .with_note("An item's colour shows which device added it.", Faint)
}

fn grid(cluster: &Cluster<'_, DocumentsLab>, shows_order: bool) -> Grid {
    let replicas = Vec::from_iter(view::device_replicas(cluster));
    let longest = replicas.iter().map(|(_, replica)| replica.document.list.len() as usize).max();
    let mut grid = Grid::with_columns("position", 1..=longest.unwrap_or(0).clamp(2, MAX_ITEMS));

    for (device, replica) in replicas {
        let list = &replica.document.list;
        let mut cells = Vec::new();
        for (id, item) in list.in_list_order().take(MAX_ITEMS) {
            let text = &item.text;
            let style = device_colour_style(id.device());
            let cell = match item.visible_text() {
                None => DiagramItem::new(&format!("{text}\ntombstone"), Pending).struck_out(),
                Some(_) if shows_order => {
                    DiagramItem::new(&format!("{text}\n{}", ordered_by(item, list)), style)
                }
                Some(_) => DiagramItem::new(text, style),
            };
            cells.push(cell.with_words(&format!("item by{}", id.device())));
        }

        let heading = match cluster.actor_state(device) {
            Some(_) => DiagramItem::new(&format!("on {device}"), Plain),
            None => DiagramItem::new(&format!("on {device}, down"), Down),
        };
        grid.push_row(heading.selecting(device), cells);
    }
    grid
}

/// What places an item: its Lamport timestamp in RGA, or the neighbour that it is attached to in Fugue.
fn ordered_by(item: &ListItem, list: &ListCrdt) -> String {
    if let Some(time) = item.sorting_timestamp() {
        return format!("time {time}");
    }
    match item.spot.parent.and_then(|parent| list.get(parent)) {
        None => "top".to_owned(),
        Some(parent) if item.spot.side == ChildSide::Left => format!("→ {}", parent.text),
        Some(parent) => format!("{} ←", parent.text),
    }
}
