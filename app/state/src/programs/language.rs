//! The learner's choice between Python and Rhai. Work in each language is saved separately, so switching loses nothing.
//!
//! The choices are stored in `SavedState::programs`, so that they are merged between tabs together with the drafts.

use lessons::library::{editions, step_references};
use run::Playback;
use sim::lab::code::Language;

use super::drafts::step_draft_id;
use crate::State;
use crate::learning::lesson::ActiveLesson;
use crate::storage::keys::Key;
use crate::storage::saved_state::SavedState;

const LANGUAGES: [Language; 2] = [Language::Python, Language::Rhai];

/// The assignment that selects `language`, such as `language=python`.
pub fn language_setting(language: Language) -> String {
    format!("language={}", language.name().to_lowercase())
}

impl SavedState {
    fn chosen_language(&self, key: &Key) -> Option<Language> {
        let name = self.text_of(key)?;
        LANGUAGES.into_iter().find(|language| language.name() == name)
    }

    /// The language for new work.
    pub(super) fn preferred_language(&self) -> Language {
        self.chosen_language(&Key::LatestLanguage).unwrap_or(Language::Python)
    }

    /// The language in which a built-in lesson opens: the one chosen in it, or else that of its drafts, or else that of the
    /// lesson that it continues.
    pub(super) fn lesson_language(&self, id: &str) -> Language {
        let of_earlier_work = || {
            let lesson = lessons::find(id).filter(|_| editions::has_editions(id))?;
            let has_draft = |language: &Language| {
                lesson
                    .steps
                    .iter()
                    .any(|step| self.text_of(&Key::Draft(step_draft_id(id, &step.id, *language))).is_some())
            };
            let mut continued =
                lesson.steps.iter().filter_map(|step| step.step_supplying_starting_program(lesson));
            let earlier = continued.find(|(other, _)| *other != id);
            LANGUAGES.into_iter().find(has_draft).or_else(|| Some(self.lesson_language(earlier?.0)))
        };
        self.chosen_language(&Key::LessonLanguage(id.to_owned()))
            .or_else(of_earlier_work)
            .unwrap_or(self.preferred_language())
    }

    /// The built-in programming lesson `id` in the learner's language, or `None` for any other lesson.
    pub(crate) fn lesson_edition(&self, id: &str) -> Option<&'static lessons::Lesson> {
        editions::has_editions(id).then(|| editions::find(id, self.lesson_language(id)))?
    }

    /// Like [`ActiveLesson::resume_from_permalink_id`], in the learner's language.
    pub(crate) fn resume_lesson(
        &self,
        reference: &str,
        step_index: usize,
    ) -> Result<(ActiveLesson, Playback), String> {
        let (id, step) = step_references::split_lesson_and_step(reference);
        match self.lesson_edition(id) {
            Some(lesson) => ActiveLesson::resume_at(lesson.into(), step, step_index),
            None => ActiveLesson::resume_from_permalink_id(reference, step_index, self.folder.as_ref()),
        }
    }
}

impl State {
    /// The language of the running program or, in a lab without one, the language for new work.
    pub fn program_language(&self) -> Language {
        if self.lab().runs_sql() {
            return Language::Sql;
        }
        self.program_text().and_then(Language::detect).unwrap_or_else(|| self.saved.preferred_language())
    }

    /// The language that the learner can switch to. A teacher's lesson or assignment has only one edition.
    pub fn other_language(&self) -> Option<Language> {
        let run = self.playback.run();
        let current = match &self.lesson {
            _ if self.assignment.is_some() || run.lab_id() != "yours" || run.has_external_program() => {
                return None;
            }
            Some(open) => {
                editions::has_editions(open.lesson_id()).then(|| editions::language_of(open.lesson()))?
            }
            None => self.program_language(),
        };
        LANGUAGES.into_iter().find(|language| *language != current)
    }

    /// Reopens the lesson step or the lab in the other language, if `assignment` selects it. Returns whether it did.
    pub(crate) fn try_switch_language(&mut self, assignment: &str) -> bool {
        let Some(language) = self.other_language().filter(|other| language_setting(*other) == assignment)
        else {
            return false;
        };
        self.saved.store_text(&Key::LatestLanguage, language.name().to_owned());
        if let Some(open) = &self.lesson {
            self.saved
                .store_text(&Key::LessonLanguage(open.lesson_id().to_owned()), language.name().to_owned());
            self.begin_lesson(&open.step_permalink_id());
        } else {
            self.load_lab_program_in(language);
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use actions::{Action, LessonAction, RunEdit};

    const RHAI: &str = "fn request(r) {}";
    const PYTHON: &str = "class Node:\n    def request(self, r): pass\n";

    fn open(state: &mut State, step: &str) {
        state.apply_action(Action::Lesson(LessonAction::Begin(step.to_owned())));
    }

    fn set(state: &mut State, assignment: &str) {
        state.apply_action(Action::Edit(RunEdit::Parameter(assignment.to_owned())));
    }

    #[test]
    fn a_released_rhai_draft_keeps_its_lesson_and_the_later_stages_in_rhai() {
        let mut saved = SavedState::default();
        saved.store_text(&Key::Draft("lesson build-raft-election#implement".to_owned()), RHAI.to_owned());
        saved.lesson = Some(("build-raft-election~implement".to_owned(), 1));
        let mut state = State::restore_lesson_or_run(saved);
        assert_eq!(
            (state.restorable_program_draft(), state.program_language()),
            (Some(RHAI), Language::Rhai)
        );
        open(&mut state, "build-raft-log~implement");
        assert_eq!(state.program_text(), Some(RHAI));
        open(&mut state, "build-raft-store");
        assert_eq!(state.program_language(), Language::Rhai);
        open(&mut state, "first-program");
        assert_eq!(state.program_language(), Language::Python);
    }

    #[test]
    fn a_lesson_step_keeps_a_draft_in_each_language() {
        let mut state = State::at_welcome_screen(SavedState::default());
        open(&mut state, "first-program~mend");
        state.save_program_draft(PYTHON);
        set(&mut state, "language=rhai");
        assert_eq!((state.restorable_program_draft(), state.program_language()), (None, Language::Rhai));
        state.save_program_draft(RHAI);
        set(&mut state, "language=python");
        assert_eq!(state.restorable_program_draft(), Some(PYTHON));
        set(&mut state, "language=rhai");
        let mut state = State::restore_lesson_or_run(state.to_saved_state());
        assert_eq!(state.restorable_program_draft(), Some(RHAI));
        open(&mut state, "no-id-twice");
        assert_eq!(state.program_language(), Language::Rhai, "new work follows the latest choice");
    }

    #[test]
    fn the_lab_opens_in_python_and_keeps_a_program_in_each_language() {
        let mut state = State::at_welcome_screen(SavedState::default());
        state.apply_action(Action::OpenLab("yours"));
        set(&mut state, "workload=echo");
        assert!(state.program_text().unwrap().starts_with("# Echo"));
        state.run_program(PYTHON);
        set(&mut state, "language=rhai");
        assert!(state.program_text().unwrap().starts_with("// Echo"));
        state.run_program(RHAI);
        for (setting, program) in [("language=python", PYTHON), ("language=rhai", RHAI)] {
            set(&mut state, setting);
            assert_eq!(state.program_text(), Some(program));
            state.apply_action(Action::OpenLab("yours"));
            assert_eq!(state.program_text(), Some(program));
        }
    }

    #[test]
    fn a_run_that_names_no_language_still_runs_rhai() {
        let mut state = State::at_welcome_screen(SavedState::default());
        state.open_link_or_run_text("potholes 1\nlab yours 3\nshown 0s\n").unwrap();
        assert_eq!(state.program_language(), Language::Rhai);
    }
}
