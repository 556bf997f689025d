//! Figures of overload, retries and tail latency. Most come from runs of this lab; `tail_latency_points` and `backoff_jitter_points` use small models.

use super::measure::measure;
use sim::bars;
use sim::environment::random::RandomPurpose;
use sim::prelude::figures::*;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

const SRE_BOOK_CITATION: &str =
    "Beyer, Jones, Petoff and Murphy (editors), “Site Reliability Engineering”, 2016, chapters 21 and 22";

sim::figures! {
    /// A server with a capacity of 300 requests per second stalls for ten seconds. The figure shows the share
    /// of requests that still succeed three minutes later. Callers time out after one second and retry once.
    /// According to the paper, the server recovers if the load is below half its capacity (150), and may
    /// otherwise stay overloaded forever. Without retries, it recovers at any load up to its capacity. Our
    /// runs use a tenth of the requests, each ten times as expensive, so queueing delays are the same.
    "metastable": "Metastable failure after a ten-second outage" {
        source: "Bronson, Aghayev, Charapko and Zhu, “Metastable Failures in Distributed Systems”, HotOS 2021, section 2.1",
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("offered load", "1/s"),
        y: Axis::linear("completed in time", "%"),
        published: &[ReferenceCurve {
            name: "one retry",
            points: &[(100.0, 100.0), (140.0, 100.0), (160.0, 0.0), (280.0, 0.0)],
        }],
        ours: FigureReproductionMethod::Computed {
            names: &["one retry", "no retry"],
            parts: (OFFERED_LOADS_PER_SECOND.len() * 2) as u32,
            part: metastable_failure_points,
        },
        tolerance: "within 2 percentage points",
    }

    /// Requests sent per call when every request fails, in three cases: three attempts per call, the same
    /// with a 10 % retry budget, and four attempts at each of three nested layers.
    "multiplied": "Retry amplification" {
        source: SRE_BOOK_CITATION,
        provenance: Published,
        x: Axis::categories("retry policy", RETRY_POLICY_LABELS),
        y: Axis::linear("requests per call", ""),
        published: &[bars!("requests" => 3.0, 1.1, 64.0)],
        ours: FigureReproductionMethod::Computed { names: &["requests"], parts: RETRY_POLICY_LABELS.len() as u32, part: retry_amplification_points },
        tolerance: "within 3 %, and exact for the three nested layers",
    }

    /// If a call makes up to three attempts and each fails with probability f, the expected number of
    /// attempts is (1 - f³) / (1 - f). In our runs, attempts fail because requests to the front end are lost.
    "attempts": "Attempts per call" {
        source: "The sum of a geometric series",
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("requests lost", "%"),
        y: Axis::linear("attempts", ""),
        published: &[ReferenceCurve {
            name: "three attempts",
            points: &[(10.0, 1.11), (30.0, 1.39), (50.0, 1.75), (70.0, 2.19), (90.0, 2.71)],
        }],
        ours: FigureReproductionMethod::Computed { names: &["three attempts"], parts: 5, part: attempts_per_call_points },
        tolerance: "within 5 %",
    }

    /// Each server is slow for one request in 100 (or one in 10,000). A request that fans out to n servers is
    /// slow if any of them is. The paper reports that 63 % of requests to 100 servers are slow, and “almost
    /// one in five” of requests to 2,000 servers at the lower rate. The reference values are 1 − (1 − p)^n.
    /// This figure does not run the lab: it decides at random which servers are slow.
    "tail": "Tail latency and fan-out" {
        source: "Dean and Barroso, “The Tail at Scale”, CACM 56(2), 2013",
        provenance: DerivedFromPublishedFormula,
        x: Axis::logarithmic("fan-out", ""),
        y: Axis::linear("slow requests", "%"),
        published: &[
            ReferenceCurve { name: "1 in 100 responses is slow", points: &[(1.0, 1.0), (100.0, 63.4)] },
            ReferenceCurve { name: "1 in 10,000 responses is slow", points: &[(2_000.0, 18.13)] },
        ],
        ours: FigureReproductionMethod::Computed {
            names: &["1 in 100 responses is slow", "1 in 10,000 responses is slow"],
            parts: FAN_OUT_DEGREES.len() as u32,
            part: tail_latency_points,
        },
        tolerance: "within 5 %",
    }

    /// Many clients update the same row at once under optimistic concurrency control. A write fails if the
    /// row has changed since it was read, and the client then backs off and retries. The figure counts the
    /// calls made until every client has succeeded. The source has charts but no numbers: jitter greatly
    /// reduces the calls, and full jitter needs the fewest. This figure does not run the lab: it uses a model
    /// built like the source's simulator.
    "jitter": "Backoff and jitter" {
        source: "Brooker, “Exponential Backoff and Jitter”, AWS Architecture Blog, 2015, and its simulator",
        x: Axis::linear("clients", ""),
        y: Axis::linear("calls", ""),
        published: &[],
        ours: FigureReproductionMethod::Computed {
            names: &["no backoff", "exponential", "equal jitter", "full jitter", "decorrelated jitter"],
            parts: (CONTENDING_CLIENT_COUNTS.len() * BACKOFF_STRATEGY_COUNT) as u32,
            part: backoff_jitter_points,
        },
        tolerance: "",
    }
}

// --- metastable failures ---

/// The loads on the x-axis of the metastable failure figure, in requests per second. They use the scale of the paper by Bronson
/// et al. Each simulated run uses a tenth of the load shown.
const OFFERED_LOADS_PER_SECOND: [u32; 5] = [100, 140, 160, 200, 280];
/// The number of client devices that together generate the load in the metastable failure figure.
const SIMULATED_DEVICE_COUNT: u64 = 100;

fn metastable_failure_points(point_index: u32) -> Vec<CurvePoint> {
    let load = OFFERED_LOADS_PER_SECOND[point_index as usize % OFFERED_LOADS_PER_SECOND.len()];
    let retries = point_index as usize / OFFERED_LOADS_PER_SECOND.len() == 0;
    // The interval between a device's calls that gives a tenth of the paper's load.
    let period = Span(SIMULATED_DEVICE_COUNT * 10_000_000_000 / u64::from(load)).to_command_syntax();
    // A single server with an effectively unbounded queue and no overload protection.
    let size = format!(
        "services=1 clients=1 devices={SIMULATED_DEVICE_COUNT} keys=1 cache_ttl=600s request_interval={period}"
    );
    let measures = Experiment::new(&super::LAB)
        .set(&size)
        .set("service_time=33.333ms shed_time=0s front_time=0s front_timeout=60s")
        .set("retrying=devices retry_budget=1000 backoff=1ms guard=off hedge_delay=0s timeout=1s")
        .set("queue_limit=10000 serve_expired=on no_deadline_propagation=on")
        .set(if retries { "max_attempts=2 deadline=2s" } else { "max_attempts=1 deadline=1s" })
        .command("20s pause n2 for 10s")
        .measure(Span::secs(240), measure);
    vec![(usize::from(!retries), f64::from(load), measures.final_success_rate)]
}

// --- retries ---

const RETRY_POLICY_LABELS: &[&str] =
    &["three attempts", "three attempts, 10 % retry budget", "four attempts at each of three layers"];

fn retry_amplification_points(scenario_index: u32) -> Vec<CurvePoint> {
    let experiment = Experiment::new(&super::LAB).set("guard=off hedge_delay=0s backoff=1ms");
    let requests = if scenario_index < 2 {
        let experiment =
            experiment.set(if scenario_index == 0 { "retry_budget=1000" } else { "retry_budget=10" });
        let experiment = experiment.set("timeout=100ms").command("1ms crash n1");
        experiment.measure(Span::secs(60), measure).front_attempts
    } else {
        // Each layer's timeout is long enough for the layer below to use all its attempts.
        let experiment = experiment
            .set("load=off services=1 max_attempts=4 retry_budget=1000")
            .set("store_timeout=20ms front_timeout=400ms timeout=3s deadline=30s")
            .commands(["1ms crash n3", "2ms flush n2", "1s get c1 milk"]);
        experiment.measure(Span::secs(30), measure).store_reads
    };
    vec![(0, f64::from(scenario_index), requests)]
}

fn attempts_per_call_points(loss_rate_index: u32) -> Vec<CurvePoint> {
    let lost = 10 + 20 * (loss_rate_index % 5);
    let measures = Experiment::new(&super::LAB)
        .set("clients=1 devices=40 timeout=400ms retry_budget=1000 guard=off hedge_delay=0s backoff=1ms")
        .command(&format!("0s link c1→n1 loss {lost}%"))
        .measure(Span::secs(60), measure);
    vec![(0, f64::from(lost), measures.front_attempts)]
}

// --- the tail at scale ---

const FAN_OUT_DEGREES: [u32; 9] = [1, 2, 5, 10, 20, 50, 100, 500, 2_000];
/// The minimum number of requests simulated for each point of the tail latency figure. A request counts once, however many
/// servers it fans out to.
const MIN_REQUESTS_PER_POINT: u64 = 4_000;
/// The minimum number of calls to individual servers simulated for each point of the tail latency figure. This gives points with
/// a small fan-out more requests. They need more, because few of their requests are slow.
const MIN_SERVER_CALLS_PER_POINT: u64 = 400_000;

fn tail_latency_points(fan_out_index: u32) -> Vec<CurvePoint> {
    let fan = FAN_OUT_DEGREES[fan_out_index as usize % FAN_OUT_DEGREES.len()];
    let requests = MIN_REQUESTS_PER_POINT.max(MIN_SERVER_CALLS_PER_POINT / u64::from(fan));
    let share = |one_in: u64| {
        let slow = (0..requests).filter(|request| {
            let mut draw = KeyedRng::new(1, RandomPurpose::MessageLatency, one_in, *request, u64::from(fan));
            (0..fan).any(|_| draw.random_below(one_in) == 0)
        });
        100.0 * slow.count() as f64 / requests as f64
    };
    vec![(0, f64::from(fan), share(100)), (1, f64::from(fan), share(10_000))]
}

// --- backoff ---

const CONTENDING_CLIENT_COUNTS: [u32; 5] = [10, 55, 100, 145, 190];
const BACKOFF_STRATEGY_COUNT: usize = 5;
/// The base delay of the backoff and jitter figure, in microseconds. Exponential backoff doubles it for each failed attempt.
const BACKOFF_BASE_MICROS: u64 = 5_000;
/// The longest backoff in the backoff and jitter figure, in microseconds.
const BACKOFF_CAP_MICROS: u64 = 2_000_000;
/// The number of simulations, each with its own seed, that are averaged for each point of the backoff and jitter figure.
const RUNS_PER_POINT: u64 = 8;

fn backoff_jitter_points(point_index: u32) -> Vec<CurvePoint> {
    let (index, sizes) = (point_index as usize, CONTENDING_CLIENT_COUNTS);
    let strategy = index % BACKOFF_STRATEGY_COUNT;
    let clients = sizes[index / BACKOFF_STRATEGY_COUNT % sizes.len()];
    let calls: u64 =
        (0..RUNS_PER_POINT).map(|run| count_optimistic_locking_requests(strategy, clients, run)).sum();
    vec![(strategy, f64::from(clients), calls as f64 / RUNS_PER_POINT as f64)]
}

/// A request in the backoff figure's model of optimistic locking, in which a client reads a row's version and then writes the row
/// only if that version is still current.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum OptimisticLockingRequest {
    /// A read of the row's version.
    Read,
    /// A write that is conditional on the version that was read.
    WriteIfVersion(u64),
}

/// Simulates `client_count` clients that all update the same row once under optimistic concurrency control, backing off after each
/// conflict as `strategy` says (see [`backoff_micros`]). Returns the total number of reads and writes sent until all have
/// succeeded.
fn count_optimistic_locking_requests(strategy: usize, client_count: u32, seed: u64) -> u64 {
    use OptimisticLockingRequest::{Read, WriteIfVersion};
    let mut draw = KeyedRng::new(seed, RandomPurpose::Workload, strategy as u64, u64::from(client_count), 0);
    let first_read = |client| Reverse((network_delay_micros(&mut draw), client, Read));
    let mut moves: BinaryHeap<_> = (0..client_count).map(first_read).collect();
    let mut tries = vec![(0u32, BACKOFF_BASE_MICROS); client_count as usize];
    let (mut version, mut calls) = (0, 0);
    while let Some(Reverse((now, client, next))) = moves.pop() {
        calls += 1;
        match next {
            Read => {
                let arrives = now + network_delay_micros(&mut draw) + network_delay_micros(&mut draw);
                moves.push(Reverse((arrives, client, WriteIfVersion(version))));
            }
            WriteIfVersion(read) if read == version => version += 1,
            WriteIfVersion(_) => {
                let (attempt, before) = &mut tries[client as usize];
                *attempt += 1;
                let wait = backoff_micros(strategy, *attempt, before, &mut draw);
                let arrives = now + network_delay_micros(&mut draw) + wait + network_delay_micros(&mut draw);
                moves.push(Reverse((arrives, client, Read)));
            }
        }
    }
    calls
}

/// A random one-way delay in microseconds: |N(10, 2)| ms, with the normal approximated by a sum of twelve uniform samples.
fn network_delay_micros(rng: &mut KeyedRng) -> u64 {
    let sum: u64 = (0..12).map(|_| rng.random_below(2_000)).sum();
    (10_000 + sum).saturating_sub(12_000)
}

/// Returns the wait in microseconds after `attempt` failed writes. `strategy` is 0 for no backoff, 1 for exponential backoff, and
/// 2, 3 or 4 for equal, full or decorrelated jitter. Only decorrelated jitter reads and updates `previous_micros`, the last wait.
fn backoff_micros(strategy: usize, attempt: u32, previous_micros: &mut u64, rng: &mut KeyedRng) -> u64 {
    let ceiling = (BACKOFF_BASE_MICROS << attempt.min(20)).min(BACKOFF_CAP_MICROS);
    match strategy {
        0 => 0,
        1 => ceiling,
        2 => ceiling / 2 + rng.random_below(ceiling / 2),
        3 => rng.random_below(ceiling),
        _ => {
            *previous_micros =
                rng.random_between(BACKOFF_BASE_MICROS, *previous_micros * 3).min(BACKOFF_CAP_MICROS);
            *previous_micros
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns (curve name, x, published y, our y) for each published point of a figure.
    fn compare_with_published(id: &str) -> Vec<(&'static str, f64, f64, f64)> {
        let figure = FIGURES.iter().find(|figure| figure.id == id).unwrap();
        let FigureReproductionMethod::Computed { names, parts, part } = figure.simulated else {
            panic!("{id} is not computed")
        };
        let ours: Vec<CurvePoint> = (0..parts).flat_map(part).collect();
        let published = figure
            .published
            .iter()
            .flat_map(|curve| curve.points.iter().map(move |point| (curve.name, point)));
        published
            .map(|(name, (x, y))| {
                let found = ours.iter().find(|(curve, at, _)| names[*curve] == name && at == x);
                (name, *x, *y, found.unwrap_or_else(|| panic!("{id}: nothing of ours at {x}")).2)
            })
            .collect()
    }

    #[test]
    fn the_tipping_point_is_at_half_the_capacity() {
        for (part, load, published) in [(1, 140.0, 100.0), (2, 160.0, 0.0)] {
            let (_, at, ours) = metastable_failure_points(part)[0];
            assert!(at == load && f64::abs(ours - published) <= 2.0, "at {at}: {ours} %");
        }
    }

    #[testkit::needs(deep)]
    #[test]
    fn overload_persists_above_half_the_capacity() {
        for (name, load, published, ours) in compare_with_published("metastable") {
            assert!((ours - published).abs() <= 2.0, "{name} at {load}: {ours} %");
        }
        let without = metastable_failure_points(2 * OFFERED_LOADS_PER_SECOND.len() as u32 - 1);
        assert!(without[0].2 > 90.0, "without retries: {without:?}");
    }

    #[test]
    fn retries_multiply() {
        for (_, case, published, ours) in compare_with_published("multiplied") {
            let tolerance = if case == 2.0 { 0.0 } else { published * 0.03 };
            assert!((ours - published).abs() <= tolerance, "{}: {ours}", RETRY_POLICY_LABELS[case as usize]);
        }
    }

    #[test]
    fn attempts_per_call_match_the_formula() {
        for (_, lost, published, ours) in compare_with_published("attempts") {
            assert!((ours - published).abs() <= published * 0.05, "{lost} %: {ours}, not {published}");
        }
    }

    #[test]
    fn fan_out_amplifies_tail_latency() {
        for (name, fan, published, ours) in compare_with_published("tail") {
            assert!((ours - published).abs() <= published * 0.05, "{name}, {fan}: {ours}, not {published}");
        }
    }

    #[test]
    fn full_jitter_has_the_fewest_calls() {
        let calls = |kind: usize| backoff_jitter_points((2 * BACKOFF_STRATEGY_COUNT + kind) as u32)[0].2;
        let [none, exponential, equal, full, decorrelated] = [0, 1, 2, 3, 4].map(calls);
        let told = format!("{none} {exponential} {equal} {full} {decorrelated}");
        assert!(full < equal && full < exponential && equal < exponential && exponential < none, "{told}");
        assert!(full * 2.0 < exponential, "less than half: {told}");
        assert!(full < decorrelated * 1.1, "{told}");
    }
}
