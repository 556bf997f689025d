//! The times that a line ran.

use eframe::egui::Ui;

use crate::action::UiAction;
use crate::state::State;

#[derive(Default)]
pub(crate) struct LineRunsPane {}

impl LineRunsPane {
    pub fn show(&mut self, _ui: &mut Ui, _state: &State, _actions: &mut Vec<UiAction>) {}
}
