//! The stores in `tests/programs/store` keep the trace hashes that they had in a61b44fc. Unlike the built-in programs, they rely on
//! inheritance, properties, `asdict` and `deepcopy`.

use sim::Time;
use sim::chaos::ChaosLevel;
use sim::code::ProgramSource;
use tests::run_helpers::{build_run_setup, run_to_end};
use tests::store::bundle;
use yours::LAB;

/// n3 falls far enough behind to need a snapshot, and n1 recovers from its disk.
const FAULTS: [&str; 5] =
    ["1s crash n3", "1s link all loss 5%", "3s restart n3", "4s crash n1 keep 1 torn", "4500ms restart n1"];

fn trace_hash(main: &str, nodes: &str, end: Time) -> String {
    let settings =
        ["workload=lin-kv", "fault_model=frequent-duplicates", "services=off", "think_time=50ms", nodes];
    let mut setup = build_run_setup(&LAB, 1, ChaosLevel::Low, end, &settings, &FAULTS);
    setup.parameters.set_code(Some(ProgramSource::new(bundle(main).as_str())));
    format!("{:016x}", run_to_end(&LAB, setup).simulation.digest())
}

#[test]
fn the_raft_store_keeps_its_trace_hash() {
    assert_eq!(trace_hash("kv", "nodes=3", Time::millis(8_000)), "dcbf36adc113de5f");
}

#[test]
fn the_sharded_store_keeps_its_trace_hash() {
    assert_eq!(trace_hash("shardkv", "nodes=9", Time::millis(6_000)), "1e2f3c564252850d");
}
