//! The layouts of a scene: its figures, the text of the lesson or the story, and a slim bar of controls.

mod board_figure;
mod cluster_figure;
mod ending;
mod figures;
mod header;
mod lists_figure;

use actions::within::Within;
use actions::{Action, SidePanelTab};
use drawing::theme::{self, spacing};
use eframe::egui::{CentralPanel, Frame, Margin, Panel, Rect, ScrollArea, Ui, vec2};

use super::divider::resize_handle_ui;
use super::{App, WidthClass, is_short_landscape, scrollable_tab_ui, with_clipped_ui};
use crate::panels::failures::verdict;
use crate::panels::learning::lesson;
use crate::panels::problems::puzzle;
use crate::panels::workbench::scene_bar::{self, BarContents};
use crate::panels::workbench::{moves, selection_card};
pub(super) use figures::SceneViews;

/// The width of the text column, in points. It gives lines of about 45 characters.
pub(super) const TEXT_COLUMN_WIDTH: f32 = 400.0;
/// The width of the column beside the board in free play, which has only the list of moves.
const MOVES_COLUMN_WIDTH: f32 = 264.0;
/// The most that the text takes of a narrow window's width.
pub(super) const MAX_TEXT_WIDTH_FRACTION: f32 = 0.42;
pub(super) const TEXT_MARGIN: Margin = Margin { left: 24, right: 20, top: 20, bottom: 10 };
const BAR_HEIGHT: f32 = 52.0;
/// The height of the bar between the figure and the text on a phone.
const PHONE_BAR_HEIGHT: f32 = spacing::TOUCH_CONTROL_HEIGHT + 4.0;
/// The text's share of a phone's height, and the share to which it may grow to show all the choices of a question.
const SHEET_HEIGHT_FRACTIONS: [f32; 2] = [0.36, 0.56];
/// The text's share once the learner is making a lesson's moves, when it has only the goal and its controls.
const MOVES_GOAL_HEIGHT_FRACTION: f32 = 0.27;
/// The height of the list of moves on a phone in free play.
const MOVES_SHEET_HEIGHT: f32 = 76.0;
/// Dragging the line between a phone's figure and its text leaves each this much height.
const MIN_PANE_HEIGHT: f32 = 120.0;

impl App {
    /// Where the last frame painted the scene's figures and their titles, or `None` if it showed no scene.
    pub fn scene_rect(&self) -> Option<Rect> {
        self.panel_states.scene.rect
    }

    /// Shows the window with a scene on the stage. Returns the height of the controls at the bottom.
    pub(super) fn scene_layout_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) -> f32 {
        let size = ui.available_size();
        if is_short_landscape(size) {
            self.landscape_scene_ui(ui, actions);
        } else if WidthClass::from_width(size.x) == WidthClass::Phone {
            self.phone_scene_ui(ui, actions);
        } else {
            self.desktop_scene_ui(ui, actions);
        }
        BAR_HEIGHT
    }

    fn desktop_scene_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        self.top_bar_ui(ui, false, actions);
        let bar_height = self.scene_bar_height(BAR_HEIGHT);

        let width = if self.is_free_board() { MOVES_COLUMN_WIDTH } else { TEXT_COLUMN_WIDTH };
        let width = width.min(ui.available_width() * MAX_TEXT_WIDTH_FRACTION).floor();
        let column = Panel::left("scene text").exact_size(width).resizable(false);
        column.frame(theme::panel_frame(ui).inner_margin(TEXT_MARGIN)).show(ui, |ui| {
            if self.state.lesson.is_some() {
                self.lesson_column_ui(ui, actions);
            } else {
                run::on_demand::call(|| self.story_text_ui(ui, actions));
            }
        });

        CentralPanel::default().frame(theme::canvas_background_frame(ui)).show(ui, |ui| {
            let (stage, bar) = ui.max_rect().split_top_bottom_at_y(ui.max_rect().bottom() - bar_height);
            self.scene_ui(ui, stage, actions);
            self.scene_bar_ui(ui, bar, BarContents::for_width(bar.width()), actions);
            self.selection_card_ui(ui, self.panel_states.scene.cluster.rect, stage, actions);
        });
    }

    fn phone_scene_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        self.top_bar_ui(ui, true, actions);
        CentralPanel::default().frame(theme::canvas_background_frame(ui)).show(ui, |ui| {
            let whole = ui.max_rect();
            let height = self.scene_sheet_height(ui, whole.height());
            let (above, sheet) = whole.split_top_bottom_at_y(whole.bottom() - height);
            let (stage, bar) =
                above.split_top_bottom_at_y(above.bottom() - self.scene_bar_height(PHONE_BAR_HEIGHT));

            self.scene_ui(ui, stage, actions);
            self.scene_bar_ui(ui, bar, BarContents::Compact, actions);
            self.scene_sheet_ui(ui, sheet, actions);

            let chosen = &mut self.panel_states.scene.sheet_height;
            resize_handle_ui(ui, "Resize the text", sheet.with_max_y(sheet.top()), height, chosen);
        });
    }

    fn landscape_scene_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        self.landscape_bar_ui(ui, actions);
        CentralPanel::default().frame(Frame::new().fill(theme::palette(ui).canvas)).show(ui, |ui| {
            let (stage, side) = ui.max_rect().split_left_right_at_fraction(1.0 - MAX_TEXT_WIDTH_FRACTION);
            let (bar, sheet) =
                side.split_top_bottom_at_y(side.top() + self.scene_bar_height(PHONE_BAR_HEIGHT));

            self.scene_ui(ui, stage, actions);
            self.scene_bar_ui(ui, bar, BarContents::WithoutPlayback, actions);
            self.scene_sheet_ui(ui, sheet, actions);
            ui.painter().vline(side.left(), side.y_range(), theme::divider_stroke(ui));
        });
    }

    /// The height of the text on a phone. It is the same in every step, so that the figure stays in place, unless a question or
    /// controls need more.
    fn scene_sheet_height(&self, ui: &Ui, available_height: f32) -> f32 {
        let [usual, max] = SHEET_HEIGHT_FRACTIONS.map(|fraction| fraction * available_height);
        let lesson = self.state.lesson.as_ref().filter(|open| {
            // The board needs the height more, and has most of its step's controls.
            let has_controls = open.current_step().has_controls() && !self.state.playback.is_taking_moves();
            open.is_prediction_pending() || has_controls && open.phase() != lessons::StepPhase::Done
        });
        let needed = lesson.and_then(|open| lesson::needed_bottom_sheet_height(ui, open));
        let usual = if self.is_free_board() && !self.state.is_selection_card_shown() {
            MOVES_SHEET_HEIGHT
        } else {
            usual
        };
        let is_making_moves = self.state.lesson.as_ref().is_some_and(|open| {
            open.phase() == lessons::StepPhase::AwaitingLearnerAction
                && self.state.playback.is_taking_moves()
                && open.current_step().goal.is_some()
                && !open.session().is_run_unchanged_this_step(&self.state.playback)
        });
        let usual = if is_making_moves { MOVES_GOAL_HEIGHT_FRACTION * available_height } else { usual };
        let automatic = needed.map_or(usual, |needed| (needed + spacing::WIDE_GAP).within(usual, max));

        let limit = available_height - PHONE_BAR_HEIGHT - MIN_PANE_HEIGHT;
        let dragged = self.panel_states.scene.sheet_height;
        dragged.map_or(automatic, |height| height.within(MIN_PANE_HEIGHT, limit)).round()
    }

    /// Shows the text in a small window. The selection's card takes its place, because it would cover the whole figure.
    fn scene_sheet_ui(&mut self, ui: &mut Ui, rect: Rect, actions: &mut Vec<Action>) {
        ui.painter().rect_filled(rect, 0.0, theme::palette(ui).panel);
        ui.painter().hline(rect.x_range(), rect.top(), theme::divider_stroke(ui));
        with_clipped_ui(ui, rect.shrink2(vec2(spacing::WIDE_GAP, spacing::STANDARD_GAP)), "sheet", |ui| {
            let Self { state, panel_states, .. } = self;
            if state.is_selection_card_shown() {
                ScrollArea::vertical().id_salt("card").auto_shrink(false).show(ui, |ui| {
                    selection_card::show(ui, state, &mut panel_states.card_request_form, actions)
                });
            } else if let Some(open) = &state.lesson {
                lesson::show_lesson_in_bottom_sheet(ui, state, open, actions);
            } else {
                run::on_demand::call(|| self.story_text_ui(ui, actions));
            }
        });
    }

    /// Whether the board has no task, verdict or check beside it.
    fn is_free_board(&self) -> bool {
        let has_result = self.state.is_inspector_shown() && self.is_result_open();
        self.state.is_board_shown()
            && self.state.assignment.is_none()
            && !has_result
            && !self.state.is_order_column_shown()
    }

    /// Shows the text outside a lesson: the verdict or the search if the learner has opened it, or else what goes with the board,
    /// or else a link's summary.
    fn story_text_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        if self.state.is_inspector_shown() && self.is_result_open() {
            self.side_panel_ui(ui, ui.available_width(), actions);
        } else if self.state.is_order_column_shown() {
            self.panel_states.orders.show_column(ui, &self.state, actions);
        } else if self.state.is_board_shown() {
            match &self.state.assignment {
                Some(open) => puzzle::show_board_column(ui, &self.state, open, actions),
                None => moves::show_column(ui, &self.state, theme::is_touch_mode(ui), actions),
            }
        } else if self.state.visible_summary().is_some() {
            self.lesson_column_ui(ui, actions);
        } else {
            scrollable_tab_ui(ui, (SidePanelTab::Verdict, self.state.run_navigation_index()), |ui| {
                verdict::show_verdict_panel(ui, &self.state, actions)
            });
        }
    }

    /// Returns `usual`, or 0 if the scene has no bar. A newcomer's lists have none until the lesson reveals the time.
    fn scene_bar_height(&self, usual: f32) -> f32 {
        let shows_lists = self.state.scene().and_then(lists_figure::spec_of).is_some();
        let is_too_early = self.state.is_beginner_mode() && !self.state.lesson_allows_ui_element("time");
        if shows_lists && is_too_early { 0.0 } else { usual }
    }

    fn scene_bar_ui(&self, ui: &mut Ui, rect: Rect, contents: BarContents, actions: &mut Vec<Action>) {
        if !rect.is_positive() {
            return;
        }
        ui.painter().hline(rect.x_range(), rect.top(), theme::divider_stroke(ui));
        let margin = if contents == BarContents::Full { spacing::WIDE_GAP } else { spacing::STANDARD_GAP };
        with_clipped_ui(ui, rect.shrink2(vec2(margin, 0.0)), "scene bar", |ui| {
            match self.state.move_table() {
                Some(_) => run::on_demand::call(|| moves::show_bar(ui, &self.state, contents, actions)),
                None => scene_bar::show(ui, &self.state, contents, actions),
            }
        });
    }
}
