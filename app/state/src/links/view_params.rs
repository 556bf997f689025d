//! Reads the [`View`] from the window for a link, and shows the view that a link describes.
//!
//! A story depends on events after the moment shown, so a link to one of its steps also says how far to simulate (`played=`).

use actions::{
    Answer, CHARTS_TAB_ID, ExtraPictureId, MESSAGES_TAB_ID, PictureId, Selection, SidePanelTab,
    WindowLayoutMode,
};
use sim::{RunPosition, Time};

use super::view::{Exploring, Screen, View};
use crate::State;
use crate::workbench::view_tabs::to_kebab_case;

/// The parts of the view that the widgets own, or that cannot be shown until the run has reached the link's moment.
#[derive(Default)]
pub struct LinkableViewState {
    /// The start and end of the timeline's visible range, if the user has panned or zoomed or a link has set it.
    pub timeline_range: Option<(Time, Time)>,
    /// Whether `timeline_range` was set by a link and has not been applied to the timeline yet.
    pub is_timeline_range_unapplied: bool,
    /// Whether “Show all” is on in each of the scene's figures.
    pub expanded_figures: [bool; 2],
    /// Whether `expanded_figures` was set by a link and has not been applied to the figures yet.
    pub is_expansion_unapplied: bool,
    /// The simulated time that the link which opened this run points to, or the run's end if the link starts playback. The
    /// timeline zooms to the commands, such as `crash n1`, that lead up to this time. `None` if the run has no commands or did
    /// not come from a link.
    pub run_time_when_link_opened: Option<Time>,
    /// Whether the link that opened the run described its whole view.
    pub is_exact: bool,
    /// The link's view, until the run has reached its moment.
    arriving: Option<View>,
}

impl State {
    /// What the window shows. The results of a search stay in this window, so the verdict takes their place. So it does for the
    /// named tests, unless the link has their assignment (`has_assignment`).
    pub(super) fn shown_view(&self, has_assignment: bool) -> View {
        let summary = self.narration.summary_of_linked_run.as_ref();
        let summary = summary.filter(|summary| summary.is_summary_of(self.playback.run()));
        // The form for a caption may be all that there is.
        let summary = summary.filter(|summary| !summary.writes || !summary.headline().is_empty());
        let mut view = View {
            caption: summary.map(|summary| summary.link_caption().to_owned()),
            summary: summary.map(|summary| summary.summarized_until),
            is_retrying: summary.is_some_and(|summary| summary.tries.is_some()),
            played: self.time_that_story_reaches(summary.is_some()),
            exploring: self.narration.things_to_try.as_ref().map(|_| Exploring::Paused),
            is_step_done: self.is_step_done(),
            point_of_view: self.point_of_view_actor(),
            selection: self.selection.clone(),
            why: self.why,
            panel: self.is_inspector_shown().then(|| self.open_panel()),
            debugger: self.debugger_view(),
            requirement: self.requirement_line(),
            ..View::default()
        };
        view.hides_card = view.has_card() && !self.is_selected_by_user;

        let is_scene_shown = self.shown_scene().is_some();
        if is_scene_shown {
            view.expanded_figures = self.linkable_view_state.expanded_figures;
        } else {
            self.describe_workbench(&mut view);
        }
        let is_scene = self.prefers_scene() && !view.needs_workbench();
        view.screen = Some(if is_scene { Screen::Scene } else { Screen::Workbench });

        // A story is worked out only while a panel or the sheet could tell it.
        let is_story = is_scene_shown && self.lesson.is_none() && !self.is_board_shown();
        view.sheet = match view.panel {
            None if is_story && summary.is_none() => Some(SidePanelTab::Verdict),
            _ => self.has_sheet.then_some(self.saved.layout.sheet),
        };

        let has_results = self.lesson.is_some() || has_assignment && self.test_suite().is_some();
        let has_failure =
            self.story().is_some() || self.playback.harm().is_some() || view.requirement.is_some();
        if has_failure && !has_results {
            replace_search_with_verdict(&mut view);
        }
        view.sheet = view.sheet.filter(|sheet| *sheet != view.usual_sheet(self.lesson.is_some()));
        view
    }

    /// The panel that is open. A wide window shows the editor even while the drawer is closed.
    fn open_panel(&self) -> SidePanelTab {
        match self.saved.layout.tab {
            SidePanelTab::Inspector if !self.saved.layout.drawer => SidePanelTab::CodeEditor,
            tab => tab,
        }
    }

    /// How far the run has to be played for its story to be told as it is now, if that is beyond the playhead.
    fn time_that_story_reaches(&self, has_summary: bool) -> Option<Time> {
        let reached = match self.story() {
            _ if self.lesson.is_some() => return None,
            _ if has_summary => self.playback.latest_simulated_moment(),
            Some(story) if self.playback.harm().is_none_or(|harm| harm.kind != story.harm().kind) => {
                RunPosition::end_of(story.harm().at)
            }
            _ => return None,
        };
        (reached > self.playback.shown_moment()).then_some(reached.at)
    }

    /// Adds the view beside the cluster and the lanes.
    fn describe_workbench(&self, view: &mut View) {
        let layout = &self.saved.layout;
        let is_workbench = self.stage == WindowLayoutMode::AllPanels;
        let extra_picture = self.chosen_extra_picture().map(|id| ExtraPictureId(id).to_view_id());
        view.picture = self.chosen_picture().map(|index| PictureId(index).to_view_id()).or(extra_picture);

        let tab = self.active_view_id();
        let is_implied = match self.opens_on_messages() {
            _ if view.picture.is_some() || tab.is_empty() => true,
            _ if self.lesson.is_some() => false,
            true => tab == MESSAGES_TAB_ID,
            false => self.view_tab_ids().first() == Some(&tab),
        };

        // A lecture's stops choose their own views.
        let is_presented = self.stage == WindowLayoutMode::Presentation && !self.has_lecture_stops();
        if (is_workbench || is_presented) && layout.logs && !is_implied {
            view.tab = Some(to_kebab_case(self.view_title(tab)));
            let chosen = layout.chosen_tab_for_lab(self.lab()).filter(|_| tab == CHARTS_TAB_ID);
            view.charts = chosen.and_then(|chosen| chosen.plots.clone());
        }

        view.has_lanes = self.are_lanes_open && layout.time;
        view.range = self.linkable_view_state.timeline_range.filter(|_| view.has_lanes || !is_workbench);
    }

    /// Closes whatever an earlier run or visit has left open, so that a link shows everyone the same.
    pub(crate) fn forget_earlier_view(&mut self) {
        self.scene = Default::default();
        self.are_lanes_open = false;

        let has_program = self.program_text().is_some();
        let layout = &mut self.saved.layout;
        layout.tab = if has_program { SidePanelTab::CodeEditor } else { SidePanelTab::Inspector };
        layout.drawer = has_program;
    }

    /// Shows the view that `link` describes, over the run that it has opened. An option that cannot be read is reported and skipped.
    pub(crate) fn apply_link_view_params(&mut self, link: &str) {
        let (view, invalid) = View::parse(link);
        if self.lesson.is_some()
            && !(view.screen.is_some() && self.catch_up_with_sender(link, view.is_step_done))
        {
            // The view could give away what the learner has yet to predict.
            return;
        }
        invalid.into_iter().for_each(|key| self.report_invalid_option(key));

        self.show_linked_summary(&view, !run::format::link::encoded_run_without_options(link).is_empty());
        match view.exploring {
            Some(Exploring::Playing) => self.start_exploring(),
            Some(Exploring::Paused) => self.narration.things_to_try = Some(Default::default()),
            None => {}
        }
        self.show_linked_figures(&view);
        match view.screen {
            Some(screen) => self.arrange_as_described(&view, screen),
            None => self.open_what_is_named(&view),
        }

        if view.screen.is_some() || view.debugger.is_some() {
            self.show_debugger_view(view.debugger.as_ref());
        }
        if view.requirement.as_deref().is_some_and(|line| self.require(line).is_none()) {
            self.report_invalid_option(lessons::assignment::judge::unmet::LINK_KEY);
        }
        if let Some(time) = view.played {
            self.play_ahead_to(time);
        }
        self.linkable_view_state.is_exact = view.screen.is_some();
        self.linkable_view_state.arriving = Some(view);
    }

    fn report_invalid_option(&mut self, key: &str) {
        self.toasts
            .show_message(format!("Ignored the “{key}” option in this link, because its value is not valid"));
    }

    fn show_linked_summary(&mut self, view: &View, has_run: bool) {
        let is_left_to_app = view.screen.is_none();
        let is_told = view.summary.is_some() || has_run && (is_left_to_app || view.caption.is_some());
        if !is_told || self.lesson.is_some() || self.has_lecture_stops() {
            return;
        }

        let end = RunPosition::end_of(self.playback.run().end);
        let moment = self.position_after_pending_seek();
        let until = view.summary.unwrap_or(if self.pace.is_playing() { end } else { moment }).min(end);
        self.start_summarizing_opened_run(until, view.caption.as_deref().unwrap_or_default());
        if let Some(summary) = &mut self.narration.summary_of_linked_run {
            summary.tries = view.is_retrying.then_some(moment);
        }
        if is_left_to_app && !self.playback.run().commands.is_empty() {
            self.linkable_view_state.run_time_when_link_opened = Some(until.at);
        }
    }

    /// Summarises the run up to the playhead, unless its link has done so.
    #[cfg(not(target_arch = "wasm32"))]
    pub fn ensure_summary(&mut self) {
        if self.narration.summary_of_linked_run.is_none() {
            self.show_linked_summary(&View::default(), true);
            self.run_frames_until_idle();
        }
    }

    /// Sets what the figures and the lanes show.
    fn show_linked_figures(&mut self, view: &View) {
        if let Some(picture) = &view.picture {
            self.show_view(picture);
        }
        if view.charts.is_some() {
            self.saved.layout.tab_selection_mut(self.playback.lab()).plots.clone_from(&view.charts);
        }
        if let Some(actor) = view.point_of_view.filter(|_| self.point_of_view_actor().is_none()) {
            let selection = std::mem::replace(&mut self.selection, Selection::Actor(actor));
            self.toggle_actor_point_of_view();
            self.selection = selection;
        }
        self.are_lanes_open |= view.has_lanes;

        let linked = &mut self.linkable_view_state;
        (linked.expanded_figures, linked.is_expansion_unapplied) = (view.expanded_figures, true);
        if view.range.is_some() {
            (linked.timeline_range, linked.is_timeline_range_unapplied) = (view.range, true);
        }
    }

    /// Opens the panels that `view` names, and closes the others.
    fn arrange_as_described(&mut self, view: &View, screen: Screen) {
        let has_editor = self.has_editor();
        let layout = &mut self.saved.layout;
        match view.panel {
            Some(panel) => layout.open_side_panel(panel),
            None => {
                (layout.tab, layout.drawer) = (SidePanelTab::Inspector, false);
                layout.inspector &= !has_editor;
            }
        }
        layout.sheet = view.sheet.unwrap_or(view.usual_sheet(self.lesson.is_some()));
        layout.time |= view.has_lanes;
        self.are_lanes_open = view.has_lanes;

        // A lesson or a summary goes on choosing its own screen, unless the sender has overruled it.
        let is_scene = screen == Screen::Scene && !view.needs_workbench();
        let is_guided = self.lesson.is_some() || is_scene && view.summary.is_some();
        match is_scene {
            _ if is_guided && self.prefers_scene() == is_scene => {}
            true => self.open_scene(),
            false => self.open_workbench(),
        }

        self.selection = view.selection.clone();
        self.is_selected_by_user = view.has_card();
        self.why = view.why;
    }

    /// Opens what `view` names, as if the user had clicked it.
    fn open_what_is_named(&mut self, view: &View) {
        // Whatever is selected, a phone shows the picture or the story first.
        let sheet = self.saved.layout.sheet;
        if let Some(panel) = view.panel.filter(|_| view.is_panel_first) {
            self.show_tab(panel);
        }
        if view.selection != Selection::None {
            self.select(view.selection.clone());
            self.is_selected_by_user &= !view.hides_card;
        }
        if let Some(event) = view.why {
            self.show_event_causes(event);
        }
        if let Some(panel) = view.panel.filter(|_| !view.is_panel_first) {
            self.show_tab(panel);
        }
        self.saved.layout.sheet = view.sheet.unwrap_or(sheet);

        let has_other_panel = (view.panel.is_some() || view.selection != Selection::None)
            && self.is_inspector_shown()
            && self.saved.layout.tab != SidePanelTab::Verdict;
        if has_other_panel || view.needs_workbench() || view.point_of_view.is_some() || view.why.is_some() {
            self.open_workbench();
        }
    }

    /// Whether the run is on its way to the moment of a link that says which screen to show there.
    pub(crate) fn is_screen_chosen_by_link(&self) -> bool {
        self.linkable_view_state.is_exact && self.linkable_view_state.arriving.is_some()
    }

    /// Opens the link's tab once the run has reached the link's moment, because some tabs do not exist before then.
    pub(crate) fn finish_opening_link(&mut self) {
        let has_arrived = self.seek_progress.is_none() && !self.is_looking_for_failure();
        let Some(view) = self.linkable_view_state.arriving.take_if(|_| has_arrived) else { return };
        let Some(name) = &view.tab else { return };
        let Some(id) = self.find_view(name) else {
            return self.toasts.show_message("The tab that this link names does not exist in this run");
        };

        self.show_view(id);
        if id == CHARTS_TAB_ID {
            self.saved.layout.tab_selection_mut(self.playback.lab()).plots = view.charts;
        }
        if view.screen.is_none() {
            self.saved.layout.sheet = SidePanelTab::LabSpecificViews;
        }
    }
}

fn replace_search_with_verdict(view: &mut View) {
    for tab in view.panel.iter_mut().chain(&mut view.sheet) {
        if *tab == SidePanelTab::ViolationSearch {
            *tab = SidePanelTab::Verdict;
        }
    }
    if let Some(debugger) = &mut view.debugger
        && debugger.answer == Some(Answer::Panel(SidePanelTab::ViolationSearch))
    {
        debugger.answer = Some(Answer::Failure).filter(|answer| *answer != debugger.usual_answer());
    }
}
