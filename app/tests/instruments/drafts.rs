//! What a student types in a challenge is never lost.

use super::{DESK, harness};
use eframe::egui::{Key, Modifiers};
use egui_kittest::Harness;
use egui_kittest::kittest::{NodeT, Queryable};
use potholes::App;
use potholes::action::{LessonAction, SidePanelTab, UiAction};
use potholes::state::State;
use potholes::state::saved_state::SavedState;

const UNFINISHED: &str = "class Node:\n    def request(self, r):\n        reply(r, {'ec";
const FINISHED: &str = "class Node:\n    def request(self, r):\n        reply(r, {'echo': r['echo']})";

fn apply(window: &mut Harness<'_, App>, action: UiAction) {
    window.state_mut().state_mut().apply_action(action);
    window.state_mut().state_mut().apply_action(UiAction::ShowTab(SidePanelTab::CodeEditor));
    window.run_steps(3);
}

/// Opens a lesson and skips to its second step, which is the challenge.
fn open_challenge(window: &mut Harness<'_, App>, lesson: &str) {
    for action in [LessonAction::Begin(lesson.to_owned()), LessonAction::NextStep, LessonAction::NextStep] {
        apply(window, UiAction::Lesson(action));
    }
    assert_eq!(window.state().state().lesson.as_ref().map(|course| course.step_index()), Some(1));
}

fn editor(window: &Harness<'_, App>) -> String {
    window.get_all_by_label("Your program").last().unwrap().accesskit_node().value().unwrap()
}

fn replace_text(window: &mut Harness<'_, App>, text: &str) {
    window.get_all_by_label("Your program").last().unwrap().focus();
    window.run_steps(2);
    window.key_press_modifiers(Modifiers::COMMAND, Key::A);
    window.get_all_by_label("Your program").last().unwrap().type_text(text);
    window.run_steps(3);
    assert_eq!(editor(window), text);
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
    apply(&mut window, UiAction::Lesson(LessonAction::RestartStep));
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
    apply(&mut window, UiAction::Open(None));
    assert_eq!(editor(&window), UNFINISHED);
    window.get_by_label("Discard my changes").click_accesskit();
    window.run_steps(3);
    assert_eq!(editor(&window), starter, "the starter is still available on request");
}

#[test]
fn the_editor_shows_a_draft_from_elsewhere_and_its_menu_restores_the_conflicting_copy() {
    let mut window = harness(DESK, State::at_welcome_screen(SavedState::default()));
    apply(&mut window, UiAction::OpenLab("yours"));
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
