//! The questions that the debugger asks a node that runs a Python program.

use super::{
    Condition, EvaluationError, Execution, Frame, Key, LineValue, Path, SendCall, SkipReason, SourceLine,
    Tree, Watchpoint,
};
use std::any::Any;
use std::fmt::Debug;
use std::sync::Arc;

/// A copy of a node, together with the event that it is about to handle, if any. Each question runs that event again.
pub trait Debuggee: Any + Send {
    fn execution(&self) -> Execution;
    /// The call stack just before `step` runs, outermost first.
    fn frames(&self, step: u32) -> Vec<Frame>;
    /// Returns `None` if the line did run.
    fn why_skipped(&self, line: SourceLine) -> Option<SkipReason>;

    /// A watchpoint that is hit by the other events in which the `async` handler of `step` may run. It is `None` if the handler
    /// ends in this event, or when looking backwards, if it begins here.
    fn watch_task(&self, step: u32, forwards: bool) -> Option<Box<dyn Watchpoint>>;
    /// The first and the last step of the handler that a result of [`Self::watch_task`] watches.
    fn steps_of_task(&self, task: &dyn Watchpoint) -> Option<(u32, u32)>;

    /// A watchpoint that is hit by each event in which `line` runs. `condition` is a Python expression.
    fn watch_line(
        &self,
        line: SourceLine,
        condition: Option<&str>,
    ) -> Result<Box<dyn Watchpoint>, EvaluationError>;
    /// The runs of the line that a result of [`Self::watch_line`] watches.
    fn visits(&self, line: &mut dyn Watchpoint) -> Vec<LineVisit>;

    /// The value at `path` within `anchor`, and what this event knows about where it came from.
    fn provenance(&self, anchor: &Anchor, path: &[Key]) -> (Option<Tree>, Provenance);
    /// Continues a search in an event that has hit the watchpoint of [`Provenance::Earlier`] or [`Provenance::Recovered`].
    fn provenance_at_hit(&self, watchpoint: &dyn Watchpoint) -> Provenance;
    /// For each path within [`Anchor::State`] or [`Anchor::Disk`], the last step of this event that changed its value.
    fn last_changes(&self, anchor: &Anchor, paths: &[Path]) -> Vec<Option<(u32, SourceLine)>>;

    /// The work that the questions so far have taken, in typical events.
    fn cost(&self) -> u64;
}

/// One run of a watched line.
#[derive(Clone, Debug, PartialEq)]
pub struct LineVisit {
    pub step: u32,
    pub values: Vec<LineValue>,
    /// Whether the condition was true just before it.
    pub meets_condition: Result<bool, EvaluationError>,
}

/// A value within one event.
#[derive(Clone, Debug, PartialEq)]
pub enum Anchor {
    /// `self` at the end of the event.
    State,
    /// The disk at the end of the event.
    Disk,
    /// What a crash would be certain to leave of the disk.
    Durable,
    /// A local variable just before a step. `frame` counts from the outermost call.
    Local { step: u32, frame: u32, name: Arc<str> },
    /// What a line read.
    Read(Arc<dyn ReadId>),
    /// The body that a call sent; see [`SendCall::number`].
    Sent(u32),
    /// No value, but the step itself.
    Step(u32),
}

/// Identifies a value that was read. Only the [`Debuggee`] of its event can interpret it.
pub trait ReadId: Any + Debug + Send + Sync {
    fn equals(&self, other: &dyn Any) -> bool;
}

impl PartialEq for dyn ReadId {
    fn eq(&self, other: &Self) -> bool {
        self.equals(other)
    }
}

/// A value that a line read.
#[derive(Clone, Debug, PartialEq)]
pub struct Operand {
    pub expression: Arc<str>,
    pub value: Tree,
    pub anchor: Anchor,
    pub path: Path,
}

/// Where a value came from, as far as one event can tell.
pub enum Provenance {
    /// A step of the event produced it.
    Line {
        step: u32,
        line: SourceLine,
        inputs: Vec<Operand>,
        /// The tests without which the line would not have run, innermost first.
        conditions: Vec<(Condition, Vec<Operand>)>,
    },
    /// It is this part of the message that the event received, which a program sent with this call.
    Received(Path, Option<SendCall>),
    /// The node read it from its disk as it started. The last earlier event that hits the watchpoint wrote it there.
    Recovered(Box<dyn Watchpoint>),
    /// It is older than the event. The last earlier event that hits the watchpoint produced it.
    Earlier(Box<dyn Watchpoint>),
    /// The top level of the file produced it.
    TopLevel(Option<SourceLine>),
    Unknown,
}
