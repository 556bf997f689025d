//! The pages that take the run's place, such as the home page and the list of labs, and their addresses.

use super::core_course::WEEK_COUNT;
use crate::State;
use crate::problems::practice::ProblemKind;
use actions::{Action, AppPage};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Page {
    Home,
    Lessons(LessonSection),
    Practice(PracticeSection),
    Labs,
    Failures,
    Project,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LessonSection {
    Core,
    /// The core course, scrolled to this week. The first week is 1.
    Week(usize),
    Electives,
    Routes,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum PracticeSection {
    Problems(ProblemKind),
    ProgrammingLessons,
}

/// Each page's addresses, apart from the weeks'. If a page has two, the address bar shows the first.
const ADDRESSES: [(&str, Page); 13] = [
    ("home", Page::Home),
    ("lessons", Page::LESSONS),
    ("lessons=electives", Page::Lessons(LessonSection::Electives)),
    ("lessons=routes", Page::Lessons(LessonSection::Routes)),
    ("practice", Page::PRACTICE),
    ("practice=bugs", Page::problems(ProblemKind::FindTheBug)),
    ("practice=incidents", Page::problems(ProblemKind::Incident)),
    ("practice=designs", Page::problems(ProblemKind::Brief)),
    ("practice=programs", Page::Practice(PracticeSection::ProgrammingLessons)),
    ("labs", Page::Labs),
    ("failures", Page::Failures),
    ("project", Page::Project),
    ("practice=project", Page::Project),
];

impl Page {
    pub const LESSONS: Self = Self::Lessons(LessonSection::Core);
    pub const PRACTICE: Self = Self::problems(ProblemKind::Puzzle);

    pub const fn problems(kind: ProblemKind) -> Self {
        Self::Practice(PracticeSection::Problems(kind))
    }

    /// The page's name in the navigation. All sections of a page share it.
    pub fn title(self) -> &'static str {
        match self {
            Self::Home => "Home",
            Self::Lessons(_) => "Lessons",
            Self::Practice(_) => "Practice",
            Self::Labs => "Labs",
            Self::Failures => "Failures",
            Self::Project => "Project",
        }
    }

    /// The part of the page's URL after `#`.
    pub fn address(self) -> String {
        if let Self::Lessons(LessonSection::Week(week)) = self {
            return format!("week={week}");
        }
        let listed = ADDRESSES.iter().find(|(_, page)| *page == self);
        listed.map_or("home", |(address, _)| address).to_owned()
    }

    /// The page that `link` leads to, if any. As in other links, unknown options are ignored.
    pub fn from_link(link: &str) -> Option<Self> {
        let address = run::format::link::url_payload(link).split('&').next()?;
        if let Some(week) = address.strip_prefix("week=") {
            let week = week.parse().ok().filter(|week| (1..=WEEK_COUNT).contains(week));
            return Some(Self::Lessons(week.map_or(LessonSection::Core, LessonSection::Week)));
        }
        ADDRESSES.iter().find(|(listed, _)| *listed == address).map(|(_, page)| *page)
    }

    pub fn open_action(self) -> Action {
        Action::OpenText(format!("#{}", self.address()))
    }
}

impl State {
    /// The page that is shown in place of the run, if any.
    pub fn shown_page(&self) -> Option<Page> {
        let is_covered = self.history.is_some() || self.shown_history_page().is_some();
        self.page.filter(|_| !is_covered).map(|home| self.page_for(home))
    }

    /// The page that `home` stands for. [`AppPage`] is released, so it cannot name the newer pages and sections.
    pub fn page_for(&self, home: AppPage) -> Page {
        match (home, self.linked_page) {
            (AppPage::Lessons, Some(page @ Page::Lessons(_))) => page,
            (AppPage::Lessons, _) => Page::LESSONS,
            (AppPage::Labs, _) => Page::Labs,
            (AppPage::FailureGallery, _) => Page::Failures,
            (_, Some(page @ (Page::Practice(_) | Page::Project))) => page,
            _ => Page::Home,
        }
    }

    pub(crate) fn show_page(&mut self, page: Page) {
        self.open_page(Some(match page {
            Page::Home | Page::Practice(_) | Page::Project => AppPage::Home,
            Page::Lessons(_) => AppPage::Lessons,
            Page::Labs => AppPage::Labs,
            Page::Failures => AppPage::FailureGallery,
        }));
        self.linked_page = Some(page);
        self.history = None;
    }

    /// Opens the page that `link` leads to. Returns whether there is one.
    pub(crate) fn try_open_page_link(&mut self, link: &str) -> bool {
        Page::from_link(link).inspect(|page| self.show_page(*page)).is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::problems::practice::find;
    use crate::storage::saved_state::SavedState;

    fn opened(link: &str) -> State {
        let mut state = State::restore(SavedState::default());
        state.open_startup_link(&format!("https://example.org/#{link}"), false);
        state
    }

    #[test]
    fn every_page_survives_a_reload() {
        let weeks = (1..=WEEK_COUNT).map(|week| Page::Lessons(LessonSection::Week(week)));
        for page in ADDRESSES.map(|(_, page)| page).into_iter().chain(weeks) {
            let mut state = opened("lesson=undoing.2");
            state.apply_action(page.open_action());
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
