//! Chooses the events to draw, says what is beside each, and puts them into columns.

use std::ops::Range;
use text::shorten;

use sim::collections::ordered::{SortedMap, SortedSet};
use sim::ids::EventId;
use sim::lab::InvariantMode;
use sim::names::NameKind;
use sim::time::{Span, Time};
use sim::trace::timeline_data::{MessageOutcome, OperationOutcome};
use sim::trace::{EventKind, FactRecord};

use super::spec::ValueSpec;
use super::{Arrow, Column, MessageDiagram, PeriodKind, Point, Source, Template, moves};

/// Events on different lanes share a column if they are at most this far apart, unless one causes the other.
const SIMULTANEOUS: Span = Span::millis(10);
/// A wait is drawn as a break if it is this long, and several times as long as the fastest message.
pub(super) const MIN_BREAK: Span = Span::millis(120);
/// A longer wait keeps its break, however long the others are.
const MAX_MINOR_WAIT: Span = Span::millis(200);
const MIN_FLIGHTS_PER_BREAK: u64 = 3;
/// How many of the latest events are drawn only for a value or a fact.
const MAX_ANNOTATED_EVENTS: usize = 200;
/// How many syncs and timers may separate an event from the messages that announce it.
const MAX_LOCAL_STEPS: usize = 16;
const MAX_VALUE_CHARS: usize = 60;
const MAX_NOTE_CHARS: usize = 32;

#[derive(Default)]
pub(super) struct Annotation {
    values: Vec<String>,
    note: Option<String>,
}

pub(super) type Annotations = SortedMap<EventId, Annotation>;

/// The chosen values and facts of each event that has any.
pub(super) fn annotations(source: &Source<'_>) -> Annotations {
    let spec = source.spec;
    let facts = &source.trace.facts;
    let names = source.trace.names();

    let mut annotations = Annotations::new();
    if !spec.facts.is_empty() || !spec.notes.is_empty() || spec.value.is_some() {
        let first = facts.first_fact_index_from_event(source.window.start);
        for fact in facts.range(first..facts.first_fact_index_from_event(source.window.end)) {
            let is_called = |word: &str| names.current_id(NameKind::Fact, word) == fact.name;
            let template = spec.notes.iter().find(|template| is_called(&template.kind));
            let is_labelled = template.is_some() || spec.facts.iter().any(|word| is_called(word));
            let values = spec.values().filter_map(|value| match value {
                ValueSpec::Fact { id, index } if is_called(id) => {
                    fact.values.get(index).map(ToString::to_string)
                }
                _ => None,
            });
            let values: Vec<String> = values.collect();
            if (!is_labelled && values.is_empty()) || !spec.admits(&fact.subjects()) {
                continue;
            }

            let annotation = annotations.entry(fact.event).or_default();
            annotation.values.extend(values);
            if is_labelled {
                let note = describe_fact(source, &fact, template);
                annotation.note = Some(match annotation.note.take() {
                    Some(earlier) if earlier != note => format!("{earlier}\n{note}"),
                    _ => note,
                });
            }
        }
    }

    for (event, note) in moves::notes(source) {
        annotations.entry(event).or_default().note.get_or_insert(note);
    }
    for (event, value) in &source.replay.changes {
        annotations.entry(*event).or_default().values.push(value.clone());
    }
    annotations
}

fn describe_fact(source: &Source<'_>, fact: &FactRecord<'_>, template: Option<&Template>) -> String {
    let value_at = |position: &str| {
        let index = position.parse::<usize>().ok()?.checked_sub(1)?;
        fact.values.get(index).map(ToString::to_string)
    };
    match template.and_then(|template| template.fill(&value_at)) {
        Some(note) => note,
        None if fact.sentence.chars().count() <= MAX_NOTE_CHARS => fact.sentence.to_string(),
        None => source.trace.names().title(NameKind::Fact, fact.name).into_owned(),
    }
}

/// See [`MessageDiagram::cut`].
pub(super) fn cut(
    source: &Source<'_>,
    events: &Range<EventId>,
    diagram: &MessageDiagram,
) -> Vec<Option<EventId>> {
    let Some(word) = &source.spec.cut else { return Vec::new() };
    let name = source.trace.names().current_id(NameKind::Fact, word);
    let facts = &source.trace.facts;
    let range =
        facts.first_fact_index_from_event(events.start)..facts.first_fact_index_from_event(events.end);

    let mut cut = vec![None; diagram.lanes.len()];
    for fact in facts.range(range).filter(|fact| fact.name == name && source.spec.admits(&fact.subjects())) {
        if let Some(lane) = diagram.lane_of(fact.actor) {
            cut[lane] = Some(fact.event);
        }
    }
    cut
}

/// Adds the points and the columns, once the arrows and the periods are known.
pub(super) fn add(
    source: &Source<'_>,
    window: &Range<EventId>,
    mut annotations: Annotations,
    diagram: &mut MessageDiagram,
) {
    let trace = source.trace;
    let lane_of = |event: EventId| diagram.lane_of(trace.event(event)?.actor?);

    let arrow_ends: SortedSet<EventId> =
        diagram.arrows.iter().flat_map(|arrow| [Some(arrow.sent_by), arrow.ended_by]).flatten().collect();
    let mut events = arrow_ends.clone();
    events.extend(diagram.periods.iter().flat_map(|period| [period.start, period.end]).flatten());
    events.extend(diagram.cut.iter().flatten().copied());
    events.extend(
        source.marked_events().filter(|event| lane_of(*event).is_some() || is_command(source, *event)),
    );
    let annotated =
        annotations.keys().rev().filter(|event| window.contains(*event) && lane_of(**event).is_some());
    events.extend(annotated.take(MAX_ANNOTATED_EVENTS).copied());
    note_operations(source, diagram, &arrow_ends, &mut annotations);

    let is_marked_itself = |event: EventId| {
        let sends = |message| trace.timeline.arrow(message).is_some_and(|arrow| arrow.sent_by == event);
        let mut marks = source.marks.iter().filter(|target| target.events.contains(&event));
        marks.any(|target| !target.messages.iter().copied().any(sends))
    };
    let mut points = Vec::new();
    for event in events.iter().copied() {
        let Some(record) = trace.event(event) else { continue };
        let Annotation { mut values, mut note } = annotations.remove(&event).unwrap_or_default();

        // That a marked event changed nothing is often the point.
        if let Some(actor) = record.actor.filter(|_| values.is_empty() && is_marked_itself(event)) {
            values = source.replay.values_after(actor, event);
        }

        let is_edge = diagram.periods.iter().any(|period| [period.start, period.end].contains(&Some(event)));
        if let EventKind::Command(index) = record.kind
            && !is_edge
            && !(source.spells.contains(event) && arrow_ends.contains(&event))
        {
            note = trace
                .timeline
                .marks
                .get(index as usize)
                .map(|command| crate::moves::describe_executed(trace, command));
        }

        points.push(Point {
            event,
            at: record.at,
            lane: lane_of(event),
            column: 0,
            values: values.iter().map(|value| shorten::to_fit(value, MAX_VALUE_CHARS)).collect(),
            note: note.map(|note| shorten::to_fit(&note, 2 * MAX_NOTE_CHARS)),
            is_violation: is_violation(source, event) || is_paired_with_violation(source, event),
        });
    }

    diagram.columns = assign_columns(source, diagram, &mut points, &arrow_ends);
    diagram.points = points;
    if source.spec.is_finished {
        drop_minor_waits(&mut diagram.columns);
    }
}

/// Removes the breaks that are negligible beside the longest.
fn drop_minor_waits(columns: &mut [Column]) {
    let longest = columns.iter().filter_map(|column| column.wait).max().unwrap_or(Span::ZERO);
    for column in columns {
        column.wait.take_if(|wait| *wait < MAX_MINOR_WAIT && wait.0 < longest.0 / 10);
    }
}

/// Says how an operation began and ended, wherever no arrow does.
fn note_operations(
    source: &Source<'_>,
    diagram: &MessageDiagram,
    arrow_ends: &SortedSet<EventId>,
    annotations: &mut Annotations,
) {
    let operations = &source.trace.timeline.operations;
    for period in diagram.periods.iter().filter(|period| period.kind == PeriodKind::Operation) {
        let mut note = |event: EventId, text: String| {
            annotations.entry(event).or_default().note.get_or_insert(text);
        };
        if let Some(start) = period.start.filter(|start| !arrow_ends.contains(start)) {
            note(start, period.label.clone());
        }

        let Some(end) = period.end else { continue };
        let earlier = &operations[..operations.partition_point(|operation| operation.invoked_by <= end)];
        let Some(operation) = earlier.iter().rfind(|operation| operation.completed_by == Some(end)) else {
            continue;
        };
        match operation.outcome {
            OperationOutcome::Unknown => note(end, "gives up".to_owned()),
            OperationOutcome::Failed => note(end, "fails".to_owned()),
            _ if !arrow_ends.contains(&end) => {
                note(end, operation.result_text().unwrap_or_else(|| "ok".to_owned()))
            }
            _ => {}
        }
    }
}

fn is_command(source: &Source<'_>, event: EventId) -> bool {
    let record = source.trace.event(event);
    record.is_some_and(|record| matches!(record.kind, EventKind::Command(_) | EventKind::FaultEnded))
}

/// Whether `earlier` led to `event` through nothing but its actor's own syncs and timers.
fn is_local_sequel(source: &Source<'_>, event: EventId, earlier: EventId) -> bool {
    let trigger = |event: &EventId| {
        let record = source.trace.event(*event)?;
        matches!(record.kind, EventKind::DiskSynced | EventKind::Timer(_)).then_some(record.trigger)
    };
    std::iter::successors(trigger(&event), trigger).take(MAX_LOCAL_STEPS).any(|cause| cause == earlier)
}

fn is_violation(source: &Source<'_>, event: EventId) -> bool {
    let violations = source.trace.violations.iter().filter(|violation| violation.event == event);
    violations.filter_map(|violation| source.playback.lab().invariants().get(violation.invariant)).any(
        |invariant| {
            invariant.mode == InvariantMode::Always
                && source.playback.violation_counts_as_failure(invariant.name, event)
        },
    )
}

/// Whether a mark points at just this event and a violation. The two then conflict, and neither alone is to blame.
fn is_paired_with_violation(source: &Source<'_>, event: EventId) -> bool {
    let mut pairs =
        source.marks.iter().filter(|target| target.events.len() == 2 && target.messages.is_empty());
    pairs.any(|pair| pair.events.contains(&event) && pair.events.iter().any(|one| is_violation(source, *one)))
}

/// A point's column depends only on the points before it, so a growing diagram keeps its columns.
fn assign_columns(
    source: &Source<'_>,
    diagram: &MessageDiagram,
    points: &mut [Point],
    arrow_ends: &SortedSet<EventId>,
) -> Vec<Column> {
    let delivered = diagram.arrows.iter().filter(|arrow| arrow.fate == MessageOutcome::Delivered);
    let flights = delivered.filter_map(|arrow| source.trace.timeline.arrow(arrow.message));
    let fastest = flights.map(|flight| flight.ended.since(flight.sent)).min().unwrap_or(Span::ZERO);
    let min_break = MIN_BREAK.max(Span(fastest.0.saturating_mul(MIN_FLIGHTS_PER_BREAK)));

    // Sending what had to wait for the disk is drawn as part of the event that decided to send it. So is sending after a short
    // timer, if that event has a value or a mark but no arrow of its own, and would otherwise be a stray dot.
    let is_bare = |point: &Point| point.values.is_empty() && point.note.is_none();
    let with_values = points.iter().filter(|point| !point.values.is_empty()).map(|point| point.event);
    let strays: SortedSet<EventId> =
        with_values.chain(source.marked_events()).filter(|event| !arrow_ends.contains(event)).collect();
    let continues = |point: &Point, earlier: EventId| {
        is_bare(point)
            && (source.deciding_event(point.event) == earlier
                || (strays.contains(&earlier) && is_local_sequel(source, point.event, earlier)))
    };

    // The arrows of a fan meet in one point, up to the first that has a visible effect.
    let arrow_ending_at: SortedMap<EventId, &Arrow> =
        diagram.arrows.iter().filter_map(|arrow| Some((arrow.ended_by?, arrow))).collect();
    let fan_ending_at = |event: EventId| arrow_ending_at.get(&event).map(|arrow| arrow.fan);
    let annotated = points.iter().filter(|point| !is_bare(point));
    let sends = diagram.arrows.iter().flat_map(|arrow| [arrow.sent_by, source.deciding_event(arrow.sent_by)]);
    let eventful: SortedSet<EventId> = annotated.map(|point| point.event).chain(sends).collect();
    let converges = |point: &Point, earlier: EventId| {
        !eventful.contains(&earlier)
            && fan_ending_at(earlier).is_some_and(|fan| fan_ending_at(point.event) == Some(fan))
    };

    let mut columns: Vec<Column> = Vec::new();
    // The latest event of each lane in the current column.
    let mut occupants: SortedMap<usize, EventId> = SortedMap::new();
    let mut column_time = Time::ZERO;
    let mut previous_time = None;
    for point in points {
        let shares_column = columns.last().is_some_and(|column| {
            let ends_here = arrow_ending_at.get(&point.event);
            let occupant = point.lane.and_then(|lane| occupants.get(&lane));
            let delay = point.at.since(column_time);
            (delay <= SIMULTANEOUS
                || (delay < min_break && occupant.is_some_and(|earlier| continues(point, *earlier))))
                && !moves::is_move_between(source, column.first_event, point.event)
                && is_command(source, point.event) == is_command(source, column.first_event)
                && occupant.is_none_or(|occupant| continues(point, *occupant) || converges(point, *occupant))
                && ends_here.is_none_or(|arrow| arrow.sent_by < column.first_event)
        });
        if !shares_column {
            let wait = previous_time.map(|time| point.at.since(time)).filter(|wait| *wait >= min_break);
            // In move mode, time only jumps from one deadline to the next.
            let wait = wait.filter(|_| !source.spells.contains(point.event) && !source.spec.hides_waits);
            columns.push(Column { first_event: point.event, wait });
            occupants.clear();
            column_time = point.at;
        }

        occupants.extend(point.lane.map(|lane| (lane, point.event)));
        previous_time = Some(point.at);
        point.column = columns.len() - 1;
    }
    columns
}
