//! The lab-specific fields and strips that the inspector shows.
//!
//! Conditions refer to fields by ID. Every node has `orders` and `reads` (counts for the last second), and `own` and `others`
//! (the percentages of that second spent on client work and on coordination). A server also has `log` and `committed`, and the
//! front end has `open` and `line`. A client has `took` and `looked`, the latencies of its latest order and lookup in
//! milliseconds.

use super::{Actor, DurableState, FrontEnd, NodeRole, OrderStep, ScalingLab, Server};
use sim::kit::inspector::*;
use sim::view::{Bar, Gauge};

pub(super) fn describe_actor(_: ActorId, state: Option<&Actor>, _: &DurableState, view: &mut ActorView) {
    let Some(actor) = state else { return };
    if let Actor::Client(client) = actor {
        client.fill_view(view, |request| request.label());
        let latencies = [client.memory.last_order_latency, client.memory.last_lookup_latency];
        let [order, lookup] = latencies.map(|latency| latency.map(|latency| latency.0 / 1_000_000));
        view.add_field_if_some("order-latency", "latest order latency (ms)", order, "bought");
        view.add_field_if_some("read-latency", "latest read latency (ms)", lookup, "");
    }
    let (Some(part), Some(meter)) = (node_role(actor), actor.utilisation_meter()) else { return };
    let done = meter.last_second_cpu_totals();
    let headline = match part {
        NodeRole::Leader => "Leader: accepts orders and replicates them",
        NodeRole::Follower if done.reads > 0 => "Follower: replicates the log and serves reads",
        NodeRole::Follower => "Follower: replicates the log",
        NodeRole::FrontEnd => "Front end: calls each service in turn",
        NodeRole::Service(OrderStep::LookUpPrice) => "Pricing service: prices each order",
        NodeRole::Service(OrderStep::ReserveItems) => "Inventory service: reserves stock",
        NodeRole::Service(OrderStep::ChargeClient) => "Payment service: charges the client",
        NodeRole::Service(OrderStep::RecordOrder) => "Order service: records completed orders",
    };
    view.set_heading(part.to_display_role(), headline);
    let (own, others) = done.client_vs_coordination_percent();
    // Work that started within the second may have run past its end.
    let busy = (own + others).min(100);
    view.subline = format!("{busy} % busy in the last second");
    view.badge = format!("{busy}% busy");
    view.add_field("orders", "orders in the last second", done.orders, "busy");
    view.add_field("reads", "reads in the last second", done.reads, "busy");
    view.add_field("client-work", "time on orders and reads (%)", own, "busy");
    view.add_field("coordination", "time on coordination (%)", others, "busy");
    if let Some((log, committed)) = actor.server().map(Server::log_length_and_commit_index) {
        view.add_field("log", "log length", log, "");
        view.add_field("committed", "commit index", committed, "");
    }
    if let Some((open, line)) = actor.front().map(FrontEnd::running_and_queued_counts) {
        view.add_field("open", "orders in progress", open, "ends");
        view.add_field("queued", "queued orders", line, "ends");
    }
}

fn node_role(actor: &Actor) -> Option<NodeRole> {
    Some(match actor {
        Actor::Server(server) if server.is_leader() => NodeRole::Leader,
        Actor::Server(_) => NodeRole::Follower,
        Actor::Front(_) => NodeRole::FrontEnd,
        Actor::Service(service) => NodeRole::Service(service.step()),
        Actor::Client(_) => return None,
    })
}

/// Returns a short name for a node's role, such as `pricing`, to label a bar in a chart.
fn short_role_title(role: NodeRole) -> &'static str {
    match role {
        NodeRole::FrontEnd => "front end",
        NodeRole::Service(OrderStep::LookUpPrice) => "pricing",
        NodeRole::Service(OrderStep::ReserveItems) => "inventory",
        NodeRole::Service(OrderStep::RecordOrder) => "orders",
        _ => role.to_display_role().label,
    }
}

// --- strips ---

pub(super) fn state_panels(cluster: &Cluster<'_, ScalingLab>) -> Vec<StatePanel> {
    vec![throughput_panel(cluster), utilisation_panel(cluster)]
}

fn throughput_panel(cluster: &Cluster<'_, ScalingLab>) -> StatePanel {
    let actors = || cluster.actors.iter().filter_map(|(_, actor, _)| *actor);
    let totals = |actor: &Actor| Some(actor.utilisation_meter()?.last_second_cpu_totals());
    let first = actors().next().and_then(totals).map_or(0, |done| done.orders);
    let reads: u32 = actors().filter_map(totals).map(|done| done.reads).sum();
    let took = || cluster.running(Actor::client).filter_map(|(_, client)| client.memory.last_order_latency);
    let mean = took().map(|took| took.0 as f64 / 1e6).sum::<f64>() / took().count().max(1) as f64;
    let gauges = [
        Gauge::new("orders", f64::from(first), "1/s", "orders completed in the last second"),
        Gauge::new("reads", f64::from(reads), "1/s", "reads served in the last second"),
        Gauge::new("order latency", mean.round(), "ms", "the mean latency of each client's latest order"),
    ];
    let legend =
        "Orders and reads completed in the last second, and the latency of each client's latest order.";
    StatePanel::gauges("Throughput", legend, gauges)
}

fn utilisation_panel(cluster: &Cluster<'_, ScalingLab>) -> StatePanel {
    let bars = cluster.nodes_with_disks(Actor::utilisation_meter).map(|(node, meter, _)| {
        let (own, others) =
            meter.map_or((0, 0), |meter| meter.last_second_cpu_totals().client_vs_coordination_percent());
        let name =
            format!("{node} {}", cluster.actor_state(node).and_then(node_role).map_or("", short_role_title));
        let parts = [(own as f64, Emphasis::Plain), (others as f64, Emphasis::InTransition)];
        let detail = format!("{own} % on orders and reads, {others} % on coordination");
        Bar { limit: Some(100.0), ..Bar::stacked(Some(node), name.trim_end(), parts, &detail) }
    });
    let legend = "The share of the last second that each node spent on orders and reads, and (coloured) on \
                  coordinating with other nodes.";
    StatePanel::bars("Work", legend, "%", bars)
}
