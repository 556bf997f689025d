//! Resumes and suspends generators and coroutines.

use super::Vm;
pub use super::interpreter::Exit;
use crate::bytecode::{Op, OtherOp};
use crate::fault::{Fault, Outcome, raise, value_error};
use crate::heap::{Generator, GeneratorState, Object, Value};
use crate::limits::ITEM_BYTES;
use crate::names::name;
use crate::types;

#[derive(Clone, Copy)]
pub enum Resumption {
    Send(Value),
    Throw(Value),
}

impl Vm<'_> {
    pub fn resume(&mut self, generator: Value, resumption: Resumption) -> Outcome<Exit> {
        let &Generator { state, is_coroutine, next_op, .. } = self.heap.generator(generator);
        match (state, resumption) {
            (GeneratorState::Running, _) => {
                return value_error(self.fill_in_types("{} already executing", &[generator]));
            }
            (GeneratorState::Finished, Resumption::Throw(exception)) => {
                return Err(Box::new(Fault::Raised(exception)));
            }
            (GeneratorState::Finished, _) if is_coroutine => {
                return raise(types::RUNTIME_ERROR, "cannot reuse already awaited coroutine");
            }
            (GeneratorState::Finished, _) => return Ok(Exit::Returned(Value::None)),
            (_, Resumption::Send(sent)) if next_op == 0 && sent != Value::None => {
                return self.wrong_type("can't send non-None value to a just-started {}", &[generator]);
            }
            _ => self.check_call_depth()?,
        }
        let saved_values = self.restore(generator);
        let exit = match resumption {
            Resumption::Send(sent) => {
                self.stack.extend((next_op > 0).then_some(sent));
                self.run_frame(Ok(()))
            }
            Resumption::Throw(exception) => self.throw_into_frame(exception),
        };
        if let Ok(Exit::Yielded(_)) = exit {
            self.suspend(generator, saved_values);
            return exit;
        }
        let finished = self.heap.generator_mut(generator);
        (finished.state, finished.stack) = (GeneratorState::Finished, Vec::new());
        exit.or_else(|fault| self.escape(generator, fault))
    }

    /// Pushes a generator's frame, and returns how many values it had saved.
    fn restore(&mut self, generator: Value) -> usize {
        let &Generator { code, globals, next_op, .. } = self.heap.generator(generator);
        self.push(generator);
        self.push_frame(code, globals, self.stack.len());
        self.frame.next_op = next_op;
        let saved = self.heap.generator_mut(generator);
        let count = saved.stack.len() + saved.blocks.len();
        saved.state = GeneratorState::Running;
        self.stack.extend(saved.stack.drain(..));
        self.blocks.append(&mut saved.blocks);
        self.heap.meter.record_steps(2 + count as u64 / 8);
        count
    }

    fn suspend(&mut self, generator: Value, saved_values: usize) {
        if self.is_probed() {
            self.probe_suspension();
        }
        let saved = self.heap.generator_mut(generator);
        (saved.state, saved.next_op) = (GeneratorState::Suspended, self.frame.next_op);
        saved.stack.extend_from_slice(&self.stack[self.frame.base..]);
        saved.blocks.extend_from_slice(&self.blocks[self.frame.first_block..]);
        let growth = (saved.stack.len() + saved.blocks.len()).saturating_sub(saved_values);
        self.heap.meter.record_bytes(growth as u64 * ITEM_BYTES);
        self.pop_frame();
    }

    /// A `StopIteration` that leaves a generator becomes a `RuntimeError`, so that it cannot end the caller's loop.
    #[cold]
    fn escape(&mut self, generator: Value, fault: Box<Fault>) -> Outcome<Exit> {
        if !self.fault_is(&fault, types::STOP_ITERATION) {
            return Err(fault);
        }
        let cause = self.materialize(*fault)?;
        let error = self.materialize(Fault::Pending(
            types::RUNTIME_ERROR,
            self.fill_in_types("{} raised StopIteration", &[generator]),
        ))?;
        let trace = self.heap.exception(self.heap.payload(cause)).trace.clone();
        self.heap.meter.record_bytes(trace.len() as u64 * ITEM_BYTES);
        let details = self.heap.exception_mut(self.heap.payload(error));
        (details.cause, details.context, details.trace) = (cause, cause, trace);
        Err(Box::new(Fault::Raised(error)))
    }

    #[cold]
    fn throw_into_frame(&mut self, exception: Value) -> Outcome<Exit> {
        self.probe_throw();
        let mut thrown = Err(Box::new(Fault::Raised(exception)));
        if let Op::Delegate = self.frame.code.ops[self.frame.next_op] {
            match self.nested(|vm| vm.delegate(vm.peek(0), Resumption::Throw(exception))) {
                Ok(Exit::Returned(_)) if self.heap.is_instance(exception, types::GENERATOR_EXIT) => {}
                Ok(Exit::Returned(result)) => {
                    self.pop();
                    self.push(result);
                    thrown = Ok(());
                }
                Err(fault) => thrown = Err(fault),
                yielded => return yielded,
            }
            self.frame.next_op += 1;
        }
        self.run_frame(thrown)
    }

    /// Passes a value or an exception on to the operand of `yield from` or `await`.
    #[inline(never)]
    pub(super) fn delegate(&mut self, iterator: Value, resumption: Resumption) -> Outcome<Exit> {
        let yielded = match resumption {
            _ if matches!(self.heap.get(iterator), Object::Generator(_)) => {
                return self.resume(iterator, resumption);
            }
            Resumption::Send(Value::None) => self.next_or_stop(iterator),
            Resumption::Send(sent) => self.call_method(iterator, name!("send"), &[sent]),
            Resumption::Throw(exception) => match self.optional_attribute(iterator, name!("throw"))? {
                Some(throw) => self.call(throw, &[exception]),
                None => return Err(Box::new(Fault::Raised(exception))),
            },
        };
        match yielded {
            Err(fault) if self.fault_is(&fault, types::STOP_ITERATION) => {
                let stop = self.materialize(*fault)?;
                self.attribute(stop, name!("value")).map(Exit::Returned)
            }
            other => other.map(Exit::Yielded),
        }
    }

    /// Resumes a generator, and raises `StopIteration` if it returns.
    pub fn resume_or_stop(&mut self, generator: Value, resumption: Resumption) -> Outcome {
        match self.resume(generator, resumption)? {
            Exit::Yielded(value) => Ok(value),
            Exit::Returned(result) => self.raise_with(types::STOP_ITERATION, result.if_given().as_slice()),
        }
    }

    /// Whether the current instruction is a call whose result a loop iterates over.
    pub(super) fn is_starting_loop(&self) -> bool {
        matches!(
            self.frame.code.ops[self.frame.next_op.saturating_sub(1)..],
            [Op::Call { .. }, Op::Other(OtherOp::Iterate), Op::Next(_), ..]
        )
    }

    /// CPython closes a generator when the last reference to it goes. This is the one case in which that moment is known here.
    pub(super) fn drop_iterator(&mut self) -> Outcome<()> {
        let iterator = self.pop();
        if matches!(self.heap.get(iterator), Object::Generator(generator) if generator.is_temporary && !generator.blocks.is_empty())
        {
            self.call_method(iterator, name!("close"), &[])?;
        }
        Ok(())
    }

    pub(super) fn awaitable(&mut self, value: Value) -> Outcome {
        if self.heap.class_of(value) == types::COROUTINE {
            return Ok(value);
        }
        let iterator = self.call_special(value, name!("__await__"), &[])?;
        iterator
            .map_or_else(|| self.wrong_type("object {} can't be used in 'await' expression", &[value]), Ok)
    }
}
