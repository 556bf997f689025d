//! UI tests of the debugger.

mod layout;
mod lesson;
mod stepping;
mod values;

use super::*;

type Window = Harness<'static, App>;

const LAPTOP: Vec2 = vec2(1366.0, 768.0);

/// Runs frames until all background work is done.
fn settle(window: &mut Window) {
    window.run_steps(2);
    window.state_mut().state_mut().run_frames_until_idle();
    window.run_steps(3);
}

pub fn problem(id: &str) -> State {
    let text = lessons::assignment::format::practice::built_in_text(id).unwrap();
    let mut state = State::at_welcome_screen(SavedState::default());
    state.open_assignment(lessons::Assignment::parse("problem.md", text).unwrap());
    state.apply_action(Action::Close);
    state
}
