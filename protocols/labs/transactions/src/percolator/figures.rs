//! The lab's figure: the measured round trips per commit, compared with the paper's pseudocode.

use sim::prelude::figures::*;

const COMMIT_MODE_CURVE_NAMES: &[&str] = &["sequential", "parallel"];
const COMMIT_MODE_SETTING_BY_CURVE: [&str; 2] = ["commit_mode=sequential", "commit_mode=parallel"];
/// The largest number of accounts that one transaction writes in the "Round trips per commit" figure, and so the end of its
/// x-axis.
const MAX_ACCOUNTS_WRITTEN: u32 = 6;

sim::figures! {
    /// The number of sequential round trips before a commit is acknowledged to the client. The paper's
    /// pseudocode makes two round trips per account and two to the timestamp oracle, or 2w + 2 for w
    /// accounts. A worker that sends its requests in parallel and responds once the primary has committed, as
    /// TiDB does, needs only 4. The transaction's reads are not counted.
    "trips": "Round trips per commit" {
        source: "Peng and Dabek, OSDI 2010, figure 6",
        provenance[COMMIT_MODE_CURVE_NAMES[0]]: DerivedFromPublishedFormula,
        provenance[COMMIT_MODE_CURVE_NAMES[1]]: OwnMeasurement,
        x: Axis::linear("accounts written", ""),
        y: Axis::linear("round trips", ""),
        published: &[
            ReferenceCurve {
                name: COMMIT_MODE_CURVE_NAMES[0],
                points: &[(1.0, 4.0), (2.0, 6.0), (3.0, 8.0), (4.0, 10.0), (5.0, 12.0), (6.0, 14.0)],
            },
            ReferenceCurve { name: COMMIT_MODE_CURVE_NAMES[1], points: &[(1.0, 4.0), (6.0, 4.0)] },
        ],
        ours: FigureReproductionMethod::Computed { names: COMMIT_MODE_CURVE_NAMES, parts: 2 * MAX_ACCOUNTS_WRITTEN, part: measure_commit_round_trips },
        tolerance: "equal",
    }
}

/// Returns one point of the "Round trips per commit" figure. It simulates a withdrawal with instantaneous disks and processing,
/// so that only messages take time. `part_index` is `mode * MAX_ACCOUNTS_WRITTEN + accounts_written - 1`, where `mode` is 0 for
/// sequential commits and 1 for parallel ones.
fn measure_commit_round_trips(part_index: u32) -> Vec<CurvePoint> {
    let curve = (part_index / MAX_ACCOUNTS_WRITTEN) as usize % COMMIT_MODE_SETTING_BY_CURVE.len();
    let accounts = part_index % MAX_ACCOUNTS_WRITTEN + 1;
    let names = ["ann", "bob", "cleo", "dan", "eva", "finn"];
    let trace = Experiment::new(&super::LAB)
        .set("load=off latency_min=10ms latency_max=10ms sync_min=0s sync_max=0s processing_time=0s resend_interval=1s")
        .set(COMMIT_MODE_SETTING_BY_CURVE[curve])
        .command(&format!("1s withdraw c1 {} 10", names[..accounts as usize].join(" ")))
        .run(Span::secs(3));
    let latencies = trace.timeline.operations.iter().filter(|it| it.is_ok()).filter_map(|it| it.latency());
    // Subtract the client's round trip to the worker and the transaction's reads, which are not part of the
    // commit.
    latencies.map(|latency| (curve, f64::from(accounts), latency.0 as f64 / 20e6 - 2.0)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_commit_takes_the_expected_number_of_round_trips() {
        for part in 0..2 * MAX_ACCOUNTS_WRITTEN {
            let [(curve, accounts, ours)] = measure_commit_round_trips(part)[..] else {
                panic!("no answer in part {part}")
            };
            let published = if curve == 0 { 2.0 * accounts + 2.0 } else { 4.0 };
            assert!(
                (ours - published).abs() < 1e-6,
                "{}, {accounts} accounts: {ours}",
                COMMIT_MODE_CURVE_NAMES[curve]
            );
            let drawn = FIGURES[0].published[curve].points.iter().find(|(at, _)| *at == accounts);
            assert!(drawn.is_none_or(|(_, theirs)| *theirs == published));
        }
    }
}
