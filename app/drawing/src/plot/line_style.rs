//! Draws curves as solid, dashed or stepped lines, with gaps for missing values. A solid line is batched into one mesh.

use eframe::egui::{Color32, Pos2, Shape, Stroke, pos2};

use crate::canvas::primitives::LineBatch;

/// A dash pattern, which distinguishes curves without relying on colour.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DashPattern {
    /// A solid line.
    Solid,
    /// Long dashes.
    LongDashes,
    /// Short dashes.
    ShortDashes,
    /// A dotted line.
    Dots,
}

impl DashPattern {
    /// The pattern for the curve with this zero-based index. Patterns repeat after four curves.
    pub const fn for_curve_index(index: usize) -> Self {
        match index % 4 {
            0 => Self::Solid,
            1 => Self::LongDashes,
            2 => Self::Dots,
            _ => Self::ShortDashes,
        }
    }

    /// The lengths of a dash and of the gap after it, in points. `None` for a solid line.
    const fn dash_and_gap_lengths(self) -> Option<(f32, f32)> {
        match self {
            Self::Solid => None,
            Self::LongDashes => Some((9.0, 4.0)),
            Self::ShortDashes => Some((4.0, 3.5)),
            Self::Dots => Some((1.8, 3.4)),
        }
    }
}

/// The line style of a curve.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct LineStyle {
    pub colour: Color32,
    /// The stroke width, in points.
    pub width: f32,
    /// The dash pattern.
    pub dash: DashPattern,
}

/// The maximum on-screen length of a dashed curve, in points. A longer curve is drawn solid, because its dashes would blur
/// together.
const MAX_DASHED_CURVE_LENGTH: f32 = 5_000.0;

/// Draws a curve through points in screen coordinates. A point with a non-finite y coordinate makes a gap.
pub fn push_curve(shapes: &mut Vec<Shape>, points: &[Pos2], style: LineStyle) {
    for part in points.split(|point| !point.y.is_finite()) {
        if let [only] = part {
            shapes.push(Shape::circle_filled(*only, style.width, style.colour));
        }
        if part.len() < 2 {
            continue;
        }
        let length: f32 = part.windows(2).map(|pair| pair[0].distance(pair[1])).sum();
        match style.dash.dash_and_gap_lengths().filter(|_| length < MAX_DASHED_CURVE_LENGTH) {
            Some((dash, gap)) => {
                Shape::dashed_line_many(part, Stroke::new(style.width, style.colour), dash, gap, shapes);
            }
            None => {
                let mut lines = LineBatch::with_capacity(part.len());
                for pair in part.windows(2) {
                    lines.add_segment([pair[0], pair[1]], style.width, style.colour);
                }
                shapes.push(lines.into_shape());
            }
        }
    }
}

/// Converts points into a step line that holds each value until the next point.
pub fn to_step_line(points: &[Pos2]) -> Vec<Pos2> {
    let mut corners = Vec::with_capacity(points.len() * 2);
    for point in points {
        if let Some(last) = corners.last().copied() {
            let last: Pos2 = last;
            corners.push(pos2(point.x, last.y));
        }
        corners.push(*point);
    }
    corners
}

/// Draws a short sample of a line style for a legend, starting at `left`.
pub fn push_legend_sample(shapes: &mut Vec<Shape>, left: Pos2, style: LineStyle) {
    push_curve(shapes, &[left, pos2(left.x + LEGEND_SAMPLE_LENGTH, left.y)], style);
}

/// The length of a legend's line sample, in points.
pub const LEGEND_SAMPLE_LENGTH: f32 = 20.0;

#[cfg(test)]
mod tests {
    use super::*;

    const LOOK: LineStyle = LineStyle { colour: Color32::WHITE, width: 1.5, dash: DashPattern::Solid };

    #[test]
    fn gaps_split_a_curve() {
        let points = [pos2(0.0, 0.0), pos2(1.0, 1.0), pos2(2.0, f32::NAN), pos2(3.0, 0.0)];
        let mut shapes = Vec::new();
        push_curve(&mut shapes, &points, LOOK);
        assert_eq!(shapes.len(), 2, "a line, and one point alone");
        assert!(matches!(shapes[1], Shape::Circle(_)));
        shapes.clear();
        push_curve(&mut shapes, &[], LOOK);
        assert!(shapes.is_empty());
    }

    #[test]
    fn a_dense_curve_is_drawn_solid() {
        let points: Vec<Pos2> =
            (0..2_000u16).map(|n| pos2(f32::from(n) * 0.3, f32::from(n % 2) * 90.0)).collect();
        let mut shapes = Vec::new();
        push_curve(&mut shapes, &points, LineStyle { dash: DashPattern::Dots, ..LOOK });
        assert_eq!(shapes.len(), 1);
    }

    #[test]
    fn steps_hold_until_the_next_point() {
        let corners = to_step_line(&[pos2(0.0, 5.0), pos2(2.0, 7.0)]);
        assert_eq!(corners, [pos2(0.0, 5.0), pos2(2.0, 5.0), pos2(2.0, 7.0)]);
    }
}
