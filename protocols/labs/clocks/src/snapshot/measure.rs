//! The metrics computed from a run, and the plots over its duration.

use super::Fact;
use sim::figure::PlottedQuantity;
use sim::kit::Samples;
use sim::prelude::*;

sim::measures! {
    |trace, end|
    let in_flight = sample_facts!(trace, Fact::Taken { channels, .. } => *channels as f64);

    /// Requests completed per second.
    throughput in "1/s" = ResponseStats::from_ok_or_failed_operations(trace, end).successes_per_second();
    /// The number of snapshots that completed.
    snapshots = in_flight.count();
    /// The mean time that a snapshot took to complete.
    snapshot_time in "ms" = snapshot_durations_ms(trace).mean();
    /// The mean amount of money that a snapshot found in flight.
    in_flight in "coins" = in_flight.mean();
    /// Markers sent per completed snapshot.
    markers = trace.count_messages(&["marker"]) / in_flight.count();
}

/// The time that each completed snapshot took, in milliseconds.
fn snapshot_durations_ms(trace: &Trace) -> Samples {
    let (mut begun, mut times) = (SortedMap::new(), Samples::default());
    for (at, _, fact) in trace.facts_of_type() {
        match fact {
            Fact::Begins { snapshot } => _ = begun.insert(*snapshot, at),
            Fact::Taken { snapshot, .. } => {
                times.push(begun.get(snapshot).map_or(0.0, |it| at.since(*it).milliseconds()))
            }
            _ => {}
        }
    }
    times
}

sim::plots! {
    /// The total in each node's latest snapshot. In a correct snapshot, it equals all the money in the
    /// system.
    "totals": "Snapshot totals" in "coins" {
        "total" => PlottedQuantity::fact_value_per_actor("taken", 0),
    }

    /// The amount of money that each node's latest snapshot found in flight between accounts.
    "on-its-way": "Money in flight" in "coins" {
        "in flight" => PlottedQuantity::fact_value_per_actor("taken", 2),
    }

    /// Requests per second that completed, and requests that were rejected or abandoned.
    "answers": "Throughput" in "1/s" {
        "answered" => PlottedQuantity::SuccessRate,
        "rejected or abandoned" => PlottedQuantity::FailureRate,
    }
}
