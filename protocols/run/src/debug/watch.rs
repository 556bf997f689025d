//! Evaluates an expression throughout a run.

mod path;

use super::scan::{Reading, Scan};
use super::{EvaluationError, Expression, History, Query, Recording, Replay, Root, Tree, TreeWriter};
use crate::explain::explanation::TraceExplainer;
use path::PathExpression;
use sim::{ActorId, EventId, Simulation};
use std::fmt;

/// Writing this many parts of a value takes about as long as a typical event.
const PARTS_PER_EVENT: u64 = 16;

/// Why an expression cannot be watched. Its `Display` says what to do.
#[derive(Clone, Debug, PartialEq)]
pub enum WatchError {
    Syntax(String),
    /// It would change the node's state, or send, write or print something.
    Mutates,
    /// It exceeded its limit on steps or memory.
    Endless,
    /// It raised this error every time, as a misspelt name does.
    AlwaysFails(String),
}

impl fmt::Display for WatchError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let stop = |text: &str| if text.ends_with(['.', '?']) { "" } else { "." };
        match self {
            Self::Syntax(reason) => write!(f, "This is not a valid expression: {reason}{}", stop(reason)),
            Self::Mutates => f.write_str(
                "This expression has an effect: it changes the node's state, sends, writes or prints something, \
                 sets a timer or draws a random number. Use one that only reads, such as self.log[-1] instead of \
                 self.log.pop(), or get() on a defaultdict.",
            ),
            Self::Endless => f.write_str(
                "This expression needs too many steps or too much memory. Check it for an infinite loop, or look at less data.",
            ),
            Self::AlwaysFails(error) => {
                write!(f, "This expression fails at every moment. {error}{}", stop(error))
            }
        }
    }
}

impl From<EvaluationError> for WatchError {
    fn from(error: EvaluationError) -> Self {
        match error {
            EvaluationError::Syntax(reason) => Self::Syntax(reason),
            EvaluationError::Mutates => Self::Mutates,
            EvaluationError::Endless => Self::Endless,
            EvaluationError::Raised(error) => Self::AlwaysFails(error),
        }
    }
}

/// The changes of an expression's value on each node. While the expression raises an exception, its value is a [`Tree::Symbol`]
/// that describes the exception, and while the node is down it has none.
pub type Watched = Result<History, WatchError>;

/// A node, and an expression's value on it or the exception that the expression raised there.
pub type NodeValue = (ActorId, Result<Tree, String>);

/// Evaluates `expression` after every event on `node`, or on all nodes. For a Python program it is a Python expression in which
/// `self` is the node. For any other lab or program it is a path, such as `self.log[3].term` or `disk.term`.
pub fn watch(expression: &str, node: Option<ActorId>) -> Box<dyn Query<Answer = Watched>> {
    Box::new(Watch {
        source: expression.to_owned(),
        node,
        started: None,
        has_succeeded: false,
        exception: None,
        answer: Ok(History::default()),
    })
}

/// The value of `expression` on each node that is up after the first `events` events.
///
/// # Errors
/// If the expression is invalid, has an effect or does not end.
pub fn evaluate(
    recording: &dyn Recording,
    expression: &str,
    events: EventId,
) -> Result<Vec<NodeValue>, WatchError> {
    let simulation = Replay::after(recording, events).simulation;
    let mut evaluator = Evaluator::new(&*simulation, expression, None)?;
    let mut values = Vec::new();
    for node in recording.trace().timeline.lanes.iter().map(|lane| lane.actor).filter(|it| it.is_node()) {
        match evaluator.evaluate(&*simulation, node, None).0 {
            Ok(value) => values.extend(value.map(|value| (node, Ok(value)))),
            Err(EvaluationError::Raised(exception)) => values.push((node, Err(exception))),
            Err(error) => return Err(error.into()),
        }
    }
    Ok(values)
}

/// Describes an event in a few words, as in "n1 receives n2's vote".
pub fn describe_event(recording: &dyn Recording, event: EventId) -> String {
    let trace = recording.trace();
    trace
        .event(event)
        .map(|record| TraceExplainer::new(trace).describe_event_kind(record))
        .unwrap_or_default()
}

enum Evaluator {
    Program(Box<dyn Expression>),
    Path(PathExpression),
}

impl Evaluator {
    fn new(simulation: &dyn Simulation, source: &str, actor: Option<ActorId>) -> Result<Self, WatchError> {
        // Clients do not run the program.
        Ok(match simulation.compile_expression(source).filter(|_| actor.is_none_or(ActorId::is_node)) {
            Some(compiled) => Self::Program(compiled?),
            None => Self::Path(PathExpression::parse(source).map_err(WatchError::Syntax)?),
        })
    }

    /// The value, or `None` if the actor is down, and what it cost in typical events.
    fn evaluate(
        &mut self,
        simulation: &dyn Simulation,
        actor: ActorId,
        previous: Option<&Tree>,
    ) -> (Result<Option<Tree>, EvaluationError>, u64) {
        match (self, simulation.actor_state(actor)) {
            (Self::Path(path), state) if state.is_some() || path.is_on_disk => {
                let (value, parts) = path.read(simulation, actor, previous);
                let missing = || EvaluationError::Raised(path::MISSING.to_owned());
                (value.map(Some).ok_or_else(missing), parts / PARTS_PER_EVENT)
            }
            (Self::Program(expression), Some(state)) => {
                let mut writer = TreeWriter::new(&[], previous);
                let outcome = expression.evaluate(actor, state, &mut writer);
                let cost = expression.cost() + writer.part_count() / PARTS_PER_EVENT;
                (outcome.map(|()| writer.finish()), cost)
            }
            _ => (Ok(None), 0),
        }
    }
}

struct Watch {
    source: String,
    node: Option<ActorId>,
    /// It is `None` until the first slice, and after an error that more events cannot undo.
    started: Option<(Evaluator, Scan)>,
    has_succeeded: bool,
    /// The latest exception.
    exception: Option<String>,
    /// Between slices, this holds the scan's history.
    answer: Watched,
}

impl Watch {
    fn start(&self, recording: &dyn Recording) -> Result<(Evaluator, Scan), WatchError> {
        let evaluator = Evaluator::new(recording.checkpoint_before(EventId(0)), &self.source, self.node)?;
        let is_on_disk = matches!(&evaluator, Evaluator::Path(path) if path.is_on_disk);
        let root = if is_on_disk { Root::Disk } else { Root::State };
        Ok((evaluator, Scan::new(self.node).skipping_unchanged(root)))
    }

    fn try_advance(&mut self, recording: &dyn Recording, max_events: u64) -> Result<bool, WatchError> {
        let (mut evaluator, mut scan) = match (self.started.take(), &self.answer) {
            (Some(started), _) => started,
            (None, Ok(_)) => self.start(recording)?,
            (None, Err(error)) => return Err(error.clone()),
        };
        if let Ok(history) = &mut self.answer {
            scan.history = std::mem::take(history);
        }
        let mut fatal = None;
        let is_complete = scan.advance(recording, max_events, &mut |simulation, actor, previous| {
            let (outcome, cost) = evaluator.evaluate(simulation, actor, previous);
            self.has_succeeded |= matches!(outcome, Ok(Some(_)));
            let value = match outcome {
                Ok(value) => value,
                Err(EvaluationError::Raised(text)) => {
                    Some(Tree::Symbol(self.exception.insert(text).as_str().into()))
                }
                Err(error) => {
                    fatal = Some(error);
                    return None;
                }
            };
            Some(Reading { value, cost })
        });
        fatal.map_or(Ok(()), Err)?;
        self.answer = match (&self.exception, &evaluator) {
            _ if self.has_succeeded || !is_complete => Ok(std::mem::take(&mut scan.history)),
            (Some(_), Evaluator::Path(path)) => Err(WatchError::AlwaysFails(path.describe_miss())),
            (Some(exception), _) => Err(WatchError::AlwaysFails(exception.clone())),
            (None, _) => Ok(std::mem::take(&mut scan.history)),
        };
        self.started = Some((evaluator, scan));
        Ok(is_complete)
    }
}

impl Query for Watch {
    type Answer = Watched;

    fn advance(&mut self, recording: &dyn Recording, max_events: u64) -> bool {
        self.try_advance(recording, max_events).unwrap_or_else(|error| {
            self.answer = Err(error);
            true
        })
    }

    fn answer(&self) -> &Watched {
        &self.answer
    }

    fn progress(&self) -> f32 {
        match &self.started {
            Some((_, scan)) => scan.progress(),
            None => f32::from(self.answer.is_err()),
        }
    }
}
