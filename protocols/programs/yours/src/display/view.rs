//! Shows each node's state in the inspector and the strip, using the program's own field names.

use crate::actors::client::PlannedRequest;
use crate::actors::node::Node;
use crate::languages::value_conversion::{describe_value, summarize_json_for_display};
use crate::{Actor, ServiceActor, Storage, UserProgramProtocol};
use sim::lab::code::Language;
use sim::prelude::*;
use sim::view::{StatePanel, TableEntry, TableRow};
use std::collections::BTreeSet;
use text::shorten;

/// The maximum number of fields of a node's state that are listed in the inspector, the panel that shows one actor.
const MAX_INSPECTOR_FIELDS: usize = 200;
/// The maximum number of state fields, one per column, in the table of node states below the cluster diagram.
const MAX_STATE_TABLE_COLUMNS: usize = 8;
/// The maximum length of a field name, or of a value in the table of node states, in characters. A value's tooltip shows more.
const MAX_CELL_CHARS: usize = 48;
const MAX_BADGE_CHARS: usize = 16;
pub(crate) const STATE_LINE_HINT: &str =
    r#"To see inside a node, print lines such as state {"term": 3} to standard error."#;

pub(crate) fn describe_actor(_: ActorId, state: Option<&Actor>, disk: &Storage, view: &mut ActorView) {
    match state {
        Some(Actor::Node(node)) => describe_node(node, disk, view),
        Some(Actor::Client(workload_client)) => workload_client.fill_view(view, PlannedRequest::label),
        Some(Actor::Service(service)) => describe_service(service, view),
        None => {}
    }
}

fn describe_service(ServiceActor(service, ..): &ServiceActor, view: &mut ActorView) {
    view.headline = format!("The {} service", service.name());
    view.subline = match service.name() {
        "lin-kv" => "A linearizable key-value store",
        "seq-kv" => "A sequentially consistent key-value store",
        "lww-kv" => "A last-write-wins key-value store",
        _ => "A timestamp oracle",
    }
    .to_owned();
    for (key, value) in service.entries(MAX_INSPECTOR_FIELDS) {
        add_inspector_field(view, key, summarize_json_for_display(value));
    }
}

/// Adds a named value to the inspector, the panel that shows one actor's state. `name` comes from the learner's program, so it is
/// truncated, and then interned because the inspector needs a `'static` name.
fn add_inspector_field(view: &mut ActorView, name: &str, value: String) {
    let name = crate::languages::program::intern_static(&shorten::to_fit(name, MAX_CELL_CHARS));
    view.fields.push(sim::view::InspectorField { id: name, name, value, since: "" });
}

fn describe_node(node: &Node, disk: &Storage, view: &mut ActorView) {
    let role = node.role();
    view.role = Some(role);
    if role.version > 0 {
        view.badge = format!("term {}", role.version);
    }
    let fields = node.fields();
    if let Some(own) =
        fields.as_map().and_then(|it| it.get("role")?.as_str()).filter(|_| role.label == "node")
    {
        view.badge = shorten::to_fit(own, MAX_BADGE_CHARS).replace(char::is_control, " ");
    }
    if let Some(reported) = node.reported() {
        view.subline = match &reported.problem {
            Some(reason) => format!("A state line was ignored, because {reason}"),
            None if reported.state.fields().keys().is_empty() => STATE_LINE_HINT.to_owned(),
            None => String::new(),
        };
    }
    view.headline = match (role.label, role.version) {
        ("node", _) => "Runs the program".to_owned(),
        (label, 0) => format!("Reports its role as {label}"),
        (label, term) => format!("Reports its role as {label} in term {term}"),
    };
    for (name, value) in fields.as_map().iter().flat_map(|it| it.iter()).take(MAX_INSPECTOR_FIELDS) {
        let label = node.labels.as_ref().and_then(|labels| labels.field(name, value));
        add_inspector_field(view, name, label.unwrap_or_else(|| describe_value(value)));
    }
    view.add_field("disk", "stored on disk", pluralize(disk.key_count() as u64, "key"), "");
}

/// Returns a table with one row per node and one column per state field, after the logs that an external program reports.
pub(crate) fn state_panels(cluster: &Cluster<'_, UserProgramProtocol>) -> Vec<StatePanel> {
    let nodes = cluster.actors.iter().filter(|(id, ..)| id.is_node());
    let fields: Vec<_> =
        nodes.map(|(id, actor, _)| (*id, actor.and_then(|it| Some(it.node()?.fields())))).collect();
    let states = fields.iter().map(|(id, fields)| (*id, fields.as_ref().and_then(|it| it.as_map())));
    let mut names: BTreeSet<Arc<str>> = BTreeSet::new();
    for state in states.clone().filter_map(|(_, state)| state) {
        names.extend(state.keys().iter().take(MAX_STATE_TABLE_COLUMNS).map(|name| Arc::from(name.as_str())));
    }
    let columns: Vec<Arc<str>> = names.into_iter().take(MAX_STATE_TABLE_COLUMNS).collect();
    let rows = states.map(|(id, state)| {
        let entry = |name: &Arc<str>| {
            let text = describe_value(state?.get(name)?);
            Some(TableEntry::new(text.chars().take(MAX_CELL_CHARS).collect::<String>()).with_tooltip(text))
        };
        TableRow::for_actor(id, columns.iter().map(|name| entry(name).unwrap_or_default()))
    });
    let headings = columns.iter().map(|name| shorten::to_fit(name, MAX_CELL_CHARS));
    let legend = match cluster.settings.program.language() {
        _ if cluster.settings.program.external.is_some() => {
            "Each column shows one field of the node's “state” lines."
        }
        Language::Rhai => "Each column shows one field of “this”, the node's in-memory state.",
        _ => "Each column shows one attribute of “self”, the node's in-memory state.",
    };
    let table = StatePanel::table("What nodes remember", legend, headings, rows);
    super::whiteboard::log_strip(cluster).into_iter().chain([table]).collect()
}
