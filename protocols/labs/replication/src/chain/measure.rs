//! The lab's measures and time-series plots.

use super::Fact;
use super::lost_writes::LostWriteDetector;
use sim::figure::PlottedQuantity;
use sim::kit::Samples;
use sim::prelude::*;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_successes(trace, end);

    /// The number of acknowledged writes that a later head or primary did not have.
    lost = count_lost_writes(trace) as f64;
    /// The longest period in which no write was acknowledged.
    write_outage in "ms" = trace.observed_outage(end, |it| it.function == "write").map_or(f64::NAN, Span::milliseconds);
    /// The average time that a write takes to get from the head or primary to another replica.
    lag in "ms" = replication_lags_ms(trace).mean();
    /// Requests completed per second.
    throughput in "1/s" = answers.successes_per_second();
    /// The median latency of successful requests.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// The 99th percentile latency of successful requests.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// Messages sent per successful request.
    messages = answers.messages_per_success();
}

fn count_lost_writes(trace: &Trace) -> u64 {
    let mut detector = LostWriteDetector::default();
    let losses = trace.facts_of_type::<Fact>().map(|(_, node, fact)| match *fact {
        Fact::RoleAssigned { post, config, last } => {
            detector.record_role_change(node, post.is_leader(), config, last)
        }
        Fact::Appended { id, from: None, .. } => detector.record_ordered_write(node, id),
        Fact::ResponseReceived { wrote, .. } if wrote.place > 0 => {
            detector.record_ack_detecting_loss(wrote).into()
        }
        _ => 0,
    });
    losses.sum()
}

/// The time in milliseconds from when each write was ordered until each other replica received it.
fn replication_lags_ms(trace: &Trace) -> Samples {
    let (mut ordered, mut lags) = (SortedMap::new(), Samples::default());
    for (at, _, fact) in trace.facts_of_type() {
        let Fact::Appended { id, from, .. } = fact else { continue };
        if from.is_none() {
            ordered.insert(id.place, at);
        } else if let Some(since) = ordered.get(&id.place) {
            lags.push(at.since(*since).milliseconds());
        }
    }
    lags
}

pub(super) const LOG_LENGTH: PlottedQuantity = PlottedQuantity::fact_value_per_actor("appended", 0);

sim::plots! {
    /// The number of writes in each replica's log. The gap between two curves is the replication lag.
    "writes": "Writes on each replica" in "writes" {
        "" => LOG_LENGTH,
    }
}
