//! The measures computed from a run.

use super::Fact;
use sim::count_facts;
use sim::kit::ResponseStats;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_ok_or_failed_operations(trace, end);

    /// Operations completed per second.
    throughput in "1/s" = answers.successes_per_second();
    /// The share of finished operations that received a response.
    availability in "%" = answers.success_percent();
    /// The median latency of completed operations.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// The 99th percentile latency of completed operations.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// The number of ballots that proposers started.
    ballots = count_facts!(trace, Fact::BallotStarted { .. });
    /// The number of ballots that received promises from a majority.
    ballots_won = count_facts!(trace, Fact::Leads { .. });
    /// The number of previously accepted values that a new leader had to propose again.
    values_adopted = count_facts!(trace, Fact::Adopts { .. });
    /// The number of gaps in the log that were filled with a no-op.
    gaps_filled = count_facts!(trace, Fact::Fills { .. });
    /// Messages sent per completed operation.
    messages = answers.messages_per_success();
}
