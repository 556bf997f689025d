//! The replica's side of a node. It merges incoming versions into its store, and acknowledges them only once they are durable.

use super::display::narrate;
use super::{Context, DiskRecord, Fact, Key, Message, Node, VectorClock, VersionSet};
use sim::prelude::*;

/// Options for storing a key's versions on a node. They say whether to store them as a hint, and whether to update the node's
/// count of assigned write IDs in the same disk write.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct StoreOptions {
    /// If set, the entry is stored as a hint for this owner.
    pub hint_owner: Option<ActorId>,
    /// How many write IDs the node has assigned for the key, including this write's. `None` unless the node assigned this write's
    /// ID.
    pub new_write_counter: Option<u64>,
}

impl Node {
    /// Merges `entry` into the stored entry or hint for `key`. Returns true if that changed it.
    pub(super) fn store_if_merge_changes(
        &mut self,
        key: &Key,
        entry: &VersionSet,
        options: StoreOptions,
        context: &mut Context<'_>,
    ) -> bool {
        let current = self.durable.own_or_hinted_versions(key, options.hint_owner);
        let mut merged = current.map(|entry| VersionSet::clone(entry)).unwrap_or_default();
        let (conflicts, potholes) = (context.settings().conflicts, context.settings().potholes);
        // Versions arrive late, twice and out of order, so overwriting would lose writes. With vector clocks,
        // merging drops a version only if another descends from it (syntactic reconciliation, §4.4).
        let changed = merged.merge(entry, conflicts);
        if let Some(current) = current.filter(|current| !current.has_same_versions(entry)) {
            context.rule("store", narrate::merges(current, entry, &merged, conflicts));
            context.concerns(&(key, current, entry));
        }
        // Pothole: the acknowledgement will not wait for this write (see `fsync_to_await`).
        if changed && potholes.ack_before_fsync {
            context.rule("store", narrate::skips_fsync(key, entry));
            context.concerns(&(key, entry));
        }
        if !changed && options.new_write_counter.is_none() {
            return false;
        }
        // A deletion is stored as a tombstone, so that it can supersede the value on a replica that missed
        // it.
        // Pothole: the key is removed entirely, and that replica later brings the value back.
        let skips_tombstone = potholes.no_tombstones && merged.is_deleted();
        let knew = if skips_tombstone { merged.combined_clock() } else { VectorClock::new() };
        let (key, entry, issued) = (Arc::clone(key), Arc::new(merged), options.new_write_counter);
        let text = entry.to_string().into();
        // Hints are stored separately, so that the node can find them and hand them off (§4.6).
        if let Some(owner) = options.hint_owner {
            self.apply_and_persist(DiskRecord::Hint { owner, key: key.clone(), entry, issued }, context);
            context.report_fact(Fact::Hinted { owner, key: Arc::clone(&key), text });
            self.report_hint_count(context);
        } else {
            self.apply_and_persist(DiskRecord::Keep { key: Arc::clone(&key), entry, issued }, context);
            context.report_fact(Fact::Stored { key: Arc::clone(&key), text });
        }
        if skips_tombstone {
            context.rule("store", narrate::skips_tombstone(&key, options.hint_owner));
            context.concerns(&key);
            self.remove_entry(options.hint_owner, &key, context);
            context.report_fact(Fact::Purged { key, knew });
        }
        changed
    }

    /// Removes the node's own entry for `key` or, if `hint_owner` is set, its hint for that owner.
    pub(super) fn remove_entry(&mut self, hint_owner: Option<ActorId>, key: &Key, context: &mut Context<'_>) {
        let key = Arc::clone(key);
        let Some(owner) = hint_owner else { return self.apply_and_persist(DiskRecord::Drop(key), context) };
        self.apply_and_persist(DiskRecord::DropHint(owner, key), context);
        self.report_hint_count(context);
    }

    /// Stores an entry and acknowledges it once it is durable, even if the node already had it.
    ///
    /// The acknowledgement commits this node to keeping the entry, so it cancels any handoff of that key. Otherwise two nodes
    /// that are handing the key to each other could both drop it.
    pub(super) fn on_store_request(&mut self, from: ActorId, message: &Message, context: &mut Context<'_>) {
        let Message::Store { id: message_id, key, entry, hint: hint_owner, why } = message else { return };
        let hint_owner = hint_owner.filter(|owner| *owner != self.id);
        self.active_handoffs.remove(&(hint_owner, Arc::clone(key)));
        let options = StoreOptions { hint_owner, new_write_counter: None };
        self.explain_missing_tombstone(from, narrate::route(*why), key, entry, context);
        if self.store_if_merge_changes(key, entry, options, context) {
            self.start_fsync(context);
        }
        self.send_after_sync(from, Message::Ack { id: *message_id }, context);
    }

    /// Responds with the node's versions of `key` once they are durable, so that a reader never sees data that a crash could
    /// lose.
    pub(super) fn on_fetch(&mut self, from: ActorId, id: u64, key: Key, context: &mut Context<'_>) {
        let entry = Arc::new(self.durable.versions_including_hints(&key, context.settings().conflicts));
        context.rule("quorum", narrate::reads(&key, &entry));
        self.send_after_sync(from, Message::FetchResponse { id, key, entry }, context);
    }

    /// With `no_tombstones`, records that nothing stops the node from taking `entry`, which may have been deleted, for a new write.
    /// `route` names the mechanism that delivered it.
    pub(super) fn explain_missing_tombstone(
        &self,
        from: ActorId,
        route: &str,
        key: &Key,
        entry: &VersionSet,
        context: &mut Context<'_>,
    ) {
        if context.settings().potholes.no_tombstones
            && !entry.is_deleted()
            && !self.durable.entries.contains_key(key)
        {
            context.rule("store", narrate::accepts_as_new(from, route, key, entry));
            context.concerns(&(from, key, entry));
        }
    }

    fn report_hint_count(&self, context: &mut Context<'_>) {
        context.report_fact(Fact::Hints { count: self.durable.hints.len() as u64 });
    }
}
