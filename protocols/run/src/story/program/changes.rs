//! Finds the entries of a program's state that a handler changed, and looks for a value by exact equality.

use crate::debug::{Key, Path, Tree, TreeWriter, changed_paths};

/// Maps and objects are compared entry by entry down to this depth, and as a whole below it.
const MAX_PATH_LENGTH: usize = 4;
/// A list of at most this many single values that keeps its length is compared as a whole, because it is a tuple or a vector clock.
const MAX_TUPLE_LENGTH: usize = 8;
/// The fields that Maelstrom's protocol adds to a message, and those in which an adapter passes on a library's own encoding.
const ENVELOPE: [&str; 6] = ["type", "msg_id", "in_reply_to", "gob", "bytes", "label"];

/// A change of one entry of a state.
pub(super) struct Change {
    pub path: Path,
    /// The entry before and after, if it exists. For a list or a set, these are the items that it lost and gained.
    pub was: Option<Tree>,
    pub now: Option<Tree>,
    /// For a list or a set, the first position at which its items differ.
    pub index: Option<usize>,
}

impl Change {
    /// The path of the field that has the entry, such as `raft.next_index` for `raft.next_index[n2]`.
    pub fn field(&self) -> &[Key] {
        let nested = self.path.iter().skip(1).take_while(|key| matches!(key, Key::Field(_))).count();
        &self.path[..self.path.len().min(1 + nested)]
    }

    /// Whether a number goes down, or something is removed.
    pub fn is_regression(&self) -> bool {
        match (&self.was, &self.now) {
            (Some(was), _) if self.index.is_some() => !items(was).is_empty(),
            (Some(Tree::Int(was)), Some(Tree::Int(now))) => now < was,
            (_, now) => now.as_ref().is_none_or(|it| *it == Tree::Null),
        }
    }

    pub fn gains(&self, value: &Tree, as_key: bool) -> bool {
        self.holds(value, as_key) == [false, true]
    }

    /// Whether `value` is the changed entry, a part of it, or a container with the new items.
    pub fn results_in(&self, value: &Tree) -> bool {
        let last_key = &self.path[self.path.len().saturating_sub(1)..];
        match &self.now {
            Some(now) if self.index.is_some() && !is_scalar(value) && !items(value).is_empty() => {
                !items(now).is_empty() && items(now).iter().all(|it| contains(value, it, false))
                    || contains(now, value, false)
            }
            Some(now) => contains(now, value, false) || contains(value, now, false),
            None => matches!(value, Tree::Map(_)) && value.get(last_key).is_none(),
        }
    }

    /// Whether the entry holds `value` before the change and after it. If `as_key` is set, a dictionary's key counts too.
    pub fn holds(&self, value: &Tree, as_key: bool) -> [bool; 2] {
        let is_key = as_key && self.path.last().is_some_and(|key| is_key_for(key, value));
        [&self.was, &self.now].map(|it| it.as_ref().is_some_and(|it| is_key || contains(it, value, as_key)))
    }
}

/// Adds the entries under `path` in which two values differ to `all`.
pub(super) fn compare(path: &mut Path, was: Option<&Tree>, now: Option<&Tree>, all: &mut Vec<Change>) {
    let mut add = |was, now, index| all.push(Change { path: path.clone(), was, now, index });
    match (was, now) {
        (Some(was), Some(now)) if is_equal(was, now) => {}
        (
            Some(Tree::Map(old) | Tree::Record { fields: old, .. }),
            Some(Tree::Map(new) | Tree::Record { fields: new, .. }),
        ) if path.is_empty() || path.len() < MAX_PATH_LENGTH && (!new.is_empty() || old.len() == 1) => {
            // Most entries keep their positions, so only the others need a search.
            let same = old.iter().zip(new.iter()).take_while(|(old, new)| old.0 == new.0).count();
            let mut moved = sim::collections::ordered::SortedMap::from_iter(
                old[same..].iter().map(|(key, it)| (key, it)),
            );
            let mut pairs = Vec::from_iter(new.iter().enumerate().map(|(at, (key, now))| {
                (key, if at < same { Some(&old[at].1) } else { moved.remove(&key) }, Some(now))
            }));
            let removed = old[same..].iter().filter(|(key, _)| moved.contains_key(&key));
            pairs.extend(removed.map(|(key, was)| (key, Some(was), None)));
            for (key, was, now) in pairs {
                path.push(key.clone());
                compare(path, was, now, all);
                path.pop();
            }
        }
        (Some(Tree::Set(old)), Some(Tree::Set(new))) => {
            let (index, [old, new]) = trim_common_ends(old, new);
            let only = |own: &[Tree], other: &[Tree]| {
                let other =
                    sim::collections::ordered::SortedSet::from_iter(other.iter().map(Tree::to_string));
                Some(Tree::List(own.iter().filter(|it| !other.contains(&it.to_string())).cloned().collect()))
            };
            add(only(old, new), only(new, old), Some(index));
        }
        (Some(Tree::List(old)), Some(Tree::List(new)))
            if old.len() != new.len() || old.len() > MAX_TUPLE_LENGTH || !old.iter().all(is_scalar) =>
        {
            let (index, [old, new]) = trim_common_ends(old, new);
            add(Some(Tree::List(old.into())), Some(Tree::List(new.into())), Some(index));
        }
        _ => add(was.cloned(), now.cloned(), None),
    }
}

/// Whether two values are equal to a program, for which the order of a dictionary's entries does not count.
fn is_equal(old: &Tree, new: &Tree) -> bool {
    old.is_same_as(new) || old == new || changed_paths(old, new, 1).is_empty()
}

/// The length of the common prefix of two lists, and what is left of each without that prefix and their common suffix.
fn trim_common_ends<'a>(old: &'a [Tree], new: &'a [Tree]) -> (usize, [&'a [Tree]; 2]) {
    let is_same = |(old, new): &(&Tree, &Tree)| is_equal(old, new);
    let start = old.iter().zip(new).take_while(is_same).count();
    let (old, new) = (&old[start..], &new[start..]);
    let end = old.iter().rev().zip(new.iter().rev()).take_while(is_same).count();
    (start, [old, new].map(|items| &items[..items.len() - end]))
}

pub(super) fn is_scalar(tree: &Tree) -> bool {
    !matches!(tree, Tree::List(_) | Tree::Set(_) | Tree::Map(_) | Tree::Record { .. })
}

/// The items of `tree`, if it is a list or a set.
pub(super) fn items(tree: &Tree) -> &[Tree] {
    if let Tree::List(items) | Tree::Set(items) = tree { items } else { &[] }
}

/// The field of a message with this name.
pub(super) fn field<'a>(message: &'a Tree, name: &str) -> Option<&'a Tree> {
    message.get(&[Key::text(name)])
}

/// A key without its punctuation.
pub(super) fn name_of(key: &Key) -> String {
    match key {
        Key::Field(name) | Key::Entry(name) => name.trim_matches('"').to_owned(),
        Key::Index(index) => index.to_string(),
    }
}

/// The parts of `tree`. If it is a message, its envelope is left out.
pub(super) fn contents(tree: &Tree) -> impl Iterator<Item = (Key, &Tree)> {
    let is_message = matches!(tree, Tree::Map(_)) && matches!(field(tree, "type"), Some(Tree::Text(_)));
    tree.parts().filter(move |(key, _)| !is_message || !ENVELOPE.contains(&name_of(key).as_str()))
}

/// Whether `key` is a dictionary's key for `value`. JSON turns a number into a string there.
fn is_key_for(key: &Key, value: &Tree) -> bool {
    matches!(key, Key::Entry(key) if key.trim_matches('"') == value.to_string().trim_matches('"'))
}

/// Whether `value` is `tree` or a part of it. If `as_key` is set, a dictionary's key counts too.
pub(in crate::story) fn contains(tree: &Tree, value: &Tree, as_key: bool) -> bool {
    tree == value
        || contents(tree)
            .any(|(key, part)| as_key && is_key_for(&key, value) || contains(part, value, as_key))
}

pub(super) fn parse_json(text: &str) -> Option<Tree> {
    let mut writer = TreeWriter::new(&[], None);
    writer.serialize(&serde_json::from_str::<serde_json::Value>(text).ok()?);
    writer.finish()
}
