//! Actions on the debugger.

mod code;
mod values;

use run::debug::Position;

pub use code::{CodeAction, LineMotion};
pub use values::{ValuesAction, ValuesTab};

#[derive(Clone, Debug, PartialEq)]
pub enum DebugAction {
    BringToFront(Pane),
    /// Lets the answer take the cluster's place and some of the values' height, or gives them back.
    ToggleLargeAnswer,
    /// Opens the debugger at this position.
    GoTo(Position),
    /// Opens the debugger with this answer in front.
    Show(Answer),
    Values(ValuesAction),
    Code(CodeAction),
}

/// A tab of the pane in which the debugger answers questions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Answer {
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
    /// A side panel, such as the tests or the settings.
    Panel(super::SidePanelTab),
}

/// A part of the debugger's layout. In a small window, several share an area as tabs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pane {
    Lesson,
    /// The program, or the rule card of a lab that has none.
    Code,
    Values,
    Answer,
    /// The message diagram of the failure's story.
    Messages,
    Cluster,
}
