//! Places the labels of a diagram's values, periods, arrows and waits.

use eframe::egui::{Pos2, Rect, Vec2, vec2};
use run::pictures::diagram::{Anchor, Arrow, MessageDiagram, PeriodKind, Tint};
use sim::time::Span;
use sim::trace::timeline_data::MessageOutcome;

use super::geometry::{BREAK_SIGN_SIZE, Flow, Geometry, ValueSizes, distance_to_path, point_on};
use super::placer::{Candidate, Placer, around, beside_path, path_crosses};
use crate::geometry::nearest_point;
use crate::widgets::marks::BADGE_SIZE;

/// The space between a value and its frame.
pub(super) const VALUE_PADDING: Vec2 = vec2(6.0, 3.0);
/// The cost of a label that hides a piece of an arrow. The costs of other flaws are relative to it.
pub(super) const ARROW_COST: f32 = 8.0;
/// The cost of a label that is close to an arrow that it does not belong to.
pub(super) const RIVAL_COST: f32 = 4.0;
/// How many of the other arrows nearby are considered when an arrow is labelled.
const MAX_RIVALS: usize = 24;
/// The width at which a label wraps where time runs to the right.
const LABEL_WIDTH: f32 = 210.0;
/// How many spots along a period are tried for its label.
const PERIOD_SPOTS: usize = 12;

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
    /// Whether it names a marked arrow.
    pub is_marked: bool,
    /// The position in the list of marks of the mark whose badge it begins with.
    pub badge: Option<usize>,
    /// Whether the badge comes after the text, which keeps it next to the marked item.
    pub is_badge_last: bool,
    /// For a value, the position of its event.
    pub owner: Option<Pos2>,
    /// Whether a line runs behind it.
    pub is_crossed: bool,
    /// Whether its text runs upwards.
    pub is_turned: bool,
    /// What it is about, if it is too far away for that to be obvious.
    pub leader: Option<Pos2>,
}

impl Label {
    /// Where its badge is, if it has one.
    pub fn badge_rect(&self) -> Rect {
        badge_within(self.rect, self.is_badge_last)
    }
}

pub(super) fn badge_within(label: Rect, is_last: bool) -> Rect {
    let radius = BADGE_SIZE / 2.0;
    let x = if is_last { label.right() - radius } else { label.left() + radius };
    square(Pos2::new(x, label.center().y), radius)
}

pub(super) struct Labeller<'a> {
    pub diagram: &'a MessageDiagram,
    pub geometry: &'a Geometry,
    measure: Measure<'a>,
    pub placer: Placer,
    pub labels: Vec<Label>,
    /// The items that have a label already, such as a mark's.
    pub described: Vec<Anchor>,
    /// What all the marks outline or point at, apart from arrows.
    pub marked: Vec<Rect>,
}

/// The room that `values` need beside their event.
pub(super) fn value_size(
    diagram: &MessageDiagram,
    measure: Measure<'_>,
    flow: Flow,
    values: &[String],
) -> Vec2 {
    if values.is_empty() {
        return Vec2::ZERO;
    }
    let text = value_text(values);
    measure_label(measure, &text, value_style(diagram, &text), value_width(flow))
}

fn measure_label(measure: Measure<'_>, text: &str, style: Style, wrap_width: f32) -> Vec2 {
    match style {
        _ if text.is_empty() => Vec2::ZERO,
        Style::Value => measure(text, style, wrap_width) + 2.0 * VALUE_PADDING,
        _ => measure(text, style, wrap_width),
    }
}

/// A short value has no frame, unless there are longer numbers, which it should look like.
fn value_style(diagram: &MessageDiagram, text: &str) -> Style {
    let is_short = |text: &str| text.chars().count() <= 2;
    let mut values = diagram.points.iter().flat_map(|point| &point.values);
    if is_short(text) && !values.any(|value| !is_short(value) && value.parse::<i64>().is_ok()) {
        Style::ShortValue
    } else {
        Style::Value
    }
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

pub(super) fn arrow_text(arrow: &Arrow) -> String {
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

pub(super) fn square(centre: Pos2, radius: f32) -> Rect {
    Rect::from_center_size(centre, Vec2::splat(2.0 * radius))
}

impl<'a> Labeller<'a> {
    pub fn new(diagram: &'a MessageDiagram, geometry: &'a Geometry, measure: Measure<'a>) -> Self {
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
        if let Some(strip) = geometry.strip {
            placer.reserve(strip);
        }
        for (period, area) in diagram.periods.iter().zip(&geometry.periods) {
            if !matches!(period.kind, PeriodKind::Congestion { .. }) {
                placer.avoid_area(*area, ARROW_COST * 0.7);
            }
        }
        for (_, stripe) in geometry.breaks.iter().filter(|_| flow == Flow::Rightwards) {
            for lane in geometry.lanes_with_break_sign(diagram, *stripe) {
                let sign = square(flow.pos(stripe.center().x, lane), BREAK_SIGN_SIZE / 2.0 - 1.0);
                placer.avoid_area(sign, RIVAL_COST);
            }
        }
        placer.avoid_path(&geometry.cut, ARROW_COST);

        Self {
            diagram,
            geometry,
            measure,
            placer,
            labels: Vec::new(),
            described: Vec::new(),
            marked: Vec::new(),
        }
    }

    /// A label that has its size, but no position yet.
    pub fn label(&self, text: String, style: Style, tint: Tint) -> Label {
        let flow = self.geometry.flow;
        let wrap_width =
            if style == Style::Value { value_width(flow) } else { flow.pick(LABEL_WIDTH, 130.0) };
        self.wrapped_label(text, style, tint, wrap_width)
    }

    fn wrapped_label(&self, text: String, style: Style, tint: Tint, wrap_width: f32) -> Label {
        let size = measure_label(self.measure, &text, style, wrap_width);
        let rect = Rect::from_min_size(Pos2::ZERO, size);
        Label {
            rect,
            text,
            style,
            wrap_width,
            tint,
            is_violation: false,
            is_marked: false,
            badge: None,
            is_badge_last: false,
            owner: None,
            is_crossed: false,
            is_turned: false,
            leader: None,
        }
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
    pub fn outwards(&self, lane: usize) -> Vec2 {
        self.geometry.flow.pos(0.0, if self.geometry.has_values_beyond(lane) { 1.0 } else { -1.0 }).to_vec2()
    }

    pub fn label_values(&mut self, sizes: &ValueSizes) {
        let Self { diagram, geometry, .. } = *self;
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
            let style = value_style(diagram, &text);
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

    /// The periods that still need a label. Arrows or notes say what an operation or a role is.
    fn unlabelled_periods(&self) -> Vec<usize> {
        let periods = &self.diagram.periods;
        // A partition that takes several bands is labelled once.
        let is_repeat = |index: usize| {
            periods[..index].last().is_some_and(|previous| {
                previous.kind == PeriodKind::Partition && previous.start == periods[index].start
            })
        };
        let needs_label = |index: &usize| match periods[*index].kind {
            PeriodKind::Operation | PeriodKind::Role(_) => false,
            PeriodKind::Partition if is_repeat(*index) => false,
            _ => !self.described.contains(&Anchor::Period(*index)),
        };
        (0..periods.len()).filter(needs_label).collect()
    }

    /// Labels the periods whose label fits inside them. The text runs along the lanes.
    pub fn label_inside_periods(&mut self) {
        let flow = self.geometry.flow;
        for index in self.unlabelled_periods() {
            let period = &self.diagram.periods[index];
            if matches!(period.kind, PeriodKind::Congestion { .. }) {
                self.label_congestion(index);
                continue;
            }

            let area = self.geometry.periods[index];
            let label = self.label(period.label.clone(), Style::Label, period.tint);
            let length = label.rect.width();
            let size = flow.pos(length, label.rect.height()).to_vec2();

            let inset = ((flow.along(area.size()) - length) / 2.0).min(10.0);
            let spots = (0..PERIOD_SPOTS).map(|step| {
                let along = flow.along(area.min.to_vec2()) + inset + step as f32 * 24.0 + length / 2.0;
                let centre = flow.pos(along, flow.across(area.center().to_vec2()));
                (Rect::from_center_size(centre, size), step as f32 * 0.2)
            });
            let candidates: Vec<_> = spots.filter(|(rect, _)| area.contains_rect(*rect)).collect();
            if let Some((rect, _)) = self.placer.place(&candidates, f32::INFINITY) {
                // The period's own fill is its background.
                self.labels.push(Label { rect, is_turned: flow == Flow::Downwards, ..label });
                self.described.push(Anchor::Period(index));
            }
        }
    }

    /// Labels a band across the lanes at its top edge, or failing that, further in.
    fn label_congestion(&mut self, index: usize) {
        let area = self.geometry.periods[index];
        let text = self.diagram.periods[index].label.clone();
        let label = self.wrapped_label(text, Style::Label, Tint::Plain, (area.width() - 12.0).max(120.0));
        let size = label.rect.size();

        let spot = |step: usize| {
            let centre = area.center_top() + vec2(0.0, 3.0 + size.y / 2.0 + 14.0 * step as f32);
            (Rect::from_center_size(centre, size), step as f32)
        };
        let candidates: Vec<Candidate> = (0..PERIOD_SPOTS).map(spot).collect();
        if self.place(label, &candidates, 3.0 * ARROW_COST, None) {
            self.described.push(Anchor::Period(index));
        }
    }

    pub fn label_beside_periods(&mut self) {
        let flow = self.geometry.flow;
        for index in self.unlabelled_periods() {
            let period = &self.diagram.periods[index];
            let area = self.geometry.periods[index];
            let label = self.label(period.label.clone(), Style::Label, period.tint);
            let size = label.rect.size();

            let spots = |shift: f32| {
                let start = flow.along(area.min.to_vec2()) + shift;
                let end = (start + flow.along(size)).min(flow.along(area.max.to_vec2()));
                let across = [area.min, area.max].map(|corner| flow.across(corner.to_vec2()));
                let spots = around(flow.rect([start, end], across), size, flow.pos(0.0, -1.0).to_vec2(), 1);
                spots.into_iter().map(move |(rect, cost)| (rect, cost + shift * 0.015))
            };
            let shifts = (0..PERIOD_SPOTS).map(|step| step as f32 * 20.0);
            let candidates: Vec<_> =
                shifts.take_while(|shift| *shift < flow.along(area.size())).flat_map(spots).collect();
            self.place(label, &candidates, 3.0 * ARROW_COST, None);
        }
    }

    /// The distance from `position` to the nearest of these arrows.
    pub fn distance_to_arrows(&self, arrows: &[usize], position: Pos2) -> f32 {
        let distances = arrows.iter().map(|arrow| distance_to_path(&self.geometry.arrows[*arrow], position));
        distances.fold(f32::INFINITY, f32::min)
    }

    /// The arrows that come near any of the candidates, apart from `own`.
    pub fn rivals(&self, own: &[usize], candidates: &[Candidate]) -> Vec<usize> {
        let paths = &self.geometry.arrows;
        let region = candidates.iter().fold(Rect::NOTHING, |region, (rect, _)| region.union(*rect));
        let is_rival =
            |other: &usize| !own.contains(other) && Rect::from_points(&paths[*other]).intersects(region);
        (0..paths.len()).filter(is_rival).take(MAX_RIVALS).collect()
    }

    /// Spots beside any of these arrows. One that is near another arrow would mislead, so it costs more.
    pub fn beside_arrows(&self, arrows: &[usize], size: Vec2) -> Vec<Candidate> {
        let paths = &self.geometry.arrows;
        let mut candidates: Vec<Candidate> =
            arrows.iter().flat_map(|arrow| beside_path(&paths[*arrow], size, 0.45)).collect();

        // A long arrow that has ended can spare a piece for its label, which then cannot be taken for a neighbour's.
        for arrow in arrows.iter().filter(|arrow| self.diagram.arrows[**arrow].ended_by.is_some()) {
            let path = &paths[*arrow];
            let extent = Rect::from_points(path).size();
            let is_steep = extent.y > extent.x.max(4.0 * size.y);
            let is_wide = self.geometry.flow == Flow::Downwards && extent.x > size.x + 56.0;
            if is_steep || is_wide {
                let spot = |share| Rect::from_center_size(point_on(path, share).0, size);
                // The placer will charge for hiding the arrow itself.
                let cost = RIVAL_COST * 0.8 - ARROW_COST;
                candidates.extend([0.5, 0.4, 0.6, 0.3, 0.7].map(|share| (spot(share), cost)));
            }
        }

        let rivals = self.rivals(arrows, &candidates);
        for (rect, cost) in &mut candidates {
            if rivals.iter().any(|rival| path_crosses(&paths[*rival], rect.expand2(vec2(14.0, 7.0)))) {
                *cost += RIVAL_COST;
            }
            if self.distance_to_arrows(&rivals, rect.center())
                < self.distance_to_arrows(arrows, rect.center())
            {
                *cost += ARROW_COST;
            }
        }
        candidates
    }

    /// Gives each fan one label, the marked ones first.
    pub fn label_arrows(&mut self, is_marked: impl Fn(usize) -> bool) {
        let arrows = &self.diagram.arrows;
        let members = |fan: usize| (fan..arrows.len()).filter(move |arrow| arrows[*arrow].fan == fan);
        let mut fans: Vec<usize> = (0..arrows.len()).filter(|arrow| arrows[*arrow].fan == *arrow).collect();
        fans.retain(|fan| !self.described.contains(&Anchor::Arrow(*fan)));
        fans.sort_by_cached_key(|fan| !members(*fan).any(&is_marked));

        for fan in fans {
            // The label goes with the arrows of the fan that matter most.
            let rank = |arrow: usize| (is_marked(arrow), !arrows[arrow].fate.is_lost());
            let best = members(fan).map(rank).max();
            let chosen: Vec<usize> = members(fan).filter(|arrow| Some(rank(*arrow)) == best).collect();

            let label = self.label(arrow_text(&arrows[fan]), Style::Label, arrows[fan].tint);
            let label = Label { is_marked: members(fan).any(&is_marked), ..label };
            let candidates = self.beside_arrows(&chosen, label.rect.size());
            self.place(label, &candidates, 2.6 * ARROW_COST, None);
        }
    }

    pub fn label_notes(&mut self) {
        for (index, point) in self.diagram.points.iter().enumerate() {
            let Some(note) = point.note.clone().filter(|_| !self.described.contains(&Anchor::Point(index)))
            else {
                continue;
            };
            let label =
                Label { is_violation: point.is_violation, ..self.label(note, Style::Aside, Tint::Plain) };
            let item = square(self.geometry.points[index], 5.0);
            let candidates = around(item, label.rect.size(), self.outwards(point.lane.unwrap_or(0)), 4);
            self.place(label, &candidates, 3.0 * ARROW_COST, Some(item));
        }
    }

    /// Says how long the wait before `column` was, in or beside its stripe. Returns whether there was room.
    pub fn label_break(&mut self, column: usize, stripe: Rect) -> bool {
        let wait = roughly(self.diagram.columns[column].wait.unwrap_or(Span::ZERO));
        [format!("{wait} later"), wait.to_string()].into_iter().any(|text| {
            let label = self.label(text, Style::Aside, Tint::Plain);
            let spot = |centre: Pos2, cost: f32| (Rect::from_center_size(centre, label.rect.size()), cost);
            let beyond = vec2(0.0, label.rect.height() / 2.0 + 2.0);
            let candidates = match self.geometry.flow {
                Flow::Rightwards => {
                    let inside = beyond + vec2(0.0, 2.0 * BREAK_SIGN_SIZE);
                    vec![
                        spot(stripe.center_bottom() + beyond, 0.0),
                        spot(stripe.center_top() - beyond, 3.0),
                        spot(stripe.center_bottom() - inside, 2.0),
                        spot(stripe.center_top() + inside, 4.0),
                    ]
                }
                Flow::Downwards => (0..=16)
                    .map(|step| step as f32 / 16.0)
                    .map(|share| spot(stripe.right_center().lerp(stripe.left_center(), share), share * 0.8))
                    .collect(),
            };
            self.place(label, &candidates, 2.0 * ARROW_COST, None)
        })
    }

    /// Says whom each waiting message is for, near its open circle, together with its label if there is room for both.
    pub fn label_waiting_arrows(&mut self) {
        let Self { diagram, geometry, .. } = *self;
        let flow = geometry.flow;
        for (index, arrow) in diagram.arrows.iter().enumerate().filter(|(_, arrow)| arrow.is_waiting) {
            // The last two points of the path are the ends of its track.
            let [.., start, end] = geometry.arrows[index][..] else { continue };
            let spots = |size: Vec2| {
                let mut spots = Vec::new();
                for step in (0..PERIOD_SPOTS).map(|step| step as f32) {
                    let back = 11.0 + step * flow.pick(24.0, 10.0) + flow.along(size) / 2.0;
                    if step > 0.0 && back + flow.along(size) / 2.0 > start.distance(end) {
                        break;
                    }
                    let on_track = Rect::from_center_size(end - flow.pos(back, 0.0).to_vec2(), size);
                    let aside = flow.pos(0.0, flow.across(size) / 2.0 + 2.0).to_vec2();
                    // On its own track, a label cannot be taken for a neighbour's. The placer will charge for hiding the line.
                    spots.push((on_track, step * 0.4 - ARROW_COST));
                    spots.push((on_track.translate(-aside), step * 0.4 + RIVAL_COST));
                }
                spots
            };

            let receiver = format!("for {}", diagram.lanes[arrow.to].actor);
            if flow == Flow::Rightwards && !self.described.contains(&Anchor::Arrow(index)) {
                // Tracks are close together, so a second line would cover a neighbour.
                let text = format!("{}, {receiver}", arrow.label);
                let label =
                    self.wrapped_label(text, Style::Label, arrow.tint, start.distance(end).max(LABEL_WIDTH));
                let candidates = spots(label.rect.size());
                if self.place(label, &candidates, 2.6 * ARROW_COST, None) {
                    self.described.push(Anchor::Arrow(index));
                    continue;
                }
            }

            let label = self.label(receiver, Style::Aside, arrow.tint);
            let candidates = spots(label.rect.size());
            self.place(label, &candidates, 2.6 * ARROW_COST, None);
        }
    }

    /// Says what a cross means, unless a mark, a partition or a crash does. In move mode, it may be the learner's doing.
    pub fn label_losses(&mut self, is_marked: impl Fn(usize) -> bool) {
        let Self { diagram, geometry, .. } = *self;
        let is_in_partition = |end: Pos2| {
            let mut periods = diagram.periods.iter().zip(&geometry.periods);
            periods.any(|(period, area)| period.kind.is_partition() && area.expand(1.0).contains(end))
        };

        let mut fans = Vec::new();
        for (index, (arrow, path)) in diagram.arrows.iter().zip(&geometry.arrows).enumerate() {
            let Some(&end) = path.last().filter(|_| arrow.fate.is_lost()) else { continue };
            let text = match arrow.fate {
                MessageOutcome::DroppedByCommand if diagram.is_taking_moves => "dropped",
                MessageOutcome::ReceiverDown => continue,
                _ if is_marked(index) || is_in_partition(end) || fans.contains(&arrow.fan) => continue,
                _ => "lost",
            };
            fans.push(arrow.fan);

            let label = self.label(text.to_owned(), Style::Aside, Tint::Plain);
            let candidates = around(square(end, 6.0), label.rect.size(), Vec2::X, 1);
            self.place(label, &candidates, ARROW_COST, None);
        }
    }

    pub fn label_held_arrows(&mut self) {
        let diagram = self.diagram;
        let time = |event| diagram.point_index(event).map(|point| diagram.points[point].at);
        let arrows = diagram.arrows.iter().enumerate();
        let mut links = Vec::new();
        for (index, arrow) in arrows.filter(|(index, arrow)| arrow.was_held && arrow.fan == *index) {
            // One label says it for the whole link.
            if links.contains(&(arrow.from, arrow.to)) {
                continue;
            }
            links.push((arrow.from, arrow.to));

            let text = match arrow.ended_by.and_then(time).zip(time(arrow.sent_by)) {
                Some((end, start)) => format!("held for {}", roughly(end.since(start))),
                None => "held".to_owned(),
            };
            let label = self.label(text, Style::Aside, arrow.tint);
            let candidates = beside_path(&self.geometry.arrows[index], label.rect.size(), 0.3);
            self.place(label, &candidates, ARROW_COST, None);
        }
    }
}
