//! A newcomer finds the practice problems, wins one and reads its debrief.

use actions::Action;
use eframe::egui::{Role, Theme};
use egui_kittest::kittest::Queryable;
use lessons::assignment::format::practice::built_in_text;
use sim::{RunPosition, Time};
use state::State;
use state::storage::saved_state::SavedState;

use super::{DESK, PHONE, harness, snapshot, until};

fn problem_text() -> &'static str {
    built_in_text("vanishing-write").unwrap()
}

fn play(state: &mut State, moves: &[(u64, &str)]) {
    for &(millis, command) in moves {
        state.apply_action(Action::Seek(RunPosition::end_of(Time::millis(millis))));
        state.run_frames_until_idle();
        state.apply_action(Action::Do(sim::command::parse_command(command).unwrap()));
    }
    state.apply_action(Action::Seek(RunPosition::end_of(Time::millis(9_000))));
    state.run_frames_until_idle();
}

fn won() -> State {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.open_assignment(lessons::Assignment::parse("problem.md", problem_text()).unwrap());
    state.apply_action(Action::Close);
    play(&mut state, &[(2_000, "partition n1"), (3_000, "crash n3"), (4_000, "put c1 list=tea")]);
    state
}

#[test]
fn the_welcome_screen_leads_to_a_problem() {
    for size in [DESK, PHONE] {
        let mut window = harness(size, State::at_welcome_screen(SavedState::default()));
        window.run_steps(2);
        window.get_by_label("Practice").click();
        window.run_steps(4);
        let is_visible = |tile: &egui_kittest::Node<'_>| (0.0..size.y).contains(&tile.rect().center().y);
        window.get_all_by_role_and_label(Role::Button, "Room for one").find(is_visible).unwrap().click();
        until(&mut window, |state| state.assignment.is_some());
        window.run_steps(2);
        window.get_by_label_contains("Par is");
        let debrief =
            window.state().state().assignment.as_ref().unwrap().definition().scheme().practice.debrief;
        assert!(window.query_by_label_contains(&debrief).is_none());
    }
}

#[test]
fn a_win_shows_the_score_and_the_debrief_and_nothing_to_submit() {
    let mut window = harness(DESK, won());
    window.run_steps(2);
    window.get_by_label_contains("Solved with 3 commands. Par is 2");
    window.get_by_label_contains("With asynchronous replication");
    assert!(window.query_by_label("Submit").is_none());
    window.get_by_label("Try for par").click();
    window.run_steps(3);
    let state = window.state().state();
    assert!(state.playback.run().commands.is_empty() && !state.assignment.as_ref().unwrap().is_passed());
}

#[test]
fn a_failed_attempt_is_explained_at_a_desk_and_on_a_phone() {
    for size in [DESK, PHONE] {
        let mut state = State::at_welcome_screen(SavedState::default());
        state.open_assignment(lessons::Assignment::parse("problem.md", problem_text()).unwrap());
        state.apply_action(Action::Close);
        play(&mut state, &[(2_000, "put c1 list=tea"), (3_000, "crash n1")]);
        let mut window = harness(size, state);
        window.run_steps(3);
        if size == PHONE {
            window.get_by_label("Feedback").click();
            window.run_steps(3);
        }
        window.get_by_label_contains("a standby that had already received the write");
    }
}

#[test]
fn the_second_picture_stays_while_the_first_fills_up() {
    let text = built_in_text("done-twice").unwrap();
    let mut state = State::at_welcome_screen(SavedState::default());
    state.open_assignment(lessons::Assignment::parse("problem.md", text).unwrap());
    state.apply_action(Action::Close);
    state.run_frames_until_idle();
    let mut window = harness([1280.0, 800.0].into(), state);
    window.run_steps(3);
    play(window.state_mut().state_mut(), &[(4_000, "send c1 milk")]);
    window.run_steps(3);
    window.get_by_role_and_label(Role::Image, "Consumer group over time");
}

#[test]
fn matches_the_snapshot() {
    snapshot("practice-debrief", PHONE, Theme::Light, won());
}
