//! The metrics computed from a run, and the plots over its duration.

use super::Fact;
use sim::figure::PlottedQuantity;
use sim::kit::Samples;
use sim::prelude::*;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_successes(trace, end);
    let uncertainty = sample_facts!(trace, Fact::Uncertainty { doubt, .. } => uncertainty_in_millis(*doubt));

    /// Requests completed per second.
    throughput in "1/s" = answers.successes_per_second();
    /// The percentage of finished requests that succeeded.
    availability in "%" = answers.success_percent();
    /// The median latency of successful requests.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// The 99th percentile latency of successful requests.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// The mean time from timestamping a post to publishing it, including the disk write and commit wait.
    publish_delay in "ms" = measure_commit_wait_samples(trace).1.mean();
    /// The mean clock uncertainty (ε) that servers reported.
    uncertainty in "ms" = uncertainty.mean();
    /// The largest clock uncertainty (ε) that any server reported.
    max_uncertainty in "ms" = uncertainty.max();
    /// How many times a server rejected a post because its timestamp was too far ahead.
    rejected = count_facts!(trace, Fact::Refused { .. } | Fact::Declined { .. });
}

/// A clock uncertainty in milliseconds, truncated to whole microseconds as servers report it.
pub(super) fn uncertainty_in_millis(uncertainty: Span) -> f64 {
    (uncertainty.0 / 1_000) as f64 / 1e3
}

/// For each published post, the clock uncertainty of its timestamp and the time from timestamping to publishing it. Both are
/// in milliseconds.
pub(super) fn measure_commit_wait_samples(trace: &Trace) -> (Samples, Samples) {
    let mut stamped = SortedMap::new();
    let (mut uncertainties, mut waits) = (Samples::default(), Samples::default());
    for (at, server, fact) in trace.facts_of_type() {
        match fact {
            Fact::Posted { post, .. } => {
                stamped.insert((server, &post.text), (at, post.stamps.interval.uncertainty()));
            }
            Fact::Published { text, .. } => {
                let Some((since, uncertainty)) = stamped.remove(&(server, text)) else { continue };
                uncertainties.push(uncertainty_in_millis(uncertainty));
                waits.push(at.since(since).milliseconds());
            }
            _ => {}
        }
    }
    (uncertainties, waits)
}

sim::plots! {
    /// Each server's clock uncertainty (ε), which grows until the next response from the time server.
    "doubt": "Clock uncertainty" in "µs" {
        "uncertainty" => PlottedQuantity::fact_value_per_actor("uncertainty", 0),
    }

    /// How far each server's wall clock is behind the time server at each synchronisation. Negative values
    /// mean that it is ahead.
    "behind": "Wall-clock offset" in "µs" {
        "offset" => PlottedQuantity::fact_value_per_actor("uncertainty", 1),
    }

    /// Requests per second that completed, and requests that clients gave up on.
    "answers": "Throughput" in "1/s" {
        "answered" => PlottedQuantity::SuccessRate,
        "failed or timed out" => PlottedQuantity::FailureRate,
    }
}
