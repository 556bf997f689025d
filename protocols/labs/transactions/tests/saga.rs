//! Tests sagas under every fault that they claim to tolerate.

use sim::Time;
use sim::command::chaos::ChaosLevel;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{assert_guarantees_hold_under_chaos, build_run_setup, run_to_end};
use transactions::saga::LAB;

tests::conformance!(LAB);

#[test]
fn nothing_breaks_where_orders_are_often_cancelled() {
    assert_guarantees_hold_under_chaos(
        &LAB,
        100,
        &["patience=90ms", "resend=40ms", "seats=1000", "opening=1000", "clients=5"],
    );
}

#[test]
fn a_scan_finds_what_is_broken() {
    assert_full_scan_detects_violations(&LAB, &["no_idempotency_keys=on"], &["idempotence", "conservation"]);
    assert_full_scan_detects_violations(
        &LAB,
        &["compensate_without_key=on"],
        &["idempotence", "conservation"],
    );
}

/// After the heal, nothing is left to happen, so only the passing of time can reveal the unfinished order.
#[test]
fn a_deadline_is_checked_even_if_the_cluster_has_gone_quiet() {
    use sim::{Lab as _, RunPosition, Time, Trace, TraceRecorder};
    let commands = ["1s buy c1 jazz from rent", "1.1s partition n1 | n2", "10s heal"];
    let (set, end) = (["load=off", "no_compensation_retry=on", "seats=0"], Time::millis(60_000));
    let violations = |slices: u64| {
        let mut running = LAB.start(tests::run_helpers::build_run_setup(
            &LAB,
            1,
            sim::command::chaos::ChaosLevel::None,
            end,
            &set,
            &commands,
        ));
        let mut trace = Trace::default();
        for slice in 1..=slices {
            running.advance(
                RunPosition::end_of(Time(end.0 * slice / slices)),
                u64::MAX,
                &mut TraceRecorder::for_trace(&mut trace),
            );
        }
        trace
            .violations
            .iter()
            .map(|it| (LAB.invariants()[it.invariant].name, it.at, it.event))
            .collect::<Vec<_>>()
    };
    assert!(violations(1).iter().any(|(name, ..)| *name == "termination"), "{:?}", violations(1));
    assert_eq!(violations(1), violations(600));
}

/// An order is cancelled, every node loses its disk, and the client's retry completes.
#[test]
fn a_refused_order_that_completes_violates_atomicity() {
    let violates_atomicity = |release: &str| {
        let mut commands = vec![
            "0.1s hold n1->c1",
            "0.1s partition n1->n2 for 1s",
            "0.2s buy c1 jazz from rent",
            "0.3s pause c1",
        ];
        let wipes = (1..=4).flat_map(|n| {
            [format!("2s crash n{n}"), format!("2s disk n{n} wipe"), format!("2s restart n{n}")]
        });
        let wipes: Vec<_> = wipes.collect();
        commands.extend(wipes.iter().map(String::as_str).chain(["2.1s resume c1", release]));
        let setup = build_run_setup(
            &LAB,
            1,
            ChaosLevel::None,
            Time::millis(4_000),
            &["load=off", "patience=500ms"],
            &commands,
        );
        run_to_end(&LAB, setup).violations().iter().any(|(name, _)| *name == "atomic")
    };
    // The delayed refusal arrives before the order completes, after it, or never.
    assert_eq!(["2.15s release", "3s release", "3s pause c1"].map(violates_atomicity), [true, true, false]);
}
