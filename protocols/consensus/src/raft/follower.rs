//! The follower's handling of AppendEntries and InstallSnapshot (§5.3, §7).

use super::MessageBody::{Matched, Refused};
use super::{Context, DiskRecord, Entry, EntryId, EntryPayload, Fact, LogIndex, RaftNode, Snapshot};
use sim::prelude::*;

impl RaftNode {
    /// Handles AppendEntries (§5.3). It accepts the entries if the log contains `previous`, and otherwise tells the leader
    /// where to retry.
    pub(super) fn on_append(
        &mut self,
        from: ActorId,
        previous: EntryId,
        entries: &[Entry],
        leader_commit: LogIndex,
        round: u64,
        context: &mut Context<'_>,
    ) {
        let base = self.durable_state.snapshot_index();
        let idle = entries.is_empty();
        // Entries in the snapshot are committed, so they match the leader's.
        let covered = base.0.saturating_sub(previous.index.0);
        if covered == 0 && !self.durable_state.log.contains(previous) {
            return self.reject_append(from, previous, round, context);
        }
        let upto = previous.index.plus(entries.len() as u64);
        let skipped = usize::try_from(covered).unwrap_or(usize::MAX).min(entries.len());
        if !self.try_merge_entries(previous.index.max(base), &entries[skipped..], context) {
            return;
        }
        if !idle {
            let skips_wait = context.settings().potholes.ack_before_fsync;
            // Figure 8 turns on which term's entry each server holds at an index.
            let term_matters = context.settings().potholes.commit_old_terms;
            context.rule("append", || {
                let last = entries.last().filter(|_| term_matters);
                let term = last.map(|entry| format!(" (term {})", entry.term)).unwrap_or_default();
                let when = if skips_wait { "without waiting for fsync" } else { "after fsync" };
                let matched = previous.index;
                format!(
                    "accepts the entries up to index {upto}{term}, because its log matches the leader's \
                     at index {matched}, and acknowledges them {when}"
                )
            });
        }
        // Figure 2: adopt the leader's commit index, but only as far as this message shows that the logs match.
        let known = leader_commit.min(upto);
        if known > self.commit_index {
            self.commit_to(known, false, context);
        }
        // Acknowledge the entries once they are durable.
        let matched = Matched { index: upto.max(base.min(leader_commit)), round, idle };
        if context.settings().potholes.ack_before_fsync {
            self.sync_pending_writes(context);
            self.send(from, matched, context);
        } else {
            self.send_when_durable(from, matched, context);
        }
    }

    /// Merges `entries` into the log after index `after`. The log is truncated only from the first conflicting entry. Returns
    /// false if that would delete a committed entry.
    fn try_merge_entries(&mut self, after: LogIndex, entries: &[Entry], context: &mut Context<'_>) -> bool {
        let log = &self.durable_state.log;
        let differs = |(offset, entry): &(u64, &Entry)| log.term_at(after.plus(*offset)) != Some(entry.term);
        let prefix_truncates = context.settings().potholes.prefix_truncates;
        let is_replaced = |it: &(u64, &Entry)| prefix_truncates || differs(it);
        let Some((offset, _)) = (1..).zip(entries).find(is_replaced) else { return true };
        // Only that pothole deletes an entry that matches the leader's.
        let matches_leader = entries.first().is_some_and(|entry| prefix_truncates && !differs(&(1, entry)));
        let (from, new) = (after.plus(offset), &entries[usize::try_from(offset - 1).unwrap_or_default()..]);
        let last_sent = after.plus(entries.len() as u64);
        if from <= self.last_entry_id().index
            && !self.try_truncate_log(from, last_sent, matches_leader, context)
        {
            return false;
        }
        self.append_to_log(new.into(), context);
        true
    }

    /// Deletes the entry at `index` and all later ones. If that entry is committed, which takes a deliberate bug or a Byzantine
    /// node, it returns false and deletes nothing, unless the bug `prefix_truncates` skips this check. `matches_leader` is true
    /// if the entry did not conflict with the leader's log, and affects only how the deletion is reported.
    fn try_truncate_log(
        &mut self,
        index: LogIndex,
        last_sent: LogIndex,
        matches_leader: bool,
        context: &mut Context<'_>,
    ) -> bool {
        let committed = self.commit_index;
        // An implementation that truncates without checking for a conflict would not check the commit index either.
        let blind = context.settings().potholes.prefix_truncates;
        let safe = context.assert_or_abort(blind || index > committed, || {
            format!("it would have to delete entry {index}, but its log is committed up to index {committed}")
        });
        if !safe {
            return false;
        }
        let (first, last) = (self.durable_state.log.id_at(index).unwrap_or_default(), self.last_entry_id());
        context.rule("append", || {
            let truncates = format!("truncates its log from index {index}");
            if !matches_leader {
                return format!("{truncates}, because that entry's term differs from the leader's");
            }
            let dropped = match last.index.0.saturating_sub(last_sent.0) {
                0 => return format!("{truncates} and appends the leader's entries again"),
                1 => last.index.to_string(),
                _ => format!("{} to entry {}", last_sent.next(), last.index),
            };
            format!(
                "{truncates}, although that entry matches the leader's, and so drops entry {dropped}, \
                 which this AppendEntries does not carry"
            )
        });
        self.persist(DiskRecord::Truncate(index), context);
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
    fn reject_append(&mut self, from: ActorId, previous: EntryId, round: u64, context: &mut Context<'_>) {
        let (log, index) = (&self.durable_state.log, previous.index);
        let (term, last) = (log.term_at(index), self.last_entry_id().index);
        let first = if term.is_some() { log.first_index_with_same_term(index) } else { last.next() };
        context.rule("append", || {
            let reason = match term {
                Some(term) => format!("its entry {index} has term {term} instead of term {}", previous.term),
                None => format!("its log ends at index {last} and has no entry {index}"),
            };
            format!("rejects AppendEntries, because {reason}")
        });
        self.send(from, Refused { previous: index, term, first, round }, context);
    }

    /// Handles InstallSnapshot, which replaces entries that the leader has compacted (§7).
    pub(super) fn on_install_snapshot(
        &mut self,
        from: ActorId,
        snapshot: Arc<Snapshot>,
        round: u64,
        context: &mut Context<'_>,
    ) {
        let (last, index, committed) = (snapshot.last, snapshot.last.index, self.commit_index);
        if index <= committed {
            context.rule("snapshot", || {
                format!("ignores the snapshot, because its log is already committed up to index {committed}")
            });
            return self.send_when_durable(from, Matched { index: committed, round, idle: false }, context);
        }
        context.rule("snapshot", || {
            format!("installs a snapshot up to index {index}, which is beyond its commit index, {committed}")
        });
        self.store = snapshot.store.clone();
        self.persist(DiskRecord::Snapshot(snapshot), context);
        (self.commit_index, self.last_applied) = (index, index);
        context.report_fact(Fact::Installed { last, leader: from });
        self.reset_election_timer(context);
        self.send_when_durable(from, Matched { index, round, idle: false }, context);
    }
}
