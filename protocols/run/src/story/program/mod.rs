//! Explains a program in its own terms: which handler changed which entry of its state, and at which line.
//!
//! | module | job |
//! |-|-|
//! | `calls`, `changes` | Record what each call of a handler received, changed and sent. |
//! | `inquiry` | Find the calls in which the failure shows. |
//! | `value` | Follow a value through states and messages, in any program. |
//! | `leads`, `trail` | Follow the debugger's dependencies backwards, in a Python program. |
//! | `drops` | Find the test at which a Python program drops a value. |
//! | `rivals` | Explain both sides of a conflict between two nodes. |
//! | `describe`, `printer`, `source` | Word the steps, and quote their lines. |
//!
//! The names that a program gives to its fields and functions are only ever output.

mod calls;
mod changes;
mod describe;
mod drops;
mod inquiry;
mod leads;
mod printer;
mod rivals;
mod source;
mod trail;
mod value;

pub(super) use changes::contains;

use super::mechanism::Misfire;
use super::reruns::Meter;
use super::steps::{Beat, Narrator, Purpose};
use crate::debug::Tree;
use crate::explain::explanation::TraceExplainer;
use calls::{Calls, Message};
use inquiry::Inquiry;
use sim::ids::MessageId;
use sim::trace::EventKind;
use sim::trace::timeline_data::{MessageArrow, OperationRecord, Value};
use source::Source;
use trail::Trail;

/// How many of the messages that follow a request are searched for its value.
const MAX_EARLIER_MESSAGES: usize = 400;

impl Narrator<'_> {
    /// The value of a witness that a program's message contains, unless its receiver has already received that value.
    pub fn news_in(&self, id: MessageId) -> Option<String> {
        let arrow = self.failure.trace.timeline.arrow(id)?;
        let has = |message, value: &Tree| contains(&Message::new(self, message).body, value, false);
        self.witnesses.iter().filter(|it| it.invoked_by <= arrow.sent_by).find_map(|witness| {
            let earlier =
                self.failure.trace.sent_between(witness.invoked, arrow.ended).take(MAX_EARLIER_MESSAGES);
            let received = earlier
                .filter(|(_, it)| it.to == arrow.to && !it.end.is_lost() && it.end_event < arrow.end_event);
            let is_news =
                |value: &Tree| has((id, arrow), value) && !received.clone().any(|it| has(it, value));
            let value = value::written_values(witness).into_iter().find(is_news)?;
            Some(value.to_string().replace(['"', '`'], ""))
        })
    }
}

/// Adds a beat for each call of a handler that explains the harm.
pub(super) async fn add_handlers(
    meter: &Meter,
    narrator: &Narrator<'_>,
    misfire: &Misfire,
    beats: &mut Vec<Beat>,
) {
    let (strikes, source) = (&misfire.firings[..], &Source::of(&narrator.failure.run));
    let (calls, checkpoints) = Calls::record(narrator, meter, source.has_dataflow()).await;
    let mut inquiry = Inquiry::new(narrator, source, &calls);
    inquiry.find_symptoms(&Vec::from_iter(strikes.iter().map(|it| it.event)));
    inquiry.follow_lost_write();
    if source.has_dataflow() {
        Trail::follow(&mut inquiry, checkpoints, meter).await;
    } else {
        inquiry.follow_values_back();
        inquiry.follow_rivals();
    }
    inquiry.find_forgetful_restart();
    add_requests(&inquiry, beats);
    for note in &inquiry.notes {
        let call = inquiry.call(note.call);
        let strike = strikes.iter().find(|it| it.event == call.event);
        let (mut lines, line_step) = inquiry.lines_to_quote(note);
        // If the bug is known, only its own line is quoted.
        if !strikes.is_empty() {
            let is_planted = |line: &&u32| strike.is_some() && source.line(**line).contains(&misfire.entry);
            lines = call.lines.iter().filter(is_planted).map(|line| (*line, String::new())).collect();
        }
        beats.retain(|it| (it.event, it.purpose) != (call.event, Purpose::Misfire));
        beats.retain(|it| (it.event, it.purpose) != (call.event, Purpose::Fault) || !it.faults.is_empty());
        let purpose = if strike.is_some() { Purpose::Misfire } else { Purpose::Link };
        let beat = Beat::new(call.event, purpose, inquiry.describe(note, strike));
        let (actors, code) = (Vec::from_iter(call.sender()), source.excerpt(lines));
        beats.push(Beat { actors, code, line_step, label: inquiry.label(note), ..beat });
    }
    beats.extend(inquiry.logged_exception());
    add_resends(narrator, beats);
}

/// If two steps handle the same message, tells the timer that sent it the second time.
fn add_resends(narrator: &Narrator<'_>, beats: &mut Vec<Beat>) {
    let trace = &narrator.failure.trace;
    let handled = Vec::from_iter(beats.iter().filter_map(|beat| trace.delivered(beat.event)));
    let body = |message| Message::new(narrator, message).body;

    for &(id, copy) in &handled {
        let is_original = |&(other, original): &(MessageId, MessageArrow)| {
            (original.from, original.to) == (copy.from, copy.to)
                && original.sent_by < copy.sent_by
                && body((other, original)) == body((id, copy))
        };
        let is_by_timer =
            trace.event(copy.sent_by).is_some_and(|record| matches!(record.kind, EventKind::Timer(_)));
        if is_by_timer
            && beats.iter().all(|beat| beat.event != copy.sent_by)
            && handled.iter().any(is_original)
        {
            let noun = TraceExplainer::new(trace).message_type_noun(&copy);
            let clause = format!("a timer fires at {}, which resends its {noun} to {}", copy.from, copy.to);
            beats.push(Beat::new(copy.sent_by, Purpose::Link, clause).labelled("Sent again"));
        }
    }
}

/// Gives each of the inquiry's requests a beat, and removes the beats of requests that a call's step covers.
fn add_requests(inquiry: &Inquiry<'_>, beats: &mut Vec<Beat>) {
    let (narrator, failure) = (inquiry.narrator, inquiry.narrator.failure);
    for request in &inquiry.requests {
        let beat = narrator.request_beat(request, failure.harm.event);
        beats.extend(beats.iter().all(|it| it.event != beat.event).then_some(beat));
    }
    beats.retain_mut(|beat| {
        let is_its =
            |it: &&OperationRecord| Some(beat.event) == it.completed_by || beat.event == it.invoked_by;
        let Some(request) = failure
            .trace
            .timeline
            .operations
            .iter()
            .find(is_its)
            .filter(|_| beat.purpose == Purpose::Request)
        else {
            return true;
        };
        let is_end = Some(beat.event) == request.completed_by;
        let call = if is_end { inquiry.responder(request) } else { inquiry.receiver(request) };
        // The client's own sentence has only the start of a text. After a crash, it would suggest that a dead node responded.
        let has_text = request.output.iter().any(|it| matches!(it, Value::Text(_)));
        let has_crashed = failure.outlives_its_sender(beat.event);
        if let Some(index) = call.filter(|_| is_end && (has_text || has_crashed))
            && let Some(response) = inquiry.describe_response(index, request, false)
        {
            beat.clause = format!("{} {response}", inquiry.call(index).node);
            if has_crashed {
                beat.event = inquiry.call(index).event;
            }
        }
        call.is_none_or(|index| !inquiry.includes(index))
    });
    // The duplicate of a request that leads to a call in the story explains why the request has its effect twice.
    let mut roots =
        inquiry.notes.iter().map(|it| inquiry.call(it.call).root).filter(|it| !inquiry.includes(*it));
    let duplicate = roots
        .find(|it| failure.oddity_of(inquiry.call(*it).event) == Some(super::arrivals::Oddity::Duplicate));
    beats.extend(duplicate.and_then(|it| narrator.odd_arrival_beat(inquiry.call(it).event)));
}
