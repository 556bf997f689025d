//! Lamport's abstract model of two-phase commit, whose numbers of states are published.

use super::{check_alone, failure, shortest_failure};

const MODEL: &str = include_str!("../data/two_phase.py");

fn count_states(managers: u32) -> u64 {
    let check = check_alone(&MODEL.replace("COUNT = 3", &format!("COUNT = {managers}")), "timeouts=any");
    assert!(failure(&check).is_none());
    check.counts().states
}

#[test]
fn three_resource_managers_have_288_states() {
    assert_eq!(count_states(3), 288);
}

#[testkit::needs(deep)]
#[test]
fn five_resource_managers_have_8832_states() {
    assert_eq!(count_states(5), 8_832);
}

#[test]
fn a_coordinator_that_commits_after_one_vote_fails() {
    let check = check_alone(&MODEL.replace("all(self.known", "any(self.known"), "timeouts=any");

    // One manager prepares, its vote arrives, the coordinator commits, one manager commits and another aborts.
    assert_eq!(shortest_failure(&check), Some(5));
    assert_eq!(failure(&check).unwrap().guarantee, "own-invariants");
}
