//! The map of consistency models.

use super::{DESK, PHONE, harness, snapshot};
use actions::{Action, ConsistencyMapAction, Overlay};
use check::isolation::lattice::Model;
use eframe::egui::accesskit::Role;
use eframe::egui::{Key, Theme};
use egui_kittest::kittest::Queryable;
use run::Playback;
use sim::RunPosition;
use state::State;
use state::learning::lesson::ActiveLesson;
use state::storage::saved_state::SavedState;

/// A run with a lost write, at its end.
fn broken() -> State {
    let (_, solved) = ActiveLesson::open_built_in_at_step("lost-write", 2, true).expect("the lesson replays");
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut state = State::new(Playback::new(solved.run().clone()), saved);
    let end = state.playback.run().end;
    state.playback.jump_to(RunPosition::end_of(end));
    state
}

#[test]
fn a_model_is_explained_and_its_proof_leads_to_the_moment() {
    let mut window = harness(DESK, broken());
    window.run();
    window.key_press(Key::M);
    window.run_steps(4);
    window.run();
    let cells = window.get_all_by_role_and_label(Role::Button, "Linearizability, violated");
    cells.last().expect("it is on the map").click();
    window.run();
    window.get_by_label("Violated in this run");
    let words = Model::Linearizable.words();
    window.get_by_label(words);
    let proof = window.state().state().selected_model_counterexample();
    assert!(proof.len() > 1);
    // Clicking the proof's timeline closes the page and jumps to that moment.
    let line = window.get_all_by_label("Timeline, current time").last().expect("the page has one").rect();
    let at = eframe::egui::pos2(line.left() + 0.4 * line.width(), line.top() + 14.0);
    window.hover_at(at);
    window.drag_at(at);
    window.drop_at(at);
    window.run();
    let state = window.state().state();
    assert!(state.overlay.is_none());
    assert!(state.playback.shown_moment().at < state.playback.run().end);
}

#[test]
fn a_phone_lists_the_models() {
    let mut window = harness(PHONE, broken());
    window.state_mut().state_mut().apply_action(Action::Open(Overlay::ConsistencyModels));
    window.run_steps(4);
    window.run();
    window.get_all_by_label("Linearizability, violated").last().expect("it is listed").click();
    window.run();
    window.get_by_label("Linearizability (shown above), violated");
    window.get_by_label("Violated in this run");
}

#[test]
fn matches_the_snapshot() {
    let mut state = broken();
    state.apply_action(Action::Open(Overlay::ConsistencyModels));
    while state.tick(0.1) {}
    state.apply_action(Action::Models(ConsistencyMapAction::Choose(Model::Linearizable)));
    snapshot("models", PHONE, Theme::Light, state);
}
