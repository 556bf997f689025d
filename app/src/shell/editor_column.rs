//! The right column of a lab that runs the learner's program: the editor, and below it the log or one of the side panels.
//! The editor stays in place whatever is selected.

use eframe::egui::{CentralPanel, Frame, Margin, Panel, Rect, Ui, UiBuilder, pos2, vec2};

use super::divider::resize_handle_ui;
use super::stage::TimeBar;
use super::{App, scrollable_tab_ui, with_clipped_ui};
use crate::action::{RunEdit, SidePanelTab, UiAction, ViolationSearchAction};
use crate::command::Command;
use crate::icons::Icon;
use crate::theme::{self, spacing};
use crate::widgets;

/// The editor column's default share of the window's width. Beside a lesson, it gets at most the second share of what is left.
const EDITOR_WIDTH_FRACTIONS: [f32; 2] = [0.5, 0.58];
/// The minimum width of the editor column, in points, however far its edge is dragged.
const MIN_EDITOR_WIDTH: f32 = 300.0;
/// The width, in points, that widening the editor column must leave for the cluster diagram.
const MIN_CENTER_WIDTH: f32 = 220.0;
/// The minimum window width, in points, at which a lesson gets its own column next to the editor. In a narrower window it is a
/// tab below the editor.
pub(super) const LESSON_COLUMN_WIDTH_BREAKPOINT: f32 = 1_000.0;
/// The default height of the pane below the editor, as a fraction of the column's height: first when it shows the log, then when
/// it shows any other tab.
const DEFAULT_LOWER_PANE_HEIGHT_FRACTIONS: [f32; 2] = [0.3, 0.48];
/// The width that the playback controls and a short time axis need, in points.
const MIN_TIME_BAR_WIDTH: f32 = 430.0;
/// The width, in points, that the stage needs in order to show the result of a test.
const MIN_RESULT_WIDTH: f32 = 380.0;
const MIN_EDITOR_HEIGHT: f32 = 170.0;

/// The editor column's width and the height of its lower pane, as dragged by the user. `None` means the default size.
#[derive(Default)]
pub(super) struct EditorColumnSizes {
    width: Option<f32>,
    /// The heights, in points, to which the user has dragged the pane below the editor: `[for the Log tab, for any other tab]`.
    /// `None` means the default height.
    lower_pane_heights: [Option<f32>; 2],
    /// Whether the user has unfolded the log.
    is_log_open: bool,
}

impl App {
    /// Shows the editor column on the right and the stage beside it. If `has_lesson_tab` is true, the lesson appears as a
    /// tab below the editor because it has no column of its own.
    pub(super) fn editor_layout_ui(
        &mut self,
        ui: &mut Ui,
        has_lesson_tab: bool,
        actions: &mut Vec<UiAction>,
    ) -> TimeBar {
        let available = ui.available_rect_before_wrap();
        let [of_window, of_rest] = EDITOR_WIDTH_FRACTIONS;
        let default = (ui.ctx().content_rect().width() * of_window).min(available.width() * of_rest);
        // An external program has no source to show, so the cluster and its picture get the room.
        let is_external = self.state.playback.run().has_external_program();
        let default = if is_external { MIN_EDITOR_WIDTH } else { default.max(spacing::MIN_EDITOR_WIDTH) };
        let width = self.panel_states.editor_column_sizes.width.unwrap_or(default);
        let width = width.min(available.width() - MIN_CENTER_WIDTH).max(MIN_EDITOR_WIDTH).round();
        // The editor has the full height, unless the time bar needs the room below it.
        let bar = (available.width() - width < MIN_TIME_BAR_WIDTH).then(|| self.reserve_time_bar(ui));
        let available = ui.available_rect_before_wrap();
        // A test's result takes the picture's place if there is room, so that the editor keeps its height.
        let has_result = self.is_result_open()
            && available.width() - width >= MIN_RESULT_WIDTH
            && self.state.beside.is_none()
            && self.panel_states.language_reference_opened_in_run.is_none();
        let frame = Frame::new().fill(theme::palette(ui).panel);
        Panel::right("workbench").exact_size(width).resizable(false).frame(frame).show(ui, |ui| {
            self.editor_column_ui(ui, has_lesson_tab, has_result, actions);
        });
        let bar = bar.unwrap_or_else(|| self.reserve_time_bar(ui));
        if self.panel_states.language_reference_opened_in_run.is_some() {
            self.language_reference_ui(ui);
        } else {
            self.central_stage_ui(
                ui,
                has_result || !has_lesson_tab && self.is_story_beside_editor(),
                actions,
            );
        }
        // The divider comes last, so that it lies above the canvas.
        let edge = available.right() - width;
        let line = Rect::from_x_y_ranges(edge..=edge, available.y_range());
        resize_handle_ui(
            ui,
            "Resize the editor",
            line,
            width,
            &mut self.panel_states.editor_column_sizes.width,
        );
        bar
    }

    /// Whether the open panel is the verdict or the search for a violation.
    pub(super) fn is_result_open(&self) -> bool {
        matches!(self.state.saved.layout.tab, SidePanelTab::ViolationSearch | SidePanelTab::Verdict)
    }

    /// Whether a link's story takes the picture's place, because the editor is the side column.
    pub(super) fn is_story_beside_editor(&self) -> bool {
        let state = &self.state;
        let has_story = state.lesson.is_none() && state.beside.is_none() && state.visible_summary().is_some();
        has_story && state.has_editor() && state.is_inspector_shown()
    }

    /// Shows the narrow bar that replaces a hidden editor, with a button that reopens it.
    pub(super) fn collapsed_editor_ui(ui: &mut Ui, actions: &mut Vec<UiAction>) {
        let frame = Frame::new().fill(theme::palette(ui).panel).inner_margin(Margin::symmetric(2, 8));
        let width = theme::control_height(ui) + 6.0;
        Panel::right("rail").exact_size(width).resizable(false).frame(frame).show(ui, |ui| {
            if widgets::icon_button(ui, Icon::ChevronLeft, "Show the program", "").clicked() {
                actions.push(UiAction::ShowTab(SidePanelTab::CodeEditor));
            }
        });
    }

    fn editor_column_ui(
        &mut self,
        ui: &mut Ui,
        has_lesson_tab: bool,
        is_result_on_stage: bool,
        actions: &mut Vec<UiAction>,
    ) {
        let whole = ui.max_rect();
        ui.expand_to_include_rect(whole);
        let layout = &self.state.saved.layout;
        let active_tab = if has_lesson_tab && layout.sheet == SidePanelTab::Lesson {
            SidePanelTab::Lesson
        } else if is_result_on_stage || layout.tab == SidePanelTab::Inspector && !layout.drawer {
            SidePanelTab::CodeEditor
        } else {
            layout.tab
        };
        let kind = usize::from(active_tab != SidePanelTab::CodeEditor);
        let header = theme::control_height(ui) + spacing::STANDARD_GAP;
        let sizes = &self.panel_states.editor_column_sizes;
        let share = match active_tab {
            _ if !self.state.is_program_editable() => 1.0,
            SidePanelTab::CodeEditor if !sizes.is_log_open => 0.0,
            _ => DEFAULT_LOWER_PANE_HEIGHT_FRACTIONS[kind],
        };
        let height = sizes.lower_pane_heights[kind].unwrap_or(whole.height() * share);
        let height = height.min(whole.height() - MIN_EDITOR_HEIGHT).max(header).round();
        let (upper, lower) = whole.split_top_bottom_at_y(whole.bottom() - height);
        let margin = vec2(12.0, 0.0);
        with_clipped_ui(ui, upper, "editor", |ui| {
            let inner = upper.shrink2(margin).with_min_y(upper.top() + spacing::STANDARD_GAP);
            let ui = &mut ui.new_child(UiBuilder::new().max_rect(inner));
            self.panel_states.code_editor.show_editor(ui, &self.state, false, actions);
        });
        self.save_editor_draft_if_changed();
        ui.painter().hline(whole.x_range(), lower.top(), theme::divider_stroke(ui));
        let (tabs, body) = lower.shrink2(margin).split_top_bottom_at_y(lower.top() + header);
        let tabs = tabs.with_min_y(tabs.top() + spacing::TIGHT_GAP);
        with_clipped_ui(ui, tabs, "pane tabs", |ui| {
            self.lower_pane_tabs_ui(ui, active_tab, has_lesson_tab, actions)
        });
        if body.height() >= 1.0 {
            with_clipped_ui(ui, body, "pane", |ui| match active_tab {
                SidePanelTab::CodeEditor => self.panel_states.code_editor.show_log(ui, &self.state, actions),
                SidePanelTab::Lesson if self.state.lesson.is_some() => {
                    self.side_panel_tab_ui(ui, active_tab, actions)
                }
                _ => scrollable_tab_ui(ui, (active_tab, self.state.run_navigation_index()), |ui| {
                    self.side_panel_tab_ui(ui, active_tab, actions)
                }),
            });
        }
        let line = Rect::from_min_max(lower.left_top(), pos2(lower.right(), lower.top()));
        resize_handle_ui(
            ui,
            "Resize the pane below the editor",
            line,
            height,
            &mut self.panel_states.editor_column_sizes.lower_pane_heights[kind],
        );
    }

    fn lower_pane_tabs_ui(
        &mut self,
        ui: &mut Ui,
        active_tab: SidePanelTab,
        has_lesson_tab: bool,
        actions: &mut Vec<UiAction>,
    ) {
        let state = &self.state;
        // A tab for tests that are already open beside the editor would do nothing.
        let can_open_tests = state.search.latest_search().is_some()
            && (has_lesson_tab || state.saved.layout.tab != SidePanelTab::ViolationSearch);
        let mut tabs = vec![
            (SidePanelTab::Lesson, if state.lesson.is_some() { "Lesson" } else { "Story" }, has_lesson_tab),
            (SidePanelTab::CodeEditor, "Log", true),
            (SidePanelTab::Inspector, "Inspector", state.lesson_allows_ui_element("inspector")),
            (SidePanelTab::ViolationSearch, "Tests", can_open_tests),
            (SidePanelTab::Verdict, "Verdict", false),
            (SidePanelTab::Commands, "Commands", false),
            (SidePanelTab::Settings, "Settings", false),
            (SidePanelTab::ClientRequests, "Client", false),
            (SidePanelTab::Comparison, "Side by side", false),
        ];
        tabs.retain(|(tab, _, is_listed)| *is_listed || *tab == active_tab);
        let names: Vec<&str> = tabs.iter().map(|(_, name, _)| *name).collect();
        let current = tabs.iter().position(|(tab, ..)| *tab == active_tab).unwrap_or(0);
        if let Some(pressed) = widgets::tab_bar(ui, &names, current) {
            if tabs[pressed].0 == SidePanelTab::CodeEditor {
                let sizes = &mut self.panel_states.editor_column_sizes;
                (sizes.is_log_open, sizes.lower_pane_heights[0]) =
                    (!sizes.is_log_open || pressed != current, None);
            }
            actions.push(UiAction::ShowTab(tabs[pressed].0));
        }
    }

    /// Saves the editor's text as a draft if the user changed it in this frame.
    pub(super) fn save_editor_draft_if_changed(&mut self) {
        if let Some(text) = self.panel_states.code_editor.take_edited_program_text() {
            self.state.save_program_draft(&text);
        }
    }

    /// Shows the language reference in the remaining space.
    pub(super) fn language_reference_ui(&mut self, ui: &mut Ui) {
        let frame = theme::panel_frame(ui).inner_margin(Margin { left: 16, right: 10, top: 8, bottom: 0 });
        CentralPanel::default().frame(frame).show(ui, |ui| {
            if self.panel_states.language_reference.show(ui) {
                self.panel_states.language_reference_opened_in_run = None;
                ui.ctx().request_repaint();
            }
        });
    }

    /// Opens the language reference if `action` asks for it, and closes it if `action` shows something that the reference
    /// would cover.
    pub(super) fn update_language_reference_visibility(&mut self, action: &UiAction) {
        match action {
            UiAction::Window(Command::ShowRhaiReference) => {
                self.panel_states
                    .language_reference
                    .select(self.panel_states.code_editor.language(&self.state));
                self.panel_states.language_reference_opened_in_run = Some(self.state.run_navigation_index());
                self.state.page = None;
            }
            UiAction::Edit(RunEdit::Code(_))
            | UiAction::Search(
                ViolationSearchAction::StartSearch
                | ViolationSearchAction::PlayFoundRun
                | ViolationSearchAction::OpenFoundRun,
            )
            | UiAction::Lesson(_)
            | UiAction::Open(Some(_))
            | UiAction::Window(
                Command::GoHome
                | Command::BrowseLabs
                | Command::BrowseLessons
                | Command::ShowFailureGallery
                | Command::StartPresentation,
            ) => {
                self.panel_states.language_reference_opened_in_run = None;
            }
            _ => {}
        }
    }
}
