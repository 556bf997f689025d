//! Moves the cursor and expands rows from the keyboard.

use actions::within::Within;
use eframe::egui::{EventFilter, Id, Key, Modifiers, Ui};

use super::View;
use super::rows::{Kind, Row};

/// The number of rows that Page Up and Page Down move by.
const PAGE_ROWS: usize = 10;

/// The cell that has, or would get, the keyboard focus. The whole tree is one stop for the Tab key.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) struct Cursor {
    pub row: usize,
    /// The column in a row of values, or `None` for its name.
    pub column: Option<usize>,
    /// The slot in a row of cells.
    pub slot: usize,
}

/// Handles the keys of the tree with this ID, which has the focus. Returns whether one was pressed.
pub(super) fn handle(ui: &Ui, id: Id, view: &mut View, rows: &[Row]) -> bool {
    let arrows = EventFilter { horizontal_arrows: true, vertical_arrows: true, ..EventFilter::default() };
    ui.memory_mut(|memory| memory.set_focus_lock_filter(id, arrows));
    let keys = [Key::ArrowUp, Key::ArrowDown, Key::ArrowLeft, Key::ArrowRight, Key::PageUp, Key::PageDown];
    let pressed = ui.input_mut(|input| {
        keys.into_iter().find(|key| input.modifiers.is_none() && input.consume_key(Modifiers::NONE, *key))
    });
    let (Some(key), Some(row)) = (pressed, rows.get(view.cursor.row)) else { return false };
    let cursor = &mut view.cursor;
    let last_column = row.values.len() - 1;
    match (key, &row.kind, cursor.column) {
        (Key::ArrowUp, ..) => cursor.row = cursor.row.saturating_sub(1),
        (Key::ArrowDown, ..) => cursor.row += 1,
        (Key::PageUp, ..) => cursor.row = cursor.row.saturating_sub(PAGE_ROWS),
        (Key::PageDown, ..) => cursor.row += PAGE_ROWS,
        (Key::ArrowLeft, Kind::Cells { .. }, _) => cursor.slot = cursor.slot.saturating_sub(1),
        (_, Kind::Cells { .. }, _) => cursor.slot += 1,
        (Key::ArrowLeft, _, Some(column)) => cursor.column = column.checked_sub(1),
        (Key::ArrowLeft, Kind::Value { is_open: Some(true), .. }, None) => view.set_open(&row.path, false),
        (Key::ArrowLeft, ..) => {
            let is_parent =
                |it: &Row| matches!(it.kind, Kind::Value { .. }) && row.path.starts_with(&it.path);
            cursor.row = rows[..cursor.row].iter().rposition(is_parent).unwrap_or(cursor.row);
        }
        (_, Kind::Value { is_open: Some(false), .. }, None) => view.set_open(&row.path, true),
        (_, _, column) => cursor.column = Some(column.map_or(0, |column| last_column.min(column + 1))),
    }
    let cursor = &mut view.cursor;
    cursor.row = cursor.row.min(rows.len() - 1);
    if matches!(rows[cursor.row].kind, Kind::Indices(_)) {
        cursor.row =
            if key == Key::ArrowDown { (rows.len() - 1).min(cursor.row + 1) } else { cursor.row - 1 };
    }
    if let Kind::Cells { column, log } = &rows[cursor.row].kind {
        if !matches!(row.kind, Kind::Cells { .. }) {
            cursor.slot = log.alignment.first_difference.unwrap_or(usize::MAX);
        }
        let slots = &log.alignment.slots[*column];
        // An empty row keeps the slot for the rows beyond it.
        let slots = if slots.is_empty() { 0..log.alignment.slot_count() } else { slots.clone() };
        cursor.slot = cursor.slot.within(slots.start, slots.end.saturating_sub(1));
    }
    true
}
