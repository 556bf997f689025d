//! The shop under every fault it claims to stand: with each pothole alone a trouble that is gone leaves one behind.

use resilience::calls::LAB;
use resilience::calls::invariants::Invariant;
use sim::chaos::Level;
use sim::{Lab, Time};
use tests::conformance::scan_finds;
use tests::play::{parameters, play, setup, sound};
use tests::spread::spread;

const END: Time = Time::millis(30_000);

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_other_defences() {
    for set in [
        &["guard=off"][..],
        &["guard=throttle"],
        &["order=lifo"],
        &["hedge=0s", "attempts=1"],
        &["attempts=10", "hedge=100ms"],
        &["services=3", "devices=30", "keys=10"],
    ] {
        sound(&LAB, 40, set);
    }
}

/// Not only its own rule: what all of it is for. A breaker that closes too early is the one that costs little.
#[test]
fn every_pothole_keeps_goodput_away() {
    let goodput = Invariant::Goodput.name();
    let costly: Vec<_> = LAB.potholes().iter().filter(|it| it.breaks.contains(&goodput)).collect();
    assert_eq!(costly.len() + 1, LAB.potholes().len());
    for pothole in testkit::sample(costly, 10) {
        let mut lost = false;
        let loses = |seed| {
            let played = play(&LAB, setup(&LAB, seed, Level::High, END, &[pothole.set], &[]));
            played.broken().iter().any(|(name, _)| *name == goodput)
        };
        spread(2_000, loses, |one| {
            lost |= one;
            lost
        });
        assert!(lost, "{} loses no goodput", pothole.set);
    }
}

/// Else nobody would be told what it breaks.
#[test]
fn no_pothole_takes_a_promise_back() {
    let promised = |set: &[&str]| LAB.claims(&parameters(&LAB, set)).len();
    for pothole in LAB.potholes() {
        assert_eq!(promised(&[pothole.set]), promised(&[]), "{}", pothole.set);
    }
}

#[test]
fn a_scan_finds_what_is_broken() {
    scan_finds(&LAB, &["cold_cache_open=on"], &[Invariant::Single.name(), Invariant::Bulkhead.name()]);
    scan_finds(&LAB, &["retry_without_budget=on"], &[Invariant::Budget.name()]);
}

#[test]
fn several_parameters_may_stand_at_their_ends() {
    for set in [
        &["latency_min=0s", "latency_max=0s", "work=0s", "front_work=0s", "store_work=0s", "refusal=0s"][..],
        &["queue=1", "attempts=10", "budget=1000", "backoff=1ms", "hedge=1ms", "deadline=60s", "clients=8"],
        &["services=6", "devices=100", "keys=64", "cached=10ms", "fetches=100"],
    ] {
        sound(&LAB, 1, set);
    }
}

/// Without the deadline, the services cannot know that the requests in their queues are stale.
#[test]
fn serving_a_device_that_has_given_up_is_seen_even_if_the_deadline_is_not_passed_on() {
    let serves_the_departed = |set: &[&str]| {
        let slow = ["1s slow n2 20x for 2s", "1s slow n3 20x for 2s"];
        let played = play(&LAB, setup(&LAB, 1, Level::None, Time::millis(5_000), set, &slow));
        played.broken().iter().any(|(name, _)| *name == Invariant::Gone.name())
    };
    assert!(serves_the_departed(&["deadline_not_passed=on"]));
    assert!(!serves_the_departed(&[]));
}

#[test]
fn nothing_is_promised_of_a_breaker_that_does_not_exist() {
    let claims = LAB.claims(&parameters(&LAB, &["guard=off"]));
    assert!(claims.iter().all(|claim| claim.guarantee != Invariant::Open.name()));
}
