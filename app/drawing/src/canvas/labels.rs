//! A cache of laid-out text.
//!
//! Laying out text costs a hundred times as much as painting it, so [`LabelCache`] caches a galley for each text and style.
//! Galleys refer to the font atlas, so the cache is cleared when the atlas is rebuilt or the pixels per point change. Entries
//! that have not been used for a while are evicted.

use std::collections::HashMap;
use std::sync::Arc;

use actions::within::Within;
use eframe::egui::{Align2, Color32, Context, FontId, Galley, Painter, Pos2, Rect, Shape, epaint::TextShape};

use crate::theme::{self, FontWeight, TextSize};

/// A font face and size.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct LabelStyle {
    face: FontFace,
    /// The font size in half points. Rounding limits the number of sizes that zooming produces, which keeps the font atlas small.
    font_size_in_half_points: u16,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum FontFace {
    Regular,
    Medium,
    Semibold,
    Monospace,
}

impl LabelStyle {
    /// The style for ordinary text in one of the theme's sizes.
    pub fn proportional(size: TextSize, weight: FontWeight) -> Self {
        Self::proportional_sized(size.points(), weight)
    }

    /// The style for ordinary text at an arbitrary size, but no smaller than the theme's smallest.
    pub fn proportional_sized(points: f32, weight: FontWeight) -> Self {
        let face = match weight {
            FontWeight::Regular => FontFace::Regular,
            FontWeight::Medium => FontFace::Medium,
            FontWeight::Semibold => FontFace::Semibold,
        };
        Self { face, font_size_in_half_points: font_size_in_half_points(points) }
    }

    /// Returns the monospace style, used for numbers and other values that change, in one of the theme's sizes.
    pub fn monospace(size: TextSize) -> Self {
        Self::monospace_sized(size.points())
    }

    /// Returns the monospace style, used for numbers and other values that change, at a font size of `points`. The size is raised
    /// to the theme's smallest if necessary.
    pub fn monospace_sized(points: f32) -> Self {
        Self { face: FontFace::Monospace, font_size_in_half_points: font_size_in_half_points(points) }
    }

    /// The same face at `factor` times the size.
    pub fn scaled(self, factor: f32) -> Self {
        Self {
            font_size_in_half_points: (f32::from(self.font_size_in_half_points) * factor + 0.01) as u16,
            ..self
        }
    }

    fn font_id(self) -> FontId {
        let points = f32::from(self.font_size_in_half_points) / 2.0;
        match self.face {
            FontFace::Regular => theme::text_font_sized(points, FontWeight::Regular),
            FontFace::Medium => theme::text_font_sized(points, FontWeight::Medium),
            FontFace::Semibold => theme::text_font_sized(points, FontWeight::Semibold),
            FontFace::Monospace => theme::mono_font_sized(points),
        }
    }
}

fn font_size_in_half_points(points: f32) -> u16 {
    (points.within(TextSize::Small.points(), 96.0) * 2.0).round() as u16
}

/// A cached galley (laid-out text) may be evicted after this many frames without use.
const UNUSED_FRAMES_BEFORE_GALLEY_EVICTION: u32 = 240;
/// Unused galleys (laid-out texts) are evicted only while the cache holds more than this many.
const GALLEY_EVICTION_THRESHOLD: usize = 2_000;

struct CachedGalley {
    galley: Arc<Galley>,
    last_used_frame: u32,
}

/// A cache of laid-out text (egui galleys), keyed by style and text.
#[derive(Default)]
pub struct LabelCache {
    galleys_by_style_and_text: HashMap<LabelStyle, HashMap<Box<str>, CachedGalley>>,
    galley_count: usize,
    frame_number: u32,
    pixels_per_point: f32,
    font_atlas_fill_ratio: f32,
    cache_miss_count: u64,
}

impl LabelCache {
    /// Prepares the cache for a new frame. Call it before requesting any label. It clears the cache if the display scale changed
    /// or egui reset its font atlas, and evicts long-unused entries if the cache is large.
    pub fn begin_frame(&mut self, context: &Context) {
        let pixels_per_point = context.pixels_per_point();
        let fill = context.fonts(|fonts| fonts.font_atlas_fill_ratio());
        if pixels_per_point != self.pixels_per_point || fill < self.font_atlas_fill_ratio {
            self.galleys_by_style_and_text.clear();
            self.galley_count = 0;
        }
        (self.pixels_per_point, self.font_atlas_fill_ratio) = (pixels_per_point, fill);
        self.frame_number = self.frame_number.wrapping_add(1);
        if self.galley_count > GALLEY_EVICTION_THRESHOLD {
            let frame = self.frame_number;
            for texts in self.galleys_by_style_and_text.values_mut() {
                texts.retain(|_, cached| {
                    frame.wrapping_sub(cached.last_used_frame) < UNUSED_FRAMES_BEFORE_GALLEY_EVICTION
                });
            }
            self.galley_count = self.galleys_by_style_and_text.values().map(HashMap::len).sum();
        }
    }

    /// Returns the galley for `text`, laying it out if needed. It has a placeholder colour that is replaced when painting.
    pub fn cached_galley(&mut self, painter: &Painter, style: LabelStyle, text: &str) -> Arc<Galley> {
        let texts = self.galleys_by_style_and_text.entry(style).or_default();
        if let Some(cached) = texts.get_mut(text) {
            cached.last_used_frame = self.frame_number;
            return Arc::clone(&cached.galley);
        }
        let galley = painter.layout_no_wrap(text.to_owned(), style.font_id(), Color32::PLACEHOLDER);
        texts.insert(
            text.into(),
            CachedGalley { galley: Arc::clone(&galley), last_used_frame: self.frame_number },
        );
        self.galley_count += 1;
        self.cache_miss_count += 1;
        galley
    }

    /// Returns the shape and bounding rectangle of `text`, positioned with its `anchor` at `at`.
    pub fn anchored_text_shape(
        &mut self,
        painter: &Painter,
        (at, anchor): (Pos2, Align2),
        style: LabelStyle,
        text: &str,
        colour: Color32,
    ) -> (Shape, Rect) {
        let galley = self.cached_galley(painter, style, text);
        let rect = anchor.anchor_size(at, galley.size());
        (self.galley_shape(rect.min, galley, colour), rect)
    }

    /// Returns a shape that paints the laid-out text `galley` at `top_left`. The position is rounded to whole pixels.
    pub fn galley_shape(&self, top_left: Pos2, galley: Arc<Galley>, colour: Color32) -> Shape {
        let pixel = |points: f32| (points * self.pixels_per_point).round() / self.pixels_per_point.max(0.1);
        Shape::Text(TextShape::new(Pos2::new(pixel(top_left.x), pixel(top_left.y)), galley, colour))
    }

    /// Returns how many times text has been laid out because it was not in the cache. Tests use this.
    pub fn cache_miss_count(&self) -> u64 {
        self.cache_miss_count
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use eframe::egui::RawInput;

    #[test]
    fn a_text_is_laid_out_once() {
        let context = Context::default();
        theme::install_theme(&context);
        let mut labels = LabelCache::default();
        let style = LabelStyle::proportional(TextSize::Subtitle, FontWeight::Semibold);
        for _ in 0..5 {
            context
                .run_ui(RawInput::default(), |ui| {
                    labels.begin_frame(ui.ctx());
                    let a = labels.cached_galley(ui.painter(), style, "n1");
                    let b = labels.cached_galley(ui.painter(), style, "n1");
                    assert!(Arc::ptr_eq(&a, &b));
                    labels.cached_galley(ui.painter(), LabelStyle::monospace(TextSize::Small), "n1");
                })
                .drop_without_applying_deltas();
        }
        assert_eq!(labels.cache_miss_count(), 2);
    }

    #[test]
    fn a_resolution_change_clears_the_cache() {
        let context = Context::default();
        theme::install_theme(&context);
        let mut labels = LabelCache::default();
        let style = LabelStyle::proportional(TextSize::Subtitle, FontWeight::Semibold);
        for zoom in [1.0, 2.0, 2.0] {
            context.set_pixels_per_point(zoom);
            for _ in 0..2 {
                context
                    .run_ui(RawInput::default(), |ui| {
                        labels.begin_frame(ui.ctx());
                        labels.cached_galley(ui.painter(), style, "n1");
                    })
                    .drop_without_applying_deltas();
            }
        }
        assert_eq!(labels.cache_miss_count(), 2);
    }

    #[test]
    fn sizes_are_rounded_and_clamped() {
        assert_eq!(LabelStyle::monospace_sized(14.1), LabelStyle::monospace_sized(14.0));
        assert_eq!(LabelStyle::monospace_sized(2.0), LabelStyle::monospace(TextSize::Small));
    }
}
