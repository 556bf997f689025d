//! Checks the invariants incrementally during a run.

use super::{Actor, Fact, Invariant, OrderId, OrderStep, ScalingLab, Settings};
use crate::outcome_window::SuccessRateWindow;
use sim::kit::monitor::{ClusterHealth, push_bounded};
use sim::prelude::*;
use sim::protocol::MonitorEvent;

/// How many orders the monitor must have counted before it may report that the latency target was missed.
const MIN_LATENCY_SAMPLES: u32 = 10;
/// The number of orders in one throughput sample. To detect a slowdown, the monitor compares how long this many orders take just
/// before and just after a server joins.
const ORDERS_PER_THROUGHPUT_SAMPLE: usize = 16;

#[derive(Clone, Debug, Default)]
pub struct Monitor {
    latency_target: Span,
    max_client_recovery_time: Span,
    health: ClusterHealth,
    /// Whether each recent order met the latency target. Orders that started during a fault, or within `max_client_recovery_time`
    /// of its healing, are not counted.
    latency_target_outcomes: SuccessRateWindow,
    last_added_server: Option<ActorId>,
    /// Maps a number of applied log entries to the first server seen at that point and the checksum of its state. Other servers'
    /// checksums must match it.
    first_checksum_by_log_index: SortedMap<u64, (ActorId, u32)>,
    /// Maps `(reader, customer)` to the sequence number of the customer's newest order that the reader has seen. Both are
    /// clients. It is used to check monotonic reads.
    newest_order_seen_by_reader: SortedMap<(ActorId, ActorId), u64>,
    /// The completion times of the last `ORDERS_PER_THROUGHPUT_SAMPLE` orders, oldest first. It is cleared when a server joins.
    order_completion_times: VecDeque<Time>,
    /// The throughput baseline from before the latest server joined: the time between the first and last of the preceding
    /// `ORDERS_PER_THROUGHPUT_SAMPLE` order completions. It is `None` if there were too few orders, or once it has been compared
    /// with a sample from after the join.
    sample_duration_before_scale_out: Option<Span>,
    /// How far each step of each client's latest order has got. Maps (client, step) to (the order's request number, the number of
    /// items that the step has been applied to).
    order_progress_by_client_step: SortedMap<(ActorId, OrderStep), (u64, u32)>,
    /// Maps each client to `(request number, expected item count)` for its last finished order. The count is the order's quantity
    /// if it completed, and 0 if it was rolled back. For the order to be atomic, each step (such as reserving or charging) must
    /// have been applied to exactly that many items.
    expected_items_by_client: SortedMap<ActorId, (u64, u32)>,
}

impl sim::Monitor<ScalingLab> for Monitor {
    fn new(settings: &Settings, _: &Parameters) -> Self {
        Self {
            latency_target: settings.latency_target(),
            max_client_recovery_time: settings.max_client_recovery_time(),
            ..Self::default()
        }
    }

    fn observe(
        &mut self,
        at: Time,
        actor: ActorId,
        happening: &MonitorEvent<'_, ScalingLab>,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        if self.health.observe(at, happening, report) {
            self.latency_target_outcomes = SuccessRateWindow::default();
            self.order_completion_times.clear();
            self.sample_duration_before_scale_out = None;
        }
        let MonitorEvent::Fact(fact) = happening else { return };
        self.check_fact(at, actor, fact, state, report);
        // Servers announce a checksum only every few entries, which would miss a difference in the last entries of a run.
        if let (Fact::Busy { .. }, Some(Actor::Server(server))) = (fact, state) {
            let checksum = server.shop_state().checksum();
            self.check_replica_checksums_agree(actor, server.applied_index(), checksum, report);
        }
    }

    fn looks_around(&self) -> bool {
        self.health.is_faulty()
    }
}

impl Monitor {
    fn check_fact(
        &mut self,
        at: Time,
        actor: ActorId,
        fact: &Fact,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::Overcharges { client, coins, owed } => {
                let sentence =
                    format!("{actor} charged {client} {coins} coins for an order that costs {owed}");
                report.violation(Invariant::CorrectCharge, sentence);
                report.concerns(&(actor, client, overcharged_order(state, *client, *coins)));
            }
            Fact::Checksum { upto, sum } => self.check_replica_checksums_agree(actor, *upto, *sum, report),
            Fact::StepApplied { client, number, step, pieces, .. } => {
                self.order_progress_by_client_step.insert((*client, *step), (*number, *pieces));
                self.check_atomicity(*client, report);
            }
            Fact::Ends { client, number, pieces, done } => {
                self.expected_items_by_client.insert(*client, (*number, if *done { *pieces } else { 0 }));
                self.check_atomicity(*client, report);
            }
            Fact::Saw { whom, nth } => self.check_monotonic_reads(actor, *whom, *nth, report),
            Fact::Bought { nth, took, partner } => {
                self.check_monotonic_reads(actor, actor, *nth, report);
                self.detect_scale_out_slowdown(at, report);
                if !partner {
                    self.try_record_latency_sample(at, *took, *took <= self.latency_target, report);
                }
            }
            // The latency target never applies to an order that needs the external partner.
            Fact::Refused { took, partner: false } => {
                _ = self.try_record_latency_sample(at, *took, false, report)
            }
            Fact::GaveUp { took, buys: true, partner: false, .. } => {
                let is_counted = self.try_record_latency_sample(at, *took, false, report);
                if is_counted && self.last_added_server.is_some() {
                    let sentence = format!(
                        "once a server had been added, {actor}'s order timed out after {took}, although there were no faults"
                    );
                    report.violation(Invariant::SafeScaleOut, sentence);
                    report.concerns(&(actor, self.last_added_server));
                }
            }
            Fact::Joins { who } => {
                self.last_added_server = Some(*who);
                let times = &self.order_completion_times;
                let window = times.front().zip(times.get(ORDERS_PER_THROUGHPUT_SAMPLE - 1));
                self.sample_duration_before_scale_out = window.map(|(first, last)| last.since(*first));
                self.order_completion_times.clear();
            }
            _ => {}
        }
    }

    /// Reports a violation if `sum`, the checksum of `server`'s state after it applied `entries` log entries, differs from the
    /// first checksum that any server had at that point.
    fn check_replica_checksums_agree(
        &mut self,
        server: ActorId,
        entries: u64,
        sum: u32,
        report: &mut MonitorReport,
    ) {
        let (other, known) = *self.first_checksum_by_log_index.entry(entries).or_insert((server, sum));
        report.violation_if(known != sum, Invariant::ReplicaAgreement, || {
            let entries = pluralize(entries, "log entry");
            format!("{server} and {other} are in different states after applying the same {entries}")
        });
        // The index is not named, because the states may have diverged at any earlier entry.
        report.concerns(&(server, other));
    }

    /// Checks monotonic reads. `client` has just learned that the latest order of `customer` is its `nth`, which is a violation
    /// if `client` already knew of a later one.
    fn check_monotonic_reads(
        &mut self,
        client: ActorId,
        customer: ActorId,
        nth: u64,
        report: &mut MonitorReport,
    ) {
        let known = self.newest_order_seen_by_reader.entry((client, customer)).or_default();
        report.violation_if(nth < *known, Invariant::MonotonicSession, || {
            format!("{client} was told that {customer}'s latest order is order {nth}, although it already knew of order {known}")
        });
        let saw = |nth| Fact::Saw { whom: customer, nth };
        report.concerns(&(client, saw(nth), saw(*known)));
        *known = nth.max(*known);
    }

    /// Checks that every step of a finished order was applied to all its items, or that all steps were rolled back.
    fn check_atomicity(&self, client: ActorId, report: &mut MonitorReport) {
        let Some((number, due)) = self.expected_items_by_client.get(&client).copied() else { return };
        for step in [OrderStep::ReserveItems, OrderStep::ChargeClient, OrderStep::RecordOrder] {
            let applied = match self.order_progress_by_client_step.get(&(client, step)) {
                // The step already belongs to the client's next order.
                Some((of, _)) if *of > number => continue,
                Some((of, pieces)) if *of == number => *pieces,
                _ => 0,
            };
            report.violation_if(applied != due, Invariant::OrderAtomicity, || {
                let (step, applied) = (step.action_name(false), pluralize(applied.into(), "item"));
                format!("{client}'s order {number} has finished, but its “{step}” step was applied to {applied} instead of {due}")
            });
            report.concerns(&OrderId { client, number });
        }
    }

    /// Records whether an order that ended at `at` met the latency target (`met_target`), and reports a violation if most recent
    /// orders missed it. Returns false, recording nothing, if the order overlapped a fault or the recovery period after one.
    fn try_record_latency_sample(
        &mut self,
        at: Time,
        latency: Span,
        met_target: bool,
        report: &mut MonitorReport,
    ) -> bool {
        let Some(since) = self.health.healthy_since() else { return false };
        // At the start of a run there is nothing to recover from.
        let due = if since == Time::ZERO { since } else { since + self.max_client_recovery_time };
        if due + latency > at {
            return false;
        }
        self.latency_target_outcomes.record(met_target);
        if self.latency_target_outcomes.is_success_rate_below(50, MIN_LATENCY_SAMPLES) {
            let (orders, limit) = (self.latency_target_outcomes.describe_successes(), self.latency_target);
            let sentence = format!("{orders} orders completed within {limit}, although there were no faults");
            report.violation(Invariant::LatencyTarget, sentence);
        }
        true
    }

    fn detect_scale_out_slowdown(&mut self, at: Time, report: &mut MonitorReport) {
        push_bounded(&mut self.order_completion_times, at, ORDERS_PER_THROUGHPUT_SAMPLE);
        if self.order_completion_times.len() == ORDERS_PER_THROUGHPUT_SAMPLE
            && let Some(before) = self.sample_duration_before_scale_out.take()
            && self.order_completion_times.front().is_some_and(|first| at.since(*first) > before)
        {
            report.goal_reached(Invariant::AddingServerLowersThroughput);
        }
    }
}

/// The order for which the node with this `state` has just charged `client` these `coins`. Its text, which identifies the
/// client's request, is known only if the node also records orders.
fn overcharged_order(
    state: Option<&Actor>,
    client: ActorId,
    coins: u64,
) -> Option<(OrderId, Option<String>)> {
    let shop = state?.shop_state()?;
    // A server that is catching up may have applied a later order in the same batch.
    let number = shop.progress_of(client, OrderStep::ChargeClient).filter(|it| it.coins == coins)?.number;
    Some((OrderId { client, number }, shop.latest_order(client).map(ToString::to_string)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Monitor as _;

    const C1: ActorId = ActorId::client(1);
    const N3: ActorId = ActorId::node(3);

    /// Returns the invariants that these facts violate.
    fn violations_after(facts: &[Fact]) -> Vec<&'static str> {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let mut monitor = Monitor::new(&Settings::of(&parameters), &parameters);
        let mut report = MonitorReport::default();
        for fact in facts {
            monitor.observe(Time::ZERO, N3, &MonitorEvent::Fact(fact), None, &mut report);
        }
        report.all_violations().map(|(place, _)| Invariant::ALL[place].name).collect()
    }

    #[test]
    fn reading_an_older_order_violates_monotonic_reads() {
        let saw = |nth| Fact::Saw { whom: ActorId::client(2), nth };
        assert!(violations_after(&[saw(0), saw(2), saw(2), saw(5)]).is_empty());
        assert_eq!(violations_after(&[saw(2), saw(1)]), ["monotonic-session"]);
        let done = Fact::Bought { nth: 3, took: Span::ZERO, partner: false };
        assert_eq!(violations_after(&[done, Fact::Saw { whom: N3, nth: 2 }]), ["monotonic-session"]);
    }

    #[test]
    fn a_partially_applied_order_violates_atomicity() {
        let did =
            |step, pieces| Fact::StepApplied { client: C1, number: 4, step, pieces, undone: pieces == 0 };
        let all = [OrderStep::ReserveItems, OrderStep::ChargeClient, OrderStep::RecordOrder]
            .map(|step| did(step, 3));
        let ends = |done| Fact::Ends { client: C1, number: 4, pieces: 3, done };
        assert!(violations_after(&[&all[..], &[ends(true)]].concat()).is_empty());
        assert_eq!(
            violations_after(&[
                did(OrderStep::ReserveItems, 3),
                did(OrderStep::ChargeClient, 0),
                ends(false)
            ]),
            ["order-atomicity"]
        );
        assert_eq!(
            violations_after(&[&all[..], &[ends(true), did(OrderStep::ChargeClient, 0)]].concat()),
            ["order-atomicity"]
        );
        assert!(
            violations_after(&[
                did(OrderStep::ReserveItems, 0),
                did(OrderStep::ChargeClient, 0),
                ends(false)
            ])
            .is_empty()
        );
    }
}
