//! The follower's handling of AppendEntries and InstallSnapshot (§5.3, §7).

use super::{
    Context, DiskRecord, Entry, EntryId, EntryPayload, Fact, LogIndex, MessageBody, RaftNode, Snapshot,
};
use sim::ActorId;
use std::sync::Arc;

impl RaftNode {
    /// Handles AppendEntries (§5.3). It accepts the entries if the log contains `previous`, and otherwise tells the leader
    /// where to retry.
    pub(super) fn on_append(
        &mut self,
        from: ActorId,
        previous: EntryId,
        entries: &[Entry],
        leader_commit: LogIndex,
        heartbeat_round: u64,
        context: &mut Context<'_>,
    ) {
        let base = self.durable_state.snapshot_index();
        let idle = entries.is_empty();
        // Entries in the snapshot are committed, so they match the leader's.
        let covered = base.0.saturating_sub(previous.index.0);
        if covered == 0 && !self.durable_state.log.contains(previous) {
            return self.reject_append(from, previous, heartbeat_round, context);
        }
        let upto = previous.index.plus(entries.len() as u64);
        let skipped = usize::try_from(covered).unwrap_or(usize::MAX).min(entries.len());
        let after = previous.index.max(base);
        if !self.merge_entries(after, &entries[skipped..], context) {
            return;
        }
        if !idle {
            let skips_wait = context.settings().potholes.ack_before_fsync;
            context.rule("append", || {
                let when = if skips_wait { "without waiting for fsync" } else { "after fsync" };
                format!(
                    "accepts the entries up to index {upto}, because its log matches the leader's at index {}, and \
                     acknowledges them {when}",
                    previous.index
                )
            });
        }
        // Figure 2: adopt the leader's commit index, but only as far as this message shows that the logs match.
        let known = leader_commit.min(upto);
        if known > self.commit_index {
            self.commit_to(known, false, context);
        }
        self.acknowledge_entries(
            from,
            MessageBody::Matched { index: upto.max(base.min(leader_commit)), round: heartbeat_round, idle },
            context,
        );
    }

    /// Merges `entries` into the log after index `after`. The log is truncated only from the first conflicting entry. Returns
    /// false if that would delete a committed entry.
    fn merge_entries(&mut self, after: LogIndex, entries: &[Entry], context: &mut Context<'_>) -> bool {
        let log = &self.durable_state.log;
        let differs = |(offset, entry): &(u64, &Entry)| log.term_at(after.plus(*offset)) != Some(entry.term);
        let prefix_truncates = context.settings().potholes.prefix_truncates;
        let first = if prefix_truncates && !entries.is_empty() {
            0
        } else {
            (1..).zip(entries).find(differs).map_or(entries.len() as u64, |(offset, _)| offset - 1)
        };
        // Only that pothole deletes an entry that matches the leader's.
        let matches_leader = entries.first().is_some_and(|entry| prefix_truncates && !differs(&(1, entry)));
        let new = &entries[usize::try_from(first).unwrap_or(usize::MAX).min(entries.len())..];
        if new.is_empty() {
            return true;
        }
        let from = after.plus(first + 1);
        if from <= self.last_entry_id().index && !self.truncate_log(from, matches_leader, context) {
            return false;
        }
        self.append_to_log(new.into(), context);
        true
    }

    /// Deletes the log from index `first_deleted` on, and returns whether that was allowed. A committed entry never conflicts unless
    /// there is a pothole or a Byzantine node.
    fn truncate_log(
        &mut self,
        first_deleted: LogIndex,
        matches_leader: bool,
        context: &mut Context<'_>,
    ) -> bool {
        let committed = self.commit_index;
        // An implementation that truncates without checking for a conflict would not check the commit index either.
        let blind = context.settings().potholes.prefix_truncates;
        let safe = context.assert_or_abort(blind || first_deleted > committed, || {
            format!("it would have to delete entry {first_deleted}, but its log is committed up to index {committed}")
        });
        if !safe {
            return false;
        }
        let (first, last) =
            (self.durable_state.log.id_at(first_deleted).unwrap_or_default(), self.last_entry_id());
        context.rule("append", || {
            let reason = if matches_leader {
                "although that entry matches"
            } else {
                "because that entry's term differs from"
            };
            format!("truncates its log from index {first_deleted}, {reason} the leader's")
        });
        self.persist(DiskRecord::Truncate(first_deleted), context);
        context.report_fact(Fact::Truncated { from: first, last, same: matches_leader });
        true
    }

    /// Appends entries to the log. A configuration among them takes effect immediately.
    pub(super) fn append_to_log(&mut self, entries: Arc<[Entry]>, context: &mut Context<'_>) {
        let from = self.last_entry_id().index.next();
        let changes = entries.iter().any(|entry| matches!(entry.payload, EntryPayload::Members(_)));
        let oldest = entries.first().map_or(self.term(), |entry| entry.term);
        self.persist(DiskRecord::Append(entries), context);
        context.report_fact(Fact::Appended { from, last: self.last_entry_id(), oldest });
        if changes && let Some((index, members)) = self.durable_state.latest_configuration() {
            context.report_fact(Fact::Members { members: members.clone(), index });
        }
        self.reset_election_timer(context);
    }

    /// Rejects AppendEntries because the log lacks `previous` (§5.3). The reply names the conflicting term and its first index,
    /// so that the leader need not back up one entry at a time.
    fn reject_append(
        &mut self,
        from: ActorId,
        previous: EntryId,
        heartbeat_round: u64,
        context: &mut Context<'_>,
    ) {
        let log = &self.durable_state.log;
        let term = log.term_at(previous.index);
        let first = if term.is_some() {
            log.first_index_of_term(previous.index)
        } else {
            self.last_entry_id().index.next()
        };
        let (index, expected, last) = (previous.index, previous.term, first.previous());
        context.rule("append", || match term {
            Some(term) => format!(
                "rejects AppendEntries, because its entry {index} has term {term} instead of term {expected}"
            ),
            None => format!(
                "rejects AppendEntries, because its log ends at index {last} and has no entry {index}"
            ),
        });
        self.send(
            from,
            MessageBody::Refused { previous: previous.index, term, first, round: heartbeat_round },
            context,
        );
    }

    /// Acknowledges entries once they are durable.
    fn acknowledge_entries(&mut self, to: ActorId, body: MessageBody, context: &mut Context<'_>) {
        if context.settings().potholes.ack_before_fsync {
            self.sync_pending_writes(context);
            self.send(to, body, context);
        } else {
            self.send_when_durable(to, body, context);
        }
    }

    /// Handles InstallSnapshot, which replaces entries that the leader has compacted (§7).
    pub(super) fn on_install_snapshot(
        &mut self,
        from: ActorId,
        snapshot: Arc<Snapshot>,
        heartbeat_round: u64,
        context: &mut Context<'_>,
    ) {
        let last = snapshot.last;
        if last.index <= self.commit_index {
            let committed = self.commit_index;
            context.rule("snapshot", || {
                format!("ignores the snapshot, because its log is already committed up to index {committed}")
            });
            let body = MessageBody::Matched { index: committed, round: heartbeat_round, idle: false };
            return self.send_when_durable(from, body, context);
        }
        context.rule("snapshot", || {
            let (index, committed) = (last.index, self.commit_index);
            format!("installs a snapshot up to index {index}, which is beyond its commit index, {committed}")
        });
        self.store = snapshot.store.clone();
        self.persist(DiskRecord::Snapshot(snapshot), context);
        self.commit_index = last.index;
        self.last_applied = last.index;
        context.report_fact(Fact::Installed { last, leader: from });
        self.reset_election_timer(context);
        self.send_when_durable(
            from,
            MessageBody::Matched { index: last.index, round: heartbeat_round, idle: false },
            context,
        );
    }
}
