//! The lab-specific inspector fields, and panels that show connection use, the platform's view of each instance beside its real
//! state, and the order queue.
//!
//! Conditions refer to fields by ID. The platform has `queue`, `aside`, `instances` and `waiting`. An instance has `life`. The
//! database has `taken`, `functions`, `done` and `waiting`. A client has `open` and `surge`.

use super::fact::{DATABASE_ROLE, InstanceState, PLATFORM_ROLE};
use super::platform::{FaasPlatform, InstanceSlotState};
use super::store::{DurableOrderStore, OrderId, QueuedOrder};
use super::{Actor, Client, DATABASE_NODE, Database, FunctionInstance, PLATFORM_NODE, ServerlessLab};
use sim::kit::inspector::*;
use sim::view::Bar;

/// The maximum number of orders that the “Queue” table lists.
const MAX_QUEUE_TABLE_ROWS: usize = 12;

pub(super) fn describe_actor(_: ActorId, state: Option<&Actor>, _: &DurableOrderStore, view: &mut ActorView) {
    match state {
        Some(Actor::Platform(platform)) => fill_platform_view(platform, view),
        Some(Actor::Database(database)) => fill_database_view(database, view),
        Some(Actor::Instance(instance)) => fill_instance_view(instance, view),
        Some(Actor::Client(client)) => fill_client_view(client, view),
        None => {}
    }
}

fn fill_instance_view(instance: &FunctionInstance, view: &mut ActorView) {
    let life = instance.state();
    let (headline, changed_by_fact) = match life {
        InstanceState::NotRunning => {
            ("Not running: the next invocation needs a cold start", "instance-state")
        }
        InstanceState::ColdStarting => ("Instance: cold start in progress", "instance-state"),
        InstanceState::Busy => ("Instance: running the function", "works"),
        InstanceState::IdleAndWarm => ("Instance: frozen until the next invocation", "works"),
    };
    view.set_heading(life.display_role(), headline);
    view.subline = instance.current_task().map(|task| task.label()).unwrap_or_default();
    view.badge = instance.status_label().to_owned();
    view.add_field("state", "state", life.label(), changed_by_fact);
}

fn fill_client_view(client: &Client, view: &mut ActorView) {
    view.set_heading(Role::CLIENT, "Client");
    let (count, oldest) = client.unanswered_request_summary();
    view.add_field("open", "requests in progress", count, "");
    view.add_field("surge", "request rate multiplier", client.load_surge_factor(), "surge");
    view.waiting = oldest.map(|(text, target)| {
        let more = if count > 1 { format!("{text} +{}", count - 1) } else { text };
        (more, format!("waiting for {target}"))
    });
}

fn fill_platform_view(platform: &FaasPlatform, view: &mut ActorView) {
    let orders = &platform.order_store().queue;
    let aside = orders.values().filter(|queued| queued.aside).count();
    let queue = orders.len() - aside;
    view.set_heading(PLATFORM_ROLE, "Platform: starts and invokes function instances");
    view.subline = format!("{} queued, {aside} dead-lettered", pluralize(queue as u64, "order"));
    view.badge = format!("{queue} queued");
    view.add_field("queue", "queued orders", queue, "accepts");
    view.add_field("dead-lettered", "dead-lettered orders", aside, "dead-lettered");
    view.add_field("instances", "known instances", platform.running_instance_count(), "instances");
    view.add_field("waiting", "requests waiting for an instance", platform.waiting_task_count(), "");
}

fn fill_database_view(database: &Database, view: &mut ActorView) {
    let (functions, others) = database.connection_counts();
    view.set_heading(DATABASE_ROLE, "Database: stores completed orders");
    view.subline = format!("{} in use", pluralize(u64::from(functions + others), "connection"));
    view.badge = format!("{} in use", functions + others);
    view.add_field("connections", "connections in use", functions + others, "connections");
    view.add_field("functions", "connections used by functions", functions, "connections");
    view.add_field("waiting", "queries waiting for a connection", database.waiting_query_count(), "waits");
    view.add_field("done", "completed orders", database.order_store().done.len(), "done");
}

// --- state panels ---

pub(super) fn state_panels(cluster: &Cluster<'_, ServerlessLab>) -> Vec<StatePanel> {
    vec![database_connection_gauges(cluster), instance_states_table(cluster), order_queue_table(cluster)]
}

pub(super) fn platform_if_up<'a>(cluster: &'a Cluster<'_, ServerlessLab>) -> Option<&'a FaasPlatform> {
    cluster.actor_state(PLATFORM_NODE).and_then(Actor::platform)
}

pub(super) fn database_if_up<'a>(cluster: &'a Cluster<'_, ServerlessLab>) -> Option<&'a Database> {
    cluster.actor_state(DATABASE_NODE).and_then(Actor::database)
}

fn instance_state_if_up(cluster: &Cluster<'_, ServerlessLab>, node: ActorId) -> Option<InstanceState> {
    cluster.actor_state(node).and_then(Actor::instance).map(FunctionInstance::state)
}

/// Returns a bar chart of the database's connections. It has a bar for each function instance, one for the clients that query the
/// database directly, and one for the free connections.
fn database_connection_gauges(cluster: &Cluster<'_, ServerlessLab>) -> StatePanel {
    let (database, slots) = (database_if_up(cluster), cluster.settings.max_connections);
    let instances = cluster.settings.instance_nodes().map(|node| {
        let state = instance_state_if_up(cluster, node);
        let held = database.map_or(0, |database| database.connections_held_by(node));
        let tone = if state == Some(InstanceState::Busy) { Emphasis::Plain } else { Emphasis::Faint };
        let status = state.map_or("down", InstanceState::label);
        let detail = format!("{node} ({status}) holds {}", pluralize(held.into(), "connection"));
        Bar::stacked(Some(node), &node.to_string(), [(held.into(), tone)], &detail)
    });
    let (functions, others) = database.map_or((0, 0), Database::connection_counts);
    let detail = format!("other clients hold {}", pluralize(others.into(), "connection"));
    let office = Bar::stacked(None, "others", [(others.into(), Emphasis::InTransition)], &detail);
    let free = slots.saturating_sub(functions + others);
    let detail = format!("{free} of {slots} connections free");
    let free = Bar::stacked(None, "free", [(free.into(), Emphasis::Leader)], &detail);
    let legend = "The database connections held by each instance and by other clients, and those still free. \
                  Instances that are not busy are pale.";
    StatePanel::bars("Connections", legend, "", instances.chain([office, free]))
}

/// A table of the platform's view of each instance beside its real state.
fn instance_states_table(cluster: &Cluster<'_, ServerlessLab>) -> StatePanel {
    let believed = |at: usize| {
        let platform = platform_if_up(cluster)?;
        let entry = |text: &str, tone| TableEntry::new(text).emphasised(tone);
        let task_label = |slot| platform.in_flight_task(slot).map_or("invoked".into(), |task| task.label());
        Some(match *platform.instance_slots().get(at)? {
            InstanceSlotState::NotRunning => entry(InstanceState::NotRunning.label(), Emphasis::Faint),
            InstanceSlotState::Idle => TableEntry::new("idle"),
            InstanceSlotState::Unresponsive => entry("unresponsive", Emphasis::Divergent),
            slot => entry(&task_label(slot), Emphasis::Leader),
        })
    };
    let row = |(at, node): (usize, ActorId)| {
        let is = instance_state_if_up(cluster, node);
        let tone = match is {
            Some(InstanceState::ColdStarting) => Emphasis::InTransition,
            Some(InstanceState::Busy) => Emphasis::Plain,
            _ => Emphasis::Faint,
        };
        let held = database_if_up(cluster).map_or(0, |database| database.connections_held_by(node));
        let actual = TableEntry::new(is.map_or("down", InstanceState::label)).emphasised(tone);
        let held = (held > 0).then(|| TableEntry::new(held.to_string()).emphasised(Emphasis::InTransition));
        TableRow::for_actor(node, [believed(at).unwrap_or_default(), actual, held.unwrap_or_default()])
    };
    let rows = cluster.settings.instance_nodes().enumerate().map(row);
    let legend = "The platform's view of each instance, beside the instance's actual state and its database connections.";
    StatePanel::table("Instances", legend, ["platform's view", "actual state", "connections"], rows)
}

/// Returns a table of the latest queued and dead-lettered orders. One column says whether the database has stored the order,
/// which it may have done even though the order is still in the queue.
fn order_queue_table(cluster: &Cluster<'_, ServerlessLab>) -> StatePanel {
    let row = |(order, queued): (&OrderId, &QueuedOrder)| {
        let holder = platform_if_up(cluster).and_then(|platform| platform.instance_assigned_to_order(*order));
        let place = match holder {
            _ if queued.aside => TableEntry::new("dead-lettered").emphasised(Emphasis::InTransition),
            Some(node) => TableEntry::new(format!("running on {node}")).emphasised(Emphasis::Leader),
            None => TableEntry::new("queued"),
        };
        let done = database_if_up(cluster).is_some_and(|it| it.order_store().done.contains_key(order));
        let attempts = TableEntry::new(format!("{} of {}", queued.runs, cluster.settings.max_attempts));
        let stored = TableEntry::new(if done { "yes" } else { "no" });
        let item = TableEntry::new(queued.word.clone());
        TableRow::with_label(Some(order.client), order, [item, place, attempts, stored])
    };
    let orders = platform_if_up(cluster).map(|platform| platform.order_store().queue.iter());
    let hidden = orders.as_ref().map_or(0, |orders| orders.len().saturating_sub(MAX_QUEUE_TABLE_ROWS));
    let rows = orders.into_iter().flatten().skip(hidden).map(row);
    let legend = "Queued and dead-lettered orders, with their failed attempts and whether the database has stored them.";
    StatePanel::table("Queue", legend, ["order", "status", "failed attempts", "stored"], rows)
}
