//! Draws lists of records as aligned rows of cells, one row per node.

use std::ops::Range;

use eframe::egui::{Color32, Rect, Role, Sense, Stroke, StrokeKind, vec2};
use sim::debug::{Key, Tree};

use super::paint::{Painting, Target};
use super::rows::{self, Row};
use super::{INDENT, PADDING, text};
use crate::icons::{self, Icon};
use crate::theme::{self, spacing};
use crate::widgets::set_accessible_name;

/// The number of characters in a cell.
const CELL_CHARS: usize = 12;
/// The number of an entry's scalars that are considered for its label.
const MAX_SCALARS: usize = 24;
/// The width of the node's name before a row of cells, in points.
const GUTTER: f32 = 52.0;

fn collect_scalars<'a>(tree: &'a Tree, depth: usize, found: &mut Vec<(usize, &'a Tree)>) {
    match tree {
        Tree::List(_) | Tree::Set(_) | Tree::Map(_) | Tree::Record { .. }
            if tree.parts().next().is_some() =>
        {
            for (_, part) in tree.parts().take(MAX_SCALARS) {
                if found.len() < MAX_SCALARS {
                    collect_scalars(part, depth + 1, found);
                }
            }
        }
        _ => found.push((depth, tree)),
    }
}

fn scalars(entry: &Tree) -> Vec<(usize, &Tree)> {
    let mut found = Vec::new();
    collect_scalars(entry, 0, &mut found);
    found
}

/// The label of the cell for `entry`, and the number that selects its colour. `rivals` are the entries at the same index.
///
/// The label starts with the entry's first number, which in most logs is a term or a ballot. Next comes whatever tells it from its
/// rivals, and then words before numbers.
pub(super) fn summarize(entry: &Tree, rivals: &[&Tree]) -> (String, u64) {
    let own = scalars(entry);
    let rivals: Vec<_> = rivals.iter().map(|rival| scalars(rival)).collect();
    let number = own.iter().enumerate().find_map(|(at, scalar)| match scalar {
        (1, Tree::Int(number)) => Some((at, number.unsigned_abs())),
        _ => None,
    });
    let lead = |scalars: &[(usize, &Tree)]| Some(scalars.get(number?.0)?.1.clone());
    let rank = |at: usize| {
        let is_telling = rivals.iter().any(|rival| lead(rival) == lead(&own) && rival.get(at) != own.get(at));
        match own[at].1 {
            _ if number.is_some_and(|(first, _)| first == at) => 0,
            _ if is_telling => 1,
            Tree::Text(word) | Tree::Symbol(word) if !word.ends_with(|it: char| it.is_ascii_digit()) => 2,
            _ => 3,
        }
    };
    let ranks: Vec<u8> = (0..own.len()).map(rank).collect();
    let mut words = Vec::new();
    for wanted in 0..4 {
        for ((_, scalar), _) in own.iter().zip(&ranks).filter(|(_, rank)| **rank == wanted) {
            words.push(text::preview(scalar, CELL_CHARS + 2).replace('"', ""));
        }
    }
    let label = words.join(" ");
    let colour = number.map_or_else(|| label.bytes().map(u64::from).sum(), |(_, number)| number);
    (shorten::to_fit(&label, CELL_CHARS), colour)
}

impl Painting<'_> {
    /// The indices of the visible cells, and the rectangle of the first. By default they include the first difference, or else
    /// the newest entry.
    fn cell_window(
        &mut self,
        row: &Row,
        rect: Rect,
        first_difference: Option<usize>,
    ) -> (Range<usize>, Rect) {
        let left = rect.left() + (row.path.len() - 1) as f32 * INDENT + GUTTER;
        let available = rect.right() - left - self.row_height;
        let count = ((available / (CELL_CHARS as f32 * self.char_width + 2.0 * PADDING)) as usize).max(1);
        let length = rows::longest(&row.values);
        let last_start = length.saturating_sub(count);
        let fold = self.view.folds.entry(row.path.clone()).or_default();
        let anchor = fold.picked.or(first_difference);
        let default = anchor.map_or(last_start, |index| index.saturating_sub(count / 2));
        let mut first = fold.first_cell.unwrap_or(default).min(last_start);
        let cursor = self.view.cursor;
        if self.has_cursor_moved && self.rows.get(cursor.row).is_some_and(|it| it.path == row.path) {
            first = first.min(cursor.entry).max((cursor.entry + 1).saturating_sub(count));
            fold.first_cell = Some(first);
        }
        let cell = Rect::from_x_y_ranges(left..=left + available / count as f32, rect.y_range());
        (first..length.min(first + count), cell)
    }

    /// Shows the indices, with the buttons that page through them.
    pub(super) fn show_indices(&mut self, row: &Row, rect: Rect, first_difference: Option<usize>) {
        let palette = theme::palette(self.ui);
        let (window, mut cell) = self.cell_window(row, rect, first_difference);
        let square = |right: f32| Rect::from_x_y_ranges(right - self.row_height..=right, rect.y_range());
        let has_later = window.end < rows::longest(&row.values);
        let earlier = window.start.saturating_sub(window.len());
        let pages = [
            (window.start > 0, "Earlier", Icon::ChevronLeft, square(cell.left()), earlier),
            (has_later, "Later", Icon::ChevronRight, square(rect.right()), window.end),
        ];
        for (_, word, icon, button, first) in pages.into_iter().filter(|page| page.0) {
            let response = self.ui.interact(button, self.id.with((self.row_index, word)), Sense::CLICK);
            let name = format!("{word} entries of {}", text::path_name(&row.path));
            set_accessible_name(self.ui, &response, Role::Button, &name);
            icons::paint_icon(self.ui.painter(), icon, button.center(), spacing::ICON_SIZE, palette.act);
            if response.on_hover_text(name).clicked() {
                self.view.fold(&row.path).first_cell = Some(first);
            }
        }
        for index in window {
            let (label, colour) = match rows::conflict_at(&row.values, index) {
                true if first_difference == Some(index) => (format!("[{index}] first ≠"), palette.text),
                true => (format!("[{index}] ≠"), palette.text),
                false => (format!("[{index}]"), palette.faint),
            };
            self.paint_text(cell, &label, colour);
            cell = cell.translate(vec2(cell.width(), 0.0));
        }
    }

    pub(super) fn show_cells(
        &mut self,
        row: &Row,
        rect: Rect,
        column: usize,
        first_difference: Option<usize>,
    ) {
        let (palette, owner) = (theme::palette(self.ui), &self.table.columns[column]);
        let (window, first_cell) = self.cell_window(row, rect, first_difference);
        let gutter =
            Rect::from_x_y_ranges(first_cell.left() - GUTTER + INDENT..=first_cell.left(), rect.y_range());
        self.paint_text(gutter, &owner.title, palette.soft);
        if owner.value.is_none() {
            return self.paint_text(first_cell, owner.note, palette.faint);
        }
        for index in window.clone() {
            let Some(entry) = rows::entries(&row.values[column]).get(index) else { break };
            let cell = first_cell.translate(vec2((index - window.start) as f32 * first_cell.width(), 0.0));
            let path = [row.path.as_slice(), &[Key::Index(index as u64)]].concat();
            let rivals: Vec<_> =
                row.values.iter().filter_map(|list| rows::entries(list).get(index)).collect();
            let (label, colour) = summarize(entry, &rivals);
            let mut marks = rows::marks_at(self.table, &path)[column];
            marks.differs = rows::conflict_at(&row.values, index);
            let face = cell.shrink2(vec2(1.5, 1.0));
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
            self.paint_text(cell.with_max_x(cell.right() + PADDING), &label, ink);
            let name = self.value_name(column, &path, &text::preview(entry, 200), marks);
            let response = self.interact(cell, Target::Entry(index), &format!("Entry {name}"));
            if self.offer_value(&response, column, &path, entry) {
                let was_selected = self.is_selected(column, &path);
                let fold = self.view.fold(&row.path);
                fold.picked = Some(index).filter(|_| fold.picked != Some(index) || !was_selected);
                fold.first_cell = Some(window.start);
            }
            response.on_hover_ui(|ui| drop(ui.label(theme::mono_text(text::preview(entry, 400)))));
        }
    }
}
