//! The orchestrator: accepts orders, runs their steps in sequence, and compensates them if a step is rejected
//! or the deadline passes (Garcia-Molina and Salem 1987, sections 4 and 5).
//!
//! It uses backward recovery until the seat is booked, and forward recovery after that: the last step cannot
//! be rejected, and is retried until it succeeds. The state of every order, and every pending request, is in
//! its log.

use super::OrderOutcome::{Completed, Undone};
use super::OrderStage::{Doing, Undoing};
use super::StepOutcome::{Rejected, Succeeded};
use super::order::SagaStep::{BookSeat, ChargeBuyer, PaySeller};
use super::outbox::Outbox;
use super::{Context, Event, Fact, IdempotencyKey, LogRecord, Message, OrderId, OrderOutcome, OrderStage};
use super::{OutboxMessage, OutboxPayload, Purchase, SagaLog, StepOutcome, TicketShopRequest, Timer};
use crate::bank::deadline_timer::keys_with_due_deadlines;
use crate::bank::response::total_balance;
use crate::bank::{Account, BankResponse, Coins, DeadlineTimer, RejectionReason};
use sim::prelude::*;

/// The maximum number of unfinished orders. At this limit, the orchestrator drops new purchase requests.
const MAX_OPEN_ORDERS: usize = 100;

/// An audit in progress, with the balances that participants have reported so far.
#[derive(Clone, Debug, Default, Serialize)]
struct PendingAudit {
    request_number: u64,
    balances_by_shard: SortedMap<ActorId, Arc<[(Account, Coins)]>>,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Orchestrator {
    outbox: Outbox,
    /// The deadline of each order that can still be cancelled, on the monotonic clock.
    order_deadlines: SortedMap<OrderId, Time>,
    deadline_timer: DeadlineTimer,
    /// Each client's audit in progress. Audits are not logged, because a retry can simply read again.
    pending_audits: SortedMap<ActorId, PendingAudit>,
    /// The values last reported in a [`Fact::Orders`], kept so that only changes are reported: `(open orders, orders being
    /// compensated, money in transit)`.
    last_reported_open_order_stats: (u64, u64, Coins),
}

impl Orchestrator {
    /// Starts or recovers the orchestrator from its saga log.
    pub fn start(log: &SagaLog, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        context.assert_or_abort(!recovery.corrupt, || "a log record is corrupt".to_owned());
        context.report_fact(Fact::OrchestratorStarted {
            open: log.open.len() as u64,
            records: log.records().len(),
        });
        if !log.open.is_empty() {
            context.rule("recover", || {
                let orders = pluralize(log.open.len() as u64, "open order");
                format!("resumes {orders} from its saga log, with a new deadline")
            });
        }
        for (order, open) in &log.open {
            let key = open.stage.pending_step_idempotency_key(*order);
            if !log.outbox.contains_key(&key) {
                context.rule("recover", || {
                    format!(
                        "goes back to waiting for {}, and has no logged request to resend",
                        key.describe()
                    )
                });
            }
        }
        if recovery.starts > 0 && log.open.is_empty() {
            context.rule("recover", || {
                format!("has no order to resume, and will call the next one order {}", OrderId(log.begun + 1))
            });
        }
        let until = context.monotonic_time() + context.settings().saga_deadline;
        let order_deadlines = log.open.keys().map(|order| (*order, until)).collect();
        let mut orchestrator = Self { outbox: Outbox::new(log, context), order_deadlines, ..Self::default() };
        orchestrator.refresh_open_order_tracking(context);
        orchestrator
    }

    pub fn outbox(&self) -> &Outbox {
        &self.outbox
    }

    pub fn log(&self) -> &SagaLog {
        self.outbox.log()
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => match message {
                Message::Request { number, ask: TicketShopRequest::Buy { show, account }, .. } => {
                    let item = Purchase { show, account, price: context.settings().price };
                    self.on_order(from, number, item, context);
                }
                Message::Request { number, .. } => self.start_balance_audit(from, number, context),
                Message::Came { key, outcome } => {
                    self.on_step_result(key, outcome, context);
                    // Acknowledge only once the result is durable in the saga log, because the participant then stops
                    // resending it.
                    self.outbox.send_when_durable(from, Message::Ack { key }, context);
                }
                Message::Balances { client, number, balances } => {
                    self.on_audit_balances(from, client, number, balances, context)
                }
                _ => {}
            },
            Event::Timer(Timer::Relay) => self.outbox.on_resend_timer(context),
            Event::Timer(Timer::SagaDeadline) => self.on_deadline(context),
            Event::Synced(sync) => self.outbox.on_synced(sync),
            _ => {}
        }
        self.refresh_open_order_tracking(context);
    }

    // --- requests ---

    /// Handles a purchase. The request number serves as an idempotency key, so a retry starts no second
    /// order.
    fn on_order(&mut self, client: ActorId, number: u64, item: Purchase, context: &mut Context<'_>) {
        let session = self.log().sessions.get(&client).copied();
        match session.filter(|session| session.number >= number) {
            Some(session) if session.number > number => context.rule("begin", || {
                format!("ignores request {number} because client {client} has already sent a newer request")
            }),
            Some(session) => {
                context.report_fact(Fact::Recognised { client, number });
                context.rule("begin", || {
                    format!(
                        "finds request {number} from {client} in its saga log, so it starts no second order"
                    )
                });
                if let Some(ending) = session.ending {
                    self.reply_to_client(client, number, ending, context);
                }
            }
            None => match self.rejection_reason(item, context) {
                Some(reason) => self.reply_to_client(client, number, Undone(reason), context),
                // Without a limit, clients that keep giving up and sending new requests would pile up open
                // orders.
                None if self.log().open.len() >= MAX_OPEN_ORDERS => context.rule("begin", || {
                    format!("drops the request because {MAX_OPEN_ORDERS} orders are already open")
                }),
                None => self.begin_order(client, number, item, context),
            },
        }
    }

    fn rejection_reason(&self, item: Purchase, context: &Context<'_>) -> Option<RejectionReason> {
        let settings = context.settings();
        if !settings.account_placement().has_account(item.account) {
            return Some(RejectionReason::NoAccount(item.account));
        }
        (item.show.0 >= settings.shows).then(|| RejectionReason::NoShow(item.show.name()))
    }

    fn begin_order(&mut self, client: ActorId, number: u64, item: Purchase, context: &mut Context<'_>) {
        let order = OrderId(self.log().begun + 1);
        context.report_fact(Fact::Begun { order, client, item });
        context.rule("begin", || {
            format!("logs order {order} for request {number} from {client}, and requests the charge")
        });
        let key = IdempotencyKey { order, step: ChargeBuyer, undo: false };
        self.order_deadlines.insert(order, context.monotonic_time() + context.settings().saga_deadline);
        self.request_step(LogRecord::Begin { order, client, number, item }, key, item, context);
    }

    /// Asks the responsible participant to run the step or compensation `key`. The request goes into the outbox in the same
    /// atomic write as `record`.
    fn request_step(
        &mut self,
        record: LogRecord,
        key: IdempotencyKey,
        item: Purchase,
        context: &mut Context<'_>,
    ) {
        let to = key.step.executing_shard(&item, &context.settings().account_placement());
        let parcel = OutboxMessage { to, what: OutboxPayload::Do(item) };
        self.outbox.commit_with_message(record, Some((key, parcel)), context);
    }

    fn reply_to_client(&self, client: ActorId, number: u64, ending: OrderOutcome, context: &mut Context<'_>) {
        let answer = match ending {
            Completed => BankResponse::Succeeded,
            Undone(reason) => BankResponse::Refused(reason),
        };
        self.outbox.send_when_durable(client, Message::Reply { number, answer }, context);
    }

    // --- steps ---

    /// Advances an order, given the result of its current step.
    fn on_step_result(&mut self, key: IdempotencyKey, outcome: StepOutcome, context: &mut Context<'_>) {
        let stage = self.log().open.get(&key.order).map(|open| open.stage);
        let Some(stage) = stage.filter(|stage| stage.pending_step_idempotency_key(key.order) == key) else {
            return context
                .rule("advance", || format!("is no longer waiting for the result of {}", key.describe()));
        };
        let next_stage = match (stage, outcome) {
            (Doing(ChargeBuyer), Succeeded) => Doing(BookSeat),
            (Doing(BookSeat), Succeeded) => Doing(PaySeller),
            (Doing(PaySeller), Succeeded) => return self.end_order(key.order, Completed, context),
            // Compensations run in reverse order.
            (Doing(BookSeat), Rejected(why)) | (Undoing(BookSeat, why), _) => Undoing(ChargeBuyer, why),
            (Doing(ChargeBuyer), Rejected(why)) | (Undoing(_, why), _) => {
                return self.end_order(key.order, Undone(why), context);
            }
            (Doing(PaySeller), Rejected(reason)) => {
                return context.rule("advance", || {
                    let (step, reason) = (key.describe(), reason.detail());
                    format!("cannot continue because {step} must succeed, but was rejected ({reason})")
                });
            }
        };
        self.enter_stage(key.order, next_stage, context);
    }

    fn enter_stage(&mut self, order: OrderId, stage: OrderStage, context: &mut Context<'_>) {
        let Some(open) = self.log().open.get(&order).copied() else { return };
        let key = stage.pending_step_idempotency_key(order);
        if key.undo || key.step == PaySeller {
            self.order_deadlines.remove(&order);
        }
        context.report_fact(Fact::StepRequested { key });
        match stage {
            Doing(_) => context.rule("advance", || {
                format!("requests {}, because the previous step succeeded", key.describe())
            }),
            Undoing(_, reason) => context.rule("compensate", || {
                format!("requests {}, because the order failed ({})", key.describe(), reason.detail())
            }),
        }
        self.request_step(LogRecord::Move { order, stage }, key, open.item, context);
    }

    fn end_order(&mut self, order: OrderId, ending: OrderOutcome, context: &mut Context<'_>) {
        let Some(open) = self.log().open.get(&order).copied() else { return };
        self.order_deadlines.remove(&order);
        context.report_fact(Fact::Ended { order, item: open.item, ending });
        match ending {
            Completed => context
                .rule("advance", || format!("completes order {order}, because all three steps succeeded")),
            Undone(_) => context.rule("compensate", || {
                format!("reports that order {order} failed, because no step is left to compensate")
            }),
        }
        self.outbox.commit_with_message(LogRecord::End { order, ending }, None, context);
        self.reply_to_client(open.client, open.number, ending, context);
    }

    /// Cancels the overdue orders that can still be compensated. The current step may or may not have run, so
    /// it is compensated anyway. The participant records the compensation in case the step arrives later.
    fn on_deadline(&mut self, context: &mut Context<'_>) {
        self.deadline_timer.mark_fired();
        for order in keys_with_due_deadlines(self.order_deadlines.clone(), context.monotonic_time()) {
            self.order_deadlines.remove(&order);
            let stage = self.log().open.get(&order).map(|open| open.stage);
            if let Some(Doing(step @ (ChargeBuyer | BookSeat))) = stage {
                context.report_fact(Fact::Cancelled { order });
                context.rule("deadline", || {
                    let step = IdempotencyKey { order, step, undo: false }.descriptive_action_name();
                    format!("cancels order {order} without knowing whether the {step} was applied")
                });
                self.enter_stage(order, Undoing(step, RejectionReason::Cancelled), context);
            }
        }
    }

    // --- audits ---

    /// Asks every participant for its balances. They read at different moments, so money in transit can be
    /// missed or counted twice.
    fn start_balance_audit(&mut self, client: ActorId, request_number: u64, context: &mut Context<'_>) {
        let audit = self.pending_audits.entry(client).or_default();
        if request_number < audit.request_number {
            return;
        }
        if request_number > audit.request_number {
            *audit = PendingAudit { request_number, ..PendingAudit::default() };
        }
        let shards = context.settings().account_placement().shards();
        let missing = shards.filter(|shard| !audit.balances_by_shard.contains_key(shard));
        context.broadcast(missing, &Message::ReadBalances { client, number: request_number });
    }

    fn on_audit_balances(
        &mut self,
        from: ActorId,
        client: ActorId,
        number: u64,
        balances: Arc<[(Account, Coins)]>,
        context: &mut Context<'_>,
    ) {
        let audit = self.pending_audits.get_mut(&client);
        let Some(audit) = audit.filter(|audit| audit.request_number == number) else { return };
        audit.balances_by_shard.insert(from, balances);
        let mut shards = context.settings().account_placement().shards();
        if shards.any(|shard| !audit.balances_by_shard.contains_key(&shard)) {
            return;
        }
        let mut all: Vec<_> = audit.balances_by_shard.values().flat_map(|it| it.iter().copied()).collect();
        all.sort_unstable();
        self.pending_audits.remove(&client);
        let total = total_balance(&all);
        context.report_fact(Fact::Audited { client, total });
        context.rule("audit", || {
            format!("adds up balances that were read at different moments, and gets {total}")
        });
        context.send(client, Message::Reply { number, answer: BankResponse::Balances(all.into()) });
    }

    // --- timers and reporting ---

    fn refresh_open_order_tracking(&mut self, context: &mut Context<'_>) {
        self.deadline_timer.set(Timer::SagaDeadline, self.order_deadlines.values().min().copied(), context);
        let open = &self.log().open;
        let undoing = open.values().filter(|open| matches!(open.stage, Undoing(..))).count() as u64;
        let charged = open.values().filter(|open| open.stage != Doing(ChargeBuyer));
        let reported_counts = (open.len() as u64, undoing, charged.map(|open| open.item.price).sum());
        if reported_counts != self.last_reported_open_order_stats {
            self.last_reported_open_order_stats = reported_counts;
            let (open, undoing, on_its_way) = reported_counts;
            context.report_fact(Fact::Orders { open, undoing, on_its_way });
        }
    }
}
