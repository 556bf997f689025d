//! Figures of throughput and late orders, from runs of this lab and from fitting the universal scalability law to a benchmark.

use super::measure::measure;
use sim::figure::{Axis, CurvePoint, CurveScenario, FigureReproductionMethod, ReferenceCurve, Statistic};
use sim::kit::Experiment;
use sim::{Span, bars};

/// Settings that model ZooKeeper's servers, a thousand times slower. The costs of an order and of a message are fitted to its
/// write throughput, and the cost of a read to its read throughput. Clients have almost no think time.
macro_rules! zookeeper {
    ($reads:literal) => {
        &[
            concat!("reads_share=", $reads),
            "reads=any",
            "step_time=7375us",
            "message_time=3750us",
            "read_time=30300us",
            "batch_size=1",
            "window=100",
            "spares=0",
            "clients=26",
            "think_time=1ms",
            "latency_min=0s",
            "latency_max=0s",
            "sync_min=0s",
            "sync_max=0s",
            "heartbeat_interval=1s",
            "retransmit_timeout=60s",
            "timeout=60s",
            "client_deadline=600s",
        ]
    };
}

const CISCO_BENCHMARK_CURVE_NAME: &str = "measured";
const LATE_ORDERS_CURVE_NAME: &str = "late orders";
const ARCHITECTURE_LABELS: &[&str] = &["monolith", "microservices"];

sim::figures! {
    /// Throughput in thousands of operations per second. Every server serves reads, so read throughput grows
    /// with the cluster. The leader replicates each write to every follower, so write throughput falls. Our
    /// runs are a thousand times slower than ZooKeeper. The costs of an order, a message and a read are
    /// fitted to its results, but the way they combine is not. A mixed workload peaks at about seven servers.
    "servers": "Read and write throughput by cluster size" {
        source: "Hunt, Konar, Junqueira and Reed, “ZooKeeper”, USENIX ATC 2010, table 1",
        provenance: Published,
        x: Axis::linear("servers", ""),
        y: Axis::logarithmic("throughput", "1000/s"),
        published: &[
            ReferenceCurve {
                name: "writes",
                points: &[(3.0, 21.0), (5.0, 18.0), (7.0, 14.0), (9.0, 12.0), (13.0, 8.0)],
            },
            ReferenceCurve {
                name: "reads",
                points: &[(3.0, 87.0), (5.0, 165.0), (7.0, 257.0), (9.0, 296.0), (13.0, 460.0)],
            },
        ],
        ours: FigureReproductionMethod::Along {
            parameter: "nodes",
            values: &["1", "3", "5", "7", "9", "13"],
            measure: "throughput",
            summary: Statistic::Mean,
            settings: &[
                CurveScenario { name: "writes", set: zookeeper!(0), at: &[] },
                CurveScenario { name: "reads", set: zookeeper!(100), at: &[] },
                CurveScenario { name: "90 % reads", set: zookeeper!(90), at: &[] },
            ],
            seeds: 1,
            length: Span::secs(20),
        },
        tolerance: "within 15 %",
    }

    /// Measured throughput at each level of concurrency, with the law fitted to it: α = 0.027 for contention
    /// and β = 0.00077 for coherency. The fitted throughput falls beyond a concurrency of 35. Without β, it
    /// would keep rising (Amdahl's law). This figure does not run the lab: it fits the law to the benchmark's
    /// measurements.
    "law": "The universal scalability law" {
        source: "Schwartz, “Practical Scalability Analysis with the Universal Scalability Law”, 2015: a benchmark at Cisco; the law \
                 is Gunther's",
        provenance: Published,
        x: Axis::linear("concurrency", ""),
        y: Axis::linear("throughput", "1/s"),
        published: &[ReferenceCurve { name: CISCO_BENCHMARK_CURVE_NAME, points: CISCO_BENCHMARK_POINTS }],
        ours: FigureReproductionMethod::Computed { names: &[CISCO_BENCHMARK_CURVE_NAME, "without β (Amdahl's law)"], parts: 1, part: scalability_law_points },
        tolerance: "within 6 %",
    }

    /// One request in 100 is lost and has to be retried. An order that needs one call is therefore late 1 %
    /// of the time, and an order that needs five calls in series is late almost 5 % of the time. Our values
    /// are counted in runs of this lab.
    "row": "Five calls in series" {
        source: "Probabilities of independent losses: 1 − 0.99 and 1 − 0.99⁵",
        provenance: DerivedFromPublishedFormula,
        x: Axis::categories("architecture", ARCHITECTURE_LABELS),
        y: Axis::linear("late orders", "%"),
        published: &[bars!(LATE_ORDERS_CURVE_NAME => 1.0, 4.9)],
        ours: FigureReproductionMethod::Computed { names: &[LATE_ORDERS_CURVE_NAME], parts: 2, part: late_order_points },
        tolerance: "within 20 %",
    }
}

// --- the universal scalability law ---

/// Published measurements from a benchmark at Cisco (Schwartz 2015), as (concurrency, operations per second). The universal
/// scalability law is fitted to them.
const CISCO_BENCHMARK_POINTS: &[(f64, f64)] = &[
    (1.0, 955.16),
    (2.0, 1_878.91),
    (3.0, 2_688.01),
    (4.0, 3_548.68),
    (5.0, 4_315.54),
    (6.0, 5_130.43),
    (7.0, 5_931.37),
    (8.0, 6_531.08),
    (9.0, 7_219.8),
    (10.0, 7_867.61),
    (11.0, 8_278.71),
    (12.0, 8_646.7),
    (13.0, 9_047.84),
    (14.0, 9_426.55),
    (15.0, 9_645.37),
    (16.0, 9_897.24),
    (17.0, 10_097.6),
    (18.0, 10_240.5),
    (19.0, 10_532.39),
    (20.0, 10_798.52),
    (21.0, 11_151.43),
    (22.0, 11_518.63),
    (23.0, 11_806.0),
    (24.0, 12_089.37),
    (25.0, 12_075.41),
    (26.0, 12_177.29),
    (27.0, 12_211.41),
    (28.0, 12_158.93),
    (29.0, 12_155.27),
    (30.0, 12_118.04),
    (31.0, 12_140.4),
    (32.0, 12_074.39),
];

/// The parameters of the universal scalability law: throughput at concurrency N is `base_throughput`·N/(1 + α(N−1) + βN(N−1)),
/// where α is `contention` and β is `coherency_cost`.
#[derive(Clone, Copy, Debug)]
struct UniversalScalabilityLaw {
    base_throughput: f64,
    contention: f64,
    coherency_cost: f64,
}

impl UniversalScalabilityLaw {
    fn throughput_at(self, n: f64) -> f64 {
        self.base_throughput * n / (1.0 + self.contention * (n - 1.0) + self.coherency_cost * n * (n - 1.0))
    }

    /// Fits the law to `(concurrency N, throughput X)` points by iteratively reweighted least squares. Rewriting the law as N/X
    /// makes it linear in 1, N−1 and N(N−1). Each round weights the residuals, using the previous round's fit, so that the error
    /// in X is minimised rather than the error in N/X.
    fn fit(points: &[(f64, f64)]) -> Self {
        let mut law = Self { base_throughput: 1.0, contention: 0.0, coherency_cost: 0.0 };
        for round in 0..20 {
            let mut sums = [[0.0; 4]; 3];
            for (n, x) in points {
                let expected = if round == 0 { *x } else { law.throughput_at(*n) };
                let weight = expected * x / n;
                let row = [1.0, n - 1.0, n * (n - 1.0), n / x];
                for (sum, factor) in sums.iter_mut().zip(row) {
                    let factor = factor * weight * weight;
                    sum.iter_mut().zip(row).for_each(|(sum, value)| *sum += factor * value);
                }
            }
            let [a, b, c] = solve_linear_system(sums);
            law = Self { base_throughput: 1.0 / a, contention: b / a, coherency_cost: c / a };
        }
        law
    }
}

/// Solves three linear equations in three unknowns by Gauss-Jordan elimination, and returns the unknowns. Each row holds an
/// equation's three coefficients followed by its right-hand side.
fn solve_linear_system(mut rows: [[f64; 4]; 3]) -> [f64; 3] {
    for column in 0..3 {
        let pivot = rows[column];
        for (_, row) in rows.iter_mut().enumerate().filter(|(other, _)| *other != column) {
            let factor = row[column] / pivot[column];
            row.iter_mut().zip(pivot).for_each(|(value, of)| *value -= factor * of);
        }
    }
    [0, 1, 2].map(|column| rows[column][3] / rows[column][column])
}

fn scalability_law_points(_: u32) -> Vec<CurvePoint> {
    let law = UniversalScalabilityLaw::fit(CISCO_BENCHMARK_POINTS);
    let amdahl = UniversalScalabilityLaw { coherency_cost: 0.0, ..law };
    let points = |n| [(0, n, law.throughput_at(n)), (1, n, amdahl.throughput_at(n))];
    (1..=60).map(f64::from).flat_map(points).collect()
}

// --- calls in series ---

fn late_order_points(part_index: u32) -> Vec<CurvePoint> {
    let five = part_index % 2 == 1;
    let measures = Experiment::new(&super::LAB)
        .set(if five { "architecture=microservices" } else { "nodes=1" })
        .set(
            "spares=0 clients=4 reads_share=0 think_time=1ms step_time=0s message_time=0s partner_latency=0s",
        )
        .set("latency_min=1ms latency_max=1ms sync_min=0s sync_max=0s")
        .set("timeout=300ms retransmit_timeout=300ms deadline=60s client_deadline=60s")
        .commands((1..=4).map(|client| format!("0s link c{client}→n1 loss 1%")))
        .commands((2..=5).filter(|_| five).map(|node| format!("0s link n1→n{node} loss 1%")))
        .measure(Span::secs(40), measure);
    vec![(0, f64::from(part_index % 2), measures.late)]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assert_near(ours: f64, published: f64, tolerance: f64) {
        assert!((ours / published - 1.0).abs() <= tolerance, "{ours}, not {published}");
    }

    /// The expected values come from other fits (github.com/codahale/usl; the package “usl” for R, SPEC SDM91 in Gunther 2007).
    #[test]
    fn the_fit_matches_other_implementations() {
        let cisco = UniversalScalabilityLaw::fit(CISCO_BENCHMARK_POINTS);
        assert_near(cisco.base_throughput, 995.6486, 0.01);
        assert_near(cisco.contention, 0.026_715_91, 0.02);
        assert_near(cisco.coherency_cost, 7.690_945e-4, 0.02);
        assert_near(cisco.throughput_at(35.0), 12_341.7, 0.005);
        let users = [1.0, 18.0, 36.0, 72.0, 108.0, 144.0, 216.0];
        let scripts = [64.9, 995.9, 1_652.4, 1_853.2, 1_828.9, 1_775.0, 1_702.2];
        let spec = UniversalScalabilityLaw::fit(&users.into_iter().zip(scripts).collect::<Vec<_>>());
        for (n, published) in
            users.into_iter().zip([90.0, 1_078.0, 1_541.0, 1_850.0, 1_879.0, 1_822.0, 1_646.0])
        {
            assert_near(spec.throughput_at(n), published, 0.02);
        }
    }

    #[test]
    fn the_fit_is_close_to_the_measurements() {
        let law = UniversalScalabilityLaw::fit(CISCO_BENCHMARK_POINTS);
        CISCO_BENCHMARK_POINTS
            .iter()
            .for_each(|(n, measured)| assert_near(law.throughput_at(*n), *measured, 0.06));
    }

    #[test]
    fn five_calls_in_series_are_late_five_times_as_often() {
        for (part, (_, published)) in (0..2).zip(FIGURES[2].published[0].points) {
            let [(_, _, ours)] = late_order_points(part)[..] else { panic!("one point a part") };
            assert!(
                (ours / published - 1.0).abs() <= 0.2,
                "{}: {ours} %, not {published}",
                ARCHITECTURE_LABELS[part as usize]
            );
        }
    }
}
