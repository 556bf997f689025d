//! Decides what each job of a search runs.
//!
//! Job `n` is planned when the result of job `n - JOBS_PLANNED_AHEAD` is recorded, and results are recorded in order. A search therefore
//! makes the same runs on any number of threads.

use super::adversary::pick_random;
use super::corpus::ExplorationCorpus;
use super::job::{ExplorationPlan, ExplorationRecord, JobPlan, SearchJob, SearchJobResult};
use super::origin::BranchPoint;
use super::single_faults::SingleFaultCandidate;
use super::{CandidateRunGenerator, SearchAttemptResult};
use sim::command::{Command, TimedCommand};
use sim::random::{KeyedRng, RandomPurpose};
use sim::time::{RunPosition, Span};
use std::collections::VecDeque;

/// How many jobs can be planned before their results are recorded. This limits how many can run in parallel.
const JOBS_PLANNED_AHEAD: u64 = 48;
/// The probability, in basis points, that a run under the fault-injecting adversary continues from a state saved from an earlier
/// run. Otherwise it starts from the beginning with a new seed.
const RESUME_FROM_CORPUS_BASIS_POINTS: u32 = 6_000;
/// The maximum length of the fault injection phase, in milliseconds, for an adversarial run that continues from a state saved
/// from an earlier run.
const MAX_RESUMED_FAULT_PHASE_MS: u64 = 3_000;
/// The maximum length of the fault injection phase, in milliseconds, for an adversarial run that starts from the beginning with a
/// new seed.
const MAX_FRESH_FAULT_PHASE_MS: u64 = 8_000;

/// The progress of injecting every possible fault into a run, one fault at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SingleFaultCoverage {
    /// The number of faults tried so far, each in a run of its own.
    pub tried_fault_count: u64,
    /// The number of faults that can be injected into the run, whether tried yet or not.
    pub total_fault_count: u64,
}

/// A sentence that says how many were tried, and what that does not show.
impl std::fmt::Display for SingleFaultCoverage {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { tried_fault_count, total_fault_count } = self;
        let count = if tried_fault_count == total_fault_count {
            format!("all {total_fault_count}")
        } else {
            format!("{tried_fault_count} of the {total_fault_count}")
        };
        write!(
            f,
            "The search tried {count} single faults of this run (a message lost or delayed, or a node crashed or isolated \
             after an event). That is not a proof, because it covers one seed and one fault at a time."
        )
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum SearchStrategy {
    GeneratedRun,
    SingleFault,
    AdversarialExploration,
}

pub(super) struct SearchJobPlanner {
    candidate_generator: CandidateRunGenerator,
    corpus: ExplorationCorpus,
    /// The faults that remain to be injected into the base run, each in a job of its own.
    untried_single_faults: Vec<SingleFaultCandidate>,
    single_fault_coverage: SingleFaultCoverage,
    /// Jobs that have been planned but not handed out.
    planned_jobs: VecDeque<SearchJob>,
    /// The strategy of each job whose result has not been recorded, oldest first.
    strategies_of_pending_jobs: VecDeque<SearchStrategy>,
    planned_job_count: u64,
    /// The number of finished jobs and the total events that they simulated, indexed by [`SearchStrategy`].
    finished_work_by_strategy: [(u64, u64); 3],
    next_candidate_number: u64,
    /// The number of runs from the [`CandidateRunGenerator`] that must finish before that strategy stops getting the largest
    /// share of the simulated events. It is favoured because only its runs cover every class of fault, and because a learner's
    /// program must survive a number of them to pass an exercise.
    generated_runs_to_prioritize: u64,
}

impl SearchJobPlanner {
    pub fn new(candidate_generator: CandidateRunGenerator) -> Self {
        // The built-in labs model many faults that the adversary does not inject, and their candidates are cheap.
        let runs_program =
            candidate_generator.base_run.lab().code(&candidate_generator.base_run.parameters).is_some();
        let mut planner = Self {
            generated_runs_to_prioritize: if runs_program { 100 } else { u64::MAX },
            candidate_generator,
            corpus: ExplorationCorpus::new(),
            untried_single_faults: Vec::new(),
            single_fault_coverage: SingleFaultCoverage { tried_fault_count: 0, total_fault_count: 0 },
            planned_jobs: VecDeque::new(),
            strategies_of_pending_jobs: VecDeque::new(),
            planned_job_count: 0,
            finished_work_by_strategy: [(0, 0); 3],
            next_candidate_number: 0,
        };
        (0..JOBS_PLANNED_AHEAD).for_each(|_| planner.plan_next_job());
        planner
    }

    /// The job with this number, if it has been planned. Earlier jobs that were never asked for are discarded.
    pub fn take_job_discarding_earlier(&mut self, number: u64) -> Option<SearchJob> {
        while self.planned_jobs.pop_front_if(|job| job.job_number() < number).is_some() {}
        self.planned_jobs.pop_front()
    }

    /// Drops the corpus and all planned work, to free their simulation snapshots. Call this once no more jobs are needed.
    pub fn discard_pending_work(&mut self) {
        (self.corpus, self.untried_single_faults, self.planned_jobs) =
            (ExplorationCorpus::new(), Vec::new(), VecDeque::new());
    }

    /// Returns the progress of the exhaustive strategy, which reruns the base run once for each possible single fault. `None` if
    /// no such faults have been listed, for example because the run is too long.
    pub fn single_fault_coverage(&self) -> Option<SingleFaultCoverage> {
        Some(self.single_fault_coverage).filter(|faults| faults.total_fault_count > 0)
    }

    /// The number of finished jobs that executed a run from the [`CandidateRunGenerator`].
    pub fn generated_run_count(&self) -> u64 {
        self.finished_work_by_strategy[SearchStrategy::GeneratedRun as usize].0
    }

    /// Updates the statistics, the corpus and the list of faults to try with `result`, which must belong to the oldest pending
    /// job. Then plans one more job, and returns the outcome of the finished one.
    pub fn record_result(&mut self, result: SearchJobResult) -> SearchAttemptResult {
        let SearchJobResult { attempt_result, exploration_record, base_run_single_faults } = result;
        let strategy = self.strategies_of_pending_jobs.pop_front().unwrap_or(SearchStrategy::GeneratedRun);
        let (jobs, events) = &mut self.finished_work_by_strategy[strategy as usize];
        (*jobs, *events) = (*jobs + 1, *events + attempt_result.events);
        self.single_fault_coverage.tried_fault_count += u64::from(strategy == SearchStrategy::SingleFault);
        self.single_fault_coverage.total_fault_count += base_run_single_faults.len() as u64;
        self.untried_single_faults.extend(base_run_single_faults);
        if let Some(ExplorationRecord {
            run,
            branch_point: start_point,
            adversary_policy_seed,
            mut visited_states,
        }) = exploration_record
        {
            let own = &self.candidate_generator.base_run.commands;
            // A branch from the very end of a run would have nothing left to do.
            visited_states.retain(|visit| visit.run_position.at + Span::millis(100) < run.end);
            self.corpus.record_explored_run(visited_states, adversary_policy_seed, |at| {
                // What the adversary did later is forgotten, but a node that is down must still restart.
                let mut run = run.clone();
                let mut down = Vec::new();
                run.commands.retain(|timed| {
                    is_command_kept_when_branching(timed, at, &mut down) || own.contains(timed)
                });
                BranchPoint::new(run, at, Some(start_point.clone()))
            });
        }
        self.plan_next_job();
        attempt_result
    }

    /// Chooses the strategy for the next job: the one that is furthest below its target share of the simulated events. Unfinished
    /// jobs count at their strategy's average cost.
    fn next_strategy(&self) -> SearchStrategy {
        let load = |strategy: SearchStrategy, share: u64| {
            let (jobs, events) = self.finished_work_by_strategy[strategy as usize];
            let pending =
                self.strategies_of_pending_jobs.iter().filter(|other| **other == strategy).count() as u64;
            ((events + pending * (events + 1_000) / (jobs + 1)) * 100 / share, strategy)
        };
        let is_early = self.generated_run_count() < self.generated_runs_to_prioritize;
        let candidates = if is_early { 150 } else { 15 };
        let shares = [
            (SearchStrategy::GeneratedRun, candidates),
            (SearchStrategy::AdversarialExploration, 85),
            (SearchStrategy::SingleFault, 100),
        ];
        let available = shares.into_iter().take(if self.untried_single_faults.is_empty() { 2 } else { 3 });
        let loads = available.map(|(strategy, share)| load(strategy, share));
        loads.min_by_key(|(load, _)| *load).map_or(SearchStrategy::GeneratedRun, |(_, strategy)| strategy)
    }

    fn plan_next_job(&mut self) {
        let strategy = self.next_strategy();
        let plan = match self.untried_single_faults.pop_if(|_| strategy == SearchStrategy::SingleFault) {
            Some(fault) => JobPlan::SingleFault(fault),
            None if strategy == SearchStrategy::AdversarialExploration => {
                JobPlan::AdversarialExploration(self.plan_exploration())
            }
            None => {
                self.next_candidate_number += 1;
                JobPlan::GeneratedRun(self.candidate_generator.clone(), self.next_candidate_number - 1)
            }
        };
        self.planned_jobs.push_back(SearchJob::new(
            self.planned_job_count,
            self.candidate_generator.goal,
            plan,
        ));
        self.strategies_of_pending_jobs.push_back(strategy);
        self.planned_job_count += 1;
    }

    fn plan_exploration(&mut self) -> ExplorationPlan {
        let base = &self.candidate_generator.base_run;
        let mut rng = KeyedRng::new(
            base.seed,
            RandomPurpose::RandomFaultInjection,
            sim::digest::hash_of("explore"),
            self.planned_job_count,
            0,
        );
        let earlier = if rng.chance_in_basis_points(RESUME_FROM_CORPUS_BASIS_POINTS) {
            self.corpus.choose_state_to_explore(&mut rng)
        } else {
            None
        };
        let (start_point, adversary_policy_seed, adversary_active_duration) = match earlier {
            Some((start_point, adversary_policy_seed)) => (
                start_point,
                if rng.chance_in_basis_points(5_000) { adversary_policy_seed } else { rng.random_u64() },
                MAX_RESUMED_FAULT_PHASE_MS,
            ),
            None => {
                let run = base.with_seed((base.seed + self.planned_job_count) % crate::run::SEED_UPPER_BOUND);
                (BranchPoint::new(run, RunPosition::START, None), rng.random_u64(), MAX_FRESH_FAULT_PHASE_MS)
            }
        };
        let adversary_active_duration =
            Span::millis(rng.random_between(adversary_active_duration / 3, adversary_active_duration));
        let workload_duration_after_heal = Span::millis(pick_random(&[0, 0, 1_500], &mut rng));
        ExplorationPlan {
            branch_point: start_point,
            adversary_policy_seed,
            rng,
            adversary_active_duration,
            workload_duration_after_heal,
        }
    }
}

/// Whether a run that branches off at `at` inherits this command. It inherits the commands up to `at`, and the later restarts of
/// nodes that are down at that point. Call this on the commands in order with the same `crashed_nodes`, in which it tracks the
/// nodes that are down.
fn is_command_kept_when_branching(
    timed: &TimedCommand,
    at: RunPosition,
    crashed_nodes: &mut Vec<sim::command::ActorSelector>,
) -> bool {
    match &timed.command {
        Command::Crash { who, .. } if timed.at <= at && !crashed_nodes.contains(who) => {
            crashed_nodes.push(who.clone())
        }
        Command::Restart(who) if crashed_nodes.contains(who) => {
            crashed_nodes.retain(|other| other != who);
            return true;
        }
        _ => {}
    }
    timed.at <= at
}
