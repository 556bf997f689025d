//! A figure of write latency by replica placement and by the client's region.

use sim::bars;
use sim::prelude::figures::*;

const SURVIVES_ZONE_FAILURE_LABEL: &str = "survives a zone failure";
const SURVIVES_REGION_FAILURE_LABEL: &str = "survives a region failure";

sim::figures! {
    /// The one-way latency is 33 ms between east and west, 30 ms between east and Europe, and 70 ms between
    /// west and Europe; nothing else takes any time. The leader is in the east. With three replicas in that
    /// region, a write costs one round trip to the leader. With five replicas in three regions, it also costs
    /// a round trip from the leader to the nearest other region.
    "latency": "The latency cost of surviving a region failure" {
        source: "Our own calculation, based on CockroachDB's documentation, “Multi-Region Survival Goals”, and the latencies \
                 in its tests",
        provenance: OwnMeasurement,
        x: Axis::categories("client's region", &["east", "west", "Europe"]),
        y: Axis::linear("write latency", "ms"),
        published: &[bars!(SURVIVES_ZONE_FAILURE_LABEL => 0.0, 66.0, 60.0), bars!(SURVIVES_REGION_FAILURE_LABEL => 60.0, 126.0, 120.0)],
        ours: FigureReproductionMethod::Computed { names: &[SURVIVES_ZONE_FAILURE_LABEL, SURVIVES_REGION_FAILURE_LABEL], parts: 6, part: measure_write_latency_point },
        tolerance: "within 0.01 ms",
    }
}

/// Simulates one write and returns its latency in milliseconds as a single chart point, or no point if it did not finish.
/// `scenario_index / 3` selects the voters: 0 for three in one region, and 1 for five across regions. `scenario_index % 3`
/// selects the client's region: east, west or Europe.
fn measure_write_latency_point(scenario_index: u32) -> Vec<CurvePoint> {
    let (curve, region) = (scenario_index as usize / 3, scenario_index % 3);
    let trace = Experiment::new(&super::LAB)
        .set("load=off latency_min=0s latency_max=0s sync_min=0s sync_max=0s processing_time=0s")
        .set(["placement=zones", "placement=regions"][curve.min(1)])
        .command(&format!("1s put c{} list=milk", region + 1))
        .run(Span::millis(1_500));
    let latency = trace.timeline.operations.first().and_then(OperationRecord::latency);
    latency.into_iter().map(|latency| (curve, f64::from(region), latency.milliseconds())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn write_latency_matches_the_round_trips() {
        for part in 0..6 {
            let [(curve, who, took)] = measure_write_latency_point(part)[..] else {
                panic!("one answer a part")
            };
            let (_, expected) = FIGURES[0].published[curve].points[who as usize];
            assert!((took - expected).abs() < 0.01, "{who}, {}: {took} ms", FIGURES[0].published[curve].name);
        }
    }
}
