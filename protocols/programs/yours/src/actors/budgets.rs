//! The steps, messages and bytes that the nodes may use over a whole run.
//!
//! The budgets for a run are token buckets on virtual time, shared by all nodes (see [`sim::environment::budget`]). They refill faster in
//! a larger or busier cluster. Those for steps and bytes sent also grow as the run goes on, and so do the limits per event,
//! because a protocol without snapshots does more work as its log grows.

use super::limits::{EVENT_LIMITS_AT_RUN_START, KB, MB};
use crate::Context;
use crate::languages::rhai::{PerEventLimits, format_bytes};
use crate::settings::Settings;
use sim::environment::budget::ResourceBudget;
use sim::{Span, Time};

/// Sets how fast the resource limits grow in virtual time: they double after one period, triple after two, and so on. This
/// applies to the budgets for steps and bytes sent, and to the per-event limits.
const BUDGET_GROWTH_PERIOD: Span = Span::secs(120);
/// The cap on the memory that handling one event may allocate, in bytes. The actual limit starts lower and grows during a run
/// until it reaches this cap.
const MAX_ALLOCATED_BYTES_PER_EVENT: u64 = 256 * MB;
/// The number of interpreter steps in the token bucket that all nodes share, at the start of a run.
const INITIAL_STEP_BUDGET: u64 = 10_000_000;
/// The maximum total size of the messages that are sent but not yet delivered, in bytes. This limit stays fixed during a run, so
/// that delaying a link cannot exhaust the real machine's memory.
const MAX_BYTES_IN_FLIGHT: u64 = 192 * MB;
/// The bytes that a logged line occupies in the trace, in addition to its text.
const LOG_LINE_OVERHEAD_BYTES: u64 = 100;

const OUT_OF_STEPS_ERROR: &str = "too much computation: the nodes use more steps than this run allows. Does a timer \
    fire too often, or does every event loop over the whole state?";

/// The token buckets that limit the steps, messages and bytes of a whole run.
pub(crate) struct RunBudgets {
    node_count: u64,
    step_budget: ResourceBudget,
    message_budget: ResourceBudget,
    bytes_sent: ResourceBudget,
    /// The budget for the bytes in replies to clients. Unlike the budget for bytes sent, it does not grow during a run, because
    /// every reply stays in memory until the run ends.
    reply_bytes_budget: ResourceBudget,
    log_bytes_budget: ResourceBudget,
}

impl RunBudgets {
    #[inline]
    pub fn new(settings: &Settings) -> Self {
        let node_count = u64::from(settings.nodes);
        // The requests per second that clients make if each takes one round trip. Requests by hand count as ten.
        let cycle = (settings.think_time + settings.latency_min + settings.latency_max).0.max(1);
        let busy_clients = u64::from(settings.total_clients()) * u64::from(settings.load);
        let requests = (busy_clients * Span::secs(1).0 / cycle).max(10);
        // Very fast clients must not buy a program the right to compute without end.
        let request_steps = 2_000 * requests + 8_000 * requests.min(300);
        let flat = |resource_name, burst_capacity, refill_per_second| ResourceBudget {
            resource_name,
            burst_capacity,
            refill_per_second,
            capacity_growth_period: None,
        };
        let growing = |resource_name, burst_capacity, refill_per_second| ResourceBudget {
            capacity_growth_period: Some(BUDGET_GROWTH_PERIOD),
            ..flat(resource_name, burst_capacity, refill_per_second)
        };
        let steps_per_second = node_count * (300_000 + 150_000 * node_count + request_steps);
        let usual = Self {
            node_count,
            step_budget: growing("steps", INITIAL_STEP_BUDGET, steps_per_second),
            message_budget: flat("messages", 50_000, node_count * (1_500 * node_count + 10 * requests)),
            bytes_sent: growing("sent", 64 * MB, node_count * (MB * node_count + 32 * KB * requests)),
            reply_bytes_budget: flat("replied", 32 * MB, 64 * KB * requests),
            log_bytes_budget: flat("logged", 4 * MB, node_count * (32 * KB + KB * requests)),
        };
        if !crate::checks::maelstrom::is_selected(settings) {
            return usual;
        }
        // Maelstrom passes wasteful programs, such as one that retries every message throughout a partition.
        Self {
            message_budget: flat("messages", 100_000, 150_000),
            bytes_sent: flat("sent", 1_024 * MB, 256 * MB),
            reply_bytes_budget: flat("replied", 512 * MB, usual.reply_bytes_budget.refill_per_second),
            log_bytes_budget: flat("logged", 128 * MB, usual.log_bytes_budget.refill_per_second),
            ..usual
        }
    }

    /// Returns the limits on steps, allocation and value size for the current event. They grow as the run goes on.
    ///
    /// # Errors
    /// Fails with a message for the user if the run's step budget is exhausted.
    #[inline]
    pub fn per_event_limits(&self, context: &mut Context<'_>) -> Result<PerEventLimits, String> {
        let balance = context.spend_shared_resource_budget(&self.step_budget, 0);
        if balance.available == 0 {
            return Err(OUT_OF_STEPS_ERROR.to_owned());
        }
        // Whole multiples keep the numbers in error messages round.
        let factor =
            1 + (balance.capacity - INITIAL_STEP_BUDGET + INITIAL_STEP_BUDGET / 2) / INITIAL_STEP_BUDGET;
        Ok(scaled_event_limits(factor))
    }

    #[inline]
    pub fn charge_steps(&self, steps: u64, context: &mut Context<'_>) -> Result<(), String> {
        let is_spent = context.spend_shared_resource_budget(&self.step_budget, steps).available == 0;
        if is_spent { Err(OUT_OF_STEPS_ERROR.to_owned()) } else { Ok(()) }
    }

    pub fn charge_message(&self, bytes: u64, context: &mut Context<'_>) -> Result<(), String> {
        if context.spend_shared_resource_budget(&self.message_budget, 1).available == 0 {
            return Err(format!(
                "message storm: the nodes keep sending more than {} messages per second. Does each message trigger \
                 several more? Forward only what is new",
                self.message_budget.refill_per_second
            ));
        }
        if context.spend_shared_resource_budget(&self.bytes_sent, bytes).available == 0 {
            return Err("too many bytes sent: the nodes' messages are larger than this run allows. Send only what the \
                        receiver lacks"
                .to_owned());
        }
        if context.bytes_in_flight() > MAX_BYTES_IN_FLIGHT {
            let limit = format_bytes(MAX_BYTES_IN_FLIGHT);
            return Err(format!(
                "too many bytes sent: more than {limit} of messages are waiting to be delivered"
            ));
        }
        Ok(())
    }

    /// Whether the nodes may send more messages: the budget for bytes sent is not exhausted, and the bytes in flight are within
    /// their limit.
    pub fn can_send(&self, context: &mut Context<'_>) -> bool {
        context.spend_shared_resource_budget(&self.bytes_sent, 0).available > 0
            && context.bytes_in_flight() <= MAX_BYTES_IN_FLIGHT
    }

    pub fn charge_reply(&self, heap_bytes: u64, context: &mut Context<'_>) -> Result<(), String> {
        if context.spend_shared_resource_budget(&self.reply_bytes_budget, heap_bytes).available == 0 {
            let limit = format_bytes(self.reply_bytes_budget.refill_per_second);
            return Err(format!("too many bytes sent: replies to clients keep exceeding {limit} per second"));
        }
        Ok(())
    }

    pub fn charge_log_line(&self, text: &str, context: &mut Context<'_>) -> Result<(), String> {
        let bytes = LOG_LINE_OVERHEAD_BYTES + text.len() as u64;
        if context.spend_shared_resource_budget(&self.log_bytes_budget, bytes).available == 0 {
            let limit = format_bytes(self.log_bytes_budget.refill_per_second);
            return Err(format!("too much output: log and print keep exceeding {limit} per second"));
        }
        Ok(())
    }

    /// How many bytes one node may have written and not yet synced.
    pub fn max_unsynced_bytes(&self, limits: &PerEventLimits) -> u64 {
        limits.max_value_bytes * 24 / self.node_count.max(3)
    }
}

/// The token bucket for the steps of a program's own invariants. It is larger than the nodes', because an invariant looks at
/// every node after every event.
#[derive(Clone, Debug)]
pub(crate) struct InvariantBudget {
    steps_per_millisecond: u64,
    spent: u64,
    updated_at_ms: u64,
}

impl InvariantBudget {
    const MULTIPLE_OF_NODES_BUDGET: u64 = 2;
    const MAX_GROWTH_PERIODS: u64 = 10;

    pub fn new(settings: &Settings) -> Self {
        let steps_per_millisecond = RunBudgets::new(settings).step_budget.refill_per_second / 1_000;
        Self { steps_per_millisecond, spent: 0, updated_at_ms: 0 }
    }

    fn growth_factor(at: Time) -> u64 {
        1 + at.0.div_ceil(BUDGET_GROWTH_PERIOD.0).min(Self::MAX_GROWTH_PERIODS)
    }

    /// The limits on one check of all invariants.
    pub fn limits(at: Time) -> PerEventLimits {
        scaled_event_limits(Self::growth_factor(at))
    }

    /// Returns false if the budget is exhausted.
    pub fn spend(&mut self, steps: u64, at: Time) -> bool {
        let (factor, now_ms) = (Self::growth_factor(at), at.0 / 1_000_000);
        let rate = self.steps_per_millisecond * Self::MULTIPLE_OF_NODES_BUDGET * factor;
        self.spent = self.spent.saturating_sub(rate.saturating_mul(now_ms - self.updated_at_ms)) + steps;
        self.updated_at_ms = now_ms;
        self.spent <= INITIAL_STEP_BUDGET * factor
    }
}

fn scaled_event_limits(factor: u64) -> PerEventLimits {
    let PerEventLimits { max_steps, max_allocated_bytes, max_value_bytes } = EVENT_LIMITS_AT_RUN_START;
    PerEventLimits {
        max_steps: max_steps * factor,
        max_allocated_bytes: (max_allocated_bytes * factor).min(MAX_ALLOCATED_BYTES_PER_EVENT),
        max_value_bytes: max_value_bytes * factor,
    }
}
