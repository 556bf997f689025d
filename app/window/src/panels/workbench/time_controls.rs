//! The left end of the time bar: playback, its speed, the clock, and the button that opens the timeline's lanes.

use actions::{Action, SidePanelTab};
use drawing::theme::{self, spacing};
use drawing::widgets::Button;
use eframe::egui::{Align, Layout, Popup, Ui, vec2};
use state::State;
use state::workbench::playback_speed::{PlaybackDirection, PlaybackSpeed, SPEED_FACTORS};

use crate::panels::top_bar;

/// The width of the controls, in points. It never changes during a run, so the axis beside them stays in place.
pub(crate) fn width(ui: &Ui) -> f32 {
    5.0 * theme::control_height(ui) + 136.0
}

/// Shows the controls in two rows.
pub(crate) fn show(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let area = ui.max_rect().shrink2(vec2(12.0, spacing::TIGHT_GAP));
    let (upper, lower) = area.split_top_bottom_at_fraction(0.5);
    let row = |ui: &mut Ui, rect, layout| {
        ui.new_child(eframe::egui::UiBuilder::new().max_rect(rect).layout(layout))
    };
    let (from_left, from_right) =
        (Layout::left_to_right(Align::Center), Layout::right_to_left(Align::Center));
    top_bar::show_playback_controls(&mut row(ui, upper, from_left), state, actions);
    show_speed_menu(&mut row(ui, upper, from_right), state, actions);
    top_bar::show_clock(&mut row(ui, lower, from_left), state, actions);
    let is_open = state.are_lanes_shown();
    let toggle =
        Button::secondary("Timeline").selected(is_open).tooltip("Show a lane for each node and client");
    if toggle.show(&mut row(ui, lower, from_right)).clicked() {
        actions.push(Action::ShowTab(if is_open { SidePanelTab::Cluster } else { SidePanelTab::Timeline }));
    }
}

/// Shows the playback speed as a button that opens a menu of speeds.
pub(crate) fn show_speed_menu(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let label = match state.pace.motion {
        PlaybackDirection::Backwards => "Reverse".to_owned(),
        _ => state.pace.short_speed_label(),
    };
    let button = Button::secondary(&label).tooltip("Playback speed").show(ui);
    Popup::menu(&button).show(|ui| {
        for factor in SPEED_FACTORS {
            if ui.button(PlaybackSpeed::new(*factor).speed_label()).clicked() {
                actions.push(Action::Pace(*factor));
                ui.close();
            }
        }
    });
}
