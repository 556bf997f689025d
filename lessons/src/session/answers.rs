//! The learner's answer to a step's question, and the feedback on it.

use run::Playback;
use sim::RunPosition;

use super::{AnswerFeedback, LearnerAnswer, LessonSession, StepPhase};
use crate::file::AnswerChoice;
use crate::prose::RenderedProseSpan;

/// What the current step's text said about the run when the step was completed.
#[derive(Clone, Debug)]
pub(super) struct StepOutcome {
    /// One for each choice.
    replies: Vec<Reply>,
    pub closing_text: Vec<Vec<RenderedProseSpan>>,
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
    #[doc(hidden)]
    pub fn explained_choice(&self, playback: &Playback) -> Option<usize> {
        match self.current_answer().filter(|_| self.phase == StepPhase::Done)? {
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
    #[doc(hidden)]
    pub fn correct_choice(&self, playback: &Playback) -> Option<usize> {
        match &self.outcome {
            Some(outcome) => outcome.replies.iter().position(|reply| reply.is_correct),
            None => self.choices().iter().position(|choice| self.is_correct(choice, playback)),
        }
    }

    /// Keeps the outcome of a step that an answer has just completed. Later changes of position then leave its text as it is.
    #[doc(hidden)]
    pub fn keep_outcome(&mut self, playback: &Playback) {
        if self.phase == StepPhase::Done && self.outcome.is_none() {
            self.finish_step(playback);
        }
    }

    /// Completes the step, and keeps what its text says about the run, so that looking at an earlier moment does not change it.
    pub(super) fn finish_step(&mut self, playback: &Playback) {
        // Without an outcome, the closing text is rendered afresh.
        self.outcome = None;
        self.phase = StepPhase::Done;
        self.outcome = Some(StepOutcome {
            replies: self.choices().iter().map(|choice| self.reply_to(choice, playback)).collect(),
            closing_text: self.render_closing_text(playback),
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
            words: choice.reply.render(playback, self.events_visible_to_step_conditions()),
            see: choice.see.as_ref().and_then(|see| self.jump_position(see, playback)),
        }
    }
}
