//! Answers "Where did this come from?" for a Python program, one assignment at a time.
//!
//! The event in which a value is used either names the line that produced it, or says where to look next: in the event that sent its
//! message, or in the last earlier event that hits a watchpoint.

use super::probing::{Captor, Search};
use super::replay::event_count;
use super::{
    Anchor, Condition, Key, Location, Operand, Path, Position, Provenance, Query, Recording, Replay, Root,
    SendCall, SourceLine, Tree, message, read,
};
use sim::trace::EventKind;
use sim::trace::timeline_data::MessageOutcome;
use sim::{ActorId, EventId, MessageId, OperationId, Time};
use std::sync::Arc;
use std::task::{Poll, ready};

/// The fields of a response that say nothing about its result.
const ENVELOPE_FIELDS: [&str; 3] = ["type", "msg_id", "in_reply_to"];

/// A value at a point in the run, whose origin can be asked for.
#[derive(Clone, Debug, PartialEq)]
pub struct Subject {
    whole: Whole,
    path: Path,
}

#[derive(Clone, Debug, PartialEq)]
enum Whole {
    /// A value after this many events.
    After(EventId, Root),
    Within(EventId, Anchor),
}

impl Subject {
    /// The value at `location` after the first `events` events.
    pub fn at(location: Location, events: EventId) -> Self {
        Self { whole: Whole::After(events, location.root), path: location.path }
    }

    /// A part of a local variable. `frame` indexes the result of [`super::Stepper::frames`].
    pub fn local(position: Position, frame: usize, name: &str, path: Path) -> Self {
        let anchor = Anchor::Local { step: step_of(position), frame: frame as u32, name: name.into() };
        Self { whole: Whole::Within(position.event, anchor), path }
    }

    /// A step rather than a value. Its origin is its own line, with everything that the line read.
    pub fn step(position: Position) -> Self {
        Self { whole: Whole::Within(position.event, Anchor::Step(step_of(position))), path: Path::new() }
    }

    /// A part of this value.
    pub fn part(&self, path: &[Key]) -> Self {
        Self { whole: self.whole.clone(), path: [&self.path, path].concat() }
    }
}

/// The end of an event is beyond all its steps.
fn step_of(position: Position) -> u32 {
    position.step.unwrap_or(u32::MAX)
}

/// A value that a line read.
#[derive(Clone, Debug, PartialEq)]
pub struct Input {
    /// The expression, such as `m["leader_commit"]` or `self.last_index()`.
    pub expression: Arc<str>,
    pub value: Tree,
    pub subject: Subject,
}

/// A boundary that a value crossed.
#[derive(Clone, Debug, PartialEq)]
pub enum Hop {
    Message {
        id: MessageId,
        from: ActorId,
        to: ActorId,
    },
    /// The node read the value from its disk when it started in this event.
    Restart {
        node: ActorId,
        event: EventId,
    },
}

/// What produced a value.
#[derive(Clone, Debug, PartialEq)]
pub enum Source {
    /// A line assigned, returned, sent or stored it.
    Line {
        node: ActorId,
        at: Time,
        position: Position,
        line: SourceLine,
        /// The values from which it was computed.
        inputs: Vec<Input>,
        /// The tests without which the line would not have run, innermost first, each with the values that it read.
        conditions: Vec<(Condition, Vec<Input>)>,
    },
    /// A client or a service sent it.
    Outside {
        sender: ActorId,
        at: Time,
        event: EventId,
    },
    /// The top level of the file set it, before any event.
    TopLevel(Option<SourceLine>),
    Unknown,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Origin {
    pub value: Option<Tree>,
    /// The boundaries between the subject and its source, nearest first.
    pub hops: Vec<Hop>,
    pub source: Source,
}

/// Finds the line that gave `subject` its value. The answer is `None` until it is complete.
///
/// Storing the value that an attribute or an item already has does not count, and changing the items of a container does.
pub fn origin(subject: Subject) -> Box<dyn Query<Answer = Option<Origin>>> {
    let (stage, captor) = (Stage::Ask(subject), Captor::default());
    Box::new(OriginQuery { stage, captor, value: None, hops: Vec::new(), progress: 0.0, answer: None })
}

/// The parts of the response to `operation` from which a trail can start: the fields of its result, and then the whole response.
pub fn responses(recording: &dyn Recording, operation: OperationId) -> Vec<Input> {
    let trace = recording.trace();
    let record = trace.timeline.operations.iter().find(|record| record.id == operation);
    let completion = record.and_then(|record| trace.event(record.completed_by?));
    let Some(EventKind::Deliver(id)) = completion.map(|event| event.kind) else { return Vec::new() };
    let Some(body) = message(recording, id).map(|response| response.body) else { return Vec::new() };
    let whole = Subject::at(Location { root: Root::Message(id), path: Path::new() }, EventId(0));
    let envelope = ENVELOPE_FIELDS.map(Key::text);
    let fields = body.parts().filter(|(key, _)| !envelope.contains(key)).map(|(key, value)| Input {
        expression: format!("response{key}").into(),
        value: value.clone(),
        subject: whole.part(&[key]),
    });
    let mut inputs: Vec<Input> = fields.collect();
    inputs.push(Input { expression: "response".into(), value: body, subject: whole });
    inputs
}

struct OriginQuery {
    stage: Stage,
    captor: Captor,
    value: Option<Tree>,
    hops: Vec<Hop>,
    progress: f32,
    answer: Option<Origin>,
}

enum Stage {
    Ask(Subject),
    /// Looks for the event before `end` that produced the value.
    Search {
        search: Search,
        end: EventId,
    },
    Found(Source),
}

impl OriginQuery {
    fn poll(&mut self, recording: &dyn Recording, budget: &mut u64) -> Poll<Source> {
        loop {
            let next = match &mut self.stage {
                Stage::Found(source) => return Poll::Ready(source.clone()),
                _ if *budget == 0 => return Poll::Pending,
                Stage::Ask(Subject { whole: Whole::After(events, root), path }) => {
                    let (events, root, path) = (*events, *root, std::mem::take(path));
                    self.begin_between_events(recording, events, root, path, budget)
                }
                Stage::Ask(Subject { whole: Whole::Within(event, anchor), path }) => {
                    let event = *event;
                    let debuggee = ready!(self.captor.capture(recording, event, budget));
                    let asked = debuggee.map(|it| (it.provenance(anchor, path), it.cost()));
                    asked.and_then(|((value, provenance), cost)| {
                        *budget = budget.saturating_sub(cost);
                        self.value = self.value.take().or(value);
                        self.follow(recording, event, provenance)
                    })
                }
                Stage::Search { search, end } => {
                    let hit = search.next_hit(recording, budget);
                    self.progress = self.progress.max(1.0 - search.position().0 as f32 / end.0.max(1) as f32);
                    let Some(event) = ready!(hit) else { return Poll::Ready(Source::Unknown) };
                    let debuggee = ready!(self.captor.capture(recording, event, budget));
                    let asked = debuggee.zip(search.watchpoint());
                    let asked = asked.map(|(it, watchpoint)| (it.provenance_at_hit(watchpoint), it.cost()));
                    asked.and_then(|(provenance, cost)| {
                        *budget = budget.saturating_sub(cost);
                        self.follow(recording, event, provenance)
                    })
                }
            };
            self.stage = next.unwrap_or(Stage::Found(Source::Unknown));
        }
    }

    fn begin_between_events(
        &mut self,
        recording: &dyn Recording,
        events: EventId,
        root: Root,
        path: Path,
        budget: &mut u64,
    ) -> Option<Stage> {
        let simulation = match root {
            Root::Message(id) => {
                let arrow = recording.trace().timeline.arrow(id)?;
                let is_in_flight = arrow.end == MessageOutcome::InFlight;
                Replay::before(recording, if is_in_flight { event_count(recording) } else { arrow.end_event })
            }
            _ => Replay::after(recording, events),
        }
        .simulation;
        let end = simulation.events();
        *budget = budget.saturating_sub(end.0.saturating_sub(recording.checkpoint_before(end).events().0));
        self.value = Some(read(&*simulation, root, &path, None)?);
        let (node, anchor) = match root {
            Root::Message(id) => return self.cross_message(recording, id, simulation.send_call(id), path),
            Root::State(node) => (node, Anchor::State),
            Root::Disk(node) => (node, Anchor::Disk),
            Root::Durable(node) => (node, Anchor::Durable),
            Root::Inspector(_) => return None,
        };
        let (_, Provenance::Earlier(watchpoint)) = simulation.debuggee(node)?.provenance(&anchor, &path)
        else {
            return None;
        };
        Some(Stage::Search { search: Search::backwards(node, watchpoint, end), end })
    }

    /// The stage that follows from what `event` knows, or `None` if the origin is unknown.
    fn follow(&mut self, recording: &dyn Recording, event: EventId, provenance: Provenance) -> Option<Stage> {
        let record = recording.trace().event(event)?;
        let node = record.actor?;
        let search =
            |watchpoint| Stage::Search { search: Search::backwards(node, watchpoint, event), end: event };
        let to_inputs = |operands: Vec<Operand>| {
            let to_input = |Operand { expression, value, anchor, path }| Input {
                expression,
                value,
                subject: Subject { whole: Whole::Within(event, anchor), path },
            };
            operands.into_iter().map(to_input).collect()
        };
        match provenance {
            Provenance::Line { step, line, inputs, conditions } => Some(Stage::Found(Source::Line {
                node,
                at: record.at,
                position: Position { event, step: Some(step) },
                line,
                inputs: to_inputs(inputs),
                conditions: conditions
                    .into_iter()
                    .map(|(test, operands)| (test, to_inputs(operands)))
                    .collect(),
            })),
            Provenance::Received(path, call) => {
                let EventKind::Deliver(id) = record.kind else { return None };
                self.cross_message(recording, id, call, path)
            }
            Provenance::Recovered(watchpoint) => {
                self.hops.push(Hop::Restart { node, event });
                Some(search(watchpoint))
            }
            Provenance::Earlier(watchpoint) => Some(search(watchpoint)),
            Provenance::TopLevel(line) => Some(Stage::Found(Source::TopLevel(line))),
            Provenance::Unknown => None,
        }
    }

    fn cross_message(
        &mut self,
        recording: &dyn Recording,
        id: MessageId,
        call: Option<SendCall>,
        path: Path,
    ) -> Option<Stage> {
        let arrow = recording.trace().timeline.arrow(id)?;
        self.hops.push(Hop::Message { id, from: arrow.from, to: arrow.to });
        if !arrow.from.is_node() {
            return Some(Stage::Found(Source::Outside {
                sender: arrow.from,
                at: arrow.sent,
                event: arrow.sent_by,
            }));
        }
        let SendCall { event, number } = call?;
        Some(Stage::Ask(Subject { whole: Whole::Within(event, Anchor::Sent(number)), path }))
    }
}

impl Query for OriginQuery {
    type Answer = Option<Origin>;

    fn advance(&mut self, recording: &dyn Recording, max_events: u64) -> bool {
        if self.answer.is_none()
            && let Poll::Ready(source) = self.poll(recording, &mut { max_events })
        {
            self.answer =
                Some(Origin { value: self.value.take(), hops: std::mem::take(&mut self.hops), source });
            (self.captor, self.progress) = (Captor::default(), 1.0);
        }
        self.answer.is_some()
    }

    fn answer(&self) -> &Option<Origin> {
        &self.answer
    }

    fn progress(&self) -> f32 {
        self.progress
    }
}
