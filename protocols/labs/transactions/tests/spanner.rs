//! Tests Spanner under every fault that it claims to tolerate.

use sim::command::chaos::ChaosLevel;
use sim::command::parse_timed_command;
use sim::{ActorId, Time};
use std::collections::BTreeSet;
use testkit::pick_by_test_depth;
use tests::run_helpers::{
    assert_guarantees_hold_under_chaos, build_run_setup, high_chaos_run, run_to_end, violated_guarantees,
};
use transactions::spanner::LAB;

/// Under these settings, a new leader that ignores the old lease assigns decreasing timestamps.
const FALLING_TIMESTAMPS: &[&str] = &[
    "groups=1",
    "clients=8",
    "think_time=20ms",
    "reads_share=0",
    "uncertainty=400ms",
    "lease=4s",
    "old_lease_ignored=on",
];

tests::conformance!(LAB, scan_fires_with = (FALLING_TIMESTAMPS, &["500ms partition n1 | n2"]));

#[test]
fn nothing_breaks_under_contention() {
    assert_guarantees_hold_under_chaos(
        &LAB,
        100,
        &["clients=8", "think_time=60ms", "reads_share=20", "uncertainty=5ms"],
    );
}

#[test]
fn nothing_breaks_with_stale_reads() {
    assert_guarantees_hold_under_chaos(
        &LAB,
        100,
        &["read_mode=stale", "staleness=50ms", "reads_share=70", "clients=6"],
    );
}

/// The guarantees violated in a run without chaos, with these settings and commands.
fn broken_by(seed: u64, set: &[&str], done: &[&str]) -> BTreeSet<&'static str> {
    let mut run = high_chaos_run(&LAB);
    run.chaos = ChaosLevel::None;
    set.iter().for_each(|set| run.parameters.assign(set).unwrap());
    run.commands = done.iter().map(|done| parse_timed_command(done).unwrap()).collect();
    run.end = Time::millis(12_000);
    violated_guarantees(&run, seed)
}

/// n1 stays the leader, but must move to a higher ballot because n4 and n5 have promised one to another
/// candidate. A commit that it has just timestamped must still stay hidden until that timestamp has passed.
#[test]
fn a_leader_that_changes_ballot_waits_out_its_own_timestamps() {
    let set = ["load=off", "groups=1", "replicas=5", "uncertainty=500ms", "lease=2500ms"];
    let done = [
        "1s partition n1 | n4 n5",
        "6s add c1 ann 60",
        "6.06s reconnect",
        "6.36s read c2 ann to n1",
        "6.36s read c3 ann to n1",
    ];
    for seed in 0..pick_by_test_depth(3, 30) {
        assert!(broken_by(seed, &set, &done).is_empty(), "seed {seed}");
    }
}

/// n1 and n2 are partitioned from each other, and n3 votes for each in turn.
#[test]
fn timestamps_decrease_if_the_old_lease_is_ignored() {
    let set = ["groups=1", "clients=8", "think_time=20ms", "reads_share=0", "uncertainty=400ms", "lease=4s"];
    let cut = ["500ms partition n1 | n2"];
    let mistake = [&set[..], &["old_lease_ignored=on"]].concat();
    assert!((0..5).any(|seed| broken_by(seed, &mistake, &cut).contains("monotonic-timestamps")));
    assert!((0..pick_by_test_depth(1, 5)).all(|seed| broken_by(seed, &set, &cut).is_empty()));
}

/// One group with a log that grows by dozens of records per second.
const BUSY: &[&str] =
    &["groups=1", "think_time=1ms", "reads_share=0", "uncertainty=1ms", "households=8", "opening=10000"];

#[test]
fn heartbeats_to_a_crashed_replica_stop_carrying_the_log() {
    let played = run_to_end(
        &LAB,
        build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(4_000), BUSY, &["100ms crash n3"]),
    );
    // A message is routine only if it has no records. There are 20 heartbeats in the last second.
    let late = played.trace.timeline.arrows.iter().filter(|arrow| arrow.sent > Time::millis(3_000));
    assert!(late.filter(|arrow| arrow.to == ActorId::node(3) && arrow.routine).count() >= 19);
}

/// n3 misses far more records than a heartbeat resends. After n2 crashes, nothing commits unless n3 has caught up.
#[test]
fn a_replica_that_lags_far_behind_catches_up() {
    let commands = ["100ms crash n3", "3s restart n3", "3.5s crash n2"];
    let played =
        run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(4_000), BUSY, &commands));
    let commits = || played.trace.facts.iter().filter(|fact| fact.name == "acknowledged");
    assert!(commits().filter(|fact| fact.at < Time::millis(3_000)).count() > 100);
    assert!(commits().any(|fact| fact.at > Time::millis(3_700)));
    assert!(played.violations().is_empty());
}
