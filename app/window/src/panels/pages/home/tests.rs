//! Tests the home page while the web app's download arrives.

use actions::Action;
use actions::Page;
use eframe::egui::{Role, vec2};
use egui_kittest::Harness;
use egui_kittest::kittest::Queryable;
use state::State;
use state::downloads;
use state::storage::saved_state::SavedState;

use crate::App;

fn card_top(window: &Harness<'_, App>) -> f32 {
    window.get_by_role_and_label(Role::Button, "Explore a lab").rect().top()
}

#[test]
fn the_cards_below_the_course_stay_in_place_when_the_lessons_arrive() {
    downloads::mock_pending_download();
    let mut state = State::at_welcome_screen(SavedState::default());
    state.apply_action(Action::Navigate(Page::Home));
    let mut window = Harness::builder().with_size(vec2(1280.0, 800.0)).build_eframe(move |context| {
        drawing::theme::install_theme(&context.egui_ctx);
        App::from_state(state)
    });
    window.run_steps(3);
    window.get_by_label("Loading the lessons…");
    let before = card_top(&window);

    downloads::receive_text_bundle("\u{c}term/quorum\nEnough nodes.\u{c}end\n".to_owned());
    for frame in 0..3 {
        window.step();
        let now = card_top(&window);
        assert!((now - before).abs() <= 1.0, "in frame {frame}, the card has moved from {before} to {now}");
    }
    assert!(window.query_by_label("Loading the lessons…").is_none());
}
