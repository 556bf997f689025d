//! The learner's answer to a step's question, and the feedback on it.

use run::Playback;
use sim::{EventId, RunPosition};

use super::checkpoints::Checkpoint;
use super::departure::is_same_run;
use super::{AnswerFeedback, LearnerAnswer, LessonSession, StepPhase};
use crate::condition::ConditionEventWindow;
use crate::format::file::AnswerChoice;
use crate::format::prose::RenderedProseSpan;

/// What the current step's text said about the run when the step was completed.
#[derive(Clone, Debug)]
pub(super) struct StepOutcome {
    /// One for each choice.
    replies: Vec<Reply>,
    pub closing_text: Vec<Vec<RenderedProseSpan>>,
    /// The run and the moment that the text describes.
    pub ending: Checkpoint,
    /// The number of trials that the run's program has passed.
    pub passed_trials: u64,
}

impl StepOutcome {
    pub fn correct_choice(&self) -> Option<usize> {
        self.replies.iter().position(|reply| reply.is_correct)
    }
}

/// The feedback on one choice.
#[derive(Clone, Debug)]
struct Reply {
    is_correct: bool,
    words: Vec<RenderedProseSpan>,
    /// The position that its `see:` refers to.
    see: Option<RunPosition>,
}

impl LessonSession {
    /// Records the learner's answer to the open question.
    pub fn record_answer(&mut self, answer: LearnerAnswer) {
        if self.phase != StepPhase::AwaitingPrediction {
            return;
        }
        self.answers[self.step_index] = Some(answer);
        self.phase =
            if self.step().until.is_some() { StepPhase::AwaitingLearnerAction } else { StepPhase::Done };
    }

    /// What the learner answered in this step.
    pub fn current_answer(&self) -> Option<LearnerAnswer> {
        self.answers[self.step_index]
    }

    /// All answers so far, by step.
    pub fn answers(&self) -> &[Option<LearnerAnswer>] {
        &self.answers
    }

    /// The index of the choice whose reply is shown: the learner's own or, if they were not sure, the correct one.
    pub fn explained_choice(&self, playback: &Playback) -> Option<usize> {
        match self.current_answer().filter(|_| self.phase == StepPhase::Done && !self.is_broken)? {
            LearnerAnswer::Choice(index) => Some(index),
            LearnerAnswer::NotSure => self.correct_choice(playback),
        }
    }

    /// The feedback on the learner's answer. `None` until the step is done.
    pub fn answer_feedback(&self, playback: &Playback) -> Option<AnswerFeedback> {
        let index = self.explained_choice(playback)?;
        let choice = self.choices().get(index)?;
        let reply = match &self.outcome {
            Some(outcome) => outcome.replies.get(index)?.clone(),
            None => self.reply_to(choice, playback),
        };

        let is_sure = self.current_answer() != Some(LearnerAnswer::NotSure);
        let truth = self.correct_choice(playback).map(|index| self.choices()[index].text.clone());
        Some(AnswerFeedback {
            right: is_sure.then_some(reply.is_correct),
            chosen: if is_sure { choice.text.clone() } else { String::new() },
            truth: truth.unwrap_or_default(),
            words: reply.words,
            see: reply.see,
        })
    }

    /// The index of the first choice that is correct in this run.
    pub fn correct_choice(&self, playback: &Playback) -> Option<usize> {
        match &self.outcome {
            Some(outcome) => outcome.correct_choice(),
            None if self.is_broken => None,
            None => self.choices().iter().position(|choice| self.is_correct(choice, playback)),
        }
    }

    /// Keeps the outcome of a step that an answer has just completed. Later changes of position then leave its text as it is.
    pub fn keep_outcome(&mut self, playback: &Playback) {
        if self.phase != StepPhase::Done || self.outcome.is_some() || self.is_broken {
            return;
        }

        self.finish_step(playback);
        if self.is_at_question(playback) {
            self.record_checked_outcome();
        } else if self.step().is_about_run() && !self.takes_program() {
            self.adopt_checked_outcome();
        }
    }

    /// Completes the step, whose goal holds in the run on screen. Its explanation is about that run only if it is true of it.
    pub(super) fn reach_goal(&mut self, playback: &Playback) {
        let is_by_lesson = self.step().is_scripted() || self.queue.is_requested;
        let is_by_hand = !is_by_lesson || !self.is_lessons_run(playback.run());
        self.finish_step(playback);
        if self.takes_program() || is_by_hand && self.fits_explanation(playback) {
            return;
        }

        self.adopt_checked_outcome();
        let is_explained =
            self.outcome.as_ref().is_some_and(|outcome| is_same_run(&outcome.ending.run, playback.run()));
        self.other_solution = (is_by_hand && !is_explained).then(|| playback.run().clone());
    }

    fn adopt_checked_outcome(&mut self) {
        if let Some(checked) = self.checked_outcome().cloned() {
            self.checkpoints[self.step_index].periods = checked.ending.periods;
            self.outcome = Some(checked);
        }
    }

    /// The number of events that the explanation describes, if the step is done.
    pub(crate) fn explained_event_count(&self) -> Option<EventId> {
        self.outcome.as_ref().map(|outcome| outcome.ending.moment.event_count)
    }

    /// Completes the step, and keeps what its text says about the run, so that looking at an earlier moment does not change it.
    pub(super) fn finish_step(&mut self, playback: &Playback) {
        // Without an outcome, the closing text is rendered afresh.
        self.outcome = None;
        self.phase = StepPhase::Done;
        self.outcome = Some(StepOutcome {
            replies: self.choices().iter().map(|choice| self.reply_to(choice, playback)).collect(),
            closing_text: self.render_closing_text(playback),
            ending: Checkpoint::of(playback, self.start().periods),
            passed_trials: playback.violation_free_search_run_count(),
        });
    }

    /// The choices of the step's question, if it has one.
    pub(crate) fn choices(&self) -> &[AnswerChoice] {
        self.step().predict.as_ref().map_or(&[], |question| &question.choices)
    }

    fn is_correct(&self, choice: &AnswerChoice, playback: &Playback) -> bool {
        let scope = self.events_visible_to_step_conditions();
        choice.right || choice.when.as_ref().is_some_and(|when| when.holds(playback, scope))
    }

    fn reply_to(&self, choice: &AnswerChoice, playback: &Playback) -> Reply {
        Reply {
            is_correct: self.is_correct(choice, playback),
            words: choice.reply.render(playback, ConditionEventWindow::default()),
            see: choice.see.as_ref().and_then(|see| self.jump_position(see, playback)),
        }
    }
}
