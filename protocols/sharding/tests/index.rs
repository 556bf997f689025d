//! The index that everybody asks under every fault that it claims to stand, and the two outages as runs.

use crate::{END, outage};
use sharding::index::LAB;
use sim::chaos::Level;
use sim::story::Outcome;
use sim::{Lab, Time};
use testkit::by_depth;
use tests::conformance::scan_finds;
use tests::play::{Played, parameters, play, setup};

tests::conformance!(LAB);

#[test]
fn a_scan_finds_what_is_broken() {
    scan_finds(&LAB, &["all_at_once=on"], &["one index server is away by order"]);
}

fn quiet(seed: u64, set: &[&str], commands: &[&str]) -> Played {
    play(&LAB, setup(&LAB, seed, Level::None, END, set, commands))
}

fn broken(played: &Played) -> Vec<&'static str> {
    played.broken().into_iter().map(|(name, _)| name).collect()
}

/// The longest time without an answer from a moment on, in seconds.
fn seconds(played: &Played, from: u64) -> f64 {
    outage(played, Time::millis(from * 1_000)).seconds()
}

/// A large index: six seconds to load, longer than answers are good for.
#[test]
fn s3_2017_the_whole_index_restarted_at_once() {
    let path = ["load=6s", "on_path=on", "cost=10ms"];
    let refresh = |set: &[&str]| quiet(1, &[&path, set].concat(), &["3s refresh n1"]);
    let (at_once, rolling) = (refresh(&["all_at_once=on"]), refresh(&[]));
    assert!(broken(&at_once).contains(&"one index server is away by order"));
    let (outage, calm) = (seconds(&at_once, 0), seconds(&rolling, 0));
    assert!((6.0..7.0).contains(&outage), "restarted at once: nobody answered for {outage} s");
    assert!(calm < 1.0, "restarted one by one: nobody answered for {calm} s");
    assert!(broken(&rolling).is_empty());
}

/// Where storage servers keep their answers, an index may be away for as long as these are good.
#[test]
fn an_index_that_is_not_on_the_path_is_missed_later() {
    let refresh = |load| seconds(&quiet(1, &[load, "all_at_once=on"], &["3s refresh n1"]), 0);
    let (short, long) = (refresh("load=1s"), refresh("load=6s"));
    assert!(short < 1.0, "away for 1 s: nobody answered for {short} s");
    assert!((2.0..5.0).contains(&long), "away for 6 s: nobody answered for {long} s");
}

/// A storage server is paused over the end of its lease, and wakes to a request that has waited for it. Its clock says what
/// its timer has not said yet.
#[test]
fn who_wakes_after_its_lease_serves_nobody() {
    let served = |set: &[&str]| {
        let commands = ["1s cut n5 | n2 n3 n4", "3.97s pause n5 for 400ms", "3.975s get c1"];
        let played = quiet(1, &[&["storage=1", "requests=off"], set].concat(), &commands);
        (played.trace.story.operations[0].outcome == Outcome::Ok, broken(&played))
    };
    assert_eq!(served(&[]), (false, vec![]));
    assert_eq!(served(&["timer_trusted=on"]), (true, vec!["who serves knows what it belongs to"]));
}

/// Five seconds without a network, and then it is back. With pauses so is everybody soon after; without them nobody is, until
/// questions that nobody waits for are thrown away.
#[test]
fn dynamodb_2015_a_blip_and_everybody_asks_at_once() {
    const BLIP: &str = "5s cut n2 n3 n4 | n5 n6 n7 n8 n9 n10 n11 n12 n13 for 5s";
    for seed in 0..by_depth(1, 10) {
        let soon = seconds(&quiet(seed, &[], &[BLIP]), 11);
        assert!(soon < 2.0, "seed {seed}, with pauses: nobody answered for {soon} s");
        // Those whose questions were first in line after the blip are good for one lease more.
        let never = seconds(&quiet(seed, &["no_backoff=on"], &[BLIP]), 15);
        assert!(never > 14.9, "seed {seed}, without: nobody answered for {never} s");
        let then = seconds(&quiet(seed, &["no_backoff=on"], &[BLIP, "20s set shed=on"]), 21);
        assert!(then < 2.0, "seed {seed}, once stale questions are shed: nobody answered for {then} s");
    }
}

/// Without the blip all is well, pauses or not: the cause of the outage is the cause, and not two questions that came
/// together. Once answers have grown so that two of them do not fit into a time-out, these are cause enough.
#[test]
fn without_a_blip_all_is_well_as_long_as_two_answers_fit_into_a_time_out() {
    for seed in 0..by_depth(2, 30) {
        for set in [&[][..], &["no_backoff=on"], &["cost=140ms"]] {
            let outage = seconds(&quiet(seed, set, &[]), 0);
            assert!(outage < 1.0, "seed {seed}, {set:?}: nobody answered for {outage} s");
        }
    }
    let grown = ["no_backoff=on", "cost=140ms"];
    assert!((0..30).any(|seed| seconds(&quiet(seed, &grown, &[]), 0) > 10.0));
}

#[test]
fn leases_are_not_promised_where_there_are_none() {
    let promised = |set| {
        LAB.claims(&parameters(&LAB, &[set]))
            .iter()
            .any(|claim| claim.guarantee == "who serves knows what it belongs to")
    };
    assert!(promised("on_path=off") && !promised("on_path=on"));
}
