//! Checks the invariants from the nodes' states alone. The monitor is tested against this, so the two share no code.

use super::{Actor, Invariant, Node, OverloadLab, Settings, Tier};
use sim::prelude::*;

pub(super) fn find_violations(cluster: &Cluster<'_, OverloadLab>) -> Vec<(Invariant, String)> {
    let mut violations = Vec::new();
    for (id, actor, _) in &cluster.actors {
        let Some(actor) = actor else { continue };
        if let Actor::Node(node) = actor {
            violations.extend(node_violations(*id, node, cluster.settings));
        }
        if !actor.outbound_calls().retry_budget().is_within_budget() {
            violations.push((Invariant::RetryBudget, format!("{id} has exceeded its retry budget")));
        }
    }
    violations
}

fn node_violations(id: ActorId, node: &Node, settings: &Settings) -> Vec<(Invariant, String)> {
    let mut violations = Vec::new();
    let limit = match node.tier() {
        Tier::FrontEnd => settings.queue_limit * 4,
        Tier::Service => settings.queue_limit,
        Tier::Store => return violations,
    };
    let waiting = node.request_processor().queue_len() + node.requests_awaiting_callee_count();
    if waiting > limit {
        let sentence = format!("{waiting} requests are waiting at {id}, which is more than its queue limit");
        violations.push((Invariant::BoundedQueues, sentence));
    }
    let is_service = node.tier() == Tier::Service;
    let mut reads: Vec<_> = node.outbound_calls().open_call_keys().filter(|_| is_service).collect();
    reads.sort_unstable();
    if let Some([key, _]) = reads.windows(2).find(|pair| pair[0] == pair[1]) {
        violations.push((Invariant::RequestCoalescing, format!("{id} has two reads of {key} in flight")));
    }
    if reads.len() as u64 > u64::from(node.bulkhead_limit()) {
        violations.push((Invariant::Bulkhead, format!("{id} has {} reads in flight", reads.len())));
    }
    violations
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Parameters;

    #[test]
    fn a_queue_beyond_its_limit_is_found() {
        let settings =
            Settings { queue_limit: 2, ..Settings::read(&Parameters::defaults(Settings::PARAMETERS)) };
        let found = |part, count| -> Vec<Invariant> {
            let broken =
                node_violations(ActorId::node(1), &Node::with_queued_requests(part, count), &settings);
            broken.into_iter().map(|(invariant, _)| invariant).collect()
        };
        for (part, limit) in [(Tier::Service, 2), (Tier::FrontEnd, 8)] {
            assert!(found(part, limit).is_empty());
            assert_eq!(found(part, limit + 1), [Invariant::BoundedQueues]);
        }
    }
}
