//! The WARS model of staleness in partial quorums (Bailis et al., “Probabilistically Bounded Staleness for Practical Partial
//! Quorums”, VLDB 2012, §5).
//!
//! A coordinator sends a write to N replicas. Each receives it after a delay W, and its acknowledgement returns after a further
//! delay A. The write commits when a quorum of acknowledgements has arrived. A read sent t later reaches each replica after R and
//! returns after S, and the first responses form its quorum. The read is stale if it reached all those replicas before the write
//! did. Each trial samples four delays per replica and does arithmetic on them, without simulating messages or nodes.
//!
//! Samples are keyed by trial and replica, so every quorum size is evaluated on the same trials, natively and in a browser.

use sim::environment::random::{KeyedRng, RandomPurpose};

/// The default number of replicas per key.
pub const DEFAULT_REPLICA_COUNT: usize = 3;
/// The maximum number of replicas in a trial.
const MAX_REPLICA_COUNT: usize = 10;

/// A fitted delay distribution in milliseconds: a mixture of a Pareto and an exponential distribution.
#[derive(Clone, Copy, Debug)]
struct ParetoExponentialDelay {
    /// The weight of the Pareto component.
    pareto_weight: f64,
    /// The Pareto component's scale, which is its minimum.
    pareto_scale_ms: f64,
    /// The Pareto component's shape.
    pareto_shape: f64,
    /// The exponential component's rate, per millisecond.
    exponential_rate_per_ms: f64,
}

impl ParetoExponentialDelay {
    /// Creates a distribution that is Pareto with probability `pareto_weight`, and otherwise exponential with rate `rate_per_ms`.
    const fn new(pareto_weight: f64, pareto_scale_ms: f64, pareto_shape: f64, rate_per_ms: f64) -> Self {
        Self { pareto_weight, pareto_scale_ms, pareto_shape, exponential_rate_per_ms: rate_per_ms }
    }

    fn sample_ms(&self, draw: &mut KeyedRng) -> f64 {
        let (component, unit) = (draw.random_fraction(), draw.random_fraction());
        if component <= self.pareto_weight {
            self.pareto_scale_ms * libm::pow(unit, -1.0 / self.pareto_shape)
        } else {
            -libm::log(unit) / self.exponential_rate_per_ms
        }
    }
}

/// The message delays of one storage system in the WARS staleness model. One distribution gives the delay of a write request (W);
/// the other gives that of its acknowledgement (A), a read request (R) and its response (S).
#[derive(Clone, Copy, Debug)]
pub struct LatencyModel {
    write_delay: ParetoExponentialDelay,
    ack_or_read_delay: ParetoExponentialDelay,
    /// The extra one-way delay, in ms, to every replica except one local replica, which is chosen at random for each operation.
    remote_extra_delay_ms: f64,
}

const SSD_DELAY: ParetoExponentialDelay = ParetoExponentialDelay::new(0.9122, 0.235, 10.0, 1.66);
const DISK_DELAY: ParetoExponentialDelay = ParetoExponentialDelay::new(0.38, 1.05, 1.51, 0.183);

/// The latency models of the four systems in table 3 of Bailis et al., in the order of [`NAMES`]. For the YMMR (Yammer) write
/// delay the paper prints a Pareto shape of 3.35, but the authors' simulator uses 3.5, and only that value reproduces the
/// published results.
pub const LATENCY_MODELS: [LatencyModel; 4] = [
    LatencyModel { write_delay: SSD_DELAY, ack_or_read_delay: SSD_DELAY, remote_extra_delay_ms: 0.0 },
    LatencyModel { write_delay: DISK_DELAY, ack_or_read_delay: SSD_DELAY, remote_extra_delay_ms: 0.0 },
    LatencyModel {
        write_delay: ParetoExponentialDelay::new(0.939, 3.0, 3.5, 0.0028),
        ack_or_read_delay: ParetoExponentialDelay::new(0.982, 1.5, 3.8, 0.0217),
        remote_extra_delay_ms: 0.0,
    },
    LatencyModel { write_delay: DISK_DELAY, ack_or_read_delay: SSD_DELAY, remote_extra_delay_ms: 75.0 },
];

/// The names of the systems in [`LATENCY_MODELS`].
pub const NAMES: [&str; 4] = ["LNKD-SSD", "LNKD-DISK", "YMMR", "WAN"];

/// The latencies and staleness from many Monte Carlo trials with one pair of quorum sizes (R, W). Each list has one value per
/// trial, in milliseconds, in ascending order.
#[derive(Clone, Debug, Default)]
pub struct StalenessResults {
    /// Each trial's read latency in milliseconds: the time until R replicas have responded.
    pub reads: Vec<f64>,
    /// Each trial's write latency in milliseconds: the time until W replicas have acknowledged it.
    pub writes: Vec<f64>,
    /// For each trial, how many milliseconds after the write commits a read must be sent to see it. The value is negative if a
    /// read sent before the commit would already have seen it.
    pub fresh_after: Vec<f64>,
}

/// The message times sampled for one trial, indexed by replica: when the write and the read arrive, and when their responses
/// return. Each is in milliseconds since its own operation was sent.
#[derive(Default)]
struct ReplicaMessageTimes {
    write_arrival_ms: [f64; MAX_REPLICA_COUNT],
    write_ack_ms: [f64; MAX_REPLICA_COUNT],
    read_arrival_ms: [f64; MAX_REPLICA_COUNT],
    read_response_ms: [f64; MAX_REPLICA_COUNT],
}

impl LatencyModel {
    /// Samples the message times of one write and one read at `replica_count` replicas, at most [`MAX_REPLICA_COUNT`].
    /// `model_index` and `trial_index` seed the random numbers.
    fn sample_trial(&self, replica_count: usize, model_index: u64, trial_index: u64) -> ReplicaMessageTimes {
        let mut draw = KeyedRng::new(model_index, RandomPurpose::Workload, 0, trial_index, 0);
        let near_write = draw.random_below(replica_count as u64);
        let near_read = draw.random_below(replica_count as u64);
        let mut trial = ReplicaMessageTimes::default();
        for index in 0..replica_count {
            let far = |near: u64| if near == index as u64 { 0.0 } else { self.remote_extra_delay_ms };
            let (to_write, to_read) = (far(near_write), far(near_read));
            let write_arrival = self.write_delay.sample_ms(&mut draw) + to_write;
            let [ack, read, response] = [(); 3].map(|()| self.ack_or_read_delay.sample_ms(&mut draw));
            trial.write_arrival_ms[index] = write_arrival;
            trial.write_ack_ms[index] = write_arrival + ack + to_write;
            trial.read_arrival_ms[index] = read + to_read;
            trial.read_response_ms[index] = read + to_read + response + to_read;
        }
        trial
    }

    fn simulate_staleness(
        &self,
        replica_count: usize,
        model_index: u64,
        quorums: &[(usize, usize)],
        trial_count: u64,
    ) -> Vec<StalenessResults> {
        let mut all = vec![StalenessResults::default(); quorums.len()];
        for trial_index in 0..trial_count {
            let mut trial = self.sample_trial(replica_count, model_index, trial_index);
            let order = sorted_indices(&trial.read_response_ms[..replica_count]);
            let committed = &mut trial.write_ack_ms[..replica_count];
            committed.sort_by(f64::total_cmp);
            for (all, (r, w)) in all.iter_mut().zip(quorums) {
                let commit = committed[w - 1];
                let wait = |&at: &usize| trial.write_arrival_ms[at] - trial.read_arrival_ms[at] - commit;
                all.reads.push(trial.read_response_ms[order[r - 1]]);
                all.writes.push(commit);
                all.fresh_after.push(order[..*r].iter().map(wait).fold(f64::INFINITY, f64::min));
            }
        }
        for values in all.iter_mut().flat_map(|it| [&mut it.reads, &mut it.writes, &mut it.fresh_after]) {
            values.sort_by(f64::total_cmp);
        }
        all
    }
}

/// Runs `trial_count` Monte Carlo trials of `LATENCY_MODELS[model_index]` with three replicas. Returns one result for each `(R,
/// W)` pair in `quorums`.
pub fn simulate_staleness(
    model_index: usize,
    quorums: &[(usize, usize)],
    trial_count: u64,
) -> Vec<StalenessResults> {
    match LATENCY_MODELS.get(model_index) {
        Some(fit) => fit.simulate_staleness(DEFAULT_REPLICA_COUNT, model_index as u64, quorums, trial_count),
        None => vec![StalenessResults::default(); quorums.len()],
    }
}

/// Runs `trials` Monte Carlo trials of `LATENCY_MODELS[model_index]` with R = W = 1. `replicas` is the number of replicas,
/// clamped to the range `1..=10`.
pub fn simulate_staleness_with_replicas(
    model_index: usize,
    replicas: usize,
    trials: u64,
) -> StalenessResults {
    let Some(fit) = LATENCY_MODELS.get(model_index) else { return StalenessResults::default() };
    let replicas = replicas.clamp(1, MAX_REPLICA_COUNT);
    fit.simulate_staleness(replicas, model_index as u64, &[(1, 1)], trials).pop().unwrap_or_default()
}

/// Returns the indices of `values`, sorted by value.
fn sorted_indices(values: &[f64]) -> [usize; MAX_REPLICA_COUNT] {
    let mut order = std::array::from_fn(|index| index);
    order[..values.len()].sort_by(|a: &usize, b| values[*a].total_cmp(&values[*b]));
    order
}

/// Returns the `fraction` quantile of `sorted`, or NaN if it is empty.
pub fn quantile(sorted: &[f64], fraction: f64) -> f64 {
    let rank = (sorted.len() as f64 * fraction).ceil() as usize;
    sorted.get(rank.saturating_sub(1)).copied().unwrap_or(f64::NAN)
}

impl StalenessResults {
    /// Returns the fraction of reads that see the write when sent `delay_ms` ms after its commit.
    pub fn fresh_fraction_after(&self, delay_ms: f64) -> f64 {
        self.fresh_after.partition_point(|needed| *needed <= delay_ms) as f64 / self.fresh_after.len() as f64
    }
}

/// Estimates, from `trials` trials, the probability that a read returns one of a key's latest `versions` versions (Bailis et al.,
/// §3.1). Each read picks `r` of the `n` replicas at random, and each write picks `w`. The exact value is `1 - p^versions`, where
/// `p = C(n - w, r) / C(n, r)`.
pub fn k_staleness_probability(n: u64, r: u64, w: u64, versions: u64, trials: u64) -> f64 {
    let mut within = 0u64;
    for trial_index in 0..trials {
        let mut draw = KeyedRng::new(n << 16 | r << 8 | w, RandomPurpose::Workload, versions, trial_index, 1);
        let read = random_subset_mask(n, r, &mut draw);
        within += u64::from((0..versions).any(|_| random_subset_mask(n, w, &mut draw) & read != 0));
    }
    within as f64 / trials as f64
}

/// Returns a random subset of `count` out of `n` elements (at most 64), as a bit mask.
fn random_subset_mask(n: u64, count: u64, draw: &mut KeyedRng) -> u64 {
    let mut chosen = 0u64;
    // Floyd's algorithm, which makes every subset equally likely.
    for last in n - count..n {
        let pick = draw.random_below(last + 1);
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

    /// Table 4 of the paper, at the 99.9th percentile: read latency, write latency, and the time until reads are fresh. The
    /// latencies are as printed. The times are the model's exact quantiles, from ten million trials. The paper's times are 4 to
    /// 12 % too short, because it searched upwards and stopped at the first estimate from 50,000 trials that reached 99.9 %.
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
        let quorums = &QUORUMS[..testkit::pick_by_test_depth(1, QUORUMS.len())];
        for (which, rows) in testkit::every_nth_unless_deep(TABLE.iter().enumerate(), 4) {
            for ((trials, quorum), (read, write, after)) in
                simulate_staleness(which, quorums, 200_000).iter().zip(QUORUMS).zip(rows)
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

    /// §5: the fraction of reads that are fresh immediately after the commit, with R = W = 1.
    #[test]
    fn immediate_freshness_matches_the_paper() {
        for (which, published) in
            testkit::every_nth_unless_deep([0.974, 0.439, 0.893, 0.33].into_iter().enumerate(), 3)
        {
            let ours = simulate_staleness(which, &[(1, 1)], 100_000)[0].fresh_fraction_after(0.0);
            assert!((ours - published).abs() <= 0.007, "{}: {ours}, not {published}", NAMES[which]);
        }
    }

    /// §5: the same fraction a few milliseconds later.
    #[testkit::needs(deep)]
    #[test]
    fn later_freshness_matches_the_paper() {
        let disk = &simulate_staleness(1, &[(1, 1)], 100_000)[0];
        assert!(
            (disk.fresh_fraction_after(10.0) - 0.925).abs() <= 0.005,
            "{}",
            disk.fresh_fraction_after(10.0)
        );
        assert!(simulate_staleness(0, &[(1, 1)], 100_000)[0].fresh_fraction_after(5.0) > 0.9999);
    }

    /// With R = W = 1, each extra replica is one more that may not have the write yet.
    #[testkit::needs(deep)]
    #[test]
    fn more_replicas_make_reads_staler() {
        // At quick depth, the tests above compare this model with the paper.
        let fresh = |copies| simulate_staleness_with_replicas(1, copies, 100_000).fresh_fraction_after(0.0);
        for (copies, published) in [(2, 0.575), (3, 0.439), (10, 0.211)] {
            let ours = fresh(copies);
            assert!((ours - published).abs() <= 0.007, "{copies} replicas: {ours}, not {published}");
        }
        assert!((fresh(5) - 0.3199).abs() <= 0.005, "{}", fresh(5));
        assert_eq!(simulate_staleness_with_replicas(1, 1, 1_000).fresh_fraction_after(0.0), 1.0);
        assert!(simulate_staleness_with_replicas(9, 3, 10).reads.is_empty());
    }

    /// With exponential delays and a mean of 1 ms for A, R and S, slower and more variable writes keep reads stale for longer.
    /// The first and last values are published; the others come from ten million trials of the same model.
    #[test]
    fn slower_writes_make_reads_staler() {
        let exponential = |exponential_rate_per_ms| ParetoExponentialDelay {
            pareto_weight: 0.0,
            pareto_scale_ms: 0.0,
            pareto_shape: 1.0,
            exponential_rate_per_ms,
        };
        let cases = [(4.0, 0.943), (2.0, 0.867), (1.0, 0.752), (0.5, 0.625), (0.2, 0.487), (0.1, 0.4196)];
        for (exponential_rate_per_ms, exact) in testkit::every_nth_unless_deep(cases, 6) {
            let fit = LatencyModel {
                write_delay: exponential(exponential_rate_per_ms),
                ack_or_read_delay: exponential(1.0),
                remote_extra_delay_ms: 0.0,
            };
            let trials = fit.simulate_staleness(DEFAULT_REPLICA_COUNT, 7, &[(1, 1)], 100_000).remove(0);
            let ours = trials.fresh_fraction_after(0.0);
            assert!((ours - exact).abs() <= 0.005, "rate {exponential_rate_per_ms}: {ours}, not {exact}");
            if exponential_rate_per_ms > 3.0 {
                assert!(
                    near(quantile(&trials.fresh_after, 0.999), 1.01, 0.06),
                    "99.9 % are fresh after 1 ms"
                );
            }
        }
    }

    /// Compares the sampled k-staleness with the exact formula of §3.1.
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
            let ours = k_staleness_probability(3, r, w, versions, 40_000);
            assert!(
                (ours - exact).abs() < 0.008,
                "R = {r}, W = {w}, {versions} versions: {ours}, not {exact}"
            );
        }
        assert!(k_staleness_probability(60, 18, 18, 1, 20_000) > 0.99);
    }
}
