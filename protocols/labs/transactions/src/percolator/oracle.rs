//! The timestamp oracle: issues strictly increasing timestamps (Peng and Dabek 2010, section 2.3) and, under
//! serializable isolation, also certifies commits.
//!
//! Snapshot isolation lets concurrent transactions miss each other's writes. Every non-serializable history
//! has a pivot: a transaction that missed a concurrent transaction's write, and whose own write a concurrent
//! transaction missed (Cahill, Röhm and Fekete 2008, section 3). The oracle rejects any commit that would
//! create a pivot. Read-only transactions count too.

use super::{AbortReason, Context, DiskRecord, DurableState, Event, Fact, Isolation, Message, Timestamp};
use crate::household::{Account, transaction_name};
use sim::prelude::*;

/// How many timestamps the oracle can issue per disk write. It persists an upper limit this far ahead, instead of persisting
/// every timestamp.
pub(super) const TIMESTAMPS_PER_RESERVATION: u64 = 100;
/// The maximum number of commits remembered. A transaction that began before a discarded commit must retry.
const MAX_REMEMBERED_COMMITS: usize = 256;

/// A transaction that the oracle has allowed to commit.
#[derive(Clone, Debug, Serialize)]
struct CertifiedCommit {
    /// The worker that requested the commit, and its ID for the transaction attempt. Together they identify a resent request.
    requesting_attempt: (ActorId, u64),
    transaction_name: Arc<str>,
    commit_timestamp: Timestamp,
    read_set: Arc<[Account]>,
    write_set: Arc<[Account]>,
    /// Whether this transaction has an outgoing read-write conflict: it read an account that another transaction wrote and
    /// committed after this one began.
    has_outgoing_conflict: bool,
    /// Whether this transaction has an incoming read-write conflict: a concurrent transaction read an account without seeing this
    /// one's write to it.
    has_incoming_conflict: bool,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct TimestampOracle {
    last_timestamp: Timestamp,
    /// The highest timestamp that may be issued before a new limit is persisted.
    reserved_timestamp_limit: Timestamp,
    unsynced_writes: UnsyncedWrites,
    /// The recently certified transactions, in commit timestamp order.
    recent_commits: VecDeque<CertifiedCommit>,
    /// The commits up to this timestamp are no longer remembered.
    commits_forgotten_up_to: Timestamp,
}

impl TimestampOracle {
    /// Starts or recovers the oracle. It resumes after the timestamp limit in `store`, so that it never issues a timestamp twice.
    pub fn start(store: &DurableState, context: &mut Context<'_>) -> Self {
        let rewind =
            if context.settings().potholes.timestamp_regression { TIMESTAMPS_PER_RESERVATION } else { 0 };
        let (limit, last) = (store.bound, Timestamp(store.bound.0.saturating_sub(rewind)));
        context.report_fact(Fact::OracleStarted { above: Timestamp(last.0 + 1) });
        if limit > Timestamp(0) {
            context.rule("timestamp", || match last < limit {
                true => format!("restarts after timestamp {last} instead of {limit}, the limit on its disk"),
                false => format!("restarts after timestamp {last}, with a limit of {limit} on its disk"),
            });
        }
        Self {
            last_timestamp: last,
            reserved_timestamp_limit: limit,
            commits_forgotten_up_to: last,
            ..Self::default()
        }
    }

    pub fn last_timestamp(&self) -> Timestamp {
        self.last_timestamp
    }

    pub fn reserved_timestamp_limit(&self) -> Timestamp {
        self.reserved_timestamp_limit
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message: Message::GetStartTs { ticket } } => {
                let at = self.issue_timestamp(context);
                self.unsynced_writes.send_after_sync(from, Message::StartTs { ticket, at }, context);
            }
            Event::Message { from, message: Message::GetCommitTs { ticket, what, start, looks, wrote } } => {
                let at = self.certify_commit((from, ticket), &what, start, looks, wrote, context);
                self.unsynced_writes.send_after_sync(from, Message::CommitTs { ticket, at }, context);
            }
            Event::Synced(sync) => self.unsynced_writes.on_synced(sync),
            _ => {}
        }
    }

    fn issue_timestamp(&mut self, context: &mut Context<'_>) -> Timestamp {
        if self.last_timestamp >= self.reserved_timestamp_limit {
            self.reserved_timestamp_limit = Timestamp(self.last_timestamp.0 + TIMESTAMPS_PER_RESERVATION);
            self.unsynced_writes.write_and_sync(DiskRecord::Bound(self.reserved_timestamp_limit), context);
        }
        self.last_timestamp = Timestamp(self.last_timestamp.0 + 1);
        let (at, limit) = (self.last_timestamp, self.reserved_timestamp_limit);
        context.rule("timestamp", || format!("issues timestamp {at}, which is within its limit of {limit}"));
        context.concerns(&at);
        at
    }

    /// Decides whether a transaction may commit, and returns its commit timestamp or the reason to abort. Under serializable
    /// isolation, it must abort if its read-write conflicts with concurrent transactions could form a cycle. `requester` is the
    /// worker and its attempt ID, so that a resent request gets the same timestamp.
    fn certify_commit(
        &mut self,
        requester: (ActorId, u64),
        transaction: &Arc<str>,
        start: Timestamp,
        read_set: Arc<[Account]>,
        write_set: Arc<[Account]>,
        context: &mut Context<'_>,
    ) -> Result<Timestamp, AbortReason> {
        if context.settings().isolation == Isolation::Snapshot {
            return Ok(self.issue_timestamp(context));
        }
        if let Some(commit) = self.recent_commits.iter().rfind(|it| it.requesting_attempt == requester) {
            return Ok(commit.commit_timestamp);
        }
        if start <= self.commits_forgotten_up_to {
            context.rule("certify", || {
                format!(
                    "cannot check transaction {transaction}, which started at timestamp {start}, because it \
                     no longer remembers the commits up to timestamp {}",
                    self.commits_forgotten_up_to,
                    transaction = transaction_name(transaction)
                )
            });
            return Err(AbortReason::TooOldToCertify);
        }
        let overlap = |one: &[Account], other: &[Account]| one.iter().any(|account| other.contains(account));
        // A stale read may start at exactly a commit's timestamp, in which case it sees that commit.
        let first_concurrent = self.recent_commits.partition_point(|commit| commit.commit_timestamp <= start);
        let (mut has_outgoing_conflict, mut has_incoming_conflict) = (false, false);
        let mut seen = Vec::new();
        for commit in self.recent_commits.range(first_concurrent..) {
            let misses = overlap(&read_set, &commit.write_set);
            let is_missed = overlap(&commit.read_set, &write_set);
            has_outgoing_conflict |= misses;
            has_incoming_conflict |= is_missed;
            let then_missed = commit.has_outgoing_conflict || is_missed;
            let then_was_missed = commit.has_incoming_conflict || misses;
            if then_missed && then_was_missed {
                let (pivot, both) = (Arc::clone(&commit.transaction_name), misses && is_missed);
                context.rule("certify", || format!("rejects transaction {transaction}, because transaction {pivot} would have both an incoming and an outgoing read-write conflict", transaction = transaction_name(transaction), pivot = transaction_name(&pivot)));
                context.report_fact(Fact::Refuses { what: Arc::clone(transaction), pivot, both });
                return Err(AbortReason::NotSerializable);
            }
            seen.push((then_missed, then_was_missed));
        }
        if has_outgoing_conflict && has_incoming_conflict {
            context.rule("certify", || format!("rejects transaction {transaction}, which has both an incoming and an outgoing read-write conflict", transaction = transaction_name(transaction)));
            let (what, pivot) = (Arc::clone(transaction), Arc::clone(transaction));
            context.report_fact(Fact::Refuses { what, pivot, both: false });
            return Err(AbortReason::NotSerializable);
        }
        context.rule("certify", || {
            let commits = pluralize(seen.len() as u64, "commit");
            let mut concurrent = self.recent_commits.range(first_concurrent..);
            let missed = concurrent.find(|it| overlap(&read_set, &it.write_set));
            let name = transaction_name(transaction);
            let conflict = missed.map_or(String::new(), |commit| {
                let writer = transaction_name(&commit.transaction_name);
                format!(
                    ": it missed the write of transaction {writer}, and the oracle knows of no reader that missed a \
                     write of {name}"
                )
            });
            format!("accepts transaction {name} after checking it against {commits} since timestamp {start}{conflict}")
        });
        for (commit, seen) in self.recent_commits.range_mut(first_concurrent..).zip(seen) {
            (commit.has_outgoing_conflict, commit.has_incoming_conflict) = seen;
        }
        let commit_timestamp = self.issue_timestamp(context);
        self.recent_commits.push_back(CertifiedCommit {
            requesting_attempt: requester,
            transaction_name: Arc::clone(transaction),
            commit_timestamp,
            read_set,
            write_set,
            has_outgoing_conflict,
            has_incoming_conflict,
        });
        if self.recent_commits.len() > MAX_REMEMBERED_COMMITS
            && let Some(oldest) = self.recent_commits.pop_front()
        {
            self.commits_forgotten_up_to = oldest.commit_timestamp;
        }
        Ok(commit_timestamp)
    }
}
