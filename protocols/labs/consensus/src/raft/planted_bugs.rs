//! The wrong steps that the handlers take when a pothole is switched on. None of this is Raft.

use super::display::narrate;
use super::message::{AppendEntries, RequestVote};
use super::node::{Role, WaitingClient};
use super::progress::ConflictHint;
use super::{
    BecameFollowerReason, ClientResponse, Context, DiskRecord, Entry, EntryId, Fact, LogIndex, Message,
    MessageBody, RaftNode,
};
use crate::store::{ClientCommand, Operation, Response};
use sim::prelude::*;

/// Whether the response to `command` is known before the command is applied.
pub(super) fn needs_no_result(command: &ClientCommand) -> bool {
    matches!(command.operation, Operation::Put { .. } | Operation::AppendRequest { .. })
}

/// `keep_conflicts`: whether the follower keeps its conflicting entry at `index`.
pub(super) fn keeps_conflict(index: LogIndex, context: &mut Context<'_>) -> bool {
    let keeps = context.settings().potholes.keep_conflicts;
    if keeps {
        context.rule("append", narrate::keeps_conflict(index));
    }
    keeps
}

impl RaftNode {
    /// `obey_old_terms`: adopts the older term of a request, which also clears the vote.
    pub(super) fn return_to_old_term(&mut self, from: ActorId, message: &Message, context: &mut Context<'_>) {
        if !self.is_leader() && matches!(message.body, RequestVote { .. } | AppendEntries { .. }) {
            context.rule("term", narrate::returns_to_old_term(from, message.term, self.term()));
            context.concerns(&(from, message.term));
            self.persist(DiskRecord::Term(message.term), context);
            self.become_follower(message.term, BecameFollowerReason::NewerTerm(from), context);
        }
    }

    /// `skip_consistency_check`: whether the follower goes on although its entry at `prev_log` has another term.
    pub(super) fn overlooks_mismatch(&self, prev_log: EntryId, context: &mut Context<'_>) -> bool {
        let Some(own) = self.log().id_at(prev_log.index) else { return false };
        let overlooks = context.settings().potholes.skip_consistency_check;
        if overlooks {
            context.rule("append", narrate::overlooks_mismatch(own, prev_log.term));
            context.concerns(&own);
        }
        overlooks
    }

    /// `reject_overlap`: rejects a request that has passed the consistency check.
    pub(super) fn reject_overlap(
        &self,
        leader: ActorId,
        prev_log: EntryId,
        round: u64,
        context: &mut Context<'_>,
    ) {
        context.rule("append", narrate::rejects_overlap(prev_log.index, self.last_log_index()));
        self.send(leader, ConflictHint::end_of(self.log()).into_rejection(prev_log.index, round), context);
    }

    /// `never_commit_old_terms`: whether the leader holds back `entry`, because an older term's entry is uncommitted.
    pub(super) fn is_blocked_by_old_entry(&self, entry: EntryId, context: &mut Context<'_>) -> bool {
        let oldest = self.log().id_at(self.commit_index.next());
        let Some(oldest) = oldest.filter(|oldest| oldest.term < self.term()) else { return false };
        let is_blocked = context.settings().potholes.never_commit_old_terms;
        if is_blocked {
            context.rule("commit", narrate::blocked_by_old_entry(entry, oldest));
        }
        is_blocked
    }

    /// `ack_before_majority`: acknowledges a write that the next leader may never have seen.
    pub(super) fn acknowledge_without_majority(
        &mut self,
        entry: EntryId,
        command: &ClientCommand,
        context: &mut Context<'_>,
    ) {
        let Role::Leader(leader) = &mut self.role else { return };
        context.rule("request", narrate::acknowledges_early(command.client, entry));
        context.concerns(&(entry, command));
        leader.acknowledged = leader.acknowledged.max(entry.index);
        context.report_fact(narrate::acknowledged_fact(command.client, entry, command));
        WaitingClient::of(command).reply(ClientResponse::Response(Response::Done), context);
    }

    /// `ack_before_fsync`: starts an fsync, but sends `reply` without waiting for it.
    pub(super) fn send_before_durable(&mut self, to: ActorId, reply: MessageBody, context: &mut Context<'_>) {
        self.sync_pending_writes(context);
        self.send(to, reply, context);
    }

    /// `always_truncate`: truncates the log where `entries` begin, whatever the terms and the commit index.
    /// A delayed request then deletes later entries that this node has already acknowledged.
    pub(super) fn truncate_unconditionally(
        &mut self,
        prev_log: EntryId,
        entries: &[Entry],
        context: &mut Context<'_>,
    ) {
        let last = self.last_entry_id();
        let mut overlap = prev_log.index.next().range_through(last.index).zip(entries);
        let Some((index, entry)) = overlap.find(|(index, _)| !self.snapshot_covers(*index)) else { return };

        // The log is truncated either way. Only the report says whether there happened to be a conflict.
        let from = self.log().id_at(index).unwrap_or_default();
        let same = from.term == entry.term;
        if same {
            let last_sent = prev_log.index.plus(entries.len() as u64);
            context.rule("append", narrate::truncates_match(index, last, last_sent));
        } else {
            context.rule("append", narrate::truncates_conflict(index));
        }
        self.persist(DiskRecord::Truncate(index), context);
        context.report_fact(Fact::Truncated { from, last, same });
    }
}
