//! The history editor: a lane for each client, the consistency models as nested sets, and the proof of the chosen model.

mod arrows;
mod controls;
mod figure;
mod geometry;
mod lanes;
mod models;
pub(crate) mod page;
mod proof;

use actions::Action;
use drawing::theme::spacing;
use eframe::egui::{Align, Layout, ScrollArea, Ui, vec2};
use state::history_editor::editor::HistoryEditor;

const MAX_WIDTH: f32 = 1_100.0;
/// From this width on, the proof goes beside the models.
const MIN_TWO_COLUMN_WIDTH: f32 = 800.0;
const MODELS_WIDTH: f32 = 440.0;

/// Fills the available space with the editor, which scrolls if it must.
pub(crate) fn show(ui: &mut Ui, editor: &HistoryEditor, actions: &mut Vec<Action>) {
    ScrollArea::vertical().id_salt("history editor").auto_shrink(false).show(ui, |ui| {
        let is_wide = ui.available_width() >= MIN_TWO_COLUMN_WIDTH;
        let margin = if is_wide { spacing::SECTION_GAP } else { spacing::STANDARD_GAP };
        let width = (ui.available_width() - 2.0 * margin).min(MAX_WIDTH).floor();

        ui.add_space(if is_wide { spacing::WIDE_GAP } else { 0.0 });
        ui.horizontal_top(|ui| {
            ui.add_space(((ui.available_width() - width) / 2.0).floor());
            ui.vertical(|ui| {
                ui.set_width(width.max(1.0));

                // Beside a lesson's text, a small screen needs its height for the proof more than for Undo.
                let is_toolbar_first = is_wide || editor.setup.freedom.structure;
                if is_toolbar_first {
                    controls::show_toolbar(ui, editor, actions);
                }
                lanes::show(ui, editor, actions);
                show_verdicts(ui, editor, actions);
                if !is_toolbar_first {
                    controls::show_toolbar(ui, editor, actions);
                }
            });
        });
        ui.add_space(spacing::WIDE_GAP);
    });
}

fn show_verdicts(ui: &mut Ui, editor: &HistoryEditor, actions: &mut Vec<Action>) {
    if ui.available_width() < MIN_TWO_COLUMN_WIDTH {
        models::show(ui, editor, actions);
        ui.add_space(spacing::TIGHT_GAP);
        return proof::show(ui, editor, actions);
    }

    ui.add_space(spacing::WIDE_GAP);
    ui.horizontal_top(|ui| {
        let size = vec2(MODELS_WIDTH, 0.0);
        ui.allocate_ui_with_layout(size, Layout::top_down(Align::Min), |ui| {
            models::show(ui, editor, actions)
        });
        ui.add_space(spacing::WIDE_GAP);
        ui.vertical(|ui| proof::show(ui, editor, actions));
    });
}
