//! Draws lists of records as aligned rows of cells, one row per node.

use std::ops::Range;

use eframe::egui::{Color32, Rect, Role, Sense, Stroke, StrokeKind, vec2};
use run::sorting::SharedSort;
use sim::debug::{Key, Path, Tree};

use super::paint::{Painting, Target};
use super::rows::{self, Pick, Row};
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
/// The usual names of the field that says under which leader an entry was made.
const EPOCH_FIELDS: [&str; 4] = ["term", "ballot", "view", "epoch"];
/// The width of the node's name before a row of cells, in points.
const GUTTER: f32 = 52.0;

/// How the entries of one list are labelled on all nodes.
pub(super) struct Labels {
    /// The numeric field that selects a cell's colour: the term or the ballot, or else the field that changes least often.
    colour_field: Option<Key>,
    /// Whether the entries are of several types, such as the variants of an enum.
    shows_type: bool,
}

fn type_name(tree: &Tree) -> Option<&str> {
    match tree {
        Tree::Record { name, .. } if !name.is_empty() => Some(name),
        _ => None,
    }
}

fn is_named(key: Option<&Key>, names: &[&str]) -> bool {
    matches!(key, Some(Key::Field(name) | Key::Entry(name)) if names.contains(&name.trim_matches('"')))
}

fn word(term: &Tree) -> String {
    type_name(term).map_or_else(|| text::preview(term, MAX_CELL_CHARS).replace('"', ""), str::to_owned)
}

impl Labels {
    pub fn of(lists: &[Option<Tree>]) -> Self {
        let samples =
            lists.iter().map(compare::entries).map(|it| &it[it.len().saturating_sub(SAMPLED_ENTRIES)..]);
        let sample = samples.clone().max_by_key(|sample| sample.len()).unwrap_or_default();
        let fields = sample.last().into_iter().flat_map(Tree::parts).take(MAX_SCALARS);
        let colour_field =
            fields.filter(|(_, part)| matches!(part, Tree::Int(_))).map(|(key, _)| key).min_by_key(|key| {
                let path = std::slice::from_ref(key);
                let changes = sample.windows(2).filter(|pair| pair[0].get(path) != pair[1].get(path)).count();
                (!is_named(Some(key), &EPOCH_FIELDS), changes, key.clone())
            });
        let newest_type = sample.last().and_then(type_name);
        Self { colour_field, shows_type: samples.flatten().any(|entry| type_name(entry) != newest_type) }
    }

    /// The parts of `entry` that make up its label: the term or the ballot, the type, other words, and then the rest.
    ///
    /// The order depends only on the entry, so that it reads the same on every node and at every moment.
    fn terms<'a>(&self, entry: &'a Tree) -> Vec<(Path, &'a Tree)> {
        let mut terms =
            Vec::from_iter((self.shows_type && type_name(entry).is_some()).then(|| (Vec::new(), entry)));
        collect_terms(entry, Vec::new(), &mut terms);
        terms.order_by(|(path, term)| match term {
            _ if is_named(path.first(), &EPOCH_FIELDS) => 0_u8,
            _ if type_name(term).is_some() || is_named(path.last(), &["type"]) => 1,
            Tree::Text(text) | Tree::Symbol(text)
                if text.len() <= MIN_CELL_CHARS && text.chars().all(char::is_alphabetic) =>
            {
                2
            }
            _ => 3,
        });
        terms
    }

    /// The label of the cell for `entry`, and the number that selects its colour.
    pub fn summarize(&self, entry: &Tree) -> (String, u64) {
        let label = self.terms(entry).iter().map(|(_, term)| word(term)).collect::<Vec<_>>().join(" ");
        let colour = match self.colour_field.as_ref().and_then(|key| entry.get(std::slice::from_ref(key))) {
            Some(Tree::Int(number)) => number.unsigned_abs(),
            _ => label.bytes().map(u64::from).sum(),
        };
        (label, colour)
    }

    /// Names the values in the label of `entry`, one per line and in the same order.
    pub fn explain(&self, entry: &Tree) -> String {
        let line = |(path, term): &(Path, &Tree)| {
            let value = type_name(term).map_or_else(|| text::preview(term, 80), str::to_owned);
            if path.is_empty() { value } else { format!("{} = {value}", text::path_name(path)) }
        };
        self.terms(entry).iter().map(line).collect::<Vec<_>>().join("\n")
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
        let default = first_difference.map_or(last_start, |index| index.saturating_sub(count / 2));
        let mut first =
            fold.first_cell.or(fold.picked.map(|pick| pick.first_cell)).unwrap_or(default).min(last_start);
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
            let Some(entry) = compare::entries(&row.values[column]).get(index) else { break };
            let cell = first_cell.translate(vec2((index - window.start) as f32 * first_cell.width(), 0.0));
            let path = [row.path.as_slice(), &[Key::Index(index as u64)]].concat();
            let (label, colour) = labels.summarize(entry);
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
                let pick = Pick { column, index, first_cell: window.start };
                let old = self.view.unpick(&row.path);
                if old.is_none_or(|old| (old.column, old.index) != (column, index)) {
                    self.view.fold(&row.path).picked = Some(pick);
                }
            }
            response.on_hover_ui(|ui| drop(ui.label(theme::mono_text(labels.explain(entry)))));
        }
    }
}
