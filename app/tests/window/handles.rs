//! Handles: dragging each kind changes the verdict, by pointer, touch and keyboard, as one edit of the run.

use eframe::egui::{Pos2, TouchDeviceId, TouchId, TouchPhase};
use egui_kittest::kittest::NodeT as _;
use lessons::{Lesson, LessonSession};

use super::*;

type Window = Harness<'static, App>;

fn lesson_window(size: Vec2, lesson: &str, step: &str) -> Window {
    let lesson = lessons::find(lesson).unwrap();
    let state = scenes::at_step(lesson.into(), lesson.step_index(step).unwrap(), false);

    let mut window = harness(size, state);
    pass(&mut window, 4);
    window
}

fn grip(window: &Window, name: &str) -> Pos2 {
    window.get_by_role_and_label(Role::Slider, name).rect().center()
}

fn value(window: &Window, name: &str) -> String {
    window.get_by_role_and_label(Role::Slider, name).accesskit_node().value().unwrap()
}

/// Whether a picture's description for screen readers has this text.
fn shows(window: &Window, text: &str) -> bool {
    let mut pictures = window.query_all_by_role(Role::Image);
    pictures.any(|picture| picture.accesskit_node().description().is_some_and(|all| all.contains(text)))
}

fn run_of(window: &Window) -> Run {
    window.state().state().playback.run().clone()
}

/// Sends what a browser sends for a finger: a touch, and the pointer event that it stands for.
fn touch(window: &mut Window, phase: TouchPhase, pos: Pos2) {
    window.event(Event::Touch { device_id: TouchDeviceId(0), id: TouchId(0), phase, pos, force: None });
    let button = |pressed| Event::PointerButton {
        pos,
        button: PointerButton::Primary,
        pressed,
        modifiers: Modifiers::NONE,
    };
    window.event(match phase {
        TouchPhase::Start => button(true),
        TouchPhase::Move => Event::PointerMoved(pos),
        _ => button(false),
    });
    pass(window, 2);
}

/// Drags a grip sideways, a little at a time, until `is_there`. Returns where the finger still is.
fn hold_until(window: &mut Window, name: &str, direction: f32, is_there: impl Fn(&Window) -> bool) -> Pos2 {
    let mut at = grip(window, name);
    touch(window, TouchPhase::Start, at);
    for _ in 0..40 {
        at.x += direction;
        touch(window, TouchPhase::Move, at);
        if is_there(window) {
            return at;
        }
    }
    panic!("“{name}” has reached {}", value(window, name));
}

fn release(window: &mut Window, at: Pos2) {
    touch(window, TouchPhase::End, at);
    pass(window, 3);
}

fn drag_until(window: &mut Window, name: &str, direction: f32, is_there: impl Fn(&Window) -> bool) {
    let at = hold_until(window, name, direction, is_there);
    release(window, at);
}

#[test]
fn wider_quorums_make_the_same_read_fresh() {
    let mut window = lesson_window(PHONE, "quorum-overlap", "tune");
    assert!(shows(&window, "Stale read") && shows(&window, "need not overlap"));

    drag_until(&mut window, "Read quorum R", -30.0, |window| shows(window, "Fresh read"));
    assert_eq!(value(&window, "Read quorum R"), "3");
    drag_until(&mut window, "Write quorum W", -30.0, |window| shows(window, "Stale read"));
    assert!(!is_done(&window));

    // The arrow key moves the grip in its own direction, which here raises R.
    window.get_by_role_and_label(Role::Slider, "Read quorum R").focus();
    pass(&mut window, 2);
    window.key_press(Key::ArrowLeft);
    pass(&mut window, 5);
    assert_eq!(value(&window, "Read quorum R"), "4");
    assert!(shows(&window, "share at least 1 replica") && is_done(&window));
}

#[test]
fn a_longer_timeout_ends_the_false_positive_in_one_undo_step() {
    let mut window = lesson_window(LAPTOP, "slow-or-dead", "tune");
    let before = run_of(&window);
    let moment = window.state().state().playback.shown_moment();
    assert!(shows(&window, "1 false positive") && shows(&window, "detected after 943 ms"));

    let at = hold_until(&mut window, "Heartbeat timeout", 20.0, |window| shows(window, "No false positive"));
    assert!(!is_done(&window), "the goal is tested only on release");
    release(&mut window, at);
    assert!(is_done(&window));
    assert!(shows(&window, "detected after") && !shows(&window, "943 ms"));

    let playback = &window.state().state().playback;
    assert_eq!(playback.shown_moment(), moment);
    assert_eq!(Run::from_link(&playback.shareable_link(), catalog::LABS).unwrap().run, run_of(&window));
    assert_eq!(window.state().state().scene().unwrap().marks.len(), 2, "the closing text's marks are found");

    window.key_press_modifiers(Modifiers::COMMAND, Key::Z);
    pass(&mut window, 4);
    assert_eq!(run_of(&window), before);
    assert!(shows(&window, "1 false positive"));
}

#[test]
fn a_slow_clock_loses_the_later_write_and_the_lesson_goes_on() {
    let mut window = lesson_window(PHONE, "no-now", "skew");
    let commands = run_of(&window).commands.len();
    assert!(shows(&window, "has the higher timestamp"));

    drag_until(&mut window, "Clock of n2", -10.0, |window| shows(window, "behind"));
    assert!(!is_done(&window));
    drag_until(&mut window, "Clock of n2", -10.0, |window| shows(window, "Lost write"));
    assert!(is_done(&window));
    assert_eq!(run_of(&window).commands.len(), commands + 1, "both drags set the clock with one command");

    press(&mut window, "Continue");
    assert_eq!(run_of(&window).lab_id(), "clocks");
    assert!(window.query_by_role_and_label(Role::Slider, "Clock of n2").is_none());
}

#[test]
fn a_cut_names_the_message_that_breaks_it() {
    let mut window = lesson_window(PHONE, "moving-picture", "drag");
    assert!(shows(&window, "n2 has received 20 coins that n3 has not sent"));
    assert!(!window.state().state().is_headline_shown(), "“Guarantees hold” would contradict the figure");
    assert!(
        window.query_by_role_and_label(Role::Slider, "Cut at n2").is_none(),
        "the step does not offer it"
    );

    drag_until(&mut window, "Cut at n3", 10.0, |window| shows(window, "n3 has received 10 coins that n1"));
    drag_until(&mut window, "Cut at n1", 10.0, |window| shows(window, "n2 has received 20 coins that n3"));
    assert!(!is_done(&window));
    drag_until(&mut window, "Cut at n3", 10.0, |window| shows(window, "Consistent cut"));
    assert!(is_done(&window));
}

#[test]
fn a_link_opens_the_step_that_its_id_names() {
    // In older links, the third step is the one that is now the fourth.
    let run = lesson_window(LAPTOP, "the-ring", "balance").state().state().playback.shareable_link();
    for link in [
        format!("#{run}&step=balance&lesson=the-ring.3"),
        "#lesson=the-ring.3&step=balance".to_owned(),
        "#step=balance&lesson=the-ring.3".to_owned(),
    ] {
        let state = State::from_link(&link, u64::MAX).unwrap();
        assert_eq!(state.lesson.unwrap().current_step().id, "balance", "{link}");
    }
}

#[test]
fn a_moved_token_takes_shards_from_its_neighbour() {
    let mut window = lesson_window(LAPTOP, "the-ring", "balance");
    assert!(shows(&window, "24 shards on 4 servers"));

    let name = "Token of n2";
    let before = value(&window, name);
    let from = grip(&window, name);
    let towards = grip(&window, "Token of n3");
    touch(&mut window, TouchPhase::Start, from);
    for share in [0.2, 0.4, 0.9] {
        touch(&mut window, TouchPhase::Move, from.lerp(towards, share));
    }
    release(&mut window, from.lerp(towards, 0.9));

    assert_ne!(value(&window, name), before);
    assert!(shows(&window, "change owner") && shows(&window, "moves from"));
    assert!(window.query_by_label_contains("press Play").is_none(), "a drag needs no playback");
    let tokens = run_of(&window).commands.into_iter().filter(|timed| timed.command.keyword() == "token");
    assert_eq!(tokens.count(), 1);
}

#[test]
fn free_play_has_grips_and_a_drag_back_to_the_start_is_no_edit() {
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(Run::new(catalog::lab("snapshot").unwrap())), saved);
    state.playback.advance_to(Time::millis(3_000));
    let mut window = harness(LAPTOP, state);
    pass(&mut window, 4);
    let before = run_of(&window);

    let start = grip(&window, "Cut at n2");
    hold_until(&mut window, "Cut at n2", -15.0, |window| shows(window, "onsistent cut:"));
    assert_ne!(run_of(&window), before);
    touch(&mut window, TouchPhase::Move, start);
    release(&mut window, start);
    assert_eq!(run_of(&window), before);
    assert_eq!(window.state().state().playback.next_undo_label(), None);
}

#[test]
fn a_solution_can_only_make_drags_that_the_scene_offers() {
    let error = |scene: &str, action: &str| {
        let text = format!(
            "---\ntitle: T\nlab: dynamo load=off\n---\n## S {{#s}}\nText.\nscene: {scene}\nfirst: wait 1s\ndo: {action}\nuntil: param(r) = 3\nwaiting: R\n"
        );
        let (mut session, mut playback) = LessonSession::begin(Lesson::parse("t", &text).unwrap()).unwrap();
        session
            .apply_recorded_step_solution(&mut playback)
            .err()
            .map(|error| error.reason)
            .unwrap_or_default()
    };
    assert_eq!(error("quorums drag=r", "drag r=3"), "");
    assert!(error("quorums", "drag r=3").contains("offers no handle"));
    assert!(error("quorums drag=w", "drag r=3").contains("handle “r”"));
    assert!(error("quorums drag=r", "drag r=9").contains("nearest value is 3"));
    assert!(error("quorums drag=r", "drag r=many").contains("not a value like 2"));
}

#[test]
fn a_moved_token_survives_a_crash_and_a_later_join() {
    let mut run = Run::new(catalog::lab("sharding").unwrap());
    for setting in ["placement=ring", "virtual_nodes=1", "load=off"] {
        run.parameters.assign(setting).unwrap();
    }
    let lines = ["1s token n2 1 180", "3s crash n1", "4s restart n1", "5s join n6"];
    run.commands = lines.map(|line| sim::command::parse_timed_command(line).unwrap()).to_vec();
    let mut playback = Playback::new(run);
    playback.advance_to(Time::millis(8_000));

    let ring = playback.panels().into_iter().find(|panel| panel.id == "ring").unwrap();
    assert_eq!(ring.handles().find(|handle| handle.id == "token-n2-1").unwrap().value, 180);
    assert!(!playback.has_violation(), "the join moves only n6's shards");
}

#[test]
fn a_long_run_is_replayed_over_several_frames() {
    let mut run = Run::new(catalog::lab("swim").unwrap());
    run.parameters.assign("detector=timeout").unwrap();
    run.end = Time::millis(120_000);
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(run), saved);
    state.playback.advance_to(Time::millis(110_000));
    let mut window = harness(vec2(1920.0, 1200.0), state);
    pass(&mut window, 4);

    window.get_by_role_and_label(Role::Slider, "Heartbeat timeout").focus();
    pass(&mut window, 2);
    window.key_press(Key::ArrowRight);
    pass(&mut window, 1);
    assert!(window.state().state().playback.is_replaying_edit());
    assert_eq!(value(&window, "Heartbeat timeout"), "1 s", "the old picture stays meanwhile");

    window.state_mut().state_mut().run_frames_until_idle();
    pass(&mut window, 3);
    assert_eq!(value(&window, "Heartbeat timeout"), "1.1 s");
    assert_eq!(window.state().state().playback.shown_moment().at, Time::millis(110_000));
}

#[test]
fn the_lesson_s_read_is_fresh_exactly_if_the_quorums_overlap() {
    let index = lessons::find("quorum-overlap").unwrap().step_index("tune").unwrap();
    let (_, mut playback) = ActiveLesson::open_built_in_at_step("quorum-overlap", index, false).unwrap();
    let spec = run::pictures::scene::PanelSpec { id: "quorums".to_owned(), ..Default::default() };
    for (r, w) in (1..=5).flat_map(|r| (1..=5).map(move |w| (r, w))) {
        for (id, size) in [("r", r), ("w", w)] {
            let panel = playback.panel(&spec).unwrap();
            playback.move_handle(panel.handles().find(|handle| handle.id == id).unwrap(), size).unwrap();
            while playback.advance_seek_and_checks(100_000) != run::PlaybackProgress::Done {}
        }

        let expected = if r + w > 5 { "fresh" } else { "stale" };
        let notes = playback.panel(&spec).unwrap().notes;
        assert!(
            notes.iter().any(|note| note.words.iter().any(|word| word == expected)),
            "R={r} W={w}: {notes:?}"
        );
    }
}

#[test]
fn lesson_check_names_the_line_of_an_unknown_handle_or_panel() {
    let problems = |scene: &str, until: &str| {
        let text = format!(
            "---\ntitle: T\nlab: dynamo load=off\n---\n## S {{#s}}\nText.\nscene: {scene}\nfirst: wait 1s\ndo: drag r=3\nuntil: {until}\nwaiting: R\n"
        );
        let problems = lessons::check::check_lesson(Lesson::parse("t", &text).unwrap()).problems;
        Vec::from_iter(problems.into_iter().map(|problem| (problem.line, problem.reason)))
    };
    let has = |problems: Vec<(usize, String)>, line: usize, text: &str| {
        assert!(problems.iter().any(|(at, reason)| *at == line && reason.contains(text)), "{problems:?}");
    };
    has(problems("quorums drag=r,x", "param(r) = 3"), 7, "handle “x”");
    has(problems("quorums drag=r", "param(r) = 3 and not shown(quorum, stale)"), 10, "no panel “quorum”");
}

#[test]
fn only_strict_quorums_are_said_to_overlap() {
    for (mode, expected) in [("strict", "share at least 1 replica"), ("sloppy", "fail to overlap")] {
        let mut run = Run::new(catalog::lab("dynamo").unwrap());
        run.parameters.set("quorum", mode).unwrap();
        let mut playback = Playback::new(run);
        playback.advance_to(Time::millis(500));

        let spec = run::pictures::scene::PanelSpec { id: "quorums".to_owned(), ..Default::default() };
        let note = playback.panel(&spec).unwrap().notes.remove(0).text;
        assert!(note.contains(expected), "{mode}: {note}");
    }
}
