//! Back and forward navigation between runs.
//!
//! Opening a lab, a link, a lesson or a search result keeps the previous run. Undo and the browser's Back button return to it;
//! Redo and Forward go the other way.

use actions::WindowLayoutMode;
use run::Playback;

use crate::problems::assignment::ActiveAssignment;

use super::browser_history::BrowserHistory;
use super::saved_state::PanelLayout;
use crate::learning::lesson::ActiveLesson;
use crate::links::lab_address;
use crate::links::link_params::ParsedLinkParams;
use crate::programs::linked_work::LinkedWork;
use crate::workbench::narration::NarrationState;
use crate::workbench::playback_speed::PlaybackDirection;
use crate::{AppShellRequest, State};
use actions::Page;

/// A run that the user has navigated away from, kept so that Back or Forward can restore it with its branches, playback position,
/// lesson and layout.
struct SuspendedRun {
    playback: Playback,
    lesson: Option<ActiveLesson>,
    assignment: Option<ActiveAssignment>,
    linked_work: Option<LinkedWork>,
    narration: NarrationState,
    window_layout_mode: WindowLayoutMode,
    layout: PanelLayout,
    /// The list of problems or stages that covered the run, if any.
    practice: Option<Page>,
}

impl SuspendedRun {
    /// The number of trace records, as an estimate of memory use.
    fn estimated_size_in_records(&self) -> usize {
        let trace = self.playback.trace();
        trace.timeline.arrows.len() + trace.timeline.operations.len() + trace.facts.len()
    }
}

/// The back and forward stacks of runs.
#[derive(Default)]
pub(crate) struct RunNavigationHistory {
    back_stack: Vec<SuspendedRun>,
    forward_stack: Vec<SuspendedRun>,
    /// The position in the navigation history. It increases when a run is opened and decreases on going back.
    current_index: u32,
    pub(super) browser: BrowserHistory,
}

/// The maximum number of earlier runs that Back can return to. Older runs are dropped.
const MAX_BACK_STACK_RUNS: usize = 12;
/// The maximum total number of trace records, about 30 bytes each, in the runs that Back can return to. The most recent run is
/// kept whatever its size.
const MAX_BACK_STACK_TRACE_RECORDS: usize = 4_000_000;

impl RunNavigationHistory {
    fn push(&mut self, suspended: SuspendedRun) {
        self.forward_stack.clear();
        self.current_index += 1;
        self.back_stack.push(suspended);
        let mut records = 0;
        let fit = self.back_stack.iter().rev().take(MAX_BACK_STACK_RUNS).take_while(|suspended| {
            records += suspended.estimated_size_in_records();
            records <= MAX_BACK_STACK_TRACE_RECORDS
        });
        let first = self.back_stack.len() - fit.count().max(1);
        self.back_stack.drain(..first);
    }
}

impl State {
    /// Replaces the open run, and pushes the old one onto the back stack.
    pub(crate) fn open_run(&mut self, mut playback: Playback) {
        self.saved.restore_own_setup(&mut playback);
        let suspended = self.replace_open_run(playback);
        self.navigation_history.push(suspended);
    }

    /// Replaces the open run and returns the old one.
    fn replace_open_run(&mut self, playback: Playback) -> SuspendedRun {
        SuspendedRun {
            playback: std::mem::replace(&mut self.playback, playback),
            lesson: self.lesson.take(),
            assignment: self.assignment.take(),
            linked_work: self.linked_work.take(),
            narration: std::mem::take(&mut self.narration),
            window_layout_mode: self.stage,
            layout: self.saved.layout.clone(),
            practice: self.shown_page().filter(|page| matches!(page, Page::Practice(_) | Page::Project)),
        }
    }

    /// Returns to the welcome screen, and pushes the open run onto the back stack.
    pub(crate) fn return_to_welcome_screen(&mut self) {
        let layout = self.saved.layout.clone();
        let mut before = self.replace_with_welcome_screen(self.saved.clone());
        let mut run_history = std::mem::take(&mut before.navigation_history);
        let State { playback, lesson, assignment, linked_work, narration, stage: window_layout_mode, .. } =
            before;
        run_history.push(SuspendedRun {
            playback,
            lesson,
            assignment,
            linked_work,
            narration,
            window_layout_mode,
            layout,
            practice: None,
        });
        self.navigation_history = run_history;
    }

    /// The open run's position in the navigation history.
    pub fn run_navigation_index(&self) -> u32 {
        self.navigation_history.current_index
    }

    /// The navigation index and the lesson of each run that Back can return to, latest first.
    pub(crate) fn earlier_lessons(&self) -> impl Iterator<Item = (u32, Option<&lessons::Lesson>)> {
        let history = &self.navigation_history;
        let lessons =
            history.back_stack.iter().rev().map(|run| run.lesson.as_ref().map(ActiveLesson::lesson));
        (0..history.current_index).rev().zip(lessons)
    }

    /// A link to the previous run in the navigation history.
    pub fn previous_run_link(&self) -> Option<String> {
        self.navigation_history.back_stack.last().map(|suspended| suspended.playback.shareable_link())
    }

    /// Opens the link that the app was started with. If a run was restored from the last visit (`has_restored_run`), it becomes the
    /// previous run. If the link is the address at which that run was saved, the page has been reloaded, and the run continues.
    pub fn open_startup_link(&mut self, link: &str, has_restored_run: bool) {
        if self.try_open_page_link(link) {
            return;
        }
        if crate::history_editor::address::leads_to_editor(link) {
            return self.open_history_link(link).unwrap_or_else(|error| self.toasts.show_message(error));
        }
        let mut linked = ParsedLinkParams::parse(link);
        // An address without a run stands for the newest work, which another tab may have done.
        let is_outdated = linked.run.is_none() && self.has_unseen_work();
        // A lab that is still untouched starts again.
        let is_untouched = lab_address::lab_id_in(link).is_some_and(|id| self.is_opening_run_of(&id));
        if has_restored_run
            && !is_outdated
            && !is_untouched
            && self.saved.address.as_deref() == Some(run::format::link::url_payload(link))
        {
            // The saved state may have commands and answers that had not reached the address yet, so keep those.
            let restored = self.assignment.take();
            linked.assignment.take_if(|_| restored.is_some());
            self.apply_link_params(ParsedLinkParams { run: None, lesson: None, play: false, ..linked });
            self.assignment = restored.or(self.assignment.take());
            if self.assignment.as_ref().is_some_and(ActiveAssignment::is_task_page_next) {
                self.show_assignment_task();
            }
            self.page = None;
            return self.apply_link_view_params(link);
        }
        let run = self.playback.run().clone();
        if let Err(error) = self.open_link_or_run_text(link) {
            return self.toasts.show_message(error);
        }
        self.resume_draft_at_address(link);
        if *self.playback.run() == run || !has_restored_run {
            self.navigation_history.back_stack.clear();
        }
    }

    /// Goes back or forward through the opened runs until [`State::run_navigation_index`] equals `run_index`. Returns false if
    /// the navigation history ends first.
    pub fn navigate_to_history_index(&mut self, run_index: u32) -> bool {
        while self.navigation_history.current_index != run_index {
            if !self.navigate_run_history(run_index < self.navigation_history.current_index) {
                return false;
            }
        }
        true
    }

    /// Switches to the previous run in the navigation history if `backwards` is set, and otherwise to the next. Returns false if
    /// there is no such run.
    pub(crate) fn navigate_run_history(&mut self, backwards: bool) -> bool {
        let run_history = &mut self.navigation_history;
        let Some(to) =
            (if backwards { run_history.back_stack.pop() } else { run_history.forward_stack.pop() })
        else {
            return false;
        };
        let SuspendedRun {
            playback,
            lesson,
            assignment,
            linked_work,
            narration,
            window_layout_mode,
            layout,
            practice,
        } = to;
        let suspended = self.replace_open_run(playback);
        let run_history = &mut self.navigation_history;
        if backwards {
            run_history.forward_stack.push(suspended);
            run_history.current_index -= 1;
        } else {
            run_history.back_stack.push(suspended);
            run_history.current_index += 1;
        }
        self.reset_for_new_run();
        self.shown_alerts.has_warned_version_mismatch = true;
        (self.lesson, self.assignment, self.narration) = (lesson, assignment, narration);
        self.linked_work = linked_work;
        let shelves = std::mem::take(&mut self.saved.layout.shelves);
        self.saved.layout = PanelLayout { shelves, ..layout };
        if self.stage != window_layout_mode {
            self.stage = window_layout_mode;
            self.requests.push(AppShellRequest::ApplyPreferences);
        }
        if let Some(page) = practice {
            self.show_page(page);
            return true;
        }
        if self.is_welcome_screen() {
            self.pace.motion = PlaybackDirection::Forwards;
        }
        let task = self.assignment.as_ref().map(|open| open.definition().title.as_str());
        let title = task.filter(|title| !title.is_empty()).unwrap_or(self.lab().about().title);
        self.toasts.show_message(format!("Returned to your run in “{title}”"));
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::SavedState;
    use actions::command::MenuCommand;
    use actions::{Action, LessonAction};

    fn crash(state: &mut State, node: u16) {
        state.apply_action(Action::Do(sim::command::parse_command(&format!("crash n{node}")).unwrap()));
    }

    #[test]
    fn opening_another_run_loses_none() {
        let mut state = State::at_welcome_screen(SavedState::default());
        state.apply_action(Action::OpenLab("raft"));
        state.playback.jump_to(sim::RunPosition::end_of(sim::Time::millis(1_500)));
        crash(&mut state, 2);
        let (raft, shown) = (state.playback.run().clone(), state.playback.shown_moment());
        state.apply_action(Action::OpenLab("2pc"));
        crash(&mut state, 1);
        let bank = state.playback.run().clone();
        state.apply_action(Action::OpenText("potholes 1\nlab dynamo 1\nat 1s crash n1\n".to_owned()));
        state.apply_action(Action::Lesson(LessonAction::Begin("lost-write".to_owned())));
        state.apply_action(Action::Menu(MenuCommand::ShowWelcomeScreen));
        assert_eq!((state.run_navigation_index(), state.is_welcome_screen()), (5, true));
        // Undo goes back run by run, and within a run command by command.
        state.apply_action(Action::Menu(MenuCommand::Undo));
        assert_eq!(state.lesson.as_ref().map(ActiveLesson::lesson_id), Some("lost-write"));
        state.apply_action(Action::Menu(MenuCommand::Undo));
        assert_eq!((state.playback.run().lab_id(), state.lesson.is_none()), ("dynamo", true));
        assert_eq!(state.playback.run().commands.len(), 1, "what a link brought is no command of one's own");
        state.apply_action(Action::Menu(MenuCommand::Undo));
        assert_eq!(state.playback.run(), &bank);
        state.apply_action(Action::Menu(MenuCommand::Undo));
        assert!(state.playback.run().commands.is_empty());
        state.apply_action(Action::Menu(MenuCommand::Undo));
        assert_eq!((state.playback.run(), state.playback.shown_moment()), (&raft, shown));
        // The browser's Back and Forward buttons navigate by position.
        assert!(state.navigate_to_history_index(3) && state.playback.run().lab_id() == "dynamo");
        assert!(state.navigate_to_history_index(1) && state.playback.run() == &raft);
        assert!(!state.navigate_to_history_index(9) && state.run_navigation_index() == 5);
        state.apply_action(Action::OpenLab("saga"));
        assert!(!state.navigate_run_history(false), "a new way has nothing ahead");
    }

    #[test]
    fn returning_to_the_welcome_screen_keeps_the_page_url_and_the_backup() {
        let mut state = State::at_welcome_screen(SavedState::default());
        (state.clipboard, state.collects) = (false, true);
        state.page_address = "http://class.example/#".to_owned();
        state.backup = Some("{}".to_owned());
        state.apply_action(Action::OpenLab("raft"));
        state.apply_action(Action::Menu(MenuCommand::ShowWelcomeScreen));
        assert!(state.is_welcome_screen());
        assert_eq!((state.clipboard, state.collects), (false, true));
        assert_eq!(state.page_address, "http://class.example/#");
        assert_eq!(state.backup.as_deref(), Some("{}"));
    }

    #[test]
    fn a_reload_restores_the_page_and_another_link_adds_a_history_entry() {
        let mut state = State::at_welcome_screen(SavedState::default());
        state.apply_action(Action::OpenLab("raft"));
        state.pause_playback();
        state.playback.jump_to(sim::RunPosition::end_of(sim::Time::millis(1_500)));
        crash(&mut state, 2);
        state.saved.layout.logs = false;
        let (address, saved, run) =
            (state.remember_url_fragment().unwrap(), state.to_saved_state(), state.playback.run().clone());
        let mut again = State::restore(saved.clone());
        again.open_startup_link(&address, true);
        assert!(!again.saved.layout.logs && again.navigation_history.back_stack.is_empty());
        assert_eq!(again.playback.run(), state.playback.run());
        // Reload before the address has caught up with the latest command.
        let early = state.remember_url_fragment().unwrap();
        crash(&mut state, 3);
        let mut quick = State::restore(state.to_saved_state());
        quick.open_startup_link(&format!("#{early}"), true);
        assert_eq!(quick.playback.run(), state.playback.run(), "what was done last is there");
        let mut other = State::restore(saved);
        other.open_startup_link("potholes 1\nlab dynamo 1\n", true);
        assert!(other.navigate_run_history(true) && *other.playback.run() == run);
    }

    #[test]
    fn the_back_stack_is_bounded() {
        let mut state = State::at_welcome_screen(SavedState::default());
        for _ in 0..MAX_BACK_STACK_RUNS + 5 {
            state.apply_action(Action::OpenLab("raft"));
        }
        assert_eq!(state.navigation_history.back_stack.len(), MAX_BACK_STACK_RUNS);
        let back = (0..).take_while(|_| state.navigate_run_history(true)).count();
        assert_eq!(back, MAX_BACK_STACK_RUNS);
    }
}
