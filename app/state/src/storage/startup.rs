//! The state at startup, which is restored from the last visit, and what is saved for the next one.

use actions::Page;
use run::Playback;

use super::saved_state::{self, SavedState};
use crate::State;
use crate::learning::lesson::{self, ActiveLesson};
use crate::problems::assignment;
use crate::workbench::playback_speed::PlaybackDirection;

impl State {
    /// Creates the app state at startup from `saved`. A new user starts on the introductory welcome screen. A returning user
    /// starts on the home page, from which they can go back to their restored last run.
    pub fn restore(saved: SavedState) -> State {
        if saved.layout.first {
            return State::at_welcome_screen(saved);
        }
        let mut state = State::restore_last_visit(saved);
        state.page = (!state.is_welcome_screen()).then_some(Page::Home);
        state
    }

    fn restore_last_visit(saved: SavedState) -> State {
        let assignment = saved.assignment.clone();
        let mut state = State::restore_lesson_or_run(saved);
        state.restore_linked_work();
        if let Some(params) = assignment {
            state.set_assignment_from_params(Some(&params));
            state.migrate_restored_work();
        }
        state
    }

    pub(crate) fn restore_lesson_or_run(saved: SavedState) -> State {
        let open = saved.lesson.as_ref().map(|(name, step)| saved.resume_lesson(name, *step));
        if let Some(Ok((course, playback))) = open {
            let mut state = State::new(playback, saved);
            state.lesson = Some(course);
            state.reveal_panels_for_lesson_step();
            if let Some(Ok(saved)) = state.saved.parse_run() {
                state.show_saved_experiment(saved.run, saved.shown);
            }
            return state;
        }
        match saved.parse_run() {
            Some(Ok(opened)) => State::new(Playback::open(opened), saved),
            Some(Err(error)) => {
                let mut state = State::at_welcome_screen(saved);
                state.toasts.show_message(error);
                state
            }
            None => State::at_welcome_screen(saved),
        }
    }

    /// Creates the app state for the welcome screen, which shows a small running cluster, one sentence and one button. That
    /// screen is the first step of the first lesson.
    pub fn at_welcome_screen(saved: SavedState) -> State {
        let mut state =
            match lesson::find_lesson(lesson::WELCOME_LESSON_ID, None).and_then(ActiveLesson::begin) {
                Ok((course, playback)) => {
                    let mut state = State::new(playback, saved);
                    state.lesson = Some(course);
                    let shelves = std::mem::take(&mut state.saved.layout.shelves);
                    state.saved.layout =
                        saved_state::PanelLayout { shelves, ..saved_state::PanelLayout::default() };
                    state
                }
                Err(_) => {
                    let mut state = State::new(Playback::new(lesson::fallback_run()), saved);
                    state.saved.layout.reveal_all_panels();
                    state
                }
            };
        state.pace.motion = PlaybackDirection::Forwards;
        state
    }

    /// Resets the app to the welcome screen, and returns the old state. The new state keeps the page's URL, whether the clipboard
    /// and assignment submission are available, and any backup of saved state that could not be loaded.
    pub fn replace_with_welcome_screen(&mut self, saved: SavedState) -> State {
        let welcome = State {
            clipboard: self.clipboard,
            collects: self.collects,
            page_address: self.page_address.clone(),
            backup: self.backup.take(),
            ..State::at_welcome_screen(saved)
        };
        std::mem::replace(self, welcome)
    }

    /// The data to save for the next visit.
    pub fn to_saved_state(&self) -> SavedState {
        let shown = self.playback.seek_target().unwrap_or(self.playback.shown_moment());
        let run = (!self.is_welcome_screen()).then(|| self.playback.run().to_text(Some(shown), None));
        let lesson = self.lesson.as_ref().map(|course| (course.step_permalink_id(), course.step_index()));
        let assignment = self.assignment.as_ref().map(assignment::ActiveAssignment::link_params);
        let linked_work = self.linked_work.clone().filter(|_| self.is_work_from_link());
        SavedState { run, lesson, assignment, linked_work, ..self.saved.clone() }
    }
}
