//! Draws the arrows between lanes: messages, dependencies and the parts of a cut.

use actions::within::Within;
use eframe::egui::epaint::CubicBezierShape;
use eframe::egui::{Color32, Pos2, Rangef, Rect, Shape, Stroke, pos2, vec2};
use sim::Time;
use sim::whiteboard::LaneItemKind;
use sim::whiteboard::{ItemStyle, LaneArrow, Swimlanes};

use super::{PendingLabel, PlacedLane, label_positions_beside};
use crate::plot::scale::AxisScale;
use crate::whiteboard::diagram_painter::DiagramPainter;

const ARCH_HEIGHT: f32 = 22.0;

/// Draws an arrow and returns its label, unless one of its lanes is missing.
pub(super) fn draw<'a>(
    pen: &mut DiagramPainter<'_, 'a>,
    lanes: &Swimlanes,
    arrow: &'a LaneArrow,
    placed: &[PlacedLane<'_>],
    scale: &AxisScale,
) -> Option<PendingLabel<'a>> {
    let item = &arrow.item;
    let is_dependency = item.lane_kind == LaneItemKind::Dependency;
    let is_downward = arrow.from.0 < arrow.to.0;
    let is_level = arrow.from.0 == arrow.to.0;

    // In a figure, an arrow stops at the edge of a bar, so that it leaves the bar's label alone.
    let stops_at_bars = is_dependency || pen.is_figure && !is_level && !item.is_bare;
    let end = |(lane, time): (usize, Time), is_below: bool| {
        let lane = placed.get(lane)?;
        let x = scale.value_to_x(time.seconds());
        let bar = lane.bar_at(x).filter(|_| stops_at_bars);
        Some(pos2(x, bar.map_or(lane.arrows_y, |bar| if is_below { bar.bottom() } else { bar.top() })))
    };
    let from = end(arrow.from, is_downward)?;
    let mut to = end(arrow.to, !is_downward && !is_level)?;
    if item.style == ItemStyle::Pending && !is_level {
        // A message in flight stops half a lane short of its receiver, or it would seem to have arrived.
        to.y -= (to.y - from.y) / (2 * arrow.from.0.abs_diff(arrow.to.0)) as f32;
    }

    let [from, to] = clip_line([from, to], scale.across);
    let mut middle = from.lerp(to, 0.5);
    if is_dependency {
        middle = draw_dependency(pen, [from, to], item.style);
    } else if item.is_bare {
        let colour = pen.line_colour(item.style).gamma_multiply(0.55);
        pen.painter.shapes.push(Shape::line_segment([from, to], (4.0, colour)));
    } else if arrow.to.1 > lanes.end_time {
        pen.draw_line([from, to], item.style);
    } else {
        if let ItemStyle::PendingSeriesColour(_) = item.style {
            let colour = pen.line_colour(item.style);
            pen.painter.draw_dashed_line([from, to], Stroke::new(1.3, colour));
            pen.draw_triangle(to, (to - from).normalized(), colour);
        } else {
            pen.draw_arrow([from, to], item.style);
        }
        pen.label_obstacles.push(arrowhead_bounds(from, to));
    }

    if pen.is_figure {
        pen.add_dot(middle, 12.0, item);
    }
    let along = [middle, from.lerp(to, 0.3), from.lerp(to, 0.7)]
        .map(|point| label_positions_beside(Rect::from_center_size(point, vec2(2.0, 0.0))));
    Some((along.as_flattened().to_vec(), item))
}

/// Draws a curved arrow, which cannot be mistaken for a message, and returns its middle. Within a lane, it arches over the bars.
fn draw_dependency(pen: &mut DiagramPainter<'_, '_>, [from, to]: [Pos2; 2], style: ItemStyle) -> Pos2 {
    let rise = (to.y - from.y) * 0.7;
    let [leaving, arriving] = if rise.abs() < 1.0 { [-ARCH_HEIGHT, -ARCH_HEIGHT] } else { [rise, -rise] };
    let points = [from, from + vec2(0.0, leaving), to + vec2(-10.0, arriving), to];

    let colour = pen.line_colour(style);
    let curve = CubicBezierShape::from_points_stroke(points, false, Color32::TRANSPARENT, (1.4, colour));
    pen.draw_triangle(to, (to - curve.sample(0.94)).normalized(), colour);
    for step in 1..16_u8 {
        pen.add_arrow_point(curve.sample(f32::from(step) / 16.0), 2.0);
    }

    let middle = curve.sample(0.5);
    pen.painter.shapes.push(curve.into());
    middle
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_arrow_that_leaves_the_period_does_not_reach_its_lane() {
        let clipped = clip_line([pos2(50.0, 0.0), pos2(150.0, 40.0)], Rangef::new(0.0, 100.0));
        assert_eq!(clipped, [pos2(50.0, 0.0), pos2(100.0, 20.0)]);
    }
}
