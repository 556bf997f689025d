//! Follows a Python program's recorded dependencies backwards from the calls in which a failure shows.
//!
//! The search is breadth-first. Each edge is an answer of [`origin`]: a value that a line read, or a condition without which it would
//! not have run. The story tells the nearest calls, and quotes the nearest lines of each.

use super::super::reruns::Meter;
use super::calls::{Call, Checkpoints, Input};
use super::changes::{contains, field};
use super::inquiry::{Inquiry, Lead, MAX_CALLS_TOLD, Note, Quote};
use super::printer::{MAX_PARTS, Printer};
use crate::debug::{
    self, Hop, Location, Origin, Position, Query, Root, Source, Stepper, Subject, Tree, changed_paths,
    origin, values_after,
};
use crate::sorting::SharedSort;
use sim::ids::{EventId, MessageId};
use sim::ordered::SortedMap;

/// The search ends after this many questions, or once it has cost as much as this many events.
const MAX_QUESTIONS: usize = 100;
const MAX_COST: u64 = 200_000;
/// How much a query works between two charges.
const SLICE: u64 = 100;
/// The length of an edge to a condition, or to the sender of a handler's message. An edge to a value has length 1.
const CONTROL_DISTANCE: u32 = 2;
/// How many of the last lines that a handler tested are taken as the reason why it did no more, and how many runs of each.
const MAX_LAST_CONDITIONS: usize = 2;
const MAX_RUNS_OF_CONDITION: usize = 2;
const MAX_VALUES_PER_LINE: usize = 3;

/// A question that has not been asked yet.
struct Question {
    subject: Subject,
    distance: u32,
    /// If it is about a condition, that condition's outcome.
    outcome: Option<bool>,
    /// If the trail may not leave one event, that event.
    within: Option<EventId>,
}

/// What the trail has found in one call.
#[derive(Default)]
struct Visit {
    note: Note,
    distance: u32,
    /// Whether one of its lines does more than pass on a value.
    computes: bool,
}

pub(super) struct Trail<'a, 'i> {
    inquiry: &'i mut Inquiry<'a>,
    recording: Checkpoints<'a>,
    meter: &'i Meter,
    queue: Vec<Question>,
    asked: Vec<Subject>,
    /// By the index of the call.
    visits: SortedMap<usize, Visit>,
    cost_limit: u64,
}

impl<'a, 'i> Trail<'a, 'i> {
    /// Adds lines to the notes of `inquiry`, and notes for the calls that lead to them.
    pub async fn follow(inquiry: &'i mut Inquiry<'a>, recording: Checkpoints<'a>, meter: &'i Meter) {
        let (queue, asked, visits) = (Vec::new(), Vec::new(), SortedMap::new());
        let mut trail =
            Self { inquiry, recording, meter, queue, asked, visits, cost_limit: meter.used() + MAX_COST };
        let mut next = 0;
        while let Some(note) = trail.inquiry.notes.get(next) {
            let (index, leads) = (note.call, note.leads.clone());
            for (lead, is_followed) in leads {
                trail.start(next, lead, (!is_followed).then_some(trail.inquiry.call(index).event)).await;
            }
            next += 1;
        }
        while let Some(nearest) = (0..trail.queue.len()).min_by_key(|it| trail.queue[*it].distance)
            && trail.asked.len() < MAX_QUESTIONS
        {
            let question = trail.queue.remove(nearest);
            if !trail.asked.contains(&question.subject) {
                trail.asked.push(question.subject.clone());
                let Some(Some(answer)) = trail.complete(origin(question.subject.clone())).await else {
                    continue;
                };
                trail.record(&question, answer).await;
            }
        }
        trail.choose().await;
    }

    /// Returns `None` if the budget runs out first.
    async fn complete<T: Clone>(&mut self, mut query: Box<dyn Query<Answer = T>>) -> Option<T> {
        while self.meter.used() < self.cost_limit {
            let is_done = query.advance(&self.recording, SLICE);
            self.meter.charge_for_reading(SLICE).await;
            if is_done {
                return Some(query.answer().clone());
            }
        }
        None
    }

    fn ask(&mut self, subject: Subject, distance: u32, within: Option<EventId>) {
        self.queue.push(Question { subject, distance, outcome: None, within });
    }

    /// Asks for the line that sent the message of the call at `index`. For a service's response, visits the service instead.
    fn ask_about_message(&mut self, index: usize, distance: u32) {
        let call = self.inquiry.call(index);
        match call.message().zip(call.cause) {
            Some((_, sender)) if self.inquiry.call(sender).node.is_client() => {
                self.visit_service(sender, distance)
            }
            Some((message, _)) => self.ask(Self::body_of(message.id, call), distance, None),
            None => {}
        }
    }

    fn body_of(id: MessageId, after: &Call) -> Subject {
        Subject::at(Location { root: Root::Message(id), path: Vec::new() }, EventId(after.event.0 + 1))
    }

    /// Visits the last change of the key that the service's call at `index` is asked about.
    fn visit_service(&mut self, index: usize, distance: u32) {
        let service = self.inquiry.call(index);
        let key = |call: &Call| field(&call.message()?.body, "key").cloned();
        let is_writer =
            |it: &Call| it.node == service.node && !it.changes.is_empty() && key(it) == key(service);
        if let Some(writer) = self.inquiry.calls.last_before(index + 1, &is_writer) {
            self.visit(writer, distance);
        }
    }

    /// Reaching a call also leads to whatever made it run.
    fn visit(&mut self, index: usize, distance: u32) -> &mut Visit {
        let is_new = !self.visits.contains_key(&index);
        self.visits.entry(index).or_insert_with(|| Visit { distance, ..Visit::default() });
        let mut leads =
            self.inquiry.notes.iter().filter(|it| it.call == index).flat_map(|it| &it.leads).peekable();
        if is_new && (leads.peek().is_none() || leads.any(|(_, is_followed)| *is_followed)) {
            let is_service = self.inquiry.call(index).node.is_client();
            self.ask_about_message(index, distance + if is_service { 1 } else { CONTROL_DISTANCE });
        }
        self.visits.entry(index).or_default()
    }

    /// Asks the first questions about a lead of the note at `position`.
    async fn start(&mut self, position: usize, lead: Lead, within: Option<EventId>) {
        let index = self.inquiry.notes[position].call;
        let call @ &Call { event, node, .. } = self.inquiry.call(index);
        match lead {
            Lead::Response(id) => {
                let completion = call.sends.iter().find(|it| it.id == id).map(|it| it.arrow.end_event);
                let request = self.inquiry.requests.iter().find(|it| it.completed_by == completion);
                let fields = request.map(|it| debug::responses(&self.recording, it.id)).unwrap_or_default();
                fields.into_iter().for_each(|it| self.ask(it.subject, 0, within));
            }
            Lead::Changes => {
                for change in self.inquiry.changes_to_tell(&self.inquiry.notes[position]) {
                    // An entry that is gone was removed by the last change of its container.
                    let length =
                        change.path.len() - usize::from(change.now.is_none() && !change.path.is_empty());
                    let location = Location { root: Root::State(node), path: change.path[..length].to_vec() };
                    self.ask(Subject::at(location, EventId(event.0 + 1)), 0, within);
                }
            }
            Lead::Message => self.ask_about_message(index, 0),
            Lead::Error => {
                let last = self.stepper(event).await.and_then(|it| it.execution().steps.len().checked_sub(1));
                last.into_iter().for_each(|it| {
                    self.ask(Subject::step(Position { event, step: Some(it as u32) }), 0, None)
                });
            }
            Lead::LastConditions => self.start_at_last_conditions(index).await,
        }
    }

    async fn stepper(&mut self, event: EventId) -> Option<Stepper> {
        self.meter.charge_for_reading(SLICE).await;
        Stepper::new(&self.recording, event)
    }

    async fn start_at_last_conditions(&mut self, index: usize) {
        let call @ &Call { event, .. } = self.inquiry.call(index);
        // A handler that is waiting has not stopped yet.
        if let Some(sequel) = self.timeout_after(index).await {
            return self.inquiry.follow(Some(sequel), Lead::LastConditions);
        }
        let Some(stepper) = self.stepper(event).await else { return };
        let (steps, mut lines) = (&stepper.execution().steps, Vec::new());
        for (at, step) in steps.iter().enumerate().rev() {
            let previews = Vec::from_iter(step.values.iter().map(|it| it.preview.to_string()));
            let is_test = step.outcome.is_some() && !only_tests_type(call, &previews);
            let runs = lines.iter().filter(|it| **it == step.at).count();
            let is_room = lines.len() - runs < MAX_LAST_CONDITIONS && runs < MAX_RUNS_OF_CONDITION;
            // The last line is the `return` or `break` that a condition has led to.
            if is_test && is_room || at + 1 == steps.len() && step.outcome.is_none() {
                lines.extend(is_test.then_some(step.at));
                let subject = Subject::step(Position { event, step: Some(at as u32) });
                let within = (!is_test).then_some(event);
                self.queue.push(Question {
                    subject,
                    distance: u32::from(!is_test),
                    outcome: step.outcome,
                    within,
                });
            }
        }
    }

    /// The call in which a handler of the call at `index` continues because a request of it has timed out.
    async fn timeout_after(&mut self, index: usize) -> Option<usize> {
        let (calls, call) = (self.inquiry.calls, self.inquiry.call(index));
        let is_answered = |request, end: usize| {
            calls.all[index..end].iter().filter_map(Call::message).any(|it| it.answers(request))
        };
        let mut requests =
            call.sends.iter().filter(|it| field(&it.body, "msg_id").is_some() && it.arrow.asks);
        // Only a timer can end a wait for which no response arrives before the node's next timer.
        let next_timer = index
            + 1
            + calls.all[index + 1..]
                .iter()
                .position(|it| it.node == call.node && matches!(it.input, Input::Timer))?;
        let request = requests.rfind(|it| !is_answered(it, next_timer))?;
        let sent = self.complete(origin(Self::body_of(request.id, call))).await??;
        let Source::Line { position: Position { step: Some(step), .. }, .. } = sent.source else {
            return None;
        };
        let query = self.stepper(call.event).await?.across_await(step, true);
        let sequel = calls.at(self.complete(query).await??.event)?;
        if !matches!(calls.all[sequel].input, Input::Timer) || is_answered(request, sequel) {
            return None;
        }
        self.inquiry.note(sequel).timeouts.push(request.id);
        Some(sequel)
    }

    /// Notes the line that answers `question`, and asks about what that line depends on.
    async fn record(&mut self, question: &Question, Origin { value, hops, source }: Origin) {
        let (&Question { distance, outcome, within, .. }, calls) = (question, self.inquiry.calls);
        for hop in hops.iter().filter(|_| within.is_none()) {
            match *hop {
                Hop::Message { id, from, .. } if from.is_client() => {
                    calls.senders.get(&id).into_iter().for_each(|it| self.visit_service(*it, distance));
                }
                Hop::Restart { event, .. } => {
                    calls.at(event).into_iter().for_each(|it| _ = self.visit(it, distance))
                }
                Hop::Message { .. } => {}
            }
        }
        let Source::Line { position: Position { event, step: Some(step) }, line, inputs, conditions, .. } =
            source
        else {
            return;
        };
        let Some(index) = calls.at(event).filter(|_| within.is_none_or(|it| it == event)) else { return };
        let call = self.inquiry.call(index);
        let comment = self.comment(&inputs, outcome);
        let is_copy = outcome.is_none()
            && inputs.iter().all(|it| value.as_ref().is_some_and(|own| contains(own, &it.value, false)));
        let is_new = !self.visits.contains_key(&index);
        let visit = self.visit(index, distance);
        visit.computes |= !is_copy && outcome.is_none();
        visit.note.quotes.push(Quote { line: line.line, step, comment, distance });
        let is_written = |now: &Tree| {
            value.as_ref().is_some_and(|it| {
                contains(it, now, false)
                    || contains(now, it, false)
                    || !super::changes::items(now).is_empty()
                        && super::changes::items(now).iter().all(|item| contains(it, item, false))
            })
        };
        visit.note.paths.extend(
            call.changes
                .iter()
                .filter(|it| it.now.as_ref().is_some_and(is_written))
                .map(|it| it.path.clone()),
        );
        inputs.into_iter().for_each(|it| self.ask(it.subject, distance + 1, within));
        for (condition, inputs) in conditions {
            if !only_tests_type(call, &Vec::from_iter(inputs.iter().map(|it| it.value.to_string()))) {
                let subject = Subject::step(Position { event, step: Some(condition.step) });
                let outcome = Some(condition.outcome);
                self.queue.push(Question {
                    subject,
                    distance: distance + CONTROL_DISTANCE - 1,
                    outcome,
                    within,
                });
            }
        }
        if is_new && matches!(call.input, Input::Restart) {
            self.ask_about_lost_writes(index, distance + 1).await;
        }
    }

    /// Asks for the lines whose writes were not yet durable in the crash before the restart at `index`.
    async fn ask_about_lost_writes(&mut self, index: usize, distance: u32) {
        let restart = self.inquiry.call(index);
        let Some(last) = self.inquiry.calls.last_before(index, &|it| it.node == restart.node) else { return };
        let before = EventId(self.inquiry.call(last).event.0 + 1);
        self.meter.charge_for_reading(SLICE).await;
        let disk =
            |events| values_after(&self.recording, events).into_iter().find(|it| it.actor == restart.node);
        let Some((written, kept)) = disk(before).zip(disk(restart.event)) else { return };
        for path in changed_paths(&kept.disk, &written.disk, 1) {
            self.ask(Subject::at(Location { root: Root::Disk(restart.node), path }, before), distance, None);
        }
    }

    /// The values that a line read, and its outcome.
    fn comment(&self, inputs: &[debug::Input], outcome: Option<bool>) -> String {
        let printer = Printer { max_parts: MAX_PARTS / 2 + 1, ..self.inquiry.printer() };
        // The step shows the message and the state.
        let is_shown = |it: &&debug::Input| {
            !matches!(it.value, Tree::Symbol(_) | Tree::Record { .. }) && field(&it.value, "src").is_none()
        };
        let values = inputs
            .iter()
            .filter(is_shown)
            .map(|it| format!("{} = {}", it.expression, printer.plain(&it.value)));
        let mut values = Vec::from_iter(values);
        values.dedup();
        values.truncate(MAX_VALUES_PER_LINE);
        let values = values.join(", ");
        match outcome.map(Tree::Bool) {
            Some(outcome) if values.is_empty() => outcome.to_string(),
            Some(outcome) => format!("{values} → {outcome}"),
            None => values,
        }
    }

    /// Moves the visits that the story has room for into its notes.
    async fn choose(&mut self) {
        let failure = self.inquiry.narrator.failure;
        let is_faulty =
            |call: &Call| matches!(call.input, Input::Restart) || failure.oddity_of(call.event).is_some();
        let mut visits = Vec::from_iter(std::mem::take(&mut self.visits));
        visits
            .order_by(|(index, it)| (!is_faulty(self.inquiry.call(*index)), it.distance, usize::MAX - index));
        for (index, Visit { note: found, computes, .. }) in visits {
            let (call, notes) = (self.inquiry.call(index), &self.inquiry.notes);
            let has_effect = computes || !found.paths.is_empty() || call.node.is_client();
            // Replicas do the same with the same data, and a node does the same for each request.
            let is_repeat = notes.iter().any(|told| {
                let has = |quote: &Quote| told.quotes.iter().any(|it| it.line == quote.line);
                !found.quotes.is_empty() && found.quotes.iter().all(has)
            });
            let is_news = is_faulty(call) || has_effect && !is_repeat;
            if self.inquiry.is_told(index) || is_news && notes.len() < MAX_CALLS_TOLD {
                let note = self.inquiry.note(index);
                note.quotes.extend(found.quotes);
                note.paths.extend(found.paths);
            }
        }
        // A request that was left unanswered makes its handler take another path.
        for position in 0..self.inquiry.notes.len() {
            let call = self.inquiry.notes[position].call;
            let asker = self.inquiry.call(call).cause.filter(|_| self.inquiry.call(call).node.is_client());
            if self.inquiry.notes.len() <= MAX_CALLS_TOLD
                && let Some(sequel) = self.timeout_after(asker.unwrap_or(call)).await
            {
                self.quote_all_lines(sequel).await;
            }
        }
    }

    /// Quotes the lines of a short call, such as one that handles an exception.
    async fn quote_all_lines(&mut self, index: usize) {
        let Some(stepper) = self.stepper(self.inquiry.call(index).event).await else { return };
        let quotes = (0..).zip(&stepper.execution().steps).map(|(step, it)| Quote {
            line: it.at.line,
            step,
            comment: String::new(),
            distance: u32::MAX,
        });
        self.inquiry.note(index).quotes.extend(quotes);
    }
}

/// Whether a condition that read these values only tests the type of the message that `call` handles, which the step shows.
fn only_tests_type(call: &Call, values: &[String]) -> bool {
    let kind = call.message().and_then(|it| field(&it.body, "type")).map(Tree::to_string);
    !values.is_empty()
        && values.iter().all(|it| {
            kind.as_ref().is_some_and(|kind| it.trim_matches(['"', '\'']) == kind.trim_matches('"'))
        })
}
