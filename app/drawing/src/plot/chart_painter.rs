//! Painting helpers for diagrams and charts: text that is truncated to fit, fills and outlines.

use actions::text_format::truncate_with_ellipsis;
use eframe::egui::{
    Align2, Color32, CornerRadius, Painter, Pos2, Rect, Shape, Stroke, StrokeKind, epaint::RectShape, pos2,
};

use crate::canvas::labels::{LabelCache, LabelStyle};
use crate::canvas::primitives;
use crate::theme::{Palette, spacing};

/// A painter with a palette and a text cache. It buffers shapes until [`ChartPainter::flush_shapes`].
pub struct ChartPainter<'a> {
    pub painter: Painter,
    pub palette: &'static Palette,
    /// The cache of laid-out text.
    pub labels: &'a mut LabelCache,
    /// The buffered shapes.
    pub shapes: Vec<Shape>,
}

impl<'a> ChartPainter<'a> {
    /// Creates a painter with an empty buffer.
    pub fn new(painter: Painter, palette: &'static Palette, labels: &'a mut LabelCache) -> Self {
        Self { painter, palette, labels, shapes: Vec::with_capacity(128) }
    }

    /// Paints the buffered shapes and clears the buffer.
    pub fn flush_shapes(&mut self) {
        self.painter.extend(std::mem::take(&mut self.shapes));
    }

    /// Paints the buffered shapes, then clips everything painted afterwards to `area`.
    pub fn clip_to(&mut self, area: Rect) {
        self.flush_shapes();
        self.painter = self.painter.with_clip_rect(area.intersect(self.painter.clip_rect()));
    }

    /// Draws text with its `anchor` at `at`, and returns its rectangle.
    pub fn draw_text(
        &mut self,
        at: Pos2,
        anchor: Align2,
        style: LabelStyle,
        text: &str,
        colour: Color32,
    ) -> Rect {
        let (shape, rect) = self.labels.anchored_text_shape(&self.painter, (at, anchor), style, text, colour);
        self.shapes.push(shape);
        rect
    }

    /// Like [`ChartPainter::draw_text`], but truncates the text with an ellipsis if it is wider than `max_width`.
    pub fn draw_truncated_text(
        &mut self,
        at: Pos2,
        anchor: Align2,
        style: LabelStyle,
        text: &str,
        colour: Color32,
        max_width: f32,
    ) -> Rect {
        let whole = self.labels.cached_galley(&self.painter, style, text).size().x;
        if whole <= max_width {
            return self.draw_text(at, anchor, style, text, colour);
        }
        let count = text.chars().count().max(1);
        let letters = (max_width / (whole / count as f32)).floor() as usize;
        self.draw_text(at, anchor, style, &truncate_with_ellipsis(text, letters), colour)
    }

    /// Measures the width of text, in points.
    pub fn text_width(&mut self, style: LabelStyle, text: &str) -> f32 {
        self.labels.cached_galley(&self.painter, style, text).size().x
    }

    /// Rounds a rectangle to whole pixels.
    pub fn round_to_pixels(&self, rect: Rect) -> Rect {
        primitives::round_to_pixels(rect, self.painter.pixels_per_point())
    }

    /// Draws a filled rectangle with this corner radius.
    pub fn fill_rect(&mut self, rect: Rect, corner_radius: u8, colour: Color32) {
        self.shapes.push(Shape::rect_filled(rect, CornerRadius::same(corner_radius), colour));
    }

    /// Draws an outline along the inside of `rect`.
    pub fn stroke_rect(&mut self, rect: Rect, corner_radius: u8, stroke: Stroke) {
        let round = CornerRadius::same(corner_radius);
        self.shapes
            .push(RectShape::new(rect, round, Color32::TRANSPARENT, stroke, StrokeKind::Inside).into());
    }

    /// Draws a dashed outline along the inside of `rect`.
    pub fn stroke_dashed_rect(&mut self, rect: Rect, stroke: Stroke) {
        let inner = rect.shrink(stroke.width / 2.0);
        let corners = [
            inner.left_top(),
            inner.right_top(),
            inner.right_bottom(),
            inner.left_bottom(),
            inner.left_top(),
        ];
        Shape::dashed_line_many(&corners, stroke, 3.0, 3.0, &mut self.shapes);
    }

    /// Fills `rect` with diagonal lines that rise to the right, six points apart.
    pub fn hatch_rect(&mut self, rect: Rect, colour: Color32) {
        if rect.width() < 2.0 || rect.height() < 2.0 || rect.width() > 4_000.0 {
            return;
        }
        let stroke = Stroke::new(spacing::HAIRLINE_WIDTH, colour);
        let first = ((rect.left() - rect.height()) / 6.0).floor() * 6.0;
        let mut x = first;
        while x < rect.right() {
            // The line runs from the bottom edge at x to the top edge at x + height, clipped to the rectangle.
            let (from, to) = (x.max(rect.left()), (x + rect.height()).min(rect.right()));
            if to > from {
                let y = |at: f32| rect.bottom() - (at - x);
                self.shapes.push(Shape::line_segment([pos2(from, y(from)), pos2(to, y(to))], stroke));
            }
            x += 6.0;
        }
    }

    /// Draws a dashed line segment.
    pub fn draw_dashed_line(&mut self, line: [Pos2; 2], stroke: Stroke) {
        Shape::dashed_line_many(&line, stroke, 5.0, 4.0, &mut self.shapes);
    }
}
