//! Checks conservation by totalling each node's latest snapshot. It is independent of the monitor.

use super::branch::GlobalSnapshot;
use super::{Actor, ChandyLamport, Invariant};
use sim::protocol::Cluster;

/// Checks that the latest completed snapshot at each running branch adds up to the total money in the system. Returns the
/// invariant and a description for each one that does not.
pub(super) fn find_violations(cluster: &Cluster<'_, ChandyLamport>) -> Vec<(Invariant, String)> {
    let total = cluster.settings.total_money();
    let taken = cluster.running(Actor::branch).filter_map(|(_, branch)| branch.taken.as_ref());
    let check = |taken: &GlobalSnapshot| {
        let (accounts, channels) = taken.balance_and_in_flight_totals();
        let sentence = || {
            format!(
                "snapshot {} shows {accounts} in accounts and {channels} in flight, but the system holds {total}",
                taken.id
            )
        };
        (accounts + channels != total).then(|| (Invariant::Conservation, sentence()))
    };
    taken.filter_map(check).collect()
}
