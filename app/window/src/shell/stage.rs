//! The middle of the desktop window: the cluster beside one picture, and the time bar below them.

use actions::Action;
use actions::within::Within;
use drawing::theme::{self, spacing};
use eframe::egui::{Frame, Panel, Rect, Ui, vec2};

use super::divider::resize_handle_ui;
use super::{App, CRAMPED_LAYOUT_HEIGHT_BREAKPOINT, with_clipped_ui};
use crate::panels::workbench::time_controls;
use crate::shell::cluster_views::{
    client_count, preferred_timeline_height, time_axis_ui, timeline_ui, view_ui,
};

/// The height of the time bar while its lanes are closed, in points.
const TIME_BAR_HEIGHT: f32 = 80.0;
/// The height, in points, that open lanes leave for the cluster, unless that is over half of the space.
const MIN_CLUSTER_HEIGHT: f32 = 260.0;
/// In a time bar at least this wide, the lanes open beside the playback controls. Otherwise they open above them.
const MIN_WIDTH_FOR_LANES_BESIDE_CONTROLS: f32 = 760.0;
/// A time axis that would be narrower than this is left out.
const MIN_AXIS_WIDTH: f32 = 140.0;
/// In a stage at least this wide, the picture goes beside the cluster. Otherwise it goes below.
const MIN_WIDTH_FOR_TWO_PANES: f32 = 660.0;
/// In a stage at least this wide, the cluster gets more than half of the width.
const MIN_WIDTH_FOR_LARGER_CLUSTER: f32 = 1_200.0;
/// A wide picture may take width from the cluster, down to this.
const MIN_CLUSTER_WIDTH: f32 = 440.0;
/// Dragging the line between the cluster and the picture leaves each this much width.
const MIN_PANE_WIDTH: f32 = 240.0;
const MAX_TRANSCRIPT_WIDTH: f32 = 800.0;
/// The maximum width of a panel of text, such as the inspector, in the picture's place.
const MAX_DETAILS_WIDTH: f32 = 520.0;

/// Divides the stage between the cluster and the picture, which needs `picture_width` to be shown whole.
pub(super) fn split_stage(stage: Rect, picture_width: f32) -> (Rect, Rect) {
    if stage.width() < MIN_WIDTH_FOR_TWO_PANES || stage.width() < stage.height() {
        return stage.split_top_bottom_at_y(stage.center().y.round());
    }
    let share = if stage.width() < MIN_WIDTH_FOR_LARGER_CLUSTER { 0.5 } else { 0.55 };
    let cluster = (stage.width() * share).min((stage.width() - picture_width).max(MIN_CLUSTER_WIDTH));
    stage.split_left_right_at_x((stage.left() + cluster).floor())
}

/// Draws the line between the two parts that [`split_stage`] returned.
pub(super) fn paint_divider(ui: &Ui, cluster: Rect, picture: Rect) {
    let end = if picture.left() > cluster.left() { picture.left_bottom() } else { picture.right_top() };
    ui.painter().line_segment([picture.min, end], theme::divider_stroke(ui));
}

impl App {
    /// Shows the cluster and the lab's picture or, during a comparison, the two runs. If `has_details` is set, the open panel,
    /// such as the inspector, takes the picture's place.
    pub(super) fn stage_ui(&mut self, ui: &mut Ui, has_details: bool, actions: &mut Vec<Action>) {
        let stage = ui.max_rect();
        if self.state.beside.is_some() {
            return self.side_by_side_ui(ui, stage, actions);
        }
        let is_cramped = stage.width() < MIN_WIDTH_FOR_TWO_PANES
            && self.needs_whole_cluster(stage.height(), self.state.are_lanes_shown());
        let has_picture = self.state.saved.layout.logs
            && !self.state.view_tab_ids().is_empty()
            && !is_cramped
            && !self.is_picture_redundant();
        let needed = self.panel_states.lower_panes.overview_tab().needed_width;
        let split = |chosen: Option<f32>| match (split_stage(stage, needed), chosen) {
            ((_, pane), Some(width)) if pane.left() > stage.left() => stage.split_left_right_at_x(
                stage.right() - width.within(MIN_PANE_WIDTH, stage.width() - MIN_PANE_WIDTH).round(),
            ),
            (parts, _) => parts,
        };
        let (cluster, pane) = if has_picture || has_details {
            // One database and its connections say little, and their statements need the room.
            let beside_database = self
                .state
                .lab()
                .runs_sql()
                .then(|| (stage.width() - MIN_PANE_WIDTH).min(MAX_TRANSCRIPT_WIDTH));
            split(self.panel_states.picture_width.or(beside_database))
        } else {
            (stage, Rect::ZERO)
        };
        let is_below_cluster = has_details && pane.top() > stage.top();
        self.panel_states.is_panel_expanded &= is_below_cluster;
        let is_expanded = self.panel_states.is_panel_expanded;
        let pane = if is_expanded { stage } else { pane };
        if !is_expanded {
            // Without the chips, nothing else keeps the cluster away from the edges.
            let margin = if self.panel_states.hides_spoilers { spacing::TIGHT_GAP } else { 0.0 };
            self.cluster_ui(ui, cluster.shrink(margin), actions);
            self.selection_card_ui(ui, Some(cluster), stage, actions);
        }
        if has_details {
            ui.painter().rect_filled(pane, 0.0, theme::palette(ui).panel);
            let inside = pane.shrink2(vec2(spacing::WIDE_GAP, spacing::TIGHT_GAP));
            with_clipped_ui(ui, inside, "details", |ui| {
                if self.is_story_beside_editor() && self.panel_beside_editor().is_none() {
                    self.panel_states.is_panel_expanded = false;
                    self.lesson_column_ui(ui, actions)
                } else if is_below_cluster {
                    self.panel_below_cluster_ui(ui, actions)
                } else {
                    self.side_panel_ui(ui, MAX_DETAILS_WIDTH, actions)
                }
            });
        } else if has_picture {
            let Self { state, panel_states, .. } = self;
            with_clipped_ui(ui, pane, "strip", |ui| {
                view_ui(ui, &mut panel_states.lower_panes, state, &state.view_tab_ids(), actions)
            });
        }
        if self.panel_states.lower_panes.overview_tab().needed_width != needed {
            ui.ctx().request_repaint();
        }
        if has_picture || has_details {
            paint_divider(ui, cluster, pane);
        }
        if pane.left() > stage.left() {
            let edge = pane.with_max_x(pane.left());
            resize_handle_ui(
                ui,
                "Resize the picture",
                edge,
                pane.width(),
                &mut self.panel_states.picture_width,
            );
        }
    }

    /// Whether the picture would only repeat the open lanes, as that of a program without `DRAW` does.
    fn is_picture_redundant(&self) -> bool {
        let state = &self.state;
        state.are_lanes_shown()
            && state.lesson.is_none()
            && state.is_overview_shown()
            && state.playback.overview_diagrams().is_some_and(drawing::whiteboard::shows_only_time)
    }

    /// Whether the time bar has playback controls. A newcomer's lesson plays by itself.
    fn has_playback_controls(&self) -> bool {
        !self.state.is_beginner_mode() && !self.panel_states.hides_spoilers
    }

    /// Whether the time bar shows its lanes. In a comparison, each run has its own.
    fn has_lanes(&self, height: f32) -> bool {
        self.state.are_lanes_shown()
            && self.state.beside.is_none()
            && !self.needs_whole_cluster(height, false)
    }

    /// Whether an area of this height is too short to share between the cluster and another pane. That is the case while the
    /// learner predicts what the cluster will do, or if open lanes have already taken some of the height.
    fn needs_whole_cluster(&self, height: f32, has_lanes: bool) -> bool {
        height < CRAMPED_LAYOUT_HEIGHT_BREAKPOINT && (has_lanes || self.state.is_prediction_pending())
    }

    /// Sets aside the bottom of `ui` for the time bar. The bar is filled in after the stage, so that Tab follows the visual order.
    pub(super) fn reserve_time_bar(&self, ui: &mut Ui) -> TimeBar {
        let size = ui.available_size();
        let (has_lanes, has_controls) = (self.has_lanes(size.y), self.has_playback_controls());
        let closed = TIME_BAR_HEIGHT.max(2.0 * theme::control_height(ui) + spacing::STANDARD_GAP);
        let is_stacked = has_controls && size.x < MIN_WIDTH_FOR_LANES_BESIDE_CONTROLS;
        // The debugger needs the height for its values, and two runs for their own timelines.
        let rows = drawing::timeline::client_rows_height(client_count(&self.state));
        let has_requests = rows > 0.0
            && self.state.saved.layout.time
            && has_controls
            && !self.state.is_debugging()
            && self.state.beside.is_none()
            && size.y - closed - rows >= MIN_CLUSTER_HEIGHT;
        let height = match has_lanes {
            true => (preferred_timeline_height(&self.state) + if is_stacked { closed } else { 0.0 })
                .min((size.y - MIN_CLUSTER_HEIGHT).max(size.y / 2.0)),
            false if has_requests => closed + rows,
            false if has_controls || self.state.saved.layout.time => closed,
            false => return TimeBar { controls: None, time: Rect::ZERO, has_lanes, has_requests },
        };
        let frame = Frame::new().fill(theme::palette(ui).canvas);
        let panel = Panel::bottom("time bar").exact_size(height.floor()).resizable(false).frame(frame);
        let bar = panel.show(ui, |ui| ui.expand_to_include_rect(ui.max_rect())).response.rect;
        let controls = bar.with_min_y(bar.bottom() - closed);
        let controls = controls.with_max_x(bar.right().min(bar.left() + time_controls::width(ui)));
        let time = match has_controls {
            true if is_stacked && has_lanes => bar.with_max_y(controls.top()),
            true => bar.with_min_x(controls.right()),
            false => bar,
        };
        TimeBar { controls: has_controls.then_some(controls), time, has_lanes, has_requests }
    }

    pub(super) fn time_bar_ui(&mut self, ui: &mut Ui, bar: TimeBar, actions: &mut Vec<Action>) {
        let Self { state, panel_states, .. } = self;
        if let Some(rect) = bar.controls {
            with_clipped_ui(ui, rect, "playback", |ui| time_controls::show(ui, state, actions));
        }
        if state.saved.layout.time && bar.time.width() >= MIN_AXIS_WIDTH {
            with_clipped_ui(ui, bar.time, "time", |ui| match bar.has_lanes {
                true => timeline_ui(ui, &mut panel_states.lower_panes, state, actions),
                false => time_axis_ui(ui, &mut panel_states.lower_panes, state, bar.has_requests, actions),
            });
        }
    }
}

/// Where the parts of the time bar go.
#[derive(Clone, Copy)]
pub(super) struct TimeBar {
    controls: Option<Rect>,
    /// The area of the time axis or the lanes.
    time: Rect,
    has_lanes: bool,
    /// Whether the closed bar has rows for what clients saw.
    has_requests: bool,
}

impl TimeBar {
    pub fn height(&self) -> f32 {
        self.controls.map_or(self.time, |controls| controls.union(self.time)).height()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use eframe::egui::Pos2;

    #[test]
    fn the_picture_goes_beside_the_cluster_unless_the_stage_is_narrow() {
        let sizes = |width, height| {
            let (cluster, picture) = split_stage(Rect::from_min_size(Pos2::ZERO, vec2(width, height)), 0.0);
            (cluster.size(), picture.size())
        };
        assert_eq!(sizes(1_366.0, 526.0), (vec2(751.0, 526.0), vec2(615.0, 526.0)));
        assert_eq!(sizes(1_046.0, 526.0), (vec2(523.0, 526.0), vec2(523.0, 526.0)));
        assert_eq!(sizes(600.0, 700.0), (vec2(600.0, 350.0), vec2(600.0, 350.0)));
        let laptop = Rect::from_min_size(Pos2::ZERO, vec2(1_366.0, 526.0));
        assert_eq!(
            [700.0, 1_000.0].map(|picture| split_stage(laptop, picture).0.width()),
            [666.0, MIN_CLUSTER_WIDTH]
        );
    }
}
