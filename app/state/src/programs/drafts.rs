//! Drafts: the text in the program editor, saved for each lesson step, assignment and lab as it is typed.
//!
//! A draft need not compile. Drafts are stored in `SavedState::programs`, so they are merged between tabs and recovered from damaged
//! storage in the same way as a lab's program. A stage of a challenge starts from the draft of the stage before it
//! (`lessons::session::staged_challenges`), and never writes to that draft.
//!
//! The editor shows the draft while the nodes run a program that it descends from, so Back, Forward, Undo and a reload all keep it
//! in view. Any other program, such as a solution, is shown in its place. Editing that one backs the draft up. A program from a
//! link has a draft of its own (`linked_work`).

use lessons::StepPhase;
use lessons::assignment::format::variants::normalize_id;
use lessons::library::editions;
use sim::lab::code::{Language, ProgramSource, files};

use crate::State;
use crate::learning::lesson::ActiveLesson;
use crate::programs::challenge::{assignment_exercise_id, step_exercise_id};
use crate::storage::keys::{CopyKind, Key};
use crate::storage::saved_state::SavedState;

/// The minimum number of bytes that a single edit must remove from a draft program before the old text is backed up.
const DRAFT_BACKUP_THRESHOLD_BYTES: usize = 100;

/// The number of earlier versions that a draft is known to descend from.
const MAX_DRAFT_ANCESTORS: usize = 64;

/// Whether `new` replaces at least half of `old` in one edit, as when the user opens a file or starts editing the sample
/// solution. Small edits never count.
fn is_mostly_rewritten(old: &str, new: &str) -> bool {
    let (old, new) = (old.as_bytes(), new.as_bytes());
    let prefix = old.iter().zip(new).take_while(|(a, b)| a == b).count();
    let ends = old[prefix..].iter().rev().zip(new[prefix..].iter().rev());
    let removed = old.len() - prefix - ends.take_while(|(a, b)| a == b).count();
    removed >= DRAFT_BACKUP_THRESHOLD_BYTES.max(old.len() / 2)
}

/// Whether the program `new` lacks one of the files of `old`, or has it mostly rewritten.
fn loses_a_file(old: &str, new: &str) -> bool {
    let (old, new) = (files::spans(old), files::spans(new));
    new.len() < old.len() || old.iter().zip(&new).any(|(old, new)| is_mostly_rewritten(old.text, new.text))
}

/// The ID of a lesson step's draft. Each edition of a built-in lesson has its own drafts, and Rhai's have the released IDs.
pub(super) fn step_draft_id(lesson: &str, step: &str, edition: Language) -> String {
    let suffix =
        if edition == Language::Python && editions::has_editions(lesson) { " in Python" } else { "" };
    format!("{}{suffix}", step_exercise_id(lesson, step))
}

/// The ID of the draft that holds edits to other people's programs, beside the learner's own draft `id`.
fn edited_copy_id(id: &str) -> String {
    format!("copy of {id}")
}

pub(super) fn program_digest(text: &str) -> String {
    format!("{:x}", sim::trace::digest::hash_of(text))
}

impl SavedState {
    /// The ID of a student's draft of the assignment with this title.
    ///
    /// A draft under the title alone, as earlier releases wrote it, stays with the student who was entered at the time.
    pub(crate) fn assignment_draft_id(&self, title: &str, student: Option<&str>) -> String {
        let shared = assignment_exercise_id(title);
        let Some(student) = student.map(normalize_id) else { return shared };
        let personal = format!("{shared} by {student}");

        let has_draft = |id: &str| self.text_of(&Key::Draft(id.to_owned())).is_some();
        let owner = self.text_of(&Key::DraftOwner(shared.clone()));
        let owner = owner.or_else(|| self.text_of(&Key::Student(title.to_owned())));
        let owns_shared = has_draft(&shared) && owner.is_none_or(|owner| normalize_id(owner) == student);
        if owns_shared && !has_draft(&personal) { shared } else { personal }
    }

    /// Leaves any draft under the title alone with the current student, before another ID is entered.
    pub(crate) fn settle_draft_owner(&mut self, title: &str) {
        let shared = assignment_exercise_id(title);
        let key = Key::DraftOwner(shared.clone());
        if self.text_of(&Key::Draft(shared)).is_some()
            && self.text_of(&key).is_none()
            && let Some(student) = self.text_of(&Key::Student(title.to_owned()))
        {
            self.store_text(&key, student.to_owned());
        }
    }

    /// The draft with this ID, and then its backups.
    fn draft_versions(&self, id: String) -> Vec<&str> {
        let key = Key::Draft(id);
        self.text_of(&key).into_iter().chain(self.backups_of(&key)).collect()
    }
}

impl State {
    /// The key under which the editor's text is saved.
    pub fn editor_draft_storage_key(&self) -> Option<String> {
        Some(self.draft_key().to_string())
    }

    fn draft_key(&self) -> Key {
        Key::Draft(self.draft_id())
    }

    /// Identifies the draft that the editor writes to.
    pub(crate) fn draft_id(&self) -> String {
        let own = self.own_draft_id();
        if self.is_editing_copy() { edited_copy_id(&own) } else { own }
    }

    /// Whether the running program is a link's or a counterexample's, so that edits to it are not the learner's draft.
    pub(super) fn is_editing_copy(&self) -> bool {
        self.is_work_from_link() || self.is_counterexample_open()
    }

    /// Identifies the learner's draft of the open lesson step, assignment or lab.
    pub(super) fn own_draft_id(&self) -> String {
        match (&self.assignment, &self.lesson) {
            (Some(open), _) => {
                self.saved.assignment_draft_id(&open.definition().title, open.scheme.student.as_deref())
            }
            (None, Some(open)) => {
                step_draft_id(open.lesson_id(), &open.current_step().id, editions::language_of(open.lesson()))
            }
            (None, None) => {
                // The labs that assignments define share one ID.
                let about = self.lab().about();
                let lab = if catalog::lab(about.id).is_some() { about.id } else { about.title };
                format!("lab {lab} in {}", self.program_language().name())
            }
        }
    }

    /// The editor's text, with all its files, even if the nodes do not run it yet. `None` if the lab is not programmable.
    pub fn editor_text(&self) -> Option<&str> {
        self.restorable_program_draft().or(self.program_text())
    }

    /// The program that the open assignment, lesson step or lab starts with.
    pub fn starter_program(&self) -> Option<&str> {
        let start = match (&self.assignment, &self.lesson) {
            (Some(open), _) => open.definition().given.as_ref().map(|given| &given.run),
            (None, course) => course.as_ref().and_then(|course| course.session().run_at_step_start()),
        };
        let parameters = &start.unwrap_or(self.playback.run()).parameters;
        let supplied = parameters.code().filter(|_| start.is_some()).map(ProgramSource::text);
        supplied.or_else(|| start.unwrap_or(self.playback.run()).lab().code(parameters))
    }

    /// Saves the editor's text for the open lesson step, assignment or lab.
    pub fn save_program_draft(&mut self, text: &str) {
        let is_continued = self.restorable_program_draft().is_some()
            || self.saved.text_of(&self.draft_key()) == self.program_text();
        self.store_draft(text, is_continued);
    }

    /// Makes `text` the draft. If it does not come from the editor, the old draft is backed up.
    pub(crate) fn replace_draft(&mut self, text: &str) {
        if self.saved.text_of(&self.draft_key()) != Some(text) || self.editor_text() != Some(text) {
            self.store_draft(text, false);
        }
    }

    /// Runs `program` as the draft. If it does not compile, it appears only in the editor.
    pub(crate) fn load_program(&mut self, program: &str) {
        match self.lab().read_code(program) {
            Ok(()) => self.run_program(program),
            Err(_) => self.replace_draft(program),
        }
    }

    /// Replaces the editor's text with the running program, and backs it up.
    pub(crate) fn discard_edits(&mut self) {
        let Some(running) = self.program_text().map(str::to_owned) else { return };
        self.replace_draft(&running);
        self.toasts.show_message("Changes discarded. You can load them again from the editor's menu");
    }

    /// Replaces any draft with the running program, and backs it up.
    pub(crate) fn reset_draft(&mut self) {
        if let Some(running) = self.program_text().map(str::to_owned)
            && self.saved_program_draft().is_some()
        {
            self.replace_draft(&running);
        }
    }

    /// Shows the learner's draft in the editor, whichever program is running.
    pub(super) fn reveal_own_draft(&mut self) {
        if let Some(draft) = self.saved_program_draft().filter(|draft| self.editor_text() != Some(*draft)) {
            let draft = draft.to_owned();
            self.store_draft(&draft, true);
        }
    }

    fn draft_ancestors(&self) -> impl Iterator<Item = &str> {
        let saved = self.saved.text_of(&Key::DraftAncestors(self.draft_id()));
        saved.into_iter().flat_map(|digests| digests.split(' '))
    }

    /// `is_continued` says whether `text` is an edit of the old draft.
    pub(super) fn store_draft(&mut self, text: &str, is_continued: bool) {
        let id = self.draft_id();
        let running = program_digest(self.program_text().unwrap_or_default());
        let older = self.draft_ancestors().filter(|digest| is_continued && *digest != running);
        let ancestors =
            Vec::from_iter([running.as_str()].into_iter().chain(older).take(MAX_DRAFT_ANCESTORS)).join(" ");
        self.saved.store_text(&Key::DraftAncestors(id.clone()), ancestors);

        if self.is_work_from_link()
            && let Some(linked) = &mut self.linked_work
        {
            linked.edited_copy = Some(id.clone());
        }

        let key = Key::Draft(id);
        let old = std::mem::take(&mut self.saved.entry_mut(&key).run);
        self.saved.store_text(&key, text.to_owned());
        let is_replaced = !is_continued && !old.is_empty() && old != text || loses_a_file(&old, text);
        // The starter needs no backup, and must not push out one of the learner's programs.
        if is_replaced && self.starter_program() != Some(old.as_str()) {
            self.saved.keep_copy(CopyKind::Backup, &key, &old);
        }
    }

    /// Returns the backups of the current draft, newest first. A backup is made when another program takes the draft's place, a
    /// single edit deletes a file or replaces most of it, or two windows edit the draft.
    pub fn draft_backups(&self) -> Vec<&str> {
        self.saved.backups_of(&self.draft_key())
    }

    /// The programs that the editor can load in place of its text: the versions of the learner's draft, unless another's program
    /// is open, and then their edited copies of such programs.
    pub fn earlier_drafts(&self) -> Vec<&str> {
        let id = self.own_draft_id();
        let copies = self.saved.draft_versions(edited_copy_id(&id));
        let own = if self.is_editing_copy() { Vec::new() } else { self.saved.draft_versions(id) };

        let mut listed = Vec::from_iter(self.editor_text());
        let first = listed.len();
        for draft in own.into_iter().chain(copies) {
            if !listed.contains(&draft) {
                listed.push(draft);
            }
        }
        listed.split_off(first)
    }

    /// Whether `text` is an earlier draft that a draft from another window or device replaced.
    pub fn is_conflicting_draft(&self, text: &str) -> bool {
        self.saved.find_copy(CopyKind::Conflict, &self.draft_key(), text).is_some()
    }

    /// Whether `text` is a version of the learner's own draft, and not only an edited copy of another program.
    pub fn is_own_draft(&self, text: &str) -> bool {
        self.saved.draft_versions(self.own_draft_id()).contains(&text)
    }

    /// The learner's saved draft of the open lesson step, assignment or lab, even while a link's program is open.
    pub fn saved_program_draft(&self) -> Option<&str> {
        self.saved.text_of(&Key::Draft(self.own_draft_id()))
    }

    /// Remembers that the editor has switched to the file `name`.
    pub fn save_open_file(&mut self, name: &str) {
        let text = format!("{name}\n{}", self.debug_link_value());
        self.saved.store_text(&Key::OpenFile(self.draft_id()), text);
    }

    /// The draft's file that was open last, and the [`State::debug_link_value`] at which it was opened.
    pub fn saved_open_file(&self) -> Option<(&str, &str)> {
        self.saved.text_of(&Key::OpenFile(self.draft_id()))?.split_once('\n')
    }

    /// The learner's saved program from the earlier lesson step that the current step builds on, if there is one.
    pub fn program_from_previous_step(&self) -> Option<&str> {
        let course = self.lesson.as_ref()?;
        let (lesson, step) = course.current_step().step_supplying_starting_program(course.lesson())?;
        let edition = if editions::has_editions(course.lesson_id()) {
            editions::language_of(course.lesson())
        } else {
            self.saved.lesson_language(lesson)
        };
        self.saved.text_of(&Key::Draft(step_draft_id(lesson, step, edition)))
    }

    /// Replaces the starter program with the learner's own on entering a lesson step that builds on an earlier one. A program
    /// that does not compile is not run, and appears only in the editor. A step that the learner has passed gets the program that
    /// passed, and needs no new tests.
    pub(crate) fn load_previous_step_program(&mut self) {
        if !self.lesson.as_mut().is_some_and(ActiveLesson::take_program_load_request)
            || self.try_restore_pass()
        {
            return;
        }
        let builds_on_earlier_step = |course: &ActiveLesson| {
            course.current_step().step_supplying_starting_program(course.lesson()).is_some()
        };
        if !self.lesson.as_ref().is_some_and(builds_on_earlier_step) {
            return;
        }
        let program = self.saved_program_draft().or_else(|| self.program_from_previous_step());
        if let Some(code) = program.filter(|text| self.lab().read_code(text).is_ok()).map(ProgramSource::new)
        {
            self.playback.set_program(Some(code));
        }
    }

    fn try_restore_pass(&mut self) -> bool {
        let passed = self.saved.text_of(&Key::PassedProgram(self.own_draft_id()));
        let Some((passed, tests)) = passed.zip(self.required_test_count()) else { return false };
        self.playback.set_program(Some(ProgramSource::new(passed)));
        self.playback.jump_to(self.position_after_pending_seek());
        self.playback.record_violation_free_runs(&self.playback.parameters().clone(), tests);
        true
    }

    /// If the learner's program has completed the lesson step, remembers that it passed. If the step has no draft, also saves it as
    /// the draft so that the next step can build on it. Programs supplied by the lesson are not saved.
    pub(crate) fn save_solution_as_draft(&mut self) {
        let Some(course) = self.lesson.as_ref().filter(|course| course.phase() == StepPhase::Done) else {
            return;
        };
        let Some(code) = self.playback.run().parameters.code().filter(|_| !self.is_editing_copy()).cloned()
        else {
            return;
        };
        let is_provided = course.lesson().programs.iter().any(|(_, text)| text == code.text());
        let is_own =
            self.saved_program_draft() == Some(code.text()) || self.restorable_program_draft().is_some();
        if is_own && self.passed_search().is_some() {
            self.saved.store_text(&Key::PassedProgram(self.own_draft_id()), code.text().to_owned());
        }
        let Some(course) = &self.lesson else { return };
        if !is_provided
            && self.saved_program_draft().is_none()
            && course.current_step().is_programming_exercise()
        {
            self.save_program_draft(code.text());
        }
    }

    /// Returns the learner's work that the editor should show, if the nodes are running the starter program or an earlier version
    /// of that work. The result is the saved draft or, without one, the previous step's program if it could not be loaded because
    /// it does not compile. While a link's program is open, the result is the learner's edit of that program.
    pub fn restorable_program_draft(&self) -> Option<&str> {
        let running = self.program_text()?;
        let id = self.draft_id();
        let is_edited =
            self.linked_work.as_ref().is_some_and(|linked| linked.edited_copy.as_ref() == Some(&id));
        if self.is_work_from_link() && !is_edited {
            return None;
        }

        let draft = self.saved.text_of(&Key::Draft(id));
        let digest = program_digest(running);
        if self.draft_ancestors().any(|ancestor| ancestor == digest) {
            return draft;
        }

        let is_exercise = self.assignment.is_some() || self.lesson.is_some();
        let is_starter = is_exercise && !self.is_editing_copy() && self.starter_program() == Some(running);
        let unfinished =
            || self.program_from_previous_step().filter(|text| self.lab().read_code(text).is_err());
        draft.or_else(unfinished).filter(|_| is_starter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::{Action, LessonAction, RunEdit};

    const ELECTION: &str = "build-raft-election~implement";
    const LOG: &str = "build-raft-log~implement";
    const MINE: &str = "fn request(r) { reply(r, #{ leader: (), term: 0 }); }";

    fn open(state: &mut State, step: &str) {
        state.apply_action(Action::Lesson(LessonAction::Begin(step.to_owned())));
        state.run_frames_until_idle();
    }

    fn at(step: &str) -> State {
        let mut state = State::at_welcome_screen(SavedState::default());
        open(&mut state, step);
        state
    }

    fn model(lesson: &str) -> Option<&'static str> {
        lessons::find(lesson)?.node_program_source("model")
    }

    #[test]
    fn a_stage_continues_from_the_learners_program_and_leaves_it_unchanged() {
        let mut state = at(ELECTION);
        state.save_program_draft(MINE);
        open(&mut state, "lost-write");
        open(&mut state, "build-raft-log");
        state.apply_action(Action::Lesson(LessonAction::NextStep));
        state.apply_action(Action::Lesson(LessonAction::NextStep));
        assert_eq!(state.program_text(), Some(MINE));
        assert_eq!(
            state.base_run_for_violation_search().unwrap().parameters.code().map(ProgramSource::text),
            Some(MINE)
        );

        let longer = format!("{MINE} // stage 2");
        state.save_program_draft(&longer);
        let mut saved = state.saved.clone();
        saved.lesson = Some((LOG.to_owned(), 0));
        let mut reloaded = State::restore_lesson_or_run(saved);
        assert_eq!(reloaded.program_text(), Some(longer.as_str()));
        open(&mut reloaded, ELECTION);
        assert_eq!(reloaded.restorable_program_draft(), Some(MINE));
    }

    #[test]
    fn a_later_stage_starts_from_the_model_solution_of_the_stage_before() {
        let mut state = at(ELECTION);
        state.save_program_draft(MINE);
        open(&mut state, "build-raft-persistence~implement");
        assert_eq!((state.program_text(), state.restorable_program_draft()), (model("build-raft-log"), None));
    }

    #[test]
    fn a_program_that_does_not_compile_is_continued_in_the_editor() {
        let mut state = at(ELECTION);
        state.save_program_draft("fn request(r) {");
        open(&mut state, LOG);
        assert_eq!(state.program_text(), model("build-raft-election"));
        assert_eq!(state.restorable_program_draft(), Some("fn request(r) {"));
    }

    #[test]
    fn a_program_that_passes_without_an_edit_reaches_the_next_stage() {
        let mut state = at(LOG);
        let program = format!("# mine\n{}", model("build-raft-store").unwrap());
        state.apply_action(Action::Edit(RunEdit::Code(program.clone())));
        state.run_frames_until_idle();
        state.playback.record_violation_free_runs(&state.playback.parameters().clone(), 100);
        state.check_lesson_goal();
        open(&mut state, "build-raft-persistence~implement");
        assert_eq!(state.program_text(), Some(program.as_str()));
    }

    #[test]
    fn an_edit_after_a_run_is_shown_beside_each_earlier_version() {
        for in_lesson in [true, false] {
            let mut state = at(ELECTION);
            if !in_lesson {
                state.apply_action(Action::OpenLab("yours"));
            }
            let first = format!("{}\n# one", state.program_text().unwrap());
            let second = format!("{first}\n# two");
            state.save_program_draft(&first);
            state.run_program(&first);
            state.save_program_draft(&second);
            assert_eq!(state.restorable_program_draft(), Some(second.as_str()));
            state.apply_action(Action::Menu(actions::command::MenuCommand::Undo));
            assert_ne!(state.program_text(), Some(first.as_str()));
            assert_eq!(state.restorable_program_draft(), Some(second.as_str()));
        }
    }

    #[test]
    fn another_program_hides_the_draft_without_losing_it() {
        let mut state = at(ELECTION);
        let (solution, own) = (model("build-raft-election").unwrap(), "# mine");
        state.save_program_draft(own);
        state.playback.set_program(Some(ProgramSource::new(solution)));
        assert_eq!((state.restorable_program_draft(), state.earlier_drafts()), (None, vec![own]));
        state.save_program_draft(&format!("{solution}#"));
        assert_eq!(state.earlier_drafts(), [own]);
    }

    #[test]
    fn a_draft_that_one_edit_replaces_is_backed_up() {
        let mut state = at(ELECTION);
        let versions: Vec<String> =
            (0..=CopyKind::Backup.capacity() + 1).map(|n| n.to_string().repeat(200)).collect();
        state.save_program_draft(&versions[0][..199]);
        state.save_program_draft(&versions[0]);
        assert_eq!(state.draft_backups(), [""; 0], "typing replaces nothing");
        versions[1..].iter().for_each(|text| state.save_program_draft(text));
        assert_eq!(state.draft_backups(), Vec::from_iter(versions[1..versions.len() - 1].iter().rev()));
    }

    #[test]
    fn a_draft_that_loses_one_of_its_files_is_backed_up() {
        let main = format!("# ==> main.py <==\n{}", "m".repeat(1_000));
        let draft = format!("{main}\n# ==> a.py <==\n{}", "a".repeat(200));
        for (edited, is_lost) in [
            (draft.replace("a.py", "b.py"), false),
            (format!("{main}\n# ==> a.py <==\n"), true),
            (main, true),
        ] {
            let mut state = at(ELECTION);
            state.save_program_draft(&draft);
            state.save_program_draft(&edited);
            assert_eq!(state.draft_backups() == [&draft], is_lost);
        }
    }
}
