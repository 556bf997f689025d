//! The lab's measures and time-series plots.

use super::{Fact, RangeId, Region, ReplicaRole};
use crate::chain::lost_writes::LostWriteDetector;
use sim::figure::PlottedQuantity;
use sim::prelude::*;

sim::measures! {
    |trace, end|

    /// The number of acknowledged writes that a later leader did not have.
    lost = RangeId::ALL.into_iter().map(|rows| count_lost_writes(trace, rows)).sum::<u64>() as f64;
    /// The longest period in which no write was acknowledged.
    write_outage in "ms" = trace.observed_outage(end, |it| it.function == "write").map_or(f64::NAN, Span::milliseconds);
    /// The median latency of writes from clients in the east region.
    write_east in "ms" = median_write_latency_ms(trace, end, Region::East);
    /// The median latency of writes from clients in the west region.
    write_west in "ms" = median_write_latency_ms(trace, end, Region::West);
    /// The median latency of writes from clients in Europe.
    write_europe in "ms" = median_write_latency_ms(trace, end, Region::Europe);
    /// The median latency of reads.
    read_latency in "ms" = ResponseStats::from_trace(trace, end, |read| read.is_ok() && read.function == "read").latency_percentile_ms(50);
    /// The average staleness of the replicas that served local reads.
    staleness in "ms" = sample_facts!(trace, Fact::LocalRead { age_ms: Some(age), .. } => *age as f64).mean();
    /// Requests completed per second.
    throughput in "1/s" = ResponseStats::from_successes(trace, end).successes_per_second();
}

/// The median latency, in milliseconds, of the successful writes of a region's clients.
fn median_write_latency_ms(trace: &Trace, end: Time, region: Region) -> f64 {
    let is_write = |operation: &OperationRecord| operation.is_ok() && operation.function == "write";
    ResponseStats::from_trace(trace, end, |write| is_write(write) && Region::of_actor(write.client) == region)
        .latency_percentile_ms(50)
}

fn count_lost_writes(trace: &Trace, range: RangeId) -> u64 {
    let mut detector = LostWriteDetector::default();
    let losses = trace.facts_of_type().map(|(_, node, fact)| match fact {
        Fact::RoleAssigned { rows, post, epoch, last } if *rows == range => {
            detector.record_role_change(node, *post == ReplicaRole::Leader, *epoch, *last)
        }
        Fact::Appended { id, key, from: None, .. } if RangeId::of_key(key) == range => {
            detector.record_ordered_write(node, *id)
        }
        Fact::ResponseReceived { wrote, eu_only_write, .. } => {
            let id = if range == RangeId::AnyRegion { wrote } else { eu_only_write };
            u64::from(id.place > 0 && detector.record_ack_detecting_loss(*id))
        }
        _ => 0,
    });
    losses.sum()
}

sim::plots! {
    /// The number of writes to unrestricted rows on each replica. The gap between two curves is the
    /// replication lag.
    "copies": "Writes on each replica" in "writes" {
        "" => PlottedQuantity::fact_value_per_actor("appended", 5),
    }
}
