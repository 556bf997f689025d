//! A participant (shard): stores accounts and seats, and applies each step and compensation at most once.
//!
//! Messages can be delayed, duplicated or reordered, so each request carries an idempotency key, which is
//! logged in the same record as its effect. A request with a known key is not applied again, and its result
//! is resent. A compensation with nothing to undo is logged too, because its step may still be in flight and
//! must then be rejected.

use super::StepOutcome::{Rejected, Succeeded};
use super::log::ParticipantStateChange::{self, Balance, Seats};
use super::message::describe_rejection;
use super::order::SagaStep::{BookSeat, ChargeBuyer, PaySeller};
use super::outbox::Outbox;
use super::settings::Potholes;
use super::{Context, Event, Fact, IdempotencyKey, LogRecord, Message, OrderId, OutboxMessage};
use super::{OutboxPayload, Purchase, SagaLog, StepOutcome, TheatreShow, Timer};
use crate::bank::RejectionReason::{Cancelled, NotEnough, SoldOut};
use crate::bank::{Account, AccountPlacement, Coins};
use sim::prelude::*;

#[derive(Clone, Debug, Serialize)]
pub struct Shard {
    id: ActorId,
    placement: AccountPlacement,
    /// How many theatre shows there are across all participants, and how many seats each show starts with.
    theatre_shows_and_seats: (u8, u64),
    outbox: Outbox,
}

impl Shard {
    /// Starts or recovers a participant from its log.
    pub fn start(log: &SagaLog, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        context.assert_or_abort(!recovery.corrupt, || "a log record is corrupt".to_owned());
        let (settings, id) = (context.settings(), context.me());
        let (placement, shows) = (settings.account_placement(), (settings.shows, settings.seats));
        context.report_fact(Fact::ParticipantStarted { records: log.records().len() });
        if recovery.starts > 0 {
            context.rule("recover", || match log.keys.keys().next_back() {
                Some(key) => format!("finds no step in its log beyond {}", key.describe()),
                None => "finds no step in its log".to_owned(),
            });
        }
        Self { id, placement, theatre_shows_and_seats: shows, outbox: Outbox::new(log, context) }
    }

    pub fn outbox(&self) -> &Outbox {
        &self.outbox
    }

    pub fn log(&self) -> &SagaLog {
        self.outbox.log()
    }

    /// The balance of each account that this participant stores, including the seller's account if it has that one.
    pub fn balances(&self) -> impl Iterator<Item = (Account, Coins)> {
        balances(self.id, &self.placement, self.log())
    }

    /// The number of free seats for each theatre show whose seats this participant sells.
    pub fn free_seats(&self) -> impl Iterator<Item = (TheatreShow, u64)> {
        free_seats(self.id, &self.placement, self.theatre_shows_and_seats, self.log())
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => match message {
                Message::Do { key, item, settled } => self.on_step_request(from, key, item, settled, context),
                Message::Ack { key } => self.outbox.on_acknowledged(key, context),
                Message::ReadBalances { client, number } => {
                    context.send(
                        from,
                        Message::Balances { client, number, balances: self.balances().collect() },
                    );
                }
                _ => {}
            },
            Event::Timer(Timer::Relay) => self.outbox.on_resend_timer(context),
            Event::Synced(sync) => self.outbox.on_synced(sync),
            _ => {}
        }
    }

    fn on_step_request(
        &mut self,
        from: ActorId,
        key: IdempotencyKey,
        item: Purchase,
        low_water_mark: OrderId,
        context: &mut Context<'_>,
    ) {
        if key.order < self.log().settled {
            return context.rule("deduplicate", || {
                format!("ignores a stale message for the finished order {}", key.order)
            });
        }
        let Potholes { no_idempotency_keys, compensate_without_key, forgets_compensation, .. } =
            context.settings().potholes;
        let ignores_key = no_idempotency_keys || (compensate_without_key && key.undo);
        if !ignores_key && self.log().keys.contains_key(&key) {
            context.report_fact(Fact::Duplicate { key });
            context.rule("deduplicate", || {
                let step = key.describe();
                format!("finds the idempotency key of {step} in its log, so it does not apply it again")
            });
            context.concerns(&key.order);
            return self.outbox.resend_now(key, context);
        }
        context.rule("deduplicate", || match self.log().keys.contains_key(&key) {
            true => format!(
                "handles {} again, although its idempotency key is already in the log",
                key.describe()
            ),
            false => format!("has not seen the idempotency key of {} before", key.describe()),
        });
        context.concerns(&key.order);
        let (outcome, change) = self.evaluate_step(key, item, context);
        let parcel = OutboxMessage { to: from, what: OutboxPayload::Came(outcome) };
        if forgets_compensation && key.undo && change.is_none() {
            context.rule("undo", || {
                format!(
                    "receives {} before it has applied the step to be compensated, and reports success \
                     without recording the idempotency key",
                    key.describe()
                )
            });
            context.concerns(&key.order);
            return context.send(from, Message::Came { key, outcome });
        }
        if change.is_some() || outcome != Succeeded {
            context.rule(if key.undo { "undo" } else { "step" }, || describe_result(key, outcome, change));
            context.concerns(&key.order);
        }
        let record = LogRecord::Step { key, outcome, change, settled: low_water_mark };
        self.outbox.commit_with_message(record, Some((key, parcel)), context);
        match outcome {
            Succeeded if change.is_some() => {
                let times = self.log().times_step_applied(key.order, key.step, key.undo);
                context.report_fact(Fact::Applied { key, item, times });
            }
            Succeeded => context.report_fact(Fact::EmptyCompensation { key }),
            Rejected(reason) => context.report_fact(Fact::Refused { key, reason }),
        }
    }

    /// Computes the result of a step or compensation and the state change that it makes, without applying it.
    fn evaluate_step(
        &self,
        key: IdempotencyKey,
        item: Purchase,
        context: &mut Context<'_>,
    ) -> (StepOutcome, Option<ParticipantStateChange>) {
        if !key.undo && self.log().keys.contains_key(&IdempotencyKey { undo: true, ..key }) {
            return (Rejected(Cancelled), None);
        }
        if key.undo && self.log().times_step_applied(key.order, key.step, false) == 0 {
            context.rule("undo", || {
                format!("receives {}, but the step that it compensates has not been applied", key.describe())
            });
            context.concerns(&key.order);
            return (Succeeded, None);
        }
        let Purchase { show, account, price } = item;
        let balance = |account| self.log().balance(account, self.placement.opening);
        let seats = || self.log().free_seats(show, self.theatre_shows_and_seats.1);
        let change = match (key.step, key.undo) {
            (ChargeBuyer, false) if balance(account) < price => return (Rejected(NotEnough(account)), None),
            (ChargeBuyer, false) => Balance(account, balance(account) - price),
            (ChargeBuyer, true) => Balance(account, balance(account) + price),
            (BookSeat, false) if seats() == 0 => return (Rejected(SoldOut(show.name())), None),
            (BookSeat, false) => Seats(show, seats() - 1),
            (BookSeat, true) => Seats(show, seats() + 1),
            (PaySeller, false) => Balance(Account::SELLER, balance(Account::SELLER) + price),
            (PaySeller, true) => Balance(Account::SELLER, balance(Account::SELLER) - price),
        };
        (Succeeded, Some(change))
    }
}

/// Describes how a participant handled the step or compensation `key`, as a phrase without a subject, such as "rejects the charge
/// for order 3 because …".
fn describe_result(
    key: IdempotencyKey,
    outcome: StepOutcome,
    change: Option<ParticipantStateChange>,
) -> String {
    let step = key.describe();
    match (outcome, change) {
        (Rejected(reason), _) => format!("rejects {step} because {}", describe_rejection(reason)),
        (_, Some(Balance(account, coins))) => {
            format!("applies {step}, which leaves {coins} in account “{account}”")
        }
        (_, Some(Seats(show, seats))) => {
            format!("applies {step}, which leaves {} for “{show}”", pluralize(seats, "free seat"))
        }
        (_, None) => format!("records {step}"),
    }
}

/// The balance of each of a participant's accounts, according to its log.
pub(super) fn balances<'a>(
    shard: ActorId,
    placement: &AccountPlacement,
    log: &'a SagaLog,
) -> impl Iterator<Item = (Account, Coins)> + use<'a> {
    let opening = placement.opening;
    let till = (placement.shard_of(Account::SELLER) == shard).then_some(Account::SELLER);
    placement.accounts_on(shard).chain(till).map(move |account| (account, log.balance(account, opening)))
}

/// The number of free seats for each show that `shard` sells, according to its `log`. There are `shows` shows in all, and each
/// starts with `initial_seats` seats.
pub(super) fn free_seats<'a>(
    shard: ActorId,
    placement: &AccountPlacement,
    (shows, initial_seats): (u8, u64),
    log: &'a SagaLog,
) -> impl Iterator<Item = (TheatreShow, u64)> + use<'a> {
    let placement = *placement;
    let here = (0..shows).map(TheatreShow).filter(move |show| show.selling_shard(&placement) == shard);
    here.map(move |show| (show, log.free_seats(show, initial_seats)))
}

#[cfg(test)]
impl Shard {
    /// Builds a participant with this log, without sending anything.
    pub(super) fn from_log(id: ActorId, settings: &super::settings::Settings, log: &SagaLog) -> Self {
        let theatre_shows_and_seats = (settings.shows, settings.seats);
        let placement = settings.account_placement();
        Self { id, placement, theatre_shows_and_seats, outbox: Outbox::from_log(log) }
    }
}
