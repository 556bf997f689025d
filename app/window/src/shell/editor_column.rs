//! The right column of a lab that runs the learner's program: the editor, and below it any panel that has no room on the stage.
//! The editor stays in place whatever is selected.

use actions::command::MenuCommand;
use actions::icon::Icon;
use actions::{Action, RunEdit, SidePanelTab, ViolationSearchAction};
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{CentralPanel, Frame, Margin, Panel, Rect, Ui, UiBuilder, pos2, vec2};

use super::divider::resize_handle_ui;
use super::side_panel::tab_title;
use super::stage::TimeBar;
use super::{App, scrollable_tab_ui, with_clipped_ui};

/// The editor column's default share of the window's width. Beside a lesson, it gets at most the second share of what is left.
const EDITOR_WIDTH_FRACTIONS: [f32; 2] = [0.5, 0.58];
/// The same for an SQL script, whose picture needs more room.
const SCRIPT_WIDTH_FRACTIONS: [f32; 2] = [0.42, 0.5];
/// The minimum width of the editor column, in points, however far its edge is dragged.
const MIN_EDITOR_WIDTH: f32 = 300.0;
/// The width, in points, that widening the editor column must leave for the cluster diagram.
const MIN_CENTER_WIDTH: f32 = 220.0;
/// The minimum window width, in points, at which a lesson gets its own column next to the editor. In a narrower window it is a
/// tab below the editor.
pub(super) const LESSON_COLUMN_WIDTH_BREAKPOINT: f32 = 1_000.0;
/// The default height of the pane below the editor, as a fraction of the column's height.
const LOWER_PANE_HEIGHT_FRACTION: f32 = 0.48;
/// The width that the playback controls and a short time axis need, in points.
const MIN_TIME_BAR_WIDTH: f32 = 430.0;
/// The width, in points, that the stage needs in order to show a panel, such as the result of a test.
const MIN_PANEL_WIDTH: f32 = 380.0;
const MIN_EDITOR_HEIGHT: f32 = 170.0;

/// The editor column's width and the height of its lower pane, as dragged by the user. `None` means the default size.
#[derive(Default)]
pub(super) struct EditorColumnSizes {
    width: Option<f32>,
    lower_pane_height: Option<f32>,
}

impl App {
    /// Shows the editor column on the right and the stage beside it. If `has_lesson_tab` is true, the lesson appears as a
    /// tab below the editor because it has no column of its own.
    pub(super) fn editor_layout_ui(
        &mut self,
        ui: &mut Ui,
        has_lesson_tab: bool,
        actions: &mut Vec<Action>,
    ) -> TimeBar {
        let available = ui.available_rect_before_wrap();
        let [of_window, of_rest] =
            if self.state.lab().runs_sql() { SCRIPT_WIDTH_FRACTIONS } else { EDITOR_WIDTH_FRACTIONS };
        let default = (ui.ctx().content_rect().width() * of_window).min(available.width() * of_rest);
        // An external program has no source to show, so the cluster and its picture get the room.
        let is_external = self.state.playback.run().has_external_program();
        let default = if is_external { MIN_EDITOR_WIDTH } else { default.max(spacing::MIN_EDITOR_WIDTH) };
        let width = self.panel_states.editor_column_sizes.width.unwrap_or(default);
        let width = width.min(available.width() - MIN_CENTER_WIDTH).max(MIN_EDITOR_WIDTH).round();
        // The editor has the full height, unless the time bar needs the room below it.
        let bar = (available.width() - width < MIN_TIME_BAR_WIDTH).then(|| self.reserve_time_bar(ui));
        let available = ui.available_rect_before_wrap();
        // A panel takes the picture's place if there is room, so that the editor keeps its height.
        let is_panel_on_stage = self.panel_beside_editor().is_some()
            && available.width() - width >= MIN_PANEL_WIDTH
            && self.state.beside.is_none()
            && self.panel_states.language_reference_opened_in_run.is_none();
        let frame = Frame::new().fill(theme::palette(ui).panel);
        Panel::right("workbench").exact_size(width).resizable(false).frame(frame).show(ui, |ui| {
            self.editor_column_ui(ui, has_lesson_tab, is_panel_on_stage, actions);
        });
        let bar = bar.unwrap_or_else(|| self.reserve_time_bar(ui));
        if self.panel_states.language_reference_opened_in_run.is_some() {
            self.language_reference_ui(ui);
        } else {
            self.central_stage_ui(
                ui,
                is_panel_on_stage || !has_lesson_tab && self.is_story_beside_editor(),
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

    /// The panel that is open in addition to the editor.
    pub(super) fn panel_beside_editor(&self) -> Option<SidePanelTab> {
        let layout = &self.state.saved.layout;
        let is_closed = layout.tab == SidePanelTab::Inspector && !layout.drawer;
        Some(layout.tab).filter(|tab| *tab != SidePanelTab::CodeEditor && !is_closed)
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
    pub(super) fn collapsed_editor_ui(ui: &mut Ui, actions: &mut Vec<Action>) {
        let frame = Frame::new().fill(theme::palette(ui).panel).inner_margin(Margin::symmetric(2, 8));
        let width = theme::control_height(ui) + 6.0;
        Panel::right("rail").exact_size(width).resizable(false).frame(frame).show(ui, |ui| {
            if widgets::icon_button(ui, Icon::ChevronLeft, "Show the program", "").clicked() {
                actions.push(Action::ShowTab(SidePanelTab::CodeEditor));
            }
        });
    }

    fn editor_column_ui(
        &mut self,
        ui: &mut Ui,
        has_lesson_tab: bool,
        is_panel_on_stage: bool,
        actions: &mut Vec<Action>,
    ) {
        let whole = ui.max_rect();
        ui.expand_to_include_rect(whole);
        let open_panel = self.panel_beside_editor();
        let shown = match open_panel.filter(|_| !is_panel_on_stage) {
            _ if has_lesson_tab && self.state.saved.layout.sheet == SidePanelTab::Lesson => {
                Some(SidePanelTab::Lesson)
            }
            panel => panel,
        };
        let has_tests = self.state.has_tests_tab();
        let listed = [(SidePanelTab::Lesson, has_lesson_tab), (SidePanelTab::ViolationSearch, has_tests)];
        let mut tabs: Vec<SidePanelTab> =
            listed.into_iter().filter_map(|(tab, is_listed)| is_listed.then_some(tab)).collect();
        tabs.extend(shown.filter(|tab| !tabs.contains(tab)));
        let header = if tabs.is_empty() { 0.0 } else { theme::control_height(ui) + spacing::STANDARD_GAP };
        let share = if self.state.is_program_editable() { LOWER_PANE_HEIGHT_FRACTION } else { 1.0 };
        let height =
            self.panel_states.editor_column_sizes.lower_pane_height.unwrap_or(whole.height() * share);
        let height =
            shown.map_or(header, |_| height.min(whole.height() - MIN_EDITOR_HEIGHT).max(header).round());
        let (upper, lower) = whole.split_top_bottom_at_y(whole.bottom() - height);
        let margin = vec2(12.0, 0.0);
        with_clipped_ui(ui, upper, "editor", |ui| {
            let inner = upper.shrink2(margin).with_min_y(upper.top() + spacing::STANDARD_GAP);
            let ui = &mut ui.new_child(UiBuilder::new().max_rect(inner));
            self.panel_states.code_editor.show_editor(ui, &self.state, false, actions);
        });
        self.save_editor_draft_if_changed();
        if tabs.is_empty() {
            return;
        }
        ui.painter().hline(whole.x_range(), lower.top(), theme::divider_stroke(ui));
        let (head, body) = lower.shrink2(margin).split_top_bottom_at_y(lower.top() + header);
        with_clipped_ui(ui, head.with_min_y(head.top() + spacing::TIGHT_GAP), "pane tabs", |ui| {
            let titles: Vec<&str> = tabs.iter().map(|tab| tab_title(*tab, &self.state)).collect();
            let active = tabs.iter().position(|tab| Some(*tab) == shown.or(open_panel)).unwrap_or(tabs.len());
            actions.extend(widgets::tab_bar(ui, &titles, active).map(|index| Action::ShowTab(tabs[index])));
        });
        let Some(tab) = shown else { return };
        with_clipped_ui(ui, head.with_min_x(head.right() - header), "close pane", |ui| {
            if widgets::icon_button(ui, Icon::ChevronDown, "Fold this pane", "").clicked() {
                actions.push(Action::ShowTab(SidePanelTab::CodeEditor));
            }
        });
        with_clipped_ui(ui, body, "pane", |ui| match tab {
            SidePanelTab::Lesson if self.state.lesson.is_some() => self.side_panel_tab_ui(ui, tab, actions),
            _ => scrollable_tab_ui(ui, (tab, self.state.run_navigation_index()), |ui| {
                self.side_panel_tab_ui(ui, tab, actions)
            }),
        });
        let line = Rect::from_min_max(lower.left_top(), pos2(lower.right(), lower.top()));
        let chosen = &mut self.panel_states.editor_column_sizes.lower_pane_height;
        resize_handle_ui(ui, "Resize the pane below the editor", line, height, chosen);
    }

    /// Saves the editor's text as a draft, and the name of its open file, if they changed in this frame.
    pub(super) fn save_editor_draft_if_changed(&mut self) {
        if let Some(text) = self.panel_states.code_editor.take_edited_program_text() {
            self.state.save_program_draft(&text);
        }
        if let Some(name) = self.panel_states.code_editor.take_opened_file() {
            self.state.save_open_file(name);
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
    pub(super) fn update_language_reference_visibility(&mut self, action: &Action) {
        match action {
            Action::Menu(MenuCommand::ShowRhaiReference) => {
                self.panel_states
                    .language_reference
                    .select(self.panel_states.code_editor.language(&self.state));
                self.panel_states.language_reference_opened_in_run = Some(self.state.run_navigation_index());
                self.state.overlay = None;
            }
            Action::Edit(RunEdit::Code(_))
            | Action::Search(
                ViolationSearchAction::StartSearch
                | ViolationSearchAction::PlayFoundRun
                | ViolationSearchAction::OpenFoundRun,
            )
            | Action::Lesson(_)
            | Action::Navigate(_)
            | Action::Open(_)
            | Action::Menu(
                MenuCommand::GoHome
                | MenuCommand::BrowseLabs
                | MenuCommand::BrowseLessons
                | MenuCommand::ShowFailureGallery
                | MenuCommand::StartPresentation,
            ) => {
                self.panel_states.language_reference_opened_in_run = None;
            }
            _ => {}
        }
    }
}
