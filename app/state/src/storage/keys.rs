//! The keys of [`SavedState::programs`], which holds texts of many kinds.
//!
//! Released versions read and write these keys, so their spelling never changes. Every text parses to a key that is formatted as the
//! same text, so an entry that a later version wrote is preserved.

use std::fmt;

use sim::lab::code::Language;

use super::saved_state::{SavedState, SavedUserProgram};

/// Identifies one entry of [`SavedState::programs`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Key {
    /// The editor's text, by draft ID.
    Draft(String),
    /// The digests of the programs that were running while a draft was edited, newest first, by draft ID.
    DraftAncestors(String),
    /// A digest of the page's address when a draft last had edits that had not been run, by draft ID.
    DraftAddress(String),
    /// The student whose draft it is, by the ID of a draft that names no student.
    DraftOwner(String),
    /// The latest program that passed a lesson step's tests, by draft ID.
    PassedProgram(String),
    /// The file that was open in the editor, and on a second line the debugger's position when it was opened, by draft ID.
    OpenFile(String),
    /// A lab's latest program with its settings, by lab ID.
    LabProgram(String),
    /// A lab's program in one language, while the learner works in the other.
    InactiveLabProgram { lab: String, language: Language },
    /// A digest of the latest failure that a search opened, and on the following lines the learner's own setup.
    OwnSetup,
    /// The language that the learner chose last, wherever that was.
    LatestLanguage,
    /// The language that the learner chose in a lesson, by lesson ID.
    LessonLanguage(String),
    /// The learner's place and scores in a lesson, by lesson ID.
    Bookmark(String),
    /// The learner's choices in an assignment, by work name.
    Work(String),
    /// The results of an assignment's named tests, by work name.
    TestResults(String),
    /// The link that reopens an assignment, by work name.
    AssignmentLink(String),
    /// The student ID that was last entered for an assignment, by title.
    Student(String),
    /// The name of the hosted file that a lesson or an assignment came from, by a digest of its text.
    Source(String),
    /// An earlier text of the entry `original`.
    Copy { kind: CopyKind, slot: u32, original: Box<Key> },
    /// A key that this version does not use.
    Unknown(String),
}

/// Why a copy was kept. Each kind has its own slots, so neither evicts the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CopyKind {
    /// The learner replaced the text.
    Backup,
    /// A text from another window or device replaced it.
    Conflict,
}

impl CopyKind {
    pub(super) const ALL: [Self; 2] = [Self::Backup, Self::Conflict];

    fn name(self) -> &'static str {
        match self {
            Self::Backup => "backup",
            Self::Conflict => "conflict",
        }
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Draft(draft) => write!(f, "draft of {draft}"),
            Self::DraftAncestors(draft) => write!(f, "ancestors of draft of {draft}"),
            Self::DraftAddress(draft) => write!(f, "address of draft of {draft}"),
            Self::DraftOwner(draft) => write!(f, "owner of draft of {draft}"),
            Self::PassedProgram(draft) => write!(f, "passed draft of {draft}"),
            Self::OpenFile(draft) => write!(f, "open file of {draft}"),
            Self::LabProgram(lab) => f.write_str(lab),
            Self::InactiveLabProgram { lab, language } => write!(f, "{lab} in {}", language.name()),
            Self::OwnSetup => f.write_str("own setup"),
            Self::LatestLanguage => f.write_str("language"),
            Self::LessonLanguage(lesson) => write!(f, "language of {lesson}"),
            Self::Bookmark(lesson) => write!(f, "bookmark in {lesson}"),
            Self::Work(name) => write!(f, "work on {name}"),
            Self::TestResults(name) => write!(f, "test results of {name}"),
            Self::AssignmentLink(name) => write!(f, "link to {name}"),
            Self::Student(title) => write!(f, "student of {title}"),
            Self::Source(digest) => write!(f, "source of {digest}"),
            Self::Copy { kind, slot, original } => write!(f, "{} {slot} of {original}", kind.name()),
            Self::Unknown(text) => f.write_str(text),
        }
    }
}

impl Key {
    pub(super) fn parse(text: &str) -> Self {
        Self::parse_copy(text).unwrap_or_else(|| Self::parse_original(text))
    }

    fn parse_copy(text: &str) -> Option<Self> {
        let (name, rest) = text.split_once(' ')?;
        let kind = CopyKind::ALL.into_iter().find(|kind| kind.name() == name)?;
        let (digits, original) = rest.split_once(" of ")?;
        // A slot such as `01` would be formatted differently.
        let slot = digits.parse().ok().filter(|slot: &u32| slot.to_string() == digits)?;
        Some(Self::Copy { kind, slot, original: Box::new(Self::parse_original(original)) })
    }

    fn parse_original(text: &str) -> Self {
        let after = |prefix: &str| text.strip_prefix(prefix).map(str::to_owned);
        after("draft of ")
            .map(Self::Draft)
            .or_else(|| after("ancestors of draft of ").map(Self::DraftAncestors))
            .or_else(|| after("address of draft of ").map(Self::DraftAddress))
            .or_else(|| after("owner of draft of ").map(Self::DraftOwner))
            .or_else(|| after("passed draft of ").map(Self::PassedProgram))
            .or_else(|| after("open file of ").map(Self::OpenFile))
            .or_else(|| (text == "own setup").then_some(Self::OwnSetup))
            .or_else(|| (text == "language").then_some(Self::LatestLanguage))
            .or_else(|| after("language of ").map(Self::LessonLanguage))
            .or_else(|| after("bookmark in ").map(Self::Bookmark))
            .or_else(|| after("work on ").map(Self::Work))
            .or_else(|| after("test results of ").map(Self::TestResults))
            .or_else(|| after("link to ").map(Self::AssignmentLink))
            .or_else(|| after("student of ").map(Self::Student))
            .or_else(|| after("source of ").map(Self::Source))
            .or_else(|| Self::parse_lab_program(text))
            .unwrap_or_else(|| Self::Unknown(text.to_owned()))
    }

    /// These keys have no prefix. They start with a lab's ID, which is one word.
    fn parse_lab_program(text: &str) -> Option<Self> {
        let Some((lab, rest)) = text.split_once(' ') else { return Some(Self::LabProgram(text.to_owned())) };
        let name = rest.strip_prefix("in ")?;
        let language =
            [Language::Python, Language::Rhai].into_iter().find(|language| language.name() == name)?;
        Some(Self::InactiveLabProgram { lab: lab.to_owned(), language })
    }
}

impl SavedState {
    pub(crate) fn entries(&self) -> impl Iterator<Item = (Key, &SavedUserProgram)> {
        self.programs.iter().map(|(key, entry)| (Key::parse(key), entry))
    }

    pub(super) fn entry(&self, key: &Key) -> Option<&SavedUserProgram> {
        self.programs.get(&key.to_string())
    }

    /// The entry under `key`, which is created if there is none.
    pub(crate) fn entry_mut(&mut self, key: &Key) -> &mut SavedUserProgram {
        self.programs.entry(key.to_string()).or_default()
    }

    pub(super) fn remove_entry(&mut self, key: &Key) -> Option<SavedUserProgram> {
        self.programs.remove(&key.to_string())
    }

    pub(crate) fn text_of(&self, key: &Key) -> Option<&str> {
        Some(&self.entry(key)?.run)
    }

    /// Stores `text` as the newest edition under `key`.
    pub(crate) fn store_text(&mut self, key: &Key, text: String) {
        let entry = self.entry_mut(key);
        entry.run = text;
        entry.edition = entry.edition.saturating_add(1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_key_has_its_released_spelling() {
        let draft = || "lesson abd#rule".to_owned();
        // A title may look like a part of another key.
        let name = || "Work of art in Python by ada".to_owned();
        let copy = |kind, slot, original| Key::Copy { kind, slot, original: Box::new(original) };
        for (key, text) in [
            (Key::Draft(draft()), "draft of lesson abd#rule"),
            (Key::DraftAncestors(draft()), "ancestors of draft of lesson abd#rule"),
            (Key::DraftAddress(draft()), "address of draft of lesson abd#rule"),
            (Key::DraftOwner(draft()), "owner of draft of lesson abd#rule"),
            (Key::PassedProgram(draft()), "passed draft of lesson abd#rule"),
            (Key::OpenFile(draft()), "open file of lesson abd#rule"),
            (Key::LabProgram("yours".to_owned()), "yours"),
            (Key::InactiveLabProgram { lab: "yours".to_owned(), language: Language::Rhai }, "yours in Rhai"),
            (Key::OwnSetup, "own setup"),
            (Key::LatestLanguage, "language"),
            (Key::LessonLanguage("first-program".to_owned()), "language of first-program"),
            (Key::Bookmark("undoing".to_owned()), "bookmark in undoing"),
            (Key::Work(name()), "work on Work of art in Python by ada"),
            (Key::TestResults(name()), "test results of Work of art in Python by ada"),
            (Key::AssignmentLink(name()), "link to Work of art in Python by ada"),
            (Key::Student("Echo".to_owned()), "student of Echo"),
            (Key::Source("81abdd89".to_owned()), "source of 81abdd89"),
            (copy(CopyKind::Backup, 3, Key::Draft(draft())), "backup 3 of draft of lesson abd#rule"),
            (
                copy(CopyKind::Conflict, 0, Key::Work(name())),
                "conflict 0 of work on Work of art in Python by ada",
            ),
        ] {
            assert_eq!(key.to_string(), text);
            assert_eq!(Key::parse(text), key);
        }
    }

    #[test]
    fn any_text_is_formatted_as_it_was_parsed() {
        let parts = [
            "",
            " ",
            "é",
            "backup ",
            "conflict 1 of ",
            "01",
            "+1",
            "4294967296",
            " of ",
            "draft of ",
            "passed ",
            "language",
            " in ",
            "Python",
        ];
        let mut texts = vec![String::new()];
        for _ in 0..4 {
            texts = texts.iter().flat_map(|text| parts.map(|part| format!("{text}{part}"))).collect();
        }
        // Parsing must not recurse, because a progress file can hold any key.
        texts.push("backup 0 of ".repeat(100_000));

        for text in texts {
            assert_eq!(Key::parse(&text).to_string(), text);
        }
    }

    #[test]
    fn an_unknown_key_survives_merges_and_a_progress_file() {
        let keys = ["notes on Echo", "backup first of draft of x", "yours in Go"];
        let mut later_version = SavedState::default();
        for text in keys {
            assert_eq!(Key::parse(text), Key::Unknown(text.to_owned()));
            later_version.store_text(&Key::parse(text), "kept".to_owned());
        }
        let empty = SavedState::default();

        let mut combined = empty.clone();
        combined.merge_from(&later_version);
        let merge = |ours: &SavedState, stored: &SavedState| {
            crate::storage::merge::Merge::new(&empty, ours, stored.clone(), true).saved
        };
        let mut loaded = crate::State::at_welcome_screen(empty.clone());
        loaded.open_file("potholes-progress.json", &later_version.to_progress_file());

        for saved in [combined, merge(&empty, &later_version), merge(&later_version, &empty), loaded.saved] {
            assert_eq!(saved.programs, later_version.programs);
        }
    }
}
