//! Tests two-phase commit under every fault that it claims to tolerate.

use sim::command::chaos::ChaosLevel;
use sim::{ActorId, Lab, Time};
use tests::conformance::assert_full_scan_detects_violations;
use tests::run_helpers::{
    assert_guarantees_hold_under_chaos, build_run_setup, parameters_with_overrides, run_to_end,
};
use transactions::two_phase::LAB;

tests::conformance!(LAB);

#[test]
fn nothing_breaks_with_deadlock_timeouts() {
    assert_guarantees_hold_under_chaos(
        &LAB,
        100,
        &["deadlocks=timeout", "cooperative=off", "coordinators=1"],
    );
}

#[test]
fn nothing_breaks_under_contention() {
    assert_guarantees_hold_under_chaos(
        &LAB,
        150,
        &["accounts=2", "shards=2", "clients=5", "think_time=50ms", "audits=40"],
    );
}

#[test]
fn a_scan_finds_what_is_broken() {
    assert_full_scan_detects_violations(&LAB, &["abort_in_doubt=on"], &["atomic", "conservation"]);
}

/// The times at which a node recorded facts with this name, in a run without background load.
fn fact_times(seed: u64, seconds: u64, set: &[&str], commands: &[&str], name: &str, node: u16) -> Vec<Time> {
    let set = [&["load=off", "clients=2"], set].concat();
    let played = run_to_end(
        &LAB,
        build_run_setup(&LAB, seed, ChaosLevel::None, Time::millis(seconds * 1_000), &set, commands),
    );
    let facts = played.trace.facts.iter();
    facts.filter(|fact| fact.name == name && fact.actor == ActorId::node(node)).map(|fact| fact.at).collect()
}

/// n3 has aborted and forgotten the transaction, the coordinator has crashed, and n2 has voted yes.
#[test]
fn a_peer_that_forgot_an_abort_still_unblocks_an_in_doubt_participant() {
    let set = ["coordinators=1", "shards=2", "accounts=4", "inquiry_interval=2s"];
    let commands = [
        "50ms drop next 1 n3→n1 vote",
        "50ms drop next 9 n1→n2 abort",
        "60ms transfer c1 rent→food 20",
        "1s transfer c2 books→fuel 5",
        "1500ms crash n1",
        "5900ms audit c1",
    ];
    let aborted = fact_times(1, 6, &set, &commands, "aborted", 2);
    assert!(aborted.first().is_some_and(|at| *at < Time::millis(4_000)), "{aborted:?}");
}

/// n3 restarts with a lock for T1, which is younger than T2, so wait-die lets T2 wait for it.
#[test]
fn a_recovered_lock_keeps_its_age() {
    let commands = [
        "50ms hold n2→n3",
        "50ms hold n2→n4",
        "60ms transfer c2 rent→food 10 to n2",
        "150ms transfer c1 rent→food 20 to n1",
        "150ms drop next 10 n1→n3 commit",
        "400ms partition n3→n1",
        "400ms partition n3→n4",
        "400ms crash n3",
        "420ms restart n3",
        "440ms release",
    ];
    let set = ["shards=2", "accounts=2", "vote_timeout=2s"];
    assert!(fact_times(3, 2, &set, &commands, "died", 3).is_empty());
    assert!(!fact_times(3, 2, &set, &commands, "waits", 3).is_empty());
}

#[test]
fn termination_is_not_claimed_under_overload() {
    let promised = |set: &[&str]| {
        LAB.claims(&parameters_with_overrides(&LAB, set)).iter().any(|claim| claim.guarantee == "termination")
    };
    assert!(promised(&[]) && !promised(&["work=50ms", "resend=5ms", "inquiry_interval=5ms"]));
}

/// The coordinator refuses a transfer, loses its disk, and commits the client's retry.
#[test]
fn a_refused_transfer_that_commits_violates_atomicity() {
    // The delayed refusal arrives before the commit, or after it.
    for release in ["2.15s release", "3s release"] {
        let commands = [
            "0.5s hold n1->c1",
            "1s transfer c1 rent->food 150",
            "1.2s pause c1",
            "1.3s transfer c2 fuel->rent 90",
            "1.6s crash n1",
            "1.6s disk n1 wipe",
            "1.7s restart n1",
            "1.8s audit c3 to n1",
            "2.1s resume c1",
            release,
        ];
        let setup = build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(4_000), &["load=off"], &commands);
        let violations = run_to_end(&LAB, setup).violations();
        assert!(matches!(violations[..], [("atomic", _)]), "{release}: {violations:?}");
    }
}
