//! Draws the arrows of a graph along their routes, and finds room for their labels.

use eframe::egui::{Align2, Pos2, Rect, Shape, Stroke, Vec2, pos2, vec2};
use sim::whiteboard::{DiagramItem, ItemStyle};

use super::routes::{self, Route};
use crate::geometry::nearest_point;
use crate::whiteboard::diagram_painter::{self, DiagramPainter, LABEL_LINE_HEIGHT};

const LABEL_HEIGHT: f32 = LABEL_LINE_HEIGHT - 1.0;
/// The fractions of an edge at which its label may go, best first.
const LABEL_FRACTIONS: [f32; 7] = [0.5, 0.38, 0.62, 0.27, 0.73, 0.17, 0.83];
/// How much of its route a message covers if it was lost or is still in flight.
const UNFINISHED_FRACTION: f32 = 0.84;
/// The length of arrow that must stay visible at each side of a label that interrupts it.
const MIN_STUB: f32 = 12.0;
/// The width that a mark's badge needs beside a label.
const BADGE_ROOM: f32 = 28.0;

/// A label's text, on one line or two.
struct Wording<'a> {
    first: &'a str,
    second: Option<&'a str>,
    size: Vec2,
}

/// The ways to set a label, from the widest to the narrowest.
fn wordings<'a>(pen: &mut DiagramPainter<'_, '_>, item: &'a DiagramItem) -> Vec<Wording<'a>> {
    let font = diagram_painter::label_font();
    let (text, remark) = diagram_painter::first_two_label_lines(item);
    let icon = if item.icon.is_some() { LABEL_LINE_HEIGHT + 1.0 } else { 0.0 };
    let mut measure = |first: &'a str, second: Option<&'a str>| {
        let second_width = second.map_or(0.0, |second| pen.painter.text_width(font, second));
        let width = (pen.painter.text_width(font, first) + icon).max(second_width);
        Wording { first, second, size: vec2(width, LABEL_HEIGHT * if second.is_some() { 2.0 } else { 1.0 }) }
    };

    let mut wordings = vec![measure(text, remark)];
    if remark.is_some() {
        wordings.push(measure(text, None));
    } else {
        let splits = text.match_indices(' ').map(|(at, _)| measure(&text[..at], Some(&text[at + 1..])));
        wordings.extend(splits.min_by(|one, other| one.size.x.total_cmp(&other.size.x)));
    }
    wordings
}

/// The width of an edge's label as it was written, or on two lines if it `wraps`.
pub(super) fn label_width(pen: &mut DiagramPainter<'_, '_>, item: &DiagramItem, wraps: bool) -> f32 {
    let wordings = wordings(pen, item);
    let wording = if wraps && !item.text.contains('\n') { wordings.last() } else { wordings.first() };
    wording.map_or(0.0, |wording| wording.size.x)
}

/// The part of a route that is drawn. A message that has not arrived must not seem to.
fn visible_points<'r>(route: &'r Route<'_>) -> &'r [Pos2] {
    let is_unfinished =
        route.item.message.is_some() && matches!(route.item.style, ItemStyle::Pending | ItemStyle::Down);
    let fraction = if is_unfinished { UNFINISHED_FRACTION } else { 1.0 };
    &route.points[..(route.points.len() as f32 * fraction) as usize]
}

pub(super) fn draw_arrow(pen: &mut DiagramPainter<'_, '_>, route: &Route<'_>) {
    let points = visible_points(route);
    let [.., before, tip] = *points else { return };
    let style = route.item.style;
    let colour = pen.line_colour(style);
    let stroke = Stroke::new(if style == ItemStyle::Violation { 2.0 } else { 1.3 }, colour);

    if matches!(style, ItemStyle::Pending | ItemStyle::PendingSeriesColour(_) | ItemStyle::Down) {
        Shape::dashed_line_many(points, stroke, 5.0, 4.0, &mut pen.painter.shapes);
    } else {
        pen.painter.shapes.push(Shape::line(points.to_vec(), stroke));
    }

    let direction = (tip - before).normalized();
    match style {
        _ if route.item.is_bare => {}
        ItemStyle::Down => {
            let colour = pen.text_colour(style);
            for diagonal in [vec2(4.0, 4.0), vec2(4.0, -4.0)] {
                pen.painter.shapes.push(Shape::line_segment([tip - diagonal, tip + diagonal], (1.8, colour)));
            }
        }
        _ => pen.draw_triangle(tip + direction, direction, colour),
    }
}

/// Draws each label where it covers no card or text, and as few other arrows as possible. A violation's label chooses first.
pub(super) fn draw_labels<'a>(pen: &mut DiagramPainter<'_, 'a>, routes: &[Route<'a>], bounds: Rect) {
    let (violations, others): (Vec<_>, Vec<_>) =
        routes.iter().partition(|route| route.item.style == ItemStyle::Violation);
    let mut arrow_points: Vec<Pos2> = Vec::new();
    for route in violations.into_iter().chain(others) {
        let place = match draw_label(pen, route, routes, bounds) {
            Some(label) => {
                pen.interactive_item_rects.push((label, route.item));
                label
            }
            None => pen.add_dot(route.point_at(0.5), 14.0, route.item),
        };

        let badge_room = place.expand2(vec2(BADGE_ROOM, 0.0));
        let points = visible_points(route);
        arrow_points.extend(points.iter().filter(|point| !badge_room.contains(**point)));
        arrow_points.extend(points.iter().rev().take(2));
    }

    // The labels of marks keep off the arrows too, but a badge may sit on the arrow that it marks.
    if pen.is_figure {
        arrow_points.into_iter().for_each(|point| pen.add_arrow_point(point, 1.0));
    }
}

/// Returns the label's place, if it has text and there is room.
fn draw_label(
    pen: &mut DiagramPainter<'_, '_>,
    route: &Route<'_>,
    routes: &[Route<'_>],
    bounds: Rect,
) -> Option<Rect> {
    if route.item.text.is_empty() {
        return None;
    }
    let wordings = wordings(pen, route.item);

    let mut best: Option<(f32, Rect, &Wording<'_>)> = None;
    for (index, wording) in wordings.iter().enumerate() {
        for (place, penalty) in label_places(route, wording.size, bounds) {
            let least_cost = penalty + 3.0 * index as f32;
            let is_better = |cost: f32| best.as_ref().is_none_or(|(lowest, ..)| cost < *lowest);
            if !is_better(least_cost) || !is_free(pen, place) {
                continue;
            }

            let is_covered = |other: &&Route<'_>| {
                let touches =
                    |ends: &[Pos2]| Rect::from_two_pos(ends[0], ends[1]).intersects(place.shrink(1.0));
                !std::ptr::eq(other.item, route.item) && visible_points(other).windows(2).any(touches)
            };
            let cost = least_cost + 10.0 * routes.iter().filter(is_covered).count() as f32;
            if is_better(cost) {
                best = Some((cost, place, wording));
            }
        }
    }

    let (_, place, wording) = best?;
    let padded = place.expand2(vec2(3.0, 0.0));
    pen.painter.fill_rect(padded, 3, pen.painter.palette.canvas);
    let font = diagram_painter::label_font();
    let colour = pen.text_colour(route.item.style);
    let at = pos2(place.center().x, place.top() + LABEL_HEIGHT / 2.0);
    pen.draw_first_line(
        (at, Align2::CENTER_CENTER),
        font,
        (route.item, wording.first),
        colour,
        padded.width(),
    );
    if let Some(second) = wording.second {
        let at = at + vec2(0.0, LABEL_HEIGHT);
        pen.draw_text(at, Align2::CENTER_CENTER, font, second, colour, padded.width());
    }
    Some(padded)
}

fn is_free(pen: &DiagramPainter<'_, '_>, place: Rect) -> bool {
    !pen.label_obstacles.iter().any(|other| other.intersects(place.expand2(vec2(3.0, 0.0))))
        && !pen.text_rects.iter().any(|other| other.intersects(place.expand2(vec2(6.0, -0.5))))
}

/// The places for a label of this size on or beside a route, each with how undesirable it is.
fn label_places(route: &Route<'_>, size: Vec2, bounds: Rect) -> Vec<(Rect, f32)> {
    let aside = route.outward * (routes::reach(size + vec2(8.0, 0.0), route.outward) + 3.5);
    let (on_penalty, beside_penalty) = if route.is_crowded { (0.0, 2.0) } else { (4.0, 0.0) };
    let points = visible_points(route);
    let ends = [points[0], points[points.len() - 1]];
    let centres = bounds.shrink2(size / 2.0 + vec2(3.0, 0.0));

    let mut places = Vec::new();
    for (rank, fraction) in LABEL_FRACTIONS.into_iter().enumerate() {
        let point = route.point_at(fraction * points.len() as f32 / route.points.len() as f32);
        for (offset, penalty) in
            [(aside, beside_penalty), (Vec2::ZERO, on_penalty), (-aside, beside_penalty + 1.5)]
        {
            let place = Rect::from_center_size(nearest_point(centres, point + offset), size);
            let is_displaced = place.center().distance(point + offset) > 2.0;
            let penalty = if is_displaced { penalty + 5.0 } else { penalty };
            let hides_an_end =
                offset == Vec2::ZERO && ends.iter().any(|end| place.distance_to_pos(*end) < MIN_STUB);
            places.push((place, penalty + 0.4 * rank as f32 + if hides_an_end { 12.0 } else { 0.0 }));
        }
    }
    places
}
