//! Finds every time that a line ran.
//!
//! One replay finds the events that reach the line, and only those are traced. The watchpoint has copied most of their handlers. The
//! others are captured by a second replay, from the nearest checkpoint.

use super::probing::{Captor, Search};
use super::replay::event_count;
use super::{
    Debuggee, EvaluationError, LineValue, LineVisit, Position, Query, Recording, SourceLine, WatchError,
    Watchpoint,
};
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
    /// A lower bound on the number of further runs. The search ends at the first event whose runs do not all fit in the list.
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
        needs_capture: false,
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
    /// The search, and the debuggee that made its watchpoint and can answer for the hits that the watchpoint has copied.
    search: Option<(Search, Box<dyn Debuggee>)>,
    /// Whether that debuggee had no answer for the current hit.
    needs_capture: bool,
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
        let (search, program) = match &mut self.search {
            Some(search) => search,
            None => {
                let Some(program) = recording.checkpoint_before(EventId(0)).debuggee(ActorId::node(1)) else {
                    return Poll::Ready(Ok(()));
                };
                let watchpoint = program.watch_line(self.line, self.condition.as_deref())?;
                self.search.insert((Search::forwards(self.node, watchpoint, EventId(0)), program))
            }
        };
        while found.omitted == 0
            && let Some(event) = ready!(search.next_hit(recording, budget))
            && let Some(record) = recording.trace().event(event)
            && let Some((actor, watchpoint)) = record.actor.zip(search.watchpoint())
        {
            if *budget == 0 {
                return Poll::Pending;
            }
            let mut visits = Vec::new();
            if !self.needs_capture {
                visits = find_visits(&**program, watchpoint, budget);
                self.needs_capture = visits.is_empty();
            }
            if self.needs_capture
                && let Some(debuggee) = ready!(self.captor.capture(recording, event, budget))
            {
                visits = find_visits(&*debuggee, watchpoint, budget);
            }
            self.needs_capture = false;
            search.pass_hit();
            for LineVisit { step, values, meets_condition } in visits {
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
        }
        let exception = self.exception.clone().filter(|_| !self.has_evaluated);
        Poll::Ready(exception.map_or(Ok(()), |text| Err(EvaluationError::Raised(text))))
    }
}

/// Asks `debuggee` for the runs of the line, and deducts the work from `budget`.
fn find_visits(debuggee: &dyn Debuggee, line: &mut dyn Watchpoint, budget: &mut u64) -> Vec<LineVisit> {
    let earlier_cost = debuggee.cost();
    let visits = debuggee.visits(line);
    *budget = budget.saturating_sub(debuggee.cost() - earlier_cost);
    visits
}

impl Query for LineRunsQuery {
    type Answer = Result<LineRuns, WatchError>;

    fn advance(&mut self, recording: &dyn Recording, max_events: u64) -> bool {
        // The condition may stop raising its exception in the part of the run that has been simulated since.
        if matches!(self.answer, Err(WatchError::AlwaysFails(_))) {
            self.answer = Ok(LineRuns::default());
        }
        let Poll::Ready(outcome) = self.poll(recording, &mut { max_events }) else {
            let searched = self.search.as_ref().map_or(0, |(search, _)| search.position().0);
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
