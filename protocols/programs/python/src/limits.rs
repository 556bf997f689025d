//! The resource limits, and the meter that enforces them.
//!
//! A charge depends only on the program's values, never on pointer width, capacity or sharing, so it is the same everywhere.

use crate::fault::{Outcome, limit};

pub(crate) const MAX_SOURCE_BYTES: usize = 256 << 10;
/// The deepest recursion of the parser and the compiler.
pub(crate) const MAX_SYNTAX_DEPTH: u32 = 200;
/// A `finally` block is compiled once for each way out of it, so code can be much larger than its source.
pub(crate) const MAX_INSTRUCTIONS: usize = 500_000;
pub(crate) const MAX_GENERATED_BYTES: usize = 16 << 20;
pub(crate) const MAX_IDENTIFIER_BYTES: usize = 255;
/// The most parameters of a function, and the most keyword arguments written in a call.
pub(crate) const MAX_PARAMETERS: usize = 255;
pub(crate) const MAX_STRING_BYTES: u64 = 4 << 20;
pub(crate) const MAX_INT_BITS: u64 = 1 << 17;
/// CPython's own limit for conversions between integers and decimal strings.
pub(crate) const MAX_INT_DIGITS: usize = 4300;
pub(crate) const DEFAULT_RECURSION_LIMIT: usize = 1000;
/// The most local variables and operands that all active calls may hold.
pub(crate) const MAX_STACK_VALUES: usize = 1 << 20;
/// The deepest recursion on the native stack, which is 1 MB in a browser. A level takes up to about 1.3 kB.
pub(crate) const MAX_NATIVE_DEPTH: u32 = 500;
/// The most classes that a class may inherit from, directly or not.
pub(crate) const MAX_ANCESTORS: usize = 64;
/// Keeps every length within 32 bits, whatever limit the embedder asks for.
const MAX_ALLOCATED_BYTES: u64 = 1 << 30;

/// The nominal size of an object without its contents.
pub(crate) const OBJECT_BYTES: u64 = 80;
/// The nominal size of an item of a sequence.
pub(crate) const ITEM_BYTES: u64 = 16;
/// The nominal size of an entry of a dictionary or a set.
pub(crate) const ENTRY_BYTES: u64 = 56;
const ALLOCATED_BYTES_PER_STEP: u64 = 64;
const SCANNED_UNITS_PER_STEP: u64 = 8;

/// The limits for one event.
#[derive(Clone, Copy, Debug, Default)]
pub struct Limits {
    /// A step is one instruction, or a similar amount of work in a built-in function.
    pub max_steps: u64,
    pub max_allocated_bytes: u64,
    /// The limit on reachable memory between events, not counting what the top level made.
    pub max_live_bytes: u64,
}

/// The resources that the current event has used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Usage {
    pub steps: u64,
    pub allocated_bytes: u64,
}

/// The `record` methods cannot fail: the next `charge` reports an excess, at the latest before the next instruction.
#[derive(Clone, Debug, Default)]
pub(crate) struct Meter {
    pub limits: Limits,
    steps: u64,
    bytes: u64,
    /// The step limit, or 0 once memory has run out, so that one comparison checks both limits.
    stop_after: u64,
}

impl Meter {
    pub fn new(mut limits: Limits) -> Self {
        limits.max_allocated_bytes = limits.max_allocated_bytes.min(MAX_ALLOCATED_BYTES);
        Self { limits, steps: 0, bytes: 0, stop_after: limits.max_steps }
    }

    pub fn usage(&self) -> Usage {
        Usage { steps: self.steps.min(self.limits.max_steps), allocated_bytes: self.bytes }
    }

    #[inline(always)]
    pub fn steps_left(&self) -> u64 {
        self.stop_after.saturating_sub(self.steps)
    }

    #[inline(always)]
    pub fn record_steps(&mut self, steps: u64) {
        self.steps = self.steps.saturating_add(steps);
    }

    #[inline]
    pub fn record_bytes(&mut self, bytes: u64) {
        self.bytes = self.bytes.saturating_add(bytes);
        self.record_steps(bytes / ALLOCATED_BYTES_PER_STEP);
        if self.bytes > self.limits.max_allocated_bytes {
            self.stop_after = 0;
        }
    }

    #[inline(always)]
    pub fn charge(&mut self, steps: u64) -> Outcome<()> {
        self.record_steps(steps);
        if self.steps > self.stop_after { self.exceeded(self.bytes) } else { Ok(()) }
    }

    /// Charges for a tight loop over `count` bytes or items.
    pub fn charge_scan(&mut self, count: usize) -> Outcome<()> {
        self.charge(count as u64 / SCANNED_UNITS_PER_STEP)
    }

    /// Fails if an allocation of this size would exceed the limit.
    pub fn check_room(&self, bytes: u64) -> Outcome<()> {
        let total = self.bytes.saturating_add(bytes);
        if total > self.limits.max_allocated_bytes { self.exceeded(total) } else { Ok(()) }
    }

    #[cold]
    fn exceeded(&self, bytes: u64) -> Outcome<()> {
        let Limits { max_steps, max_allocated_bytes, .. } = self.limits;
        if bytes > max_allocated_bytes {
            return limit(format!(
                "too much memory: one event may allocate at most {}",
                format_bytes(max_allocated_bytes)
            ));
        }
        limit(format!("more than {max_steps} steps for one event: is there an infinite loop?"))
    }
}

pub(crate) fn format_bytes(bytes: u64) -> String {
    if bytes >= 1 << 20 { format!("{} MB", bytes >> 20) } else { format!("{} kB", bytes >> 10) }
}

pub(crate) fn check_string_size(bytes: u64) -> Outcome<()> {
    if bytes > MAX_STRING_BYTES {
        return limit(format!("too large: a string holds at most {}", format_bytes(MAX_STRING_BYTES)));
    }
    Ok(())
}

pub(crate) fn check_int_size(bits: u64) -> Outcome<()> {
    if bits > MAX_INT_BITS {
        return limit(format!("too large: an integer has at most {MAX_INT_BITS} bits"));
    }
    Ok(())
}
