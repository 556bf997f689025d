//! The trail that leads to where a value came from.

use eframe::egui::Ui;

use crate::action::UiAction;
use crate::state::State;

#[derive(Default)]
pub(crate) struct OriginPane {}

impl OriginPane {
    pub fn show(&mut self, _ui: &mut Ui, _state: &State, _actions: &mut Vec<UiAction>) {}
}
