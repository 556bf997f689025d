//! Says what became of the requests that account for an unmet requirement.

use run::Playback;
use sim::trace::timeline_data::{MessageArrow, MessageOutcome, OperationOutcome, OperationRecord};
use sim::{ActorId, OperationId, RunPosition, Time};
use std::collections::BTreeSet;

const MAX_NAMED_REQUESTS: usize = 10;
/// A program chooses the text of its errors, so a quoted response is cut off at this length.
const MAX_CLAUSE_CHARS: usize = 300;

/// A client's request, and what became of it.
#[derive(Clone, Debug, PartialEq)]
pub struct NamedRequest {
    pub operation: OperationId,
    pub client: ActorId,
    /// A clause such as “c1 sends “get 3” to n2, and gets no response within 1 s”.
    pub clause: String,
    /// The time at which `clause` begins.
    pub at: Time,
    /// The first node that received the request, if any did.
    pub node: Option<ActorId>,
    /// The moment just after that node received it, or else just after it was sent.
    pub moment: RunPosition,
}

/// Describes the first few of `operations`, beginning with those that a node received.
pub(super) fn name_first(operations: &[OperationId], playback: &Playback) -> Vec<NamedRequest> {
    if operations.is_empty() {
        return Vec::new();
    }
    let timeline = playback.timeline();
    let wanted = BTreeSet::from_iter(operations);
    let sent = Vec::from_iter(timeline.arrows.iter().filter(|arrow| arrow.from.is_client()));

    let requests = timeline.operations.iter().filter(|request| wanted.contains(&request.id));
    let (received, lost): (Vec<_>, Vec<_>) = requests
        .map(|request| (request, message_of(request, &sent)))
        .partition(|(_, message)| message.is_some_and(|message| message.end == MessageOutcome::Delivered));
    let first = received.iter().chain(&lost).take(MAX_NAMED_REQUESTS);
    first.map(|(request, message)| name(request, *message, playback)).collect()
}

/// The first message that delivered `request`, or else the first that carried it. `sent` has the clients' messages, in order.
fn message_of(request: &OperationRecord, sent: &[MessageArrow]) -> Option<MessageArrow> {
    let later = sent[sent.partition_point(|arrow| arrow.sent < request.invoked)..].iter();
    let mut attempts = later
        .take_while(|arrow| request.completed_by.is_none_or(|end| arrow.sent_by < end))
        .filter(|arrow| arrow.from == request.client && arrow.sent_by >= request.invoked_by);
    attempts.clone().find(|arrow| arrow.end == MessageOutcome::Delivered).or_else(|| attempts.next()).copied()
}

fn name(request: &OperationRecord, message: Option<MessageArrow>, playback: &Playback) -> NamedRequest {
    let delivery = message.filter(|message| message.end == MessageOutcome::Delivered);
    let event = delivery.map_or(request.invoked_by, |message| message.end_event);
    let (at, clause) =
        quote_error(request, playback).unwrap_or_else(|| (request.invoked, describe(request, message)));
    let ellipsis = if clause.chars().count() > MAX_CLAUSE_CHARS { "…" } else { "" };
    NamedRequest {
        operation: request.id,
        client: request.client,
        clause: format!("{clause:.MAX_CLAUSE_CHARS$}{ellipsis}"),
        at,
        node: delivery.map(|message| message.to),
        moment: playback.position_after_event(event).unwrap_or(RunPosition::end_of(request.invoked)),
    }
}

/// The client's own record of an error or an invalid response, which has the reason, and the time of that record.
fn quote_error(request: &OperationRecord, playback: &Playback) -> Option<(Time, String)> {
    let event = request.completed_by.filter(|_| request.answered_by.is_some() && !request.is_ok())?;
    let mut facts = playback.trace().facts.iter_for_event(event);
    facts
        .find(|fact| fact.actor == request.client && fact.is_key_event)
        .map(|fact| (fact.at, fact.sentence.to_string()))
}

fn describe(request: &OperationRecord, message: Option<MessageArrow>) -> String {
    let latency = request.latency().unwrap_or_default().rounded();
    let ending = match (request.outcome, message.map(|message| message.end)) {
        (OperationOutcome::Ok, _) => match request.result_text() {
            Some(result) => format!("and gets “{result}” after {latency}"),
            None => format!("and the request succeeds after {latency}"),
        },
        _ if request.answered_by.is_some() => format!("and gets an error after {latency}"),
        (_, Some(MessageOutcome::ReceiverDown)) => "which is down".to_owned(),
        (_, Some(MessageOutcome::LostToPartition)) => "but a partition blocks the request".to_owned(),
        (_, Some(end)) if end.is_lost() => "but the request is lost".to_owned(),
        (OperationOutcome::Pending, _) => "and is still waiting when the run ends".to_owned(),
        _ => format!("and gets no response within {latency}"),
    };
    let to = message.map(|message| format!(" to {}", message.to)).unwrap_or_default();
    format!("{} sends “{}”{to}, {ending}", request.client, request.label)
}
