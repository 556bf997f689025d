//! The lesson on the debugger, followed by its own instructions.

use actions::{Action, LessonAction};
use egui_kittest::kittest::Queryable;
use state::State;
use state::storage::saved_state::SavedState;

use super::{LAPTOP, Window, harness, settle};

#[track_caller]
fn click(window: &mut Window, label: &str) {
    let is_match = |name: String| name.contains(label);
    window.get_all_by(|node| node.label().is_some_and(is_match)).next().unwrap().click_accesskit();
    settle(window);
}

fn apply(window: &mut Window, action: LessonAction) {
    window.state_mut().state_mut().apply_action(Action::Lesson(action));
    settle(window);
}

fn answer(window: &mut Window) {
    apply(window, LessonAction::Choose(0));
    apply(window, LessonAction::SubmitAnswer);
}

fn is_step_done(window: &Window) -> bool {
    window.state().state().lesson.as_ref().unwrap().phase() == lessons::session::StepPhase::Done
}

/// Answers the step's question, completes the step by clicking each of `labels`, and goes on to the next step.
#[track_caller]
fn follow_step(window: &mut Window, labels: &[&str]) {
    answer(window);
    labels.iter().for_each(|label| click(window, label));
    assert!(is_step_done(window), "{labels:?}");
    apply(window, LessonAction::NextStep);
}

#[test]
fn the_controls_that_the_lesson_names_lead_from_the_wrong_value_to_the_bug() {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.apply_action(Action::Lesson(LessonAction::Begin("follow-the-value~values".to_owned())));
    let mut window = harness(LAPTOP, state);
    settle(&mut window);
    follow_step(&mut window, &["Expand counts"]);
    follow_step(&mut window, &[r#"n1: counts["n2"] = 5"#, "n1: 5, line 33"]);
    follow_step(&mut window, &["Where did this come from?", r#"m["count"] = 5"#, "From line 27, on n2"]);
    answer(&mut window);
    let back = "Step back a line";
    for label in [back, back, back, "Step into"] {
        click(&mut window, label);
    }
    window.get_by_label_contains(" s, line 12");
    assert!(!is_step_done(&window));
    for _ in 0..2 {
        click(&mut window, back);
    }
    assert!(is_step_done(&window));
    window.get_by_label_contains("n2 at 0.520 s, line 33");
}
