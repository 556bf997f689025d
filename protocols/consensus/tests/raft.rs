//! Raft under every fault it claims to stand.

use consensus::raft::LAB;
use sim::chaos::Level;
use sim::{Lab, Time};
use std::collections::BTreeSet;
use tests::play::{play, setup, sound};

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_leases_and_without_checked_quorums() {
    sound(&LAB, 120, &["reads=lease"]);
    sound(&LAB, 60, &["check_quorum=off"]);
}

#[test]
fn entries_kept_behind_a_snapshot_are_safe_too() {
    sound(&LAB, 60, &["snapshot_every=5", "trailing=12", "churn=300ms", "spares=2"]);
}

#[test]
fn nothing_breaks_without_pre_vote_where_members_come_and_go() {
    for set in [&["prevote=off"][..], &["sticky=off"], &["prevote=off", "sticky=off"]] {
        sound(&LAB, 60, &[set, &["spares=2", "keys=3", "clients=4"]].concat());
    }
    sound(&LAB, 60, &["nodes=3", "spares=2", "churn=200ms", "snapshot_every=5"]);
}

#[test]
fn entries_that_travel_slowly_are_safe_too() {
    sound(&LAB, 80, &["eager=off", "batch=1", "churn=300ms"]);
}

#[test]
fn nothing_breaks_where_candidates_ask_while_they_write() {
    sound(&LAB, 80, &["parallel_votes=on"]);
    sound(&LAB, 80, &["parallel_votes=on", "prevote=off", "sync_min=1ms", "sync_max=40ms"]);
}

#[test]
fn nothing_breaks_where_no_time_passes_and_members_keep_changing() {
    let still = ["latency_min=0s", "latency_max=0s", "sync_min=0s", "sync_max=0s", "work=0s", "think=1ms"];
    let busy = ["nodes=9", "clients=12", "churn=1ms", "snapshot_every=1", "batch=1"];
    let set = [&still[..], &busy].concat();
    let played =
        play(&LAB, setup(&LAB, 3, Level::High, Time::millis(testkit::by_depth(200, 1_000)), &set, &[]));
    assert!(played.broken().is_empty(), "{:?}", played.broken());
}

/// Raft stands no liar. Under lies of every kind promises break, and no run comes to an end before its time.
#[test]
fn lies_break_what_was_promised_and_no_run() {
    for lie in LAB.lies() {
        let mut broken = BTreeSet::new();
        for seed in 0..12 {
            let command = format!("1s lie n{} {lie} for 15s", seed % 5 + 1);
            let end = Time::millis(30_000);
            let played = play(&LAB, setup(&LAB, seed, Level::Medium, end, &[], &[&command]));
            broken.extend(played.broken().into_iter().map(|(name, _)| name.to_owned()));
            broken.insert(played.verdict());
        }
        let breaks: &[&str] = match *lie {
            "equivocate" | "swap" => &["not linearizable", "all apply the same entry at an index"],
            "vote-twice" => &["at most one vote a term"],
            _ => &[],
        };
        assert!(breaks.iter().all(|name| broken.contains(*name)), "{lie}: {broken:?}");
    }
}

#[test]
fn nothing_breaks_when_the_leader_blocks_on_fsync() {
    sound(&LAB, 80, &["blocking_fsync=on"]);
    sound(&LAB, 40, &["blocking_fsync=on", "reads=lease", "sync_max=40ms"]);
}

#[test]
fn a_slow_disk_deposes_the_leader_only_if_heartbeats_wait_for_it() {
    let elections = |set: &str, commands: &[&str]| {
        let played = play(&LAB, setup(&LAB, 1, Level::None, Time::millis(8_000), &[set], commands));
        assert_eq!((played.broken(), played.verdict()), (vec![], "linearizable".to_owned()));
        sim::kit::facts(&played.trace, "leader")
    };
    let stall = ["2s disk @leader slow 400x"];
    assert_eq!(elections("blocking_fsync=on", &[]), 1.0);
    assert_eq!(elections("blocking_fsync=off", &stall), 1.0);
    assert!(elections("blocking_fsync=on", &stall) > 1.0);
}
