//! The names and wordings of earlier releases. `former.tsv` lists them, and only this module reads that table.

use std::borrow::Cow;
use std::cell::Cell;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use super::{DisplayNames, NameKind, pattern};

/// The heading of the rows that apply to every lab, including those that are not built in.
pub const EVERY_LAB: &str = "*";

/// The kind of the rows that hold patterns of text instead of names.
const WORDING: &str = "wording";

/// The words of the table's first column.
const KINDS: [(&str, NameKind); 11] = [
    ("setting", NameKind::Setting),
    ("choice", NameKind::Choice),
    ("guarantee", NameKind::Guarantee),
    ("measure", NameKind::Measure),
    ("fact", NameKind::Fact),
    ("field", NameKind::Field),
    ("message", NameKind::Message),
    ("role", NameKind::Role),
    ("timer", NameKind::Timer),
    ("behaviour", NameKind::ByzantineBehaviour),
    ("command", NameKind::LabCommand),
];

/// A former name or wording, with its replacement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FormerName {
    /// The kind as the table spells it, such as `setting` or `wording`.
    pub kind_word: &'static str,
    /// `None` for a wording.
    pub kind: Option<NameKind>,
    pub former: &'static str,
    pub current: &'static str,
}

impl FormerName {
    /// Options and assignments take the names of guarantees, settings and measures in any case, and with any separator.
    fn is_spelt(&self, word: &str) -> bool {
        match self.kind {
            Some(NameKind::Guarantee | NameKind::Setting | NameKind::Measure) => {
                is_same_name(self.former, word)
            }
            _ => self.former == word,
        }
    }
}

/// Whether two names are equal if case is ignored, and spaces, underscores and hyphens are interchangeable.
pub fn is_same_name(one: &str, other: &str) -> bool {
    let plain = |byte: u8| if matches!(byte, b' ' | b'_') { b'-' } else { byte.to_ascii_lowercase() };
    one.len() == other.len() && one.bytes().map(plain).eq(other.bytes().map(plain))
}

/// Each lab's former names. The first one of any current name is its original name.
static TABLE: LazyLock<BTreeMap<&str, Vec<FormerName>>> = LazyLock::new(|| {
    let mut table: BTreeMap<&str, Vec<FormerName>> = BTreeMap::new();
    let mut labs = "";
    for line in include_str!("former.tsv").lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        if let Some(heading) = line.strip_prefix('[') {
            labs = heading.trim_end_matches(']');
            continue;
        }

        let mut columns = line.split('\t');
        let kind_word = columns.next().unwrap_or_default();
        let current = columns.next().unwrap_or_default();
        let kind = KINDS.iter().find(|(word, _)| *word == kind_word).map(|(_, kind)| *kind);
        assert!(kind.is_some() || kind_word == WORDING, "former.tsv has an unknown kind: {line}");

        for former in columns {
            for lab in labs.split(' ') {
                table.entry(lab).or_default().push(FormerName { kind_word, kind, former, current });
            }
        }
    }
    table
});

thread_local! {
    static ARE_ACCEPTED: Cell<bool> = const { Cell::new(true) };
}

/// Calls `work`, during which this thread does not understand former names or wordings. This finds the files that still have any.
pub fn refusing_former_names<T>(work: impl FnOnce() -> T) -> T {
    let before = ARE_ACCEPTED.replace(false);
    let result = work();
    ARE_ACCEPTED.set(before);
    result
}

fn rows_of(lab: &str) -> &'static [FormerName] {
    TABLE.get(lab).map_or(&[], Vec::as_slice)
}

/// The former names and wordings of one lab, or those of [`EVERY_LAB`].
pub fn former_names(lab: &str) -> impl Iterator<Item = &'static FormerName> + use<> {
    rows_of(lab).iter().filter(|row| row.former != row.current)
}

impl DisplayNames {
    fn rows(self, kind: Option<NameKind>) -> impl Iterator<Item = &'static FormerName> {
        rows_of(self.lab).iter().chain(rows_of(EVERY_LAB)).filter(move |row| row.kind == kind)
    }

    fn accepted_rows(self, kind: Option<NameKind>) -> impl Iterator<Item = &'static FormerName> {
        ARE_ACCEPTED.get().then(|| self.rows(kind)).into_iter().flatten()
    }

    /// The current name for `word`, which comes from a file, a link or a command. Any word that is not a former name is
    /// returned unchanged.
    pub fn current_id(self, kind: NameKind, word: &str) -> &str {
        if self.lab_specific_names.iter().any(|name| name.kind == kind && name.id == word) {
            return word;
        }
        self.accepted_rows(Some(kind)).find(|row| row.is_spelt(word)).map_or(word, |row| row.current)
    }

    /// Like [`DisplayNames::current_id`], for a value of `setting`.
    pub fn current_choice<'a>(self, setting: &str, word: &'a str) -> &'a str {
        let mut rows = self.accepted_rows(Some(NameKind::Choice));
        let row = rows.find(|row| row.former.split_once('=') == Some((setting, word)));
        row.and_then(|row| row.current.split_once('=')).map_or(word, |(_, value)| value)
    }

    /// Replaces former setting names in the definition of an assignment's lab. They can appear on its `set:` lines and in its
    /// workload's calls to `setting`.
    pub fn update_definition(self, definition: &str) -> String {
        let update_line = |line: &str| {
            let mut line = line.to_owned();
            for FormerName { former, current, .. } in self.accepted_rows(Some(NameKind::Setting)) {
                // The lab may have a setting of its own with either name.
                if self.get(NameKind::Setting, former).is_some() {
                    continue;
                }
                if line.starts_with("set:") {
                    line = line.replace(&format!(" {former}="), &format!(" {current}="));
                } else if line.contains("setting(") {
                    line =
                        line.replace(&format!("setting(\"{former}\")"), &format!("setting(\"{current}\")"));
                }
            }
            line
        };
        definition.split_inclusive('\n').map(update_line).collect()
    }

    /// The name that `id` had first. Whatever is derived from a name, such as a random stream, uses this one, so that it survives
    /// a renaming.
    pub fn original_id(self, kind: NameKind, id: &str) -> &str {
        self.rows(Some(kind)).find(|row| row.current == id).map_or(id, |row| row.former)
    }

    /// Like [`DisplayNames::original_id`], for a value of `setting`.
    pub fn original_choice<'a>(self, setting: &str, value: &'a str) -> &'a str {
        let mut rows = self.rows(Some(NameKind::Choice));
        let row = rows.find(|row| row.current.split_once('=') == Some((setting, value)));
        row.and_then(|row| row.former.split_once('=')).map_or(value, |(_, value)| value)
    }

    /// `text`, followed by the ways in which other releases word it. A condition may be written in any of them.
    pub fn all_known_wordings(self, text: &str) -> impl Iterator<Item = Cow<'_, str>> {
        let others = self.accepted_rows(None).flat_map(move |row| {
            [pattern::rewrite(text, row.former, row.current), pattern::rewrite(text, row.current, row.former)]
        });
        std::iter::once(text.into()).chain(others.flatten().map(Cow::Owned))
    }

    /// Whether `one` and `other` are the same text, or its wordings in two releases.
    pub fn are_equal_ignoring_rewording(self, one: &str, other: &str) -> bool {
        let becomes = |former, current| {
            self.accepted_rows(None)
                .any(|row| pattern::rewrite(former, row.former, row.current).as_deref() == Some(current))
        };
        one == other || becomes(one, other) || becomes(other, one)
    }
}
