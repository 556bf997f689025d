//! The work needed to show a new visitor the first screen, counted in allocations so that machine load does not matter.

use eframe::egui::{Context, Pos2, RawInput, Rect, vec2};
use state::State;
use state::storage::saved_state::SavedState;
use window::App;

/// About twice what the first screen needs.
const MAX_ALLOCATIONS: u64 = 30_000;

#[test]
fn the_first_screen_needs_few_allocations() {
    let allocated = allocation_counter::measure(|| {
        let context = Context::default();
        drawing::theme::install_theme(&context);
        let mut app = App::from_state(State::at_welcome_screen(SavedState::default()));
        // egui measures in the first frame and draws in the second.
        for _ in 0..2 {
            let screen_rect = Some(Rect::from_min_size(Pos2::ZERO, vec2(1280.0, 800.0)));
            let output =
                context.run_ui(RawInput { screen_rect, ..RawInput::default() }, |ui| app.run_frame(ui));
            assert!(!output.shapes.is_empty());
            output.drop_without_applying_deltas();
        }
    });
    assert!(allocated.count_total <= MAX_ALLOCATIONS, "{allocated:?}");
}
