//! Explains a program in its own terms: which handler changed which entry of its state, and at which line. Python, Rhai and external
//! programs differ only in whether there is source code to quote.

mod calls;
pub(super) mod changes;
mod excerpt;
mod fault_handling;
mod flow;
mod inquiry;
mod raft_reports;
mod signs;
pub(super) mod source;
mod subjects;

use super::failure::Failure;
use super::reruns::Meter;
use super::steps::{Beat, Narrator, Purpose};
use crate::explanation::TraceExplainer;
use crate::sorting::SharedSort;
use calls::{Call, holds};
use changes::{Change, shorten, show};
use inquiry::{Inquiry, Suspect};
use serde_json::Value as Json;
use sim::command::{Command, TimedCommand};
use sim::ids::{EventId, MessageId};
use sim::kit::join_as_prose_list;
use sim::ordered::SortedMap;
use sim::subject::MessageContents;
use sim::timeline_data::Value;
use sim::trace::EventKind;
use source::{Source, uses_field, writes_field};

const MAX_CALLS_TOLD: usize = 6;
const MAX_CHANGES_PER_CALL: usize = 2;
const MAX_RESPONSES_TOLD: usize = 4;
/// A call with this score loses something, instead of only being involved.
const STRONG_SCORE: u32 = 17;
/// The name of the fact that records a line of a program's log.
const LOG_FACT: &str = "says";
/// How Python, Java, Go and Rust begin to report an exception, and how much of such a line is the same each time.
const EXCEPTION_MARKERS: [&str; 4] =
    ["Traceback (most recent", "Exception in thread", "panic: ", " panicked at "];
const MARKER_BYTES: usize = 7;

fn body_of(message: &MessageContents) -> Option<Json> {
    serde_json::from_str(message.body.as_deref()?).ok()
}

impl Narrator<'_> {
    /// Whether a message carries what the witnesses wrote, or anything else that the violation names.
    pub fn carries_data(&self, message: &MessageContents) -> bool {
        match body_of(message) {
            Some(body) => self.witnesses.iter().any(|write| holds(&body, write)),
            None => self.topic.is_central(&message.subjects),
        }
    }
}

/// Adds a beat for each call of a handler that explains the harm.
pub(super) async fn add_handlers(meter: &Meter, narrator: &Narrator<'_>, beats: &mut Vec<Beat>) {
    let (source, calls) = (&Source::of(&narrator.failure.run), &calls::record(narrator, meter).await);
    let mut inquiry = Inquiry::new(narrator, calls, source);
    inquiry.fault_free_lines = fault_handling::fault_free_lines(meter, narrator).await;
    beats.iter().flat_map(|beat| &beat.messages).for_each(|lost| _ = inquiry.follow_retry(*lost));
    let (suspects, victim) = inquiry.rank();
    if let Some(victim) = victim.filter(|it| {
        beats.iter().all(|beat| Some(beat.event) != it.completed_by && beat.event != it.invoked_by)
    }) {
        beats.push(narrator.request_beat(victim, narrator.failure.harm.event));
    }
    let strikes = Vec::from_iter(beats.iter().filter(|it| it.purpose == Purpose::Misfire).map(|it| it.event));
    let mut suspects = Vec::from_iter(suspects.into_iter().take(MAX_CALLS_TOLD - strikes.len().min(2)));
    // A pothole's rule says what is wrong, and the call says with which values.
    let untold =
        Vec::from_iter(strikes.iter().filter(|event| {
            suspects.iter().all(|it| it.event != **event) && inquiry.call_at(**event).is_some()
        }));
    suspects.extend(untold.into_iter().map(|event| Suspect { event: *event, ..Suspect::default() }));
    // The step of the handler that responds says what the response is.
    let operations = &narrator.failure.trace.story.operations;
    let ending_at = |event: EventId| operations.iter().rfind(|it| it.completed_by == Some(event));
    beats.retain_mut(|beat| {
        let Some(operation) = ending_at(beat.event).filter(|_| beat.purpose == Purpose::Request) else {
            return true;
        };
        let response =
            narrator.failure.delivered(beat.event).and_then(|(id, it)| Some((it.from, inquiry.body(id)?)));
        if let Some((node, body)) =
            response.filter(|_| operation.output.iter().any(|it| matches!(it, Value::Text(_))))
        {
            let (client, body) = (operation.client, show(&body, source.language));
            beat.clause = format!("{node} responds to {client}'s request “{}” with {body}", operation.label);
        }
        suspects.iter().all(|it| {
            narrator.response_event(operation) != Some(it.event) || inquiry.describe_sends(it.event).is_none()
        })
    });
    for suspect in suspects {
        beats.extend(narrator.odd_arrival_beat(suspect.event).filter(|_| !strikes.contains(&suspect.event)));
        let mut beat = inquiry.beat(&suspect);
        // One step describes a restart and what the node recovers.
        let is_its_restart = |it: &Beat| {
            matches!(it.faults[..], [TimedCommand { command: Command::Restart(_), .. }])
                && it.event.0 + 1 == beat.event.0
        };
        if let Some(index) = beats.iter().position(is_its_restart).filter(|_| inquiry.is_start(beat.event)) {
            beat.faults = beats.remove(index).faults;
        }
        beats.push(beat);
    }
    add_lost_copy(narrator, beats);
    beats.extend(inquiry.logged_exception());
}

/// The lines that run in the calls which a story would tell. One that makes the change for which a call is strongly suspect comes with
/// a sentence on that change.
pub(super) async fn suspect_lines(meter: &Meter, narrator: &Narrator<'_>) -> SortedMap<u32, Option<String>> {
    let (source, calls) = (&Source::of(&narrator.failure.run), &calls::record(narrator, meter).await);
    let mut inquiry = Inquiry::new(narrator, calls, source);
    let mut lines = SortedMap::<u32, Option<String>>::new();
    for suspect in inquiry.rank().0.iter().take(MAX_CALLS_TOLD) {
        let changes = inquiry.call_at(suspect.event).map_or_else(Vec::new, Call::entry_changes);
        let is_flagged = |it: &&Change<'_>| {
            suspect.score >= STRONG_SCORE && suspect.fields.iter().any(|field| field == it.field())
        };
        for line in inquiry.lines_run(suspect.event) {
            let change =
                changes.iter().filter(is_flagged).find(|it| writes_field(source.line(line), it.field()));
            let at = narrator.failure.time_of(suspect.event);
            let sign = lines.entry(line).or_default();
            *sign =
                sign.take().or(change.map(|it| format!("Here, at {at}, {}.", it.describe(source.language))));
        }
    }
    lines
}

/// Describes what the handler does in `event`, as a story would.
pub(super) async fn describe_call(meter: &Meter, narrator: &Narrator<'_>, event: EventId) -> String {
    let (source, calls) = (&Source::of(&narrator.failure.run), &calls::record(narrator, meter).await);
    Inquiry::new(narrator, calls, source).beat(&Suspect { event, ..Suspect::default() }).clause
}

impl Inquiry<'_> {
    fn body(&self, id: MessageId) -> Option<Json> {
        body_of(self.narrator.evidence.message(id)?)
    }

    /// Says what the handler that begins at `start` is called with.
    fn opening(&self, start: EventId) -> String {
        let (Failure { run, trace, .. }, rule) =
            (self.narrator.failure, self.narrator.evidence.rules_in(start).first());
        let Some(record) = trace.event(start) else { return String::new() };
        let message =
            self.narrator.failure.delivered(start).and_then(|(id, arrow)| Some((self.body(id)?, arrow)));
        match (message, rule) {
            (Some((body, arrow)), _) => {
                let (to, body) = (arrow.to, show(&body, self.source.language));
                let from = if arrow.from == to { "itself".to_owned() } else { arrow.from.to_string() };
                match (arrow.asks && !run.has_external_program(), arrow.from.is_client()) {
                    (true, true) => format!("{to}'s request() handles {body} from {from}"),
                    (true, false) => format!("{to}'s message() handles {body} from {from}"),
                    (false, _) => format!("{to} receives {body} from {from}"),
                }
            }
            _ if record.kind == EventKind::ActorStarted
                && record.at > sim::Time::ZERO
                && let Some(node) = record.actor =>
            {
                format!("{node} restarts")
            }
            (None, Some(rule)) => format!("{} {}", rule.actor, rule.explanation),
            _ => TraceExplainer::new(trace).describe_event_kind(record),
        }
    }

    /// Says what the handler sends in `event`, if it is the first kind of message of several.
    fn describe_sends(&self, event: EventId) -> Option<String> {
        let failure = self.narrator.failure;
        // Messages that wait for the disk leave in the event that finishes the sync.
        let is_release = |it: &EventId| {
            failure.trace.event(*it).is_some_and(|it| it.kind == EventKind::DiskSynced && it.trigger == event)
        };
        let release = (event.0 + 1..=failure.harm.event.0).take(200).map(EventId).find(is_release);
        let sent = [event].into_iter().chain(release).flat_map(|it| failure.sent_in(it));
        let mut sent = Vec::from_iter(sent.filter_map(|(id, arrow)| Some((self.body(id)?, arrow.to))));
        // One sync can release the responses of several handlers, and the trace does not say which is whose.
        let responses = Vec::from_iter(sent.iter().filter(|(_, to)| to.is_client()));
        if responses.iter().any(|(_, to)| *to != responses[0].1) && responses.len() <= MAX_RESPONSES_TOLD {
            let each =
                responses.iter().map(|(body, to)| format!("{} to {to}", show(body, self.source.language)));
            return Some(format!("the node sends {}", join_as_prose_list(each)));
        }
        sent.order_by(|(_, to)| (to.is_node(), !self.narrator.topic.actors.contains(to)));
        sent.dedup();
        let body = &sent.first()?.0;
        let mut receivers = Vec::from_iter(sent.iter().filter(|it| it.0 == *body).map(|it| it.1));
        receivers.order_with(Ord::cmp);
        Some(format!("it sends {} to {}", show(body, self.source.language), join_as_prose_list(receivers)))
    }

    /// Tells the first uncaught exception in the program's own log. A thread can die of one while the process carries on.
    fn logged_exception(&self) -> Option<Beat> {
        let Failure { trace, harm, .. } = self.narrator.failure;
        let lines = trace.facts.range(..trace.facts.first_fact_index_from_event(harm.event));
        let mut lines = lines
            .filter(|it| it.name == LOG_FACT)
            .filter_map(|it| Some((it.event, it.actor, it.values.first()?.to_string())));
        let is_opening = |line: &str| EXCEPTION_MARKERS.iter().any(|marker| line.contains(marker));
        let (event, node, opening) = lines.find(|(.., line)| is_opening(line))?;
        // Python names the exception after the stack, whose lines are indented.
        let mut rest = lines.clone().take_while(|(other, ..)| *other == event).map(|(.., line)| line);
        let name =
            rest.find(|line| line.contains("Error") && !line.starts_with(' ')).unwrap_or(opening.clone());
        let times =
            1 + lines.filter(|(.., line)| line.get(..MARKER_BYTES) == opening.get(..MARKER_BYTES)).count();
        let again = if times > 1 { format!(", the first of {times}") } else { String::new() };
        let clause = format!(
            "{}, and {node} logs an uncaught exception{again}: “{}”",
            self.opening(self.start_of(event)),
            shorten(&name)
        );
        Some(Beat::new(event, Purpose::Link, clause))
    }

    /// Shows the whole list, such as the votes, to which the call adds the sender of its message.
    fn describe_tally(&self, call: &Call) -> Option<String> {
        let sender = Json::from(self.narrator.failure.delivered(call.event)?.1.from.to_string());
        let (field, _, list) =
            call.changes().find(|(.., now)| now.as_array().is_some_and(|it| it.contains(&sender)))?;
        Some(format!("`{field}` at {}", show(list, self.source.language)))
    }

    fn beat(&self, suspect: &Suspect) -> Beat {
        let (event, call) = (suspect.event, self.call_at(suspect.event));
        let mut changes = call.map_or_else(Vec::new, |call| call.entry_changes());
        // A restart is meant to reset whatever the program does not store.
        let is_pointed_at = |change: &Change<'_>| suspect.fields.iter().any(|field| field == change.field());
        let anchor = self.anchors().first().copied();
        changes.retain(|it| {
            let is_missed = || {
                it.is_regression()
                    && anchor.is_some_and(|anchor| {
                        self.lines_run(anchor).any(|line| uses_field(self.source.line(line), it.field()))
                    })
            };
            call.is_some_and(|call| !call.is_restart)
                || self.source.stores(it.field())
                || is_pointed_at(it)
                || is_missed()
        });
        changes.retain(|it| !self.only_records_request_id(event, it));
        changes.order_by(|it| {
            (!is_pointed_at(it), !it.is_regression(), it.path.len() > 1, !self.source.stores(it.field()))
        });
        changes.dedup_by(|next, kept| next.how == kept.how);
        changes.truncate(MAX_CHANGES_PER_CALL - usize::from(self.log_line(event).is_some()));
        let mut results = Vec::from_iter(changes.iter().map(|change| change.describe(self.source.language)));
        results.extend(self.log_line(event).map(|line| format!("it logs “{}”", shorten(&line.to_string()))));
        let error = self
            .narrator
            .failure
            .trace
            .facts
            .iter_for_event(event)
            .rfind(|it| it.matters && self.fired(event, "error"));
        results.extend(error.map(|fact| fact.sentence.to_string()));
        let mut operations = self.narrator.failure.trace.story.operations.iter();
        if results.len() < MAX_CHANGES_PER_CALL
            || operations.any(|it| self.narrator.response_event(it) == Some(event))
        {
            results.extend(self.describe_sends(event));
        }
        let start = self.start_of(event);
        let mut clause = self.opening(start);
        if self
            .before(event)
            .rev()
            .take_while(|it| it.event > start)
            .any(|it| Some(it.node) == self.node_of(event))
        {
            let began = self.narrator.failure.time_of(start);
            clause += &format!(" at {began}, and resumes now, after another handler has changed the state");
        }
        if results.is_empty()
            && call.is_none()
            && self.narrator.failure.delivered(event).is_some()
            && !self.calls.is_empty()
        {
            clause += ", and changes nothing";
        }
        clause.extend((!results.is_empty()).then(|| format!(": {}", join_as_prose_list(results))));
        if let Some(call) = call.filter(|call| call.takes_charge()) {
            clause.extend(self.describe_tally(call).map(|tally| format!(", with {tally}")));
        }
        clause.extend(suspect.remarks.last().map(|remark| format!("; {remark}")));
        let actors = Vec::from_iter(self.narrator.failure.delivered(event).map(|(_, arrow)| arrow.from));
        Beat { actors, code: self.excerpt(suspect, &changes), ..Beat::new(event, Purpose::Link, clause) }
    }
}

/// Adds a beat for the first lost message that carried a witness's value, unless a fault's beat has named one.
fn add_lost_copy(narrator: &Narrator<'_>, beats: &mut Vec<Beat>) {
    let failure @ Failure { trace, harm, .. } = narrator.failure;
    for write in narrator.witnesses.iter().filter(|it| !it.input.is_empty()) {
        let carries = |id: MessageId| {
            narrator.evidence.message(id).and_then(body_of).is_some_and(|body| holds(&body, write))
        };
        if let Some(fault) = beats.iter_mut().find(|beat| beat.messages.iter().copied().any(carries)) {
            fault.clause += &format!(", and that message carries “{}”", write.label);
            return;
        }
        let mut lost = failure
            .sent_between(write.invoked, harm.at)
            .filter(|(_, it)| it.end.is_lost() && it.from.is_node() && it.end_event < harm.event);
        if let Some((id, arrow)) = lost.find(|(id, _)| carries(*id)) {
            let clause = format!(
                "{}, and it carries “{}”",
                TraceExplainer::new(trace).describe_lost_message(&arrow),
                write.label
            );
            return beats
                .push(Beat { messages: vec![id], ..Beat::new(arrow.end_event, Purpose::Link, clause) });
        }
    }
}
