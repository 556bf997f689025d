//! Background repair: hinted handoff (§4.6), moving keys to their new owners after a membership change (§4.9), and anti-entropy
//! with Merkle trees (§4.7). It also purges expired tombstones, as Cassandra does.

use super::display::narrate;
use super::merkle_tree::{MerkleNode, MerkleTree};
use super::message::StoreReason;
use super::node::pick_round_robin;
use super::replica::StoreOptions;
use super::ring::key_ring_position;
use super::{Context, Fact, Key, Message, Node, RingRange, VersionSet};
use sim::prelude::*;

pub use super::in_flight::Handoff;

impl Node {
    // --- handoff ---

    /// Sends each hint to its owner, and each key that this node no longer owns to its current owners.
    pub(super) fn start_handoffs(&mut self, context: &mut Context<'_>) {
        for (owner, key) in self.durable.hints.keys().cloned().collect::<Vec<_>>() {
            let owners = self.replicas_of(&key, context);
            let recipients = if owners.contains(&owner) { vec![owner] } else { owners };
            self.hand_off(Some(owner), key, recipients, context);
        }
        for key in self.durable.entries.keys().cloned().collect::<Vec<_>>() {
            let owners = self.replicas_of(&key, context);
            if !owners.contains(&self.id) {
                self.hand_off(None, key, owners, context);
            }
        }
    }

    /// Sends this node's versions of `key` to the nodes in `to`, skipping those that have acknowledged them or are suspected of
    /// having failed. If `owner` is set, it sends the hint held for that replica instead of the node's own data.
    fn hand_off(&mut self, owner: Option<ActorId>, key: Key, to: Vec<ActorId>, context: &mut Context<'_>) {
        let Some(entry) = self.durable.own_or_hinted_versions(&key, owner).cloned() else { return };
        let handoff_key = (owner, Arc::clone(&key));
        let is_unchanged = |it: &Handoff| it.versions.has_same_versions(&entry) && it.recipients == to;
        if !self.active_handoffs.get(&handoff_key).is_some_and(is_unchanged) {
            let (message_id, versions) = (self.next_message_id(), Arc::clone(&entry));
            let mut unacked_recipients: SortedSet<ActorId> = to.iter().copied().collect();
            // If the hint's owner has left, this node may now own the key itself.
            if owner.is_some() && unacked_recipients.remove(&self.id) {
                self.store_if_merge_changes(&key, &entry, StoreOptions::default(), context);
                self.start_fsync(context);
            }
            let handoff = Handoff { message_id, versions, recipients: to, unacked_recipients };
            self.active_handoffs.insert(handoff_key.clone(), handoff);
        }
        let Some(handoff) = self.active_handoffs.get(&handoff_key) else { return };
        if handoff.unacked_recipients.is_empty() {
            return self.complete_handoff(owner, &key, context);
        }
        for node in handoff.unacked_recipients.iter().filter(|node| !self.suspected_peers.contains(node)) {
            let (id, key, entry) = (handoff.message_id, Arc::clone(&key), Arc::clone(&entry));
            let store = Message::Store { id, key, entry, hint: None, why: StoreReason::Handoff };
            self.send_after_sync(*node, store, context);
        }
    }

    /// Handles a recipient's acknowledgement of a handoff.
    pub(super) fn on_handoff_ack(&mut self, from: ActorId, message_id: u64, context: &mut Context<'_>) {
        let found = self.active_handoffs.iter_mut().find(|(_, it)| it.message_id == message_id);
        let Some(((hint_owner, key), transfer)) = found else { return };
        transfer.unacked_recipients.remove(&from);
        // This copy may be one of the W that a client relies on, so it stays until every recipient has stored
        // its own (§4.6).
        if transfer.unacked_recipients.is_empty() {
            let (hint_owner, key) = (*hint_owner, Arc::clone(key));
            self.complete_handoff(hint_owner, &key, context);
        }
    }

    /// Ends a handoff that every recipient has acknowledged, and deletes this node's copy of `key` (its hint for `hint_owner`, if
    /// set). The copy is kept if it changed during the handoff, or if it is not a hint and this node is a replica of the key
    /// again.
    fn complete_handoff(&mut self, hint_owner: Option<ActorId>, key: &Key, context: &mut Context<'_>) {
        let handoff = self.active_handoffs.remove(&(hint_owner, Arc::clone(key)));
        let Some(Handoff { versions, recipients, .. }) = handoff else { return };
        let owns_key_again = hint_owner.is_none() && self.replicas_of(key, context).contains(&self.id);
        let entry = self.durable.own_or_hinted_versions(key, hint_owner);
        if owns_key_again || entry.is_none_or(|entry| !entry.has_same_versions(&versions)) {
            return;
        }
        context.rule("handoff", narrate::handed_off(key, &recipients));
        self.remove_entry(hint_owner, key, context);
        self.start_fsync(context);
        let Some(owner) = hint_owner else {
            return context.report_fact(Fact::HandedOver { key: key.clone() });
        };
        let moved = !self.replicas_of(key, context).contains(&owner);
        context.report_fact(Fact::Delivered { owner, key: Arc::clone(key), moved });
    }

    // --- tombstones ---

    /// Purges the keys that have only tombstones older than the grace period. A replica that missed the deletion and returns
    /// later resurrects the value, because the others take it for a write that they missed.
    pub(super) fn purge_tombstones(&mut self, context: &mut Context<'_>) {
        let (grace, now) = (context.settings().gc_grace, context.wall_clock());
        if grace == Span::ZERO {
            return;
        }
        let is_old =
            |it: &VersionSet| it.is_deleted() && it.versions().iter().all(|it| it.stamp + grace <= now);
        let own = self.durable.entries.iter().map(|(key, entry)| (None, key, entry));
        let hinted = self.durable.hints.iter().map(|((owner, key), entry)| (Some(*owner), key, entry));
        let old = own.chain(hinted).filter(|(.., entry)| is_old(entry));
        let old: Vec<_> = old.map(|(owner, key, it)| (owner, key.clone(), it.combined_clock())).collect();
        if old.is_empty() {
            return;
        }
        for (hint_owner, key, knew) in old {
            self.remove_entry(hint_owner, &key, context);
            context.report_fact(Fact::Purged { key, knew });
        }
        self.start_fsync(context);
    }

    // --- anti-entropy ---

    /// Starts anti-entropy with the next member by sending the Merkle roots of all key ranges that both nodes own.
    pub(super) fn start_anti_entropy(&mut self, context: &mut Context<'_>) {
        if !self.members.contains(self.id) {
            return;
        }
        let others: Vec<ActorId> = self.members.iter().filter(|node| *node != self.id).collect();
        self.anti_entropy_round += 1;
        let peer = pick_round_robin(&others, self.anti_entropy_round);
        let Some(peer) = peer.filter(|peer| !self.suspected_peers.contains(peer)) else { return };
        let (tree, copies) = (MerkleTree::from_entries(&self.durable.entries), context.settings().n);
        // Hints can be lost, and read repair reaches only keys that are read, so replicas also compare their
        // data. Each key range has its own tree, because two nodes share only some ranges (§4.7).
        let shared = self.ring.token_ranges().filter(|arc| {
            let owners = self.ring.replicas_at(arc.upto, copies);
            owners.contains(&self.id) && owners.contains(&peer)
        });
        let branches: Arc<[MerkleNode]> = shared.map(|arc| tree.node_for_range(arc, 0)).collect();
        if !branches.is_empty() {
            context.send(peer, Message::Compare { branches });
        }
    }

    /// Compares a peer's Merkle tree nodes (`branches`) with the local tree, and replies about those that differ. For an inner
    /// node it sends the children's hashes, and for a leaf the keys and versions in its range. Versions are sent only once
    /// durable, because one that is sent and then lost in a crash could have its ID reused.
    pub(super) fn on_merkle_hashes(
        &mut self,
        from: ActorId,
        branches: &[MerkleNode],
        context: &mut Context<'_>,
    ) {
        // Equal hashes mean equal subtrees, so replicas that agree exchange nothing but their roots (§4.7).
        let (below, ranges) = MerkleTree::from_entries(&self.durable.entries).find_differences(branches);
        if !below.is_empty() {
            context.send(from, Message::Compare { branches: below.into() });
        }
        if !ranges.is_empty() {
            context.report_fact(Fact::Differs { node: from, parts: ranges.len() as u64 });
            context.rule("anti-entropy", narrate::sends_keys(from));
            let entries = self.entries_in_ranges(&ranges).collect();
            let exchange = Message::Exchange { parts: ranges.into(), entries, answers: false };
            self.send_after_sync(from, exchange, context);
        }
    }

    fn entries_in_ranges(&self, ranges: &[RingRange]) -> impl Iterator<Item = (Key, Arc<VersionSet>)> {
        let is_in_ranges = move |position| ranges.iter().any(|part| part.contains(position));
        let held = self.durable.entries.iter().filter(move |(key, _)| is_in_ranges(key_ring_position(key)));
        held.map(|(key, entry)| (Arc::clone(key), Arc::clone(entry)))
    }

    /// Handles an anti-entropy `Exchange` message by merging the peer's entries. Unless the message is itself a response, replies
    /// with the entries that the peer lacks.
    pub(super) fn on_anti_entropy_exchange(
        &mut self,
        from: ActorId,
        message: &Message,
        context: &mut Context<'_>,
    ) {
        let Message::Exchange { parts: ranges, entries, answers: is_response } = message else { return };
        let mut changed = false;
        for (key, entry) in entries.iter() {
            self.explain_missing_tombstone(from, "anti-entropy", key, entry, context);
            changed |= self.store_if_merge_changes(key, entry, StoreOptions::default(), context);
        }
        if changed {
            self.start_fsync(context);
        }
        if *is_response {
            return;
        }
        // A hash shows that two replicas differ, but not which is stale, so versions travel both ways.
        let is_missing = |(key, entry): &(Key, Arc<VersionSet>)| {
            !entries.iter().any(|(theirs, other)| theirs == key && other.has_same_versions(entry))
        };
        let lacks: Arc<[_]> = self.entries_in_ranges(ranges).filter(is_missing).collect();
        if !lacks.is_empty() {
            let exchange = Message::Exchange { parts: Arc::clone(ranges), entries: lacks, answers: true };
            self.send_after_sync(from, exchange, context);
        }
    }

    /// Records the handoffs that the `no_repair` pothole leaves out.
    pub(super) fn explain_skipped_handoffs(&self, context: &mut Context<'_>) {
        if !context.is_replaying_for_explanation() {
            return;
        }
        for (owner, key) in self.durable.hints.keys() {
            context.rule("handoff", narrate::keeps_hint(key, *owner));
            context.concerns(&(owner, key));
        }
        for key in self.durable.entries.keys() {
            let owners = self.replicas_of(key, context);
            if !owners.contains(&self.id) {
                context.rule("handoff", narrate::keeps_key(key, &owners));
                context.concerns(key);
            }
        }
    }
}
