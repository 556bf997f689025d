//! The picture of any program: the panels that it asks for, the clients' requests and the state that an external program reports.

mod drawing;
mod flow;
mod items;
mod labels;
mod log;
mod recorder;
mod ring;
mod table;
mod timeline;

pub(crate) use self::drawing::Drawing;
pub(crate) use self::labels::Labels;
pub(crate) use self::recorder::{Recorder, Tail};

use self::drawing::{Shape, Spec};
use self::items::DrawnNode;
use crate::languages::rhai::Value;
use crate::languages::value_conversion::describe_value;
use crate::settings::WorkloadKind;
use crate::{Actor, UserProgramProtocol};
use sim::prelude::drawing::*;
use sim::trace::timeline_data::TimelineActorState;
use sim::view::StatePanel;
use text::shorten;

/// The maximum number of state fields shown per node.
const MAX_SHOWN_FIELDS: usize = 9;
/// The maximum number of entries in a map that the table of node states expands into one row per entry. A larger map takes a
/// single row, as does one whose entries would not all fit in the table.
const MAX_EXPANDED_MAP_ENTRIES: usize = 5;
/// The maximum number of client requests that the timeline diagram shows. The newest are shown.
const MAX_SHOWN_REQUESTS: usize = 80;
/// The maximum number of characters in a diagram label whose text comes from the learner's program, such as a field name. Longer
/// text is truncated.
const MAX_LABEL_CHARS: usize = 28;
/// The maximum number of characters in a request's label. It is higher because a lane is wider than a table cell.
const MAX_REQUEST_LABEL_CHARS: usize = 40;

pub(crate) fn draw(cluster: &Cluster<'_, UserProgramProtocol>, past: &TraceSoFar<'_>) -> Whiteboard {
    let (drawing, violation) = (drawing_of(cluster), describe_violation(past));
    let mut panels = Vec::new();
    if let Some(Drawing(Ok(specs))) = &drawing {
        let (nodes, recent) =
            (DrawnNode::all(cluster, specs), past.shown_violation().and(violation.as_deref()));
        let groups = cluster.settings.groups();
        for spec in specs {
            if spec.shape != Shape::Log || groups.replicated().next().is_none() {
                panels.push(own_panel(spec, &nodes, recent, cluster, past));
                continue;
            }
            // Each group has a log of its own, with its own indexes.
            for group in groups.replicated() {
                let members =
                    Vec::from_iter(nodes.iter().filter(|it| group.members.contains(&it.id)).cloned());
                let mut panel = own_panel(spec, &members, recent, cluster, past);
                panel.title += &format!(" ({})", group.name);
                panels.push(panel);
            }
        }
        number_repeated_ids(&mut panels);
        add_replaced_panels(&mut panels, specs, past);
        if past.is_requested("leaders")
            || nodes.iter().any(|node| node.role.is_some_and(|role| role.version > 0))
        {
            panels.push(terms_panel(&nodes, past));
        }
    }
    // A violation that requests prove is explained where those requests are marked.
    let noted = if past.violation().is_some_and(|it| it.operations.is_empty()) { 0 } else { panels.len() };
    panels.push(requests_panel(cluster, past));
    // The lessons about real libraries read this table, and compare it between two builds.
    panels.extend(cluster.settings.program.external.is_some().then(|| reported_state_panel(cluster)));
    if let Some(text) = violation {
        panels[noted].add_note(&text, ItemStyle::Violation);
    }
    if let Some(warning) = drawing.and_then(|drawing| drawing.warning()) {
        panels[0].add_note(&warning, ItemStyle::InTransition);
    }
    Whiteboard { panels }
}

/// Gives a program's second table the ID `table-2`, and so on.
fn number_repeated_ids(panels: &mut [Panel]) {
    for index in (0..panels.len()).rev() {
        let earlier = panels[..index].iter().filter(|panel| panel.id == panels[index].id).count();
        if earlier > 0 {
            panels[index].id += &format!("-{}", earlier + 1);
        }
    }
}

/// Answers a request for a panel that the program no longer has with the panel that replaces it.
fn add_replaced_panels(panels: &mut Vec<Panel>, specs: &[Spec], past: &TraceSoFar<'_>) {
    for spec in specs {
        let old_id = spec.text("replaces");
        // A request for every panel includes the successor already.
        if old_id.is_empty() || !past.is_requested(old_id) || past.is_requested(spec.shape.key()) {
            continue;
        }
        let successor = panels.iter().find(|panel| panel.id == spec.shape.key()).cloned();
        panels.extend(successor.map(|panel| panel.with_id(old_id)));
    }
}

fn drawing_of(cluster: &Cluster<'_, UserProgramProtocol>) -> Option<Drawing> {
    if let Ok(program) = cluster.settings.program.get() {
        return program.drawing.clone();
    }
    let own = cluster.running(Actor::node).find_map(|(_, node)| node.reported()?.drawing.as_deref().cloned());
    own.or_else(|| reports_log(cluster).then(Drawing::replicated_log))
}

fn reports_log(cluster: &Cluster<'_, UserProgramProtocol>) -> bool {
    let mut states =
        cluster.running(Actor::node).filter_map(|(_, node)| Some(node.reported()?.state.fields()));
    states.any(|state| matches!(crate::external::state::find_field(state, "log"), Some(Value::Array(_))))
}

/// The compact view of the logs that an external program reports.
pub(crate) fn log_strip(cluster: &Cluster<'_, UserProgramProtocol>) -> Option<StatePanel> {
    let specs = reports_log(cluster).then(Drawing::replicated_log)?.0.ok()?;
    Some(log::strip(specs.first()?, &DrawnNode::all(cluster, &specs)))
}

fn own_panel(
    spec: &Spec,
    nodes: &[DrawnNode],
    violation: Option<&str>,
    cluster: &Cluster<'_, UserProgramProtocol>,
    past: &TraceSoFar<'_>,
) -> Panel {
    let mut error = None;
    let (diagram, key) = match spec.shape {
        Shape::Log => log::draw(spec, nodes, violation),
        Shape::Ring => ring::draw(spec, nodes, past),
        Shape::Table => table::draw(spec, nodes),
        Shape::Timeline => timeline::draw(spec, cluster, past),
        Shape::Flow => flow::draw(spec, cluster).unwrap_or_else(|sentence| {
            error = Some(sentence.clone());
            (Diagram::Graph(Graph::default()), sentence)
        }),
    };
    let shows_present_fields = matches!(spec.shape, Shape::Log | Shape::Ring | Shape::Table);
    let subjects = spec.subjects();
    let title = match spec.text("title") {
        "" if spec.shape == Shape::Timeline => "Each node over time".to_owned(),
        "" if spec.shape == Shape::Flow => "Flow of data".to_owned(),
        "" => format!(
            "Each node's {}",
            join_as_prose_list(subjects.iter().take(3).map(|it| items::in_words(it)))
        ),
        title => shorten::to_fit(title, 2 * MAX_LABEL_CHARS),
    };
    let is_missing = |name: &&str| nodes.iter().all(|node| node.field(name).is_none());
    let note = match spec.text("note") {
        _ if shows_present_fields && subjects.iter().all(is_missing) => {
            format!(
                "No running node has a value for “{}” at this point.",
                subjects.join("|").replace('|', "” or “")
            )
        }
        "" => key,
        note if matches!(spec.shape, Shape::Log | Shape::Ring) => note.to_owned(),
        // These keys say what is left out, which the program's own note cannot.
        note => format!("{note} {key}"),
    };
    let mut panel = Panel::new(&title, diagram).with_id(spec.shape.key());
    panel.error = error;
    if spec.shape == Shape::Ring && !spec.list("links").is_empty() {
        panel = panel.with_subject("links", &past.subject("links").unwrap_or("all"));
    }
    panel.notes.extend((!note.is_empty()).then(|| DiagramItem::new(note.trim_end(), ItemStyle::Faint)));
    panel
}

/// Shows when each node was a candidate or a leader.
fn terms_panel(nodes: &[DrawnNode], past: &TraceSoFar<'_>) -> Panel {
    const MAX_ROLE_CHANGES: usize = 25;
    let period = past.timeline_window(Span::secs(5));
    let mut lanes = Swimlanes::new(period);
    for node in nodes {
        let mut lane = past.lane_with_downtime(&node.id.to_string(), node.id, period);
        for (from, to, state) in past.actor_states(node.id, period).into_iter().rev().take(MAX_ROLE_CHANGES) {
            let TimelineActorState::Role(role) = state else { continue };
            let style = match role.rank {
                RoleCategory::Leader => ItemStyle::series_colour_for(role.version),
                RoleCategory::Candidate => ItemStyle::Pending,
                _ => continue,
            };
            lane.add_bar(
                from,
                to,
                DiagramItem::new(&format!("{} in term {}", role.label, role.version), style),
            );
        }
        lanes.lanes.push(lane);
    }
    Panel::new("Leaders over time", Diagram::Lanes(lanes)).with_id("leaders")
}

/// Builds the table of the state that an external program reports, with a column for each node and a row for each state field.
fn reported_state_panel(cluster: &Cluster<'_, UserProgramProtocol>) -> Panel {
    let mut grid = Grid { corner_label: "node".to_owned(), ..Grid::default() };
    let row = |name: &str| GridRow::new(DiagramItem::new(name, ItemStyle::Plain));
    grid.rows.push(row("status"));
    for (column, (id, actor, disk)) in cluster.actors.iter().filter(|(id, ..)| id.is_node()).enumerate() {
        grid.column_headings.push(id.to_string());
        let (status, style, state) = match actor {
            Some(Actor::Node(node)) => {
                let role = node.role();
                let style =
                    if role.rank == RoleCategory::Leader { ItemStyle::Leader } else { ItemStyle::Faint };
                (if role.label == "node" { "running" } else { role.label }, style, Some(node.fields()))
            }
            _ => (items::absence(cluster), ItemStyle::Down, None),
        };
        let detail = format!("Its disk holds {}.", pluralize(disk.key_count() as u64, "key"));
        grid.rows[0].cells.push(Some(DiagramItem::new(status, style).tooltip(&detail).selecting(*id)));
        for (name, value) in state.as_ref().map(displayed_fields).unwrap_or_default() {
            let index = grid.rows.iter().position(|row| row.heading.text == name).unwrap_or(grid.rows.len());
            if index > MAX_SHOWN_FIELDS {
                continue;
            }
            if index == grid.rows.len() {
                grid.rows.push(row(&name));
            }
            let is_empty_map = value.as_map().is_some_and(|map| map.values().is_empty());
            let text = if is_empty_map { "{}".to_owned() } else { describe_value(value) };
            let cells = &mut grid.rows[index].cells;
            cells.resize(column, None);
            cells.push(Some(DiagramItem::new(&one_line_label(&text), ItemStyle::Plain).tooltip(&text)));
        }
    }
    let needs_hint = grid.rows.len() == 1;
    let is_full = grid.rows.len() > MAX_SHOWN_FIELDS;
    let mut panel = Panel::new("Each node's reported state", Diagram::Grid(grid)).with_id("state");
    panel.notes.extend(needs_hint.then(|| DiagramItem::new(super::view::STATE_LINE_HINT, ItemStyle::Faint)));
    panel
        .notes
        .extend(is_full.then(|| DiagramItem::new("The debugger shows every field.", ItemStyle::Faint)));
    panel
}

/// Returns up to [`MAX_SHOWN_FIELDS`] fields of a node's `state` for display, as `(label, value)` pairs.
/// A small map that contains arrays, maps or functions is expanded into one field per entry.
fn displayed_fields(state: &Value) -> Vec<(String, &Value)> {
    let Some(state) = state.as_map() else { return Vec::new() };
    let mut spare = MAX_SHOWN_FIELDS.saturating_sub(state.keys().len());
    let mut fields = Vec::new();
    for (name, value) in state.iter().take(MAX_SHOWN_FIELDS) {
        let name = one_line_label(name);
        let is_nested = |values: &[Value]| {
            values.len() <= MAX_EXPANDED_MAP_ENTRIES.min(spare + 1) && values.iter().any(Value::is_container)
        };
        match value.as_map().filter(|map| is_nested(map.values())) {
            Some(map) => {
                spare -= map.values().len() - 1;
                fields.extend(map.iter().map(|(key, it)| (format!("{name}.{}", one_line_label(key)), it)));
            }
            None => fields.push((name, value)),
        }
    }
    fields
}

/// Truncates text from the learner's program to [`MAX_LABEL_CHARS`] and replaces its line breaks with spaces.
fn one_line_label(text: &str) -> String {
    one_line(text, MAX_LABEL_CHARS)
}

fn one_line(text: &str, max_chars: usize) -> String {
    shorten::to_fit(text, max_chars).replace('\n', " ")
}

fn requests_panel(cluster: &Cluster<'_, UserProgramProtocol>, past: &TraceSoFar<'_>) -> Panel {
    let settings = cluster.settings;
    let period = past.timeline_window((settings.think_time * 8).max(Span::secs(1)).min(Span::secs(20)));
    let mut lanes = Swimlanes::new(period);
    for client in (1..=settings.total_clients()).map(ActorId::client) {
        let usual = ActorId::node((client.number() - 1) % settings.nodes + 1);
        let node = settings.algorithm().map_or(usual, |algorithm| algorithm.contact(client));
        let part = if client.number() > settings.clients { "reader" } else { "client" };
        let heading = DiagramItem::new(&format!("{part} {client}\ntalks to {node}"), ItemStyle::Plain);
        lanes.lanes.push(Lane::new(heading.selecting(client)));
    }
    let violation = past.violation();
    for request in past.operations(period).iter().rev().take(MAX_SHOWN_REQUESTS) {
        let is_violation = violation
            .is_some_and(|it| it.operations.contains(&request.id) || request.completed == Some(it.at));
        if let Some(lane) = lanes.lanes.get_mut(usize::from(request.client.number()) - 1) {
            let end = request.completed.unwrap_or(past.now());
            lane.add_bar(request.invoked, end, request_bar(request, is_violation));
        }
    }
    let title = match settings.algorithm() {
        Some(_) => "Client requests".to_owned(),
        None => format!("Client requests ({})", workload_name(settings.workload)),
    };
    Panel::new(&title, Diagram::Lanes(lanes)).with_id("requests")
}

fn describe_violation(past: &TraceSoFar<'_>) -> Option<String> {
    let violation = past.violation()?;
    let mut recorded = past.trace().violations.iter();
    let text = match recorded.find(|it| it.at == violation.at && it.event < past.next_event_id()) {
        Some(invariant) => shorten::to_fit(&invariant.sentence, 800),
        None if violation.id == "progress" => "a client had waited too long for a response".to_owned(),
        None => "the results of the marked requests contradicted each other".to_owned(),
    };
    Some(format!("Detected at {}: {}.", violation.at, text.trim_end_matches('.')))
}

fn workload_name(workload: WorkloadKind) -> &'static str {
    match workload {
        WorkloadKind::PnCounter | WorkloadKind::GCounter => "replicated counter",
        WorkloadKind::Echo => "echo",
        WorkloadKind::UniqueIds => "unique IDs",
        WorkloadKind::Broadcast => "broadcast",
        WorkloadKind::LinKv => "key-value store",
        WorkloadKind::Lock => "distributed lock",
        WorkloadKind::Election => "leader election",
        WorkloadKind::GSet => "replicated set",
        WorkloadKind::Kafka => "Kafka-style log",
        WorkloadKind::TxnListAppend | WorkloadKind::TxnRwRegister => "transactions",
    }
}

/// Builds the timeline bar for a client's request, highlighted if `is_violation` is set. The label includes the result only in a
/// short form, because responses can be huge.
fn request_bar(request: &OperationRecord, is_violation: bool) -> DiagramItem {
    use sim::trace::timeline_data::Value::{Int, List, Text};
    let (result, style) = match (request.outcome, request.output.first()) {
        (OperationOutcome::Pending, _) => (String::new(), ItemStyle::Pending),
        (OperationOutcome::Unknown, _) => (": unknown".to_owned(), ItemStyle::Down),
        (OperationOutcome::Failed, _) => (": failed".to_owned(), ItemStyle::Faint),
        (_, Some(Int(number))) => (format!(": {number}"), ItemStyle::Plain),
        (_, Some(Text(text))) => (format!(": {}", one_line_label(text)), ItemStyle::Plain),
        (_, Some(List(items))) if request.function == "read" => {
            (format!(": {}", pluralize(items.len() as u64, "item")), ItemStyle::Plain)
        }
        _ => (String::new(), ItemStyle::Plain),
    };
    let style = if is_violation { ItemStyle::Violation } else { style };
    DiagramItem::new(&format!("{}{result}", one_line(&request.label, MAX_REQUEST_LABEL_CHARS)), style)
}
