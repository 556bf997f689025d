//! The controls around the canvas: the top bar, toasts, the request form and the list of keys.

use actions::{Action, Overlay};
use eframe::egui::{Key, vec2};
use egui_kittest::Harness;
use egui_kittest::kittest::Queryable;
use run::{Playback, Run};
use sim::{RunPosition, Time};
use state::State;
use state::storage::saved_state::SavedState;
use window::App;

fn window(lab: &str, width: f32, at: RunPosition) -> Harness<'static, App> {
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(Run::new(catalog::lab(lab).unwrap())), saved);
    state.playback.jump_to(at);
    let build = move |cc: &mut eframe::CreationContext<'_>| {
        drawing::theme::install_theme(&cc.egui_ctx);
        App::from_state(state)
    };
    let mut window = Harness::builder().with_size(vec2(width, 800.0)).build_eframe(build);
    window.run_steps(3);
    window
}

fn after(millis: u64) -> RunPosition {
    RunPosition::end_of(Time::millis(millis))
}

#[test]
fn the_play_button_stays_in_place_when_the_top_bar_changes() {
    for width in [800.0, 1_280.0, 1_400.0, 1_500.0] {
        let mut window = window("raft", width, after(1_000));
        let before = window.get_by_label("Play").rect();
        window.state_mut().state_mut().playback.jump_to(after(500));
        window.run_steps(2);
        assert_eq!(window.get_by_label("Play").rect(), before, "at a width of {width}");
    }
}

#[test]
fn a_toast_names_parts_and_leaves_the_timeline_free() {
    let mut window = window("2pc", 1_280.0, after(500));
    window.state_mut().state_mut().toasts.show_message("n1 is down");
    for inspector in [true, false] {
        window.state_mut().state_mut().saved.layout.inspector = inspector;
        window.run_steps(3);
        let toast = window.get_by_label("Coordinator n1 is down").rect();
        assert!(!toast.intersects(window.get_by_label("Timeline, current time").rect()), "{toast}");
    }
}

#[test]
fn the_key_for_a_request_focuses_its_form() {
    let mut window = window("raft", 1_280.0, after(500));
    window.key_press(Key::A);
    window.run_steps(3);
    assert!(window.get_by_label("Request arguments").is_focused());
}

#[test]
fn the_list_of_keys_scrolls_by_keyboard() {
    let mut window = window("raft", 1_280.0, after(500));
    window.state_mut().state_mut().apply_action(Action::Open(Overlay::Settings));
    window.run_steps(4);
    for key in [Key::ArrowDown, Key::ArrowDown, Key::PageDown] {
        let before = window.get_by_label_contains("Press 1 to 9").rect().top();
        window.key_press(key);
        window.run_steps(4);
        assert!(window.get_by_label_contains("Press 1 to 9").rect().top() < before - 40.0, "{key:?}");
    }
}

#[test]
fn nodes_that_are_about_to_start_are_not_spares() {
    let window = window("raft", 1_280.0, RunPosition::START);
    window.get_by_label("Node n1, not started");
    assert_eq!(window.state().state().playback.view().actors[0].headline, "Not started yet");
}
