//! The summary measures of a run, and its plots over time.

use super::Fact;
use sim::count_facts;
use sim::figure::PlottedQuantity;
use sim::kit::{ResponseStats, percent};

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_successes(trace, end);
    let late = count_facts!(trace, Fact::Late { .. });
    let leased = count_facts!(trace, Fact::Leased { .. });
    // A response is useful if it renews a lease or, with `on_path`, lets a client be served.
    let useful = if leased > 0.0 { leased } else { count_facts!(trace, Fact::Served { .. }) };

    /// Successful client requests per second.
    answered in "1/s" = answers.successes_per_second();
    /// Share of finished client requests that succeeded.
    availability in "%" = answers.success_percent();
    /// Longest period in which no client request succeeded.
    outage in "s" = trace.longest_outage(end, |_| true).seconds();
    /// Lookups sent to the index servers per second.
    questions in "1/s" = count_facts!(trace, Fact::Asks { .. }) / end.seconds();
    /// Share of the index servers' responses that arrived too late to be used.
    wasted in "%" = percent(late, late + useful);
}

sim::plots! {
    /// Lookups queued at each index server. When the queueing delay exceeds the lookup timeout, every
    /// response arrives too late and every storage server retries.
    "lines": "Queue length per index server" in "lookups" {
        "queued" => PlottedQuantity::fact_value_per_actor("queue", 0),
    }
}
