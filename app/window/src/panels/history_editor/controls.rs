//! The history editor's toolbar, and the menus of an operation and of a client.

use actions::Action;
use actions::HistoryEditorAction;
use actions::icon::Icon;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Layout, Popup, Response, Ui};
use lessons::history_editor::{Edit, Freedom, NOTHING, client_name};
use state::history_editor::editor::HistoryEditor;

const MENU_WIDTH: f32 = 190.0;
/// A narrower toolbar has no room for instructions beside all its buttons.
const MIN_WIDTH_FOR_INSTRUCTIONS: f32 = 860.0;

pub(super) fn show_toolbar(ui: &mut Ui, editor: &HistoryEditor, actions: &mut Vec<Action>) {
    let freedom = editor.setup.freedom;
    let is_wide = ui.available_width() >= MIN_WIDTH_FOR_INSTRUCTIONS;

    ui.horizontal(|ui| {
        ui.set_min_height(theme::control_height(ui) + spacing::STANDARD_GAP);
        if !is_wide {
            ui.spacing_mut().item_spacing.x = spacing::TIGHT_GAP;
        }
        if freedom.structure {
            show_add_buttons(ui, actions);
        }

        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            let is_edited = *editor.history() != editor.setup.history;
            let buttons = [
                (Icon::Restart, "Start over", is_edited, HistoryEditorAction::StartOver),
                (Icon::Redo, "Redo", editor.can_redo(), HistoryEditorAction::Redo),
                (Icon::Undo, "Undo", editor.can_undo(), HistoryEditorAction::Undo),
            ];
            // A phone keeps as many as fit, from Undo backwards.
            let fitting = (ui.available_width() / (theme::control_height(ui) + spacing::TIGHT_GAP)) as usize;
            let shown = if is_wide || freedom.structure { fitting.max(1) } else { 1 };
            for (icon, name, is_enabled, action) in buttons.into_iter().skip(3_usize.saturating_sub(shown)) {
                if ui
                    .add_enabled_ui(is_enabled, |ui| widgets::icon_button(ui, icon, name, ""))
                    .inner
                    .clicked()
                {
                    actions.push(action.into());
                }
            }

            if is_wide || !freedom.structure {
                ui.with_layout(Layout::left_to_right(Align::Center).with_main_wrap(true), |ui| {
                    ui.label(theme::muted_text(ui, instructions(freedom)));
                });
            }
        });
    });
}

fn instructions(freedom: Freedom) -> &'static str {
    match (freedom.times, freedom.results) {
        (true, true) => "Drag an operation or one of its ends. Select a read to change its result.",
        (true, false) => "Drag an operation or one of its ends.",
        (false, _) => "Select a read to change its result.",
    }
}

fn show_add_buttons(ui: &mut Ui, actions: &mut Vec<Action>) {
    for (label, name, edit) in [
        ("Read", "Add a read", Edit::Add { client: None, is_write: false }),
        ("Write", "Add a write", Edit::Add { client: None, is_write: true }),
        ("Client", "Add a client", Edit::AddClient),
    ] {
        let button = Button::secondary(label).icon(Icon::Plus).show(ui);
        ui.ctx().accesskit_node_builder(button.id, |node| node.set_label(name));
        if button.clicked() {
            actions.push(HistoryEditorAction::Edit(edit).into());
        }
    }
}

/// Shows the menu that `button` opens. `show_entries` returns the edit that was chosen, if any.
fn show_menu(
    button: &Response,
    actions: &mut Vec<Action>,
    show_entries: impl FnOnce(&mut Ui) -> Option<Edit>,
) {
    Popup::menu(button).show(|ui| {
        ui.set_width(MENU_WIDTH);
        widgets::show_scrollable_menu(ui, button, |ui| {
            if let Some(edit) = show_entries(ui) {
                actions.push(HistoryEditorAction::Edit(edit).into());
                button.request_focus();
                ui.close();
            }
        });
    });
}

pub(super) fn show_operation_menu(
    bar: &Response,
    editor: &HistoryEditor,
    index: usize,
    actions: &mut Vec<Action>,
) {
    let history = editor.history();
    let operation = &history.operations()[index];

    show_menu(bar, actions, |ui| {
        let mut chosen = None;
        if !operation.is_write() {
            ui.label(theme::secondary_text(ui, "Result"));
            for result in history.values(&operation.key).map(Some).chain([None]) {
                if widgets::radio_row(ui, result == operation.value(), result.unwrap_or(NOTHING)).clicked() {
                    chosen = Some(Edit::SetResult { operation: index, result: result.map(str::to_owned) });
                }
            }
        }

        if editor.setup.freedom.structure {
            ui.label(theme::secondary_text(ui, "Key"));
            for key in history.offered_keys() {
                if widgets::radio_row(ui, key == operation.key, key).clicked() {
                    chosen = Some(Edit::SetKey { operation: index, key: key.to_owned() });
                }
            }
            widgets::full_width_separator(ui);
            if ui.button(format!("Remove this {}", operation.verb())).clicked() {
                chosen = Some(Edit::Remove { operation: index });
            }
        }
        chosen
    });
}

pub(super) fn show_client_menu(
    button: &Response,
    editor: &HistoryEditor,
    client: usize,
    actions: &mut Vec<Action>,
) {
    show_menu(button, actions, |ui| {
        let name = client_name(client);
        let mut entries = vec![
            (format!("Add a read by {name}"), Edit::Add { client: Some(client), is_write: false }),
            (format!("Add a write by {name}"), Edit::Add { client: Some(client), is_write: true }),
        ];
        if editor.history().clients() > 1 {
            entries.push((format!("Remove {name}"), Edit::RemoveClient { client }));
        }

        entries.retain(|(label, _)| ui.button(label).clicked());
        entries.pop().map(|(_, edit)| edit)
    });
}
