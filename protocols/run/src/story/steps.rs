//! The events that every story has, and how events become steps of one sentence each.

use super::conditions::is_request;
use super::evidence::Evidence;
use super::failure::Failure;
use super::fix::Remedy;
use super::harm::{Harm, opening_of, written_text};
use super::mechanism::Misfire;
use super::topic::{Topic, actor_of, subjects_of_event, subjects_of_operation, written_steps};
use super::{FileLine, Message, Step};
use crate::explain::explanation::{TraceExplainer, describe_outcome};
use crate::format::history::find_operation;
use crate::run::Run;
use crate::sorting::SharedSort;
use crate::verdict::guarantee_status::GuaranteeOfferStatus;
use sim::command::{ActorSelector, Command, TimedCommand};
use sim::ids::{ActorId, EventId, MessageId};
use sim::kit::{capitalized, join_as_prose_list};
use sim::lab::roster::Roster;
use sim::rules::RuleFiring;
use sim::time::{RunPosition, Time};
use sim::trace::subject::Subject;
use sim::trace::timeline_data::{ExecutedCommand, OperationOutcome, OperationRecord, Value};
use sim::trace::{EventKind, FactRecord, Trace};

/// The maximum number of the proof's operations that get a step of their own.
const MAX_WITNESSES: usize = 4;
/// If a failure needs more requests than this besides those, they are only counted.
const MAX_REQUESTS_TOLD: usize = 5;
/// How many operations after a request's command are searched for that request.
const MAX_QUEUED_REQUESTS: usize = 100;

/// Why a [`Beat`] is in the story. Of two beats at one event, the first in this order is told first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Purpose {
    /// A fault or another command.
    Fault,
    /// A rule that did the damage.
    Misfire,
    /// An event that connects other beats.
    Link,
    /// A client's request or its outcome.
    Request,
    /// A violation, or the event at which it was detected.
    Evidence,
}

/// A step in the making.
#[derive(Clone, Debug)]
pub(super) struct Beat {
    pub event: EventId,
    pub purpose: Purpose,
    pub clause: String,
    /// The actors that it is about, besides its event's own.
    pub actors: Vec<ActorId>,
    pub faults: Vec<TimedCommand>,
    /// The messages that it mentions, other than the one that its event delivers.
    pub messages: Vec<MessageId>,
    pub code: Vec<(u32, String)>,
    pub line_step: Option<u32>,
    /// A few words for its mark in a diagram.
    pub label: Option<String>,
    /// The ID of the fact that it tells.
    pub fact: Option<&'static str>,
    /// Whether it sums up what the story omits, so that its event is arbitrary.
    pub is_summary: bool,
}

impl Beat {
    pub fn new(event: EventId, purpose: Purpose, clause: String) -> Self {
        Self {
            event,
            purpose,
            clause,
            actors: Vec::new(),
            faults: Vec::new(),
            messages: Vec::new(),
            code: Vec::new(),
            line_step: None,
            label: None,
            fact: None,
            is_summary: false,
        }
    }

    pub fn labelled(self, label: &str) -> Self {
        Self { label: Some(label.to_owned()), ..self }
    }

    pub fn of_fact(fact: &FactRecord<'_>, purpose: Purpose) -> Self {
        let actors = fact.subjects().into_iter().filter_map(|it| actor_of(&it));
        Self {
            actors: actors.take(2).collect(),
            fact: Some(fact.name),
            ..Self::new(fact.event, purpose, fact.sentence.to_string())
        }
    }

    pub fn of_rule(firing: &RuleFiring, purpose: Purpose) -> Self {
        Self::new(firing.event, purpose, format!("{} {}", firing.actor, firing.explanation))
    }

    /// Words the beat as a step that ends at `moment`.
    pub fn to_step(&self, trace: &Trace, roster: &Roster, moment: RunPosition) -> Step {
        let own = trace.event(self.event).and_then(|record| record.actor);
        let mut actors = Vec::new();
        for actor in own.iter().chain(&self.actors).filter(|actor| trace.timeline.lane(**actor).is_some()) {
            actors.extend((!actors.contains(actor)).then_some(*actor));
        }

        Step {
            at: trace.time_of(self.event),
            moment,
            event: self.event,
            text: polish(roster, &self.clause),
            actors,
            values: Vec::new(),
            faults: self.faults.clone(),
            code: self.code.clone(),
            listing: Vec::new(),
            line_step: self.line_step,
        }
    }
}

/// A command that makes a request, with its record in the trace and the operation that it started.
type Request<'a> = (&'a TimedCommand, &'a ExecutedCommand, Option<&'a OperationRecord>);

/// Describes the events of one failing run.
pub(super) struct Narrator<'a> {
    pub failure: &'a Failure,
    pub evidence: &'a Evidence,
    /// The operations that show the harm.
    pub witnesses: Vec<&'a OperationRecord>,
    /// The requests that the reruns found necessary.
    requests: Vec<Request<'a>>,
    pub topic: Topic,
    roster: Roster,
}

/// The event in which an operation ended or, if it never did, began.
fn last_event(operation: &OperationRecord) -> EventId {
    operation.completed_by.unwrap_or(operation.invoked_by)
}

/// The message in which a client sent `operation` to the node that answered it.
pub(super) fn request_of(trace: &Trace, operation: &OperationRecord) -> Option<MessageId> {
    let sent = trace.sent_between(operation.invoked, Time::MAX);
    let mut sent = sent.take_while(|(_, arrow)| arrow.sent_by <= last_event(operation));
    let answered = |to| operation.answered_by.is_none_or(|node| node == to);
    sent.find(|(_, arrow)| arrow.from == operation.client && answered(arrow.to)).map(|(id, _)| id)
}

/// Says what a committed transaction read and wrote, in the terms of the checker's proof. A built-in lab's history has stand-ins
/// for its values, so there a version is named after the transaction that wrote it.
fn describe_transaction(failure: &Failure, operation: &OperationRecord) -> Option<String> {
    let has_real_values = failure.runs_program();
    let name_write = |key: &Value, value: &Value| {
        let writes_it = |other: &&OperationRecord| {
            written_steps(other)
                .iter()
                .any(|[_, written_key, written]| (*written_key, *written) == (key, value))
        };
        match failure.trace.timeline.operations.iter().filter(|_| !has_real_values).find(writes_it) {
            Some(writer) => format!("{}'s “{}”", writer.client, writer.label),
            None => format!("the write “{value}”"),
        }
    };

    let mut reads = Vec::new();
    let mut writes = Vec::new();
    for step in operation.output.iter().filter(|_| operation.function == "txn") {
        let Value::List(parts) = step else { continue };
        match &parts[..] {
            [verb, key, value] if *verb != "r".into() => writes.push(match has_real_values {
                true => format!("“{value}” to “{key}”"),
                false => format!("“{key}”"),
            }),
            [_, key, Value::List(items)] => reads.push(match items.last() {
                Some(last) => format!("“{key}” as of {}", name_write(key, last)),
                None => format!("the initial version of “{key}”"),
            }),
            [_, key, value] => reads.push(format!("“{key}” as {value}")),
            _ => {}
        }
    }

    let parts = [("read", reads), ("wrote", writes)].into_iter().filter(|(_, list)| !list.is_empty());
    let parts = Vec::from_iter(parts.map(|(verb, list)| format!("{verb} {}", join_as_prose_list(list))));
    let OperationRecord { client, invoked, label, .. } = operation;
    let what = match has_real_values {
        true => format!("a transaction, begun at {invoked}, that"),
        false => format!("“{label}”, begun at {invoked}, which"),
    };
    (!parts.is_empty()).then(|| format!("{client} commits {what} {}", parts.join(", and ")))
}

/// Turns a clause into a sentence that names each actor's kind and has no more than three decimals in a number.
pub(super) fn polish(roster: &Roster, clause: &str) -> String {
    let shorten = |word: &str| match word.split_once('.') {
        Some((whole, part)) if part.len() > 3 && word.parse::<f64>().is_ok() => {
            format!("{whole}.{}", &part[..3])
        }
        _ => word.to_owned(),
    };
    let words: Vec<String> = clause.trim_end_matches('.').split(' ').map(shorten).collect();
    with_full_stop(&capitalized(&roster.label_ids_with_actor_kinds(&words.join(" "))))
}

/// Ends `text` with a full stop, unless it is a question.
pub(super) fn with_full_stop(text: &str) -> String {
    format!("{}{}", text.trim_end_matches('.'), if text.ends_with('?') { "" } else { "." })
}

/// The requests of `failure` that `minimal` keeps.
fn necessary_requests<'a>(failure: &'a Failure, minimal: &Run) -> Vec<Request<'a>> {
    let Failure { run, trace, .. } = failure;
    let (mut matched, mut requests) = (Vec::new(), Vec::new());
    for (_, timed, mark) in failure.commands().filter(|(_, it, _)| is_request(&it.command)) {
        let Command::LabCommand { who: ActorSelector::Actor(client), .. } = timed.command else { continue };
        let first = trace.timeline.operations.partition_point(|operation| operation.invoked_by < mark.event);
        // A busy client sends the request later.
        let is_it = |it: &&OperationRecord| {
            let is_same =
                || run.lab().by_hand(it).is_some_and(|text| text.split(' ').next() == Some(&mark.word));
            it.client == client && !matched.contains(&it.id) && (it.invoked == mark.at || is_same())
        };
        let operation = trace.timeline.operations[first..].iter().take(MAX_QUEUED_REQUESTS).find(is_it);
        matched.extend(operation.map(|it| it.id));
        requests.extend(minimal.commands.contains(timed).then_some((timed, mark, operation)));
    }
    requests
}

impl<'a> Narrator<'a> {
    /// `minimal` has the commands that the reruns found necessary.
    pub fn new(failure: &'a Failure, evidence: &'a Evidence, minimal: &Run, remedy: Option<&Remedy>) -> Self {
        let Failure { run, trace, harm, .. } = failure;
        let mut witnesses: Vec<_> =
            harm.witnesses.iter().filter_map(|id| find_operation(trace, *id)).collect();
        witnesses.order_by(|operation| last_event(operation));
        witnesses.drain(..witnesses.len().saturating_sub(MAX_WITNESSES));
        let requests = necessary_requests(failure, minimal);
        let others = requests
            .iter()
            .filter_map(|(.., operation)| *operation)
            .filter(|_| requests.len() <= MAX_REQUESTS_TOLD);
        let mut topic = Topic::new(failure, &Vec::from_iter(witnesses.iter().copied().chain(others)));
        if let Some(first) = remedy.and_then(|remedy| failure.first_internal_violation(remedy)) {
            topic.add_violation(failure, Some(first.id), first.violation.event);
        }
        Self { failure, evidence, witnesses, requests, topic, roster: run.lab().cast(&run.parameters) }
    }

    /// The witnesses, and the other requests that the failure needs. A request may occur twice.
    pub fn told_requests(&self) -> impl Iterator<Item = &'a OperationRecord> {
        self.witnesses.iter().copied().chain(self.requests.iter().filter_map(|(.., it)| *it))
    }

    pub fn subjects_of(&self, event: EventId) -> Vec<Subject> {
        subjects_of_event(self.failure, self.evidence, event)
    }

    /// The event in which the response to `operation` was decided, which may be before a disk sync held it back.
    pub fn response_event(&self, operation: &OperationRecord) -> Option<EventId> {
        let sent = self.failure.trace.delivered(operation.completed_by?)?.1.sent_by;
        Some(self.deciding_event(sent))
    }

    /// `event` itself, unless it is a disk sync that only releases what an earlier event has sent.
    pub fn deciding_event(&self, event: EventId) -> EventId {
        let is_release = |kind| kind == EventKind::DiskSynced && self.evidence.rules_in(event).is_empty();
        self.failure.trace.event(event).filter(|it| is_release(it.kind)).map_or(event, |sync| sync.trigger)
    }

    /// Tells how an operation ended or, if that was after `until`, that it began.
    pub fn request_beat(&self, operation: &OperationRecord, until: EventId) -> Beat {
        let trace = &self.failure.trace;
        let has_response = operation.outcome != OperationOutcome::Unknown;
        let Some(event) = operation.completed_by.filter(|event| *event <= until && has_response) else {
            let clause = format!("{} sends the request “{}”", operation.client, operation.label);
            return Beat::new(operation.invoked_by, Purpose::Request, clause);
        };
        let own = trace
            .facts
            .iter_for_event(event)
            .find(|fact| fact.is_key_event && fact.actor == operation.client);
        let clause = describe_transaction(self.failure, operation).or(own.map(|it| it.sentence.to_string()));
        let mut clause = clause.unwrap_or_else(|| describe_outcome(operation));
        clause.extend(self.failure.outlives_its_sender(event).then_some(" (sent before the crash)"));
        Beat { actors: Vec::from_iter(operation.answered_by), ..Beat::new(event, Purpose::Request, clause) }
    }

    /// The beats that every story has, apart from its faults: the misfire, the requests, and the violations.
    pub fn essential_beats(&self, misfire: &Misfire, remedy: Option<&Remedy>) -> Vec<Beat> {
        let mut beats = Vec::new();
        for firing in &misfire.firings {
            beats.extend(self.odd_arrival_beat(firing.event));
            beats.push(Beat::of_rule(firing, Purpose::Misfire));
        }
        if let (Some(beat), Some((count, fixed))) = (beats.last_mut(), misfire.repeats) {
            beat.clause += &format!("; this rule fires {count} times, against {fixed} with the fix");
        }
        self.add_requests(&mut beats);
        self.add_violations(remedy, &mut beats);
        beats
    }

    fn add_requests(&self, beats: &mut Vec<Beat>) {
        let Failure { trace, harm, .. } = self.failure;
        beats.extend(self.witnesses.iter().map(|operation| self.request_beat(operation, harm.event)));
        let others = self
            .requests
            .iter()
            .filter(|(.., operation)| operation.is_none_or(|it| !harm.witnesses.contains(&it.id)));
        // Among random faults, so many requests only set the timing.
        if self.failure.is_busy() && others.clone().count() > 2 {
            return;
        }
        // Requests that are all the same only advance a counter.
        let is_uniform = self.failure.runs_program()
            && self
                .told_requests()
                .zip(self.told_requests().skip(1))
                .all(|(one, next)| one.label == next.label);
        if let [(_, first, _), .., (_, last, _)] = self.requests[..]
            && others.clone().count() > if is_uniform { 2 } else { MAX_REQUESTS_TOLD }
        {
            let (count, until) = (self.requests.len(), last.at);
            let clause =
                format!("from now until {until}, clients make {count} requests that the failure needs");
            return beats.push(Beat::new(first.event, Purpose::Request, clause));
        }
        // Of several reads with the same result, the last says it all.
        let is_repeated = |it: &OperationRecord| {
            let is_same = |later: &OperationRecord| {
                (later.client, &later.label, &later.output) == (it.client, &it.label, &it.output)
            };
            it.input.is_empty()
                && !it.output.is_empty()
                && self.told_requests().any(|later| later.id > it.id && is_same(later))
        };
        let others = others.filter(|(.., operation)| !operation.is_some_and(is_repeated));
        beats.extend(others.map(|(timed, mark, operation)| match operation {
            Some(operation) if operation.invoked_by <= harm.event => {
                let mut beat = self.request_beat(operation, harm.event);
                if let Some(OperationRecord { client, label, invoked, .. }) =
                    self.untold_release_of(operation)
                {
                    beat.clause += &format!("; {client} sends “{label}” at {invoked}");
                }
                beat
            }
            _ => Beat::new(mark.event, Purpose::Request, trace.names().describe_command(&timed.command)),
        }));
    }

    /// The request that ends what `operation` began, as “leave” does for “enter”, if it precedes the harm and has no step of its
    /// own. Such a pair is recognised by carrying no data.
    fn untold_release_of(&self, operation: &OperationRecord) -> Option<&'a OperationRecord> {
        let Failure { trace, harm, .. } = self.failure;
        let has_no_data = |it: &OperationRecord| {
            it.is_ok() && it.key.is_empty() && it.input.is_empty() && it.output.is_empty()
        };
        let next = trace
            .timeline
            .operations
            .iter()
            .find(|it| it.client == operation.client && it.id > operation.id)?;
        let is_release = has_no_data(operation) && has_no_data(next) && next.function != operation.function;
        (is_release && next.invoked_by < harm.event && self.told_requests().all(|it| it.id != next.id))
            .then_some(next)
    }

    fn add_violations(&self, remedy: Option<&Remedy>, beats: &mut Vec<Beat>) {
        let Failure { run, trace, harm, violations, .. } = self.failure;
        if let Some(first) = remedy.and_then(|remedy| self.failure.first_internal_violation(remedy)) {
            let title = crate::verdict::guarantees::describe_guarantee(run.lab(), first.id).title;
            let clause = opening_of(&first.violation.sentence);
            let clause = match first.promised {
                GuaranteeOfferStatus::No(_) => clause.to_owned(),
                _ => format!("{clause}, which violates “{title}”"),
            };
            beats.push(
                Beat::new(first.violation.event, Purpose::Evidence, clause).labelled("First violation"),
            );
        }
        if harm.guarantee().is_none() || self.failure.has_proof() {
            return;
        }
        if harm.lost_value.is_some() {
            // The headline names only the write.
            beats.push(Beat::new(harm.event, Purpose::Evidence, opening_of(&harm.evidence).to_owned()));
        } else if beats.iter().all(|beat| beat.event != harm.event) && !self.failure.runs_program() {
            // An invariant with a time limit is also noticed at an event that is about something else.
            let is_late =
                beats.iter().all(|it| self.failure.trace.time_of(it.event) + super::faults::REACH < harm.at);
            let is_unrelated =
                self.failure.is_busy() && is_late && !self.topic.is_central(&self.subjects_of(harm.event));
            beats.extend(self.detection_beat().filter(|_| !is_unrelated));
        }
        let others = remedy.into_iter().flat_map(|remedy| self.failure.related_violations(remedy));
        let seen = others.filter(|it| !it.violation.operations.is_empty() && it.violation.event > harm.event);
        beats.extend(seen.min_by_key(|it| it.violation.event).map(|it| {
            let proof = it.violation.operations.iter().filter_map(|id| find_operation(trace, *id));
            match proof.max_by_key(|operation| last_event(operation)).filter(|_| it.id != "progress") {
                Some(operation) => self.request_beat(operation, it.violation.event),
                None => Beat::new(
                    it.violation.event,
                    Purpose::Evidence,
                    Harm::of_violation(run, trace, it, violations).sentence,
                ),
            }
        }));
    }

    /// Tells the event at which an invariant failed, unless that is a deadline, which is noticed at whichever event comes next.
    fn detection_beat(&self) -> Option<Beat> {
        let Failure { trace, harm, .. } = Some(self.failure).filter(|it| !it.is_deadline())?;
        let facts = trace.facts.iter_for_event(harm.event).filter(|fact| !fact.is_from_kernel());
        let best = facts.rev().max_by_key(|fact| {
            (
                self.topic.relevance(&fact.subjects()) + 4 * i32::from(fact.is_key_event),
                self.topic.agreement(&fact.subjects()),
            )
        })?;
        let rule = self.evidence.rules_in(harm.event).first().filter(|_| self.topic.is_reading(&best));
        Some(rule.map_or_else(
            || Beat::of_fact(&best, Purpose::Evidence),
            |it| Beat::of_rule(it, Purpose::Evidence),
        ))
    }

    /// If the step that violates an invariant reads like an earlier, harmless one, replaces it by what the invariant found. The
    /// headline already says that, unless it is about a lost write.
    fn distinguish_violation(&self, beats: &mut [Beat]) {
        let harm = &self.failure.harm;
        let is_violation = |beat: &Beat| beat.event == harm.event && beat.purpose == Purpose::Evidence;
        let Some(index) = beats.iter().position(is_violation) else { return };

        if beats[..index].iter().all(|earlier| earlier.clause != beats[index].clause) {
            return;
        }

        if harm.lost_value.is_some() {
            opening_of(&harm.evidence).clone_into(&mut beats[index].clause);
        } else {
            beats[index].clause += ". This time, that violates the guarantee";
        }
    }

    /// Puts the beats in order, and words each as a step.
    pub fn steps(&self, beats: &mut Vec<Beat>) -> Vec<Step> {
        beats.order_by(|beat| (beat.event, beat.purpose));
        beats.dedup_by(|next, kept| {
            next.clause == kept.clause
                && next.purpose == kept.purpose
                && next.faults.is_empty()
                && next.purpose != Purpose::Request
        });
        self.distinguish_violation(beats);

        let program = self.failure.run.parameters.code().map_or("", |code| code.text());
        let step = |beat: &Beat| {
            let subjects = self.subjects_of(beat.event);
            let is_in_event = |it: &&OperationRecord| {
                last_event(it) == beat.event
                    || subjects_of_operation(it).iter().any(|it| subjects.contains(it))
            };
            // A number would match too much in the lab's picture.
            let values = self.told_requests().filter(is_in_event).filter_map(written_text);
            let mut values = Vec::from_iter(values.filter(|value| value.contains(char::is_alphabetic)));
            values.order_with(Ord::cmp);
            values.dedup();

            let moment = self.failure.position_after_events(beat.event.0 + 1);
            let listing = beat.code.iter().map(|(line, text)| (FileLine::of(program, *line), text.clone()));
            Step {
                values,
                listing: listing.collect(),
                ..beat.to_step(&self.failure.trace, &self.roster, moment)
            }
        };
        beats.iter().map(step).collect()
    }

    /// The messages that the beats depend on: those that they mention or that triggered them, and the witnesses' requests.
    pub fn messages_of(&self, beats: &[Beat]) -> Vec<Message> {
        let trace = &self.failure.trace;
        let mut ids: Vec<MessageId> = beats.iter().flat_map(|beat| beat.messages.iter().copied()).collect();
        ids.extend(beats.iter().filter_map(|beat| Some(self.failure.trace.delivered(beat.event)?.0)));
        ids.extend(self.witnesses.iter().filter_map(|operation| request_of(&self.failure.trace, operation)));
        ids.order_with(Ord::cmp);
        ids.dedup();
        let explainer = TraceExplainer::new(trace);
        let message = |id: MessageId| {
            let arrow = trace.timeline.arrow(id)?;
            let witness = self.witnesses.iter().find(|it| request_of(&self.failure.trace, it) == Some(id));
            let answered = self.witnesses.iter().find(|it| it.completed_by == Some(arrow.end_event));
            let label = witness.map(|it| it.label.to_string()).or(answered.map(|it| it.result_label()));
            Some(Message {
                event: arrow.end_event,
                from: arrow.from,
                to: arrow.to,
                label: label.unwrap_or_else(|| explainer.message_type_title(&arrow).into_owned()),
                is_request: arrow.is_request,
                is_lost: arrow.end.is_lost(),
            })
        };
        let mut messages: Vec<Message> = ids.into_iter().filter_map(message).collect();
        messages.order_by(|message| message.event);
        messages
    }
}
