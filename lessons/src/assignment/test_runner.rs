//! Runs one named test on a program, a slice at a time. The result does not depend on the size of the slices.
//!
//! The runs of the script come first, because they are cheap and their failures are easy to read. The test ends at its first
//! failure, which is not shrunk.

use super::grading::MAX_EVENTS_PER_RUN;
use super::named_tests::{NamedTest, nth_run};
use super::scenarios::Requirement;
pub use super::test_result::{FailureReason, TestFailure, TestOutcome, TestResult};
use run::failure_search::{FailureSearch, FoundViolation};
use run::report::DEFAULT_CHECKER_STEP_BUDGET;
use run::{Playback, PlaybackProgress, Run};
use sim::lab::InvariantMode;
use sim::{ProgramSource, RunPosition};

/// The number of events between looks at a scripted run's invariants.
const EVENTS_PER_STEP: u64 = 200;
/// The checkers take about as long for this many steps as a program takes for [`EVENTS_PER_STEP`].
const CHECKER_STEPS: u64 = 40_000;

/// One test of one program, in progress.
pub struct TestRunner {
    /// The test, whose run has the learner's program.
    test: NamedTest,
    stage: Stage,
    finished_runs: u64,
    events: u64,
    /// Why some run so far was not decided.
    doubt: Option<String>,
}

enum Stage {
    /// The next run of the script, or else the search, is about to start.
    Between,
    Script(Box<ScriptedRun>),
    /// The search has been prepared, and `is_started` once the runner itself has advanced it.
    Search {
        search: Box<FailureSearch>,
        is_started: bool,
    },
    /// The caller has taken the search.
    Delegated,
    Done(TestOutcome),
}

impl TestRunner {
    /// Prepares to test `program`, together with the assignment's supplied files.
    pub fn new(test: &NamedTest, program: &ProgramSource) -> Self {
        let mut test = test.clone();
        let stage = match runnable(&test.run, program) {
            Ok(program) => {
                test.run.parameters.set_code(Some(program));
                Stage::Between
            }
            Err(message) => Stage::Done(TestOutcome::invalid_program(message)),
        };
        Self { test, stage, finished_runs: 0, events: 0, doubt: None }
    }

    /// Simulates about `events` more events. Returns the result once there is one.
    pub fn advance(&mut self, events: u64) -> Option<TestResult> {
        match &mut self.stage {
            Stage::Between => self.stage = self.next_stage(),
            Stage::Script(run) => {
                if run.advance(events) {
                    let outcome = run.judge(&self.test.requirements);
                    self.events += run.playback.trace().events.len() as u64;
                    self.finished_runs += 1;
                    self.stage = match outcome {
                        TestOutcome::Failed(_) => Stage::Done(outcome),
                        TestOutcome::Undecided(reason) => {
                            self.doubt.get_or_insert(reason);
                            self.next_stage()
                        }
                        TestOutcome::Passed => self.next_stage(),
                    };
                }
            }
            Stage::Search { search, is_started } => {
                *is_started = true;
                if search.poll_verdict(events) {
                    let found = search.smallest_failure().map(|(run, violation, _)| (run, violation));
                    let (is_undecided, events) =
                        (search.has_undecided_run(), search.total_runs_and_events().1);
                    return Some(self.finish_search(found, is_undecided, events));
                }
            }
            Stage::Delegated | Stage::Done(_) => {}
        }
        let Stage::Done(outcome) = &self.stage else { return None };
        Some(self.test.result(self.events, outcome.clone()))
    }

    /// Runs the test to its end. Its search must not have been taken.
    pub fn finish(mut self) -> TestResult {
        loop {
            if matches!(self.stage, Stage::Delegated) {
                self.stage = self.next_stage();
            }
            if let Some(result) = self.advance(100_000) {
                return result;
            }
        }
    }

    /// Hands over the test's search if it is about to start, so that the caller can spread it over several threads. Pass its
    /// outcome to [`Self::finish_search`].
    pub fn take_search(&mut self) -> Option<FailureSearch> {
        match std::mem::replace(&mut self.stage, Stage::Delegated) {
            Stage::Search { search, is_started: false } => Some(*search),
            other => {
                self.stage = other;
                None
            }
        }
    }

    /// Ends the test with the outcome of its search, which has simulated `events` events.
    pub fn finish_search(
        &mut self,
        found: Option<(Run, FoundViolation)>,
        has_undecided_run: bool,
        events: u64,
    ) -> TestResult {
        self.events += events;
        if has_undecided_run {
            let reason = "the checker could not tell whether a run of the search violates a guarantee";
            self.doubt.get_or_insert_with(|| reason.to_owned());
        }
        let outcome = match found {
            Some((run, FoundViolation { goal, sentence, at, .. })) => {
                TestOutcome::Failed(TestFailure::violation(&run, goal.guarantee_id(run.lab()), &sentence, at))
            }
            None => self.outcome_without_failure(),
        };
        self.stage = Stage::Done(outcome.clone());
        self.test.result(self.events, outcome)
    }

    /// Roughly how much of the test is done, from 0 to 1.
    pub fn progress(&self) -> f32 {
        let script_share = match (self.test.seeds, self.test.search) {
            (0, _) => 0.0,
            (_, Some(_)) => 0.2,
            (_, None) => 1.0,
        };
        let scripted = |runs: f32| script_share * runs / self.test.seeds.max(1) as f32;
        match &self.stage {
            Stage::Between | Stage::Delegated => scripted(self.finished_runs as f32),
            Stage::Script(run) => scripted(self.finished_runs as f32 + run.progress),
            Stage::Search { search, .. } => {
                let (used, total) = search.budget_used().unwrap_or_default();
                script_share + (1.0 - script_share) * used as f32 / total.max(1) as f32
            }
            Stage::Done(_) => 1.0,
        }
    }

    fn next_stage(&self) -> Stage {
        let NamedTest { run, seeds, search, search_chaos, .. } = &self.test;
        if self.finished_runs < *seeds {
            return Stage::Script(Box::new(ScriptedRun::new(nth_run(run, self.finished_runs))));
        }
        let Some(budget) = search else { return Stage::Done(self.outcome_without_failure()) };
        let mut base = run.clone();
        base.commands.clear();
        base.chaos = *search_chaos;
        Stage::Search { search: Box::new(FailureSearch::for_challenge(&base, *budget)), is_started: false }
    }

    fn outcome_without_failure(&self) -> TestOutcome {
        self.doubt.clone().map_or(TestOutcome::Passed, TestOutcome::Undecided)
    }
}

/// Returns `program` with the supplied files of the program in `start`, or says why it cannot be run.
fn runnable(start: &Run, program: &ProgramSource) -> Result<ProgramSource, String> {
    let program = super::supplied::restore(start.parameters.code(), program).map_err(|it| it.to_string())?;
    if !program.is_external() {
        start.lab().read_code(program.text()).map_err(|error| error.describe_in(program.text()))?;
    }
    Ok(program)
}

/// One run of a test's script.
struct ScriptedRun {
    playback: Playback,
    checker_steps: u64,
    /// The share of the run's time that has been simulated.
    progress: f32,
}

impl ScriptedRun {
    fn new(run: Run) -> Self {
        let end = RunPosition::end_of(run.end);
        let mut playback = Playback::new(run);
        playback.set_max_events(MAX_EVENTS_PER_RUN);
        // Nothing rewinds this playback, so it needs no keyframes.
        playback.set_events_per_keyframe(MAX_EVENTS_PER_RUN);
        playback.seek(end);
        Self { playback, checker_steps: 0, progress: 0.0 }
    }

    /// Returns true once the run can be judged.
    fn advance(&mut self, events: u64) -> bool {
        (0..events.div_ceil(EVENTS_PER_STEP)).any(|_| self.step())
    }

    fn step(&mut self) -> bool {
        let is_simulating = self.playback.seek_target().is_some();
        let budget = if is_simulating { EVENTS_PER_STEP } else { CHECKER_STEPS };
        let PlaybackProgress::Working { share } = self.playback.advance_seek_and_checks(budget) else {
            return true;
        };
        self.progress = share;
        self.checker_steps += if is_simulating { 0 } else { budget };
        self.checker_steps >= DEFAULT_CHECKER_STEP_BUDGET || self.violated_invariant().is_some()
    }

    /// The first violation of an invariant that fails the run, with that invariant's ID.
    fn violated_invariant(&self) -> Option<(&'static str, &sim::trace::Violation)> {
        self.playback.trace().violations.iter().find_map(|violation| {
            let invariant = self.playback.lab().invariants().get(violation.invariant)?;
            let counts = invariant.mode == InvariantMode::Always
                && self.playback.violation_counts_as_failure(invariant.name, violation.event);
            counts.then_some((invariant.name, violation))
        })
    }

    fn judge(&self, requirements: &[Requirement]) -> TestOutcome {
        let (playback, run) = (&self.playback, self.playback.run());
        if let Some((id, violation)) = self.violated_invariant() {
            return TestOutcome::Failed(TestFailure::violation(run, id, &violation.sentence, violation.at));
        } else if let Some((status, violation)) = playback.first_violated_guarantee() {
            let failure = TestFailure::violation(run, status.guarantee, &violation.sentence, violation.at);
            return TestOutcome::Failed(failure);
        } else if let Some(reason) = playback.stop_reason() {
            return TestOutcome::Undecided(format!(
                "the run with seed {} did not finish: {reason}",
                run.seed
            ));
        }
        super::unmet::check(requirements, playback)
    }
}
