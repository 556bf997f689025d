//! Paints the timeline's lanes, role bands, command flags, playhead and scrubber.

use actions::causal_filter::CausalVisibility;
use actions::icon::Icon;
use actions::within::Within;
use eframe::egui::{
    Align2, Color32, CornerRadius, Painter, Pos2, Rect, Shape, Stroke, StrokeKind, Vec2, epaint::RectShape,
    pos2, vec2,
};
use sim::command::{Command, LinkSelector};
use sim::kit::join_with;
use sim::names::DisplayNames;
use sim::trace::timeline_data::{
    ActorStatePeriod, ExecutedCommand, RoleCategory, TimelineActorState, TimelineLane,
};
use sim::{Time, TimelineData};

use super::arrows::CAUSAL_FILTER_FADE_OF_255;
use super::viewport::TimelineViewport;
use crate::canvas::labels::{LabelCache, LabelStyle};
use crate::canvas::overlap::{PaintedElement, PaintedElementKind};
use crate::canvas::primitives;
use crate::icons;
use crate::theme::{FontWeight, Palette, TextSize, blend_colours, spacing};

/// The thickness, in points, of the bar drawn along a node's lane while the node is a leader, a candidate or paused.
const STATE_BAND_THICKNESS: f32 = 7.5;
/// The size of the handle at the top of the playhead, in points: `[half its width, extent above the top of the line, extent below
/// it]`.
const PLAYHEAD_HANDLE_EXTENTS: [f32; 3] = [6.5, 4.0, 10.0];
/// The minimum horizontal distance, in points, between two of the crown icons that mark where a node became leader.
const MIN_LEADER_ICON_SPACING: f32 = 15.0;
/// The minimum horizontal gap between labels.
const MIN_GAP_BETWEEN_LABELS: f32 = 5.0;
const MAX_GAP_WITHIN_FLAG: sim::Span = sim::Span::millis(20);
/// The minimum distance, in points, between the vertical lines that mark executed commands. A line that would be closer to the
/// previous one is omitted, unless there is space for its label.
const MIN_COMMAND_MARKER_SPACING: f32 = 5.0;

/// Flags name their targets if the timeline has at least this width for each command in view, in points.
const MIN_WIDTH_PER_FLAG_WITH_TARGET: f32 = 60.0;

/// The painting context for one frame of the timeline. It paints everything except message arrows.
pub struct TimelinePainter<'a> {
    pub painter: &'a Painter,
    /// The cache of laid-out text.
    pub labels: &'a mut LabelCache,
    /// The viewport: time axis, lanes and colours.
    pub sight: TimelineViewport<'a>,
    /// The screen area of the lanes.
    pub room: Rect,
    /// The shapes that are waiting to be painted by [`TimelinePainter::flush_shapes_and_icons`].
    pub shapes: Vec<Shape>,
    /// The outlines of the labels and markers placed so far. New ones must not overlap them.
    pub things: Vec<PaintedElement>,
    queued_icons: Vec<(Icon, Pos2, f32, Color32)>,
    /// The lab's display names, used to label command flags and milestones.
    pub(super) lab_display_names: DisplayNames,
}

impl<'a> TimelinePainter<'a> {
    /// Creates a painting context with empty buffers.
    pub fn new(
        painter: &'a Painter,
        labels: &'a mut LabelCache,
        viewport: TimelineViewport<'a>,
        lanes_area: Rect,
    ) -> Self {
        let things = Vec::with_capacity(64);
        Self {
            painter,
            labels,
            sight: viewport,
            room: lanes_area,
            shapes: Vec::with_capacity(512),
            things,
            queued_icons: Vec::new(),
            lab_display_names: DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES,
        }
    }

    /// Paints the buffered shapes and then the icons, and clears both buffers.
    pub fn flush_shapes_and_icons(&mut self) {
        self.painter.extend(std::mem::take(&mut self.shapes));
        for (icon, at, size, colour) in self.queued_icons.drain(..) {
            icons::paint_icon_on_background(self.painter, icon, at, size, colour, self.sight.palette.canvas);
        }
    }

    pub(super) fn palette(&self) -> &'a Palette {
        self.sight.palette
    }

    /// Calls `paint` with a painter that is clipped to `clip`. Shapes buffered before or during the call are sent to the screen
    /// before this returns.
    pub fn with_clip(&mut self, clip: Rect, paint: impl FnOnce(&mut TimelinePainter<'_>)) {
        self.flush_shapes_and_icons();
        let painter = self.painter.with_clip_rect(clip.intersect(self.painter.clip_rect()));
        let sight = self.clone_viewport();
        let mut inner = TimelinePainter::new(&painter, self.labels, sight, self.room);
        inner.things = std::mem::take(&mut self.things);
        inner.lab_display_names = self.lab_display_names;
        paint(&mut inner);
        inner.flush_shapes_and_icons();
        self.things = inner.things;
    }

    fn clone_viewport(&self) -> TimelineViewport<'a> {
        let TimelineViewport { axis, rows, top, shown, palette, in_flight: flights, future, lens } =
            &self.sight;
        TimelineViewport {
            axis: *axis,
            rows,
            top: *top,
            shown: *shown,
            palette,
            in_flight: flights,
            future: *future,
            lens: *lens,
        }
    }

    /// Whether `rect` is clear of all labels and markers placed so far.
    pub fn is_clear_of_labels(&self, rect: Rect) -> bool {
        !self.things.iter().any(|thing| {
            thing.outline.overlap_depth_with_rect(rect.expand2(vec2(MIN_GAP_BETWEEN_LABELS, 0.0))) > 0.0
        })
    }

    /// Paints `text` unless it would overlap something. Returns whether it was painted.
    pub fn paint_text_unless_overlapping(
        &mut self,
        kind: PaintedElementKind,
        (at, anchor): (Pos2, Align2),
        style: LabelStyle,
        text: &str,
        colour: Color32,
    ) -> bool {
        let (shape, rect) = self.labels.anchored_text_shape(self.painter, (at, anchor), style, text, colour);
        let free = self.is_clear_of_labels(rect);
        if free {
            self.shapes.push(shape);
            self.things.push(PaintedElement::from_rect(kind, rect.intersect(self.painter.clip_rect())));
        }
        free
    }

    pub(super) fn paint_text(
        &mut self,
        at: Pos2,
        anchor: Align2,
        style: LabelStyle,
        text: &str,
        colour: Color32,
    ) -> Rect {
        let (shape, rect) = self.labels.anchored_text_shape(self.painter, (at, anchor), style, text, colour);
        self.shapes.push(shape);
        rect
    }

    /// Paints the time axis's tick labels at height `y`, each with a dotted grid line down to `bottom`.
    pub fn paint_time_ticks(&mut self, y: f32, bottom: f32) {
        let palette = self.palette();
        for (x, text) in self.sight.axis.tick_marks(if self.room.width() > 500.0 { 110.0 } else { 74.0 }) {
            let line = [pos2(x, self.room.top()), pos2(x, bottom)];
            Shape::dashed_line_many(
                &line,
                Stroke::new(spacing::HAIRLINE_WIDTH, palette.hairline),
                2.0,
                5.0,
                &mut self.shapes,
            );
            let x = x.min(self.room.right() + 8.0);
            let place = (pos2(x, y), Align2::CENTER_CENTER);
            self.paint_text_unless_overlapping(
                PaintedElementKind::AxisLabel,
                place,
                LabelStyle::monospace(TextSize::Small),
                &text,
                palette.faint,
            );
        }
    }

    /// Paints the names to the left of the lanes. If `labels_client_as_you` is set, the single client is called "you".
    pub fn paint_lane_names(
        &mut self,
        timeline_data: &TimelineData,
        right_x: f32,
        labels_client_as_you: bool,
        is_selected: impl Fn(sim::ActorId) -> bool,
    ) {
        let palette = self.palette();
        let style = LabelStyle::proportional(TextSize::Label, FontWeight::Semibold);
        for lane in &timeline_data.lanes {
            let Some(y) = self.sight.rows.lane_y(lane.actor) else { continue };
            let at = pos2(right_x, self.sight.top + y);
            if !self.room.y_range().expand(6.0).contains(at.y) {
                continue;
            }
            let colour = if is_selected(lane.actor) { palette.accent } else { palette.soft };
            let name = if labels_client_as_you && lane.actor.is_client() { "you" } else { &*lane.name };
            let room = right_x - self.painter.clip_rect().left();
            let fits = self.labels.cached_galley(self.painter, style, name).size().x <= room;
            // Abbreviate `process 12` to `p12` if it does not fit.
            let short = match name.rsplit_once(' ').filter(|_| !fits) {
                Some((kind, last)) => kind.chars().take(1).chain(last.chars()).collect(),
                None => name.to_owned(),
            };
            let rect = self.paint_text(at, Align2::RIGHT_CENTER, style, &short, colour);
            let seen = rect.intersect(self.painter.clip_rect());
            self.things.push(PaintedElement::from_rect(PaintedElementKind::Name(lane.actor), seen));
        }
    }

    /// Paints one actor's lane up to the time `end`: its line, and the bars that show its role or state over time. A crown marks
    /// where a node became leader.
    pub fn paint_lane(&mut self, lane: &TimelineLane, end: Time) {
        let Some(y) = self.sight.rows.lane_y(lane.actor) else { return };
        let y = self.sight.top + y;
        if y < self.room.top() - 20.0 || y > self.room.bottom() + 20.0 {
            return;
        }
        let palette = self.palette();
        if lane.actor.is_client() {
            self.shapes.push(Shape::hline(
                self.room.x_range(),
                y,
                Stroke::new(spacing::HAIRLINE_WIDTH, palette.hairline),
            ));
        }
        let thickness = if self.sight.rows.nodes_with_collapsed_lanes.contains(&lane.actor) {
            2.5
        } else {
            STATE_BAND_THICKNESS
        };
        let bands = self.state_periods_to_draw(lane);
        let (first, last) = self.sight.axis.visible_time_range();
        let start = bands.partition_point(|band| band.from <= first).saturating_sub(1);
        let mut crown_after = f32::MIN;
        let mut index = start;
        while let Some(band) = bands.get(index) {
            if band.from > last || band.from > end {
                break;
            }
            let until = bands.get(index + 1).map_or(end, |next| next.from.min(end));
            let left = self.sight.axis.time_to_x(band.from).max(self.room.left());
            let right = self.sight.axis.time_to_x(until).min(self.room.right());
            if !lane.actor.is_client()
                || !matches!(band.state, TimelineActorState::Up | TimelineActorState::Role(_))
            {
                self.paint_state_band(band, (y, thickness), left, right);
            }
            let leads =
                matches!(band.state, TimelineActorState::Role(role) if role.rank == RoleCategory::Leader);
            if leads && band.from >= first && left > crown_after {
                let veiled = self.sight.lens.is_some_and(|lens| lens.is_dimmed_at(lane.actor, band.from));
                let highlight = if veiled { CausalVisibility::Dimmed } else { CausalVisibility::Normal };
                let colour = self
                    .dim_for_causal_visibility(self.faded_if_future(palette.leader, band.from), highlight);
                let at = pos2(left + 5.0, y - STATE_BAND_THICKNESS / 2.0 - 6.5);
                let room = primitives::centred_rect(at, 13.0, 10.0);
                if self.is_clear_of_labels(room) {
                    self.things.push(PaintedElement::from_rect(PaintedElementKind::Crown(lane.actor), room));
                    self.queued_icons.push((Icon::LeaderCrown, at, 13.0, colour));
                }
                crown_after = left + MIN_LEADER_ICON_SPACING;
            }
            // Skip over bands that together are narrower than a pixel.
            index += 1;
            if right - left < 0.5 {
                let next = self.sight.axis.x_to_time(right + 0.5);
                let skip = bands.partition_point(|band| band.from <= next);
                index = index.max(skip.saturating_sub(1));
            }
        }
    }

    /// Returns the periods to draw on `lane`, in each of which its actor had one role or state. Normally these are all of them.
    /// If the timeline shows only what one actor knows, they end with the last state known to that actor, which is assumed to
    /// continue.
    fn state_periods_to_draw<'l>(&self, lane: &'l TimelineLane) -> &'l [ActorStatePeriod] {
        match self.sight.lens {
            Some(lens) if lens.dimmed_lane_interval(lane.actor).is_some() => {
                let known = lane
                    .bands
                    .iter()
                    .rposition(|band| lens.event_visibility(band.event) != CausalVisibility::Hidden);
                &lane.bands[..known.map_or(0, |last| last + 1)]
            }
            _ => &lane.bands,
        }
    }

    /// Returns `colour` faded towards the background as far as the causal filter's `visibility` requires.
    /// [`CausalVisibility::Normal`] leaves it unchanged.
    pub(super) fn dim_for_causal_visibility(&self, colour: Color32, visibility: CausalVisibility) -> Color32 {
        match visibility {
            CausalVisibility::Normal => colour,
            CausalVisibility::OnlyStartKnownToObserver => {
                blend_colours(colour, self.palette().canvas, CAUSAL_FILTER_FADE_OF_255 / 2)
            }
            CausalVisibility::Dimmed | CausalVisibility::Hidden => {
                blend_colours(colour, self.palette().canvas, CAUSAL_FILTER_FADE_OF_255)
            }
        }
    }

    /// Dims the parts of each lane that are concurrent with a chosen event, or unknown to a chosen actor. The viewport's
    /// `CausalFilter` holds that choice, and without one this does nothing. A chosen event also gets a ring around it.
    pub fn dim_causally_filtered_lanes(&mut self, timeline_data: &TimelineData) {
        let Some(lens) = self.sight.lens else { return };
        let veil = self.palette().canvas.gamma_multiply(f32::from(CAUSAL_FILTER_FADE_OF_255) / 255.0);
        for lane in &timeline_data.lanes {
            let (Some(y), Some((until, from))) =
                (self.sight.rows.lane_y(lane.actor), lens.dimmed_lane_interval(lane.actor))
            else {
                continue;
            };
            let y = self.sight.top + y;
            let left =
                until.map_or(self.room.left(), |at| self.sight.axis.time_to_x(at).max(self.room.left()));
            let right =
                from.map_or(self.room.right(), |at| self.sight.axis.time_to_x(at).min(self.room.right()));
            if right > left {
                let half = STATE_BAND_THICKNESS / 2.0 + 1.0;
                let rect = Rect::from_min_max(pos2(left, y - half), pos2(right, y + half));
                self.shapes.push(Shape::rect_filled(rect, CornerRadius::ZERO, veil));
            }
        }
        let middle = lens
            .focused_event_actor_and_time()
            .and_then(|(actor, at)| Some((self.sight.rows.lane_y(actor)?, at)));
        if let Some((y, at)) = middle {
            let at = pos2(self.sight.axis.time_to_x(at), self.sight.top + y);
            self.shapes.push(Shape::circle_stroke(
                at,
                7.0,
                Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, self.palette().accent),
            ));
        }
    }

    /// Returns a pale version of `colour` if the time `at` is after the playhead, and otherwise `colour` itself.
    pub(super) fn faded_if_future(&self, colour: Color32, at: Time) -> Color32 {
        if at > self.sight.shown { self.palette().faded_colour(colour) } else { colour }
    }

    fn paint_state_band(
        &mut self,
        band: &ActorStatePeriod,
        (y, thickness): (f32, f32),
        left: f32,
        right: f32,
    ) {
        let palette = self.palette();
        let now = self.sight.axis.time_to_x(self.sight.shown).within(left, right.max(left));
        for (from, to, pale) in [(left, now, false), (now, right, true)] {
            if to - from < 0.05 {
                continue;
            }
            let shade = |colour| if pale { blend_colours(colour, palette.canvas, 170) } else { colour };
            let thin = |width| Stroke::new(width, shade(palette.follower));
            match band.state {
                TimelineActorState::Role(role) => match role.rank {
                    RoleCategory::Leader | RoleCategory::Candidate => {
                        let rect = Rect::from_min_max(
                            pos2(from, y - thickness / 2.0),
                            pos2(to, y + thickness / 2.0),
                        );
                        let round = CornerRadius::same(if to - from > STATE_BAND_THICKNESS { 3 } else { 0 });
                        let colour = shade(primitives::role_colour(palette, role.rank));
                        self.shapes.push(Shape::rect_filled(rect, round, colour));
                    }
                    RoleCategory::Learner => {
                        let line = [pos2(from, y), pos2(to, y)];
                        Shape::dashed_line_many(&line, thin(spacing::LINE_WIDTH), 5.0, 4.0, &mut self.shapes);
                    }
                    RoleCategory::Follower | RoleCategory::Client => {
                        self.shapes.push(Shape::hline(from..=to, y, thin(spacing::LINE_WIDTH)));
                    }
                },
                TimelineActorState::Up => {
                    self.shapes.push(Shape::hline(from..=to, y, thin(spacing::HAIRLINE_WIDTH)))
                }
                TimelineActorState::Down => self.paint_crash_mark(y, from, to, left, shade(palette.down)),
                TimelineActorState::Paused => self.paint_paused_band(y, from, to, shade(palette.down)),
            }
        }
    }

    /// Paints a cross where a node crashed, at the start of the gap in its lane. The downtime starts at `band_left_x` and is
    /// painted in two parts, before and after the playhead. `from_x..to_x` is one of them, and gets the cross only if it starts
    /// at `band_left_x` and is over 3 points wide.
    fn paint_crash_mark(&mut self, y: f32, from_x: f32, to_x: f32, band_left_x: f32, colour: Color32) {
        if from_x == band_left_x && to_x - from_x > 3.0 {
            primitives::push_cross(
                &mut self.shapes,
                pos2(from_x, y),
                3.5,
                Stroke::new(spacing::LINE_WIDTH, colour),
            );
        }
    }

    fn paint_paused_band(&mut self, y: f32, from_x: f32, to_x: f32, colour: Color32) {
        let rect = Rect::from_min_max(
            pos2(from_x, y - STATE_BAND_THICKNESS / 2.0),
            pos2(to_x, y + STATE_BAND_THICKNESS / 2.0),
        );
        self.shapes.push(Shape::rect_stroke(
            rect,
            CornerRadius::same(2),
            Stroke::new(spacing::HAIRLINE_WIDTH, colour),
            StrokeKind::Inside,
        ));
        let mut x = from_x + 2.0;
        while x < to_x && to_x - from_x < 4_000.0 {
            let end = (x + STATE_BAND_THICKNESS).min(to_x);
            let line = [
                pos2(x, y + STATE_BAND_THICKNESS / 2.0),
                pos2(end, y + STATE_BAND_THICKNESS / 2.0 - (end - x)),
            ];
            self.shapes.push(Shape::line_segment(line, Stroke::new(spacing::HAIRLINE_WIDTH, colour)));
            x += 5.0;
        }
    }

    /// Marks each command in `marks` that is in view, such as a crash or a partition, with a flag: a label on a dashed vertical
    /// line. Client requests are skipped. The labels are centred at `y` and the lines end at `bottom`. Returns each flag's
    /// rectangle and command, for hit testing.
    pub fn paint_command_markers<'m>(
        &mut self,
        marks: &'m [ExecutedCommand],
        y: f32,
        bottom: f32,
    ) -> Vec<(Rect, &'m ExecutedCommand)> {
        let palette = self.palette();
        let (first, last) = self.sight.axis.visible_time_range();
        let start = marks.partition_point(|mark| mark.at < first);
        let last = if self.sight.future { last } else { last.min(self.sight.shown) };
        let end = marks.partition_point(|mark| mark.at <= last).max(start);
        let mut flags: Vec<(Rect, &ExecutedCommand)> = Vec::new();
        let mut pole_after = f32::MIN;
        let shown = marks.get(start..end).unwrap_or_default();
        let lens = self.sight.lens;
        let visibility = |mark: &ExecutedCommand| {
            lens.map_or(CausalVisibility::Normal, |it| it.event_visibility(mark.event))
        };
        let flagged = Vec::from_iter(
            shown.iter().filter(|it| !it.is_client_request() && visibility(it) != CausalVisibility::Hidden),
        );
        // Commands that are given without a wait between them share a flag.
        let axis = self.sight.axis;
        let are_together = |one: &&ExecutedCommand, next: &&ExecutedCommand| {
            next.at.since(one.at) <= MAX_GAP_WITHIN_FLAG
                && axis.time_to_x(next.at) - axis.time_to_x(one.at) < MIN_COMMAND_MARKER_SPACING
        };
        for together in flagged.chunk_by(are_together) {
            let (mark, highlight) = (together[0], visibility(together[0]));
            let x = self.sight.axis.time_to_x(mark.at);
            let quiet = mark.by_chaos || mark.nothing_to_do;
            let line = self.faded_if_future(if quiet { palette.faint } else { palette.soft }, mark.at);
            let line = self.dim_for_causal_visibility(line, highlight);
            let style = LabelStyle::proportional(TextSize::Small, FontWeight::Medium);
            // A flag names its target too, unless there are so many that it would crowd out others.
            let has_room = (shown.len() as f32) < self.room.width() / MIN_WIDTH_PER_FLAG_WITH_TARGET;
            let label = |mark: &ExecutedCommand| {
                let word = &*mark.word;
                match mark.command.as_ref().filter(|_| has_room) {
                    Some(Command::Set { .. }) if mark.nothing_to_do => "setting unchanged".to_owned(),
                    Some(_) if mark.nothing_to_do => format!("{word} had no effect"),
                    Some(command) if let Some(target) = flag_target(command) => {
                        format!("{word} {}", target.trim_start_matches('@'))
                    }
                    _ => word.to_owned(),
                }
            };
            let word = &flag_text(together.iter().copied().map(label), has_room);
            let size = self.labels.cached_galley(self.painter, style, word).size() + vec2(14.0, 4.0);
            let places = flag_positions(pos2(x, y), size, self.room);
            let free = places.into_iter().find(|rect| self.is_clear_of_labels(*rect));
            if free.is_none() && x < pole_after {
                flags.push((primitives::centred_rect(pos2(x, y), 6.0, 12.0), mark));
                continue;
            }
            pole_after = x + MIN_COMMAND_MARKER_SPACING;
            // A pole without a flag stops short, so that it does not seem to carry its neighbour's.
            let gap = if free.is_some() { 0.0 } else { spacing::STANDARD_GAP };
            let pole = [pos2(x, y + size.y / 2.0 + gap), pos2(x, bottom)];
            Shape::dashed_line_many(
                &pole,
                Stroke::new(spacing::HAIRLINE_WIDTH, line),
                5.0,
                4.0,
                &mut self.shapes,
            );
            let Some(rect) = free else {
                flags.push((primitives::centred_rect(pos2(x, y), 6.0, 12.0), mark));
                continue;
            };
            let outline = Stroke::new(spacing::HAIRLINE_WIDTH, line);
            if !rect.x_range().contains(x) {
                self.shapes.push(Shape::line_segment(
                    [pole[0], pos2(x.within(rect.left(), rect.right()), y)],
                    outline,
                ));
            }
            let flag =
                RectShape::new(rect, CornerRadius::same(4), palette.canvas, outline, StrokeKind::Inside);
            self.shapes.push(flag.into());
            let colour = self.faded_if_future(if quiet { palette.soft } else { palette.text }, mark.at);
            let colour = self.dim_for_causal_visibility(colour, highlight);
            self.paint_text(rect.center(), Align2::CENTER_CENTER, style, word, colour);
            self.things.push(PaintedElement::from_rect(PaintedElementKind::CommandFlag, rect));
            let share = rect.width() / together.len() as f32;
            flags.extend(together.iter().enumerate().map(|(index, mark)| {
                (
                    Rect::from_min_size(
                        rect.min + vec2(share * index as f32, 0.0),
                        vec2(share, rect.height()),
                    ),
                    *mark,
                )
            }));
        }
        flags
    }

    /// Reserves space for the playhead's handle and the violation icon, so that labels avoid them. Returns the icon's
    /// position, if it is visible.
    pub fn reserve_header_marker_space(
        &mut self,
        top: f32,
        playhead: Option<Time>,
        violated_at: Option<Time>,
    ) -> Option<Pos2> {
        let [half, up, down] = PLAYHEAD_HANDLE_EXTENTS;
        let x = playhead.map_or(f32::NAN, |playhead| self.sight.axis.time_to_x(playhead));
        if self.room.expand(6.0).x_range().contains(x) {
            let rect = Rect::from_min_max(pos2(x - half, top - up), pos2(x + half, top + down));
            self.things.push(PaintedElement::from_rect(PaintedElementKind::TimeMarker, rect));
        }
        let x = self.sight.axis.time_to_x(violated_at?);
        if !self.room.x_range().contains(x) {
            return None;
        }
        let size = spacing::SMALL_ICON_SIZE;
        let places =
            [0.0, -half - size / 2.0 - 3.0, half + size / 2.0 + 3.0].map(|by| pos2(x + by, top + 11.0));
        let at = places
            .into_iter()
            .find(|at| self.is_clear_of_labels(primitives::centred_rect(*at, size, size)))?;
        self.things.push(PaintedElement::from_rect(
            PaintedElementKind::TimeMarker,
            primitives::centred_rect(at, size, size),
        ));
        Some(at)
    }

    /// Paints the playhead: a vertical line with a handle at the time `at`.
    pub fn paint_playhead(&mut self, at: Time, top: f32, bottom: f32) {
        let x = self.sight.axis.time_to_x(at);
        let act = self.palette().accent;
        if x > self.room.right() + 6.0 {
            // An arrow in the margin points to a playhead that is out of view.
            let tip = pos2(self.room.right() + 16.0, top + 11.0);
            let arrow = vec![tip - vec2(7.0, 6.0), tip, tip - vec2(7.0, -6.0)];
            self.shapes.push(Shape::convex_polygon(arrow, act, Stroke::NONE));
        }
        if !self.room.expand(6.0).x_range().contains(x) {
            return;
        }
        self.shapes.push(Shape::vline(x, top..=bottom, Stroke::new(2.0, act)));
        let [half, up, down] = PLAYHEAD_HANDLE_EXTENTS;
        let handle = vec![
            pos2(x - half, top - up),
            pos2(x + half, top - up),
            pos2(x + half, top + down - 5.0),
            pos2(x, top + down),
            pos2(x - half, top + down - 5.0),
        ];
        self.shapes.push(Shape::convex_polygon(handle, act, Stroke::new(1.5, act)));
    }

    /// Paints a dotted vertical line at each labelled time.
    pub fn paint_time_marker_lines(&mut self, labelled_times: &[(Time, String)], top: f32, bottom: f32) {
        let stroke = Stroke::new(spacing::LINE_WIDTH, self.palette().text);
        for (at, _) in labelled_times {
            let x = self.sight.axis.time_to_x(*at);
            if self.room.x_range().contains(x) {
                let line = [pos2(x, top), pos2(x, bottom)];
                Shape::dashed_line_many(&line, stroke, 2.0, 3.0, &mut self.shapes);
            }
        }
    }

    /// Paints each time's label near the bottom of its vertical line, which [`TimelinePainter::paint_time_marker_lines`] draws. A
    /// label moves left or up to avoid other labels, and is omitted if there is no free space.
    pub fn paint_time_marker_captions(&mut self, labelled_times: &[(Time, String)], bottom: f32) {
        let palette = self.palette();
        for (at, word) in labelled_times {
            let x = self.sight.axis.time_to_x(*at);
            if !self.room.x_range().contains(x) {
                continue;
            }
            let style = LabelStyle::proportional(TextSize::Small, FontWeight::Medium);
            let wide = self.labels.cached_galley(self.painter, style, word).size().x + 10.0;
            // The wider gap clears a playhead that is on the line.
            let sides = [x + 4.0, x + 8.0, x - 4.0 - wide, x - 8.0 - wide]
                .map(|left| left.within(self.room.left(), self.room.right() - wide));
            let places = (1..=6).flat_map(|line| sides.map(|left| pos2(left, bottom - 17.0 * line as f32)));
            let mut places = places.map(|corner| Rect::from_min_size(corner, vec2(wide, 16.0)));
            let top = self.painter.clip_rect().top();
            let Some(rect) = places.find(|rect| rect.top() >= top && self.is_clear_of_labels(*rect)) else {
                continue;
            };
            self.things.push(PaintedElement::from_rect(PaintedElementKind::EventLabel, rect));
            self.shapes.push(Shape::rect_filled(rect, CornerRadius::same(4), palette.canvas));
            self.paint_text(rect.center(), Align2::CENTER_CENTER, style, word, palette.text);
        }
    }

    /// Marks a guarantee violation with an icon at `icon_centre` and a red line down from it.
    pub fn paint_violation_marker(&mut self, violated_at: Time, icon_centre: Pos2, bottom: f32) {
        let x = self.sight.axis.time_to_x(violated_at);
        let colour = self.palette().broken;
        self.shapes.push(Shape::vline(x, icon_centre.y..=bottom, Stroke::new(spacing::LINE_WIDTH, colour)));
        self.queued_icons.push((Icon::GuaranteeViolated, icon_centre, spacing::SMALL_ICON_SIZE, colour));
    }
}

/// The slider under the lanes, which spans the whole run.
pub struct RunScrubber<'a> {
    /// The slider's track, in screen coordinates.
    pub rail: Rect,
    /// The length of the run.
    pub whole: Time,
    /// The time up to which the run has been simulated and may be shown.
    pub known: Time,
    /// The run's history. Each command that was executed, such as a crash or a partition, gets a tick mark on the track.
    pub timeline: &'a TimelineData,
    /// The current playback time. The track is filled up to it.
    pub shown: Time,
    /// The time at which the slider's handle is drawn. This is the current playback time or, during a jump to another time, the
    /// jump's target.
    pub marker: Time,
    /// The time range that is visible in the lanes above.
    pub window: (Time, Time),
    /// The time at which a guarantee was violated, if any.
    pub broken_at: Option<Time>,
}

impl RunScrubber<'_> {
    /// Converts a time to an x coordinate on the track.
    pub fn time_to_x(&self, at: Time) -> f32 {
        let part = at.seconds() / self.whole.seconds().max(1e-9);
        self.rail.left() + self.rail.width() * part.within(0.0, 1.0) as f32
    }

    /// Converts an x coordinate on the track to a time.
    pub fn x_to_time(&self, x: f32) -> Time {
        let part = f64::from(((x - self.rail.left()) / self.rail.width().max(1.0)).within(0.0, 1.0));
        Time((self.whole.0 as f64 * part) as u64)
    }

    /// Appends the scrubber's shapes to `shapes`.
    pub fn paint(&self, shapes: &mut Vec<Shape>, palette: &Palette, focused: bool) {
        let rail = self.rail;
        let round = CornerRadius::same((rail.height() / 2.0) as u8);
        shapes.push(Shape::rect_filled(rail, round, palette.raised));
        let to = |at: Time| {
            Rect::from_min_max(
                rail.min,
                pos2(self.time_to_x(at).max(rail.left() + rail.height()), rail.max.y),
            )
        };
        if self.known > self.shown {
            shapes.push(Shape::rect_filled(
                to(self.known),
                round,
                blend_colours(palette.raised, palette.scrubber_elapsed_colour(), 110),
            ));
        }
        shapes.push(Shape::rect_filled(to(self.shown), round, palette.scrubber_elapsed_colour()));
        let (from, until) = (self.time_to_x(self.window.0), self.time_to_x(self.window.1));
        if until - from < rail.width() * 0.98 {
            let shown = Rect::from_min_max(pos2(from, rail.top() - 2.0), pos2(until, rail.bottom() + 2.0));
            let stroke = Stroke::new(spacing::HAIRLINE_WIDTH, palette.link);
            shapes.push(Shape::rect_stroke(shown, CornerRadius::same(4), stroke, StrokeKind::Middle));
        }
        let mut last = f32::MIN;
        for mark in self.timeline.marks.iter().filter(|mark| mark.at <= self.known) {
            let x = self.time_to_x(mark.at).round();
            if x - last >= 2.0 {
                shapes.push(Shape::vline(
                    x,
                    rail.y_range().shrink(1.5),
                    Stroke::new(spacing::LINE_WIDTH, palette.soft),
                ));
                last = x;
            }
        }
        if let Some(at) = self.broken_at {
            shapes.push(Shape::vline(
                self.time_to_x(at),
                rail.y_range().expand(2.0),
                Stroke::new(2.5, palette.broken),
            ));
        }
        let at = pos2(self.time_to_x(self.marker), rail.center().y);
        shapes.push(Shape::circle_filled(at, rail.height() * 0.62, palette.accent));
        if focused {
            shapes.push(Shape::circle_stroke(
                at,
                rail.height() * 0.62 + 3.0,
                Stroke::new(spacing::HIGHLIGHT_RING_STROKE_WIDTH, palette.accent),
            ));
        }
    }
}

/// The text of a flag that the commands with these labels share.
fn flag_text(mut labels: impl ExactSizeIterator<Item = String>, has_room: bool) -> String {
    let first = labels.next().unwrap_or_default();
    match labels.len() {
        0 => first,
        1 if has_room => format!("{first}, {}", labels.next().unwrap_or_default()),
        others => format!("{first}, {others} more"),
    }
}

/// Where a flag can go, best first: centred on its pole, or else beside it, because the playhead is often at the latest command.
fn flag_positions(pole: Pos2, size: Vec2, lanes: Rect) -> [Rect; 3] {
    let beside = PLAYHEAD_HANDLE_EXTENTS[0] + MIN_GAP_BETWEEN_LABELS + 1.0;
    [pole.x - size.x / 2.0, pole.x + beside, pole.x - beside - size.x].map(|left| {
        let left = left.within(lanes.left(), lanes.right() + 8.0 - size.x);
        Rect::from_min_size(pos2(left, pole.y - size.y / 2.0), size)
    })
}

/// What a command's flag names after its first word. A partition is known by its smaller side, and a single link by both ends.
fn flag_target(command: &Command) -> Option<String> {
    const MAX_ACTORS: usize = 3;
    let node_count = |side: &[sim::command::ActorSelector]| {
        side.iter().filter_map(|it| it.actor()).filter(|it| it.is_node()).count()
    };
    let actors = match command {
        Command::Reconnect(partition) => return flag_target(partition.as_deref()?),
        Command::Partition { groups, .. }
            if groups.iter().map(|side| node_count(side)).eq([1, 1])
                || groups.iter().map(Vec::len).eq([1, 1]) =>
        {
            return Some(join_with(groups.iter().map(|side| join_with(side, " ")), " | "));
        }
        Command::Release(LinkSelector::All) => return None,
        Command::Link { links: LinkSelector::All, quality: Some(quality), .. } => {
            let loss = quality.loss.map(|it| format!("loss {}%", f64::from(it) / 100.0));
            return loss.or(quality.delay.map(|it| format!("delay {it}")));
        }
        Command::Link { links, .. } | Command::Hold(links) | Command::Release(links) => {
            return Some(links.to_string());
        }
        Command::Drop(which)
        | Command::DropNext { which, .. }
        | Command::Delay { which, .. }
        | Command::Deliver(which)
        | Command::Duplicate(which)
        | Command::Tamper { which, .. } => {
            let ends =
                [&which.from, &which.to].map(|end| end.as_ref().map_or("*".to_owned(), ToString::to_string));
            return Some(ends.join("→"));
        }
        Command::PartitionOneWay { from, to, .. } => {
            let sides = [from, to].map(|side| join_with(side, " "));
            return (from.len() + to.len() <= MAX_ACTORS).then(|| sides.join("→"));
        }
        Command::Partition { groups, .. } => groups.iter().min_by_key(|group| group.len())?.clone(),
        Command::Byzantine { who, .. } => vec![who.clone()],
        _ => command.actors(),
    };
    (1..=MAX_ACTORS).contains(&actors.len()).then(|| join_with(actors, " "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shared_flag_counts_the_commands_that_it_cannot_name() {
        let labels = ["crash", "pause", "heal"].map(str::to_owned);
        let text = |count: usize, has_room| flag_text(labels[..count].iter().cloned(), has_room);
        assert_eq!(text(1, false), "crash");
        assert_eq!(text(2, true), "crash, pause");
        assert_eq!(text(2, false), "crash, 1 more");
        assert_eq!(text(3, true), "crash, 2 more");
    }

    #[test]
    fn a_flag_can_avoid_the_playhead_and_never_covers_the_lane_names() {
        let (size, lanes) = (vec2(40.0, 16.0), Rect::from_min_size(pos2(50.0, 0.0), vec2(400.0, 100.0)));
        let [centred, right, left] = flag_positions(pos2(200.0, 10.0), size, lanes);
        assert_eq!(centred.center(), pos2(200.0, 10.0));
        let clearance = PLAYHEAD_HANDLE_EXTENTS[0] + MIN_GAP_BETWEEN_LABELS;
        assert!(left.right() < 200.0 - clearance && 200.0 + clearance < right.left());
        assert!(flag_positions(lanes.left_top(), size, lanes).iter().all(|it| it.left() >= lanes.left()));
    }

    #[test]
    fn a_flag_names_the_target_of_its_command() {
        for (command, target) in [
            ("partition n1 n2 n4 | n3", Some("n3")),
            ("reconnect n1 | n2", Some("n1 | n2")),
            ("partition east for 1s", Some("east")),
            ("drop next 2 n1→* append", Some("n1→*")),
            ("heal", None),
        ] {
            assert_eq!(flag_target(&sim::command::parse_command(command).unwrap()).as_deref(), target);
        }
    }
}
