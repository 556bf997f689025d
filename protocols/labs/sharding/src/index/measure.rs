//! The summary measures of a run, and its plots over time.

use super::Fact;
use sim::figure::PlottedQuantity;
use sim::kit::{ResponseStats, percent};
use sim::{Span, Trace, count_facts};

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_successes(trace, end);
    let late = count_facts!(trace, Fact::Late { .. });
    // A response is useful if it renews a lease or, with `on_path`, lets a client be served.
    let useful = count_facts!(trace, Fact::Leased { .. }) + count_served_after_lookup(trace);

    /// Successful client requests per second.
    throughput in "1/s" = answers.successes_per_second();
    /// Share of finished client requests that succeeded.
    availability in "%" = answers.success_percent();
    /// Longest period in which no client request succeeded.
    outage in "s" = trace.observed_outage(end, |_| true).map_or(f64::NAN, Span::seconds);
    /// Lookups sent to the index servers per second.
    lookups in "1/s" = count_facts!(trace, Fact::LookupSent { .. }) / end.seconds();
    /// Share of the index servers' responses that arrived too late to be used.
    wasted in "%" = percent(late, late + useful);
}

/// Counts the requests that were served on an index server's response, rather than under a lease.
fn count_served_after_lookup(trace: &Trace) -> f64 {
    let served = trace.facts.iter().filter(|record| matches!(record.downcast(), Some(Fact::Served { .. })));
    let senders = served.filter_map(|record| trace.event(trace.event(record.event)?.trigger)?.actor);
    senders.filter(|sender| sender.is_node()).count() as f64
}

sim::plots! {
    /// Lookups queued at each index server. When the queueing delay exceeds the lookup timeout, every
    /// response arrives too late and every storage server retries.
    "lines": "Queue length per index server" in "lookups" {
        "queued" => PlottedQuantity::fact_value_per_actor("queue", 0),
    }
}
