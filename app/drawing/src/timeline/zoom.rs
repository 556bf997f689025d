//! Chooses the time range that the timeline shows, by following the playhead or as the user zooms and pans.

use actions::within::Within;
use eframe::egui::{PointerButton, Rect, Response, Ui};

use super::axis::{AxisSpacing, TimeAxis, VisibleRange};
use super::{DRAG_DIRECTION_THRESHOLD, DragMode, Timeline, TimelineInputs, axis_end_time};
use crate::theme;

impl Timeline {
    /// Applies the user's zoom, pan and vertical scroll input, and returns the resulting visible range of the time axis.
    pub(super) fn update_viewport(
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
                DragMode::Undetermined if way.length() < DRAG_DIRECTION_THRESHOLD => DragMode::Undetermined,
                DragMode::Undetermined if way.y.abs() > way.x.abs() => DragMode::Scrolling,
                DragMode::Undetermined => DragMode::Seeking,
                decided => decided,
            },
            Some(_) => DragMode::Seeking,
            None => DragMode::Undetermined,
        };
        if self.drag_mode == DragMode::Scrolling {
            self.lane_scroll_offset -= response.drag_delta().y;
        }
        self.lane_scroll_offset = self.lane_scroll_offset.within(0.0, max_scroll);
        window
    }

    /// Applies the user's zoom and pan input, and returns the resulting visible range. The mouse wheel zooms without Ctrl only if
    /// `wheel_zooms` is set.
    pub(super) fn apply_zoom_and_pan(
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
            self.range_before_user_input(inputs, unit_axis, ui.input(|input| input.pointer.any_down()));
        if self.previous_playhead != inputs.moment.at
            && self.user_placed_playhead_time != Some(inputs.moment.at)
            && inputs.going_to.is_none()
        {
            self.user_placed_playhead_time = None;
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
        self.previous_frame_view = Some((window, inputs.timeline.end));
        window
    }

    /// Returns this frame's visible range, before the user's zooming and panning are applied. It follows the playhead, or jumps
    /// to a new range from a URL or from `auto_fit_target`, but makes no such jump while `is_pointer_down` is set. `unit_axis` is
    /// used only to convert times to axis positions.
    fn range_before_user_input(
        &mut self,
        inputs: &TimelineInputs<'_>,
        unit_axis: TimeAxis<'_>,
        is_pointer_down: bool,
    ) -> VisibleRange {
        let run_end = unit_axis.time_to_axis_position(axis_end_time(inputs));
        let (before, now) = (
            unit_axis.time_to_axis_position(self.previous_playhead),
            unit_axis.time_to_axis_position(inputs.moment.at),
        );
        let usual = VisibleRange::auto_fit(unit_axis, inputs.moment.at, inputs.timeline.end);
        // A story that has become shorter is a new one, so only a range that the user chose is kept.
        let previous_range = self
            .previous_frame_view
            .filter(|(_, end)| self.has_user_zoomed_or_panned || *end <= inputs.timeline.end)
            .map(|previous_range| previous_range.0);
        if previous_range.is_none() && self.previous_frame_view.is_some() {
            (self.last_auto_fit_range, self.is_range_auto_fitted) = (None, false);
        }
        if inputs.going_to.is_none() && !is_pointer_down {
            if let Some((from, to)) = self.pending_range_from_url.take() {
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
            || self.user_placed_playhead_time == Some(inputs.moment.at)
            || self.user_placed_playhead_time.is_some() && is_pointer_down;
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
}
