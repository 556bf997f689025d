//! Questions that are answered by pointing at a node, a message or a cell.

use eframe::egui::Pos2;
use lessons::Lesson;
use lessons::session::LearnerAnswer;

use super::*;

const LESSON: &str = "---
title: Pointing
lab: paxos seed=1 nodes=3 load=off heartbeat=60s latency_min=20ms latency_max=20ms
---
## A node {#node}
scene: cluster n1..n3
scene: messages n1..n3 only=prepare from=first
first: wait 50ms; put c1 list=bike to n1; until answered(c1, bike)
predict: Which node proposed?
- * The first (@ node(n1))
  Yes.
- The second (@ node(n2))
  No.
- None of them
  No.
## A message {#message}
scene: messages n1..n3 only=prepare,accept from=first#node
predict: Which message came first?
- * The first (@ sent(n1, n2, prepare))
  Yes.
- The second (@ sent(n1, n2, accept))
  No.
## A cell {#cell}
scene: messages n1..n3 only=prepare from=first#node
scene: votes slot=1 from=first#node
predict: Which vote is the proposer's?
- * The first (@ item(n1, vote))
  Yes.
- The second (@ item(n2, vote))
  No.
## A waiting message {#waiting}
scene: moves n1..n3 from=first
first: moves on; put c1 list=book to n1; deliver c1->n1
predict: Which message is for n2?
- * The first (@ sent(n1, n2))
  Yes.
- The second (@ sent(n1, n3))
  No.
";

fn window_at(size: Vec2, step: usize) -> Harness<'static, App> {
    let lesson = Lesson::parse("pointing", LESSON).unwrap();
    let mut window = harness(size, scenes::at_step(lesson.into(), step, false));
    pass(&mut window, 6);
    window
}

fn place_of(window: &Harness<'_, App>, choice: &str) -> Pos2 {
    window.get_by_role_and_label(Role::RadioButton, choice).rect().center()
}

fn is_in_figure(window: &Harness<'_, App>, choice: &str) -> bool {
    window.state().scene_rect().unwrap().contains(place_of(window, choice))
}

fn answer(window: &Harness<'_, App>) -> Option<LearnerAnswer> {
    window.state().state().lesson.as_ref().unwrap().session().current_answer()
}

fn press(window: &mut Harness<'_, App>, name: &str) {
    window.get_by_label(name).click();
    pass(window, 4);
}

#[test]
fn a_click_on_a_node_a_message_or_a_cell_answers_and_the_figure_then_marks_it() {
    for (size, step) in (0..4).map(|step| (DESK, step)).chain((0..3).map(|step| (PHONE, step))) {
        let mut window = window_at(size, step);
        assert!(is_in_figure(&window, "The first") && is_in_figure(&window, "The second"), "{size} {step}");
        assert!(window.query_by_label_contains("correct").is_none());

        press(&mut window, "The second");
        assert_eq!(window.state().state().selection, Selection::None, "the click only chooses");
        press(&mut window, "Confirm my prediction");
        assert_eq!(answer(&window), Some(LearnerAnswer::Choice(1)), "{size} {step}");
        window.get_by_label("Your prediction, which is not correct: The second");
        window.get_by_label("The correct answer: The first");
    }
}

#[test]
fn the_keyboard_goes_to_the_candidates_and_then_to_the_button() {
    let mut window = window_at(DESK, 1);
    for key in [Key::Tab, Key::Tab, Key::Enter, Key::Enter] {
        window.key_press(key);
        pass(&mut window, 3);
    }
    assert_eq!(answer(&window), Some(LearnerAnswer::Choice(1)));
}

#[test]
fn the_choices_are_listed_on_request_and_when_their_figure_is_out_of_view() {
    let mut window = window_at(DESK, 0);
    assert!(!is_in_figure(&window, "None of them"));
    press(&mut window, "Choose from a list");
    assert!(!is_in_figure(&window, "The first"));

    // The last inbox is scrolled out of view.
    assert!(!is_in_figure(&window_at(PHONE, 3), "The second"));

    let mut window = window_at(PHONE, 2);
    press(&mut window, "Messages");
    assert!(!is_in_figure(&window, "The first"));
    press(&mut window, "The first");
    press(&mut window, "Confirm my prediction");
    assert_eq!(answer(&window), Some(LearnerAnswer::Choice(0)));
}
