//! Compares the values that nodes have learned. This is slow, and independent of the monitor.

use super::{Actor, Invariant, PaxosNode, PaxosStore, Slot};
use sim::kit::monitor::unordered_pairs;
use sim::prelude::*;

/// The invariants that the current state violates, each with an explanation.
pub(super) fn find_violations(cluster: &Cluster<'_, PaxosStore>) -> Vec<(Invariant, String)> {
    let servers: Vec<(ActorId, &PaxosNode)> = cluster.running(Actor::server).collect();
    let mut violations = Vec::new();
    for ((a, one), (b, two)) in unordered_pairs(&servers) {
        let (ours, theirs) = (one.durable_state(), two.durable_state());
        for (slot, vote) in ours.votes_in_range(Slot(1), ours.last_slot()).filter(|(_, vote)| vote.chosen) {
            if let Some(other) = theirs.chosen_value(slot).filter(|other| **other != vote.payload) {
                let (mine, theirs) = (vote.payload.short_label(), other.short_label());
                let sentence = format!("{a} learned “{mine}” for slot {slot}, but {b} learned “{theirs}”");
                violations.push((Invariant::Agreement, sentence));
            }
        }
    }
    violations
}
