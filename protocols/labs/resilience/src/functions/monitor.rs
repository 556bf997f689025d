//! Checks the invariants incrementally during a run.

use super::message::is_payload_well_formed;
use super::{Actor, Fact, Invariant, OrderId, ServerlessLab, Settings};
use sim::prelude::*;

#[derive(Clone, Debug)]
pub struct Monitor {
    settings: Settings,
    /// The queued orders that have been attempted at least once.
    attempted_orders: SortedSet<OrderId>,
}

impl sim::Monitor<ServerlessLab> for Monitor {
    fn new(settings: &Settings, _: &Parameters) -> Self {
        Self { settings: settings.clone(), attempted_orders: SortedSet::new() }
    }

    fn on_fact(&mut self, _: Time, id: ActorId, fact: &Fact, _: Option<&Actor>, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::Connections { functions, .. } if *functions >= self.settings.max_connections => {
                let sentence = format!(
                    "functions hold all {functions} database connections at {id}, leaving none for other clients"
                );
                report.violation(Invariant::NoConnectionExhaustion, sentence);
                report.concerns(&id);
            }
            Fact::Refuses { whom } if whom.is_client() => {
                let sentence = format!("the database, {id}, has no free connection for {whom}");
                report.violation(Invariant::NoConnectionExhaustion, sentence);
                report.concerns(&(id, whom));
            }
            Fact::Invoked { orders, .. } => {
                for order in orders.iter() {
                    let is_first_attempt = self.attempted_orders.insert(order.id);
                    report.goal_reached_if(!is_first_attempt, Invariant::OrderRunsTwice);
                }
            }
            Fact::Handled { order } => _ = self.attempted_orders.remove(order),
            Fact::DeadLettered { order, word } => self.on_dead_letter(id, *order, word, report),
            Fact::Scales { .. } if let Some(text) = scaling_violation_message(&self.settings, id, fact) => {
                report.violation(Invariant::ScalingTracksLoad, text);
                report.concerns(&id);
            }
            _ => {}
        }
    }
}

impl Monitor {
    fn on_dead_letter(&mut self, node: ActorId, order: OrderId, payload: &str, report: &mut MonitorReport) {
        let was_attempted = self.attempted_orders.remove(&order);
        let is_valid = is_payload_well_formed(payload);
        // Malformed orders share one payload, which would lead the story to another order's request.
        let subjects = (node, order, is_valid.then_some(payload));
        report.violation_if(!was_attempted, Invariant::AttemptBeforeDeadLetter, || {
            let payload = super::fact::item_display_name(payload);
            format!("{node} dead-lettered order {order} ({payload}), which no function had ever attempted")
        });
        report.concerns(&subjects);
        report.goal_reached_if(!is_valid, Invariant::MalformedOrderDeadLettered);
        report.violation_if(is_valid, Invariant::NoValidDeadLetters, || {
            format!("{node} dead-lettered order {order} ({payload}), although the order is valid")
        });
        report.concerns(&subjects);
    }
}

/// Returns a violation message if `sample` is a [`Fact::Scales`] with far too few instances for the load or far too
/// many for its recent peak, and otherwise `None`.
pub(super) fn scaling_violation_message(settings: &Settings, node: ActorId, sample: &Fact) -> Option<String> {
    let Fact::Scales { wanted, load, most: peak } = *sample else { return None };
    let wanted = u64::from(wanted);
    let format_load = |load: u64| format!("{}.{} concurrent requests", load / 100, load % 100 / 10);
    let count = || pluralize(wanted, "instance");
    if wanted * 200 < load && wanted < u64::from(settings.instances) {
        return Some(format!("{node} scaled to only {} despite a load of {}", count(), format_load(load)));
    }
    let is_too_many = wanted > peak * 3 / 2 / settings.target_utilisation + 1;
    is_too_many.then(|| format!("{node} scaled to {} for a peak of only {}", count(), format_load(peak)))
}

#[cfg(test)]
mod tests {
    use super::super::settings::PLATFORM_NODE;
    use super::*;
    use sim::Monitor as _;
    use sim::protocol::MonitorEvent;

    /// Returns the invariants that these facts from the platform violate, in a run without faults.
    fn violations_after(facts: &[Fact]) -> Vec<&'static str> {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let mut monitor = Monitor::new(&Settings::read(&parameters), &parameters);
        let mut report = MonitorReport::default();
        for fact in facts {
            monitor.observe(Time::millis(1), PLATFORM_NODE, &MonitorEvent::Fact(fact), None, &mut report);
        }
        report.all_violations().map(|(place, _)| Invariant::ALL[place].name).collect()
    }

    #[test]
    fn only_attempted_malformed_orders_may_be_dead_lettered() {
        let id = OrderId { number: 1, client: ActorId::client(1) };
        let runs = |word: &str| {
            let order = super::super::message::Order { id, word: word.into() };
            Fact::Invoked { orders: [order].into(), cold: false }
        };
        let aside = |word: &str| Fact::DeadLettered { order: id, word: word.into() };
        assert!(violations_after(&[runs("bad"), aside("bad")]).is_empty());
        assert_eq!(violations_after(&[aside("bad")]), [Invariant::AttemptBeforeDeadLetter.name()]);
        assert_eq!(violations_after(&[runs("milk"), aside("milk")]), [Invariant::NoValidDeadLetters.name()]);
    }

    #[test]
    fn refusing_a_client_a_connection_is_a_violation() {
        assert!(violations_after(&[Fact::Refuses { whom: ActorId::node(3) }]).is_empty());
        assert_eq!(
            violations_after(&[Fact::Refuses { whom: ActorId::client(1) }]),
            [Invariant::NoConnectionExhaustion.name()]
        );
    }

    #[test]
    fn too_few_or_too_many_instances_are_violations() {
        let scales = |wanted, load| violations_after(&[Fact::Scales { wanted, load, most: load }]);
        for (wanted, load) in [(1, 0), (1, 70), (3, 200), (6, 410), (10, 5_000)] {
            assert!(scales(wanted, load).is_empty(), "{wanted} for {load}");
        }
        for (wanted, load) in [(1, 210), (2, 600), (9, 200)] {
            assert_eq!(scales(wanted, load), [Invariant::ScalingTracksLoad.name()], "{wanted} for {load}");
        }
    }
}
