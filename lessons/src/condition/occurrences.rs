//! Finds the events that a call such as `fact(leader, n1)` matches, for the marks in a lesson's text.
//!
//! A condition asks only when something last happened. A mark needs the events and messages themselves, and is updated in every
//! frame, so a [`Search`] reads each part of the trace once.

use std::collections::BTreeSet;
use std::ops::Range;

use run::Playback;
use sim::names::NameKind;
use sim::trace::timeline_data::{MessageArrow, OperationOutcome};
use sim::trace::{EventKind, HistoryStep};
use sim::{EventId, MessageId, Time};

use super::eval::{FunctionCall, passes_filters, prepare_call};
use super::{Condition, ConditionEventWindow, Expression};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Occurrence {
    pub event: EventId,
    pub message: Option<MessageId>,
    /// What happened, as a clause.
    pub description: String,
}

/// How far the trace has been searched for one call.
#[derive(Clone, Debug)]
pub(crate) struct Search {
    since: EventId,
    next_event: EventId,
    /// A message that waits for a disk sync is recorded after the event that sent it, so sends have their own cursor.
    next_message: Option<usize>,
}

impl Search {
    pub(crate) fn starting_at(since: EventId) -> Self {
        Self { since, next_event: since, next_message: None }
    }

    /// Searches on, up to but not including the event `end`, and returns the new matches in order.
    pub(crate) fn advance(&mut self, call: &Condition, playback: &Playback, end: EventId) -> Vec<Occurrence> {
        let Expression::Call(function, arguments) = &call.root else { return Vec::new() };
        let events = self.next_event..end;
        if events.is_empty() {
            return Vec::new();
        }
        self.next_event = end;

        let call = prepare_call(function, arguments, playback, ConditionEventWindow { since: self.since });
        match function.as_str() {
            "fact" => facts(&call, events),
            "did" => commands(&call, events),
            "broken" => {
                // The checker may find a violation some frames after its event, so the events are not used up until it has.
                let found = violation(&call, events.clone());
                if found.is_none() {
                    self.next_event = events.start;
                }
                Vec::from_iter(found)
            }
            "sent" | "received" | "lost" => self.messages(function, &call, events),
            _ => operations(function, &call, events),
        }
    }

    fn messages(
        &mut self,
        function: &str,
        call: &FunctionCall<'_>,
        events: Range<EventId>,
    ) -> Vec<Occurrence> {
        let trace = call.playback.trace();
        let time_of = |event: u64| trace.event(EventId(event)).map_or(Time::MAX, |record| record.at);
        let from = time_of(events.start.0);
        let to = time_of(events.end.0 - 1);

        let arrows = &trace.timeline.arrows;
        let indices: Vec<usize> = match function {
            "sent" => {
                let start =
                    self.next_message.unwrap_or_else(|| arrows.partition_point(|arrow| arrow.sent < from));
                let has_left = |arrow: &MessageArrow| arrow.sent <= to && arrow.sent_by < events.end;
                let end = start + arrows.range(start..).take_while(has_left).count();
                self.next_message = Some(end);
                (start..end).collect()
            }
            "received" => {
                let records = trace.events.range(events.start.0 as usize..events.end.0 as usize);
                let delivered =
                    |kind| if let EventKind::Deliver(id) = kind { Some(id.0 as usize) } else { None };
                records.filter_map(|record| delivered(record.kind)).collect()
            }
            _ => {
                // Messages need not be lost in the order in which they were sent.
                let losses = trace.timeline.arrow_indices_between(from, to).filter_map(|index| {
                    let arrow = arrows.get(index)?;
                    (arrow.end.is_lost() && events.contains(&arrow.end_event))
                        .then_some((arrow.end_event, index))
                });
                BTreeSet::from_iter(losses).into_iter().map(|(_, index)| index).collect()
            }
        };

        let is_wanted = call.message_filter();
        let occurrence = |index: usize| {
            let arrow = arrows.get(index).filter(&is_wanted)?;
            let kind = trace.timeline.kinds.get(usize::from(arrow.kind))?;
            let title = || trace.names().title(NameKind::Message, kind);
            let MessageArrow { from, to, .. } = arrow;
            let (event, description) = match function {
                "sent" if arrow.sent_by >= self.since => {
                    (arrow.sent_by, format!("{from} sends its {} to {to}", title()))
                }
                "received" => (arrow.end_event, format!("{to} receives {from}'s {}", title())),
                "lost" => (arrow.end_event, format!("{from}'s {} to {to} is lost", title())),
                _ => return None,
            };
            Some(Occurrence { event, message: Some(MessageId(index as u64)), description })
        };
        indices.into_iter().filter_map(occurrence).collect()
    }
}

fn facts(call: &FunctionCall<'_>, events: Range<EventId>) -> Vec<Occurrence> {
    let facts = &call.playback.trace().facts;
    let indices =
        facts.first_fact_index_from_event(events.start)..facts.first_fact_index_from_event(events.end);
    let matches = facts.range(indices).filter(call.fact_filter());
    matches
        .map(|fact| Occurrence { event: fact.event, message: None, description: fact.sentence.to_string() })
        .collect()
}

fn commands(call: &FunctionCall<'_>, events: Range<EventId>) -> Vec<Occurrence> {
    let trace = call.playback.trace();
    let all = &trace.timeline.marks;
    let later = &all[all.partition_point(|command| command.event < events.start)..];
    let is_wanted = call.command_filter();
    let matches =
        later.iter().take_while(|command| command.event < events.end).filter(|command| is_wanted(command));
    matches
        .map(|command| Occurrence {
            event: command.event,
            message: None,
            description: run::moves::describe_executed(trace, command),
        })
        .collect()
}

fn violation(call: &FunctionCall<'_>, events: Range<EventId>) -> Option<Occurrence> {
    let guarantee = call.argument_text(0);
    let (_, event) = call.playback.violation_time_and_event(&guarantee)?;
    let title = call.playback.lab().names().title(NameKind::Guarantee, &guarantee);
    events.contains(&event).then(|| Occurrence {
        event,
        message: None,
        description: format!("the violation of “{title}”"),
    })
}

fn operations(function: &str, call: &FunctionCall<'_>, events: Range<EventId>) -> Vec<Occurrence> {
    let trace = call.playback.trace();
    let clients = call.actors_named_by_argument(0);
    let filters = call.operation_filters(1);
    let later = &trace.history[trace.history.partition_point(|(event, _)| *event < events.start)..];

    let occurrence = |&(event, step): &(EventId, HistoryStep)| {
        let (HistoryStep::Invoked(id) | HistoryStep::Completed(id)) = step;
        let operation = trace.timeline.operations.get(id.0 as usize)?;
        if !clients.contains(&operation.client) || !passes_filters(operation, &filters) {
            return None;
        }

        let client = operation.client;
        let label = &operation.label;
        let description = match (function, step, operation.outcome) {
            ("asked", HistoryStep::Invoked(_), _) => format!("{client} requests “{label}”"),
            ("answered", HistoryStep::Completed(_), OperationOutcome::Ok) => {
                format!("{client}'s “{}” succeeds", operation.result_label())
            }
            ("failed", HistoryStep::Completed(_), OperationOutcome::Failed) => {
                format!("{client}'s “{label}” fails")
            }
            ("gave_up", HistoryStep::Completed(_), OperationOutcome::Unknown) => {
                format!("{client} gives up on “{label}”")
            }
            _ => return None,
        };
        Some(Occurrence { event, message: None, description })
    };
    later.iter().take_while(|(event, _)| *event < events.end).filter_map(occurrence).collect()
}
