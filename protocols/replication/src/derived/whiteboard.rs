//! The lab's whiteboard: the primary store above its derived copies, next to the history of one document.

use super::settings::node_id_of;
use super::{Actor, DerivedDataLab, DocumentId, Fact, ServiceKind, view};
use sim::prelude::drawing::*;

/// How much of the run the history covers.
const TIMELINE_SPAN: Span = Span::secs(4);
/// The most documents that a node's box lists.
const MAX_DOCUMENTS_PER_CARD: usize = 4;
/// The most reads that the history shows, apart from a wrong one.
const MAX_SHOWN_READS: usize = 3;

/// A response to a client's read.
#[derive(Clone, Copy)]
struct ObservedRead<'a> {
    received_at: Time,
    client: ActorId,
    serving_node: ActorId,
    /// The document that the client asked for.
    requested_id: DocumentId,
    /// The document that the response came from.
    returned_id: DocumentId,
    content: &'a str,
}

/// A period in which a node held a value, from this time until the next. `None` is no value at all.
type TimedValue = (Time, Option<String>);

pub(super) fn draw(cluster: &Cluster<'_, DerivedDataLab>, past: &TraceSoFar<'_>) -> Whiteboard {
    let period = past.time_window(TIMELINE_SPAN);
    let reads: Vec<ObservedRead<'_>> = past.facts::<Fact>(period).filter_map(parse_read_response).collect();
    let violating_read = find_violating_read(past, &reads);
    let latest = past.facts::<Fact>((Time::ZERO, past.now())).rev().find_map(|(.., fact)| match fact {
        Fact::Writes { document, .. } | Fact::Answered { document, .. } => Some(*document),
        _ => None,
    });
    // Under load, following the latest request would switch documents too fast to read.
    let latest = latest.filter(|_| !cluster.settings.load);
    let document =
        violating_read.map(|it| it.requested_id).or(latest).unwrap_or(DocumentId { customer: 0, subject: 0 });
    let history = draw_value_history_panel(cluster, past, document, &reads, violating_read);
    Whiteboard { panels: vec![draw_derived_copies_panel(cluster, document, violating_read), history] }
}

fn parse_read_response((received_at, client, fact): (Time, ActorId, &Fact)) -> Option<ObservedRead<'_>> {
    let Fact::Answered { text, answer, node, document, source } = fact else { return None };
    let is_read = !text.contains('=') && !text.starts_with("delete");
    is_read.then_some(ObservedRead {
        received_at,
        client,
        serving_node: *node,
        requested_id: *document,
        returned_id: *source,
        content: answer,
    })
}

/// Returns the read that caused a recent violation, if any.
fn find_violating_read<'a>(past: &TraceSoFar<'_>, reads: &[ObservedRead<'a>]) -> Option<ObservedRead<'a>> {
    let violation = past.shown_violation()?;
    let proof = past.counterexample_operations();
    let is_proof = |read: &&ObservedRead<'_>| {
        proof.iter().any(|it| (it.client, it.completed) == (read.client, Some(read.received_at)))
    };
    let misdirected =
        reads.iter().find(|read| read.received_at == violation.at && read.returned_id != read.requested_id);
    let from_copy = reads
        .iter()
        .filter(is_proof)
        .rfind(|read| read.serving_node != node_id_of(ServiceKind::PrimaryStore));
    misdirected.or(from_copy).or_else(|| reads.iter().rfind(is_proof)).copied()
}

fn node_label(kind: ServiceKind) -> String {
    format!("{} {}", kind.display_name(), node_id_of(kind))
}

/// Draws what each node holds at the displayed time.
fn draw_derived_copies_panel(
    cluster: &Cluster<'_, DerivedDataLab>,
    focus: DocumentId,
    violating_read: Option<ObservedRead<'_>>,
) -> Panel {
    let truth =
        |document| view::row_on_node(cluster, ServiceKind::PrimaryStore, document).unwrap_or_default();
    let mut documents = view::shown_documents(cluster.settings, |document| truth(document).version > 0);
    let first =
        documents.iter().position(|it| *it == focus).unwrap_or(0).saturating_sub(MAX_DOCUMENTS_PER_CARD - 1);
    documents = documents.into_iter().skip(first).take(MAX_DOCUMENTS_PER_CARD).collect();
    let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
    for (index, kind) in (0..).zip(ServiceKind::ALL) {
        let (node, state) = (node_id_of(kind), cluster.actor_state(node_id_of(kind)));
        let (status, style) = match (state, kind) {
            (None, _) => ("down".to_owned(), ItemStyle::Down),
            (_, ServiceKind::PrimaryStore) => ("source of truth".to_owned(), ItemStyle::Leader),
            (Some(Actor::Assistant(assistant)), _) if assistant.next.is_some() => {
                ("upgrading its embedding model".to_owned(), ItemStyle::Plain)
            }
            _ => (format!("reports: {}", view::staleness_label(cluster, kind)), ItemStyle::Plain),
        };
        let mut card = GraphCard::new(
            DiagramItem::new(&format!("{}\n{status}", node_label(kind)), style).selecting(node),
        );
        let violating_read = violating_read.filter(|it| it.serving_node == node);
        for document in &documents {
            let (text, style) = match view::row_on_node(cluster, kind, *document) {
                None => ("–".to_owned(), ItemStyle::Faint),
                Some(row) if row.text == truth(*document).text => (
                    row.to_string(),
                    if row.is_absent_or_deleted() { ItemStyle::Faint } else { ItemStyle::Plain },
                ),
                Some(row)
                    if violating_read
                        .is_some_and(|it| it.returned_id == *document && it.content == row.to_string()) =>
                {
                    (row.to_string(), ItemStyle::Violation)
                }
                Some(row) => (row.to_string(), ItemStyle::InTransition),
            };
            let is_stale = matches!(style, ItemStyle::Violation | ItemStyle::InTransition);
            let detail = is_stale.then(|| format!("Stale: the primary store has “{}”.", truth(*document)));
            card.lines.push(
                DiagramItem::new(&format!("{document}: {text}"), style).tooltip(&detail.unwrap_or_default()),
            );
        }
        if let Some(read) = violating_read.filter(|it| it.returned_id != it.requested_id) {
            card.lines.truncate(MAX_DOCUMENTS_PER_CARD - 1);
            card.lines.push(DiagramItem::new(
                &format!("told {}: {}", read.client, read.content),
                ItemStyle::Violation,
            ));
        }
        graph.cards.push(if index == 0 { card.placed_at(1, 0) } else { card.placed_at(index - 1, 1) });
        if index > 0 {
            graph.add_edge(0, index.into(), DiagramItem::default());
        }
    }
    let feed = if cluster.settings.potholes.dual_write { "notifications" } else { "its change log" };
    Panel::new(&format!("The store and the copies fed by {feed}"), Diagram::Graph(graph))
}

/// The values that a node has held for a document since shortly before the displayed period, oldest first.
fn document_value_history(
    cluster: &Cluster<'_, DerivedDataLab>,
    past: &TraceSoFar<'_>,
    kind: ServiceKind,
    document: DocumentId,
) -> Vec<TimedValue> {
    let from = Time(past.time_window(TIMELINE_SPAN).0.0.saturating_sub(TIMELINE_SPAN.0 * 2));
    let own = past.facts::<Fact>((from, past.now())).filter(|(_, node, _)| *node == node_id_of(kind));
    let change = |(at, _, fact): (Time, ActorId, &Fact)| match fact {
        Fact::Writes { document: it, text, .. }
        | Fact::Takes { document: it, text, .. }
        | Fact::Keeps { document: it, text }
            if *it == document =>
        {
            Some((at, Some(text.to_string())))
        }
        Fact::Drops { document: it } if *it == document => Some((at, None)),
        Fact::Starts { kind } if *kind != ServiceKind::PrimaryStore => Some((at, None)),
        _ => None,
    };
    let mut values: Vec<TimedValue> = own.filter_map(change).collect();
    if values.is_empty() {
        let row = view::row_on_node(cluster, kind, document).filter(|row| row.version > 0);
        values.push((from, row.map(|row| row.to_string())));
    }
    values
}

/// Draws one document's value on each node over time, and the clients' reads of it.
fn draw_value_history_panel(
    cluster: &Cluster<'_, DerivedDataLab>,
    past: &TraceSoFar<'_>,
    document: DocumentId,
    reads: &[ObservedRead<'_>],
    violating_read: Option<ObservedRead<'_>>,
) -> Panel {
    let period = past.time_window(TIMELINE_SPAN);
    let mut lanes = Swimlanes::new(period);
    let store_history = document_value_history(cluster, past, ServiceKind::PrimaryStore, document);
    for kind in ServiceKind::ALL {
        let node = node_id_of(kind);
        let (mut lane, held) = (
            past.lane_with_downtime(&node_label(kind), node, period),
            document_value_history(cluster, past, kind, document),
        );
        for (index, (from, text)) in held.iter().enumerate().rev().take(40) {
            let to = held.get(index + 1).map_or(past.now(), |(next, _)| *next);
            let Some(value) = text.as_ref().filter(|_| to >= period.0) else { continue };
            let is_stale = violating_read.is_some_and(|it| {
                it.serving_node == node
                    && it.returned_id == document
                    && it.content == value
                    && *from <= it.received_at
                    && it.received_at <= to + cluster.settings.latency_max
            });
            // The same value has the same colour on every node.
            let colour = if value == "deleted" {
                ItemStyle::Plain
            } else {
                ItemStyle::series_colour_for(value.bytes().map(u64::from).sum())
            };
            let split = if is_stale {
                find_superseding_write(&store_history, value, to).map_or(*from, |(at, _)| *at.max(from))
            } else {
                to
            };
            if split > *from {
                lane.add_bar(*from, split, DiagramItem::new(value, colour));
            }
            if split < to {
                lane.add_bar(split, to, DiagramItem::new(&format!("{value} (stale)"), ItemStyle::Violation));
            }
        }
        lanes.lanes.push(lane);
    }
    past.add_partition_bars(&mut lanes);
    add_reads_lane(&mut lanes, document, reads, violating_read);
    let panel = Panel::new(&format!("History of {document}"), Diagram::Lanes(lanes));
    let legend = "Each copy lags behind the store. Its box highlights the documents that are stale.";
    match violating_read {
        Some(read) => panel.with_note(&describe_violating_read(&read, &store_history), ItemStyle::Violation),
        None => panel.with_note(legend, ItemStyle::Faint),
    }
}

/// Adds a lane with the latest reads of a document, each with an arrow from the node that served it.
fn add_reads_lane(
    lanes: &mut Swimlanes,
    document: DocumentId,
    reads: &[ObservedRead<'_>],
    violating_read: Option<ObservedRead<'_>>,
) {
    let mut readers =
        Lane::new(DiagramItem::new(&format!("clients of {}", document.tenant_name()), ItemStyle::Plain));
    let is_other = |read: &&ObservedRead<'_>| {
        read.requested_id == document && violating_read.is_none_or(|it| read.received_at < it.received_at)
    };
    let others =
        reads.iter().rev().filter(is_other).take(MAX_SHOWN_READS).map(|read| (read, ItemStyle::Faint));
    for (read, style) in others.chain(violating_read.as_ref().map(|read| (read, ItemStyle::Violation))) {
        let text = if read.content.is_empty() { "an empty text" } else { read.content };
        let point_style = if style == ItemStyle::Violation { style } else { ItemStyle::Plain };
        readers.points.push((
            read.received_at,
            DiagramItem::new(&format!("{} reads {text}", read.client), point_style),
        ));
        if let Some(kind) = ServiceKind::of_node(read.serving_node) {
            let (from, to) = ((kind as usize, read.received_at), (ServiceKind::ALL.len(), read.received_at));
            lanes.arrows.push(LaneArrow { from, to, item: DiagramItem::new("", style) });
        }
    }
    lanes.lanes.push(readers);
}

/// The write that replaced a value in the store before `time`.
fn find_superseding_write<'a>(
    store_history: &'a [TimedValue],
    value: &str,
    time: Time,
) -> Option<&'a TimedValue> {
    let earlier = &store_history[..store_history.partition_point(|(at, _)| *at <= time)];
    let (_, older) = earlier.split_last()?;
    earlier
        .get(older.iter().rposition(|(_, text)| text.as_deref() == Some(value)).map_or(0, |index| index + 1))
}

/// Says what is wrong with a read.
fn describe_violating_read(read: &ObservedRead<'_>, store_history: &[TimedValue]) -> String {
    let ObservedRead { received_at, client, serving_node, requested_id, returned_id, content } = *read;
    let server = ServiceKind::of_node(serving_node).map_or("node", ServiceKind::display_name);
    if returned_id != requested_id {
        let kind = if returned_id.customer == requested_id.customer {
            "Wrong document"
        } else {
            "Data leak between tenants"
        };
        return format!(
            "{kind}: {client} asked about {requested_id}, but the {server} answered “{content}” from {returned_id}."
        );
    }
    if content.is_empty() {
        return format!(
            "Torn read: {client} read the text and the version of {requested_id} separately, and paired the old text with the new version."
        );
    }
    let ago = |since: &Time| format!("{:.1} s earlier", received_at.since(*since).seconds());
    let change = match find_superseding_write(store_history, content, received_at) {
        Some((since, Some(value))) if value == "deleted" => {
            format!("had been deleted from the primary store {}", ago(since))
        }
        Some((since, Some(value))) => format!("had changed to “{value}” in the primary store {}", ago(since)),
        _ => "had already changed in the primary store".to_owned(),
    };
    format!("Stale read: the {server} gave {client} “{content}”, although {requested_id} {change}.")
}
