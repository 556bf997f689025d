//! Says where a diagram has the candidates of a question that is answered by pointing.

use eframe::egui::Pos2;
use run::pictures::diagram::Anchor;

use super::geometry::{distance_to_path, path_length, point_on};
use super::labels::square;
use super::paint::Picture;
use crate::widgets::pointing::{self, Outline};

/// The distance between the points of an arrow's outline.
const POINT_SPACING: f32 = 8.0;
/// A handle that is this far from every label, lane and other arrow is clear of them.
const HANDLE_CLEARANCE: f32 = 16.0;

impl Picture<'_> {
    pub fn offer_candidates(&self) {
        pointing::offer(self.ui, |target| {
            self.diagram.anchors(target).into_iter().filter_map(|anchor| self.outline_of(anchor))
        });
    }

    /// A lane has none, because its heading stands for it.
    fn outline_of(&self, anchor: Anchor) -> Option<Outline> {
        let geometry = &self.layout.geometry;
        let around = |position: Pos2| Outline::round(square(position + self.offset, 10.0));
        match anchor {
            Anchor::Arrow(arrow) | Anchor::ArrowEnd(arrow) => Some(self.outline_of_arrow(arrow)),
            Anchor::Point(point) => Some(around(geometry.points[point])),
            Anchor::Command { point, lane } => {
                let along = geometry.columns[self.diagram.points[point].column];
                Some(around(geometry.flow.pos(along, geometry.lanes[lane])))
            }
            Anchor::Period(period) => Some(Outline::boxed(geometry.periods[period].translate(self.offset))),
            Anchor::Lane(_) => None,
        }
    }

    fn outline_of_arrow(&self, arrow: usize) -> Outline {
        let geometry = &self.layout.geometry;
        let paths = &geometry.arrows;
        let path = &paths[arrow];
        let steps = (path_length(path) / POINT_SPACING).ceil().max(1.0) as u16;
        let points =
            (0..=steps).map(|step| point_on(path, f32::from(step) / f32::from(steps)).0 + self.offset);

        let clearance = |place: Pos2| {
            let others = paths.iter().enumerate().filter(|(other, _)| *other != arrow);
            let to_arrows = others.map(|(_, other)| distance_to_path(other, place));
            let to_labels = self.layout.labels.iter().map(|label| label.rect.distance_to_pos(place));
            // On a lane, it would look like an event.
            let to_lanes =
                geometry.lanes.iter().map(|lane| (lane - geometry.flow.across(place.to_vec2())).abs());
            to_arrows.chain(to_labels).chain(to_lanes).fold(HANDLE_CLEARANCE, f32::min)
        };
        // Of equally clear places, the last is taken.
        let places = [0.2, 0.8, 0.3, 0.7, 0.4, 0.6, 0.5].map(|share| point_on(path, share).0);
        let handle = places.into_iter().max_by_key(|place| clearance(*place) as u32).unwrap_or(path[0]);
        Outline::Path { points: points.collect(), handle: handle + self.offset }
    }
}
