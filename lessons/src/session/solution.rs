//! Performs a step's recorded solution at once, to skip the step, to check the lesson or to find where the next step starts.

use std::sync::Arc;

use run::Playback;

use super::answers::StepOutcome;
use super::{LearnerAnswer, LessonSession, SolutionReplayError, StepPhase};
use crate::format::file::StepAction;

impl LessonSession {
    /// Performs the current step's recorded solution immediately.
    ///
    /// # Errors
    /// Returns the action that failed.
    pub fn apply_recorded_step_solution(
        &mut self,
        playback: &mut Playback,
    ) -> Result<(), SolutionReplayError> {
        self.play_until_learner_must_act(playback)?;
        let lesson = self.lesson.clone();
        let actions: Vec<&StepAction> = lesson.steps[self.step_index].solution.iter().collect();
        self.perform_actions(&actions, playback)
    }

    /// Skips the current step by performing its recorded solution and answering any question with "I am not sure". This first
    /// rewinds to the start of the step, and keeps the learner's attempt as a branch. If the solution fails, the step is done
    /// all the same, but has no feedback and no closing text.
    pub fn skip_step(&mut self, playback: &mut Playback) {
        if self.phase == StepPhase::Done {
            return;
        }

        // Restarting the step forgets the learner's prediction.
        let answer = self.current_answer();
        self.restart_step(playback);
        if self.complete_with_solution(playback).is_err() {
            self.restart_step(playback);
            self.phase = StepPhase::Done;
            self.is_broken = true;
        }
        self.answers[self.step_index] = answer.or(self.current_answer());
    }

    fn complete_with_solution(&mut self, playback: &mut Playback) -> Result<(), SolutionReplayError> {
        self.play_until_learner_must_act(playback)?;
        self.record_answer(LearnerAnswer::NotSure);
        self.apply_recorded_step_solution(playback)
    }

    /// The outcome of the step's recorded solution, which is what `lesson check` verifies. Returns `None` if the solution fails.
    pub(super) fn checked_outcome(&self) -> Option<&StepOutcome> {
        let replay = || {
            let mut session = Self { checked_outcome: Arc::default(), ..self.clone() };
            let mut playback = Playback::new(self.start().run.clone());
            session.skip_solution_program_tests();
            session.restart_step(&mut playback);
            session.skip_step(&mut playback);
            session.outcome
        };
        self.checked_outcome.get_or_init(replay).as_ref()
    }

    /// Saves a replay, because the step has just been completed exactly as recorded.
    pub(super) fn record_checked_outcome(&self) {
        self.checked_outcome.get_or_init(|| self.outcome.clone());
    }

    /// Plays until the step's `play` condition holds, which is where the learner answers or acts.
    ///
    /// # Errors
    /// Fails if the condition is never met.
    pub fn play_until_learner_must_act(
        &mut self,
        playback: &mut Playback,
    ) -> Result<(), SolutionReplayError> {
        let Some(play) = self.step().play.as_ref().filter(|_| self.phase == StepPhase::AutoPlaying) else {
            return Ok(());
        };

        self.run_until(play, playback)
            .map_err(|reason| self.solution_error(format!("play: {play}"), &reason))?;
        self.update_phase(playback);
        self.has_just_played = false;
        Ok(())
    }

    /// Performs `actions` in order, and then advances the run until the step's `until:` condition holds. Fails if an action
    /// fails, or if the condition is not met in time.
    pub(crate) fn perform_actions(
        &mut self,
        actions: &[&StepAction],
        playback: &mut Playback,
    ) -> Result<(), SolutionReplayError> {
        let is_as_recorded = actions.len() == self.step().solution.len() && self.is_at_question(playback);
        playback.finish_order_check();
        for action in actions {
            self.perform_action(action, playback)?;
        }
        self.complete_exercise();

        if let Some(until) = &self.step().until {
            self.run_until(until, playback)
                .map_err(|reason| self.solution_error(format!("until: {until}"), &reason))?;
        }
        let last_phase =
            if self.step().until.is_some() { StepPhase::AwaitingLearnerAction } else { StepPhase::Done };
        if self.phase != last_phase || self.outcome.is_some() || self.is_broken {
            return Ok(());
        }

        self.finish_step(playback);
        self.play_demo(playback)?;
        if is_as_recorded {
            self.record_checked_outcome();
        }
        Ok(())
    }
}
