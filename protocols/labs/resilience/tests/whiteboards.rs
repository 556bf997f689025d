//! Tests that each lab's whiteboard explains the violation.

use resilience::{calls, functions, jobs, scale};
use sim::command::chaos::ChaosLevel;
use sim::whiteboard::{ItemStyle, TraceSoFar, Violation};
use sim::{Lab, Time};
use tests::run_helpers::{build_run_setup, run_to_end};

/// The texts of the picture at the end of a run, each with its style.
fn picture(lab: &'static dyn Lab, seconds: u64, set: &[&str], commands: &[&str]) -> Vec<(String, ItemStyle)> {
    let end = Time::millis(seconds * 1_000);
    let played = run_to_end(lab, build_run_setup(lab, 1, ChaosLevel::None, end, set, commands));
    let violation = played.trace.violations.first().map(|first| Violation {
        id: lab.invariants()[first.invariant].name,
        at: first.at,
        operations: &[],
    });
    let past = TraceSoFar::new(&played.trace, played.simulation.events(), end, violation);
    let picture = played.simulation.whiteboard(&past).unwrap();
    picture.items().iter().map(|item| (item.text.clone(), item.style)).collect()
}

#[track_caller]
fn assert_marks(lab: &'static dyn Lab, seconds: u64, set: &[&str], commands: &[&str], expected: &str) {
    let mut texts = picture(lab, seconds, set, commands);
    texts.retain(|(_, style)| *style == ItemStyle::Violation);
    assert!(texts.iter().any(|(text, _)| text.contains(expected)), "{texts:#?}");
}

#[test]
fn functions_show_exhausted_connections_and_lost_orders() {
    let lab = &functions::LAB;
    assert_marks(
        lab,
        3,
        &["pool_per_instance=on"],
        &[],
        "took all 60 connections. The back office was refused",
    );
    assert_marks(lab, 9, &["scale_on_cpu=on"], &["7s slow n2 50x for 8s"], "scaled to only 2 instances");
    let batch = ["1s order c1 milk", "1s order c2 bad"];
    assert_marks(lab, 3, &["load=off", "swallowed_error=on"], &batch, "Order c2.1 failed");
    assert_marks(lab, 8, &["load=off", "whole_batch=on"], &batch, "c1.1 (milk) was dead-lettered");
}

#[test]
fn an_instance_that_was_never_invoked_is_not_called_stopped() {
    let end = Time::millis(9_000);
    let run =
        build_run_setup(&functions::LAB, 1, ChaosLevel::None, end, &["load=off"], &["1s order c1 milk"]);
    let view = run_to_end(&functions::LAB, run).simulation.view();
    assert_eq!([&*view.actors[2].badge, &*view.actors[3].badge], ["not running", "not started"]);
}

#[test]
fn calls_show_a_retry_storm_and_a_stampede() {
    let slow = ["5s slow n2 20x for 2s", "5s slow n3 20x for 2s"];
    for expected in ["Retry storm: front end n1", "goodput collapses"] {
        assert_marks(&calls::LAB, 10, &["retry_without_budget=on"], &slow, expected);
    }
    assert_marks(&calls::LAB, 8, &["cache_stampede=on"], &["5s flush n2", "5s flush n3"], "Cache stampede");
}

#[test]
fn jobs_show_crash_loops_duplicates_and_mismatches() {
    assert_marks(&jobs::LAB, 6, &["no_dead_letter_queue=on"], &["1s blank n1"], "crashes every worker");
    assert_marks(&jobs::LAB, 3, &["short_visibility=on"], &[], "2 emails");
    assert_marks(&jobs::LAB, 5, &["map_order=on"], &[], "failed a replay");
}

#[test]
fn scale_shows_the_thread_limit_the_old_server_and_slow_orders() {
    let lab = &scale::LAB;
    assert_marks(lab, 5, &["thread_per_peer=on"], &["1s add n4", "2s add n5"], "to 0 orders per second");
    assert_marks(
        lab,
        2,
        &["load=off", "half_deployed=on"],
        &["1s buy c1 3 milk gift"],
        "12 coins instead of 6",
    );
    assert_marks(lab, 5, &["single_queue=on"], &[], "queue behind each other");
}
