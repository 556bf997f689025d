//! Tells a [`Probe`] what the machine does.
//!
//! Under a probe, the inner loop still runs every instruction that it would run otherwise, one fused sequence at a time. The main
//! loop charges and allocates differently, so leaving them to it would change the run.

use super::simple::STACK_ROOM;
use super::{Frame, Vm};
use crate::bytecode::{Code, CodeId};
use crate::heap::Value;
use crate::machine::Machine;
use crate::trace::Probe;

/// A frame of the learner's code.
#[derive(Clone, Copy)]
pub struct FrameView<'a> {
    pub code: &'a Code,
    pub id: CodeId,
    /// The number of frames below it, including those of library code.
    pub depth: usize,
    pub next_op: usize,
    pub globals: Value,
    pub generator: Option<Value>,
    pub locals: &'a [Value],
    /// Meaningful only for the current frame.
    pub operands: &'a [Value],
}

impl Vm<'_> {
    fn view_of<'v>(&'v self, frame: &Frame<'v>, depth: usize) -> FrameView<'v> {
        let (code, base) = (frame.code, frame.base);
        let (locals, operands) = self.stack[base..].split_at(code.locals.len());
        let generator = (code.is_generator || code.is_async).then(|| self.stack[base - 1]);
        FrameView {
            code,
            id: frame.id,
            depth,
            next_op: frame.next_op,
            globals: frame.globals,
            generator,
            locals,
            operands,
        }
    }

    /// The frames of the learner's code that have at least `min_depth` frames below them, outermost first.
    pub fn views_from(&self, min_depth: usize) -> Vec<FrameView<'_>> {
        let frames = self.callers.iter().chain([&self.frame]).enumerate().skip(min_depth);
        frames
            .filter(|(_, frame)| frame.code.is_user)
            .map(|(depth, frame)| self.view_of(frame, depth))
            .collect()
    }

    /// A copy of the machine as it is now.
    pub fn snapshot(&self) -> Machine {
        let mut machine = self.machine.clone();
        machine.heap.clone_from(&self.heap);
        machine
    }

    #[inline(always)]
    pub(super) fn is_probed(&self) -> bool {
        self.machine.probe.0.is_some()
    }

    fn tell_probe(&mut self, tell: &dyn Fn(&mut Probe, &Self)) {
        if let Some(mut probe) = self.machine.probe.0.take() {
            tell(&mut probe, self);
            self.machine.probe.0 = Some(probe);
        }
    }

    /// Reports the instruction that is about to run.
    #[cold]
    pub(super) fn probe_instruction(&mut self) {
        // Otherwise the main loop might grow the stack, and report the instruction again.
        self.stack.reserve(STACK_ROOM);
        self.tell_probe(&|probe, vm| match vm.frame.code.is_user {
            true => probe.before_instruction(vm, vm.view_of(&vm.frame, vm.callers.len())),
            false => probe.note_possible_write(),
        });
    }

    /// Reports that the inner loop has run the instruction, and with it the rest of a fused sequence.
    #[cold]
    pub(super) fn probe_inner_loop(&mut self) {
        self.tell_probe(&|probe, vm| probe.after_inner_loop(vm));
    }

    /// Reports that an exception has reached a handler in the current frame, or native code.
    #[cold]
    pub(super) fn probe_exception(&mut self, is_caught: bool) {
        self.tell_probe(&|probe, vm| probe.after_exception(vm.callers.len(), is_caught));
    }

    /// Reports that an exception is about to be thrown into the current frame, which has just been resumed.
    #[cold]
    pub(super) fn probe_throw(&mut self) {
        self.tell_probe(&|probe, vm| probe.before_throw(vm));
    }

    /// Reports that the current frame is about to be suspended.
    #[cold]
    pub(super) fn probe_suspension(&mut self) {
        self.tell_probe(&|probe, vm| probe.before_suspension(vm.callers.len()));
    }

    /// Reports a call that the host has accepted.
    #[cold]
    pub(super) fn probe_host_call(&mut self, name: &str, args: &[Value]) {
        self.tell_probe(&|probe, vm| probe.after_host_call(vm, name, args));
    }
}
