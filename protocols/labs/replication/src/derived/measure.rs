//! The lab's measures and time-series plots.

use super::settings::node_id_of;
use super::{Fact, ServiceKind};
use sim::figure::PlottedQuantity;
use sim::prelude::*;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_successes(trace, end);
    let is_read = |operation: &OperationRecord| operation.function == "get" && operation.answered_by.is_some();
    let store = Some(node_id_of(ServiceKind::PrimaryStore));
    let store_reads = trace.count_operations(|read| is_read(read) && read.answered_by == store);

    /// Requests completed per second.
    throughput in "1/s" = answers.successes_per_second();
    /// The share of reads that the primary store had to serve.
    from_store in "%" = percent(store_reads, trace.count_operations(is_read));
    /// The number of reads that a derived copy rejected because it might be too stale.
    stale_rejections = count_facts!(trace, Fact::TooStale { .. });
    /// The number of cache fills that were rejected because the lease was no longer valid.
    rejected_fills = count_facts!(trace, Fact::FillRejected { .. });
    /// The median latency of successful requests.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// The 99th percentile latency of successful requests.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// Messages sent per successful request.
    messages = answers.messages_per_success();
}

sim::plots! {
    /// The latest change that the store has written and that the index and the assistant have applied. The
    /// gap between two curves is the lag.
    "changes": "Change log positions" in "changes" {
        "written" => PlottedQuantity::fact_value_per_actor("writes", 2),
        "applied" => PlottedQuantity::fact_value_per_actor("applied", 2),
    }
}
