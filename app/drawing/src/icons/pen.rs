//! The pen that draws icons: strokes with round caps and joins on a 24 by 24 grid.
//!
//! Icons consist of overlapping lines, discs and convex polygons in one opaque colour, so no seams show. Angles are measured
//! clockwise from the right and come from a table in steps of five degrees, so icons are identical on every machine.

use std::cell::RefCell;

use eframe::egui::{Color32, Painter, Pos2, Rect, Shape, Stroke, Vec2, epaint::PathShape, pos2};

/// The side length of the square grid on which icons are designed. All icon coordinates are in units of this grid.
pub(super) const ICON_GRID_SIZE: f32 = 24.0;

/// Where a pen's shapes go: to the screen, or to a list that a cached picture keeps.
pub(super) trait ShapeSink {
    fn add(&self, shape: Shape);
}

impl ShapeSink for Painter {
    fn add(&self, shape: Shape) {
        Painter::add(self, shape);
    }
}

impl ShapeSink for RefCell<Vec<Shape>> {
    fn add(&self, shape: Shape) {
        self.borrow_mut().push(shape);
    }
}

/// Sines of 0 to 90 degrees in steps of five.
const SINE_TABLE_5_DEGREE_STEPS: [f32; 19] = [
    0.0,
    0.087_155_74,
    0.173_648_18,
    0.258_819_04,
    0.342_020_14,
    0.422_618_26,
    0.5,
    0.573_576_44,
    0.642_787_6,
    0.707_106_77,
    0.766_044_44,
    0.819_152_06,
    0.866_025_4,
    0.906_307_8,
    0.939_692_6,
    0.965_925_8,
    0.984_807_8,
    0.996_194_7,
    1.0,
];

fn sine_from_lookup_table(five_degree_steps: i32) -> f32 {
    let five_degree_steps = five_degree_steps.rem_euclid(72);
    let at = |five_degree_steps: i32| SINE_TABLE_5_DEGREE_STEPS[five_degree_steps as usize];
    match five_degree_steps {
        0..=18 => at(five_degree_steps),
        19..=36 => at(36 - five_degree_steps),
        37..=54 => -at(five_degree_steps - 36),
        _ => -at(72 - five_degree_steps),
    }
}

/// Returns the unit vector at an angle of `five_degree_steps` times five degrees, clockwise from the right on screen.
pub(super) fn unit_vector(five_degree_steps: i32) -> Vec2 {
    Vec2::new(sine_from_lookup_table(five_degree_steps + 18), sine_from_lookup_table(five_degree_steps))
}

pub(super) struct IconPen<'a> {
    sink: &'a dyn ShapeSink,
    screen_top_left: Pos2,
    points_per_grid_unit: f32,
    pub colour: Color32,
    /// The stroke width, in points.
    stroke_width: f32,
}

impl<'a> IconPen<'a> {
    pub fn new(sink: &'a dyn ShapeSink, square: Rect, colour: Color32) -> Self {
        let points_per_grid_unit = square.width() / ICON_GRID_SIZE;
        Self {
            sink,
            screen_top_left: square.min,
            points_per_grid_unit,
            colour,
            stroke_width: (2.0 * points_per_grid_unit).max(1.3),
        }
    }

    pub fn with_colour(&self, colour: Color32) -> Self {
        Self { colour, sink: self.sink, ..*self }
    }

    /// Returns a copy of the pen with its stroke width multiplied by `factor`.
    pub fn with_scaled_stroke_width(&self, factor: f32) -> Self {
        Self { stroke_width: self.stroke_width * factor, sink: self.sink, ..*self }
    }

    fn grid_to_screen(&self, [x, y]: [f32; 2]) -> Pos2 {
        self.screen_top_left + Vec2::new(x, y) * self.points_per_grid_unit
    }

    fn draw_round_joint(&self, at: Pos2) {
        self.sink.add(Shape::circle_filled(at, self.stroke_width / 2.0, self.colour));
    }

    fn stroke(&self) -> Stroke {
        Stroke::new(self.stroke_width, self.colour)
    }

    /// Draws a polyline with round caps and joins.
    pub fn draw_polyline(&self, points: &[[f32; 2]]) {
        let points: Vec<Pos2> = points.iter().map(|point| self.grid_to_screen(*point)).collect();
        for pair in points.windows(2) {
            self.sink.add(Shape::line_segment([pair[0], pair[1]], self.stroke()));
        }
        points.into_iter().for_each(|point| self.draw_round_joint(point));
    }

    /// Draws a polyline with sharp joins through points given as x, y, x, y and so on. It is closed if it ends where it
    /// starts.
    pub fn draw_sharp_cornered_polyline(&self, coordinates: &[u8]) {
        let place = |point: &[u8; 2]| self.grid_to_screen(point.map(Into::into));
        let mut points: Vec<Pos2> = coordinates.as_chunks::<2>().0.iter().map(place).collect();
        self.sink.add(if points.first() == points.last() {
            points.pop();
            Shape::closed_line(points, self.stroke())
        } else {
            Shape::line(points, self.stroke())
        });
    }

    /// Draws a closed polyline.
    pub fn draw_closed_polyline(&self, points: &[[f32; 2]]) {
        self.draw_polyline(points);
        if let [first, .., last] = points {
            self.draw_polyline(&[*last, *first]);
        }
    }

    /// Fills a convex polygon whose points are in clockwise order.
    pub fn fill_polygon(&self, points: &[[f32; 2]]) {
        let points = points.iter().map(|point| self.grid_to_screen(*point)).collect();
        self.sink.add(Shape::convex_polygon(points, self.colour, Stroke::NONE));
    }

    /// Fills a convex polygon with rounded corners.
    pub fn fill_rounded_polygon(&self, points: &[[f32; 2]]) {
        self.fill_polygon(points);
        self.draw_closed_polyline(points);
    }

    pub fn fill_circle(&self, centre: [f32; 2], radius: f32) {
        let radius = radius * self.points_per_grid_unit;
        self.sink.add(Shape::circle_filled(self.grid_to_screen(centre), radius, self.colour));
    }

    pub fn stroke_circle(&self, centre: [f32; 2], radius: f32) {
        let radius = radius * self.points_per_grid_unit;
        self.sink.add(Shape::circle_stroke(self.grid_to_screen(centre), radius, self.stroke()));
    }

    /// Draws the outline of a rounded rectangle, given two opposite corners.
    pub fn stroke_rounded_rect(&self, [left, top]: [f32; 2], [right, bottom]: [f32; 2], radius: f32) {
        let rect = Rect::from_min_max(self.grid_to_screen([left, top]), self.grid_to_screen([right, bottom]));
        let corner = (radius * self.points_per_grid_unit).round() as u8;
        self.sink.add(Shape::rect_stroke(rect, corner, self.stroke(), eframe::egui::StrokeKind::Middle));
    }

    /// Draws an arc between two angles in degrees (multiples of five, clockwise from the right).
    pub fn draw_arc(&self, centre: [f32; 2], radius: f32, start_degrees: i32, end_degrees: i32) {
        let points = arc_points(centre, radius, start_degrees, end_degrees);
        let placed: Vec<Pos2> = points.iter().map(|point| self.grid_to_screen(*point)).collect();
        if let [first, .., last] = placed[..] {
            self.draw_round_joint(first);
            self.draw_round_joint(last);
        }
        self.sink.add(Shape::Path(PathShape::line(placed, self.stroke())));
    }

    /// Fills a circular segment, such as half a disc, between two angles in degrees.
    pub fn fill_circular_segment(&self, centre: [f32; 2], radius: f32, start_degrees: i32, end_degrees: i32) {
        self.fill_polygon(&arc_points(centre, radius, start_degrees, end_degrees));
    }
}

/// Returns points along a circular arc around `[x, y]`, one every five degrees. The centre, the radius and the points are in icon
/// grid units; `from` and `to` are in degrees, clockwise from the right.
pub(super) fn arc_points([x, y]: [f32; 2], radius: f32, from: i32, to: i32) -> Vec<[f32; 2]> {
    let (from, to) = (from / 5, to / 5);
    let step = if from <= to { 1 } else { -1 };
    (0..=(to - from).abs())
        .map(|at| {
            let at = pos2(x, y) + unit_vector(from + at * step) * radius;
            [at.x, at.y]
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_is_a_circle() {
        for steps in -72..=144 {
            let angle = f64::from(steps) * 5.0_f64.to_radians();
            let seen = unit_vector(steps);
            assert!((f64::from(seen.x) - angle.cos()).abs() < 1e-6, "{steps}: {seen:?}");
            assert!((f64::from(seen.y) - angle.sin()).abs() < 1e-6, "{steps}: {seen:?}");
        }
    }

    #[test]
    fn an_arc_goes_either_way() {
        let there = arc_points([12.0, 12.0], 5.0, -45, 90);
        let mut back = arc_points([12.0, 12.0], 5.0, 90, -45);
        back.reverse();
        assert_eq!(there, back);
        assert_eq!(there.len(), 28);
    }
}
