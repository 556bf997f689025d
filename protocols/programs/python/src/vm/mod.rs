//! The virtual machine. A [`Vm`] lives for one call from the embedder, and borrows the bytecode so that calls count no references.
//!
//! Calls between Python functions use no native stack. Native code that can recurse goes through [`Vm::nested`].

mod attributes;
mod calls;
mod classes;
mod compare;
mod exceptions;
pub(crate) mod format;
pub(crate) mod generators;
mod hashing;
mod instructions;
mod interpreter;
mod items;
mod iteration;
mod modules;
pub(crate) mod numbers;
mod operators;
pub(crate) mod probing;
pub(crate) mod quick;
pub(crate) mod repr;
mod sets;
mod shortcuts;
mod simple;
mod stack;
mod templates;

use crate::bytecode::{Code, CodeId};
use crate::fault::{Outcome, limit, type_error};
use crate::heap::{Block, Heap, Value};
use crate::limits::MAX_NATIVE_DEPTH;
use crate::machine::{Host, Location, Machine};
use crate::program::Compiled;
use stack::Stack;

#[derive(Clone, Copy)]
pub struct Frame<'a> {
    pub code: &'a Code,
    pub globals: Value,
    id: CodeId,
    next_op: usize,
    /// Where the local variables start on the value stack. The callable is just below them.
    base: usize,
    first_block: usize,
    /// In a call of `__init__`, the new instance, which becomes the result. Otherwise unset.
    instance: Value,
}

impl Frame<'_> {
    fn line(&self) -> u32 {
        self.code.lines[self.next_op.saturating_sub(1)]
    }
}

pub struct Vm<'a> {
    pub program: &'a Compiled,
    pub machine: &'a mut Machine,
    pub host: &'a mut dyn Host,
    /// The machine's heap, which is moved here until [`Vm::finish`].
    pub heap: Box<Heap>,
    pub frame: Frame<'a>,
    callers: Vec<Frame<'a>>,
    stack: Stack,
    blocks: Vec<Block>,
    native_depth: u32,
    /// The containers whose `repr` is being made.
    printing: Vec<Value>,
}

/// The allocations that one call leaves for the next.
#[derive(Debug, Default)]
pub struct Scratch {
    stack: Stack,
    /// The machine holds this while the `Vm` has its heap.
    empty_heap: Box<Heap>,
}

impl<'a> Vm<'a> {
    #[inline(always)]
    pub fn new(
        program: &'a Compiled,
        machine: &'a mut Machine,
        host: &'a mut dyn Host,
        Scratch { stack, empty_heap }: Scratch,
    ) -> Self {
        // The outermost frame stands for the embedder, and never runs.
        let id = program.prelude[0];
        let frame = Frame {
            code: program.code(id),
            globals: machine.builtins,
            id,
            next_op: 0,
            base: 0,
            first_block: 0,
            instance: Value::Unset,
        };
        let heap = std::mem::replace(&mut machine.heap, empty_heap);
        Self {
            program,
            machine,
            host,
            heap,
            frame,
            callers: Vec::with_capacity(8),
            stack,
            blocks: Vec::new(),
            native_depth: 0,
            printing: Vec::new(),
        }
    }

    /// Ends the call, and gives the machine its heap back.
    #[inline(always)]
    pub fn finish(mut self) -> Scratch {
        self.swap_heap();
        self.stack.clear();
        Scratch { stack: self.stack, empty_heap: self.heap }
    }

    #[inline(always)]
    fn swap_heap(&mut self) {
        std::mem::swap(&mut self.heap, &mut self.machine.heap);
    }

    pub fn call_host(&mut self, name: &str, args: &[Value]) -> Outcome {
        let at = self.location();
        self.swap_heap();
        let result = self.host.call(self.machine, name, args, at);
        self.swap_heap();
        if self.is_probed() && result.is_ok() {
            self.probe_host_call(name, args);
        }
        Ok(result.inspect_err(|_| self.observe_all(args))?)
    }

    /// The frames of the learner's file, outermost first.
    pub fn user_frames(&self) -> impl DoubleEndedIterator<Item = &Frame<'a>> {
        self.callers.iter().chain([&self.frame]).filter(|frame| frame.code.is_user)
    }

    pub fn location(&self) -> Location<'a> {
        self.user_frames()
            .next_back()
            .map(|frame| Location { function: &frame.code.name, line: frame.line() })
            .unwrap_or_default()
    }

    #[inline(always)]
    pub fn charge(&mut self, steps: u64) -> Outcome<()> {
        self.heap.meter.charge(steps)
    }

    pub fn charge_scan(&mut self, count: usize) -> Outcome<()> {
        self.heap.meter.charge_scan(count)
    }

    /// Runs an operation that may recurse on the native stack.
    #[inline]
    pub fn nested<T>(&mut self, operation: impl FnOnce(&mut Self) -> Outcome<T>) -> Outcome<T> {
        self.descend()?;
        let result = operation(self);
        self.native_depth -= 1;
        result
    }

    #[inline]
    fn descend(&mut self) -> Outcome<()> {
        if self.native_depth >= MAX_NATIVE_DEPTH {
            return too_deep();
        }
        self.charge(1)?;
        self.native_depth += 1;
        Ok(())
    }

    /// Raises a `TypeError` whose message has the class names of `values` in place of each `{}`.
    pub fn wrong_type<T>(&self, template: &str, values: &[Value]) -> Outcome<T> {
        type_error(self.fill_in_types(template, values))
    }

    #[cold]
    fn fill_in_types(&self, template: &str, values: &[Value]) -> String {
        values.iter().fold(template.to_owned(), |message, &value| {
            message.replacen("{}", self.heap.type_name(value), 1)
        })
    }

    #[inline(always)]
    fn push(&mut self, value: Value) {
        self.stack.push(value);
    }

    #[inline(always)]
    fn pop(&mut self) -> Value {
        self.stack.pop().expect("the compiler keeps the stack balanced")
    }

    /// Pops two values, and returns them in the order in which they were pushed.
    #[inline(always)]
    fn pop_pair(&mut self) -> (Value, Value) {
        let second = self.pop();
        (self.pop(), second)
    }

    fn pop_many(&mut self, count: u32) -> Vec<Value> {
        self.stack.split_off(self.stack.len() - count as usize)
    }

    /// Pops values and lends them to an operation, which must run no code.
    #[inline(always)]
    fn pop_for(&mut self, count: usize, operation: impl FnOnce(&mut Self, &[Value]) -> Outcome) -> Outcome {
        let stack = std::mem::take(&mut self.stack);
        let first = stack.len() - count;
        let result = operation(self, &stack[first..]);
        self.stack = stack;
        self.stack.truncate(first);
        result
    }

    #[inline(always)]
    fn peek(&self, depth: u32) -> Value {
        self.stack[self.stack.len() - 1 - depth as usize]
    }
}

#[cold]
#[inline(never)]
fn too_deep() -> Outcome<()> {
    limit(format!(
        "too deeply nested: values, generators, built-in functions and special methods \
         nest at most {MAX_NATIVE_DEPTH} levels together. Is there an infinite recursion?"
    ))
}
