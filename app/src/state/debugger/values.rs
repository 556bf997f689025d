//! The values that the debugger shows, their histories, and watched expressions.

use crate::action::{Answer, ValuesAction};
use crate::state::State;

#[derive(Default)]
pub(crate) struct ValuesState {}

impl ValuesState {
    /// Forgets what was computed from the run, which has changed.
    pub(super) fn reset(&mut self) {}

    pub fn has_history(&self) -> bool {
        false
    }
}

impl State {
    pub(super) fn apply_values_action(&mut self, action: ValuesAction) {
        match action {
            ValuesAction::AskHistory(_) => self.show_answer(Answer::History),
        }
    }

    /// Returns whether there is more to do.
    pub(super) fn poll_values(&mut self) -> bool {
        false
    }
}
