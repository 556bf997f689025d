//! The failing and passing runs on which edits of a program are tried.

use super::super::replay::{MAX_EXPLAINED_EVENTS, Replay};
use super::super::reruns::Meter;
use crate::report::{DEFAULT_CHECKER_STEP_BUDGET, RunExecution};
use crate::run::{Run, SEED_UPPER_BOUND};
use crate::search::failure_search::{
    FailureSearch, SearchBudget, SearchGoal, Variation, expand_random_faults_to_commands,
};
use crate::sorting::SharedSort;
use sim::ProgramSource;
use sim::collections::ordered::SortedSet;
use sim::command::chaos::ChaosLevel;
use sim::ids::EventId;
use sim::time::{Span, Time};
use sim::trace::timeline_data::OperationOutcome;

const MAX_FAILING_RUNS: usize = 7;
/// The learner's run is tried with this many seeds, including its own.
const OWN_VARIATIONS: u64 = 3;
const MAX_PASSING_RUNS: usize = 8;
/// A repair must survive a search of this many times the events in which the original fails, within these bounds.
const SEARCH_FACTOR: u64 = 6;
const MIN_SEARCH_EVENTS: u64 = 40_000;
const MAX_SEARCH_EVENTS: u64 = 400_000;
/// If failures are rarer than this, a search that finds none proves nothing.
const MAX_EVENTS_PER_FAILURE: u64 = MAX_SEARCH_EVENTS / SEARCH_FACTOR;
/// A trial advances by the work of this many typical events at a time. Up to a few of its slices only move it to its next phase.
const SLICE: u64 = 1_000;
const IDLE_SLICES: u64 = 4;
/// The length of the passing runs that are not variations of a failing one.
const PASSING_RUN_LENGTH: Time = Time::millis(4_000);
/// How long a failing run goes on after its violation, so that an edit which only postpones it does not pass.
pub(super) const MARGIN: Span = Span::millis(1_000);
/// An edited program that needs this many times the original's events, plus a few, is given up.
const MAX_SLOWDOWN: u64 = 3;

/// How a run ends.
#[derive(Clone, Copy)]
pub(super) struct Outcome {
    pub fails: bool,
    pub digest: u64,
    /// The number of requests that succeed.
    pub successes: usize,
    pub events: u64,
}

/// A run with the learner's program.
pub(super) struct Case {
    run: Run,
    pub outcome: Outcome,
    /// The lines that run in it.
    pub lines: SortedSet<u32>,
}

pub(super) struct Suite {
    /// The learner's own run comes first.
    pub failing: Vec<Case>,
    pub passing: Vec<Case>,
    /// Where searches start.
    base: Run,
    /// The length of the search that a repair must survive.
    search_events: u64,
}

async fn execute(meter: &Meter, run: &Run, max_events: u64) -> Outcome {
    let mut execution = RunExecution::new(run);
    execution.set_max_events(max_events);
    loop {
        let before = execution.event_count().0;
        let has_ended = execution.poll_run_ended(meter.chunk());
        // An edit may make a loop endless, so that one event ends the run at a great cost.
        let last = execution.event_count().0 - before + execution.simulation().extra_cost() + 50;
        meter.charge(if has_ended { last } else { meter.chunk() }).await;
        if has_ended
            || meter.used() >= meter.budget()
            || !execution.trace().violations.is_empty() && execution.harm().is_some_and(|it| it.is_failure())
        {
            break;
        }
    }
    execution.poll_verdicts_done(DEFAULT_CHECKER_STEP_BUDGET / 100);
    let operations = execution.trace().timeline.operations.iter();
    Outcome {
        fails: meter.used() >= meter.budget()
            || execution.stop_reason().is_some()
            || execution.harm().is_some_and(|harm| harm.is_failure()),
        digest: execution.trace_digest(),
        successes: operations.filter(|it| it.outcome == OperationOutcome::Ok).count(),
        events: execution.event_count().0,
    }
}

impl Case {
    async fn new(meter: &Meter, run: Run) -> Self {
        let outcome = execute(meter, &run, MAX_EXPLAINED_EVENTS).await;
        let firings = Replay::new(&run, meter).rules_up_to(EventId(outcome.events), run.end).await;
        Self {
            run,
            outcome,
            lines: firings.into_iter().flat_map(|firing| firing.executed_program_line_numbers).collect(),
        }
    }

    /// Runs the case with another program. One that serves far fewer requests fails, because doing nothing is safe.
    pub async fn try_program(&self, meter: &Meter, program: &ProgramSource) -> Outcome {
        let mut run = self.run.clone();
        run.parameters.set_code(Some(program.clone()));
        let outcome = execute(meter, &run, MAX_SLOWDOWN * self.outcome.events + 5_000).await;
        // During a fault, a correct program may have to refuse what a wrong one serves.
        let has_faults = run.chaos != ChaosLevel::None || run.commands.iter().any(|it| it.command.is_fault());
        let serves_fewer =
            outcome.successes + 1 < self.outcome.successes * if has_faults { 1 } else { 3 } / 4;
        Outcome { fails: outcome.fails || serves_fewer, ..outcome }
    }
}

/// Searches around `base` until it has `wanted` failing runs, or has simulated more than `events_per_failure` events for each that it
/// has and for the next. It also ends when the meter reaches `limit`. Returns the runs and the events used.
async fn search(
    meter: &Meter,
    base: &Run,
    wanted: usize,
    events_per_failure: u64,
    limit: u64,
) -> (Vec<Run>, u64) {
    // The program may rely on the number of nodes.
    let variation = Variation { nodes: None, ..Variation::around(base, &[]) };
    let mut search =
        FailureSearch::within(base, SearchGoal::AnyViolation, variation, SearchBudget::Unlimited);
    let (mut found, mut events) = (Vec::new(), 0);
    while found.len() < wanted
        && events < events_per_failure * (found.len() as u64 + 1)
        && meter.used() < limit
        && let Some(mut job) = search.next_job()
    {
        // Slices measure the work of slow handlers, which the number of events does not.
        let mut slices = 0;
        while !job.advance_and_check_done(SLICE) {
            slices += 1;
            meter.charge(if slices > IDLE_SLICES { SLICE } else { 0 }).await;
            if meter.used() >= limit {
                return (found, events);
            }
        }
        let mut result = job.run_to_completion();
        let attempt = result.attempt_mut();
        events += attempt.events;
        meter.charge(attempt.events.saturating_sub(slices.saturating_sub(IDLE_SLICES) * SLICE)).await;
        // The search would stop to shrink a failure that it learnt of.
        found.extend(attempt.found.take().map(|(run, violation)| {
            let mut run = expand_random_faults_to_commands(&run).unwrap_or(run);
            run.end = run.end.min(violation.at + MARGIN);
            run
        }));
        search.record_job_result(result);
    }
    (found, events)
}

impl Suite {
    /// Finds more runs that fail like `own`, and similar ones that pass. Returns `None` as soon as it is clear that they could not
    /// confirm a repair.
    pub async fn gather(meter: &Meter, own: Run) -> Option<Self> {
        let mut base = own.clone();
        (base.commands, base.end) = (Vec::new(), Run::new(own.lab()).end);
        // A shrunk run usually has its requests as commands.
        for (index, spec) in
            own.lab().quiet().iter().filter_map(|set| own.parameters.find(set.split('=').next()?).ok())
        {
            base.parameters.set_value(index, spec.default);
        }

        let wanted = MAX_FAILING_RUNS - OWN_VARIATIONS as usize;
        let (found, events) = search(meter, &base, wanted, MAX_EVENTS_PER_FAILURE, meter.budget() / 5).await;
        let events_per_failure = events.checked_div(found.len() as u64)?;
        let search_events = (SEARCH_FACTOR * events_per_failure).clamp(MIN_SEARCH_EVENTS, MAX_SEARCH_EVENTS);
        // A program with slow handlers may use up the budget within one such search.
        let cost_of_search = search_events.saturating_mul(meter.used()) / events.max(1);
        if found.len() < wanted || meter.used() + cost_of_search > meter.budget() {
            return None;
        }

        let reseeded = |run: &Run, step: u64| run.with_seed((run.seed + step) % SEED_UPPER_BOUND);
        let short = |step, chaos| {
            let mut run = reseeded(&base, step);
            (run.chaos, run.end) = (chaos, PASSING_RUN_LENGTH);
            run
        };
        // A near miss tells a line that matters from one that merely runs.
        let variations = Vec::from_iter((0..OWN_VARIATIONS).map(|step| reseeded(&own, step)));
        let mut others = vec![short(1, ChaosLevel::None)];
        others.extend(found.iter().cloned().chain([2, 3].map(|step| short(step, ChaosLevel::High))));
        others.extend((1..=3).flat_map(|step| found.iter().take(2).map(move |run| reseeded(run, step))));
        others.extend((4..12).map(|step| short(step, ChaosLevel::High)));
        let mut suite = Self { failing: Vec::new(), passing: Vec::new(), base, search_events };
        suite.add_cases(meter, variations).await;
        if suite.failing.is_empty() {
            return None;
        }
        suite.add_cases(meter, others).await;
        // Most edits fail, and should do so cheaply.
        suite.failing[1..].order_by(|it| it.outcome.events);
        suite.passing.order_by(|it| it.outcome.events);
        Some(suite)
    }

    async fn add_cases(&mut self, meter: &Meter, runs: Vec<Run>) {
        for run in runs {
            if self.passing.len() == MAX_PASSING_RUNS {
                break;
            }
            let case = Case::new(meter, run).await;
            match case.outcome.fails {
                true if self.failing.len() < MAX_FAILING_RUNS => self.failing.push(case),
                true => {}
                false => self.passing.push(case),
            }
        }
    }

    /// The learner's program.
    pub fn program(&self) -> &str {
        self.base.parameters.code().map_or("", ProgramSource::text)
    }

    /// Searches for a failure of `program`.
    pub async fn find_failure(&self, meter: &Meter, program: &ProgramSource) -> Option<Case> {
        let mut base = self.base.clone();
        base.parameters.set_code(Some(program.clone()));
        let run = search(meter, &base, 1, self.search_events, meter.budget()).await.0.pop()?;
        let outcome = Outcome { successes: 0, ..execute(meter, &run, MAX_EXPLAINED_EVENTS).await };
        Some(Case { run, outcome, lines: SortedSet::new() })
    }
}
