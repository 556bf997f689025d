//! Draws [`Frame`]s: captioned diagrams side by side, in as many rows as the width requires.

use eframe::egui::{Rect, Shape, Stroke, Vec2, vec2};
use sim::whiteboard::Frame;

use super::{diagram_size_hint, draw_diagram, needed_width};
use crate::whiteboard::DiagramSizeHint;
use crate::whiteboard::diagram_painter::DiagramPainter;

/// The gap between two frames, which has a dividing line in its middle.
const GAP: Vec2 = vec2(10.0, 10.0);
const CAPTION_GAP: f32 = 3.0;

/// The places of the frames, which all have the same size.
struct Arrangement {
    columns: usize,
    rows: usize,
    /// The width that the widest diagram needs.
    needed_width: f32,
    caption_height: f32,
    diagram_height: f32,
}

impl Arrangement {
    fn new(pen: &mut DiagramPainter<'_, '_>, frames: &[Frame], width: f32) -> Self {
        let mut widest: f32 = 0.0;
        for frame in frames {
            widest = widest.max(needed_width(&frame.diagram, diagram_size_hint(pen, &frame.diagram, width)));
        }

        // The rows are about equally full.
        let count = frames.len().max(1);
        let fitting = (((width + GAP.x) / (widest + GAP.x)) as usize).max(1);
        let rows = count.div_ceil(fitting);
        let columns = count.div_ceil(rows);

        let frame_width = share(width, columns, GAP.x);
        let mut caption_height: f32 = 0.0;
        let mut diagram_height: f32 = 0.0;
        for frame in frames {
            caption_height =
                caption_height.max(pen.heading_height(&frame.caption, frame_width) + CAPTION_GAP);
            diagram_height =
                diagram_height.max(diagram_size_hint(pen, &frame.diagram, frame_width).min_size.y);
        }
        Self { columns, rows, needed_width: widest, caption_height, diagram_height }
    }
}

/// The length of each of `count` parts of `total`, with gaps between them.
fn share(total: f32, count: usize, gap: f32) -> f32 {
    (total + gap) / count as f32 - gap
}

pub(super) fn size_hint(pen: &mut DiagramPainter<'_, '_>, frames: &[Frame], width: f32) -> DiagramSizeHint {
    let arrangement = Arrangement::new(pen, frames, width);
    let width_of = |columns: usize| columns as f32 * (arrangement.needed_width + GAP.x) - GAP.x;
    let row_height = arrangement.caption_height + arrangement.diagram_height;
    DiagramSizeHint {
        min_size: vec2(
            width_of(arrangement.columns).min(width),
            arrangement.rows as f32 * (row_height + GAP.y) - GAP.y,
        ),
        preferred_width: width_of(arrangement.columns),
    }
}

pub(super) fn draw<'a>(pen: &mut DiagramPainter<'_, 'a>, rect: Rect, frames: &'a [Frame]) {
    let Arrangement { columns, rows, caption_height, .. } = Arrangement::new(pen, frames, rect.width());
    let size = vec2(share(rect.width(), columns, GAP.x), share(rect.height(), rows, GAP.y));
    let divider = Stroke::new(1.0, pen.painter.palette.hairline);

    for (index, frame) in frames.iter().enumerate() {
        let column = index % columns;
        let offset = vec2(column as f32, (index / columns) as f32) * (size + GAP);
        let place = Rect::from_min_size(rect.min + offset, size);

        let caption = vec2(size.x, pen.heading_height(&frame.caption, size.x));
        pen.draw_row_heading(Rect::from_min_size(place.min, caption), &frame.caption);

        let first_item = pen.interactive_item_rects.len();
        draw_diagram(pen, place.with_min_y(place.top() + caption_height), &frame.diagram);

        if column > 0 {
            let drawn = pen.interactive_item_rects[first_item..].iter().map(|(rect, _)| rect.bottom());
            let bottom = drawn.fold(place.top() + caption_height, f32::max);
            let x = place.left() - GAP.x / 2.0;
            pen.painter.shapes.push(Shape::vline(x, place.top()..=bottom, divider));
        }
    }
}
