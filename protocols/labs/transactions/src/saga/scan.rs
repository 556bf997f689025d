//! Checks the invariants by scanning the whole cluster, reading the applied steps from the participants'
//! idempotency keys. It is slow, and independent of the monitor, which is tested against it.

use super::order::SagaStep::{BookSeat, ChargeBuyer};
use super::outbox::orchestrator_low_water_mark;
use super::{Actor, Invariant, OrderId, SAGA_STEPS, Saga, SagaLog, Settings, shard};
use crate::bank::{Coins, describe_overdraft};
use sim::prelude::*;

/// The cluster's totals of money and seats.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct MoneyAndSeatTotals {
    pub money_in_accounts: Coins,
    /// Money that has been charged but not yet paid or refunded.
    pub money_in_transit: Coins,
    pub free_seats: u64,
    /// Seats that are held by open orders or sold.
    pub taken_seats: u64,
}

pub(super) fn node_logs<'a>(cluster: &'a Cluster<'_, Saga>) -> Vec<(ActorId, &'a SagaLog)> {
    let logs = crate::bank::views_and_metrics::node_logs(cluster, Actor::log_and_durable_count);
    logs.map(|(node, log, _)| (node, log)).collect()
}

pub(super) type LogsByNode<'a> = [(ActorId, &'a SagaLog)];

/// For each order whose idempotency keys are still in `logs`, whether each of its steps (charge, book, pay) has been applied and
/// not compensated.
pub(super) fn uncompensated_steps_by_order(logs: &LogsByNode<'_>) -> SortedMap<OrderId, [bool; 3]> {
    let orders = SortedSet::from_iter(logs.iter().flat_map(|(_, log)| log.keys.keys()).map(|key| key.order));
    let ran = |order, step, undo| logs.iter().any(|(_, log)| log.times_step_applied(order, step, undo) > 0);
    let is_in_effect = |order, step| ran(order, step, false) && !ran(order, step, true);
    orders.into_iter().map(|order| (order, SAGA_STEPS.map(|step| is_in_effect(order, step)))).collect()
}

/// Totals the money and seats over all nodes' logs, including the money in transit and the seats reserved for open orders.
pub(super) fn money_and_seat_totals(cluster: &Cluster<'_, Saga>) -> MoneyAndSeatTotals {
    let (logs, settings) = (node_logs(cluster), cluster.settings);
    let (mut totals, placement) = (MoneyAndSeatTotals::default(), &settings.account_placement());
    for (node, log) in &logs {
        totals.money_in_accounts += shard::balances(*node, placement, log).map(|(_, coins)| coins).sum();
        let seats = shard::free_seats(*node, placement, (settings.shows, settings.seats), log);
        totals.free_seats += seats.map(|(_, seats)| seats).sum::<u64>();
        totals.taken_seats += log.sold;
    }
    let settled = finished_orders_low_water_mark(&logs);
    for (order, [charged, booked, paid]) in uncompensated_steps_by_order(&logs) {
        if order >= settled && charged && !paid {
            totals.money_in_transit += settings.price;
        }
        totals.taken_seats += u64::from(booked);
    }
    totals
}

/// Returns an order ID below which all orders have finished (a low-water mark). It is the highest such ID that any of the `logs`
/// shows.
fn finished_orders_low_water_mark(logs: &LogsByNode<'_>) -> OrderId {
    let marks = logs.iter().map(|(node, log)| match *node == Settings::ORCHESTRATOR {
        true => orchestrator_low_water_mark(log),
        false => log.settled,
    });
    marks.max().unwrap_or_default()
}

/// Returns the invariants that the cluster's current state violates, each with an explanation. The totals of money and seats are
/// not checked while a node is down, because the writes that it lost are known only once it restarts.
pub(super) fn find_violations(cluster: &Cluster<'_, Saga>) -> Vec<(Invariant, String)> {
    let (logs, settings) = (node_logs(cluster), cluster.settings);
    let mut violations = Vec::new();
    for (node, log) in &logs {
        for (key, mark) in log.keys.iter().filter(|(_, mark)| mark.times > 1) {
            let (step, times) = (key.describe(), super::monitor::format_repeat_count(mark.times));
            let sentence = format!("participant {node} applied {step} {times}");
            violations.push((Invariant::Idempotence, sentence));
        }
        let balances = shard::balances(*node, &settings.account_placement(), log);
        for (account, coins) in balances.filter(|(_, coins)| *coins < Coins(0)) {
            violations.push((Invariant::NoOverdraft, describe_overdraft(*node, account, coins)));
        }
    }
    if cluster.actors.iter().any(|(_, actor, _)| actor.is_none()) {
        return violations;
    }
    let MoneyAndSeatTotals { money_in_accounts, money_in_transit, free_seats, taken_seats } =
        money_and_seat_totals(cluster);
    if money_in_accounts + money_in_transit != settings.account_placement().total_money() {
        let sentence = format!(
            "the money in accounts ({money_in_accounts}) and in transit ({money_in_transit}) does not add up to the initial total"
        );
        violations.push((Invariant::Conservation, sentence));
    }
    if free_seats + taken_seats != u64::from(settings.shows) * settings.seats {
        let sentence = format!(
            "the free seats ({free_seats}) and taken seats ({taken_seats}) do not add up to the initial total"
        );
        violations.push((Invariant::Conservation, sentence));
    }
    let settled = finished_orders_low_water_mark(&logs);
    let steps = uncompensated_steps_by_order(&logs);
    for (order, in_effect) in steps.into_iter().filter(|(order, _)| *order < settled) {
        // Some participants may have discarded a finished order's keys, so judge only the steps that are
        // still recorded.
        let paid_for_nothing = in_effect == [false, false, true];
        let known = |step| logs.iter().any(|(_, log)| log.times_step_applied(order, step, false) > 0);
        if paid_for_nothing && known(ChargeBuyer) && known(BookSeat) {
            let sentence =
                format!("the seller was paid for order {order}, although its other steps were compensated");
            violations.push((Invariant::Atomic, sentence));
        }
    }
    violations
}

#[cfg(test)]
mod tests {
    use super::super::log::{AtomicLogWrite, LogRecord, ParticipantStateChange};
    use super::super::message::StepOutcome;
    use super::super::order::{IdempotencyKey, SagaStep};
    use super::super::shard::Shard;
    use super::*;
    use crate::bank::{Account, Fold};
    use sim::{Parameters, Time};

    /// Scans a cluster in which order 1 is over and these steps of it each left `balance` in an account. Returns whether the
    /// scan reports `invariant`.
    fn finds(invariant: Invariant, steps: &[(SagaStep, bool)], balance: i64) -> bool {
        let settings = &Settings::of(&Parameters::defaults(Settings::PARAMETERS));
        let (mut log, mut other_log) = (SagaLog::default(), SagaLog::default());
        for &(step, undo) in steps {
            let key = IdempotencyKey { order: OrderId(1), step, undo };
            let change = Some(ParticipantStateChange::Balance(Account(0), Coins(balance)));
            let record =
                LogRecord::Step { key, outcome: StepOutcome::Succeeded, change, settled: OrderId(0) };
            log.apply(&AtomicLogWrite { record, parcel: None });
        }
        other_log.settled = OrderId(2);
        let (n2, n3) = (ActorId::node(2), ActorId::node(3));
        let shard = |id, log| Actor::Shard(Box::new(Shard::from_log(id, settings, log)));
        let (one, other) = (shard(n2, &log), shard(n3, &other_log));
        let actors = vec![(n2, Some(&one), &log), (n3, Some(&other), &other_log)];
        let cluster = Cluster { now: Time::ZERO, settings, actors, clocks: Vec::new(), backlog: Vec::new() };
        find_violations(&cluster).iter().any(|(found, _)| found.name() == invariant.name())
    }

    #[test]
    fn an_overdrawn_account_is_found() {
        assert!(!finds(Invariant::NoOverdraft, &[(SagaStep::ChargeBuyer, false)], 0));
        assert!(finds(Invariant::NoOverdraft, &[(SagaStep::ChargeBuyer, false)], -1));
    }

    #[test]
    fn an_order_that_is_both_paid_and_compensated_is_found() {
        let done = SAGA_STEPS.map(|step| (step, false));
        assert!(!finds(Invariant::Atomic, &done, 0));
        assert!(finds(
            Invariant::Atomic,
            &[&done[..], &[(SagaStep::BookSeat, true), (SagaStep::ChargeBuyer, true)]].concat(),
            0
        ));
    }
}
