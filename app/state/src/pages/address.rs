//! Moves between the run, the pages that take its place, and overlays.

use actions::{Overlay, Page};

use crate::State;

impl State {
    /// The page that is shown in place of the run, if any.
    pub fn shown_page(&self) -> Option<Page> {
        self.page.filter(|_| self.history.is_none() && self.shown_history_page().is_none())
    }

    pub(crate) fn show_page(&mut self, page: Page) {
        self.pause_playback();
        self.page = Some(page);
        self.overlay = None;
        self.history = None;
        self.history_editor_page.is_open = false;
    }

    pub(crate) fn open_overlay(&mut self, overlay: Overlay) {
        match overlay {
            Overlay::AssignmentInstructions => self.show_assignment_task(),
            _ => self.overlay = Some(overlay),
        }
    }

    /// Closes the overlay, or else the page.
    pub(crate) fn close_topmost(&mut self) {
        if self.overlay.take().is_none() {
            self.leave_home_page();
        }
    }

    /// Opens the page that `link` leads to. Returns whether there is one.
    pub(crate) fn try_open_page_link(&mut self, link: &str) -> bool {
        let Some(page) = Page::from_link(link) else { return false };
        if page == Page::OneFault
            && let Err(error) = self.lineups.read_address(link)
        {
            self.toasts.show_message(format!("Part of this link was ignored: {error}"));
        }
        self.show_page(page);
        true
    }

    /// The part of the URL of `page` after `#`, with the learner's choices on it.
    pub(crate) fn address_of(&self, page: Page) -> String {
        let options = if page == Page::OneFault { self.lineups.address_options() } else { String::new() };
        page.address() + options.as_str()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::problems::practice::find;
    use crate::storage::saved_state::SavedState;
    use actions::page::{LessonSection, PracticeSection, WEEK_COUNT};
    use actions::{Action, ProblemKind};

    fn opened(link: &str) -> State {
        let mut state = State::restore(SavedState::default());
        state.open_startup_link(&format!("https://example.org/#{link}"), false);
        state
    }

    #[test]
    fn every_page_survives_a_reload() {
        let weeks = (1..=WEEK_COUNT).map(|week| Page::Lessons(LessonSection::Week(week)));
        for page in Page::listed().chain(weeks) {
            let mut state = opened("lesson=undoing.2");
            state.apply_action(Action::Navigate(page));
            let address = state.remember_url_fragment().unwrap();

            let mut reloaded = State::restore(state.to_saved_state());
            reloaded.open_startup_link(&address, true);
            assert_eq!(reloaded.shown_page(), Some(page));
            assert_eq!(reloaded.lesson.unwrap().lesson_id(), "undoing", "{address} keeps the open lesson");
        }
    }

    #[test]
    fn a_week_that_does_not_exist_opens_the_course() {
        for link in ["week=0", "week=13", "week=", "week=many", "lessons&unknown"] {
            assert_eq!(opened(link).shown_page(), Some(Page::LESSONS), "{link}");
        }
    }

    /// These are the addresses without a run that c4d5c14 accepts. `tests/released` has its links to runs.
    #[test]
    fn released_addresses_open_the_same_things() {
        for (link, page) in [
            ("practice", Page::problems(ProblemKind::Puzzle)),
            ("practice=bugs", Page::problems(ProblemKind::FindTheBug)),
            ("practice=incidents", Page::problems(ProblemKind::Incident)),
            ("practice=designs", Page::problems(ProblemKind::Brief)),
            ("practice=programs", Page::Practice(PracticeSection::ProgrammingLessons)),
            ("practice=project", Page::Project),
        ] {
            assert_eq!(opened(link).shown_page(), Some(page), "{link}");
        }

        let title = |state: &State| state.assignment.as_ref().unwrap().definition().title.clone();
        let stage = lessons::library::project::find("shards").unwrap();
        for link in ["stage=7", "stage=shards"] {
            assert_eq!(opened(link).assignment.unwrap().stage(), Some(stage), "{link}");
        }
        let problem = opened("problem=two-bullies");
        assert_eq!(
            (title(&problem), problem.page),
            (find("two-bullies").unwrap().assignment.title.clone(), None)
        );

        let lesson = opened("lesson=undoing.1");
        assert_eq!((lesson.page, lesson.lesson.unwrap().lesson_id()), (None, "undoing"));
        assert_eq!(opened("present").stage, actions::WindowLayoutMode::Presentation);
        assert_eq!(opened("embed").stage, actions::WindowLayoutMode::Embedded);
        assert_eq!(Page::from_link("#resume=labs"), None);
    }
}
