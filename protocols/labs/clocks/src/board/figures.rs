//! The lab's figures, which reproduce published results: TrueTime's sawtooth, commit wait, Marzullo's
//! algorithm, and how far hybrid clocks run ahead.

use super::Fact;
use super::measure::{measure_commit_wait_samples, uncertainty_in_millis};
use crate::logical::HybridClock;
use crate::sync::{ClockOffsetBounds, marzullo_intersection};
use sim::bars;
use sim::environment::random::RandomPurpose;
use sim::prelude::figures::*;

const SPANNER_PAPER_UNCERTAINTY_POINTS: &[(f64, f64)] =
    &[(0.0, 1.0), (30.0, 7.0), (30.0, 1.0), (60.0, 7.0), (60.0, 1.0), (90.0, 7.0), (90.0, 1.0)];
const UNCERTAINTY_CURVE_NAME: &str = "uncertainty";
const COMMIT_WAIT_CURVE_NAME: &str = "commit wait";
const LOGICAL_CLOCK_LEAD_CURVE_NAMES: [&str; 2] = ["hybrid clock", "naive algorithm"];

/// The examples in the figure of Marzullo's algorithm. Each has a label and one `(low, high)` interval per time source.
const MARZULLO_EXAMPLES: &[(&str, &[(i64, i64)])] = &[
    ("intervals 8–12, 11–13, 10–12", &[(8, 12), (11, 13), (10, 12)]),
    ("intervals 8–12, 11–13, 14–15", &[(8, 12), (11, 13), (14, 15)]),
];
const MARZULLO_INPUT_LABELS: &[&str] = &[MARZULLO_EXAMPLES[0].0, MARZULLO_EXAMPLES[1].0];
const MARZULLO_CURVE_NAMES: &[&str] = &["lower bound", "upper bound", "sources that agree"];

sim::figures! {
    /// In the paper, nodes poll the time server every 30 s, each poll leaves 1 ms of uncertainty, and clocks
    /// are assumed to drift by at most 200 µs per second. The uncertainty ε is therefore “a sawtooth function
    /// of time, varying from about 1 to 7 ms”. Our curve comes from a run of this lab with the same three
    /// values.
    "saw": "The TrueTime uncertainty sawtooth" {
        source: "Corbett et al., OSDI 2012, section 3",
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("time", "s"),
        y: Axis::linear("ε", "ms"),
        published: &[ReferenceCurve { name: UNCERTAINTY_CURVE_NAME, points: SPANNER_PAPER_UNCERTAINTY_POINTS }],
        ours: FigureReproductionMethod::Computed { names: &[UNCERTAINTY_CURVE_NAME], parts: 1, part: uncertainty_sawtooth_points },
        tolerance: "within 0.1 ms at each corner, and each corner within 0.2 s",
    }

    /// The time from assigning a post's timestamp until the post may be published, with instantaneous disks.
    /// The paper says that “the expected wait is at least 2ε”. Each point is a run of this lab with a
    /// different message latency, and so a different ε. The 5 ms commit wait in the paper's table 3 cannot be
    /// reproduced, because the paper does not give ε for that measurement.
    "commit-wait": "The cost of commit wait" {
        source: "Corbett et al., OSDI 2012, section 4.2.1",
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("ε", "ms"),
        y: Axis::linear("wait", "ms"),
        published: &[ReferenceCurve { name: COMMIT_WAIT_CURVE_NAME, points: &[(2.0, 4.0), (3.0, 6.0), (5.0, 10.0), (8.0, 16.0)] }],
        ours: FigureReproductionMethod::Computed { names: &[COMMIT_WAIT_CURVE_NAME], parts: 4, part: commit_wait_curve_points },
        tolerance: "within 3 %; every wait must also be at least twice the measured ε",
    }

    /// The smallest interval that is consistent with the largest number of time sources. This figure does not
    /// run the lab: it calls the lab's implementation of the algorithm directly.
    "marzullo": "Marzullo's algorithm" {
        source: "Marzullo, thesis, Stanford 1984; the usual textbook examples of the algorithm",
        provenance: DerivedFromPublishedFormula,
        x: Axis::categories("time sources", MARZULLO_INPUT_LABELS),
        y: Axis::linear("", ""),
        published: &[
            bars!(MARZULLO_CURVE_NAMES[0] => 11.0, 11.0),
            bars!(MARZULLO_CURVE_NAMES[1] => 12.0, 12.0),
            bars!(MARZULLO_CURVE_NAMES[2] => 3.0, 2.0),
        ],
        ours: FigureReproductionMethod::Computed { names: MARZULLO_CURVE_NAMES, parts: 2, part: marzullo_example_curve_points },
        tolerance: "equal",
    }

    /// The furthest that any node's logical time gets ahead of its own wall clock. The four nodes' wall
    /// clocks differ by at most ε = 10 ticks, and the nodes exchange messages on nearly every tick. The paper
    /// proves that a hybrid logical clock is never more than ε ahead, whereas its naive algorithm, max(l + 1,
    /// wall clock), drifts ahead without bound. This figure does not run the lab: it drives the lab's hybrid
    /// logical clock from a simple loop.
    "ahead": "How far a hybrid logical clock runs ahead" {
        source: "Kulkarni et al., OPODIS 2014, section 3 and corollary 1",
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("ticks", ""),
        y: Axis::linear("lead over the wall clock", "ticks"),
        published: &[ReferenceCurve { name: LOGICAL_CLOCK_LEAD_CURVE_NAMES[0], points: &[(250.0, 10.0), (4_000.0, 10.0)] }],
        ours: FigureReproductionMethod::Computed { names: &LOGICAL_CLOCK_LEAD_CURVE_NAMES, parts: 2, part: logical_clock_lead_points },
        tolerance: "equal: the clock reaches the bound and never exceeds it",
    }
}

/// Sets up a run of the lab with one server, whose clock is perfect and whose disk is instantaneous.
fn single_server_experiment() -> Experiment {
    Experiment::new(&super::LAB)
        .set("servers=1 drift=0 skew=0s processing_time=0s sync_min=0s sync_max=0s uncertainty_rate=200")
}

/// Simulates one server and returns points of its clock uncertainty (ms) against time (s). There is a point just before and just
/// after each clock synchronisation, so they form a sawtooth.
fn uncertainty_sawtooth_points(_: u32) -> Vec<CurvePoint> {
    let experiment =
        single_server_experiment().set("load=off poll_interval=30s latency_min=1ms latency_max=1ms");
    let trace = experiment.run(Span::secs(91));
    let corners = trace.facts_of_type().filter_map(|(at, _, fact)| match fact {
        Fact::Uncertainty { doubt, .. } => Some((0, at.seconds(), uncertainty_in_millis(*doubt))),
        _ => None,
    });
    // Skip the first two points, because a node that has just started polls twice.
    corners.skip(2).collect()
}

/// Simulates one server and returns a single point for the plot of commit wait against clock uncertainty. `latency_index` (0 to
/// 3) selects the message latency. The point's x is the mean uncertainty of a post's timestamp and its y is the mean time until
/// the post is published, both in milliseconds.
fn commit_wait_curve_points(latency_index: u32) -> Vec<CurvePoint> {
    let latency = ["1ms", "2ms", "4ms", "7ms"][latency_index as usize % 4];
    let settings = format!(
        "latency_min={latency} latency_max={latency} poll_interval=10s think_time=20ms reads=0 pins=0"
    );
    let trace = single_server_experiment().set(&settings).run(Span::secs(30));
    let (uncertainties, waits) = measure_commit_wait_samples(&trace);
    vec![(0, uncertainties.mean(), waits.mean())]
}

fn marzullo_example_curve_points(example_index: u32) -> Vec<CurvePoint> {
    let (_, sources) = MARZULLO_EXAMPLES[example_index as usize % MARZULLO_EXAMPLES.len()];
    let sources = sources.iter().map(|&(low, high)| ClockOffsetBounds { low, high });
    let Some((bounds, count)) = marzullo_intersection(sources) else { return Vec::new() };
    let x = f64::from(example_index);
    vec![(0, x, bounds.low as f64), (1, x, bounds.high as f64), (2, x, f64::from(count))]
}

/// The largest difference between two nodes' wall clocks, in ticks, in the figure of how far a hybrid clock runs ahead.
const MAX_CLOCK_SKEW_TICKS: u64 = 10;
/// The number of nodes simulated for the figure of how far a hybrid clock runs ahead.
const CLOCK_LEAD_FIGURE_NODE_COUNT: usize = 4;

/// Returns the curve of how far logical clocks get ahead of wall clocks in a small simulated cluster. There is a point every 250
/// time steps (ticks), which gives the largest lead so far on any node. `algorithm_index` is 0 for the hybrid logical clock, and
/// 1 for the naive `max(l + 1, wall clock)` rule from Kulkarni et al.
fn logical_clock_lead_points(algorithm_index: u32) -> Vec<CurvePoint> {
    let mut draw = KeyedRng::new(1, RandomPurpose::Workload, 0, 0, 0);
    let mut clocks = [HybridClock::default(); CLOCK_LEAD_FIGURE_NODE_COUNT];
    let (mut points, mut max_lead) = (Vec::new(), 0u64);
    for tick in 1..=4_000u64 {
        // In each tick, every node timestamps an event and receives two timestamps from random nodes.
        for step in 0..CLOCK_LEAD_FIGURE_NODE_COUNT * 3 {
            let node = step % CLOCK_LEAD_FIGURE_NODE_COUNT;
            let wall =
                Time(tick + MAX_CLOCK_SKEW_TICKS * node as u64 / (CLOCK_LEAD_FIGURE_NODE_COUNT as u64 - 1));
            let received = (step >= CLOCK_LEAD_FIGURE_NODE_COUNT)
                .then(|| clocks[draw.random_below(CLOCK_LEAD_FIGURE_NODE_COUNT as u64) as usize]);
            let clock = &mut clocks[node];
            match (algorithm_index, received) {
                (0, None) => _ = clock.tick(wall),
                (0, Some(stamp)) => clock.merge(stamp, wall),
                (_, None) => clock.latest = Time(clock.latest.0 + 1).max(wall),
                (_, Some(stamp)) => clock.latest = Time(clock.latest.0.max(stamp.latest.0) + 1).max(wall),
            }
            max_lead = max_lead.max(clocks[node].latest.since(wall).0);
        }
        if tick % 250 == 0 {
            points.push((algorithm_index as usize, tick as f64, max_lead as f64));
        }
    }
    points
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uncertainty_matches_the_papers_sawtooth() {
        let ours = uncertainty_sawtooth_points(0);
        assert_eq!(ours.len(), SPANNER_PAPER_UNCERTAINTY_POINTS.len(), "{ours:?}");
        for ((_, at, doubt), (published_at, published)) in ours.iter().zip(SPANNER_PAPER_UNCERTAINTY_POINTS) {
            assert!((at - published_at).abs() < 0.2 && (doubt - published).abs() < 0.1, "{ours:?}");
        }
    }

    #[test]
    fn commit_wait_is_twice_the_uncertainty() {
        for part in 0..4 {
            let (_, doubt, wait) = commit_wait_curve_points(part)[0];
            assert!(
                doubt > 0.5 && wait >= 2.0 * doubt && wait <= 2.1 * doubt,
                "{doubt} ms of doubt, {wait} ms of waiting"
            );
        }
    }

    #[test]
    fn marzullo_matches_the_published_examples() {
        for row in 0..2 {
            for (curve, x, ours) in marzullo_example_curve_points(row) {
                let published =
                    FIGURES[2].published[curve].points.iter().find(|(at, _)| *at == x).map(|(_, y)| *y);
                assert_eq!(
                    Some(ours),
                    published,
                    "{} of {}",
                    MARZULLO_CURVE_NAMES[curve],
                    MARZULLO_EXAMPLES[row as usize].0
                );
            }
        }
    }

    #[test]
    fn hybrid_clocks_stay_within_the_bound_but_the_naive_algorithm_does_not() {
        let most = |which| logical_clock_lead_points(which).last().map(|(_, _, most)| *most).unwrap();
        assert_eq!(most(0), MAX_CLOCK_SKEW_TICKS as f64);
        assert!(most(1) > 100.0 * MAX_CLOCK_SKEW_TICKS as f64, "{}", most(1));
    }
}
