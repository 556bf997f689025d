//! The lab's metadata: its description, commands, tolerated faults, guarantees and layout.

use super::{Architecture, Invariant, ORDER_STEPS, ReadPolicy, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "scale",
    title: "Scaling and microservices",
    subtitle: "one shop as a monolith or five services",
    family: "resilience",
    source: "Ongaro, “Consensus: Bridging Theory and Practice”, dissertation, Stanford 2014, section 10.2; Hunt, Konar, \
             Junqueira and Reed, “ZooKeeper: Wait-free coordination for Internet-scale systems”, USENIX ATC 2010; Gunther, \
             “Guerrilla Capacity Planning”, 2007",
    summary: "Adding servers to a replicated log, as in ZooKeeper or Raft, speeds up reads but slows down writes, \
         because every write must reach a majority. Splitting the same shop into microservices adds latency \
         and more ways to fail.",
    revision: 2,
    lesson: "ten-more-servers",
    model: "kv",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "buy",
        "buy c1 3 milk [gift]",
        "The client orders the given quantity of an item, optionally as a gift.",
    ),
    CommandSpec::request(
        "lookup",
        "lookup c1 [c2] [to n3]",
        "The client looks up a customer's latest order; by default, its own. “to n3” chooses the server, \
         which responds only if it is the leader or reads=any.",
    ),
    CommandSpec::operator("add", "add n4", "Adds a server to the cluster."),
];

/// Returns the faults that the lab tolerates, which are also those that random fault injection uses. They are the standard
/// crash-recovery faults and, for the monolith, adding a server.
pub(super) fn fault_model(settings: &Settings) -> ToleratedFaults {
    let faults = ToleratedFaults::standard();
    let can_grow = settings.architecture == Architecture::Monolith;
    if can_grow {
        faults.with(&[FaultClass::Verb { text: "add {node}", stream: 0x253f_f9d6_e52f_420f }])
    } else {
        faults
    }
}

/// Returns the guarantees that the lab offers under these settings, each with the faults that it tolerates. If followers may
/// serve reads, reads are monotonic but not linearizable, because they can be stale. The latency target is offered only if
/// [`Settings::can_meet_latency_target`], and covers only orders that no fault affects.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    use Invariant::*;
    let tolerated = fault_model(settings);
    let always = |invariant: Invariant| GuaranteeClaim::always(invariant.name(), &tolerated);
    let mut claims = Vec::new();
    if settings.architecture == Architecture::Microservices || settings.reads == ReadPolicy::Leader {
        claims.push(GuaranteeClaim::always("linearizable", &tolerated));
    }
    claims.extend([MonotonicSession, CorrectCharge, OrderAtomicity].map(always));
    // Five services are not replicas of each other, so there is nothing to compare.
    claims.extend((settings.architecture == Architecture::Monolith).then(|| always(ReplicaAgreement)));
    if settings.can_meet_latency_target() {
        if settings.can_answer_every_order() {
            // A client that has just given up waits for its think time before it sends a new request.
            let within =
                settings.max_client_recovery_time() + settings.latency_target() * 2 + settings.think_time * 2;
            claims.push(GuaranteeClaim::liveness(within, false, &tolerated));
        }
        claims.extend([LatencyTarget, SafeScaleOut].map(always));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" {
        [settings.latency_relations(), settings.order_relations()].concat()
    } else if [Invariant::LatencyTarget.name(), Invariant::SafeScaleOut.name()].contains(&guarantee) {
        settings.latency_relations()
    } else {
        Vec::new()
    }
}

/// Returns each node's kind and icon, and the links to draw. The nodes are either the monolith's replicas, or a front end and the
/// four services that it calls.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let (first, clients) = ([Settings::ORDER_ENTRY_NODE], client_ids(settings.clients));
    if settings.architecture == Architecture::Monolith {
        let servers = node_ids(1, settings.nodes + settings.spares);
        let readers = if settings.reads == ReadPolicy::Any { &servers[..] } else { &first };
        let cast = Roster::default().with_kind("server", ActorIcon::Server, &servers);
        return cast.with_connections(&first, &servers).with_connections(&clients, readers);
    }
    let [pricing, inventory, payment, orders] = ORDER_STEPS.map(Settings::service_node);
    Roster::default()
        .with_kind("front end", ActorIcon::Gateway, &first)
        .with_kind("pricing service", ActorIcon::Worker, &[pricing])
        .with_kind("inventory service", ActorIcon::Worker, &[inventory])
        .with_kind("payment service", ActorIcon::Bank, &[payment])
        .with_kind("order service", ActorIcon::Database, &[orders])
        .with_connections(&first, &[pricing, inventory, payment, orders])
        .with_connections(&clients, &first)
}

/// Returns how the actors are arranged on the canvas: in a circle for the monolith, and in columns (clients, front end, services)
/// for the microservices.
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    if settings.architecture == Architecture::Monolith {
        return ClusterLayout::Circle;
    }
    let services = ORDER_STEPS.map(Settings::service_node).to_vec();
    ClusterLayout::Columns(vec![client_ids(settings.clients), vec![Settings::ORDER_ENTRY_NODE], services])
}
