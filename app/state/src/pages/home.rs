//! The home page: the catalogue of lessons and labs, and the learner's progress. The open run is paused behind it, unchanged.

use super::core_course;

use actions::command::{CommandCategory, MenuCommand};
use actions::text_format::format_count_with_noun;
use actions::{Action, Selection};
use lessons::Lesson;
use sim::Lab;

use crate::State;
use crate::storage::saved_state::SavedState;
use crate::workbench::playback_speed::PlaybackDirection;
use sim::kit::capitalized;

/// The Labs page's problem topics, with the labs that show each. Every lab is listed exactly once.
const LAB_IDS_BY_PROBLEM_TOPIC: &[(&str, &[&str])] = &[
    ("Lost writes", &["raft", "chain", "log"]),
    ("Stale reads", &["dynamo", "derived"]),
    ("Conflicting edits", &["documents"]),
    ("Region outages", &["regions"]),
    ("Inconsistent account balances", &["2pc", "saga", "snapshot"]),
    ("Retry storms", &["resilience", "index"]),
    ("Connection exhaustion", &["functions"]),
    ("Scaling limits", &["scale"]),
    ("Misrouted requests", &["sharding"]),
    ("Two lock holders", &["lock"]),
    ("Clock skew", &["clocks"]),
    ("Byzantine nodes", &["pbft"]),
    ("Conflicting decisions", &["paxos"]),
    ("Write skew", &["isolation", "percolator"]),
    ("Duplicate side effects", &["jobs"]),
    ("Misordered transactions", &["spanner"]),
    ("Double spending", &["blocks"]),
    ("False suspicions", &["swim"]),
    ("Stragglers", &["training"]),
    ("Bugs in your own code", &["yours"]),
];

/// The Labs page's heading for labs that are not in [`LAB_IDS_BY_PROBLEM_TOPIC`], such as the user's own.
const OTHER_LABS_HEADING: &str = "Other labs";

/// The `(name, title)` of each built-in learning path, where `name` is how lesson files refer to the path.
const LEARNING_PATH_TITLES: &[(&str, &str)] = &[
    ("first", "Getting started"),
    ("models", "System models and consistency"),
    ("one leader", "Consensus with Raft"),
    ("replication", "Primary-backup, chains and Kafka"),
    ("agreement", "Consensus with Paxos"),
    ("no leader", "Leaderless replication and CRDTs"),
    ("all or nothing", "Transactions and locks"),
    ("isolation", "Isolation levels in SQL"),
    ("calls that fail", "Retries, caches and queues"),
    ("time", "Clocks and ordering"),
    ("too much", "Sharding, scaling and overload"),
    ("whom to trust", "Byzantine faults and security"),
    ("classic algorithms", "Classic algorithms"),
    ("case studies", "Case studies"),
    ("real bugs", "Real bugs in real libraries"),
    ("model checking", "Model checking"),
    ("write it yourself", "Write your own protocols"),
    ("build raft", "Build Raft in four stages"),
];

/// The display title of the learning path (a sequence of lessons) that [`Lesson::path`] names: "Getting started" for `first`.
pub fn learning_path_title(path: &str) -> String {
    LEARNING_PATH_TITLES
        .iter()
        .find(|(name, _)| *name == path)
        .map_or_else(|| capitalized(path), |(_, title)| (*title).to_owned())
}

/// A learning path: a sequence of lessons on one subject.
pub struct LearningPath {
    pub name: String,
    pub lessons: Vec<&'static Lesson>,
}

/// The learning paths, without the lessons of the core course.
pub fn electives() -> Vec<LearningPath> {
    let mut paths = learning_paths();
    for path in &mut paths {
        path.lessons.retain(|lesson| !core_course::includes(lesson));
    }
    paths.retain(|path| !path.lessons.is_empty());
    paths
}

/// All learning paths, each with its lessons in order.
pub fn learning_paths() -> Vec<LearningPath> {
    let mut paths: Vec<LearningPath> = Vec::new();
    for lesson in lessons::all() {
        let name = learning_path_title(&lesson.path);
        if paths.iter().all(|path| path.name != name) {
            paths.push(LearningPath { name, lessons: lessons::lessons_on_learning_path(&lesson.path) });
        }
    }
    paths
}

/// Returns the lesson to take after `lesson`: the next unfinished one in the core course or, after an elective, in its learning
/// path, wrapping around to the start. If none is left, returns another unfinished lesson, preferring one whose prerequisites
/// are finished.
pub fn next_lesson_after(lesson: &Lesson, saved: &SavedState) -> Option<&'static Lesson> {
    let path = if core_course::includes(lesson) {
        core_course::lessons()
    } else {
        lessons::lessons_on_learning_path(&lesson.path)
    };
    let here = path.iter().position(|other| other.id == lesson.id).unwrap_or(0);
    let (before, from_here) = path.split_at(here);
    let left = |other: &&Lesson| other.id != lesson.id && !saved.has_finished_lesson(&other.id);
    from_here
        .iter()
        .chain(before)
        .copied()
        .find(left)
        .or_else(|| next_unfinished_lesson(saved, Some(&lesson.id)))
}

/// The first unfinished lesson, other than `except`, whose prerequisites are finished. If there is none, the first unfinished
/// one. The core course comes before the electives.
fn next_unfinished_lesson(saved: &SavedState, except: Option<&str>) -> Option<&'static Lesson> {
    let mut left = core_course::lessons();
    left.extend(electives().into_iter().flat_map(|path| path.lessons));
    left.retain(|lesson| !saved.has_finished_lesson(&lesson.id) && except != Some(lesson.id.as_str()));
    let is_ready = |lesson: &&&Lesson| lesson.needs.iter().all(|id| saved.has_finished_lesson(id));
    left.iter().find(is_ready).or(left.first()).copied()
}

/// The labs, grouped by the problem that they show.
pub fn labs_by_problem_topic() -> Vec<(&'static str, Vec<&'static dyn Lab>)> {
    let named = |id: &str| LAB_IDS_BY_PROBLEM_TOPIC.iter().any(|(_, labs)| labs.contains(&id));
    let mut troubles: Vec<_> = LAB_IDS_BY_PROBLEM_TOPIC
        .iter()
        .map(|(name, labs)| (*name, labs.iter().filter_map(|id| catalog::lab(id)).collect::<Vec<_>>()))
        .collect();
    let rest = catalog::labs().iter().copied().filter(|lab| !named(lab.about().id));
    let (algorithms, others): (Vec<_>, Vec<_>) =
        rest.partition(|lab| lab.about().family == yours::algorithms::FAMILY);
    troubles.extend([("Textbook algorithms in Python", algorithms), (OTHER_LABS_HEADING, others)]);
    troubles.retain(|(_, labs)| !labs.is_empty());
    troubles
}

/// A learner's progress in a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LessonCompletion {
    /// No step is complete.
    NotStarted,
    /// This many steps are complete.
    Steps(usize),
    Finished,
}

impl State {
    /// The learner's progress in this lesson.
    pub fn lesson_completion(&self, lesson: &Lesson) -> LessonCompletion {
        match self.saved.progress.get(&lesson.id) {
            _ if self.saved.has_finished_lesson(&lesson.id) => LessonCompletion::Finished,
            Some(progress) if !progress.done.is_empty() => {
                // Saved progress may name steps that have since become notes.
                LessonCompletion::Steps(
                    progress.done.iter().filter(|id| lesson.step_index(id).is_some()).count(),
                )
            }
            _ => LessonCompletion::NotStarted,
        }
    }

    /// The lesson to suggest next: the one after the open lesson. If no lesson is open, it is the first unfinished one,
    /// preferring one whose prerequisites are finished.
    pub fn suggested_lesson(&self) -> Option<&'static Lesson> {
        match &self.lesson {
            Some(course) => next_lesson_after(course.lesson(), &self.saved),
            None => next_unfinished_lesson(&self.saved, None),
        }
    }

    /// The lesson that the lists highlight: the open one until it is finished, and then the suggested one.
    pub fn lesson_to_take_now(&self) -> Option<&'static Lesson> {
        let open = self.lesson.as_ref().and_then(|open| lessons::find(open.lesson_id()));
        open.filter(|lesson| !self.saved.has_finished_lesson(&lesson.id)).or_else(|| self.suggested_lesson())
    }

    /// Returns `(title, progress)` for the lesson or run that is open behind the home page. The progress is text such as "Step 2
    /// of 5" or "At 2.000 s, 1 command".
    pub fn current_activity_title_and_progress(&self) -> (String, String) {
        if let Some(course) = &self.lesson {
            let (step, steps) = (course.step_index() + 1, course.lesson().steps.len());
            return (course.lesson().title.clone(), format!("Step {step} of {steps}"));
        }
        if let Some(open) = &self.assignment {
            let is_done = open.is_complete() || self.saved.best_score(open.definition()).is_some();
            return (
                open.definition().title.clone(),
                if is_done { "Done" } else { "In progress" }.to_owned(),
            );
        }
        let done = self.playback.run().commands.iter().filter(|command| !command.disabled).count();
        let done = if done == 0 {
            String::new()
        } else {
            format!(", {}", format_count_with_noun(done as u64, "command"))
        };
        (self.lab().about().title.to_owned(), format!("At {}{done}", self.playback.shown_moment().at))
    }

    /// Returns from the home page to the run.
    pub(crate) fn leave_home_page(&mut self) {
        if self.page.take().is_some() && self.is_welcome_screen() {
            self.pace.motion = PlaybackDirection::Forwards;
        }
    }

    /// Leaves the home page if this action affects the run, so that the user sees its effect.
    pub(crate) fn leave_home_for_run_action(&mut self, action: &Action) {
        let of_the_run = match action {
            Action::Menu(
                MenuCommand::StartPresentation
                | MenuCommand::NextLabView
                | MenuCommand::ToggleNodePointOfView
                | MenuCommand::ToggleInspector,
            ) => true,
            Action::Menu(key) => key.entry().topic != CommandCategory::Window,
            Action::Select(selection) => *selection != Selection::None,
            Action::Do(_)
            | Action::Seek(_)
            | Action::ShowEvent(_)
            | Action::OpenWhy(_)
            | Action::RunUntil(_)
            | Action::ShowTab(_)
            | Action::ShowView(_)
            | Action::Edit(_)
            | Action::Comparison(_)
            | Action::Search(_)
            | Action::SetLayout(_) => true,
            _ => false,
        };
        if of_the_run && self.page.is_some() {
            self.overlay = None;
            self.leave_home_page();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use actions::Overlay;
    use actions::Page;

    use crate::storage::saved_state::SavedState;

    #[test]
    fn each_textbook_algorithm_has_a_lesson() {
        for about in yours::algorithms::built_in().iter().map(|algorithm| algorithm.about()) {
            assert!(lessons::lesson_exists(about.lesson), "{}", about.id);
        }
    }

    #[test]
    fn each_lab_and_each_lesson_is_listed_once() {
        let shown = labs_by_problem_topic();
        assert!(shown.iter().all(|(name, _)| *name != OTHER_LABS_HEADING), "name the new lab in TROUBLES");
        let mut labs: Vec<&str> = shown.iter().flat_map(|(_, labs)| labs).map(|lab| lab.about().id).collect();
        labs.sort_unstable();
        let mut all: Vec<&str> = catalog::labs().iter().map(|lab| lab.about().id).collect();
        all.sort_unstable();
        assert_eq!(labs, all);
        assert_eq!(
            LAB_IDS_BY_PROBLEM_TOPIC.iter().map(|(_, labs)| labs.len()).sum::<usize>(),
            catalog::LABS.len(),
            "no such lab"
        );
        let paths = learning_paths();
        assert_eq!(paths.iter().map(|path| path.lessons.len()).sum::<usize>(), lessons::all().len());
        assert!(
            lessons::all()
                .iter()
                .all(|lesson| LEARNING_PATH_TITLES.iter().any(|(name, _)| *name == lesson.path))
        );
        for path in paths {
            assert!(path.lessons.is_sorted_by_key(|lesson| lesson.number), "{}", path.name);
        }
    }

    #[test]
    fn the_next_lesson_is_one_that_the_learner_is_ready_for() {
        let mut state = State::at_welcome_screen(SavedState::default());
        let finish = |state: &mut State, name: &str| {
            state.saved.progress.entry(name.to_owned()).or_default().finished = true;
        };
        assert_eq!(
            state.suggested_lesson().unwrap().id,
            "one-then-two",
            "the first one is open: its path goes on"
        );
        lessons::lessons_on_learning_path("first").iter().for_each(|lesson| finish(&mut state, &lesson.id));
        assert_eq!(state.suggested_lesson().unwrap().id, "system-models", "the week goes on");
        lessons::lessons_on_learning_path("models").iter().for_each(|lesson| finish(&mut state, &lesson.id));
        assert_eq!(state.suggested_lesson().unwrap().id, "no-now", "the second week begins");
        core_course::lessons().iter().for_each(|lesson| finish(&mut state, &lesson.id));
        state.lesson = None;
        let path = lessons::lessons_on_learning_path("one leader");
        let (last, before) = path.split_last().unwrap();
        before.iter().for_each(|lesson| finish(&mut state, &lesson.id));
        assert_eq!(state.suggested_lesson().unwrap().id, last.id, "no path is left before its end");
        for lesson in lessons::all() {
            finish(&mut state, &lesson.id);
        }
        assert!(state.suggested_lesson().is_none());
    }

    #[test]
    fn a_skipped_lesson_comes_before_another_path() {
        let mut saved = SavedState::default();
        let next = |saved: &SavedState, name: &str| {
            next_lesson_after(lessons::find(name).unwrap(), saved).unwrap().id.as_str()
        };
        assert_eq!(next(&saved, "exactly-once"), "lock-expired");
        let path = lessons::lessons_on_learning_path(&lessons::find("exactly-once").unwrap().path);
        for later in path.iter().skip_while(|lesson| lesson.id != "lock-expired") {
            saved.progress.entry(later.id.clone()).or_default().finished = true;
        }
        assert_eq!(next(&saved, "exactly-once"), "coordinator-gone");
    }

    #[test]
    fn the_home_page_keeps_the_run_and_closes_when_the_run_is_used() {
        let mut saved = SavedState::default();
        saved.layout.reveal_all_panels();
        saved.run = Some("potholes 1\nlab raft 1\nat 1s crash n1\nshown 2s\n".to_owned());
        let mut state = State::restore(saved);
        assert_eq!(state.page, Some(Page::Home), "who returns begins at home");
        while state.playback.advance_seek_and_checks(10_000) != run::PlaybackProgress::Done {}
        assert_eq!(
            state.current_activity_title_and_progress(),
            (state.lab().about().title.to_owned(), "At 2.000 s, 1 command".to_owned())
        );
        state.apply_action(Action::Open(Overlay::Settings));
        state.apply_action(Action::Close);
        assert_eq!((state.page, state.overlay), (Some(Page::Home), None), "a page lies over home");
        let run = state.playback.run().clone();
        state.apply_action(Action::Close);
        assert_eq!((state.page, state.playback.run()), (None, &run));
        state.apply_action(Action::Navigate(Page::Labs));
        state.apply_action(Action::Do(sim::command::parse_command("crash n2").unwrap()));
        assert_eq!(state.page, None);
        for away in [
            Action::OpenLab("2pc"),
            Action::Lesson(actions::LessonAction::Begin("undoing".to_owned())),
            Action::OpenText("potholes 1\nlab raft 1\n".to_owned()),
            Action::ShowTab(actions::SidePanelTab::Settings),
            Action::Menu(MenuCommand::ShowWelcomeScreen),
        ] {
            state.apply_action(Action::Navigate(Page::Home));
            assert!(state.page.is_some() && !state.pace.is_playing());
            state.apply_action(away.clone());
            assert_eq!(state.page, None, "{away:?}");
        }
    }
}
