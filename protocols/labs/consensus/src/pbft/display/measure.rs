//! The measures computed from a run.

use crate::pbft::Fact;
use sim::kit::{IntervalTracker, ResponseStats};
use sim::{Trace, count_facts, sample_facts};

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_ok_or_failed_operations(trace, end);
    let executed = sample_facts!(trace, Fact::Executed { number, .. } => number.0 as f64);

    /// The highest view in which a primary took over.
    views = sample_facts!(trace, Fact::Primary { view } => view.0 as f64).max_or_zero();
    /// The longest time from the start of a view change until the next primary takes over.
    view_change in "s" = view_change_intervals(trace).longest_interval_seconds(end);
    /// Operations completed per second.
    throughput in "1/s" = answers.successes_per_second();
    /// The share of finished operations that received a response.
    availability in "%" = answers.success_percent();
    /// The median latency of completed operations.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// The 99th percentile latency of completed operations.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// Requests executed per second.
    executed in "1/s" = executed.max_or_zero() / end.seconds();
    /// Messages sent per completed operation.
    messages = answers.messages_per_success();
    /// The number of invalid signatures, certificates, new views and states that replicas rejected.
    rejected = count_facts!(trace, Fact::Rejected { .. });
}

/// Returns the time intervals in `trace` during which a view change was in progress. Each starts when a replica asks for a new
/// view, and ends when a replica becomes the primary.
fn view_change_intervals(trace: &Trace) -> IntervalTracker<()> {
    let mut changes = IntervalTracker::default();
    // A replica that lags or restarts may name a view that has already begun.
    let mut current = 0;
    for (at, _, fact) in trace.facts_of_type() {
        match fact {
            Fact::Changing { view, .. } if view.0 > current => changes.open((), at),
            Fact::Primary { view } if view.0 > current => {
                current = view.0;
                changes.close((), at);
            }
            _ => {}
        }
    }
    changes
}
