//! Log replication (§5.3, §5.4.2), in the order in which a client's write travels.
//!
//! ```text
//!   leader                                            each follower
//!   1. appends the command to its log
//!   2. sends it        ------- AppendEntries ------>  3. checks its log, and appends
//!   4. records the     <----- AppendEntriesOk ------
//!      reply           <-- AppendEntriesRejected ---
//!   5. commits it, once a majority has it
//! ```
//!
//! `state_machine.rs` then applies the command and responds to the client.
//!
//! The leader keeps two indexes per follower. nextIndex is a guess at what to send next, and moves back when
//! the guess is wrong. matchIndex is what the follower has confirmed. It never decreases, and it alone counts
//! towards a commit.
//!
//! The same exchange repairs a log that has diverged. Here each entry is shown as its term, and the follower
//! has an uncommitted entry from the deposed leader of term 2:
//!
//! ```text
//!   index      1  2  3  4
//!   leader     1  1  3  4    nextIndex = 4: "after index 3 of term 3, append [4]"
//!   follower   1  1  2       rejects, because its entry 3 has term 2
//!   leader     1  1  3  4    nextIndex = 3: "after index 2 of term 1, append [3, 4]"
//!   follower   1  1  3  4    has replaced its entry 3, so the leader sets matchIndex = 4
//! ```
//!
//! On a first reading, skip whatever is marked “Extension” or “Pothole” (a planted bug, off by default), and
//! the calls to `context.rule` and `context.report_fact`, which only tell the app what happened. `round`
//! numbers the leader's heartbeats. Followers just echo it, and only `reads.rs` needs it.

use super::display::narrate;
use super::message::{AppendEntries, AppendEntriesOk};
use super::node::{FollowerProgress, Role, WaitingClient};
use super::progress::ConflictHint;
use super::{
    ClientResponse, Context, DiskRecord, Entry, EntryId, EntryPayload, Fact, LogIndex, RaftNode, Timer,
    planted_bugs,
};
use crate::store::ClientCommand;
use sim::prelude::*;

impl RaftNode {
    // --- 1. The leader appends a command ---

    /// Handles a client's command (figure 2, Leaders).
    pub(super) fn on_client_request(&mut self, command: ClientCommand, context: &mut Context<'_>) {
        let requester = WaitingClient::of(&command);

        // Only the leader adds entries, so that a single node decides their order (§5.3).
        if !self.is_leader() {
            context.rule("request", narrate::redirects(command.client));
            return requester.reply(ClientResponse::NotLeader { leader: self.known_leader() }, context);
        }
        // Extension: reads and retries need no new entry.
        if self.try_handle_without_appending(&command, context) {
            return;
        }

        let command = Arc::new(command);
        let entry = self.propose(EntryPayload::Command(Arc::clone(&command)), context);

        // Pothole: the write is acknowledged while only the leader has it.
        if context.settings().potholes.ack_before_majority && planted_bugs::needs_no_result(&command) {
            return self.acknowledge_without_majority(entry, &command, context);
        }

        // The client must wait, because a new leader may overwrite the entry until it is committed (§5.3).
        context.rule("request", narrate::appends_request(command.client, entry));
        context.concerns(&(entry, &command));
        self.respond_when_applied(entry.index, requester);
        // It is usually too early to commit. Stage 5 runs again after each successful reply and each fsync.
        self.advance_commit_index(context);
    }

    /// Appends an entry to the leader's log and starts replicating it. Returns its index and term.
    pub(super) fn propose(&mut self, payload: EntryPayload, context: &mut Context<'_>) -> EntryId {
        // A leader only ever adds to its log (Leader Append-Only, figure 3).
        self.append_to_log(&[Entry { term: self.term(), payload }], context);
        // The leader starts its fsync but does not wait for it. That is safe, because stage 5 counts the
        // leader's copy only once it is durable (Ongaro 2014, §10.2.1).
        self.sync_pending_writes(context);
        for follower in self.followers() {
            self.replicate_to(follower, context);
        }
        self.last_entry_id()
    }

    // --- 2. The leader sends AppendEntries ---

    /// Sends `follower` the entries that it lacks, unless flow control holds them back for now.
    fn replicate_to(&mut self, follower: ActorId, context: &mut Context<'_>) {
        if self.is_ready_for_entries(follower, context) {
            self.send_append_entries(follower, context);
        }
    }

    /// Sends `follower` the entries from its nextIndex onwards. If there are none, the message is a
    /// heartbeat.
    fn send_append_entries(&mut self, follower: ActorId, context: &mut Context<'_>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(progress) = leader.progress.get_mut(&follower) else { return };
        let (log, next_index) = (&self.durable_state.log, progress.next_index());

        // Every request names the entry before the new ones, for the follower's consistency check (§5.3).
        let Some(prev_log) = log.id_at(next_index.previous()) else {
            // Extension: a snapshot has replaced that entry.
            return self.send_snapshot(follower, context);
        };
        let entries = log.entries_from(next_index, progress.batch_limit(context.settings()));
        progress.record_sent(&entries); // Extension: pipelining may advance nextIndex before the reply.

        // Raft has no separate commit message. Followers learn what they may apply from the next request.
        let request =
            AppendEntries { previous: prev_log, entries, committed: self.commit_index, round: leader.round };
        self.send(follower, request, context);
    }

    /// Keeps sending even if there is nothing to replicate, because followers take silence for a failure
    /// and start an election (§5.2).
    pub(super) fn on_heartbeat_timer(&mut self, context: &mut Context<'_>) {
        // Extension: a leader that no longer hears from a majority steps down here.
        self.check_for_silent_followers(context);
        if self.is_leader() {
            self.send_heartbeats(context);
            context.set_timer(Timer::Heartbeat, context.settings().heartbeat);
        }
    }

    /// Sends AppendEntries to every follower. A heartbeat is an ordinary AppendEntries, so it also serves as
    /// the retry after a lost message (§5.3, §5.5).
    pub(super) fn send_heartbeats(&mut self, context: &mut Context<'_>) {
        self.begin_heartbeat_round(context); // Extension: reads.
        for follower in self.followers() {
            // Extension: a follower that is waiting for a snapshot cannot take entries yet.
            if !self.try_continue_snapshot(follower, context) {
                self.send_append_entries(follower, context);
            }
        }
        self.confirm_leadership(context); // Extension: reads.
    }

    // --- 3. A follower receives it ---

    /// Makes this log a copy of the leader's. The steps are the receiver's in figure 2, AppendEntries RPC.
    /// `prev_log` holds prevLogIndex and prevLogTerm: the entry just before `entries` in the leader's log.
    pub(super) fn on_append_entries(
        &mut self,
        leader: ActorId,
        prev_log: EntryId,
        entries: &[Entry],
        leader_commit: LogIndex,
        round: u64,
        context: &mut Context<'_>,
    ) {
        // Step 1: `on_message` has rejected an older term, so the sender leads the current one.
        if !self.try_follow_leader(leader, context) {
            return;
        }

        // Step 2: reject unless this log has `prev_log`. Every earlier append passed the same consistency
        // check, so by induction one matching entry means that all before it match too (Log Matching, §5.3).
        // Appending anywhere else would leave a gap, or extend a history that the leader does not share.
        // Pothole: `skip_consistency_check` lets a mismatch pass.
        if !self.log_matches_at(prev_log) && !self.overlooks_mismatch(prev_log, context) {
            context.rule("append", narrate::rejects_entries(self, prev_log));
            let hint = ConflictHint::at(prev_log.index, self.log());
            return self.send(leader, hint.into_rejection(prev_log.index, round), context);
        }

        // Pothole: entries are accepted only at the very end of the log.
        let overlaps = !entries.is_empty() && prev_log.index < self.last_log_index();
        if overlaps && context.settings().potholes.reject_overlap {
            return self.reject_overlap(leader, prev_log, round, context);
        }

        // Pothole: everything after `prev_log` is deleted, whether it conflicts or not.
        if context.settings().potholes.always_truncate {
            self.truncate_unconditionally(prev_log, entries, context);
        }

        // Step 3: delete the first conflicting entry and all that follow it. Without a conflict, nothing may
        // be deleted: this could be a delayed request, and the leader may already have counted the later
        // entries in this log towards a majority.
        // Pothole: `keep_conflicts` skips this step.
        if let Some(conflict) = self.first_conflict(prev_log, entries)
            && !planted_bugs::keeps_conflict(conflict, context)
        {
            // The leader has every committed entry (§5.4), so none of those can conflict.
            let is_uncommitted = conflict > self.commit_index;
            if !context.assert_or_abort(is_uncommitted, narrate::deletes_committed(self, conflict)) {
                return;
            }
            context.rule("append", narrate::truncates_conflict(conflict));
            self.truncate_log(conflict, context);
        }

        // Step 4: append the entries that the log lacks. A duplicated request therefore changes nothing.
        let missing = self.entries_beyond_log(prev_log, entries);
        if !missing.is_empty() {
            self.append_to_log(missing, context);
            self.reset_election_timer(context); // Extension: the entries may add or remove this node.
        }
        if !entries.is_empty() {
            context.rule("append", narrate::accepts_entries(prev_log, entries, context));
            context.concerns(entries);
        }

        // Step 5: adopt the leader's commit index, but only as far as this request shows that the logs match.
        // Beyond that, this log may still hold a deposed leader's entries, which must never be applied.
        let last_new_index = prev_log.index.plus(entries.len() as u64);
        let commit_index = leader_commit.min(last_new_index);
        if commit_index > self.commit_index {
            self.commit_and_apply(commit_index, context);
        }

        // Figure 2 replies only “success”. This reply says how far the logs match, so that the leader need
        // not work out which request it answers. `idle` only lets the app tell a heartbeat's reply apart.
        let match_index = self.extend_match_by_snapshot(last_new_index, leader_commit); // Extension.
        let reply = AppendEntriesOk { index: match_index, round, idle: entries.is_empty() };
        // Pothole: the reply leaves before the fsync finishes, so a crash can lose a committed entry.
        if context.settings().potholes.ack_before_fsync {
            return self.send_before_durable(leader, reply, context);
        }
        // The leader will count this copy towards a majority, so it must survive a crash (Ongaro 2014, §3.8).
        self.send_when_durable(leader, reply, context);
    }

    // --- 4. The leader records the reply ---

    /// Handles success: the follower's log matches the leader's up to `index` (figure 2, Leaders).
    pub(super) fn on_append_entries_ok(
        &mut self,
        follower: ActorId,
        index: LogIndex,
        round: u64,
        context: &mut Context<'_>,
    ) {
        if self.predates_catch_up(follower, round) {
            return; // Extension: membership.
        }
        let last = self.last_log_index();
        self.record_reply(follower, round, context); // Extension: reads.
        let Some(progress) = self.progress_mut(follower) else { return };
        if !context.assert_or_abort(index <= last, narrate::impossible_match(follower, index, last)) {
            return;
        }

        // Raise matchIndex to `index`, and nextIndex past it. The end of the leader's own log would be the
        // wrong value, because that log may have grown since the request was sent.
        progress.advance_to(index);
        self.confirm_leadership(context); // Extension: reads.

        // This follower may have completed a majority, and it may still lack later entries.
        self.advance_commit_index(context);
        self.replicate_to(follower, context);
        self.on_follower_progress(follower, context); // Extension: membership and leadership transfer.
    }

    /// Handles failure: the follower lacks the leader's entry at `prev_log_index` (figure 2, Leaders).
    pub(super) fn on_append_entries_rejected(
        &mut self,
        follower: ActorId,
        prev_log_index: LogIndex,
        hint: ConflictHint,
        round: u64,
        context: &mut Context<'_>,
    ) {
        // Figure 2 decrements nextIndex, which makes it `prev_log_index`. That costs a round trip per entry,
        // so the follower's hint may take it further back, by up to a whole term (end of §5.3).
        let next_index = prev_log_index.min(hint.next_index(prev_log_index, self.log()));

        self.record_reply(follower, round, context); // Extension: reads.
        let Some(progress) = self.progress_mut(follower) else { return };
        // A late or duplicated rejection concerns a guess that has already been corrected, and is ignored.
        if progress.is_awaiting_reply(prev_log_index) {
            if next_index > progress.match_index() {
                // Retry from further back. This ends at the latest at index 0, where all logs match.
                context.rule("back-up", narrate::backs_up(follower, prev_log_index, next_index));
                progress.back_up_to(next_index);
                self.send_append_entries(follower, context);
            } else {
                // The hint points at entries that the follower has acknowledged. If it has lost them, an
                // immediate retry would fail again.
                context.rule("back-up", narrate::lost_entries(follower, prev_log_index, progress));
                progress.retry_at_next_heartbeat();
            }
        }
        self.confirm_leadership(context); // Extension: reads.
    }

    // --- 5. The leader commits ---

    /// Commits as much of the log as no future leader can overwrite (figure 2, the last rule for Leaders).
    pub(super) fn advance_commit_index(&mut self, context: &mut Context<'_>) {
        if self.commit_index == self.last_log_index() {
            return;
        }

        // Find the highest index that a majority has stored, which figure 2 calls N. With match indexes of 7,
        // 6, 4, 2 and 2, it is 4. Every future leader needs a vote from one of the first three nodes.
        let own_index = self.own_match_index(context);
        let Some(n) = self.majority_value(own_index, FollowerProgress::match_index) else { return };
        if n <= self.commit_index {
            return;
        }
        assert!(n <= self.last_log_index(), "a majority has entry {n}, but the leader does not");
        let Some(entry) = self.log().id_at(n) else { return };

        // A majority is not enough for an entry from an earlier term (§5.4.2, figure 8). Suppose that the
        // leader of term 4 has copied an entry of term 2 to a majority. A node whose log ends in term 3 can
        // still win their votes and overwrite that entry. Once they have an entry of term 4, it cannot.
        // Pothole: `commit_old_terms` skips this check.
        if entry.term != self.term() && !context.settings().potholes.commit_old_terms {
            return context.rule("commit", narrate::cannot_commit(entry, self.term()));
        }

        // Pothole: the check is applied to the earlier entries too.
        if self.is_blocked_by_old_entry(entry, context) {
            return;
        }

        // By Log Matching, that majority also has all earlier entries, so they are committed too (§5.3).
        context.rule("commit", narrate::commits(self, entry, own_index));
        self.commit_and_apply(n, context);
    }

    /// How much of the leader's own log counts towards a majority: as for a follower, what is on disk.
    fn own_match_index(&self, context: &Context<'_>) -> LogIndex {
        // Pothole: entries count while they are only in memory.
        if context.settings().potholes.ack_before_fsync {
            return self.last_log_index();
        }
        self.durable_index
    }

    // --- helpers ---

    /// Whether this node has the entry with the index and term of `prev_log`.
    fn log_matches_at(&self, prev_log: EntryId) -> bool {
        self.log().contains(prev_log) || self.snapshot_extends_past(prev_log.index)
    }

    /// The first index at which this log and the `entries` that follow `prev_log` have different terms.
    pub(super) fn first_conflict(&self, prev_log: EntryId, entries: &[Entry]) -> Option<LogIndex> {
        let own_indexes = prev_log.index.next().range_through(self.last_log_index());
        own_indexes
            .zip(entries)
            .find(|(index, entry)| {
                !self.snapshot_covers(*index) && self.log().term_at(*index) != Some(entry.term)
            })
            .map(|(index, _)| index)
    }

    /// Those of the `entries` that follow `prev_log` whose indexes are past the end of this log.
    fn entries_beyond_log<'a>(&self, prev_log: EntryId, entries: &'a [Entry]) -> &'a [Entry] {
        let own_indexes = prev_log.index.next().range_through(self.last_log_index());
        let already_stored = own_indexes.zip(entries).count();
        &entries[already_stored..]
    }

    /// Deletes the entry at `index` and all later ones.
    fn truncate_log(&mut self, index: LogIndex, context: &mut Context<'_>) {
        let (from, last) = (self.log().id_at(index).unwrap_or_default(), self.last_entry_id());
        self.persist(DiskRecord::Truncate(index), context);
        context.report_fact(Fact::Truncated { from, last, same: false });
    }

    fn append_to_log(&mut self, entries: &[Entry], context: &mut Context<'_>) {
        let from = self.last_log_index().next();
        self.persist(DiskRecord::Append(entries.into()), context);
        narrate::report_appended(self, from, entries, context);
    }
}
