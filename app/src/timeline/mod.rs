//! The timeline: a space-time diagram of the run that shows roles, messages, client operations and injected faults.
//!
//! | module | contents |
//! |-|-|
//! | [`axis`] | the horizontal axis: zoom, pan, and spacing by time or by event |
//! | [`lane_layout`] | the vertical layout of the lanes, one per actor |
//! | [`viewport`] | the viewport, and the endpoints of each message's arrow |
//! | [`arrows`] | which messages are drawn as arrows, and in what style |
//! | [`message_rate`] | the load row: the message rate, shown when single messages are too dense |
//! | `lane_focus` | the lane headings, and the events and lanes to keep in view |
//! | `milestones` | markers for important facts |
//! | [`operations`] | the boxes for client operations |
//! | [`paint`] | role bands, command flags, the playhead and the scrubber |
//! | `hit_testing` | hit testing, tooltips and accessible names |
//!
//! [`Timeline::show`] reads a [`TimelineInputs`] and returns the actions that the user requested. Clicking a message, operation or
//! flag selects it. Clicking elsewhere seeks to that time, and dragging scrubs. The wheel or a vertical swipe scrolls the
//! lanes if they overflow; otherwise the wheel zooms. Ctrl with the wheel, or a pinch, always zooms, and horizontal scrolling
//! pans. Everything after the current moment is drawn pale.
//!
//! By default the timeline shows leaders, faults and client results, and as many messages as remain legible. Labels never
//! overlap.

pub mod arrows;
pub mod axis;
mod hit_testing;
mod lane_focus;
pub mod lane_layout;
pub mod message_rate;
mod milestones;
pub mod operations;
pub mod paint;
#[cfg(test)]
mod tests;
pub mod viewport;

use eframe::egui::{
    self, Align2, CursorIcon, EventFilter, Key, PointerButton, Pos2, Rect, Response, Sense, Shape, Ui,
    WidgetInfo, pos2, vec2,
};
use run::Playback;
use sim::names::DisplayNames;
use sim::roster::ActorKind;
use sim::view::InFlightMessageView;
use sim::{ActorId, MessageId, OperationId, RunPosition, Time, TimelineData};

use crate::action::TimelineAutoFitTarget;
use crate::action::{Selection, UiAction};
use crate::canvas::labels::{LabelCache, LabelStyle};
use crate::canvas::overlap::{PaintedElement, PaintedElementKind};
use crate::causal_filter::CausalFilter;
use crate::number_format::format_with_unit;
use crate::theme::{self, FontWeight, TextSize, spacing};
use crate::within::Within;
use arrows::{ArrowDetailLevel, ArrowFilter};
use axis::{AxisSpacing, TimeAxis, VisibleRange};
use hit_testing::{
    HoverTarget, TimelineHitAreas, add_accessible_names, state_band_at, tooltip_heading_and_body,
};
use lane_layout::LaneLayout;
use message_rate::MessageRateChart;
use milestones::MilestoneIndex;
use paint::{RunScrubber, TimelinePainter};
use viewport::TimelineViewport;

/// The inputs for one frame of the timeline.
#[derive(Clone, Copy)]
pub struct TimelineInputs<'a> {
    /// The run's history, including any part after the current moment that has been simulated.
    pub story: &'a TimelineData,
    /// The current position in the run, which the playhead marks.
    pub moment: RunPosition,
    /// The target of a seek that is still in progress. The playhead is drawn there in the meantime.
    pub going_to: Option<Time>,
    /// The planned length of the run, which is the scrubber's right end.
    pub whole: Time,
    /// The messages in flight at the current moment.
    pub flights: &'a [InFlightMessageView],
    pub selection: &'a Selection,
    /// The operations in the counterexample of a violated guarantee. They are drawn in red.
    pub proof: &'a [OperationId],
    /// The time at which a guarantee was violated, if any.
    pub broken_at: Option<Time>,
    /// The lab's word for the number that accompanies a node's role, such as "term" in "leader (term 3)". If it is empty,
    /// tooltips omit the number.
    pub version_word: &'a str,
    /// Whether events after the current moment are drawn (in pale colours). False while the user is asked to predict what happens
    /// next, or while only one actor's knowledge is shown.
    pub future: bool,
    /// Omits the playhead and scrubber, for use as a standalone image.
    pub bare: bool,
    /// Simplified mode for newcomers: shows leaders, faults and client results, but no messages.
    pub plain: bool,
    /// The causal filter, if any, which highlights the events causally related to one event, or shows only what one actor knows.
    pub lens: Option<CausalFilter<'a>>,
    /// Times to mark with a labelled vertical line, such as the point where the run diverges from a compared branch, or the point
    /// after which a violation became almost certain.
    pub notches: &'a [(Time, String)],
}

impl<'a> TimelineInputs<'a> {
    /// Creates the inputs with default options.
    pub fn new(
        story: &'a TimelineData,
        moment: RunPosition,
        run_length: Time,
        selection: &'a Selection,
    ) -> Self {
        Self {
            story,
            moment,
            going_to: None,
            whole: run_length,
            flights: &[],
            selection,
            proof: &[],
            broken_at: None,
            version_word: "term",
            future: true,
            bare: false,
            plain: false,
            lens: None,
            notches: &[],
        }
    }
}

/// The timeline widget. Holds the zoom and scroll state and the cached layout.
#[derive(Default)]
pub struct Timeline {
    axis_spacing: AxisSpacing,
    /// Whether the user has zoomed or panned. If not, the visible range is chosen automatically.
    has_user_zoomed_or_panned: bool,
    /// The visible range in the previous frame, and the time up to which the run had been simulated then. If that time decreases,
    /// the run has been replaced.
    previous_view: Option<(VisibleRange, Time)>,
    lane_scroll_offset: f32,
    drag_mode: DragMode,
    label_cache: LabelCache,
    lane_layout: LaneLayout,
    lane_layout_cache_key: (usize, f32),
    cached_foldable_nodes: Vec<ActorId>,
    arrow_detail_level: ArrowDetailLevel,
    painted_elements: Vec<PaintedElement>,
    causal_chain: Vec<MessageId>,
    causal_chain_cache_key: (Option<MessageId>, usize),
    previous_playhead: Time,
    /// The time to which the user last clicked or dragged the playhead, if that was in view. The timeline does not scroll while
    /// the playhead stays there.
    dropped_playhead_time: Option<Time>,
    visible_time_range: Option<(Time, Time)>,
    context_menu_position: Option<Pos2>,
    lab_names: DisplayNames,
    /// The kind of each lane's actor, such as broker or consumer, in lane order. Empty if the headings show only the actors'
    /// names.
    actor_kind_per_lane: Vec<ActorKind>,
    milestones: MilestoneIndex,
    auto_fit_target: TimelineAutoFitTarget,
    /// The time range of `auto_fit_target` when the view was last fitted to it. The view is fitted again when the target changes.
    last_auto_fit_range: Option<(Time, Time)>,
    /// Whether the visible range was fitted to `last_auto_fit_range` and has not gone back to following the playhead since.
    is_range_auto_fitted: bool,
    /// A time range requested by an opened URL that has not been shown yet.
    requested_range: Option<(Time, Time)>,
    /// The actors whose lanes were last scrolled into view, and the height available to the lanes at the time. The lanes scroll
    /// automatically again only when either changes.
    last_scroll_into_view: (Vec<ActorId>, f32),
}

/// What a drag is doing: moving the playhead or, on a touch screen, scrolling lanes that overflow.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum DragMode {
    /// There is no drag, or its direction is not yet clear.
    #[default]
    IdleOrDirectionUnknown,
    Seeking,
    Scrolling,
}

/// How far a touch must move, in points, before the drag is classified as horizontal (seeking) or vertical (scrolling).
const DRAG_DIRECTION_THRESHOLD: f32 = 6.0;
/// The height, in points, of the header above the first lane, which holds the title, the time labels and the command flags.
const HEADER_HEIGHT: f32 = 48.0;
/// The distance, in points, from the top of the timeline to the centre of the row of command labels.
const COMMAND_FLAG_ROW_Y: f32 = 33.0;
/// The height of the scrubber, including its padding.
const FOOTER_HEIGHT: f32 = 26.0;
/// How close to an arrow the pointer must be to hit it, in points: `[mouse, touch]`.
const ARROW_HIT_RADII: [f32; 2] = [5.0, 14.0];
/// The maximum number of messages highlighted as the causal chain of the selected message, including that message.
const MAX_CAUSAL_CHAIN_LENGTH: usize = 24;
/// An arrow key seeks by this fraction of the visible range.
const ARROW_KEY_SEEK_FRACTION: f64 = 0.01;

/// The timeline's preferred height in points: the header, one lane per actor (taller for clients) and the scrubber.
pub fn preferred_height(story: &TimelineData) -> f32 {
    HEADER_HEIGHT + lane_layout::preferred_height_of_lanes(story) + FOOTER_HEIGHT
}

/// The minimum height, in points, at which all lanes are visible.
pub fn min_height(story: &TimelineData) -> f32 {
    HEADER_HEIGHT + lane_layout::min_height_of_lanes(story) + FOOTER_HEIGHT
}

/// The areas of the timeline, in screen coordinates.
#[derive(Debug, Clone, Copy, PartialEq)]
struct TimelineAreas {
    /// The area that holds the actors' lanes, excluding their headings.
    lanes_area: Rect,
    /// The x coordinate of the right edge of the lanes' names.
    lane_names_right_x: f32,
    /// The track of the scrubber, the slider below the lanes that spans the whole run.
    scrubber_track: Rect,
}

impl TimelineAreas {
    fn new(rect: Rect, gutter: Option<f32>) -> Self {
        let gutter = gutter.unwrap_or((rect.width() * 0.09).within(42.0, 63.0));
        let left = rect.left() + gutter;
        let right = rect.right() - 18.0;
        let lanes_area = Rect::from_min_max(
            pos2(left, (rect.top() + HEADER_HEIGHT).min(rect.bottom())),
            pos2(right.max(left + 1.0), (rect.bottom() - FOOTER_HEIGHT).max(rect.top() + HEADER_HEIGHT)),
        );
        let middle = rect.bottom() - FOOTER_HEIGHT / 2.0;
        let scrubber_track =
            Rect::from_min_max(pos2(left, middle - 5.0), pos2(lanes_area.right(), middle + 5.0));
        Self { lanes_area, lane_names_right_x: left - 14.0, scrubber_track }
    }
}

impl Timeline {
    /// Sets the lab's table of display titles for roles, messages and commands.
    pub fn set_lab_names(&mut self, names: DisplayNames) {
        self.lab_names = names;
    }

    /// Discards the current zoom and pan, and returns to the default range, which scrolls to keep the playhead in view.
    pub fn follow_playhead(&mut self) {
        (self.has_user_zoomed_or_panned, self.previous_view, self.is_range_auto_fitted) =
            (false, None, false);
    }

    fn set_user_chosen_range(&mut self, window: VisibleRange, inputs: &TimelineInputs<'_>) {
        (self.has_user_zoomed_or_panned, self.previous_view) = (true, Some((window, inputs.story.end)));
        self.previous_playhead = inputs.moment.at;
    }

    /// Zooms out to show the whole run.
    pub fn zoom_to_whole_run(&mut self, inputs: &TimelineInputs<'_>) {
        let axis = self.time_axis(Rect::NOTHING, inputs, VisibleRange { from: 0.0, span: 1.0 });
        let window =
            VisibleRange { from: 0.0, span: axis.time_to_axis_position(axis_end_time(inputs)).max(0.001) };
        self.set_user_chosen_range(window, inputs);
    }

    /// Zooms to the time range from `from` to `to`.
    pub fn zoom_to_range(&mut self, inputs: &TimelineInputs<'_>, from: Time, to: Time) {
        let axis = self.time_axis(Rect::NOTHING, inputs, VisibleRange { from: 0.0, span: 1.0 });
        let (from, to) = (axis.time_to_axis_position(from), axis.time_to_axis_position(to));
        let window = VisibleRange { from, span: (to - from).max(1e-4) };
        self.set_user_chosen_range(window, inputs);
    }

    /// The visible time range, or `None` before the first frame.
    pub fn visible_time_range(&self) -> Option<(Time, Time)> {
        self.visible_time_range
    }

    /// The outlines of the labels and markers painted in the last frame, for overlap checks.
    pub fn painted_elements(&self) -> &[PaintedElement] {
        &self.painted_elements
    }

    /// Sets whether the horizontal axis is scaled by elapsed time or by the number of messages sent. A change resets the zoom and
    /// pan.
    pub fn set_axis_spacing(&mut self, spacing: AxisSpacing) {
        if self.axis_spacing != spacing {
            self.axis_spacing = spacing;
            self.follow_playhead();
        }
    }

    /// Returns whether the horizontal axis is scaled by elapsed time or by the number of messages sent.
    pub fn axis_spacing(&self) -> AxisSpacing {
        self.axis_spacing
    }

    fn time_axis<'a>(&self, lanes: Rect, inputs: &TimelineInputs<'a>, window: VisibleRange) -> TimeAxis<'a> {
        TimeAxis { across: lanes.x_range(), window, spacing: self.axis_spacing, arrows: &inputs.story.arrows }
    }

    /// Paints the timeline, handles input and returns the actions that the user requested.
    pub fn show(&mut self, ui: &mut Ui, inputs: TimelineInputs<'_>) -> Vec<UiAction> {
        self.show_with_playback(ui, inputs, None)
    }

    /// Like [`Timeline::show`], but also makes the milestone markers clickable if `playback` is given. It must be the playback
    /// that was passed to [`Timeline::set_displayed_run`].
    pub(crate) fn show_with_playback(
        &mut self,
        ui: &mut Ui,
        inputs: TimelineInputs<'_>,
        playback: Option<&Playback>,
    ) -> Vec<UiAction> {
        let mut actions = Vec::new();
        let (rect, response) = ui.allocate_exact_size(ui.available_size(), Sense::click_and_drag());
        if !ui.is_rect_visible(rect) {
            return actions;
        }
        let mut areas = TimelineAreas::new(rect, self.lane_heading_width(rect.width()));
        self.update_lane_layout(&inputs, areas.lanes_area.height());
        self.scroll_lanes_into_view(&inputs, areas.lanes_area.height());
        let window = self.update_viewport(ui, &inputs, areas.lanes_area, &response);
        let (scroll, height) =
            self.lane_layout.snap_viewport_to_lanes(self.lane_scroll_offset, areas.lanes_area.height());
        areas.lanes_area.set_height(height);
        let lanes = areas.lanes_area;
        let axis = self.time_axis(lanes, &inputs, window);
        self.visible_time_range = Some(axis.visible_time_range());
        self.update_causal_chain(&inputs);

        self.label_cache.begin_frame(ui.ctx());
        let palette = theme::palette(ui);
        let painter = ui.painter_at(rect);
        let rows = std::mem::take(&mut self.lane_layout);
        let top = lanes.top() - scroll;
        let viewport = TimelineViewport {
            axis,
            rows: &rows,
            top,
            shown: inputs.moment.at,
            palette,
            flights: inputs.flights,
            future: inputs.future,
            lens: inputs.lens,
        };
        let mut brush = TimelinePainter::new(&painter, &mut self.label_cache, viewport, lanes);
        brush.lab_names = self.lab_names;
        let extras = TimelineOverlays {
            causal_chain: &self.causal_chain,
            actor_kind_per_lane: &self.actor_kind_per_lane,
            milestones: &self.milestones,
        };
        let hits = paint_timeline(&mut brush, &inputs, (rect, areas), extras, self.arrow_detail_level);
        brush.flush_shapes_and_icons();
        self.arrow_detail_level = hits.arrow_filter.detail;
        self.painted_elements = std::mem::take(&mut brush.things);

        let hover = ui.input(|input| input.pointer.hover_pos()).filter(|at| lanes.contains(*at));
        let touch = usize::from(theme::is_touch_mode(ui));
        let hovered = hover.filter(|_| response.contains_pointer()).and_then(|at| {
            hits.target_at(at).or_else(|| {
                let found =
                    brush.sight.nearest_message(inputs.story, &hits.arrow_filter, at, ARROW_HIT_RADII[touch]);
                found.map(HoverTarget::Message).or_else(|| state_band_at(&brush, inputs.story, at))
            })
        });
        drop(brush);
        self.lane_layout = rows;
        self.handle_pointer(ui, &inputs, &response, &axis, hovered, &mut actions);
        self.handle_keys(ui, &inputs, &response, &axis, &mut actions);
        add_accessible_names(ui, &inputs, self.lab_names, &hits, &mut actions);
        if let Some(playback) = playback {
            milestones::add_milestone_buttons(ui, playback, &hits.milestone_rects, &mut actions);
        }
        if !inputs.bare {
            self.show_scrubber(ui, &inputs, areas, &axis, &mut actions);
        }
        self.show_context_menu(ui, &inputs, &response);
        let tip = hovered.and_then(|hovered| tooltip_heading_and_body(&inputs, self.lab_names, hovered));
        if let Some((head, lines)) = tip
            && self.context_menu_position.is_none()
            && response.hovered()
        {
            response.on_hover_ui_at_pointer(|ui| {
                ui.label(theme::heading_text(head));
                if !lines.is_empty() {
                    ui.label(theme::secondary_text(ui, lines));
                }
            });
        }
        actions
    }

    fn update_lane_layout(&mut self, inputs: &TimelineInputs<'_>, available_height: f32) {
        let (story, foldable) = (inputs.story, self.foldable_nodes(inputs));
        if self.lane_layout_cache_key != (story.lanes.len(), available_height)
            || self.cached_foldable_nodes != foldable
        {
            self.lane_layout = if self.actor_kind_per_lane.is_empty() {
                LaneLayout::new(story, available_height)
            } else {
                LaneLayout::with_lanes_squeezed_to_fit(story, available_height, &foldable)
            };
            (self.lane_layout_cache_key, self.cached_foldable_nodes) =
                ((story.lanes.len(), available_height), foldable);
        }
    }

    /// Applies the user's zoom, pan and vertical scroll input, and returns the resulting visible range of the time axis.
    fn update_viewport(
        &mut self,
        ui: &Ui,
        inputs: &TimelineInputs<'_>,
        lanes: Rect,
        response: &Response,
    ) -> VisibleRange {
        let max_scroll = (self.lane_layout.height - lanes.height()).max(0.0);
        let at = ui.input(|input| input.pointer.hover_pos()).filter(|_| response.contains_pointer());
        let scrolls = max_scroll > 0.0 && at.is_some_and(|at| at.y < lanes.bottom());
        let window = self.apply_zoom_and_pan(ui, inputs, lanes, response, !scrolls);
        if scrolls {
            let (zoom, scroll) = ui.input(|input| (input.zoom_delta(), input.smooth_scroll_delta()));
            self.lane_scroll_offset -= if zoom == 1.0 { scroll.y } else { 0.0 };
        }
        self.drag_mode = match response.total_drag_delta() {
            Some(way) if max_scroll > 0.0 && theme::is_touch_mode(ui) => match self.drag_mode {
                DragMode::IdleOrDirectionUnknown if way.length() < DRAG_DIRECTION_THRESHOLD => {
                    DragMode::IdleOrDirectionUnknown
                }
                DragMode::IdleOrDirectionUnknown if way.y.abs() > way.x.abs() => DragMode::Scrolling,
                DragMode::IdleOrDirectionUnknown => DragMode::Seeking,
                decided => decided,
            },
            Some(_) => DragMode::Seeking,
            None => DragMode::IdleOrDirectionUnknown,
        };
        if self.drag_mode == DragMode::Scrolling {
            self.lane_scroll_offset -= response.drag_delta().y;
        }
        self.lane_scroll_offset = self.lane_scroll_offset.within(0.0, max_scroll);
        window
    }

    /// Applies the user's zoom and pan input, and returns the resulting visible range. The mouse wheel zooms without Ctrl only if
    /// `wheel_zooms` is set.
    fn apply_zoom_and_pan(
        &mut self,
        ui: &Ui,
        inputs: &TimelineInputs<'_>,
        lanes: Rect,
        response: &Response,
        wheel_zooms: bool,
    ) -> VisibleRange {
        let unit_axis = self.time_axis(lanes, inputs, VisibleRange { from: 0.0, span: 1.0 });
        let run_end = unit_axis.time_to_axis_position(axis_end_time(inputs));
        let mut window =
            self.next_visible_range(inputs, unit_axis, ui.input(|input| input.pointer.any_down()));
        if self.previous_playhead != inputs.moment.at
            && self.dropped_playhead_time != Some(inputs.moment.at)
            && inputs.going_to.is_none()
        {
            self.dropped_playhead_time = None;
        }
        self.previous_playhead = inputs.moment.at;
        let at = ui.input(|input| input.pointer.hover_pos()).filter(|_| response.contains_pointer());
        if let Some(at) = at {
            let (zoom, scroll) = ui.input(|input| (input.zoom_delta(), input.smooth_scroll_delta()));
            let part = f64::from(((at.x - lanes.left()) / lanes.width()).within(0.0, 1.0));
            let mut changed = window;
            if zoom != 1.0 {
                changed.zoom(f64::from(zoom), part, self.axis_spacing, run_end);
            } else if wheel_zooms && scroll.y != 0.0 && scroll.x == 0.0 {
                changed.zoom(f64::from((scroll.y / 200.0).exp()), part, self.axis_spacing, run_end);
            }
            if scroll.x != 0.0 {
                changed.pan(-f64::from(scroll.x / lanes.width()) * window.span, run_end);
            }
            if response.dragged_by(PointerButton::Middle) {
                changed.pan(-f64::from(response.drag_delta().x / lanes.width()) * window.span, run_end);
            }
            if changed != window {
                (self.has_user_zoomed_or_panned, window) = (true, changed);
            }
        }
        self.previous_view = Some((window, inputs.story.end));
        window
    }

    /// Chooses this frame's visible range, before the user's zooming and panning are applied. `unit_axis` is used only to convert
    /// times to axis positions. While a pointer button is down (`is_pressed`), the range does not jump to a requested range or to
    /// `auto_fit_target`.
    fn next_visible_range(
        &mut self,
        inputs: &TimelineInputs<'_>,
        unit_axis: TimeAxis<'_>,
        is_pressed: bool,
    ) -> VisibleRange {
        let run_end = unit_axis.time_to_axis_position(axis_end_time(inputs));
        let (before, now) = (
            unit_axis.time_to_axis_position(self.previous_playhead),
            unit_axis.time_to_axis_position(inputs.moment.at),
        );
        let usual = VisibleRange::auto_fit(unit_axis, inputs.moment.at, inputs.story.end);
        // A story that has become shorter is a new one, so only a range that the user chose is kept.
        let previous_range = self
            .previous_view
            .filter(|(_, end)| self.has_user_zoomed_or_panned || *end <= inputs.story.end)
            .map(|previous_range| previous_range.0);
        if previous_range.is_none() && self.previous_view.is_some() {
            (self.last_auto_fit_range, self.is_range_auto_fitted) = (None, false);
        }
        if inputs.going_to.is_none() && !is_pressed {
            if let Some((from, to)) = self.requested_range.take() {
                self.has_user_zoomed_or_panned = true;
                let from = unit_axis.time_to_axis_position(from);
                let mut window =
                    VisibleRange { from, span: (unit_axis.time_to_axis_position(to) - from).max(1e-4) };
                window.pan(0.0, run_end);
                return window;
            }
            let is_due = !self.has_user_zoomed_or_panned
                && self.axis_spacing == AxisSpacing::ByTime
                && self.auto_fit_target.range != self.last_auto_fit_range;
            if let Some((from, to)) = self.auto_fit_target.range.filter(|_| is_due) {
                (self.last_auto_fit_range, self.is_range_auto_fitted) = (self.auto_fit_target.range, true);
                return VisibleRange::fit_to_interval_and_playhead(from.seconds(), to.seconds(), now);
            }
        }
        // Keep the window still during a drag, and while the playhead stays where it was dropped.
        let stays_still = self.previous_playhead == inputs.moment.at
            || self.dropped_playhead_time == Some(inputs.moment.at)
            || self.dropped_playhead_time.is_some() && is_pressed;
        match previous_range {
            None => usual,
            Some(window) if stays_still => window,
            Some(window) if self.is_range_auto_fitted && !self.has_user_zoomed_or_panned => {
                window.widened_to_include(now).unwrap_or_else(|| {
                    self.is_range_auto_fitted = false;
                    window.scrolled_to_follow_playhead(before, now, run_end)
                })
            }
            Some(window)
                if !self.has_user_zoomed_or_panned
                    && usual.span > window.span
                    && window.is_near_right_edge(now) =>
            {
                usual
            }
            Some(window) => window.scrolled_to_follow_playhead(before, now, run_end),
        }
    }

    /// Returns the time axis for a chart above the lanes that has the same width. The chart shares the timeline's zoom and
    /// gestures, even while the lanes are hidden. The plain wheel zooms only if `wheel_zooms` is set.
    pub fn time_axis_for_chart<'a>(
        &mut self,
        ui: &Ui,
        inputs: &TimelineInputs<'a>,
        rect: Rect,
        response: &Response,
        wheel_zooms: bool,
    ) -> TimeAxis<'a> {
        let lanes = TimelineAreas::new(rect, self.lane_heading_width(rect.width())).lanes_area;
        let window = self.apply_zoom_and_pan(ui, inputs, lanes, response, wheel_zooms);
        self.time_axis(lanes, inputs, window)
    }

    fn update_causal_chain(&mut self, inputs: &TimelineInputs<'_>) {
        let selected = match inputs.selection {
            Selection::Message(id) => Some(*id),
            Selection::Event(event) => {
                let arrows = inputs
                    .story
                    .arrows
                    .iter()
                    .rposition(|arrow| arrow.end_event == *event && !arrow.end.is_lost());
                arrows.map(|at| MessageId(at as u64))
            }
            _ => None,
        };
        let key = (selected, inputs.story.arrows.len());
        if self.causal_chain_cache_key != key {
            self.causal_chain_cache_key = key;
            self.causal_chain = selected
                .map(|id| arrows::causal_chain(inputs.story, id, MAX_CAUSAL_CHAIN_LENGTH))
                .unwrap_or_default();
        }
    }

    fn handle_pointer(
        &mut self,
        ui: &Ui,
        inputs: &TimelineInputs<'_>,
        response: &Response,
        axis: &TimeAxis<'_>,
        hovered: Option<HoverTarget>,
        actions: &mut Vec<UiAction>,
    ) {
        let at = response.interact_pointer_pos();
        if response.clicked() && at.is_some() {
            let action = match hovered {
                Some(HoverTarget::Operation(id)) => Some(UiAction::Select(Selection::Operation(id))),
                Some(HoverTarget::Message(id)) => Some(UiAction::Select(Selection::Message(id))),
                Some(HoverTarget::CommandFlag(index)) => {
                    inputs.story.marks.get(index).map(|mark| UiAction::ShowEvent(mark.event))
                }
                Some(HoverTarget::StateTransition(event)) => Some(UiAction::ShowEvent(event)),
                Some(HoverTarget::StateBand(..)) | None => None,
            };
            // Clicking a single event also opens its explanation, which highlights its causes.
            let asked = match hovered {
                Some(HoverTarget::CommandFlag(index)) => inputs.story.marks.get(index).map(|mark| mark.event),
                Some(HoverTarget::StateTransition(event)) => Some(event),
                _ => None,
            };
            actions.extend(asked.map(UiAction::OpenWhy));
            match (action, at) {
                (Some(action), _) => actions.push(action),
                (None, Some(at)) => self.move_playhead(axis.x_to_time(at.x), inputs, actions),
                (None, None) => {}
            }
        }
        if response.dragged_by(PointerButton::Primary)
            && self.drag_mode == DragMode::Seeking
            && let Some(at) = at
        {
            self.move_playhead(
                axis.x_to_time(at.x.within(axis.across.min, axis.across.max)),
                inputs,
                actions,
            );
        }
        if hovered.is_some() && !response.dragged() {
            ui.ctx().set_cursor_icon(CursorIcon::PointingHand);
        }
    }

    /// Moves the playhead to `time` by requesting a seek.
    fn move_playhead(&mut self, time: Time, inputs: &TimelineInputs<'_>, actions: &mut Vec<UiAction>) {
        let time = time.min(axis_end_time(inputs));
        // The scrubber can move the playhead out of view, in which case the window follows it.
        let in_sight = self.visible_time_range.is_some_and(|(first, last)| (first..=last).contains(&time));
        self.dropped_playhead_time = in_sight.then_some(time);
        if time != inputs.going_to.unwrap_or(inputs.moment.at) {
            actions.push(UiAction::Seek(RunPosition::end_of(time)));
        }
    }

    fn handle_keys(
        &mut self,
        ui: &Ui,
        inputs: &TimelineInputs<'_>,
        response: &Response,
        axis: &TimeAxis<'_>,
        actions: &mut Vec<UiAction>,
    ) {
        let seconds = inputs.moment.at.seconds();
        response.widget_info(|| WidgetInfo::slider(true, seconds, "Timeline, current time"));
        if !response.has_focus() {
            return;
        }
        let arrows = EventFilter { horizontal_arrows: true, ..EventFilter::default() };
        ui.memory_mut(|memory| memory.set_focus_lock_filter(response.id, arrows));
        let step = axis.window.span * ARROW_KEY_SEEK_FRACTION;
        let now = axis.time_to_axis_position(inputs.moment.at);
        let to = ui.input(|input| {
            let pressed = |key| input.key_pressed(key);
            let moves = [
                (Key::ArrowLeft, axis.axis_position_to_time(now - step)),
                (Key::ArrowRight, axis.axis_position_to_time(now + step)),
                (Key::Home, Time::ZERO),
                (Key::End, inputs.story.end),
            ];
            moves.into_iter().find(|(key, _)| pressed(*key)).map(|(_, time)| time)
        });
        if let Some(to) = to {
            actions.push(UiAction::Seek(RunPosition::end_of(to.min(axis_end_time(inputs)))));
        }
        let painter = ui.painter_at(response.rect);
        painter.rect_stroke(
            response.rect.shrink(2.0),
            4,
            theme::focus_ring_stroke(ui),
            egui::StrokeKind::Inside,
        );
    }

    fn show_scrubber(
        &mut self,
        ui: &mut Ui,
        inputs: &TimelineInputs<'_>,
        areas: TimelineAreas,
        axis: &TimeAxis<'_>,
        actions: &mut Vec<UiAction>,
    ) {
        let scrubber = RunScrubber {
            rail: areas.scrubber_track,
            whole: axis_end_time(inputs),
            known: drawn_until_time(inputs),
            story: inputs.story,
            shown: inputs.moment.at,
            marker: inputs.going_to.unwrap_or(inputs.moment.at),
            window: axis.visible_time_range(),
            broken_at: inputs.broken_at.filter(|at| *at <= drawn_until_time(inputs)),
        };
        let id = ui.scope_id().with("scrubber");
        let reach =
            if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT / 2.0 } else { FOOTER_HEIGHT / 2.0 };
        let target = areas.scrubber_track.expand2(vec2(6.0, reach - areas.scrubber_track.height() / 2.0));
        let response =
            ui.interact(target, id, Sense::click_and_drag()).on_hover_cursor(CursorIcon::PointingHand);
        response.widget_info(|| {
            WidgetInfo::slider(true, inputs.moment.at.seconds(), "Position in the whole run")
        });
        if let Some(at) = response.interact_pointer_pos().filter(|_| response.clicked() || response.dragged())
        {
            self.move_playhead(scrubber.x_to_time(at.x), inputs, actions);
        }
        if response.has_focus() {
            let step = Time(axis_end_time(inputs).0 / 100);
            let now = inputs.moment.at;
            let to = ui.input(|input| {
                let back = input.key_pressed(Key::ArrowLeft).then(|| Time(now.0.saturating_sub(step.0)));
                back.or_else(|| {
                    input
                        .key_pressed(Key::ArrowRight)
                        .then(|| Time(now.0 + step.0).min(axis_end_time(inputs)))
                })
            });
            let arrows = EventFilter { horizontal_arrows: true, ..EventFilter::default() };
            ui.memory_mut(|memory| memory.set_focus_lock_filter(response.id, arrows));
            actions.extend(to.map(|to| UiAction::Seek(RunPosition::end_of(to))));
        }
        let mut shapes = Vec::new();
        scrubber.paint(&mut shapes, theme::palette(ui), response.has_focus());
        ui.painter().extend(shapes);
    }

    fn show_context_menu(&mut self, ui: &mut Ui, inputs: &TimelineInputs<'_>, response: &Response) {
        let asked = response.has_focus() && ui.input(|input| input.key_pressed(Key::Menu));
        if response.secondary_clicked() || asked {
            self.context_menu_position =
                Some(response.interact_pointer_pos().unwrap_or(response.rect.center()));
        }
        let Some(at) = self.context_menu_position else { return };
        let mut open = true;
        let mut chosen: Option<TimelineMenuAction> = None;
        egui::Popup::new(ui.scope_id().with("menu"), ui.ctx().clone(), at, ui.layer_id())
            .kind(egui::PopupKind::Menu)
            .open_bool(&mut open)
            .accessible_name("Timeline")
            .show(|ui| {
                let by_time = self.axis_spacing == AxisSpacing::ByTime;
                for (label, selected, choice) in [
                    ("Scale by time", by_time, TimelineMenuAction::SetSpacing(AxisSpacing::ByTime)),
                    ("Space events evenly", !by_time, TimelineMenuAction::SetSpacing(AxisSpacing::ByEvent)),
                    ("Show the whole run", false, TimelineMenuAction::ShowWholeRun),
                    (
                        "Follow the playhead",
                        !self.has_user_zoomed_or_panned && !self.is_range_auto_fitted,
                        TimelineMenuAction::FollowPlayhead,
                    ),
                    (
                        "Fit to the key events",
                        !self.has_user_zoomed_or_panned && self.is_range_auto_fitted,
                        TimelineMenuAction::FitToKeyEvents,
                    ),
                ] {
                    if matches!(choice, TimelineMenuAction::FitToKeyEvents)
                        && self.auto_fit_target.range.is_none()
                    {
                        continue;
                    }
                    let button = egui::Button::selectable(selected, label)
                        .min_size(vec2(180.0, theme::control_height(ui)));
                    if ui.add(button).clicked() {
                        chosen = Some(choice);
                    }
                }
            });
        match chosen {
            Some(TimelineMenuAction::SetSpacing(spacing)) => self.set_axis_spacing(spacing),
            Some(TimelineMenuAction::ShowWholeRun) => self.zoom_to_whole_run(inputs),
            Some(TimelineMenuAction::FollowPlayhead) => self.follow_playhead(),
            Some(TimelineMenuAction::FitToKeyEvents) => {
                (self.axis_spacing, self.has_user_zoomed_or_panned, self.last_auto_fit_range) =
                    (AxisSpacing::ByTime, false, None)
            }
            None => {}
        }
        if chosen.is_some() || !open {
            self.context_menu_position = None;
        }
    }
}

#[derive(Clone, Copy)]
enum TimelineMenuAction {
    SetSpacing(AxisSpacing),
    ShowWholeRun,
    FollowPlayhead,
    FitToKeyEvents,
}

/// The annotations that are painted on top of the run's history: the selected message's causal chain, each actor's kind (such as
/// broker) and the milestone markers.
#[derive(Clone, Copy)]
struct TimelineOverlays<'a> {
    /// The selected message and its causes.
    causal_chain: &'a [MessageId],
    actor_kind_per_lane: &'a [ActorKind],
    milestones: &'a MilestoneIndex,
}

/// The end of the time axis: the latest of the run's planned end, the end of what has been simulated and the current moment.
fn axis_end_time(inputs: &TimelineInputs<'_>) -> Time {
    inputs.whole.max(inputs.story.end).max(inputs.moment.at)
}

/// The time up to which the run's history is drawn: the end of what has been simulated, but no later than the current moment if
/// future events are hidden.
fn drawn_until_time(inputs: &TimelineInputs<'_>) -> Time {
    if inputs.future { inputs.story.end } else { inputs.story.end.min(inputs.moment.at) }
}

fn paint_timeline(
    painter: &mut TimelinePainter<'_>,
    inputs: &TimelineInputs<'_>,
    (rect, areas): (Rect, TimelineAreas),
    TimelineOverlays { causal_chain, actor_kind_per_lane, milestones }: TimelineOverlays<'_>,
    previous_detail: ArrowDetailLevel,
) -> TimelineHitAreas {
    let (lanes, story) = (areas.lanes_area, inputs.story);
    let palette = painter.sight.palette;
    let bottom = (lanes.top() + painter.sight.rows.height).min(lanes.bottom());
    let nodes_end = (painter.sight.top + painter.sight.rows.node_lanes_bottom()).within(lanes.top(), bottom);
    let label = LabelStyle::proportional(TextSize::Small, FontWeight::Regular);
    let foot = pos2(areas.lane_names_right_x + 4.0, areas.scrubber_track.center().y);
    if !inputs.bare {
        painter.paint_text_if_clear(
            PaintedElementKind::SectionTitle,
            (foot, Align2::RIGHT_CENTER),
            label,
            "run",
            palette.soft,
        );
    }
    let drawn = match inputs.plain {
        true => ArrowFilter::default(),
        false => ArrowFilter::new(&painter.sight, story, lanes, inputs.selection.actors(), previous_detail),
    };
    let has_load = drawn.detail == ArrowDetailLevel::HighlightedOnly
        && !matches!(inputs.lens, Some(CausalFilter::Knowledge { .. }));
    let load = Rect::from_x_y_ranges(
        lanes.x_range(),
        rect.top() + COMMAND_FLAG_ROW_Y - 8.0..=rect.top() + COMMAND_FLAG_ROW_Y + 9.0,
    );
    let peak = if has_load { paint_message_rate_row(painter, inputs, load) } else { 0.0 };
    // The most important labels claim their space first.
    let broken_at = inputs.broken_at.filter(|at| *at <= drawn_until_time(inputs));
    let marker = inputs.going_to.unwrap_or(inputs.moment.at);
    let broken = painter.reserve_playhead_and_violation_space(
        rect.top() + 22.0,
        (!inputs.bare).then_some(marker),
        broken_at,
    );
    // Lines go under all text.
    if let (Some(at), Some(sign)) = (broken_at, broken) {
        painter.paint_violation_marker(at, sign, bottom);
    }
    painter.paint_time_marker_lines(inputs.notches, rect.top() + COMMAND_FLAG_ROW_Y, bottom);
    // On a narrow timeline, the playhead at the very start takes the title's place.
    let title = LabelStyle::proportional(TextSize::Body, FontWeight::Semibold);
    let place = (rect.min + vec2(17.0, 15.0), Align2::LEFT_CENTER);
    painter.paint_text_if_clear(PaintedElementKind::SectionTitle, place, title, "Timeline", palette.text);
    let flags = painter.paint_command_flags(&story.marks, rect.top() + COMMAND_FLAG_ROW_Y, nodes_end);
    painter.paint_time_ticks(rect.top() + 16.0, bottom);
    if peak > 0.0 {
        paint_message_rate_labels(painter, load, areas.lane_names_right_x, peak);
    }

    paint_headings(painter, inputs, (rect, areas), actor_kind_per_lane);
    let (mut operation_rects, mut diamonds) = (Vec::new(), Vec::new());
    // Leave space for crowns above the bands and flags above the first lane.
    let inside = Rect::from_min_max(lanes.min - vec2(4.0, 10.0), pos2(lanes.right() + 8.0, lanes.bottom()));
    painter.with_clip(inside, |painter| {
        // Arrows go under the bands so that thick bands stay intact. The selected arrow and its causes go on top.
        let lines = painter.sight.arrows_mesh(story, &drawn, lanes);
        painter.shapes.push(lines);
        for lane in &story.lanes {
            painter.paint_lane(lane, drawn_until_time(inputs));
        }
        painter.flush_shapes_and_icons();
        painter.paint_causal_filter_dimming(story);
        if !causal_chain.is_empty() {
            painter.shapes.push(painter.sight.causal_chain_mesh(story, causal_chain));
        }
        let selected = if let Selection::Operation(id) = inputs.selection { Some(*id) } else { None };
        operation_rects = painter.paint_operations(story, inputs.proof, selected);
        if !inputs.plain {
            diamonds = milestones.paint(painter);
        }
    });
    let place = |mark| story.marks.iter().position(|other| std::ptr::eq(other, mark));
    let command_flag_rects =
        flags.into_iter().filter_map(|(rect, mark)| Some((rect, place(mark)?))).collect();
    painter.paint_time_marker_captions(inputs.notches, bottom);
    if !inputs.bare {
        painter.paint_playhead(marker, rect.top() + 22.0, bottom + 4.0);
    }
    TimelineHitAreas { arrow_filter: drawn, operation_rects, command_flag_rects, milestone_rects: diamonds }
}

/// Paints the headings to the left of the lanes, and an arrow above or below them if there are more lanes to scroll to. `parts`
/// holds the kind of each lane's actor, or is empty to show only their names.
fn paint_headings(
    painter: &mut TimelinePainter<'_>,
    inputs: &TimelineInputs<'_>,
    (rect, areas): (Rect, TimelineAreas),
    parts: &[ActorKind],
) {
    let lanes = areas.lanes_area;
    painter.with_clip(Rect::from_x_y_ranges(rect.x_range(), lanes.y_range()), |painter| {
        if parts.is_empty() {
            painter.paint_lane_names(inputs.story, areas.lane_names_right_x, inputs.plain, |actor| {
                inputs.selection.contains_actor(actor)
            });
        } else {
            painter.paint_lane_headings(
                inputs.story,
                parts,
                areas.lane_names_right_x,
                inputs.selection.actors(),
            );
        }
    });
    let above = lanes.top() - painter.sight.top;
    let below = painter.sight.rows.height - above - lanes.height();
    for (hidden, y, way) in [(above, lanes.top() - 6.0, -4.0), (below, lanes.bottom() + 7.0, 4.0)] {
        if hidden > 1.0 {
            let tip = pos2(if way < 0.0 { rect.left() + 23.0 } else { areas.lane_names_right_x - 6.0 }, y);
            let arrow = vec![tip - vec2(4.0, way), tip, tip - vec2(-4.0, way)];
            painter
                .shapes
                .push(Shape::line(arrow, egui::Stroke::new(spacing::LINE_WIDTH, painter.sight.palette.link)));
        }
    }
}

/// Paints the message rate as an area chart above the lanes, behind the flags. Returns the peak rate in messages per second.
fn paint_message_rate_row(painter: &mut TimelinePainter<'_>, inputs: &TimelineInputs<'_>, row: Rect) -> f64 {
    let crowd = MessageRateChart::from_timeline_data(&painter.sight, inputs.story, painter.sight.axis.across);
    if crowd.most > 0.0 {
        let now = painter.sight.axis.time_to_x(inputs.moment.at);
        painter.shapes.push(crowd.area_shape(row, now, painter.sight.palette.follower.gamma_multiply(0.4)));
    }
    crowd.most
}

/// Labels the message rate chart in `row` with a heading near `right_x` and, if the command flags leave space, with `peak_rate`
/// in messages per second.
fn paint_message_rate_labels(painter: &mut TimelinePainter<'_>, row: Rect, right_x: f32, peak_rate: f64) {
    let (style, colour) =
        (LabelStyle::proportional(TextSize::Small, FontWeight::Regular), painter.sight.palette.soft);
    let heading = (pos2(right_x + 5.0, row.center().y), Align2::RIGHT_CENTER);
    painter.paint_text_if_clear(PaintedElementKind::SectionTitle, heading, style, "load", colour);
    let hint = if row.width() > 700.0 { "; zoom in to see each message" } else { "" };
    let text = format!("up to {}{hint}", format_with_unit(peak_rate.round(), "messages per second"));
    let size = painter.labels.cached_galley(painter.painter, style, &text).size();
    let places = (0..8_u8).map(|step| row.right_center() - vec2(60.0 * f32::from(step), 0.0));
    let mut places = places.map(|at| Align2::RIGHT_CENTER.anchor_size(at, size));
    if let Some(rect) = places.find(|rect| rect.left() >= row.left() && painter.is_area_free(*rect)) {
        painter.shapes.push(Shape::rect_filled(
            rect.expand2(vec2(3.0, 0.0)),
            3.0,
            painter.sight.palette.canvas,
        ));
        painter.paint_text_if_clear(
            PaintedElementKind::EventLabel,
            (rect.center(), Align2::CENTER_CENTER),
            style,
            &text,
            colour,
        );
    }
}

crate::deprecated::aliases!(timeline);
