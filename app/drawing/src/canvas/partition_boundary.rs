//! The boundary of an active partition, and how its line and crosses keep clear of the links that still work.

use eframe::egui::Pos2;
use sim::collections::ordered::SortedMap;
use sim::command::Command;
use sim::view::ActiveFault;
use sim::{ActorId, ClusterView};

use super::actor_layout::ActorLayout;
use super::drawn_link::DrawnLink;
use super::link_path::LinkPath;
use super::partition::{self, ActorPair};

/// How far a partition's line and markers stay from links that still work, in points.
const HEALTHY_LINK_CLEARANCE: f32 = 6.0;
/// The maximum number of blocked links to mark with a cross. More crosses would obscure the partition's boundary.
const MAX_CUT_LINKS_MARKED: usize = 8;
/// With more links than this, a partition cannot avoid the healthy ones, and trying would be slow.
const MAX_LINKS_TO_AVOID: usize = 30;

/// An active network partition and the curves that mark its boundary.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PartitionBoundary {
    /// The side of the partition that each actor is on, numbered from 0. The partition does not affect actors that are missing
    /// from the map.
    pub side: SortedMap<ActorId, u8>,
    /// Whether the partition is asymmetric, blocking only messages from the actors with side index 0 to those with side index 1.
    pub one_way: bool,
    /// The boundary curves, in scene coordinates.
    pub lines: Vec<Vec<Pos2>>,
}

/// How a partition is drawn: as a dashed line, as a cross on each link that it cuts, or both.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum PartitionStyle {
    Line,
    LineAndCrosses,
    Crosses,
}

impl PartitionBoundary {
    /// Computes the boundary between the `sides` of a partition.
    pub fn new(layout: &ActorLayout, view: &ClusterView, sides: &[Vec<ActorId>], one_way: bool) -> Self {
        let mut side: SortedMap<ActorId, u8> = SortedMap::new();
        for (actors, number) in sides.iter().zip(0u8..) {
            side.extend(actors.iter().map(|&actor| (actor, number)));
        }
        if sides.len() == 1 {
            // A single group is isolated from all other nodes.
            for actor in view.actors.iter().filter(|actor| actor.id.is_node()) {
                side.entry(actor.id).or_insert(1);
            }
        }
        if let Some(row) = &layout.row {
            return Self { lines: row.boundaries(&side), side, one_way };
        }

        let discs = |has_clients: bool| {
            let actors = side.iter().filter(|(actor, _)| has_clients || actor.is_node());
            Vec::from_iter(actors.filter_map(|(actor, number)| {
                layout.position_of(*actor).map(|position| (*number, position.at, position.radius))
            }))
        };
        let avoided = partition::avoidable_links(&discs(false), &discs(true));

        let mut lines = Vec::new();
        let last = side.values().copied().max().unwrap_or(0);
        // The last side needs no line of its own: every other side has one around it.
        for number in 0..last.max(1) {
            let places = |inside: bool| {
                let mine = side.iter().filter(move |(_, other)| (**other == number) == inside);
                let mut places = Vec::new();
                for position in mine.filter_map(|(actor, _)| layout.position_of(*actor)) {
                    places.push((position.at, position.radius));
                    places.extend(
                        layout
                            .link_attachment_point(position.actor)
                            .map(|port| (port, position.radius / 2.0)),
                    );
                }
                places
            };
            let (one, other) = (places(true), places(false));
            let across: Vec<[Pos2; 2]> =
                one.iter().flat_map(|a| other.iter().map(|b| [a.0, b.0])).take(600).collect();
            let links = |inside: bool| {
                Vec::from_iter(avoided.iter().filter(|link| (link.0 == number) == inside).map(|link| link.1))
            };
            lines.extend(partition::curves_around_links(
                (&one, &links(true)),
                (&other, &links(false)),
                &across,
            ));
        }
        Self { side, one_way, lines }
    }

    /// The fraction of `link` at which the boundary crosses it.
    pub(super) fn crossing(&self, link: &DrawnLink) -> Option<f32> {
        self.lines.iter().find_map(|line| link.route.first_crossing_fraction(line))
    }

    pub(super) fn style(&self, links: &[DrawnLink]) -> PartitionStyle {
        let cut_count = links.iter().filter(|link| self.blocks_messages(link.pair.0, link.pair.1)).count();
        let mut actors = links.iter().flat_map(|link| [link.pair.0, link.pair.1]);
        if self.one_way || cut_count > MAX_CUT_LINKS_MARKED {
            PartitionStyle::Line
        } else if cut_count > 1 && actors.any(|actor| actor.is_node() && !self.side.contains_key(&actor)) {
            // The line would run among the nodes that the partition leaves out, and look like a link between them.
            PartitionStyle::Crosses
        } else if links.iter().any(|link| link.cut == [false, false] && self.crossing(link).is_some()) {
            PartitionStyle::LineAndCrosses
        } else {
            PartitionStyle::Line
        }
    }

    /// Shortens the ends of `line` so that they stop before a healthy link between nodes. Clients' links come and go, so
    /// avoiding them too would make the line flicker.
    pub(super) fn trim_at_healthy_links<'a>(&self, line: &'a [Pos2], links: &[DrawnLink]) -> &'a [Pos2] {
        if links.len() > MAX_LINKS_TO_AVOID {
            return line;
        }
        let is_blocked = |(a, b): ActorPair| self.blocks_messages(a, b) || self.blocks_messages(b, a);
        let cuts = |segment: &[Pos2]| {
            links
                .iter()
                .any(|link| is_blocked(link.pair) && link.route.first_crossing_fraction(segment).is_some())
        };
        let Some((first, last)) = line.windows(2).position(cuts).zip(line.windows(2).rposition(cuts)) else {
            return line;
        };
        let touches = |at: &Pos2| {
            let mut healthy = links.iter().filter(|link| link.cut == [false, false] && link.pair.1.is_node());
            healthy.any(|link| link.route.distance_to(*at) <= HEALTHY_LINK_CLEARANCE)
        };
        let start = line[..first].iter().rposition(touches).map_or(0, |index| index + 1);
        let end = (last + 2..line.len()).find(|index| touches(&line[*index])).unwrap_or(line.len());
        &line[start..end]
    }

    /// Whether the partition blocks messages from `from` to `to`.
    pub fn blocks_messages(&self, from: ActorId, to: ActorId) -> bool {
        match (self.side.get(&from), self.side.get(&to)) {
            (Some(a), Some(b)) => a != b && (!self.one_way || (*a == 0 && *b == 1)),
            _ => false,
        }
    }
}

/// Whether a fault is a network partition.
pub fn is_partition(fault: &ActiveFault) -> bool {
    if fault.pothole {
        return false;
    }
    match &fault.mend {
        Command::Reconnect(Some(inner)) => {
            matches!(**inner, Command::Partition { .. } | Command::PartitionOneWay { .. })
        }
        Command::Reconnect(None) => fault.sides.len() > 1,
        _ => false,
    }
}

/// Returns the position of a partition marker as a fraction of `route`. It stays near `crossing`, and avoids healthy links.
pub(super) fn cut_mark_fraction(route: LinkPath, crossing: f32, links: &[DrawnLink]) -> f32 {
    let is_clear = |fraction: &f32| {
        let mut intact = links.iter().filter(|link| link.cut == [false, false]);
        links.len() > MAX_LINKS_TO_AVOID
            || intact.all(|link| link.route.distance_to(route.point_at(*fraction)) > HEALTHY_LINK_CLEARANCE)
    };
    // Both directions of a link must choose the same spot.
    let [from, to] = route.ends;
    let step = if (from.x, from.y) < (to.x, to.y) { 2.5 } else { -2.5 } * HEALTHY_LINK_CLEARANCE
        / from.distance(to).max(100.0);
    [crossing, crossing - step, crossing + step].into_iter().find(is_clear).unwrap_or(crossing)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn horizontal_link(peer: u16, y: f32, is_cut: bool) -> DrawnLink {
        DrawnLink {
            pair: (ActorId::node(1), ActorId::node(peer)),
            route: LinkPath::straight([Pos2::new(0.0, y), Pos2::new(100.0, y)]),
            cut: [is_cut; 2],
            trouble: None,
            selected: false,
            busy: false,
        }
    }

    #[test]
    fn a_partitions_line_stops_before_a_healthy_link() {
        let side = SortedMap::from_iter([(ActorId::node(1), 0), (ActorId::node(2), 1)]);
        let boundary = PartitionBoundary { side, one_way: false, lines: Vec::new() };
        let line = Vec::from_iter((0..=20_u8).map(|step| Pos2::new(47.0, 5.0 * f32::from(step))));
        let links = [
            horizontal_link(2, 52.0, true),
            horizontal_link(3, 20.0, false),
            horizontal_link(4, 90.0, false),
        ];
        assert_eq!(boundary.trim_at_healthy_links(&line, &links[..1]), line);
        assert_eq!(boundary.trim_at_healthy_links(&line, &links), &line[6..=16]);
    }

    #[test]
    fn a_partition_that_leaves_out_a_node_is_drawn_as_crosses() {
        let side =
            SortedMap::from_iter([(1, 0), (2, 1), (3, 1)].map(|(node, side)| (ActorId::node(node), side)));
        let boundary = PartitionBoundary { side, one_way: false, lines: Vec::new() };
        let links =
            [horizontal_link(2, 20.0, true), horizontal_link(3, 50.0, true), horizontal_link(4, 90.0, false)];
        assert_eq!(boundary.style(&links[..2]), PartitionStyle::Line);
        assert_eq!(boundary.style(&links), PartitionStyle::Crosses);
    }

    #[test]
    fn a_partitions_marker_moves_off_a_healthy_link() {
        let cut = horizontal_link(2, 50.0, true);
        let route = LinkPath::straight([Pos2::new(50.0, 0.0), Pos2::new(50.0, 100.0)]);
        let healthy = DrawnLink { route, ..horizontal_link(3, 0.0, false) };
        assert_eq!(cut_mark_fraction(cut.route, 0.5, &[cut]), 0.5);
        let marker = cut.route.point_at(cut_mark_fraction(cut.route, 0.5, &[cut, healthy]));
        assert!(route.distance_to(marker) > HEALTHY_LINK_CLEARANCE);
    }
}
