//! Checks the invariants during a run, using only reported facts.

use super::{Actor, DerivedDataLab, Fact, Invariant, Settings};
use sim::prelude::*;

/// Checks during a run that every response contains the document that the client requested, from the client's own tenant.
#[derive(Clone, Debug)]
pub struct Monitor;

impl sim::Monitor<DerivedDataLab> for Monitor {
    fn new(_settings: &Settings, _parameters: &Parameters) -> Self {
        Self
    }

    /// Checks that a client received the document that it requested. One response can violate both invariants.
    fn on_fact(&mut self, _: Time, id: ActorId, fact: &Fact, _: Option<&Actor>, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        let Fact::ResponseReceived { document, source, .. } = fact else { return };
        report.violation_if(source.customer != document.customer, Invariant::TenantIsolation, || {
            let own = document.tenant_name();
            format!("{id} belongs to the tenant “{own}”, but received the contents of another tenant's document, {source}")
        });
        report.concerns(&(id, fact));
        report.violation_if(source.subject != document.subject, Invariant::CorrectRetrieval, || {
            format!("{id} asked for document {document}, but received the contents of {source}")
        });
        report.concerns(&(id, fact));
    }
}

#[cfg(test)]
mod tests {
    use super::super::DocumentId;
    use super::*;
    use sim::Monitor as _;
    use sim::protocol::MonitorEvent;
    use sim::protocol::Place;

    #[test]
    fn wrong_document_or_tenant_violates_the_invariants() {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let mut monitor = Monitor::new(&Settings::read(&parameters), &parameters);
        let document = |customer, subject| DocumentId { customer, subject };
        for (source, broken) in [
            (document(0, 0), &[][..]),
            (document(0, 1), &[Invariant::CorrectRetrieval]),
            (document(1, 0), &[Invariant::TenantIsolation]),
            (document(1, 1), &[Invariant::TenantIsolation, Invariant::CorrectRetrieval]),
        ] {
            let mut report = MonitorReport::default();
            let (text, answer) = ("ask menu".into(), "milk".into());
            let fact = Fact::ResponseReceived {
                text,
                answer,
                node: ActorId::node(4),
                document: document(0, 0),
                source,
            };
            let happening = MonitorEvent::Fact(&fact);
            monitor.observe(Time::ZERO, ActorId::client(1), &happening, None, &mut report);
            let found: Vec<usize> = report.all_violations().map(|(place, _)| place).collect();
            assert_eq!(found, broken.iter().copied().map(Place::place).collect::<Vec<_>>());
        }
    }
}
