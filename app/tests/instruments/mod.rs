//! UI tests of the analysis and teaching tools, driven through the accessibility tree: the search for failures, the map of
//! consistency models, imported histories, side-by-side comparison and the teachers' features.

mod beside;
mod breaking;
mod coverage;
mod drafts;
mod editor;
mod exercises;
mod figures;
mod files;
mod histories;
mod home;
mod linked_work;
mod models;
mod named_tests;
mod notes;
mod overview;
mod practice;
mod problems;
mod rules;
mod submitting;
mod teachers;

use drawing::raster::ScreenshotOptions;
use eframe::egui::{Color32, Theme, Vec2, vec2};
use egui_kittest::Harness;
use run::{Playback, Run};
use sim::Time;
use state::State;
use state::storage::saved_state::SavedState;
use window::App;

const DESK: Vec2 = vec2(1280.0, 800.0);
const PHONE: Vec2 = vec2(390.0, 844.0);

fn harness(size: Vec2, state: State) -> Harness<'static, App> {
    let mut state = Some(state);
    let build = move |cc: &mut eframe::CreationContext<'_>| {
        drawing::theme::install_theme(&cc.egui_ctx);
        App::from_state(state.take().expect("built once"))
    };
    Harness::builder().with_size(size).with_max_steps(16).build_eframe(build)
}

/// A lab at its start, with these settings and all panels revealed.
pub fn lab(id: &str, seconds: u64, settings: &[&str]) -> State {
    let mut run = Run::new(catalog::lab(id).expect("it is in the catalogue"));
    run.end = Time::millis(seconds * 1_000);
    for setting in settings {
        run.parameters.assign(setting).expect("a setting of this lab");
    }
    let mut saved = SavedState::default();
    saved.layout.reveal_all_panels();
    State::new(Playback::new(run), saved)
}

/// Runs frames until `holds` is true, and panics if that takes too long.
fn until(window: &mut Harness<'_, App>, holds: impl Fn(&State) -> bool) {
    for _ in 0..60_000 {
        window.run_steps(1);
        if holds(window.state().state()) {
            return;
        }
        if window.state().state().search.is_running() {
            testkit::sleep_between_polls();
        }
    }
    panic!("it does not come to that");
}

/// Renders the window for `state` and compares it with the image in `tests/snapshots`.
/// `UPDATE_SNAPSHOTS=1 cargo test -p potholes` accepts the new image.
pub fn snapshot(name: &str, size: Vec2, theme: Theme, state: State) {
    let shot =
        ScreenshotOptions { size, scale: 1.0, theme, frames: window::screenshot::SCREENSHOT_SETTLE_FRAMES };
    let painted = window::screenshot::render_window(state, shot);
    let [width, height] = painted.resolution().map(|side| side as u32);
    let bytes = painted.pixels().iter().flat_map(Color32::to_array).collect();
    let image = image::RgbaImage::from_raw(width, height, bytes).expect("a pixel has four bytes");
    // Use an absolute path, because the command-line tests change the working directory.
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/snapshots");
    let options = egui_kittest::SnapshotOptions::new().output_path(folder);
    egui_kittest::image_snapshot_options(&image, name, &options);
}
