//! The summary measures of a run, and its plots over time.

use super::Fact;
use sim::figure::PlottedQuantity;
use sim::kit::{ResponseStats, Samples, percent};
use sim::{Time, Trace, count_facts, sample_facts};
use std::collections::BTreeMap;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_successes(trace, end);
    let batch_sizes = sample_facts!(trace, Fact::Invoked { orders, .. } => orders.len() as f64);
    let connections =
        sample_facts!(trace, Fact::Connections { functions, others } => f64::from(functions + others));

    /// Requests completed per second.
    throughput in "1/s" = answers.successes_per_second();
    /// The median latency of successful requests.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// The 99th percentile latency of successful requests.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// The percentage of invocations that waited for a cold start.
    cold_starts in "%" = percent(count_facts!(trace, Fact::Invoked { cold: true, .. }), batch_sizes.count());
    /// How many times a client received a 429 or 500 error.
    errors = count_facts!(trace, Fact::Error { .. });
    /// The largest number of instances that were running at once.
    instances = sample_facts!(trace, Fact::Instances { instances } => f64::from(*instances)).max_or_zero();
    /// The largest number of database connections in use at once.
    connections = connections.max_or_zero();
    /// The number of orders delivered to functions, including redeliveries.
    deliveries = batch_sizes.sum();
    /// The number of orders moved to the dead-letter queue.
    dead_lettered = count_facts!(trace, Fact::DeadLettered { .. });
    /// The mean time from accepting an order to storing it in the database, among the orders that were stored.
    storage_delay in "ms" = storage_delays_ms(trace).mean();
    /// The mean number of running instances, whether busy or idle.
    mean_instances = instance_seconds(trace, end) / end.seconds();
}

fn storage_delays_ms(trace: &Trace) -> Samples {
    let mut accepted = BTreeMap::new();
    let delays = trace.facts_of_type::<Fact>().filter_map(|(at, _, fact)| match fact {
        Fact::Accepts { order, .. } => {
            accepted.entry(*order).or_insert(at);
            None
        }
        Fact::Done { order, .. } => Some(at.since(accepted.remove(order)?).milliseconds()),
        _ => None,
    });
    delays.collect()
}

/// The running time of all instances together, as the platform counts them.
fn instance_seconds(trace: &Trace, end: Time) -> f64 {
    let (mut total, mut running) = (0.0, 0.0);
    for (at, _, fact) in trace.facts_of_type::<Fact>() {
        if let Fact::Instances { instances } = fact {
            total += (f64::from(*instances) - running) * end.since(at).seconds();
            running = f64::from(*instances);
        }
    }
    total
}

sim::plots! {
    /// The number of instances that the platform believes are running, and the number of database connections
    /// in use.
    "instances": "Instances and connections" in "" {
        "instances" => PlottedQuantity::fact_value_per_actor("instances", 0),
        "connections" => PlottedQuantity::fact_value_per_actor("connections", 0),
    }

    /// Requests per second that clients sent, that completed and that clients gave up on.
    "answers": "Throughput" in "1/s" {
        "sent" => PlottedQuantity::RequestRate,
        "answered" => PlottedQuantity::SuccessRate,
        "failed or timed out" => PlottedQuantity::FailureRate,
    }

    /// The median and 99th percentile latency of successful requests.
    "latency": "Latency" in "ms" {
        "median" => PlottedQuantity::Latency(5_000),
        "99th percentile" => PlottedQuantity::Latency(9_900),
    }
}
