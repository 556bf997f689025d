//! Candidates that isolate one leader after another.
//!
//! Each isolated leader gets requests that it cannot replicate, and rejoins when its successor is isolated. That creates
//! conflicting logs within a few seconds. The other strategies get there too, but only after more runs than a search of an
//! external program can afford, and often by a coincidence that does not survive shrinking.

use super::adversary::force_new_request_from_client;
use crate::report::RunExecution;
use crate::run::Run;
use sim::command::{ActorSelector, Command, TimedCommand};
use sim::ids::ActorId;
use sim::lab::FaultClass;
use sim::random::{KeyedRng, RandomPurpose};
use sim::time::{RunPosition, Span};

/// How long to wait for a new leader.
const MAX_ELECTION_TIME: Span = Span::secs(4);
/// How long a request may take to reach a node, or a node to replicate it.
const ROUND_TRIP: Span = Span::millis(80);

/// Returns a short version of `run` in which two or three successive leaders are isolated. Returns `None` if no node reports that
/// it leads, or if partitions are outside the fault model.
pub(super) fn with_leader_churn(run: &Run) -> Option<Run> {
    if !run.lab().faults(&run.parameters).contains(&FaultClass::Partition) {
        return None;
    }
    let mut rng =
        KeyedRng::new(run.seed, RandomPurpose::RandomFaultInjection, sim::digest::hash_of("churn"), 0, 0);
    let execution = &mut RunExecution::new(run);
    execution.set_max_events(super::MAX_EVENTS_PER_CANDIDATE);
    let mut leader = wait_for_leader(execution, None)?;
    for round in 0..rng.random_between(2, 4) {
        if round > 0 {
            send_requests(execution, leader, rng.random_below(4).min(1));
            wait(execution, ROUND_TRIP * rng.random_below(2));
            issue(execution, Command::Mend(None));
        }
        issue(execution, Command::Cut { groups: vec![vec![ActorSelector::Actor(leader)]], span: None });
        send_requests(execution, leader, rng.random_between(1, 4));
        let Some(successor) = wait_for_leader(execution, Some(leader)) else { break };
        leader = successor;
    }
    issue(execution, Command::Mend(None));
    let mut churned = execution.run().clone();
    churned.end = run.end.min(execution.now() + Span::secs(1));
    churned.commands.retain(|timed| timed.at.at <= churned.end);
    Some(churned)
}

fn wait_for_leader(execution: &mut RunExecution, deposed: Option<ActorId>) -> Option<ActorId> {
    const STEP: Span = Span::millis(20);
    (0..MAX_ELECTION_TIME.0 / STEP.0).find_map(|_| {
        wait(execution, STEP);
        execution.simulation().who("leader").filter(|leader| Some(*leader) != deposed)
    })
}

fn send_requests(execution: &mut RunExecution, node: ActorId, count: u64) {
    for _ in 0..count {
        let at = execution.position_for_new_command();
        let commands = force_new_request_from_client(node, execution, at);
        execution.add_commands(commands);
        wait(execution, ROUND_TRIP);
    }
}

fn issue(execution: &mut RunExecution, command: Command) {
    let at = execution.position_for_new_command();
    execution.add_commands(vec![TimedCommand::new(at, command)]);
}

fn wait(execution: &mut RunExecution, span: Span) {
    let until = (execution.now() + span).min(execution.run().end);
    execution.poll_reached(RunPosition::end_of(until), u64::MAX);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::failure_search::{SearchGoal, run_until_violation};

    #[test]
    fn successive_leaders_are_isolated_in_a_short_run_that_raft_survives() {
        let base = Run::new(catalog::lab("raft").unwrap());
        let run = with_leader_churn(&base).unwrap();
        let commands = run.commands.iter().map(|timed| &timed.command);
        let partitions: Vec<_> = commands.filter(|command| matches!(command, Command::Cut { .. })).collect();
        assert!(partitions.len() >= 2 && partitions[0] != partitions[1], "{partitions:?}");
        assert!(run.end < base.end);
        assert_eq!(run_until_violation(&run, SearchGoal::AnyViolation).0, None);
    }

    #[test]
    fn a_cluster_without_a_leader_has_no_such_run() {
        assert!(with_leader_churn(&Run::new(catalog::lab("dynamo").unwrap())).is_none());
    }
}
