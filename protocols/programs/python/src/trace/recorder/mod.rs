//! Records the learner's instructions. Each frame has a shadow stack, with the record that made each of its operands.
//!
//! An instruction stays pending until its frame runs again, because only then are its results on the stack.

mod frames;

use super::items::next_items;
use super::probe::Detail;
use super::record::{Ending, Extra, Moment, Record, RecordId, operand_count};
use super::{HostCall, Source, Subject, Trace};
use crate::bytecode::{Label, Op, OtherOp, Slot};
use crate::heap::{Handle, Heap, Value};
use crate::names::name;
use crate::program::Program;
use crate::syntax::ast::Collection;
use crate::vm::probing::FrameView;
use crate::vm::{Vm, quick};
use std::collections::BTreeMap;

/// A record takes about 100 bytes.
const MAX_RECORDS: usize = 200_000;
const MAX_STEPS: usize = 20_000;

#[derive(Debug)]
pub(super) struct Recorder {
    pub trace: Trace,
    detail: Detail,
    /// The learner's frames, outermost first.
    frames: Vec<Shadow>,
    suspended: BTreeMap<Handle, Shadow>,
    /// The instruction that has just raised an exception.
    raiser: Option<RecordId>,
}

#[derive(Debug, Default)]
struct Shadow {
    call: u32,
    /// See [`FrameView::depth`].
    depth: usize,
    stack: Vec<RecordId>,
    /// The records whose values the compiler's own variables hold.
    temporaries: BTreeMap<Slot, RecordId>,
    pending: Option<RecordId>,
    /// Whether the frame has just caught an exception, and the instruction that raised it.
    has_caught: bool,
    raiser: Option<RecordId>,
    step: Option<u32>,
    /// The line of the latest step, or 0 if the next line starts a step in any case.
    line: u32,
}

impl Recorder {
    pub fn new(program: Program, detail: Detail) -> Self {
        let trace = Trace {
            steps: Vec::new(),
            calls: Vec::new(),
            host_calls: Vec::new(),
            is_truncated: false,
            program,
            shown_line: if let Detail::WithValuesOnLine(line) = detail { Some(line) } else { None },
            records: Vec::new(),
            operands: Vec::new(),
            writers: Vec::new(),
            arguments: None,
        };
        Self { trace, detail, frames: Vec::new(), suspended: BTreeMap::new(), raiser: None }
    }

    fn moment(&self) -> Moment {
        self.trace.writers.len() as Moment - 1
    }

    fn pending(&self) -> Option<RecordId> {
        self.frames.last()?.pending
    }

    pub fn pass_moment(&mut self) {
        if !self.trace.is_truncated {
            let writer = self.raiser.take().or(self.pending());
            self.trace.writers.push(writer);
        }
    }

    pub fn before_instruction(&mut self, vm: &Vm, view: FrameView) {
        self.trace.is_truncated |=
            self.trace.records.len() >= MAX_RECORDS || self.trace.steps.len() >= MAX_STEPS;
        if self.trace.is_truncated {
            return;
        }
        self.enter_new_frames(vm);
        let Some(mut frame) = self.frames.pop() else { return };
        if let Some(id) = frame.pending.take() {
            let pushed = view.operands.get(frame.stack.len()..).unwrap_or_default();
            self.finish(&mut frame, vm, view, id, pushed);
        }
        self.start_line(&mut frame, view.code, view.next_op);
        frame.stack.truncate(view.operands.len() - usize::from(std::mem::take(&mut frame.has_caught)));
        for &value in &view.operands[frame.stack.len()..] {
            let raiser = frame.raiser.take_if(|_| frame.stack.len() + 1 == view.operands.len());
            let found = self.add(&frame, view.next_op, raiser.as_slice(), Extra::Found, value);
            frame.stack.push(found);
        }
        self.begin(frame, &vm.heap, view, view.next_op);
    }

    /// Records the rest of a fused sequence, whose intermediate values never reached the real stack.
    pub fn follow_fused(&mut self, vm: &Vm) {
        let Some((frame, first)) = self.frames.last().zip(self.pending()) else { return };
        let record = self.trace.get(first);
        let (start, length) = (record.at, self.trace.code_of(frame.call).ops[record.at].unfused().1);
        // A `return` has popped its own frame already.
        if self.trace.is_truncated || length == 1 || record.start != self.moment() {
            return;
        }
        let Some(&view) = vm.views_from(frame.depth).first() else { return };
        for at in start + 1..start + length {
            let Some((mut frame, id)) = self.pending().and_then(|id| Some((self.frames.pop()?, id))) else {
                return;
            };
            let operand = |index: usize| self.trace.get(self.trace.operands_of(id)[index]).value;
            let value = match view.code.ops[at - 1].unfused().0 {
                Op::Constant(value) => value,
                Op::LoadLocal(slot) => view.locals[slot as usize],
                Op::Is { negated } => Value::Bool((operand(0) == operand(1)) != negated),
                Op::Compare(relation) => {
                    quick::compare(&vm.heap, &vm.program.names, relation, operand(0), operand(1))
                        .map_or(Value::Unset, Value::Bool)
                }
                _ => Value::Unset,
            };
            self.finish(&mut frame, vm, FrameView { next_op: at, ..view }, id, &[value]);
            self.start_line(&mut frame, view.code, at);
            self.begin(frame, &vm.heap, view, at);
        }
    }

    fn add(
        &mut self,
        frame: &Shadow,
        at: usize,
        operands: &[RecordId],
        extra: Extra,
        value: Value,
    ) -> RecordId {
        let (id, first, moment) =
            (self.trace.records.len() as RecordId, self.trace.operands.len(), self.moment());
        self.trace.operands.extend_from_slice(operands);
        self.trace.records.push(Record {
            call: frame.call,
            step: frame.step.unwrap_or_default(),
            at,
            start: moment,
            end: moment,
            next: id + 1,
            value,
            operands: first as u32..self.trace.operands.len() as u32,
            control: None,
            ending: Ending::Unfinished,
            extra,
        });
        id
    }

    /// Takes an instruction's operands, and puts `frame` back among the frames unless it returns.
    fn begin(&mut self, mut frame: Shadow, heap: &Heap, view: FrameView, at: usize) {
        let op = view.code.ops[at].unfused().0;
        let mut operands = frame.stack.split_off(frame.stack.len() - operand_count(op));
        let top = frame.stack.len().wrapping_sub(1);
        let mut extra = Extra::None;
        match op {
            Op::Copy(depth) => frame.stack.push(frame.stack[top - depth as usize]),
            Op::Swap(depth) => frame.stack.swap(top, top - depth as usize),
            Op::Other(OtherOp::Append(depth) | OtherOp::Insert(depth)) => {
                operands.insert(0, frame.stack[top - depth as usize]);
            }
            Op::StoreLocal(slot) if view.code.locals[slot as usize] == name!("<temporary>") => {
                frame.temporaries.insert(slot, operands[0]);
            }
            Op::LoadCell(slot) => extra = Extra::Holder(view.locals[slot as usize]),
            Op::LoadGlobal(_) | Op::Other(OtherOp::Global(..)) => extra = Extra::Holder(view.globals),
            Op::Next(_) if self.detail != Detail::WithoutValues => {
                extra = Extra::Items(next_items(heap, self.trace.get(operands[0]).value).into());
            }
            _ => {}
        }
        let id = self.add(&frame, at, &operands, extra, Value::Unset);
        if self.detail != Detail::WithoutValues {
            self.trace.show_operands(heap, id);
        }
        if let Op::Return | Op::Yield = op {
            self.trace.records[id as usize].value = self.trace.get(operands[0]).value;
            self.supply_result(id, matches!(op, Op::Yield));
        }
        frame.pending = Some(id);
        if let Op::Return = op {
            self.trace.records[id as usize].ending = Ending::Continued;
        } else {
            self.frames.push(frame);
        }
    }

    /// Offers the value of a `return` or a `yield` to the instruction that is waiting for it.
    fn supply_result(&mut self, id: RecordId, is_yielded: bool) {
        for waiting in self.frames.iter().rev().map_while(|frame| frame.pending) {
            // `yield from` passes an item on to its own caller.
            if !(is_yielded && matches!(self.trace.op(waiting), Some(Op::Delegate))) {
                self.trace.records[waiting as usize].extra = Extra::Result(id);
                return;
            }
        }
    }

    /// Completes the pending instruction `id`, which has left the values `pushed` on the stack.
    fn finish(&mut self, frame: &mut Shadow, vm: &Vm, view: FrameView, id: RecordId, pushed: &[Value]) {
        let (heap, at) = (&*vm.heap, self.trace.get(id).at);
        let op = view.code.ops[at].unfused().0;
        let first_operand = self.trace.operands_of(id).first().copied();
        let taken = self.jump_taken(heap, view, id, pushed);
        let mut value = pushed.last().copied().unwrap_or(Value::Unset);
        match (op, first_operand) {
            (Op::LoadLocal(slot), _) if let Some(&saved) = frame.temporaries.get(&slot) => {
                frame.stack.push(saved)
            }
            (Op::LoadMethod(_), Some(receiver)) => {
                value = pushed[0];
                frame.stack.extend([id, receiver]);
            }
            (Op::Next(_), Some(iterator)) if taken.is_none() => frame.stack.extend([iterator, id]),
            (Op::Other(OtherOp::Append(depth) | OtherOp::Insert(depth)), Some(container)) => {
                value = self.trace.get(container).value;
                let index = frame.stack.len() - 1 - depth as usize;
                frame.stack[index] = id;
            }
            (Op::Other(OtherOp::Unpack { star, .. }), Some(source)) => {
                self.unpack(frame, source, at, star, pushed)
            }
            (Op::Yield, _) => {
                value = self.trace.get(id).value;
                let sent = pushed.last().map(|&sent| self.add(frame, at, &[], Extra::Found, sent));
                frame.stack.extend(sent);
            }
            _ => frame.stack.extend(pushed.iter().map(|_| id)),
        }
        let (end, next) = (self.moment(), self.trace.records.len() as RecordId);
        let record = &mut self.trace.records[id as usize];
        (record.value, record.end, record.next) = (value, end, next);
        record.ending = if taken.is_some() { Ending::Jumped } else { Ending::Continued };
        if let Some(outcome) = self.trace.outcome(id).filter(|_| !matches!(op, Op::JumpOrPop(..))) {
            let step = self.trace.get(id).step;
            self.trace.steps[step as usize].outcome = Some(outcome);
        }
        if self.detail != Detail::WithoutValues {
            self.trace.show_assignment(heap, id);
        }
        if let Op::Call { .. } | Op::CallUnpacked { .. } = op {
            self.note_generator(vm, id, value);
        }
        if view.next_op <= at {
            frame.line = 0;
        }
        view.code.steps.marks_on_way_to(view.next_op, taken).for_each(|line| self.pass_line(frame, line));
    }

    /// The label to which a finished instruction has jumped.
    fn jump_taken(&self, heap: &Heap, view: FrameView, id: RecordId, pushed: &[Value]) -> Option<Label> {
        let at = self.trace.get(id).at;
        match view.code.ops[at] {
            Op::Jump(label) => Some(label),
            Op::Next(label) => pushed.is_empty().then_some(label),
            // Both ways lead to the same instruction if the block is only `pass`.
            Op::JumpIf(truth, label) if view.code.labels[label.0 as usize] == at + 1 => {
                let tested = self.trace.get(self.trace.operands_of(id)[0]).value;
                let is_empty = tested == Value::Float(0.0) || heap.length(heap.payload(tested)) == Some(0);
                (quick::truth(heap, tested).unwrap_or(!is_empty) == truth).then_some(label)
            }
            Op::JumpIf(_, label) | Op::JumpOrPop(_, label) | Op::Other(OtherOp::Match(_, label)) => {
                (view.next_op != at + 1).then_some(label)
            }
            _ => None,
        }
    }

    fn unpack(
        &mut self,
        frame: &mut Shadow,
        source: RecordId,
        at: usize,
        star: Option<u32>,
        pushed: &[Value],
    ) {
        // In `a, b = b, a` the tuple is not worth a mention, and the inner loop never builds it.
        if let (Some(Op::Other(OtherOp::Build(Collection::Tuple, _))), None) = (self.trace.op(source), star) {
            return frame.stack.extend(self.trace.operands_of(source).iter().rev());
        }
        let count = pushed.len() as i64;
        for (index, &value) in (0..count).rev().zip(pushed) {
            let unpacked = match star.map(i64::from) {
                Some(star) if index == star => Extra::Found,
                Some(star) if index > star => Extra::Unpacked(index - count),
                _ => Extra::Unpacked(index),
            };
            let id = self.add(frame, at, &[source], unpacked, value);
            frame.stack.push(id);
        }
    }

    pub fn host_call(&mut self, name: &str, args: &[Value], moment: Moment) {
        if self.trace.is_truncated {
            return;
        }
        let user = self.pending();
        let given = user.map_or(&[][..], |user| self.trace.arguments_of(user));
        let arguments = args.iter().map(|&value| {
            let same: Vec<_> =
                given.iter().copied().filter(|&id| self.trace.get(id).value == value).collect();
            let operands = if same.is_empty() { given.to_vec() } else { same };
            Subject { source: Source::Computed { user, operands, value }, moment }
        });
        let step = user.map(|user| self.trace.get(user).step);
        let call = HostCall { name: name.to_owned(), step, arguments: arguments.collect() };
        self.trace.host_calls.push(call);
    }
}
