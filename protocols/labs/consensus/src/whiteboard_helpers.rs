//! Drawing helpers that the whiteboards of this crate's labs share.

use sim::prelude::*;
use sim::whiteboard::{DiagramItem, Grid, ItemStyle, Lane, Panel, TraceSoFar};
use std::ops::RangeInclusive;

/// The maximum number of recent facts (events reported by actors) that are searched to draw one whiteboard diagram.
pub(crate) const MAX_FACTS_SCANNED_PER_DIAGRAM: usize = 1_500;
/// The maximum number of client requests that a timeline diagram shows. Requests in the counterexample to a violated guarantee
/// are shown in addition.
const MAX_SHOWN_REQUESTS: usize = 60;
/// The number of client requests above which a timeline omits the labels of completed requests. Requests in the counterexample to
/// a violated guarantee keep their labels.
const MAX_REQUESTS_BEFORE_HIDING_LABELS: usize = 12;

/// Returns the log indexes to draw: the last `count` up to and including `last`, where the first index is 1. The range always
/// reaches at least index 4, even if the log is shorter.
pub(crate) fn last_log_positions(last: u64, count: u64) -> RangeInclusive<u64> {
    last.saturating_sub(count) + 1..=last.max(4)
}

/// Creates a grid with no rows yet and one column for each log index in `columns`. `corner_label` is the text of the top-left cell, and
/// `focused_column` is the log index to keep in view.
pub(crate) fn empty_log_grid(corner_label: &str, columns: &RangeInclusive<u64>, focused_column: u64) -> Grid {
    let focused_column = Some(focused_column.saturating_sub(*columns.start()) as usize);
    Grid { focused_column, ..Grid::with_columns(corner_label, columns.clone()) }
}

/// Adds a note to `panel` that describes the run's first violation, if there is one.
pub(crate) fn add_violation_note(panel: &mut Panel, past: &TraceSoFar<'_>) {
    let Some(violation) = past.violation() else { return };
    let proof = past.counterexample_operations();
    let invariant =
        past.trace().violations.iter().find(|it| it.at == violation.at && it.event < past.next_event_id());
    let text = match (&proof[..], invariant) {
        ([], Some(invariant)) => invariant.sentence.to_string(),
        ([], None) => return,
        ([request, ..], _) if violation.id == "progress" => {
            let OperationRecord { client, label, invoked, .. } = request;
            format!("{client}'s request “{label}”, sent at {invoked}, still had no response")
        }
        ([write, read], _) if is_read_after_acknowledged_write(write, read) => {
            let server = read.answered_by.map_or_else(String::new, |node| format!(" from {node}"));
            let value = read.output.first().map_or_else(String::new, ToString::to_string);
            let (reader, value) = (read.client, sim::kit::quote_client_result(&value));
            let OperationRecord { client, label, .. } = write;
            format!(
                "{reader} read {value}{server}, although {client}'s “{label}” had already been acknowledged"
            )
        }
        _ => {
            let requests =
                proof.iter().rev().take(4).rev().map(|it| format!("{}'s “{}”", it.client, it.result_label()));
            format!("no single order of requests explains {}", join_as_prose_list(requests))
        }
    };
    panel.add_note(&format!("Detected at {}: {text}.", violation.at), ItemStyle::Violation);
}

fn is_read_after_acknowledged_write(write: &OperationRecord, read: &OperationRecord) -> bool {
    let is_earlier =
        write.outcome == OperationOutcome::Ok && write.completed.is_some_and(|at| at < read.invoked);
    is_earlier && write.function != "read" && read.function == "read"
}

/// Builds one timeline row per client, with a bar for each of its requests in `period`. Requests in the counterexample to a
/// violated guarantee are highlighted.
pub(crate) fn client_lanes(past: &TraceSoFar<'_>, period: (Time, Time), clients: u16) -> Vec<Lane> {
    let proof = past.counterexample_operations();
    let mut requests = past.operations(period);
    requests.retain(|request| proof.iter().all(|other| other.id != request.id));
    requests.drain(..requests.len().saturating_sub(MAX_SHOWN_REQUESTS));
    let mut lanes = Vec::new();
    for client in (1..=clients).map(ActorId::client) {
        let heading = DiagramItem::new(&format!("client {client}"), ItemStyle::Plain);
        let mut lane = Lane::new(heading.selecting(client));
        let shown = proof.iter().chain(&requests).enumerate();
        for (index, request) in shown.filter(|(_, it)| it.client == client) {
            let (style, result) = match request.outcome {
                _ if index < proof.len() => (ItemStyle::Violation, ""),
                OperationOutcome::Pending => (ItemStyle::Pending, ""),
                OperationOutcome::Unknown => (ItemStyle::Down, ": timed out"),
                OperationOutcome::Ok | OperationOutcome::Failed => (ItemStyle::Plain, ""),
            };
            let text = format!("{}{result}", request.result_label());
            let is_crowded = style == ItemStyle::Plain && requests.len() > MAX_REQUESTS_BEFORE_HIDING_LABELS;
            let item = match is_crowded {
                true => DiagramItem::new("", style).tooltip(&text),
                false => DiagramItem::new(&text, style),
            };
            lane.add_bar(request.invoked, request.completed.unwrap_or(past.now()), item);
        }
        if !lane.bars.is_empty() || clients <= 2 {
            lanes.push(lane);
        }
    }
    lanes
}

/// The index of `item` in `items`, to which it is appended if it is missing.
pub(crate) fn find_or_append_index<T: PartialEq>(items: &mut Vec<T>, item: T) -> usize {
    items.iter().position(|other| *other == item).unwrap_or_else(|| {
        items.push(item);
        items.len() - 1
    })
}
