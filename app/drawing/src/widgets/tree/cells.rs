//! Draws lists of records as aligned rows of cells, one row per node.

use std::ops::Range;

use actions::icon::Icon;
use actions::within::Within;
use eframe::egui::{Color32, Rect, Role, Sense, Stroke, StrokeKind, vec2};
use sim::debug::Key;

use super::compare::Marks;
use super::paint::{Painting, Target};
use super::rows::{Kind, Log, Pick, Row};
use super::{INDENT, PADDING, compare, text};
use crate::icons;
use crate::theme::{self, spacing};
use crate::widgets::set_accessible_name;

/// The number of characters in the narrowest cell.
const MIN_CELL_CHARS: usize = 12;
/// The length up to which a label is shown whole even if fewer entries fit as a result.
const MAX_LABEL_CHARS: usize = 28;
/// The width of the node's name before a row of cells, in points.
const GUTTER: f32 = 52.0;

impl Painting<'_> {
    /// The visible slots, and the rectangle of the first. By default they include the first difference, or else the newest
    /// entry.
    fn cell_window(&mut self, row: &Row, rect: Rect, log: &Log) -> (Range<usize>, Rect) {
        let left = rect.left() + (row.path.len() - 1) as f32 * INDENT + GUTTER;
        let available = rect.right() - left - self.row_height;
        let fitting =
            |chars: usize| ((available / (chars as f32 * self.char_width + 2.0 * PADDING)) as usize).max(1);
        let length = log.alignment.slot_count();
        let index_chars = if log.alignment.is_shifted() { format!("[{length}] ").len() } else { 0 };
        let chars = (index_chars + log.labels.max_chars).max(MIN_CELL_CHARS);
        let max_count = fitting(chars.min(MAX_LABEL_CHARS)).max(fitting(MIN_CELL_CHARS).min(2));
        let count = length.within(fitting(chars), max_count);
        let last_start = length.saturating_sub(count);
        let fold = self.view.folds.entry(row.path.clone()).or_default();
        let default =
            log.alignment.first_difference.map_or(last_start, |slot| slot.saturating_sub(count / 2));
        let mut first =
            fold.first_cell.or(fold.picked.map(|pick| pick.first_cell)).unwrap_or(default).min(last_start);
        let cursor = self.view.cursor;
        let is_among_cells = |it: &Row| it.path == row.path && matches!(it.kind, Kind::Cells { .. });
        if self.has_cursor_moved && self.rows.get(cursor.row).is_some_and(is_among_cells) {
            first = first.min(cursor.slot).max((cursor.slot + 1).saturating_sub(count));
            fold.first_cell = Some(first);
        }
        let cell = Rect::from_x_y_ranges(left..=left + available / count as f32, rect.y_range());
        (first..length.min(first + count), cell)
    }

    /// Shows the indices in the list that starts first, with the buttons that page through them.
    pub(super) fn show_indices(&mut self, row: &Row, rect: Rect, log: &Log) {
        let palette = theme::palette(self.ui);
        let (window, mut cell) = self.cell_window(row, rect, log);
        let square = |right: f32| Rect::from_x_y_ranges(right - self.row_height..=right, rect.y_range());
        let has_later = window.end < log.alignment.slot_count();
        let earlier = window.start.saturating_sub(window.len());
        let pages = [
            (window.start > 0, "Earlier", Icon::ChevronLeft, square(cell.left()), earlier),
            (has_later, "Later", Icon::ChevronRight, square(rect.right()), window.end),
        ];
        for (_, word, icon, button, first) in pages.into_iter().filter(|page| page.0) {
            let response = self.ui.interact(button, self.id.with((self.row_index, word)), Sense::CLICK);
            let name = format!("{word} entries of {}", text::path_name(&row.path));
            set_accessible_name(self.ui, &response, Role::Button, &name);
            icons::paint_icon(self.ui.painter(), icon, button.center(), spacing::ICON_SIZE, palette.accent);
            if response.on_hover_text(name).clicked() {
                self.view.fold(&row.path).first_cell = Some(first);
            }
        }
        for index in window {
            let (label, colour) = match log.alignment.conflicts[index] {
                true if log.alignment.first_difference == Some(index) => {
                    (format!("[{index}] first ≠"), palette.text)
                }
                true => (format!("[{index}] ≠"), palette.text),
                false => (format!("[{index}]"), palette.faint),
            };
            self.paint_text(cell, &label, colour);
            cell = cell.translate(vec2(cell.width(), 0.0));
        }
    }

    pub(super) fn show_cells(&mut self, row: &Row, rect: Rect, column: usize, log: &Log) {
        let (palette, owner) = (theme::palette(self.ui), &self.table.columns[column]);
        let (window, first_cell) = self.cell_window(row, rect, log);
        let gutter =
            Rect::from_x_y_ranges(first_cell.left() - GUTTER + INDENT..=first_cell.left(), rect.y_range());
        self.paint_text(gutter, &owner.title, palette.soft);
        if owner.value.is_none() {
            self.paint_text(first_cell, owner.note, palette.faint);
            return;
        }
        let Some(list_path) = row.path_in(column) else { return };
        let slots = &log.alignment.slots[column];
        for slot in window.clone().filter(|slot| slots.contains(slot)) {
            let index = slot - slots.start;
            let entry = &compare::entries(&row.values[column])[index];
            let cell = first_cell.translate(vec2((slot - window.start) as f32 * first_cell.width(), 0.0));
            let path = [list_path.as_slice(), &[Key::Index(index as u64)]].concat();
            let (mut label, colour) = log.labels.summarize(entry);
            // The indices above the cells are another list's.
            if index != slot && slot == window.start.max(slots.start) {
                label = format!("[{index}] {label}");
            }
            let differs = log.alignment.conflicting_columns[slot].contains(&column);
            let marks = Marks { differs, ..row.marks(self.table)[index] };
            let was_selected = self.is_selected(column, &path);
            // A gap sets the outline of the selection off from the fill.
            let face = if was_selected { cell.shrink(3.0) } else { cell.shrink2(vec2(1.5, 1.0)) };
            let painter = self.ui.painter();
            let ink = if marks.is_unsynced { palette.text } else { palette.term_ink };
            let fill =
                if marks.is_unsynced { Color32::TRANSPARENT } else { palette.term_fill_colour(colour) };
            painter.rect_filled(face, 3, fill);
            if marks.differs {
                painter.rect_stroke(
                    face,
                    3,
                    Stroke::new(spacing::LINE_WIDTH, palette.text),
                    StrokeKind::Inside,
                );
            }
            self.paint_marks(face, marks, ink);
            self.paint_text(cell, &label, ink);
            let name = self.value_name(column, &path, &text::preview(entry, 200), marks);
            let response = self.interact(cell, Target::Slot(slot), &format!("Entry {name}"));
            if self.offer_value(&response, column, &path, entry) {
                let pick = Pick { column, slot, first_cell: window.start };
                let old = self.view.unpick(&row.path);
                if old.is_none_or(|old| (old.column, old.slot) != (column, slot)) {
                    self.view.fold(&row.path).picked = Some(pick);
                }
            }
            response.on_hover_ui(|ui| drop(ui.label(theme::mono_text(log.labels.explain(entry)))));
        }
    }
}
