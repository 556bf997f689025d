//! What the web page calls between frames to keep the learner's work safe.

use super::App;
use crate::files::{eviction, persistence};

impl App {
    /// Saves the state without waiting for the next autosave.
    pub fn save_now(&mut self) {
        if let Some(persister) = &mut self.persister {
            persister.save(&mut self.state);
        }
    }

    /// Whether the page should now ask the browser for persistent storage.
    pub fn wants_persistent_storage(&self) -> bool {
        eviction::wants_persistent_storage(&self.state)
    }

    /// Offers a backup file, unless an earlier visit has done so.
    pub fn on_persistent_storage_refused(&mut self) {
        eviction::offer_backup_once(&mut self.state, &mut persistence::Here::default());
    }
}
