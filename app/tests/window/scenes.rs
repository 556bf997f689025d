//! Scenes: their layout in every lesson, acting within one, the way to the workbench and back, and the cost of a frame.

use actions::WindowLayoutMode;
use drawing::canvas::overlap::{self, PaintedElementKind};
use eframe::egui::{Context, Pos2, RawInput, Rect, Theme};
use lessons::{Lesson, LessonHandle};
use state::storage::saved_state::ThemeChoice;

use super::*;

const LESSON: &str = "---
title: A stale lock holder
lab: lock seed=1 load=off latency_min=20ms latency_max=20ms no_fencing=on
---
## Write {#write}
Crash [the store](@ node(n1) | the store).
show: verdict
scene: cluster n1 n2 c1 | Three actors
scene: messages | Their messages
first: wait 50ms; put c1 mon=Ana; until answered(c1, Ana)
do: crash n1
until: did(crash)
waiting: you to crash n1
then: It is down.
## Lose an update {#lose}
c1 pauses.
scene: messages n2 c1 c2 n1
first: back #write; put c1 tue=Raj; until fact(checked, c1) > asked(c1, Raj)
do: pause c1 for 3s; put c2 wed=Tom; until answered(c1, Raj); get c3 wed
button: Pause c1
until: broken(no-lost-write)
waiting: an update to be lost
then: An update was lost.
## Move on {#next}
c3 reads.
scene: cluster
first: wait 1s
do: get c3 tue
button: Read
until: answered(c3, tue)
waiting: c3 to read
then: It has read.
";

pub(super) fn at_step(lesson: LessonHandle, step: usize, is_done: bool) -> State {
    let (open, playback) = ActiveLesson::open_at_step(lesson, step, is_done).unwrap();
    let mut saved = SavedState::default();
    saved.layout.first = false;
    let mut state = State::new(playback, saved);
    state.lesson = Some(open);
    state.reveal_panels_for_lesson_step();
    state.run_frames_until_idle();
    state
}

fn window_at(size: Vec2, text: &str, step: usize, is_done: bool) -> Harness<'static, App> {
    let mut window = harness(size, at_step(Lesson::parse("lock", text).unwrap().into(), step, is_done));
    pass(&mut window, 4);
    window
}

/// What is too small, cut off, shortened or overlapped in the scene and its bar.
fn defects(window: &Harness<'_, App>) -> Vec<String> {
    let app = window.state();
    let Some(stage) = app.scene_rect() else { return Vec::new() };
    let has_bar = window.query_by_role_and_label(Role::Button, "Workbench").is_some();
    let area = stage.with_max_y(stage.bottom() + if has_bar { 48.0 } else { 0.0 });
    let mut labels = labels::painted(&window.output().shapes);
    labels.retain(|label| area.contains(label.visible_rect().center()));

    let mut found = labels::defects(&labels, Rect::NOTHING);
    let small = labels.iter().filter(|label| label.font_size < 12.0);
    found.extend(small.map(|label| format!("“{}” is too small", label.text)));
    if window.query_by_role_and_label(Role::Canvas, "Cluster").is_some() {
        let pairs = overlap::overlapping_pairs(app.canvas().painted_elements());
        found.extend(pairs.iter().map(|pair| format!("{pair:?} overlap")));
    }
    found
}

/// The defects of a step's scene on a laptop and, figure by figure, on a phone.
fn defects_on_every_screen(state: State, themes: &[Theme]) -> Vec<String> {
    let mut window = harness(LAPTOP, state);
    let mut found = Vec::new();
    for (size, screen) in [(LAPTOP, "laptop"), (PHONE, "phone")] {
        window.set_size(size);
        for theme in themes {
            let state = window.state_mut().state_mut();
            state.saved.preferences.theme =
                if *theme == Theme::Dark { ThemeChoice::Dark } else { ThemeChoice::Light };
            state.requests.push(state::AppShellRequest::ApplyPreferences);
            pass(&mut window, 4);
            let mut here = defects(&window);

            let stage = window.state().scene_rect().unwrap_or(Rect::NOTHING);
            let other = window
                .query_all_by_role(Role::RadioButton)
                .find(|node| stage.contains(node.rect().center()) && !is_chosen(node));
            if let Some(other) = other {
                other.click_accesskit();
                pass(&mut window, 4);
                here.extend(defects(&window));
            }
            found.extend(here.iter().map(|what| format!("{screen}: {what}")));
        }
    }
    found.sort();
    found.dedup();
    found
}

fn is_chosen(node: &egui_kittest::Node<'_>) -> bool {
    use egui_kittest::kittest::NodeT;
    let node = node.accesskit_node();
    node.is_selected() == Some(true) || node.toggled() == Some(eframe::egui::accesskit::Toggled::True)
}

#[test]
fn no_lesson_s_scene_has_overlapping_or_clipped_text() {
    // An odd stride alternates between open and completed steps.
    let (lessons, stride) = match chosen_lessons() {
        Some(chosen) => (chosen, 1),
        None => (lessons::all().iter().collect(), 27),
    };
    let steps = lessons.into_iter().flat_map(|lesson| {
        (0..lesson.steps.len()).flat_map(move |step| [(lesson, step, false), (lesson, step, true)])
    });
    let themes = testkit::pick_by_test_depth(&[Theme::Dark][..], &[Theme::Dark, Theme::Light][..]);

    let mut wrong = Vec::new();
    let mut checked = 0;
    for (lesson, step, is_done) in testkit::every_nth_unless_deep(steps, stride) {
        let state = at_step(lesson.into(), step, is_done);
        if state.scene().is_some() {
            checked += 1;
            let place = format!("{} --step {}{}", lesson.id, step + 1, if is_done { " --done" } else { "" });
            wrong
                .extend(defects_on_every_screen(state, themes).iter().map(|what| format!("{place}, {what}")));
        }
    }
    assert!(checked > 0);
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_check_of_layout_finds_a_figure_that_has_no_room() {
    let check = |text: &str| {
        defects_on_every_screen(
            at_step(Lesson::parse("lock", text).unwrap().into(), 0, false),
            &[Theme::Dark],
        )
    };
    assert_eq!(check(LESSON), Vec::<String>::new());
    let found = check(&LESSON.replace("| the store)", &format!("| {})", "W".repeat(32))));
    assert!(found.iter().any(|what| what.starts_with("phone: “WWW")), "{found:?}");
}

/// The leftmost label with this text.
fn label_rect(window: &Harness<'_, App>, text: &str) -> Option<Rect> {
    let labels = labels::painted(&window.output().shapes);
    let rects = labels.iter().filter(|label| label.text == text).map(|label| label.rect);
    rects.min_by(|a, b| a.left().total_cmp(&b.left()))
}

fn log_repair_lesson() -> String {
    std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../lessons/text/log-repair.md")).unwrap()
}

#[test]
fn an_earlier_leader_s_indexes_do_not_give_away_the_prediction() {
    let lesson = log_repair_lesson();
    assert_eq!(label_rect(&window_at(LAPTOP, &lesson, 1, false), "matchIndex 0"), None);
    assert!(label_rect(&window_at(LAPTOP, &lesson, 1, true), "matchIndex 0").is_some());
}

#[test]
fn the_label_of_a_range_that_starts_before_the_log_stays_outside_it() {
    let window = window_at(LAPTOP, &log_repair_lesson().replace(" leader=n3", ""), 1, false);
    let label = label_rect(&window, "matchIndex 0").unwrap();
    let first_entry = label_rect(&window, "no-op").unwrap();
    assert!(label.right() < first_entry.left(), "{label} is not left of {first_entry}");
}

#[test]
fn the_cluster_shows_only_the_chosen_actors_until_the_learner_asks_for_all() {
    let mut window = window_at(LAPTOP, LESSON, 0, false);
    let is_drawn = |window: &Harness<'_, App>, client| {
        let wanted = PaintedElementKind::Actor(ActorId::client(client));
        window.state().canvas().painted_elements().iter().any(|element| element.what == wanted)
    };
    assert!(is_drawn(&window, 1) && !is_drawn(&window, 2));
    assert!(
        labels::painted(&window.output().shapes).iter().any(|label| label.text == "A"),
        "the mark's badge"
    );
    window.get_by_label("c2 and c3 are hidden.");

    window.get_all_by_label("Show all").next().unwrap().click_accesskit();
    pass(&mut window, 3);
    assert!(is_drawn(&window, 2));
}

#[test]
fn the_learner_injects_a_fault_in_a_scene_and_its_figures_stay_in_place() {
    for size in [LAPTOP, PHONE, vec2(844.0, 390.0)] {
        let mut window = window_at(size, LESSON, 0, false);
        let cluster =
            |window: &Harness<'_, App>| window.get_by_role_and_label(Role::Canvas, "Cluster").rect();
        let before = cluster(&window);
        window.state_mut().state_mut().apply_action(Action::Select(Selection::Actor(ActorId::node(1))));
        pass(&mut window, 3);
        press(&mut window, "Crash");

        assert_eq!(status(&window, 1), ActorStatus::Down);
        assert_eq!(window.state().state().lesson.as_ref().unwrap().phase(), StepPhase::Done);
        assert_eq!(cluster(&window), before, "{size}");
        let text = window.get_by_role_and_label(Role::Label, "It is down.").rect();
        assert!(!text.intersects(window.state().scene_rect().unwrap()) && text.bottom() < size.y, "{size}");
    }
}

#[test]
fn on_a_phone_a_mark_brings_its_figure_to_the_front() {
    let text =
        LESSON.replace("@ node(n1) | the store", "@ answered(c1, Ana)").replace("n1 n2 c1 |", "n1 n2 |");
    let mut window = window_at(PHONE, &text.replace("messages |", "messages from=first |"), 0, false);
    assert!(window.query_by_label("Their messages").is_none());
    window.hover_at(window.get_by_role_and_label(Role::Label, "Crash the store.").rect().center());
    pass(&mut window, 4);
    window.get_by_label("Their messages");
}

#[test]
fn an_actor_has_its_card_in_a_scene_without_the_cluster() {
    let mut window = window_at(LAPTOP, LESSON, 1, false);
    window.key_press(Key::Num2);
    pass(&mut window, 3);
    press(&mut window, "Crash");
    assert!(status(&window, 2) == ActorStatus::Down && window.state().scene_rect().is_some());
}

#[test]
fn the_workbench_is_one_click_away_and_a_panel_opens_it() {
    for size in [LAPTOP, PHONE] {
        let mut window = window_at(size, LESSON, 0, false);
        press(&mut window, "Workbench");
        assert!(window.state().scene_rect().is_none());
        press(&mut window, "Back to the scene");
        assert!(window.state().scene_rect().is_some());

        window.state_mut().state_mut().apply_action(Action::Menu(MenuCommand::SendRequest));
        pass(&mut window, 3);
        assert!(window.state().scene_rect().is_none());

        // The explanation needs the figure.
        let crash = sim::command::parse_command("crash n1").unwrap();
        window.state_mut().state_mut().apply_action(Action::Do(crash));
        pass(&mut window, 4);
        assert!(window.state().scene_rect().is_some(), "{size}");
    }
}

#[test]
fn a_violation_from_an_earlier_step_raises_no_alarm() {
    assert!(window_at(LAPTOP, LESSON, 1, true).state().state().is_headline_shown());
    let mut window = window_at(LAPTOP, LESSON, 2, false);
    assert!(window.state().state().playback.harm().is_some() && !window.state().state().is_headline_shown());
    press(&mut window, "Workbench");
    assert!(window.state().state().is_headline_shown());
}

#[test]
fn a_new_violation_after_an_earlier_one_raises_the_alarm() {
    // The store serves the stale holder in the second step, and the lost write shows only when c3 reads it in the third.
    let text = LESSON.replace("; get c3 wed\n", "\n").replace("broken(no-lost-write)", "answered(c1, Raj)");
    let text = text.replace("c3 tue", "c3 wed").replace("c3, tue", "c3, wed");
    for is_done in [false, true] {
        let state = at_step(Lesson::parse("lock", &text).unwrap().into(), 2, is_done);
        assert!(state.playback.harm().is_some());
        assert_eq!(state.is_headline_shown(), is_done);
    }
}

#[test]
fn a_finished_step_shows_its_question_above_the_answer() {
    let question =
        "predict: Is it down?\n- Yes | if did(crash)\n  It is.\n- No | if not did(crash)\n  It is.\n";
    let text = LESSON.replace("do: crash n1\n", &format!("{question}do: crash n1\n"));
    // The outcome is taller than the panel.
    let text = text.replace("It is down.", &"Down-down-down-down-down-down. ".repeat(40));
    let window = window_at(LAPTOP, &text, 0, true);

    let labels = labels::painted(&window.output().shapes);
    for text in ["Is it down?", "Result: Yes"] {
        assert!(
            labels.iter().any(|label| label.text == text && label.visible_rect() == label.rect),
            "{text}"
        );
    }
}

#[test]
fn a_screen_reader_finds_messages_and_links_only_while_they_stand_still() {
    let mut state = lab();
    state.playback.issue_command(sim::command::parse_command("put c1 list=milk").unwrap()).unwrap();
    // The frames are so short that the request stays in flight.
    let mut window = harness_of(LAPTOP, state, 0.001);

    for is_playing in [true, false] {
        window.state_mut().state_mut().apply_action(Action::Menu(MenuCommand::PlayOrPause));
        pass(&mut window, 4);
        assert!(!window.state().state().playback.view().in_flight.is_empty());
        for name in ["Message ", "Link n1-n2"] {
            assert_eq!(window.query_all_by_label_contains(name).count() == 0, is_playing, "{name}");
        }
    }
}

#[test]
fn a_presented_lesson_shows_its_scene_without_an_earlier_alarm() {
    let present = |step, is_done| {
        let mut window = window_at(LAPTOP, LESSON, step, is_done);
        window.state_mut().state_mut().apply_action(Action::SetLayout(WindowLayoutMode::Presentation));
        pass(&mut window, 4);
        assert!(window.state().scene_rect().is_some() && window.query_by_label("Workbench").is_none());
        window
    };
    let has_alarm = |window: &Harness<'_, App>| {
        let headline = window.state().state().verdict_headline();
        labels::painted(&window.output().shapes).iter().any(|label| label.text == headline.words)
    };
    present(0, false).get_by_label("Their messages");
    assert!(has_alarm(&present(1, true)));
    assert!(!has_alarm(&present(2, false)));
}

#[test]
fn the_cluster_draws_no_arrow_for_a_message_that_is_yet_to_be_sent() {
    let text = LESSON.replace("scene: messages | Their messages\n", "");
    let text = text.replace("@ node(n1) | the store", "@ received(c1, n1)");
    let mut window = window_at(LAPTOP, &text.replace("cluster n1 n2 c1 |", "cluster from=first |"), 0, true);
    let badges = |window: &Harness<'_, App>| {
        labels::painted(&window.output().shapes).iter().filter(|label| label.text == "A").count()
    };
    assert_eq!(badges(&window), 2, "one is in the text and one in the cluster");

    window.state_mut().state_mut().apply_action(Action::Seek(RunPosition::START));
    pass(&mut window, 4);
    assert_eq!(badges(&window), 1);
}

#[test]
fn the_code_figure_shows_a_rule_of_the_lab() {
    let window = window_at(LAPTOP, &LESSON.replace("messages | Their messages", "code write"), 0, false);
    let card = sim::rules::RuleCard::parse(catalog::lab("lock").unwrap().card()).unwrap();
    let rule = card.rule("write").unwrap();
    window.get_by_label(&rule.title);
    window.get_by_label(&rule.pseudocode_lines[0].text);
}

#[test]
fn a_failure_s_link_opens_its_story_as_a_scene_unless_it_names_a_view() {
    let opened = Run::parse(include_str!("../../state/gallery/etcd-lock.txt"), catalog::LABS).unwrap();
    let link = opened.run.to_link(opened.shown, None);
    for (size, options, is_scene) in [(LAPTOP, "", true), (PHONE, "", true), (LAPTOP, "&view=rules", false)] {
        let mut window = harness(size, State::from_link(&format!("#{link}{options}"), u64::MAX).unwrap());
        pass(&mut window, 4);
        window.get_by_label("WHAT HAPPENED");
        assert_eq!(window.state().scene_rect().is_some(), is_scene, "{size} {options}");
        assert_eq!(defects(&window), Vec::<String>::new(), "{size}");
        if !is_scene {
            press(&mut window, "Story diagram");
            assert!(
                window.state().scene_rect().is_some()
                    && !window.state().state().share_link().contains("view=")
            );
        }
    }
}

#[test]
fn free_play_has_a_message_diagram_in_every_lab_and_a_link_to_it() {
    for about in testkit::every_nth_unless_deep(catalog::LABS, 13) {
        let mut state = lab();
        state.playback = Playback::new(Run::new(*about));
        state.playback.jump_to(RunPosition::end_of(Time::millis(2_000)));
        state.apply_action(Action::ShowView("Messages".to_owned()));
        let link = format!("#{}", state.share_link());
        assert!(link.contains("&view=messages"), "{link}");

        let mut window = harness(LAPTOP, State::from_link(&link, u64::MAX).unwrap());
        pass(&mut window, 3);
        let menu = window.get_by_label("View: Messages").rect();
        let labels = labels::painted(&window.output().shapes);
        let is_in_view = |label: &&labels::Label| {
            label.rect.left() > menu.left() - 16.0 && label.rect.top() > menu.bottom()
        };
        let has_lane = labels.iter().filter(is_in_view).any(|label| label.text.parse::<ActorId>().is_ok());
        assert!(has_lane, "{}", about.about().id);
    }
}

/// The allocations in one frame of a finished step, after the run has gone on until it has `factor` times as many events.
fn allocations_per_frame(factor: u64) -> u64 {
    let mut state = at_step(Lesson::parse("lock", LESSON).unwrap().into(), 1, true);
    let wanted = state.playback.shown_event_count().0 * factor;
    while state.playback.shown_event_count().0 < wanted {
        state.playback.issue_command(sim::command::parse_command("get c3 wed").unwrap()).unwrap();
        state
            .playback
            .jump_to(RunPosition::end_of(state.playback.shown_moment().at + sim::Span::millis(400)));
    }
    state.run_frames_until_idle();

    let context = Context::default();
    drawing::theme::install_theme(&context);
    let mut app = App::from_state(state);
    let mut frame = || {
        let input =
            RawInput { screen_rect: Some(Rect::from_min_size(Pos2::ZERO, LAPTOP)), ..RawInput::default() };
        context.run_ui(input, |ui| app.run_frame(ui)).drop_without_applying_deltas();
    };
    (0..4).for_each(|_| frame());
    let count = allocation_counter::measure(frame).count_total;
    assert!(app.scene_rect().is_some());
    count
}

#[test]
fn a_frame_of_a_scene_allocates_no_more_in_a_run_ten_times_as_long() {
    let [short, long] = [1, 10].map(allocations_per_frame);
    // The figure gains a few labels, such as the count of hidden messages.
    assert!(long <= short + short / 5, "{short} allocations became {long}");
}

/// The places in which a label of a step's scene is painted, from the press of its button until the step is complete.
fn places_while_playing(size: Vec2, lesson: &str, step: usize, text: &str) -> Vec<Pos2> {
    let lesson = lessons::find(lesson).unwrap();
    let mut window = harness_of(size, at_step(lesson.into(), step, false), 0.1);
    pass(&mut window, 6);
    window.get_by_label("I am not sure").click_accesskit();
    pass(&mut window, 3);
    press(&mut window, &lesson.steps[step].button);

    let stage = window.state().scene_rect().unwrap();
    let mut places: Vec<Pos2> = Vec::new();
    while !is_done(&window) {
        pass(&mut window, 1);
        // On a phone, a long explanation takes some of the figure's room.
        if window.state().scene_rect() != Some(stage) {
            break;
        }

        let painted = labels::painted(&window.output().shapes);
        let found =
            painted.iter().find(|label| label.text == text && stage.contains(label.visible_rect().min));
        let place = found.map(|label| label.visible_rect().min);
        places.extend(place.filter(|place| places.iter().all(|other| other.distance(*place) > 3.0)));
    }
    places
}

#[test]
fn a_figure_stays_still_while_it_grows() {
    for (size, lesson, step, text) in [
        (PHONE, "ask-the-tail", 0, "middle n2"),
        (PHONE, "ask-the-tail", 2, "tail n3"),
        (LAPTOP, "vote-remembered", 0, "follower"),
        (LAPTOP, "vote-remembered", 1, "down"),
    ] {
        let places = places_while_playing(size, lesson, step, text);
        assert_eq!(places.len(), 1, "“{text}” in step {} of {lesson}: {places:?}", step + 1);
    }
}
