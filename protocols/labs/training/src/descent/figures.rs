//! A figure of the largest stable learning rate at each staleness, measured in runs and compared with the theoretical bound.

use super::measure::measure;
use sim::prelude::figures::*;

/// The name of the figure's curve: the largest learning rate at which training converges.
const LEARNING_RATE_CURVE_NAME: &str = "largest stable learning rate";

sim::figures! {
    /// A stale gradient points downhill from where the model used to be. If the loss has the same curvature
    /// in every direction, the learning rate must stay below 2, 1, 0.618 and 0.445 for gradients that are 0
    /// to 3 steps stale. Above that, training diverges. Our values are the largest learning rates, to two
    /// decimal places, at which the loss fell during runs of a few hundred steps.
    "late": "Learning rate and staleness" {
        source: "Levin and May, “A Note on Difference-Delay Equations”, 1976: with a delay of s steps, the update is stable \
                 for step sizes below 2 sin(π / (4s + 2))",
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("staleness", "steps"),
        y: Axis::linear("learning rate", ""),
        published: &[ReferenceCurve { name: LEARNING_RATE_CURVE_NAME, points: &[(0.0, 2.0), (1.0, 1.0), (2.0, 0.618), (3.0, 0.445)] }],
        ours: FigureReproductionMethod::Computed { names: &[LEARNING_RATE_CURVE_NAME], parts: 4, part: find_max_stable_learning_rate },
        tolerance: "within 0.03",
    }
}

/// Finds by binary search the largest learning rate at which training converges when gradients are `staleness` steps old. Returns
/// the single point `(0, staleness, learning rate)`, where 0 selects the figure's only curve.
fn find_max_stable_learning_rate(staleness: u32) -> Vec<CurvePoint> {
    let (mut learns, mut explodes) = (10, 300);
    while explodes - learns > 1 {
        let rate = u32::midpoint(learns, explodes);
        *if training_converges(staleness, rate) { &mut learns } else { &mut explodes } = rate;
    }
    vec![(0, f64::from(staleness), f64::from(learns) / 100.0)]
}

/// Trains with two workers for a few hundred steps, and returns true if they have halved the loss. Their gradients are
/// `staleness` steps old, and `rate` is the learning rate in hundredths.
fn training_converges(staleness: u32, rate: u32) -> bool {
    let measures = Experiment::new(&super::LAB)
        .set(&format!("staleness={staleness} learning_rate={rate} workers=2 exchange=server"))
        .set("batch=32 samples=32 sample_time=0s save_time=0s checkpoint_every=100 think_time=1ms reads_share=0")
        .set("latency_min=1ms latency_max=1ms sync_min=0s sync_max=0s processing_time=0s")
        .measure(Span::secs(4), measure);
    measures.loss < 150.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_staleness_the_largest_stable_rate_is_two() {
        assert!(training_converges(0, 197) && !training_converges(0, 204));
    }

    #[testkit::needs(deep)]
    #[test]
    fn the_largest_stable_rate_matches_the_theory() {
        for (part, (late, published)) in (0..4).zip(FIGURES[0].published[0].points) {
            let [(_, at, ours)] = find_max_stable_learning_rate(part)[..] else { panic!("no point") };
            assert_eq!(at, *late);
            assert!(
                (ours - published).abs() <= 0.03,
                "{late} late: {ours}, and {published} follows from the rule"
            );
        }
    }
}
