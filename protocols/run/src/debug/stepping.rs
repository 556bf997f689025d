//! Steps through the lines that a Python program ran during one event.

use super::probing::{Captor, Search};
use super::{Debuggee, Execution, Frame, Query, Recording, SkipReason, SourceLine};
use sim::trace::EventKind;
use sim::{ActorId, EventId};
use std::task::{Poll, ready};

/// A point in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position {
    pub event: EventId,
    /// The index of the step that is about to run, or `None` for the end of the event.
    pub step: Option<u32>,
}

/// One event, held ready so that each question about it replays nothing else.
pub struct Stepper {
    node: ActorId,
    event: EventId,
    debuggee: Box<dyn Debuggee>,
    execution: Execution,
}

impl Stepper {
    /// Returns `None` if the event runs no Python.
    pub fn new(recording: &dyn Recording, event: EventId) -> Option<Self> {
        let node = recording.trace().event(event)?.actor?;
        // Nothing is replayed for a lab without Python.
        recording.checkpoint_before(event).debuggee(node)?;
        let Poll::Ready(Some(debuggee)) = Captor::default().capture(recording, event, &mut { u64::MAX })
        else {
            return None;
        };
        Some(Self { node, event, execution: debuggee.execution(), debuggee })
    }

    pub fn execution(&self) -> &Execution {
        &self.execution
    }

    /// The call stack just before `step` runs, outermost first.
    pub fn frames(&self, step: u32) -> Vec<Frame> {
        self.debuggee.frames(step)
    }

    /// Returns `None` if the line did run.
    pub fn why_skipped(&self, line: SourceLine) -> Option<SkipReason> {
        self.debuggee.why_skipped(line)
    }

    /// Whether two steps are within the same outermost call. One event can resume several `async` handlers.
    pub fn same_handler(&self, first: u32, second: u32) -> bool {
        let handler = |step: u32| {
            let earlier = self.execution.steps.get(..=step as usize)?;
            earlier.iter().rfind(|step| step.depth == 0).map(|step| step.call)
        };
        handler(first).is_some_and(|call| Some(call) == handler(second))
    }

    /// Where the `async` handler of `step` continues after the `await` at which this event leaves it, or where it was before it
    /// resumed in this event. The answer is `None` if the handler ends or begins in this event, or is never resumed.
    pub fn across_await(&self, step: u32, forwards: bool) -> Box<dyn Query<Answer = Option<Position>>> {
        let search = self.debuggee.watch_task(step, forwards).map(|task| match forwards {
            true => Search::forwards(Some(self.node), task, EventId(self.event.0 + 1)),
            false => Search::backwards(self.node, task, self.event),
        });
        Box::new(AcrossAwait { search, forwards, captor: Captor::default(), answer: None })
    }
}

struct AcrossAwait {
    /// It is `None` once the answer is final.
    search: Option<Search>,
    forwards: bool,
    captor: Captor,
    answer: Option<Position>,
}

impl AcrossAwait {
    fn poll(&mut self, recording: &dyn Recording, budget: &mut u64) -> Poll<()> {
        while let Some(search) = &mut self.search
            && let Some(event) = ready!(search.next_hit(recording, budget))
        {
            // No handler survives a restart.
            let is_start =
                recording.trace().event(event).is_some_and(|it| it.kind == EventKind::ActorStarted);
            if !(is_start && self.forwards)
                && let Some(debuggee) = ready!(self.captor.capture(recording, event, budget))
            {
                let steps = search.watchpoint().and_then(|task| debuggee.steps_of_task(task));
                let step = steps.map(|(first, last)| if self.forwards { first } else { last });
                self.answer = step.map(|step| Position { event, step: Some(step) });
                *budget = budget.saturating_sub(debuggee.cost());
            }
            search.pass_hit();
            if is_start || self.answer.is_some() {
                self.search = None;
            }
        }
        Poll::Ready(())
    }
}

impl Query for AcrossAwait {
    type Answer = Option<Position>;

    fn advance(&mut self, recording: &dyn Recording, max_events: u64) -> bool {
        self.poll(recording, &mut { max_events }).is_ready()
    }

    fn answer(&self) -> &Option<Position> {
        &self.answer
    }

    fn progress(&self) -> f32 {
        if self.search.is_some() { 0.0 } else { 1.0 }
    }
}
