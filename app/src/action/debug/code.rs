//! Actions on the debugger's view of the program.

use super::DebugAction;
use crate::action::InternalAction;

pub(crate) enum CodeAction {
    Step(LineMotion),
    /// Starts a trail at this value.
    AskOrigin(run::debug::Subject),
}

/// A move from one line that ran to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LineMotion {
    /// To the next line, without entering calls.
    Over,
    /// To the previous line, without entering calls.
    Back,
    /// To the next line, entering a call.
    Into,
    /// To the caller.
    Out,
}

impl From<CodeAction> for InternalAction {
    fn from(action: CodeAction) -> Self {
        Self::Debug(DebugAction::Code(action))
    }
}
