//! Turns the leads of a Python program's story into the trail's first questions, and follows a handler across its `await`.

use super::calls::{Call, Input, Message};
use super::changes::{contains, contents, field};
use super::inquiry::{Lead, MAX_CALLS, Quote};
use super::trail::{Distance, Question, Trail, body_of};
use crate::debug::{Location, Path, Position, Root, Source, Subject, Tree, origin};
use sim::ids::EventId;

/// How many parts of a response are followed.
const MAX_RESPONSE_PARTS: usize = 10;
/// How many of the last tests that a handler made are taken as the reason why it did no more.
const MAX_LAST_CONDITIONS: usize = 3;
/// How many of its last lines are quoted for a handler that catches a timeout.
const MAX_LINES_AFTER_TIMEOUT: usize = 3;

impl Trail<'_, '_> {
    /// Asks the first questions about each new lead, including those of the notes that this adds.
    pub async fn start(&mut self) {
        let mut next = 0;
        while let Some(note) = self.inquiry.notes.get(next) {
            for (lead, is_followed) in note.leads.clone() {
                let started = (self.inquiry.notes[next].call, lead, is_followed);
                if self.started.contains(&started) {
                    continue;
                }
                self.started.push(started);
                let questions = self.questions_about(next, lead).await;
                self.queue.extend(questions.into_iter().map(|it| Question { is_followed, ..it }));
            }
            next += 1;
        }
    }

    /// The first questions about a lead of the note at `position`.
    async fn questions_about(&mut self, position: usize, lead: Lead) -> Vec<Question> {
        let index = self.inquiry.notes[position].call;
        let call @ &Call { event, node, .. } = self.inquiry.call(index);
        let (ask, mut questions) = (|subject| Question::new(subject, index, Distance::default()), Vec::new());
        match lead {
            Lead::Response(id) => {
                let response = call.sends.iter().find(|it| it.id == id);
                let request = self.inquiry.call(call.root).message().map(|it| &it.body);
                let parts = response.map(|it| parts_of_result(&it.body, request)).unwrap_or_default();
                questions.extend(parts.iter().map(|path| ask(body_of(id).part(path))));
                // A second response to the same request is wrong too.
                let is_rival = |it: &&Message| {
                    response.is_some_and(|own| {
                        own.arrow.to == it.arrow.to
                            && field(&own.body, "in_reply_to") == field(&it.body, "in_reply_to")
                    })
                };
                let whole = call.sends.iter().filter(is_rival).filter(|it| it.id != id || parts.is_empty());
                questions.extend(whole.map(|it| Question { is_about_control: true, ..ask(body_of(it.id)) }));
            }
            Lead::Changes => {
                for change in self.inquiry.relevant_changes(&self.inquiry.notes[position]) {
                    // An entry that is gone was removed by the last change of its container.
                    let length = change.path.len().saturating_sub(usize::from(change.now.is_none()));
                    let location = Location { root: Root::State(node), path: change.path[..length].to_vec() };
                    questions.push(ask(Subject::at(location, EventId(event.0 + 1))));
                }
            }
            Lead::Test { step, outcome } => {
                questions
                    .push(Question { outcome, ..ask(Subject::step(Position { event, step: Some(step) })) });
            }
            Lead::Message => self.ask_about_message(index, Distance::default()),
            Lead::Error => {
                let count = self.stepper(index).await.map_or(0, |it| it.execution().steps.len() as u32);
                questions.push(ask(Subject::step(Position { event, step: count.checked_sub(1) })));
            }
            Lead::LastConditions => {
                // A handler that is waiting has not stopped yet.
                if self.follow_timeout(index, &|_| true).await.is_none() {
                    let tests = self.last_conditions(index).await.into_iter();
                    questions.extend(tests.map(|(subject, outcome)| Question { outcome, ..ask(subject) }));
                }
            }
            Lead::RequestTo(peer) => _ = self.follow_timeout(index, &|it| it.arrow.to == peer).await,
        }
        questions
    }

    /// The last tests of the call at `index`. The end of a loop counts only if there is no other. Also quotes the line that ends the call.
    async fn last_conditions(&mut self, index: usize) -> Vec<(Subject, Option<bool>)> {
        let call @ &Call { event, .. } = self.inquiry.call(index);
        let Some(stepper) = self.stepper(index).await else { return Vec::new() };
        let kind = call.message().and_then(|it| field(&it.body, "type")).map(Tree::to_string);
        let steps = Vec::from_iter((0..).zip(&stepper.execution().steps));
        let tests = steps.iter().rev().filter(|(_, step)| {
            let is_kind = |preview: &str| kind.as_deref() == Some(&preview.replace('\'', "\""));
            step.outcome.is_some()
                && (step.values.is_empty() || !step.values.iter().all(|it| is_kind(&it.preview)))
        });
        let source = self.inquiry.source;
        let has_branch = tests.clone().any(|(_, step)| source.is_branch(step.at.line));
        let is_wanted = |line| if has_branch { source.is_branch(line) } else { source.is_loop(line) };
        let tests = tests.filter(|(_, step)| is_wanted(step.at.line));
        let tests = Vec::from_iter(tests.take(if has_branch { MAX_LAST_CONDITIONS } else { 1 }));
        if let Some((step, last)) = steps.last().filter(|(last, step)| {
            step.outcome.is_none() && tests.first().is_some_and(|it| it.0 + 1 == *last)
        }) {
            self.inquiry.note(index).quotes.push(Quote::bare(last.at.line, *step));
        }
        let subject = |step| Subject::step(Position { event, step: Some(step) });
        tests.into_iter().map(|(at, it)| (subject(*at), it.outcome)).collect()
    }

    /// If a request of the call at `index` times out, notes the call in which its handler continues, with that handler's last lines.
    async fn follow_timeout(
        &mut self,
        index: usize,
        is_wanted: &(dyn Fn(&Message) -> bool + Sync),
    ) -> Option<()> {
        let (calls, call) = (self.inquiry.calls, self.inquiry.call(index));
        let response = |request: &Message| {
            let is_response = |it: &usize| calls.all[*it].message().is_some_and(|it| it.answers(request));
            (index..calls.all.len()).find(is_response).unwrap_or(usize::MAX)
        };
        let requests = call.sends.iter().filter(|it| it.expects_response() && is_wanted(it));
        let (answered, request) = requests.map(|it| (response(it), it)).max_by_key(|it| it.0)?;
        let is_timer = |it: &Call| it.node == call.node && matches!(it.input, Input::Timer);
        calls.last_before(answered, &is_timer).filter(|it| *it > index)?;
        let Source::Line { position, .. } = self.complete(origin(body_of(request.id))).await??.source else {
            return None;
        };
        let query = self.stepper(index).await?.across_await(position.step?, true);
        let resumed = self.complete(query).await??;
        let sequel = calls.at(resumed.event).filter(|it| *it < answered && is_timer(&calls.all[*it]))?;
        let (stepper, first) = (self.stepper(sequel).await?, resumed.step?);
        let steps = (0..).zip(&stepper.execution().steps);
        let steps = Vec::from_iter(steps.filter(|(at, _)| stepper.same_handler(first, *at)));
        // The handler may only have slept, and not waited for the request at all.
        let is_caught = steps.iter().any(|(_, it)| self.inquiry.source.first_word(it.at.line) == "except");
        let note = is_caught.then(|| self.inquiry.note(sequel))?;
        note.timeout = Some(request.id);
        let last = steps.iter().rev().take(MAX_LINES_AFTER_TIMEOUT);
        note.quotes.extend(last.map(|(at, it)| Quote::bare(it.at.line, *at)));
        Some(())
    }

    /// Adds the timeouts that the story's calls run into, and quotes the `await` of a handler that resumes and has little else to show.
    pub async fn add_resumptions(&mut self) {
        for position in 0..self.inquiry.notes.len() {
            let index = self.inquiry.notes[position].call;
            let call = self.inquiry.call(index);
            if self.inquiry.notes.len() <= MAX_CALLS {
                self.follow_timeout(call.cause.filter(|_| call.node.is_client()).unwrap_or(index), &|_| true)
                    .await;
            }
            if let [Quote { step, .. }] = self.inquiry.notes[position].quotes[..]
                && call.message().is_some_and(|it| !it.arrow.is_request)
                && let Some(stepper) = self.stepper(index).await
                && let Some(own) = stepper.execution().steps.get(step as usize)
                && let Some((at, first)) =
                    (0..).zip(&stepper.execution().steps).find(|(_, it)| it.call == own.call)
            {
                self.inquiry.note(index).quotes.push(Quote::bare(first.at.line, at));
            }
        }
    }
}

/// The first few parts of a response, breadth-first. Those that only repeat the same part of `request` are left out.
/// An error has none, because what matters is why it was sent.
fn parts_of_result(response: &Tree, request: Option<&Tree>) -> Vec<Path> {
    if field(response, "type") == Some(&Tree::Text("error".into())) {
        return Vec::new();
    }
    let (mut parts, mut next) = (vec![(Path::new(), response)], 0);
    while let Some((path, tree)) = parts.get(next).filter(|_| parts.len() <= MAX_RESPONSE_PARTS).cloned() {
        let inner = contents(tree).map(|(key, part)| ([&path[..], &[key]].concat(), part));
        let is_echo = |(path, part): &(Path, &Tree)| {
            request.and_then(|it| it.get(path)) == Some(part) && !contains(part, &Tree::Null, false)
        };
        parts.extend(inner.filter(|it| !is_echo(it)).take(MAX_RESPONSE_PARTS));
        next += 1;
    }
    parts.into_iter().skip(1).take(MAX_RESPONSE_PARTS).map(|(path, _)| path).collect()
}
