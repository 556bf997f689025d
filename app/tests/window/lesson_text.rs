//! A lesson's text: its marks, and what a screen reader is told about it.

use actions::command::MenuCommand;
use actions::{Action, LessonAction, Selection};
use eframe::egui::accesskit::Role;
use eframe::egui::{Color32, Key, Shape, vec2};
use egui_kittest::Harness;
use egui_kittest::kittest::{NodeT, Queryable};
use lessons::{Lesson, StepPhase};
use state::State;
use state::learning::lesson::{ActiveLesson, WELCOME_LESSON_ID};
use state::storage::saved_state::SavedState;
use window::App;

const LESSON: &str = "---
title: T
lab: paxos seed=1 nodes=3 load=off heartbeat=60s
say: A majority decides.
---
## One proposer {#one}
n1 proposes the bike.
scene: messages n1..n3 only=prepare,accept
first: wait 50ms
predict: Is it chosen?
- Yes | if fact(chosen, n1)
  Indeed.
- No | if not fact(chosen, n1)
  It needs only [one more acceptor](@ received(n1, n2, accept)).
do: put c1 list=bike to n1
button: Propose
until: answered(c1, bike)
waiting: a reply
then: So [the bike won](@ fact(chosen, n1)).
";

fn window(is_done: bool) -> Harness<'static, App> {
    let lesson = Lesson::parse("t.md", LESSON).unwrap();
    let mut state = State::at_welcome_screen(SavedState::default());
    state.apply_action(Action::Lesson(LessonAction::Begin(WELCOME_LESSON_ID.to_owned())));
    let (open, playback) = ActiveLesson::open_at_step(lesson.into(), 0, is_done).unwrap();
    (state.lesson, state.playback) = (Some(open), playback);
    state.reveal_panels_for_lesson_step();
    state.pause_playback();
    let mut window =
        Harness::builder().with_size(vec2(1366.0, 768.0)).with_step_dt(0.1).build_eframe(|creation| {
            drawing::theme::install_theme(&creation.egui_ctx);
            App::from_state(state)
        });
    window.run_steps(3);
    window
}

/// Runs some frames, and adds each new announcement to `log`.
fn listen(window: &mut Harness<'_, App>, frames: usize, log: &mut Vec<String>) {
    for _ in 0..frames {
        window.step();
        let said = window.get_by_role(Role::Status).accesskit_node().label().unwrap();
        if log.last() != Some(&said) {
            log.push(said);
        }
    }
}

#[test]
fn each_part_of_a_step_is_announced_once_and_in_order() {
    let mut window = window(false);
    let mut log = Vec::new();
    listen(&mut window, 2, &mut log);
    window.get_by_role_and_label(Role::RadioButton, "No").click();
    listen(&mut window, 2, &mut log);
    window.get_by_role_and_label(Role::Button, "Propose").click();
    for _ in 0..300 {
        listen(&mut window, 1, &mut log);
        if window.state().state().lesson.as_ref().unwrap().phase() == StepPhase::Done {
            break;
        }
    }
    // Neither waiting nor going to a mark's moment repeats anything.
    listen(&mut window, 5, &mut log);
    window.get_by_role_and_label(Role::Link, "A: one more acceptor").click();
    listen(&mut window, 5, &mut log);

    let marks = &window.state().state().scene().unwrap().marks;
    let outcome = format!(
        "You predicted “No”. That is not correct. It needs only one more acceptor. Mark A, “one more acceptor”, points at: {}. \
         Result: Yes. So the bike won. Mark B, “the bike won”, points at: {}. Lesson complete. Takeaway: A majority decides.",
        marks[0].description, marks[1].description
    );
    assert_eq!(
        log,
        [
            "Step 1 of 1: One proposer. n1 proposes the bike. Is it chosen?",
            "You chose “No”.",
            "Waiting for: a reply.",
            &outcome
        ]
    );
}

#[test]
fn on_a_linux_desktop_the_focused_control_carries_the_announcement() {
    let mut window = window(false);
    window.ctx.set_os(eframe::egui::os::OperatingSystem::Nix);
    window.key_press(Key::Tab);
    window.run_steps(2);
    let choice = window.get_by(|node| node.is_focused());
    assert_eq!(choice.accesskit_node().role(), Role::RadioButton);
    assert!(choice.accesskit_node().description().unwrap().ends_with("n1 proposes the bike. Is it chosen?"));
}

#[test]
fn every_step_of_a_scene_and_the_selection_and_a_new_lab_are_announced() {
    let mut window = window(true);
    let announcement = |window: &mut Harness<'_, App>, action| {
        window.state_mut().state_mut().apply_action(action);
        window.run_steps(2);
        window.get_all_by_role(Role::Status).next_back().unwrap().accesskit_node().label().unwrap()
    };
    let mut heard = Vec::new();
    for command in [[MenuCommand::StepBack; 4], [MenuCommand::StepForward; 4]].concat() {
        let line = announcement(&mut window, Action::Menu(command));
        let now = window.state().state().playback.shown_moment().at;
        assert!(
            line.starts_with(&format!("{now}: ")) && heard.last() != Some(&line),
            "{line} after {heard:?}"
        );
        heard.push(line);
    }

    let n2 = Selection::Actor(sim::ActorId::node(2));
    assert_eq!(announcement(&mut window, Action::Select(n2)), "Selected n2");
    assert!(announcement(&mut window, Action::OpenLab("raft")).starts_with("Opened the lab “Raft"));
}

#[test]
fn the_keyboard_focus_stays_in_the_lesson_while_the_run_plays() {
    let mut window = window(false);
    for key in [Key::Tab, Key::Space, Key::Enter] {
        window.key_press(key);
        window.run_steps(2);
    }
    window.run_steps(1);
    assert_eq!(window.state().state().lesson.as_ref().unwrap().phase(), StepPhase::AwaitingLearnerAction);
    assert!(window.get_by_role_and_label(Role::Group, "Waiting for: a reply").is_focused());
}

/// The fills of the badges with this letter, in the text and in the figure.
fn badge_fills(window: &Harness<'_, App>, letter: &str) -> Vec<Color32> {
    let shapes = &window.output().shapes;
    let fill = |pair: &[eframe::egui::epaint::ClippedShape]| match (&pair[0].shape, &pair[1].shape) {
        (Shape::Circle(disc), Shape::Text(text)) if text.galley.text() == letter => Some(disc.fill),
        _ => None,
    };
    shapes.windows(2).filter_map(fill).collect()
}

#[test]
fn a_phrase_and_its_item_light_up_together_and_lead_to_their_moment() {
    let mut window = window(true);
    let palette = drawing::theme::Palette::for_theme(window.ctx.theme() == eframe::egui::Theme::Dark);
    assert_eq!(badge_fills(&window, "A"), [palette.text; 2]);

    window.get_by_role_and_label(Role::Link, "A: the bike won").hover();
    window.run_steps(3);
    assert_eq!(badge_fills(&window, "A"), [palette.accent; 2]);
    window.hover_at(eframe::egui::pos2(1.0, 1.0));
    window.run_steps(3);
    assert_eq!(badge_fills(&window, "A"), [palette.text; 2]);

    window.get_by_role_and_label(Role::Link, "A: the bike won").focus();
    window.run_steps(3);
    assert_eq!(badge_fills(&window, "A"), [palette.accent; 2]);
    let moment = window.state().state().scene().unwrap().marks[0].moment.unwrap();
    assert_ne!(window.state().state().playback.shown_moment(), moment);
    window.key_press(Key::Enter);
    window.run_steps(3);
    assert_eq!(window.state().state().playback.shown_moment(), moment);
}

#[test]
fn a_short_window_shows_every_choice() {
    let (open, playback) = ActiveLesson::open_built_in_at_step("lost-answer", 0, false).unwrap();
    let mut state = State::at_welcome_screen(SavedState::default());
    state.apply_action(Action::Lesson(LessonAction::Begin(WELCOME_LESSON_ID.to_owned())));
    (state.lesson, state.playback) = (Some(open), playback);
    state.reveal_panels_for_lesson_step();
    let mut window = Harness::builder().with_size(vec2(1100.0, 560.0)).build_eframe(|creation| {
        drawing::theme::install_theme(&creation.egui_ctx);
        App::from_state(state)
    });
    window.run_steps(4);

    let button = window.get_by_role_and_label(Role::Button, "Add jazz, lose the response").rect();
    let bottoms =
        Vec::from_iter(window.get_all_by_role(Role::RadioButton).map(|choice| choice.rect().bottom()));
    assert!(
        bottoms.len() == 4 && bottoms.iter().all(|bottom| *bottom <= button.top()),
        "{bottoms:?} {button}"
    );
}
