//! The learner's own changes to a lesson's run: setting them aside when the lesson needs its run back, and returning to them.

use actions::Selection;
use lessons::StepPhase;
use run::{Playback, Run};
use sim::RunPosition;

use super::lesson::{ActiveLesson, Experiment};
use crate::State;
use crate::workbench::playback_speed::PlaybackDirection;

impl ActiveLesson {
    /// Calls `change`, and keeps the learner's experiment if that replaces it. An earlier experiment lapses with its step.
    pub(super) fn keeping_experiment<R>(
        &mut self,
        playback: &mut Playback,
        change: impl FnOnce(&mut Self, &mut Playback) -> R,
    ) -> R {
        let step_index = self.step_index();
        let experiment = self.session().is_experiment(playback).then(|| Experiment {
            lesson: self.clone().without_experiment(),
            run: playback.run().clone(),
            moment: playback.shown_moment(),
        });

        let result = change(self, playback);

        let replaced = experiment.filter(|experiment| experiment.run != *playback.run());
        if replaced.is_some() || self.step_index() != step_index {
            self.experiment = replaced.map(Box::new);
        }
        result
    }

    fn without_experiment(mut self) -> Self {
        self.experiment = None;
        self
    }
}

impl State {
    /// Whether the lesson panel shows the explanation of a completed step.
    pub fn is_explanation_shown(&self) -> bool {
        self.lesson.as_ref().is_some_and(|open| {
            let is_covered = open.reading.is_some() || open.shown_harm().is_some() || open.is_score_shown;
            open.phase() == StepPhase::Done
                && !is_covered
                && open.session().departure(&self.playback).is_none()
        })
    }

    /// Returns to the run and the moment that the step's text describes.
    pub(super) fn show_lessons_run(&mut self) {
        let Some(open) = &mut self.lesson else { return };
        let should_play = open.keeping_experiment(&mut self.playback, ActiveLesson::show_lessons_run);

        self.rearm_alerts_after_run_edit();
        self.invalidate_scene();
        if self.has_left_scene() && !self.is_debugging() {
            self.open_scene();
        }
        if should_play {
            self.start_playing(PlaybackDirection::Forwards);
        }
    }

    /// Returns to the experiment that the lesson has set aside, in the step in which the learner made it.
    pub(super) fn open_experiment(&mut self) {
        let Some(experiment) = self.lesson.as_mut().and_then(|open| open.experiment.take()) else { return };
        let Experiment { lesson, run, moment } = *experiment;

        if !run.has_same_lab(self.playback.run()) {
            self.playback = Playback::new(run.clone());
            (self.selection, self.why) = (Selection::None, None);
            self.reset_run_analyses();
        }
        self.playback.open_on_new_branch(run, moment, "your experiment");
        self.lesson = Some(lesson);
        self.rearm_alerts_after_run_edit();
        self.reveal_panels_for_lesson_step();
    }

    /// Shows a run that was saved or linked with the step that has just been resumed, if it is an experiment. Any other run would only
    /// give the step's result away.
    pub(crate) fn show_saved_experiment(&mut self, run: Run, moment: RunPosition) {
        if self.lesson.as_ref().is_some_and(|open| open.session().is_saved_experiment(&run)) {
            self.pause_playback();
            self.playback.open_on_new_branch(run, moment, "the saved run");
        }
    }
}
