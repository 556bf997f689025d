//! The metrics computed from a run, and the plots over its duration.

use super::{Fact, Invariant};
use crate::bank::views_and_metrics;
use sim::count_facts;
use sim::figure::PlottedQuantity;
use sim::kit::percent;
use sim::protocol::Place;

sim::measures! {
    |trace, end|
    let (answers, refused) = views_and_metrics::stats_and_reject_percent(trace, end);

    /// Responses per second, including rejections.
    throughput in "1/s" = answers.successes_per_second();
    /// Share of responses that were rejections.
    rejected in "%" = refused;
    /// Transaction attempts that aborted, per 100 responses.
    aborts = percent(count_facts!(trace, Fact::AttemptAborted { .. }), answers.success_count());
    /// Number of leftover locks that readers rolled forward or back.
    locks_resolved = count_facts!(trace, Fact::RollsForward { .. } | Fact::Clears { .. });
    /// 1 if any household was overdrawn during the run, otherwise 0.
    overdrawn = f64::from(trace.violations.iter().any(|it| it.invariant == Invariant::NoOverdraft.place()));
    /// Median time from request to response.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// 99th percentile of the time from request to response.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// Messages sent per response.
    messages = answers.messages_per_success();
}

sim::plots! {
    /// Requests per second that succeeded, and requests per second that were rejected or timed out.
    "answers": "Throughput" in "1/s" {
        "succeeded" => PlottedQuantity::SuccessRate,
        "rejected or timed out" => PlottedQuantity::FailureRate,
    }
}
