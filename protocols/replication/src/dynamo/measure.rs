//! The lab's measures.

use super::{Fact, Key, VectorClock};
use sim::prelude::*;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_successes(trace, end);
    let is_read = |operation: &OperationRecord| operation.is_ok() && operation.function == "get";
    let has_siblings = |read: &OperationRecord| matches!(read.output.first(), Some(Value::List(_)));
    let sibling_reads = trace.count_operations(|read| is_read(read) && has_siblings(read));

    /// Operations completed per second.
    answered in "1/s" = answers.successes_per_second();
    /// The share of finished operations that succeeded.
    availability in "%" = answers.success_percent();
    /// The median latency of successful operations.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// The 99th percentile latency of successful operations.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// The share of successful reads that reflect every write acknowledged before they began.
    fresh in "%" = 100.0 * fresh_read_fraction(trace);
    /// The share of successful reads that returned siblings.
    siblings in "%" = percent(sibling_reads, trace.count_operations(is_read));
    /// The number of writes that a node stored as a hint for another node.
    hints = count_facts!(trace, Fact::Hinted { .. });
    /// The number of times that read repair updated a stale replica.
    repairs = count_facts!(trace, Fact::Repaired { .. });
    /// Messages sent per successful operation.
    messages = answers.messages_per_success();
}

/// Returns the fraction of answered reads that reflect every write acknowledged before they began.
fn fresh_read_fraction(trace: &Trace) -> f64 {
    let mut acknowledged: SortedMap<Key, VectorClock> = SortedMap::new();
    // For each client with a read in progress, the writes that were acknowledged when the read began.
    let mut expected: SortedMap<ActorId, VectorClock> = SortedMap::new();
    // No read can reflect a deletion whose tombstone has been purged.
    let mut purged: SortedMap<Key, VectorClock> = SortedMap::new();
    let (mut fresh, mut reads) = (0u32, 0u32);
    for (_, actor, fact) in trace.facts_of_type() {
        match fact {
            Fact::Forgot { key, knew } => purged.entry(key.clone()).or_default().merge(knew),
            Fact::Asked { key, reads: true, .. } => {
                expected.insert(actor, acknowledged.get(key).cloned().unwrap_or_default());
            }
            Fact::Asked { .. } | Fact::GaveUp { .. } => _ = expected.remove(&actor),
            Fact::Answered { key, learned, .. } => {
                let mut clock = learned.to_clock();
                if let Some(expected) = expected.remove(&actor) {
                    clock.merge(purged.entry(key.clone()).or_default());
                    fresh += u32::from(clock.dominates(&expected));
                    reads += 1;
                } else {
                    acknowledged.entry(key.clone()).or_default().merge(&clock);
                }
            }
            _ => {}
        }
    }
    f64::from(fresh) / f64::from(reads)
}
