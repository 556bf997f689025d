//! The lab's metadata: its description, commands, tolerated faults, guarantees and layout.

use super::{FRONT_END_NODE, Invariant, OverloadGuardKind, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "resilience",
    title: "Retries and overload",
    subtitle: "backoff, circuit breakers, load shedding",
    family: "resilience",
    source: "Bronson, Aghayev, Charapko and Zhu, “Metastable Failures in Distributed Systems”, HotOS 2021; Beyer, Jones, \
             Petoff and Murphy (editors), “Site Reliability Engineering”, 2016, chapters 21 and 22; Dean and Barroso, “The \
             Tail at Scale”, CACM 56(2), 2013; Brooker, “Exponential Backoff and Jitter”, 2015",
    summary: "Devices call a front end, which calls services, which read from a store on a cache miss. Naive \
         retries can turn a brief outage into a metastable failure. Retry budgets, backoff with jitter, \
         circuit breakers, deadlines and load shedding, as in gRPC and Envoy, keep the outage brief.",
    revision: 4,
    lesson: "retries-that-kill",
    model: "",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request("get", "get c1 milk", "One of the client's devices requests an item."),
    CommandSpec::request(
        "surge",
        "surge c1 4x 2s",
        "Multiplies the request rate of the client's devices for the given time.",
    ),
    CommandSpec::operator("flush", "flush n2", "Empties the service's cache."),
];

/// Returns the kinds of fault that the lab claims to tolerate, which are also the ones injected at random. They are the standard
/// set without disk faults, plus load surges and cache flushes.
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    let commands = [
        FaultClass::Verb { text: "surge c1 16x 2s", stream: 0x47d5_17ff_06f8_4249 },
        FaultClass::Verb { text: "flush {node}", stream: 0x3343_cff5_b19b_be5f },
    ];
    ToleratedFaults::standard().without_disk_faults().with(&commands)
}

/// The guarantees that the lab claims under these settings.
///
/// No goodput is guaranteed during a fault, but a fault must have no lasting effect. Goodput returns within
/// [`Settings::goodput_recovery_time`] after all faults heal, and every client gets a response within
/// [`Settings::max_response_time_after_healing`], provided that there is enough capacity for the load ([`Settings::can_handle_normal_load`]).
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let faults = &fault_model(settings);
    let always = |invariant: Invariant| GuaranteeClaim::always(invariant.name(), faults);
    let mut claims = Vec::new();
    if settings.can_handle_normal_load() {
        claims.push(GuaranteeClaim::liveness(settings.max_response_time_after_healing(), false, faults));
        claims.push(always(Invariant::Goodput));
    }
    claims.extend([Invariant::RetryBudget, Invariant::NoExpiredWork].map(always));
    let has_breakers = settings.guard == OverloadGuardKind::Breaker;
    claims.extend(has_breakers.then(|| always(Invariant::BreakerStaysOpen)));
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if ["progress", Invariant::Goodput.name()].contains(&guarantee) {
        settings.load_relations().to_vec()
    } else {
        Vec::new()
    }
}

/// Returns the kind and icon of each actor, and the links between them: clients call the front end, which calls the services,
/// which call the store.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let (devices, services) = (client_ids(settings.clients), node_ids(2, settings.services));
    let store = [settings.store_node()];
    Roster::default()
        .with_kind("client", ActorIcon::MobileDevice, &devices)
        .with_kind("front end", ActorIcon::Gateway, &[FRONT_END_NODE])
        .with_kind("service", ActorIcon::Cache, &services)
        .with_kind("store", ActorIcon::Database, &store)
        .with_connections(&devices, &[FRONT_END_NODE])
        .with_connections(&[FRONT_END_NODE], &services)
        .with_connections(&services, &store)
}

/// Returns the arrangement of the actors on the canvas: one column each for the clients, the front end, the services and the
/// store, in that order.
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    let (devices, services) = (client_ids(settings.clients), settings.service_ids().collect());
    ClusterLayout::Columns(vec![devices, vec![FRONT_END_NODE], services, vec![settings.store_node()]])
}
