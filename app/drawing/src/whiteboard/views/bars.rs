//! A stacked bar chart. Each bar may have a limit, and a reference line may run across all bars.

use std::fmt;

use actions::Selection;
use actions::number_format::format_number;
use actions::within::Within;
use eframe::egui::{Align2, Rect, Shape, Stroke, Vec2, pos2, vec2};
use sim::view::{Bar, BarChart, Emphasis};

use super::hit_targets::{HoverableElement, LabViewElement, bar_total};
use crate::canvas::labels::LabelStyle;
use crate::plot::chart_painter::ChartPainter;
use crate::theme::{FontWeight, TextSize, spacing};
use run::pictures::figure::distribution::round_up_to_nice_step;

/// The bar chart's preferred height in points, not counting the panel's header.
pub const PREFERRED_HEIGHT: f32 = 132.0;
/// The minimum and maximum distance between the centres of adjacent bars, in points.
const BAR_SPACING_RANGE: [f32; 2] = [26.0, 96.0];
/// A bar's width as a fraction of the distance between the centres of adjacent bars.
const BAR_WIDTH_TO_SPACING_RATIO: f32 = 0.56;
/// The maximum width of a bar, in points.
const MAX_BAR_WIDTH: f32 = 44.0;
/// In a chart narrower than this many points, the reference line's name and value are drawn on separate lines.
const NARROW_LAYOUT_WIDTH_THRESHOLD: f32 = 480.0;
/// The height reserved under the bars for their names, in points.
const BAR_NAME_LABEL_HEIGHT: f32 = 20.0;
/// The height reserved above the tallest bar for its value label, in points.
const VALUE_LABEL_HEIGHT: f32 = 16.0;

/// The computed screen geometry of one bar in a bar chart.
#[derive(Debug, Clone, PartialEq)]
struct BarLayout {
    /// The full-height column of the chart that belongs to this bar, including its name label and the space beside it.
    full_column_rect: Rect,
    /// The stacked segments, from the bottom up.
    segments: Vec<(Rect, Emphasis)>,
    /// The y coordinate of the line that marks this bar's capacity, if it has one.
    limit_line_y: Option<f32>,
}

/// The computed positions of a bar chart's bars, axis ticks and reference line.
#[derive(Debug, Clone)]
pub(super) struct BarChartLayout<'a> {
    bars: &'a BarChart,
    plot_area: Rect,
    baseline_y: f32,
    bar_layouts: Vec<BarLayout>,
    /// The y coordinate of the horizontal line that marks a reference value, such as an average, if the chart has one.
    reference_line_y: Option<f32>,
    /// The axis ticks as (y coordinate, value).
    tick_y_value_pairs: Vec<(f32, f64)>,
    max_scroll_offset: Vec2,
    is_narrow_layout: bool,
    axis_gutter_width: f32,
}

impl<'a> BarChartLayout<'a> {
    pub fn new(rect: Rect, bars: &'a BarChart, scroll_offset: Vec2) -> Self {
        let axis_gutter_width = (rect.width() * 0.09).within(56.0, 60.0);
        // The reference line's label goes to the right of the bars.
        let is_narrow_layout = rect.width() < NARROW_LAYOUT_WIDTH_THRESHOLD;
        let letters = |(value, name): (f64, &str)| {
            let (one, other) = (name.chars().count(), format_number(value).chars().count());
            if is_narrow_layout { one.max(other) } else { one + other + 1 }
        };
        let beside = bars.line.map_or(12.0, |reference_line_y| 20.0 + 6.2 * letters(reference_line_y) as f32);
        let plot_area = Rect::from_min_max(
            pos2(rect.left() + axis_gutter_width, rect.top()),
            pos2(
                (rect.right() - beside).max(rect.left() + axis_gutter_width + 1.0),
                rect.bottom().max(rect.top()),
            ),
        );
        let baseline_y = (plot_area.bottom() - BAR_NAME_LABEL_HEIGHT).max(plot_area.top());
        let top = (plot_area.top() + VALUE_LABEL_HEIGHT).min(baseline_y);
        let axis_max = axis_max(bars);
        let y = |value: f64| baseline_y - (baseline_y - top) * (value / axis_max).within(0.0, 1.0) as f32;
        let count = bars.bars.len().max(1) as f32;
        let apart = (plot_area.width() / count).within(BAR_SPACING_RANGE[0], BAR_SPACING_RANGE[1]);
        let width = (apart * BAR_WIDTH_TO_SPACING_RATIO).min(MAX_BAR_WIDTH);
        let max_scroll_offset = vec2((apart * count - plot_area.width()).max(0.0), 0.0);
        let left = plot_area.left() - scroll_offset.x.within(0.0, max_scroll_offset.x);
        let place = |(at, bar): (usize, &Bar)| {
            let full_column_rect = Rect::from_min_max(
                pos2(left + apart * at as f32, plot_area.top()),
                pos2(left + apart * (at + 1) as f32, plot_area.bottom()),
            );
            let mut below = 0.0;
            let segments =
                bar.parts.iter().filter(|part| part.0 > 0.0 && part.0.is_finite()).map(|&(value, tone)| {
                    let (from, to) = (y(below), y(below + value));
                    below += value;
                    let rect = Rect::from_min_max(
                        pos2(full_column_rect.center().x - width / 2.0, to.min(from - 1.0)),
                        pos2(full_column_rect.center().x + width / 2.0, from),
                    );
                    (rect, tone)
                });
            let segments = segments.collect();
            BarLayout {
                full_column_rect,
                segments,
                limit_line_y: bar.limit.filter(|limit| limit.is_finite()).map(y),
            }
        };
        let bar_layouts = bars.bars.iter().enumerate().map(place).collect();
        let reference_line_y = bars.line.map(|(value, _)| y(value));
        let step = round_up_to_nice_step(axis_max / f64::from(((baseline_y - top) / 34.0).max(1.0)));
        let count = if step > 0.0 { (axis_max / step).floor() as u32 } else { 0 };
        let tick_y_value_pairs =
            (0..=count.min(8)).map(|n| f64::from(n) * step).map(|value| (y(value), value)).collect();
        Self {
            bars,
            plot_area,
            baseline_y,
            bar_layouts,
            reference_line_y,
            tick_y_value_pairs,
            max_scroll_offset,
            is_narrow_layout,
            axis_gutter_width,
        }
    }
}

/// The value at the top of the y axis: slightly more than the highest bar, capacity or reference line.
fn axis_max(bars: &BarChart) -> f64 {
    let line = bars.line.map_or(0.0, |line| line.0);
    let each = bars.bars.iter().map(|bar| bar_total(bar).max(bar.limit.unwrap_or(0.0)));
    let axis_max = each.fold(line, f64::max);
    if axis_max.is_finite() && axis_max > 0.0 { axis_max * 1.04 } else { 1.0 }
}

impl super::LabViewLayout for BarChartLayout<'_> {
    fn max_scroll(&self) -> Vec2 {
        self.max_scroll_offset
    }

    fn hover_area(&self) -> Rect {
        self.plot_area
    }

    fn paint(&self, paint: &mut ChartPainter<'_>, selection: &Selection) {
        let palette = paint.palette;
        let hairline = Stroke::new(spacing::HAIRLINE_WIDTH, palette.hairline);
        let small = LabelStyle::monospace(TextSize::Small);
        for (y, value) in &self.tick_y_value_pairs {
            paint.shapes.push(Shape::hline(self.plot_area.x_range(), *y, hairline));
            let at = pos2(self.plot_area.left() - 8.0, *y);
            paint.draw_text(at, Align2::RIGHT_CENTER, small, &format_number(*value), palette.faint);
        }
        if !self.bars.unit.is_empty() {
            let at = pos2(self.plot_area.left() - 8.0, self.baseline_y + BAR_NAME_LABEL_HEIGHT / 2.0 + 1.0);
            let style = LabelStyle::proportional(TextSize::Small, FontWeight::Regular);
            paint.draw_truncated_text(
                at,
                Align2::RIGHT_CENTER,
                style,
                self.bars.unit,
                palette.soft,
                self.axis_gutter_width - 10.0,
            );
        }
        let outer = paint.painter.clone();
        paint.clip_to(self.plot_area.expand2(vec2(2.0, 0.0)));
        for (bar, placed) in self.bars.bars.iter().zip(&self.bar_layouts) {
            if placed.full_column_rect.intersects(self.plot_area) {
                let is_selected = bar.actor.is_some_and(|actor| selection.contains_actor(actor));
                paint_bar(paint, bar, placed, self.baseline_y, is_selected);
            }
        }
        paint.flush_shapes();
        paint.painter = outer.clone();
        if let (Some(y), Some((value, name))) = (self.reference_line_y, self.bars.line) {
            let line = [pos2(self.plot_area.left(), y), pos2(self.plot_area.right() + 4.0, y)];
            paint.draw_dashed_line(line, Stroke::new(spacing::LINE_WIDTH, palette.text));
            let style = LabelStyle::proportional(TextSize::Small, FontWeight::Medium);
            let at = pos2(self.plot_area.right() + 10.0, y);
            if self.is_narrow_layout {
                paint.draw_text(at, Align2::LEFT_BOTTOM, style, name, palette.text);
                paint.draw_text(at, Align2::LEFT_TOP, style, &format_number(value), palette.text);
            } else {
                let words = format!("{name} {}", format_number(value));
                paint.draw_text(at, Align2::LEFT_CENTER, style, &words, palette.text);
            }
        }
        // Paint the values over the reference line, because it crosses some of them.
        paint.clip_to(self.plot_area.expand2(vec2(2.0, 0.0)));
        for (bar, placed) in self.bars.bars.iter().zip(&self.bar_layouts) {
            if placed.full_column_rect.intersects(self.plot_area) {
                paint_bar_total(paint, bar, placed, self.baseline_y);
            }
        }
        paint.flush_shapes();
        paint.painter = outer;
    }

    fn hoverable_elements(&self) -> Vec<HoverableElement<'_>> {
        let bars = self.bars.bars.iter().zip(&self.bar_layouts);
        let hit = |(bar, placed): (&'_ Bar, &BarLayout)| {
            let rect = placed.full_column_rect.shrink2(vec2(1.0, 0.0));
            (rect, bar.actor)
        };
        let what = |bar| LabViewElement::Bar(bar, self.bars.unit);
        bars.map(|(bar, placed)| {
            let (rect, actor) = hit((bar, placed));
            HoverableElement { rect, actor, element: what(bar) }
        })
        .collect()
    }
}

/// Paints a bar's total above it, if it fits.
fn paint_bar_total(paint: &mut ChartPainter<'_>, bar: &Bar, layout: &BarLayout, baseline_y: f32) {
    let palette = paint.palette;
    let style = LabelStyle::monospace(TextSize::Small);
    let value = format_number(bar_total(bar));
    let width = paint.text_width(style, &value);
    if width > layout.full_column_rect.width() - 2.0 {
        return;
    }
    let top = layout.segments.iter().map(|(rect, _)| rect.top()).fold(baseline_y, f32::min);
    let at = pos2(layout.full_column_rect.center().x, top - 2.0);
    paint.fill_rect(Align2::CENTER_BOTTOM.anchor_size(at, vec2(width + 4.0, 11.0)), 2, palette.canvas);
    paint.draw_text(at, Align2::CENTER_BOTTOM, style, &value, palette.text);
}

fn paint_bar(
    paint: &mut ChartPainter<'_>,
    bar: &Bar,
    layout: &BarLayout,
    baseline_y: f32,
    is_selected: bool,
) {
    let palette = paint.palette;
    let middle = layout.full_column_rect.center().x;
    let half = (layout.full_column_rect.width() * BAR_WIDTH_TO_SPACING_RATIO).min(MAX_BAR_WIDTH) / 2.0;
    if let Some(limit) = layout.limit_line_y {
        // Show the capacity as a pale box, with a line on top for the limit.
        let room = Rect::from_min_max(pos2(middle - half, limit), pos2(middle + half, baseline_y));
        let room = paint.round_to_pixels(room);
        paint.fill_rect(room, 1, palette.raised);
        paint.shapes.push(Shape::hline(
            middle - half..=middle + half,
            limit,
            Stroke::new(spacing::LINE_WIDTH, palette.soft),
        ));
    }
    for (rect, tone) in &layout.segments {
        let rect = paint.round_to_pixels(*rect);
        paint.draw_bar_segment(rect, *tone);
    }
    if let Some(limit) =
        layout.limit_line_y.filter(|limit| layout.segments.iter().any(|(rect, _)| rect.top() < limit - 1.0))
    {
        // The bar exceeds its limit, so draw the limit across it.
        paint.shapes.push(Shape::hline(
            middle - half - 4.0..=middle + half + 4.0,
            limit,
            Stroke::new(2.0, palette.text),
        ));
    }
    let colour = if is_selected { palette.accent } else { palette.soft };
    let name = LabelStyle::proportional(TextSize::Label, FontWeight::Semibold);
    let at = pos2(middle, baseline_y + BAR_NAME_LABEL_HEIGHT / 2.0 + 1.0);
    paint.draw_truncated_text(
        at,
        Align2::CENTER_CENTER,
        name,
        &bar.name,
        colour,
        layout.full_column_rect.width() - 2.0,
    );
    if is_selected {
        let under = pos2(middle, baseline_y + BAR_NAME_LABEL_HEIGHT - 2.0);
        let half = 9.0f32.min(layout.full_column_rect.width() / 2.0);
        paint.shapes.push(Shape::hline(
            under.x - half..=under.x + half,
            under.y,
            Stroke::new(2.0, palette.accent),
        ));
    }
}

impl fmt::Display for BarChartLayout<'_> {
    /// Writes one line per bar with its name, centre, segment heights and limit.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (bar, placed) in self.bars.bars.iter().zip(&self.bar_layouts) {
            write!(f, "{} at {:.0}:", bar.name, placed.full_column_rect.center().x)?;
            for (rect, tone) in &placed.segments {
                write!(f, " {:.0} {tone:?}", self.baseline_y - rect.top())?;
            }
            match placed.limit_line_y {
                Some(limit) => writeln!(f, " limit {:.0}", self.baseline_y - limit)?,
                None => writeln!(f)?,
            }
        }
        if let Some(line) = self.reference_line_y {
            writeln!(f, "line {:.0}", self.baseline_y - line)?;
        }
        let ticks: Vec<String> =
            self.tick_y_value_pairs.iter().map(|(_, value)| format_number(*value)).collect();
        writeln!(f, "axis {}", ticks.join(" "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::sample::strips;
    use sim::view::{StatePanel, StatePanelBody};
    use smallvec::SmallVec;

    const RECT: Rect = Rect { min: pos2(0.0, 30.0), max: pos2(703.0, 162.0) };

    fn bars(strip: &StatePanel) -> &BarChart {
        let StatePanelBody::Bars(bars) = &strip.body else { panic!("bars") };
        bars
    }

    #[test]
    fn parts_are_stacked_up_to_their_sum() {
        let strip = strips::queues(4);
        let told = BarChartLayout::new(RECT, bars(&strip), Vec2::ZERO).to_string();
        // 8 requests, 2 of them changing. The limit of 24 is the highest value in the chart.
        assert!(told.contains("n1 at 108: 23 Plain 31 InTransition limit 92\n"), "{told}");
        assert!(told.contains("line 48\n") && told.ends_with("axis 0 10 20\n"), "{told}");
    }

    #[test]
    fn many_bars_scroll() {
        let strip = strips::queues(60);
        let chart = BarChartLayout::new(RECT, bars(&strip), vec2(1e9, 0.0));
        assert!(chart.max_scroll_offset.x > 800.0, "{:?}", chart.max_scroll_offset);
        assert!(
            (chart.bar_layouts[59].full_column_rect.right() - chart.plot_area.right()).abs() < 1.0,
            "the last one is in sight"
        );
    }

    #[test]
    fn extreme_values_stay_in_bounds() {
        let bar = |value: f64, limit| Bar {
            actor: None,
            name: "x".into(),
            parts: SmallVec::from([(value, Emphasis::Plain)]),
            limit,
            detail: "".into(),
        };
        for (value, limit) in [
            (0.0, None),
            (f64::NAN, Some(f64::NAN)),
            (f64::INFINITY, None),
            (-5.0, Some(-1.0)),
            (1e300, Some(1e-300)),
        ] {
            let bars = BarChart { unit: "", bars: vec![bar(value, limit)], line: Some((value, "line")) };
            let chart = BarChartLayout::new(RECT, &bars, Vec2::ZERO);
            let all = chart.bar_layouts[0].segments.iter().map(|part| part.0);
            for rect in all {
                assert!(
                    rect.top() >= RECT.top() - 1.0 && rect.bottom() <= RECT.bottom(),
                    "{value}: {rect:?}"
                );
            }
        }
        assert!(BarChartLayout::new(RECT, &BarChart::default(), Vec2::ZERO).bar_layouts.is_empty());
    }
}
