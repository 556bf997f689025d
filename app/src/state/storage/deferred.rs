//! Postpones opening a built-in lesson until the web app has downloaded its text.
//!
//! Nothing changes in the meantime, so the open run and the saved progress are safe even if the download fails.

use lessons::LessonFolder;

use super::State;
use super::link_params::ParsedLinkParams;
use crate::action::UiAction;
use crate::downloads::{self, LoadState};

const LESSON_LOADING_MESSAGE: &str = "Loading the lesson…";
const DOWNLOAD_FAILED_MESSAGE: &str = "Could not download the lesson. Check your connection.";

/// A user action that is postponed until the web app has downloaded the lesson texts.
pub(super) struct ActionAwaitingDownload {
    action: UiAction,
    /// The [`State::run_navigation_index`] when the action was deferred. If it changes, the user has opened another run and the
    /// action is dropped.
    navigation_index_when_requested: u32,
}

/// Whether `name` is a built-in lesson whose text the web app has not downloaded yet. It is false if `user_folder` has a file of
/// that name, because that file overrides the built-in lesson.
pub fn is_lesson_text_missing(name: &str, user_folder: Option<&LessonFolder>) -> bool {
    let (name, _) = lessons::step_references::split_lesson_and_step(name);
    !downloads::are_downloaded_texts_ready()
        && name != super::lesson::WELCOME_LESSON_ID
        && lessons::lesson_exists(name)
        && user_folder.is_none_or(|folder| folder.find_file(name).is_none())
}

/// Whether `link` opens a built-in lesson whose text the web app has not downloaded yet.
pub fn is_linked_lesson_awaiting_download(link: &str) -> bool {
    if downloads::are_downloaded_texts_ready() {
        return false;
    }
    let repaired = run::pasted_link::extract_link(link);
    let linked = ParsedLinkParams::parse(repaired.as_deref().unwrap_or(link));
    linked.text.is_none() && linked.lesson.is_some_and(|(name, _)| is_lesson_text_missing(&name, None))
}

impl State {
    /// Postpones `action` until the lesson texts have been downloaded. If the download has failed, retries it.
    pub(super) fn defer_until_downloaded(&mut self, action: UiAction) {
        downloads::retry_text_bundle_download();
        self.deferred_action = Some(ActionAwaitingDownload {
            action,
            navigation_index_when_requested: self.run_navigation_index(),
        });
    }

    /// Applies the postponed action if the lesson texts have arrived, and otherwise tells the user that they are loading or have
    /// failed to load. Called in every frame.
    pub(super) fn poll_deferred_action(&mut self) {
        let Some(deferred) = self.deferred_action.take() else { return };
        if let Some(index) =
            self.toasts.visible_toasts().iter().position(|toast| toast.text == LESSON_LOADING_MESSAGE)
        {
            self.toasts.dismiss(index);
        }
        if deferred.navigation_index_when_requested != self.run_navigation_index() {
            return;
        }
        match downloads::text_bundle_download_status() {
            LoadState::Ready(()) => self.apply_action(deferred.action),
            LoadState::Failed => {
                self.toasts.show_with_buttons(DOWNLOAD_FAILED_MESSAGE, vec![("Try again", deferred.action)])
            }
            LoadState::Loading => {
                self.toasts.show_message(LESSON_LOADING_MESSAGE);
                self.deferred_action = Some(deferred);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::{AppStateBackupAction, LessonAction};
    use crate::downloads::tests::FILE;
    use crate::state::saved_state::SavedState;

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

        let (_, try_again) = state.toasts.visible_toasts()[0].ways[0].clone();
        state.apply_action(try_again);
        assert_eq!(downloads::text_bundle_download_status(), LoadState::Loading);
        downloads::receive_text_bundle(FILE.to_owned());
        state.tick(0.0);
        assert_eq!(open(&state), Some(("undoing", 1)));
    }

    #[test]
    fn opening_another_run_cancels_the_lesson() {
        let mut state = loading();
        state.apply_action(UiAction::Lesson(LessonAction::Begin("undoing".to_owned())));
        state.tick(0.0);
        state.apply_action(UiAction::OpenLab("2pc"));
        downloads::receive_text_bundle(FILE.to_owned());
        state.tick(0.0);
        assert_eq!((open(&state), state.lab().about().id), (None, "2pc"));
        assert!(!messages(&state).contains(&LESSON_LOADING_MESSAGE));
    }

    #[test]
    fn a_backup_reopens_its_lesson_once_the_text_has_arrived() {
        let mut state = loading();
        state.aside =
            Some(SavedState { lesson: Some(("undoing".to_owned(), 1)), ..SavedState::default() }.to_json());
        state.apply_action(UiAction::Aside(AppStateBackupAction::OpenBackedUpRun));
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
