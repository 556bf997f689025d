//! An assignment's named tests: which are running, and the latest result of each.

use std::collections::VecDeque;

use lessons::Assignment;
use lessons::assignment::format::named_tests::NamedTest;
use lessons::assignment::judge::test_result::{TestOutcome, TestResult};
use run::Run;
use serde::{Deserialize, Serialize};
use sim::ProgramSource;

use super::build_id::BUILD_ID;
use super::record::digest;
use crate::background::BackgroundTest;

pub struct TestSuite {
    tests: Vec<NamedTest>,
    /// The latest result of each test that has been run.
    results: Vec<StampedResult>,
    /// The learner's program as it was last seen in the editor.
    edited: Option<ProgramSource>,
    /// The program that a test would run now.
    subject: Subject,
    batch: Option<Batch>,
}

/// A program, with the assignment's supplied files.
#[derive(Clone)]
struct Subject {
    program: ProgramSource,
    /// A digest of all that a result depends on: the program, the assignment and the build of Potholes.
    stamp: String,
}

#[derive(Clone, Serialize, Deserialize)]
struct StampedResult {
    stamp: String,
    result: TestResult,
}

/// Tests that run one after another. They finish with the program that they began with, whatever the learner types meanwhile.
struct Batch {
    subject: Subject,
    running: (usize, BackgroundTest),
    waiting: VecDeque<usize>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum TestStatus<'a> {
    NotRun,
    Waiting,
    /// This share of the test has been done, from 0 to 1.
    Running(f32),
    Finished(&'a TestResult),
    /// The result is that of an earlier version of the program.
    OutOfDate(&'a TestResult),
}

/// The results of the current program, added up.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Marks {
    pub earned: f64,
    pub possible: f64,
    pub passed: usize,
    pub failed: usize,
    pub undecided: usize,
    pub untested: usize,
}

/// The failure of a named test that the learner has asked to debug.
pub(super) enum DebuggedFailure {
    /// The test with this index is being run again, because its failing run was not kept.
    Awaited(usize),
    Open(Box<(Run, TestResult)>),
}

impl TestSuite {
    /// Returns `None` if there are no tests.
    pub(super) fn new(tests: Vec<NamedTest>) -> Option<Self> {
        let subject = Subject { program: ProgramSource::new(""), stamp: String::new() };
        (!tests.is_empty()).then(|| Self { tests, results: Vec::new(), edited: None, subject, batch: None })
    }

    pub fn tests(&self) -> &[NamedTest] {
        &self.tests
    }

    /// The program that a test would run now.
    pub(super) fn program(&self) -> &ProgramSource {
        &self.subject.program
    }

    /// The program that was last passed to [`Self::set_program`].
    pub(super) fn edited_program(&self) -> Option<&str> {
        self.edited.as_ref().map(ProgramSource::text)
    }

    /// Makes `edited` the current program. `task` identifies the version of `assignment`.
    pub(super) fn set_program(&mut self, edited: ProgramSource, assignment: &Assignment, task: &str) {
        // If the files exceed a limit, each test reports that.
        let program = assignment.with_supplied_files(&edited).unwrap_or_else(|_| edited.clone());
        let stamp = digest(&(BUILD_ID.as_str(), task, program.text()));
        (self.subject, self.edited) = (Subject { program, stamp }, Some(edited));
    }

    fn latest(&self, index: usize) -> Option<&StampedResult> {
        let test = self.tests.get(index)?;
        self.results.iter().find(|it| it.result.name == test.name)
    }

    /// The current program's result in a test.
    pub(super) fn result(&self, index: usize) -> Option<&TestResult> {
        self.latest(index).filter(|it| it.stamp == self.subject.stamp).map(|it| &it.result)
    }

    pub fn status(&self, index: usize) -> TestStatus<'_> {
        match (&self.batch, self.latest(index)) {
            (Some(Batch { running: (running, test), .. }), _) if *running == index => {
                TestStatus::Running(test.progress())
            }
            (Some(batch), _) if batch.waiting.contains(&index) => TestStatus::Waiting,
            (_, Some(latest)) if latest.stamp == self.subject.stamp => TestStatus::Finished(&latest.result),
            (_, Some(latest)) => TestStatus::OutOfDate(&latest.result),
            (_, None) => TestStatus::NotRun,
        }
    }

    pub fn marks(&self) -> Marks {
        let mut marks = Marks::default();
        for (index, test) in self.tests.iter().enumerate() {
            let result = self.result(index);
            marks.possible += test.points;
            marks.earned += result.map_or(0.0, TestResult::earned);
            *match result.map(|it| &it.outcome) {
                Some(TestOutcome::Passed) => &mut marks.passed,
                Some(TestOutcome::Failed(_)) => &mut marks.failed,
                Some(TestOutcome::Undecided(_)) => &mut marks.undecided,
                None => &mut marks.untested,
            } += 1;
        }
        marks
    }

    pub fn is_passed(&self) -> bool {
        self.marks().passed == self.tests.len()
    }

    pub fn is_running(&self) -> bool {
        self.batch.is_some()
    }

    /// The tests that have no result for the current program. Those that did not pass last time come first.
    pub(super) fn untested(&self) -> Vec<usize> {
        let untested = (0..self.tests.len()).filter(|index| self.result(*index).is_none());
        let (failed, others): (Vec<usize>, Vec<usize>) =
            untested.partition(|index| self.latest(*index).is_some_and(|it| !it.result.is_passed()));
        [failed, others].concat()
    }

    /// Runs a test on the current program, after any test that it needs and that has no result yet.
    pub(super) fn enqueue(&mut self, index: usize) {
        let Some(test) = self.tests.get(index) else { return };
        let is_missing =
            |other: &usize| test.needs.contains(&self.tests[*other].name) && self.result(*other).is_none();
        let missing = Vec::from_iter((0..index).filter(is_missing));
        for next in missing.into_iter().chain([index]) {
            self.enqueue_alone(next);
        }
    }

    /// Runs a test after those that are already waiting. Tests of an earlier version stop.
    fn enqueue_alone(&mut self, index: usize) {
        let test = &self.tests[index];
        match &mut self.batch {
            Some(batch) if batch.subject.stamp == self.subject.stamp => {
                if batch.running.0 != index && !batch.waiting.contains(&index) {
                    batch.waiting.push_back(index);
                }
            }
            batch => {
                let running = (index, BackgroundTest::start(test, &self.subject.program));
                *batch = Some(Batch { subject: self.subject.clone(), running, waiting: VecDeque::new() });
            }
        }
    }

    pub(super) fn stop(&mut self) {
        self.batch = None;
    }

    /// Does one frame's work. Returns the index of a test that has just finished.
    pub(super) fn poll(&mut self) -> Option<usize> {
        let batch = self.batch.as_mut()?;
        let (index, result) = (batch.running.0, batch.running.1.poll()?);
        let others = self.results.iter().filter(|other| other.stamp == batch.subject.stamp);
        let result = self.tests[index].apply_needs(result, others.map(|other| &other.result));

        self.results.retain(|it| it.result.name != result.name);
        self.results.push(StampedResult { stamp: batch.subject.stamp.clone(), result });
        match batch.waiting.pop_front() {
            Some(next) => {
                batch.running = (next, BackgroundTest::start(&self.tests[next], &batch.subject.program))
            }
            None => self.batch = None,
        }
        Some(index)
    }

    /// The results as JSON. It leaves out the failing runs, because each holds the whole program.
    pub(super) fn results_to_json(&self) -> String {
        let mut results = self.results.clone();
        for stamped in &mut results {
            if let TestOutcome::Failed(failure) = &mut stamped.result.outcome {
                failure.link = None;
            }
        }
        serde_json::to_string(&results).unwrap_or_default()
    }

    /// Results that cannot be read count as not run.
    pub(super) fn load_results(&mut self, json: &str) {
        self.results = serde_json::from_str(json).unwrap_or_default();
    }
}
