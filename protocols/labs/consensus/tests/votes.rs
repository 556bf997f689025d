//! Tests elections in which a node crashes before its writes are durable.

use consensus::raft::LAB;
use sim::Time;
use sim::command::chaos::ChaosLevel;
use tests::run_helpers::{build_run_setup, run_to_end};

/// n2 is told to start an election while an entry is not yet durable. It crashes, loses both the entry and the term, and
/// campaigns again in the same term. A vote from the first attempt must not elect it without that entry (§5.4.1).
#[test]
fn a_candidate_requests_votes_only_for_a_durable_log() {
    let set = [
        "nodes=3",
        "load=off",
        "heartbeat=300ms",
        "prevote=off",
        "parallel_votes=on",
        "election_min=800ms",
        "election_max=1s",
    ];
    let commands = [
        "100ms fire n1 election",
        "1s link n1→n2 delay 2s",
        "1s transfer n2",
        "1001ms link all ok",
        "2.8s disk n2 slow 300x",
        "2.87s put c1 list=milk to n1",
        "3s hold n3→n2",
        "3.1s crash n2 keep 0",
        "3.1s disk n2 ok",
        "3.1s restart n2",
        "3.2s fire n2 election",
        "3.25s release",
        "4s get c2 list",
    ];
    let played =
        run_to_end(&LAB, build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(5_000), &set, &commands));
    assert!(played.violations().is_empty(), "{:?}", played.violations());
}
