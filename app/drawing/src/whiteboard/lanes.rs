//! Draws [`Swimlanes`]: intervals, instants and arrows on a time axis.
//!
//! A bare bar shades its period across all lanes.

mod arrows;
mod items;

use actions::within::Within;
use eframe::egui::{Align2, Mesh, Pos2, Rangef, Rect, Shape, Vec2, pos2, vec2};
use run::sorting::SharedSort;
use sim::Time;
use sim::whiteboard::LaneItemKind;
use sim::whiteboard::{DiagramItem, IntervalBar, ItemStyle, Lane, Swimlanes};

use super::DiagramSizeHint;
use super::diagram_painter::{self, DiagramPainter, LABEL_LINE_HEIGHT};
use super::grips::Track;
use crate::plot::scale::AxisScale;

/// The height of one row of bars within a lane.
const BAR_HEIGHT: f32 = 19.0;
/// The maximum number of rows in which a lane's overlapping bars are stacked. Any further bars share the last row.
const MAX_BAR_STACK_LEVELS: usize = 3;
/// The height of the time axis.
const AXIS_HEIGHT: f32 = 18.0;
/// How much taller than necessary a row of bars may be in a figure.
const MAX_BAR_GROWTH: f32 = 10.0;
const MAX_LANE_PADDING: f32 = 80.0;
/// In a figure that is narrower than this, bars have room to wrap their labels.
const NARROW_WIDTH: f32 = 400.0;
const WRAPPED_LINE_HEIGHT: f32 = 13.5;
const SHADE_OPACITY: f32 = 0.11;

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

/// The points that are events of their own, rather than parts of a bar.
fn separate_points(lane: &Lane) -> impl Iterator<Item = &(Time, DiagramItem)> {
    lane.points.iter().filter(|(_, item)| item.lane_kind != LaneItemKind::PointOnBar)
}

/// The least height of a row of bars. In a figure, it has room for a label's second line, and on a phone for wrapping both.
fn min_bar_height(pen: &DiagramPainter<'_, '_>, lanes: &Swimlanes, width: f32) -> f32 {
    let mut bars = lanes.lanes.iter().flat_map(|lane| &lane.bars);
    // On an axis that is not to scale, a bar's length leaves no room for a long label either.
    let may_wrap = lanes.axis_caption.is_some() || bars.any(|bar| bar.item.text.contains('\n'));
    match pen.is_figure && may_wrap {
        true if width < NARROW_WIDTH => 4.0 * WRAPPED_LINE_HEIGHT + 8.0,
        true => 2.0 * WRAPPED_LINE_HEIGHT + 10.0,
        false => BAR_HEIGHT,
    }
}

/// The minimum height of a lane, in points: enough for its heading, and for its stacked bars plus a row of dots if it marks
/// points in time.
fn lane_height(pen: &mut DiagramPainter<'_, '_>, lane: &Lane, bars_height: f32, heading_width: f32) -> f32 {
    let heading = pen.heading_height(&lane.heading, heading_width).max(BAR_HEIGHT + 3.0);
    let points = if lane.points.is_empty() { 3.0 } else { LABEL_LINE_HEIGHT + 4.0 };
    (bars_height + points).max(heading)
}

fn time_marker_labels_height(lanes: &Swimlanes) -> f32 {
    // The lanes of a diagram that is not to scale stay still when its one marker appears.
    let lines = if lanes.axis_caption.is_some() { 1 } else { lanes.time_markers.len().min(2) };
    lines as f32 * LABEL_LINE_HEIGHT + 2.0
}

pub(super) fn size_hint(pen: &mut DiagramPainter<'_, '_>, lanes: &Swimlanes, width: f32) -> DiagramSizeHint {
    let heading = pen.heading_column_width(&mut lanes.lanes.iter().map(|lane| &lane.heading), width);
    let bar_height = min_bar_height(pen, lanes, width);
    let heights = lanes.lanes.iter().map(|lane| {
        let rows = stacked_bar_row_count(&stack_visible_bars(lane, lanes));
        lane_height(pen, lane, rows * bar_height, heading)
    });
    let height: f32 = heights.sum();

    let items = lanes.arrows.len()
        + lanes.lanes.iter().map(|lane| lane.bars.len() + lane.points.len()).sum::<usize>();
    DiagramSizeHint {
        min_size: vec2(270.0, height + time_marker_labels_height(lanes) + AXIS_HEIGHT),
        preferred_width: (380.0 + 12.0 * items as f32).min(640.0),
    }
}

/// Where a lane and its parts are.
struct PlacedLane<'a> {
    band: Rect,
    bars: Vec<(Rect, &'a DiagramItem)>,
    /// The y coordinate of its dots.
    points_y: f32,
    /// The y coordinate at which arrows start and end.
    arrows_y: f32,
}

impl PlacedLane<'_> {
    /// The bar in which an arrow that ends at `x` would be.
    fn bar_at(&self, x: f32) -> Option<Rect> {
        let mut bars = self.bars.iter().map(|(rect, _)| *rect);
        bars.find(|bar| bar.contains(pos2(x, self.arrows_y)))
    }
}

/// A label with its possible places, best first. Labels are placed after all shapes are drawn.
type PendingLabel<'a> = (Vec<(Pos2, Align2)>, &'a DiagramItem);

fn x_of(scale: &AxisScale, time: Time) -> f32 {
    scale.value_to_x(time.seconds()).within(scale.across.min, scale.across.max)
}

/// Shares the height of `rect` among the lanes. In a figure, the bars grow too, and the whole is centred.
fn place_lanes<'a>(
    pen: &mut DiagramPainter<'_, 'a>,
    rect: Rect,
    lanes: &'a Swimlanes,
    scale: &AxisScale,
) -> Vec<PlacedLane<'a>> {
    let stacks = Vec::from_iter(lanes.lanes.iter().map(|lane| stack_visible_bars(lane, lanes)));
    let rows: f32 = stacks.iter().map(|bars| stacked_bar_row_count(bars)).sum();
    let room = (rect.height() - size_hint(pen, lanes, rect.width()).min_size.y).max(0.0);
    let growth = if pen.is_figure { (0.4 * room / rows.max(1.0)).min(MAX_BAR_GROWTH).floor() } else { 0.0 };
    let bar_height = min_bar_height(pen, lanes, rect.width()) + growth;

    let count = lanes.lanes.len().max(1) as f32;
    let spare = ((room - growth * rows) / count).within(0.0, MAX_LANE_PADDING);
    let unused = room - growth * rows - spare * count;
    let margin = if pen.is_figure && !pen.invites_drag { unused / 2.0 } else { 0.0 };

    let mut y = rect.top() + margin + time_marker_labels_height(lanes);
    let mut placed = Vec::new();
    for (lane, stack) in lanes.lanes.iter().zip(stacks) {
        let bars_height = stacked_bar_row_count(&stack) * bar_height;
        let height = lane_height(pen, lane, bars_height, scale.across.min - rect.left()) + spare;
        let band = Rect::from_x_y_ranges(rect.x_range(), y..=y + height);
        let first = y + spare / 2.0 + 1.0;

        let place = |(bar, level): (&'a IntervalBar, usize)| {
            let left = x_of(scale, bar.from);
            let top = first + level as f32 * bar_height;
            let across = left..=x_of(scale, bar.to).max(left + 3.0);
            (Rect::from_x_y_ranges(across, top..=top + bar_height - 2.0), &bar.item)
        };
        let bars = Vec::from_iter(stack.into_iter().map(place));

        let below_bars = first + bars_height + LABEL_LINE_HEIGHT / 2.0;
        let points_y = if bars.is_empty() { band.center().y } else { below_bars };
        let has_only_bars = !bars.is_empty() && separate_points(lane).next().is_none();
        let arrows_y = if has_only_bars { first + bar_height / 2.0 } else { points_y };
        placed.push(PlacedLane { band, bars, points_y, arrows_y });
        y = band.bottom();
    }
    placed
}

pub(super) fn draw_lanes<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, lanes: &'a Swimlanes) {
    let heading = pen.heading_column_width(&mut lanes.lanes.iter().map(|lane| &lane.heading), rect.width());
    let across = Rangef::new(rect.left() + heading, rect.right() - 6.0);
    let scale =
        AxisScale { from: lanes.start_time.seconds(), to: lanes.end_time.seconds(), log: false, across };

    let placed = place_lanes(pen, rect, lanes, &scale);
    let top = placed.first().map_or(rect.top(), |lane| lane.band.top());
    let area = Rect::from_x_y_ranges(across, top..=placed.last().map_or(top, |lane| lane.band.bottom()));
    draw_shading(pen, lanes, &placed, &scale, area);

    let mut labels = Vec::new();
    for (index, lane) in placed.iter().enumerate() {
        labels.extend(draw_lane(pen, lanes, index, lane, &scale));
    }
    for arrow in
        lanes.arrows.iter().filter(|arrow| arrow.to.1 >= lanes.start_time && arrow.from.1 <= lanes.end_time)
    {
        labels.extend(arrows::draw(pen, lanes, arrow, &placed, &scale));
    }
    for (time, item) in lanes.time_markers.iter().filter(|(time, _)| is_in_view(lanes, *time)) {
        pen.draw_vertical_marker(x_of(&scale, *time), area, item, rect);
    }

    for wrong in [true, false] {
        for (places, item) in labels.iter().filter(|(_, item)| (item.style == ItemStyle::Violation) == wrong)
        {
            pen.try_draw_label(places, item, area);
        }
    }
    match lanes.axis_caption.as_deref() {
        Some(caption) => {
            draw_unscaled_axis(pen, area, caption);
            if lanes
                .lanes
                .iter()
                .flat_map(|lane| &lane.points)
                .any(|(_, item)| item.lane_kind == LaneItemKind::PointOnBar)
            {
                let caption_width = pen.painter.text_width(diagram_painter::small_font(), caption);
                let corner = pos2(rect.left(), area.bottom() + 3.0);
                items::draw_order_legend(pen, corner, area.right() - caption_width - corner.x);
            }
        }
        None => draw_time_axis(pen, &scale, area.bottom()),
    }
}

fn is_in_view(lanes: &Swimlanes, time: Time) -> bool {
    (lanes.start_time..=lanes.end_time).contains(&time)
}

/// Shades the periods of bare bars across all lanes, and the past of a cut.
fn draw_shading(
    pen: &mut DiagramPainter<'_, '_>,
    lanes: &Swimlanes,
    placed: &[PlacedLane<'_>],
    scale: &AxisScale,
    area: Rect,
) {
    for (bar, item) in placed.iter().flat_map(|lane| &lane.bars).filter(|(_, item)| item.is_bare) {
        let colour = pen.line_colour(item.style).gamma_multiply(SHADE_OPACITY);
        pen.painter.shapes.push(Shape::rect_filled(
            Rect::from_x_y_ranges(bar.x_range(), area.y_range()),
            0,
            colour,
        ));
    }

    let colour = pen.painter.palette.accent.gamma_multiply(SHADE_OPACITY);
    let end = |(lane, time): (usize, Time)| Some(pos2(x_of(scale, time), placed.get(lane)?.arrows_y));
    let cut = lanes.arrows.iter().filter(|arrow| arrow.item.lane_kind == LaneItemKind::EdgeOfCut);
    let mut corners = Vec::from_iter(cut.flat_map(|arrow| [arrow.from, arrow.to]).filter_map(end));
    corners.order_with(|one, other| one.y.total_cmp(&other.y));
    let (Some(&first), Some(&last)) = (corners.first(), corners.last()) else { return };

    // One mesh has no seams between its parts.
    let mut mesh = Mesh::default();
    let edge = [pos2(first.x, area.top())].into_iter().chain(corners).chain([pos2(last.x, area.bottom())]);
    for (row, corner) in (0_u32..).zip(edge) {
        mesh.colored_vertex(pos2(area.left(), corner.y), colour);
        mesh.colored_vertex(corner, colour);
        if row > 0 {
            mesh.add_triangle(2 * row - 2, 2 * row - 1, 2 * row);
            mesh.add_triangle(2 * row - 1, 2 * row, 2 * row + 1);
        }
    }
    pen.painter.shapes.push(Shape::mesh(mesh));
}

/// Draws the heading, the bars and the points of the lane with this index. Returns the labels that are still to be placed.
fn draw_lane<'a>(
    pen: &mut DiagramPainter<'_, 'a>,
    lanes: &'a Swimlanes,
    index: usize,
    placed: &PlacedLane<'a>,
    scale: &AxisScale,
) -> Vec<PendingLabel<'a>> {
    let lane = &lanes.lanes[index];
    let band = placed.band;
    let nanos = lanes.end_time.since(lanes.start_time).0.max(1);
    let track = Track::Line { points_per_unit: f64::from(scale.across.span()) / nanos as f64 };
    let arrows = || lanes.arrows.iter().filter(|arrow| arrow.item.lane_kind != LaneItemKind::Dependency);

    // A lane whose dots are joined by arrows is a process, with a line through its events.
    let palette = pen.painter.palette;
    let is_process = separate_points(lane).next().is_some()
        && arrows().any(|arrow| arrow.from.0 == index || arrow.to.0 == index);
    if is_process {
        pen.painter.shapes.push(Shape::hline(scale.across, placed.points_y, (1.0, palette.link)));
    }
    if !(is_process && pen.is_figure && placed.bars.is_empty()) {
        pen.painter.shapes.push(Shape::hline(band.x_range(), band.top(), (1.0, palette.hairline)));
    }
    pen.draw_row_heading(band.with_max_x(scale.across.min), &lane.heading);

    let crossings = Vec::from_iter(arrows().filter_map(|arrow| {
        let share = (index as f32 - arrow.from.0 as f32) / (arrow.to.0 as f32 - arrow.from.0 as f32);
        let from = x_of(scale, arrow.from.1);
        (0.0..=1.0).contains(&share).then(|| from + share * (x_of(scale, arrow.to.1) - from))
    }));
    let mut labels = Vec::new();
    for (bar, item) in placed.bars.iter().copied() {
        pen.add_grip(item, bar.right_center(), track);
        if let Some(mut places) = items::draw_interval_bar(pen, bar, item, &crossings) {
            // In another lane, a label would seem to belong to that lane's actor. Only a violation's colour prevents that.
            places.retain(|(at, anchor)| {
                let middle = anchor.anchor_size(*at, vec2(0.0, LABEL_LINE_HEIGHT)).center().y;
                item.style == ItemStyle::Violation || band.y_range().contains(middle)
            });
            labels.push((places, item));
        }
    }

    for (time, item) in lane.points.iter().filter(|(time, _)| is_in_view(lanes, *time)) {
        let centre = pos2(x_of(scale, *time), placed.points_y);
        if item.lane_kind == LaneItemKind::PointOnBar {
            items::draw_numbered_dot(pen, centre + vec2(0.0, 2.0), item);
        } else {
            labels.push((items::draw_instant_marker(pen, centre, item), item));
            pen.add_grip(item, centre, track);
        }
    }
    labels
}

/// The candidate label positions to the right and left of a rectangle.
fn label_positions_beside(rect: Rect) -> [(Pos2, Align2); 2] {
    let gap = vec2(4.0, 0.0);
    [(rect.right_center() + gap, Align2::LEFT_CENTER), (rect.left_center() - gap, Align2::RIGHT_CENTER)]
}

fn draw_unscaled_axis(pen: &mut DiagramPainter<'_, '_>, area: Rect, caption: &str) {
    let palette = pen.painter.palette;
    pen.painter.shapes.push(Shape::hline(area.x_range(), area.bottom(), (1.0, palette.link)));
    pen.draw_triangle(area.right_bottom() + vec2(2.0, 0.0), Vec2::RIGHT, palette.link);

    let at = area.right_bottom() + vec2(0.0, 3.0);
    pen.draw_text(at, Align2::RIGHT_TOP, diagram_painter::small_font(), caption, palette.faint, area.width());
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
