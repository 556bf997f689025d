//! The pages that take the run's place, with their addresses, and the overlays that open on top.

use crate::ProblemKind;

/// The length of the core course.
pub const WEEK_COUNT: usize = 12;

/// A page that is shown in place of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Page {
    Home,
    Lessons(LessonSection),
    Practice(PracticeSection),
    Labs,
    Failures,
    /// One fault in several systems.
    OneFault,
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
const ADDRESSES: [(&str, Page); 14] = [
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
    ("one-fault", Page::OneFault),
    ("project", Page::Project),
    ("practice=project", Page::Project),
];

impl Page {
    pub const LESSONS: Self = Self::Lessons(LessonSection::Core);
    pub const PRACTICE: Self = Self::problems(ProblemKind::Puzzle);

    pub const fn problems(kind: ProblemKind) -> Self {
        Self::Practice(PracticeSection::Problems(kind))
    }

    /// Every page and section, apart from the weeks.
    pub fn listed() -> impl Iterator<Item = Self> {
        ADDRESSES.into_iter().map(|(_, page)| page)
    }

    /// The page's name in the navigation. All sections of a page share it.
    pub fn title(self) -> &'static str {
        match self {
            Self::Home => "Home",
            Self::Lessons(_) => "Lessons",
            Self::Practice(_) => "Practice",
            Self::Labs => "Labs",
            Self::Failures => "Failures",
            Self::OneFault => "One fault, many systems",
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
}

/// A page that opens on top of the run or of a [`Page`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Overlay {
    /// The page that lists the violations that the learner has caused, each with a link that replays it. The UI calls it the
    /// field guide.
    UserViolationList,
    /// Preferences and keyboard shortcuts.
    Settings,
    /// The glossary.
    Glossary,
    /// Charts computed from many runs: reproductions of figures from publications about the lab's protocol, and charts that the
    /// user defines.
    Figures,
    /// The map of consistency models.
    ConsistencyModels,
    /// The form for creating an assignment.
    CreateAssignment,
    /// The open assignment's instructions.
    AssignmentInstructions,
    /// The form for submitting the open assignment.
    SubmitAssignment,
}
