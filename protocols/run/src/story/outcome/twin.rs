//! The same run without its faults.

use crate::report::RunExecution;
use crate::run::Run;
use crate::story::Violated;
use sim::command::Command;
use sim::command::chaos::ChaosLevel;
use sim::ids::EventId;
use sim::time::{RunPosition, Time};
use sim::trace::Trace;

/// The steps that the checkers get each time that the twin is checked.
const CHECKER_STEPS: u64 = 400_000;

/// A run's control, which is simulated as far as the run has been.
pub struct Twin {
    execution: RunExecution,
    reached: Time,
    /// The violations among the first `checked_events` events.
    violations: Vec<Violated>,
    checked_events: EventId,
}

/// Returns `run` without its faults. Repairs stay, because the same commands also start spare nodes and release locks.
pub(super) fn without_faults(run: &Run) -> Run {
    let mut twin = run.clone();
    twin.chaos = ChaosLevel::None;
    twin.commands.retain(|timed| !timed.command.is_fault());
    twin
}

impl Twin {
    /// Starts the twin of `run`. There is none if the learner makes moves, which fit only this run, or if the nodes are external
    /// programs, which would all have to run again.
    pub fn of(run: &Run) -> Option<Self> {
        Self::is_possible(run).then(|| Self {
            execution: RunExecution::new(&without_faults(run)),
            reached: Time::ZERO,
            violations: Vec::new(),
            checked_events: EventId(0),
        })
    }

    /// Whether `run` has a twin.
    pub fn is_possible(run: &Run) -> bool {
        !run.has_external_program()
            && run.commands.iter().all(|timed| timed.disabled || !matches!(timed.command, Command::Moves(_)))
    }

    /// Whether this is also the twin of `run`, as it still is after a further fault.
    pub fn is_twin_of(&self, run: &Run) -> bool {
        Self::is_possible(run) && *self.execution.run() == without_faults(run)
    }

    /// Simulates at most `max_events` events. Returns whether the twin has reached `until`, or can go no further.
    pub fn advance(&mut self, until: Time, max_events: u64) -> bool {
        let room = crate::run::DEFAULT_MAX_EVENTS.saturating_sub(self.execution.event_count().0);
        let has_arrived = until <= self.reached
            || room == 0
            || self.execution.poll_reached(RunPosition::end_of(until), max_events.min(room));
        if has_arrived {
            self.reached = self.reached.max(until);
        }
        has_arrived
    }

    /// The time up to which it has been simulated.
    pub fn reached(&self) -> Time {
        self.reached
    }

    /// The trace so far.
    pub fn trace(&self) -> &Trace {
        self.execution.trace()
    }

    /// Brings the list of violations up to date.
    pub(super) fn check(&mut self) {
        let events = self.execution.event_count();
        if std::mem::replace(&mut self.checked_events, events) != events {
            self.execution.catch_up_with_checks(CHECKER_STEPS);
            self.violations = self.execution.violations();
        }
    }

    /// Whether a [check](Self::check) has found a violation of this guarantee by `time`.
    pub(super) fn has_violated(&self, guarantee: &str, time: Time) -> bool {
        self.violations.iter().any(|violated| violated.id == guarantee && violated.violation.at <= time)
    }
}
