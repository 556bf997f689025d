//! Benchmarks events per second when nodes run programs, and a sweep of a five-node broadcast.

use divan::counter::ItemsCount;
use divan::{Bencher, black_box};
use sim::Time;
use sim::command::chaos::ChaosLevel;
use sim::lab::code::ProgramSource;
use tests::run_helpers::{assert_guarantees_hold_under_chaos, build_run_setup, run_to_end};

fn main() {
    divan::main();
}

/// The same Raft in both languages. The Python version should handle at least two thirds as many events per second.
#[divan::bench(args = ["rhai", "python"], sample_count = 20)]
fn raft(bencher: Bencher<'_, '_>, language: &str) {
    let source = match language {
        "rhai" => include_str!("../tests/bugs/raft.rhai"),
        _ => include_str!("../tests/bugs/raft.py"),
    };
    let mut setup =
        build_run_setup(&yours::LAB, 1, ChaosLevel::None, Time::millis(60_000), &["workload=lin-kv"], &[]);
    setup.parameters.set_code(Some(ProgramSource::new(source)));
    let first = run_to_end(&yours::LAB, setup.clone());
    assert!(first.trace.violations.is_empty());
    bencher
        .counter(ItemsCount::new(first.simulation.events().0))
        .bench_local(|| run_to_end(&yours::LAB, setup.clone()));
}

/// A `start` handler that nests a list until it exceeds a limit. One node and five nodes should cost the same.
#[divan::bench(args = ["nodes=1", "nodes=5"], sample_count = 5)]
fn a_start_that_runs_into_a_limit(nodes: &str) {
    let mut setup = build_run_setup(&yours::LAB, 1, ChaosLevel::None, Time::millis(1_000), &[nodes], &[]);
    let code = "fn start(disk) { let a = []; loop { a = [a]; } }\nfn request(r) {}";
    setup.parameters.set_code(Some(ProgramSource::new(code)));
    black_box(run_to_end(&yours::LAB, setup).trace);
}

/// The sweep that a challenge runs: 500 seeds of 30 s each.
#[divan::bench(sample_count = 1)]
fn a_sweep_of_500_seeds(bencher: Bencher<'_, '_>) {
    bencher
        .counter(ItemsCount::new(500_u32))
        .bench(|| assert_guarantees_hold_under_chaos(&yours::LAB, 500, &["nodes=5"]));
}
