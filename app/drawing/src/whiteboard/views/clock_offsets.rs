//! Clock offsets from true time: one row per clock, with a mark for each reading and a bar for its uncertainty interval. The
//! axis's unit adapts to the size of the offsets.

use std::fmt;

use actions::Selection;
use actions::number_format::format_number;
use actions::within::Within;
use eframe::egui::{Align2, Rect, Shape, Stroke, Vec2, pos2, vec2};
use run::pictures::figure::distribution::round_up_to_nice_step;
use sim::view::{ClockOffsetChart, ClockOffsetRow, Emphasis};

use super::formatting::{TimeUnitWithNanos, best_time_unit};
use super::hit_targets::{HoverableElement, LabViewElement};
use crate::canvas::labels::LabelStyle;
use crate::plot::chart_painter::{ChartPainter, series_marker_vertices};
use crate::theme::{FontWeight, TextSize, blend_colours, spacing};

/// The minimum and maximum row height, in points.
const ROW_HEIGHT_RANGE: [f32; 2] = [20.0, 28.0];
/// The height of the axis above the rows, in points.
const AXIS_HEIGHT: f32 = 24.0;
/// The preferred height covers at most this many rows. Further rows scroll.
const MAX_ROWS_WITHOUT_SCROLLING: usize = 8;

/// The clock offset chart's preferred height in points, not counting the panel's header.
pub fn preferred_height(chart: &ClockOffsetChart) -> f32 {
    AXIS_HEIGHT + 22.0 * chart.rows.len().within(1, MAX_ROWS_WITHOUT_SCROLLING) as f32 + 8.0
}

/// The computed positions of the axis and rows in a chart that shows how far each node's clock is from true time.
#[derive(Debug, Clone)]
pub(super) struct ClockOffsetChartLayout<'a> {
    chart: &'a ClockOffsetChart,
    rows_area: Rect,
    row_names_right_x: f32,
    axis_y: f32,
    row_height: f32,
    first_row_y: f32,
    /// The offsets from true time at the left and right edges, in nanoseconds.
    offset_range_nanos: (f64, f64),
    unit: TimeUnitWithNanos,
    /// The distinct names of the clock readings, such as `wall`, in order of first appearance. A name's index selects the shape
    /// of its marker.
    legend_labels: Vec<&'a str>,
    max_scroll_offset: Vec2,
}

impl<'a> ClockOffsetChartLayout<'a> {
    pub fn new(rect: Rect, chart: &'a ClockOffsetChart, scroll_offset: Vec2) -> Self {
        let gutter = (rect.width() * 0.09).within(42.0, 54.0);
        let row_names_right_x = rect.left() + gutter;
        let rows_area = Rect::from_min_max(
            pos2(row_names_right_x + 14.0, (rect.top() + AXIS_HEIGHT).min(rect.bottom())),
            pos2(
                (rect.right() - 18.0).max(row_names_right_x + 15.0),
                (rect.bottom() - 4.0).max(rect.top() + AXIS_HEIGHT),
            ),
        );
        let rows = chart.rows.len().max(1) as f32;
        let row_height = (rows_area.height() / rows).within(ROW_HEIGHT_RANGE[0], ROW_HEIGHT_RANGE[1]);
        let max_scroll_offset = vec2(0.0, (rows * row_height - rows_area.height()).max(0.0));
        let offset_range_nanos = axis_range_nanos(chart);
        let mut legend_labels: Vec<&str> = Vec::new();
        for mark in chart.rows.iter().flat_map(|row| &row.marks) {
            if !legend_labels.contains(&&*mark.name) {
                legend_labels.push(&mark.name);
            }
        }
        let first_row_y = rows_area.top() - scroll_offset.y.within(0.0, max_scroll_offset.y);
        let unit = best_time_unit(offset_range_nanos.0.abs().max(offset_range_nanos.1.abs()));
        Self {
            chart,
            rows_area,
            row_names_right_x,
            axis_y: rect.top() + AXIS_HEIGHT / 2.0,
            row_height,
            first_row_y,
            offset_range_nanos,
            unit,
            legend_labels,
            max_scroll_offset,
        }
    }

    fn offset_to_x(&self, nanos: f64) -> f32 {
        let part =
            (nanos - self.offset_range_nanos.0) / (self.offset_range_nanos.1 - self.offset_range_nanos.0);
        self.rows_area.left() + self.rows_area.width() * part.within(-1.0, 2.0) as f32
    }

    fn row_centre_y(&self, row: usize) -> f32 {
        self.first_row_y + self.row_height * (row as f32 + 0.5)
    }

    /// The clock offsets at which the axis has ticks, in nanoseconds. They are round numbers, roughly 100 points apart on screen.
    fn tick_offsets_nanos(&self) -> Vec<f64> {
        let step = round_up_to_nice_step(
            (self.offset_range_nanos.1 - self.offset_range_nanos.0)
                / f64::from((self.rows_area.width() / 96.0).max(1.0)),
        );
        if step <= 0.0 {
            return vec![0.0];
        }
        let (first, last) = (
            (self.offset_range_nanos.0 / step).ceil() as i64,
            (self.offset_range_nanos.1 / step).floor() as i64,
        );
        (first..=last.min(first + 40)).map(|n| n as f64 * step).collect()
    }

    fn tick_label(&self, nanos: f64) -> String {
        if nanos == 0.0 {
            return "true time".to_owned();
        }
        let sign = if nanos > 0.0 { "+" } else { "" };
        format!("{sign}{} {}", format_number((nanos / self.unit.1 * 1e6).round() / 1e6), self.unit.0)
    }

    fn marker_shape_index(&self, name: &str) -> usize {
        self.legend_labels.iter().position(|known| *known == name).unwrap_or(0)
    }
}

/// The axis range in nanoseconds. It covers all readings, uncertainty intervals and true time, with a margin.
fn axis_range_nanos(chart: &ClockOffsetChart) -> (f64, f64) {
    let marks = chart.rows.iter().flat_map(|row| row.marks.iter().map(|mark| mark.at));
    let interval_ends = chart.rows.iter().filter_map(|row| row.uncertainty).flat_map(|(from, to)| [from, to]);
    let (low, high) = marks
        .chain(interval_ends)
        .fold((0.0f64, 0.0f64), |(low, high), at| (low.min(at as f64), high.max(at as f64)));
    let room = ((high - low) * 0.08).max(50.0);
    (low - room, high + room)
}

impl super::LabViewLayout for ClockOffsetChartLayout<'_> {
    fn max_scroll(&self) -> Vec2 {
        self.max_scroll_offset
    }

    fn hover_area(&self) -> Rect {
        Rect::from_min_max(pos2(self.row_names_right_x - 60.0, self.rows_area.top()), self.rows_area.max)
    }

    fn paint(&self, paint: &mut ChartPainter<'_>, selection: &Selection) {
        let palette = paint.palette;
        let hairline = Stroke::new(spacing::HAIRLINE_WIDTH, palette.hairline);
        let small = LabelStyle::monospace(TextSize::Small);
        let zero = self.offset_to_x(0.0);
        let taken = paint.text_width(small, "true time") / 2.0 + 8.0;
        let legend = self.paint_legend(paint);
        for nanos in self.tick_offsets_nanos() {
            let x = self.offset_to_x(nanos);
            let words = self.tick_label(nanos);
            if nanos == 0.0 {
                paint.draw_text(pos2(x, self.axis_y), Align2::CENTER_CENTER, small, &words, palette.text);
                continue;
            }
            paint.shapes.push(Shape::vline(x, self.rows_area.y_range(), hairline));
            let half = paint.text_width(small, &words) / 2.0;
            let fits = (x - zero).abs() > taken + half && x - half > self.row_names_right_x;
            if fits && x + half < legend - 8.0 {
                paint.draw_text(pos2(x, self.axis_y), Align2::CENTER_CENTER, small, &words, palette.faint);
            }
        }
        let outer = paint.painter.clone();
        paint.clip_to(Rect::from_x_y_ranges(outer.clip_rect().x_range(), self.rows_area.y_range()));
        paint.shapes.push(Shape::vline(
            zero,
            self.rows_area.y_range(),
            Stroke::new(spacing::LINE_WIDTH, palette.link),
        ));
        for (at, row) in self.chart.rows.iter().enumerate() {
            let centre_y = self.row_centre_y(at);
            if centre_y > self.rows_area.top() - self.row_height
                && centre_y < self.rows_area.bottom() + self.row_height
            {
                let name = row.actor.to_string();
                let width = self.row_names_right_x - outer.clip_rect().left();
                paint.draw_row_label(
                    pos2(self.row_names_right_x, centre_y),
                    &name,
                    selection.contains_actor(row.actor),
                    width,
                );
                self.paint_clock_row(paint, row, centre_y);
            }
        }
        paint.flush_shapes();
        paint.painter = outer;
        if self.rows_area.top() - self.first_row_y < self.max_scroll_offset.y - 0.5 {
            super::paint_scroll_hint(
                paint,
                pos2(self.row_names_right_x + 6.0, self.rows_area.bottom() + 2.0),
                Vec2::DOWN,
            );
            paint.flush_shapes();
        }
    }

    fn hoverable_elements(&self) -> Vec<HoverableElement<'_>> {
        let hit = |(at, row): (usize, &'_ ClockOffsetRow)| {
            let centre_y = self.row_centre_y(at);
            let (left, right) = (self.row_names_right_x - 34.0, self.rows_area.right());
            let rect = Rect::from_min_max(
                pos2(left, centre_y - self.row_height / 2.0),
                pos2(right, centre_y + self.row_height / 2.0),
            );
            (rect, row.actor)
        };
        let rows = self.chart.rows.iter().enumerate();
        rows.map(|(at, row)| {
            let (rect, actor) = hit((at, row));
            HoverableElement { rect, actor: Some(actor), element: LabViewElement::ClockRow(row) }
        })
        .collect()
    }
}

impl ClockOffsetChartLayout<'_> {
    /// Paints the legend that says which marker shape stands for which clock reading. It goes under the rows if it fits, and
    /// otherwise at the right end of the axis. Returns the x coordinate up to which tick labels may extend.
    fn paint_legend(&self, paint: &mut ChartPainter<'_>) -> f32 {
        let palette = paint.palette;
        let style = LabelStyle::proportional(TextSize::Small, FontWeight::Medium);
        let end = self.rows_area.right() + 14.0;
        let rows = self.row_height * self.chart.rows.len() as f32;
        let below = self.rows_area.height() - rows > 20.0;
        let y = if below { self.rows_area.top() + rows + 14.0 } else { self.axis_y };
        let mut right = end;
        for (number, name) in self.legend_labels.iter().enumerate().rev() {
            let at = pos2(right, y);
            let rect = paint.draw_text(at, Align2::RIGHT_CENTER, style, name, palette.text);
            let points = series_marker_vertices(number, pos2(rect.left() - 9.0, y), 4.5);
            paint.shapes.push(Shape::convex_polygon(points, palette.text, Stroke::NONE));
            right = rect.left() - 26.0;
        }
        if self.legend_labels.is_empty() || below { end } else { right + 10.0 }
    }

    fn paint_clock_row(&self, paint: &mut ChartPainter<'_>, row: &ClockOffsetRow, centre_y: f32) {
        let palette = paint.palette;
        if let Some((from, to)) = row.uncertainty {
            let (from_x, to_x) = (self.offset_to_x(from as f64), self.offset_to_x(to as f64));
            let bar = Rect::from_min_max(
                pos2(from_x, centre_y - 4.5),
                pos2(to_x.max(from_x + 1.0), centre_y + 4.5),
            );
            let bar = paint.round_to_pixels(bar);
            paint.fill_rect(bar, 2, blend_colours(palette.canvas, palette.follower, 76));
            let outside = from > 0 || to < 0;
            // An interval that excludes true time gets the same outline as an outlier.
            let (width, line) = if outside {
                (spacing::LINE_WIDTH, palette.text)
            } else {
                (spacing::HAIRLINE_WIDTH, palette.follower)
            };
            paint.stroke_rect(bar, 2, Stroke::new(width, line));
        }
        for reading in &row.marks {
            let number = self.marker_shape_index(&reading.name);
            let at = pos2(self.offset_to_x(reading.at as f64), centre_y);
            let colour = paint.text_colour_for_emphasis(reading.tone);
            let points = series_marker_vertices(number, at, 5.0);
            let hollow = matches!(reading.tone, Emphasis::Divergent | Emphasis::InTransition);
            let (fill, stroke) = if hollow {
                (palette.canvas, Stroke::new(spacing::LINE_WIDTH + 0.3, colour))
            } else {
                (colour, Stroke::new(1.0, palette.canvas))
            };
            paint.shapes.push(Shape::convex_polygon(points, fill, stroke));
        }
    }
}

impl fmt::Display for ClockOffsetChartLayout<'_> {
    /// Writes the axis, then one line per clock.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ticks: Vec<String> =
            self.tick_offsets_nanos().into_iter().map(|nanos| self.tick_label(nanos)).collect();
        writeln!(f, "axis {}", ticks.join(", "))?;
        for (at, row) in self.chart.rows.iter().enumerate() {
            write!(f, "{} at {:.0}:", row.actor, self.row_centre_y(at))?;
            for mark in &row.marks {
                write!(f, " {} {:.0}", mark.name, self.offset_to_x(mark.at as f64))?;
            }
            match row.uncertainty {
                Some((from, to)) => writeln!(
                    f,
                    " uncertainty from {:.0} to {:.0}",
                    self.offset_to_x(from as f64),
                    self.offset_to_x(to as f64)
                )?,
                None => writeln!(f)?,
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::formatting::describe_clock_offset;
    use super::*;
    use crate::canvas::sample::strips;
    use sim::view::{ClockReading, StatePanel, StatePanelBody};
    use smallvec::SmallVec;

    const RECT: Rect = Rect { min: pos2(0.0, 30.0), max: pos2(703.0, 150.0) };

    fn scale(strip: &StatePanel) -> &ClockOffsetChart {
        let StatePanelBody::Scale(scale) = &strip.body else { panic!("a scale") };
        scale
    }

    #[test]
    fn the_unit_follows_the_range() {
        let strip = strips::clocks();
        let told = ClockOffsetChartLayout::new(RECT, scale(&strip), Vec2::ZERO).to_string();
        assert!(told.starts_with("axis -5 ms, true time, +5 ms, +10 ms\n"), "{told}");
        assert!(told.contains("n2 at 88: wall "), "{told}");
        for (at, unit) in [(900, "ns"), (90_000, "µs"), (-90_000_000, "ms"), (5_000_000_000, "s")] {
            let row = ClockOffsetRow {
                actor: sim::ActorId::node(1),
                marks: SmallVec::from([ClockReading { at, name: "wall".into(), tone: Emphasis::Plain }]),
                uncertainty: None,
            };
            let scale = ClockOffsetChart { rows: vec![row] };
            assert_eq!(ClockOffsetChartLayout::new(RECT, &scale, Vec2::ZERO).unit.0, unit, "{at}");
        }
    }

    #[test]
    fn offsets_read_well() {
        assert_eq!(describe_clock_offset(0), "exactly on time");
        assert_eq!(describe_clock_offset(-2_500_000_000), "2.5 s behind");
    }

    #[test]
    fn true_time_is_visible_even_with_extreme_intervals() {
        for doubt in [(5_000, 9_000), (-9_000, -5_000), (i64::MIN, i64::MAX), (0, 0)] {
            let row = ClockOffsetRow {
                actor: sim::ActorId::node(1),
                marks: SmallVec::new(),
                uncertainty: Some(doubt),
            };
            let scale = ClockOffsetChart { rows: vec![row] };
            let ruler = ClockOffsetChartLayout::new(RECT, &scale, Vec2::ZERO);
            assert!(ruler.rows_area.x_range().contains(ruler.offset_to_x(0.0)), "{doubt:?}");
            assert!(ruler.tick_offsets_nanos().len() <= 41);
        }
        let none = ClockOffsetChart::default();
        assert_eq!(ClockOffsetChartLayout::new(RECT, &none, Vec2::ZERO).to_string().lines().count(), 1);
    }
}
