//! The Practice page, which has an address of its own for each of its sections.

use crate::action::{AppPage, UiAction};
use crate::state::State;
use crate::state::problems::practice::ProblemKind;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum PracticeSection {
    Problems(ProblemKind),
    ProgrammingLessons,
    Project,
}

impl PracticeSection {
    pub const FIRST: Self = Self::Problems(ProblemKind::Puzzle);

    pub fn all() -> impl Iterator<Item = Self> {
        ProblemKind::ALL.into_iter().map(Self::Problems).chain([Self::ProgrammingLessons, Self::Project])
    }

    pub fn title(self) -> &'static str {
        match self {
            Self::Problems(kind) => kind.title(),
            Self::ProgrammingLessons => "Write it yourself",
            Self::Project => "Build a store",
        }
    }

    /// The part of the page's URL after `#`.
    pub(in crate::state) fn address(self) -> &'static str {
        match self {
            Self::Problems(ProblemKind::Puzzle) => "practice",
            Self::Problems(ProblemKind::FindTheBug) => "practice=bugs",
            Self::Problems(ProblemKind::Incident) => "practice=incidents",
            Self::Problems(ProblemKind::Brief) => "practice=designs",
            Self::ProgrammingLessons => "practice=programs",
            Self::Project => "practice=project",
        }
    }

    pub fn open_action(self) -> UiAction {
        UiAction::OpenText(format!("#{}", self.address()))
    }
}

impl State {
    /// The section of the Practice page that is shown in place of the home page, if any.
    pub(crate) fn shown_practice_section(&self) -> Option<PracticeSection> {
        self.home.and(self.practice_section)
    }

    pub(in crate::state) fn open_practice(&mut self, section: PracticeSection) {
        self.open_page(Some(AppPage::Home));
        self.practice_section = Some(section);
    }

    /// Opens the Practice page if `link` leads there. Returns whether it does.
    pub(in crate::state) fn try_open_practice_link(&mut self, link: &str) -> bool {
        let section = PracticeSection::all().find(|it| it.address() == run::link::url_payload(link));
        section.inspect(|section| self.open_practice(*section)).is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::state::problems::practice::find;
    use crate::state::storage::saved_state::SavedState;

    #[test]
    fn back_and_a_reload_return_to_the_list() {
        let section = PracticeSection::Problems(ProblemKind::Brief);
        let mut state = State::at_welcome_screen(SavedState::default());
        state.apply_action(section.open_action());
        state.apply_action(find("design-shopping-cart").unwrap().open_action());
        assert_eq!(state.shown_practice_section(), None);
        assert!(state.navigate_to_history_index(0));
        let address = state.remember_url_fragment().unwrap();
        let mut reloaded = State::restore(state.to_saved_state());
        reloaded.open_startup_link(&format!("https://example.org/#{address}"), true);
        assert_eq!(reloaded.shown_practice_section(), Some(section));
    }
}
