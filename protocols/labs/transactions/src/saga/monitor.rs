//! Checks the invariants incrementally as events occur.
//!
//! [`Monitor`] keeps its own ledger: how often each step and compensation of each order was applied, and each
//! participant's total money and free seats. Any money missing from the accounts must belong to an open
//! order.

use super::Invariant::*;
use super::order::SagaStep::{BookSeat, ChargeBuyer, PaySeller};
use super::shard::{balances, free_seats};
use super::{Actor, Fact, IdempotencyKey, Invariant, OrderId, OrderOutcome, Purchase};
use super::{SAGA_STEPS, Saga, SagaLog, SagaStep, Settings, Shard};
use crate::bank::refusals::RefusalLedger;
use crate::bank::{AccountPlacement, ClientFact, Coins, describe_overdraft, describe_wrong_total};
use crate::collections::keys_where;
use sim::kit::monitor::ClusterHealth;
use sim::prelude::*;
use sim::protocol::MonitorEvent;

/// What the monitor knows about an order.
#[derive(Clone, Debug)]
struct TrackedOrder {
    purchase: Purchase,
    /// The client that placed the order, and its request number.
    request: Option<(ActorId, u64)>,
    /// When the orchestrator accepted the order.
    accepted_at: Time,
    outcome: Option<OrderOutcome>,
    /// How many times each step and each compensation has been applied. The key's `bool` is true for the compensation.
    forward_and_compensation_counts: SortedMap<(SagaStep, bool), u32>,
}

impl TrackedOrder {
    fn new(purchase: Purchase, accepted_at: Time) -> Self {
        Self {
            purchase,
            request: None,
            accepted_at,
            outcome: None,
            forward_and_compensation_counts: SortedMap::new(),
        }
    }

    /// Records that a step or compensation has been applied `apply_count` times. Reports a violation if that is more than once,
    /// or if it contradicts the outcome of a finished order.
    fn record_step(&mut self, key: IdempotencyKey, apply_count: u32, report: &mut MonitorReport) {
        self.forward_and_compensation_counts.insert((key.step, key.undo), apply_count);
        report.violation_if(apply_count > 1, Idempotence, || {
            format!("{} was applied {}", key.describe(), format_repeat_count(apply_count))
        });
        report.concerns(&key.order);
        report.violation_if(!self.steps_agree_with_outcome(), Atomic, || {
            format!("{} was applied after the order had finished", key.describe())
        });
        report.concerns(&key.order);
    }

    fn was_step_applied(&self, step: SagaStep, is_compensation: bool) -> bool {
        self.forward_and_compensation_counts.get(&(step, is_compensation)).is_some_and(|times| *times > 0)
    }

    /// Whether the step has been applied and not compensated.
    fn is_step_in_effect(&self, step: SagaStep) -> bool {
        self.was_step_applied(step, false) && !self.was_step_applied(step, true)
    }

    /// The money that this order has charged but not yet paid or refunded.
    fn money_in_transit(&self) -> Coins {
        let is_held = self.is_step_in_effect(ChargeBuyer) && !self.was_step_applied(PaySeller, false);
        if self.outcome.is_none() && is_held { self.purchase.price } else { Coins(0) }
    }

    /// Whether the order occupies a seat, either held while it is open or sold once it completes.
    fn occupies_seat(&self) -> bool {
        self.is_step_in_effect(BookSeat) && !matches!(self.outcome, Some(OrderOutcome::Undone(_)))
    }

    /// Whether the steps in effect match the order's outcome: all if it completed, none if it was rolled
    /// back.
    fn steps_agree_with_outcome(&self) -> bool {
        let in_effect = SAGA_STEPS.map(|step| self.is_step_in_effect(step));
        match self.outcome {
            None => true,
            Some(OrderOutcome::Completed) => in_effect == [true; 3],
            Some(OrderOutcome::Undone(_)) => in_effect == [false; 3],
        }
    }

    fn check_outcome(&self, order: OrderId, report: &mut MonitorReport) {
        report.violation_if(!self.steps_agree_with_outcome(), Atomic, || {
            describe_order_atomicity_violation(order, self)
        });
        report.concerns(&order);
    }
}

/// A participant's total money and free seats.
#[derive(Clone, Copy, Debug, Default)]
struct ShardHoldings {
    coins: Coins,
    free_seats: u64,
}

/// How often the monitor checks for orders that have been open too long, even if no trace event prompts it.
const DEADLINE_CHECK_INTERVAL: Span = Span::millis(250);

#[derive(Clone, Debug, Default)]
pub struct Monitor {
    placement: AccountPlacement,
    /// How long an order may stay open after all faults have healed.
    max_order_duration: Span,
    health: ClusterHealth,
    /// When the monitor last checked for orders that have been open too long.
    deadlines_checked_at: Time,
    /// The open orders and the most recently finished ones.
    orders: Arc<SortedMap<OrderId, TrackedOrder>>,
    /// The number of seats sold to finished orders that have been evicted from `orders`. They still count towards the total of
    /// seats.
    seats_sold_by_evicted_orders: u64,
    total_seats: u64,
    shard_totals: SortedMap<ActorId, ShardHoldings>,
    refusals: RefusalLedger<OrderId>,
    /// How many records each node has written.
    log_record_count_by_node: SortedMap<ActorId, u64>,
}

/// The maximum number of finished orders that the monitor retains, to check that nothing more happens to
/// them.
const MAX_RETAINED_ORDERS: usize = 64;

impl sim::Monitor<Saga> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        let placement = settings.account_placement();
        let (log, shows) = (SagaLog::default(), (settings.shows, settings.seats));
        let opened = |node| ShardHoldings {
            coins: balances(node, &placement, &log).map(|(_, coins)| coins).sum(),
            free_seats: free_seats(node, &placement, shows, &log).map(|(_, seats)| seats).sum(),
        };
        Self {
            placement,
            max_order_duration: settings.max_order_duration(),

            total_seats: u64::from(settings.shows) * settings.seats,
            shard_totals: placement.shards().map(|shard| (shard, opened(shard))).collect(),
            ..Self::default()
        }
    }

    fn observe(
        &mut self,
        at: Time,
        actor: ActorId,
        happening: &MonitorEvent<'_, Saga>,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        self.health.observe(at, happening, report);
        match happening {
            MonitorEvent::Fact(fact @ Fact::Client(_)) => Invariant::report_coverage(fact, report),
            MonitorEvent::Fact(fact) => {
                self.track_order_event(at, fact, report);
                if let Some(Actor::Shard(shard)) = state {
                    self.check_shard_balances(actor, shard, order_changed_by(fact), report);
                }
                self.check_conservation(at, fact, report);
            }

            MonitorEvent::Started => self.on_node_started(actor, state, report),
            _ => {}
        }
        if let MonitorEvent::Fact(fact) = happening
            && let Some((client, id)) = self.track_refusals(actor, fact, state)
        {
            let sentence =
                format!("order {id} completed, but client {client} was told that its request failed");
            report.violation(Atomic, sentence);
            report.concerns(&(id, client));
        }
        if let Some((log, _)) = state.and_then(Actor::log_and_durable_count) {
            self.log_record_count_by_node.insert(actor, log.records().len());
        }
    }

    fn due(&self) -> Option<Time> {
        self.health.healthy_since().map(|_| self.deadlines_checked_at + DEADLINE_CHECK_INTERVAL)
    }

    fn on_due(&mut self, at: Time, report: &mut MonitorReport) {
        self.check_deadlines(at, report);
    }
}

impl Monitor {
    fn track_order_event(&mut self, at: Time, fact: &Fact, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::Begun { order, item, .. } => {
                Arc::make_mut(&mut self.orders).insert(*order, TrackedOrder::new(*item, at));
            }
            Fact::Applied { key, item, times } => {
                let orders = Arc::make_mut(&mut self.orders);
                let tracked = orders.entry(key.order).or_insert_with(|| TrackedOrder::new(*item, at));
                tracked.record_step(*key, *times, report);
            }
            Fact::Ended { order, ending, .. } => self.on_order_ended(*order, *ending, report),
            Fact::Audited { total, .. } if *total < self.placement.total_money() => {
                report.goal_reached(AuditMissesMoneyInTransit)
            }
            _ => {}
        }
    }

    /// Follows each request to its outcomes. Returns the client and order if `fact` shows that a refused request completed.
    fn track_refusals(
        &mut self,
        actor: ActorId,
        fact: &Fact,
        state: Option<&Actor>,
    ) -> Option<(ActorId, OrderId)> {
        match (fact, state) {
            (Fact::Begun { order, client, .. }, Some(Actor::Orchestrator(orchestrator))) => {
                let number = orchestrator.log().open.get(order)?.number;
                Arc::make_mut(&mut self.orders).get_mut(order)?.request = Some((*client, number));
                None
            }
            (Fact::Ended { order, ending: OrderOutcome::Completed, .. }, _) => {
                let (client, number) = self.orders.get(order)?.request?;
                self.refusals.record_commit(client, number, *order).then_some((client, *order))
            }
            (Fact::Client(ClientFact::ResponseReceived { .. }), Some(Actor::Client(client))) => {
                Some((actor, self.refusals.record_refusal(actor, client.memory.last_refused.as_ref()?)?))
            }
            _ => None,
        }
    }

    fn on_order_ended(&mut self, order: OrderId, ending: OrderOutcome, report: &mut MonitorReport) {
        let orders = Arc::make_mut(&mut self.orders);
        let Some(tracked) = orders.get_mut(&order) else { return };
        tracked.outcome = Some(ending);
        tracked.check_outcome(order, report);
        let has_steps = !tracked.forward_and_compensation_counts.is_empty();
        match ending {
            OrderOutcome::Completed => report.goal_reached(OrderCompleted),
            OrderOutcome::Undone(_) => report.goal_reached_if(has_steps, OrderCompensated),
        }
        // Stop tracking the oldest finished orders, but keep counting their seats as sold.
        let finished = keys_where(orders, |tracked| tracked.outcome.is_some());
        let oldest = finished.iter().take(finished.len().saturating_sub(MAX_RETAINED_ORDERS));
        let removed = oldest.filter_map(|order| orders.remove(order));
        self.seats_sold_by_evicted_orders += removed.filter(TrackedOrder::occupies_seat).count() as u64;
    }

    /// Brings the monitor's records in line with the log that `node` recovered at startup. A crash may have lost a participant's
    /// latest saga steps, or the orchestrator's latest orders.
    fn on_node_started(&mut self, node: ActorId, state: Option<&Actor>, report: &mut MonitorReport) {
        let Some((log, _)) = state.and_then(Actor::log_and_durable_count) else { return };
        let written = self.log_record_count_by_node.get(&node).copied().unwrap_or(0);
        report.goal_reached_if(log.records().len() < written, UnsyncedLogRecordLost);
        let orders = Arc::make_mut(&mut self.orders);
        match state {
            Some(Actor::Shard(shard)) => {
                for (order, tracked) in orders.iter_mut().filter(|(order, _)| **order >= log.settled) {
                    for ((step, undo), times) in &mut tracked.forward_and_compensation_counts {
                        if step.executing_shard(&tracked.purchase, &self.placement) == node {
                            *times = log.times_step_applied(*order, *step, *undo);
                        }
                    }
                    tracked.check_outcome(*order, report);
                }
                self.check_shard_balances(node, shard, None, report);
            }
            // An order whose begin record was lost counts as never accepted, unless one of its steps was
            // applied.
            _ => orders.retain(|order, it| {
                it.outcome.is_some()
                    || log.open.contains_key(order)
                    || !it.forward_and_compensation_counts.is_empty()
            }),
        }
    }

    /// Reports a violation for each of the participant's accounts that is overdrawn. Also records its total money and free seats,
    /// for the check that both are conserved. `cause` is the order whose step has just been applied, if any.
    fn check_shard_balances(
        &mut self,
        node: ActorId,
        shard: &Shard,
        cause: Option<OrderId>,
        report: &mut MonitorReport,
    ) {
        for (account, coins) in shard.balances().filter(|(_, coins)| *coins < Coins(0)) {
            report.violation(NoOverdraft, describe_overdraft(node, account, coins));
            report.concerns(&(cause, node, account));
        }
        let coins = shard.balances().map(|(_, coins)| coins).sum();
        let free_seats = shard.free_seats().map(|(_, seats)| seats).sum();
        self.shard_totals.insert(node, ShardHoldings { coins, free_seats });
    }

    fn check_conservation(&mut self, at: Time, fact: &Fact, report: &mut MonitorReport) {
        let occasion = || match fact {
            Fact::Applied { key, times: 2.., .. } => format!(" once {} has been repeated", key.describe()),
            Fact::Applied { key, .. } => format!(" once {} has been applied", key.describe()),
            Fact::Ended { order, .. } => format!(" once order {order} has ended"),
            _ => String::new(),
        };
        let in_accounts: Coins = self.shard_totals.values().map(|held| held.coins).sum();
        let on_its_way: Coins = self.orders.values().map(TrackedOrder::money_in_transit).sum();
        let total = self.placement.total_money();
        report.violation_if(in_accounts + on_its_way != total, Conservation, || {
            format!("{}{}", describe_wrong_total(in_accounts, on_its_way, total), occasion())
        });
        report.concerns(&order_changed_by(fact));
        let free: u64 = self.shard_totals.values().map(|held| held.free_seats).sum();
        let taken = self.seats_sold_by_evicted_orders
            + self.orders.values().filter(|it| it.occupies_seat()).count() as u64;
        let (seats, all) = (free + taken, self.total_seats);
        report.violation_if(seats != all, Conservation, || {
            format!(
                "the seat count is {seats} instead of {all} ({free} free, {taken} held or sold){}",
                occasion()
            )
        });
        report.concerns(&order_changed_by(fact));
        self.check_deadlines(at, report);
    }

    /// Reports a violation for each order that has been open for longer than `max_order_duration`. Only the time since the last
    /// fault healed counts.
    fn check_deadlines(&mut self, at: Time, report: &mut MonitorReport) {
        self.deadlines_checked_at = at;
        let Some(healthy_since) = self.health.healthy_since() else { return };
        for (order, tracked) in self.orders.iter().filter(|(_, tracked)| tracked.outcome.is_none()) {
            let since = tracked.accepted_at;
            let is_late = at > healthy_since.max(since) + self.max_order_duration;
            report.violation_if(is_late, Termination, || {
                format!(
                    "order {order} was accepted at {since} and is still open, although all faults have healed"
                )
            });
            report.concerns(order);
        }
    }
}

/// The order that `fact` applies a step to or ends, if any.
fn order_changed_by(fact: &Fact) -> Option<OrderId> {
    match fact {
        Fact::Applied { key, .. } => Some(key.order),
        Fact::Ended { order, .. } => Some(*order),
        _ => None,
    }
}

/// A count of two or more as an adverb: "twice", "3 times".
pub(super) fn format_repeat_count(times: u32) -> String {
    if times == 2 { "twice".to_owned() } else { format!("{times} times") }
}

fn describe_order_atomicity_violation(order: OrderId, tracked: &TrackedOrder) -> String {
    let is_completed = tracked.outcome == Some(OrderOutcome::Completed);
    let wrong_steps = SAGA_STEPS.into_iter().filter(|step| tracked.is_step_in_effect(*step) != is_completed);
    let clauses = wrong_steps.map(|step| {
        let key = IdempotencyKey { order, step, undo: false };
        match (tracked.was_step_applied(step, false), tracked.was_step_applied(step, true)) {
            (true, false) => format!("its {} is still in effect", key.descriptive_action_name()),
            (true, true) => format!("its {} was compensated", key.descriptive_action_name()),
            (false, _) => format!("its {} is not in effect", key.descriptive_action_name()),
        }
    });
    let how = if is_completed { "completed" } else { "rolled back" };
    format!("order {order} was reported as {how}, but {}", join_as_prose_list(clauses))
}

#[cfg(test)]
mod tests {
    use super::super::log::{AtomicLogWrite, LogRecord, ParticipantStateChange};
    use super::super::message::StepOutcome;
    use super::super::order::TheatreShow;
    use super::*;
    use crate::bank::RejectionReason;
    use crate::bank::{Account, Fold, violated_invariant_names};
    use sim::Monitor as _;

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);
    const ITEM: Purchase = Purchase { show: TheatreShow(0), account: Account(0), price: Coins(15) };
    const ORDER: OrderId = OrderId(1);

    fn new_monitor() -> Monitor {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        Monitor::new(&Settings::of(&parameters), &parameters)
    }

    /// A monitor during a fault, when no deadline applies.
    fn watch() -> Monitor {
        Monitor { health: ClusterHealth::FAULTY, ..new_monitor() }
    }

    /// Feeds the monitor these facts, one second apart, adjusting the totals to match. Returns the violated
    /// invariants.
    fn after(watch: &mut Monitor, facts: &[Fact]) -> Vec<&'static str> {
        let mut report = MonitorReport::default();
        for (second, fact) in (1..).zip(facts) {
            if let Fact::Applied { key, .. } = fact {
                let held = watch.shard_totals.get_mut(&N2).unwrap();
                match key.short_action_name() {
                    "charge" => held.coins = held.coins - ITEM.price,
                    "refund" | "pay" => held.coins += ITEM.price,
                    "book" => held.free_seats -= 1,
                    _ => held.free_seats += 1,
                }
            }
            watch.observe(Time::millis(second * 1_000), N1, &MonitorEvent::Fact(fact), None, &mut report);
        }
        violated_invariant_names(&report, Invariant::ALL)
    }

    fn begun() -> Fact {
        Fact::Begun { order: ORDER, client: ActorId::client(1), item: ITEM }
    }

    fn did(step: SagaStep, undo: bool, times: u32) -> Fact {
        Fact::Applied { key: IdempotencyKey { order: ORDER, step, undo }, item: ITEM, times }
    }

    fn ended(ending: OrderOutcome) -> Fact {
        Fact::Ended { order: ORDER, item: ITEM, ending }
    }

    const UNDONE: OrderOutcome = OrderOutcome::Undone(RejectionReason::Cancelled);

    #[test]
    fn an_order_ends_all_done_or_all_undone() {
        let (charge, book, pay) = (
            did(SagaStep::ChargeBuyer, false, 1),
            did(SagaStep::BookSeat, false, 1),
            did(SagaStep::PaySeller, false, 1),
        );
        let all = [begun(), charge.clone(), book.clone(), pay, ended(OrderOutcome::Completed)];
        assert!(after(&mut watch(), &all).is_empty());
        let undone = [
            begun(),
            charge.clone(),
            book.clone(),
            did(SagaStep::BookSeat, true, 1),
            did(SagaStep::ChargeBuyer, true, 1),
            ended(UNDONE),
        ];
        assert!(after(&mut watch(), &undone).is_empty());
        let half = after(&mut watch(), &[begun(), charge.clone(), book, ended(OrderOutcome::Completed)]);
        assert!(half.contains(&"atomic"), "{half:?}");
        // A step applied after the order finished also violates atomicity, and loses money.
        let late = after(&mut watch(), &[begun(), ended(UNDONE), charge]);
        assert!(late.contains(&"atomic") && late.contains(&"conservation"), "{late:?}");
    }

    #[test]
    fn detects_a_step_applied_twice() {
        let twice = [
            begun(),
            did(SagaStep::ChargeBuyer, false, 1),
            did(SagaStep::ChargeBuyer, true, 1),
            did(SagaStep::ChargeBuyer, true, 2),
        ];
        assert_eq!(after(&mut watch(), &twice), ["conservation", "idempotence"]);
    }

    #[test]
    fn detects_money_or_seats_not_conserved() {
        let mut watch = watch();
        watch.shard_totals.get_mut(&N2).unwrap().coins += Coins(1);
        assert_eq!(after(&mut watch, &[begun()]), ["conservation"]);
        watch.shard_totals.get_mut(&N2).unwrap().coins += Coins(-1);
        assert!(after(&mut watch, &[begun()]).is_empty());
        watch.shard_totals.get_mut(&N2).unwrap().free_seats += 1;
        assert_eq!(after(&mut watch, &[begun()]), ["conservation"]);
    }

    #[test]
    fn deadlines_are_checked_without_faults_or_further_facts() {
        let (mut monitor, mut report) = (new_monitor(), MonitorReport::default());
        assert!(after(&mut monitor, &[begun()]).is_empty());
        let later = Time::millis(20_000);
        assert!(monitor.due().is_some_and(|due| due <= later));
        monitor.on_due(later, &mut report);
        assert_eq!(violated_invariant_names(&report, Invariant::ALL), ["termination"]);
    }

    #[test]
    fn detects_a_stuck_order() {
        let mut watch = watch();
        let mut report = MonitorReport::default();
        assert!(after(&mut watch, &[begun()]).is_empty());
        watch.observe(Time::millis(1_000), N1, &MonitorEvent::Healed, None, &mut report);
        let quiet = |count: usize| vec![Fact::Orders { open: 1, undoing: 0, on_its_way: Coins(0) }; count];
        assert!(after(&mut watch.clone(), &quiet(3)).is_empty());
        assert_eq!(after(&mut watch.clone(), &quiet(8)), ["termination"]);
        watch.observe(Time::millis(1_000), N1, &MonitorEvent::Disturbed, None, &mut report);
        assert!(after(&mut watch, &quiet(8)).is_empty());
    }

    /// Starts the first participant with this step in its log, and returns the violated invariants.
    fn started(
        watch: &mut Monitor,
        key: IdempotencyKey,
        change: ParticipantStateChange,
    ) -> Vec<&'static str> {
        let (mut report, mut log) = (MonitorReport::default(), SagaLog::default());
        let record = LogRecord::Step {
            key,
            outcome: StepOutcome::Succeeded,
            change: Some(change),
            settled: OrderId(0),
        };
        log.apply(&AtomicLogWrite { record, parcel: None });
        let settings = Settings::of(&Parameters::defaults(Settings::PARAMETERS));
        let actor = Actor::Shard(Box::new(Shard::from_log(N2, &settings, &log)));
        watch.observe(Time::millis(9_000), N2, &MonitorEvent::Started, Some(&actor), &mut report);
        violated_invariant_names(&report, Invariant::ALL)
    }

    #[test]
    fn detects_an_overdraft() {
        let key = IdempotencyKey { order: ORDER, step: SagaStep::ChargeBuyer, undo: false };
        assert!(
            started(&mut watch(), key, ParticipantStateChange::Balance(ITEM.account, Coins(0))).is_empty()
        );
        let below = started(&mut watch(), key, ParticipantStateChange::Balance(ITEM.account, Coins(-1)));
        assert_eq!(below, ["no-overdraft"]);
    }

    #[test]
    fn detects_a_step_lost_in_a_crash() {
        let mut watch = watch();
        let (charge, book, pay) = (
            did(SagaStep::ChargeBuyer, false, 1),
            did(SagaStep::BookSeat, false, 1),
            did(SagaStep::PaySeller, false, 1),
        );
        assert!(after(&mut watch, &[begun(), charge, book, pay, ended(OrderOutcome::Completed)]).is_empty());
        // The charge was applied at n2, but n2's recovered log holds only a charge for another order.
        let key = IdempotencyKey { order: OrderId(2), step: SagaStep::ChargeBuyer, undo: false };
        let missed = started(&mut watch, key, ParticipantStateChange::Balance(ITEM.account, Coins(85)));
        assert_eq!(missed, ["atomic"]);
    }
}
