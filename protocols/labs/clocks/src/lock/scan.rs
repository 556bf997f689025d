//! Checks the cluster's current state, as a reference for testing the monitor. Mutual exclusion is the only
//! invariant that a single state can show.

use super::{Actor, DistributedLock, Invariant};
use sim::protocol::Cluster;

pub(super) fn find_violations(cluster: &Cluster<'_, DistributedLock>) -> Vec<(Invariant, String)> {
    // The margin exceeds any difference that clock drift can cause.
    let margin = sim::Span(cluster.settings.lock_ttl.0 / 16);
    let believers = cluster.running(Actor::client).filter_map(|(id, client)| {
        let until = client.memory.lease.as_ref()?.until;
        (until > cluster.clock_readings(id)?.0 + margin).then_some(id)
    });
    let [one, other, ..] = believers.collect::<Vec<_>>()[..] else { return Vec::new() };
    vec![(Invariant::MutualExclusion, format!("{one} and {other} both hold the lock"))]
}
