//! The lab-specific fields and strips that the inspector shows.
//!
//! Conditions refer to fields by ID. The console has `waiting` and `restarts`. An index server has `serving` (1 or 0) and `line`.
//! A storage server has `in_service` (1 or 0) and `tries`. A client has `waits`.

use super::{
    Actor, DurableRestartState as Durable, IndexServer, MetadataOutageLab, OperatorConsole, Settings,
    StatelessClient, StorageServer, fact,
};
use sim::kit::inspector::*;
use sim::view::{Bar, BarChart, Gauge};

pub(super) fn describe_actor(_: ActorId, state: Option<&Actor>, _: &Durable, view: &mut ActorView) {
    match state {
        Some(Actor::Console(console)) => fill_console_view(console, view),
        Some(Actor::Index(server)) => fill_index_server_view(server, view),
        Some(Actor::Storage(storage)) => fill_storage_server_view(storage, view),
        Some(Actor::Client(client)) => fill_client_view(client, view),
        None => {}
    }
}

fn fill_console_view(console: &OperatorConsole, view: &mut ActorView) {
    view.set_heading(fact::CONSOLE_ROLE, "Operator console");
    view.badge = "orders restarts".to_owned();
    let restarts = console.restarting_server().map(|node| node.to_string());
    view.subline = match (&restarts, console.restart_queue().front()) {
        (Some(node), _) => format!("Restarting {node}"),
        (None, Some(node)) => format!("Waiting to restart {node}"),
        (None, None) => "No restarts planned".to_owned(),
    };
    view.add_field("restarts", "restarting", restarts.as_deref().unwrap_or("none"), "restart-sent");
    view.add_field("waiting", "queued restarts", console.restart_queue().len(), "waits");
}

fn fill_index_server_view(server: &IndexServer, view: &mut ActorView) {
    let waiting = server.queue_length();
    match server.is_loaded() {
        true => view.set_heading(fact::INDEX_SERVER_ROLE, "Index server"),
        false => view.set_heading(fact::LOADING_ROLE, "Index server, loading"),
    }
    view.badge = if server.is_loaded() { format!("{waiting} queued") } else { "loading".to_owned() };
    view.subline = format!("{} queued", pluralize(waiting, "lookup"));
    view.add_field("serving", "serving", u8::from(server.is_loaded()), "index-loaded");
    view.add_field("queue_length", "queued lookups", waiting, "queue");
}

fn fill_storage_server_view(storage: &StorageServer, view: &mut ActorView) {
    let role = if storage.is_in_service() { fact::IN_SERVICE_ROLE } else { fact::OUT_OF_SERVICE_ROLE };
    view.set_heading(role, &format!("Storage server, {}", role.label));
    view.badge = if storage.is_in_service() { "" } else { "no lease" }.to_owned();
    let tries = storage.consecutive_timeouts();
    if tries > 0 {
        view.subline = format!("{} timed out", pluralize(tries.into(), "lookup"));
    }
    view.add_field("in_service", "in service", u8::from(storage.is_in_service()), "leased");
    view.add_field("timeouts", "consecutive timeouts", tries, "lookup-sent");
}

fn fill_client_view(client: &Client<StatelessClient>, view: &mut ActorView) {
    view.set_heading(Role::CLIENT, "Client");
    view.subline = "No request in progress".to_owned();
    let Some(open) = client.outstanding_request() else { return };
    view.add_field("waiting-for", "waiting for", open.node, "request-sent");
    view.subline = format!("Waiting for {}", open.node);
    view.waiting = Some(("get".to_owned(), format!("waiting for {}", open.node)));
}

// --- strips ---

pub(super) fn state_panels(cluster: &Cluster<'_, MetadataOutageLab>) -> Vec<StatePanel> {
    let legend = "Lookups queued at each index server. Lookups beyond the outline will time out before they \
                  are answered.";
    let queues =
        StatePanel { title: "Lines", legend, body: StatePanelBody::Bars(lookup_queue_bar_chart(cluster)) };
    let legend = "How many servers are able to serve requests.";
    let in_service = StatePanel::gauges("In service", legend, servers_in_service_gauges(cluster));
    vec![queues, storage_status_panel(cluster), in_service]
}

/// The number of queued lookups that an index server can answer within the lookup timeout.
pub(super) fn max_lookups_within_timeout(settings: &Settings) -> f64 {
    let time = settings.timeout.seconds() - (settings.latency_min + settings.latency_max).seconds();
    (time / settings.lookup_time.seconds()).max(0.0)
}

fn lookup_queue_bar_chart(cluster: &Cluster<'_, MetadataOutageLab>) -> BarChart {
    let useful = max_lookups_within_timeout(cluster.settings);
    let bar = |id: ActorId| {
        let server = cluster.actor_state(id).and_then(Actor::index);
        let waiting = server.map_or(0.0, |server| server.queue_length() as f64);
        let detail = match server {
            None => "down".to_owned(),
            Some(server) if !server.is_loaded() => "loading the index, not serving lookups".to_owned(),
            Some(server) => format!("{} queued", pluralize(server.queue_length(), "lookup")),
        };
        let (in_time, too_late) = (waiting.min(useful), (waiting - useful).max(0.0));
        let parts = [(in_time, Emphasis::Leader), (too_late, Emphasis::InTransition)];
        let bar = Bar::stacked(Some(id), &id.to_string(), parts, &detail);
        Bar { limit: Some(cluster.settings.queue_limit.into()), ..bar }
    };
    let bars = cluster.settings.index_server_ids().map(bar).collect();
    BarChart { unit: "lookups", bars, line: Some((useful, "timeout")) }
}

fn storage_status_panel(cluster: &Cluster<'_, MetadataOutageLab>) -> StatePanel {
    let cell = |id: ActorId| {
        let Some(storage) = cluster.actor_state(id).and_then(Actor::storage) else {
            return TableEntry::new("down").emphasised(Emphasis::Faint);
        };
        let timeouts = pluralize(storage.consecutive_timeouts().into(), "timeout");
        match (storage.is_in_service(), storage.consecutive_timeouts()) {
            _ if cluster.settings.on_path => TableEntry::new("uses the index"),
            (true, 0) => TableEntry::new("serving"),
            (true, _) => TableEntry::new(format!("serving, {timeouts}")).emphasised(Emphasis::Leader),
            (false, _) => TableEntry::new(format!("no lease, {timeouts}")).emphasised(Emphasis::InTransition),
        }
    };
    let legend = "The state of each storage server, and how many of its lookups in a row have timed out.";
    let row = TableRow::with_label(None, "storage", cluster.settings.storage_server_ids().map(cell));
    StatePanel::table("Storage", legend, cluster.settings.storage_server_ids(), [row])
}

fn servers_in_service_gauges(cluster: &Cluster<'_, MetadataOutageLab>) -> Vec<Gauge> {
    let stores_up = cluster.running(Actor::storage).filter(|(_, it)| it.is_in_service()).count() as f64;
    let index_up = cluster.running(Actor::index).filter(|(_, it)| it.is_loaded()).count() as f64;
    let gauge = |name: &str, value: f64, expected: u16| {
        Gauge::new(name, value, "servers", &format!("{value} of {expected}")).with_expected(expected.into())
    };
    let mut gauges = vec![gauge("index servers in service", index_up, cluster.settings.index_servers)];
    // With a lookup per request, a storage server has no service state of its own.
    if !cluster.settings.on_path {
        gauges.push(gauge("storage servers in service", stores_up, cluster.settings.storage_servers));
    }
    gauges
}
