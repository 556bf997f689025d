//! The leader of a Paxos group: replicates its log and tracks its lease.

use super::transaction_manager::{LeaderTerm, TransactionManager};
use super::{Context, Fact, Message, ReplicaCore, Timer, truetime_now};
use crate::bank::DeadlineTimer;
use sim::prelude::*;

/// The maximum number of unacknowledged log records that a heartbeat resends. A replica that lags further gets an empty heartbeat
/// and asks for what it lacks. Without this limit, heartbeats to a crashed replica would grow with the log.
const MAX_RESENT_RECORDS: u64 = 64;

/// The leader's view of one replica, which may be itself.
#[derive(Clone, Copy, Debug, Default, Serialize)]
struct ReplicaProgress {
    /// How many records of this leader's log are durable at the replica.
    durable_log_len: u64,
    /// The length of the log prefix that is known to match the leader's.
    matched_log_len: u64,
    /// The index of the next record to send.
    next_index: u64,
    /// When this replica's promise to vote for no other leader (its lease vote) expires.
    lease_vote_expiry: Time,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Leader {
    replica_progress: SortedMap<ActorId, ReplicaProgress>,
    /// The leader's own syncs in progress, each with the log length that it makes durable.
    pending_log_syncs: VecDeque<(SyncId, u64)>,
    /// The length of the log when this leader was elected. It serves requests only once a majority has stored all those records,
    /// because it has then applied everything that earlier leaders may have committed.
    log_len_at_election: u64,
    /// The highest timestamp that this replica assigned in an earlier ballot. It must not serve until that
    /// timestamp has passed.
    max_timestamp_from_earlier_ballots: Time,
    is_serving: bool,
    transaction_manager: TransactionManager,
    timestamp_wait_timer: DeadlineTimer,
}

impl Leader {
    /// Creates the leader state for a replica that has won an election and made its log durable. Timestamps from other leaders
    /// are already in the past, because their leases have expired. Timestamps that this replica assigned in an earlier ballot may
    /// still be in the future, so it waits for them to pass before serving.
    pub fn from_election_win(core: &mut ReplicaCore, context: &mut Context<'_>) -> Self {
        let (groups, me, disk) = (context.settings().group_layout(), context.me(), &core.disk);
        let (log_len_at_election, ballot, group) = (disk.log.len(), disk.accepted, groups.group_of_node(me));
        let progress = |node| ReplicaProgress {
            durable_log_len: if node == me { log_len_at_election } else { 0 },
            matched_log_len: disk.applied,
            next_index: disk.applied,
            lease_vote_expiry: Time::ZERO,
        };
        let replica_progress = groups.members(group).map(|node| (node, progress(node))).collect();
        let waits = !context.settings().potholes.old_lease_ignored;
        let max_timestamp_from_earlier_ballots = if waits { core.last } else { Time::ZERO };
        core.last = core.last.max(truetime_now(context).latest);
        context.report_fact(Fact::Leads { group, ballot, after: core.last });
        Self {
            replica_progress,
            log_len_at_election,
            max_timestamp_from_earlier_ballots,
            transaction_manager: TransactionManager::new(core.last),
            ..Self::default()
        }
    }

    pub fn transaction_manager(&self) -> &TransactionManager {
        &self.transaction_manager
    }

    /// The highest value of `value_of` that a majority of the replicas have reached.
    fn highest_reached_by_majority<T: Ord + Copy + Default>(&self, value_of: fn(&ReplicaProgress) -> T) -> T {
        let mut all: Vec<T> = self.replica_progress.values().map(value_of).collect();
        all.sort_unstable();
        all.get(all.len().saturating_sub(1) / 2).copied().unwrap_or_default()
    }

    /// When this leader's lease expires: the latest time up to which it has lease votes from a majority. It never assigns a
    /// timestamp beyond this time.
    pub fn lease_expiry(&self) -> Time {
        self.highest_reached_by_majority(|peer| peer.lease_vote_expiry)
    }

    // --- the log ---

    pub fn on_synced(&mut self, sync: SyncId, me: ActorId) {
        while let Some((_, length)) = self.pending_log_syncs.pop_front_if(|(of, _)| *of <= sync) {
            self.replica_progress.entry(me).and_modify(|own| own.durable_log_len = length);
        }
    }

    pub fn on_append_ack(&mut self, from: ActorId, acked_log_len: u64, sent_at: Time, context: &Context<'_>) {
        let Some(peer) = self.replica_progress.get_mut(&from) else { return };
        peer.durable_log_len = peer.durable_log_len.max(acked_log_len);
        peer.matched_log_len = peer.matched_log_len.max(acked_log_len);
        peer.next_index = peer.next_index.max(acked_log_len);
        peer.lease_vote_expiry = peer.lease_vote_expiry.max(sent_at + context.settings().lease);
    }

    pub fn on_missing_records(&mut self, from: ActorId, first_missing: u64) {
        let Some(peer) = self.replica_progress.get_mut(&from) else { return };
        (peer.matched_log_len, peer.next_index) = (first_missing, first_missing);
    }

    /// Sends a heartbeat, which renews the lease and resends unacknowledged records.
    pub fn send_heartbeat(&mut self, core: &ReplicaCore, context: &mut Context<'_>) {
        let (me, lease) = (context.me(), context.settings().lease);
        let own_vote = truetime_now(context).earliest + lease;
        for (node, peer) in self.replica_progress.iter_mut() {
            if *node == me {
                peer.lease_vote_expiry = peer.lease_vote_expiry.max(own_vote);
            } else {
                let length = core.disk.log.len();
                let is_close = length.saturating_sub(peer.matched_log_len) <= MAX_RESENT_RECORDS;
                peer.next_index = if is_close { peer.matched_log_len } else { length };
            }
        }
        self.send_appends(true, core, context);
    }

    /// Sends each follower the records that it has not been sent yet. A heartbeat goes to every follower,
    /// even if it is empty.
    fn send_appends(&mut self, is_heartbeat: bool, core: &ReplicaCore, context: &mut Context<'_>) {
        let (me, disk, sent) = (context.me(), &core.disk, truetime_now(context).earliest);
        let (ballot, chosen, safe) = (disk.accepted, disk.applied, core.safe);
        for (node, peer) in self.replica_progress.iter_mut().filter(|(node, _)| **node != me) {
            if is_heartbeat || peer.next_index < disk.log.len() {
                let (from, records) = (peer.next_index, disk.records_from(peer.next_index));
                peer.next_index = disk.log.len();
                context.send(*node, Message::Append { ballot, from, records, chosen, safe, sent });
            }
        }
    }

    // --- transactions ---

    /// Returns the leader's ballot and lease expiry time if it may serve requests now. Returns `None` if it holds no valid lease,
    /// or is still starting up after its election. Starting up includes applying the log that it inherited.
    fn lease_if_serving(&self, core: &ReplicaCore, context: &Context<'_>) -> Option<LeaderTerm> {
        let lease = self.lease_expiry();
        let leads = self.is_serving && truetime_now(context).latest <= lease;
        leads.then_some(LeaderTerm { ballot: core.disk.accepted, lease })
    }

    /// Handles a request for the leader. A leader that cannot serve yet ignores it, and the sender retries.
    pub fn on_transaction_message(
        &mut self,
        request: Message,
        core: &mut ReplicaCore,
        context: &mut Context<'_>,
    ) {
        match self.lease_if_serving(core, context) {
            Some(term) => self.transaction_manager.on_message(request, term, core, context),
            None if self.is_serving => context.rule("lead", || {
                format!(
                    "cannot serve or commit, because no majority of its group has renewed its lease beyond {}",
                    self.lease_expiry()
                )
            }),
            None => context.rule("lead", || {
                "ignores the request because it has no valid lease or has not caught up with the log"
                    .to_owned()
            }),
        }
    }

    pub fn on_timestamp_wait_timer(&mut self) {
        self.timestamp_wait_timer.mark_fired();
    }

    /// Does all the work that the leader can do now, and runs after every event. It applies the records that a majority has
    /// stored, advances transactions, serves reads and replicates the log.
    pub fn perform_pending_leader_work(&mut self, core: &mut ReplicaCore, context: &mut Context<'_>) {
        let chosen = self.highest_reached_by_majority(|peer| peer.durable_log_len);
        core.apply_chosen_records(chosen, true, context);
        if !self.is_serving
            && core.disk.applied >= self.log_len_at_election
            && truetime_now(context).is_definitely_after(self.max_timestamp_from_earlier_ballots)
        {
            self.is_serving = true;
            context.rule("lead", || {
                let records = pluralize(self.log_len_at_election, "record");
                format!("starts serving, because a majority has stored the log that it inherited ({records})")
            });
            for txn in core.disk.store.prepared.keys() {
                context.report_fact(Fact::Inherits { txn: txn.clone() });
            }
        }
        let mut due = None;
        if let Some(term) = self.lease_if_serving(core, context) {
            due = self.transaction_manager.advance_open_transactions(term, core, context);
            core.serve_reads_within_safe_time(context);
        }
        // The number of records that are durable here or covered by a sync in progress.
        let requested_len = self.pending_log_syncs.back().map_or(self.log_len_at_election, |(_, len)| *len);
        if let Some(sync) = core.unsynced.pending_sync().filter(|_| requested_len < core.disk.log.len()) {
            self.pending_log_syncs.push_back((sync, core.disk.log.len()));
        }
        self.send_appends(false, core, context);
        let due = due.into_iter().chain(core.time_until_read_servable(context)).min();
        let deadline = due.map(|left| context.monotonic_time() + left);
        self.timestamp_wait_timer.set(Timer::CommitWait, deadline, context);
    }
}
