//! What a student submits, and the page on which they do it.

use actions::command::MenuCommand;
use actions::{Action, Overlay, RunEdit};
use eframe::egui::{Key, Rect, Role, vec2};
use egui_kittest::Harness;
use egui_kittest::kittest::Queryable;
use lessons::Assignment;
use sim::{RunPosition, Time};
use state::State;
use state::storage::saved_state::SavedState;
use window::App;

use super::named_tests::wait_for;
use super::{DESK, PHONE, harness};
use crate::support::{Folder, say_if};

const VARIANTS: &str = include_str!("../scripts/variants.md");
const LATE_CRASH: &str = "---\ntitle: Survive the crash\nlab: raft nodes=3\nfor: 10s\nat: 9s crash n1\n\
    goal: down(n2)\nchange: settings\n---\nCrash n2.\n";

fn opened(text: &str) -> State {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.open_assignment(Assignment::parse("task.md", text).unwrap());
    state.run_frames_until_idle();
    state
}

fn click(window: &mut Harness<'_, App>, label: &str) {
    window.get_by_label(label).click();
    window.run_steps(4);
}

/// What `potholes grade` says about a submission.
fn grade(assignment: &str, link: &str, options: &[&str]) -> String {
    let folder = Folder::new();
    let file = folder.file("task.md");
    std::fs::write(&file, assignment).unwrap();
    let said = say_if(&[&["grade", "--assignment", &file, link], options].concat(), false);
    said.out + said.err.as_str()
}

#[test]
fn the_link_and_what_to_do_with_it_come_before_the_tests() {
    let tests =
        (1..=18).map(|number| format!("test: test-{number} | 1 | The node waits.\n  set: load=off\n"));
    let text = format!(
        "---\ntitle: T\nlab: yours workload=echo nodes=1\nfor: 1s\n{}---\n",
        String::from_iter(tests)
    );
    for size in [vec2(1366.0, 650.0), PHONE] {
        for collects in [false, true] {
            let mut state = opened(&text);
            state.collects = collects;
            state.apply_action(Action::Open(Overlay::SubmitAssignment));
            let mut window = harness(size, state);
            window.run_steps(4);

            let first_test = window.get_all_by_label_contains("test-1:").last().unwrap().rect();
            let above_tests = Rect::from_x_y_ranges(0.0..=size.x, 0.0..=first_test.top().min(size.y - 80.0));
            let instruction = if collects { "Send to your teacher" } else { "Nothing is sent from here" };
            for label in [instruction, "Submission link", "Copy submission link"] {
                let rect = window.get_by_label_contains(label).rect();
                assert!(above_tests.contains_rect(rect), "{label} is at {rect} in {size}");
            }
        }
    }
}

/// The browser scenario `variant` makes the same journey.
#[test]
fn a_student_solves_their_variant_and_can_send_it_under_their_id() {
    let mut state = opened(VARIANTS);
    state.collects = true;
    let mut window = harness(DESK, state);
    window.run_steps(3);
    let fill_in = |window: &mut Harness<'_, App>, label: &str, text: &str| {
        click(window, label);
        window.get_by_label(label).type_text(text);
        window.run_steps(3);
    };

    fill_in(&mut window, "Username or email address", "ada");
    click(&mut window, "Open my variant");
    window.get_by_label("This is the variant for ada.");
    window.get_by_label("Your answer: q=… f=…").scroll_to_me();
    window.run_steps(8);
    fill_in(&mut window, "Your answer: q=… f=…", "q=7 f=6");
    assert_eq!(window.get_by_label("Your answer: q=… f=…").value().unwrap(), "q=7 f=6");
    click(&mut window, "Close");
    click(&mut window, "Node n2, follower, term 0");
    window.key_press(Key::C);
    wait_for(&mut window, "Done");
    click(&mut window, "Submit");
    window.get_by_role_and_label(Role::Button, "Send to your teacher");
    assert!(window.query_by_label("Your name").is_none());

    let link = window.get_by_role_and_label(Role::TextInput, "Submission link").value().unwrap();
    let marks = grade(VARIANTS, &link, &["--student", "ada"]);
    assert!(marks.contains("5 of 5 points"), "{marks}");
}

#[test]
fn the_assignments_later_command_survives_whatever_the_student_does_before_it() {
    let mut state = opened(LATE_CRASH);
    let given = state.playback.run().commands.clone();
    let command = |text| Action::Do(sim::command::parse_command(text).unwrap());
    let seek = |millis| Action::Seek(RunPosition::end_of(Time::millis(millis)));
    let actions = [
        seek(2_000),
        command("crash n3"),
        Action::Menu(MenuCommand::Undo),
        Action::Edit(RunEdit::Parameter("load=off".to_owned())),
        seek(9_500),
        seek(1_000),
        command("crash n3"),
        Action::Edit(RunEdit::Commands(Vec::new())),
        Action::Edit(RunEdit::Commands(given.clone())),
        command("crash n2"),
    ];
    for (index, action) in actions.into_iter().enumerate() {
        state.apply_action(action);
        state.run_frames_until_idle();
        assert!(state.playback.run().commands.contains(&given[0]), "action {index}");
    }

    assert!(state.assignment.as_ref().unwrap().is_passed());
    let marks = grade(LATE_CRASH, &format!("#{}", state.submission_link()), &["--json"]);
    assert!(marks.contains("\"done\":true"), "{marks}");
}
