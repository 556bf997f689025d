//! The backup of saved state that crashed the app or could not be read. The user can reopen it, save it as a file or delete it.

use super::deferred::is_saved_state_awaiting_download;
use crate::{AppShellRequest, SavedState, State};
use actions::{Action, AppStateBackupAction};

impl State {
    /// Stores `backup_json`, a saved state that crashed the app or could not be read. Shows `message` in a toast with buttons to
    /// save the backup as a file and, if it contains a run, to reopen that run.
    pub fn offer_backup_recovery(&mut self, message: &str, backup_json: String) {
        let open = SavedState::from_json(&backup_json).is_ok_and(|saved| saved.has_open_run());
        self.backup = Some(backup_json);
        let mut buttons = vec![("Save as a file", Action::Backup(AppStateBackupAction::SaveToFile))];
        if open {
            buttons.insert(0, ("Reopen the run", Action::Backup(AppStateBackupAction::OpenBackedUpRun)));
        }
        self.toasts.show_with_buttons(message, buttons);
    }

    pub(crate) fn apply_backup_action(&mut self, action: AppStateBackupAction) {
        let Some(backup_json) = self.backup.clone() else { return };
        match action {
            AppStateBackupAction::OpenBackedUpRun => match SavedState::from_json(&backup_json) {
                Ok(saved) => self.open_backed_up_run(&saved),
                Err(_) => {
                    self.toasts.show_message("The backup cannot be opened, but you can save it as a file")
                }
            },
            AppStateBackupAction::SaveToFile => {
                let name = "potholes-set-aside.json".to_owned();
                self.requests.push(AppShellRequest::Save(name, backup_json.into_bytes()));
            }
            AppStateBackupAction::Delete => {
                self.backup = None;
                self.requests.push(AppShellRequest::DeleteSavedStateBackup);
            }
        }
    }

    fn open_backed_up_run(&mut self, saved: &SavedState) {
        if is_saved_state_awaiting_download(saved) {
            return self.defer_until_downloaded(Action::Backup(AppStateBackupAction::OpenBackedUpRun));
        }
        let open = saved.lesson.as_ref().map(|(name, step)| saved.resume_lesson(name, *step));
        if let Some(Ok((course, playback))) = open {
            self.open_run(playback);
            self.reset_for_new_run();
            self.lesson = Some(course);
            self.saved.layout.first = false;
            self.reveal_panels_for_lesson_step();
        } else if let Some(run) = &saved.run
            && let Err(error) = self.open_link_or_run_text(run)
        {
            self.toasts.show_message(error);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_can_be_saved_reopened_and_deleted() {
        let run = Some("potholes 1\nlab raft 1\nat 1s crash n1\nshown 2s\n".to_owned());
        let saved = SavedState { run, ..SavedState::default() };
        let mut state = State::at_welcome_screen(SavedState::default());
        state.offer_backup_recovery("It stopped", saved.to_json());
        assert_eq!(state.toasts.visible_toasts()[0].buttons.len(), 2);
        state.apply_action(Action::Backup(AppStateBackupAction::SaveToFile));
        let is_saved = |request: &AppShellRequest| matches!(request, AppShellRequest::Save(..));
        assert!(state.requests.iter().any(is_saved));
        state.apply_action(Action::Backup(AppStateBackupAction::OpenBackedUpRun));
        assert_eq!(state.playback.run().commands.len(), 1);
        state.apply_action(Action::Backup(AppStateBackupAction::Delete));
        assert_eq!(state.backup, None);
        state.offer_backup_recovery("It cannot be read", "{".to_owned());
        assert_eq!(state.toasts.visible_toasts().last().map(|toast| toast.buttons.len()), Some(1));
    }
}
