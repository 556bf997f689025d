//! The Fugue list CRDT: a tree of items whose in-order traversal is the list (Weidner and Kleppmann, “The Art of the Fugue”,
//! 2025).
//!
//! Each item is a child of an item that existed when it was inserted. Two users who type at the same position therefore build
//! separate subtrees, and their insertions do not interleave.

use super::{ChangeId, ChildSide, TreePosition, VersionVector};
use sim::prelude::*;

/// A list item, which is also a node of the Fugue tree.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ListItem {
    pub text: Arc<str>,
    /// The item's position in the tree.
    pub spot: TreePosition,
    /// The key that orders this item among the children on the same side of its parent, smallest first.
    sibling_sort_key: SiblingSortKey,
    /// The changes that the author had applied when it inserted the item.
    pub seen: VersionVector,
    /// True if the author inserted this item right next to the one that it had just inserted.
    pub goes_on: bool,
    /// The changes that deleted this item. Concurrent deletions are all recorded, because devices may receive them in different
    /// orders. The item remains as a tombstone, because other devices may have attached children to it.
    deleted_by: Vec<ChangeId>,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct ListCrdt {
    items: SortedMap<ChangeId, Arc<ListItem>>,
    /// The items in list order, cached because reads are much more frequent than changes.
    #[serde(skip)]
    ordered_items: Vec<(ChangeId, Arc<ListItem>)>,
}

/// The sort key for list items with the same parent and side. It is normally `(0, device number, item ID)`. For newest-first
/// ordering it is `(u64::MAX - Lamport time, u64::MAX - device number, item ID)`.
type SiblingSortKey = (u64, u64, ChangeId);

impl ListItem {
    /// Creates the list item that the change `id` inserted at tree position `spot`. `seen` is the author's version vector before
    /// the insertion, and `continues_run` is true if the item is next to the one that the author had just inserted. Siblings sort
    /// by device or, with `spot.newest_first`, by descending `lamport_time` and then descending device.
    pub fn new(
        id: ChangeId,
        text: Arc<str>,
        spot: TreePosition,
        lamport_time: u64,
        seen: VersionVector,
        continues_run: bool,
    ) -> Self {
        let device = u64::from(id.device().number());
        let newest_first = (u64::MAX - lamport_time, u64::MAX - device, id);
        let sibling_sort_key = if spot.newest_first { newest_first } else { (0, device, id) };
        Self { text, spot, sibling_sort_key, seen, goes_on: continues_run, deleted_by: Vec::new() }
    }

    /// Returns the item's text, or `None` if it is a tombstone.
    pub fn visible_text(&self) -> Option<&Arc<str>> {
        self.deleted_by.is_empty().then_some(&self.text)
    }

    /// The Lamport timestamp that orders the item among its siblings, if they are ordered newest first.
    pub(super) fn sorting_timestamp(&self) -> Option<u64> {
        self.spot.newest_first.then(|| u64::MAX - self.sibling_sort_key.0)
    }

    /// Returns the ID of the first deletion of this item that this replica recorded, or `None` if the item is not deleted.
    pub fn first_deleting_change(&self) -> Option<ChangeId> {
        self.deleted_by.first().copied()
    }

    /// Returns true if `version` includes a change that deleted the item.
    fn is_deleted_as_of(&self, version: &VersionVector) -> bool {
        self.deleted_by.iter().any(|by| version.contains(*by))
    }
}

/// A pending step of the in-order traversal: expand a subtree, or emit an item.
enum TraversalStep {
    ExpandSubtree(Option<ChangeId>),
    EmitItem(ChangeId),
}

impl ListCrdt {
    pub fn get(&self, id: ChangeId) -> Option<&ListItem> {
        self.items.get(&id).map(|item| &**item)
    }

    /// Returns the number of items, including tombstones.
    pub fn len(&self) -> u64 {
        self.items.len() as u64
    }

    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    pub fn insert(&mut self, id: ChangeId, item: ListItem) {
        let (place, item) = (self.fast_path_insertion_index(id, &item.spot), Arc::new(item));
        let replaced = self.items.insert(id, Arc::clone(&item)).is_some();
        match place.filter(|_| !replaced) {
            Some(index) => self.ordered_items.insert(index, (id, item)),
            None => self.ordered_items = self.traverse_in_order(),
        }
    }

    /// Returns the index in `ordered_items` for the new item `id` at `position`, if it simply goes next to its parent. Returns
    /// `None` if a full traversal is needed. That is so if the item already has children, if another item is on the same side of
    /// its parent, or if its parent is the root or missing.
    fn fast_path_insertion_index(&self, id: ChangeId, position: &TreePosition) -> Option<usize> {
        let is_sibling = |spot: &TreePosition| (spot.parent, spot.side) == (position.parent, position.side);
        if self.items.values().any(|item| item.spot.parent == Some(id) || is_sibling(&item.spot)) {
            return None;
        }
        let parent = self.ordered_items.iter().position(|(it, _)| Some(*it) == position.parent)?;
        Some(if position.side == ChildSide::Left { parent } else { parent + 1 })
    }

    pub fn delete(&mut self, id: ChangeId, deleting_change: ChangeId) {
        let Some(item) = self.items.get_mut(&id) else { return };
        Arc::make_mut(item).deleted_by.push(deleting_change);
        if let Some((_, cached)) = self.ordered_items.iter_mut().find(|(it, _)| *it == id) {
            cached.clone_from(item);
        }
    }

    // --- reading ---

    /// Returns the items in order: an item's left children, the item, then its right children. An item whose parent is missing is
    /// treated as a child of the root.
    fn traverse_in_order(&self) -> Vec<(ChangeId, Arc<ListItem>)> {
        use TraversalStep::{EmitItem, ExpandSubtree};
        let edge = |(id, item): (&ChangeId, &Arc<ListItem>)| {
            let parent = item.spot.parent.filter(|parent| self.items.contains_key(parent));
            let side = if parent.is_some() { item.spot.side } else { ChildSide::Right };
            ((parent, side), item.sibling_sort_key, *id)
        };
        let mut edges: Vec<_> = self.items.iter().map(edge).collect();
        edges.sort_unstable();
        let children = |ancestor: Option<ChangeId>, side: ChildSide| {
            let first = edges.partition_point(|(place, ..)| *place < (ancestor, side));
            let last = edges.partition_point(|(place, ..)| *place <= (ancestor, side));
            edges[first..last].iter().rev().map(|(.., id)| ExpandSubtree(Some(*id)))
        };
        let (mut order, mut stack) = (Vec::with_capacity(edges.len()), vec![ExpandSubtree(None)]);
        while let Some(step) = stack.pop() {
            match step {
                ExpandSubtree(ancestor) => {
                    stack.extend(children(ancestor, ChildSide::Right));
                    stack.extend(ancestor.map(EmitItem));
                    stack.extend(children(ancestor, ChildSide::Left));
                }
                EmitItem(id) => order.extend(self.items.get(&id).map(|item| (id, Arc::clone(item)))),
            }
        }
        order
    }

    /// Returns the items in list order, including tombstones.
    pub fn in_list_order(&self) -> impl Iterator<Item = (ChangeId, &ListItem)> {
        self.ordered_items.iter().map(|(id, item)| (*id, &**item))
    }

    /// Returns the items in ID order, including tombstones.
    pub fn in_id_order(&self) -> impl Iterator<Item = (ChangeId, &ListItem)> {
        self.items.iter().map(|(id, item)| (*id, &**item))
    }

    /// Returns the visible items in list order.
    pub fn visible_items(&self) -> Vec<(ChangeId, &ListItem)> {
        self.in_list_order().filter(|(_, item)| item.first_deleting_change().is_none()).collect()
    }

    // --- insertion ---

    /// Returns the tree position for a new item directly after `predecessor`, or at the start of the list if that is `None`. It
    /// skips tombstones whose deletion the version vector `stable` includes, because they may be garbage-collected.
    pub fn position_after(&self, predecessor: Option<ChangeId>, stable: &VersionVector) -> TreePosition {
        let items = &self.ordered_items;
        let after = items.iter().position(|(id, _)| Some(*id) == predecessor).map_or(0, |index| index + 1);
        let next = items[after..].iter().find(|(_, item)| !item.is_deleted_as_of(stable)).map(|(id, _)| *id);
        let descendant = next.filter(|next| self.is_descendant(*next, predecessor));
        let side = if descendant.is_some() { ChildSide::Left } else { ChildSide::Right };
        TreePosition { parent: descendant.or(predecessor), side, newest_first: false }
    }

    /// Returns true if `id` is a descendant of `ancestor`. `None` stands for the root.
    fn is_descendant(&self, id: ChangeId, ancestor: Option<ChangeId>) -> bool {
        let mut above = std::iter::successors(Some(id), |id| self.get(*id)?.spot.parent).skip(1);
        ancestor.is_none() || above.any(|id| Some(id) == ancestor)
    }

    // --- garbage collection ---

    /// Returns the tombstones that can be removed: those whose deletion `stable_changes` includes and that have at most one child.
    pub fn removable_tombstones(&self, stable_changes: &VersionVector) -> Vec<ChangeId> {
        let stable = self.items.iter().filter(|(_, item)| item.is_deleted_as_of(stable_changes));
        let mut loose: Vec<ChangeId> = stable.map(|(id, _)| *id).collect();
        if !loose.is_empty() {
            let mut parents: Vec<_> = self.items.values().filter_map(|item| item.spot.parent).collect();
            parents.sort_unstable();
            let children =
                |id| parents.partition_point(|it| *it <= id) - parents.partition_point(|it| *it < id);
            loose.retain(|id| children(*id) <= 1);
        }
        loose
    }

    /// Removes every tombstone that has at most one child and whose deletion `stable_changes` includes, repeating until no such
    /// tombstone is left. A removed tombstone's child takes its place, which preserves the list order.
    pub fn remove_tombstones(&mut self, stable_changes: &VersionVector) {
        while let loose @ [_, ..] = &self.removable_tombstones(stable_changes)[..] {
            for id in loose {
                let Some(gone) = self.items.remove(id) else { continue };
                if let Some(child) = self.items.values_mut().find(|item| item.spot.parent == Some(*id)) {
                    let child = Arc::make_mut(child);
                    (child.spot, child.sibling_sort_key) = (gone.spot, gone.sibling_sort_key);
                }
            }
            // The remaining items keep their order.
            self.ordered_items.retain_mut(|(id, cached)| {
                self.items.get(id).inspect(|item| cached.clone_from(item)).is_some()
            });
        }
    }

    /// Merges another replica's list into this one. `own_version` is this replica's version vector and `other_version` is the other's. If a
    /// vector covers an item that its list lacks, the item was deleted and garbage-collected.
    pub fn merge(&mut self, other: &Self, own_version: &VersionVector, other_version: &VersionVector) {
        self.items.retain(|id, _| other.items.contains_key(id) || !other_version.contains(*id));
        for (id, item) in other.items.iter() {
            match self.items.get_mut(id) {
                Some(mine) => {
                    let new = item.deleted_by.iter().filter(|by| !mine.deleted_by.contains(by));
                    let new: Vec<ChangeId> = new.copied().collect();
                    Arc::make_mut(mine).deleted_by.extend(new);
                }
                None if own_version.contains(*id) => {}
                None => drop(self.items.insert(*id, Arc::clone(item))),
            }
        }
        self.ordered_items = self.traverse_in_order();
    }

    // --- interleaving ---

    /// Looks for interleaving: two items that one author inserted next to each other, separated by an item whose author had seen
    /// neither. Returns the three texts in list order.
    pub fn find_interleaved_insertions(&self) -> Option<[&Arc<str>; 3]> {
        let shown = self.visible_items();
        for (index, (id, _)) in shown.iter().enumerate().filter(|(_, (_, item))| item.goes_on) {
            let near = id.previous();
            let is_near = |index: usize| shown.get(index).is_some_and(|(it, _)| *it == near);
            // The common case: the two items are still adjacent.
            if is_near(index + 1) || is_near(index.wrapping_sub(1)) {
                continue;
            }
            let Some(other) = shown.iter().position(|(it, _)| *it == near) else { continue };
            let ((_, first), (_, last)) = (shown[index.min(other)], shown[index.max(other)]);
            let between = &shown[index.min(other) + 1..index.max(other)];
            let intruder = between.iter().find(|(_, it)| !it.seen.contains(near) && !it.seen.contains(*id));
            if let Some((_, intruder)) = intruder {
                return Some([&first.text, &intruder.text, &last.text]);
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::ActorId;

    fn put(list: &mut ListCrdt, id: ChangeId, text: &str, behind: Option<ChangeId>, closed: &VersionVector) {
        let (spot, none) = (list.position_after(behind, closed), VersionVector::default());
        let item = ListItem::new(id, text.into(), spot, 0, none, false);
        list.insert(id, item);
    }

    fn read(list: &ListCrdt) -> String {
        list.visible_items().iter().map(|(_, item)| &*item.text).collect()
    }

    fn id(device: u16, number: u64) -> ChangeId {
        ChangeId::new(ActorId::node(device), number)
    }

    #[test]
    fn tombstones_do_not_affect_where_an_item_appears() {
        let none = VersionVector::default();
        let mut list = ListCrdt::default();
        put(&mut list, id(1, 1), "a", None, &none);
        put(&mut list, id(1, 2), "c", Some(id(1, 1)), &none);
        put(&mut list, id(1, 3), "b", Some(id(1, 1)), &none);
        put(&mut list, id(1, 4), "0", None, &none);
        assert_eq!(read(&list), "0abc");
        list.delete(id(1, 3), id(1, 5));
        put(&mut list, id(1, 6), "x", Some(id(1, 1)), &none);
        assert_eq!(read(&list), "0axc");
        assert_eq!(list.get(id(1, 6)).unwrap().spot.parent, Some(id(1, 3)), "a deleted one counts");
    }

    /// Other devices may receive either of two concurrent deletions first, and act on that one.
    #[test]
    fn either_of_two_concurrent_deletions_allows_collection() {
        for known in [id(1, 2), id(2, 1)] {
            let mut closed = VersionVector::default();
            let mut list = ListCrdt::default();
            put(&mut list, id(1, 1), "a", None, &closed);
            list.delete(id(1, 1), id(2, 1));
            list.delete(id(1, 1), id(1, 2));
            closed.mark_included(known);
            assert_eq!(list.removable_tombstones(&closed), [id(1, 1)]);
            assert_eq!(list.position_after(None, &closed).parent, None);
        }
    }

    /// One list collects tombstones as early as possible, and the other keeps them all.
    #[test]
    fn collecting_tombstones_preserves_the_visible_list() {
        let (mut list, mut all, mut closed) =
            (ListCrdt::default(), ListCrdt::default(), VersionVector::default());
        let mut word = 7_u64;
        for number in 1..testkit::pick_by_test_depth(300, 1_000) {
            word = word.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            let (device, chance) = (1 + (word >> 40) as u16 % 3, (word >> 50) as usize);
            let shown = list.visible_items();
            let id = id(device, number);
            let some = shown.get(chance % (shown.len() + 1)).map(|(id, _)| *id);
            match some.filter(|_| shown.len() > 6) {
                Some(item) => {
                    list.delete(item, id);
                    all.delete(item, id);
                }
                None => {
                    let spot = list.position_after(some, &closed);
                    let item = ListItem::new(id, number.to_string().into(), spot, 0, closed, false);
                    list.insert(id, item.clone());
                    all.insert(id, item);
                }
            }
            closed.mark_included(id);
            if number % 5 == 0 {
                list.remove_tombstones(&closed);
                assert!(list.len() < 2 * list.visible_items().len() as u64 + 1, "{} are kept", list.len());
            }
            assert_eq!(read(&list), read(&all), "after {number} changes");
            assert_eq!(
                (&list.ordered_items, &all.ordered_items),
                (&list.traverse_in_order(), &all.traverse_in_order()),
                "as they are kept"
            );
        }
    }
}
