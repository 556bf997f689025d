//! Checks the invariants during a run, using only reported facts.

use super::{Actor, DerivedDataLab, DocumentId, Fact, Invariant, Settings};
use sim::prelude::*;

#[derive(Clone, Debug)]
pub struct Monitor;

impl sim::Monitor<DerivedDataLab> for Monitor {
    fn new(_settings: &Settings, _parameters: &Parameters) -> Self {
        Self
    }

    fn on_fact(
        &mut self,
        _: Time,
        actor: ActorId,
        fact: &Fact,
        _: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        Invariant::report_coverage(fact, report);
        if let Fact::Answered { document, source, .. } = fact {
            check_requested_document(actor, *document, *source, report);
        }
    }
}

/// Checks the response to a client that requested `requested` and received `returned`. One response can violate both invariants.
fn check_requested_document(
    client: ActorId,
    requested: DocumentId,
    returned: DocumentId,
    report: &mut MonitorReport,
) {
    if returned.customer != requested.customer {
        let own = requested.tenant_name();
        let sentence = format!(
            "{client} belongs to the tenant “{own}”, but received the contents of another tenant's document, {returned}"
        );
        report.violation(Invariant::TenantIsolation, sentence);
    }
    report.violation_if(returned.subject != requested.subject, Invariant::ResponseMatchesRequest, || {
        format!("{client} asked for document {requested}, but received the contents of {returned}")
    });
}

#[cfg(test)]
mod tests {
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
            (document(0, 1), &[Invariant::ResponseMatchesRequest]),
            (document(1, 0), &[Invariant::TenantIsolation]),
            (document(1, 1), &[Invariant::TenantIsolation, Invariant::ResponseMatchesRequest]),
        ] {
            let mut report = MonitorReport::default();
            let (text, answer) = ("ask menu".into(), "milk".into());
            let fact =
                Fact::Answered { text, answer, node: ActorId::node(4), document: document(0, 0), source };
            let happening = MonitorEvent::Fact(&fact);
            monitor.observe(Time::ZERO, ActorId::client(1), &happening, None, &mut report);
            let found: Vec<usize> = report.all_violations().map(|(place, _)| place).collect();
            assert_eq!(found, broken.iter().copied().map(Place::place).collect::<Vec<_>>());
        }
    }
}
