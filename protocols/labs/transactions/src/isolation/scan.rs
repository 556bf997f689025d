//! Checks the script's invariant against the cluster's state. It is independent of the monitor's record of events.

use super::wording::describe_broken_invariant;
use super::{Actor, DATABASE, Invariant, Isolation, Store};
use sim::prelude::*;

pub(super) fn find_violations(cluster: &Cluster<'_, Isolation>) -> Option<(Invariant, String)> {
    let store = &cluster.actor_state(DATABASE)?.server()?.store;
    let broken = cluster
        .settings
        .workload()
        .broken_invariant(&store.database)
        .ok()?
        .filter(|_| has_settled(cluster, store))?;
    Some((Invariant::ScriptInvariant, describe_broken_invariant(broken, None)))
}

/// Whether the script has run to its end, and no transaction is open.
pub(super) fn has_settled(cluster: &Cluster<'_, Isolation>, store: &Store) -> bool {
    let has_finished = cluster.running(Actor::connection).all(|(_, connection)| connection.cursor.is_none());
    has_finished && !store.exchanges.is_empty() && !store.database.has_open_transaction()
}
