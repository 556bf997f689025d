//! Tests Dynamo under every fault that it claims to tolerate.

use crate::support::{broken, facts, last_output, scripted, shown_as_wrong};
use replication::dynamo::LAB;
use replication::dynamo::checks::invariants::Invariant;
use sim::command::chaos::ChaosLevel;
use sim::{Lab, Time};
use testkit::pick_by_test_depth;
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{
    assert_guarantees_hold_under_chaos, build_run_setup, parameters_with_overrides, run_to_end,
};

const END: Time = Time::millis(30_000);

tests::conformance!(LAB);

#[test]
fn a_strict_quorum_reads_acknowledged_writes_despite_faults() {
    let reached = assert_guarantees_hold_under_chaos(&LAB, 150, &["quorum=strict"]);
    assert!(!reached.contains(Invariant::StaleRead.name()));
    assert_guarantees_hold_under_chaos(
        &LAB,
        60,
        &["quorum=strict", "n=5", "r=2", "w=4", "nodes=7", "keys=1", "clients=5", "think_time=80ms"],
    );
}

#[test]
fn blocking_read_repair_makes_reads_monotonic() {
    let set = ["quorum=strict", "read_repair=before"];
    assert_guarantees_hold_under_chaos(&LAB, 150, &set);
    assert_guarantees_hold_under_chaos(
        &LAB,
        60,
        &[&set[..], &["keys=1", "clients=6", "think_time=50ms", "sync_max=100ms"]].concat(),
    );
}

#[test]
fn guarantees_hold_with_timestamps_from_correct_clocks() {
    assert_guarantees_hold_under_chaos(&LAB, 120, &["conflicts=newest"]);
}

#[test]
fn guarantees_hold_under_membership_changes() {
    // With one replica, the node that takes over a key may be handing it back at the same time.
    assert_guarantees_hold_under_chaos(&LAB, 150, &["n=1"]);
    assert_guarantees_hold_under_chaos(&LAB, 60, &["n=2", "r=1", "w=1", "spares=3"]);
    assert_guarantees_hold_under_chaos(&LAB, 40, &["nodes=9", "points=1", "coordinator=contacted"]);
}

#[test]
fn a_scan_finds_violations_and_agrees_with_the_monitor() {
    assert_full_scan_detects_violations(&LAB, &["no_dots=on"], &[Invariant::Durability.name()]);
    for set in [&["n=1"][..], &["quorum=strict", "read_repair=before"], &["n=2", "r=1", "w=1", "spares=3"]] {
        for seed in 0..pick_by_test_depth(1, 20) {
            run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::High, END, set, &[]))
                .assert_monitor_reported_all_violations(seed);
        }
    }
}

/// Each pothole must break the specific guarantee that it is known for, not just any guarantee.
#[test]
fn potholes_break_what_they_are_known_for() {
    let breaks = |set: &str, known_seed: u64, invariant: Invariant| {
        let one = |seed| run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::High, END, &[set], &[]));
        let found = std::iter::once(known_seed)
            .chain(0..300)
            .any(|seed| one(seed).violations().iter().any(|(name, _)| *name == invariant.name()));
        assert!(found, "{set} never broke “{}”", invariant.name());
    };
    breaks("weak_quorum=on", 0, Invariant::FreshReads);
    breaks("fallbacks_count=on", 1, Invariant::FreshReads);
    breaks("last_write_wins=on", 0, Invariant::Durability);
    breaks("no_repair=on", 0, Invariant::ReplicaConvergence);
    breaks("no_tombstones=on", 0, Invariant::NoResurrection);
    breaks("no_dots=on", 0, Invariant::Durability);
    breaks("ack_before_fsync=on", 33, Invariant::Durability);
}

/// With a sloppy quorum, any three of five nodes keep serving requests without the other two.
#[test]
fn a_majority_makes_progress_with_a_sloppy_quorum() {
    let claims = LAB.claims(&parameters_with_overrides(&LAB, &[]));
    let progress = claims.iter().find(|claim| claim.guarantee == "progress").unwrap();
    assert!(progress.partial_heal);
    for (at, down) in ["n1 n2", "n2 n3", "n1 n3", "n4 n5", "n3 n5"].iter().enumerate() {
        let (first, second) = down.split_once(' ').unwrap();
        let crashes = [format!("2s crash {first}"), format!("2s crash {second}")];
        let crashes: Vec<&str> = crashes.iter().map(String::as_str).collect();
        let played = run_to_end(&LAB, build_run_setup(&LAB, at as u64, ChaosLevel::None, END, &[], &crashes));
        assert_eq!(played.violations(), Vec::new());
        let mut last = Time::millis(2_000);
        let answers = played
            .trace
            .timeline
            .operations
            .iter()
            .filter(|o| o.outcome == sim::trace::timeline_data::OperationOutcome::Ok);
        let mut times: Vec<Time> = answers.filter_map(|o| o.completed).filter(|at| *at > last).collect();
        times.sort();
        for at in times.into_iter().chain([END]) {
            assert!(
                at.since(last) <= progress.within.unwrap(),
                "{down} down, nobody answered from {last} to {at}"
            );
            last = at;
        }
    }
}

#[test]
fn a_value_that_returns_after_its_tombstone_is_purged_is_reported_with_the_cause() {
    let commands = [
        "1s put c1 list=milk",
        "2s crash n3",
        "2.5s get c1 list to n1",
        "3s del c1 list to n1",
        "9s restart n3",
        "13s get c2 list",
    ];
    let set = "nodes=3 quorum=strict handoff_interval=0s";
    let played = scripted(&LAB, 15, &format!("{set} gc_grace=2s"), &commands);
    assert_eq!(last_output(&played).as_deref(), Some("milk"));
    assert_eq!(broken(&played), [Invariant::NoResurrection.name(), Invariant::NoResurrectedReads.name()]);
    assert!(played.violations().iter().all(|(_, sentence)| sentence.contains("tombstone was purged")));
    assert_eq!(broken(&scripted(&LAB, 15, &format!("{set} gc_grace=10s"), &commands)), [""; 0]);
}

#[test]
fn a_value_that_is_deleted_without_a_tombstone_is_not_a_lost_write() {
    let commands = ["1s put c1 list=milk", "2s get c1 list", "3s del c1 list"];
    assert_eq!(broken(&scripted(&LAB, 4, "n=1 r=1 w=1 no_tombstones=on", &commands)), [""; 0]);
}

#[test]
fn of_two_lost_writes_the_picture_shows_the_one_that_is_reported() {
    let commands = ["1s put c1 a=milk", "2s put c2 b=tea", "3s disk n1 wipe", "3.5s restart n1"];
    let played = scripted(&LAB, 4, "nodes=1 n=1 r=1 w=1", &commands);
    assert!(played.violations()[0].1.contains("milk"));
    assert!(shown_as_wrong(&played).concat().contains("milk"));
}

#[test]
fn replicas_that_never_converge_are_reported_when_nothing_else_happens() {
    let commands = ["0.5s crash n3", "1s put c1 list=milk to n1", "2s restart n3"];
    assert_eq!(
        broken(&scripted(&LAB, 10, "nodes=3 no_repair=on", &commands)),
        [Invariant::ReplicaConvergence.name()]
    );
    assert_eq!(broken(&scripted(&LAB, 10, "nodes=3", &commands)), [""; 0]);
}

#[test]
fn a_stale_read_after_a_membership_change_is_reported() {
    let set = "nodes=2 n=1 r=1 w=1 quorum=strict handoff_interval=0s anti_entropy_interval=0s";
    let stale = ["n1", "n2"].map(|node| {
        let leave = format!("2s leave {node}");
        let played = scripted(&LAB, 6, set, &["1s put c1 list=milk", &leave, "4s get c2 list"]);
        let is_stale = last_output(&played).as_deref() != Some("milk");
        assert_eq!(broken(&played).contains(&Invariant::FreshReads.name()), is_stale, "{leave}");
        is_stale
    });
    assert!(stale.contains(&true));
}

#[test]
fn a_membership_command_that_changes_nothing_says_why() {
    let played = scripted(&LAB, 3, "", &["0.5s join n1", "1s leave n5", "2s leave n5"]);
    let reasons = [
        "n1 ignores the command, because n1 is already a member",
        "n5 ignores the command, because n5 is not a member",
    ];
    assert_eq!(facts(&played, "declined"), reasons);
}

#[test]
fn the_whiteboard_marks_a_stale_read() {
    let commands = [
        "50ms put c1 list=milk to n1",
        "1s link n1→n2 delay 300ms",
        "1s put c1 list=tea to n1",
        "1.1s get c2 list to n2",
    ];
    let wrong = |set| shown_as_wrong(&scripted(&LAB, 2, set, &commands));
    assert!(wrong("r=1")[1].starts_with("Stale read: c2 got milk, although c1's"));
    assert_eq!(wrong("r=2"), [""; 0]);
}
