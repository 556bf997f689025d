//! Log compaction (§7; figure 13), the extension that keeps the log from growing forever.
//!
//! Each node replaces its applied entries with a snapshot of its state machine. If a follower needs entries
//! that the leader has discarded, the leader sends it the snapshot instead.

use super::reads::NO_ROUND;
use crate::raft::display::narrate;
use crate::raft::message::{AppendEntries, AppendEntriesOk, InstallSnapshot};
use crate::raft::node::{ReplicationMode, Role};
use crate::raft::{Context, DiskRecord, EntryId, Fact, LogIndex, RaftNode, Snapshot};
use sim::prelude::*;

impl RaftNode {
    // --- taking a snapshot ---

    /// Takes a snapshot and compacts the log once `snapshot_every` entries have been applied since the last snapshot (§7). The
    /// last `trailing` applied entries stay in the log, so that slightly lagging followers do not need the snapshot.
    pub(crate) fn compact_log_if_due(&mut self, context: &mut Context<'_>) {
        let (every, trailing) = (context.settings().snapshot_every, context.settings().trailing_logs);
        if every == 0 || self.last_applied.0 - self.durable_state.snapshot_index().0 < every {
            return;
        }
        let log = &self.durable_state.log;
        let Some(last) = log.id_at(self.last_applied) else { return };
        context.rule("snapshot", narrate::compacts(last, every));
        // The snapshot keeps what the discarded entries were still needed for: the last index and term for
        // the consistency check, and the configuration (§7).
        let members = self.configuration_at(self.last_applied).clone();
        let snapshot = Arc::new(Snapshot { last, members, store: self.store.clone() });
        let base = LogIndex(last.index.0.saturating_sub(trailing)).max(log.last_compacted().index);
        let write = match trailing {
            0 => DiskRecord::Snapshot(snapshot),
            _ => DiskRecord::SnapshotAfter(snapshot, log.id_at(base).unwrap_or(last)),
        };
        self.persist(write, context);
        self.sync_pending_writes(context);
        context.report_fact(Fact::Compacted { last });
    }

    // --- sending it ---

    /// Sends the snapshot, because the entries that the follower needs have been compacted (§7).
    pub(crate) fn send_snapshot(&mut self, to: ActorId, context: &mut Context<'_>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let (round, now) = (leader.round, context.monotonic_time());
        let Some(progress) = leader.progress.get_mut(&to) else { return };
        let Some(snapshot) = self.durable_state.snapshot.clone() else { return };
        progress.flow = ReplicationMode::Snapshot { since: now };
        context.rule("snapshot", narrate::sends_snapshot(to, snapshot.last.index));
        self.send(to, InstallSnapshot { snapshot, round }, context);
    }

    /// Takes the place of the usual heartbeat if a snapshot is in flight to `follower`. Returns whether one is.
    pub(crate) fn try_continue_snapshot(&mut self, follower: ActorId, context: &mut Context<'_>) -> bool {
        let Role::Leader(leader) = &self.role else { return false };
        let flow = leader.progress.get(&follower).map(|progress| progress.flow);
        let Some(ReplicationMode::Snapshot { since }) = flow else { return false };
        if context.monotonic_time().since(since) < context.settings().election_max {
            // Until the snapshot is probably lost, send only a heartbeat that every log matches.
            let (previous, entries, committed) = (EntryId::ZERO, Arc::default(), LogIndex(0));
            self.send(follower, AppendEntries { previous, entries, committed, round: leader.round }, context);
        } else {
            self.send_snapshot(follower, context);
        }
        true
    }

    // --- receiving it ---

    /// Answers InstallSnapshot from an older term (figure 13, step 1). The paper's reply holds nothing but
    /// the current term, which makes the sender step down. Here InstallSnapshot shares its reply with
    /// AppendEntries, so the equivalent is a match up to index 0, which acknowledges nothing.
    pub(crate) fn reject_stale_snapshot(&self, from: ActorId, context: &mut Context<'_>) {
        self.send(from, AppendEntriesOk { index: LogIndex(0), round: NO_ROUND, idle: false }, context);
    }

    /// Handles InstallSnapshot, which replaces entries that the leader has compacted (§7).
    pub(crate) fn on_install_snapshot(
        &mut self,
        from: ActorId,
        snapshot: Arc<Snapshot>,
        round: u64,
        context: &mut Context<'_>,
    ) {
        if !self.try_follow_leader(from, context) {
            return;
        }
        let (last, index, committed) = (snapshot.last, snapshot.last.index, self.commit_index);
        // A delayed or repeated snapshot would move the state machine backwards.
        if index <= committed {
            context.rule("snapshot", narrate::ignores_snapshot(committed));
            return self.send_when_durable(
                from,
                AppendEntriesOk { index: committed, round, idle: false },
                context,
            );
        }
        context.rule("snapshot", narrate::installs_snapshot(index, committed));
        // Steps 5 to 8: take over the snapshot's state and store the snapshot. Later entries stay only if the
        // log has the snapshot's last entry, because otherwise they belong to another history
        // (`Log::compact_up_to`).
        self.store = snapshot.store.clone();
        self.persist(DiskRecord::Snapshot(snapshot), context);
        (self.commit_index, self.last_applied) = (index, index);
        context.report_fact(Fact::Installed { last, leader: from });
        self.reset_election_timer(context);
        self.send_when_durable(from, AppendEntriesOk { index, round, idle: false }, context);
    }

    // --- AppendEntries that overlap the snapshot ---

    /// Whether the entry at `index` is in the snapshot. If so, it is committed, and matches the leader's.
    pub(crate) fn snapshot_covers(&self, index: LogIndex) -> bool {
        index <= self.durable_state.snapshot_index()
    }

    /// Whether `index` comes before the snapshot's last entry. Such an entry is committed, so it passes the
    /// consistency check, even though its term may have been discarded.
    pub(crate) fn snapshot_extends_past(&self, index: LogIndex) -> bool {
        index < self.durable_state.snapshot_index()
    }

    /// Returns `index`, up to which this log matches the leader's, unless the snapshot proves a longer match.
    pub(crate) fn extend_match_by_snapshot(&self, index: LogIndex, leader_commit: LogIndex) -> LogIndex {
        index.max(self.durable_state.snapshot_index().min(leader_commit))
    }
}
