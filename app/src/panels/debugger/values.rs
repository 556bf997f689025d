//! The nodes' values side by side, and the history of one value.

use eframe::egui::Ui;

use crate::action::UiAction;
use crate::state::State;

#[derive(Default)]
pub(crate) struct ValuesPane {}

impl ValuesPane {
    pub fn show(&mut self, _ui: &mut Ui, _state: &State, _actions: &mut Vec<UiAction>) {}

    pub fn show_history(&mut self, _ui: &mut Ui, _state: &State, _actions: &mut Vec<UiAction>) {}
}
