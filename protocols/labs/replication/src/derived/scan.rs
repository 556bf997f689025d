//! Checks the invariants against each client's record of its last response. The check shares no logic with the monitor, and takes
//! a client's tenant from the settings instead of from its request.

use super::{Actor, DerivedDataLab, Invariant};
use sim::protocol::Cluster;

pub(super) fn find_violations(cluster: &Cluster<'_, DerivedDataLab>) -> Vec<(Invariant, String)> {
    let mut violations = Vec::new();
    for (id, client) in cluster.running(Actor::client) {
        let Some((asked, source)) = client.memory.told else { continue };
        if source.customer != cluster.settings.tenant_index_of(id) {
            let sentence = format!("{id} received document {source}, which belongs to another tenant");
            violations.push((Invariant::TenantIsolation, sentence));
        }
        if source.title() != asked.title() {
            let sentence = format!("{id} asked for the document “{}”, but received {source}", asked.title());
            violations.push((Invariant::CorrectRetrieval, sentence));
        }
    }
    violations
}
