//! Runs the open assignment's named tests on the program in the editor, saves their results and opens their failures.

use actions::{Answer, Overlay, Selection, TestAction};
use lessons::assignment::judge::test_result::{TestFailure, TestResult};
use sim::ProgramSource;

use super::assignment::ActiveAssignment;
use super::test_suite::{DebuggedFailure, TestSuite};
use crate::State;
use crate::failures::search::{POLL_INTERVAL_SECONDS, with_program_of};
use crate::storage::keys::Key;

impl ActiveAssignment {
    fn results_key(&self) -> Key {
        Key::TestResults(self.work_name())
    }
}

impl State {
    /// The open assignment's named tests, if it has any.
    pub fn test_suite(&self) -> Option<&TestSuite> {
        self.assignment.as_ref()?.suite.as_ref()
    }

    /// Whether there are tests to list, or the result of a search.
    pub fn has_tests_tab(&self) -> bool {
        self.test_suite().is_some() || self.search.latest_search().is_some()
    }

    /// The number of seconds until a search or a test on another thread should be polled.
    pub fn seconds_until_next_poll(&self) -> Option<f64> {
        let is_testing = self.test_suite().is_some_and(TestSuite::is_running);
        self.search.seconds_until_next_poll().or(is_testing.then_some(POLL_INTERVAL_SECONDS))
    }

    /// The text in the editor, even if the nodes do not run it yet. It is never the lab's built-in program.
    pub(super) fn edited_program(&self) -> &str {
        let running = self.playback.run().parameters.code().map(ProgramSource::text);
        self.restorable_program_draft().or(running).unwrap_or_default()
    }

    /// The result of the test whose failing run is open, until that run is changed.
    pub fn debugged_test(&self) -> Option<&TestResult> {
        match &self.assignment.as_ref()?.debugged_failure {
            Some(DebuggedFailure::Open(open)) if open.0 == *self.playback.run() => Some(&open.1),
            _ => None,
        }
    }

    /// Tells the suite of any edit, so that its results go out of date. The first call also loads the saved results.
    fn follow_edits(&mut self) {
        let Some(seen) = self.test_suite().map(TestSuite::edited_program) else { return };
        let (is_first, text) = (seen.is_none(), self.edited_program());
        if seen == Some(text) {
            return;
        }
        let program = ProgramSource::new(text);
        let Some(open) = &mut self.assignment else { return };
        let (task, key) = (open.unanswered_text(), open.results_key());
        let Some(suite) = &mut open.suite else { return };
        suite.set_program(program, &open.definition, &task);
        if let Some(saved) = self.saved.text_of(&key).filter(|_| is_first && !open.work.is_linked) {
            suite.load_results(saved);
        }
    }

    pub(crate) fn apply_test_action(&mut self, action: TestAction) {
        self.follow_edits();
        let Some(open) = &mut self.assignment else { return };
        let Some(suite) = &mut open.suite else { return };
        open.debugged_failure.take_if(|it| matches!(it, DebuggedFailure::Awaited(_)));
        match action {
            TestAction::Stop => return suite.stop(),
            TestAction::Run(index) => suite.enqueue(index),
            TestAction::RunAll => {
                let untested = Some(suite.untested()).filter(|untested| !untested.is_empty());
                let chosen = untested.unwrap_or_else(|| (0..suite.tests().len()).collect());
                chosen.into_iter().for_each(|index| suite.enqueue(index));
            }
            TestAction::Debug(index) => {
                if suite.result(index).and_then(TestResult::failure).is_some_and(|it| it.link.is_some()) {
                    return self.debug_test(index);
                }
                suite.enqueue(index);
                open.debugged_failure = Some(DebuggedFailure::Awaited(index));
            }
        }
        self.run_tested_program();
        // A violation in the run on screen would take the place of the list.
        self.pause_playback();
    }

    /// Makes the nodes run the program that is tested, if it compiles.
    fn run_tested_program(&mut self) {
        let Some(program) = self.test_suite().map(|suite| suite.program().clone()) else { return };
        if self.program_text() != Some(program.text()) && self.lab().read_code(program.text()).is_ok() {
            self.run_program(program.text());
        }
    }

    /// Opens the debugger at the current program's failure in a test, if there is one.
    fn debug_test(&mut self, index: usize) {
        let Some(result) = self.test_suite().and_then(|suite| suite.result(index)).cloned() else { return };
        let Some(failure) = result.failure().and_then(TestFailure::open) else { return };
        self.run_tested_program();
        let run = with_program_of(self.playback.run(), &failure.run);
        self.playback.open_on_new_branch(run.clone(), failure.shown, &format!("test {}", result.name));
        self.seek(failure.shown);
        self.narration.summary_of_linked_run = None;
        (self.overlay, self.selection, self.why) = (None, Selection::None, None);
        self.rearm_alerts_after_run_edit();
        self.show_answer(Answer::Failure);
        // With its run, the link would open a summary.
        if let Some((_, options)) =
            result.failure().and_then(|failure| failure.link.as_ref()?.split_once('&'))
        {
            self.apply_link_view_params(options);
        }
        if let Some(open) = &mut self.assignment {
            open.debugged_failure = Some(DebuggedFailure::Open(Box::new((run, result))));
        }
    }

    /// Does one frame's work on the named tests. Returns whether the last of them has just passed, and whether another frame is
    /// needed immediately.
    pub(super) fn poll_named_tests(&mut self) -> (bool, bool) {
        self.follow_edits();
        let Some(open) = &mut self.assignment else { return (false, false) };
        let Some(suite) = &mut open.suite else { return (false, false) };
        if self.overlay == Some(Overlay::SubmitAssignment) {
            suite.untested().into_iter().for_each(|index| suite.enqueue(index));
        }
        let was_passed = suite.is_passed();
        let finished = suite.poll();
        let (is_passed, is_running) = (suite.is_passed(), suite.is_running());
        open.score = is_passed.then_some(0);
        if let Some(index) = finished {
            let is_awaited =
                |it: &mut DebuggedFailure| matches!(it, DebuggedFailure::Awaited(i) if *i == index);
            let is_wanted = open.debugged_failure.take_if(is_awaited).is_some();
            self.save_test_results();
            if is_wanted && self.overlay.is_none() && self.page.is_none() {
                self.debug_test(index);
            }
        }
        // The web app has no background threads, so its tests need frames to make progress.
        (is_passed && !was_passed, finished.is_some() || is_running && cfg!(target_arch = "wasm32"))
    }

    fn save_test_results(&mut self) {
        // A teacher who opens a submission has done no work.
        let Some(open) = self.assignment.as_ref().filter(|open| !open.shows_outside_work()) else { return };
        let Some(suite) = &open.suite else { return };
        self.saved.store_text(&open.results_key(), suite.results_to_json());
        if let Some(stage) = open.stage() {
            self.saved.record_stage_progress(stage, suite.marks().passed, suite.tests().len());
        }
    }
}

#[cfg(test)]
mod tests;
