//! The lab's measures.

use crate::dynamo::Fact;
use crate::dynamo::checks::freshness::fresh_read_percent;
use sim::prelude::*;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_successes(trace, end);
    let is_read = |operation: &OperationRecord| operation.is_ok() && operation.function == "get";
    let has_siblings = |read: &OperationRecord| matches!(read.output.first(), Some(Value::List(_)));
    let sibling_reads = trace.count_operations(|read| is_read(read) && has_siblings(read));

    /// Operations completed per second.
    throughput in "1/s" = answers.successes_per_second();
    /// The share of finished operations that succeeded.
    availability in "%" = answers.success_percent();
    /// The median latency of successful operations.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// The 99th percentile latency of successful operations.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// The share of successful reads that reflect every write acknowledged before they began.
    fresh in "%" = fresh_read_percent(trace);
    /// The share of successful reads that returned siblings.
    siblings in "%" = percent(sibling_reads, trace.count_operations(is_read));
    /// The number of writes that a node stored as a hint for another node.
    hints = count_facts!(trace, Fact::Hinted { .. });
    /// The number of times that read repair updated a stale replica.
    repairs = count_facts!(trace, Fact::Repaired { .. });
    /// Messages sent per successful operation.
    messages = answers.messages_per_success();
}
