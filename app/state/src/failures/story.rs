//! Builds the `Story` of the open run's failure between frames, and highlights the step that the playhead is on.

use actions::{Answer, ComparisonVariation, Selection, SidePanelTab};
use run::Run;
use run::story::{Harm, Step, Story, StoryBuilder};

use crate::State;
use crate::downloads::{self, LoadState};

/// The number of events that a story's reruns simulate per frame.
pub(super) const STORY_EVENTS_PER_FRAME: u64 = 4_000;

/// Starts to investigate `harm`. Returns `None` while the web app is still downloading the lab's rule card.
pub(crate) fn start_story(run: &Run, harm: &Harm) -> Option<StoryBuilder> {
    let card = match downloads::rule_card(run.lab()) {
        LoadState::Ready(card) => card.clone(),
        LoadState::Loading => return None,
        LoadState::Failed => Default::default(),
    };
    Some(StoryBuilder::new(run, harm.clone(), card))
}

impl State {
    /// The story of the open run's failure, which may be incomplete. It stays when the user rewinds to one of its steps.
    pub fn story(&self) -> Option<&StoryBuilder> {
        let of_link = self.narration.summary_of_linked_run.as_ref().and_then(|summary| summary.story());
        let is_current = |story: &&StoryBuilder| {
            let is_rewound = self.playback.shown_moment().at <= story.harm().at;
            let is_same = self.playback.harm().is_some_and(|harm| harm.kind == story.harm().kind);
            story.run() == self.playback.run() && (is_same || is_rewound)
        };
        let all = [of_link, self.narration.story_of_open_run.as_ref()];
        all.into_iter().flatten().find(is_current).filter(|_| !self.is_prediction_pending())
    }

    /// Opens the smaller rerun that the story describes on a branch, so that a lesson or a problem stays open and Undo returns.
    pub(crate) fn open_rerun_of_story(&mut self, moment: sim::RunPosition) {
        let smaller = self.story().and_then(|it| it.story().smaller_run.as_ref());
        let Some(Ok(rerun)) = smaller.map(|it| Run::parse(&it.run, &[self.lab()])) else { return };
        self.open_keeping_task(rerun.run, moment, "smaller rerun");
        self.rearm_alerts_after_run_edit();
        // The run is shown before its failure, so only a summary can find that failure and tell it.
        self.start_summarizing_opened_run(rerun.shown, "");
    }

    /// The change of settings that the story names as the fix. [`State::fix_outcome`] says whether it fixes the whole run.
    pub fn fix_variation(&self) -> Option<ComparisonVariation> {
        let fix = self.story()?.story().fix.as_ref()?;
        let keep = fix.keep.as_ref().map(|keep| format!(",{keep}")).unwrap_or_default();
        Some(ComparisonVariation::Setting(format!("{}{keep}", fix.set)))
    }

    pub fn is_comparing_with_fix(&self) -> bool {
        self.beside
            .as_ref()
            .is_some_and(|it| Some(it.difference_from_original()) == self.fix_variation().as_ref())
    }

    /// Does one frame's work on the story that the verdict panel shows. Returns whether more work remains.
    pub(super) fn continue_story(&mut self) -> bool {
        let is_in_sheet = matches!(self.saved.layout.sheet, SidePanelTab::Verdict | SidePanelTab::Inspector);
        if !self.is_inspector_shown() && !is_in_sheet && !self.is_debugging() {
            return false;
        }
        // The story is hidden during a prediction, and would be started again in every frame.
        if self.is_prediction_pending() {
            return false;
        }
        // The checker reports a violation first, and finds the operations that prove it a little later.
        let harm = self.playback.harm();
        let told = self.narration.story_of_open_run.as_ref().map(StoryBuilder::harm);
        let has_new_proof = told.zip(harm).is_some_and(|(told, harm)| {
            told.kind == harm.kind && told.witnesses.is_empty() && !harm.witnesses.is_empty()
        });
        // Until a run has been replayed and checked, the harm may still be that of the previous run.
        let is_settled = self.seek_progress.is_none() && self.playback.seek_target().is_none();
        let has_moved = is_settled && told.zip(harm).is_some_and(|(told, harm)| told.event != harm.event);
        if has_new_proof || has_moved || self.story().is_none() {
            self.narration.story_of_open_run = harm.and_then(|harm| start_story(self.playback.run(), harm));
        }
        // Its reruns would slow down stepping and the debugger's other answers.
        if self.is_debugging() && !matches!(self.debugger.answer, Answer::Failure | Answer::Panel(_)) {
            return false;
        }
        let story = self.narration.story_of_open_run.as_mut().filter(|story| !story.is_done());
        // One more frame is needed to draw the finished story.
        story.map(|story| story.advance(STORY_EVENTS_PER_FRAME)).is_some()
    }

    /// Works on the open run's story until it is complete, as a screenshot needs.
    pub fn finish_story(&mut self) {
        let has_chosen_view = self.selection != Selection::None || self.linkable_view_state.is_exact;
        if self.playback.harm().is_some() && !has_chosen_view && !self.is_outcome_in_front() {
            self.open_story_of_failure();
        }
        while self.playback.harm().is_some()
            && self.playback.advance_seek_and_checks(STORY_EVENTS_PER_FRAME) != run::PlaybackProgress::Done
        {
        }
        while self.continue_story() || self.continue_fix_check() || self.poll_outcome() || self.poll_lineups()
        {
        }
    }

    /// Whether the side column tells the story of a failure in the open run.
    pub fn is_story_beside_picture(&self) -> bool {
        let has_verdict = self.is_inspector_shown() && self.saved.layout.tab == SidePanelTab::Verdict;
        let has_column = self.stage == actions::WindowLayoutMode::AllPanels && self.lesson.is_none();
        let is_told = has_verdict || self.visible_summary().is_some();
        has_column && is_told && !self.is_debugging() && self.story().is_some()
    }

    /// Opens the verdict, which tells the story, unless the side column is in use or the user has opened another panel.
    pub(super) fn open_story_of_failure(&mut self) {
        let is_taken = self.lesson.is_some() || self.visible_summary().is_some() || self.beside.is_some();
        let is_editing = self.has_editor() && self.saved.layout.tab != SidePanelTab::ViolationSearch;
        // A script's picture names the anomaly and draws its cycle, and the verdict would cover that.
        let is_drawn = is_editing && self.lab().runs_sql();
        if !is_taken && !is_drawn && (is_editing || !self.is_inspector_shown()) {
            self.saved.layout.open_side_panel(SidePanelTab::Verdict);
            self.withdraw_outcome();
        }
    }

    /// The story's step that ends at `moment`, if the steps describe the open run.
    fn story_step_at(&self, moment: sim::RunPosition) -> Option<&Step> {
        let story: &Story =
            self.story().map(StoryBuilder::story).filter(|story| story.smaller_run.is_none())?;
        story.steps.iter().find(|step| step.moment == moment)
    }

    /// The values to highlight in the lab's picture, because the playhead is on a step that mentions them.
    pub fn story_values(&self) -> &[String] {
        self.story_step_at(self.playback.shown_moment()).map_or(&[], |step| &step.values)
    }

    /// Selects the actors of the step that ends at `moment`, if there is one, without opening their card.
    pub(crate) fn highlight_story_step(&mut self, moment: sim::RunPosition) {
        self.selection = match self.story_step_at(moment).map(|step| &step.actors[..]) {
            None | Some([]) => return,
            Some([actor]) => Selection::Actor(*actor),
            Some(actors) => Selection::Actors(actors.to_vec()),
        };
        (self.why, self.is_selected_by_user) = (None, false);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::{Action, ComparisonAction};

    #[test]
    fn a_problem_stays_open_when_the_rerun_of_its_story_is_opened() {
        let problem = &crate::problems::practice::find("bug-two-leaders").unwrap().assignment;
        let text = problem.text.replace("at: 650ms", "at: 650ms fire n1 timer\nat: 650ms");
        let mut state = State::at_welcome_screen(SavedState::default());
        state.open_assignment(lessons::Assignment::parse("p.md", &text).unwrap());
        state.playback.advance_to(sim::Time::millis(3_000));
        state.finish_story();
        let moment = state.story().unwrap().story().steps[1].moment;
        state.open_rerun_of_story(moment);
        state.run_frames_until_idle();
        assert!(state.assignment.is_some() && state.playback.run().commands.len() == 4);
        assert!(state.story_step_at(state.playback.shown_moment()).is_some());
    }

    #[test]
    fn no_story_is_built_while_a_prediction_hides_it() {
        let mut state = State::from_link("#lesson=one-liar.4", u64::MAX).unwrap();
        state.saved.layout.sheet = SidePanelTab::Verdict;
        assert!(state.is_prediction_pending() && state.playback.harm().is_some());
        assert!(!state.continue_story());
    }

    #[test]
    fn a_story_that_began_before_the_proof_gets_the_proofs_headline() {
        let run = Run::parse(include_str!("../../gallery/stale-leader.txt"), catalog::LABS).unwrap();
        let mut state = State::new(run::Playback::new(run.run), SavedState::default());
        state.saved.layout.reveal_all_panels();
        state.saved.layout.sheet = SidePanelTab::Verdict;
        state.playback.jump_to(run.shown);
        state.continue_story();
        let headline = |state: &State| state.story().unwrap().story().headline.clone();
        assert!(!headline(&state).contains("tea"));
        state.finish_story();
        assert!(headline(&state).contains("tea"));
    }

    #[test]
    fn a_learners_own_failure_gets_a_story_that_stays_while_they_step_through_it() {
        let run = Run::parse(include_str!("../../gallery/redis-sentinel.txt"), catalog::LABS).unwrap();
        let mut saved = SavedState::default();
        saved.layout.reveal_all_panels();
        let mut state = State::new(run::Playback::open(run), saved);
        state.run_frames_until_idle();
        assert!(state.story().is_none(), "no story is built until the verdict is open");
        state.apply_action(Action::ShowTab(SidePanelTab::Verdict));
        while state.story().is_none() {
            assert!(state.tick(0.0));
        }
        let first = state.story().unwrap();
        assert!(first.story().headline.contains("tea") && !first.is_done());
        state.run_frames_until_idle();
        let story = state.story().unwrap().story().clone();
        let step = story.steps.iter().find(|step| step.text.contains("receives “ok”")).unwrap();
        state.apply_action(Action::Seek(step.moment));
        state.run_frames_until_idle();
        assert_eq!((state.playback.shown_moment(), state.playback.harm()), (step.moment, None));
        assert_eq!(
            (state.selection.actors(), state.story_values()),
            (&step.actors[..], &["tea".to_owned()][..])
        );
        assert_eq!(state.story().map(StoryBuilder::story), Some(&story));

        let fix = story.fix.unwrap();
        state.apply_action(Action::Comparison(ComparisonAction::Compare(state.fix_variation().unwrap())));
        assert!(state.is_comparing_with_fix());
        state.apply_action(Action::Comparison(ComparisonAction::ToDifference(fix.diverges_at)));
        state.run_frames_until_idle();
        assert_eq!(
            state.beside.as_ref().unwrap().first_trace_difference().map(|it| it.at),
            Some(fix.diverges_at)
        );

        state.apply_action(Action::Do(sim::command::parse_command("crash n3").unwrap()));
        assert!(state.story().is_none(), "it is the story of another run");
    }
}
