//! The summary measures of a run, and its plots over time.

use super::{FRONT_END_NODE, Fact, Tier};
use sim::figure::PlottedQuantity;
use sim::kit::percentile_ms;
use sim::prelude::*;

sim::measures! {
    |trace, end|
    let latencies = sorted_latency_nanos(trace, end);

    /// Calls per second that completed before their deadline.
    goodput in "1/s" = trace.count_operations_with_outcome(OperationOutcome::Ok) / end.seconds();
    /// The percentage of finished calls that completed before their deadline.
    success_rate in "%" = call_success_percent(trace, Time::ZERO);
    /// The success rate of calls that started in the last quarter of the run.
    final_success_rate in "%" = call_success_percent(trace, Time(end.0 / 4 * 3));
    /// The median latency of calls. A call that failed counts as waiting until the end of the run.
    latency_p50 in "ms" = percentile_ms(&latencies, 500);
    /// The 99th percentile latency of calls. A call that failed counts as waiting until the end of the run.
    latency_p99 in "ms" = percentile_ms(&latencies, 990);
    /// The 99.9th percentile latency of calls. A call that failed counts as waiting until the end of the run.
    latency_p999 in "ms" = percentile_ms(&latencies, 999);
    /// The percentage of time that the services were busy, whether or not their work was useful.
    utilisation in "%" = service_utilisation_percent(trace, end);
    /// Requests from devices to the front end, per call.
    front_attempts = mean_requests_per_client_call(trace, ActorId::is_client);
    /// Requests from the front end to services, per call.
    service_attempts = mean_requests_per_client_call(trace, |sender| sender == FRONT_END_NODE);
    /// Requests from services to the store, per call.
    store_reads = mean_requests_per_client_call(trace, |sender| sender.is_node() && sender != FRONT_END_NODE);
}

/// The percentage of finished calls that succeeded, among those that started at or after `from`.
fn call_success_percent(trace: &Trace, from: Time) -> f64 {
    let succeeded = trace.count_operations(|call| call.invoked >= from && call.is_ok());
    let is_finished = |call: &OperationRecord| call.outcome != OperationOutcome::Pending;
    percent(succeeded, trace.count_operations(|call| call.invoked >= from && is_finished(call)))
}

/// Returns the latencies of all finished calls in nanoseconds, in ascending order. A failed call counts as having waited until
/// `end`, the end of the run.
fn sorted_latency_nanos(trace: &Trace, end: Time) -> Vec<u64> {
    let latency = |call: &OperationRecord| match call.outcome {
        OperationOutcome::Pending => None,
        OperationOutcome::Ok => Some(call.latency()?.0),
        // The call never succeeded, so count it as waiting until the end of the run.
        OperationOutcome::Failed | OperationOutcome::Unknown => Some(end.since(call.invoked).0),
    };
    let mut latencies: Vec<u64> = trace.timeline.operations.iter().filter_map(latency).collect();
    latencies.sort_unstable();
    latencies
}

/// Returns the mean number of requests, including retries, that one layer of the system sends per client call.
/// `is_sender_in_layer` selects the actors in that layer, such as the clients.
fn mean_requests_per_client_call(trace: &Trace, is_sender_in_layer: fn(ActorId) -> bool) -> f64 {
    let requests =
        trace.timeline.arrows.iter().filter(|arrow| arrow.is_request && is_sender_in_layer(arrow.from));
    requests.count() as f64 / trace.timeline.operations.len() as f64
}

/// The percentage of time that the services were busy, averaged over all services.
fn service_utilisation_percent(trace: &Trace, end: Time) -> f64 {
    let mut services: SortedMap<ActorId, (Option<Time>, f64)> = SortedMap::new();
    for record in &trace.facts {
        let busy = match record.downcast() {
            Some(Fact::Works { busy }) => *busy,
            Some(Fact::Serves { part: Tier::Service }) => false,
            None if record.is_crash() && services.contains_key(&record.actor) => false,
            _ => continue,
        };
        let (since, total) = services.entry(record.actor).or_default();
        *total += since.map_or(0.0, |since| record.at.since(since).seconds());
        *since = busy.then_some(record.at);
    }
    let until_end = |since: Option<Time>| since.map_or(0.0, |at| end.since(at).seconds());
    let each = services.values().map(|(since, total)| total + until_end(*since));
    percent(each.sum(), services.len() as f64 * end.seconds())
}

sim::plots! {
    /// Calls per second that devices started, that completed in time and that failed.
    "goodput": "Goodput" in "1/s" {
        "started" => PlottedQuantity::RequestRate,
        "completed in time" => PlottedQuantity::SuccessRate,
        "failed" => PlottedQuantity::FailureRate,
    }

    /// The median and 99th percentile latency of successful calls.
    "latency": "Latency" in "ms" {
        "median" => PlottedQuantity::Latency(5_000),
        "99th percentile" => PlottedQuantity::Latency(9_900),
    }

    /// The number of requests at each node that are queued or waiting on a downstream call.
    "queues": "Queue length" in "requests" {
        "waiting" => PlottedQuantity::fact_value_per_actor("queue", 2),
    }
}
