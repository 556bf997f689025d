//! Checks the invariants during a run, using facts and the node state that they refer to.
//!
//! For each key, [`Monitor`] tracks what every node holds, what was acknowledged and what was read, all as clocks (sets of write
//! IDs). A write survives as long as some node's clock contains it. The owners have converged when each of their clocks contains
//! every write that any node has. A read is fresh if its clock covers the writes acknowledged before it began. Only IDs are
//! compared, never values, so retries and equal values cause no confusion. Clones of the monitor share unchanged state.

use super::replaced_values::{AckedOverwrite, OverwrittenValueTracker};
use crate::dynamo::Invariant::*;
use crate::dynamo::ResponseVersionInfo::{Saw, Wrote};
use crate::dynamo::node::ring_from_members;
use crate::dynamo::ring::key_ring_position;
use crate::dynamo::{Actor, ConflictResolution, Dot, DynamoLab, Fact, Invariant, Key, MembershipView, Node};
use crate::dynamo::{QuorumGuarantees, Ring, Settings, VectorClock, VersionSet};
use sim::prelude::*;
use sim::protocol::MonitorEvent;
use smallvec::SmallVec;

/// The monitor's record of which writes to one key a single node stores or has seen.
#[derive(Clone, Debug, Default)]
struct ReplicaState {
    /// The IDs of the versions of the key that the node stores, not counting hints, and of all the writes that they superseded.
    stored_clock: VectorClock,
    /// The IDs of the versions of the key that the node currently stores, not counting hints.
    stored_version_dots: SmallVec<Dot, 2>,
    /// The versions of the key that the node holds as hints, and all the writes that they superseded.
    hints_clock: VectorClock,
    /// The IDs of the versions of the key that the node holds as hints for other nodes.
    hint_dots: SmallVec<Dot, 2>,
    /// The writes that the node has stored or seen superseded, used to detect resurrected versions. A version is resurrected if
    /// it leaves `stored_version_dots` and later reappears there. The set is reset when the node restarts or hands off the key.
    writes_seen_since_restart: VectorClock,
}

/// Everything that the monitor tracks for one key.
#[derive(Clone, Debug, Default)]
struct TrackedKeyState {
    replica_states: SortedMap<ActorId, ReplicaState>,
    /// The writes that were acknowledged to a client.
    acked_writes: VectorClock,
    /// Each client's latest acknowledged write and the label of its request, which names the write if it is lost.
    latest_acks: SortedMap<ActorId, (Dot, Arc<str>)>,
    /// The writes that completed reads have returned, and those that the returned versions supersede.
    writes_seen_by_reads: VectorClock,
    /// The writes that a new version recorded as superseded although its client had never read them. If such a write is
    /// acknowledged, that is a lost update.
    blindly_overwritten_writes: VectorClock,
    /// The latest version that superseded such a write.
    last_blind_write: Option<Dot>,
    /// The deletions whose tombstones were purged, and the writes that they deleted. These are meant to disappear, so their
    /// absence is not data loss, but their reappearance is a violation.
    purged_writes: VectorClock,
    /// The execution time of the latest deletion whose tombstone has been purged. Under last-write-wins, that deletion superseded
    /// all earlier writes, so their absence is not data loss. It is unused if conflicts are not resolved by timestamp.
    latest_purged_deletion_at: Time,
    /// The first and last time at which a coordinator executed each write. They differ if the write was retried, which may give
    /// it a new timestamp. It is filled only if conflicts are resolved by timestamp.
    attempt_time_range_by_write: SortedMap<Dot, (Time, Time)>,
    /// Every write that any node has ever stored.
    ever_stored_writes: VectorClock,
    /// The writes that a coordinator has executed.
    writes_executed_by_coordinators: VectorClock,
    /// The values that clients have overwritten or deleted.
    overwritten_values: OverwrittenValueTracker,
}

impl TrackedKeyState {
    /// The entry of `latest_acks` for the write `dot`.
    fn latest_ack_of(&self, dot: Dot) -> Option<(&ActorId, &(Dot, Arc<str>))> {
        self.latest_acks.iter().find(|(_, (acked, _))| *acked == dot)
    }

    /// Returns the IDs of the writes to this key that have not been lost. These are the versions that any node stores, as a
    /// replica or as a hint, and the writes that those versions supersede.
    fn writes_held_anywhere(&self) -> VectorClock {
        let mut held = VectorClock::new();
        for node in self.replica_states.values() {
            held.merge(&node.stored_clock);
            held.merge(&node.hints_clock);
        }
        held
    }

    /// Returns the IDs of the versions that some node currently stores, as a replica or as a hint. Unlike `writes_held_anywhere`,
    /// it leaves out the older writes that appear only in those versions' causal contexts.
    fn currently_stored_dots(&self) -> impl Iterator<Item = &Dot> {
        self.replica_states.values().flat_map(|node| node.stored_version_dots.iter().chain(&node.hint_dots))
    }
}

/// A read in progress, with the writes that had been acknowledged or returned by other reads when it began. Its result is checked
/// against them.
#[derive(Clone, Debug)]
struct PendingRead {
    started_at: Time,
    writes_acked_before_read: VectorClock,
    writes_seen_by_earlier_reads: VectorClock,
}

/// A node's ID, and its state if it is up.
type NodeWithStateIfUp<'a> = (ActorId, Option<&'a Node>);

/// What a read returned: its vector clock and its values.
type ReadResult<'a> = (&'a VectorClock, &'a [Arc<str>]);

#[derive(Clone, Debug, Default)]
pub struct Monitor {
    key_histories: Arc<SortedMap<Key, Arc<TrackedKeyState>>>,
    pending_reads: SortedMap<ActorId, (Key, PendingRead)>,
    /// Each node's current view of the membership. A view is replaced when its node restarts, so a join or leave that the node
    /// lost in a crash is dropped.
    membership_views: Arc<SortedMap<ActorId, MembershipView>>,
    /// The membership that results from merging every node's view.
    merged_membership: MembershipView,
    ring: Ring,
    replication_factor: u16,
    tokens_per_node: u16,
    /// The read guarantees that are still checked. A guarantee is dropped for the rest of the run as soon as a client gets a
    /// response under settings that do not provide it.
    guarantees: QuorumGuarantees,
    /// True if conflicts are resolved by timestamp. The checks then assume that the nodes' wall clocks are correct.
    uses_last_write_wins: bool,
    /// True if replicas keep all concurrent versions (siblings), but a read returns only the one with the highest timestamp.
    reads_return_only_newest_sibling: bool,
    /// True if deleted values are guaranteed to stay deleted.
    guarantees_permanent_deletions: bool,
    /// True while there has been no fault and no membership change.
    is_fault_free: bool,
    /// The time within which each key's replicas must converge after all faults have healed, or `None` if convergence is not
    /// guaranteed.
    convergence_time_bound: Option<Span>,
    /// True while no fault is active.
    are_all_faults_healed: bool,
    /// Convergence is not checked before this time, so that replicas can catch up after faults heal or the membership changes.
    convergence_checks_start_at: Time,
    /// The pending convergence checks, as `(deadline, key, writes)`. Every replica of the key must have the writes by the
    /// deadline.
    convergence_deadlines: VecDeque<(Time, Key, VectorClock)>,
}

impl sim::Monitor<DynamoLab> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        let merged_membership = MembershipView::initial(settings.nodes);
        let timely = settings.timeouts_exceed_rtt();
        let mut guarantees = QuorumGuarantees::from_settings(settings);
        guarantees.overlaps &= timely;
        Self {
            ring: ring_from_members(&merged_membership, settings.vnodes),
            merged_membership,
            replication_factor: settings.n,
            tokens_per_node: settings.vnodes,
            guarantees,
            uses_last_write_wins: !settings.keeps_concurrent_writes(),
            reads_return_only_newest_sibling: settings.conflicts == ConflictResolution::Newest,
            guarantees_permanent_deletions: settings.guarantees_no_resurrection(),
            is_fault_free: true,
            convergence_time_bound: (settings.guarantees_convergence() && timely)
                .then(|| settings.max_convergence_time()),
            are_all_faults_healed: true,
            ..Self::default()
        }
    }

    fn observe(
        &mut self,
        at: Time,
        actor: ActorId,
        happening: &MonitorEvent<'_, DynamoLab>,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        if let MonitorEvent::Fact(fact) = happening {
            Invariant::report_coverage(fact, report);
        }
        let node = state.and_then(Actor::node);
        match happening {
            MonitorEvent::Fact(fact) if actor.is_client() => self.on_client_fact(at, actor, fact, report),
            MonitorEvent::Fact(fact) => self.on_node_fact(at, fact, (actor, node), report),
            MonitorEvent::Started => self.on_node_started(at, actor, node, report),
            MonitorEvent::Healed => self.on_faults_healed(at),
            MonitorEvent::Disturbed => {
                (self.is_fault_free, self.are_all_faults_healed) = (false, false);
                self.convergence_deadlines.clear();
            }
            MonitorEvent::Crashed => {}
        }
        self.check_convergence_deadlines(at, report);
    }

    fn set(&mut self, settings: &Settings) {
        self.guarantees_permanent_deletions &= settings.guarantees_no_resurrection();
    }

    fn due(&self) -> Option<Time> {
        self.convergence_deadlines.front().map(|(due, ..)| self.convergence_checks_start_at.max(*due))
    }

    fn on_due(&mut self, at: Time, report: &mut MonitorReport) {
        self.check_convergence_deadlines(at, report);
    }
}

/// The explanation appended to a violation message when a deleted value has come back because its tombstone expired.
const PURGED_TOMBSTONE_NOTE: &str =
    "; the tombstone was purged after the grace period, before every replica had received it";

/// Returns the phrase `write <dot> to key “<key>”`, for use in a violation message.
fn describe_write(dot: Dot, key: &Key) -> String {
    format!("write {dot} to key “{key}”")
}

impl Monitor {
    fn key_history_mut(&mut self, key: &Key) -> &mut TrackedKeyState {
        Arc::make_mut(Arc::make_mut(&mut self.key_histories).entry(Arc::clone(key)).or_default())
    }

    // --- clients ---

    fn on_client_fact(&mut self, started_at: Time, client: ActorId, fact: &Fact, report: &mut MonitorReport) {
        match fact {
            Fact::RequestSent { key, reads: true, .. } => {
                let history = self.key_history_mut(key);
                let writes_acked_before_read = history.acked_writes.clone();
                let writes_seen_by_earlier_reads = history.writes_seen_by_reads.clone();
                let read = PendingRead { started_at, writes_acked_before_read, writes_seen_by_earlier_reads };
                self.pending_reads.insert(client, (Arc::clone(key), read));
            }
            Fact::RequestSent { key, value, .. } => {
                self.key_history_mut(key).overwritten_values.on_write_requested(client, value.as_ref())
            }
            Fact::ResponseReceived { key, learned, promised, text, .. } => {
                self.guarantees.intersect_with(*promised);
                match learned {
                    Wrote(dot) => {
                        self.key_history_mut(key).latest_acks.insert(client, (*dot, text.clone()));
                        self.on_acked(started_at, client, key, *dot, report);
                    }
                    Saw(clock, values) => self.on_read(client, key, (clock, values), report),
                }
            }
            _ => {}
        }
    }

    fn on_acked(&mut self, at: Time, client: ActorId, key: &Key, dot: Dot, report: &mut MonitorReport) {
        let history = self.key_history_mut(key);
        history.overwritten_values.on_write_acked(client, dot, at);
        history.acked_writes.insert(dot);
        report.violation_if(history.blindly_overwritten_writes.contains(dot), Durability, || {
            let write = describe_write(dot, key);
            format!("{client} got an acknowledgement for {write}, but a concurrent write has overwritten it")
        });
        report.concerns(&(client, history.last_blind_write, history.latest_acks.get(&client)));
        self.check_durability(key, report);
    }

    fn on_read(&mut self, client: ActorId, key: &Key, result: ReadResult<'_>, report: &mut MonitorReport) {
        let Some((_, asked)) = self.pending_reads.remove(&client).filter(|(of, _)| of == key) else { return };
        self.check_read_for_overwritten_value(client, key, asked.started_at, result, report);
        let ((clock, _), purged) = (result, self.deliberately_purged_writes(key));
        let first_missed = |due: &VectorClock| due.dots_missing_from(clock).find(|it| !purged.contains(*it));
        let request_of = |dot: Dot| Some(&self.key_histories.get(key)?.latest_ack_of(dot)?.1.1);
        let describe_miss = |dot: Dot, reason: &str| {
            let covered = format!("the read's vector clock covers {clock}");
            let request = request_of(dot).map(|text| format!(" (“{text}”)")).unwrap_or_default();
            format!("{client} read key “{key}” and missed write {dot}{request}, which {reason} ({covered})")
        };
        if let Some(dot) = first_missed(&asked.writes_acked_before_read) {
            report.goal_reached(StaleRead);
            let sentence = || describe_miss(dot, "was acknowledged before the read began");
            report.violation_if(self.guarantees.fresh, FreshReads, sentence);
            report.concerns(&(client, dot, request_of(dot)));
            let quorums_overlap = self.guarantees.overlaps && self.is_fault_free;
            report.violation_if(quorums_overlap, FreshReadsWithoutFaults, sentence);
            report.concerns(&(client, dot, request_of(dot)));
        }
        if self.guarantees.forward
            && let Some(dot) = first_missed(&asked.writes_seen_by_earlier_reads)
        {
            report.violation(MonotonicQuorumReads, describe_miss(dot, "an earlier read had returned"));
            report.concerns(&(client, dot, request_of(dot)));
        }
        self.key_history_mut(key).writes_seen_by_reads.merge(clock);
    }

    /// Returns the writes to `key` that nodes purged along with expired tombstones. Reads are allowed to miss these writes. The
    /// result is empty if the settings guarantee that deleted values never come back.
    fn deliberately_purged_writes(&self, key: &Key) -> VectorClock {
        let history = self.key_histories.get(key).filter(|_| !self.guarantees_permanent_deletions);
        history.map(|history| history.purged_writes.clone()).unwrap_or_default()
    }

    /// Reports a violation if the read that `reader` began at `started_at` returned an overwritten or deleted value.
    /// Stale values are allowed while the replacing write may still be propagating. They are violations once the read's clock
    /// includes that write, the write has been purged, or the replicas have had time to converge.
    fn check_read_for_overwritten_value(
        &mut self,
        reader: ActorId,
        key: &Key,
        started_at: Time,
        (clock, values): ReadResult<'_>,
        report: &mut MonitorReport,
    ) {
        let within = self.convergence_time_bound.filter(|_| self.are_all_faults_healed);
        let (converged_by, purged) = (self.convergence_checks_start_at, self.deliberately_purged_writes(key));
        let is_over = |&AckedOverwrite { dot, acked_at, .. }: &AckedOverwrite| {
            let has_converged = within.is_some_and(|within| converged_by.max(acked_at + within) < started_at);
            clock.contains(dot) || purged.contains(dot) || has_converged
        };
        let history = self.key_history_mut(key);
        let Some((value, replaced)) = history.overwritten_values.check_read(reader, values, is_over) else {
            return;
        };
        let AckedOverwrite { writer, dot, acked_at, is_deletion } = replaced;
        let did = if is_deletion { "deleted" } else { "overwritten" };
        let cause = if purged.contains(dot) { PURGED_TOMBSTONE_NOTE } else { "" };
        let sentence = format!(
            "{reader} read {value} from key “{key}”, although {writer} had {did} that value with write {dot}, which \
                     was acknowledged at {acked_at}{cause}"
        );
        report.violation(NoResurrectedReads, sentence);
        report.concerns(&(reader, value, writer, dot, history.latest_ack_of(dot)));
    }

    // --- nodes ---

    fn on_node_fact(
        &mut self,
        at: Time,
        fact: &Fact,
        (id, node): NodeWithStateIfUp<'_>,
        report: &mut MonitorReport,
    ) {
        match fact {
            Fact::Joined { .. } | Fact::Left { .. } => {
                let joins = matches!(fact, Fact::Joined { .. });
                report.goal_reached(if joins { NodeJoinsRing } else { NodeLeavesRing });
                if let Some(node) = node {
                    self.on_membership_view(at, id, node.members());
                }
            }
            Fact::VersionCreated { .. } => self.on_version_created(at, fact, report),
            // `node` is the state after the event. If the entry has gone already, a later fact of this event says why.
            Fact::Stored { key, .. } if node.is_some_and(|it| !it.durable().entries.contains_key(key)) => {}
            Fact::Hinted { key, owner, .. }
                if node.is_some_and(|it| it.durable().hints_for_key(key).all(|(of, _)| of != *owner)) => {}
            Fact::Stored { key, .. } | Fact::Hinted { key, .. } => {
                self.on_stored_versions_changed(at, key, node, report)
            }
            Fact::Delivered { key, moved, .. } => {
                report.goal_reached_if(!moved, HintDelivered);
                self.on_stored_versions_changed(at, key, node, report);
            }
            Fact::HandedOver { key } => {
                report.goal_reached(KeyMovesToNewReplicas);
                self.replica_state_mut(id, key).writes_seen_since_restart = VectorClock::new();
                self.on_stored_versions_changed(at, key, node, report);
            }
            Fact::Purged { key, knew } => {
                let held = self.replica_state_mut(id, key);
                let deletions = [&held.stored_version_dots[..], &held.hint_dots].concat();
                let history = self.key_history_mut(key);
                history.purged_writes.merge(knew);
                let made = deletions.iter().filter_map(|dot| history.attempt_time_range_by_write.get(dot));
                history.latest_purged_deletion_at =
                    made.map(|(_, last)| *last).fold(history.latest_purged_deletion_at, Time::max);
                self.on_stored_versions_changed(at, key, node, report);
            }
            Fact::Acknowledged { key, by, .. } | Fact::Read { key, by, .. } => {
                let owners = self.ring.replicas_at(key_ring_position(key), self.replication_factor);
                report.goal_reached_if(by.iter().any(|it| !owners.contains(it)), FallbackCounted);
            }
            _ => {}
        }
    }

    fn on_membership_view(&mut self, at: Time, id: ActorId, members: &MembershipView) {
        Arc::make_mut(&mut self.membership_views).insert(id, members.clone());
        let mut all = MembershipView::default();
        self.membership_views.values().for_each(|members| drop(all.merge(members)));
        if all != self.merged_membership {
            self.is_fault_free = false;
            self.convergence_checks_start_at =
                self.convergence_checks_start_at.max(at + self.convergence_time_bound.unwrap_or_default());
            self.ring = ring_from_members(&all, self.tokens_per_node);
            self.merged_membership = all;
        }
    }

    fn replica_state_mut(&mut self, id: ActorId, key: &Key) -> &mut ReplicaState {
        self.key_history_mut(key).replica_states.entry(id).or_default()
    }

    /// Records a new version, and reports a violation if it supersedes an acknowledged write that its client had not read.
    fn on_version_created(&mut self, at: Time, fact: &Fact, report: &mut MonitorReport) {
        let &Fact::VersionCreated { ref key, dot, ref read, ref past, .. } = fact else { return };
        let by_timestamp = self.uses_last_write_wins;
        let history = self.key_history_mut(key);
        report.goal_reached_if(history.writes_executed_by_coordinators.contains(dot), WriteExecutedTwice);
        history.writes_executed_by_coordinators.insert(dot);
        if by_timestamp {
            history.attempt_time_range_by_write.entry(dot).or_insert((at, at)).1 = at;
        }
        let unread = || past.dots_missing_from(read);
        unread().for_each(|claimed| history.blindly_overwritten_writes.insert(claimed));
        history.last_blind_write = unread().next().map(|_| dot).or(history.last_blind_write);
        if let Some(lost) = unread().filter(|it| history.acked_writes.contains(*it)).last() {
            let ack = history.latest_ack_of(lost);
            let request = ack.map(|(_, (_, request))| format!(" (“{request}”)")).unwrap_or_default();
            let sentence = format!(
                "write {dot} to key “{key}” overwrites the acknowledged write {lost}{request}, which its \
                     client had never read"
            );
            report.violation(Durability, sentence);
            // The new version's value is left out, because a story would mistake it for the lost write.
            report.concerns(&(lost, ack, dot));
        }
    }

    /// Updates the record of what a node holds for `key` after a change, and checks for resurrected and lost writes.
    fn on_stored_versions_changed(
        &mut self,
        at: Time,
        key: &Key,
        node: Option<&Node>,
        report: &mut MonitorReport,
    ) {
        let Some(node @ &Node { id, .. }) = node else { return };
        let entry = node.durable().entries.get(key).cloned().unwrap_or_default();
        let (seen, current) = (entry.combined_clock(), entry.dots().collect::<SmallVec<Dot, 2>>());
        let (mut hinted, mut hinted_current) = (VectorClock::new(), SmallVec::new());
        for (_, entry) in node.durable().hints_for_key(key) {
            hinted.merge(&entry.combined_clock());
            hinted_current.extend(entry.dots());
        }
        if current.len() > 1 {
            report.goal_reached(ConcurrentWritesCreateSiblings);
            if self.reads_return_only_newest_sibling {
                self.check_read_hides_later_write(key, &entry, report);
            }
        }
        let deletions = self.guarantees_permanent_deletions;
        let TrackedKeyState { replica_states, purged_writes, .. } = self.key_history_mut(key);
        let held = replica_states.entry(id).or_default();
        let is_back =
            |dot| held.writes_seen_since_restart.contains(dot) && !held.stored_version_dots.contains(&dot);
        // A purged tombstone may arrive again, which does not resurrect a value.
        let mut checked = entry.versions().iter().filter(|version| deletions || version.value.is_some());
        if let Some(version) = checked.find(|version| is_back(version.dot)) {
            let was_purged = !deletions && purged_writes.contains(version.dot);
            let cause = if was_purged { PURGED_TOMBSTONE_NOTE } else { "" };
            let sentence = format!(
                "the old version “{version}” ({}) has reappeared on {id}, which had already seen it overwritten or deleted{cause}",
                describe_write(version.dot, key)
            );
            report.violation(NoResurrection, sentence);
            report.concerns(&(id, version.dot, &version.value));
        }
        let dropped_writes = !seen.dominates(&held.stored_clock) || !hinted.dominates(&held.hints_clock);
        held.writes_seen_since_restart.merge(&seen);
        let mut new = seen.clone();
        new.merge(&hinted);
        (held.stored_clock, held.stored_version_dots) = (seen, current);
        (held.hints_clock, held.hint_dots) = (hinted, hinted_current);
        self.set_convergence_deadline(at, key, new);
        if dropped_writes {
            self.check_durability(key, report);
        }
    }

    /// Reports a violation if clock skew makes reads hide an acknowledged write. That happens when the sibling in `entry` with
    /// the highest timestamp was executed earlier, in true time, than that write. It matters when reads return only that sibling.
    fn check_read_hides_later_write(&mut self, key: &Key, entry: &VersionSet, report: &mut MonitorReport) {
        let TrackedKeyState { acked_writes, attempt_time_range_by_write: times, .. } =
            self.key_history_mut(key);
        let Some(newest) = entry.newest_version() else { return };
        let Some((_, last)) = times.get(&newest.dot) else { return };
        let is_later = |dot: &Dot| times.get(dot).is_some_and(|(first, _)| first > last);
        let Some(dot) = entry.dots().find(|dot| acked_writes.contains(*dot) && is_later(dot)) else { return };
        let write = describe_write(dot, key);
        let sentence = format!(
            "{write} was acknowledged, but reads return “{newest}”, an earlier write with a higher timestamp"
        );
        report.violation(Durability, sentence);
        report.concerns(&(dot, self.key_history_mut(key).latest_ack_of(dot), newest.dot));
    }

    /// Rechecks every key when a node starts, because it may have lost unsynced writes.
    fn on_node_started(&mut self, at: Time, id: ActorId, node: Option<&Node>, report: &mut MonitorReport) {
        let Some(node) = node else { return };
        for key in self.key_histories.keys().cloned().collect::<Vec<Key>>() {
            // The node may legitimately receive what it lost again.
            let before = std::mem::take(self.replica_state_mut(id, &key)).stored_clock;
            self.on_stored_versions_changed(at, &key, Some(node), report);
            let lost_writes = !self.replica_state_mut(id, &key).stored_clock.dominates(&before);
            report.goal_reached_if(lost_writes, UnsyncedWriteLost);
            self.check_durability(&key, report);
        }
        self.on_membership_view(at, id, node.members());
    }

    // --- durability ---

    /// Checks that some node holds every acknowledged write to `key`, or a write that supersedes it.
    fn check_durability(&mut self, key: &Key, report: &mut MonitorReport) {
        let by_timestamp = self.uses_last_write_wins;
        let history = self.key_history_mut(key);
        let held = history.writes_held_anywhere();
        if held.dominates(&history.acked_writes) {
            return;
        }
        // When timestamps resolve conflicts, any later write may supersede it.
        let times = &history.attempt_time_range_by_write;
        let stored = history.currently_stored_dots().filter_map(|dot| times.get(dot));
        let newest = stored.map(|(_, last)| *last).fold(history.latest_purged_deletion_at, Time::max);
        // The writes that a lost one had superseded are missing too, so report the latest first.
        let mut missing = Vec::from_iter(history.acked_writes.dots_missing_from(&held));
        let latest = (0..missing.len())
            .max_by_key(|at| (history.latest_ack_of(missing[*at]).is_some(), times.get(&missing[*at])));
        missing.rotate_left(latest.unwrap_or(0));
        for dot in missing.into_iter().filter(|dot| !history.purged_writes.contains(*dot)) {
            let replaced = by_timestamp && times.get(&dot).is_some_and(|(first, _)| newest >= *first);
            report.violation_if(!replaced, Durability, || {
                let write = match history.latest_ack_of(dot) {
                    Some((client, (_, request))) => format!("{client}'s “{request}” (version {dot})"),
                    None => describe_write(dot, key),
                };
                format!("{write} was acknowledged, but no node has it any more")
            });
            report.concerns(&(key, dot, history.latest_ack_of(dot)));
        }
        if by_timestamp {
            // Stop tracking the writes that were legitimately superseded, whatever happens to their successors.
            let (acked, empty) = (&history.acked_writes, VectorClock::new());
            history.acked_writes = acked.dots_missing_from(&empty).filter(|it| held.contains(*it)).collect();
        }
    }

    // --- convergence ---

    /// Sets a deadline by which the new writes in `clock` must reach all replicas of `key`. A write is new if no node has stored
    /// it before. No deadline is set during a fault, or if convergence is not guaranteed.
    fn set_convergence_deadline(&mut self, at: Time, key: &Key, clock: VectorClock) {
        let history = self.key_history_mut(key);
        let new: VectorClock = clock.dots_missing_from(&history.ever_stored_writes).collect();
        if new.is_empty() {
            return;
        }
        history.ever_stored_writes.merge(&new);
        if let Some(within) = self.convergence_time_bound.filter(|_| self.are_all_faults_healed) {
            self.convergence_deadlines.push_back((at + within, Arc::clone(key), new));
        }
    }

    fn on_faults_healed(&mut self, at: Time) {
        // Healing is reported once per actor.
        if std::mem::replace(&mut self.are_all_faults_healed, true) {
            return;
        }
        let Some(within) = self.convergence_time_bound else { return };
        self.convergence_checks_start_at = at + within;
        let histories = self.key_histories.iter();
        let everything = histories.map(|(key, it)| (at + within, Arc::clone(key), it.writes_held_anywhere()));
        self.convergence_deadlines = everything.collect();
    }

    fn check_convergence_deadlines(&mut self, at: Time, report: &mut MonitorReport) {
        let is_overdue = |(due, ..): &mut (Time, _, _)| self.convergence_checks_start_at.max(*due) < at;
        while let Some((_, key, clock)) = self.convergence_deadlines.pop_front_if(is_overdue) {
            let Some(history) = self.key_histories.get(&key) else { continue };
            // When timestamps resolve conflicts, a discarded version may survive only in a later writer's context.
            let held = if self.uses_last_write_wins {
                history.currently_stored_dots().copied().collect()
            } else {
                history.writes_held_anywhere()
            };
            let is_excused =
                |dot| !self.guarantees_permanent_deletions && history.purged_writes.contains(dot);
            let nothing = VectorClock::new();
            for owner in self.ring.replicas_at(key_ring_position(&key), self.replication_factor) {
                let seen = history.replica_states.get(&owner).map_or(&nothing, |node| &node.stored_clock);
                let missing = clock.dots_missing_from(seen).find(|&it| held.contains(it) && !is_excused(it));
                let Some(dot) = missing else { continue };
                let within = self.convergence_time_bound.unwrap_or_default().rounded();
                let write = describe_write(dot, &key);
                let sentence =
                    format!("replica {owner} still lacks {write}, {within} after all faults healed");
                report.violation(ReplicaConvergence, sentence);
                // A dot is unique only within its key.
                report.concerns(&(owner, &key, dot, history.latest_ack_of(dot)));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dynamo::ResponseVersionInfo;
    use crate::dynamo::store::{DiskRecord, Durable};
    use crate::dynamo::version::Version;
    use sim::Monitor as _;
    use sim::collections::ordered::SortedSet;

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);
    const N3: ActorId = ActorId::node(3);
    const C1: ActorId = ActorId::client(1);

    /// A test harness that reports events from a fully replicated three-node cluster to the monitor.
    struct Harness {
        watch: Monitor,
        settings: Settings,
        nodes: SortedMap<ActorId, Durable>,
        report: MonitorReport,
        now: Time,
    }

    fn dot(node: ActorId, count: u64) -> Dot {
        Dot { who: node, count }
    }

    fn clock(dots: &[Dot]) -> VectorClock {
        dots.iter().copied().collect()
    }

    fn version(dot: Dot, past: &[Dot], value: Option<&str>) -> VersionSet {
        let value = value.map(Into::into);
        Version { dot, past: clock(past), value, stamp: Time::ZERO, by: (C1, dot.count) }.into()
    }

    impl Harness {
        fn with(set: &[&str]) -> Self {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            parameters.assign("nodes=3").unwrap();
            set.iter().for_each(|assignment| parameters.assign(assignment).unwrap());
            let settings = Settings::of(&parameters);
            let watch = Monitor::new(&settings, &parameters);
            Self {
                watch,
                settings,
                nodes: SortedMap::new(),
                report: MonitorReport::default(),
                now: Time::ZERO,
            }
        }

        fn tell(&mut self, who: ActorId, happening: &MonitorEvent<'_, DynamoLab>) {
            let node = self.nodes.get(&who).cloned().unwrap_or_default();
            let state = who.is_node().then(|| Actor::Node(Box::new(Node::with_durable_state(who, node))));
            self.watch.observe(self.now, who, happening, state.as_ref(), &mut self.report);
        }

        fn fact(&mut self, who: ActorId, fact: Fact) {
            self.tell(who, &MonitorEvent::Fact(&fact));
        }

        /// Replaces a node's entry for the key with `entry`.
        fn keeps(&mut self, who: ActorId, entry: VersionSet) -> &mut Self {
            let key: Key = "list".into();
            let write = DiskRecord::Keep { key: Arc::clone(&key), entry: Arc::new(entry), issued: None };
            self.nodes.entry(who).or_default().apply(&write);
            self.fact(who, Fact::Stored { key, text: "".into() });
            self
        }

        fn drops(&mut self, who: ActorId, why: impl Fn(Key) -> Fact) -> &mut Self {
            self.nodes.entry(who).or_default().apply(&DiskRecord::Drop("list".into()));
            self.fact(who, why("list".into()));
            self
        }

        fn answered(&mut self, learned: ResponseVersionInfo) -> &mut Self {
            let promised = QuorumGuarantees::from_settings(&self.settings);
            let (text, answer, key): (Arc<str>, _, Key) = ("".into(), "".into(), "list".into());
            self.fact(C1, Fact::ResponseReceived { text, answer, node: N1, key, learned, promised });
            self
        }

        fn acknowledged(&mut self, dot: Dot) -> &mut Self {
            self.answered(ResponseVersionInfo::Wrote(dot))
        }

        fn reads(&mut self, dots: &[Dot]) -> &mut Self {
            self.fact(
                C1,
                Fact::RequestSent { text: "".into(), node: N1, key: "list".into(), reads: true, value: None },
            );
            self.answered(ResponseVersionInfo::Saw(clock(dots), [].into()))
        }

        /// Returns the names of the violated invariants, in declaration order.
        fn broken(&self) -> Vec<&'static str> {
            let broken: SortedSet<usize> = self.report.all_violations().map(|(place, _)| place).collect();
            broken.into_iter().map(|place| Invariant::ALL[place].name).collect()
        }
    }

    fn handed_over(key: Key) -> Fact {
        Fact::HandedOver { key }
    }

    #[test]
    fn an_acknowledged_write_that_no_node_has_is_reported() {
        let mut told = Harness::with(&[]);
        told.keeps(N1, version(dot(N1, 1), &[], Some("milk"))).acknowledged(dot(N1, 1));
        told.keeps(N2, version(dot(N2, 1), &[dot(N1, 1)], Some("tea"))).drops(N1, handed_over);
        assert!(told.broken().is_empty(), "tea was written by one who had read milk");
        told.drops(N2, handed_over);
        assert_eq!(told.broken(), [Invariant::Durability.name()]);
        let mut never = Harness::with(&[]);
        never.acknowledged(dot(N1, 1));
        assert_eq!(never.broken(), [Invariant::Durability.name()]);
    }

    #[test]
    fn superseding_an_unread_write_is_reported() {
        let made = |told: &mut Harness| {
            let (read, past) = (VectorClock::new(), clock(&[dot(N1, 1)]));
            let (key, text) = ("list".into(), "tea".into());
            told.fact(N1, Fact::VersionCreated { key, text, dot: dot(N1, 2), read, past, timestamp: None });
        };
        let mut told = Harness::with(&[]);
        told.keeps(N1, version(dot(N1, 1), &[], Some("milk"))).acknowledged(dot(N1, 1));
        made(&mut told);
        assert_eq!(told.broken(), [Invariant::Durability.name()]);
        let mut later = Harness::with(&[]);
        later.keeps(N1, version(dot(N1, 1), &[], Some("milk")));
        made(&mut later);
        assert!(later.broken().is_empty());
        later.acknowledged(dot(N1, 1));
        assert_eq!(later.broken(), [Invariant::Durability.name()]);
    }

    #[test]
    fn with_timestamps_only_a_later_write_may_replace_another() {
        let run = |first: u64, second: u64| {
            let mut told = Harness::with(&["conflicts=newest"]);
            for (count, at) in [(1, first), (2, second)] {
                told.now = Time::millis(at);
                let (read, past, key) = (VectorClock::new(), VectorClock::new(), "list".into());
                told.fact(
                    N1,
                    Fact::VersionCreated {
                        key,
                        text: "".into(),
                        dot: dot(N1, count),
                        read,
                        past,
                        timestamp: None,
                    },
                );
            }
            told.keeps(N1, version(dot(N1, 1), &[], Some("milk"))).acknowledged(dot(N1, 1));
            told.keeps(N1, version(dot(N1, 2), &[], Some("tea")));
            told.broken()
        };
        assert!(run(1, 2).is_empty());
        assert_eq!(run(2, 1), [Invariant::Durability.name()]);
    }

    #[test]
    fn a_resurrected_version_is_reported() {
        let (milk, gone) = (version(dot(N1, 1), &[], Some("milk")), version(dot(N1, 2), &[dot(N1, 1)], None));
        let mut told = Harness::with(&[]);
        told.keeps(N1, milk.clone()).keeps(N1, gone.clone());
        assert!(told.broken().is_empty());
        told.keeps(N1, milk.clone());
        assert_eq!(told.broken(), [Invariant::NoResurrection.name()]);
        let mut forgot = Harness::with(&[]);
        let forgets = |key| Fact::Purged { key, knew: clock(&[dot(N1, 1), dot(N1, 2)]) };
        forgot.keeps(N1, milk.clone()).drops(N1, forgets).keeps(N1, milk.clone());
        assert_eq!(forgot.broken(), [Invariant::NoResurrection.name()]);
        let mut gave = Harness::with(&[]);
        gave.keeps(N1, gone.clone()).drops(N1, handed_over).keeps(N1, milk.clone());
        assert!(gave.broken().is_empty(), "whoever handed a key over knows nothing of it");
        let mut crashed = Harness::with(&[]);
        crashed.keeps(N1, gone);
        crashed.nodes.clear();
        crashed.tell(N1, &MonitorEvent::Started);
        crashed.keeps(N1, milk);
        assert!(crashed.broken().is_empty(), "what a crash took was never known");
    }

    #[test]
    fn divergent_owners_are_reported_only_after_the_deadline() {
        let milk = version(dot(N1, 1), &[], Some("milk"));
        let run = |third: bool, disturbed: bool| {
            let mut told = Harness::with(&[]);
            let within = told.watch.convergence_time_bound.unwrap();
            told.keeps(N1, milk.clone()).keeps(N2, milk.clone());
            if third {
                told.keeps(N3, milk.clone());
            }
            if disturbed {
                told.tell(N1, &MonitorEvent::Disturbed);
            }
            told.now = Time::ZERO + within;
            told.reads(&[dot(N1, 1)]);
            assert!(told.broken().is_empty(), "not yet");
            told.now += Span::millis(1);
            told.reads(&[dot(N1, 1)]);
            told
        };
        assert!(run(true, false).broken().is_empty());
        assert_eq!(run(false, false).broken(), [Invariant::ReplicaConvergence.name()]);
        let mut healed = run(false, true);
        assert!(healed.broken().is_empty());
        healed.tell(N1, &MonitorEvent::Healed);
        healed.now = healed.now + healed.watch.convergence_time_bound.unwrap() + Span::millis(1);
        healed.reads(&[dot(N1, 1)]);
        assert_eq!(healed.broken(), [Invariant::ReplicaConvergence.name()]);
    }

    #[test]
    fn a_stale_read_is_reported_if_freshness_is_guaranteed() {
        let run = |set: &[&str], disturbed: bool| {
            let mut told = Harness::with(set);
            told.keeps(N1, version(dot(N1, 1), &[], Some("milk"))).acknowledged(dot(N1, 1));
            if disturbed {
                told.tell(N1, &MonitorEvent::Disturbed);
            }
            told.reads(&[dot(N1, 1), dot(N2, 1)]);
            assert!(told.broken().is_empty(), "more than that is no less");
            told.reads(&[]).broken()
        };
        assert_eq!(run(&[], false), [Invariant::FreshReadsWithoutFaults.name()]);
        assert!(run(&[], true).is_empty());
        assert!(run(&["r=1"], false).is_empty());
        assert_eq!(run(&["quorum=strict"], true), [Invariant::FreshReads.name()]);
        assert_eq!(
            run(&["quorum=strict"], false),
            [Invariant::FreshReadsWithoutFaults.name(), Invariant::FreshReads.name()]
        );
        assert_eq!(run(&["weak_quorum=on"], true), [Invariant::FreshReads.name()]);
    }

    #[test]
    fn a_non_monotonic_read_is_reported_if_monotonicity_is_guaranteed() {
        let run = |set: &[&str]| {
            let mut told = Harness::with(set);
            told.keeps(N1, version(dot(N1, 1), &[], Some("milk")));
            told.reads(&[dot(N1, 1)]).reads(&[]).broken()
        };
        assert!(run(&["quorum=strict"]).is_empty(), "nobody had heard ok");
        assert_eq!(run(&["quorum=strict", "read_repair=before"]), [Invariant::MonotonicQuorumReads.name()]);
    }

    #[test]
    fn a_guarantee_that_was_suspended_is_no_longer_checked() {
        let mut told = Harness::with(&["quorum=strict"]);
        told.keeps(N1, version(dot(N1, 1), &[], Some("milk")));
        told.settings.r = 1;
        told.acknowledged(dot(N1, 1));
        told.settings.r = 2;
        assert!(told.reads(&[]).broken().is_empty());
    }
}
