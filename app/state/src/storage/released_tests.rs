//! Work that the desktop app of an earlier release saved opens whole.

use actions::Action;
use sim::lab::code::files;

use super::keys::Key;
use super::saved_state::SavedState;
use crate::State;
use crate::problems::practice;
use crate::problems::project::StageProgress;
use crate::problems::test_suite::TestStatus;

/// Stage 1 is open, and its program has passed all eleven tests.
const WITH_STAGE: &str = "c4d5c14/saved-state-with-stage.json";
/// The same learner has gone on to solve `bug-register-read`, which is open. Its starting run has changed since.
const WITH_REPAIR: &str = "c4d5c14/saved-state-with-repair.json";

fn read(name: &str) -> String {
    let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/released");
    std::fs::read_to_string(root.join(name)).unwrap()
}

fn saved(name: &str) -> SavedState {
    SavedState::from_json(&read(name)).unwrap()
}

/// The app after a restart, at the address `link` if there is one.
fn restart(saved: SavedState, link: Option<&str>) -> State {
    let mut state = State::restore(saved);
    if let Some(link) = link {
        state.open_startup_link(link, true);
    }
    state.apply_action(Action::Close);
    state.run_frames_until_idle();
    state
}

fn editor_text(state: &State) -> &str {
    state.restorable_program_draft().or(state.program_text()).unwrap()
}

#[test]
fn every_released_key_is_known_and_is_saved_unchanged() {
    let saved = saved(WITH_REPAIR);
    for (key, _) in saved.entries() {
        assert!(!matches!(key, Key::Unknown(_)), "{key}");
    }

    let programs = |json: &str| serde_json::from_str::<serde_json::Value>(json).unwrap()["programs"].take();
    let mut merged = SavedState::default();
    merged.merge_from(&saved);
    assert_eq!(programs(&merged.to_json()), programs(&read(WITH_REPAIR)));
}

#[test]
fn a_solved_stage_keeps_its_program_and_its_results_are_out_of_date() {
    let stage = lessons::library::project::find("exactly-once").unwrap();
    for (name, link) in [(WITH_STAGE, None), (WITH_REPAIR, Some("#stage=exactly-once"))] {
        let state = restart(saved(name), link);
        assert_eq!(state.saved.stage_progress(stage), StageProgress::Done);

        let program = files::split(editor_text(&state));
        for name in ["main.py", "gateway.py", "server.py", "store.py"] {
            let file = program.iter().find(|file| file.name == name).unwrap();
            assert_eq!(file.text, read(&format!("c4d5c14/stage-1/{name}")));
        }

        let suite = state.test_suite().unwrap();
        let is_old_pass = |index: &usize| matches!(suite.status(*index), TestStatus::OutOfDate(result) if result.is_passed());
        assert_eq!((0..suite.tests().len()).filter(is_old_pass).count(), 11, "{name}");
        assert_eq!(suite.marks().earned, 0.0);
    }
}

#[test]
fn a_problem_whose_starting_run_has_changed_keeps_its_win_and_its_draft() {
    let problem = &practice::find("bug-register-read").unwrap().assignment;
    let saved = saved(WITH_REPAIR);
    let draft = saved.text_of(&Key::Draft(format!("assignment {}", problem.title))).unwrap();
    let commands = &problem.given.as_ref().unwrap().run.commands;

    let mut state = restart(saved.clone(), None);
    assert_eq!(editor_text(&state), draft);
    assert_ne!(&state.playback.run().commands, commands, "the open problem keeps its old text");

    state.open_link_or_run_text("#problem=bug-register-read").unwrap();
    state.run_frames_until_idle();
    for state in [state, restart(saved.clone(), Some("#problem=bug-register-read"))] {
        assert_eq!(&state.playback.run().commands, commands);
        assert_eq!(editor_text(&state), draft);
        assert_eq!(state.saved.best_score(problem), Some(0));
        assert!(!state.assignment.unwrap().is_passed(), "the old pass says nothing about the new run");
    }
}
