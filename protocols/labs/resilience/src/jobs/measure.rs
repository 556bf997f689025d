//! The summary measures of a run, and its plots over time.

use super::{Fact, WorkflowOutcome};
use sim::count_facts;
use sim::figure::PlottedQuantity;
use sim::kit::ResponseStats;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_trace(trace, end, |order| order.is_ok() && order.function == "append");
    let deliveries = count_facts!(trace, Fact::Delivered { .. });

    /// Workflows completed per second.
    completed in "1/s" = count_facts!(trace, Fact::Ends { end: WorkflowOutcome::Completed, .. }) / end.seconds();
    /// The number of workflows that were dead-lettered.
    dead_lettered = count_facts!(trace, Fact::Ends { end, .. } if *end != WorkflowOutcome::Completed);
    /// Payments for an order that had already been paid for.
    duplicate_payments = count_facts!(trace, Fact::Pays { times: 2.., .. });
    /// Emails that the recipient had already received.
    duplicate_emails = count_facts!(trace, Fact::Mails { times: 2.., .. });
    /// The mean number of times that each task was delivered to a worker.
    deliveries_per_task = deliveries / (deliveries - count_facts!(trace, Fact::Delivered { times: 2.., .. }));
    /// The median time to complete an order.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// The 99th percentile of the time to complete an order.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// Messages sent per completed request.
    messages = ResponseStats::from_successes(trace, end).messages_per_success();
}

sim::plots! {
    /// How many times the most recently delivered task has been delivered. This stays at 1 while workers
    /// report their results in time.
    "tries": "Deliveries per task" in "deliveries" {
        "deliveries" => PlottedQuantity::fact_value_total("delivered", 3),
    }
}
