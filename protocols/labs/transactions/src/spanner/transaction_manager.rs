//! A leader's transaction manager: locks, timestamps and two-phase commit (section 4.2.1).
//!
//! # Locks
//!
//! Locks are acquired when a client reads. On a conflict, an older transaction aborts a younger one, and a
//! younger one waits (wound-wait). Write locks are taken at the same time, whereas the paper takes them at
//! commit. A prepared transaction therefore never waits for a lock, and every wait ends. Locks are not logged
//! and do not survive a leader change, so a client states the ballot in which it acquired them.
//!
//! # Timestamps
//!
//! The coordinator chooses a commit timestamp that is no earlier than any prepare timestamp, later than
//! `TT.now().latest` when the request arrived, and later than any timestamp it has assigned. It responds once
//! that timestamp has certainly passed (commit wait). Until then the writes are hidden, from read-write
//! transactions by locks and from read-only ones by safe time (`TransactionManager::advance_safe_time`).

use self::TransactionPhase::{Commits, Decides, HoldingLocks, Prepares, WaitingForLocks};
use super::AttemptResponse::{Aborted, Committed, Locked, LocksReleased, Wounded};
use super::groups::LeaderCache;
use super::message::CommitRequest;
use super::{AttemptResponse, BalanceChanges, Ballot, Context, Fact, LockSet, LogRecord, Message};
use super::{PreparedParticipantState, ReplicaCore, TransactionAttempt, truetime_now};
use crate::collections::keys_where;
use crate::household::Account;
use clocks::truetime::TrueTime;
use sim::prelude::*;

/// A leader's ballot and the expiry time of its lease.
#[derive(Clone, Copy, Debug)]
pub struct LeaderTerm {
    pub ballot: Ballot,
    /// When the leader's lease expires.
    pub lease: Time,
}

/// A transaction's progress at a group's leader.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum TransactionPhase {
    /// Waiting for a lock.
    WaitingForLocks,
    /// Holding its locks while the client reads.
    HoldingLocks,
    /// This group is the coordinator, and is waiting for the other groups to prepare. `books` holds this group's writes, and
    /// `groups` lists all participating groups, coordinator first. `after` is `TT.now().latest` when the client's commit request
    /// arrived, which the commit timestamp must exceed.
    Decides { books: BalanceChanges, groups: Arc<[u16]>, after: Time },
    /// The prepare record, with prepare timestamp `at`, has been appended to the log.
    Prepares { at: Time },
    /// The coordinator has appended the commit record, and is waiting for it to be applied and for the commit timestamp `at` to
    /// pass (commit wait). `since` is when `at` was chosen, on the monotonic clock. `primary` is an account in this group that
    /// the transaction writes, used to look up the commit.
    Commits { primary: Account, at: Time, since: Time },
}

/// A leader's in-memory state for one transaction.
#[derive(Clone, Debug, Serialize)]
pub struct OpenTransaction {
    lock_set: LockSet,
    pub phase: TransactionPhase,
    /// When the client last sent a message, on the monotonic clock.
    last_client_message_at: Time,
    /// The groups that have prepared, each with its prepare timestamp and the leader that reported it.
    votes_by_group: SortedMap<u16, (Time, ActorId)>,
}

impl OpenTransaction {
    pub fn lock_set(&self) -> &LockSet {
        &self.lock_set
    }

    /// Whether the transaction holds its locks but has no prepare or commit record in this group yet. The leader may still abort
    /// such a transaction.
    fn is_undecided(&self) -> bool {
        matches!(self.phase, HoldingLocks | Decides { .. })
    }
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct TransactionManager {
    open_transactions: SortedMap<TransactionAttempt, OpenTransaction>,
    /// The number of each client's last finished attempt. Late messages from it or earlier attempts start
    /// nothing.
    last_attempt_by_client: SortedMap<ActorId, u64>,
    /// For each prepared transaction, when to resend this group's vote to the coordinator, on the monotonic clock. The repeated
    /// vote also serves as a request for the outcome.
    vote_resend_time_by_attempt: SortedMap<TransactionAttempt, Time>,
    leader_cache: LeaderCache,
    /// The start of this leader's term, which is later than every timestamp that earlier leaders assigned.
    term_started_at: Time,
}

impl TransactionManager {
    pub fn new(term_started_at: Time) -> Self {
        Self { term_started_at, ..Self::default() }
    }

    pub fn open_transactions(&self) -> impl Iterator<Item = (&TransactionAttempt, &OpenTransaction)> {
        self.open_transactions.iter()
    }

    pub fn on_message(
        &mut self,
        message: Message,
        term: LeaderTerm,
        core: &mut ReplicaCore,
        context: &mut Context<'_>,
    ) {
        match message {
            Message::Read { txn, claim } => self.on_locking_read(txn, claim, term, core, context),
            Message::Commit(request) => {
                let groups = context.settings().group_layout();
                if groups.group_storing(request.primary) == groups.group_of_node(context.me()) {
                    self.on_commit_as_coordinator(request, term, core, context);
                } else {
                    self.leader_cache.record_leader(request.to, groups);
                    self.on_commit_as_participant(request, term, core, context);
                }
            }
            Message::Release { txn, held } => {
                let holds = self.still_holds_granted_locks(&txn, held, term);
                self.end_attempt(&txn);
                reply_to_client(&txn, if holds { LocksReleased } else { Aborted }, context);
            }
            // A participant's vote. A yes vote, which carries the prepare timestamp, also asks for the outcome.
            Message::Prepared { txn, primary, by, at } => {
                let group = context.settings().group_layout().group_of_node(by);
                match (self.open_transactions.get_mut(&txn), at) {
                    (Some(open), Some(at)) => _ = open.votes_by_group.insert(group, (at, by)),
                    (Some(open), None) if open.is_undecided() => self.abort(&txn, context),
                    // An unknown transaction has either committed or never will, because it cannot commit without its
                    // locks.
                    (None, Some(_)) => {
                        let at = core.disk.commit_timestamp_of(primary, &txn);
                        if at.is_none() {
                            explain_presumed_abort(&txn, by, context);
                        }
                        context.send(by, Message::Decision { txn, at });
                    }
                    _ => {}
                }
            }
            Message::Decision { txn, at }
                if core.disk.store.prepared.contains_key(&txn) && !core.disk.has_unapplied_decision(&txn) =>
            {
                context.rule("outcome", || match at {
                    Some(at) => format!("logs that transaction “{txn}” committed at timestamp {at}"),
                    None => format!("logs that transaction “{txn}” aborted"),
                });
                core.last = core.last.max(at.unwrap_or_default());
                core.append_record(LogRecord::Settle { txn, at }, context);
            }
            _ => {}
        }
    }

    // --- locks ---

    fn on_locking_read(
        &mut self,
        txn: TransactionAttempt,
        lock_set: LockSet,
        term: LeaderTerm,
        core: &ReplicaCore,
        context: &mut Context<'_>,
    ) {
        if self.last_attempt_by_client.get(&txn.client).is_some_and(|finished| txn.number <= *finished) {
            return reply_to_client(&txn, Wounded, context);
        }
        // A very late request may belong to a transaction that committed under an earlier leader.
        if lock_set.books.iter().any(|account| core.disk.commit_timestamp_of(*account, &txn).is_some()) {
            return;
        }
        let last_client_message_at = context.monotonic_time();
        if let Some(open) = self.open_transactions.get_mut(&txn) {
            open.last_client_message_at = last_client_message_at;
            if open.phase == HoldingLocks {
                reply_to_client(&txn, lock_granted_response(&open.lock_set, term, core), context);
            }
            return;
        }
        // A new attempt or request means that the client has abandoned its earlier ones.
        let is_locking = |open: &OpenTransaction| matches!(open.phase, WaitingForLocks | HoldingLocks);
        self.open_transactions.retain(|other, open| other.client != txn.client || !is_locking(open));
        self.last_attempt_by_client.insert(txn.client, txn.number - 1);
        let (phase, votes_by_group) = (WaitingForLocks, SortedMap::new());
        let open = OpenTransaction { lock_set, phase, last_client_message_at, votes_by_group };
        self.open_transactions.insert(txn.clone(), open);
        if let Some(holder) = self.grant_locks_or_find_blocker(&txn, term, core, context) {
            context.rule("lock", || format!("makes transaction “{txn}” wait, because transaction “{holder}” is older or already committing"));
            context.report_fact(Fact::Waits { txn, holder });
        }
    }

    /// Tries to grant `txn` its locks, and returns a transaction that blocks it, if any. Younger holders that have no log record
    /// yet are aborted (wounded, as in wound-wait). An older waiter also blocks `txn`, so that a wounded transaction cannot retry
    /// and overtake the one that wounded it.
    fn grant_locks_or_find_blocker(
        &mut self,
        txn: &TransactionAttempt,
        term: LeaderTerm,
        core: &ReplicaCore,
        context: &mut Context<'_>,
    ) -> Option<TransactionAttempt> {
        let claim = self.open_transactions.get(txn)?.lock_set.clone();
        let mut prepared = core.disk.store.prepared.iter();
        let mut holder = prepared.find(|(_, it)| it.claim.conflicts_with(&claim)).map(|(id, _)| id.clone());
        let others = self.open_transactions.iter().filter(|(other, _)| *other != txn);
        let ahead = others.filter(|(other, open)| open.phase != WaitingForLocks || *other < txn);
        let rivals = ahead.filter(|(_, open)| open.lock_set.conflicts_with(&claim));
        let rivals: Vec<_> = rivals.map(|(other, open)| (other.clone(), open.is_undecided())).collect();
        for (other, is_undecided) in rivals {
            if other > *txn && is_undecided {
                context.report_fact(Fact::Wounds { txn: other.clone(), by: txn.clone() });
                context.rule("lock", || format!("wounds transaction “{other}”, because transaction “{txn}” is older and needs its locks"));
                self.abort(&other, context);
            } else {
                holder.get_or_insert(other);
            }
        }
        if holder.is_none() {
            self.open_transactions.get_mut(txn)?.phase = HoldingLocks;
            context.rule("lock", || {
                format!("grants transaction “{txn}” its locks on {}", join_as_prose_list(claim.looks.iter()))
            });
            reply_to_client(txn, lock_granted_response(&claim, term, core), context);
        }
        holder
    }

    /// Removes a transaction and marks its attempt as finished, so that late messages do not restart it.
    fn end_attempt(&mut self, txn: &TransactionAttempt) -> Option<OpenTransaction> {
        let finished_attempts = self.last_attempt_by_client.entry(txn.client).or_default();
        *finished_attempts = txn.number.max(*finished_attempts);
        self.open_transactions.remove(txn)
    }

    /// Aborts a transaction, and notifies its client and the groups that have prepared it.
    fn abort(&mut self, txn: &TransactionAttempt, context: &mut Context<'_>) {
        let Some(open) = self.end_attempt(txn) else { return };
        let decides = matches!(open.phase, Decides { .. });
        reply_to_client(txn, if decides { Aborted } else { Wounded }, context);
        let voters = open.votes_by_group.into_values().map(|(_, voter)| voter);
        context.broadcast(voters, &Message::Decision { txn: txn.clone(), at: None });
    }

    // --- commit ---

    /// Whether the transaction still holds the locks granted in ballot `held`. Locks from an earlier leader
    /// are lost.
    fn still_holds_granted_locks(&self, txn: &TransactionAttempt, held: Ballot, term: LeaderTerm) -> bool {
        let open = self.open_transactions.get(txn);
        held == term.ballot && open.is_some_and(|open| open.phase == HoldingLocks)
    }

    /// Handles a commit request in the coordinator group.
    fn on_commit_as_coordinator(
        &mut self,
        request: CommitRequest,
        term: LeaderTerm,
        core: &ReplicaCore,
        context: &mut Context<'_>,
    ) {
        let (heard, after) = (context.monotonic_time(), truetime_now(context).latest);
        let holds = self.still_holds_granted_locks(&request.txn, request.held, term);
        let CommitRequest { txn, books, primary, groups, .. } = request;
        match (self.open_transactions.get_mut(&txn), core.disk.commit_timestamp_of(primary, &txn)) {
            (None, Some(at)) => reply_to_client(&txn, Committed { at }, context),
            (Some(it), _) if holds => {
                (it.phase, it.last_client_message_at) = (Decides { books, groups, after }, heard)
            }
            (Some(it), _) if matches!(it.phase, Decides { .. } | Commits { .. }) => {
                it.last_client_message_at = heard
            }
            _ => {
                explain_presumed_abort(&txn, txn.client, context);
                self.end_attempt(&txn);
                reply_to_client(&txn, Aborted, context);
            }
        }
    }

    /// Handles a client's commit request in a group that is not the coordinator. Logs a prepare record if the transaction still
    /// holds its locks here, and otherwise votes no.
    fn on_commit_as_participant(
        &mut self,
        request: CommitRequest,
        term: LeaderTerm,
        core: &mut ReplicaCore,
        context: &mut Context<'_>,
    ) {
        let holds = self.still_holds_granted_locks(&request.txn, request.held, term);
        let CommitRequest { txn, books, primary, to, .. } = request;
        let phase = self.open_transactions.get(&txn).map(|open| &open.phase);
        if matches!(phase, Some(Prepares { .. })) || core.disk.store.prepared.contains_key(&txn) {
            return;
        }
        if !holds {
            context.rule("prepare", || {
                format!("refuses to prepare transaction “{txn}”, which does not hold its locks here")
            });
            self.end_attempt(&txn);
            return context.send(to, Message::Prepared { txn, primary, by: context.me(), at: None });
        }
        let Some(at) = assign_timestamp(Time::ZERO, term, core) else { return };
        let Some(open) = self.open_transactions.get_mut(&txn) else { return };
        open.phase = Prepares { at };
        context.rule("prepare", || format!("logs transaction “{txn}” as prepared at timestamp {at}, which is later than any that it has assigned"));
        let part = PreparedParticipantState { claim: open.lock_set.clone(), books, primary, at };
        core.append_record(LogRecord::Prepare { txn, part }, context);
    }

    // --- after each event ---

    /// Moves each open transaction to its next phase where possible, grants locks, sends the votes that are due and advances the
    /// safe time. Returns the time until the next commit wait ends, or `None` if no transaction is waiting.
    pub fn advance_open_transactions(
        &mut self,
        term: LeaderTerm,
        core: &mut ReplicaCore,
        context: &mut Context<'_>,
    ) -> Option<Span> {
        for txn in self.open_transactions.keys().cloned().collect::<Vec<_>>() {
            self.advance_transaction(&txn, term, core, context);
        }
        // Grant locks to the oldest waiters first.
        for txn in keys_where(&self.open_transactions, |open| open.phase == WaitingForLocks) {
            self.grant_locks_or_find_blocker(&txn, term, core, context);
        }
        self.send_due_prepare_votes(core, context);
        self.advance_safe_time(term, core, context);
        let now = truetime_now(context);
        let left = |open: &OpenTransaction| match open.phase {
            Commits { at, .. } => TrueTime::remaining_commit_wait(now, at, 0),
            _ => None,
        };
        self.open_transactions.values().filter_map(left).min()
    }

    fn advance_transaction(
        &mut self,
        txn: &TransactionAttempt,
        term: LeaderTerm,
        core: &mut ReplicaCore,
        context: &mut Context<'_>,
    ) {
        let Some(open) = self.open_transactions.get_mut(txn) else { return };
        let silent = context.monotonic_time().since(open.last_client_message_at)
            >= context.settings().transaction_timeout;
        match &open.phase {
            Decides { books, groups, after }
                if groups.iter().skip(1).all(|group| open.votes_by_group.contains_key(group)) =>
            {
                let min_timestamp = open.votes_by_group.values().map(|(at, _)| *at).max().unwrap_or_default();
                let earliest = min_timestamp.max(Time(after.0 + 1));
                let Some(at) = assign_timestamp(earliest, term, core) else { return };
                let (txn, books, since) = (txn.clone(), Arc::clone(books), context.monotonic_time());
                let Some((primary, _)) = books.first().copied() else { return };
                context.rule("timestamp", || {
                    if at > earliest {
                        return format!("assigns timestamp {at} to transaction “{txn}”, just after the highest timestamp that it has already used or declared safe; TT.now().latest was {after} when the request arrived");
                    }
                    let prepared = if open.votes_by_group.is_empty() { String::new() } else { format!(" and the latest prepare timestamp is {min_timestamp}") };
                    format!("assigns timestamp {at} to transaction “{txn}”, because TT.now().latest was {after} when the request arrived{prepared}")
                });
                context.concerns(&(&txn.what, txn.client));
                open.phase = Commits { primary, at, since };
                context.report_fact(Fact::Timestamped { txn: txn.clone(), at });
                core.append_record(LogRecord::Commit { txn, books, at }, context);
            }
            WaitingForLocks | HoldingLocks | Decides { .. } if silent => {
                context.report_fact(Fact::ClientTimeout { txn: txn.clone() });
                context.rule("idle", || {
                    format!(
                        "aborts transaction “{txn}”, because client {} has been silent for too long",
                        txn.client
                    )
                });
                self.abort(txn, context);
            }
            Prepares { .. } if core.disk.store.prepared.contains_key(txn) => _ = self.end_attempt(txn),
            Commits { primary, at, since } => {
                let has_passed = context.settings().potholes.no_commit_wait
                    || truetime_now(context).is_definitely_after(*at);
                if has_passed && core.disk.commit_timestamp_of(*primary, txn).is_some() {
                    let (at, waited) = (*at, context.monotonic_time().since(*since));
                    let earliest = truetime_now(context).earliest;
                    let error = context.settings().uncertainty;
                    let is_understated = context.settings().potholes.uncertainty_too_small
                        && !super::has_truly_passed(at, context);
                    context.rule("wait", || match earliest > at {
                        true if is_understated => format!("acknowledges transaction “{txn}”, because TT.now().earliest ({earliest}) has passed its timestamp ({at}), although the true time can be up to {} earlier", Span(error.0 - error.0 / 10).rounded()),
                        true => format!("acknowledges transaction “{txn}”, because TT.now().earliest ({earliest}) has passed its timestamp ({at})"),
                        false => format!("acknowledges transaction “{txn}”, although TT.now().earliest ({earliest}) has not passed its timestamp ({at})"),
                    });
                    context.concerns(&(&txn.what, txn.client));
                    self.finish_commit(txn, at, waited, context);
                }
            }
            _ => {}
        }
    }

    /// Ends commit wait: acknowledges the commit to the client, tells the participants and releases the
    /// locks.
    fn finish_commit(&mut self, txn: &TransactionAttempt, at: Time, waited: Span, context: &mut Context<'_>) {
        context.report_fact(Fact::Acknowledged { txn: txn.clone(), waited });
        reply_to_client(txn, Committed { at }, context);
        let voters = self.end_attempt(txn).into_iter().flat_map(|open| open.votes_by_group.into_values());
        let settled = Message::Decision { txn: txn.clone(), at: Some(at) };
        context.broadcast(voters.map(|(_, voter)| voter), &settled);
    }

    /// Sends the vote for each prepared transaction to its coordinator, and repeats it until the decision
    /// arrives.
    fn send_due_prepare_votes(&mut self, core: &ReplicaCore, context: &mut Context<'_>) {
        let (clock, groups, by) = (context.monotonic_time(), context.settings().group_layout(), context.me());
        let prepared = &core.disk.store.prepared;
        self.vote_resend_time_by_attempt.retain(|txn, _| prepared.contains_key(txn));
        for (txn, part) in prepared {
            let due = self.vote_resend_time_by_attempt.get(txn).copied();
            if due.is_some_and(|due| due > clock) {
                continue;
            }
            let group = groups.group_storing(part.primary);
            if due.is_some() {
                self.leader_cache.try_next_replica(group, groups);
            }
            let (txn, primary, at) = (txn.clone(), part.primary, Some(part.at));
            self.vote_resend_time_by_attempt.insert(txn.clone(), clock + context.settings().timeout);
            context.send(self.leader_cache.leader(group, groups), Message::Prepared { txn, primary, by, at });
        }
    }

    /// Advances the safe time, the highest timestamp at which this replica can serve a read (section 4.1.3 of the Spanner paper).
    /// It stays within the lease, and below any timestamp at which a pending transaction may commit. It advances even when the
    /// group is idle, and every timestamp assigned afterwards is higher (section 4.2.4).
    fn advance_safe_time(&self, term: LeaderTerm, core: &mut ReplicaCore, context: &mut Context<'_>) {
        let potholes = context.settings().potholes;
        let prepared = core.disk.store.prepared.values().map(|part| part.at);
        let prepared =
            prepared.filter(|at| !potholes.safe_time_ignores_prepared || *at > self.term_started_at);
        let open = self.open_transactions.values().filter_map(|open| match open.phase {
            Prepares { at } | Commits { at, .. } => Some(at),
            _ => None,
        });
        let first = prepared.chain(open).min().map_or(Time::MAX, |at| Time(at.0.saturating_sub(1)));
        let passed = if potholes.safe_time_stalls { core.last } else { truetime_now(context).latest };
        let safe = passed.min(first).min(term.lease);
        for (txn, part) in
            core.disk.store.prepared.iter().filter(|(_, it)| core.safe < it.at && it.at <= safe)
        {
            context.rule("safe", || format!("advances its safe time to {safe}, although it does not know the outcome of transaction “{txn}”, \
                     which was prepared at timestamp {} under an earlier lease", part.at));
            context.concerns(&(&txn.what, txn.client));
        }
        // Safe time moves in almost every event, so it is explained only while a read is waiting for it.
        if core.pending_read_count() > 0 {
            context.rule("safe", || {
                let limit = match safe {
                    _ if safe == first => "a transaction that has not finished committing",
                    _ if safe == term.lease => "the end of its lease",
                    _ if potholes.safe_time_stalls => {
                        "the last timestamp that it assigned instead of following its clock"
                    }
                    _ => "TT.now().latest",
                };
                format!("has a safe time of {}, limited by {limit}", safe.max(core.safe))
            });
        }
        core.last = core.last.max(safe);
        core.safe = core.safe.max(safe);
    }
}

/// Assigns a timestamp that is at least `min_timestamp` and later than all that this replica assigned before. Returns `None` if
/// that timestamp would fall after the leader's lease expires.
fn assign_timestamp(min_timestamp: Time, term: LeaderTerm, core: &mut ReplicaCore) -> Option<Time> {
    let at = min_timestamp.max(Time(core.last.0 + 1));
    (at <= term.lease).then(|| {
        core.last = at;
        at
    })
}

/// The response that grants these locks, with the latest values of the accounts.
fn lock_granted_response(locks: &LockSet, term: LeaderTerm, core: &ReplicaCore) -> AttemptResponse {
    Locked { held: term.ballot, cells: core.disk.store.snapshot_at(Time::MAX, &locks.looks) }
}

fn explain_presumed_abort(txn: &TransactionAttempt, asker: ActorId, context: &mut Context<'_>) {
    context.rule("timestamp", || format!("tells {asker} that transaction “{txn}” aborted, because it has neither that attempt's locks nor its \
             commit record"));
    context.concerns(&(&txn.what, txn.client));
}

fn reply_to_client(txn: &TransactionAttempt, answer: AttemptResponse, context: &mut Context<'_>) {
    context.send(txn.client, Message::Reply { number: txn.number, answer });
}
