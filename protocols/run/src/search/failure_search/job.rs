//! One run of a search. A job can be done on any thread, and in slices.

use super::corpus::NovelStateVisit;
use super::drill::{Drill, DrillPlan};
use super::exploration::Exploration;
use super::origin::BranchPoint;
use super::small_cases::{self, Fault, Listing};
use super::{CandidateRunGenerator, ExecutionUntilViolation, SearchAttemptResult, SearchGoal, scenario};
use crate::report::RunExecution;
use crate::run::Run;
use serde::{Deserialize, Serialize};
use sim::command::TimedCommand;
use sim::lab::parameter::Parameters;
use sim::time::{RunPosition, Span};
use sim::trace::coverage::Coverage;
use std::sync::Arc;

/// What a job runs.
pub(super) enum JobPlan {
    Candidate(Run),
    SmallCase(Run, Option<Listing>),
    Exploration(Arc<BranchPoint>, ExplorationPlan),
    Drill(DrillPlan),
}

/// How an adversary treats a run from its branch point on.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct ExplorationPlan {
    /// Determines the adversary's habits.
    pub policy_seed: u64,
    /// Determines its individual choices.
    pub seed: u64,
    /// How long it injects faults, in simulated time.
    pub fault_phase: Span,
    /// Whether to simulate the full recovery time after the faults, instead of only its first few hundred events.
    pub recovers_fully: bool,
    /// Whether the only fault is one outage of a node.
    pub is_single_outage: bool,
}

/// What a job has learnt that later jobs build on.
#[derive(Default, Serialize, Deserialize)]
pub(super) enum Findings {
    #[default]
    Nothing,
    /// The first requests of the run that the search started from.
    Requests(Vec<TimedCommand>),
    /// The faults that could follow a small case's last one, unless they were not listed or are too many.
    NextFaults(Option<Vec<Fault>>),
    /// The states that an exploration visited, and its commands.
    States {
        commands: Vec<TimedCommand>,
        visits: Vec<NovelStateVisit>,
        tenures: Vec<super::novelty::Tenure>,
        /// Whether the run is still the same as its origin up to the branch point.
        keeps_origin: bool,
    },
}

enum Phase {
    NotStarted,
    Listing(RunExecution, Vec<Fault>),
    Exploring(Box<Exploration>),
    Drilling(Box<Drill>),
    Checking(ExecutionUntilViolation),
    /// Replays a failure from the start, so that a reported run never depends on a snapshot.
    Confirming(ExecutionUntilViolation),
    Done,
}

/// One run of a search, which can be done on any thread.
pub struct SearchJob {
    goal: SearchGoal,
    /// The settings of the run that the search started from.
    base_parameters: Parameters,
    pub(super) plan: JobPlan,
    phase: Phase,
    /// The events of the current execution that were not simulated for this job, because they came before its branch point.
    inherited_events: u64,
    result: SearchJobResult,
}

/// The outcome of a [`SearchJob`].
pub struct SearchJobResult {
    pub(super) attempt_result: SearchAttemptResult,
    pub(super) findings: Findings,
    /// Why the run could not be checked, if that must keep the search from passing.
    pub(super) doubt: Option<String>,
    /// Whether no client sent a request, although the lab has requests.
    pub(super) is_idle: bool,
    /// What the run exercised, including the part before its branch point.
    pub(super) coverage: Coverage,
}

impl SearchJobResult {
    /// The result of a job that panicked.
    pub fn panicked(number: u64) -> Self {
        let doubt =
            "The simulation of a run crashed. This is a bug in the lab or in Potholes, so please report it.";
        Self {
            doubt: Some(doubt.to_owned()),
            ..SearchAttemptResult { number, events: 1, found: None }.into()
        }
    }

    pub(crate) fn attempt_mut(&mut self) -> &mut SearchAttemptResult {
        &mut self.attempt_result
    }
}

impl From<SearchAttemptResult> for SearchJobResult {
    fn from(attempt_result: SearchAttemptResult) -> Self {
        Self {
            attempt_result,
            findings: Findings::Nothing,
            doubt: None,
            is_idle: false,
            coverage: Coverage::default(),
        }
    }
}

impl SearchJob {
    pub(super) fn new(number: u64, candidates: &CandidateRunGenerator, plan: JobPlan) -> Self {
        Self {
            goal: candidates.goal,
            base_parameters: candidates.base_run.parameters.clone(),
            plan,
            phase: Phase::NotStarted,
            inherited_events: 0,
            result: SearchAttemptResult { number, events: 0, found: None }.into(),
        }
    }

    /// The job's position in its search, from 0.
    pub fn job_number(&self) -> u64 {
        self.result.attempt_result.number
    }

    /// Runs the job to completion and returns its result.
    pub fn run_to_completion(mut self) -> SearchJobResult {
        while !self.advance_and_check_done(u64::MAX) {}
        self.result
    }

    /// Simulates about `max_events` more events. Returns whether the job is done.
    pub(crate) fn advance_and_check_done(&mut self, max_events: u64) -> bool {
        self.phase = match std::mem::replace(&mut self.phase, Phase::Done) {
            Phase::NotStarted => match &self.plan {
                JobPlan::SmallCase(run, Some(_)) => Phase::Listing(RunExecution::new(run), Vec::new()),
                JobPlan::Candidate(run) | JobPlan::SmallCase(run, None) => {
                    Phase::Checking(ExecutionUntilViolation::new(run.clone(), self.goal))
                }
                JobPlan::Drill(plan) => Phase::Drilling(Box::new(Drill::new(plan, self.goal))),
                JobPlan::Exploration(origin, plan) => {
                    Phase::Exploring(Box::new(Exploration::new(origin, *plan)))
                }
            },
            Phase::Listing(execution, faults) => self.list_faults(execution, faults, max_events),
            Phase::Exploring(mut exploration) => match exploration.advance(max_events) {
                false => Phase::Exploring(exploration),
                true => {
                    let outcome = exploration.finish();
                    (self.inherited_events, self.result.findings) =
                        (outcome.inherited_events, outcome.findings);
                    self.result.attempt_result.events += outcome.discarded_events;
                    Phase::Checking(ExecutionUntilViolation::resume(outcome.execution, self.goal))
                }
            },
            Phase::Drilling(mut drill) => match drill.advance(max_events) {
                false => Phase::Drilling(drill),
                true => Phase::Checking(ExecutionUntilViolation::resume(drill.finish(), self.goal)),
            },
            Phase::Checking(mut check) => match check.advance_and_check_done(max_events) {
                true => self.finish_checking(check),
                false => Phase::Checking(check),
            },
            Phase::Confirming(mut check) => match check.advance_and_check_done(max_events) {
                true => self.finish(check),
                false => Phase::Confirming(check),
            },
            Phase::Done => Phase::Done,
        };
        matches!(self.phase, Phase::Done)
    }

    fn list_faults(&mut self, mut execution: RunExecution, mut faults: Vec<Fault>, max_events: u64) -> Phase {
        let JobPlan::SmallCase(run, Some(listing)) = &self.plan else { return Phase::Done };
        let classes = run.lab().faults(&run.parameters);
        if execution.simulation().moment() < listing.from {
            if !execution.poll_reached(listing.from, max_events) {
                return Phase::Listing(execution, faults);
            }
            listing.add_initial_faults(&execution, &classes, &mut faults);
        }
        for _ in 0..max_events {
            let events = execution.event_count();
            let has_ended = execution.poll_reached(RunPosition::end_of(listing.until), 1);
            let has_room = execution.event_count() == events
                || listing.add_faults_after_event(&execution, &classes, &mut faults);
            if has_ended || !has_room {
                self.result.findings = Findings::NextFaults(has_room.then_some(faults));
                return Phase::Checking(ExecutionUntilViolation::resume(execution, self.goal));
            }
        }
        Phase::Listing(execution, faults)
    }

    fn finish_checking(&mut self, check: ExecutionUntilViolation) -> Phase {
        match &self.plan {
            JobPlan::Candidate(_) if self.job_number() == 0 => {
                self.result.findings = Findings::Requests(small_cases::sample_requests(&check.execution));
            }
            JobPlan::SmallCase(_, None) => self.result.findings = Findings::NextFaults(None),
            JobPlan::Exploration(..) | JobPlan::Drill(_) if check.violation().is_some() => {
                self.result.attempt_result.events +=
                    check.event_count() - std::mem::take(&mut self.inherited_events);
                return Phase::Confirming(ExecutionUntilViolation::new(check.run, self.goal));
            }
            _ => {}
        }
        self.finish(check)
    }

    fn finish(&mut self, check: ExecutionUntilViolation) -> Phase {
        self.result.attempt_result.events += check.event_count() - self.inherited_events;

        // A search pushes its other runs to extremes, so it is no news if one of those is cut short or is too hard to check.
        let is_usual =
            matches!(&self.plan, JobPlan::Candidate(run) if run.parameters == self.base_parameters);
        let has_lapsed = || check.execution.simulation().doubts().iter().any(|doubt| !doubt.is_premature);
        if check.violation().is_none() && (is_usual || check.lab_error().is_some() || has_lapsed()) {
            self.result.doubt = check.doubt();
        }

        self.result.is_idle = check.execution.trace().timeline.operations.is_empty()
            && check.lab_error().is_none()
            && check.run.lab().verbs().iter().any(|verb| verb.client);
        self.result.coverage = check.execution.coverage().clone();
        let (run, violation) = check.into_run_and_violation();
        let violation = violation.filter(|it| !scenario::is_excused_by_load(&self.base_parameters, &run, it));
        self.result.attempt_result.found = violation.map(|violation| (run, violation));
        Phase::Done
    }
}
