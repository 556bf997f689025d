//! The summary measures of a run, and its plots over time.

use sim::figure::PlottedQuantity;
use sim::prelude::*;

sim::measures! {
    |trace, end|
    let all = ResponseStats::from_successes(trace, end);
    let orders = ResponseStats::from_trace(trace, end, |operation| operation.is_ok() && is_order(operation));

    /// Orders and reads completed per second.
    throughput in "1/s" = all.successes_per_second();
    /// Orders completed per second.
    orders in "1/s" = orders.successes_per_second();
    /// Reads completed per second.
    reads in "1/s" = all.successes_per_second() - orders.successes_per_second();
    /// The median latency of successful orders.
    latency_p50 in "ms" = orders.latency_percentile_ms(50);
    /// The 99th percentile latency of successful orders.
    latency_p99 in "ms" = orders.latency_percentile_ms(99);
    /// The percentage of finished orders that failed or took more than twice the median latency.
    late in "%" = failed_or_slow_order_percent(trace, 2.0 * orders.latency_percentile_ms(50));
    /// Messages sent per completed request.
    messages = all.messages_per_success();
}

fn is_order(operation: &OperationRecord) -> bool {
    operation.function == "write"
}

/// Returns the percentage of finished orders that failed or took longer than `limit_ms` milliseconds.
fn failed_or_slow_order_percent(trace: &Trace, limit_ms: f64) -> f64 {
    let is_finished = |it: &OperationRecord| is_order(it) && it.outcome != OperationOutcome::Pending;
    let is_slow = |it: &OperationRecord| it.latency().is_some_and(|took| took.milliseconds() > limit_ms);
    let late = trace.count_operations(|order| is_finished(order) && (!order.is_ok() || is_slow(order)));
    percent(late, trace.count_operations(is_finished))
}

sim::plots! {
    /// The orders that each node processed in the last second, and the reads that all nodes served.
    "orders": "Orders and reads (previous second)" in "1/s" {
        "orders" => PlottedQuantity::fact_value_per_actor("busy", 2),
        "reads" => PlottedQuantity::fact_value_total("busy", 3),
    }

    /// The share of the last second that each node spent exchanging messages with other nodes.
    "coordination": "Coordination overhead (previous second)" in "%" {
        "coordination" => PlottedQuantity::fact_value_per_actor("busy", 1),
    }
}
