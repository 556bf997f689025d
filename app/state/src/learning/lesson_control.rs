//! How an open lesson drives the window: starting and resuming it, pausing for it, and showing the panels that it introduces.

use actions::{Action, ComparisonAction, ComparisonVariation, LessonAction, Selection, SidePanelTab};
use lessons::StepPhaseChange;
use lessons::format::file::StepAction;
use sim::ActorId;

use super::lesson::ActiveLesson;
use crate::State;
use crate::storage::saved_state::PanelLayout;
use crate::workbench::playback_speed::PlaybackDirection;

impl State {
    /// Whether the lesson has asked the learner to predict what happens next, and is still waiting for the answer. The run is
    /// then paused, and nothing may reveal the outcome.
    pub fn is_prediction_pending(&self) -> bool {
        self.lesson.as_ref().is_some_and(ActiveLesson::is_prediction_pending)
    }

    /// Whether the UI element named `element_name`, such as `verdict`, may be shown. A lesson hides an element until one of its
    /// steps introduces it.
    pub fn lesson_allows_ui_element(&self, element_name: &str) -> bool {
        match self.lesson.as_ref().filter(|_| !self.is_counterexample_open()) {
            // Cards and chips are how the learner acts in a scene.
            Some(_)
                if matches!(element_name, "inspector" | "chips")
                    && self.scene().is_some()
                    && !self.is_beginner_mode() =>
            {
                true
            }
            Some(active_lesson) => active_lesson.session().is_ui_element_visible(element_name),
            None => !matches!(element_name, "plain" | "lists"),
        }
    }

    /// Whether a lesson for newcomers is open. The window then avoids technical terms, and hides the controls that need them.
    pub fn is_beginner_mode(&self) -> bool {
        self.lesson_allows_ui_element("plain")
    }

    /// An actor's display name. Lessons for newcomers call the first client "you".
    pub fn actor_display_name(&self, actor: ActorId) -> String {
        if self.is_beginner_mode() && actor == ActorId::client(1) {
            "you".to_owned()
        } else {
            actor.to_string()
        }
    }

    pub(crate) fn apply_lesson_action(&mut self, action: LessonAction) {
        if let LessonAction::Begin(name) = &action {
            // A jump within the open lesson moves its bookmark, but a visit from elsewhere does not.
            let (id, _) = lessons::library::step_references::split_lesson_and_step(name);
            let is_jump = self.lesson.as_ref().is_some_and(|open| open.lesson_id() == id);
            self.begin_lesson(name);
            if is_jump {
                self.update_bookmark();
            }
            return;
        }
        if action == LessonAction::CloseLesson {
            self.lesson = None;
            self.saved.layout.reveal_all_panels();
            return;
        }
        self.close_counterexample();
        let Some(active_lesson) = &mut self.lesson else { return };
        let lab = self.playback.run().lab_id();
        let was_exercise = active_lesson.current_step().is_programming_exercise();
        let mut apply = |open: &mut ActiveLesson, playback: &mut run::Playback| {
            open.apply_action(&action, playback, &mut self.saved)
        };
        let should_play = match action {
            // A learner who restarts the step has asked to drop their attempt.
            LessonAction::RestartStep => apply(active_lesson, &mut self.playback),
            _ => active_lesson.keeping_experiment(&mut self.playback, apply),
        };
        // The results of an exercise's test mean nothing in a step of another kind.
        if was_exercise && !active_lesson.current_step().is_programming_exercise() {
            let layout = &mut self.saved.layout;
            if layout.tab == SidePanelTab::ViolationSearch {
                (layout.tab, layout.sheet) = (SidePanelTab::CodeEditor, SidePanelTab::Lesson);
            }
        }
        if self.playback.run().lab_id() != lab {
            (self.selection, self.why) = (Selection::None, None);
            self.reset_run_analyses();
        }
        // Pressing the step's button leaves the welcome screen.
        self.saved.layout.first &= action != LessonAction::PerformStepAutomatically;
        self.rearm_alerts_after_run_edit();
        self.reveal_panels_for_lesson_step();
        // A run that played on would use up the learner's chance while they read.
        if self.lesson.as_ref().is_some_and(|open| open.current_step().has_controls()) {
            self.pause_playback();
        }
        match should_play {
            Ok(true) => self.start_playing(PlaybackDirection::Forwards),
            Ok(false) => self.check_lesson_goal(),
            Err(error) => self.toasts.show_message(error),
        }
        self.update_bookmark();
    }

    pub(crate) fn begin_lesson(&mut self, name: &str) {
        if crate::storage::deferred::is_lesson_text_missing(name, self.saved.folder.as_ref()) {
            return self.defer_until_downloaded(Action::Lesson(LessonAction::Begin(name.to_owned())));
        }
        let begun = match lessons::library::step_references::split_lesson_and_step(name) {
            (_, Some(_)) => self.saved.resume_lesson(name, 0),
            (_, None) => self.saved.reopen_lesson(name),
        };
        match begun {
            Ok((active_lesson, playback)) => {
                let plays = active_lesson.phase() == lessons::StepPhase::AutoPlaying;
                self.open_run(playback);
                self.reset_for_new_run();
                self.lesson = Some(active_lesson);
                // A lesson's waits are designed for the normal speed.
                self.pace.factor = 1.0;
                // A lesson starts with only the panels that its first step needs.
                let mut shelves = std::mem::take(&mut self.saved.layout.shelves);
                if let Some(shelf) = shelves.get_mut(self.lab().about().id) {
                    shelf.strip.clear();
                }
                self.saved.layout = PanelLayout { first: false, shelves, ..PanelLayout::default() };
                self.are_lanes_open = false;
                self.reveal_panels_for_lesson_step();
                if plays {
                    self.start_playing(PlaybackDirection::Forwards);
                }
            }
            Err(error) => self.toasts.show_message(error),
        }
    }

    /// Resumes a lesson at a step. If that fails, the run stays open without the lesson.
    pub(crate) fn resume_lesson(&mut self, name: &str, step: usize) {
        if let Ok((active_lesson, playback)) = self.saved.resume_lesson(name, step) {
            self.switch_to_resumed_lesson(active_lesson, playback);
        }
    }

    /// Makes `active_lesson` the open lesson and `playback` the open run, and shows the panels that the lesson has introduced so
    /// far.
    pub(super) fn switch_to_resumed_lesson(&mut self, active_lesson: ActiveLesson, playback: run::Playback) {
        self.playback = playback;
        self.debugger = Default::default();
        self.narration.summary_of_linked_run = None;
        self.pace.motion = if active_lesson.phase() == lessons::StepPhase::AutoPlaying {
            PlaybackDirection::Forwards
        } else {
            PlaybackDirection::Paused
        };
        self.lesson = Some(active_lesson);
        self.saved.layout = PanelLayout { first: false, ..PanelLayout::default() };
        self.reveal_panels_for_lesson_step();
    }

    /// Checks whether the lesson's current step is now complete, after the user has changed the playback position or edited the
    /// run. If it is, saves the progress and pauses playback.
    pub(crate) fn check_lesson_goal(&mut self) {
        let Some(active_lesson) = &mut self.lesson else { return };

        let signal = active_lesson.check_goal(&self.playback, &mut self.saved);
        self.handle_lesson_phase_change(signal);
    }

    /// Resumes playback after the learner has given a command in a lesson. If the step needs another command right away, it
    /// pauses instead. Does nothing unless the step is waiting for the learner to act.
    pub(crate) fn play_or_pause_for_lesson(&mut self) {
        let Some(active_lesson) = self
            .lesson
            .as_mut()
            .filter(|active_lesson| active_lesson.phase() == lessons::StepPhase::AwaitingLearnerAction)
        else {
            return;
        };
        if !active_lesson.schedule_pause_after_learner_command(&self.playback) {
            self.pause_playback();
        } else if !self.is_welcome_screen() && !self.is_playback_at_end() {
            self.start_playing(PlaybackDirection::Forwards);
        }
    }

    /// Performs the actions of one of the step's controls, and plays the run if they take time.
    pub(crate) fn press_control(&mut self, actions: &[StepAction]) {
        if self.playback.is_taking_moves() && !actions.iter().any(StepAction::is_about_orders) {
            // As ordinary moves, they get the board's account of what they did.
            let commands =
                Vec::from_iter(actions.iter().filter_map(|action| action.command_in(&self.playback)));
            return commands.into_iter().for_each(|command| self.run_sim_command(command));
        }

        let Some(active_lesson) = &mut self.lesson else { return };
        let should_play = active_lesson.press_control(actions, &mut self.playback);
        self.rearm_alerts_after_run_edit();
        self.invalidate_scene();

        match should_play {
            Ok(true) => self.start_playing(PlaybackDirection::Forwards),
            Ok(false) => self.pause_playback(),
            Err(error) => self.toasts.show_message(error),
        }
        self.check_lesson_goal();
    }

    /// Closes the panels in which the learner gives commands, so that they do not hide the outcome.
    fn fold_forms(&mut self) {
        let is_form = |tab| matches!(tab, SidePanelTab::ClientRequests | SidePanelTab::Settings);
        let has_editor = self.has_editor();
        let layout = &mut self.saved.layout;
        if is_form(layout.tab) && !has_editor {
            layout.drawer = false;
        }
        if is_form(layout.sheet) || layout.sheet == SidePanelTab::Inspector {
            layout.sheet = SidePanelTab::Lesson;
        }
    }

    /// Reacts when the lesson's step starts waiting for the learner or is completed: pauses playback and shows the panels that
    /// the step needs. Does nothing if `phase_change` is `None`, or on the welcome screen, which keeps playing.
    pub(crate) fn handle_lesson_phase_change(&mut self, phase_change: Option<StepPhaseChange>) {
        if phase_change.is_none() || self.is_welcome_screen() {
            return;
        }
        self.pause_playback();
        // The step is complete, so any search that it needed can stop.
        if phase_change == Some(StepPhaseChange::StepDone) && self.passed_search().is_none() {
            self.apply_search_action(actions::ViolationSearchAction::StopSearch);
        }
        if let Some(active_lesson) = &mut self.lesson {
            active_lesson.settle(&mut self.playback);
        }
        if phase_change == Some(StepPhaseChange::StepDone) {
            self.fold_forms();
            self.update_bookmark();
        }
        // The learner may already have selected the node that the step is about to ask for.
        let keeps_card = self.is_selected_by_user && phase_change == Some(StepPhaseChange::AwaitingLearner);
        self.reveal_panels_for_lesson_step();
        self.is_selected_by_user = keeps_card && !self.is_prediction_pending();
    }

    /// Shows the panels that the lesson's current step needs, in addition to those of earlier steps.
    pub fn reveal_panels_for_lesson_step(&mut self) {
        // A card that stayed open would cover what the step shows.
        self.is_selected_by_user = false;
        self.invalidate_scene();
        self.restore_exercise();
        self.load_previous_step_program();
        self.save_solution_as_draft();
        let front = self.lesson.as_mut().and_then(ActiveLesson::take_view_tab_to_show);
        if let Some(id) = front.and_then(|name| self.find_view(&name)) {
            self.show_view(id);
        }
        let Some(active_lesson) = &self.lesson else { return };
        for panel in active_lesson.session().ui_elements_revealed_so_far() {
            self.saved.layout.reveal_panel(panel);
        }
        // A lesson that shows the timeline without a picture is about the timeline.
        self.are_lanes_open |= self.saved.layout.time && !self.saved.layout.logs && !self.has_editor();
        self.show_story_or_fix_for_lesson_step();
    }

    /// Opens the fixed build if the step shows it, or the story once the learner has answered, and closes the fixed build in the next step.
    /// The debugger opens and closes in the same way.
    fn show_story_or_fix_for_lesson_step(&mut self) {
        let Some(step) = self.lesson.as_ref().map(ActiveLesson::current_step) else { return };
        let [shows_story, shows_fix, shows_debugger] =
            ["story", "fix", "debugger"].map(|part| step.show.iter().any(|it| it == part));
        self.set_debugger_for_lesson_step(shows_debugger);
        let fix = ComparisonVariation::Setting(lessons::library::recordings::FIXED_BUILD.to_owned());
        let is_fix_shown = self.beside.as_ref().is_some_and(|it| *it.difference_from_original() == fix);
        if shows_fix && !is_fix_shown {
            self.apply_comparison_action(ComparisonAction::Compare(fix));
            (self.saved.layout.inspector, self.saved.layout.drawer) = (false, false);
        } else if is_fix_shown && !shows_fix {
            self.apply_comparison_action(ComparisonAction::EndComparison);
        }
        if shows_story && !self.is_prediction_pending() {
            self.saved.layout.open_side_panel(SidePanelTab::Verdict);
        }
    }
}
