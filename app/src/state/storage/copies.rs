//! Copies of a learner's text that another text has replaced. They are entries of [`SavedState::programs`], in numbered slots.
//! A copy's edition orders it among the other copies of the same key.

use run::sorting::SharedSort;

use super::saved_state::{SavedState, SavedUserProgram};

/// Why a copy was kept. Each kind has its own slots, so neither evicts the other.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::state) enum CopyKind {
    /// The learner replaced the text.
    Backup,
    /// A text from another window or device replaced it.
    Conflict,
}

impl CopyKind {
    const ALL: [Self; 2] = [Self::Backup, Self::Conflict];

    fn name(self) -> &'static str {
        match self {
            Self::Backup => "backup",
            Self::Conflict => "conflict",
        }
    }

    /// The number of copies that are kept for each key.
    pub(in crate::state) fn capacity(self) -> u32 {
        match self {
            Self::Backup => 4,
            Self::Conflict => 8,
        }
    }

    fn slots(self, key: &str) -> impl Iterator<Item = String> {
        (0..self.capacity()).map(move |slot| format!("{} {slot} of {key}", self.name()))
    }

    /// If `slot` is the key of a copy, returns its kind and the key of the original.
    pub(super) fn of_slot(slot: &str) -> Option<(Self, &str)> {
        let (name, rest) = slot.split_once(' ')?;
        Some((Self::ALL.into_iter().find(|kind| kind.name() == name)?, rest.split_once(" of ")?.1))
    }
}

impl SavedState {
    fn copies_of(&self, key: &str) -> impl Iterator<Item = &SavedUserProgram> {
        let slots = Vec::from_iter(CopyKind::ALL.into_iter().flat_map(|kind| kind.slots(key)));
        slots.into_iter().filter_map(move |slot| self.programs.get(&slot))
    }

    /// The other versions of the text that is stored under `key`, newest first.
    pub(crate) fn backups_of(&self, key: &str) -> Vec<&str> {
        let mut copies = Vec::from_iter(self.copies_of(key));
        copies.order_by(|copy| std::cmp::Reverse(copy.edition));
        let mut texts = Vec::new();
        for text in copies.into_iter().map(|copy| copy.run.as_str()) {
            if self.text_of(key) != Some(text) && !texts.contains(&text) {
                texts.push(text);
            }
        }
        texts
    }

    pub(super) fn text_of(&self, key: &str) -> Option<&str> {
        Some(&self.programs.get(key)?.run)
    }

    /// The slot that holds `text` as a copy of `key`.
    pub(in crate::state) fn find_copy(&self, kind: CopyKind, key: &str, text: &str) -> Option<String> {
        kind.slots(key).find(|slot| self.text_of(slot) == Some(text))
    }

    /// Makes `text` the newest copy of `key`. If every slot is taken, it replaces the oldest copy of its kind.
    pub(in crate::state) fn keep_copy(&mut self, kind: CopyKind, key: &str, text: &str) {
        let newest = self.copies_of(key).map(|copy| copy.edition).max().unwrap_or(0);
        let oldest = || kind.slots(key).min_by_key(|slot| self.programs.get(slot).map(|copy| copy.edition));
        if let Some(slot) = self.find_copy(kind, key, text).or_else(oldest) {
            self.programs
                .insert(slot, SavedUserProgram { run: text.to_owned(), edition: newest.saturating_add(1) });
        }
    }

    /// Adds the copies that `other` has and `base` lacks, whichever slots they are in.
    pub(super) fn add_copies(&mut self, other: &SavedState, base: &SavedState) {
        let mut added = Vec::from_iter(
            other.programs.iter().filter(|(slot, copy)| base.programs.get(*slot) != Some(*copy)),
        );
        added.order_by(|(_, copy)| copy.edition);
        for (slot, copy) in added {
            // A copy that `other` has renewed since `base` becomes the newest here too.
            if let Some((kind, key)) = CopyKind::of_slot(slot)
                && (self.find_copy(kind, key, &copy.run).is_none()
                    || base.find_copy(kind, key, &copy.run).is_some())
            {
                self.keep_copy(kind, key, &copy.run);
            }
        }
    }

    /// The entries of [`SavedState::programs`] that are not copies.
    pub(super) fn originals(&self) -> impl Iterator<Item = (&String, &SavedUserProgram)> {
        self.programs.iter().filter(|(key, _)| CopyKind::of_slot(key).is_none())
    }
}
