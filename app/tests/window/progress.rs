//! Progress in lessons: finishing, reopening, scores and reviews.

use actions::Page;
use egui_kittest::kittest::NodeT;
use lessons::Lesson;
use lessons::exercise::node::NodeSpec;

use super::*;

const LESSON: &str = "undoing";
const REVIEW: &str = "review-model-checking";

fn lesson(id: &str) -> &'static Lesson {
    lessons::find(id).unwrap()
}

fn act(state: &mut State, action: LessonAction) {
    state.apply_action(Action::Lesson(action));
}

fn open(state: &mut State, reference: &str) {
    act(state, LessonAction::Begin(reference.to_owned()));
}

fn opened(reference: &str) -> State {
    let mut state = State::restore(SavedState::default());
    open(&mut state, reference);
    state
}

fn step_reference(id: &str, index: usize) -> String {
    format!("{id}~{}", lesson(id).steps[index].id)
}

fn place(state: &State) -> (&str, usize) {
    let open = state.lesson.as_ref().unwrap();
    (open.lesson_id(), open.step_index())
}

fn reloaded(state: &State) -> State {
    State::restore(SavedState::from_json(&state.to_saved_state().to_json()).unwrap())
}

fn play_while(state: &mut State, phase: StepPhase) {
    for _ in 0..20_000 {
        if state.lesson.as_ref().unwrap().phase() != phase {
            return;
        }
        state.tick(0.1);
    }
    panic!("{:?} is still in {phase:?}", place(state));
}

/// Completes the open step, and answers its question with `choice`.
fn complete_step(state: &mut State, choice: usize) {
    play_while(state, StepPhase::AutoPlaying);
    act(state, LessonAction::Choose(choice));
    act(state, LessonAction::SubmitAnswer);
    if state.lesson.as_ref().unwrap().phase() != StepPhase::Done {
        act(state, LessonAction::PerformStepAutomatically);
        play_while(state, StepPhase::AwaitingLearnerAction);
    }
}

/// Saved state in which the steps at `indices` are done, as an earlier release wrote it.
fn saved_with_steps(id: &str, indices: impl IntoIterator<Item = usize>) -> SavedState {
    let mut saved = SavedState::default();
    let done = indices.into_iter().map(|index| lesson(id).steps[index].id.clone());
    saved.progress.entry(id.to_owned()).or_default().done.extend(done);
    saved
}

fn show(size: Vec2, state: State) -> Harness<'static, App> {
    let mut window = harness(size, state);
    pass(&mut window, 4);
    window
}

#[test]
fn a_lesson_is_finished_by_its_last_open_step_wherever_that_is() {
    let count = lesson(LESSON).steps.len();
    let mut state = State::restore(saved_with_steps(LESSON, 1..count - 1));
    open(&mut state, &step_reference(LESSON, count - 1));
    complete_step(&mut state, 0);
    assert!(!state.saved.has_finished_lesson(LESSON));

    let mut window = show(DESK, state);
    window.get_by_label("To finish this lesson, complete 1 more step.");
    window.get_by_label(&format!("Step 1: {}", lesson(LESSON).steps[0].title)).click_accesskit();
    pass(&mut window, 3);

    let state = window.state_mut().state_mut();
    assert_eq!(place(state), (LESSON, 0));
    complete_step(state, 0);
    assert!(state.saved.progress[LESSON].finished);
}

#[test]
fn saved_and_merged_steps_finish_a_lesson() {
    let count = lesson(LESSON).steps.len();
    let mut saved = saved_with_steps(LESSON, 0..2);
    assert!(!saved.has_finished_lesson(LESSON));

    saved.merge_from(&saved_with_steps(LESSON, 2..count));
    let completion = State::restore(saved).lesson_completion(lesson(LESSON));
    assert_eq!(completion, state::pages::home::LessonCompletion::Finished);
}

#[test]
fn a_lesson_reopens_where_it_was_left_even_after_a_link_to_its_first_step() {
    let mut state = opened(LESSON);
    complete_step(&mut state, 0);
    open(&mut state, &step_reference(LESSON, 3));
    state.apply_action(Action::OpenLab("raft"));

    let mut state = reloaded(&state);
    state.open_link_or_run_text(&format!("#lesson={LESSON}.1")).unwrap();
    assert_eq!(place(&state), (LESSON, 0));
    assert!(
        state.toasts.visible_toasts().iter().any(|toast| toast.text == "You left this lesson at step 4.")
    );

    let mut window = show(DESK, reloaded(&state));
    press(&mut window, "Continue");
    assert_eq!(place(window.state().state()), (LESSON, 3));
    let dots = window.get_by_role(Role::ProgressIndicator);
    assert_eq!(dots.accesskit_node().description().as_deref(), Some("1 done"));
}

#[test]
fn progress_without_a_bookmark_reopens_after_its_last_done_step() {
    let count = lesson(LESSON).steps.len();
    for (done, expected) in [(vec![0, 2], 3), (vec![0, count - 1], 1), (Vec::from_iter(0..count), 0)] {
        let mut state = State::restore(saved_with_steps(LESSON, done));
        open(&mut state, LESSON);
        assert_eq!(place(&state), (LESSON, expected));
    }
}

#[test]
fn the_home_page_leads_on_from_a_finished_lesson() {
    let count = lesson(LESSON).steps.len();
    let mut state = State::restore(saved_with_steps(LESSON, 0..count));
    open(&mut state, &step_reference(LESSON, count - 1));
    let next = state.suggested_lesson().unwrap();

    let mut window = show(DESK, reloaded(&state));
    press(&mut window, "Start");
    assert_eq!(place(window.state().state()), (next.id.as_str(), 0));
}

#[test]
fn a_node_exercise_keeps_its_score_and_gives_no_second_try_after_a_reload() {
    let text = "---\ntitle: Practice\nlab: dynamo\n---\n## Try it {#try}\nDecide.\nexercise: raft-append seed=3 correct=3\n";
    let mut state = State::restore(SavedState::default());
    state.open_file("t.md", text.as_bytes());
    let first: NodeSpec = "raft-append".parse().unwrap();

    for (seed, is_right, score) in [(3, true, 0), (4, false, 1), (5, true, 1), (6, true, 2)] {
        let mut window = show(DESK, state);
        window.get_by_label(&format!("{score} of 3 correct"));
        let case = NodeSpec { seed, ..first }.case().unwrap();
        let choice = (case.answer + usize::from(!is_right)) % case.question.choices.len();
        window.get_by_label(&case.question.choices[choice]).click_accesskit();
        pass(&mut window, 3);

        state = reloaded(window.state().state());
        state.apply_action(Action::Close);
    }
    assert!(state.saved.has_finished_lesson("t.md"));
}

#[test]
fn a_review_ends_with_its_score_and_each_revisit_link_has_a_way_back() {
    let review = lesson(REVIEW);
    for size in [LAPTOP, PHONE] {
        let mut state = opened(REVIEW);
        let mut missed = Vec::new();
        for (index, question) in review.steps.iter().enumerate() {
            if index > 0 {
                act(&mut state, LessonAction::NextStep);
            }
            // The first answer is “I am not sure”. Only a question with a fixed answer is certain to be right.
            let choices = &question.predict.as_ref().unwrap().choices;
            let right = choices.iter().position(|choice| choice.right);
            let choice = if index == 0 { choices.len() } else { right.unwrap_or(1) };
            complete_step(&mut state, choice);
            let feedback = state.lesson.as_ref().unwrap().answer_feedback(&state.playback).unwrap();
            missed.extend((feedback.right != Some(true)).then_some(question));

            if index == 2 {
                state = reloaded(&state);
                state.apply_action(Action::Close);
                complete_step(&mut state, choice);
            }
        }
        assert!(missed.len() < review.steps.len(), "some answer must be correct");

        let mut window = show(size, state);
        press(&mut window, "See your score");
        let score = format!("Your score: {} of {}", review.steps.len() - missed.len(), review.steps.len());
        assert_eq!(window.get_all_by_label_contains("Revisit “").count(), missed.len());
        window.get_all_by_label_contains("Revisit “").next().unwrap().click_accesskit();
        pass(&mut window, 3);
        let (revisited, _) = missed[0].original_step_being_reviewed().unwrap();
        assert_eq!(place(window.state().state()).0, revisited.id);

        open(window.state_mut().state_mut(), &step_reference(&revisited.id, 0));
        pass(&mut window, 3);
        press(&mut window, "Back to the review");
        window.get_by_role_and_label(Role::Heading, &score);

        // The score is still there on the next visit.
        let mut state = reloaded(window.state().state());
        open(&mut state, REVIEW);
        show(size, state).get_by_role_and_label(Role::Heading, &score);
    }
}

#[test]
fn back_from_a_search_result_keeps_the_query_but_the_logo_starts_afresh() {
    let mut state = lab();
    state.apply_action(Action::Navigate(Page::Home));
    let mut window = show(DESK, state);
    let query = |window: &Harness<'_, App>| window.get_by_role(Role::TextInput).value().unwrap_or_default();
    press(&mut window, "Search for Paxos");
    let entry = window.state().state().browser_entry_index();
    window.key_press(Key::Enter);
    pass(&mut window, 3);
    assert_eq!(window.state().state().page, None);

    window.state_mut().state_mut().apply_action(Action::Navigate(Page::Home));
    pass(&mut window, 3);
    assert_eq!(query(&window), "");

    window.state_mut().state_mut().apply_action(Action::Close);
    pass(&mut window, 3);
    assert!(window.state_mut().state_mut().go_to_browser_entry(entry));
    pass(&mut window, 3);
    assert_eq!(query(&window), "Paxos");
}
