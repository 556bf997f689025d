//! Exports a run as a Mermaid sequence diagram, a text format that READMEs can embed.
//!
//! Mermaid shows order but not time. A delivered message is placed where it arrived, because that is where it had its
//! effect. A lost message is placed where it was lost and ends in a cross. Requests are solid lines and responses are
//! dashed. Significant facts are notes over their node, and commands are notes across all actors. Heartbeats are
//! omitted unless one is the selected message.

use super::{ExportError, ExportSelection, ExportSource, collapse_whitespace};
use crate::explain::causal_cone::CausalRelation;
use crate::sorting::SharedSort;
use sim::ids::EventId;
use sim::time::Time;
use sim::trace::timeline_data::{MessageArrow, MessageOutcome, OperationOutcome};
use std::fmt::Write as _;

/// The maximum size of a diagram that Mermaid renders, in bytes (its `maxTextSize`).
pub const MAX_DIAGRAM_BYTES: u64 = 50_000;
/// A lower bound on the bytes per line, used to reject an oversized diagram before formatting it.
const MIN_BYTES_PER_DIAGRAM_LINE: u64 = 12;

/// One line of the diagram, with its sort key.
struct DiagramLine {
    at: Time,
    /// Orders lines at the same instant: by event, then messages before notes.
    same_time_sort_key: (EventId, u8),
    text: String,
}

/// Returns the diagram for `part` as Mermaid text.
///
/// # Errors
/// Fails if the diagram would be empty or too large for Mermaid.
pub fn export_mermaid(source: &ExportSource<'_>, part: &ExportSelection) -> Result<String, ExportError> {
    let trace = source.trace;
    let lanes = part.selected_lanes(trace);
    let mut lines: Vec<DiagramLine> = Vec::new();
    add_messages(source, part, &mut lines)?;
    add_notes_for_significant_facts(source, part, &mut lines);
    add_result_notes(source, part, &mut lines);
    if let (Some(first), Some(last)) = (lanes.first(), lanes.last()) {
        for mark in part.included_commands(trace).filter(|mark| part.includes_event(mark.event)) {
            let text =
                format!("Note over {},{}: {}", first.actor, last.actor, escape_mermaid_text(&mark.text));
            lines.push(DiagramLine { at: mark.at, same_time_sort_key: (mark.event, 1), text });
        }
    }
    if lines.is_empty() {
        return Err(ExportError::Nothing(part.from, part.to));
    }
    lines.order_by(|line| (line.at, line.same_time_sort_key));
    let mut file =
        format!("%% {}, {} to {}\nsequenceDiagram\n", collapse_whitespace(source.title), part.from, part.to);
    for lane in lanes {
        let _ = writeln!(file, "    participant {}", lane.actor);
    }
    for line in lines {
        let _ = writeln!(file, "    {}", line.text);
    }
    match file.len() as u64 {
        long if long > MAX_DIAGRAM_BYTES => Err(ExportError::TooMuch {
            format: "Mermaid",
            what: "bytes",
            count: long,
            most: MAX_DIAGRAM_BYTES,
        }),
        _ => Ok(file),
    }
}

fn add_messages(
    source: &ExportSource<'_>,
    part: &ExportSelection,
    lines: &mut Vec<DiagramLine>,
) -> Result<(), ExportError> {
    let story = &source.trace.timeline;
    let range = story.arrow_indices_between(part.from, part.to);
    let drawn = range.clone().zip(story.arrows.range(range));
    let drawn = drawn.filter(|(_, arrow)| part.includes_arrow(arrow));
    // Always draw the selected message, even if it is a heartbeat.
    let is_selected = |arrow: &MessageArrow| {
        part.cone.as_ref().is_some_and(|cone| cone.classify_arrow(arrow) == CausalRelation::SelectedEvent)
    };
    let drawn = drawn.filter(|(_, arrow)| !arrow.routine || is_selected(arrow));
    let count = drawn.clone().count() as u64;
    if count > MAX_DIAGRAM_BYTES / MIN_BYTES_PER_DIAGRAM_LINE {
        let most = MAX_DIAGRAM_BYTES / MIN_BYTES_PER_DIAGRAM_LINE;
        return Err(ExportError::TooMuch { format: "Mermaid", what: "messages", count, most });
    }
    for (_, arrow) in drawn {
        let over = arrow.ended <= part.to;
        let line = match (arrow.end, arrow.is_request) {
            (end, _) if end.is_lost() && over => "-x",
            (MessageOutcome::InFlight, _) => "-)",
            _ if !over => "-)",
            (_, true) => "->>",
            (_, false) => "-->>",
        };
        let why = if arrow.end.is_lost() && over {
            format!(" ({})", arrow.end.description())
        } else {
            String::new()
        };
        let kind = source.trace_explainer().message_type_title(&arrow);
        let text = format!("{}{line}{}: {}{why}", arrow.from, arrow.to, escape_mermaid_text(&kind));
        let (at, event) = if over && arrow.end != MessageOutcome::InFlight {
            (arrow.ended, arrow.end_event)
        } else {
            (arrow.sent, arrow.sent_by)
        };
        lines.push(DiagramLine { at, same_time_sort_key: (event, 0), text });
    }
    Ok(())
}

fn add_notes_for_significant_facts(
    source: &ExportSource<'_>,
    part: &ExportSelection,
    lines: &mut Vec<DiagramLine>,
) {
    let trace = source.trace;
    let range = part.event_indices(trace);
    let (first, last) = (EventId(range.start as u64), EventId(range.end as u64));
    let facts = trace
        .facts
        .range(trace.facts.first_fact_index_from_event(first)..trace.facts.first_fact_index_from_event(last));
    let told = facts.filter(|fact| {
        fact.is_key_event && part.includes_actor(fact.actor) && part.includes_event(fact.event)
    });
    lines.extend(told.map(|fact| DiagramLine {
        at: fact.at,
        same_time_sort_key: (fact.event, 1),
        text: format!("Note over {}: {}", fact.actor, escape_mermaid_text(&fact.sentence)),
    }));
}

/// Adds a note with the result of each client operation, because the response arrow shows only the message type.
fn add_result_notes(source: &ExportSource<'_>, part: &ExportSelection, lines: &mut Vec<DiagramLine>) {
    for operation in &source.trace.timeline.operations {
        let (Some(at), Some(event)) = (operation.completed, operation.completed_by) else { continue };
        let within = at >= part.from && at <= part.to;
        if !within || !part.includes_actor(operation.client) || !part.includes_event(event) {
            continue;
        }
        // Skip results that the lab already reports as a significant fact.
        if source
            .trace
            .facts
            .iter_for_event(event)
            .any(|fact| fact.is_key_event && fact.actor == operation.client)
        {
            continue;
        }
        let how = match operation.outcome {
            OperationOutcome::Ok | OperationOutcome::Pending => "",
            OperationOutcome::Failed => ", failed",
            OperationOutcome::Unknown => ", timed out",
        };
        let text = format!(
            "Note over {}: {}{how}",
            operation.client,
            escape_mermaid_text(&operation.result_label())
        );
        lines.push(DiagramLine { at, same_time_sort_key: (event, 1), text });
    }
}

/// Escapes text for Mermaid, where `;` ends a statement, `#` starts an entity code, `<` starts a tag and `end` closes a
/// block.
pub(crate) fn escape_mermaid_text(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for character in collapse_whitespace(text).chars() {
        match character {
            '#' => safe.push_str("#35;"),
            ';' => safe.push_str("#59;"),
            '<' => safe.push_str("#lt;"),
            '>' => safe.push_str("#gt;"),
            other => safe.push(other),
        }
    }
    let words = safe.split(' ').map(|word| if word.eq_ignore_ascii_case("end") { "e#110;d" } else { word });
    words.collect::<Vec<_>>().join(" ")
}
