//! Follows a Python program's recorded dependencies backwards from the calls in which a failure shows.
//!
//! Each edge is an answer of [`origin`]. The search follows the values that lines read, and then the conditions and messages without which
//! they would not have run. The story includes the nearest calls, and quotes the nearest lines of each.

use super::super::reruns::Meter;
use super::calls::{Call, Checkpoints, Input};
use super::changes::{contains, field, is_scalar, items};
use super::inquiry::{Inquiry, MAX_CALLS_TOLD, Note, Quote};
use crate::debug::{
    self, Hop, Location, Origin, Position, Query, Root, Source, Stepper, Subject, Tree, changed_paths,
    origin, values_after,
};
use crate::sorting::SharedSort;
use sim::ids::{ActorId, EventId, MessageId};
use sim::ordered::SortedMap;

/// The search ends after this many questions, or once it has cost as much as this many events.
const MAX_QUESTIONS: usize = 100;
const MAX_COST: u64 = 100_000;
/// After this many questions, conditions get their turn even if there are values left to follow.
const MAX_DATA_QUESTIONS: usize = 65;
/// A line that is more conditions away from the harm than this says too little about it.
const MAX_CONTROLS: u32 = 2;
/// How much a query works between two charges.
const SLICE: u64 = 100;
/// The entries of a dictionary that a line reads whole are followed one by one if there are at most this many.
const MAX_ENTRIES_FOLLOWED: usize = 5;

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
    /// Whether the trail goes on from its answer.
    pub is_followed: bool,
    /// If a line that only copies the value raises it, the index of that line among its call's quotes.
    pub copy: Option<usize>,
}

impl Question {
    pub fn new(subject: Subject, call: usize, distance: Distance) -> Self {
        Self {
            subject,
            call,
            distance,
            outcome: None,
            is_about_control: false,
            is_followed: true,
            copy: None,
        }
    }
}

/// What the trail has found in one call.
#[derive(Default)]
struct Visit {
    note: Note,
    distance: Distance,
    /// Whether one of its lines does more than pass on a value.
    computes: bool,
    /// Whether the trail has gone on to whatever made it run.
    is_explained: bool,
    /// Whether it makes a write that was not yet durable in a crash.
    is_unsynced: bool,
}

pub(super) struct Trail<'a, 'i> {
    pub inquiry: &'i mut Inquiry<'a>,
    pub queue: Vec<Question>,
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
        let mut trail = Self { inquiry, queue, recording, meter, visits, cost_limit };
        trail.start().await;
        let mut asked = Vec::new();
        while asked.len() < MAX_QUESTIONS {
            let is_postponed = |it: &Question| asked.len() >= MAX_DATA_QUESTIONS && it.distance.controls == 0;
            let ranks = trail.queue.iter().map(|it| (is_postponed(it), it.distance));
            let Some((_, nearest)) = ranks.zip(0..).min() else { break };
            let question = trail.queue.remove(nearest);
            if question.distance.controls <= MAX_CONTROLS && !asked.contains(&question.subject) {
                asked.push(question.subject.clone());
                if let Some(Some(answer)) = trail.complete(origin(question.subject.clone())).await {
                    trail.record(&question, answer).await;
                }
            }
        }
        trail.choose_calls();
        trail.add_resumptions().await;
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
        let call = self.inquiry.call(index);
        match call.message().zip(call.cause) {
            Some((_, sender)) if self.inquiry.call(sender).node.is_client() => {
                self.visit_service(sender, None, distance);
            }
            Some((message, _)) => self.queue.push(Question::new(body_of(message.id), index, distance)),
            None => {}
        }
    }

    /// Visits the change by which the key that the service's call at `index` is asked about gained `value`, or else its last change.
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
            let distance = Distance { events: distance.events + 1, lines: 0, ..distance };
            self.visit(writer, distance).computes = true;
            self.ask_about_message(writer, distance);
        }
    }

    fn visit(&mut self, index: usize, distance: Distance) -> &mut Visit {
        self.visits.entry(index).or_insert_with(|| Visit { distance, ..Visit::default() })
    }

    /// Notes the line that answers `question`, and asks about what that line depends on.
    async fn record(&mut self, question: &Question, Origin { value, hops, source }: Origin) {
        let (calls, mut distance) = (self.inquiry.calls, question.distance);
        for hop in hops.iter().filter(|_| question.is_followed) {
            match *hop {
                Hop::Message { id, .. } => {
                    let service = calls.senders.get(&id).filter(|it| calls.all[**it].node.is_client());
                    service.into_iter().for_each(|it| self.visit_service(*it, value.as_ref(), distance));
                }
                Hop::Restart { event, .. } => {
                    calls.at(event).into_iter().for_each(|it| _ = self.visit(it, distance))
                }
            }
        }
        let writer = if let Source::Line { position, .. } = source { calls.at(position.event) } else { None };
        // Of the lines that copy a value within one call, only the first and the last say anything.
        if let Some(copy) = question.copy.filter(|_| writer == Some(question.call) || !hops.is_empty()) {
            self.visit(question.call, distance).note.quotes[copy].is_dull = true;
        }
        let Source::Line { position: Position { step: Some(step), .. }, line, inputs, conditions, .. } =
            source
        else {
            return;
        };
        let Some(index) = writer.filter(|it| question.is_followed || *it == question.call) else { return };
        if index != question.call {
            distance = Distance { events: distance.events + 1, lines: 0, ..distance };
        }
        let (call, inquiry) = (&calls.all[index], &*self.inquiry);
        let is_loop = inquiry.source.is_loop(line.line) && question.outcome.is_none();
        let is_input = |is_in: &dyn Fn(&Tree, &Tree) -> bool| {
            inputs.iter().position(|it| value.as_ref().is_some_and(|own| is_in(own, &it.value)))
        };
        let copied = is_input(&|own, input| own == input).filter(|_| question.outcome.is_none());
        // A node's ID in a subscript or an address says whose value it is, and not what the value is.
        let is_address = |it: &Tree| {
            matches!(it, Tree::Text(id) if id.parse::<ActorId>().is_ok()) && Some(it) != value.as_ref()
        };
        let data =
            inputs.iter().enumerate().filter(|(_, it)| !is_address(&it.value) && !question.is_about_control);
        let data = Vec::from_iter(data);
        let is_used = |it: &Tree| {
            field(it, "type").is_none() && !value.as_ref().is_some_and(|own| contains(own, it, false))
        };
        let computes = copied.is_none()
            && !is_loop
            && data.iter().any(|(_, it)| is_used(&it.value))
            && !(matches!(call.input, Input::Start) && value.as_ref().is_none_or(is_blank));
        // The step's sentence has the value at which the trail starts.
        let is_known = distance == Distance::default() && copied.is_some() && inputs.len() == 1;
        let comment = inquiry.comment(line.line, if is_known { &[] } else { &inputs }, question.outcome);
        let is_routine =
            self.visits.iter().filter(|(_, it)| it.note.quotes.iter().any(|it| it.line == line.line)).count()
                > 1
                && !inquiry.follows_fault(call);
        let mut quotes = vec![Quote { line: line.line, step, comment, distance, is_dull: is_loop }];
        let next = Distance { lines: distance.lines + 1, ..distance };
        let control = Distance { controls: distance.controls + 1, ..next };
        let (first_quote, mut questions) =
            (self.visits.get(&index).map_or(0, |it| it.note.quotes.len()), Vec::new());
        for (at, input) in data {
            let copy = Some(first_quote).filter(|_| copied == Some(at) && distance.lines > 0);
            questions.push(Question { copy, ..Question::new(input.subject.clone(), index, next) });
            let is_small = matches!(&input.value, Tree::Map(it) if it.len() <= MAX_ENTRIES_FOLLOWED && field(&input.value, "type").is_none());
            let entries =
                input.value.parts().filter(|_| is_small && computes && value.as_ref().is_some_and(is_scalar));
            questions.extend(entries.map(|(key, _)| Question::new(input.subject.part(&[key]), index, next)));
        }
        for (condition, inputs) in conditions.into_iter().filter(|_| question.is_followed && !is_routine) {
            let (line, step) = (condition.at.line, condition.step);
            if !inquiry.source.has_loop(line) && !only_routes(call, &inputs) {
                let control = match question.is_about_control {
                    true => Distance { lines: quotes.len() as u32, ..next },
                    false => control,
                };
                let comment = inquiry.comment(line, &inputs, Some(condition.outcome));
                quotes.push(Quote { line, step, comment, distance: control, is_dull: false });
                let data = inputs.into_iter().filter(|it| !is_address(&it.value));
                questions.extend(data.map(|it| Question::new(it.subject, index, control)));
            }
        }
        let visit = self.visit(index, distance);
        visit.computes |= computes;
        visit.is_unsynced |= question.distance == Distance::default()
            && matches!(calls.all[question.call].input, Input::Restart)
            && index != question.call;
        visit.note.quotes.extend(quotes);
        let changes =
            call.changes.iter().filter(|it| value.as_ref().is_some_and(|value| it.results_in(value)));
        visit.note.paths.extend(changes.map(|it| it.path.clone()));
        if !question.is_followed {
            return;
        }
        let is_explained = std::mem::replace(&mut visit.is_explained, true);
        self.queue.extend(questions);
        match call.input {
            _ if is_explained || is_routine => {}
            Input::Restart => self.ask_about_lost_writes(index).await,
            _ => self.ask_about_message(index, Distance { lines: u32::MAX / 2, ..control }),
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
            self.queue.push(Question::new(subject, index, Distance::default()));
        }
    }

    /// Moves the visits that the story has room for into its notes.
    fn choose_calls(&mut self) {
        let (inquiry, mut visits) = (&mut *self.inquiry, Vec::from_iter(std::mem::take(&mut self.visits)));
        visits.order_by(|(index, Visit { distance, .. })| {
            let is_ordinary = !inquiry.follows_fault(inquiry.call(*index));
            (
                !inquiry.is_told(*index),
                is_ordinary,
                distance.events + distance.controls,
                *distance,
                usize::MAX - index,
            )
        });
        for (index, Visit { note: found, distance, computes, is_unsynced, .. }) in visits {
            let call = inquiry.call(index);
            // Replicas do the same with the same data, and a node does the same for each request.
            let repeats = inquiry.notes.iter().filter(|told| {
                let has = |quote: &Quote| told.quotes.iter().any(|it| it.line == quote.line);
                let mut entries = found.quotes.iter().filter(|it| it.distance.lines == 0).peekable();
                entries.peek().is_some() && entries.all(has)
            });
            let is_direct = distance.events <= 1 && distance.controls == 0;
            let is_novel = repeats.count() <= usize::from(is_direct || inquiry.follows_fault(call));
            let changes_service = |told: &Note| {
                inquiry.call(told.call).node.is_client() && inquiry.call(told.call).cause == Some(index)
            };
            let has_effect = !found.paths.is_empty()
                || computes && (distance.controls == 0 || !call.changes.is_empty())
                || inquiry.notes.iter().any(changes_service);
            let is_news = match call.input {
                Input::Start => is_direct && computes,
                _ => is_novel && (has_effect || inquiry.follows_fault(call)),
            };
            let room = MAX_CALLS_TOLD - usize::from(distance.controls > 0);
            if inquiry.is_told(index) || (is_news || is_unsynced) && inquiry.notes.len() < room {
                let note = inquiry.note(index);
                note.quotes.extend(found.quotes);
                note.paths.extend(found.paths);
            }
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

/// Whether a condition only tests the type of the message that `call` handles, which the step shows.
fn only_routes(call: &Call, inputs: &[debug::Input]) -> bool {
    let kind = call.message().and_then(|it| field(&it.body, "type"));
    !inputs.is_empty() && inputs.iter().all(|it| Some(&it.value) == kind)
}
