//! Draws lists of records as aligned rows of cells, one row per node.

use std::ops::Range;

use eframe::egui::{Color32, Rect, Role, Sense, Stroke, StrokeKind, vec2};
use run::sorting::SharedSort;
use sim::debug::{Key, Path, Tree};

use super::paint::{Painting, Target};
use super::rows::{self, Row};
use super::{INDENT, PADDING, compare, text};
use crate::icons::{self, Icon};
use crate::theme::{self, spacing};
use crate::widgets::set_accessible_name;
use crate::within::Within;

/// The number of characters in a cell when the entries do not all fit, and when there is space to spare.
const MIN_CELL_CHARS: usize = 12;
const MAX_CELL_CHARS: usize = 22;
/// The number of an entry's scalars that are considered for its label.
const MAX_SCALARS: usize = 24;
/// The number of a list's newest entries from which its labels are chosen.
const SAMPLED_ENTRIES: usize = 32;
/// The width of the node's name before a row of cells, in points.
const GUTTER: f32 = 52.0;

/// How the entries of one list are labelled on all nodes.
pub(super) struct Labels<'a> {
    /// The newest entries of the longest list.
    sample: &'a [Tree],
    /// The numeric field that changes least often, which in most logs is a term or a ballot.
    leading: Option<Key>,
    /// Whether the entries are of several types, such as the variants of an enum.
    shows_type: bool,
}

fn type_name(tree: &Tree) -> Option<&str> {
    match tree {
        Tree::Record { name, .. } if !name.is_empty() => Some(name),
        _ => None,
    }
}

impl<'a> Labels<'a> {
    pub fn of(lists: &'a [Option<Tree>]) -> Self {
        let samples =
            lists.iter().map(rows::entries).map(|it| &it[it.len().saturating_sub(SAMPLED_ENTRIES)..]);
        let sample = samples.clone().max_by_key(|sample| sample.len()).unwrap_or_default();
        let fields = sample.last().into_iter().flat_map(Tree::parts).take(MAX_SCALARS);
        let leading =
            fields.filter(|(_, part)| matches!(part, Tree::Int(_))).map(|(key, _)| key).min_by_key(|key| {
                let path = std::slice::from_ref(key);
                sample.windows(2).filter(|pair| pair[0].get(path) != pair[1].get(path)).count()
            });
        let newest_type = sample.last().and_then(type_name);
        Self { sample, leading, shows_type: samples.flatten().any(|entry| type_name(entry) != newest_type) }
    }

    /// The label of the cell for `entry`, and the number that selects its colour. `rivals` are the entries at the same index.
    ///
    /// The label starts with the leading field. Next comes whatever tells the entry from its rivals, and then from its neighbours.
    /// Words come before numbers.
    pub fn summarize(&self, entry: &Tree, rivals: &[&Tree]) -> (String, u64) {
        let leading = self.leading.as_ref().map(std::slice::from_ref);
        let number_in = |entry: &Tree| match entry.get(leading?) {
            Some(Tree::Int(number)) => Some(*number),
            _ => None,
        };
        let number = number_in(entry);
        let mut terms =
            Vec::from_iter((self.shows_type && type_name(entry).is_some()).then(|| (Vec::new(), entry)));
        collect_terms(entry, Vec::new(), &mut terms);
        terms.retain(|(path, _)| number.is_none() || Some(path.as_slice()) != leading);
        let word = |term: &Tree| {
            type_name(term)
                .map_or_else(|| text::preview(term, MAX_CELL_CHARS).replace('"', ""), str::to_owned)
        };
        terms.order_by(|(path, term)| {
            let own = word(term);
            let is_shared = |rival: &&Tree| {
                number_in(rival) != number || rival.get(path).is_some_and(|it| word(it) == own)
            };
            let is_word = own.starts_with(char::is_alphabetic) && own.ends_with(char::is_alphabetic);
            let is_alike = |other: &Tree| other == *term || type_name(other).is_some_and(|name| name == own);
            let is_constant =
                self.sample.len() > 2 && self.sample.iter().all(|it| it.get(path).is_some_and(is_alike));
            match rivals.iter().all(is_shared) {
                _ if path.is_empty() => 0,
                false => 1 + u8::from(!is_word),
                true if !is_constant => 3 + u8::from(!is_word),
                true => 5,
            }
        });
        let words = terms.iter().map(|(_, term)| word(term));
        let label = number.map(|it| it.to_string()).into_iter().chain(words).collect::<Vec<_>>().join(" ");
        let colour = number.map_or_else(|| label.bytes().map(u64::from).sum(), i64::unsigned_abs);
        (label, colour)
    }
}

/// Adds the first scalars in `tree` to `found`, and its innermost records, whose types name operations such as `Put`. A
/// dictionary's parts are in the order of their keys, so that equal entries look alike.
fn collect_terms<'a>(tree: &'a Tree, path: Path, found: &mut Vec<(Path, &'a Tree)>) {
    let parts: Vec<_> = match tree {
        Tree::Map(parts) if parts.len() <= MAX_SCALARS => {
            compare::by_key(parts).into_iter().map(|(key, part)| (key.clone(), part)).collect()
        }
        _ => tree.parts().take(MAX_SCALARS).collect(),
    };
    let is_innermost = type_name(tree).is_some() && parts.iter().all(|(_, part)| type_name(part).is_none());
    if parts.is_empty() || is_innermost && !path.is_empty() {
        found.push((path.clone(), tree));
    }
    for (key, part) in parts {
        if found.len() < MAX_SCALARS {
            collect_terms(part, [path.as_slice(), &[key]].concat(), found);
        }
    }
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
        let fitting =
            |chars: usize| ((available / (chars as f32 * self.char_width + 2.0 * PADDING)) as usize).max(1);
        let length = rows::longest(&row.values);
        let count = length.within(fitting(MAX_CELL_CHARS), fitting(MIN_CELL_CHARS));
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
            let (label, colour) = match compare::conflict_at(&row.values, index) {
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
        let labels = Labels::of(&row.values);
        for index in window.clone() {
            let Some(entry) = rows::entries(&row.values[column]).get(index) else { break };
            let cell = first_cell.translate(vec2((index - window.start) as f32 * first_cell.width(), 0.0));
            let path = [row.path.as_slice(), &[Key::Index(index as u64)]].concat();
            let rivals: Vec<_> =
                row.values.iter().filter_map(|list| rows::entries(list).get(index)).collect();
            let (label, colour) = labels.summarize(entry, &rivals);
            let mut marks = compare::marks_at(self.table, &path)[column];
            marks.differs = compare::conflict_at(&row.values, index);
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
            let response = self.interact(cell, Target::Entry(index), &format!("Entry {name}"));
            if self.offer_value(&response, column, &path, entry) {
                self.view.to_reveal = Some(path);
                let fold = self.view.fold(&row.path);
                fold.picked = Some(index).filter(|_| fold.picked != Some(index) || !was_selected);
                fold.first_cell = Some(window.start);
            }
            response.on_hover_ui(|ui| drop(ui.label(theme::mono_text(text::preview(entry, 400)))));
        }
    }
}
