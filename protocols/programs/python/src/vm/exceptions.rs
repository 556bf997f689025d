//! Raises exceptions, finds their handlers, and reports the ones that escape.

use super::Vm;
use crate::error::{Error, TraceEntry};
use crate::fault::{Fault, Outcome, type_error};
use crate::heap::{Block, Exception, Handle, Object, Value};
use crate::limits::ITEM_BYTES;
use crate::types;

/// A longer traceback loses its outermost calls.
const MAX_TRACE_ENTRIES: usize = 1000;
/// The cost of formatting a message and unwinding, apart from allocation.
const STEPS_PER_EXCEPTION: u64 = 10;

impl Vm<'_> {
    pub fn raise_with<T>(&mut self, class: Handle, args: &[Value]) -> Outcome<T> {
        Err(Box::new(Fault::Raised(self.heap.new_exception(class, args))))
    }

    fn details(&mut self, exception: Value) -> &mut Exception {
        self.heap.exception_mut(self.heap.payload(exception))
    }

    fn exception_class(&self, value: Value) -> Option<Handle> {
        self.heap.as_class(value).filter(|&class| self.heap.class(class).layout == types::BASE_EXCEPTION)
    }

    /// The operand of `raise`, instantiated if it is a class.
    pub fn exception_instance(&mut self, value: Value) -> Outcome {
        let exception = if self.exception_class(value).is_some() { self.call(value, &[])? } else { value };
        match self.heap.get(self.heap.payload(exception)) {
            Object::Exception(_) => Ok(exception),
            _ => type_error("exceptions must derive from BaseException"),
        }
    }

    pub(super) fn raise_from(&mut self, raised: Value, cause: Option<Value>) -> Outcome<()> {
        let exception = self.exception_instance(raised)?;
        if let Some(cause) = cause {
            self.details(exception).cause =
                if cause == Value::None { cause } else { self.exception_instance(cause)? };
        }
        self.details(exception).context = match self.handled_exception() {
            Some(handled) if handled != exception => Value::None,
            _ => self.details(exception).context,
        };
        Err(Box::new(Fault::Raised(exception)))
    }

    pub fn handled_exception(&mut self) -> Option<Value> {
        self.blocks.iter().rev().find_map(|block| {
            self.heap.meter.record_steps(1);
            if let Block::Handling(exception) = block { Some(*exception) } else { None }
        })
    }

    /// Whether `except classes` catches the exception.
    pub(super) fn catches(&mut self, classes: Value, exception: Value) -> Outcome<bool> {
        let classes = if let Object::Tuple(_) = self.heap.get(classes) {
            self.collect(classes)?
        } else {
            vec![classes]
        };
        classes.into_iter().try_fold(false, |caught, class| match self.exception_class(class) {
            Some(class) => Ok(caught || self.heap.is_instance(exception, class)),
            None => type_error("catching classes that do not inherit from BaseException is not allowed"),
        })
    }

    pub fn fault_is(&self, fault: &Fault, class: Handle) -> bool {
        match *fault {
            Fault::Pending(raised, _) => self.heap.is_subclass(raised, class),
            Fault::Raised(exception) | Fault::Reraised(exception) => self.heap.is_instance(exception, class),
            Fault::Fatal(_) => false,
        }
    }

    /// Turns an exception of the given class into `None`.
    pub fn except<T>(&self, outcome: Outcome<T>, class: Handle) -> Outcome<Option<T>> {
        match outcome {
            Err(fault) if self.fault_is(&fault, class) => Ok(None),
            other => other.map(Some),
        }
    }

    /// The exception object of a fault. A fatal fault has none, and is returned as the error.
    pub(super) fn materialize(&mut self, fault: Fault) -> Outcome {
        self.heap.meter.record_steps(STEPS_PER_EXCEPTION);
        match fault {
            Fault::Raised(exception) | Fault::Reraised(exception) => Ok(exception),
            Fault::Pending(class, message) => {
                self.heap.new_str(&message).map(|message| self.heap.new_exception(class, &[message]))
            }
            Fault::Fatal(_) => Err(Box::new(fault)),
        }
    }

    /// Jumps to the innermost handler in the frames from depth `entry` up. If there is none, pops those frames and fails.
    #[cold]
    pub(super) fn unwind(&mut self, fault: Fault, entry: usize) -> Outcome<()> {
        let mut is_traced = matches!(fault, Fault::Reraised(_));
        let exception = self.materialize(fault).map_err(|fatal| self.abort(fatal, entry))?;
        if !is_traced {
            self.link_context(exception);
        }
        while self.callers.len() >= entry {
            let frame = self.frame;
            if !std::mem::take(&mut is_traced)
                && frame.code.is_user
                && self.details(exception).trace.len() < MAX_TRACE_ENTRIES
            {
                self.heap.meter.record_bytes(ITEM_BYTES);
                self.details(exception).trace.push((frame.id, frame.line()));
            }
            while self.blocks.len() > frame.first_block {
                if let Some(Block::Try { handler, height }) = self.blocks.pop() {
                    self.stack.truncate(frame.base + height);
                    self.push(exception);
                    self.blocks.push(Block::Handling(exception));
                    self.jump(handler);
                    return Ok(());
                }
            }
            self.pop_frame();
        }
        Err(Box::new(Fault::Raised(exception)))
    }

    /// Sets `__context__` to the exception that is being handled, without closing a cycle between the two.
    fn link_context(&mut self, exception: Value) {
        if self.details(exception).context == Value::None
            && let Some(handled) = self.handled_exception()
            && handled != exception
        {
            self.details(exception).context = handled;
            if self.details(handled).context == exception {
                self.details(handled).context = Value::None;
            }
        }
    }

    fn abort(&mut self, mut fatal: Box<Fault>, entry: usize) -> Box<Fault> {
        if let Fault::Fatal(error) = &mut *fatal
            && error.traceback.is_empty()
        {
            let frames =
                self.user_frames().skip(self.user_frames().count().saturating_sub(MAX_TRACE_ENTRIES));
            error.set_traceback(
                frames
                    .map(|frame| TraceEntry { function: frame.code.name.clone(), line: frame.line() })
                    .collect(),
            );
        }
        while self.callers.len() >= entry {
            self.pop_frame();
        }
        fatal
    }

    /// Describes a fault for the embedder.
    pub fn report(&mut self, fault: Fault) -> Error {
        let exception = match fault {
            Fault::Fatal(error) => return error,
            Fault::Pending(class, message) => return Error::exception(&self.heap.class(class).name, message),
            Fault::Raised(exception) | Fault::Reraised(exception) => exception,
        };
        let mut error = match self.str_text(exception).map_err(|fault| *fault) {
            Err(Fault::Fatal(error)) => error,
            message => Error::exception(
                self.heap.type_name(exception),
                message.as_deref().unwrap_or("<exception str() failed>"),
            ),
        };
        let program = self.program;
        let trace = self.details(exception).trace.iter().rev();
        error.set_traceback(
            trace
                .map(|&(code, line)| TraceEntry { function: program.code(code).name.clone(), line })
                .collect(),
        );
        error
    }
}
