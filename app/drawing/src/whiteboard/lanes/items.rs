//! Draws the bars and the points of a lane.

use eframe::egui::{Align2, Pos2, Rect, Shape, Vec2, vec2};
use sim::whiteboard::{DiagramItem, ItemStyle};

use super::{WRAPPED_LINE_HEIGHT, label_positions_beside};
use crate::whiteboard::diagram_painter::{self, DiagramPainter};
use crate::whiteboard::grips::GRIP_RADIUS;

const NUMBERED_DOT_RADIUS: f32 = 7.5;

/// Draws an interval as a bar, which arrows cross at the x coordinates `crossings`. If its label
/// does not fit inside, returns the candidate positions for the label.
pub(super) fn draw_interval_bar<'a>(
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
            .map(|share| bar_rect.left() + width / 2.0 + share * (bar_rect.width() - width));
        let is_clear = |centre: &f32| crossings.iter().all(|x| (x - centre).abs() > width / 2.0 + 3.0);
        let shift = centres.into_iter().find(is_clear).map_or(0.0, |centre| centre - centres[0]);
        pen.draw_box(bar_rect, item.style);
        pen.draw_cell_label(bar_rect.translate(vec2(shift, 0.0)), item, true);
        pen.interactive_item_rects.push((bar_rect, item));
        return None;
    }

    pen.interactive_item_rects.push((bar_rect, item));
    if !is_covered {
        pen.draw_box(bar_rect, item.style);
        if item.handle.is_none() && try_draw_wrapped_label(pen, bar_rect, item) {
            return None;
        }
    }
    let mut places = label_positions_beside(bar_rect.with_max_x(bar_rect.right() + grip_room)).to_vec();
    places.extend([
        (bar_rect.center_top(), Align2::CENTER_BOTTOM),
        (bar_rect.center_bottom(), Align2::CENTER_TOP),
    ]);
    Some(places)
}

/// Draws a bar's label on as many lines as it needs. Returns whether it fits.
fn try_draw_wrapped_label(pen: &mut DiagramPainter<'_, '_>, bar: Rect, item: &DiagramItem) -> bool {
    let (first, second) = diagram_painter::first_two_label_lines(item);
    let parts = [
        (first, diagram_painter::label_font(), pen.text_colour_in_box(item.style)),
        (second.unwrap_or_default(), diagram_painter::small_font(), pen.painter.palette.soft),
    ];

    let room = bar.width() - 4.0;
    let mut lines = Vec::new();
    for (mut rest, font, colour) in parts {
        while !rest.is_empty() {
            let Some(end) = pen.line_break(font, rest, room) else {
                return false;
            };
            lines.push((&rest[..end], font, colour));
            rest = rest[end..].trim_start();
        }
    }

    let height = lines.len() as f32 * WRAPPED_LINE_HEIGHT;
    if height > bar.height() {
        return false;
    }
    let mut at = bar.center() - vec2(0.0, (height - WRAPPED_LINE_HEIGHT) / 2.0);
    for (line, font, colour) in lines {
        pen.draw_text(at, Align2::CENTER_CENTER, font, line, colour, room);
        at.y += WRAPPED_LINE_HEIGHT;
    }
    true
}

pub(super) fn draw_numbered_dot<'a>(pen: &mut DiagramPainter<'_, 'a>, centre: Pos2, item: &'a DiagramItem) {
    let palette = pen.painter.palette;
    let dot = Rect::from_center_size(centre, Vec2::splat(2.0 * NUMBERED_DOT_RADIUS));
    pen.painter.shapes.push(Shape::vline(centre.x, dot.top() - 9.0..=centre.y, (2.0, palette.holds)));
    pen.painter.shapes.push(Shape::circle_filled(centre, NUMBERED_DOT_RADIUS, palette.holds));

    let font = diagram_painter::heading_font();
    pen.draw_text(centre, Align2::CENTER_CENTER, font, &item.text, palette.canvas, dot.width());
    pen.label_obstacles.push(dot);
    pen.add_dot(centre, dot.width(), item);
}

/// Says what the numbered dots mean, in a line of this width whose top-left corner is `corner`.
pub(super) fn draw_order_legend(pen: &mut DiagramPainter<'_, '_>, corner: Pos2, width: f32) {
    let colour = pen.painter.palette.holds;
    pen.painter.shapes.push(Shape::circle_filled(corner + vec2(5.0, 7.0), 4.5, colour));

    let font = diagram_painter::small_font();
    let room = width - 24.0;
    let full = "1, 2, …: an order that explains every result";
    let text = if pen.painter.text_width(font, full) <= room { full } else { "a valid order" };
    pen.draw_text(corner + vec2(14.0, 0.0), Align2::LEFT_TOP, font, text, colour, room);
}

/// Draws a point in time as a dot, or a bare one as a tick, at `centre`, and returns the candidate positions for its label.
pub(super) fn draw_instant_marker<'a>(
    pen: &mut DiagramPainter<'_, 'a>,
    centre: Pos2,
    item: &'a DiagramItem,
) -> Vec<(Pos2, Align2)> {
    let radius = if item.style == ItemStyle::Violation {
        4.5
    } else if pen.is_figure {
        3.8
    } else {
        3.2
    };
    let colour = pen.line_colour(item.style);
    pen.painter.shapes.push(match item.is_bare {
        true => Shape::vline(centre.x, centre.y - 6.0..=centre.y + 6.0, (1.6, colour)),
        false => Shape::circle_filled(centre, radius, colour),
    });

    let size = if item.handle.is_some() { 2.0 * GRIP_RADIUS } else { 6.0 };
    let dot = Rect::from_center_size(centre, vec2(size, size));
    pen.add_dot(centre, size + 6.0, item);
    if item.style != ItemStyle::Faint {
        pen.label_obstacles.push(dot);
    }
    let mut places = label_positions_beside(dot).to_vec();
    places.push((dot.center_bottom() + vec2(0.0, 1.0), Align2::CENTER_TOP));
    places.push((dot.center_top() - vec2(0.0, 1.0), Align2::CENTER_BOTTOM));
    places
}
