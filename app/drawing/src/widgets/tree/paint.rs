//! Paints the visible rows and handles clicks on them.

use actions::icon::Icon;
use actions::number_format::format_grouped_digits;
use eframe::egui::{
    Color32, CursorIcon, Event, Id, Rect, Response, Role, Sense, Shape, Stroke, StrokeKind, Ui, pos2, vec2,
};
use sim::debug::{Key, Tree};

use super::compare::{Marks, entries};
use super::rows::{Kind, Row};
use super::{INDENT, PADDING, Table, TableEvent, View, font, text};
use crate::icons;
use crate::theme::{self, spacing};
use crate::widgets::{layout_single_line, paint_text_left_aligned, set_accessible_name};

/// A part of a row that can be clicked.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) enum Target {
    Name,
    Column(usize),
    Slot(usize),
}

/// One frame of one table.
pub(super) struct Painting<'a> {
    pub ui: &'a mut Ui,
    pub id: Id,
    pub table: &'a Table<'a>,
    pub view: &'a mut View,
    pub rows: &'a [Row],
    /// The rectangle of all rows, which moves as they scroll.
    pub content: Rect,
    /// The part of the screen in which rows are visible. Names stay at its left edge.
    pub visible: Rect,
    pub name_width: f32,
    pub column_width: f32,
    pub row_height: f32,
    pub char_width: f32,
    pub has_cursor_moved: bool,
    pub is_cursor_shown: bool,
    /// The index of the row that is being painted.
    pub row_index: usize,
    pub event: Option<TableEvent>,
}

impl Painting<'_> {
    pub fn show_rows(&mut self) {
        let index_at = |y: f32| ((y - self.content.top()) / self.row_height).max(0.0) as usize;
        let (first, last) = (index_at(self.visible.top()), index_at(self.visible.bottom()));
        for (index, row) in self.rows.iter().enumerate().take(last.saturating_add(1)).skip(first) {
            self.row_index = index;
            let rect = self.row_rect(index);
            match &row.kind {
                Kind::Value { is_open, has_cells } => {
                    self.show_values(row, rect, *is_open, *has_cells);
                    self.show_name(row, rect, *is_open);
                }
                Kind::Text(lines) => self.show_lines(rect, lines),
                Kind::Indices(log) => self.show_indices(row, rect, log),
                Kind::Cells { column, log } => self.show_cells(row, rect, *column, log),
            }
        }
        let cursor = self.view.cursor;
        let mut rect = self.row_rect(cursor.row);
        if !self.is_cursor_shown && !self.rows.is_empty() {
            // The focus must not be lost while its cell is empty or out of view.
            let response = self.ui.interact(rect.with_max_x(rect.left()), self.id, Sense::click());
            set_accessible_name(self.ui, &response, Role::Button, "No value in view");
        }
        if self.has_cursor_moved {
            if let Some(cell) = cursor.column.map(|column| self.column_rect(rect, column)) {
                rect = cell.with_min_x(cell.left() - self.name_width);
            }
            self.ui.scroll_to_rect(rect, None);
        }
    }

    fn row_rect(&self, index: usize) -> Rect {
        let top = self.content.top() + index as f32 * self.row_height;
        Rect::from_x_y_ranges(self.visible.x_range(), top..=top + self.row_height)
    }

    fn column_rect(&self, row: Rect, column: usize) -> Rect {
        let left = self.content.left() + self.name_width + column as f32 * self.column_width;
        Rect::from_x_y_ranges(left..=left + self.column_width, row.y_range())
    }

    /// Calls `show` for each visible column, clipped so that it slides under the names.
    fn for_each_column(&mut self, row: Rect, show: &mut dyn FnMut(&mut Self, usize, Rect)) {
        let clip = self.ui.clip_rect();
        let values = row.with_min_x(row.left() + self.name_width);
        self.ui.set_clip_rect(clip.with_min_x(values.left().max(clip.left())));
        for column in 0..self.table.columns.len() {
            let cell = self.column_rect(row, column);
            if cell.right() > values.left() && cell.left() < values.right() {
                show(self, column, cell);
            }
        }
        self.ui.set_clip_rect(clip);
    }

    fn show_name(&mut self, row: &Row, rect: Rect, is_open: Option<bool>) {
        let palette = theme::palette(self.ui);
        let Some(key) = row.path.last() else { return };
        let mut rect = rect.with_max_x(rect.left() + self.name_width);
        let name = text::path_name(&row.path);
        let is_removable = row.path.len() == 1 && self.table.removable.contains(key);
        let verb = is_open.map_or("", |is_open| if is_open { "Collapse " } else { "Expand " });
        let response = self.interact(rect, Target::Name, &format!("{verb}{name}"));
        if row.marks(self.table).iter().any(|marks| marks.differs) {
            let sign = rect.with_min_x(rect.right() - self.char_width - 2.0 * PADDING);
            self.paint_text(sign, "≠", palette.text);
        }
        rect.max.x -= self.char_width + PADDING;
        if is_removable {
            let button = rect.with_min_x(rect.right() - self.row_height);
            let remove = self.ui.interact(button, self.id.with(self.row_index), Sense::click());
            set_accessible_name(self.ui, &remove, Role::Button, &format!("Remove {name}"));
            crate::widgets::paint_focus_ring(self.ui, &remove, button.shrink(4.0), 2);
            icons::paint_icon(self.ui.painter(), Icon::Close, button.center(), 12.0, palette.soft);
            if remove.on_hover_text("Remove").clicked() {
                self.event = Some(TableEvent::Remove(key.clone()));
            }
            rect.max.x = button.left() + PADDING;
        }
        let left = (rect.left() + row.path.len() as f32 * INDENT).min(rect.right() - 6.0 * self.char_width);
        if let Some(is_open) = is_open {
            let icon = if is_open { Icon::ChevronDown } else { Icon::ChevronRight };
            icons::paint_icon(self.ui.painter(), icon, pos2(left - 5.0, rect.center().y), 12.0, palette.soft);
        }
        self.paint_text(rect.with_min_x(left), &text::key_name(key), palette.soft);
        if response.on_hover_text(theme::mono_text(name)).clicked() {
            match (is_open, row.values.iter().position(Option::is_some)) {
                (Some(is_open), _) => self.view.set_open(&row.path, !is_open),
                (None, Some(column)) => {
                    self.event = row.path_in(column).map(|it| TableEvent::Ask(column, it))
                }
                (None, None) => {}
            }
        }
    }

    fn show_values(&mut self, row: &Row, rect: Rect, is_open: Option<bool>, has_cells: bool) {
        let palette = theme::palette(self.ui);
        let width = super::chars_in(self.column_width, self.char_width);
        if row.path.len() == 1 && self.table.has_titles() {
            self.ui.painter().hline(rect.x_range(), rect.top(), theme::divider_stroke(self.ui));
        }
        let mut names = row.values.iter().flatten().map(|value| match value {
            Tree::Record { name, .. } => Some(name),
            _ => None,
        });
        let first_name = names.next().flatten();
        let is_name_shared =
            self.table.has_titles() && is_open == Some(false) && names.all(|name| name == first_name);
        self.for_each_column(rect, &mut |this, column, cell| {
            let marks = row.marks(this.table)[column];
            let face = cell.shrink(1.0);
            if marks.differs {
                this.ui.painter().rect_filled(face, 3, palette.hovered_colour(palette.panel));
            }
            this.paint_marks(face, marks, palette.text);
            let (Some(original), Some(path)) = (&row.values[column], row.path_in(column)) else { return };
            let [value, before] = if has_cells { [None; 2] } else { row.previewed(this.table, column) };
            let value = value.unwrap_or(original);
            let summary = |max_chars| match entries(&row.values[column]).len() {
                1 if has_cells => "1 entry".to_owned(),
                count @ 2.. if has_cells => format!("{} entries", format_grouped_digits(count as i64)),
                _ => text::preview(value, max_chars),
            };
            let mut shown = summary(width);
            // A long type name would hide the fields.
            if let Tree::Record { fields, .. } = value
                && is_name_shared
                && !fields.is_empty()
                && shown.ends_with('…')
            {
                shown = text::preview(&Tree::Record { name: "".into(), fields: fields.clone() }, width);
            }
            if let Some(before) = before {
                let change = format!("{} → {shown}", text::preview(before, width));
                if change.chars().count() <= width {
                    shown = change;
                }
            }
            let name = this.value_name(column, &path, &summary(80), marks);
            let response = this.interact(cell, Target::Column(column), &name);
            let has_links = this.table.has_links;
            let text = this.paint_text(cell, &shown, if has_links { palette.accent } else { palette.text });
            if has_links && response.hovered() {
                let stroke = Stroke::new(spacing::HAIRLINE_WIDTH, palette.accent);
                this.ui.painter().hline(text.x_range(), text.bottom(), stroke);
            }
            this.offer_value(&response, column, &path, original);
        });
    }

    fn show_lines(&mut self, rect: Rect, lines: &[String]) {
        self.for_each_column(rect, &mut |this, column, cell| {
            if !lines[column].is_empty() {
                this.paint_text(cell, &lines[column], theme::palette(this.ui).text);
                this.interact(cell, Target::Column(column), &lines[column]);
            }
        });
    }

    /// The accessible name of a value, such as `n1: term = 2, changed`.
    pub fn value_name(&self, column: usize, path: &[Key], value: &str, marks: Marks) -> String {
        let title = &self.table.columns[column].title;
        let mut name =
            format!("{title}{}{} = {value}", if title.is_empty() { "" } else { ": " }, text::path_name(path));
        let words = [
            (marks.differs, ", differs"),
            (marks.is_changed, ", changed"),
            (marks.is_unsynced, ", unsynced"),
        ];
        name.extend(words.iter().filter(|(applies, _)| *applies).map(|(_, word)| *word));
        name
    }

    pub fn is_selected(&self, column: usize, path: &[Key]) -> bool {
        self.table.selected.is_some_and(|selected| selected == (column, path))
    }

    /// Lets the user copy a value or ask about it. Returns whether they asked.
    pub fn offer_value(&mut self, response: &Response, column: usize, path: &[Key], value: &Tree) -> bool {
        if self.is_selected(column, path) {
            let stroke = Stroke::new(spacing::LINE_WIDTH, theme::palette(self.ui).accent);
            self.ui.painter().rect_stroke(response.rect, 3, stroke, StrokeKind::Inside);
        }
        let mut is_copied =
            response.has_focus() && self.ui.input(|input| input.events.contains(&Event::Copy));
        response.context_menu(|ui| is_copied |= ui.button("Copy value").clicked());
        if is_copied {
            self.ui.ctx().copy_text(value.to_string());
        }
        if response.clicked() {
            self.event = Some(TableEvent::Ask(column, path.to_vec()));
        }
        response.clicked()
    }

    /// Makes `rect` a button. Only the one under the cursor can have the focus, and it takes the table's ID, so the focus moves
    /// with the cursor.
    pub fn interact(&mut self, rect: Rect, target: Target, name: &str) -> Response {
        let mut cursor = self.view.cursor;
        cursor.row = self.row_index;
        match target {
            Target::Name => cursor.column = None,
            Target::Column(column) => cursor.column = Some(column),
            Target::Slot(slot) => cursor.slot = slot,
        }
        let response = if cursor == self.view.cursor && !self.is_cursor_shown {
            self.is_cursor_shown = true;
            self.ui.interact(rect, self.id, Sense::click())
        } else {
            self.ui.interact(rect, self.id.with((self.row_index, target)), Sense::CLICK)
        };
        set_accessible_name(self.ui, &response, Role::Button, name);
        if response.clicked() {
            self.view.cursor = cursor;
        }
        let palette = theme::palette(self.ui);
        if response.has_focus() {
            self.ui.painter().rect_stroke(rect, 3, theme::focus_ring_stroke(self.ui), StrokeKind::Inside);
        } else if response.hovered() {
            let stroke = Stroke::new(spacing::HAIRLINE_WIDTH, palette.link);
            self.ui.painter().rect_stroke(rect, 3, stroke, StrokeKind::Inside);
        }
        response.on_hover_cursor(CursorIcon::PointingHand)
    }

    /// Marks a changed value with a dot in the corner, and an unsynced one with a dashed outline.
    pub fn paint_marks(&self, rect: Rect, marks: Marks, ink: Color32) {
        let painter = self.ui.painter();
        if marks.is_changed {
            painter.circle_filled(rect.right_top() + vec2(-5.0, 5.0), 3.0, ink);
        }
        if marks.is_unsynced {
            let corners =
                [rect.left_top(), rect.right_top(), rect.right_bottom(), rect.left_bottom(), rect.left_top()];
            painter.extend(Shape::dashed_line(&corners, Stroke::new(spacing::HAIRLINE_WIDTH, ink), 3.0, 3.0));
        }
    }

    /// Paints one line at the left of `rect`, and returns the area that it covers.
    pub fn paint_text(&self, rect: Rect, text: &str, colour: Color32) -> Rect {
        let galley = layout_single_line(self.ui, text, font(), colour, rect.width() - 2.0 * PADDING + 1.0);
        let corner = pos2(rect.left() + PADDING, rect.center().y - galley.size().y / 2.0);
        let area = Rect::from_min_size(corner, galley.size());
        paint_text_left_aligned(self.ui, rect, area.left(), galley);
        area
    }
}
