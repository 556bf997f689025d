//! One run of a search. A job can be done on any thread, and in slices.

use super::adversary::Adversary;
use super::corpus::NovelStateVisit;
use super::novelty::FeatureExtractor;
use super::origin::BranchPoint;
use super::single_faults::{self, SingleFaultCandidate};
use super::trigger::TriggerWatcher;
use super::{CandidateRunGenerator, ExecutionUntilViolation, SearchAttemptResult, SearchGoal};
use crate::report::RunExecution;
use crate::run::Run;
use sim::command::{Command, TimedCommand};
use sim::random::KeyedRng;
use sim::time::{RunPosition, Span, Time};
use std::sync::Arc;

/// The maximum number of events for which an adversary injects faults, counted from the branch point.
const MAX_EVENTS_PER_ADVERSARY_RUN: u64 = 50_000;
/// An adversary stops injecting faults once the run has more than this many commands.
const MAX_EXPLORATION_COMMANDS: usize = 400;
/// The simulated time between samples of the cluster's state while the adversary is injecting faults. A sample is also taken
/// whenever a node does something that it has not done recently.
const STATE_SAMPLE_INTERVAL: Span = Span::millis(200);

/// The run that a search job is to execute, according to its strategy.
pub(super) enum JobPlan {
    /// The [`CandidateRunGenerator::candidate_run`] with this number.
    GeneratedRun(CandidateRunGenerator, u64),
    SingleFault(SingleFaultCandidate),
    AdversarialExploration(ExplorationPlan),
}

/// The plan for an exploration: a run that continues from a branch point while an adversary injects faults, after which all
/// faults are healed.
pub(super) struct ExplorationPlan {
    pub branch_point: Arc<BranchPoint>,
    pub adversary_policy_seed: u64,
    pub rng: KeyedRng,
    /// How long the adversary keeps injecting faults after the branch point, in simulated time.
    pub adversary_active_duration: Span,
    /// How long clients use the cluster after all faults have healed.
    pub workload_duration_after_heal: Span,
}

/// A run in which an [`Adversary`] is currently injecting faults, with the helpers that watch it and sample its states.
struct ActiveExploration {
    execution: RunExecution,
    trigger_watcher: TriggerWatcher,
    adversary: Adversary,
    feature_extractor: FeatureExtractor,
    /// The simulated time at which the adversary stops injecting faults.
    faults_end_at: Time,
    next_state_sample_at: Time,
}

enum SearchJobPhase {
    NotStarted,
    /// Replaying an earlier run up to the branch point at which this job starts.
    ReplayingToBranchPoint(RunExecution),
    Exploring(Box<ActiveExploration>),
    /// Running to the end without adding more commands, while checking for the violation that the search is looking for.
    CheckingGoal(ExecutionUntilViolation),
    /// Rerunning a failing run from the start, to confirm that it also fails when a user replays it. The failure was found by
    /// adding faults to a run in progress.
    ReplayingToConfirmFailure(ExecutionUntilViolation),
    Done,
}

/// One run of a failure search, which can be executed on any thread. [`FailureSearch::next_job`](super::FailureSearch::next_job)
/// hands these out.
pub struct SearchJob {
    goal: SearchGoal,
    plan: JobPlan,
    phase: SearchJobPhase,
    /// The number of events before the branch point, which the job inherits from an earlier run. They are left out of the job's
    /// event count.
    events_before_branch_point: u64,
    result: SearchJobResult,
}

/// What a [`SearchJob`] found, for [`FailureSearch::record_job_result`](super::FailureSearch::record_job_result).
pub struct SearchJobResult {
    pub(super) attempt_result: SearchAttemptResult,
    /// The cluster states that the job visited, if it ran under the fault-injecting adversary. Later jobs can continue from them.
    pub(super) exploration_record: Option<ExplorationRecord>,
    /// Every single fault that can be injected into the base run. A later job tries each one on its own. Empty except for job 0,
    /// which executes the base run.
    pub(super) base_run_single_faults: Vec<SingleFaultCandidate>,
}

/// The cluster states that a run visited while the adversary was injecting faults, with what is needed to branch off from them
/// later.
pub(super) struct ExplorationRecord {
    pub run: Run,
    pub branch_point: Arc<BranchPoint>,
    pub adversary_policy_seed: u64,
    pub visited_states: Vec<NovelStateVisit>,
}

impl From<SearchAttemptResult> for SearchJobResult {
    fn from(attempt_result: SearchAttemptResult) -> Self {
        Self { attempt_result, exploration_record: None, base_run_single_faults: Vec::new() }
    }
}

impl SearchJob {
    pub(super) fn new(number: u64, goal: SearchGoal, plan: JobPlan) -> Self {
        let result = SearchAttemptResult { number, events: 0, found: None }.into();
        Self { goal, plan, phase: SearchJobPhase::NotStarted, events_before_branch_point: 0, result }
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
    pub(super) fn advance_and_check_done(&mut self, max_events: u64) -> bool {
        self.phase = match std::mem::replace(&mut self.phase, SearchJobPhase::Done) {
            SearchJobPhase::NotStarted => match &self.plan {
                JobPlan::GeneratedRun(hunt, number) => SearchJobPhase::CheckingGoal(
                    ExecutionUntilViolation::new(hunt.candidate_run(*number), self.goal),
                ),
                JobPlan::SingleFault(SingleFaultCandidate { branch_point: start_point, .. })
                | JobPlan::AdversarialExploration(ExplorationPlan { branch_point: start_point, .. }) => {
                    SearchJobPhase::ReplayingToBranchPoint(start_point.resume_from_nearest_snapshot())
                }
            },
            SearchJobPhase::ReplayingToBranchPoint(execution) => {
                self.replay_to_branch_point(execution, max_events)
            }
            SearchJobPhase::Exploring(explorer) => self.advance_exploration(explorer, max_events),
            SearchJobPhase::CheckingGoal(mut check) => match check.advance_and_check_done(max_events) {
                true => self.finish_checking(check),
                false => SearchJobPhase::CheckingGoal(check),
            },
            SearchJobPhase::ReplayingToConfirmFailure(mut check) => {
                match check.advance_and_check_done(max_events) {
                    true => self.finish_with_outcome(check),
                    false => SearchJobPhase::ReplayingToConfirmFailure(check),
                }
            }
            SearchJobPhase::Done => SearchJobPhase::Done,
        };
        matches!(self.phase, SearchJobPhase::Done)
    }

    fn replay_to_branch_point(&mut self, mut execution: RunExecution, max_events: u64) -> SearchJobPhase {
        match &self.plan {
            JobPlan::SingleFault(fault)
                if fault.branch_point.replay_towards_branch_point(&mut execution, max_events) =>
            {
                self.events_before_branch_point = execution.event_count().0;
                execution.add_commands(fault.commands.clone());
                SearchJobPhase::CheckingGoal(ExecutionUntilViolation::resume(execution, self.goal))
            }
            JobPlan::AdversarialExploration(plan)
                if plan.branch_point.replay_towards_branch_point(&mut execution, max_events) =>
            {
                self.events_before_branch_point = execution.event_count().0;
                let (start_point, adversary_policy_seed) =
                    (Arc::clone(&plan.branch_point), plan.adversary_policy_seed);
                self.result.exploration_record = Some(ExplorationRecord {
                    run: start_point.run.clone(),
                    branch_point: start_point,
                    adversary_policy_seed,
                    visited_states: Vec::new(),
                });
                SearchJobPhase::Exploring(Box::new(ActiveExploration {
                    trigger_watcher: TriggerWatcher::new(&execution),
                    adversary: Adversary::new(&execution, adversary_policy_seed, plan.rng),
                    feature_extractor: FeatureExtractor::default(),
                    faults_end_at: (execution.now() + plan.adversary_active_duration)
                        .min(execution.run().end),
                    next_state_sample_at: execution.now(),
                    execution,
                }))
            }
            _ => SearchJobPhase::ReplayingToBranchPoint(execution),
        }
    }

    fn advance_exploration(
        &mut self,
        mut explorer: Box<ActiveExploration>,
        max_events: u64,
    ) -> SearchJobPhase {
        let (JobPlan::AdversarialExploration(plan), Some(explored)) =
            (&self.plan, &mut self.result.exploration_record)
        else {
            return SearchJobPhase::Done;
        };
        let ActiveExploration {
            execution,
            trigger_watcher,
            adversary,
            feature_extractor,
            faults_end_at,
            next_state_sample_at,
        } = &mut *explorer;
        for _ in 0..max_events {
            let is_spent = execution.event_count().0 - self.events_before_branch_point
                > MAX_EVENTS_PER_ADVERSARY_RUN
                || execution.run().commands.len() > MAX_EXPLORATION_COMMANDS;
            if is_spent || execution.poll_reached(RunPosition::end_of(*faults_end_at), 1) {
                explored.run = execution.run().clone();
                let heal = TimedCommand::new(execution.position_for_new_command(), Command::Heal(Vec::new()));
                execution.add_commands(vec![heal]);
                execution.stop_at(execution.now() + plan.workload_duration_after_heal);
                return SearchJobPhase::CheckingGoal(ExecutionUntilViolation::resume(
                    explorer.execution,
                    self.goal,
                ));
            }
            let (run_position, triggers) =
                (execution.simulation().moment(), trigger_watcher.poll_triggers(execution));
            if run_position.at >= *next_state_sample_at
                || triggers.iter().any(|trigger| !trigger.is_routine && trigger.actor.is_node())
            {
                *next_state_sample_at = run_position.at + STATE_SAMPLE_INTERVAL;
                explored.visited_states.push(NovelStateVisit {
                    run_position,
                    novelty_feature_hashes: feature_extractor.sample_novel_features(execution),
                });
            }
            adversary.react_to_triggers(&triggers, execution);
        }
        SearchJobPhase::Exploring(explorer)
    }

    fn finish_checking(&mut self, finished_attempt: ExecutionUntilViolation) -> SearchJobPhase {
        match &self.plan {
            JobPlan::GeneratedRun(_, 0) if finished_attempt.violation().is_none() => {
                self.result.base_run_single_faults =
                    single_faults::list_single_faults(&finished_attempt.execution);
            }
            JobPlan::AdversarialExploration(_) | JobPlan::SingleFault(_)
                if finished_attempt.violation().is_some() =>
            {
                self.result.attempt_result.events +=
                    finished_attempt.event_count() - std::mem::take(&mut self.events_before_branch_point);
                return SearchJobPhase::ReplayingToConfirmFailure(ExecutionUntilViolation::new(
                    finished_attempt.run,
                    self.goal,
                ));
            }
            _ => {}
        }
        self.finish_with_outcome(finished_attempt)
    }

    fn finish_with_outcome(&mut self, finished_attempt: ExecutionUntilViolation) -> SearchJobPhase {
        self.result.attempt_result.events += finished_attempt.event_count() - self.events_before_branch_point;
        let (run, broken) = finished_attempt.into_run_and_violation();
        self.result.attempt_result.found = broken.map(|broken| (run, broken));
        SearchJobPhase::Done
    }
}
