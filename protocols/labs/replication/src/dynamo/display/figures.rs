//! Reproduces published figures on the staleness of partial quorums (Bailis et al., VLDB 2012).
//!
//! In LNKD-SSD all messages have the same latency distribution, so the lab itself produces that figure: probes write, wait, and
//! read back through a node that is not a replica, with repair disabled. In the other fitted systems, writes are slower than
//! other messages. The lab's links cannot vary latency by message type, so those figures come from the paper's own model
//! ([`super::staleness_model`]).

use super::staleness_model::{self, StalenessResults, k_staleness_probability, quantile, simulate_staleness};
use sim::figure::{Axis, CurvePoint, CurveScenario, FigureReproductionMethod, ReferenceCurve, Statistic};
use sim::{Span, bars};

const PBS_CITATION: &str =
    "Bailis et al., “Probabilistically Bounded Staleness for Practical Partial Quorums”, VLDB 2012";

/// The number of Monte Carlo trials behind each computed data point. The figure that varies the number of replicas uses half as
/// many.
const MONTE_CARLO_TRIALS: u64 = 40_000;

const READ_WRITE_QUORUM_SIZES: [(usize, usize); 6] = [(1, 1), (1, 2), (2, 1), (2, 2), (3, 1), (1, 3)];

/// The row labels of table 4 in Bailis et al., one for each latency model and pair of quorum sizes.
const PBS_TABLE_ROW_LABELS: &[&str] = &[
    "LNKD-SSD, R = 1, W = 1",
    "LNKD-SSD, R = 1, W = 2",
    "LNKD-SSD, R = 2, W = 1",
    "LNKD-SSD, R = 2, W = 2",
    "LNKD-SSD, R = 3, W = 1",
    "LNKD-SSD, R = 1, W = 3",
    "LNKD-DISK, R = 1, W = 1",
    "LNKD-DISK, R = 1, W = 2",
    "LNKD-DISK, R = 2, W = 1",
    "LNKD-DISK, R = 2, W = 2",
    "LNKD-DISK, R = 3, W = 1",
    "LNKD-DISK, R = 1, W = 3",
    "YMMR, R = 1, W = 1",
    "YMMR, R = 1, W = 2",
    "YMMR, R = 2, W = 1",
    "YMMR, R = 2, W = 2",
    "YMMR, R = 3, W = 1",
    "YMMR, R = 1, W = 3",
    "WAN, R = 1, W = 1",
    "WAN, R = 1, W = 2",
    "WAN, R = 2, W = 1",
    "WAN, R = 2, W = 2",
    "WAN, R = 3, W = 1",
    "WAN, R = 1, W = 3",
];

/// Builds the settings for a probe run: all replicas are equally far from the coordinator, and nothing but the put propagates a
/// write.
macro_rules! probes {
    ($name:literal, $r:literal, $w:literal) => {
        CurveScenario {
            name: $name,
            set: &[
                "load=probe",
                "latency_model=lnkd-ssd",
                "coordinator=contacted",
                "nodes=5",
                "n=3",
                $r,
                $w,
                "read_repair=off",
                "handoff_interval=0s",
                "anti_entropy_interval=0s",
                "gossip_interval=600s",
                "sync_min=0s",
                "sync_max=0s",
                "processing_time=0s",
                "clients=8",
                "think_time=10ms",
            ],
            at: &[],
        }
    };
}

sim::figures! {
    /// The share of reads that return the latest acknowledged write, against the time since that write was
    /// acknowledged. There are three replicas, with the latencies that LinkedIn measured on SSDs. Even with R
    /// = W = 1, nearly every read is fresh: partial quorums return stale data rarely and briefly, but they
    /// cannot rule it out. The paper gives two points on the first curve.
    "freshness": "How soon reads see a write" {
        source: PBS_CITATION,
        provenance: Published,
        x: Axis::linear("time since the write was acknowledged", "ms"),
        y: Axis::linear("fresh reads", "%"),
        published: &[ReferenceCurve { name: "R = 1, W = 1", points: &[(0.0, 97.4), (5.0, 99.999)] }],
        ours: FigureReproductionMethod::Along {
            parameter: "probe_delay",
            values: &["0ms", "0.5ms", "1ms", "2ms", "3ms", "5ms"],
            measure: "fresh",
            summary: Statistic::Mean,
            settings: &[
                probes!("R = 1, W = 1", "r=1", "w=1"),
                probes!("R = 1, W = 2", "r=1", "w=2"),
                probes!("R = 2, W = 1", "r=2", "w=1"),
                probes!("R = 2, W = 2", "r=2", "w=2"),
            ],
            seeds: 4,
            length: Span::secs(3),
        },
        tolerance: "within 0.5 percentage points",
    }

    /// Table 4 of the paper, for three replicas: the 99.9th percentile latency of reads and writes, and how
    /// long after a write is acknowledged 99.9 % of reads return it. This figure does not run the lab. It
    /// samples the paper's latency model, and tail values from 40,000 trials are noisy. The paper's times are
    /// up to 13 % shorter than the model's exact values, because its script searched upwards and stopped at
    /// the first estimate that reached 99.9 %, which is more often too early than too late. YMMR's writes use
    /// the shape parameter 3.5 from the authors' simulator; the value 3.35 printed in the paper does not
    /// reproduce their results.
    "latency-or-staleness": "Trading staleness for latency" {
        source: PBS_CITATION,
        provenance: Published,
        x: Axis::categories("system and quorum sizes (R, W)", PBS_TABLE_ROW_LABELS),
        y: Axis::linear("99.9th percentile", "ms"),
        published: &[
            bars!("read" => 0.66, 0.66, 1.63, 1.62, 4.14, 0.65, 0.66, 0.65, 1.63, 1.64, 4.12, 0.65,
                5.58, 5.61, 32.6, 33.18, 219.27, 5.63, 3.4, 3.4, 151.3, 151.31, 153.86, 3.44),
            bars!("write" => 0.66, 1.63, 0.65, 1.64, 0.65, 4.09, 10.99, 20.97, 10.9, 20.96, 10.89, 112.65,
                10.83, 427.1, 10.73, 428.1, 10.79, 1870.9, 55.12, 167.64, 56.36, 167.72, 55.19, 241.55),
            bars!("time until reads are fresh" => 1.85, 1.79, 0.0, 0.0, 0.0, 0.0, 45.5, 43.3, 13.6, 0.0, 0.0, 0.0,
                1364.0, 1352.0, 202.0, 0.0, 0.0, 0.0, 113.0, 0.0, 30.2, 0.0, 0.0, 0.0),
        ],
        ours: FigureReproductionMethod::Computed {
            names: &["read", "write", "time until reads are fresh"],
            parts: 4,
            part: measure_pbs_table,
        },
        tolerance: "latencies within 10 %; time until reads are fresh at most 5 % lower or 33 % higher",
    }

    /// The share of reads that return a write when they are sent the moment it is acknowledged. It ranges
    /// from nearly all to a third, depending on how much the write's latency varies between replicas. This
    /// figure does not run the lab; it samples the paper's latency model.
    "fresh-at-once": "Fresh reads right after a write (R = W = 1)" {
        source: PBS_CITATION,
        provenance: Published,
        x: Axis::categories("system", &staleness_model::NAMES),
        y: Axis::linear("fresh reads", "%"),
        published: &[bars!("R = 1, W = 1" => 97.4, 43.9, 89.3, 33.0)],
        ours: FigureReproductionMethod::Computed { names: &["R = 1, W = 1"], parts: 4, part: measure_immediate_read_freshness },
        tolerance: "within 1 percentage point",
    }

    /// The share of reads that return a write when they are sent the moment it is acknowledged, against the
    /// number of replicas. R = W = 1, and the latencies are those that LinkedIn measured on spinning disks.
    /// Each extra replica is one more node that may respond first without having the write. This figure does
    /// not run the lab; it samples the paper's latency model.
    "more-copies": "More replicas, more stale reads" {
        source: PBS_CITATION,
        provenance: Published,
        x: Axis::linear("replicas", ""),
        y: Axis::linear("fresh reads", "%"),
        published: &[ReferenceCurve { name: "R = 1, W = 1", points: &[(2.0, 57.5), (3.0, 43.9), (10.0, 21.1)] }],
        ours: FigureReproductionMethod::Computed { names: &["R = 1, W = 1"], parts: 9, part: measure_freshness_by_replicas },
        tolerance: "within 1 percentage point",
    }

    /// Suppose that each operation picks a random quorum from three replicas and that nothing else propagates
    /// writes. A read then returns one of the latest k versions with probability 1 − p^k, where p is the
    /// probability that a read quorum misses a write quorum. This figure does not run the lab; it compares
    /// the formula with randomly chosen quorums.
    "versions": "Staleness in versions (k-staleness)" {
        source: PBS_CITATION,
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("staleness bound k", "versions"),
        y: Axis::linear("reads within the bound", "%"),
        published: &[
            ReferenceCurve {
                name: "R = 1, W = 1",
                points: &[(1.0, 33.33), (2.0, 55.56), (3.0, 70.37), (5.0, 86.83), (10.0, 98.27)],
            },
            ReferenceCurve { name: "R = 1, W = 2", points: &[(1.0, 66.67), (2.0, 88.89), (3.0, 96.3), (5.0, 99.59)] },
        ],
        ours: FigureReproductionMethod::Computed { names: &["R = 1, W = 1", "R = 1, W = 2"], parts: 20, part: measure_k_staleness },
        tolerance: "within 1 percentage point",
    }
}

/// Computes the six rows of table 4 in Bailis et al. for the latency model at index `part_index`. Each row gives the 99.9th
/// percentile of read latency, write latency and time until reads are fresh, for one pair of quorum sizes.
fn measure_pbs_table(part_index: u32) -> Vec<CurvePoint> {
    let fit_index = part_index as usize;
    let all = simulate_staleness(fit_index, &READ_WRITE_QUORUM_SIZES, MONTE_CARLO_TRIALS);
    let of = |(index, trials): (usize, &StalenessResults)| {
        let row = (fit_index * READ_WRITE_QUORUM_SIZES.len() + index) as f64;
        let [read, write, fresh] =
            [&trials.reads, &trials.writes, &trials.fresh_after].map(|it| quantile(it, 0.999));
        [(0, row, read), (1, row, write), (2, row, fresh.max(0.0))]
    };
    all.iter().enumerate().flat_map(of).collect()
}

fn measure_immediate_read_freshness(part_index: u32) -> Vec<CurvePoint> {
    let trials = simulate_staleness(part_index as usize, &READ_WRITE_QUORUM_SIZES[..1], MONTE_CARLO_TRIALS);
    trials.iter().map(|trials| (0, f64::from(part_index), 100.0 * trials.fresh_fraction_after(0.0))).collect()
}

fn measure_freshness_by_replicas(part_index: u32) -> Vec<CurvePoint> {
    let copies = part_index + 2;
    let trials =
        staleness_model::simulate_staleness_with_replicas(1, copies as usize, MONTE_CARLO_TRIALS / 2);
    vec![(0, f64::from(copies), 100.0 * trials.fresh_fraction_after(0.0))]
}

fn measure_k_staleness(part_index: u32) -> Vec<CurvePoint> {
    let (curve, versions) = (part_index as usize / 10, u64::from(part_index % 10) + 1);
    let share = k_staleness_probability(3, 1, 1 + curve as u64, versions, MONTE_CARLO_TRIALS);
    vec![(curve, versions as f64, 100.0 * share)]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn row_labels_match_the_published_points() {
        assert_eq!(PBS_TABLE_ROW_LABELS.len(), staleness_model::NAMES.len() * READ_WRITE_QUORUM_SIZES.len());
        for (at, row) in PBS_TABLE_ROW_LABELS.iter().enumerate() {
            let (r, w) = READ_WRITE_QUORUM_SIZES[at % READ_WRITE_QUORUM_SIZES.len()];
            assert_eq!(
                *row,
                format!("{}, R = {r}, W = {w}", staleness_model::NAMES[at / READ_WRITE_QUORUM_SIZES.len()])
            );
        }
        for figure in FIGURES.iter().filter(|figure| !figure.x.categories.is_empty()) {
            assert!(figure.published.iter().all(|curve| curve.points.len() == figure.x.categories.len()));
        }
    }
}
