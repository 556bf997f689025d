//! Tests the five clocks under every fault that they claim to tolerate.

use clocks::board::LAB;
use clocks::board::invariants::Invariant;
use sim::command::chaos::ChaosLevel;
use sim::trace::timeline_data::Value;
use sim::{Lab, Span, Time};
use std::collections::BTreeSet;
use testkit::pick_by_test_depth;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{FinishedRun, assert_guarantees_hold_under_chaos, build_run_setup, run_to_end};

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_other_sort_orders() {
    assert_guarantees_hold_under_chaos(&LAB, 60, &["order=lamport", "adjust=step"]);
    assert_guarantees_hold_under_chaos(&LAB, 60, &["order=commit", "clients=8", "think_time=50ms"]);
}

/// `faulty_clock_tests` checks the scan on small cases.
#[testkit::needs(deep)]
#[test]
fn a_scan_finds_what_is_broken() {
    assert_full_scan_detects_violations(&LAB, &["order_by_wall=on"], &[Invariant::CausalOrder.name()]);
    assert_full_scan_detects_violations(
        &LAB,
        &["step_backwards=on"],
        &[Invariant::MonotonicTimestamps.name()],
    );
}

fn played(seed: u64, span: Span, set: &[&str], commands: &[&str]) -> FinishedRun {
    run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::None, Time::ZERO + span, set, commands))
}

/// The names of the violated invariants. Progress is not included, because these runs may leave faults
/// unhealed.
fn violated(run: &FinishedRun) -> BTreeSet<&'static str> {
    run.trace.violations.iter().map(|violation| LAB.invariants()[violation.invariant].name).collect()
}

/// The clocks of n1 and n2 drift apart at the maximum rate, and n2 cannot synchronise. After twenty minutes,
/// its uncertainty must still cover the difference.
const APART: &[&str] = &["1s partition n1 | n2", "1s clock n1 drift 10000ppm", "1s clock n2 drift -10000ppm"];

#[test]
fn external_order_holds_while_two_clocks_drift_apart_for_long() {
    let posts = ["1200s post c1 shut to n3", "1200.07s post c2 left to n2"];
    let set = ["load=off", "uncertainty_rate=20000", "client_deadline=2m"];
    let run = played(3, Span::secs(1_260), &set, &[APART, &posts[..]].concat());
    assert_eq!(violated(&run), BTreeSet::new());
    let operations = &run.trace.timeline.operations;
    let answered: Vec<_> = operations.iter().filter_map(|operation| operation.completed).collect();
    // n2's uncertainty is ±24 s, so its commit wait is twice that.
    assert!(answered.len() == 2 && answered[1] > Time::millis(1_240_000), "{answered:?}");

    for seed in 0..pick_by_test_depth(1, 6) {
        let run = played(seed, Span::secs(1_200), &["uncertainty_rate=20000", "think_time=4s"], APART);
        assert_eq!(violated(&run), BTreeSet::new(), "seed {seed}");
        assert!(run.trace.timeline.operations.len() > 500);
    }
}

/// The response to n2's lease request arrives only after n2 has crashed, restarted and sent another request.
#[test]
fn a_response_to_an_earlier_incarnation_grants_no_lease() {
    let set = ["load=off", "latency_min=5ms", "latency_max=5ms", "sync_min=1ms", "sync_max=1ms"];
    let commands = [
        "5ms fire n2 ask",
        "14ms delay n1→n2 lease by 2.215s",
        "50ms crash n2",
        "2.1s fire n3 ask",
        "2.2s restart n2",
        "2.21s fire n2 ask",
        "2.25s pin c1 milk to n2",
    ];
    assert_eq!(violated(&played(1, Span::secs(3), &set, &commands)), BTreeSet::new());
}

/// c1 posts “first” at n2 and, after the response, “second” at n3, which is partitioned from n2 and whose
/// clock is behind. Returns the last post at n2, and the violated invariants.
fn first_and_second(set: &[&str]) -> (Value, BTreeSet<&'static str>) {
    let commands = [
        "0.3s partition n2 | n3",
        "0.35s clock n3 step -10s",
        "0.5s post c1 first to n2",
        "0.9s post c1 second to n3",
        "1.2s reconnect",
        "3s read c1 from n2",
    ];
    let run = played(1, Span::secs(4), &[&["load=off"], set].concat(), &commands);
    let last = run.trace.timeline.operations.last().unwrap().output[0].clone();
    (last, violated(&run))
}

#[test]
fn a_post_is_ordered_after_what_its_client_has_seen() {
    assert_eq!(first_and_second(&[]), (Value::from("second"), BTreeSet::new()));
    let all = BTreeSet::from([
        Invariant::CausalOrder.name(),
        Invariant::LamportClockCondition.name(),
        Invariant::VectorClockCondition.name(),
        Invariant::HybridClockCondition.name(),
    ]);
    assert_eq!(first_and_second(&["clients_drop_timestamps=on"]), (Value::from("first"), all));
    // Commit timestamps order the posts correctly without any message between them.
    let (last, broken) = first_and_second(&["clients_drop_timestamps=on", "order=commit"]);
    assert_eq!(last, Value::from("second"));
    assert!(!broken.contains(Invariant::CausalOrder.name()));
}
