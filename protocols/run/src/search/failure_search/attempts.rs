//! Tests edits of a failing run with as few events as possible, and adopts those that still fail in the same way.
//!
//! An attempt resumes from the last snapshot before its first changed command, ends with the violation, and is never repeated.

use super::edits::{truncate_after_violation, truncate_at};
use super::shrink::is_same_violation;
use super::{EVENTS_PER_INVARIANT_CHECK, SearchGoal, ShrinkStats};
use super::{ExecutionUntilViolation, FoundViolation, first_guarantee_violation, first_invariant_violation};
use crate::report::{ExecutionSnapshot, RunExecution};
use crate::run::{MAX_COMMANDS, Run};
use crate::story::Meter;
use sim::command::chaos::ChaosLevel;
use sim::time::{Span, Time};
use sim::trace::Trace;
use std::sync::Arc;

/// The number of events between looks at the invariants.
const EVENTS_PER_STEP: u64 = 100;
/// Setting up an attempt takes about as long as this many events.
const SETUP_COST: u64 = 20;
/// The checkers take about as long for this many steps as a program takes for [`EVENTS_PER_STEP`].
const CHECKER_STEPS: u64 = 20_000;
const MAX_CHECKER_CALLS: u64 = 100;
/// Each snapshot has a copy of the trace, so their number must not grow with the run.
const SNAPSHOTS_PER_RUN: u64 = 12;
/// An attempt is abandoned once it has this many times the events of the run that it should improve on.
const MAX_GROWTH: u64 = 3;

/// A failing run, and what is known from the attempts to shrink it.
pub(super) struct Attempts {
    pub run: Run,
    pub violation: FoundViolation,
    /// The trace of `run`. It is empty until [`Self::confirm`] has succeeded.
    pub trace: Trace,
    pub stats: ShrinkStats,
    /// No attempt starts once the meter has reached this value.
    pub limit: u64,
    pub meter: Arc<Meter>,
    /// States of `run`, in order of time.
    snapshots: Vec<(Time, ExecutionSnapshot)>,
    /// The sorted hashes of the runs that have been tried.
    tried: Vec<u64>,
    /// The latest version of `run` that has failed in a replay from the start.
    confirmed: Option<Run>,
}

impl Attempts {
    pub fn new(run: Run, violation: FoundViolation, meter: Arc<Meter>) -> Self {
        Self {
            stats: ShrinkStats { before: run.commands.len(), after: run.commands.len(), attempts: 0 },
            run,
            violation,
            trace: Trace::default(),
            limit: meter.budget(),
            meter,
            snapshots: Vec::new(),
            tried: Vec::new(),
            confirmed: None,
        }
    }

    pub fn has_budget(&self) -> bool {
        self.meter.used() < self.limit
    }

    pub fn event_count(&self) -> u64 {
        self.trace.events.len() as u64
    }

    /// Adopts `edited` if it fails in the same way. Returns whether it did.
    pub async fn attempt(&mut self, edited: Option<Run>) -> bool {
        let Some(run) = edited else { return false };
        if !self.has_budget() || run == self.run || run.commands.len() > MAX_COMMANDS {
            return false;
        }
        let hash = hash_without_program(&run);
        let Err(index) = self.tried.binary_search(&hash) else { return false };
        self.tried.insert(index, hash);
        let Some((violation, trace)) = self.simulate(&run).await else { return false };
        self.adopt(run, violation, trace);
        true
    }

    /// Like [`Self::attempt`], and then ends the run earlier if its violation has moved up.
    pub async fn attempt_and_truncate(&mut self, edited: Option<Run>) -> bool {
        let failed_at = self.violation.at;
        let is_adopted = self.attempt(edited).await;
        if self.violation.at + Span::millis(100) < failed_at {
            let short = truncate_after_violation(&self.run, &self.violation);
            self.attempt(Some(short)).await;
        }
        is_adopted
    }

    /// Ends the run as soon after its violation as possible, and replays it from the start, so that a reported run never depends
    /// on a snapshot. Returns whether it still fails. This is done even if the budget is spent.
    pub async fn confirm(&mut self) -> bool {
        if self.confirmed.as_ref() == Some(&self.run) {
            return true;
        }
        // A checker may need later operations to prove a violation.
        let mut versions = vec![
            truncate_after_violation(&self.run, &self.violation),
            truncate_at(&self.run, self.violation.at + Span::secs(2)),
            self.run.clone(),
        ];
        versions.dedup();
        for run in versions {
            self.stats.attempts += 1;
            let mut replay = ExecutionUntilViolation::new(run, self.violation.goal);
            while !replay.is_done {
                let before = replay.event_count();
                replay.advance_and_check_done(EVENTS_PER_INVARIANT_CHECK);
                let events = replay.event_count() - before;
                self.meter.charge(events).await;
            }
            let trace = replay.execution.trace().clone();
            if let (run, Some(violation)) = replay.into_run_and_violation()
                && is_same_violation(&violation, &self.violation)
            {
                self.confirmed = Some(run.clone());
                self.adopt(run, violation, trace);
                return true;
            }
        }
        false
    }

    fn adopt(&mut self, run: Run, violation: FoundViolation, trace: Trace) {
        let diverges_at = divergence(&self.run, &run);
        self.snapshots.retain(|(at, _)| *at < diverges_at);
        self.stats.after = run.commands.len();
        self.stats.before = self.stats.before.max(self.stats.after);
        (self.run, self.violation, self.trace) = (run, violation, trace);
    }

    /// Returns the violation and the trace of `run`, if it fails in the same way.
    async fn simulate(&mut self, run: &Run) -> Option<(FoundViolation, Trace)> {
        self.stats.attempts += 1;
        let (goal, diverges_at) = (self.violation.goal, divergence(&self.run, run));
        let shared = self.snapshots.partition_point(|(at, _)| *at < diverges_at);
        let mut execution = match self.snapshots[..shared].last() {
            Some((_, snapshot)) => {
                let mut execution = snapshot.resume();
                execution.set_commands(run.commands.clone());
                execution.set_end(run.end);
                execution
            }
            None => RunExecution::new(run),
        };
        execution.set_max_events(MAX_GROWTH * (self.event_count() + EVENTS_PER_STEP));
        let (is_past_snapshots, mut saved_at) = (shared == self.snapshots.len(), execution.event_count().0);
        self.meter.charge(SETUP_COST).await;
        let mut violation = loop {
            let before = execution.event_count().0;
            let has_ended = execution.poll_run_ended(EVENTS_PER_STEP);
            let events = execution.event_count().0;
            // A step of expensive events has fewer of them, but takes as long.
            self.meter.charge(if has_ended { events - before } else { EVENTS_PER_STEP }).await;
            let violation = first_invariant_violation(&execution, run, goal);
            if has_ended || violation.is_some() {
                break violation;
            }
            let is_due = events - saved_at >= self.event_count() / SNAPSHOTS_PER_RUN;
            if is_past_snapshots && is_due && execution.now() < diverges_at {
                self.snapshots.push((execution.now(), execution.snapshot()));
                saved_at = events;
            }
        };
        if matches!(goal, SearchGoal::Guarantee(_)) && execution.stop_reason().is_none() {
            for _ in 0..MAX_CHECKER_CALLS {
                if execution.poll_verdicts_done(CHECKER_STEPS) {
                    break;
                }
                self.meter.charge(EVENTS_PER_STEP).await;
            }
            violation = first_guarantee_violation(&execution, goal);
        }
        violation.filter(|it| is_same_violation(it, &self.violation)).map(|it| (it, execution.into_trace()))
    }
}

/// The time before which a state of `run` is also one of `edited`.
fn divergence(run: &Run, edited: &Run) -> Time {
    // Random faults depend on the run's length, and a simulation cannot be extended.
    let has_chaos = run.chaos != ChaosLevel::None || edited.chaos != ChaosLevel::None;
    if has_chaos || edited.end > run.end || run.seed != edited.seed || run.parameters != edited.parameters {
        return Time::ZERO;
    }
    let shared = run.commands.iter().zip(&edited.commands).take_while(|(old, new)| old == new).count();
    let changed = [run, edited].into_iter().filter_map(|it| it.commands.get(shared));
    changed.map(|timed| timed.at.at).fold(edited.end, Time::min)
}

fn hash_without_program(run: &Run) -> u64 {
    let mut run = run.clone();
    run.parameters.set_code(None);
    sim::trace::digest::hash_of(run.to_text(None, None).as_str())
}
