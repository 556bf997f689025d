//! Calls the [shortcuts](crate::builtins::shortcuts) of library functions.

use super::Vm;
use crate::builtins::Args;
use crate::builtins::shortcuts::{Attempt, MAX_ARGUMENTS, Shortcut};
use crate::heap::Value;
use crate::names::Name;

/// Deeper recursion is left to Python code, whose calls use no native stack.
const MAX_SHORTCUT_DEPTH: u32 = 48;

impl Vm<'_> {
    /// Runs a part of a shortcut that may recurse, or declines if the native stack is already deep.
    #[inline]
    pub fn if_shallow(&mut self, operation: impl FnOnce(&mut Self) -> Attempt) -> Attempt {
        if self.native_depth >= MAX_SHORTCUT_DEPTH {
            return Ok(None);
        }
        self.native_depth += 1;
        let result = operation(self);
        self.native_depth -= 1;
        result
    }

    /// Leaves the call on the stack if the shortcut declines.
    #[inline(never)]
    pub(super) fn try_shortcut(&mut self, shortcut: Shortcut, callee: usize, keywords: &[Name]) -> Attempt {
        let (given, mut buffer) = (&self.stack[callee + 1..], [Value::Unset; MAX_ARGUMENTS]);
        let Some(values) = buffer.get_mut(..given.len()) else { return Ok(None) };
        values.copy_from_slice(given);
        let (data, args) =
            (self.heap.function(self.stack[callee]).shortcut_data, Args::new(values, keywords));
        let result = self.if_shallow(|vm| shortcut(vm, data, &args))?;
        if result.is_some() {
            self.stack.truncate(callee);
            self.charge(4)?;
        }
        Ok(result)
    }
}
