//! A node's durable state: its keys, its hints for other nodes, its write counters and its view of the membership.
//!
//! A node applies each [`DiskRecord`] both to its disk and to its in-memory [`Durable`], so the two cannot drift apart.

use super::{ConflictResolution, MembershipView, VersionSet};
use sim::prelude::*;

pub type Key = Arc<str>;

/// One update to a node's durable state, as it is written to disk.
#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// Sets the versions that the node stores for `key`. If this node assigned the write's ID, `issued` is how many IDs it has
    /// now assigned for the key. That count is stored atomically with the versions.
    Keep { key: Key, entry: Arc<VersionSet>, issued: Option<u64> },
    /// Sets the hint (§4.6) that this node holds for `key` on behalf of the replica `owner`. Hints are stored apart from the
    /// node's own data. If this node assigned the write's ID, `issued` is how many IDs it has now assigned for the key.
    Hint { owner: ActorId, key: Key, entry: Arc<VersionSet>, issued: Option<u64> },
    /// Records that this node has now assigned `count` write IDs for `key`. It is used when the node coordinates a write but does
    /// not store the key.
    Issued { key: Key, count: u64 },
    /// Removes the node's entry for a key.
    Drop(Key),
    /// Removes the hint for this owner and key.
    DropHint(ActorId, Key),
    /// Sets the node's view of the membership.
    Members(MembershipView),
}

/// The versions that a node holds on behalf of unreachable replicas (hinted handoff), by intended replica and key.
pub type Hints = SortedMap<(ActorId, Key), Arc<VersionSet>>;

/// Everything that survives a crash. Clones share unchanged data.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Durable {
    pub entries: Arc<SortedMap<Key, Arc<VersionSet>>>,
    pub hints: Arc<Hints>,
    /// For each key, how many write IDs this node has assigned. Nodes assign IDs only under the injected bugs `non_idempotent_retries` and
    /// `no_dots`. The count is durable because a reused ID would merge two writes into one.
    pub issued: Arc<SortedMap<Key, u64>>,
    /// The node's view of the membership, or `None` until it first changes.
    pub members: Option<Arc<MembershipView>>,
}

impl Durable {
    pub fn apply(&mut self, write: &DiskRecord) {
        match write {
            DiskRecord::Keep { key, entry, issued } => {
                Arc::make_mut(&mut self.entries).insert(Arc::clone(key), Arc::clone(entry));
                self.set_write_counter(key, *issued);
            }
            DiskRecord::Hint { owner, key, entry, issued } => {
                Arc::make_mut(&mut self.hints).insert((*owner, Arc::clone(key)), Arc::clone(entry));
                self.set_write_counter(key, *issued);
            }
            DiskRecord::Issued { key, count } => self.set_write_counter(key, Some(*count)),
            DiskRecord::Drop(key) => _ = Arc::make_mut(&mut self.entries).remove(key),
            DiskRecord::DropHint(owner, key) => {
                _ = Arc::make_mut(&mut self.hints).remove(&(*owner, key.clone()))
            }
            DiskRecord::Members(members) => self.members = Some(Arc::new(members.clone())),
        }
    }

    fn set_write_counter(&mut self, key: &Key, new_counter: Option<u64>) {
        if let Some(count) = new_counter {
            Arc::make_mut(&mut self.issued).insert(Arc::clone(key), count);
        }
    }

    /// Returns the node's own entry for `key` merged with its hints for that key, which is its response to a read.
    pub fn versions_including_hints(&self, key: &Key, conflicts: ConflictResolution) -> VersionSet {
        let mut known = self.entries.get(key).map(|entry| VersionSet::clone(entry)).unwrap_or_default();
        for (_, entry) in self.hints_for_key(key) {
            known.merge(entry, conflicts);
        }
        known
    }

    /// Returns the node's own entry for `key` or, if `hint_owner` is set, the hint that it holds for that node.
    pub(super) fn own_or_hinted_versions(
        &self,
        key: &Key,
        hint_owner: Option<ActorId>,
    ) -> Option<&Arc<VersionSet>> {
        match hint_owner {
            None => self.entries.get(key),
            Some(owner) => self.hints.get(&(owner, Arc::clone(key))),
        }
    }

    /// Returns the versions of `key` that this node holds for hinted handoff, each set with the ID of the replica that it is
    /// meant for.
    pub fn hints_for_key<'a>(
        &'a self,
        key: &'a Key,
    ) -> impl Iterator<Item = (ActorId, &'a Arc<VersionSet>)> + 'a {
        let hints = self.hints.iter().filter(move |((_, hinted), _)| hinted == key);
        hints.map(|((owner, _), entry)| (*owner, entry))
    }
}

/// The default key, used when a command names none.
pub const DEFAULT_KEY: &str = "list";
