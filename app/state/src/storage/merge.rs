//! Combines the saved states of several windows or devices.
//!
//! A window saves with a three-way merge. Its *base* is its own state when it last loaded or saved, and it applies only its changes
//! since then to what is stored.
//!
//! | data | if another window has changed it too |
//! |-|-|
//! | completed steps, scores, the field guide and backups | Both are combined. |
//! | a draft, or work on a problem | The later change wins, and the other becomes a conflicting copy. |
//! | a preference, a prediction or any other choice | The later change wins. |
//! | the open run and the layout | The window that was used last wins. |
//!
//! A lab's latest program counts as a choice, because every program that runs is saved as a draft too.

use sim::collections::ordered::SortedMap;

use super::keys::{CopyKind, Key};
use super::saved_state::{PanelLayout, Preferences, SavedState, SavedUserProgram};
use crate::State;
use crate::problems::assignment::ActiveAssignment;

/// The result of a three-way merge.
pub struct Merge {
    /// The state to store.
    pub saved: SavedState,
    /// The keys whose stored text became a conflicting copy.
    conflicts: Vec<Key>,
}

/// What happens to an entry of [`SavedState::programs`] that two windows have changed.
#[derive(Clone, Copy, PartialEq)]
enum MergeRule {
    /// The later change wins, and the other becomes a conflicting copy. This is for the learner's own work.
    KeepBoth,
    /// The later change wins. This is for choices and bookkeeping.
    KeepLater,
    /// The copies of one original are combined, whichever slots they are in.
    CombineCopies,
}

impl MergeRule {
    fn of(key: &Key) -> Self {
        match key {
            Key::Draft(_) | Key::Work(_) => Self::KeepBoth,
            Key::DraftAncestors(_)
            | Key::DraftAddress(_)
            | Key::DraftOwner(_)
            | Key::PassedProgram(_)
            | Key::OpenFile(_)
            | Key::LabProgram(_)
            | Key::InactiveLabProgram { .. }
            | Key::OwnSetup
            | Key::LatestLanguage
            | Key::LessonLanguage(_)
            | Key::Bookmark(_)
            | Key::TestResults(_)
            | Key::AssignmentLink(_)
            | Key::Student(_)
            | Key::Source(_)
            | Key::Unknown(_) => Self::KeepLater,
            Key::Copy { .. } => Self::CombineCopies,
        }
    }
}

fn pick<T: PartialEq>(base: T, ours: T, stored: T) -> T {
    if ours == base { stored } else { ours }
}

fn apply_choices<T: Clone + PartialEq>(
    base: &SortedMap<String, T>,
    ours: &SortedMap<String, T>,
    stored: &mut SortedMap<String, T>,
) {
    for (key, choice) in ours.iter().filter(|(key, choice)| base.get(*key) != Some(*choice)) {
        stored.insert(key.clone(), choice.clone());
    }
}

fn merge_preferences(base: &Preferences, ours: &Preferences, stored: &Preferences) -> Preferences {
    let motion = |it: &Preferences| (it.reduced_motion, it.full_motion);
    let (reduced_motion, full_motion) = pick(motion(base), motion(ours), motion(stored));
    Preferences {
        theme: pick(base.theme, ours.theme, stored.theme),
        letter_keys: pick(base.letter_keys, ours.letter_keys, stored.letter_keys),
        reduced_motion,
        full_motion,
        text_scale: pick(base.text_scale, ours.text_scale, stored.text_scale),
        pace: pick(base.pace, ours.pace, stored.pace),
        touch: pick(base.touch, ours.touch, stored.touch),
    }
}

impl Merge {
    /// Applies the changes from `base` to `ours` to `stored`. `was_used` says whether the learner did anything in our window, other
    /// than let its run play.
    pub fn new(base: &SavedState, ours: &SavedState, mut stored: SavedState, was_used: bool) -> Merge {
        stored.preferences = merge_preferences(&base.preferences, &ours.preferences, &stored.preferences);
        apply_choices(&base.layout.shelves, &ours.layout.shelves, &mut stored.layout.shelves);
        stored.add_progress(ours, base);
        let none = SortedMap::new();
        for (name, lesson) in &ours.progress {
            let old = base.progress.get(name).map_or(&none, |old| &old.predicted);
            apply_choices(
                old,
                &lesson.predicted,
                &mut stored.progress.entry(name.clone()).or_default().predicted,
            );
        }
        if ours.folder != base.folder {
            stored.folder.clone_from(&ours.folder);
        }
        if was_used
            || (&stored.run, &stored.lesson, &stored.layout) == (&base.run, &base.lesson, &base.layout)
        {
            stored.copy_open_run(ours);
        }
        let conflicts = stored.apply_programs(base, ours);
        Merge { saved: stored, conflicts }
    }
}

impl SavedState {
    /// Merges in what another browser tab or window has saved. Lesson progress and the lists of violations that the user has
    /// caused are combined. If both have a copy of a program, the one that has been saved more often wins. A draft that loses
    /// is kept among the [backups](State::draft_backups).
    pub fn merge_from(&mut self, other: &SavedState) {
        self.combine(other, |ours, theirs| theirs.edition > ours.edition);
    }

    /// Merges without a common base. Where two texts differ, `prefers_theirs` chooses the current one. Returns whether any
    /// became a conflicting copy.
    pub(super) fn combine(
        &mut self,
        other: &SavedState,
        prefers_theirs: fn(&SavedUserProgram, &SavedUserProgram) -> bool,
    ) -> bool {
        let nothing = SavedState::default();
        self.add_progress(other, &nothing);
        self.add_copies(other, &nothing);
        let mut has_conflict = false;
        for (key, theirs) in other.entries().filter(|(key, _)| MergeRule::of(key) != MergeRule::CombineCopies)
        {
            let ours = self.programs.entry(key.to_string()).or_insert_with(|| theirs.clone());
            if ours.run == theirs.run {
                ours.edition = ours.edition.max(theirs.edition);
                continue;
            }
            let loser =
                if prefers_theirs(ours, theirs) { self.supersede(&key, theirs) } else { theirs.run.clone() };
            has_conflict |= self.keep_conflicting_work(&key, &loser);
        }
        has_conflict
    }

    /// Stores `program` as the newest edition under `key`, and returns the text that it replaces.
    fn supersede(&mut self, key: &Key, program: &SavedUserProgram) -> String {
        let stored = self.entry_mut(key);
        stored.edition = program.edition.max(stored.edition.saturating_add(1));
        std::mem::replace(&mut stored.run, program.run.clone())
    }

    /// Keeps `text` as a conflicting copy if it is work that would otherwise be lost, and returns whether it is.
    fn keep_conflicting_work(&mut self, key: &Key, text: &str) -> bool {
        let is_kept =
            MergeRule::of(key) == MergeRule::KeepBoth && !text.is_empty() && self.text_of(key) != Some(text);
        if is_kept {
            self.keep_copy(CopyKind::Conflict, key, text);
        }
        is_kept
    }

    /// Returns the keys that conflict.
    fn apply_programs(&mut self, base: &SavedState, ours: &SavedState) -> Vec<Key> {
        let mut conflicts = Vec::new();
        for (key, program) in ours.entries() {
            let old = base.entry(&key);
            let old_text = base.text_of(&key);
            let is_changed = match MergeRule::of(&key) {
                MergeRule::KeepBoth => old_text != Some(program.run.as_str()),
                MergeRule::KeepLater => old != Some(program),
                MergeRule::CombineCopies => continue,
            };
            // Browsers do not lock their storage, so another tab may have overwritten our last save without seeing it.
            let is_lost = self.entry(&key).map(|stored| stored.edition) < old.map(|old| old.edition);
            if !is_changed && !is_lost {
                continue;
            }

            // Our text continues this copy. Keeping it would let two windows that take turns fill every slot.
            if let Some(slot) = old_text.and_then(|text| self.find_copy(CopyKind::Conflict, &key, text)) {
                self.remove_entry(&slot);
            }
            let replaced = self.supersede(&key, program);
            if old_text != Some(replaced.as_str()) && self.keep_conflicting_work(&key, &replaced) {
                conflicts.push(key);
            }
        }

        self.programs.retain(|key, stored| {
            ours.programs.contains_key(key) || base.programs.get(key) != Some(&*stored)
        });
        self.add_copies(ours, base);
        conflicts
    }

    /// Adds the lesson progress of `other`, and the violations that it has recorded since `base`.
    fn add_progress(&mut self, other: &SavedState, base: &SavedState) {
        for (name, theirs) in &other.progress {
            let ours = self.progress.entry(name.clone()).or_default();
            ours.finished |= theirs.finished;
            ours.done.extend(theirs.done.iter().cloned());
            for (step, guess) in &theirs.predicted {
                ours.predicted.entry(step.clone()).or_insert_with(|| guess.clone());
            }
        }
        for note in other.field_guide.iter().filter(|note| !base.field_guide.contains(note)) {
            if !self.field_guide.iter().any(|ours| ours.sentence == note.sentence && ours.lab == note.lab) {
                self.field_guide.push(note.clone());
            }
        }
        self.clamp_to_limits();
    }

    fn copy_open_run(&mut self, other: &SavedState) {
        self.run.clone_from(&other.run);
        self.lesson.clone_from(&other.lesson);
        self.assignment.clone_from(&other.assignment);
        self.linked_work.clone_from(&other.linked_work);
        self.address.clone_from(&other.address);
        self.layout =
            PanelLayout { shelves: std::mem::take(&mut self.layout.shelves), ..other.layout.clone() };
        if other.is_open_lesson_in_folder() && !self.is_open_lesson_in_folder() {
            self.folder.clone_from(&other.folder);
        }
    }

    fn is_open_lesson_in_folder(&self) -> bool {
        let open = self.lesson.as_ref().zip(self.folder.as_ref());
        open.is_some_and(|((name, _), folder)| folder.find_file(name).is_some())
    }
}

impl State {
    /// Takes over the other windows' progress and programs from a merge that has been stored, and reports its conflicts.
    ///
    /// Work that is open here stays as it is on screen, so a later edit to it is recognised as a conflict.
    pub fn adopt(&mut self, merge: Merge) {
        let Merge { saved: mut merged, conflicts } = merge;
        let draft = [Key::DraftAncestors(self.draft_id()), Key::Draft(self.draft_id())].into_iter();
        for key in draft.chain(self.assignment.as_ref().map(ActiveAssignment::work_key)) {
            match self.saved.remove_entry(&key) {
                Some(ours) => merged.entry_mut(&key).run = ours.run,
                None => _ = merged.remove_entry(&key),
            }
        }
        self.saved.progress = merged.progress;
        self.saved.field_guide = merged.field_guide;
        self.saved.programs = merged.programs;

        for key in conflicts {
            self.toasts.show_message(if matches!(key, Key::Draft(_)) {
                "You also edited this program in another tab or window. Both versions are saved: the editor's menu has the other one"
            } else {
                "You also worked on this problem in another tab or window. Both versions are saved"
            });
        }
    }
}
