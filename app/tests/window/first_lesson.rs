//! The first lesson as a complete beginner experiences it: on a desktop, on a phone and by keyboard, and how long the waits are.

use actions::verdict::Verdict;
use actions::{Action, LessonAction};
use eframe::egui::accesskit::Role;
use eframe::egui::os::OperatingSystem;
use eframe::egui::{Key, Modifiers, Rect, Vec2, vec2};
use egui_kittest::Harness;
use egui_kittest::kittest::{NodeT, Queryable};
use lessons::StepPhase;
use state::State;
use state::learning::lesson::{ActiveLesson, LessonPrimaryButton, WELCOME_LESSON_ID};
use state::storage::saved_state::SavedState;
use window::App;

const DESK: Vec2 = vec2(1280.0, 800.0);
const PHONES: [Vec2; 3] = [vec2(390.0, 844.0), vec2(390.0, 664.0), vec2(844.0, 390.0)];
/// Seconds per frame.
const FRAME: f32 = 1.0 / 30.0;

fn window(size: Vec2, state: State) -> Harness<'static, App> {
    let mut state = Some(state);
    let build = move |cc: &mut eframe::CreationContext<'_>| {
        drawing::theme::install_theme(&cc.egui_ctx);
        App::from_state(state.take().expect("built once"))
    };
    Harness::builder().with_size(size).with_step_dt(FRAME).with_max_steps(16).build_eframe(build)
}

/// A lesson at the point in a step where the learner has to answer or act.
fn at_step(name: &str, step: usize) -> State {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.apply_action(Action::Lesson(LessonAction::Begin(name.to_owned())));
    let (course, playback) =
        ActiveLesson::open_built_in_at_step(name, step, false).expect("the lesson replays");
    (state.lesson, state.playback) = (Some(course), playback);
    state.reveal_panels_for_lesson_step();
    state.pause_playback();
    state
}

fn steps(name: &str) -> usize {
    lessons::find(name).expect("there is such a lesson").steps.len()
}

fn course<'a>(window: &'a Harness<'_, App>) -> &'a ActiveLesson {
    window.state().state().lesson.as_ref().expect("the lesson is open")
}

/// The lesson's current primary action.
fn main(window: &Harness<'_, App>) -> Option<LessonPrimaryButton> {
    course(window).main(&window.state().state().saved)
}

/// Plays until the learner has something to do, and returns the elapsed seconds.
fn wait(window: &mut Harness<'_, App>) -> f32 {
    let mut frames = 0;
    while main(window).is_none() && frames < 3_000 {
        window.run_steps(1);
        frames += 1;
    }
    frames as f32 * FRAME
}

#[test]
fn skipping_a_step_shows_its_outcome() {
    let mut window = window(DESK, at_step(WELCOME_LESSON_ID, 1));
    window.run_steps(3);
    window.get_by_role_and_label(Role::Button, "Skip").click();
    window.run_steps(3);
    assert_eq!((course(&window).step_index(), course(&window).phase()), (1, StepPhase::Done));
    window.get_by_label("Result: OK");
    window.get_by_role_and_label(Role::Button, "Continue").click();
    window.run_steps(3);
    assert_eq!(course(&window).step_index(), 2);
    let progress = &window.state().state().saved.progress;
    assert!(
        progress.get(WELCOME_LESSON_ID).is_none_or(|progress| !progress.done.contains("tea")),
        "it was not done by hand"
    );
}

/// The welcome screen invites the learner to draw a partition. Doing so before milk has been replicated must not block the
/// lesson.
#[test]
fn the_button_recovers_from_an_early_partition() {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.apply_action(Action::Do(sim::command::parse_command("partition n1 | n2 n3").unwrap()));
    let mut window = window(DESK, state);
    window.run_steps(90);
    assert_eq!(course(&window).phase(), StepPhase::AwaitingLearnerAction, "milk cannot arrive any more");
    window.get_by_label("Isolate the leader").click();
    window.run_steps(2);
    wait(&mut window);
    assert_eq!((course(&window).step_index(), course(&window).phase()), (0, StepPhase::Done));
}

#[test]
fn waits_are_short_and_explained() {
    let mut window = window(DESK, State::restore(SavedState::default()));
    window.run_steps(20);
    window.get_by_label("Isolate the leader").click();
    window.run_steps(3);
    let mut waited = Vec::new();
    loop {
        if course(&window).phase() != StepPhase::Done {
            let step = course(&window).step_index() + 1;
            assert!(
                course(&window).session().current_step_status_message().is_some(),
                "step {step} does not say for what"
            );
            assert_eq!(main(&window), None, "step {step}: nothing is to be pressed while it waits");
            assert!(
                window.query_by_label_contains("Press").is_none(),
                "step {step} asks for what was pressed"
            );
        }
        waited.push(wait(&mut window));
        if course(&window).session().is_finished() {
            break;
        }
        if course(&window).phase() == StepPhase::Done {
            window.get_by_role_and_label(Role::Button, "Continue").click();
            window.run_steps(2);
            waited.push(wait(&mut window));
        }
        if course(&window).is_prediction_pending() {
            window.get_by_label("I am not sure").click();
            window.run_steps(2);
        }
        let main = main(&window).expect("there is one thing to do");
        window.get_by_role_and_label(Role::Button, &main.words).click();
        window.run_steps(2);
    }
    assert!(waited.iter().all(|seconds| *seconds < 7.0), "{waited:?}");
    assert!(waited.iter().sum::<f32>() < 40.0, "{waited:?}");
}

#[test]
fn from_the_loss_on_the_headline_is_never_green() {
    for step in 2..=3 {
        let (_, playback) =
            ActiveLesson::open_built_in_at_step(WELCOME_LESSON_ID, step, true).expect("the lesson replays");
        let mut state = at_step(WELCOME_LESSON_ID, step);
        state.playback = playback;
        if step == 3 {
            // This step rewinds to the acknowledgement, when nothing has been lost yet.
            assert_eq!(state.verdict_headline().verdict, Verdict::Holds);
            continue;
        }
        let headline = state.verdict_headline();
        assert_eq!((headline.verdict, headline.words.as_str()), (Verdict::Violated, "Lost write: “tea”"));
        assert!(state.is_headline_shown());
    }
}

#[test]
fn on_a_mac_a_lesson_names_the_cmd_key_and_that_key_works() {
    let text = "---\ntitle: T\nlab: raft\n---\n## Crash {#crash}\nEnter `crash n1` in Search (Ctrl+P).\ndo: crash n1\nuntil: down(n1)\n";
    let lesson = lessons::Lesson::parse("t.md", text).unwrap();
    let (open, playback) = ActiveLesson::open_at_step(lesson.into(), 0, false).unwrap();
    let mut state = at_step("all-wait-for-one", 0);
    (state.lesson, state.playback) = (Some(open), playback);

    let mut window = window(DESK, state);
    window.ctx.set_os(OperatingSystem::Mac);
    window.run_steps(3);
    window.get_by_label_contains("in Search (Cmd+P).");
    // The step was announced in the first frame, before the system was set.
    assert!(
        window.query_all_by_label_contains("Ctrl").all(|node| node.accesskit_node().role() == Role::Status)
    );
    assert!(window.query_by_role(Role::TextInput).is_none());
    window.key_press_modifiers(Modifiers::MAC_CMD | Modifiers::COMMAND, Key::P);
    window.run_steps(3);
    assert!(window.get_by_role(Role::TextInput).is_focused(), "Search is open");
}

#[test]
fn the_lists_are_on_the_first_screen_and_a_drag_isolates_the_leader() {
    for size in [DESK, PHONES[0]] {
        let mut window = window(size, State::restore(SavedState::default()));
        window.run_steps(120);
        assert!(window.state().state().is_welcome_screen());
        for list in ["your writes: rice OK, milk OK", "n1's list: rice, milk", "n3's list: rice, milk"] {
            assert!(window.get_by_label(list).rect().width() > 70.0, "{size}: {list}");
        }

        let [left, right] =
            ["Node n1", "Node n2"].map(|node| window.get_by_label_contains(node).rect().center());
        let at = |height: f32| left.lerp(right, 0.5) + vec2(0.0, height * (right.x - left.x));
        window.hover_at(at(-0.58));
        window.drag_at(at(-0.58));
        for height in [-0.58, -0.4, -0.1, 0.2] {
            window.hover_at(at(height));
            window.run_steps(1);
        }
        window.drop_at(at(0.2));
        window.run_steps(3);
        wait(&mut window);
        assert_eq!((course(&window).step_index(), course(&window).phase()), (0, StepPhase::Done), "{size}");
    }
}

#[test]
fn the_lists_follow_tea_from_its_only_copy_to_its_loss() {
    let expect = |step: usize, lists: &[&str]| {
        let mut state = at_step(WELCOME_LESSON_ID, step);
        let (open, playback) =
            ActiveLesson::open_built_in_at_step(WELCOME_LESSON_ID, step, true).expect("the lesson replays");
        (state.lesson, state.playback) = (Some(open), playback);
        let mut window = window(DESK, state);
        window.run_steps(3);
        for list in lists {
            window.get_by_label(list);
        }
    };
    expect(
        1,
        &[
            "your writes: rice OK, milk OK, tea OK",
            "n1's list: rice, milk, tea",
            "n2's list: rice, milk, no tea",
        ],
    );
    expect(2, &["n1's list: rice, milk, tea (deleted)", "you read: rice, milk"]);
    // The client's retries are not further items.
    expect(4, &["your writes: rice OK, milk OK, tea no reply", "n1's list: rice, milk, tea"]);
}

#[test]
fn a_server_is_chosen_by_pointing_at_it() {
    let mut window = window(DESK, at_step(WELCOME_LESSON_ID, 6));
    window.run_steps(3);
    window.get_by_role_and_label(Role::RadioButton, "n2").click();
    window.run_steps(2);
    window.get_by_role_and_label(Role::Button, "Crash n1, repair the network").click();
    window.run_steps(2);
    wait(&mut window);
    window.run_steps(2);
    window.get_by_label("n3's list: rice, milk, tea");
    window.get_by_label("n3's vote: for n2");
}

#[test]
fn a_wrong_choice_in_the_early_lessons_gets_its_reason() {
    for (lesson, step, control, reason) in [
        ("system-models", 3, "Crash and restart the leader", "allows a restart"),
        ("system-models", 3, "Lose five of the leader's messages", "sends them again"),
        ("system-models", 3, "Deliver every message twice", "recognise the copies"),
        ("safety-and-liveness", 3, "100 to 200 ms", "Trying more often"),
        ("safety-and-liveness", 3, "0.8 to 1.2 s", "not for its reply"),
    ] {
        let mut window = window(DESK, at_step(lesson, step));
        window.run_steps(3);
        window.get_by_role_and_label(Role::Button, control).click();
        window.run_steps(240);
        assert!(window.query_all_by_label_contains(reason).next().is_some(), "{control}");
        assert_ne!(course(&window).phase(), StepPhase::Done, "{control}");
    }
}

/// The first lesson shows no technical terms and has one primary button.
#[test]
fn nothing_comes_before_it_is_needed() {
    for step in 0..steps(WELCOME_LESSON_ID) {
        let mut window = window(DESK, at_step(WELCOME_LESSON_ID, step));
        window.run_steps(3);
        for early in ["Undo", "Play", "Pause", "Logs", "Verdict", "Raft, replicated key-value store", "past"]
        {
            assert!(window.query_by_label(early).is_none(), "step {}: {early}", step + 1);
        }
        for word in ["term ", "invariant", "guarantee", "Linearizable", "commit index"] {
            let on_canvas = window.query_all_by_label_contains(word).filter(|node| {
                // A node's description for screen readers is not visible text.
                !format!("{node:?}").contains("Node n")
            });
            assert_eq!(on_canvas.count(), 0, "step {}: {word}", step + 1);
        }
    }
}

#[test]
fn a_phone_shows_title_question_choices_and_cluster() {
    for &size in testkit::pick_by_test_depth(&PHONES[1..2], &PHONES[..]) {
        let screen = Rect::from_min_size(eframe::egui::Pos2::ZERO, size);
        for step in 0..steps(WELCOME_LESSON_ID) {
            let mut window = window(size, at_step(WELCOME_LESSON_ID, step));
            window.run_steps(6);
            let told = format!("{size}, step {}", step + 1);
            let inside = |label: &str| {
                let rect = window.get_by_label(label).rect();
                assert!(screen.contains_rect(rect), "{told}: {label} is at {rect:?}");
            };
            inside("When is a write safe?");
            inside(&format!("{} of {}", step + 1, steps(WELCOME_LESSON_ID)));
            let course = course(&window);
            let main = main(&window).expect("there is one thing to do");
            inside(&main.words);
            if let Some(predict) =
                course.current_step().predict.as_ref().filter(|_| course.is_prediction_pending())
            {
                inside(&predict.question);
                predict.choices.iter().for_each(|choice| inside(&choice.text));
                inside("I am not sure");
            }
            for node in window.get_all_by_label_contains("Node n") {
                let rect = node.rect();
                assert!(screen.contains_rect(rect) && rect.width() > 30.0, "{told}: a node is at {rect:?}");
            }
        }
    }
}

#[test]
fn the_primary_action_is_the_first_tab_stop() {
    let mut window = window(DESK, at_step(WELCOME_LESSON_ID, 1));
    window.run_steps(3);
    for key in [Key::Tab, Key::Space, Key::Enter] {
        window.key_press(key);
        window.run_steps(2);
    }
    // The keys have chosen the first answer and pressed the button.
    assert!(
        !course(&window).is_prediction_pending()
            && course(&window).session().is_solution_playback_in_progress()
            || course(&window).phase() == StepPhase::Done
    );
    wait(&mut window);
    assert_eq!(course(&window).phase(), StepPhase::Done);
    window.key_press(Key::Enter);
    window.run_steps(2);
    assert_eq!(course(&window).step_index(), 2, "the same key goes on");
}
