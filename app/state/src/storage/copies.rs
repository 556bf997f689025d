//! Copies of a learner's text that another text has replaced. They are entries of [`SavedState::programs`], in numbered slots.
//! A copy's edition orders it among the other copies of the same key.

use run::sorting::SharedSort;

use super::keys::{CopyKind, Key};
use super::saved_state::{SavedState, SavedUserProgram};

impl CopyKind {
    /// The number of copies that are kept for each key.
    pub(crate) fn capacity(self) -> u32 {
        match self {
            Self::Backup | Self::Conflict => 8,
        }
    }

    fn slots(self, key: &Key) -> impl Iterator<Item = Key> {
        (0..self.capacity()).map(move |slot| Key::Copy { kind: self, slot, original: Box::new(key.clone()) })
    }
}

impl SavedState {
    fn copies_of(&self, key: &Key) -> Vec<&SavedUserProgram> {
        let slots = CopyKind::ALL.into_iter().flat_map(|kind| kind.slots(key));
        slots.filter_map(|slot| self.entry(&slot)).collect()
    }

    /// The other versions of the text that is stored under `key`, newest first.
    pub fn backups_of(&self, key: &Key) -> Vec<&str> {
        let mut copies = self.copies_of(key);
        copies.order_by(|copy| std::cmp::Reverse(copy.edition));
        let mut texts = Vec::new();
        for text in copies.into_iter().map(|copy| copy.run.as_str()) {
            if self.text_of(key) != Some(text) && !texts.contains(&text) {
                texts.push(text);
            }
        }
        texts
    }

    /// The slot that holds `text` as a copy of `key`.
    pub(crate) fn find_copy(&self, kind: CopyKind, key: &Key, text: &str) -> Option<Key> {
        kind.slots(key).find(|slot| self.text_of(slot) == Some(text))
    }

    /// Makes `text` the newest copy of `key`. If every slot is taken, it replaces the oldest copy of its kind.
    pub(crate) fn keep_copy(&mut self, kind: CopyKind, key: &Key, text: &str) {
        let newest = self.copies_of(key).iter().map(|copy| copy.edition).max().unwrap_or(0);
        let oldest = || kind.slots(key).min_by_key(|slot| self.entry(slot).map(|copy| copy.edition));
        if let Some(slot) = self.find_copy(kind, key, text).or_else(oldest) {
            *self.entry_mut(&slot) =
                SavedUserProgram { run: text.to_owned(), edition: newest.saturating_add(1) };
        }
    }

    /// Adds the copies that `other` has and `base` lacks, whichever slots they are in.
    pub(super) fn add_copies(&mut self, other: &SavedState, base: &SavedState) {
        let mut added =
            Vec::from_iter(other.entries().filter(|(slot, copy)| base.entry(slot) != Some(*copy)));
        added.order_by(|(_, copy)| copy.edition);
        for (slot, copy) in added {
            // A copy that `other` has renewed since `base` becomes the newest here too.
            if let Key::Copy { kind, original, .. } = slot
                && (self.find_copy(kind, &original, &copy.run).is_none()
                    || base.find_copy(kind, &original, &copy.run).is_some())
            {
                self.keep_copy(kind, &original, &copy.run);
            }
        }
    }
}
