//! The lab's figure: write latency with and without commit wait, compared with the paper's table 3.

use sim::prelude::figures::*;

const LATENCY_CURVE_NAME: &str = "write latency";
/// The x-axis labels of the write latency figure, one for each replica configuration taken from table 3 of the Spanner paper.
/// `SETTINGS_PER_LATENCY_TABLE_ROW` holds the settings for each.
const LATENCY_TABLE_LABELS: [&str; 4] = ["1 replica, no commit wait", "1", "3", "5"];
const SETTINGS_PER_LATENCY_TABLE_ROW: [&str; 4] =
    ["replicas=1 no_commit_wait=on", "replicas=1", "replicas=3", "replicas=5"];
const PUBLISHED_LATENCIES_MS: &[(f64, f64)] = &[(0.0, 9.4), (1.0, 14.4), (2.0, 13.9), (3.0, 14.4)];

sim::figures! {
    /// The time from a single-group commit request to its acknowledgement. Commit wait overlaps with writing
    /// the log, so extra replicas add no latency. The paper gives neither its disk latency nor ε for this
    /// table. We use 9 ms per log write and ε = 7 ms, the peak of the sawtooth in the paper's section 3.
    "writes": "Write latency and commit wait" {
        source: "Corbett et al., OSDI 2012, table 3",
        provenance: Published,
        x: Axis::categories("replicas", &LATENCY_TABLE_LABELS),
        y: Axis::linear("latency", "ms"),
        published: &[ReferenceCurve { name: LATENCY_CURVE_NAME, points: PUBLISHED_LATENCIES_MS }],
        ours: FigureReproductionMethod::Computed { names: &[LATENCY_CURVE_NAME], parts: 4, part: measure_write_latency },
        tolerance: "within 5 %",
    }
}

/// Simulates one deposit in an otherwise idle cluster and returns the time from its commit request to the acknowledgement, in
/// milliseconds, or `None` if it did not succeed. `settings` holds overrides such as `replicas=3`.
fn commit_latency_ms(settings: &str) -> Option<f64> {
    let trace = Experiment::new(&super::LAB)
        .set("load=off groups=1 latency_min=100us latency_max=100us processing_time=0s")
        .set(settings)
        .command("3s deposit c1 ann 10")
        .run(Span::secs(6));
    let commit = trace.timeline.operations.iter().find(|operation| operation.is_ok())?;
    // Subtract the round trip of the read that precedes the commit.
    Some(commit.latency()?.milliseconds() - 0.2)
}

fn measure_write_latency(row_index: u32) -> Vec<CurvePoint> {
    let row = SETTINGS_PER_LATENCY_TABLE_ROW.get(row_index as usize);
    let took =
        row.and_then(|row| commit_latency_ms(&format!("uncertainty=7ms sync_min=9ms sync_max=9ms {row}")));
    took.map(|took| (0, f64::from(row_index), took)).into_iter().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn write_latency_matches_the_paper() {
        for (part, (row, published)) in (0..).zip(PUBLISHED_LATENCIES_MS) {
            let [(_, at, ours)] = measure_write_latency(part)[..] else { panic!("no answer in row {part}") };
            assert_eq!(at, *row);
            assert!((ours / published - 1.0).abs() < 0.05, "{}: {ours}", LATENCY_TABLE_LABELS[part as usize]);
        }
    }

    /// Section 4.2.1: “the expected wait is at least 2ε”. With a constant ε, it is exactly 2ε.
    #[test]
    fn commit_wait_is_twice_the_uncertainty() {
        for (doubt, expected) in
            [("uncertainty=20ms", 40.0), ("uncertainty=50ms", 100.0), ("uncertainty=250ms", 500.0)]
        {
            let ours = commit_latency_ms(&format!("{doubt} lease=5s sync_min=0s sync_max=0s")).unwrap();
            assert!((ours - expected - 0.2).abs() < 0.01, "{doubt}: {ours}");
        }
    }
}
