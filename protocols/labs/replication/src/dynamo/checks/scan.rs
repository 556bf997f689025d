//! Checks durability against a single state of the cluster. The check is slow and independent of the monitor, which is tested
//! against it: the monitor must already have reported anything found here.

use crate::dynamo::{Actor, ConflictResolution, Durable, DynamoLab, Invariant, Key, VectorClock};
use sim::prelude::*;

/// Returns the invariants that the current state violates.
pub(crate) fn find_violations(cluster: &Cluster<'_, DynamoLab>) -> Vec<(Invariant, String)> {
    // If timestamps resolve conflicts or deletions leave no tombstone, an acknowledged write may legitimately be gone.
    let settings = cluster.settings;
    let siblings = settings.conflicts == ConflictResolution::Siblings || settings.potholes.last_write_wins;
    if !siblings || settings.potholes.no_tombstones || !settings.guarantees_no_resurrection() {
        return Vec::new();
    }
    // What a crash has lost from a disk is known only after the node restarts.
    let used = |durable: &Durable| !durable.entries.is_empty() || !durable.hints.is_empty();
    let may_hold = |id: ActorId, durable| id.is_node() && (id.number() <= settings.nodes || used(durable));
    if cluster.actors.iter().any(|(id, state, durable)| state.is_none() && may_hold(*id, durable)) {
        return Vec::new();
    }
    let mut violations = Vec::new();
    for (client, state) in cluster.running(Actor::client) {
        for (key, acknowledged) in &state.memory.acknowledged {
            let held = writes_held_anywhere(cluster, key);
            let Some(dot) = acknowledged.dots_missing_from(&held).next() else { continue };
            let write = format!("write {dot} to key “{key}”");
            let sentence = format!("{client} got an acknowledgement for {write}, but no node has that write");
            violations.push((Invariant::Durability, sentence));
        }
    }
    violations
}

/// Returns every write to `key` that some node holds or has seen superseded.
fn writes_held_anywhere(cluster: &Cluster<'_, DynamoLab>, key: &Key) -> VectorClock {
    let mut held = VectorClock::new();
    for (_, node, disk) in cluster.nodes_with_disks(Actor::node) {
        let durable = node.map_or(disk, |node| node.durable());
        let hints = durable.hints_for_key(key).map(|(_, entry)| entry);
        hints.chain(durable.entries.get(key)).for_each(|entry| held.merge(&entry.combined_clock()));
    }
    held
}
