//! The views beside the cluster: the lab's picture, its own views (strips), the charts and the rule card. The user's choice is saved
//! for each lab.

use actions::{
    CHARTS_TAB_ID, ExtraPictureId, MESSAGES_TAB_ID, OUTCOME_TAB_ID, OVERVIEW_TAB_ID, PictureId, RULES_TAB_ID,
    WindowLayoutMode,
};
use run::pictures::plot::{self, Plot};
use sim::names::{Name, NameKind};
use sim::view::StatePanel;

use crate::State;
use crate::storage::saved_state::MAX_CHARTS_SHOWN;

/// The ID of the table of a program's state. The debugger has replaced it, but conditions read it, and links and lessons may name it.
const STATE_TABLE_ID: &str = "What nodes remember";

/// Converts a view's ID or title to the form used in links and lessons: `Open rows` becomes `open-rows`.
pub(crate) fn to_kebab_case(name: &str) -> String {
    name.to_lowercase().replace([' ', '_'], "-")
}

impl State {
    /// The IDs of the tabs below the cluster diagram, in display order: Overview, the lab's own views, Messages, Charts and Rules. Tabs
    /// that are not available are left out.
    pub fn view_tab_ids(&self) -> Vec<&'static str> {
        self.view_ids().collect()
    }

    fn view_ids(&self) -> impl Iterator<Item = &'static str> {
        let has_state_table = self.has_state_table();
        let strips = self.displayed_view().state_panels.iter().map(|strip| strip.title);
        let strips = strips.filter(move |id| *id != STATE_TABLE_ID || has_state_table);
        let overview = self.lab().has_whiteboard().then_some(OVERVIEW_TAB_ID);
        let rules = self.has_rule_card().then_some(RULES_TAB_ID);
        // A lesson chooses its own diagrams, and a lab's own view keeps its ID.
        let has_own = self.displayed_view().state_panels.iter().any(|strip| strip.title == MESSAGES_TAB_ID);
        let messages = (self.lesson.is_none() && !has_own).then_some(MESSAGES_TAB_ID);
        overview
            .into_iter()
            .chain(strips)
            .chain(self.has_outcome_view().then_some(OUTCOME_TAB_ID))
            .chain(messages)
            .chain(self.saved.layout.figures.then_some(CHARTS_TAB_ID))
            .chain(rules)
    }

    /// Whether the table of a program's state is a view. An embedded or presented run has no debugger to replace it, and neither
    /// does a lesson for newcomers.
    fn has_state_table(&self) -> bool {
        self.stage != WindowLayoutMode::AllPanels
            || self.is_beginner_mode() && !self.lesson_allows_ui_element("debugger")
    }

    pub fn has_rule_card(&self) -> bool {
        // The web app has not downloaded the card yet. While a prediction is open, the card would give the answer away.
        (cfg!(target_arch = "wasm32") || !self.lab().card().is_empty()) && !self.is_prediction_pending()
    }

    /// The ID of the view that a link, a lesson or a command line names by its ID or title.
    pub fn find_view(&self, name: &str) -> Option<&'static str> {
        let strips = self.displayed_view().state_panels.iter().map(|strip| strip.title);
        self.view_ids().chain(strips).find(|id| self.view_matches_name(id, name))
    }

    /// The ID of the tab that is shown, or an empty string if there are no tabs.
    pub fn active_view_id(&self) -> &'static str {
        let is_picture = self.chosen_picture().is_some() || self.chosen_extra_picture().is_some();
        let chosen = if is_picture { OVERVIEW_TAB_ID } else { self.chosen_view() };
        // A lesson that names no view describes the lab's first strip.
        let is_default = |id| {
            id != OUTCOME_TAB_ID && (self.lesson.is_none() || ![OVERVIEW_TAB_ID, RULES_TAB_ID].contains(&id))
        };
        self.view_ids().min_by_key(|id| (*id != chosen, !is_default(*id))).unwrap_or_default()
    }

    /// The open run, if each of its pictures is a view of its own. A lesson shows them together, because its text may refer to
    /// any of them.
    pub fn run_with_separate_pictures(&self) -> Option<&run::Playback> {
        self.lesson.is_none().then_some(&self.playback)
    }

    /// The ID of the view that the user or the lecture has chosen.
    fn chosen_view(&self) -> &str {
        if self.is_outcome_in_front() {
            return OUTCOME_TAB_ID;
        }
        let saved = self.saved.layout.chosen_tab_for_lab(self.lab()).map_or("", |shelf| shelf.strip.as_str());
        self.lecture_view_id().unwrap_or(saved)
    }

    /// The index of the overview's picture that the user has chosen, if any.
    pub fn chosen_picture(&self) -> Option<usize> {
        PictureId::from_view_id(self.chosen_view()).map(|picture| picture.0)
    }

    /// The ID of the panel that the user has chosen among those that the overview usually leaves out, if any.
    pub fn chosen_extra_picture(&self) -> Option<&str> {
        ExtraPictureId::from_view_id(self.chosen_view()).map(|picture| picture.0)
    }

    /// The title that users see for the view with this ID.
    pub fn view_title(&self, id: &'static str) -> &'static str {
        if id == CHARTS_TAB_ID {
            "Charts"
        } else {
            self.lab().names().get(NameKind::StatePanel, id).map_or(id, Name::title)
        }
    }

    /// Whether a typed name refers to the view with this ID, either by that ID or by the view's title.
    pub(crate) fn view_matches_name(&self, id: &'static str, name: &str) -> bool {
        [id, self.view_title(id)].into_iter().any(|known| to_kebab_case(known) == to_kebab_case(name))
    }

    /// The lab-specific view in the selected tab, or `None` if that tab is Overview, Charts or Rules.
    pub fn active_lab_view(&self) -> Option<&StatePanel> {
        let title = self.active_view_id();
        self.displayed_view().state_panels.iter().find(|strip| strip.title == title)
    }

    /// Whether Charts is the selected tab below the cluster diagram.
    pub fn is_charts_tab_shown(&self) -> bool {
        self.active_view_id() == CHARTS_TAB_ID
    }

    /// Whether the selected tab is Overview, which shows the lab's overview diagram.
    pub fn is_overview_shown(&self) -> bool {
        self.active_view_id() == OVERVIEW_TAB_ID
    }

    /// Shows the tab with this ID.
    pub(crate) fn show_view(&mut self, view_id: &str) {
        if self.lecture_view_id().is_some() {
            self.narration.lecture.iter_mut().for_each(|lecture| lecture.view_id = Some(view_id.to_owned()));
            return;
        }
        if view_id == STATE_TABLE_ID && !self.has_state_table() {
            return self.open_debugger_for_state_table();
        }
        if self.choose_outcome_or_picture(view_id) {
            self.saved.layout.logs = true;
            return;
        }
        // The picture is the default outside lessons. Remembering it would replace the strip that a lesson describes.
        let is_default = view_id == OVERVIEW_TAB_ID && self.lesson.is_none();
        (if is_default { "" } else { view_id })
            .clone_into(&mut self.saved.layout.tab_selection_mut(self.playback.lab()).strip);
        let layout = &mut self.saved.layout;
        layout.logs = true;
        layout.figures |= view_id == CHARTS_TAB_ID;
    }

    /// Switches to the next tab, wrapping around after the last.
    pub(crate) fn show_next_view(&mut self) {
        self.keep_shown_view();
        let tabs = self.view_tab_ids();
        let index = tabs.iter().position(|title| *title == self.active_view_id()).unwrap_or(0);
        match tabs.get((index + 1) % tabs.len().max(1)) {
            Some(next) if tabs.len() > 1 => self.show_view(next),
            _ => self.toasts.show_message("This lab has only one view"),
        }
    }

    /// The IDs of the charts that are shown.
    pub fn selected_chart_ids(&self) -> Vec<String> {
        match self.saved.layout.chosen_tab_for_lab(self.lab()).and_then(|shelf| shelf.plots.clone()) {
            Some(chosen) => chosen,
            None => {
                let mut plots = plot::distinct_plots(self.lab());
                let attempt = self.assignment.as_ref().and_then(|open| open.attempt.as_ref());
                let listed = self.assignment.as_ref().map_or(&[][..], |open| open.scheme.scenarios.charts());
                if !listed.is_empty() {
                    plots = plot::default_plots(self.lab());
                    plots.retain(|plot| listed.contains(&plot.id));
                } else if attempt.is_some_and(|it| it.investigation.is_none()) {
                    // The lab's later charts are often about mechanisms that the design does not use.
                    let has_load =
                        self.playback.parameters().get("load") != Some(sim::ParameterValue::Switch(false));
                    let later = plots.split_off(1).into_iter();
                    plots.extend(later.filter(|it| has_load && matches!(&*it.id, "operations" | "latency")));
                }
                let missed = attempt.and_then(|it| Plot::for_measure(self.lab(), it.missed_measure?));
                missed.into_iter().chain(plots).map(|plot| plot.id).collect()
            }
        }
    }

    /// Shows or hides a chart.
    pub(crate) fn toggle_chart(&mut self, id: &str) {
        let mut chosen = self.selected_chart_ids();
        match chosen.iter().position(|known| known == id) {
            Some(index) => drop(chosen.remove(index)),
            None if chosen.len() >= MAX_CHARTS_SHOWN => {
                return self.toasts.show_message(format!(
                    "You can show at most {MAX_CHARTS_SHOWN} charts at once. Remove one first"
                ));
            }
            None => chosen.push(id.to_owned()),
        }
        self.saved.layout.tab_selection_mut(self.playback.lab()).plots = Some(chosen);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::Action;
    use run::{Playback, Run};

    fn state() -> State {
        let mut saved = SavedState::default();
        saved.layout.reveal_all_panels();
        State::new(Playback::new(Run::new(catalog::LABS[0])), saved)
    }

    #[test]
    fn the_strip_chosen_is_remembered_per_lab() {
        let mut state = state();
        assert_eq!(
            state.view_tab_ids(),
            [OVERVIEW_TAB_ID, "Logs", MESSAGES_TAB_ID, CHARTS_TAB_ID, RULES_TAB_ID]
        );
        assert_eq!(state.active_view_id(), OVERVIEW_TAB_ID);
        state.apply_action(Action::ShowView(CHARTS_TAB_ID.to_owned()));
        assert!(state.is_charts_tab_shown() && state.active_lab_view().is_none());
        let again = SavedState::from_json(&state.to_saved_state().to_json()).unwrap();
        assert_eq!(again.layout.shelves["raft"].strip, CHARTS_TAB_ID);
        state.show_next_view();
        state.show_next_view();
        assert_eq!(state.active_view_id(), OVERVIEW_TAB_ID);
        state.apply_action(Action::ShowView("Ledger".to_owned()));
        assert_eq!(state.active_view_id(), OVERVIEW_TAB_ID, "what the lab does not have is the first");
    }

    #[test]
    fn a_view_can_be_named_by_its_id_or_its_title() {
        let state = state();
        assert!(
            state.view_matches_name(CHARTS_TAB_ID, "figures")
                && state.view_matches_name(CHARTS_TAB_ID, "charts")
        );
        assert!(
            state.view_matches_name("Open rows", "open-rows") && !state.view_matches_name("Logs", "charts")
        );
    }

    #[test]
    fn charts_can_be_toggled_up_to_the_limit() {
        let mut state = state();
        assert_eq!(state.selected_chart_ids(), ["operations", "latency"]);
        state.apply_action(Action::TogglePlot("latency".to_owned()));
        state.apply_action(Action::TogglePlot("measure elections".to_owned()));
        assert_eq!(state.selected_chart_ids(), ["operations", "measure elections"]);
        for number in 0..MAX_CHARTS_SHOWN + 3 {
            state.apply_action(Action::TogglePlot(format!("fact x {number}")));
        }
        assert_eq!(state.selected_chart_ids().len(), MAX_CHARTS_SHOWN);
    }

    #[test]
    fn in_a_lesson_figures_wait_until_they_are_needed() {
        let mut state = State::at_welcome_screen(SavedState::default());
        assert!(!state.view_tab_ids().contains(&CHARTS_TAB_ID) && !state.is_charts_tab_shown());
        state.saved.layout.figures = true;
        assert!(state.view_tab_ids().contains(&CHARTS_TAB_ID));
    }
}
