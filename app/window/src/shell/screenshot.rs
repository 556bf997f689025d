//! Deterministic screenshots of the window, rendered without a display.

use actions::WindowLayoutMode;
#[cfg(not(target_arch = "wasm32"))]
use drawing::raster::ImageFormat;
use drawing::raster::{self, ScreenshotOptions};
use eframe::egui::{ColorImage, Theme};
use state::State;
use state::storage::saved_state::ThemeChoice;

use super::presentation::PRESENTATION_ZOOM;
use super::{App, PanelStates};

/// The number of frames to render for a screenshot. The layout needs several frames to stabilise, because some widgets' sizes
/// depend on those of others.
pub const SCREENSHOT_SETTLE_FRAMES: u32 = 10;

impl App {
    /// Renders a screenshot of the window for `state`, with playback paused.
    pub fn render_screenshot(state: State, shot: ScreenshotOptions) -> ColorImage {
        Self::render_screenshot_with_captions(state, shot, true)
    }

    /// Renders a screenshot of the window for `state`, with playback paused. If `show_captions` is false, the image has only the
    /// cluster diagram, the lab's own view and the timeline.
    pub fn render_screenshot_with_captions(
        state: State,
        shot: ScreenshotOptions,
        show_captions: bool,
    ) -> ColorImage {
        App::from_state(state).take_screenshot(shot, show_captions)
    }

    /// Like [`App::render_screenshot_with_captions`], for an app that is used again afterwards.
    pub fn take_screenshot(&mut self, shot: ScreenshotOptions, show_captions: bool) -> ColorImage {
        self.prepare_screenshot(shot, show_captions);
        raster::take_screenshot(shot, |ui| self.run_frame(ui))
    }

    /// Like [`App::render_screenshot_with_captions`], but returns an SVG file.
    #[cfg(not(target_arch = "wasm32"))]
    pub fn render_window_as_svg(state: State, shot: ScreenshotOptions, show_captions: bool) -> String {
        let mut app = App::from_state(state);
        app.prepare_screenshot(shot, show_captions);
        // The lab's title may be the answer to a quiz.
        let title = if show_captions {
            crate::files::export::title_for_export(app.state.playback.run())
        } else {
            "A run".to_owned()
        };
        let alternative =
            raster::TextAlternative { title, description: "A screenshot of Potholes.".to_owned() };
        raster::take_svg(shot, &alternative, |ui| app.run_frame(ui))
    }

    /// Returns a file with only the scene of `state`, or says why it has none.
    #[cfg(not(target_arch = "wasm32"))]
    pub fn render_scene(
        state: State,
        shot: ScreenshotOptions,
        format: ImageFormat,
    ) -> Result<Vec<u8>, String> {
        let mut app = App::from_state(state);
        app.prepare_figure(shot);
        app.scene_file(shot, format)
    }

    /// Brings the scene up to date, which otherwise happens between frames.
    #[cfg(not(target_arch = "wasm32"))]
    pub fn prepare_figure(&mut self, shot: ScreenshotOptions) {
        self.prepare_screenshot(shot, true);
        self.state.tick(0.0);
    }

    /// Like [`App::take_screenshot`] without captions, but returns an SVG file.
    #[cfg(not(target_arch = "wasm32"))]
    pub fn window_as_svg(
        &mut self,
        shot: ScreenshotOptions,
        alternative: &raster::TextAlternative,
    ) -> String {
        self.prepare_screenshot(shot, false);
        raster::take_svg(shot, alternative, |ui| self.run_frame(ui))
    }

    fn prepare_screenshot(&mut self, shot: ScreenshotOptions, show_captions: bool) {
        let state = &mut self.state;
        state.pause_playback();
        // The live app finds a violation's cause in the background. A screenshot has to wait for it.
        state.finish_story();
        state.saved.preferences.theme =
            if shot.theme == Theme::Dark { ThemeChoice::Dark } else { ThemeChoice::Light };
        if state.stage == WindowLayoutMode::Presentation {
            // A screenshot does not need the enlarged text of a presentation.
            state.saved.preferences.text_scale /= PRESENTATION_ZOOM;
        }
        // The panels' cached text belongs to the previous screenshot's fonts.
        self.panel_states = PanelStates { hides_spoilers: !show_captions, ..PanelStates::default() };
    }
}
