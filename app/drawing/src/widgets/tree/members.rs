//! Addresses a set's members by their text, so that equal members share a row whatever their positions.
//!
//! Only the table's own paths have such keys. The paths that it takes and returns have indices.

use sim::debug::{Key, Path, Tree};

fn member_key(member: &Tree) -> Key {
    Key::Entry(member.to_string().into())
}

/// Like [`Tree::parts`], with each member of a set under its text.
pub(super) fn parts(tree: &Tree) -> impl Iterator<Item = (Key, &Tree)> {
    let is_set = matches!(tree, Tree::Set(_));
    tree.parts().map(move |(key, part)| (if is_set { member_key(part) } else { key }, part))
}

/// Translates one of the table's keys for a part of `tree` into the key that [`Tree::get`] takes.
fn indexed_key(tree: &Tree, key: &Key) -> Option<Key> {
    match tree {
        Tree::Set(_) => tree.parts().find(|(_, member)| member_key(member) == *key).map(|(index, _)| index),
        _ => Some(key.clone()),
    }
}

/// The part of `tree` at one of the table's paths.
pub(super) fn get<'a>(tree: &'a Tree, path: &[Key]) -> Option<&'a Tree> {
    path.iter().try_fold(tree, |tree, key| tree.get(&[indexed_key(tree, key)?]))
}

/// Translates one of the table's paths into the path that [`Tree::get`] takes.
pub(super) fn indexed_path(mut tree: &Tree, path: &[Key]) -> Option<Path> {
    let mut indexed = Path::new();
    for key in path {
        let key = indexed_key(tree, key)?;
        tree = tree.get(std::slice::from_ref(&key))?;
        indexed.push(key);
    }
    Some(indexed)
}

/// The inverse of [`indexed_path`].
pub(super) fn table_path(mut tree: &Tree, indexed: &[Key]) -> Option<Path> {
    let mut path = Path::new();
    for key in indexed {
        let part = tree.get(std::slice::from_ref(key))?;
        path.push(if matches!(tree, Tree::Set(_)) { member_key(part) } else { key.clone() });
        tree = part;
    }
    Some(path)
}
