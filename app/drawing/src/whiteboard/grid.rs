//! Draws a [`Grid`]: a log or a matrix.

use std::ops::Range;

use actions::within::Within;
use eframe::egui::{Align2, Rect, Vec2, pos2, vec2};
use sim::whiteboard::{Diagram, Grid, GridRow};

use super::DiagramSizeHint;
use super::diagram_painter::{self, DiagramPainter, LABEL_LINE_HEIGHT};

/// The range, in points, to which a column's preferred width is clamped: `[min, max]`.
const COLUMN_WIDTH_RANGE: [f32; 2] = [26.0, 240.0];
/// The minimum number of columns shown by a grid with a focused column, such as a log, provided that the view is wide enough.
const MIN_VISIBLE_COLUMNS: usize = 4;

/// The gap between the bands of a table that is too wide for one.
const BAND_GAP: f32 = 8.0;

/// A figure's columns grow by more than this factor only if that leaves room for a mark's label on each side.
const COMFORTABLE_STRETCH: f32 = 1.2;
const MARK_LABEL_WIDTH: f32 = 130.0;
/// How much narrower a cell without a box is on each side, so that the outlines of adjacent columns stay apart.
const OUTLINED_CELL_INSET: f32 = 5.0;

/// The space above and below a row's pointers.
const POINTER_PADDING: f32 = 2.0;
/// The distance from the middle of a pointer's triangle to its label.
const POINTER_LABEL_OFFSET: f32 = 7.0;
const MIN_WIDTH_FOR_RANGES: f32 = 440.0;

/// This many equal cells in a row of a table are drawn as one.
const MIN_MERGED_CELLS: usize = 4;
const MAX_FULLY_CAPTIONED_COLUMNS: usize = 4;

/// The sizes of a grid diagram's headings, columns and rows, in points. None of them depends on the height available to the grid.
struct GridDimensions {
    row_heading_width: f32,
    /// The mean width of a column.
    column_width: f32,
    /// Each column's width relative to the mean, if the table fits only with unequal columns. Empty otherwise.
    column_shares: Vec<f32>,
    /// The minimum height of a row of cells.
    min_row_height: f32,
    /// The height of the area above the first row, which holds the column headings and the labels of the vertical marker lines.
    column_header_height: f32,
    /// The height taken by column pointers (labelled triangles below a row that each mark a column), summed over all rows.
    total_pointer_labels_height: f32,
}

/// The height of the pointers (labelled triangles that mark a column) below a row.
fn column_pointer_labels_height(row: &GridRow, width: f32) -> f32 {
    let lines = if is_range(row, width) { 1 } else { row.column_pointers.len().min(3) };
    lines as f32 * LABEL_LINE_HEIGHT + if lines > 0 { 2.0 * POINTER_PADDING } else { 0.0 }
}

/// Whether a row has just two pointers, and the second is at a later cell. In a wide grid they share a line, with their labels
/// facing out.
fn is_range(row: &GridRow, width: f32) -> bool {
    let [(first, start), (second, end)] = &row.column_pointers[..] else { return false };
    let is_in_order = first < second || first == second && !start.is_bare;
    end.is_bare && is_in_order && width >= MIN_WIDTH_FOR_RANGES
}

/// The width that a range needs left of the first column, if it starts there. Otherwise its first label would cover its end.
fn range_overhang(pen: &mut DiagramPainter<'_, '_>, row: &GridRow, width: f32) -> f32 {
    match row.column_pointers.first() {
        Some((0, start)) if is_range(row, width) && !start.is_bare => {
            (pen.item_width(diagram_painter::label_font(), start) + POINTER_LABEL_OFFSET).ceil()
        }
        _ => 0.0,
    }
}

/// The gap below the column headings, through which an outline may have to pass.
fn column_heading_gap(pen: &DiagramPainter<'_, '_>) -> f32 {
    if pen.outlines.is_empty() { 2.0 } else { 6.0 }
}

fn measure_grid(pen: &mut DiagramPainter<'_, '_>, grid: &Grid, width: f32) -> GridDimensions {
    let heading = pen.heading_column_width(&mut grid.rows.iter().map(|row| &row.heading), width);
    let corner = pen.painter.text_width(diagram_painter::small_font(), &grid.corner_label);
    let overhang = grid.rows.iter().map(|row| range_overhang(pen, row, width)).fold(0.0, f32::max);
    let row_heading_width = heading.max(corner.min(width * 0.3) + 8.0).max(overhang);
    let (mut widths, mut two_lines) = (Vec::new(), false);
    for (index, name) in grid.column_headings.iter().enumerate() {
        let mut widest = pen.painter.text_width(diagram_painter::small_font(), name);
        for cell in grid.rows.iter().filter_map(|row| row.cells.get(index)?.as_ref()) {
            widest = widest.max(pen.item_width(diagram_painter::label_font(), cell));
            two_lines |= cell.text.contains('\n');
        }
        widths.push((widest + 9.0).ceil().within(COLUMN_WIDTH_RANGE[0], COLUMN_WIDTH_RANGE[1]));
    }
    let (count, widest) =
        (widths.len().max(1) as f32, widths.iter().copied().fold(COLUMN_WIDTH_RANGE[0], f32::max));
    let (mean, room) = (widths.iter().sum::<f32>() / count, (width - row_heading_width - 2.0) / count);
    // A column of remarks should not make the boxes beside it as wide as itself.
    let has_remarks = grid.column_headings.last().is_some_and(String::is_empty) && pen.is_figure;
    let is_uneven = grid.focused_column.is_none()
        && widths.len() > 1
        && (has_remarks && mean.ceil() <= room || (mean.ceil()..widest).contains(&room));
    GridDimensions {
        row_heading_width,
        column_width: if is_uneven { mean.ceil() } else { widest },
        column_shares: widths.iter().filter(|_| is_uneven).map(|width| width / mean).collect(),
        min_row_height: grid
            .rows
            .iter()
            .map(|row| pen.heading_height(&row.heading, heading))
            .fold(if two_lines { 32.0 } else { 19.0 }, f32::max),
        column_header_height: (1 + grid.column_markers.len().min(2)) as f32 * LABEL_LINE_HEIGHT
            + column_heading_gap(pen),
        total_pointer_labels_height: grid
            .rows
            .iter()
            .map(|row| column_pointer_labels_height(row, width))
            .sum(),
    }
}

pub(super) fn size_hint(pen: &mut DiagramPainter<'_, '_>, grid: &Grid, width: f32) -> DiagramSizeHint {
    let metrics = measure_grid(pen, grid, width);
    let columns = grid.column_headings.len().max(1);
    let fit = (((width - metrics.row_heading_width - 1.5) / metrics.column_width) as usize).max(1);
    let least =
        if grid.focused_column.is_some() { columns.min(MIN_VISIBLE_COLUMNS) } else { columns }.min(fit);
    let band = metrics.column_header_height
        + metrics.total_pointer_labels_height
        + grid.rows.len() as f32 * metrics.min_row_height;
    let height = column_bands(grid, fit).len() as f32 * (band + BAND_GAP) - BAND_GAP;
    let width_of = |columns: usize| metrics.row_heading_width + columns as f32 * metrics.column_width + 2.0;
    let wanted = if grid.focused_column.is_some() { columns.max(8) } else { columns };
    DiagramSizeHint { min_size: vec2(width_of(least), height), preferred_width: width_of(wanted) }
}

/// The range of column indices to show when only `max_columns` fit, chosen so that the focused column is right of the middle. A
/// grid without a focused column shows all of its columns.
fn visible_columns(grid: &Grid, max_columns: usize) -> Range<usize> {
    let all = grid.column_headings.len();
    let Some(focus) = grid.focused_column.filter(|_| max_columns < all) else { return 0..all };
    let end = (focus + 1 + max_columns / 3).max(max_columns).min(all);
    end - max_columns..end
}

/// Divides the columns to show into bands of at most `max_columns`, which go one below the other. A log has only one band.
fn column_bands(grid: &Grid, max_columns: usize) -> Vec<Range<usize>> {
    let shown = visible_columns(grid, max_columns);
    let count = shown.len().div_ceil(max_columns).max(1);
    let edge = |band: usize| (shown.start + band * shown.len().div_ceil(count)).min(shown.end);
    (0..count).map(|band| edge(band)..edge(band + 1)).collect()
}

/// Enlarges a grid's dimensions to those of the one that it will grow into, if that fits. Returns how many columns that one has.
fn make_room_for_ending(
    pen: &mut DiagramPainter<'_, '_>,
    own: &mut GridDimensions,
    width: f32,
) -> Option<usize> {
    let Some(Diagram::Grid(ending)) = pen.ending else { return None };
    let later = measure_grid(pen, ending, width);
    let columns = ending.column_headings.len();

    let heading_width = own.row_heading_width.max(later.row_heading_width);
    let column_width = own.column_width.max(later.column_width);
    let is_even = own.column_shares.is_empty() && later.column_shares.is_empty();
    if !is_even || heading_width + columns as f32 * column_width + 2.0 > width {
        return None;
    }

    own.row_heading_width = heading_width;
    own.column_width = column_width;
    own.min_row_height = own.min_row_height.max(later.min_row_height);
    Some(columns)
}

pub(super) fn draw_grid<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, grid: &'a Grid) {
    let mut dimensions = measure_grid(pen, grid, rect.width());
    let final_columns = make_room_for_ending(pen, &mut dimensions, rect.width());
    let (width, needed) = (rect.width() - dimensions.row_heading_width - 1.5, dimensions.column_width);
    let bands = column_bands(grid, ((width / needed) as usize).max(1));
    let max_width = needed.max(56.0)
        * if grid.focused_column.is_some() || !dimensions.column_shares.is_empty() { 1.25 } else { 2.0 };

    let columns = bands[0].len().max(final_columns.unwrap_or(0)).max(1) as f32;
    let spare = (width - columns * needed * COMFORTABLE_STRETCH).max(0.0);
    let margins = if pen.is_figure { spare.min(2.0 * MARK_LABEL_WIDTH) } else { 0.0 };
    dimensions.column_width = ((width - margins) / columns).min(max_width).floor();

    let size = vec2(rect.width(), (rect.height() + BAND_GAP) / bands.len() as f32 - BAND_GAP);
    let mut top = rect.top();
    for columns in bands {
        top = draw_band(pen, Rect::from_min_size(pos2(rect.left(), top), size), grid, &dimensions, columns)
            + BAND_GAP;
    }
}

/// Draws the row headings and the columns in `visible_range`. Returns the y coordinate of the last row's bottom edge.
fn draw_band<'a>(
    pen: &mut DiagramPainter<'_, 'a>,
    rect: Rect,
    grid: &'a Grid,
    dimensions: &GridDimensions,
    visible_range: Range<usize>,
) -> f32 {
    let GridDimensions {
        row_heading_width,
        column_width,
        ref column_shares,
        min_row_height,
        column_header_height,
        total_pointer_labels_height,
    } = *dimensions;
    let area = Rect::from_min_max(
        rect.min + vec2(row_heading_width, column_header_height),
        rect.max - vec2(2.0, 0.0),
    );
    let row_height = ((area.height() - total_pointer_labels_height) / grid.rows.len().max(1) as f32)
        .within(min_row_height, min_row_height + 24.0)
        .floor();
    let column_left_x = |index: usize| {
        let before = index.max(visible_range.start).min(visible_range.end) - visible_range.start;
        area.left()
            + column_width * column_shares.get(..before).map_or(before as f32, |shares| shares.iter().sum())
    };

    let (faint, y) =
        (pen.painter.palette.faint, area.top() - LABEL_LINE_HEIGHT / 2.0 - column_heading_gap(pen) + 1.0);
    pen.draw_text(
        pos2(rect.left(), y),
        Align2::LEFT_CENTER,
        diagram_painter::small_font(),
        &grid.corner_label,
        faint,
        row_heading_width - 4.0,
    );
    for index in visible_range.clone() {
        let (left, right) = (column_left_x(index), column_left_x(index + 1));
        let at = pos2(left.midpoint(right), y);
        pen.draw_text(
            at,
            Align2::CENTER_CENTER,
            diagram_painter::small_font(),
            &grid.column_headings[index],
            faint,
            right - left - 2.0,
        );
    }
    let mut y = area.top();
    for row in &grid.rows {
        pen.draw_row_heading(
            Rect::from_min_size(pos2(rect.left(), y), vec2(row_heading_width, row_height)),
            &row.heading,
        );
        let cell_at = |index: usize| row.cells.get(index).and_then(Option::as_ref);
        let place = |columns: Range<usize>| {
            Rect::from_x_y_ranges(
                column_left_x(columns.start)..=column_left_x(columns.end),
                y..=y + row_height,
            )
            .shrink(1.5)
        };
        let (mut previous_caption, mut index) = (None, visible_range.start);
        while index < visible_range.end {
            let (cell, is_log) = (cell_at(index), grid.focused_column.is_some());
            let caption = cell.and_then(|cell| diagram_painter::first_two_label_lines(cell).1);
            // In a long log, a run of entries with the same caption, such as their term, is labelled once.
            let repeats = std::mem::replace(&mut previous_caption, caption) == caption
                && is_log
                && visible_range.len() > MAX_FULLY_CAPTIONED_COLUMNS;
            // In a table, a run of equal cells is one box, so that an exception stands out. Equal entries of a log are duplicates.
            let is_equal = |other: &usize| {
                cell_at(*other).zip(cell).is_some_and(|(a, b)| (&a.text, a.style) == (&b.text, b.style))
            };
            let equal = (index..visible_range.end).take_while(is_equal).count();
            let end = index + if equal >= MIN_MERGED_CELLS && !is_log && !pen.is_figure { equal } else { 1 };
            if let Some(cell) = cell {
                pen.draw_cell(place(index..end), cell, !repeats);
            } else {
                pen.empty_cells.push(place(index..end));
                // A mark's label in an empty cell would seem to be that cell's contents, unless the row has ended or
                // the column has only remarks.
                let mut column = grid.rows.iter().filter_map(|row| row.cells.get(index)?.as_ref()).peekable();
                let has_only_remarks = column.peek().is_some() && column.all(|cell| cell.is_bare);
                if pen.is_figure && index < row.cells.len() && !has_only_remarks {
                    pen.label_obstacles.push(place(index..end));
                }
            }

            let is_inset = !pen.outlines.is_empty() && cell.is_some_and(|cell| cell.is_bare);
            let inset = vec2(if is_inset { OUTLINED_CELL_INSET } else { 0.0 }, 0.0);
            let item_at = |column: usize| Some((place(column..column + 1).shrink2(inset), cell_at(column)?));
            pen.interactive_item_rects.extend((index..end).filter_map(item_at));
            index = end;
        }
        y += row_height;
        let below =
            Rect::from_x_y_ranges(rect.x_range(), y..=y + column_pointer_labels_height(row, rect.width()));
        draw_column_pointers(pen, row, below, &column_left_x, &visible_range);
        y = below.bottom();
    }
    let lines = Rect::from_x_y_ranges(area.x_range(), area.top() - LABEL_LINE_HEIGHT..=y);
    for (index, item) in grid
        .column_markers
        .iter()
        .filter(|(index, _)| (visible_range.start..=visible_range.end).contains(index))
    {
        let line_index = pen.interactive_item_rects.len();
        pen.draw_vertical_marker(column_left_x(*index), lines, item, rect);

        // A mark frames only the label, because a frame that included the line would cut through the cells.
        if pen.is_figure && pen.interactive_item_rects.len() > line_index + 1 {
            pen.interactive_item_rects.remove(line_index);
        }
    }
    y
}

/// Draws a row's column pointers (labelled triangles that each mark a column) in `area_below_row`. If a column is out of view,
/// its triangle points towards it from the edge. A bare pointer marks the middle of its column instead of the left edge.
fn draw_column_pointers<'a>(
    pen: &mut DiagramPainter<'_, 'a>,
    row: &'a GridRow,
    area_below_row: Rect,
    column_left_x: &dyn Fn(usize) -> f32,
    visible_range: &Range<usize>,
) {
    let is_range = is_range(row, area_below_row.width());
    for (number, (index, item)) in row.column_pointers.iter().enumerate() {
        let x = column_left_x(*index).midpoint(column_left_x(*index + usize::from(item.is_bare)));
        let line = if is_range { 0 } else { number % 3 };
        let y = area_below_row.top() + POINTER_PADDING + (line as f32 + 0.5) * LABEL_LINE_HEIGHT;

        let direction = match *index {
            index if index < visible_range.start => Vec2::LEFT,
            index if index > visible_range.end => Vec2::RIGHT,
            _ => Vec2::UP,
        };
        pen.draw_triangle(pos2(x, y) + direction * 4.0, direction, pen.line_colour(item.style));
        pen.label_obstacles.push(Rect::from_center_size(pos2(x, y), vec2(7.0, 7.0)));

        let mut places = [
            (pos2(x + POINTER_LABEL_OFFSET, y), Align2::LEFT_CENTER),
            (pos2(x - POINTER_LABEL_OFFSET, y), Align2::RIGHT_CENTER),
        ];
        if number == 0 && (item.is_bare || is_range) {
            places.reverse();
        }
        pen.try_draw_label(&places, item, area_below_row);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_keeps_its_focus_in_view() {
        let log = |focused_column| Grid {
            column_headings: vec![String::new(); 20],
            focused_column,
            ..Grid::default()
        };
        assert_eq!(column_bands(&log(None), 9), [0..7, 7..14, 14..20], "a table wraps instead");
        assert_eq!(visible_columns(&log(Some(10)), 6), 7..13);
        for focused_column in 0..20 {
            for fit in 1..25 {
                let shown = visible_columns(&log(Some(focused_column)), fit);
                assert!(
                    shown.contains(&focused_column) && shown.len() == fit.min(20),
                    "{focused_column} in {fit}: {shown:?}"
                );
            }
        }
    }
}
