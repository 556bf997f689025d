//! The titles of a lab's IDs, and the names that they used to have.
//!
//! Each setting, guarantee, fact or message has one ID, which users type and which files, links and JSON contain. A lab lists a
//! [`Name`] for each ID in [`Protocol::NAMES`](crate::Protocol::NAMES), which gives the title that people read. If an ID is
//! renamed, its former name goes into one table for all labs, so that old files keep working.
//!
//! ```
//! use sim::names::{DisplayNames, Name, NameKind};
//!
//! const NAMES: DisplayNames = DisplayNames::new(&[
//!     Name::setting("lock_ttl", "Lease duration").with_real_world_equivalent("etcd: lease TTL"),
//!     Name::guarantee("mutual-exclusion", "Mutual exclusion", "Two lock holders"),
//! ]);
//! assert_eq!(NAMES.title(NameKind::Setting, "lock_ttl"), "Lease duration");
//! assert_eq!(NAMES.of_lab("lock").current_id(NameKind::Setting, "ttl"), "lock_ttl");
//! ```

mod commands;
mod common;
mod former;
mod name;
mod pattern;

use std::borrow::Cow;

pub use commands::current_keyword;
pub use former::{EVERY_LAB, FormerName, former_names, is_same_name, refusing_former_names};
pub use name::{Name, NameKind};
pub use pattern::rewrite;

use crate::lab::pothole::Pothole;

/// A lookup table from one lab's IDs to their titles. It also covers the IDs that all labs share, such as `latency_min`.
#[derive(Clone, Copy, Debug, Default)]
pub struct DisplayNames {
    /// The ID of the lab whose former names apply, if any.
    lab: &'static str,
    lab_specific_names: &'static [Name],
    potholes: &'static [Pothole],
}

impl DisplayNames {
    /// A table with only the names that all labs share, such as `latency_min`.
    pub const WITHOUT_LAB_SPECIFIC_NAMES: DisplayNames = DisplayNames::new(&[]);

    /// Creates a lookup table from a lab's own entries, which take precedence over the shared ones.
    pub const fn new(lab_names: &'static [Name]) -> Self {
        Self { lab: "", lab_specific_names: lab_names, potholes: &[] }
    }

    /// Adds the former names of the lab with this ID.
    pub const fn of_lab(self, lab: &'static str) -> Self {
        Self { lab, ..self }
    }

    /// The ID of the lab whose former names apply. The textbook algorithms share those of `yours`.
    pub fn lab(self) -> &'static str {
        self.lab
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

    fn setting_choices(self, setting: &str) -> impl Iterator<Item = (&'static str, &'static Name)> {
        self.entries_of_kind(NameKind::Choice)
            .filter_map(move |name| Some((name.id.strip_prefix(setting)?.strip_prefix('=')?, name)))
    }

    /// The title of one value of a setting. Values without an entry, such as numbers, are returned unchanged.
    pub fn choice_title<'a>(self, setting: &str, value: &'a str) -> &'a str {
        self.setting_choices(setting).find(|(id, _)| *id == value).map_or(value, |(_, name)| name.title)
    }

    /// Describes a setting's value as a heading: "Without fencing", "Lease duration: 2s".
    pub fn setting_heading(self, setting: &str, value: &str) -> String {
        match (self.get(NameKind::Setting, setting).and_then(Name::headings_for_toggle_states), value) {
            (Some((off, _)), "off") => off.to_owned(),
            (Some((_, on)), "on") => on.to_owned(),
            _ => format!("{}: {}", self.title(NameKind::Setting, setting), self.choice_title(setting, value)),
        }
    }
}

#[cfg(test)]
mod tests;
