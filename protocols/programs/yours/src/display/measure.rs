//! The lab's metrics, which correspond to those that Maelstrom reports.

use crate::actors::fact::Fact;
use sim::figure::PlottedQuantity;
use sim::kit::ResponseStats;
use sim::{ActorId, Trace, count_facts};
use std::collections::BTreeSet;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_ok_or_failed_operations(trace, end);

    /// Requests per second that got a definite response.
    throughput in "1/s" = answers.successes_per_second();
    /// The share of finished requests that got a definite response, whether a success or an error.
    availability in "%" = answers.success_percent();
    /// The median time from a request to its response.
    latency in "ms" = answers.latency_percentile_ms(50);
    /// The 99th percentile of the time from a request to its response.
    latency_99 in "ms" = answers.latency_percentile_ms(99);
    /// The average number of messages between nodes, and between nodes and services, per client request.
    messages = server_to_server_message_count(trace) as f64 / trace.timeline.operations.len() as f64;
    /// The number of times that an error in the program stopped a node.
    program_errors = count_facts!(trace, Fact::Fails { .. });
}

/// Counts the messages between nodes, and between nodes and services.
fn server_to_server_message_count(trace: &Trace) -> usize {
    // Services are numbered like clients, but send messages without ever invoking an operation.
    let clients = BTreeSet::from_iter(trace.timeline.operations.iter().map(|operation| operation.client));
    let senders: BTreeSet<ActorId> = trace.timeline.arrows.iter().map(|arrow| arrow.from).collect();
    let is_server = |actor: ActorId| actor.is_node() || senders.contains(&actor) && !clients.contains(&actor);
    trace.timeline.arrows.iter().filter(|arrow| is_server(arrow.from) && is_server(arrow.to)).count()
}

sim::plots! {
    /// Requests per second that succeeded, and requests per second that failed or timed out.
    "answers": "Throughput" in "1/s" {
        "successful" => PlottedQuantity::SuccessRate,
        "failed or timed out" => PlottedQuantity::FailureRate,
    }
}
