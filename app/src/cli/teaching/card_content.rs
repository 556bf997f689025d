//! Computes the text and the picture of a link preview. That runs the link, so `potholes serve` calls it in a child process.

use drawing::raster::{self, ScreenshotOptions};
use eframe::egui::{Theme, vec2};
use serde::{Deserialize, Serialize};
use state::State;
use window::screenshot;

/// Anybody can request a preview, so its run is limited to this many events.
const MAX_EVENTS_PER_PREVIEW: u64 = 300_000;
/// The image size that chat apps expect, in pixels.
const PREVIEW_SIZE_PIXELS: [f32; 2] = [1_200.0, 630.0];

/// The title and description that a chat app shows for a link.
#[derive(Serialize, Deserialize)]
pub(crate) struct LinkPreview {
    pub title: String,
    pub description: String,
}

fn app_state_from_link(link: &str) -> Option<State> {
    let mut state = State::from_link(link, MAX_EVENTS_PER_PREVIEW).ok()?;
    state.ensure_summary();
    Some(state)
}

pub(crate) fn render_preview_png(link: &str) -> Option<Vec<u8>> {
    let [width, height] = PREVIEW_SIZE_PIXELS;
    let shot = ScreenshotOptions {
        size: vec2(width, height),
        scale: 1.0,
        theme: Theme::Dark,
        frames: screenshot::SCREENSHOT_SETTLE_FRAMES,
    };
    // The presentation layout shows only the caption, the cluster and the time.
    Some(raster::encode_png(&screenshot::render_window(
        app_state_from_link(&format!("{link}&present"))?,
        shot,
    )))
}

/// Simulates a link's run and summarises it as a title and a description. Returns `None` if the link is invalid.
pub(crate) fn build_link_preview(link: &str) -> Option<LinkPreview> {
    let state = app_state_from_link(link)?;
    let lab = state.lab().about();
    let (title, description) = match state.visible_summary() {
        Some(telling) => {
            let steps: Vec<&str> = telling
                .generated_summary()
                .chapters
                .iter()
                .map(|chapter| chapter.description.as_str())
                .collect();
            (telling.headline().to_owned(), steps.join(". "))
        }
        None => (
            format!("{}: {}", lab.title, lab.subtitle),
            "Replay this simulated cluster, inject faults and see what breaks.".to_owned(),
        ),
    };
    Some(LinkPreview { title, description })
}
