//! Drafts: the text in the program editor, saved for each lesson step and assignment as it is typed.
//!
//! A draft need not compile. Drafts are stored in `SavedState::programs`, so they are merged between tabs and recovered from damaged
//! storage in the same way as a lab's program. A stage of a challenge starts from the draft of the stage before it
//! ([`lessons::staged_challenges`]), and never writes to that draft.

use lessons::{StepPhase, editions};
use run::sorting::SharedSort;
use sim::code::{Language, ProgramSource};

use super::State;
use super::challenge::step_exercise_id;
use super::lesson::ActiveLesson;
use super::saved_state::SavedUserProgram;
use crate::action::SidePanelTab;

/// The largest program file that can be opened, in bytes. No larger program fits in a run.
const MAX_PROGRAM_FILE_BYTES: usize = sim::code::MAX_PROGRAM_BYTES;
/// The number of replaced drafts that are kept for each lesson step or assignment.
const MAX_DRAFT_BACKUPS: u32 = 4;
/// The minimum number of bytes that a single edit must remove from a draft program before the old text is backed up.
const DRAFT_BACKUP_THRESHOLD_BYTES: usize = 100;

/// Whether `new` replaces at least half of `old` in one edit, as when the user opens a file or starts editing the sample
/// solution. Small edits never count.
fn is_mostly_rewritten(old: &str, new: &str) -> bool {
    let (old, new) = (old.as_bytes(), new.as_bytes());
    let prefix = old.iter().zip(new).take_while(|(a, b)| a == b).count();
    let ends = old[prefix..].iter().rev().zip(new[prefix..].iter().rev());
    let removed = old.len() - prefix - ends.take_while(|(a, b)| a == b).count();
    removed >= DRAFT_BACKUP_THRESHOLD_BYTES.max(old.len() / 2)
}

/// The key of a lesson step's draft. Each edition of a built-in lesson has its own drafts, and Rhai's have the released keys.
pub(super) fn step_draft_key(lesson: &str, step: &str, edition: Language) -> String {
    let suffix =
        if edition == Language::Python && editions::has_editions(lesson) { " in Python" } else { "" };
    format!("draft of {}{suffix}", step_exercise_id(lesson, step))
}

fn backup_key(draft_key: &str, slot: u32) -> String {
    format!("backup {slot} of {draft_key}")
}

impl State {
    /// The key under which the editor's text is saved, if a lesson or an assignment is open.
    pub fn editor_draft_storage_key(&self) -> Option<String> {
        match (&self.assignment, &self.lesson) {
            _ if self.is_counterexample_open() => None,
            (None, Some(open)) => Some(step_draft_key(
                open.lesson_id(),
                &open.current_step().id,
                editions::language_of(open.lesson()),
            )),
            _ => self.exercise_id().map(|exercise| format!("draft of {exercise}")),
        }
    }

    /// Saves the editor's text for the open lesson step or assignment.
    pub fn save_program_draft(&mut self, text: &str) {
        let Some(key) = self.editor_draft_storage_key() else { return };
        let saved = self.saved.programs.entry(key.clone()).or_default();
        let edition = saved.edition.saturating_add(1);
        let old = std::mem::replace(saved, SavedUserProgram { run: text.to_owned(), edition });
        if is_mostly_rewritten(&old.run, text) && !self.draft_backups().contains(&old.run.as_str()) {
            let age = |key: &String| self.saved.programs.get(key).map(|backup| backup.edition);
            if let Some(oldest) = (0..MAX_DRAFT_BACKUPS).map(|slot| backup_key(&key, slot)).min_by_key(age) {
                self.saved.programs.insert(oldest, old);
            }
        }
    }

    /// Returns the backups of the open lesson step's or assignment's draft program, newest first. A backup is made when a single
    /// edit replaces most of the text.
    pub fn draft_backups(&self) -> Vec<&str> {
        let Some(key) = self.editor_draft_storage_key() else { return Vec::new() };
        let mut backups: Vec<&SavedUserProgram> = (0..MAX_DRAFT_BACKUPS)
            .filter_map(|slot| self.saved.programs.get(&backup_key(&key, slot)))
            .collect();
        backups.order_by(|backup| std::cmp::Reverse(backup.edition));
        backups.into_iter().map(|backup| backup.run.as_str()).collect()
    }

    /// The saved draft of the open lesson step or assignment.
    pub fn saved_program_draft(&self) -> Option<&str> {
        Some(&self.saved.programs.get(&self.editor_draft_storage_key()?)?.run)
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
        Some(&self.saved.programs.get(&step_draft_key(lesson, step, edition))?.run)
    }

    /// Replaces the starter program with the learner's own on entering a lesson step that builds on an earlier one. A program
    /// that does not compile is not run, and appears only in the editor.
    pub(super) fn load_previous_step_program(&mut self) {
        if !self.lesson.as_mut().is_some_and(ActiveLesson::take_program_load_request) {
            return;
        }
        let program = self.saved_program_draft().or_else(|| self.program_from_previous_step());
        if let Some(code) = program.filter(|text| self.lab().read_code(text).is_ok()).map(ProgramSource::new)
        {
            self.playback.set_program(Some(code));
        }
    }

    /// If the learner's program has completed the lesson step but the step has no draft, saves it as the draft so that the next
    /// step can build on it. Programs supplied by the lesson are not saved.
    pub(super) fn save_solution_as_draft(&mut self) {
        let Some(course) = self.lesson.as_ref().filter(|course| course.phase() == StepPhase::Done) else {
            return;
        };
        let Some(code) = self.playback.run().parameters.code().cloned() else { return };
        let is_provided = course.lesson().programs.iter().any(|(_, text)| text == code.text());
        if !is_provided
            && self.saved_program_draft().is_none()
            && course.current_step().is_programming_exercise()
        {
            self.save_program_draft(code.text());
        }
    }

    /// Returns the learner's unused work that the editor can restore, if the nodes are running the starter program. That happens
    /// after a reload, a visit to another lesson or a restart of the step. The result is the saved draft or, without one, the
    /// previous step's program if it could not be loaded because it does not compile.
    pub fn restorable_program_draft(&self) -> Option<&str> {
        let start = match (&self.assignment, &self.lesson) {
            (Some(open), _) => &open.definition().given.as_ref()?.run,
            (None, course) => course.as_ref()?.session().run_at_step_start()?,
        };
        let is_starter = start.parameters.code() == self.playback.run().parameters.code();
        let unfinished =
            || self.program_from_previous_step().filter(|text| self.lab().read_code(text).is_err());
        self.saved_program_draft().or_else(unfinished).filter(|_| is_starter)
    }

    /// Opens a program file in the editor and runs it.
    ///
    /// # Errors
    /// If the file is too large or is not text. Nothing has changed then.
    pub(super) fn open_program_file(&mut self, bytes: &[u8]) -> Result<(), String> {
        if bytes.len() > MAX_PROGRAM_FILE_BYTES {
            return Err(format!(
                "the program is larger than the limit of {} kB",
                MAX_PROGRAM_FILE_BYTES / 1024
            ));
        }
        let text = lessons::text_decoding::decode_text_file(bytes)?;
        if self.program_text().is_none() {
            let takes_programs =
                |lab: &&&dyn sim::Lab| lab.code(&sim::Parameters::defaults(lab.parameters())).is_some();
            self.open_lab(
                *catalog::labs().iter().find(takes_programs).ok_or("none of the labs can run a program")?,
            );
        }
        self.save_program_draft(&text);
        self.run_program(&text);
        (self.home, self.page) = (None, None);
        self.show_tab(SidePanelTab::CodeEditor);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::{LessonAction, RunEdit, UiAction};
    use crate::state::saved_state::SavedState;

    const ELECTION: &str = "build-raft-election~implement";
    const LOG: &str = "build-raft-log~implement";
    const MINE: &str = "fn request(r) { reply(r, #{ leader: (), term: 0 }); }";

    fn open(state: &mut State, step: &str) {
        state.apply_action(UiAction::Lesson(LessonAction::Begin(step.to_owned())));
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
        state.apply_action(UiAction::Lesson(LessonAction::NextStep));
        state.apply_action(UiAction::Lesson(LessonAction::NextStep));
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
        state.apply_action(UiAction::Edit(RunEdit::Code(program.clone())));
        state.run_frames_until_idle();
        state.playback.record_violation_free_runs(&state.playback.parameters().clone(), 100);
        state.check_lesson_goal();
        open(&mut state, "build-raft-persistence~implement");
        assert_eq!(state.program_text(), Some(program.as_str()));
    }

    #[test]
    fn a_draft_that_one_edit_replaces_is_backed_up() {
        let mut state = at(ELECTION);
        let versions: Vec<String> = (0..=MAX_DRAFT_BACKUPS + 1).map(|n| n.to_string().repeat(200)).collect();
        state.save_program_draft(&versions[0][..199]);
        state.save_program_draft(&versions[0]);
        assert_eq!(state.draft_backups(), [""; 0], "typing replaces nothing");
        versions[1..].iter().for_each(|text| state.save_program_draft(text));
        assert_eq!(state.draft_backups(), [&versions[4], &versions[3], &versions[2], &versions[1]]);
    }

    #[test]
    fn a_program_file_opens_in_the_editor_however_it_was_saved() {
        let program = "fn request(r) {\n    reply(r);\n}\n";
        let mut state = State::at_welcome_screen(SavedState::default());
        state.open_file("Mine.RHAI", format!("\u{feff}{}", program.replace('\n', "\r\n")).as_bytes());
        assert_eq!((state.program_text(), state.saved.layout.tab), (Some(program), SidePanelTab::CodeEditor));
        let program = "class Node:\n\tdef request(self, r):\n\t\treply(r)\n";
        state.open_file("Node.PY", format!("\u{feff}{}", program.replace('\n', "\r\n")).as_bytes());
        assert_eq!((state.program_text(), state.lab().read_code(program)), (Some(program), Ok(())));
        for refused in [b"\x89PNG".to_vec(), vec![b' '; MAX_PROGRAM_FILE_BYTES + 1]] {
            assert!(state.open_program_file(&refused).is_err());
            assert_eq!(state.program_text(), Some(program));
        }
    }
}
