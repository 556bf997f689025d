//! Draws [`Brackets`]: a row of cells inside two frames, with the cells that are in both frames lit.

use actions::within::Within;
use eframe::egui::{Align2, Rangef, Rect, Shape, StrokeKind, Vec2, pos2, vec2};
use sim::whiteboard::{Bracket, Brackets};

use super::DiagramSizeHint;
use super::diagram_painter::{DiagramPainter, LABEL_LINE_HEIGHT, heading_font, small_font};
use super::grips::Track;

/// The least and the greatest width of a cell with the gap beside it.
const PITCHES: [f32; 2] = [54.0, 124.0];
const CELL_HEIGHTS: [f32; 2] = [40.0, 76.0];
const CELL_GAP: f32 = 18.0;
/// How far a frame is from its cells.
const FRAME_PADDING: f32 = 6.0;
const FRAME_RADIUS: f32 = 8.0;
/// The height of the band inside a frame that holds its tags and its grip.
const TAG_HEIGHT: f32 = 30.0;
/// The height of everything above the cells, and of everything below them.
const SIDE_HEIGHT: f32 = TAG_HEIGHT + LABEL_LINE_HEIGHT + 6.0;
/// The room that a grip needs beyond the outermost cell's gap.
const SIDE_MARGIN: f32 = 10.0;

pub(super) fn size_hint(brackets: &Brackets) -> DiagramSizeHint {
    let width = |pitch: f32| (brackets.cells.len() as f32 * pitch + 2.0 * SIDE_MARGIN).max(240.0);
    DiagramSizeHint {
        min_size: vec2(width(PITCHES[0]), CELL_HEIGHTS[0] + 2.0 * SIDE_HEIGHT),
        preferred_width: width(PITCHES[0] + 12.0),
    }
}

/// Where the cells are.
#[derive(Clone, Copy)]
struct Row {
    area: Rect,
    pitch: f32,
}

impl Row {
    fn cell(self, index: usize) -> Rect {
        let left = self.area.left() + index as f32 * self.pitch + CELL_GAP / 2.0;
        Rect::from_x_y_ranges(left..=left + self.pitch - CELL_GAP, self.area.y_range())
    }
}

#[derive(Clone, Copy)]
enum Side {
    Upper,
    Lower,
}

pub(super) fn draw<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, brackets: &'a Brackets) {
    let count = brackets.cells.len();
    let pitch = ((rect.width() - 2.0 * SIDE_MARGIN) / count.max(1) as f32).within(PITCHES[0], PITCHES[1]);
    let height = (rect.height() - 2.0 * SIDE_HEIGHT).within(CELL_HEIGHTS[0], CELL_HEIGHTS[1]);
    let centre = pos2(rect.center().x, rect.top() + SIDE_HEIGHT + height / 2.0);
    let row = Row { area: Rect::from_center_size(centre, vec2(count as f32 * pitch, height)), pitch };

    // A figure is centred on what it has drawn, which must not depend on the brackets' lengths.
    let bounds = row.area.expand2(vec2(SIDE_MARGIN, SIDE_HEIGHT));
    pen.label_obstacles
        .extend([bounds.min, bounds.max].map(|corner| Rect::from_min_size(corner, Vec2::ZERO)));

    draw_bracket(pen, row, count, &brackets.upper, Side::Upper, rect.x_range());
    draw_bracket(pen, row, count, &brackets.lower, Side::Lower, rect.x_range());

    let palette = pen.painter.palette;
    let shared = count.saturating_sub(brackets.lower.length)..brackets.upper.length;
    for (index, item) in brackets.cells.iter().enumerate() {
        let cell = row.cell(index);
        pen.draw_labelled_box(cell, item);
        if shared.contains(&index) {
            pen.painter.shapes.extend([
                Shape::rect_filled(cell, 2, palette.holds.gamma_multiply(0.22)),
                Shape::rect_stroke(cell, 2, (2.5, palette.holds), StrokeKind::Middle),
            ]);
        }
    }
}

/// Draws a bracket as a frame round some of the `count` cells, with its label outside, within `across`.
fn draw_bracket<'a>(
    pen: &mut DiagramPainter<'_, 'a>,
    row: Row,
    count: usize,
    bracket: &'a Bracket,
    side: Side,
    across: Rangef,
) {
    let Some(last) = bracket.length.min(count).checked_sub(1) else { return };
    let (frame, tags_y, grip_x, direction) = match side {
        Side::Upper => {
            let frame = row.cell(0).union(row.cell(last)).expand(FRAME_PADDING);
            let frame = frame.with_min_y(row.area.top() - TAG_HEIGHT);
            (frame, row.area.top() - TAG_HEIGHT / 2.0 - 2.0, frame.right(), 1.0)
        }
        Side::Lower => {
            let frame = row.cell(count - 1 - last).union(row.cell(count - 1)).expand(FRAME_PADDING);
            let frame = frame.with_max_y(row.area.bottom() + TAG_HEIGHT);
            (frame, row.area.bottom() + TAG_HEIGHT / 2.0 + 2.0, frame.left(), -1.0)
        }
    };

    let colour = pen.line_colour(bracket.item.style);
    pen.painter.shapes.extend([
        Shape::rect_filled(frame, FRAME_RADIUS, colour.gamma_multiply(0.09)),
        Shape::rect_stroke(frame, FRAME_RADIUS, (1.8, colour), StrokeKind::Middle),
    ]);

    let (at, anchor, room) = match side {
        Side::Upper => (frame.left_top() - vec2(0.0, 4.0), Align2::LEFT_BOTTOM, across.max - frame.left()),
        Side::Lower => (frame.right_bottom() + vec2(0.0, 4.0), Align2::RIGHT_TOP, frame.right() - across.min),
    };
    pen.draw_text(at, anchor, heading_font(), &bracket.item.text, colour, room);
    let label = vec2(pen.item_width(heading_font(), &bracket.item).min(room), LABEL_LINE_HEIGHT);
    pen.interactive_item_rects.push((anchor.anchor_size(at, label), &bracket.item));

    for (index, tag) in &bracket.tags {
        let at = pos2(row.cell(*index).center().x, tags_y);
        pen.draw_text(at, Align2::CENTER_CENTER, small_font(), &tag.text, colour, row.pitch - 8.0);
    }
    let track = Track::Line { points_per_unit: f64::from(direction * row.pitch) };
    pen.add_grip(&bracket.item, pos2(grip_x, tags_y), track);
}
