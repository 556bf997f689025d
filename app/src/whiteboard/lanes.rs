//! Draws [`Swimlanes`]: intervals, instants and arrows on a time axis.

use eframe::egui::{Align2, Pos2, Rangef, Rect, Shape, pos2, vec2};
use sim::Time;
use sim::whiteboard::{DiagramItem, IntervalBar, ItemStyle, Lane, Swimlanes};

use super::DiagramSizeHint;
use super::diagram_painter::{self, DiagramPainter, LABEL_LINE_HEIGHT};
use super::grips::{GRIP_RADIUS, Track};
use crate::plot::scale::AxisScale;
use crate::within::Within;

/// The height of one row of bars within a lane.
const BAR_HEIGHT: f32 = 19.0;
/// The maximum number of rows in which a lane's overlapping bars are stacked. Any further bars share the last row.
const MAX_BAR_STACK_LEVELS: usize = 3;
/// The height of the time axis.
const AXIS_HEIGHT: f32 = 16.0;

/// Returns the bars of `lane` that are in view, each with its stacking level (0 is the top). Overlapping bars go on different
/// levels while any are free, and earlier bars in the list take the upper ones.
fn stack_visible_bars<'a>(lane: &'a Lane, lanes: &Swimlanes) -> Vec<(&'a IntervalBar, usize)> {
    let mut placed: Vec<(&IntervalBar, usize)> = Vec::new();
    for bar in lane.bars.iter().filter(|bar| bar.to >= lanes.start_time && bar.from <= lanes.end_time) {
        let is_free = |level: &usize| {
            !placed.iter().any(|(other, taken)| taken == level && other.from < bar.to && bar.from < other.to)
        };
        placed.push((bar, (0..MAX_BAR_STACK_LEVELS).find(is_free).unwrap_or(MAX_BAR_STACK_LEVELS - 1)));
    }
    placed
}

fn stacked_bar_row_count(bars: &[(&IntervalBar, usize)]) -> f32 {
    bars.iter().map(|(_, level)| level + 1).max().unwrap_or(0) as f32
}

/// The minimum height of a lane, in points: enough for its heading, and for its stacked `bars` plus a row of dots if it marks
/// points in time.
fn lane_height(
    pen: &mut DiagramPainter<'_, '_>,
    lane: &Lane,
    bars: &[(&IntervalBar, usize)],
    heading_width: f32,
) -> f32 {
    let heading = pen.heading_height(&lane.heading, heading_width).max(BAR_HEIGHT + 3.0);
    (stacked_bar_row_count(bars) * BAR_HEIGHT
        + if lane.points.is_empty() { 3.0 } else { LABEL_LINE_HEIGHT + 4.0 })
    .max(heading)
}

fn time_marker_labels_height(lanes: &Swimlanes) -> f32 {
    lanes.time_markers.len().min(2) as f32 * LABEL_LINE_HEIGHT + 2.0
}

pub(super) fn size_hint(pen: &mut DiagramPainter<'_, '_>, lanes: &Swimlanes, width: f32) -> DiagramSizeHint {
    let heading = pen.heading_column_width(&mut lanes.lanes.iter().map(|lane| &lane.heading), width);
    let height: f32 = lanes
        .lanes
        .iter()
        .map(|lane| lane_height(pen, lane, &stack_visible_bars(lane, lanes), heading))
        .sum();
    let items = lanes.arrows.len()
        + lanes.lanes.iter().map(|lane| lane.bars.len() + lane.points.len()).sum::<usize>();
    DiagramSizeHint {
        min_size: vec2(270.0, height + time_marker_labels_height(lanes) + AXIS_HEIGHT),
        preferred_width: (380.0 + 12.0 * items as f32).min(640.0),
    }
}

pub(super) fn draw_lanes<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, lanes: &'a Swimlanes) {
    let heading = pen.heading_column_width(&mut lanes.lanes.iter().map(|lane| &lane.heading), rect.width());
    let spare = ((rect.height() - size_hint(pen, lanes, rect.width()).min_size.y)
        / lanes.lanes.len().max(1) as f32)
        .within(0.0, 80.0);
    let across = Rangef::new(rect.left() + heading, rect.right() - 6.0);
    let scale =
        AxisScale { from: lanes.start_time.seconds(), to: lanes.end_time.seconds(), log: false, across };
    let x = |time: Time| scale.value_to_x(time.seconds()).within(across.min, across.max);
    let in_view = |time: &Time| (lanes.start_time..=lanes.end_time).contains(time);
    let nanos = lanes.end_time.since(lanes.start_time).0.max(1);
    let track = Track::Line { points_per_unit: f64::from(across.span()) / nanos as f64 };

    let top = rect.top() + time_marker_labels_height(lanes);
    let mut y = top;
    // Each label is placed after all shapes are drawn, at the first of its places that is free.
    let mut labels: Vec<(Vec<(Pos2, Align2)>, &DiagramItem)> = Vec::new();
    let mut anchors = Vec::new();
    for (index, lane) in lanes.lanes.iter().enumerate() {
        let crossings = Vec::from_iter(lanes.arrows.iter().filter_map(|it| {
            let share = (index as f32 - it.from.0 as f32) / (it.to.0 as f32 - it.from.0 as f32);
            (0.0..=1.0).contains(&share).then(|| x(it.from.1) + share * (x(it.to.1) - x(it.from.1)))
        }));
        let bars = stack_visible_bars(lane, lanes);
        let band =
            Rect::from_x_y_ranges(rect.x_range(), y..=y + lane_height(pen, lane, &bars, heading) + spare);
        let first = y + spare / 2.0 + 1.0;
        pen.painter.shapes.push(Shape::hline(rect.x_range(), y, (1.0, pen.painter.palette.hairline)));
        pen.draw_row_heading(band.with_max_x(across.min), &lane.heading);
        for (bar, level) in &bars {
            let (left, upper) = (x(bar.from), first + *level as f32 * BAR_HEIGHT);
            let bar_rect = Rect::from_min_max(
                pos2(left, upper),
                pos2(x(bar.to).max(left + 3.0), upper + BAR_HEIGHT - 2.0),
            );
            pen.add_grip(&bar.item, bar_rect.right_center(), track);
            if let Some(mut places) = draw_interval_bar(pen, bar_rect, &bar.item, &crossings) {
                // In another lane, a label would seem to belong to that lane's actor. Only a violation's colour prevents that.
                places.retain(|(at, anchor)| {
                    let middle = anchor.anchor_size(*at, vec2(0.0, LABEL_LINE_HEIGHT)).center().y;
                    bar.item.style == ItemStyle::Violation || band.y_range().contains(middle)
                });
                labels.push((places, &bar.item));
            }
        }
        let line = if bars.is_empty() {
            band.center().y
        } else {
            first + stacked_bar_row_count(&bars) * BAR_HEIGHT + LABEL_LINE_HEIGHT / 2.0
        };
        for (time, item) in lane.points.iter().filter(|(time, _)| in_view(time)) {
            labels.push((draw_instant_marker(pen, pos2(x(*time), line), item), item));
            pen.add_grip(item, pos2(x(*time), line), track);
        }
        anchors.push(if lane.points.is_empty() && !bars.is_empty() {
            first + BAR_HEIGHT / 2.0
        } else {
            line
        });
        y = band.bottom();
    }
    for arrow in
        lanes.arrows.iter().filter(|arrow| arrow.to.1 >= lanes.start_time && arrow.from.1 <= lanes.end_time)
    {
        let end =
            |(lane, time): (usize, Time)| Some(pos2(scale.value_to_x(time.seconds()), *anchors.get(lane)?));
        let (Some(from), Some(mut to)) = (end(arrow.from), end(arrow.to)) else { continue };
        if arrow.item.style == ItemStyle::Pending && arrow.from.0 != arrow.to.0 {
            // A message in flight stops half a lane short of its receiver, or it would seem to have arrived.
            to.y -= (to.y - from.y) / (2 * arrow.from.0.abs_diff(arrow.to.0)) as f32;
        }
        let [from, to] = clip_line([from, to], across);
        if arrow.item.is_bare {
            let colour = pen.line_colour(arrow.item.style).gamma_multiply(0.55);
            pen.painter.shapes.push(Shape::line_segment([from, to], (4.0, colour)));
        } else if arrow.to.1 > lanes.end_time {
            pen.draw_line([from, to], arrow.item.style);
        } else {
            pen.draw_arrow([from, to], arrow.item.style);
            pen.label_obstacles.push(arrowhead_bounds(from, to));
        }
        if pen.is_figure {
            pen.interactive_item_rects
                .push((Rect::from_center_size(from.lerp(to, 0.5), vec2(12.0, 12.0)), &arrow.item));
        }
        let along = [0.5, 0.3, 0.7].map(|share| {
            label_positions_beside(Rect::from_center_size(from.lerp(to, share), vec2(2.0, 0.0)))
        });
        labels.push((along.as_flattened().to_vec(), &arrow.item));
    }
    let area = Rect::from_x_y_ranges(across, top..=y);
    for (time, item) in lanes.time_markers.iter().filter(|(time, _)| in_view(time)) {
        pen.draw_vertical_marker(x(*time), area, item, rect);
    }
    for wrong in [true, false] {
        for (places, item) in labels.iter().filter(|(_, item)| (item.style == ItemStyle::Violation) == wrong)
        {
            pen.try_draw_label(places, item, area);
        }
    }
    draw_time_axis(pen, &scale, y);
}

/// Cuts off the parts of a line outside `across`. Moving its ends to the edges instead would show a wrong time of arrival.
fn clip_line([from, to]: [Pos2; 2], across: Rangef) -> [Pos2; 2] {
    [from, to].map(|end| match end.x.within(across.min, across.max) {
        x if x == end.x || from.x == to.x => pos2(x, end.y),
        x => from.lerp(to, (x - from.x) / (to.x - from.x)),
    })
}

/// The area that a label must leave free for the head of an arrow to be visible.
fn arrowhead_bounds(from: Pos2, to: Pos2) -> Rect {
    Rect::from_center_size(to - (to - from).normalized() * 3.5, vec2(5.0, 5.0))
}

/// The candidate label positions to the right and left of a rectangle.
fn label_positions_beside(rect: Rect) -> [(Pos2, Align2); 2] {
    let gap = vec2(4.0, 0.0);
    [(rect.right_center() + gap, Align2::LEFT_CENTER), (rect.left_center() - gap, Align2::RIGHT_CENTER)]
}

/// Draws an interval as a bar, which arrows cross at the x coordinates `crossings`. If its label
/// does not fit inside, returns the candidate positions for the label.
fn draw_interval_bar<'a>(
    pen: &mut DiagramPainter<'_, 'a>,
    bar_rect: Rect,
    item: &'a DiagramItem,
    crossings: &[f32],
) -> Option<Vec<(Pos2, Align2)>> {
    let is_covered = pen.text_rects.iter().any(|text| text.intersects(bar_rect.shrink(1.0)));
    let grip_room = if item.handle.is_some() { GRIP_RADIUS } else { 0.0 };
    let width = pen.item_width(diagram_painter::label_font(), item) + 4.0 + 2.0 * grip_room;
    let fits = !is_covered && width <= bar_rect.width();
    pen.label_obstacles.push(bar_rect);
    if fits {
        let centres = [0.5, 0.35, 0.65, 0.2, 0.8, 0.05, 0.95]
            .map(|it| bar_rect.left() + width / 2.0 + it * (bar_rect.width() - width));
        let is_clear = |centre: &f32| crossings.iter().all(|it| (it - centre).abs() > width / 2.0 + 3.0);
        let shift = centres.into_iter().find(is_clear).map_or(0.0, |it| it - centres[0]);
        pen.draw_box(bar_rect, item.style);
        pen.draw_cell_label(bar_rect.translate(vec2(shift, 0.0)), item, true);
        pen.interactive_item_rects.push((bar_rect, item));
        return None;
    }
    if !is_covered {
        pen.draw_box(bar_rect, item.style);
    }
    pen.interactive_item_rects.push((bar_rect, item));
    let mut places = label_positions_beside(bar_rect.with_max_x(bar_rect.right() + grip_room)).to_vec();
    places.extend([
        (bar_rect.center_top(), Align2::CENTER_BOTTOM),
        (bar_rect.center_bottom(), Align2::CENTER_TOP),
    ]);
    Some(places)
}

/// Draws a point in time as a dot, or a bare one as a tick, at `centre`, and returns the candidate positions for its label.
fn draw_instant_marker<'a>(
    pen: &mut DiagramPainter<'_, 'a>,
    centre: Pos2,
    item: &'a DiagramItem,
) -> Vec<(Pos2, Align2)> {
    let radius = if item.style == ItemStyle::Violation { 4.5 } else { 3.2 };
    let colour = pen.line_colour(item.style);
    pen.painter.shapes.push(match item.is_bare {
        true => Shape::vline(centre.x, centre.y - 6.0..=centre.y + 6.0, (1.6, colour)),
        false => Shape::circle_filled(centre, radius, colour),
    });

    let size = if item.handle.is_some() { 2.0 * GRIP_RADIUS } else { 6.0 };
    let dot = Rect::from_center_size(centre, vec2(size, size));
    pen.interactive_item_rects.push((dot.expand(3.0), item));
    if item.style != ItemStyle::Faint {
        pen.label_obstacles.push(dot);
    }
    let mut places = label_positions_beside(dot).to_vec();
    places.push((dot.center_bottom() + vec2(0.0, 1.0), Align2::CENTER_TOP));
    places.push((dot.center_top() - vec2(0.0, 1.0), Align2::CENTER_BOTTOM));
    places
}

fn draw_time_axis(pen: &mut DiagramPainter<'_, '_>, scale: &AxisScale, y: f32) {
    let palette = pen.painter.palette;
    pen.painter.shapes.push(Shape::hline(scale.across, y, (1.0, palette.link)));
    for tick in scale.tick_values(80.0) {
        let x = scale.value_to_x(tick);
        pen.painter.shapes.push(Shape::vline(x, y..=y + 3.0, (1.0, palette.link)));
        let anchor = if x > scale.across.max - 20.0 { Align2::RIGHT_TOP } else { Align2::CENTER_TOP };
        let text = format!("{} s", (tick * 1e6).round() / 1e6);
        pen.draw_text(pos2(x, y + 3.0), anchor, diagram_painter::small_font(), &text, palette.faint, 60.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_arrow_that_leaves_the_period_does_not_reach_its_lane() {
        let clipped = clip_line([pos2(50.0, 0.0), pos2(150.0, 40.0)], Rangef::new(0.0, 100.0));
        assert_eq!(clipped, [pos2(50.0, 0.0), pos2(100.0, 20.0)]);
    }
}
