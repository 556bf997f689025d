//! Tracks a learner's progress through a lesson.
//!
//! Each step has up to four phases. The run plays up to the question ([`StepPhase::AutoPlaying`]), pauses while the question is open
//! ([`StepPhase::AwaitingPrediction`]), waits for the learner to act ([`StepPhase::AwaitingLearnerAction`]) and then is done ([`StepPhase::Done`]). The start of
//! each step is a checkpoint. This module never reads a clock: the caller supplies the learner's idle time.

use crate::assignment::judge::Judge;
use crate::assignment::task::Task;
use crate::command::StepCommand;
use crate::condition::{Condition, ConditionEventWindow, ConditionValue};
use crate::file::{AnswerChoice, HintKind, Lesson, LessonStep, StepAction};
use crate::handle::LessonHandle;
use crate::header::LabRunSpec;
use crate::prose::{Paragraph, RenderedProseSpan};
use crate::scene::{SceneCache, StepPeriods};
use run::failure_search::SearchBudget;
use run::sorting::SharedSort;
use run::{Playback, Run};
use serde::{Deserialize, Serialize};
use sim::{EventId, ProgramSource, RunPosition, Span, Time};
use std::collections::VecDeque;

/// The maximum simulated time to wait for a condition in a recorded solution or in a step's `play`.
const MAX_CONDITION_WAIT: Span = Span::secs(60);
/// The maximum number of events to simulate while waiting for a condition to become true. The same number is used as the batch
/// size when a run is replayed with `Playback::advance_seek_and_checks`.
pub(crate) const CONDITION_WAIT_EVENT_BUDGET: u64 = 300_000;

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

/// The state of the run at the start of a step.
#[derive(Clone, Debug)]
struct StepStartCheckpoint {
    run: Run,
    /// The parameters in force, which include changes made during the run.
    parameters: sim::Parameters,
    playback_position: RunPosition,
    first_event_visible_to_conditions: EventId,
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

/// What the current step's text said about the run when the step was completed.
#[derive(Clone, Debug)]
struct StepOutcome {
    /// For each choice, whether it was correct.
    is_correct: Vec<bool>,
    /// Each choice's reply, and the position that its `see:` refers to.
    replies: Vec<(Vec<RenderedProseSpan>, Option<RunPosition>)>,
    closing_text: Vec<Vec<RenderedProseSpan>>,
}

/// A learner's progress through one lesson.
#[derive(Clone, Debug)]
pub struct LessonSession {
    lesson: LessonHandle,
    step_index: usize,
    phase: StepPhase,
    answers: Vec<Option<LearnerAnswer>>,
    /// The state of the run at the start of each step that has been entered.
    checkpoints: Vec<StepStartCheckpoint>,
    /// The remaining actions of the step's solution, once the learner has asked for it to be performed. They are carried out as
    /// the run plays.
    queued_actions: VecDeque<StepAction>,
    /// The time at which the `wait` action at the front of the queue ends.
    wait_action_ends_at: Option<Time>,
    /// Whether the learner has asked to have the current step's solution performed. Reset to false if one of the solution's
    /// actions fails.
    has_learner_requested_solution: bool,
    /// Whether to skip the `search` actions in a recorded solution, which test a program in many generated runs. A skipped search
    /// counts as passed. See [`LessonSession::skip_solution_program_tests`].
    skips_solution_program_tests: bool,
    /// For each step that has been entered, the first event of its `first:` actions.
    setup_starts: Vec<EventId>,
    pub(crate) scene_cache: SceneCache,
    outcome: Option<StepOutcome>,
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

/// The error message for a condition that is still false after [`MAX_CONDITION_WAIT`]. A likely cause is a wrong fact or field
/// name, which cannot be checked statically.
const CONDITION_NOT_MET_MESSAGE: &str = "the condition was not met within 60 s of simulated time. Check the names of its facts and fields with \
     `potholes lab ID`";

impl LessonSession {
    /// Starts a lesson, and returns the session and the playback of its run.
    ///
    /// # Errors
    /// Fails if the lesson's lab or settings do not exist, or if its first step cannot be set up.
    pub fn begin(lesson: impl Into<LessonHandle>) -> Result<(Self, Playback), String> {
        let lesson = lesson.into();
        let playback = Playback::new(starting_run(&lesson)?);
        let mut session = Self {
            step_index: 0,
            phase: StepPhase::AutoPlaying,
            answers: vec![None; lesson.steps.len()],
            lesson,
            checkpoints: Vec::new(),
            queued_actions: VecDeque::new(),
            wait_action_ends_at: None,
            has_learner_requested_solution: false,
            skips_solution_program_tests: false,
            setup_starts: Vec::new(),
            scene_cache: SceneCache::default(),
            outcome: None,
        };
        let mut playback = playback;
        session.enter_step(&mut playback).map_err(|e| e.to_string())?;
        Ok((session, playback))
    }

    /// From now on, skips the `search` actions in recorded solutions and counts them as passed. A search tests a program in many
    /// generated runs, which could block the UI for a minute. The UI therefore calls this when it skips a step or resumes a
    /// lesson at a later step. The searches still run in [`crate::check`], and in the UI after [`LessonSession::queue_solution`].
    pub fn skip_solution_program_tests(&mut self) {
        self.skips_solution_program_tests = true;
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

    /// Whether a UI element, one of [`crate::file::REVEALABLE_UI_ELEMENTS`], is visible in the current step. An element that a
    /// `show:` line lists is hidden before that step and visible from then on. An element that no step lists is visible until a
    /// step turns on beginner mode with `show: plain`. The modes `plain` and `lists` are off until a step lists them.
    pub fn is_ui_element_visible(&self, element: &str) -> bool {
        let (before, after) = self.lesson.steps.split_at(self.step_index + 1);
        let brings = |steps: &[LessonStep], element: &str| {
            steps.iter().any(|step| step.show.iter().any(|p| p == element))
        };
        let is_usual = !matches!(element, "plain" | "lists");
        brings(before, element) || is_usual && !brings(before, "plain") && !brings(after, element)
    }

    /// The UI elements revealed by the current step and all earlier ones.
    pub fn ui_elements_revealed_so_far(&self) -> Vec<&str> {
        let steps = &self.lesson.steps[..=self.step_index];
        let mut panels: Vec<&str> = steps.iter().flat_map(LessonStep::ui_elements).collect();
        panels.order_with(Ord::cmp);
        panels.dedup();
        panels
    }

    /// The events that the current step's conditions consider, which are normally those since the step began. A step without an
    /// `until:` condition only asks about the past, so it considers the whole run.
    pub(crate) fn events_visible_to_step_conditions(&self) -> ConditionEventWindow {
        if self.step().until.is_none() {
            return ConditionEventWindow::default();
        }
        ConditionEventWindow {
            since: self
                .checkpoints
                .get(self.step_index)
                .map_or(EventId(0), |c| c.first_event_visible_to_conditions),
        }
    }

    /// Where a step that has been entered begins in the run.
    pub(crate) fn periods_of_step(&self, index: usize) -> StepPeriods {
        let checkpoint = self.checkpoints.get(index);
        let start = checkpoint.map_or(EventId(0), |checkpoint| checkpoint.first_event_visible_to_conditions);
        StepPeriods { setup: self.setup_starts.get(index).map_or(start, |setup| start.min(*setup)), start }
    }

    /// Starts the current step: performs its setup actions (the `first:` line), and then saves the checkpoint to which the step
    /// rewinds.
    fn enter_step(&mut self, playback: &mut Playback) -> Result<(), SolutionReplayError> {
        self.checkpoints.truncate(self.step_index);
        self.queued_actions.clear();
        self.wait_action_ends_at = None;
        self.outcome = None;
        let lesson = self.lesson.clone();
        let mut setup_start = playback.shown_event_count();
        for action in &lesson.steps[self.step_index].first {
            self.perform_action(action, playback)?;
            // An action may rewind the run, or start another.
            setup_start = setup_start.min(playback.shown_event_count());
        }
        self.setup_starts.resize(self.step_index, setup_start);
        self.setup_starts.push(setup_start);
        // A search made before this step used other settings, so it does not count.
        playback.record_violation_free_runs(&playback.parameters().clone(), 0);
        self.take_checkpoint(playback);
        Ok(())
    }

    /// Saves the state of the run as the point to which the current step rewinds, clears the step's answer and queued actions,
    /// and resets it to its first phase.
    fn take_checkpoint(&mut self, playback: &Playback) {
        self.checkpoints.truncate(self.step_index);
        self.checkpoints.push(StepStartCheckpoint {
            run: playback.run().clone(),
            parameters: playback.parameters().clone(),
            playback_position: playback.shown_moment(),
            first_event_visible_to_conditions: playback.shown_event_count(),
        });
        self.queued_actions.clear();
        self.wait_action_ends_at = None;
        self.has_learner_requested_solution = false;
        self.scene_cache = SceneCache::default();
        self.outcome = None;
        self.answers[self.step_index] = None;
        self.phase = match (&self.step().play, &self.step().predict) {
            (Some(_), _) => StepPhase::AutoPlaying,
            (None, Some(_)) => StepPhase::AwaitingPrediction,
            (None, None) => StepPhase::AwaitingLearnerAction,
        };
    }

    /// Queues the step's recorded solution, for [`LessonSession::play_until_phase_change`] to perform as the run plays. Does
    /// nothing unless the step is waiting for the learner to act. If the learner has changed the run, this first rewinds to the
    /// start of the step and keeps their attempt as a branch. A step that begins by playing automatically (with a `play:` line)
    /// is never rewound.
    pub fn queue_solution(&mut self, playback: &mut Playback) {
        if self.phase != StepPhase::AwaitingLearnerAction {
            return;
        }
        if self.step().play.is_none() && !self.is_run_unchanged_this_step(playback) {
            let program = playback.run().parameters.code().cloned();
            self.restore_checkpoint(self.step_index, playback);
            if self.solution_uses_learner_program() {
                replay_with_program(playback, program);
            }
        }
        self.queued_actions = self.step().solution.iter().cloned().collect();
        self.wait_action_ends_at = None;
        self.has_learner_requested_solution = true;
    }

    /// The run that this step began with.
    pub fn run_at_step_start(&self) -> Option<&Run> {
        self.checkpoints.get(self.step_index).map(|checkpoint| &checkpoint.run)
    }

    /// Whether the run is the one that this step began with.
    pub fn is_run_unchanged_this_step(&self, playback: &Playback) -> bool {
        self.run_at_step_start() == Some(playback.run())
    }

    /// Whether the step's solution is being performed at the learner's request. This normally stays true until the step is
    /// complete. A solution that runs the learner's own program may never complete the step, so it counts as over after its last
    /// action.
    pub fn is_solution_playback_in_progress(&self) -> bool {
        // The learner's program may never reach the goal, so the button and the hints return once the actions are done.
        let may_have_failed = self.queued_actions.is_empty() && self.solution_uses_learner_program();
        self.has_learner_requested_solution
            && self.phase == StepPhase::AwaitingLearnerAction
            && !may_have_failed
    }

    /// Whether the current step's recorded solution runs the learner's own program. That is so if the step carries over their
    /// code from an earlier step (with `continue`) and the solution does not load other code.
    fn solution_uses_learner_program(&self) -> bool {
        self.step().step_supplying_starting_program(&self.lesson).is_some()
            && !self.step().is_programming_exercise()
    }

    /// Returns the run on which to base the generated runs that test the learner's program. Returns `None` unless the lab runs a
    /// program and the step's `until:` condition calls `survived()`, which counts the tests passed. The run has no commands
    /// and has the settings that the step began with. Only the program, and any setting that the step's solution changes, are
    /// taken from `learner_run`.
    pub fn base_run_for_testing_program(&self, learner_run: &Run) -> Option<Run> {
        let checkpoint = self.checkpoints.get(self.step_index)?;
        checkpoint.run.lab().code(&checkpoint.parameters)?;
        self.step().until.as_ref().filter(|until| until.calls_function("survived"))?;
        let mut run = checkpoint.run.clone();
        run.commands.clear();
        run.parameters = checkpoint.parameters.clone();
        // A run without a program must not pass on the lab's built-in solution.
        run.parameters.set_code(learner_run.parameters.code().or(checkpoint.parameters.code()).cloned());
        for action in &self.step().solution {
            if let Some(StepCommand::Simulator(sim::Command::Set { parameter, .. })) = action.command()
                && let Ok((index, _)) = run.parameters.find(&parameter)
                && let Some(value) = learner_run.parameters.value_at(index)
            {
                run.parameters.set_value(index, value);
            }
        }
        Some(run)
    }

    /// The number of tests that the step asks for, which is the count in its solution's `search` action.
    #[doc(hidden)]
    pub fn required_test_count(&self) -> Option<u64> {
        let count =
            |action: &StepAction| if let StepAction::Search(tests) = action { Some(*tests) } else { None };
        self.step().solution.iter().filter_map(count).max()
    }

    /// Whether the step's solution is waiting at a `search` action, which tests the program in many generated runs. The session
    /// does not run those tests itself, but waits for the UI to run them.
    pub fn is_waiting_for_program_tests(&self) -> bool {
        matches!(self.queued_actions.front(), Some(StepAction::Search(_)))
    }

    /// Performs the queued actions that are due at the current time.
    fn perform_due_step_actions(&mut self, playback: &mut Playback) {
        while let Some(action) = self.queued_actions.front().cloned() {
            match &action {
                StepAction::Wait(span) => {
                    let until = *self.wait_action_ends_at.get_or_insert(playback.shown_moment().at + *span);
                    if playback.shown_moment().at < until {
                        return;
                    }
                    self.wait_action_ends_at = None;
                }
                StepAction::Until(condition) => {
                    if !condition.holds(playback, self.events_visible_to_step_conditions()) {
                        return;
                    }
                }
                // The UI runs the search and records how many runs passed.
                StepAction::Search(runs) => {
                    if playback.violation_free_search_run_count() < *runs {
                        return;
                    }
                }
                StepAction::Command(_)
                | StepAction::Back(_)
                | StepAction::Look(_)
                | StepAction::Program(_) => {
                    // If an action fails, drop the rest. The step keeps waiting, and its hints explain what is needed.
                    if self.perform_action(&action, playback).is_err() {
                        self.queued_actions.clear();
                        self.has_learner_requested_solution = false;
                        return;
                    }
                }
            }
            self.queued_actions.pop_front();
        }
    }

    /// Advances the current step to its next phase if the condition that it is waiting for holds, and returns the change, if any.
    /// Call it whenever the playback has moved.
    pub fn update_phase(&mut self, playback: &Playback) -> Option<StepPhaseChange> {
        match self.phase {
            StepPhase::AutoPlaying => {
                let play = self.step().play.as_ref();
                if !play.is_none_or(|play| play.holds(playback, self.events_visible_to_step_conditions())) {
                    return None;
                }
                let asks = self.step().predict.is_some();
                self.phase =
                    if asks { StepPhase::AwaitingPrediction } else { StepPhase::AwaitingLearnerAction };
                Some(StepPhaseChange::AwaitingLearner)
            }
            StepPhase::AwaitingLearnerAction => {
                let until = self.step().until.as_ref()?;
                if !until.holds(playback, self.events_visible_to_step_conditions()) {
                    return None;
                }
                self.finish_step(playback);
                Some(StepPhaseChange::StepDone)
            }
            StepPhase::AwaitingPrediction | StepPhase::Done => None,
        }
    }

    /// Keeps the outcome of a step that an answer has just completed. Later changes of position then leave its text as it is.
    #[doc(hidden)]
    pub fn keep_outcome(&mut self, playback: &Playback) {
        if self.phase == StepPhase::Done && self.outcome.is_none() {
            self.finish_step(playback);
        }
    }

    /// Plays event by event up to `until`, stopping early if the step enters a new phase.
    pub fn play_until_phase_change(
        &mut self,
        playback: &mut Playback,
        until: Time,
    ) -> Option<StepPhaseChange> {
        self.perform_due_step_actions(playback);
        if let Some(signal) = self.update_phase(playback) {
            return Some(signal);
        }
        while playback.next_event_time().is_some_and(|next| next <= until) {
            if !playback.try_step_one_event() {
                break;
            }
            self.perform_due_step_actions(playback);
            if let Some(signal) = self.update_phase(playback) {
                return Some(signal);
            }
        }
        if playback.shown_moment().at < until {
            playback.advance_to(until);
            self.perform_due_step_actions(playback);
        }
        self.update_phase(playback)
    }

    /// Records the learner's answer to the open question.
    pub fn record_answer(&mut self, answer: LearnerAnswer) {
        if self.phase != StepPhase::AwaitingPrediction {
            return;
        }
        self.answers[self.step_index] = Some(answer);
        self.phase =
            if self.step().until.is_some() { StepPhase::AwaitingLearnerAction } else { StepPhase::Done };
    }

    /// Completes the current step if it is an exercise. The caller marks the answers.
    #[doc(hidden)]
    pub fn complete_exercise(&mut self) {
        if self.step().exercise().is_some() {
            self.phase = StepPhase::Done;
        }
    }

    /// What the learner answered in this step.
    pub fn current_answer(&self) -> Option<LearnerAnswer> {
        self.answers[self.step_index]
    }

    /// All answers so far, by step.
    pub fn answers(&self) -> &[Option<LearnerAnswer>] {
        &self.answers
    }

    fn is_choice_correct(&self, index: usize, playback: &Playback) -> bool {
        if let Some(outcome) = &self.outcome {
            return outcome.is_correct.get(index) == Some(&true);
        }
        let Some(choice) = self.step().predict.as_ref().and_then(|question| question.choices.get(index))
        else {
            return false;
        };
        choice.right
            || choice
                .when
                .as_ref()
                .is_some_and(|when| when.holds(playback, self.events_visible_to_step_conditions()))
    }

    /// The index of the first choice that is correct in this run.
    pub(crate) fn correct_choice(&self, playback: &Playback) -> Option<usize> {
        let choices = &self.step().predict.as_ref()?.choices;
        (0..choices.len()).find(|index| self.is_choice_correct(*index, playback))
    }

    /// Completes the step, and keeps what its text says about the run, so that looking at an earlier moment does not change it.
    fn finish_step(&mut self, playback: &Playback) {
        self.outcome = None;
        self.phase = StepPhase::Done;
        let choices = self.step().predict.as_ref().map_or(&[][..], |question| &question.choices);
        let scope = self.events_visible_to_step_conditions();
        self.outcome = Some(StepOutcome {
            is_correct: (0..choices.len()).map(|index| self.is_choice_correct(index, playback)).collect(),
            replies: choices.iter().map(|choice| self.render_reply(choice, playback, scope)).collect(),
            closing_text: self.render_closing_text(playback),
        });
    }

    /// A choice's reply, and the moment that its `see:` names.
    fn render_reply(
        &self,
        choice: &AnswerChoice,
        playback: &Playback,
        scope: ConditionEventWindow,
    ) -> (Vec<RenderedProseSpan>, Option<RunPosition>) {
        let see = choice.see.as_ref().and_then(|see| match self.evaluate_jump_time(see, playback) {
            ConditionValue::Happened(Some(time)) => Some(RunPosition::end_of(time)),
            _ => None,
        });
        (choice.reply.render(playback, scope), see)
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
        if self.phase != StepPhase::Done {
            return None;
        }
        let prediction = self.step().predict.as_ref()?;
        let scope = self.events_visible_to_step_conditions();
        let truth = self.correct_choice(playback);
        let truth_text = truth.map(|index| prediction.choices[index].text.clone()).unwrap_or_default();
        let (right, chosen, explained_index) = match self.answers[self.step_index]? {
            LearnerAnswer::Choice(index) => {
                let choice = prediction.choices.get(index)?;
                (Some(self.is_choice_correct(index, playback)), choice.text.clone(), index)
            }
            LearnerAnswer::NotSure => (None, String::new(), truth?),
        };
        let (words, see) = match &self.outcome {
            Some(outcome) => outcome.replies.get(explained_index)?.clone(),
            None => self.render_reply(&prediction.choices[explained_index], playback, scope),
        };
        Some(AnswerFeedback { right, chosen, truth: truth_text, words, see })
    }

    /// Moves to the next step. Returns false if this is the last one.
    ///
    /// # Errors
    /// Fails if the next step's `first:` actions cannot be performed on this run.
    pub fn advance_to_next_step(&mut self, playback: &mut Playback) -> Result<bool, SolutionReplayError> {
        if self.step_index + 1 >= self.lesson.steps.len() {
            return Ok(false);
        }
        self.leave_shrunk_failure(playback);
        self.step_index += 1;
        self.enter_step(playback)?;
        Ok(true)
    }

    /// After a challenge, the run on screen may be an earlier failure with other settings. The lesson must go on from the step's own
    /// run, with the learner's program.
    fn leave_shrunk_failure(&self, playback: &mut Playback) {
        let Some(tested) = self.base_run_for_testing_program(playback.run()) else { return };
        if tested.parameters != *playback.parameters() || tested.seed != playback.run().seed {
            self.restore_checkpoint(self.step_index, playback);
            replay_with_program(playback, tested.parameters.code().cloned());
        }
    }

    /// Returns to the start of the previous step. Returns false if this is the first one.
    pub fn try_return_to_previous_step(&mut self, playback: &mut Playback) -> bool {
        if self.step_index == 0 {
            return false;
        }
        self.step_index -= 1;
        self.restart_step(playback);
        true
    }

    /// Restarts the current step, keeping the learner's attempt as a branch.
    pub fn restart_step(&mut self, playback: &mut Playback) {
        self.restore_checkpoint(self.step_index, playback);
        self.take_checkpoint(playback);
    }

    fn restore_checkpoint(&self, step_index: usize, playback: &mut Playback) {
        let Some(checkpoint) = self.checkpoints.get(step_index) else { return };
        if checkpoint.run.lab_id() == playback.run().lab_id() {
            playback.switch_run_keeping_old_branch(checkpoint.run.clone(), checkpoint.playback_position);
        } else {
            *playback = Playback::new(checkpoint.run.clone());
            playback.jump_to(checkpoint.playback_position);
        }
    }

    /// The current step's hints that are due after the learner has made no progress for `idle_time`, earliest first. There are
    /// none while the step's solution is being performed, so that the learner is not told to start it again.
    pub fn due_hints(&self, idle_time: Span) -> impl Iterator<Item = &HintKind> {
        let shown =
            self.phase == StepPhase::AwaitingLearnerAction && !self.is_solution_playback_in_progress();
        self.step().hints.iter().filter(move |hint| shown && hint.after <= idle_time).map(|hint| &hint.kind)
    }

    /// The step's introductory paragraphs, ready to display, with their embedded expressions evaluated at the playback's current
    /// position.
    pub fn render_intro(&self, playback: &Playback) -> Vec<Vec<RenderedProseSpan>> {
        self.render_paragraphs(&self.step().prose, playback)
    }

    /// The step's closing text. Empty until the step is done.
    pub fn render_closing_text(&self, playback: &Playback) -> Vec<Vec<RenderedProseSpan>> {
        match &self.outcome {
            Some(outcome) => outcome.closing_text.clone(),
            None if self.phase == StepPhase::Done => self.render_paragraphs(&self.step().then, playback),
            None => Vec::new(),
        }
    }

    fn render_paragraphs(
        &self,
        paragraphs: &[Paragraph],
        playback: &Playback,
    ) -> Vec<Vec<RenderedProseSpan>> {
        paragraphs
            .iter()
            .map(|paragraph| paragraph.render(playback, ConditionEventWindow::default()))
            .collect()
    }

    /// The text that tells the learner what the step is waiting for, if it has one.
    pub fn current_step_status_message(&self) -> Option<&str> {
        let text = match self.phase {
            StepPhase::AutoPlaying => self.step().meanwhile.as_str(),
            StepPhase::AwaitingLearnerAction => self.step().waiting.as_str(),
            StepPhase::AwaitingPrediction | StepPhase::Done => "",
        };
        (!text.is_empty()).then_some(text)
    }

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

    /// Skips the current step by performing its recorded solution and answering any question with "I am not sure", so that the
    /// next step starts from the state that it expects. If the learner has changed the run, this first rewinds to the start of
    /// the step and keeps their attempt as a branch. The step is marked as done even if the solution fails.
    pub fn skip_step(&mut self, playback: &mut Playback) {
        if self.phase == StepPhase::Done {
            return;
        }
        let answer = self.current_answer();
        if !self.is_run_unchanged_this_step(playback) || self.complete_with_solution(playback).is_err() {
            self.restart_step(playback);
            if self.complete_with_solution(playback).is_err() {
                self.phase = StepPhase::Done;
            }
        }
        // Restarting the step forgets the learner's prediction.
        self.answers[self.step_index] = answer.or(self.current_answer());
    }

    fn complete_with_solution(&mut self, playback: &mut Playback) -> Result<(), SolutionReplayError> {
        self.play_until_learner_must_act(playback)?;
        self.record_answer(LearnerAnswer::NotSure);
        if self.phase == StepPhase::AwaitingLearnerAction {
            self.apply_recorded_step_solution(playback)
        } else {
            Ok(())
        }
    }

    /// Plays until the step's `play` condition holds, which is where the learner answers or acts.
    ///
    /// # Errors
    /// Fails if the condition is never met.
    pub fn play_until_learner_must_act(
        &mut self,
        playback: &mut Playback,
    ) -> Result<(), SolutionReplayError> {
        let Some(play) = self.step().play.clone() else { return Ok(()) };
        if self.phase == StepPhase::AutoPlaying && !self.run_until(&play, playback) {
            return Err(self.solution_error(format!("play: {play}"), CONDITION_NOT_MET_MESSAGE));
        }
        self.update_phase(playback);
        Ok(())
    }

    /// Performs `actions` in order, and then advances the run until the step's `until:` condition holds. Fails if an action
    /// fails, or if the condition is still false after [`MAX_CONDITION_WAIT`] of simulated time or
    /// [`CONDITION_WAIT_EVENT_BUDGET`] events.
    pub(crate) fn perform_actions(
        &mut self,
        actions: &[&StepAction],
        playback: &mut Playback,
    ) -> Result<(), SolutionReplayError> {
        for action in actions {
            self.perform_action(action, playback)?;
        }
        self.complete_exercise();
        if self.step().until.is_none() {
            self.keep_outcome(playback);
        }
        if let Some(until) = self.step().until.clone() {
            if !self.run_until(&until, playback) {
                return Err(self.solution_error(format!("until: {until}"), CONDITION_NOT_MET_MESSAGE));
            }
            if self.phase == StepPhase::AwaitingLearnerAction {
                self.finish_step(playback);
            }
        }
        Ok(())
    }

    pub(crate) fn perform_action(
        &mut self,
        action: &StepAction,
        playback: &mut Playback,
    ) -> Result<(), SolutionReplayError> {
        match action {
            StepAction::Command(text) => StepCommand::parse(text)
                .and_then(|command| perform_command(command, playback))
                .map_err(|reason| self.solution_error(text.clone(), &reason))?,
            StepAction::Program(name) => {
                let code = match self.lesson.node_program_source(name) {
                    Some(text) => Some(ProgramSource::new(text)),
                    // `own` is the lab's built-in program for this workload. A challenge tests only a program that the run holds.
                    None if name == "own" => {
                        let is_challenge =
                            self.step().until.as_ref().is_some_and(|it| it.calls_function("survived"));
                        playback
                            .lab()
                            .code(playback.parameters())
                            .filter(|_| is_challenge)
                            .map(ProgramSource::new)
                    }
                    None => {
                        let why = "the lesson has no program with that name";
                        return Err(self.solution_error(format!("program {name}"), why));
                    }
                };
                playback.set_program(code);
                while playback.advance_seek_and_checks(CONDITION_WAIT_EVENT_BUDGET)
                    != run::PlaybackProgress::Done
                {}
            }
            StepAction::Search(runs) if self.skips_solution_program_tests => {
                playback.record_violation_free_runs(&playback.parameters().clone(), *runs);
            }
            StepAction::Search(runs) => {
                let base = self.base_run_for_testing_program(playback.run());
                let task = Task::challenge(
                    base.unwrap_or_else(|| playback.run().clone()),
                    SearchBudget::Tests(*runs),
                );
                let verdict = Judge::new(task).finish();
                playback.record_violation_free_runs(&playback.parameters().clone(), verdict.passed_trials);
                if let Some((_, violation)) = verdict.counterexample() {
                    let reason =
                        format!("the search found a run that violates a guarantee: {}", violation.sentence);
                    return Err(self.solution_error(format!("search {runs}"), &reason));
                }
            }
            StepAction::Wait(span) => {
                let to = playback.shown_moment().at + *span;
                playback.advance_to(to);
            }
            StepAction::Until(condition) => {
                if !self.run_until(condition, playback) {
                    return Err(self.solution_error(format!("until {condition}"), CONDITION_NOT_MET_MESSAGE));
                }
            }
            StepAction::Look(moment) => {
                let ConditionValue::Happened(Some(at)) = self.evaluate_jump_time(moment, playback) else {
                    return Err(self.solution_error(format!("look {moment}"), "that event has not happened"));
                };
                playback.jump_to(RunPosition::end_of(at));
            }
            StepAction::Back(id) => {
                let step = self.lesson.step_index(id).filter(|step| *step < self.checkpoints.len());
                let Some(step) = step else {
                    return Err(self.solution_error(format!("back #{id}"), "no earlier step has that ID"));
                };
                self.restore_checkpoint(step, playback);
                // Later events belong to the current step.
                self.hide_past_events_from_conditions(playback);
            }
        }
        Ok(())
    }

    /// Makes the current step's conditions ignore all events before the playback's current position. Called after the run has
    /// been rewound to an earlier step.
    fn hide_past_events_from_conditions(&mut self, playback: &Playback) {
        if let Some(checkpoint) = self.checkpoints.get_mut(self.step_index) {
            checkpoint.first_event_visible_to_conditions = playback.shown_event_count();
        }
    }

    /// Rewinds the run to the start of an earlier step. See [`StepAction::Back`].
    ///
    /// # Errors
    /// Fails if there is no such step.
    pub fn rewind_to_step(
        &mut self,
        step_id: &str,
        playback: &mut Playback,
    ) -> Result<(), SolutionReplayError> {
        self.perform_action(&StepAction::Back(step_id.to_owned()), playback)
    }

    fn run_until(&self, condition: &Condition, playback: &mut Playback) -> bool {
        let scope = self.events_visible_to_step_conditions();
        let limit = playback.shown_moment().at + MAX_CONDITION_WAIT;
        playback.run_until(&|playback| condition.holds(playback, scope), limit, CONDITION_WAIT_EVENT_BUDGET)
    }

    fn solution_error(&self, action: String, reason: &str) -> SolutionReplayError {
        SolutionReplayError { step: self.step().id.clone(), action, reason: reason.to_owned() }
    }

    /// Evaluates the expression that gives the target time of a reply's `see:` link or a `look` action. It first considers only the
    /// events that the current step's conditions see. If the event that the expression names is not among them, it considers the
    /// whole run.
    pub(crate) fn evaluate_jump_time(
        &self,
        time_expression: &Condition,
        playback: &Playback,
    ) -> ConditionValue {
        let here = time_expression.evaluate(playback, self.events_visible_to_step_conditions());
        if here.is_truthy() {
            here
        } else {
            time_expression.evaluate(playback, ConditionEventWindow::default())
        }
    }
}

fn perform_command(command: StepCommand<'_>, playback: &mut Playback) -> Result<(), String> {
    match command {
        StepCommand::Lab(spec) => *playback = Playback::new(spec.to_run()?),
        StepCommand::Replay(name) => *playback = Playback::new(crate::recordings::open(name)?),
        // Only the UI has the learner's saved programs, so it handles `continue`.
        StepCommand::Continue { .. } => {}
        StepCommand::Simulator(sim::Command::Set { parameter, value }) => {
            playback.set_parameter(&format!("{parameter}={value}")).map_err(|e| e.to_string())?;
            while playback.advance_seek_and_checks(CONDITION_WAIT_EVENT_BUDGET) != run::PlaybackProgress::Done
            {
            }
        }
        StepCommand::Simulator(command) => {
            playback.issue_command(command).map_err(|e| e.to_string())?;
        }
    }
    Ok(())
}

/// Replaces the run's program, and replays the run up to the position that was shown.
fn replay_with_program(playback: &mut Playback, program: Option<sim::ProgramSource>) {
    playback.set_program(program);
    while playback.advance_seek_and_checks(CONDITION_WAIT_EVENT_BUDGET) != run::PlaybackProgress::Done {}
}

crate::deprecated::aliases!(session);
