//! The lab's metadata: its description, commands, tolerated faults, guarantees and layout.

use super::{DATABASE_NODE, Invariant, PLATFORM_NODE, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "functions",
    title: "Serverless functions",
    subtitle: "cold starts, retries and autoscaling",
    family: "resilience",
    source: "AWS Lambda Developer Guide: “Understanding Lambda function scaling”, “How Lambda handles errors and retries with \
             asynchronous invocation”, “Handling errors for an SQS event source”; Kubernetes documentation, “Horizontal Pod \
             Autoscaling”",
    summary: "Like AWS Lambda, the platform starts a new function instance whenever none is free, and retries \
         failed orders from a queue. All instances share one database, which does not scale with them. By \
         default only the failed orders are retried, whereas Lambda with SQS retries the whole batch \
         (queue=sqs).",
    revision: 3,
    lesson: "ten-each",
    model: "kv",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "order",
        "order c1 milk",
        "The client places an order. An item whose name starts with “bad” is malformed, so no function can \
         process it.",
    ),
    CommandSpec::request(
        "find",
        "find c1 [3]",
        "The client looks up one of its orders by number; by default, its latest order.",
    ),
    CommandSpec::request(
        "count",
        "count c4",
        "The client queries the database directly for the number of completed orders.",
    ),
    CommandSpec::request(
        "surge",
        "surge c1 3x 5s",
        "Multiplies the client's request rate for the given time.",
    ),
];

/// Returns the kinds of fault that the lab claims to tolerate, which are also the ones injected at random. They are the standard
/// set without failing or full disks, plus load surges.
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    let faults = ToleratedFaults::standard().without(&[FaultClass::FailingDisk, FaultClass::FullDisk]);
    faults.with(&[FaultClass::Verb { text: "surge c1 10x 2s", stream: 0xaeab_f951_67fa_3c4c }])
}

/// Returns the guarantees that the lab claims under these settings. Four always apply: linearizability, no lost orders, a free
/// database connection for direct clients, and an instance count that tracks the load.
///
/// Unless the queue behaves like SQS, orders are attempted before they are dead-lettered. Unless timeouts count as failures,
/// valid orders are never dead-lettered. Liveness is claimed if the capacity and the clients' timing allow it.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    use Invariant::*;
    let faults = &fault_model(settings);
    let always = |name| GuaranteeClaim::always(name, faults);
    let mut claims = ["linearizable", "no-lost-write", NoConnectionExhaustion.name()].map(always).to_vec();
    claims.extend((!settings.uses_sqs()).then(|| always(AttemptBeforeDeadLetter.name())));
    claims.push(always(ScalingTracksLoad.name()));
    claims.extend((!settings.timeout_counts_as_failure()).then(|| always(NoValidDeadLetters.name())));
    if settings.has_capacity_for_peak_load() && settings.client_timing_permits_liveness() {
        claims.push(GuaranteeClaim::liveness(settings.max_client_recovery_time(), false, faults));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" {
        [&settings.load_relations()[..], &settings.timing_relations()[..]].concat()
    } else {
        Vec::new()
    }
}

/// Returns each actor's kind and icon, and the links to draw. Clients link to the platform, and instances to the platform and the
/// database. The one client that queries the database directly (the "back office") links only to the database.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let instances: Vec<ActorId> = settings.instance_nodes().collect();
    Roster::default()
        .with_kind("platform", ActorIcon::Gateway, &[PLATFORM_NODE])
        .with_kind("database", ActorIcon::Database, &[DATABASE_NODE])
        .with_kind("instance", ActorIcon::ServerlessFunction, &instances)
        .with_kind("back office", ActorIcon::Client, &[settings.direct_database_client()])
        .with_group("function instances", &instances)
        .with_connections(&client_ids(settings.clients - 1), &[PLATFORM_NODE])
        .with_connections(&instances, &[PLATFORM_NODE, DATABASE_NODE])
        .with_connections(&[settings.direct_database_client()], &[DATABASE_NODE])
}

/// Returns how the actors are arranged on the canvas: one column each for the clients, the platform, the instances, the database
/// and the back office (a client that queries the database directly).
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    let (clients, instances) = (client_ids(settings.clients - 1), settings.instance_nodes().collect());
    let back_office = vec![settings.direct_database_client()];
    ClusterLayout::Columns(vec![clients, vec![PLATFORM_NODE], instances, vec![DATABASE_NODE], back_office])
}
