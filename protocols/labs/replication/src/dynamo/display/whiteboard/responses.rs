//! A row for each of a key's latest requests, with a line round the nodes whose responses made up its quorum.

use super::key_log::{KeyLog, Outcome, Request};
use crate::dynamo::Fact;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, Plain};

const DEFAULT_ROWS: usize = 3;
/// The first few values have other colours.
const QUORUM_STYLE: ItemStyle = ItemStyle::SeriesColour(3);

pub(super) fn panel(past: &TraceSoFar<'_>, log: &KeyLog<'_>, replicas: &[ActorId]) -> Panel {
    let asked_for = past.subject("rows").and_then(|rows| rows.parse::<usize>().ok());
    let max_rows = asked_for.unwrap_or(DEFAULT_ROWS);
    let requests = log.shown_requests(past);
    let requests = &requests[requests.len().saturating_sub(max_rows)..];
    let members = requests.iter().filter_map(|request| request.quorum).flat_map(|(_, members)| members);
    let nodes = SortedSet::from_iter(replicas.iter().chain(members).copied());

    let mut rows = Vec::new();
    for (row, request) in requests.iter().enumerate() {
        // A request without a quorum is shown as it was when the next one began.
        let next_start = requests.get(row + 1).map_or(log.facts.len(), |next| next.start);
        let position = request.quorum.map_or(next_start, |(position, _)| position);
        let write = requests[..row].iter().rfind(|earlier| !earlier.is_read);

        let boxes = nodes.iter().map(|node| node_box(log, request, write, *node, position, row));
        rows.push(Vec::from_iter([request_label(request)].into_iter().chain(boxes)));
    }
    if requests.is_empty() {
        let boxes = nodes.iter().map(|node| held_value(log, *node, log.facts.len()));
        rows.push(Vec::from_iter([DiagramItem::new("stored", Plain).bare()].into_iter().chain(boxes)));
    }

    let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
    for (row, items) in (0..).zip(rows) {
        graph
            .cards
            .extend((0..).zip(items).map(|(column, item)| GraphCard::new(item).placed_at(column, row)));
    }

    let mut panel = Panel::new(&format!("Who answered for key “{}”", log.key), Diagram::Graph(graph));
    for row in (0..requests.len()).filter(|row| requests[*row].quorum.is_some()) {
        panel.add_outline(&outline_word(row), DiagramItem::new("", QUORUM_STYLE));
    }
    if !panel.outlines.is_empty() {
        panel.add_note("A line surrounds the replicas that formed a quorum.", QUORUM_STYLE);
    }
    panel.with_id("responses").with_subject("key", &log.key).with_subject("rows", &max_rows)
}

fn outline_word(row: usize) -> String {
    format!("row{row}")
}

fn is_in_quorum(request: &Request<'_>, node: ActorId) -> bool {
    request.quorum.is_some_and(|(_, members)| members.contains(&node))
}

fn request_label(request: &Request<'_>) -> DiagramItem {
    let call = match request.value {
        _ if request.is_read => "reads".to_owned(),
        Some(value) => format!("writes {value}"),
        None => "deletes".to_owned(),
    };
    let outcome = match request.outcome {
        Outcome::Answered(answer) if request.is_read => format!("gets {answer}"),
        Outcome::Answered(_) => "acknowledged".to_owned(),
        Outcome::Waiting => "waiting".to_owned(),
        Outcome::Refused => "no quorum".to_owned(),
        Outcome::GaveUp => "timed out".to_owned(),
    };
    let item = DiagramItem::new(&format!("{} {call}\n{outcome}", request.client), Plain);
    item.bare().with_words("request").for_event(request.event)
}

fn held_value(log: &KeyLog<'_>, node: ActorId, position: usize) -> DiagramItem {
    let value = log.held_before(node, position);
    let style = value.map_or(Plain, |value| log.style_of(value));
    DiagramItem::new(&format!("{node}: {}", value.unwrap_or("nothing")), style)
}

/// What `node` held at `position`, and its part in the request. `write` is the latest write before the request.
fn node_box(
    log: &KeyLog<'_>,
    request: &Request<'_>,
    write: Option<&Request<'_>>,
    node: ActorId,
    position: usize,
    row: usize,
) -> DiagramItem {
    let kind = if request.is_read { "read" } else { "write" };
    let mut item = held_value(log, node, position).with_words(&format!("{} {kind}", request.client));
    if request.quorum.is_none() {
        return item;
    }
    if !is_in_quorum(request, node) {
        item.style = Faint;
        return item.tooltip("The coordinator did not wait for this node.");
    }

    let is_repaired = log.facts[request.start..position].iter().any(|logged| {
        matches!(logged.fact, Fact::Repaired { key, node: other } if *key == log.key && *other == node)
    });
    let remark = match request.is_read {
        true if is_repaired => "repaired",
        true if write.is_some_and(|write| is_in_quorum(write, node)) => {
            item.words.push("overlap".to_owned());
            "in both"
        }
        true => "answered",
        false => "stored",
    };
    item.text = format!("{}\n{remark}", item.text);
    item.with_words(&format!("quorum {}", outline_word(row)))
}
