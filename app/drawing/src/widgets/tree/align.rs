//! Lines up the columns' values: lists by their entries, dictionaries by their keys, and sets by their members.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use run::sorting::SharedSort;
use sim::debug::{Key, Tree};

use super::compare::{entries, is_same};
use super::members;

/// The number of equal entries in a row after which two lists are compared no further at one offset.
const MAX_RUN: usize = 64;
/// The number of equal entries in a row that is unlikely to be a coincidence.
const CONVINCING_RUN: usize = 3;
/// The number of a list's items that a one-line preview can reach.
const PREVIEWED_ITEMS: usize = 40;

/// The values at one path, one for each column.
pub(super) type Values = Arc<[Option<Tree>]>;

/// Lists laid over a common row of slots, so that a compacted log lines up with a complete one.
pub(super) struct Alignment {
    /// The slots that each column's list occupies.
    pub slots: Vec<Range<usize>>,
    /// Whether two lists of one group have different entries in each slot. A list that does not reach the slot does not count.
    pub conflicts: Vec<bool>,
    /// For each slot, the columns of the groups that have a conflict there.
    pub conflicting_columns: Vec<Vec<usize>>,
    pub first_difference: Option<usize>,
}

impl Alignment {
    /// `groups` has the indices of the lists that are compared with each other.
    pub fn of(lists: &[Option<Tree>], groups: &[Vec<usize>]) -> Self {
        let lists: Vec<_> = lists.iter().map(entries).collect();
        let mut slots = vec![Range::<usize>::default(); lists.len()];
        for members in groups {
            for (index, start) in
                members.iter().zip(starts(&Vec::from_iter(members.iter().map(|it| lists[*it]))))
            {
                slots[*index] = start..start + lists[*index].len();
            }
        }
        let conflicting_in = |slot: usize| {
            let has_conflict = |members: &&Vec<usize>| {
                let mut present =
                    members.iter().filter_map(|it| lists[*it].get(slot.checked_sub(slots[*it].start)?));
                present.next().is_some_and(|first| present.any(|other| !is_same(first, other)))
            };
            Vec::from_iter(groups.iter().filter(has_conflict).flatten().copied())
        };
        let conflicting_columns: Vec<_> =
            (0..slots.iter().map(|it| it.end).max().unwrap_or(0)).map(conflicting_in).collect();
        let conflicts: Vec<_> = conflicting_columns.iter().map(|columns| !columns.is_empty()).collect();
        // A compacted log often starts with a placeholder for its snapshot, which must not hide a real difference.
        let is_placeholder = |slot: usize| slot > 0 && slots.iter().any(|it| it.start == slot);
        let first_difference = (0..conflicts.len()).find(|slot| conflicts[*slot] && !is_placeholder(*slot));
        Self { slots, conflicts, conflicting_columns, first_difference }
    }

    pub fn slot_count(&self) -> usize {
        self.conflicts.len()
    }

    pub fn is_shifted(&self) -> bool {
        self.slots.iter().any(|slots| slots.start > 0)
    }

    /// Each list's entry in `slot`.
    pub fn entries_at(&self, lists: &[Option<Tree>], slot: usize) -> Values {
        let entry = |(list, slots): (&Option<Tree>, &Range<usize>)| {
            entries(list).get(slot.checked_sub(slots.start)?).cloned()
        };
        lists.iter().zip(&self.slots).map(entry).collect()
    }
}

/// The slot of each list's first entry. Lists that have nothing in common are compared by index.
fn starts(lists: &[&[Tree]]) -> Vec<usize> {
    let mut waiting: Vec<usize> = (0..lists.len()).filter(|it| !lists[*it].is_empty()).collect();
    waiting.order_by(|it| Reverse(lists[*it].len()));
    let mut starts = vec![0; lists.len()];
    while !waiting.is_empty() {
        // Two logs that do not overlap can still be lined up through a third.
        let mut group = vec![(waiting.remove(0), 0)];
        let mut next = 0;
        while let Some(&(placed, start)) = group.get(next) {
            waiting.retain(|&other| {
                let found = offset(lists[placed], lists[other]);
                group.extend(found.map(|offset| (other, start + offset)));
                found.is_none()
            });
            next += 1;
        }
        let earliest = group.iter().map(|(_, start)| *start).min().unwrap_or(0);
        for (list, start) in group {
            starts[list] = start.abs_diff(earliest);
        }
    }
    starts
}

/// The number of equal entries with which both lists start, up to [`MAX_RUN`].
fn common_run(a: &[Tree], b: &[Tree]) -> usize {
    a.iter().zip(b).take(MAX_RUN).take_while(|(a, b)| is_same(a, b)).count()
}

/// The index in `a` at which `b` starts, which is negative if `b` starts earlier. Neither list may be empty.
fn offset(a: &[Tree], b: &[Tree]) -> Option<isize> {
    // Lists that start alike are compared by index, so that a lost or a reordered entry shows as a difference.
    let unshifted = common_run(a, b);
    if unshifted >= 2.min(a.len()).min(b.len()) {
        return Some(0);
    }
    let (mut best, mut best_run) = ((unshifted > 0).then_some(0), unshifted);
    for (whole, compacted, sign) in [(a, b, 1), (b, a, -1)] {
        for dropped in 1..whole.len() {
            if best_run >= MAX_RUN {
                return best;
            }
            // The first entry may be a placeholder.
            let run = usize::from(is_same(&whole[dropped], &compacted[0]))
                + common_run(&whole[dropped + 1..], &compacted[1..]);
            let is_reordered = || {
                let mut last_dropped = whole[..dropped].iter().rev().take(CONVINCING_RUN);
                last_dropped.any(|gone| compacted.iter().take(MAX_RUN).any(|it| is_same(gone, it)))
            };
            if run > best_run && (run >= CONVINCING_RUN || !is_reordered()) {
                (best, best_run) = (Some(sign * dropped as isize), run);
            }
        }
    }
    best
}

/// The parts of `values` by key. They are sorted if each column's are, and otherwise in the order of their first appearance.
pub(super) fn aligned_parts(values: &[Option<Tree>]) -> Vec<(Key, Values)> {
    let mut positions = BTreeMap::new();
    let mut parts: Vec<(Key, Vec<Option<Tree>>)> = Vec::new();
    let mut are_sorted = true;
    for (column, tree) in values.iter().enumerate() {
        let mut previous = None;
        for (key, part) in tree.iter().flat_map(members::parts) {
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

/// `values` with their keys in the order of [`aligned_parts`], so that equal values have equal previews.
pub(super) fn in_common_order(values: &[Option<Tree>]) -> Vec<Option<Tree>> {
    // A set is sorted already.
    let may_be_reordered = |value: &&Tree| !matches!(value, Tree::Set(_)) && value.parts().next().is_some();
    if values.iter().flatten().filter(may_be_reordered).count() < 2 {
        return values.to_vec();
    }
    let is_previewed = |key: &Key| !matches!(key, Key::Index(index) if *index >= PREVIEWED_ITEMS as u64);
    let mut parts = aligned_parts(values);
    for (_, part) in parts.iter_mut().filter(|(key, _)| is_previewed(key)) {
        *part = in_common_order(part).into();
    }
    let rebuild = |(column, value): (usize, &Option<Tree>)| {
        let own = parts.iter().filter_map(|(key, part)| Some((key.clone(), part[column].clone()?)));
        Some(match value.as_ref()? {
            Tree::List(_) => Tree::List(own.map(|(_, part)| part).collect()),
            Tree::Map(_) => Tree::Map(own.collect()),
            Tree::Record { name, .. } => Tree::Record { name: name.clone(), fields: own.collect() },
            other => other.clone(),
        })
    };
    values.iter().enumerate().map(rebuild).collect()
}
