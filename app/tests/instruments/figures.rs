//! The page of published figures.

use actions::{Action, FiguresAction, Overlay};
use eframe::egui::Theme;
use run::{Playback, Run};
use sim::{RunPosition, Time};
use state::State;
use state::storage::saved_state::SavedState;

use super::{PHONE, snapshot};

#[test]
fn a_published_figure_matches_its_snapshot() {
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    let mut run = Run::new(catalog::LABS[0]);
    run.end = Time::millis(4_000);
    let mut state = State::new(Playback::new(run), saved);
    state.playback.jump_to(RunPosition::end_of(Time::millis(2_690)));

    state.overlay = Some(Overlay::Figures);
    state.apply_action(Action::Figures(FiguresAction::Compute(Some(4))));
    state.figures.finish_all_computations();
    snapshot("figures-published", PHONE, Theme::Light, state);
}
