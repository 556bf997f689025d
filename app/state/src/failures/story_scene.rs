//! Shows a failure's story as a scene: one message diagram, with a mark for each step.

use run::pictures::scene::Scene;

use crate::State;
use crate::scene::tells_story;

impl State {
    /// The scene of the open run's story, if that story is about messages.
    pub fn story_scene(&self) -> Option<&Scene> {
        // A comparison shows two runs, and a missed requirement is a measure of the whole run.
        if self.beside.is_some() || self.is_showing_missed_requirement() {
            return None;
        }
        self.story()?.story().scene()
    }

    /// Whether the story's scene takes the workbench's place unasked. It does for a failure that a link, the gallery or the search
    /// presents. Whoever is injecting faults by hand, or trying to avert a failure, needs the cluster to stay, and a
    /// programmer needs the editor.
    pub(crate) fn is_story_presented(&self) -> bool {
        let run = self.playback.run();
        if let Some(summary) = self.visible_summary().filter(|summary| summary.is_summary_of(run)) {
            let is_editing = self.has_editor() && self.is_inspector_shown();
            return summary.tries.is_none() && !summary.writes && !is_editing;
        }

        let layout = &self.saved.layout;
        let is_told =
            self.is_inspector_shown() && tells_story(layout.tab) || !self.wide && tells_story(layout.sheet);
        let found = self.search.latest_search().and_then(|search| search.shown_failure(run));
        is_told && !self.has_editor() && found.is_some_and(|(failing, ..)| failing == run)
    }
}

#[cfg(test)]
mod tests {
    use run::{Playback, Run};

    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::{Action, RunSummaryAction, SidePanelTab, ViolationSearchAction};

    const PAID_TWICE: &str = include_str!("../../gallery/paid-twice.txt");

    fn workbench(playback: Playback) -> State {
        let mut saved = SavedState::default();
        saved.layout.reveal_all_panels();
        State::new(playback, saved)
    }

    fn settle(state: &mut State) {
        state.run_frames_until_idle();
        state.tick(0.0);
    }

    #[test]
    fn a_link_opens_on_its_scene_until_the_reader_takes_over() {
        let opened = Run::parse(PAID_TWICE, catalog::LABS).unwrap();
        let link = format!("#{}", opened.run.to_link(opened.shown, None));
        let mut state = State::from_link(&link, u64::MAX).unwrap();
        settle(&mut state);
        let first = state.shown_scene().unwrap().marks[0].moment.unwrap();

        state.apply_action(Action::Seek(first));
        settle(&mut state);
        assert!(state.shown_scene().is_some() && state.playback.shown_moment() == first);

        state.apply_action(Action::RunSummary(RunSummaryAction::RewindBeforeFailureCause));
        settle(&mut state);
        assert!(state.is_scene_covered());

        state.apply_action(Action::Do(sim::command::parse_command("crash n3").unwrap()));
        settle(&mut state);
        assert!(state.scene().is_none(), "its marks are events of another run");
    }

    #[test]
    fn a_failure_made_by_hand_offers_its_scene_but_keeps_the_workbench() {
        let mut state = workbench(Playback::open(Run::parse(PAID_TWICE, catalog::LABS).unwrap()));
        state.apply_action(Action::ShowTab(SidePanelTab::Verdict));
        settle(&mut state);
        assert!(state.is_scene_covered());
    }

    #[test]
    fn a_failure_that_the_search_finds_opens_on_its_scene() {
        let mut run = Run::new(catalog::lab("chain").unwrap());
        run.parameters.assign("ack_before_replication=on").unwrap();
        run.end = sim::Time::millis(2_000);
        let mut state = workbench(Playback::new(run));
        state.wide = true;
        state.apply_action(Action::ShowTab(SidePanelTab::ViolationSearch));
        state.apply_action(Action::Search(ViolationSearchAction::StartSearch));
        while state.search.is_running() {
            state.tick(0.0);
            testkit::sleep_between_polls();
        }
        state.apply_action(Action::Search(ViolationSearchAction::OpenFoundRun));
        settle(&mut state);
        assert!(state.shown_scene().is_some());
    }
}
