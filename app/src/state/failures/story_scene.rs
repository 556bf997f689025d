//! Shows a failure's story as a scene: one message diagram, with a mark for each step.

use run::scene::Scene;

use crate::action::SidePanelTab;
use crate::state::State;

impl State {
    /// The scene of the story that the window is telling, if that story is about messages in the open run.
    pub(crate) fn story_scene(&self) -> Option<Scene> {
        // A comparison shows two runs, and a missed requirement is a measure of the whole run.
        if self.beside.is_some() || self.is_showing_missed_requirement() {
            return None;
        }
        // Whoever is trying to avert the failure needs the whole workbench.
        let is_trying = self.visible_summary().is_some_and(|summary| summary.tries.is_some());
        let is_in_sheet = !self.wide && self.saved.layout.sheet == SidePanelTab::Verdict;
        if is_trying
            || !(self.is_story_beside_picture() || is_in_sheet || self.is_debugging() || self.has_editor())
        {
            return None;
        }
        self.story()?.story().scene().cloned()
    }
}
