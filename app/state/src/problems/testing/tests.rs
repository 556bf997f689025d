//! Tests of running an assignment's named tests from the window.

use actions::verdict::Verdict;
use actions::{Action, BREAK_IT};
use lessons::Assignment;
use lessons::assignment::judge::test_result::FailureReason;
use lessons::assignment::judge::unmet::RequirementStatus;
use lessons::assignment::marking::score::finish;
use run::Run;
use sim::lab::code::files::{self, ProgramFile};

use super::*;
use crate::problems::test_suite::TestStatus;
use crate::storage::saved_state::SavedState;

const ASSIGNMENT: &str = include_str!("two-files.md");
const ECHOES: usize = 0;
const RANDOM_FAULTS: usize = 1;
const SAVES_TEXT: usize = 2;

fn opened(text: &str) -> State {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.open_assignment(Assignment::parse("two-files.md", text).unwrap());
    state.apply_action(Action::Close);
    state
}

/// Types a program that responds with `echo`, and does not run it.
fn edit(state: &mut State, echo: &str) {
    let main = "import words\nclass Node:\n    def request(self, r):\n        reply(r, words.response(r))\n";
    let words = format!("def response(r):\n    return {{'echo': {echo}}}\n");
    let files = [ProgramFile::new("main.py", main), ProgramFile::new("words.py", &words)];
    state.save_program_draft(&files::join(&files).unwrap());
    state.tick(0.0);
}

fn suite(state: &State) -> &TestSuite {
    state.test_suite().unwrap()
}

fn wait(state: &mut State) {
    while state.tick(0.0) || suite(state).is_running() {
        testkit::sleep_between_polls();
    }
}

fn apply(state: &mut State, action: TestAction) {
    state.apply_test_action(action);
    wait(state);
}

#[test]
fn a_result_goes_out_of_date_with_an_edit_and_returns_when_that_is_undone() {
    let mut state = opened(ASSIGNMENT);
    edit(&mut state, "r['echo']");
    apply(&mut state, TestAction::Run(ECHOES));
    assert_eq!((suite(&state).marks().earned, suite(&state).status(SAVES_TEXT)), (2.0, TestStatus::NotRun));
    edit(&mut state, "0");
    assert!(matches!(suite(&state).status(ECHOES), TestStatus::OutOfDate(_)));
    assert_eq!(suite(&state).marks().earned, 0.0);
    edit(&mut state, "r['echo']");
    assert_eq!(suite(&state).marks().earned, 2.0);
}

#[test]
fn a_test_finishes_with_the_program_that_it_began_with() {
    let mut state = opened(ASSIGNMENT);
    edit(&mut state, "r['echo']");
    state.apply_test_action(TestAction::RunAll);
    assert_eq!(suite(&state).status(SAVES_TEXT), TestStatus::Waiting);
    edit(&mut state, "0");
    wait(&mut state);
    assert!(matches!(suite(&state).status(RANDOM_FAULTS), TestStatus::OutOfDate(it) if it.is_passed()));
    assert_eq!(suite(&state).untested(), [SAVES_TEXT, ECHOES, RANDOM_FAULTS], "the failed test comes first");
    state.apply_test_action(TestAction::RunAll);
    state.apply_test_action(TestAction::Stop);
    wait(&mut state);
    assert_eq!(suite(&state).marks().untested, 3);
}

#[test]
fn each_kind_of_failure_opens_in_the_debugger_even_after_a_reload() {
    let mut state = opened(ASSIGNMENT);
    edit(&mut state, "0");
    BREAK_IT.into_iter().for_each(|action| state.apply_action(action));
    wait(&mut state);
    let mut reloaded = State::restore(state.to_saved_state());
    reloaded.apply_action(Action::Close);
    wait(&mut reloaded);
    for (state, index) in [(&mut state, RANDOM_FAULTS), (&mut reloaded, ECHOES)] {
        assert_eq!(suite(state).marks().failed, 3);
        apply(state, TestAction::Debug(index));
        assert_eq!(state.debugged_test().unwrap().name, suite(state).tests()[index].name);
        assert!(state.is_debugging() && state.playback.has_violation() && state.story().is_some());
        assert_eq!(suite(state).marks().failed, 3, "opening a failure is no edit");
    }

    edit(&mut state, "r['echo']");
    apply(&mut state, TestAction::Debug(SAVES_TEXT));
    let reason = &state.debugged_test().unwrap().failure().unwrap().reason;
    assert!(matches!(reason, FailureReason::Requirement { .. }) && state.is_playback_at_end());
    assert!(state.unmet_requirement().is_some() && state.focused_actor() == Some(sim::ActorId::node(1)));
}

#[test]
fn the_submission_page_shows_the_marks_that_grading_gives() {
    let teachers = Assignment::parse("two-files.md", ASSIGNMENT).unwrap();
    for (echo, points) in [("r['echo']", 3.0), ("0", 0.0), ("(", 0.0)] {
        let mut state = opened(ASSIGNMENT);
        edit(&mut state, echo);
        state.apply_action(Action::Open(Overlay::SubmitAssignment));
        wait(&mut state);
        let submitted = Run::from_link(&state.submission_link(), catalog::labs()).unwrap();
        assert_eq!(submitted.run.parameters.code().unwrap().text(), state.edited_program());
        let graded = teachers.score(&submitted.run, submitted.shown, &finish).tests;
        let shown = Vec::from_iter((0..3).map(|index| suite(&state).result(index).unwrap().earned()));
        assert_eq!(shown, Vec::from_iter(graded.iter().map(TestResult::earned)), "{echo}");
        assert_eq!(suite(&state).marks().earned, points, "{echo}");
    }
}

#[test]
fn a_pass_completes_a_stage_and_does_not_outlive_a_change_to_the_tests() {
    let stage = &lessons::library::project::STAGES[0];
    let text = ASSIGNMENT.replace("Echo in two files", stage.title);
    let mut state = opened(&text.replace(">= 5", ">= 0"));
    edit(&mut state, "r['echo']");
    apply(&mut state, TestAction::RunAll);
    assert!(state.assignment.as_ref().unwrap().is_passed());
    assert_eq!(state.saved.next_stage(), lessons::library::project::STAGES.get(1));
    state.open_assignment(Assignment::parse("two-files.md", &text).unwrap());
    wait(&mut state);
    assert!(matches!(suite(&state).status(SAVES_TEXT), TestStatus::OutOfDate(_)));
    assert!(!state.assignment.unwrap().is_passed());
}

#[test]
fn an_unmet_requirement_opens_at_its_request_and_follows_the_program() {
    let mut state = opened(&ASSIGNMENT.replace("for: 1s", "for: 3s"));
    edit(&mut state, "r['echo']");
    let correct = state.edited_program().to_owned();
    state.save_program_draft(&correct.replace("reply(r, words.response(r))", "pass"));
    apply(&mut state, TestAction::Debug(ECHOES));
    let saved = state.debugged_test().unwrap().failure().unwrap().link.clone().unwrap();
    let from_file = State::from_link(&format!("#{saved}&debug=on"), u64::MAX).unwrap();
    let shared = State::from_link(&state.share_link(), u64::MAX).unwrap();

    for mut state in [state, from_file, shared] {
        let node = Some(sim::ActorId::node(1));
        let assert_is_at_request = |state: &State| {
            let request = &state.unmet_requirement().unwrap().requests[0];
            let event = state.playback.trace().event(state.debug_position().unwrap().event).unwrap();
            assert!(state.is_debugging() && matches!(event.kind, sim::trace::EventKind::Deliver(_)));
            assert_eq!(
                (state.playback.shown_moment(), event.actor, state.focused_actor()),
                (request.moment, node, node)
            );
            assert_eq!(state.verdict_headline().short, "Requirement not met");
        };
        assert_is_at_request(&state);
        state.apply_action(Action::Seek(sim::RunPosition::end_of(sim::Time::ZERO)));
        state.run_frames_until_idle();
        state.run_debug_command(actions::command::MenuCommand::DebugFailure);
        state.run_frames_until_idle();
        assert_is_at_request(&state);

        state.run_program(&correct);
        state.run_frames_until_idle();
        assert_eq!(state.requirement_check().unwrap().status(), Some(&RequirementStatus::Met));
        assert_ne!(state.verdict_headline().verdict, Verdict::Violated);
        state.apply_action(Action::Do(sim::command::parse_command("crash n1").unwrap()));
        state.run_frames_until_idle();
        assert!(state.requirement_check().is_none(), "it is no longer the test's run");
    }
}

#[test]
fn the_badge_is_not_green_while_the_program_fails_a_test() {
    let mut state = opened(ASSIGNMENT);
    edit(&mut state, "0 if r['echo'] == 'hello' else r['echo']");
    apply(&mut state, TestAction::Run(ECHOES));
    assert!(!state.playback.has_violation());
    assert_eq!(state.verdict_headline().verdict, Verdict::Violated);

    apply(&mut state, TestAction::Debug(ECHOES));
    state.apply_action(Action::Seek(sim::RunPosition::end_of(sim::Time::ZERO)));
    state.run_frames_until_idle();
    assert_eq!(state.verdict_headline().verdict, Verdict::Violated, "rewound to before the violation");

    edit(&mut state, "r['echo']");
    apply(&mut state, TestAction::Run(ECHOES));
    assert_eq!(state.verdict_headline().verdict, Verdict::Holds);
}
