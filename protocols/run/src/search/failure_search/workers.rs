//! Spreads a search over workers that share no memory with it, such as a browser's.
//!
//! Planning is deterministic, so each worker keeps a replica of the planner and is told the result of every job. To hand out a job,
//! the coordinator then sends only its number. A worker that finds a failure just says so, and the coordinator repeats that job.

use super::job::{Findings, SearchJob, SearchJobResult};
use super::planner::SearchJobPlanner;
use super::schedule::Schedule;
use super::{CandidateRunGenerator, FailureSearch, SearchAttemptResult, SearchGoal, Variation};
use crate::run::Run;
use serde::{Deserialize, Serialize};
use sim::collections::ordered::SortedMap;
use sim::lab::LabList;
use sim::trace::coverage::Coverage;
use std::collections::VecDeque;

/// A spare job keeps a worker busy while its last result is on the way.
const JOBS_PER_WORKER: usize = 2;

/// The first character of a message to a worker says what follows: a [`Blueprint`], a [`Report`] or the number of a job to run.
const START: &str = "s";
const RECORD: &str = "r";
const RUN: &str = "j";

/// What a worker needs to plan the same jobs as the coordinator.
#[derive(Serialize, Deserialize)]
struct Blueprint {
    run: String,
    guarantee: Option<String>,
    invariant: Option<usize>,
    variation: Variation,
    schedule: Schedule,
}

/// What the planner learns from a job.
#[derive(Serialize, Deserialize)]
struct Report<F> {
    number: u64,
    events: u64,
    doubt: Option<String>,
    is_idle: bool,
    findings: F,
    coverage: Coverage,
}

fn encode(result: &SearchJobResult) -> String {
    let SearchAttemptResult { number, events, ref found } = result.attempt_result;
    let findings = if found.is_some() { &Findings::Nothing } else { &result.findings };
    let coverage = result.coverage.clone();
    let (doubt, is_idle) = (result.doubt.clone(), result.is_idle);
    serde_json::to_string(&Report { number, events, doubt, is_idle, findings, coverage }).unwrap_or_default()
}

fn decode(text: &str) -> Option<SearchJobResult> {
    let Report { number, events, doubt, is_idle, findings, coverage } = serde_json::from_str(text).ok()?;
    Some(SearchJobResult {
        attempt_result: SearchAttemptResult { number, events, found: None },
        findings,
        doubt,
        is_idle,
        coverage,
    })
}

enum WorkerState {
    Starting,
    /// Has been given these jobs, and will answer them in order.
    Ready(VecDeque<SearchJob>),
    Lost,
}

/// A search together with the state of its workers. The outcome is the same with any number of workers, including none.
pub struct SearchCoordinator {
    /// The search. Hand its jobs out only through the coordinator.
    pub search: FailureSearch,
    workers: Vec<WorkerState>,
    local_jobs: VecDeque<SearchJob>,
    outbox: Vec<(usize, String)>,
}

impl SearchCoordinator {
    /// `search` must not have started.
    pub fn new(search: FailureSearch, worker_count: usize) -> Self {
        let CandidateRunGenerator { base_run, goal, variation, .. } = search.candidate_generator();
        let blueprint = Blueprint {
            run: base_run.to_text(None, None),
            guarantee: if let SearchGoal::Guarantee(id) = goal { Some((*id).to_owned()) } else { None },
            invariant: if let SearchGoal::Invariant(index) = goal { Some(*index) } else { None },
            variation: variation.clone(),
            schedule: search.schedule(),
        };
        let workers = Vec::from_iter((0..worker_count).map(|_| WorkerState::Starting));
        let mut coordinator = Self { search, workers, local_jobs: VecDeque::new(), outbox: Vec::new() };
        coordinator.broadcast(START, &serde_json::to_string(&blueprint).unwrap_or_default());
        coordinator
    }

    /// Takes the messages to send, in order, each with the index of its worker.
    pub fn take_messages(&mut self) -> Vec<(usize, String)> {
        std::mem::take(&mut self.outbox)
    }

    /// Handles a worker's response, or `None` if the worker has crashed or could not start.
    pub fn receive(&mut self, worker: usize, response: Option<&str>) {
        let Some(state) = self.workers.get_mut(worker) else { return };
        match (&mut *state, response) {
            (WorkerState::Ready(jobs), Some(report)) => match (jobs.pop_front(), decode(report)) {
                (Some(_), Some(result)) => self.record(result, report),
                (job, _) => self.local_jobs.extend(job),
            },
            (WorkerState::Starting, Some(_)) => *state = WorkerState::Ready(VecDeque::new()),
            _ => {
                if let WorkerState::Ready(jobs) = std::mem::replace(state, WorkerState::Lost) {
                    self.local_jobs.extend(jobs);
                }
            }
        }
        self.hand_out_jobs();
    }

    /// Does about `max_events` of the work that no worker does. Returns whether there is none left for now.
    pub fn advance_and_check_idle(&mut self, max_events: u64) -> bool {
        if self.search.is_shrinking() || self.search.is_done() {
            return self.search.advance_and_check_done(max_events);
        }
        let has_workers = self.workers.iter().any(|state| matches!(state, WorkerState::Ready(_)));
        let job = self.local_jobs.pop_front().or_else(|| (!has_workers).then(|| self.search.next_job())?);
        let Some(mut job) = job else { return true };
        if job.advance_and_check_done(max_events) {
            let result = job.run_to_completion();
            let report = encode(&result);
            self.record(result, &report);
            self.hand_out_jobs();
        } else {
            self.local_jobs.push_front(job);
        }
        false
    }

    fn record(&mut self, result: SearchJobResult, report: &str) {
        self.search.record_job_result(result);
        self.broadcast(RECORD, report);
    }

    fn broadcast(&mut self, kind: &str, text: &str) {
        let alive = self.workers.iter().enumerate().filter(|(_, state)| !matches!(state, WorkerState::Lost));
        self.outbox.extend(alive.map(|(worker, _)| (worker, format!("{kind}{text}"))));
    }

    fn hand_out_jobs(&mut self) {
        for (worker, state) in self.workers.iter_mut().enumerate() {
            while let WorkerState::Ready(jobs) = state
                && jobs.len() < JOBS_PER_WORKER
                && let Some(job) = self.search.next_job()
            {
                self.outbox.push((worker, format!("{RUN}{}", job.job_number())));
                jobs.push_back(job);
            }
        }
    }
}

/// A worker cannot follow its coordinator, for example because it lacks the lab.
#[derive(Clone, Copy, Debug, thiserror::Error)]
#[error("this worker cannot take part in the search")]
pub struct SearchWorkerError;

/// The worker's side of a [`SearchCoordinator`].
#[derive(Default)]
pub struct SearchWorker {
    planner: Option<SearchJobPlanner>,
    recorded_count: u64,
    early_results: SortedMap<u64, SearchJobResult>,
}

impl SearchWorker {
    /// Handles one of the coordinator's messages, and returns the response if it needs one.
    ///
    /// # Errors
    /// If the worker can be of no further use.
    pub fn handle(&mut self, message: &str, labs: &LabList) -> Result<Option<String>, SearchWorkerError> {
        match (message.split_at_checked(1), &mut self.planner) {
            (Some((START, blueprint)), None) => {
                self.planner = Some(planner_from(blueprint, labs).ok_or(SearchWorkerError)?);
                Ok(Some(String::new()))
            }
            (Some((RECORD, report)), Some(planner)) => {
                let result = decode(report).ok_or(SearchWorkerError)?;
                self.early_results.insert(result.attempt_result.number, result);
                while let Some(result) = self.early_results.remove(&self.recorded_count) {
                    planner.record_result(result);
                    self.recorded_count += 1;
                }
                Ok(None)
            }
            (Some((RUN, number)), Some(planner)) => {
                let job = number.parse().ok().and_then(|number| planner.take_job_discarding_earlier(number));
                let result = job.ok_or(SearchWorkerError)?.run_to_completion();
                Ok(Some(if result.attempt_result.found.is_some() { String::new() } else { encode(&result) }))
            }
            _ => Err(SearchWorkerError),
        }
    }
}

fn planner_from(blueprint: &str, labs: &LabList) -> Option<SearchJobPlanner> {
    let Blueprint { run, guarantee, invariant, variation, schedule } =
        serde_json::from_str(blueprint).ok()?;
    let run = Run::parse(&run, labs).ok()?.run;
    let goal = match (guarantee, invariant) {
        (Some(id), _) => SearchGoal::parse(&run, &id).ok()?,
        (_, Some(index)) => SearchGoal::Invariant(index),
        _ => SearchGoal::AnyViolation,
    };
    Some(SearchJobPlanner::new(CandidateRunGenerator::with_variation(&run, goal, variation), schedule))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::search::failure_search::SearchBudget;

    /// Searches with `count` workers, of which the first is lost after `lifetime` messages. Returns the failing run and the work done.
    fn search_with(count: usize, lifetime: usize) -> (Run, (u64, u64), usize) {
        let (lab, pothole, millis) = testkit::pick_by_test_depth(
            ("lock", "release_any=on", 1_000),
            ("raft", "ack_before_majority=on", 3_000),
        );
        let mut run = Run::new(catalog::lab(lab).unwrap());
        run.parameters.assign(pothole).unwrap();
        run.end = sim::Time::millis(millis);
        let variation = Variation::around(&run, &[]);
        let search =
            FailureSearch::within(&run, SearchGoal::AnyViolation, variation, SearchBudget::Unlimited);
        let mut coordinator = SearchCoordinator::new(search, count);
        let (mut workers, mut responses) = (Vec::from_iter((0..count).map(|_| SearchWorker::default())), 0);
        // Until shrinking starts, the totals depend on how many results have arrived early.
        while !coordinator.search.is_shrinking() {
            // The last worker is always the first to answer.
            let mut messages = coordinator.take_messages();
            messages.sort_by_key(|(worker, _)| std::cmp::Reverse(*worker));
            for (worker, message) in messages {
                if worker == 0 && responses >= lifetime {
                    coordinator.receive(worker, None);
                } else if let Some(response) = workers[worker].handle(&message, catalog::LABS).unwrap() {
                    responses += 1;
                    coordinator.receive(worker, Some(&response));
                }
            }

            // A late result can start the shrinking, whose first step would already change the run.
            if !coordinator.search.is_shrinking() {
                coordinator.advance_and_check_idle(u64::MAX);
            }
        }
        let work = coordinator.search.total_runs_and_events();
        (coordinator.search.smallest_failure().unwrap().0, work, responses)
    }

    #[test]
    fn workers_change_neither_the_failure_nor_the_work_that_is_counted() {
        let (alone, work, _) = search_with(0, 0);
        for (count, lifetime) in
            testkit::every_nth_unless_deep([(3, usize::MAX), (1, usize::MAX), (1, 3), (2, 5)], 2)
        {
            let (run, shared_work, responses) = search_with(count, lifetime);
            assert!(responses > count, "the workers ran no job");
            assert!(lifetime == usize::MAX || responses >= lifetime, "no worker was lost");
            assert_eq!((&run, shared_work), (&alone, work), "{count} workers");
        }
    }

    #[test]
    fn a_worker_refuses_a_job_before_it_has_a_search() {
        assert!(SearchWorker::default().handle("j0", catalog::LABS).is_err());
    }
}
