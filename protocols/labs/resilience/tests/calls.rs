//! Tests of the retries lab under all the faults that it tolerates, and of each pothole's lasting effect.

use resilience::calls::LAB;
use resilience::calls::fact::Fact;
use resilience::calls::invariants::Invariant;
use sim::command::chaos::ChaosLevel;
use sim::{Lab, Time};
use tests::conformance::assert_full_scan_detects_violations;
use tests::parallel::run_seeds_in_parallel;
use tests::run_helpers::{
    assert_guarantees_hold_under_chaos, build_run_setup, parameters_with_overrides, run_to_end,
};

const END: Time = Time::millis(30_000);

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_other_defences() {
    for set in [
        &["guard=off"][..],
        &["guard=throttle"],
        &["order=lifo"],
        &["hedge_delay=0s", "max_attempts=1"],
        &["max_attempts=10", "hedge_delay=100ms"],
        &["services=3", "devices=30", "keys=10"],
    ] {
        assert_guarantees_hold_under_chaos(&LAB, 40, set);
    }
}

/// Each pothole must break goodput, not just its own invariant. The one exception is a breaker that closes too early.
#[test]
fn potholes_prevent_goodput_recovery() {
    let goodput = Invariant::Goodput.name();
    let costly: Vec<_> = LAB.potholes().iter().filter(|it| it.breaks.contains(&goodput)).collect();
    assert_eq!(costly.len() + 1, LAB.potholes().len());
    for pothole in testkit::every_nth_unless_deep(costly, 10) {
        let mut lost = false;
        let loses = |seed| {
            let played =
                run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::High, END, &[pothole.set], &[]));
            played.violations().iter().any(|(name, _)| *name == goodput)
        };
        run_seeds_in_parallel(2_000, loses, |one| {
            lost |= one;
            lost
        });
        assert!(lost, "{} loses no goodput", pothole.set);
    }
}

/// A pothole must not withdraw a claim, or its violation would not be reported.
#[test]
fn no_pothole_withdraws_a_claim() {
    let promised = |set: &[&str]| LAB.claims(&parameters_with_overrides(&LAB, set)).len();
    for pothole in LAB.potholes() {
        assert_eq!(promised(&[pothole.set]), promised(&[]), "{}", pothole.set);
    }
}

#[test]
fn a_scan_finds_what_is_broken() {
    assert_full_scan_detects_violations(
        &LAB,
        &["cache_stampede=on"],
        &[Invariant::RequestCoalescing.name(), Invariant::Bulkhead.name()],
    );
    assert_full_scan_detects_violations(&LAB, &["retry_without_budget=on"], &[Invariant::RetryBudget.name()]);
}

#[test]
fn nothing_breaks_with_several_extreme_settings() {
    for set in [
        &["latency_min=0s", "latency_max=0s", "work=0s", "front_time=0s", "store_time=0s", "shed_time=0s"][..],
        &[
            "queue=1",
            "max_attempts=10",
            "retry_budget=1000",
            "backoff=1ms",
            "hedge_delay=1ms",
            "deadline=60s",
            "clients=8",
        ],
        &["services=6", "devices=100", "keys=64", "cache_ttl=10ms", "bulkhead=100"],
    ] {
        assert_guarantees_hold_under_chaos(&LAB, 1, set);
    }
}

/// Without the deadline, the services cannot know that the requests in their queues are stale.
#[test]
fn expired_work_is_detected_without_deadline_propagation() {
    let serves_expired = |set: &[&str]| {
        let slow = ["1s slow n2 20x for 2s", "1s slow n3 20x for 2s"];
        let played =
            run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(5_000), set, &slow));
        played.violations().iter().any(|(name, _)| *name == Invariant::NoExpiredWork.name())
    };
    assert!(serves_expired(&["no_deadline_propagation=on"]));
    assert!(!serves_expired(&[]));
}

#[test]
fn the_breaker_guarantee_is_not_claimed_without_a_breaker() {
    let claims = LAB.claims(&parameters_with_overrides(&LAB, &["guard=off"]));
    assert!(claims.iter().all(|claim| claim.guarantee != Invariant::BreakerStaysOpen.name()));
}

/// Without the grace period, the front end's breakers for the two services open in turn, and then those of the clients.
#[test]
fn breakers_do_not_flap_during_a_recovery() {
    let faults = [
        "8.8s partition n1 n3",
        "14.9s drop next 5 n3→*",
        "18.6s clock n3 drift 200000ppm for 4.575s",
        "19.6s crash n3 keep 0",
        "19.6s crash n1 keep 0",
        "19.884s restart n1",
        "19.9s partition n1 n4 c2 for 557ms",
        "20s restart n3",
        "22.6s crash n1 keep 0",
        "24s heal",
    ];
    let played = run_to_end(
        &LAB,
        build_run_setup(&LAB, 187_757, ChaosLevel::None, Time::millis(40_000), &[], &faults),
    );
    assert!(played.violations().is_empty(), "{:?}", played.violations());
}

fn count_facts(set: &[&str], commands: &[&str], is_counted: fn(&Fact) -> bool) -> usize {
    let played =
        run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(5_000), set, commands));
    played.trace.facts_of_type::<Fact>().filter(|(_, _, fact)| is_counted(fact)).count()
}

#[test]
fn the_throttle_admits_a_burst_of_calls_to_healthy_nodes() {
    let is_success = |fact: &Fact| matches!(fact, Fact::ResponseReceived { .. });
    // The last call keeps the run busy until its end.
    let calls = [&["0.1s get c1 milk"; 6][..], &["4.99s get c1 milk"]].concat();
    assert_eq!(count_facts(&["guard=throttle", "load=off"], &calls, is_success), 6);
}

#[test]
fn the_throttle_blocks_calls_to_a_silent_node() {
    let is_blocked = |fact: &Fact| matches!(fact, Fact::GaveUp { took, .. } if took.0 == 0);
    // With the longer timeout, calls reach their deadline before any attempt times out.
    for timeout in ["timeout=500ms", "timeout=5s"] {
        assert!(count_facts(&["guard=throttle", timeout], &["0.1s crash n1"], is_blocked) > 40, "{timeout}");
    }
}
