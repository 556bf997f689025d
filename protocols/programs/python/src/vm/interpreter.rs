//! The main loop.

use super::Vm;
use super::generators::Resumption;
use super::simple::STACK_ROOM;
use crate::bytecode::{Label, Op, Slot};
use crate::fault::{Outcome, raise};
use crate::heap::Value;
use crate::syntax::ast::Collection;
use crate::types;

/// How a frame handed control back to native code.
#[derive(Clone, Copy)]
pub enum Exit {
    Returned(Value),
    Yielded(Value),
}

impl Vm<'_> {
    /// Runs the current frame, starting with `thrown` if that is an error. The frame is popped unless it yields.
    pub(super) fn run_frame(&mut self, mut thrown: Outcome<()>) -> Outcome<Exit> {
        let entry = self.callers.len();
        loop {
            if let Err(fault) = thrown {
                let caught = self.unwind(*fault, entry);
                self.probe_exception(caught.is_ok());
                caught?;
            }
            match self.nested(|vm| vm.interpret(entry)) {
                Ok(exit) => return Ok(exit),
                Err(fault) => thrown = Err(fault),
            }
        }
    }

    #[inline(always)]
    pub(super) fn jump(&mut self, label: Label) {
        self.frame.next_op = self.frame.code.labels[label.0 as usize];
    }

    #[inline(always)]
    pub(super) fn local(&mut self, slot: Slot) -> &mut Value {
        &mut self.stack[self.frame.base + slot as usize]
    }

    pub(super) fn pop_frame(&mut self) {
        self.stack.truncate(self.frame.base - 1);
        self.blocks.truncate(self.frame.first_block);
        self.frame = self.callers.pop().expect("the embedder's frame is never popped");
    }

    #[inline(always)]
    pub(super) fn bound(&self, value: Value, slot: Slot) -> Outcome {
        if value.is_set() { Ok(value) } else { self.unbound(slot) }
    }

    #[cold]
    fn unbound(&self, slot: Slot) -> Outcome {
        let name = self.heap.name_text(self.frame.code.locals[slot as usize]);
        let problem = format!("variable '{name}' where it is not associated with a value");
        if self.frame.code.captures.iter().any(|capture| capture.inner == slot) {
            return raise(types::NAME_ERROR, format!("cannot access free {problem} in enclosing scope"));
        }
        raise(types::UNBOUND_LOCAL_ERROR, format!("cannot access local {problem}"))
    }

    /// Adds the next instruction's line to the coverage, if it is the learner's.
    #[cold]
    fn record_line(&mut self) {
        let code = self.frame.code;
        if let Some(lines) = self.machine.coverage.as_mut().filter(|_| code.is_user) {
            lines.insert(code.lines[self.frame.next_op]);
        }
    }

    /// Records which line of the learner's code is running. While the scheduler runs, the previous line stays recorded.
    #[cold]
    fn tell_watch_the_line(&mut self) {
        let line = self.location().line;
        if let Some(watch) = self.heap.watch.as_mut().filter(|_| line > 0) {
            watch.line = line;
        }
    }

    /// An arm's value is pushed. An arm that has nothing to push ends with `continue`.
    fn interpret(&mut self, entry: usize) -> Outcome<Exit> {
        let is_recording = self.machine.coverage.is_some() || self.is_probed();
        loop {
            let mut max_steps = self.heap.meter.steps_left();
            if is_recording {
                self.record_line();
                self.probe_instruction();
                max_steps = max_steps.min(1);
            }
            let steps = self.run_simple(entry, max_steps);
            self.heap.meter.record_steps(steps);
            if is_recording && steps > 0 {
                self.probe_inner_loop();
            }
            if self.stack.reserve(STACK_ROOM) || is_recording && steps > 0 {
                continue;
            }
            let code = self.frame.code;
            let op = &code.ops[self.frame.next_op];
            self.frame.next_op += 1;
            self.charge(1)?;
            if self.heap.watch.is_some() {
                self.tell_watch_the_line();
            }
            let result = match *op {
                Op::Constant(value)
                | Op::CompareWithAndJumpIf(.., value)
                | Op::IsAndJumpIf(.., value)
                | Op::InConstants(_, value) => value,
                Op::BinaryWith(_, right) => Value::Int(right),
                Op::Reverse(count) => self.build(Collection::Tuple, count)?,
                Op::Copy(depth) => self.peek(depth),
                Op::Pop => {
                    self.pop();
                    continue;
                }
                Op::Swap(depth) => {
                    let top = self.stack.len() - 1;
                    self.stack.swap(top, top - depth as usize);
                    continue;
                }
                Op::LoadLocal(slot)
                | Op::LoadLocalAttribute(slot, _)
                | Op::LoadLocalItem(slot, _)
                | Op::LoadLocalMethod(slot, _)
                | Op::LoadLocals(slot, _) => {
                    let value = *self.local(slot);
                    self.bound(value, slot)?
                }
                Op::StoreLocal(slot) => {
                    *self.local(slot) = self.pop();
                    continue;
                }
                Op::LoadCell(slot) => {
                    let cell = *self.local(slot);
                    self.bound(*self.heap.cell(cell), slot)?
                }
                Op::LoadGlobal(name) => self.global(name)?,
                Op::LoadAttribute(name) => {
                    let object = self.pop();
                    self.attribute(object, name)?
                }
                Op::StoreAttribute(name) => {
                    let (value, object) = self.pop_pair();
                    self.set_attribute(object, name, value)?;
                    continue;
                }
                Op::LoadMethod(name) => {
                    let object = self.pop();
                    let (callable, receiver) = self.method(object, name)?;
                    self.push(callable);
                    receiver
                }
                Op::LoadItem => {
                    let (container, key) = self.pop_pair();
                    self.item(container, key)?
                }
                Op::StoreItem => {
                    let ((container, key), value) = (self.pop_pair(), self.pop());
                    self.set_item(container, key, value)?;
                    continue;
                }
                Op::Not => {
                    let value = self.pop();
                    Value::Bool(!self.is_true(value)?)
                }
                Op::Binary(op) => {
                    let (left, right) = self.pop_pair();
                    self.binary(op, left, right, false)?
                }
                Op::InPlace(op) => {
                    let (left, right) = self.pop_pair();
                    self.binary(op, left, right, true)?
                }
                Op::Compare(relation) | Op::CompareAndJumpIf(relation, ..) => {
                    let (left, right) = self.pop_pair();
                    self.compare(relation, left, right)?
                }
                Op::Is { negated } => {
                    let (left, right) = self.pop_pair();
                    Value::Bool(self.are_identical(left, right) != negated)
                }
                Op::In { negated } => {
                    let (item, container) = self.pop_pair();
                    Value::Bool(self.contains(container, item)? != negated)
                }
                Op::Jump(target) => {
                    self.jump(target);
                    continue;
                }
                Op::JumpIf(truth, target) => {
                    let value = self.pop();
                    if self.is_true(value)? == truth {
                        self.jump(target);
                    }
                    continue;
                }
                Op::JumpOrPop(truth, target) => {
                    let value = self.pop();
                    if self.is_true(value)? != truth {
                        continue;
                    }
                    self.jump(target);
                    value
                }
                Op::Next(exhausted) => match self.next(self.peek(0))? {
                    Some(item) => item,
                    None => {
                        self.pop();
                        self.jump(exhausted);
                        continue;
                    }
                },
                Op::Call { count, keywords, is_method } => {
                    let callee = self.stack.len() - count as usize - 1 - usize::from(is_method);
                    if is_method && !self.stack[callee + 1].is_set() {
                        self.stack.remove(callee + 1);
                    }
                    let Some(result) = self.begin_call(callee, &code.keyword_lists[keywords as usize])?
                    else {
                        continue;
                    };
                    result
                }
                Op::CallUnpacked { has_keywords } => {
                    let Some(result) = self.begin_unpacked_call(has_keywords)? else { continue };
                    result
                }
                Op::Return => {
                    let returned = self.pop();
                    let result = self.result_of_call(returned, self.frame.instance)?;
                    self.pop_frame();
                    if self.callers.len() < entry {
                        return Ok(Exit::Returned(result));
                    }
                    result
                }
                Op::Yield => return Ok(Exit::Yielded(self.pop())),
                Op::Delegate => {
                    let sent = self.pop();
                    match self.delegate(self.peek(0), Resumption::Send(sent))? {
                        Exit::Returned(result) => {
                            self.pop();
                            result
                        }
                        yielded => {
                            self.frame.next_op -= 1;
                            return Ok(yielded);
                        }
                    }
                }
                Op::Other(ref op) => {
                    self.execute(op)?;
                    continue;
                }
            };
            self.push(result);
        }
    }
}
