//! Snapshot testing with the software renderer. `Harness::builder().renderer(Renderer::default())` makes `egui_kittest` use
//! it, and [`assert_matches_snapshot`] compares an image with the one in `tests/snapshots`.

use eframe::egui::{Color32, ColorImage, Context, FullOutput, TexturesDelta};

use super::SoftwareRenderer;
use crate::theme::palette_of;

/// Panics unless `image` matches the snapshot stored under `name`. `UPDATE_SNAPSHOTS=1 cargo test -p potholes-drawing` stores the new
/// image.
///
/// No GPU is involved. `egui_kittest`'s tolerance is only needed for other processors, which may round glyph edges
/// differently.
pub fn assert_matches_snapshot(name: &str, image: &ColorImage) {
    egui_kittest::image_snapshot(&to_rgba_image(image), name);
}

pub(super) fn to_rgba_image(image: &ColorImage) -> image::RgbaImage {
    let [width, height] = image.resolution().map(|side| side as u32);
    let bytes = image.pixels().iter().flat_map(Color32::to_array).collect();
    image::RgbaImage::from_raw(width, height, bytes).unwrap()
}

impl egui_kittest::TestRenderer for SoftwareRenderer {
    fn handle_delta(&mut self, delta: &mut TexturesDelta) {
        self.update_textures(delta);
        self.free_textures(delta);
    }

    fn render(&mut self, context: &Context, output: &FullOutput) -> Result<image::RgbaImage, String> {
        let pixels_per_point = context.pixels_per_point();
        let points = context.viewport_rect().size();
        let size = [points.x, points.y].map(|side| (side * pixels_per_point).round() as usize);
        let primitives = context.tessellate(output.shapes.clone(), pixels_per_point);
        let background: Color32 = palette_of(context).background;
        Ok(to_rgba_image(&self.draw_frame(&primitives, size, pixels_per_point, background)))
    }
}
