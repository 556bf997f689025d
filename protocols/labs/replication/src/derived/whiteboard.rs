//! The lab's whiteboard: the primary store above its derived copies, next to the history of one document.

use super::ServiceKind::{self, PrimaryStore};
use super::view::{self, ClusterState};
use super::{Actor, DocumentId, Fact, node_id_of};
use ItemStyle::{Down, Faint, InTransition, Leader, Plain, Violation};
use sim::prelude::drawing::*;

/// The minimum length of a document's timeline, in simulated time.
const MIN_TIMELINE_SPAN: Span = Span::secs(4);
/// The maximum number of documents that the lab's diagram lists for each node.
const MAX_DOCUMENTS_PER_CARD: usize = 4;
/// The maximum number of client reads marked on the timeline. A read that violates a guarantee is shown in addition.
const MAX_SHOWN_READS: usize = 3;

/// A read that a client completed, reconstructed from the trace so that the lab's diagram can show it.
#[derive(Clone, Copy)]
struct CompletedRead<'a> {
    received_at: Time,
    client: ActorId,
    served_by: ActorId,
    requested_document: DocumentId,
    /// The document whose content was returned. It differs from the requested one only if the assistant quoted the wrong
    /// document.
    returned_document: DocumentId,
    content: &'a str,
}

/// A change to one node's copy of a document.
struct DocumentChange {
    at: Time,
    /// The text that the node holds from then on, or `None` if it no longer holds the document.
    new_text: Option<String>,
}

pub(super) fn draw(cluster: &ClusterState<'_>, past: &TraceSoFar<'_>) -> Whiteboard {
    let reads: Vec<_> =
        past.facts(past.timeline_window(timeline_span(cluster))).filter_map(extract_read).collect();
    let violating_read = find_violating_read(past, &reads);
    let latest = past.facts::<Fact>((Time::ZERO, past.now())).rev().find_map(|(.., fact)| match fact {
        Fact::Writes { document, .. } | Fact::ResponseReceived { document, .. } => Some(*document),
        _ => None,
    });
    // Under load, following the latest request would switch documents too fast to read.
    let latest = latest.filter(|_| !cluster.settings.load);
    let first = DocumentId { customer: 0, subject: 0 };
    let document = violating_read.map(|it| it.requested_document).or(latest).unwrap_or(first);
    let history = draw_document_history_panel(cluster, past, document, &reads, violating_read);
    Whiteboard { panels: vec![draw_node_cards(cluster, document, violating_read), history] }
}

/// A race between a read and an invalidation takes about ten round trips.
fn timeline_span(cluster: &ClusterState<'_>) -> Span {
    MIN_TIMELINE_SPAN.max(cluster.settings.latency_max * 24)
}

fn extract_read((received_at, client, fact): (Time, ActorId, &Fact)) -> Option<CompletedRead<'_>> {
    let Fact::ResponseReceived { ref text, ref answer, node, document, source } = *fact else { return None };
    let is_read = !text.contains('=') && !text.starts_with("delete");
    is_read.then_some(CompletedRead {
        received_at,
        client,
        served_by: node,
        requested_document: document,
        returned_document: source,
        content: answer,
    })
}

/// Returns the read among `reads` that demonstrates the run's first violation. Returns `None` if there is no such read, or no
/// violation recent enough for the diagram to show.
fn find_violating_read<'a>(past: &TraceSoFar<'_>, reads: &[CompletedRead<'a>]) -> Option<CompletedRead<'a>> {
    let violation = past.shown_violation()?;
    let proof = past.counterexample_operations();
    let is_proof = |read: &&CompletedRead<'_>| {
        proof.iter().any(|it| (it.client, it.completed) == (read.client, Some(read.received_at)))
    };
    let mut at_violation = reads.iter().filter(|it| it.received_at == violation.at);
    let misdirected = at_violation.find(|it| it.returned_document != it.requested_document);
    let from_copy = reads.iter().filter(is_proof).rfind(|read| read.served_by != node_id_of(PrimaryStore));
    misdirected.or(from_copy).or_else(|| reads.iter().rfind(is_proof)).copied()
}

fn heading_for_service(kind: ServiceKind) -> String {
    format!("{} {}", kind.display_name(), node_id_of(kind))
}

/// Draws a box for each node that lists a few of its documents and highlights the stale ones. Every list includes `focus`, the
/// document whose history is drawn alongside. If `violating_read` is given, the value that it returned is marked.
fn draw_node_cards(
    cluster: &ClusterState<'_>,
    focus: DocumentId,
    violating_read: Option<CompletedRead<'_>>,
) -> Panel {
    let store_row = |document| view::row_in_store(cluster, document);
    let documents = view::shown_documents(cluster.settings, |document| store_row(document).version > 0);
    let focus_index = documents.iter().position(|it| *it == focus).unwrap_or(0);
    let first = focus_index.saturating_sub(MAX_DOCUMENTS_PER_CARD - 1);
    let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
    for (index, kind) in (0..).zip(ServiceKind::ALL) {
        let node = node_id_of(kind);
        let (status, style) = match cluster.actor_state(node) {
            None => ("down", Down),
            _ if kind == PrimaryStore => ("source of truth", Leader),
            Some(Actor::Assistant(it)) if it.next.is_some() => ("upgrading its embedding model", Plain),
            _ => (&*format!("reports: {}", view::format_staleness(cluster, kind)), Plain),
        };
        let heading = DiagramItem::new(&format!("{}\n{status}", heading_for_service(kind)), style);
        let mut card = GraphCard::new(heading.selecting(node));
        let violating_read = violating_read.filter(|it| it.served_by == node);
        for &document in documents.iter().skip(first).take(MAX_DOCUMENTS_PER_CARD) {
            let row = view::row_held_by(cluster, kind, document);
            let text = row.as_ref().map_or_else(|| "–".to_owned(), ToString::to_string);
            let returned_this =
                |it: CompletedRead<'_>| it.returned_document == document && it.content == text;
            let style = match row {
                None => Faint,
                Some(row) if row.text == store_row(document).text && row.is_absent_or_deleted() => Faint,
                Some(row) if row.text == store_row(document).text => Plain,
                _ if violating_read.is_some_and(returned_this) => Violation,
                _ => InTransition,
            };
            let is_stale = matches!(style, Violation | InTransition);
            let detail = is_stale.then(|| format!("Stale: the primary store has “{}”.", store_row(document)));
            let line = DiagramItem::new(&format!("{document}: {text}"), style);
            card.lines.push(line.tooltip(&detail.unwrap_or_default()));
        }
        if let Some(read) = violating_read.filter(|it| it.returned_document != it.requested_document) {
            card.lines.truncate(MAX_DOCUMENTS_PER_CARD - 1);
            card.lines.push(DiagramItem::new(&format!("told {}: {}", read.client, read.content), Violation));
        }
        graph.cards.push(if index == 0 { card.placed_at(1, 0) } else { card.placed_at(index - 1, 1) });
        if index > 0 {
            graph.add_edge(0, index.into(), DiagramItem::default());
        }
    }
    let feed = if cluster.settings.potholes.dual_write { "notifications" } else { "its change log" };
    Panel::new(&format!("The store and the copies fed by {feed}"), Diagram::Graph(graph)).with_id("copies")
}

/// Returns the changes to document `id` on the node that runs the service `kind`, oldest first, from the last three
/// timeline spans. That reaches further back than the visible timeline, to find the value at its left edge. If nothing changed in
/// that time, returns one entry with the node's current value.
fn document_history_on_service(
    cluster: &ClusterState<'_>,
    past: &TraceSoFar<'_>,
    kind: ServiceKind,
    id: DocumentId,
) -> Vec<DocumentChange> {
    use Fact::{Applied, Cached, Invalidated, Starts, Writes};
    let from =
        Time(past.timeline_window(timeline_span(cluster)).0.0.saturating_sub(timeline_span(cluster).0 * 2));
    let own = past.facts::<Fact>((from, past.now())).filter(|(_, node, _)| *node == node_id_of(kind));
    let change = |(at, _, fact): (Time, ActorId, &Fact)| match fact {
        Writes { document, text, .. } | Applied { document, text, .. } | Cached { document, text } => {
            (*document == id).then(|| DocumentChange { at, new_text: Some(text.to_string()) })
        }
        Invalidated { document } if *document == id => Some(DocumentChange { at, new_text: None }),
        Starts { kind } if *kind != PrimaryStore => Some(DocumentChange { at, new_text: None }),
        _ => None,
    };
    let mut values: Vec<DocumentChange> = own.filter_map(change).collect();
    if values.is_empty() {
        let row = view::row_held_by(cluster, kind, id).filter(|row| row.version > 0);
        values.push(DocumentChange { at: from, new_text: row.map(|row| row.to_string()) });
    }
    values
}

/// Draws one document's value on each node over time, and the clients' reads of it.
fn draw_document_history_panel(
    cluster: &ClusterState<'_>,
    past: &TraceSoFar<'_>,
    document: DocumentId,
    reads: &[CompletedRead<'_>],
    violating_read: Option<CompletedRead<'_>>,
) -> Panel {
    let period = past.timeline_window(timeline_span(cluster));
    let mut lanes = Swimlanes::new(period);
    let store_history = document_history_on_service(cluster, past, PrimaryStore, document);
    for kind in ServiceKind::ALL {
        let (node, held) = (node_id_of(kind), document_history_on_service(cluster, past, kind, document));
        let mut lane = past.lane_with_downtime(&heading_for_service(kind), node, period);
        for (index, DocumentChange { at: from, new_text: text }) in held.iter().enumerate().rev().take(40) {
            let to = held.get(index + 1).map_or(past.now(), |next| next.at);
            let Some(value) = text.as_ref().filter(|_| to >= period.0) else { continue };
            let is_stale = violating_read.is_some_and(|it| {
                (it.served_by, it.returned_document, it.content) == (node, document, value)
                    && (*from..=to + cluster.settings.latency_max).contains(&it.received_at)
            });
            // The same value has the same colour on every node.
            let hash = value.bytes().map(u64::from).sum();
            let colour = if matches!(&**value, "deleted" | "nothing") {
                Plain
            } else {
                ItemStyle::series_colour_for(hash)
            };
            let stale_since =
                || find_superseding_write(&store_history, value, to).map_or(*from, |it| it.at.max(*from));
            let split = if is_stale { stale_since() } else { to };
            if split > *from {
                lane.add_bar(*from, split, DiagramItem::new(value, colour));
            }
            if split < to {
                lane.add_bar(split, to, DiagramItem::new(&format!("{value} (stale)"), Violation));
            }
        }
        lanes.lanes.push(lane);
    }
    past.add_partition_bars(&mut lanes);
    add_reads_lane(&mut lanes, past, document, reads, violating_read);
    let panel = Panel::new(&format!("History of {document}"), Diagram::Lanes(lanes)).with_id("history");
    let legend = "Each copy lags behind the store. Its box highlights the documents that are stale.";
    match violating_read {
        Some(read) => panel.with_note(&describe_violating_read(&read, &store_history), Violation),
        None => panel.with_note(legend, Faint),
    }
}

/// Adds a lane with the latest reads of document `id`, each with an arrow from the node that served it. If a read violated a
/// guarantee, it is `violating_read`, and the lane ends with that read highlighted.
fn add_reads_lane(
    lanes: &mut Swimlanes,
    past: &TraceSoFar<'_>,
    id: DocumentId,
    reads: &[CompletedRead],
    violating_read: Option<CompletedRead>,
) {
    let mut readers = Lane::new(DiagramItem::new(&format!("clients of {}", id.tenant_name()), Plain));
    let is_earlier = |at| violating_read.is_none_or(|bad| at < bad.received_at);
    let earlier = reads.iter().rev().filter(|it| it.requested_document == id && is_earlier(it.received_at));
    let others = earlier.take(MAX_SHOWN_READS).map(|read| (*read, Faint));
    for (read, style) in others.chain(violating_read.map(|read| (read, Violation))) {
        let text = if read.content.is_empty() { "an empty text" } else { read.content };
        let point_style = if style == Violation { style } else { Plain };
        let point = DiagramItem::new(&format!("{} reads {text}", read.client), point_style);
        readers.points.push((read.received_at, point));
        let lane_of = |actor: ActorId| match actor.is_client() {
            true => Some(ServiceKind::ALL.len()),
            false => ServiceKind::of_node(actor).map(|kind| kind as usize),
        };
        let mut facts = past.facts_with_events::<Fact>((read.received_at, read.received_at));
        let response = facts
            .find(|(_, actor, ..)| *actor == read.client)
            .and_then(|(_, _, event, _)| past.message_handled_in(event));
        lanes
            .arrows
            .extend(response.and_then(|id| past.message_arrow(id, &lane_of, DiagramItem::new("", style))));
    }
    lanes.lanes.push(readers);
}

/// Returns the write in the store's `history` that replaced `value`, ignoring writes later than `time`. If none did, `value` is
/// assumed to be older than the history, and the first write is returned. Returns `None` if there is no write up to `time`.
fn find_superseding_write<'a>(
    history: &'a [DocumentChange],
    value: &str,
    time: Time,
) -> Option<&'a DocumentChange> {
    let earlier = &history[..history.partition_point(|change| change.at <= time)];
    let (_, older) = earlier.split_last()?;
    let last_held = older.iter().rposition(|change| change.new_text.as_deref() == Some(value));
    earlier.get(last_held.map_or(0, |index| index + 1))
}

/// Returns a sentence for the lab's diagram that explains why `read` is wrong. The read returned the wrong document, an old text
/// paired with a newer version number, or a value that the store had already replaced.
fn describe_violating_read(read: &CompletedRead<'_>, store_history: &[DocumentChange]) -> String {
    let CompletedRead { received_at, client, served_by, requested_document, returned_document, content } =
        *read;
    let server = ServiceKind::of_node(served_by).map_or("node", ServiceKind::display_name);
    if returned_document != requested_document {
        let is_leak = returned_document.customer != requested_document.customer;
        let kind = if is_leak { "Data leak between tenants" } else { "Wrong document" };
        return format!(
            "{kind}: {client} asked about {requested_document}, but the {server} answered “{content}” from {returned_document}."
        );
    }
    if content.is_empty() {
        return format!(
            "Torn read: {client} read the text and the version of {requested_document} separately, and paired the old text with the new version."
        );
    }
    let ago = |since: &Time| format!("{:.1} s earlier", received_at.since(*since).seconds());
    let change = match find_superseding_write(store_history, content, received_at) {
        Some(DocumentChange { at: since, new_text: Some(value) }) if value == "deleted" => {
            format!("had been deleted from the primary store {}", ago(since))
        }
        Some(DocumentChange { at: since, new_text: Some(value) }) => {
            format!("had changed to “{value}” in the primary store {}", ago(since))
        }
        _ => "had already changed in the primary store".to_owned(),
    };
    format!("Stale read: the {server} gave {client} “{content}”, although {requested_document} {change}.")
}
