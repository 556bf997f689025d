//! The program editor: typing, its place in the window, its printed output, the reference and the lines that ran.

use super::{DESK, PHONE, harness, lab};
use actions::command::MenuCommand;
use actions::{Action, LessonAction, RunEdit, Selection, SidePanelTab};
use eframe::egui::accesskit::Role;
use eframe::egui::{Event, Key, Modifiers, PointerButton, Pos2, Rect, Vec2, pos2, vec2};
use egui_kittest::Harness;
use egui_kittest::kittest::{NodeT, Queryable};
use sim::{ActorId, RunPosition, Time};
use state::State;
use state::storage::saved_state::SavedState;
use window::App;

type Window = Harness<'static, App>;

const REFERENCE: &str = "Language reference: Python, Rhai and SQL";
/// n1 logs a number every 100 ms, on line 9.
const TICKS: &str = "fn start(disk) {
    this.ticks = 0;
    if me() == \"n1\" {
        set_timer(\"tick\", 100);
    }
}
fn timer(name) {
    this.ticks += 1;
    log(`tick ${this.ticks}`);
    if this.ticks < 0 {
        this.ticks = 0;
    }
    set_timer(\"tick\", 100);
}
fn request(r) {}
";

/// A window in which `program` has run for `millis`.
fn running(size: Vec2, program: &str, millis: u64) -> Window {
    let mut state = lab("yours", 600, &["load=off"]);
    state.apply_action(Action::Edit(RunEdit::Code(program.to_owned())));
    state.apply_action(Action::Seek(RunPosition::end_of(Time::millis(millis))));
    state.run_frames_until_idle();
    state.apply_action(Action::ShowTab(SidePanelTab::CodeEditor));
    let mut window = harness(size, state);
    window.run_steps(3);
    window
}

fn challenge(size: Vec2) -> Window {
    let mut state = State::at_welcome_screen(SavedState::default());
    state.apply_action(Action::Lesson(LessonAction::Begin("tell-everybody~mend".to_owned())));
    state.run_frames_until_idle();
    state.apply_action(Action::ShowTab(SidePanelTab::CodeEditor));
    let mut window = harness(size, state);
    window.run_steps(3);
    window
}

fn apply(window: &mut Window, action: Action) {
    window.state_mut().state_mut().apply_action(action);
    window.state_mut().state_mut().run_frames_until_idle();
    window.run_steps(3);
}

fn click(window: &mut Window, label: &str) {
    window.get_by_label(label).click();
    window.run_steps(3);
}

fn show_output(window: &mut Window) {
    click(window, "Debug");
    if let Some(tab) = window.query_by_role_and_label(Role::Tab, "Values") {
        tab.click();
        window.run_steps(3);
    }
    click(window, "Output");
}

fn editor(window: &Window) -> Rect {
    window.get_by_role(Role::MultilineTextInput).rect()
}

fn text(window: &Window) -> String {
    window.get_by_role(Role::MultilineTextInput).accesskit_node().value().unwrap()
}

fn key(modifiers: Modifiers, key: Key) -> Event {
    Event::Key { key, physical_key: None, pressed: true, repeat: false, modifiers }
}

/// The events of typing `text`, one character at a time.
fn keys(text: &str) -> Vec<Event> {
    let events = |character: char| match character {
        '\n' => vec![key(Modifiers::NONE, Key::Enter)],
        '\t' => vec![key(Modifiers::NONE, Key::Tab)],
        _ => {
            let press = Key::from_name(&character.to_string()).map(|name| key(Modifiers::NONE, name));
            press.into_iter().chain([Event::Text(character.to_string())]).collect()
        }
    };
    text.chars().flat_map(events).collect()
}

fn in_one_frame(window: &mut Window, events: Vec<Event>) {
    window.input_mut().events.extend(events);
    window.run_steps(3);
}

fn select_all(window: &mut Window) {
    window.get_by_role(Role::MultilineTextInput).focus();
    window.run_steps(3);
    in_one_frame(window, vec![key(Modifiers::COMMAND, Key::A)]);
}

fn button(pos: Pos2, pressed: bool) -> Event {
    Event::PointerButton { pos, button: PointerButton::Primary, pressed, modifiers: Modifiers::NONE }
}

fn drag(window: &mut Window, from: Pos2, by: Vec2) {
    window.hover_at(from);
    window.drag_at(from);
    for step in 1..=4 {
        window.hover_at(from + by * step as f32 / 4.0);
    }
    window.drop_at(from + by);
    window.run_steps(3);
}

#[test]
fn text_enter_and_braces_in_one_frame_are_applied_in_order() {
    const TYPED: &str = "fn request(r) {\nif true {\nreply(r);\n} else {\nlog(r);\n}\n}\n";
    const INDENTED: &str =
        "fn request(r) {\n    if true {\n        reply(r);\n    } else {\n        log(r);\n    }\n}\n";
    let mut window = running(DESK, TICKS, 50);
    select_all(&mut window);
    let mut events = keys(TYPED);
    events.push(key(Modifiers::COMMAND, Key::Enter));
    in_one_frame(&mut window, events);
    assert_eq!(text(&window), INDENTED);
    assert_eq!(
        window.state().state().program_text(),
        Some(INDENTED),
        "Ctrl+Enter runs what was typed before it"
    );
}

#[test]
fn keys_in_the_same_frame_as_a_click_or_escape_reach_the_editor() {
    let mut window = running(DESK, TICKS, 50);
    let end = editor(&window).center_bottom() - vec2(0.0, 20.0);
    let mut events = vec![Event::PointerMoved(end), button(end, true), button(end, false)];
    events.extend(keys("// oh\n"));
    in_one_frame(&mut window, events);
    assert_eq!(text(&window), format!("{TICKS}// oh\n"));
    assert_eq!(
        window.state().state().saved.layout.tab,
        SidePanelTab::CodeEditor,
        "O is not taken as a shortcut"
    );

    let mut events = keys("// ok");
    events.push(key(Modifiers::NONE, Key::Escape));
    in_one_frame(&mut window, events);
    assert_eq!(text(&window), format!("{TICKS}// oh\n// ok"));
    assert!(!window.ctx.text_edit_focused());
}

#[test]
fn tab_shifts_a_selection_and_undo_reverts_it() {
    const PROGRAM: &str = "fn request(r) {\n    reply(r);\n}";
    let mut window = running(DESK, PROGRAM, 50);
    select_all(&mut window);
    in_one_frame(&mut window, keys("\t\t"));
    in_one_frame(&mut window, vec![key(Modifiers::SHIFT, Key::Tab)]);
    let shifted = "    fn request(r) {\n        reply(r);\n    }";
    assert_eq!(text(&window), shifted);
    // A pause ends one step of the undo history.
    window.run_steps(8);
    in_one_frame(&mut window, keys("gone {\n"));
    assert_eq!(text(&window), "gone {\n    \n}");
    in_one_frame(&mut window, vec![key(Modifiers::COMMAND, Key::Z)]);
    assert_eq!(text(&window), shifted);
    in_one_frame(&mut window, vec![key(Modifiers::COMMAND, Key::Z); 3]);
    assert_eq!(text(&window), PROGRAM);
}

#[test]
fn long_programs_scroll_without_wrapping_or_hiding_the_buttons() {
    let program = format!("// {}\n{}{TICKS}", "wide ".repeat(60), "\n".repeat(200));
    for size in [DESK, PHONE, vec2(844.0, 390.0), vec2(800.0, 600.0)] {
        let mut window = running(size, &program, 50);
        select_all(&mut window);
        in_one_frame(
            &mut window,
            vec![key(Modifiers::CTRL, Key::Home), key(Modifiers::NONE, Key::ArrowDown)],
        );
        in_one_frame(&mut window, keys("!"));
        assert_eq!(text(&window).lines().nth(1), Some("!"), "the first line takes one row");
        in_one_frame(&mut window, vec![key(Modifiers::CTRL, Key::End)]);
        let screen = Rect::from_min_size(Pos2::ZERO, size);
        for label in ["Run it", "Discard my changes", "More program actions", "Go to the line"] {
            assert!(screen.contains_rect(window.get_by_label(label).rect()), "{label} at {size}");
        }
        assert!(screen.contains_rect(editor(&window)) && editor(&window).height() > 100.0, "{size}");
    }
}

#[test]
fn the_editor_stays_whatever_is_selected_and_can_be_hidden_and_shown() {
    for mut window in [running(DESK, TICKS, 500), challenge(DESK)] {
        let before = (text(&window), editor(&window).width());
        assert!(before.1 > 480.0, "{}", before.1);
        for action in [
            Action::Select(Selection::Actor(ActorId::node(2))),
            Action::Select(Selection::Event(sim::EventId(1))),
            Action::ShowTab(SidePanelTab::Settings),
            Action::ShowTab(SidePanelTab::ViolationSearch),
        ] {
            apply(&mut window, action);
            assert_eq!((text(&window), editor(&window).width()), before);
            window.get_by_label("Test");
        }
        click(&mut window, "Hide the program");
        assert!(window.query_by_role(Role::MultilineTextInput).is_none());
        click(&mut window, "Show the program");
        assert_eq!(text(&window), before.0);
    }
}

#[test]
fn in_a_narrow_window_the_lesson_is_a_tab_below_the_editor() {
    let mut window = challenge(vec2(900.0, 700.0));
    click(&mut window, "Lesson");
    assert!(window.get_by_label("Skip").rect().top() > editor(&window).bottom());
}

#[test]
fn dragging_the_edge_resizes_the_editor_and_cuts_no_link() {
    for miss in [-6.0, 0.0, 6.0] {
        let mut window = challenge(DESK);
        let (width, commands) =
            (editor(&window).width(), window.state().state().playback.run().commands.len());
        let edge = window.get_by_label("Resize the editor").rect().center().x;
        drag(&mut window, pos2(edge + miss, 210.0), vec2(-150.0, 0.0));
        assert!((editor(&window).width() - width - 150.0 + miss).abs() < 2.0, "{}", editor(&window));
        assert_eq!(window.state().state().playback.run().commands.len(), commands);
    }
    let mut window = challenge(DESK);
    let commands = window.state().state().playback.run().commands.len();
    let edge = window.get_by_label("Resize the editor").rect().center().x;
    drag(&mut window, pos2(edge - 12.0, 210.0), vec2(-150.0, 0.0));
    assert!(
        window.state().state().playback.run().commands.len() > commands,
        "on the canvas, this drag cuts a link"
    );
    let mut window = challenge(vec2(900.0, 700.0));
    click(&mut window, "Lesson");
    let height = editor(&window).height();
    let divider = window.get_by_label("Resize the pane below the editor").rect().center();
    drag(&mut window, divider, vec2(0.0, -50.0));
    assert!((height - editor(&window).height() - 50.0).abs() < 2.0);
}

#[test]
fn a_panel_below_the_cluster_expands_until_it_is_closed() {
    let mut window = running(vec2(1_280.0, 800.0), TICKS, 250);
    let top = |window: &Window| window.get_by_label("Close").rect().top();
    apply(&mut window, Action::ShowTab(SidePanelTab::Verdict));
    let (usual, program) = (top(&window), editor(&window));
    for way_back in ["Show the cluster", "Close"] {
        click(&mut window, "Expand this panel");
        assert!(top(&window) < usual - 300.0);
        assert_eq!(editor(&window), program);
        click(&mut window, way_back);
        apply(&mut window, Action::ShowTab(SidePanelTab::Verdict));
        assert_eq!(top(&window), usual);
    }
}

#[test]
fn a_phone_gives_the_editor_the_whole_screen_and_has_the_log() {
    let mut window = running(PHONE, TICKS, 250);
    assert!(editor(&window).height() > 450.0, "{}", editor(&window));
    show_output(&mut window);
    window.get_by_label_contains("n1: tick 2 (line 9)");
    click(&mut window, "Close the debugger");
    click(&mut window, "Cluster");
    assert!(window.query_by_role(Role::MultilineTextInput).is_none());
    click(&mut window, "Program");
    assert_eq!(text(&window), TICKS);
}

#[test]
fn the_log_follows_playback_and_a_click_seeks() {
    let rows = |window: &Window| window.query_all_by_label_contains("(line 9)").count();
    let mut window = running(DESK, TICKS, 50);
    show_output(&mut window);
    assert_eq!(rows(&window), 0);
    apply(&mut window, Action::Seek(RunPosition::end_of(Time::millis(3_050))));
    window.get_by_label_contains("n1: tick 30 (");
    let few = rows(&window);
    apply(&mut window, Action::Seek(RunPosition::end_of(Time::millis(300_050))));
    assert!(window.get_by_label_contains("n1: tick 2999 (").rect().bottom() <= DESK.y + 1.0);
    assert!(rows(&window) <= few + 1 && few < 16, "only the visible rows are laid out");

    apply(&mut window, Action::Seek(RunPosition::end_of(Time::millis(2_050))));
    let entry = window.get_by_label_contains("n1: tick 18 (");
    let (label, place) = (entry.accesskit_node().label().unwrap(), entry.rect());
    click(&mut window, &label);
    window.run_steps(2);
    let shown = window.state().state().playback.shown_moment().at;
    assert_eq!(label, format!("{shown}, n1: tick 18 (line 9)"));
    assert_eq!(window.get_by_label(&label).rect(), place, "the list does not move under the pointer");
    assert!(window.state().program_panel().highlighted_lines().contains(&9));
}

#[test]
fn the_log_shows_the_error_that_stopped_a_node() {
    let mut window = running(DESK, &TICKS.replace("this.ticks += 1", "nothing()"), 150);
    window.get_by_label("Line 8");
    show_output(&mut window);
    window.get_by_label_contains("(line 8)");
}

#[test]
fn selecting_or_stepping_to_an_event_highlights_the_lines_that_ran() {
    let lines = |window: &Window| window.state().program_panel().highlighted_lines().to_vec();
    let mut window = running(DESK, TICKS, 150);
    assert_eq!(lines(&window), [0; 0]);
    apply(&mut window, Action::Menu(MenuCommand::StepForward));
    let tick = lines(&window);
    assert!([8, 9, 10, 13].iter().all(|line| tick.contains(line)) && !tick.contains(&11), "{tick:?}");
    window.get_by_label_contains("The highlighted lines ran on n1");

    let facts = &window.state().state().playback.trace().facts;
    let start =
        facts.iter().find(|fact| fact.name == "starts" && fact.actor == ActorId::node(2)).unwrap().event;
    apply(&mut window, Action::Select(Selection::Event(start)));
    assert!(lines(&window).contains(&2) && !lines(&window).contains(&4), "{:?}", lines(&window));

    select_all(&mut window);
    in_one_frame(&mut window, keys("\t"));
    assert_eq!(lines(&window), [0; 0], "the line numbers belong to the running program");
}

#[test]
fn the_reference_opens_beside_the_editor_and_on_a_phone() {
    for size in [DESK, PHONE] {
        let mut window = challenge(size);
        click(&mut window, "Python reference");
        window.get_by_label("send(dest, body)");
        click(&mut window, "Rhai nodes");
        window.get_by_label(REFERENCE);
        window.get_by_label("xs.append(4)");
        assert_eq!(window.query_by_role(Role::MultilineTextInput).is_some(), size == DESK);
        window.get_by_role_and_label(Role::Link, "Lab API").click();
        window.run_steps(3);
        assert!(window.get_by_label_contains("The handlers are").rect().bottom() < size.y);
        window.get_all_by_label("JavaScript").next().unwrap().click();
        window.run_steps(3);
        window.get_by_label("xs.includes(2)");
        click(&mut window, "Close the reference");
        assert!(window.query_by_label(REFERENCE).is_none() && editor(&window).is_positive());
    }
}

#[test]
fn search_finds_the_reference_from_any_lab() {
    for query in testkit::every_nth_unless_deep(["rhai", "python", "language"], 3) {
        let mut window = harness(DESK, lab("raft", 5, &[]));
        apply(&mut window, Action::Menu(MenuCommand::OpenCommandPalette));
        window.get_by_role(Role::TextInput).type_text(query);
        window.run_steps(3);
        window.get_by_label_contains(REFERENCE).click();
        window.run_steps(3);
        window.get_by_label("send(dest, body)");
        window.key_press(Key::Escape);
        window.run_steps(3);
        assert!(window.query_by_label(REFERENCE).is_none());
    }
}

#[test]
fn python_is_indented_and_completed_as_it_is_typed() {
    let mut window = challenge(DESK);
    select_all(&mut window);
    in_one_frame(&mut window, keys("class Node:\ndef re\t\nse"));
    window.get_by_label("send(dest, body)");
    in_one_frame(&mut window, vec![key(Modifiers::NONE, Key::ArrowDown)]);
    in_one_frame(&mut window, keys("\t't', 5)\nrep"));
    click(&mut window, "reply(r, body)");
    in_one_frame(&mut window, keys("r)\nno"));
    in_one_frame(&mut window, vec![key(Modifiers::NONE, Key::Escape)]);
    assert!(window.query_by_label("nodes()").is_none() && window.ctx.text_edit_focused());
    assert_eq!(
        text(&window),
        "class Node:\n    def request(self, r: dict) -> None:\n        set_timer('t', 5)\n        reply(r)\n        no"
    );
}

#[test]
fn a_python_error_shows_its_traceback() {
    let program = "class Node:\n    def start(self, disk):\n        self.load(disk)\n\n    def load(self, disk):\n        disk['term']\n\n    def request(self, r): pass\n";
    let window = running(DESK, program, 150);
    window.get_by_label("Line 6");
    assert!(window.query_all_by_label_contains("KeyError: 'term'").next().is_some());
    window.get_by_role_and_label(Role::Link, "Called from start at line 3");
}

#[test]
fn the_menu_switches_a_lesson_to_rhai_and_back_to_the_draft() {
    let mut window = challenge(DESK);
    select_all(&mut window);
    in_one_frame(&mut window, keys("class Mine"));
    click(&mut window, "More program actions");
    click(&mut window, "Switch to Rhai");
    assert!(text(&window).contains("fn learn(value)"));
    click(&mut window, "Rhai reference");
    window.get_by_label("xs.append(4)");
    click(&mut window, "More program actions");
    click(&mut window, "Switch to Python");
    assert_eq!(text(&window), "class Mine");
}
