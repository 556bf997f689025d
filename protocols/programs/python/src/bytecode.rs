//! The instructions of the stack machine. In a stack effect such as `a, b → c`, the top of the stack is on the right.

use crate::heap::Value;
use crate::names::Name;
use crate::syntax::ast::{BinaryOp, Collection, Literal, Relation, UnaryOp};

/// The name of a function that evaluates another function's annotations.
pub const ANNOTATOR_NAME: &str = "<annotations>";

/// An index into a program's code objects.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CodeId(pub u32);

/// An index into [`Code::labels`].
#[derive(Clone, Copy, Debug)]
pub struct Label(pub u32);

/// An index into a frame's local variables.
pub type Slot = u32;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Access {
    Load,
    Store,
    Delete,
}

/// The instructions that are frequent or that change the flow of control.
#[derive(Clone, Copy, Debug)]
#[repr(u8)]
pub enum Op {
    Constant(Value),
    Pop,
    /// Pushes a copy of the value that is this far below the top.
    Copy(u32),
    /// Swaps the top with the value that is this far below it.
    Swap(u32),
    LoadLocal(Slot),
    StoreLocal(Slot),
    LoadCell(Slot),
    /// Looks in the module, and then in the built-ins.
    LoadGlobal(Name),
    LoadAttribute(Name),
    /// `value, object →`
    StoreAttribute(Name),
    /// `object → callable, receiver`, without making a bound method. The receiver may be unset.
    LoadMethod(Name),
    LoadItem,
    /// `value, container, key →`
    StoreItem,
    Not,
    Binary(BinaryOp),
    InPlace(BinaryOp),
    Compare(Relation),
    Is {
        negated: bool,
    },
    In {
        negated: bool,
    },
    Jump(Label),
    /// Pops a value, and jumps if it has this truth value.
    JumpIf(bool, Label),
    /// Jumps and keeps the top if it has this truth value, and pops it otherwise.
    JumpOrPop(bool, Label),
    /// `iterator → iterator, item`, or pops the exhausted iterator and jumps.
    Next(Label),
    /// `callable, [receiver], arguments → result`. `keywords` indexes [`Code::keyword_lists`] to name the last arguments.
    Call {
        count: u32,
        keywords: u32,
        is_method: bool,
    },
    /// `callable, list, [dict] → result`
    CallUnpacked {
        has_keywords: bool,
    },
    Return,
    /// `yielded → sent`
    Yield,
    /// `iterator, sent → result`. Repeats itself for as long as the iterator yields.
    Delegate,
    /// Stands for a `LoadLocal` that is followed by `LoadAttribute`.
    LoadLocalAttribute(Slot, Name),
    /// Stands for a `LoadLocal` that is followed by a constant string and `LoadItem`.
    LoadLocalItem(Slot, Name),
    /// Stands for a `Compare` that is followed by `JumpIf`.
    CompareAndJumpIf(Relation, bool, Label),
    /// Stands for two consecutive `LoadLocal` instructions.
    LoadLocals(Slot, Slot),
    /// Stands for a `LoadLocal` that is followed by `LoadMethod`.
    LoadLocalMethod(Slot, Name),
    /// Stands for a constant integer that is followed by `Binary` or `InPlace`.
    BinaryWith(BinaryOp, i64),
    /// Stands for a `Constant` that is followed by `Compare` and `JumpIf`.
    CompareWithAndJumpIf(Relation, bool, Label, Value),
    /// Stands for a `Constant` that is followed by `Is` and `JumpIf`. The flag says whether it jumps if the values are identical.
    IsAndJumpIf(bool, Label, Value),
    /// Stands for building a tuple of this many values, which is unpacked at once.
    Reverse(u32),
    /// Stands for the first of this many constants that make up the right operand of `In`.
    InConstants(u32, Value),
    Other(OtherOp),
}

/// The instructions that run outside the main loop, which keeps the loop's native stack frame small.
#[derive(Clone, Copy, Debug)]
pub enum OtherOp {
    /// Allocates one of [`Code::literals`].
    Literal(u32),
    DeleteLocal(Slot),
    StoreCell(Slot),
    DeleteCell(Slot),
    /// Accesses a module's variable without falling back on the built-ins.
    Global(Access, Name),
    /// Accesses the namespace of a class body, which is in slot 0. A load falls back on the module.
    ClassVariable(Access, Name),
    LoadBuiltin(Name),
    DeleteAttribute(Name),
    DeleteItem,
    Unary(UnaryOp),
    Build(Collection, u32),
    /// Takes this many pairs of key and value.
    BuildDict(u32),
    BuildSlice,
    BuildString(u32),
    /// `value, [spec] → string`
    Format {
        conversion: Option<char>,
        has_spec: bool,
    },
    /// Pops an item into the list or set that is then this far below the top.
    Append(u32),
    /// Pops a key and a value into the dictionary that is then this far below the top.
    Insert(u32),
    /// `collection, iterable → collection`
    Extend,
    /// `dict, mapping → dict`. In a call, a repeated key is an error.
    Merge {
        in_call: bool,
    },
    /// `iterable → items`, with the first item on top. The target at index `star` gets a list.
    Unpack {
        count: u32,
        star: Option<u32>,
    },
    Iterate,
    /// Pops the iterator of a loop that ends early.
    DropIterator,
    /// `awaitable → iterator`
    Await,
    /// `defaults → function`, with one default (possibly unset) for each of the last so many parameters.
    MakeFunction(CodeId, u32),
    /// `function, annotator → function`
    Annotate,
    /// Until the next `PopBlock`, an exception restores the stack less `consumed` values, pushes itself and jumps. It then
    /// counts as being handled until another `PopBlock`.
    Try {
        handler: Label,
        consumed: u32,
    },
    PopBlock,
    /// `exception, class → exception, bool`
    MatchException,
    /// `exception, [cause] →`
    Raise {
        has_cause: bool,
    },
    /// Raises the exception that is being handled.
    Reraise,
    Import(Name),
    /// `module → module, value`
    ImportFrom(Name),
    /// Takes a step in matching a pattern, and jumps if the step fails.
    Match(MatchStep, Label),
}

#[derive(Clone, Copy, Debug)]
pub enum MatchStep {
    /// `subject →`
    Sequence { length: u32, has_star: bool },
    /// `subject →`
    Mapping,
    /// `subject, key → value`
    Key,
    /// `subject, class →`
    Instance,
    /// `subject, class, name or position → value`
    Field,
}

impl Op {
    /// The first instruction of the sequence that this one stands for, and the length of that sequence.
    pub fn unfused(self) -> (Self, usize) {
        match self {
            Self::LoadLocalAttribute(slot, _)
            | Self::LoadLocalMethod(slot, _)
            | Self::LoadLocals(slot, _) => (Self::LoadLocal(slot), 2),
            Self::LoadLocalItem(slot, _) => (Self::LoadLocal(slot), 3),
            Self::CompareAndJumpIf(relation, ..) => (Self::Compare(relation), 2),
            Self::BinaryWith(_, right) => (Self::Constant(Value::Int(right)), 2),
            Self::CompareWithAndJumpIf(.., right) | Self::IsAndJumpIf(.., right) => {
                (Self::Constant(right), 3)
            }
            Self::Reverse(count) => (OtherOp::Build(Collection::Tuple, count).into(), 2),
            Self::InConstants(count, first) => (Self::Constant(first), count as usize + 2),
            _ => (self, 1),
        }
    }
}

impl From<OtherOp> for Op {
    fn from(op: OtherOp) -> Self {
        Self::Other(op)
    }
}

/// The parameters occupy the first slots: positional, keyword-only, `*rest`, `**keywords`.
#[derive(Clone, Copy, Debug, Default)]
pub struct Signature {
    pub positional_only: usize,
    pub positional: usize,
    /// The number of positional and keyword-only parameters.
    pub named: usize,
    pub has_rest: bool,
    pub has_keywords: bool,
}

/// A compiled function, class body or module. The fields that the inner loop reads come first, in as few cache lines as possible.
#[derive(Clone, Debug, Default)]
#[repr(C, align(64))]
pub struct Code {
    /// The number of parameters, if a call with that many positional arguments needs nothing but a new frame.
    pub plain_parameters: Option<u32>,
    /// Whether the code is from one of the learner's files.
    pub is_user: bool,
    /// Where the part for that file starts in the cache of globals.
    pub first_cached_global: u32,
    pub ops: Vec<Op>,
    /// The number of instructions in the program's earlier code objects.
    pub first_instruction: usize,
    pub locals: Vec<Name>,
    /// The instruction that each label stands for.
    pub labels: Vec<usize>,
    pub name: String,
    pub qualified_name: String,
    pub doc: Option<Name>,
    pub first_line: u32,
    /// Whether the code is from a module of the standard library, which may lack options that CPython's has.
    pub is_library: bool,
    pub is_generator: bool,
    pub is_async: bool,
    pub signature: Signature,
    pub host_call: Option<HostCall>,
    /// The source line of each instruction.
    pub lines: Vec<u32>,
    pub steps: StepTable,
    pub literals: Vec<Literal>,
    /// The first list is empty.
    pub keyword_lists: Vec<Vec<Name>>,
    /// The variables that inner functions capture.
    pub cells: Vec<Slot>,
    pub captures: Vec<Capture>,
}

impl Code {
    /// Renumbers the lines, for a file that starts after `lines_before` lines of the program's text. Line 0 means no line.
    pub fn shift_lines(&mut self, lines_before: u32) {
        let StepTable { lines, marks, .. } = &mut self.steps;
        let in_steps = lines.iter_mut().chain(marks.iter_mut().map(|(_, line)| line));
        let all = self.lines.iter_mut().chain(in_steps).chain([&mut self.first_line]);
        all.filter(|line| **line > 0).for_each(|line| *line += lines_before);
    }
}

/// Tells a debugger where the steps of the learner's code begin. Its lines are CPython's, which differ from [`Code::lines`] inside a
/// statement that spans several.
#[derive(Clone, Debug, Default)]
pub struct StepTable {
    /// The line of each instruction, or 0 if it belongs to whichever line ran before it.
    pub lines: Vec<u32>,
    /// The lines that have no instruction, such as `pass`, each with the index of the next instruction.
    pub marks: Vec<(usize, u32)>,
    /// For each label, the number of marks before it.
    pub marks_before: Vec<usize>,
    /// The indices of the jumps that test the operand of a `not`, in order.
    pub negated: Vec<usize>,
}

impl StepTable {
    /// The lines without instructions that directly precede any of these instructions.
    pub fn marks_at(&self, indices: std::ops::Range<usize>) -> impl Iterator<Item = u32> {
        let first = self.marks.partition_point(|mark| mark.0 < indices.start);
        self.marks[first..].iter().take_while(move |mark| mark.0 < indices.end).map(|mark| mark.1)
    }

    /// The lines without instructions that control passes on its way to the instruction at `index`, through `label` if it jumps.
    pub fn marks_on_way_to(&self, index: usize, label: Option<Label>) -> impl Iterator<Item = u32> {
        let first = match label {
            Some(label) => self.marks_before[label.0 as usize],
            None => self.marks.partition_point(|mark| mark.0 < index),
        };
        self.marks[first..].iter().take_while(move |mark| mark.0 == index).map(|mark| mark.1)
    }
}

/// A cell that a function takes from the frame that defines it.
#[derive(Clone, Copy, Debug)]
pub struct Capture {
    pub outer: Slot,
    pub inner: Slot,
}

/// The whole body of a function that only passes its parameters to `_host`, and so needs no frame.
#[derive(Clone, Copy, Debug)]
pub struct HostCall {
    pub name: Name,
    /// Whether the function returns the host's result, rather than `None`.
    pub returns_result: bool,
}
