//! The metrics computed from a run, and the plots over its duration.

use super::Fact;
use crate::bank::views_and_metrics;
use sim::figure::PlottedQuantity;
use sim::{count_facts, sample_facts};

sim::measures! {
    |trace, end|
    let (answers, refused) = views_and_metrics::stats_and_reject_percent(trace, end);
    let commit_waits = sample_facts!(trace, Fact::Acknowledged { waited, .. } => (waited.0 / 1_000) as f64 / 1e3);

    /// Responses per second, including rejections.
    throughput in "1/s" = answers.successes_per_second();
    /// Share of responses that were rejections.
    rejected in "%" = refused;
    /// Mean time from choosing a transaction's commit timestamp to acknowledging the commit.
    commit_wait in "ms" = commit_waits.mean();
    /// Number of times that an older transaction aborted a younger one to take its locks (wound-wait).
    wounded = count_facts!(trace, Fact::Wounds { .. });
    /// Number of times that a read had to wait for a replica's safe time.
    delayed_reads = count_facts!(trace, Fact::ReadDelayed { .. });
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
