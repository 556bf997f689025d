//! The durable state: the orchestrator's saga log, the participants' idempotency keys and balances, and each
//! node's outbox.
//!
//! Each entry is one local transaction. It holds both a state change and the message that the change causes,
//! so a crash can never preserve one without the other.

use self::ParticipantStateChange::{Balance, Seats};
use super::order::SagaStep::{BookSeat, ChargeBuyer};
use super::{IdempotencyKey, OrderId, Purchase, SagaStep, StepOutcome, TheatreShow};
use crate::bank::response::RejectionReason;
use crate::bank::{Account, Coins, Fold};
use sim::prelude::*;
use std::fmt;

/// An outbox message, which is resent until it is known to have arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct OutboxMessage {
    pub to: ActorId,
    pub what: OutboxPayload,
}

/// The payload of an outbox message. The [`IdempotencyKey`] stored with it identifies the step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum OutboxPayload {
    /// The orchestrator's request to apply a step or compensation.
    Do(Purchase),
    /// A participant's reply to the orchestrator, with the outcome of a step or compensation.
    Came(StepOutcome),
}

/// The progress of an open order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum OrderStage {
    /// The orchestrator has requested this step and is waiting for its result.
    Doing(SagaStep),
    /// The order failed for the given reason, and the orchestrator is waiting for this step to be compensated. After a timeout,
    /// the step may never have run. Earlier steps are compensated next, in reverse order.
    Undoing(SagaStep, RejectionReason),
}

impl OrderStage {
    /// The idempotency key of the step or compensation that an order in this stage is waiting for.
    pub(super) fn pending_step_idempotency_key(self, order: OrderId) -> IdempotencyKey {
        match self {
            OrderStage::Doing(step) => IdempotencyKey { order, step, undo: false },
            OrderStage::Undoing(step, _) => IdempotencyKey { order, step, undo: true },
        }
    }
}

/// The final outcome of an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum OrderOutcome {
    /// Every step was applied.
    Completed,
    /// The order failed, and every applied step was compensated.
    Undone(RejectionReason),
}

impl OrderOutcome {
    pub fn label(self) -> &'static str {
        if self == OrderOutcome::Completed { "done" } else { "rolled-back" }
    }
}

/// The state change that a step makes at a participant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ParticipantStateChange {
    /// An account's new balance.
    Balance(Account, Coins),
    /// A show's new number of free seats.
    Seats(TheatreShow, u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum LogRecord {
    /// The orchestrator accepted an order for request `number` from `client`.
    Begin { order: OrderId, client: ActorId, number: u64, item: Purchase },
    /// An order advanced to another stage.
    Move { order: OrderId, stage: OrderStage },
    /// An order finished.
    End { order: OrderId, ending: OrderOutcome },
    /// A participant applied or rejected the saga step or compensation identified by `key`. `change` is the new balance or seat
    /// count, if one changed.
    Step {
        key: IdempotencyKey,
        outcome: StepOutcome,
        change: Option<ParticipantStateChange>,
        /// The orchestrator's low-water mark. All orders with lower IDs have finished, so their idempotency keys can be
        /// discarded.
        settled: OrderId,
    },
    /// An outbox message was acknowledged. This record needs no disk sync, because losing it only causes a resend.
    Arrived(IdempotencyKey),
}

/// A log record and the outbox message that it causes, written in one local transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct AtomicLogWrite {
    pub record: LogRecord,
    /// The message to add to the outbox in the same write as `record`, if any, with its idempotency key.
    pub parcel: Option<(IdempotencyKey, OutboxMessage)>,
}

impl LogRecord {
    pub fn order_id(&self) -> OrderId {
        use LogRecord::*;
        match self {
            Begin { order, .. } | Move { order, .. } | End { order, .. } => *order,
            Step { key, .. } | Arrived(key) => key.order,
        }
    }
}

impl fmt::Display for LogRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LogRecord::Begin { order, .. } => write!(f, "begin {order}"),
            LogRecord::Move { order, stage } => write!(f, "{}", stage.pending_step_idempotency_key(*order)),
            LogRecord::End { order, ending } => write!(f, "{} {order}", ending.label()),
            LogRecord::Step { key, outcome: StepOutcome::Succeeded, .. } => write!(f, "{key}"),
            LogRecord::Step { key, outcome: StepOutcome::Rejected(_), .. } => write!(f, "reject {key}"),
            LogRecord::Arrived(key) => write!(f, "sent {key}"),
        }
    }
}

/// An unfinished order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct OpenOrder {
    pub client: ActorId,
    /// The client's request number.
    pub number: u64,
    /// What the client is buying.
    pub item: Purchase,
    pub stage: OrderStage,
}

/// A client's latest request and its outcome, which the orchestrator uses to deduplicate retries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ClientSession {
    /// The client's request number.
    pub number: u64,
    /// The outcome, or `None` while the order is open.
    pub ending: Option<OrderOutcome>,
}

/// A participant's record of a step or compensation that it has handled. It is stored under the idempotency key, so that
/// duplicates can be recognized.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct StepResult {
    pub outcome: StepOutcome,
    /// How many times the step changed a balance or seat count. It is normally 1, or 0 if the step was rejected or there was
    /// nothing to compensate. More than 1 means that a duplicate was wrongly applied.
    pub times: u32,
}

/// A node's log records, and the state derived from them.
#[derive(Clone, Debug, Default, Serialize)]
pub struct SagaLog {
    records: ChunkedVec<LogRecord>,
    /// The highest order ID that the orchestrator has assigned.
    pub begun: u64,
    /// The unfinished orders.
    pub open: SortedMap<OrderId, OpenOrder>,
    /// The orchestrator's session for each client.
    pub sessions: SortedMap<ActorId, ClientSession>,
    /// The result of each step and compensation that this participant has handled, by idempotency key.
    pub keys: SortedMap<IdempotencyKey, StepResult>,
    balances: SortedMap<Account, Coins>,
    free_seats_by_show: SortedMap<TheatreShow, u64>,
    /// The number of seats that this participant has sold to old orders, whose entries have been discarded from `keys`.
    pub sold: u64,
    /// The order ID below which this participant knows that all orders have finished (its low-water mark).
    pub settled: OrderId,
    /// The messages that have not been acknowledged yet.
    pub outbox: SortedMap<IdempotencyKey, OutboxMessage>,
}

impl Fold for SagaLog {
    type Record = AtomicLogWrite;

    fn written(&self) -> u64 {
        self.records.len()
    }

    fn apply(&mut self, entry: &AtomicLogWrite) {
        self.records.push(entry.record);
        match entry.record {
            LogRecord::Begin { order, client, number, item } => {
                self.begun = self.begun.max(order.0);
                self.sessions.insert(client, ClientSession { number, ending: None });
                let stage = OrderStage::Doing(ChargeBuyer);
                self.open.insert(order, OpenOrder { client, number, item, stage });
            }
            // Any message for the previous stage has either arrived or become obsolete.
            LogRecord::Move { order, stage } => {
                self.clear_order_messages(order);
                if let Some(open) = self.open.get_mut(&order) {
                    open.stage = stage;
                }
            }
            LogRecord::End { order, ending } => {
                self.clear_order_messages(order);
                if let Some(open) = self.open.remove(&order)
                    && let Some(session) = self.sessions.get_mut(&open.client)
                    && session.number == open.number
                {
                    session.ending = Some(ending);
                }
            }
            LogRecord::Step { key, outcome, change, settled } => {
                let mark = self.keys.entry(key).or_insert(StepResult { outcome, times: 0 });
                mark.outcome = outcome;
                mark.times += u32::from(change.is_some());
                match change {
                    Some(Balance(account, coins)) => _ = self.balances.insert(account, coins),
                    Some(Seats(show, seats)) => _ = self.free_seats_by_show.insert(show, seats),
                    None => {}
                }
                self.discard_idempotency_keys_before(settled);
            }
            LogRecord::Arrived(key) => drop(self.outbox.remove(&key)),
        }
        self.outbox.extend(entry.parcel);
    }
}

impl SagaLog {
    fn clear_order_messages(&mut self, order: OrderId) {
        self.outbox.retain(|key, _| key.order != order);
    }

    /// Discards the keys of the orders before `settled`. Those orders have finished, so a late message for
    /// one can be rejected by its order ID alone.
    fn discard_idempotency_keys_before(&mut self, settled: OrderId) {
        if settled <= self.settled {
            return;
        }
        self.settled = settled;
        let was_applied = |order, undo| self.times_step_applied(order, BookSeat, undo) > 0;
        let is_sold = |order| order < settled && was_applied(order, false) && !was_applied(order, true);
        let bookings = self.keys.keys().filter(|key| key.step == BookSeat && !key.undo);
        self.sold += bookings.filter(|key| is_sold(key.order)).count() as u64;
        self.keys.retain(|key, _| key.order >= settled);
    }

    pub fn balance(&self, account: Account, initial_balance: Coins) -> Coins {
        let initial_balance = if account == Account::SELLER { Coins(0) } else { initial_balance };
        self.balances.get(&account).copied().unwrap_or(initial_balance)
    }

    pub fn free_seats(&self, show: TheatreShow, initial_seats: u64) -> u64 {
        self.free_seats_by_show.get(&show).copied().unwrap_or(initial_seats)
    }

    /// The current balance of each account that a saga step has changed. Other accounts still have their initial balance and are
    /// omitted.
    pub fn changed_balances(&self) -> impl Iterator<Item = (Account, Coins)> {
        self.balances.iter().map(|(account, coins)| (*account, *coins))
    }

    /// How many times this participant has applied `step` of `order`, or that step's compensation if `is_compensation` is set.
    /// Only applications that changed a balance or seat count are counted.
    pub fn times_step_applied(&self, order: OrderId, step: SagaStep, is_compensation: bool) -> u32 {
        self.keys.get(&IdempotencyKey { order, step, undo: is_compensation }).map_or(0, |mark| mark.times)
    }

    pub fn records(&self) -> &ChunkedVec<LogRecord> {
        &self.records
    }
}
