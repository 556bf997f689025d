//! Translates between the keys of the debugger's trees and the parts of Python's objects.

use crate::languages::python::tree;
use python::trace::Part;
use python::{Machine, Value, View};
use sim::debug::Key;

/// One step along a path.
pub(super) struct Link {
    pub container: Value,
    pub part: Part,
    pub value: Value,
}

/// Follows `path` from `root` for as far as it exists.
pub(super) fn follow(machine: &Machine, root: Value, path: &[Key]) -> Vec<Link> {
    let next = |container: &mut Value, key| {
        let link = link(machine, *container, key)?;
        *container = link.value;
        Some(link)
    };
    path.iter().scan(root, next).collect()
}

fn link(machine: &Machine, container: Value, key: &Key) -> Option<Link> {
    if let Key::Entry(text) = key {
        let mut matches =
            machine.entries(container)?.filter(|(name, _)| tree::key_of(machine, *name) == *key);
        // Two objects can look alike as keys, and a tree means the first. A string or a number is unique, and usually recent.
        let is_unique = text.starts_with('"') || text.parse::<i64>().is_ok();
        let (name, value) = if is_unique { matches.next_back() } else { matches.next() }?;
        return Some(Link { container, part: Part::Key(name), value });
    }
    let value = tree::part(machine, container, key)?;
    let part = match (key, machine.view(container)) {
        (_, View::Set(_)) => Part::Member(value),
        (Key::Index(index), _) => Part::Index(usize::try_from(*index).ok()?),
        (Key::Field(name), View::Tuple(_)) => {
            let View::Tuple(names) = machine.view(machine.attribute(container, "_fields")?) else {
                return None;
            };
            Part::Index(names.iter().position(|other| machine.as_exact_str(*other) == Some(name))?)
        }
        (Key::Field(name) | Key::Entry(name), _) => Part::Attribute(name.clone()),
    };
    Some(Link { container, part, value })
}

/// The key of a part of a message or a disk, which hold no sets.
pub(super) fn key_of(machine: &Machine, part: &Part) -> Option<Key> {
    match part {
        Part::Attribute(name) => Some(Key::Field(name.clone())),
        Part::Index(index) => Some(Key::Index(*index as u64)),
        Part::Key(key) => Some(tree::key_of(machine, *key)),
        Part::Member(_) => None,
    }
}
