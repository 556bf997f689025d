//! What a learner does in a lesson besides working on its run: answering an exercise, reading a note, and opening a proof's runs.

use lessons::exercise::{Exercise, Mistake, Spec};
use lessons::notes::Note;

use crate::action::{SidePanelTab, StudyAction};
use crate::state::State;

/// The learner's work on one exercise.
#[derive(Clone, Debug)]
pub(crate) struct Attempt {
    spec: Spec,
    pub exercise: Exercise,
    pub answer: String,
    pub status: Status,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Status {
    Open,
    Wrong(Mistake),
    Correct,
    /// The answer is ours, so it does not count.
    Revealed,
}

impl Attempt {
    pub(in crate::state) fn new(spec: Spec) -> Self {
        Attempt {
            spec,
            exercise: Exercise::generate(spec.kind, spec.seed),
            answer: String::new(),
            status: Status::Open,
        }
    }

    pub fn is_solved(&self) -> bool {
        matches!(self.status, Status::Correct | Status::Revealed)
    }

    pub(in crate::state) fn reveal(&mut self) {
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
            StudyAction::OpenNote(_) | StudyAction::CloseNote | StudyAction::OpenCounterexample(_) => {}
        }
    }
}

/// A note or proof that is shown in place of the current step.
#[derive(Clone, Debug)]
pub(crate) struct Reading {
    pub note: Note,
    /// The index of the block whose counterexample is the open run. The lesson's own run is then on top of the back stack.
    pub shown_block: Option<usize>,
}

impl State {
    /// The exercise that takes the cluster's place, if there is one.
    pub(crate) fn shown_exercise(&self) -> Option<&Attempt> {
        self.lesson.as_ref().filter(|open| open.reading.is_none())?.attempt.as_ref()
    }

    /// Whether the open run belongs to a proof rather than to the lesson's step.
    pub(in crate::state) fn is_counterexample_open(&self) -> bool {
        self.lesson.as_ref().and_then(|open| open.reading.as_ref()?.shown_block).is_some()
    }

    /// Returns from a proof's run to the lesson's, exactly as the learner left it.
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

    pub(in crate::state) fn apply_study_action(&mut self, action: StudyAction) {
        self.close_counterexample();
        self.pause_playback();
        let Some(open) = &mut self.lesson else { return };
        match action {
            StudyAction::OpenNote(id) => open.open_note(&id),
            StudyAction::CloseNote => open.reading = None,
            StudyAction::OpenCounterexample(block) => self.open_counterexample(block),
            action => {
                let Some(attempt) = &mut open.attempt else { return };
                attempt.apply(action);
                if attempt.status == Status::Correct {
                    open.complete_exercise(&mut self.saved);
                }
            }
        }
    }

    fn open_counterexample(&mut self, block: usize) {
        let Some(open) = &self.lesson else { return };
        let Some(Reading { note, .. }) = &open.reading else { return };
        let Some(counterexample) = note.blocks.get(block).and_then(|it| it.counterexample.as_ref()) else {
            return;
        };
        let mut playback = match counterexample.play(open.lesson()) {
            Ok(playback) => playback,
            Err(error) => return self.toasts.show_message(format!("This run cannot be shown: {error}")),
        };
        playback.clear_undo_history();
        let mut copy = open.idle_copy(&self.playback);
        copy.reading = Some(Reading { note: note.clone(), shown_block: Some(block) });
        let layout = self.saved.layout.clone();
        self.open_run(playback);
        self.reset_for_new_run();
        (self.lesson, self.saved.layout) = (Some(copy), layout);
        for panel in ["verdict", "time", "strip"] {
            self.saved.layout.reveal_panel(panel);
        }
        self.show_view(crate::action::OVERVIEW_TAB_ID);
        self.saved.layout.sheet = SidePanelTab::Lesson;
    }
}
