//! WARS: how stale a partial quorum reads (Bailis et al., “Probabilistically Bounded Staleness for Practical Partial
//! Quorums”, VLDB 2012, §5).
//!
//! A coordinator sends a write to N replicas; each gets it after W, and its acknowledgement is back after A. The write
//! commits when the quorum's slowest of both together is back. A read sent t later reaches each replica after R and is
//! back after S; the first to be back are its quorum. It misses the write if all of these were reached before the write
//! got there. Four draws a replica; no message, no clock, no node: what the lab does with all of these, told as a sum.
//!
//! Draws are keyed by trial and replica, so every quorum is asked of the same trials, here as in a browser.

use sim::random::{Draw, Purpose};

/// Replicas of a key, where nothing else is said.
pub const COPIES: usize = 3;
/// The most.
const MOST: usize = 10;

/// A delay, as it was fitted: mostly Pareto, else exponential. In milliseconds.
#[derive(Clone, Copy, Debug)]
struct Delay {
    /// The share that is Pareto.
    body: f64,
    /// The least of that part.
    least: f64,
    /// Its shape.
    shape: f64,
    /// The rate of the exponential part, per millisecond.
    rate: f64,
}

impl Delay {
    fn draw(&self, draw: &mut Draw) -> f64 {
        let (which, unit) = (draw.unit(), draw.unit());
        if which <= self.body {
            self.least * libm::pow(unit, -1.0 / self.shape)
        } else {
            -libm::log(unit) / self.rate
        }
    }
}

/// A fitted system: what a write takes to a replica, and what each of the other three ways takes.
#[derive(Clone, Copy, Debug)]
pub struct Fit {
    write: Delay,
    other: Delay,
    /// Added both ways, on all replicas but one near the coordinator, drawn anew for each operation.
    distance: f64,
}

const SSD: Delay = Delay { body: 0.9122, least: 0.235, shape: 10.0, rate: 1.66 };
const DISK: Delay = Delay { body: 0.38, least: 1.05, shape: 1.51, rate: 0.183 };

/// Table 3. The write delay of YMMR is printed with the shape 3.35; the authors' simulator has 3.5, and only that gives
/// the results they print.
pub const FITS: [Fit; 4] = [
    Fit { write: SSD, other: SSD, distance: 0.0 },
    Fit { write: DISK, other: SSD, distance: 0.0 },
    Fit {
        write: Delay { body: 0.939, least: 3.0, shape: 3.5, rate: 0.0028 },
        other: Delay { body: 0.982, least: 1.5, shape: 3.8, rate: 0.0217 },
        distance: 0.0,
    },
    Fit { write: DISK, other: SSD, distance: 75.0 },
];

/// Their names.
pub const NAMES: [&str; 4] = ["LNKD-SSD", "LNKD-DISK", "YMMR", "WAN"];

/// What became of many trials with one quorum: all in milliseconds, sorted.
#[derive(Clone, Debug, Default)]
pub struct Trials {
    /// How long reads took.
    pub reads: Vec<f64>,
    /// How long writes took to commit.
    pub writes: Vec<f64>,
    /// How long after the commit a read that is sent then sees the write; negative where it would have seen it before.
    pub fresh_after: Vec<f64>,
}

/// One trial's draws: for each replica the way there and back, of the write and of the read.
struct Trial {
    write: [f64; MOST],
    written: [f64; MOST],
    read: [f64; MOST],
    answered: [f64; MOST],
}

impl Fit {
    /// With so many replicas, at most [`MOST`].
    fn trial(&self, copies: usize, which: u64, number: u64) -> Trial {
        let mut draw = Draw::new(which, Purpose::Workload, 0, number, 0);
        let (near_write, near_read) = (draw.below(copies as u64), draw.below(copies as u64));
        let mut trial =
            Trial { write: [0.0; MOST], written: [0.0; MOST], read: [0.0; MOST], answered: [0.0; MOST] };
        for at in 0..copies {
            let far = |near: u64| if near == at as u64 { 0.0 } else { self.distance };
            let (to_write, to_read) = (far(near_write), far(near_read));
            trial.write[at] = self.write.draw(&mut draw) + to_write;
            trial.written[at] = trial.write[at] + self.other.draw(&mut draw) + to_write;
            trial.read[at] = self.other.draw(&mut draw) + to_read;
            trial.answered[at] = trial.read[at] + self.other.draw(&mut draw) + to_read;
        }
        trial
    }

    fn trials(&self, copies: usize, which: u64, quorums: &[(usize, usize)], count: u64) -> Vec<Trials> {
        let mut all = vec![Trials::default(); quorums.len()];
        for number in 0..count {
            let mut trial = self.trial(copies, which, number);
            let order = by(&trial.answered[..copies]);
            let committed = &mut trial.written[..copies];
            committed.sort_by(f64::total_cmp);
            for (all, (r, w)) in all.iter_mut().zip(quorums) {
                let commit = committed[w - 1];
                let first = order[..*r].iter().map(|at| trial.write[*at] - trial.read[*at] - commit);
                all.reads.push(trial.answered[order[r - 1]]);
                all.writes.push(commit);
                all.fresh_after.push(first.fold(f64::INFINITY, f64::min));
            }
        }
        for trials in &mut all {
            for values in [&mut trials.reads, &mut trials.writes, &mut trials.fresh_after] {
                values.sort_by(f64::total_cmp);
            }
        }
        all
    }
}

/// So many trials of a fit with three replicas, for each of these quorums (R, W).
pub fn trials(which: usize, quorums: &[(usize, usize)], count: u64) -> Vec<Trials> {
    match FITS.get(which) {
        Some(fit) => fit.trials(COPIES, which as u64, quorums, count),
        None => vec![Trials::default(); quorums.len()],
    }
}

/// So many trials of a fit with R and W of one among so many replicas, from 1 to 10.
pub fn trials_among(which: usize, copies: usize, count: u64) -> Trials {
    let fit = FITS.get(which);
    let all = fit.map(|fit| fit.trials(copies.clamp(1, MOST), which as u64, &[(1, 1)], count));
    all.and_then(|mut all| all.pop()).unwrap_or_default()
}

/// Replicas by how soon they answer.
fn by(values: &[f64]) -> [usize; MOST] {
    let mut order = std::array::from_fn(|at| at);
    order[..values.len()].sort_by(|a: &usize, b| values[*a].total_cmp(&values[*b]));
    order
}

/// Of sorted values the one that this share does not exceed.
pub fn quantile(sorted: &[f64], share: f64) -> f64 {
    let place = (sorted.len() as f64 * share).ceil() as usize;
    sorted.get(place.saturating_sub(1)).copied().unwrap_or(f64::NAN)
}

impl Trials {
    /// The share of reads sent this long after the commit that see the write.
    pub fn fresh_at(&self, after: f64) -> f64 {
        self.fresh_after.partition_point(|needed| *needed <= after) as f64 / self.fresh_after.len() as f64
    }
}

/// The share of reads that return one of the `versions` newest of a key, where quorums of R and W are drawn among N for
/// each operation, by so many trials (§3.1; exactly it is `1 - p^versions`, with `p` the share of `N - W` choose `R` in
/// `N` choose `R`).
pub fn within_versions(n: u64, r: u64, w: u64, versions: u64, trials: u64) -> f64 {
    let mut within = 0u64;
    for number in 0..trials {
        let mut draw = Draw::new(n << 16 | r << 8 | w, Purpose::Workload, versions, number, 1);
        let read = subset(n, r, &mut draw);
        within += u64::from((0..versions).any(|_| subset(n, w, &mut draw) & read != 0));
    }
    within as f64 / trials as f64
}

/// So many of `n` (at most 64), as bits.
fn subset(n: u64, count: u64, draw: &mut Draw) -> u64 {
    let mut chosen = 0u64;
    // Floyd's way: each subset is as likely as any other.
    for last in n - count..n {
        let pick = draw.below(last + 1);
        chosen |= if chosen >> pick & 1 == 0 { 1 << pick } else { 1 << last };
    }
    chosen
}

#[cfg(test)]
mod tests {
    use super::*;

    const QUORUMS: [(usize, usize); 6] = [(1, 1), (1, 2), (2, 1), (2, 2), (3, 1), (1, 3)];

    fn near(ours: f64, theirs: f64, share: f64) -> bool {
        (ours - theirs).abs() <= theirs * share
    }

    /// Table 4 of the paper, 99.9th percentiles: reads, writes, and the exact time after which 99.9 % of reads are fresh.
    /// Latencies as printed. The times are the exact quantiles of the model, as ten million trials give them: the paper's
    /// own are the first of an upward search whose estimate from 50,000 trials reaches 99.9 %, which is too early by 4 to
    /// 12 %.
    const TABLE: [[(f64, f64, f64); 6]; 4] = [
        [
            (0.66, 0.66, 1.97),
            (0.66, 1.63, 1.85),
            (1.63, 0.65, 0.0),
            (1.62, 1.64, 0.0),
            (4.14, 0.65, 0.0),
            (0.65, 4.09, 0.0),
        ],
        [
            (0.66, 10.99, 52.0),
            (0.65, 20.97, 48.4),
            (1.63, 10.9, 14.2),
            (1.64, 20.96, 0.0),
            (4.12, 10.89, 0.0),
            (0.65, 112.65, 0.0),
        ],
        [
            (5.58, 10.83, 1463.0),
            (5.61, 427.1, 1433.0),
            (32.6, 10.73, 221.0),
            (33.18, 428.1, 0.0),
            (219.27, 10.79, 0.0),
            (5.63, 1870.9, 0.0),
        ],
        [
            (3.4, 55.12, 115.8),
            (3.4, 167.64, 0.0),
            (151.3, 56.36, 30.9),
            (151.31, 167.72, 0.0),
            (153.86, 55.19, 0.0),
            (3.44, 241.55, 0.0),
        ],
    ];

    #[test]
    fn table_4_is_reproduced() {
        for (which, rows) in testkit::sample(TABLE.iter().enumerate(), 4) {
            for ((trials, quorum), (read, write, after)) in
                trials(which, &QUORUMS, 200_000).iter().zip(QUORUMS).zip(rows)
            {
                let name = format!("{} {quorum:?}", NAMES[which]);
                let (r, w) = (quantile(&trials.reads, 0.999), quantile(&trials.writes, 0.999));
                assert!(near(r, *read, 0.08), "{name}: read {r}, not {read}");
                assert!(near(w, *write, 0.08), "{name}: write {w}, not {write}");
                let t = quantile(&trials.fresh_after, 0.999).max(0.0);
                assert!(
                    near(t, *after, 0.12) || (*after == 0.0 && t < 0.02),
                    "{name}: fresh after {t}, not {after}"
                );
            }
        }
    }

    /// §5: the share of reads that are fresh at once, with R and W of one.
    #[test]
    fn as_many_reads_are_fresh_at_once_as_published() {
        for (which, published) in [0.974, 0.439, 0.893, 0.33].into_iter().enumerate() {
            let ours = trials(which, &[(1, 1)], 100_000)[0].fresh_at(0.0);
            assert!((ours - published).abs() <= 0.007, "{}: {ours}, not {published}", NAMES[which]);
        }
        let disk = &trials(1, &[(1, 1)], 100_000)[0];
        assert!((disk.fresh_at(10.0) - 0.925).abs() <= 0.005, "{}", disk.fresh_at(10.0));
        assert!(trials(0, &[(1, 1)], 100_000)[0].fresh_at(5.0) > 0.9999);
    }

    /// With one and one, every further replica is one more that may not have the write yet.
    #[test]
    fn more_replicas_are_fresh_later() {
        // At quick depth, the tests above compare this model with the paper.
        if !testkit::is_deep() {
            return;
        }
        let fresh = |copies| trials_among(1, copies, 100_000).fresh_at(0.0);
        for (copies, published) in [(2, 0.575), (3, 0.439), (10, 0.211)] {
            let ours = fresh(copies);
            assert!((ours - published).abs() <= 0.007, "{copies} replicas: {ours}, not {published}");
        }
        assert!((fresh(5) - 0.3199).abs() <= 0.005, "{}", fresh(5));
        assert_eq!(trials_among(1, 1, 1_000).fresh_at(0.0), 1.0);
        assert!(trials_among(9, 3, 10).reads.is_empty());
    }

    /// Exponential delays, answers with a mean of 1 ms: the slower and more scattered writes are, the longer reads
    /// are stale. Published are the first and last of these; between them the same model with ten million trials.
    #[test]
    fn slower_writes_are_fresh_later() {
        let exponential = |rate| Delay { body: 0.0, least: 0.0, shape: 1.0, rate };
        for (rate, exact) in
            [(4.0, 0.943), (2.0, 0.867), (1.0, 0.752), (0.5, 0.625), (0.2, 0.487), (0.1, 0.4196)]
        {
            let fit = Fit { write: exponential(rate), other: exponential(1.0), distance: 0.0 };
            let trials = fit.trials(COPIES, 7, &[(1, 1)], 100_000).remove(0);
            let ours = trials.fresh_at(0.0);
            assert!((ours - exact).abs() <= 0.005, "rate {rate}: {ours}, not {exact}");
            if rate > 3.0 {
                assert!(
                    near(quantile(&trials.fresh_after, 0.999), 1.01, 0.06),
                    "99.9 % are fresh after 1 ms"
                );
            }
        }
    }

    /// §3.1, and the exact formula.
    #[test]
    fn reads_are_within_k_versions_as_often_as_the_formula_says() {
        for (r, w, versions, exact) in [
            (1, 1, 1, 0.3333),
            (1, 1, 2, 0.5556),
            (1, 1, 3, 0.7037),
            (1, 1, 5, 0.8683),
            (1, 1, 10, 0.9827),
            (1, 2, 1, 0.6667),
            (2, 1, 2, 0.8889),
            (1, 2, 3, 0.963),
            (2, 1, 5, 0.9959),
            (2, 2, 1, 1.0),
        ] {
            let ours = within_versions(3, r, w, versions, 40_000);
            assert!(
                (ours - exact).abs() < 0.008,
                "R = {r}, W = {w}, {versions} versions: {ours}, not {exact}"
            );
        }
        assert!(within_versions(60, 18, 18, 1, 20_000) > 0.99);
    }
}
