//! Pan and zoom for the canvas. The canvas applies the transform itself so that text stays sharp at every zoom level.

use actions::within::Within;
use eframe::egui::{Pos2, Rect, Vec2, emath::TSTransform};

/// The transform from scene to screen coordinates. The scene has its origin at (0, 0) and the same size as the canvas.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Camera {
    zoom: f32,
    /// The offset of the scene's origin from the canvas's top left corner.
    pan_offset: Vec2,
}

impl Default for Camera {
    fn default() -> Self {
        Self { zoom: 1.0, pan_offset: Vec2::ZERO }
    }
}

/// The minimum and maximum zoom factor.
const ZOOM_RANGE: [f32; 2] = [0.5, 8.0];
/// Panning is limited so that at least this much of the scene stays on the canvas along each axis, in screen points.
const MIN_VISIBLE_EXTENT_WHEN_PANNED: f32 = 80.0;

impl Camera {
    /// Resets pan and zoom so that the whole scene is visible.
    pub fn reset_view(&mut self) {
        *self = Self::default();
    }

    /// Returns the scene-to-screen transform for a canvas at this rectangle.
    pub fn scene_to_screen(&self, canvas: Rect) -> TSTransform {
        TSTransform::new(canvas.min.to_vec2() + self.pan_offset, self.zoom)
    }

    /// Moves the scene by `delta`, in screen points.
    pub fn pan_by(&mut self, delta: Vec2, canvas: Rect) {
        self.pan_offset += delta;
        self.clamp_pan(canvas);
    }

    /// Zooms by `factor`, keeping the scene point under the screen position `anchor` fixed.
    pub fn zoom_at(&mut self, factor: f32, anchor: Pos2, canvas: Rect) {
        if !factor.is_finite() || factor <= 0.0 {
            return;
        }
        let before = self.zoom;
        self.zoom = (self.zoom * factor).within(ZOOM_RANGE[0], ZOOM_RANGE[1]);
        let anchor = anchor - canvas.min;
        self.pan_offset = anchor - (anchor - self.pan_offset) * (self.zoom / before);
        self.clamp_pan(canvas);
    }

    /// Keeps the same part of the scene in view when the canvas changes from the size `old` to `new`.
    pub(super) fn resize(&mut self, old: Vec2, new: Vec2) {
        if old.min(new).min_elem() > 0.0 {
            self.pan_offset = self.pan_offset * (new / old);
        }
    }

    fn clamp_pan(&mut self, canvas: Rect) {
        let scene = canvas.size() * self.zoom;
        let keep = |pan: f32, scene: f32, canvas: f32| {
            pan.within(
                MIN_VISIBLE_EXTENT_WHEN_PANNED - scene,
                (canvas - MIN_VISIBLE_EXTENT_WHEN_PANNED).max(MIN_VISIBLE_EXTENT_WHEN_PANNED - scene),
            )
        };
        self.pan_offset.x = keep(self.pan_offset.x, scene.x, canvas.width());
        self.pan_offset.y = keep(self.pan_offset.y, scene.y, canvas.height());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use eframe::egui::{pos2, vec2};

    const CANVAS: Rect = Rect { min: pos2(100.0, 50.0), max: pos2(700.0, 450.0) };

    #[test]
    fn zoom_keeps_the_point_under_the_pointer_fixed() {
        let mut camera = Camera::default();
        let at = pos2(400.0, 200.0);
        let under = camera.scene_to_screen(CANVAS).inverse() * at;
        for factor in [1.5, 2.0, 0.7] {
            camera.zoom_at(factor, at, CANVAS);
            assert!((camera.scene_to_screen(CANVAS) * under).distance(at) < 0.01);
        }
        camera.reset_view();
        assert_eq!(camera, Camera::default());
        assert_eq!(camera.scene_to_screen(CANVAS) * Pos2::ZERO, CANVAS.min);
    }

    #[test]
    fn the_scene_always_stays_visible() {
        let mut camera = Camera::default();
        for _ in 0..100 {
            camera.zoom_at(3.0, CANVAS.max, CANVAS);
        }
        assert_eq!(camera.zoom, ZOOM_RANGE[1]);
        camera.zoom_at(f32::NAN, CANVAS.max, CANVAS);
        camera.pan_by(vec2(1e9, -1e9), CANVAS);
        let scene = Rect::from_min_max(
            camera.scene_to_screen(CANVAS) * Pos2::ZERO,
            camera.scene_to_screen(CANVAS) * CANVAS.size().to_pos2(),
        );
        assert!(scene.intersects(CANVAS), "{scene:?}");
    }
}
