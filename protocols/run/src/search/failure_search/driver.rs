//! A whole search, from the first run to the smallest failure.
//!
//! The first failure is available as soon as it is found. It is seldom the one that shrinks best, so the search continues
//! briefly, shrinks a few of its failures in turn, and then tries other seeds on the smallest. Jobs may run on any number of
//! threads: take them with [`FailureSearch::next_job`] and hand in their results with [`FailureSearch::record_job_result`]. The outcome does not depend on
//! their timing, unless the search is [stopped](FailureSearch::try_start_shrinking). Runs use the lab's [quickest](sim::lab::Lab::quick)
//! settings, but the failure is reported with the settings that were asked for.

use super::planner::SearchJobPlanner;
use super::schedule::Schedule;
use super::shrink::is_same_violation;
use super::{
    CandidateRunGenerator, CoveredCase, FoundViolation, ProgramShrinker, SearchAttemptResult, SearchGoal,
    SearchJob, SearchJobResult, ShrinkStats, Shrinker, SingleFaultCoverage, Situation, Variation,
};
use crate::run::Run;
use crate::sorting::SharedSort;
use sim::collections::ordered::SortedMap;
use sim::trace::coverage::Coverage;

/// How far a search has got.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchProgress {
    /// The search is still trying runs, and has not started shrinking.
    Hunting {
        /// The number of runs tried so far.
        attempts: u64,
        /// The total number of events simulated in the runs tried so far.
        events: u64,
        /// The number of runs so far that violated the search's goal.
        found: usize,
    },
    /// The search has found a failure and is shrinking it.
    Shrinking {
        /// The command and attempt counts of the failure that is currently being shrunk.
        now: ShrinkStats,
    },
    /// The search has found a failure and finished shrinking it.
    Done,
}

/// When a search that has found nothing ends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SearchBudget {
    #[default]
    Unlimited,
    /// After this many tests. The first is the run itself. Each later one is a fixed number of short runs, and then a full-length
    /// run with random faults.
    Tests(u64),
    Events(u64),
}

/// A search for a failure, followed by shrinking.
pub struct FailureSearch {
    candidate_generator: CandidateRunGenerator,
    planner: SearchJobPlanner,
    budget: SearchBudget,

    doubt: Option<String>,
    is_idle: bool,
    coverage: Coverage,
    /// The number of the next job to hand out.
    next_job_number: u64,
    /// The number of jobs whose results have been recorded. Results are recorded in job order, so one that arrives early waits in
    /// `out_of_order_results`.
    recorded_job_count: u64,
    /// How many of those came before the first failure.
    passed_run_count: u64,
    out_of_order_results: SortedMap<u64, SearchJobResult>,
    simulated_event_count: u64,
    failures: Vec<ViolatingRun>,
    /// The first failure found, which [`FailureSearch::smallest_failure`] returns until a shrunk one is available.
    first_failure: Option<(Run, FoundViolation, ShrinkStats)>,
    /// The limits on how long the search looks for more failures after its first, as `(total runs, total events)`. Shrinking
    /// starts as soon as either is reached. `None` until the first failure is found.
    totals_that_start_shrinking: Option<(u64, u64)>,
    /// Whether to shrink only failures from [`CandidateRunGenerator::candidate_run`], if there are any. They shrink best, because
    /// those runs use every class of fault. False if the lab's nodes execute a program, such as a learner's, instead of a
    /// built-in protocol.
    prefers_generated_runs: bool,
    /// The failures that remain to be shrunk, as a stack: the last one is shrunk next.
    failures_to_shrink: Vec<(Run, FoundViolation)>,
    current_shrinker: Option<Shrinker>,
    /// Takes the place of all the other shrinkers, if it [applies](ProgramShrinker::applies_to).
    program_shrinker: Option<ProgramShrinker>,
    /// The shrinkers that cannot make their run any smaller without changing its seed. Those with the smallest runs go on to try
    /// other seeds.
    shrinkers_awaiting_other_seeds: Vec<Shrinker>,
    /// How many times a finished shrinker has been picked to continue with other seeds.
    reseeded_shrinker_count: usize,
    /// The total number of events that all shrinkers have simulated.
    events_simulated_while_shrinking: u64,
    /// Once shrinking has simulated more than this many events, no further shrinker starts.
    shrink_event_budget: u64,
    smallest_failure: Option<(Run, FoundViolation, ShrinkStats)>,
    /// The ID and original value of each parameter that was overridden to speed up the search. They are restored in the reported
    /// failure.
    original_setting_values: Vec<(&'static str, String)>,
    /// The job that [`FailureSearch::advance_and_check_done`] is doing.
    current_job: Option<SearchJob>,
}

/// A run that violated the guarantee.
struct ViolatingRun {
    job_number: u64,
    run: Run,
    violation: FoundViolation,
    is_generated_run: bool,
}

/// How many failing runs are selected for shrinking by each of two criteria. The first number is for the runs with the fewest
/// commands. The second is for those of the remaining runs whose violation comes earliest.
const FAILURE_SHRINK_QUOTAS: [usize; 2] = [4, 2];
/// How many of the smallest shrunk failures are shrunk further by trying other seeds.
const MAX_FAILURES_TRYING_OTHER_SEEDS: usize = 2;
/// The total number of events that shrinking may simulate before the search stops starting new shrinkers. It is scaled down for
/// labs that run programs, which are slower to simulate.
const SHRINK_EVENT_BUDGET: u64 = 3_000_000;
/// An event of a learner's program takes about this many times as long to simulate as one of a built-in protocol.
const USER_PROGRAM_SLOWDOWN_FACTOR: u64 = 6;
/// The events that `potholes break` simulates by default, for a built-in protocol. Slower kinds of node get fewer.
const DEFAULT_EVENT_BUDGET: u64 = 60_000_000;
/// An event of an external program takes about this many times as long to simulate as one of a built-in protocol, because each is
/// a step of a real process.
const EXTERNAL_PROGRAM_SLOWDOWN_FACTOR: u64 = 300;
/// If the first failure is found in run `n`, the search tries at most `2 * n + EXTRA_RUNS_AFTER_FAILURE` runs in total before it
/// starts shrinking.
const EXTRA_RUNS_AFTER_FAILURE: u64 = 40;

/// Roughly how many times longer an event of `run` takes to simulate than one of a built-in protocol.
pub(crate) fn slowdown(run: &Run) -> u64 {
    match run.lab().code(&run.parameters) {
        _ if run.has_external_program() => EXTERNAL_PROGRAM_SLOWDOWN_FACTOR,
        Some(_) => USER_PROGRAM_SLOWDOWN_FACTOR,
        None => 1,
    }
}

impl SearchBudget {
    /// The budget of a search that the user has not given one.
    pub fn default_for(run: &Run) -> Self {
        Self::Events(DEFAULT_EVENT_BUDGET / slowdown(run))
    }
}

impl FailureSearch {
    /// Creates a search for a variation of `base` that violates `goal`. Nothing is simulated yet.
    pub fn new(base: &Run, goal: SearchGoal) -> Self {
        Self::within(base, goal, Variation::around(base, &[]), SearchBudget::Unlimited)
    }

    /// Creates the search that a learner's program must survive. Lessons, the window and grading all use it, so they agree.
    pub fn for_challenge(base: &Run, budget: SearchBudget) -> Self {
        Self::within(base, SearchGoal::AnyViolation, Variation::for_challenge(base), budget)
    }

    /// Like [`FailureSearch::for_challenge`], but spends the budget on one situation.
    pub fn aimed_at(situation: Situation, base: &Run, budget: SearchBudget) -> Self {
        let mut search = Self::for_challenge(base, budget);
        let schedule = search.schedule().aimed_at(situation);
        search.planner = SearchJobPlanner::new(search.candidate_generator.clone(), schedule);
        search
    }

    /// Like [`FailureSearch::new`], with limits on which settings may vary and on how long the search goes on.
    pub fn within(base: &Run, goal: SearchGoal, variation: Variation, budget: SearchBudget) -> Self {
        let (quick, original_setting_values) = with_simulation_speedups(base);
        let candidate_generator = CandidateRunGenerator::with_variation(&quick, goal, variation);
        let (runs_program, slowdown) = (base.lab().code(&base.parameters).is_some(), slowdown(base));
        Self {
            budget,
            doubt: None,
            is_idle: true,
            coverage: Coverage::default(),
            planner: SearchJobPlanner::new(candidate_generator.clone(), Schedule::new(base, budget)),
            candidate_generator,
            next_job_number: 0,
            recorded_job_count: 0,
            passed_run_count: 0,
            out_of_order_results: SortedMap::new(),
            simulated_event_count: 0,
            failures: Vec::new(),
            first_failure: None,
            totals_that_start_shrinking: None,
            prefers_generated_runs: !runs_program,
            failures_to_shrink: Vec::new(),
            current_shrinker: None,
            program_shrinker: None,
            shrinkers_awaiting_other_seeds: Vec::new(),
            reseeded_shrinker_count: 0,
            events_simulated_while_shrinking: 0,
            shrink_event_budget: SHRINK_EVENT_BUDGET / slowdown,
            smallest_failure: None,
            original_setting_values,
            current_job: None,
        }
    }

    /// Returns the generator that executes the runs whose numbers come from [`FailureSearch::claim_attempt_number`].
    pub fn candidate_generator(&self) -> &CandidateRunGenerator {
        &self.candidate_generator
    }

    /// The next run to try. Returns `None` if the search wants no more, or first needs the results of earlier jobs.
    pub fn next_job(&mut self) -> Option<SearchJob> {
        let job = self
            .needs_more_jobs()
            .then(|| self.planner.take_job_discarding_earlier(self.next_job_number))??;
        self.next_job_number += 1;
        Some(job)
    }

    /// Reserves the next number to pass to [`CandidateRunGenerator::run_candidate`], or returns `None` if the search needs no
    /// more runs. Prefer [`FailureSearch::next_job`], whose jobs build on the results of earlier ones.
    pub fn claim_attempt_number(&mut self) -> Option<u64> {
        let number = self.needs_more_jobs().then_some(self.next_job_number)?;
        self.planner.take_job_discarding_earlier(number);
        self.next_job_number += 1;
        Some(number)
    }

    fn needs_more_jobs(&self) -> bool {
        let limit = match self.totals_that_start_shrinking {
            Some((runs, _)) => runs,
            None => self.max_runs().unwrap_or(u64::MAX),
        };
        !self.is_shrinking() && !self.has_used_budget() && self.next_job_number < limit
    }

    /// The number of tests that the budget asks for. However few that is, they include all of the lab's fault scripts.
    fn max_tests(&self) -> Option<u64> {
        let SearchBudget::Tests(tests) = self.budget else { return None };
        Some(tests.max(1 + self.candidate_generator.scripts.len() as u64))
    }

    pub(super) fn schedule(&self) -> Schedule {
        self.planner.schedule
    }

    fn max_runs(&self) -> Option<u64> {
        self.max_tests().map(|tests| self.schedule().runs_in(tests))
    }

    /// Returns `(used, total)` in the budget's unit, tests or events, or `None` if the budget is unlimited.
    pub fn budget_used(&self) -> Option<(u64, u64)> {
        match self.budget {
            SearchBudget::Unlimited => None,
            SearchBudget::Tests(_) => Some((self.passed_test_count(), self.max_tests()?)),
            SearchBudget::Events(events) => Some((self.simulated_event_count.min(events), events)),
        }
    }

    /// Whether the whole budget has been used without finding a failure.
    pub fn has_used_budget(&self) -> bool {
        self.first_failure.is_none() && self.budget_used().is_some_and(|(used, whole)| used >= whole)
    }

    /// Whether no client has sent a request in any run so far, so that no response has been checked.
    pub fn is_idle(&self) -> bool {
        self.is_idle
    }

    /// Whether the search has used its budget without finding a failure, and its runs had requests and could be checked.
    pub fn has_passed(&self) -> bool {
        self.has_used_budget() && !self.is_idle && self.doubt.is_none()
    }

    /// The number of tests that have passed before the first failure, if any.
    pub fn passed_test_count(&self) -> u64 {
        self.schedule().tests_in(self.passed_run_count)
    }

    /// Searches for about `max_events` more events, without shrinking. Returns whether the search has used its budget or found a
    /// failure.
    pub fn poll_verdict(&mut self, max_events: u64) -> bool {
        let has_verdict = |search: &Self| search.first_failure.is_some() || search.has_used_budget();
        if !has_verdict(self) {
            self.advance_and_check_done(max_events);
        }
        has_verdict(self)
    }

    /// If some run could not be checked, why the first could not, and what to do.
    pub fn doubt(&self) -> Option<&str> {
        self.doubt.as_deref()
    }

    /// What the recorded runs have exercised between them. A [`super::CoverageReport`] puts it into words.
    pub fn coverage(&self) -> &Coverage {
        &self.coverage
    }

    /// The small cases in which every placement of some number of faults has passed.
    pub fn covered_cases(&self) -> Vec<CoveredCase> {
        self.planner.small_cases.covered()
    }

    /// Whether the search has stopped trying new runs, because it is shrinking a failure or has finished.
    pub fn is_shrinking(&self) -> bool {
        self.program_shrinker.is_some() || self.current_shrinker.is_some() || self.smallest_failure.is_some()
    }

    /// Hands in an attempt whose number came from [`FailureSearch::claim_attempt_number`]. Attempts may arrive in any order.
    pub fn record_attempt(&mut self, attempt: SearchAttemptResult) {
        self.record_job_result(attempt.into());
    }

    /// Hands in the result of a job. Results may arrive in any order.
    pub fn record_job_result(&mut self, result: SearchJobResult) {
        self.out_of_order_results.insert(result.attempt_result.number, result);
        while !self.is_shrinking()
            && !self.has_used_budget()
            && let Some(result) = self.out_of_order_results.remove(&self.recorded_job_count)
        {
            let is_generated_run = self.schedule().is_candidate(self.recorded_job_count);
            self.doubt = self.doubt.take().or_else(|| result.doubt.clone());
            self.is_idle &= result.is_idle;
            self.coverage.merge(&result.coverage);
            let attempt = self.planner.record_result(result);
            self.recorded_job_count += 1;
            self.passed_run_count += u64::from(self.first_failure.is_none() && attempt.found.is_none());
            self.simulated_event_count += attempt.events;
            if let Some((run, broken)) = attempt.found {
                let made = ShrinkStats { before: run.commands.len(), after: run.commands.len(), attempts: 0 };
                self.first_failure.get_or_insert_with(|| (run.clone(), broken.clone(), made));
                let extra_events = match ProgramShrinker::applies_to(&run, &broken) {
                    true => ProgramShrinker::extra_search_events(&broken, self.simulated_event_count),
                    false => self.shrink_event_budget / 2,
                };
                let limit = (
                    2 * self.recorded_job_count
                        + EXTRA_RUNS_AFTER_FAILURE
                            * if self.prefers_generated_runs { self.schedule().runs_per_test() } else { 2 },
                    self.simulated_event_count + extra_events,
                );
                self.totals_that_start_shrinking.get_or_insert(limit);
                self.failures.push(ViolatingRun {
                    job_number: attempt.number,
                    run,
                    violation: broken,
                    is_generated_run,
                });
            }
            if self.totals_that_start_shrinking.is_some_and(|(runs, events)| {
                self.recorded_job_count >= runs || self.simulated_event_count >= events
            }) {
                self.start_shrinking();
            }
        }
    }

    /// Stops trying new runs and starts to shrink the failures found so far. Returns false, and leaves the search running, if
    /// there are none.
    pub fn try_start_shrinking(&mut self) -> bool {
        if !self.is_shrinking() && !self.failures.is_empty() {
            self.start_shrinking();
        }
        self.is_shrinking()
    }

    fn start_shrinking(&mut self) {
        self.planner.discard_pending_work();
        let size = |run: &Run| {
            let random_faults = if run.chaos == sim::command::chaos::ChaosLevel::None { 0 } else { 1_000 };
            random_faults + run.commands.len()
        };
        let mut failures = std::mem::take(&mut self.failures);
        if let Some((run, first, _)) = &self.first_failure
            && ProgramShrinker::applies_to(run, first)
        {
            // The user has already been told which guarantee is violated.
            failures.retain(|failure| is_same_violation(&failure.violation, first));
            failures.order_by(|failure| (failure.violation.event, failure.job_number));
            let mut shortest = failures.into_iter().map(|failure| (failure.run, failure.violation));
            self.program_shrinker = shortest.next().map(|failure| {
                let others = shortest.take(FAILURE_SHRINK_QUOTAS[0]).collect();
                ProgramShrinker::new(failure, others, self.simulated_event_count)
            });
            return;
        }
        if self.prefers_generated_runs && failures.iter().any(|failure| failure.is_generated_run) {
            failures.retain(|failure| failure.is_generated_run);
        }
        sort_failures(&mut failures, &size);
        let mut others = failures.split_off(failures.len().min(FAILURE_SHRINK_QUOTAS[0]));
        // A failure with few commands may need many requests, where one more fault would have needed none.
        sort_failures(&mut others, &|_| 0);
        failures.extend(others.into_iter().take(FAILURE_SHRINK_QUOTAS[1]));
        self.failures_to_shrink =
            failures.into_iter().rev().map(|failure| (failure.run, failure.violation)).collect();
        self.start_next_shrinker();
    }

    fn start_next_shrinker(&mut self) {
        if self.events_simulated_while_shrinking > self.shrink_event_budget {
            // The smallest failure so far still gets to try other seeds, which has a budget of its own.
            self.failures_to_shrink.clear();
            if self.reseeded_shrinker_count > 0
                || self.events_simulated_while_shrinking > 2 * self.shrink_event_budget
            {
                return;
            }
        }
        self.current_shrinker =
            self.failures_to_shrink.pop().map(|(run, broken)| Shrinker::first_pass(&run, broken));
        let commands_left = self.smallest_failure.as_ref().map_or(usize::MAX, |(.., made)| made.after);
        if self.current_shrinker.is_none()
            && commands_left > 1
            && self.reseeded_shrinker_count < MAX_FAILURES_TRYING_OTHER_SEEDS
        {
            self.reseeded_shrinker_count += 1;
            let smallest = (0..self.shrinkers_awaiting_other_seeds.len()).min_by_key(|at| {
                let shrink = &self.shrinkers_awaiting_other_seeds[*at];
                (shrink.stats().after, shrink.smallest_run().end)
            });
            self.current_shrinker = smallest.map(|at| self.shrinkers_awaiting_other_seeds.remove(at));
            self.current_shrinker.iter_mut().for_each(Shrinker::continue_with_other_seeds);
        }
    }

    /// Simulates about `max_events` more events on the calling thread. Returns whether the search is done.
    pub fn advance_and_check_done(&mut self, max_events: u64) -> bool {
        if let Some(shrinker) = &mut self.program_shrinker {
            return shrinker.advance_and_check_done(max_events);
        }
        if self.current_shrinker.is_some() {
            return self.poll_shrinking_done(max_events);
        }
        if let Some(mut job) = self.current_job.take().or_else(|| self.next_job()) {
            if job.advance_and_check_done(max_events) {
                self.record_job_result(job.run_to_completion());
            } else {
                self.current_job = Some(job);
            }
        }
        self.is_done()
    }

    fn poll_shrinking_done(&mut self, max_events: u64) -> bool {
        let Some(mut shrink) = self.current_shrinker.take() else { return self.is_done() };
        let before = shrink.simulated_event_count();
        let is_done = shrink.advance_and_check_done(max_events);
        self.events_simulated_while_shrinking += shrink.simulated_event_count() - before;
        // Other seeds can be tried almost without end, and gain little.
        let is_exhausted = shrink.is_reseeding_enabled()
            && self.events_simulated_while_shrinking > 2 * self.shrink_event_budget;
        if !is_done && !is_exhausted {
            self.current_shrinker = Some(shrink);
            return false;
        }
        let smaller = |(run, _, best): &(Run, FoundViolation, ShrinkStats)| {
            (shrink.stats().after, shrink.smallest_run().end) < (best.after, run.end)
        };
        if self.smallest_failure.as_ref().is_none_or(smaller) {
            self.smallest_failure = Some(shrunk_failure(&shrink));
        }
        if !shrink.is_reseeding_enabled() {
            self.shrinkers_awaiting_other_seeds.push(shrink);
        }
        self.start_next_shrinker();
        self.is_done()
    }

    /// Whether shrinking has finished, or the search has used its budget without finding a failure.
    pub fn is_done(&self) -> bool {
        self.has_used_budget()
            || self.program_shrinker.as_ref().is_some_and(ProgramShrinker::is_done)
            || self.current_shrinker.is_none() && self.smallest_failure.is_some()
    }

    /// How far the search has got.
    pub fn progress(&self) -> SearchProgress {
        if let Some(shrinker) = &self.program_shrinker {
            let now = shrinker.smallest_failure().2;
            return if shrinker.is_done() { SearchProgress::Done } else { SearchProgress::Shrinking { now } };
        }
        match (&self.current_shrinker, &self.smallest_failure) {
            (Some(shrink), _) => SearchProgress::Shrinking { now: shrink.stats() },
            (None, Some(_)) => SearchProgress::Done,
            (None, None) => SearchProgress::Hunting {
                attempts: self.recorded_job_count,
                events: self.simulated_event_count,
                found: self.failures.len(),
            },
        }
    }

    /// Returns the number of runs tried so far, and the total number of events simulated in them.
    pub fn total_runs_and_events(&self) -> (u64, u64) {
        (self.recorded_job_count, self.simulated_event_count)
    }

    /// The number of events that shrinking has used.
    pub fn shrinking_event_count(&self) -> u64 {
        self.program_shrinker
            .as_ref()
            .map_or(self.events_simulated_while_shrinking, ProgramShrinker::events_used)
    }

    /// How many of the runs tried came from [`CandidateRunGenerator::candidate_run`].
    pub fn generated_run_count(&self) -> u64 {
        self.schedule().tests_in(self.recorded_job_count)
    }

    /// Returns how many single faults of the first small case have been tried, or `None` if the search has no small case.
    pub fn single_fault_coverage(&self) -> Option<SingleFaultCoverage> {
        self.planner.small_cases.single_fault_coverage()
    }

    /// Returns the smallest failing run so far, with its violation and shrinking statistics. Returns `None` only if no run has
    /// failed yet.
    pub fn smallest_failure(&self) -> Option<(Run, FoundViolation, ShrinkStats)> {
        // A failure that has just begun shrinking may look smaller than it is, because its random faults are not commands yet.
        let now = self
            .current_shrinker
            .as_ref()
            .filter(|now| self.smallest_failure.is_none() || now.is_reseeding_enabled())
            .map(shrunk_failure);
        let smallest = self
            .smallest_failure
            .clone()
            .into_iter()
            .chain(now)
            .chain(self.program_shrinker.as_ref().map(ProgramShrinker::smallest_failure))
            .min_by_key(|(run, _, made)| (made.after, run.end));
        let (mut run, broken, made) = smallest.or_else(|| self.first_failure.clone())?;
        for (id, value) in &self.original_setting_values {
            // The value was read from these parameters, so it is valid.
            let _ = run.parameters.set(id, value);
        }
        Some((run, broken, made))
    }
}

fn shrunk_failure(shrink: &Shrinker) -> (Run, FoundViolation, ShrinkStats) {
    (shrink.smallest_run().clone(), shrink.violation().clone(), shrink.stats())
}

/// Applies the lab's settings that speed up simulation without changing its course. Returns the new run, and the ID and original
/// value of each parameter that was overridden.
fn with_simulation_speedups(run: &Run) -> (Run, Vec<(&'static str, String)>) {
    let (mut quick, mut requested) = (run.clone(), Vec::new());
    for assignment in run.lab().quick() {
        let id = assignment.split('=').next().unwrap_or_default();
        let Ok((at, spec)) = run.parameters.find(id) else { continue };
        if let Some(value) = run.parameters.value_at(at)
            && quick.parameters.assign(assignment).is_ok()
        {
            requested.push((spec.id, spec.format_value(value)));
        }
    }
    (quick, requested)
}

/// Sorts failures so that the smallest run, as measured by `size`, comes first. Ties go to the earlier violation, and then to the
/// run that the search planned first.
fn sort_failures(failures: &mut [ViolatingRun], size: &dyn Fn(&Run) -> usize) {
    failures.order_by(|failure| (size(&failure.run), failure.violation.at, failure.job_number));
}
