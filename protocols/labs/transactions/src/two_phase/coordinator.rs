//! The coordinator: runs transactions for clients, collects votes, decides, announces the outcome and finally
//! forgets the transaction (R*, sections 2.1 and 3).
//!
//! It follows presumed abort. An abort is neither forced nor acknowledged, and is forgotten at once. A commit
//! is forced before it is announced, is resent until every writer has acknowledged it, and only then is
//! forgotten ([`LogRecord::End`], not forced). An inquiry about an unknown transaction is answered with ABORT.
//! While a transaction is undecided, the coordinator must therefore leave inquiries about it unanswered.

use self::TransactionPhase::{Executing, Logging, Telling, Voting};
use super::transaction::split_by_shard;
use super::{BankRequest, Context, Event, Fact, LogRecord, Message, ParticipantOperation, Timer, narrate};
use super::{TransactionId, TransactionLog, Vote, WaitDiePriority};
use crate::bank::deadline_timer::keys_with_due_deadlines;
use crate::bank::{Account, BankResponse, Coins, DeadlineTimer, RejectionReason, WriteAheadLog};
use crate::collections::keys_where;
use sim::prelude::*;

/// The coordinator's record of one participant in a transaction: its operation, whether it has executed it and how it voted.
#[derive(Clone, Debug, Serialize)]
pub struct ParticipantProgress {
    pub part: ParticipantOperation,
    /// The random ID that the participant returned when it executed its operation, or `None` until it has done so. PREPARE
    /// repeats the ID, so that the participant can tell whether it has since lost that work.
    pub ticket: Option<u64>,
    /// The participant's vote, once it has arrived.
    pub vote: Option<Vote>,
}

/// The phase of a transaction at its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum TransactionPhase {
    /// The participants are acquiring their locks and executing their operations.
    Executing,
    /// PREPARE has been sent, and votes are being collected.
    Voting,
    /// The decision is commit, but it must not be revealed until this sync has made the commit record
    /// durable.
    Logging(SyncId),
    /// The commit record is durable. COMMIT is resent until these participants have acknowledged it.
    Telling(SortedSet<ActorId>),
}

/// A transaction that the coordinator has not yet finished.
#[derive(Clone, Debug, Serialize)]
pub struct OpenTransaction {
    pub client: ActorId,
    /// The client's request number.
    pub number: u64,
    /// Each participant's operation and progress. Empty for a committed transaction that was recovered from the log.
    pub shares: SortedMap<ActorId, ParticipantProgress>,
    pub phase: TransactionPhase,
    /// When the coordinator stops waiting for execution results or votes, on its monotonic clock.
    deadline: Time,
    /// The balances that participants have reported so far.
    balances_read: SortedMap<Account, Coins>,
}

impl OpenTransaction {
    fn new(client: ActorId, number: u64, phase: TransactionPhase) -> Self {
        let (shares, deadline, balances_read) = Default::default();
        Self { client, number, shares, phase, deadline, balances_read }
    }

    pub(super) fn is_undecided(&self) -> bool {
        matches!(self.phase, Executing | Voting)
    }

    /// The participants that cast this vote.
    pub(super) fn voters_for(&self, vote: Vote) -> impl Iterator<Item = ActorId> {
        self.shares.iter().filter(move |(_, share)| share.vote == Some(vote)).map(|(shard, _)| *shard)
    }
}

/// A client's latest request number and its response, if there is one yet. Used to deduplicate retries.
#[derive(Clone, Debug, Serialize)]
struct ClientSession {
    request_number: u64,
    cached_response: Option<BankResponse>,
}

#[derive(Clone, Debug, Serialize)]
pub struct Coordinator {
    id: ActorId,
    write_ahead_log: WriteAheadLog<TransactionLog>,
    /// Whether the current incarnation number is durable. No transaction ID may be assigned before it is.
    is_incarnation_durable: bool,
    /// The number of transactions begun in this incarnation.
    begun_transaction_count: u32,
    open_transactions: SortedMap<TransactionId, OpenTransaction>,
    client_sessions: SortedMap<ActorId, ClientSession>,
    /// The timer that aborts transactions whose execution results or votes do not arrive in time. It is set to the earliest such
    /// deadline.
    decision_timer: DeadlineTimer,
}

impl Coordinator {
    /// Starts or recovers a coordinator from its log.
    pub fn start(log: &TransactionLog, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let mut coordinator = Self {
            id: context.me(),
            write_ahead_log: WriteAheadLog::new(log),
            is_incarnation_durable: false,
            begun_transaction_count: 0,
            open_transactions: SortedMap::new(),
            client_sessions: SortedMap::new(),
            decision_timer: DeadlineTimer::default(),
        };
        context.assert_or_abort(!recovery.corrupt, || "a log record is corrupt".to_owned());
        for (&client, &request_number) in &log.answered {
            let session = ClientSession { request_number, cached_response: Some(BankResponse::Succeeded) };
            coordinator.client_sessions.insert(client, session);
        }
        // A commit record without an end record means that a participant may still be in doubt, so phase two
        // resumes (R*, section 2.2). Undecided transactions left no record and are presumed aborted.
        for (id, unfinished) in &log.unfinished {
            let phase = Telling(unfinished.writers.iter().copied().collect());
            let open = OpenTransaction::new(unfinished.client, unfinished.number, phase);
            coordinator.open_transactions.insert(*id, open);
        }
        let life = log.life + 1;
        let unfinished = coordinator.open_transactions.len() as u64;
        context.report_fact(Fact::CoordinatorStarted { life, unfinished });
        if life > 1 {
            context.rule("recover", narrate::recovers(life, unfinished));
        }
        coordinator.write_ahead_log.append_and_sync(LogRecord::Life(life), context);
        coordinator.resend_commits(context);
        coordinator
    }

    pub fn write_ahead_log(&self) -> &WriteAheadLog<TransactionLog> {
        &self.write_ahead_log
    }

    pub fn open_transactions(&self) -> &SortedMap<TransactionId, OpenTransaction> {
        &self.open_transactions
    }

    pub fn incarnation(&self) -> u32 {
        self.write_ahead_log.log().life
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => match message {
                Message::Request { number, life, ask } => self.on_request(from, number, life, ask, context),
                Message::Executed { id, ticket, balances } => {
                    self.on_participant_executed(from, id, ticket, &balances, context)
                }
                Message::Rejected { id, reason } => self.on_execution_refused(from, id, reason, context),
                Message::Vote { id, vote } => self.on_vote(from, id, vote, context),
                Message::Ack { id } => self.on_ack(from, id, context),
                Message::Inquiry { id } => self.on_inquiry(from, id, context),
                _ => {}
            },
            Event::Timer(Timer::VoteTimeout) => self.on_decision_timeout(context),
            Event::Timer(Timer::Resend) => self.resend_commits(context),
            Event::Synced(sync) => self.on_synced(sync, context),
            _ => {}
        }
    }

    // --- requests ---

    fn on_request(
        &mut self,
        from: ActorId,
        number: u64,
        target_incarnation: u32,
        order: BankRequest,
        context: &mut Context<'_>,
    ) {
        // Transaction IDs contain the incarnation number. If a crash lost it, IDs would be reused.
        if !self.is_incarnation_durable {
            return context.rule("begin", narrate::not_ready());
        }
        // A client retries when a response is lost. Running the retry would move the money twice.
        if let Some(session) = self.client_sessions.get(&from) {
            if number < session.request_number {
                return context.rule("begin", narrate::stale_request(from, number));
            }
            if number == session.request_number {
                context.report_fact(Fact::Recognised { client: from, number });
                context.rule("begin", narrate::duplicate_request(from, number));
                if let Some(answer) = session.cached_response.clone() {
                    context.send(from, Message::Reply { number, answer });
                }
                return;
            }
        }
        // After a crash, the coordinator remembers only the requests that it committed. A request addressed
        // to an earlier incarnation may already have been rejected, so it must not be executed now.
        let life = self.incarnation();
        if target_incarnation != life {
            context.rule("begin", narrate::wrong_incarnation(number, target_incarnation, life));
            return context.send(from, Message::Reply { number, answer: BankResponse::Again { life } });
        }
        self.client_sessions.insert(from, ClientSession { request_number: number, cached_response: None });
        if let Some(account) = order.unknown_account(&context.settings().account_placement()) {
            let answer = BankResponse::Refused(RejectionReason::NoAccount(account));
            return self.reply(from, number, answer, context);
        }
        self.begin_transaction(from, number, order, context);
    }

    /// Starts a transaction for request `number` from `client`: assigns its ID and sends each participant the operation to
    /// execute. Nothing is logged, because a transaction that is forgotten in a crash is presumed aborted.
    fn begin_transaction(
        &mut self,
        client: ActorId,
        number: u64,
        request: BankRequest,
        context: &mut Context<'_>,
    ) {
        self.begun_transaction_count += 1;
        let (coordinator, life) = (self.id, self.incarnation());
        let id = TransactionId { coordinator, life, number: self.begun_transaction_count };
        let age = WaitDiePriority { began: context.wall_clock(), id };
        let parts = split_by_shard(request, &context.settings().account_placement());
        let text = request.label().into();
        context.report_fact(Fact::Begun { id, client, text, reads: request == BankRequest::Read });
        context.rule("begin", narrate::begins(id, &parts));
        let settled = self.low_water_mark(id);
        for (shard, part) in &parts {
            context.send(*shard, Message::Execute { id, age, part: *part, settled });
        }
        let share = |(shard, part)| (shard, ParticipantProgress { part, ticket: None, vote: None });
        let mut open = OpenTransaction::new(client, number, Executing);
        open.shares = parts.into_iter().map(share).collect();
        open.deadline = context.monotonic_time() + context.settings().vote_timeout;
        self.open_transactions.insert(id, open);
        self.arm_decision_timer(context);
    }

    /// The ID of this coordinator's oldest open transaction, or `next`, the ID about to be used, if none is open. All of its
    /// transactions with a smaller ID have finished at every participant.
    fn low_water_mark(&self, next: TransactionId) -> TransactionId {
        self.open_transactions.keys().next().copied().map_or(next, |oldest| oldest.min(next))
    }

    fn open_transaction_in_phase(
        &mut self,
        id: TransactionId,
        phase: TransactionPhase,
    ) -> Option<&mut OpenTransaction> {
        self.open_transactions.get_mut(&id).filter(|open| open.phase == phase)
    }

    // --- execution and voting ---

    fn on_participant_executed(
        &mut self,
        from: ActorId,
        id: TransactionId,
        execution_id: u64,
        balances: &[(Account, Coins)],
        context: &mut Context<'_>,
    ) {
        let Some(open) = self.open_transaction_in_phase(id, Executing) else { return };
        // A participant that lost its work and executed it again reports a new ticket. Keep the first ticket,
        // so that the participant votes no.
        let Some(share) = open.shares.get_mut(&from).filter(|share| share.ticket.is_none()) else { return };
        share.ticket = Some(execution_id);
        open.balances_read.extend(balances.iter().copied());
        if open.shares.values().any(|share| share.ticket.is_none()) {
            return;
        }
        // Phase one: send PREPARE (R*, section 2.1). It must wait until every participant holds its locks,
        // because a read-only voter releases its own, and two-phase locking allows no new lock after that.
        open.phase = Voting;
        open.deadline = context.monotonic_time() + context.settings().vote_timeout;
        let writers: Arc<[_]> = keys_where(&open.shares, |share| share.part.is_write()).into();
        context.report_fact(Fact::PrepareSent { id });
        context.rule("prepare", narrate::sends_prepare(id, open));
        for (shard, share) in &open.shares {
            let ticket = share.ticket.unwrap_or_default();
            context.send(*shard, Message::Prepare { id, ticket, writers: Arc::clone(&writers) });
        }
        self.arm_decision_timer(context);
    }

    fn on_execution_refused(
        &mut self,
        from: ActorId,
        id: TransactionId,
        why: RejectionReason,
        context: &mut Context<'_>,
    ) {
        let Some(open) = self.open_transaction_in_phase(id, Executing) else { return };
        let Some(share) = open.shares.get_mut(&from).filter(|share| share.ticket.is_none()) else { return };
        share.vote = Some(Vote::No);
        self.abort(id, why, context);
    }

    /// Handles a YES, NO or READ vote, and decides as soon as the votes allow it.
    fn on_vote(&mut self, from: ActorId, id: TransactionId, vote: Vote, context: &mut Context<'_>) {
        let Some(open) = self.open_transaction_in_phase(id, Voting) else { return };
        let Some(share) = open.shares.get_mut(&from).filter(|share| share.vote.is_none()) else { return };
        share.vote = Some(vote);
        let all = open.shares.len();
        let (yes, read) = (open.voters_for(Vote::Yes).count(), open.voters_for(Vote::ReadOnly).count());
        context.rule("decide", narrate::counts_vote(from, id, vote, open));

        // A single NO is a veto, because that participant has already discarded its work (R*, section 2.1).
        if vote == Vote::No {
            return self.abort(id, RejectionReason::Forgotten(from), context);
        }
        // A majority is not enough: each participant holds different data, and any missing vote may be NO.
        if yes + read < all {
            return;
        }
        if yes == 0 {
            return self.finish_read_only(id, context);
        }
        self.commit(id, context);
    }

    /// Finishes a read-only transaction, which needs no log record and no second phase (R*, section 3).
    fn finish_read_only(&mut self, id: TransactionId, context: &mut Context<'_>) {
        let Some(open) = self.open_transactions.remove(&id) else { return };
        let balances: Arc<[(Account, Coins)]> = open.balances_read.into_iter().collect();
        context.report_fact(Fact::Read { id, balances: Arc::clone(&balances) });
        context.rule("decide", narrate::finishes_read_only(id));
        self.reply(open.client, open.number, BankResponse::Balances(balances), context);
        self.arm_decision_timer(context);
    }

    // --- deciding ---

    /// Decides to commit, now that every participant can. The decision is final once the commit record is
    /// durable.
    fn commit(&mut self, id: TransactionId, context: &mut Context<'_>) {
        let Some(open) = self.open_transactions.get_mut(&id) else { return };
        let (client, number) = (open.client, open.number);
        let writers: Arc<[_]> = open.voters_for(Vote::Yes).collect();
        // Forcing this record is the commit point (R*, section 2.1). It names the writers, so that recovery
        // knows where to resend COMMIT.
        let record = LogRecord::Commit { id, client, number, writers: Arc::clone(&writers) };
        let sync = self.write_ahead_log.append_and_sync(record, context);
        open.phase = Logging(sync);
        context.report_fact(Fact::Decided { id, commit: true, reason: None });
        // Pothole: COMMIT does not wait for the record.
        let durable = (!context.settings().potholes.announce_before_logging).then_some(sync);
        context.rule("decide", narrate::decides_commit(id, &writers, durable));
        context.concerns(&id);
        // Phase two: send COMMIT once the record is durable. If it left earlier, a crash could erase a
        // decision that one participant has applied, and the others would be told ABORT.
        for shard in writers.iter() {
            context.send_when_synced(durable, *shard, Message::Outcome { id, commit: true });
        }
        context.send_when_synced(durable, client, Message::Reply { number, answer: BankResponse::Succeeded });
        // A retry must not see the response before it is durable either, so `on_synced` caches it in that
        // case.
        if durable.is_none() {
            self.cache_response(client, number, BankResponse::Succeeded);
        }
        self.arm_decision_timer(context);
    }

    /// Aborts the transaction, removes it from memory and sends ABORT to the participants that may hold locks. A participant that
    /// misses the message and asks later is also told ABORT, which is the answer for any unknown transaction (presumed abort).
    fn abort(&mut self, id: TransactionId, why: RejectionReason, context: &mut Context<'_>) {
        let Some(open) = self.open_transactions.remove(&id) else { return };
        context.report_fact(Fact::Decided { id, commit: false, reason: Some(why) });
        context.rule("abort", narrate::decides_abort(id, why));
        // The abort record is not forced, because losing it leads to the same outcome (R*, section 3).
        if open.phase == Voting && open.shares.values().any(|share| share.part.is_write()) {
            self.write_ahead_log.append_unsynced(LogRecord::Abort(id), context);
        }
        let holders = keys_where(&open.shares, |it| !matches!(it.vote, Some(Vote::No | Vote::ReadOnly)));
        context.broadcast(holders, &Message::Outcome { id, commit: false });
        self.reply(open.client, open.number, BankResponse::Refused(why), context);
        self.arm_decision_timer(context);
    }

    /// Responds to a client at once, and caches the response for retries.
    fn reply(&mut self, client: ActorId, number: u64, answer: BankResponse, context: &mut Context<'_>) {
        context.send(client, Message::Reply { number, answer: answer.clone() });
        self.cache_response(client, number, answer);
    }

    fn cache_response(&mut self, client: ActorId, number: u64, answer: BankResponse) {
        let session = self.client_sessions.get_mut(&client).filter(|it| it.request_number == number);
        let Some(session) = session else { return };
        session.cached_response = Some(answer);
    }

    /// Handles a completed sync. The commit decisions that it made durable may now be announced.
    fn on_synced(&mut self, sync: SyncId, context: &mut Context<'_>) {
        self.write_ahead_log.on_synced(sync);
        self.is_incarnation_durable = true;
        let is_logged = |open: &OpenTransaction| matches!(open.phase, Logging(of) if of <= sync);
        for id in keys_where(&self.open_transactions, is_logged) {
            let Some(open) = self.open_transactions.get_mut(&id) else { continue };
            open.phase = Telling(open.voters_for(Vote::Yes).collect());
            let (client, number) = (open.client, open.number);
            context.report_fact(Fact::Logged { id });
            self.cache_response(client, number, BankResponse::Succeeded);
            // Pothole: a participant that misses this COMMIT will inquire and be told ABORT.
            if context.settings().potholes.forget_before_acks {
                context.rule("forget", narrate::forgets_early(id));
                context.concerns(&id);
                self.forget_transaction(id, context);
            }
        }
        self.arm_resend_timer(context);
    }

    // --- after the decision ---

    fn on_ack(&mut self, from: ActorId, id: TransactionId, context: &mut Context<'_>) {
        let Some(open) = self.open_transactions.get_mut(&id) else { return };
        let Telling(left) = &mut open.phase else { return };
        left.remove(&from);
        context.rule("forget", narrate::counts_ack(from, id, left));
        // A participant that has not sent its ACK may still inquire, and a forgotten commit looks like an
        // abort.
        if left.is_empty() {
            self.forget_transaction(id, context);
        }
    }

    /// Logs an end record and removes the transaction from memory. Call it once every participant that wrote has acknowledged the
    /// commit, so that none will ask for the outcome.
    fn forget_transaction(&mut self, id: TransactionId, context: &mut Context<'_>) {
        self.open_transactions.remove(&id);
        self.write_ahead_log.append_unsynced(LogRecord::End(id), context);
        context.report_fact(Fact::Forgot { id });
        self.arm_resend_timer(context);
    }

    /// Resends COMMIT to the participants that have not acknowledged it.
    fn resend_commits(&mut self, context: &mut Context<'_>) {
        for (id, open) in &self.open_transactions {
            let Telling(left) = &open.phase else { continue };
            if self.is_silent_about(*id, context) {
                continue;
            }
            context.rule("forget", narrate::resends_commit(*id, left));
            context.concerns(id);
            context.broadcast(left.iter().copied(), &Message::Outcome { id: *id, commit: true });
        }
        self.arm_resend_timer(context);
    }

    /// Handles an INQUIRY from an in-doubt participant.
    fn on_inquiry(&mut self, from: ActorId, id: TransactionId, context: &mut Context<'_>) {
        if self.is_silent_about(id, context) {
            context.rule("answer", narrate::stays_silent(from, id));
            return context.concerns(&(id, from));
        }

        let phase = self.open_transactions.get(&id).map(|open| &open.phase);
        if matches!(phase, Some(Telling(_))) {
            context.rule("answer", narrate::answers_commit(id));
            return context.send(from, Message::Outcome { id, commit: true });
        }

        // Pothole: the participant commits a transaction that the others have aborted, or still may.
        if context.settings().potholes.commit_without_record {
            context.rule("answer", narrate::guesses_commit(from, id));
            context.concerns(&(id, from));
            return context.send(from, Message::Outcome { id, commit: true });
        }

        // Until the decision is durable, either answer could turn out to be wrong. The participant will ask
        // again.
        // Pothole: the coordinator answers ABORT, and may then commit at the other participants.
        if let Some(phase) = phase
            && !context.settings().potholes.presume_while_deciding
        {
            return context.rule("answer", narrate::withholds_answer(from, id, phase));
        }

        // Presumed abort (R*, section 3). A commit is remembered until every writer has acknowledged it, so
        // an unknown transaction that still has a participant in doubt cannot have committed.
        context.rule("answer", narrate::answers_abort(from, id, phase));
        context.concerns(&(id, from));
        context.report_fact(Fact::Presumed { id, shard: from });
        context.send(from, Message::Outcome { id, commit: false });
    }

    /// Pothole: the participants of a transaction from before the restart stay in doubt forever.
    fn is_silent_about(&self, id: TransactionId, context: &Context<'_>) -> bool {
        id.life < self.incarnation() && context.settings().potholes.silent_after_restart
    }

    // --- timeouts ---

    fn on_decision_timeout(&mut self, context: &mut Context<'_>) {
        self.decision_timer.mark_fired();
        // The coordinator is never in doubt. No participant can commit before it decides, so it may abort
        // instead of waiting for a vote that may never come (BHG, section 7.4).
        for id in keys_with_due_deadlines(self.undecided_deadlines(), context.monotonic_time()) {
            self.abort(id, RejectionReason::TimedOut, context);
        }
        self.arm_decision_timer(context);
    }

    fn undecided_deadlines(&self) -> impl Iterator<Item = (TransactionId, Time)> {
        let undecided = self.open_transactions.iter().filter(|(_, open)| open.is_undecided());
        undecided.map(|(id, open)| (*id, open.deadline))
    }

    fn arm_decision_timer(&mut self, context: &mut Context<'_>) {
        let first = self.undecided_deadlines().map(|(_, deadline)| deadline).min();
        self.decision_timer.set(Timer::VoteTimeout, first, context);
    }

    fn arm_resend_timer(&self, context: &mut Context<'_>) {
        let telling = self.open_transactions.values().any(|open| matches!(open.phase, Telling(_)));
        match (telling, context.is_timer_set(Timer::Resend)) {
            (true, false) => context.set_timer(Timer::Resend, context.settings().resend_interval),
            (false, true) => context.cancel_timer(Timer::Resend),
            _ => {}
        }
    }
}
