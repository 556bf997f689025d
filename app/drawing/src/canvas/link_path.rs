//! The path of a link: straight, or curved if a straight line would pass through an unrelated actor.

use actions::within::Within;
use eframe::egui::{Pos2, Vec2, emath::TSTransform, vec2};

use super::actor_layout::ActorPosition;
use super::partition;

/// The number of segments that approximate a curved route.
const CURVE_SEGMENT_COUNT: u8 = 16;
/// The maximum distance of a curved path's midpoint from the straight line between its ends, as a fraction of that line's length.
const MAX_BEND_TO_LENGTH_RATIO: f32 = 0.55;

/// A straight or parabolic path from one actor's rim to another's.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct LinkPath {
    /// The start and end points.
    pub ends: [Pos2; 2],
    /// The offset of the midpoint from the straight line, positive to the right of the direction of travel. 0 if straight.
    pub bend: f32,
}

impl LinkPath {
    pub fn straight(ends: [Pos2; 2]) -> Self {
        Self { ends, bend: 0.0 }
    }

    /// Creates a route that curves around any of `obstacles` that obstruct it, keeping `clearance` points away from their rims.
    pub fn around_obstacles<'a>(
        ends: [Pos2; 2],
        clearance: f32,
        obstacles: impl Iterator<Item = &'a ActorPosition>,
    ) -> Self {
        let along = ends[1] - ends[0];
        let length = along.length();
        if length < 1.0 {
            return Self::straight(ends);
        }
        let heading = along / length;
        let side = vec2(-heading.y, heading.x);
        // The bend needed to clear all obstacles on the right, and on the left.
        let (mut right, mut left) = (0.0f32, 0.0f32);
        for other in obstacles {
            let to = other.at - ends[0];
            let fraction = to.dot(heading) / length;
            let off = to.dot(side);
            let room = other.radius + clearance;
            if !(0.02..=0.98).contains(&fraction) || off.abs() >= room {
                continue;
            }
            // At parameter t, the parabola's offset is 4t(1 - t) times its height.
            let reach = (4.0 * fraction * (1.0 - fraction)).max(0.1);
            right = right.max((off + room) / reach);
            left = left.max((room - off) / reach);
        }
        let bend = if right <= left { right } else { -left };
        Self {
            ends,
            bend: bend.within(-MAX_BEND_TO_LENGTH_RATIO * length, MAX_BEND_TO_LENGTH_RATIO * length),
        }
    }

    pub fn is_straight(&self) -> bool {
        self.bend == 0.0
    }

    /// Converts the route to screen coordinates.
    pub fn in_screen_space(&self, to_screen: TSTransform) -> Self {
        Self { ends: self.ends.map(|end| to_screen * end), bend: self.bend * to_screen.scaling }
    }

    fn unit_normal(&self) -> Vec2 {
        let heading = (self.ends[1] - self.ends[0]).normalized();
        vec2(-heading.y, heading.x)
    }

    /// Returns the point at `fraction` of the way along the path, where 0 is the start and 1 is the end.
    pub fn point_at(&self, fraction: f32) -> Pos2 {
        let straight = self.ends[0].lerp(self.ends[1], fraction);
        if self.is_straight() {
            straight
        } else {
            straight + self.unit_normal() * (self.bend * 4.0 * fraction * (1.0 - fraction))
        }
    }

    /// The unit tangent at the fraction `fraction` along the route.
    pub fn direction_at(&self, fraction: f32) -> Vec2 {
        let along = self.ends[1] - self.ends[0];
        if self.is_straight() {
            return along.normalized();
        }
        (along + self.unit_normal() * (self.bend * 4.0 * (1.0 - 2.0 * fraction))).normalized()
    }

    /// The polyline that approximates the route, for drawing.
    pub fn polyline_points(&self) -> Vec<Pos2> {
        if self.is_straight() {
            return self.ends.to_vec();
        }
        (0..=CURVE_SEGMENT_COUNT)
            .map(|piece| self.point_at(f32::from(piece) / f32::from(CURVE_SEGMENT_COUNT)))
            .collect()
    }

    /// The route's straight segments, each with the fraction of the route at which it starts.
    fn segments_with_start_fractions(&self) -> impl Iterator<Item = (f32, [Pos2; 2])> {
        let count = if self.is_straight() { 1 } else { CURVE_SEGMENT_COUNT };
        (0..count).map(move |piece| {
            let (from, to) = (f32::from(piece) / f32::from(count), f32::from(piece + 1) / f32::from(count));
            (from, [self.point_at(from), self.point_at(to)])
        })
    }

    /// Returns where this path first crosses `polyline`, as a fraction of the path from 0 to 1, or `None` if they do not cross.
    pub fn first_crossing_fraction(&self, polyline: &[Pos2]) -> Option<f32> {
        let count = if self.is_straight() { 1.0 } else { f32::from(CURVE_SEGMENT_COUNT) };
        self.segments_with_start_fractions().find_map(|(from, piece)| {
            Some(from + partition::first_crossing_fraction(piece, polyline)? / count)
        })
    }

    /// The distance from `point` to the route.
    pub fn distance_to(&self, point: Pos2) -> f32 {
        self.segments_with_start_fractions()
            .map(|(_, piece)| partition::distance_to_segment(point, piece))
            .fold(f32::MAX, f32::min)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use eframe::egui::pos2;
    use sim::ActorId;

    fn spot(x: f32, y: f32) -> ActorPosition {
        ActorPosition { actor: ActorId::node(9), at: pos2(x, y), radius: 20.0 }
    }

    const ENDS: [Pos2; 2] = [pos2(0.0, 0.0), pos2(200.0, 0.0)];

    #[test]
    fn it_is_straight_without_obstacles() {
        for others in [vec![], vec![spot(100.0, 60.0)], vec![spot(-40.0, 0.0), spot(260.0, 3.0)]] {
            let route = LinkPath::around_obstacles(ENDS, 12.0, others.iter());
            assert!(route.is_straight(), "{others:?}");
            assert_eq!((route.point_at(0.25), route.direction_at(0.5)), (pos2(50.0, 0.0), vec2(1.0, 0.0)));
        }
    }

    #[test]
    fn it_goes_around_on_the_shorter_side_and_keeps_clear() {
        for (others, right) in [
            (vec![spot(100.0, -8.0)], true),
            (vec![spot(100.0, 8.0)], false),
            (vec![spot(60.0, -5.0), spot(140.0, -12.0)], true),
        ] {
            let route = LinkPath::around_obstacles(ENDS, 12.0, others.iter());
            assert_eq!(route.bend > 0.0, right, "{route:?}");
            for other in &others {
                assert!(route.distance_to(other.at) > other.radius + 4.0, "{route:?} runs into {other:?}");
            }
            assert_eq!((route.point_at(0.0), route.point_at(1.0)), (ENDS[0], ENDS[1]));
            assert!(route.direction_at(0.0).y * route.bend > 0.0, "it leaves towards its side");
        }
    }

    #[test]
    fn a_line_meets_it_where_it_is_drawn() {
        let route = LinkPath { ends: ENDS, bend: 50.0 };
        let down = [pos2(100.0, 20.0), pos2(100.0, 80.0)];
        assert!((route.first_crossing_fraction(&down).unwrap() - 0.5).abs() < 0.01);
        assert_eq!(
            route.first_crossing_fraction(&[pos2(100.0, -20.0), pos2(100.0, 20.0)]),
            None,
            "the straight way is empty"
        );
        assert!(LinkPath::straight(ENDS).first_crossing_fraction(&down).is_none());
        assert!((route.distance_to(pos2(100.0, 50.0))) < 0.5);
    }

    #[test]
    fn a_zero_length_route_stays_finite() {
        let nowhere = LinkPath::around_obstacles([pos2(1.0, 1.0); 2], 12.0, [spot(1.0, 1.0)].iter());
        assert!(nowhere.point_at(0.5).is_finite() && nowhere.direction_at(0.5).x.is_finite());
    }
}
