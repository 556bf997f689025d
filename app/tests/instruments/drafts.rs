//! What a student types in a challenge is never lost.

use super::{DESK, harness};
use actions::{Action, LessonAction, Overlay, SidePanelTab};
use eframe::egui::{Key, Modifiers};
use egui_kittest::Harness;
use egui_kittest::kittest::{NodeT, Queryable};
use lessons::Assignment;
use lessons::assignment::format::variants::personalize;
use state::State;
use state::storage::saved_state::SavedState;
use window::App;

const UNFINISHED: &str = "class Node:\n    def request(self, r):\n        reply(r, {'ec";
const FINISHED: &str = "class Node:\n    def request(self, r):\n        reply(r, {'echo': r['echo']})";

pub(super) fn apply(window: &mut Harness<'_, App>, action: Action) {
    window.state_mut().state_mut().apply_action(action);
    window.state_mut().state_mut().apply_action(Action::ShowTab(SidePanelTab::CodeEditor));
    window.run_steps(3);
}

/// Opens a lesson at its second step, which is the challenge.
fn open_challenge(window: &mut Harness<'_, App>, lesson: &str) {
    apply(window, Action::Lesson(LessonAction::Begin(format!("{lesson}~mend"))));
    assert_eq!(window.state().state().lesson.as_ref().map(|course| course.step_index()), Some(1));
}

pub(super) fn editor(window: &Harness<'_, App>) -> String {
    window.get_all_by_label("Your program").last().unwrap().accesskit_node().value().unwrap()
}

pub(super) fn replace_text(window: &mut Harness<'_, App>, text: &str) {
    window.get_all_by_label("Your program").last().unwrap().focus();
    window.run_steps(2);
    window.key_press_modifiers(Modifiers::COMMAND, Key::A);
    window.get_all_by_label("Your program").last().unwrap().type_text(text);
    window.run_steps(3);
    assert_eq!(editor(window), text);
}

/// Activates the last control with each of these labels in turn. A dialog's controls come after those that it covers.
pub(super) fn press(window: &mut Harness<'_, App>, labels: &[&str]) {
    for label in labels {
        window.get_all_by_label(label).last().unwrap().click_accesskit();
        window.run_steps(4);
    }
}

#[test]
fn a_draft_survives_taking_back_another_lesson_and_a_reload() {
    let mut window = harness(DESK, State::at_welcome_screen(SavedState::default()));
    open_challenge(&mut window, "first-program");
    let starter = editor(&window);
    replace_text(&mut window, FINISHED);
    window.get_by_label("Run it").click_accesskit();
    window.run_steps(3);
    assert_eq!(window.state().state().program_text(), Some(FINISHED));
    apply(&mut window, Action::Lesson(LessonAction::RestartStep));
    assert_eq!(
        (editor(&window).as_str(), window.state().state().program_text()),
        (FINISHED, Some(starter.as_str()))
    );

    replace_text(&mut window, UNFINISHED);
    open_challenge(&mut window, "one-copy");
    assert!(editor(&window).contains("self.values"), "each challenge has its own draft");
    open_challenge(&mut window, "first-program");
    assert_eq!(editor(&window), UNFINISHED);

    let saved = SavedState::from_json(&window.state_mut().state_mut().to_saved_state().to_json()).unwrap();
    let mut window = harness(DESK, State::restore(saved));
    apply(&mut window, Action::Close);
    assert_eq!(editor(&window), UNFINISHED);
    window.get_by_label("Discard my changes").click_accesskit();
    window.run_steps(3);
    assert_eq!(editor(&window), starter, "the starter is still available on request");
}

#[test]
fn even_a_small_discarded_change_can_be_loaded_again() {
    let mut window = harness(DESK, State::at_welcome_screen(SavedState::default()));
    apply(&mut window, Action::OpenLab("yours"));
    replace_text(&mut window, FINISHED);
    press(&mut window, &["Run it"]);
    let edited = format!("{FINISHED}\n# one more line");
    replace_text(&mut window, &edited);

    press(&mut window, &["Discard my changes"]);
    assert_eq!(editor(&window), FINISHED);
    press(&mut window, &["More program actions", "Load my earlier draft (4 lines)"]);
    assert_eq!(editor(&window), edited);
}

#[test]
fn a_stage_returns_to_its_starter_and_keeps_the_edited_program() {
    for way in [["Show task", "Start again"], ["More program actions", "Restore the starter code"]] {
        for is_run in [false, true] {
            let mut window = harness(DESK, State::at_welcome_screen(SavedState::default()));
            apply(&mut window, Action::OpenText("#stage=exactly-once".to_owned()));
            assert!(window.query_by_label("Start again").is_none());
            press(&mut window, &["Start"]);
            let starter = window.state().state().editor_text().unwrap().to_owned();
            let typed = format!("{}\n# mine", editor(&window).trim_end());
            replace_text(&mut window, &typed);
            let edited = window.state().state().editor_text().unwrap().to_owned();
            if is_run {
                press(&mut window, &["Run it"]);
            }

            press(&mut window, &way);
            let reloaded = State::restore(window.state().state().to_saved_state());
            for state in [window.state().state(), &reloaded] {
                assert_eq!((state.editor_text(), state.program_text()), (Some(&*starter), Some(&*starter)));
                assert_eq!(state.earlier_drafts(), [&edited], "{way:?}");
            }
            apply(&mut window, Action::Open(Overlay::AssignmentInstructions));
            assert!(is_run || window.query_by_label("Start again").is_none());
        }
    }
}

fn open_as(state: &mut State, student: &str) {
    let text = "---\ntitle: Echo\nvary: count = 1 2\nlab: yours workload=echo language=python nodes={count}\nsurvives: 1\n---\nEcho.\n";
    state.open_assignment(Assignment::parse("echo.md", &personalize(text, student, &[])).unwrap());
}

#[test]
fn each_student_id_has_its_own_draft() {
    let mut state = State::at_welcome_screen(SavedState::default());
    for student in ["ada", "ben"] {
        open_as(&mut state, student);
        assert_eq!((state.saved_program_draft(), state.earlier_drafts()), (None, vec![]));
        state.save_program_draft(&format!("# by {student}"));
    }
    for (student, draft) in [("Ada", "# by ada"), ("ben", "# by ben")] {
        open_as(&mut state, student);
        assert_eq!(state.editor_text(), Some(draft));
    }
}

#[test]
fn a_draft_under_its_released_key_stays_with_the_student_who_was_entered() {
    let json = r##"{"programs": {"draft of assignment Echo": {"run": "# released"}, "student of Echo": {"run": "ada"}}}"##;
    for students in [["ada", "ben", "ada"], ["ben", "ada", "ben"]] {
        let mut state = State::at_welcome_screen(SavedState::from_json(json).unwrap());
        for student in students {
            open_as(&mut state, student);
            assert_eq!(state.editor_text() == Some("# released"), student == "ada", "{students:?}");
        }
    }
}

#[test]
fn the_editor_shows_a_draft_from_elsewhere_and_its_menu_restores_the_conflicting_copy() {
    let mut window = harness(DESK, State::at_welcome_screen(SavedState::default()));
    apply(&mut window, Action::OpenLab("yours"));
    replace_text(&mut window, UNFINISHED);
    let mut other = State::restore(window.state().state().to_saved_state());
    other.save_program_draft(FINISHED);
    window.state_mut().state_mut().saved.merge_from(&other.saved);
    window.run_steps(3);
    assert_eq!(editor(&window), FINISHED);
    for label in ["More program actions", "Load my earlier draft (3 lines, conflicting copy)"] {
        window.get_by_label(label).click_accesskit();
        window.run_steps(3);
    }
    assert_eq!(editor(&window), UNFINISHED);
    assert_eq!(window.state().state().draft_backups(), [FINISHED]);
}
