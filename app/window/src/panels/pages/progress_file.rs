//! The links that save the learner's progress to a file, and load it on another device.

use actions::Action;
use drawing::theme::spacing;
use drawing::widgets;
use eframe::egui::Ui;
use state::State;
use state::storage::progress_file::FILE_NAME;

use crate::files;

/// Returns whether a link was clicked.
pub(in crate::panels) fn show_links(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) -> bool {
    let links = ui.horizontal_wrapped(|ui| {
        ui.spacing_mut().item_spacing.x = spacing::WIDE_GAP;
        ["Save progress to a file", "Load progress"].map(|label| widgets::text_link(ui, label).clicked())
    });
    let [is_saving, is_loading] = links.inner;
    if is_saving {
        actions.push(Action::Save(FILE_NAME.to_owned(), state.saved.to_progress_file()));
    }
    if is_loading && !files::dropped::try_open_file_picker(ui.ctx()) {
        actions.push(Action::Toast(format!("Drop {FILE_NAME} on this window to load it")));
    }
    is_saving || is_loading
}
