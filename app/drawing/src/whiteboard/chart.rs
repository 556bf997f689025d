//! Draws a [`Chart`]: curves with limits.

use actions::within::Within;
use eframe::egui::{Align2, Color32, Pos2, Rangef, Rect, Shape, Stroke as Line, pos2, vec2};
use sim::whiteboard::{Axis, Chart, ItemStyle, Series, SeriesStyle};

use super::DiagramSizeHint;
use super::diagram_painter::{self, DiagramPainter, LABEL_LINE_HEIGHT};
use crate::plot::line_style;
use crate::plot::scale::AxisScale;
use crate::theme::blend_colours;

/// The width reserved for the vertical axis's tick labels.
const Y_AXIS_LABEL_WIDTH: f32 = 40.0;
/// The length, in points, of the short line that shows a series' colour and style in the legend.
const LEGEND_SWATCH_LENGTH: f32 = 14.0;

/// The gap between the end of a curve and its name.
const END_NAME_GAP: f32 = 8.0;
const GLOW_WIDTH: f32 = 7.0;

pub(super) const CHART_SIZE_HINT: DiagramSizeHint =
    DiagramSizeHint { min_size: vec2(270.0, 150.0), preferred_width: 460.0 };

/// Returns the scale that maps values on `axis` to `screen_range`. It spans the axis's fixed range if there is one, and otherwise
/// covers all of `values`.
fn axis_scale(
    axis: &Axis,
    values: &mut dyn Iterator<Item = f64>,
    screen_range: Rangef,
    is_vertical: bool,
) -> AxisScale {
    let values = values.filter(|value| !axis.log || *value > 0.0);
    let (low, high) =
        values.fold((f64::MAX, f64::MIN), |(low, high), value| (low.min(value), high.max(value)));
    match axis.range {
        Some((from, to)) if from < to => AxisScale { from, to, log: axis.log, across: screen_range },
        _ if is_vertical => AxisScale::from_value_range(low, high * 1.08, axis.log, screen_range, 36.0),
        _ if axis.log || low >= high => AxisScale::from_value_range(low, high, axis.log, screen_range, 60.0),
        _ => AxisScale { from: low, to: high, log: false, across: screen_range },
    }
}

pub(super) fn draw_chart<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, chart: &'a Chart) {
    let palette = pen.painter.palette;
    let names_width = end_names_width(pen, rect, chart);
    let top = draw_legend(pen, rect, chart, names_width.is_none()) + 9.0;
    let area = Rect::from_min_max(
        pos2(rect.left() + Y_AXIS_LABEL_WIDTH, top),
        rect.max - vec2(8.0 + names_width.unwrap_or(0.0), LABEL_LINE_HEIGHT + 3.0),
    );
    let points = || chart.series.iter().flat_map(|series| &series.points);
    let x = axis_scale(&chart.x_axis, &mut points().map(|point| point.0), area.x_range(), false);
    let limits = chart.limit_lines.iter().map(|(value, _)| *value);
    let y = axis_scale(&chart.y_axis, &mut points().map(|point| point.1).chain(limits), area.y_range(), true);

    let band = |from: f64, to: f64| {
        Rect::from_x_y_ranges(x.value_to_x(from)..=x.value_to_x(to), area.y_range()).intersect(area)
    };
    let ranges = || {
        chart
            .labelled_x_ranges
            .iter()
            .map(|(from, to, item)| (band(*from, *to), item))
            .filter(|range| range.0.is_positive())
    };
    let first_range = pen.interactive_item_rects.len();
    for (band, item) in ranges() {
        pen.painter.fill_rect(band, 0, blend_colours(pen.line_colour(item.style), palette.canvas, 220));
        pen.interactive_item_rects.push((band, item));
    }
    draw_axes(pen, area, &x, &y, chart.x_axis.label);
    let place = |(across, up): &(f64, f64)| {
        pos2(x.value_to_x(*across), y.value_to_y(*up).within(area.top(), area.bottom()))
    };
    let mut ends = Vec::new();
    for series in &chart.series {
        let in_view = series.points.iter().map(place).filter(|at| area.x_range().expand(0.5).contains(at.x));
        let in_view = Vec::from_iter(in_view);
        ends.push((in_view.last().copied().unwrap_or(area.left_bottom()), series));
        if pen.is_figure {
            let colour = pen.line_colour(series.label.style);
            pen.curve_glows.push((&series.label, glow(series.style, &in_view, colour)));
        }
        draw_curve(pen, series, in_view);
    }
    if names_width.is_some() {
        draw_end_names(pen, area, ends);
    }
    for (value, item) in &chart.limit_lines {
        let level = y.value_to_y(*value).within(area.top(), area.bottom());
        pen.painter.draw_dashed_line(
            [pos2(area.left(), level), pos2(area.right(), level)],
            Line::new(1.3, pen.line_colour(item.style)),
        );
        let (left, right) = (pos2(area.left() + 5.0, level), pos2(area.right(), level));
        let places = [
            (left, Align2::LEFT_BOTTOM),
            (left, Align2::LEFT_TOP),
            (right, Align2::RIGHT_BOTTOM),
            (right, Align2::RIGHT_TOP),
        ];
        pen.try_draw_label(&places, item, area.expand2(vec2(0.0, 8.0)));
    }
    let first_label = pen.interactive_item_rects.len();
    for (band, item) in ranges() {
        let places = [0.0, 1.0, 2.0]
            .map(|line| (band.center_top() + vec2(0.0, line * LABEL_LINE_HEIGHT), Align2::CENTER_TOP));
        pen.try_draw_label(&places, item, area);
    }

    // A mark outlines only the band, so that it shows the true duration. It starts below the labels that it would cross.
    let labels = pen.interactive_item_rects.split_off(first_label);
    for (band, _) in pen.interactive_item_rects[first_range..].iter_mut().take(ranges().count()) {
        let is_crossed =
            |label: &Rect| band.intersects(*label) && !band.expand2(vec2(-2.0, 1.0)).contains_rect(*label);
        let crossed = labels.iter().map(|(label, _)| *label).filter(is_crossed);
        let top = crossed.map(|label| label.bottom() + 3.0).fold(band.top(), f32::max);
        band.set_top(top);
    }
}

/// A wide, translucent copy of a curve.
fn glow(style: SeriesStyle, points: &[Pos2], colour: Color32) -> Shape {
    let line = Line::new(GLOW_WIDTH, colour.gamma_multiply(0.25));
    match style {
        SeriesStyle::Line | SeriesStyle::Dashed => Shape::line(points.to_vec(), line),
        SeriesStyle::Staircase => {
            let mut corners = line_style::to_step_line(points);
            corners.dedup();
            Shape::line(corners, line)
        }
        SeriesStyle::Dots => {
            Shape::Vec(points.iter().map(|at| Shape::circle_filled(*at, GLOW_WIDTH, line.color)).collect())
        }
    }
}

/// Returns the width that the curves' names need to the right of the plot, or `None` if they belong in the legend. A scene names
/// each curve at its end, so that a mark on the curve points at its latest value.
fn end_names_width(pen: &mut DiagramPainter<'_, '_>, rect: Rect, chart: &Chart) -> Option<f32> {
    let are_lines = chart.series.iter().all(|series| series.style != SeriesStyle::Dots);
    let widths =
        chart.series.iter().map(|series| pen.item_width(diagram_painter::label_font(), &series.label));
    let width = widths.fold(0.0, f32::max) + END_NAME_GAP;
    (pen.is_figure && are_lines && chart.series.len() <= 4 && width < rect.width() / 4.0).then_some(width)
}

/// Draws each curve's name beside its last point, moving names up until they no longer overlap.
fn draw_end_names<'a>(pen: &mut DiagramPainter<'_, 'a>, area: Rect, mut ends: Vec<(Pos2, &'a Series)>) {
    ends.retain(|(_, series)| !series.label.text.is_empty());
    ends.sort_by(|one, other| other.0.y.total_cmp(&one.0.y));

    let mut lowest = area.bottom() - LABEL_LINE_HEIGHT / 2.0;
    for (end, series) in ends {
        let at = pos2(end.x + END_NAME_GAP, end.y.min(lowest));
        lowest = at.y - LABEL_LINE_HEIGHT - 4.0;

        let (font, item) = (diagram_painter::label_font(), &series.label);
        let size = vec2(pen.item_width(font, item) + 1.0, LABEL_LINE_HEIGHT);
        let ink = pen.text_colour(item.style);
        pen.draw_text(at, Align2::LEFT_CENTER, font, &item.text, ink, size.x);
        pen.interactive_item_rects.push((Align2::LEFT_CENTER.anchor_size(at, size), item));
    }
}

/// Draws the y-axis label and, if it `has_names`, the curves' names, wrapping as needed. Returns the y coordinate of the legend's bottom edge.
fn draw_legend<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, chart: &'a Chart, has_names: bool) -> f32 {
    let mut at = rect.min + vec2(0.0, LABEL_LINE_HEIGHT / 2.0);
    pen.draw_text(
        at,
        Align2::LEFT_CENTER,
        diagram_painter::small_font(),
        chart.y_axis.label,
        pen.painter.palette.soft,
        rect.width(),
    );
    at.x += pen.painter.text_width(diagram_painter::small_font(), chart.y_axis.label) + 14.0;
    for series in chart.series.iter().filter(|series| has_names && !series.label.text.is_empty()) {
        let width =
            (LEGEND_SWATCH_LENGTH + 5.0 + pen.item_width(diagram_painter::label_font(), &series.label))
                .min(rect.width());
        if at.x + width > rect.right() {
            at = pos2(rect.left(), at.y + LABEL_LINE_HEIGHT);
        }
        let sample = if series.style == SeriesStyle::Dots {
            vec![at + vec2(7.0, 0.0)]
        } else {
            vec![at, at + vec2(LEGEND_SWATCH_LENGTH, 0.0)]
        };
        draw_curve(pen, series, sample);
        let (start, ink) =
            (at + vec2(LEGEND_SWATCH_LENGTH + 5.0, 0.0), pen.text_colour_in_box(series.label.style));
        pen.draw_text(
            start,
            Align2::LEFT_CENTER,
            diagram_painter::label_font(),
            &series.label.text,
            ink,
            width - LEGEND_SWATCH_LENGTH - 4.0,
        );
        pen.interactive_item_rects.push((
            Rect::from_min_size(at - vec2(0.0, LABEL_LINE_HEIGHT / 2.0), vec2(width, LABEL_LINE_HEIGHT)),
            &series.label,
        ));
        at.x += width + 12.0;
    }
    at.y + LABEL_LINE_HEIGHT / 2.0
}

fn draw_axes(pen: &mut DiagramPainter<'_, '_>, area: Rect, x: &AxisScale, y: &AxisScale, x_label: &str) {
    let palette = pen.painter.palette;
    for tick in y.tick_values(32.0) {
        let at = pos2(area.left() - 5.0, y.value_to_y(tick));
        pen.painter.shapes.push(Shape::hline(area.x_range(), at.y, (1.0, palette.hairline)));
        pen.draw_text(
            at,
            Align2::RIGHT_CENTER,
            diagram_painter::small_font(),
            &AxisScale::format_tick(tick),
            palette.faint,
            Y_AXIS_LABEL_WIDTH - 4.0,
        );
    }
    pen.painter.shapes.push(Shape::hline(area.x_range(), area.bottom(), (1.0, palette.link)));
    let corner = area.right_bottom() + vec2(6.0, 4.0);
    pen.draw_text(
        corner,
        Align2::RIGHT_TOP,
        diagram_painter::small_font(),
        x_label,
        palette.soft,
        area.width(),
    );
    let free = corner.x - pen.painter.text_width(diagram_painter::small_font(), x_label) - 20.0;
    for tick in x.tick_values(56.0).into_iter().filter(|tick| x.value_to_x(*tick) < free) {
        let at = pos2(x.value_to_x(tick), corner.y);
        pen.draw_text(
            at + vec2(0.0, 2.0),
            Align2::CENTER_TOP,
            diagram_painter::small_font(),
            &AxisScale::format_tick(tick),
            palette.faint,
            44.0,
        );
    }
}

fn draw_curve(pen: &mut DiagramPainter<'_, '_>, series: &Series, points: Vec<Pos2>) {
    let style = series.label.style;
    let line = Line::new(if style == ItemStyle::Faint { 1.2 } else { 2.0 }, pen.line_colour(style));
    let shapes = &mut pen.painter.shapes;
    match series.style {
        SeriesStyle::Line => shapes.push(Shape::line(points, line)),
        SeriesStyle::Dashed => Shape::dashed_line_many(&points, line, 5.0, 4.0, shapes),
        SeriesStyle::Dots => {
            shapes.extend(points.iter().map(|at| Shape::circle_filled(*at, 3.5, line.color)))
        }
        SeriesStyle::Staircase => {
            for pair in points.windows(2) {
                let corner = pos2(pair[1].x, pair[0].y);
                shapes.extend(
                    [[pair[0], corner], [corner, pair[1]]].map(|ends| Shape::line_segment(ends, line)),
                );
            }
        }
    }
}
