//! Flattens the trees of all columns into aligned rows.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use sim::debug::{Key, Path, Tree};

use super::compare::{Marks, conflict_at, entries, marks_at};
use super::{Table, text};

/// The length of the longest path at which the main log is looked for.
const MAX_LOG_DEPTH: usize = 4;
/// The size of the largest dictionary in which the main log is looked for, such as one with a log for each partition.
const MAX_LOGS_IN_MAP: usize = 8;

/// The values at one path, one for each column.
pub(super) type Values = Arc<[Option<Tree>]>;

/// What the user has done to the row at one path.
#[derive(Clone, Copy, Default)]
pub(super) struct Fold {
    /// Whether the row is expanded, if the user has chosen.
    pub is_open: Option<bool>,
    /// The most records that one of the row's lists has had.
    max_entries: usize,
    /// The index of the leftmost cell, if the user has scrolled.
    pub first_cell: Option<usize>,
    /// The entry that is shown below the cells.
    pub picked: Option<Pick>,
}

/// A cell that the user has clicked.
#[derive(Clone, Copy)]
pub(super) struct Pick {
    pub column: usize,
    pub index: usize,
    /// The index of the leftmost cell at the time, which keeps the clicked cell in place.
    pub first_cell: usize,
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

impl Row {
    pub fn marks(&self, table: &Table<'_>) -> &[Marks] {
        self.marks.get_or_init(|| marks_at(table, &self.path))
    }
}

pub(super) fn longest(lists: &[Option<Tree>]) -> usize {
    lists.iter().map(|list| entries(list).len()).max().unwrap_or(0)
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
    let main_log = table.has_titles().then(|| find_main_log(folds, &[], &roots)).flatten().map(|it| it.1);
    let mut builder =
        Builder { table, folds, width, main_log: main_log.unwrap_or_default(), rows: Vec::new() };
    builder.add_parts(&[], &roots, None, table.open_levels);
    builder.rows
}

fn are_lists(values: &[Option<Tree>]) -> bool {
    values.iter().flatten().all(|value| matches!(value, Tree::List(_) | Tree::Null))
}

fn are_lists_of_records(values: &[Option<Tree>]) -> bool {
    are_lists(values) && values.iter().any(|list| entries(list).last().is_some_and(has_parts))
}

fn may_hold_log(tree: &Tree) -> bool {
    matches!(tree, Tree::Record { .. })
        || matches!(tree, Tree::Map(entries) if entries.len() <= MAX_LOGS_IN_MAP)
}

/// Finds the list of records among the parts of `values` that has been the longest so far, with that length.
fn find_main_log(folds: &mut Folds, path: &[Key], values: &[Option<Tree>]) -> Option<(usize, Path)> {
    let mut best: Option<(usize, Path)> = None;
    for (key, part) in aligned_parts(values) {
        let path = [path, &[key]].concat();
        if are_lists_of_records(&part) {
            let fold = folds.entry(path.clone()).or_default();
            fold.max_entries = fold.max_entries.max(longest(&part));
        }
        let found = if are_lists(&part) {
            folds.get(&path).map(|fold| (fold.max_entries, path))
        } else if path.len() < MAX_LOG_DEPTH
            && part.iter().flatten().all(|it| may_hold_log(it) || !has_parts(it))
        {
            find_main_log(folds, &path, &part)
        } else {
            None
        };
        let to_beat = best.as_ref().map_or(0, |(length, _)| *length);
        best = found.filter(|(length, _)| *length > to_beat).or(best);
    }
    best
}

struct Builder<'a> {
    table: &'a Table<'a>,
    folds: &'a Folds,
    width: usize,
    /// The path of the list that is shown first and without being asked for, or an empty path.
    main_log: Path,
    rows: Vec<Row>,
}

impl Builder<'_> {
    /// Adds the parts of `values`, apart from `skipped`. Removable rows come first, and then the way to the main log.
    fn add_parts(&mut self, path: &[Key], values: &[Option<Tree>], skipped: Option<Key>, open_levels: usize) {
        let towards_log = self.main_log.strip_prefix(path).and_then(<[Key]>::first).cloned();
        let removable = if path.is_empty() { self.table.removable } else { &[] };
        let rank = |key: &Key| {
            if removable.contains(key) { 0 } else { 2 - u8::from(Some(key) == towards_log.as_ref()) }
        };
        let parts = aligned_parts(values);
        for wanted in 0..3 {
            for (key, part) in
                parts.iter().filter(|(key, _)| rank(key) == wanted && Some(key) != skipped.as_ref())
            {
                self.add([path, std::slice::from_ref(key)].concat(), part, open_levels);
            }
        }
    }

    /// Adds the rows of one value, with `open_levels` levels expanded by default.
    fn add(&mut self, path: Path, values: &Values, open_levels: usize) {
        // The main log keeps its rows while it is empty, so that the table does not jump.
        let has_cells = self.table.has_titles() && (path == self.main_log || are_lists_of_records(values));
        let is_open_at_first = open_levels > 0 || !has_cells && self.main_log.starts_with(&path);
        let fold = self.folds.get(&path).copied().unwrap_or_default();
        let is_long = |value: &Tree| !has_parts(value) && !text::fits(value, self.width);
        let is_nested = values.iter().flatten().any(has_parts);
        let has_long_text = values.iter().flatten().any(is_long);
        let is_open = (is_nested || has_long_text).then(|| fold.is_open.unwrap_or(is_open_at_first));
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
        let picked = fold.picked.map(|pick| pick.index).filter(|index| has_cells && *index < longest(values));
        let picked_key = picked.map(|index| Key::Index(index as u64));
        if let (Some(index), Some(key)) = (picked, &picked_key) {
            let entry = values.iter().map(|list| entries(list).get(index).cloned()).collect();
            // Only a difference is worth the rows that push the other variables down.
            let levels = if conflict_at(values, index) { usize::MAX } else { 1 };
            self.add([path.as_slice(), std::slice::from_ref(key)].concat(), &entry, levels);
        }
        if is_open == Some(true) {
            self.add_parts(&path, values, picked_key, open_levels.saturating_sub(1));
        }
    }
}
