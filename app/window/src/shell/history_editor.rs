//! The layouts of the history editor: on its own page, and beside the text of a lesson's step.

use actions::Action;
use drawing::theme;
use eframe::egui::{CentralPanel, Margin, Panel, Ui};

use super::{App, WidthClass};
use crate::panels::history_editor;
use crate::panels::learning::lesson;

/// The width of the step's text, and the most that it takes of a narrow window.
const TEXT_COLUMN_WIDTH: f32 = 400.0;
const MAX_TEXT_WIDTH_FRACTION: f32 = 0.42;
const TEXT_MARGIN: Margin = Margin { left: 24, right: 20, top: 20, bottom: 10 };
/// The text's share of a phone's height.
const SHEET_HEIGHT_FRACTION: f32 = 0.3;

impl App {
    /// Shows the window with the editor that [`state::State::shown_history_editor`] returns.
    pub(super) fn history_editor_layout_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let is_phone = WidthClass::from_width(ui.available_width()) == WidthClass::Phone;
        if self.state.shown_history_page().is_some() {
            history_editor::page::show_bar(ui, is_phone, actions);
        } else if !self.panel_states.hides_spoilers {
            self.top_bar_ui(ui, is_phone, actions);
            self.history_step_text_ui(ui, is_phone, actions);
        }

        let Some(editor) = self.state.shown_history_editor() else { return };
        let frame = theme::canvas_background_frame(ui);
        CentralPanel::default().frame(frame).show(ui, |ui| history_editor::show(ui, editor, actions));
    }

    fn history_step_text_ui(&self, ui: &mut Ui, is_phone: bool, actions: &mut Vec<Action>) {
        let Some(open) = &self.state.lesson else { return };
        if is_phone {
            let height = (ui.available_height() * SHEET_HEIGHT_FRACTION).round();
            let sheet = Panel::bottom("history text").exact_size(height).resizable(false);
            let frame = theme::panel_frame(ui).inner_margin(Margin::symmetric(16, 8));
            sheet
                .frame(frame)
                .show(ui, |ui| lesson::show_lesson_in_bottom_sheet(ui, &self.state, open, actions));
        } else {
            let width = TEXT_COLUMN_WIDTH.min(ui.available_width() * MAX_TEXT_WIDTH_FRACTION).floor();
            let column = Panel::left("scene text").exact_size(width).resizable(false);
            let frame = theme::panel_frame(ui).inner_margin(TEXT_MARGIN);
            column.frame(frame).show(ui, |ui| self.lesson_column_ui(ui, actions));
        }
    }
}
