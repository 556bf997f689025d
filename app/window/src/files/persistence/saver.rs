//! Writes one window's changes to storage that other windows share. `state::storage::merge` has the rules.

use std::rc::Rc;

use run::Run;
use state::State;
use state::storage::merge::Merge;
use state::storage::saved_state::{MAX_SAVED_BYTES, STATE_BACKUP_STORAGE_KEY, STATE_STORAGE_KEY, SavedState};

use super::Place;

/// A window's state at one moment.
struct Snapshot {
    saved: SavedState,
    /// `None` at startup, before the window has a run.
    run: Option<Run>,
}

impl Snapshot {
    fn of(state: &State) -> Rc<Snapshot> {
        Rc::new(Snapshot { saved: state.to_saved_state(), run: Some(state.playback.run().clone()) })
    }

    /// Whether the learner has done nothing since, except perhaps move in time.
    fn matches(&self, state: &State) -> bool {
        let (old, new) = (&self.saved, &state.saved);
        self.run.as_ref() == Some(state.playback.run())
            && old.lesson.as_ref().map(|(_, step)| *step)
                == state.lesson.as_ref().map(|open| open.step_index())
            && old.assignment.is_some() == state.assignment.is_some()
            && (&old.progress, &old.programs, &old.field_guide)
                == (&new.progress, &new.programs, &new.field_guide)
            && (&old.preferences, &old.layout, &old.folder) == (&new.preferences, &new.layout, &new.folder)
    }
}

pub(super) struct Saver {
    /// The text that this window last loaded or wrote.
    known_json: String,
    /// The window's state at that time.
    base: Rc<Snapshot>,
    /// The base to return to if the latest write fails in the background.
    previous_base: Rc<Snapshot>,
    /// The window's state at the latest save, even if that failed.
    attempted: Rc<Snapshot>,
    /// The latest save's error, which is not shown twice in a row.
    last_error: Option<String>,
}

impl Saver {
    /// `loaded` is what the window read or recovered from `known_json`.
    pub(super) fn new(known_json: String, loaded: SavedState) -> Saver {
        let base = Rc::new(Snapshot { saved: loaded, run: None });
        Saver { known_json, previous_base: base.clone(), attempted: base.clone(), base, last_error: None }
    }

    pub(super) fn is_due(&self, state: &State) -> bool {
        !self.attempted.matches(state)
    }

    /// Saves the state and shows any error. Unless `may_wait` is set, it does nothing while the storage is busy.
    pub(super) fn save(&mut self, storage: &mut dyn Place, state: &mut State, may_wait: bool) {
        if !storage.lock(may_wait) {
            return;
        }
        let earlier_error = storage.wrong().map(describe_failure);
        if earlier_error.is_some() {
            self.base = self.previous_base.clone();
        }
        let error = self.merge_and_write(storage, state).err().or(earlier_error);
        storage.unlock();
        if error != self.last_error {
            state.toasts.show_message(error.clone().unwrap_or_default());
        }
        self.last_error = error;
    }

    fn merge_and_write(&mut self, storage: &mut dyn Place, state: &mut State) -> Result<(), String> {
        self.attempted = Snapshot::of(state);
        let stored_json = storage.read(STATE_STORAGE_KEY).unwrap_or_default();
        let stored = SavedState::from_json(&stored_json)
            .unwrap_or_else(|_| self.recover(storage, state, &stored_json));
        let merge = Merge::new(&self.base.saved, &self.attempted.saved, stored, !self.base.matches(state));
        let mut write = |saved: &SavedState| -> Result<(), String> {
            let json = saved.to_json();
            if json.len() > MAX_SAVED_BYTES {
                return Err(format!("your saved work would exceed {} MB", MAX_SAVED_BYTES >> 20));
            }
            if json != stored_json {
                storage.write_soon(STATE_STORAGE_KEY, &json)?;
            }
            self.known_json = json;
            Ok(())
        };
        let complete = write(&merge.saved);
        if let Err(error) = &complete {
            let (old, new) = (&self.base.saved, &self.attempted.saved);
            if (&old.progress, &old.programs) == (&new.progress, &new.programs) {
                return Err(describe_failure(error.clone()));
            }
            // A large run or course must not keep the learner's own work from being saved.
            write(&SavedState { folder: None, ..merge.saved.clone().without_run(false) })
                .map_err(describe_failure)?;
        }
        state.adopt(merge);
        self.attempted = Snapshot::of(state);
        self.previous_base = std::mem::replace(&mut self.base, self.attempted.clone());
        complete.map_err(|error| {
            format!("Saved your progress and programs, but not the open run or lesson files: {error}")
        })
    }

    /// Returns the state to merge into when the stored `text` is missing or unreadable, and backs that text up.
    fn recover(&mut self, storage: &mut dyn Place, state: &mut State, text: &str) -> SavedState {
        let mut saved = SavedState::from_json(&self.known_json).unwrap_or_else(|_| self.base.saved.clone());
        saved.merge_from(&SavedState::salvage_from_damaged_json(text));
        if !text.is_empty() && text != self.known_json {
            let outcome = match storage.write(STATE_BACKUP_STORAGE_KEY, text) {
                Ok(()) => "It has been kept as a backup",
                Err(_) => "Save it as a file to keep it",
            };
            let message = format!("Could not read the data that another tab or window saved. {outcome}");
            state.offer_backup_recovery(&message, text.to_owned());
            text.clone_into(&mut self.known_json);
        }
        saved
    }
}

fn describe_failure(cause: String) -> String {
    format!("Could not save your progress: {cause}. To keep it, press ? and choose “Save progress to a file”")
}
