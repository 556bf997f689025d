//! Takes a lesson's step, which a link has just opened at its start, to where the link's sender was.
//!
//! If the sender had completed the step, it is skipped, and does not count towards the receiver's progress. The address bar does
//! not record this, so a reload restarts the step. If the sender had answered a question but not completed the step, the link
//! opens at the question.

use actions::LessonAction;
use lessons::StepPhase;
use run::{ParsedRun, Run};

use crate::State;

impl State {
    pub(super) fn is_step_done(&self) -> bool {
        self.lesson.as_ref().is_some_and(|open| open.phase() == StepPhase::Done)
    }

    /// Whether a link may show the open step as done. An exercise or a program is for the receiver to solve.
    fn can_link_complete_step(&self) -> bool {
        let Some(open) = &self.lesson else { return false };
        let step = open.current_step();
        let has_program = step.is_programming_exercise() || self.playback.run().parameters.code().is_some();
        step.is_about_run() && !has_program
    }

    /// Shows the run and the moment of `link`, unless they would answer a question that is still open. Returns whether they are shown.
    pub(super) fn catch_up_with_sender(&mut self, link: &str, is_done: bool) -> bool {
        let Ok(ParsedRun { run, shown, .. }) = Run::from_link(link, catalog::labs()) else { return false };
        let should_complete = is_done && !self.is_step_done() && self.can_link_complete_step();
        let restored = (self.playback.run().clone(), self.position_after_pending_seek());
        let Some(open) = &mut self.lesson else { return false };

        // After a reload, the saved experiment may have commands that had not reached the address.
        let (run, moment) =
            if open.session().is_experiment(&self.playback) { restored } else { (run, shown) };
        if should_complete {
            // This skips the step, so it does not count as the receiver's progress.
            _ = open.apply_action(&LessonAction::NextStep, &mut self.playback, &mut self.saved);
            self.reveal_panels_for_lesson_step();
        } else if !is_done && open.phase() == StepPhase::AutoPlaying {
            let change = open.play_until(&mut self.playback, moment.at, &mut self.saved);
            self.handle_lesson_phase_change(change);
        }

        // The run of a finished step would meet the goal of an unfinished one, unless that goal is to pass trials.
        let senders_phase = if is_done { StepPhase::Done } else { StepPhase::AwaitingLearnerAction };
        let is_in_step = self.lesson.as_ref().is_some_and(|open| {
            open.phase() == senders_phase
                || open.phase() == StepPhase::AwaitingLearnerAction && self.is_program_challenge()
        });
        let open_run = self.playback.run();
        if is_in_step && run.has_same_lab(open_run) && run.parameters.code() == open_run.parameters.code() {
            self.pause_playback();
            self.playback.open_on_new_branch(run, moment, "the linked run");
            return true;
        }
        run == *open_run && moment == self.position_after_pending_seek()
    }
}
