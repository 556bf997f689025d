//! The metrics computed from a run, and the plots over its duration.

use super::{Fact, OrderId, OrderOutcome};
use crate::bank::views_and_metrics;
use sim::figure::PlottedQuantity;
use sim::kit::IntervalTracker;
use sim::prelude::*;

sim::measures! {
    |trace, end|
    let (answers, refused) = views_and_metrics::stats_and_reject_percent(trace, end);
    let finished = count_facts!(trace, Fact::Ended { .. });

    /// Responses per second, including rejections.
    throughput in "1/s" = answers.successes_per_second();
    /// Share of finished requests that received a response.
    availability in "%" = answers.success_percent();
    /// Share of responses that reported a rejected or rolled-back order.
    rejected in "%" = refused;
    /// Median time from request to response.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// 99th percentile of the time from request to response.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// Longest time that an order stayed open.
    order_time_max in "s" = open_order_periods(trace).longest_interval_seconds(end);
    /// Share of finished orders that were rolled back.
    rolled_back in "%" = percent(count_facts!(trace, Fact::Ended { ending: OrderOutcome::Undone(_), .. }), finished);
    /// Messages between the orchestrator and the participants per finished order.
    messages = trace.count_messages(ORDER_MESSAGE_KINDS) / finished;
    /// Forced log writes (fsyncs) per finished order.
    forced_writes = trace.count_syncs() / finished;
}

/// The time intervals during which each order was open, from acceptance to outcome, keyed by orchestrator node and order ID.
fn open_order_periods(trace: &Trace) -> IntervalTracker<(ActorId, OrderId)> {
    let mut periods = IntervalTracker::default();
    for (at, node, fact) in trace.facts_of_type() {
        match fact {
            Fact::Begun { order, .. } => periods.open((node, *order), at),
            Fact::Ended { order, .. } => periods.close((node, *order), at),
            _ => {}
        }
    }
    periods
}

/// The kinds of message that the orchestrator and participants exchange for orders.
const ORDER_MESSAGE_KINDS: &[&str] =
    &["charge", "refund", "book", "unbook", "pay", "done", "rejected", "ack"];

sim::plots! {
    /// The number of open orders, and how many of them are being compensated.
    "orders": "Open orders" in "orders" {
        "open" => PlottedQuantity::fact_value_total("orders", 0),
        "compensating" => PlottedQuantity::fact_value_total("orders", 1),
    }

    /// Money that the orchestrator knows has been charged for open orders, including refunds in progress. An
    /// audit can miss this money.
    "on-its-way": "Money in transit" in "coins" {
        "in transit" => PlottedQuantity::fact_value_total("orders", 2),
    }

    /// Requests per second that succeeded, and requests per second that failed or timed out.
    "answers": "Throughput" in "1/s" {
        "succeeded" => PlottedQuantity::SuccessRate,
        "failed or timed out" => PlottedQuantity::FailureRate,
    }
}
