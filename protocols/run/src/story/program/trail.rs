//! Follows a Python program's recorded dependencies backwards from the calls in which a failure shows.
//!
//! Each edge is an answer of [`origin`]. The search follows the values that lines read, and then the conditions and messages without which
//! they would not have run. The story includes the nearest calls, and quotes the nearest lines of each.

use super::super::reruns::Meter;
use super::calls::{Call, Checkpoints, Input};
use super::changes::{contains, field, is_scalar, items};
use super::inquiry::{Inquiry, Lead, MAX_CALLS, Note, Quote};
use crate::debug::{
    self, Condition, Hop, Location, Origin, Query, Root, Source, Stepper, Subject, Tree, changed_paths,
    origin, values_after,
};
use crate::sorting::SharedSort;
use sim::collections::ordered::SortedMap;
use sim::ids::{ActorId, EventId, MessageId};
use std::cmp::Reverse;

/// The search ends after this many questions, or once it has cost as much as this many events.
const MAX_QUESTIONS: usize = 100;
const MAX_COST: u64 = 100_000;
/// The other side of a conflict gets this many questions more.
const MAX_QUESTIONS_ABOUT_RIVALS: usize = 20;
/// After this many questions, conditions get their turn even if there are values left to follow.
const MAX_DATA_QUESTIONS: usize = 65;
/// A line that is more conditions away from the harm than this says too little about it.
const MAX_CONTROLS: u32 = 2;
/// How much a query works between two charges.
const SLICE: u64 = 100;

/// How far a line is from the start of the trail.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Distance {
    /// The number of edges that lead to a condition or to the sender of a handler's message, rather than to a value.
    pub controls: u32,
    /// The number of edges that lead to another event.
    pub events: u32,
    /// The number of edges since the last of those.
    pub lines: u32,
}

impl Distance {
    fn in_earlier_event(self) -> Self {
        Self { events: self.events + 1, lines: 0, ..self }
    }
}

/// A question that has not been asked yet.
pub(super) struct Question {
    pub subject: Subject,
    /// The index of the call that raises it, and its distance.
    pub call: usize,
    pub distance: Distance,
    /// If it is about a condition, that condition's outcome.
    pub outcome: Option<bool>,
    /// Whether it asks why a line ran at all, so that the line's conditions matter and its values do not.
    pub is_about_control: bool,
    /// Whether it is about a disk write that was not yet durable when its node crashed.
    pub is_about_unsynced_write: bool,
    /// Whether the trail goes on from its answer.
    pub is_followed: bool,
    /// If a line copies the value, the index of that line among its call's quotes.
    pub copier: Option<usize>,
    /// The same for a line that combines the value with another variable.
    pub combiner: Option<usize>,
}

impl Question {
    pub fn new(subject: Subject, call: usize, distance: Distance) -> Self {
        Self {
            subject,
            call,
            distance,
            outcome: None,
            is_about_control: false,
            is_about_unsynced_write: false,
            is_followed: true,
            copier: None,
            combiner: None,
        }
    }
}

/// The line that answers a question.
#[derive(Clone, Copy)]
struct Answer<'a> {
    /// The index of its call.
    call: usize,
    distance: Distance,
    line: u32,
    step: u32,
    value: Option<&'a Tree>,
}

/// What the trail has found in one call.
#[derive(Default)]
struct Visit {
    note: Note,
    distance: Distance,
    /// Whether one of its lines does more than pass on a value.
    computes: bool,
    /// Whether a crash interrupted one of its disk writes.
    has_unsynced_write: bool,
}

pub(super) struct Trail<'a, 'i> {
    pub inquiry: &'i mut Inquiry<'a>,
    pub queue: Vec<Question>,
    /// The leads that have been asked about, each with the index of its call and whether it is followed.
    pub started: Vec<(usize, Lead, bool)>,
    recording: Checkpoints<'a>,
    meter: &'i Meter,
    /// By the index of the call.
    visits: SortedMap<usize, Visit>,
    cost_limit: u64,
}

pub(super) fn body_of(id: MessageId) -> Subject {
    Subject::at(Location { root: Root::Message(id), path: Vec::new() }, EventId(0))
}

impl<'a, 'i> Trail<'a, 'i> {
    /// Adds lines to the notes of `inquiry`, and notes for the calls that lead to them.
    pub async fn follow(inquiry: &'i mut Inquiry<'a>, recording: Checkpoints<'a>, meter: &'i Meter) {
        let (queue, visits, cost_limit) = (Vec::new(), SortedMap::new(), meter.used() + MAX_COST);
        let mut trail = Self { inquiry, queue, started: Vec::new(), recording, meter, visits, cost_limit };
        trail.find_drop().await;
        trail.search(MAX_QUESTIONS).await;
        if trail.inquiry.follow_rivals().is_some() {
            trail.cost_limit = meter.used() + MAX_COST;
            trail.search(MAX_QUESTIONS_ABOUT_RIVALS).await;
        }
        trail.add_resumptions().await;
    }

    /// Follows the leads that are new, nearest question first, and adds what it finds to the notes.
    async fn search(&mut self, max_questions: usize) {
        self.queue.clear();
        self.start().await;
        let mut asked = Vec::new();
        while asked.len() < max_questions {
            let is_postponed = |it: &Question| asked.len() >= MAX_DATA_QUESTIONS && it.distance.controls == 0;
            let ranks = self.queue.iter().map(|it| (is_postponed(it), it.distance));
            let Some((_, nearest)) = ranks.zip(0..).min() else { break };
            let question = self.queue.remove(nearest);
            if question.distance.controls <= MAX_CONTROLS && !asked.contains(&question.subject) {
                asked.push(question.subject.clone());
                if let Some(Some(answer)) = self.complete(origin(question.subject.clone())).await {
                    self.record(&question, answer).await;
                }
            }
        }
        self.choose_calls();
    }

    /// Returns `None` if the budget runs out first.
    pub async fn complete<T: Clone>(&mut self, mut query: Box<dyn Query<Answer = T>>) -> Option<T> {
        while self.meter.used() < self.cost_limit {
            let is_done = query.advance(&self.recording, SLICE);
            self.meter.charge_for_reading(SLICE).await;
            if is_done {
                return Some(query.answer().clone());
            }
        }
        None
    }

    pub async fn stepper(&mut self, index: usize) -> Option<Stepper> {
        self.meter.charge_for_reading(SLICE).await;
        Stepper::new(&self.recording, self.inquiry.call(index).event)
    }

    /// Asks for the line that sent the message of the call at `index`. For a service's response, visits the service instead.
    pub fn ask_about_message(&mut self, index: usize, distance: Distance) {
        let (calls, call) = (self.inquiry.calls, self.inquiry.call(index));
        let is_service = |sender: usize| calls.all[sender].node.is_client();
        match call.message().zip(call.cause) {
            Some((_, sender)) if is_service(sender) => self.visit_service(sender, None, distance),
            Some((message, _)) => self.queue.push(Question::new(body_of(message.id), index, distance)),
            None => {}
        }
    }

    /// For the key of the service's call at `index`, visits the call that stored `value`, or else the last call that changed the key.
    fn visit_service(&mut self, index: usize, value: Option<&Tree>, distance: Distance) {
        let (calls, service) = (self.inquiry.calls, self.inquiry.call(index));
        let key = |call: &Call| field(&call.message()?.body, "key").cloned();
        let is_writer =
            |it: &Call| it.node == service.node && !it.changes.is_empty() && key(it) == key(service);
        let value = value.map(|it| items(it).last().unwrap_or(it));
        let gains =
            |call: &Call| call.changes.iter().any(|it| value.is_some_and(|value| it.gains(value, false)));
        let writer = calls.last_before(index + 1, &|it| is_writer(it) && gains(it));
        if let Some(writer) = writer.or_else(|| calls.last_before(index + 1, &is_writer))
            && !self.visits.contains_key(&writer)
        {
            let distance = distance.in_earlier_event();
            self.visit(writer, distance).computes = true;
            self.ask_about_message(writer, distance);
        }
    }

    fn visit(&mut self, index: usize, distance: Distance) -> &mut Visit {
        self.visits.entry(index).or_insert_with(|| Visit { distance, ..Visit::default() })
    }

    /// Notes the line that answers `question`, and asks about what that line depends on.
    async fn record(&mut self, question: &Question, Origin { value, hops, source }: Origin) {
        let calls = self.inquiry.calls;
        let writer = if let Source::Line { position, .. } = source { calls.at(position.event) } else { None };
        self.classify_reader(question, &hops, writer);
        for hop in hops.iter().filter(|_| question.is_followed) {
            self.visit_hop(hop, value.as_ref(), question.distance);
        }
        let Source::Line { position, line, inputs, conditions, .. } = source else { return };
        let writer = writer.filter(|it| question.is_followed || *it == question.call);
        let Some((index, step)) = writer.zip(position.step) else { return };
        let distance =
            if index == question.call { question.distance } else { question.distance.in_earlier_event() };
        let answer = Answer { call: index, distance, line: line.line, step, value: value.as_ref() };
        // The causes of a line that several calls on the trail run have already been followed.
        let runs = self.visits.iter().filter(|(_, it)| it.note.quotes.iter().any(|it| it.line == line.line));
        let is_routine = runs.count() > 1 && !self.inquiry.follows_fault(&calls.all[index]);
        self.record_line(question, answer, &inputs);
        if question.is_followed && !is_routine {
            self.record_conditions(question, answer, conditions);
            let sender = Distance { controls: distance.controls + 1, lines: u32::MAX / 2, ..distance };
            match calls.all[index].input {
                Input::Restart => self.ask_about_lost_writes(index).await,
                _ => self.ask_about_message(index, sender),
            }
        }
    }

    /// Classifies the line that raised `question`, now that it is known to lead across `hops` to the call at `writer`.
    fn classify_reader(&mut self, question: &Question, hops: &[Hop], writer: Option<usize>) {
        let own = self.inquiry.call(question.call).message().map(|it| it.id);
        let is_received = matches!(hops.first(), Some(Hop::Message { id, .. }) if Some(*id) == own);
        if let Some(at) = question.combiner.filter(|_| is_received) {
            self.visit(question.call, question.distance).note.quotes[at].uses_message = true;
        }
        // Of the lines that copy a value within one call, only the first and the last say anything.
        if let Some(at) = question.copier.filter(|_| writer == Some(question.call) || !hops.is_empty()) {
            self.visit(question.call, question.distance).note.quotes[at].is_dull = true;
        }
    }

    /// Visits the restart that `value` survives in `hop`, or the service that sends it.
    fn visit_hop(&mut self, hop: &Hop, value: Option<&Tree>, distance: Distance) {
        let calls = self.inquiry.calls;
        match *hop {
            Hop::Message { id, .. } => {
                let service = calls.senders.get(&id).filter(|it| calls.all[**it].node.is_client());
                service.into_iter().for_each(|it| self.visit_service(*it, value, distance));
            }
            Hop::Restart { event, .. } => {
                calls.at(event).into_iter().for_each(|it| _ = self.visit(it, distance))
            }
        }
    }

    /// Quotes the line of `answer`, notes the changes that it makes, and asks about its `inputs`.
    fn record_line(&mut self, question: &Question, answer: Answer<'_>, inputs: &[debug::Input]) {
        let Answer { call: index, distance, line, step, value } = answer;
        let call = self.inquiry.call(index);
        let is_loop = self.inquiry.source.is_loop(line) && question.outcome.is_none();
        let copied = inputs.iter().position(|it| Some(&it.value) == value && question.outcome.is_none());
        let data =
            inputs.iter().enumerate().filter(|(_, it)| is_data(it, value) && !question.is_about_control);
        let is_used =
            |it: &Tree| field(it, "type").is_none() && !value.is_some_and(|own| contains(own, it, false));
        let computes = copied.is_none()
            && !is_loop
            && data.clone().any(|(_, it)| is_used(&it.value))
            && !(matches!(call.input, Input::Start) && value.is_none_or(is_blank));
        // The step's sentence has the value at which the trail starts.
        let is_known = distance == Distance::default() && copied.is_some() && inputs.len() == 1;
        let comment = self.inquiry.comment(line, if is_known { &[] } else { inputs }, question.outcome);
        let visit = self.visit(index, distance);
        visit.computes |= computes;
        visit.has_unsynced_write |= question.is_about_unsynced_write;
        let changes = call.changes.iter().filter(|it| value.is_some_and(|value| it.results_in(value)));
        visit.note.paths.extend(changes.map(|it| it.path.clone()));
        let quote = visit.note.quotes.len();
        visit.note.quotes.push(Quote { comment, distance, is_dull: is_loop, ..Quote::bare(line, step) });
        let ask = |subject| Question::new(subject, index, Distance { lines: distance.lines + 1, ..distance });
        for (at, input) in data.filter(|_| question.is_followed) {
            let is_combined = !is_loop && inputs.iter().any(|it| variable_of(it) != variable_of(input));
            let copier = (copied == Some(at) && distance.lines > 0).then_some(quote);
            let combiner = is_combined.then_some(quote);
            self.queue.push(Question { copier, combiner, ..ask(input.subject.clone()) });
        }
    }

    /// Quotes the conditions without which the line of `answer` would not have run, and asks about their inputs.
    fn record_conditions(
        &mut self,
        question: &Question,
        answer: Answer<'_>,
        mut conditions: Vec<(Condition, Vec<debug::Input>)>,
    ) {
        let (call, Distance { controls, events, lines }) = (self.inquiry.call(answer.call), answer.distance);
        conditions
            .retain(|(it, inputs)| !self.inquiry.source.has_loop(it.at.line) && !only_routes(call, inputs));
        for (depth, (Condition { at, step, outcome, .. }, inputs)) in (1..).zip(conditions) {
            let distance = match question.is_about_control {
                true => Distance { controls, events, lines: depth },
                false => Distance { controls: controls + 1, events, lines: lines + 1 },
            };
            let comment = self.inquiry.comment(at.line, &inputs, Some(outcome));
            let quote = Quote { comment, distance, ..Quote::bare(at.line, step) };
            self.visit(answer.call, answer.distance).note.quotes.push(quote);
            let data = inputs.into_iter().filter(|it| is_data(it, answer.value));
            self.queue.extend(data.map(|it| Question::new(it.subject, answer.call, distance)));
        }
    }

    /// Asks for the line of a write that was not yet durable in the crash before the restart at `index`.
    async fn ask_about_lost_writes(&mut self, index: usize) {
        let node = self.inquiry.call(index).node;
        let Some(last) = self.inquiry.calls.last_before(index, &|it| it.node == node) else { return };
        let before = EventId(self.inquiry.call(last).event.0 + 1);
        self.meter.charge_for_reading(SLICE).await;
        let values = values_after(&self.recording, before).into_iter().filter(|it| it.actor == node);
        for path in values.flat_map(|it| changed_paths(&it.durable, &it.disk, 1)) {
            let subject = Subject::at(Location { root: Root::Disk(node), path }, before);
            let question = Question::new(subject, index, Distance::default());
            self.queue.push(Question { is_about_unsynced_write: true, ..question });
        }
    }

    /// Moves the visits that the story has room for into its notes. Those that follow a fault come first, and then the nearest.
    fn choose_calls(&mut self) {
        let (inquiry, mut visits) = (&mut *self.inquiry, Vec::from_iter(std::mem::take(&mut self.visits)));
        visits.order_by(|&(index, Visit { distance, .. })| {
            let is_ordinary = !inquiry.follows_fault(inquiry.call(index));
            let edges = distance.events + distance.controls;
            (!inquiry.includes(index), is_ordinary, edges, distance, Reverse(index))
        });
        for (index, visit) in visits {
            let has_room = inquiry.notes.len() < MAX_CALLS;
            if inquiry.includes(index) || has_room && visit.is_informative(inquiry, index) {
                let note = inquiry.note(index);
                note.quotes.extend(visit.note.quotes);
                note.paths.extend(visit.note.paths);
            }
        }
    }
}

impl Visit {
    /// Whether this visit of the call at `index` adds something to the notes of `inquiry`.
    fn is_informative(&self, inquiry: &Inquiry<'_>, index: usize) -> bool {
        let (call, Distance { controls, events, .. }) = (inquiry.call(index), self.distance);
        let (is_direct, follows_fault) = (events <= 1 && controls == 0, inquiry.follows_fault(call));
        // Replicas do the same with the same data, and a node does the same for each request.
        let entries = Vec::from_iter(self.note.quotes.iter().filter(|it| it.distance.lines == 0));
        let is_repeat = |note: &&Note| {
            !entries.is_empty() && entries.iter().all(|own| note.quotes.iter().any(|it| it.line == own.line))
        };
        let is_new =
            inquiry.notes.iter().filter(is_repeat).count() <= usize::from(is_direct || follows_fault);
        let mut chosen = inquiry.notes.iter().map(|it| inquiry.call(it.call));
        let changes_service = chosen.any(|it| it.node.is_client() && it.cause == Some(index));
        let has_effect = self.computes || changes_service || !self.note.paths.is_empty();
        match call.input {
            _ if self.has_unsynced_write => true,
            Input::Start => is_direct && self.computes,
            _ => is_new && (has_effect || follows_fault),
        }
    }
}

/// Whether a value holds nothing but zeros and empty containers, as most do at the start.
fn is_blank(value: &Tree) -> bool {
    match value {
        Tree::Null | Tree::Bool(false) | Tree::Int(0) => true,
        _ => !is_scalar(value) && value.parts().all(|(_, part)| is_blank(part)),
    }
}

/// Whether `input` is data for `result`. A node's ID in a subscript or an address only says whose value that is.
fn is_data(input: &debug::Input, result: Option<&Tree>) -> bool {
    Some(&input.value) == result || !matches!(&input.value, Tree::Text(id) if id.parse::<ActorId>().is_ok())
}

/// The variable with which the expression of `input` begins.
fn variable_of(input: &debug::Input) -> &str {
    input.expression.split(['[', '.']).next().unwrap_or_default()
}

/// Whether a condition only tests the type of the message that `call` handles, which the step shows.
fn only_routes(call: &Call, inputs: &[debug::Input]) -> bool {
    let kind = call.message().and_then(|it| field(&it.body, "type"));
    !inputs.is_empty() && inputs.iter().all(|it| Some(&it.value) == kind)
}
