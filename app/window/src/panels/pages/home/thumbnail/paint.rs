//! Paints a thumbnail's drawing at any size, in either theme.

use drawing::icons;
use drawing::theme::{self, FontWeight, Palette, TextSize};
use eframe::egui::emath::TSTransform;
use eframe::egui::{Align2, Color32, FontId, Painter, Pos2, Rect, Shape, Stroke, StrokeKind};

use super::format::{Drawing, Fill, Form, Item, SIZE, Style};

/// The size of a label, in the drawing's units.
const LABEL_SIZE: f32 = 12.0;
/// A label that would be smaller than this many points is left out, as in the rows of a phone's list.
const MIN_LABEL_POINTS: f32 = 8.5;
const CORNER_RADIUS: f32 = 3.0;
const ARROWHEAD_LENGTH: f32 = 6.0;
/// How much of a shape's colour its fill has, out of 256, in the `[light, dark]` theme.
const TINTS: [u16; 2] = [44, 62];

pub(super) fn paint(painter: &Painter, rect: Rect, drawing: &Drawing, palette: &Palette) {
    let scale = (rect.size() / SIZE).min_elem();
    let corner = rect.center() - SIZE * scale / 2.0;
    let brush = Brush { painter, palette, to_screen: TSTransform::new(corner.to_vec2(), scale) };
    for item in &drawing.items {
        brush.paint_item(item);
    }
}

struct Brush<'a> {
    painter: &'a Painter,
    palette: &'a Palette,
    to_screen: TSTransform,
}

impl Brush<'_> {
    fn paint_item(&self, item: &Item) {
        let Self { painter, palette, to_screen } = *self;
        let Item { form, style, label } = item;
        let scale = to_screen.scaling;
        let colour = (style.colour)(palette);
        let stroke = Stroke::new((style.width * scale).max(0.8), colour);
        let on_screen = |points: &[Pos2]| Vec::from_iter(points.iter().map(|point| to_screen * *point));

        let (fill, ink) = match style.fill {
            Fill::Solid => (colour, palette.panel),
            Fill::Hollow => (Color32::TRANSPARENT, colour),
            Fill::Tinted if style.is_dashed => (palette.panel, colour),
            Fill::Tinted => (self.tint(colour), palette.text),
        };

        match form {
            Form::Line(points) => self.paint_line(on_screen(points), stroke, style),
            Form::Area(points) => {
                painter.add(Shape::convex_polygon(on_screen(points), fill, Stroke::NONE));
            }
            Form::Box(rect) => {
                let rect = to_screen * *rect;
                if style.is_dashed {
                    let edge = rect.shrink(stroke.width / 2.0);
                    let corners = vec![edge.min, edge.right_top(), edge.max, edge.left_bottom(), edge.min];
                    painter.rect_filled(rect, 0.0, fill);
                    self.paint_line(corners, stroke, style);
                } else {
                    painter.rect(rect, CORNER_RADIUS * scale, fill, stroke, StrokeKind::Inside);
                }
                self.paint_label(label, rect.center(), ink, style);
            }
            Form::Disc(centre, radius) => {
                painter.circle(to_screen * *centre, radius * scale, fill, stroke);
                self.paint_label(label, to_screen * *centre, ink, style);
            }
            Form::Text(at) => self.paint_label(label, to_screen * *at, colour, style),
            Form::Icon(centre, size, icon) => {
                icons::paint_icon(painter, *icon, to_screen * *centre, size * scale, colour);
            }
            Form::Symbol(centre, size, symbol) => {
                icons::paint_actor_symbol(painter, *symbol, to_screen * *centre, size * scale, colour);
            }
        }
    }

    fn tint(&self, colour: Color32) -> Color32 {
        theme::blend_colours(self.palette.panel, colour, TINTS[usize::from(self.palette.dark)])
    }

    fn paint_line(&self, mut points: Vec<Pos2>, stroke: Stroke, style: &Style) {
        let scale = self.to_screen.scaling;
        if let (true, &[.., before, tip]) = (style.has_arrowhead, &points[..]) {
            let length = ARROWHEAD_LENGTH * scale + stroke.width / 2.0;
            let along = (tip - before).normalized() * length;
            let base = tip - along;
            let head = vec![tip, base + 0.45 * along.rot90(), base - 0.45 * along.rot90()];
            self.painter.add(Shape::convex_polygon(head, stroke.color, Stroke::NONE));

            // A line that ran to the tip would blunt it.
            while points.pop_if(|point| point.distance(tip) < length).is_some() {}
            points.push(base);
        }

        if style.is_dashed {
            self.painter.extend(Shape::dashed_line(&points, stroke, 4.0 * scale, 3.0 * scale));
        } else {
            self.painter.add(Shape::line(points, stroke));
        }
    }

    fn paint_label(&self, label: &str, at: Pos2, colour: Color32, style: &Style) {
        // Each distinct size adds its glyphs to the font's texture, so sizes come in steps of half a point.
        let size = (2.0 * LABEL_SIZE * self.to_screen.scaling).floor() / 2.0;
        if label.is_empty() || size < MIN_LABEL_POINTS {
            return;
        }

        let font = match style.is_monospaced {
            true => theme::mono_medium_font(TextSize::Small),
            false => theme::text_font(TextSize::Small, FontWeight::Medium),
        };
        let anchor = if style.is_left_aligned { Align2::LEFT_CENTER } else { Align2::CENTER_CENTER };
        self.painter.text(at, anchor, label, FontId { size, ..font }, colour);
    }
}
