//! The stack of local variables and operands.

use std::ops::{Deref, DerefMut};

use crate::heap::Value;

/// Like a `Vec`, except that its spare slots are initialised, so the inner loop can treat them all as one slice.
#[derive(Debug, Default)]
pub struct Stack {
    pub(super) slots: Vec<Value>,
    pub(super) height: usize,
}

impl Stack {
    /// Makes room for this many more values. Returns whether that took any work.
    #[inline(always)]
    pub fn reserve(&mut self, more: usize) -> bool {
        let is_short = self.height + more > self.slots.len();
        if is_short {
            self.grow(more);
        }
        is_short
    }

    #[cold]
    fn grow(&mut self, more: usize) {
        self.slots.resize((self.height + more).next_power_of_two().max(128), Value::Unset);
    }

    #[inline(always)]
    pub fn push(&mut self, value: Value) {
        self.reserve(1);
        self.slots[self.height] = value;
        self.height += 1;
    }

    #[inline(always)]
    pub fn pop(&mut self) -> Option<Value> {
        self.height = self.height.checked_sub(1)?;
        Some(self.slots[self.height])
    }

    #[inline(always)]
    pub fn truncate(&mut self, height: usize) {
        self.height = self.height.min(height);
    }

    pub fn extend(&mut self, values: impl IntoIterator<Item = Value>) {
        values.into_iter().for_each(|value| self.push(value));
    }

    #[inline]
    pub fn extend_from_slice(&mut self, values: &[Value]) {
        self.extend(values.iter().copied());
    }

    /// Sets the height. New slots are unset.
    #[inline]
    pub fn resize(&mut self, height: usize) {
        self.extend((self.height..height).map(|_| Value::Unset));
        self.height = height;
    }

    pub fn split_off(&mut self, height: usize) -> Vec<Value> {
        let top = self[height..].to_vec();
        self.height = height;
        top
    }

    pub fn insert(&mut self, index: usize, value: Value) {
        self.push(value);
        // There are few values above the index, so a loop is quicker than a call to `memmove`.
        self[index..].iter_mut().fold(value, |below, slot| std::mem::replace(slot, below));
    }

    pub fn remove(&mut self, index: usize) {
        self.copy_within(index + 1.., index);
        self.height -= 1;
    }

    /// Empties the stack, and gives back the memory of a deep recursion.
    pub fn clear(&mut self) {
        self.height = 0;
        if self.slots.len() > 256 {
            self.slots = Vec::new();
        }
    }
}

impl Deref for Stack {
    type Target = [Value];

    #[inline(always)]
    fn deref(&self) -> &[Value] {
        &self.slots[..self.height]
    }
}

impl DerefMut for Stack {
    #[inline(always)]
    fn deref_mut(&mut self) -> &mut [Value] {
        &mut self.slots[..self.height]
    }
}
