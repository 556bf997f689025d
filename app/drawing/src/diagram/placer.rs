//! Finds a free spot for a label.

use eframe::egui::{Pos2, Rect, Vec2, vec2};

use super::geometry::point_on;

/// The least distance between two labels.
const CLEARANCE: f32 = 1.5;

/// A spot for a label, and how much worse it is than the best.
pub(super) type Candidate = (Rect, f32);

pub(super) struct Placer {
    bounds: Rect,
    /// What no label may cover.
    taken: Vec<Rect>,
    /// What a label had better not cover, with the cost of doing so.
    lines: Vec<([Pos2; 2], f32)>,
    areas: Vec<(Rect, f32)>,
}

impl Placer {
    pub fn new(bounds: Rect) -> Self {
        Self { bounds, taken: Vec::new(), lines: Vec::new(), areas: Vec::new() }
    }

    pub fn reserve(&mut self, rect: Rect) {
        self.taken.push(rect);
    }

    pub fn avoid_path(&mut self, path: &[Pos2], cost: f32) {
        self.lines.extend(path.windows(2).map(|pair| ([pair[0], pair[1]], cost)));
    }

    pub fn avoid_area(&mut self, area: Rect, cost: f32) {
        self.areas.push((area, cost));
    }

    /// Takes the cheapest free candidate, unless it costs more than `max_cost`. Also returns whether a line runs through it.
    pub fn place(&mut self, candidates: &[Candidate], max_cost: f32) -> Option<(Rect, bool)> {
        let region =
            candidates.iter().fold(Rect::NOTHING, |region, (rect, _)| region.union(*rect)).expand(40.0);
        let taken: Vec<&Rect> = self.taken.iter().filter(|rect| rect.intersects(region)).collect();
        let lines: Vec<_> = self
            .lines
            .iter()
            .filter(|([from, to], _)| Rect::from_two_pos(*from, *to).intersects(region))
            .collect();

        let mut best = None;
        let mut best_cost = max_cost;
        for (wanted, base_cost) in candidates {
            // A label at the edge slides inwards, at a price.
            let corner = wanted.min.min(self.bounds.max - wanted.size()).max(self.bounds.min).round();
            let rect = Rect::from_min_size(corner, wanted.size());
            let cost = base_cost + corner.distance(wanted.min) * 0.1;
            if cost >= best_cost
                || !self.bounds.expand(0.5).contains_rect(rect)
                || taken.iter().any(|other| other.expand(CLEARANCE).intersects(rect))
            {
                continue;
            }

            let crossed: f32 =
                lines.iter().filter(|(line, _)| crosses(*line, rect)).map(|(_, cost)| cost).sum();
            let covered: f32 =
                self.areas.iter().filter(|(area, _)| area.intersects(rect)).map(|(_, cost)| cost).sum();
            if cost + crossed + covered < best_cost {
                best_cost = cost + crossed + covered;
                best = Some((rect, crossed > 0.0));
            }
        }
        self.taken.extend(best.map(|(rect, _)| rect));
        best
    }
}

fn crosses([from, to]: [Pos2; 2], rect: Rect) -> bool {
    let sides = [rect.left_top(), rect.right_top(), rect.left_bottom(), rect.right_bottom()]
        .map(|corner| (corner - from).dot((to - from).rot90()) > 0.0);
    Rect::from_two_pos(from, to).intersects(rect) && sides.contains(&true) && sides.contains(&false)
}

/// Spots on either side of a path, preferably about `best_share` of the way along it.
pub(super) fn beside_path(path: &[Pos2], size: Vec2, best_share: f32) -> Vec<Candidate> {
    let mut candidates = Vec::new();
    for share in (1..12).map(|twelfths| twelfths as f32 / 12.0) {
        let (point, direction) = point_on(path, share);
        let normal = direction.rot90();
        let distance = (normal.x.abs() * size.x + normal.y.abs() * size.y) / 2.0 + 5.5;
        for side in [normal, -normal] {
            let cost = (share - best_share).abs() * 5.0 + if side.y > 0.0 { 0.2 } else { 0.0 };
            candidates.push((Rect::from_center_size(point + side * distance, size), cost));
        }
    }
    candidates
}

/// Spots round an item, in rings of growing distance. `preferred` is a unit vector.
pub(super) fn around(item: Rect, size: Vec2, preferred: Vec2, rings: usize) -> Vec<Candidate> {
    let mut candidates = Vec::new();
    for ring in 0..rings {
        let reach = (item.size() + size) / 2.0 + Vec2::splat(3.0 + 11.0 * ring as f32);
        // Above or below the item, a long label may also begin or end there.
        let flush = (size.x / 2.0 - 10.0).max(0.0);
        let columns = [(0.0, 0.0), (flush, 0.3), (-flush, 0.6), (reach.x, 1.0), (-reach.x, 1.4)];
        let rows = [-reach.y, reach.y].into_iter().flat_map(|y| columns.map(|(x, cost)| (vec2(x, y), cost)));
        for (offset, cost) in rows.chain([(vec2(reach.x, 0.0), 0.0), (vec2(-reach.x, 0.0), 0.3)]) {
            let side = (offset / reach).dot(preferred);
            let cost = cost + (1.0 - side) * 1.2 + ring as f32 * 2.5;
            candidates.push((Rect::from_center_size(item.center() + offset, size), cost));
        }
    }
    candidates
}

pub(super) fn path_crosses(path: &[Pos2], rect: Rect) -> bool {
    path.windows(2).any(|pair| crosses([pair[0], pair[1]], rect))
}
