//! Deterministic screenshots of the whole window, rendered without a display, a clock or a GPU.

use drawing::raster::ScreenshotOptions;
use eframe::egui::ColorImage;
use sim::Time;
use state::State;

use crate::shell::App;

pub use crate::shell::SCREENSHOT_SETTLE_FRAMES;

/// The default simulated time for a screenshot of the welcome screen. At this time the demo's write of "milk" is on its way to
/// the followers.
pub const WELCOME_SCREENSHOT_SIMULATED_TIME: Time = Time::millis(520);

/// Renders the window for `state`, with playback paused.
pub fn render_window(state: State, shot: ScreenshotOptions) -> ColorImage {
    App::render_screenshot(state, shot)
}
