//! The bar above the history editor on its own page.

use actions::icon::Icon;
use actions::{Action, HistoryEditorAction};
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Layout, Popup, Ui};
use state::history_editor::address::TITLE;
use state::history_editor::examples::EXAMPLES;

use crate::panels::top_bar;

pub(crate) fn show_bar(ui: &mut Ui, is_phone: bool, actions: &mut Vec<Action>) {
    top_bar::page_bar(ui, is_phone).show(ui, |ui| {
        ui.horizontal_centered(|ui| {
            if is_phone {
                ui.spacing_mut().item_spacing.x = spacing::TIGHT_GAP;
            }
            top_bar::show_logo(ui, !is_phone, actions);
            ui.add_space(if is_phone { 0.0 } else { spacing::STANDARD_GAP });
            widgets::heading(ui, 1, theme::subtitle_text(TITLE));

            ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                if widgets::icon_button(ui, Icon::Close, "Close the history editor", "").clicked() {
                    actions.push(Action::Close);
                }
                let share = if is_phone {
                    widgets::icon_button(ui, Icon::Link, "Share", "")
                } else {
                    Button::secondary("Share")
                        .icon(Icon::Link)
                        .tooltip("Copy a link to this history")
                        .show(ui)
                };
                if share.clicked() {
                    actions.push(HistoryEditorAction::CopyLink.into());
                }
                show_examples(ui, actions);
            });
        });
    });
}

fn show_examples(ui: &mut Ui, actions: &mut Vec<Action>) {
    let button = widgets::dropdown_button(ui, "Examples", "");
    Popup::menu(&button).show(|ui| {
        widgets::show_scrollable_menu(ui, &button, |ui| {
            for (index, example) in EXAMPLES.iter().enumerate() {
                if ui.button(example.title).clicked() {
                    actions.push(HistoryEditorAction::OpenExample(index).into());
                    ui.close();
                }
            }
        });
    });
}
