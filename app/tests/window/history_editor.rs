//! The history editor, on its page and in a lesson, by mouse, touch and keyboard.

use actions::Page;
use actions::{Action, LessonAction, Overlay};
use eframe::egui::accesskit::Role;
use eframe::egui::{
    Event, Key, Modifiers, OutputCommand, PointerButton, Pos2, TouchDeviceId, TouchId, TouchPhase, Vec2, vec2,
};
use egui_kittest::Harness;
use egui_kittest::kittest::Queryable;
use state::State;
use window::App;

use super::{DESK, PHONE, harness_of, is_done, lab, pass, press};

type Window = Harness<'static, App>;

const HISTORY: &str = "c1:write_x=soup_2-6;c2:read_x=nothing_4-8";
const READ: &str = "c2 reads x = nothing, from 4 to 8";

fn window(size: Vec2, state: State) -> Window {
    let mut window = harness_of(size, state, 0.02);
    pass(&mut window, 3);
    window
}

fn page(size: Vec2) -> Window {
    let mut state = lab();
    state.open_startup_link(&format!("https://example.org/#history={HISTORY}"), true);
    window(size, state)
}

fn lesson(size: Vec2, step: &str) -> Window {
    let mut state = lab();
    state.apply_action(Action::Lesson(LessonAction::Begin(format!("consistency-hierarchy~{step}"))));
    window(size, state)
}

/// The history in the page's address.
fn history(window: &Window) -> String {
    let address = window.state().state().url_fragment().unwrap();
    address.strip_prefix("history=").unwrap().split('&').next().unwrap().to_owned()
}

fn click(window: &mut Window, label: &str) {
    window.get_by_label(label).click();
    pass(window, 4);
}

/// Sends what a browser sends for a finger, or for a mouse.
fn pointer(window: &mut Window, is_touch: bool, phase: TouchPhase, pos: Pos2) {
    let events = &mut window.input_mut().events;
    if is_touch {
        events.push(Event::Touch { device_id: TouchDeviceId(0), id: TouchId(0), phase, pos, force: None });
    }
    events.push(Event::PointerMoved(pos));
    if phase != TouchPhase::Move {
        let pressed = phase == TouchPhase::Start;
        events.push(Event::PointerButton {
            pos,
            button: PointerButton::Primary,
            pressed,
            modifiers: Modifiers::NONE,
        });
    }
    pass(window, 2);
}

/// Drags the control with this label by `offset`, and calls `before_drop` while it is still held.
fn drag(window: &mut Window, is_touch: bool, label: &str, offset: Vec2, before_drop: impl FnOnce(&Window)) {
    let from = window.get_by_label(label).rect().center();
    pointer(window, is_touch, TouchPhase::Start, from);
    for fraction in [0.3, 0.6, 1.0] {
        pointer(window, is_touch, TouchPhase::Move, from + offset * fraction);
    }
    before_drop(window);
    pointer(window, is_touch, TouchPhase::End, from + offset);
    pass(window, 2);
}

#[test]
fn dragging_changes_the_verdict_at_once_and_is_undone_in_one_step() {
    for size in [DESK, PHONE] {
        let is_touch = size == PHONE;
        let mut window = page(size);
        window.get_by_label("Linearizable: holds");

        // The read's middle is two units of time and one lane from the write's.
        let step = window.get_by_label(READ).rect().center()
            - window.get_by_label("c1 writes x = soup, from 2 to 6").rect().center();
        let unit = step * if is_touch { vec2(0.0, 0.5) } else { vec2(0.5, 0.0) };
        let lane = step - 2.0 * unit;

        drag(&mut window, is_touch, READ, 4.0 * unit, |window| {
            window.get_by_label("Linearizable: violated");
            window.get_by_label("Sequential: holds");
        });
        assert_eq!(history(&window), "c1:write_x=soup_2-6;c2:read_x=nothing_8-12");
        press(&mut window, "Undo");
        assert_eq!(history(&window), HISTORY);

        drag(&mut window, is_touch, "End of c1 writes x = soup", -2.0 * unit, |_| {});
        window.get_by_label("Linearizable: violated");
        drag(&mut window, is_touch, "Start of c2 reads x = nothing", -unit, |_| {});
        window.get_by_label("Linearizable: holds");
        assert_eq!(history(&window), "c1:write_x=soup_2-4;c2:read_x=nothing_3-8");

        drag(&mut window, is_touch, "c2 reads x = nothing, from 3 to 8", -lane, |_| {});
        assert_eq!(history(&window), "c1:write_x=soup_2-4,read_x=nothing_4-9;c2");
        window.get_by_label("Read your writes: violated");
    }
}

#[test]
fn the_keyboard_moves_stretches_and_removes_an_operation() {
    let mut window = page(DESK);
    window.get_by_label(READ).focus();
    pass(&mut window, 2);
    for (modifiers, key, expected) in [
        (Modifiers::NONE, Key::ArrowRight, "c1:write_x=soup_2-6;c2:read_x=nothing_5-9"),
        (Modifiers::SHIFT, Key::ArrowLeft, "c1:write_x=soup_2-6;c2:read_x=nothing_5-8"),
        (Modifiers::NONE, Key::ArrowUp, "c1:write_x=soup_2-6,read_x=nothing_6-9;c2"),
        (Modifiers::NONE, Key::Delete, "c1:write_x=soup_2-6;c2"),
        (Modifiers::COMMAND, Key::Z, "c1:write_x=soup_2-6,read_x=nothing_6-9;c2"),
        (Modifiers::COMMAND, Key::Y, "c1:write_x=soup_2-6;c2"),
    ] {
        window.key_press_modifiers(modifiers, key);
        pass(&mut window, 3);
        assert_eq!(history(&window), expected, "{key:?}");
    }
}

#[test]
fn the_keyboard_changes_a_result() {
    let mut window = page(DESK);
    window.get_by_label(READ).focus();
    for key in [Key::Enter, Key::Tab, Key::Enter, Key::ArrowRight] {
        pass(&mut window, 3);
        window.key_press(key);
    }
    pass(&mut window, 3);
    assert_eq!(history(&window), "c1:write_x=soup_2-6;c2:read_x=soup_5-9");
}

#[test]
fn menus_and_buttons_edit_the_history_up_to_its_limits() {
    for size in [DESK, PHONE] {
        let mut window = page(size);
        for label in [READ, "soup", "Add a client", "Add a write", "c3 writes x = stew, from 1 to 4", "y"] {
            click(&mut window, label);
        }
        assert_eq!(history(&window), "c1:write_x=soup_2-6;c2:read_x=soup_4-8;c3:write_y=stew_1-4");

        click(&mut window, "Client c1");
        click(&mut window, "Remove c1");
        assert_eq!(history(&window), "c1:read_x=nothing_4-8;c2:write_y=stew_1-4");

        (0..3).for_each(|_| press(&mut window, "Add a client"));
        let toasts = window.state().state().toasts.visible_toasts();
        assert_eq!(toasts.last().unwrap().text, "The editor holds up to 4 clients");
    }
}

#[test]
fn each_example_shows_the_proof_that_it_is_named_for() {
    let mut window = page(DESK);
    for (example, heading) in [
        ("Overlapping operations", "Linearizability holds"),
        ("A stale read", "Linearizability is violated"),
        ("Two stores combined", "Sequential consistency is violated"),
        ("A client misses its own write", "Read-your-writes is violated"),
        ("Going back in time", "Monotonic reads is violated"),
        ("Writes seen out of order", "Monotonic writes is violated"),
        ("An answer without its question", "Writes-follow-reads is violated"),
        ("Readers that disagree", "Sequential consistency is violated"),
    ] {
        click(&mut window, "Examples");
        click(&mut window, example);
        window.get_by_label(heading);
        let is_refuted = window.query_by_label_contains("a write that it misses").is_some();
        assert!(is_refuted || heading.ends_with("holds") || example == "Readers that disagree", "{example}");
    }

    click(&mut window, "Causal: holds");
    click(&mut window, "c4's order");
    window.get_by_label_contains("This order explains what c4 reads: c2");
}

#[test]
fn a_shared_link_holds_the_edited_history_and_a_larger_one_is_refused() {
    let mut window = page(DESK);
    click(&mut window, "Add a client");
    click(&mut window, "Causal: holds");
    window.get_by_label("Share").click_accesskit();
    window.step();
    let [OutputCommand::CopyText(link)] = &window.output().platform_output.commands[..] else {
        panic!("nothing was copied")
    };

    let mut other = self::window(PHONE, lab());
    other.state_mut().open_link(link).unwrap();
    pass(&mut other, 3);
    other.get_by_label("Causal consistency holds");

    let error = other.state_mut().open_link("#history=c1;c2;c3;c4;c5").unwrap_err();
    assert!(error.contains("up to 12 operations by 4 clients"), "{error}");
    assert_eq!(history(&other), format!("{HISTORY};c3"));
}

#[test]
fn the_home_page_the_search_and_the_map_of_models_lead_to_the_editor() {
    let mut window = window(DESK, lab());
    for (open, link) in [
        (Action::Navigate(Page::Home), "History editor"),
        (Action::Open(Overlay::ConsistencyModels), "Try the models on a small history of your own"),
    ] {
        window.state_mut().state_mut().apply_action(open);
        pass(&mut window, 4);
        window.get_by_label(link).click_accesskit();
        pass(&mut window, 3);
        press(&mut window, "Close the history editor");
        assert!(window.state().state().page.is_none());
    }

    window.key_press_modifiers(Modifiers::COMMAND, Key::P);
    pass(&mut window, 3);
    window.get_by_role(Role::TextInput).type_text("history editor");
    pass(&mut window, 3);
    window.key_press(Key::Enter);
    pass(&mut window, 3);
    window.get_by_label("Linearizable: holds");
}

#[test]
fn a_step_is_completed_when_a_drop_meets_its_goal() {
    for size in [DESK, PHONE] {
        let mut window = lesson(size, "edit");
        assert!(
            window.query_by_label("Add a read").is_none()
                && window.query_by_label_contains("Causal:").is_none()
        );

        let read = "c2 reads list = soup, from 4 to 8";
        let offset = window.get_by_label("c3 reads list = stew, from 11 to 15").rect().center()
            - window.get_by_label(read).rect().center();
        drag(&mut window, size == PHONE, read, offset, |window| assert!(!is_done(window)));

        // The step does not let an operation change its client.
        window.get_by_label("c2 reads list = soup, from 11 to 15");
        assert!(is_done(&window));
        assert!(
            window.state().state().saved.progress["consistency-hierarchy"].done.iter().any(|id| id == "edit")
        );
    }
}

#[test]
fn a_wrong_edit_leaves_the_step_open_and_the_offer_shows_the_solution() {
    let mut window = lesson(DESK, "concurrent");
    click(&mut window, "c4 reads list = stew, from 12 to 16");
    click(&mut window, "nothing");
    window.get_by_label("Causal: violated");
    assert!(!is_done(&window));

    for label in ["Show a hint", "Show another hint", "Show another hint", "Do it for me"] {
        click(&mut window, label);
    }
    window.get_by_label("c4 reads list = soup, from 12 to 16");
    assert!(is_done(&window));
}
