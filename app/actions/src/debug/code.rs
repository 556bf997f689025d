//! Actions on the debugger's view of the program.

use run::debug::{Position, SourceLine, Subject};
use sim::{ActorId, OperationId, RunPosition};

#[derive(Clone, Debug, PartialEq)]
pub enum CodeAction {
    Step(LineMotion),
    /// Opens the debugger at a step of the story, in the run that the story describes.
    OpenStoryStep {
        moment: RunPosition,
        position: Position,
    },
    /// Shows the call with this index, counting from the outermost.
    SelectFrame(usize),
    /// Lists the times that this line ran.
    AskLineRuns(SourceLine),
    /// Lists only the runs on `node` before which the Python expression `condition`, unless it is empty, was true.
    FilterLineRuns {
        node: Option<ActorId>,
        condition: String,
    },
    /// Starts a trail at the value that the user knows as `name`, such as `self.log[2]`.
    AskOrigin {
        name: String,
        subject: Subject,
    },
    /// Starts a trail at the response to this operation.
    AskResponseOrigin(OperationId),
    /// Continues the trail with this value.
    Follow {
        name: String,
        subject: Subject,
    },
    /// Goes back to the trail's stop with this index.
    ReturnTo(usize),
}

/// A move from one line that ran to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineMotion {
    /// To the next line, without entering calls.
    Over,
    /// To the previous line, without entering calls.
    Back,
    /// To the next line, entering a call.
    Into,
    /// To the caller.
    Out,
    /// To the previous line, entering a call.
    BackInto,
    /// To the line that made the current call.
    BackOut,
}
