//! Counts the steps and the memory that one event uses.
//!
//! A charge must depend only on the program's own values, never on whether an allocation happens to be shared, because
//! keyframes share them too. A copy is therefore charged when the program makes it, although the work is deferred until one
//! side changes.

use super::engine::MAX_STRING_BYTES;
use super::error::{EvalInterrupt, EvalResult};
use super::value::Value;
use rhai::Position;

/// Allocating or copying this many bytes costs one step of the program's computation budget.
const COPIED_BYTES_PER_BUDGET_STEP: u64 = 256;
/// Moving this many items within an array or a map counts as one step.
const ITEM_MOVES_PER_BUDGET_STEP: usize = 16;
/// The deepest nesting of arrays and maps. Dropping, sending and comparing a value recurse this deep.
const MAX_VALUE_DEPTH: u32 = 100;

/// The limits on interpreter steps and memory while a program handles one event, such as a message or a timer.
#[derive(Clone, Copy, Debug)]
pub struct PerEventLimits {
    pub max_steps: u64,
    /// The maximum total number of bytes that may be allocated or copied while handling one event.
    pub max_allocated_bytes: u64,
    /// The maximum size of any single value, including the node's whole state (`this`), in bytes.
    pub max_value_bytes: u64,
}

#[derive(Clone, Debug)]
pub struct ResourceMeter {
    limits: PerEventLimits,
    steps_used: u64,
    bytes_allocated: u64,
}

/// Fails because a limit was exceeded.
#[cold]
pub fn limit_exceeded_error<T>(text: String) -> EvalResult<T> {
    Err(Box::new(EvalInterrupt::LimitExceeded(text, Position::NONE)))
}

/// Formats a byte count for an error message, rounded down to whole units: `64 kB`, `4 MB`.
pub fn format_bytes(bytes: u64) -> String {
    if bytes >= 1 << 20 { format!("{} MB", bytes >> 20) } else { format!("{} kB", bytes >> 10) }
}

/// Fails if a string or a blob of this length would be too long.
pub fn check_string_length(bytes: usize) -> EvalResult<()> {
    if bytes > MAX_STRING_BYTES {
        let limit = format_bytes(MAX_STRING_BYTES as u64);
        return limit_exceeded_error(format!("too large: a string holds at most {limit}"));
    }
    Ok(())
}

impl ResourceMeter {
    pub fn new(limits: PerEventLimits) -> Self {
        Self { limits, steps_used: 0, bytes_allocated: 0 }
    }

    pub fn limits(&self) -> &PerEventLimits {
        &self.limits
    }

    /// The interpreter steps charged so far, capped at the limit `max_steps`.
    pub fn steps_used(&self) -> u64 {
        self.steps_used.min(self.limits.max_steps)
    }

    #[inline]
    pub fn charge_steps(&mut self, count: u64) -> EvalResult<()> {
        self.steps_used = self.steps_used.saturating_add(count);
        if self.steps_used > self.limits.max_steps { self.out_of_steps_error() } else { Ok(()) }
    }

    #[cold]
    fn out_of_steps_error(&self) -> EvalResult<()> {
        let mostly_copies = self.bytes_allocated / COPIED_BYTES_PER_BUDGET_STEP > self.steps_used / 2;
        let hint = match mostly_copies {
            true => "does a loop copy a large array or map?",
            false => "is there an infinite loop?",
        };
        limit_exceeded_error(format!("more than {} steps for one event: {hint}", self.limits.max_steps))
    }

    /// Charges the steps for moving `item_count` items within an array or a map, as an insertion or a removal does.
    pub fn charge_item_moves(&mut self, item_count: usize) -> EvalResult<()> {
        self.charge_steps((item_count / ITEM_MOVES_PER_BUDGET_STEP) as u64)
    }

    /// Charges for searching or comparing a string.
    pub fn charge_string_scan(&mut self, text: &str) -> EvalResult<()> {
        self.charge_steps(text.len() as u64 / 32)
    }

    pub fn charge_allocation(&mut self, bytes: u64) -> EvalResult<()> {
        self.bytes_allocated = self.bytes_allocated.saturating_add(bytes);
        if self.bytes_allocated > self.limits.max_allocated_bytes {
            let limit = format_bytes(self.limits.max_allocated_bytes);
            let text = format!("too much memory: one event may allocate or copy at most {limit}");
            return limit_exceeded_error(text);
        }
        self.charge_steps(bytes / COPIED_BYTES_PER_BUDGET_STEP)
    }

    /// Charges for a copy of a value. Strings are immutable, so copying one is free.
    #[inline]
    pub fn charge_copy(&mut self, value: &Value) -> EvalResult<()> {
        if value.is_container() { self.charge_allocation(value.size().bytes) } else { Ok(()) }
    }

    /// Fails if a value of this size would be too large.
    pub fn check_value_bytes(&self, bytes: u64) -> EvalResult<()> {
        if bytes > self.limits.max_value_bytes {
            let limit = format_bytes(self.limits.max_value_bytes);
            return limit_exceeded_error(format!(
                "too large: a value, including the node's whole state, holds at most {limit} at this point in the run"
            ));
        }
        Ok(())
    }

    /// Checks the size and the depth of a value that was just made or changed.
    pub fn check_value_limits(&mut self, value: &mut Value) -> EvalResult<()> {
        let size = value.size();
        self.check_value_bytes(size.bytes)?;
        if size.depth > MAX_VALUE_DEPTH {
            self.charge_allocation(size.bytes)?;
            self.charge_steps(size.bytes / 32)?;
            value.recompute_depth();
            if value.size().depth > MAX_VALUE_DEPTH {
                let text = format!("too large: arrays and maps nest at most {MAX_VALUE_DEPTH} deep");
                return limit_exceeded_error(text);
            }
        }
        Ok(())
    }

    /// Checks a newly created value against the size and depth limits, charges for its allocation, and returns it.
    pub fn charge_new_value(&mut self, mut value: Value) -> EvalResult {
        self.check_value_limits(&mut value)?;
        self.charge_allocation(value.size().bytes)?;
        Ok(value)
    }
}
