//! A software renderer that draws egui's output into an image on the CPU, without a window.
//!
//! Positions are rounded to 1/256 of a pixel and coverage is computed in integers with the top-left rule, so triangles that
//! share an edge paint each pixel exactly once. Colours are computed as on a GPU: the bilinear texel times the vertex colour,
//! premultiplied, and blended without conversion to linear light. The result is the same on every machine, because it uses
//! only floating-point additions, multiplications and divisions in a fixed order. (Glyphs are rasterised by egui itself.)
//!
//! Paint callbacks are ignored, since this program has none. Textures are clamped at their edges.
//!
//! [`take_screenshot`] runs a UI for a few frames and returns the last one. [`SoftwareRenderer`] is for callers that manage their own
//! context, and [`encode_png`] encodes an image.

#![allow(clippy::disallowed_methods, reason = "pixels are made here, of any colour")]

#[cfg(test)]
pub(crate) mod kittest;
mod screenshot;
mod svg;
#[cfg(test)]
mod tests;
mod triangle;

pub use screenshot::{ImageFormat, begin_export, image_file, is_export, lay_out, take_svg};
pub use screenshot::{ScreenshotOptions, take_screenshot};
pub use svg::TextAlternative;

use std::collections::BTreeMap;

use eframe::egui::{
    Color32, ColorImage, ImageData, Rect, TextureFilter, TextureId, TexturesDelta,
    epaint::{ClippedPrimitive, ImageDelta, Mesh, Primitive},
};

use triangle::{RenderTarget, ScissorRect, Texture, Vertex};

use actions::within::Within;

/// A software renderer for egui. It keeps the textures between frames.
#[derive(Default)]
pub struct SoftwareRenderer {
    textures: BTreeMap<TextureKey, Texture>,
}

/// A [`TextureId`] that implements `Ord`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum TextureKey {
    Managed(u64),
    User(u64),
}

impl From<TextureId> for TextureKey {
    fn from(id: TextureId) -> Self {
        match id {
            TextureId::Managed(number) => Self::Managed(number),
            TextureId::User(number) => Self::User(number),
        }
    }
}

impl SoftwareRenderer {
    /// Drains the new and changed textures from `textures`. Call it for every frame, even one that is not painted.
    pub fn update_textures(&mut self, textures: &mut TexturesDelta) {
        for (id, changes) in textures.set.drain() {
            for change in &changes {
                self.apply_texture_delta(id.into(), change);
            }
        }
    }

    /// Frees the textures that are no longer needed after this frame.
    pub fn free_textures(&mut self, textures: &mut TexturesDelta) {
        for id in textures.free.drain() {
            self.textures.remove(&id.into());
        }
    }

    fn apply_texture_delta(&mut self, key: TextureKey, change: &ImageDelta) {
        let ImageData::Color(image) = &change.image;
        let nearest = change.options.magnification == TextureFilter::Nearest;
        match (change.pos, self.textures.get_mut(&key)) {
            (None, _) => {
                self.textures.insert(key, Texture::new(image.resolution(), image.pixels(), nearest));
            }
            (Some(at), Some(texture)) => texture.replace_region(at, image.resolution(), image.pixels()),
            // Ignore a patch for a texture that was never created, since nothing uses it.
            (Some(_), None) => {}
        }
    }

    /// Updates the textures, paints one frame, and frees the textures that are no longer needed.
    ///
    /// `size` is the image's width and height in pixels.
    pub fn update_textures_and_draw(
        &mut self,
        textures: &mut TexturesDelta,
        primitives: &[ClippedPrimitive],
        size: [usize; 2],
        pixels_per_point: f32,
        background: Color32,
    ) -> ColorImage {
        self.update_textures(textures);
        let image = self.draw_frame(primitives, size, pixels_per_point, background);
        self.free_textures(textures);
        image
    }

    /// Paints one frame with the current textures. `size` is in pixels.
    pub fn draw_frame(
        &self,
        primitives: &[ClippedPrimitive],
        size: [usize; 2],
        pixels_per_point: f32,
        background: Color32,
    ) -> ColorImage {
        let mut image = ColorImage::filled(size, background);
        let mut target = RenderTarget { size, pixels: image.pixels_mut() };
        for ClippedPrimitive { clip_rect, primitive } in primitives {
            let Primitive::Mesh(mesh) = primitive else { continue };
            let Some(texture) = self.textures.get(&mesh.texture_id.into()) else { continue };
            let Some(clip) = clip_in_pixels(*clip_rect, pixels_per_point, size) else { continue };
            draw_mesh(&mut target, mesh, texture, clip, pixels_per_point);
        }
        image
    }
}

/// Converts a clip rectangle to whole pixels within the image, as a GPU's scissor test does. `None` if it is empty.
fn clip_in_pixels(clip: Rect, pixels_per_point: f32, size: [usize; 2]) -> Option<ScissorRect> {
    let edge =
        |points: f32, limit: usize| (points * pixels_per_point).round().within(0.0, limit as f32) as usize;
    let clip = ScissorRect {
        left: edge(clip.min.x, size[0]),
        top: edge(clip.min.y, size[1]),
        right: edge(clip.max.x, size[0]),
        bottom: edge(clip.max.y, size[1]),
    };
    (clip.left < clip.right && clip.top < clip.bottom).then_some(clip)
}

fn draw_mesh(
    target: &mut RenderTarget<'_>,
    mesh: &Mesh,
    texture: &Texture,
    clip: ScissorRect,
    pixels_per_point: f32,
) {
    let vertices: Vec<Vertex> =
        mesh.vertices.iter().map(|vertex| Vertex::new(vertex, pixels_per_point, texture)).collect();
    for corners in mesh.indices.as_chunks::<3>().0 {
        let corner = |at: usize| vertices.get(corners[at] as usize);
        if let (Some(a), Some(b), Some(c)) = (corner(0), corner(1), corner(2)) {
            triangle::draw_triangle(target, texture, clip, [a, b, c]);
        }
    }
}

/// Encodes an image as PNG. The same image always gives the same bytes.
///
/// Translucent pixels are written as they look on black. An image that cannot be encoded gives an empty vector.
pub fn encode_png(image: &ColorImage) -> Vec<u8> {
    let [width, height] = image.resolution();
    let mut rgb = Vec::with_capacity(image.pixels().len() * 3);
    for pixel in image.pixels() {
        rgb.extend_from_slice(&[pixel.r(), pixel.g(), pixel.b()]);
    }
    let mut file = Vec::new();
    // Use the same writer type as egui's clipboard code, so that the encoder is compiled only once.
    let mut end = std::io::Cursor::new(&mut file);
    let mut encoder = png::Encoder::new(&mut end, width as u32, height as u32);
    encoder.set_color(png::ColorType::Rgb);
    encoder.set_depth(png::BitDepth::Eight);
    encoder.set_compression(png::Compression::Balanced);
    // Flat backgrounds and repeated glyphs compress best without filtering.
    encoder.set_filter(png::Filter::NoFilter);
    // Writing to memory fails only for an empty image, or one with a side longer than 2^31.
    let written = encoder.write_header().and_then(|mut writer| {
        writer.write_image_data(&rgb)?;
        writer.finish()
    });
    match written {
        Ok(()) => file,
        Err(_) => Vec::new(),
    }
}
