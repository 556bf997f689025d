//! A device. It applies its user's edits immediately, even while offline, and syncs with the other devices when it can.

use super::change::{Change, ChangeId, ChildSide, Edit, TreePosition, VersionVector};
use super::message::{DeviceResponse, InsertPosition, Message, UserRequest};
use super::replica::MergeStrategy::{LastModifiedWins, UnionIgnoringDeletes, UnionRespectingDeletes};
use super::replica::{DiskRecord, DocumentSnapshot, Replica};
use super::{Context, Event, Fact, Settings, Timer, explain};
use sim::prelude::*;

type Snapshot = Arc<DocumentSnapshot>;

/// The maximum number of list items, including tombstones.
const MAX_LIST_ITEMS: u64 = 400;
/// The maximum number of changes in one message, and in the causal delivery buffer.
pub const MAX_CHANGES_PER_BATCH: usize = 100;

/// What another device has reported from its durable state: the changes that it has applied, and the changes that it knows to be
/// stable (applied by every device).
#[derive(Clone, Copy, Debug, Default, Serialize)]
struct PeerState {
    applied_changes: VersionVector,
    stable_changes: VersionVector,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Device {
    replica: Replica,
    unsynced_writes: UnsyncedWrites,
    peers: SortedMap<ActorId, PeerState>,
    /// Changes buffered until their causal dependencies arrive.
    buffered_changes: Vec<Arc<Change>>,
    /// Two periodic samples of this device's version vector: `(latest sample, when it was taken, previous sample)`. They are used
    /// to expire tombstones by age. A deletion in the previous sample is old enough for its tombstone to expire.
    samples_for_tombstone_expiry: (VersionVector, Time, VersionVector),
}

impl Device {
    pub fn start(durable: &Replica, context: &mut Context<'_>) -> Self {
        let peers = context.settings().device_ids().filter(|other| *other != context.me());
        let peers = peers.map(|other| (other, PeerState::default())).collect();
        context.set_timer(Timer::Sync, context.settings().sync_interval);
        let samples_for_tombstone_expiry = (Default::default(), context.monotonic_time(), Default::default());
        if context.settings().potholes.send_before_durable {
            let next = ChangeId::new(context.me(), durable.have.sequence_of(context.me()) + 1);
            context.rule("sync", || {
                format!("finds no change {next} on its disk, so its next edit will get that ID")
            });
            context.concerns(&next);
        }
        Self { replica: durable.clone(), peers, samples_for_tombstone_expiry, ..Self::default() }
    }

    pub fn replica(&self) -> &Replica {
        &self.replica
    }

    /// Returns how many of this device's changes no other device is known to have.
    pub fn unreplicated_change_count(&self) -> u64 {
        let elsewhere = self.peers.values().map(|peer| &peer.applied_changes);
        self.replica
            .have
            .count_changes_not_in(&elsewhere.fold(VersionVector::default(), VersionVector::union))
    }

    /// The devices that share the document, including this one.
    pub(super) fn device_ids(&self) -> Vec<ActorId> {
        node_ids(1, self.peers.len() as u16 + 1)
    }

    pub fn buffered_change_count(&self) -> u64 {
        self.buffered_changes.len() as u64
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => match message {
                Message::Request { number, ask } => self.on_request(from, number, &ask, context),
                Message::Changes { changes } => self.on_changes(from, &changes, context),
                Message::VersionVector { have, closed, wants } => {
                    let peer = self.peers.entry(from).or_default();
                    peer.applied_changes = peer.applied_changes.union(&have);
                    peer.stable_changes = peer.stable_changes.union(&closed);
                    if wants {
                        self.send_missing_changes(from, &have, context);
                    }
                }
                Message::File { file, wants } => self.on_snapshot(from, file, wants, context),
                Message::Reply { .. } => {}
            },
            Event::Timer(Timer::Sync) => {
                self.garbage_collect_tombstones(context);
                let wants_reply = !context.settings().potholes.send_once;
                context.rule("sync", || self.describe_sync(wants_reply));
                self.peers.keys().for_each(|other| self.send_version_vector(*other, wants_reply, context));
                context.set_timer(Timer::Sync, context.settings().sync_interval);
            }
            Event::Synced(sync) => self.unsynced_writes.on_synced(sync),
            Event::Timer(_) | Event::LabCommand { .. } | Event::DiskFailed { .. } => {}
        }
    }

    // --- user requests ---

    fn on_request(&mut self, from: ActorId, number: u64, request: &UserRequest, context: &mut Context<'_>) {
        if *request != UserRequest::Read {
            self.execute_unless_duplicate(number, request, context);
        }
        let list = self.replica.document.visible_list_item_texts();
        let answer = match request {
            UserRequest::Read => DeviceResponse::Shows { list },
            _ if self.replica.full => DeviceResponse::Full { list },
            _ => DeviceResponse::Done { list },
        };
        self.send_after_sync(from, Message::Reply { number, answer }, context);
    }

    /// Executes the user's request `ask`, unless this device has already executed that request or a later one. `request_id` is
    /// persisted even if the request changes nothing, so that a retry stays a no-op. Otherwise a retry could delete an item added
    /// in the meantime, or add an item after the user was told that the list is full.
    fn execute_unless_duplicate(&mut self, request_id: u64, ask: &UserRequest, context: &mut Context<'_>) {
        let (latest, list) = (self.replica.request, &self.replica.document.list);
        if request_id <= latest {
            context.rule("edit", || {
                format!("does not execute request {request_id} again, because it has already executed request {latest}")
            });
            return context.report_fact(Fact::DuplicateDetected { number: request_id });
        }
        let full = matches!(ask, UserRequest::Add { .. }) && list.len() >= MAX_LIST_ITEMS;
        match self.edit_for_request(ask, context).filter(|_| !full) {
            Some(edit) => self.make_local_change(edit, request_id, context),
            None => self.apply_and_persist(DiskRecord::Heard { request: request_id, full }, context),
        }
    }

    /// Returns the edit that `request` calls for, or `None` if it would change nothing.
    fn edit_for_request(&self, request: &UserRequest, context: &mut Context<'_>) -> Option<Edit> {
        let document = &self.replica.document;
        match request {
            UserRequest::Read => None,
            UserRequest::Add { text, at } => Some(self.build_insert_edit(text, at, context)),
            UserRequest::Delete { text } => {
                let (item, _) = document.list.visible_items().into_iter().find(|(_, it)| it.text == *text)?;
                Some(Edit::Delete { item, text: Arc::clone(text) })
            }
            UserRequest::Put { key, value } => {
                let by_wall = context.settings().potholes.winner_by_wall_clock;
                let stamp = if by_wall { context.wall_clock().0 } else { self.replica.time + 1 };
                Some(Edit::Put { key: Arc::clone(key), value: Arc::clone(value), stamp })
            }
            UserRequest::Tag { tag } => Some(Edit::Tag { tag: Arc::clone(tag) }),
            UserRequest::Untag { tag } => {
                let marks = document.tag_addition_ids(tag);
                (!marks.is_empty()).then(|| Edit::Untag { tag: Arc::clone(tag), marks: marks.into() })
            }
            UserRequest::Count { by } => Some(Edit::Count { by: *by }),
        }
    }

    fn build_insert_edit(&self, text: &Arc<str>, at: &InsertPosition, context: &mut Context<'_>) -> Edit {
        let list = &self.replica.document.list;
        let shown = list.visible_items();
        let index_of = |text: &Arc<str>| shown.iter().position(|(_, item)| item.text == *text);
        let index = match at {
            InsertPosition::Start => 0,
            InsertPosition::End => shown.len(),
            InsertPosition::After(text) => index_of(text).map_or(shown.len(), |index| index + 1),
        };
        let behind = index.checked_sub(1).and_then(|position| shown.get(position)).map(|(id, _)| *id);
        let before = shown.get(index).map(|(id, _)| *id);
        let typed = self.replica.typed.filter(|typed| typed.device() == context.me());
        let spot = if context.settings().potholes.insert_newest_first {
            TreePosition { parent: behind, side: ChildSide::Right, newest_first: true }
        } else {
            list.position_after(behind, &self.replica.closed)
        };
        let goes_on = typed.is_some() && (typed == behind || typed == before);
        Edit::Insert { text: Arc::clone(text), spot, goes_on }
    }

    /// Creates a local change: assigns its ID, writes it to disk, and sends it to the other devices.
    fn make_local_change(&mut self, edit: Edit, request_id: u64, context: &mut Context<'_>) {
        let (me, seen) = (context.me(), self.replica.have);
        let (id, time) = (ChangeId::new(me, seen.sequence_of(me) + 1), self.replica.time + 1);
        let change =
            Arc::new(Change { id, seen, time, wall: context.wall_clock(), request: request_id, edit });
        let sends_before_fsync = context.settings().potholes.send_before_durable;
        context.rule("edit", || {
            let when = if sends_before_fsync { "before" } else { "once" };
            format!("applies “{}” as change {id}, and sends it {when} it is durable", change.edit.label())
        });
        context.concerns(&(change.id, &change.edit));
        explain::explain_merge(&self.replica.document, &change, context);
        if context.is_replaying_for_explanation()
            && context.settings().potholes.expire_tombstones
            && let Some(text) = self.describe_unexpired_parent(&change.edit, context.monotonic_time())
        {
            context.rule("list", || text);
            context.concerns(&(change.id, &change.edit));
        }
        self.apply_and_persist(DiskRecord::Make(Arc::clone(&change)), context);
        context.report_fact(Fact::Makes { change, has: self.replica.have.change_count() });
        // Assume that the others have the earlier changes or will receive them. If not, they request them.
        self.peers.keys().for_each(|other| self.send_missing_changes(*other, &seen, context));
    }

    fn apply_and_persist(&mut self, write: DiskRecord, context: &mut Context<'_>) {
        self.replica.apply(&write);
        self.unsynced_writes.write_and_sync(write, context);
    }

    fn send_after_sync(&self, to: ActorId, message: Message, context: &mut Context<'_>) {
        let waits_for_disk = !context.settings().potholes.send_before_durable;
        context.send_when_synced(self.unsynced_writes.pending_sync().filter(|_| waits_for_disk), to, message);
    }

    // --- syncing with other devices ---

    fn describe_sync(&self, requests_changes: bool) -> String {
        let have = &self.replica.have;
        let known = self.peers.values().map(|peer| &peer.applied_changes).fold(*have, VersionVector::union);
        let request = match explain::list_missing_changes(&known, have) {
            _ if requests_changes => ", and requests the changes that it lacks",
            Some(missing) => &format!(", but does not request {missing}, which it lacks"),
            None => "",
        };
        let changes = pluralize(have.change_count(), "change");
        format!("sends the other devices its version vector, which covers {changes}{request}")
    }

    fn send_version_vector(&self, to: ActorId, wants_reply: bool, context: &mut Context<'_>) {
        let Replica { have, closed, .. } = self.replica;
        self.send_after_sync(to, Message::VersionVector { have, closed, wants: wants_reply }, context);
    }

    /// Sends a device the changes that its version vector `peer_version` lacks, or the full document if they are no longer in the log.
    fn send_missing_changes(&self, to: ActorId, peer_version: &VersionVector, context: &mut Context<'_>) {
        if peer_version.dominates(&self.replica.have) {
            return;
        }
        let by_file = context.settings().potholes.newest_file_wins;
        let message = match self.replica.changes_missing_from(peer_version, MAX_CHANGES_PER_BATCH) {
            Some(changes) if !by_file => Message::Changes { changes },
            _ => Message::File { file: self.replica.snapshot().into(), wants: !by_file },
        };
        context.rule("send-missing", || match &message {
            Message::Changes { changes } => {
                format!("sends {to} {} that it may lack", pluralize(changes.len() as u64, "change"))
            }
            _ if by_file => format!("sends {to} the full document"),
            _ => format!(
                "sends {to} the full document, because its log no longer has the changes that {to} lacks"
            ),
        });
        context.concerns(&to);
        self.send_after_sync(to, message, context);
    }

    fn on_changes(&mut self, from: ActorId, changes: &[Arc<Change>], context: &mut Context<'_>) {
        let at_once = context.settings().potholes.no_causal_delivery;
        // The sender of a change has stored both the change and its causal dependencies.
        let peer = self.peers.entry(from).or_default();
        for change in changes {
            peer.applied_changes = peer.applied_changes.union(&change.seen);
            peer.applied_changes.mark_included(change.id);
        }
        let already_buffered: Vec<ChangeId> = self.buffered_changes.iter().map(|change| change.id).collect();
        self.buffered_changes.extend(changes.iter().cloned());
        loop {
            let before = self.replica.have;
            for change in std::mem::take(&mut self.buffered_changes) {
                let (have, buffer) = (&self.replica.have, &mut self.buffered_changes);
                if have.contains(change.id) {
                    if context.is_replaying_for_explanation()
                        && let Some(known) = self.replica.conflicting_change(&change)
                    {
                        context.rule("deliver", || { let (id, new, old) = (change.id, change.edit.label(), known.edit.label());
format!("ignores “{new}” as a duplicate, because it already has “{old}” as change {id}") });
                        context.concerns(&(change.id, &change.edit));
                    }
                    continue;
                }
                if have.contains(change.id.previous()) && (at_once || have.dominates(&change.seen)) {
                    explain::explain_delivery(have, &change, true, context);
                    explain::explain_merge(&self.replica.document, &change, context);
                    self.apply_and_persist(DiskRecord::Take(Arc::clone(&change)), context);
                    context.report_fact(Fact::Takes { change, has: self.replica.have.change_count() });
                } else if buffer.len() < MAX_CHANGES_PER_BATCH && !buffer.contains(&change) {
                    buffer.push(change);
                }
            }
            if self.replica.have == before {
                break;
            }
        }
        for change in self.buffered_changes.iter().filter(|change| !already_buffered.contains(&change.id)) {
            context.report_fact(Fact::Buffered { change: Arc::clone(change) });
            explain::explain_delivery(&self.replica.have, change, false, context);
        }
        self.send_version_vector(from, changes.len() == MAX_CHANGES_PER_BATCH, context);
    }

    /// Merges `theirs`, the full document of device `from`, into this device's document. It normally ignores the snapshot if the
    /// missing changes can still be fetched one by one. After a merge, it replies with the resulting document if `wants_reply` is
    /// true, and otherwise with this device's version vector.
    fn on_snapshot(&mut self, from: ActorId, theirs: Snapshot, wants_reply: bool, context: &mut Context<'_>) {
        let (potholes, replica) = (context.settings().potholes, &self.replica);
        let (how, is_needed) = match (potholes.newest_file_wins, potholes.expire_tombstones) {
            (true, _) => (LastModifiedWins, !replica.have.dominates(&theirs.have)),
            (_, true) => (UnionIgnoringDeletes, true),
            // The snapshot is not needed while the missing changes are still available individually.
            _ => (UnionRespectingDeletes, !replica.have.dominates(&theirs.gone)),
        };
        if !is_needed {
            return;
        }
        let replaced = how == LastModifiedWins && theirs.document.edited > replica.document.edited;
        context.rule("full-document", || match how {
            LastModifiedWins => {
                let (kept, discarded) = if replaced { (&theirs.have, &replica.have) } else { (&replica.have, &theirs.have) };
                let lost = explain::list_missing_changes(discarded, kept);
                let lapse = lost.map_or(String::new(), |lost| format!(", although only the discarded copy has {lost}"));
                let (theirs, own) = (theirs.document.edited.0, replica.document.edited.0);
                let margin = match (theirs == own, theirs.to_string() == own.to_string()) {
                    (true, _) => "; the device ID breaks the tie",
                    (_, true) => "; the discarded copy is older by less than 1 ms",
                    _ => "",
                };
                let decision = if replaced { "overwrites its own copy with" } else { "keeps its own copy and discards" };
                format!("{decision} {from}'s, comparing only their modification times (its own: {own}; {from}'s: {theirs}{margin}){lapse}")
            }
            UnionIgnoringDeletes => explain::describe_union(replica, from, &theirs),
            UnionRespectingDeletes => format!("merges {from}'s copy, because the changes that it lacks are no longer in {from}'s log"),
        });
        context.concerns(&from);
        self.apply_and_persist(DiskRecord::Merge(theirs, how), context);
        context.report_fact(Fact::Copied { from, replaced });
        if wants_reply {
            let file = self.replica.snapshot().into();
            self.send_after_sync(from, Message::File { file, wants: false }, context);
        } else {
            self.send_version_vector(from, false, context);
        }
    }

    // --- tombstone garbage collection ---

    /// Garbage-collects tombstones in two phases. First it marks as stable the changes that every device has applied. Then it
    /// removes the tombstones whose deletion every device has reported as stable.
    fn garbage_collect_tombstones(&mut self, context: &mut Context<'_>) {
        let early = context.settings().potholes.expire_tombstones;
        let (closed, stable_everywhere) = if early {
            let old =
                self.refresh_changes_past_tombstone_lifetime(context.settings(), context.monotonic_time());
            (old, old)
        } else {
            let (Replica { have, closed, .. }, peers) = (&self.replica, || self.peers.values());
            let all = peers().fold(*have, |all, peer| all.intersection(&peer.applied_changes));
            // Any child that a device attached to the tombstone before reporting it stable must have arrived here.
            let is_here = peers().all(|peer| have.dominates(&peer.applied_changes));
            let stable = peers().fold(*closed, |all, peer| all.intersection(&peer.stable_changes));
            (all, if is_here { stable } else { VersionVector::default() })
        };
        if !self.replica.closed.dominates(&closed) {
            self.apply_and_persist(DiskRecord::Close(closed), context);
        }
        if !self.replica.document.list.removable_tombstones(&stable_everywhere).is_empty() {
            context.rule("collect", || {
                let list = &self.replica.document.list;
                let mut after = list.clone();
                after.remove_tombstones(&stable_everywhere);
                let gone = list.in_list_order().filter(|(id, _)| after.get(*id).is_none());
                let items = join_as_prose_list(gone.map(|(_, item)| format!("“{}”", item.text)));
                let noun = if list.len() - after.len() == 1 { "tombstone" } else { "tombstones" };
                let stable = "because every device has confirmed that the deletion is stable";
                if !early {
                    return format!("discards the {noun} of {items}, {stable}");
                }
                format!("discards the {noun} of {items}, based on age alone, without waiting for every device to confirm")
            });
            let before = self.replica.document.list.len();
            self.apply_and_persist(DiskRecord::Drop(stable_everywhere), context);
            let count = before - self.replica.document.list.len();
            context.report_fact(Fact::Collected { count, early });
        }
    }

    /// If `edit` attaches an item to a tombstone, says why that tombstone has not expired on this device.
    fn describe_unexpired_parent(&self, edit: &Edit, now: Time) -> Option<String> {
        let Edit::Insert { text, spot, .. } = edit else { return None };
        let parent = self.replica.document.list.get(spot.parent?)?;
        let deletion = parent.first_deleting_change()?;
        let when = self.replica.logged_change(deletion).map(|it| format!(" at {} by its clock", it.wall));
        let (sample, sampled_at, _) = self.samples_for_tombstone_expiry;
        let checks = match sample.contains(deletion) {
            true => format!("only its latest expiry check, {} ago,", now.since(sampled_at).rounded()),
            false => "none of its expiry checks".to_owned(),
        };
        let origin =
            format!("“{}”, which {} deleted{}", parent.text, deletion.device(), when.unwrap_or_default());
        Some(format!("attaches “{text}” to the tombstone {origin}; {checks} has seen that deletion"))
    }

    /// Returns the changes that this device has held for at least the tombstone lifetime, `settings.forget_after`. Their age is
    /// estimated from samples of the device's version vector. This call takes a new sample if the last one is a lifetime old.
    fn refresh_changes_past_tombstone_lifetime(&mut self, settings: &Settings, now: Time) -> VersionVector {
        let (last, since, _) = self.samples_for_tombstone_expiry;
        if now.since(since) >= settings.tombstone_ttl {
            self.samples_for_tombstone_expiry = (self.replica.have, now, last);
        }
        self.samples_for_tombstone_expiry.2
    }
}
