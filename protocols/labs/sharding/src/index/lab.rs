//! The lab's metadata: its description, commands, tolerated faults and guarantees.

use super::{Invariant, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "index",
    title: "Metadata service outages",
    subtitle: "thundering herd: S3 2017, DynamoDB 2015",
    family: "sharding",
    source: "Amazon Web Services, “Summary of the Amazon S3 Service Disruption in the Northern Virginia (US-EAST-1) \
             Region”, 28 February 2017, and “Summary of the Amazon DynamoDB Service Disruption and Related Impacts in the \
             US-East Region”, 20 September 2015",
    summary: "Storage servers depend on a metadata service, the index, either to renew their leases or to \
         serve each request. Restarting every index server at once takes the whole system down, as in \
         the 2017 Amazon S3 outage. Retries without backoff cause a thundering herd that keeps the index \
         overloaded, much as in the 2015 DynamoDB outage.",
    revision: 5,
    lesson: "everyone-asks",
    model: "",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request("get", "get c1", "The client sends a request to a random storage server."),
    CommandSpec::operator(
        "planned-restart",
        "planned-restart n2",
        "The operator console restarts the given index server. Use n1, the console itself, to restart \
         all of them.",
    ),
];

/// Declares each node's kind and connections for the app to show: clients call storage servers, storage servers call index
/// servers, and the console restarts index servers.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let (index, storage) =
        (node_ids(2, settings.index_servers), node_ids(2 + settings.index_servers, settings.storage_servers));
    Roster::default()
        .with_kind("operator console", ActorIcon::Controller, &[Settings::CONSOLE_NODE])
        .with_kind("index server", ActorIcon::Index, &index)
        .with_kind("storage server", ActorIcon::Database, &storage)
        .with_group("metadata service", &index)
        .with_connections(&client_ids(settings.clients), &storage)
        .with_connections(&storage, &index)
        .with_connections(&index, &[Settings::CONSOLE_NODE])
}

/// The fault classes that the lab tolerates and that chaos mode injects.
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    use FaultClass::{ClockStep, FailingDisk, FullDisk, SlowNode, Verb};
    ToleratedFaults::standard()
        .without(&[SlowNode, ClockStep, FailingDisk, FullDisk])
        .with_max_drift_ppb(50_000_000)
        .with(&[Verb { text: "planned-restart {node}", stream: 0x4b4f_dca4_5c93_b3cc }])
}

/// The guarantees that the lab claims under these settings.
///
/// Progress is guaranteed only if the index has enough spare capacity, both for normal lease renewals and for the retries during
/// an outage ([`Settings::can_guarantee_progress`]).
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let faults = &fault_model(settings);
    let always = |invariant: Invariant| GuaranteeClaim::always(invariant.name(), faults);
    let mut claims = vec![always(Invariant::RollingRestart)];
    // With the index on the request path there are no leases to judge.
    if !settings.on_path {
        claims.push(always(Invariant::ValidLease));
    }
    if settings.can_guarantee_progress() {
        claims.push(GuaranteeClaim::liveness(settings.max_recovery_time(), false, faults));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" { settings.progress_relations() } else { Vec::new() }
}
