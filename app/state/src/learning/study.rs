//! What a learner does in a lesson besides working on its run: answering an exercise, reading a note, and opening a proof's runs.

use actions::{SidePanelTab, StudyAction};
use lessons::exercise::{Exercise, Mistake, Spec, node};
use lessons::format::notes::Note;
use run::Playback;
use serde::{Deserialize, Serialize};

use super::node_exercise::NodeAttempt;
use crate::State;

/// The learner's work on one exercise.
#[derive(Clone, Debug)]
pub struct Attempt {
    spec: Spec,
    pub exercise: Exercise,
    pub answer: String,
    pub status: Status,
    /// Whether the learner has edited the answer or asked for another exercise.
    is_begun: bool,
}

/// An unfinished answer, and the seed of its exercise.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct UnfinishedAnswer {
    seed: u64,
    answer: String,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Status {
    Open,
    Wrong(Mistake),
    Correct,
    /// The answer is ours, so it does not count.
    Revealed,
}

impl Attempt {
    pub(crate) fn new(spec: Spec) -> Self {
        Attempt {
            spec,
            exercise: Exercise::generate(spec.kind, spec.seed),
            answer: String::new(),
            status: Status::Open,
            is_begun: false,
        }
    }

    /// What to save of an attempt that is not solved, once the learner has begun it.
    pub(super) fn unfinished_answer(&self) -> Option<UnfinishedAnswer> {
        self.is_begun.then(|| UnfinishedAnswer { seed: self.spec.seed, answer: self.answer.clone() })
    }

    /// Continues from a saved answer, unless the learner has begun or solved the exercise since.
    pub(super) fn continue_from(&mut self, UnfinishedAnswer { seed, answer }: UnfinishedAnswer) {
        if !self.is_begun && !self.is_solved() {
            *self = Attempt { answer, is_begun: true, ..Attempt::new(Spec { seed, ..self.spec }) };
        }
    }

    pub fn is_solved(&self) -> bool {
        matches!(self.status, Status::Correct | Status::Revealed)
    }

    pub(crate) fn reveal(&mut self) {
        (self.answer, self.status) = (self.exercise.solution(), Status::Revealed);
    }

    fn apply(&mut self, action: StudyAction) {
        match action {
            StudyAction::AnotherExercise => {
                let previous = self.exercise.clone();
                while self.exercise == previous {
                    *self = Attempt::new(Spec { seed: self.spec.seed.wrapping_add(1), ..self.spec });
                }
            }
            _ if self.is_solved() => {}
            StudyAction::EditAnswer(answer) => (self.answer, self.status) = (answer, Status::Open),
            StudyAction::CheckAnswer => {
                self.status =
                    self.exercise.mark(&self.answer).map_or_else(Status::Wrong, |()| Status::Correct)
            }
            StudyAction::ShowSolution => self.reveal(),
            _ => {}
        }
        self.is_begun = true;
    }
}

/// A note or proof that is shown in place of the current step.
#[derive(Clone, Debug)]
pub struct Reading {
    pub note: Note,
    /// The index of the block whose counterexample is the open run. The lesson's own run is then on top of the back stack.
    pub shown_block: Option<usize>,
}

/// An exercise of either kind.
#[derive(Clone, Copy)]
pub enum ShownExercise<'a> {
    Form(&'a Attempt),
    Node(&'a NodeAttempt),
}

impl State {
    /// The exercise that takes the cluster's place, if there is one.
    pub fn shown_exercise(&self) -> Option<ShownExercise<'_>> {
        let open =
            self.lesson.as_ref().filter(|open| open.reading.is_none() && open.shown_harm().is_none())?;
        open.attempt.as_ref().map(ShownExercise::Form).or(open.node_attempt.as_ref().map(ShownExercise::Node))
    }

    /// Whether the open run belongs to a proof or a wrong answer rather than to the lesson's step.
    pub(crate) fn is_counterexample_open(&self) -> bool {
        self.lesson.as_ref().is_some_and(|open| {
            open.reading.as_ref().is_some_and(|reading| reading.shown_block.is_some())
                || open.shown_harm().is_some()
        })
    }

    /// Returns from such a run to the lesson's, exactly as the learner left it.
    pub(super) fn close_counterexample(&mut self) {
        if !self.is_counterexample_open() {
            return;
        }
        // Stepping through a proof needs no “Returned to your run” message.
        let toasts = std::mem::take(&mut self.toasts);
        if !self.navigate_run_history(true)
            && let Some(open) = self.lesson.take()
        {
            self.resume_lesson(&open.step_permalink_id(), open.step_index());
        }
        self.toasts = toasts;
    }

    pub(crate) fn apply_study_action(&mut self, action: StudyAction) {
        self.close_counterexample();
        self.pause_playback();
        let Some(open) = &mut self.lesson else { return };
        match action {
            StudyAction::OpenNote(id) => open.open_note(&id),
            StudyAction::CloseNote => open.reading = None,
            StudyAction::OpenCounterexample(block) => self.open_counterexample(block),
            StudyAction::OpenHarm => self.open_harm(),
            StudyAction::ReturnToReview => self.return_to_review(),
            StudyAction::ShowLessonsRun => self.show_lessons_run(),
            StudyAction::OpenExperiment => self.open_experiment(),
            StudyAction::Choose(choice) => {
                let Some(attempt) = &mut open.node_attempt else { return };
                attempt.choose(choice);
                if attempt.is_complete() {
                    open.complete_exercise(&mut self.saved);
                }
                self.update_bookmark();
            }
            StudyAction::AnotherExercise if open.node_attempt.is_some() => {
                open.node_attempt.iter_mut().for_each(NodeAttempt::next_case);
            }
            action => {
                let Some(attempt) = &mut open.attempt else { return };
                attempt.apply(action);
                if attempt.status == Status::Correct {
                    open.complete_exercise(&mut self.saved);
                }
                self.update_bookmark();
            }
        }
    }

    fn open_counterexample(&mut self, block: usize) {
        let Some(open) = &self.lesson else { return };
        let Some(Reading { note, .. }) = &open.reading else { return };
        let Some(counterexample) = note.blocks.get(block).and_then(|it| it.counterexample.as_ref()) else {
            return;
        };
        let reading = Reading { note: note.clone(), shown_block: Some(block) };
        if self.try_open_beside_lesson(counterexample.play(open.lesson()))
            && let Some(copy) = &mut self.lesson
        {
            copy.reading = Some(reading);
        }
    }

    fn open_harm(&mut self) {
        let Some(attempt) = self.lesson.as_ref().and_then(|open| open.node_attempt.as_ref()) else { return };
        let Some(harm) = attempt.harm() else { return };
        let playback = run::on_demand::call(|| node::play_to_violation(attempt.spec.exercise, harm));
        if self.try_open_beside_lesson(playback)
            && let Some(copy) = self.lesson.as_mut().and_then(|open| open.node_attempt.as_mut())
        {
            copy.is_harm_shown = true;
        }
    }

    /// Opens a run beside an idle copy of the lesson, and leaves the lesson itself on the back stack. Returns whether it did.
    fn try_open_beside_lesson(&mut self, playback: Result<Playback, String>) -> bool {
        let Some(open) = &self.lesson else { return false };
        let mut playback = match playback {
            Ok(playback) => playback,
            Err(error) => {
                self.toasts.show_message(format!("This run cannot be shown: {error}"));
                return false;
            }
        };
        playback.clear_undo_history();

        let copy = open.idle_copy(&self.playback);
        let layout = self.saved.layout.clone();
        self.open_run(playback);
        self.reset_for_new_run();
        (self.lesson, self.saved.layout) = (Some(copy), layout);
        for panel in ["verdict", "time", "strip"] {
            self.saved.layout.reveal_panel(panel);
        }
        self.show_view(actions::OVERVIEW_TAB_ID);
        self.saved.layout.sheet = SidePanelTab::Lesson;
        true
    }
}
