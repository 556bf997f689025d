//! Runs one of an assignment's named tests in the background: its scripted runs, and then its search.

use lessons::assignment::named_tests::NamedTest;
use lessons::assignment::test_runner::{TestOutcome, TestResult, TestRunner};
use run::failure_search::FailureSearch;
use sim::ProgramSource;

use super::BackgroundFailureSearch;
use scripts::ScriptedRuns;

/// The number of events between checks of the clock, or of whether the test has been stopped.
const EVENTS_PER_STEP: u64 = 2_000;

/// A test in progress. Dropping it stops the test.
pub(crate) struct BackgroundTest {
    test: NamedTest,
    /// `None` once the result has been taken.
    phase: Option<Phase>,
    progress: f32,
}

enum Phase {
    Scripts(ScriptedRuns),
    Search(Box<TestRunner>, BackgroundFailureSearch),
}

/// How the scripted runs have ended.
enum ScriptsEnd {
    Finished(Box<TestResult>),
    SearchIsNext(Box<TestRunner>, Box<FailureSearch>),
    #[cfg_attr(target_arch = "wasm32", expect(dead_code, reason = "a panic ends the web app"))]
    Panicked,
}

/// Advances the scripted runs by one step. Takes the runner if they have ended.
fn step(slot: &mut Option<Box<TestRunner>>) -> Option<ScriptsEnd> {
    let runner = slot.as_mut()?;
    if let Some(result) = runner.advance(EVENTS_PER_STEP) {
        return Some(ScriptsEnd::Finished(Box::new(result)));
    }
    let search = Box::new(runner.take_search()?);
    Some(ScriptsEnd::SearchIsNext(slot.take()?, search))
}

impl BackgroundTest {
    pub(crate) fn start(test: &NamedTest, program: &ProgramSource) -> Self {
        let runner = Box::new(TestRunner::new(test, program));
        Self { test: test.clone(), phase: Some(Phase::Scripts(ScriptedRuns::start(runner))), progress: 0.0 }
    }

    /// The share of the test that has been done, from 0 to 1.
    pub(crate) fn progress(&self) -> f32 {
        self.progress
    }

    /// Returns the result, once. In a browser this also does a few milliseconds of the work, so call it in every frame.
    pub(crate) fn poll(&mut self) -> Option<TestResult> {
        let next = match self.phase.take()? {
            Phase::Scripts(mut scripts) => match scripts.poll() {
                None => {
                    self.progress = scripts.progress();
                    Phase::Scripts(scripts)
                }
                Some(ScriptsEnd::Finished(result)) => return Some(*result),
                Some(ScriptsEnd::SearchIsNext(runner, search)) => {
                    Phase::Search(runner, BackgroundFailureSearch::run(*search, None))
                }
                Some(ScriptsEnd::Panicked) => return Some(self.crashed_result()),
            },
            Phase::Search(mut runner, mut search) => {
                let (status, counts) = (search.poll_status(), search.coverage());
                // Shrinking the failure would keep the other tests waiting.
                if status.best.is_some() || status.ended {
                    let found = status.best.map(|(run, violation, _)| (run, violation));
                    return Some(runner.finish_search(found, counts.has_undecided_run, status.tried.1));
                }
                let searched = counts.budget_used.map_or(0.0, |(used, all)| used as f32 / all.max(1) as f32);
                self.progress = runner.progress() + (1.0 - runner.progress()) * searched;
                Phase::Search(runner, search)
            }
        };
        self.phase = Some(next);
        None
    }

    fn crashed_result(&self) -> TestResult {
        self.test.result(0, TestOutcome::Undecided("a bug in Potholes stopped the test".to_owned()))
    }
}

#[cfg(not(target_arch = "wasm32"))]
mod scripts {
    use std::sync::mpsc::{self, Receiver, TryRecvError};
    use std::thread;

    use super::{ScriptsEnd, TestRunner, step};

    enum Report {
        Progress(f32),
        End(ScriptsEnd),
    }

    /// The scripted runs, on a thread that stops once nobody reads its reports.
    pub(super) struct ScriptedRuns {
        reports: Receiver<Report>,
        progress: f32,
    }

    impl ScriptedRuns {
        pub fn start(runner: Box<TestRunner>) -> Self {
            let (sender, reports) = mpsc::channel();
            thread::spawn(move || {
                let mut slot = Some(runner);
                loop {
                    if let Some(end) = step(&mut slot) {
                        return drop(sender.send(Report::End(end)));
                    }
                    let progress = slot.as_ref().map_or(0.0, |runner| runner.progress());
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

        pub fn poll(&mut self) -> Option<ScriptsEnd> {
            loop {
                match self.reports.try_recv() {
                    Ok(Report::Progress(progress)) => self.progress = progress,
                    Ok(Report::End(end)) => return Some(end),
                    Err(TryRecvError::Empty) => return None,
                    Err(TryRecvError::Disconnected) => return Some(ScriptsEnd::Panicked),
                }
            }
        }
    }
}

#[cfg(target_arch = "wasm32")]
mod scripts {
    use super::{ScriptsEnd, TestRunner, step};
    use crate::background::spare::TimeSlicer;

    /// The scripted runs, in slices between frames.
    pub(super) struct ScriptedRuns {
        runner: Option<Box<TestRunner>>,
        time_slicer: TimeSlicer,
    }

    impl ScriptedRuns {
        pub fn start(runner: Box<TestRunner>) -> Self {
            Self { runner: Some(runner), time_slicer: TimeSlicer::favouring_work() }
        }

        pub fn progress(&self) -> f32 {
            self.runner.as_ref().map_or(0.0, |runner| runner.progress())
        }

        pub fn poll(&mut self) -> Option<ScriptsEnd> {
            let (runner, mut end) = (&mut self.runner, None);
            self.time_slicer.run_slice(|| {
                end = step(runner);
                end.is_some()
            });
            end
        }
    }
}
