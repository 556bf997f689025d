//! Rows of cells in numbered columns, one row per node. Raft uses this form for its logs.
//!
//! A cell's number and colour show its term, and its style shows its progress: dashed if it is only in memory, a thin outline
//! if written, a full outline if durable, filled if this node knows that it is committed, and marked in the corner if
//! applied. Long rows show their newest columns, and older ones can be reached by drag, wheel or arrow key. Only visible
//! cells are painted.

use std::ops::RangeInclusive;

use actions::text_format::truncate_with_ellipsis;
use actions::within::Within;
use actions::{Action, Selection};
use eframe::egui::{
    Align2, CornerRadius, EventFilter, Key, Pos2, Rect, Response, Role, Sense, Shape, Stroke, StrokeKind, Ui,
    WidgetInfo, epaint::RectShape, pos2, vec2,
};
use sim::ActorId;
use sim::names::DisplayNames;
use sim::view::{LogCell, LogCellState, LogRow};

use super::LabViewPanelInputs;
use crate::canvas::labels::{LabelCache, LabelStyle};
use crate::canvas::primitives;
use crate::plot::chart_painter::ChartPainter;
use crate::theme::{self, FontWeight, TextSize, spacing};

/// The widget that draws each node's log as a row of cells. It keeps the scroll position between frames.
#[derive(Default)]
pub(super) struct LogGridView {
    /// How many columns the user has scrolled left, towards older log entries. At 0, the newest entries are visible.
    columns_scrolled_from_newest: f32,
    vertical_scroll: f32,
    /// Maps the lab's IDs to the titles that users see. It provides the grid's title for screen readers.
    pub(super) lab_display_names: DisplayNames,
}

/// The minimum width of a cell in points, including the gap after it: `[normal, on a narrow screen]`.
const MIN_CELL_WIDTH_BY_SCREEN: [f32; 2] = [66.0, 52.0];
const CELL_GAP: f32 = 4.0;
/// The width of one character of a cell's text, in points.
const CELL_TEXT_CHAR_WIDTH: f32 = 6.7;
/// The width that a cell needs for its version number and padding, in points.
const PADDED_VERSION_NUMBER_WIDTH: f32 = 26.0;
/// The minimum and maximum row height, in points.
const ROW_HEIGHT_RANGE: [f32; 2] = [16.0, 19.0];
/// The height of the row of column numbers above the log grid, in points.
const COLUMN_HEADER_HEIGHT: f32 = 14.0;

/// The log grid's preferred height in points, not counting the panel's header.
pub fn preferred_height(rows: &[LogRow]) -> f32 {
    COLUMN_HEADER_HEIGHT + 18.0 * rows.len() as f32 + 6.0
}

/// The computed position and size of the log grid's cells, for one area and scroll position.
#[derive(Debug, Clone, PartialEq)]
struct CellGridLayout {
    /// The screen area in which the cells are drawn, excluding the column numbers and the row names.
    cells_area: Rect,
    /// The x coordinate of the right edge of the row names.
    row_names_right_x: f32,
    cell_width: f32,
    row_height: f32,
    /// The numbers of the first and last column on screen. In a log, these are entry indices.
    visible_columns: RangeInclusive<u64>,
    /// The x coordinate of the first visible column.
    first_column_x: f32,
    first_row_y: f32,
}

/// The first and last column across all rows, or `None` if there are no cells.
fn first_and_last_column(rows: &[LogRow]) -> Option<(u64, u64)> {
    let ends = |row: &LogRow| Some((row.cells.first()?.column.min(row.first), row.cells.last()?.column));
    let mut all = rows.iter().filter_map(ends);
    let (mut first, mut last) = all.next()?;
    for (low, high) in all {
        (first, last) = (first.min(low), last.max(high));
    }
    Some((first, last))
}

/// The cell width, in points, at which no cell's text is truncated. Returns 0, so that the default width applies, if the columns
/// would not all fit in `available_width` at that width or have no space to grow.
fn untruncated_cell_width(rows: &[LogRow], available_width: f32) -> f32 {
    let columns = first_and_last_column(rows).map_or(1, |(first, last)| last + 2 - first);
    let share = available_width / columns as f32;
    if share <= MIN_CELL_WIDTH_BY_SCREEN[0] {
        return 0.0;
    }
    let letters = rows.iter().flat_map(|row| &row.cells).map(|cell| cell.text.chars().count()).max();
    let wanted = letters.unwrap_or(0) as f32 * CELL_TEXT_CHAR_WIDTH + PADDED_VERSION_NUMBER_WIDTH;
    if wanted <= share { wanted } else { 0.0 }
}

impl CellGridLayout {
    fn new(rect: Rect, rows: &[LogRow], columns_scrolled_back: f32, scroll: f32) -> Self {
        let gutter = (rect.width() * 0.09).within(42.0, 54.0);
        let row_names_right_x = rect.left() + gutter;
        let cells_area = Rect::from_min_max(
            pos2(row_names_right_x + 14.0, (rect.top() + COLUMN_HEADER_HEIGHT).min(rect.bottom())),
            pos2(
                (rect.right() - 10.0).max(row_names_right_x + 15.0),
                (rect.bottom() - 4.0).max(rect.top() + COLUMN_HEADER_HEIGHT),
            ),
        );
        let min_cell_width = if cells_area.width() < 420.0 {
            MIN_CELL_WIDTH_BY_SCREEN[1]
        } else {
            MIN_CELL_WIDTH_BY_SCREEN[0]
        };
        let cell_width = untruncated_cell_width(rows, cells_area.width()).max(min_cell_width);
        let row_height =
            (cells_area.height() / rows.len().max(1) as f32).within(ROW_HEIGHT_RANGE[0], ROW_HEIGHT_RANGE[1]);
        let fitting = (cells_area.width() / cell_width).floor().max(1.0) as u64;
        let (first, last) = first_and_last_column(rows).unwrap_or((1, 0));
        // Leave space for one more column, so that the next entry does not shift everything.
        let newest = (last + 1).saturating_sub(columns_scrolled_back.max(0.0) as u64).max(first);
        let start = (newest + 1).saturating_sub(fitting).max(first);
        let end = start.saturating_add(fitting.saturating_sub(1));
        Self {
            cells_area,
            row_names_right_x,
            cell_width,
            row_height,
            visible_columns: start..=end,
            first_column_x: cells_area.left(),
            first_row_y: cells_area.top() - scroll,
        }
    }

    fn column_x(&self, column: u64) -> f32 {
        self.first_column_x + column.saturating_sub(*self.visible_columns.start()) as f32 * self.cell_width
    }

    fn cell_rect(&self, row: usize, column: u64) -> Rect {
        let corner = pos2(self.column_x(column), self.first_row_y + row as f32 * self.row_height);
        Rect::from_min_size(corner, vec2(self.cell_width - CELL_GAP, self.row_height - 2.0))
    }

    fn row_and_column_at(&self, pos: Pos2) -> Option<(usize, u64)> {
        if !self.cells_area.contains(pos) {
            return None;
        }
        let row = ((pos.y - self.first_row_y) / self.row_height).floor();
        let column = ((pos.x - self.first_column_x) / self.cell_width).floor();
        (row >= 0.0 && column >= 0.0).then(|| (row as usize, self.visible_columns.start() + column as u64))
    }

    /// How many columns the user can scroll left from the newest log entries before reaching the oldest.
    fn max_scrollback_columns(&self, rows: &[LogRow]) -> f32 {
        let Some((first, last)) = first_and_last_column(rows) else { return 0.0 };
        let visible_count = self.visible_columns.end() - self.visible_columns.start() + 1;
        (last + 2).saturating_sub(first).saturating_sub(visible_count) as f32
    }
}

/// The cells of a row that are in the visible columns.
fn visible_cells<'a>(row: &'a LogRow, columns: &RangeInclusive<u64>) -> &'a [LogCell] {
    let start = row.cells.partition_point(|cell| cell.column < *columns.start());
    let end = row.cells.partition_point(|cell| cell.column <= *columns.end());
    row.cells.get(start..end).unwrap_or_default()
}

impl LogGridView {
    /// Paints the rows, handles input and appends the requested actions to `actions`.
    #[expect(clippy::too_many_arguments, reason = "the strip hands over its room, its labels and its list")]
    pub fn show(
        &mut self,
        ui: &mut Ui,
        labels: &mut LabelCache,
        rect: Rect,
        response: &Response,
        rows: &[LogRow],
        inputs: &LabViewPanelInputs<'_>,
        actions: &mut Vec<Action>,
    ) {
        self.handle_scroll(ui, rows, rect, response);
        let grid = CellGridLayout::new(rect, rows, self.columns_scrolled_from_newest, self.vertical_scroll);
        let mut paint = ChartPainter::new(ui.painter_at(rect), theme::palette(ui), labels);
        paint_column_numbers(&mut paint, rect, &grid);
        paint.clip_to(Rect::from_min_max(pos2(rect.left(), grid.cells_area.top()), rect.max));
        for (index, row) in rows.iter().enumerate() {
            paint_log_row(&mut paint, &grid, index, row, inputs.selection.contains_actor(row.actor));
        }
        paint.flush_shapes();
        let title = super::tab_title(self.lab_display_names, inputs.strip.title);
        for (index, row) in rows.iter().enumerate() {
            add_row_name_button(ui, &grid, index, row, &title, inputs, actions);
        }
        let at = response.interact_pointer_pos();
        if let Some((index, _)) = at.filter(|_| response.clicked()).and_then(|at| grid.row_and_column_at(at))
            && let Some(row) = rows.get(index)
        {
            actions.push(Action::Select(Selection::Actor(row.actor)));
        }
        let pointed = ui.input(|input| input.pointer.hover_pos()).and_then(|at| grid.row_and_column_at(at));
        if let Some((row, column)) = pointed.and_then(|(row, column)| Some((rows.get(row)?, column))) {
            let words = cell_tooltip(row, column, inputs.version_word);
            if let Some(words) = words {
                response.clone().on_hover_text_at_pointer(words);
            }
        }
    }

    fn handle_scroll(&mut self, ui: &Ui, rows: &[LogRow], rect: Rect, response: &Response) {
        let grid = CellGridLayout::new(rect, rows, self.columns_scrolled_from_newest, self.vertical_scroll);
        if response.dragged() {
            self.columns_scrolled_from_newest += response.drag_delta().x / grid.cell_width;
            self.vertical_scroll -= response.drag_delta().y;
        }
        if response.contains_pointer() {
            let scroll = ui.input(|input| input.smooth_scroll_delta());
            let tall = grid.row_height * rows.len() as f32 > grid.cells_area.height() + 1.0;
            if tall {
                self.vertical_scroll -= scroll.y;
            }
            self.columns_scrolled_from_newest +=
                (scroll.x + if tall { 0.0 } else { scroll.y }) / grid.cell_width;
        }
        if response.has_focus() {
            let arrows = EventFilter { horizontal_arrows: true, ..EventFilter::default() };
            ui.memory_mut(|memory| memory.set_focus_lock_filter(response.id, arrows));
            self.columns_scrolled_from_newest += ui.input(|input| {
                let pressed = |key| f32::from(u8::from(input.key_pressed(key)));
                pressed(Key::ArrowLeft) - pressed(Key::ArrowRight)
            });
        }
        self.columns_scrolled_from_newest =
            self.columns_scrolled_from_newest.within(0.0, grid.max_scrollback_columns(rows).max(0.0));
        let max_scroll = (grid.row_height * rows.len() as f32 - grid.cells_area.height()).max(0.0);
        self.vertical_scroll = self.vertical_scroll.within(0.0, max_scroll);
    }
}

/// Paints the numbers above the columns.
fn paint_column_numbers(paint: &mut ChartPainter<'_>, rect: Rect, grid: &CellGridLayout) {
    let faint = paint.palette.faint;
    for column in grid.visible_columns.clone() {
        let at = pos2(grid.column_x(column) + (grid.cell_width - CELL_GAP) / 2.0, rect.top() + 6.0);
        if at.x < grid.cells_area.right() {
            let style = LabelStyle::monospace(TextSize::Small);
            paint.draw_text(at, Align2::CENTER_CENTER, style, &column.to_string(), faint);
        }
    }
}

fn paint_log_row(
    paint: &mut ChartPainter<'_>,
    grid: &CellGridLayout,
    index: usize,
    row: &LogRow,
    selected: bool,
) {
    let middle = grid.cell_rect(index, *grid.visible_columns.start()).center().y;
    if middle < grid.cells_area.top() - grid.row_height || middle > grid.cells_area.bottom() + grid.row_height
    {
        return;
    }
    let palette = paint.palette;
    paint.draw_row_label(
        pos2(grid.row_names_right_x, middle),
        &row.actor.to_string(),
        selected,
        f32::INFINITY,
    );
    if row.first > *grid.visible_columns.start() {
        // Everything before the first entry has been compacted into the snapshot.
        let right = grid.column_x(row.first.min(*grid.visible_columns.end() + 1)) - CELL_GAP;
        let half = (grid.row_height - 2.0) / 2.0;
        let rect = Rect::from_min_max(pos2(grid.first_column_x, middle - half), pos2(right, middle + half));
        paint.fill_rect(rect, 3, palette.raised);
        let words = if rect.width() > 60.0 { "snapshot" } else { "…" };
        let style = LabelStyle::proportional(TextSize::Small, FontWeight::Regular);
        paint.draw_text(rect.center(), Align2::CENTER_CENTER, style, words, palette.soft);
    }
    for cell in visible_cells(row, &grid.visible_columns) {
        let rect =
            primitives::round_to_pixels(grid.cell_rect(index, cell.column), paint.painter.pixels_per_point());
        paint_cell(paint, rect, cell);
    }
}

fn paint_cell(paint: &mut ChartPainter<'_>, rect: Rect, cell: &LogCell) {
    let palette = paint.palette;
    let round = CornerRadius::same(3);
    let line = palette.term_outline_colour(cell.version);
    let outline = |width: f32| {
        RectShape::new(rect, round, palette.canvas, Stroke::new(width, line), StrokeKind::Inside)
    };
    let ink_colour = match cell.state {
        LogCellState::Committed | LogCellState::Applied => {
            paint.fill_rect(rect, 3, palette.term_fill_colour(cell.version));
            palette.term_ink
        }
        LogCellState::Durable => {
            paint.shapes.push(outline(spacing::LINE_WIDTH).into());
            palette.text
        }
        LogCellState::Written => {
            paint.shapes.push(outline(spacing::HAIRLINE_WIDTH * 0.6).into());
            palette.soft
        }
        LogCellState::Volatile => {
            paint.stroke_dashed_rect(rect, Stroke::new(spacing::HAIRLINE_WIDTH, line));
            palette.soft
        }
        LogCellState::Snapshot => {
            paint.fill_rect(rect, 3, palette.raised);
            palette.soft
        }
    };
    if cell.state == LogCellState::Applied {
        // A notch in the lower right corner shows that the entry has been applied to the state machine.
        let (corner, size) = (rect.right_bottom(), 5.0);
        let notch = vec![corner, corner - vec2(size, 0.0), corner - vec2(0.0, size)];
        paint.shapes.push(Shape::convex_polygon(notch, palette.term_ink, Stroke::NONE));
    }
    let style = LabelStyle::monospace(TextSize::Small);
    let at = rect.left_center() + vec2(7.0, 0.0);
    let used = paint.draw_text(at, Align2::LEFT_CENTER, style, &cell.version.to_string(), ink_colour);
    let rest =
        Rect::from_min_max(pos2(used.right() + 4.0, rect.top()), pos2(rect.right() - 3.0, rect.bottom()));
    let width = paint.text_width(style, &cell.text);
    if width <= rest.width() {
        paint.draw_text(rest.center(), Align2::CENTER_CENTER, style, &cell.text, ink_colour);
    } else {
        let letter = width / cell.text.chars().count().max(1) as f32;
        let short = truncate_with_ellipsis(&cell.text, (rest.width() / letter).floor() as usize);
        paint.draw_text(rest.left_center(), Align2::LEFT_CENTER, style, &short, ink_colour);
    }
}

/// The tooltip for a column of a row, if there is an entry or a snapshot there.
fn cell_tooltip(row: &LogRow, column: u64, version_label: &str) -> Option<String> {
    let cell = row.cells.binary_search_by_key(&column, |cell| cell.column).ok();
    match cell.and_then(|at| row.cells.get(at)) {
        Some(cell) => Some(describe_log_cell(row.actor, cell, version_label)),
        None if column < row.first => {
            Some(format!("Entry {column} has been compacted into {}'s snapshot", row.actor))
        }
        None => None,
    }
}

/// Describes how durable or committed a log entry is, as a phrase such as `written but not yet synced to disk`.
fn describe_cell_state(state: LogCellState) -> &'static str {
    match state {
        LogCellState::Volatile => "in memory only, so a crash would lose it",
        LogCellState::Written => "written but not yet synced to disk",
        LogCellState::Durable => "durable, but not known to be committed",
        LogCellState::Committed => "known to be committed",
        LogCellState::Applied => "committed and applied",
        LogCellState::Snapshot => "part of a snapshot",
    }
}

/// Describes a cell in a sentence: `Entry 4 on n2 (term 2, milk) is known to be committed`.
fn describe_log_cell(actor: ActorId, cell: &LogCell, version_label: &str) -> String {
    let LogCell { column, version, text, state } = cell;
    let text = if text.is_empty() { String::new() } else { format!(", {text}") };
    let version_label = if version_label.is_empty() { "version" } else { version_label };
    format!("Entry {column} on {actor} ({version_label} {version}{text}) is {}", describe_cell_state(*state))
}

/// Makes a row's name a button that selects its node and describes the visible cells to screen readers.
fn add_row_name_button(
    ui: &mut Ui,
    grid: &CellGridLayout,
    index: usize,
    row: &LogRow,
    title: &str,
    inputs: &LabViewPanelInputs<'_>,
    actions: &mut Vec<Action>,
) {
    let line = grid.cell_rect(index, *grid.visible_columns.start());
    let rect = Rect::from_min_max(
        pos2(grid.row_names_right_x - 34.0, line.top()),
        pos2(grid.row_names_right_x + 4.0, line.bottom()),
    );
    if !grid.cells_area.y_range().expand(2.0).contains(rect.center().y) {
        return;
    }
    let response = ui.interact(rect, ui.scope_id().with(("row", row.actor)), Sense::click());
    let selected = inputs.selection.contains_actor(row.actor);
    response.widget_info(|| {
        WidgetInfo::selected(Role::Button, true, selected, format!("{title}, row {}", row.actor))
    });
    ui.ctx().accesskit_node_builder(response.id, |node| {
        let cells = visible_cells(row, &grid.visible_columns)
            .iter()
            .map(|cell| describe_log_cell(row.actor, cell, inputs.version_word));
        node.set_description(cells.collect::<Vec<_>>().join("; "));
    });
    if response.has_focus() {
        ui.painter().rect_stroke(
            rect,
            CornerRadius::same(3),
            theme::focus_ring_stroke(ui),
            StrokeKind::Outside,
        );
    }
    if response.clicked() {
        actions.push(Action::Select(Selection::Actor(row.actor)));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::sample;
    use sim::view::StatePanel;

    const RECT: Rect = Rect { min: pos2(0.0, 30.0), max: pos2(703.0, 140.0) };

    fn desk() -> StatePanel {
        sample::desk().0.state_panels.remove(0)
    }

    #[test]
    fn the_newest_columns_are_visible() {
        let long = sample::long_strip(5, 10_000);
        let grid = CellGridLayout::new(RECT, long.rows(), 0.0, 0.0);
        assert!(
            grid.visible_columns.contains(&10_000) && !grid.visible_columns.contains(&9_000),
            "{:?}",
            grid.visible_columns
        );
        let back = CellGridLayout::new(RECT, long.rows(), grid.max_scrollback_columns(long.rows()), 0.0);
        assert_eq!(*back.visible_columns.start(), 4, "{:?}", back.visible_columns);
        assert_eq!(*CellGridLayout::new(RECT, desk().rows(), 0.0, 0.0).visible_columns.start(), 1);
        assert_eq!(CellGridLayout::new(RECT, &[], 3.0, 0.0).max_scrollback_columns(&[]), 0.0);
    }

    #[test]
    fn only_visible_cells_are_visited() {
        let long = sample::long_strip(1, 100_000);
        let grid = CellGridLayout::new(RECT, long.rows(), 500.0, 0.0);
        let cells = visible_cells(&long.rows()[0], &grid.visible_columns);
        assert!(cells.len() <= 12 && cells.iter().all(|cell| grid.visible_columns.contains(&cell.column)));
    }

    #[test]
    fn a_point_finds_its_cell() {
        let grid = CellGridLayout::new(RECT, desk().rows(), 0.0, 0.0);
        for (row, column) in [(0, 1), (4, 5), (2, 3)] {
            assert_eq!(grid.row_and_column_at(grid.cell_rect(row, column).center()), Some((row, column)));
        }
        assert_eq!(grid.row_and_column_at(pos2(1.0, 1.0)), None);
    }

    #[test]
    fn a_cell_explains_itself() {
        let strip = desk();
        let cell = strip.rows()[1].cells.last().unwrap();
        let words = describe_log_cell(strip.rows()[1].actor, cell, "term");
        assert_eq!(words, "Entry 5 on n2 (term 2, salt) is durable, but not known to be committed");
    }
}
