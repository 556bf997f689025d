//! Tests the lock under every fault that it claims to tolerate.

use clocks::lock::LAB;
use sim::Time;
use sim::command::chaos::ChaosLevel;
use testkit::pick_by_test_depth;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{assert_guarantees_hold_under_chaos, build_run_setup, run_to_end};

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_signed_tokens_or_without_fencing() {
    assert_guarantees_hold_under_chaos(&LAB, 60, &["store=signed-token", "clients=5"]);
    assert_guarantees_hold_under_chaos(&LAB, 60, &["store=unchecked"]);
    assert_guarantees_hold_under_chaos(&LAB, 60, &["lock=redlock"]);
}

#[test]
fn a_scan_finds_what_is_broken() {
    assert_full_scan_detects_violations(&LAB, &["expire_by_wall_clock=on"], &["mutual-exclusion"]);
}

/// Chaos mode only makes nodes lie, so this test makes clients forge tokens. With plain fencing tokens, one
/// such client locks out or overwrites all the others.
#[test]
fn signed_tokens_tolerate_clients_that_forge_them() {
    let answered = |store: &str| {
        let runs = (0..pick_by_test_depth(2, 20)).map(|seed| {
            let (set, lies) =
                ([store, "clients=4"], ["1s byzantine c1 forge-token", "2s byzantine c2 forge-token"]);
            let run = run_to_end(
                &LAB,
                build_run_setup(&LAB, seed, ChaosLevel::Low, Time::millis(20_000), &set, &lies),
            );
            assert_eq!(
                (run.violations(), &*run.main_guarantee_verdict()),
                (Vec::new(), "linearizable"),
                "{store}, seed {seed}"
            );
            let honest =
                |o: &&sim::trace::timeline_data::OperationRecord| o.client == sim::ActorId::client(3);
            let operations = run.trace.timeline.operations.iter().filter(honest);
            operations.filter(|o| o.outcome == sim::trace::timeline_data::OperationOutcome::Ok).count()
        });
        runs.sum::<usize>()
    };
    assert!(answered("store=signed-token") > 10 * answered("store=fencing"));
}

#[test]
fn nothing_breaks_with_durable_leases() {
    assert_guarantees_hold_under_chaos(&LAB, 100, &["durable_leases=on"]);
    assert_guarantees_hold_under_chaos(
        &LAB,
        60,
        &["durable_leases=on", "store=unchecked", "lock_delay=300ms"],
    );
}

/// The service restarts while c1 holds the lock. Returns when c2, which waits, is granted the lock.
fn second_grant(set: &[&str], commands: &[&str]) -> Time {
    let set = [&["load=off", "latency_min=10ms", "latency_max=10ms"], set].concat();
    let restart = ["1s put c1 mon=milk", "1.05s crash n2", "1.06s restart n2", "1.07s put c2 tue=tea"];
    let commands = [&restart[..], commands].concat();
    let played =
        run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(6_000), &set, &commands));
    assert!(played.violations().is_empty());
    played.trace.facts.iter().filter(|fact| fact.name == "granted").nth(1).unwrap().at
}

#[test]
fn a_durable_lease_survives_a_restart_of_the_service() {
    let full_ttl_later = Time::millis(3_060);
    assert!(second_grant(&[], &[]) >= full_ttl_later, "a service that forgets must wait");
    assert!(second_grant(&["durable_leases=on"], &[]) < Time::millis(1_300), "c1 can still release its lock");
    assert!(second_grant(&["durable_leases=on"], &["1.07s pause c1 for 4s"]) >= full_ttl_later);
}

#[test]
fn an_accepted_forged_token_violates_authorisation() {
    let set = ["load=off", "store=signed-token", "trust_the_network=on"];
    let commands = ["500ms byzantine c1 forge-token", "1s put c1 mon=milk"];
    let played =
        run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(2_000), &set, &commands));
    assert!(played.violations().iter().any(|(name, _)| *name == "authorisation"));
}
