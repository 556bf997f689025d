//! A table, typically with one row per node and one column per key. Row names and the header stay fixed while the rest
//! scrolls.
//!
//! Like a log entry, an entry with a version starts with that number and is filled with its colour. Emphasis uses an outline
//! or a mark, so it does not depend on colour.

use std::fmt;
use std::sync::Arc;

use actions::Selection;
use actions::within::Within;
use eframe::egui::{Align2, Rect, Stroke, Vec2, pos2, vec2};
use sim::view::{Emphasis, Table, TableEntry, TableRow};

use super::hit_targets::{HoverableElement, LabViewElement};
use crate::canvas::labels::LabelStyle;
use crate::geometry::up_to;
use crate::plot::chart_painter::ChartPainter;
use crate::theme::{TextSize, blend_colours, spacing};

/// The width of one character in points, which is 0.6 times the size of the monospaced font.
const MONOSPACE_CHAR_WIDTH: f32 = 0.6 * TextSize::Label.points();
/// The height of a table row in points, as `[with a mouse, on a touch screen]`. With a mouse, rows grow slightly if there is
/// spare space.
const ROW_HEIGHT_BY_INPUT_DEVICE: [f32; 2] = [20.0, 30.0];
/// The height of the row of column names, in points.
const HEADER_HEIGHT: f32 = 22.0;
/// The minimum and maximum column width, in points. A column may exceed the maximum if the table has width to spare.
const COLUMN_WIDTH_RANGE: [f32; 2] = [52.0, 190.0];
/// The gap between two columns, in points.
const COLUMN_GAP: f32 = 4.0;
/// The padding on the left and right of a table entry's text, in points.
const ENTRY_PADDING: f32 = 7.0;
/// The preferred height covers at most this many rows. Further rows scroll.
const MAX_ROWS_WITHOUT_SCROLLING: usize = 9;

/// The table's preferred height in points, not counting the panel's header.
pub fn preferred_height(table: &Table) -> f32 {
    HEADER_HEIGHT
        + ROW_HEIGHT_BY_INPUT_DEVICE[0] * table.rows.len().within(1, MAX_ROWS_WITHOUT_SCROLLING) as f32
        + 8.0
}

/// The horizontal position, width and alignment of one table column.
#[derive(Debug, Clone, Copy, PartialEq)]
struct ColumnLayout {
    left_x: f32,
    width: f32,
    /// Whether the entries are numbers, which are right-aligned.
    is_numeric: bool,
}

/// The computed positions of a table's header, rows and columns, for one area and scroll offset.
#[derive(Debug, Clone)]
pub(super) struct TableLayout<'a> {
    table: &'a Table,
    /// The screen area in which the table's cells are drawn, excluding the header and the row names.
    entries_area: Rect,
    /// The y coordinate of the column header's centre.
    header_centre_y: f32,
    /// The x coordinate of the right edge of the row names.
    row_names_right_x: f32,
    row_height: f32,
    columns: Vec<ColumnLayout>,
    /// The top left corner of the first entry, after scrolling.
    first_entry_top_left: Vec2,
    max_scroll_offset: Vec2,
}

/// The number of characters needed to display a table entry: its text, plus its version number and a space if it has a version.
fn entry_char_count(entry: &TableEntry) -> usize {
    let version = entry.version.map_or(0, |version| version.to_string().len() + 1);
    entry.text.chars().count() + version
}

fn is_number(text: &str) -> bool {
    text.bytes().all(|b| b.is_ascii_digit() || matches!(b, b'-' | b'+' | b'.' | b' ' | b'%'))
}

impl<'a> TableLayout<'a> {
    pub fn new(rect: Rect, table: &'a Table, scroll_offset: Vec2, is_touch: bool) -> Self {
        let longest =
            table.rows.iter().map(|row_height| row_height.name.chars().count()).max().unwrap_or(0) as f32;
        let gutter =
            (rect.width() * 0.09).within(42.0, 54.0).max((longest * 7.2 + 14.0).min(rect.width() * 0.34));
        let row_names_right_x = rect.left() + gutter;
        let header_centre_y = rect.top() + HEADER_HEIGHT / 2.0;
        let mut entries_area = Rect::from_min_max(
            pos2(row_names_right_x + 10.0, (rect.top() + HEADER_HEIGHT).min(rect.bottom())),
            pos2(
                (rect.right() - 10.0).max(row_names_right_x + 11.0),
                (rect.bottom() - 4.0).max(rect.top() + HEADER_HEIGHT),
            ),
        );
        let rows = table.rows.len().max(1) as f32;
        let row_height = if is_touch {
            ROW_HEIGHT_BY_INPUT_DEVICE[1]
        } else {
            (entries_area.height() / rows)
                .within(ROW_HEIGHT_BY_INPUT_DEVICE[0], ROW_HEIGHT_BY_INPUT_DEVICE[0] + 4.0)
        };
        // If the rows overflow, show only whole rows.
        let whole = (entries_area.height() / row_height + 0.01).floor();
        if whole >= 1.0 && whole < rows {
            entries_area.set_height(whole * row_height);
        }
        let entries = |at: usize| table.rows.iter().filter_map(move |row_height| row_height.entries.get(at));
        let wants = |(at, name): (usize, &Arc<str>)| {
            let longest = entries(at).map(entry_char_count).max().unwrap_or(0).max(name.chars().count());
            (longest as f32 * MONOSPACE_CHAR_WIDTH + 2.0 * ENTRY_PADDING).max(COLUMN_WIDTH_RANGE[0])
        };
        let wanted: Vec<f32> = table.columns.iter().enumerate().map(wants).collect();
        let taken: f32 = wanted.iter().map(|wanted| wanted.min(COLUMN_WIDTH_RANGE[1]) + COLUMN_GAP).sum();
        let mut spare = (entries_area.width() - taken).max(0.0);
        let mut columns = Vec::with_capacity(wanted.len());
        let mut left_x = 0.0;
        for (at, wanted) in wanted.into_iter().enumerate() {
            let width = wanted.min(COLUMN_WIDTH_RANGE[1] + spare);
            spare -= (width - COLUMN_WIDTH_RANGE[1]).max(0.0);
            let is_numeric =
                entries(at).all(|entry| is_number(&entry.text)) && entries(at).any(|e| !e.text.is_empty());
            columns.push(ColumnLayout { left_x, width, is_numeric });
            left_x += width + COLUMN_GAP;
        }
        let max_scroll_offset = vec2(
            (left_x - COLUMN_GAP - entries_area.width()).max(0.0),
            (rows * row_height - entries_area.height()).max(0.0),
        );
        let scroll_offset = up_to(
            vec2(scroll_offset.x, (scroll_offset.y / row_height).round() * row_height),
            max_scroll_offset,
        );
        Self {
            table,
            entries_area,
            header_centre_y,
            row_names_right_x,
            row_height,
            columns,
            first_entry_top_left: entries_area.min.to_vec2() - scroll_offset,
            max_scroll_offset,
        }
    }

    fn row_centre_y(&self, row: usize) -> f32 {
        self.first_entry_top_left.y + self.row_height * (row as f32 + 0.5)
    }

    fn entry_rect(&self, row: usize, column: &ColumnLayout) -> Rect {
        let corner = pos2(
            self.first_entry_top_left.x + column.left_x,
            self.first_entry_top_left.y + self.row_height * row as f32 + 1.0,
        );
        Rect::from_min_size(corner, vec2(column.width, self.row_height - 2.0))
    }

    /// The visible rows, with their indices.
    fn visible_rows(&self) -> impl Iterator<Item = (usize, &'a TableRow)> {
        let first = ((self.entries_area.top() - self.first_entry_top_left.y) / self.row_height)
            .floor()
            .max(0.0) as usize;
        let count = (self.entries_area.height() / self.row_height).ceil() as usize + 1;
        self.table.rows.iter().enumerate().skip(first).take(count)
    }

    /// The visible columns, with their indices and names.
    fn visible_columns(&self) -> impl Iterator<Item = (usize, &ColumnLayout, &'a str)> {
        let names = self.table.columns.iter().map(|name| &**name);
        let all = self.columns.iter().zip(names).enumerate();
        all.map(|(at, (column, name))| (at, column, name)).filter(|(_, column, _)| {
            let left = self.first_entry_top_left.x + column.left_x;
            left + column.width > self.entries_area.left() && left < self.entries_area.right()
        })
    }

    fn row_name_rect(&self, row: usize) -> Rect {
        let middle = self.row_centre_y(row);
        let left =
            (self.row_names_right_x - 60.0).max(self.row_names_right_x - (self.entries_area.left() - 14.0));
        Rect::from_min_max(
            pos2(left, middle - self.row_height / 2.0),
            pos2(self.row_names_right_x + 6.0, middle + self.row_height / 2.0),
        )
    }
}

impl super::LabViewLayout for TableLayout<'_> {
    fn max_scroll(&self) -> Vec2 {
        self.max_scroll_offset
    }

    fn hover_area(&self) -> Rect {
        Rect::from_min_max(
            pos2(self.entries_area.left() - 200.0, self.entries_area.top()),
            self.entries_area.max,
        )
    }

    fn paint(&self, paint: &mut ChartPainter<'_>, selection: &Selection) {
        let outer = paint.painter.clone();
        paint.clip_to(Rect::from_x_y_ranges(self.entries_area.x_range(), outer.clip_rect().y_range()));
        let style = LabelStyle::monospace(TextSize::Label);
        for (_, column, name) in self.visible_columns() {
            let left = self.first_entry_top_left.x + column.left_x;
            let width = column.width - 2.0 * ENTRY_PADDING + 4.0;
            let (at, anchor) = if column.is_numeric {
                (pos2(left + column.width - ENTRY_PADDING, self.header_centre_y), Align2::RIGHT_CENTER)
            } else {
                (pos2(left + ENTRY_PADDING, self.header_centre_y), Align2::LEFT_CENTER)
            };
            paint.draw_truncated_text(at, anchor, style, name, paint.palette.soft, width);
        }
        paint.flush_shapes();
        paint.painter = outer.clone();
        let under = self.entries_area.top() - 1.0;
        let line = Stroke::new(spacing::HAIRLINE_WIDTH, paint.palette.hairline);
        paint.shapes.push(eframe::egui::Shape::hline(
            self.row_names_right_x..=self.entries_area.right(),
            under,
            line,
        ));

        paint.clip_to(Rect::from_x_y_ranges(outer.clip_rect().x_range(), self.entries_area.y_range()));
        for (at, row) in self.visible_rows() {
            let selected = row.actor.is_some_and(|actor| selection.contains_actor(actor));
            let width = self.row_names_right_x - outer.clip_rect().left() - 6.0;
            paint.draw_row_label(
                pos2(self.row_names_right_x, self.row_centre_y(at)),
                &row.name,
                selected,
                width,
            );
        }
        // The leader mark is drawn to the left of its entry.
        paint.clip_to(Rect::from_min_max(self.entries_area.min - vec2(4.0, 0.0), self.entries_area.max));
        for (at, row) in self.visible_rows() {
            for (number, column, _) in self.visible_columns() {
                if let Some(entry) = row.entries.get(number) {
                    let rect = paint.round_to_pixels(self.entry_rect(at, column));
                    paint_entry(paint, rect, entry, column.is_numeric);
                }
            }
        }
        paint.flush_shapes();
        paint.painter = outer;
        self.paint_scroll_hints(paint);
    }

    fn hoverable_elements(&self) -> Vec<HoverableElement<'_>> {
        let mut hits = Vec::new();
        for (at, row) in self.visible_rows() {
            let element = LabViewElement::TableRow(row, &self.table.columns);
            hits.push(HoverableElement { rect: self.row_name_rect(at), actor: row.actor, element });
        }
        for (at, row) in self.visible_rows() {
            for (number, column, name) in self.visible_columns() {
                let entry = row.entries.get(number).filter(|entry| **entry != TableEntry::default());
                let Some(entry) = entry else { continue };
                let rect = self.entry_rect(at, column).intersect(self.entries_area);
                hits.push(HoverableElement {
                    rect,
                    actor: None,
                    element: LabViewElement::TableEntry(row, name, entry),
                });
            }
        }
        hits
    }
}

impl TableLayout<'_> {
    /// Paints a chevron at the right edge if more columns are hidden there, and one at the bottom edge if more rows are.
    fn paint_scroll_hints(&self, paint: &mut ChartPainter<'_>) {
        if self.entries_area.left() - self.first_entry_top_left.x < self.max_scroll_offset.x - 0.5 {
            super::paint_scroll_hint(
                paint,
                pos2(self.entries_area.right() + 6.0, self.header_centre_y),
                Vec2::RIGHT,
            );
        }
        if self.entries_area.top() - self.first_entry_top_left.y < self.max_scroll_offset.y - 0.5 {
            super::paint_scroll_hint(
                paint,
                pos2(self.row_names_right_x - 6.0, self.entries_area.bottom() + 2.0),
                Vec2::DOWN,
            );
        }
        paint.flush_shapes();
    }
}

fn paint_entry(paint: &mut ChartPainter<'_>, rect: Rect, entry: &TableEntry, is_numeric: bool) {
    let palette = paint.palette;
    let mut ink = paint.text_colour_for_emphasis(entry.tone);
    if let Some(version) = entry.version {
        let tint = palette.term_fill_colour(version);
        match entry.tone {
            Emphasis::Faint => {
                paint.stroke_rect(
                    rect,
                    3,
                    Stroke::new(
                        spacing::HAIRLINE_WIDTH,
                        blend_colours(palette.term_outline_colour(version), palette.canvas, 90),
                    ),
                );
                ink = palette.soft;
            }
            _ => {
                paint.fill_rect(rect, 3, tint);
                ink = palette.term_ink;
            }
        }
    }
    match entry.tone {
        Emphasis::Leader => {
            // A bar in front of the entry is visible next to any fill.
            let bar = Rect::from_min_max(
                pos2(rect.left() - 3.0, rect.top()),
                pos2(rect.left() + 1.0, rect.bottom()),
            );
            paint.fill_rect(bar, 1, palette.leader);
        }
        Emphasis::InTransition => {
            paint.stroke_dashed_rect(rect.expand(0.5), Stroke::new(spacing::LINE_WIDTH, palette.candidate))
        }
        Emphasis::Divergent => {
            paint.stroke_rect(rect.expand(1.0), 4, Stroke::new(spacing::LINE_WIDTH + 0.3, palette.text))
        }
        Emphasis::Plain | Emphasis::Faint => {}
    }
    let style = LabelStyle::monospace(TextSize::Label);
    let inner = rect.shrink2(vec2(ENTRY_PADDING, 0.0));
    let mut left = inner.left();
    if let Some(version) = entry.version {
        let at = pos2(left, inner.center().y);
        left = paint.draw_text(at, Align2::LEFT_CENTER, style, &version.to_string(), ink).right()
            + MONOSPACE_CHAR_WIDTH;
    }
    let room = inner.right() - left + 4.0;
    if is_numeric {
        paint.draw_truncated_text(inner.right_center(), Align2::RIGHT_CENTER, style, &entry.text, ink, room);
    } else {
        paint.draw_truncated_text(
            pos2(left, inner.center().y),
            Align2::LEFT_CENTER,
            style,
            &entry.text,
            ink,
            room,
        );
    }
}

impl fmt::Display for TableLayout<'_> {
    /// Writes one line per visible column and row.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (_, column, name) in self.visible_columns() {
            let numbers = if column.is_numeric { " numbers" } else { "" };
            writeln!(
                f,
                "column {name} at {:.0} wide {:.0}{numbers}",
                self.first_entry_top_left.x + column.left_x,
                column.width
            )?;
        }
        for (at, row) in self.visible_rows() {
            writeln!(f, "row {} at {:.0}", row.name, self.row_centre_y(at))?;
        }
        writeln!(f, "more {:.0} {:.0}", self.max_scroll_offset.x, self.max_scroll_offset.y)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::sample::strips;
    use sim::view::{StatePanel, StatePanelBody};

    const RECT: Rect = Rect { min: pos2(0.0, 30.0), max: pos2(703.0, 150.0) };

    fn table(strip: &StatePanel) -> &Table {
        let StatePanelBody::Table(table) = &strip.body else { panic!("a table") };
        table
    }

    #[test]
    fn columns_are_as_wide_as_their_content() {
        let strip = strips::keys();
        let told = TableLayout::new(RECT, table(&strip), Vec2::ZERO, false).to_string();
        assert!(told.starts_with("column list at 64 wide 57\ncolumn eggs at 125 wide 52\n"), "{told}");
        assert!(told.contains("row n1 at 64\nrow n2 at 87\n") && told.ends_with("more 0 0\n"), "{told}");
    }

    #[test]
    fn a_long_entry_is_cut_only_where_there_is_no_room() {
        let entries =
            vec![TableEntry::new("x".repeat(60)), TableEntry::new("y".repeat(60)), TableEntry::new("z")];
        let rows = vec![TableRow { actor: None, name: "row".into(), entries }];
        let table = Table { columns: ["a", "b", "c"].map(Into::into).into(), rows };
        let whole = 60.0 * MONOSPACE_CHAR_WIDTH + 2.0 * ENTRY_PADDING;
        let widths = |width: f32| {
            let grid = TableLayout::new(RECT.with_max_x(width), &table, Vec2::ZERO, false);
            (grid.columns[0].width, grid.columns[1].width, grid.max_scroll_offset.x > 0.0)
        };
        assert_eq!(widths(1_200.0), (whole, whole, false));
        assert_eq!(widths(390.0), (COLUMN_WIDTH_RANGE[1], COLUMN_WIDTH_RANGE[1], true));
        let (first, second, scrolls) = widths(800.0);
        assert!(first == whole && COLUMN_WIDTH_RANGE[1] < second && second < whole && !scrolls);
    }

    #[test]
    fn numeric_columns_are_detected() {
        let strip = strips::accounts();
        let told = TableLayout::new(RECT, table(&strip), Vec2::ZERO, false).to_string();
        assert_eq!(told.matches(" numbers").count(), 3, "{told}");
    }

    #[test]
    fn what_does_not_fit_scrolls_both_ways_and_no_further() {
        let strip = strips::wide_table(30, 40);
        let at = |x: f32, y: f32| TableLayout::new(RECT, table(&strip), vec2(x, y), false);
        let first = at(0.0, 0.0);
        assert!(
            first.max_scroll_offset.x > 1_000.0 && first.max_scroll_offset.y > 400.0,
            "{:?}",
            first.max_scroll_offset
        );
        let told = at(1e9, 1e9).to_string();
        assert!(
            told.contains("column key 39 ") && told.contains("row n30 ") && !told.contains("row n1 "),
            "{told}"
        );
        assert!(at(-50.0, -50.0).to_string().contains("column key 0 at 64"));
        let shown = first.to_string();
        assert!(
            shown.matches("column").count() < 12 && shown.matches("row").count() < 8,
            "only what is in sight"
        );
    }

    #[test]
    fn empty_and_ragged_tables() {
        let empty = Table::default();
        assert_eq!(TableLayout::new(RECT, &empty, Vec2::ZERO, false).to_string(), "more 0 0\n");
        let ragged = Table {
            columns: vec!["a".into(), "b".into()],
            rows: vec![TableRow { actor: None, name: "r".into(), entries: vec![TableEntry::new("1")] }],
        };
        let grid = TableLayout::new(Rect::from_min_max(RECT.min, RECT.min), &ragged, Vec2::ZERO, true);
        assert!(super::super::LabViewLayout::hoverable_elements(&grid).len() <= 3);
    }
}
