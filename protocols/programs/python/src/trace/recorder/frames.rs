//! Follows the learner's calls as they begin, wait and fail, and starts their steps.

use super::{Recorder, Shadow};
use crate::bytecode::{Code, CodeId, Op, OtherOp};
use crate::heap::{Handle, Heap, Object, Value};
use crate::names::name;
use crate::trace::record::{Ending, RecordId};
use crate::trace::{Call, Step};
use crate::vm::Vm;
use crate::vm::probing::FrameView;

impl Recorder {
    pub fn enter_new_frames(&mut self, vm: &Vm) {
        if !self.trace.is_truncated {
            let known = self.frames.last().map_or(0, |frame| frame.depth + 1);
            vm.views_from(known).into_iter().for_each(|view| self.enter(&vm.heap, view));
        }
    }

    /// Starts to shadow a frame that is new, or that has just been resumed.
    fn enter(&mut self, heap: &Heap, view: FrameView) {
        let (code, at) = (view.code, view.next_op);
        let saved = view.generator.and_then(handle).and_then(|generator| self.suspended.remove(&generator));
        let mut frame = saved.unwrap_or_else(|| {
            let creator = self.pending().filter(|_| view.generator.is_none());
            let frame = self.add_call(heap, view.id, view.locals, creator, view.generator);
            self.trace.calls[frame.call as usize].is_resumed = at > 0;
            frame
        });
        frame.depth = view.depth;
        self.trace.calls[frame.call as usize].is_suspended = false;
        if at == 0 {
            code.steps.marks_on_way_to(0, None).for_each(|line| self.pass_line(&mut frame, line));
        } else if matches!(code.ops[at], Op::Delegate) || frame.step.is_none() {
            let waited_at = if matches!(code.ops[at], Op::Delegate) { at } else { at - 1 };
            self.add_step(&mut frame, code.steps.lines[waited_at], true);
        }
        self.frames.push(frame);
    }

    fn add_call(
        &mut self,
        heap: &Heap,
        id: CodeId,
        locals: &[Value],
        creator: Option<RecordId>,
        generator: Option<Value>,
    ) -> Shadow {
        let code = self.trace.program.0.code(id);
        let signature = code.signature;
        let count = signature.named + usize::from(signature.has_rest) + usize::from(signature.has_keywords);
        let parameters = locals[..count].iter().map(|&value| match *heap.get(value) {
            Object::Cell(inner) => inner,
            _ => value,
        });
        let mut frame = Shadow { call: self.trace.calls.len() as u32, ..Shadow::default() };
        if code.locals.first() == Some(&name!("<temporary>")) && count == 1 {
            // The parameter of a comprehension is its iterator.
            let iterator = creator.and_then(|creator| self.trace.operands_of(creator).last().copied());
            frame
                .temporaries
                .extend(iterator.filter(|&it| self.trace.get(it).value == locals[0]).map(|it| (0, it)));
        }
        let call = Call {
            function: code.name.as_str().into(),
            generator,
            is_resumed: false,
            is_suspended: false,
            code: id,
            creator,
            start: self.moment(),
            parameters: parameters.collect(),
        };
        self.trace.calls.push(call);
        frame
    }

    pub(super) fn start_line(&mut self, frame: &mut Shadow, code: &Code, at: usize) {
        if code.steps.lines[at] > 0 {
            self.pass_line(frame, code.steps.lines[at]);
        }
    }

    pub(super) fn pass_line(&mut self, frame: &mut Shadow, line: u32) {
        if frame.line != line {
            self.add_step(frame, line, false);
        }
    }

    /// `frame` must not be among the recorder's frames.
    fn add_step(&mut self, frame: &mut Shadow, line: u32, is_resumption: bool) {
        (frame.line, frame.step) = (line, Some(self.trace.steps.len() as u32));
        let step = Step {
            line,
            depth: self.frames.len().try_into().unwrap_or(u16::MAX),
            call: frame.call,
            values: Vec::new(),
            outcome: None,
            is_resumption,
            moment: self.moment(),
            caller: self.pending(),
            outer_step: self.frames.last().and_then(|outer| outer.step),
        };
        self.trace.steps.push(step);
    }

    /// Remembers which call made a generator or a coroutine, so that its parameters lead to the arguments.
    pub(super) fn note_generator(&mut self, vm: &Vm, creator: RecordId, value: Value) {
        if let (Object::Generator(generator), Some(handle)) = (vm.heap.get(value), handle(value))
            && vm.program.code(generator.code).is_user
            && generator.next_op == 0
            && generator.stack.len() == vm.program.code(generator.code).locals.len()
            && !self.suspended.contains_key(&handle)
        {
            let frame = self.add_call(&vm.heap, generator.code, &generator.stack, Some(creator), Some(value));
            self.trace.calls[frame.call as usize].is_suspended = true;
            self.suspended.insert(handle, frame);
        }
    }

    pub fn suspend(&mut self, depth: usize) {
        let is_current = |frame: &mut Shadow| frame.depth == depth && !self.trace.is_truncated;
        let Some(mut frame) = self.frames.pop_if(is_current) else { return };
        if let Some(id) = frame.pending {
            self.trace.records[id as usize].ending = Ending::Suspended;
            // This instruction runs again, with the same iterator.
            if let Some(Op::Delegate) = self.trace.op(id) {
                frame.stack.push(self.trace.operands_of(id)[0]);
                frame.pending = None;
            }
        }
        let call = &mut self.trace.calls[frame.call as usize];
        call.is_suspended = true;
        self.suspended.extend(call.generator.and_then(handle).map(|generator| (generator, frame)));
    }

    /// Follows an exception to the frame at `depth`, which handles it if `is_caught` is set.
    pub fn unwind(&mut self, depth: usize, is_caught: bool) {
        let is_reached = |frame: &mut Shadow| frame.depth + usize::from(is_caught) > depth;
        let mut raiser = None;
        while !self.trace.is_truncated
            && let Some(mut frame) = self.frames.pop_if(is_reached)
        {
            if let Some(id) = frame.pending.take() {
                self.trace.records[id as usize].ending = Ending::Raised;
                raiser = raiser.or(Some(id));
                // In `with a, b:`, each manager's exit is then a step of its own.
                if let Some(Op::Other(OtherOp::Reraise)) = self.trace.op(id) {
                    frame.line = 0;
                }
            }
            if frame.depth == depth {
                (frame.has_caught, frame.raiser) = (true, raiser);
                self.frames.push(frame);
                break;
            }
        }
        self.raiser = raiser.or(self.raiser);
    }
}

fn handle(value: Value) -> Option<Handle> {
    if let Value::Object(handle) = value { Some(handle) } else { None }
}
