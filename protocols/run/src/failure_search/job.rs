//! One run of a search. A job can be done on any thread, and in slices.

use super::adversary::Adversary;
use super::corpus::VisitedState;
use super::novelty::StateFeatureSampler;
use super::origin::ExplorationStartPoint;
use super::single_faults::{self, SingleFaultCandidate};
use super::trigger::TriggerWatcher;
use super::{CandidateRunGenerator, GoalCheckedExecution, SearchAttemptResult, SearchGoal};
use crate::report::RunExecution;
use crate::run::Run;
use sim::command::{Command, TimedCommand};
use sim::random::KeyedRng;
use sim::time::{RunPosition, Span, Time};
use std::sync::Arc;

/// An adversary stops after this many events, or when the run has this many commands.
const MAX_EXPLORATION_EVENTS: u64 = 50_000;
const MAX_EXPLORATION_COMMANDS: usize = 400;
/// The cluster's state is sampled this often, and after every trigger that is not routine.
const STATE_SAMPLE_INTERVAL: Span = Span::millis(200);

/// The run that a search job is to execute, according to its strategy.
pub(super) enum SearchJobPlan {
    /// The [`CandidateRunGenerator::candidate_run`] with this number.
    GeneratedRun(CandidateRunGenerator, u64),
    SingleFault(SingleFaultCandidate),
    Exploration(ExplorationPlan),
}

/// A run that continues from an origin under an adversary, and then recovers.
pub(super) struct ExplorationPlan {
    pub origin: Arc<ExplorationStartPoint>,
    pub adversary_policy_seed: u64,
    pub rng: KeyedRng,
    /// How long the adversary is active.
    pub adversary_active_duration: Span,
    /// How long clients use the cluster after all faults have healed.
    pub recovery_duration: Span,
}

/// An [`Exploration`] in progress.
struct ActiveExploration {
    execution: RunExecution,
    trigger_watcher: TriggerWatcher,
    adversary: Adversary,
    feature_sampler: StateFeatureSampler,
    /// When the adversary stops.
    faults_end_at: Time,
    next_sample_at: Time,
}

enum SearchJobPhase {
    Planned,
    /// Replaying to the origin.
    ReplayingToOrigin(RunExecution),
    Exploring(Box<ActiveExploration>),
    /// Running to the end with no further commands, while checking the goal.
    CheckingGoal(GoalCheckedExecution),
    /// Replaying a failure from the start, exactly as a user would.
    ConfirmingFailure(GoalCheckedExecution),
    Done,
}

/// A run that [`FailureSearch::next_job`](super::FailureSearch::next_job) has asked for.
pub struct SearchJob {
    goal: SearchGoal,
    plan: SearchJobPlan,
    phase: SearchJobPhase,
    /// The number of events that were replayed to reach the origin. They are not charged to this job.
    events_before_origin: u64,
    result: SearchJobResult,
}

/// What a [`SearchJob`] found, for [`FailureSearch::record_job_result`](super::FailureSearch::record_job_result).
pub struct SearchJobResult {
    pub(super) attempt: SearchAttemptResult,
    /// The states that the job visited, if it was an exploration.
    pub(super) exploration_record: Option<ExplorationRecord>,
    /// The single faults of the base run. Only job 0 lists them.
    pub(super) base_run_single_faults: Vec<SingleFaultCandidate>,
}

/// The states that an exploration visited.
pub(super) struct ExplorationRecord {
    pub run: Run,
    pub origin: Arc<ExplorationStartPoint>,
    pub adversary_policy_seed: u64,
    pub visited_states: Vec<VisitedState>,
}

impl From<SearchAttemptResult> for SearchJobResult {
    fn from(attempt: SearchAttemptResult) -> Self {
        Self { attempt, exploration_record: None, base_run_single_faults: Vec::new() }
    }
}

impl SearchJob {
    pub(super) fn new(number: u64, goal: SearchGoal, plan: SearchJobPlan) -> Self {
        let result = SearchAttemptResult { number, events: 0, found: None }.into();
        Self { goal, plan, phase: SearchJobPhase::Planned, events_before_origin: 0, result }
    }

    /// The job's position in its search, from 0.
    pub fn job_number(&self) -> u64 {
        self.result.attempt.number
    }

    /// Runs the job to completion and returns its result.
    pub fn run_to_completion(mut self) -> SearchJobResult {
        while !self.advance_and_check_done(u64::MAX) {}
        self.result
    }

    /// Simulates about `max_events` more events. Returns whether the job is done.
    pub(super) fn advance_and_check_done(&mut self, max_events: u64) -> bool {
        self.phase = match std::mem::replace(&mut self.phase, SearchJobPhase::Done) {
            SearchJobPhase::Planned => match &self.plan {
                SearchJobPlan::GeneratedRun(hunt, number) => SearchJobPhase::CheckingGoal(
                    GoalCheckedExecution::new(hunt.candidate_run(*number), self.goal),
                ),
                SearchJobPlan::SingleFault(SingleFaultCandidate { origin, .. })
                | SearchJobPlan::Exploration(ExplorationPlan { origin, .. }) => {
                    SearchJobPhase::ReplayingToOrigin(origin.resume_from_nearest_keyframe())
                }
            },
            SearchJobPhase::ReplayingToOrigin(execution) => self.replay_to_origin(execution, max_events),
            SearchJobPhase::Exploring(explorer) => self.explore(explorer, max_events),
            SearchJobPhase::CheckingGoal(mut check) => match check.advance_and_check_done(max_events) {
                true => self.finish_checking(check),
                false => SearchJobPhase::CheckingGoal(check),
            },
            SearchJobPhase::ConfirmingFailure(mut check) => match check.advance_and_check_done(max_events) {
                true => self.record_outcome(check),
                false => SearchJobPhase::ConfirmingFailure(check),
            },
            SearchJobPhase::Done => SearchJobPhase::Done,
        };
        matches!(self.phase, SearchJobPhase::Done)
    }

    fn replay_to_origin(&mut self, mut execution: RunExecution, max_events: u64) -> SearchJobPhase {
        match &self.plan {
            SearchJobPlan::SingleFault(fault) if fault.origin.replay_towards(&mut execution, max_events) => {
                self.events_before_origin = execution.event_count().0;
                execution.add_commands(fault.commands.clone());
                SearchJobPhase::CheckingGoal(GoalCheckedExecution::resume(execution, self.goal))
            }
            SearchJobPlan::Exploration(plan) if plan.origin.replay_towards(&mut execution, max_events) => {
                self.events_before_origin = execution.event_count().0;
                let (origin, adversary_policy_seed) = (Arc::clone(&plan.origin), plan.adversary_policy_seed);
                self.result.exploration_record = Some(ExplorationRecord {
                    run: origin.run.clone(),
                    origin,
                    adversary_policy_seed,
                    visited_states: Vec::new(),
                });
                SearchJobPhase::Exploring(Box::new(ActiveExploration {
                    trigger_watcher: TriggerWatcher::new(&execution),
                    adversary: Adversary::new(&execution, adversary_policy_seed, plan.rng),
                    feature_sampler: StateFeatureSampler::default(),
                    faults_end_at: (execution.now() + plan.adversary_active_duration)
                        .min(execution.run().end),
                    next_sample_at: execution.now(),
                    execution,
                }))
            }
            _ => SearchJobPhase::ReplayingToOrigin(execution),
        }
    }

    fn explore(&mut self, mut explorer: Box<ActiveExploration>, max_events: u64) -> SearchJobPhase {
        let (SearchJobPlan::Exploration(plan), Some(explored)) =
            (&self.plan, &mut self.result.exploration_record)
        else {
            return SearchJobPhase::Done;
        };
        let ActiveExploration {
            execution,
            trigger_watcher,
            adversary,
            feature_sampler,
            faults_end_at,
            next_sample_at,
        } = &mut *explorer;
        for _ in 0..max_events {
            let is_spent = execution.event_count().0 - self.events_before_origin > MAX_EXPLORATION_EVENTS
                || execution.run().commands.len() > MAX_EXPLORATION_COMMANDS;
            if is_spent || execution.advance_to(RunPosition::end_of(*faults_end_at), 1) {
                explored.run = execution.run().clone();
                let heal = TimedCommand::new(execution.next_command_moment(), Command::Heal(Vec::new()));
                execution.add_commands(vec![heal]);
                execution.stop_at(execution.now() + plan.recovery_duration);
                return SearchJobPhase::CheckingGoal(GoalCheckedExecution::resume(
                    explorer.execution,
                    self.goal,
                ));
            }
            let (at, triggers) = (execution.world().moment(), trigger_watcher.poll_triggers(execution));
            if at.at >= *next_sample_at
                || triggers.iter().any(|trigger| !trigger.is_routine && trigger.actor.is_node())
            {
                *next_sample_at = at.at + STATE_SAMPLE_INTERVAL;
                explored.visited_states.push(VisitedState {
                    at,
                    novelty_feature_hashes: feature_sampler.sample_novel_features(execution),
                });
            }
            adversary.react_to_triggers(&triggers, execution);
        }
        SearchJobPhase::Exploring(explorer)
    }

    fn finish_checking(&mut self, check: GoalCheckedExecution) -> SearchJobPhase {
        match &self.plan {
            SearchJobPlan::GeneratedRun(_, 0) if check.violation().is_none() => {
                self.result.base_run_single_faults = single_faults::list_single_faults(&check.execution);
            }
            SearchJobPlan::Exploration(_) | SearchJobPlan::SingleFault(_) if check.violation().is_some() => {
                self.result.attempt.events +=
                    check.event_count() - std::mem::take(&mut self.events_before_origin);
                return SearchJobPhase::ConfirmingFailure(GoalCheckedExecution::new(check.run, self.goal));
            }
            _ => {}
        }
        self.record_outcome(check)
    }

    fn record_outcome(&mut self, check: GoalCheckedExecution) -> SearchJobPhase {
        self.result.attempt.events += check.event_count() - self.events_before_origin;
        let (run, broken) = check.into_run_and_violation();
        self.result.attempt.found = broken.map(|broken| (run, broken));
        SearchJobPhase::Done
    }
}
