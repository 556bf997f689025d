//! The lab's whiteboard: the primary store above its derived copies, next to the history of one document.

use super::ServiceKind::{self, PrimaryStore};
use super::view::{self, LabState};
use super::{Actor, DocumentId, Fact, node_id_of};
use ItemStyle::{Down, Faint, InTransition, Leader, Plain, Violation};
use sim::prelude::drawing::*;

/// How far back in simulated time the whiteboard's timeline of one document reaches.
const TIMELINE_SPAN: Span = Span::secs(4);
/// The maximum number of documents listed on one node's card on the whiteboard.
const MAX_DOCUMENTS_PER_CARD: usize = 4;
/// The maximum number of client reads marked on the timeline. A read that violates a guarantee is shown in addition.
const MAX_SHOWN_READS: usize = 3;

/// A read that a client completed, reconstructed from the trace so that the whiteboard can draw it.
#[derive(Clone, Copy)]
struct ShownRead<'a> {
    received_at: Time,
    client: ActorId,
    /// The node that served the read.
    node: ActorId,
    /// The document that the client asked for.
    requested: DocumentId,
    /// The document whose content was returned. It differs from `requested` only if the assistant quoted the wrong one.
    source: DocumentId,
    content: &'a str,
}

/// A change in a node's copy of a document: when it happened, and the text held from then on. `None` means that the
/// node holds no copy.
type TextChange = (Time, Option<String>);

pub(super) fn draw(cluster: &LabState<'_>, past: &TraceSoFar<'_>) -> Whiteboard {
    let reads: Vec<_> = past.facts(past.time_window(TIMELINE_SPAN)).filter_map(extract_read).collect();
    let bad_read = find_violating_read(past, &reads);
    let latest = past.facts::<Fact>((Time::ZERO, past.now())).rev().find_map(|(.., fact)| match fact {
        Fact::Writes { document, .. } | Fact::Answered { document, .. } => Some(*document),
        _ => None,
    });
    // Under load, following the latest request would switch documents too fast to read.
    let latest = latest.filter(|_| !cluster.settings.load);
    let first = DocumentId { customer: 0, subject: 0 };
    let document = bad_read.map(|it| it.requested).or(latest).unwrap_or(first);
    let history = draw_document_history_panel(cluster, past, document, &reads, bad_read);
    Whiteboard { panels: vec![draw_node_cards(cluster, document, bad_read), history] }
}

fn extract_read((received_at, client, fact): (Time, ActorId, &Fact)) -> Option<ShownRead<'_>> {
    let Fact::Answered { ref text, ref answer, node, document, source } = *fact else { return None };
    let is_read = !text.contains('=') && !text.starts_with("delete");
    is_read.then_some(ShownRead { received_at, client, node, requested: document, source, content: answer })
}

/// Returns the read among `reads` that demonstrates the violation on display, or `None` if there is no violation or no
/// such read.
fn find_violating_read<'a>(past: &TraceSoFar<'_>, reads: &[ShownRead<'a>]) -> Option<ShownRead<'a>> {
    let violation = past.shown_violation()?;
    let proof = past.counterexample_operations();
    let is_proof = |read: &&ShownRead<'_>| {
        proof.iter().any(|it| (it.client, it.completed) == (read.client, Some(read.received_at)))
    };
    let misdirected = reads.iter().find(|it| it.received_at == violation.at && it.source != it.requested);
    let from_copy = reads.iter().filter(is_proof).rfind(|read| read.node != node_id_of(PrimaryStore));
    misdirected.or(from_copy).or_else(|| reads.iter().rfind(is_proof)).copied()
}

fn service_and_node_label(kind: ServiceKind) -> String {
    format!("{} {}", kind.display_name(), node_id_of(kind))
}

/// Draws a card for each node that lists its documents, including `focus`, and highlights the stale ones. What
/// `bad_read` returned is marked as a violation.
fn draw_node_cards(cluster: &LabState<'_>, focus: DocumentId, bad_read: Option<ShownRead<'_>>) -> Panel {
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
        let heading = DiagramItem::new(&format!("{}\n{status}", service_and_node_label(kind)), style);
        let mut card = GraphCard::new(heading.selecting(node));
        let bad_read = bad_read.filter(|it| it.node == node);
        for &document in documents.iter().skip(first).take(MAX_DOCUMENTS_PER_CARD) {
            let row = view::row_held_by(cluster, kind, document);
            let text = row.as_ref().map_or_else(|| "–".to_owned(), ToString::to_string);
            let style = match row {
                None => Faint,
                Some(row) if row.text == store_row(document).text && row.is_absent_or_deleted() => Faint,
                Some(row) if row.text == store_row(document).text => Plain,
                _ if bad_read.is_some_and(|it| it.source == document && it.content == text) => Violation,
                _ => InTransition,
            };
            let is_stale = matches!(style, Violation | InTransition);
            let detail = is_stale.then(|| format!("Stale: the primary store has “{}”.", store_row(document)));
            let line = DiagramItem::new(&format!("{document}: {text}"), style);
            card.lines.push(line.tooltip(&detail.unwrap_or_default()));
        }
        if let Some(read) = bad_read.filter(|it| it.source != it.requested) {
            card.lines.truncate(MAX_DOCUMENTS_PER_CARD - 1);
            card.lines.push(DiagramItem::new(&format!("told {}: {}", read.client, read.content), Violation));
        }
        graph.cards.push(if index == 0 { card.placed_at(1, 0) } else { card.placed_at(index - 1, 1) });
        if index > 0 {
            graph.add_edge(0, index.into(), DiagramItem::default());
        }
    }
    let feed = if cluster.settings.potholes.dual_write { "notifications" } else { "its change log" };
    Panel::new(&format!("The store and the copies fed by {feed}"), Diagram::Graph(graph))
}

/// Returns each change to document `id` on the node that runs the service `kind`, oldest first. It also covers twice
/// `TIMELINE_SPAN` before the visible timeline, to find the value at its left edge. If there was no change, returns
/// just the node's current value.
fn text_history(
    cluster: &LabState<'_>,
    past: &TraceSoFar<'_>,
    kind: ServiceKind,
    id: DocumentId,
) -> Vec<TextChange> {
    use Fact::{Drops, Keeps, Starts, Takes, Writes};
    let from = Time(past.time_window(TIMELINE_SPAN).0.0.saturating_sub(TIMELINE_SPAN.0 * 2));
    let own = past.facts::<Fact>((from, past.now())).filter(|(_, node, _)| *node == node_id_of(kind));
    let change = |(at, _, fact): (Time, ActorId, &Fact)| match fact {
        Writes { document, text, .. } | Takes { document, text, .. } | Keeps { document, text } => {
            (*document == id).then(|| (at, Some(text.to_string())))
        }
        Drops { document } if *document == id => Some((at, None)),
        Starts { kind } if *kind != PrimaryStore => Some((at, None)),
        _ => None,
    };
    let mut values: Vec<TextChange> = own.filter_map(change).collect();
    if values.is_empty() {
        let row = view::row_held_by(cluster, kind, id).filter(|row| row.version > 0);
        values.push((from, row.map(|row| row.to_string())));
    }
    values
}

/// Draws one document's value on each node over time, and the clients' reads of it.
fn draw_document_history_panel(
    cluster: &LabState<'_>,
    past: &TraceSoFar<'_>,
    document: DocumentId,
    reads: &[ShownRead<'_>],
    bad_read: Option<ShownRead<'_>>,
) -> Panel {
    let period = past.time_window(TIMELINE_SPAN);
    let mut lanes = Swimlanes::new(period);
    let store_history = text_history(cluster, past, PrimaryStore, document);
    for kind in ServiceKind::ALL {
        let (node, held) = (node_id_of(kind), text_history(cluster, past, kind, document));
        let mut lane = past.lane_with_downtime(&service_and_node_label(kind), node, period);
        for (index, (from, text)) in held.iter().enumerate().rev().take(40) {
            let to = held.get(index + 1).map_or(past.now(), |(next, _)| *next);
            let Some(value) = text.as_ref().filter(|_| to >= period.0) else { continue };
            let is_stale = bad_read.is_some_and(|it| {
                (it.node, it.source, it.content) == (node, document, value)
                    && (*from..=to + cluster.settings.latency_max).contains(&it.received_at)
            });
            // The same value has the same colour on every node.
            let hash = value.bytes().map(u64::from).sum();
            let colour = if value == "deleted" { Plain } else { ItemStyle::series_colour_for(hash) };
            let stale_since =
                || find_superseding_write(&store_history, value, to).map_or(*from, |it| it.0.max(*from));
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
    add_reads_lane(&mut lanes, document, reads, bad_read);
    let panel = Panel::new(&format!("History of {document}"), Diagram::Lanes(lanes));
    let legend = "Each copy lags behind the store. Its box highlights the documents that are stale.";
    match bad_read {
        Some(read) => panel.with_note(&describe_violating_read(&read, &store_history), Violation),
        None => panel.with_note(legend, Faint),
    }
}

/// Adds a lane with the latest reads of a document, each with an arrow from the node that served it.
fn add_reads_lane(lanes: &mut Swimlanes, id: DocumentId, reads: &[ShownRead], bad_read: Option<ShownRead>) {
    let mut readers = Lane::new(DiagramItem::new(&format!("clients of {}", id.tenant_name()), Plain));
    let is_earlier = |read: &ShownRead<'_>| bad_read.is_none_or(|bad| read.received_at < bad.received_at);
    let others = reads.iter().rev().filter(|it| it.requested == id && is_earlier(it)).take(MAX_SHOWN_READS);
    for (read, style) in others.map(|read| (*read, Faint)).chain(bad_read.map(|read| (read, Violation))) {
        let text = if read.content.is_empty() { "an empty text" } else { read.content };
        let point_style = if style == Violation { style } else { Plain };
        let point = DiagramItem::new(&format!("{} reads {text}", read.client), point_style);
        readers.points.push((read.received_at, point));
        if let Some(kind) = ServiceKind::of_node(read.node) {
            let (from, to) = ((kind as usize, read.received_at), (ServiceKind::ALL.len(), read.received_at));
            lanes.arrows.push(LaneArrow { from, to, item: DiagramItem::new("", style) });
        }
    }
    lanes.lanes.push(readers);
}

/// Returns the entry of the store's `history` that last replaced `value` at or before `time`. If none did, returns the
/// oldest entry, or `None` if the history starts after `time`.
fn find_superseding_write<'a>(history: &'a [TextChange], value: &str, time: Time) -> Option<&'a TextChange> {
    let earlier = &history[..history.partition_point(|(at, _)| *at <= time)];
    let (_, older) = earlier.split_last()?;
    let last_held = older.iter().rposition(|(_, text)| text.as_deref() == Some(value));
    earlier.get(last_held.map_or(0, |index| index + 1))
}

/// Returns the whiteboard's note on why `read` is wrong: it returned a different document, an old text paired with a
/// newer version number, or a value that the store had already replaced.
fn describe_violating_read(read: &ShownRead<'_>, store_history: &[TextChange]) -> String {
    let ShownRead { received_at, client, node, requested, source, content } = *read;
    let server = ServiceKind::of_node(node).map_or("node", ServiceKind::display_name);
    if source != requested {
        let is_leak = source.customer != requested.customer;
        let kind = if is_leak { "Data leak between tenants" } else { "Wrong document" };
        return format!(
            "{kind}: {client} asked about {requested}, but the {server} answered “{content}” from {source}."
        );
    }
    if content.is_empty() {
        return format!(
            "Torn read: {client} read the text and the version of {requested} separately, and paired the old text with the new version."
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
    format!("Stale read: the {server} gave {client} “{content}”, although {requested} {change}.")
}
