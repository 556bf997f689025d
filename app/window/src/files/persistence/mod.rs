//! Persists the app's state between visits, and recovers when the saved state cannot be used.
//!
//! | module | storage |
//! |-|-|
//! | `folder` | on the desktop: files, each replaced atomically |
//! | `browser` | in a browser: `localStorage` |
//!
//! A saved run could crash the app, and would then do so on every later visit. To break that loop, a crash counter is incremented
//! before the first frame and cleared after a few frames. If [`StatePersister::open`] finds a nonzero count, the app starts without the
//! run and keeps a backup that the learner can restore. Lesson progress is always kept.

#[cfg(target_arch = "wasm32")]
mod browser;
#[cfg(not(target_arch = "wasm32"))]
mod folder;
mod saver;
#[cfg(test)]
mod window_tests;

#[cfg(target_arch = "wasm32")]
pub use browser::BrowserStorage as Here;
#[cfg(not(target_arch = "wasm32"))]
pub use folder::FolderStorage as Here;

use saver::Saver;
use state::State;
use state::storage::saved_state::{
    STARTUP_CRASH_COUNT_KEY, STATE_BACKUP_STORAGE_KEY, STATE_STORAGE_KEY, SavedState,
};

/// A persistent key-value store for text.
pub trait Place {
    /// Returns the value stored under `name`, if any.
    fn read(&self, name: &str) -> Option<String>;
    /// Returns the value that was stored under `name` before the latest write, if this store keeps old versions.
    fn before(&self, name: &str) -> Option<String>;
    /// Stores a value atomically: after any failure, either the old value or the new one is present.
    ///
    /// # Errors
    /// Returns a message that says why the value could not be stored.
    fn write(&mut self, name: &str, text: &str) -> Result<(), String>;
    /// Like [`Place::write`], but may write in the background and report a failure later.
    ///
    /// # Errors
    /// Returns the error from this write or from the previous one.
    fn write_soon(&mut self, name: &str, text: &str) -> Result<(), String> {
        self.write(name, text)
    }
    /// Takes the error from the latest [`Place::write_soon`], if that write has finished and failed.
    fn wrong(&mut self) -> Option<String> {
        None
    }
    /// Deletes the value stored under `name`.
    fn remove(&mut self, name: &str);
    /// Keeps other windows from saving between a read and the write that depends on it. Returns false if a write is in progress
    /// and the caller may not wait for it.
    fn lock(&mut self, _may_wait: bool) -> bool {
        true
    }
    /// Releases the lock as soon as any background write has finished.
    fn unlock(&mut self) {}
}

/// The number of frames that must be painted without a crash before the restored state counts as safe and the crash counter is
/// cleared. By then the layout has settled and every part of the UI has been drawn once.
const FRAMES_TO_CONFIRM_STARTUP: u32 = 4;

/// Saves one window's state and detects crashes during startup.
pub struct StatePersister {
    storage: Box<dyn Place>,
    saver: Saver,
    /// The number of times in a row that the app crashed during startup before this start.
    consecutive_crash_count: u32,
    /// The number of frames painted so far, capped at [`FRAMES_TO_CONFIRM_STARTUP`].
    painted_frame_count: u32,
    /// Whether the stored crash counter currently counts this start as a crash. [`StatePersister::record_startup_attempt`] sets
    /// it, and [`StatePersister::clear_startup_attempt`] clears it.
    is_startup_attempt_recorded: bool,
    /// Whether the window has already recovered from a panic by closing the run.
    has_recovered_from_panic: bool,
}

/// The state and messages that a window starts with.
#[derive(Debug, Default, PartialEq)]
pub struct StartupState {
    /// The restored state.
    pub saved: SavedState,
    /// A message for the learner if the saved state could not be fully restored.
    pub notice: Option<String>,
    /// The text of a saved state that was backed up because it could not be read or crashed the app. The backup may date from an
    /// earlier start. `None` if there is no backup.
    pub backup: Option<String>,
}

impl StatePersister {
    /// Loads the saved state from `storage`, falling back to `legacy_state`, which an older version stored elsewhere. `is_opened_by_link` means
    /// that a link supplies the run, so the saved run will not be opened.
    pub fn open(
        mut storage: Box<dyn Place>,
        legacy_state: Option<String>,
        is_opened_by_link: bool,
    ) -> (StatePersister, StartupState) {
        let consecutive_crash_count =
            storage.read(STARTUP_CRASH_COUNT_KEY).and_then(|count| count.trim().parse().ok()).unwrap_or(0);
        let current_text = storage.read(STATE_STORAGE_KEY);
        // State from an older version's location is migrated on the first change or save.
        let known_json = current_text.clone().unwrap_or_default();
        let stored_text = current_text.or(legacy_state).unwrap_or_default();
        let mut startup = match SavedState::from_json(&stored_text) {
            _ if stored_text.is_empty() => StartupState::default(),
            Ok(saved) => StartupState { saved, ..StartupState::default() },
            Err(message) => {
                // Fall back to the previous version, or else to whatever can be salvaged.
                let before =
                    storage.before(STATE_STORAGE_KEY).and_then(|text| SavedState::from_json(&text).ok());
                let saved = before.unwrap_or_else(|| SavedState::salvage_from_damaged_json(&stored_text));
                StartupState { saved, notice: Some(message), backup: Some(stored_text.clone()) }
            }
        };
        let saver = Saver::new(known_json, startup.saved.clone());
        // Back up a run from a newer version unchanged, so that the newer version can still open it.
        if startup.backup.is_none()
            && startup.saved.lesson.is_none()
            && let Some(Err(message)) = startup.saved.parse_run()
        {
            let saved = std::mem::take(&mut startup.saved);
            (startup.saved, startup.backup) = (saved.without_run(false), Some(stored_text.clone()));
            startup.notice = Some(message);
        }
        if consecutive_crash_count > 0
            && !is_opened_by_link
            && startup.backup.is_none()
            && (startup.saved.has_open_run() || consecutive_crash_count > 1)
        {
            let saved = std::mem::take(&mut startup.saved);
            (startup.saved, startup.backup) =
                (saved.without_run(consecutive_crash_count > 1), Some(stored_text.clone()));
            startup.notice = Some(CRASH_RECOVERY_MESSAGE.to_owned());
        }
        if let Some(backup) = &startup.backup {
            // After a second crash in a row, keep the first backup, which is more complete.
            if (consecutive_crash_count < 2 || storage.read(STATE_BACKUP_STORAGE_KEY).is_none())
                && let Err(error) = storage.write(STATE_BACKUP_STORAGE_KEY, backup)
            {
                startup.notice = Some(format!("Could not back up the data from your last visit: {error}"));
            }
        }
        startup.backup = storage.read(STATE_BACKUP_STORAGE_KEY).or(startup.backup);
        let keeper = StatePersister {
            storage,
            saver,
            consecutive_crash_count,
            painted_frame_count: 0,
            is_startup_attempt_recorded: false,
            has_recovered_from_panic: false,
        };
        (keeper, startup)
    }

    /// Increments the crash counter before the state is first used or painted, so that the next start can detect a crash.
    pub fn record_startup_attempt(&mut self) {
        if self.painted_frame_count < FRAMES_TO_CONFIRM_STARTUP && !self.is_startup_attempt_recorded {
            self.is_startup_attempt_recorded = true;
            // If the store is not writable, it cannot save a state that would crash the next start either.
            let _ =
                self.storage.write(STARTUP_CRASH_COUNT_KEY, &(self.consecutive_crash_count + 1).to_string());
        }
    }

    /// Undoes [`StatePersister::record_startup_attempt`], so that closing a window before it is painted does not count as a crash.
    pub fn clear_startup_attempt(&mut self) {
        self.is_startup_attempt_recorded = false;
        if self.consecutive_crash_count == 0 {
            self.storage.remove(STARTUP_CRASH_COUNT_KEY);
        } else {
            let _ = self.storage.write(STARTUP_CRASH_COUNT_KEY, &self.consecutive_crash_count.to_string());
        }
    }

    /// Counts a painted frame, and clears the crash counter once enough frames have been painted without a crash. Returns true if
    /// more frames are still needed.
    pub fn record_painted_frame(&mut self) -> bool {
        if self.painted_frame_count >= FRAMES_TO_CONFIRM_STARTUP {
            return false;
        }
        self.painted_frame_count += 1;
        if self.painted_frame_count == FRAMES_TO_CONFIRM_STARTUP {
            self.consecutive_crash_count = 0;
            self.clear_startup_attempt();
        }
        self.painted_frame_count < FRAMES_TO_CONFIRM_STARTUP
    }

    /// Records a panic and returns whether the window can recover. It cannot if it has only just recovered from another panic.
    pub fn record_panic(&mut self) -> bool {
        let again = self.has_recovered_from_panic && self.painted_frame_count < FRAMES_TO_CONFIRM_STARTUP;
        (self.has_recovered_from_panic, self.painted_frame_count) = (true, 0);
        !again
    }

    /// Backs up a state that caused a panic, and returns its serialised form.
    pub fn back_up_state_after_panic(&mut self, saved: &SavedState) -> String {
        let text = saved.to_json();
        let _ = self.storage.write(STATE_BACKUP_STORAGE_KEY, &text);
        text
    }

    /// Deletes the stored backup of a state that caused a crash or could not be restored.
    pub fn delete_backup(&mut self) {
        self.storage.remove(STATE_BACKUP_STORAGE_KEY);
    }

    /// Saves the state if the learner has changed anything since the last save, unless a write is still in progress.
    pub fn save_if_changed(&mut self, state: &mut State) {
        if self.is_save_due(state) {
            self.saver.save(self.storage.as_mut(), state, false);
        }
    }

    /// Whether [`StatePersister::save_if_changed`] has work left to do.
    pub(crate) fn is_save_due(&self, state: &State) -> bool {
        self.saver.is_due(state)
    }

    /// Saves the state. If that fails, shows the error in a toast, unless it is the same as the previous error.
    pub fn save(&mut self, state: &mut State) {
        self.saver.save(self.storage.as_mut(), state, true);
    }
}

/// The message shown when the last run was not reopened because of a crash.
pub const CRASH_RECOVERY_MESSAGE: &str =
    "Potholes crashed during your last visit, so it has not reopened your run. Your progress is safe";

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use std::cell::RefCell;
    use std::collections::BTreeMap;
    use std::rc::Rc;

    /// An in-memory store that several windows can share.
    #[derive(Clone, Default)]
    pub(crate) struct Shelf(Rc<RefCell<BTreeMap<String, String>>>);

    impl Place for Shelf {
        fn read(&self, name: &str) -> Option<String> {
            self.0.borrow().get(name).cloned()
        }
        fn before(&self, _: &str) -> Option<String> {
            None
        }
        fn write(&mut self, name: &str, text: &str) -> Result<(), String> {
            if text.len() > 100_000 {
                return Err("it is full".to_owned());
            }
            self.0.borrow_mut().insert(name.to_owned(), text.to_owned());
            Ok(())
        }
        fn remove(&mut self, name: &str) {
            self.0.borrow_mut().remove(name);
        }
    }

    /// The state of a learner who has finished one lesson and has `run` open.
    fn saved(run: &str) -> SavedState {
        let mut saved = SavedState { run: Some(run.to_owned()), ..SavedState::default() };
        saved.layout.reveal_all_panels();
        saved.preferences.text_scale = 3.0;
        saved.progress.entry("lost-write".to_owned()).or_default().finished = true;
        saved
    }

    const RUN: &str = "potholes 1\nlab raft 1\nat 1s crash n1\nshown 2s\n";

    fn visit(shelf: &Shelf, linked: bool) -> (StatePersister, StartupState) {
        let (mut keeper, begin) = StatePersister::open(Box::new(shelf.clone()), None, linked);
        assert!(
            begin.saved.progress.get("lost-write").is_some_and(|lesson| lesson.finished),
            "progress stays"
        );
        keeper.record_startup_attempt();
        (keeper, begin)
    }

    #[test]
    fn a_state_that_crashes_the_app_is_backed_up() {
        let mut shelf = Shelf::default();
        shelf.write(STATE_STORAGE_KEY, &saved(RUN).to_json()).unwrap();
        let (stopped, begin) = visit(&shelf, false);
        assert_eq!((begin.saved.run.as_deref(), begin.notice, begin.backup), (Some(RUN), None, None));
        drop(stopped);
        // The second start drops the run. If that crashes too, the third resets the layout and the text size.
        let (stopped, begin) = visit(&shelf, false);
        assert_eq!((begin.saved.run, begin.notice.as_deref()), (None, Some(CRASH_RECOVERY_MESSAGE)));
        assert_eq!(begin.saved.preferences.text_scale, 3.0);
        assert_eq!(SavedState::from_json(&begin.backup.unwrap()).unwrap().run.as_deref(), Some(RUN));
        drop(stopped);
        let (mut keeper, begin) = visit(&shelf, false);
        assert_eq!(begin.saved.preferences.text_scale, 1.0);
        assert_eq!(SavedState::from_json(&begin.backup.unwrap()).unwrap(), saved(RUN));
        // This start succeeds, so the next visit is normal. The backup is still available.
        while keeper.record_painted_frame() {}
        let mut state = State::restore(begin.saved);
        keeper.save(&mut state);
        drop(keeper);
        let (_, begin) = visit(&shelf, false);
        assert_eq!((begin.notice, begin.backup.is_some()), (None, true));
    }

    #[test]
    fn closing_before_the_first_frame_is_not_a_crash() {
        let mut shelf = Shelf::default();
        shelf.write(STATE_STORAGE_KEY, &saved(RUN).to_json()).unwrap();
        let (mut keeper, _) = visit(&shelf, false);
        keeper.clear_startup_attempt();
        assert_eq!(shelf.read(STARTUP_CRASH_COUNT_KEY), None);
        assert_eq!(visit(&shelf, true).1.saved.run.as_deref(), Some(RUN));
        assert_eq!(visit(&shelf, true).1.notice, None, "a link is opened instead: nothing is set aside");
    }

    #[test]
    fn progress_is_salvaged_from_a_corrupt_state() {
        let mut shelf = Shelf::default();
        let damaged = saved(RUN).to_json().replace("\"tab\":\"Inspector\"", "\"tab\":\"Nowhere\"");
        shelf.write(STATE_STORAGE_KEY, &damaged).unwrap();
        let (_, begin) = visit(&shelf, false);
        assert!(begin.notice.unwrap().contains("backup"));
        assert_eq!(begin.backup, Some(damaged));
    }

    #[test]
    fn a_run_from_a_newer_version_is_backed_up_unchanged() {
        let mut shelf = Shelf::default();
        let later = saved("potholes 7\nlab yours 3\nshown 2s\n").to_json();
        shelf.write(STATE_STORAGE_KEY, &later).unwrap();
        let (mut keeper, begin) = visit(&shelf, false);
        assert!(begin.notice.unwrap().starts_with("Could not reopen your last run: "));
        assert_eq!(begin.backup.as_ref(), Some(&later));
        keeper.save(&mut State::restore(begin.saved));
        keeper.clear_startup_attempt();
        assert_eq!(visit(&shelf, false).1.backup, Some(later));
    }

    #[test]
    fn two_windows_keep_the_progress_of_both() {
        let mut shelf = Shelf::default();
        shelf.write(STATE_STORAGE_KEY, &saved(RUN).to_json()).unwrap();
        let ((mut one, begin_one), (mut two, begin_two)) = (visit(&shelf, false), {
            shelf.remove(STARTUP_CRASH_COUNT_KEY);
            visit(&shelf, false)
        });
        let (mut first, mut second) = (State::restore(begin_one.saved), State::restore(begin_two.saved));
        first.saved.progress.entry("one-liar".to_owned()).or_default().done.insert("a".to_owned());
        one.save_if_changed(&mut first);
        second.saved.progress.entry("which-shard".to_owned()).or_default().done.insert("b".to_owned());
        two.save_if_changed(&mut second);
        let kept = SavedState::from_json(&shelf.read(STATE_STORAGE_KEY).unwrap()).unwrap();
        assert_eq!(kept.progress.keys().collect::<Vec<_>>(), ["lost-write", "one-liar", "which-shard"]);
    }

    #[test]
    fn state_from_the_old_location_is_migrated_even_if_unchanged() {
        let earlier = State::restore(saved(RUN)).to_saved_state().to_json();
        let shelf = Shelf::default();
        let (mut keeper, begin) = StatePersister::open(Box::new(shelf.clone()), Some(earlier.clone()), false);
        keeper.save(&mut State::restore(begin.saved));
        assert_eq!(shelf.read(STATE_STORAGE_KEY), Some(earlier));
    }

    #[test]
    fn commands_are_saved_at_once_and_full_storage_is_reported_once() {
        let mut shelf = Shelf::default();
        shelf.write(STATE_STORAGE_KEY, &saved(RUN).to_json()).unwrap();
        let (mut keeper, begin) = visit(&shelf, false);
        let mut state = State::restore(begin.saved);
        while state.playback.advance_seek_and_checks(u64::MAX) != run::PlaybackProgress::Done {}
        keeper.save_if_changed(&mut state);
        state.apply_action(actions::Action::Do(sim::command::parse_command("crash n3").unwrap()));
        keeper.save_if_changed(&mut state);
        let kept = SavedState::from_json(&shelf.read(STATE_STORAGE_KEY).unwrap()).unwrap();
        assert!(kept.run.unwrap().contains("crash n3"));
        state.saved.progress.entry("x".repeat(200_000)).or_default();
        for _ in 0..2 {
            keeper.save(&mut state);
            assert_eq!(state.toasts.visible_toasts().len(), 1);
        }
        assert!(state.toasts.visible_toasts()[0].text.contains("it is full"));
        state.toasts.dismiss(0);
        keeper.save(&mut state);
        assert!(state.toasts.visible_toasts().is_empty(), "said once");
    }
}
