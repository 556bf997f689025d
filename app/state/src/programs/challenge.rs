//! Challenges: lesson steps and assignments that a learner passes by writing a program that survives a search.
//!
//! The run on screen is often a shrunken failure, with fewer nodes and no load. A challenge therefore never searches from that
//! run. It sets the judge its own task, to which it adds the failures found so far.

use lessons::assignment::judge::task::Task;
use run::Run;
use run::search::failure_search::SearchBudget;

use crate::State;

/// The maximum number of failing runs that are kept for an exercise, to be replayed against each new program.
const MAX_REMEMBERED_FAILURES: usize = 8;

/// Returns the ID under which a lesson step's drafts and failing runs are stored: `lesson LESSON#STEP`.
pub(crate) fn step_exercise_id(lesson: &str, step: &str) -> String {
    format!("lesson {lesson}#{step}")
}

/// Returns the ID under which the drafts and failing runs of the assignment with this title are stored.
pub(crate) fn assignment_exercise_id(title: &str) -> String {
    format!("assignment {title}")
}

/// The runs in which the learner's programs have failed one programming exercise, oldest first. They are replayed as regression
/// tests for each new program.
#[derive(Default)]
pub(crate) struct ExerciseFailingRuns {
    exercise_id: String,
    failing_runs: Vec<Run>,
}

impl ExerciseFailingRuns {
    pub fn record_failure(&mut self, exercise_id: String, run: &Run) {
        if self.exercise_id != exercise_id {
            *self = Self { exercise_id, failing_runs: Vec::new() };
        }
        // A failure is replayed with each new program, so it is stored once, without one.
        let mut run = run.clone();
        run.parameters.set_code(None);
        self.failing_runs.retain(|known| *known != run);
        self.failing_runs.push(run);
        self.failing_runs.drain(..self.failing_runs.len().saturating_sub(MAX_REMEMBERED_FAILURES));
    }

    fn runs_for_exercise(&self, exercise_id: &str) -> &[Run] {
        if self.exercise_id == exercise_id { &self.failing_runs } else { &[] }
    }
}

impl State {
    /// The number of tests that the open assignment or lesson step asks for.
    pub fn required_test_count(&self) -> Option<u64> {
        match (&self.assignment, &self.lesson) {
            (Some(open), _) => Some(open.definition().survives).filter(|tests| *tests > 0),
            (None, course) => course.as_ref()?.session().required_test_count(),
        }
    }

    /// Returns an ID for the open assignment or lesson step, such as `lesson LESSON#STEP`, or `None` if neither is open.
    pub(crate) fn exercise_id(&self) -> Option<String> {
        match (&self.assignment, &self.lesson) {
            (Some(open), _) => Some(assignment_exercise_id(&open.definition().title)),
            (None, Some(course)) => Some(step_exercise_id(course.lesson_id(), &course.current_step().id)),
            (None, None) => None,
        }
    }

    /// Returns the run in which to inject faults when testing the learner's program for violations. It has the exercise's
    /// settings, the learner's program and no commands. `None` unless the open assignment or lesson step requires the program to
    /// survive such a search.
    pub(crate) fn base_run_for_violation_search(&self) -> Option<Run> {
        match (&self.assignment, &self.lesson) {
            (Some(open), _) => open.definition().base_run_for_grading_program(self.playback.run()),
            (None, Some(course)) => course.session().base_run_for_testing_program(self.playback.run()),
            (None, None) => None,
        }
    }

    /// Whether the open assignment or lesson step asks for a program that survives a search or passes named tests.
    pub fn is_program_challenge(&self) -> bool {
        self.test_suite().is_some() || self.base_run_for_violation_search().is_some()
    }

    /// What the open assignment or lesson step asks of the learner's program, or `None` for a search in free play.
    pub(crate) fn challenge_task(&self, base_run: &Run, budget: SearchBudget) -> Option<Task> {
        match (&self.assignment, budget) {
            (Some(open), _) => open.definition().program_task(self.playback.run()),
            (None, SearchBudget::Events(_)) => None,
            (None, _) => Some(Task::challenge(base_run.clone(), budget)),
        }
    }

    /// The runs in which the learner has seen this exercise's program fail. The last is the run on screen, if it has a violation.
    pub(crate) fn earlier_failures(&self, failures: &ExerciseFailingRuns) -> Vec<Run> {
        let remembered = self.exercise_id().map(|id| failures.runs_for_exercise(&id)).unwrap_or_default();
        let on_screen = self.playback.has_violation().then_some(self.playback.run());
        remembered.iter().chain(on_screen).cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use lessons::{Assignment, StepPhase};
    use run::search::failure_search::SearchGoal;
    use sim::{RunPosition, Time};

    use super::*;
    use crate::learning::lesson::ActiveLesson;
    use crate::storage::saved_state::SavedState;
    use actions::{Action, RunEdit, SidePanelTab, ViolationSearchAction};
    use lessons::assignment::format::practice::built_in_text;

    /// The window at the challenge step of a lesson.
    fn at_challenge(lesson: &str) -> State {
        let steps = &lessons::find(lesson).unwrap().steps;
        let step = steps.iter().position(|step| step.id == "mend").expect("the challenge's ID");
        let (course, playback) = ActiveLesson::open_built_in_at_step(lesson, step, false).unwrap();
        let mut saved = SavedState::default();
        saved.layout.reveal_all_panels();
        let mut state = State::new(playback, saved);
        state.lesson = Some(course);
        state
    }

    fn passed(state: &State) -> bool {
        let assignment = state.assignment.as_ref().is_some_and(|open| open.is_passed());
        assignment || state.lesson.as_ref().is_some_and(|course| course.phase() == StepPhase::Done)
    }

    /// Runs this program and searches until the challenge is passed or a failure is found.
    fn search_with(state: &mut State, program: &str) {
        state.apply_action(Action::Edit(RunEdit::Code(program.to_owned())));
        state.pause_playback();
        state.apply_action(Action::ShowTab(SidePanelTab::ViolationSearch));
        state.apply_action(Action::Search(ViolationSearchAction::StartSearch));
        while state.search.is_running() && !passed(state) {
            state.tick(0.1);
            testkit::sleep_between_polls();
        }
        state.apply_action(Action::Search(ViolationSearchAction::StopSearch));
        state.run_frames_until_idle();
    }

    #[test]
    fn a_broken_program_does_not_pass_in_the_shrunken_run_of_its_own_failure() {
        for lesson in testkit::every_nth_unless_deep(["one-copy", "tell-everybody"], 2) {
            let mut state = at_challenge(lesson);
            let (settings, starter) =
                (state.base_run_for_violation_search().unwrap(), state.program_text().unwrap().to_owned());
            search_with(&mut state, &starter);
            assert_ne!(state.playback.run().parameters, settings.parameters, "the failure was shrunk");
            let failure = state.playback.run().commands.clone();
            search_with(
                &mut state,
                &starter.replace("r: dict) -> None:", "r: dict) -> None:\n        log(r)"),
            );
            assert!(!passed(&state), "{lesson}");
            let (found, ..) = state.search.latest_search().unwrap().smallest_failing_run().unwrap();
            assert_eq!(found.commands, failure, "the earlier failure is found first");
            assert_eq!(
                state.base_run_for_violation_search().unwrap().parameters.non_default_assignments(),
                settings.parameters.non_default_assignments()
            );
        }
    }

    #[test]
    fn leaving_an_exercise_closes_its_test_results() {
        let steps = &lessons::find("causal-broadcast").unwrap().steps;
        let step = steps.iter().position(lessons::LessonStep::is_programming_exercise).unwrap();
        let (lesson, playback) =
            ActiveLesson::open_built_in_at_step("causal-broadcast", step, false).unwrap();
        let mut state = State::new(playback, SavedState::default());
        state.lesson = Some(lesson);
        state.apply_action(Action::ShowTab(SidePanelTab::ViolationSearch));
        state.apply_action(Action::Lesson(actions::LessonAction::PreviousStep));
        assert_eq!(state.saved.layout.tab, SidePanelTab::CodeEditor);
    }

    #[test]
    fn a_pass_survives_a_reload_but_a_failure_earns_nothing() {
        let reloaded = |state: &State| {
            let mut state = State::restore_lesson_or_run(state.to_saved_state());
            state.run_frames_until_idle();
            state
        };
        let mut state = at_challenge("first-program");
        search_with(&mut state, "fn request(r) { reply(r, #{ echo: 0 }); }");
        assert!(!passed(&reloaded(&state)));
        let right = "fn request(r) { reply(r, #{ echo: r.echo }); }";
        search_with(&mut state, right);
        assert_eq!(state.search.latest_search().unwrap().describe_progress(), "Passed 5 of 5 trials");
        let state = reloaded(&state);
        assert!(passed(&state) && state.program_text() == Some(right));
    }

    #[test]
    fn a_repair_is_reported_only_if_an_earlier_failure_no_longer_occurs() {
        let text =
            "---\ntitle: Echo\nlab: yours workload=echo nodes=1\nfor: 3s\nsurvives: 1\n---\nEcho it.\n";
        for attempts in [&[("r.echo", false)][..], &[("0", false), ("1", false), ("r.echo", true)]] {
            let mut state = State::at_welcome_screen(SavedState::default());
            state.open_assignment(Assignment::parse("x.md", text).unwrap());
            for (echo, is_repair) in attempts {
                search_with(&mut state, &format!("fn request(r) {{ reply(r, #{{ echo: {echo} }}); }}"));
                assert_eq!(
                    state.search.latest_search().unwrap().passes_earlier_failures(),
                    *is_repair,
                    "{echo}"
                );
            }
        }
    }

    #[test]
    fn a_recurring_failure_does_not_push_out_the_others() {
        let first = Run::new(catalog::lab("yours").unwrap());
        let mut failures = ExerciseFailingRuns::default();
        failures.record_failure("step".to_owned(), &first);
        for attempt in 0..2 * MAX_REMEMBERED_FAILURES {
            let mut recurring = first.with_seed(7);
            recurring.parameters.set_code(Some(sim::ProgramSource::new(&format!("// attempt {attempt}"))));
            failures.record_failure("step".to_owned(), &recurring);
        }
        assert_eq!(failures.runs_for_exercise("step"), [first.clone(), first.with_seed(7)]);
    }

    #[test]
    fn easier_settings_and_a_narrower_goal_do_not_count() {
        let mut state = at_challenge("first-program");
        state.apply_action(Action::Edit(RunEdit::Parameter("load=off".to_owned())));
        state.apply_action(Action::Search(ViolationSearchAction::Choose(SearchGoal::Invariant(0))));
        search_with(&mut state, "fn request(r) { reply(r, #{ echo: 0 }); }");
        assert!(!passed(&state) && state.search.latest_search().unwrap().smallest_failing_run().is_some());
        search_with(&mut state, "fn request(r) { reply(r, #{ echo: r.echo }); }");
        assert!(passed(&state), "a correct program passes from the shrunken run");
    }

    #[test]
    fn nothing_has_survived_while_the_run_on_screen_is_broken() {
        let mut state = at_challenge("first-program");
        state.apply_action(Action::Edit(RunEdit::Code(
            "fn request(r) { reply(r, #{ echo: 0 }); }".to_owned(),
        )));
        state.playback.jump_to(RunPosition::end_of(Time::ZERO));
        let parameters = state.playback.parameters().clone();
        state.playback.record_violation_free_runs(&parameters, 100);
        assert_eq!(state.playback.violation_free_search_run_count(), 100);
        state.playback.jump_to(RunPosition::end_of(Time::millis(5_000)));
        assert_eq!(
            (state.playback.has_violation(), state.playback.violation_free_search_run_count()),
            (true, 0)
        );
    }

    #[test]
    fn a_repair_wins_a_problem_with_a_goal_while_a_counterexample_is_open() {
        let text = built_in_text("bug-double-append").unwrap();
        // Requiring progress adds a test for the loss of each node.
        let with_one_test = text.replace("survives: 6", "survives: 1").replace(" majority_progress=on", "");
        let text = testkit::pick_by_test_depth(with_one_test.as_str(), text);
        let problem = Assignment::parse("x.md", text).unwrap();
        let mut state = State::at_welcome_screen(SavedState::default());
        state.open_assignment(problem.clone());
        for (run, wins) in [(problem.given.unwrap().run, false), (problem.solution.unwrap().run, true)] {
            search_with(&mut state, run.parameters.code().unwrap().text());
            assert_eq!(state.assignment.as_ref().unwrap().is_passed(), wins);
        }
    }

    #[test]
    fn a_failure_in_the_starting_run_is_not_reported_as_no_runs() {
        let text = built_in_text("bug-incomplete-replica").unwrap();
        let problem = Assignment::parse("x.md", text).unwrap();
        let mut state = State::at_welcome_screen(SavedState::default());
        state.open_assignment(problem.clone());
        search_with(&mut state, problem.given.unwrap().run.parameters.code().unwrap().text());
        assert_eq!(state.search.latest_search().unwrap().describe_progress(), "The first run failed");
    }

    #[test]
    fn an_assignment_is_tested_and_handed_in_with_its_own_settings() {
        let text =
            "---\ntitle: Echo\nlab: yours workload=echo nodes=3\nfor: 3s\nsurvives: 5\n---\nEcho it.\n";
        let asked = Assignment::parse("x.md", text).unwrap();
        let mut state = State::at_welcome_screen(SavedState::default());
        state.open_assignment(asked.clone());
        for wrong in
            ["fn request(r) { reply(r, #{ echo: 0 }); }", "fn request(r) { reply(r, #{ echo: 1 }); }"]
        {
            search_with(&mut state, wrong);
            assert!(!passed(&state));
        }
        search_with(&mut state, "fn request(r) { reply(r, #{ echo: r.echo }); }");
        assert!(passed(&state));
        let link = state.submission_link();
        let handed_in = Run::from_link(link.split('&').next().unwrap(), catalog::LABS).unwrap();
        assert_eq!(
            handed_in.run.parameters.non_default_assignments(),
            asked.given.unwrap().run.parameters.non_default_assignments()
        );
    }
}
