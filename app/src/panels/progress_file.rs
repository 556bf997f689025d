//! The links that save the learner's progress to a file, and load it on another device.

use eframe::egui::Ui;

use crate::action::UiAction;
use crate::state::State;
use crate::state::storage::progress_file::FILE_NAME;
use crate::{files, widgets};

pub(super) fn show_links(ui: &mut Ui, state: &State, actions: &mut Vec<UiAction>) {
    ui.horizontal_wrapped(|ui| {
        if widgets::text_link(ui, "Save progress to a file").clicked() {
            let (Ok(message) | Err(message)) =
                files::save_user_file(FILE_NAME, &state.saved.to_progress_file());
            actions.push(UiAction::Say(message));
        }
        if widgets::text_link(ui, "Load progress").clicked()
            && !files::dropped::try_open_file_picker(ui.ctx())
        {
            actions.push(UiAction::Say(format!("Drop {FILE_NAME} on this window to load it")));
        }
    });
}
