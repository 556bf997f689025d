//! Tests of the scaling lab in both architectures under all the faults that it tolerates, and its golden scripts.

use resilience::scale::LAB;
use resilience::scale::invariants::Invariant;
use sim::Time;
use sim::command::chaos::ChaosLevel;
use std::path::Path;
use testkit::pick_by_test_depth;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{
    assert_guarantees_hold_under_chaos, build_run_setup, guarantee_held_with_seed, high_chaos_run, run_to_end,
};
use tests::script::{ScriptConfig, assert_script_outputs_match};

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_microservices() {
    assert_guarantees_hold_under_chaos(&LAB, 100, &["architecture=microservices"]);
    assert_guarantees_hold_under_chaos(
        &LAB,
        60,
        &[
            "architecture=microservices",
            "deadline=100ms",
            "timeout=150ms",
            "client_deadline=300ms",
            "partner_latency=50ms",
        ],
    );
}

#[test]
fn nothing_breaks_with_other_cluster_settings() {
    assert_guarantees_hold_under_chaos(&LAB, 60, &["reads=any", "reads_share=50", "think_time=50ms"]);
    assert_guarantees_hold_under_chaos(&LAB, 40, &["nodes=1", "spares=3"]);
    assert_guarantees_hold_under_chaos(&LAB, 20, &["nodes=9", "spares=4", "window=1"]);
    assert_guarantees_hold_under_chaos(&LAB, 40, &["nodes=2", "batch=1", "resend=20ms"]);
}

/// The checker detects that a lagging server returns stale reads.
#[test]
fn reads_from_any_server_are_not_linearizable() {
    let mut run = high_chaos_run(&LAB);
    assert!(
        (0..pick_by_test_depth(1, 5))
            .all(|seed| guarantee_held_with_seed(&run, seed, "linearizable") == Some(true))
    );
    run.parameters.assign("reads=any").unwrap();
    assert!((0..20).any(|seed| guarantee_held_with_seed(&run, seed, "linearizable") == Some(false)));
}

#[test]
fn a_scan_finds_what_is_broken() {
    assert_full_scan_detects_violations(&LAB, &["half_deployed=on"], &[Invariant::CorrectCharge.name()]);
}

#[test]
fn a_scan_finds_an_order_whose_payment_was_wiped() {
    let commands = ["100ms buy c1 3 milk", "1s crash n4", "1.1s disk n4 wipe"];
    let played = run_to_end(
        &LAB,
        build_run_setup(
            &LAB,
            1,
            ChaosLevel::None,
            Time::millis(2_000),
            &["load=off", "architecture=microservices"],
            &commands,
        ),
    );
    let found: Vec<_> = played.simulation.scan().into_iter().map(|(name, _)| name).collect();
    assert_eq!(found, [Invariant::OrderAtomicity.name()]);
}

#[test]
fn divergence_is_detected_after_a_single_order() {
    let set = ["load=off", "half_deployed=on"];
    let played = run_to_end(
        &LAB,
        build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(2_000), &set, &["100ms buy c1 3 milk gift"]),
    );
    let broken: Vec<_> = played.violations().into_iter().map(|(name, _)| name).collect();
    assert_eq!(broken, [Invariant::CorrectCharge.name(), Invariant::ReplicaAgreement.name()]);
}

/// In a script, `cluster 3` sets the number of servers.
const STAGE: ScriptConfig = ScriptConfig {
    default_setting_overrides: &[
        "load=off",
        "clients=2",
        "spares=1",
        "latency_min=10ms",
        "latency_max=10ms",
        "sync_min=5ms",
        "sync_max=5ms",
        "beat=1s",
    ],
    hidden_fact_names: &["request-sent", "busy", "group-commit", "saw"],
    ..ScriptConfig::new(&LAB, "nodes")
};

#[test]
fn scale_scripts_match_their_expected_output() {
    assert_script_outputs_match(STAGE, &Path::new(env!("CARGO_MANIFEST_DIR")).join("src/scale/scripts"), 8);
}
