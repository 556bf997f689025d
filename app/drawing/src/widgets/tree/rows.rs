//! Flattens the trees of all columns into aligned rows.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use sim::debug::{Key, Path, Tree};

use super::align::{Alignment, Values, aligned_parts, in_common_order};
use super::compare::{Marks, column_groups, entries, entry_marks, marks_at};
use super::labels::Labels;
use super::{Table, members, text};

/// The length of the longest path at which the main log is looked for.
const MAX_LOG_DEPTH: usize = 4;
/// The size of the largest dictionary in which the main log is looked for, such as one with a log for each partition.
const MAX_LOGS_IN_MAP: usize = 8;

/// What the user has done to the row at one path.
#[derive(Clone, Copy, Default)]
pub(super) struct Fold {
    /// Whether the row is expanded, if the user has chosen.
    pub is_open: Option<bool>,
    /// The most records that one of the row's lists has had.
    max_entries: usize,
    /// The slot of the leftmost cell, if the user has scrolled.
    pub first_cell: Option<usize>,
    /// The entry that is shown below the cells.
    pub picked: Option<Pick>,
}

/// A cell that the user has clicked.
#[derive(Clone, Copy)]
pub(super) struct Pick {
    pub column: usize,
    pub slot: usize,
    /// The slot of the leftmost cell at the time, which keeps the clicked cell in place.
    pub first_cell: usize,
}

pub(super) type Folds = BTreeMap<Path, Fold>;

/// The lists of records at one path, which are drawn as cells.
pub(super) struct Log {
    pub alignment: Alignment,
    pub labels: Labels,
}

pub(super) enum Kind {
    /// A name and its values. `is_open` is `None` if there is nothing more to show.
    Value { is_open: Option<bool>, has_cells: bool },
    /// One line of an expanded text, for each column.
    Text(Vec<String>),
    /// The indices above a list's cells.
    Indices(Arc<Log>),
    /// One column's list, as cells.
    Cells { column: usize, log: Arc<Log> },
}

pub(super) struct Row {
    /// In a list that is drawn as cells, it has slots in place of indices.
    pub path: Path,
    pub kind: Kind,
    pub values: Values,
    /// The logs along `path` whose slots are not indices, each with the position of its slot in `path`.
    shifted_logs: Vec<(usize, Arc<Log>)>,
    /// Comparing and reordering large values is slow, so both wait until the row is visible.
    marks: OnceLock<Vec<Marks>>,
    previewed: OnceLock<Vec<Option<Tree>>>,
}

impl Row {
    /// The path of the row's value in one column. There is none if the column's list starts after this row's slot.
    pub fn path_in(&self, column: usize) -> Option<Path> {
        let mut path = self.path.clone();
        for (position, log) in &self.shifted_logs {
            if let Key::Index(slot) = &mut path[*position] {
                *slot = slot.checked_sub(log.alignment.slots[column].start as u64)?;
            }
        }
        Some(path)
    }

    /// The marks of each column's value or, in a row of cells, of each entry.
    pub fn marks(&self, table: &Table<'_>) -> &[Marks] {
        self.marks.get_or_init(|| match self.kind {
            Kind::Cells { column, .. } => {
                self.path_in(column).map(|it| entry_marks(&table.columns[column], &it)).unwrap_or_default()
            }
            _ => marks_at(table.columns, &Vec::from_iter((0..self.values.len()).map(|it| self.path_in(it)))),
        })
    }

    /// The value to preview in one column, and the earlier one if it has changed. Keys are in the same order in all columns.
    pub fn previewed(&self, table: &Table<'_>, column: usize) -> [Option<&Tree>; 2] {
        let all = self.previewed.get_or_init(|| {
            let earlier = self.marks(table).iter().enumerate().map(|(column, marks)| {
                let before = table.columns[column].before.as_ref().filter(|_| marks.is_changed)?;
                members::get(before, &self.path_in(column)?).cloned()
            });
            in_common_order(&Vec::from_iter(self.values.iter().cloned().chain(earlier)))
        });
        [all[column].as_ref(), all[self.values.len() + column].as_ref()]
    }
}

fn longest(lists: &[Option<Tree>]) -> usize {
    lists.iter().map(|list| entries(list).len()).max().unwrap_or(0)
}

fn has_parts(tree: &Tree) -> bool {
    tree.parts().next().is_some()
}

/// Lists the rows of `table`, whose columns have space for `width` characters each.
pub(super) fn flatten(table: &Table<'_>, folds: &mut Folds, width: usize) -> Vec<Row> {
    let roots: Vec<_> = table.columns.iter().map(|column| column.value.clone()).collect();
    let main_log = table.has_titles().then(|| find_main_log(folds, &[], &roots)).flatten().map(|it| it.1);
    let main_log = main_log.unwrap_or_default();
    let mut builder = Builder { table, folds, width, main_log, shifted_logs: Vec::new(), rows: Vec::new() };
    builder.add_parts(&[], &aligned_parts(&roots), table.open_levels);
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
    /// The [`Row::shifted_logs`] of the rows that are being added.
    shifted_logs: Vec<(usize, Arc<Log>)>,
    rows: Vec<Row>,
}

impl Builder<'_> {
    /// Adds the parts of the value at `path`. Removable rows come first, and then the way to the main log.
    fn add_parts(&mut self, path: &[Key], parts: &[(Key, Values)], open_levels: usize) {
        let towards_log = self.main_log.strip_prefix(path).and_then(<[Key]>::first).cloned();
        let removable = if path.is_empty() { self.table.removable } else { &[] };
        let rank = |key: &Key| {
            if removable.contains(key) { 0 } else { 2 - u8::from(Some(key) == towards_log.as_ref()) }
        };
        for wanted in 0..3 {
            for (key, part) in parts.iter().filter(|(key, _)| rank(key) == wanted) {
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
        let shifted_logs = self.shifted_logs.clone();
        let row = |kind| Row {
            path: path.clone(),
            kind,
            values: values.clone(),
            shifted_logs: shifted_logs.clone(),
            marks: OnceLock::new(),
            previewed: OnceLock::new(),
        };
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
            let alignment = Alignment::of(values, &column_groups(self.table.columns));
            let log = Arc::new(Log { alignment, labels: Labels::of(values) });
            self.rows.push(row(Kind::Indices(log.clone())));
            for (column, value) in values.iter().enumerate() {
                if value.is_some() || self.table.columns[column].value.is_none() {
                    self.rows.push(row(Kind::Cells { column, log: log.clone() }));
                }
            }
            self.shifted_logs.extend(log.alignment.is_shifted().then(|| (path.len(), log.clone())));
            let alignment = &log.alignment;
            let part = |slot: usize| (Key::Index(slot as u64), alignment.entries_at(values, slot));
            let picked = fold.picked.map(|pick| pick.slot).filter(|slot| *slot < alignment.slot_count());
            if let Some(slot) = picked {
                // Only a difference is worth the rows that push the other variables down.
                let levels = if alignment.conflicts[slot] { usize::MAX } else { 1 };
                self.add_parts(&path, &[part(slot)], levels);
            }
            if is_open == Some(true) {
                let others = (0..alignment.slot_count()).filter(|slot| Some(*slot) != picked);
                self.add_parts(&path, &Vec::from_iter(others.map(part)), open_levels.saturating_sub(1));
            }
            self.shifted_logs.truncate(shifted_logs.len());
        } else if is_open == Some(true) {
            self.add_parts(&path, &aligned_parts(values), open_levels.saturating_sub(1));
        }
    }
}
