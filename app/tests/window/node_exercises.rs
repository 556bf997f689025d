//! “Be the node” exercises in the window.

use lessons::Lesson;
use sim::lab::cases::Case;

use super::*;

fn window_with(size: Vec2, exercise: &str) -> Harness<'static, App> {
    let text = format!(
        "---\ntitle: Practice\nlab: dynamo\n---\n## Try it {{#try}}\nDecide.\nexercise: {exercise}\n"
    );
    let (open, playback) = ActiveLesson::begin(Lesson::parse("t.md", &text).unwrap().into()).unwrap();
    let mut saved = SavedState::default();
    saved.layout.first = false;
    let mut state = State::new(playback, saved);
    state.lesson = Some(open);

    let mut window = harness(size, state);
    pass(&mut window, 4);
    window
}

fn case(id: &str, seed: u64) -> Case {
    catalog::node_exercises().find(|exercise| exercise.id == id).unwrap().case(seed).unwrap()
}

fn tap(window: &mut Harness<'_, App>, label: &str) {
    window.get_by_label(label).scroll_to_me();
    pass(window, 8);
    window.get_by_label(label).click();
    pass(window, 4);
}

#[test]
fn a_wrong_choice_leads_to_its_harm_and_back_to_the_case() {
    let all = catalog::node_exercises().flat_map(|exercise| [(exercise, LAPTOP), (exercise, PHONE)]);
    for (exercise, size) in testkit::every_nth_unless_deep(all, 7) {
        let case = case(exercise.id, 1);
        let wrong = (case.answer + 1) % case.question.choices.len();
        let mut window = window_with(size, exercise.id);
        tap(&mut window, &case.question.choices[wrong]);
        window.get_by_label_contains("Not this time.");

        tap(&mut window, "See what goes wrong");
        let harm = case.harm(wrong).unwrap();
        window.get_by_label(harm.story);
        let playback = &window.state().state().playback;
        assert_eq!(playback.run().lab_id(), exercise.lab.about().id);
        assert!(playback.violation_time_and_event(harm.violates).is_some(), "{}", exercise.id);

        tap(&mut window, "Back to the exercise");
        assert_eq!(window.state().state().playback.run().lab_id(), "dynamo");
        window.get_by_label(&format!("{} (wrong)", case.question.choices[wrong]));
        assert!(!is_done(&window) && window.state().state().saved.progress.is_empty());
    }
}

#[test]
fn a_step_is_complete_after_enough_correct_answers() {
    let mut window = window_with(PHONE, "raft-append seed=3 correct=2");
    for seed in [3, 4] {
        assert!(!is_done(&window));
        let case = case("raft-append", seed);
        tap(&mut window, &case.question.choices[case.answer]);
        assert!(window.query_by_label("See what goes wrong").is_none());
        tap(&mut window, "Another case");
    }
    assert!(is_done(&window) && window.state().state().saved.progress["t.md"].done.contains("try"));
}

#[test]
fn the_keyboard_alone_answers_one_case_after_another() {
    let mut window = window_with(LAPTOP, "raft-vote seed=1 correct=2");
    let mut hit = |keys: &[Key]| {
        for key in keys {
            window.key_press(*key);
            pass(&mut window, 3);
        }
    };
    let answer = |seed| [vec![Key::Tab; case("raft-vote", seed).answer], vec![Key::Enter]].concat();
    hit(&[Key::Tab]);
    hit(&answer(1));
    hit(&[Key::Enter]);
    hit(&answer(2));
    assert!(is_done(&window));
}

#[test]
fn a_rule_on_the_card_leads_to_its_exercise() {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.apply_action(Action::OpenLab("raft"));
    state.apply_action(Action::ShowView(actions::RULES_TAB_ID.to_owned()));
    let mut window = harness(LAPTOP, state);
    pass(&mut window, 4);

    tap(&mut window, "Exercise: Be the voter");
    window.get_by_label_contains("asks for your vote");
}
