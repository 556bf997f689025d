//! How a node gets its state onto the disk before it responds (figure 2, State; Ongaro 2014, §3.8).
//!
//! The paper treats a write to stable storage as one step. Here, as on a real disk, a write is *durable*
//! only once a later fsync has finished, and the node keeps handling events in the meantime. So a handler
//! changes the state with `persist`, and replies with `send_when_durable`, which holds the reply back until
//! then. If the node crashes first, the change may be lost, but so is the reply, and nobody has relied on it.

use super::display::narrate;
use super::node::Role;
use super::{Context, DiskRecord, Fact, LogIndex, Message, MessageBody, RaftNode};
use sim::prelude::*;

/// An fsync that is in progress.
#[derive(Clone, Copy, Debug, Serialize)]
pub(super) struct PendingSync {
    id: SyncId,
    /// The log is durable up to this index once the fsync completes.
    durable_up_to: LogIndex,
}

impl RaftNode {
    // --- writing ---

    /// Changes the persistent state. The change is visible at once, and durable after the next fsync.
    pub(super) fn persist(&mut self, write: DiskRecord, context: &mut Context<'_>) {
        match &write {
            DiskRecord::Truncate(from) => self.clamp_durable_index(from.previous()),
            DiskRecord::Snapshot(snapshot) if !self.durable_state.log.contains(snapshot.last) => {
                self.clamp_durable_index(LogIndex(0));
            }
            _ => {}
        }
        self.durable_state.apply(&write);
        // Pothole: a node that forgets its term and vote in a crash can vote twice in one term.
        if context.settings().potholes.vote_not_persisted
            && matches!(write, DiskRecord::Term(_) | DiskRecord::Vote(_))
        {
            return;
        }
        context.write(write);
        self.has_unsynced_writes = true;
    }

    /// Stops counting entries after `last_retained` as durable or about to be durable, because they are being replaced.
    fn clamp_durable_index(&mut self, last_retained: LogIndex) {
        self.durable_index = self.durable_index.min(last_retained);
        for sync in &mut self.pending_syncs {
            sync.durable_up_to = sync.durable_up_to.min(last_retained);
        }
    }

    /// Starts an fsync if there are new writes. Returns the fsync after which all writes are durable, or `None` if they already
    /// are.
    pub(super) fn sync_pending_writes(&mut self, context: &mut Context<'_>) -> Option<SyncId> {
        if std::mem::take(&mut self.has_unsynced_writes) {
            let id = context.sync();
            self.pending_syncs.push_back(PendingSync { id, durable_up_to: self.last_entry_id().index });
        }
        self.pending_syncs.back().map(|sync| sync.id)
    }

    /// Whether an fsync is in progress.
    pub(super) fn is_syncing(&self) -> bool {
        !self.pending_syncs.is_empty()
    }

    /// Handles the end of an fsync.
    pub(super) fn on_synced(&mut self, id: SyncId, context: &mut Context<'_>) {
        self.blocking_fsync_id.take_if(|sync| *sync <= id);
        while let Some(sync) = self.pending_syncs.pop_front_if(|sync| sync.id <= id) {
            self.durable_index = self.durable_index.max(sync.durable_up_to);
        }
        // A node sends itself no reply, so this is when its own vote or its own copy of an entry counts.
        match &self.role {
            Role::Candidate(_) => self.count_own_vote_when_durable(context),
            Role::Leader(_) => self.advance_commit_index(context),
            Role::Follower { .. } | Role::PreCandidate(_) => {}
        }
    }

    /// Reports what a restarted node found on its disk, and aborts the node if a record is corrupt.
    pub(super) fn check_recovery(&self, recovery: &RecoveryInfo, context: &mut Context<'_>) {
        context.assert_or_abort(!recovery.corrupt, || "a record on its disk is corrupt".to_owned());
        if recovery.starts > 0 {
            context.report_fact(Fact::Recovered { last: self.last_entry_id(), torn: recovery.torn });
        }
    }

    // --- sending ---

    /// Sends a message with the current term. It leaves at once, except that with `blocking_fsync` a leader's message waits for
    /// any fsync that an earlier event started.
    pub(super) fn send(&self, to: ActorId, body: MessageBody, context: &mut Context<'_>) {
        let sync = self.blocking_fsync_id.filter(|_| self.is_leader());
        if sync.is_some() {
            context.note_decision(narrate::holds_back(to));
        }
        context.send_when_synced(sync, to, Message { term: self.term(), body });
    }

    /// Sends once all earlier writes are durable, so that no message reveals state that a crash could undo.
    /// Figure 2 requires this of every response that depends on the persistent state.
    pub(super) fn send_when_durable(&mut self, to: ActorId, body: MessageBody, context: &mut Context<'_>) {
        let sync = self.sync_pending_writes(context);
        context.send_when_synced(sync, to, Message { term: self.term(), body });
    }

    /// Sends RequestVote once the candidate's term, vote and log are durable.
    pub(super) fn send_vote_request(&mut self, to: ActorId, request: MessageBody, context: &mut Context<'_>) {
        // Extension: `parallel_votes` does not wait for the term and vote. The log must still be durable,
        // because voters judge the candidate by it. Nor may the candidate lead before its term is durable, or
        // it could crash and win the same term again.
        if context.settings().parallel_votes && !self.is_syncing() {
            return self.send(to, request, context);
        }
        self.send_when_durable(to, request, context);
    }

    /// Implements `blocking_fsync`, which works like etcd's Ready loop. One event's messages leave in
    /// parallel with its fsync, but those of later events wait for it, so a stalled disk stops the heartbeats.
    pub(super) fn block_on_earlier_fsync(&mut self, context: &Context<'_>) {
        if context.settings().blocking_fsync && self.blocking_fsync_id.is_none() {
            self.blocking_fsync_id = self.pending_syncs.back().map(|sync| sync.id);
        }
    }
}
