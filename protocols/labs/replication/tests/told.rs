//! Checks the responses that Dynamo's clients receive, in regression scenarios and in scenarios that the texts describe.

use replication::dynamo::LAB;
use replication::dynamo::checks::invariants::Invariant;
use sim::command::chaos::ChaosLevel;
use sim::trace::timeline_data::{OperationOutcome, Value};
use sim::{Span, Time};
use tests::run_helpers::{FinishedRun, build_run_setup, run_to_end};

/// Runs `commands` without background load for `seconds` of simulated time.
fn run(seed: u64, seconds: u64, set: &[&str], commands: &[&str]) -> FinishedRun {
    let set = [&["load=off"], set].concat();
    run_to_end(
        &LAB,
        build_run_setup(&LAB, seed, ChaosLevel::None, Time::ZERO + Span::secs(seconds), &set, commands),
    )
}

fn answers(played: &FinishedRun) -> Vec<(OperationOutcome, String)> {
    let told = |output: Option<&Value>| output.map_or_else(String::new, ToString::to_string);
    let operations = played.trace.timeline.operations.iter();
    operations.map(|operation| (operation.outcome, told(operation.output.first()))).collect()
}

fn ok(output: &str) -> (OperationOutcome, String) {
    (OperationOutcome::Ok, output.to_owned())
}

/// c1's put fails and is retried for two seconds while n1 is isolated. Later, c1 deletes the key.
const REFUSED_THEN_DELETED: &[&str] = &[
    "0.5s partition n1 | n2 n3 n4 n5",
    "1s put c1 list=tea to n1",
    "3s reconnect",
    "5s del c1 list",
    "6.5s get c2 list",
];

#[test]
fn a_deleted_value_stays_deleted_however_often_its_write_was_retried() {
    for seed in 0..40 {
        let played = run(seed, 8, &[], REFUSED_THEN_DELETED);
        assert_eq!(answers(&played), [ok(""), ok(""), ok("nothing")], "seed {seed}");
        assert_eq!(played.violations(), Vec::new());
    }
}

/// The invariant detects the resurrected value from the clients' responses, as soon as a client reads it.
#[test]
fn a_retry_that_is_taken_for_a_new_write_undoes_the_deletion() {
    let undone = |seed: &u64| {
        let played = run(*seed, 8, &["non_idempotent_retries=on"], REFUSED_THEN_DELETED);
        let reads_it = answers(&played).last() == Some(&ok("tea"));
        let told = played.violations().iter().any(|(name, _)| *name == Invariant::NoResurrectedReads.name());
        assert_eq!(reads_it, told, "seed {seed}: {:?}", played.violations());
        reads_it
    };
    assert!((0..40).any(|seed| undone(&seed)));
}

/// Checks the claim in the lab's summary: a write succeeds with any W reachable nodes, and not with fewer.
#[test]
fn any_w_nodes_take_a_write() {
    let nodes = ["n1", "n2", "n3", "n4", "n5"];
    for (at, one) in nodes.iter().enumerate() {
        for two in &nodes[at + 1..] {
            let crashes = |up: &[&str]| -> Vec<String> {
                let down = nodes.iter().filter(|node| !up.contains(node));
                down.map(|node| format!("0.5s crash {node}")).collect()
            };
            let told = |up: &[&str]| {
                let crashes = crashes(up);
                let commands: Vec<&str> =
                    crashes.iter().map(String::as_str).chain(["1s put c1 list=milk"]).collect();
                answers(&run(1, 5, &[], &commands))[0].0
            };
            assert_eq!(told(&[one, two]), OperationOutcome::Ok, "{one} and {two} are up");
            assert_eq!(told(&[one]), OperationOutcome::Unknown, "{one} is up");
        }
    }
}

/// Dynamo's rule compares timestamps only between siblings, whereas Cassandra's compares them between any two writes.
#[test]
fn the_effect_of_a_slow_clock_depends_on_the_conflict_rule() {
    let read = |rule: &str, reads_first: bool| {
        let first = if reads_first { "1s get c2 list to n1" } else { "1s get c2 x to n1" };
        let commands = [
            "0.5s put c1 list=milk to n1",
            first,
            "1.5s clock n2 step -1m",
            "2s put c2 list=tea to n2",
            "3s get c3 list",
        ];
        let set = format!("conflicts={rule}");
        let played = run(4, 4, &[&set], &commands);
        answers(&played).pop().unwrap().1
    };
    assert_eq!((read("siblings", true), read("siblings", false)), ("tea".into(), "[milk tea]".into()));
    assert_eq!((read("newest", true), read("newest", false)), ("tea".into(), "milk".into()));
    assert_eq!((read("cassandra", true), read("cassandra", false)), ("milk".into(), "milk".into()));
}

/// n5 is told to leave, gossips, and crashes before the change is durable. It is then told to join.
#[test]
fn a_join_takes_effect_after_a_leave_was_lost_in_a_crash() {
    let played = run(
        1,
        5,
        &[],
        &[
            "1s disk n5 slow 100x",
            "1.01s leave n5",
            "1.02s fire n5 gossip",
            "1.08s crash n5 keep 0",
            "1.1s restart n5",
            "1.11s join n5",
        ],
    );
    let of_n5 = played.trace.facts.iter().filter(|fact| fact.actor == sim::ActorId::node(5));
    let standing = of_n5.map(|fact| fact.name).filter(|name| ["in-ring", "not-in-ring"].contains(name));
    let all: Vec<&str> = standing.collect();
    assert_eq!(all.last(), Some(&"in-ring"), "{all:?}");
}
