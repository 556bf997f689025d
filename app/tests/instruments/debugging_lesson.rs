//! The lesson on the debugger, followed by its own instructions.

use eframe::egui::vec2;
use egui_kittest::Harness;
use egui_kittest::kittest::Queryable;
use potholes::App;
use potholes::action::{LessonAction, UiAction};
use potholes::state::State;
use potholes::state::saved_state::SavedState;

type Window = Harness<'static, App>;

fn settle(window: &mut Window) {
    window.run_steps(2);
    window.state_mut().state_mut().run_frames_until_idle();
    window.run_steps(3);
}

#[track_caller]
fn click(window: &mut Window, label: &str) {
    let is_match = |name: String| name.contains(label);
    window.get_all_by(|node| node.label().is_some_and(is_match)).next().unwrap().click_accesskit();
    settle(window);
}

/// Clicks each of `labels`, answers the step's question, and goes on to the next step.
#[track_caller]
fn follow_step(window: &mut Window, labels: &[&str]) {
    labels.iter().for_each(|label| click(window, label));
    for action in [LessonAction::Choose(0), LessonAction::SubmitAnswer, LessonAction::NextStep] {
        window.state_mut().state_mut().apply_action(UiAction::Lesson(action));
        settle(window);
    }
}

#[test]
fn the_controls_that_the_lesson_names_lead_from_the_wrong_value_to_the_bug() {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.apply_action(UiAction::Lesson(LessonAction::Begin("follow-the-value~values".to_owned())));
    let mut window = super::harness(vec2(1366.0, 768.0), state);
    settle(&mut window);
    follow_step(&mut window, &["Expand counts"]);
    follow_step(&mut window, &[r#"n1: counts["n2"] = 5"#, "n1: 5, line 33"]);
    follow_step(&mut window, &["Where did this come from?", r#"m["count"] = 5"#]);
    let back = "Step back a line";
    for label in ["From line 27, on n2", back, back, back, "Step into"] {
        click(&mut window, label);
    }
    assert!(window.query_all_by_label_contains("line 12").next().is_some());
}
