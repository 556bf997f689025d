//! Tests Raft under asymmetric and partial partitions. With PreVote, CheckQuorum (Howard and Abraham 2020) and leader
//! stickiness, Raft makes progress as long as a majority is connected.
use consensus::raft::LAB;
use sim::command::chaos::ChaosLevel;
use sim::trace::timeline_data::OperationOutcome;
use sim::{ActorId, Time};
use testkit::pick_by_test_depth;
use tests::run_helpers::{FinishedRun, build_run_setup, run_to_end};

const END: Time = Time::millis(30_000);

fn played(seed: u64, set: &[&str], commands: &[&str]) -> FinishedRun {
    let played = run_to_end(&LAB, build_run_setup(&LAB, seed, ChaosLevel::None, END, set, commands));
    assert!(played.violations().is_empty(), "{:?}", played.violations());
    played
}

/// The longest period after `from`, in seconds, in which no client request succeeded.
fn longest_outage(played: &FinishedRun, from: Time) -> f64 {
    let answered = played.trace.timeline.operations.iter().filter(|o| o.outcome == OperationOutcome::Ok);
    let mut times: Vec<Time> = answered.filter_map(|o| o.completed).filter(|at| *at > from).collect();
    times.sort();
    let ends = times.iter().copied().chain([END]);
    [from]
        .into_iter()
        .chain(times.iter().copied())
        .zip(ends)
        .map(|(a, b)| b.since(a).seconds())
        .fold(0.0, f64::max)
}

fn elections(played: &FinishedRun) -> usize {
    played.trace.facts.iter().filter(|fact| fact.name == "leader").count()
}

/// The leader, n1, can send to every node but receives nothing.
#[test]
fn a_leader_that_receives_nothing_steps_down() {
    let (deaf, from) = (["1.2s partition n2 n3 n4 n5→n1"], Time::millis(1_200));
    assert!(longest_outage(&played(27, &[], &deaf), from) < 3.0);
    let before = played(27, &["check_quorum=off"], &deaf);
    assert!(longest_outage(&before, from) > 25.0, "the others follow it for ever");
    assert_eq!(elections(&before), 1);
}

/// Howard and Abraham's first example: n1, n2 and n3 are connected, n4 reaches only n2, and n5 only n3.
#[test]
fn nodes_that_cannot_reach_the_leader_do_not_depose_it() {
    let partial = ["100ms fire n3 election", "2s partition n4 | n1 n3 n5", "2s partition n5 | n1 n2 n4"];
    for seed in 1..pick_by_test_depth(2, 6) {
        assert_eq!(elections(&played(seed, &[], &partial)), 1, "seed {seed}");
        let plain = played(seed, &["prevote=off", "leader_stickiness=off", "check_quorum=off"], &partial);
        assert!(elections(&plain) > 15, "seed {seed}");
    }
}

/// Howard and Abraham's second example: the leader, n4, reaches only n2, and n5 is down. n2 stays with n4, so n1 and n3 are one
/// vote short.
#[test]
fn a_leader_that_reaches_only_one_follower_steps_down() {
    let (partial, from) =
        (["100ms fire n4 election", "2s crash n5", "2s partition n4 | n1 n3"], Time::millis(2_000));
    for seed in 1..pick_by_test_depth(2, 6) {
        assert!(longest_outage(&played(seed, &[], &partial), from) < 4.0, "seed {seed}");
        let without = played(seed, &["check_quorum=off"], &partial);
        assert!(longest_outage(&without, from) > 25.0, "seed {seed}");
    }
}

/// The inspector explains why a node is still the leader.
#[test]
fn a_leader_says_why_it_still_leads() {
    let why = |set: &[&str], seconds: u64| {
        let end = Time::millis(seconds * 100);
        let deaf: &[&str] = if set == ["nodes=1"] { &[] } else { &["1.2s partition n2 n3 n4 n5→n1"] };
        let view = run_to_end(
            &LAB,
            build_run_setup(&LAB, 27, ChaosLevel::None, end, &[&["load=off"], set].concat(), deaf),
        )
        .simulation
        .view();
        let n1 = view.actor(ActorId::node(1)).unwrap();
        n1.fields.iter().find(|field| field.id == "leader-reason").map(|field| field.value.clone())
    };
    assert!(why(&[], 11).unwrap().starts_with("a majority last responded at 1.0"));
    let waits = why(&[], 17).unwrap();
    assert!(waits.contains("it waits 600ms before stepping down"), "{waits}");
    assert_eq!(why(&[], 30), None, "it has stepped down");
    let stays = why(&["check_quorum=off"], 30).unwrap();
    assert!(
        stays.starts_with(
            "it has seen no term higher than 1, \
             and with check_quorum off it does not step down, although no majority has responded since 1."
        ),
        "{stays}"
    );
    assert_eq!(why(&["nodes=1"], 30).unwrap(), "it is the only voter");
}
