//! Questions about the program: when a line ran, and where a value came from.

use crate::state::State;

#[derive(Default)]
pub(crate) struct Questions {}

impl Questions {
    /// Forgets what was computed from the run, which has changed.
    pub(super) fn reset(&mut self) {}

    pub fn has_origin(&self) -> bool {
        false
    }

    pub fn has_line_runs(&self) -> bool {
        false
    }
}

impl State {
    /// Returns whether there is more to do.
    pub(super) fn poll_questions(&mut self) -> bool {
        false
    }
}
