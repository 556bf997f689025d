//! Clamps points and sizes without panicking, as [`Within`] does for numbers.

use actions::within::Within;
use eframe::egui::{Pos2, Rect, Vec2, vec2};

/// Clamps each coordinate to `0..=max`.
pub fn up_to(size: Vec2, max: Vec2) -> Vec2 {
    vec2(size.x.within(0.0, max.x), size.y.within(0.0, max.y))
}

/// The point of `rect` that is nearest to `point`.
pub(crate) fn nearest_point(rect: Rect, point: Pos2) -> Pos2 {
    Pos2::new(point.x.within(rect.min.x, rect.max.x), point.y.within(rect.min.y, rect.max.y))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zero_wins_where_the_bounds_cross() {
        assert_eq!(up_to(vec2(9.0, -9.0), vec2(-4.0, 5.0)), Vec2::ZERO);
    }
}
