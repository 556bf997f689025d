//! Where a diagram's lanes, events, arrows and periods go.
//!
//! The code thinks in two axes, *along* the lanes and *across* them, so that it serves both directions of time.

use actions::within::Within;
use eframe::egui::{Pos2, Rect, Vec2, pos2, vec2};
use run::pictures::diagram::{Arrow, MessageDiagram, Period, PeriodKind};
use sim::EventId;
use sim::trace::timeline_data::MessageOutcome;

/// Each spacing that is tried is this fraction of the one before.
const SPACING_STEP: f32 = 0.94;
/// A diagram that outgrows its room shrinks to this fraction of it, so that it can then stay still for a while.
const GROWING_FILL: f32 = 0.6;
/// The least distance between two columns, as a fraction of an arrow's length along the lanes.
const COLUMN_FRACTION: f32 = 0.26;
const MIN_COLUMN_GAP: f32 = 7.0;
const MAX_LANE_GAP: f32 = 220.0;
/// A lost message ends close enough to its receiver to show where it was going.
const MAX_LOSS_DISTANCE: f32 = 48.0;
/// The height of the two slashes that interrupt a lane during a long wait.
pub(super) const BREAK_SIGN_SIZE: f32 = 12.0;
/// The most that one arrow of a finished diagram takes of the room.
const MAX_ARROW_FRACTION: f32 = 0.7;
const CORNER_RADIUS: f32 = 9.0;
/// The space between two values on one lane.
const VALUE_GAP: f32 = 5.0;
/// The typical width of a letter in a bar's label, and the room that the label needs besides.
const LETTER_WIDTH: f32 = 7.2;
const BAR_PADDING: f32 = 36.0;

/// The room along the lanes that waiting messages get after the last event, for their labels.
const WAITING_ROOM: Vec2 = vec2(180.0, 44.0);
/// The length of the strip for the next move, and the most that it takes of the room.
const STRIP_LENGTH: Vec2 = vec2(240.0, 104.0);
const MAX_STRIP_FRACTION: f32 = 0.34;
/// The least length of an arrow along the lanes while the learner makes moves.
const MIN_MOVE_SPACING: Vec2 = vec2(84.0, 34.0);
/// The least distance between two moves.
const MIN_MOVE_GAP: Vec2 = vec2(44.0, 16.0);
/// How far the cut runs on beyond the outermost lanes.
const CUT_OVERHANG: f32 = 26.0;
/// The cut passes up to this far after its events, so that it does not cover a message that joins two of them.
const MAX_CUT_SHIFT: f32 = 30.0;

/// The direction in which time runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Flow {
    #[default]
    Rightwards,
    Downwards,
}

impl Flow {
    pub fn for_width(width: f32) -> Self {
        if width < 500.0 { Self::Downwards } else { Self::Rightwards }
    }

    pub fn pick<T>(self, rightwards: T, downwards: T) -> T {
        match self {
            Self::Rightwards => rightwards,
            Self::Downwards => downwards,
        }
    }

    pub fn pos(self, along: f32, across: f32) -> Pos2 {
        self.pick(pos2(along, across), pos2(across, along))
    }

    pub fn rect(self, along: [f32; 2], across: [f32; 2]) -> Rect {
        Rect::from_two_pos(self.pos(along[0], across[0]), self.pos(along[1], across[1]))
    }

    pub fn along(self, vector: Vec2) -> f32 {
        self.pick(vector.x, vector.y)
    }

    pub fn across(self, vector: Vec2) -> f32 {
        self.pick(vector.y, vector.x)
    }
}

/// The room that the values need.
pub(super) struct ValueSizes {
    /// One for each point, which is zero if it has neither a value nor a mark.
    pub points: Vec<Vec2>,
    /// The size of each lane's first value.
    pub lanes: Vec<Vec2>,
    /// The room that a mark's label needs after the last column.
    pub trailing: f32,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Geometry {
    pub flow: Flow,
    /// The factor by which texts are enlarged, along with the shapes that hold them.
    pub text_scale: f32,
    /// The size of the drawing. If it is longer than the room for it, it scrolls.
    pub size: Vec2,
    /// Each lane's position across.
    pub lanes: Vec<f32>,
    pub lane_gap: f32,
    /// The least length of an arrow along the lanes.
    pub spacing: f32,
    /// Each column's position along the lanes.
    pub columns: Vec<f32>,
    /// Where whatever is still going on ends.
    pub now: f32,
    pub points: Vec<Pos2>,
    /// Each arrow's path. That of a message in flight leads to where it is heading.
    pub arrows: Vec<Vec<Pos2>>,
    pub periods: Vec<Rect>,
    /// The corners of the cut, if there is one.
    pub cut: Vec<Pos2>,
    /// Each long wait, with the index of the column that ends it.
    pub breaks: Vec<(usize, Rect)>,
    /// In move mode, the end of the drawing is kept free for the preview of a move, so that showing one moves nothing.
    pub strip: Option<Rect>,
}

impl Geometry {
    /// `spacing` is that of the previous layout, if the diagram has only grown since then.
    pub fn new(
        diagram: &MessageDiagram,
        flow: Flow,
        room: Vec2,
        values: &ValueSizes,
        spacing: Option<f32>,
        text_scale: f32,
    ) -> Self {
        let mut geometry = Self { flow, text_scale, ..Self::default() };
        geometry.place_lanes(diagram, flow.across(room), values);

        let strip_length = flow.along(STRIP_LENGTH).min(flow.along(room) * MAX_STRIP_FRACTION).round();
        let reserved = if diagram.awaits_move() { strip_length } else { 0.0 };
        let available = flow.along(room) - reserved;

        let widest = if diagram.is_finished { available * MAX_ARROW_FRACTION } else { 210.0 };
        let widest = flow.pick(widest, 80.0);
        let narrowest = flow.pick(24.0, 13.0);
        // Moves keep many arrows open at once, which would tangle, so their diagram scrolls sooner.
        let narrowest = if diagram.awaits_move() { flow.along(MIN_MOVE_SPACING) } else { narrowest };
        geometry.spacing = spacing.unwrap_or(widest);
        let mut length = geometry.place_columns(diagram, geometry.spacing, values);
        if length > available {
            // Moves come one at a time, so their diagram need not stay still.
            let is_growing = spacing.is_some() && !diagram.is_taking_moves;
            let wanted = available * if is_growing { GROWING_FILL } else { 1.0 };
            while length > wanted && geometry.spacing > narrowest {
                geometry.spacing = (geometry.spacing * SPACING_STEP).max(narrowest);
                length = geometry.place_columns(diagram, geometry.spacing, values);
            }
        }
        let length = length.max(available).ceil();
        geometry.size = flow.pos(length + reserved, flow.across(room)).to_vec2();
        if diagram.is_taking_moves {
            geometry.now = length - 8.0;
        }
        if diagram.awaits_move() {
            geometry.strip = Some(flow.rect([length, length + reserved], [0.0, flow.across(room)]));
        }

        let top = geometry.lanes.first().copied().unwrap_or_default();
        let position = |lane: Option<usize>, column: usize| {
            flow.pos(geometry.columns[column], lane.map_or(top, |lane| geometry.lanes[lane]))
        };
        geometry.points = diagram.points.iter().map(|point| position(point.lane, point.column)).collect();
        geometry.periods = diagram.periods.iter().map(|period| geometry.period(diagram, period)).collect();
        geometry.cut = cut_corners(diagram, &geometry);
        geometry.place_breaks(diagram);
        let mut tracks = Vec::new();
        geometry.arrows =
            diagram.arrows.iter().map(|arrow| geometry.path(diagram, arrow, &mut tracks)).collect();
        geometry.route_waiting_arrows(diagram);
        geometry
    }

    /// Whether a lane's values go on its far side, which is where the last lane has room.
    pub fn has_values_beyond(&self, lane: usize) -> bool {
        lane > 0 && lane + 1 == self.lanes.len()
    }

    /// The least distance between two columns.
    pub fn column_gap(&self) -> f32 {
        (self.spacing * COLUMN_FRACTION).max(MIN_COLUMN_GAP)
    }

    pub fn along_of(&self, diagram: &MessageDiagram, event: EventId) -> f32 {
        self.columns.get(diagram.column_of(event)).copied().unwrap_or_default()
    }

    /// The positions of the outermost lanes, widened by `margin`.
    pub fn span(&self, margin: f32) -> [f32; 2] {
        let end = |lane: Option<&f32>| lane.copied().unwrap_or_default();
        [end(self.lanes.first()) - margin, end(self.lanes.last()) + margin]
    }

    fn place_lanes(&mut self, diagram: &MessageDiagram, breadth: f32, values: &ValueSizes) {
        let flow = self.flow;
        let count = diagram.lanes.len();
        let margin = |lane: usize, least: f32| {
            let on_lane =
                diagram.points.iter().zip(&values.points).filter(|(point, _)| point.lane == Some(lane));
            let sizes = on_lane.map(|(_, size)| size).chain(values.lanes.get(lane));
            let widest = sizes.map(|size| flow.across(*size)).fold(0.0, f32::max);
            let for_values =
                if widest > 0.0 { widest + flow.pick(44.0 * self.text_scale, 14.0) } else { 0.0 };
            least.max(for_values).min(breadth * 0.32)
        };
        // Below a board there is little room, and waiting messages need it between the lanes.
        let least = match (diagram.is_taking_moves, diagram.is_finished) {
            (true, false) => 27.0,
            (true, true) => 42.0,
            (false, _) => 54.0,
        };
        let least: f32 = flow.pick(least, 40.0);
        // The first lane's bars take up its margin, so their notes need more.
        let has_bars =
            diagram.periods.iter().any(|period| period.kind == PeriodKind::Bar && period.lane == 0);
        let for_bars =
            if has_bars && diagram.is_finished { flow.pick(50.0 * self.text_scale, 0.0) } else { 0.0 };
        let near = margin(0, least.max(for_bars));
        let far = margin(count.saturating_sub(1), least);

        let gaps = count.saturating_sub(1) as f32;
        self.lane_gap = ((breadth - near - far) / gaps.max(1.0)).min(MAX_LANE_GAP * self.text_scale);
        let first = near + (breadth - near - far - self.lane_gap * gaps) / 2.0;
        self.lanes = (0..count).map(|lane| (first + self.lane_gap * lane as f32).round()).collect();
    }

    /// Returns the length that the diagram needs.
    fn place_columns(&mut self, diagram: &MessageDiagram, arrow_length: f32, values: &ValueSizes) -> f32 {
        let flow = self.flow;
        let min_gap = if diagram.awaits_move() { flow.along(MIN_MOVE_GAP) } else { MIN_COLUMN_GAP };
        let gap = (arrow_length * COLUMN_FRACTION).max(min_gap);
        let mut sent_from = vec![None; diagram.columns.len()];
        for arrow in &diagram.arrows {
            if let Some(end) = arrow.ended_by {
                let latest = &mut sent_from[diagram.column_of(end)];
                *latest = (*latest).max(Some(diagram.column_of(arrow.sent_by)));
            }
        }

        // A bar is long enough for its label, as far as an arrow's length allows.
        let bars = diagram.periods.iter().filter(|period| period.kind == PeriodKind::Bar);
        let bars = bars.filter_map(|bar| {
            let wanted = bar.label.chars().count() as f32 * LETTER_WIDTH * self.text_scale + BAR_PADDING;
            Some((diagram.column_of(bar.start?), diagram.column_of(bar.end?), wanted.min(arrow_length)))
        });
        let bars = Vec::from_iter(bars);

        // For each lane, the position from which there is room for another value.
        let mut free_from: Vec<f32> = values.lanes.iter().map(|size| flow.along(*size) + VALUE_GAP).collect();
        let mut points = diagram.points.iter().zip(&values.points).peekable();
        self.columns.clear();
        for (index, column) in diagram.columns.iter().enumerate() {
            let step = if column.wait.is_some() {
                self.break_length() + 2.0 * gap.min(self.flow.pick(16.0, 5.0))
            } else {
                gap
            };
            let mut along = self.columns.last().map_or(flow.pick(34.0, 22.0), |previous| previous + step);
            if let Some(sent) = sent_from[index].and_then(|sent: usize| self.columns.get(sent)) {
                along = along.max(sent + arrow_length);
            }

            for (start, _, length) in bars.iter().filter(|(_, end, _)| *end == index) {
                along = along.max(self.columns.get(*start).map_or(0.0, |start| start + length));
            }

            let mut halves = Vec::new();
            while let Some((point, size)) = points.next_if(|(point, _)| point.column == index) {
                halves.extend(
                    point
                        .lane
                        .filter(|_| flow.along(*size) > 0.0)
                        .map(|lane| (lane, flow.along(*size) / 2.0)),
                );
            }
            along = halves.iter().map(|(lane, half)| free_from[*lane] + half).fold(along, f32::max).round();
            for (lane, half) in halves {
                free_from[lane] = along + half + VALUE_GAP;
            }
            self.columns.push(along);
        }

        // There is always room for one more arrow, so that sending a message moves nothing.
        let last = self.columns.last().copied().unwrap_or_default();
        let in_flight = arrow_length.min(flow.pick(48.0, 20.0));
        let is_open = |arrow: &Arrow| arrow.is_waiting || (arrow.was_held && arrow.ended_by.is_none());
        let needs_waiting_room = diagram.awaits_move() || diagram.arrows.iter().any(is_open);
        self.now =
            last + if needs_waiting_room { flow.along(WAITING_ROOM) * self.text_scale } else { in_flight };
        free_from.into_iter().fold((self.now + 8.0).max(last + values.trailing), f32::max)
    }

    /// The positions of the lanes that get two slashes in this break. The bar of a node that is down or paused takes their place.
    pub fn lanes_with_break_sign(&self, diagram: &MessageDiagram, stripe: Rect) -> Vec<f32> {
        let is_covered = |lane: f32| {
            let sign =
                Rect::from_center_size(self.flow.pos(stripe.center().x, lane), Vec2::splat(BREAK_SIGN_SIZE));
            diagram.periods.iter().zip(&self.periods).any(|(period, bar)| {
                matches!(period.kind, PeriodKind::Down | PeriodKind::Paused) && bar.intersects(sign)
            })
        };
        self.lanes.iter().copied().filter(|lane| !is_covered(*lane)).collect()
    }

    fn break_length(&self) -> f32 {
        self.flow.pick(28.0, 18.0)
    }

    fn place_breaks(&mut self, diagram: &MessageDiagram) {
        let half = self.break_length() / 2.0;
        let across = self.flow.pick(self.span(BREAK_SIGN_SIZE * 0.75), [0.0, self.size.x]);
        for index in (1..self.columns.len()).filter(|index| diagram.columns[*index].wait.is_some()) {
            let middle = (self.columns[index - 1] + self.columns[index]) / 2.0;
            self.breaks.push((index, self.flow.rect([middle - half, middle + half], across)));
        }
    }

    fn period(&self, diagram: &MessageDiagram, period: &Period) -> Rect {
        let start = period.start.map_or(0.0, |event| self.along_of(diagram, event));
        // What is still in force runs off the edge, so that it does not seem to have ended.
        let open_end = match period.kind {
            PeriodKind::Operation => self.now,
            // The next move may end it.
            _ if diagram.awaits_move() => self.now + 8.0,
            _ => self.flow.along(self.size) + CORNER_RADIUS,
        };
        let end = period.end.map_or(open_end, |event| self.along_of(diagram, event));

        let lane = self.lanes[period.lane];
        let earlier = diagram.periods.iter().take_while(|other| !std::ptr::eq(*other, period));
        let mut unfinished = earlier.filter(|other| {
            other.lane == period.lane && other.end.is_none_or(|end| Some(end) > period.start)
        });
        let across = match period.kind {
            PeriodKind::Operation => [lane - 4.0, lane + 4.0],
            PeriodKind::Bar => {
                // A bar that overlaps an earlier one goes on the other side of the lane.
                let thickness = self.flow.pick(24.0 * self.text_scale, 20.0).min(self.lane_gap * 0.6);
                let is_second = unfinished.any(|other| {
                    other.kind == PeriodKind::Bar && period.end.is_none_or(|end| Some(end) > other.start)
                });
                if is_second { [lane, lane + thickness] } else { [lane - thickness, lane] }
            }
            PeriodKind::Down | PeriodKind::Paused => {
                [lane - 10.0 * self.text_scale, lane + 10.0 * self.text_scale]
            }
            PeriodKind::Partition | PeriodKind::PartialPartition { .. } => {
                let half = self.flow.pick(9.5 * self.text_scale, 5.0).min(self.lane_gap / 5.0);
                // A partition that begins during another one is drawn beside it.
                let depth = unfinished.filter(|other| other.kind.is_partition()).count();
                let shift = if depth % 2 == 1 { 2.0 * half + 2.0 } else { 0.0 };
                let middle = lane + self.lane_gap / 2.0 - shift;
                [middle - half, middle + half]
            }
            // Beyond the first lane there is room for its label.
            PeriodKind::Congestion { last_lane } if period.lane == 0 && last_lane + 1 == self.lanes.len() => {
                self.span(self.flow.pick(44.0_f32, 30.0).min(self.lanes[0]))
            }
            PeriodKind::Congestion { last_lane } => [lane, self.lanes[last_lane]],
            // Beside the lane, it would look like a barrier.
            PeriodKind::Fault | PeriodKind::Role(_) => [lane - 2.0, lane + 2.0],
        };
        self.flow.rect([start, end.max(start + 4.0)], across)
    }

    /// `tracks` holds the lines along the lanes that earlier arrows have taken, each as its position across and its end.
    fn path(&self, diagram: &MessageDiagram, arrow: &Arrow, tracks: &mut Vec<(f32, f32)>) -> Vec<Pos2> {
        let flow = self.flow;
        let start = self.along_of(diagram, arrow.sent_by);
        let end = arrow.ended_by.map_or(self.now, |event| self.along_of(diagram, event));
        let from = self.lanes[arrow.from];
        let to = self.lanes[arrow.to];
        if arrow.from == arrow.to {
            let corners = [(start, from), (start, from - 14.0), (end, from - 14.0), (end, from)];
            return rounded(&corners.map(|(along, across)| flow.pos(along, across)));
        }

        let direction = (to - from).signum();
        let to = match arrow.fate {
            MessageOutcome::InFlight | MessageOutcome::Delivered => to,
            MessageOutcome::ReceiverDown | MessageOutcome::QueueFull => to - direction * 16.0,
            _ => self
                .barrier(diagram, arrow)
                .unwrap_or(to - direction * (self.lane_gap * 0.3).min(MAX_LOSS_DISTANCE)),
        };

        let waits = self
            .breaks
            .iter()
            .any(|(column, _)| start < self.columns[*column] && self.columns[*column] <= end);
        if !waits && !arrow.was_held {
            return vec![flow.pos(start, from), flow.pos(end, to)];
        }

        // A message that waits runs along the lanes, so that its length does not flatten it across the whole picture.
        // A later one keeps nearer to its sender, so that it need not cross an earlier one.
        let mut track = from + direction * self.lane_gap * 0.6;
        for _ in 0..4 {
            if tracks.iter().any(|(taken, until)| (taken - track).abs() < 4.0 && *until > start) {
                track -= direction * (self.lane_gap * 0.12).min(26.0);
            }
        }
        tracks.push((track, end));

        let turn = ((end - start) / 3.0).min(flow.pick(22.0, 12.0));
        let mut corners = vec![flow.pos(start, from), flow.pos(start + turn, track)];
        if arrow.ended_by.is_none() {
            corners.push(flow.pos(end, track));
        } else {
            corners.extend([flow.pos(end - turn, track), flow.pos(end, to)]);
        }
        rounded(&corners)
    }

    /// Gives each waiting message a track of its own, in the emptiest gap between its sender's lane and its receiver's.
    fn route_waiting_arrows(&mut self, diagram: &MessageDiagram) {
        // Gap `i` is the one before lane `i`.
        let mut gaps: Vec<Vec<usize>> = vec![Vec::new(); self.lanes.len()];
        for (index, arrow) in diagram.arrows.iter().enumerate().filter(|(_, arrow)| arrow.is_waiting) {
            let crossed = arrow.from.min(arrow.to) + 1..=arrow.from.max(arrow.to);
            let distance = |gap: usize| (2 * gap).abs_diff(2 * arrow.to + 1);
            let gap = crossed.min_by_key(|gap| (gaps[*gap].len(), distance(*gap)));
            gaps[gap.unwrap_or(arrow.to)].push(index);
        }

        let flow = self.flow;
        for (gap, mut members) in gaps.into_iter().enumerate() {
            // A later message keeps nearer to its sender, so that it need not cross an earlier one.
            members.sort_by_key(|index| match diagram.arrows[*index].from < gap {
                true => -1 - *index as isize,
                false => *index as isize,
            });

            let width = if gap == 0 { self.lane_gap.min(self.lanes[0]) } else { self.lane_gap };
            for (place, index) in members.iter().enumerate() {
                let arrow = &diagram.arrows[*index];
                let share = (place + 1) as f32 / (members.len() + 1) as f32;
                let track = (self.lanes[gap] - width * (1.0 - share)).round();

                let from = self.lanes[arrow.from];
                let start = self.along_of(diagram, arrow.sent_by);
                let turn = ((track - from).abs() * flow.pick(0.5, 0.2)).min((self.now - start) / 2.0);
                let corners =
                    [flow.pos(start, from), flow.pos(start + turn, track), flow.pos(self.now, track)];
                self.arrows[*index] = rounded(&corners);
            }
        }
    }

    /// The position across of the partition that stopped a message.
    fn barrier(&self, diagram: &MessageDiagram, arrow: &Arrow) -> Option<f32> {
        let crossed = arrow.from.min(arrow.to)..arrow.from.max(arrow.to);
        let barriers = diagram.periods.iter().zip(&self.periods).filter(|(period, _)| {
            arrow.fate == MessageOutcome::LostToPartition
                && period.kind.blocks(arrow)
                && crossed.contains(&period.lane)
                && period.start <= arrow.ended_by
                && period.end.is_none_or(|end| Some(end) > arrow.ended_by)
        });
        let (_, nearest) = barriers.rev().min_by_key(|(period, _)| period.lane.abs_diff(arrow.from))?;
        Some(self.flow.across(nearest.center().to_vec2()))
    }
}

/// The path through `corners`, with each corner rounded off.
fn rounded(corners: &[Pos2]) -> Vec<Pos2> {
    let mut path = vec![corners[0]];
    for three in corners.windows(3) {
        let corner = three[1];
        let towards = |other: Pos2| {
            corner + (other - corner).normalized() * CORNER_RADIUS.min(corner.distance(other) / 2.0)
        };
        let before = towards(three[0]);
        let after = towards(three[2]);
        path.extend(
            [0.0, 0.25, 0.5, 0.75, 1.0]
                .map(|share| before.lerp(corner, share).lerp(corner.lerp(after, share), share)),
        );
    }
    path.extend(corners.last());
    path
}

pub(super) fn path_length(path: &[Pos2]) -> f32 {
    path.windows(2).map(|pair| pair[0].distance(pair[1])).sum()
}

/// The point that is `share` of the way along a path, and the path's direction there.
pub(super) fn point_on(path: &[Pos2], share: f32) -> (Pos2, Vec2) {
    let mut left = path_length(path) * share;
    let mut found = (path[0], Vec2::X);
    for pair in path.windows(2).filter(|pair| pair[0] != pair[1]) {
        let length = pair[0].distance(pair[1]);
        let direction = (pair[1] - pair[0]).normalized();
        found = (pair[0] + direction * left.min(length), direction);
        if left <= length {
            break;
        }
        left -= length;
    }
    found
}

pub(super) fn distance_to_path(path: &[Pos2], point: Pos2) -> f32 {
    let distance = |pair: &[Pos2]| {
        let segment = pair[1] - pair[0];
        let share = (point - pair[0]).dot(segment) / segment.length_sq().max(f32::EPSILON);
        point.distance(pair[0] + segment * share.within(0.0, 1.0))
    };
    path.windows(2).map(distance).fold(f32::INFINITY, f32::min)
}

/// The corners of the cut, from the first lane to the last. A lane that has not reached the cut is wholly in its past.
fn cut_corners(diagram: &MessageDiagram, geometry: &Geometry) -> Vec<Pos2> {
    if diagram.cut.iter().all(Option::is_none) {
        return Vec::new();
    }

    let flow = geometry.flow;
    let shift = (geometry.column_gap() / 2.0).min(MAX_CUT_SHIFT);
    let along = |lane: usize| {
        diagram.cut[lane].map_or(geometry.now, |event| geometry.along_of(diagram, event) + shift)
    };
    let [near, far] = geometry.span(CUT_OVERHANG);
    let last = geometry.lanes.len() - 1;

    let mut corners = vec![flow.pos(along(0), near)];
    corners.extend(geometry.lanes.iter().enumerate().map(|(lane, across)| flow.pos(along(lane), *across)));
    corners.push(flow.pos(along(last), far));
    corners
}
