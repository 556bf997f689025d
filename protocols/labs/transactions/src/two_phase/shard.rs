//! A participant (shard): stores accounts, executes its part of each transaction, votes and waits for the
//! decision (R*, sections 2.1 and 3).
//!
//! A participant may abort unilaterally until it votes yes. After that it can only wait, inquire and hold its
//! locks, because the others may already have committed. A participant that crashes in doubt is in doubt
//! again after recovery.
//!
//! The writers of a transaction also ask each other (cooperative termination; Bernstein, Hadzilacos and
//! Goodman 1987, section 7.4). A peer that knows the outcome reports it, a peer that has not voted aborts and
//! says so, and an in-doubt peer cannot help. A peer that has lost its work may answer ABORT only because it
//! can never vote yes afterwards: a vote needs the ticket of the original execution, and a repeated execution
//! gets a new ticket.

use self::ParticipantStage::{Executed, InDoubt, Preparing, WaitingForLock};
use super::fact::AbortCause;
use super::locks::{AcquireResult, LockMode, LockRequest, LockTable};
use super::log::PreparedTransaction;
use super::settings::DeadlockPolicy;
use super::{BalanceChange, Context, Event, Fact, LogRecord, Message, ParticipantOperation, Timer, narrate};
use super::{TransactionId, TransactionLog, Vote, WaitDiePriority};
use crate::bank::deadline_timer::keys_with_due_deadlines;
use crate::bank::{Account, AccountPlacement, Coins, DeadlineTimer, RejectionReason, WriteAheadLog};
use crate::collections::keys_where;
use sim::prelude::*;

/// The progress of a transaction at a participant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum ParticipantStage {
    /// Waiting for a lock.
    WaitingForLock,
    /// Executed in memory, with its locks held. It may still be aborted unilaterally.
    Executed,
    /// PREPARE has arrived, and this sync will make the prepare record durable.
    Preparing(SyncId),
    /// Voted yes and waiting for the decision.
    InDoubt,
}

/// A participant's in-memory state for one active transaction.
#[derive(Clone, Debug, Serialize)]
pub struct ParticipantTransaction {
    /// The transaction's wait-die priority.
    pub age: WaitDiePriority,
    /// The operation that this participant executes for the transaction.
    pub part: ParticipantOperation,
    pub stage: ParticipantStage,
    /// A random ID for this execution of the operation. PREPARE echoes it, so that the participant can detect that an earlier
    /// execution was lost.
    execution_nonce: u64,
    /// The updates to apply on commit.
    pub changes: Arc<[BalanceChange]>,
    /// The participants whose accounts this transaction changes, as listed in the PREPARE message.
    writer_shards: ShardIds,
    /// The coordinator's low-water mark. All of its transactions with a smaller ID have finished at every participant.
    coordinator_low_water_mark: TransactionId,
    /// The transaction's position in the order of arrival at this participant. Unless wait-die is used, waiting transactions get
    /// their locks in this order.
    arrival_sequence_number: u64,
    /// The monotonic time at which to abort the transaction if it has not voted, or to ask for its outcome if it is in doubt.
    abort_or_inquire_at: Time,
}

impl ParticipantTransaction {
    /// Creates the state for a transaction that has just arrived and holds no locks yet.
    fn new(age: WaitDiePriority, part: ParticipantOperation, low_water_mark: TransactionId) -> Self {
        Self {
            age,
            part,
            stage: WaitingForLock,
            execution_nonce: 0,
            changes: Arc::default(),
            writer_shards: Arc::default(),
            coordinator_low_water_mark: low_water_mark,
            arrival_sequence_number: 0,
            abort_or_inquire_at: Time::ZERO,
        }
    }

    /// Whether the participant may still abort the transaction unilaterally, which it can until it starts to prepare it.
    fn can_abort(&self) -> bool {
        matches!(self.stage, WaitingForLock | Executed)
    }

    pub(super) fn is_in_doubt(&self) -> bool {
        self.stage == InDoubt
    }
}

type ShardIds = Arc<[ActorId]>;
type TransactionPredicate = fn(&ParticipantTransaction) -> bool;

#[derive(Clone, Debug, Serialize)]
pub struct Shard {
    id: ActorId,
    placement: AccountPlacement,
    write_ahead_log: WriteAheadLog<TransactionLog>,
    transactions: SortedMap<TransactionId, ParticipantTransaction>,
    locks: LockTable,
    arrived_transaction_count: u64,
    /// The `(in doubt, waiting)` counts most recently reported in a [`Fact::Blocked`].
    last_reported_blocked_transaction_counts: (u64, u64),
    /// When the next inquiry is due.
    inquiry_timer: DeadlineTimer,
    /// The timer that aborts transactions whose PREPARE does not arrive in time. It is set to the earliest such deadline.
    idle_transaction_timer: DeadlineTimer,
}

impl Shard {
    /// Starts or recovers a participant from its log. Prepared transactions without an outcome are in doubt
    /// again and reacquire their locks.
    pub fn start(log: &TransactionLog, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let mut shard = Self::from_log(context.me(), context.settings().account_placement(), log);
        context.assert_or_abort(!recovery.corrupt, || "a log record is corrupt".to_owned());
        for (id, prepared) in &log.prepared {
            shard.recover_prepared_transaction(*id, prepared, context);
        }
        let (records, in_doubt) = (log.records().len(), log.prepared.len() as u64);
        context.report_fact(Fact::ParticipantStarted { records, in_doubt });
        if recovery.starts > 0 && in_doubt == 0 {
            context.rule("recover", narrate::recovers_nothing());
        }
        // After a restart, inquire at once instead of waiting for the timer.
        shard.inquire_about_outcomes(true, context);
        shard.rearm_timers_and_report_blocked(context);
        shard
    }

    /// Creates a participant with a copy of `log`, and no active transactions or locks.
    pub(super) fn from_log(id: ActorId, placement: AccountPlacement, log: &TransactionLog) -> Self {
        Self {
            id,
            placement,
            write_ahead_log: WriteAheadLog::new(log),
            transactions: SortedMap::new(),
            locks: LockTable::default(),
            arrived_transaction_count: 0,
            last_reported_blocked_transaction_counts: (0, 0),
            inquiry_timer: DeadlineTimer::default(),
            idle_transaction_timer: DeadlineTimer::default(),
        }
    }

    fn recover_prepared_transaction(
        &mut self,
        id: TransactionId,
        prepared: &PreparedTransaction,
        context: &mut Context<'_>,
    ) {
        let age = prepared.age;
        // The YES vote still binds after a crash (R*, section 2.2). Without the locks, another transaction
        // could change these balances, and a later COMMIT would overwrite its update.
        for change in prepared.changes.iter() {
            self.locks
                .grant_without_conflict_check(change.account, LockRequest { age, mode: LockMode::Exclusive });
        }
        let part = ParticipantOperation::Move { take: None, give: None, amount: Coins(0) };
        let mut task =
            ParticipantTransaction { stage: InDoubt, ..ParticipantTransaction::new(age, part, id) };
        (task.changes, task.writer_shards) = (Arc::clone(&prepared.changes), Arc::clone(&prepared.writers));
        self.transactions.insert(id, task);
        context.report_fact(Fact::Recovered { id });
        context.rule("recover", narrate::recovers_in_doubt(id));
    }

    // --- accessors ---

    pub fn write_ahead_log(&self) -> &WriteAheadLog<TransactionLog> {
        &self.write_ahead_log
    }

    pub fn log(&self) -> &TransactionLog {
        self.write_ahead_log.log()
    }

    pub fn transactions(&self) -> &SortedMap<TransactionId, ParticipantTransaction> {
        &self.transactions
    }

    pub fn locks(&self) -> &LockTable {
        &self.locks
    }

    pub fn balance(&self, account: Account) -> Coins {
        self.log().balance(account, self.placement.opening)
    }

    pub fn balances(&self) -> impl Iterator<Item = (Account, Coins)> {
        self.placement.accounts_on(self.id).map(|account| (account, self.balance(account)))
    }

    /// Finds a lock that is held or awaited by an unknown transaction. There should never be one.
    pub fn find_orphaned_lock(&self) -> Option<(Account, TransactionId)> {
        let mut held = self.locks.iter().flat_map(|(account, lock)| {
            lock.holders.iter().chain(&lock.waiters).map(move |claim| (account, claim.age.id))
        });
        held.find(|(_, id)| !self.transactions.contains_key(id))
    }

    /// How many transactions are in doubt here, and how many wait for a lock.
    pub fn blocked_transaction_counts(&self) -> (u64, u64) {
        let count = |stage| self.transactions.values().filter(|task| task.stage == stage).count() as u64;
        (count(InDoubt), count(WaitingForLock))
    }

    fn is_in_stage(&self, id: TransactionId, stage: ParticipantStage) -> bool {
        self.transactions.get(&id).is_some_and(|task| task.stage == stage)
    }

    // --- events ---

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => match message {
                Message::Execute { id, age, part, settled } => {
                    self.on_execute_request(id, ParticipantTransaction::new(age, part, settled), context)
                }
                Message::Prepare { id, ticket, writers } => self.on_prepare(id, ticket, writers, context),
                Message::Outcome { id, commit: true } => self.on_commit(from, id, context),
                Message::Outcome { id, commit: false } => self.on_abort(from, id, context),
                Message::Inquiry { id } => self.on_inquiry(from, id, context),
                _ => {}
            },
            Event::Timer(Timer::Inquiry) => {
                self.inquiry_timer.mark_fired();
                self.inquire_about_outcomes(false, context);
            }
            Event::Timer(Timer::Idle) => self.abort_idle_transactions(context),
            Event::Synced(sync) => self.on_synced(sync, context),
            _ => {}
        }
        self.rearm_timers_and_report_blocked(context);
    }

    /// Handles a completed disk sync. Transactions whose prepare records it made durable are now in doubt, because their yes
    /// votes were set to be sent when the sync completed.
    fn on_synced(&mut self, sync: SyncId, context: &mut Context<'_>) {
        self.write_ahead_log.on_synced(sync);
        for id in keys_where(&self.transactions, |task| matches!(task.stage, Preparing(of) if of <= sync)) {
            self.enter_in_doubt(id, context);
        }
    }

    // --- execution ---

    fn on_execute_request(
        &mut self,
        id: TransactionId,
        mut task: ParticipantTransaction,
        context: &mut Context<'_>,
    ) {
        if self.log().is_finished_everywhere(id) || self.log().committed.contains(&id) {
            return context.rule("execute", narrate::stale_work(id));
        }
        match self.transactions.get(&id) {
            Some(known) if known.stage == Executed => return self.send_execution_result(id, context),
            Some(_) => return,
            None => self.arrived_transaction_count += 1,
        }
        task.execution_nonce = context.new_rng().random_u64();
        task.arrival_sequence_number = self.arrived_transaction_count;
        task.abort_or_inquire_at = context.monotonic_time() + context.settings().idle_timeout;
        self.transactions.insert(id, task);
        self.try_lock_and_execute(id, context);
    }

    /// Tries to acquire the locks that transaction `id` still needs, and executes its operation once it holds them all. On a
    /// conflict, the transaction waits. Under wait-die, a conflict with an older transaction instead makes the participant refuse
    /// the operation.
    fn try_lock_and_execute(&mut self, id: TransactionId, context: &mut Context<'_>) {
        let Some(task) = self.transactions.get(&id) else { return };
        let mode = if task.part.is_write() { LockMode::Exclusive } else { LockMode::Shared };
        let claim = LockRequest { age: task.age, mode };
        // Locks on written accounts are held until the outcome is known (strict two-phase locking).
        // Pothole: an audit takes no locks, so it can see one half of a transfer.
        let locks = task.part.is_write() || !context.settings().potholes.audit_without_locks;
        for account in task.part.accounts(self.id, &self.placement).into_iter().filter(|_| locks) {
            match self.locks.acquire(account, claim, context.settings().deadlocks) {
                AcquireResult::Granted => {}
                AcquireResult::Waits(holder) => {
                    let in_doubt = self.is_in_stage(holder, InDoubt);
                    context.rule("execute", narrate::waits_for_lock(id, account, holder));
                    return context.report_fact(Fact::Waits { id, account, holder, in_doubt });
                }
                // Wait-die: only an older transaction may wait for a younger one, so waits form no cycle.
                AcquireResult::Dies(holder) => {
                    context.rule("execute", narrate::dies(id, holder));
                    context.report_fact(Fact::Died { id, account, holder });
                    return self.refuse_execution(id, RejectionReason::Held(account), context);
                }
            }
        }
        self.execute_operation(id, context);
    }

    /// Executes the operation of transaction `id`, which must hold all of its locks, or refuses it if funds are insufficient.
    fn execute_operation(&mut self, id: TransactionId, context: &mut Context<'_>) {
        let Some(task) = self.transactions.get(&id) else { return };
        let mut changes: Vec<BalanceChange> = Vec::new();
        if let ParticipantOperation::Move { take, give, amount } = task.part {
            let debit = take.map(|from| (from, -amount));
            for (account, by) in debit.into_iter().chain(give.map(|to| (to, amount))) {
                let before = self.balance(account);
                if before + by < Coins(0) {
                    context.rule("execute", narrate::low_balance(id, account, before, amount));
                    return self.refuse_execution(id, RejectionReason::NotEnough(account), context);
                }
                changes.push(BalanceChange { account, before, after: before + by });
            }
        }
        let locked = task.part.is_write() || !context.settings().potholes.audit_without_locks;
        let Some(task) = self.transactions.get_mut(&id) else { return };
        (task.stage, task.changes) = (Executed, changes.into());
        context.report_fact(Fact::Executed { id, locked });
        let (part, changes) = (task.part, Arc::clone(&task.changes));
        if locked && let Some((other, _)) = self.pending_write(part) {
            context.rule("vote", narrate::takes_released_lock(id, *other));
            context.concerns(&(id, *other));
        }
        context.rule("execute", narrate::executes(self, id, part, &changes, locked));
        context.concerns(&id);
        self.send_execution_result(id, context);
    }

    /// Finds a prepared transaction whose changes `part` misses. Locking normally rules that out.
    pub(super) fn pending_write(
        &self,
        part: ParticipantOperation,
    ) -> Option<(&TransactionId, &PreparedTransaction)> {
        self.log().prepared.iter().find(|(_, prepared)| {
            let accounts = part.accounts(self.id, &self.placement);
            prepared.changes.iter().any(|it| accounts.contains(&it.account))
        })
    }

    fn send_execution_result(&self, id: TransactionId, context: &mut Context<'_>) {
        let Some(task) = self.transactions.get(&id) else { return };
        let accounts = task.part.accounts(self.id, &self.placement);
        let balances = accounts.into_iter().map(|account| (account, self.balance(account))).collect();
        context.send(id.coordinator, Message::Executed { id, ticket: task.execution_nonce, balances });
    }

    fn refuse_execution(&mut self, id: TransactionId, reason: RejectionReason, context: &mut Context<'_>) {
        self.drop_transaction(id, context);
        context.send(id.coordinator, Message::Rejected { id, reason });
    }

    /// Removes a transaction and releases its locks, which lets waiting transactions proceed.
    fn drop_transaction(&mut self, id: TransactionId, context: &mut Context<'_>) {
        self.transactions.remove(&id);
        self.release_locks(id, context);
    }

    fn release_locks(&mut self, id: TransactionId, context: &mut Context<'_>) {
        self.locks.release_all(id);
        let waiting = self.transactions.values().filter(|task| task.stage == WaitingForLock);
        let mut waiting: Vec<_> = waiting.map(|task| (task.age, task.arrival_sequence_number)).collect();
        match context.settings().deadlocks {
            DeadlockPolicy::WaitDie => waiting.sort_by_key(|(age, _)| *age),
            DeadlockPolicy::Timeout => waiting.sort_by_key(|(_, arrived)| *arrived),
        }
        for (age, _) in waiting {
            if self.is_in_stage(age.id, WaitingForLock) {
                self.try_lock_and_execute(age.id, context);
            }
        }
    }

    // --- the vote ---

    /// Handles PREPARE by voting YES, NO or READ (R*, sections 2.1 and 3).
    fn on_prepare(&mut self, id: TransactionId, nonce: u64, writers: ShardIds, context: &mut Context<'_>) {
        let Some(task) = self.transactions.get_mut(&id) else {
            // Unless this PREPARE is stale, a crash or an abort has discarded the work, so it cannot commit.
            if !self.log().committed.contains(&id) && !self.log().is_finished_everywhere(id) {
                context.rule("vote", narrate::votes_no_unknown(id));
                context.send(id.coordinator, Message::Vote { id, vote: Vote::No });
            }
            return;
        };
        // A duplicate PREPARE must get the same vote, because the coordinator may have acted on the first.
        match task.stage {
            InDoubt => return context.send(id.coordinator, Message::Vote { id, vote: Vote::Yes }),
            // The vote will be sent when the record is durable.
            Preparing(_) => return,
            Executed | WaitingForLock => {}
        }

        // If the execution that the coordinator saw was lost, so were its locks, and what it read may have
        // changed.
        if task.stage != Executed || task.execution_nonce != nonce {
            context.rule("vote", narrate::votes_no_lost_work(id));
            context.send(id.coordinator, Message::Vote { id, vote: Vote::No });
            return self.abort_unprepared(id, AbortCause::PrepareForLostWork, context);
        }

        // The READ vote (R*, section 3). With nothing to apply, the outcome makes no difference here, so the
        // participant logs nothing and skips phase two.
        if !task.part.is_write() {
            context.report_fact(Fact::Voted { id, vote: Vote::ReadOnly });
            context.rule("vote", narrate::votes_read_only(id));
            context.send(id.coordinator, Message::Vote { id, vote: Vote::ReadOnly });
            return self.drop_transaction(id, context);
        }

        task.writer_shards = writers;
        self.log_prepare_and_vote(id, context);
    }

    /// Logs a prepare record and syncs it to disk. Votes yes once it is durable.
    fn log_prepare_and_vote(&mut self, id: TransactionId, context: &mut Context<'_>) {
        let Some(task) = self.transactions.get_mut(&id) else { return };
        let (writers, changes) = (Arc::clone(&task.writer_shards), Arc::clone(&task.changes));
        let (age, settled) = (task.age, task.coordinator_low_water_mark);
        let record = LogRecord::Prepare { id, age, writers, changes, settled };
        let yes = Message::Vote { id, vote: Vote::Yes };
        // Pothole: YES leaves first, so a crash can erase changes that the other participants commit.
        if context.settings().potholes.vote_before_durable {
            context.rule("vote", narrate::votes_yes_early(id));
            context.concerns(&id);
            self.write_ahead_log.append_unsynced(record, context);
            context.send(id.coordinator, yes);
            return self.enter_in_doubt(id, context);
        }
        // YES guarantees that this participant can commit even after a crash, so the changes must be on disk
        // before the vote leaves (R*, section 2.1).
        context.rule("vote", narrate::votes_yes(id));
        context.concerns(&id);
        let sync = self.write_ahead_log.append_and_sync(record, context);
        context.send_after_sync(sync, id.coordinator, yes);
        task.stage = Preparing(sync);
    }

    /// Marks a transaction as in doubt after this participant's yes vote. From then on, the participant must wait for the
    /// decision and cannot abort on its own.
    fn enter_in_doubt(&mut self, id: TransactionId, context: &mut Context<'_>) {
        let Some(task) = self.transactions.get_mut(&id) else { return };
        task.stage = InDoubt;
        task.abort_or_inquire_at = context.monotonic_time() + context.settings().inquiry_interval;
        context.report_fact(Fact::Prepared { id, changes: Arc::clone(&task.changes) });
        // Pothole: another transaction can now use the old balances, and one of the two updates is lost.
        if context.settings().potholes.unlock_at_vote {
            // The rule is reported only if another transaction takes these locks, because until then no harm is done.
            context.note_decision(narrate::unlocks_early(id));
            self.release_locks(id, context);
        }
    }

    // --- the decision ---

    /// Handles COMMIT, from the coordinator or from a peer that knows the outcome, and sends ACK.
    fn on_commit(&mut self, from: ActorId, id: TransactionId, context: &mut Context<'_>) {
        if let Some(changes) = self.log().prepared.get(&id).map(|it| Arc::clone(&it.changes)) {
            self.explain_lost_updates(id, &changes, context);
            // The commit record is forced, because the ACK lets the coordinator forget the outcome (R*,
            // section 2.1).
            self.write_ahead_log.append_and_sync(LogRecord::Committed(id), context);
            context.report_fact(Fact::Committed { id, by: from });
            let rule = if from == self.id { "inquire" } else { "outcome" };
            context.rule(rule, narrate::commits(from, id, &changes, context));
            context.concerns(&id);
            self.drop_transaction(id, context);
        } else {
            context.rule("outcome", narrate::only_acknowledges(id));
            context.concerns(&id);
        }
        // On a duplicate COMMIT, the commit record may still be syncing. The ACK must wait for it, because it
        // guarantees that no crash can make this participant inquire again.
        let ack = Message::Ack { id };
        // Pothole: after a crash, the participant asks about a forgotten commit and is told ABORT.
        if context.settings().potholes.ack_before_durable {
            return context.send(id.coordinator, ack);
        }
        self.write_ahead_log.send_when_durable(id.coordinator, ack, context);
    }

    fn on_abort(&mut self, from: ActorId, id: TransactionId, context: &mut Context<'_>) {
        let Some(task) = self.transactions.get(&id) else { return };
        context.rule("outcome", narrate::aborts(from, id, task));
        match task.can_abort() {
            true => self.abort_unprepared(id, AbortCause::AbortReceivedFrom(from), context),
            false => self.abort_prepared(id, AbortCause::AbortReceivedFrom(from), context),
        }
    }

    /// Aborts a prepared transaction. Logs an abort record, but does not wait for it to reach the disk.
    fn abort_prepared(&mut self, id: TransactionId, cause: AbortCause, context: &mut Context<'_>) {
        self.write_ahead_log.append_unsynced(LogRecord::Aborted(id), context);
        self.abort_unprepared(id, cause, context);
    }

    /// Aborts a transaction without logging anything, which is enough only before it has voted yes.
    fn abort_unprepared(&mut self, id: TransactionId, why: AbortCause, context: &mut Context<'_>) {
        context.report_fact(Fact::Aborted { id, why });
        self.drop_transaction(id, context);
    }

    // --- termination protocol ---

    /// Asks for the outcome of each in-doubt transaction whose next inquiry is due, or of every in-doubt transaction if
    /// `includes_not_yet_due` is set. It asks the coordinator and, with cooperative termination, the other writing participants.
    fn inquire_about_outcomes(&mut self, includes_not_yet_due: bool, context: &mut Context<'_>) {
        let (now, again) =
            (context.monotonic_time(), context.monotonic_time() + context.settings().inquiry_interval);
        let in_doubt = self.deadlines(ParticipantTransaction::is_in_doubt);
        for id in keys_with_due_deadlines(in_doubt, if includes_not_yet_due { Time::MAX } else { now }) {
            // Pothole: the participant stops waiting and aborts, although the others may have committed.
            if context.settings().potholes.abort_in_doubt {
                context.rule("inquire", narrate::aborts_in_doubt(id, includes_not_yet_due, context));
                context.concerns(&id);
                self.abort_prepared(id, AbortCause::TimedOutInDoubt, context);
                continue;
            }
            // Pothole: the participant stops waiting and commits, although the others may have aborted.
            if context.settings().potholes.commit_in_doubt {
                self.on_commit(self.id, id, context);
                continue;
            }
            let Some(task) = self.transactions.get_mut(&id) else { continue };
            // This is where two-phase commit blocks. Silence is consistent with either outcome, so the
            // participant can only keep its locks and send another INQUIRY (BHG, section 7.4).
            task.abort_or_inquire_at = again;
            context.report_fact(Fact::Inquires { id });
            context.rule("inquire", narrate::inquires(id, context));
            context.concerns(&id);
            context.send(id.coordinator, Message::Inquiry { id });
            let peers = task.writer_shards.iter().copied().filter(|peer| *peer != self.id);
            if context.settings().cooperative {
                context.broadcast(peers, &Message::Inquiry { id });
            }
        }
    }

    /// Handles an inquiry from an in-doubt peer (cooperative termination).
    fn on_inquiry(&mut self, from: ActorId, id: TransactionId, context: &mut Context<'_>) {
        let commit = match self.transactions.get(&id) {
            Some(task) if !task.can_abort() => {
                return context.rule("cooperate", narrate::also_in_doubt(id));
            }
            Some(_) => {
                // The coordinator cannot commit without this participant's vote. Aborting now rules out a
                // later YES, which makes ABORT a safe answer (BHG, section 7.4).
                self.abort_unprepared(id, AbortCause::InquiryFromPeer(from), context);
                false
            }
            // A commit does not finish until every yes voter has acknowledged it. So if a peer is still in
            // doubt about a finished transaction, that transaction aborted.
            None => self.log().committed.contains(&id),
        };
        let over = !commit && self.log().is_finished_everywhere(id);
        context.rule("cooperate", narrate::answers_peer(id, commit, over));
        context.report_fact(Fact::Helped { id, shard: from, commit, over });
        context.send(from, Message::Outcome { id, commit });
    }

    /// Aborts the transactions for which no PREPARE arrived before the idle timeout.
    fn abort_idle_transactions(&mut self, context: &mut Context<'_>) {
        self.idle_transaction_timer.mark_fired();
        let abortable = self.deadlines(ParticipantTransaction::can_abort);
        for id in keys_with_due_deadlines(abortable, context.monotonic_time()) {
            context.rule("idle", narrate::aborts_idle(id));
            self.abort_unprepared(id, AbortCause::PrepareTimedOut, context);
        }
    }

    // --- timers and reporting ---

    /// The ID and next deadline of each transaction for which `is_included` returns true. At its deadline, a transaction is
    /// aborted if it has not voted, or its outcome is requested if it is in doubt.
    fn deadlines(&self, is_included: TransactionPredicate) -> impl Iterator<Item = (TransactionId, Time)> {
        let included = self.transactions.iter().filter(move |(_, task)| is_included(task));
        included.map(|(id, task)| (*id, task.abort_or_inquire_at))
    }

    /// Tells the app if committing `changes` overwrites another transaction's update, which takes a pothole.
    fn explain_lost_updates(&self, id: TransactionId, changes: &[BalanceChange], context: &mut Context<'_>) {
        for change in changes {
            let balance = self.balance(change.account);
            if balance != change.before {
                context.rule("outcome", narrate::overwrites(id, change, balance));
                context.concerns(&(id, change.account));
            }
        }
    }

    fn rearm_timers_and_report_blocked(&mut self, context: &mut Context<'_>) {
        let ask = self.deadlines(ParticipantTransaction::is_in_doubt).map(|(_, due)| due).min();
        let give_up = self.deadlines(ParticipantTransaction::can_abort).map(|(_, due)| due).min();
        self.inquiry_timer.set(Timer::Inquiry, ask, context);
        self.idle_transaction_timer.set(Timer::Idle, give_up, context);
        let held_up = self.blocked_transaction_counts();
        if held_up != self.last_reported_blocked_transaction_counts {
            self.last_reported_blocked_transaction_counts = held_up;
            context.report_fact(Fact::Blocked { in_doubt: held_up.0, waiting: held_up.1 });
        }
    }
}

#[cfg(test)]
impl Shard {
    /// Adds an orphaned lock, held by a transaction that has no task.
    pub(super) fn with_orphaned_lock(mut self, account: Account, id: TransactionId) -> Self {
        let age = WaitDiePriority { began: Time::ZERO, id };
        self.locks.grant_without_conflict_check(account, LockRequest { age, mode: LockMode::Exclusive });
        self
    }
}
