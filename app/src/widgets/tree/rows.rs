//! Flattens the trees of all columns into aligned rows.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use sim::debug::{Key, Path, Tree};

use super::{Table, text};

/// The values at one path, one for each column.
pub(super) type Values = Arc<[Option<Tree>]>;

/// What the user has done to the row at one path.
#[derive(Clone, Copy, Default)]
pub(super) struct Fold {
    /// Whether the row is expanded, if the user has chosen.
    pub is_open: Option<bool>,
    /// Whether the row has been drawn as cells. It then stays so while its lists are empty, so that the table does not jump.
    has_cells: bool,
    /// The index of the leftmost cell, if the user has scrolled.
    pub first_cell: Option<usize>,
    /// The entry that is shown whole below the cells.
    pub picked: Option<usize>,
}

pub(super) type Folds = BTreeMap<Path, Fold>;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Kind {
    /// A name and its values. `is_open` is `None` if there is nothing more to show.
    Value { is_open: Option<bool>, has_cells: bool },
    /// One line of an expanded text, for each column.
    Text(Vec<String>),
    /// The indices above a list's cells.
    Indices { first_difference: Option<usize> },
    /// One column's list, as cells.
    Cells { column: usize, first_difference: Option<usize> },
}

pub(super) struct Row {
    pub path: Path,
    pub kind: Kind,
    pub values: Values,
    /// Comparing large values is slow, so it waits until the row is visible.
    marks: OnceLock<Vec<Marks>>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Marks {
    /// The value differs from the one that most columns have, or there is no such value.
    pub differs: bool,
    pub is_changed: bool,
    pub is_unsynced: bool,
}

impl Row {
    pub fn marks(&self, table: &Table<'_>) -> &[Marks] {
        self.marks.get_or_init(|| marks_at(table, &self.path))
    }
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

fn is_equal(a: Option<&Tree>, b: Option<&Tree>) -> bool {
    match (a, b) {
        (Some(Tree::Float(a)), Some(Tree::Float(b))) if a.is_nan() => b.is_nan(),
        _ => a == b,
    }
}

pub(super) fn entries(list: &Option<Tree>) -> &[Tree] {
    match list {
        Some(Tree::List(entries)) => entries,
        _ => &[],
    }
}

pub(super) fn longest(lists: &[Option<Tree>]) -> usize {
    lists.iter().map(|list| entries(list).len()).max().unwrap_or(0)
}

/// Whether two lists have different entries at `index`. A list that is merely shorter does not count.
pub(super) fn conflict_at(lists: &[Option<Tree>], index: usize) -> bool {
    let mut present = lists.iter().filter_map(|list| entries(list).get(index));
    present.next().is_some_and(|first| present.any(|other| other != first))
}

fn has_parts(tree: &Tree) -> bool {
    tree.parts().next().is_some()
}

/// The parts of `values`, aligned by key.
fn aligned_parts(values: &[Option<Tree>]) -> Vec<(Key, Values)> {
    let mut positions = BTreeMap::new();
    let mut parts: Vec<(Key, Vec<Option<Tree>>)> = Vec::new();
    let mut are_sorted = true;
    for (column, tree) in values.iter().enumerate() {
        let mut previous = None;
        for (key, part) in tree.iter().flat_map(Tree::parts) {
            are_sorted &= previous.replace(key.clone()).is_none_or(|previous| previous < key);
            let position = *positions.entry(key.clone()).or_insert(parts.len());
            if position == parts.len() {
                parts.push((key, vec![None; values.len()]));
            }
            parts[position].1[column] = Some(part.clone());
        }
    }
    let order: Vec<usize> =
        if are_sorted { positions.into_values().collect() } else { (0..parts.len()).collect() };
    order.into_iter().map(|at| (parts[at].0.clone(), std::mem::take(&mut parts[at].1).into())).collect()
}

/// Lists the rows of `table`, whose columns have space for `width` characters each.
pub(super) fn flatten(table: &Table<'_>, folds: &mut Folds, width: usize) -> Vec<Row> {
    let roots: Vec<_> = table.columns.iter().map(|column| column.value.clone()).collect();
    let mut builder = Builder { table, folds, width, rows: Vec::new() };
    let fields = aligned_parts(&roots);
    // Logs come before the other fields, so that they can be compared without scrolling.
    let ranks: Vec<u8> = (fields.iter())
        .map(|(key, values)| match table.removable.contains(key) {
            true => 0,
            false => 2 - u8::from(builder.has_cells(std::slice::from_ref(key), values)),
        })
        .collect();
    for rank in 0..3 {
        for ((key, values), _) in fields.iter().zip(&ranks).filter(|(_, other)| **other == rank) {
            builder.add(vec![key.clone()], values, table.open_levels);
        }
    }
    builder.rows
}

struct Builder<'a> {
    table: &'a Table<'a>,
    folds: &'a mut Folds,
    width: usize,
    rows: Vec<Row>,
}

impl Builder<'_> {
    fn has_cells(&mut self, path: &[Key], values: &[Option<Tree>]) -> bool {
        let are_lists = values.iter().flatten().all(|value| matches!(value, Tree::List(_) | Tree::Null));
        if !self.table.has_titles() || !are_lists {
            return false;
        }
        if values.iter().any(|list| entries(list).last().is_some_and(has_parts)) {
            self.folds.entry(path.to_vec()).or_default().has_cells = true;
        }
        self.folds.get(path).is_some_and(|fold| fold.has_cells)
    }

    /// Adds the rows of one value, with `open_levels` levels expanded by default.
    fn add(&mut self, path: Path, values: &Values, open_levels: usize) {
        let has_cells = self.has_cells(&path, values);
        let fold = self.folds.get(&path).copied().unwrap_or_default();
        let is_long = |value: &Tree| !has_parts(value) && !text::fits(value, self.width);
        let is_nested = values.iter().flatten().any(has_parts);
        let has_long_text = values.iter().flatten().any(is_long);
        let is_open = (is_nested || has_long_text).then(|| fold.is_open.unwrap_or(open_levels > 0));
        let row = |kind| Row { path: path.clone(), kind, values: values.clone(), marks: OnceLock::new() };
        self.rows.push(row(Kind::Value { is_open, has_cells }));
        if has_long_text && is_open == Some(true) {
            let texts: Vec<String> = (values.iter())
                .map(|value| match value.as_ref().filter(|value| is_long(value)) {
                    Some(Tree::Text(text)) => text.to_string(),
                    other => other.map(Tree::to_string).unwrap_or_default(),
                })
                .collect();
            let lines: Vec<_> = texts.iter().map(|it| text::wrap(it, self.width)).collect();
            for index in 0..lines.iter().map(Vec::len).max().unwrap_or(0) {
                let line = lines.iter().map(|lines| lines.get(index).copied().unwrap_or("").to_owned());
                self.rows.push(row(Kind::Text(line.collect())));
            }
        }
        if has_cells {
            let first_difference = (0..longest(values)).find(|index| conflict_at(values, *index));
            self.rows.push(row(Kind::Indices { first_difference }));
            for (column, value) in values.iter().enumerate() {
                if value.is_some() || self.table.columns[column].value.is_none() {
                    self.rows.push(row(Kind::Cells { column, first_difference }));
                }
            }
        }
        let below = |key| [path.as_slice(), &[key]].concat();
        let picked = fold.picked.filter(|index| has_cells && *index < longest(values));
        let picked_key = picked.map(|index| Key::Index(index as u64));
        if let (Some(index), Some(key)) = (picked, &picked_key) {
            let entry = values.iter().map(|list| entries(list).get(index).cloned()).collect();
            self.add(below(key.clone()), &entry, usize::MAX);
        }
        if is_open == Some(true) {
            for (key, part) in aligned_parts(values) {
                if Some(&key) != picked_key.as_ref() {
                    self.add(below(key), &part, open_levels.saturating_sub(1));
                }
            }
        }
    }
}
