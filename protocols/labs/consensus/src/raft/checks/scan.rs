//! Checks the invariants by examining the entire cluster state. This is slow, and independent of the monitor, which is tested
//! against it: the monitor must already have reported any violation that a scan finds.

use crate::raft::display::phrases::describe_entry;
use crate::raft::{Actor, EntryId, Invariant, RaftNode, RaftStore};
use sim::kit::monitor::unordered_pairs;
use sim::prelude::*;

type Violations = Vec<(Invariant, String)>;
type Server<'a> = (ActorId, &'a RaftNode);

/// The invariants that the current state violates, each with an explanation.
pub(crate) fn find_violations(cluster: &Cluster<'_, RaftStore>) -> Violations {
    let servers: Vec<Server<'_>> = cluster.running(Actor::server).collect();
    let mut violations = Vec::new();
    for (&one, &other) in unordered_pairs(&servers) {
        let ((a, node_a), (b, node_b)) = (one, other);
        if node_a.is_leader() && node_b.is_leader() && node_a.term() == node_b.term() {
            let sentence = format!("{a} and {b} are both leaders of term {}", node_a.term());
            violations.push((Invariant::ElectionSafety, sentence));
        }
        check_log_matching(one, other, &mut violations);
        check_state_machine_safety(one, other, &mut violations);
        check_leader_completeness(one, other, &mut violations);
        check_leader_completeness(other, one, &mut violations);
    }
    violations
}

/// Log Matching (§5.3): entries with the same index and term are identical, and so are all earlier entries.
fn check_log_matching((a, node_a): Server<'_>, (b, node_b): Server<'_>, violations: &mut Violations) {
    let mut agreed = false;
    for (id, entry) in node_a.durable_state().log.iter().rev() {
        match node_b.entry(id.index) {
            Some(other) if other.term == id.term => {
                agreed = true;
                if other != entry {
                    let sentence = format!("{a} and {b} have different contents for {}", describe_entry(id));
                    violations.push((Invariant::LogMatching, sentence));
                }
            }
            Some(other) if agreed => {
                let (ours, theirs) = (describe_entry(id), describe_entry(EntryId { term: other.term, ..id }));
                let sentence = format!(
                    "{a} has {ours} and {b} has {theirs}, although their logs agree at a later index"
                );
                violations.push((Invariant::LogMatching, sentence));
            }
            _ => {}
        }
    }
}

/// State Machine Safety (§5.4.3): two nodes have the same entry at every index that both have committed.
fn check_state_machine_safety((a, node_a): Server<'_>, (b, node_b): Server<'_>, violations: &mut Violations) {
    let upto = node_a.commit_index().min(node_b.commit_index());
    for (id, entry) in node_a.durable_state().log.iter().take_while(|(id, _)| id.index <= upto) {
        if let Some(other) = node_b.entry(id.index).filter(|other| *other != entry) {
            let (at, ours, other) = (id.index, entry.payload.short_label(), other.payload.short_label());
            let sentence = format!("{a} applied “{ours}” at index {at}, but {b} applied “{other}”");
            violations.push((Invariant::StateMachineSafety, sentence));
        }
    }
}

/// Leader Completeness (§5.4): a leader holds every entry that a node in an earlier term has committed.
fn check_leader_completeness((a, leader): Server<'_>, (b, other): Server<'_>, violations: &mut Violations) {
    if !leader.is_leader() || other.term() >= leader.term() {
        return;
    }
    let log = &leader.durable_state().log;
    let committed = other.durable_state().log.iter().take_while(|(id, _)| id.index <= other.commit_index());
    for (id, _) in committed.filter(|(id, _)| id.index > log.last_compacted().index && !log.contains(*id)) {
        let (term, entry) = (leader.term(), describe_entry(id));
        let sentence = format!("{a} is the leader of term {term} but lacks {entry}, which {b} has committed");
        violations.push((Invariant::LeaderCompleteness, sentence));
    }
}
