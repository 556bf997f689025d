//! The resource limits that do not depend on a run's settings. [`super::budgets`] has those that do.

use crate::languages::rhai::PerEventLimits;

pub(crate) const KB: u64 = 1 << 10;
pub(crate) const MB: u64 = 1 << 20;

/// The step and memory limits for handling one event at the start of a run. They rise as virtual time passes, because a protocol
/// without snapshots does more work as its log grows.
pub(crate) const EVENT_LIMITS_AT_RUN_START: PerEventLimits =
    PerEventLimits { max_steps: 500_000, max_allocated_bytes: 128 * MB, max_value_bytes: 4 * MB };
/// The fixed number of interpreter steps that each event costs from the run's step budget, in addition to the steps that the
/// program executes.
pub(crate) const OVERHEAD_INTERPRETER_STEPS_PER_EVENT: u64 = 60;
/// The maximum number of bytes that each of Maelstrom's built-in services, such as `lin-kv`, may store.
pub(crate) const SERVICE_CAPACITY_BYTES: u64 = 32 * MB;
