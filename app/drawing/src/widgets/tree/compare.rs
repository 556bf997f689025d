//! Finds the values that differ between columns, have changed or are not yet durable.

use run::sorting::SharedSort;
use sim::debug::{Key, Path, Tree};

use super::{Column, members};

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Marks {
    /// The value differs from the one that most columns have, or there is no such value.
    pub differs: bool,
    pub is_changed: bool,
    pub is_unsynced: bool,
}

/// Compares the values at `paths`, one for each column, with each other, with their earlier values and with their durable ones.
pub(super) fn marks_at(columns: &[Column], paths: &[Option<Path>]) -> Vec<Marks> {
    // A node takes no part in the comparison if it is down, if its kind has no such field, or if it has compacted the entry.
    let values: Vec<Option<Option<&Tree>>> = (columns.iter().zip(paths))
        .map(|(column, path)| {
            let (key, parent) = path.as_ref()?.split_last()?;
            let parent = members::get(column.value.as_ref()?, parent)?;
            let value = members::get(parent, std::slice::from_ref(key));
            let is_field = matches!(key, Key::Field(_)) || matches!(parent, Tree::Record { .. });
            (value.is_some() || !is_field).then_some(value)
        })
        .collect();
    let mut differs = vec![false; values.len()];
    for group in column_groups(columns) {
        let compared = Vec::from_iter(group.into_iter().filter_map(|index| Some((index, values[index]?))));
        odd_ones_out(&compared).into_iter().for_each(|index| differs[index] = true);
    }
    let marks = columns.iter().zip(paths).enumerate().map(|(index, (column, path))| {
        let value = values[index].flatten();
        let is_unlike = |other: &Option<Tree>| {
            other
                .as_ref()
                .zip(path.as_ref())
                .is_some_and(|(other, path)| !is_equal(members::get(other, path), value))
        };
        Marks {
            differs: differs[index],
            is_changed: column.value.is_some() && is_unlike(&column.before),
            is_unsynced: is_unlike(&column.durable),
        }
    });
    marks.collect()
}

/// The indices of the columns in each group.
pub(super) fn column_groups(columns: &[Column]) -> Vec<Vec<usize>> {
    let mut groups: Vec<Vec<usize>> = Vec::new();
    for (index, column) in columns.iter().enumerate() {
        match groups.iter_mut().find(|members| columns[members[0]].group == column.group) {
            Some(members) => members.push(index),
            None => groups.push(vec![index]),
        }
    }
    groups
}

/// The columns whose value is not the one that most have. If no value has a majority, those are all of them.
fn odd_ones_out(values: &[(usize, Option<&Tree>)]) -> Vec<usize> {
    let (mut candidate, mut lead) = (None, 0);
    for (_, value) in values {
        if lead == 0 {
            candidate = *value;
        }
        lead += if is_equal(candidate, *value) { 1 } else { -1 };
    }
    let mut odd =
        Vec::from_iter(values.iter().filter(|(_, value)| !is_equal(candidate, *value)).map(|it| it.0));
    if odd.len() * 2 >= values.len() {
        odd = values.iter().map(|it| it.0).collect();
    }
    odd
}

/// Compares each entry of the list at `path` with its earlier value and with its durable one.
pub(super) fn entry_marks(column: &Column, path: &[Key]) -> Vec<Marks> {
    let [now, before, durable] = [&column.value, &column.before, &column.durable]
        .map(|it| it.as_ref().map(|it| members::get(it, path).cloned()));
    let now = now.flatten();
    let marks = entries(&now).iter().enumerate().map(|(index, entry)| {
        let is_unlike = |list: &Option<Tree>| !is_equal(entries(list).get(index), Some(entry));
        let [is_changed, is_unsynced] = [&before, &durable].map(|it| it.as_ref().is_some_and(is_unlike));
        Marks { differs: false, is_changed, is_unsynced }
    });
    marks.collect()
}

pub(super) fn entries(list: &Option<Tree>) -> &[Tree] {
    match list {
        Some(Tree::List(entries)) => entries,
        _ => &[],
    }
}

fn is_equal(a: Option<&Tree>, b: Option<&Tree>) -> bool {
    a.zip(b).map_or(a.is_none() && b.is_none(), |(a, b)| is_same(a, b))
}

/// Whether two values are equal, whatever the order of their keys. A message does not keep the order of a dictionary's keys.
pub(super) fn is_same(a: &Tree, b: &Tree) -> bool {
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
