//! Lays out a diagram: its geometry, the outlines of its marks, and as many labels as fit, the most important first.

use eframe::egui::{Pos2, Rect, Vec2, vec2};
use run::diagram::{Anchor, Arrow, MessageDiagram, PeriodKind, Tint};
use run::scene::Mark;
use sim::time::Span;
use sim::timeline_data::MessageOutcome;

use super::geometry::{Flow, Geometry, ValueSizes, distance_to_path, point_on};
use super::placer::{Candidate, Placer, around, beside_path, path_crosses};
use crate::widgets::marks::BADGE_SIZE;
use crate::within::nearest_point;

/// The space between a badge and its label.
pub(super) const BADGE_GAP: f32 = 5.0;
/// The space between a value and its frame.
pub(super) const VALUE_PADDING: Vec2 = vec2(6.0, 3.0);
/// The distance from a marked event to its outline.
const OUTLINE_RADIUS: f32 = 9.0;
/// Marked events on neighbouring lanes share an outline if they are at most this far apart along the lanes.
const MAX_GROUP_SPREAD: f32 = 70.0;
/// How many separate parts of one mark get a badge.
const MAX_BADGES_PER_MARK: usize = 4;
/// The room along its lane that a marked event gets, so that its badge cannot be taken for a neighbour's.
const MARKED_EVENT_ROOM: Vec2 = vec2(52.0, 18.0);
const MAX_TRAILING_ROOM: f32 = 130.0;
/// A badge that is further than this from its item is joined to it by a line.
const MAX_BADGE_DISTANCE: f32 = 6.0;
/// The cost of a label that hides a piece of an arrow. The costs of other flaws are relative to it.
const ARROW_COST: f32 = 8.0;
/// The cost of a label that is close to an arrow that it does not belong to.
const RIVAL_COST: f32 = 4.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Style {
    /// The label of a message or a period.
    Label,
    /// What is said in passing, such as the length of a wait.
    Aside,
    /// A framed value.
    Value,
    /// A value that is too short to need a frame.
    ShortValue,
    Mark,
}

/// Returns the size of a text, given the width at which to wrap it.
pub(super) type Measure<'a> = &'a dyn Fn(&str, Style, f32) -> Vec2;

#[derive(Clone, Debug)]
pub(super) struct Label {
    /// Includes the badge or the frame.
    pub rect: Rect,
    pub text: String,
    pub style: Style,
    pub wrap_width: f32,
    pub tint: Tint,
    pub is_violation: bool,
    /// The position in the list of marks of the mark whose badge it begins with.
    pub badge: Option<usize>,
    /// Whether the badge follows the text instead, because its item is on that side.
    pub is_badge_last: bool,
    /// For a value, the position of its event.
    pub owner: Option<Pos2>,
    /// Whether a line runs behind it.
    pub is_crossed: bool,
    /// What it is about, if it is too far away for that to be obvious.
    pub leader: Option<Pos2>,
}

impl Label {
    /// Where its badge is, if it has one.
    pub fn badge_rect(&self) -> Rect {
        badge_within(self.rect, self.is_badge_last)
    }
}

fn badge_within(label: Rect, is_last: bool) -> Rect {
    let radius = BADGE_SIZE / 2.0;
    square(
        if is_last {
            label.right_center() - vec2(radius, 0.0)
        } else {
            label.left_center() + vec2(radius, 0.0)
        },
        radius,
    )
}

fn gap_between(one: Rect, other: Rect) -> f32 {
    one.distance_to_pos(nearest_point(other, one.center()))
}

#[derive(Clone, Debug, Default)]
pub(super) struct Layout {
    pub geometry: Geometry,
    pub labels: Vec<Label>,
    /// What each mark points at.
    pub anchors: Vec<Vec<Anchor>>,
    /// Each with the position of its mark in the list.
    pub outlines: Vec<(usize, Rect)>,
}

struct Labeller<'a> {
    diagram: &'a MessageDiagram,
    geometry: &'a Geometry,
    measure: Measure<'a>,
    placer: Placer,
    labels: Vec<Label>,
    /// The items that a mark's label describes, so that they need no note of their own.
    described: Vec<Anchor>,
    /// What all the marks outline or point at, apart from arrows.
    marked: Vec<Rect>,
    /// The columns whose waits have a label.
    labelled_breaks: Vec<usize>,
}

/// A part of a mark that is not an arrow.
struct Item {
    rect: Rect,
    /// Where its badge should go.
    side: Vec2,
    is_outlined: bool,
}

impl Layout {
    pub fn new(
        diagram: &MessageDiagram,
        marks: &[Mark],
        flow: Flow,
        room: Vec2,
        spacing: Option<f32>,
        measure: Measure<'_>,
    ) -> Self {
        let size = |text: String| measure_label(measure, &text, value_style(&text), value_width(flow));
        let mut values = ValueSizes {
            points: diagram.points.iter().map(|point| size(value_text(&point.values))).collect(),
            lanes: diagram.lanes.iter().map(|lane| size(value_text(lane.first_value.as_slice()))).collect(),
            trailing: 0.0,
        };
        let anchors: Vec<Vec<Anchor>> = marks.iter().map(|mark| diagram.anchors(&mark.target)).collect();
        for (mark, anchor) in
            marks.iter().zip(&anchors).flat_map(|(mark, own)| own.iter().map(move |one| (mark, one)))
        {
            let point = match *anchor {
                Anchor::Point(point) => Some(point),
                Anchor::ArrowEnd(arrow) => {
                    diagram.arrows[arrow].ended_by.and_then(|end| diagram.point_index(end))
                }
                _ => None,
            };
            if let Some(point) = point {
                let room = flow.pos(flow.along(MARKED_EVENT_ROOM), 0.0).to_vec2();
                values.points[point] = values.points[point].max(room);
                let is_last = diagram.points[point].column + 2 >= diagram.columns.len();
                if let Some(label) = mark.label.as_ref().filter(|_| is_last && flow == Flow::Rightwards) {
                    let width = measure(label, Style::Mark, MAX_TRAILING_ROOM).x + BADGE_SIZE;
                    values.trailing = values.trailing.max(width);
                }
            }
        }
        let mut geometry = Geometry::new(diagram, flow, room, &values, spacing);

        let mut labeller = Labeller::new(diagram, &geometry, measure);
        labeller.label_values(&values);
        labeller.label_periods(true);
        let parts: Vec<_> = anchors.iter().map(|anchors| labeller.parts_of(anchors)).collect();
        let mut outlines = Vec::new();
        for (index, (items, _)) in parts.iter().enumerate() {
            for item in items {
                labeller.marked.push(item.rect);
                if item.is_outlined {
                    labeller.placer.avoid_area(item.rect, ARROW_COST / 2.0);
                    outlines.push((index, item.rect));
                }
            }
        }
        // A badge can go anywhere along an arrow, so those come last. The latest events are the most hemmed in.
        let mut order: Vec<usize> = (0..marks.len()).rev().collect();
        order.sort_by_key(|index| !parts[*index].1.is_empty());
        for index in order {
            let (items, arrows) = &parts[index];
            labeller.label_mark(index, &marks[index], &anchors[index], items, arrows);
        }
        labeller.label_arrows(&anchors);
        labeller.label_periods(false);
        labeller.label_asides();

        let Labeller { labels, labelled_breaks, .. } = labeller;
        // A stripe without its label would be a riddle.
        geometry.breaks.retain(|(column, _)| labelled_breaks.contains(column));
        Self { geometry, labels, anchors, outlines }
    }

    /// Whether any event, arrow or period is marked, so that the rest should recede.
    pub fn has_marks(&self) -> bool {
        self.anchors.iter().flatten().any(|anchor| !matches!(anchor, Anchor::Lane(_)))
    }

    /// The position in the list of a mark that outlines the event at `position`.
    pub fn mark_at(&self, position: Pos2) -> Option<usize> {
        let is_point = |outline: &Rect| self.geometry.flow.along(outline.size()) <= MAX_GROUP_SPREAD;
        self.outlines
            .iter()
            .find(|(_, outline)| is_point(outline) && outline.shrink(3.0).contains(position))
            .map(|(mark, _)| *mark)
    }

    /// The position in the list of a mark that points at an arrow.
    pub fn mark_of_arrow(&self, arrow: usize) -> Option<usize> {
        self.anchors.iter().position(|anchors| is_arrow_among(anchors, arrow))
    }
}

pub(super) fn is_arrow_among(anchors: &[Anchor], arrow: usize) -> bool {
    anchors.contains(&Anchor::Arrow(arrow)) || anchors.contains(&Anchor::ArrowEnd(arrow))
}

fn measure_label(measure: Measure<'_>, text: &str, style: Style, wrap_width: f32) -> Vec2 {
    match style {
        _ if text.is_empty() => Vec2::ZERO,
        Style::Value => measure(text, style, wrap_width) + 2.0 * VALUE_PADDING,
        _ => measure(text, style, wrap_width),
    }
}

fn value_style(text: &str) -> Style {
    if text.chars().count() <= 2 { Style::ShortValue } else { Style::Value }
}

fn value_width(flow: Flow) -> f32 {
    flow.pick(150.0, 84.0)
}

/// A list whose items have several words has one item on each line.
fn value_text(values: &[String]) -> String {
    let lines = |value: &String| match value.split(", ").all(|item| item.contains([' ', '='])) {
        true => value.replace(", ", "\n"),
        false => value.clone(),
    };
    values.iter().map(lines).collect::<Vec<_>>().join("\n")
}

fn arrow_text(arrow: &Arrow) -> String {
    match arrow.folded.len() {
        0 => arrow.label.clone(),
        repeats => format!("{} ×{}", arrow.label, repeats + 1),
    }
}

/// A duration to two significant digits.
pub(super) fn roughly(span: Span) -> Span {
    let unit = 10_u64.pow(span.0.checked_ilog10().unwrap_or(0).saturating_sub(1));
    Span(span.0.saturating_add(unit / 2) / unit * unit)
}

fn square(centre: Pos2, radius: f32) -> Rect {
    Rect::from_center_size(centre, Vec2::splat(2.0 * radius))
}

fn is_left_of(label: Rect, item: Rect) -> bool {
    label.center().x < item.center().x - 1.0
}

impl<'a> Labeller<'a> {
    fn new(diagram: &'a MessageDiagram, geometry: &'a Geometry, measure: Measure<'a>) -> Self {
        let flow = geometry.flow;
        let mut placer = Placer::new(Rect::from_min_size(Pos2::ZERO, geometry.size).shrink(1.0));
        for lane in &geometry.lanes {
            // Where time runs downwards, most labels are wider than the gap between two lanes.
            let line = [flow.pos(0.0, *lane), flow.pos(flow.along(geometry.size), *lane)];
            placer.avoid_path(&line, flow.pick(ARROW_COST * 1.2, ARROW_COST / 4.0));
        }
        for (arrow, path) in diagram.arrows.iter().zip(&geometry.arrows) {
            placer.avoid_path(path, ARROW_COST);
            if let Some(end) = path.last().filter(|_| arrow.ended_by.is_some()) {
                placer.reserve(square(*end, 4.0));
            }
        }
        for (_, position) in
            diagram.points.iter().zip(&geometry.points).filter(|(point, _)| point.lane.is_some())
        {
            placer.reserve(square(*position, 3.0));
        }
        for area in &geometry.periods {
            placer.avoid_area(*area, ARROW_COST * 0.7);
        }
        Self {
            diagram,
            geometry,
            measure,
            placer,
            labels: Vec::new(),
            described: Vec::new(),
            marked: Vec::new(),
            labelled_breaks: Vec::new(),
        }
    }

    /// A label that has its size, but no position yet.
    fn label(&self, text: String, style: Style, tint: Tint) -> Label {
        let flow = self.geometry.flow;
        let wrap_width = if style == Style::Value { value_width(flow) } else { flow.pick(210.0, 130.0) };
        let size = measure_label(self.measure, &text, style, wrap_width);
        let rect = Rect::from_min_size(Pos2::ZERO, size);
        Label {
            rect,
            text,
            style,
            wrap_width,
            tint,
            is_violation: false,
            badge: None,
            is_badge_last: false,
            owner: None,
            is_crossed: false,
            leader: None,
        }
    }

    fn badge(&self, mark: usize, text: String) -> Label {
        let label = self.label(text, Style::Mark, Tint::Plain);
        let text_width = if label.text.is_empty() { 0.0 } else { BADGE_GAP + label.rect.width() };
        let size = vec2(BADGE_SIZE + text_width, label.rect.height().max(BADGE_SIZE));
        Label { rect: Rect::from_min_size(Pos2::ZERO, size), badge: Some(mark), ..label }
    }

    /// Returns whether there was a spot for it. If it ends up far from `item`, a line leads there.
    fn place(&mut self, label: Label, candidates: &[Candidate], max_cost: f32, item: Option<Rect>) -> bool {
        let Some((rect, is_crossed)) = self.placer.place(candidates, max_cost) else { return false };
        let leader = item
            .filter(|item| !item.expand(12.0).intersects(rect))
            .map(|item| nearest_point(item, rect.center()));
        self.labels.push(Label { rect, is_crossed, leader, ..label });
        true
    }

    /// The direction from a lane to the side that has most room.
    fn outwards(&self, lane: usize) -> Vec2 {
        self.geometry.flow.pos(0.0, if self.geometry.has_values_beyond(lane) { 1.0 } else { -1.0 }).to_vec2()
    }

    fn label_values(&mut self, sizes: &ValueSizes) {
        let (diagram, geometry) = (self.diagram, self.geometry);
        let first_values = diagram.lanes.iter().enumerate().map(|(index, lane)| {
            let position =
                geometry.flow.pos(geometry.flow.along(sizes.lanes[index]) / 2.0 + 1.0, geometry.lanes[index]);
            (lane.first_value.as_slice(), Some(index), position, false)
        });
        let changes = diagram.points.iter().zip(&geometry.points);
        let changes =
            changes.map(|(point, position)| (&point.values[..], point.lane, *position, point.is_violation));

        for (values, lane, position, is_violation) in first_values.chain(changes) {
            let Some(lane) = lane.filter(|_| !values.is_empty()) else { continue };
            let text = value_text(values);
            let style = value_style(&text);
            let label = Label { is_violation, owner: Some(position), ..self.label(text, style, Tint::Plain) };
            let item = square(position, 7.0);
            // A value stays level with its event, on either side of the lane, unless that would hide several arrows.
            let mut candidates = around(item, label.rect.size(), self.outwards(lane), 2);
            for (rect, cost) in &mut candidates {
                let shift = geometry.flow.along(rect.center() - position).abs();
                let is_level = shift < geometry.flow.along(rect.size()) / 2.0;
                *cost *= if style == Style::Value { 2.5 } else { 12.0 };
                *cost += if is_level { shift * 0.1 } else { 2.0 * ARROW_COST };
            }
            self.place(label, &candidates, f32::INFINITY, Some(item));
        }
    }

    /// Labels the periods whose label fits inside them, or else the others.
    fn label_periods(&mut self, inside: bool) {
        let (diagram, geometry) = (self.diagram, self.geometry);
        for (index, (period, area)) in diagram.periods.iter().zip(&geometry.periods).enumerate() {
            // An operation's arrows or notes say what it is, and a partition that takes several lines is labelled once.
            let is_repeat = diagram.periods[..index].last().is_some_and(|previous| {
                period.kind == PeriodKind::Partition
                    && (&previous.label, previous.start) == (&period.label, period.start)
            });
            if period.kind == PeriodKind::Operation
                || is_repeat
                || self.described.contains(&Anchor::Period(index))
            {
                continue;
            }
            let label = self.label(period.label.clone(), Style::Label, period.tint);
            let size = label.rect.size();

            let steps = (0..12).map(|step| step as f32);
            if inside {
                let spot = |step: f32| {
                    let corner = area.left_center() + vec2(10.0 + step * 24.0, -size.y / 2.0);
                    (Rect::from_min_size(corner, size), step * 0.2)
                };
                let candidates: Vec<_> =
                    steps.map(spot).filter(|(rect, _)| area.contains_rect(*rect)).collect();
                if let Some((rect, _)) = self.placer.place(&candidates, f32::INFINITY) {
                    // The period's own fill is its background.
                    self.labels.push(Label { rect, ..label });
                    self.described.push(Anchor::Period(index));
                }
            } else {
                let flow = geometry.flow;
                let spots = |step: f32| {
                    let start = flow.along(area.min.to_vec2()) + step * 20.0;
                    let end = (start + flow.along(size)).min(flow.along(area.max.to_vec2()));
                    let part = flow
                        .rect([start, end], [area.min, area.max].map(|corner| flow.across(corner.to_vec2())));
                    let spots = around(part, size, flow.pos(0.0, -1.0).to_vec2(), 1).into_iter();
                    spots.map(move |(rect, cost)| (rect, cost + step * 0.3))
                };
                let steps = steps.take_while(|step| step * 20.0 < flow.along(area.size()));
                let candidates: Vec<_> = steps.flat_map(spots).collect();
                self.place(label, &candidates, 3.0 * ARROW_COST, None);
            }
        }
    }

    /// What a mark points at: the items that get a badge beside them, and the arrows that get one along them.
    fn parts_of(&self, anchors: &[Anchor]) -> (Vec<Item>, Vec<usize>) {
        let (diagram, geometry) = (self.diagram, self.geometry);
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
                        _ => items.push((square(end, 7.0), Vec2::X, false)),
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

    fn label_mark(
        &mut self,
        index: usize,
        mark: &Mark,
        anchors: &[Anchor],
        items: &[Item],
        arrows: &[usize],
    ) {
        let (diagram, geometry) = (self.diagram, self.geometry);
        // The first badge that finds a spot carries the mark's label.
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
            let middle = square(point_on(&geometry.arrows[members[0]], 0.5).0, 2.0);
            let candidates = self.beside_arrows(&members, label.rect.size());
            let Some((rect, is_crossed)) = self.placer.place(&candidates, f32::INFINITY) else {
                self.place_badge(label, middle, Vec2::X, true);
                continue;
            };
            let distance = |is_last: bool| {
                let centre = badge_within(rect, is_last).center();
                members
                    .iter()
                    .map(|arrow| distance_to_path(&geometry.arrows[*arrow], centre))
                    .fold(f32::INFINITY, f32::min)
            };
            let is_badge_last = distance(true) + BADGE_SIZE < distance(false);
            self.labels.push(Label { rect, is_crossed, is_badge_last, ..label });
        }
        for (position, item) in items.iter().enumerate().take(MAX_BADGES_PER_MARK) {
            let is_first = position == 0 && arrows.is_empty();
            // A part that another mark outlines too is left to that mark's badge.
            if is_first || self.marked.iter().filter(|other| **other == item.rect).count() == 1 {
                let label = self.badge(index, text.take().unwrap_or_default());
                self.place_badge(label, item.rect, item.side, is_first);
            }
        }

        if mark.label.is_some() {
            self.described.extend(anchors.iter().filter_map(|anchor| match *anchor {
                Anchor::Point(point) | Anchor::Command { point, .. } => Some(Anchor::Point(point)),
                _ => None,
            }));
        }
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
        let badges = self.labels.iter().filter(|label| label.badge.is_some()).map(|label| label.rect);
        let values = self.labels.iter().filter(|label| label.owner.is_some()).map(|label| label.rect);
        let rivals: Vec<Rect> = self
            .marked
            .iter()
            .copied()
            .chain(values)
            .filter(|rival| !own.iter().any(|own| rival.contains_rect(*own)))
            .collect();
        let badges: Vec<Rect> = badges.collect();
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
            .filter(|position| events.iter().all(|event| event.1 != *position))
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
                Some(([_, last], group)) => (*last, *group) = (lane, group.union(outline)),
                None => groups.push(([lane, lane], outline)),
            }
        }
        groups.sort_by_key(|([first, last], _)| std::cmp::Reverse(last - first));
        groups.into_iter().map(|([first, _], outline)| (first, outline)).collect()
    }

    /// Spots beside any of these arrows. One that is nearer to another arrow would mislead, so it costs more.
    fn beside_arrows(&self, arrows: &[usize], size: Vec2) -> Vec<Candidate> {
        let paths = &self.geometry.arrows;
        let mut candidates: Vec<Candidate> =
            arrows.iter().flat_map(|arrow| beside_path(&paths[*arrow], size, 0.45)).collect();
        // A steep arrow that has ended can spare a piece for its label, which then cannot be taken for a neighbour's.
        for arrow in arrows.iter().filter(|arrow| self.diagram.arrows[**arrow].ended_by.is_some()) {
            let (start, end) = (point_on(&paths[*arrow], 0.0).0, point_on(&paths[*arrow], 1.0).0);
            if (end.y - start.y).abs() > (end.x - start.x).abs().max(4.0 * size.y) {
                let spot = |share| Rect::from_center_size(point_on(&paths[*arrow], share).0, size);
                candidates.extend(
                    [0.5, 0.4, 0.6, 0.3, 0.7].map(|share| (spot(share), RIVAL_COST * 0.8 - ARROW_COST)),
                );
            }
        }

        let region = candidates.iter().fold(Rect::NOTHING, |region, (rect, _)| region.union(*rect));
        let is_rival =
            |other: &usize| !arrows.contains(other) && Rect::from_points(&paths[*other]).intersects(region);
        let rivals: Vec<usize> = (0..paths.len()).filter(is_rival).take(24).collect();
        for (rect, cost) in &mut candidates {
            if rivals.iter().any(|rival| path_crosses(&paths[*rival], rect.expand2(vec2(14.0, 7.0)))) {
                *cost += RIVAL_COST;
            }
        }
        candidates
    }

    fn label_arrows(&mut self, anchors: &[Vec<Anchor>]) {
        let arrows = &self.diagram.arrows;
        let members = |fan: usize| (fan..arrows.len()).filter(move |arrow| arrows[*arrow].fan == fan);
        let is_marked = |fan: usize| {
            members(fan).any(|arrow| anchors.iter().any(|anchors| is_arrow_among(anchors, arrow)))
        };
        let mut fans: Vec<usize> = (0..arrows.len()).filter(|arrow| arrows[*arrow].fan == *arrow).collect();
        fans.retain(|fan| !self.described.contains(&Anchor::Arrow(*fan)));
        fans.sort_by_cached_key(|fan| !is_marked(*fan));

        for fan in fans {
            let label = self.label(arrow_text(&arrows[fan]), Style::Label, arrows[fan].tint);
            // The label goes with the arrows of the fan that matter most.
            let rank = |arrow: &usize| {
                (
                    anchors.iter().any(|anchors| is_arrow_among(anchors, *arrow)),
                    !arrows[*arrow].fate.is_lost(),
                )
            };
            let best = members(fan).map(|arrow| rank(&arrow)).max();
            let chosen: Vec<usize> = members(fan).filter(|arrow| Some(rank(arrow)) == best).collect();
            let candidates = self.beside_arrows(&chosen, label.rect.size());
            self.place(label, &candidates, 2.6 * ARROW_COST, None);
        }
    }

    /// Labels the facts, the waits and the held messages.
    fn label_asides(&mut self) {
        let (diagram, geometry) = (self.diagram, self.geometry);
        for (index, point) in diagram.points.iter().enumerate() {
            let Some(note) = point.note.clone().filter(|_| !self.described.contains(&Anchor::Point(index)))
            else {
                continue;
            };
            let label =
                Label { is_violation: point.is_violation, ..self.label(note, Style::Aside, Tint::Plain) };
            let item = square(geometry.points[index], 5.0);
            let candidates = around(item, label.rect.size(), self.outwards(point.lane.unwrap_or(0)), 4);
            self.place(label, &candidates, 3.0 * ARROW_COST, Some(item));
        }

        for (column, area) in &geometry.breaks {
            let wait = roughly(diagram.columns[*column].wait.unwrap_or(Span::ZERO));
            for text in [format!("{wait} later"), wait.to_string()] {
                let label = self.label(text, Style::Aside, Tint::Plain);
                let size = label.rect.size();
                let beyond = vec2(0.0, size.y / 2.0 + 2.0);
                let ends = [(area.center_bottom() + beyond, 0.0), (area.center_top() - beyond, 1.0)];
                let within = (0..=16).map(|step| {
                    (area.right_center().lerp(area.left_center(), step as f32 / 16.0), step as f32 * 0.05)
                });
                let spots: Vec<(Pos2, f32)> = geometry.flow.pick(ends.to_vec(), within.collect());
                let candidates: Vec<_> = spots
                    .into_iter()
                    .map(|(centre, cost)| (Rect::from_center_size(centre, size), cost))
                    .collect();
                if self.place(label, &candidates, 2.0 * ARROW_COST, None) {
                    self.labelled_breaks.push(*column);
                    break;
                }
            }
        }

        for (index, arrow) in
            diagram.arrows.iter().enumerate().filter(|(index, arrow)| arrow.was_held && arrow.fan == *index)
        {
            let time = |event| diagram.point_index(event).map(|point| diagram.points[point].at);
            let text = match arrow.ended_by.and_then(time).zip(time(arrow.sent_by)) {
                Some((end, start)) => format!("held for {}", roughly(end.since(start))),
                None => "held".to_owned(),
            };
            let label = self.label(text, Style::Aside, arrow.tint);
            let candidates = beside_path(&geometry.arrows[index], label.rect.size(), 0.3);
            self.place(label, &candidates, ARROW_COST, None);
        }
    }
}
