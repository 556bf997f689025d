//! The layout that compares two runs side by side.

use drawing::theme;
use eframe::egui::{Rect, Ui, pos2, vec2};
use run::Playback;

use super::{App, fault_status_row_height, with_clipped_ui};
use crate::panels::failures::comparison;
use crate::shell::cluster_views;
use actions::{Action, Selection, WindowLayoutMode};
use drawing::canvas::menu::LabMenuEntries;
use drawing::canvas::{self, Canvas};
use state::State;

impl App {
    /// Shows two runs side by side, each with its name, verdict, cluster and picture, and its lanes if those are open. On a narrow
    /// screen, only the clusters are shown, one above the other.
    pub(super) fn side_by_side_ui(&mut self, ui: &mut Ui, area: Rect, actions: &mut Vec<Action>) {
        let Self { state, panel_states, .. } = self;
        let Some(comparison) = &state.beside else { return };
        let narrow = area.width() < 560.0;
        let sides = if narrow {
            let (above, below) = area.split_top_bottom_at_fraction(0.5);
            [above, below]
        } else {
            let (left, right) = area.split_left_right_at_fraction(0.5);
            [left, right]
        };
        let names = match state.is_comparing_with_fix() && state.is_story_beside_picture() {
            // The story names the setting.
            true => ["Original run", "With the fix"].map(str::to_owned),
            false => comparison.run_titles(),
        };
        let canvases = [
            (&mut panel_states.canvas, &mut panel_states.lower_panes),
            (&mut panel_states.comparison_canvas, &mut panel_states.comparison_lower_panes),
        ];
        let mut matching = None;
        for (side_index, (canvas, lower)) in canvases.into_iter().enumerate() {
            let playback = if side_index == 0 { &state.playback } else { comparison.compared_run_playback() };
            let (rect, name) = (sides[side_index], &names[side_index]);
            let head = Rect::from_min_size(rect.min, vec2(rect.width(), fault_status_row_height(ui)));
            let pictured =
                !narrow && state.shows_overview_diagrams_in_comparison() && playback.lab().has_whiteboard();
            let picture = if pictured { (rect.height() * 0.46).floor() } else { 0.0 };
            let share = if pictured { 0.24 } else { 0.45 };
            let time = if narrow || !state.are_lanes_shown() && state.stage == WindowLayoutMode::AllPanels {
                0.0
            } else {
                cluster_views::timeline_height_for(playback).min(rect.height() * share)
            };
            let cluster =
                Rect::from_min_max(head.left_bottom(), pos2(rect.right(), rect.bottom() - time - picture));
            let before = actions.len();
            with_clipped_ui(ui, cluster, &format!("canvas {side_index}"), |ui| {
                compared_run_cluster_ui(ui, canvas, state, playback, actions);
            });
            compared_run_header_ui(
                ui,
                head,
                side_index,
                name,
                (!panel_states.hides_spoilers).then_some(playback),
            );
            if pictured {
                let rect = Rect::from_min_size(cluster.left_bottom(), vec2(rect.width(), picture));
                ui.painter().hline(rect.x_range(), rect.top(), theme::divider_stroke(ui));
                with_clipped_ui(ui, rect, &format!("picture {side_index}"), |ui| {
                    matching = Some(cluster_views::compared_picture_ui(
                        ui,
                        lower,
                        (state, playback),
                        matching,
                        actions,
                    ));
                });
            }
            if time > 0.0 {
                let rect = rect.with_min_y(rect.bottom() - time);
                ui.painter().hline(rect.x_range(), rect.top(), theme::divider_stroke(ui));
                with_clipped_ui(ui, rect, &format!("time {side_index}"), |ui| {
                    cluster_views::playback_timeline_ui(ui, lower, state, playback, actions);
                });
            }
            if side_index == 1 {
                remove_actions_with_trace_ids(actions, before);
            }
        }
        if narrow {
            ui.painter().hline(area.x_range(), sides[1].top(), theme::divider_stroke(ui));
        } else {
            ui.painter().vline(sides[1].left(), area.y_range(), theme::divider_stroke(ui));
        }
    }

    /// Shows only the overview diagrams of the two compared runs, one above the other, each under its title.
    pub(super) fn compared_overview_diagrams_ui(
        &mut self,
        ui: &mut Ui,
        area: Rect,
        actions: &mut Vec<Action>,
    ) {
        let Self { state, panel_states, .. } = self;
        let Some(comparison) = &state.beside else { return };
        let (above, below) = area.split_top_bottom_at_fraction(0.5);
        let sides = [
            (above, &state.playback, &mut panel_states.lower_panes),
            (below, comparison.compared_run_playback(), &mut panel_states.comparison_lower_panes),
        ];
        let mut matching = None;
        for (side_index, ((rect, playback, lower), name)) in
            sides.into_iter().zip(comparison.run_titles()).enumerate()
        {
            let (head, body) = rect.split_top_bottom_at_y(rect.top() + fault_status_row_height(ui));
            let before = actions.len();
            ui.painter().hline(rect.x_range(), rect.top(), theme::divider_stroke(ui));
            compared_run_header_ui(
                ui,
                head,
                side_index,
                &name,
                (!panel_states.hides_spoilers).then_some(playback),
            );
            with_clipped_ui(ui, body, &format!("picture {side_index}"), |ui| {
                matching =
                    Some(cluster_views::compared_picture_ui(ui, lower, (state, playback), matching, actions));
            });
            if side_index == 1 {
                remove_actions_with_trace_ids(actions, before);
            }
        }
    }
}

/// Shows the title of one of the two compared runs and, if `playback` is given, its verdict. `side_index` is 0 for the original
/// run and 1 for the variant.
fn compared_run_header_ui(
    ui: &mut Ui,
    rect: Rect,
    side_index: usize,
    name: &str,
    playback: Option<&Playback>,
) {
    with_clipped_ui(ui, rect.shrink2(vec2(14.0, 8.0)), &format!("head {side_index}"), |ui| match playback {
        Some(playback) => comparison::show_run_header(ui, name, playback),
        None => drop(ui.label(theme::subtitle_text(name))),
    });
}

/// Removes the actions in `actions[start_index..]` that refer to an event, message, operation or violation by ID. They come from
/// the second run of a comparison, whose IDs would mean something else in the main run.
fn remove_actions_with_trace_ids(actions: &mut Vec<Action>, start_index: usize) {
    let has_id = |action: &mut Action| {
        use Selection::{Event, Message, Operation, Violation};
        matches!(
            action,
            Action::Select(Event(_) | Message(_) | Operation(_) | Violation(_))
                | Action::ShowEvent(_)
                | Action::OpenWhy(_)
        )
    };
    actions.extract_if(start_index.., has_id).for_each(drop);
}

/// Shows the cluster of one of the compared runs. A fault injected into either applies to both.
fn compared_run_cluster_ui(
    ui: &mut Ui,
    canvas: &mut Canvas,
    state: &State,
    playback: &Playback,
    actions: &mut Vec<Action>,
) {
    let lab = playback.lab();
    let columns = match lab.arrangement(playback.parameters()) {
        sim::lab::ClusterLayout::Columns(columns) => columns,
        sim::lab::ClusterLayout::Circle => Vec::new(),
    };
    let shown = canvas::CanvasInputs {
        columns: &columns,
        extras: LabMenuEntries { lies: lab.lies(), timers: lab.timers() },
        keys: state.saved.preferences.letter_keys,
        version_word: lab.about().version,
        ..canvas::CanvasInputs::new(playback.view(), playback.timeline(), &state.selection)
    };
    canvas.set_display_names(lab.names());
    canvas.set_actor_descriptions(playback.actor_roles());
    canvas.are_messages_moving = state.pace.is_playing();
    actions.extend(canvas.show(ui, shown));
}
