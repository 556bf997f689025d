//! The lab-specific fields and strips that the inspector shows.
//!
//! Conditions refer to fields by ID. A node has `waiting`, `held`, `retries`, `budget` (retries currently available), `breaker`
//! (the callee and the state, such as `n2 closed`) and `cached`. A client has `open`, `good` and `surge`.

use super::fact::display_role;
use super::names::DISPLAY_NAMES;
use super::{Actor, BreakerState, Client, Node, OutboundCallManager, OverloadLab, Settings, Tier};
use sim::kit::inspector::*;
use sim::names::{DisplayNames, NameKind};
use sim::view::{Bar, Gauge};

pub(super) fn describe_actor(_: ActorId, state: Option<&Actor>, _: &(), view: &mut ActorView) {
    match state {
        Some(Actor::Node(node)) => fill_node_view(node, view),
        Some(Actor::Client(client)) => fill_client_view(client, view),
        None => {}
    }
}

fn fill_node_view(node: &Node, view: &mut ActorView) {
    let headline = match node.tier() {
        Tier::FrontEnd => "Front end: forwards each call to a service",
        Tier::Service => "Service: serves requests from its cache",
        Tier::Store => "Store: holds all the data, behind the caches",
    };
    view.set_heading(display_role(node.tier()), headline);
    let (waiting, held) = (node.request_processor().queue_len(), node.requests_awaiting_callee_count());
    let work = if node.request_processor().is_busy() { "busy" } else { "idle" };
    view.subline = match (waiting, held) {
        (0, 0) => work.to_owned(),
        (n, 0) => format!("{work}, {n} queued"),
        (n, m) => format!("{work}, {n} queued, {m} waiting on downstream calls"),
    };
    if waiting + held > 0 {
        view.badge = format!("{} waiting", waiting + held);
    }
    view.add_field("waiting", "queued requests", waiting, "queue");
    view.add_field("downstream", "waiting on downstream calls", held, "queue");
    match node.tier() {
        Tier::Store => return,
        Tier::Service => view.add_field("cached", "cached keys", node.cache().cached_key_count(), "cached"),
        Tier::FrontEnd => {}
    }
    fill_outbound_calls_view(node.outbound_calls(), view);
}

fn fill_outbound_calls_view(caller: &OutboundCallManager, view: &mut ActorView) {
    view.add_field("retries", "retries made", caller.retry_budget().retry_count(), "retries");
    view.add_field("budget", "retry budget left", caller.retry_budget().retries_left(), "budget-exhausted");
    for (callee, gate) in caller.callee_overload_guards() {
        let state = format!("{callee} {}", gate.breaker_state().label());
        view.add_field("breaker", "circuit breaker", state, "breaker");
    }
}

fn fill_client_view(client: &Client, view: &mut ActorView) {
    view.set_heading(Role::CLIENT, "Client with many devices");
    let (good, seen) = client.recent_outcomes().success_and_total_counts();
    view.subline = describe_recent_calls(good, seen);
    view.add_field(
        "open",
        "calls in progress",
        client.outbound_calls().open_call_count(),
        "response-received",
    );
    view.add_field("successes", "successes in the last 32 calls", good, "response-received");
    view.add_field("surge", "request rate multiplier", client.load_surge_factor(), "surge");
    fill_outbound_calls_view(client.outbound_calls(), view);
    if let Some((key, attempts)) = client.outbound_calls().oldest_call_key_with_attempts() {
        let how = if attempts > 1 { format!("attempt {attempts}") } else { "waiting for n1".to_owned() };
        let more = client.outbound_calls().open_call_count() - 1;
        let what = if more > 0 { format!("get {key} and {more} more") } else { format!("get {key}") };
        view.waiting = Some((what, how));
    }
}

fn describe_recent_calls(in_time: u32, finished_count: u32) -> String {
    match finished_count {
        0 => "no calls have finished yet".to_owned(),
        _ => format!("{in_time} of {} completed in time", pluralize(finished_count.into(), "recent call")),
    }
}

// --- strips ---

pub(super) fn state_panels(cluster: &Cluster<'_, OverloadLab>) -> Vec<StatePanel> {
    vec![goodput_panel(cluster), queues_panel(cluster), callers_panel(cluster)]
}

/// A gauge of the percentage of recent calls, across all clients, that completed in time.
fn goodput_panel(cluster: &Cluster<'_, OverloadLab>) -> StatePanel {
    let windows = cluster.running(Actor::client).map(|(_, client)| client.recent_outcomes());
    let counts = windows.map(|window| window.success_and_total_counts());
    let (good, seen) = counts.fold((0, 0), |(good, seen), (g, s)| (good + g, seen + s));
    let value = if seen == 0 { 100.0 } else { f64::from(good) * 100.0 / f64::from(seen) };
    let gauge = Gauge::new("goodput", value.round(), "%", &describe_recent_calls(good, seen));
    let legend = "The share of recent calls, across all devices, that completed before their deadline.";
    StatePanel::gauges("Goodput", legend, [gauge])
}

fn queues_panel(cluster: &Cluster<'_, OverloadLab>) -> StatePanel {
    let bars = cluster.nodes_with_disks(Actor::node).map(|(id, node, _)| {
        let part = Tier::of_node(id, cluster.settings);
        let title = DisplayNames::new(DISPLAY_NAMES).title(NameKind::Role, display_role(part).label);
        let backlog =
            |node: &Node| (node.request_processor().queue_len(), node.requests_awaiting_callee_count());
        let (waiting, held) = node.map_or((0, 0), backlog);
        let parts = [(f64::from(waiting), Emphasis::Plain), (f64::from(held), Emphasis::InTransition)];
        let detail = format!("{waiting} queued, {held} waiting on downstream calls");
        let limit = (part == Tier::Service).then(|| f64::from(cluster.settings.queue_limit));
        Bar { limit, ..Bar::stacked(Some(id), &format!("{id} {title}"), parts, &detail) }
    });
    let legend = "The requests queued at each node. The coloured part is waiting on downstream calls.";
    StatePanel::bars("Waiting", legend, "requests", bars)
}

/// A table of each caller's remaining retry budget, circuit breaker states and cache size.
fn callers_panel(cluster: &Cluster<'_, OverloadLab>) -> StatePanel {
    let settings = cluster.settings;
    let warn_if = |is_empty| if is_empty { Emphasis::InTransition } else { Emphasis::Plain };
    let row = |(id, actor, _): &(ActorId, Option<&Actor>, &())| {
        let Some(actor) = actor else {
            let down = TableEntry::new("down").emphasised(Emphasis::Faint);
            return TableRow::for_actor(*id, [down, TableEntry::default(), TableEntry::default()]);
        };
        let caller = actor.outbound_calls();
        let (left, made) = (caller.retry_budget().retries_left(), caller.retry_budget().retry_count());
        let tooltip = format!("retries and hedged requests so far: {made}");
        let budget = TableEntry::new(left.to_string()).emphasised(warn_if(left == 0)).with_tooltip(tooltip);
        let service = actor.node().filter(|node| node.tier() == Tier::Service);
        let cached = service.map_or_else(TableEntry::default, |node| {
            let kept = node.cache().cached_key_count();
            TableEntry::new(format!("{kept} of {}", settings.keys)).emphasised(warn_if(kept == 0))
        });
        TableRow::for_actor(*id, [budget, breaker_states_entry(*id, caller, settings), cached])
    };
    let rows = cluster.actors.iter().filter(|(id, ..)| *id != settings.store_node()).map(row);
    let legend = "Each caller's remaining retry budget, the state of its circuit breakers and how many keys it has cached.";
    StatePanel::table("Callers", legend, ["retries left", "breakers", "cached"], rows)
}

fn breaker_states_entry(id: ActorId, caller: &OutboundCallManager, settings: &Settings) -> TableEntry {
    let states = settings.callees(id).map(|callee| (callee, caller.breaker_state(callee)));
    let open = states.filter(|(_, state)| *state != BreakerState::Closed);
    match join_with(open.map(|(callee, state)| format!("{callee} {}", state.label())), ", ") {
        text if text.is_empty() => TableEntry::new("closed"),
        text => TableEntry::new(text).emphasised(Emphasis::InTransition),
    }
}
