//! Work that came with a link or a run's file, and differs from the learner's own: a program, or an assignment's run and answers.
//!
//! While it is open, nothing is saved as the learner's work, and typing goes into a separate draft, the *edited copy*. In an
//! assignment, that lasts until they leave the work or adopt it. Elsewhere it follows the running program, so Undo, another branch
//! or a restarted step can bring back their own.

use lessons::library::editions;
use serde::{Deserialize, Serialize};
use sim::lab::code::{Language, ProgramSource};

use super::drafts::program_digest;
use crate::State;
use crate::learning::lesson::ActiveLesson;
use crate::storage::keys::Key;

/// What the open run owes to the link that opened it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LinkedWork {
    /// Whether it is work on an assignment, which includes the run and the answers.
    pub(crate) is_assignment: bool,
    /// The digests of the link's program, and of each edit of it that has been run.
    programs: Vec<String>,
    /// The ID of the draft that holds the edits to this link's program. Until there is one, that draft is another link's.
    pub(super) edited_copy: Option<String>,
}

/// Whether some edition of the lesson runs `program` by itself.
fn is_provided(open: &ActiveLesson, program: &ProgramSource) -> bool {
    let editions =
        [Language::Python, Language::Rhai].map(|language| editions::find(open.lesson_id(), language));
    let mut programs =
        editions.into_iter().flatten().chain([open.lesson()]).flat_map(|lesson| &lesson.programs);
    programs.any(|(_, text)| text == program.text())
}

impl State {
    /// Whether the open program, run or answers came with a link, and are not the learner's work.
    pub fn is_work_from_link(&self) -> bool {
        let Some(linked) = &self.linked_work else { return false };
        match &self.assignment {
            Some(open) => open.shows_outside_work(),
            None => self.program_text().is_some_and(|text| linked.programs.contains(&program_digest(text))),
        }
    }

    /// Records that what is open came with a link.
    pub(crate) fn mark_work_as_linked(&mut self) {
        self.linked_work = Some(LinkedWork {
            is_assignment: self.assignment.is_some(),
            programs: Vec::from_iter(self.program_text().map(program_digest)),
            edited_copy: None,
        });
    }

    /// Whether the running program differs from the one that the learner would find here without a link.
    pub(crate) fn runs_other_program(&self) -> bool {
        let own = self.saved_program_draft().or_else(|| self.program_from_previous_step());
        self.is_program_editable() && own.or_else(|| self.starter_program()) != self.program_text()
    }

    /// Shows the program of the run that a link has just opened. `None` stands for the lab's built-in program. An assignment
    /// has [`State::resume_work_unless_linked`] instead.
    pub(crate) fn show_linked_program(&mut self, lab_id: &str, program: Option<ProgramSource>) {
        if self.assignment.is_some() || self.playback.run().lab_id() != lab_id {
            return;
        }

        if let Some(open) = &self.lesson {
            // Outside an exercise, the lesson's own programs follow its script.
            let is_scripted = !open.current_step().is_programming_exercise()
                && program.as_ref().is_none_or(|program| is_provided(open, program));
            if !is_scripted {
                self.set_lesson_program(program);
            } else if self.editor_text() == self.program_text() {
                return;
            }
        }
        if self.runs_other_program() {
            self.mark_work_as_linked();
        }
    }

    fn set_lesson_program(&mut self, program: Option<ProgramSource>) {
        if self.playback.run().parameters.code() != program.as_ref() {
            self.playback.set_program(program);
            self.playback.jump_to(self.position_after_pending_seek());
        }
    }

    /// Keeps the open lesson from counting what a link's program passes. Called in every frame.
    pub(crate) fn tell_lesson_of_linked_program(&mut self) {
        let is_linked = self.is_work_from_link();
        self.lesson.iter_mut().for_each(|open| open.set_has_linked_program(is_linked));
    }

    /// Continues with the linked work that was open in the last visit, if any.
    pub(crate) fn restore_linked_work(&mut self) {
        self.linked_work = self.saved.linked_work.take();
        if self.linked_work.is_some()
            && self.lesson.is_some()
            && let Some(Ok(last)) = self.saved.parse_run()
            && last.run.has_same_lab(self.playback.run())
        {
            self.set_lesson_program(last.run.parameters.code().cloned());
        }
    }

    /// Records whose program `text` is, before it runs: it belongs with the program that it replaces.
    pub(super) fn inherit_program_origin(&mut self, text: &str) {
        let is_linked = self.is_work_from_link();
        let Some(linked) = &mut self.linked_work else { return };
        let digest = program_digest(text);
        linked.programs.retain(|known| *known != digest);
        linked.programs.extend(is_linked.then_some(digest));
    }

    /// Remembers the page's address while the draft has edits that the address lacks. Another tab may overwrite the saved
    /// address, and a reload must still be told from a link.
    pub(crate) fn save_draft_address(&mut self, address: &str) {
        if self.page.is_some() || self.is_editing_copy() || self.editor_text() == self.program_text() {
            return;
        }
        let key = Key::DraftAddress(self.own_draft_id());
        let digest = program_digest(address);
        if self.saved.text_of(&key) != Some(digest.as_str()) {
            self.saved.store_text(&key, digest);
        }
    }

    /// Returns to the learner's draft if the app has just started at the address at which they last edited it.
    pub(crate) fn resume_draft_at_address(&mut self, link: &str) {
        let address = program_digest(run::format::link::url_payload(link));
        if self.is_work_from_link()
            && self.saved.text_of(&Key::DraftAddress(self.own_draft_id())) == Some(address.as_str())
        {
            self.linked_work = None;
            self.reopen_work();
            self.reveal_own_draft();
        }
    }

    /// Leaves a link's work for the learner's own in the same assignment, lesson step or lab.
    pub(crate) fn open_own_work(&mut self) {
        match (&self.assignment, &self.lesson) {
            (Some(_), _) => self.open_own_assignment(),
            (None, Some(open)) => {
                let (step, index) = (open.step_permalink_id(), open.step_index());
                self.linked_work = None;
                self.resume_lesson(&step, index);
            }
            (None, None) => self.open_lab(self.lab()),
        }
        self.reveal_own_draft();
    }

    /// Makes a link's work the learner's own, with any edits. What it replaces is backed up.
    pub(crate) fn adopt_linked_work(&mut self) {
        if !self.is_work_from_link() {
            return;
        }
        let program = self.editor_text().filter(|_| self.is_program_editable()).map(str::to_owned);

        // Another student's run and answers are for another variant, so only their program can be taken.
        if self.assignment.as_ref().is_some_and(|open| self.saved.is_other_students(open)) {
            self.open_own_assignment();
            program.iter().for_each(|program| self.load_program(program));
        } else {
            self.linked_work = None;
            self.adopt_linked_assignment();
            if let Some(program) = &program {
                self.store_draft(program, false);
                self.save_program();
            }
            self.lesson.iter_mut().for_each(|open| open.adopt_linked_program(&mut self.saved));
            self.save_solution_as_draft();
        }

        let has_backup = program.is_some() && !self.draft_backups().is_empty();
        self.toasts.show_message(if has_backup {
            "This is now your work. Your previous program is in the editor's menu, as an earlier draft"
        } else {
            "This is now your work"
        });
    }
}
