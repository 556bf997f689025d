//! The layout of a lesson's exercise, which takes the place of the cluster and the time bar.

use actions::Action;
use drawing::theme;
use eframe::egui::{CentralPanel, Margin, Panel, ScrollArea, Ui};

use super::App;
use super::scene::{MAX_TEXT_WIDTH_FRACTION, TEXT_COLUMN_WIDTH, TEXT_MARGIN};
use crate::panels::learning::{exercise, lesson};

/// In a window at least this wide, the exercise goes beside the step's text. Otherwise it goes below.
const MIN_WIDTH_FOR_TWO_COLUMNS: f32 = 760.0;
const MAX_EXERCISE_WIDTH: f32 = 860.0;
const MARGIN: Margin = Margin { left: 20, right: 16, top: 20, bottom: 8 };

impl App {
    pub(super) fn exercise_layout_ui(&mut self, ui: &mut Ui, is_phone: bool, actions: &mut Vec<Action>) {
        self.top_bar_ui(ui, is_phone, actions);
        let state = &self.state;
        let Some(open) = &state.lesson else { return };
        if ui.available_width() < MIN_WIDTH_FOR_TWO_COLUMNS {
            let frame = theme::panel_frame(ui).inner_margin(Margin::symmetric(16, 8));
            CentralPanel::default()
                .frame(frame)
                .show(ui, |ui| lesson::show_lesson_in_bottom_sheet(ui, state, open, actions));
            return;
        }
        let width = TEXT_COLUMN_WIDTH.min(ui.available_width() * MAX_TEXT_WIDTH_FRACTION).floor();
        let column = Panel::left("scene text").exact_size(width).resizable(false);
        column
            .frame(theme::panel_frame(ui).inner_margin(TEXT_MARGIN))
            .show(ui, |ui| self.lesson_column_ui(ui, actions));
        self.exercise_stage_ui(ui, actions);
    }

    pub(super) fn exercise_stage_ui(&self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let (Some(open), Some(shown)) = (&self.state.lesson, self.state.shown_exercise()) else { return };
        CentralPanel::default().frame(theme::canvas_background_frame(ui).inner_margin(MARGIN)).show(
            ui,
            |ui| {
                ScrollArea::vertical().id_salt(("exercise", open.step_index())).auto_shrink(false).show(
                    ui,
                    |ui| {
                        let width = ui.available_width().min(MAX_EXERCISE_WIDTH);
                        ui.horizontal_top(|ui| {
                            ui.add_space((ui.available_width() - width) / 2.0);
                            ui.vertical(|ui| {
                                ui.set_max_width(width);
                                exercise::show(ui, shown, actions);
                            });
                        });
                    },
                );
            },
        );
    }
}
