//! The wrong steps that `log_replication.rs` takes when a pothole is switched on. None of this is Raft.

use super::node::{Role, WaitingClient};
use super::{ClientResponse, Context, DiskRecord, Entry, EntryId, Fact, MessageBody, RaftNode, narrate};
use crate::store::{ClientCommand, Operation, Response};
use sim::prelude::*;

/// Whether the response to `command` is known before the command is applied.
pub(super) fn needs_no_result(command: &ClientCommand) -> bool {
    matches!(command.operation, Operation::Put { .. } | Operation::Append { .. })
}

impl RaftNode {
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

    /// `prefix_truncates`: truncates the log where `entries` begin, whatever the terms and the commit index.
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
