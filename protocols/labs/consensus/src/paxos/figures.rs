//! Measures how many sequential forced writes it takes to choose a value, for comparison with the published numbers.
//!
//! In these runs, messages take no time and an fsync takes 10 ms, so a client's latency consists only of disk writes.

use sim::bars;
use sim::prelude::figures::*;

const FSYNC_COUNT_CURVE_NAME: &str = "forced writes";

sim::figures! {
    /// The number of sequential forced disk writes before a value is chosen. The paper forces a write for
    /// each of the propose, promise, accept, acknowledge and commit messages. This implementation needs
    /// three: the new ballot, the promises and the accepted values. It does not log proposals, because a
    /// proposer uses a new ballot after a crash, and it can fetch chosen values again. With a stable leader,
    /// only one write remains.
    "forced-writes": "Disk writes needed to choose a value" {
        source: "Chandra, Griesemer and Redstone, “Paxos Made Live”, PODC 2007, section 4.2",
        provenance: Published,
        x: Axis::categories("", &["a leader's first proposal", "each later proposal"]),
        y: Axis::linear("sequential synchronous disk writes", ""),
        published: &[bars!(FSYNC_COUNT_CURVE_NAME => 5.0, 1.0)],
        ours: FigureReproductionMethod::Computed { names: &[FSYNC_COUNT_CURVE_NAME], parts: 1, part: fsync_count_points },
        tolerance: "equal under a stable leader; exactly two fewer for its first value",
    }
}

/// Measures how many sequential fsyncs a write waits for. Runs two consecutive writes through the same node, and returns a chart
/// point for each.
fn fsync_count_points(_: u32) -> Vec<CurvePoint> {
    let trace = Experiment::new(&super::LAB)
        .set("load=off latency_min=0s latency_max=0s processing_time=0s sync_max=10ms sync_min=10ms")
        .commands(["100ms put c1 list=milk to n1", "500ms put c1 list=tea to n1"])
        .run(Span::secs(1));
    let latencies = trace.timeline.operations.iter().filter_map(OperationRecord::latency);
    let fsync_counts = latencies.map(|latency| latency.milliseconds() / 10.0);
    (0u32..).zip(fsync_counts).map(|(index, count)| (0, f64::from(index), count)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_value_needs_three_fsyncs_and_later_values_one() {
        assert_eq!(fsync_count_points(0), [(0, 0.0, 3.0), (0, 1.0, 1.0)]);
        assert_eq!(FIGURES[0].published[0].points[1].1, 1.0);
    }
}
