//! A worker: runs transactions for clients, like the paper's client library (Peng and Dabek 2010, figure 6).
//! It has no disk. If it crashes, readers roll its unfinished transactions forward or back.
//!
//! Each attempt moves through the [`TransactionPhase`]s, and resends any request of its current phase that has no
//! response.

use self::TransactionPhase::*;
use super::message::TransactionStatus::{self, Committed, RolledBack, StillRunning};
use super::message::WorkerResponse;
use super::settings::{CommitMode, Settings};
use super::{AbortReason, Context, Event, Fact, Isolation, Message, ReadMode, Timer, Timestamp};
use crate::bank::{Coins, DeadlineTimer};
use crate::collections::keys_where;
use crate::household::{Account, LedgerEntries, TransactionRequest, balance, transaction_name};
use sim::kit::monitor::push_bounded;
use sim::prelude::*;

/// The number of finished transactions kept for display.
const MAX_FINISHED_TRANSACTIONS: usize = 6;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum TransactionPhase {
    /// Backing off after a conflict, before the next attempt.
    BackingOff,
    /// Waiting for a start timestamp.
    AwaitingStartTimestamp,
    /// Reading the accounts at the start timestamp.
    Reading,
    /// Locking each account in the write set and storing its new value, which is the first phase of the two-phase commit.
    Prewriting,
    /// Waiting for a commit timestamp.
    AwaitingCommitTimestamp,
    /// Committing the primary at this timestamp.
    Commits(Timestamp),
    /// The primary has committed at this timestamp, and the secondaries are being committed.
    Spreads(Timestamp),
}

/// A transaction in progress.
#[derive(Clone, Debug, Serialize)]
pub struct OpenTransaction {
    client: ActorId,
    request_number: u64,
    /// The purchase, such as “milk”, that identifies the transaction.
    pub what: Arc<str>,
    pub order: TransactionRequest,
    /// The number of attempts so far.
    attempt_count: u64,
    /// The start timestamp of the current attempt.
    pub start: Timestamp,
    /// The values read so far.
    values_read: SortedMap<Account, LedgerEntries>,
    /// The household's combined balance if the transaction was declined for insufficient funds, and otherwise `None`. A declined
    /// transaction is treated as read-only.
    pub lacks: Option<Coins>,
    pub phase: TransactionPhase,
    /// The accounts whose shards have not yet responded to this phase's request.
    accounts_yet_to_respond: Vec<Account>,
    /// When to resend, or when the backoff ends, on the monotonic clock.
    resend_or_backoff_deadline: Time,
}

impl OpenTransaction {
    /// The account that holds the primary lock, or `None` if the transaction writes nothing.
    fn primary_account(&self) -> Option<Account> {
        self.write_set().next()
    }

    /// The accounts that the transaction writes. There are none once it has been declined for insufficient funds.
    fn write_set(&self) -> impl Iterator<Item = Account> {
        self.order.books.iter().map(|(account, _)| *account).filter(|_| self.lacks.is_none())
    }

    /// The balances read so far, such as "ann 100 and bob 40". Every account starts with `opening`.
    fn describe_reads(&self, opening: Coins) -> String {
        join_as_prose_list(
            self.values_read.iter().map(|(account, it)| format!("{account} {}", balance(it, opening))),
        )
    }

    /// Describes what the worker does once it has read all accounts, such as "prewrites transaction T1, …".
    /// `reports_reads_to_oracle` says whether a transaction that writes nothing still sends its read set to the oracle.
    fn describe_next_step(&self, reports_reads_to_oracle: bool, opening: Coins) -> String {
        let what = transaction_name(&self.what);
        let reads = self.describe_reads(opening);
        let oracle = if reports_reads_to_oracle { "and reports" } else { "without reporting" };
        match (self.primary_account(), self.lacks) {
            (Some(primary), _) => {
                format!(
                    "prewrites transaction {what} after reading {reads}, with the primary lock on account “{primary}”"
                )
            }
            (None, Some(left)) => format!(
                "declines transaction {what} at a combined balance of {left}, {oracle} its reads to the oracle"
            ),
            (None, None) => {
                format!("finishes reading {reads} for transaction {what} {oracle} its reads to the oracle")
            }
        }
    }

    /// The response for the client when the transaction finishes.
    fn client_response(&self) -> WorkerResponse {
        let seen = self.values_read.iter().map(|(account, cell)| (*account, Arc::clone(cell))).collect();
        match self.lacks {
            Some(left) => WorkerResponse::NotEnough { left, seen },
            None => WorkerResponse::Done { seen },
        }
    }
}

/// A finished transaction, kept for display.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct FinishedTransaction {
    /// The purchase, such as “milk”, that identifies the transaction.
    pub what: Arc<str>,
    pub order: TransactionRequest,
    /// Whether the transaction was declined for insufficient funds, and so wrote nothing.
    pub refused: bool,
    /// The start timestamp of the last attempt.
    pub start: Timestamp,
    /// The commit timestamp, or `None` if the transaction wrote nothing and did not request one.
    pub at: Option<Timestamp>,
    /// The ledger entries that the transaction read from each account.
    pub seen: SortedMap<Account, LedgerEntries>,
}

/// A client's latest request number and its response, if there is one yet. Used to deduplicate retries.
#[derive(Clone, Debug, Serialize)]
struct ClientSession {
    request_number: u64,
    cached_response: Option<WorkerResponse>,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Worker {
    incarnation: u32,
    /// The ID assigned to this worker's most recent transaction attempt. Messages carry it in their `ticket` field.
    last_attempt_id: u64,
    open_transactions: SortedMap<u64, OpenTransaction>,
    client_sessions: SortedMap<ActorId, ClientSession>,
    /// The highest timestamp received, and when it arrived on the monotonic clock. Stale reads reuse it.
    cached_timestamp_with_arrival_time: Option<(Timestamp, Time)>,
    finished_transactions: VecDeque<FinishedTransaction>,
    resend_timer: DeadlineTimer,
}

impl Worker {
    pub fn start(recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let incarnation = recovery.starts + 1;
        context.report_fact(Fact::WorkerStarted { life: incarnation });
        if incarnation > 1 {
            // This stands in for a real client noticing that its connection broke and reconnecting.
            context
                .broadcast(client_ids(context.settings().clients), &Message::Restarted { life: incarnation });
        }
        Self { incarnation, last_attempt_id: recovery.first_request_number(), ..Self::default() }
    }

    pub fn incarnation(&self) -> u32 {
        self.incarnation
    }

    pub fn open_transactions(&self) -> impl ExactSizeIterator<Item = &OpenTransaction> {
        self.open_transactions.values()
    }

    pub fn finished_transactions(&self) -> impl Iterator<Item = &FinishedTransaction> {
        self.finished_transactions.iter()
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::Resend) => {
                self.resend_timer.mark_fired();
                let now = context.monotonic_time();
                let is_due = |open: &OpenTransaction| open.resend_or_backoff_deadline <= now;
                for ticket in keys_where(&self.open_transactions, is_due) {
                    match self.phase_of(ticket) {
                        Some(BackingOff) => self.begin_attempt(ticket, context),
                        Some(Prewriting) if let Some(open) = self.open_transactions.get(&ticket) => {
                            context.rule("write", || {
                                format!(
                                    "resends an unanswered prewrite of transaction {}",
                                    transaction_name(&open.what)
                                )
                            });
                            self.send_phase_requests(ticket, context);
                        }
                        _ => self.send_phase_requests(ticket, context),
                    }
                }
            }
            _ => {}
        }
        let due = self.open_transactions.values().map(|open| open.resend_or_backoff_deadline).min();
        self.resend_timer.set(Timer::Resend, due, context);
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Request { number, life, what, order } => {
                self.on_request(from, number, life, what, order, context)
            }
            Message::StartTs { ticket, at } => {
                self.update_latest_timestamp(at, context);
                let Some(open) = self.attempt_in_phase(ticket, AwaitingStartTimestamp) else { return };
                open.start = at;
                self.start_reading(ticket, context);
            }
            Message::ReadResult { ticket, account, cell } => {
                let Some(open) = self.attempt_in_phase(ticket, Reading) else { return };
                open.values_read.insert(account, cell);
                self.on_account_response(ticket, account, context);
            }
            Message::Busy { ticket, account, what: holder, by, primary } => {
                let Some(open) = self.attempt_in_phase(ticket, Reading) else { return };
                let what = Arc::clone(&open.what);
                context.report_fact(Fact::Waits { what, account, holder: Arc::clone(&holder) });
                let ask = Message::CheckStatus { ticket, account, what: holder, of: by, primary };
                context.send(context.settings().node_layout().shard_of(primary), ask);
            }
            Message::Status { ticket, account, what, of, fate } => {
                self.on_lock_holder_status(ticket, account, what, of, fate, context);
            }
            Message::PrewriteResult { ticket, account, refused } => match refused {
                _ if self.attempt_in_phase(ticket, Prewriting).is_none() => {}
                None => self.on_account_response(ticket, account, context),
                Some(why) => self.abort_and_retry(ticket, why, context),
            },
            Message::CommitTs { ticket, at } => {
                let Some(open) = self.attempt_in_phase(ticket, AwaitingCommitTimestamp) else { return };
                match (at, open.primary_account()) {
                    (Err(why), _) => self.abort_and_retry(ticket, why, context),
                    (Ok(at), None) => {
                        self.update_latest_timestamp(at, context);
                        self.finish_read_only(ticket, Some(at), context);
                    }
                    (Ok(at), Some(primary)) => {
                        (open.phase, open.accounts_yet_to_respond) = (Commits(at), vec![primary]);
                        context.rule("commit", || format!("asks to commit the primary lock of transaction {}, on account “{primary}”, at timestamp {at}", transaction_name(&open.what)));
                        self.update_latest_timestamp(at, context);
                        self.send_phase_requests(ticket, context);
                    }
                }
            }
            Message::Committed { ticket, account, done } => match self.phase_of(ticket) {
                Some(Commits(_)) if !done => {
                    self.abort_and_retry(ticket, AbortReason::RolledBackByReader, context)
                }
                Some(Commits(_) | Spreads(_)) => self.on_account_response(ticket, account, context),
                _ => {}
            },
            _ => {}
        }
    }

    /// The open transaction whose current attempt has the ID `attempt_id`, or `None` if there is none or it is not in `phase`.
    fn attempt_in_phase(&mut self, attempt_id: u64, phase: TransactionPhase) -> Option<&mut OpenTransaction> {
        self.open_transactions.get_mut(&attempt_id).filter(|open| open.phase == phase)
    }

    fn phase_of(&self, attempt_id: u64) -> Option<TransactionPhase> {
        self.open_transactions.get(&attempt_id).map(|open| open.phase)
    }

    fn update_latest_timestamp(&mut self, at: Timestamp, context: &Context<'_>) {
        if self.cached_timestamp_with_arrival_time.is_none_or(|(newest, _)| newest < at) {
            self.cached_timestamp_with_arrival_time = Some((at, context.monotonic_time()));
        }
    }

    // --- requests ---

    fn on_request(
        &mut self,
        client: ActorId,
        request_number: u64,
        target_incarnation: u32,
        name: Arc<str>,
        request: TransactionRequest,
        context: &mut Context<'_>,
    ) {
        if target_incarnation != self.incarnation && !request.is_read_only() {
            // An earlier incarnation may have committed it, so running it now could apply it twice.
            context.rule("begin", || format!("refuses transaction {name}, which was sent to incarnation {target_incarnation} rather than incarnation {}", self.incarnation, name = transaction_name(&name)));
            let answer = WorkerResponse::New { life: self.incarnation };
            return context.send(client, Message::Reply { number: request_number, answer });
        }
        match self.client_sessions.get(&client) {
            Some(session) if session.request_number > request_number => return,
            Some(session) if session.request_number == request_number => {
                if let Some(answer) = session.cached_response.clone() {
                    context.send(client, Message::Reply { number: request_number, answer });
                }
                return;
            }
            _ => {}
        }
        self.client_sessions.insert(client, ClientSession { request_number, cached_response: None });
        self.abandon_older_requests(client, context);
        self.last_attempt_id += 1;
        let open = OpenTransaction {
            client,
            request_number,
            what: name,
            order: request,
            attempt_count: 0,
            start: Timestamp(0),
            values_read: SortedMap::new(),
            lacks: None,
            phase: BackingOff,
            accounts_yet_to_respond: Vec::new(),
            resend_or_backoff_deadline: Time::ZERO,
        };
        self.open_transactions.insert(self.last_attempt_id, open);
        self.begin_attempt(self.last_attempt_id, context);
    }

    /// Abandons a client's earlier transactions, because it has sent a newer request. Any that may already
    /// have committed run to completion.
    fn abandon_older_requests(&mut self, client: ActorId, context: &mut Context<'_>) {
        let undecided = |open: &OpenTransaction| !matches!(open.phase, Commits(_) | Spreads(_));
        for ticket in keys_where(&self.open_transactions, |open| open.client == client && undecided(open)) {
            self.roll_back_locks(ticket, context);
            self.open_transactions.remove(&ticket);
        }
    }

    fn reply_to_client(&mut self, attempt_id: u64, answer: WorkerResponse, context: &mut Context<'_>) {
        let Some(open) = self.open_transactions.get(&attempt_id) else { return };
        let (client, number) = (open.client, open.request_number);
        let session = self.client_sessions.get_mut(&client).filter(|it| it.request_number == number);
        if let Some(session) = session {
            session.cached_response = Some(answer.clone());
        }
        context.send(client, Message::Reply { number, answer });
    }

    // --- the phases of an attempt ---

    /// Starts the transaction attempt with ID `attempt_id` by asking the oracle for a start timestamp. In stale read mode, a
    /// read-only transaction's first attempt may reuse a recent timestamp instead.
    fn begin_attempt(&mut self, attempt_id: u64, context: &mut Context<'_>) {
        let (now, max_staleness) = (context.monotonic_time(), context.settings().max_staleness);
        let known =
            self.cached_timestamp_with_arrival_time.filter(|(_, since)| now.since(*since) < max_staleness);
        let Some(open) = self.open_transactions.get_mut(&attempt_id) else { return };
        open.attempt_count += 1;
        open.phase = AwaitingStartTimestamp;
        let may_be_stale = context.settings().read_mode == ReadMode::Stale && open.order.is_read_only();
        let Some((at, _)) = known.filter(|_| may_be_stale && open.attempt_count == 1) else {
            return self.send_phase_requests(attempt_id, context);
        };
        open.start = at;
        self.start_reading(attempt_id, context);
    }

    fn start_reading(&mut self, attempt_id: u64, context: &mut Context<'_>) {
        let Some(open) = self.open_transactions.get_mut(&attempt_id) else { return };
        let (what, start, text) = (&open.what, open.start, open.order.to_string().into());
        context.report_fact(Fact::Begins { what: Arc::clone(what), start, text });
        let opening = context.settings().initial_balance;
        context.rule("begin", || match open.values_read.is_empty() {
            true => format!(
                "reads the snapshot at timestamp {start} for transaction {what}",
                what = transaction_name(what)
            ),
            false => format!(
                "restarts transaction {what} at timestamp {start} with the values that it read earlier ({})",
                open.describe_reads(opening),
                what = transaction_name(what)
            ),
        });
        open.phase = Reading;
        open.accounts_yet_to_respond =
            open.order.looks.iter().copied().filter(|it| !open.values_read.contains_key(it)).collect();
        match open.accounts_yet_to_respond.is_empty() {
            true => self.advance_phase(attempt_id, context),
            false => self.send_phase_requests(attempt_id, context),
        }
    }

    /// Records that the shard of `account` has responded in the current phase. The transaction moves to its next phase once every
    /// account has a response.
    fn on_account_response(&mut self, attempt_id: u64, account: Account, context: &mut Context<'_>) {
        let Some(open) = self.open_transactions.get_mut(&attempt_id) else { return };
        let awaited = &mut open.accounts_yet_to_respond;
        let before = awaited.len();
        awaited.retain(|left| *left != account);
        if awaited.is_empty() {
            self.advance_phase(attempt_id, context);
        } else if awaited.len() < before && context.settings().commit_mode == CommitMode::Sequential {
            self.send_phase_requests(attempt_id, context);
        }
    }

    /// Moves to the next phase, once every account has responded in the current one.
    fn advance_phase(&mut self, attempt_id: u64, context: &mut Context<'_>) {
        let pace = context.settings().commit_mode;
        let opening = context.settings().initial_balance;
        let Some(open) = self.open_transactions.get_mut(&attempt_id) else { return };
        match open.phase {
            Reading => {
                open.lacks = open.order.lowest_insufficient_balance(&open.values_read, opening);
                if let Some(left) = open.lacks {
                    context.report_fact(Fact::InsufficientFunds { what: Arc::clone(&open.what), left });
                }
                open.accounts_yet_to_respond = open.write_set().collect();
                // A decline reveals what was read just as a balance does, so both must be reported to the
                // oracle.
                let is_counted = context.settings().isolation == Isolation::Serializable
                    && !context.settings().potholes.untracked_reads;
                context.rule("write", || open.describe_next_step(is_counted, opening));
                context.concerns(&(open.start, &open.what));
                open.phase = match open.primary_account() {
                    Some(_) => Prewriting,
                    None if is_counted => AwaitingCommitTimestamp,
                    None => return self.finish_read_only(attempt_id, None, context),
                };
            }
            Prewriting => open.phase = AwaitingCommitTimestamp,
            Commits(at) => {
                context.report_fact(Fact::Done { what: Arc::clone(&open.what), start: open.start, at });
                context.rule("commit", || format!("learns that the primary of transaction {} has committed, which commits the whole transaction", transaction_name(&open.what)));
                (open.phase, open.accounts_yet_to_respond) =
                    (Spreads(at), open.write_set().skip(1).collect());
                let is_last = open.accounts_yet_to_respond.is_empty();
                self.record_finished_transaction(attempt_id, Some(at));
                if pace == CommitMode::Parallel {
                    self.send_final_response(attempt_id, context);
                }
                if is_last {
                    return self.advance_phase(attempt_id, context);
                }
            }
            Spreads(_) => {
                // The commit mode may have changed since the primary committed.
                if pace == CommitMode::Sequential || self.is_client_awaiting_response(attempt_id) {
                    self.send_final_response(attempt_id, context);
                }
                self.open_transactions.remove(&attempt_id);
                return;
            }
            BackingOff | AwaitingStartTimestamp | AwaitingCommitTimestamp => return,
        }
        self.send_phase_requests(attempt_id, context);
    }

    fn is_client_awaiting_response(&self, attempt_id: u64) -> bool {
        let Some(open) = self.open_transactions.get(&attempt_id) else { return false };
        let session = self.client_sessions.get(&open.client);
        session.is_some_and(|it| it.request_number == open.request_number && it.cached_response.is_none())
    }

    fn send_final_response(&mut self, attempt_id: u64, context: &mut Context<'_>) {
        let Some(open) = self.open_transactions.get(&attempt_id) else { return };
        self.reply_to_client(attempt_id, open.client_response(), context);
    }

    fn finish_read_only(&mut self, attempt_id: u64, at: Option<Timestamp>, context: &mut Context<'_>) {
        self.record_finished_transaction(attempt_id, at);
        self.send_final_response(attempt_id, context);
        self.open_transactions.remove(&attempt_id);
    }

    fn record_finished_transaction(&mut self, attempt_id: u64, at: Option<Timestamp>) {
        let Some(open) = self.open_transactions.get(&attempt_id) else { return };
        let (what, order) = (Arc::clone(&open.what), open.order.clone());
        let (refused, seen) = (open.lacks.is_some(), open.values_read.clone());
        let finished = FinishedTransaction { what, order, refused, start: open.start, at, seen };
        push_bounded(&mut self.finished_transactions, finished, MAX_FINISHED_TRANSACTIONS);
    }

    /// Sends or resends the outstanding requests of the current phase.
    fn send_phase_requests(&mut self, attempt_id: u64, context: &mut Context<'_>) {
        let Settings { commit_mode, isolation, .. } = *context.settings();
        let nodes = context.settings().node_layout();
        let Some(open) = self.open_transactions.get_mut(&attempt_id) else { return };
        open.resend_or_backoff_deadline = context.monotonic_time() + context.settings().resend_interval;
        let OpenTransaction { start, phase, ref order, ref what, .. } = *open;
        match phase {
            AwaitingStartTimestamp => {
                return context.send(nodes.oracle(), Message::GetStartTs { ticket: attempt_id });
            }
            AwaitingCommitTimestamp => {
                let (looks, wrote) = match isolation {
                    Isolation::Serializable => (Arc::clone(&order.looks), open.write_set().collect()),
                    Isolation::Snapshot => Default::default(),
                };
                let end =
                    Message::GetCommitTs { ticket: attempt_id, what: Arc::clone(what), start, looks, wrote };
                return context.send(nodes.oracle(), end);
            }
            _ => {}
        }
        let primary = open.primary_account().unwrap_or_default();
        let at_once = if commit_mode == CommitMode::Sequential && phase != Reading { 1 } else { usize::MAX };
        for account in open.accounts_yet_to_respond.iter().copied().take(at_once) {
            let message = match phase {
                Reading => Message::Read { ticket: attempt_id, start, account },
                Prewriting => {
                    let before = open.values_read.get(&account).map_or(&[][..], |cell| &cell[..]);
                    let cell = before.iter().cloned().chain(order.entry_appended_to(account, what)).collect();
                    Message::Prewrite { ticket: attempt_id, start, primary, account, cell }
                }
                Commits(at) | Spreads(at) => Message::Commit { ticket: attempt_id, start, account, at },
                BackingOff | AwaitingStartTimestamp | AwaitingCommitTimestamp => return,
            };
            context.send(nodes.shard_of(account), message);
        }
    }

    // --- conflicts ---

    /// Handles the status of the transaction `holder`, whose lock on `account` blocks a read by attempt `attempt_id`. If `holder`
    /// is still running, the read keeps waiting. Otherwise the worker commits or rolls back the lock to match, and repeats the
    /// read.
    fn on_lock_holder_status(
        &mut self,
        attempt_id: u64,
        account: Account,
        holder: Arc<str>,
        holder_start: Timestamp,
        holder_status: TransactionStatus,
        context: &mut Context<'_>,
    ) {
        let Some(open) = self.attempt_in_phase(attempt_id, Reading) else { return };
        let start = open.start;
        context.rule("resolve", || match holder_status {
            StillRunning => {
                format!("waits to read account “{account}”, because transaction {holder} is still running", holder = transaction_name(&holder))
            }
            _ => {
                format!("resolves the lock on account “{account}”, because transaction {holder} is {holder_status}", holder = transaction_name(&holder))
            }
        });
        match holder_status {
            StillRunning => return,
            Committed(_) => context.report_fact(Fact::RollsForward { account, holder: Arc::clone(&holder) }),
            RolledBack => context.report_fact(Fact::Clears { account, holder: Arc::clone(&holder) }),
        }
        let shard = context.settings().node_layout().shard_of(account);
        context.send(
            shard,
            Message::ResolveLock { account, what: holder, of: holder_start, fate: holder_status },
        );
        context.send(shard, Message::Read { ticket: attempt_id, start, account });
    }

    /// Rolls back the locks of an attempt that will never commit.
    fn roll_back_locks(&mut self, attempt_id: u64, context: &mut Context<'_>) {
        let Some(open) = self.open_transactions.get(&attempt_id) else { return };
        if !matches!(open.phase, Prewriting | AwaitingCommitTimestamp | Commits(_)) {
            return;
        }
        for account in open.write_set() {
            let (what, of) = (Arc::clone(&open.what), open.start);
            let settle = Message::ResolveLock { account, what, of, fate: RolledBack };
            context.send(context.settings().node_layout().shard_of(account), settle);
        }
    }

    /// Aborts an attempt, and schedules a retry from a new snapshot after a random backoff. If no attempts are left, it tells the
    /// client that the transaction failed with a conflict.
    fn abort_and_retry(&mut self, attempt_id: u64, why: AbortReason, context: &mut Context<'_>) {
        self.roll_back_locks(attempt_id, context);
        let Some(mut open) = self.open_transactions.remove(&attempt_id) else { return };
        context.report_fact(Fact::AttemptAborted { what: Arc::clone(&open.what), why });
        self.last_attempt_id += 1;
        let is_last_attempt = open.attempt_count >= context.settings().max_attempts;
        let max_backoff = context.settings().resend_interval.0;
        let span = Span(context.new_rng().random_range(0..=max_backoff)) * open.attempt_count;
        (open.phase, open.lacks) = (BackingOff, None);
        open.resend_or_backoff_deadline = context.monotonic_time() + span;
        if !context.settings().potholes.blind_retry {
            open.values_read.clear();
        }
        context.rule("retry", || {
            let next = match (is_last_attempt, open.values_read.is_empty()) {
                (true, _) => "gives up",
                (false, true) => "will retry with new reads",
                (false, false) => "will retry with its old reads",
            };
            let attempt = open.attempt_count;
            let name = &open.what;
            let reason = why.to_string();
            format!(
                "aborts attempt {attempt} at transaction {name} and {next}, because {reason}",
                name = transaction_name(name)
            )
        });
        context.concerns(&open.what);
        self.open_transactions.insert(self.last_attempt_id, open);
        if is_last_attempt {
            self.reply_to_client(self.last_attempt_id, WorkerResponse::Beaten { why }, context);
            self.open_transactions.remove(&self.last_attempt_id);
        }
    }
}
