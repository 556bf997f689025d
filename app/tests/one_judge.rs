//! A program gets the same result from the window, from its “Submit” link, from `potholes test` and from `potholes grade`.

#[path = "../../lessons/tests/support/repairs.rs"]
mod repairs;

use actions::{Action, RunEdit, SidePanelTab, ViolationSearchAction};
use lessons::assignment::format::includes;
use lessons::assignment::format::practice::{built_in_problems, built_in_text};
use lessons::assignment::format::scenarios::Requirement;
use lessons::assignment::format::scheme::DEFAULT_POINTS;
use lessons::assignment::judge::Judge;
use lessons::assignment::judge::task::Task;
use lessons::library::project::{STAGES, Stage};
use lessons::{Assignment, Lesson, LessonSession, StepPhase};
use run::search::failure_search::SearchBudget;
use run::{Playback, Run};
use serde_json::Value;
use sim::RunPosition;
use sim::lab::code::files;
use state::State;
use state::learning::lesson::ActiveLesson;
use state::storage::saved_state::SavedState;
use testkit::sample_unless_deep;

use crate::support::{Folder, say_if};

/// What a caller says of a program.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Mark {
    is_passed: bool,
    points: f64,
}

/// The mark in a report of `potholes test` or `potholes grade`.
fn mark_in(report: &Value) -> Mark {
    // `grade` withholds the total from a copy of a published solution, but still reports each test.
    if let Some(tests) = report["tests"].as_array().filter(|tests| !tests.is_empty()) {
        return Mark {
            is_passed: tests.iter().all(|test| test["passed"] == true || test["outcome"] == "passed"),
            points: tests.iter().map(|test| test["points"].as_f64().unwrap()).sum(),
        };
    }

    // It states no points if the assignment has none.
    let is_passed = report["done"].as_bool().unwrap();
    let all_or_nothing = if is_passed { DEFAULT_POINTS } else { 0.0 };
    Mark { is_passed, points: report["points"].as_f64().unwrap_or(all_or_nothing) }
}

/// Presses “Test”, and waits for a verdict.
fn test_in_window(state: &mut State) {
    state.apply_action(Action::ShowTab(SidePanelTab::CodeEditor));
    state.apply_action(Action::Search(ViolationSearchAction::StartSearch));
    let is_testing = |state: &State| {
        state.search.is_running() || state.assignment.as_ref().is_some_and(|open| open.is_being_graded())
    };
    while state.tick(0.1) || is_testing(state) {
        // Shrinking a failure cannot change the verdict.
        if state.search.latest_search().is_some_and(|search| search.smallest_failing_run().is_some()) {
            state.apply_action(Action::Search(ViolationSearchAction::StopSearch));
        }
        testkit::sleep_between_polls();
    }
}

/// Gives `program` to every caller of the assignment in `text`, and returns the mark on which they agree.
fn agreed_mark(text: &str, program: &str, case: &str) -> Mark {
    let assignment = Assignment::parse("task.md", text).unwrap();
    let folder = Folder::new();
    std::fs::write(folder.file("task.md"), text).unwrap();
    std::fs::create_dir(folder.file("ada")).unwrap();
    for file in files::split(program) {
        std::fs::write(folder.0.join("ada").join(&file.name), &file.text).unwrap();
    }
    let ask = |command: &str, work: &str| {
        let said =
            say_if(&[command, "--assignment", &folder.file("task.md"), &folder.file(work), "--json"], false);
        let report: Value = serde_json::from_str(&said.out).expect(&said.err);
        mark_in(&report)
    };

    let mut state = State::at_welcome_screen(SavedState::default());
    state.open_assignment(Assignment::parse("task.md", &assignment.text).unwrap());
    state.apply_action(Action::Close);
    state.apply_action(Action::Edit(RunEdit::Code(program.to_owned())));
    state.pause_playback();
    test_in_window(&mut state);
    if assignment.goal.is_some() && !assignment.is_repair() {
        // The learner has to watch the run reach its goal.
        state.apply_action(Action::Seek(RunPosition::end_of(state.playback.run().end)));
        state.run_frames_until_idle();
    }
    std::fs::write(folder.file("link.txt"), format!("#{}", state.submission_link())).unwrap();

    let mark = ask("test", "ada");
    assert_eq!(ask("grade", "ada"), mark, "{case}: the folder");
    assert_eq!(ask("grade", "link.txt"), mark, "{case}: the link");
    assert_eq!(state.assignment.unwrap().is_passed(), mark.is_passed, "{case}: the window");
    mark
}

fn program_of(run: &Run) -> &str {
    run.parameters.code().unwrap().text()
}

/// Checks that every caller fails the starter and passes the solution.
fn check_starter_and_solution(text: &str, case: &str) {
    let assignment = Assignment::parse("task.md", text).unwrap();
    assert!(!agreed_mark(text, program_of(&assignment.given.unwrap().run), case).is_passed, "{case}");
    assert!(agreed_mark(text, program_of(&assignment.solution.unwrap().run), case).is_passed, "{case}");
}

#[test]
fn callers_agree_on_each_problems_starter_and_solution() {
    let repairs = built_in_problems().filter(|(id, text)| Assignment::parse(id, text).unwrap().is_repair());
    for (id, text) in sample_unless_deep(repairs, &["bug-duplicate-id"], |problem, id| problem.0 == id) {
        let fewer_trials = text.replace("survives: 10", "survives: 2");
        check_starter_and_solution(testkit::pick_by_test_depth(&fewer_trials, text), id);
    }
}

#[test]
fn callers_agree_on_each_wrong_repair() {
    let wrong = repairs::repairs(repairs::WRONG);
    for repair in sample_unless_deep(wrong, &["gives-up-at-once"], |repair, name| repair.name == name) {
        let mark = agreed_mark(built_in_text(repair.problem).unwrap(), &repair.program(), repair.name);
        assert_eq!(mark, Mark { is_passed: false, points: 0.0 }, "{}", repair.name);
    }
}

#[test]
fn a_missed_goal_is_explained_like_an_unmet_requirement() {
    let repair = repairs::repairs(repairs::WRONG).find(|repair| repair.name == "gives-up-at-once").unwrap();
    let mut state = State::at_welcome_screen(SavedState::default());
    state.open_assignment(repair.assignment());
    state.apply_action(Action::Close);
    state.apply_action(Action::Edit(RunEdit::Code(repair.program())));
    state.pause_playback();
    test_in_window(&mut state);

    let link = state.share_link();
    assert!(Requirement::from_link(&link, state.playback.run()).unwrap().is_some(), "{link}");
}

/// A stage as its teacher has it, with the solution.
fn teachers_text(stage: &Stage) -> String {
    let mut read = |path: &str| {
        let path = format!("{}/../lessons/project/{path}", env!("CARGO_MANIFEST_DIR"));
        std::fs::read_to_string(path).map_err(|error| error.to_string())
    };
    let name = format!("{}.md", stage.name());
    let text = read(&name).unwrap();
    includes::expand(&name, &text, &mut read).unwrap().to_string()
}

#[testkit::needs(deep)]
#[test]
fn callers_agree_on_each_stages_starter_and_solution() {
    for stage in STAGES {
        check_starter_and_solution(&teachers_text(stage), stage.id);
    }
}

#[test]
fn callers_agree_on_the_points_of_named_tests() {
    let text = include_str!("../state/src/problems/testing/two-files.md");
    let starter = Assignment::parse("task.md", text).unwrap().given.unwrap().run;
    let forgetful = program_of(&starter).replace("pass\n", "reply(r, {'echo': r['echo']})\n");
    assert_eq!(agreed_mark(text, &forgetful, "forgetful"), Mark { is_passed: false, points: 3.0 });
}

#[test]
fn callers_agree_on_the_goal_and_partial_credit() {
    let text = "---\ntitle: Echo\nlab: yours workload=echo language=python nodes=1 load=off\nfor: 2s\n\
        at: 100ms echo c1 hello\nat: 200ms echo c2 world\ngoal: successes(*) >= 2\nsurvives: 3\npoints: 10\n\
        partial: 4 successes(*) >= 1 | One request succeeds\npartial: 3 survives 1 | The first trial passes\n---\n";
    let node = |body: &str| format!("class Node:\n    def request(self, r):\n        {body}\n");
    let echo = "reply(r, {'echo': r['echo']})";
    let cases = [
        (node(echo), true, 10.0),
        (node(&format!("{echo} if r['src'] != 'c2' else None")), false, 4.0),
        (node("pass"), false, 0.0),
    ];
    for (program, is_passed, points) in cases {
        assert_eq!(agreed_mark(text, &program, &program), Mark { is_passed, points });
    }
}

#[test]
fn the_labs_built_in_program_passes_no_caller() {
    let text = "---\ntitle: Echo\nlab: yours workload=echo language=python nodes=1\nfor: 2s\nsurvives: 1\npoints: 1\n---\n\
        ```program\nclass Node:\n    def request(self, r):\n        reply(r)\n```\n";
    let start = Assignment::parse("task.md", text).unwrap().given.unwrap().run;
    let mut settings = start.parameters.clone();
    settings.set_code(None);
    let built_in = start.lab().code(&settings).unwrap();
    assert_eq!(agreed_mark(text, built_in, "built in"), Mark { is_passed: false, points: 0.0 });
}

/// A lesson's programming challenge.
struct Challenge {
    lesson: &'static Lesson,
    step: usize,
    trials: u64,
    starter: Run,
    solution: Run,
}

fn challenge_of(lesson: &'static Lesson) -> Option<Challenge> {
    let step = lesson
        .steps
        .iter()
        .position(|step| step.until.as_ref().is_some_and(|it| it.text().contains("survived()")))?;
    let (mut session, mut playback) = LessonSession::begin(lesson).unwrap();
    session.skip_solution_program_tests();
    for _ in 0..step {
        session.skip_step(&mut playback);
        session.advance_to_next_step(&mut playback).unwrap();
    }

    let starter = session.base_run_for_testing_program(playback.run()).unwrap();
    session.skip_step(&mut playback);
    let mut solved = playback.run().clone();
    solved.parameters = playback.parameters().clone();
    let solution = session.base_run_for_testing_program(&solved).unwrap();
    Some(Challenge { lesson, step, trials: session.required_test_count().unwrap(), starter, solution })
}

#[test]
fn the_window_and_the_lesson_engine_agree_on_each_challenge() {
    let lessons = sample_unless_deep(lessons::all(), &["first-program"], |lesson, id| lesson.id == id);
    for Challenge { lesson, step, trials, starter, solution } in lessons.into_iter().filter_map(challenge_of)
    {
        // Some steps only confirm the program of the step before.
        let starter = (starter != solution).then_some((starter, false));
        for (run, is_solution) in starter.into_iter().chain([(solution, true)]) {
            let verdict = Judge::new(Task::challenge(run.clone(), SearchBudget::Tests(trials))).finish();
            assert_eq!(verdict.passes(), Some(is_solution), "{}: {:?}", lesson.id, verdict.reasons);

            let mut state = State::new(Playback::new(run), SavedState::default());
            state.lesson = Some(ActiveLesson::open_built_in_at_step(&lesson.id, step, false).unwrap().0);
            test_in_window(&mut state);
            assert_eq!(state.lesson.unwrap().phase() == StepPhase::Done, is_solution, "{}", lesson.id);
        }
    }
}
