//! Postpones opening a lesson, a lab or a link until the web app has downloaded the lessons and labs.
//!
//! Nothing changes in the meantime, so the open run and the saved progress are safe even if the download fails.

use actions::Action;
use lessons::LessonFolder;

use super::saved_state::SavedState;
use crate::State;
use crate::downloads::{self, LoadState};
use crate::history_editor::address::leads_to_editor;
use crate::learning::lesson::WELCOME_LESSON_ID;
use crate::links::lab_address::lab_id_in;
use crate::links::link_params::ParsedLinkParams;
use crate::links::problem_address::ProblemAddress;

/// A user action that is postponed until the web app has downloaded the lessons and labs.
pub(crate) struct ActionAwaitingDownload {
    action: Action,
    /// What the action opens, for messages: "lesson", "editor", "board" or "lab".
    subject: &'static str,
    /// The actions that came with a request to open a lab, such as switching on one of its potholes.
    follow_ups: Vec<Action>,
    /// Whether the action was requested in the current frame.
    is_new: bool,
    /// The [`State::run_navigation_index`] when the action was deferred. If it changes, the user has opened another run and the
    /// action is dropped.
    navigation_index_when_requested: u32,
}

/// Whether `name` is a built-in lesson whose text the web app has not downloaded yet. It is false if `user_folder` has a file of
/// that name, because that file overrides the built-in lesson.
pub fn is_lesson_text_missing(name: &str, user_folder: Option<&LessonFolder>) -> bool {
    let (name, _) = lessons::library::step_references::split_lesson_and_step(name);
    !downloads::are_downloaded_texts_ready()
        && name != WELCOME_LESSON_ID
        && lessons::lesson_exists(name)
        && user_folder.is_none_or(|folder| folder.find_file(name).is_none())
}

/// Whether `link` opens a built-in lesson whose text the web app has not downloaded yet.
pub fn is_linked_lesson_awaiting_download(link: &str) -> bool {
    if downloads::are_downloaded_texts_ready() {
        return false;
    }
    let repaired = run::format::pasted_link::extract_link(link);
    let linked = ParsedLinkParams::parse(repaired.as_deref().unwrap_or(link));
    linked.text.is_none() && linked.lesson.is_some_and(|(name, _)| is_lesson_text_missing(&name, None))
}

fn is_first_lesson(name: &str) -> bool {
    lessons::library::step_references::split_lesson_and_step(name).0 == WELCOME_LESSON_ID
}

/// Whether `link` may need a lesson or a lab that the web app has not downloaded yet. Any run outside the first lesson counts,
/// because parsing a run already calls its lab's code.
pub fn is_link_awaiting_download(link: &str) -> bool {
    if downloads::are_downloaded_texts_ready() {
        return false;
    }
    let repaired = run::format::pasted_link::extract_link(link);
    let linked = ParsedLinkParams::parse(repaired.as_deref().unwrap_or(link));
    linked.lesson.map_or(linked.run.is_some(), |(name, _)| !is_first_lesson(&name))
        || linked.text.is_some()
        || linked.assignment.is_some()
        || linked.file.is_some()
        || linked.beside.is_some()
        || ProblemAddress::parse(link).is_some()
        || lab_id_in(link).is_some()
        || leads_to_editor(link)
}

/// Whether restoring `saved` may need a lesson or a lab that the web app has not downloaded yet.
pub fn is_saved_state_awaiting_download(saved: &SavedState) -> bool {
    !downloads::are_downloaded_texts_ready()
        && saved.lesson.as_ref().map_or(saved.run.is_some(), |(name, _)| !is_first_lesson(name))
}

impl State {
    /// Postpones `action` until the lessons and labs have been downloaded. If the download has failed, retries it.
    pub(crate) fn defer_until_downloaded(&mut self, action: Action) {
        downloads::retry_text_bundle_download();
        let subject = match &action {
            Action::Lesson(_) => "lesson",
            Action::OpenText(link) if is_linked_lesson_awaiting_download(link) => "lesson",
            Action::OpenText(link) if leads_to_editor(link) => "editor",
            Action::OpenHistoryEditor => "editor",
            Action::Do(_) => "board",
            _ => "lab",
        };
        self.deferred_action = Some(ActionAwaitingDownload {
            action,
            subject,
            follow_ups: Vec::new(),
            is_new: true,
            navigation_index_when_requested: self.run_navigation_index(),
        });
    }

    /// If opening a lab was postponed in this frame, returns the queue for the frame's remaining actions. They are meant for that
    /// lab, and must not change the open run.
    pub(crate) fn follow_ups_of_deferred_lab(&mut self) -> Option<&mut Vec<Action>> {
        let deferred = self.deferred_action.as_mut()?;
        (deferred.is_new && matches!(deferred.action, Action::OpenLab(_))).then_some(&mut deferred.follow_ups)
    }

    /// Applies the postponed action if the lessons and labs have arrived, and otherwise tells the user that they are loading or have
    /// failed to load. Called in every frame.
    pub(crate) fn poll_deferred_action(&mut self) {
        let Some(deferred) = self.deferred_action.take() else { return };
        let loading = format!("Loading the {}…", deferred.subject);
        if let Some(index) = self.toasts.visible_toasts().iter().position(|toast| toast.text == loading) {
            self.toasts.dismiss(index);
        }
        if deferred.navigation_index_when_requested != self.run_navigation_index() {
            return;
        }
        match downloads::text_bundle_download_status() {
            LoadState::Ready(()) => {
                self.apply_action(deferred.action);
                deferred.follow_ups.into_iter().for_each(|action| self.apply_action(action));
            }
            LoadState::Failed => {
                let failed = format!("Could not download the {}. Check your connection.", deferred.subject);
                self.toasts.show_with_buttons(failed.as_str(), vec![("Try again", deferred.action)])
            }
            LoadState::Loading => {
                self.toasts.show_message(loading);
                self.deferred_action = Some(ActionAwaitingDownload { is_new: false, ..deferred });
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::downloads::tests::FILE;
    use actions::{AppStateBackupAction, LessonAction, RunEdit};

    const LESSON_LOADING_MESSAGE: &str = "Loading the lesson…";
    const DOWNLOAD_FAILED_MESSAGE: &str = "Could not download the lesson. Check your connection.";

    fn loading() -> State {
        downloads::mock_pending_download();
        State::at_welcome_screen(SavedState::default())
    }

    fn open(state: &State) -> Option<(&str, usize)> {
        state.lesson.as_ref().map(|course| (course.lesson_id(), course.step_index()))
    }

    fn messages(state: &State) -> Vec<&str> {
        state.toasts.visible_toasts().iter().map(|toast| toast.text.as_str()).collect()
    }

    #[test]
    fn a_link_to_a_lesson_waits_for_its_text_and_survives_a_failed_download() {
        let mut state = loading();
        let before = state.to_saved_state();
        state.open_link_or_run_text("#lesson=undoing.2").unwrap();
        state.tick(0.0);
        assert_eq!(messages(&state), [LESSON_LOADING_MESSAGE]);
        downloads::receive_text_bundle(String::new());
        state.tick(0.0);
        assert_eq!(messages(&state), [DOWNLOAD_FAILED_MESSAGE]);
        assert_eq!(state.to_saved_state(), before);

        let (_, try_again) = state.toasts.visible_toasts()[0].buttons[0].clone();
        state.apply_action(try_again);
        assert_eq!(downloads::text_bundle_download_status(), LoadState::Loading);
        downloads::receive_text_bundle(FILE.to_owned());
        state.tick(0.0);
        assert_eq!(open(&state), Some(("undoing", 1)));
    }

    #[test]
    fn opening_another_run_cancels_the_lesson() {
        let mut state = loading();
        state.apply_action(Action::Lesson(LessonAction::Begin("undoing".to_owned())));
        state.tick(0.0);
        state.apply_action(Action::OpenLab("raft"));
        downloads::receive_text_bundle(FILE.to_owned());
        state.tick(0.0);
        assert_eq!((open(&state), state.lab().about().id), (None, "raft"));
        assert!(!messages(&state).contains(&LESSON_LOADING_MESSAGE));
    }

    #[test]
    fn another_lab_waits_for_its_code() {
        let mut other = State::at_welcome_screen(SavedState::default());
        let first_lesson = other.to_saved_state();
        other.apply_action(Action::OpenLab("2pc"));
        for action in [Action::OpenLab("2pc"), Action::OpenText(other.share_link())] {
            let mut state = loading();
            assert!(is_saved_state_awaiting_download(&other.to_saved_state()));
            assert!(!is_saved_state_awaiting_download(&first_lesson));
            state.apply_action(action);
            state.tick(0.0);
            assert_eq!((messages(&state), state.lab().about().id), (vec!["Loading the lab…"], "raft"));
            downloads::receive_text_bundle(FILE.to_owned());
            state.tick(0.0);
            assert_eq!(state.lab().about().id, "2pc");
        }
    }

    #[test]
    fn a_setting_that_comes_with_a_lab_waits_for_that_lab() {
        let mut state = loading();
        let before = state.playback.run().to_text(None, None);
        state.apply_action(Action::OpenLab("paxos"));
        state.apply_action(Action::Edit(RunEdit::Parameter("nodes=4".to_owned())));
        state.tick(0.0);
        assert_eq!(state.playback.run().to_text(None, None), before);
        state.apply_action(Action::Toast("Later actions do not wait".to_owned()));
        assert!(messages(&state).contains(&"Later actions do not wait"));
        downloads::receive_text_bundle(FILE.to_owned());
        state.tick(0.0);
        let run = state.playback.run().to_text(None, None);
        assert!(run.contains("lab paxos") && run.contains("nodes=4"), "{run}");
    }

    #[test]
    fn a_backup_reopens_its_lesson_once_the_text_has_arrived() {
        let mut state = loading();
        state.backup =
            Some(SavedState { lesson: Some(("undoing".to_owned(), 1)), ..SavedState::default() }.to_json());
        state.apply_action(Action::Backup(AppStateBackupAction::OpenBackedUpRun));
        assert!(state.is_welcome_screen());
        downloads::receive_text_bundle(FILE.to_owned());
        state.tick(0.0);
        assert_eq!(open(&state), Some(("undoing", 1)));
    }

    #[test]
    fn only_built_in_lessons_after_the_first_need_the_download() {
        downloads::mock_pending_download();
        assert!(is_linked_lesson_awaiting_download("https://example.org/#lesson=undoing.1"));
        for link in ["#lesson=lost-write.2", "#lesson=mine.md", "#lesson=unknown.1", "#present", ""] {
            assert!(!is_linked_lesson_awaiting_download(link), "{link}");
        }
    }
}
