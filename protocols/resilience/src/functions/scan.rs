//! Checks the invariants from the nodes' states alone. The monitor, which reads facts, is tested against this.

use super::message::is_payload_well_formed;
use super::{Actor, DATABASE_NODE, Invariant, PLATFORM_NODE, ServerlessLab};
use sim::protocol::Cluster;

pub(super) fn find_violations(cluster: &Cluster<'_, ServerlessLab>) -> Vec<(Invariant, String)> {
    let mut violations = Vec::new();
    if let Some(Actor::Database(database)) = cluster.actor_state(DATABASE_NODE) {
        let held: u32 = cluster.settings.instance_nodes().map(|id| database.connections_held_by(id)).sum();
        if held >= cluster.settings.slots {
            let sentence = format!("function instances hold all {held} database connections");
            violations.push((Invariant::ConnectionsNeverExhausted, sentence));
        }
    }
    if let Some(Actor::Platform(platform)) = cluster.actor_state(PLATFORM_NODE) {
        for (order, queued) in &platform.order_store().queue {
            if queued.aside && is_payload_well_formed(&queued.word) {
                let sentence = format!("order {order} is valid but was dead-lettered");
                violations.push((Invariant::NoValidOrderDeadLettered, sentence));
            }
        }
    }
    violations
}
