//! The lab's metadata: its description, commands, fault model, guarantees and layout.

use super::{Invariant, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "saga",
    title: "Sagas",
    subtitle: "compensation, idempotency and outboxes",
    family: "transactions",
    source: "Garcia-Molina and Salem, “Sagas”, SIGMOD 1987; Helland, “Life beyond Distributed Transactions”, CIDR 2007",
    summary: "A saga runs a ticket order as a sequence of local transactions, each of which commits \
         immediately. If a step fails, the orchestrator undoes the earlier steps with compensating \
         transactions. Idempotency keys and a transactional outbox make retries safe, as they do in many \
         microservice systems.",
    revision: 3,
    lesson: "undoing",
    model: "orders",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "buy",
        "buy c1 jazz from rent",
        "The client orders a seat for a show and pays from the given account.",
    ),
    CommandSpec::request(
        "audit",
        "audit c1",
        "The client reads every account. Each participant is read at a different moment.",
    ),
];

/// The faults that a saga tolerates, which are also those that random fault injection uses.
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard()
}

/// The guarantees that the saga should provide with these settings. Every order is completed or fully compensated, and money and
/// seats are conserved. If the timeouts allow it, orders also finish once all faults have healed. Isolation is not guaranteed, so
/// a read of all balances (an audit) may miss money in transit.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let faults = &fault_model(settings);
    let always = |invariant: Invariant| GuaranteeClaim::always(invariant.name(), faults);
    let mut claims = vec![always(Invariant::Atomic), always(Invariant::Conservation)];
    // If messages are resent faster than nodes can handle them, the backlog never clears.
    if settings.keeps_up_with_resends() {
        claims.push(always(Invariant::Termination));
    }
    // A client that gives up sooner than an order can finish may never get a response.
    let answered = max_response_time(settings);
    if progress_relations(settings).iter().all(Relation::holds) && settings.keeps_up_with_resends() {
        claims.push(GuaranteeClaim::liveness(answered + settings.think_time * 2, false, faults));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" {
        [progress_relations(settings), settings.load_relations()].concat()
    } else if guarantee == Invariant::Termination.name() {
        settings.load_relations().to_vec()
    } else {
        Vec::new()
    }
}

fn progress_relations(settings: &Settings) -> [Relation; 1] {
    [Relation::at_least(
        "client_deadline",
        settings.client_deadline,
        "the longest response time",
        max_response_time(settings),
    )]
}

fn max_response_time(settings: &Settings) -> Span {
    settings.max_order_duration() + settings.timeout * 2 + settings.latency_max * 4
}

/// Lays out clients, the orchestrator and participants in columns, in the order that requests flow.
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    let shards = settings.account_placement().shards().collect();
    ClusterLayout::Columns(vec![client_ids(settings.clients), vec![Settings::ORCHESTRATOR], shards])
}

/// Describes the cluster's nodes for display: the orchestrator and the participants. Every connection has the orchestrator at one
/// end.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let participants: Vec<ActorId> = settings.account_placement().shards().collect();
    Roster::default()
        .with_kind("orchestrator", ActorIcon::Controller, &[Settings::ORCHESTRATOR])
        .with_kind("participant", ActorIcon::Database, &participants)
        .with_connections(&[Settings::ORCHESTRATOR], &[client_ids(settings.clients), participants].concat())
}
