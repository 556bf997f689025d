//! A shard: stores one row per account, and keeps no transaction state outside those rows.

use super::AbortReason::{LockConflict, RolledBackByReader, WriteConflict};
use super::message::TransactionStatus::{self, Committed, RolledBack, StillRunning};
use super::store::Lock;
use super::{AbortReason, Context, DiskRecord, DurableState, Event, Fact, Message, Timestamp};
use crate::bank::Coins;
use crate::household::{Account, LedgerEntries, balance, transaction_name};
use sim::prelude::*;

#[derive(Clone, Debug, Default, Serialize)]
pub struct Shard {
    /// The rows, including writes that are not yet durable.
    store: DurableState,
    /// The initial balance of each account.
    pub opening: Coins,
    unsynced_writes: UnsyncedWrites,
    started_at: Time,
    /// When each lock was taken, on the monotonic clock. Locks from before the last restart have no entry.
    lock_acquisition_times: SortedMap<Account, Time>,
}

impl Shard {
    pub fn start(store: &DurableState, context: &mut Context<'_>) -> Self {
        let locked = store.rows().filter(|(_, row)| row.lock.is_some()).count() as u64;
        context.report_fact(Fact::ShardStarted { locked });
        let (opening, started_at) = (context.settings().initial_balance, context.monotonic_time());
        Self { store: store.clone(), opening, started_at, ..Self::default() }
    }

    pub fn store(&self) -> &DurableState {
        &self.store
    }

    fn persist(&mut self, write: DiskRecord, context: &mut Context<'_>) {
        self.store.apply(&write);
        self.unsynced_writes.write_and_sync(write, context);
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        let (from, message) = match event {
            Event::Message { from, message } => (from, message),
            Event::Synced(sync) => return self.unsynced_writes.on_synced(sync),
            _ => return,
        };
        let answer = match message {
            Message::Read { ticket, start, account } => {
                self.read_at_snapshot(ticket, start, account, context)
            }
            Message::Prewrite { ticket, start, primary, account, cell } => {
                let what = cell.last().map_or_else(|| "".into(), |booking| Arc::clone(&booking.what));
                let is_held = self.store.row(account).is_some_and(|row| row.lock_held_by(start).is_some());
                let refused = self.prewrite(account, Lock { what, start, primary, cell }, context);
                context.rule("prewrite", || match refused {
                    None if is_held => format!("treats the prewrite of account “{account}” as a duplicate, because it already has a lock from timestamp {start}"),
                    None => format!("locks account “{account}” at timestamp {start}, because it has no other lock and no later write"),
                    Some(WriteConflict) => format!("rejects the prewrite of account “{account}” at timestamp {start}, because the account has a version committed at or after that timestamp"),
                    Some(why) => format!("rejects the prewrite of account “{account}” at timestamp {start}, because {why}"),
                });
                Message::PrewriteResult { ticket, account, refused }
            }
            Message::Commit { ticket, start, account, at } => {
                let done = self.try_commit(account, start, at, context);
                context.rule("record", || match done {
                    true => format!("has a write record at timestamp {at} on account “{account}” in place of the lock from timestamp {start}"),
                    false => format!("refuses to commit account “{account}”, because the lock from timestamp {start} is gone"),
                });
                Message::Committed { ticket, account, done }
            }
            Message::CheckStatus { ticket, account, what, of, primary } => {
                let fate = self.resolve_primary_status(primary, of, &what, context);
                Message::Status { ticket, account, what, of, fate }
            }
            Message::ResolveLock { account, what, of, fate } => {
                return match fate {
                    Committed(at) => drop(self.try_commit(account, of, at, context)),
                    RolledBack => self.roll_back(account, of, &what, context),
                    StillRunning => {}
                };
            }
            _ => return,
        };
        // The response must not reveal a write that is not durable yet.
        self.unsynced_writes.send_after_sync(from, answer, context);
    }

    /// Reads `account` as of timestamp `start`, and returns the response to send. The response is `Busy` if a transaction that
    /// started no later than `start` has locked the account, because its write may belong in the snapshot.
    fn read_at_snapshot(
        &self,
        attempt_id: u64,
        start: Timestamp,
        account: Account,
        context: &mut Context<'_>,
    ) -> Message {
        let row = self.store.row(account);
        let lock = row.and_then(|row| row.lock.as_ref()).filter(|lock| lock.start <= start);
        if let Some(Lock { what, start: by, primary, .. }) = lock.cloned() {
            if !context.settings().potholes.ignore_locks {
                context.rule("read", || format!("blocks the read of account “{account}” at timestamp {start}, because transaction {what} has locked it at timestamp {by}", what = transaction_name(&what)));
                return Message::Busy { ticket: attempt_id, account, what, by, primary };
            }
            context.rule("read", || format!("ignores the lock of transaction {what} on account “{account}” and returns the previous version, although the lock's timestamp {by} is not after the snapshot at {start}", what = transaction_name(&what)));
            context.concerns(&(by, &what, account));
            context.report_fact(Fact::LockIgnored { account, holder: what });
        }
        let version = row.and_then(|row| row.version_at(start));
        context.rule("read", || {
            let found = version.map_or("the initial version".into(), |it| format!("the version from timestamp {}", it.at));
            let balance = version.map_or(self.opening, |it| balance(&it.cell, self.opening));
            format!("returns {found} of account “{account}” (balance {balance}) for the snapshot at timestamp {start}")
        });
        let cell = version.map_or_else(LedgerEntries::default, |version| Arc::clone(&version.cell));
        Message::ReadResult { ticket: attempt_id, account, cell }
    }

    /// Prewrites an account. Returns the reason if the prewrite is rejected.
    fn prewrite(&mut self, account: Account, lock: Lock, context: &mut Context<'_>) -> Option<AbortReason> {
        let start = lock.start;
        if let Some(row) = self.store.row(account) {
            match &row.lock {
                Some(held) if held.start == start => return None,
                Some(_) => return Some(LockConflict),
                None if row.rolled_back.contains(&start) => return Some(RolledBackByReader),
                None if row.versions.last().is_some_and(|it| it.at >= start) => return Some(WriteConflict),
                None => {}
            }
        }
        let holds = balance(&lock.cell, self.opening);
        context.report_fact(Fact::Locks { account, what: Arc::clone(&lock.what), start, holds });
        self.lock_acquisition_times.insert(account, context.monotonic_time());
        self.persist(DiskRecord::Lock(account, lock), context);
        None
    }

    /// Replaces the transaction's lock with a write record, and returns whether the account is now committed.
    /// On the primary, this is the commit point of the whole transaction.
    fn try_commit(
        &mut self,
        account: Account,
        start: Timestamp,
        at: Timestamp,
        context: &mut Context<'_>,
    ) -> bool {
        let row = self.store.row(account);
        let Some(lock) = row.and_then(|row| row.lock_held_by(start)) else {
            return row.is_some_and(|row| row.commit_timestamp_of(start).is_some());
        };
        context.report_fact(Fact::Commits { account, what: Arc::clone(&lock.what), start, at });
        self.lock_acquisition_times.remove(&account);
        self.persist(DiskRecord::Commit(account, start, at), context);
        true
    }

    /// Determines a transaction's status from its primary. If the lock has expired or never arrived, rolls
    /// the transaction back so that the reader can proceed.
    fn resolve_primary_status(
        &mut self,
        primary: Account,
        start: Timestamp,
        name: &Arc<str>,
        context: &mut Context<'_>,
    ) -> TransactionStatus {
        let row = self.store.row(primary);
        if let Some(at) = row.and_then(|row| row.commit_timestamp_of(start)) {
            context.rule("status", || {
                format!(
                    "finds a write record at timestamp {at} on the primary of transaction {name}",
                    name = transaction_name(name)
                )
            });
            return Committed(at);
        }
        let since = self.lock_acquisition_times.get(&primary).copied().unwrap_or(self.started_at);
        let waited = context.monotonic_time().since(since);
        let is_locked = row.is_some_and(|row| row.lock_held_by(start).is_some());
        if is_locked && waited < context.settings().lock_ttl {
            context.rule("status", || {
                let waited = sim::Span::millis(waited.0 / 1_000_000);
                format!(
                    "keeps the primary lock of transaction {name} on account “{primary}” because the lock \
                 is only {waited} old",
                    name = transaction_name(name)
                )
            });
            return StillRunning;
        }
        let forgets = context.settings().potholes.no_rollback_record;
        context.rule("status", || {
            let record =
                if forgets { "but leaves no rollback record" } else { "and leaves a rollback record" };
            let state = match is_locked {
                true => format!("has expired after {}", waited.rounded()),
                false => "is missing".to_owned(),
            };
            format!(
                "rolls back transaction {name} for a blocked reader, because its primary lock on account \
                 “{primary}” {state}, {record}",
                name = transaction_name(name)
            )
        });
        context.concerns(&(start, name, primary));
        self.roll_back(primary, start, name, context);
        RolledBack
    }

    /// Removes the transaction's lock, and leaves a rollback record that rejects a prewrite still in flight.
    fn roll_back(&mut self, account: Account, start: Timestamp, name: &Arc<str>, context: &mut Context<'_>) {
        let remember = !context.settings().potholes.no_rollback_record;
        let row = self.store.row(account);
        let is_held = row.is_some_and(|row| row.lock_held_by(start).is_some());
        let is_over =
            row.is_some_and(|it| it.rolled_back.contains(&start) || it.commit_timestamp_of(start).is_some());
        if is_held || !is_over {
            context.rule("rollback", || {
                let record = if remember { "and leaves" } else { "without leaving" };
                format!(
                    "rolls back transaction {name} on account “{account}” {record} a rollback record",
                    name = transaction_name(name)
                )
            });
            context.concerns(&(start, name, account));
        }
        if is_held || remember && !is_over {
            context.report_fact(Fact::RollsBack { account, what: Arc::clone(name), start });
            self.persist(DiskRecord::RollBack { account, start, remember }, context);
        }
        // Keep the age of a lock that belongs to another transaction.
        if is_held {
            self.lock_acquisition_times.remove(&account);
        }
    }
}
