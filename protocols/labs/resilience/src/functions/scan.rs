//! Checks the invariants from the nodes' states alone. The monitor, which reads facts, is tested against this.

use super::message::is_payload_well_formed;
use super::{Actor, DATABASE_NODE, Invariant, PLATFORM_NODE, ServerlessLab};
use sim::protocol::Cluster;

pub(super) fn find_violations(cluster: &Cluster<'_, ServerlessLab>) -> Vec<(Invariant, String)> {
    let mut violations = Vec::new();
    if let Some(Actor::Database(database)) = cluster.actor_state(DATABASE_NODE) {
        let held: u32 = cluster.settings.instance_nodes().map(|id| database.connections_held_by(id)).sum();
        if held >= cluster.settings.max_connections {
            let sentence = format!("function instances hold all {held} database connections");
            violations.push((Invariant::NoConnectionExhaustion, sentence));
        }
    }
    let platform = cluster.actor_state(PLATFORM_NODE).and_then(Actor::platform_or_database_store);
    let orders = platform.into_iter().flat_map(|store| &store.queue);
    for (order, _) in orders.filter(|(_, queued)| queued.aside && is_payload_well_formed(&queued.word)) {
        let sentence = format!("order {order} is valid but was dead-lettered");
        violations.push((Invariant::NoValidDeadLetters, sentence));
    }
    violations
}
