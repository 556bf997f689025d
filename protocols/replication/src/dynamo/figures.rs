//! Published figures, made again: how stale partial quorums read (Bailis et al., VLDB 2012).
//!
//! Where all ways take as long as one another (LNKD-SSD), the lab's own messages make the figure: probes write, wait and
//! read back from a node that keeps nothing, and nothing repairs meanwhile. The other fits have writes that take longer
//! than answers; links here do not know what they carry, so those come from the paper's own model ([`super::pbs`]).

use super::pbs;
use sim::Span;
use sim::figure::{Axis, Curve, CurveSource, Figure, Ours, Provenance, Setting, Summary};

const SOURCE: &str =
    "Bailis et al., “Probabilistically Bounded Staleness for Practical Partial Quorums”, VLDB 2012";

/// Trials of one part of a figure.
const TRIALS: u64 = 40_000;

const QUORUMS: [(usize, usize); 6] = [(1, 1), (1, 2), (2, 1), (2, 2), (3, 1), (1, 3)];

/// Rows of table 4.
const ROWS: &[&str] = &[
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

/// Points at 0, 1, 2, …
macro_rules! column {
    ($name:literal: $($value:literal)*) => {
        Curve { name: $name, points: &{
            let values = [$($value),*];
            let mut points = [(0.0, 0.0); [$($value),*].len()];
            let mut at = 0;
            while at < points.len() {
                points[at] = (at as f64, values[at]);
                at += 1;
            }
            points
        } }
    };
}

/// A probe's cluster: every replica is as far away from whoever is asked, and a quorum is all that spreads a write.
macro_rules! probes {
    ($name:literal, $r:literal, $w:literal) => {
        Setting {
            name: $name,
            set: &[
                "load=probe",
                "links=lnkd-ssd",
                "coordinator=asked",
                "nodes=5",
                "n=3",
                $r,
                $w,
                "read_repair=off",
                "handoff=0s",
                "compare=0s",
                "gossip=600s",
                "sync_min=0s",
                "sync_max=0s",
                "work=0s",
                "clients=8",
                "think=10ms",
            ],
            at: &[],
        }
    };
}

pub(super) const CURVE_SOURCES: &[CurveSource] = &[
    CurveSource { figure: "freshness", curve: "", provenance: Provenance::Published },
    CurveSource { figure: "latency-or-staleness", curve: "", provenance: Provenance::Published },
    CurveSource { figure: "fresh-at-once", curve: "", provenance: Provenance::Published },
    CurveSource { figure: "more-copies", curve: "", provenance: Provenance::Published },
    CurveSource { figure: "versions", curve: "", provenance: Provenance::Derived },
];

pub(super) const FIGURES: &[Figure] = &[
    Figure {
        id: "freshness",
        title: "How soon reads see a write",
        source: SOURCE,
        doc: "The share of reads that see the newest acknowledged write, by how long after its ok they are asked; the \
              latencies are LinkedIn's on SSDs. Three copies. Even one and one is right nearly always: partial quorums are \
              stale seldom and not for long, but never “never”. The paper gives two points of the first curve.",
        x: Axis { name: "after the ok", unit: "ms", log: false, categories: &[] },
        y: Axis { name: "fresh reads", unit: "%", log: false, categories: &[] },
        published: &[Curve { name: "R = 1, W = 1", points: &[(0.0, 97.4), (5.0, 99.999)] }],
        ours: Ours::Along {
            parameter: "lag",
            values: &["0ms", "0.5ms", "1ms", "2ms", "3ms", "5ms"],
            measure: "fresh",
            summary: Summary::Mean,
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
    },
    Figure {
        id: "latency-or-staleness",
        title: "Latency bought with staleness",
        source: SOURCE,
        doc: "Table 4: for three copies, the 99.9th percentile of reads and of writes, and how long after the ok of a \
              write 99.9 % of reads see it. This figure does not run the lab: it samples the paper's latency model, and \
              tail values from 40,000 trials are noisy. The paper's times are up to 13 % shorter than the model's exact \
              values: its script took the first of an upward search whose estimate reached 99.9 %, and that is too early \
              more often than too late. YMMR's writes have the shape 3.5 of the authors' simulator; the 3.35 that is \
              printed does not give their results.",
        x: Axis { name: "system and quorum", unit: "", log: false, categories: ROWS },
        y: Axis { name: "99.9th percentile", unit: "ms", log: false, categories: &[] },
        published: &[
            column!("read": 0.66 0.66 1.63 1.62 4.14 0.65 0.66 0.65 1.63 1.64 4.12 0.65
                5.58 5.61 32.6 33.18 219.27 5.63 3.4 3.4 151.3 151.31 153.86 3.44),
            column!("write": 0.66 1.63 0.65 1.64 0.65 4.09 10.99 20.97 10.9 20.96 10.89 112.65
                10.83 427.1 10.73 428.1 10.79 1870.9 55.12 167.64 56.36 167.72 55.19 241.55),
            column!("fresh after": 1.85 1.79 0.0 0.0 0.0 0.0 45.5 43.3 13.6 0.0 0.0 0.0
                1364.0 1352.0 202.0 0.0 0.0 0.0 113.0 0.0 30.2 0.0 0.0 0.0),
        ],
        ours: Ours::Computed {
            names: &["read", "write", "fresh after"],
            parts: 4,
            part: latency_or_staleness,
        },
        tolerance: "latencies within 10 %; times until reads are fresh at most 5 % lower or 33 % higher",
    },
    Figure {
        id: "fresh-at-once",
        title: "Fresh at once, with R and W of one",
        source: SOURCE,
        doc: "The share of reads that see a write if they are sent at the moment of its ok: from nearly all to a third, by \
              how much the delays of one write differ. This figure does not run the lab: it samples the paper's latency \
              model.",
        x: Axis { name: "system", unit: "", log: false, categories: &pbs::NAMES },
        y: Axis { name: "fresh reads", unit: "%", log: false, categories: &[] },
        published: &[column!("R = 1, W = 1": 97.4 43.9 89.3 33.0)],
        ours: Ours::Computed { names: &["R = 1, W = 1"], parts: 4, part: fresh_at_once },
        tolerance: "within 1 percentage point",
    },
    Figure {
        id: "more-copies",
        title: "More copies, staler reads",
        source: SOURCE,
        doc: "With R and W of one, the share of reads sent at the moment of a write's ok that see it, by how many nodes \
              keep the key; the latencies are LinkedIn's on disks. Each further copy is one more that may answer first and \
              not have the write yet. This figure does not run the lab: it samples the paper's latency model.",
        x: Axis { name: "copies", unit: "", log: false, categories: &[] },
        y: Axis { name: "fresh reads", unit: "%", log: false, categories: &[] },
        published: &[Curve { name: "R = 1, W = 1", points: &[(2.0, 57.5), (3.0, 43.9), (10.0, 21.1)] }],
        ours: Ours::Computed { names: &["R = 1, W = 1"], parts: 9, part: more_copies },
        tolerance: "within 1 percentage point",
    },
    Figure {
        id: "versions",
        title: "How many versions old",
        source: SOURCE,
        doc: "If each operation draws its quorum anew among three copies and nothing else spreads a write, a read returns \
              one of the k newest versions with a share of 1 − pᵏ, p being the chance that a read quorum misses a write \
              quorum. This figure does not run the lab: it compares the formula with randomly chosen quorums.",
        x: Axis { name: "within so many versions", unit: "versions", log: false, categories: &[] },
        y: Axis { name: "reads", unit: "%", log: false, categories: &[] },
        published: &[
            Curve {
                name: "R = 1, W = 1",
                points: &[(1.0, 33.33), (2.0, 55.56), (3.0, 70.37), (5.0, 86.83), (10.0, 98.27)],
            },
            Curve { name: "R = 1, W = 2", points: &[(1.0, 66.67), (2.0, 88.89), (3.0, 96.3), (5.0, 99.59)] },
        ],
        ours: Ours::Computed { names: &["R = 1, W = 1", "R = 1, W = 2"], parts: 20, part: versions },
        tolerance: "within 1 percentage point",
    },
];

/// A system's six rows.
fn latency_or_staleness(part: u32) -> Vec<(usize, f64, f64)> {
    let which = part as usize;
    let all = pbs::trials(which, &QUORUMS, TRIALS);
    let row = |at: usize| (which * QUORUMS.len() + at) as f64;
    let of = |(at, trials): (usize, &pbs::Trials)| {
        let high = |values: &[f64]| pbs::quantile(values, 0.999);
        [
            (0, row(at), high(&trials.reads)),
            (1, row(at), high(&trials.writes)),
            (2, row(at), high(&trials.fresh_after).max(0.0)),
        ]
    };
    all.iter().enumerate().flat_map(of).collect()
}

fn fresh_at_once(part: u32) -> Vec<(usize, f64, f64)> {
    let trials = pbs::trials(part as usize, &QUORUMS[..1], TRIALS);
    trials.iter().map(|trials| (0, f64::from(part), 100.0 * trials.fresh_at(0.0))).collect()
}

fn more_copies(part: u32) -> Vec<(usize, f64, f64)> {
    let copies = part + 2;
    let trials = pbs::trials_among(1, copies as usize, TRIALS / 2);
    vec![(0, f64::from(copies), 100.0 * trials.fresh_at(0.0))]
}

fn versions(part: u32) -> Vec<(usize, f64, f64)> {
    let (curve, versions) = (part as usize / 10, u64::from(part % 10) + 1);
    let share = pbs::within_versions(3, 1, 1 + curve as u64, versions, TRIALS);
    vec![(curve, versions as f64, 100.0 * share)]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_and_columns_are_as_many() {
        assert_eq!(ROWS.len(), pbs::NAMES.len() * QUORUMS.len());
        for (at, row) in ROWS.iter().enumerate() {
            let (r, w) = QUORUMS[at % QUORUMS.len()];
            assert_eq!(*row, format!("{}, R = {r}, W = {w}", pbs::NAMES[at / QUORUMS.len()]));
        }
        for figure in FIGURES.iter().filter(|figure| !figure.x.categories.is_empty()) {
            assert!(figure.published.iter().all(|curve| curve.points.len() == figure.x.categories.len()));
        }
    }
}
