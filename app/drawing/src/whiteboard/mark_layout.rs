//! Places the outlines, badges and labels of a scene's marks on a panel's items.

use eframe::egui::{Align2, Pos2, Rect, Vec2, pos2, vec2};
use run::pictures::scene::Mark;

use super::mark_outlines::{self, Drawing, MarkOutline};
use crate::geometry::nearest_point;
use crate::widgets::marks::BADGE_SIZE;

/// The gap between a badge and its label.
const LABEL_GAP: f32 = 5.0;
/// The gap between an outline and a badge that needs no leader line.
const BADGE_GAP: f32 = 7.0;
/// A mark with more outlines than this has its letter on only one of them.
const MAX_LETTERED_OUTLINES: usize = 4;
/// Leader lines are tried from this many of a mark's outlines.
const MAX_OUTLINES_WITH_LEADERS: usize = 8;
const MIN_LEADER_LENGTH: f32 = 12.0;
const MAX_LEADER_TO_LABEL: f32 = 280.0;
const MAX_LEADER_TO_BADGE: f32 = 36.0;
const LEADER_STEP: f32 = 4.0;

// The cost of a place is measured in points of leader line.
/// The cost of each point of a leader line that runs over something else.
const CROSSING_COST: f32 = 1.4;
/// The cost of a leader line that starts at a corner, which other items share.
const CORNER_COST: f32 = 70.0;
/// The cost of a label to the left or right of an item on a time axis, where it seems to describe another period.
const OTHER_PERIOD_COST: f32 = 45.0;
/// The cost of a place on a line, beside an arrow, or so close to other text that the two read as one phrase.
const CROWDING_COST: f32 = 60.0;

pub(super) struct PlacedMark {
    /// The mark's position in the scene's list.
    pub position: usize,
    pub outlines: Vec<MarkOutline>,
    pub badge: Pos2,
    /// Where the label goes, if the mark has one and there is room.
    pub label: Option<Rect>,
    /// The badges on its other outlines, which could otherwise be taken for another mark's.
    pub repeated_badges: Vec<Pos2>,
    /// The lines from an outline to a badge that is not next to it.
    pub leaders: Vec<[Pos2; 2]>,
}

/// The room for a badge and its label.
#[derive(Clone, Copy)]
struct Place {
    rect: Rect,
    /// Whether the badge is at the right end.
    is_badge_last: bool,
    leader: Option<[Pos2; 2]>,
    cost: f32,
}

impl Place {
    fn new(rect: Rect, is_badge_last: bool) -> Self {
        Self { rect, is_badge_last, leader: None, cost: 0.0 }
    }

    fn from_badge(badge: Pos2, width: f32, is_badge_last: bool) -> Self {
        let offset = if is_badge_last { width - BADGE_SIZE / 2.0 } else { BADGE_SIZE / 2.0 };
        let rect = Rect::from_min_size(badge - vec2(offset, BADGE_SIZE / 2.0), vec2(width, BADGE_SIZE));
        Self::new(rect, is_badge_last)
    }

    fn badge(&self) -> Pos2 {
        let to_centre = vec2(BADGE_SIZE / 2.0, 0.0);
        if self.is_badge_last {
            self.rect.right_center() - to_centre
        } else {
            self.rect.left_center() + to_centre
        }
    }

    fn label(&self) -> Option<Rect> {
        let label = match self.is_badge_last {
            true => self.rect.with_max_x(self.rect.right() - BADGE_SIZE - LABEL_GAP),
            false => self.rect.with_min_x(self.rect.left() + BADGE_SIZE + LABEL_GAP),
        };
        label.is_positive().then_some(label)
    }
}

/// Places the marks that point at any of the drawing's items. `label_width` measures text.
pub(super) fn place_marks(
    marks: &[Mark],
    drawing: Drawing<'_>,
    label_width: &mut dyn FnMut(&str) -> f32,
) -> Vec<PlacedMark> {
    let outlines = Vec::from_iter(marks.iter().map(|mark| mark_outlines::outlines_of(mark, drawing)));
    let mut space = Space { drawing, taken: drawing.obstacles.to_vec(), texts: drawing.texts.to_vec() };
    space.taken.extend(outlines.iter().flatten().map(|outline| outline.rect.expand(3.0)));

    let mut placed = Vec::new();
    for (position, (mark, outlines)) in marks.iter().zip(outlines).enumerate() {
        let rects = Vec::from_iter(outlines.iter().map(|outline| outline.rect));
        let Some(first) = rects.first() else { continue };

        // Without room for its label, a mark is only a badge.
        let width = mark.label.as_deref().map(|label| BADGE_SIZE + LABEL_GAP + label_width(label));
        let with_label = width.and_then(|width| space.find_place(mark, &rects, width));
        let place = with_label.or_else(|| space.find_badge_place(mark, &rects)).unwrap_or_else(|| {
            let corner = nearest_point(drawing.bounds.shrink(BADGE_SIZE / 2.0), first.left_top());
            Place::from_badge(corner, BADGE_SIZE, false)
        });
        space.take(place);

        placed.push(PlacedMark {
            position,
            outlines,
            badge: place.badge(),
            label: place.label(),
            repeated_badges: Vec::new(),
            leaders: Vec::from_iter(place.leader),
        });
    }

    if placed.len() > 1 {
        placed.iter_mut().for_each(|placed| repeat_badge(placed, &marks[placed.position], &mut space));
    }
    placed
}

/// Puts a badge on each of the mark's outlines that has room, other than the one that its first badge belongs to.
fn repeat_badge(placed: &mut PlacedMark, mark: &Mark, space: &mut Space<'_>) {
    if placed.outlines.len() > MAX_LETTERED_OUTLINES {
        return;
    }

    let anchor = placed.leaders.first().map_or(placed.badge, |[start, _]| *start);
    let rects = placed.outlines.iter().map(|outline| outline.rect);
    let distance = |rect: &Rect| rect.distance_to_pos(anchor);
    let lettered = rects.clone().min_by(|one, other| distance(one).total_cmp(&distance(other)));
    for rect in rects.filter(|rect| Some(*rect) != lettered) {
        if let Some(place) = space.find_badge_place(mark, &[rect]) {
            space.take(place);
            placed.repeated_badges.push(place.badge());
            placed.leaders.extend(place.leader);
        }
    }
}

/// A drawing, and the marks that have been placed on it so far.
struct Space<'a> {
    drawing: Drawing<'a>,
    taken: Vec<Rect>,
    texts: Vec<Rect>,
}

impl Space<'_> {
    fn take(&mut self, place: Place) {
        self.taken.push(place.rect.expand(3.0));
        self.texts.push(place.rect);
        self.taken.extend(place.leader.map(|ends| Rect::from_points(&ends).expand(2.0)));
    }

    /// Whether the badge or the label of `outlines` may go in `rect`.
    fn is_free(&self, rect: Rect, outlines: &[Rect]) -> bool {
        let padded = rect.expand2(vec2(2.0, 0.0));
        let is_foreign =
            |track: &&Rect| !outlines.iter().any(|outline| outline.y_range().contains(track.center().y));
        let mut taken = self.taken.iter().chain(self.drawing.tracks.iter().filter(is_foreign));
        self.drawing.bounds.contains_rect(rect) && !taken.any(|other| other.intersects(padded))
    }

    fn with_crowding(&self, place: Place) -> Place {
        let problems = [
            self.drawing.lines.iter().any(|line| line.intersects(place.rect)),
            self.drawing.arrow_points.iter().any(|point| place.rect.expand(11.0).contains(*point)),
            self.texts.iter().any(|text| text.intersects(place.rect.expand2(vec2(20.0, -3.0)))),
        ];
        let count = problems.into_iter().filter(|is_present| *is_present).count();
        Place { cost: place.cost + CROWDING_COST * count as f32, ..place }
    }

    /// The best free place of this width: next to one of `outlines`, or at the end of a leader line.
    fn find_place(&self, mark: &Mark, outlines: &[Rect], width: f32) -> Option<Place> {
        let has_label = width > BADGE_SIZE;
        let side_cost = if self.drawing.has_time_axis && has_label { OTHER_PERIOD_COST } else { 0.0 };
        let by_cost = |one: &Place, other: &Place| one.cost.total_cmp(&other.cost);

        // A badge that is nearer to another item would seem to mark that item.
        let others = self.drawing.items.iter().filter(|(_, item)| !mark.target.selects(item));
        let others = Vec::from_iter(others.map(|(rect, _)| *rect));
        let is_clear = |place: &Place| {
            let distance = |rect: &Rect| rect.distance_to_pos(place.badge());
            let own = outlines.iter().map(distance).fold(f32::MAX, f32::min);
            self.is_free(place.rect, outlines) && others.iter().all(|other| distance(other) + 2.0 >= own)
        };
        let around = |outline: &Rect| places_around(*outline, width, side_cost, self.drawing.bounds);
        let adjacent = outlines.iter().flat_map(around).filter(is_clear);
        let adjacent = adjacent.map(|place| self.with_crowding(place)).min_by(by_cost);
        if adjacent.is_some_and(|place| place.cost < MIN_LEADER_LENGTH) {
            return adjacent;
        }

        let rays =
            outlines.iter().take(MAX_OUTLINES_WITH_LEADERS).flat_map(|outline| rays(*outline, side_cost));
        adjacent.into_iter().chain(rays.filter_map(|ray| self.follow(ray, width, outlines))).min_by(by_cost)
    }

    /// The place for a badge without a label. If there is none outside `outlines`, it is just inside a corner, clear of text.
    fn find_badge_place(&self, mark: &Mark, outlines: &[Rect]) -> Option<Place> {
        self.find_place(mark, outlines, BADGE_SIZE).or_else(|| {
            let corners = outlines.iter().flat_map(|outline| {
                let inner = outline.shrink(5.0);
                [inner.left_top(), inner.right_top(), inner.left_bottom(), inner.right_bottom()]
            });
            corners.map(|corner| Place::from_badge(corner, BADGE_SIZE, false)).find(|place| {
                self.drawing.bounds.contains_rect(place.rect)
                    && self.texts.iter().all(|text| text.distance_to_pos(place.badge()) >= BADGE_SIZE / 2.0)
            })
        })
    }

    /// The best free place along a ray, up to the first text that is in the way.
    fn follow(
        &self,
        Ray { start, direction, mut cost }: Ray,
        width: f32,
        outlines: &[Rect],
    ) -> Option<Place> {
        let max_length = if width > BADGE_SIZE { MAX_LEADER_TO_LABEL } else { MAX_LEADER_TO_BADGE };
        let origin = start - direction * 6.0;
        let mut best: Option<Place> = None;
        for step in 1..=(max_length / LEADER_STEP) as u16 {
            let length = f32::from(step) * LEADER_STEP;
            let end = start + direction * length;
            if !self.drawing.bounds.contains(end)
                || self.texts.iter().any(|text| text.expand(2.0).contains(end))
            {
                break;
            }
            let is_crossing =
                self.drawing.items.iter().any(|(rect, _)| rect.contains(end) && !rect.contains(origin));
            cost += LEADER_STEP * if is_crossing { CROSSING_COST } else { 1.0 };
            if best.is_some_and(|best| best.cost <= cost) {
                break;
            }
            if length < MIN_LEADER_LENGTH {
                continue;
            }

            // The label must not run back along the line.
            let badge = end + direction * BADGE_SIZE / 2.0;
            let sides = [(false, direction.x >= 0.0), (true, direction.x <= 0.0)];
            let sides = sides.into_iter().filter(|(_, is_possible)| *is_possible);
            let places = sides.map(|(is_badge_last, _)| Place::from_badge(badge, width, is_badge_last));
            for place in places.filter(|place| self.is_free(place.rect.expand(2.0), outlines)) {
                let place = self.with_crowding(Place { leader: Some([start, end]), cost, ..place });
                best = best.filter(|best| best.cost <= place.cost).or(Some(place));
            }
        }
        best
    }
}

/// A possible course of a leader line.
struct Ray {
    start: Pos2,
    direction: Vec2,
    cost: f32,
}

/// The rays from the middle of each side of an outline, and those that continue its sides, which run between a table's cells.
fn rays(outline: Rect, side_cost: f32) -> impl Iterator<Item = Ray> {
    let half = outline.size() / 2.0 + Vec2::splat(2.0);
    [Vec2::DOWN, Vec2::UP, Vec2::RIGHT, Vec2::LEFT].into_iter().flat_map(move |direction| {
        let cost = if direction.y == 0.0 { side_cost } else { 0.0 };
        let middle = outline.center() + direction * half;
        let to_corner = direction.rot90() * half;
        [(0.0, 0.0), (0.7, 8.0), (-0.7, 8.0), (1.0, CORNER_COST), (-1.0, CORNER_COST)].map(
            |(shift, extra)| {
                // A line that continues a side starts before the corner's curve.
                let overlap = if extra < CORNER_COST { 0.0 } else { 5.0 };
                Ray { start: middle + to_corner * shift - direction * overlap, direction, cost: cost + extra }
            },
        )
    })
}

/// The places of this width next to an outline, best first. Those to its left and right cost `side_cost`.
fn places_around(outline: Rect, width: f32, side_cost: f32, bounds: Rect) -> Vec<Place> {
    let around = outline.expand(BADGE_GAP);
    let size = vec2(width, BADGE_SIZE);
    let right = Place::new(Align2::LEFT_CENTER.anchor_size(around.right_center(), size), false);
    let left = Place::new(Align2::RIGHT_CENTER.anchor_size(around.left_center(), size), true);
    let sides = if around.center().x >= bounds.center().x { [right, left] } else { [left, right] };
    let mut places = Vec::from(sides.map(|place| Place { cost: side_cost, ..place }));

    // A label that is wider than its item starts at the item, so that its badge is not beside a neighbour.
    let centre = around.center().x;
    let to_first_badge = ((width.min(outline.width()) - BADGE_SIZE) / 2.0).max(0.0);
    let to_end = ((outline.width() - BADGE_SIZE) / 2.0).max(0.0);
    for y in [around.bottom() + BADGE_SIZE / 2.0, around.top() - BADGE_SIZE / 2.0] {
        for shift in [to_first_badge, 0.0, to_end] {
            places.push(Place::from_badge(pos2(centre - shift, y), width, false));
            places.push(Place::from_badge(pos2(centre + shift, y), width, true));
        }
    }
    places
}

#[cfg(test)]
mod tests {
    use super::*;
    use run::pictures::scene::Target;
    use sim::whiteboard::{DiagramItem, ItemStyle};

    fn cell(left: f32, top: f32, text: &str) -> (Rect, DiagramItem) {
        (Rect::from_min_size(pos2(left, top), vec2(40.0, 30.0)), DiagramItem::new(text, ItemStyle::Plain))
    }

    /// Places a mark on the cells that say “book”, with a label of this width.
    fn place(items: &[(Rect, DiagramItem)], frames: &[Rect], has_time_axis: bool, width: f32) -> PlacedMark {
        let mark = Mark {
            index: 0,
            phrase: String::new(),
            label: Some("chosen".to_owned()),
            target: Target { item_words: vec!["book".to_owned()], ..Target::default() },
            moment: None,
            description: String::new(),
        };
        let obstacles = Vec::from_iter(items.iter().map(|(rect, _)| *rect));
        let texts = Vec::from_iter(obstacles.iter().map(|rect| rect.shrink(6.0)));
        let drawing = Drawing {
            dots: &[],
            arrow_points: &[],
            items,
            obstacles: &obstacles,
            texts: &texts,
            lines: &[],
            frames,
            tracks: &[Rect::from_min_size(pos2(0.0, 172.0), vec2(300.0, 28.0))],
            bounds: Rect::from_min_size(Pos2::ZERO, vec2(300.0, 200.0)),
            is_table: !has_time_axis,
            has_time_axis,
        };
        place_marks(&[mark], drawing, &mut |_| width).remove(0)
    }

    #[test]
    fn neighbours_share_an_outline_and_a_label_needs_room() {
        let items = [cell(0.0, 30.0, "book"), cell(43.0, 30.0, "book"), cell(86.0, 30.0, "bike")];
        let placed = place(&items, &[], false, 40.0);
        assert_eq!(placed.outlines.len(), 1);
        assert_eq!(placed.outlines[0].rect, items[0].0.union(items[1].0));
        assert!(placed.label.is_some_and(|label| items.iter().all(|(rect, _)| !rect.intersects(label))));
        assert_eq!(place(&items, &[], false, 400.0).label, None);
    }

    #[test]
    fn a_surrounded_cell_has_a_leader_line_that_crosses_no_text() {
        let items = Vec::from_iter((0..9_u8).map(|index| {
            let text = if index == 4 { "book" } else { "bike" };
            cell(80.0 + 44.0 * f32::from(index % 3), 40.0 + 34.0 * f32::from(index / 3), text)
        }));
        let placed = place(&items, &[], false, 60.0);
        assert!(placed.label.is_some());
        let leader = Rect::from_points(&placed.leaders[0]);
        assert!(items.iter().all(|(rect, _)| !rect.shrink(6.0).intersects(leader)));
    }

    #[test]
    fn a_label_on_a_time_axis_is_not_beside_its_bar() {
        let bar = cell(100.0, 80.0, "book");
        let placed = place(std::slice::from_ref(&bar), &[], true, 60.0);
        assert!(bar.0.x_range().contains(placed.badge.x));
    }

    #[test]
    fn a_label_keeps_out_of_another_meters_track() {
        let placed = place(&[cell(100.0, 138.0, "book")], &[], true, 60.0);
        assert!(placed.label.is_some_and(|label| label.bottom() < 172.0));
    }

    #[test]
    fn a_mark_on_the_members_of_a_frame_uses_the_frame() {
        let items = [cell(10.0, 30.0, "book"), cell(120.0, 30.0, "book")];
        let frame = items[0].0.union(items[1].0).expand(4.0);
        let placed = place(&items, &[frame], false, 40.0);
        assert_eq!(Vec::from_iter(placed.outlines.iter().map(|outline| outline.rect)), [frame]);
    }
}
