//! Renders a test window with its mouse pointer, which the operating system would normally draw.

use drawing::raster::SoftwareRenderer;
use drawing::theme::palette_of;
use eframe::egui::epaint::ClippedShape;
use eframe::egui::{Color32, Context, FullOutput, PointerState, Shape, Stroke, TexturesDelta, vec2};
use image::RgbaImage;

#[derive(Default)]
pub struct PointerRenderer(SoftwareRenderer);

impl egui_kittest::TestRenderer for PointerRenderer {
    fn handle_delta(&mut self, delta: &mut TexturesDelta) {
        self.0.update_textures(delta);
        self.0.free_textures(delta);
    }

    fn render(&mut self, context: &Context, output: &FullOutput) -> Result<RgbaImage, String> {
        let (window, scale) = (context.content_rect(), context.pixels_per_point());
        let mut shapes = output.shapes.clone();
        shapes.push(ClippedShape::new(window, context.input(|input| pointer_shape(&input.pointer))));
        let size = [window.width(), window.height()].map(|side| (side * scale).round() as usize);
        let image = self.0.draw_frame(
            &context.tessellate(shapes, scale),
            size,
            scale,
            palette_of(context).background,
        );
        Ok(RgbaImage::from_raw(size[0] as u32, size[1] as u32, image.as_raw().to_vec()).unwrap())
    }
}

/// An arrow, with a halo around its tip while the button is down.
fn pointer_shape(pointer: &PointerState) -> Shape {
    let Some(tip) = pointer.latest_pos() else { return Shape::Noop };
    let arrow =
        [vec2(0.0, 0.0), vec2(19.0, 19.0), vec2(8.0, 19.0), vec2(0.0, 27.0)].map(|offset| tip + offset);
    let halo = Shape::circle_filled(tip, 22.0, Color32::WHITE.gamma_multiply(0.35));
    Shape::Vec(vec![
        if pointer.primary_down() { halo } else { Shape::Noop },
        // egui fills a polygon as a fan from its first corner, so the notch does no harm.
        Shape::convex_polygon(arrow.to_vec(), Color32::WHITE, Stroke::NONE),
        Shape::closed_line(arrow.to_vec(), Stroke::new(1.5, Color32::BLACK)),
    ])
}
