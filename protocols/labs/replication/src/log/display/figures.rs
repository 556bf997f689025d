//! A figure of producer latency for each `acks` setting, compared with the values that the protocol implies.

use super::measure::is_acknowledged_send;
use sim::bars;
use sim::kit::Samples;
use sim::prelude::figures::*;

/// The names of the figure's two series, for the lowest and the highest producer latency.
const LATENCY_SERIES_NAMES: &[&str] = &["best case", "worst case"];
/// The values of `acks`, in the order of the x axis.
const ACKS_SETTING_VALUES: [&str; 3] = ["0", "1", "all"];

sim::figures! {
    /// With acks=0 the producer does not wait. With acks=1 it waits for one round trip to the leader, which
    /// takes 2d. With acks=all the followers must also fetch the record and confirm it with their next fetch.
    /// That takes 4d if a fetch is already waiting at the leader, and up to 6d if a fetch has just been
    /// answered. Here d is 10 ms, and disk writes and processing take no time.
    "time-to-ok": "Producer latency by acks" {
        source: "Our own calculation from the lab's protocol, in which a message takes time d and followers fetch from \
             the leader",
        provenance: OwnMeasurement,
        x: Axis::categories("acks", &ACKS_SETTING_VALUES),
        y: Axis::linear("time until acknowledged", "ms"),
        published: &[bars!("best case" => 0.0, 20.0, 40.0), bars!("worst case" => 0.0, 20.0, 60.0)],
        ours: FigureReproductionMethod::Computed { names: LATENCY_SERIES_NAMES, parts: 3, part: measure_produce_latency_extremes },
        tolerance: "within 1 %",
    }
}

/// Measures the lowest and highest produce latency, in ms, over one minute under the `acks` setting that `acks_index` selects.
fn measure_produce_latency_extremes(acks_index: u32) -> Vec<CurvePoint> {
    let acks = ACKS_SETTING_VALUES.get(acks_index as usize).copied().unwrap_or("all");
    let trace = Experiment::new(&crate::log::LAB)
        .set("latency_min=10ms latency_max=10ms sync_min=0s sync_max=0s processing_time=0s")
        .set(&format!("reads_share=0 consumers=0 transactions=0 acks={acks}"))
        .run(Span::secs(60));
    let sent = trace.timeline.operations.iter().filter(|operation| is_acknowledged_send(operation));
    let latencies: Samples = sent.filter_map(OperationRecord::latency).map(Span::milliseconds).collect();
    vec![(0, f64::from(acks_index), latencies.min()), (1, f64::from(acks_index), latencies.max())]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ack_latency_matches_the_number_of_hops() {
        for part in 0..3 {
            let ours = measure_produce_latency_extremes(part);
            for (curve, x, y) in ours {
                let (_, derived) = FIGURES[0].published[curve].points[part as usize];
                let allowed = if curve == 0 { 0.001 } else { derived / 100.0 + 0.001 };
                assert!(
                    (y - derived).abs() <= allowed,
                    "{} at {x}: {y} ms, not {derived}",
                    LATENCY_SERIES_NAMES[curve]
                );
            }
        }
    }
}
