//! Searches for a run that violates a guarantee, and shrinks it.
//!
//! [`FailureSearch`] is the whole search, which `potholes break`, the window, lessons and grading all use. Each of its runs draws
//! its own sizes and workload (`scenario`). The `planner` divides the effort among four strategies:
//!
//! - *Candidates* ([`CandidateRunGenerator::candidate_run`]) are full-length runs, each determined by a number alone: the lab's
//!   [fault scripts](sim::Protocol::fault_scripts), and then runs with random faults ([`sim::command::chaos`]).
//! - An `exploration` is a short run under an `adversary`. Following its `policy`, that makes `moves` in reaction to `trigger`s
//!   such as a change of `roles`, and revives `late_messages`. Runs that reach a new kind of state (`novelty`) are kept in a
//!   `corpus`, and later runs fork from them (`origin`).
//! - `small_cases` have one or two requests, and try every placement of up to three faults.
//! - A `drill` gives a program long outages, bursts of requests and very old messages. Some drills are aimed at a `situation`.
//!
//! [`Shrinker`] then reduces a failing run, one attempt at a time, to a smaller one that still fails. For an interpreted
//! program, `program_shrinker` makes the most promising of those `edits` within a budget, and `attempts` tests them.

mod adversary;
mod attempts;
mod clocks;
mod corpus;
mod coverage;
pub(crate) mod delta_debugging;
mod drill;
mod driver;
mod edits;
mod exploration;
mod job;
mod late_messages;
mod messages;
mod moves;
mod novelty;
mod origin;
mod planner;
mod policy;
mod program_shrinker;
pub mod relevant_potholes;
mod roles;
mod scenario;
mod schedule;
mod shrink;
mod situation;
mod small_cases;
mod trigger;
mod workers;

pub(crate) use driver::slowdown;
pub use driver::{FailureSearch, SearchProgress};
pub(crate) use edits::expand_random_faults_to_commands;
pub use job::{SearchJob, SearchJobResult};
pub use shrink::{ShrinkStats, Shrinker};
pub use small_cases::{MAX_EVENTS_FOR_EXHAUSTIVE_SEARCH, SingleFaultCoverage};
pub use {
    coverage::CoverageReport, coverage::LineRange, driver::SearchBudget, program_shrinker::ProgramShrinker,
    scenario::Variation, scenario::describe_changed_settings, scenario::has_automatic_load,
    scenario::is_excused_by_load, situation::Situation, small_cases::CoveredCase,
    small_cases::describe_coverage, workers::SearchCoordinator, workers::SearchWorker,
    workers::SearchWorkerError,
};

use crate::report::{DEFAULT_CHECKER_STEP_BUDGET, RunExecution, run_checkers_to_completion};
use crate::run::{MAX_RUN_LENGTH, Run};
use crate::verdict::guarantee_status::{GuaranteeStatus, ViolationCause, attribute_violation};
use sim::command::TimedCommand;
use sim::command::chaos::ChaosLevel;
use sim::environment::random::{KeyedRng, RandomPurpose};
use sim::ids::{ActorId, EventId};
use sim::lab::{InvariantMode, Lab};
use sim::names::NameKind;
use sim::time::{RunPosition, Time};
use sim::trace::Trace;
use std::sync::Arc;

/// Identifies the sequence of runs that a search makes. It rises whenever that sequence changes, so two grading reports with the
/// same number tested programs alike.
pub const GENERATOR_VERSION: u32 = 7;

/// The property that a search tries to violate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchGoal {
    /// Look for a violation of any guarantee that the lab promises, or of any of its safety invariants.
    AnyViolation,
    /// The guarantee with this ID, such as `linearizable`.
    Guarantee(&'static str),
    /// The invariant at this index in the lab's list.
    Invariant(usize),
    /// The guarantee with this ID, whether or not the settings offer it.
    Anomaly(&'static str),
}

/// A name that is neither a guarantee the lab claims nor one of its invariants.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the lab “{lab}” has no guarantee called “{name}”. Choose one of {valid_names}, or “any”")]
pub struct UnknownGoalError {
    lab: &'static str,
    name: String,
    valid_names: String,
}

impl SearchGoal {
    /// Parses the name of a guarantee or an invariant, or `any`. Hyphens may replace spaces.
    ///
    /// # Errors
    /// If there is no such name. The error lists the valid ones.
    pub fn parse(run: &Run, name: &str) -> Result<Self, UnknownGoalError> {
        let lab = run.lab();
        if name == "any" {
            return Ok(SearchGoal::AnyViolation);
        }
        let current = lab.names().current_id(NameKind::Guarantee, name);
        let is_named = |id| sim::names::is_same_name(id, current);
        let claims = lab.claims(&run.parameters);
        if let Some(claim) = claims.iter().find(|claim| is_named(claim.guarantee)) {
            return Ok(SearchGoal::Guarantee(claim.guarantee));
        }
        let always = |at: &usize| lab.invariants()[*at].mode == InvariantMode::Always;
        let found =
            (0..lab.invariants().len()).filter(always).find(|at| is_named(lab.invariants()[*at].name));
        if let Some(at) = found {
            return Ok(SearchGoal::Invariant(at));
        }
        let mut known: Vec<String> = claims.iter().map(|claim| claim.guarantee.to_owned()).collect();
        for at in (0..lab.invariants().len()).filter(always) {
            let name = lab.invariants()[at].name.to_owned();
            if !known.contains(&name) {
                known.push(name);
            }
        }
        let name = name.chars().take(60).collect();
        Err(UnknownGoalError { lab: lab.about().id, name, valid_names: known.join(", ") })
    }

    /// Returns the goal's display name, such as "Linearizability", or "any guarantee" for [`SearchGoal::AnyViolation`].
    pub fn title(self, lab: &'static dyn Lab) -> std::borrow::Cow<'static, str> {
        match self {
            SearchGoal::AnyViolation => self.guarantee_id(lab).into(),
            _ => crate::verdict::guarantees::describe_guarantee(lab, self.guarantee_id(lab)).title,
        }
    }

    /// Returns the guarantee's ID or the invariant's name. For [`SearchGoal::AnyViolation`], returns "any guarantee".
    pub fn guarantee_id(self, lab: &'static dyn Lab) -> &'static str {
        match self {
            SearchGoal::AnyViolation => "any guarantee",
            SearchGoal::Guarantee(name) | SearchGoal::Anomaly(name) => name,
            SearchGoal::Invariant(at) => lab.invariants().get(at).map_or("", |invariant| invariant.name),
        }
    }
}

/// A violation that a search found.
#[derive(Clone, Debug, PartialEq)]
pub struct FoundViolation {
    /// The violated property, which shrinking must preserve.
    pub goal: SearchGoal,
    /// The time of the violation.
    pub at: Time,
    /// The event at which the violation occurred.
    pub event: EventId,
    /// A description of the violation.
    pub sentence: String,
    /// The pothole, fault or setting that the violation is attributed to.
    pub blame: ViolationCause,
}

/// The result of one attempt in a search.
#[derive(Clone, Debug)]
pub struct SearchAttemptResult {
    /// The attempt's position in its search, from 0.
    pub number: u64,
    /// The number of events simulated.
    pub events: u64,
    /// The failing run and its violation, if the attempt found one.
    pub found: Option<(Run, FoundViolation)>,
}

/// Generates and executes numbered candidate runs, each with different faults, in search of a violation.
#[derive(Clone, Debug)]
pub struct CandidateRunGenerator {
    base_run: Run,
    goal: SearchGoal,
    /// The lab's fault scripts, which are the candidates from number 1 on.
    scripts: Arc<[Vec<TimedCommand>]>,
    variation: Variation,
}

/// The number of events between checks of the invariants. Checking during the run lets a failing run stop early.
const EVENTS_PER_INVARIANT_CHECK: u64 = 4_000;
/// The maximum number of events in one run of a search. A run that exceeds it, such as one caught in a message storm, is
/// abandoned.
const MAX_EVENTS_PER_CANDIDATE: u64 = 2_000_000;
/// The minimum number of events between checks of the guarantees, because each check reads the whole history.
const MIN_EVENTS_BETWEEN_GUARANTEE_CHECKS: u64 = 20_000;

impl CandidateRunGenerator {
    /// Creates a generator of runs that have the lab, parameters and commands of `base_run` and are checked against `goal`.
    /// Only a run of one of the lab's fault scripts can last longer than `base_run`.
    pub fn new(base_run: &Run, goal: SearchGoal) -> Self {
        Self::with_variation(base_run, goal, Variation::none())
    }

    pub(crate) fn with_variation(base_run: &Run, goal: SearchGoal, variation: Variation) -> Self {
        let mut base_run = base_run.clone();
        base_run.commands = crate::run::enabled_commands(&base_run.commands);
        let scripts = base_run.lab().fault_scripts(&base_run.parameters).into();
        Self { base_run, goal, scripts, variation }
    }

    /// The property that the search tries to violate.
    pub fn goal(&self) -> SearchGoal {
        self.goal
    }

    /// Returns the candidate run with this number, which determines it completely.
    pub fn candidate_run(&self, number: u64) -> Run {
        let seed = (self.base_run.seed + number / 2) % crate::run::SEED_UPPER_BOUND;
        let mut run = self.base_run.with_seed(seed);
        if number == 0 {
            // The base run may already fail.
            return run;
        }
        if let Some(script) = usize::try_from(number - 1).ok().and_then(|index| self.scripts.get(index)) {
            // Random faults would disturb the situation that the script sets up.
            run.chaos = ChaosLevel::None;
            run.end = script.iter().map(|timed| timed.at.at).fold(run.end, Time::max).min(MAX_RUN_LENGTH);
            run.commands.extend(script.iter().filter(|timed| timed.at.at <= MAX_RUN_LENGTH).cloned());
            run.sort_commands();
            return run;
        }
        if number.is_multiple_of(2) {
            run.seed = rng_for(run.seed, "candidate", number).random_below(1_000_000);
            run = self.variation.draw(&run, &mut rng_for(run.seed, "scenario", number));
        }
        let chaos = match number / 2 % 4 {
            0 | 2 => ChaosLevel::High,
            1 => ChaosLevel::Medium,
            _ => ChaosLevel::Low,
        };
        run.chaos = self.base_run.chaos.max(chaos);
        run
    }

    /// Executes the candidate with this number.
    pub fn run_candidate(&self, number: u64) -> SearchAttemptResult {
        let plan = job::JobPlan::Candidate(self.candidate_run(number));
        SearchJob::new(number, self, plan).run_to_completion().attempt_result
    }
}

/// Executes a run until it violates the goal or ends. Returns any violation and the number of events simulated.
pub fn run_until_violation(run: &Run, goal: SearchGoal) -> (Option<FoundViolation>, u64) {
    let mut look = ExecutionUntilViolation::new(run.clone(), goal);
    while !look.advance_and_check_done(u64::MAX) {}
    let events = look.event_count();
    (look.into_run_and_violation().1, events)
}

/// A simulation of a run that stops early if it violates a given guarantee or invariant.
pub struct ExecutionUntilViolation {
    run: Run,
    property_to_violate: SearchGoal,
    execution: RunExecution,
    event_count_at_last_check: u64,
    is_done: bool,
    violation: Option<FoundViolation>,
}

impl ExecutionUntilViolation {
    /// Creates an execution at time zero.
    pub fn new(run: Run, goal: SearchGoal) -> Self {
        Self::resume(RunExecution::new(&run), goal)
    }

    /// What the run has exercised so far.
    pub fn coverage(&self) -> &sim::trace::coverage::Coverage {
        self.execution.coverage()
    }

    /// Wraps an execution that is already under way, so that it continues until it violates `property_to_violate` or ends.
    fn resume(mut execution: RunExecution, property_to_violate: SearchGoal) -> Self {
        execution.set_max_events(MAX_EVENTS_PER_CANDIDATE);
        let run = execution.run().clone();
        Self {
            run,
            property_to_violate,
            execution,
            event_count_at_last_check: 0,
            is_done: false,
            violation: None,
        }
    }

    /// Simulates about `events` more events. Returns true once the property being checked has been violated or the run has ended.
    pub fn advance_and_check_done(&mut self, events: u64) -> bool {
        let mut left = events;
        while !self.is_done && left > 0 {
            let ended = self.execution.poll_run_ended(EVENTS_PER_INVARIANT_CHECK);
            left = left.saturating_sub(EVENTS_PER_INVARIANT_CHECK);
            let events = self.execution.event_count().0;
            if ended {
                self.execution.poll_verdicts_done(DEFAULT_CHECKER_STEP_BUDGET);
            }
            self.violation = first_invariant_violation(&self.execution, &self.run, self.property_to_violate);
            let asks = !matches!(self.property_to_violate, SearchGoal::Invariant(_))
                && (ended || events >= self.event_count_at_last_check + MIN_EVENTS_BETWEEN_GUARANTEE_CHECKS);
            if self.violation.is_none() && asks {
                self.event_count_at_last_check = events;
                self.execution.poll_verdicts_done(DEFAULT_CHECKER_STEP_BUDGET / 100);
                self.violation = first_guarantee_violation(&self.execution, self.property_to_violate);
            }
            self.is_done = ended || self.violation.is_some();
        }
        self.is_done
    }

    /// The number of events simulated so far.
    pub fn event_count(&self) -> u64 {
        self.execution.event_count().0
    }

    /// Whether the run is known to satisfy the property being checked. That requires it to have reached its end without a
    /// violation, and the checkers to have reached a verdict.
    pub fn has_passed_conclusively(&self) -> bool {
        self.is_done && self.violation.is_none() && self.doubt().is_none()
    }

    /// Says why the run may have an undetected violation: it was cut short, or a guarantee has no verdict.
    fn doubt(&self) -> Option<String> {
        if let Some(error) = self.lab_error() {
            let replay = crate::search::sweep::replay_command_line(&self.run);
            return Some(format!(
                "A run was stopped, because {}. To see that run, use `{replay}`.",
                error.description
            ));
        }
        if let Some(reason) = self.execution.stop_reason() {
            return Some(format!(
                "A run did not reach its end: {reason}. Try a shorter run, or fewer messages."
            ));
        }

        let status = self.undecided_guarantee()?;
        let title = crate::verdict::guarantees::describe_guarantee(self.run.lab(), status.guarantee).title;
        let reason = status.doubt.map(|doubt| doubt.reason).or_else(|| self.execution.uncheckable_reason());
        let reason = reason.unwrap_or_else(|| {
            "Its checker ran out of time. Try a shorter run, or fewer clients.".to_owned()
        });
        Some(format!("A run has no verdict for {title}. {reason}"))
    }

    fn undecided_guarantee(&self) -> Option<GuaranteeStatus> {
        let is_wanted = |status: &GuaranteeStatus| match self.property_to_violate {
            SearchGoal::AnyViolation => true,
            SearchGoal::Guarantee(name) | SearchGoal::Anomaly(name) => status.guarantee == name,
            SearchGoal::Invariant(_) => false,
        };
        let mut statuses = self.execution.guarantee_statuses().into_iter().filter(is_wanted);
        statuses.find(|status| status.counts_toward_run_failure() && status.holds.is_none())
    }

    /// See [`RunExecution::lab_error`].
    pub fn lab_error(&self) -> Option<&sim::lab::LabError> {
        self.execution.lab_error()
    }

    /// The violation found so far, if any. Its description may lack details that [`Self::into_run_and_violation`] adds.
    pub fn violation(&self) -> Option<&FoundViolation> {
        self.violation.as_ref()
    }

    /// Returns the run and its violation, if any. For a violated guarantee, the checkers first run to completion, so that the
    /// violation has its full description.
    pub fn into_run_and_violation(mut self) -> (Run, Option<FoundViolation>) {
        if let Some(FoundViolation {
            goal: goal @ (SearchGoal::Guarantee(_) | SearchGoal::Anomaly(_)), ..
        }) = self.violation
        {
            run_checkers_to_completion(&mut self.execution, DEFAULT_CHECKER_STEP_BUDGET);
            self.violation = first_guarantee_violation(&self.execution, goal);
        }
        (self.run, self.violation)
    }
}

/// A random stream for one `purpose` of the search.
pub(crate) fn rng_for(seed: u64, purpose: &str, number: u64) -> KeyedRng {
    KeyedRng::new(seed, RandomPurpose::RandomFaultInjection, sim::trace::digest::hash_of(purpose), number, 0)
}

/// Random choices.
pub(crate) trait Draw {
    fn one_in(&mut self, count: u64) -> bool;
    /// A number in `min..=max`, of which each binary order of magnitude is equally likely. `min` must be positive.
    fn log_uniform(&mut self, min: u64, max: u64) -> u64;
    fn node(&mut self, node_count: u16) -> ActorId;
    /// `items` must not be empty.
    fn pick<T: Copy>(&mut self, items: &[T]) -> T;
    /// Removes a random item. `items` must not be empty.
    fn take<T>(&mut self, items: &mut Vec<T>) -> T;
    fn shuffle<T>(&mut self, items: &mut [T]);
}

impl Draw for KeyedRng {
    fn log_uniform(&mut self, min: u64, max: u64) -> u64 {
        let low = min << self.random_below(u64::from((max / min).max(1).ilog2()) + 1);
        self.random_between(low, (2 * low).min(max + 1))
    }

    fn node(&mut self, node_count: u16) -> ActorId {
        ActorId::node(1 + self.random_below(node_count.into()) as u16)
    }

    fn one_in(&mut self, count: u64) -> bool {
        self.random_below(count) == 0
    }

    fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.random_below(items.len() as u64) as usize]
    }

    fn take<T>(&mut self, items: &mut Vec<T>) -> T {
        items.swap_remove(self.random_below(items.len() as u64) as usize)
    }

    fn shuffle<T>(&mut self, items: &mut [T]) {
        for last in (1..items.len()).rev() {
            items.swap(last, self.random_below(last as u64 + 1) as usize);
        }
    }
}

/// Returns the position in the run just before `event`. Earlier events that have the same timestamp come before this position.
fn moment_before_event(trace: &Trace, event: EventId) -> Option<RunPosition> {
    let at = trace.event(event)?.at;
    let first = trace.events.partition_point(|record| record.at < at) as u64;
    Some(RunPosition { at, after: u32::try_from(event.0.saturating_sub(first)).ok()? })
}

fn first_invariant_violation(
    execution: &RunExecution,
    run: &Run,
    goal: SearchGoal,
) -> Option<FoundViolation> {
    let wanted = |at: &usize| match goal {
        SearchGoal::AnyViolation => true,
        SearchGoal::Invariant(wanted) => wanted == *at,
        SearchGoal::Guarantee(_) | SearchGoal::Anomaly(_) => false,
    };
    let broken = |at: usize| Some((at, execution.invariant_statuses().get(at)?.broken.clone()?));
    let counts = |at: usize, event: EventId| {
        execution.violation_counts_as_failure(run.lab().invariants()[at].name, event)
    };
    let first = (0..run.lab().invariants().len())
        .filter(wanted)
        .filter_map(broken)
        .filter(|(at, (event, ..))| counts(*at, *event))
        .min_by_key(|(_, (event, ..))| *event);
    let (at, (event, time, sentence)) = first?;
    let blame = attribute_violation(run, execution.trace(), run.lab().invariants()[at].name, event);
    Some(FoundViolation {
        goal: SearchGoal::Invariant(at),
        at: time,
        event,
        sentence: sentence.to_string(),
        blame,
    })
}

fn first_guarantee_violation(execution: &RunExecution, goal: SearchGoal) -> Option<FoundViolation> {
    let wanted = |name: &str| match goal {
        SearchGoal::AnyViolation => true,
        SearchGoal::Guarantee(wanted) | SearchGoal::Anomaly(wanted) => wanted == name,
        SearchGoal::Invariant(_) => false,
    };
    let mut promises = execution.guarantee_statuses();
    let is_anomaly = matches!(goal, SearchGoal::Anomaly(_));
    promises
        .retain(|promise| (is_anomaly || promise.counts_toward_run_failure()) && wanted(promise.guarantee));
    let broken = promises.into_iter();
    let broken = broken.filter_map(|promise| Some((promise.guarantee, promise.broken?)));
    let (guarantee, breach) = broken.min_by_key(|(_, breach)| breach.event)?;
    let blame = attribute_violation(execution.run(), execution.trace(), guarantee, breach.event);
    let goal = if is_anomaly { goal } else { SearchGoal::Guarantee(guarantee) };
    Some(FoundViolation { goal, at: breach.at, event: breach.event, sentence: breach.sentence, blame })
}
