//! Dynamo under every fault it claims to stand.

use replication::dynamo::LAB;
use replication::dynamo::invariants::Invariant;
use sim::chaos::Level;
use sim::{Lab, Time};
use testkit::by_depth;
use tests::conformance::scan_finds;
use tests::play::{parameters, play, setup, sound};

const END: Time = Time::millis(30_000);

tests::conformance!(LAB);

#[test]
fn a_strict_quorum_reads_what_was_acknowledged_whatever_fails() {
    let reached = sound(&LAB, 150, &["quorum=strict"]);
    assert!(!reached.contains(Invariant::Stale.name()));
    sound(&LAB, 60, &["quorum=strict", "n=5", "r=2", "w=4", "nodes=7", "keys=1", "clients=5", "think=80ms"]);
}

#[test]
fn repaired_before_the_answer_reads_do_not_go_back() {
    let set = ["quorum=strict", "read_repair=before"];
    sound(&LAB, 150, &set);
    sound(&LAB, 60, &[&set[..], &["keys=1", "clients=6", "think=50ms", "sync_max=100ms"]].concat());
}

#[test]
fn nothing_breaks_where_right_clocks_decide() {
    sound(&LAB, 120, &["conflicts=newest"]);
}

#[test]
fn nothing_breaks_where_members_come_and_go() {
    // With one copy, whoever takes a key over may be giving it back at the same time.
    sound(&LAB, 150, &["n=1"]);
    sound(&LAB, 60, &["n=2", "r=1", "w=1", "spares=3"]);
    sound(&LAB, 40, &["nodes=9", "points=1", "coordinator=asked"]);
}

#[test]
fn a_scan_finds_what_is_broken_and_nothing_else() {
    scan_finds(&LAB, &["no_dots=on"], &[Invariant::Survives.name()]);
    for set in [&["n=1"][..], &["quorum=strict", "read_repair=before"], &["n=2", "r=1", "w=1", "spares=3"]] {
        for seed in 0..by_depth(1, 20) {
            play(&LAB, setup(&LAB, seed, Level::High, END, set, &[])).scan_agrees(seed);
        }
    }
}

/// What the mistakes are known for, and not only something.
#[test]
fn potholes_break_what_they_are_known_for() {
    let breaks = |set: &str, invariant: Invariant| {
        let one = |seed| play(&LAB, setup(&LAB, seed, Level::High, END, &[set], &[]));
        let found = (0..300).any(|seed| one(seed).broken().iter().any(|(name, _)| *name == invariant.name()));
        assert!(found, "{set} never broke “{}”", invariant.name());
    };
    breaks("weak_quorum=on", Invariant::Fresh);
    breaks("fallbacks_count=on", Invariant::Fresh);
    breaks("newest_wins=on", Invariant::Survives);
    breaks("no_repair=on", Invariant::Alike);
    breaks("no_tombstones=on", Invariant::Gone);
    breaks("no_dots=on", Invariant::Survives);
    breaks("ack_before_fsync=on", Invariant::Survives);
}

/// Everything that three of five nodes need is there: a sloppy quorum goes on without the others.
#[test]
fn a_majority_makes_progress_with_a_sloppy_quorum() {
    let claims = LAB.claims(&parameters(&LAB, &[]));
    let progress = claims.iter().find(|claim| claim.guarantee == "progress").unwrap();
    assert!(progress.partial_heal);
    for (at, down) in ["n1 n2", "n2 n3", "n1 n3", "n4 n5", "n3 n5"].iter().enumerate() {
        let (first, second) = down.split_once(' ').unwrap();
        let crashes = [format!("2s crash {first}"), format!("2s crash {second}")];
        let crashes: Vec<&str> = crashes.iter().map(String::as_str).collect();
        let played = play(&LAB, setup(&LAB, at as u64, Level::None, END, &[], &crashes));
        assert_eq!(played.broken(), Vec::new());
        let mut last = Time::millis(2_000);
        let answers = played.trace.story.operations.iter().filter(|o| o.outcome == sim::story::Outcome::Ok);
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
