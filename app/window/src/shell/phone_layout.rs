//! The layouts for small windows, such as a phone in portrait or landscape: the cluster, and a tabbed sheet with everything else.

use actions::command;
use actions::icon::Icon;
use actions::within::Within;
use actions::{Action, MESSAGES_TAB_ID, RULES_TAB_ID, SidePanelTab};
use drawing::theme::{self, spacing};
use drawing::timeline;
use drawing::widgets;
use drawing::widgets::view_tabs::ViewTabs;
use eframe::egui::{self, Align, CentralPanel, Frame, Layout, Margin, Panel, Rect, Ui, pos2, vec2};
use state::State;

use super::side_panel::tab_title;
use super::{
    App, CRAMPED_LAYOUT_HEIGHT_BREAKPOINT, PHONE_BOTTOM_BAR_HEIGHT, scrollable_tab_ui, with_clipped_ui,
};
use crate::panels::learning::lesson;
use crate::panels::top_bar;
use crate::panels::workbench::{scene_bar, time_controls};
use crate::shell::cluster_views::{
    client_count, preferred_timeline_height, request_strip_ui, timeline_ui, view_ui,
};

/// Which of the cluster diagram and the timeline get their own pane in a small window. Without its own pane, each becomes a tab
/// in the bottom sheet.
#[derive(Clone, Copy)]
struct PanesOutsideBottomSheet {
    has_cluster_pane: bool,
    has_timeline_pane: bool,
}

/// The height of the row of tabs at the top of the bottom sheet, in points.
const SHEET_TAB_ROW_HEIGHT: f32 = spacing::TOUCH_CONTROL_HEIGHT + 4.0;
/// The sum of the margins above and below the bottom sheet's content, in points.
const SHEET_VERTICAL_MARGIN: f32 = 8.0;
/// The minimum height of the cluster diagram on a phone when no timeline is shown below it, in points.
const MIN_CLUSTER_HEIGHT_WITHOUT_TIMELINE: f32 = 210.0;
/// The minimum height of the cluster diagram on a phone when the timeline is shown below it, in points.
const MIN_CLUSTER_HEIGHT_WITH_TIMELINE: f32 = 250.0;
/// The minimum height of the timeline's pane on a phone, in points. With less room, the pane is hidden.
const MIN_TIMELINE_HEIGHT: f32 = 110.0;
/// The available height, in points, above which the cluster diagram gets its own pane on a phone instead of a tab.
const CLUSTER_PANE_HEIGHT_BREAKPOINT: f32 = 260.0;
/// The height of the line above what clients saw, and the height that must remain for everything else, in points.
const REQUESTS_TITLE_HEIGHT: f32 = 24.0;
const MIN_HEIGHT_BESIDE_REQUESTS: f32 = 440.0;
/// The cluster's share of the width in landscape.
const LANDSCAPE_CLUSTER_WIDTH_FRACTION: f32 = 0.54;

impl App {
    pub(super) fn phone_layout_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        self.top_bar_ui(ui, true, actions);
        let bar = Frame::new().fill(theme::palette(ui).raised).inner_margin(Margin::symmetric(16, 0));
        let state = &self.state;
        let plain = state.is_beginner_mode();
        let mut requests_height = 0.0;
        if !plain {
            Panel::bottom("controls")
                .exact_size(PHONE_BOTTOM_BAR_HEIGHT)
                .frame(bar)
                .show(ui, |ui| bottom_bar_ui(ui, state, actions));
            requests_height = self.requests_bar_ui(ui, actions);
        }
        CentralPanel::default().frame(theme::canvas_background_frame(ui)).show(ui, |ui| {
            let whole = ui.max_rect();
            // The editor takes the whole screen, and the cluster becomes a tab.
            let is_editing = self.state.saved.layout.sheet == SidePanelTab::CodeEditor
                && self.state.program_text().is_some();
            let areas = PanesOutsideBottomSheet {
                has_cluster_pane: whole.height() > CLUSTER_PANE_HEIGHT_BREAKPOINT && !is_editing,
                // A newcomer's lesson has no tabs.
                has_timeline_pane: plain && self.state.beside.is_none() && !is_editing,
            };
            if self.state.beside.is_some() && self.is_overview_in_bottom_sheet(areas) {
                return self.bottom_sheet_ui(ui, whole, areas, actions);
            }
            if !areas.has_cluster_pane {
                return self.bottom_sheet_ui(ui, whole, areas, actions);
            }
            // The cluster gives up the room for the requests, as far as it can, so that a node's card still fits the sheet.
            let sheet = self.bottom_sheet_height(ui, whole.height() + requests_height, areas);
            let excess = MIN_CLUSTER_HEIGHT_WITH_TIMELINE - (whole.height() - sheet);
            let sheet = sheet - excess.within(0.0, requests_height);
            let time = if self.state.saved.layout.time && areas.has_timeline_pane {
                let available_height = whole.height() - sheet - MIN_CLUSTER_HEIGHT_WITH_TIMELINE;
                let all = timeline::min_height(self.state.playback.timeline());
                let time = (whole.height() * 0.27)
                    .min(preferred_timeline_height(&self.state))
                    .max(all)
                    .min(available_height);
                if time < MIN_TIMELINE_HEIGHT { 0.0 } else { time }
            } else {
                0.0
            };
            let areas = PanesOutsideBottomSheet { has_timeline_pane: time > 0.0, ..areas };
            let canvas = Rect::from_min_size(whole.min, vec2(whole.width(), whole.height() - time - sheet));
            if self.state.beside.is_some() {
                let both = Rect::from_min_max(whole.min, pos2(whole.right(), canvas.bottom() + time));
                self.side_by_side_ui(ui, both, actions);
                let rect = Rect::from_min_max(both.left_bottom(), whole.max);
                return self.bottom_sheet_ui(ui, rect, areas, actions);
            }
            self.cluster_ui(ui, canvas, actions);
            if time > 0.0 {
                let rect =
                    Rect::from_min_size(pos2(whole.left(), canvas.bottom()), vec2(whole.width(), time));
                ui.painter().hline(rect.x_range(), rect.top(), theme::divider_stroke(ui));
                let Self { state, panel_states, .. } = self;
                with_clipped_ui(ui, rect, "time", |ui| {
                    timeline_ui(ui, &mut panel_states.lower_panes, state, actions)
                });
            }
            let rect = Rect::from_min_max(pos2(whole.left(), canvas.bottom() + time), whole.max);
            self.bottom_sheet_ui(ui, rect, areas, actions);
        });
    }

    /// Shows what clients saw, under a line that says whether the system is answering. Returns the height that it takes.
    fn requests_bar_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) -> f32 {
        let Self { state, panel_states, .. } = self;
        let rows = timeline::client_rows_height(client_count(state));
        // A lesson's text, the editor and the timeline's lanes each need the height.
        let is_crowded = state.lesson.is_some()
            || state.beside.is_some()
            || matches!(state.saved.layout.sheet, SidePanelTab::CodeEditor | SidePanelTab::Timeline)
            || ui.available_height() - rows < MIN_HEIGHT_BESIDE_REQUESTS;
        if rows == 0.0 || is_crowded {
            return 0.0;
        }

        let frame = Frame::new().fill(theme::palette(ui).canvas).inner_margin(Margin::symmetric(16, 0));
        Panel::bottom("requests")
            .exact_size(rows + REQUESTS_TITLE_HEIGHT)
            .resizable(false)
            .frame(frame)
            .show(ui, |ui| {
                let (title, body) =
                    ui.max_rect().split_top_bottom_at_y(ui.max_rect().top() + REQUESTS_TITLE_HEIGHT);
                with_clipped_ui(ui, title, "requests title", |ui| {
                    ui.horizontal_centered(|ui| {
                        match state.service_headline().filter(|_| state.has_split_verdict()) {
                            Some(service) => {
                                let colour = theme::palette(ui).verdict_colour(service.verdict);
                                let text = theme::secondary_text(ui, &service.words).color(colour).strong();
                                if ui.add(egui::Label::new(text).sense(egui::Sense::click())).clicked() {
                                    actions.push(top_bar::service_details_action(state));
                                }
                            }
                            None => drop(ui.label(theme::secondary_text(ui, "What clients saw"))),
                        }
                    });
                });
                with_clipped_ui(ui, body, "requests", |ui| {
                    request_strip_ui(ui, &mut panel_states.lower_panes, state, actions)
                });
            });
        rows + REQUESTS_TITLE_HEIGHT
    }

    pub(super) fn landscape_bar_ui(&self, ui: &mut Ui, actions: &mut Vec<Action>) {
        let frame = Frame::new().fill(theme::palette(ui).panel).inner_margin(Margin::symmetric(12, 0));
        let line = Panel::top("top").exact_size(theme::control_height(ui) + 4.0).frame(frame);
        line.show(ui, |ui| top_bar::show_landscape_phone_bar(ui, &self.state, actions));
        crate::panels::problems::linked_work::show_bar(ui, &self.state, actions);
    }

    /// Shows the layout for a short, wide window: a top bar, the cluster diagram on the left and the tabbed panels on the right.
    pub(super) fn landscape_layout_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        self.landscape_bar_ui(ui, actions);
        CentralPanel::default().frame(theme::canvas_background_frame(ui)).show(ui, |ui| {
            let (left, right) = ui.max_rect().split_left_right_at_fraction(LANDSCAPE_CLUSTER_WIDTH_FRACTION);
            // A plain lesson has no tabs, so its timeline goes below the cluster, except during a question.
            let time = self.state.is_beginner_mode()
                && self.state.saved.layout.time
                && !self.state.is_prediction_pending();
            let (cluster, below) = left.split_top_bottom_at_fraction(if time { 0.5 } else { 1.0 });
            if self.state.beside.is_some() {
                self.side_by_side_ui(ui, left, actions);
            } else {
                self.cluster_ui(ui, cluster, actions);
                if time {
                    let Self { state, panel_states, .. } = self;
                    with_clipped_ui(ui, below, "time", |ui| {
                        timeline_ui(ui, &mut panel_states.lower_panes, state, actions)
                    });
                }
            }
            self.bottom_sheet_ui(
                ui,
                right,
                PanesOutsideBottomSheet { has_cluster_pane: true, has_timeline_pane: false },
                actions,
            );
            ui.painter().vline(right.left(), right.y_range(), theme::divider_stroke(ui));
        });
    }

    /// Whether the phone's bottom sheet is showing the summary that explains a run to someone who opened a link to it. The sheet
    /// then gets extra height.
    fn is_run_summary_in_sheet(&self) -> bool {
        let told = self.state.lesson.is_none() && self.state.visible_summary().is_some();
        told && self.state.saved.layout.sheet == SidePanelTab::Lesson
    }

    /// The height of the bottom sheet on a phone, in points. It grows to fit the current lesson step as long as the cluster
    /// diagram stays visible, so that a question, its choices and the cluster are on screen together.
    fn bottom_sheet_height(&self, ui: &Ui, available_height: f32, areas: PanesOutsideBottomSheet) -> f32 {
        if self.is_run_summary_in_sheet() {
            return available_height * 0.53;
        }
        let tab = self.active_bottom_sheet_tab(&self.bottom_sheet_tabs(areas));
        let is_view = tab == Some(SidePanelTab::LabSpecificViews);
        let has_test_results = tab == Some(SidePanelTab::ViolationSearch)
            && self.state.is_program_challenge()
            && (self.state.story().is_some() || self.state.test_suite().is_some());
        // The rules, a list of tests and a program's story are long, and a lesson shows all of the lab's pictures.
        if has_test_results
            || is_view
                && ([MESSAGES_TAB_ID, RULES_TAB_ID].contains(&self.state.active_view_id())
                    || self.state.lesson.is_some() && self.state.is_overview_shown())
        {
            return (available_height - MIN_CLUSTER_HEIGHT_WITHOUT_TIMELINE).max(available_height * 0.42);
        }
        // A tap on the cluster switches between these tabs, and must not move the nodes.
        let is_inspecting = tab == Some(SidePanelTab::Inspector);
        let usual = available_height * if is_inspecting || is_view { 0.53 } else { 0.42 };
        if tab == Some(SidePanelTab::Timeline) {
            // Show all lanes if possible.
            let all = timeline::min_height(self.state.playback.timeline())
                + SHEET_TAB_ROW_HEIGHT
                + SHEET_VERTICAL_MARGIN;
            return all.min(available_height - MIN_CLUSTER_HEIGHT_WITHOUT_TIMELINE).max(usual);
        }
        let layout = &self.state.saved.layout;
        let open = self.state.lesson.as_ref().filter(|_| layout.sheet == SidePanelTab::Lesson);
        let Some(wanted) = open.and_then(|open| lesson::needed_bottom_sheet_height(ui, open)) else {
            return usual;
        };
        let tabs = if self.state.is_beginner_mode() { 0.0 } else { SHEET_TAB_ROW_HEIGHT };
        (wanted + tabs + SHEET_VERTICAL_MARGIN)
            .within(120.0, (available_height - MIN_CLUSTER_HEIGHT_WITHOUT_TIMELINE).max(usual))
    }

    /// Shows the tabbed sheet of a small window in `rect`. `areas` says which panes are displayed elsewhere and so need no tab.
    fn bottom_sheet_ui(
        &mut self,
        ui: &mut Ui,
        rect: Rect,
        areas: PanesOutsideBottomSheet,
        actions: &mut Vec<Action>,
    ) {
        ui.painter().rect_filled(rect, 0.0, theme::palette(ui).panel);
        ui.painter().hline(rect.x_range(), rect.top(), theme::divider_stroke(ui));
        let tabs = self.bottom_sheet_tabs(areas);
        let shown = self.active_bottom_sheet_tab(&tabs);
        let index = tabs.iter().position(|(tab, _)| Some(*tab) == shown).unwrap_or(0);
        // Hide the tabs in a plain lesson, and during a question if height is short.
        let is_asked = self.state.is_prediction_pending()
            && rect.height() < CRAMPED_LAYOUT_HEIGHT_BREAKPOINT
            && tabs.get(index).is_some_and(|t| t.0 == SidePanelTab::Lesson);
        let alone = areas.has_cluster_pane && (self.state.is_beginner_mode() || is_asked);
        if let (Some(open), true) = (&self.state.lesson, alone) {
            return with_clipped_ui(
                ui,
                rect.shrink2(vec2(16.0, SHEET_VERTICAL_MARGIN / 2.0)),
                "sheet",
                |ui| {
                    lesson::show_lesson_in_bottom_sheet(ui, &self.state, open, actions);
                },
            );
        }
        let head =
            Rect::from_min_size(rect.min, vec2(rect.width(), SHEET_TAB_ROW_HEIGHT)).shrink2(vec2(12.0, 0.0));
        let has_views = self.state.view_tab_ids().len() > 1 && self.state.saved.layout.logs;
        // Tabs that do not fit move to the menu, from the right.
        let (mut visible, mut in_menu) = (tabs.clone(), Vec::new());
        let names =
            |tabs: &[(SidePanelTab, &'static str)]| Vec::from_iter(tabs.iter().map(|(_, name)| *name));
        let menu_width = |has_menu| if has_menu { theme::control_height(ui) } else { 0.0 };
        while widgets::tab_bar_min_width(ui, &names(&visible))
            > head.width() - menu_width(has_views || !in_menu.is_empty())
            && let Some(last) = visible.iter().rposition(|(tab, _)| Some(*tab) != shown)
        {
            in_menu.insert(0, visible.remove(last));
        }
        let has_menu = has_views || !in_menu.is_empty();
        let (head, menu) = head.split_left_right_at_x(head.right() - menu_width(has_menu));
        with_clipped_ui(ui, head, "sheet tabs", |ui| {
            let active = visible.iter().position(|(tab, _)| Some(*tab) == shown).unwrap_or(0);
            actions.extend(
                widgets::tab_bar(ui, &names(&visible), active).map(|it| Action::ShowTab(visible[it].0)),
            );
        });
        if has_menu {
            with_clipped_ui(ui, menu, "views", |ui| {
                egui::Popup::menu(&widgets::icon_button(ui, Icon::More, "More views", "")).show(|ui| {
                    scene_bar::show_return_entry(ui, &self.state, actions);
                    for (tab, name) in in_menu {
                        actions.extend(ui.button(name).clicked().then_some(Action::ShowTab(tab)));
                    }
                    if !has_views {
                        return;
                    }
                    let (ids, count) = (self.state.view_tab_ids(), actions.len());
                    let pictures_of = self.state.run_with_separate_pictures();
                    ViewTabs { pictures_of, ..ViewTabs::new(self.state.lab().names(), &ids, "") }
                        .show_entries(ui, actions);
                    if actions.len() > count {
                        actions.push(Action::ShowTab(SidePanelTab::LabSpecificViews));
                    }
                });
            });
        }
        let body = Rect::from_min_max(pos2(rect.left(), head.bottom()), rect.max);
        let Some((tab, _)) = tabs.get(index).copied() else { return };
        if tab == SidePanelTab::Cluster {
            return self.cluster_ui(ui, body, actions);
        }
        if self.is_overview_in_bottom_sheet(areas) {
            return with_clipped_ui(ui, body, "picture", |ui| self.bottom_sheet_overview_ui(ui, actions));
        }
        with_clipped_ui(ui, body.shrink2(vec2(16.0, SHEET_VERTICAL_MARGIN / 2.0)), "sheet", |ui| match tab {
            // These scroll by themselves, so that their buttons stay in view.
            SidePanelTab::CodeEditor => self.side_panel_tab_ui(ui, tab, actions),
            SidePanelTab::Lesson if self.state.lesson.is_some() => self.side_panel_tab_ui(ui, tab, actions),
            _ => scrollable_tab_ui(ui, (tab, self.state.run_navigation_index()), |ui| {
                self.side_panel_tab_ui(ui, tab, actions)
            }),
        });
    }

    fn is_overview_in_bottom_sheet(&self, areas: PanesOutsideBottomSheet) -> bool {
        self.state.is_overview_shown()
            && self.active_bottom_sheet_tab(&self.bottom_sheet_tabs(areas))
                == Some(SidePanelTab::LabSpecificViews)
    }

    /// Shows the Overview tab of the phone's bottom sheet, which holds the lab's overview diagram. If the run has a summary, its
    /// headline goes above the diagram.
    fn bottom_sheet_overview_ui(&mut self, ui: &mut Ui, actions: &mut Vec<Action>) {
        if self.state.beside.is_some() {
            return self.compared_overview_diagrams_ui(ui, ui.max_rect(), actions);
        }
        if let Some(summary) =
            self.state.visible_summary().filter(|summary| summary.is_summary_of(self.state.playback.run()))
        {
            let frame = Frame::new().inner_margin(Margin { left: 16, right: 16, top: 6, bottom: 0 });
            frame.show(ui, |ui| ui.label(theme::heading_text(summary.headline())));
        }
        view_ui(ui, &mut self.panel_states.lower_panes, &self.state, &[], actions);
    }

    /// The tab to show: the selected one if it is in `tabs`, or else the first.
    fn active_bottom_sheet_tab(&self, tabs: &[(SidePanelTab, &'static str)]) -> Option<SidePanelTab> {
        let chosen = self.state.saved.layout.sheet;
        let is_there = tabs.iter().any(|(tab, _)| *tab == chosen);
        if is_there { Some(chosen) } else { tabs.first().map(|(tab, _)| *tab) }
    }

    fn bottom_sheet_tabs(&self, areas: PanesOutsideBottomSheet) -> Vec<(SidePanelTab, &'static str)> {
        let layout = &self.state.saved.layout;
        let mut tabs = Vec::new();
        if self.state.lesson.is_some() {
            tabs.push((SidePanelTab::Lesson, "Lesson"));
        } else if self.state.visible_summary().is_some() {
            tabs.push((SidePanelTab::Lesson, "Story"));
        }
        if !areas.has_cluster_pane {
            tabs.push((SidePanelTab::Cluster, "Cluster"));
        }
        if !areas.has_timeline_pane && layout.time {
            tabs.push((SidePanelTab::Timeline, "Timeline"));
        }
        if self.state.program_text().is_some() {
            tabs.push((SidePanelTab::CodeEditor, "Program"));
        }
        let has_named_tests = self.state.test_suite().is_some();
        tabs.extend(has_named_tests.then_some((SidePanelTab::ViolationSearch, "Tests")));
        tabs.push((SidePanelTab::Inspector, "Node"));
        let strip = self.state.active_view_id();
        if !strip.is_empty() && layout.logs {
            // The picture's tab comes early, where a narrow screen shows it without scrolling.
            let early = self.state.lab().has_whiteboard() && self.state.lesson.is_none();
            let index = if early { usize::from(self.state.visible_summary().is_some()) } else { tabs.len() };
            tabs.insert(index, (SidePanelTab::LabSpecificViews, self.state.view_title(strip)));
        }
        // The badge in the top bar opens the verdict.
        if layout.sheet == SidePanelTab::Verdict {
            tabs.push((SidePanelTab::Verdict, "Verdict"));
        }
        let is_on_demand = matches!(
            layout.sheet,
            SidePanelTab::Commands
                | SidePanelTab::Settings
                | SidePanelTab::ClientRequests
                | SidePanelTab::ViolationSearch
                | SidePanelTab::Comparison
        );
        if is_on_demand && tabs.iter().all(|(tab, _)| *tab != layout.sheet) {
            tabs.push((layout.sheet, tab_title(layout.sheet, &self.state)));
        }
        if layout.sheet == SidePanelTab::CodeEditor
            && !areas.has_cluster_pane
            && self.state.program_text().is_some()
        {
            // Five tabs do not fit on a phone. This one comes back when the editor is left.
            tabs.retain(|(tab, _)| *tab != SidePanelTab::Timeline);
        }
        tabs
    }
}

/// Shows the playback controls in a phone's bottom bar.
pub(super) fn bottom_bar_ui(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    ui.horizontal_centered(|ui| {
        let controls = 3.0 * spacing::TOUCH_CONTROL_HEIGHT + 2.0 * spacing::STANDARD_GAP;
        // With very large text, only the playback buttons fit.
        let alone = ui.available_width() < controls + 140.0;
        if !alone {
            top_bar::show_clock(ui, state, actions);
        }
        let middle = (ui.max_rect().center().x - ui.cursor().left() - controls / 2.0).max(0.0);
        ui.add_space(middle);
        for key in [
            command::MenuCommand::StepBack,
            command::MenuCommand::PlayOrPause,
            command::MenuCommand::StepForward,
        ] {
            let pressed = match key {
                command::MenuCommand::PlayOrPause => top_bar::play_button(ui, state),
                key => top_bar::command_icon_button(ui, key),
            };
            if pressed.clicked() {
                actions.push(Action::Menu(key));
            }
        }
        if alone {
            return;
        }
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            time_controls::show_speed_menu(ui, state, actions)
        });
    });
}
