//! Runs one of an assignment's named tests in the background. The judge makes its own checks, and its search runs on every core.

use lessons::assignment::format::named_tests::NamedTest;
use lessons::assignment::judge::test_result::{TestOutcome, TestResult};
use lessons::assignment::judge::{Judge, Status};
use run::search::failure_search::FailureSearch;
use sim::ProgramSource;

use super::BackgroundFailureSearch;
use own_checks::OwnChecks;

/// The number of events between checks of the clock, or of whether the test has been stopped.
const EVENTS_PER_STEP: u64 = 2_000;

/// A test in progress. Dropping it stops the test.
pub(crate) struct BackgroundTest {
    test: NamedTest,
    /// `None` once the result has been taken.
    phase: Option<Phase>,
    /// The judge's search, until the judge waits for it.
    search: Option<Box<FailureSearch>>,
    progress: f32,
}

enum Phase {
    OwnChecks(OwnChecks),
    Search(Box<Judge>, BackgroundFailureSearch),
}

/// The judge's thread has panicked.
struct Panicked;

/// Advances the judge by one step. Takes it if it has no more to do on its own.
fn step(slot: &mut Option<Box<Judge>>) -> Option<Box<Judge>> {
    slot.take_if(|judge| judge.advance(EVENTS_PER_STEP) != Status::Working)
}

impl BackgroundTest {
    pub fn start(test: &NamedTest, program: &ProgramSource) -> Self {
        let mut judge = Box::new(test.judge(program));
        let search = judge.take_search().map(Box::new);
        Self {
            test: test.clone(),
            phase: Some(Phase::OwnChecks(OwnChecks::start(judge))),
            search,
            progress: 0.0,
        }
    }

    /// The share of the test that has been done, from 0 to 1.
    pub fn progress(&self) -> f32 {
        self.progress
    }

    /// Returns the result, once. In a browser this also does a few milliseconds of the work, so call it in every frame.
    pub fn poll(&mut self) -> Option<TestResult> {
        let next = match self.phase.take()? {
            Phase::OwnChecks(mut checks) => match checks.poll() {
                None => {
                    self.progress = self.progress.max(checks.progress());
                    Phase::OwnChecks(checks)
                }
                Some(Ok(mut judge)) => {
                    match self.search.take_if(|_| judge.advance(0) == Status::AwaitingSearch) {
                        Some(search) => Phase::Search(judge, BackgroundFailureSearch::run(*search, None)),
                        None => return Some(self.test.result_of(judge.verdict())),
                    }
                }
                Some(Err(Panicked)) => {
                    let reason = "a bug in Potholes stopped the test".to_owned();
                    return Some(self.test.result(TestOutcome::Undecided(reason)));
                }
            },
            Phase::Search(mut judge, mut search) => {
                let status = search.poll_status();
                // Shrinking the failure would keep the other tests waiting.
                if status.best.is_some() || status.ended {
                    judge.finish_search(search.outcome(&status));
                    Phase::OwnChecks(OwnChecks::start(judge))
                } else {
                    let searched = search.coverage().share_of_budget().unwrap_or_default();
                    self.progress = judge.progress() + (1.0 - judge.progress()) * searched;
                    Phase::Search(judge, search)
                }
            }
        };
        self.phase = Some(next);
        None
    }
}

#[cfg(not(target_arch = "wasm32"))]
mod own_checks {
    use std::sync::mpsc::{self, Receiver, TryRecvError};
    use std::thread;

    use super::{Judge, Panicked, step};

    enum Report {
        Progress(f32),
        End(Box<Judge>),
    }

    /// The judge's own checks, on a thread that stops once nobody reads its reports.
    pub(super) struct OwnChecks {
        reports: Receiver<Report>,
        progress: f32,
    }

    impl OwnChecks {
        pub fn start(judge: Box<Judge>) -> Self {
            let (sender, reports) = mpsc::channel();
            thread::spawn(move || {
                let mut slot = Some(judge);
                loop {
                    if let Some(end) = step(&mut slot) {
                        return drop(sender.send(Report::End(end)));
                    }
                    let progress = slot.as_ref().map_or(0.0, |judge| judge.progress());
                    if sender.send(Report::Progress(progress)).is_err() {
                        return;
                    }
                }
            });
            Self { reports, progress: 0.0 }
        }

        pub fn progress(&self) -> f32 {
            self.progress
        }

        pub fn poll(&mut self) -> Option<Result<Box<Judge>, Panicked>> {
            loop {
                match self.reports.try_recv() {
                    Ok(Report::Progress(progress)) => self.progress = progress,
                    Ok(Report::End(end)) => return Some(Ok(end)),
                    Err(TryRecvError::Empty) => return None,
                    Err(TryRecvError::Disconnected) => return Some(Err(Panicked)),
                }
            }
        }
    }
}

#[cfg(target_arch = "wasm32")]
mod own_checks {
    use super::{Judge, Panicked, step};
    use crate::background::spare::TimeSlicer;

    /// The judge's own checks, in slices between frames.
    pub(super) struct OwnChecks {
        judge: Option<Box<Judge>>,
        time_slicer: TimeSlicer,
    }

    impl OwnChecks {
        pub fn start(judge: Box<Judge>) -> Self {
            Self { judge: Some(judge), time_slicer: TimeSlicer::favouring_work() }
        }

        pub fn progress(&self) -> f32 {
            self.judge.as_ref().map_or(0.0, |judge| judge.progress())
        }

        pub fn poll(&mut self) -> Option<Result<Box<Judge>, Panicked>> {
            let (judge, mut end) = (&mut self.judge, None);
            self.time_slicer.run_slice(|| {
                end = step(judge);
                end.is_some()
            });
            end.map(Ok)
        }
    }
}
