//! An assignment's named tests, and the stages of the project. The browser scenario `named-tests` makes the same journey.

use actions::{Action, SidePanelTab};
use eframe::egui::{Key, Modifiers, Role, Theme};
use egui_kittest::Harness;
use egui_kittest::kittest::{NodeT, Queryable};
use lessons::Assignment;
use lessons::library::project::STAGES;
use serde_json::{Value, json};
use state::State;
use state::storage::saved_state::SavedState;
use window::App;

use super::{DESK, PHONE, harness, snapshot};
use crate::support::{Folder, say_if};

const ASSIGNMENT_FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/state/src/problems/testing/two-files.md");
const MAIN: &str =
    "class Node:\n    def request(self, r):\n        import words; reply(r, words.response(r))";

fn opened() -> State {
    let text = std::fs::read_to_string(ASSIGNMENT_FILE).unwrap();
    let mut state = State::at_welcome_screen(SavedState::default());
    state.open_assignment(Assignment::parse("two-files.md", &text).unwrap());
    state
}

/// Clicks with the pointer, so the control has to be in view.
fn click(window: &mut Harness<'_, App>, role: Role, label: &str) {
    window.get_by_role_and_label(role, label).click();
    window.run_steps(3);
}

pub(super) fn wait_for(window: &mut Harness<'_, App>, label: &str) {
    for _ in 0..1_500 {
        if window.query_all_by_label(label).next().is_some() {
            return window.run_steps(2);
        }
        testkit::sleep_between_polls();
        window.run_steps(1);
    }
    window.get_by_label(label);
}

fn replace_file(window: &mut Harness<'_, App>, name: &str, text: &str) {
    click(window, Role::Tab, name);
    window.get_all_by_label("Your program").last().unwrap().focus();
    window.run_steps(2);
    window.key_press_modifiers(Modifiers::COMMAND, Key::A);
    window.get_all_by_label("Your program").last().unwrap().type_text(text);
    window.run_steps(3);
}

#[test]
fn a_test_runs_after_its_prerequisite_and_earns_nothing_without_it() {
    let text = std::fs::read_to_string(ASSIGNMENT_FILE).unwrap();
    let text = text.replace(
        "test: random-faults",
        "test: idles | 1 | The node waits.\n  needs: echoes\n  set: load=off\ntest: random-faults",
    );
    let mut state = State::at_welcome_screen(SavedState::default());
    state.open_assignment(Assignment::parse("two-files.md", &text).unwrap());
    let mut window = harness(DESK, state);
    window.run_steps(3);
    click(&mut window, Role::Button, "Start");
    replace_file(&mut window, "main.py", MAIN);

    replace_file(&mut window, "words.py", "def response(r): return {'echo': 0}");
    click(&mut window, Role::Link, "Run idles");
    wait_for(&mut window, "idles: passed, no points, 0 of 1");
    window.get_by_label("echoes: failed, 0 of 2");
    window.get_by_label_contains("until the test “echoes” passes");

    replace_file(&mut window, "words.py", "def response(r): return {'echo': r['echo']}");
    click(&mut window, Role::Tab, "Tests");
    click(&mut window, Role::Link, "Run idles");
    wait_for(&mut window, "idles: passed, 1 of 1");
}

#[test]
fn two_files_are_edited_repaired_reloaded_and_submitted_for_the_marks_that_grade_gives() {
    let mut window = harness(DESK, opened());
    window.run_steps(3);
    window.get_by_role_and_label(Role::Heading, "What to do");
    click(&mut window, Role::Button, "Start");
    for is_expanded in [true, false] {
        click(&mut window, Role::Button, "echoes: not run, 2 points");
        assert_eq!(window.query_by_label_contains("the request succeeds").is_some(), is_expanded);
    }
    replace_file(&mut window, "main.py", MAIN);
    replace_file(&mut window, "words.py", "def response(r): return {'echo': 0}");
    click(&mut window, Role::Link, "Run echoes");
    wait_for(&mut window, "echoes: failed, 0 of 2");
    click(&mut window, Role::Button, "Debug this failure of echoes");
    wait_for(&mut window, "The test “echoes” fails in this run");

    replace_file(&mut window, "words.py", "def response(r): return {'echo': r['echo']}");
    click(&mut window, Role::Tab, "Tests");
    window.get_by_label("echoes: out of date, 2 points");
    click(&mut window, Role::Button, "Run all tests");
    wait_for(&mut window, "3 of 4.5 points");

    window.state_mut().state_mut().run_frames_until_idle();
    let address = window.state_mut().state_mut().remember_url_fragment().unwrap();
    let saved = SavedState::from_json(&window.state().state().to_saved_state().to_json()).unwrap();
    let mut reloaded = State::restore(saved);
    reloaded.open_startup_link(&address, true);
    let mut window = harness(DESK, reloaded);
    window.run_steps(3);
    click(&mut window, Role::Tab, "Tests");
    window.get_by_label("3 of 4.5 points");
    click(&mut window, Role::Button, "Submit");
    window.get_by_label_contains("gives the same marks");

    let folder = Folder::new();
    let link = window.get_by_role_and_label(Role::TextInput, "Submission link").value().unwrap();
    std::fs::write(folder.file("ada.txt"), link).unwrap();
    let said = say_if(&["grade", "--assignment", ASSIGNMENT_FILE, &folder.file("ada.txt"), "--json"], false);
    let graded: Value = serde_json::from_str(&said.out).expect(&said.err);
    assert_eq!(graded["points"], json!(3), "{graded}");
    let marks = graded["tests"].as_array().unwrap().iter().map(|test| test["points"].clone());
    assert_eq!(Value::from_iter(marks), json!([2, 1, 0]));
    for row in ["echoes: passed, 2 of 2", "random-faults: passed, 1 of 1", "saves-text: failed, 0 of 1.5"] {
        assert!(window.query_all_by_label(row).next().is_some(), "{row}");
    }
}

#[test]
fn practice_leads_to_the_project_and_leaving_a_stage_leads_back() {
    let stage = &STAGES[0];
    for size in [DESK, PHONE] {
        let mut window = harness(size, State::at_welcome_screen(SavedState::default()));
        window.run_steps(2);
        window.get_by_label("Practice").click();
        window.run_steps(4);
        click(&mut window, Role::Link, "Project");
        click(&mut window, Role::Button, stage.title);
        click(&mut window, Role::Button, "Start");
        click(&mut window, Role::Tab, "Tests");
        window.get_by_label("Run all tests");
        window.state_mut().state_mut().save_program_draft("# mine");
        click(&mut window, Role::Button, "Leave the assignment");
        let card = window.get_by_role_and_label(Role::Button, stage.title);
        assert!(card.accesskit_node().description().unwrap().starts_with("In progress. "));
    }
}

/// The list after one test has passed, one has failed and one has not been run.
fn partly_tested() -> State {
    let mut window = harness(DESK, opened());
    window.run_steps(3);
    click(&mut window, Role::Button, "Start");
    replace_file(&mut window, "main.py", MAIN);
    replace_file(&mut window, "words.py", "def response(r): return {'echo': r['echo']}");
    for (test, result) in [("echoes", "passed, 2 of 2"), ("saves-text", "failed, 0 of 1.5")] {
        window.get_by_label(&format!("Run {test}")).click_accesskit();
        wait_for(&mut window, &format!("{test}: {result}"));
    }
    let state = window.state_mut().state_mut();
    state.apply_action(Action::ShowTab(SidePanelTab::ViolationSearch));
    state.run_frames_until_idle();
    std::mem::replace(state, opened())
}

#[test]
fn matches_the_snapshots() {
    snapshot("named-tests", DESK, Theme::Dark, partly_tested());
    snapshot("handout", PHONE, Theme::Light, opened());
}
