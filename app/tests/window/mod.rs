//! UI tests of the whole window. They find widgets by their accessible names, act on them and check the resulting state.

mod budgets;
mod cards;
mod controls;
mod course;
mod debugger;
mod every_order;
pub(crate) mod first_lesson;
pub(crate) mod fonts;
mod handles;
pub(crate) mod headline;
mod history_editor;
pub(crate) mod icon;
mod instruments;
mod isolation;
mod labels;
mod layout;
pub(crate) mod lesson_text;
mod links;
mod move_puzzles;
mod moves;
mod node_exercises;
mod outcomes;
mod pictures;
mod pointing;
mod progress;
mod random;
pub(crate) mod saved;
mod scenes;
pub(crate) mod sentences;
pub(crate) mod sizes;
pub(crate) mod startup;
mod stories;
pub(crate) mod top_bar;

use actions::Page;
use actions::command::MenuCommand;
use actions::{Action, ExportRequest, LessonAction, Selection, SidePanelTab, WhatIfAnalysisAction};
use eframe::egui::accesskit::Role;
use eframe::egui::{Event, Key, Modifiers, PointerButton, Vec2, vec2};
use egui_kittest::Harness;
use egui_kittest::kittest::Queryable;
use lessons::StepPhase;
use run::{Playback, Run};
use sim::view::ActorStatus;
use sim::{ActorId, RunPosition, Time};
use state::State;
use state::learning::lesson::ActiveLesson;
use state::storage::saved_state::{STATE_STORAGE_KEY, SavedState};
use window::App;

const DESK: Vec2 = vec2(1280.0, 800.0);
const LAPTOP: Vec2 = vec2(1366.0, 768.0);
const PHONE: Vec2 = vec2(390.0, 844.0);

fn harness(size: Vec2, state: State) -> Harness<'static, App> {
    harness_of(size, state, 0.25)
}

/// A test window with `frame` seconds between frames.
fn harness_of(size: Vec2, state: State, frame: f32) -> Harness<'static, App> {
    let mut state = Some(state);
    let build = move |cc: &mut eframe::CreationContext<'_>| {
        drawing::theme::install_theme(&cc.egui_ctx);
        App::from_state(state.take().expect("built once"))
    };
    Harness::builder().with_size(size).with_step_dt(frame).with_max_steps(16).build_eframe(build)
}

/// A lab with all panels revealed, paused at two seconds.
fn lab() -> State {
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(Run::new(catalog::LABS[0])), saved);
    state.playback.jump_to(RunPosition::end_of(Time::millis(2_000)));
    state
}

fn status(window: &Harness<'_, App>, node: u16) -> ActorStatus {
    window.state().state().playback.view().actor(ActorId::node(node)).expect("the node exists").status
}

/// Whether the open lesson's current step is complete.
fn is_done(window: &Harness<'_, App>) -> bool {
    window.state().state().lesson.as_ref().unwrap().phase() == StepPhase::Done
}

/// The lessons named by `LESSON=lost-write,the-ring`, if any. An author sets it to check some lessons in full.
fn chosen_lessons() -> Option<Vec<&'static lessons::Lesson>> {
    let find = |id: &str| lessons::find(id).unwrap_or_else(|| panic!("there is no lesson “{id}”"));
    Some(std::env::var("LESSON").ok()?.split(',').map(find).collect())
}

/// Runs a fixed number of frames without waiting for the UI to become idle.
fn pass(window: &mut Harness<'_, App>, frames: usize) {
    window.run_steps(frames);
}

fn press(window: &mut Harness<'_, App>, label: &str) {
    window.get_by_role_and_label(Role::Button, label).click_accesskit();
    pass(window, 3);
}

/// Opens the workbench if the window shows a scene.
fn leave_scene(window: &mut Harness<'_, App>) {
    if window.state().scene_rect().is_some() {
        press(window, "Workbench");
    }
}

/// Opens a menu and picks one of its entries.
fn choose(window: &mut Harness<'_, App>, menu: &str, entry: &str) {
    for label in [menu, entry] {
        window.get_by_role_and_label(Role::Button, label).click();
        window.run();
    }
}

#[test]
fn a_newcomer_sees_one_sentence_and_one_button() {
    let mut window = harness(DESK, State::restore(SavedState::default()));
    pass(&mut window, 4);
    assert!(window.state().state().is_welcome_screen());
    window.get_by_label("Three servers store one shopping list. The leader wears the crown.");
    assert!(window.query_by_label("Linearizable so far").is_none(), "no lamp");
    assert!(window.query_by_label("Pause").is_none(), "no controls");
    for way in ["Lessons", "Labs", "Break something"] {
        window.get_by_label(way);
    }
    window.get_by_label("Isolate the leader").click();
    pass(&mut window, 3);
    assert!(!window.state().state().is_welcome_screen());
    // The write in flight arrives first, so all three nodes have the same list when the partition starts.
    for _ in 0..40 {
        pass(&mut window, 1);
    }
    let state = window.state().state();
    assert!(!state.playback.view().broken.is_empty(), "something is broken now");
    assert_eq!(state.lesson.as_ref().map(|course| course.lesson_id()), Some("lost-write"));
    window.get_by_label("When is a write safe?");
}

#[test]
fn the_first_screen_leads_straight_into_the_lab() {
    let mut window = harness(DESK, State::restore(SavedState::default()));
    pass(&mut window, 2);
    window.get_by_label("Break something").click();
    pass(&mut window, 3);
    let state = window.state().state();
    assert!(!state.is_welcome_screen() && state.lesson.is_none());
    window.get_by_role_and_label(Role::Button, "Linearizable so far");
}

#[test]
fn where_frames_are_slow_a_click_is_still_a_click() {
    // One second per frame, as on a busy CPU.
    let mut window = harness_of(DESK, lab(), 1.0);
    window.get_by_label("Play").click();
    pass(&mut window, 4);
    let at = window.get_by_label_contains("Node n2").rect().center();
    window.event(Event::PointerMoved(at));
    for pressed in [true, false] {
        let (button, modifiers) = (PointerButton::Primary, Modifiers::NONE);
        window.event(Event::PointerButton { pos: at, button, pressed, modifiers });
        pass(&mut window, 1);
    }
    pass(&mut window, 1);
    assert_eq!(window.state().state().selection, Selection::Actor(ActorId::node(2)));
}

#[test]
fn a_paused_window_stops_repainting() {
    let mut window = harness(DESK, lab());
    window.run();
    window.get_by_label("Play").click();
    pass(&mut window, 5);
    let moved = window.state().state().playback.shown_moment().at;
    assert!(moved > Time::millis(2_000), "{moved}");
    window.get_by_label("Pause").click();
    window.run(); // fails while anything still asks to be repainted
    let rested = window.state().state().playback.shown_moment();
    window.run();
    assert_eq!(window.state().state().playback.shown_moment(), rested);
}

#[test]
fn a_node_is_crashed_by_its_button_and_by_its_key() {
    let mut window = harness(DESK, lab());
    window.state_mut().state_mut().apply_action(Action::Select(Selection::Actor(ActorId::node(2))));
    window.run();
    window.get_by_role_and_label(Role::Button, "Crash").click();
    window.run();
    assert_eq!(status(&window, 2), ActorStatus::Down);
    window.key_press(Key::C);
    window.run();
    assert_ne!(status(&window, 2), ActorStatus::Down, "the same key restarts it");
    window.key_press_modifiers(Modifiers::COMMAND, Key::Z);
    window.run();
    assert_eq!(status(&window, 2), ActorStatus::Down, "undone");
}

#[test]
fn letters_do_nothing_once_they_are_turned_off() {
    let mut state = lab();
    state.saved.preferences.letter_keys = false;
    let mut window = harness(DESK, state);
    window.state_mut().state_mut().apply_action(Action::Select(Selection::Actor(ActorId::node(2))));
    window.run();
    window.key_press(Key::C);
    window.run();
    assert_eq!(status(&window, 2), ActorStatus::Up);
}

#[test]
fn digits_select_nodes_and_x_partitions_the_selection() {
    let mut window = harness(DESK, lab());
    window.run();
    window.key_press(Key::Num1);
    window.run();
    assert_eq!(window.state().state().selection, Selection::Actor(ActorId::node(1)));
    window.key_press_modifiers(Modifiers::SHIFT, Key::Num2);
    window.run();
    assert_eq!(window.state().state().selection.actors().len(), 2);
    window.key_press(Key::X);
    window.run();
    let broken = &window.state().state().playback.view().broken;
    assert_eq!(broken.len(), 1, "{broken:?}");
    let mend = format!("{} {}", broken[0].verb, broken[0].text);
    window.get_by_label(&mend).click();
    window.run();
    assert!(window.state().state().playback.view().broken.is_empty());
}

#[test]
fn the_palette_finds_a_fault() {
    let mut window = harness(DESK, lab());
    window.run();
    window.key_press_modifiers(Modifiers::COMMAND, Key::P);
    window.run();
    window.get_by_role(Role::TextInput).type_text("crash n3");
    window.run();
    window.key_press(Key::Enter);
    window.run();
    assert_eq!(status(&window, 3), ActorStatus::Down);
    assert!(window.query_by_role(Role::TextInput).is_none(), "it is closed again");
}

#[test]
fn the_palette_opens_what_is_typed_by_its_exact_title() {
    let open = |title: &str| {
        let mut window = harness(DESK, lab());
        window.run();
        window.key_press_modifiers(Modifiers::COMMAND, Key::P);
        window.run();
        window.get_by_role(Role::TextInput).type_text(title);
        window.run();
        window.key_press(Key::Enter);
        pass(&mut window, 3);
        window
    };
    assert_eq!(open("Commands").state().state().saved.layout.tab, SidePanelTab::Commands);
    open("Create an assignment").get_by_label("Task description");
    assert_eq!(open("Gallery of failures").state().state().page, Some(Page::Failures));
    for id in testkit::every_nth_unless_deep(["first-program", "one-copy"], 2) {
        let window = open(&lessons::find(id).expect("the lesson exists").title);
        assert_eq!(window.state().state().lesson.as_ref().map(ActiveLesson::lesson_id), Some(id));
    }
}

#[test]
fn a_listed_command_can_be_edited_disabled_and_deleted() {
    let mut state = lab();
    state.apply_action(Action::Do(sim::command::parse_command("crash n2").expect("a command")));
    state.apply_action(Action::ShowTab(SidePanelTab::Commands));
    let mut window = harness(DESK, state);
    window.run();
    let text = {
        let timed = &window.state().state().playback.run().commands[0];
        format!("{} {}", timed.at, timed.command)
    };
    window.get_by_label(&format!("Enable {text}")).click();
    window.run();
    assert!(window.state().state().playback.run().commands[0].disabled);
    assert_eq!(status(&window, 2), ActorStatus::Up);
    window.get_by_label(&text).click();
    window.run();
    let field = window.get_by_role(Role::TextInput);
    field.focus();
    window.run();
    window.key_press_modifiers(Modifiers::COMMAND, Key::A);
    window.get_by_role(Role::TextInput).type_text("1.5s fly n2");
    window.run();
    window.get_by_label("Apply").click();
    window.run();
    assert_eq!(
        window.state().state().playback.run().commands[0].command.to_string(),
        "crash n2",
        "not a command"
    );
    window.get_by_role(Role::TextInput).focus();
    window.run();
    window.key_press_modifiers(Modifiers::COMMAND, Key::A);
    window.get_by_role(Role::TextInput).type_text("1.5s crash n4");
    window.run();
    window.get_by_label("Apply").click();
    window.run();
    assert_eq!(window.state().state().playback.run().commands[0].command.to_string(), "crash n4");
    window.get_by_label("Delete 1.5s crash n4").click();
    window.run();
    assert!(window.state().state().playback.run().commands.is_empty());
}

#[test]
fn time_goes_back_and_acting_there_begins_a_branch() {
    let mut window = harness(DESK, lab());
    window.run();
    window.get_by_label("Previous key event").click();
    window.run();
    let state = window.state().state();
    assert!(state.playback.is_showing_past());
    window.get_by_label("Go to latest");
    window
        .state_mut()
        .state_mut()
        .apply_action(Action::Do(sim::command::parse_command("crash n1").expect("a command")));
    window.run();
    assert!(window.state().state().playback.branches().len() > 1);
}

#[test]
fn the_open_run_is_restored() {
    let mut state = lab();
    state.apply_action(Action::Do(sim::command::parse_command("crash n2").expect("a command")));
    let kept = state.to_saved_state().to_json();
    let again = State::restore(SavedState::from_json(&kept).expect("what we wrote reads"));
    assert!(!again.is_welcome_screen());
    assert_eq!(again.playback.run(), state.playback.run());
    assert!(!STATE_STORAGE_KEY.is_empty());
}

#[test]
fn opening_another_run_resets_the_view() {
    let mut window = harness(DESK, lab());
    window.run();
    let radius = |window: &Harness<'_, App>| {
        let anywhere = eframe::egui::Rect::from_min_size(eframe::egui::Pos2::ZERO, DESK);
        window.state().canvas().actor_centre_and_radius(ActorId::node(1), anywhere).expect("n1 is there").1
    };
    let before = radius(&window);
    let at = window.get_by_label_contains("Node n1").rect().center();
    window.hover_at(at);
    window.event(eframe::egui::Event::Zoom(2.0));
    window.run();
    assert!(radius(&window) > 1.5 * before);
    window.state_mut().state_mut().apply_action(Action::OpenLab("raft"));
    pass(&mut window, 3);
    assert!(radius(&window) < 1.3 * before);
}

#[test]
fn a_copied_link_opens_the_same_moment() {
    let mut state = lab();
    state.apply_action(Action::Do(sim::command::parse_command("crash n2").expect("a command")));
    let link = state.playback.shareable_link();
    let mut window = harness(DESK, State::restore(SavedState::default()));
    pass(&mut window, 2);
    window.state_mut().open_link(&format!("#{link}")).expect("the link reads");
    window.run();
    assert_eq!(window.state().link_to_current_run(), link);
    assert_eq!(status(&window, 2), ActorStatus::Down);
    assert!(window.state_mut().open_link("#nonsense").is_err());
    assert_eq!(window.state().link_to_current_run(), link, "nothing was lost");
}

#[test]
fn a_phone_has_its_controls_under_the_thumb() {
    let mut window = harness(PHONE, lab());
    window.run();
    let play = window.get_by_label("Play").rect();
    assert!(play.center().y > PHONE.y - 64.0 && play.height() >= 40.0, "{play:?}");
    window.get_by_label_contains("so far").click();
    window.run();
    assert_eq!(window.state().state().saved.layout.sheet, SidePanelTab::Verdict);
}

#[test]
fn three_times_the_text_is_the_phone_layout() {
    let mut window = harness(DESK / 3.0, lab());
    window.run();
    window.get_by_label("Play");
    choose(&mut window, "More views", "Node");
    assert_eq!(window.state().state().saved.layout.sheet, SidePanelTab::Inspector);
}

#[test]
fn the_state_is_available_as_json() {
    let state = lab();
    let told: serde_json::Value = serde_json::from_str(&state.state_json()).expect("JSON");
    assert_eq!(told["schema"], 2);
    assert_eq!(told["run"]["lab"], "raft");
    assert_eq!(told["verdict"]["holds"], true);
}

/// Completes a lesson like a learner who always answers "I am not sure" and presses whichever button is offered.
fn finish(name: &str) {
    let mut state = State::restore(SavedState::default());
    state.apply_action(Action::Pace(16.0));
    state.apply_action(Action::Lesson(LessonAction::Begin(name.to_owned())));
    let mut window = harness(DESK, state);
    for _ in 0..1_500 {
        pass(&mut window, 1);
        let state = window.state().state();
        let course = state.lesson.as_ref().expect("the lesson is open");
        let doing = course.session().is_solution_playback_in_progress() || state.pace.is_playing();
        match (course.phase(), course.main(&state.saved)) {
            (StepPhase::Done, _) if course.session().is_finished() => break,
            (StepPhase::AwaitingPrediction, _) if course.selected_answer_index().is_none() => {
                window.get_by_label("I am not sure").click();
            }
            (StepPhase::AwaitingLearnerAction, _) if doing => {}
            (_, Some(main)) => window.get_by_role_and_label(Role::Button, &main.words).click(),
            (StepPhase::AwaitingLearnerAction, None) => {
                window
                    .state_mut()
                    .state_mut()
                    .apply_action(Action::Lesson(LessonAction::PerformStepAutomatically));
            }
            (_, None) => {}
        }
        pass(&mut window, 1);
    }
    let state = window.state().state();
    let course = state.lesson.as_ref().expect("the lesson is open");
    assert!(course.session().is_finished(), "{name}: step {}, {:?}", course.step_index(), course.phase());
    assert!(state.saved.progress[name].finished);
}

#[test]
fn the_first_lessons_are_finished_by_doing_their_steps() {
    testkit::every_nth_unless_deep(["lost-write", "leader-nobody-hears"], 2).for_each(finish);
}

#[test]
fn a_lesson_puts_a_strip_in_front_and_then_the_learner_chooses() {
    let mut state = State::restore(SavedState::default());
    state.apply_action(Action::Pace(16.0));
    state.apply_action(Action::ShowView("Connections".to_owned()));
    state.apply_action(Action::Lesson(LessonAction::Begin("one-bad-order".to_owned())));
    assert_eq!(state.active_view_id(), "Overview");
    state.apply_action(Action::ShowView("Connections".to_owned()));
    for _ in 0..2_000 {
        let course = state.lesson.as_ref().expect("the lesson is open");
        match course.phase() {
            StepPhase::Done => break,
            StepPhase::AwaitingPrediction => {
                state.apply_action(Action::Lesson(LessonAction::Choose(0)));
                state.apply_action(Action::Lesson(LessonAction::SubmitAnswer));
            }
            StepPhase::AwaitingLearnerAction if !course.session().is_solution_playback_in_progress() => {
                state.apply_action(Action::Lesson(LessonAction::PerformStepAutomatically))
            }
            _ => {}
        }
        state.tick(0.1);
    }
    assert_eq!(state.lesson.as_ref().map(ActiveLesson::phase), Some(StepPhase::Done));
    assert_eq!(state.active_view_id(), "Connections");
}

#[test]
fn a_violation_pauses_the_run_once() {
    let (_, solved) = ActiveLesson::open_built_in_at_step("lost-write", 2, true).expect("the lesson replays");
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(solved.run().clone()), saved);
    state.apply_action(Action::Pace(16.0));
    let play = |state: &mut State| {
        state.apply_action(Action::Menu(MenuCommand::Play));
        (0..2_000).take_while(|_| state.tick(0.1)).count();
    };
    play(&mut state);
    let first = state.playback.shown_moment();
    assert!(first.at < state.playback.run().end, "it stopped at {first}");
    assert!(!state.playback.trace().violations.is_empty() || !state.saved.field_guide.is_empty());
    assert_eq!(state.saved.field_guide.len(), 1);
    play(&mut state);
    assert!(state.playback.shown_moment() > first, "it goes on from there");
}

#[test]
fn figures_stand_beside_the_logs_and_share_the_time_line_s_moment() {
    let mut window = harness(DESK, lab());
    window.run();
    choose(&mut window, "View: Replicated log", "Charts");
    assert!(window.state().state().is_charts_tab_shown());
    let plot = window.get_by_label("Operations per second").rect();
    let at = eframe::egui::pos2(plot.left() + 0.3 * plot.width(), plot.center().y);
    window.hover_at(at);
    window.drag_at(at);
    window.drop_at(at);
    window.run();
    let moment = window.state().state().playback.shown_moment().at;
    assert!(moment < Time::millis(2_000), "{moment}");
    for next in ["Rules", "Overview", "Logs"] {
        window.key_press(Key::N);
        window.run();
        assert_eq!(window.state().state().active_view_id(), next);
    }
    window.get_by_label("Logs, row n1");
}

#[test]
fn a_phone_names_its_tab_after_the_strip() {
    let mut window = harness(PHONE, lab());
    window.run();
    choose(&mut window, "More views", "Charts");
    assert!(window.state().state().is_charts_tab_shown());
    window.get_by_label("Latency");
    window.get_by_role_and_label(Role::Tab, "Charts");
    assert!(window.query_by_role_and_label(Role::Tab, "Overview").is_none());
}

#[test]
fn a_published_figure_is_computed_on_its_page() {
    let mut window = harness(DESK, lab());
    window.run();
    window.key_press(Key::G);
    window.run();
    window.get_by_role_and_label(Role::Tab, "Randomised election timeouts");
    let button = window.get_by_role_and_label(Role::Button, "Reproduce with 30 runs per curve");
    button.click();
    // The figure is computed in the background.
    for _ in 0..3_000 {
        pass(&mut window, 1);
        let state = window.state().state();
        let done = state.figures.selected_result(state.lab()).is_some_and(|figure| !figure.is_computing());
        if done {
            break;
        }
        testkit::sleep_between_polls();
    }
    window.run(); // fails while anything still asks to be repainted
    let state = window.state().state();
    let figure = state.figures.selected_result(state.lab()).expect("it was asked for");
    assert!(
        !figure.is_computing() && figure.curves.iter().filter(|curve| !curve.points.is_empty()).count() == 5
    );
    window.get_by_label("based on 30 runs each");
    window.key_press(Key::Escape);
    window.run();
    assert!(window.state().state().overlay.is_none());
}

#[test]
fn a_case_study_shows_its_story_and_then_the_fixed_build() {
    const CASE_STUDY: &str = "---
title: A case study
lab: yours 5 workload=g-set language=python
---
## The story {#why}
show: story strip=overview
first: replay yrs-out-of-order; until broken(no-lost-values)
predict: Was an update lost?
- * Yes
  The read lacks it.
- No
  The read lacks it.
## The fix {#fix}
show: fix strip=overview
first: replay yrs-out-of-order; wait 1200ms
predict: Does the fixed build lose it?
- * No
  It keeps the pending update.
- Yes
  It keeps the pending update.
until: now >= 4100ms
waiting: both reads to finish
## The end {#end}
until: now >= 1s
waiting: one second to pass
";
    let open = |step: &str| {
        let lesson = lessons::Lesson::parse("case-study", CASE_STUDY).unwrap();
        let step = lesson.step_index(step).unwrap();
        let (active, playback) = ActiveLesson::open_at_step(lesson.into(), step, false).unwrap();

        let mut state = lab();
        (state.playback, state.lesson) = (playback, Some(active));
        state.reveal_panels_for_lesson_step();
        for action in [LessonAction::Choose(0), LessonAction::SubmitAnswer] {
            state.apply_action(Action::Lesson(action));
        }
        let mut window = harness(DESK, state);
        pass(&mut window, 20);
        window
    };
    assert!(open("why").query_all_by_label_contains("How did this happen?").next().is_some());
    let mut window = open("fix");
    pass(&mut window, 400);
    let state = window.state().state();
    let fixed = state.beside.as_ref().expect("the fix is shown").compared_run_playback();
    let shown = [&state.playback, fixed].map(|it| (it.shown_moment().at, it.stop_reason().is_none()));
    assert!(shown[0] == shown[1] && shown[0].1 && shown[0].0 >= Time::millis(4_100), "{shown:?}");
    assert_ne!(state.playback.trace_digest(), fixed.trace_digest());
    window.state_mut().state_mut().apply_action(Action::Lesson(LessonAction::NextStep));
    assert!(window.state().state().beside.is_none());
}
