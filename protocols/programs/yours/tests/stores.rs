//! The stores in `tests/programs/store` keep the trace hashes that they had in a61b44fc, and their keyframes fit a memory budget.
//! Unlike the built-in programs, they rely on inheritance, properties, `asdict` and `deepcopy`.

use allocation_counter::measure;
use run::playback::DEFAULT_MEMORY_BUDGET_BYTES;
use run::{Playback, Run};
use sim::Time;
use sim::command::chaos::ChaosLevel;
use sim::lab::code::ProgramSource;
use tests::run_helpers::{build_run_setup, run_to_end};
use tests::store::bundle;
use yours::LAB;

/// n3 falls far enough behind to need a snapshot, and n1 recovers from its disk.
const FAULTS: [&str; 5] =
    ["1s crash n3", "1s link all loss 5%", "3s restart n3", "4s crash n1 keep 1 torn", "4500ms restart n1"];

const SETTINGS: [&str; 4] =
    ["workload=lin-kv", "fault_model=frequent-duplicates", "services=off", "think_time=50ms"];

fn trace_hash(main: &str, nodes: &str, end: Time) -> String {
    let settings = [&SETTINGS[..], &[nodes]].concat();
    let mut setup = build_run_setup(&LAB, 1, ChaosLevel::Low, end, &settings, &FAULTS);
    setup.parameters.set_code(Some(ProgramSource::new(bundle(main).as_str())));
    format!("{:016x}", run_to_end(&LAB, setup).simulation.digest())
}

#[test]
fn the_raft_store_keeps_its_trace_hash() {
    assert_eq!(trace_hash("kv", "nodes=3", Time::millis(8_000)), "bddbe4c6017efe12");
}

#[test]
fn the_sharded_store_keeps_its_trace_hash() {
    assert_eq!(trace_hash("shardkv", "nodes=9", Time::millis(6_000)), "de66bc87f95b2e07");
}

/// Plays a store, and compares the bytes that dropping its keyframes frees with their estimate and their budget. Returns the bytes
/// that the playback holds besides its keyframes.
fn check_keyframes(program: &str, nodes: &str, end: Time, budget: u64) -> u64 {
    let mut run = Run::new(&LAB);
    for setting in SETTINGS.into_iter().chain([nodes]) {
        run.parameters.assign(setting).unwrap();
    }
    run.parameters.set_code(Some(ProgramSource::new(program)));
    run.end = end;
    let mut playback = Playback::new(run);
    playback.set_events_per_keyframe(200);
    playback.set_memory_budget(budget);
    let held = measure(|| playback.advance_to(end)).bytes_current.unsigned_abs();
    let before = playback.memory_usage();
    // The first and the last keyframe stay.
    let freed = measure(|| playback.set_memory_budget(0)).bytes_current.unsigned_abs();
    let estimate = before.keyframes - playback.memory_usage().keyframes;
    let figures = format!("{held} bytes held, {freed} freed, {estimate} estimated, {before:?}");
    assert!(before.frames > 2 && (budget / 3..=budget).contains(&before.keyframes), "{figures}");
    assert!((estimate / 4..=estimate).contains(&freed), "{figures}");
    held - freed
}

#[test]
fn keyframes_need_no_more_memory_than_their_estimate() {
    check_keyframes(&bundle("shardkv"), "nodes=9", Time::millis(4_000), 4 << 20);
}

#[test]
fn the_estimate_covers_the_copies_that_invariants_read() {
    let invariant = "
@invariant
def logs_are_short(cluster):
    return all(len(node.raft.log) < 1000 for node in cluster.values())
";
    let program = format!("from potholes import invariant\n{}{invariant}", bundle("kv"));
    check_keyframes(&program, "nodes=3", Time::millis(3_000), 2 << 20);
}

#[testkit::needs(deep)]
#[test]
fn five_minutes_of_the_sharded_store_fit_the_default_budget() {
    let rest =
        check_keyframes(&bundle("shardkv"), "nodes=9", Time::millis(300_000), DEFAULT_MEMORY_BUDGET_BYTES);
    assert!(rest < 32 << 20, "the trace and the checker hold {rest} bytes");
}
