//! What the lesson panel says and offers when the learner leaves the step's run, and what a phone keeps in view.

use eframe::egui::{Pos2, Rect};
use egui_kittest::kittest::NodeT;

use super::*;

const CHANGED: &str = "The run on screen is no longer the one that this step describes.";
const SMALL_PHONE: Vec2 = vec2(390.0, 664.0);

type Window = Harness<'static, App>;

fn window_at(size: Vec2, lesson: &str, step: usize, is_done: bool) -> Window {
    settled(size, scenes::at_step(lessons::find(lesson).unwrap().into(), step, is_done))
}

fn settled(size: Vec2, state: State) -> Window {
    let mut window = harness(size, state);
    pass(&mut window, 4);
    window
}

fn state(window: &Window) -> &State {
    window.state().state()
}

fn step_index(window: &Window) -> usize {
    state(window).lesson.as_ref().unwrap().step_index()
}

fn apply(window: &mut Window, action: Action) {
    window.state_mut().state_mut().apply_action(action);
    pass(window, 4);
}

fn crash(window: &mut Window, node: &str) {
    apply(window, Action::Do(sim::command::parse_command(&format!("crash {node}")).unwrap()));
}

fn follow(window: &mut Window, link: &str) {
    window.get_by_role_and_label(Role::Link, link).click_accesskit();
    pass(window, 4);
}

/// Whether a label on screen has `text`. What is only announced does not count.
fn says(window: &Window, text: &str) -> bool {
    window
        .query_all_by_label_contains(text)
        .any(|node| node.accesskit_node().has_bounds() && node.rect().is_positive())
}

#[test]
fn an_explanation_gives_way_to_a_notice_until_its_run_is_back() {
    for size in [LAPTOP, SMALL_PHONE] {
        let mut window = window_at(size, "log-repair", 2, true);
        let ending = state(&window).playback.shareable_link();
        assert!(says(&window, "It steps down and rejects it"));

        press(&mut window, "Undo");
        assert!(says(&window, CHANGED) && !says(&window, "It steps down and rejects it"));
        assert!(state(&window).scene().unwrap().marks.is_empty());

        press(&mut window, "Show the lesson's run");
        assert!(says(&window, "It steps down and rejects it") && !says(&window, CHANGED));
        assert_eq!(state(&window).playback.shareable_link(), ending);
    }
}

#[test]
fn a_mark_on_a_cell_is_drawn_only_at_the_moment_that_it_describes() {
    let mut window = window_at(LAPTOP, "log-repair", 2, true);
    let marks = state(&window).scene().unwrap().marks.clone();

    apply(&mut window, Action::Seek(RunPosition::end_of(Time::millis(10_000))));
    assert!(state(&window).is_explanation_shown());
    assert!(state(&window).scene().unwrap().marks.iter().all(|mark| mark.target.item_words.is_empty()));

    follow(&mut window, "Go to that moment");
    assert_eq!(state(&window).scene().unwrap().marks, marks);
}

#[test]
fn an_experiment_is_set_aside_and_can_be_reopened() {
    // After the second of these steps, the lesson opens another run.
    for step in [0, 4] {
        let mut window = window_at(LAPTOP, "lock-expired", step, true);
        crash(&mut window, "n1");
        let experiment = state(&window).playback.shareable_link();

        press(&mut window, "Continue");
        assert!(!is_done(&window) && status(&window, 1) == ActorStatus::Up);
        assert!(state(&window).toasts.visible_toasts().is_empty());

        follow(&mut window, "Back to your experiment");
        assert_eq!((step_index(&window), state(&window).playback.shareable_link()), (step, experiment));
    }
}

#[test]
fn a_question_waits_for_its_own_run() {
    let mut window = window_at(LAPTOP, "lock-expired", 2, false);
    apply(&mut window, Action::Edit(actions::RunEdit::Seed(99)));
    assert!(says(&window, CHANGED) && !says(&window, "It overwrites Tom's shift"));

    press(&mut window, "Show the lesson's run");
    window.get_by_role_and_label(Role::RadioButton, "It overwrites Tom's shift");
}

#[test]
fn a_step_whose_run_has_ended_can_start_again() {
    let text =
        "---\ntitle: T\nlab: raft load=off\n---\n## A {#a}\nfirst: wait 1s\nplay: down(n1)\nuntil: up(n1)\n";
    let (lesson, playback) = ActiveLesson::begin(Lesson::parse("t.md", text).unwrap().into()).unwrap();
    let mut state = lab();
    (state.lesson, state.playback) = (Some(lesson), playback);
    let mut window = settled(LAPTOP, state);

    apply(&mut window, Action::Seek(RunPosition::end_of(Time::millis(30_000))));
    press(&mut window, "Start again");
    assert!(!window.state().state().is_playback_at_end());

    apply(&mut window, Action::Lesson(LessonAction::NextStep));
    assert!(says(&window, "This step does not work in this run"));
    assert!(window.state().state().toasts.visible_toasts().is_empty());
}

#[test]
fn a_reload_or_a_link_brings_back_an_experiment_but_not_a_result() {
    for is_experiment in [false, true] {
        let mut window = window_at(LAPTOP, "lock-expired", 2, true);
        if is_experiment {
            crash(&mut window, "n1");
        }

        let mut reloaded = State::restore(state(&window).to_saved_state());
        reloaded.page = None;
        let linked = State::from_link(&state(&window).url_fragment().unwrap(), u64::MAX).unwrap();
        for opened in [reloaded, linked] {
            let opened = settled(LAPTOP, opened);
            assert!(!state(&opened).is_explanation_shown());
            assert_eq!(says(&opened, CHANGED), is_experiment);
            assert_eq!(status(&opened, 1) == ActorStatus::Down, is_experiment);
        }
    }
}

fn click_at(window: &mut Window, pos: Pos2) {
    window.event(Event::PointerMoved(pos));
    for pressed in [true, false] {
        window.event(Event::PointerButton {
            pos,
            button: PointerButton::Primary,
            pressed,
            modifiers: Modifiers::NONE,
        });
    }
    pass(window, 3);
}

#[test]
fn a_double_click_on_continue_skips_nothing() {
    for size in [LAPTOP, vec2(700.0, 768.0), SMALL_PHONE] {
        let state = scenes::at_step(lessons::find("log-repair").unwrap().into(), 0, true);
        let mut window = harness_of(size, state, 0.02);
        pass(&mut window, 4);

        let pos = window.get_by_role_and_label(Role::Button, "Continue").rect().center();
        click_at(&mut window, pos);
        click_at(&mut window, pos);
        assert_eq!((step_index(&window), is_done(&window)), (1, false), "{size:?}");
    }
}

#[test]
fn a_phone_opens_a_task_at_its_title_and_keeps_check_in_view() {
    let mut window = window_at(SMALL_PHONE, "quorum-overlap", 6, false);
    let bar = window.get_by_role_and_label(Role::Button, "Workbench").rect();
    assert!(
        window.get_by_role_and_label(Role::Heading, "Your turn: choose R and W").rect().top() >= bar.bottom()
    );

    follow(&mut window, "7 of 9");
    press(&mut window, "8. Size the quorums");
    let check = window.get_by_role_and_label(Role::Button, "Check").rect();
    assert!(Rect::from_min_size(Pos2::ZERO, SMALL_PHONE).contains_rect(check));
}

#[test]
fn a_message_does_not_cover_a_phones_feedback() {
    let mut window = window_at(SMALL_PHONE, "quorum-overlap", 8, true);
    apply(&mut window, Action::Toast("Save a backup".to_owned()));
    let bar = window.get_by_role_and_label(Role::Button, "Workbench").rect();
    assert!(window.get_by_label("Save a backup").rect().bottom() < bar.top());
}

#[test]
fn only_a_step_that_is_not_done_says_that_it_does_not_count() {
    for is_done_before in [false, true] {
        let mut window = window_at(LAPTOP, "log-repair", 0, false);
        let id = state(&window).lesson.as_ref().unwrap().current_step().id.clone();
        let progress = window.state_mut().state_mut().saved.progress.entry("log-repair".to_owned());
        progress.or_default().done.extend(is_done_before.then_some(id));

        press(&mut window, "Skip");
        assert_eq!(says(&window, "does not count as done"), !is_done_before);
    }
}

#[test]
fn a_pass_is_credited_only_to_the_program_that_passed() {
    let mut window = window_at(LAPTOP, "first-program", 1, true);
    assert!(says(&window, "Your program passed"));

    let edited = format!("{}\n# untested", state(&window).program_text().unwrap());
    window.state_mut().state_mut().save_program_draft(&edited);
    pass(&mut window, 4);
    assert!(
        says(&window, "An earlier version of the program passed") && !says(&window, "Your program passed")
    );

    let mut window = window_at(LAPTOP, "first-program", 1, false);
    press(&mut window, "Skip");
    assert!(!says(&window, "program passed"));
}
