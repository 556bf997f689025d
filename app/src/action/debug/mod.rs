//! Actions on the debugger.

mod code;
mod values;

use run::debug::Position;

pub(crate) use code::{CodeAction, LineMotion};
pub(crate) use values::ValuesAction;

pub(crate) enum DebugAction {
    Open,
    Close,
    /// Opens the debugger at this position.
    GoTo(Position),
    /// Opens the debugger with this answer in front.
    Show(Answer),
    Values(ValuesAction),
    Code(CodeAction),
}

/// A tab of the pane in which the debugger answers questions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Answer {
    /// The verdict and its story.
    #[default]
    Failure,
    /// The call stack and the local variables.
    Stack,
    /// The changes of a value or of a watched expression.
    History,
    /// Where a value came from.
    Origin,
    /// The times that a line ran, or why it did not.
    LineRuns,
}

impl From<DebugAction> for super::InternalAction {
    fn from(action: DebugAction) -> Self {
        Self::Debug(action)
    }
}
