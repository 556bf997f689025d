//! The buttons with which the learner starts and stops being the network.

use actions::Action;
use drawing::widgets::Button;
use eframe::egui::Ui;
use state::State;
use state::moves::ModeSwitch;

/// The width that the button needs, in points.
pub(super) const WIDTH: f32 = 136.0;
/// In a narrower window, the button is above the cluster.
const MIN_WIDTH_FOR_TOP_BAR: f32 = 1_000.0;

pub(crate) fn is_in_top_bar(ui: &Ui) -> bool {
    ui.ctx().content_rect().width() >= MIN_WIDTH_FOR_TOP_BAR
}

/// Shows the button that enters or leaves the mode, if the learner may.
pub(crate) fn show_button(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    if let Some(switch) = state.mode_switch()
        && Button::secondary(switch.label).tooltip(switch.tooltip).show(ui).clicked()
    {
        actions.push(Action::Do(switch.command.into()));
    }
}

pub(crate) fn show_menu_entry(ui: &mut Ui, actions: &mut Vec<Action>) {
    if ui.button(ModeSwitch::ENTER.label).clicked() {
        actions.push(Action::Do(ModeSwitch::ENTER.command.into()));
        ui.close();
    }
}
