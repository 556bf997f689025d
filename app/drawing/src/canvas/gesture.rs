//! Interprets drag gestures. These are pure functions from pointer positions to commands and selections.

use eframe::egui::{Pos2, Rect, Vec2, emath::TSTransform};
use sim::command::Command;
use sim::{ActorId, ClusterView};

use super::actor_layout::ActorLayout;
use super::network_geometry::NetworkGeometry;
use super::partition::{self, ActorPair};

/// A drag in progress. Positions are in screen coordinates.
#[derive(Debug, Clone, PartialEq)]
pub enum DragGesture {
    /// A line drawn on the background, which blocks the links that it crosses.
    Cut {
        /// The points from the start of the drag to the pointer.
        line: Vec<Pos2>,
    },
    /// A selection box.
    Band {
        /// The corner where the drag started.
        from: Pos2,
        /// The pointer's position.
        to: Pos2,
    },
    /// A drag from one actor to another, which chooses the link between them.
    Join {
        /// The actor where the drag started.
        from: ActorId,
        /// The pointer's position.
        to: Pos2,
        /// The actor under the pointer, if any.
        over: Option<ActorId>,
    },
}

/// The spacing between the recorded points of a line that the user draws to partition the network, in screen points.
const PARTITION_GESTURE_POINT_SPACING: f32 = 5.0;
/// The maximum number of points recorded for a line that the user draws to partition the network.
const MAX_PARTITION_GESTURE_POINTS: usize = 400;

impl DragGesture {
    /// Extends the drag to the pointer position `pointer`.
    pub fn extend_to(&mut self, pointer: Pos2, layout: &ActorLayout, to_screen: TSTransform) {
        match self {
            DragGesture::Cut { line } => {
                let far = line.len() < 2
                    || line[line.len() - 2].distance(pointer) > PARTITION_GESTURE_POINT_SPACING;
                let full = line.len() >= MAX_PARTITION_GESTURE_POINTS;
                match line.last_mut() {
                    Some(last) if !far || full => *last = pointer,
                    _ => line.push(pointer),
                }
            }
            DragGesture::Band { to, .. } => *to = pointer,
            DragGesture::Join { to, over, .. } => {
                *to = pointer;
                *over = actor_at(pointer, layout, to_screen);
            }
        }
    }
}

/// Returns the actor at or just beside the screen position `pointer`. If several are close enough, it returns the one with the
/// nearest centre.
pub fn actor_at(pointer: Pos2, layout: &ActorLayout, to_screen: TSTransform) -> Option<ActorId> {
    let far = |position: &super::actor_layout::ActorPosition| pointer.distance(to_screen * position.at);
    let reach =
        |position: &super::actor_layout::ActorPosition| (position.radius * to_screen.scaling + 8.0).max(22.0);
    let near = layout.spots.iter().filter(|position| far(position) <= reach(position));
    near.min_by(|a, b| far(a).total_cmp(&far(b))).map(|position| position.actor)
}

/// Returns the nodes whose centres are inside a selection box, given in screen coordinates.
pub fn nodes_in_box(selection_box: Rect, layout: &ActorLayout, to_screen: TSTransform) -> Vec<ActorId> {
    let nodes = layout.spots.iter().filter(|position| position.actor.is_node());
    nodes
        .filter(|position| selection_box.contains(to_screen * position.at))
        .map(|position| position.actor)
        .collect()
}

/// Returns the partition commands that block the links crossed by `line`, which the user drew in screen coordinates.
///
/// In a cluster with too many links to draw, the line also blocks the undrawn links that it crosses.
pub fn partition_commands_for_drawn_line(
    line: &[Pos2],
    view: &ClusterView,
    geometry: &NetworkGeometry,
    layout: &ActorLayout,
    to_screen: TSTransform,
) -> Vec<Command> {
    let back = to_screen.inverse();
    let line: Vec<Pos2> = line.iter().map(|at| back * *at).collect();
    if layout.actor_descriptions.has_declared_connections() {
        return partition_commands_for_declared_links(&line, view, geometry, layout);
    }
    let nodes = || view.links.iter().filter(|(_, b)| b.is_node());
    // A column layout draws only the links in use, and those are the ones that the user means.
    let hidden = !layout.columns && nodes().count() > geometry.links.len();
    let crosses = |ends: [Pos2; 2]| partition::first_crossing_fraction(ends, &line).is_some();
    let crossed: Vec<ActorPair> = if hidden {
        let ends = |pair: &&ActorPair| {
            let positions = (layout.position_of(pair.0), layout.position_of(pair.1));
            matches!(positions, (Some(a), Some(b)) if crosses([a.at, b.at]))
        };
        nodes().filter(ends).copied().collect()
    } else {
        geometry
            .links
            .iter()
            .filter(|link| link.route.first_crossing_fraction(&line).is_some())
            .map(|link| link.pair)
            .collect()
    };
    // Of a client's links, only the visible ones count.
    let known: Vec<ActorPair> = if hidden {
        nodes().copied().collect()
    } else {
        geometry.links.iter().map(|link| link.pair).collect()
    };
    partition::partition_commands(&known, &crossed)
}

/// Returns the partition commands for a line that the user drew, in a lab that declares which actors are connected. A line that
/// splits the nodes blocks every link between the two sides, drawn or not. Any other line blocks only the drawn or declared links
/// that it crosses.
fn partition_commands_for_declared_links(
    line: &[Pos2],
    view: &ClusterView,
    geometry: &NetworkGeometry,
    layout: &ActorLayout,
) -> Vec<Command> {
    let (mut links, mut crossed) = (Vec::new(), Vec::new());
    for link in &geometry.links {
        links.push(link.pair);
        crossed.extend(link.route.first_crossing_fraction(line).map(|_| link.pair));
    }
    let mut add_undrawn = |all: bool| {
        for &(a, b) in &view.links {
            let counts = layout.actor_descriptions.are_connected(a, b) || all && b.is_node();
            if let (Some(from), Some(to)) = (layout.position_of(a), layout.position_of(b))
                && counts
                && !links.contains(&(a, b))
            {
                links.push((a, b));
                crossed.extend(partition::first_crossing_fraction([from.at, to.at], line).map(|_| (a, b)));
            }
        }
        (partition::splits_cluster(&links, &crossed), partition::partition_commands(&links, &crossed))
    };
    let (_, of_architecture) = add_undrawn(false);
    match add_undrawn(true) {
        (true, partition) => partition,
        (false, _) => of_architecture,
    }
}

/// Returns the actor that an arrow key moves the focus to: the nearest one in the direction `direction`.
pub fn nearest_actor_in_direction(layout: &ActorLayout, from: ActorId, direction: Vec2) -> Option<ActorId> {
    let start = layout.position_of(from)?.at;
    let cost = |to: Pos2| {
        let go = to - start;
        let ahead = go.dot(direction);
        let aside = (go - direction * ahead).length();
        (ahead > 1.0 && aside < ahead * 2.4).then_some(ahead + 2.0 * aside)
    };
    let others = layout.spots.iter().filter(|position| position.actor != from);
    let costs = others.filter_map(|position| cost(position.at).map(|cost| (cost, position.actor)));
    costs.min_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, actor)| actor)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::sample::{c, n};
    use eframe::egui::{pos2, vec2};

    fn desk() -> ActorLayout {
        let actors: Vec<ActorId> = (1..=5).map(n).chain([c(1)]).collect();
        ActorLayout::new(&actors, vec2(703.0, 348.0), 0.0)
    }

    #[test]
    fn a_line_keeps_few_points() {
        let mut drag = DragGesture::Cut { line: vec![Pos2::ZERO] };
        for step in 0..10_000 {
            drag.extend_to(pos2(step as f32 * 0.5, 0.0), &desk(), TSTransform::IDENTITY);
        }
        let DragGesture::Cut { line } = drag else { panic!("still a line") };
        assert!(line.len() <= MAX_PARTITION_GESTURE_POINTS && line.last() == Some(&pos2(4999.5, 0.0)));
    }

    #[test]
    fn a_join_tracks_the_actor_under_the_pointer() {
        let desk = desk();
        let mut drag = DragGesture::Join { from: n(1), to: Pos2::ZERO, over: None };
        drag.extend_to(desk.position_of(n(3)).unwrap().at + vec2(5.0, 5.0), &desk, TSTransform::IDENTITY);
        assert!(matches!(drag, DragGesture::Join { over: Some(over), .. } if over == n(3)));
        assert_eq!(actor_at(pos2(1.0, 1.0), &desk, TSTransform::IDENTITY), None);
    }

    #[test]
    fn arrow_keys_move_to_the_nearest_actor() {
        let desk = desk();
        assert_eq!(nearest_actor_in_direction(&desk, c(1), vec2(1.0, 0.0)), Some(n(1)));
        assert_eq!(nearest_actor_in_direction(&desk, n(2), vec2(1.0, 0.0)), Some(n(3)));
        assert_eq!(nearest_actor_in_direction(&desk, n(3), vec2(0.0, 1.0)), Some(n(4)));
        assert_eq!(nearest_actor_in_direction(&desk, c(1), vec2(-1.0, 0.0)), None);
    }

    #[test]
    fn box_selection_includes_only_nodes() {
        let all = Rect::from_min_size(Pos2::ZERO, vec2(703.0, 348.0));
        assert_eq!(nodes_in_box(all, &desk(), TSTransform::IDENTITY), (1..=5).map(n).collect::<Vec<_>>());
    }
}
