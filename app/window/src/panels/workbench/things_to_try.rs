//! The checklist of things to try in a lab.

use actions::verdict::Verdict;
use drawing::widgets::{self, Button};
use eframe::egui::{Popup, Ui};
use state::workbench::things_to_try::ThingToTry;

/// Shows the whole checklist.
pub(super) fn show_list(ui: &mut Ui, items: &[ThingToTry]) {
    for item in items {
        widgets::guarantee_status_row(
            ui,
            if item.is_done { Verdict::Holds } else { Verdict::Undecided },
            item.text,
        );
    }
}

/// Shows the button that counts the finished items and opens the checklist.
pub(crate) fn show_button(ui: &mut Ui, items: &[ThingToTry]) {
    let done = items.iter().filter(|item| item.is_done).count();
    let button =
        Button::secondary(&format!("Try {done}/{}", items.len())).tooltip("Show the things to try").show(ui);
    Popup::menu(&button).show(|ui| {
        ui.set_width(ui.ctx().content_rect().width().min(420.0) - 32.0);
        show_list(ui, items);
    });
}
