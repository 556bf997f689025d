//! Stepping through the lines of an event.

use crate::action::{Answer, CodeAction};
use crate::state::State;

#[derive(Default)]
pub(crate) struct Stepping {}

impl Stepping {
    /// Forgets what was computed from the run, which has changed.
    pub(super) fn reset(&mut self) {}
}

impl State {
    pub(super) fn apply_code_action(&mut self, action: CodeAction) {
        match action {
            CodeAction::Step(_) => self.show_answer(Answer::Stack),
            CodeAction::AskOrigin(_) => self.show_answer(Answer::Origin),
        }
    }

    /// Returns whether there is more to do.
    pub(super) fn poll_stepping(&mut self) -> bool {
        false
    }
}
