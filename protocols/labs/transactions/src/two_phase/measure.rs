//! The metrics computed from a run, and the plots over its duration.

use super::{Fact, TransactionId};
use crate::bank::views_and_metrics;
use sim::figure::PlottedQuantity;
use sim::kit::IntervalTracker;
use sim::{ActorId, Trace, count_facts};

sim::measures! {
    |trace, end|
    let (answers, refused) = views_and_metrics::stats_and_reject_percent(trace, end);
    let in_doubt = in_doubt_periods(trace);
    let committed = count_facts!(trace, Fact::Logged { .. });

    /// Responses per second, including rejections.
    throughput in "1/s" = answers.successes_per_second();
    /// Share of finished requests that received a response.
    availability in "%" = answers.success_percent();
    /// Share of responses that were rejections.
    rejected in "%" = refused;
    /// Median time from request to response.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// 99th percentile of the time from request to response.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// Longest time that a participant was in doubt about one transaction.
    in_doubt_max in "s" = in_doubt.longest_interval_seconds(end);
    /// Total time that participants spent in doubt, summed over all transactions.
    in_doubt_total in "s" = in_doubt.total_interval_seconds(end);
    /// Commit-protocol messages per committed transfer.
    messages = trace.count_messages(COMMIT_PROTOCOL_MESSAGE_KINDS) / committed;
    /// Forced log writes (fsyncs) per committed transfer.
    forced_writes = trace.count_syncs() / committed;
}

/// The period for which each participant was in doubt about each transaction.
fn in_doubt_periods(trace: &Trace) -> IntervalTracker<(ActorId, TransactionId)> {
    let mut periods = IntervalTracker::default();
    for (at, node, fact) in trace.facts_of_type() {
        match fact {
            Fact::Prepared { id, .. } | Fact::Recovered { id } => periods.open((node, *id), at),
            Fact::Committed { id, .. } | Fact::Aborted { id, .. } => periods.close((node, *id), at),
            _ => {}
        }
    }
    periods
}

/// The message kinds that belong to the commit protocol, as opposed to transaction execution.
pub(super) const COMMIT_PROTOCOL_MESSAGE_KINDS: &[&str] =
    &["prepare", "vote", "commit", "abort", "ack", "inquiry"];

sim::plots! {
    /// The number of transactions that are in doubt at participants, and the number that are waiting for a
    /// lock.
    "blocked": "Blocked transactions" in "transactions" {
        "in doubt" => PlottedQuantity::fact_value_total("blocked", 0),
        "waiting for a lock" => PlottedQuantity::fact_value_total("blocked", 1),
    }

    /// Requests per second that succeeded, and requests per second that were rejected or timed out.
    "answers": "Throughput" in "1/s" {
        "succeeded" => PlottedQuantity::SuccessRate,
        "rejected or timed out" => PlottedQuantity::FailureRate,
    }
}
