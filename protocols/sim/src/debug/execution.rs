//! What a learner's program did during one event, line by line.

use super::Tree;
use std::sync::Arc;

/// A line of a program's whole text. [`locate`](crate::lab::code::files::locate) gives its file and its number there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SourceLine {
    /// The line's number, from 1.
    pub line: u32,
}

impl SourceLine {
    pub fn new(line: u32) -> Self {
        Self { line }
    }
}

/// The lines that ran during one event.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Execution {
    /// One step for each `line` event that CPython's `sys.settrace` would report, in order.
    pub steps: Vec<LineStep>,
    /// Whether the event took more steps than are recorded.
    pub is_truncated: bool,
}

/// One run of one line.
#[derive(Clone, Debug, PartialEq)]
pub struct LineStep {
    pub at: SourceLine,
    /// The function's name.
    pub function: Arc<str>,
    /// The number of the program's own calls that enclose this one.
    pub depth: u16,
    /// Identifies the call among those of its event.
    pub call: u32,
    /// What the line assigned, and then what it read.
    pub values: Vec<LineValue>,
    /// The outcome of the line's last test, if it branched.
    pub outcome: Option<bool>,
}

/// A value that is shown beside a line.
#[derive(Clone, Debug, PartialEq)]
pub struct LineValue {
    /// The expression, such as `m["term"]`.
    pub expression: Arc<str>,
    /// The value on one line, cut short if it is long.
    pub preview: Arc<str>,
    pub is_assigned: bool,
}

/// A call that is in progress.
#[derive(Clone, Debug, PartialEq)]
pub struct Frame {
    pub function: Arc<str>,
    /// The line that is about to run, or that is waiting for an inner call.
    pub at: SourceLine,
    /// The index of that line's step.
    pub step: u32,
    /// The local variables that have a value.
    pub locals: Vec<(Arc<str>, Tree)>,
}

/// A test that decided which way a program went.
#[derive(Clone, Debug, PartialEq)]
pub struct Condition {
    /// The index of the step that made the test.
    pub step: u32,
    pub at: SourceLine,
    pub outcome: bool,
    /// The values that it read.
    pub values: Vec<LineValue>,
}

/// Why a line did not run during an event.
#[derive(Clone, Debug, PartialEq)]
pub enum SkipReason {
    /// The other outcome of this test leads to the line, or to a call of its function.
    Condition(Condition),
    /// The step with this index raised an exception first.
    Raised { step: u32 },
    /// The handler is waiting at the `await` in the step with this index.
    Suspended { step: u32 },
    /// The line handles an exception, and the `try` or `with` block that starts at this step raised none.
    NoException { step: u32 },
    /// The call resumed after an `await` at this step, from which it cannot reach the line.
    ResumedPast { step: u32 },
    /// Nothing that ran calls the line's function, which has this name.
    NotCalled(Arc<str>),
    /// The line has no code that an event can run.
    NoCode,
    /// The line had not run when the event reached the limit on recorded steps.
    Truncated,
}
