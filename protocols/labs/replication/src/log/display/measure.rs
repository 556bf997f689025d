//! The lab's measures and time-series plots.

use crate::log::Fact;
use sim::figure::PlottedQuantity;
use sim::prelude::*;
use std::collections::BTreeSet;

sim::measures! {
    |trace, end|
    let all = ResponseStats::from_successes(trace, end);
    let sent = ResponseStats::from_trace(trace, end, is_acknowledged_send);

    /// Requests completed per second.
    throughput in "1/s" = all.successes_per_second();
    /// The share of finished requests that succeeded.
    availability in "%" = all.success_percent();
    /// The median time from sending a record to receiving its acknowledgement.
    ack_p50 in "ms" = sent.latency_percentile_ms(50);
    /// The 99th percentile time from sending a record to receiving its acknowledgement.
    ack_p99 in "ms" = sent.latency_percentile_ms(99);
    /// The number of records that were acknowledged (or, with acks=0, sent) but are not in the latest leader's log.
    lost = crate::log::checks::lost_records::count_lost_records(trace) as f64;
    /// The number of leader elections, not counting the initial leaders.
    elections = count_facts!(trace, Fact::Elected { .. });
    /// The number of records that brokers truncated from their logs.
    truncated = sample_facts!(trace, Fact::Truncated { lost, .. } => *lost as f64).sum();
    /// Messages sent per successful request.
    messages = all.messages_per_success();
    /// How often the consumer group processed a record that it had already processed.
    reprocessed = count_reprocessed_records(trace);
}

pub(crate) fn is_acknowledged_send(operation: &OperationRecord) -> bool {
    operation.function == "send" && operation.is_ok()
}

fn count_reprocessed_records(trace: &Trace) -> f64 {
    let records = trace.facts_of_type().filter_map(|(.., fact)| match fact {
        Fact::Processed { value, partition, offset, .. } => Some((value, partition, offset)),
        _ => None,
    });
    let mut processed = BTreeSet::new();
    records.filter(|record| !processed.insert(*record)).count() as f64
}

/// The chart metric for the number of in-sync replicas (ISR) of the topic's first partition, p1.
pub(crate) const ISR_SIZE_METRIC: PlottedQuantity = PlottedQuantity::fact_value_total("in-sync", 3);

sim::plots! {
    /// The number of in-sync replicas of partition p1, according to the controller. While it is below
    /// min_insync, records with acks=all are rejected.
    "in-sync": "In-sync replicas" in "replicas" {
        "in sync" => ISR_SIZE_METRIC,
    }
}
