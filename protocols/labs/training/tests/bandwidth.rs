//! Per-node bandwidth: ring all-reduce against the parameter server (Patarasuk and Yuan 2009).

use sim::Time;
use sim::command::chaos::ChaosLevel;
use tests::run_helpers::{assert_guarantees_hold_under_chaos, build_run_setup, run_to_end};
use training::descent::LAB;

/// Milliseconds per step, with 2 ms of latency, 1,000 MB/s per node and no time spent computing.
fn step_time(exchange: &str, workers: u16, megabytes: u16) -> f64 {
    let own =
        [format!("exchange={exchange}"), format!("workers={workers}"), format!("gradient_size={megabytes}")];
    let fixed = ["load=off", "sample=0s", "work=0s", "latency_min=2ms", "latency_max=2ms"];
    let set: Vec<&str> = own.iter().map(String::as_str).chain(fixed).collect();
    let played = run_to_end(
        &LAB,
        build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(5_000), &set, &["500ms train c1 3"]),
    );
    assert_eq!(played.violations(), []);
    assert_eq!(sim::kit::count_facts_named(&played.trace, "waits"), 0.0, "nothing is sent twice");
    let learned: Vec<Time> =
        played.trace.facts.iter().filter(|fact| fact.name == "learns").map(|fact| fact.at).collect();
    let workers = usize::from(workers);
    assert_eq!(learned.len(), 3 * workers);
    learned[3 * workers - 1].since(learned[2 * workers - 1]).0 as f64 / 1e6
}

#[test]
fn the_ring_takes_as_long_as_the_paper_says() {
    for workers in [2, 4, 8] {
        let n = f64::from(workers);
        let expected = 2.0 * (n - 1.0) * (2.0 + 80.0 / n);
        let measured = step_time("ring", workers, 80);
        assert!((measured - expected).abs() < 0.01, "{workers} workers: {measured} ms, not {expected}");
    }
}

#[test]
fn the_ring_wins_with_large_gradients_and_the_server_with_small_ones() {
    assert!(step_time("server", 8, 0) < step_time("ring", 8, 0));
    for workers in [2, 4, 8] {
        let (server, ring) = (step_time("server", workers, 80), step_time("ring", workers, 80));
        assert!(server > ring, "{workers} workers: {server} ms against {ring}");
        assert!(
            server >= 80.0 * f64::from(workers),
            "the server receives one gradient at a time: {server} ms"
        );
    }
}

#[test]
fn nothing_breaks_when_bandwidth_is_limited() {
    assert_guarantees_hold_under_chaos(&LAB, 40, &["gradient_size=20"]);
    assert_guarantees_hold_under_chaos(&LAB, 40, &["gradient_size=5", "exchange=server", "staleness=2"]);
}
