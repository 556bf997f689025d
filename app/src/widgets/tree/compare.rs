//! Finds the values that differ between columns, have changed or are not yet durable.

use run::sorting::SharedSort;
use sim::debug::{Key, Tree};

use super::Table;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Marks {
    /// The value differs from the one that most columns have, or there is no such value.
    pub differs: bool,
    pub is_changed: bool,
    pub is_unsynced: bool,
}

/// Compares the values at `path` with each other, with their earlier values and with their durable ones.
pub(super) fn marks_at(table: &Table<'_>, path: &[Key]) -> Vec<Marks> {
    let Some((key, parent)) = path.split_last() else { return Vec::new() };
    // A node that is down, or whose kind has no such field, takes no part in the comparison.
    let values: Vec<Option<Option<&Tree>>> = (table.columns.iter())
        .map(|column| {
            let parent = column.value.as_ref()?.get(parent)?;
            let value = parent.get(std::slice::from_ref(key));
            let is_field = matches!(key, Key::Field(_)) || matches!(parent, Tree::Record { .. });
            (value.is_some() || !is_field).then_some(value)
        })
        .collect();
    let (mut candidate, mut lead) = (None, 0);
    for value in values.iter().flatten() {
        if lead == 0 {
            candidate = *value;
        }
        lead += if is_equal(candidate, *value) { 1 } else { -1 };
    }
    let agrees: Vec<_> = values.iter().map(|value| value.map(|value| is_equal(candidate, value))).collect();
    let count = |wanted| agrees.iter().filter(|it| **it == Some(wanted)).count();
    let has_majority = count(true) > count(false);
    let marks = table.columns.iter().zip(&values).zip(&agrees).map(|((column, value), agrees)| {
        let is_unlike = |other: &Option<Tree>| {
            other.as_ref().is_some_and(|other| !is_equal(other.get(path), value.flatten()))
        };
        Marks {
            differs: agrees.is_some_and(|agrees| !agrees || !has_majority),
            is_changed: column.value.is_some() && is_unlike(&column.before),
            is_unsynced: is_unlike(&column.durable),
        }
    });
    marks.collect()
}

pub(super) fn entries(list: &Option<Tree>) -> &[Tree] {
    match list {
        Some(Tree::List(entries)) => entries,
        _ => &[],
    }
}

/// Whether two lists have different entries at `index`. A list that is merely shorter does not count.
pub(super) fn conflict_at(lists: &[Option<Tree>], index: usize) -> bool {
    let mut present = lists.iter().filter_map(|list| entries(list).get(index));
    present.next().is_some_and(|first| present.any(|other| !is_same(other, first)))
}

fn is_equal(a: Option<&Tree>, b: Option<&Tree>) -> bool {
    a.zip(b).map_or(a.is_none() && b.is_none(), |(a, b)| is_same(a, b))
}

/// Whether two values are equal, whatever the order of their keys. A message does not keep the order of a dictionary's keys.
fn is_same(a: &Tree, b: &Tree) -> bool {
    let have_same_parts = |ours: &[(Key, Tree)], theirs: &[(Key, Tree)]| {
        let is_same_part = |(a, b): (&(Key, Tree), &(Key, Tree))| a.0 == b.0 && is_same(&a.1, &b.1);
        ours.len() == theirs.len()
            && match ours.iter().zip(theirs).all(|(a, b)| a.0 == b.0) {
                true => ours.iter().zip(theirs).all(is_same_part),
                false => by_key(ours).into_iter().zip(by_key(theirs)).all(is_same_part),
            }
    };
    a.is_same_as(b)
        || match (a, b) {
            (Tree::List(a), Tree::List(b)) | (Tree::Set(a), Tree::Set(b)) => {
                a.len() == b.len() && a.iter().zip(b.iter()).all(|(a, b)| is_same(a, b))
            }
            (Tree::Map(a), Tree::Map(b)) => have_same_parts(a, b),
            (Tree::Record { name, fields: a }, Tree::Record { name: other, fields: b }) => {
                name == other && have_same_parts(a, b)
            }
            _ => false,
        }
}

pub(super) fn by_key(parts: &[(Key, Tree)]) -> Vec<&(Key, Tree)> {
    let mut sorted: Vec<_> = parts.iter().collect();
    sorted.order_by(|part| part.0.clone());
    sorted
}
