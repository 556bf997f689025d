//! The call stack and the local variables.

use eframe::egui::Ui;

use crate::action::UiAction;
use crate::state::State;

#[derive(Default)]
pub(crate) struct StackPane {}

impl StackPane {
    pub fn show(&mut self, _ui: &mut Ui, _state: &State, _actions: &mut Vec<UiAction>) {}
}
