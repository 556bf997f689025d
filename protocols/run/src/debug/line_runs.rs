//! Finds every time that a line ran.
//!
//! One replay finds the events that reach the line, which costs almost nothing. A second follows it, and traces only those.

use super::probing::{Captor, Search};
use super::replay::event_count;
use super::{EvaluationError, LineValue, LineVisit, Position, Query, Recording, SourceLine, WatchError};
use sim::{ActorId, EventId, Time};
use std::task::{Poll, ready};

const MAX_RUNS: usize = 1_000;

#[derive(Clone, Debug, PartialEq)]
pub struct LineRun {
    pub actor: ActorId,
    pub at: Time,
    pub position: Position,
    pub values: Vec<LineValue>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct LineRuns {
    /// The runs, oldest first.
    pub runs: Vec<LineRun>,
    /// The number of further runs that were left out to bound time and memory. Without a condition it is a lower bound, because
    /// each further event counts once.
    pub omitted: u64,
}

/// Finds the runs of `line` on `node`, or on all nodes, before which the Python expression `condition` is true. A condition that
/// raises an exception is false, unless it does so every time.
pub fn line_runs(
    line: SourceLine,
    node: Option<ActorId>,
    condition: Option<&str>,
) -> Box<dyn Query<Answer = Result<LineRuns, WatchError>>> {
    Box::new(LineRunsQuery {
        line,
        node,
        condition: condition.map(str::to_owned),
        search: None,
        captor: Captor::default(),
        has_evaluated: false,
        exception: None,
        progress: 0.0,
        answer: Ok(LineRuns::default()),
    })
}

struct LineRunsQuery {
    line: SourceLine,
    node: Option<ActorId>,
    condition: Option<String>,
    search: Option<Search>,
    captor: Captor,
    /// Whether the condition has ever had a value.
    has_evaluated: bool,
    /// The first exception that the condition raised.
    exception: Option<String>,
    progress: f32,
    answer: Result<LineRuns, WatchError>,
}

impl LineRunsQuery {
    fn poll(&mut self, recording: &dyn Recording, budget: &mut u64) -> Poll<Result<(), EvaluationError>> {
        let Ok(found) = &mut self.answer else { return Poll::Ready(Ok(())) };
        let search = match &mut self.search {
            Some(search) => search,
            None => {
                let Some(program) = recording.checkpoint_before(EventId(0)).debuggee(ActorId::node(1)) else {
                    return Poll::Ready(Ok(()));
                };
                let watchpoint = program.watch_line(self.line, self.condition.as_deref())?;
                self.search.insert(Search::forwards(self.node, watchpoint, EventId(0)))
            }
        };
        while let Some(event) = ready!(search.next_hit(recording, budget)) {
            if found.runs.len() == MAX_RUNS && self.condition.is_none() {
                found.omitted += 1;
            } else if let Some(debuggee) = ready!(self.captor.capture(recording, event, budget))
                && let Some(record) = recording.trace().event(event)
                && let Some((actor, watchpoint)) = record.actor.zip(search.watchpoint())
            {
                for LineVisit { step, values, meets_condition } in debuggee.visits(watchpoint) {
                    self.has_evaluated |= meets_condition.is_ok();
                    match meets_condition {
                        Ok(true) if found.runs.len() == MAX_RUNS => found.omitted += 1,
                        Ok(true) => {
                            let position = Position { event, step: Some(step) };
                            found.runs.push(LineRun { actor, at: record.at, position, values });
                        }
                        Ok(false) => {}
                        Err(EvaluationError::Raised(text)) => _ = self.exception.get_or_insert(text),
                        Err(error) => return Poll::Ready(Err(error)),
                    }
                }
                *budget = budget.saturating_sub(debuggee.cost());
            }
            search.pass_hit();
        }
        let exception = self.exception.clone().filter(|_| !self.has_evaluated);
        Poll::Ready(exception.map_or(Ok(()), |text| Err(EvaluationError::Raised(text))))
    }
}

impl Query for LineRunsQuery {
    type Answer = Result<LineRuns, WatchError>;

    fn advance(&mut self, recording: &dyn Recording, max_events: u64) -> bool {
        // The condition may stop raising its exception in the part of the run that has been simulated since.
        if matches!(self.answer, Err(WatchError::AlwaysFails(_))) {
            self.answer = Ok(LineRuns::default());
        }
        let Poll::Ready(outcome) = self.poll(recording, &mut { max_events }) else {
            let searched = self.search.as_ref().map_or(0, |search| search.position().0);
            self.progress = searched as f32 / event_count(recording).0.max(1) as f32;
            return false;
        };
        if let Err(error) = outcome {
            self.answer = Err(error.into());
        }
        self.progress = 1.0;
        true
    }

    fn answer(&self) -> &Self::Answer {
        &self.answer
    }

    fn progress(&self) -> f32 {
        self.progress
    }
}
