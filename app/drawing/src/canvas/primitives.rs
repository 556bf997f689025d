//! Drawing primitives shared by the canvas, the timeline and the strip: dashes, arcs, crosses and batched lines.

use std::f32::consts::TAU;

use actions::within::Within;
use eframe::egui::{Color32, Mesh, Pos2, Rect, Shape, Stroke, Vec2, epaint::WHITE_UV, pos2, vec2};
use sim::trace::timeline_data::RoleCategory;

use crate::theme::{self, Palette};

/// Maps a role category to the theme's role, which selects a colour. Clients have no theme role of their own; see
/// [`role_colour`].
pub fn theme_role_for_category(category: RoleCategory) -> theme::NodeRole {
    match category {
        RoleCategory::Leader => theme::NodeRole::Leader,
        RoleCategory::Candidate => theme::NodeRole::Candidate,
        RoleCategory::Follower | RoleCategory::Learner | RoleCategory::Client => theme::NodeRole::Follower,
    }
}

/// Returns the colour for the messages and the timeline band of an actor whose role is in this category.
pub fn role_colour(palette: &Palette, category: RoleCategory) -> Color32 {
    match category {
        RoleCategory::Client => palette.soft,
        category => palette.role_colour(theme_role_for_category(category)),
    }
}

/// The colour for text on a background of [`role_colour`].
pub fn text_colour_on_role_background(palette: &Palette, category: RoleCategory) -> Color32 {
    match category {
        RoleCategory::Leader => palette.on_leader,
        _ => palette.canvas,
    }
}

/// Returns the points of an arc that starts at the top and runs clockwise for the fraction `fraction` of a full circle.
pub fn arc_points(centre: Pos2, radius: f32, fraction: f32) -> Vec<Pos2> {
    let fraction = fraction.within(0.0, 1.0);
    let steps = ((radius * fraction * 1.6) as usize).within(6, 96);
    let point = |step: usize| {
        let angle = TAU * (fraction * step as f32 / steps as f32 - 0.25);
        centre + radius * vec2(angle.cos(), angle.sin())
    };
    (0..=steps).map(point).collect()
}

/// Appends a dashed circle to `shapes`.
pub fn push_dashed_ring(shapes: &mut Vec<Shape>, centre: Pos2, radius: f32, stroke: Stroke) {
    let dashes = ((TAU * radius / 11.0).round() as usize).within(6, 40);
    for dash in 0..dashes {
        let angle = |part: f32| TAU * (dash as f32 + part) / dashes as f32;
        let points =
            [0.0, 0.2, 0.4, 0.6].map(|part| centre + radius * vec2(angle(part).cos(), angle(part).sin()));
        shapes.push(Shape::line(points.to_vec(), stroke));
    }
}

/// Appends a dashed polyline to `shapes`.
pub fn push_dashed_line(shapes: &mut Vec<Shape>, line: &[Pos2], stroke: Stroke) {
    Shape::dashed_line_many(line, stroke, 8.0, 5.0, shapes);
}

/// Appends a diagonal cross that extends `half_size` points to each side of `centre`.
pub fn push_cross(shapes: &mut Vec<Shape>, centre: Pos2, half_size: f32, stroke: Stroke) {
    for side in [1.0, -1.0] {
        let arm = vec2(half_size, half_size * side);
        shapes.push(Shape::line_segment([centre - arm, centre + arm], stroke));
    }
}

/// Appends a filled disc with a rim. It is made of two plain discs, which is cheap enough to draw thousands.
pub fn push_outlined_dot(
    shapes: &mut Vec<Shape>,
    centre: Pos2,
    radius: f32,
    rim_colour: Color32,
    fill: Color32,
) {
    shapes.push(Shape::circle_filled(centre, radius, rim_colour));
    if fill != rim_colour {
        shapes.push(Shape::circle_filled(centre, (radius - 1.4).max(0.5), fill));
    }
}

/// Batches many anti-aliased lines into one mesh, so that they need a single shape and draw call.
#[derive(Default)]
pub struct LineBatch {
    mesh: Mesh,
}

impl LineBatch {
    /// Creates a batch with capacity for this many segments.
    pub fn with_capacity(segment_count: usize) -> Self {
        let mut lines = Self::default();
        lines.mesh.reserve_vertices(segment_count * 6);
        lines.mesh.reserve_triangles(segment_count * 4);
        lines
    }

    fn add_vertex(&mut self, pos: Pos2, color: Color32) {
        self.mesh.vertices.push(eframe::egui::epaint::Vertex { pos, uv: WHITE_UV, color });
    }

    /// Adds a line segment. Its edges are feathered so that it looks as dark as a sharp line of the same width.
    pub fn add_segment(&mut self, [from, to]: [Pos2; 2], width: f32, colour: Color32) {
        let along = to - from;
        let length = along.length();
        if length < 0.01 {
            return;
        }
        let side = vec2(-along.y, along.x) * (width.max(1.0) / length);
        let colour = if width < 1.0 { colour.gamma_multiply(width) } else { colour };
        let first = self.mesh.vertices.len() as u32;
        for end in [from, to] {
            self.add_vertex(end - side, Color32::TRANSPARENT);
            self.add_vertex(end, colour);
            self.add_vertex(end + side, Color32::TRANSPARENT);
        }
        for [a, b, c] in [[0, 1, 3], [1, 4, 3], [1, 2, 4], [2, 5, 4]] {
            self.mesh.add_triangle(first + a, first + b, first + c);
        }
    }

    /// Adds the two strokes of an arrowhead that points along `heading`.
    pub fn add_arrowhead(&mut self, tip: Pos2, heading: Vec2, size: f32, width: f32, colour: Color32) {
        let side = vec2(-heading.y, heading.x);
        for turn in [0.55, -0.55] {
            self.add_segment([tip - heading * size + side * (size * turn), tip], width, colour);
        }
    }

    /// Adds a diagonal cross that extends `half_size` points to each side of `centre`.
    pub fn add_cross(&mut self, centre: Pos2, half_size: f32, width: f32, colour: Color32) {
        self.add_segment(
            [centre - vec2(half_size, half_size), centre + vec2(half_size, half_size)],
            width,
            colour,
        );
        self.add_segment(
            [centre - vec2(half_size, -half_size), centre + vec2(half_size, -half_size)],
            width,
            colour,
        );
    }

    /// Converts the batch into a shape.
    pub fn into_shape(self) -> Shape {
        if self.mesh.is_empty() { Shape::Noop } else { Shape::mesh(self.mesh) }
    }
}

/// Returns a rectangle of this size centred on `centre`.
pub fn centred_rect(centre: Pos2, width: f32, height: f32) -> Rect {
    Rect::from_center_size(centre, vec2(width, height))
}

/// Rounds a rectangle to whole pixels, so that thin lines stay sharp.
pub fn round_to_pixels(rect: Rect, pixels_per_point: f32) -> Rect {
    let whole = |points: f32| (points * pixels_per_point).round() / pixels_per_point;
    Rect::from_min_max(pos2(whole(rect.min.x), whole(rect.min.y)), pos2(whole(rect.max.x), whole(rect.max.y)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_arc_runs_down_clockwise_from_the_top() {
        let points = arc_points(Pos2::ZERO, 10.0, 0.25);
        assert!(points[0].distance(pos2(0.0, -10.0)) < 0.01);
        assert!(points[points.len() - 1].distance(pos2(10.0, 0.0)) < 0.01);
        assert!(arc_points(Pos2::ZERO, 10.0, 2.0).len() > points.len());
    }

    #[test]
    fn many_lines_are_one_shape() {
        let mut lines = LineBatch::with_capacity(3);
        lines.add_segment([Pos2::ZERO, pos2(10.0, 0.0)], 1.0, Color32::WHITE);
        lines.add_segment([Pos2::ZERO, Pos2::ZERO], 1.0, Color32::WHITE);
        assert_eq!(lines.mesh.indices.len(), 4 * 3);
        assert!(matches!(lines.into_shape(), Shape::Mesh(_)));
        assert!(matches!(LineBatch::default().into_shape(), Shape::Noop));
    }
}
