//! The lab's figure: the measured number of markers per snapshot, compared with the paper's rules.

use super::measure::measure;
use sim::prelude::figures::*;

const MARKER_COUNT_CURVE_NAME: &str = "markers";
const EXPECTED_MARKERS_BY_NODE_COUNT: &[(f64, f64)] =
    &[(2.0, 2.0), (3.0, 6.0), (4.0, 12.0), (5.0, 20.0), (6.0, 30.0), (7.0, 42.0), (8.0, 56.0)];

sim::figures! {
    /// A fully connected system of n nodes has n(n − 1) channels, and each channel carries one marker. Our
    /// values are counted in runs that take a single snapshot.
    "markers": "Markers per snapshot" {
        source: "Chandy and Lamport, ACM TOCS 3(1), 1985, section 3.2: one marker on each channel",
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("nodes", ""),
        y: Axis::linear("markers", ""),
        published: &[ReferenceCurve { name: MARKER_COUNT_CURVE_NAME, points: EXPECTED_MARKERS_BY_NODE_COUNT }],
        ours: FigureReproductionMethod::Computed { names: &[MARKER_COUNT_CURVE_NAME], parts: 7, part: measure_marker_count },
        tolerance: "equal",
    }
}

/// Measures the number of markers sent for one snapshot in a cluster of `point_index + 2` nodes. Returns it as a single point for
/// the "Markers per snapshot" chart.
fn measure_marker_count(point_index: u32) -> Vec<CurvePoint> {
    let nodes = point_index + 2;
    let measures = Experiment::new(&super::LAB)
        .set(&format!("load=off nodes={nodes}"))
        .command("1ms snapshot c1 at n1")
        .measure(Span::secs(1), measure);
    vec![(0, f64::from(nodes), measures.markers)]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_channel_carries_one_marker() {
        for (part, published) in (0..7).zip(FIGURES[0].published[0].points) {
            assert_eq!(measure_marker_count(part), [(0, published.0, published.1)]);
        }
    }
}
