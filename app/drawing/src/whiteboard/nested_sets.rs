//! Draws [`NestedSet`]s: frames within frames, each with its heading and its members above the next.

use eframe::egui::{Rect, Shape, StrokeKind, Vec2, pos2, vec2};
use sim::whiteboard::NestedSet;

use super::DiagramSizeHint;
use super::diagram_painter::{DiagramPainter, heading_font, label_font};

/// The distance between a frame and the next one at the sides, and at the bottom.
const INSET: Vec2 = vec2(10.0, 7.0);
const GAP: f32 = 6.0;
pub(super) const CORNER_RADIUS: f32 = 10.0;
/// The height of a member whose label has one line, and of one whose label has two.
const MEMBER_HEIGHTS: [f32; 2] = [24.0, 36.0];
const MEMBER_PADDING: f32 = 8.0;
const MIN_WIDTH: f32 = 260.0;
const PREFERRED_WIDTH: f32 = 380.0;
const MAX_WIDTH: f32 = 620.0;

/// The top part of a set's frame. Its rectangles are relative to its top-left corner.
struct Band {
    heading: Rect,
    members: Vec<Rect>,
    height: f32,
}

/// Places the members after the heading, and on further lines if they do not fit in `width`.
fn lay_out_band(pen: &mut DiagramPainter<'_, '_>, set: &NestedSet, width: f32) -> Band {
    let heading_width = (pen.item_width(heading_font(), &set.heading) + 3.0 * GAP).min(width);
    let heading_height = pen.heading_height(&set.heading, heading_width).max(MEMBER_HEIGHTS[0]);
    let heading = Rect::from_min_size(pos2(0.0, GAP), vec2(heading_width, heading_height));

    let mut members = Vec::new();
    let mut at = heading.right_top() + vec2(2.0 * GAP, 0.0);
    let mut bottom = heading.bottom();
    for member in &set.members {
        let member_width = (pen.item_width(label_font(), member) + 2.0 * MEMBER_PADDING).min(width);
        if at.x + member_width > width {
            at = pos2(0.0, bottom + GAP);
        }

        let height = MEMBER_HEIGHTS[usize::from(member.text.contains('\n'))];
        members.push(Rect::from_min_size(at, vec2(member_width, height)));
        at.x += member_width + GAP;
        bottom = bottom.max(at.y + height);
    }
    Band { heading, members, height: bottom + GAP }
}

fn lay_out(pen: &mut DiagramPainter<'_, '_>, sets: &[NestedSet], width: f32) -> Vec<Band> {
    let depths = (1..=u8::MAX).map(f32::from);
    sets.iter()
        .zip(depths)
        .map(|(set, depth)| lay_out_band(pen, set, width - 2.0 * depth * INSET.x))
        .collect()
}

fn height_of(bands: &[Band]) -> f32 {
    bands.iter().map(|band| band.height + INSET.y).sum()
}

pub(super) fn size_hint(pen: &mut DiagramPainter<'_, '_>, sets: &[NestedSet], width: f32) -> DiagramSizeHint {
    let bands = lay_out(pen, sets, width.min(MAX_WIDTH));
    DiagramSizeHint { min_size: vec2(MIN_WIDTH, height_of(&bands)), preferred_width: PREFERRED_WIDTH }
}

pub(super) fn draw<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, sets: &'a [NestedSet]) {
    let width = rect.width().min(MAX_WIDTH);
    let bands = lay_out(pen, sets, width);
    let mut frame = Rect::from_min_size(rect.min, vec2(width, height_of(&bands)));

    // A figure is centred on what it has drawn.
    pen.label_obstacles.extend([frame.min, frame.max].map(|corner| Rect::from_min_size(corner, Vec2::ZERO)));

    for (set, band) in sets.iter().zip(bands) {
        let colour = pen.line_colour(set.heading.style);
        pen.painter.shapes.extend([
            Shape::rect_filled(frame, CORNER_RADIUS, colour.gamma_multiply(0.07)),
            Shape::rect_stroke(frame, CORNER_RADIUS, (1.3, colour), StrokeKind::Inside),
        ]);

        let origin = frame.min.to_vec2() + vec2(INSET.x, 0.0);
        pen.draw_row_heading(band.heading.translate(origin), &set.heading);
        pen.set_frames.push((band.heading.translate(origin), frame));
        for (member, place) in set.members.iter().zip(&band.members) {
            pen.draw_labelled_box(place.translate(origin), member);
        }
        frame = Rect::from_min_max(frame.min + vec2(INSET.x, band.height), frame.max - INSET);
    }
}
