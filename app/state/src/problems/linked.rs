//! Decides whether an assignment's link brings work that is not the learner's, and leaves or adopts that work.

use lessons::Assignment;
use lessons::assignment::format::variants::{normalize_id, personalize, without_student};
use run::Run;

use super::assignment::ActiveAssignment;
use super::choices::{Choices, WorkTracker};
use crate::State;
use crate::storage::saved_state::SavedState;

impl ActiveAssignment {
    /// Whether it shows work that came with a link, as a submission does, and is not the learner's.
    pub fn shows_outside_work(&self) -> bool {
        self.work.is_linked
    }

    /// Whether a link that has opened this assignment on `run` differs from the `saved` work, apart from its program.
    fn differs_from(&self, run: &Run, has_run: bool, saved: &Choices) -> bool {
        let sent = self.choices(run);
        // Without parts, untouched work cannot be submitted, so such a link is the teacher's.
        let may_be_submission = has_run && self.scheme.has_parts();
        let has_other_answers =
            sent.answers != saved.answers && (may_be_submission || !sent.answers.is_empty());

        // Named tests take only the program from a run.
        let is_run_graded = has_run && self.suite.is_none() && self.definition.given.is_some();
        let lacks_saved_run = may_be_submission && sent.run.is_none() && saved.run.is_some();
        has_other_answers || is_run_graded && (lacks_saved_run || self.contradicts(run, saved))
    }
}

impl SavedState {
    /// Whether `open` is the variant of another ID than the learner has entered.
    pub fn is_other_students(&self, open: &ActiveAssignment) -> bool {
        let ids = open.scheme.student.as_deref().zip(self.last_student(open.definition()));
        ids.is_some_and(|(theirs, own)| normalize_id(theirs) != normalize_id(own))
    }
}

impl State {
    /// Like [`State::resume_work`], for an assignment that a link has just opened. If the link has a run (`has_run`) or answers
    /// that differ from the saved work, it is shown as it is.
    pub(crate) fn resume_work_unless_linked(&mut self, has_run: bool) {
        if let Some(open) = &self.assignment {
            let differs = run::on_demand::call(|| {
                open.differs_from(self.playback.run(), has_run, &self.saved.choices(open))
            });
            if differs || has_run && open.attempt.is_none() && self.runs_other_program() {
                self.mark_work_as_linked();
            }
        }
        self.resume_work();
    }

    /// Starts the open assignment afresh on the open run, and continues the saved work if that run fits it.
    pub(crate) fn reopen_work(&mut self) {
        if let Some(open) = &mut self.assignment {
            open.work = WorkTracker::default();
            self.resume_work();
        }
    }

    /// Opens the learner's own variant of the open assignment where they left it, or asks for their ID.
    pub(crate) fn open_own_assignment(&mut self) {
        let Some(open) = &self.assignment else { return };
        let linked = open.definition();
        let text = match self.saved.last_student(linked) {
            Some(student) => personalize(&linked.text, student, &[]),
            None => without_student(&linked.text),
        };
        let own = open.scheme.student.as_ref().and_then(|_| Assignment::parse("assignment.md", &text).ok());
        self.open_assignment(own.unwrap_or_else(|| linked.clone()));

        if self.assignment.as_ref().is_some_and(|open| !open.is_task_page_next()) {
            self.overlay = None;
        }
    }

    /// Saves the open run and answers as the learner's work, which is then graded as theirs. Their earlier work becomes a copy.
    pub(crate) fn adopt_linked_assignment(&mut self) {
        let Some(linked) = self.assignment.take() else { return };
        let mut own = ActiveAssignment::resumed(linked.definition, self.playback.run());
        self.saved.remember_student(&own);
        let shown = self.position_after_pending_seek();
        self.saved.store_work(&mut own, self.playback.run(), shown);
        self.assignment = Some(own);
    }
}
