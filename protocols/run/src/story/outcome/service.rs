//! The second half of the verdict: whether the system is answering now, and whom it is failing.

use super::Observed;
use super::episode::Episode;
use super::impact::{Impact, Trouble, clients_of};
use super::requests::{Baseline, RequestStatus, ended, is_refused, sent_by, waited};
use super::wording::format_wait;
use crate::story::serialize_actors;
use crate::verdict::outage::is_read;
use serde::Serialize;
use sim::ids::ActorId;
use sim::kit::join_as_prose_list;
use sim::time::{Span, Time};
use sim::trace::timeline_data::OperationRecord;

/// Only this many of the latest requests are examined.
const MAX_RECENT_REQUESTS: usize = 1_000;
/// While a fault lasts, a failed request counts against the system for this long, even if its client has other keys served.
const MEMORY: Span = Span::secs(2);
/// A recovery is news for this long.
const NEWS: Span = Span::secs(10);
/// With more clients than this, the summary only counts them.
const MAX_NAMED_CLIENTS: usize = 3;

/// How well the system is answering, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ServiceState {
    /// No request has been answered since the fault, and none is overdue.
    Untested,
    /// Requests are answered as they are without the fault.
    Answering,
    /// The same, shortly after a disruption.
    Recovered,
    /// Requests are answered, but late.
    Slow,
    /// Some clients' requests are overdue or failing, or a part of the data is unavailable.
    Partial,
    /// Every client's are.
    Unavailable,
}

/// Whether the system is answering at one moment.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Service {
    /// How well it is answering.
    pub state: ServiceState,
    /// The clients that it is failing or slowing down.
    #[serde(serialize_with = "serialize_actors")]
    pub clients: Vec<ActorId>,
    /// A few words, such as "c1 cannot write".
    pub summary: String,
}

/// The latest requests, each with the harm that it has come to.
struct Recent<'a> {
    requests: Vec<(&'a OperationRecord, Option<Trouble>)>,
    /// Those that were served in the usual time, newest first.
    served: Vec<&'a OperationRecord>,
    healed: Option<Time>,
    now: Time,
}

impl Service {
    pub(super) fn after_faults(
        observed: &Observed<'_>,
        baseline: &Baseline,
        episode: &Episode<'_>,
        impact: &Impact,
    ) -> Self {
        let now = observed.now;
        let all = sent_by(observed.trace, now);
        let latest = &all[all.len().saturating_sub(MAX_RECENT_REQUESTS)..];
        let since_fault = latest.iter().filter(|request| ended(request, impact.from).is_none());
        let trouble = |request| impact.excess.trouble(baseline, request, now);
        let is_served = |request: &&OperationRecord| {
            let is_answered = matches!(
                baseline.status(request, now),
                RequestStatus::Prompt | RequestStatus::Refused | RequestStatus::Slow
            );
            is_answered && !is_refused(request)
        };
        let recent = Recent {
            requests: since_fault.clone().map(|request| (request, trouble(request))).collect(),
            served: since_fault.rev().filter(is_served).collect(),
            healed: episode.healed.map(|(_, at)| at),
            now,
        };

        let everyone = clients_of(latest.iter());
        let failing = recent.failing(&everyone);

        // Clients that are all stuck on one shard would look like a total outage.
        if let Some(part) = observed.unavailable {
            let state =
                if part.count < part.total { ServiceState::Partial } else { ServiceState::Unavailable };
            let clients = failing.map(|service| service.clients).unwrap_or_default();
            return Self { state, clients, summary: format!("{part} unavailable") };
        }
        failing.or_else(|| recent.slow(&everyone)).unwrap_or_else(|| recent.working(impact))
    }
}

impl Recent<'_> {
    fn failing(&self, everyone: &[ActorId]) -> Option<Service> {
        let failed = self.requests.iter().filter(|(_, trouble)| *trouble > Some(Trouble::Slow));
        let failed = Vec::from_iter(failed.filter(|(request, _)| !self.is_superseded(request)));
        let worst = failed.iter().filter_map(|(_, trouble)| *trouble).max()?;
        let clients = clients_of(failed.iter().map(|(request, _)| *request));

        // What has been served in the meantime shows how far the outage reaches.
        let first_failure = |client: ActorId| {
            failed.iter().find(|(request, _)| request.client == client).map(|(request, _)| request.id)
        };
        let mut meanwhile = self
            .served
            .iter()
            .filter(|request| first_failure(request.client).is_some_and(|first| first < request.id));
        let only_writes = failed.iter().all(|(request, _)| !is_read(request))
            && meanwhile.clone().next().is_some()
            && meanwhile.clone().all(|request| is_read(request));
        let is_partial = !only_writes && meanwhile.next().is_some();

        let who = name_clients(&clients, everyone);
        let gets = if clients.len() == 1 { "gets" } else { "get" };
        let summary = match worst {
            _ if only_writes => format!("{who} cannot write"),
            Trouble::Refused if is_partial => format!("{who} {gets} some refusals"),
            Trouble::Refused => format!("{who} {gets} refusals"),
            _ if is_partial => format!("{who} {gets} only some answers"),
            _ => format!("{who} {gets} no answer"),
        };
        let is_total = clients.len() == everyone.len() && !is_partial && !only_writes;
        let state = if is_total { ServiceState::Unavailable } else { ServiceState::Partial };
        Some(Service { state, clients, summary })
    }

    /// Whether later requests show that the failure of `request` is over.
    fn is_superseded(&self, request: &OperationRecord) -> bool {
        let Some(end) = ended(request, self.now) else { return false };
        let mut later = self.served.iter().take_while(|other| other.invoked >= end);
        let is_healed = self.healed.is_some();
        let is_served_since =
            |other: &&OperationRecord| other.client == request.client && other.completed >= Some(end);
        if is_healed && self.served.iter().any(is_served_since) {
            return true;
        }
        if !later.clone().any(|other| other.client == request.client) {
            // A client that has nothing more to ask is not failed by a fault that has ended.
            let is_last = self
                .requests
                .iter()
                .all(|(other, _)| other.client != request.client || other.id <= request.id);
            return is_last && is_healed;
        }

        let is_old = self.now.since(end) > MEMORY.max(waited(request, self.now) * 2);
        is_old || later.any(|other| other.key == request.key && is_read(other) == is_read(request))
    }

    /// Reports the clients whose last two responses were both late.
    fn slow(&self, everyone: &[ActorId]) -> Option<Service> {
        let is_slow = |client: &ActorId| {
            let own = self.requests.iter().rev().filter(|(request, _)| request.client == *client);
            let answered = own.filter(|(request, _)| ended(request, self.now).is_some());
            answered.take(2).filter(|(_, trouble)| *trouble == Some(Trouble::Slow)).count() == 2
        };
        let clients = Vec::from_iter(everyone.iter().copied().filter(is_slow));

        let summary = match clients.len() {
            0 => return None,
            count if count == everyone.len() => "Answering slowly".to_owned(),
            _ => format!("Slow for {}", name_clients(&clients, everyone)),
        };
        Some(Service { state: ServiceState::Slow, clients, summary })
    }

    fn working(&self, impact: &Impact) -> Service {
        let has_answers = self
            .requests
            .iter()
            .any(|(request, _)| request.answered_by.is_some() && ended(request, self.now).is_some());
        let (state, summary) = match &impact.disruption {
            _ if self.served.is_empty() && !has_answers => {
                (ServiceState::Untested, "No answers yet".to_owned())
            }
            Some(disruption) if self.now.since(disruption.until) < NEWS => {
                let length = format_wait(disruption.until.since(disruption.from));
                (ServiceState::Recovered, format!("Back to normal after {length}"))
            }
            _ => (ServiceState::Answering, "Answering".to_owned()),
        };
        Service { state, clients: Vec::new(), summary }
    }
}

fn name_clients(clients: &[ActorId], everyone: &[ActorId]) -> String {
    match clients.len() {
        count if count > 2 && count == everyone.len() => format!("All {count} clients"),
        ..=MAX_NAMED_CLIENTS => join_as_prose_list(clients),
        count => format!("{count} of {} clients", everyone.len()),
    }
}
