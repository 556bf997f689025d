//! The summary measures of a run, and its plots over time.

use super::Fact;
use sim::figure::PlottedQuantity;
use sim::kit::Samples;
use sim::prelude::*;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_successes(trace, end);
    let served = requests_per_server(trace);

    /// Successful operations per second.
    throughput in "1/s" = answers.successes_per_second();
    /// Share of finished operations that succeeded.
    availability in "%" = answers.success_percent();
    /// Median latency of successful operations.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// 99th percentile latency of successful operations.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// Number of shard moves that completed.
    moves = count_facts!(trace, Fact::Moved { .. });
    /// Number of planned shard moves between two servers that neither joined nor left.
    unnecessary_moves =
        sample_facts!(
        trace,
        Fact::Joined { needless, .. } | Fact::Left { needless, .. } => *needless as f64
    ).sum();
    /// Number of range splits.
    splits = count_facts!(trace, Fact::Split { .. });
    /// Requests rejected with “wrong server”, per 100 successful operations.
    misrouted in "%" = percent(count_facts!(trace, Fact::Misrouted { .. }), answers.success_count());
    /// Share of all served requests that the busiest server handled.
    hottest in "%" = percent(served.max_or_zero(), served.sum());
    /// Messages sent per successful operation.
    messages = answers.messages_per_success();
}

fn requests_per_server(trace: &Trace) -> Samples {
    let mut served = SortedMap::<ActorId, u32>::new();
    for (_, server, _) in trace.facts_of_type().filter(|(.., fact)| matches!(fact, Fact::Serving { .. })) {
        *served.entry(server).or_default() += 1;
    }
    served.values().copied().map(f64::from).collect()
}

sim::plots! {
    /// Requests per second at each server. A server far above the others is a hot spot, which a split or a
    /// move can relieve.
    "load": "Load per server" in "1/s" {
        "load" => PlottedQuantity::fact_value_per_actor("load", 0),
    }

    /// The number of shards in the shard map. Each split adds one.
    "shards": "Shards" in "shards" {
        "shards" => PlottedQuantity::fact_value_total("epoch", 1),
    }
}
