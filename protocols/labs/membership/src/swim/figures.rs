//! Measures how often a probe of a healthy member fails, and compares that with the calculated probability.

use super::measure::measure;
use sim::prelude::figures::*;

const FAILED_PROBES_CURVE_NAME: &str = "unanswered pings";

sim::figures! {
    /// All members are healthy, but 10% of messages are lost. A probe fails if the direct ping or its ack is
    /// lost, and each of the k indirect probes also loses one of its four messages. The probability of that
    /// is (1 − 0.9²)(1 − 0.9⁴)^k. Our values are counted in seven-minute runs.
    "helpers": "Indirect probes and false suspicions" {
        source: "derived from Das, Gupta and Motivala, DSN 2002, section 3.1",
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("indirect probes (k)", ""),
        y: Axis::linear("failed probes", "%"),
        published: &[
            ReferenceCurve { name: FAILED_PROBES_CURVE_NAME, points: &[(0.0, 19.0), (1.0, 6.534), (2.0, 2.247), (3.0, 0.773)] },
        ],
        ours: FigureReproductionMethod::Computed { names: &[FAILED_PROBES_CURVE_NAME], parts: 4, part: measure_probe_failure_rate },
        tolerance: "within 20 %",
    }
}

/// Simulates eight members on a network with 10 % message loss, and returns a single point: `indirect_probes` as x and the
/// percentage of failed probes as y. Suspicions never expire in this run.
fn measure_probe_failure_rate(indirect_probes: u32) -> Vec<CurvePoint> {
    let measures = Experiment::new(&super::LAB)
        .set(&format!("load=off suspicion_max=1000 suspicion_min=1000 indirect_probes={indirect_probes}"))
        .command("0s link all loss 10%")
        .measure(Span::secs(420), measure);
    vec![(0, f64::from(indirect_probes), measures.failed_probes)]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pings_fail_as_often_as_probability_says() {
        for (helpers, (_, expected)) in
            testkit::every_nth_unless_deep((0..4).zip(FIGURES[0].published[0].points), 2)
        {
            let [(_, _, counted)] = measure_probe_failure_rate(helpers)[..] else {
                panic!("one point a part")
            };
            assert!(
                (counted - expected).abs() < expected / 5.0,
                "{helpers} others: {counted}, not {expected}"
            );
        }
    }
}
