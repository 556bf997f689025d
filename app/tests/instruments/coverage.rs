//! A passed test names the lines that never ran, and the editor marks them until the next edit.

use actions::{Action, RunEdit, SidePanelTab, ViolationSearchAction};
use eframe::egui::Role;
use egui_kittest::kittest::Queryable;
use state::State;
use state::storage::saved_state::SavedState;

use super::{DESK, PHONE, harness, until};

const TASK: &str = "---\ntitle: Echo\nlab: yours workload=echo language=python nodes=1 clients=1\nfor: 3s\nsurvives: 2\n---\n";
const PROGRAM: &str = r#"class Node:
    def request(self, r):
        if r["type"] != "echo":
            fail(r, 10, "not supported")
            return
        reply(r, {"echo": r["echo"]})

    def timer(self, name):
        log(name)
"#;

fn testing() -> State {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.open_assignment(lessons::Assignment::parse("echo.md", TASK).unwrap());
    for action in [
        Action::Close,
        Action::Edit(RunEdit::Code(PROGRAM.to_owned())),
        Action::Seek(sim::RunPosition::end_of(sim::Time::millis(1_000))),
        Action::ShowTab(SidePanelTab::ViolationSearch),
        Action::Search(ViolationSearchAction::StartSearch),
    ] {
        state.apply_action(action);
        state.run_frames_until_idle();
    }
    state
}

#[test]
fn links_lead_to_the_untested_lines_until_the_program_is_edited() {
    for size in [DESK, PHONE] {
        let mut window = harness(size, testing());
        until(&mut window, |state| state.assignment.as_ref().unwrap().is_passed());
        window.run_steps(3);
        window.get_by_label_contains("Lines 4–5 and 9 never ran");
        for link in ["Show the untested code", "Go to untested line 9", "Go to untested line 4"] {
            window.get_by_label(link).click_accesskit();
            window.run_steps(3);
        }
        window.get_by_role(Role::MultilineTextInput).focus();
        window.run_steps(3);
        window.get_by_role(Role::MultilineTextInput).type_text(" ");
        for tab in [SidePanelTab::CodeEditor, SidePanelTab::ViolationSearch] {
            window.state_mut().state_mut().apply_action(Action::ShowTab(tab));
            window.run_steps(3);
            assert_eq!(window.query_all_by_label_contains("untested").count(), 0, "{tab:?}");
        }
    }
}
