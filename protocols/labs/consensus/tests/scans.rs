//! Every invariant that the Raft and PBFT scans check is found in a run that violates it, and the monitor reports it too.

use consensus::{pbft, raft};
use sim::command::chaos::ChaosLevel;
use sim::trace::TraceRecorder;
use sim::{Lab, RunPosition, Time, Trace};
use std::collections::BTreeSet;
use tests::run_helpers::build_run_setup;

/// The invariants that a scan every 20 ms finds broken.
fn scanned(lab: &'static dyn Lab, seconds: u64, set: &[&str], commands: &[&str]) -> BTreeSet<&'static str> {
    let mut running =
        lab.start(build_run_setup(lab, 1, ChaosLevel::None, Time::millis(seconds * 1_000), set, commands));
    let (mut trace, mut found) = (Trace::default(), BTreeSet::new());
    for tick in 1..=seconds * 50 {
        running.advance(
            RunPosition::end_of(Time::millis(tick * 20)),
            u64::MAX,
            &mut TraceRecorder::for_trace(&mut trace),
        );
        for (name, sentence) in running.scan() {
            let reported = trace.violations.iter().any(|v| lab.invariants()[v.invariant].name == name);
            assert!(reported, "only the scan saw that {sentence}");
            found.insert(name);
        }
    }
    found
}

#[test]
fn the_raft_scan_finds_logs_that_a_lying_leader_made_different() {
    use raft::checks::invariants::Invariant::{LogMatching, StateMachineSafety};
    assert_eq!(scanned(&raft::LAB, 3, &[], &[]), BTreeSet::new());
    let found = scanned(&raft::LAB, 3, &[], &["1s byzantine @leader equivocate"]);
    assert_eq!(found, [LogMatching.name(), StateMachineSafety.name()].into());
}

/// n1 and n2 lose their disks and elect a leader for term 1 again, and then one for term 2. n3 still has the committed write.
#[test]
fn the_raft_scan_finds_leaders_elected_by_nodes_that_lost_their_disks() {
    use raft::checks::invariants::Invariant::{ElectionSafety, LeaderCompleteness};
    let commands = [
        "1s put c1 list=milk",
        "2s disk n1 wipe",
        "2s disk n2 wipe",
        "2s restart n1",
        "2s restart n2",
        "2s partition n3 | n1 n2",
        "3.5s crash n1",
        "3.6s restart n1",
    ];
    let found = scanned(&raft::LAB, 6, &["nodes=3", "load=off", "check_quorum=off"], &commands);
    assert!(found.contains(ElectionSafety.name()) && found.contains(LeaderCompleteness.name()), "{found:?}");
}

#[test]
fn the_pbft_scan_finds_replicas_that_weak_quorums_let_diverge() {
    use pbft::checks::invariants::Invariant::{Agreement, CheckpointAgreement, UniquePrepare};
    let found = |quorums, checkpoints| {
        scanned(&pbft::LAB, 2, &["signatures=tags", quorums, checkpoints], &["0s byzantine n1 equivocate"])
    };
    assert_eq!(found("weak_quorums=off", "checkpoint_every=1"), BTreeSet::new());
    assert!(found("weak_quorums=on", "checkpoint_every=1").contains(CheckpointAgreement.name()));
    let found = found("weak_quorums=on", "checkpoint_every=10");
    assert!(found.contains(Agreement.name()) && found.contains(UniquePrepare.name()), "{found:?}");
}
