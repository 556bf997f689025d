//! Benchmarks seeking and memory use in runs of a million events, executing and sweeping whole runs, and forking a
//! running cluster.

#[path = "../tests/support/mod.rs"]
mod support;

use divan::counter::ItemsCount;
use divan::{Bencher, black_box};
use run::{Playback, Run};
use sim::command::chaos::ChaosLevel;
use sim::{RunPosition, Time, TraceRecorder};

fn main() {
    for lab in LABS {
        let playback = million(lab);
        let memory = playback.memory_usage();
        println!(
            "{lab}: {} events; trace {} MB, {} keyframes {} MB",
            playback.shown_event_count(),
            memory.trace >> 20,
            memory.frames,
            memory.keyframes >> 20
        );
    }
    divan::main();
}

/// The test lab with many clients, Raft with its default settings, and Raft under heavy client load.
const LABS: [&str; 3] = ["notebook", "raft", "busy raft"];

fn run_of(lab: &str) -> Run {
    let (lab, settings): (&'static dyn sim::Lab, &[&str]) = match lab {
        "notebook" => (&support::LAB, &["nodes=5", "clients=20"]),
        "raft" => (raft(), &[]),
        _ => (raft(), &["clients=12", "think_time=20ms", "keys=16"]),
    };
    let mut run = Run::new(lab);
    for set in settings {
        run.parameters.assign(set).expect("the lab has these parameters");
    }
    run
}

fn raft() -> &'static dyn sim::Lab {
    catalog::lab("raft").expect("the catalogue has it")
}

/// Returns a playback with a million events already computed.
fn million(lab: &str) -> Playback {
    let mut run = run_of(lab);
    run.end = run::run::MAX_RUN_LENGTH;
    let mut playback = Playback::new(run);
    playback.set_max_events(1_000_000);
    playback.jump_to(RunPosition::end_of(run::run::MAX_RUN_LENGTH));
    playback
}

#[divan::bench(args = LABS, sample_count = 200)]
fn seek_to_a_random_moment_of_a_million_events(bencher: Bencher<'_, '_>, lab: &str) {
    let mut playback = million(lab);
    let end = playback.latest_simulated_moment().at.0;
    let mut place = 12_345_u64;
    bencher.bench_local(|| {
        place = place.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        playback.jump_to(RunPosition::end_of(Time((place >> 11) % end)));
        playback.view().actors.len()
    });
}

/// Copies a cluster after 100,000 events, which is the first step of a fork, a keyframe or a preview.
#[divan::bench(args = LABS)]
fn fork_a_running_cluster(bencher: Bencher<'_, '_>, lab: &str) {
    let run = run_of(lab);
    let mut world = run.lab().start(run.simulator_setup());
    world.advance(RunPosition::at(Time::MAX), 100_000, &mut TraceRecorder::discarding());
    bencher.bench_local(|| world.fork());
}

/// Simulates without recording, as a replay from a keyframe does. This covers the protocol, kernel, invariants and
/// digest.
#[divan::bench(args = LABS, sample_count = 20)]
fn replay_a_hundred_thousand_events(bencher: Bencher<'_, '_>, lab: &str) {
    let run = run_of(lab);
    bencher
        .counter(ItemsCount::new(100_000_u64))
        .with_inputs(|| run.lab().start(run.simulator_setup()))
        .bench_local_values(|mut world| {
            let stop = world.advance(RunPosition::at(Time::MAX), 100_000, &mut TraceRecorder::discarding());
            black_box((world.digest(), stop))
        });
}

#[divan::bench(args = LABS, sample_count = 20)]
fn execute_ten_virtual_seconds(bencher: Bencher<'_, '_>, lab: &str) {
    let mut run = run_of(lab);
    run.end = Time::millis(10_000);
    bencher.bench_local(|| run::execute_run(&run).events);
}

/// A sweep's work for one seed: simulating and checking thirty seconds of chaos.
#[divan::bench(sample_count = 20)]
fn sweep_one_seed_of_raft(bencher: Bencher<'_, '_>) {
    let mut run = run_of("raft");
    (run.chaos, run.end) = (ChaosLevel::High, Time::millis(30_000));
    let mut seed = 0;
    bencher.bench_local(|| {
        seed += 1;
        run::search::sweep::execute_with_seed(&run, seed % 16).events
    });
}

/// The causal past of the last of a million events, which the UI highlights on a click. Rendering is not included.
#[divan::bench(args = LABS, sample_count = 50)]
fn causal_past_among_a_million_events(bencher: Bencher<'_, '_>, lab: &str) {
    let playback = million(lab);
    let last = playback.trace().events.len() as u64 - 1;
    bencher.bench_local(|| {
        run::explain::causal_cone::compute_causal_past(playback.trace(), sim::EventId(last)).len()
    });
}

/// The causal past and future of the middle event of a million.
#[divan::bench(args = LABS, sample_count = 50)]
fn cone_in_the_middle_of_a_million_events(bencher: Bencher<'_, '_>, lab: &str) {
    let playback = million(lab);
    let middle = playback.trace().events.len() as u64 / 2;
    bencher.bench_local(|| {
        run::explain::causal_cone::CausalCone::of_event(playback.trace(), sim::EventId(middle))
            .causal_future()
            .len()
    });
}

/// Issues a command halfway through a million events, which creates a branch and discards the later events.
#[divan::bench(args = LABS, sample_count = 5, sample_size = 1)]
fn branch_off_in_the_middle_of_a_million_events(bencher: Bencher<'_, '_>, lab: &str) {
    let middle = || {
        let mut playback = million(lab);
        playback.jump_to(RunPosition::end_of(Time(playback.latest_simulated_moment().at.0 / 2)));
        playback
    };
    bencher.with_inputs(middle).bench_local_values(|mut playback| {
        let acted = playback.issue_command(sim::Command::Heal(Vec::new()));
        (playback, acted.is_ok())
    });
}
