//! Answers a debugger's questions about one event: which lines ran, with which values, and where each value came from.
//!
//! The embedder supplies a [`Replay`], which runs the event again with a [`Probe`] attached. A probe allocates nothing on the
//! interpreter's heap and charges nothing, so a [`Value`] means the same in every replay, and in the run itself.
//!
//! [`Trace::record`] replays the event once, and records each of the learner's instructions with the instructions that supplied its
//! operands. It records nothing about the heap. A question about the heap replays the event again, either to copy the machine at some
//! moment or to watch one [`Place`], which also catches the writes of native and library code.

mod copies;
mod flow;
mod inputs;
mod items;
mod line_filter;
mod naming;
mod origin;
mod pause;
mod place;
mod preview;
mod probe;
mod record;
mod recorder;
mod shown;
mod skipped;

use crate::bytecode::CodeId;
use crate::heap::Value;
use crate::machine::Machine;
use crate::program::Program;
pub use line_filter::{Candidate, candidates_for_line};
pub use place::{Part, Place, Reading};
pub(crate) use probe::Attached;
pub use probe::Probe;
use record::{Moment, Record, RecordId};
use std::sync::Arc;

/// Runs the event on a clone of the machine from before it. It calls [`Machine::attach`] before it builds the event's arguments,
/// and returns the result of [`Machine::detach`], which it calls before [`Machine::end_event`].
pub type Replay<'a> = &'a dyn Fn(Probe) -> Probe;

/// What the learner's code did during one event.
#[derive(Clone, Debug)]
pub struct Trace {
    pub steps: Vec<Step>,
    /// The calls of the learner's functions, in the order in which they were made or first resumed.
    pub calls: Vec<Call>,
    /// The calls of [`crate::Host::call`] that succeeded, in order.
    pub host_calls: Vec<HostCall>,
    /// Whether the event ran on after the recording reached its limit.
    pub is_truncated: bool,
    program: Program,
    /// The only line whose steps have values, if the others have none.
    shown_line: Option<u32>,
    records: Vec<Record>,
    /// The operands of all records.
    operands: Vec<RecordId>,
    /// For each moment, the instruction that was running just before it.
    writers: Vec<Option<RecordId>>,
    /// The arguments of the event's first [`Machine::call`], and the moment of that call.
    arguments: Option<(Vec<Value>, Moment)>,
}

/// One run of one line, for which CPython's `sys.settrace` reports a `line` event.
#[derive(Clone, Debug)]
pub struct Step {
    pub line: u32,
    /// The number of the learner's calls that enclose this one.
    pub depth: u16,
    /// An index into [`Trace::calls`].
    pub call: u32,
    /// What the line assigned, and then what it read.
    pub values: Vec<Shown>,
    /// The outcome of the line's condition. For a `for` loop, whether there was another item.
    pub outcome: Option<bool>,
    /// Whether the line continues after an `await`, or after a `yield` in an earlier event. CPython reports a `call` event for that.
    pub is_resumption: bool,
    moment: Moment,
    /// The instruction that is waiting for this step's call.
    caller: Option<RecordId>,
    /// The step that is waiting for this step's call.
    outer_step: Option<u32>,
}

/// A value that is shown beside a line.
#[derive(Clone, Debug, PartialEq)]
pub struct Shown {
    /// The expression, such as `m["term"]`.
    pub expression: Arc<str>,
    /// The value on one line, cut short if it is long.
    pub preview: Arc<str>,
    pub is_assigned: bool,
}

/// One call of one of the learner's functions.
#[derive(Clone, Debug)]
pub struct Call {
    pub function: Arc<str>,
    /// The generator or coroutine, which identifies the call in other events too. [`Place::contents`] of it changes when it runs.
    pub generator: Option<Value>,
    /// Whether an earlier event started it.
    pub is_resumed: bool,
    /// Whether the event left it waiting at an `await` or a `yield`.
    pub is_suspended: bool,
    code: CodeId,
    /// The instruction that made the call.
    creator: Option<RecordId>,
    start: Moment,
    /// The first values of the parameters, unless the call is resumed.
    parameters: Vec<Value>,
}

#[derive(Clone, Debug)]
pub struct HostCall {
    pub name: String,
    /// The innermost step that was running, if the learner's code made the call.
    pub step: Option<u32>,
    pub arguments: Vec<Subject>,
}

/// The state just before a step.
#[derive(Clone, Debug)]
pub struct Pause {
    /// A copy of the machine. Call [`Machine::begin_event`] before running code on it.
    pub machine: Machine,
    /// The learner's calls, outermost first.
    pub frames: Vec<Frame>,
}

#[derive(Clone, Debug)]
pub struct Frame {
    /// The step that is about to run, or that is waiting for an inner call.
    pub step: u32,
    /// The variables that have a value, including those shared with other functions.
    pub locals: Vec<Local>,
}

#[derive(Clone, Debug)]
pub struct Local {
    pub name: Arc<str>,
    pub value: Value,
    pub subject: Subject,
}

/// A value at some moment of one event, whose origin can be asked for.
#[derive(Clone, Debug, PartialEq)]
pub struct Subject {
    source: Source,
    moment: Moment,
}

#[derive(Clone, Debug, PartialEq)]
enum Source {
    Place(Place),
    Part {
        container: Value,
        part: Part,
    },
    Variable {
        call: u32,
        slot: u32,
        value: Value,
    },
    /// A value that the instruction `user` passed on, having computed it from `operands`.
    Computed {
        user: Option<RecordId>,
        operands: Vec<RecordId>,
        value: Value,
    },
}

impl Subject {
    /// What `place` holds when the event ends.
    pub fn at_end(place: Place) -> Self {
        Self { source: Source::Place(place), moment: Moment::MAX }
    }

    /// A part of `container` at the same moment as this subject. The container is this subject's value, or is nested in it.
    pub fn part(&self, container: Value, part: Part) -> Self {
        Self { source: Source::Part { container, part }, moment: self.moment }
    }
}

/// A value that a line read.
#[derive(Clone, Debug)]
pub struct Input {
    /// The expression, such as `m["leader_commit"]` or `self.last_index()`.
    pub expression: Arc<str>,
    pub value: Value,
    /// The machine at the moment when the value was read.
    pub machine: Arc<Machine>,
    pub subject: Subject,
}

/// A test that decided which way the program went.
#[derive(Clone, Debug)]
pub struct Condition {
    pub step: u32,
    pub outcome: bool,
    pub inputs: Vec<Input>,
}

/// What last gave a subject its value. For a list, a dictionary or a set, adding, replacing or removing an item counts too.
#[derive(Clone, Debug)]
pub enum Origin {
    /// A line of this event assigned, returned or passed it.
    Line {
        step: u32,
        inputs: Vec<Input>,
        /// The tests without which the line would not have run, innermost first.
        conditions: Vec<Condition>,
    },
    /// It is at `path` in the argument with this index of the event's first [`Machine::call`]. The keys are values of `machine`.
    Argument { index: usize, path: Vec<Part>, machine: Arc<Machine> },
    /// It was in this place when the event began. Find the last event that changed [`Machine::read`] of the place, and ask
    /// its trace about [`Subject::at_end`]. If no event did, the top level set it.
    Earlier(Place),
    /// Library code made it on its own, or the event was too long to follow.
    Unknown,
}

/// Why a line did not run.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum SkipReason<'a> {
    /// The other outcome of this step's test leads to the line, or to a call of its function.
    Condition { step: u32, outcome: bool },
    /// This step raised an exception first.
    Raised { step: u32 },
    /// The call is waiting at the `await` or `yield` in this step.
    Suspended { step: u32 },
    /// The line handles an exception, and the `try` or `with` block that starts or resumes at this step raised none.
    NoException { step: u32 },
    /// The call resumed at this step, from which it cannot reach the line.
    ResumedPast { step: u32 },
    /// Nothing that ran calls the line's function, which has this name.
    NotCalled(&'a str),
    /// The line has no code that an event can run.
    NoCode,
    /// The line had not run when the recording reached its limit.
    Truncated,
}
