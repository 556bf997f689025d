//! The lab's measures and time-series plots.

use super::Fact;
use sim::figure::PlottedQuantity;
use sim::kit::Samples;
use sim::prelude::*;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_successes(trace, end);

    /// Requests completed per second.
    throughput in "1/s" = answers.successes_per_second();
    /// The median latency of successful requests.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// The 99th percentile latency of successful requests.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// The average time that a change takes to get from its author to another device.
    propagation_delay in "ms" = propagation_delays_ms(trace).mean();
    /// The number of changes that were buffered until their causal dependencies arrived.
    buffered = count_facts!(trace, Fact::Buffered { .. });
}

/// The time in milliseconds from when each change was made until each other device applied it.
fn propagation_delays_ms(trace: &Trace) -> Samples {
    let (mut made, mut delays) = (SortedMap::<_, SortedMap<_, _>>::new(), Samples::default());
    for (at, device, fact) in trace.facts_of_type() {
        let (Fact::Makes { change, .. } | Fact::Takes { change, .. }) = fact else { continue };
        let by_author = made.entry(change.id.device()).or_default();
        if device == change.id.device() {
            by_author.insert(change.id.number, at);
        } else if let Some(since) = by_author.get(&change.id.number) {
            delays.push(at.since(*since).milliseconds());
        }
    }
    delays
}

sim::plots! {
    /// The number of changes that each device has applied. A device's curve diverges from the others while it
    /// is offline and rejoins them when it reconnects.
    "changes": "Changes on each device" in "changes" {
        "" => PlottedQuantity::fact_value_per_actor("applied", 3),
    }
}
