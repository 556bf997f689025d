//! A standalone chart with two axes. It shows lines, cumulative distributions or bars, and can compare simulated results with
//! reference values.
//!
//! If the x-axis is categorical, each series has one bar per category: hollow for a reference, filled for a simulated result.
//!
//! A simulated curve is solid and thick. The reference curve of the same name is dashed and thin, in the same colour. With
//! more than two simulated curves, each carries a number that the legend explains, so colour is never the only cue.

use std::fmt;

use actions::number_format::{format_number, format_with_unit};
use actions::within::Within;
use eframe::egui::{Align2, Pos2, Rect, Role, Sense, Shape, Stroke, Ui, WidgetInfo, pos2, vec2};
use run::pictures::figure::distribution::HistogramBin;
use run::pictures::figure::provenance;
use sim::figure::{self, CurveDataSource};

use super::line_style::{self, DashPattern, LineStyle};
use super::scale::AxisScale;
use crate::canvas::labels::{LabelCache, LabelStyle};
use crate::plot::chart_painter::ChartPainter;
use crate::theme::{self, FontWeight, Palette, TextSize, blend_colours, spacing};

/// The label and scale type of a chart's axis.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChartAxis<'a> {
    /// The name of the quantity that the axis measures, such as `time without a leader`.
    pub name: &'a str,
    /// The unit, such as `ms`. It may be empty.
    pub unit: &'a str,
    /// Whether the scale is logarithmic.
    pub log: bool,
}

impl From<figure::Axis> for ChartAxis<'_> {
    fn from(axis: figure::Axis) -> Self {
        Self { name: axis.name, unit: axis.unit, log: axis.log }
    }
}

/// How a series is interpolated between its points.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SeriesInterpolation {
    /// Straight lines between the points.
    Linear,
    /// An empirical cumulative distribution function of a value measured in many runs. It is drawn as a step line that starts at
    /// zero.
    EmpiricalCdf,
}

/// One data series of a chart.
#[derive(Debug, Clone, PartialEq)]
pub struct Series<'a> {
    /// The name shown in the legend.
    pub name: &'a str,
    /// The zero-based index that selects the series' colour and the number on its badge. A reference curve has the same index as
    /// its simulated counterpart.
    pub number: usize,
    /// Whether the series holds reference values to compare against, such as those from a paper, rather than simulated results.
    pub published: bool,
    /// How the points are connected.
    pub kind: SeriesInterpolation,
    /// The (x, y) points, sorted by x.
    pub points: &'a [(f64, f64)],
}

/// Pairs each reference curve's name with where its data comes from: a publication, a published formula or this project's own
/// measurements.
pub type DataSourceByCurve<'a> = &'a [(&'a str, CurveDataSource)];

impl Series<'_> {
    fn data_source(&self, sources: DataSourceByCurve<'_>) -> Option<CurveDataSource> {
        sources.iter().find(|(name, _)| *name == self.name).map(|(_, provenance)| *provenance)
    }
}

/// Returns the label of a reference curve, which says where its data comes from, such as `reference (derived)`.
fn data_source_label(source: Option<CurveDataSource>) -> String {
    format!("reference ({})", provenance::provenance_label(source))
}

/// What the badges that tell curves apart show.
#[derive(Clone, Copy)]
pub enum Badges {
    Numbers,
    /// For a chart beside others in which the numbers are those of nodes.
    Letters,
}

impl Badges {
    fn label(self, series_index: usize) -> String {
        match (self, ('A'..='Z').nth(series_index)) {
            (Badges::Letters, Some(letter)) => letter.to_string(),
            _ => (series_index + 1).to_string(),
        }
    }
}

/// The data and axes of a chart.
#[derive(Debug, Clone)]
pub struct Chart<'a> {
    /// The name that screen readers announce for the chart. It is not drawn.
    pub title: &'a str,
    /// The horizontal axis.
    pub x: ChartAxis<'a>,
    /// The vertical axis.
    pub y: ChartAxis<'a>,
    /// The category names at x = 0, 1, 2 and so on. If there are any, the series are drawn as bars.
    pub categories: &'a [&'a str],
    /// Whether y values are fractions of all runs, which the axis shows as percentages.
    pub shares: bool,
    pub series: Vec<Series<'a>>,
    /// Histogram bins, drawn behind any series.
    pub bins: Vec<HistogramBin>,
}

/// The width reserved on the left for the y-axis labels, in points.
pub const Y_AXIS_LABEL_WIDTH: f32 = 52.0;
/// The height reserved below the plot for the tick labels and axis titles, in points.
const BOTTOM_MARGIN: f32 = 40.0;
/// The target distance between ticks, in points: `[x-axis, y-axis]`.
const X_AND_Y_TICK_SPACING: [f32; 2] = [64.0, 34.0];
/// The maximum number of simulated curves that a chart draws without number badges. With more, every simulated curve gets one.
const MAX_UNNUMBERED_CURVES: usize = 2;
/// A curve with more points than this is drawn without a dot on each.
const MAX_MARKED_POINTS: usize = 40;
/// The radius of the badge that shows a curve's number, in points.
const CURVE_NUMBER_BADGE_RADIUS: f32 = 7.5;
/// The fraction of a category's width on the x-axis that its group of bars may fill.
const BAR_GROUP_WIDTH_FRACTION: f32 = 0.8;
/// The fraction of the width allotted to a series within a category that is left empty, as a gap between series.
const BAR_GAP_FRACTION: f32 = 0.16;
/// The maximum width of a bar, in points, when a reference bar and a simulated bar stand side by side. A bar without such a
/// partner may be twice as wide. Both widths include the bar's share of the gap between series.
const MAX_BAR_WIDTH: f32 = 44.0;
/// How far the fill of a reference bar is blended into the background, from 0 (not at all) to 256 (completely).
const REFERENCE_BAR_FADE_256THS: u16 = 225;
/// How far the fill of a simulated bar is blended into the background, from 0 (not at all) to 256 (completely).
const SIMULATED_BAR_FADE_256THS: u16 = 30;
/// A line chart's y-axis need not start at zero if its smallest value exceeds this fraction of its largest.
const NONZERO_BASELINE_MIN_RATIO: f64 = 0.7;
/// The height of one row of the legend, in points.
const LEGEND_LINE_HEIGHT: f32 = 20.0;

/// The layout of a chart, in screen coordinates.
#[derive(Debug, Clone, PartialEq)]
pub struct ChartLayout {
    /// The plot area inside the axes.
    pub room: Rect,
    /// The horizontal scale.
    pub x: AxisScale,
    /// The vertical scale.
    pub y: AxisScale,
    /// Each series' points on the screen.
    pub curves: Vec<Vec<Pos2>>,
    /// The position of each series' number badge, if it has one.
    pub discs: Vec<Option<Pos2>>,
}

impl Chart<'_> {
    /// Lays out the chart in `rect`.
    fn lay_out(&self, rect: Rect) -> ChartLayout {
        let plot_area = Rect::from_min_max(
            pos2(rect.left() + Y_AXIS_LABEL_WIDTH, rect.top() + 8.0),
            pos2(
                (rect.right() - 14.0).max(rect.left() + Y_AXIS_LABEL_WIDTH + 1.0),
                (rect.bottom() - BOTTOM_MARGIN).max(rect.top() + 9.0),
            ),
        );
        let all = || self.series.iter().flat_map(|series| series.points);
        let fold = |values: &mut dyn Iterator<Item = f64>| {
            values
                .filter(|value| value.is_finite())
                .fold((f64::INFINITY, f64::NEG_INFINITY), |(low, high), v| (low.min(v), high.max(v)))
        };
        let mut xs = all().map(|point| point.0).chain(self.bins.iter().flat_map(|bin| [bin.from, bin.to]));
        let (low, high) = fold(&mut xs);
        let x = if !self.categories.is_empty() {
            let to = self.categories.len() as f64 - 0.5;
            AxisScale { from: -0.5, to, log: false, across: plot_area.x_range() }
        } else if self.x.log {
            AxisScale::from_value_range(low, high, true, plot_area.x_range(), X_AND_Y_TICK_SPACING[0])
        } else if low.is_finite() {
            // Fit the axis to the data, because a parameter's values need not start at zero.
            let room_around = if self.bins.is_empty() { (high - low).max(1e-9) * 0.04 } else { 0.0 };
            let (from, to) = (low - room_around, (high + room_around).max(low + 1e-9));
            AxisScale { from, to, log: false, across: plot_area.x_range() }
        } else {
            AxisScale::from_value_range(0.0, 1.0, false, plot_area.x_range(), X_AND_Y_TICK_SPACING[0])
        };
        let mut ys = all().map(|point| point.1).chain(self.bins.iter().map(|bin| bin.count as f64));
        let (low, high) = fold(&mut ys);
        let y = if self.shares {
            AxisScale { from: 0.0, to: 1.0, log: false, across: plot_area.y_range() }
        } else if self.categories.is_empty()
            && self.bins.is_empty()
            && !self.y.log
            && low > high * NONZERO_BASELINE_MIN_RATIO
            && low < high
        {
            AxisScale::linear_from_value_range(low, high, plot_area.y_range(), X_AND_Y_TICK_SPACING[1])
        } else {
            AxisScale::from_value_range(low, high, self.y.log, plot_area.y_range(), X_AND_Y_TICK_SPACING[1])
        };
        let curves: Vec<Vec<Pos2>> = self.series.iter().map(|series| screen_points(series, &x, &y)).collect();
        let is_bars = !self.categories.is_empty();
        let discs = if is_bars {
            vec![None; curves.len()]
        } else {
            self.place_curve_number_badges(&curves, plot_area)
        };
        ChartLayout { room: plot_area, x, y, curves, discs }
    }

    /// Returns each series' bar rectangles, or nothing if the chart is not categorical. A category's bars are side by side,
    /// with each reference bar before its simulated one.
    fn bar_rects(&self, layout: &ChartLayout) -> Vec<(&Series<'_>, Vec<Rect>)> {
        if self.categories.is_empty() {
            return Vec::new();
        }
        let slot = layout.room.width() / self.categories.len() as f32;
        let both = 1 + usize::from(self.series.iter().any(|series| series.published));
        let names = self.series.iter().map(|series| series.number + 1).max().unwrap_or(1);
        let width = (slot * BAR_GROUP_WIDTH_FRACTION / names as f32).min(2.0 * MAX_BAR_WIDTH);
        let ground = layout.y.value_to_y(if layout.y.log { layout.y.from } else { 0.0 });
        let bars = |(series, curve): (_, &Vec<Pos2>)| {
            let series: &Series<'_> = series;
            let own = width * (1.0 - BAR_GAP_FRACTION) / both as f32;
            let place = if series.published { 0 } else { both - 1 };
            let left = (series.number as f32 - names as f32 / 2.0) * width
                + width * BAR_GAP_FRACTION / 2.0
                + place as f32 * own;
            let known = curve.iter().filter(|top| top.y.is_finite());
            // A zero value is still drawn as a thin line.
            let bar = |top: &Pos2| {
                Rect::from_two_pos(
                    pos2(top.x + left, ground),
                    pos2(top.x + left + own, top.y.min(ground - 1.0)),
                )
            };
            (series, known.map(bar).collect())
        };
        self.series.iter().zip(&layout.curves).map(bars).collect()
    }

    /// Whether each simulated curve is labelled with its number on a small disc. That is the case when there are more than
    /// `MAX_UNNUMBERED_CURVES` of them.
    fn curves_need_number_badges(&self) -> bool {
        self.series.iter().filter(|series| !series.published).count() > MAX_UNNUMBERED_CURVES
    }

    /// Returns the centre of each curve's number badge, or `None` for a curve without one. The badges are spread out so that they
    /// do not overlap.
    fn place_curve_number_badges(&self, curves: &[Vec<Pos2>], plot_area: Rect) -> Vec<Option<Pos2>> {
        let is_numbered = self.curves_need_number_badges();
        let count = self.series.iter().map(|series| series.number + 1).max().unwrap_or(1) as f32;
        let mut taken: Vec<Pos2> = Vec::new();
        let disc = |(series, curve): (&Series<'_>, &Vec<Pos2>)| {
            if !is_numbered || series.published || curve.len() < 2 {
                return None;
            }
            let wanted =
                plot_area.bottom() - plot_area.height() * (0.28 + 0.6 * (series.number as f32 + 0.5) / count);
            let crosses =
                |pair: &[Pos2]| (pair[0].y - wanted) * (pair[1].y - wanted) <= 0.0 && pair[0] != pair[1];
            let at = match series.kind {
                SeriesInterpolation::EmpiricalCdf => {
                    curve.windows(2).find(|pair| crosses(pair)).map(|pair| {
                        let part = (wanted - pair[0].y) / (pair[1].y - pair[0].y);
                        if part.is_finite() { pair[0].lerp(pair[1], part.within(0.0, 1.0)) } else { pair[0] }
                    })
                }
                SeriesInterpolation::Linear => None,
            };
            // A curve that never reaches that height carries its badge at its end.
            let mut at = at.or_else(|| curve.last().copied())?;
            while taken.iter().any(|other| other.distance(at) < 2.0 * CURVE_NUMBER_BADGE_RADIUS)
                && at.x > plot_area.left() + CURVE_NUMBER_BADGE_RADIUS
            {
                at.x -= CURVE_NUMBER_BADGE_RADIUS;
            }
            taken.push(at);
            Some(pos2(
                at.x.within(plot_area.left(), plot_area.right()),
                // The labels of the x-axis are just below.
                at.y.within(plot_area.top(), plot_area.bottom() - CURVE_NUMBER_BADGE_RADIUS / 2.0),
            ))
        };
        self.series.iter().zip(curves).map(disc).collect()
    }

    /// Paints the chart across the available width and `height` points tall, with the legend below it.
    pub fn show(&self, ui: &mut Ui, labels: &mut LabelCache, height: f32) {
        self.show_with_sources(ui, labels, height, &[]);
    }

    /// Like [`Chart::show`], but also labels each reference curve with where its data comes from, as listed in `sources`.
    pub fn show_with_sources(
        &self,
        ui: &mut Ui,
        labels: &mut LabelCache,
        height: f32,
        sources: DataSourceByCurve<'_>,
    ) {
        self.show_with_badges(ui, labels, height, sources, Badges::Numbers);
    }

    pub fn show_with_badges(
        &self,
        ui: &mut Ui,
        labels: &mut LabelCache,
        height: f32,
        sources: DataSourceByCurve<'_>,
        badges: Badges,
    ) {
        let width = ui.available_width();
        let (rect, response) = ui.allocate_exact_size(vec2(width, height), Sense::hover());
        response.widget_info(|| WidgetInfo::labeled(Role::Figure, true, self.title));
        ui.ctx().accesskit_node_builder(response.id, |node| {
            node.set_description(self.accessible_summary(sources))
        });
        let palette = theme::palette(ui);
        let layout = self.lay_out(rect);
        let mut paint = ChartPainter::new(ui.painter_at(rect.expand(2.0)), palette, labels);
        self.paint_axes(&mut paint, &layout, rect);
        self.paint_histogram_bins(&mut paint, &layout);
        let outer = paint.painter.clone();
        paint.clip_to(layout.room.expand(2.0));
        for (series, bars) in self.bar_rects(&layout) {
            paint_bars(&mut paint, series, &bars, self.curves_need_number_badges().then_some(badges));
        }
        for published in [true, false] {
            let curves = self.series.iter().zip(&layout.curves).filter(|_| self.categories.is_empty());
            for (series, curve) in curves.filter(|(series, _)| series.published == published) {
                line_style::push_curve(&mut paint.shapes, curve, line_style(series, palette));
                if series.kind == SeriesInterpolation::Linear && curve.len() <= MAX_MARKED_POINTS {
                    for point in curve.iter().filter(|point| point.y.is_finite()) {
                        let colour = line_style(series, palette).colour;
                        paint.shapes.push(Shape::circle_filled(*point, 3.0, colour));
                    }
                }
            }
        }
        paint.flush_shapes();
        paint.painter = outer;
        for (series, at) in self.series.iter().zip(&layout.discs) {
            if let Some(at) = at {
                paint_curve_number_badge(&mut paint, *at, series.number, badges);
            }
        }
        paint.flush_shapes();
        self.show_legend(ui, labels, sources, badges);
        let pointed = ui.input(|input| input.pointer.hover_pos()).filter(|at| layout.room.contains(*at));
        if let Some(at) = pointed.filter(|_| response.contains_pointer()) {
            let line = Stroke::new(spacing::HAIRLINE_WIDTH, palette.link);
            let mut x = layout.x.x_to_value(at.x);
            if self.categories.is_empty() {
                ui.painter_at(layout.room).vline(at.x, layout.room.y_range(), line);
            } else {
                x = x.round().max(0.0);
            }
            response.on_hover_ui_at_pointer(|ui| {
                ui.label(theme::heading_text(self.format_x(x)));
                ui.label(theme::secondary_text(ui, self.tooltip_at(x, sources)));
            });
        }
    }

    /// Returns the tick values of the y-axis and of the x-axis, in that order.
    fn tick_values(&self, layout: &ChartLayout) -> (Vec<f64>, Vec<f64>) {
        let xs = if self.categories.is_empty() {
            layout.x.tick_values(X_AND_Y_TICK_SPACING[0])
        } else {
            Vec::new()
        };
        (layout.y.tick_values(X_AND_Y_TICK_SPACING[1]), xs)
    }

    /// Returns each category label as (centre, available width, name).
    fn lay_out_category_labels(&self, layout: &ChartLayout) -> impl Iterator<Item = (Pos2, f32, &str)> {
        let width = layout.room.width() / self.categories.len().max(1) as f32 - 6.0;
        let at = |place: usize| pos2(layout.x.value_to_x(place as f64), layout.room.bottom() + 11.0);
        self.categories.iter().enumerate().map(move |(place, name)| (at(place), width, *name))
    }

    /// Formats an x value as its category name, or as an amount with its unit.
    fn format_x(&self, x: f64) -> String {
        let named = self.categories.get(x.round().max(0.0) as usize);
        named.map_or_else(
            || format_with_unit(round_to_3_significant_digits(x), self.x.unit),
            |name| (*name).to_owned(),
        )
    }

    /// Formats a y value as a tick label.
    fn y_tick_label(&self, value: f64) -> String {
        if self.shares {
            format!("{} %", AxisScale::format_tick(value * 100.0))
        } else {
            AxisScale::format_tick(value)
        }
    }

    /// Returns the titles of the x-axis and the y-axis.
    fn axis_titles(&self) -> (String, String) {
        let named = |axis: &ChartAxis<'_>| match (
            axis.name,
            actions::number_format::spell_out_rate_unit(axis.unit),
        ) {
            (name, "") | ("", name) => name.to_owned(),
            (name, unit) => format!("{name} ({unit})"),
        };
        let y = match named(&self.y) {
            _ if self.shares => format!("cumulative share of {}", self.y.name),
            y if y.is_empty() => y,
            y => format!("y-axis: {y}"),
        };
        (named(&self.x), y)
    }

    fn paint_axes(&self, paint: &mut ChartPainter<'_>, layout: &ChartLayout, rect: Rect) {
        let palette = paint.palette;
        let small = LabelStyle::monospace(TextSize::Small);
        let hairline = Stroke::new(spacing::HAIRLINE_WIDTH, palette.hairline);
        let plot_area = layout.room;
        let (ys, xs) = self.tick_values(layout);
        for value in ys {
            let y = layout.y.value_to_y(value);
            paint.shapes.push(Shape::hline(plot_area.x_range(), y, hairline));
            let at = pos2(plot_area.left() - 8.0, y);
            paint.draw_text(at, Align2::RIGHT_CENTER, small, &self.y_tick_label(value), palette.faint);
        }
        let mut free_from = f32::MIN;
        for value in xs {
            let x = layout.x.value_to_x(value);
            paint.shapes.push(Shape::vline(x, plot_area.y_range(), hairline));
            let words = AxisScale::format_tick(value);
            let half = paint.text_width(small, &words) / 2.0;
            if x - half > free_from && x + half < rect.right() + 2.0 {
                let at = pos2(x, plot_area.bottom() + 11.0);
                paint.draw_text(at, Align2::CENTER_CENTER, small, &words, palette.faint);
                free_from = x + half + 6.0;
            }
        }
        for (at, width, name) in self.lay_out_category_labels(layout) {
            paint.draw_truncated_text(at, Align2::CENTER_CENTER, small, name, palette.soft, width);
        }
        paint.shapes.push(Shape::hline(
            plot_area.x_range(),
            plot_area.bottom(),
            Stroke::new(spacing::HAIRLINE_WIDTH, palette.link),
        ));
        let words = LabelStyle::proportional(TextSize::Label, FontWeight::Regular);
        let (x, y) = self.axis_titles();
        let below = plot_area.bottom() + 29.0;
        paint.draw_truncated_text(
            pos2(plot_area.right(), below),
            Align2::RIGHT_CENTER,
            words,
            &x,
            palette.soft,
            plot_area.width(),
        );
        paint.draw_truncated_text(
            pos2(rect.left(), below),
            Align2::LEFT_CENTER,
            words,
            &y,
            palette.soft,
            plot_area.width() * 0.5,
        );
        paint.flush_shapes();
    }

    fn paint_histogram_bins(&self, paint: &mut ChartPainter<'_>, layout: &ChartLayout) {
        let palette = paint.palette;
        for bin in self.bins.iter().filter(|bin| bin.count > 0) {
            let (left, right) = (layout.x.value_to_x(bin.from), layout.x.value_to_x(bin.to));
            // If all values are equal, the bin has no width, so give its bar a fixed one.
            let (left, right) = if right - left < 1.0 { (left - 8.0, left + 8.0) } else { (left, right) };
            let top = layout.y.value_to_y(bin.count as f64);
            let rect = Rect::from_min_max(
                pos2(left + 0.5, top),
                pos2((right - 0.5).max(left + 1.0), layout.room.bottom()),
            );
            let rect = paint.round_to_pixels(rect);
            paint.fill_rect(rect, 1, blend_colours(palette.series_colour(0), palette.canvas, 90));
            paint.stroke_rect(rect, 1, Stroke::new(spacing::HAIRLINE_WIDTH, palette.series_colour(0)));
        }
        paint.flush_shapes();
    }

    /// Returns the legend's entries for the reference curves, one per kind of data source, such as `reference (derived)`. If
    /// there are several entries, each one also lists the names of its curves.
    pub fn data_source_legend_entries(&self, sources: DataSourceByCurve<'_>) -> Vec<String> {
        let references = self.series.iter().filter(|series| series.published);
        let groups = provenance::group_by_provenance(
            references.map(|series| (series.name, series.data_source(sources))),
        );
        let entry = |(source, names): &(Option<CurveDataSource>, Vec<&str>)| match groups.len() {
            1 => data_source_label(*source),
            _ => format!("{}: {}", data_source_label(*source), names.join(", ")),
        };
        groups.iter().map(entry).collect()
    }

    /// Paints the legend, with each series' name and line style, wrapped to the available width. `sources` says where the data of
    /// each reference curve comes from.
    fn show_legend(
        &self,
        ui: &mut Ui,
        labels: &mut LabelCache,
        sources: DataSourceByCurve<'_>,
        badges: Badges,
    ) {
        let references = self.data_source_legend_entries(sources);
        if self.series.len() < 2 && references.is_empty() {
            return;
        }
        let palette = theme::palette(ui);
        let mut names: Vec<(&str, usize)> = Vec::new();
        for series in &self.series {
            if !names.iter().any(|(name, _)| *name == series.name) {
                names.push((series.name, series.number));
            }
        }
        let words = LabelStyle::proportional(TextSize::Label, FontWeight::Regular);
        let painter = ui.painter().clone();
        let mut paint = ChartPainter::new(painter, palette, labels);
        let right = ui.max_rect().right();
        let corner = ui.cursor().min;
        let (mut left, mut y) = (corner.x + Y_AXIS_LABEL_WIDTH, corner.y + LEGEND_LINE_HEIGHT / 2.0);
        let is_numbered = self.curves_need_number_badges();
        let mut entry =
            |paint: &mut ChartPainter<'_>, name: &str, mark: &dyn Fn(&mut ChartPainter<'_>, Pos2)| {
                let width = line_style::LEGEND_SAMPLE_LENGTH + 8.0 + paint.text_width(words, name);
                if left + width > right && left > corner.x + Y_AXIS_LABEL_WIDTH {
                    (left, y) = (corner.x + Y_AXIS_LABEL_WIDTH, y + LEGEND_LINE_HEIGHT);
                }
                mark(paint, pos2(left, y));
                let at = pos2(left + line_style::LEGEND_SAMPLE_LENGTH + 8.0, y);
                left = paint.draw_text(at, Align2::LEFT_CENTER, words, name, palette.text).right() + 18.0;
            };
        for (name, number) in names {
            entry(&mut paint, name, &|paint, at| {
                let whole =
                    LineStyle { colour: palette.series_colour(number), width: 2.0, dash: DashPattern::Solid };
                line_style::push_legend_sample(&mut paint.shapes, at, whole);
                if is_numbered {
                    paint_curve_number_badge(
                        paint,
                        at + vec2(line_style::LEGEND_SAMPLE_LENGTH / 2.0, 0.0),
                        number,
                        badges,
                    );
                }
            });
        }
        for reference in &references {
            entry(&mut paint, reference, &|paint, at| {
                let dashed = LineStyle { colour: palette.soft, width: 1.4, dash: DashPattern::ShortDashes };
                line_style::push_legend_sample(&mut paint.shapes, at, dashed);
            });
        }
        if !references.is_empty() {
            entry(&mut paint, "simulated", &|paint, at| {
                let whole = LineStyle { colour: palette.soft, width: 2.0, dash: DashPattern::Solid };
                line_style::push_legend_sample(&mut paint.shapes, at, whole);
            });
        }
        paint.flush_shapes();
        ui.allocate_space(vec2(right - corner.x, y - corner.y + LEGEND_LINE_HEIGHT / 2.0));
    }

    /// Returns a text summary of the chart for screen readers.
    fn accessible_summary(&self, sources: DataSourceByCurve<'_>) -> String {
        let of = |series: &Series<'_>| {
            let whose = if series.published {
                data_source_label(series.data_source(sources))
            } else {
                "simulated".to_owned()
            };
            if !self.categories.is_empty() && !series.points.is_empty() {
                let of = |(x, y): &(f64, f64)| {
                    format!("{} {}", self.format_x(*x), self.format_y(round_to_3_significant_digits(*y)))
                };
                let all: Vec<String> = series.points.iter().map(of).collect();
                return format!("{}, {whose}: {}", series.name, all.join(", "));
            }
            match (series.points.first(), series.points.last()) {
                (Some(first), Some(last)) => format!(
                    "{name}, {whose}: from {first_y} at {first_x} to {last_y} at {last_x}",
                    name = series.name,
                    first_y = self.format_y(first.1),
                    first_x = self.format_x(first.0),
                    last_y = self.format_y(last.1),
                    last_x = self.format_x(last.0)
                ),
                _ => format!("{}, {whose}: no data yet", series.name),
            }
        };
        let bins = self.bins.iter().filter(|bin| bin.count > 0).map(|bin| {
            format!("{} to {}: {}", format_number(bin.from), format_with_unit(bin.to, self.x.unit), bin.count)
        });
        self.series.iter().map(of).chain(bins).collect::<Vec<_>>().join("; ")
    }

    fn format_y(&self, value: f64) -> String {
        if self.shares {
            format!("{} %", format_number(value * 100.0))
        } else {
            format_with_unit(value, self.y.unit)
        }
    }

    /// The tooltip text at `x`: each series' value and the histogram bin there.
    fn tooltip_at(&self, x: f64, sources: DataSourceByCurve<'_>) -> String {
        let series = |series: &Series<'_>| {
            let value = series_value_at(series, x)?;
            let whose = if series.published {
                format!(", {}", data_source_label(series.data_source(sources)))
            } else {
                String::new()
            };
            Some(format!("{}{whose}: {}", series.name, self.format_y(round_to_3_significant_digits(value))))
        };
        let bin = self.bins.iter().find(|bin| bin.from <= x && x < bin.to);
        let bin = bin.map(|bin| {
            format!("{} to {}: {} runs", format_number(bin.from), format_number(bin.to), bin.count)
        });
        self.series.iter().filter_map(series).chain(bin).collect::<Vec<_>>().join("\n")
    }
}

/// Rounds to three significant figures.
fn round_to_3_significant_digits(value: f64) -> f64 {
    if value == 0.0 || !value.is_finite() {
        return value;
    }
    let power = 10f64.powi(2 - value.abs().log10().floor() as i32);
    (value * power).round() / power
}

fn series_value_at(series: &Series<'_>, x: f64) -> Option<f64> {
    let next = series.points.partition_point(|point| point.0 <= x);
    let before = next.checked_sub(1).and_then(|at| series.points.get(at));
    match (series.kind, before, series.points.get(next)) {
        (SeriesInterpolation::EmpiricalCdf, before, _) if !series.published => {
            Some(before.map_or(0.0, |point| point.1))
        }
        (_, Some(a), Some(b)) => Some(a.1 + (b.1 - a.1) * (x - a.0) / (b.0 - a.0).max(1e-12)),
        (_, Some(last), None) if last.0 == x => Some(last.1),
        _ => None,
    }
}

fn line_style(series: &Series<'_>, palette: &Palette) -> LineStyle {
    let colour = palette.series_colour(series.number);
    if series.published {
        LineStyle { colour, width: 1.4, dash: DashPattern::ShortDashes }
    } else {
        LineStyle { colour, width: 2.0, dash: DashPattern::Solid }
    }
}

/// Converts a series' points to screen coordinates. A simulated cumulative distribution becomes a step line that starts from zero
/// at the left edge and stays level after its last point.
fn screen_points(series: &Series<'_>, x: &AxisScale, y: &AxisScale) -> Vec<Pos2> {
    let place = |point: &(f64, f64)| {
        pos2(x.value_to_x(point.0), if point.1.is_finite() { y.value_to_y(point.1) } else { f32::NAN })
    };
    let points: Vec<Pos2> = series.points.iter().map(place).collect();
    if series.kind == SeriesInterpolation::Linear || series.published {
        return points;
    }
    let last = points.last().map_or(y.value_to_y(0.0), |last| last.y);
    let ends = |points: Vec<Pos2>| {
        let mut all = Vec::with_capacity(points.len() + 2);
        all.push(pos2(x.across.min, y.value_to_y(0.0)));
        all.extend(points);
        all.push(pos2(x.across.max, last));
        all
    };
    line_style::to_step_line(&ends(points))
}

/// Paints a series' bars: hollow for a reference, and filled (and optionally numbered) for a simulated result.
fn paint_bars(paint: &mut ChartPainter<'_>, series: &Series<'_>, bars: &[Rect], badges: Option<Badges>) {
    let colour = paint.palette.series_colour(series.number);
    for bar in bars {
        let bar = paint.round_to_pixels(*bar);
        if series.published {
            paint.fill_rect(bar, 1, blend_colours(colour, paint.palette.canvas, REFERENCE_BAR_FADE_256THS));
            paint.stroke_dashed_rect(bar, Stroke::new(1.4, colour));
        } else {
            paint.fill_rect(bar, 1, blend_colours(colour, paint.palette.canvas, SIMULATED_BAR_FADE_256THS));
            if let Some(badges) = badges
                && bar.width() >= 2.0 * CURVE_NUMBER_BADGE_RADIUS
            {
                paint_curve_number_badge(
                    paint,
                    pos2(bar.center().x, bar.bottom() - CURVE_NUMBER_BADGE_RADIUS - 3.0),
                    series.number,
                    badges,
                );
            }
        }
    }
}

/// Paints a curve's number on a coloured disc.
fn paint_curve_number_badge(paint: &mut ChartPainter<'_>, centre: Pos2, series_index: usize, badges: Badges) {
    let palette = paint.palette;
    paint.shapes.push(Shape::circle_filled(centre, CURVE_NUMBER_BADGE_RADIUS + 1.0, palette.panel));
    paint.shapes.push(Shape::circle_filled(
        centre,
        CURVE_NUMBER_BADGE_RADIUS,
        palette.series_colour(series_index),
    ));
    let style = LabelStyle::proportional(TextSize::Small, FontWeight::Semibold);
    paint.draw_text(centre, Align2::CENTER_CENTER, style, &badges.label(series_index), palette.panel);
}

impl fmt::Display for ChartLayout {
    /// Writes the axis ranges and each curve's first and last point.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "x {} to {}", format_number(self.x.from), format_number(self.x.to))?;
        writeln!(f, "y {} to {}", format_number(self.y.from), format_number(self.y.to))?;
        for curve in &self.curves {
            match (curve.first(), curve.last()) {
                (Some(first), Some(last)) => writeln!(
                    f,
                    "{} points from {:.0} {:.0} to {:.0} {:.0}",
                    curve.len(),
                    first.x,
                    first.y,
                    last.x,
                    last.y
                )?,
                _ => writeln!(f, "no points")?,
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const X: ChartAxis<'static> = ChartAxis { name: "time", unit: "ms", log: true };
    const Y: ChartAxis<'static> = ChartAxis { name: "crashes", unit: "", log: false };
    const RECT: Rect = Rect { min: pos2(0.0, 0.0), max: pos2(666.0, 348.0) };

    const SOURCES: DataSourceByCurve<'static> = &[("a", CurveDataSource::DerivedFromPublishedFormula)];

    fn series<'a>(number: usize, published: bool, points: &'a [(f64, f64)]) -> Series<'a> {
        Series {
            name: ["a", "b", "c", "d"][number],
            number,
            published,
            kind: SeriesInterpolation::EmpiricalCdf,
            points,
        }
    }

    fn chart<'a>(series: Vec<Series<'a>>) -> Chart<'a> {
        Chart { title: "Outages", x: X, y: Y, categories: &[], shares: true, series, bins: vec![] }
    }

    #[test]
    fn simulated_distributions_start_at_zero_and_span_the_axis() {
        let (paper, ours) = ([(20.0, 0.1), (400.0, 1.0)], [(50.0, 0.5), (90.0, 0.75)]);
        let placed = chart(vec![series(0, true, &paper), series(0, false, &ours), series(1, false, &[])])
            .lay_out(RECT);
        assert_eq!(
            placed.to_string(),
            "x 20 to 500\ny 0 to 1\n2 points from 52 278 to 610 8\n7 points from 52 308 to 652 83\n3 points from 52 308 to 652 308\n"
        );
        assert!(placed.discs.iter().all(Option::is_none), "two curves need no numbers");
    }

    #[test]
    fn numbers_keep_clear_of_each_other() {
        let same = [(50.0, 0.2), (90.0, 0.5), (120.0, 1.0)];
        let all: Vec<Series<'_>> = (0..4).map(|number| series(number, false, &same)).collect();
        let placed = chart(all).lay_out(RECT);
        let discs: Vec<Pos2> = placed.discs.iter().map(|disc| disc.unwrap()).collect();
        for (at, one) in discs.iter().enumerate() {
            assert!(
                discs[at + 1..]
                    .iter()
                    .all(|other| other.distance(*one) >= 2.0 * CURVE_NUMBER_BADGE_RADIUS - 0.1),
                "{discs:?}"
            );
        }
    }

    #[test]
    fn the_tooltip_lists_the_values_at_the_pointer() {
        let (paper, ours) = ([(20.0, 0.1), (40.0, 0.5)], [(30.0, 0.5), (90.0, 1.0)]);
        let chart = chart(vec![series(0, true, &paper), series(0, false, &ours)]);
        assert_eq!(chart.tooltip_at(30.0, SOURCES), "a, reference (derived): 30 %\na: 50 %");
        assert_eq!(chart.tooltip_at(10.0, SOURCES), "a: 0 %");
        assert_eq!(
            chart.accessible_summary(SOURCES),
            "a, reference (derived): from 10 % at 20 ms to 50 % at 40 ms; a, simulated: from 50 % at 30 ms to 100 % at 90 ms"
        );
        let bins = Chart {
            bins: vec![HistogramBin { from: 0.0, to: 10.0, count: 3 }],
            series: vec![],
            shares: false,
            x: ChartAxis { log: false, ..X },
            ..chart
        };
        assert_eq!(bins.tooltip_at(4.0, SOURCES), "0 to 10: 3 runs");
        assert_eq!(bins.accessible_summary(&[]), "0 to 10 ms: 3");
    }

    #[test]
    fn the_y_axis_omits_zero_if_all_values_are_high() {
        let high = [(20.0, 97.4), (400.0, 100.0)];
        let y = |points: &[(f64, f64)]| {
            let line = Series { kind: SeriesInterpolation::Linear, ..series(0, false, points) };
            let placed = Chart { shares: false, ..chart(vec![line]) }.lay_out(RECT);
            (placed.y.from, placed.y.to)
        };
        assert_eq!(y(&high), (97.0, 100.0));
        assert_eq!(y(&[(20.0, 40.0), (400.0, 100.0)]).0, 0.0);
        assert_eq!(y(&[(20.0, 40.0)]).0, 0.0);
    }

    #[test]
    fn a_categorical_axis_uses_bars() {
        let (paper, ours) = ([(0.0, 97.4), (1.0, 0.0)], [(0.0, 97.0), (1.0, 40.0)]);
        let kind = SeriesInterpolation::Linear;
        let all =
            vec![Series { kind, ..series(0, true, &paper) }, Series { kind, ..series(0, false, &ours) }];
        let x = ChartAxis { log: false, ..X };
        let chart = Chart { categories: &["disks", "SSDs"], shares: false, x, ..chart(all) };
        let placed = chart.lay_out(RECT);
        let bars = chart.bar_rects(&placed);
        let [(paper, theirs), (ours, mine)] = &bars[..] else { panic!("{bars:?}") };
        assert!(paper.published && !ours.published);
        for (theirs, mine) in theirs.iter().zip(mine) {
            assert!(theirs.right() <= mine.left() + 0.1 && theirs.bottom() == mine.bottom());
            assert!(theirs.height() >= 1.0, "nothing is a line at least");
        }
        assert!(mine[0].right() < theirs[1].left() && mine[1].height() < mine[0].height());
        let names: Vec<&str> = chart.lay_out_category_labels(&placed).map(|name| name.2).collect();
        assert_eq!((names, chart.tick_values(&placed).1.len()), (vec!["disks", "SSDs"], 0));
        assert_eq!(
            chart.accessible_summary(SOURCES),
            "a, reference (derived): disks 97.4, SSDs 0; a, simulated: disks 97, SSDs 40"
        );
        assert_eq!(
            (chart.format_x(1.0), chart.tooltip_at(1.0, SOURCES)),
            ("SSDs".to_owned(), "a, reference (derived): 0\na: 40".to_owned())
        );
        assert!(Chart { categories: &[], ..chart }.bar_rects(&placed).is_empty());
    }

    #[test]
    fn empty_and_non_finite_series_are_handled() {
        let odd = [(f64::NAN, 0.5), (-3.0, f64::INFINITY), (0.0, f64::NAN)];
        for points in [&odd[..], &[]] {
            for (log, shares) in [(true, true), (false, false)] {
                let x = ChartAxis { log, ..X };
                let chart = Chart { x, shares, ..chart(vec![series(0, false, points)]) };
                let placed = chart.lay_out(RECT);
                assert!(placed.x.from < placed.x.to && placed.y.from < placed.y.to);
                assert!(placed.curves[0].iter().all(|point| point.x.is_finite()));
                let _ = (chart.accessible_summary(&[]), chart.tooltip_at(1.0, SOURCES));
            }
        }
    }
}
