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
//! | `bar` | the single axis that is shown while the lanes are closed |
//! | `frame` | the order in which a frame is painted |
//! | `zoom` | the visible time range |
//! | `input` | pointer and keyboard input |
//! | `hit_testing` | hit testing, tooltips and accessible names |
//!
//! [`Timeline::show`] reads a [`TimelineInputs`] and returns the actions that the user requested. Clicking a message, operation or
//! flag selects it. Clicking elsewhere seeks to that time, and dragging scrubs. The wheel or a vertical swipe scrolls the
//! lanes if they overflow; otherwise the wheel zooms. Ctrl with the wheel, or a pinch, always zooms, and horizontal scrolling
//! pans. Everything after the current moment is drawn pale.
//!
//! By default the timeline shows leaders, faults and client results, and as many messages as remain legible. Labels never
//! overlap.

pub(crate) mod arrows;
pub mod axis;
mod bar;
mod clients;
mod frame;
mod hit_testing;
mod input;
mod lane_focus;
pub(crate) mod lane_layout;
pub(crate) mod message_rate;
mod milestones;
pub(crate) mod operations;
pub(crate) mod paint;
#[cfg(test)]
mod tests;
pub(crate) mod viewport;
mod zoom;

pub use clients::{ClientRows, client_rows_height};

use actions::TimelineAutoFitTarget;
use actions::causal_filter::CausalFilter;
use actions::within::Within;
use actions::{Action, Selection};
use eframe::egui::{Pos2, Rect, Response, Sense, Ui, pos2};
use run::Playback;
use sim::lab::roster::ActorKind;
use sim::names::DisplayNames;
use sim::view::InFlightMessageView;
use sim::{ActorId, MessageId, OperationId, RunPosition, Time, TimelineData};

use crate::canvas::labels::LabelCache;
use crate::canvas::overlap::PaintedElement;
use crate::theme::{self};
use arrows::ArrowDetailLevel;
use axis::{AxisSpacing, TimeAxis, VisibleRange};
use frame::paint_timeline;
use hit_testing::{HoverTarget, add_accessible_names, state_band_at, tooltip_heading_and_body};
use lane_layout::LaneLayout;
use milestones::MilestoneIndex;
use paint::TimelinePainter;
use viewport::TimelineViewport;

/// The inputs for one frame of the timeline.
#[derive(Clone, Copy)]
pub struct TimelineInputs<'a> {
    /// The run's history as far as it has been simulated, which may be beyond the playhead.
    pub timeline: &'a TimelineData,
    /// The current position in the run, which the playhead marks.
    pub moment: RunPosition,
    /// The target of a seek that is still in progress. The playhead is drawn there in the meantime.
    pub going_to: Option<Time>,
    /// The planned length of the run, which is the scrubber's right end.
    pub whole: Time,
    /// The messages in flight at the current moment.
    pub in_flight: &'a [InFlightMessageView],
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
    /// Whether the playhead and the slider below the lanes are omitted, as in an exported image.
    pub bare: bool,
    /// Simplified mode for newcomers: shows leaders, faults and client results, but no messages.
    pub plain: bool,
    /// The causal filter, if any, which highlights the events causally related to one event, or shows only what one actor knows.
    pub lens: Option<CausalFilter<'a>>,
    /// The times to mark with a vertical line, each with its label. Examples are where this run diverges from another that it is
    /// compared with, and the "point of no return", where the estimated probability of a violation rises most.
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
            timeline: story,
            moment,
            going_to: None,
            whole: run_length,
            in_flight: &[],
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
    previous_frame_view: Option<(VisibleRange, Time)>,
    /// The time at which the axis ends while the lanes are closed.
    bar_length: Time,
    client_strips: clients::ClientStrips,
    /// The period, in seconds, on the time axis of the picture that was painted in this frame. The closed timeline marks that
    /// period instead of showing a second scale.
    pub picture_period: Option<(f64, f64)>,
    lane_scroll_offset: f32,
    drag_mode: DragMode,
    label_cache: LabelCache,
    lane_layout: LaneLayout,
    lane_layout_cache_key: (usize, f32),
    foldable_nodes_at_last_layout: Vec<ActorId>,
    arrow_detail_level: ArrowDetailLevel,
    painted_elements: Vec<PaintedElement>,
    causal_chain: Vec<MessageId>,
    causal_chain_cache_key: (Option<MessageId>, usize),
    previous_playhead: Time,
    /// The time to which the user last clicked or dragged the playhead, or `None` if that time was outside the visible range. The
    /// timeline does not scroll while the playhead stays at this time.
    user_placed_playhead_time: Option<Time>,
    visible_time_range: Option<(Time, Time)>,
    context_menu_position: Option<Pos2>,
    lab_display_names: DisplayNames,
    /// The kind of each lane's actor, such as broker or consumer, in lane order. Empty if the headings show only the actors'
    /// names.
    actor_kind_per_lane: Vec<ActorKind>,
    milestones: MilestoneIndex,
    auto_fit_target: TimelineAutoFitTarget,
    /// The time range that the timeline last zoomed to automatically. When `auto_fit_target` asks for a different range, the
    /// timeline zooms again.
    last_auto_fit_range: Option<(Time, Time)>,
    /// Whether the timeline is still showing the range that it zoomed to automatically (`last_auto_fit_range`), possibly widened.
    /// It becomes false when the timeline goes back to following the playhead.
    is_range_auto_fitted: bool,
    /// A time range requested by an opened URL that has not been shown yet.
    pending_range_from_url: Option<(Time, Time)>,
    /// The actors whose lanes were last scrolled into view, and the height in points that the lanes had then. Automatic scrolling
    /// happens again only when the actors or the height change.
    last_auto_scroll_inputs: (Vec<ActorId>, f32),
}

/// What a drag is doing: moving the playhead or, on a touch screen, scrolling lanes that overflow.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum DragMode {
    /// There is no drag, or its direction is not yet clear.
    #[default]
    Undetermined,
    Seeking,
    Scrolling,
}

/// How far a touch must move, in points, before the drag is classified as horizontal (seeking) or vertical (scrolling).
const DRAG_DIRECTION_THRESHOLD: f32 = 6.0;
/// The height, in points, of the header above the first lane, which holds the title, the time labels and the command flags.
const HEADER_HEIGHT: f32 = 48.0;
/// The distance, in points, from the top of the timeline to the centre of the labels that mark executed commands, such as
/// crashes.
const COMMAND_MARKER_ROW_Y: f32 = 33.0;
/// The height of the scrubber, including its padding.
const FOOTER_HEIGHT: f32 = 26.0;
/// How close to an arrow the pointer must be to hit it, in points: `[mouse, touch]`.
const MOUSE_TOUCH_HIT_RADII: [f32; 2] = [5.0, 14.0];
/// The maximum number of messages highlighted as the causal chain of the selected message, including that message.
const MAX_CAUSAL_CHAIN_LENGTH: usize = 24;

/// The timeline's preferred height in points: the header, one lane per actor (taller for clients) and the scrubber.
pub fn preferred_height(timeline_data: &TimelineData) -> f32 {
    HEADER_HEIGHT + lane_layout::preferred_height_of_lanes(timeline_data) + FOOTER_HEIGHT
}

/// The minimum height, in points, at which all lanes are visible.
pub fn min_height(timeline_data: &TimelineData) -> f32 {
    HEADER_HEIGHT + lane_layout::min_height_of_lanes(timeline_data) + FOOTER_HEIGHT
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
    /// Sets the table that maps the lab's IDs for roles, messages and commands to the titles that the timeline shows.
    pub fn set_display_names(&mut self, names: DisplayNames) {
        self.lab_display_names = names;
    }

    /// Discards the current zoom and pan, and returns to the default range, which scrolls to keep the playhead in view.
    pub fn follow_playhead(&mut self) {
        (self.has_user_zoomed_or_panned, self.previous_frame_view, self.is_range_auto_fitted) =
            (false, None, false);
    }

    fn set_user_chosen_range(&mut self, window: VisibleRange, inputs: &TimelineInputs<'_>) {
        (self.has_user_zoomed_or_panned, self.previous_frame_view) =
            (true, Some((window, inputs.timeline.end)));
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
        TimeAxis {
            across: lanes.x_range(),
            window,
            spacing: self.axis_spacing,
            arrows: &inputs.timeline.arrows,
        }
    }

    /// Paints the timeline, handles input and returns the actions that the user requested.
    pub fn show(&mut self, ui: &mut Ui, inputs: TimelineInputs<'_>) -> Vec<Action> {
        self.show_with_playback(ui, inputs, None)
    }

    /// Like [`Timeline::show`], but if `playback` is given, the user can also click the marker of a milestone (a significant
    /// protocol event) to jump to it. `playback` must be the one that was passed to [`Timeline::set_displayed_run`].
    pub fn show_with_playback(
        &mut self,
        ui: &mut Ui,
        inputs: TimelineInputs<'_>,
        playback: Option<&Playback>,
    ) -> Vec<Action> {
        let mut actions = Vec::new();
        let (rect, response) = ui.allocate_exact_size(ui.available_size(), Sense::click_and_drag());
        if !ui.is_rect_visible(rect) {
            return actions;
        }
        let mut areas = TimelineAreas::new(rect, self.heading_column_width(rect.width()));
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
            in_flight: inputs.in_flight,
            future: inputs.future,
            lens: inputs.lens,
        };
        let mut brush = TimelinePainter::new(&painter, &mut self.label_cache, viewport, lanes);
        brush.lab_display_names = self.lab_display_names;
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
                let found = brush.sight.nearest_message(
                    inputs.timeline,
                    &hits.arrow_filter,
                    at,
                    MOUSE_TOUCH_HIT_RADII[touch],
                );
                found.map(HoverTarget::Message).or_else(|| state_band_at(&brush, inputs.timeline, at))
            })
        });
        drop(brush);
        self.lane_layout = rows;
        self.handle_pointer(ui, &inputs, &response, &axis, hovered, &mut actions);
        self.handle_keys(ui, &inputs, &response, &axis, &mut actions);
        add_accessible_names(ui, &inputs, self.lab_display_names, &hits, &mut actions);
        if let Some(playback) = playback {
            milestones::add_milestone_buttons(ui, playback, &hits.milestone_rects, &mut actions);
        }
        if !inputs.bare && !crate::raster::is_export(ui.ctx()) {
            self.show_scrubber(ui, &inputs, areas, &axis, &mut actions);
        }
        self.show_context_menu(ui, &inputs, &response);
        let tip =
            hovered.and_then(|hovered| tooltip_heading_and_body(&inputs, self.lab_display_names, hovered));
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
        let (story, foldable) = (inputs.timeline, self.nodes_with_collapsible_lanes(inputs));
        if self.lane_layout_cache_key != (story.lanes.len(), available_height)
            || self.foldable_nodes_at_last_layout != foldable
        {
            self.lane_layout = if self.actor_kind_per_lane.is_empty() {
                LaneLayout::new(story, available_height)
            } else {
                LaneLayout::with_lanes_squeezed_to_fit(story, available_height, &foldable)
            };
            (self.lane_layout_cache_key, self.foldable_nodes_at_last_layout) =
                ((story.lanes.len(), available_height), foldable);
        }
    }

    /// Returns the time axis for a chart in `rect` that sits above the timeline and has the same width. Zooming or panning the
    /// chart also moves the timeline, even while its lanes are hidden. The mouse wheel zooms without Ctrl only if `wheel_zooms`
    /// is set.
    pub fn time_axis_for_chart<'a>(
        &mut self,
        ui: &Ui,
        inputs: &TimelineInputs<'a>,
        rect: Rect,
        response: &Response,
        wheel_zooms: bool,
    ) -> TimeAxis<'a> {
        let lanes = TimelineAreas::new(rect, self.heading_column_width(rect.width())).lanes_area;
        let window = self.apply_zoom_and_pan(ui, inputs, lanes, response, wheel_zooms);
        let axis = self.time_axis(lanes, inputs, window);
        let (from, to) = axis.visible_time_range();
        self.picture_period = Some((from.seconds(), to.seconds()));
        axis
    }

    fn update_causal_chain(&mut self, inputs: &TimelineInputs<'_>) {
        let selected = match inputs.selection {
            Selection::Message(id) => Some(*id),
            Selection::Event(event) => {
                let arrows = inputs
                    .timeline
                    .arrows
                    .iter()
                    .rposition(|arrow| arrow.end_event == *event && !arrow.end.is_lost());
                arrows.map(|at| MessageId(at as u64))
            }
            _ => None,
        };
        let key = (selected, inputs.timeline.arrows.len());
        if self.causal_chain_cache_key != key {
            self.causal_chain_cache_key = key;
            self.causal_chain = selected
                .map(|id| arrows::causal_chain(inputs.timeline, id, MAX_CAUSAL_CHAIN_LENGTH))
                .unwrap_or_default();
        }
    }
}

#[derive(Clone, Copy)]
enum TimelineMenuAction {
    SetSpacing(AxisSpacing),
    ShowWholeRun,
    FollowPlayhead,
    FitToImportantEvents,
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

/// Returns the time at which the axis ends. This is the run's planned end, unless the simulation or the playhead has gone past
/// it.
fn axis_end_time(inputs: &TimelineInputs<'_>) -> Time {
    inputs.whole.max(inputs.timeline.end).max(inputs.moment.at)
}

/// Returns the time at which the timeline stops drawing the run. This is the end of what has been simulated or, if future events
/// are hidden, the playhead's time if that is earlier.
fn latest_time_to_draw(inputs: &TimelineInputs<'_>) -> Time {
    if inputs.future { inputs.timeline.end } else { inputs.timeline.end.min(inputs.moment.at) }
}
