//! Guards against a browser that deletes the page's storage, as Safari does after seven days without a visit.
//!
//! `page.js` asks for persistent storage. This module decides when it asks, and what a refusal leads to.

use super::persistence::Place;
use actions::{Action, WindowLayoutMode};
use state::State;
use state::storage::progress_file::FILE_NAME;

/// The storage key that is set once the learner has been offered a backup.
const OFFERED_KEY: &str = "potholes-backup-offered";
/// The number of completed steps that are worth protecting, even if no lesson is finished.
const MIN_STEPS: usize = 10;

/// Whether to ask for persistent storage now. Firefox prompts the user, so there must be work to lose, and the prompt must not
/// interrupt an article, a lecture or a dialog.
pub(crate) fn wants_persistent_storage(state: &State) -> bool {
    let progress = &state.saved.progress;
    state.stage == WindowLayoutMode::AllPanels
        && state.overlay.is_none()
        && (progress.values().any(|it| it.finished)
            || progress.values().map(|it| it.done.len()).sum::<usize>() >= MIN_STEPS
            || state.saved_program_draft().is_some())
}

/// Warns that the browser may delete the learner's work, and offers a progress file, unless an earlier visit has done so.
pub(crate) fn offer_backup_once(state: &mut State, storage: &mut dyn Place) {
    if storage.read(OFFERED_KEY).is_some() {
        return;
    }
    // If nothing can be stored, every visit needs the warning.
    let _ = storage.write(OFFERED_KEY, "1");
    state.toasts.show_with_buttons(
        "This browser may delete your saved work if it runs short of space or you stay away for a week. \
         To be safe, save your progress to a file after each visit.",
        vec![("Save a backup", Action::Save(FILE_NAME.to_owned(), state.saved.to_progress_file()))],
    );
}

/// If `action` saves a progress file, brings its contents up to date. The learner may have kept working while the offer was shown.
pub(crate) fn refresh_backup(state: &State, action: &mut Action) {
    if let Action::Save(name, bytes) = action
        && name.as_str() == FILE_NAME
    {
        *bytes = state.saved.to_progress_file();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::persistence::tests::Shelf;
    use actions::Overlay;
    use state::storage::saved_state::SavedState;

    fn newcomer() -> State {
        State::at_welcome_screen(SavedState::default())
    }

    #[test]
    fn the_browser_is_asked_only_when_there_is_work_to_lose() {
        let mut reader = newcomer();
        for step in 0..MIN_STEPS {
            assert!(!wants_persistent_storage(&reader));
            reader.saved.progress.entry("a".to_owned()).or_default().done.insert(step.to_string());
        }
        let mut winner = newcomer();
        winner.saved.progress.entry("a".to_owned()).or_default().finished = true;
        let mut programmer = newcomer();
        programmer.apply_action(Action::OpenLab("yours"));
        assert!(!wants_persistent_storage(&programmer));
        programmer.save_program_draft("# mine");
        for mut state in [reader, winner, programmer] {
            assert!(wants_persistent_storage(&state));
            state.overlay = Some(Overlay::AssignmentInstructions);
            assert!(!wants_persistent_storage(&state));
            (state.overlay, state.stage) = (None, WindowLayoutMode::Embedded);
            assert!(!wants_persistent_storage(&state));
        }
    }

    #[test]
    fn a_backup_is_offered_once_and_has_the_latest_work() {
        let (mut storage, mut state, mut next_visit) = (Shelf::default(), newcomer(), newcomer());
        offer_backup_once(&mut state, &mut storage);
        offer_backup_once(&mut next_visit, &mut storage);
        assert!(next_visit.toasts.visible_toasts().is_empty());

        state.saved.progress.entry("a".to_owned()).or_default().finished = true;
        let mut action = state.toasts.visible_toasts()[0].buttons[0].1.clone();
        refresh_backup(&state, &mut action);
        let Action::Save(name, bytes) = action else { panic!("the button saves no file") };
        next_visit.open_file(&name, &bytes);
        assert!(next_visit.saved.has_finished_lesson("a"));
    }
}
