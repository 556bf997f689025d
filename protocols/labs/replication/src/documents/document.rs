//! The document: a list, key-value registers, a set of tags and a counter. Each is a separate CRDT (Shapiro et al., RR-7506).

use super::list::ListItem;
use super::{Change, ChangeId, Edit, ListCrdt, VersionVector};
use sim::prelude::*;

/// A register's value, with the timestamp and ID of the change that wrote it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RegisterEntry {
    /// The timestamp that decides between conflicting writes: the write's Lamport timestamp, or its wall-clock time under the
    /// injected bug `winner_by_wall_clock`.
    pub stamp: u64,
    pub id: ChangeId,
    pub value: Arc<str>,
}

/// The shared document, as one device sees it.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Document {
    pub list: ListCrdt,
    /// Last-write-wins registers. The greater timestamp wins, and the higher device ID breaks ties.
    pub map: SortedMap<Arc<str>, RegisterEntry>,
    /// The document's tags, as an observed-remove set: for each tag, the IDs of the changes that added it and have not been
    /// removed. A tag is present while it has at least one (Shapiro et al., specification 15).
    addition_ids_by_tag: SortedMap<Arc<str>, Vec<ChangeId>>,
    /// A grow-only counter: the sum of each device's increments. A device changes only its own entry (Shapiro et al.,
    /// specification 6).
    counter_by_device: SortedMap<ActorId, u64>,
    /// The wall-clock time of the latest modification, and the number of the device that made it.
    pub edited: (Time, u16),
}

impl Document {
    /// Applies a change. Its causal dependencies must already have been applied.
    pub fn apply(&mut self, change: &Change) {
        let Change { id, .. } = *change;
        match &change.edit {
            Edit::Insert { text, spot, goes_on } => {
                let text = Arc::clone(text);
                self.list.insert(id, ListItem::new(id, text, *spot, change.time, change.seen, *goes_on));
            }
            Edit::Delete { item, .. } => self.list.delete(*item, id),
            Edit::Put { key, value, stamp } => {
                self.put_if_newer(key, &RegisterEntry { stamp: *stamp, id, value: Arc::clone(value) });
            }
            Edit::Tag { tag } => self.addition_ids_by_tag.entry(Arc::clone(tag)).or_default().push(id),
            Edit::Untag { tag, marks } => self.addition_ids_by_tag.retain(|name, additions| {
                additions.retain(|id| name != tag || !marks.contains(id));
                !additions.is_empty()
            }),
            Edit::Count { by } => *self.counter_by_device.entry(id.device()).or_default() += by,
        }
        self.edited = self.edited.max((change.wall, id.device().number()));
    }

    fn put_if_newer(&mut self, key: &Arc<str>, entry: &RegisterEntry) {
        if self.map.get(key).is_none_or(|it| (it.stamp, it.id) <= (entry.stamp, entry.id)) {
            self.map.insert(Arc::clone(key), entry.clone());
        }
    }

    /// Merges another replica's document into this one. `own_version` and `other_version` are the two replicas' version vectors,
    /// which distinguish an item or tag that a replica has removed from one that it has not yet received.
    pub fn merge(&mut self, other: &Self, own_version: &VersionVector, other_version: &VersionVector) {
        self.list.merge(&other.list, own_version, other_version);
        other.map.iter().for_each(|(key, entry)| self.put_if_newer(key, entry));
        for (tag, marks) in self.addition_ids_by_tag.iter_mut() {
            marks.retain(|mark| !other_version.contains(*mark) || other.tag_addition_ids(tag).contains(mark));
        }
        for (tag, marks) in other.addition_ids_by_tag.iter() {
            let mine = self.addition_ids_by_tag.entry(Arc::clone(tag)).or_default();
            mine.extend(marks.iter().filter(|mark| !own_version.contains(**mark)));
        }
        self.addition_ids_by_tag.retain(|_, marks| !marks.is_empty());
        for (device, count) in other.counter_by_device.iter() {
            let mine = self.counter_by_device.entry(*device).or_default();
            *mine = (*mine).max(*count);
        }
        self.edited = self.edited.max(other.edited);
    }

    pub fn tag_addition_ids(&self, tag: &str) -> &[ChangeId] {
        self.addition_ids_by_tag.get(tag).map(Vec::as_slice).unwrap_or_default()
    }

    pub fn tags(&self) -> impl Iterator<Item = &Arc<str>> {
        self.addition_ids_by_tag.keys()
    }

    pub fn counter_value(&self) -> u64 {
        self.counter_by_device.values().sum()
    }

    /// The sum of one device's increments.
    pub(super) fn counter_entry(&self, device: ActorId) -> u64 {
        self.counter_by_device.get(&device).copied().unwrap_or_default()
    }

    /// Returns the texts of the visible list items, in order.
    pub fn visible_list_item_texts(&self) -> Arc<[Arc<str>]> {
        self.list.in_list_order().filter_map(|(_, item)| item.visible_text().cloned()).collect()
    }

    /// Formats the visible contents on one line: `milk, tea; shop: corner; tags: party; count: 2`.
    pub fn format_contents(&self) -> String {
        let mut parts = vec![format_list(&self.visible_list_item_texts())];
        parts.extend(self.map.iter().map(|(key, entry)| format!("{key}: {}", entry.value)));
        parts.extend(self.tags().next().map(|_| format!("tags: {}", join_with(self.tags(), ", "))));
        parts.extend((self.counter_value() > 0).then(|| format!("count: {}", self.counter_value())));
        parts.join("; ")
    }
}

/// Formats a list as `milk, tea`, or as `nothing` if it is empty.
pub fn format_list(texts: &[Arc<str>]) -> String {
    if texts.is_empty() { "nothing".to_owned() } else { texts.join(", ") }
}
