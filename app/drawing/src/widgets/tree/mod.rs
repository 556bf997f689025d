//! Shows values as trees that expand, alone or side by side.
//!
//! The rows are listed again only when a tree is replaced or a row is expanded, and only the visible ones are painted.

mod align;
mod cells;
mod compare;
mod keyboard;
mod labels;
mod members;
mod paint;
mod rows;
#[cfg(test)]
mod tests;
mod text;

use std::sync::Arc;

use actions::within::Within;
use eframe::egui::{Context, FontId, Id, Label, Rect, ScrollArea, Sense, Ui, UiBuilder, vec2};
use sim::debug::{Key, Path, Tree};

use crate::theme::{self, TextSize};
use keyboard::Cursor;
use paint::Painting;
use rows::{Fold, Folds, Pick, Row};
pub use text::{path_name, preview, wrap};

/// The indentation of each level, in points.
const INDENT: f32 = 12.0;
/// The space on either side of a text, in points.
const PADDING: f32 = 5.0;
/// The width below which columns scroll sideways instead of shrinking, in points.
const MIN_COLUMN_WIDTH: f32 = 76.0;
/// The number of rows whose values count when the width is divided.
const SAMPLED_ROWS: usize = 40;

/// One tree of a [`Table`]. Its parts are the table's top rows.
#[derive(Clone, Default)]
pub struct Column {
    pub title: String,
    /// A word after the title, such as “down”.
    pub note: &'static str,
    pub value: Option<Tree>,
    /// The value before the last event. Parts that differ from it are marked as changed.
    pub before: Option<Tree>,
    /// What a crash would leave of the value. Parts that differ from it are marked as unsynced.
    pub durable: Option<Tree>,
    /// A column is compared only with those of the same group.
    pub group: usize,
}

/// Trees side by side, with one row for each path.
#[derive(Default)]
pub struct Table<'a> {
    pub columns: &'a [Column],
    /// The number of levels that are expanded at first.
    pub open_levels: usize,
    /// The top rows that have a button to remove them.
    pub removable: &'a [Key],
    /// The column and path of the value to outline.
    pub selected: Option<(usize, &'a [Key])>,
    /// Whether the values look like links.
    pub has_links: bool,
}

#[derive(Debug, PartialEq)]
pub enum TableEvent {
    /// The user chose the value in this column at this path.
    Ask(usize, Path),
    Remove(Key),
}

/// What a table remembers between frames.
#[derive(Clone, Default)]
struct View {
    folds: Folds,
    cursor: Cursor,
    rows: Arc<[Row]>,
    /// The columns that `rows` was made from, and the table's width. It is `None` if the rows are out of date.
    source: Option<(Vec<Column>, f32)>,
    name_width: f32,
    column_width: f32,
}

impl View {
    /// Returns the fold at `path` for a change.
    fn fold(&mut self, path: &[Key]) -> &mut Fold {
        self.source = None;
        self.folds.entry(path.to_vec()).or_default()
    }

    /// Removes the rows of the entry that is picked in the list at `path`, and returns that pick.
    fn unpick(&mut self, path: &[Key]) -> Option<Pick> {
        let pick = self.fold(path).picked.take()?;
        let entry = [path, &[Key::Index(pick.slot as u64)]].concat();
        self.folds.retain(|other, _| !other.starts_with(&entry));
        Some(pick)
    }

    /// Expands or collapses the row at `path`. A picked entry has no collapsed form, so its row is removed.
    fn set_open(&mut self, path: &[Key], is_open: bool) {
        let Some((key, list)) = path.split_last() else { return };
        let picked = self.folds.get(list).and_then(|fold| fold.picked);
        if !is_open && picked.is_some_and(|pick| *key == Key::Index(pick.slot as u64)) {
            self.unpick(list);
        } else {
            self.fold(path).is_open = Some(is_open);
        }
    }

    fn update_rows(&mut self, table: &Table<'_>, width: f32, char_width: f32) {
        let is_current = self.source.as_ref().is_some_and(|(columns, old_width)| {
            let is_unchanged = |(a, b): (&Column, &Column)| {
                let pairs = [(&a.value, &b.value), (&a.before, &b.before), (&a.durable, &b.durable)];
                pairs.iter().all(|pair| match pair {
                    (Some(a), Some(b)) => is_clone(a, b, 1),
                    (a, b) => a.is_none() && b.is_none(),
                })
            };
            *old_width == width
                && columns.len() == table.columns.len()
                && columns.iter().zip(table.columns).all(is_unchanged)
        });
        if is_current {
            return;
        }
        // The width of the names decides which texts are too long, so the rows are listed again if it changes.
        let mut rows = Vec::new();
        for _ in 0..2 {
            self.column_width =
                ((width - self.name_width) / table.columns.len() as f32).max(MIN_COLUMN_WIDTH).floor();
            rows = rows::flatten(table, &mut self.folds, chars_in(self.column_width, char_width));
            let needed = rows.iter().fold(0.0_f32, |widest, row| {
                let Some(key) = row.path.last() else { return widest };
                let chars =
                    text::key_name(key).chars().count() + if table.removable.contains(key) { 4 } else { 1 };
                widest.max(row.path.len() as f32 * INDENT + chars as f32 * char_width + 3.0 * PADDING)
            });
            // Names get a fair share of the width, and whatever the first values leave over.
            let values = rows.iter().take(SAMPLED_ROWS).flat_map(|row| row.values.iter().flatten());
            let chars = values.map(|value| preview(value, 80).chars().count()).max().unwrap_or(0);
            let column = (chars as f32 * char_width + 3.0 * PADDING).max(MIN_COLUMN_WIDTH);
            let share = width * if width < 420.0 && table.has_titles() { 0.36 } else { 0.45 };
            let needed = needed.within(60.0, share.max(width - column * table.columns.len() as f32)).ceil();
            if std::mem::replace(&mut self.name_width, needed) == needed {
                break;
            }
        }
        let old = self.rows.get(self.cursor.row);
        let is_same_row = |row: &Row| old.is_some_and(|old| old.path == row.path);
        if !rows.get(self.cursor.row).is_some_and(is_same_row) {
            let nearest = self.cursor.row.min(rows.len().saturating_sub(1));
            self.cursor.row = rows.iter().position(is_same_row).unwrap_or(nearest);
        }
        self.rows = rows.into();
        self.source = Some((table.columns.to_vec(), width));
    }
}

/// Whether `a` is a clone of `b`, or differs from one only in having its top `levels` levels rebuilt.
fn is_clone(a: &Tree, b: &Tree, levels: usize) -> bool {
    match (a, b) {
        (Tree::List(a), Tree::List(b)) | (Tree::Set(a), Tree::Set(b)) => Arc::ptr_eq(a, b),
        (Tree::Map(a), Tree::Map(b)) | (Tree::Record { fields: a, .. }, Tree::Record { fields: b, .. }) => {
            let is_same =
                |(a, b): (&(Key, Tree), &(Key, Tree))| a.0 == b.0 && is_clone(&a.1, &b.1, levels - 1);
            Arc::ptr_eq(a, b) || levels > 0 && a.len() == b.len() && a.iter().zip(b.iter()).all(is_same)
        }
        _ => a.is_same_as(b),
    }
}

pub fn font() -> FontId {
    theme::mono_font(TextSize::Label)
}

/// The width of one character in [`font`], in points.
pub fn char_width(ui: &Ui) -> f32 {
    ui.ctx().fonts_mut(|fonts| fonts.glyph_width(&font(), '0'))
}

pub fn row_height(ui: &Ui) -> f32 {
    if theme::is_touch_mode(ui) { 40.0 } else { 20.0 }
}

fn chars_in(column_width: f32, char_width: f32) -> usize {
    ((column_width - 2.0 * PADDING) / char_width) as usize
}

/// Whether a tree has the keyboard focus, in which case Ctrl+C copies a value.
pub fn has_focus(context: &Context) -> bool {
    context.memory(|memory| memory.focused().is_some_and(|id| memory.data.get_temp::<View>(id).is_some()))
}

impl Table<'_> {
    fn has_titles(&self) -> bool {
        self.columns.iter().any(|column| !column.title.is_empty())
    }

    /// Fills the available space with the table. The titles and the names stay in place while the values scroll.
    pub fn show(&self, ui: &mut Ui, id_salt: &str) -> Option<TableEvent> {
        ui.spacing_mut().item_spacing.y = 0.0;
        theme::keep_scroll_bars_visible(ui);
        let height = if self.has_titles() { 20.0 } else { 0.0 };
        let (_, header) = ui.allocate_space(vec2(ui.available_width(), height));
        let id = ui.scope_id().with(id_salt);
        let area =
            ScrollArea::both().id_salt(id_salt).auto_shrink(false).animated(false).min_scrolled_height(0.0);
        let output = area.show_viewport(ui, |ui, viewport| {
            let visible = viewport.translate(ui.max_rect().min.to_vec2());
            self.show_rows(ui, id, visible)
        });
        let (event, name_width, column_width) = output.inner;
        let titles = header.with_min_x(header.left() + name_width);
        for (index, column) in self.columns.iter().enumerate().filter(|_| self.has_titles()) {
            let left = titles.left() + index as f32 * column_width - output.state.clamped_offset().x;
            let rect = Rect::from_x_y_ranges(left + PADDING..=left + column_width, header.y_range());
            if rect.intersects(titles) {
                let mut child = ui.new_child(UiBuilder::new().id_salt(index).max_rect(rect));
                child.shrink_clip_rect(titles);
                let title = match column.note {
                    "" => theme::heading_text(&column.title),
                    note => theme::secondary_text(ui, format!("{} ({note})", column.title)),
                };
                child.add(Label::new(title).truncate().selectable(false));
            }
        }
        event
    }

    /// Returns what the user did, and the widths of the names and of each column.
    fn show_rows(&self, ui: &mut Ui, id: Id, visible: Rect) -> (Option<TableEvent>, f32, f32) {
        let mut view = ui.data_mut(|data| std::mem::take(data.get_temp_mut_or_default::<View>(id)));
        let (char_width, row_height) = (char_width(ui), row_height(ui));
        let rows = view.rows.clone();
        let has_cursor_moved =
            ui.memory(|memory| memory.has_focus(id)) && keyboard::handle(ui, id, &mut view, &rows);
        view.update_rows(self, visible.width().floor(), char_width);
        let (rows, name_width, column_width) = (view.rows.clone(), view.name_width, view.column_width);
        let size =
            vec2(name_width + column_width * self.columns.len() as f32, row_height * rows.len() as f32);
        let (content, _) = ui.allocate_exact_size(size, Sense::hover());

        let root = |column: usize| self.columns.get(column)?.value.as_ref();
        let selected = self
            .selected
            .and_then(|(column, path)| Some((column, members::table_path(root(column)?, path)?)));
        let table = Table { selected: selected.as_ref().map(|(column, path)| (*column, &path[..])), ..*self };
        let mut painting = Painting {
            ui,
            id,
            table: &table,
            view: &mut view,
            rows: &rows,
            content,
            visible,
            name_width,
            column_width,
            row_height,
            char_width,
            has_cursor_moved,
            is_cursor_shown: false,
            row_index: 0,
            event: None,
        };
        painting.show_rows();
        let event = painting.event.and_then(|event| match event {
            TableEvent::Ask(column, path) => {
                Some(TableEvent::Ask(column, members::indexed_path(root(column)?, &path)?))
            }
            TableEvent::Remove(_) => Some(event),
        });
        ui.data_mut(|data| *data.get_temp_mut_or_default(id) = view);
        (event, name_width, column_width)
    }
}

/// Shows named values as links, one below the other. Returns the index and the path of the value that was chosen.
pub fn value_tree(ui: &mut Ui, id_salt: &str, roots: &[(Arc<str>, Tree)]) -> Option<(usize, Path)> {
    show_named(ui, id_salt, roots, None, Table { has_links: true, ..Table::default() })
}

/// Like [`value_tree`], but in plain text, with `open_levels` levels expanded at first and the `selected` value outlined.
pub fn named_values(
    ui: &mut Ui,
    id_salt: &str,
    roots: &[(Arc<str>, Tree)],
    open_levels: usize,
    selected: Option<(usize, &[Key])>,
) -> Option<(usize, Path)> {
    show_named(ui, id_salt, roots, selected, Table { open_levels, ..Table::default() })
}

/// Shows `roots` in a table that is as tall as its rows, and otherwise like `style`.
fn show_named(
    ui: &mut Ui,
    id_salt: &str,
    roots: &[(Arc<str>, Tree)],
    selected: Option<(usize, &[Key])>,
    style: Table<'_>,
) -> Option<(usize, Path)> {
    let fields: Arc<[_]> =
        roots.iter().map(|(name, tree)| (Key::Field(name.clone()), tree.clone())).collect();
    let columns = [Column { value: Some(Tree::Map(fields.clone())), ..Column::default() }];
    let selected =
        selected.and_then(|(root, path)| Some([std::slice::from_ref(&fields.get(root)?.0), path].concat()));
    let selected = selected.as_deref().map(|path| (0, path));
    let table = Table { columns: &columns, selected, ..style };
    let visible = Rect::from_x_y_ranges(ui.available_rect_before_wrap().x_range(), ui.clip_rect().y_range());
    let TableEvent::Ask(_, path) = table.show_rows(ui, ui.scope_id().with(id_salt), visible).0? else {
        return None;
    };
    let (name, path) = path.split_first()?;
    Some((fields.iter().position(|(other, _)| other == name)?, path.to_vec()))
}
