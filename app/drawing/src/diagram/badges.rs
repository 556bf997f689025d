//! Outlines what a diagram's marks point at, and places their badges.

use eframe::egui::{Pos2, Rect, Vec2, vec2};
use run::pictures::diagram::{Anchor, Tint};
use run::pictures::scene::Mark;
use sim::trace::timeline_data::MessageOutcome;

use super::geometry::point_on;
use super::labels::{ARROW_COST, Label, Labeller, RIVAL_COST, Style, arrow_text, badge_within, square};
use super::placer::{Candidate, around};
use crate::geometry::nearest_point;
use crate::widgets::marks::BADGE_SIZE;

/// The space between a badge and its label.
pub(super) const BADGE_GAP: f32 = 5.0;
/// The distance from a marked event to its outline.
const OUTLINE_RADIUS: f32 = 9.0;
/// Marked events on neighbouring lanes share an outline if they are at most this far apart along the lanes.
pub(super) const MAX_GROUP_SPREAD: f32 = 70.0;
/// How many separate parts of one mark get a badge.
const MAX_BADGES_PER_MARK: usize = 4;
/// A badge that is further than this from its item is joined to it by a line.
const MAX_BADGE_DISTANCE: f32 = 6.0;
/// A badge clearly belongs to its arrow only if every other arrow is this much further away.
const MIN_RIVAL_MARGIN: f32 = 16.0;

/// A part of a mark that is not an arrow.
struct Item {
    rect: Rect,
    /// Where its badge should go.
    side: Vec2,
    is_outlined: bool,
}

fn gap_between(one: Rect, other: Rect) -> f32 {
    one.distance_to_pos(nearest_point(other, one.center()))
}

fn is_left_of(label: Rect, item: Rect) -> bool {
    label.center().x < item.center().x - 1.0
}

impl Labeller<'_> {
    /// Places the badges of all marks. Returns the outlines, each with the position of its mark in the list.
    pub fn label_marks(&mut self, marks: &[Mark], anchors: &[Vec<Anchor>]) -> Vec<(usize, Rect)> {
        let parts: Vec<_> = anchors.iter().map(|anchors| self.parts_of(anchors)).collect();
        let mut outlines = Vec::new();
        for (index, (items, _)) in parts.iter().enumerate() {
            for item in items {
                self.marked.push(item.rect);
                if item.is_outlined {
                    self.placer.avoid_area(item.rect, ARROW_COST / 2.0);
                    outlines.push((index, item.rect));
                }
            }
        }

        // A badge can go anywhere along an arrow, so those come last. The latest events are the most hemmed in.
        let mut order: Vec<usize> = (0..marks.len()).rev().collect();
        order.sort_by_key(|index| !parts[*index].1.is_empty());
        for index in order {
            let (items, arrows) = &parts[index];
            self.label_mark(index, &marks[index], items, arrows);
        }

        // A mark's label replaces the note of its event.
        for (_, anchors) in marks.iter().zip(anchors).filter(|(mark, _)| mark.label.is_some()) {
            self.described.extend(anchors.iter().filter_map(|anchor| match *anchor {
                Anchor::Point(point) | Anchor::Command { point, .. } => Some(Anchor::Point(point)),
                _ => None,
            }));
        }
        outlines
    }

    fn badge(&self, mark: usize, text: String) -> Label {
        let label = self.label(text, Style::Mark, Tint::Plain);
        let text_width = if label.text.is_empty() { 0.0 } else { BADGE_GAP + label.rect.width() };
        let size = vec2(BADGE_SIZE + text_width, label.rect.height().max(BADGE_SIZE));
        Label { rect: Rect::from_min_size(Pos2::ZERO, size), badge: Some(mark), ..label }
    }

    /// What a mark points at: the items that get a badge beside them, and the arrows that get one along them.
    fn parts_of(&self, anchors: &[Anchor]) -> (Vec<Item>, Vec<usize>) {
        let Self { diagram, geometry, .. } = *self;
        let mut events = Vec::new();
        let mut arrows = Vec::new();
        let mut items: Vec<(Rect, Vec2, bool)> = Vec::new();
        for anchor in anchors {
            match *anchor {
                // Halfway along a message that waits, a badge would seem to say that it was sent then.
                Anchor::Arrow(arrow) if diagram.arrows[arrow].was_held => {
                    events.push((diagram.arrows[arrow].from, geometry.arrows[arrow][0]));
                }
                Anchor::Arrow(arrow) => arrows.push(arrow),
                Anchor::ArrowEnd(arrow) => {
                    let end = geometry.arrows[arrow].last().copied().unwrap_or_default();
                    match diagram.arrows[arrow].fate {
                        MessageOutcome::Delivered => events.push((diagram.arrows[arrow].to, end)),
                        _ => items.push((square(end, 7.0), geometry.flow.pick(Vec2::X, Vec2::Y), false)),
                    }
                }
                Anchor::Point(point) => match diagram.points[point].lane {
                    Some(lane) => events.push((lane, geometry.points[point])),
                    None => items.push((square(geometry.points[point], 14.0), self.outwards(0), false)),
                },
                Anchor::Command { point, lane } => {
                    let along = geometry.columns[diagram.points[point].column];
                    events.push((lane, geometry.flow.pos(along, geometry.lanes[lane])));
                }
                Anchor::Period(period) => items.push((geometry.periods[period], self.outwards(0), true)),
                Anchor::Lane(lane) => {
                    items.push((
                        square(geometry.flow.pos(12.0, geometry.lanes[lane]), 2.0),
                        self.outwards(0),
                        false,
                    ));
                }
            }
        }

        let groups =
            self.group(events).into_iter().map(|(lane, outline)| (outline, self.outwards(lane), true));
        items.splice(0..0, groups);
        let items = items.into_iter().map(|(rect, side, is_outlined)| Item { rect, side, is_outlined });
        (items.collect(), arrows)
    }

    fn label_mark(&mut self, index: usize, mark: &Mark, items: &[Item], arrows: &[usize]) {
        let diagram = self.diagram;
        // The first badge carries the mark's label.
        let mut text = mark.label.clone();

        let mut fans: Vec<usize> = arrows.iter().map(|arrow| diagram.arrows[*arrow].fan).collect();
        fans.sort_unstable();
        fans.dedup();
        for fan in fans.into_iter().take(MAX_BADGES_PER_MARK) {
            let members: Vec<usize> =
                arrows.iter().copied().filter(|arrow| diagram.arrows[*arrow].fan == fan).collect();
            // Without a label of its own, the badge goes with the message's.
            let label = match text.take() {
                Some(text) => self.badge(index, text),
                None if self.described.contains(&Anchor::Arrow(fan)) => self.badge(index, String::new()),
                None => {
                    self.described.push(Anchor::Arrow(fan));
                    let arrow = &diagram.arrows[fan];
                    Label { tint: arrow.tint, ..self.badge(index, arrow_text(arrow)) }
                }
            };
            self.place_badge_on_arrows(label, &members);
        }

        for (position, item) in items.iter().enumerate().take(MAX_BADGES_PER_MARK) {
            let is_first = position == 0 && arrows.is_empty();
            // A part that another mark outlines too is left to that mark's badge.
            if is_first || self.marked.iter().filter(|other| **other == item.rect).count() == 1 {
                let label = self.badge(index, text.take().unwrap_or_default());
                self.place_badge(label, item.rect, item.side, is_first);
            }
        }
    }

    fn place_badge_on_arrows(&mut self, label: Label, arrows: &[usize]) {
        let mut candidates = self.beside_arrows(arrows, label.rect.size());
        let rivals = self.rivals(arrows, &candidates);
        for (rect, cost) in &mut candidates {
            let badge = badge_within(*rect, self.is_badge_last(*rect, arrows)).center();
            let margin = self.distance_to_arrows(&rivals, badge) - self.distance_to_arrows(arrows, badge);
            *cost += 2.0 * ARROW_COST * (1.0 - margin / MIN_RIVAL_MARGIN).max(0.0);
        }

        match self.placer.place(&candidates, f32::INFINITY) {
            Some((rect, is_crossed)) => {
                let is_badge_last = self.is_badge_last(rect, arrows);
                self.labels.push(Label { rect, is_crossed, is_badge_last, ..label });
            }
            None => {
                let middle = point_on(&self.geometry.arrows[arrows[0]], 0.5).0;
                self.place_badge(label, square(middle, 2.0), Vec2::X, true);
            }
        }
    }

    /// Whether the end of a label is much nearer to its arrows than its beginning.
    fn is_badge_last(&self, label: Rect, arrows: &[usize]) -> bool {
        let distance = |is_last: bool| self.distance_to_arrows(arrows, badge_within(label, is_last).center());
        distance(true) + BADGE_SIZE / 2.0 < distance(false)
    }

    /// Spots for a label, by how clearly its badge would belong to `item`. `own` is the item and its value.
    fn beside_item(&self, item: Rect, own: &[Rect], size: Vec2, side: Vec2, rings: usize) -> Vec<Candidate> {
        let mut candidates = around(item, size, side, rings);
        for value in own.iter().filter(|value| **value != item) {
            let both = Rect::from_x_y_ranges(item.x_range(), item.union(*value).y_range());
            candidates.extend(around(both, size, side, 1));
            candidates
                .extend(around(*value, size, side, 1).into_iter().map(|(rect, cost)| (rect, cost + 2.0)));
        }

        let badges: Vec<Rect> =
            self.labels.iter().filter(|label| label.badge.is_some()).map(|label| label.rect).collect();
        let values = self.labels.iter().filter(|label| label.owner.is_some()).map(|label| label.rect);
        let rivals: Vec<Rect> = self
            .marked
            .iter()
            .copied()
            .chain(values)
            .filter(|rival| !own.iter().any(|own| rival.contains_rect(*own)))
            .collect();

        for (rect, cost) in &mut candidates {
            let badge = badge_within(*rect, is_left_of(*rect, item));
            let gap = own.iter().map(|own| gap_between(badge, *own)).fold(f32::INFINITY, f32::min);
            *cost += (gap - 3.0).max(0.0) * 0.3;
            if rivals.iter().any(|rival| gap_between(badge, *rival) < gap + 5.0) {
                *cost += ARROW_COST;
            }
            // A label that runs along another event's value would seem to describe it.
            if rivals.iter().any(|rival| rival.expand2(vec2(0.0, 8.0)).intersects(*rect)) {
                *cost += RIVAL_COST;
            }
            // Two badges in a row would seem to share a label.
            if badges.iter().any(|other| other.expand2(vec2(18.0, 2.0)).intersects(*rect)) {
                *cost += ARROW_COST;
            }
        }
        candidates
    }

    /// If there is no room for the label near its item, the badge is placed alone. One that is not needed must touch its item.
    fn place_badge(&mut self, label: Label, item: Rect, side: Vec2, is_needed: bool) {
        let flow = self.geometry.flow;
        let Some(mark) = label.badge else { return };
        let mut own = vec![item];
        if flow.along(item.size()) > MAX_GROUP_SPREAD {
            own[0] = Rect::from_min_size(item.min, flow.pos(BADGE_SIZE, flow.across(item.size())).to_vec2());
        } else if item.size().max_elem() <= 2.0 * OUTLINE_RADIUS + 1.0 {
            let values =
                self.labels.iter().filter(|label| label.owner.is_some_and(|owner| item.contains(owner)));
            own.extend(values.map(|value| value.rect));
        }
        let item = own[0];

        // Where time runs downwards, events are so close together that a label further away would seem to be another's.
        let with_text =
            (!label.text.is_empty()).then_some(flow.pick((5, f32::INFINITY), (1, 2.5 * ARROW_COST)));
        let alone = if is_needed { (8, f32::INFINITY) } else { (1, 1.6 * ARROW_COST) };
        let attempts = with_text.map(|limits| (label, limits)).into_iter();
        for (label, (rings, max_cost)) in attempts.chain([(self.badge(mark, String::new()), alone)]) {
            let candidates = self.beside_item(item, &own, label.rect.size(), side, rings);
            let Some((rect, is_crossed)) = self.placer.place(&candidates, max_cost) else { continue };

            let mut label = Label { rect, is_crossed, is_badge_last: is_left_of(rect, item), ..label };
            let badge = label.badge_rect();
            let is_adjacent = own.iter().any(|own| gap_between(badge, *own) <= MAX_BADGE_DISTANCE);
            label.leader = (!is_adjacent).then(|| nearest_point(item, badge.center()));
            self.placer.avoid_area(rect.expand2(vec2(18.0, 0.0)), RIVAL_COST);
            self.labels.push(label);
            return;
        }
    }

    /// Outlines marked events, together wherever that takes in no other event. Returns each outline with its first lane, largest first.
    fn group(&self, mut events: Vec<(usize, Pos2)>) -> Vec<(usize, Rect)> {
        let flow = self.geometry.flow;
        let on_lanes =
            self.diagram.points.iter().zip(&self.geometry.points).filter(|(point, _)| point.lane.is_some());
        let others: Vec<Pos2> = on_lanes
            .map(|(_, position)| *position)
            .filter(|position| events.iter().all(|(_, marked)| marked != position))
            .collect();

        events.sort_by_key(|(lane, _)| *lane);
        let mut groups: Vec<([usize; 2], Rect)> = Vec::new();
        for (lane, position) in events {
            let outline = square(position, OUTLINE_RADIUS);
            let group = groups.iter_mut().find(|([_, last], group)| {
                let joined = group.union(outline);
                lane <= last + 1
                    && flow.along(joined.size()) <= flow.pick(MAX_GROUP_SPREAD, MAX_GROUP_SPREAD / 2.0)
                    && !others.iter().any(|other| joined.shrink(3.0).contains(*other))
            });
            match group {
                Some(([_, last], group)) => {
                    *last = lane;
                    *group = group.union(outline);
                }
                None => groups.push(([lane, lane], outline)),
            }
        }

        groups.sort_by_key(|([first, last], _)| std::cmp::Reverse(last - first));
        groups.into_iter().map(|([first, _], outline)| (first, outline)).collect()
    }
}
