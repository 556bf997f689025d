//! The transactional outbox: a node logs each outgoing message in the same entry as the state change that
//! caused it, and resends the message until it is acknowledged.
//!
//! A dual write fails in either order. If the node sends first and then crashes, others act on a change that
//! never happened. If it writes first and then crashes, the message is never sent.

use super::OutboxPayload::{Came, Do};
use super::{AtomicLogWrite, Context, IdempotencyKey, LogRecord, Message, OrderId, OutboxMessage};
use super::{SagaLog, Timer};
use crate::bank::deadline_timer::keys_with_due_deadlines;
use crate::bank::{DeadlineTimer, WriteAheadLog};
use sim::prelude::*;

/// A node's transactional outbox. It logs each outgoing message together with the state change that caused it, and resends the
/// message until it is acknowledged.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Outbox {
    wal: WriteAheadLog<SagaLog>,
    /// When each outbox message is next resent, on the monotonic clock.
    resend_time_by_key: SortedMap<IdempotencyKey, Time>,
    resend_timer: DeadlineTimer,
}

impl Outbox {
    /// Starts from a recovered log and resends its outbox messages, which may not have been sent before the
    /// crash.
    pub fn new(log: &SagaLog, context: &mut Context<'_>) -> Self {
        let resend_time_by_key = log.outbox.keys().map(|key| (*key, Time::ZERO)).collect();
        let mut outbox = Self { wal: WriteAheadLog::new(log), resend_time_by_key, ..Self::default() };
        outbox.resend_overdue(context);
        outbox
    }

    /// The whole log, including records that are not yet durable.
    pub fn log(&self) -> &SagaLog {
        self.wal.log()
    }

    pub fn durable_record_count(&self) -> u64 {
        self.wal.durable_record_count()
    }

    pub fn on_synced(&mut self, sync: SyncId) {
        self.wal.on_synced(sync);
    }

    /// Commits a local transaction by writing `record` and the `outgoing` message to the log atomically, and syncing the disk.
    /// The message is sent once the write is durable.
    pub fn commit_with_message(
        &mut self,
        record: LogRecord,
        outgoing: Option<(IdempotencyKey, OutboxMessage)>,
        context: &mut Context<'_>,
    ) {
        if context.settings().potholes.dual_write {
            // The injected bug: the message is not logged. It is sent immediately, and only once.
            if let Some((key, outgoing)) = outgoing {
                context.rule("outbox", || {
                    format!(
                        "sends {} at once, and does not log the message for resending",
                        describe_message(key, outgoing)
                    )
                });
                context.concerns(&(key.order, outgoing.to));
                context.send(outgoing.to, self.build_message(key, outgoing));
            }
            self.wal.append_and_sync(AtomicLogWrite { record, parcel: None }, context);
            return;
        }
        self.wal.append_and_sync(AtomicLogWrite { record, parcel: outgoing }, context);
        if let Some((key, outgoing)) = outgoing {
            context.rule("outbox", || {
                let step = key.describe();
                format!("logs its message about {step} with the change, and sends it once both are durable")
            });
            context.concerns(&(key.order, outgoing.to));
            self.wal.send_when_durable(outgoing.to, self.build_message(key, outgoing), context);
            self.resend_time_by_key
                .insert(key, context.monotonic_time() + context.settings().resend_interval);
        }
        self.arm_resend_timer(context);
    }

    /// Sends a message once, after all disk syncs started so far have completed. The message bypasses the outbox, so it is not
    /// resent.
    pub fn send_when_durable(&self, to: ActorId, message: Message, context: &mut Context<'_>) {
        self.wal.send_when_durable(to, message, context);
    }

    /// Removes an acknowledged message from the outbox.
    pub fn on_acknowledged(&mut self, key: IdempotencyKey, context: &mut Context<'_>) {
        if self.log().outbox.contains_key(&key) {
            let write = AtomicLogWrite { record: LogRecord::Arrived(key), parcel: None };
            self.wal.append_unsynced(write, context);
            self.arm_resend_timer(context);
        }
    }

    /// Resends the outbox message for `key`, if it is still unacknowledged, without waiting for the timer.
    pub fn resend_now(&self, key: IdempotencyKey, context: &mut Context<'_>) {
        if let Some(parcel) = self.log().outbox.get(&key) {
            self.wal.send_when_durable(parcel.to, self.build_message(key, *parcel), context);
        }
    }

    /// Resends the outbox messages whose acknowledgement is overdue.
    pub fn on_resend_timer(&mut self, context: &mut Context<'_>) {
        self.resend_timer.mark_fired();
        self.resend_overdue(context);
    }

    fn resend_overdue(&mut self, context: &mut Context<'_>) {
        let (now, resend) = (context.monotonic_time(), context.settings().resend_interval);
        self.resend_time_by_key.retain(|key, _| self.wal.log().outbox.contains_key(key));
        for key in keys_with_due_deadlines(self.resend_time_by_key.clone(), now) {
            let Some(&message) = self.log().outbox.get(&key) else { continue };
            if key.undo && context.settings().potholes.no_compensation_retry {
                context.rule("relay", || {
                    format!(
                        "does not resend {}, although it is unacknowledged",
                        describe_message(key, message)
                    )
                });
                context.concerns(&(key.order, message.to));
                self.resend_time_by_key.remove(&key);
                continue;
            }
            context.rule("relay", || {
                format!("resends an unacknowledged outbox message about {}", key.describe())
            });
            context.concerns(&(key.order, message.to));
            self.resend_now(key, context);
            self.resend_time_by_key.insert(key, now + resend);
        }
        self.arm_resend_timer(context);
    }

    fn build_message(&self, key: IdempotencyKey, queued: OutboxMessage) -> Message {
        match queued.what {
            Do(item) => Message::Do { key, item, settled: orchestrator_low_water_mark(self.log()) },
            Came(outcome) => Message::Came { key, outcome },
        }
    }

    fn arm_resend_timer(&mut self, context: &mut Context<'_>) {
        self.resend_time_by_key.retain(|key, _| self.wal.log().outbox.contains_key(key));
        self.resend_timer.set(Timer::Relay, self.resend_time_by_key.values().min().copied(), context);
    }
}

/// Names a message and its recipient, such as "the refund request for order 1 to n2".
fn describe_message(key: IdempotencyKey, OutboxMessage { to, what }: OutboxMessage) -> String {
    let kind = if matches!(what, Do(_)) { "request" } else { "result" };
    format!("the {} {kind} for order {} to {to}", key.descriptive_action_name(), key.order)
}

#[cfg(test)]
impl Outbox {
    /// Builds an outbox for this log without sending anything.
    pub(super) fn from_log(log: &SagaLog) -> Self {
        Self { wal: WriteAheadLog::new(log), ..Self::default() }
    }
}

/// The ID of the oldest open order in the orchestrator's `log`, or the next ID to assign if none is open. All orders with lower
/// IDs have finished.
pub(super) fn orchestrator_low_water_mark(log: &SagaLog) -> OrderId {
    log.open.keys().next().copied().unwrap_or(OrderId(log.begun + 1))
}
