//! The panels that the user opens on demand, such as the inspector, the verdict and the settings.

use actions::command;
use actions::icon::Icon;
use actions::{Action, SidePanelTab, ViolationSearchAction};
use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::{Align, Layout, ScrollArea, Ui, UiBuilder, vec2};
use state::State;

use super::App;
use crate::panels::failures::{run_summary, verdict, violation_search};
use crate::panels::learning::lesson;
use crate::panels::problems::named_tests;
use crate::shell::cluster_views::{
    preferred_lab_view_height, preferred_timeline_height, timeline_ui, view_ui,
};

impl App {
    /// Shows the open panel, at most `max_width` points wide, below a button that closes it.
    pub(super) fn side_panel_ui(&mut self, ui: &mut Ui, max_width: f32, actions: &mut Vec<Action>) {
        ui.with_layout(Layout::right_to_left(Align::Min), |ui| self.close_button_ui(ui, actions));
        self.open_tab_ui(ui, max_width, actions);
    }

    /// Shows the open panel where it is short of height. Its buttons go beside it, and one of them expands it over the cluster.
    pub(super) fn panel_below_cluster_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let whole = ui.available_rect_before_wrap();
        let (body, buttons) = whole.split_left_right_at_x(whole.right() - theme::control_height(ui));
        let buttons = &mut ui.new_child(UiBuilder::new().id_salt("buttons").max_rect(buttons));
        self.close_button_ui(buttons, actions);
        let (icon, label) = match self.panel_states.is_panel_expanded {
            true => (Icon::ChevronDown, "Show the cluster"),
            false => (Icon::ChevronUp, "Expand this panel"),
        };
        if widgets::icon_button(buttons, icon, label, "").clicked() {
            self.panel_states.is_panel_expanded ^= true;
            ui.ctx().request_repaint();
        }
        let body = body.with_max_x(body.right() - spacing::WIDE_GAP);
        self.open_tab_ui(
            &mut ui.new_child(UiBuilder::new().id_salt("body").max_rect(body)),
            body.width(),
            actions,
        );
        // A replay would be hidden behind the panel.
        if actions.iter().any(|it| matches!(it, Action::Search(ViolationSearchAction::PlayFoundRun))) {
            self.panel_states.is_panel_expanded = false;
        }
    }

    fn close_button_ui(&self, ui: &mut Ui, actions: &mut Vec<Action>) {
        if widgets::icon_button(ui, Icon::Close, "Close", "").clicked() {
            if self.state.playback.is_taking_moves() && self.state.shown_scene().is_some() {
                return actions.push(Action::OpenBoard);
            }
            actions.push(if self.state.has_editor() {
                Action::ShowTab(SidePanelTab::CodeEditor)
            } else {
                Action::Menu(command::MenuCommand::ToggleInspector)
            });
        }
    }

    fn open_tab_ui(&mut self, ui: &mut Ui, max_width: f32, actions: &mut Vec<Action>) {
        let tab = self.state.saved.layout.tab;
        scrollable_tab_ui(ui, (tab, self.state.run_navigation_index()), |ui| {
            ui.set_max_width(ui.available_width().min(max_width));
            self.side_panel_tab_ui(ui, tab, actions)
        });
    }

    pub(super) fn side_panel_tab_ui(&mut self, ui: &mut Ui, tab: SidePanelTab, actions: &mut Vec<Action>) {
        let Self { state, panel_states, .. } = self;
        match tab {
            SidePanelTab::Verdict => verdict::show_verdict_panel(ui, state, actions),
            SidePanelTab::Commands => panel_states.commands_panel.show(ui, state, actions),
            SidePanelTab::Settings => panel_states.settings_panel.show(ui, state, actions),
            SidePanelTab::ClientRequests => panel_states.request_form.show(ui, state, actions),
            SidePanelTab::ViolationSearch => match state.test_suite() {
                Some(suite) => run::on_demand::call(|| named_tests::show_list(ui, state, suite, actions)),
                None => violation_search::show_violation_search_panel(ui, state, actions),
            },
            SidePanelTab::CodeEditor => {
                panel_states.code_editor.show(ui, state, actions);
                self.save_editor_draft_if_changed();
            }
            SidePanelTab::Comparison => panel_states.comparison_panel.show(ui, state, actions),
            SidePanelTab::Lesson => {
                if let Some(open) = &state.lesson {
                    lesson::show_lesson_in_bottom_sheet(ui, state, open, actions);
                } else if let Some(telling) = state.visible_summary() {
                    run_summary::show_run_summary_panel(ui, state, telling, actions);
                }
            }
            SidePanelTab::LabSpecificViews => {
                let size = vec2(ui.available_width(), preferred_lab_view_height(state).max(120.0));
                ui.allocate_ui(size, |ui| view_ui(ui, &mut panel_states.lower_panes, state, &[], actions));
            }
            SidePanelTab::Timeline => {
                let least = drawing::timeline::min_height(state.playback.timeline());
                let height = preferred_timeline_height(state).min(ui.available_height()).max(least);
                let size = vec2(ui.available_width(), height);
                ui.allocate_ui(size, |ui| timeline_ui(ui, &mut panel_states.lower_panes, state, actions));
            }
            SidePanelTab::Inspector | SidePanelTab::Cluster => {
                panel_states.inspector.show(ui, state, actions)
            }
        }
    }
}

/// The title of a panel where it is a tab beside others.
pub(super) fn tab_title(tab: SidePanelTab, state: &State) -> &'static str {
    match tab {
        SidePanelTab::Lesson if state.lesson.is_some() => "Lesson",
        SidePanelTab::Lesson => "Story",
        SidePanelTab::Inspector => "Details",
        SidePanelTab::LabSpecificViews => state.view_title(state.active_view_id()),
        SidePanelTab::Timeline => "Timeline",
        SidePanelTab::Verdict => "Verdict",
        SidePanelTab::Commands => "Commands",
        SidePanelTab::Settings => "Settings",
        SidePanelTab::ClientRequests => "Client",
        SidePanelTab::ViolationSearch if state.program_text().is_some() => "Tests",
        SidePanelTab::ViolationSearch => "Break it",
        SidePanelTab::CodeEditor => "Program",
        SidePanelTab::Comparison => "Side by side",
        SidePanelTab::Cluster => "Cluster",
    }
}

/// Shows a side panel's tab in a scroll area. The scroll position is kept per `(tab, run_index)`, so a newly opened run starts at
/// the top. The scroll bar is in the margin so that it does not cover right-aligned values.
pub(super) fn scrollable_tab_ui(
    ui: &mut Ui,
    (tab, run_index): (SidePanelTab, u32),
    add_contents: impl FnOnce(&mut Ui),
) {
    let style = ui.style().clone();
    if tab == SidePanelTab::ViolationSearch {
        theme::keep_scroll_bars_visible(ui);
    }
    let area = ScrollArea::vertical().id_salt((tab, run_index)).auto_shrink(false);
    widgets::scroll_with_bar_in_margin(ui, area, add_contents);
    ui.set_style(style);
}
