//! Checks data residency against each node's state, or its disk if it is down. Split brain depends on the order of
//! acknowledgements, which no single state shows, so only the monitor checks it.

use super::{Actor, Invariant, MultiRegionLab, RowRange};
use sim::protocol::Cluster;

/// Returns the invariants that the current state violates.
pub(super) fn find_violations(cluster: &Cluster<'_, MultiRegionLab>) -> Vec<(Invariant, String)> {
    let nodes =
        cluster.nodes_with_disks(Actor::node).filter(|(id, ..)| !RowRange::EuOnly.may_be_stored_on(*id));
    let wrong = nodes.filter_map(|(id, node, disk)| {
        let has_rows_on_disk =
            disk.logs.get(&RowRange::EuOnly).is_some_and(|log| log.history.last_write_id().place > 0);
        let keeps = match node {
            Some(node) => {
                !node.replicated_eu_keys.is_empty()
                    || node.replicas.values().any(|it| !it.respects_residency(id))
            }
            None => !disk.listed.is_empty() || has_rows_on_disk,
        };
        keeps.then(|| {
            (Invariant::DataResidency, format!("{id} stores data from an EU-only row outside Europe"))
        })
    });
    wrong.collect()
}
