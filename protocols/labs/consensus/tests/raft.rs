//! Tests Raft under every fault that it claims to tolerate.

use consensus::raft::LAB;
use sim::command::chaos::ChaosLevel;
use sim::{Lab, Time};
use std::collections::BTreeSet;
use tests::run_helpers::{assert_guarantees_hold_under_chaos, build_run_setup, run_to_end};

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_leases_and_without_checked_quorums() {
    assert_guarantees_hold_under_chaos(&LAB, 120, &["reads=lease"]);
    assert_guarantees_hold_under_chaos(&LAB, 60, &["check_quorum=off"]);
}

#[test]
fn entries_kept_behind_a_snapshot_are_safe_too() {
    assert_guarantees_hold_under_chaos(
        &LAB,
        60,
        &["snapshot_every=5", "trailing_logs=12", "membership_churn=300ms", "spares=2"],
    );
}

#[test]
fn guarantees_hold_without_pre_vote_during_membership_changes() {
    for set in [&["prevote=off"][..], &["leader_stickiness=off"], &["prevote=off", "leader_stickiness=off"]] {
        assert_guarantees_hold_under_chaos(&LAB, 60, &[set, &["spares=2", "keys=3", "clients=4"]].concat());
    }
    assert_guarantees_hold_under_chaos(
        &LAB,
        60,
        &["nodes=3", "spares=2", "membership_churn=200ms", "snapshot_every=5"],
    );
}

#[test]
fn guarantees_hold_with_slow_replication() {
    assert_guarantees_hold_under_chaos(&LAB, 80, &["eager=off", "batch=1", "membership_churn=300ms"]);
}

#[test]
fn guarantees_hold_when_candidates_request_votes_before_fsync() {
    assert_guarantees_hold_under_chaos(&LAB, 80, &["parallel_votes=on"]);
    assert_guarantees_hold_under_chaos(
        &LAB,
        80,
        &["parallel_votes=on", "prevote=off", "sync_min=1ms", "sync_max=40ms"],
    );
}

#[test]
fn guarantees_hold_with_zero_latency_and_constant_churn() {
    let still =
        ["latency_min=0s", "latency_max=0s", "sync_min=0s", "sync_max=0s", "work=0s", "think_time=1ms"];
    let busy = ["nodes=9", "clients=12", "membership_churn=1ms", "snapshot_every=1", "batch=1"];
    let set = [&still[..], &busy].concat();
    let played = run_to_end(
        &LAB,
        build_run_setup(
            &LAB,
            3,
            ChaosLevel::High,
            Time::millis(testkit::pick_by_test_depth(200, 1_000)),
            &set,
            &[],
        ),
    );
    assert!(played.violations().is_empty(), "{:?}", played.violations());
}

/// Raft does not tolerate Byzantine nodes. They may violate its guarantees, but no lie may end a run early.
#[test]
fn byzantine_nodes_break_guarantees_without_aborting_the_run() {
    for lie in LAB.lies() {
        let mut broken = BTreeSet::new();
        for seed in 0..12 {
            let command = format!("1s lie n{} {lie} for 15s", seed % 5 + 1);
            let end = Time::millis(30_000);
            let played =
                run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::Medium, end, &[], &[&command]));
            broken.extend(played.violations().into_iter().map(|(name, _)| name.to_owned()));
            broken.insert(played.main_guarantee_verdict());
        }
        let breaks: &[&str] = match *lie {
            "equivocate" | "forge-entries" => &["not linearizable", "state-machine-safety"],
            "vote-twice" => &["one-vote-per-term"],
            _ => &[],
        };
        assert!(breaks.iter().all(|name| broken.contains(*name)), "{lie}: {broken:?}");
    }
}

#[test]
fn nothing_breaks_when_the_leader_blocks_on_fsync() {
    assert_guarantees_hold_under_chaos(&LAB, 80, &["blocking_fsync=on"]);
    assert_guarantees_hold_under_chaos(&LAB, 40, &["blocking_fsync=on", "reads=lease", "sync_max=40ms"]);
}

#[test]
fn a_slow_disk_deposes_the_leader_only_if_heartbeats_wait_for_it() {
    let elections = |set: &str, commands: &[&str]| {
        let played = run_to_end(
            &LAB,
            build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(8_000), &[set], commands),
        );
        assert_eq!(
            (played.violations(), played.main_guarantee_verdict()),
            (vec![], "linearizable".to_owned())
        );
        sim::kit::count_facts_named(&played.trace, "leader")
    };
    let stall = ["2s disk @leader slow 400x"];
    assert_eq!(elections("blocking_fsync=on", &[]), 1.0);
    assert_eq!(elections("blocking_fsync=off", &stall), 1.0);
    assert!(elections("blocking_fsync=on", &stall) > 1.0);
}

/// The write is acknowledged in term 2. It survives only on n1, which is down.
#[test]
fn a_wiped_leader_loses_a_write_in_a_lower_or_equal_term() {
    use consensus::raft::checks::invariants::Invariant;
    use consensus::raft::fact::Fact;
    let wipe = [
        "10ms fire n1 election",
        "0.4s crash n1",
        "0.41s restart n1",
        "1.5s put c1 list=milk",
        "2.5s crash n1",
        "2.5s crash n2",
        "2.5s disk n2 wipe",
        "2.5s crash n3",
        "2.5s disk n3 wipe",
        "2.6s restart n2",
        "2.6s restart n3",
    ];
    for (election, expected_term) in [(&["2.8s fire n3 election"][..], 1), (&[][..], 2)] {
        let (set, commands) = (["load=off", "nodes=3"], [&wipe[..], election].concat());
        let played = run_to_end(
            &LAB,
            build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(6_000), &set, &commands),
        );
        let terms = played.trace.facts_of_type::<Fact>().filter_map(|(_, _, fact)| match fact {
            Fact::Leader { term, .. } => Some(term.0),
            _ => None,
        });
        assert_eq!(terms.collect::<Vec<_>>(), [1, 2, expected_term]);
        assert!(played.violations().iter().any(|(name, _)| *name == Invariant::Durability.name()));
    }
}
