//! Finds a path for each edge of a graph. Edges between the same cards run side by side, and an edge bends round a card in its way.

use eframe::egui::{Pos2, Rect, Vec2};
use sim::whiteboard::{DiagramItem, Edge, Graph, GraphLayout};

/// How far an arch is from the cards that it passes, and from the arch inside it.
pub(super) const ARCH_SPACING: f32 = 23.0;
/// The distance between two straight edges that join the same cards, if the cards are large enough.
const PARALLEL_SPACING: f32 = 20.0;
/// The distance between three or more such edges, at which a label on one of them leaves the others clear.
pub(super) const CROWDED_SPACING: f32 = 56.0;
/// The gap between an end of an edge and its card.
const END_GAP: f32 = 2.0;
/// How near an edge may come to another card.
const CLEARANCE: f32 = 3.0;
const SEGMENTS: u8 = 24;
const MAX_NESTED_ARCHES: u8 = 4;

/// The path of an edge, from the border of one card to the border of another.
pub(super) struct Route<'a> {
    pub item: &'a DiagramItem,
    pub points: Vec<Pos2>,
    /// The unit vector across the path, towards the side that is better for a label.
    pub outward: Vec2,
    /// Whether a label beside the path might seem to belong to a neighbouring one.
    pub is_crowded: bool,
}

impl Route<'_> {
    /// The point at this fraction of the path.
    pub fn point_at(&self, fraction: f32) -> Pos2 {
        let position = fraction * f32::from(SEGMENTS);
        let index = (position as usize).min(usize::from(SEGMENTS) - 1);
        self.points[index].lerp(self.points[index + 1], position - index as f32)
    }
}

/// Whether two edges join the same cards, in either direction.
pub(super) fn are_parallel(one: &Edge, other: &Edge) -> bool {
    let ends = (one.from_card, one.to_card);
    ends == (other.from_card, other.to_card) || ends == (other.to_card, other.from_card)
}

/// Routes the edges whose cards both have a place, within `bounds` if possible.
pub(super) fn route_edges<'a>(graph: &'a Graph, places: &[Option<Rect>], bounds: Rect) -> Vec<Route<'a>> {
    let cards = Vec::from_iter(places.iter().flatten().copied());
    let centre = cards.iter().copied().reduce(Rect::union).unwrap_or(bounds).center();

    let mut routes: Vec<Route<'a>> = Vec::new();
    for (index, edge) in graph.edges.iter().enumerate().filter(|(_, edge)| edge.from_card != edge.to_card) {
        let (Some(Some(from)), Some(Some(to))) = (places.get(edge.from_card), places.get(edge.to_card))
        else {
            continue;
        };
        let ends = Ends { from: *from, to: *to, item: &edge.label, centre };
        let rank = graph.edges[..index].iter().filter(|other| are_parallel(edge, other)).count();
        let count = graph.edges.iter().filter(|other| are_parallel(edge, other)).count();

        // Two cards that point at each other are a cycle, and should look like one.
        if graph.layout == GraphLayout::Ring && cards.len() == 2 && count == 2 {
            let side = if rank == 0 { ends.outward() } else { -ends.outward() };
            routes.push(Route { is_crowded: false, ..ends.arch(side, 0) });
            continue;
        }

        let straight = ends.straight(rank, count);
        let route = match ends.crossings(&straight, &cards) {
            0 => straight,
            _ => {
                let direct = ends.side_to_side(rank, count).find(|route| ends.crossings(route, &cards) == 0);
                direct.or_else(|| ends.best_detour(&cards, &routes, bounds)).unwrap_or(straight)
            }
        };
        routes.push(route);
    }
    routes
}

/// The cards that an edge joins.
struct Ends<'a> {
    from: Rect,
    to: Rect,
    item: &'a DiagramItem,
    /// The middle of the whole graph.
    centre: Pos2,
}

/// How far a rectangle of this size reaches from its centre in a direction.
pub(super) fn reach(size: Vec2, direction: Vec2) -> f32 {
    size.dot(direction.abs()) / 2.0
}

impl<'a> Ends<'a> {
    fn direction(&self) -> Vec2 {
        (self.to.center() - self.from.center()).normalized()
    }

    /// The unit vector across the edge that points up, or else left. It is the same for both directions.
    fn upward(&self) -> Vec2 {
        let across = self.direction().rot90();
        if across.y + across.x / 100.0 > 0.0 { -across } else { across }
    }

    /// The unit vector across the edge that points away from the middle of the graph.
    fn outward(&self) -> Vec2 {
        let from_centre = self.from.center().lerp(self.to.center(), 0.5) - self.centre;
        if from_centre.dot(self.upward()) < -1.0 { -self.upward() } else { self.upward() }
    }

    /// The straight route for the edge with this rank among `count` parallel ones.
    fn straight(&self, rank: usize, count: usize) -> Route<'a> {
        let across = self.upward();
        let breadth = 2.0 * reach(self.from.size().min(self.to.size()), across);
        let widest = if count > 2 { CROWDED_SPACING } else { PARALLEL_SPACING };
        let spacing = (breadth / count as f32).min(widest);
        let offset = ((count - 1) as f32 / 2.0 - rank as f32) * spacing;

        let [start, end] = [self.from, self.to].map(|card| card.center() + across * offset);
        let outward = if count == 1 { self.outward() } else { across * offset.signum() };
        Route { item: self.item, points: self.trim(&|t| start.lerp(end, t)), outward, is_crowded: count > 2 }
    }

    /// The straight routes between the sides of the cards that face each other, first across and then down.
    fn side_to_side(&self, rank: usize, count: usize) -> impl Iterator<Item = Route<'a>> {
        let distance = self.to.center() - self.from.center();
        let clear_distance = distance.abs() - (self.from.size() + self.to.size()) / 2.0;
        (0..2).filter(move |axis: &usize| clear_distance[*axis] > 0.0).map(move |axis| {
            // The ends lean towards each other, so that arrows from different cards arrive at different points.
            let mut lean = distance.normalized() * 0.18;
            lean[axis] = distance[axis].signum() / 2.0;
            let mut offset = Vec2::ZERO;
            offset[1 - axis] = (rank as f32 - (count - 1) as f32 / 2.0) * PARALLEL_SPACING / 2.0;

            let start = self.from.center() + lean * self.from.size() + offset;
            let end = self.to.center() - lean * self.to.size() + offset;
            let points = self.trim(&|t| start.lerp(end, t));
            Route { item: self.item, points, outward: self.outward(), is_crowded: false }
        })
    }

    /// A route that rises clear of its own cards on one side. Each `level` surrounds the one below.
    fn arch(&self, side: Vec2, level: u8) -> Route<'a> {
        let level = f32::from(level);
        let smaller = self.from.size().min(self.to.size());
        let larger = self.from.size().max(self.to.size());
        let along = self.direction();
        let inset = along * reach(smaller, along) * (0.35 - 0.4 * level).max(-0.9);

        // A diagonal arch must still start inside its cards.
        let rise = (smaller / side.abs().max(Vec2::splat(1e-4))).min_elem() * 0.4;
        let ends = [self.from.center() + inset, self.to.center() - inset].map(|end| end + side * rise);
        self.curve(ends, side, reach(larger, side) - rise + ARCH_SPACING * (level + 1.0), 0.02)
    }

    /// A cubic Bézier curve whose middle is `height` to one side. A small `shoulder` makes it rise steeply.
    fn curve(&self, [start, end]: [Pos2; 2], side: Vec2, height: f32, shoulder: f32) -> Route<'a> {
        let lift = side * height / 0.75;
        let controls = [start, start.lerp(end, shoulder) + lift, end.lerp(start, shoulder) + lift, end];
        let point_at = |t: f32| {
            let [first, second, third] = [0, 1, 2].map(|index| controls[index].lerp(controls[index + 1], t));
            first.lerp(second, t).lerp(second.lerp(third, t), t)
        };
        Route { item: self.item, points: self.trim(&point_at), outward: side, is_crowded: true }
    }

    /// The curve that crosses the fewest cards, stays in `bounds` and keeps away from the `earlier` routes.
    fn best_detour(&self, cards: &[Rect], earlier: &[Route<'_>], bounds: Rect) -> Option<Route<'a>> {
        let centres = [self.from.center(), self.to.center()];
        let is_diagonal = self.direction().abs().min_elem() > 0.05;

        let mut candidates = Vec::new();
        for (side, penalty) in [(self.outward(), 0.0), (-self.outward(), 3.5)] {
            if is_diagonal {
                candidates.push((self.curve(centres, side, ARCH_SPACING, 0.3), penalty / 4.0));
            }
            let arch = |level: u8| (self.arch(side, level), penalty + 1.0 + f32::from(level));
            candidates.extend((0..MAX_NESTED_ARCHES).map(arch));
        }

        let cost = |(route, penalty): &(Route<'a>, f32)| {
            let middle = route.point_at(0.5);
            let is_near = |other: &&Route<'_>| other.point_at(0.5).distance(middle) < ARCH_SPACING * 0.7;
            let is_outside = route.points.iter().any(|point| !bounds.contains(*point));
            let faults = 10 * usize::from(is_outside)
                + 4 * self.crossings(route, cards)
                + earlier.iter().filter(is_near).count();
            penalty + 10.0 * faults as f32
        };
        let costs = candidates.into_iter().map(|candidate| (cost(&candidate), candidate.0));
        costs.min_by(|one, other| one.0.total_cmp(&other.0)).map(|(_, route)| route)
    }

    /// The number of other cards that a route touches.
    fn crossings(&self, route: &Route<'_>, cards: &[Rect]) -> usize {
        let others = cards.iter().filter(|card| **card != self.from && **card != self.to);
        others.filter(|card| route.points.iter().any(|point| card.expand(CLEARANCE).contains(*point))).count()
    }

    /// Samples the part of a curve that lies between the two cards.
    fn trim(&self, point_at: &dyn Fn(f32) -> Pos2) -> Vec<Pos2> {
        let start = exit_fraction(self.from.expand(END_GAP), point_at);
        let end = 1.0 - exit_fraction(self.to.expand(END_GAP), &|t| point_at(1.0 - t));
        let sample = |step: u8| point_at(start + (end - start) * f32::from(step) / f32::from(SEGMENTS));
        (0..=SEGMENTS).map(sample).collect()
    }
}

/// The fraction of a curve at which it leaves `card`, in which it starts.
fn exit_fraction(card: Rect, point_at: &dyn Fn(f32) -> Pos2) -> f32 {
    let mut inside = 0.0;
    let mut outside = 1.0;
    for _ in 0..12 {
        let middle = f32::midpoint(inside, outside);
        if card.contains(point_at(middle)) {
            inside = middle;
        } else {
            outside = middle;
        }
    }
    outside
}

#[cfg(test)]
mod tests {
    use super::*;
    use eframe::egui::{pos2, vec2};
    use sim::whiteboard::GraphCard;

    #[test]
    fn edges_keep_clear_of_cards_and_of_each_other() {
        let card = |column: u8| {
            Some(Rect::from_center_size(pos2(60.0 + 180.0 * f32::from(column), 120.0), vec2(100.0, 60.0)))
        };
        let places = [0, 1, 2].map(card);
        let mut graph = Graph { cards: vec![GraphCard::default(); 3], ..Graph::default() };
        for (from, to) in [(0, 1), (1, 0), (0, 1), (0, 2), (2, 0)] {
            graph.add_edge(from, to, DiagramItem::default());
        }

        let bounds = Rect::from_min_size(Pos2::ZERO, vec2(480.0, 160.0));
        let routes = route_edges(&graph, &places, bounds);
        assert_eq!(routes.len(), 5);
        for (index, route) in routes.iter().enumerate() {
            let is_free = |point: &Pos2| places.iter().flatten().all(|card| !card.contains(*point));
            assert!(
                route.points.iter().all(|point| is_free(point) && bounds.contains(*point)),
                "edge {index}"
            );

            let is_apart = |other: &Route<'_>| other.point_at(0.5).distance(route.point_at(0.5)) >= 15.0;
            assert!(routes[..index].iter().all(is_apart), "edge {index}");
        }
    }
}
