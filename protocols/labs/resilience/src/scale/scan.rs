//! Checks the invariants by scanning the nodes' states. This is slow, and serves as a differential test of the monitor.

use super::front_end::OrderStage;
use super::{Actor, Invariant, OrderStep, ScalingLab, Settings};
use sim::prelude::*;

pub(super) fn find_violations(cluster: &Cluster<'_, ScalingLab>) -> Vec<(Invariant, String)> {
    let mut violations = Vec::new();
    for (node, server) in cluster.running(Actor::server) {
        for client in (1..=cluster.settings.clients).map(sim::ActorId::client) {
            let books = server.shop_state();
            let Some(order) = books.latest_order(client) else { continue };
            let Some(charge) = books.progress_of(client, OrderStep::ChargeClient) else { continue };
            let (coins, owed) = (charge.coins, order.unit_price() * u64::from(order.pieces));
            if coins != owed {
                let sentence = format!("{node} charged {client} {coins} coins instead of {owed}");
                violations.push((Invariant::CorrectCharge, sentence));
            }
        }
    }
    violations.extend(partially_applied_order_violations(cluster));
    violations
}

/// Finds orders that the front end considers finished but that are only partially applied on the services' disks.
fn partially_applied_order_violations(cluster: &Cluster<'_, ScalingLab>) -> Vec<(Invariant, String)> {
    let front = cluster.actor_state(Settings::ORDER_ENTRY_NODE).and_then(Actor::front);
    let Some(front) = front else { return Vec::new() };
    let mut violations = Vec::new();
    for (client, case) in front.latest_orders().filter(|(_, case)| case.is_finished()) {
        let due = if case.stage == OrderStage::Completed { case.order.pieces } else { 0 };
        for step in [OrderStep::ReserveItems, OrderStep::ChargeClient, OrderStep::RecordOrder] {
            let disk = cluster.disk(Settings::service_node(step));
            let mark = disk.and_then(|disk| disk.books.progress_of(client, step));
            let applied = mark.filter(|mark| mark.number == case.number).map_or(0, |mark| mark.pieces);
            if applied != due {
                let (step, applied) = (step.action_name(false), pluralize(applied.into(), "item"));
                let sentence = format!(
                    "the “{step}” step of {client}'s order was applied to {applied} instead of {due}"
                );
                violations.push((Invariant::OrderAtomicity, sentence));
            }
        }
    }
    violations
}
