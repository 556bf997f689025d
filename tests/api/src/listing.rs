//! A crate's public API as a set of entries, its text form, and the changes to it that break a user's code.
//!
//! Each module, type and trait is an *owner*, on a line of its own. Its entries follow, indented. Adding to an API only ever adds
//! entries. Whatever must not grow, such as the fields of an exhaustive struct, is a single entry, so growth makes it disappear.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// Starts the entry that names all the fields or variants of an exhaustive type.
pub const EXHAUSTIVE: &str = "exhaustive ";
/// Starts the entry that names all the items that an implementation of a trait must have.
pub const REQUIRES: &str = "requires ";
/// Starts an entry for a trait that a type implements. These entries share a line.
pub const IMPL: &str = "impl ";

#[derive(Debug, Default, PartialEq)]
pub struct Listing(BTreeMap<String, BTreeSet<String>>);

impl Listing {
    pub fn parse(text: &str) -> Self {
        let (mut listing, mut owner) = (Self::default(), "");
        for line in text.lines() {
            match line.strip_prefix("  ").map(|entry| (entry, entry.strip_prefix(IMPL))) {
                None => owner = line,
                Some((_, Some(traits))) => {
                    traits.split(" & ").for_each(|one| listing.add(owner, format!("{IMPL}{one}")))
                }
                Some((entry, None)) => listing.add(owner, entry.to_owned()),
            }
        }
        listing
    }

    pub fn add(&mut self, owner: &str, entry: String) {
        self.0.entry(owner.to_owned()).or_default().insert(entry);
    }

    pub fn has_owner(&self, owner: &str) -> bool {
        self.0.contains_key(owner)
    }

    /// The owners and entries that `other` lacks.
    pub fn without<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = (&'a str, &'a str)> {
        let all =
            self.0.iter().flat_map(|(owner, entries)| entries.iter().map(move |entry| (&**owner, &**entry)));
        all.filter(|(owner, entry)| other.0.get(*owner).is_none_or(|entries| !entries.contains(*entry)))
    }

    /// Describes each way in which `current` breaks this API, or would bind a later release.
    pub fn breaks(&self, current: &Self) -> Vec<String> {
        let lost = self.without(current).map(|(owner, entry)| {
            let advice = if entry.starts_with(EXHAUSTIVE) {
                "An exhaustive type cannot gain or lose a field or variant, so use a new type"
            } else if entry.starts_with(REQUIRES) {
                "Give a trait's new item a default"
            } else {
                "Restore it, as a deprecated alias if it was renamed"
            };
            format!("{owner} no longer has “{entry}”. {advice}")
        });
        let closed = current
            .without(self)
            .filter(|(owner, entry)| entry.starts_with(EXHAUSTIVE) && !self.has_owner(owner));
        lost.chain(closed.map(|(owner, _)| format!("{owner} is new, so mark it #[non_exhaustive]"))).collect()
    }
}

impl fmt::Display for Listing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (owner, entries) in &self.0 {
            writeln!(f, "{owner}")?;
            entries
                .iter()
                .filter(|entry| !entry.starts_with(IMPL))
                .try_for_each(|entry| writeln!(f, "  {entry}"))?;
            let traits: Vec<&str> = entries.iter().filter_map(|entry| entry.strip_prefix(IMPL)).collect();
            if !traits.is_empty() {
                writeln!(f, "  {IMPL}{}", traits.join(" & "))?;
            }
        }
        Ok(())
    }
}
