//! Checks data residency against each node's state, or its disk if it is down. Split brain depends on the order of
//! acknowledgements, which no single state shows, so only the monitor checks it.

use super::{Actor, Invariant, MultiRegionLab, RangeId::EuOnly};
use sim::protocol::Cluster;

/// Returns a data residency violation, with a sentence for the user, for each node outside Europe that holds an EU-only
/// row or its key. A node that is down is judged by its disk.
pub(super) fn find_violations(cluster: &Cluster<'_, MultiRegionLab>) -> Vec<(Invariant, String)> {
    let abroad = cluster.nodes_with_disks(Actor::node).filter(|(id, ..)| !EuOnly.may_be_stored_on(*id));
    let wrong = abroad.filter_map(|(id, node, disk)| {
        let has_keys = !node.map_or(&disk.listed, |node| &node.eu_keys_in_row_directory).is_empty();
        let has_rows = match node {
            Some(node) => node.replicas.values().any(|it| !it.respects_residency(id)),
            None => disk.logs.get(&EuOnly).is_some_and(|log| log.history.last_write_id().place > 0),
        };
        (has_keys || has_rows).then(|| format!("{id} stores data from an EU-only row outside Europe"))
    });
    wrong.map(|sentence| (Invariant::DataResidency, sentence)).collect()
}
