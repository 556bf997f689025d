//! Checks the invariants by examining the entire cluster state. This is slow, and independent of the monitor, which is tested
//! against it: the monitor must already have reported any violation that a scan finds.

use crate::pbft::{Actor, Invariant, Pbft, Replica};
use sim::kit::monitor::unordered_pairs;
use sim::prelude::*;

type Violations = Vec<(Invariant, String)>;
type ReplicaWithId<'a> = (ActorId, &'a Replica);

/// The invariants that the current state violates, each with an explanation.
pub(crate) fn find_violations(cluster: &Cluster<'_, Pbft>) -> Violations {
    let replicas: Vec<ReplicaWithId<'_>> = cluster.running(Actor::replica).collect();
    let mut violations = Vec::new();
    for (&one, &other) in unordered_pairs(&replicas) {
        check_executed_requests_match(one, other, &mut violations);
        check_prepared_requests_match(one, other, &mut violations);
        check_checkpoint_digests_match(one, other, &mut violations);
    }
    violations
}

/// Section 4.5.1: two replicas must have executed the same request at each sequence number that both still hold.
fn check_executed_requests_match(
    (a, replica_a): ReplicaWithId<'_>,
    (b, replica_b): ReplicaWithId<'_>,
    violations: &mut Violations,
) {
    let upto = replica_a.last_executed().min(replica_b.last_executed());
    for number in replica_a.votes_by_slot().keys().filter(|number| **number <= upto) {
        if let (Some(x), Some(y)) = (replica_a.committed_digest(*number), replica_b.committed_digest(*number))
            && x != y
        {
            let sentence =
                format!("{a} executed digest {x} at sequence number {number}, but {b} executed digest {y}");
            violations.push((Invariant::Agreement, sentence));
        }
    }
}

/// Section 4.2: certificates for the same view and sequence number must name the same request.
fn check_prepared_requests_match(
    (a, replica_a): ReplicaWithId<'_>,
    (b, replica_b): ReplicaWithId<'_>,
    violations: &mut Violations,
) {
    for (number, certificate) in replica_a.durable_state().prepared.iter() {
        let x = &certificate.pre_prepare;
        let y = replica_b.durable_state().prepared.get(number).map(|other| &other.pre_prepare);
        if let Some(y) = y.filter(|y| y.view == x.view && y.digest != x.digest) {
            let sentence =
                format!("{a} and {b} prepared conflicting requests: {a} holds a {x}, but {b} holds a {y}");
            violations.push((Invariant::UniquePrepare, sentence));
        }
    }
}

/// Section 4.3: checkpoints at the same sequence number must have the same digest.
fn check_checkpoint_digests_match(
    (a, replica_a): ReplicaWithId<'_>,
    (b, replica_b): ReplicaWithId<'_>,
    violations: &mut Violations,
) {
    for (number, snapshot) in &replica_a.durable_state().snapshots {
        let other = replica_b.durable_state().snapshots.get(number);
        if other.is_some_and(|other| other.digest != snapshot.digest) {
            let sentence = format!("{a} and {b} have different states at sequence number {number}");
            violations.push((Invariant::CheckpointAgreement, sentence));
        }
    }
}
