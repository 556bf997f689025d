//! Runs a [`FailureSearch`] in the background on every core, with threads on the desktop and web workers in a browser.

use lessons::assignment::judge::SearchOutcome;
use run::Run;
use run::search::failure_search::{
    CoveredCase, FailureSearch, FoundViolation, SearchGoal, SearchProgress, ShrinkStats, SingleFaultCoverage,
};
use sim::trace::coverage::Coverage;

/// A snapshot of a search's progress.
#[derive(Clone, Debug, PartialEq)]
pub struct FailureSearchStatus {
    pub progress: SearchProgress,
    /// The number of runs tried so far, and the total number of events simulated in them.
    pub tried: (u64, u64),
    /// The smallest failing run found so far, with its violation and statistics on how far it has been shrunk. `None` if no run
    /// has failed yet.
    pub best: Option<(Run, FoundViolation, ShrinkStats)>,
    /// Whether the search has finished, was stopped or ran out of time.
    pub ended: bool,
}

impl FailureSearchStatus {
    fn from_search(search: &FailureSearch, has_ended: bool) -> Self {
        Self {
            progress: search.progress(),
            tried: search.total_runs_and_events(),
            best: search.smallest_failure(),
            ended: has_ended || search.is_done(),
        }
    }
}

/// How many runs a search for a failing run has tried, counted for two of its strategies. One generates runs with different sets
/// of faults, and the other tries each possible fault on its own.
#[derive(Clone, Copy, Debug, Default)]
pub struct SearchAttemptCounts {
    /// How many of the runs tried so far were generated from the starting run by varying its seed and faults. It excludes the
    /// runs of the search's other strategies, such as trying one fault at a time. See [`FailureSearch::generated_run_count`].
    pub generated_run_count: u64,
    /// The progress of trying each possible fault on its own, in a separate copy of the run that the search started from. `None`
    /// if the search has not listed those faults, for example because that run is too long.
    pub single_fault_progress: Option<SingleFaultCoverage>,
    pub(crate) passed_test_count: u64,
    /// How much of the budget is used, and the whole budget.
    pub(crate) budget_used: Option<(u64, u64)>,
    pub(crate) has_used_budget: bool,
    /// Whether no run so far has had a request.
    pub is_idle: bool,
    pub shrinking_event_count: u64,
}

impl SearchAttemptCounts {
    fn from_search(search: &FailureSearch) -> Self {
        Self {
            generated_run_count: search.generated_run_count(),
            single_fault_progress: search.single_fault_coverage(),
            passed_test_count: search.passed_test_count(),
            budget_used: search.budget_used(),
            has_used_budget: search.has_used_budget(),
            is_idle: search.is_idle(),
            shrinking_event_count: search.shrinking_event_count(),
        }
    }

    /// The share of the budget that has been used, unless it is unlimited.
    pub(crate) fn share_of_budget(&self) -> Option<f32> {
        self.budget_used.map(|(used, whole)| used as f32 / whole.max(1) as f32)
    }
}

/// A background search for a failing run. Dropping it stops the search.
pub struct BackgroundFailureSearch(inner::SearchRunner);

impl BackgroundFailureSearch {
    /// Starts searching for a variation of `base_run` that violates the property `goal`. On the desktop, the search gives up
    /// if it has found nothing after `time_limit_seconds`. In a browser, the time limit is ignored.
    pub fn start(base_run: &Run, goal: SearchGoal, time_limit_seconds: Option<f64>) -> Self {
        Self::run(FailureSearch::new(base_run, goal), time_limit_seconds)
    }

    pub fn run(search: FailureSearch, time_limit_seconds: Option<f64>) -> Self {
        Self(inner::SearchRunner::start(search, time_limit_seconds))
    }

    /// The small cases in which every placement of some number of faults has passed.
    pub fn covered_cases(&self) -> Vec<CoveredCase> {
        self.0.covered_cases()
    }

    /// The faults that the runs so far have injected, and the code that they have reached.
    pub fn exercised(&self) -> Coverage {
        self.0.exercised()
    }

    /// Why some run could not be checked, and what to do.
    pub fn doubt(&self) -> Option<String> {
        self.0.doubt()
    }

    /// What the judge needs to know of a search that has reached `status`.
    pub fn outcome(&self, status: &FailureSearchStatus) -> SearchOutcome {
        let counts = self.coverage();
        SearchOutcome {
            failure: status.best.clone().map(|(run, violation, _)| (run, violation)),
            doubt: self.doubt(),
            is_idle: counts.is_idle,
            passed_trials: counts.passed_test_count,
            events: status.tried.1,
            coverage: self.exercised(),
        }
    }

    /// Returns the current status. In a browser this also does a few milliseconds of the work, so call it every frame.
    pub fn poll_status(&mut self) -> FailureSearchStatus {
        self.0.poll_status()
    }

    /// Returns how many runs the search has tried so far, counting separately those with a generated set of faults and those that
    /// try a single fault.
    pub fn coverage(&self) -> SearchAttemptCounts {
        self.0.coverage()
    }

    /// Asks the search to stop and keep its best result.
    pub fn stop(&mut self) {
        self.0.stop();
    }
}

#[cfg(not(target_arch = "wasm32"))]
mod inner {
    use super::{Coverage, FailureSearchStatus, SearchAttemptCounts};
    use run::search::failure_search::{CoveredCase, FailureSearch, SearchJob, SearchJobResult};
    use std::panic::{AssertUnwindSafe, catch_unwind};
    use std::sync::atomic::{AtomicBool, Ordering};
    use std::sync::{Arc, Mutex, MutexGuard, PoisonError, mpsc};
    use std::thread;
    use std::time::{Duration, Instant};

    /// How often the search checks whether it should stop.
    const POLL_INTERVAL: Duration = Duration::from_millis(50);
    /// While shrinking a failing run, the search simulates this many events between checks of whether it should stop.
    const EVENTS_BETWEEN_DEADLINE_CHECKS: u64 = 8_000;

    struct SharedSearchState {
        latest_progress: Mutex<Progress>,
        stop_requested: AtomicBool,
    }

    struct Progress {
        status: FailureSearchStatus,
        counts: SearchAttemptCounts,
        covered_cases: Vec<CoveredCase>,
        exercised: Coverage,
        doubt: Option<String>,
    }

    impl Progress {
        fn of(search: &FailureSearch, has_ended: bool) -> Self {
            Self {
                status: FailureSearchStatus::from_search(search, has_ended),
                counts: SearchAttemptCounts::from_search(search),
                covered_cases: search.covered_cases(),
                exercised: search.coverage().clone(),
                doubt: search.doubt().map(str::to_owned),
            }
        }
    }

    impl SharedSearchState {
        fn progress(&self) -> MutexGuard<'_, Progress> {
            self.latest_progress.lock().unwrap_or_else(PoisonError::into_inner)
        }
    }

    pub(super) struct SearchRunner {
        shared: Arc<SharedSearchState>,
    }

    impl SearchRunner {
        pub(super) fn start(search: FailureSearch, time_limit_seconds: Option<f64>) -> Self {
            let latest_progress = Mutex::new(Progress::of(&search, false));
            let shared =
                Arc::new(SharedSearchState { latest_progress, stop_requested: AtomicBool::new(false) });
            let worker_state = Arc::clone(&shared);
            thread::spawn(move || find_and_shrink_failure(search, time_limit_seconds, &worker_state));
            Self { shared }
        }

        pub(super) fn poll_status(&mut self) -> FailureSearchStatus {
            self.shared.progress().status.clone()
        }

        pub(super) fn coverage(&self) -> SearchAttemptCounts {
            self.shared.progress().counts
        }

        pub(super) fn covered_cases(&self) -> Vec<CoveredCase> {
            self.shared.progress().covered_cases.clone()
        }

        pub(super) fn exercised(&self) -> Coverage {
            self.shared.progress().exercised.clone()
        }

        pub(super) fn doubt(&self) -> Option<String> {
            self.shared.progress().doubt.clone()
        }

        pub(super) fn stop(&mut self) {
            self.shared.stop_requested.store(true, Ordering::Relaxed);
        }
    }

    impl Drop for SearchRunner {
        fn drop(&mut self) {
            self.stop();
        }
    }

    fn find_and_shrink_failure(
        mut search: FailureSearch,
        time_limit_seconds: Option<f64>,
        shared: &Arc<SharedSearchState>,
    ) {
        let started_at = Instant::now();
        let is_late = || time_limit_seconds.is_some_and(|limit| started_at.elapsed().as_secs_f64() > limit);
        let stopped = || shared.stop_requested.load(Ordering::Relaxed);
        // The clock only ends a search that has found nothing, so a failure is shrunk alike on any machine.
        run_search_jobs(&mut search, shared, &|search| stopped() || is_late() && !has_found_failure(search));
        if search.try_start_shrinking() {
            while !search.is_done() && !stopped() {
                search.advance_and_check_done(EVENTS_BETWEEN_DEADLINE_CHECKS);
                publish_status(shared, &search, false);
            }
        }
        publish_status(shared, &search, true);
    }

    fn has_found_failure(search: &FailureSearch) -> bool {
        matches!(search.progress(), run::search::failure_search::SearchProgress::Hunting { found, .. } if found > 0)
    }

    fn publish_status(shared: &SharedSearchState, search: &FailureSearch, has_ended: bool) {
        *shared.progress() = Progress::of(search, has_ended);
    }

    /// Runs the search's simulation jobs on every core, until the search moves on to shrinking a failure or `should_stop` returns
    /// true.
    fn run_search_jobs(
        search: &mut FailureSearch,
        shared: &Arc<SharedSearchState>,
        should_stop: &dyn Fn(&FailureSearch) -> bool,
    ) {
        let mut cores = thread::available_parallelism().map_or(1, std::num::NonZero::get);
        if search.candidate_generator().candidate_run(0).has_external_program() {
            cores = cores.min(yours::external::MAX_PARALLEL_RUNS);
        }
        let (to_workers, jobs) = mpsc::channel::<SearchJob>();
        let (to_search, results) = mpsc::channel();
        let jobs = Arc::new(Mutex::new(jobs));
        for _ in 0..cores {
            let (jobs, to_search) = (Arc::clone(&jobs), to_search.clone());
            let next = move || jobs.lock().unwrap_or_else(PoisonError::into_inner).recv();
            thread::spawn(move || {
                while let Ok(job) = next() {
                    // Results are recorded in order, so even a job that panics must report one.
                    let number = job.job_number();
                    let result = catch_unwind(AssertUnwindSafe(|| job.run_to_completion()))
                        .unwrap_or_else(|_| SearchJobResult::panicked(number));
                    if to_search.send(result).is_err() {
                        return;
                    }
                }
            });
        }
        let mut running = 0;
        while !should_stop(search) && !search.is_shrinking() && !search.has_used_budget() {
            // A few spare jobs keep the workers busy while this thread records results.
            for job in std::iter::from_fn(|| search.next_job()).take(2 * cores - running) {
                running += usize::from(to_workers.send(job).is_ok());
            }
            if let Ok(result) = results.recv_timeout(POLL_INTERVAL) {
                running -= 1;
                search.record_job_result(result);
                publish_status(shared, search, false);
            }
        }
    }
}

#[cfg(target_arch = "wasm32")]
mod inner {
    use super::{Coverage, FailureSearchStatus, SearchAttemptCounts};
    use crate::background::spare::TimeSlicer;
    use crate::background::workers::WorkerPool;
    use run::search::failure_search::{CoveredCase, FailureSearch};
    use std::cell::RefCell;
    use std::rc::Rc;

    /// How many events to simulate between checks of the clock, so that the search does not use too much of a UI frame. This is
    /// about a millisecond of work.
    const EVENTS_BETWEEN_DEADLINE_CHECKS: u64 = 2_000;

    pub(super) struct SearchRunner {
        pool: Rc<RefCell<WorkerPool>>,
        time_slicer: TimeSlicer,
        is_stopped: bool,
    }

    impl SearchRunner {
        /// Starts a search. The time limit is ignored in a browser, where the search runs until it finishes or is stopped.
        pub(super) fn start(search: FailureSearch, _time_limit_seconds: Option<f64>) -> Self {
            Self {
                pool: WorkerPool::start(search),
                time_slicer: TimeSlicer::favouring_work(),
                is_stopped: false,
            }
        }

        pub(super) fn poll_status(&mut self) -> FailureSearchStatus {
            let pool = &mut *self.pool.borrow_mut();
            if !self.is_stopped {
                self.time_slicer
                    .run_slice(|| pool.coordinator.advance_and_check_idle(EVENTS_BETWEEN_DEADLINE_CHECKS));
                pool.send_messages();
            }
            if pool.coordinator.search.is_shrinking() {
                pool.end_workers();
            }
            FailureSearchStatus::from_search(&pool.coordinator.search, self.is_stopped)
        }

        pub(super) fn coverage(&self) -> SearchAttemptCounts {
            SearchAttemptCounts::from_search(&self.pool.borrow().coordinator.search)
        }

        pub(super) fn covered_cases(&self) -> Vec<CoveredCase> {
            self.pool.borrow().coordinator.search.covered_cases()
        }

        pub(super) fn exercised(&self) -> Coverage {
            self.pool.borrow().coordinator.search.coverage().clone()
        }

        pub(super) fn doubt(&self) -> Option<String> {
            self.pool.borrow().coordinator.search.doubt().map(str::to_owned)
        }

        pub(super) fn stop(&mut self) {
            let pool = &mut *self.pool.borrow_mut();
            pool.end_workers();
            // The first request moves on to shrinking. A second request ends the search.
            let search = &mut pool.coordinator.search;
            self.is_stopped = search.is_shrinking() || !search.try_start_shrinking();
        }
    }
}
