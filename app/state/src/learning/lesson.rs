//! The open lesson: a [`LessonSession`] plus the window's own state, such as the selected answer.
//! It also records the learner's progress.

use lessons::format::file::StepAction;
use lessons::library::step_references;
use lessons::session::{AnswerFeedback, Departure, LearnerAnswer};
use lessons::{Lesson, LessonFolder, LessonHandle, LessonSession, LessonStep, StepPhase, StepPhaseChange};
use run::{Playback, Run};
use sim::{Span, Time};

use super::lesson_pauses::LessonPauseScheduler;
use super::node_exercise::NodeAttempt;
use super::study::{Attempt, Reading};

use crate::history_editor::HistoryAttempt;
use crate::pages::home;
use crate::storage::saved_state::SavedState;
use crate::workbench::playback_speed;

/// The lesson whose first step is the welcome screen.
pub const WELCOME_LESSON_ID: &str = "lost-write";

/// A lesson in progress.
#[derive(Clone, Debug)]
pub struct ActiveLesson {
    session: LessonSession,
    selected_answer_index: Option<usize>,
    /// Whether the learner skipped this step, which then does not count as progress.
    pub is_step_skipped: bool,
    /// Whether the nodes run a link's program. An exercise that it passes does not count as progress either.
    has_linked_program: bool,
    /// The index of the last step that selected a tab below the cluster diagram. Each step does so only once, so that the learner
    /// can then choose another tab.
    last_step_that_switched_view: Option<usize>,
    /// The index of the current step at the last call to [`Self::take_program_load_request`]. It ensures that the learner's
    /// program replaces the starter code only once on entering a step.
    last_step_that_loaded_program: Option<usize>,
    pause_scheduler: LessonPauseScheduler,
    /// The learner's work on the current step's exercise, if it has one.
    pub attempt: Option<Attempt>,
    /// The same for a “be the node” exercise.
    pub node_attempt: Option<NodeAttempt>,
    pub(crate) history_attempt: Option<Box<HistoryAttempt>>,
    pub reading: Option<Reading>,
    /// Whether a review shows its score in place of its last question.
    pub is_score_shown: bool,
    /// The learner's changes that the lesson has set aside on entering this step, or since.
    pub experiment: Option<Box<Experiment>>,
}

/// A run that the learner had changed, and the lesson as it was then. A branch would not do, because a step may open another lab.
#[derive(Clone, Debug)]
pub struct Experiment {
    pub(super) lesson: ActiveLesson,
    pub(super) run: Run,
    pub(super) moment: sim::RunPosition,
}

/// Finds a lesson by name, first in the user's own folder and then among the built-in lessons.
///
/// # Errors
/// A message for the user, if there is no such lesson or it cannot be parsed.
pub fn find_lesson(name: &str, user_folder: Option<&LessonFolder>) -> Result<LessonHandle, String> {
    if let Some(file) = user_folder.and_then(|folder| folder.find_file(name)) {
        return file.parse().map(LessonHandle::from).map_err(|error| error.to_string());
    }
    let lesson = lessons::find(name).ok_or_else(|| format!("There is no lesson called “{name}”"))?;
    Ok(lesson.into())
}

/// The lesson panel's primary button.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonPrimaryButton {
    /// The button's label.
    pub words: String,
    /// The action that pressing the button triggers.
    pub ask: actions::LessonAction,
    /// Whether the button is enabled. During a prediction question, it is disabled until the learner selects an answer.
    pub ready: bool,
}

/// The first lab's default run, which is shown if no lesson can be started.
pub fn fallback_run() -> Run {
    let [first, ..] = catalog::LABS else { unreachable!("the catalogue has a lab: its tests say so") };
    Run::new(*first)
}

impl ActiveLesson {
    /// Starts a lesson, and returns it with its run.
    ///
    /// # Errors
    /// A message for the user, if the lesson cannot be started.
    pub fn begin(lesson: LessonHandle) -> Result<(ActiveLesson, Playback), String> {
        let (mut session, mut playback) = LessonSession::begin(lesson)?;
        session.skip_solution_program_tests();
        playback.clear_undo_history();
        Ok((
            ActiveLesson {
                attempt: session.step().exercise().map(Attempt::new),
                node_attempt: session.step().node_exercise().map(NodeAttempt::new),
                history_attempt: HistoryAttempt::begin(session.step()),
                reading: None,
                is_score_shown: false,
                experiment: None,
                session,
                selected_answer_index: None,
                is_step_skipped: false,
                has_linked_program: false,
                last_step_that_switched_view: None,
                last_step_that_loaded_program: None,
                pause_scheduler: LessonPauseScheduler::default(),
            },
            playback,
        ))
    }

    /// Returns the name of the tab below the cluster diagram that the lesson wants selected. The request comes from the latest
    /// step, up to the current one, that names a tab. Each step's request is returned only once, and later calls return `None`.
    pub(super) fn take_view_tab_to_show(&mut self) -> Option<String> {
        let steps = &self.lesson().steps[..=self.step_index()];
        let (index, strip) =
            steps.iter().enumerate().rev().find_map(|(index, step)| Some((index, step.strip.clone()?)))?;
        (self.last_step_that_switched_view.replace(index) != Some(index)).then_some(strip)
    }

    /// Whether the caller should now replace the lesson's starter code with the learner's own program. Returns true only on the
    /// first call after entering an unfinished step.
    pub(crate) fn take_program_load_request(&mut self) -> bool {
        let is_new = self.last_step_that_loaded_program.replace(self.step_index()) != Some(self.step_index());
        is_new && self.phase() != StepPhase::Done
    }

    /// Records that the learner issued a command while working on the step's goal. Schedules a pause for the time when the step's
    /// recorded solution would issue its next command. Returns true if the run should play now, and false if that pause is
    /// already due.
    pub(super) fn schedule_pause_after_learner_command(&mut self, playback: &Playback) -> bool {
        if !self.current_step().has_controls() {
            return self.pause_scheduler.schedule_pause_after_command(self.session.step(), playback);
        }

        // A command from a card sets the same pace as one from the step's controls.
        if let Some(timed) = playback.run().commands.last() {
            self.session.settle_after(&timed.command, playback);
        }
        self.session.is_control_in_progress()
    }

    /// Performs the actions of one of the step's controls. Returns whether the run should play.
    pub(super) fn press_control(
        &mut self,
        actions: &[StepAction],
        playback: &mut Playback,
    ) -> Result<bool, String> {
        self.session.press_control(actions, playback).map_err(|error| error.reason)?;
        Ok(self.session.is_control_in_progress())
    }

    /// Resumes a lesson at the zero-based `step`. The earlier steps are replayed from their recorded solutions, to recreate the
    /// saved state of the run at the start of each step.
    ///
    /// # Errors
    /// A message for the user, if the step cannot be reached.
    pub fn resume(lesson: LessonHandle, step: usize) -> Result<(ActiveLesson, Playback), String> {
        let (mut course, mut playback) = ActiveLesson::begin(lesson)?;
        while course.session.step_index() < step {
            course.perform_solution(&mut playback)?;
            if !course.session.advance_to_next_step(&mut playback).map_err(|stuck| stuck.to_string())? {
                break;
            }
        }
        course.start_exercise();
        playback.clear_undo_history();
        Ok((course, playback))
    }

    /// Like [`ActiveLesson::resume`], for a learner, who can do nothing about a solution that fails.
    pub(super) fn resume_past_broken_steps(
        lesson: LessonHandle,
        step: usize,
    ) -> Result<(ActiveLesson, Playback), String> {
        let (mut course, mut playback) = ActiveLesson::begin(lesson)?;
        for _ in 0..step.min(course.lesson().steps.len() - 1) {
            course.session.skip_step(&mut playback);
            course.session.advance_to_next_step(&mut playback).ok();
        }
        course.start_exercise();
        playback.clear_undo_history();
        Ok((course, playback))
    }

    /// Resumes a lesson at the step or note with this ID or, without an ID, at the one that used to have this position.
    pub(crate) fn resume_at(
        lesson: LessonHandle,
        id: Option<&str>,
        position: usize,
    ) -> Result<(ActiveLesson, Playback), String> {
        let index = step_references::resolve_step_index(&lesson, id, position);
        let id = step_references::resolve_id(&lesson, id, position);
        let (mut course, playback) = ActiveLesson::resume_past_broken_steps(lesson, index)?;
        course.open_note(id.unwrap_or_default());
        Ok((course, playback))
    }

    /// Shows the note with this ID in place of the step, if there is such a note.
    pub(super) fn open_note(&mut self, id: &str) {
        self.reading =
            self.lesson().note(id).map(|(_, note)| Reading { note: note.clone(), shown_block: None });
    }

    /// A copy whose step waits for nothing and records no progress, so that it can stay open beside another run.
    pub(super) fn idle_copy(&self, playback: &Playback) -> ActiveLesson {
        let mut copy = ActiveLesson {
            is_step_skipped: true,
            pause_scheduler: LessonPauseScheduler::default(),
            ..self.clone()
        };
        if copy.phase() != StepPhase::Done {
            copy.session.skip_step(&mut playback.fork());
        }
        copy
    }

    fn start_exercise(&mut self) {
        self.history_attempt = HistoryAttempt::begin(self.current_step());
        self.attempt = self.current_step().exercise().map(Attempt::new);
        self.node_attempt = self.current_step().node_exercise().map(NodeAttempt::new);
    }

    fn reveal_exercise(&mut self) {
        self.attempt.iter_mut().for_each(Attempt::reveal);
        self.node_attempt.iter_mut().for_each(NodeAttempt::reveal);
    }

    /// The harm of a wrong answer, if its run is the open one.
    pub fn shown_harm(&self) -> Option<&'static sim::lab::cases::Harm> {
        self.node_attempt.as_ref().filter(|attempt| attempt.is_harm_shown)?.harm()
    }

    /// Records that the learner has solved the step's exercise, even if they skipped the first one.
    pub(crate) fn complete_exercise(&mut self, saved: &mut SavedState) {
        self.session.complete_exercise();
        self.is_step_skipped = false;
        self.save_progress(saved);
    }

    /// Resumes a lesson from a link or from saved state, and returns it with its run. `reference` is the lesson's name,
    /// optionally followed by `~` and a step ID. `fallback_step_index` is the zero-based step number to use without an ID; see
    /// [`lessons::library::step_references`].
    ///
    /// # Errors
    /// A message for the user, if there is no such lesson or the step cannot be reached.
    pub fn resume_from_permalink_id(
        reference: &str,
        fallback_step_index: usize,
        user_folder: Option<&LessonFolder>,
    ) -> Result<(ActiveLesson, Playback), String> {
        let (name, step) = step_references::split_lesson_and_step(reference);
        ActiveLesson::resume_at(find_lesson(name, user_folder)?, step, fallback_step_index)
    }

    /// Like [`ActiveLesson::open_at_step`], for the built-in lesson with this name.
    ///
    /// # Errors
    /// A message for the user, if there is no such lesson or the step cannot be reached.
    pub fn open_built_in_at_step(
        name: &str,
        step: usize,
        with_solution: bool,
    ) -> Result<(ActiveLesson, Playback), String> {
        ActiveLesson::open_at_step(find_lesson(name, None)?, step, with_solution)
    }

    /// Opens a lesson at a step and plays until it needs the learner. With `with_solution`, also performs the step's recorded solution.
    ///
    /// # Errors
    /// A message for the user, if the step cannot be reached.
    pub fn open_at_step(
        lesson: LessonHandle,
        step: usize,
        with_solution: bool,
    ) -> Result<(ActiveLesson, Playback), String> {
        let (mut course, mut playback) = ActiveLesson::resume(lesson, step)?;
        if with_solution {
            course.perform_solution(&mut playback)?;
        } else {
            course.play_until_learner_must_act(&mut playback)?;
        }
        Ok((course, playback))
    }

    /// Performs the step's recorded solution, and answers its question with "I am not sure".
    ///
    /// # Errors
    /// A message for the user, if the solution does not reach the goal.
    pub fn perform_solution(&mut self, playback: &mut Playback) -> Result<(), String> {
        self.play_until_learner_must_act(playback)?;
        self.session.record_answer(LearnerAnswer::NotSure);
        self.history_attempt.iter_mut().for_each(|attempt| attempt.reveal());
        self.reveal_exercise();
        self.session.apply_recorded_step_solution(playback).map_err(|stuck| stuck.to_string())
    }

    pub fn play_until_learner_must_act(&mut self, playback: &mut Playback) -> Result<(), String> {
        self.session.play_until_learner_must_act(playback).map(drop).map_err(|stuck| stuck.to_string())
    }

    /// The lesson's definition.
    pub fn lesson(&self) -> &Lesson {
        self.session.lesson()
    }

    /// The lesson's ID.
    pub fn lesson_id(&self) -> &str {
        &self.session.lesson().id
    }

    /// Identifies the current step as `LESSON~STEP_ID`, which stays valid when steps are added to the lesson. For a lesson that
    /// is not built in, it is only the lesson's name.
    pub fn step_permalink_id(&self) -> String {
        step_references::format_step_reference(self.lesson_id(), &self.current_step().id)
    }

    /// The index of the current step, from 0.
    pub fn step_index(&self) -> usize {
        self.session.step_index()
    }

    /// The current step's definition.
    pub fn current_step(&self) -> &LessonStep {
        self.session.step()
    }

    pub fn session(&self) -> &LessonSession {
        &self.session
    }

    /// Whether the current step is playing automatically, waiting for the learner's prediction or action, or done.
    pub fn phase(&self) -> StepPhase {
        self.session.phase()
    }

    /// Whether the lesson is waiting for something to happen in the run, in which case playback fast-forwards through uneventful
    /// time. It is false while the lesson waits for the learner, so that the run does not end while they read the instructions.
    pub fn is_waiting_on_simulation(&self) -> bool {
        match self.phase() {
            StepPhase::AutoPlaying => true,
            StepPhase::AwaitingLearnerAction => {
                self.session.is_solution_playback_in_progress() || self.session.is_control_in_progress()
            }
            StepPhase::AwaitingPrediction | StepPhase::Done => false,
        }
    }

    /// Returns the lesson panel's primary button, such as "Continue", or `None` if there is nothing to press now. If the step
    /// asks a question and defines its own button, pressing that button also submits the answer. After the last step, the button
    /// starts the next lesson.
    pub fn main(&self, saved: &SavedState) -> Option<LessonPrimaryButton> {
        let (step, session) = (self.current_step(), &self.session);
        let main = |words: &str, action, ready| {
            Some(LessonPrimaryButton { words: words.to_owned(), ask: action, ready })
        };
        match self.phase() {
            StepPhase::AwaitingPrediction if step.button.is_empty() => main(
                "Confirm my prediction",
                actions::LessonAction::SubmitAnswer,
                self.selected_answer_index.is_some(),
            ),
            StepPhase::AwaitingPrediction => main(
                &step.button,
                actions::LessonAction::PerformStepAutomatically,
                self.selected_answer_index.is_some(),
            ),
            StepPhase::AwaitingLearnerAction
                if !step.button.is_empty() && !session.is_solution_playback_in_progress() =>
            {
                main(&step.button, actions::LessonAction::PerformStepAutomatically, true)
            }
            StepPhase::Done if !session.is_finished() => {
                main("Continue", actions::LessonAction::NextStep, true)
            }
            StepPhase::Done if self.lesson().is_review_lesson() && !self.is_score_shown => {
                main("See your score", actions::LessonAction::NextStep, true)
            }
            StepPhase::Done => {
                let user_folder =
                    saved.folder.as_ref().filter(|folder| folder.find_file(self.lesson_id()).is_some());
                let (name, title) = match user_folder {
                    Some(folder) => {
                        folder.file_after(self.lesson_id()).map(|next| (&next.name, &next.title))?
                    }
                    None => {
                        home::next_lesson_after(self.lesson(), saved).map(|next| (&next.id, &next.title))?
                    }
                };
                main(&format!("Next: {title}"), actions::LessonAction::Begin(name.clone()), true)
            }
            StepPhase::AutoPlaying | StepPhase::AwaitingLearnerAction => None,
        }
    }

    /// Call this when the learner issues a command. If a prediction question is still unanswered, this submits the selected
    /// choice, or "I am not sure" if there is none.
    pub fn on_learner_command(&mut self, saved: &mut SavedState) {
        if self.is_prediction_pending() {
            let unknown =
                self.current_step().predict.as_ref().map_or(0, |prediction| prediction.choices.len());
            self.selected_answer_index.get_or_insert(unknown);
            self.submit_answer(saved);
        }
    }

    /// Whether the learner has yet to answer a prediction question. The run is then paused, and nothing may reveal the answer.
    pub fn is_prediction_pending(&self) -> bool {
        self.session.is_awaiting_prediction()
    }

    /// The selected but unsubmitted answer: a choice's index, or the number of choices for "I am not sure".
    pub fn selected_answer_index(&self) -> Option<usize> {
        self.selected_answer_index
    }

    /// The feedback on the submitted answer.
    pub fn answer_feedback(&self, playback: &Playback) -> Option<AnswerFeedback> {
        self.session.answer_feedback(playback)
    }

    /// Advances the run to the time `until`, but stops early if the step is completed or needs the learner, and returns that
    /// phase change. A completed step is recorded in `saved`.
    pub fn play_until(
        &mut self,
        playback: &mut Playback,
        until: Time,
        saved: &mut SavedState,
    ) -> Option<StepPhaseChange> {
        let until = self.pause_scheduler.clamp_to_pending_pause(playback, until);
        let signal = self.session.play_until_phase_change(playback, until);
        let signal = signal.or_else(|| {
            self.pause_scheduler.take_due_pause(playback).then_some(StepPhaseChange::AwaitingLearner)
        });
        self.save_progress_on_phase_change(signal, saved)
    }

    /// Like [`ActiveLesson::play_until`], but also stops as soon as a non-routine message is in flight, unless a partition will
    /// drop it. At high playback speed, a single frame could otherwise skip the message's whole flight.
    pub fn play_until_non_routine_message(
        &mut self,
        playback: &mut Playback,
        until: Time,
        saved: &mut SavedState,
    ) -> Option<StepPhaseChange> {
        const SIGNIFICANT_MESSAGE_POLL_INTERVAL: Span = Span::millis(4);
        while playback.shown_moment().at < until && !playback.is_awaiting_order_report() {
            let next = (playback.shown_moment().at + SIGNIFICANT_MESSAGE_POLL_INTERVAL).min(until);
            let signal = self.play_until(playback, next, saved);
            // Time stands still once the solution has begun to make moves, or if the run has stopped.
            let is_halted = playback.is_taking_moves()
                || playback.shown_moment().at < next && playback.stop_reason().is_some();
            if signal.is_some()
                || is_halted
                || playback_speed::is_significant_message_in_flight(playback.view())
            {
                return signal;
            }
        }
        None
    }

    /// Makes the next move of the solution that the learner has asked for. Returns false if there is none.
    pub(crate) fn perform_next_move(&mut self, playback: &mut Playback) -> bool {
        self.session.perform_next_move(playback)
    }

    /// Re-evaluates the current step's goal after the user has moved through or edited the run. Returns `Some` if the step has
    /// just been completed or has started waiting for the learner. A completed step is recorded in `saved`.
    pub fn check_goal(&mut self, playback: &Playback, saved: &mut SavedState) -> Option<StepPhaseChange> {
        // A command can answer the question, and so complete the step.
        self.session.keep_outcome(playback);
        let signal = self.session.update_phase(playback);
        self.save_progress_on_phase_change(signal, saved)
    }

    /// Shows the run of which the step's new phase was checked.
    pub(super) fn settle(&mut self, playback: &mut Playback) {
        self.session.settle(playback);
    }

    /// Returns to the run and the moment that the step's text describes. Returns whether the run should play from there.
    pub(super) fn show_lessons_run(&mut self, playback: &mut Playback) -> bool {
        self.pause_scheduler = LessonPauseScheduler::default();
        self.session.show_lessons_run(playback);

        let step = self.current_step();
        let plays_to_goal = step.solution.is_empty() && step.button.is_empty();
        self.phase() == StepPhase::AutoPlaying
            || self.phase() == StepPhase::AwaitingLearnerAction && plays_to_goal
    }

    fn save_progress_on_phase_change(
        &mut self,
        signal: Option<StepPhaseChange>,
        saved: &mut SavedState,
    ) -> Option<StepPhaseChange> {
        if signal == Some(StepPhaseChange::StepDone) {
            self.save_progress(saved);
        }
        signal
    }

    /// Records whether the nodes run a link's program.
    pub(crate) fn set_has_linked_program(&mut self, is_linked: bool) {
        self.has_linked_program = is_linked;
    }

    /// Counts a step that a link's program has completed, once the learner has made that program theirs.
    pub(crate) fn adopt_linked_program(&mut self, saved: &mut SavedState) {
        self.has_linked_program = false;
        if self.phase() == StepPhase::Done {
            self.save_progress(saved);
        }
    }

    fn save_progress(&self, saved: &mut SavedState) {
        if self.is_step_skipped || self.has_linked_program && self.current_step().is_programming_exercise() {
            return;
        }
        let progress = saved.progress.entry(self.lesson_id().to_owned()).or_default();
        progress.done.insert(self.current_step().id.clone());
        // A lesson with a skipped step is not done.
        progress.finished |= self.lesson().steps.iter().all(|step| progress.done.contains(&step.id));
        let Some(LearnerAnswer::Choice(at)) = self.session.current_answer() else { return };
        let choice = self.current_step().predict.as_ref().and_then(|prediction| prediction.choices.get(at));
        if let Some(choice) = choice {
            progress.predicted.insert(self.current_step().id.clone(), choice.text.clone());
        }
    }

    /// Carries out an action of the lesson panel. Returns whether the run should play.
    ///
    /// # Errors
    /// None at present. A step that cannot be started says so itself.
    pub fn apply_action(
        &mut self,
        action: &actions::LessonAction,
        playback: &mut Playback,
        saved: &mut SavedState,
    ) -> Result<bool, String> {
        self.pause_scheduler = LessonPauseScheduler::default();
        self.reading = None;
        let was_score_shown = std::mem::take(&mut self.is_score_shown);
        match action {
            actions::LessonAction::NextStep
                if self.session.is_finished() && self.lesson().is_review_lesson() =>
            {
                self.is_score_shown = true;
            }
            actions::LessonAction::PreviousStep if was_score_shown => {}
            actions::LessonAction::Choose(at) => self.selected_answer_index = Some(*at),
            actions::LessonAction::SubmitAnswer => {
                let should_play = self.submit_answer(saved);
                self.session.keep_outcome(playback);
                return Ok(should_play);
            }
            actions::LessonAction::NextStep => {
                if self.phase() != StepPhase::Done {
                    self.is_step_skipped = true;
                    self.submit_answer(saved);
                    // Show the skipped step's outcome before moving on.
                    self.session.skip_step(playback);
                    self.history_attempt.iter_mut().for_each(|attempt| attempt.reveal());
                    self.reveal_exercise();
                    return Ok(false);
                }
                self.selected_answer_index = None;
                if self.session.departure(playback) != Some(Departure::BrokenStep) {
                    self.save_progress(saved);
                }
                self.is_step_skipped = false;

                // The error is for the lesson's author, who gets it from `lesson check`.
                self.session.advance_to_next_step(playback).ok();
                self.start_exercise();
                return Ok(self.phase() == StepPhase::AutoPlaying);
            }
            actions::LessonAction::PreviousStep => {
                (self.selected_answer_index, self.is_step_skipped) = (None, false);
                self.session.try_return_to_previous_step(playback);
                self.start_exercise();
            }
            actions::LessonAction::RestartStep => {
                (self.selected_answer_index, self.is_step_skipped) = (None, false);
                self.session.restart_step(playback);
                self.start_exercise();
                // A step that asks for a program restarts with its starter. Any other needs the learner's program again.
                if !self.current_step().is_programming_exercise() {
                    self.last_step_that_loaded_program = None;
                }
                return Ok(self.phase() == StepPhase::AutoPlaying);
            }
            actions::LessonAction::PerformStepAutomatically if self.history_attempt.is_some() => {
                self.history_attempt.iter_mut().for_each(|attempt| attempt.reveal());
                self.complete_exercise(saved);
            }
            actions::LessonAction::PerformStepAutomatically => {
                self.submit_answer(saved);
                self.session.queue_solution(playback);
                return Ok(true);
            }
            actions::LessonAction::Begin(_) | actions::LessonAction::CloseLesson => {}
        }
        Ok(false)
    }

    fn submit_answer(&mut self, saved: &mut SavedState) -> bool {
        let Some(at) = self.selected_answer_index else { return false };
        let choices = self.current_step().predict.as_ref().map_or(0, |prediction| prediction.choices.len());
        self.session.record_answer(if at < choices {
            LearnerAnswer::Choice(at)
        } else {
            LearnerAnswer::NotSure
        });
        if self.phase() == StepPhase::Done {
            self.save_progress(saved);
        }
        // If the step needs a command from the learner, the run stays paused until they give it.
        self.phase() == StepPhase::AwaitingLearnerAction && self.current_step().solution.is_empty()
    }
}
