//! What a trace knows about each instruction that ran.

use super::{Part, Trace};
use crate::bytecode::{Access, Code, MatchStep, Op, OtherOp};
use crate::heap::Value;
use std::ops::Range;

/// Counts the points at which a probe looks at the machine: when it is attached and detached, at each call from the embedder,
/// before each of the learner's instructions or fused sequences, before an exception is thrown into a generator, and after each
/// call of the host.
pub(super) type Moment = u32;

/// An index into a trace's records.
pub(super) type RecordId = u32;

/// One run of one of the learner's instructions, and the value that it left on the stack.
#[derive(Clone, Debug)]
pub(super) struct Record {
    pub call: u32,
    pub step: u32,
    /// The index of the instruction in its function.
    pub at: usize,
    pub start: Moment,
    pub end: Moment,
    /// The first record after those of the calls that the instruction made.
    pub next: RecordId,
    pub value: Value,
    /// A range of the trace's operands.
    pub operands: Range<u32>,
    /// The innermost test without which the instruction would not have run.
    pub control: Option<RecordId>,
    pub ending: Ending,
    pub extra: Extra,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Ending {
    Unfinished,
    Continued,
    Jumped,
    Raised,
    Suspended,
}

#[derive(Clone, Debug)]
pub(super) enum Extra {
    None,
    /// The cell, or the dictionary of global variables, that the instruction read.
    Holder(Value),
    /// The `return` or `yield` in the learner's code that supplied the value.
    Result(RecordId),
    /// Where a loop's item came from.
    Items(Box<[Item]>),
    /// Not an instruction, but one of the values into which its operand was unpacked. A negative index counts from the end.
    Unpacked(i64),
    /// Not an instruction, but a value that was on the stack of a resumed call, or a caught exception.
    Found,
}

/// A part of a container that a loop's item is, or that is in the tuple that the item is.
#[derive(Clone, Debug)]
pub(super) struct Item {
    /// The indices that lead from the loop's item to the value.
    pub path: Vec<i64>,
    pub container: Value,
    pub part: Part,
}

impl Trace {
    pub(super) fn get(&self, id: RecordId) -> &Record {
        &self.records[id as usize]
    }

    pub(super) fn code_of(&self, call: u32) -> &Code {
        self.program.0.code(self.calls[call as usize].code)
    }

    /// The instruction of a record, unless it stands for none.
    pub(super) fn op(&self, id: RecordId) -> Option<Op> {
        let record = self.get(id);
        let is_instruction = !matches!(record.extra, Extra::Unpacked(_) | Extra::Found);
        is_instruction.then(|| self.code_of(record.call).ops[record.at].unfused().0)
    }

    /// The records of the values that an instruction took from the stack, in the order in which they were pushed.
    pub(super) fn operands_of(&self, id: RecordId) -> &[RecordId] {
        let Range { start, end } = self.get(id).operands;
        &self.operands[start as usize..end as usize]
    }

    /// The operands of a call that are not its callable or its receiver. For another instruction, all its operands.
    pub(super) fn arguments_of(&self, id: RecordId) -> &[RecordId] {
        let skipped = match self.op(id) {
            Some(Op::Call { is_method, .. }) => 1 + usize::from(is_method),
            Some(Op::CallUnpacked { .. }) => 1,
            _ => 0,
        };
        &self.operands_of(id)[skipped..]
    }

    /// The name and the receiver of a call of a method that is written in Rust.
    pub(super) fn native_method(&self, id: RecordId) -> Option<(&'static str, RecordId)> {
        match (self.op(id)?, self.operands_of(id)) {
            (Op::Call { is_method: true, .. }, &[method, receiver, ..]) => match self.get(method).value {
                Value::Native(native) if native.is_method() => Some((native.name(), receiver)),
                _ => None,
            },
            _ => None,
        }
    }

    /// The outcome of the condition that a finished instruction tested, as the source states it.
    pub(super) fn outcome(&self, id: RecordId) -> Option<bool> {
        let record = self.get(id);
        let has_jumped = match record.ending {
            Ending::Jumped => true,
            Ending::Continued => false,
            _ => return None,
        };
        match self.op(id)? {
            Op::JumpIf(truth, _) | Op::JumpOrPop(truth, _) => {
                let is_negated = self.code_of(record.call).steps.negated.binary_search(&record.at).is_ok();
                Some((has_jumped == truth) != is_negated)
            }
            Op::Next(_) | Op::Other(OtherOp::Match(..)) => Some(!has_jumped),
            _ => None,
        }
    }

    /// Whether a call is of a comprehension or a lambda, which reads like a part of the expression around it.
    pub(super) fn is_anonymous(&self, call: u32) -> bool {
        self.code_of(call).name.starts_with('<')
    }
}

/// The number of values that an unfused instruction takes from the stack.
pub(super) fn operand_count(op: Op) -> usize {
    use OtherOp::*;
    let count = match op {
        Op::Pop | Op::StoreLocal(_) | Op::LoadAttribute(_) | Op::LoadMethod(_) | Op::Not => 1,
        Op::JumpIf(..) | Op::JumpOrPop(..) | Op::Next(_) | Op::Return | Op::Yield => 1,
        Op::StoreAttribute(_) | Op::LoadItem | Op::Binary(_) | Op::InPlace(_) | Op::Delegate => 2,
        Op::Compare(_) | Op::Is { .. } | Op::In { .. } => 2,
        Op::StoreItem => 3,
        Op::Call { count, is_method, .. } => count + 1 + u32::from(is_method),
        Op::CallUnpacked { has_keywords } => 2 + u32::from(has_keywords),
        Op::Other(op) => match op {
            Literal(_) | DeleteLocal(_) | DeleteCell(_) | LoadBuiltin(_) | Import(_) | ImportFrom(_) => 0,
            Try { .. } | PopBlock | Reraise => 0,
            Global(access, _) | ClassVariable(access, _) => u32::from(access == Access::Store),
            StoreCell(_) | DeleteAttribute(_) | Unary(_) | Append(_) | Unpack { .. } | Iterate => 1,
            DropIterator
            | Await
            | MatchException
            | Match(MatchStep::Sequence { .. } | MatchStep::Mapping, _) => 1,
            DeleteItem | Insert(_) | Extend | Merge { .. } | Annotate => 2,
            Match(MatchStep::Key | MatchStep::Instance, _) => 2,
            BuildSlice | Match(MatchStep::Field, _) => 3,
            Build(_, count) | BuildString(count) | MakeFunction(_, count) => count,
            BuildDict(count) => 2 * count,
            Format { has_spec: has_more, .. } | Raise { has_cause: has_more } => 1 + u32::from(has_more),
        },
        _ => 0,
    };
    count as usize
}
