//! The middle of the window: the canvas, the lab's view and the timeline, and how they share its height.

use eframe::egui::{CursorIcon, Rect, Sense, Ui, pos2, vec2};

use super::{App, CRAMPED_LAYOUT_HEIGHT_BREAKPOINT, WidthClass, with_clipped_ui};
use crate::action::{RULES_TAB_ID, SidePanelTab, UiAction};
use crate::below_canvas::{lab_view_ui, preferred_lab_view_height, preferred_timeline_height, timeline_ui};
use crate::state::State;
use crate::theme::{self, spacing};
use crate::timeline;
use crate::widgets;
use crate::within::Within;

/// The height, in points, that the lab's own view below the cluster diagram keeps when the timeline needs more space. It fits the
/// header and a few lines.
const MIN_LAB_VIEW_HEIGHT: f32 = 110.0;
/// The minimum fraction of the centre column's height that the lab's overview diagram gets by default.
const OVERVIEW_DIAGRAM_HEIGHT_FRACTION: f32 = 0.41;
/// The largest fraction of the centre column's height that the timeline gets while the lab's overview diagram is shown.
const MAX_TIMELINE_HEIGHT_FRACTION: f32 = 0.285;
/// The minimum height, in points, to which dragging a divider can shrink a pane.
const MIN_DRAGGED_PANE_HEIGHT: f32 = 100.0;

impl App {
    /// Shows the centre column: the cluster diagram, the lab-specific view (such as Raft's logs) and the timeline, from top to
    /// bottom. During a side-by-side comparison it shows the two runs instead.
    pub(super) fn center_column_ui(
        &mut self,
        ui: &mut Ui,
        width_class: WidthClass,
        actions: &mut Vec<UiAction>,
    ) {
        let area = ui.max_rect();
        if self.state.beside.is_some() {
            return self.side_by_side_ui(ui, area, actions);
        }
        let layout = self.state.saved.layout.clone();
        let has_lab_view = !self.state.view_tab_ids().is_empty();
        let (mut logs, mut time) = (layout.logs && has_lab_view, layout.time);
        if self.state.is_prediction_pending() && area.height() < CRAMPED_LAYOUT_HEIGHT_BREAKPOINT {
            // Prediction questions are about the cluster, so hide the other parts until the learner has answered.
            (logs, time) = (false, false);
        }
        let shared = width_class <= WidthClass::Narrow && logs && time;
        if shared {
            (logs, time) = (layout.logs_before_time, !layout.logs_before_time);
        }
        let tabs = if shared { theme::control_height(ui) + spacing::TIGHT_GAP } else { 0.0 };
        let mut heights = pane_heights_for(&self.state, area.height() - tabs, logs, time);
        self.panel_states.divider_offsets.apply_to_heights(&mut heights);
        let mut top = area.top();
        let mut take = |height: f32| {
            let rect = Rect::from_min_size(pos2(area.left(), top), vec2(area.width(), height));
            top += height;
            rect
        };
        // Without the chips, nothing else keeps the cluster away from the edges.
        let margin = if self.panel_states.hides_spoilers { spacing::TIGHT_GAP } else { 0.0 };
        let canvas_rect = take(heights.canvas).shrink(margin);
        self.cluster_ui(ui, canvas_rect, actions);
        if shared {
            let rect = take(tabs).shrink2(vec2(spacing::WIDE_GAP, 2.0));
            with_clipped_ui(ui, rect, "tabs", |ui| {
                let names = [self.state.view_title(self.state.active_view_id()), "Timeline"];
                if let Some(index) = widgets::tab_bar(ui, &names, usize::from(!layout.logs_before_time)) {
                    actions.push(UiAction::ShowTab(if index == 0 {
                        SidePanelTab::LabSpecificViews
                    } else {
                        SidePanelTab::Timeline
                    }));
                }
            });
        }
        let Self { state, panel_states, .. } = self;
        if logs {
            let rect = take(heights.lab_view);
            ui.painter().hline(rect.x_range(), rect.top(), theme::divider_stroke(ui));
            with_clipped_ui(ui, rect, "strip", |ui| {
                lab_view_ui(ui, &mut panel_states.lower_panes, state, time, actions)
            });
        }
        if time {
            let rect = take(heights.timeline);
            ui.painter().hline(rect.x_range(), rect.top(), theme::divider_stroke(ui));
            with_clipped_ui(ui, rect, "time", |ui| {
                timeline_ui(ui, &mut panel_states.lower_panes, state, actions)
            });
        }
        panel_states.divider_offsets.handle_divider_drags(ui, area, heights);
    }
}

/// The heights of the centre column's three panes, in points. From the top, they are the cluster diagram (`canvas`), the
/// lab-specific view (such as Raft's logs) and the timeline. A hidden pane has height 0.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct PaneHeights {
    pub canvas: f32,
    pub lab_view: f32,
    pub timeline: f32,
}

/// Divides `height` among the cluster diagram, the lab-specific view (if `has_lab_view`) and the timeline (if `has_timeline`).
pub(super) fn pane_heights_for(
    state: &State,
    height: f32,
    has_lab_view: bool,
    has_timeline: bool,
) -> PaneHeights {
    let time = has_timeline.then(|| preferred_timeline_height(state));
    if has_lab_view && (state.is_overview_shown() || state.active_view_id() == RULES_TAB_ID) {
        return pane_heights_with_overview(height, time.unwrap_or(0.0));
    }
    let min_timeline_height = timeline::min_height(state.playback.timeline());
    pane_heights_without_overview(
        height,
        has_lab_view.then(|| preferred_lab_view_height(state)),
        time,
        min_timeline_height,
    )
}

/// Divides `height` among the cluster diagram, the lab's overview diagram and the timeline, so that the overview is the largest.
/// The timeline gets `timeline_height`, capped at [`MAX_TIMELINE_HEIGHT_FRACTION`] of the total. If it needs less than the cap,
/// the two diagrams split the difference equally.
fn pane_heights_with_overview(height: f32, timeline_height: f32) -> PaneHeights {
    let height = height.max(0.0);
    let timeline_height = timeline_height.min(height * MAX_TIMELINE_HEIGHT_FRACTION).floor();
    let lab_view = (height * OVERVIEW_DIAGRAM_HEIGHT_FRACTION
        + (height * MAX_TIMELINE_HEIGHT_FRACTION - timeline_height) / 2.0)
        .floor();
    PaneHeights { canvas: height - lab_view - timeline_height, lab_view, timeline: timeline_height }
}

/// Divides `height` so that the cluster diagram keeps at least two fifths, and the lab's view and the timeline share the rest.
/// `lab_view` and `timeline_height` are their preferred heights, or `None` if hidden. The lab's view shrinks if the timeline
/// would otherwise be too short to show all its lanes.
fn pane_heights_without_overview(
    height: f32,
    lab_view: Option<f32>,
    timeline_height: Option<f32>,
    min_timeline_height: f32,
) -> PaneHeights {
    let (lab_view, timeline_height) = (lab_view.unwrap_or(0.0), timeline_height.unwrap_or(0.0));
    let max_height = (height * 0.58).max(0.0);
    let scale =
        if lab_view + timeline_height > max_height { max_height / (lab_view + timeline_height) } else { 1.0 };
    let scaled = (lab_view * scale).max(lab_view.min(MIN_LAB_VIEW_HEIGHT).min(max_height * 0.3)).floor();
    let (lab_view, timeline_height) = (scaled, (timeline_height * scale).min(max_height - scaled).floor());
    let lacks =
        if timeline_height > 0.0 { (min_timeline_height.ceil() - timeline_height).max(0.0) } else { 0.0 };
    let gives = lacks.min((lab_view - MIN_LAB_VIEW_HEIGHT).max(0.0));
    let (lab_view, timeline_height) = (lab_view - gives, timeline_height + gives);
    PaneHeights {
        canvas: (height - lab_view - timeline_height).max(0.0),
        lab_view,
        timeline: timeline_height,
    }
}

/// How far the user has dragged the divider below the canvas and the one above the timeline, in points downwards.
#[derive(Default)]
pub(super) struct PaneDividerOffsets([f32; 2]);

impl PaneDividerOffsets {
    /// Applies the dragged offsets to the heights, without shrinking any part below [`MIN_DRAGGED_PANE_HEIGHT`].
    fn apply_to_heights(&mut self, heights: &mut PaneHeights) {
        let shift = |by: &mut f32, above: &mut f32, below: &mut f32| {
            if *above > 0.0 && *below > 0.0 {
                *by = by.within(
                    (MIN_DRAGGED_PANE_HEIGHT - *above).min(0.0),
                    (*below - MIN_DRAGGED_PANE_HEIGHT).max(0.0),
                );
                (*above, *below) = (*above + by.round(), *below - by.round());
            }
        };
        let ([upper, lower], PaneHeights { canvas, lab_view, timeline }) = (&mut self.0, heights);
        shift(upper, canvas, lab_view);
        shift(lower, if *lab_view > 0.0 { lab_view } else { canvas }, timeline);
    }

    /// Lets the user drag the dividers. A double click resets a divider.
    fn handle_divider_drags(&mut self, ui: &Ui, area: Rect, heights: PaneHeights) {
        let edges = [
            (area.top() + heights.canvas, heights.lab_view),
            (area.bottom() - heights.timeline, heights.timeline),
        ];
        for (index, (y, _)) in edges.into_iter().enumerate().filter(|(_, edge)| edge.1 > 0.0) {
            let handle = Rect::from_x_y_ranges(area.x_range(), y - 3.0..=y + 3.0);
            let response = ui.interact(handle, ui.scope_id().with(index), Sense::CLICK | Sense::DRAG);
            if response.hovered() || response.dragged() {
                ui.ctx().set_cursor_icon(CursorIcon::ResizeVertical);
                ui.painter().hline(area.x_range(), y, theme::focus_ring_stroke(ui));
            }
            self.0[index] =
                if response.double_clicked() { 0.0 } else { self.0[index] + response.drag_delta().y };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_canvas_keeps_its_share() {
        assert_eq!(
            pane_heights_without_overview(756.0, None, None, 200.0),
            PaneHeights { canvas: 756.0, lab_view: 0.0, timeline: 0.0 }
        );
        let desk = pane_heights_without_overview(756.0, Some(140.0), Some(268.0), 200.0);
        assert_eq!(desk, PaneHeights { canvas: 348.0, lab_view: 140.0, timeline: 268.0 });
        let narrow = pane_heights_without_overview(724.0, Some(260.0), Some(276.0), 229.0);
        assert!(narrow.timeline >= 229.0 && narrow.lab_view > 180.0, "{narrow:?}");
        let low = pane_heights_without_overview(300.0, Some(140.0), Some(268.0), 200.0);
        assert!(low.canvas >= 120.0 && low.timeline > 100.0, "{low:?}");
        assert_eq!(low.canvas + low.lab_view + low.timeline, 300.0);
        assert_eq!(pane_heights_without_overview(0.0, Some(1.0), None, 200.0).canvas, 0.0);
    }

    #[test]
    fn the_picture_is_the_largest_part_and_grows_with_the_window() {
        let desk = pane_heights_with_overview(756.0, 268.0);
        assert_eq!(desk, PaneHeights { canvas: 231.0, lab_view: 310.0, timeline: 215.0 });
        let large = pane_heights_with_overview(1_036.0, 268.0);
        assert!(large.lab_view > 420.0 && large.canvas > 310.0 && large.timeline == 268.0, "{large:?}");
    }

    #[test]
    fn a_dragged_divider_leaves_every_part_in_view() {
        let mut shares = PaneHeights { canvas: 231.0, lab_view: 310.0, timeline: 215.0 };
        PaneDividerOffsets([-500.0, 40.0]).apply_to_heights(&mut shares);
        assert_eq!(shares, PaneHeights { canvas: MIN_DRAGGED_PANE_HEIGHT, lab_view: 481.0, timeline: 175.0 });
    }
}
