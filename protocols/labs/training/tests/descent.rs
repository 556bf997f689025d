//! Tests of the training lab under all the faults that it tolerates.

use sim::command::chaos::ChaosLevel;
use sim::{Lab, Time};
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{
    assert_guarantees_hold_under_chaos, build_run_setup, parameters_with_overrides, run_to_end,
};
use training::descent::LAB;

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_stale_gradients_and_a_parameter_server() {
    assert_guarantees_hold_under_chaos(
        &LAB,
        40,
        &["exchange=server", "staleness=3", "workers=6", "think_time=30ms"],
    );
}

#[test]
fn a_sole_worker_with_corrupt_sums_still_makes_progress() {
    assert_guarantees_hold_under_chaos(&LAB, 40, &["exchange=server", "workers=1"]);
}

/// A sole worker needs 600 ms per step and sends heartbeats between steps. There should be three generations: both workers, one
/// alone, and both again.
#[test]
fn a_busy_sole_worker_does_not_time_out() {
    let set = ["workers=2", "sample=20ms", "patience=2s", "client_deadline=40s"];
    let commands = ["5s crash n3", "10s restart n3"];
    let run =
        run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(60_000), &set, &commands));
    assert_eq!(run.trace.facts.iter().filter(|fact| fact.name == "begins").count(), 3);
}

#[test]
fn a_scan_finds_what_is_broken() {
    assert_full_scan_detects_violations(&LAB, &["mean_of_means=on"], &["single-machine-equivalence"]);
}

/// The invariants that break while c1 requests 15 training steps over slow links.
fn broken_by(more: &[&str]) -> Vec<(&'static str, String)> {
    let set = ["load=off", "clients=1", "exchange=server", "samples=128", "batch=32"];
    let set = [&set[..], &["latency_min=60ms", "latency_max=60ms"], more].concat();
    let commands = ["1s train c1 5", "2s train c1 5", "3s train c1 5"];
    run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(5_000), &set, &commands))
        .violations()
}

#[test]
fn stale_gradients_break_single_machine_equivalence() {
    assert_eq!(broken_by(&[]), []);
    for staleness in ["staleness=1", "staleness=4"] {
        let broken = broken_by(&[staleness]);
        assert!(matches!(&broken[..], [("single-machine-equivalence", _)]), "{broken:?}");
        let claims = LAB.claims(&parameters_with_overrides(&LAB, &[staleness]));
        assert!(claims.iter().all(|claim| claim.guarantee != "single-machine-equivalence"));
    }
    assert!(
        broken_by(&["staleness=4"])[0].1.contains("the loss is 460, but it would be 11 on a single machine")
    );
}

#[test]
fn a_bug_is_still_found_when_gradients_are_stale() {
    let broken = broken_by(&["staleness=2", "workers=3", "mean_of_means=on"]);
    assert!(broken.iter().any(|(name, _)| *name == "delayed-gradient-equivalence"), "{broken:?}");
}

/// c1's reply is delayed until the server has overwritten that checkpoint, crashed and restarted.
#[test]
fn losing_a_checkpoint_before_its_reply_arrives_is_a_violation() {
    let set = ["load=off", "overwrite_checkpoint=on", "save_time=1s"];
    let commands = [
        "1s hold n1->c1",
        "1s train c1 5",
        "3s train c2 5",
        "3.5s crash n1",
        "3.6s restart n1",
        "3.7s release",
    ];
    let broken =
        run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(4_000), &set, &commands))
            .violations();
    assert!(matches!(&broken[..], [("checkpoint-durability", _)]), "{broken:?}");
}

#[test]
fn conflicting_settings_get_a_note() {
    let notes = |set: &[&str]| LAB.setting_warnings(&parameters_with_overrides(&LAB, set));
    assert!(notes(&[]).is_empty() && notes(&["bandwidth=5", "gradient_size=1"]).is_empty());
    for (set, expected) in [
        (&["samples=10"][..], "batch is larger than samples"),
        (&["batch=2"], "batch size is smaller than the number of workers"),
        (&["workers=1", "exchange=server"], "exchange=server has no effect"),
        (&["bandwidth=5"], "bandwidth has no effect"),
        (&["beat=1s"], "worker_timeout is no longer than heartbeat"),
    ] {
        let notes = notes(set);
        assert!(matches!(&notes[..], [note] if note.contains(expected)), "{set:?}: {notes:?}");
    }
}
