//! Display titles and aliases for a lab's IDs.
//!
//! Links, lesson files, goals and JSON refer to settings, guarantees, facts and messages by ID, and some IDs are part of the
//! trace hash, so an ID never changes. A lab lists a [`Name`] for each ID in [`Protocol::NAMES`](crate::Protocol::NAMES). It
//! gives the title that people read and, where the ID is not the standard term, an alias. Users may type either the alias or
//! the ID, and the product shows the alias.
//!
//! ```
//! use sim::names::{DisplayNames, Name, NameKind};
//!
//! const NAMES: DisplayNames = DisplayNames::new(&[
//!     Name::setting("ttl", "Lease duration").with_alias("lock_ttl").with_real_world_equivalent("etcd: lease TTL"),
//!     Name::guarantee("a-lease-lasts", "Mutual exclusion", "Two lock holders").with_alias("mutual-exclusion"),
//! ]);
//! assert_eq!(NAMES.title(NameKind::Setting, "ttl"), "Lease duration");
//! assert_eq!(NAMES.id_for_alias(NameKind::Setting, "lock_ttl"), "ttl");
//! assert_eq!(NAMES.alias_or_id(NameKind::Guarantee, "a-lease-lasts"), "mutual-exclusion");
//! ```

mod commands;
mod common;
mod name;
mod pattern;

use std::borrow::Cow;

pub use name::{Name, NameKind};

use crate::lab::pothole::Pothole;

/// Lets a lab reword a text directly from its list of names, as in `DISPLAY_NAMES.reword(text)`.
pub trait Reword {
    /// Returns the wording to display for a text that must stay as it is because it is hashed. See
    /// [`DisplayNames::current_wording`].
    fn reword<'t>(&'static self, text: &'t str) -> Cow<'t, str>;
}

impl Reword for [Name] {
    fn reword<'t>(&'static self, text: &'t str) -> Cow<'t, str> {
        DisplayNames::new(self).current_wording(text)
    }
}

/// A lookup table from one lab's IDs to their display titles and aliases. It also covers the IDs that all labs share, such as
/// `latency_min`.
#[derive(Clone, Copy, Debug, Default)]
pub struct DisplayNames {
    lab_specific_names: &'static [Name],
    potholes: &'static [Pothole],
}

impl DisplayNames {
    /// A table with only the names that all labs share, such as `latency_min`.
    pub const WITHOUT_LAB_SPECIFIC_NAMES: DisplayNames = DisplayNames::new(&[]);

    /// Creates a lookup table from a lab's own entries, which take precedence over the shared ones.
    pub const fn new(lab_names: &'static [Name]) -> Self {
        Self { lab_specific_names: lab_names, potholes: &[] }
    }

    /// Adds the lab's potholes (planted bugs), so that [`DisplayNames::title`] can find their titles.
    pub const fn with_potholes(self, potholes: &'static [Pothole]) -> Self {
        Self { potholes, ..self }
    }

    /// The entries that the lab defines itself, without the shared ones.
    pub fn lab_specific_names(self) -> &'static [Name] {
        self.lab_specific_names
    }

    fn entries_of_kind(self, kind: NameKind) -> impl Iterator<Item = &'static Name> {
        self.lab_specific_names
            .iter()
            .chain(common::NAMES_SHARED_BY_ALL_LABS)
            .filter(move |name| name.kind == kind)
    }

    /// The entry for an ID, if there is one.
    pub fn get(self, kind: NameKind, id: &str) -> Option<&'static Name> {
        self.entries_of_kind(kind).find(|name| name.id == id)
    }

    /// The display title for an ID. If the table has none, returns the ID with `_` and `-` replaced by spaces, or unchanged for a
    /// role or a state panel.
    pub fn title(self, kind: NameKind, id: &str) -> Cow<'static, str> {
        let pothole = || self.potholes.iter().find(|pothole| kind == NameKind::Setting && pothole.id == id);
        let listed = self.get(kind, id).map(|name| name.title).filter(|title| !title.is_empty());
        match listed.or_else(|| pothole().map(|pothole| pothole.title)) {
            Some(title) => Cow::Borrowed(title),
            None if matches!(kind, NameKind::Role | NameKind::StatePanel) => Cow::Owned(id.to_owned()),
            None => Cow::Owned(id.replace(['_', '-'], " ")),
        }
    }

    /// Returns the ID's alias, or the ID if it has none. Use this wherever a user may have to type the name. For a message
    /// that has a name from its paper, such as `RequestVote`, returns that name.
    pub fn alias_or_id(self, kind: NameKind, id: &str) -> &str {
        self.get(kind, id).and_then(|name| name.paper_name().or(name.user_facing_alias())).unwrap_or(id)
    }

    /// The ID that a typed word stands for. Any word that is neither an alias nor a paper's name is returned unchanged.
    pub fn id_for_alias(self, kind: NameKind, word: &str) -> &str {
        let is_in_force = |name: &&Name| self.get(kind, name.id) == Some(*name);
        self.entries_of_kind(kind)
            .filter(|name| name.user_facing_alias() == Some(word) || name.paper_name() == Some(word))
            .find(is_in_force)
            .map_or(word, |name| name.id)
    }

    fn setting_choices(self, setting: &str) -> impl Iterator<Item = (&'static str, &'static Name)> {
        self.entries_of_kind(NameKind::Choice)
            .filter_map(move |name| Some((name.id.strip_prefix(setting)?.strip_prefix('=')?, name)))
    }

    /// The title of one value of a setting. Values without an entry, such as numbers, are returned unchanged.
    pub fn choice_title<'a>(self, setting: &str, value: &'a str) -> &'a str {
        self.setting_choices(setting).find(|(id, _)| *id == value).map_or(value, |(_, name)| name.title)
    }

    /// Returns the spelling that users see and type for `value`, one of the values of `setting`. That is its alias, or `value`
    /// itself if it has none.
    pub fn choice_alias_or_id<'a>(self, setting: &str, value: &'a str) -> &'a str {
        let found = self.setting_choices(setting).find(|(id, _)| *id == value);
        found.and_then(|(_, name)| name.user_facing_alias()).unwrap_or(value)
    }

    /// Converts `word`, a value that the user typed for `setting`, to that value's ID. An alias is an alternative spelling that
    /// users may type. If `word` is not one, it is returned unchanged.
    pub fn choice_id_for_alias<'a>(self, setting: &str, word: &'a str) -> &'a str {
        self.setting_choices(setting)
            .find(|(_, name)| name.user_facing_alias() == Some(word))
            .map_or(word, |(id, _)| id)
    }

    /// Rewrites `SETTING=VALUE` with aliases, for display.
    pub fn format_setting_with_aliases(self, assignment: &str) -> String {
        match assignment.split_once('=') {
            Some((id, value)) => {
                format!("{}={}", self.alias_or_id(NameKind::Setting, id), self.choice_alias_or_id(id, value))
            }
            None => assignment.to_owned(),
        }
    }

    /// Describes a setting's value as a heading: "Without fencing", "Lease duration: 2s".
    pub fn setting_heading(self, setting: &str, value: &str) -> String {
        match (self.get(NameKind::Setting, setting).and_then(Name::headings_for_toggle_states), value) {
            (Some((off, _)), "off") => off.to_owned(),
            (Some((_, on)), "on") => on.to_owned(),
            _ => format!("{}: {}", self.title(NameKind::Setting, setting), self.choice_title(setting, value)),
        }
    }

    /// Translates `text` from its wording in an earlier release to the current one, if a [`Name::reworded`] entry matches it. Any
    /// other text is returned unchanged.
    pub fn current_wording(self, text: &str) -> Cow<'_, str> {
        let reworded = self
            .entries_of_kind(NameKind::RewordedText)
            .find_map(|name| pattern::rewrite_if_matching(text, name.id, name.title));
        reworded.map_or(Cow::Borrowed(text), Cow::Owned)
    }

    /// Returns `text`, followed by the ways in which other releases phrase it. These come from the [`Name::reworded`] entries
    /// that match `text`, as either their old or their new wording.
    pub fn all_known_wordings(self, text: &str) -> Vec<String> {
        let others = self.entries_of_kind(NameKind::RewordedText).flat_map(|name| {
            [
                pattern::rewrite_if_matching(text, name.id, name.title),
                pattern::rewrite_if_matching(text, name.title, name.id),
            ]
        });
        std::iter::once(text.to_owned()).chain(others.flatten()).collect()
    }

    /// Whether `a` and `b` are the same text, allowing for a change of wording between releases. A [`Name::reworded`] entry
    /// declares such a change, and either argument may be the old wording. This lets a lesson's goal match a run in either
    /// wording.
    pub fn are_equal_ignoring_rewording(self, a: &str, b: &str) -> bool {
        let rewords = |from, to: &str| {
            self.entries_of_kind(NameKind::RewordedText)
                .any(|name| pattern::rewrite_if_matching(from, name.id, name.title).as_deref() == Some(to))
        };
        a == b || rewords(a, b) || rewords(b, a)
    }
}

#[cfg(test)]
mod tests;
