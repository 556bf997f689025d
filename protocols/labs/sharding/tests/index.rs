//! Tests of the metadata outage lab under all the faults that it tolerates, and reproductions of the two outages.

use crate::{END, outage};
use sharding::index::LAB;
use sharding::index::fact::Fact;
use sim::command::chaos::ChaosLevel;
use sim::trace::timeline_data::OperationOutcome;
use sim::{Lab, Time};
use testkit::pick_by_test_depth;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{FinishedRun, build_run_setup, parameters_with_overrides, run_to_end};

tests::conformance!(LAB);

#[test]
fn a_scan_finds_what_is_broken() {
    assert_full_scan_detects_violations(&LAB, &["restart_all_at_once=on"], &["rolling-restart"]);
}

fn play_without_chaos(seed: u64, set: &[&str], commands: &[&str]) -> FinishedRun {
    run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::None, END, set, commands))
}

fn broken(played: &FinishedRun) -> Vec<&'static str> {
    played.violations().into_iter().map(|(name, _)| name).collect()
}

/// The longest period after second `from` in which no request succeeded, in seconds.
fn outage_seconds(played: &FinishedRun, from: u64) -> f64 {
    outage(played, Time::millis(from * 1_000)).seconds()
}

/// A large index takes six seconds to load, which is longer than a lease lasts.
#[test]
fn s3_2017_the_whole_index_restarted_at_once() {
    let path = ["load=6s", "on_path=on", "lookup_time=10ms"];
    let refresh = |set: &[&str]| play_without_chaos(1, &[&path, set].concat(), &["3s refresh n1"]);
    let (at_once, rolling) = (refresh(&["restart_all_at_once=on"]), refresh(&[]));
    assert!(broken(&at_once).contains(&"rolling-restart"));
    let (outage, calm) = (outage_seconds(&at_once, 0), outage_seconds(&rolling, 0));
    assert!((6.0..7.0).contains(&outage), "restarted at once: nobody answered for {outage} s");
    assert!(calm < 1.0, "restarted one by one: nobody answered for {calm} s");
    assert!(broken(&rolling).is_empty());
}

/// With leases, clients notice an index outage only once it outlasts the leases.
#[test]
fn leases_mask_a_short_index_outage() {
    let refresh = |load| {
        outage_seconds(&play_without_chaos(1, &[load, "restart_all_at_once=on"], &["3s refresh n1"]), 0)
    };
    let (short, long) = (refresh("load=1s"), refresh("load=6s"));
    assert!(short < 1.0, "away for 1 s: nobody answered for {short} s");
    assert!((2.0..5.0).contains(&long), "away for 6 s: nobody answered for {long} s");
}

/// A storage server is paused past the end of its lease, and resumes with a request waiting. Its clock shows that the lease has
/// expired before its timer fires.
#[test]
fn a_server_paused_past_its_lease_rejects_requests() {
    let served = |set: &[&str]| {
        let commands = ["1s partition n5 | n2 n3 n4", "3.97s pause n5 for 400ms", "3.975s get c1"];
        let played =
            play_without_chaos(1, &[&["storage_servers=1", "requests=off"], set].concat(), &commands);
        (played.trace.timeline.operations[0].outcome == OperationOutcome::Ok, broken(&played))
    };
    assert_eq!(served(&[]), (false, vec![]));
    assert_eq!(served(&["timer_trusted=on"]), (true, vec!["valid-lease"]));
}

/// A five-second partition heals. With backoff, the storage servers recover soon afterwards. Without it they never do, until load
/// shedding is turned on.
#[test]
fn dynamodb_2015_a_brief_partition_causes_a_thundering_herd() {
    const BLIP: &str = "5s partition n2 n3 n4 | n5 n6 n7 n8 n9 n10 n11 n12 n13 for 5s";
    for seed in 0..pick_by_test_depth(1, 10) {
        let soon = outage_seconds(&play_without_chaos(seed, &[], &[BLIP]), 11);
        assert!(soon < 2.0, "seed {seed}, with pauses: nobody answered for {soon} s");
        // The servers whose lookups were first in the queue after the partition get one more lease.
        let never = outage_seconds(&play_without_chaos(seed, &["no_backoff=on"], &[BLIP]), 15);
        assert!(never > 14.9, "seed {seed}, without: nobody answered for {never} s");
        let then = outage_seconds(
            &play_without_chaos(seed, &["no_backoff=on"], &[BLIP, "20s set load_shedding=on"]),
            21,
        );
        assert!(then < 2.0, "seed {seed}, once stale questions are shed: nobody answered for {then} s");
    }
}

/// Without the partition there is no outage, with or without backoff, so the partition is the real trigger. But once two lookups
/// no longer fit into one timeout, a chance collision is enough.
#[test]
fn no_outage_without_a_trigger_while_two_lookups_fit_in_a_timeout() {
    for seed in 0..pick_by_test_depth(2, 30) {
        for set in [&[][..], &["no_backoff=on"], &["lookup_time=140ms"]] {
            let outage = outage_seconds(&play_without_chaos(seed, set, &[]), 0);
            assert!(outage < 1.0, "seed {seed}, {set:?}: nobody answered for {outage} s");
        }
    }
    let grown = ["no_backoff=on", "lookup_time=140ms"];
    assert!((0..30).any(|seed| outage_seconds(&play_without_chaos(seed, &grown, &[]), 0) > 10.0));
}

#[test]
fn lease_validity_is_not_claimed_without_leases() {
    let promised = |set| {
        LAB.claims(&parameters_with_overrides(&LAB, &[set]))
            .iter()
            .any(|claim| claim.guarantee == "valid-lease")
    };
    assert!(promised("on_path=off") && !promised("on_path=on"));
}

#[test]
fn a_delayed_report_from_a_crashed_server_allows_no_restart() {
    let restarts = |commands: &[&str]| {
        let played =
            run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(7_000), &[], commands));
        played.trace.facts_of_type::<Fact>().any(|(_, _, fact)| matches!(fact, Fact::RestartSent { .. }))
    };
    assert!(restarts(&["1s hold n3->n1", "4s refresh n2", "5s release"]));
    assert!(!restarts(&["1s hold n3->n1", "2s crash n3", "4s refresh n2", "5s release"]));
    assert!(restarts(&["0s clock n1 drift 50000ppm", "0s clock n3 drift -50000ppm", "6s refresh n2"]));
}
