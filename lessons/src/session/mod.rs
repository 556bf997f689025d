//! Tracks a learner's progress through a lesson.
//!
//! Each step has up to four phases. The run plays up to the question ([`StepPhase::AutoPlaying`]), pauses while the question is open
//! ([`StepPhase::AwaitingPrediction`]), waits for the learner to act ([`StepPhase::AwaitingLearnerAction`]) and then is done ([`StepPhase::Done`]). The start of
//! each step is a checkpoint. This module never reads a clock: the caller supplies the learner's idle time.
//!
//! Every step starts from the run that `lesson check` verified, whatever the learner did in the step before it.
//!
//! This file has the session's state and its phases. The other files each add the methods for one job.
//!
//! If the learner solves a step in their own way, its text is rendered from their run when it still applies: every mark of the
//! explanation matches, the same choice is correct, and only settings that the step offers have changed. If the step has a
//! button, the run must also contain the button's commands. Otherwise the text is rendered from the verified run. A run of the
//! learner's own program is always used.

mod actions;
mod answers;
mod challenge;
mod checkpoints;
mod controls;
mod departure;
pub mod lecture;
pub(crate) mod multi_lab;
mod queue;
mod solution;
pub(crate) mod staged_challenges;
mod text;

pub(crate) use actions::{CONDITION_WAIT_EVENT_BUDGET, finish_replay, make_room_to_wait};
pub use departure::Departure;

use std::sync::{Arc, OnceLock};

use run::{Playback, Run};
use serde::{Deserialize, Serialize};
use sim::{RunPosition, Time};

use crate::format::file::{Lesson, LessonStep};
use crate::format::header::LabRunSpec;
use crate::format::prose::RenderedProseSpan;
use crate::library::handle::LessonHandle;
use crate::scene::SceneCache;
use answers::StepOutcome;
use checkpoints::{Checkpoint, Moment};
use controls::PressedControls;
use queue::SolutionQueue;

/// The learner's phase within a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StepPhase {
    /// The run plays automatically until the step's `play:` condition holds.
    #[serde(rename = "Playing")]
    AutoPlaying,
    /// The question is open. The run is paused and its outcome is hidden.
    #[serde(rename = "Predicting")]
    AwaitingPrediction,
    /// The step waits for the learner to make its `until:` condition true.
    #[serde(rename = "Acting")]
    AwaitingLearnerAction,
    /// The step is complete: its `until:` condition has been met or, if it has none, its question has been answered.
    Done,
}

/// Tells the UI that the step has entered a new phase.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepPhaseChange {
    /// Pause the run, because the learner has to answer or act.
    AwaitingLearner,
    /// The step is done. Pause the run and show the feedback.
    StepDone,
}

/// The learner's answer to a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LearnerAnswer {
    /// The choice at this index, in file order.
    Choice(usize),
    /// "I am not sure."
    #[serde(rename = "Unknown")]
    NotSure,
}

/// The feedback on a learner's answer.
#[derive(Clone, Debug, PartialEq)]
pub struct AnswerFeedback {
    /// Whether the answer was correct. `None` for "I am not sure".
    pub right: Option<bool>,
    /// The text of the learner's choice.
    pub chosen: String,
    /// The text of the choice that is correct in this run.
    pub truth: String,
    /// The explanation to show.
    pub words: Vec<RenderedProseSpan>,
    /// The position in the run that the feedback's link jumps to. `None` if there is no such link.
    pub see: Option<RunPosition>,
}

/// A learner's progress through one lesson.
#[derive(Clone, Debug)]
pub struct LessonSession {
    lesson: LessonHandle,
    step_index: usize,
    phase: StepPhase,
    answers: Vec<Option<LearnerAnswer>>,
    /// The state of the run at the start of each step that has been entered.
    checkpoints: Vec<Checkpoint>,
    queue: SolutionQueue,
    pressed: PressedControls,
    /// Whether to skip the `search` actions in a recorded solution, which test a program in many generated runs. A skipped search
    /// counts as passed. See [`LessonSession::skip_solution_program_tests`].
    skips_solution_program_tests: bool,
    pub(crate) scene_cache: SceneCache,
    /// Where the learner is asked to answer or to act. While the step's `play:` line runs, it is the step's start.
    question: Moment,
    /// Whether the `play:` line has ended since the last call of [`LessonSession::settle`].
    has_just_played: bool,
    /// The explanation of a step that is done, and the run of which it is true.
    outcome: Option<StepOutcome>,
    /// The same for the step's recorded solution, or `None` if that fails. It is computed on first use, and clones share it.
    checked_outcome: Arc<OnceLock<Option<StepOutcome>>>,
    /// The run in which the learner reached the goal, if the explanation does not fit it.
    other_solution: Option<Run>,
    /// Whether the step is done only because its setup or its solution has failed.
    is_broken: bool,
}

/// The reason a recorded solution could not be carried out.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("step “{step}”, “{action}”: {reason}")]
pub struct SolutionReplayError {
    /// The step's ID.
    pub step: String,
    /// The action that failed, as written in the lesson.
    pub action: String,
    /// Why it failed.
    pub reason: String,
}

/// Creates the run that a lesson starts with.
///
/// # Errors
/// Fails if the lab or one of the settings does not exist.
pub fn starting_run(lesson: &Lesson) -> Result<Run, String> {
    let Lesson { lab, revision, seed, set, .. } = lesson;
    LabRunSpec {
        lab_id: lab.clone(),
        revision: Some(*revision),
        seed: *seed,
        setting_assignments: set.clone(),
    }
    .to_run()
}

impl LessonSession {
    /// Starts a lesson, and returns the session and the playback of its run.
    ///
    /// # Errors
    /// Fails if the lesson's lab or settings do not exist, or if its first step cannot be set up.
    pub fn begin(lesson: impl Into<LessonHandle>) -> Result<(Self, Playback), String> {
        let lesson = lesson.into();
        let mut playback = Playback::new(starting_run(&lesson)?);
        let mut session = Self {
            step_index: 0,
            phase: StepPhase::AutoPlaying,
            answers: vec![None; lesson.steps.len()],
            lesson,
            checkpoints: Vec::new(),
            queue: SolutionQueue::default(),
            pressed: PressedControls::default(),
            skips_solution_program_tests: false,
            scene_cache: SceneCache::default(),
            question: Moment::shown_by(&playback),
            has_just_played: false,
            outcome: None,
            checked_outcome: Arc::default(),
            other_solution: None,
            is_broken: false,
        };

        session.enter_step(&mut playback).map_err(|error| error.to_string())?;
        Ok((session, playback))
    }

    /// The lesson being followed.
    pub fn lesson(&self) -> &Lesson {
        &self.lesson
    }

    /// The index of the current step.
    pub fn step_index(&self) -> usize {
        self.step_index
    }

    /// The current step.
    pub fn step(&self) -> &LessonStep {
        &self.lesson.steps[self.step_index]
    }

    /// The current step's phase.
    pub fn phase(&self) -> StepPhase {
        self.phase
    }

    /// Whether this is the last step and it is done.
    pub fn is_finished(&self) -> bool {
        self.phase == StepPhase::Done && self.step_index + 1 == self.lesson.steps.len()
    }

    /// Whether a question is open, in which case the run must stay paused.
    pub fn is_awaiting_prediction(&self) -> bool {
        self.phase == StepPhase::AwaitingPrediction
    }

    /// Advances the current step to its next phase if the condition that it is waiting for holds, and returns the change, if any.
    /// Call it whenever the playback has moved.
    pub fn update_phase(&mut self, playback: &Playback) -> Option<StepPhaseChange> {
        self.drop_solution_if_run_changed(playback);
        // After an edit, the state on screen belongs to the old run until the seek ends. Trials do not depend on it.
        if playback.seek_target().is_some() && !self.step().is_challenge() {
            return None;
        }

        let events = self.events_visible_to_step_conditions();
        match self.phase {
            StepPhase::AutoPlaying => {
                let has_played = self.step().play.as_ref().is_none_or(|play| play.holds(playback, events));
                if !has_played || self.departure(playback).is_some() {
                    return None;
                }
                self.phase = self.phase_after_playing();
                self.note_end_of_playing(playback);
                self.has_just_played = true;
                Some(StepPhaseChange::AwaitingLearner)
            }
            StepPhase::AwaitingLearnerAction => {
                if !self.step().until.as_ref()?.holds(playback, events) || !self.can_reach_goal_in(playback) {
                    return None;
                }
                self.reach_goal(playback);
                Some(StepPhaseChange::StepDone)
            }
            StepPhase::AwaitingPrediction | StepPhase::Done => None,
        }
    }

    /// The phase in which the step first waits for the learner.
    fn phase_after_playing(&self) -> StepPhase {
        if self.step().predict.is_some() {
            StepPhase::AwaitingPrediction
        } else {
            StepPhase::AwaitingLearnerAction
        }
    }

    /// Plays event by event up to `until`, stopping early if the step enters a new phase.
    pub fn play_until_phase_change(
        &mut self,
        playback: &mut Playback,
        until: Time,
    ) -> Option<StepPhaseChange> {
        if self.is_control_in_progress() && !self.is_solution_playback_in_progress() {
            return run::on_demand::call(|| self.play_controls(playback, until));
        }

        self.return_to_next_action(playback);
        self.perform_due_step_actions(playback);
        if let Some(signal) = self.update_phase(playback) {
            return Some(signal);
        }
        // Time stands still while every order is being checked.
        if playback.is_awaiting_order_report() {
            return None;
        }

        loop {
            // The solution's next command must come where it was checked, and not at the end of a frame.
            let limit = self.queue.end_of_wait(playback).map_or(until, |end| end.min(until));
            let has_stepped =
                playback.next_event_time().is_some_and(|next| next <= limit) && playback.try_step_one_event();
            if !has_stepped && playback.shown_moment() < RunPosition::end_of(limit) {
                playback.advance_to(limit);
            }
            let is_over =
                !has_stepped && (limit == until || playback.shown_moment() < RunPosition::end_of(limit));

            self.perform_due_step_actions(playback);
            let change = self.update_phase(playback);
            if change.is_some() || is_over {
                return change;
            }
        }
    }

    /// Completes the current step if it is an exercise. The caller marks the answers.
    pub fn complete_exercise(&mut self) {
        if !self.step().is_about_run() {
            self.phase = StepPhase::Done;
        }
    }
}
