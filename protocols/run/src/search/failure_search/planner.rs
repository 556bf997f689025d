//! Decides what each job of a search runs.
//!
//! Each result that is recorded lets one more job be planned, and results are recorded in order. A search therefore makes the same
//! runs on any number of threads. Drills add nothing to the corpus, so they do not count towards [`JOBS_PLANNED_AHEAD`].

use super::clocks::ClockFaults;
use super::corpus::ExplorationCorpus;
use super::drill::DrillPlan;
use super::job::{ExplorationPlan, Findings, JobPlan, SearchJob, SearchJobResult};
use super::origin::BranchPoint;
use super::scenario::{is_heavier_load, set_if_equivalent};
use super::schedule::{Schedule, Slot};
use super::small_cases::{Placement, SmallCases};
use super::{CandidateRunGenerator, Draw, SearchAttemptResult, Situation, rng_for};
use sim::collections::ordered::SortedMap;
use sim::command::{Command, TimedCommand};
use sim::environment::random::KeyedRng;
use sim::time::{RunPosition, Span};
use std::collections::VecDeque;
use std::sync::Arc;

/// No exploration starts to recover before this time, counted from the start of the run.
pub(super) const MIN_FAULT_PHASE_MS: u64 = 1_000;
/// How many jobs can be planned before their results are recorded. This limits how many can run in parallel.
const JOBS_PLANNED_AHEAD: u64 = 24;
/// The share of explorations that continue an earlier run while the corpus has rare states, in basis points.
const MAX_RESUMED_SHARE: u32 = 8_500;
/// One run in this many tests liveness: it starts afresh, keeps the usual load, and waits for a full recovery. Every other
/// such run has a single outage, which can last long enough for a failure detector to give up on the node.
const RUNS_PER_LIVENESS_RUN: u64 = 16;

#[derive(Clone, Copy, PartialEq, Eq)]
enum ExplorationKind {
    Fresh,
    /// Continues an earlier run from a state in the corpus.
    Resumed,
    Liveness,
    /// Tests liveness with one long outage.
    SingleOutage,
}

impl ExplorationKind {
    /// The kind of the job with this number, unless it resumes an earlier run.
    fn of_job(number: u64) -> Self {
        match number % RUNS_PER_LIVENESS_RUN {
            2 if (number / RUNS_PER_LIVENESS_RUN).is_multiple_of(2) => Self::SingleOutage,
            2 => Self::Liveness,
            _ => Self::Fresh,
        }
    }

    fn tests_liveness(self) -> bool {
        matches!(self, Self::Liveness | Self::SingleOutage)
    }

    fn draw_fault_phase(self, rng: &mut KeyedRng) -> Span {
        let (min_ms, max_ms) = match self {
            Self::Fresh => (1_500, 6_000),
            Self::Resumed => (750, 3_000),
            Self::Liveness => (MIN_FAULT_PHASE_MS, 4_000),
            Self::SingleOutage => (4_000, 6_000),
        };
        Span::millis(rng.random_between(min_ms, max_ms))
    }
}

/// What the planner must remember about a job until its result arrives.
enum PendingJob {
    Candidate,
    Drill,
    /// A drill that takes the place of a short run.
    AimedDrill,
    SmallCase(Placement),
    Exploration {
        origin: Arc<BranchPoint>,
        policy_seed: u64,
    },
}

pub(super) struct SearchJobPlanner {
    candidates: CandidateRunGenerator,
    /// One for each number of nodes. A larger cluster has more kinds of state, and would crowd a smaller one out of a shared corpus.
    corpora: SortedMap<i64, ExplorationCorpus>,
    pub small_cases: SmallCases,
    pub schedule: Schedule,
    clocks: ClockFaults,
    /// Whether the base run has a request that is called `read`.
    has_reads: bool,
    /// Jobs that have been planned but not handed out.
    planned_jobs: VecDeque<SearchJob>,
    /// Each job whose result has not been recorded, oldest first.
    pending_jobs: VecDeque<PendingJob>,
    planned_job_count: u64,
}

impl SearchJobPlanner {
    pub fn new(candidates: CandidateRunGenerator, schedule: Schedule) -> Self {
        let mut planner = Self {
            clocks: ClockFaults::of(&candidates.base_run),
            candidates,
            corpora: SortedMap::new(),
            small_cases: SmallCases::default(),
            schedule,
            has_reads: false,
            planned_jobs: VecDeque::new(),
            pending_jobs: VecDeque::new(),
            planned_job_count: 0,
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
        (self.corpora, self.planned_jobs, self.pending_jobs) = Default::default();
    }

    /// Learns from `result`, which must belong to the oldest pending job. Then plans one more job, and returns the outcome of the
    /// finished one.
    pub fn record_result(&mut self, result: SearchJobResult) -> SearchAttemptResult {
        let SearchJobResult { attempt_result, findings, coverage, .. } = result;
        self.clocks.is_wall_clock_read |= coverage.has_read_wall_clock;
        let base = &self.candidates.base_run;
        match (self.pending_jobs.pop_front(), findings) {
            (Some(PendingJob::Drill), _) => return attempt_result,
            _ if attempt_result.found.is_some() => {}
            (Some(PendingJob::Candidate), Findings::Requests(requests)) => {
                self.has_reads = requests
                    .iter()
                    .any(|it| matches!(&it.command, Command::LabCommand { verb, .. } if &**verb == "read"));
                self.small_cases =
                    SmallCases::new(base, &self.candidates.variation, attempt_result.events, &requests);
            }
            (Some(PendingJob::SmallCase(placement)), Findings::NextFaults(faults)) => {
                self.small_cases.record(&placement, faults);
            }
            (
                Some(PendingJob::Exploration { origin, policy_seed }),
                Findings::States { commands, mut visits, tenures, keeps_origin },
            ) => {
                // A branch from the very end of a run would have nothing left to do.
                visits.retain(|visit| visit.run_position.at + Span::millis(100) < origin.run.end);
                self.corpora
                    .entry(origin.run.parameters.get_integer("nodes"))
                    .or_default()
                    .record_explored_run(visits, policy_seed, |at| {
                        // What the adversary did later is forgotten, but a node that is down must still restart.
                        let (mut run, mut down) = (origin.run.clone(), Vec::new());
                        let is_kept = |timed: &&TimedCommand| {
                            is_command_kept_when_branching(timed, at, &mut down)
                                || base.commands.contains(timed)
                        };
                        run.commands = commands.iter().filter(is_kept).cloned().collect();
                        BranchPoint::new(
                            run,
                            at,
                            super::novelty::latest_tenures(&tenures, at),
                            keeps_origin.then(|| Arc::clone(&origin)),
                        )
                    });
            }
            _ => {}
        }
        self.plan_next_job();
        attempt_result
    }

    /// Plans the next job that is not a drill, and any drills before it.
    fn plan_next_job(&mut self) {
        loop {
            let slot = self.schedule.slot(self.planned_job_count);
            let (pending, plan) = match slot {
                Slot::Candidate(number) => {
                    (PendingJob::Candidate, JobPlan::Candidate(self.candidates.candidate_run(number)))
                }
                Slot::ShortRun(number) if self.schedule.aim.is_some() => {
                    (PendingJob::AimedDrill, JobPlan::Drill(self.plan_drill(self.schedule.aim, number)))
                }
                Slot::ShortRun(number) => self.plan_short_run(number),
                Slot::Drill(number) => {
                    let (aim, number) = Schedule::aim_of_drill(number);
                    (PendingJob::Drill, JobPlan::Drill(self.plan_drill(aim, number)))
                }
            };
            self.planned_jobs.push_back(SearchJob::new(self.planned_job_count, &self.candidates, plan));
            self.pending_jobs.push_back(pending);
            self.planned_job_count += 1;
            if !matches!(slot, Slot::Drill(_)) {
                return;
            }
        }
    }

    fn plan_drill(&self, aim: Option<Situation>, number: u64) -> DrillPlan {
        let base = &self.candidates.base_run;
        let mut rng = rng_for(base.seed, aim.map_or("plan of drill", Situation::name), number);
        let seeded = base.with_seed(rng.random_below(1_000_000));
        let mut run = self.candidates.variation.draw_for_drill(&seeded, &mut rng);
        // Only the usual requests can show that a situation leaves the cluster stuck, and only if they time out soon enough.
        if aim.is_some() && rng.one_in(2) {
            for id in ["request_mix", "timeout"] {
                if let Some(usual) = base.parameters.get(id) {
                    set_if_equivalent(&mut run, id, usual);
                }
            }
        }
        let is_heavy = is_heavier_load(&base.parameters, &run.parameters);
        DrillPlan { run, clocks: self.clocks, is_heavy, has_reads: self.has_reads, aim }
    }

    fn plan_short_run(&mut self, number: u64) -> (PendingJob, JobPlan) {
        let mut rng = rng_for(self.candidates.base_run.seed, "plan", number);
        if number % 2 == 1
            && let Some((placement, run, listing)) = self.small_cases.take(&mut rng)
        {
            return (PendingJob::SmallCase(placement), JobPlan::SmallCase(run, listing));
        }
        let (origin, plan) = self.plan_exploration(number, &mut rng);
        let pending = PendingJob::Exploration { origin: Arc::clone(&origin), policy_seed: plan.policy_seed };
        (pending, JobPlan::Exploration(origin, plan))
    }

    fn plan_exploration(&mut self, number: u64, rng: &mut KeyedRng) -> (Arc<BranchPoint>, ExplorationPlan) {
        let base = &self.candidates.base_run;
        let seeded = base.with_seed((base.seed + number) % crate::run::SEED_UPPER_BOUND);
        let kind = ExplorationKind::of_job(number);
        let mut run =
            if kind.tests_liveness() { seeded } else { self.candidates.variation.draw(&seeded, rng) };
        self.clocks.skew(&mut run, &mut rng_for(base.seed, "skew", number));
        let corpus = self.corpora.get_mut(&run.parameters.get_integer("nodes"));
        let corpus =
            corpus.filter(|_| !kind.tests_liveness() && rng.chance_in_basis_points(MAX_RESUMED_SHARE));
        let (kind, origin, policy_seed) = match corpus.and_then(|corpus| corpus.choose_state_to_explore(rng))
        {
            Some((origin, seed)) => {
                (ExplorationKind::Resumed, origin, if rng.one_in(2) { seed } else { rng.random_u64() })
            }
            None => (kind, BranchPoint::new(run, RunPosition::START, Vec::new(), None), rng.random_u64()),
        };
        // A missed deadline proves nothing under a heavier load, so a full recovery is seldom worth its cost there.
        let is_heavier = is_heavier_load(&base.parameters, &origin.run.parameters);
        let plan = ExplorationPlan {
            is_single_outage: kind == ExplorationKind::SingleOutage,
            policy_seed,
            fault_phase: kind.draw_fault_phase(rng),
            seed: rng.random_u64(),
            recovers_fully: kind.tests_liveness() || rng.one_in(if is_heavier { 12 } else { 2 }),
        };
        (origin, plan)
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
