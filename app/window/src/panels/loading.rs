//! The notice that takes the place of text while the web app downloads it, or after the download has failed.

use drawing::theme;
use drawing::widgets::Button;
use eframe::egui::Ui;
use state::downloads::{self, LoadState};

/// Returns true if the lessons and other texts, which the web app downloads separately, are available. Otherwise shows a loading
/// or error notice and returns false. The notice calls the missing content `content_name`, such as "the lessons".
pub fn check_downloaded_or_show_status(ui: &mut Ui, content_name: &str) -> bool {
    match downloads::text_bundle_download_status() {
        LoadState::Ready(()) => return true,
        LoadState::Loading => {
            ui.label(theme::secondary_text(ui, format!("Loading {content_name}…")));
        }
        LoadState::Failed => {
            ui.label(theme::body_text(format!("Could not download {content_name}. Check your connection.")));
            if Button::secondary("Try again").show(ui).clicked() {
                downloads::retry_text_bundle_download();
                ui.ctx().request_repaint();
            }
        }
    }
    false
}
